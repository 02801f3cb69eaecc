//! A report leads back to the log: ids, times and units as they were recorded. And long work shows how far it is.

use crate::support::{folder, objects, run_in, slow, tribunal};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use tribunal_tiers::by_tier;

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
        (stale(JSON), "[at 05:00:00.300, request_id r-3]"),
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
    let count = by_tier(20, 300);
    let folder = folder(&[("h", &(0..count).map(one).collect::<String>())]);
    let results = objects(&run_in(folder.path(), &["check", "--format", "jsonl", "h"]).out);
    assert_eq!(results.len(), count);
    for (i, result) in results.iter().enumerate() {
        assert_eq!(result["explanation"]["ids"]["2"]["request_id"], format!("{i}-3"));
    }
}

#[test]
fn the_state_in_the_sentence_does_not_allow_the_operation() {
    let both_ends = r#"{"process":1,"f":"push-back","value":7,"start":-9,"end":-8}
{"process":1,"f":"pop-back","value":7,"start":-5,"end":-4}
{"process":1,"f":"push-back","value":7,"start":0,"end":5}
{"process":1,"f":"pop-back","value":7,"start":10,"end":20}
{"process":2,"f":"pop-front","value":7,"start":12,"end":25}"#;
    let out = run_in(folder(&[("h", both_ends)]).path(), &["check", "--spec", "deque", "h"]).out;
    assert!(out.contains("after that the right answer was\n  nothing."), "{out}");
}

#[test]
fn staleness_has_a_unit() {
    let out = run_in(folder(&[("h", &stale(JSON))]).path(), &["profile", "--all", "h"]).out;
    assert!(out.contains("delta = 50 ms"), "{out}");
}

/// The first line of progress that has `word` in it. The work goes on in its thread.
fn first_progress(
    command: &'static str,
    word: &str,
    mut out: impl tribunal_cli::Terminal + Send + 'static,
) -> String {
    let (mut host, line) = (tribunal_cli::Host::default(), Arc::<Mutex<String>>::default());
    host.progress = Some(Arc::clone(&line));
    let work =
        std::thread::spawn(move || host.run(command.split(' '), std::io::empty(), &mut out, &mut Vec::new()));
    while !line.lock().unwrap().contains(word) && !work.is_finished() {
        std::thread::sleep(std::time::Duration::from_millis(50));
    }
    line.lock().unwrap().clone()
}

/// A reader that takes some bytes, and then waits until the other end of its channel is dropped.
struct Stalls(usize, std::sync::mpsc::Receiver<()>);

impl std::io::Write for Stalls {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        if self.0 == 0 {
            _ = self.1.recv_timeout(std::time::Duration::from_secs(60));
            return Err(std::io::ErrorKind::BrokenPipe.into());
        }
        self.0 = self.0.saturating_sub(bytes.len());
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

impl tribunal_cli::Terminal for Stalls {}

#[test]
#[ignore = "slow: progress is shown only after a second"]
fn generate_shows_how_much_is_written() {
    let (_alive, ends) = std::sync::mpsc::channel();
    let seen = first_progress("tribunal generate -n 50000", "left", Stalls(1 << 20, ends));
    assert!(seen.contains("writing the history, ") && seen.contains("%, about "), "{seen}");
}

#[test]
#[ignore = "slow: progress is shown only after a second"]
fn quorum_shows_its_step() {
    let command = "tribunal quorum -n 31 -r 1 -w 1 --delay exponential:1 --trials 10000000 --timeout 4s";
    let seen = first_progress(command, "simulating", Vec::new());
    assert!(seen.contains("simulating stale reads, timeout in") && !seen.contains("histor"), "{seen}");
}

#[test]
#[ignore = "slow: progress is shown only after a second"]
fn progress_names_the_count_and_the_procedure() {
    let (mut host, line) = (tribunal_cli::Host::default(), Arc::<Mutex<String>>::default());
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

#[test]
fn a_second_delivery_is_shrunk_with_the_first() {
    let twice = "1: Enq(q)m0@[0,1] Enq(q)m1@[2,3]\n2: Deq(q)m0@[4,5] Deq(q)m1@[6,7]\n3: Deq(q)m1@[8,9]\n";
    let out = run_in(folder(&[("h", twice)]).path(), &["shrink", "h"]).out;
    assert!(out.contains("3 of 5 operations show it") && out.contains("Enq(q)m1"), "{out}");
}
