//! Lines in standard words, with bytes changed anywhere.

use super::reused;
use crate::{Format, ReadOptions};
use proptest::prelude::*;

const LINES: [&str; 10] = [
    r#"{"process":0,"f":"write","key":"x","value":1,"start":10,"end":25}"#,
    r#"{"process":"c2","f":"read","key":"x","value":null,"start":12,"end":14}"#,
    r#"{"process":0,"f":"cas","key":"x","value":[1,2],"start":30,"end":41}"#,
    r#"{"process":1,"f":"write","key":"x","value":7,"start":33,"outcome":"info"}"#,
    r#"{"process": 12, "f": "write", "key": "a long name of a key", "value": "eight by", "start": 1, "end": 2}"#,
    r#"{"process":1,"f":"read","start":1766206800123456789,"end":1766206800123456999}"#,
    r#"{"process":1,"f":"write","key":null,"value":"é\n","start":3,"end":4}"#,
    r#"{"process":1,"f":"inc","start":5,"end":6,"node":"n1"}"#,
    r#"{"process":-7,"f":"write","value":-70000000000,"start":5,"end":6.5}"#,
    r#"{"process":1,"f":"enqueue","value":true,"start":5,"end":5}"#,
];

/// Aliases, dates and unused fields.
const SERVICE: &str = r#"{"client":"w1","op":"GET","val":"a","begin":"2026-03-01T10:00:00.5Z","finish":"2026-03-01T10:00:01Z","bytes":5}"#;

/// For each column its names, and values of which the first two are usual.
const COLUMNS: [(&[&str], &[&str]); 5] = [
    (&["f", "op"], &["\"write\"", "\"read\"", "\"GET\"", "\"put\"", "\"delete\""]),
    (&["key", "k", "addr"], &["\"x\"", "\"y\"", "7", "null"]),
    (&["value", "val"], &["1", "2", "\"2\"", "null", "2.0"]),
    (&["bytes", "node", "ttl", "result"], &["null", "17", "\"a\"", "false", "[1]"]),
    (&["cached", "ok", "status", "error"], &["true", "true", "false", "\"ok\"", "null"]),
];

/// The names and values of a record. Each choice picks from a column.
fn ordinary(at: usize, names: [usize; 6], values: [usize; 5]) -> Vec<(&'static str, String)> {
    let time = |second: usize| match names[5] % 3 {
        0 => second.to_string(),
        1 => format!("{second}.25"),
        _ => format!("\"2026-03-01T10:{:02}:{:02}Z\"", second / 60, second % 60),
    };
    let mut fields =
        vec![("client", (at % 3).to_string()), ("start", time(2 * at)), ("end", time(2 * at + 1))];

    for ((column, name), value) in COLUMNS.iter().zip(names).zip(values) {
        let value = column.1.get(value).unwrap_or(&column.1[value % 2]);
        fields.push((column.0[name % column.0.len()], (*value).into()));
    }
    fields
}

/// Calls and answers. The events of one process follow one another.
const EVENTS: [&str; 14] = [
    r#"{"type":"invoke","process":0,"f":"write","key":"x","value":1}"#,
    r#"{"type":"ok","process":0,"f":"write","key":"x","value":1}"#,
    r#"{"type":"invoke","process":1,"f":"read","key":"x","value":null}"#,
    r#"{"type":"ok","process":1,"f":"read","key":"x","value":1}"#,
    r#"{"type":"invoke","process":0,"f":"cas","key":"x","value":[1,2]}"#,
    r#"{"type":"fail","process":0,"f":"cas","key":"x","value":[1,2]}"#,
    r#"{"type":"invoke","process":"c2","f":"dequeue","time":17,"index":6}"#,
    r#"{"type":"ok","process":"c2","f":"dequeue","value":"a text","time":12,"index":7}"#,
    r#"{"type":"invoke","process":1,"f":"put","value":7,"time":3}"#,
    r#"{"type":"info","process":1,"f":"put","value":7,"time":4}"#,
    r#"{"type":"invoke","process":"nemesis","f":"read","value":null}"#,
    r#"{"type":"invoke","process":2,"f":"inc","value":3,"time":0.5}"#,
    r#"{"type":"ok","process":2,"f":"inc","value":3,"node":"n1"}"#,
    r#"{"type":"ok","process":1,"f":"read","key":"x","value":null}"#,
];

/// Calls of an ordered map.
const CALLS: [&str; 14] = [
    r#"{"process":0,"f":"set","key":1,"value":"a longer text","start":10,"end":25}"#,
    r#"{"process":"c2","f":"get","key":"x","result":null,"start":12,"end":14}"#,
    r#"{"process":1,"f":"cas","key":"x","value":[1,"b"],"result":false,"start":30,"end":41}"#,
    r#"{"process":2,"f":"cas","key":"x","value":[null, -2],"start":30,"end":41}"#,
    r#"{"process": 3, "f": "scan", "value": [1, 9], "result": [[1, "é"], [2, 0.5]], "start": 1, "end": 2}"#,
    r#"{"process":4,"f":"scan","result":{"x":1},"start":1,"end":2}"#,
    r#"{"process":5,"f":"count","result":7,"start":1,"end":2}"#,
    r#"{"process":6,"f":"increment","key":1,"result":3,"start":33,"outcome":"info"}"#,
    r#"{"process":7,"f":"get-and-set","key":1,"value":2,"start":3,"end":4,"outcome":"fail"}"#,
    r#"{"process":8,"f":"is-empty","value":true,"start":5,"end":6}"#,
    r#"{"process":9,"f":"count","value":[1,2],"start":5,"end":6}"#,
    r#"{"process":10,"f":"get","key":null,"result":1,"start":5,"end":6}"#,
    r#"{"process":11,"f":"count","result":"many","start":5,"end":6}"#,
    r#"{"process":12,"f":"put","key":1,"value":2,"result":null,"start":5,"end":6}"#,
];

/// The history in a text, or its error.
fn read(text: &str, format: Format, is_off: bool) -> String {
    super::read(text, &ReadOptions::new().format(format), is_off)
}

/// Many lines like this one, each of another process.
fn copies(line: &str) -> String {
    let (before, process) = line.split_once(':').unwrap();
    let (_, after) = process.split_once(',').unwrap();
    String::from_iter((2..22).map(|process| format!("{before}:{process},{after}\r\n")))
}

#[test]
fn plain_operations_are_read_by_their_templates() {
    for line in LINES[..7].iter().chain([&SERVICE]) {
        assert!(reused(&copies(line), &ReadOptions::new()) > 12, "{line}");
    }
}

#[test]
fn versions_are_read_alike() {
    for versions in ["true", "\"sparse\"", "false"] {
        for odd in ["7", "-7", "7.5", "null", "\"7\""] {
            let line = |at: usize| {
                let version = if at == 5 { odd.to_owned() } else { at.to_string() };
                let f = ["write", "read"][at % 2];
                format!("{{\"process\":0,\"f\":\"{f}\",\"value\":1,\"version\":{version}}}\n")
            };
            let text = format!(
                "{{\"tribunal\":1,\"versions\":{versions}}}\n{}",
                (0..9).map(line).collect::<String>()
            );
            assert_eq!(read(&text, Format::Native, false), read(&text, Format::Native, true), "{text}");
        }
    }
}

#[test]
fn plain_events_are_read_by_their_templates() {
    let text = [&EVENTS[..6]; 20].concat().join("\n");
    assert!(reused(&text, &ReadOptions::new()) > 90);
}

#[test]
fn plain_calls_are_read_by_their_templates() {
    let options = ReadOptions { spec: Some("ordered-map".into()), ..ReadOptions::new() };
    for line in &CALLS[..9] {
        assert!(reused(&copies(line), &options) > 12, "{line}");
    }
}

proptest! {
    #[test]
    fn the_general_path_says_the_same(
        kind in 0..4_usize,
        lines in prop::collection::vec(any::<prop::sample::Index>(), 1..60),
        changes in prop::collection::vec((any::<prop::sample::Index>(), any::<prop::sample::Index>(), 0..23_usize), 0..3),
    ) {
        let kept: &[&str] = [&EVENTS[..], &LINES, &CALLS[..9], &CALLS][kind];
        let mut lines: Vec<String> = lines.into_iter().map(|line| (*line.get(kept)).to_owned()).collect();
        for (line, at, byte) in changes {
            let at_line = line.index(lines.len());
            let mut bytes = std::mem::take(&mut lines[at_line]).into_bytes();
            let at = at.index(bytes.len());
            bytes[at] = b"[]{}\"\\:,; 0019-.eEnx\x01az"[byte];
            lines[at_line] = String::from_utf8_lossy(&bytes).into_owned();
        }
        if kind > 1 {
            // Each call has its own process, so that most histories are valid.
            for (number, line) in lines.iter_mut().enumerate() {
                *line = line.replacen("process\":", &format!("process\":{}", number + 1), usize::from(number % 8 != 7 && !line.contains("c2") && !line.contains(": ")));
            }
            lines.insert(0, r#"{"tribunal":1,"spec":"ordered-map"}"#.into());
        }
        let text = lines.join("\n") + "\n";
        prop_assert_eq!(read(&text, Format::Native, false), read(&text, Format::Native, true));
    }

    #[test]
    fn ordinary_records_are_read_alike(
        names in prop::array::uniform6(0..12_usize),
        values in prop::collection::vec(prop::array::uniform5(0..40_usize), 2..40),
    ) {
        let (mut lines, mut table) = (String::new(), String::new());
        for (at, &values) in values.iter().enumerate() {
            let fields = ordinary(at, names, values);
            let members: Vec<_> = fields.iter().map(|(name, value)| format!("\"{name}\":{value}")).collect();
            lines += &format!("{{{}}}\n", members.join(","));

            let (names, cells): (Vec<_>, Vec<_>) = fields.into_iter().unzip();
            if at == 0 {
                table = names.join(",") + "\n";
            }
            table += &(cells.join(",").replace('"', "") + "\n");
        }

        for (text, format) in [(lines, Format::Native), (table, Format::Table)] {
            prop_assert_eq!(read(&text, format, false), read(&text, format, true), "{}", text);
        }
    }

    #[test]
    fn dates_with_fixed_places_are_read_alike(
        day in "(19[6-9]|20[0-9])[0-9]-[01][0-9]-[0-3][0-9]",
        time in "[0-2][0-9]:[0-6][0-9]:[0-6][0-9](\\.[0-9]{1,10})?(Z|[+-][01][0-9]:[03]0)?",
    ) {
        // Only the general parser takes a small t.
        let parse = |separator| format!("{:?}", crate::clock::Typed::parse(&format!("{day}{separator}{time}")));
        prop_assert_eq!(parse('T'), parse('t'));
    }
}
