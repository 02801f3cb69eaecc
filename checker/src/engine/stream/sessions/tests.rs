//! Random streams, checked event by event and compared with checks of every prefix.

use super::{Sessions, Step};
use crate::engine::stream::recheck::judgeable;
use crate::engine::{Options, violates};
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome, Response, Value};
use crate::limits::Meter;
use crate::model::{Guarantees, Model};
use crate::spec::SpecKind;
use tribunal_tiers::cases;

/// Numbers that look random.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % sides
    }
}

/// A stream of clients that mostly read what was written lately.
struct Stream {
    builder: HistoryBuilder,
    sessions: Sessions,
    dice: Dice,
    /// What each client does: nothing, a read, or a write of a value.
    flight: Vec<Option<(usize, Option<i64>)>>,
    written: Vec<Vec<i64>>,
    time: i64,
    value: i64,
    /// A read returns one of this many last values. With 0 it returns the value of the last answered write.
    staleness: usize,
    stored: Vec<Option<i64>>,
    /// The first value that was read.
    first: Vec<Option<i64>>,
    /// Clients that crash get new names.
    names: Vec<i64>,
    crashes: bool,
    meter: Meter,
}

impl Stream {
    fn new(model: Model, seed: u64, clients: usize, keys: usize) -> Self {
        Self {
            builder: HistoryBuilder::new(),
            sessions: Sessions::new(model).unwrap(),
            dice: Dice(seed),
            flight: vec![None; clients],
            written: vec![Vec::new(); keys],
            time: 0,
            value: 0,
            staleness: 3,
            stored: vec![None; keys],
            first: vec![None; keys],
            names: (0..).take(clients).collect(),
            crashes: false,
            meter: Meter::unlimited(),
        }
    }

    fn event(&mut self) -> Step {
        let client = self.dice.roll(self.flight.len());
        let time = self.time;
        self.time += 1;
        let process = self.builder.process_int(self.names[client]);
        let (op, is_answer) = if let Some((key, write)) = self.flight[client].take() {
            let outcome = match self.dice.roll(30) {
                0 if self.crashes => Outcome::Info,
                _ => Outcome::Ok,
            };
            let value = match write {
                Some(value) => {
                    self.stored[key] = Some(value);
                    self.builder.int(value)
                }
                None => self.choose(key),
            };
            let values = [Some(value).filter(|_| outcome == Outcome::Ok)];
            let response =
                Response { process, function: None, outcome, answer: None, values: &values, time, line: 0 };
            if outcome == Outcome::Info && self.dice.roll(2) == 0 {
                self.names[client] += 100;
            }
            (self.builder.respond(&response).unwrap(), true)
        } else {
            let key = self.dice.roll(self.written.len());
            let name = self.builder.int(key as i64);
            let id = self.builder.key(name);
            let write = (self.dice.roll(2) == 0).then(|| {
                self.value += 1;
                self.written[key].push(self.value);
                self.value
            });
            let (function, value) = match write {
                Some(value) => (Function::Write, self.builder.int(value)),
                None => (Function::Read, Value::ABSENT),
            };
            let micros = [Micro::new(function, id, value)];
            self.flight[client] = Some((key, write));
            let call = Operation { start: Some(time), ..Operation::new(process, function, &micros) };
            (self.builder.invoke(&call).unwrap(), false)
        };
        let (sessions, meter) = (&mut self.sessions, &self.meter);
        self.builder.lend(|history| sessions.event(history, op, is_answer, meter)).unwrap()
    }

    /// The result of a read: nearly always a value, and sometimes one that is not written yet.
    fn choose(&mut self, key: usize) -> Value {
        let written = &self.written[key];
        if self.staleness == 0 {
            self.first[key] = self.first[key].or(self.stored[key]);
            return self.stored[key].map_or(Value::NULL, |value| self.builder.int(value));
        }
        if self.dice.roll(60) == 0 {
            return self.builder.int(self.value + 1 + self.dice.roll(2) as i64);
        }
        match written.len().checked_sub(1 + self.dice.roll(self.staleness)) {
            Some(at) => self.builder.int(written[at]),
            None => Value::NULL,
        }
    }

    fn prefix(&self) -> History {
        self.builder.clone().finish().unwrap()
    }
}

fn is_violated(history: &History, model: Model) -> bool {
    let part = history.subset(&judgeable(history), &[]);
    violates(&part, model, SpecKind::Register, &Options::default()).unwrap()
}

fn models() -> impl Iterator<Item = Model> {
    [Model::Causal, Model::Fifo, Model::CausalWeak, Model::CausalConvergent]
        .into_iter()
        .chain(Guarantees::sets().map(Model::Session))
}

/// Checks a stream up to its first violation. Returns how often the checker reported that it was lost.
fn follow(stream: &mut Stream, model: Model, events: usize) -> usize {
    for event in 0..events {
        let step = stream.event();
        if step == Step::Lost {
            return 1;
        }
        let prefix = stream.prefix();
        let expected = is_violated(&prefix, model);
        assert_eq!(step == Step::Violated, expected, "{model}: event {event}, {step:?}: {prefix:?}");
        if expected {
            return 0;
        }
    }
    0
}

#[test]
fn every_prefix_is_judged_as_a_check_does() {
    for model in models() {
        for seed in 0..cases::<u64>(4, 24) {
            let mut stream = Stream::new(model, seed, 3, 2);
            stream.crashes = seed % 2 == 0;
            let lost = follow(&mut stream, model, 60);
            // Two clients that read each other's later writes are no contradiction there.
            let free = match model {
                Model::Session(set) => !set.contains(Guarantees::WRITES_FOLLOW_READS),
                model => model == Model::Fifo,
            };
            assert!(lost == 0 || free, "{model}: nothing was let go");
        }
    }
}

#[test]
fn what_is_let_go_changes_no_answer() {
    for model in models() {
        let (mut lost, all) = (0, cases::<u64>(4, 24));
        for seed in 0..all {
            let mut stream = Stream::new(model, seed, 3, 2);
            stream.crashes = seed % 2 == 0;
            stream.sessions.eager = true;
            lost += follow(&mut stream, model, 60);
        }
        assert!(lost < all as usize / 2, "{model}: {lost} of {all}");
    }
}

/// Stale reads are rare here, so that many writes are dropped or set aside before one of them is read.
#[test]
fn a_clients_writes_keep_their_order_after_some_were_let_go() {
    for model in
        Guarantees::sets().filter(|set| !set.contains(Guarantees::MONOTONIC_WRITES)).map(Model::Session)
    {
        for seed in 0..cases::<u64>(10, 150) {
            let mut stream = Stream::new(model, seed, 2 + seed as usize % 3, 2);
            (stream.crashes, stream.sessions.eager) = (seed % 2 == 0, true);

            let (mut accepted, mut step) = (stream.builder.clone(), Step::Fine);
            while step == Step::Fine && stream.time < 200 {
                accepted = stream.builder.clone();
                stream.staleness = if stream.dice.roll(8) == 0 { 8 } else { 0 };
                step = stream.event();
            }

            assert!(!is_violated(&accepted.finish().unwrap(), model), "{model}: a miss with seed {seed}");
            assert!(step != Step::Violated || is_violated(&stream.prefix(), model), "{model}: seed {seed}");
        }
    }
}

#[test]
#[ignore = "slow: checks a long stream"]
fn a_long_stream_takes_little_and_old_values_are_known() {
    for model in models() {
        let mut stream = Stream::new(model, 1, 4, 3);
        stream.staleness = 0;
        for event in 0..4_000 {
            assert_eq!(stream.event(), Step::Fine, "{model}: event {event}");
            if stream.builder.len() > 500 {
                stream.builder.forget_answered();
            }
        }
        assert!(stream.sessions.kept() < 1500, "{model}: {}", stream.sessions.kept());
        // The first value that was read, again.
        stream.stored = stream.first.clone();
        let step = (0..40).map(|_| stream.event()).find(|&step| step != Step::Fine);
        let remembers = |set: Guarantees| {
            set.contains(Guarantees::MONOTONIC_READS) || set.contains(Guarantees::READ_YOUR_WRITES)
        };
        let expected = !matches!(model, Model::Session(set) if !remembers(set));
        assert_eq!(step, expected.then_some(Step::Violated), "{model}");
    }
}
