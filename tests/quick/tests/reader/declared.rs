//! A declared field is used or refused. Each case has one field whose value decides the verdict. In any other form, place and
//! syntax, that field must give the same verdict, or an error that names its line.

use crate::support::{Ran, folder, objects, run_in, said};
use fastrand::Rng;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use tribunal::SpecKind;

type Record = Map<String, Value>;

/// Any value of these fields is data, or decides nothing. Versions, fences and logical times have tests of their own.
const NOT_DRAWN: &[&str] = &[
    "key",
    "value",
    "result",
    "lock",
    "replica",
    "id",
    "hint",
    "version",
    "fence",
    "clock",
    "start_ts",
    "commit_ts",
];

/// A history in which one record has a field with two values.
struct Case {
    options: Vec<String>,
    records: Vec<Record>,
    at: usize,
    field: String,
    values: [Value; 2],
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Syntax {
    Json,
    Events,
    Csv,
    Edn,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Place {
    Standard,
    Renamed,
    Nested,
    BesideStatus,
}

/// How the field is written, and which command reads it.
#[derive(Clone, Copy, Debug)]
struct Variant {
    syntax: Syntax,
    place: Place,
    command: &'static [&'static str],
}

/// The fields in the manual's table.
fn fields() -> BTreeSet<String> {
    let manual = include_str!("../../../../docs/recording.md");
    let table = manual.split_once("| field | meaning | aliases |").expect("the table of fields").1;
    let cells = table.lines().skip(2).map_while(|row| row.split('|').nth(1));
    let names = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2));
    names.filter(|name| !NOT_DRAWN.contains(name)).map(String::from).collect()
}

/// The same meaning in other forms.
fn forms(value: &Value) -> Vec<Value> {
    let mut forms = vec![value.clone(), json!([value]), json!({ "name": value })];
    match value {
        Value::Bool(yes) => {
            let bit = u8::from(*yes);
            forms.extend([
                json!(yes.to_string()),
                json!(bit),
                json!(bit.to_string()),
                json!(if *yes { "Yes" } else { "No" }),
            ]);
        }
        Value::String(word) => forms.extend([json!(word.to_uppercase()), json!(format!(" {word}"))]),
        number => forms.extend([json!(number.to_string()), json!(number.as_f64())]),
    }
    forms
}

fn records(text: &str) -> Vec<Record> {
    objects(text).into_iter().filter_map(|object| object.as_object().cloned()).collect()
}

/// A correct history of a data type, in which a random operation gets two values of a field that any type may have.
fn drawn(kind: SpecKind, field: &str, rng: &mut Rng) -> Option<Case> {
    let seed = rng.u32(..).to_string();
    let generated =
        run_in(folder(&[]).path(), &["generate", "--spec", kind.name(), "-n", "10", "--seed", &seed]);
    let (header, mut records): (Vec<_>, Vec<_>) =
        records(&generated.out).into_iter().partition(|record| record.contains_key("tribunal"));
    let mut options = vec![format!("--spec={}", kind.name())];
    options.extend(header.iter().filter_map(|header| Some(format!("--initial={}", header.get("initial")?))));

    // An extended type has its yes or no in `result`.
    for record in records.iter_mut().filter(|record| record.get("result").is_some_and(Value::is_boolean)) {
        let flag = record.remove("result")?;
        record.insert("ok".into(), flag);
    }
    let at = rng.choice(Vec::from_iter(
        (0..records.len()).filter(|&at| field != "ok" || records[at].contains_key("ok")),
    ))?;
    let values = if field == "ok" { [json!(true), json!(false)] } else { [json!("ok"), json!("fail")] };
    Some(Case { options, records, at, field: field.into(), values })
}

/// The cases for the fields that need a certain history. The field is on the second operation.
fn fixed() -> Vec<Case> {
    let case = |field: &str, values: Value, options: &str, calls: [(u8, &str, Value); 3]| {
        let records = calls.into_iter().zip([0, 20, 40]).map(|((process, f, mut record), start)| {
            for (name, value) in [
                ("process", json!(process)),
                ("f", json!(f)),
                ("key", json!("x")),
                ("start", json!(start)),
                ("end", json!(start + 5)),
            ] {
                record[name] = value;
            }
            record.as_object().expect("an object").clone()
        });
        let options = options.split(' ').map(String::from).collect();
        Case {
            options,
            records: records.collect(),
            at: 1,
            field: field.into(),
            values: [values[0].clone(), values[1].clone()],
        }
    };

    let mut cases = Vec::new();
    for spec in ["--spec=register", "--spec=map", "--spec=ordered-map"] {
        let stale = || {
            [
                (1, "write", json!({"value": "a"})),
                (2, "read", json!({"value": null})),
                (1, "read", json!({"value": "a"})),
            ]
        };
        cases.push(case("level", json!(["eventual", "linearizable"]), spec, stale()));
        cases.push(case("start", json!([3, 20]), spec, stale()));
        let lost = || {
            [
                (1, "write", json!({"value": "a"})),
                (2, "write", json!({"value": "b"})),
                (1, "read", json!({"value": "a"})),
            ]
        };
        cases.push(case("end", json!([50, 25]), spec, lost()));
        cases.push(case(
            "f",
            json!(["read", "write"]),
            spec,
            [
                (1, "write", json!({"value": "a"})),
                (2, "", json!({"value": "b"})),
                (1, "read", json!({"value": "b"})),
            ],
        ));
    }
    let locks = |first, last| [(1, "acquire", first), (2, "acquire", json!({})), (3, last, json!({}))];
    cases.push(case(
        "mode",
        json!(["shared", "exclusive"]),
        "--spec=mutex",
        locks(json!({"mode": "shared"}), "sync"),
    ));
    cases.push(case("permits", json!([1, 2]), "--spec=semaphore --initial=2", locks(json!({}), "release")));
    cases.push(case("until", json!([30, 90]), "--spec=mutex", locks(json!({"outcome": "fail"}), "acquire")));
    let held = [(1, "acquire", json!({})), (2, "release", json!({})), (3, "acquire", json!({}))];
    cases.push(case("process", json!([1, 2]), "--spec=mutex", held));
    cases
}

impl Case {
    /// The result with this value in the field, and the line that has it.
    fn run(&self, value: &Value, variant: Variant) -> (Ran, usize) {
        let mut records = self.records.clone();
        records[self.at].insert(self.field.clone(), value.clone());
        records[self.at].insert(MARK.into(), json!("this"));
        if variant.syntax == Syntax::Events {
            records = events(&records);
        }
        let line =
            records.iter().position(|record| record.contains_key(MARK) && record.contains_key(&self.field));

        let path = match variant.place {
            Place::Standard => &self.field,
            Place::Renamed => "mine",
            Place::Nested | Place::BesideStatus => "extra.mine",
        };
        for record in &mut records {
            let is_marked = record.remove(MARK).is_some();
            // In a read, that would be a second result.
            let may_have_status = self.field != "f" && !is_read(record);
            if let Some(value) = record.remove(&self.field) {
                let (name, value) = match path.split_once('.') {
                    Some((outer, inner)) => (outer, json!({ inner: value })),
                    None => (path, value),
                };
                record.insert(name.into(), value);
            }
            if is_marked
                && variant.place == Place::BesideStatus
                && may_have_status
                && record.get("type") != Some(&json!("invoke"))
            {
                record.entry("result").or_insert(json!("ok"));
            }
        }

        let entry = format!("[read]\nfields = {{ {} = \"{path}\" }}\n", self.field);
        let mapping = if variant.place == Place::Standard { "" } else { &entry };
        let folder = folder(&[("run", &text(&records, variant.syntax)), ("tribunal.toml", mapping)]);
        let options = self.options.iter().map(String::as_str);
        let args = variant.command.iter().copied().chain(options).chain(["--allow=untested", "run"]);
        let line = line.map_or(0, |at| at + 1 + usize::from(variant.syntax == Syntax::Csv));
        (run_in(folder.path(), &Vec::from_iter(args)), line)
    }

    /// Returns false if the field does not decide the verdict.
    fn assert_variants(&self, count: usize, rng: &mut Rng) -> bool {
        // An event has no interval.
        let is_time = ["start", "end"].contains(&&*self.field);
        let syntaxes = [Syntax::Events, Syntax::Json, Syntax::Csv, Syntax::Edn];
        let syntax = *rng.choice(&syntaxes[usize::from(is_time)..]).expect("a syntax");
        let other: &[&str] = if syntax == Syntax::Events { &["monitor"] } else { &["check", "--join"] };
        let command = rng.choice([&["check"], other]).expect("a command");
        let standard = Variant { syntax, place: Place::Standard, command };
        let codes = [0, 1].map(|side| self.run(&self.values[side], standard).0.code);
        if codes != [0, 1] && codes != [1, 0] {
            return false;
        }

        for _ in 0..count {
            let side = rng.usize(..2);
            let mut forms = forms(&self.values[side]);
            // The client "1" is another one than 1.
            forms.retain(|form| self.field != "process" || !form.is_string());
            let value = rng.choice(forms).expect("a form");
            let place = rng
                .choice([Place::Standard, Place::Renamed, Place::Nested, Place::BesideStatus])
                .expect("a place");
            let variant = Variant { place, ..standard };

            let (ran, line) = self.run(&value, variant);
            let is_refused = ran.code == 2 && said(&ran).contains(&format!(":{line}:"));
            assert!(
                ran.code == codes[side] || is_refused,
                "{}:{value} on line {line} gives {}, not {}, with {variant:?} {:?}\n{}{}{}",
                self.field,
                ran.code,
                codes[side],
                self.options,
                text(&self.records, Syntax::Json),
                ran.out,
                ran.err
            );
        }
        true
    }
}

/// It shows the records of the operation in question, until they are written.
const MARK: &str = "note";

fn is_read(record: &Record) -> bool {
    record.get("f").and_then(Value::as_str).is_some_and(tribunal_formats::returns_value)
}

fn events(records: &[Record]) -> Vec<Record> {
    let mut events = Vec::new();
    for record in records {
        let event = |kind: &str, without: &[&str]| {
            let mut event = record.clone();
            event.retain(|name, _| !["start", "end"].contains(&&**name) && !without.contains(&&**name));
            event.insert("type".into(), json!(kind));
            event
        };
        let value = if is_read(record) { "value" } else { "" };
        events.push((record["start"].as_i64(), event("invoke", &["ok", "outcome", "result", value])));
        if let Some(end) = record.get("end") {
            events.push((end.as_i64(), event("ok", &["level", "mode", "permits", "until"])));
        }
    }
    events.sort_by_key(|(time, _)| *time);
    events.into_iter().map(|(_, event)| event).collect()
}

fn text(records: &[Record], syntax: Syntax) -> String {
    if syntax != Syntax::Csv {
        let line = |record: &Record| {
            if syntax == Syntax::Edn { edn(&json!(record)) } else { json!(record).to_string() }
        };
        return records.iter().map(|record| line(record) + "\n").collect();
    }
    let columns = BTreeSet::from_iter(records.iter().flat_map(Record::keys));
    let mut table = csv::Writer::from_writer(Vec::new());
    table.write_record(&columns).expect("a header");
    for record in records {
        table
            .write_record(
                columns.iter().map(|&name| record.get(name).map(Value::to_string).unwrap_or_default()),
            )
            .expect("a row");
    }
    String::from_utf8(table.into_inner().expect("a table")).expect("text")
}

fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(edn)).join(" ")),
        Value::Object(fields) => format!(
            "{{{}}}",
            Vec::from_iter(fields.iter().map(|(name, value)| format!(":{name} {}", edn(value)))).join(", ")
        ),
        scalar => scalar.to_string(),
    }
}

#[test]
fn each_field_keeps_its_verdict_or_is_refused() {
    let mut rng = Rng::with_seed(1);
    let mut decided = BTreeSet::from(["ok".to_owned(), "outcome".to_owned()]);
    for case in fixed() {
        for _ in 0..tribunal_tiers::cases(4, 16) {
            if case.assert_variants(5, &mut rng) {
                decided.insert(case.field.clone());
            }
        }
    }
    assert_eq!(decided, fields(), "each field needs a case");
}

#[test]
fn flags_and_outcomes_keep_their_verdict_under_each_data_type() {
    let mut rng = Rng::with_seed(2);
    let mut decided = BTreeSet::new();
    for &kind in SpecKind::ALL.iter().chain(SpecKind::NAMED) {
        for field in ["ok", "outcome"] {
            for _ in 0..tribunal_tiers::cases(3, 12) {
                if drawn(kind, field, &mut rng).is_some_and(|case| case.assert_variants(5, &mut rng)) {
                    decided.insert(kind.name());
                }
            }
        }
    }
    assert!(
        2 * decided.len() > SpecKind::ALL.len() + SpecKind::NAMED.len(),
        "only {decided:?} had a deciding field"
    );
}
