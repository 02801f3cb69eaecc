//! The advice for layouts that no single record shows.

use super::trials::entries_in;
use super::{run, said};
use crate::support::objects;
use serde_json::{Value, json};

/// The error of a check.
fn error(history: &str, mapping: &str) -> String {
    let ran = run(history, mapping, &["check", "--format=jsonl"]);
    objects(&ran.out)[0]["error"]["message"].as_str().unwrap_or_else(|| panic!("{}", ran.out)).into()
}

fn code(history: &str, entries: &str) -> i32 {
    run(history, &format!("[read]\n{entries}"), &["check"]).code
}

fn lines(records: impl IntoIterator<Item = Value>) -> String {
    records.into_iter().map(|record| format!("{record}\n")).collect()
}

/// A draft after a user has accepted what it offers under a condition.
fn accepted(draft: &str, condition: &str) -> String {
    let mut is_offer = false;
    let mut text = String::new();
    for line in draft.lines() {
        let entry =
            line.strip_prefix("#? ").filter(|entry| !entry.starts_with("If ") && !entry.contains('#'));
        text.extend([if is_offer { entry.unwrap_or(line) } else { line }, "\n"]);
        is_offer = is_offer && entry.is_some() || line.starts_with(&format!("#? If {condition}"));
    }
    text
}

/// Two writes, and two reads of which the last returns `last`. `name` adds the fields that name a line, by
/// whether it is of a write, and whether it is a response.
fn on_two_lines(last: i64, name: fn(&mut Value, bool, bool)) -> String {
    let events = [
        ("ann", true, false, Some(1)),
        ("bob", false, false, None),
        ("ann", true, true, Some(1)),
        ("ann", true, false, Some(2)),
        ("bob", false, true, Some(1)),
        ("ann", true, true, Some(2)),
        ("bob", false, false, None),
        ("bob", false, true, Some(last)),
    ];
    lines(events.map(|(client, writes, is_response, value)| {
        let mut record = json!({"client": client, "key": "door"});
        value.into_iter().for_each(|value| record["value"] = json!(value));
        name(&mut record, writes, is_response);
        record
    }))
}

fn function(writes: bool) -> &'static str {
    if writes { "set" } else { "get" }
}

#[test]
fn the_entry_for_calls_on_two_lines_gives_the_right_verdict() {
    let names: [fn(&mut Value, bool, bool); 5] = [
        |record, writes, is_response| {
            record["op"] = json!(format!("{}_{}", function(writes), if is_response { "out" } else { "in" }));
        },
        |record, writes, is_response| {
            record["op"] = json!(if is_response { "over" } else { function(writes) });
        },
        |record, writes, is_response| {
            record["op"] = json!(function(writes));
            record["arrow"] = json!(if is_response { "<-" } else { "->" });
        },
        |record, writes, is_response| {
            record["op"] = json!(function(writes));
            record["meta"] = json!({"is_reply": is_response});
        },
        |record, writes, is_response| {
            record["op"] = json!(function(writes));
            record["phase"] = json!(if is_response { "post" } else { "pre" });
        },
    ];

    for name in names {
        for (last, verdict) in [(2, 0), (1, 1)] {
            let history = on_two_lines(last, name);
            let message = error(&history, "");
            let [entry] = entries_in(&message)[..] else { panic!("{message}") };
            assert_eq!(code(&history, entry), verdict, "{entry}\n{history}");

            let draft = run(&history, "", &["inspect", "--format=toml"]).out;
            let mapping = accepted(&draft, "a call and its response");
            assert_eq!(run(&history, &mapping, &["check"]).code, verdict, "{mapping}\n{history}");
        }
    }
}

#[test]
fn a_client_that_writes_and_reads_in_turn_has_no_calls_on_two_lines() {
    for [write, read] in [["stow", "look"], ["put", "look"]] {
        let history = lines((0..6).flat_map(|value| {
            [
                json!({"client": 1, "op": write, "value": value}),
                json!({"client": 1, "op": read, "result": value}),
            ]
        }));
        let message = error(&history, "");
        assert!(message.contains("functions =") && !message.contains("invoke"), "{message}");
    }
}

#[test]
fn a_client_log_with_vector_clocks_gets_a_draft() {
    let history = on_two_lines(1, |record, writes, is_response| {
        let mut fields = record.as_object().unwrap().clone();
        let host = fields.remove("client").unwrap();
        let what =
            format!("{}{}", if writes { "Write" } else { "Read" }, if is_response { "End" } else { "Go" });
        *record = json!({"host": host, "what": what, "data": fields, "vector": {host.as_str().unwrap(): 1}});
    });
    let draft = run(&history, "", &["inspect", "--format=toml"]).out;
    assert!(draft.contains("f = \"what\"") && draft.contains("key = \"data.key\""), "{draft}");
}

/// A run in which two clients take turns, from this time on.
fn timed_run(from: i64) -> Vec<Value> {
    let call = |at: i64| {
        let start = from + 10 * at;
        let f = function(at % 2 == 0);
        json!({"client": at % 2, "op": f, "value": from + at / 2, "start": start, "end": start + 8})
    };
    (0..6).map(call).collect()
}

#[test]
fn several_runs_are_to_be_split_and_not_merged() {
    let [first, second] = [100, 103].map(|from| lines(timed_run(from)));
    let message = error(&format!("{first}{second}"), "");
    assert!(message.contains("again at line 7") && entries_in(&message).is_empty(), "{message}");
    assert_eq!(code(&format!("{{\"history\":\"a\"}}\n{first}{{\"history\":\"b\"}}\n{second}"), ""), 0);

    // The ids start again too, which is an error of its own.
    let mut numbered = [timed_run(100), timed_run(103)].concat();
    numbered.iter_mut().enumerate().for_each(|(at, call)| call["id"] = json!(at % 6));
    assert!(error(&lines(numbered), "").contains("again at line 7"));

    // One run whose clients do have several calls in flight, in the orders in which recorders list them.
    let mut calls = [timed_run(100), timed_run(103)].concat();
    for order in [&["start"][..], &["end"], &["client", "start"]] {
        calls.sort_by_key(|call| Vec::from_iter(order.iter().map(|field| call[field].as_i64())));
        assert_eq!(entries_in(&error(&lines(calls.clone()), "")), ["overlap = true"], "{order:?}");
    }
}

#[test]
fn a_flag_that_is_true_on_failures_is_not_offered_the_other_way_round() {
    for flag in [r#""zq":FLAG"#, r#""reply":{"zq":FLAG}"#] {
        // Without the last read, the verdict does not depend on the flag, so nothing is offered.
        for length in [3, 4] {
            let calls = [("write", 1, false), ("read", 1, false), ("write", 2, true), ("read", 1, false)];
            let calls = calls.map(|(f, value, has_failed)| {
                format!(r#""f":"{f}","value":{value},{}"#, flag.replace("FLAG", &has_failed.to_string()))
            });
            let history = super::lines(&Vec::from_iter(calls[..length].iter().map(String::as_str)));

            let told = said(&run(&history, "", &["check"]));
            assert_eq!(told.contains("= true }, outcome"), length == 4, "{told}");
            assert!(!told.contains("= false }"), "{told}");
        }
    }
}

#[test]
fn a_model_that_needs_clients_offers_the_field_that_fits() {
    let history =
        "bot,zone,op,value,start,end\nx,n,set,1,0,9\ny,n,get,1,5,12\nx,s,get,1,20,24\ny,s,get,1,22,26\n";
    let told = said(&run(history, "", &["check", "-m", "causal"]));
    assert!(told.contains(r#"process = "bot""#) && !told.contains("zone\" }"), "{told}");

    let mapping = "[read]\nfields = { process = 'bot' }";
    assert_eq!(run(history, mapping, &["check", "-m", "causal"]).code, 0);
}

#[test]
fn profile_and_inspect_offer_the_times_that_check_offers() {
    let history = "logged,client,op,value,took_ms\n1000,a,set,1,2\n1010,b,get,1,2\n1020,a,set,2,2\n";
    let message = error(history, "");
    let entries = entries_in(&message);
    assert_eq!(entries.len(), 2, "{message}");

    for command in ["profile", "inspect"] {
        let told = said(&run(history, "", &[command]));
        assert!(entries.iter().all(|entry| told.contains(entry)), "{told}");
    }
    let draft = run(history, "", &["inspect", "--format=toml"]).out;
    assert!(draft.contains("#? start = \"logged\"\n#? duration = \"took_ms\""), "{draft}");
}

#[test]
fn a_start_is_not_offered_as_an_instant_beside_its_end() {
    // The first read begins before the write that it finds, and the reader does not wait for its results.
    let times =
        [("b", "get", 100, 135), ("a", "set", 110, 115), ("b", "get", 120, 125), ("a", "get", 300, 305)];
    let calls =
        times.map(|(client, op, a, b)| json!({"client": client, "op": op, "value": 1, "za": a, "zb": b}));
    let history = lines(calls);

    let message = error(&history, "");
    let [entry] = entries_in(&message)[..] else { panic!("{message}") };
    assert_eq!(code(&history, entry), 0, "{entry}");
}

#[test]
fn text_with_commas_is_not_taken_for_a_table() {
    for line in ["2031-05-06 07:08:09,010 DEBUG ann set door 1", "ann: set(door, 1); took 3, ok"] {
        for command in [&["check"][..], &["inspect", "--format=toml"]] {
            let told = said(&run(&format!("{line}\n{line}\n"), "", command));
            assert!(told.contains("`pattern`") && !told.contains("column"), "{told}");
        }
    }
}

#[test]
fn an_end_under_the_name_of_a_result_is_offered_as_the_end() {
    let history = "client,op,value,start,output\na,set,1,10,20\nb,get,1,30,40\n";
    assert_eq!(entries_in(&error(history, "")), ["fields = { end = \"output\" }"]);

    let draft = run(history, "", &["inspect", "--format=toml"]).out;
    assert_eq!(run(history, &accepted(&draft, "\"output\""), &["check"]).code, 0, "{draft}");
}

#[test]
fn a_label_under_the_name_of_a_type_may_be_ignored() {
    let history = "client,phase,op,value\na,calm,set,1\nb,storm,get,1\na,storm,set,2\nb,calm,get,2\n";
    assert_eq!(entries_in(&error(history, "")), ["ignore = [\"phase\"]"]);
}

#[test]
fn a_response_may_have_a_zero_for_its_key_and_no_function() {
    let history = "type,client,op,key,value\ninvoke,a,set,7,1\nok,a,set,0,0\ninvoke,a,get,7,\nok,a,get,0,1\n";
    assert_eq!(entries_in(&error(history, "")), ["zeros = true"]);
    assert_eq!(code(history, "zeros = true"), 0);

    let rules = "rules = [{ when = { op = { present = true } }, type = 'invoke' }, \
                 { when = { op = { present = false } }, type = 'ok' }]";
    for (found, verdict) in [(1, 0), (5, 1)] {
        assert_eq!(code(&format!("client,op,value\na,set,1\na,,\nb,get,\nb,,{found}\n"), rules), verdict);
    }
}
