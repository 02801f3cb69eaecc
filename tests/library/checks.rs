//! `Check` as the manual offers it: results, options, files, profiles, bounds and logs.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;
use tribunal::report::{AnomalyKind, ModelResult, Note, ProblemKind, Verdict, WarningKind};
use tribunal::spec::{Queue, QueueOp, Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Log, Model, Outcome, Recorder, Report, SpecKind, quorum};
use tribunal_checker::history::Datum;
use tribunal_formats::{Format, Mapping, ReadOptions, read_bytes};

type Store = Registers<String, u32>;

const FORUM: &str = "P1: W(post)1\nP2: R(post)1 W(reply)2\nP3: R(reply)2 R(post)NIL\n";

fn verdicts(report: &Report) -> (Vec<Verdict>, u8) {
    (report.results().map(|result| result.verdict()).collect(), report.exit_code())
}

/// The histories that `tests/released` gives to each release.
pub(crate) fn inputs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/inputs")
}

fn verdict(report: &Report, model: Model) -> Verdict {
    report.results().find(|result| result.model() == model).expect("a result").verdict()
}

#[test]
fn a_report_has_a_result_for_each_model() {
    let report = Check::new(Model::Causal).models([Model::Fifo]).bytes(FORUM);
    assert_eq!(verdicts(&report), (vec![Verdict::Violated, Verdict::Consistent], 1));
    assert!(report.to_string().starts_with("-: causal: VIOLATED"));

    let result = report.results().next().expect("a result");
    assert_eq!(
        (result.name(), result.model(), result.spec()),
        ("-", Model::Causal, Some(SpecKind::Register))
    );
    assert_eq!(result.reads().map(|reads| (reads.checked, reads.total)), Some((3, 3)));
    assert!(result.certificate().is_some());

    let (explanation, history) = result.explanation().zip(result.history()).expect("an explanation");
    let lines: Vec<u64> = explanation.wrong().iter().map(|&op| history.line(op)).collect();
    assert_eq!((explanation.operations().len(), lines), (5, vec![3]));

    let json = serde_json::to_value(&report).expect("JSON");
    assert!(json[0]["verdict"] == "violated" && json[1]["model"] == "fifo" && json[1]["tribunal"] == 1);

    let report = Check::new(Model::Causal).format(Format::Native).bytes("\n{]\n");
    assert_eq!(verdicts(&report), (vec![Verdict::Error], 2));
    assert_eq!(report.results().next().and_then(|result| result.error_line()), Some(2));
}

#[test]
fn methods_work_like_options() {
    let sequential = || Check::new(Model::Sequential);
    let read_of_five = "process,f,value\n0,read,5\n0,write,6\n0,read,6\n";
    assert_eq!(sequential().spec(SpecKind::Register).bytes(read_of_five).exit_code(), 1);
    sequential().initial(Datum::Int(5)).bytes(read_of_five).assert_ok();
    assert_eq!(verdicts(&sequential().bytes("P1: W(x)1\n")), (vec![Verdict::Vacuous], 4));

    let report = Check::new(Model::Fifo).require_ops(6).bytes(FORUM);
    let problems = report.results().flat_map(|result| result.problems()).map(|problem| problem.kind);
    assert_eq!((problems.collect(), report.exit_code()), (vec![ProblemKind::TooFewOperations], 4));

    let unused = "{\"process\":0,\"f\":\"write\",\"value\":1}\n{\"process\":0,\"f\":\"read\",\"value\":1,\"colour\":\"red\"}\n";
    let report = sequential().bytes(unused);
    assert!(!report.results().flat_map(|result| result.notes()).any(Note::is_warning), "{report}");
    assert_eq!(sequential().strict().bytes(unused).exit_code(), 2);

    let mapping =
        Mapping::from_toml(r#"fields = { process = "who", f = "verb" }"#, "mapping.toml").expect("a mapping");
    sequential().mapping(mapping).bytes("who,verb,key,value\nann,write,x,1\nann,read,x,1\n").assert_ok();

    let locked = "P1: Acq(L) W(x)1 Rel(L)\nP2: Acq(L) R(x)2 Rel(L)\n";
    assert_eq!(Check::new(Model::Entry).guards([("x", "L")]).bytes(locked).exit_code(), 1);

    let limited = sequential().timeout(Duration::from_secs(600)).memory(1 << 30).threads(1).no_explain();
    assert!(limited.bytes(FORUM).results().all(|result| result.explanation().is_none()));
    let report = limited.cancel_on(Arc::new(AtomicBool::new(true))).bytes(FORUM);
    assert_eq!(verdicts(&report), (vec![Verdict::Unknown], 3));
}

#[test]
fn files_are_read_and_joined() {
    let linearizable = || Check::new(Model::Linearizable);
    assert_eq!(linearizable().file(inputs().join("histories/stale.csv")).exit_code(), 1);
    assert_eq!(linearizable().file(inputs().join("missing")).exit_code(), 2);

    let clients = ["ann.jsonl", "bob.csv"].map(|name| inputs().join("joined").join(name));
    assert_eq!(linearizable().join(&clients).exit_code(), 1);
    linearizable().clock_error(20).join(&clients).assert_ok();

    let recording = read_bytes(FORUM.as_bytes(), "forum", &ReadOptions::new()).expect("a history").remove(0);
    Check::new(Model::Fifo).explain().history(&recording.history.expect("a history")).assert_ok();
}

#[test]
fn a_profile_fails_only_for_required_models() {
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

    let untimed = Check::profile().file(inputs().join("anomalies/untimed.csv"));
    assert_eq!(verdict(&untimed, Model::Linearizable), Verdict::Inapplicable);
}

#[test]
fn a_profile_counts_anomalies() {
    let report = Check::profile().file(inputs().join("anomalies/every-kind.jsonl"));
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

#[test]
fn bounds_decide_the_exit_code() {
    for (history, bound, problem, exit_code) in [
        ("standby.jsonl", "stale=50%", None, 0),
        ("standby.jsonl", "stale=1", Some(ProblemKind::AboveBound), 1),
        ("standby.jsonl", "staleness-max=15ms", None, 0),
        ("standby.jsonl", "staleness-max=14ms", Some(ProblemKind::AboveBound), 1),
        ("untimed.csv", "stale=1", Some(ProblemKind::Unmeasured), 2),
    ] {
        let report =
            Check::profile().at_most(bound).expect("a bound").file(inputs().join("anomalies").join(history));
        let found = report.results().flat_map(|result| result.problems()).map(|problem| problem.kind).next();
        assert_eq!((found, report.exit_code()), (problem, exit_code), "{history}: {bound}");
    }

    assert!(Check::profile().at_most("stale=few").is_err());
}

/// A session outlasts a timeout and its handle. Another name is another client, which may miss the write.
#[test]
fn a_session_outlasts_a_timeout() {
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
#[test]
fn equal_times_in_a_log_keep_their_order() {
    let mut log = Log::<Queue<u32>>::new();
    let enqueue = log.invoke("ann", QueueOp::Enqueue { value: 1 }, 7);
    let overlapping = log.invoke("bob", QueueOp::Dequeue, 7);
    log.ok(enqueue, None, 7);
    log.ok(overlapping, None, 7);
    let check = Check::new(Model::Linearizable).allow(WarningKind::Untested);
    check.calls(&log.finish(), &Queue::new()).assert_ok();

    let later = log.invoke("cat", QueueOp::Dequeue, 7);
    log.ok(later, None, 7);

    let report = Check::new(Model::Linearizable).calls(&log.finish(), &Queue::new());
    let explanation = report.results().find_map(|result| result.explanation()).expect("an explanation");
    assert_eq!((report.exit_code(), explanation.wrong()), (1, &[later][..]));
}

/// The first outcome of a call stands, and a call without one is unknown.
#[test]
fn the_first_outcome_in_a_log_stands() {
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
#[test]
fn a_log_has_a_profile() {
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

#[test]
fn quorum_sizes_give_their_guarantees() {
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
