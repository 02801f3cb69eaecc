//! Checks the settings of products, in each product's own terms.
//!
//! The settings of each product become a quorum system and the one rule that matters to its users. The result keeps the product's
//! vocabulary, and the code gives the source beside each of its sentences. Each product has one file.

use super::caveats::{Caveats, Figure, Side};
use super::check::{Check, Judgement};
use super::error::{Limits, QuorumError};
use super::formula::{Builder, Formula, GateId};
use super::system::{MAX_REPLICAS, QuorumSystem, Replica};

mod cassandra;
mod change;
mod elections;
mod kafka;
mod mongodb;
mod riak;

pub use cassandra::{Cassandra, ConsistencyLevel, Level, Pair};
pub use elections::{Elasticsearch, Etcd, Zookeeper};
pub use kafka::{Acks, Kafka};
pub use mongodb::{Mongodb, WriteConcern};
pub use riak::Riak;

/// The settings of one product.
#[derive(Clone, Debug, PartialEq)]
pub enum Dialect {
    /// Apache Cassandra or `ScyllaDB`: replication for each data centre and consistency levels.
    Cassandra(Cassandra),
    /// Riak KV.
    Riak(Riak),
    /// `MongoDB` replica sets.
    Mongodb(Mongodb),
    /// Apache Kafka topics.
    Kafka(Kafka),
    /// Apache `ZooKeeper` ensembles.
    Zookeeper(Zookeeper),
    /// etcd and other Raft clusters.
    Etcd(Etcd),
    /// Elasticsearch before version 7.
    Elasticsearch(Elasticsearch),
}

impl Dialect {
    /// Whether reads, and whether writes, continue when all replicas are down, because other nodes stand in or a hint is enough.
    #[must_use]
    pub fn outlives_replicas(&self) -> [bool; 2] {
        match self {
            Self::Riak(settings) => [settings.pr == 0, settings.pw == 0],
            Self::Cassandra(settings) => [false, settings.write.level == ConsistencyLevel::Any],
            _ => [false, false],
        }
    }

    /// What a report on these settings assumes, and what it cannot know.
    #[must_use]
    pub fn caveats(&self) -> Caveats {
        let sides = Side::BOTH.into_iter().zip(self.outlives_replicas());
        let mut caveats = Caveats::sloppy(sides.filter_map(|(side, is_sloppy)| is_sloppy.then_some(side)));

        // The load of a quorum system is that of clients who contact nothing but a quorum of their choice.
        caveats
            .unknown
            .push((Figure::Load, "every replica takes every write, and the product routes the reads"));

        match self {
            Self::Cassandra(settings) => cassandra::declare(settings, &mut caveats),
            Self::Riak(_) => caveats.assumptions.extend(riak::ASSUMPTIONS),
            Self::Mongodb(settings) => mongodb::declare(settings, &mut caveats),
            Self::Kafka(_) => kafka::declare(&mut caveats),
            Self::Zookeeper(_) => {
                caveats.assumptions.extend([elections::ZOOKEEPER_ASSUMPTION, elections::ZOOKEEPER_LOST_DISK]);
            }
            Self::Etcd(_) => caveats.assumptions.push(elections::ETCD_ASSUMPTION),
            Self::Elasticsearch(_) => elections::declare_elasticsearch(&mut caveats),
        }
        caveats
    }
}

/// The report on a product's settings.
#[derive(Clone, Debug)]
pub struct DialectReport {
    /// The product.
    pub product: &'static str,
    /// The settings as a quorum system. Its load is not the product's, and it lacks fallback nodes and shards.
    pub system: QuorumSystem,
    /// The rules applied to it.
    pub judgement: Judgement,
    /// What the settings mean, in the product's words.
    pub statements: Vec<String>,
    /// For Cassandra: every pair of levels.
    pub pairs: Vec<Pair>,
}

/// Checks a product's settings. [`Dialect::caveats`] has what the verdict assumes.
///
/// # Errors
///
/// When a setting is out of range or contradicts another.
///
/// # Examples
///
/// ```
/// use tribunal_quorum::{Limits, Verdict};
/// use tribunal_quorum::dialect::{Dialect, Elasticsearch, judge};
///
/// // Three master-eligible nodes of which one may elect itself: two masters after a partition.
/// let settings = Elasticsearch { master_eligible: 3, minimum_master_nodes: 1 };
/// let report = judge(&Dialect::Elasticsearch(settings), &Limits::default()).unwrap();
/// assert_eq!(report.judgement.verdict, Verdict::Unsafe);
/// assert_eq!(report.judgement.checks[0].fix, ["discovery.zen.minimum_master_nodes: 2"]);
/// ```
pub fn judge(dialect: &Dialect, limits: &Limits) -> Result<DialectReport, QuorumError> {
    match dialect {
        Dialect::Cassandra(settings) => cassandra::judge(settings, limits),
        Dialect::Riak(settings) => riak::judge(settings, limits),
        Dialect::Mongodb(settings) => mongodb::judge(settings, limits),
        Dialect::Kafka(settings) => kafka::judge(settings),
        Dialect::Zookeeper(settings) => elections::zookeeper(settings, limits),
        Dialect::Etcd(settings) => elections::etcd(settings, limits),
        Dialect::Elasticsearch(settings) => elections::elasticsearch(settings, limits),
    }
}

fn report(
    product: &'static str,
    system: QuorumSystem,
    checks: Vec<Check>,
    statements: Vec<String>,
) -> DialectReport {
    DialectReport { product, system, judgement: Judgement::of(checks), statements, pairs: Vec::new() }
}

/// Replicas called `prefix1`, `prefix2`, ….
fn named(field: &str, prefix: &str, n: usize) -> Result<Vec<Replica>, QuorumError> {
    if n == 0 || n > MAX_REPLICAS {
        let mend = format!("write a number between 1 and {MAX_REPLICAS}");
        return Err(QuorumError::new(field, format!("{n} of them"), mend));
    }
    Ok((1..=n).map(|i| Replica::new(format!("{prefix}{i}"))).collect())
}

/// `k` of the replicas with these numbers.
fn choose(k: usize, members: impl IntoIterator<Item = usize>) -> Result<Formula, QuorumError> {
    let mut builder = Builder::new();
    let inputs: Vec<GateId> = members.into_iter().map(|replica| builder.replica(replica)).collect();
    let root = builder.choose(k as u64, &inputs)?;
    Ok(builder.finish(root))
}

fn plural(n: usize, thing: &str) -> String {
    if n == 1 { format!("1 {thing}") } else { format!("{n} {thing}s") }
}

#[cfg(test)]
mod tests;
