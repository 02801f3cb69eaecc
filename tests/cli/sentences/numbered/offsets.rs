//! A consumer group that commits an offset with each record, and a client that asks for that offset.

use super::{LOG, System, Told, first, headlines, hold, number, random, who};
use serde_json::{Value, json};

const RECORDS: usize = 4;

fn history(seed: u64) -> Vec<Value> {
    let mut random = random(seed);
    let send = |at| json!({"process": 0, "f": "send", "key": "p", "value": format!("m{at}"), "offset": at});
    // Each transaction has its own client, so that only the group can be wrong.
    let consume = |client: usize, at: usize| {
        let steps = json!([["poll", {"p": [[at, format!("m{at}")]]}], ["commit", {"p": at + 1}]]);
        json!({"process": client, "f": "txn", "group": "g", "value": steps})
    };
    let ask = |offset: usize| json!({"process": 20, "f": "committed", "group": "g", "value": {"p": offset}});
    let mut ops: Vec<Value> =
        (0..RECORDS).map(send).chain((0..RECORDS).map(|at| consume(1 + at, at))).collect();
    let at = 1 + random(RECORDS - 2);
    match random(4) {
        0 => ops.push(consume(10, at)),
        1 => {
            ops[RECORDS + at] =
                json!({"process": 10, "f": "txn", "group": "other", "value": ops[RECORDS + at]["value"]});
        }
        2 => ops.push(ask(at)),
        _ => {
            ops[2 * RECORDS - 1]["type"] = json!("fail");
            ops.push(ask(RECORDS));
        }
    }
    for (step, op) in ops.iter_mut().enumerate() {
        (op["start"], op["end"]) = (json!(10 * step), json!(10 * step + 5));
    }
    ops
}

/// The offset that a transaction of the group polled, or -1.
fn polled(op: &Value) -> i64 {
    if op["group"] == "g" { number(&op["value"][0][1]["p"][0][0]) } else { -1 }
}

fn line(op: &Value) -> String {
    let (at, failed) = (&op["value"][0][1]["p"][0][0], if op["type"] == "fail" { " (failed)" } else { "" });
    match op["f"].as_str().unwrap() {
        "send" => format!("sent m{0} (offset {0}) to p", op["offset"]),
        "txn" => format!(
            "polled m{at} (offset {at}) from p, and committed offset {} in p{failed}",
            op["value"][1][1]["p"]
        ),
        _ => format!("was told the committed offset {} in p", op["value"]["p"]),
    }
}

fn headline(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let (r, me, found) = (told.wrong, who(told.wrong), number(&told.wrong["value"]["p"]));
    ops.iter().flat_map(|w| (0..RECORDS as i64).map(move |at| (w, at))).find_map(|(w, at)| {
        let (other, it) = (who(w), format!("record \"m{at}\" at offset {at} of partition p"));
        let is_before = w["type"].is_null() && number(&w["end"]) < number(&r["start"]);
        headlines! { told;
            "duplicate-consumption: {other}'s transaction and {me}'s transaction both consumed {it}, and both committed" =>
                is_before && polled(w) == at && polled(r) == at,
            "commit-skip: {me}'s transaction committed an offset past {it}, which its group never consumed" =>
                polled(r) > at && ops.iter().all(|op| polled(op) != at),
            "lost-commit: {me}'s request found group g at offset {found} in partition p, but {other}'s transaction had committed another one before" =>
                is_before && polled(w) >= found,
            "G1a-offset: {me}'s request found group g at offset {found} in partition p, but {other}'s failed transaction was the only one to commit it" =>
                w["type"] == "fail" && ops.iter().filter(|op| polled(op) + 1 == found).eq([w]),
        }
        None
    })
}

fn correction(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let (r, digits) = (told.wrong, told.instead.matches(char::is_numeric).collect::<String>());
    let (n, found) = (digits.parse().unwrap_or(-2), number(&r["value"]["p"]));
    let done_by = |at: i64, time: i64| {
        ops.iter().any(|op| polled(op) == at && op["type"].is_null() && number(&op["end"]) <= time)
    };
    let is_true = |&(time, held): &(i64, &str)| match (told.name, held.parse::<i64>()) {
        ("offset in p", Ok(offset)) => done_by(offset - 1, time),
        ("offset in p", _) => held == "unchanged" && !done_by(found - 1, i64::MAX),
        _ => held.split(' ').all(|value| {
            ["…", "nothing"].contains(&value)
                || ops.iter().any(|op| op["value"] == value && number(&op["end"]) <= time)
        }),
    };
    let claims = [
        ("consumed m_ again", &*digits, polled(r) == n && done_by(n, number(&r["start"]))),
        ("should consume m_ first", &digits, polled(r) > n && !done_by(n, i64::MAX)),
        ("should be _ or newer", &digits, found < n && done_by(n - 1, number(&r["start"]))),
        (
            "should not see a commit that failed",
            "",
            ops.iter().any(|op| polled(op) + 1 == found && op["type"] == "fail"),
        ),
    ];
    first(told, &claims).filter(|_| !told.lane.is_empty() && told.lane.iter().all(is_true))
}

#[test]
fn committed_offsets_are_told_truly() {
    hold(&System { format: ("log", LOG), history, line, headline, correction }, [4, 4]);
}
