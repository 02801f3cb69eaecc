//! A hint that is followed neither repeats its error nor hides a violation.

use super::forms::{Form, Random, Record, text};
use super::spellings::run_of_registers;
use super::trials::{TABLES, check, in_turn};
use super::{run, said};
use serde_json::{Value, json};
use tribunal_tiers::cases;

fn rename(record: &mut Record, name: &str) {
    let value = record.remove(name).expect("the field");
    record.insert("zq".into(), value);
}

#[test]
fn each_hint_gets_past_its_error_and_one_finds_the_stale_read() {
    let twists: [fn(&mut Record); 6] = [
        |record| rename(record, "value"),
        |record| rename(record, "process"),
        |record| record["f"] = json!(if record["f"] == "put" { "stow".repeat(20) } else { "get".into() }),
        |record| record["f"] = if record["f"] == "put" { json!(7) } else { json!("get") },
        |record| record.extend((record["f"] == "get").then(|| ("status".into(), json!("served")))),
        |record| {
            let is_read = record["f"] == "get";
            let value = is_read.then(|| record.remove("value")).flatten();
            record.extend(value.map(|value| ("reply".into(), value)));
        },
    ];

    let mut random = Random(21);
    for (at, twist) in twists.iter().enumerate().cycle().take(cases(18, 180)) {
        let constants: Record = (0..random.below(7)).map(|at| (format!("aa{at}"), json!("same"))).collect();
        let mut records = in_turn(&run_of_registers(&mut random, true).into(), &mut random);
        for record in &mut records {
            twist(record);
            record.extend(constants.clone());
        }

        let form = random.pick(&TABLES[..2]);
        let checked = check(&records, form, "", &[]);
        let followed: Vec<_> =
            checked.entries().iter().map(|entry| check(&records, form, entry, &[])).collect();
        let context = format!("{checked:?}\n{followed:?}\n{}", text(&records, form));

        assert!(followed.iter().all(|next| next.message != checked.message), "{context}");
        assert!(followed.iter().any(|next| next.code == 1), "{context}");
        assert!(at > 0 || followed.iter().all(|next| next.code == 1), "{context}");
    }
}

#[test]
fn the_hints_of_a_late_error_are_tried_too() {
    let mut calls = vec![json!({"f": "write", "value": 1}); 4200];
    calls.push(json!({"f": "read", "reply": "two"}));

    let checked = check(&in_turn(&calls.into(), &mut Random(1)), Form::Lines, "", &[]);
    assert!(
        checked.message.contains("result = \"reply\"") && !checked.message.contains("ignore"),
        "{checked:?}"
    );
}

#[test]
fn no_hint_leaves_a_list_of_operations_unchecked() {
    let stale = in_turn(&run_of_registers(&mut Random(1), true).into(), &mut Random(1));
    let write = json!({"process": 0, "f": "write", "value": 1});

    for length in [1, 3000] {
        let told =
            said(&run(&json!({"before": vec![&write; length], "during": stale}).to_string(), "", &["check"]));
        assert!(told.contains("before") && told.contains("during") && !told.contains("each ="), "{told}");
    }

    let one = json!({"during": stale}).to_string();
    assert!(said(&run(&one, "", &["check"])).contains("each = \"during\""));
    assert_eq!(run(&one, "[read]\neach = \"during\"", &["check"]).code, 1);
}

#[test]
fn an_initial_value_is_promised_to_pass_only_if_it_does() {
    for (field, found) in [("value", 6), ("value", 3), ("zq", 6), ("zq", 3)] {
        let calls: Value = json!([{"f": "cas", "value": [3, 6]}, {"f": "read", field: found}]);
        let records = in_turn(&calls, &mut Random(1));

        let notes = check(&records, Form::Lines, "", &[]).notes;
        let passes = check(&records, Form::Lines, "", &["--initial", "3"]).code == 0;
        assert_eq!(
            notes.iter().any(|note| note.contains("--initial '3' makes")),
            passes,
            "{calls}: {notes:?}"
        );
    }
}
