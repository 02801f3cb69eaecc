//! An unused field that would change the verdict is an error with its mapping. One that cannot matter is no error, and mostly no warning.

use super::forms::{Form, Random, Record, text};
use super::trials::{TABLES, assert_right_or_asks, check, in_turn, unknown_name};
use crate::support::objects;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal_checker::spec::SpecKind;
use tribunal_cli::Host;
use tribunal_tiers::{by_tier, cases};

/// A generated history without its header. `None` if it needs that, or if the type has no such violation.
fn generated(spec: &str, seed: u64, more: &[&str]) -> Option<Vec<Record>> {
    let (seed, mut out) = (seed.to_string(), Vec::new());
    let args = ["tribunal", "generate", "--spec", spec, "-n", "16", "-p", "3", "-k", "2", "--seed", &seed];
    let code = Host::default().run([&args, more].concat(), &[][..], &mut out, &mut Vec::new());
    let lines = objects(&String::from_utf8(out).expect("text"));

    let needs_header = lines.iter().any(|line| line.get("initial").or(line.get("initial_of")).is_some());
    let operations =
        lines.iter().filter(|line| line.get("f").is_some()).filter_map(|line| line.as_object().cloned());
    (code == 0 && !needs_header).then(|| operations.collect())
}

#[test]
fn a_renamed_field_changes_no_verdict_in_silence() {
    let (mut random, mut tried, mut asked) = (Random(75), 0, 0);
    for seed in 0..cases(1, 1) {
        for spec in
            SpecKind::ALL.iter().chain(SpecKind::NAMED).take(by_tier(6, usize::MAX)).map(|kind| kind.name())
        {
            let Some(records) = generated(spec, seed, &["--fail", "0.1"]) else { continue };
            let args = ["--spec", spec];
            let code = check(&records, Form::Lines, "", &args).code;

            let names: BTreeSet<&String> = records.iter().flat_map(Record::keys).collect();
            for name in names {
                let (other, mut renamed) = (unknown_name(&mut random), records.clone());
                for record in &mut renamed {
                    record.remove(name).into_iter().for_each(|value| _ = record.insert(other.clone(), value));
                }
                asked += usize::from(assert_right_or_asks(code, &renamed, TABLES[random.below(2)], &args));
                tried += 1;
            }
        }
    }
    assert!(tried > by_tier(20, 100) && asked > tried / 3, "{asked} of {tried}");
}

/// A correct beginning of any length on the key `k`, which ends with the value 1000.
fn beginning(random: &mut Random, more: impl Fn(usize, bool) -> Value) -> Vec<Value> {
    let length = random.below(6);
    let pair = |at: usize| {
        let value = 1000 - length + at;
        [("write", true), ("read", false)].map(|(f, writes)| {
            let mut record = json!({"f": f, "key": "k", "value": value});
            record
                .as_object_mut()
                .expect("a record")
                .extend(more(value, writes).as_object().cloned().unwrap_or_default());
            record
        })
    };
    (0..=length).flat_map(pair).collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_field_with_a_role_is_asked_about_under_any_name() {
    let mut random = Random(7);
    for _ in 0..cases(1, 3) {
        let (name, version) = (&*unknown_name(&mut random), "stamp_of_row");
        let plain = beginning(&mut random, |_, _| Value::Null);
        let in_column = beginning(&mut random, |_, _| json!({name: "a"}));
        let versioned = beginning(&mut random, |value, _| json!({version: value + 50}));
        let write = |value: i64, field: Value| json!({"f": "write", "key": "k", "value": value, name: field});
        let read = |value: Value| json!({"f": "read", "key": "k", "value": value});
        let conditional =
            |value: i64| json!({"f": "write", "key": "k", "value": value, name: 1050, version: value + 50});

        let histories = [
            (1, &plain, vec![write(1, json!(1000)), write(2, json!(1000))]),
            (1, &versioned, vec![conditional(1001), conditional(1002)]),
            (1, &plain, vec![write(1000, json!(true)), read(json!(1000))]),
            (0, &plain, vec![write(7, json!("gone")), read(Value::Null)]),
            (0, &plain, vec![write(7, json!(true)), read(json!(1000))]),
            (
                0,
                &in_column,
                vec![write(7, json!("b")), json!({"f": "read", "key": "k", "value": 1000, name: "a"})],
            ),
            (
                0,
                &vec![],
                vec![
                    json!({"f": "inc", name: 5}),
                    json!({"f": "decr", name: 2}),
                    json!({"f": "read", "value": 3}),
                ],
            ),
            (
                1,
                &vec![],
                vec![
                    json!({"f": "inc", name: 5}),
                    json!({"f": "inc", name: 2}),
                    json!({"f": "read", "value": 2}),
                ],
            ),
            (
                1,
                &vec![],
                vec![
                    json!({"f": "inc", "value": 3, name: 3}),
                    json!({"f": "inc", "value": 3, name: 3}),
                    json!({"f": "read", "value": 6}),
                ],
            ),
            (
                0,
                &vec![],
                vec![
                    json!({"f": "enqueue", "value": 1, name: 0}),
                    json!({"f": "enqueue", "value": 2, name: 1}),
                    json!({"f": "dequeue", "value": 2, name: 1}),
                ],
            ),
        ];
        for (code, beginning, end) in histories {
            let records = in_turn(&Value::Array([beginning.clone(), end].concat()), &mut random);
            for form in TABLES {
                assert!(
                    assert_right_or_asks(code, &records, form, &[]),
                    "{form:?}\n{}",
                    text(&records, form)
                );
            }
        }

        // A data frame has no way to leave out the result of a read.
        let records = in_turn(
            &Value::Array([plain, vec![json!({"f": "read", "key": "k", name: 3})]].concat()),
            &mut random,
        );
        assert!(assert_right_or_asks(1, &records, TABLES[random.below(3)], &[]));
    }
}

#[test]
fn roles_are_found_beside_other_fields_and_in_maps() {
    let histories = [
        (1, json!([{"f": "add", "value": 1}, {"f": "contains", "value": 1, "zqa": false}])),
        (1, json!([{"f": "write", "value": 1}, {"f": "read", "value": 1}, {"f": "read", "zqa": 0}])),
        (
            0,
            json!([{"f": "write", "value": 1, "timed_out": true}, {"f": "read", "value": null}, {"f": "read", "value": 1}]),
        ),
        (
            1,
            json!([{"f": "set", "key": "k", "value": 1}, {"f": "set", "key": "k", "value": 1, "zqa": true}, {"f": "exists", "key": "k", "result": true}]),
        ),
        (
            0,
            json!([
                {"f": "write", "key": "k", "zqa": 1, "zqb": 1, "value": 1}, {"f": "write", "key": "k", "zqa": 2, "zqb": 1, "value": 2},
                {"f": "write", "key": "k", "zqa": 1, "zqb": 2, "value": 3}, {"f": "read", "key": "k", "zqa": 1, "zqb": 1, "value": 1},
                {"f": "read", "key": "k", "zqa": 2, "zqb": 1, "value": 2},
            ]),
        ),
        (
            1,
            json!([
                {"f": "put", "key": "k", "value": "a", "version": 1}, {"f": "put", "key": "k", "value": "b", "zqa": 1, "version": 2},
                {"f": "put", "key": "k", "value": "c", "zqa": 1, "version": 3}, {"f": "get", "key": "k", "value": "c", "version": 3},
            ]),
        ),
        (
            1,
            json!([{"f": "put", "value": 1}, {"f": "put", "value": 2, "zqa": true}, {"f": "get", "value": 2}]),
        ),
        (
            1,
            json!([{"f": "put", "value": 1}, {"f": "put", "value": 1, "deleted": true}, {"f": "get", "value": 1}]),
        ),
        (
            0,
            json!([{"f": "incrby", "key": "k", "zqa": 5, "result": 5}, {"f": "exists", "key": "k", "result": 1}]),
        ),
        (
            1,
            json!([
                {"f": "set", "key": "k", "value": 1}, {"f": "set", "key": "k", "value": 2, "zqa": 1}, {"f": "set", "key": "k", "value": 3, "zqa": 1},
                {"f": "exists", "key": "k", "result": true},
            ]),
        ),
    ];
    for (code, operations) in histories {
        let records = in_turn(&operations, &mut Random(1));
        for form in [Form::Lines, Form::Csv] {
            assert!(assert_right_or_asks(code, &records, form, &[]), "{operations}");
        }
    }
}

#[test]
fn an_innocent_field_changes_no_verdict() {
    type Field = fn(usize, &Record, &mut Random) -> Value;
    let silent: [Field; 8] = [
        |_, _, _| json!("eu-1"),
        |_, _, _| json!(0),
        |_, _, _| Value::Null,
        |_, _, _| json!(false),
        |at, _, _| json!(at + 1),
        |_, record, _| {
            json!(record["end"].as_i64().zip(record["start"].as_i64()).map(|(end, start)| end - start))
        },
        |_, record, _| json!(format!("of {}", record["process"])),
        |_, record, _| json!(format!("of {}", record["f"])),
    ];
    let others: [Field; 5] = [
        |_, _, random| json!(format!("{:x}", random.below(1 << 30))),
        |_, _, random| json!(["r1", "r2", "r3"][random.below(3)]),
        |_, _, random| json!(1 + random.below(3)),
        |_, _, random| json!(random.below(2) == 0),
        |at, _, _| json!(at / 8),
    ];

    let mut random = Random(11);
    for seed in 0..cases(1, 1) {
        for (spec, values) in [
            ("register", "unique"),
            ("register", "3"),
            ("counter", "3"),
            ("queue", "unique"),
            ("set", "3"),
            ("mutex", "unique"),
            ("map", "3"),
        ] {
            let records = generated(spec, seed, &["--values", values]).expect("a history");
            for (at, field) in silent.iter().chain(&others).enumerate() {
                let (name, mut records) = (unknown_name(&mut random), records.clone());
                for (place, record) in records.iter_mut().enumerate() {
                    let value = field(place, record, &mut random);
                    record.insert(name.clone(), value);
                }

                let form = TABLES[random.below(TABLES.len())];
                let checked = check(&records, form, "", &["--spec", spec]);
                let is_noisy = at < silent.len() && checked.mentions_fields();
                assert!(checked.code == 0 && !is_noisy, "{form:?}: {checked:?}\n{}", text(&records, form));
            }
        }
    }
}

#[test]
fn the_position_of_a_record_does_not_change_its_meaning() {
    let mut random = Random(3);
    for (put, take, word) in [
        ("write", "read", "NIL"),
        ("enqueue", "dequeue", "Not Found"),
        ("push", "pop", "java.util.EmptyStackException"),
    ] {
        for pairs in [0, 127, 129, 300 + random.below(100)] {
            let pair = |value| {
                [
                    json!({"f": put, "key": "a", "value": value}),
                    json!({"f": take, "key": "a", "value": value}),
                ]
            };
            for (found, code) in [(word, 0), ("Neil", 1)] {
                let all = (0..pairs)
                    .flat_map(pair)
                    .chain([json!({"f": take, "key": "b", "value": found})])
                    .collect();
                assert_eq!(
                    check(&in_turn(&all, &mut random), Form::Lines, "", &[]).code,
                    code,
                    "{found} after {pairs}"
                );
            }
        }
    }
}

#[test]
fn a_field_that_grows_is_offered_as_the_time() {
    let mut random = Random(5);
    for (read, code) in [(2, 0), (1, 1)] {
        let timed = in_turn(
            &json!([{"f": "write", "value": 1}, {"f": "write", "value": 2}, {"f": "read", "value": read}]),
            &mut random,
        );
        for names in [&[("start", "time")][..], &[("end", "zqa")], &[("start", "zqb"), ("end", "zqa")]] {
            let mut records = timed.clone();
            for record in &mut records {
                let times: Vec<_> =
                    names.iter().map(|&(old, new)| (new.to_owned(), record[old].clone())).collect();
                record.retain(|name, _| name != "start" && name != "end");
                record.extend(times);
            }
            TABLES.into_iter().for_each(|form| assert!(assert_right_or_asks(code, &records, form, &[])));
        }
    }
}

/// Claims and deletes of one key, one after the other, with a field that says whether each was done.
fn claims(random: &mut Random, field: &str, [yes, no]: &[Value; 2], is_correct: bool) -> Vec<Record> {
    let claim =
        |value: usize, answer| json!({"f": "put-if-absent", "key": "k", "value": value + 10, field: answer});
    let delete = json!({"f": "delete", "key": "k", field: yes});

    // Only beside a 0 is a result of 1 known to be a yes.
    let mut operations = vec![claim(0, yes), claim(1, no)];
    for _ in 0..=random.below(2) {
        operations.extend([delete.clone(), claim(operations.len(), yes)]);
        operations.extend((random.below(2) == 0).then(|| claim(operations.len(), no)));
    }
    if !is_correct {
        operations.extend([delete, claim(operations.len(), no)]);
    }
    in_turn(&operations.into(), random)
}

#[test]
fn a_yes_is_never_offered_as_a_failure() {
    let mut random = Random(3);
    let answers = [[json!(true), json!(false)], [json!(1), json!(0)], [json!("yes"), json!("no")]];

    for field in ["applied", "accepted", "result", "success", "rejected", "conflict"] {
        for mut answers in answers.clone() {
            if ["rejected", "conflict"].contains(&field) {
                answers.reverse();
            }
            for is_correct in [true, false] {
                let records = claims(&mut random, field, &answers, is_correct);
                let checked = check(&records, TABLES[random.below(TABLES.len())], "", &[]);
                assert_eq!(checked.code, i32::from(!is_correct), "{records:?}: {:?}", checked.offers());
            }
        }
    }
}
