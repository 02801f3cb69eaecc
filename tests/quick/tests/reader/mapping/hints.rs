//! A hint that is followed neither repeats its error nor hides a violation.

use super::forms::{Form, Random, Record, text};
use super::spellings::run_of_registers;
use super::trials::{TABLES, check, entries_in, in_turn};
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
        |record| {
            // With times, it would need no client.
            rename(record, "process");
            record.retain(|name, _| !["start", "end"].contains(&&**name));
        },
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
    for (at, twist) in twists.iter().enumerate().cycle().take(cases(6, 180)) {
        let constants: Record = (0..random.below(7)).map(|at| (format!("aa{at}"), json!("same"))).collect();
        let mut records = in_turn(&run_of_registers(&mut random, true).into(), &mut random);
        for record in &mut records {
            twist(record);
            record.extend(constants.clone());
        }

        let form = random.pick(&TABLES[..2]);
        let options: &[&str] = if at == 1 { &["--model=sequential"] } else { &[] };
        let checked = check(&records, form, "", options);
        let followed: Vec<_> =
            checked.entries().iter().map(|entry| check(&records, form, entry, options)).collect();
        let context = format!("{checked:?}\n{followed:?}\n{}", text(&records, form));

        assert!(followed.iter().all(|next| next.message != checked.message), "{context}");
        // Without times, a stale read of another client is allowed.
        assert!(followed.iter().any(|next| next.code == 1 || at == 1 && next.code == 0), "{context}");
        assert!(at > 0 || followed.iter().all(|next| next.code == 1), "{context}");
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn each_hint_about_an_unused_field_settles_its_message() {
    let fields = json!({
        "": 3, "zq": "DENIED", "zqa": false, "ttl": 5, "error": ["retried"],
        "options": {"ttl": 5}, "extra": {"ok": false, "size": 2},
    });

    for (write, read) in [("put", "get"), ("enqueue", "dequeue"), ("inc", "read")] {
        for ((name, value), found) in
            fields.as_object().unwrap().iter().flat_map(|field| [(field, 1), (field, 2)])
        {
            let calls = json!([{"f": write, "value": 1}, {"f": write, "value": 2, name: value}, {"f": read, "value": found}]);
            let records = in_turn(&calls, &mut Random(1));
            let checked = check(&records, Form::Lines, "", &[]);

            let messages = checked.notes.iter().chain([&checked.message]);
            let hints = messages
                .flat_map(|message| entries_in(message).into_iter().map(move |entry| (message, entry)));
            // A pass that holds under each plausible reading needs no hint.
            assert!(
                hints.clone().count() > 0 || name.is_empty() || checked.code == 0,
                "{calls}: {checked:?}"
            );

            for (message, entry) in hints {
                let next = check(&records, Form::Lines, entry, &[]);
                assert!(next.code != 2 && !next.notes.contains(message), "{calls} by {entry}: {next:?}");
            }
        }
    }
}

#[test]
fn a_name_cannot_leave_the_quotes_of_an_offered_command() {
    let write = json!({"process": 0, "f": "write", "value": 1});
    let told = said(&run(&json!({"ann's": [&write], "others": [&write]}).to_string(), "", &["check"]));
    assert!(told.contains(r#"'."ann'\''s"[]"#), "{told}");
}

#[test]
fn the_printed_mapping_leaves_open_whether_a_queue_is_a_map() {
    let history = "client,op,key,value,start,end\na,put,job,7,1,2\na,put,job,8,3,4\nb,take,job,8,5,6\nb,take,job,null,7,8\n";
    let printed = run(history, "", &["inspect", "--format=toml"]).out;
    assert_eq!(["", &printed].map(|mapping| run(history, mapping, &["check"]).code), [2, 2], "{printed}");
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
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
    assert_eq!(run(&one, "", &["check"]).code, 1);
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
