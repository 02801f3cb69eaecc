//! The reports that a newcomer gets first: on textbook figures, and on a few lines of JSON.

use crate::schema::valid;
use crate::support::{folder, objects, run_in, said};
use serde_json::json;

/// All that a command prints about one file.
fn report(command: &str, name: &str, history: &str) -> String {
    let folder = folder(&[(name, history)]);
    said(&run_in(folder.path(), &Vec::from_iter(command.split(' ').chain([name]))))
}

/// A call of a register: its process, function, value, start and end.
type Call = (&'static str, &'static str, i64, i64, i64);

fn recorded(calls: &[Call]) -> String {
    let mut lines = String::new();
    for (process, f, value, start, end) in calls {
        let line =
            json!({"process": process, "f": f, "key": "k", "value": value, "start": start, "end": end});
        lines += &format!("{line}\n");
    }
    lines
}

/// The same calls as a figure, with their times as intervals, or as columns.
fn figures(calls: &[Call]) -> [String; 2] {
    let mut intervals = String::new();
    let mut columns = String::new();

    for process in ["A", "B"] {
        let mut row = format!("{process}:");
        intervals += &row;
        for (_, f, value, start, end) in calls.iter().filter(|call| call.0 == process) {
            let step = format!("{}(k){value}", f[..1].to_uppercase());
            intervals += &format!(" {step}@[{start},{end}]");
            row = format!("{row:width$} {step}", width = *start as usize + 2);
        }
        intervals += "\n";
        columns += &format!("{row}\n");
    }
    [intervals, columns]
}

/// Two writes, and then reads of the first that are stale by 7, 17 and so on.
fn stale_reads(reads: i64) -> Vec<Call> {
    let mut calls = vec![("A", "write", 1, 0, 3), ("A", "write", 2, 10, 13)];
    calls.extend((2..2 + reads).map(|read| ("B", "read", 1, 10 * read, 10 * read + 3)));
    calls
}

#[test]
fn percentiles_need_enough_stale_reads() {
    let few = report("profile", "h.jsonl", &recorded(&stale_reads(9)));
    assert!(few.contains("staleness: max = 87 ") && !few.contains("p50"), "{few}");

    let enough = report("profile", "h.jsonl", &recorded(&stale_reads(10)));
    assert!(enough.contains("staleness: p50 = 47, p99 = 97, max = 97 "), "{enough}");
}

#[test]
fn a_table_has_the_staleness_that_each_history_can_tell() {
    let [figure, _] = figures(&stale_reads(10));
    let few = recorded(&stale_reads(2));
    let many = recorded(&stale_reads(10));
    let folder = folder(&[("few.jsonl", &few), ("figure.hist", &figure), ("many.jsonl", &many)]);

    let table = said(&run_in(folder.path(), &["profile", "-q", "--format", "markdown", "."]));
    for row_end in
        ["| - | - | 17 | |", "| - | - | - | |", "| 47 | 97 | 97 |", "Percentiles need 10 stale reads"]
    {
        assert!(table.contains(row_end), "{row_end}: {table}");
    }
}

#[test]
fn a_figure_has_its_staleness_only_for_programs() {
    let [intervals, columns] = figures(&stale_reads(12));
    let folder = folder(&[("a.hist", &intervals), ("b.hist", &columns)]);
    let stored = run_in(folder.path(), &["profile", "--format", "jsonl", "a.hist", "b.hist"]).out;

    let results = objects(&stored);
    let counted =
        Vec::from_iter(results.iter().filter(|result| result["anomalies"]["staleness"]["p99"].is_number()));
    assert_eq!(counted.len(), 2);
    for result in counted {
        valid(result);
        assert_eq!(result["anomalies"]["staleness"]["made_up"], true);
    }

    for command in ["profile a.hist", "profile b.hist", "profile a.hist b.hist"] {
        for format in ["human", "markdown"] {
            let arguments = Vec::from_iter(command.split(' ').chain(["--format", format]));
            let text = said(&run_in(folder.path(), &arguments));
            assert!(text.contains("100 %"), "{command}: {text}");
            assert!(!text.contains("p99") && !text.contains("staleness"), "{command}: {text}");
        }
    }
}

#[test]
fn only_measured_times_get_advice_on_clocks() {
    let early_read = [("B", "read", 4, 0, 3), ("A", "write", 4, 10, 13)];
    let events =
        [("B", "invoke", "read"), ("B", "ok", "read"), ("A", "invoke", "write"), ("A", "ok", "write")];
    let events =
        events.map(|(process, kind, f)| json!({"process": process, "type": kind, "f": f, "value": 4}));
    let events = events.map(|event| format!("{event}\n")).concat();
    let [intervals, columns] = figures(&early_read);

    for command in ["check", "inspect"] {
        let measured = report(command, "h.jsonl", &recorded(&early_read));
        assert!(measured.contains("clocks of their own"), "{measured}");

        for (name, history) in [("h.hist", &intervals), ("h.hist", &columns), ("h.jsonl", &events)] {
            let text = report(command, name, history);
            assert!(text.contains("2 operations") && !text.contains("note: B "), "{text}");
        }
    }
}

#[test]
fn a_figure_of_one_instant_keeps_its_doubt_without_the_advice() {
    let text = report("check", "h.hist", "A: W(k)1\nB: R(k)1\n");
    assert!(text.ends_with("so real time was not tested"), "{text}");

    let text = report("check", "h.jsonl", &recorded(&[("A", "write", 1, 5, 5), ("B", "read", 1, 5, 5)]));
    assert!(text.contains("so real time was not tested; record the times with a finer clock"), "{text}");
}

#[test]
fn notes_and_errors_name_operations_by_their_lines() {
    let append = r#"{"process":0,"f":"txn","value":[["append","k",1]]}"#;
    let read = r#"{"process":1,"f":"txn","value":[["r","k",[1]]]}"#;
    let appends = format!("{append}\n{read}\n{append}\n");
    let backwards = recorded(&[("A", "write", 1, 0, 1), ("A", "write", 2, 9, 3)]);

    for (model, name, history, expected) in [
        ("release", "h.hist", "untimed\nA: W(k)1\nB: Acq(M) R(k)1\n", "B acquires M (line 3) without ever"),
        ("weak", "h.hist", "untimed\nA: W(k)1 Rel(M)\nB: R(k)1\n", "A releases M (line 2) without holding"),
        ("regular", "h.hist", "A: W(k)1\nB:   W(k)2\n", r#""A" (line 1) and process "B" (line 2) write"#),
        ("serializable", "h.jsonl", &appends, "the operation on line 1 and the operation on line 3 both"),
        ("linearizable", "h.jsonl", &backwards, "h.jsonl:2: error: this operation ends at 3"),
    ] {
        let text = report(&format!("check -m {model}"), name, history);
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_race_is_called_one() {
    let racy = report("check -m release", "h.hist", "untimed\nA: Acq(M) W(k)1 Rel(M)\nB: R(k)1\n");
    assert!(racy.contains("note: data race: under release, no synchronisation orders A's write"), "{racy}");

    let locked = "untimed\nA: Acq(M) W(k)1 Rel(M)\nB: Acq(M) R(k)1 Rel(M)\n";
    let locked = report("check -m release", "h.hist", locked);
    assert!(locked.contains("note: no data race"), "{locked}");
}

#[test]
fn a_profile_says_when_only_the_logs_of_replicas_show_a_violation() {
    let reason = "are checked against the logs of the replicas; linearizable holds because";

    for command in ["profile", "profile --all", "profile --format markdown"] {
        let text = report(command, "h.hist", "L1: W(k1)\nL2:        WS(k2)  R(k2)\n");
        assert_eq!(text.matches(reason).count(), 1, "{command}: {text}");
    }

    for other in
        ["L1: W(k1)\nL2:        WS(k1;k2)  R(k2)\n", "L1: W(k1)  W(k2)\nL2:               WS(k1)  R(k1)\n"]
    {
        let text = report("profile", "h.hist", other);
        assert!(text.contains("profile: ") && !text.contains("logs of the replicas"), "{text}");
    }
}

#[test]
fn a_vacuous_model_opens_with_the_remedy_that_helps() {
    let locked = "A: Acq(M) W(k)1 Rel(M)\nB:                     Acq(M) R(k)1 Rel(M)\n";
    for (model, remedy) in [("monotonic-writes", "monotonic-writes alone"), ("entry", "no lock guards a key")]
    {
        let text = report(&format!("check -m {model}"), "h.hist", locked);
        assert!(text.contains(&format!("no result could have been wrong note: {remedy}")), "{text}");
        assert!(text.matches(remedy).count() == 1 && !text.contains("record updates"), "{text}");
    }

    // Without reads, the pair would be vacuous too.
    let text = report("check -m monotonic-writes", "h.hist", "A: W(k)1 W(k)2\n");
    assert!(text.contains("help: record updates"), "{text}");
}
