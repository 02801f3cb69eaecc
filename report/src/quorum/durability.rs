//! Which losses an acknowledged write survives, and the sentences about that.

use crate::notation::count;
use tribunal_quorum::{QuorumSystem, ReplicaSet, zones};

/// Where acknowledged writes are.
pub struct Durability {
    /// The writes from now on. `None` if the replicas that are down block all of them.
    pub new: Option<Copies>,
    /// If replicas are down: the writes from before, on the other replicas.
    pub earlier: Option<Copies>,
}

/// The smallest sets that may be alone in holding a write. They are empty if it may be on no disk.
pub struct Copies {
    pub disks: ReplicaSet,
    /// Positions in [`zones`], if any are given.
    pub zones: Option<ReplicaSet>,
}

/// The subject of a sentence, if no replica is down.
pub(super) const ANY_WRITE: &str = "an acknowledged write";

impl Durability {
    pub(super) fn lines(&self, system: &QuorumSystem) -> Vec<String> {
        let subject = if self.earlier.is_some() { "a write acknowledged from now on" } else { ANY_WRITE };
        let mut lines = Vec::from_iter(self.new.iter().flat_map(|copies| copies.lines(subject, system)));

        let subject = "beyond the disks that are down, an earlier write";
        match &self.earlier {
            Some(copies) if copies.disks.is_empty() => {
                lines.push("an earlier write may be on no replica that is up".to_owned());
            }
            Some(copies) => lines.extend(copies.lines(subject, system)),
            None => {}
        }
        lines
    }
}

impl Copies {
    /// A line on disks, and one on zones.
    pub(super) fn lines(&self, subject: &str, system: &QuorumSystem) -> Vec<String> {
        let names = system.names(&self.disks).join(" ");
        let mut lines = vec![match self.disks.len() {
            0 => format!("{subject} may be on no disk"),
            1 => format!("{subject} may be lost with 1 disk, that of {names}"),
            disks => {
                let survived = count(disks - 1, "lost disk");
                format!("{subject} survives {survived}; it may be lost with those of {names}")
            }
        }];

        let Some(holding) = &self.zones else { return lines };
        let all = zones(system);
        let names = Vec::from_iter(holding.iter().map(|zone| &*all[zone].0)).join(" ");
        match holding.len() {
            0 => {}
            1 => lines.push(format!("it may be lost with 1 zone, {names}")),
            zones => {
                let survived = count(zones - 1, "lost zone");
                lines.push(format!("it survives {survived}, and may be lost with {names}"));
            }
        }
        lines
    }

    pub(super) fn zone_count(&self) -> Option<usize> {
        self.zones.as_ref().map(ReplicaSet::len)
    }
}
