//! A pass accounts for every result, in whatever shape a run was recorded.

use super::forms::{Form, Random, Record, text};
use super::{READ_1, WROTE, lines, run, said};
use crate::support::{Ran, objects};
use serde_json::{Value, json};
use tribunal_tiers::cases;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Fault {
    None,
    StaleRead,
    LostWrite,
}

struct Access {
    is_read: bool,
    key: &'static str,
    value: Option<usize>,
}

/// Reads and writes, one after the other. The last read shows the fault.
fn accesses(fault: Fault, random: &mut Random) -> Vec<Access> {
    let (mut state, mut accesses) = ([None; 2], Vec::new());
    for value in 1..random.pick(&[6, 16, 40]) {
        let (key, is_read) = (random.below(2), random.pick(&[false, true]));
        if !is_read {
            state[key] = Some(value);
        }
        accesses.push(Access { is_read, key: ["x", "y"][key], value: state[key] });
    }

    let last = match fault {
        Fault::None => Some(51),
        Fault::StaleRead => Some(50),
        Fault::LostWrite => None,
    };
    let end = [(false, Some(50)), (true, Some(50)), (false, Some(51)), (true, last)];
    accesses.extend(end.map(|(is_read, value)| Access { is_read, key: "x", value }));
    accesses
}

/// The habits of a recorder.
struct Shape {
    /// Of the process, the function, the key, the argument, the start and the end.
    names: [&'static str; 6],
    functions: [&'static str; 2],
    result: &'static str,
    /// What a read that found nothing has, if anything.
    nothing: Option<Value>,
    status: Option<(&'static str, Value)>,
    /// A field that follows from the value, and how many values it has.
    derived: Option<(&'static str, usize)>,
    /// The field for the type of an event, and its two words.
    events: Option<[&'static str; 3]>,
    /// The object that holds the arguments.
    nest: Option<&'static str>,
}

impl Shape {
    fn new(random: &mut Random) -> Self {
        let names = random.pick(&[
            ["process", "f", "key", "value", "start", "end"],
            ["client", "op", "k", "val", "start_ns", "end_ns"],
            ["thread", "method", "addr", "value", "call", "return"],
        ]);
        let result = random.pick(&[names[3], "result", "output"]);
        let status = random.pick(&[
            None,
            Some(("status", json!(200))),
            Some(("ok", json!(true))),
            Some(("result", json!("ok"))),
        ]);

        Self {
            names,
            functions: random.pick(&[["write", "read"], ["put", "get"], ["SET", "GET"]]),
            result,
            nothing: random.pick(&[None, None, Some(Value::Null), Some(json!(0))]),
            status: status.filter(|status| status.0 != result),
            derived: random.pick(&[None, None, Some(("checksum", 1_009)), Some(("size", 7))]),
            events: random.pick(&[
                None,
                None,
                Some(["type", "invoke", "ok"]),
                Some(["event", "call", "return"]),
            ]),
            nest: random.pick(&[None, None, None, Some("request"), Some("input")]),
        }
    }

    fn record(&self, at: usize, access: &Access) -> Vec<Record> {
        let [process, function, key, argument, start, end] = self.names;
        let mut call = json!({ key: access.key });
        if !access.is_read {
            call[argument] = json!(access.value);
        }
        if let Some(nest) = self.nest {
            call = json!({ nest: call });
        }
        call[process] = json!(at % 3);
        call[function] = json!(self.functions[usize::from(access.is_read)]);

        let mut response = call.clone();
        let result = access.value.map(Value::from).or(self.nothing.clone()).filter(|_| access.is_read);
        let derived =
            self.derived.map(|(name, count)| (name, json!(access.value.unwrap_or(0) * 7_919 % count)));
        for (name, value) in
            [result.map(|result| (self.result, result)), self.status.clone(), derived].into_iter().flatten()
        {
            response[name] = value;
        }

        let records = if let Some([field, invoked, returned]) = self.events {
            (call[field], response[field]) = (json!(invoked), json!(returned));
            vec![call, response]
        } else {
            (response[start], response[end]) = (json!(10 * at), json!(10 * at + 5));
            vec![response]
        };
        records.iter().filter_map(Value::as_object).cloned().collect()
    }
}

/// The first entry of a mapping that an error or a note offers.
fn first_hint(ran: &Ran) -> Option<String> {
    let result = objects(&ran.out).remove(0);
    let notes = result["notes"].as_array().into_iter().flatten();
    let mut texts = [&result["error"]["message"]].into_iter().chain(notes).filter_map(Value::as_str);
    let cases = texts.find_map(|text| text.split_once("--mapping FILE, if "))?.1;
    Some(cases.split("; ").next()?.split_once(": ")?.1.to_owned())
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn no_shape_and_no_hint_hides_a_fault_or_makes_one_up() {
    let (mut runs, mut verdicts) = (0, 0);
    for seed in 0..cases(20_u64, 400) {
        let random = &mut Random(seed);
        let (shape, fault) =
            (Shape::new(random), random.pick(&[Fault::None, Fault::StaleRead, Fault::LostWrite]));
        let accesses = accesses(fault, random);
        let records: Vec<Record> =
            accesses.iter().enumerate().flat_map(|(at, access)| shape.record(at, access)).collect();
        let history = text(&records, random.pick(&[Form::Lines, Form::Lines, Form::Array, Form::Csv]));

        let check = |entry: &str, options: &[&str]| {
            let initial: &[&str] = if shape.nothing == Some(json!(0)) { &["--initial=0"] } else { &[] };
            run(
                &history,
                &format!("[read]\n{entry}"),
                &[&["check", "--format=jsonl"], initial, options].concat(),
            )
        };
        let (lenient, strict) = (check("", &[]), check("", &["--strict"]));
        let wrong = i32::from(fault == Fault::None);
        assert_ne!(lenient.code, wrong, "{fault:?}\n{history}{}", lenient.out);

        let hints = [first_hint(&lenient), first_hint(&strict)];
        let pasted = hints.iter().flatten().map(|hint| check(hint, &["--strict"]));
        let all: Vec<Ran> =
            pasted.chain(hints[0].iter().map(|hint| check(hint, &[]))).chain([strict]).collect();
        for ran in &all {
            assert!(ran.code != wrong && !ran.out.is_empty(), "{fault:?}, {hints:?}\n{history}{}", said(ran));
        }

        runs += 1;
        verdicts += usize::from(all.iter().chain([&lenient]).any(|ran| ran.code == 1 - wrong));
    }
    assert!(3 * verdicts > 2 * runs, "only {verdicts} of {runs} shapes got their verdict");
}

#[test]
fn an_absent_result_is_questioned_unless_the_file_or_the_mapping_explains_it() {
    let lost = lines(&[WROTE, READ_1, r#""f":"read""#]);
    let ran = run(&lost, "", &["check"]);
    assert_eq!(ran.code, 4);
    for part in ["1 of 2 reads checked", "warning", r#"absent = "none""#, r#"absent = "unrecorded""#] {
        assert!(said(&ran).contains(part), "{part}: {}", ran.out);
    }
    assert_eq!(run(&lost.replace("process", "client"), "", &["check"]).code, 2);

    let strictly = |history: &str, entry: &str| {
        run(history, &format!("[read]\n{entry}"), &["check", "--strict", "--allow=untested"]).code
    };
    assert_eq!(
        ["", r#"absent = "none""#, r#"absent = "unrecorded""#].map(|entry| strictly(&lost, entry)),
        [2, 1, 0]
    );
    assert_eq!(strictly(&format!("{{\"tribunal\":1}}\n{lost}"), ""), 0);
    assert_eq!(strictly(&lines(&[r#""f":"read","value":null"#, WROTE, r#""f":"read""#]), ""), 0);
}

#[test]
fn no_initial_value_is_offered_for_lost_increments() {
    let ran = run(&lines(&[r#""f":"inc","value":700"#, r#""f":"read","value":200"#]), "", &["check"]);
    assert!(ran.code == 1 && !ran.out.contains("--initial"), "{}", ran.out);
}

#[test]
fn logs_take_named_processes_and_dates_on_both_paths() {
    let time = |second: usize| format!("2026-03-01T10:00:0{second}Z");
    for (polled, code) in [(json!([[0, "a"], [1, "b"]]), 0), (json!([[1, "b"], [0, "a"]]), 1)] {
        let log = [
            json!({"process": "w", "f": "send", "key": "k", "value": "a", "offset": 0, "start": time(0), "end": time(1)}),
            json!({"process": "w", "f": "send", "key": "k", "value": "b", "offset": 1, "start": time(2), "end": time(3)}),
            json!({"process": "r", "f": "poll", "value": {"k": polled}, "start": time(4), "end": time(5)}),
        ];
        let plain = log.map(|line| format!("{line}\n")).concat();
        // A line with an outcome takes the general path.
        let general = plain.replace("}\n", ",\"outcome\":\"ok\"}\n");

        let [plain, general] =
            [plain, general].map(|log| run(&log, "", &["check", "--spec=log", "--format=jsonl"]));
        assert_eq!((plain.code, general.code), (code, code), "{}", said(&plain));
        assert_eq!(objects(&plain.out)[0]["summary"], objects(&general.out)[0]["summary"]);
    }
}
