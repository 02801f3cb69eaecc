//! Rows of statements are the same history as their transactions.

use super::forms::{Form, Random, Record, content, read, text};
use super::trials::{TABLES, assert_right_or_asks, check, in_turn};
use serde_json::{Value, json};
use tribunal_formats::{Mapping, ReadOptions, inspect};
use tribunal_tiers::cases;

/// How a log shows its transactions.
#[derive(Clone, Copy, Debug)]
struct Style {
    id: Option<&'static str>,
    has_begins: bool,
    has_ends: bool,
    function: &'static str,
}

/// Random transactions of three clients that interleave, and the same as statements.
fn both(style: Style, random: &mut Random) -> (Vec<Record>, Vec<Record>) {
    let (mut transactions, mut rows) = (Vec::<Value>::new(), Vec::new());
    let mut open: [Option<usize>; 3] = [None; 3];
    for time in (0..40).map(|step| 2 * step) {
        let process = random.below(open.len());
        let is_new = open[process].is_none();
        let at = *open[process].get_or_insert(transactions.len());
        if is_new {
            let outcome = if style.has_ends { "info" } else { "ok" };
            transactions.push(
                json!({"process": process, "f": "txn", "value": [], "start": time, "outcome": outcome}),
            );
        }

        let transaction = &mut transactions[at];
        let mut row = json!({"process": process, "start": time, "end": time + 1});
        let ends = transaction["value"] != json!([]) && random.below(3) == 0;
        let name = if is_new && style.has_begins {
            "BEGIN"
        } else if ends && style.has_ends {
            let (name, outcome) = [("COMMIT", "ok"), ("COMMIT", "ok"), ("ROLLBACK", "fail")][random.below(3)];
            transaction["outcome"] = json!(outcome);
            name
        } else {
            let (name, step) = [("SELECT", "r"), ("UPDATE", "w"), ("INSERT", "w")][random.below(3)];
            (row["key"], row["value"]) = (json!(["x", "y"][random.below(2)]), json!(time));
            transaction["value"].as_array_mut().expect("steps").push(json!([step, row["key"], row["value"]]));
            name
        };
        transaction["end"] = json!(time + 1);
        row[style.function] = json!(name);
        style.id.into_iter().for_each(|id| row[id] = json!(100 + at));
        rows.push(row);
        open[process].take_if(|_| ends);
    }

    transactions.retain(|transaction| transaction["value"] != json!([]));
    (super::trials::records(&transactions.into()), super::trials::records(&rows.into()))
}

#[test]
fn statements_are_read_as_their_transactions() {
    let mut random = Random(21);
    let styles = [
        (Some("txn"), false, false),
        (Some("txn"), false, true),
        (Some("txn"), true, true),
        (Some("xid"), true, true),
        (Some("xid"), false, true),
        (None, true, true),
        (None, false, true),
    ];
    for (id, has_begins, has_ends) in styles.into_iter().cycle().take(styles.len() * cases(1, 4)) {
        let style = Style { id, has_begins, has_ends, function: ["op", "stmt"][random.below(2)] };
        let (transactions, rows) = both(style, &mut random);
        let expected =
            read(&transactions, Form::Lines, &ReadOptions::new()).history.map(|history| content(&history));

        let printed = inspect(text(&rows, Form::Csv).as_bytes(), "run", &ReadOptions::new())
            .expect("a table")
            .remove(0)
            .mapping;
        let printed =
            Mapping::from_toml(&printed.expect("a mapping").to_string(), "printed").expect("a mapping");
        for (form, mapping) in
            TABLES.map(|form| (form, Mapping::default())).into_iter().chain([(Form::Lines, printed)])
        {
            // Maps of EDN without a function are not detected.
            if form != Form::Edn || style.function == "op" {
                let found = read(&rows, form, &ReadOptions::new().mapping(mapping).strict(true)).history;
                assert_eq!(
                    found.map(|history| content(&history)),
                    expected,
                    "{style:?} in {form:?}\n{}",
                    text(&rows, form)
                );
            }
        }
    }
}

#[test]
fn an_id_under_an_unknown_name_is_asked_about() {
    let skew = json!([
        {"process": 1, "unit": "a", "f": "read", "key": "x", "value": null}, {"process": 2, "unit": "b", "f": "read", "key": "y", "value": null},
        {"process": 1, "unit": "a", "f": "write", "key": "y", "value": 1}, {"process": 2, "unit": "b", "f": "write", "key": "x", "value": 1},
    ]);
    let skew = in_turn(&skew, &mut Random(1));
    for form in TABLES {
        assert!(assert_right_or_asks(1, &skew, form, &["-m", "serializable"]));
        assert_eq!(check(&skew, form, "", &["-m", "snapshot-isolation"]).code, 0);
    }
}

#[test]
fn a_field_of_statements_is_asked_about() {
    let histories = [
        (
            0,
            json!([
                {"f": "UPDATE", "zqa": "a", "value": 1}, {"f": "UPDATE", "zqa": "b", "value": 2}, {"f": "SELECT", "zqa": "a", "value": 1},
            ]),
        ),
        (0, json!([{"f": "SELECT", "value": 0}, {"f": "inc", "zqa": 5}, {"f": "SELECT", "value": 5}])),
        (1, json!([{"f": "SELECT", "value": 0}, {"f": "UPDATE", "value": 1}, {"f": "SELECT", "zqa": 7}])),
    ];
    for (code, statements) in histories {
        let mut records = in_turn(&statements, &mut Random(1));
        for (record, id) in records.iter_mut().zip([1, 1, 2]) {
            record.extend(
                [("txn", json!(id)), ("process", json!(id)), ("key", json!("k"))]
                    .map(|(name, value)| (name.into(), value)),
            );
        }
        for form in TABLES {
            let asks = assert_right_or_asks(code, &records, form, &["-m", "serializable", "--initial", "0"]);
            // In a data frame, a missing result is null, which is wrong too.
            assert!(asks || form == Form::Frame && code == 1, "{statements} in {form:?}");
        }
    }
}

#[test]
fn statements_without_times_are_no_write_ahead_log() {
    for (read, write) in [("read", "write"), ("SELECT", "UPDATE")] {
        let rows = super::trials::records(&json!([
            {"tx": 0, "op": write, "key": "x", "value": 0}, {"tx": 0, "op": "commit"},
            {"tx": 1, "op": read, "key": "x", "value": 0}, {"tx": 2, "op": read, "key": "x", "value": 0},
            {"tx": 1, "op": write, "key": "x", "value": 1}, {"tx": 2, "op": write, "key": "x", "value": 2},
            {"tx": 1, "op": "commit"}, {"tx": 2, "op": "commit"},
        ]));
        for form in [Form::Lines, Form::Csv] {
            assert_eq!(check(&rows, form, "", &["-m", "serializable"]).code, 1, "{read} in {form:?}");
        }
    }
}

#[test]
fn a_commit_without_a_beginning_ends_the_statements_before_it() {
    let skew = json!([
        {"process": 2, "f": "BEGIN"}, {"process": 1, "f": "SELECT", "key": "x", "value": null},
        {"process": 2, "f": "SELECT", "key": "y", "value": null}, {"process": 1, "f": "UPDATE", "key": "y", "value": 1},
        {"process": 2, "f": "UPDATE", "key": "x", "value": 1}, {"process": 1, "f": "COMMIT"}, {"process": 2, "f": "COMMIT"},
    ]);
    let checked = check(&in_turn(&skew, &mut Random(1)), Form::Csv, "", &["-m", "serializable"]);
    assert!(
        checked.code == 1 && checked.notes.iter().any(|note| note.contains("no beginning")),
        "{checked:?}"
    );
}

#[test]
fn a_message_has_the_outcome_of_its_transaction() {
    for (end, code) in [("commit", 0), ("abort", 1)] {
        let sent = json!([{"process": 0, "f": "send", "value": 7, "txn": 1}, {"process": 0, "f": end, "txn": 1}, {"process": 1, "f": "receive", "value": 7}]);
        let records = in_turn(&sent, &mut Random(1));
        TABLES.into_iter().for_each(|form| assert_eq!(check(&records, form, "", &[]).code, code, "{form:?}"));
    }
}
