//! Logs, streams and stores with revisions: a right history gets one wrong answer. The lane and the correction are held to the recorded lines.

use super::claims::fits;
use super::run;
use super::support::{folder, run_in};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Numbers below a bound, the same for each seed.
fn random(mut state: u64) -> impl FnMut(usize) -> usize {
    move |below| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % below
    }
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap_or(-1)
}

/// What a violation is told by.
struct Told<'a> {
    wrong: &'a Value,
    name: &'a str,
    lane: Vec<(i64, &'a str)>,
    instead: &'a str,
}

/// Checks many histories, and demands so many kinds of corrections. `kind` names the kind, if the correction and the lane are true.
fn hold(
    (format, header): (&str, &str),
    history: fn(u64) -> Vec<Value>,
    kind: fn(&[Value], &Told<'_>) -> Option<&'static str>,
    kinds: usize,
) {
    let mut seen = BTreeSet::new();
    for seed in 0..300 {
        let ops = history(seed);
        let text = ops.iter().fold(header.to_owned(), |text, op| format!("{text}{op}\n"));
        let result =
            run(&format!("check --threads 1 --format jsonl --input-format {format} -"), text.clone())
                .remove(0);
        assert_ne!(result["verdict"], "error", "{result}");
        let told = &result["explanation"];
        if result["verdict"] == "violated" {
            let true_kind = || {
                let held = told["state"]["held"].as_array()?.iter();
                let lane = held
                    .map(|held| (number(&held[0]), held[1].as_str().unwrap()))
                    .filter(|held| !held.1.is_empty());
                let wrong = &ops[told["wrong"][0].as_u64()? as usize];
                kind(
                    &ops,
                    &Told {
                        wrong,
                        name: told["state"]["name"].as_str()?,
                        lane: lane.collect(),
                        instead: told["instead"].as_str()?,
                    },
                )
            };
            seen.insert(
                true_kind().unwrap_or_else(|| panic!("false, or of an unknown kind: {told}\n{text}")),
            );
        }
    }
    assert!(seen.len() >= kinds, "{seen:?}");
}

/// The first form that the correction has and whose condition holds.
fn first(told: &Told<'_>, claims: &[(&'static str, &str, bool)]) -> Option<&'static str> {
    claims
        .iter()
        .find(|(form, word, holds)| *holds && fits(&form.replace('_', word), told.instead))
        .map(|claim| claim.0)
}

const LOG: &str = "{\"tribunal\":1,\"spec\":\"log\"}\n";

fn log(seed: u64) -> Vec<Value> {
    let (mut random, mut ops, mut next) = (random(seed), Vec::new(), [0; 2]);
    let mut sent = 0;
    for step in 0..16 {
        let reader = random(2);
        let mut op = if next[reader] < sent && (step > 9 || random(2) == 0) {
            next[reader] += 1;
            let at = next[reader] - 1;
            json!({"process": 1 + reader, "f": "poll", "value": {"p": [[at, format!("m{at}")]]}})
        } else {
            sent += 1;
            json!({"process": 0, "f": "send", "key": "p", "value": format!("m{}", sent - 1), "offset": sent - 1})
        };
        (op["start"], op["end"]) = (json!(10 * step), json!(10 * step + 5));
        ops.push(op);
    }
    let (op, other) = (&mut ops[random(16)], random(sent + 1));
    match (op["f"] == "send", random(3)) {
        (true, 0) => op["type"] = json!("fail"),
        (true, _) => op["offset"] = json!(other + 20 * random(2)),
        (_, 0) => op["value"]["p"][0][1] = json!(format!("m{other}")),
        _ => op["value"]["p"][0] = json!([other, format!("m{other}")]),
    }
    ops
}

#[test]
fn a_log_is_told_truly() {
    let kind = |ops: &[Value], told: &Told<'_>| {
        let record = |op: &Value| match op["f"] == "send" {
            true => (number(&op["offset"]), op["value"].as_str().unwrap().to_owned()),
            false => (number(&op["value"]["p"][0][0]), op["value"]["p"][0][1].as_str().unwrap().to_owned()),
        };
        let send = |value: &str| ops.iter().find(|op| op["f"] == "send" && op["value"] == value);
        let was_acknowledged = |value: &str, time: i64| {
            send(value).is_some_and(|op| op["type"].is_null() && number(&op["end"]) <= time)
        };
        let is_true = |&(time, held): &(i64, &str)| {
            let values = || held.split(' ').filter(|value| value.starts_with('m'));
            values().all(|value| was_acknowledged(value, time))
                && values().is_sorted_by_key(|value| record(send(value).unwrap()).0)
        };
        let (r, (offset, v)) = (told.wrong, record(told.wrong));
        let named = told.instead.split(' ').find(|word| word.starts_with('m'))?;
        let got =
            |value: &str, by: &dyn Fn(&Value) -> bool| ops.iter().any(|op| record(op).1 == value && by(op));
        let is_earlier =
            |op: &Value| op["process"] == r["process"] && number(&op["end"]) < number(&r["start"]);
        let claims = [
            ("_ should have been polled", &*v, !got(&v, &|op| op["f"] == "poll")),
            ("others got _ there", named, named != v && got(named, &|op| record(op).0 == offset)),
            ("_ should be in the log once", &v, got(&v, &|op| record(op).0 != offset)),
            ("should not get _", &v, send(&v).is_some_and(|op| op["type"] == "fail")),
            ("nobody sent _", &v, send(&v).is_none()),
            ("should not get _ yet", &v, send(&v).is_some_and(|op| number(&op["start"]) > number(&r["end"]))),
            ("should go on after _", named, got(named, &|op| is_earlier(op) && record(op).0 >= offset)),
            (
                "should get _ first",
                named,
                !got(named, &is_earlier) && got(named, &|op| record(op).0 < offset),
            ),
            ("should be stored after _", named, got(named, &|op| is_earlier(op) && record(op).0 >= offset)),
        ];
        first(told, &claims).filter(|_| told.name == "p holds" && told.lane.iter().all(is_true))
    };
    hold(("log", LOG), log, kind, 8);
}

fn stream(seed: u64) -> Vec<Value> {
    let (mut random, mut ops, mut records) = (random(seed), Vec::new(), Vec::new());
    for step in 0..8 {
        let mut op = match random(3) {
            _ if step == 0 => json!({"f": "append", "value": ["a"], "set_fence": "one"}),
            0 => json!({"f": "append", "value": [step, -step], "match": records.len(), "fence": "one"}),
            1 => json!({"f": "read", "value": records}),
            _ => json!({"f": "tail"}),
        };
        records.extend(op["value"].as_array().filter(|_| op["f"] == "append").into_iter().flatten().cloned());
        for (name, value) in [
            ("process", random(3)),
            ("tail", records.len()),
            ("start", 10 * step as usize),
            ("end", 10 * step as usize + 5),
        ] {
            op[name] = json!(value);
        }
        op["key"] = json!("s");
        ops.push(op);
    }
    let op = &mut ops[1 + random(7)];
    match (op["f"].as_str().unwrap(), random(4)) {
        ("append", 0) => op["fence"] = json!("two"),
        ("append", 1) => op["match"] = json!(99),
        ("read", 0 | 1) => op["value"][0] = json!("z"),
        _ => op["tail"] = json!(random(records.len() + 2)),
    }
    ops
}

#[test]
fn a_stream_is_told_truly() {
    let kind = |ops: &[Value], told: &Told<'_>| {
        let (r, tail) = (told.wrong, |op: &Value| number(&op["tail"]));
        let length = |op: &Value| op["value"].as_array().map_or(0, Vec::len) as i64;
        let is_true = |&(time, held): &(i64, &str)| match told.name {
            "token of s" => held == "one" && time >= 5,
            _ => {
                ops.iter()
                    .filter(|op| *op != r && number(&op["end"]) <= time)
                    .map(tail)
                    .max()
                    .unwrap_or(0)
                    .to_string()
                    == held
            }
        };
        let word = told.instead.split(' ').find(|word| word.parse::<i64>().is_ok()).unwrap_or("0");
        let n: i64 = word.parse().unwrap();
        let was_there = ops.iter().any(|op| tail(op) == n && number(&op["end"]) < number(&r["start"]));
        let owners = ops
            .iter()
            .filter(|op| op["f"] == "append" && (tail(op) - length(op)..tail(op)).contains(&n))
            .count();
        let claims = [
            ("the tail should be _ or more", word, tail(r) < n && (was_there || n == length(r))),
            ("the tail should be above _", word, was_there && tail(r) - length(r) < n),
            ("the tail should be _", word, n == length(r) && n != tail(r)),
            ("should fail", "", r["fence"] == "two" || number(&r["match"]) != tail(r) - length(r)),
            ("place _ was given twice", word, owners > 1),
            ("should be seen whole", "", ops.iter().any(|op| tail(op) == tail(r) - 1)),
            ("should get the record that was appended at _", word, owners > 0 && r["f"] == "read"),
            ("nobody appended record _", word, owners == 0 && tail(r) > n),
        ];
        first(told, &claims).filter(|_| !told.lane.is_empty() && told.lane.iter().all(is_true))
    };
    hold(("log", LOG), stream, kind, 6);
}

fn store(seed: u64) -> Vec<Value> {
    let (mut random, mut ops, mut entries) = (random(seed), Vec::new(), Vec::new());
    for step in 0..8 {
        let (input, mut output) = if step == 0 || random(2) == 0 {
            let value = json!({"Value": format!("v{}", entries.len() + 2)});
            entries.push(json!({"Key": "k", "Value": value, "ModRevision": entries.len() + 2, "Version": entries.len() + 1}));
            let put = json!({"Type": "put-operation", "Put": {"Key": "k", "Value": value}});
            (json!({"Type": "txn", "Txn": {"OperationsOnSuccess": [put]}}), json!({"Txn": {"Results": [{}]}}))
        } else {
            (
                json!({"Type": "range", "Range": {"Start": "k"}}),
                json!({"Range": {"KVs": [entries.last()], "Count": 1}}),
            )
        };
        output["Revision"] = json!(entries.len() + 1);
        ops.push(json!({"ClientId": random(3), "Input": input, "Output": output, "Call": 10 * step + 1, "Return": 10 * step + 5}));
    }
    let (output, old) = (&mut ops[1 + random(7)]["Output"], entries[random(entries.len())].clone());
    match (output["Range"].is_object(), random(5)) {
        (true, 0) => output["Range"] = json!({"Count": 0}),
        (true, 1) => output["Range"]["KVs"][0]["Version"] = json!(99),
        (true, 2 | 3) => output["Range"]["KVs"][0] = old,
        _ => output["Revision"] = json!(2 + random(entries.len() + 2)),
    }
    ops
}

#[test]
fn a_store_is_told_truly() {
    let kind = |ops: &[Value], told: &Told<'_>| {
        let (r, revision) = (told.wrong, |op: &Value| number(&op["Output"]["Revision"]));
        let put = |op: &Value| {
            op["Input"]["Txn"]["OperationsOnSuccess"][0]["Put"]["Value"]["Value"].as_str().map(String::from)
        };
        let puts = || ops.iter().filter(|op| put(op).is_some());
        let is_true = |&(time, held): &(i64, &str)| match told.name {
            "k holds" => puts().any(|op| put(op).unwrap() == held && number(&op["Call"]) <= time),
            _ => {
                ops.iter()
                    .filter(|op| *op != r && number(&op["Return"]) <= time)
                    .map(revision)
                    .max()
                    .unwrap_or(1)
                    .to_string()
                    == held
            }
        };
        let word = told.instead.split(' ').find(|word| word.parse::<i64>().is_ok()).unwrap_or("0");
        let n: i64 = word.parse().unwrap();
        let (last, got) = (puts().find(|op| revision(op) == revision(r)), &r["Output"]["Range"]["KVs"][0]);
        let held = last.and_then(put).unwrap_or_default();
        let claims = [
            ("k should be _", &*held, got["Value"]["Value"] != held),
            ("k should have version _", word, n == revision(r) - 1 && n != number(&got["Version"])),
            ("should have k", "", last.is_some() && got.is_null()),
            ("should count 1", "", last.is_some() && got.is_null()),
            (
                "should have a revision of its own",
                "",
                puts().filter(|op| revision(op) == revision(r)).count() > 1,
            ),
            ("the revision should be _ or less", word, n == puts().count() as i64 + 1 && revision(r) > n),
            ("nobody made revision _", word, puts().all(|op| revision(op) != n)),
            (
                "should come after revision _",
                word,
                revision(r) <= n
                    && ops.iter().any(|op| revision(op) == n && number(&op["Return"]) < number(&r["Call"])),
            ),
        ];
        first(told, &claims).filter(|_| !told.lane.is_empty() && told.lane.iter().all(is_true))
    };
    hold(("etcd-report", ""), store, kind, 5);
}

#[test]
fn the_exported_picture_has_the_lane_too() {
    let append = |at: u8, tail: u8| json!({"process": at, "f": "append", "key": "s", "value": [at], "tail": tail, "start": 2 * at, "end": 2 * at + 1});
    let folder = folder(&[("h", &format!("{LOG}{}\n{}\n", append(0, 1), append(1, 1)))]);
    run_in(folder.path(), &["shrink", "h", "--export", "svg=h.svg"]);
    let svg = std::fs::read_to_string(folder.path().join("h.svg")).unwrap();
    assert!(svg.contains("tail of s") && svg.contains("class=\"instead\""), "{svg}");
}
