//! Versions and fencing tokens in every form, syntax and place mean what plain integers in the same order mean.

use super::simulated::{Syntax, disturb, events, registers, seeds, take};
use crate::support::{Ran, folder, pipe_in, run_in, said};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A way to write the numbers from 0 on in their order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Form {
    Quoted,
    Float,
    Long,
    QuotedLong,
    /// It has more digits than a float.
    Fraction,
    Pair,
    Triple,
    Object,
    Date,
    StreamId,
    Lsn,
}

impl Form {
    const INTEGERS: [Self; 4] = [Self::Quoted, Self::Float, Self::Long, Self::QuotedLong];
    const OTHERS: [Self; 7] =
        [Self::Fraction, Self::Pair, Self::Triple, Self::Object, Self::Date, Self::StreamId, Self::Lsn];

    /// Most of them cross a point at which their text would sort wrongly.
    fn of(self, number: i64) -> Value {
        let long = 10_i128.pow(25) - 20 + i128::from(number);
        let high = 998 + number / 12;
        let low = number % 12;
        match self {
            Self::Quoted => json!(number.to_string()),
            Self::Float => json!(format!("<{number}.0>")),
            Self::Long => json!(format!("<{long}>")),
            Self::QuotedLong => json!(long.to_string()),
            Self::Fraction => json!(format!("<1700000000123456789.{number:09}1>")),
            Self::Pair => json!([high, low]),
            Self::Triple => json!([high.to_string(), low, "n1"]),
            Self::Object => json!({ "wall": high, "logical": low }),
            Self::Date => {
                let zone = number % 3;
                json!(format!("2026-03-01T1{zone}:{:02}:{:02}+0{zone}:00", number / 60, number % 60))
            }
            Self::StreamId => json!(format!("{high}-{low}")),
            Self::Lsn => json!(format!("{:X}/{low:X}", high - 985)),
        }
    }

    /// What a recorder writes where it got no version.
    fn placeholder(self, rng: &mut Rng) -> Value {
        let own = match self {
            Self::Pair => json!([0, 0]),
            Self::Triple => json!(["0", 0, ""]),
            Self::Object => return json!({ "wall": 0, "logical": 0 }),
            Self::Date => json!("0001-01-01T00:00:00Z"),
            Self::StreamId => json!("0-0"),
            Self::Lsn => json!("0/0"),
            _ => json!(u64::MAX),
        };
        rng.choice([own, json!(0), json!(-1), json!(""), json!("0"), Value::Null]).unwrap()
    }
}

/// A history as a user records it.
struct Case {
    text: String,
    mapping: String,
}

impl Case {
    /// Writes the integers of a field in a form, and chooses the rest at random.
    fn new(operations: &[Value], field: &str, form: Form, entries: &str, rng: &mut Rng) -> Self {
        let path = rng.choice([field, "mine", "reply.mine"]).unwrap();
        let mut operations = operations.to_vec();
        for operation in &mut operations {
            let written = match operation[field].as_i64() {
                Some(_) => form.of(take(operation, field).as_i64().unwrap()),
                None if operation["outcome"] == "info" => form.placeholder(rng),
                None => continue,
            };
            *path.split('.').fold(operation, |outer, name| &mut outer[name]) = written;
        }

        let are_all_answered = operations.iter().all(|operation| operation["outcome"].is_null());
        if are_all_answered && rng.bool() {
            operations = events(&operations);
            for invocation in operations.iter_mut().filter(|event| event["type"] == "invoke") {
                invocation.as_object_mut().unwrap().remove(path.split('.').next().unwrap());
            }
        }

        let place = match form {
            Form::Object => format!("fields.{field} = {{ combine = ['{path}.wall', '{path}.logical'] }}"),
            _ if path == field => String::new(),
            _ => format!("fields.{field} = '{path}'"),
        };
        let text = rng.choice(Syntax::ALL).unwrap().write(&operations);
        Self { text: unmarked(&text), mapping: format!("{entries}\n{place}") }
    }

    fn plain(operations: &[Value], entries: &str) -> Self {
        Self { text: Syntax::Lines.write(operations), mapping: entries.into() }
    }

    fn run(&self, command: &str) -> Ran {
        let folder = folder(&[("h", &self.text), ("m.toml", &self.mapping)]);
        run_in(folder.path(), &Vec::from_iter(command.split(' ').chain(["--mapping", "m.toml", "h"])))
    }

    /// What `certify` says about the result of a check.
    fn certified(&self, model: &str) -> Ran {
        let result = self.run(&format!("check -m {model} --format jsonl --certificates inline")).out;
        let folder = folder(&[("h", &self.text), ("m.toml", &self.mapping), ("result", &result)]);
        run_in(folder.path(), &["certify", "--mapping", "m.toml", "h", "result"])
    }

    /// Compares the history, its conversion and its certificate with those of plain integers. Returns the exit code.
    fn assert_is_like(&self, plain: &Self, model: &str, seed: u64) -> i32 {
        let code = plain.run(&format!("check -m {model}")).code;
        let checked = self.run(&format!("check -m {model}"));
        let context = format!("seed {seed}\n{}\n{}\n{}{}", self.mapping, self.text, checked.out, checked.err);
        assert_eq!(checked.code, code, "{context}");

        let converted = self.run("convert --format jsonl").out;
        let again = pipe_in(folder(&[]).path(), &["check", "-m", model, "-"], &converted);
        assert_eq!(again.code, code, "{context}{converted}{}", said(&again));

        // The verifier does not repeat a search through the orders that versions leave open, even for integers.
        let certified = self.certified(model);
        let is_beyond_verifier = certified.code == 3 && plain.certified(model).code == 3;
        assert!(certified.code == 0 || is_beyond_verifier, "{context}{}", said(&certified));
        code
    }
}

/// Writes the numbers that `serde_json` would round, and that are marked as `"<1.0>"`.
fn unmarked(text: &str) -> String {
    ["\"\"<", ">\"\"", "\"<", ">\"", "<", ">"].iter().fold(text.into(), |text, mark| text.replace(mark, ""))
}

/// A run of registers whose versions are this far apart, and sometimes wrong.
fn versioned(rng: &mut Rng, step: i64) -> Vec<Value> {
    let mut operations = registers(rng, 12, 1);
    if rng.u8(..4) == 0 {
        disturb(&mut operations, rng);
    }

    let mut latest = 0;
    let mut version_of = BTreeMap::new();
    for operation in &mut operations {
        let value = operation["value"].to_string();
        if operation["f"] == "write" {
            latest += step;
            version_of.insert(value.clone(), latest);
        }
        let error = if rng.u8(..24) == 0 { rng.choice([-step, step]).unwrap() } else { 0 };
        if operation["f"] == "write" && operation["value"] != 2 && rng.u8(..8) == 0 {
            operation["outcome"] = json!("info");
        } else if version_of.contains_key(&value) {
            let version = if operation["f"] == "write" { version_of[&value] } else { latest };
            operation["version"] = json!(version + step + error);
        }
    }
    operations
}

#[test]
fn versions_in_any_form_are_as_integers() {
    let mut codes = BTreeMap::new();
    for (seed, mut rng) in seeds(80) {
        let form = rng.choice([&Form::INTEGERS[..], &Form::OTHERS].concat()).unwrap();
        let is_consecutive = Form::INTEGERS.contains(&form) && rng.bool();
        // Between two values of the other forms there is room for the writes that timed out.
        let (entries, step) =
            if is_consecutive { ("versions = true", 1) } else { ("versions = 'sparse'", 13) };
        let operations = versioned(&mut rng, step);
        let model = rng.choice(["linearizable", "sequential", "causal", "client-centric"]).unwrap();

        let case = Case::new(&operations, "version", form, entries, &mut rng);
        let code = case.assert_is_like(&Case::plain(&operations, entries), model, seed);
        *codes.entry(code).or_insert(0) += 1;
    }
    assert!(codes[&0] > 10 && codes[&1] > 10, "{codes:?}");
}

/// Clients take turns at a lock, whose fencing tokens sometimes fail to grow.
fn fenced(rng: &mut Rng) -> Vec<Value> {
    let mut operations = Vec::new();
    for turn in 0..6 {
        let error = if rng.u8(..8) == 0 { rng.i64(5..8) } else { 0 };
        let call = |f, start| json!({ "process": turn % 3, "f": f, "lock": "door", "start": start, "end": start + 3 });
        operations.extend([call("acquire", 10 * turn), call("release", 10 * turn + 4)]);
        operations[2 * turn as usize]["fence"] = json!(10 + 5 * turn - error);
    }
    operations
}

#[test]
fn fencing_tokens_in_any_form_are_as_integers() {
    let mut codes = BTreeMap::new();
    for (seed, mut rng) in seeds(50) {
        let form = rng.choice([&Form::INTEGERS[..], &Form::OTHERS].concat()).unwrap();
        let entries = rng.choice(["spec = 'mutex'", "spec = 'reentrant-mutex'"]).unwrap();
        let operations = fenced(&mut rng);

        let case = Case::new(&operations, "fence", form, entries, &mut rng);
        let code = case.assert_is_like(&Case::plain(&operations, entries), "linearizable", seed);
        *codes.entry(code).or_insert(0) += 1;
    }
    assert!(codes[&0] > 10 && codes[&1] > 10, "{codes:?}");
}

/// Operations of one client, each with this value in a field.
fn in_turn(f: &str, field: &str, values: impl IntoIterator<Item = Value>) -> Vec<Value> {
    let operation = |(step, value): (i64, Value)| {
        let mut operation =
            json!({ "process": 1, "f": f, "key": "x", "start": 10 * step, "end": 10 * step + 5 });
        operation[field] = value;
        if f == "write" {
            operation["value"] = json!(step);
        }
        operation
    };
    (0..).zip(values).map(operation).collect()
}

#[test]
fn reports_show_what_was_recorded() {
    for form in [Form::QuotedLong, Form::Triple, Form::Date, Form::StreamId, Form::Lsn] {
        let falling = [form.of(8), form.of(7)];
        let writes = Case::plain(&in_turn("write", "version", falling.clone()), "versions = 'sparse'");
        let acquires = Case::plain(&in_turn("acquire", "fence", falling.clone()), "");

        for (case, command) in [
            (&writes, "check"),
            (&writes, "check -m sequential"),
            (&writes, "check --format json"),
            (&writes, "shrink -m sequential --format jsonl"),
            (&acquires, "check"),
            (&acquires, "convert --format edn"),
            (&acquires, "shrink --format jsonl"),
        ] {
            let bare = |text: &str| text.replace(['"', '\\', ',', ' '], "");
            let output = said(&case.run(command));
            let shows = |value: &Value| bare(&output).contains(&bare(&value.to_string()));
            assert!(falling.iter().all(shows) && !output.contains("1073741824"), "{command}: {output}");
        }
    }
}

#[test]
fn what_cannot_be_used_is_an_error_on_its_line() {
    let object = Form::Object.of(1);
    for (versions, entries, words) in [
        ([json!(1), json!("soon")], "versions = true", "h:2:"),
        ([json!([1, 0]), json!(2)], "versions = 'sparse'", "h:2:"),
        ([json!(1), json!(1.5)], "versions = true", "h:2:"),
        ([json!("1-0"), json!("2-0")], "versions = true", "versions = \"sparse\""),
        ([object.clone(), object], "versions = 'sparse'", r#"combine = ["version.wall", "version.logical"]"#),
        ([Value::Null, Value::Null], "versions = true", "h:1:"),
        ([Value::Null, Value::Null], "versions = true\nfields.version = 'revison'", "\"revison\""),
        ([json!(1), json!(2)], "versions = true\nspec = 'map'", "h:1:"),
    ] {
        let ran = Case::plain(&in_turn("write", "version", versions), entries).run("check");
        assert!(ran.code == 2 && said(&ran).contains(words), "{entries}: {}", said(&ran));
    }
}

#[test]
fn evidence_that_is_not_turned_on_puts_a_pass_in_doubt() {
    for form in [Form::Quoted, Form::Pair, Form::Lsn] {
        let falling = [form.of(8), form.of(7)];
        let mut writes = in_turn("write", "version", falling.clone());
        writes.push(json!({ "process": 2, "f": "read", "key": "x", "value": 1, "start": 20, "end": 25 }));
        let mut acquires = events(&in_turn("acquire", "fence", falling));
        for response in acquires.iter_mut().filter(|event| event["type"] == "ok") {
            take(response, "fence");
        }

        for case in [Case::plain(&writes, ""), Case::plain(&acquires, "spec = 'reentrant-mutex'")] {
            let output = said(&case.run("check"));
            assert!(output.contains("depends on what"), "{form:?}: {output}");
        }
    }
}

#[test]
fn threads_rank_the_pieces_of_a_file_together() {
    let count = 30_000;
    for (wrong, code) in [(Form::Pair.of(count), 0), (Form::Pair.of(3), 1), (json!("9-9"), 2)] {
        let versions = (1..count).map(|number| Form::Pair.of(number)).chain([wrong]);
        let mut operations = in_turn("write", "version", versions);
        operations.push(json!({ "process": 2, "f": "read", "key": "x", "value": 0, "start": 6, "end": 7 }));
        let text = Syntax::Lines.write(&operations);
        let folder = folder(&[("h", &format!("{{\"tribunal\":1,\"versions\":\"sparse\"}}\n{text}"))]);

        let ran = run_in(folder.path(), &["check", "--threads", "4", "--allow", "untested", "h"]);
        assert_eq!(ran.code, code, "{}", said(&ran));
        assert!(code == 0 || said(&ran).contains("30001"), "{}", said(&ran));
    }
}

#[test]
fn a_part_of_a_version_keeps_its_other_role() {
    let clocks = "versions = 'sparse'\nfields.version = { combine = ['lamport', 'process'] }";
    for (second, code) in [(2, 0), (0, 1)] {
        let mut operations = in_turn("write", "lamport", [json!(7), json!(7)]);
        operations[1]["process"] = json!(second);
        operations.push(json!({ "process": 1, "f": "read", "key": "x", "value": 1, "start": 20, "end": 25 }));

        let case = Case::plain(&operations, clocks);
        assert_eq!(case.run("check").code, code);
        let converted = case.run("convert --format jsonl").out;
        assert!(
            converted.contains(r#""version":[7,1]"#) && converted.contains(r#""process":1"#),
            "{converted}"
        );
    }
}

#[test]
fn a_mapping_combines_the_fields_of_a_client() {
    let mut operations = registers(&mut Rng::with_seed(1), 20, 1);
    for operation in &mut operations {
        let process = take(operation, "process").as_i64().unwrap();
        operation["host"] = json!(format!("h{}", process / 2));
        operation["slot"] = json!(process % 2);
    }
    let combined = r#"process = { combine = ["host", "slot"] }"#;

    for records in [events(&operations), operations] {
        let listed = Case::plain(&records, "fields.process = ['host', 'slot']").run("check");
        assert!(listed.code == 2 && said(&listed).contains(combined), "{}", said(&listed));

        let case = Case::plain(&records, &format!("fields.{combined}"));
        assert_eq!(case.run("check").code, 0);
        assert!(case.run("convert --format jsonl").out.contains("\"h1/0\""));
        assert!(case.run("inspect --format toml").out.contains(combined));
    }
}
