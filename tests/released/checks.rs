//! A program that uses `Check` as the manual offers it. `add` runs this file against a release, and the test against today's library.
//!
//! So it keeps to the API of 68887dfc, and to the paths that its documentation shows.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;
use tribunal::checker::history::Datum;
use tribunal::formats::{Format, Mapping, ReadOptions, read_bytes};
use tribunal::report::{Note, ProblemKind, Verdict};
use tribunal::{Check, Model, Report, SpecKind};

const FORUM: &str = "P1: W(post)1\nP2: R(post)1 W(reply)2\nP3: R(reply)2 R(post)NIL\n";

fn verdicts(report: &Report) -> (Vec<Verdict>, u8) {
    (report.results().map(|result| result.verdict()).collect(), report.exit_code())
}

/// `inputs` is the folder of that name beside this file.
pub(crate) fn hold(inputs: &Path) {
    results();
    options();
    files(inputs);
}

fn results() {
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

fn options() {
    let sequential = || Check::new(Model::Sequential);
    let read_of_five = "process,f,value\n0,read,5\n0,write,6\n";
    assert_eq!(sequential().spec(SpecKind::Register).bytes(read_of_five).exit_code(), 1);
    sequential().initial(Datum::Int(5)).bytes(read_of_five).assert_ok();
    assert_eq!(verdicts(&sequential().bytes("P1: W(x)1\n")), (vec![Verdict::Vacuous], 4));

    let report = Check::new(Model::Fifo).require_ops(6).bytes(FORUM);
    let problems = report.results().flat_map(|result| result.problems()).map(|problem| problem.kind);
    assert_eq!((problems.collect(), report.exit_code()), (vec![ProblemKind::TooFewOperations], 4));

    let unused = "{\"process\":0,\"f\":\"write\",\"value\":1}\n{\"process\":0,\"f\":\"read\",\"value\":1,\"colour\":\"red\"}\n";
    assert!(sequential().bytes(unused).results().flat_map(|result| result.notes()).any(Note::is_warning));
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

fn files(inputs: &Path) {
    let linearizable = || Check::new(Model::Linearizable);
    assert_eq!(linearizable().file(inputs.join("histories/stale.csv")).exit_code(), 1);
    assert_eq!(linearizable().file(inputs.join("missing")).exit_code(), 2);

    let clients = ["ann.jsonl", "bob.csv"].map(|name| inputs.join("joined").join(name));
    assert_eq!(linearizable().join(&clients).exit_code(), 1);
    linearizable().clock_error(20).join(&clients).assert_ok();

    let recording = read_bytes(FORUM.as_bytes(), "forum", &ReadOptions::new()).expect("a history").remove(0);
    Check::new(Model::Fifo).explain().history(&recording.history.expect("a history")).assert_ok();
}
