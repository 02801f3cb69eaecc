//! Text logs, which the entry `pattern` reads.

use super::forms::{Form, Random, Record, content, events, of_every_type, read};
use super::run;
use crate::support::{folder, objects, run_in, said};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_formats::{Mapping, ReadOptions, read_bytes};

const OTHER_LINES: [&[u8]; 5] = [
    b"12:00:01 INFO leader elected",
    b"\tat example.Client.call(Client.java:41)",
    b"{\"level\":\"info\",\"msg\":\"snapshot\"}",
    b"not UTF-8: \xff\xfe",
    b"...",
];

const MAPPING: &str = r"[read]
pattern = [
  'c(?<process>\d+) (?<f>put|get) (?<key>\w+) = (?<value>\d+) \[(?<start>\d+), (?<end>\d+)\]',
  'c(?<process>\d+) (?<f>put) (?<key>\w+) = (?<value>\d+) \[(?<start>\d+), \?\] (?<error>.+)',
]";

const LOG: &str = "starting 3 nodes
12:00:01 c0 put k1 = 5 [1, 2]
12:00:01 c1 put k1 = 6 [3, 4]

12:00:02 node 2 paused
12:00:03 c0 put k2 = 7 [4, ?] timed out
12:00:04 node 3 paused
12:00:05 c2 get k1 = 6 [7, 8]
";

/// A log with other lines in between, its mapping, and the numbers of the lines that have records.
fn as_text_log(records: &[Record], random: &mut Random) -> (Vec<u8>, Mapping, Vec<u64>) {
    let names = BTreeSet::from_iter(records.iter().flat_map(Record::keys));
    let groups = String::from_iter(names.iter().map(|name| format!("(?: {name}=(?<{name}>[^|]*)[|])?")));
    let mapping = Mapping::from_toml(&format!("pattern = ' call{groups}'"), "mapping").unwrap();

    let mut lines = Vec::new();
    let mut numbers = Vec::new();
    for record in records {
        lines.extend((0..random.below(3)).map(|_| random.pick(&OTHER_LINES).to_vec()));
        let fields = names.iter().filter_map(|&name| Some(format!(" {name}={}|", record.get(name)?)));
        lines.push(format!("é {} call{} took 3", random.below(999), String::from_iter(fields)).into_bytes());
        numbers.push(lines.len() as u64);
    }
    (lines.join(random.pick(&["\n", "\r\n"]).as_bytes()), mapping, numbers)
}

#[test]
fn a_text_log_is_the_history_of_its_records() {
    let mut random = Random(5);
    for (spec, operations) in of_every_type() {
        let mut options = ReadOptions::new();
        options.spec = Some(spec.into());
        for records in [events(&operations, spec), operations] {
            let (log, mapping, numbers) = as_text_log(&records, &mut random);
            let native = read(&records, Form::Lines, &options).history.unwrap();
            let recording = read_bytes(&log, "run", &options.clone().mapping(mapping)).unwrap().remove(0);
            let history = recording.history.unwrap();

            assert_eq!(content(&history), content(&native), "{}", String::from_utf8_lossy(&log));
            assert!(history.ops().all(|op| history.line(op) == numbers[native.line(op) as usize - 1]));
            let skipped = format!("skipped {} lines", numbers[numbers.len() - 1] - numbers.len() as u64);
            assert!(
                recording.notes.iter().any(|note| note.to_string().starts_with(&skipped)),
                "{:?}",
                recording.notes
            );
        }
    }
}

#[test]
fn no_damage_to_a_text_log_causes_a_panic() {
    let options = ReadOptions::new().mapping(Mapping::from_toml(MAPPING, "mapping").unwrap());
    let mut random = Random(9);
    for _ in 0..tribunal_tiers::cases(100, 3000) {
        let mut log = LOG.as_bytes().to_vec();
        for _ in 0..4 {
            let at = random.below(log.len());
            log.splice(at..at + random.below(2), random.pick(&["", "\n", "é", "\0", "9", " ", "\r"]).bytes());
        }
        log.truncate(random.below(2 * log.len()));

        let lines = log.split(|byte| b"\r\n".contains(byte)).count() as u64;
        for recording in read_bytes(&log, "run", &options).unwrap_or_default() {
            assert!(recording.history.err().is_none_or(|error| error.line <= lines));
        }
    }
}

#[test]
fn skipped_lines_are_counted_and_inspect_shows_each_kind() {
    let ran = run(LOG, MAPPING, &["check", "--strict", "--deny-warnings"]);
    assert!(ran.code == 0 && said(&ran).contains("skipped 3 lines"), "{}", said(&ran));

    let ran = run(LOG, MAPPING, &["inspect"]);
    assert!(ran.out.contains("format      text"), "{}", ran.out);
    let examples = Vec::from_iter(ran.out.lines().filter(|line| line.contains("skipped line")));
    assert!(examples.len() == 2 && examples[1].contains("line 5: `12:00:02 node 2 paused`"), "{}", ran.out);

    let draft = run(LOG, MAPPING, &["inspect", "--format=toml"]).out;
    let stale = LOG.replace("get k1 = 6", "get k1 = 5");
    let ran = run(&stale, &draft, &["check"]);
    assert!(ran.code == 1 && said(&ran).contains("line 8 ✗"), "{draft}\n{}", said(&ran));
}

#[test]
fn an_operation_that_no_pattern_matches_is_a_warning() {
    let lost = "c2 get k1 = nil [9, 10]\n";
    for log in [
        format!("{LOG}{lost}"),
        format!("{lost}{LOG}"),
        format!("{LOG}c2 delete k2 [9, 10]"),
        format!("{}12:00:06 c2 get k1 = 5 [9, 10]", LOG.trim_end()),
    ] {
        let ran = run(&log, MAPPING, &["check"]);
        assert!(ran.code == 4 && said(&ran).contains("[9, 10]"), "{}", said(&ran));
    }
}

/// The fields of an operation: the name of each group, what it allows, and what it does not allow.
const FIELDS: [(&str, &str, &[&str]); 6] = [
    ("start", r"\d+", &["1e", "?"]),
    ("end", r"\d+", &["7.5", "-"]),
    ("process", r"\d+", &["x", "9b"]),
    ("f", "put|get", &["compare-and-set", "del"]),
    ("key", r"\w+", &["user-1", "a/b", "a b", ""]),
    ("value", r"\d+", &["-5", "nil", "\"two words\"", ""]),
];

/// Lines, with the name of each field in braces.
const LAYOUTS: [&str; 6] = [
    "{start} {end} c{process} {f} {key}={value}",
    "{start} {end} {process} {f} {key} {value}",
    "[{start}, {end}] INFO {process} {f} {key} {value}",
    "client {process}: {f}({key}) -> {value} from {start} to {end};",
    "begin={start} end={end} who={process} op={f} key={key} value={value}",
    "{process}|{f}|{key}|{value}|{start}|{end}",
];

const NOISE: [&str; 9] = [
    "12:00:01 INFO starting cluster with size=3",
    "12:00:02 WARN could not read the file",
    "12:00:03 INFO cannot read config file=a.toml",
    "[1, 2] INFO 1 reconnected to server",
    "[1, 2] INFO the write buffer is now empty",
    "client 1: connection closed",
    "put 3 segments into the archive",
    "\tat example.Client.get(Client.java:41)",
    "--------|--------",
];

fn filled(layout: &str, fields: &[String]) -> String {
    let fill = |line: String, (field, text): (&(&str, _, _), &String)| {
        line.replace(&format!("{{{}}}", field.0), text)
    };
    FIELDS.iter().zip(fields).fold(layout.into(), fill)
}

fn fields_of_put(time: usize, key: &str) -> [String; 6] {
    [&time.to_string(), &(time + 1).to_string(), "1", "put", key, "5"].map(String::from)
}

fn mapping_of(layout: &str) -> String {
    let escape = |text: String, sign: char| text.replace(sign, &format!("\\{sign}"));
    let escaped = "[]()|".chars().fold(layout.into(), escape);
    let groups = FIELDS.map(|(name, allowed, _)| format!("(?<{name}>{allowed})"));
    format!("[read]\npattern = '(?:^| ){}$'", filled(&escaped, &groups))
}

/// The report on a log, if it has a warning about skipped text.
fn skipped_operations(log: &[String], mapping: &str) -> Option<String> {
    let report = said(&run(&log.join("\n"), mapping, &["check"]));
    assert!(report.contains("operations"), "{mapping}: {report}");
    if report.contains("looks like an operation") { Some(report) } else { None }
}

#[test]
fn text_that_fits_the_fixed_text_is_a_warning_and_noise_is_none() {
    for seed in 0..tribunal_tiers::cases(24, 120) {
        let mut random = Random(seed);
        let layout = LAYOUTS[seed as usize % LAYOUTS.len()];
        let mapping = mapping_of(layout);
        let prefix = random.pick(&["", "12:00:00 ", "2026-01-02 12:00:00 DEBUG [main] "]);
        let line = |fields: &[String]| format!("{prefix}{}", filled(layout, fields));

        let mut log = Vec::from_iter((0..3).map(|at| line(&fields_of_put(10 * at, "k"))));
        for noise in NOISE {
            log.insert(random.below(log.len() + 1), noise.into());
        }
        assert_eq!(skipped_operations(&log, &mapping), None, "{mapping}");

        // No other line has its key. One or two of its fields are not allowed, or it has lost its line end.
        let mut fields = fields_of_put(40, "other");
        let deviations = random.below(3);
        for _ in 0..deviations {
            let at = random.below(FIELDS.len());
            fields[at] = random.pick(FIELDS[at].2).into();
        }
        let mut lost = line(&fields);
        if deviations == 0 {
            lost = format!("{lost} {}", line(&fields_of_put(50, "k")));
        }

        let at = random.below(log.len() + 1);
        log.insert(at, lost.clone());
        let warning = skipped_operations(&log, &mapping).unwrap_or_default();
        assert!(warning.contains(&format!("on 1 line, such as line {}:", at + 1)), "{lost}: {warning}");
    }
}

#[test]
fn fixed_text_shows_an_operation_whose_words_are_all_new() {
    let mapping = mapping_of(LAYOUTS[0]);
    let log = ["1 2 c1 put k=5", "3 4 c1 get k=5", "5 6 c7 frob user-1=-5"].map(String::from);
    assert!(skipped_operations(&log, &mapping).is_some());
}

#[test]
fn a_match_that_ends_inside_a_key_or_a_value_is_a_warning() {
    let mapping = r"[read]
        pattern = '(?<start>\d+) (?<end>\d+) c(?<process>\d+) (?<f>\w+) (?<value>\d+) at (?<key>\w+)'";
    for (key, code) in [("user-1", 4), ("a.b", 4), ("user.", 0), ("user, slowly", 0), ("user - done", 0)] {
        let log = format!("1 4 c1 put 5 at {key}\n2 3 c2 get 5 at {key}\n5 6 c2 get 5 at {key}\n");
        let ran = run(&log, mapping, &["check"]);
        assert_eq!(ran.code, code, "{}", said(&ran));
    }
}

#[test]
fn a_pattern_that_matches_nothing_is_an_error() {
    let native = "{\"process\":0,\"f\":\"read\",\"value\":null}\n";
    for log in ["starting 3 nodes\n", native, &LOG.replace(", ?]", ", -]")] {
        let ran = run(log, MAPPING, &["check"]);
        assert!(ran.code == 2 && said(&ran).contains("matches no line"), "{}", said(&ran));
    }

    // This run has no timeout.
    let calm = LOG.replace("c0 put k2 = 7 [4, ?] timed out", "");
    let codes = ["--quiet", "--strict"].map(|flag| run(&calm, MAPPING, &["check", flag]).code);
    assert_eq!(codes, [0, 2]);
}

#[test]
fn a_folder_may_hold_other_files_beside_the_logs() {
    let folder = folder(&[("a.log", LOG), ("README.md", "# Logs"), ("tribunal.toml", MAPPING)]);
    assert_eq!(run_in(folder.path(), &["check", "."]).code, 0);

    std::fs::write(folder.path().join("b.log"), "starting 3 nodes").unwrap();
    let ran = run_in(folder.path(), &["check", "--deny-warnings", "."]);
    assert!(ran.code == 4 && said(&ran).contains("b.log"), "{}", said(&ran));
}

#[test]
fn a_wrong_pattern_is_refused_with_its_cause() {
    for (entry, cause) in [
        ("pattern = '(?<f>get'", "unclosed group"),
        (r"pattern = '(?<f>\w+) \1'", "backreferences"),
        (r"pattern = '(\w+)'", "name a group"),
        ("pattern = '(?<f>((a{999}){999}){999})'", "size limit"),
        ("pattern = []", "a string"),
        ("pattern = '(?<f>get)'\ncolumns = ['f', 'key']", "one of them"),
    ] {
        let ran = run(LOG, &format!("[read]\n{entry}"), &["check"]);
        assert!(ran.code == 2 && said(&ran).contains(cause), "{entry}: {}", said(&ran));
    }
}

#[test]
fn an_error_has_the_column_of_its_line() {
    let log = "é c0 get k1 = 5 [1, 99999999999999999999]";
    let ran = run(log, MAPPING, &["check", "--format=jsonl"]);
    assert_eq!(objects(&ran.out)[0]["error"]["column"], json!(1 + log.find('9').unwrap()), "{}", ran.out);
}

#[test]
fn the_logs_of_several_clients_are_joined() {
    let mapping = r"[read]
        pattern = '(?<f>put|get) (?<value>\d+) from (?<start>\d+) to (?<end>\d+)'";
    let files = [("a", "up\nput 5 from 1 to 2\nput 6 from 3 to 4\n"), ("b", "up\nup\nget 5 from 5 to 6\n")];
    let folder = folder(&[files[0], files[1], ("tribunal.toml", mapping)]);

    let ran = run_in(folder.path(), &["check", "--join", "a", "b"]);
    let report = said(&ran);
    assert!(ran.code == 1 && report.contains("b:3") && report.contains("b: skipped 2 lines"), "{report}");
}

#[test]
fn where_a_pattern_cannot_act_that_is_said() {
    let converted = run(LOG, MAPPING, &["convert"]).out;
    let ran = run(&converted, MAPPING, &["check"]);
    assert!(ran.code == 0 && said(&ran).contains("does not apply"), "{}", said(&ran));
    assert_eq!(run(LOG, MAPPING, &["monitor"]).code, 2);

    let options = ReadOptions::new().mapping(Mapping::from_toml(MAPPING, "mapping").unwrap());
    let records = super::trials::records(&json!([{"process": 0, "f": "read", "value": Value::Null}]));
    assert!(read(&records, Form::Frame, &options).history.unwrap_err().message().contains("`pattern`"));
}
