//! A log whose repeats are held as data reads like one whose records are all held whole, whatever stands late in it.

use super::{inspected, read};
use crate::error::FormatError;
use crate::json::object::members;
use crate::record::RawRecord;
use crate::recording::{Mode, Source};
use crate::usage::{Context, Usage};
use crate::{Format, Mapping, ReadOptions, inspect, inspect_file, read_bytes};
use proptest::prelude::*;
use proptest::sample::select;
use std::sync::Arc;

type Record = Vec<(&'static str, String)>;

const OPERATIONS: usize = 300;

/// From here on, a survey takes no number for a status code.
const ABOVE_CODES: usize = 600;

/// The names of an instant and of a duration or an end.
const TIMES: [[&str; 2]; 4] =
    [["start_ms", "duration_ms"], ["start", "latency_ms"], ["start_ms", "took"], ["start", "end"]];

const FIELDS: &str = "client method key value status start_ms start duration_ms duration_us result ok error bytes request_id found \
    table version txn type addr";

/// A dash leaves the field out, and `#` is a number that varies.
const VALUES: &str = r##"- null true false 0 1 # -# #.0 #.5 "#" "v#" 404 409 503 1766206800# "" "nil" "ok" "failed" "timeout" "timeout-#"
    "DELETE" "cas" "create" "commit" "invoke" "nemesis" "2026-03-01T10:00:00Z" [#,1] {"value":#}"##;

const MAPPINGS: [&str; 4] =
    ["", "", r#"ignore = ["bytes"]"#, r#"rules = [{ when = { value = [252, 852] }, outcome = "info" }]"#];

/// A change of one late record, or of every fifth from there on.
#[derive(Clone, Debug)]
struct Surprise {
    at: usize,
    recurs: bool,
    field: &'static str,
    value: &'static str,
}

fn surprise() -> impl Strategy<Value = Surprise> {
    let word = |words: &'static str| select(Vec::from_iter(words.split_whitespace()));
    (OPERATIONS / 2..OPERATIONS, any::<bool>(), word(FIELDS), word(VALUES))
        .prop_map(|(at, recurs, field, value)| Surprise { at, recurs, field, value })
}

/// Without names for times, it has invocations and responses. Values and times grow with the number of the `first` operation.
fn log(times: Option<&[&'static str; 2]>, has_codes: bool, first: usize) -> Vec<Record> {
    let mut records = Vec::new();

    for at in first..first + OPERATIONS {
        let mut record = vec![
            ("client", (at % 11).to_string()),
            ("method", ["\"PUT\"", "\"GET\""][at % 2].into()),
            ("key", format!("\"k{}\"", at / 2 % 13)),
            ("value", (at / 2 * 2).to_string()),
        ];
        if let Some(&[start, other]) = times {
            let base = if other == "end" { 10 * at } else { 0 };
            record.extend([(start, (10 * at).to_string()), (other, (base + at % 17).to_string())]);
        } else {
            records.push([&record[..4 - at % 2], &[("type", "\"invoke\"".into())]].concat());
            record.push(("type", "\"ok\"".into()));
        }

        record.extend(has_codes.then(|| ("status", if at % 19 == 0 { "503" } else { "200" }.into())));
        records.push(record);
    }
    records
}

fn json(record: &Record) -> String {
    let fields: Vec<_> = record.iter().map(|(name, value)| format!("\"{name}\":{value}")).collect();
    format!("{{{}}}\n", fields.join(","))
}

fn table(records: &[Record]) -> String {
    let names = std::collections::BTreeSet::from_iter(records.iter().flatten().map(|field| field.0));
    let row = |record: &Record| {
        let cell = |name: &&str| record.iter().find(|field| field.0 == *name).map_or("", |field| &field.1);
        Vec::from_iter(names.iter().map(cell)).join(";") + "\n"
    };
    Vec::from_iter(names.iter().copied()).join(";") + "\n" + &String::from_iter(records.iter().map(row))
}

#[test]
fn a_late_word_is_listed_where_inference_sees_only_data() {
    for (field, usual, late) in [("key", "\"left\"", "\"right\""), ("bytes", "200", "404")] {
        let mut records = log(TIMES.last(), true, ABOVE_CODES);
        for (at, record) in records.iter_mut().enumerate() {
            record.retain(|own| own.0 != field);
            record.push((field, if at == OPERATIONS - 1 { late } else { usual }.into()));
        }

        let text = String::from_iter(records.iter().map(json));
        let found = inspect(text.as_bytes(), "a", &ReadOptions::new()).unwrap().remove(0);
        let term = found.fields.iter().find(|term| term.name == field).unwrap();

        assert_eq!(Vec::from_iter(term.words.iter().map(ToString::to_string)), [usual, late]);
        assert_eq!(term.records, OPERATIONS as u64);
    }
}

#[test]
fn labels_in_the_field_for_types_are_told_from_all_records() {
    let labelled = |times, label: &dyn Fn(usize) -> Option<String>| {
        let mut records = log(TIMES.get(times), false, 0);
        for (at, record) in records.iter_mut().enumerate() {
            record.extend(label(at).map(|label| ("type", label)));
        }
        records
    };
    // Some of these operations take no time.
    let with_durations = labelled(2, &|at| (at > OPERATIONS / 2).then(|| "null".into()));
    // Each of these labels has one record, so those without a duration may be invocations.
    let with_objects = labelled(2, &|at| (at > OPERATIONS * 2 / 3).then(|| format!("{{\"value\":{at}}}")));
    // Each client returns to its first label, which only invocations would explain.
    let mut recurring = labelled(3, &|at| Some(["\"a\"", "\"b\"", "\"a\""][3 * at / OPERATIONS].into()));
    recurring.iter_mut().for_each(|record| record.retain(|field| !TIMES[3].contains(&field.0)));

    for (records, is_read) in [(with_durations, true), (with_objects, false), (recurring, false)] {
        let (text, options) = (String::from_iter(records.iter().map(json)), ReadOptions::new());
        assert_eq!(read(&text, &options, false), read(&text, &options, true));
        assert_eq!(read_bytes(text.as_bytes(), "a", &options).unwrap()[0].history.is_ok(), is_read);
    }
}

#[test]
fn threads_find_the_same_repeats_in_a_file() {
    let parts = (0..12).map(|part| log(TIMES.first(), true, ABOVE_CODES + part * OPERATIONS));
    let mut records = Vec::from_iter(parts.flatten());
    // These end a streak in the first and in a later block of a round.
    for at in [700, 2_900] {
        records[at].push(("error", format!("\"timeout-{at}\"")));
    }
    let text = String::from_iter(records.iter().map(json));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, &text).unwrap();

    let (one, three) = (ReadOptions::new().threads(1), ReadOptions::new().threads(3));
    assert_eq!(read(&text, &three, false), read(&text, &one, true));
    let of_file = inspect_file(file.path(), "a", &three).unwrap();
    assert_eq!(super::without_scratch(&format!("Ok({of_file:?})")), inspected(&text, &one, true));
}

#[test]
fn usual_logs_are_inferred_from_few_records() {
    assert_few_records_suffice(&ReadOptions::new(), 0, OPERATIONS / 3);
}

#[test]
fn usual_logs_are_surveyed_from_few_records() {
    let options = ReadOptions { survey: Some(Arc::default()), ..ReadOptions::new() };
    assert_few_records_suffice(&options, ABOVE_CODES, OPERATIONS * 2 / 3);
}

fn assert_few_records_suffice(options: &ReadOptions, first: usize, limit: usize) {
    for times in TIMES.iter().map(Some).chain([None]) {
        let text = String::from_iter(log(times, true, first).iter().map(json));
        let size = size_of_sample(&text, options).expect("a sample is enough");
        assert!(size < limit, "{times:?}: {size}");
    }
}

/// How many of these lines are held whole. `None` if inference needs all.
pub(super) fn size_of_sample(lines: &str, options: &ReadOptions) -> Option<usize> {
    let mut usage = Usage::new(options);
    for (line, text) in (1..).zip(lines.lines()) {
        let cells = members(text).unwrap();
        usage.hold(&RawRecord::new(line, 0, text, &cells), options).unwrap();
    }

    let source = Source { mode: Mode::Together, ..Source::new("a", Format::Native, options) };
    let refusal = || FormatError::new("a", 0, 0, "an example", "none");
    let context =
        Context { source: &source, name: "", header: None, initial: &[], read_alone: &|_, _| Err(refusal()) };
    let (interpretation, _) = usage.interpret_sample(context)?;
    Some(interpretation.rows.len())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tribunal_tiers::cases(20, 660)))]

    #[test]
    fn late_surprises_are_noticed(
        times in 0..=TIMES.len(),
        has_codes in prop::bool::weighted(0.8),
        is_table: bool,
        inspects in prop::bool::weighted(0.25),
        mapping in select(&MAPPINGS[..]),
        surprises in prop::collection::vec(surprise(), 1..3),
    ) {
        let mut records = log(TIMES.get(times), has_codes, if inspects { ABOVE_CODES } else { 0 });
        for Surprise { at, recurs, field, value } in surprises {
            for at in (at..records.len()).step_by(if recurs { 5 } else { usize::MAX }) {
                records[at].retain(|own| own.0 != field);
                records[at].extend((value != "-").then(|| (field, value.replace('#', &at.to_string()))));
            }
        }

        let text = if is_table { table(&records) } else { records.iter().map(json).collect() };
        let options = ReadOptions::new().mapping(Mapping::from_toml(mapping, "m").unwrap());
        let findings = if inspects { inspected } else { read };
        prop_assert_eq!(findings(&text, &options, false), findings(&text, &options, true));
    }
}
