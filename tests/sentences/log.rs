//! A report leads back to the log: ids, times and units as they were recorded. And long work shows how far it is.

use super::support::{folder, objects, run_in, slow, tribunal};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

/// A stale read, each operation by this pattern.
fn stale(pattern: &str) -> String {
    let line = |(n, f, value)| pattern.replace('N', n).replace('F', f).replace('V', value) + "\n";
    [("1", "write", "1"), ("2", "write", "2"), ("3", "read", "1")].map(line).concat()
}

const JSON: &str = r#"{"process":N,"f":"F","value":V,"start":"2026-01-01T05:00:00.N0Z","end":"2026-01-01T05:00:00.N5Z","request_id":"r-N"}"#;

#[test]
fn ids_stand_beside_the_lines() {
    let table = format!("process;f;value;start;end;TraceId\n{}", stale("N;F;V;N0;N5;\"t;N\""));
    let edn =
        stale(r#"{:process N, :f :F, :debug {:id 9}, :value V, :start N0, :end N5, :request-id "e N"}"#);
    for (text, marks) in [
        (stale(JSON), "[at 05:00:00.3, request_id r-3]"),
        (table, "[TraceId t;3]"),
        (edn, "[request-id e 3]"),
    ] {
        let piped = tribunal(&["check", "-"]).write_stdin(text.clone()).output().unwrap().stdout;
        for out in
            [run_in(folder(&[("h", &text)]).path(), &["check", "h"]).out, String::from_utf8(piped).unwrap()]
        {
            assert!(out.contains(&format!("P3 read 1 (should be 2) {marks}")), "{out}");
        }
    }
}

#[test]
fn each_history_of_a_file_has_its_own_ids() {
    let one = |i| format!("{{\"history\":\"h{i}\"}}\n{}", stale(JSON).replace("r-", &format!("{i}-")));
    let folder = folder(&[("h", &(0..300).map(one).collect::<String>())]);
    let results = objects(&run_in(folder.path(), &["check", "--format", "jsonl", "h"]).out);
    assert_eq!(results.len(), 300);
    for (i, result) in results.iter().enumerate() {
        assert_eq!(result["explanation"]["ids"]["2"]["request_id"], format!("{i}-3"));
    }
}

#[test]
fn the_state_in_the_sentence_does_not_allow_the_operation() {
    let both_ends = r#"{"process":1,"f":"push-back","value":7,"start":0,"end":5}
{"process":1,"f":"pop-back","value":7,"start":10,"end":20}
{"process":2,"f":"pop-front","value":7,"start":12,"end":25}"#;
    let out = run_in(folder(&[("h", both_ends)]).path(), &["check", "--spec", "deque", "h"]).out;
    assert!(out.contains("after that the right answer was\n  nothing."), "{out}");
}

#[test]
fn staleness_has_a_unit() {
    let out = run_in(folder(&[("h", &stale(JSON))]).path(), &["profile", "h"]).out;
    assert!(out.contains("delta = 50 ms"), "{out}");
}

#[test]
fn progress_names_the_count_and_the_procedure() {
    let (mut host, line) = (tribunal::cli::Host::default(), Arc::<Mutex<String>>::default());
    host.progress = Some(Arc::clone(&line));
    let (interrupt, input) = (Arc::clone(&host.interrupt), std::io::Cursor::new(slow()));
    let args = ["tribunal", "check", "--timeout", "1m", "-"];
    let work = std::thread::spawn(move || host.run(args, input, &mut Vec::new(), &mut Vec::new()));
    let mut seen = String::new();
    while !seen.contains("trying") && !work.is_finished() {
        std::thread::sleep(std::time::Duration::from_millis(50));
        seen.clone_from(&line.lock().unwrap());
    }
    interrupt.store(true, Ordering::SeqCst);
    assert_eq!(work.join().unwrap(), 3);
    assert!(seen.contains("0 of 1 history, timeout in") && seen.ends_with("linearizable: -"), "{seen}");
}
