//! The rules that protocols put on their quorums, and [`judge`], which applies them.

use super::check::{Check, Judgement, Witness};
use super::diagram::{Diagram, Goal};
use super::error::{Limits, QuorumError, Stopped};
use super::formula::Formula;
use super::intersect::{Meeting, disjoint_quorums};
use super::set::ReplicaSet;
use super::system::QuorumSystem;

mod byzantine;
mod paxos;
mod raft;
mod register;

/// Which replicas may be Byzantine together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FailProne {
    /// Any set of this many replicas.
    Any(usize),
    /// The replicas of any one of these sets.
    Sets(Vec<ReplicaSet>),
}

/// How a Raft cluster goes from its old members (read quorums) to its new ones (write quorums).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MembershipChange {
    /// No change: one set of members.
    None,
    /// Through a joint configuration that needs majorities of both (Ongaro and Ousterhout 2014, section 6).
    Joint,
    /// One member more or fewer at a time (Ongaro's dissertation, section 4.1).
    SingleServer,
    /// Directly. Each member switches when it learns of the change.
    Switch,
}

/// A protocol: which quorums must meet, and in how many replicas.
#[derive(Clone, Debug)]
pub enum Protocol {
    /// A replicated register by Gifford's voting: reads meet writes, writes meet writes.
    Register,
    /// Flexible Paxos: phase-1 quorums (reads) meet phase-2 quorums (writes), nothing else.
    FlexiblePaxos,
    /// Fast Flexible Paxos: phase 1 is the reads, classic phase 2 the writes.
    FastPaxos {
        /// The fast phase-2 quorums.
        fast: Formula,
    },
    /// A Raft cluster, perhaps in a change of membership.
    Raft {
        /// How the members change.
        change: MembershipChange,
    },
    /// Self-verifying data: two quorums share a correct replica.
    ByzantineDissemination {
        /// Which replicas may be Byzantine together.
        fail_prone: FailProne,
    },
    /// Arbitrary data: the correct common replicas outvote the Byzantine ones.
    ByzantineMasking {
        /// Which replicas may be Byzantine together.
        fail_prone: FailProne,
    },
    /// As masking, for clients that do not know which replicas may be Byzantine; equal votes only.
    ByzantineOpaque {
        /// How many replicas may be Byzantine.
        faults: usize,
    },
    /// Sloppy quorums with hinted handoff: any reachable node may stand in for a replica.
    Sloppy,
}

/// The rules to check by.
#[derive(Clone, Debug)]
pub struct Rules {
    /// The protocol.
    pub protocol: Protocol,
    /// How many replicas with data every quorum must hold that acknowledges a write.
    pub data_copies: u64,
}

impl From<Protocol> for Rules {
    fn from(protocol: Protocol) -> Self {
        Self { protocol, data_copies: 1 }
    }
}

/// Applies the rules of a protocol to a system.
///
/// # Errors
///
/// When the protocol's numbers fit no system (more Byzantine replicas than replicas, opaque quorums of unequal votes).
/// It is not an error if the limits end an analysis. Its check is then undecided.
///
/// # Examples
///
/// ```
/// use tribunal_quorum::{Limits, Protocol, QuorumSystem, Replica, Verdict, judge};
///
/// // Flexible Paxos with 8 of 10 for elections and 3 of 10 for replication.
/// let system = QuorumSystem::from_votes(Replica::numbered(10), &[1; 10], 8, 3).unwrap();
/// let limits = Limits::default();
/// assert_eq!(judge(&system, &Protocol::FlexiblePaxos.into(), &limits).unwrap().verdict, Verdict::Safe);
/// assert_eq!(judge(&system, &Protocol::Register.into(), &limits).unwrap().verdict, Verdict::Unsafe);
/// ```
pub fn judge(system: &QuorumSystem, rules: &Rules, limits: &Limits) -> Result<Judgement, QuorumError> {
    let mut checks = match &rules.protocol {
        Protocol::Register => register::checks(system, limits),
        Protocol::FlexiblePaxos => vec![paxos::flexible(system, limits)],
        Protocol::FastPaxos { fast } => paxos::fast(system, fast, limits)?,
        Protocol::Raft { change } => raft::checks(system, *change, limits),
        Protocol::ByzantineDissemination { fail_prone } => {
            byzantine::checks(system, byzantine::Kind::Dissemination, fail_prone, limits)?
        }
        Protocol::ByzantineMasking { fail_prone } => {
            byzantine::checks(system, byzantine::Kind::Masking, fail_prone, limits)?
        }
        Protocol::ByzantineOpaque { faults } => byzantine::opaque(system, *faults, limits)?,
        Protocol::Sloppy => vec![register::sloppy(system)],
    };
    // Otherwise any quorum has enough copies.
    if rules.data_copies > 1 || has_witness(system) {
        checks.push(durability(system, rules, limits));
    }
    Ok(Judgement::of(checks))
}

/// A check that any two quorums, of the two roles, share a replica.
pub(crate) fn meeting_check(
    id: &str,
    rule: &str,
    prevents: &str,
    roles: [&str; 2],
    systems: [&Formula; 2],
    limits: &Limits,
) -> Check {
    let [a, b] = systems;
    match disjoint_quorums(a, b, limits) {
        Err(stopped) => Check::new(id, rule, prevents, Err(stopped)),
        Ok(None) => Check::new(id, rule, prevents, Ok(true)),
        Ok(Some(Meeting { quorums, smallest, .. })) => Check {
            witness: Some(Witness::new(roles, quorums, smallest)),
            ..Check::new(id, rule, prevents, Ok(false))
        },
    }
}

fn has_witness(system: &QuorumSystem) -> bool {
    system.replicas().iter().any(|replica| !replica.data)
}

/// Every quorum that acknowledges a write must contain enough replicas that store data. Witnesses only vote.
fn durability(system: &QuorumSystem, rules: &Rules, limits: &Limits) -> Check {
    let copies = rules.data_copies;
    let rule = format!("every write quorum holds {copies} or more replicas with data");
    let prevents = if copies > 1 {
        format!("acknowledged writes that fewer than {copies} replicas store")
    } else {
        "acknowledged writes that no replica stores".to_owned()
    };

    let (role, least, quorum) = match weakest_quorum(system, &rules.protocol, limits) {
        Ok(weakest) => weakest,
        Err(stopped) => return Check::new("durability", &rule, &prevents, Err(stopped)),
    };
    let mut check = Check::new("durability", &rule, &prevents, Ok(least >= copies));
    let replicas = if least == 1 { "replica" } else { "replicas" };
    check.note = Some(format!("a {role} quorum may hold as few as {least} {replicas} with data"));
    if least < copies {
        let more_data = if has_witness(system) { "give more replicas data = true, or " } else { "" };
        check.fix = vec![format!("{more_data}raise the {role} quorum")];
        check.witness = Some(Witness::new([role], vec![quorum], false));
    }
    check
}

/// Of the quorums that acknowledge writes, the one with the fewest copies: its role, these copies, and its members.
fn weakest_quorum(
    system: &QuorumSystem,
    protocol: &Protocol,
    limits: &Limits,
) -> Result<(&'static str, u64, ReplicaSet), Stopped> {
    let other = match protocol {
        Protocol::FastPaxos { fast } => Some(("fast", fast)),
        // The old members commit entries until the change begins.
        Protocol::Raft { change } if *change != MembershipChange::None => Some(("previous", system.reads())),
        _ => None,
    };

    let (least, quorum) = fewest_data_copies(system, system.writes(), limits)?;
    if let Some((role, quorums)) = other {
        let (fewer, quorum) = fewest_data_copies(system, quorums, limits)?;
        if fewer < least {
            return Ok((role, fewer, quorum));
        }
    }
    Ok(("write", least, quorum))
}

fn fewest_data_copies(
    system: &QuorumSystem,
    quorums: &Formula,
    limits: &Limits,
) -> Result<(u64, ReplicaSet), Stopped> {
    let mut diagram = Diagram::over(&[quorums], *limits);
    let root = diagram.add(quorums)?;
    let prices: Vec<u64> = system.replicas().iter().map(|replica| u64::from(replica.data)).collect();
    // The path exists, since a system has a quorum; witnesses cost nothing on it.
    diagram.cone(root).cheapest(Goal::Quorum, &prices).ok_or(Stopped::TooLarge)
}
