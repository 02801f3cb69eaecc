//! Changes of configuration against an enumeration of all subsets. The advised steps are carried out from their words.

use proptest::prelude::*;
use tribunal_quorum::dialect::{
    Acks, Cassandra, ConsistencyLevel, Dialect, Elasticsearch, Etcd, Kafka, Level, Mongodb, Riak,
    WriteConcern, Zookeeper,
};
use tribunal_quorum::{Change, Formula, Limits, MembershipChange, Protocol, QuorumSystem, Replica, Verdict};

use super::brute::{NAMES, expression};

const REPLICAS: usize = 10;
const EVERYONE: usize = (1 << REPLICAS) - 1;
const READ: usize = 0;
const WRITE: usize = 1;

/// For every subset, whether it holds a quorum.
type Table = Vec<bool>;
/// The read quorums and the write quorums.
type Sides = [Table; 2];

fn at_least(count: usize, among: usize) -> Table {
    (0..=EVERYONE).map(|set| (set & among).count_ones() as usize >= count).collect()
}

fn first(count: usize) -> usize {
    (1 << count) - 1
}

fn both(a: &Table, b: &Table) -> Table {
    a.iter().zip(b).map(|(a, b)| *a && *b).collect()
}

fn meet(a: &Table, b: &Table) -> bool {
    !(0..=EVERYONE).any(|set| a[set] && b[EVERYONE & !set])
}

fn agree(a: &Sides, b: &Sides, conflicts: &[[usize; 2]]) -> bool {
    conflicts.iter().all(|&[x, y]| meet(&a[x], &b[y]) && meet(&b[x], &a[y]))
}

/// Compares the three verdicts, and says whether steps are due.
fn assert_verdicts(change: &Change, old: &Sides, new: &Sides, conflicts: &[[usize; 2]]) -> bool {
    assert_verdicts_with(change, old, new, &[], conflicts)
}

/// The same for a change during which the `interim` quorums may be in use too.
fn assert_verdicts_with(
    change: &Change,
    old: &Sides,
    new: &Sides,
    interim: &[Sides],
    conflicts: &[[usize; 2]],
) -> bool {
    let verdict = |is_safe| if is_safe { Verdict::Safe } else { Verdict::Unsafe };
    let mut safe = [[old, old], [new, new], [old, new]].map(|[a, b]| agree(a, b, conflicts));
    safe[2] &= interim.iter().all(|a| interim.iter().chain([old, new]).all(|b| agree(a, b, conflicts)));
    assert_eq!([change.old, change.new, change.mixed], safe.map(verdict));
    assert_eq!(change.judgement.verdict, verdict(safe == [true; 3]));

    let needs_steps = safe == [true, true, false];
    assert_eq!(!steps(change).is_empty(), needs_steps);
    needs_steps
}

fn steps(change: &Change) -> &[String] {
    change.steps.as_ref().unwrap()
}

/// A store whose operator follows the steps.
struct Store<'a> {
    conflicts: &'a [[usize; 2]],
    in_use: Sides,
    /// The write quorums on which a write may still be.
    stored: Vec<Table>,
}

impl<'a> Store<'a> {
    fn new(old: &Sides, conflicts: &'a [[usize; 2]]) -> Self {
        Self { conflicts, in_use: old.clone(), stored: vec![old[WRITE].clone()] }
    }

    fn switch(&mut self, next: Sides) {
        assert!(next.iter().all(|side| side[EVERYONE]), "a side has no quorum");
        assert!(agree(&self.in_use, &next, self.conflicts) && agree(&next, &next, self.conflicts));
        for &[_, side] in self.conflicts.iter().filter(|conflict| conflict[0] == WRITE) {
            assert!(
                self.stored.iter().all(|earlier| meet(earlier, &next[side])),
                "an earlier write is missed"
            );
        }
        self.stored.push(next[WRITE].clone());
        self.in_use = next;
    }

    fn copy(&mut self) {
        self.stored = vec![self.in_use[WRITE].clone()];
    }
}

fn instructions(step: &str) -> Option<impl Iterator<Item = &str>> {
    Some(step.strip_prefix("on all clients, ")?.split(", and "))
}

// ---- read and write quorums

fn system() -> impl Strategy<Value = QuorumSystem> {
    let members = prop::sample::subsequence(NAMES[..6].to_vec(), 1..=6).prop_shuffle();
    let votes = (members, prop::collection::vec(1_u64..3, 6), 0_u64..4, 0_u64..6).prop_map(
        |(members, votes, more, luck)| {
            let votes = &votes[..members.len()];
            let total: u64 = votes.iter().sum();
            let w = (total / 2 + more).clamp(1, total);
            let r = (total - w + u64::from(luck > 0)).max(1);
            QuorumSystem::from_votes(members.into_iter().map(Replica::new).collect(), votes, r, w).unwrap()
        },
    );
    let expressions =
        expression(6).prop_map(|reads| QuorumSystem::from_expressions(None, &reads, None).unwrap());
    prop_oneof![3 => votes, 1 => expressions]
}

fn bit(name: &str) -> usize {
    1 << NAMES.iter().position(|own| *own == name).unwrap()
}

fn sides_of(system: &QuorumSystem) -> Sides {
    let members = |set: usize| {
        let replicas = system.replicas().iter().enumerate();
        replicas.filter(|(_, replica)| set & bit(&replica.name) != 0).map(|(number, _)| number).collect()
    };
    let table = |formula: &Formula| (0..=EVERYONE).map(|set| formula.is_quorum(&members(set))).collect();
    [table(system.reads()), table(system.writes())]
}

fn side_named(words: &str) -> usize {
    if ["write", "phase-2", "phase 2", "commit"].iter().any(|role| words.contains(role)) {
        WRITE
    } else {
        READ
    }
}

fn assert_witnesses(change: &Change, old: &Sides, new: &Sides) {
    for check in change.judgement.checks.iter().filter(|check| check.exact == Ok(false)) {
        let sets = check.witness.as_ref().unwrap().quorums.iter().map(|quorum| {
            let set: usize = change.system.names(&quorum.members).iter().map(|name| bit(name)).sum();
            let age = if quorum.role.starts_with("old") || quorum.role.starts_with("new") {
                &quorum.role
            } else {
                &check.id
            };
            assert!(
                if age.starts_with("old") { old } else { new }[side_named(&quorum.role)][set],
                "{check:?}"
            );
            set
        });
        assert_eq!(sets.reduce(|a, b| a & b), Some(0));
    }
}

proptest! {
    #[test]
    fn changes_of_quorums_agree_with_an_enumeration(old in system(), new in system(), protocol in 0..3_usize) {
        let (protocol, conflicts): (Protocol, &[[usize; 2]]) = match protocol {
            0 => (Protocol::Register, &[[WRITE, READ], [WRITE, WRITE]]),
            1 => (Protocol::FlexiblePaxos, &[[WRITE, READ]]),
            _ => (Protocol::Raft { change: MembershipChange::None }, &[[WRITE, READ], [READ, READ]]),
        };
        let change = Change::of_systems([&old, &new], &protocol.into(), &Limits::default()).unwrap();
        let (old, new) = (sides_of(&old), sides_of(&new));
        assert_witnesses(&change, &old, &new);
        if !assert_verdicts(&change, &old, &new, conflicts) {
            return Ok(());
        }

        let mut store = Store::new(&old, conflicts);
        for step in steps(&change) {
            let Some(instructions) = instructions(step) else {
                store.copy();
                continue;
            };
            let mut next = store.in_use.clone();
            for instruction in instructions {
                let side = side_named(instruction);
                next[side] = match (instruction.contains(" old "), instruction.contains(" new ")) {
                    (true, true) => both(&old[side], &new[side]),
                    (true, false) => old[side].clone(),
                    _ => new[side].clone(),
                };
            }
            store.switch(next);
        }
        prop_assert!(store.in_use == new);
    }
}

// ---- products with a level for each side

fn change_of(old: &Dialect, new: &Dialect) -> Option<Change> {
    Change::of_products([old, new], [&[], &[]], &Limits::default()).ok()
}

/// Follows steps that set levels, change the replication, and repair. `quorums` takes a level, and whether the replication is new.
fn follow_levels(
    change: &Change,
    [old, new]: [[String; 2]; 2],
    interim: &[Sides],
    quorums: impl Fn(&str, bool) -> Table,
) {
    let conflicts = [[WRITE, READ]];
    let sides = |levels: &[String; 2], is_new| levels.each_ref().map(|level| quorums(level, is_new));
    if !assert_verdicts_with(change, &sides(&old, false), &sides(&new, true), interim, &conflicts) {
        return;
    }
    if steps(change)[0].starts_with("first add") {
        return assert!(!meet(&quorums("ALL", false), &quorums("ALL", true)));
    }

    let (mut store, mut levels, mut is_new) = (Store::new(&sides(&old, false), &conflicts), old, false);
    for step in steps(change) {
        if let Some(instructions) = instructions(step) {
            for instruction in instructions {
                let side = if instruction.starts_with("write") || instruction.contains("pw=") {
                    WRITE
                } else {
                    READ
                };
                levels[side] = instruction.rsplit([' ', '=']).next().unwrap().to_owned();
            }
        } else if step.contains("repair") {
            store.copy();
        } else {
            is_new = true;
        }
        store.switch(sides(&levels, is_new));
    }
    assert!(store.in_use == sides(&new, true), "{:?}", change.steps);
}

const LEVELS: [&str; 9] =
    ["ANY", "ONE", "TWO", "QUORUM", "ALL", "EACH_QUORUM", "LOCAL_ONE@a", "LOCAL_QUORUM@a", "LOCAL_QUORUM@b"];

/// The data centre `a` has the first five bits, and `b` the others.
fn cassandra_quorums(level: &str, factors: [usize; 2]) -> Table {
    let centres = [first(factors[0]), first(factors[1]) << 5];
    let local = |centre: usize| at_least(factors[centre] / 2 + 1, centres[centre]);
    let anywhere = |count| at_least(count, centres[0] | centres[1]);
    match level {
        "ANY" => anywhere(0),
        "ONE" => anywhere(1),
        "TWO" => anywhere(2),
        "QUORUM" => anywhere((factors[0] + factors[1]) / 2 + 1),
        "ALL" => anywhere(factors[0] + factors[1]),
        "LOCAL_ONE@a" => at_least(1, centres[0]),
        "LOCAL_QUORUM@a" => local(0),
        "LOCAL_QUORUM@b" => local(1),
        _ => (0..2).filter(|&centre| factors[centre] > 0).map(local).reduce(|a, b| both(&a, &b)).unwrap(),
    }
}

fn cassandra(factors: [usize; 2], levels: &[String; 2]) -> Dialect {
    let [read, write] = levels.each_ref().map(|text| {
        let mut parts = text.split('@');
        Level {
            level: ConsistencyLevel::of_name(parts.next().unwrap()).unwrap(),
            centre: parts.next().map(str::to_owned),
        }
    });
    let replication =
        ["a", "b"].map(str::to_owned).into_iter().zip(factors).filter(|(_, factor)| *factor > 0).collect();
    Dialect::Cassandra(Cassandra { scylla: false, replication, write, read, has_serial_reads: false })
}

fn levels() -> impl Strategy<Value = [String; 2]> {
    let level = || prop::sample::select(&LEVELS[..]);
    let usual =
        prop::sample::select(vec![["QUORUM"; 2], ["LOCAL_QUORUM@a"; 2], ["ONE", "ALL"], ["ALL", "ONE"]]);
    prop_oneof![[level(), level()], usual].prop_map(|levels| levels.map(str::to_owned))
}

proptest! {
    #[test]
    fn changes_of_cassandra_agree_with_an_enumeration(
        factors in [[0..=5_usize, 0..=5], [0..=5, 0..=5]],
        old in levels(),
        new in prop::option::of(levels()),
    ) {
        let new = new.unwrap_or_else(|| old.clone());
        let Some(change) = change_of(&cassandra(factors[0], &old), &cassandra(factors[1], &new)) else { return Ok(()) };
        let mut interim = Vec::new();
        if old != new && factors[0] != factors[1] {
            for (levels, factors) in [(&new, factors[0]), (&old, factors[1])] {
                interim.push(levels.each_ref().map(|level| cassandra_quorums(level, factors)));
            }
        }
        follow_levels(&change, [old, new], &interim, |level, is_new| cassandra_quorums(level, factors[usize::from(is_new)]));
    }
}

#[test]
fn changes_of_riak_agree_with_an_enumeration() {
    let mut settings = vec![Riak { n: 3, r: 2, w: 2, pr: 0, pw: 3 }, Riak { n: 3, r: 2, w: 2, pr: 1, pw: 2 }];
    for n in 1..=5 {
        settings.extend((1..=n).map(|pw| Riak { n, r: 1, w: 1, pr: n + 1 - pw, pw }));
    }

    for old in &settings {
        for new in &settings {
            let change = change_of(&Dialect::Riak(old.clone()), &Dialect::Riak(new.clone())).unwrap();
            let levels = [old, new].map(|settings| [settings.pr.to_string(), settings.pw.to_string()]);
            follow_levels(&change, levels, &[], |level, is_new| {
                let n = if is_new { new.n } else { old.n } as usize;
                at_least(level.parse().unwrap_or(n), first(n))
            });
        }
    }
}

// ---- products with a leader

const WITH_LEADER: [[usize; 2]; 2] = [[WRITE, READ], [READ, READ]];

/// Elections and majority writes. The members with data have the first bits, and the arbiters the last three.
fn replica_set([members, arbiters]: [usize; 2]) -> Sides {
    let (data, majority) = (first(members), (members + arbiters) / 2 + 1);
    let votes = at_least(majority, data | first(arbiters) << 7);
    [both(&votes, &at_least(1, data)), at_least(majority.min(members), data)]
}

#[test]
fn changes_of_mongodb_agree_with_an_enumeration() {
    let sets = Vec::from_iter((1..=5).flat_map(|members| (0..=2).map(move |arbiters| [members, arbiters])));
    let dialect = |[members, arbiters]: [usize; 2]| {
        Dialect::Mongodb(Mongodb { members, arbiters, write_concern: WriteConcern::Majority })
    };

    for (&old, &new) in sets.iter().flat_map(|old| sets.iter().map(move |new| (old, new))) {
        let change = change_of(&dialect(old), &dialect(new)).unwrap();
        let implicit_default_is_one =
            |[members, arbiters]: [usize; 2]| arbiters > 0 && members <= (members + arbiters) / 2 + 1;
        if !assert_verdicts(&change, &replica_set(old), &replica_set(new), &WITH_LEADER) {
            let is_named =
                change.assumptions.iter().any(|assumption| assumption.contains("setDefaultRWConcern"));
            assert_eq!(is_named, implicit_default_is_one(old) != implicit_default_is_one(new));
            continue;
        }

        let has_default = steps(&change)[0].contains("setDefaultRWConcern");
        let mut needs_default = false;
        let mut set = old;
        for step in &steps(&change)[usize::from(has_default)..] {
            let (kind, target) = match step.split(',').next().unwrap() {
                "remove the arbiters" => (1, 0),
                "add the arbiters" => (1, new[1]),
                _ if set[0] == new[0] => (1, new[1]),
                _ => (0, new[0]),
            };
            while set[kind] != target {
                let before = replica_set(set);
                set[kind] = if set[kind] < target { set[kind] + 1 } else { set[kind] - 1 };
                assert!(agree(&before, &replica_set(set), &WITH_LEADER), "{old:?} to {new:?}, at {set:?}");
                needs_default |= implicit_default_is_one(set) != implicit_default_is_one(old);
            }
        }
        assert_eq!((set, has_default), (new, needs_default), "{old:?}");
    }
}

#[test]
fn changes_of_elections_agree_with_an_enumeration() {
    let elections = |least: usize, among: usize| [at_least(least, among), at_least(least, among)];
    for (old, new) in (1..=6).flat_map(|old| (1..=6).map(move |new| (old, new))) {
        let [before, after] = [old, new].map(|n| elections(n / 2 + 1, first(n)));
        let change = change_of(&Dialect::Etcd(Etcd { members: old }), &Dialect::Etcd(Etcd { members: new }));
        assert_verdicts(&change.unwrap(), &before, &after, &WITH_LEADER);

        // The new ensemble lacks the first server.
        let [a, b] = [0..old, 1..new + 1].map(|ids| {
            Dialect::Zookeeper(Zookeeper { groups: vec![ids.map(|id| (id.to_string(), 1)).collect()] })
        });
        let change = change_of(&a, &b).unwrap();
        assert_verdicts(&change, &before, &elections(new / 2 + 1, first(new) << 1), &WITH_LEADER);
        assert_eq!(format!("{change:?}").contains("standaloneEnabled=false"), old == 1 || new == 1);
    }
}

#[test]
fn a_member_in_another_zone_is_a_new_member() {
    for members in 1..=5 {
        let etcd = Dialect::Etcd(Etcd { members });
        let old_zones = vec!["north".to_owned(); members];
        for moved in 0..1_usize << members {
            let zone = |member: usize| if moved & (1 << member) == 0 { "north" } else { "south" }.to_owned();
            let new_zones = Vec::from_iter((0..members).map(zone));
            let change = Change::of_products([&etcd; 2], [&old_zones, &new_zones], &Limits::default());

            let [old, new] = [first(members), (first(members) & !moved) | (moved << 5)]
                .map(|among| [at_least(members / 2 + 1, among), at_least(members / 2 + 1, among)]);
            assert_verdicts(&change.unwrap(), &old, &new, &WITH_LEADER);
        }
    }
}

#[test]
fn changes_of_elasticsearch_agree_with_an_enumeration() {
    let elections =
        |[nodes, minimum]: [usize; 2]| [at_least(minimum, first(nodes)), at_least(minimum, first(nodes))];
    let dialect = |[master_eligible, minimum_master_nodes]: [usize; 2]| {
        Dialect::Elasticsearch(Elasticsearch { master_eligible, minimum_master_nodes })
    };
    let clusters = Vec::from_iter((1..=7).flat_map(|nodes| (1..=nodes).map(move |minimum| [nodes, minimum])));

    for (&old, &new) in clusters.iter().flat_map(|old| clusters.iter().map(move |new| (old, new))) {
        let change = change_of(&dialect(old), &dialect(new)).unwrap();
        let mut interim = Vec::new();
        if old[0] != new[0] && old[1] != new[1] {
            interim.extend([[old[0], new[1]], [new[0], old[1]]].map(elections));
        }
        if !assert_verdicts_with(&change, &elections(old), &elections(new), &interim, &WITH_LEADER) {
            continue;
        }

        let mut cluster = old;
        for step in steps(&change) {
            let [nodes, minimum] = cluster;
            let number: usize = step.split([' ', ',']).find_map(|word| word.parse().ok()).unwrap();
            cluster = match step.split(' ').next().unwrap() {
                "start" => [nodes + number, minimum],
                "remove" => [nodes - number, minimum],
                _ => [nodes, number],
            };
            // A running cluster takes a setting only from a master, and only if that master would remain.
            assert!(!step.contains("in the cluster") || minimum.max(number) <= nodes, "{change:?}");
            for other in [[nodes, minimum], cluster] {
                assert!(agree(&elections(other), &elections(cluster), &WITH_LEADER), "{change:?}");
            }
        }
        assert_eq!(cluster, new);
    }
}

#[test]
fn only_an_unclean_election_makes_a_new_broker_unsafe() {
    for (unclean_leader_election, mixed) in [(false, Verdict::Safe), (true, Verdict::Unsafe)] {
        let [old, new] = [3, 5].map(|brokers| {
            Dialect::Kafka(Kafka {
                replication_factor: brokers,
                min_insync_replicas: brokers,
                acks: Acks::All,
                unclean_leader_election,
            })
        });
        let change = change_of(&old, &new).unwrap();
        assert_eq!([change.old, change.new, change.mixed], [Verdict::Safe, Verdict::Safe, mixed]);
    }
}
