//! A guessed data type does not convict without a word, and a pass that could not fail is no pass.

use super::forms::{Form, Random, events};
use super::trials::{TABLES, check, in_turn};
use serde_json::{Value, json};
use tribunal_tiers::cases;

#[test]
fn a_violation_of_a_guessed_type_names_the_type_that_holds() {
    let mut random = Random(2);
    for (put, take) in [("put", "take"), ("offer", "poll"), ("send", "receive")] {
        let [low, middle, high] = [0, 10, 20].map(|least| least + random.below(10));
        for (taken, spec) in [
            ([high, middle, low], "priority-queue"),
            ([low, high, middle], "stack"),
            ([high, low, middle], "bag"),
        ] {
            let puts = [middle, high, low].map(|value| json!({"f": put, "value": value}));
            let records = in_turn(
                &puts.into_iter().chain(taken.map(|value| json!({"f": take, "value": value}))).collect(),
                &mut random,
            );
            let form = TABLES[random.below(TABLES.len())];

            let names_it =
                |note: &String| note.contains("guessed") && note.contains(&format!("(--spec {spec})"));
            let (guessed, asked) =
                (check(&records, form, "", &[]), check(&records, form, "", &["--spec", "queue"]));
            assert!(guessed.code == 1 && guessed.notes.iter().any(names_it), "{put} {spec}: {guessed:?}");
            assert!(asked.code == 1 && !asked.notes.iter().any(names_it), "{asked:?}");
            assert_eq!(check(&records, form, "", &["--spec", spec]).code, 0, "{put} {spec}");
        }
    }

    let invented = in_turn(&json!([{"f": "put", "value": 1}, {"f": "take", "value": 2}]), &mut random);
    assert!(check(&invented, Form::Lines, "", &[]).notes.iter().all(|note| !note.contains("guessed")));
    let twice = in_turn(&json!([{"f": "lock", "process": 0}, {"f": "lock", "process": 0}]), &mut random);
    assert!(
        check(&twice, Form::Lines, "", &[]).notes.iter().any(|note| note.contains("--spec reentrant-mutex"))
    );
}

#[test]
fn balances_are_found_in_any_shape() {
    type Shape = fn(i64, i64) -> Value;
    let shapes: [Shape; 5] = [
        |a, b| json!({"1": a, "2": b}),
        |a, b| json!([{"acct": 1, "cents": a}, {"acct": 2, "cents": b}]),
        |a, b| json!([[1, a], [2, b]]),
        |a, b| json!({"all": {"1": a, "2": b}}),
        |a, b| json!({"rows": [{"n": "1", "sum": a}, {"n": "2", "sum": b}]}),
    ];
    let (mut random, transfer) =
        (Random(8), json!({"f": "transfer", "value": {"from": 1, "to": 2, "amount": 7}}));
    for (shape, form) in shapes.into_iter().flat_map(|shape| TABLES.map(|form| (shape, form))) {
        let read = |a, b| json!({"f": "read", "value": shape(a, b)});
        for (code, operations) in [
            (0, json!([read(30, 30), transfer, read(23, 37)])),
            (1, json!([read(30, 30), transfer, read(23, 30)])),
            (4, json!([transfer, read(23, 30)])),
            (2, json!([read(5, 30), transfer, read(-2, 37)])),
        ] {
            let checked = check(&in_turn(&operations, &mut random), form, "", &[]);
            assert_eq!(checked.code, code, "{form:?} {operations}: {checked:?}");
        }
    }

    let decimal = in_turn(&json!([{"f": "read", "value": {"1": 0.5, "2": 30}}, transfer]), &mut random);
    assert!(check(&decimal, Form::Lines, "", &[]).message.contains("an integer for each account"));
}

#[test]
fn an_excerpt_checks_the_elements_that_it_shows() {
    let mut random = Random(4);
    for _ in 0..cases(8, 8) {
        let own: Vec<usize> = (0..2 + random.below(3)).collect();
        let mut wrong = own.clone();
        if random.below(2) == 0 {
            wrong.swap(0, 1);
        } else {
            _ = wrong.remove(random.below(own.len()));
        }

        for (mut list, code) in [(own.clone(), 0), (wrong, 1)] {
            list.insert(random.below(list.len() + 1), 99);
            let appends = own.iter().map(|value| json!({"f": "append", "value": value}));
            let records =
                in_turn(&appends.chain([json!({"f": "read", "value": list})]).collect(), &mut random);
            assert_eq!(check(&records, Form::Lines, "", &["--excerpt"]).code, code, "{list:?}");
        }
    }
}

#[test]
fn a_word_that_is_the_initial_value_is_that_string() {
    let mut random = Random(6);
    for (word, spec) in [("none", "register"), ("null", "register"), ("NIL", "map"), ("empty", "register")] {
        let records = in_turn(
            &json!([{"f": "get", "key": "x", "value": word}, {"f": "set", "key": "x", "value": "a"}]),
            &mut random,
        );
        for (option, value) in [("--initial", json!(word)), ("--initial-of", json!({"x": word}))] {
            assert_eq!(
                check(&records, Form::Lines, "", &["--spec", spec, option, &value.to_string()]).code,
                0,
                "{word} {option}"
            );
        }
    }
}

#[test]
fn a_drain_may_end_in_a_word_for_nothing() {
    for (taken, code) in [(&[1, 2][..], 0), (&[1], 1)] {
        let puts = [1, 2].map(|value| json!({"f": "enqueue", "value": value}));
        let takes = taken.iter().map(|value| json!({"f": "dequeue", "value": value}));
        let all =
            puts.into_iter().chain(takes).chain([json!({"f": "drain", "value": "exhausted"})]).collect();
        assert_eq!(check(&events(&in_turn(&all, &mut Random(1)), ""), Form::Edn, "", &[]).code, code);
    }
}

#[test]
fn two_creates_of_one_key_do_not_both_pass() {
    for (status, code) in [(json!("ok"), 1), (json!(201), 1), (Value::Null, 2)] {
        let all = json!([{"f": "create", "key": "k", "value": 1}, {"f": "create", "key": "k", "value": 2}, {"f": "get", "key": "k", "value": 1}]);
        let mut records = in_turn(&all, &mut Random(1));
        records
            .iter_mut()
            .filter(|_| !status.is_null())
            .for_each(|record| _ = record.insert("status".into(), status.clone()));
        TABLES
            .into_iter()
            .for_each(|form| assert_eq!(check(&records, form, "", &[]).code, code, "{status} {form:?}"));
    }
}

#[test]
fn a_mapping_names_the_data_type_unless_an_option_does() {
    let calls =
        json!([{"f": "enqueue", "value": 1}, {"f": "enqueue", "value": 2}, {"f": "dequeue", "value": 2}]);
    let records = in_turn(&calls, &mut Random(1));

    assert_eq!(check(&records, Form::Lines, "spec = \"bag\"", &[]).code, 0);
    assert_eq!(check(&records, Form::Lines, "spec = \"bag\"", &["--spec", "queue"]).code, 1);
}
