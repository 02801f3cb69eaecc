//! Appends and reads of one stream.

use super::{LOG, System, Told, first, headlines, hold, number, random, who};
use serde_json::{Value, json};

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

fn correction(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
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
    let (word, n) = told.number();
    let was_there = ops.iter().any(|op| tail(op) == n && number(&op["end"]) < number(&r["start"]));
    let owners =
        ops.iter().filter(|op| op["f"] == "append" && (tail(op) - length(op)..tail(op)).contains(&n)).count();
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
}

fn records(op: &Value) -> String {
    match op["value"].as_array().map_or(0, Vec::len) {
        1 => "1 record".into(),
        count => format!("{count} records"),
    }
}

fn line(op: &Value) -> String {
    let mut did = match op["f"].as_str().unwrap() {
        "append" => format!("appended {}", records(op)),
        "read" => format!("read {} from place 0", records(op)),
        _ => "asked for the tail".into(),
    };
    for (member, words) in
        [("match", "if the tail is"), ("fence", "with token"), ("set_fence", "and set the token to")]
    {
        did.extend(op.get(member).map(|value| format!(" {words} {}", value.to_string().trim_matches('"'))));
    }
    format!("{did}; the answer was tail {}", op["tail"])
}

fn headline(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let name = |op: &Value| match op["f"].as_str().unwrap() {
        "append" => format!("{}'s append of {}", who(op), records(op)),
        "read" => format!("{}'s read", who(op)),
        _ => format!("{}'s check of the tail", who(op)),
    };
    let length = |op: &Value| op["value"].as_array().map_or(0, Vec::len) as i64;
    let places = |op: &Value| {
        if op["f"] == "append" { number(&op["tail"]) - length(op)..number(&op["tail"]) } else { 0..0 }
    };
    let (r, me, got) = (told.wrong, name(told.wrong), records(told.wrong));
    let (tail, first, expected, setter) =
        (number(&r["tail"]), places(r).start, number(&r["match"]), who(&ops[0]));
    headlines! { told;
        "stream s: {me} got {got}, but answered tail {tail}" => r["f"] == "read" && tail != length(r),
        "stream s: {me} answered tail {tail}, which its own records contradict" => first < 0,
        "stream s: {me} expected tail {expected} and succeeded, but the tail was {first}" => expected != first,
        "stream s: {me} succeeded with the fencing token two, but {setter} had set the token to one" => r["fence"] == "two",
    }
    let pairs = ops.iter().flat_map(|w| (0..20).map(move |place| (w, place)));
    pairs.into_iter().find_map(|(w, place)| {
        let (other, theirs, is_free) = (name(w), number(&w["tail"]), ops.iter().all(|op| !places(op).contains(&place)));
        headlines! { told;
            "stream s: {me} answered tail {tail}, but {other} answered tail {theirs} before that began" =>
                number(&w["end"]) < number(&r["start"]) && tail - i64::from(r["f"] == "append") < theirs,
            "stream s: {me} and {other} both got place {place}" => w != r && places(r).contains(&place) && places(w).contains(&place),
            "stream s: {other} answered tail {theirs}, in the middle of {me}, which adds all its records or none" => first < theirs && theirs < tail,
            "stream s: {me} got another record at place {place} than {other} put there" =>
                places(w).contains(&place) && r["value"][place as usize] != w["value"][(place - places(w).start) as usize],
            "stream s: {me} got another record at place {place} than {other} got there" =>
                w["f"] == "read" && place < length(w) && r["value"][place as usize] != w["value"][place as usize],
            "stream s: nobody can have appended record {place}, which {me} knows of" => is_free && place < tail,
            "stream s: nobody can have appended records {place} to *, which {me} knows of" => is_free && place + 1 < tail,
        }
        None
    })
}

#[test]
fn a_stream_is_told_truly() {
    hold(&System { format: ("log", LOG), history: stream, line, headline, correction }, [8, 6]);
}
