//! A change of a product's settings, and the steps that the product offers for it.
//!
//! Where a product counts its replicas, the smaller of the two sets is part of the larger one.

use super::cassandra::{self, Cassandra, ConsistencyLevel, Level};
use super::{Dialect, Elasticsearch, Kafka, Mongodb, Riak, WriteConcern, choose, judge, kafka, plural};
use crate::caveats::Side;
use crate::change::interim::{Interims, Stage};
use crate::change::plan::{self, Controls, Setting};
use crate::change::{Change, LOST_COMMITS, Quorums, STALE_READS, Scheme, TWO_LEADERS, Union, left_zone};
use crate::check::{Check, Judgement, Verdict};
use crate::error::{Limits, QuorumError, Stopped};
use crate::formula::Formula;
use crate::system::QuorumSystem;

const ONLY_ADDED_OR_REMOVED: &str = "replicas are only added or only removed, and the others keep their data";

/// ScyllaDB's documentation, "How to Safely Increase the Replication Factor".
const VNODES: &str = "the keyspace uses vnodes; with tablets, ScyllaDB copies the data itself";

/// Cassandra and Riak settle concurrent writes afterwards, so only reads must meet writes.
const LEADERLESS: Scheme = Scheme { roles: ["read", "write"], conflicts: &[STALE_READS] };

/// For products with one kind of quorum.
const ELECTIONS: Scheme = Scheme { roles: ["election", "commit"], conflicts: &[TWO_LEADERS] };

/// What a product needs before it accepts a change.
struct Precondition {
    step: &'static str,
    /// The same for a change that needs no steps.
    assumption: &'static str,
}

/// MongoDB's manual, "replSetReconfig", "Global Write Concern".
const DEFAULT_WRITE_CONCERN: Precondition = Precondition {
    step: "set a default write concern with setDefaultRWConcern, or MongoDB 5.0 and later refuse to change the implicit one",
    assumption: "setDefaultRWConcern has set a default write concern; MongoDB 5.0 and later refuse to change the implicit one",
};

/// ZooKeeper Administrator's Guide, "Cluster Options", standaloneEnabled.
const REPLICATED_MODE: Precondition = Precondition {
    step: "restart each server with standaloneEnabled=false, or reconfig cannot go from or to one server",
    assumption: "each server has standaloneEnabled=false; without it, reconfig cannot go from or to one server",
};

impl Change {
    /// Checks a change of one product's settings. For each of the two, `zones` has the zone of every replica, or is empty.
    ///
    /// # Errors
    ///
    /// If the settings are not valid, or belong to two products.
    pub fn of_products(
        [old, new]: [&Dialect; 2],
        zones: [&[String]; 2],
        limits: &Limits,
    ) -> Result<Self, QuorumError> {
        let mut before = judge(old, limits).map_err(|error| error.of("old"))?;
        let mut after = judge(new, limits).map_err(|error| error.of("new"))?;
        for (system, zones) in [&mut before.system, &mut after.system].into_iter().zip(zones) {
            for (replica, zone) in system.replicas_mut().iter_mut().zip(zones) {
                replica.zone = Some(zone.clone());
            }
        }
        let union = Union::of(&before.system, &after.system)?;
        let both = Both { union, alone: [before.judgement, after.judgement], limits };
        let systems = [&before.system, &after.system];

        let mut change = match (old, new) {
            (Dialect::Cassandra(old), Dialect::Cassandra(new)) => both.cassandra(old, new)?,
            (Dialect::Riak(old), Dialect::Riak(new)) => both.riak(old, new)?,
            (Dialect::Mongodb(old), Dialect::Mongodb(new)) => both.mongodb(old, new)?,
            (Dialect::Kafka(old), Dialect::Kafka(new)) => both.kafka(old, new),
            // etcd's documentation, "Runtime reconfiguration".
            (Dialect::Etcd(_), Dialect::Etcd(_)) => both.elections(
                systems,
                "add or remove one member at a time, and let it catch up before the next",
            ),
            (Dialect::Zookeeper(_), Dialect::Zookeeper(_)) => both.zookeeper(systems),
            (Dialect::Elasticsearch(old), Dialect::Elasticsearch(new)) => {
                both.elasticsearch(old, new, systems)
            }
            _ => {
                return Err(QuorumError::new("new", "it describes another product than old", "describe one"));
            }
        };

        if before.system.replicas().iter().any(|replica| left_zone(replica, &after.system).is_some()) {
            change.assumptions.push("a member in another zone is a new member, which starts without data");
        } else if !matches!(new, Dialect::Zookeeper(_) | Dialect::Cassandra(_)) {
            change.assumptions.push(ONLY_ADDED_OR_REMOVED);
        }
        Ok(change)
    }

    fn require(&mut self, precondition: &Precondition) {
        match &mut self.steps {
            Ok(steps) if !steps.is_empty() => steps.insert(0, precondition.step.to_owned()),
            _ => self.assumptions.push(precondition.assumption),
        }
    }
}

/// The two configurations, each checked alone.
struct Both<'a> {
    union: Union,
    alone: [Judgement; 2],
    limits: &'a Limits,
}

impl Both<'_> {
    fn change(&self, mixed: Vec<Check>, steps: impl FnOnce() -> Result<Vec<String>, Stopped>) -> Change {
        self.union.change(self.alone.clone(), mixed, steps)
    }

    fn mixed(&self, scheme: &Scheme, old: &Quorums, new: &Quorums) -> Vec<Check> {
        scheme.mixed(&self.moved(old), new, self.limits)
    }

    fn moved(&self, old: &Quorums) -> Quorums {
        Quorums { reads: self.union.moved(&old.reads), writes: self.union.moved(&old.writes) }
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

        let old = &with_named_centre(old, new);
        let new = &with_named_centre(new, old);
        let before = cassandra_quorums(old)?;
        let after = cassandra_quorums(new)?;
        let mut mixed = self.mixed(&LEADERLESS, &before, &after);

        // A level belongs to the clients, and the replication to the keyspace.
        if !(has_same_replication(old, new) || old.read.same(&new.read) && old.write.same(&new.write)) {
            let new_levels = levels_under(new, old).map(|quorums| Some(self.union.moved(&quorums?)));
            let interims = Interims {
                setting: "clients' level",
                replicas: "replication",
                setting_first: Stage::interim(new_levels),
                replicas_first: Stage::interim(levels_under(old, new)),
            };
            mixed.extend(interims.checks(&LEADERLESS, &self.moved(&before), &after, self.limits));
        }

        let mut change = self.change(mixed, || {
            let in_parts = "first add the new data centres, then remove the old ones, and check each change";
            let steps = plan::find(&LEADERLESS, &self.cassandra_controls(old, new), self.limits)?;
            Ok(steps.unwrap_or_else(|| vec![in_parts.to_owned()]))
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

        let alter = "alter the keyspace, and wait until all nodes agree on it";
        let replication = if has_same_replication(old, new) { None } else { Some(alter) };
        Controls { settings, replication, copy: "run a full repair on every node" }
    }

    /// Riak's documentation, "Replication", "Changing the N value": only read repair and anti-entropy copy earlier objects.
    fn riak(&self, old: &Riak, new: &Riak) -> Result<Change, QuorumError> {
        let quorums = |settings: &Riak| {
            let primaries = |count| choose(count as usize, 0..settings.n as usize);
            Ok::<_, QuorumError>(Quorums { reads: primaries(settings.pr)?, writes: primaries(settings.pw)? })
        };

        let mixed = self.mixed(&LEADERLESS, &quorums(old)?, &quorums(new)?);
        let mut change = self.change(mixed, || {
            plan::find(&LEADERLESS, &self.riak_controls(old, new), self.limits).map(Option::unwrap_or_default)
        });

        // Unlike a level of Cassandra, these can be properties of the bucket.
        if change.mixed == Verdict::Safe && old.n != new.n && [old.pr, old.pw] != [new.pr, new.pw] {
            change.assumptions.push(
                "pr and pw change together with n_val, as properties of the bucket or as words like quorum",
            );
        }
        Ok(change)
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
        let mut change = self.change(mixed, || Ok(mongodb_steps(old, new)));

        // The steps lead through a set without arbiters, whose implicit default is the majority.
        let removes_arbiters =
            old.members != new.members && change.steps.as_ref().is_ok_and(|steps| !steps.is_empty());
        if old.defaults_to_one() != new.defaults_to_one() || (removes_arbiters && old.defaults_to_one()) {
            change.require(&DEFAULT_WRITE_CONCERN);
        }
        Ok(change)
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
            Ok(vec!["set unclean.leader.election.enable=false first, and keep it until the change is complete and all brokers are in sync".to_owned()])
        })
    }

    fn elections(&self, systems: [&QuorumSystem; 2], step: &str) -> Change {
        let [old, new] = systems.map(election_quorums);
        self.change(self.mixed(&ELECTIONS, &old, &new), || Ok(vec![step.to_owned()]))
    }

    /// "ZooKeeper Dynamic Reconfiguration".
    fn zookeeper(&self, systems: [&QuorumSystem; 2]) -> Change {
        let step = "use reconfig (with reconfigEnabled=true), which waits for an old and a new quorum, and not a rolling restart";
        let mut change = self.elections(systems, step);

        let has_other_servers = change.system.replicas().len() > 1;
        if has_other_servers && systems.iter().any(|system| system.replicas().len() == 1) {
            change.require(&REPLICATED_MODE);
        }
        change
    }

    /// A node has no list of members. It counts every master-eligible node that it finds (`ElectMasterService.java`,
    /// `hasEnoughCandidates`), so the old minimum applies to the new nodes too.
    fn elasticsearch(&self, old: &Elasticsearch, new: &Elasticsearch, systems: [&QuorumSystem; 2]) -> Change {
        let [before, after] = systems.map(election_quorums);
        let mut mixed = self.mixed(&ELECTIONS, &before, &after);

        if old.master_eligible != new.master_eligible && old.minimum_master_nodes != new.minimum_master_nodes
        {
            // The nodes have the same numbers in both systems and in their union.
            let stage = |minimum: usize, nodes: usize| {
                let elections = if minimum <= nodes { choose(minimum, 0..nodes).ok() } else { None };
                Stage::interim([elections, None])
            };
            let interims = Interims {
                setting: "minimum",
                replicas: "nodes",
                setting_first: stage(new.minimum_master_nodes, old.master_eligible),
                replicas_first: stage(old.minimum_master_nodes, new.master_eligible),
            };
            mixed.extend(interims.checks(&ELECTIONS, &before, &after, self.limits));
        }
        self.change(mixed, || Ok(elasticsearch_steps(old, new)))
    }
}

/// The quorums of a product with one kind of them, which its system has as the writes.
fn election_quorums(system: &QuorumSystem) -> Quorums {
    Quorums { reads: system.writes().clone(), writes: system.writes().clone() }
}

/// The minimum stays a majority of the nodes: it rises before they start, and falls after they have stopped. It also stays within
/// their number, because otherwise there is no master to accept the next setting (`ZenDiscovery.java`). Only between one node and
/// two can it not do both.
fn elasticsearch_steps(old: &Elasticsearch, new: &Elasticsearch) -> Vec<String> {
    let majority = |nodes: usize| nodes / 2 + 1;
    let mut nodes = old.master_eligible;
    let mut minimum = old.minimum_master_nodes;
    let mut steps = Vec::new();

    while nodes != new.master_eligible || minimum != new.minimum_master_nodes {
        // As close to the goal as the present minimum allows.
        let most = 2 * minimum - 1;
        let next = new.master_eligible.clamp(minimum.min(nodes), most);
        let wanted = new.minimum_master_nodes.clamp(majority(nodes), nodes);

        if next != nodes {
            let verb = if next > nodes { "start" } else { "remove" };
            steps.push(format!("{verb} {}", plural(next.abs_diff(nodes), "master-eligible node")));
            nodes = next;
        } else if wanted != minimum {
            steps.push(format!(
                "set minimum_master_nodes to {wanted}, in the cluster and in every elasticsearch.yml"
            ));
            minimum = wanted;
        } else {
            // One node is to become two, or two are to become one.
            let next = if nodes == 1 { 2 } else { 1 };
            let restart = format!(
                "set minimum_master_nodes to {next} in elasticsearch.yml, and restart the node; no persistent setting may override it"
            );
            steps.extend(match next {
                2 => [restart, "start 1 master-eligible node; until then, there is no master".to_owned()],
                _ => ["remove 1 master-eligible node, which leaves no master".to_owned(), restart],
            });
            nodes = next;
            minimum = next;
        }
    }
    steps
}

fn has_same_replication(old: &Cassandra, new: &Cassandra) -> bool {
    old.replication.len() == new.replication.len()
        && old.replication.iter().all(|centre| new.replication.contains(centre))
}

/// A local level may leave out the only data centre. Its clients stay there when the keyspace has the `other` replication.
fn with_named_centre(settings: &Cassandra, other: &Cassandra) -> Cassandra {
    let mut named = settings.clone();
    if let [(only, _)] = &settings.replication[..]
        && other.replication.iter().any(|(centre, _)| centre != only)
    {
        named.read.centre = Some(only.clone());
        named.write.centre = Some(only.clone());
    }
    named
}

/// The quorums of the levels of `clients`, under the replication of `keyspace`. A level that lacks replicas fails its requests.
/// But in ScyllaDB, the local quorum of a data centre without replicas is 0 (`local_quorum_for`).
fn levels_under(clients: &Cassandra, keyspace: &Cassandra) -> [Option<Formula>; 2] {
    [(Side::Read, &clients.read), (Side::Write, &clients.write)].map(|(side, level)| {
        let quorums = cassandra::formula(keyspace, side.name(), level).ok();
        let waits_for_none = match level.level {
            ConsistencyLevel::Any => true,
            ConsistencyLevel::LocalQuorum => keyspace.scylla && quorums.is_none(),
            _ => false,
        };
        if waits_for_none { choose(0, []).ok() } else { quorums }
    })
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
