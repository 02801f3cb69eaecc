//! A change of a product's settings, and the steps that the product offers for it.
//!
//! Where a product counts its replicas, the smaller of the two sets is part of the larger one.

use super::cassandra::{self, Cassandra, ConsistencyLevel, Level};
use super::{Dialect, Kafka, Mongodb, Riak, WriteConcern, choose, judge, kafka};
use crate::caveats::Side;
use crate::change::plan::{self, Controls, Setting};
use crate::change::{Change, LOST_COMMITS, Quorums, STALE_READS, Scheme, TWO_LEADERS, Union};
use crate::check::{Check, Judgement};
use crate::error::{Limits, QuorumError};
use crate::formula::Formula;
use crate::system::QuorumSystem;

const ONLY_ADDED_OR_REMOVED: &str = "replicas are only added or only removed, and the others keep their data";

/// ScyllaDB's documentation, "How to Safely Increase the Replication Factor".
const VNODES: &str = "the keyspace uses vnodes; with tablets, ScyllaDB copies the data itself";

/// Cassandra and Riak settle concurrent writes afterwards, so only reads must meet writes.
const LEADERLESS: Scheme = Scheme { roles: ["read", "write"], conflicts: &[STALE_READS] };

impl Change {
    /// Checks a change of one product's settings.
    ///
    /// # Errors
    ///
    /// If the settings are not valid, or belong to two products.
    pub fn of_products([old, new]: [&Dialect; 2], limits: &Limits) -> Result<Self, QuorumError> {
        let before = judge(old, limits).map_err(|error| error.of("old"))?;
        let after = judge(new, limits).map_err(|error| error.of("new"))?;
        let union = Union::of(&before.system, &after.system)?;
        let both = Both { union, alone: [before.judgement, after.judgement], limits };
        let systems = [&before.system, &after.system];

        let mut change = match (old, new) {
            (Dialect::Cassandra(old), Dialect::Cassandra(new)) => both.cassandra(old, new)?,
            (Dialect::Riak(old), Dialect::Riak(new)) => both.riak(old, new)?,
            (Dialect::Mongodb(old), Dialect::Mongodb(new)) => both.mongodb(old, new)?,
            (Dialect::Kafka(old), Dialect::Kafka(new)) => both.kafka(old, new),
            // etcd's documentation, "Runtime reconfiguration".
            (Dialect::Etcd(_), Dialect::Etcd(_)) => {
                both.elections(systems, "add or remove one member at a time, and let it catch up before the next")
            }
            // "ZooKeeper Dynamic Reconfiguration".
            (Dialect::Zookeeper(_), Dialect::Zookeeper(_)) => both.elections(
                systems,
                "use reconfig (with reconfigEnabled=true), which waits for an old and a new quorum, and not a rolling restart",
            ),
            (Dialect::Elasticsearch(_), Dialect::Elasticsearch(_)) => both.elections(
                systems,
                "add or remove one master-eligible node at a time, and set minimum_master_nodes to the new majority each time",
            ),
            _ => return Err(QuorumError::new("new", "it describes another product than old", "describe one")),
        };

        if !matches!(new, Dialect::Zookeeper(_) | Dialect::Cassandra(_)) {
            change.assumptions.push(ONLY_ADDED_OR_REMOVED);
        }
        Ok(change)
    }
}

/// The two configurations, each checked alone.
struct Both<'a> {
    union: Union,
    alone: [Judgement; 2],
    limits: &'a Limits,
}

impl Both<'_> {
    fn change(&self, mixed: Vec<Check>, steps: impl FnOnce() -> Vec<String>) -> Change {
        self.union.change(self.alone.clone(), mixed, steps)
    }

    fn mixed(&self, scheme: &Scheme, old: &Quorums, new: &Quorums) -> Vec<Check> {
        let old = Quorums { reads: self.union.moved(&old.reads), writes: self.union.moved(&old.writes) };
        scheme.mixed(&old, new, self.limits)
    }

    fn setting(&self, instruction: String, [before, after]: [Option<Formula>; 2]) -> Setting {
        Setting { instruction, before: before.map(|quorums| self.union.moved(&quorums)), after }
    }

    /// `ALTER KEYSPACE` moves no data: Cassandra's documentation, "Data Definition", and that of ScyllaDB above.
    fn cassandra(&self, old: &Cassandra, new: &Cassandra) -> Result<Change, QuorumError> {
        if old.has_default_factor() != new.has_default_factor() {
            return Err(QuorumError::new(
                format!("{}.replication", new.section()),
                "only one of old and new names its data centres, so their common replicas are not known",
                "name them in both",
            ));
        }

        let mixed = self.mixed(&LEADERLESS, &cassandra_quorums(old)?, &cassandra_quorums(new)?);
        let mut change = self.change(mixed, || {
            plan::find(&LEADERLESS, &self.cassandra_controls(old, new), self.limits).unwrap_or_else(|| {
                vec![
                    "first add the new data centres, then remove the old ones, and check each change"
                        .to_owned(),
                ]
            })
        });

        change.assumptions.push("in each data centre, the smaller set of replicas is part of the larger one");
        if new.scylla {
            change.assumptions.push(VNODES);
        }
        Ok(change)
    }

    fn cassandra_controls(&self, old: &Cassandra, new: &Cassandra) -> Controls {
        let others = [ConsistencyLevel::Quorum, ConsistencyLevel::EachQuorum, ConsistencyLevel::All]
            .map(|level| Level { level, centre: None });
        let setting = |side: Side, level: &Level| {
            let quorums = [old, new].map(|settings| cassandra::formula(settings, side.name(), level).ok());
            self.setting(format!("{} at {level}", side.name()), quorums)
        };

        let own = [(Side::Read, [&old.read, &new.read]), (Side::Write, [&old.write, &new.write])];
        let settings = own.map(|(side, own)| {
            let usable = others.iter().filter(|level| {
                (side == Side::Write || new.reads_at(level.level))
                    && !old.may_never_succeed(level)
                    && !new.may_never_succeed(level)
            });
            own.into_iter().chain(usable).map(|level| setting(side, level)).collect()
        });

        let is_same = old.replication.len() == new.replication.len()
            && old.replication.iter().all(|centre| new.replication.contains(centre));
        let replication =
            if is_same { None } else { Some("alter the keyspace, and wait until all nodes agree on it") };
        Controls { settings, replication, copy: "run a full repair on every node" }
    }

    /// Riak's documentation, "Replication", "Changing the N value": only read repair and anti-entropy copy earlier objects.
    fn riak(&self, old: &Riak, new: &Riak) -> Result<Change, QuorumError> {
        let quorums = |settings: &Riak| {
            let primaries = |count| choose(count as usize, 0..settings.n as usize);
            Ok::<_, QuorumError>(Quorums { reads: primaries(settings.pr)?, writes: primaries(settings.pw)? })
        };

        let mixed = self.mixed(&LEADERLESS, &quorums(old)?, &quorums(new)?);
        Ok(self.change(mixed, || {
            plan::find(&LEADERLESS, &self.riak_controls(old, new), self.limits).unwrap_or_default()
        }))
    }

    fn riak_controls(&self, old: &Riak, new: &Riak) -> Controls {
        let primaries =
            |count: u64, n: u64| if count <= n { choose(count as usize, 0..n as usize).ok() } else { None };
        let settings = [("pr", [old.pr, new.pr]), ("pw", [old.pw, new.pw])].map(|(name, own)| {
            let mut settings = Vec::from_iter(own.map(|count| {
                self.setting(format!("use {name}={count}"), [old.n, new.n].map(|n| primaries(count, n)))
            }));
            settings.push(self.setting(format!("use {name}=all"), [old.n, new.n].map(|n| primaries(n, n))));
            settings
        });
        let replication =
            if old.n == new.n { None } else { Some("change n_val, and wait until all nodes have it") };
        Controls { settings, replication, copy: "read every key, so that read repair copies it" }
    }

    /// MongoDB's manual, "replSetReconfig": without `force`, it changes one voter at a time, and first waits until the earlier
    /// writes are on a majority.
    fn mongodb(&self, old: &Mongodb, new: &Mongodb) -> Result<Change, QuorumError> {
        let scheme = Scheme { roles: ["election", "write"], conflicts: &[LOST_COMMITS, TWO_LEADERS] };
        let quorums = |settings: &Mongodb| {
            let writes = choose(settings.waits().0, 0..settings.members)?;
            Ok::<_, QuorumError>(Quorums { reads: settings.election()?, writes })
        };

        let mixed = self.mixed(&scheme, &quorums(old)?, &quorums(new)?);
        Ok(self.change(mixed, || mongodb_steps(old, new)))
    }

    /// A broker joins the in-sync set only when it has caught up, so the change is safe unless another one may become leader.
    fn kafka(&self, old: &Kafka, new: &Kafka) -> Change {
        let across = |(first, producer): (&str, &Kafka), (second, election): (&str, &Kafka)| {
            let mixture = Kafka {
                replication_factor: old.replication_factor.max(new.replication_factor),
                min_insync_replicas: producer.floor(),
                acks: producer.acks,
                unclean_leader_election: election.unclean_leader_election,
            };
            Check {
                id: format!("{first}-write-{second}-election"),
                rule: format!(
                    "a leader elected by the {second} settings has every record of the {first} ones"
                ),
                ..kafka::survives_leader_change(&mixture)
            }
        };

        let mixed = vec![across(("old", old), ("new", new)), across(("new", new), ("old", old))];
        self.change(mixed, || {
            vec!["set unclean.leader.election.enable=false first, and keep it until the change is complete and all brokers are in sync".to_owned()]
        })
    }

    /// Products with one kind of quorum, which their systems have as the writes.
    fn elections(&self, systems: [&QuorumSystem; 2], step: &str) -> Change {
        let scheme = Scheme { roles: ["election", "commit"], conflicts: &[TWO_LEADERS] };
        let [old, new] =
            systems.map(|system| Quorums { reads: system.writes().clone(), writes: system.writes().clone() });
        self.change(self.mixed(&scheme, &old, &new), || vec![step.to_owned()])
    }
}

fn cassandra_quorums(settings: &Cassandra) -> Result<Quorums, QuorumError> {
    let writes = match settings.write.level {
        ConsistencyLevel::Any => choose(0, [])?,
        _ => cassandra::formula(settings, "write", &settings.write)?,
    };
    Ok(Quorums { reads: cassandra::formula(settings, "read", &settings.read)?, writes })
}

/// With an arbiter, `"majority"` can mean fewer than a majority of the voters, and then even one more member is unsafe.
fn mongodb_steps(old: &Mongodb, new: &Mongodb) -> Vec<String> {
    let has_other_members = old.members != new.members;
    let steps = [
        (
            [old, new].iter().any(|settings| settings.write_concern != WriteConcern::Majority),
            "on all clients, write with w: \"majority\" until the change is complete",
        ),
        (has_other_members && old.arbiters > 0, "remove the arbiters, one at a time"),
        (true, "add or remove one voting member at a time, without force"),
        (has_other_members && new.arbiters > 0, "add the arbiters, one at a time"),
    ];
    steps.into_iter().filter(|&(is_needed, _)| is_needed).map(|(_, step)| step.to_owned()).collect()
}
