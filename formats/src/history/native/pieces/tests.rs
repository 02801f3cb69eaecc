//! At any size of the parts, the result equals that of one thread that reads line by line.

use super::{read, read_parts};
use crate::input::Input;
use crate::recording::{Recording, Source};
use crate::{Format, ReadOptions};
use proptest::prelude::*;
use std::io::{Seek, Write as _};
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicUsize, Ordering};
use tribunal_history::history::OpId;

/// Everything that can be observed of the recordings. A `size` of 0 reads line by line.
fn seen(text: &[u8], size: usize) -> Vec<String> {
    seen_of(Input::new(text, "a.jsonl").unwrap(), size)
}

/// Like `seen`, but reads the text from a file.
fn seen_in_file(text: &[u8], size: usize) -> Vec<String> {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(text).unwrap();
    file.rewind().unwrap();
    seen_of(Input::of_file(&file, "a.jsonl", &|| Ok(())).unwrap(), size)
}

fn seen_of(mut input: Input<'_>, size: usize) -> Vec<String> {
    let options = ReadOptions::new().threads(if size == 0 { 1 } else { 3 });
    let source = Source::new("a.jsonl", Format::Native, &options);
    let mut all = Vec::new();
    let mut sink = |recording: crate::recording::Parsed| {
        all.push(show(&Recording::from(recording)));
        ControlFlow::Continue(())
    };
    let done = if size == 0 {
        read(&mut input, &source, &mut sink)
    } else {
        read_parts(&mut input, &source, &mut sink, &|_| size)
    };
    all.push(format!("{done:?}"));
    all
}

fn show(recording: &Recording) -> String {
    let history = match &recording.history {
        Ok(history) => history,
        Err(error) => return format!("{error}: {recording:?}"),
    };
    let mut written = Vec::new();
    super::super::write(history, &mut written).unwrap();
    let ops = (0..history.len()).map(OpId::from_index).map(|op| {
        let micros = history.micros(op).collect::<Vec<_>>();
        format!("{:?} {:?} {:?} {micros:?}", history.line(op), history.process(op), history.outcome(op))
    });
    let ops = ops.collect::<Vec<_>>().join("\n");
    format!("{} {:?} {}\n{ops}", recording.name, recording.notes, String::from_utf8(written).unwrap())
}

/// A line that is common, rare or impossible in histories.
fn line() -> impl Strategy<Value = String> {
    let operation = |timed: bool| {
        (0..4_i64, 0..3_u8, 0..1000_i64, 0..4_u8).prop_map(move |(process, key, value, more)| {
            let times = match (timed, more) {
                (true, 3) => String::from(",\"outcome\":\"info\",\"start\":5"),
                (true, _) => format!(",\"start\":{value},\"end\":{}", value + 1),
                _ => String::new(),
            };
            let more = [",\"node\":\"n1\"", ",\"replica\":\"a replica\",\"hint\":4", "", ""][more as usize];
            format!("{{\"process\":\"client {process}\",\"f\":\"write\",\"key\":\"{key}\",\"value\":\"value {value}\"{times}{more}}}")
        })
    };
    prop_oneof![
        40 => operation(false),
        1 => operation(true),
        3 => (0..99_i64).prop_map(|id| format!("{{\"process\":1,\"f\":\"read\",\"value\":null,\"id\":{id}}}")),
        2 => Just("{\"process\":7,\"f\":\"txn\",\"value\":[[\"r\",\"x\",1],[\"w\",\"a long key\",2]]}".into()),
        2 => Just("{\"process\":2,\"f\":\"acquire\",\"lock\":\"L\"}".into()),
        1 => (0..9_u8).prop_map(|name| format!("{{\"history\":\"h{name}\"}}")),
        1 => Just("{\"tribunal\":1,\"spec\":\"register\"}".into()),
        1 => Just("{\"event\":\"annotation\",\"text\":\"a fault\"}".into()),
        1 => Just("{\"replica\":\"a replica\",\"log\":[0]}".into()),
        1 => Just("{\"type\":\"invoke\",\"process\":9,\"f\":\"read\"}".into()),
        1 => Just("{\"process\":1,\"f\":\"write\"".into()),
        1 => Just(String::new()),
    ]
}

/// Histories of which about half are ended by one odd line.
fn text() -> impl Strategy<Value = String> {
    let whole = proptest::collection::vec(line(), 1..60);
    let plain = proptest::collection::vec(line().prop_filter("plain", |line| line.contains("client")), 1..60);
    (prop_oneof![whole, plain], any::<bool>())
        .prop_map(|(lines, ended)| lines.join("\n") + if ended { "\n" } else { "" })
}

proptest! {
    #[test]
    fn parts_change_nothing(text in text(), size in 1..400_usize, marked: bool) {
        let text = [if marked { "\u{feff}" } else { "" }, &text].concat();
        let expected = seen(text.as_bytes(), 0);
        prop_assert_eq!(&seen(text.as_bytes(), size), &expected);
        prop_assert_eq!(&seen_in_file(text.as_bytes(), size), &expected);
    }
}

/// Lines whose meaning depends on the type, under the header of each type.
#[test]
fn pieces_are_read_as_the_type_of_their_history() {
    let calls = [
        r#""f":"add","value":1"#,
        r#""f":"add","value":1,"result":true"#,
        r#""f":"put","key":"x","value":1"#,
        r#""f":"enqueue","value":1,"ok":false"#,
        r#""f":"unlock""#,
        r#""f":"write","value":1"#,
    ];
    for kind in tribunal_history::spec::SpecKind::ALL {
        for call in calls {
            let lines = (0..20).map(|at| format!("{{\"process\":0,{call},\"start\":{at},\"end\":{at}}}\n"));
            let lines: String = lines.collect();
            let header = format!("{{\"tribunal\":1,\"spec\":\"{kind}\"}}\n");
            let text = format!(
                "{header}{lines}{{\"history\":\"b\"}}\n{lines}{{\"history\":\"c\"}}\n{header}{lines}"
            );
            assert_eq!(seen(text.as_bytes(), 150), seen(text.as_bytes(), 0), "{kind} {call}");
        }
    }
}

#[test]
fn pieces_know_whether_versions_are_evidence() {
    let line = |at| format!("{{\"process\":0,\"f\":\"write\",\"value\":1,\"version\":{at}}}\n");
    let (header, lines) = ("{\"tribunal\":1,\"versions\":true}\n", (0..20).map(line).collect::<String>());
    let text = format!("{header}{lines}{{\"history\":\"b\"}}\n{lines}{{\"history\":\"c\"}}\n{header}{lines}");
    assert_eq!(seen(text.as_bytes(), 150), seen(text.as_bytes(), 0));
}

#[test]
fn most_operations_are_read_in_pieces() {
    use std::fmt::Write;
    let mut text = String::from("{\"tribunal\":1}\n");
    for i in 0..2000 {
        writeln!(
            text,
            "{{\"process\":{},\"f\":\"write\",\"value\":{i},\"id\":{i},\"start\":{i},\"end\":{}}}",
            i % 3,
            i + 1
        )
        .unwrap();
    }
    for size in [100, 1000, 10_000] {
        assert_eq!(seen(text.as_bytes(), size), seen(text.as_bytes(), 0));
        assert_eq!(seen_in_file(text.as_bytes(), size), seen(text.as_bytes(), 0));
    }
    // A repeated id is found in any piece, and its line is named.
    text.push_str("{\"process\":9,\"f\":\"write\",\"value\":1,\"id\":77,\"start\":1,\"end\":2}\n");
    let found = seen(text.as_bytes(), 1000);
    assert_eq!(found, seen(text.as_bytes(), 0));
    assert!(found[0].contains("line 79 has it"), "{}", found[0]);
}

/// Operations of one process, so many that several threads read them.
fn operations(count: usize) -> String {
    let line = |i| format!("{{\"process\":0,\"f\":\"write\",\"value\":{i},\"start\":{i},\"end\":{i}}}\n");
    (0..count).map(line).collect()
}

#[test]
fn a_file_may_end_early_or_be_given_up() {
    let text = operations(5_000);
    let options = ReadOptions::new().threads(3);
    for (calls, shorter) in [(0, false), (3, false), (40, false), (4, true), (40, true)] {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(text.as_bytes()).unwrap();
        file.rewind().unwrap();
        let asked = AtomicUsize::new(0);
        let go_on = || match asked.fetch_add(1, Ordering::Relaxed) {
            asked if asked < calls => Ok(()),
            _ if shorter => file.set_len(text.len() as u64 / 4),
            _ => Err(std::io::Error::other("enough")),
        };
        let source = Source::new("a.jsonl", Format::Native, &options);
        let mut lengths = Vec::new();
        let mut sink = |recording: crate::recording::Parsed| {
            lengths.push(recording.history.map(|history| history.len()));
            ControlFlow::Continue(())
        };
        let done = Input::of_file(&file, "a.jsonl", &go_on)
            .and_then(|mut input| read_parts(&mut input, &source, &mut sink, &|_| 2_000));
        let expected = if shorter { "became shorter" } else { "enough" };
        assert!(done.unwrap_err().found.contains(expected), "{calls} {shorter} {lengths:?}");
        assert_eq!(lengths, []);
    }
}

#[test]
fn a_long_line_of_a_file_is_one() {
    let long = format!(
        "{{\"process\":1,\"f\":\"write\",\"value\":\"{}\",\"start\":9999,\"end\":9999}}\n",
        "x".repeat(9_000)
    );
    let text = operations(300) + &long + &long.replace("9999", "99999");
    assert_eq!(seen_in_file(text.as_bytes(), 1_000), seen(text.as_bytes(), 0));
}

#[test]
fn a_broken_line_between_two_histories_harms_neither() {
    for broken in [r#"{"history":"b "quoted""}"#, r#"{ "history" : b}"#, r#"{"history":"b","#] {
        let operation = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":1,\"end\":2}\n";
        let text = format!(
            "{{\"history\":\"a\"}}\n{operation}{broken}\n{operation}{{\"history\":\"c\"}}\n{operation}"
        );
        let read = crate::read_bytes(text.as_bytes(), "-", &crate::ReadOptions::new()).unwrap();
        let are: Vec<(&str, bool)> =
            read.iter().map(|one| (one.name.as_str(), one.history.is_ok())).collect();
        assert_eq!(are, [("-#a", true), ("-", false), ("-#c", true)], "{broken}");
    }
}
