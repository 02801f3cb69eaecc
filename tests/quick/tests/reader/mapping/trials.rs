//! Checks records in any form, as the program does for a file and the Python package for a data frame.

use super::forms::{Form, Random, Record, read, text};
use serde_json::{Value, json};
use tribunal_cli::Host;
use tribunal_formats::{Mapping, ReadOptions};

/// The forms of whole operations.
pub(super) const TABLES: [Form; 4] = [Form::Lines, Form::Csv, Form::Edn, Form::Frame];

#[derive(Debug)]
pub(super) struct Checked {
    pub(super) code: i32,
    /// The error, if there is one.
    pub(super) message: String,
    pub(super) notes: Vec<String>,
}

impl Checked {
    /// The entries that its error offers, without those that ignore a field.
    pub(super) fn offers(&self) -> Vec<&str> {
        self.entries().into_iter().filter(|entry| !entry.starts_with("ignore")).collect()
    }

    /// All entries that its error offers.
    pub(super) fn entries(&self) -> Vec<&str> {
        entries_in(&self.message)
    }

    pub(super) fn mentions_fields(&self) -> bool {
        self.notes.iter().any(|note| note.contains("ignore = "))
    }
}

pub(in crate::reader) fn entries_in(message: &str) -> Vec<&str> {
    let offered = message.split_once("--mapping FILE, ").map_or("", |(_, offered)| offered);
    offered.split("; if ").filter_map(|case| Some(case.split_once(": ")?.1)).collect()
}

pub(super) fn check(records: &[Record], form: Form, mapping: &str, args: &[&str]) -> Checked {
    let mut host = Host::default();
    if form == Form::Frame {
        let mut options = ReadOptions::new();
        options.spec = args.windows(2).find(|two| two[0] == "--spec").map(|two| two[1].into());
        host.histories.push(read(
            records,
            form,
            &options.mapping(Mapping::from_toml(mapping, "mapping").expect("a mapping")),
        ));
    }
    let common = [
        "tribunal",
        "check",
        "--threads",
        "1",
        "--format",
        "jsonl",
        "--certificates",
        "none",
        // Most of these histories are a few operations that show how a record is read.
        "--allow=untested",
        "--mapping-text",
        mapping,
        "-",
    ];
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let code =
        host.run([&common, args].concat(), std::io::Cursor::new(text(records, form)), &mut out, &mut err);

    let results = crate::support::objects(&String::from_utf8(out).expect("text"));
    let result = results.first().unwrap_or_else(|| panic!("{}", String::from_utf8_lossy(&err)));
    let notes = result["notes"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .map(str::to_owned)
        .collect();
    Checked { code, message: result["error"]["message"].as_str().unwrap_or_default().into(), notes }
}

/// Makes sure that records have this exit code, or an error with entries that give it. Returns whether they have the error.
#[track_caller]
pub(super) fn assert_right_or_asks(code: i32, records: &[Record], form: Form, args: &[&str]) -> bool {
    let checked = check(records, form, "", args);
    let restores = |entry: &&str| check(records, form, entry, args).code == code;

    let mut offers = checked.offers();
    if checked.code == 4 {
        let of_notes = checked.notes.iter().flat_map(|note| entries_in(note));
        offers.extend(of_notes.filter(|entry| entry.starts_with("fields")));
    }
    assert!(
        checked.code == code || matches!(checked.code, 2 | 4) && offers.iter().any(restores),
        "expected {code} in {form:?} with {args:?}: {checked:?}\n{}",
        text(records, form)
    );
    checked.code != code
}

pub(super) fn records(list: &Value) -> Vec<Record> {
    list.as_array()
        .expect("a list")
        .iter()
        .map(|record| record.as_object().expect("a record").clone())
        .collect()
}

/// These operations one after the other, each by one of three clients unless it names its own.
pub(super) fn in_turn(list: &Value, random: &mut Random) -> Vec<Record> {
    let mut records = records(list);
    for (at, record) in records.iter_mut().enumerate() {
        record.entry("process").or_insert_with(|| json!(random.below(3)));
        record
            .extend([("start".into(), json!(10 * at)), ("end".into(), json!(10 * at + 1 + random.below(8)))]);
    }
    records
}

/// A name that no list has.
pub(super) fn unknown_name(random: &mut Random) -> String {
    format!("zq{}", char::from(b'a' + random.below(26) as u8))
}
