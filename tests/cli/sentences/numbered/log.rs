//! Sends and polls of one partition.

use super::{LOG, System, Told, first, headlines, hold, number, random, who};
use serde_json::{Value, json};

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

fn correction(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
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
    let got = |value: &str, by: &dyn Fn(&Value) -> bool| ops.iter().any(|op| record(op).1 == value && by(op));
    let is_earlier = |op: &Value| op["process"] == r["process"] && number(&op["end"]) < number(&r["start"]);
    let claims = [
        ("_ should have been polled", &*v, !got(&v, &|op| op["f"] == "poll")),
        ("others got _ there", named, named != v && got(named, &|op| record(op).0 == offset)),
        ("_ should be in the log once", &v, got(&v, &|op| record(op).0 != offset)),
        ("should not get _", &v, send(&v).is_some_and(|op| op["type"] == "fail")),
        ("nobody sent _", &v, send(&v).is_none()),
        ("should not get _ yet", &v, send(&v).is_some_and(|op| number(&op["start"]) > number(&r["end"]))),
        ("should go on after _", named, got(named, &|op| is_earlier(op) && record(op).0 >= offset)),
        ("should get _ first", named, !got(named, &is_earlier) && got(named, &|op| record(op).0 < offset)),
        ("should be stored after _", named, got(named, &|op| is_earlier(op) && record(op).0 >= offset)),
    ];
    first(told, &claims).filter(|_| told.name == "p holds" && told.lane.iter().all(is_true))
}

/// The offset and the value of a send or a poll.
fn record(op: &Value) -> (i64, String) {
    match op["f"] == "send" {
        true => (number(&op["offset"]), op["value"].as_str().unwrap().to_owned()),
        false => (number(&op["value"]["p"][0][0]), op["value"]["p"][0][1].as_str().unwrap().to_owned()),
    }
}

fn line(op: &Value) -> String {
    let (offset, value) = record(op);
    let (did, to) = if op["f"] == "send" { ("sent", "to") } else { ("polled", "from") };
    format!("{did} {value} (offset {offset}) {to} p{}", if op["type"] == "fail" { " (failed)" } else { "" })
}

fn headline(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let (r, (offset, v)) = (told.wrong, record(told.wrong));
    let (me, it) = (
        format!("{}'s {}", who(r), r["f"].as_str()?),
        format!("record \"{v}\" at offset {offset} of partition p"),
    );
    let any =
        |test: &dyn Fn(&Value, i64, &str) -> bool| ops.iter().any(|op| test(op, record(op).0, &record(op).1));
    let is_polled_later = any(&|op, at, _| op["f"] == "poll" && at > offset);
    headlines! { told;
        "lost-write: {me} of {it} was acknowledged, but nobody polled it, though later records were polled" =>
            r["type"].is_null() && is_polled_later && !any(&|op, _, value| op["f"] == "poll" && value == v),
        "duplicate: {it} is also at another offset" => any(&|_, at, value| value == v && at != offset),
        "G1a: {me} got {it}, which P0's failed send sent" => any(&|op, _, value| value == v && op["type"] == "fail"),
        "unwritten-read: {me} got {it}, which nobody sent" => !any(&|op, _, value| op["f"] == "send" && value == v),
        "G1c-realtime: {me} got {it} before P0's send of it began" =>
            any(&|op, _, value| op["f"] == "send" && value == v && number(&op["start"]) > number(&r["end"])),
    }
    let previous = ops.iter().rfind(|op| {
        op["process"] == r["process"] && op["type"].is_null() && number(&op["end"]) < number(&r["start"])
    });
    ops.iter().find_map(|w| {
        let (at, other) = record(w);
        let is_lost = w["f"] == "send" && w["type"].is_null() && !any(&|op, _, value| op["f"] == "poll" && value == other);
        headlines! { told;
            "lost-write: P0's send of record \"{other}\" at offset {at} of partition p was acknowledged, but nobody polled it, though later records were polled" =>
                is_lost && r["f"] == "poll" && at < offset,
        }
        headlines! { told; "inconsistent-offsets: {me} has {it}, but others got \"{other}\" at that offset" => at == offset && other != v, }
        let (from, before) = record(previous?);
        headlines! { told;
            "nonmonotonic-poll: {me} got {it} after \"{before}\", so it went back in the log" => from >= offset,
            "poll-skip: {me} got {it} right after \"{before}\", so it skipped \"{other}\"" => from < at && at < offset,
            "nonmonotonic-send: {me} of {it} came after its send of \"{before}\", but the log has them in the other order" => from >= offset,
        }
        None
    })
}

#[test]
#[ignore = "slow: explains many violations"]
fn a_log_is_told_truly() {
    hold(&System { format: ("log", LOG), history: log, line, headline, correction }, [8, 8]);
}
