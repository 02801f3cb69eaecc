//! Streams with cas, repeated values, timeouts and calls that stay open. The online checker must give the
//! verdict of `check`, and both have a bounded number of steps.

use crate::support::{folder, run_in, said};
use fastrand::Rng;
use serde_json::{Value as Json, json};
use tribunal_checker::engine::stream::{Online, StreamStatus};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{Function, History, Micro, NEVER, Operation, Outcome, Response, Value};
use tribunal_checker::limits::Allowance;
use tribunal_checker::model::Model;
use tribunal_checker::naive::{NaiveOptions, judge};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_corpus::generate::{Generate, Values, generate};
use tribunal_formats::{Followed, Follower, ReadOptions};
use tribunal_tiers::{by_tier, cases};

/// Runs work that fails as interrupted if it looks at its meter more often than a few times for each event.
fn bounded<T>(events: usize, work: impl FnOnce() -> T) -> T {
    Allowance::new(20_000 + 4 * events as i64).alone().during(work)
}

/// `None` if `check` needs too many steps.
fn is_violated(history: &History, model: Model, spec: SpecKind) -> Option<bool> {
    let options = Options { spec: Some(spec), ..Options::default() };
    let allowance = Allowance::new(1_000 + history.len() as i64).alone();
    match allowance.during(|| check(history, model, &options)).unwrap().verdict {
        Decision::Unknown(_) => None,
        verdict => Some(matches!(verdict, Decision::Violated(_))),
    }
}

/// One in so many operations has each feature, and none for 0.
#[derive(Debug)]
struct Shape {
    operations: usize,
    clients: usize,
    keys: usize,
    repeats: usize,
    cas: usize,
    faults: usize,
    wrong: usize,
    /// The first client is this many times slower than the others.
    slowness: usize,
}

impl Shape {
    fn random(rng: &mut Rng, operations: usize) -> Self {
        let mut one_of = |choices: &[usize]| choices[rng.usize(..choices.len())];
        Self {
            operations,
            clients: one_of(&[2, 3, 4, 6]),
            keys: one_of(&[1, 1, 2]),
            repeats: one_of(&[0, 0, 2, 20, operations]),
            cas: one_of(&[0, 0, 3, operations]),
            faults: one_of(&[0, 8, 40]),
            wrong: one_of(&[0, operations / 4, operations / 2]),
            slowness: one_of(&[1, 10, 100]),
        }
    }
}

/// The lines of registers that apply an operation at some point between its events, and sometimes return an
/// older value.
fn registers(shape: &Shape, rng: &mut Rng) -> Vec<String> {
    let one_in = |rng: &mut Rng, times: usize| times > 0 && rng.usize(..times) == 0;
    let recent = |rng: &mut Rng, values: &[Json]| {
        let back = if rng.bool() { rng.usize(..values.len().min(4)) } else { rng.usize(..values.len()) };
        values[values.len() - 1 - back].clone()
    };
    let mut stored = vec![vec![Json::Null]; shape.keys];
    let mut flights: Vec<Option<Json>> = vec![None; shape.clients];
    let mut lines = Vec::new();
    let mut operations = 0;

    while operations < shape.operations || flights.iter().flatten().count() > 1 || !one_in(rng, 50) {
        let process = rng.usize(..shape.clients);
        match flights[process].take() {
            Some(call) if process == 0 && !one_in(rng, shape.slowness) => flights[process] = Some(call),
            Some(mut call) if call["type"] == "invoke" => {
                let values = &mut stored[call["key"].as_u64().unwrap() as usize];
                let last = values[values.len() - 1].clone();
                let outcome = if one_in(rng, shape.faults) { ["info", "fail"][rng.usize(..2)] } else { "ok" };
                let has_effect =
                    outcome == "ok" || outcome == "info" && rng.bool() || one_in(rng, shape.wrong);

                match call["f"].as_str().unwrap() {
                    "read" => {
                        call["value"] = if one_in(rng, shape.wrong) { recent(rng, values) } else { last }
                    }
                    "write" if has_effect => values.push(call["value"].clone()),
                    "cas" if has_effect && call["value"][0] == last => values.push(call["value"][1].clone()),
                    "cas" if outcome == "ok" => call["ok"] = json!(false),
                    _ => {}
                }
                call["type"] = json!(outcome);
                flights[process] = Some(call);
            }
            Some(response) => lines.push(format!("{response}\n")),
            None if operations < shape.operations => {
                operations += 1;
                let key = rng.usize(..shape.keys);
                let mut call = json!({ "type": "invoke", "process": process, "f": "read", "key": key });
                if rng.bool() {
                    let value = if one_in(rng, shape.repeats) {
                        recent(rng, &stored[key])
                    } else {
                        json!(operations)
                    };
                    let is_cas = one_in(rng, shape.cas);
                    call["f"] = json!(if is_cas { "cas" } else { "write" });
                    call["value"] = if is_cas { json!([recent(rng, &stored[key]), value]) } else { value };
                }
                lines.push(format!("{call}\n"));
                flights[process] = Some(call);
            }
            None => {}
        }
    }
    lines
}

fn history_of(lines: &[String]) -> History {
    let options = ReadOptions::new();
    let mut follower = Follower::new("-", &options, None);
    for line in lines {
        follower.line(line.trim_end().as_bytes(), true).unwrap();
    }
    follower.stream().clone().finish().unwrap()
}

/// A checker that forgets operations soon, and may have few steps.
fn online(model: Model, spec: SpecKind, rng: &mut Rng) -> Online {
    let online = Online::new(model, &Options { spec: Some(spec), ..Options::default() }).unwrap();
    let online = online.with_rows(rng.usize(4..200));
    if rng.bool() { online.with_steps(rng.usize(..12)) } else { online }
}

fn monitor(lines: &[String], model: Model, rng: &mut Rng) -> StreamStatus {
    let options = ReadOptions::new();
    let mut follower = Follower::new("-", &options, None);
    let mut online = online(model, SpecKind::Register, rng);

    for line in lines {
        let followed = match follower.plain_line(format!("{line}{:32}", "").as_bytes()) {
            Some((_, followed)) => followed,
            None => follower.line(line.trim_end().as_bytes(), true).unwrap(),
        };
        match followed {
            Followed::Call(op) => online.call(follower.stream(), op).unwrap(),
            Followed::Answer(op) => online.answer(follower.stream(), op).unwrap(),
            other => panic!("{other:?}"),
        };
    }
    online.finish(follower.stream()).unwrap()
}

/// Compares the verdicts on random streams with those of a `reference`.
fn compare(
    models: &[&str],
    operations: usize,
    count: u64,
    reference: impl Fn(&History, Model) -> Option<bool>,
) {
    let mut verdicts = [0, 0];
    for (seed, name) in (0..count).zip(models.iter().cycle()) {
        let rng = &mut Rng::with_seed(seed);
        let shape = Shape::random(rng, operations);
        let lines = registers(&shape, rng);
        let model = name.parse().unwrap();
        let about = || format!("seed {seed}, {name}, {shape:?}\n{}", lines.concat());

        let Some(expected) = reference(&history_of(&lines), model) else { continue };
        verdicts[usize::from(expected)] += 1;
        match bounded(lines.len(), || monitor(&lines, model, rng)) {
            StreamStatus::Fine => assert!(!expected, "a false pass: {}", about()),
            StreamStatus::Unknown(stop) => panic!("{stop}: {}", about()),
            StreamStatus::Violated(violation) => {
                assert!(expected, "a false alarm: {}", about());
                if model == Model::Linearizable {
                    let event = violation.event as usize;
                    let [before, after] =
                        [event, event + 1].map(|end| reference(&history_of(&lines[..end]), model));
                    assert!(before != Some(true) && after != Some(false), "not event {event}: {}", about());
                }
            }
        }
    }
    assert!(verdicts.iter().all(|&found| found > count / 20), "passes and violations: {verdicts:?}");
}

fn by_check(history: &History, model: Model) -> Option<bool> {
    is_violated(history, model, SpecKind::Register)
}

#[test]
fn short_streams_of_registers_get_the_verdict_of_the_oracle() {
    compare(&["linearizable", "linearizable", "causal", "fifo"], 8, cases(300, 3_000), |history, model| {
        Some(!judge(history, model, &NaiveOptions::default()).ok()?.is_consistent())
    });
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn linearizability_of_registers_is_decided_at_the_first_event() {
    compare(&["linearizable"], 60, cases(200, 1_000), by_check);
    compare(&["linearizable"], 500, cases(40, 200), by_check);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn windows_decide_what_check_decides() {
    let models = ["causal", "fifo", "client-centric", "causal-convergent", "causal-weak", "monotonic-reads"];
    compare(&models, 60, cases(200, 1_000), by_check);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn the_lines_before_a_rejected_event_are_still_checked() {
    let call = r#"{"type":"invoke","process":"late","f":"write","key":0,"value":-1}"#;
    let rejected = [
        call,
        r#"{"type":"ok","process":"nobody","f":"read","key":0,"value":1}"#,
        r#"{"type":"ok","process":"late","f":"write","key":0,"value":-2}"#,
        r#"{"type":"ok","process":"late","f":"read","key":0,"value":-1}"#,
    ];
    let count = cases(40, 200);
    let mut verdicts = [0, 0];

    for seed in 0..count {
        let rng = &mut Rng::with_seed(seed);
        // So many clients exceed the budget of the search, which leaves their operations to a batch.
        let shape = Shape { clients: 14, repeats: 2, ..Shape::random(rng, 60) };
        let lines = registers(&shape, rng);
        let Some(expected) = by_check(&history_of(&lines), Model::Linearizable) else { continue };
        verdicts[usize::from(expected)] += 1;

        let is_discarded = rng.bool();
        let blanks = " ".repeat(if is_discarded { 4 << 20 } else { 0 });
        let last = rejected[rng.usize(..rejected.len())];
        let text = format!("{call}\n{blanks}\n{}{last}\n", lines.concat());
        let folder = folder(&[("a.jsonl", &text)]);
        let ran = run_in(folder.path(), &["monitor", "a.jsonl"]);

        let about = format!("seed {seed}: {}", said(&ran));
        if !is_discarded {
            // With all lines together, the last one may have a meaning.
            assert_eq!(ran.code, run_in(folder.path(), &["check", "a.jsonl"]).code, "{about}");
        } else if expected {
            assert_eq!(ran.code, 1, "{about}");
        } else {
            assert_eq!(ran.code, 2, "{about}");
            assert!(about.contains(&format!("a.jsonl:{}:", lines.len() + 3)), "{about}");
        }
    }
    assert!(verdicts.iter().all(|&found| found > count / 20), "passes and violations: {verdicts:?}");
}

/// The verdict of the online checker on the events of a history.
fn follow(history: &History, mut online: Online) -> StreamStatus {
    let calls = history.ops().map(|op| (history.start(op), false, op));
    let responses = history.ops().map(|op| (history.end(op), true, op)).filter(|event| event.0 != NEVER);
    let mut events = Vec::from_iter(calls.chain(responses));
    events.sort_unstable();

    let stream = &mut history.without_operations();
    for (time, (_, is_response, op)) in (0..).zip(events) {
        let process = history.process(op);
        let function = history.function(op);
        if is_response {
            let values = &Vec::from_iter(history.micros(op).map(|micro| Some(micro.value)));
            let (outcome, answer) = (history.outcome(op), history.answer(op));
            let response = Response { process, function: None, outcome, answer, values, time, line: 0 };
            let call = stream.respond(&response).unwrap();
            online.answer(stream, call).unwrap();
            continue;
        }

        let micros = Vec::from_iter(history.micros(op).map(|micro| {
            let is_result = micro.function.returns_value() && function != Function::Cas;
            let value = if is_result { Value::ABSENT } else { micro.value };
            match micro.key() {
                Some(key) => Micro::new(micro.function, key, value),
                None => Micro::sync_with(micro.function, micro.lock().unwrap(), value),
            }
        }));
        let operation = Operation {
            start: Some(time),
            shared: history.shared(op),
            ..Operation::new(process, function, &micros)
        };
        let call = stream.invoke(&operation).unwrap();
        online.call(stream, call).unwrap();
    }
    online.finish(stream).unwrap()
}

/// The same history, in which one late operation has the result of an earlier one.
fn with_old_result(history: &History, rng: &mut Rng) -> History {
    let has_result = |op| history.outcome(op) == Outcome::Ok && history.function(op).returns_value();
    let reads = Vec::from_iter(history.ops().filter(|&op| has_result(op)));
    if reads.len() < 2 {
        return history.clone();
    }

    let late = rng.usize(reads.len() / 2..reads.len());
    history.with_found(reads[late], history.micro(reads[rng.usize(..late)]).value)
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn every_data_type_is_decided_with_timeouts_and_repeated_values() {
    let kinds = SpecKind::ALL.iter().filter(|kind| kind.definition().is_none());
    let mut verdicts = [0, 0];
    for (&spec, seed) in kinds.flat_map(|spec| (0..cases(4_u64, 12)).map(move |seed| (spec, seed))) {
        let rng = &mut Rng::with_seed(seed);
        let options = Generate {
            operations: by_tier(300, 1_000),
            processes: rng.usize(2..9),
            keys: rng.usize(1..3),
            values: Values::Few(5),
            info: 0.02,
            fail: 0.02,
            seed,
            ..Generate::new(spec)
        };
        let unique = Generate { values: Values::Unique, ..options.clone() };
        let Ok(generated) = generate(&options).or_else(|_| generate(&unique)) else { continue };
        let history =
            if seed % 2 == 0 { generated.history } else { with_old_result(&generated.history, rng) };

        let Some(expected) = is_violated(&history, Model::Linearizable, spec) else { continue };
        verdicts[usize::from(expected)] += 1;
        let status = bounded(2 * history.len(), || follow(&history, online(Model::Linearizable, spec, rng)));
        let is_right = if expected { matches!(status, StreamStatus::Violated(_)) } else { status.is_fine() };
        assert!(is_right, "{spec}, seed {seed}: check finds a violation: {expected}");
    }
    assert!(verdicts.iter().all(|&found| found > 10), "passes and violations: {verdicts:?}");
}
