//! A program that uses what 40b8b5e0 added to the library: profiles, bounds, typed calls and quorums.
//!
//! As with `checks.rs`, `add` runs it against a release, so it keeps to that API.

use std::path::Path;
use tribunal::report::{AnomalyKind, ModelResult, ProblemKind, Verdict};
use tribunal::spec::{Queue, QueueOp, Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Log, Model, Outcome, Recorder, Report, quorum};

type Store = Registers<String, u32>;

/// `inputs` is the folder of that name beside this file.
pub(crate) fn hold(inputs: &Path) {
    profiles(inputs);
    counts(inputs);
    bounds(inputs);
    sessions();
    equal_times_in_a_log();
    outcomes_in_a_log();
    profile_of_a_log();
    quorums();
}

fn verdict(report: &Report, model: Model) -> Verdict {
    report.results().find(|result| result.model() == model).expect("a result").verdict()
}

fn profiles(inputs: &Path) {
    let store_buffering = "P1: W(x)1 R(y)NIL\nP2: W(y)1 R(x)NIL\n";

    let report = Check::profile().bytes(store_buffering);
    assert_eq!(report.exit_code(), 0);
    assert_eq!(verdict(&report, Model::Sequential), Verdict::Violated);
    assert_eq!(verdict(&report, Model::Fifo), Verdict::Consistent);

    let strongest: Vec<Model> =
        report.results().filter(ModelResult::is_strongest).map(|result| result.model()).collect();
    assert!(strongest.contains(&Model::Causal) && !strongest.contains(&Model::Fifo));

    assert_eq!(Check::profile().models([Model::Fifo]).bytes(store_buffering).exit_code(), 0);
    assert_eq!(Check::profile().models([Model::Sequential]).bytes(store_buffering).exit_code(), 1);

    let untimed = Check::profile().file(inputs.join("anomalies/untimed.csv"));
    assert_eq!(verdict(&untimed, Model::Linearizable), Verdict::Inapplicable);
}

fn counts(inputs: &Path) {
    let report = Check::profile().file(inputs.join("anomalies/every-kind.jsonl"));
    let (_, anomalies) = report.anomalies().next().expect("counts");
    assert_eq!((anomalies.reads, anomalies.counted), (14, 14));
    assert_eq!(anomalies.rate(AnomalyKind::Stale), Some(11.0 / 14.0));

    for (kind, count) in [
        (AnomalyKind::ReadYourWrites, 1),
        (AnomalyKind::MonotonicReads, 2),
        (AnomalyKind::MonotonicWrites, 3),
        (AnomalyKind::WritesFollowReads, 4),
        (AnomalyKind::Causal, 10),
        (AnomalyKind::Stale, 11),
    ] {
        assert_eq!(anomalies.count(kind), Some(count), "{kind}");
    }

    let staleness = anomalies.staleness.as_ref().expect("stale reads");
    assert_eq!((staleness.p50, staleness.max, anomalies.time_unit.as_deref()), (85.0, 165.0, Some("ms")));
}

fn bounds(inputs: &Path) {
    for (history, bound, problem, exit_code) in [
        ("standby.jsonl", "stale=50%", None, 0),
        ("standby.jsonl", "stale=1", Some(ProblemKind::AboveBound), 1),
        ("standby.jsonl", "staleness-max=15ms", None, 0),
        ("standby.jsonl", "staleness-max=14ms", Some(ProblemKind::AboveBound), 1),
        ("untimed.csv", "stale=1", Some(ProblemKind::Unmeasured), 2),
    ] {
        let report =
            Check::profile().at_most(bound).expect("a bound").file(inputs.join("anomalies").join(history));
        let found = report.results().flat_map(|result| result.problems()).map(|problem| problem.kind).next();
        assert_eq!((found, report.exit_code()), (problem, exit_code), "{history}: {bound}");
    }

    assert!(Check::profile().at_most("stale=few").is_err());
}

/// A session outlasts a timeout and its handle. Another name is another client, which may miss the write.
fn sessions() {
    for (reader, expected) in [("ann", Verdict::Violated), ("bob", Verdict::Consistent)] {
        let recorder = Recorder::<Store>::default();
        let mut ann = recorder.session("ann");
        ann.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
        ann.invoke(RegistersOp::read("x")).ok(RegistersRet::read(1));
        ann.invoke(RegistersOp::read("y")).unknown();
        drop(ann);

        recorder.session(reader).invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));

        let report = Check::new(Model::READ_YOUR_WRITES).calls(&recorder.finish(), &Store::new());
        assert_eq!(verdict(&report, Model::READ_YOUR_WRITES), expected, "{reader}");
    }
}

/// Only the order of the events says that the first dequeue overlaps the enqueue, and that the second follows it.
fn equal_times_in_a_log() {
    let mut log = Log::<Queue<u32>>::new();
    let enqueue = log.invoke("ann", QueueOp::Enqueue { value: 1 }, 7);
    let overlapping = log.invoke("bob", QueueOp::Dequeue, 7);
    log.ok(enqueue, None, 7);
    log.ok(overlapping, None, 7);
    Check::new(Model::Linearizable).calls(&log.finish(), &Queue::new()).assert_ok();

    let later = log.invoke("cat", QueueOp::Dequeue, 7);
    log.ok(later, None, 7);

    let report = Check::new(Model::Linearizable).calls(&log.finish(), &Queue::new());
    let explanation = report.results().find_map(|result| result.explanation()).expect("an explanation");
    assert_eq!((report.exit_code(), explanation.wrong()), (1, &[later][..]));
}

/// The first outcome of a call stands, and a call without one is unknown.
fn outcomes_in_a_log() {
    let mut log = Log::<Store>::new();
    let answered = log.invoke("ann", RegistersOp::write("x", 1), 10);
    let timed_out = log.invoke("bob", RegistersOp::write("x", 2), 11);
    let refused = log.invoke("cat", RegistersOp::write("x", 3), 12);
    let open = log.invoke("dan", RegistersOp::write("x", 4), 13);

    log.ok(answered, RegistersRet::Written, 20);
    log.unknown(timed_out, 21);
    log.fail(refused, 22);

    log.unknown(answered, 30);
    log.ok(timed_out, RegistersRet::Written, 31);

    let calls = log.finish();
    let outcomes = [answered, timed_out, refused, open].map(|id| calls[id.index()].outcome);
    assert_eq!(outcomes, [Outcome::Ok, Outcome::Info, Outcome::Fail, Outcome::Info]);
    assert_eq!((calls[0].start, calls[0].end, calls.name(calls[0].process)), (10, 20, Some("ann")));
}

/// A client keeps its order across a timeout, and staleness is in the caller's ticks.
fn profile_of_a_log() {
    let mut log = Log::<Store>::new();
    let write = log.invoke("ann", RegistersOp::write("x", 1), 0);
    log.ok(write, RegistersRet::Written, 10);
    let timed_out = log.invoke("ann", RegistersOp::read("y"), 20);
    log.unknown(timed_out, 30);
    let read = log.invoke("ann", RegistersOp::read("x"), 160);
    log.ok(read, RegistersRet::read(None), 170);

    let report = Check::profile().calls(&log.finish(), &Store::new());
    assert_eq!(verdict(&report, Model::Fifo), Verdict::Violated);

    let (_, anomalies) = report.anomalies().next().expect("counts");
    assert_eq!(anomalies.count(AnomalyKind::ReadYourWrites), Some(1));
    assert_eq!(anomalies.staleness.as_ref().map(|staleness| staleness.max), Some(150.0));
}

fn quorums() {
    // Each model, and whether reads write back.
    let guarantees = [
        ("read-your-writes", false),
        ("monotonic-reads", false),
        ("linearizable", false),
        ("linearizable", true),
    ];

    for (r, w, is_safe, expected) in [
        (2, 3, false, [false, false, false, false]),
        (3, 3, true, [true, false, false, true]),
        (5, 3, true, [true, true, true, true]),
    ] {
        let report = quorum::check(5, r, w).expect("valid sizes");
        assert_eq!(report.is_safe(), is_safe, "r={r} w={w}");
        assert_eq!(report.judgement().checks.iter().all(|rule| rule.witness.is_none()), is_safe);

        let json = serde_json::to_value(&report).expect("JSON");
        let rows = json["guarantees"].as_array().expect("guarantees");
        for ((model, write_back), holds) in guarantees.into_iter().zip(expected) {
            let row = rows
                .iter()
                .find(|row| row["model"] == model && row["write_back"] == write_back)
                .expect("a row");
            assert_eq!(row["holds"], holds, "r={r} w={w}: {row}");
            assert_eq!(row["counterexample"].is_array(), !holds, "r={r} w={w}: {row}");
        }
    }

    assert!(quorum::check(3, 0, 2).is_err() && quorum::check(3, 2, 4).is_err());
}
