//! However a run spells its failures, revisions, sets and enums, a correct one is never violated, and a faulty one always.

use super::forms::{Form, Random, Record, text};
use super::trials::{TABLES, check, entries_in, in_turn, unknown_name};
use super::{run, said};
use serde_json::{Value, json};
use tribunal::{Check, Model};
use tribunal_cli::Host;
use tribunal_formats::{Mapping, ReadOptions, inspect};
use tribunal_tiers::cases;

/// The fields of both.
fn with(mut record: Value, more: &Value) -> Value {
    record.as_object_mut().expect("a record").extend(more.as_object().expect("fields").clone());
    record
}

/// Writes and reads of two keys. If `is_faulty`, the last read is stale.
pub(super) fn run_of_registers(random: &mut Random, is_faulty: bool) -> Vec<Value> {
    let call = |f: &str, key: usize, value: usize| json!({"f": f, "key": format!("k{key}"), "value": value});
    let (mut calls, mut held) = (vec![call("put", 0, 100), call("put", 1, 101)], [100, 101]);

    for value in 102..103 + random.below(4) {
        let (read, written) = (random.below(2), random.below(2));
        calls.extend([call("get", read, held[read]), call("put", written, value)]);
        held[written] = value;
    }
    calls.extend([
        call("put", 0, 200),
        call("put", 1, 201),
        call("get", 0, if is_faulty { 100 } else { 200 }),
    ]);
    calls
}

/// Each operation as an invocation and a response that has all its fields.
fn as_events(records: &[Record]) -> Vec<Record> {
    let events = |record: &Record| {
        let (mut call, mut response) = (record.clone(), record.clone());
        call.retain(|name, _| {
            ["process", "f", "key"].contains(&&**name) || name == "value" && record["f"] != "get"
        });
        response.retain(|name, _| name != "start" && name != "end");
        call.insert("type".into(), json!("invoke"));
        response.insert("type".into(), json!("ok"));
        [call, response]
    };
    records.iter().flat_map(events).collect()
}

fn code_of(command: &[&str], text: &str) -> i32 {
    let input = std::io::Cursor::new(text.to_owned());
    Host::default().run([&["tribunal"], command, &["-"]].concat(), input, &mut Vec::new(), &mut Vec::new())
}

/// A faulty run is violated. A correct one passes, or gets two entries: one ends the violation, and one confirms the guess. Returns the code.
#[track_caller]
fn assert_verdict(records: &[Record], form: Form, mapping: &str, is_faulty: bool) -> i32 {
    let checked = check(records, form, mapping, &[]);
    let follow = |entry: &str| check(records, form, &format!("{mapping}\n{entry}"), &[]).code;
    let doubts =
        checked.notes.iter().filter(|note| note.starts_with("warning")).flat_map(|note| entries_in(note));
    let followed: Vec<i32> = checked.entries().into_iter().chain(doubts).map(follow).collect();

    assert!(
        checked.code == i32::from(is_faulty) || !is_faulty && matches!(followed[..], [0 | 4, 1]),
        "{form:?} {mapping}: {checked:?} {followed:?}\n{}",
        text(records, form)
    );

    let options = ReadOptions::new().mapping(Mapping::from_toml(mapping, "given").unwrap());
    let inspected = inspect(text(records, form).as_bytes(), "run", &options).unwrap();
    let printed = inspected[0].mapping.as_ref().unwrap().to_string();
    assert_eq!(check(records, form, &printed, &[]).code, checked.code, "{printed}{}", text(records, form));
    checked.code
}

/// A run with an update that timed out and took effect, a read that failed, or both.
fn run_with_failures(random: &mut Random, is_faulty: bool) -> Vec<Record> {
    let (flag, yes, no) = random.pick(&[
        ("success", json!(true), json!(false)),
        ("succeeded", json!(1), json!(0)),
        ("ok", json!(true), json!(false)),
        ("status", json!("ok"), json!("fail")),
        ("status", json!("OK"), json!("FAILED")),
        ("outcome", json!("ok"), json!("failure")),
    ]);
    let field = random.pick(&["error", "err", "exception", "reason", "error_type", "message"]);
    let error =
        random.pick(&["ReplicaTimeout", "java.io.IOException: broken pipe", "rpc error 14", "timeout"]);
    let (update, after) = random.pick(&[
        (json!({"f": "put", "key": "k1", "value": 300}), json!(300)),
        (json!({"f": "cas", "key": "k1", "value": [201, 300]}), json!(300)),
        (json!({"f": "delete", "key": "k1"}), Value::Null),
    ]);

    let (yes, no, shape) = (json!({flag: yes}), json!({flag: no}), random.below(3));
    let mut calls: Vec<Value> =
        run_of_registers(random, is_faulty).into_iter().map(|call| with(call, &yes)).collect();
    if shape > 0 {
        // The second one takes the fast path.
        let failed = with(with(update, &no), &json!({field: error, "process": 7}));
        calls.extend([with(failed.clone(), &json!({"key": "k2", "process": 8})), failed]);
        calls.push(with(json!({"f": "get", "key": "k1", "value": after}), &yes));
    }
    if shape < 2 {
        calls.push(with(json!({"f": "get", "key": "k0", "value": null}), &no));
    }
    in_turn(&calls.into(), random)
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn the_spelling_of_a_failure_convicts_no_correct_run() {
    let (mut random, mut asked, all) = (Random(11), 0, cases(24, 500));
    for case in 0..all {
        let is_faulty = case % 3 == 0;
        let records = run_with_failures(&mut random, is_faulty);
        let records = if random.below(3) == 0 { as_events(&records) } else { records };

        let mapping = random.pick(&["", "", "functions = { put = \"write\" }"]);
        asked += usize::from(assert_verdict(&records, random.pick(&TABLES), mapping, is_faulty) == 2);
    }
    assert!(asked > all / 3, "{asked}");
}

#[test]
fn every_entry_point_asks_about_a_guess() {
    let mut random = Random(5);
    for case in 0..cases(6, 60) {
        let records = as_events(&run_with_failures(&mut random, case % 3 == 0));
        let (code, text) =
            (assert_verdict(&records, Form::Lines, "", case % 3 == 0), text(&records, Form::Lines));

        for command in [&["monitor"][..], &["shrink"], &["profile", "--require", "linearizable"]] {
            assert_eq!(code_of(command, &text), code, "{command:?}\n{text}");
        }
        let report = Check::new(Model::Linearizable).bytes(&text);
        assert_eq!(i32::from(report.exit_code()), code, "{text}");
    }
}

#[test]
fn a_definite_failure_that_took_effect_is_a_violation() {
    for failure in [
        json!({"outcome": "fail", "error": "ReplicaTimeout"}),
        json!({"status": "rejected", "error": "quota"}),
        json!({"success": false, "error": "conflict"}),
        json!({"ok": false}),
    ] {
        let write = |value| with(json!({"f": "write", "value": value}), &failure);
        let records = in_turn(&json!([write(4), write(5), {"f": "read", "value": 5}]), &mut Random(1));
        TABLES.into_iter().for_each(|form| _ = assert_verdict(&records, form, "", true));
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn the_revision_of_a_store_convicts_no_correct_run() {
    let (mut random, mut asked, all) = (Random(9), 0, cases(24, 300));
    for case in 0..all {
        let (is_faulty, name) = (case % 3 == 0, random.pick(&["revision", "version", "rev", "generation"]));
        let (is_of_store, has_conditions) = (random.below(4) > 0, random.below(3) == 0);

        let mut calls = run_of_registers(&mut random, is_faulty);
        let (mut latest, mut of_key) = (random.below(20), [0, 0]);
        for call in &mut calls {
            let own = &mut of_key[usize::from(call["key"] == "k1")];
            if call["f"] == "put" {
                if has_conditions {
                    call["expected_version"] = json!(own);
                }
                latest += 1;
                *own = latest;
            }
            call[name] = json!(if is_of_store { latest } else { *own });
        }

        let records = in_turn(&calls.into(), &mut random);
        asked += usize::from(assert_verdict(&records, random.pick(&TABLES), "", is_faulty) == 2);
    }
    assert!(asked > all / 6, "{asked}");
}

#[test]
fn a_version_beside_a_cas_does_not_make_its_pair_a_value() {
    for (read, is_faulty) in [(8, false), (7, true)] {
        let calls = json!([{"f": "write", "value": 7}, {"f": "cas", "value": [7, 8], "if_version": 40}, {"f": "read", "value": read}]);
        assert_verdict(&in_turn(&calls, &mut Random(1)), Form::Lines, "", is_faulty);
    }
}

#[test]
fn a_set_has_the_same_verdicts_in_any_words() {
    let (mut random, mut violated) = (Random(3), 0);
    for _ in 0..cases(10, 100) {
        let (mut held, mut calls) = (std::collections::BTreeSet::new(), Vec::new());
        for _ in 0..3 {
            let element = 10 + random.below(3);
            let (f, changed) = if calls.is_empty() || random.below(3) > 0 {
                (0, held.insert(element))
            } else {
                (1, held.remove(&element))
            };
            calls.push((f, json!({"value": element, "result": changed != (random.below(12) == 0)})));
            calls.push((
                2,
                json!({"result": held.iter().rev().filter(|_| random.below(10) > 0).collect::<Vec<_>>()}),
            ));
        }

        let code = |words: [&str; 3], args: &[&str]| {
            let calls = calls.iter().map(|(f, fields)| with(json!({"f": words[*f], "key": "s"}), fields));
            check(&in_turn(&calls.collect(), &mut Random(1)), Form::Lines, "", args).code
        };
        let words = random.pick(&[["SADD", "SREM", "SMEMBERS"], ["add", "remove", "members"]]);
        let model = random.pick(&["sequential", "causal", "eventual"]);
        let standard = code(["add", "remove", "read"], &["--spec", "set", "-m", model]);

        assert_eq!(code(words, &["-m", model]), standard, "{model} {calls:?}");
        assert_eq!(code(words, &["--spec", "set"]), code(words, &["--spec", "ordered-set"]), "{calls:?}");
        violated += usize::from(standard == 1);
    }
    assert!(violated > 0);
}

#[test]
fn siblings_are_no_violation_of_a_register() {
    let calls = json!([
        {"process": 0, "f": "write", "value": 5, "start": 0, "end": 3}, {"process": 1, "f": "write", "value": 6, "start": 1, "end": 4},
        {"process": 0, "f": "read", "value": [5, 6], "start": 7, "end": 8},
    ]);
    let records = super::trials::records(&calls);

    for model in ["causal", "eventual"] {
        let checked = check(&records, Form::Lines, "", &["-m", model]);
        assert!(checked.code == 2 && checked.message.contains("--spec mv-register"), "{checked:?}");
    }
    assert_eq!(check(&records, Form::Lines, "", &["--spec", "register"]).code, 1);
}

#[test]
fn enums_are_read_as_serde_writes_them() {
    let mut random = Random(12);
    for case in 0..cases(24, 200) {
        let (is_faulty, shape, wrapper) = (case % 2 == 0, random.below(3), random.below(3));
        let of_call = |call: Value| {
            let (key, value, writes) = (&call["key"], &call["value"], call["f"] == "put");
            let op = match (shape, writes) {
                (0, true) => json!({"op": {"Put": {"key": key, "value": value}}}),
                (0, false) => json!({"op": {"Get": {"key": key}}}),
                (1, true) => json!({"op": {"Set": [key, value]}}),
                (1, false) => json!({"op": {"Get": key}}),
                (_, true) => json!({"op": {"Write": value}, "key": key}),
                (_, false) => json!({"op": "Read", "key": key}),
            };
            let found = [json!({"Ok": value}), json!({"Ok": {"Value": value}}), json!({"ReadOk": value})];
            with(op, &json!({"result": if writes { json!({"Ok": null}) } else { found[wrapper].clone() }}))
        };

        let mut calls: Vec<Value> =
            run_of_registers(&mut random, is_faulty).into_iter().map(of_call).collect();
        calls.push(with(calls[2].clone(), &json!({"result": {"Err": "NotLeader"}})));
        let checked = check(&in_turn(&calls.clone().into(), &mut random), Form::Lines, "", &["--strict"]);
        assert_eq!(checked.code, i32::from(is_faulty), "{checked:?} {calls:?}");
    }
}

#[test]
fn a_field_that_could_be_a_part_of_the_key_is_named() {
    let mut random = Random(14);
    for _ in 0..cases(12, 100) {
        let (name, is_of_client) = (unknown_name(&mut random), random.below(2) == 0);
        let tenants = random.pick(&[json!(["east", "west"]), json!([7, 9])]);

        // The store mixes up its tenants, so it is one correct store.
        let mut calls = run_of_registers(&mut random, false);
        for (at, call) in calls.iter_mut().enumerate() {
            let tenant = if at < 4 { at / 2 } else { random.below(2) };
            call[&name] = tenants[tenant].clone();
            call["process"] = json!(if is_of_client { tenant } else { random.below(3) });
        }

        let checked = check(&in_turn(&calls.clone().into(), &mut random), random.pick(&TABLES), "", &[]);
        let leaks = calls.iter().any(|one| {
            calls.iter().any(|other| one["value"] == other["value"] && one[&name] != other[&name])
        });
        assert!(!leaks || format!("{checked:?}").contains(&name), "{checked:?} {calls:?}");
    }
}

#[test]
fn a_set_may_return_its_numbers_as_strings() {
    for (members, is_faulty) in [(json!(["4"]), false), (json!(["5"]), true)] {
        let calls = json!([{"f": "SADD", "value": 4, "result": 1}, {"f": "SMEMBERS", "result": members}]);
        assert_verdict(&in_turn(&calls, &mut Random(1)), Form::Lines, "", is_faulty);
    }
}

#[test]
fn a_commit_with_an_unknown_error_may_have_happened() {
    for (end, is_faulty) in [("commit", false), ("rollback", true)] {
        let calls = json!([
            {"process": 0, "f": "begin"}, {"process": 0, "f": "write", "key": "x", "value": 4},
            {"process": 0, "f": end, "status": "failed", "error": "server has gone away"},
            {"process": 1, "f": "begin"}, {"process": 1, "f": "read", "key": "x", "value": 4}, {"process": 1, "f": "commit"},
        ]);
        assert_verdict(&in_turn(&calls, &mut Random(1)), Form::Lines, "", is_faulty);
    }
}

#[test]
fn the_hint_of_a_warning_ends_that_warning() {
    for text in [
        "client,op,key,value,start,end\na,write,x,1,1,2\na,read,x,1,3,4\na,put-if-absent,y,2,5,6\na,read,y,null,7,8\n",
        "client,txn,op,key,value,acked\na,1,write,x,1,false\na,1,commit,,,\na,2,read,x,1,\na,2,commit,,,\n",
    ] {
        let check = |entry: &str| run(text, &format!("[read]\n{entry}"), &["check", "-m", "sequential"]);
        let warning = said(&check(""));
        let (_, offers) = warning.split_once("--mapping FILE, if ").expect(&warning);
        let offers = offers.split(" note: ").next().unwrap();

        for offer in offers.split("; if ") {
            let followed = check(offer.split_once(": ").expect(offer).1);
            assert!(followed.code < 2 && !said(&followed).contains("add to [read]"), "{}", said(&followed));
        }
    }
}
