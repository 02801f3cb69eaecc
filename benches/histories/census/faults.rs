//! The census of fault tests: a store of three replicas is partitioned, calls time out, and most stores have
//! one bug. Other writes of the same value may explain what the bug does, so only a violation of a correct
//! store is known to be wrong.

use super::super::arguments::Arguments;
use super::super::case::{Temporary, judge_file};
use super::super::stores::MODELS;
use super::super::table;
use super::{between, one_of, summarise};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::ops::Range;
use tribunal_checker::model::{Guarantees, Model};

const REPLICAS: usize = 3;

/// The replica that the partition cuts off, and that has the bug.
const LONELY: usize = 0;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Bug {
    /// The replica answers reads from a cache that it no longer updates.
    StaleReads,
    /// It also accepts writes, which nobody else ever sees.
    SplitBrain,
}

/// A test of a store that promises a model. Times are counted in operations.
#[derive(Debug)]
struct FaultTest {
    model: Model,
    operations: usize,
    clients: usize,
    keys: usize,
    /// `None` if each value is written once.
    values: Option<usize>,
    has_cas: bool,
    /// How long a write takes to reach the other replicas, in a store without a leader.
    delay: usize,
    partition: Range<usize>,
    /// The share of the calls that time out during the partition.
    timeouts: f64,
    bug: Option<(Bug, Range<usize>)>,
    seed: u64,
}

/// A write. Its time is also its timestamp.
#[derive(Clone, Copy)]
struct Update {
    time: usize,
    origin: usize,
    key: usize,
    value: usize,
}

/// The last write to each key.
type Table = Vec<Option<Update>>;

struct Store<'a> {
    test: &'a FaultTest,
    tables: [Table; REPLICAS],
    /// The writes on their way to each replica, in the order in which they were made.
    inboxes: [VecDeque<Update>; REPLICAS],
    /// What the replica with the bug held when the bug began.
    cache: Option<Table>,
}

impl FaultTest {
    fn draw(model: Model, random: &mut Rng) -> Self {
        let operations = between(500, 50_000, random);
        let partition = stretch_of(&(0..operations), random);
        let bug = one_of([None, Some(Bug::StaleReads), Some(Bug::SplitBrain)], random);

        Self {
            model,
            operations,
            clients: between(3, 50, random),
            keys: between(1, 20, random),
            values: one_of([Some(5), Some(5), Some(100), None], random),
            has_cas: model.is_one_view() && random.bool(),
            delay: between(2, 100, random),
            timeouts: one_of([0.01, 0.1, 0.5], random),
            bug: bug.map(|bug| (bug, stretch_of(&partition, random))),
            partition,
            seed: random.u64(..),
        }
    }

    fn record(&self) -> Temporary {
        let mut random = Rng::with_seed(self.seed);
        let mut store = Store::new(self);

        Temporary::new("jsonl", |out| {
            for time in 0..self.operations {
                writeln!(out, "{}", self.call(time, &mut store, &mut random))
                    .expect("room for a temporary file");
            }
        })
    }

    /// Makes the call that takes effect at this time, and returns its line.
    fn call(&self, time: usize, store: &mut Store<'_>, random: &mut Rng) -> Value {
        let client = time % self.clients;
        let replica = client % REPLICAS;
        let key = random.usize(..self.keys);
        let value = self.values.map_or(time, |values| random.usize(..values));
        let has_timed_out = self.partition.contains(&time) && random.f64() < self.timeouts;

        let found = store.read(time, replica, key);
        let (mut line, does_write) = match random.usize(..if self.has_cas { 3 } else { 2 }) {
            0 => (json!({ "f": "read", "value": found }), false),
            1 => (json!({ "f": "write", "value": value }), true),
            _ => {
                let expected = one_of([found, Some(value)], random);
                (
                    json!({ "f": "cas", "value": [expected, value], "ok": expected == found }),
                    expected == found,
                )
            }
        };
        if does_write && (!has_timed_out || random.bool()) {
            store.write(Update { time, origin: replica, key, value });
        }

        // The clients take turns, so each has room for calls that overlap those of all others.
        let moment = 3 * (time + self.clients);
        line["process"] = client.into();
        line["key"] = key.into();
        line["start"] = (moment - random.usize(..self.clients)).into();
        if has_timed_out {
            line["outcome"] = "info".into();
            line.as_object_mut().expect("a line is an object").remove("ok");
        } else {
            line["end"] = (moment + random.usize(..self.clients)).into();
        }
        line
    }

    fn bug_at(&self, time: usize, replica: usize) -> Option<Bug> {
        let (bug, times) = self.bug.as_ref()?;
        if replica == LONELY && times.contains(&time) { Some(*bug) } else { None }
    }

    /// Whether a write has reached a replica. Writes arrive in causal order.
    fn has_arrived(&self, update: Update, replica: usize, time: usize) -> bool {
        let is_held =
            (update.origin == LONELY) != (replica == LONELY) && self.partition.contains(&update.time);
        let sent = if is_held { self.partition.end } else { update.time };
        self.model.is_one_view() || sent + self.delay <= time
    }
}

impl<'a> Store<'a> {
    fn new(test: &'a FaultTest) -> Self {
        let tables = std::array::from_fn(|_| vec![None; test.keys]);
        Self { test, tables, inboxes: Default::default(), cache: None }
    }

    fn read(&mut self, time: usize, replica: usize, key: usize) -> Option<usize> {
        self.deliver(time, replica);
        let mut table = &self.tables[replica];
        if self.test.bug_at(time, replica).is_some() {
            table = self.cache.get_or_insert_with(|| table.clone());
        }
        table[key].map(|update| update.value)
    }

    fn write(&mut self, update: Update) {
        if self.test.bug_at(update.time, update.origin) == Some(Bug::SplitBrain)
            && let Some(cache) = &mut self.cache
        {
            cache[update.key] = Some(update);
            return;
        }

        self.tables[update.origin][update.key] = Some(update);
        for replica in (0..REPLICAS).filter(|&replica| replica != update.origin) {
            self.inboxes[replica].push_back(update);
        }
    }

    fn deliver(&mut self, time: usize, replica: usize) {
        let test = self.test;
        let is_last_writer_winning = test.model == Model::Session(Guarantees::ALL);
        let arrived = |update: &Update| test.has_arrived(*update, replica, time);

        // After the partition, the writes that it held back come before those that may depend on them.
        let inbox = &mut self.inboxes[replica];
        while let Some(place) = inbox.iter().position(arrived) {
            let update = inbox.remove(place).expect("it was found there");
            let held = &mut self.tables[replica][update.key];
            if !is_last_writer_winning || held.is_none_or(|held| held.time < update.time) {
                *held = Some(update);
            }
        }
    }
}

/// Between a hundredth and a third of some times.
fn stretch_of(times: &Range<usize>, random: &mut Rng) -> Range<usize> {
    let length = times.len().div_ceil(between(3, 100, random));
    let start = random.usize(times.start..=times.end - length);
    start..start + length
}

/// Checks so many fault tests of each core model, and returns whether no correct store was violated.
pub(super) fn run(count: usize, arguments: &Arguments) -> bool {
    if !arguments.wants("faults") {
        return true;
    }
    table::title(&format!("Census: {count} fault tests for each model, seed {}", arguments.seed));

    let mut random = Rng::with_seed(arguments.seed);
    let mut correct = Vec::new();
    let mut buggy = Vec::new();
    let mut is_right = true;

    // These stores take no locks.
    for model in MODELS.into_iter().filter(|model| !model.is_synchronised()) {
        for _ in 0..count {
            let test = FaultTest::draw(model, &mut random);
            let cost = judge_file(test.record().path(), Some(model), arguments);
            let is_wrong = test.bug.is_none() && cost.verdict == "violated";
            if is_wrong || !cost.is_known() {
                println!("{}: {test:?}", cost.verdict);
            }

            is_right &= !is_wrong;
            if test.bug.is_some() { &mut buggy } else { &mut correct }.push(cost);
        }
    }

    summarise("store", [("correct", correct), ("with one bug", buggy)]);
    is_right
}
