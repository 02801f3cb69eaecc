//! The mapping that `inspect` drafts.

use super::forms::{Form, Random, content, read, text};
use super::trials::{check, in_turn};
use serde_json::{Value, json};
use tribunal_formats::{Mapping, ReadOptions};

fn draft(calls: &Value) -> String {
    super::run(&text(&in_turn(calls, &mut Random(1)), Form::Lines), "", &["inspect", "--format=toml"]).out
}

fn history(calls: &Value, mapping: &str) -> String {
    let options = ReadOptions::new().mapping(Mapping::from_toml(mapping, "draft").unwrap()).strict(true);
    content(&read(&in_turn(calls, &mut Random(1)), Form::Lines, &options).history.expect(mapping))
}

#[test]
fn nested_fields_are_named_by_their_paths() {
    let native = json!([
        {"f": "read", "key": "k", "value": null},
        {"f": "write", "key": "k", "value": 5},
        {"f": "read", "key": "k", "value": 5},
    ]);
    for (request, response, [nothing, done, found]) in [
        ("input", "output", [json!({}), json!({}), json!({"val": 5})]),
        ("input", "result", [json!({"found": false}), json!({"ok": true}), json!({"found": true, "val": 5})]),
        ("params", "response", [json!({"val": null}), json!({}), json!({"val": 5})]),
    ] {
        let calls = json!([
            {"f": "read", request: {"key": "k"}, response: nothing},
            {"f": "write", request: {"key": "k", "val": 5}, response: done},
            {"f": "read", request: {"key": "k"}, response: found},
        ]);
        let draft = draft(&calls);
        assert!(
            draft.contains(&format!("\nresult = \"{response}.val\"")) && !draft.contains("take"),
            "{draft}"
        );
        assert_eq!(history(&calls, &draft), history(&native, ""), "{draft}");
    }
}

#[test]
fn a_stored_document_stays_whole() {
    let document = json!({"key": "a", "value": 5});
    let calls = json!([{"f": "write", "value": document}, {"f": "read", "result": document}]);
    assert_eq!(history(&calls, &draft(&calls)), history(&calls, ""));
}

#[test]
fn each_kind_of_error_gets_a_question_and_stays_an_assumption() {
    let calls = json!([
        {"f": "write", "value": 3, "err": "no route to 10.0.0.1"},
        {"f": "write", "value": 4, "err": "no route to 10.0.0.2"},
        {"f": "write", "value": 5},
        {"f": "read", "err": "cache: miss"},
        {"f": "read", "value": 5},
    ]);
    let draft = draft(&calls);
    let asked = Vec::from_iter(draft.lines().filter_map(|line| line.strip_prefix("#? when = ")));
    assert_eq!(asked, [r#"{ err = "cache: miss" }"#, r#"{ err = { contains = "no route to" } }"#]);

    let checked = check(&in_turn(&calls, &mut Random(1)), Form::Lines, &draft, &[]);
    assert!(checked.notes.iter().any(|note| note.contains("violated if nothing was there")), "{checked:?}");
}

#[test]
fn no_rule_is_proposed_for_a_word_beside_a_result() {
    for [without, with] in
        [[json!(false), json!(true)], [json!(true), json!(false)], [json!("cold"), json!("warm")]]
    {
        let draft = draft(&json!([
            {"f": "read", "zq": without},
            {"f": "read", "zq": without},
            {"f": "write", "value": 5},
            {"f": "read", "value": 5, "zq": with},
        ]));
        assert!(
            draft.contains(&format!("zq = {without}")) && !draft.contains(&format!("zq = {with}")),
            "{draft}"
        );
    }
}
