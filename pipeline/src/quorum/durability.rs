//! How many disks and zones hold an acknowledged write. Resilience says only whether the next write is
//! accepted.

use tribunal_quorum::{Formula, Limits, QuorumSystem, ReplicaSet, Stopped, resilience, zone_resilience};
use tribunal_report::quorum::durability::{Copies, Durability};

/// The copies of the writes from now on, and of those from before some replicas went `down`.
pub(super) fn of(system: &QuorumSystem, down: &ReplicaSet, limits: &Limits) -> Result<Durability, Stopped> {
    let mut durability = Durability { new: None, earlier: None };

    let writes = system.writes().without(down);
    if writes.is_quorum(&ReplicaSet::full(system.replicas().len())) {
        durability.new = Some(fewest_copies(system, &writes, limits)?);
    }

    // Any quorum may have acknowledged an earlier write, also one with replicas that hold nothing now.
    if !down.is_empty() {
        let writes = system.writes().dual().without(down).dual();
        durability.earlier = Some(fewest_copies(system, &writes, limits)?);
    }
    Ok(durability)
}

/// The fewest disks, and the fewest zones, that may be alone in holding what one of `writes` acknowledged.
pub(super) fn fewest_copies(
    system: &QuorumSystem,
    writes: &Formula,
    limits: &Limits,
) -> Result<Copies, Stopped> {
    // A set is a quorum exactly if its loss blocks the dual. Witnesses hold nothing, so they are free.
    let replicas = system.replicas();
    let witnesses = ReplicaSet::from_iter((0..replicas.len()).filter(|&replica| !replicas[replica].data));
    let kept = writes.dual().without(&witnesses);

    let disks = resilience(&kept, limits)?.blocking.unwrap_or_default();
    let mut zones = None;
    if replicas.iter().any(|replica| replica.zone.is_some()) {
        zones = Some(zone_resilience(system, &kept, limits)?.blocking.unwrap_or_default());
    }
    Ok(Copies { disks, zones })
}
