//! Products whose only quorum is the one that elects and commits: etcd, ZooKeeper, Elasticsearch before version 7.
//!
//! - etcd (Raft): `floor(n/2) + 1` of n voting members.
//! - ZooKeeper with `group.N` and `weight.N`: a majority of the groups of non-zero weight, and in each of them more than
//!   half of its weight.
//! - Elasticsearch: `discovery.zen.minimum_master_nodes` of the master-eligible nodes; safe iff more than half.
//!
//! Each sentence names its source.

use super::{DialectReport, named, plural, report};
use crate::caveats::{Caveats, Figure, Side};
use crate::check::{Amount, Check, Inequality};
use crate::error::{Limits, QuorumError};
use crate::formula::Builder;
use crate::protocol::meeting_check;
use crate::system::{QuorumSystem, Replica};
use crate::{fault, formula::Formula};

/// etcd's documentation, "Configuration options", "Unsafe features".
pub(super) const ETCD_ASSUMPTION: &str =
    "a member that restarts has kept its disk, and --unsafe-no-fsync is off";

/// ZooKeeper Administrator's Guide, "Unsafe Options".
pub(super) const ZOOKEEPER_ASSUMPTION: &str = "no listed server is an observer, and forceSync is on";

/// ZooKeeper Administrator's Guide, "Enabling db existence validation".
pub(super) const ZOOKEEPER_LOST_DISK: &str = "a server that has lost its disk does not vote before it has \
    caught up, which needs zookeeper.db.autocreate=false (since 3.6); by default it votes at once, so one \
    lost disk can lose an acknowledged write";

/// An etcd (or other Raft) cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Etcd {
    /// Its voting members: learners do not count.
    pub members: usize,
}

/// A ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zookeeper {
    /// The groups, each with its servers and their weights; one group is a plain (weighted) majority.
    pub groups: Vec<Vec<(String, u64)>>,
}

/// Elasticsearch's settings before version 7.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Elasticsearch {
    /// Master-eligible nodes.
    pub master_eligible: usize,
    /// `discovery.zen.minimum_master_nodes`.
    pub minimum_master_nodes: usize,
}

/// Any two quorums meet, or two leaders are possible.
fn one_leader(system: &QuorumSystem, limits: &Limits) -> Check {
    let (rule, prevents) = ("any two quorums meet", "two leaders at once (split brain)");
    meeting_check("one-leader", rule, prevents, ["one side", "other side"], [system.writes(); 2], limits)
}

/// How many failures a quorum system tolerates. This is computed, and not a statement of the product.
fn tolerates(formula: &Formula, thing: &str, limits: &Limits) -> Option<String> {
    Some(match fault::resilience(formula, limits).ok()?.survives {
        0 => format!("Elections may stop as soon as one {thing} is down."),
        survives => format!("Elections succeed with any {} down.", plural(survives, thing)),
    })
}

pub(super) fn etcd(settings: &Etcd, limits: &Limits) -> Result<DialectReport, QuorumError> {
    let n = settings.members;
    let members = named("etcd.members", "member", n)?;
    let quorum = n / 2 + 1;
    let system = QuorumSystem::from_votes(members, &vec![1; n], quorum as u64, quorum as u64)?;
    // etcd's documentation (3.6), "FAQ", "Why an odd number of cluster members?" and "What is failure tolerance?".
    let mut statements = vec![format!("A cluster of {n} has a quorum of {quorum}.")];
    statements.extend(tolerates(system.writes(), "member", limits));
    if n.is_multiple_of(2) {
        let fewer = plural(n - 1, "member");
        let tolerate = if n == 2 { "tolerates" } else { "tolerate" };
        statements.push(format!(
            "An even size gains nothing: {fewer} {tolerate} as many failures with a smaller quorum."
        ));
    }
    // etcd's documentation (3.5), "etcd learner design", "Learner Implementation in v3.4".
    statements.push("Learners have no vote and do not count.".to_owned());
    // etcd's documentation (3.5), "etcd API guarantees".
    statements.push(
        "Reads are linearizable by default, and need a quorum. A serializable read needs one member, and may be stale.".to_owned(),
    );
    let checks = vec![one_leader(&system, limits)];
    Ok(report("etcd", system, checks, statements))
}

pub(super) fn declare_elasticsearch(caveats: &mut Caveats) {
    caveats.assumptions.push("every master-eligible node is counted, and has this setting");

    // Elasticsearch Reference, "Reading and Writing documents". A write also needs a master.
    let reason = "it depends on the copies of each shard on the data nodes";
    caveats.unknown.extend(Side::BOTH.map(|side| (Figure::Quorums(side), reason)));
    caveats.overestimated.push(Side::Write);
}

pub(super) fn elasticsearch(settings: &Elasticsearch, limits: &Limits) -> Result<DialectReport, QuorumError> {
    let (n, least) = (settings.master_eligible, settings.minimum_master_nodes);
    let nodes = named("elasticsearch.master_eligible", "master", n)?;
    if least == 0 || least > n {
        let field = "elasticsearch.minimum_master_nodes";
        return Err(QuorumError::new(field, format!("{least} of {n}"), format!("write {}", n / 2 + 1)));
    }
    let system = QuorumSystem::from_votes(nodes, &vec![1; n], 1, least as u64)?;
    let mut check = one_leader(&system, limits);
    let side = |amount: usize| Amount::whole(amount as i128);
    check.inequality =
        Some(Inequality::more("minimum_master_nodes > N/2", side(least), Amount::half_of(n as u64)));
    if check.exact == Ok(false) {
        check.fix = vec![format!("discovery.zen.minimum_master_nodes: {}", n / 2 + 1)];
    }
    // Elasticsearch Reference 6.x, "Discovery settings", "discovery.zen.minimum_master_nodes".
    let mut statements =
        vec![format!("A master needs {least} of {} to be elected.", plural(n, "master-eligible node"))];
    statements.extend(tolerates(system.writes(), "master-eligible node", limits));
    // Elasticsearch Reference, "Zen Discovery", "No master block".
    statements.push("Without a master, reads go on by default, and may be partial or stale.".to_owned());
    // "Elasticsearch Resiliency Status".
    statements.push(
        "Even with a majority, repeated network partitions can lose updates of the cluster state.".to_owned(),
    );
    // Elasticsearch Reference, breaking changes in 7.0 and in 8.0, both under "Discovery changes".
    statements
        .push("Version 7 ignores the setting, and version 8 and later do not start with it.".to_owned());
    Ok(report("Elasticsearch", system, vec![check], statements))
}

pub(super) fn zookeeper(settings: &Zookeeper, limits: &Limits) -> Result<DialectReport, QuorumError> {
    let servers: Vec<Replica> =
        settings.groups.iter().flatten().map(|(name, _)| Replica::new(name.as_str())).collect();
    let (quorum, groups) = hierarchy(&settings.groups)?;
    let system = QuorumSystem::new(servers, quorum.clone(), quorum)?;
    // ZooKeeper's documentation (3.5 and later), "Introduction to hierarchical quorums".
    let mut statements = vec![match groups {
        1 => "A quorum is more than half of the servers' weight.".to_owned(),
        _ => format!(
            "A quorum is more than half of the weight in each of {} of the {groups} groups that have any.",
            groups / 2 + 1
        ),
    }];
    statements.extend(tolerates(system.writes(), "server", limits));
    let weightless = settings.groups.iter().flatten().filter(|(_, weight)| *weight == 0);
    let idle: Vec<&str> = weightless.map(|(name, _)| name.as_str()).collect();
    if !idle.is_empty() {
        // ZooKeeper Administrator's Guide, "Cluster Options", weight.x.
        statements.push(format!("Without weight, and so without a say: {}.", idle.join(", ")));
    }
    // "ZooKeeper Internals", "Consistency Guarantees"; Administrator's Guide, "Read Only Mode Server".
    statements.push(
        "One server answers a read, so reads may be stale. Without a quorum, it answers only in read-only mode.".to_owned(),
    );
    let checks = vec![one_leader(&system, limits)];
    Ok(report("ZooKeeper", system, checks, statements))
}

/// The quorums of groups of servers with weights, and how many groups have any weight.
fn hierarchy(groups: &[Vec<(String, u64)>]) -> Result<(Formula, usize), QuorumError> {
    let mut builder = Builder::new();
    let mut parts = Vec::new();
    let mut number = 0;
    for group in groups {
        let total =
            group.iter().try_fold(0_u64, |sum, (_, weight)| sum.checked_add(*weight)).ok_or_else(|| {
                QuorumError::new("zookeeper.weights", "the weights overflow", "write small whole numbers")
            })?;
        let mut inputs = Vec::new();
        for (_, weight) in group {
            inputs.push((builder.replica(number), *weight));
            number += 1;
        }
        if total > 0 {
            parts.push(builder.threshold(total / 2 + 1, &inputs)?);
        }
    }
    if parts.is_empty() {
        let mend = "give at least one server a weight";
        return Err(QuorumError::new("zookeeper.groups", "no group has any weight", mend));
    }
    let root = builder.majority(&parts)?;
    Ok((builder.finish(root), parts.len()))
}
