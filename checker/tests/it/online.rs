//! Streams checked event by event, compared with whole checks of their prefixes. A verdict of the online checker stays valid
//! whatever follows. At the end of every prefix, it agrees with a check of that prefix.

mod effort;

use proptest::prelude::*;
use std::num::NonZeroU32;
use tribunal_checker::engine::stream::{Online, OnlineError, StreamStatus};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{
    Function, History, HistoryBuilder, KeyId, LockId, Micro, OpId, Operation, Outcome, Response, Value,
};
use tribunal_checker::limits::{Allowance, Limits, Procedures};
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::spec::{SpecKind, infer};
use tribunal_checker::testing::{self, Registers};
use tribunal_checker::verdict::Decision;
use tribunal_tiers::cases;

/// The events of a timed history, in the order of time: (operation, whether it is its answer).
fn events(history: &History) -> Vec<(OpId, bool)> {
    let mut times: Vec<(i64, bool, OpId)> = Vec::new();
    for op in history.ops() {
        times.push((history.start(op), false, op));
        let end =
            if history.end(op) == tribunal_checker::history::NEVER { i64::MAX } else { history.end(op) };
        times.push((end, true, op));
    }
    times.sort_unstable();
    let mut events: Vec<(OpId, bool)> = Vec::new();
    let mut open: Vec<OpId> = Vec::new();
    for (time, is_answer, op) in times {
        if !is_answer {
            // A process answers one call before it makes the next.
            if let Some(at) = open.iter().position(|&other| history.process(other) == history.process(op)) {
                events.push((open.remove(at), true));
            }
            events.push((op, false));
            open.push(op);
        } else if let Some(at) = open.iter().position(|&other| other == op) {
            // Some calls of unknown outcome are never answered at all.
            if time != i64::MAX || op.0 % 2 == 0 {
                open.remove(at);
                events.push((op, true));
            }
        }
    }
    events
}

/// A stream, and the history that it is copied from.
struct Stream<'a> {
    history: &'a History,
    builder: HistoryBuilder,
    online: Online,
    time: i64,
    /// Keys have initial values of their own, which are known when the key is.
    own_initials: bool,
}

impl<'a> Stream<'a> {
    fn new(history: &'a History, model: Model, spec: Option<SpecKind>) -> Self {
        let mut builder = HistoryBuilder::new();
        let initial = history.values().get(history.default_initial()).unwrap();
        let initial = builder.datum(&initial);
        builder.set_initial(initial);
        let options = Options { spec, ..Options::default() };
        let online = bounded(|| Online::new(model, &options)).unwrap();
        Self { history, builder, online, time: 0, own_initials: false }
    }

    fn value(&mut self, value: Value) -> Value {
        self.history.values().get(value).map_or(Value::ABSENT, |datum| self.builder.datum(&datum))
    }

    fn micros(&mut self, op: OpId, with_results: bool) -> Vec<Micro> {
        let history = self.history;
        let copy = |micro: tribunal_checker::history::MicroOp| {
            let is_result = matches!(
                micro.function,
                Function::Read | Function::Dequeue | Function::Pop | Function::Poll | Function::Generate
            ) && history.function(op) != Function::Cas;
            let value = if is_result && !with_results { Value::ABSENT } else { self.value(micro.value) };
            match (micro.key(), micro.lock()) {
                (Some(key), _) => {
                    let name = self.value(history.key_name(key));
                    let known = self.builder.key_count();
                    let key: KeyId = self.builder.key(name);
                    if self.own_initials && self.builder.key_count() > known {
                        let initial = self.builder.int(1);
                        self.builder.set_initial_of(key, initial);
                    }
                    Micro::new(micro.function, key, value)
                }
                (None, Some(lock)) => {
                    let name = self.value(history.lock_name(lock));
                    let lock: LockId = self.builder.lock(name);
                    Micro::sync_with(micro.function, lock, value)
                }
                (None, None) => unreachable!("a micro-operation works on something"),
            }
        };
        history.micros(op).map(copy).collect()
    }

    fn event(&mut self, (op, is_answer): (OpId, bool)) -> Result<StreamStatus, OnlineError> {
        let time = self.time;
        self.time += 1;
        let name = self.value(self.history.process_name(self.history.process(op)));
        let process = self.builder.process(name);
        if is_answer {
            let outcome = self.history.outcome(op);
            let micros = if outcome == Outcome::Ok { self.micros(op, true) } else { Vec::new() };
            let values: Vec<_> = micros.iter().map(|micro| Some(micro.value)).collect();
            let answer = self.history.answer(op).filter(|_| outcome == Outcome::Ok);
            let response =
                Response { process, function: None, outcome, answer, values: &values, time, line: 0 };
            let call = self.builder.respond(&response).unwrap();
            let returned = self.history.returned(op);
            if returned.is_known() {
                let returned = self.value(returned);
                self.builder.set_returned(call, returned);
            }
            self.online.answer(&mut self.builder, call)
        } else {
            let micros = self.micros(op, false);
            let function = self.history.function(op);
            let shared = self.history.shared(op);
            let operation =
                Operation { start: Some(time), shared, ..Operation::new(process, function, &micros) };
            let call = self.builder.invoke(&operation).unwrap();
            self.online.call(&mut self.builder, call)
        }
    }

    fn prefix(&self) -> History {
        self.builder.clone().finish().unwrap()
    }
}

/// Runs work that ends as unknown if it takes far more steps than ten operations need.
fn bounded<T>(work: impl FnOnce() -> T) -> T {
    Allowance::new(20_000).alone().during(work)
}

/// Whether a check finds a violation; `None` if the model does not apply.
fn is_violated(history: &History, model: Model, spec: Option<SpecKind>) -> Option<bool> {
    let judgement = bounded(|| check(history, model, &Options { spec, ..Options::default() })).ok()?;
    match judgement.verdict {
        Decision::Violated(_) => Some(true),
        Decision::Consistent(_) => Some(false),
        Decision::Unknown(unknown) => panic!("{unknown:?}"),
    }
}

/// How a stream is checked.
#[derive(Clone, Copy, Debug)]
struct Way {
    model: Model,
    spec: Option<SpecKind>,
    /// Each value is written once, and the checker knows that.
    unique: bool,
    own_initials: bool,
    /// The steps for each event of the search for linearizability, if they are so few that batches take over.
    steps: Option<usize>,
}

impl Way {
    fn of(model: Model, spec: impl Into<Option<SpecKind>>) -> Self {
        Self { model, spec: spec.into(), unique: false, own_initials: false, steps: None }
    }

    fn stream(self, history: &History) -> Stream<'_> {
        let mut stream = Stream::new(history, self.model, self.spec);
        stream.own_initials = self.own_initials;
        if let Some(steps) = self.steps {
            stream.online = stream.online.with_steps(steps);
        }
        if self.unique {
            stream.online = stream.online.with_unique_values();
        }
        stream
    }

    /// The verdict of the online checker at the end of these events.
    fn ends(self, history: &History, events: &[(OpId, bool)]) -> Option<bool> {
        let mut stream = self.stream(history);
        for &event in events {
            stream.event(event).ok()?;
            if event.0.0 % 3 == 0 {
                stream.online.idle(&mut stream.builder);
            }
        }
        match stream.online.finish(&mut stream.builder).ok()? {
            StreamStatus::Violated(_) => Some(true),
            StreamStatus::Fine => Some(false),
            StreamStatus::Unknown(stop) => panic!("{stop}"),
        }
    }
}

fn agrees(history: &History, way: Way) {
    let list = events(history);
    let Way { model, spec, .. } = way;
    // The value that a safe register returns during a write may be written later.
    let at_once = model.needs_times() && model != Model::Safe || way.unique;
    let mut stream = way.stream(history);
    let mut reported = false;
    assert_eq!(way.ends(history, &[]), is_violated(&stream.prefix(), model, spec), "{way:?}: nothing");
    for (at, &event) in list.iter().enumerate() {
        let Ok(status) = stream.event(event) else { return };
        let prefix = stream.prefix();
        let violated = is_violated(&prefix, model, spec);
        match status {
            StreamStatus::Violated(violation) => {
                let whole =
                    violation.prefix.is_none_or(|prefix| is_violated(&prefix, model, spec) == Some(true));
                assert!(
                    whole && violation.event <= at as u64,
                    "{way:?}: event {at} of {list:?}: {history:?}"
                );
                reported = true;
            }
            StreamStatus::Fine => assert!(!reported),
            StreamStatus::Unknown(stop) => panic!("{stop}"),
        }
        // The earlier events fitted a data type that has no function of this operation's name.
        if reported && spec.is_none() && infer(&prefix).ok() != stream.online.spec() {
            return;
        }
        assert!(
            violated != Some(false) || !reported,
            "{way:?}: event {at} turns what was reported: {list:?} of {history:?}"
        );
        let waiting = !reported && stream.online.waiting(&mut stream.builder) > 0;
        // These types are checked whole, now and then.
        let whole = matches!(stream.online.spec(), Some(SpecKind::PriorityBag | SpecKind::GrowingIds));
        let excused = waiting || !at_once || whole || stream.online.spec().is_none();
        assert!(
            reported || violated != Some(true) || excused,
            "{way:?}: event {at} of {list:?} proves a violation: {history:?}"
        );
        if violated.is_none() && reported {
            // A second writer came later, so a check of the whole history gives no verdict.
            continue;
        }
        let ended = way.ends(history, &list[..=at]);
        assert_eq!(ended, violated, "{way:?}: the end behind event {at} of {list:?}: {history:?}");
    }
}

fn registers(values: u8, cas: bool) -> impl Strategy<Value = History> {
    testing::registers(Registers { operations: 10, values, cas, timed: Some(true), ..Registers::default() })
}

/// Whether each value is written once to a key, the initial one not at all.
fn are_unique(history: &History) -> bool {
    let writes = history.ops().filter(|&op| history.function(op) == Function::Write);
    let mut written: Vec<_> = writes.map(|op| (history.micro(op).key(), history.micro(op).value)).collect();
    let all = written.len();
    written.sort_unstable();
    written.dedup();
    written.len() == all && written.iter().all(|&(_, value)| value != history.default_initial())
}

/// The models that go by program order alone.
fn by_program_order() -> impl Strategy<Value = Model> {
    let sets = Guarantees::sets().map(Model::Session);
    let others = [
        Model::Causal,
        Model::CausalWeak,
        Model::CausalConvergent,
        Model::Fifo,
        Model::Sequential,
        Model::Cache,
        Model::Processor,
        Model::Slow,
    ];
    // There are fifteen sets of guarantees.
    let both = others.into_iter().cycle().take(16).chain(sets);
    prop::sample::select(both.collect::<Vec<_>>())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(cases(10, 60)))]

    #[test]
    fn registers_of_unique_values(history in registers(200, false)) {
        agrees(&history, Way::of(Model::Linearizable, SpecKind::Register));
    }

    #[test]
    fn registers_of_few_values(history in registers(3, true), steps in prop::option::of(0..6_usize)) {
        agrees(&history, Way { steps, ..Way::of(Model::Linearizable, SpecKind::Register) });
    }

    #[test]
    fn registers_whose_values_return(history in registers(8, false)) {
        agrees(&history, Way::of(Model::Linearizable, None));
    }

    #[test]
    fn every_data_type(
        (kind, history) in prop::sample::select(SpecKind::ALL.to_vec())
            .prop_flat_map(|kind| (Just(kind), testing::of_kind(kind, 9, Some(true))))
            // A stream with leases is refused.
            .prop_filter("no leases", |(_, history)| history.ops().all(|op| history.until(op).is_none())),
        model in prop::sample::select(vec![Model::Linearizable, Model::Linearizable, Model::Sequential]),
        named in any::<bool>(),
        steps in prop::option::of(0..6_usize),
    ) {
        // Operations on permits also fit a mutex.
        let named = named || kind == SpecKind::Semaphore;
        agrees(&history, Way { steps, ..Way::of(model, named.then_some(kind)) });
    }

    #[test]
    fn registers_with_initial_values_of_their_own(history in testing::of_kind(SpecKind::MultiRegister, 9, Some(true))) {
        let way = Way::of(Model::Linearizable, SpecKind::MultiRegister);
        agrees(&history, Way { own_initials: true, ..way });
    }

    #[test]
    fn values_that_are_known_to_be_unique(
        history in registers(200, false).prop_filter("each value is written once", are_unique),
        model in by_program_order(),
    ) {
        agrees(&history, Way { unique: true, ..Way::of(model, SpecKind::Register) });
    }

    #[test]
    fn program_order(history in prop_oneof![registers(200, true), registers(3, true), registers(2, false)],
        model in by_program_order(), own_initials in prop::bool::weighted(0.2),
    ) {
        agrees(&history, Way { own_initials, ..Way::of(model, SpecKind::Register) });
    }

    #[test]
    fn stale_reads(history in registers(4, false), model in prop::sample::select(vec![
        Model::KAtomic(None), Model::KAtomic(NonZeroU32::new(2)), Model::DeltaAtomic(None), Model::DeltaAtomic(Some(3)),
        Model::Regular, Model::Safe,
    ])) {
        agrees(&history, Way::of(model, SpecKind::Register));
    }
}

#[test]
fn a_limit_is_told() {
    let history = tribunal_checker::testing::history("P: W(x)1@0-1 R(x)1@2-3");
    let interrupt = std::sync::Arc::new(std::sync::atomic::AtomicBool::new(true));
    let limits = Limits { interrupt: Some(interrupt), ..Limits::default() };
    let mut stream = Stream::new(&history, Model::Linearizable, None);
    stream.online = Online::new(Model::Linearizable, &Options { limits, ..Options::default() }).unwrap();
    let last = events(&history).into_iter().map(|event| stream.event(event)).last();
    assert!(matches!(last, Some(Ok(StreamStatus::Unknown(_)))), "{last:?}");
}

#[test]
fn increments_that_answer_with_the_sum() {
    // Among equal calls, the one that is answered first need not be the first that took effect.
    for (sums, violated) in [([2, 1], false), ([2, 2], true), ([3, 1], true)] {
        let mut builder = HistoryBuilder::new();
        let add = [Micro::new(Function::Inc, builder.anonymous_key(), Value::ABSENT)];
        for (process, sum) in (0..).zip(sums) {
            let by = builder.process_int(process);
            let (start, end) = (Some(process), Some(2 + process));
            let op = builder.push(&Operation { start, end, ..Operation::new(by, Function::Inc, &add) });
            let sum = builder.int(sum);
            builder.set_returned(op.unwrap(), sum);
        }
        let history = builder.finish().unwrap();
        for spec in [None, Some(SpecKind::Counter)] {
            let way = Way::of(Model::Linearizable, spec);
            assert_eq!(way.ends(&history, &events(&history)), Some(violated), "{spec:?} {sums:?}");
            agrees(&history, way);
        }
    }
}

#[test]
fn a_refused_cas_may_have_seen_a_later_write() {
    let history = tribunal_checker::testing::history("A: C(x)NIL!2@0-1\nB: W(x)3@2-3");
    agrees(&history, Way::of(Model::Sequential, SpecKind::Register));
}

#[test]
fn the_batches_of_a_register_with_unique_values_need_no_search() {
    let mut builder = HistoryBuilder::new();
    let (process, key) = (builder.process_int(0), builder.key_text("x"));
    for at in 0..100 {
        // Every second call expects the value that the one before it has replaced.
        let (round, new) = (at / 2, builder.int(at));
        let old = if round == 0 { Value::NULL } else { builder.int(2 * round - 2) };
        let micros = [Micro::new(Function::Read, key, old), Micro::new(Function::Write, key, new)];
        let (start, end, answer) = (Some(2 * at), Some(2 * at + 1), Some(at % 2 == 0));
        builder
            .push(&Operation { start, end, answer, ..Operation::new(process, Function::Cas, &micros) })
            .unwrap();
    }
    let history = &builder.finish().unwrap();

    let mut stream = Stream::new(history, Model::Linearizable, Some(SpecKind::Register));
    stream.online = stream.online.with_steps(0);
    let procedures = Procedures::without(Vec::new());
    let status = procedures.during(|| {
        events(history).into_iter().for_each(|event| _ = stream.event(event).unwrap());
        stream.online.finish(&mut stream.builder).unwrap()
    });

    assert!(status.is_fine(), "{status:?}");
    let answered = procedures.asked().into_iter().filter(|asked| asked.answers > 0);
    assert_eq!(Vec::from_iter(answered.map(|asked| asked.name)), ["direct-register"]);
}
