//! Random streams through narrow windows, compared with checks of whole prefixes.

use super::{Checked, Window};
use crate::engine::stream::recheck::judgeable;
use crate::engine::stream::written::Written;
use crate::engine::{Options, violates};
use crate::history::{Function, History, HistoryBuilder, Micro, OpId, Operation, Outcome, Response, Value};
use crate::limits::{Limits, Meter};
use crate::model::{Guarantees, Model};
use crate::spec::SpecKind;
use tribunal_tiers::{by_tier, cases};

/// Numbers that look random.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % sides
    }

    /// True once in so many times, and never for 0.
    fn one_in(&mut self, times: usize) -> bool {
        times > 0 && self.roll(times) == 0
    }
}

#[derive(Clone, Copy, Debug)]
struct Shape {
    seed: u64,
    clients: usize,
    keys: usize,
    /// One in so many reads returns an arbitrary value, operations do not succeed, and operations end their session.
    wrong: usize,
    faults: usize,
    session: usize,
}

impl Shape {
    fn random(seed: u64) -> Self {
        let mut dice = Dice(seed);
        Self {
            seed,
            clients: 2 + dice.roll(4),
            keys: 1 + dice.roll(6),
            wrong: [4, 10, 30][dice.roll(3)],
            faults: [0, 10][dice.roll(2)],
            session: [0, 5, 20][dice.roll(3)],
        }
    }
}

/// Clients of a store that applies each write when it returns.
struct Stream {
    shape: Shape,
    dice: Dice,
    builder: HistoryBuilder,
    written: Written,
    time: i64,
    names: Vec<i64>,
    /// By client: the key of its operation in flight, and the value if that is a write.
    flight: Vec<Option<(usize, Option<usize>)>>,
    /// By key: the number of its writes, which are numbered from 1, and the stored one.
    writes: Vec<usize>,
    stored: Vec<usize>,
}

impl Stream {
    fn new(shape: Shape) -> Self {
        Self {
            shape,
            dice: Dice(!shape.seed),
            builder: HistoryBuilder::new(),
            written: Written::default(),
            time: 0,
            names: (0..).take(shape.clients).collect(),
            flight: vec![None; shape.clients],
            writes: vec![0; shape.keys],
            stored: vec![0; shape.keys],
        }
    }

    /// Gives a window more events, until a check fails.
    fn feed(&mut self, window: &mut Window, events: u64) -> Checked {
        for left in (0..events).rev() {
            let (op, is_response) = self.event();
            self.builder.lend(|history| {
                self.written.event(history, op, is_response);
                assert!(window.push(history, op, is_response, &self.written));
            });

            if window.is_full() || left == 0 {
                match window.check(&Meter::unlimited()).unwrap() {
                    Checked::Fine => {}
                    checked => return checked,
                }
            }
        }
        Checked::Fine
    }

    fn event(&mut self) -> (OpId, bool) {
        let client = self.dice.roll(self.shape.clients);
        self.time += 1;
        match self.flight[client].take() {
            None => (self.invoke(client), false),
            Some((key, write)) => (self.respond(client, key, write), true),
        }
    }

    fn invoke(&mut self, client: usize) -> OpId {
        let key = self.dice.roll(self.shape.keys);
        let write = self.dice.one_in(2).then_some(self.writes[key] + 1);
        self.writes[key] += usize::from(write.is_some());
        self.flight[client] = Some((key, write));

        let function = if write.is_some() { Function::Write } else { Function::Read };
        let name = self.builder.int(key as i64);
        let micros = [Micro::new(function, self.builder.key(name), write.map_or(Value::ABSENT, value))];
        let process = self.builder.process_int(self.names[client]);
        self.builder
            .invoke(&Operation { start: Some(self.time), ..Operation::new(process, function, &micros) })
            .unwrap()
    }

    fn respond(&mut self, client: usize, key: usize, write: Option<usize>) -> OpId {
        let fault = [Outcome::Info, Outcome::Info, Outcome::Fail][self.dice.roll(3)];
        let outcome = if self.dice.one_in(self.shape.faults) { fault } else { Outcome::Ok };
        if let Some(write) = write.filter(|_| outcome != Outcome::Fail) {
            self.stored[key] = write;
        }

        // An arbitrary value may also be that of the next write.
        let arbitrary = (self.writes[key] + 1).saturating_sub(self.dice.roll(5));
        let read = if self.dice.one_in(self.shape.wrong) { arbitrary } else { self.stored[key] };
        let values = &[(outcome == Outcome::Ok).then(|| value(write.unwrap_or(read)))];

        let process = self.builder.process_int(self.names[client]);
        if self.dice.one_in(self.shape.session) {
            self.names[client] += self.shape.clients as i64;
        }
        let response =
            Response { process, function: None, outcome, answer: None, values, time: self.time, line: 0 };
        self.builder.respond(&response).unwrap()
    }
}

fn value(write: usize) -> Value {
    if write == 0 { Value::NULL } else { Value::small_int(write as i64).unwrap() }
}

fn prefix(shape: Shape, events: u64) -> History {
    let mut stream = Stream::new(shape);
    (0..events).for_each(|_| _ = stream.event());
    stream.builder.finish().unwrap()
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

fn window(model: Model, width: usize) -> Window {
    Window::new(model, &Limits::default(), width).unwrap()
}

#[test]
fn cuts_change_neither_the_verdict_nor_its_event() {
    const EVENTS: u64 = 200;

    for model in models() {
        let weight = if matches!(model, Model::Causal | Model::Fifo) { 8 } else { 1 };
        for seed in 0..weight * cases::<u64>(4, 24) {
            let shape = Shape::random(seed);
            let mut window = window(model, 4 + seed as usize % 29);

            match Stream::new(shape).feed(&mut window, EVENTS) {
                Checked::Fine => {
                    let whole = prefix(shape, EVENTS);
                    assert!(!is_violated(&whole, model), "{model}: a miss in {shape:?}");
                    assert_eq!(
                        window.waiting() > 0,
                        judgeable(&whole).len() < whole.len(),
                        "{model}: {shape:?}"
                    );
                }
                Checked::Violated { event, .. } => {
                    assert!(
                        is_violated(&prefix(shape, event + 1), model),
                        "{model}: a false alarm in {shape:?}"
                    );
                    assert!(!is_violated(&prefix(shape, event), model), "{model}: too late in {shape:?}");
                }
                Checked::Forgotten => panic!("{model}: the journal has all of {shape:?}"),
            }
        }
    }
}

#[test]
fn a_correct_store_needs_only_the_window() {
    for model in models() {
        for session in [0, 3] {
            let shape = Shape { seed: 1, clients: 4, keys: 3, wrong: 0, faults: 50, session };
            let mut window = Window { journal: None, ..window(model, 300) };

            assert_eq!(Stream::new(shape).feed(&mut window, by_tier(1_000, 2_000)), Checked::Fine, "{model}");
            assert!(window.recent.len() <= 300, "{model}: {shape:?}");
        }
    }
}

#[test]
fn a_read_of_a_forgotten_value_never_passes_unchecked() {
    for model in [Model::Causal, Model::Fifo, Model::CausalWeak, Model::CausalConvergent] {
        for has_journal in [false, true] {
            let mut stream =
                Stream::new(Shape { seed: 1, clients: 4, keys: 3, wrong: 0, faults: 0, session: 0 });
            let mut window = window(model, 200);
            window.journal.take_if(|_| !has_journal);
            assert_eq!(stream.feed(&mut window, 1_000), Checked::Fine);

            stream.stored.fill(1);
            match stream.feed(&mut window, 40) {
                Checked::Violated { .. } => assert!(has_journal),
                checked => assert_eq!((checked, has_journal), (Checked::Forgotten, false), "{model}"),
            }
        }
    }
}

#[test]
fn a_retired_process_is_held_to_what_it_has_read() {
    for model in [Model::Causal, Model::Fifo] {
        let mut stream = Stream::new(Shape { seed: 1, clients: 1, keys: 3, wrong: 0, faults: 0, session: 2 });
        let mut window = Window { journal: None, ..window(model, 600) };
        assert_eq!(stream.feed(&mut window, 1_400), Checked::Fine);

        stream.names[0] = 0;
        assert_eq!(stream.feed(&mut window, 40), Checked::Forgotten, "{model}");
    }
}
