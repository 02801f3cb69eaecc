//! Histories to run the program on, and readers of its output. `tests/cli` shares this file.

use serde_json::Value;
use std::collections::BTreeMap;

/// A `--timeout` that is over before a check begins, so it gives `unknown` without a wait.
pub(crate) const NO_TIME: &str = "0.001ms";

/// Two writes and a read of the one that was replaced.
pub(crate) const VIOLATED: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":0,"f":"write","key":"x","value":2,"start":14,"end":25}
{"process":1,"f":"read","key":"x","value":1,"start":29,"end":41}
"#;

/// The same writes, and a read of the last one.
pub(crate) const CONSISTENT: &str = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":0,"f":"write","key":"x","value":2,"start":14,"end":25}
{"process":1,"f":"read","key":"x","value":2,"start":20,"end":41}
"#;

/// Sequential, but without times.
pub(crate) const UNTIMED: &str = r#"{"process":0,"f":"write","value":1}
{"process":1,"f":"read","value":1}
{"process":1,"f":"read","value":1}
"#;

/// What a run printed, and its exit code.
pub(crate) struct Ran {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// All that a run printed, without its line breaks.
pub(crate) fn said(ran: &Ran) -> String {
    format!("{} {}", ran.out, ran.err).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A folder with these files.
pub(crate) fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for (name, content) in files {
        std::fs::write(folder.path().join(name), content).expect("a file in it");
    }
    folder
}

/// The objects of a jsonl output.
pub(crate) fn objects(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).expect("a JSON object a line")).collect()
}

/// A search that takes long: many overlapping insertions of few values into a queue. No monitor applies, because the queue does
/// not start empty.
pub(crate) fn slow() -> String {
    let mut text = String::from("{\"tribunal\":1,\"spec\":\"queue\",\"initial\":[99]}\n");
    text.push_str("{\"process\":\"d0\",\"f\":\"dequeue\",\"value\":99,\"start\":901,\"end\":902}\n");
    for i in 0..60 {
        text.push_str(&format!(
            "{{\"process\":\"e{i}\",\"f\":\"enqueue\",\"value\":{},\"start\":{},\"end\":900}}\n",
            i % 20,
            i
        ));
    }
    for i in 0..60 {
        let start = 1000 + 4 * i;
        text.push_str(&format!(
            "{{\"process\":\"d{}\",\"f\":\"dequeue\",\"value\":{},\"start\":{start},\"end\":{}}}\n",
            i % 12,
            (i * 7 + i / 20) % 20,
            start + 40
        ));
    }
    text
}

/// Text with times of runs replaced: `0.4 ms` and `"elapsed_ms":0.4` differ from run to run.
pub(crate) fn timeless(text: &str) -> String {
    let mut out = String::new();
    for line in text.split_inclusive('\n') {
        out.push_str(&timeless_line(line));
    }
    out
}

fn timeless_line(line: &str) -> String {
    const FIELD: &str = "\"elapsed_ms\":";
    if let Some(at) = line.find(FIELD) {
        let (before, rest) = line.split_at(at + FIELD.len());
        let number = rest.find([',', '}']).unwrap_or(rest.len());
        return format!("{before}0{}", &rest[number..]);
    }
    // `… 0.4 ms)` at the end of a line.
    let end = line.trim_end();
    let unit = [" ms)", " s)"].into_iter().find(|unit| end.ends_with(unit));
    let Some(unit) = unit else { return line.to_owned() };
    let number = &end[..end.len() - unit.len()];
    let digits = number.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
    format!("{digits}TIME){}", &line[end.len()..])
}

/// The rows of a CSV document, by column.
pub(crate) fn csv_rows(text: &str) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_reader(text.as_bytes()).deserialize().map(|row| row.expect(text)).collect()
}
