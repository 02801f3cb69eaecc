//! Histories of the data types with named calls.

use super::{Features, Random, times};
use crate::named::{beginning, looks, outcomes};
use crate::record::History;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

const MAP: &str = "get get contains set:v set:v get-and-set:v set-if-absent:v get-or-set:v replace:v cas:[ov delete get-and-delete delete-if:v append:k increment:n decrement:n";

/// The calls of a type, each with a letter for each argument. `[` means that the arguments are in a list.
pub(super) fn calls(spec: &str) -> String {
    match spec {
        "versioned-register" => "read read read write:v write-if:[ve write-if:[ve write-if:[ve update-if:[ve create:v delete delete-if:e",
        "tagged-register" => "read read read write:v write-if:[vt write-if:[vt write-if:[vt create:v delete delete-if:t",
        "deque" => "push-back:v push-back:v push-back:v push-front:v pop-front pop-front pop-back peek-front peek-back drain:n drain-back:n to-list size is-empty clear",
        "work-queue" => "send:v send:v receive receive receive ack:v requeue:v nack:[vy size",
        "message-group" => "send:v send:v receive receive-many:n delete:v",
        "map" => return format!("{MAP} get get set-expiring:[v set-expiring:[v expire expire persist"),
        "ordered-map" => return format!("{MAP} scan:[bbnb scan keys:[bbnb count:[bbb count count is-empty delete-range:[bbb delete-range"),
        "hash" => "hget:k hexists:k hset:[kv set:[kv hsetnx:[kv hdel:k hincrby:[kn hgetall hkeys hlen del",
        "ordered-set" => "add:k add:k add:k remove:k contains:k first last poll-first poll-last scan:[bbnb count:[bbb is-empty delete-range:[bbb",
        "rw-lock" => "read-lock read-lock upgradable-lock lock:m read-unlock write-unlock unlock:m upgrade upgrade downgrade",
        "heap" => "insert:v insert:v poll-greatest peek-greatest",
        "barrier" => "await",
        _ => "count-down count-down:n count-up:n await await count",
    }
    .into()
}

pub(super) fn pick(random: &mut Random, of: &Value) -> Value {
    random.one(of.as_array().expect("a list"))
}

pub(super) fn argument(random: &mut Random, letter: char) -> Value {
    let of = match letter {
        'v' => json!([1, 2, 3]),
        'o' | 'n' => json!([null, 1, 2]),
        'k' => json!(["a", "ab", "b"]),
        'b' => json!([null, null, null, "a", "ab", "b"]),
        'e' => json!([null, -1, 0, 0, 1, 1, 2]),
        't' => json!([null, "*", "s", "s", "t", "u"]),
        'y' => json!([null, true, false]),
        _ => json!([null, null, "shared", "upgradable", "exclusive"]),
    };
    pick(random, &of)
}

pub(super) fn initial(spec: &str) -> Value {
    match spec {
        "versioned-register" => json!([null, null, [1, 0], [2, 1]]),
        "tagged-register" => json!([null, [1, "s"]]),
        "deque" => {
            json!([null, null, [1, 2], { "capacity": 1, "values": [] }, { "capacity": 2, "values": [3] }])
        }
        "work-queue" | "message-group" => json!([null, [1, 2]]),
        "map" => json!([null, 1]),
        "ordered-map" | "hash" => json!([null, { "a": 1, "c": 2 }]),
        "ordered-set" => json!([null, ["ab", "c"]]),
        "heap" => json!([null, [2, 1, 2]]),
        "barrier" | "latch" => json!([1, 2, 2, 3]),
        _ => json!([null]),
    }
}

/// A history that is too long to be enumerated, to compare procedures with each other.
#[must_use]
pub fn longer(random: &mut Random, spec: &str) -> String {
    let features = Features { unknown: random.chance(40), coarse: random.chance(30), ..Features::default() };
    history(random, spec, features, 20)
}

/// The lines of a history. A lie is an answer from a state that the object had before, or a change that is lost.
pub(super) fn history(random: &mut Random, spec: &str, features: Features, more: i64) -> String {
    let header = json!({ "tribunal": 1, "spec": spec, "initial": pick(random, &initial(spec)) });
    let (all, two_keys, is_unique) = (
        calls(spec),
        random.chance(20),
        ["deque", "work-queue", "message-group"].contains(&spec) && random.chance(70),
    );
    // Calls interact more often if only a few kinds are used.
    let all: Vec<&str> = all.split(' ').collect();
    let calls: Vec<&str> = (0..4 + random.below(8)).map(|_| random.one(&all)).collect();
    let mut states: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    let (mut lines, mut free, mut names, mut clock) = (Vec::<Map<_, _>>::new(), [0; 3], [0, 1, 2], 1);
    let mut received: [Vec<Value>; 3] = Default::default();
    for number in 0..3 + more + random.below(if spec == "barrier" { 3 } else { 6 }) {
        let (client, call) = (random.below(3) as usize, random.one(&calls));
        let (f, letters) = call.split_once(':').unwrap_or((call, ""));
        let start = (clock + 2 - random.below(7)).max(free[client] + 1);
        clock = (clock + 2).max(start);
        free[client] = clock + random.below(7);
        let mut line = json!({ "process": names[client], "f": f, "start": start, "end": free[client] });
        let values: Value =
            letters.trim_start_matches('[').chars().map(|letter| argument(random, letter)).collect();
        match letters {
            "v" | "[vy" if is_unique && !f.starts_with("push") && f != "send" => {
                let Some(message) = received[client].pop() else { continue };
                line["value"] = if f == "nack" { json!([message, values[1]]) } else { message };
            }
            "v" if is_unique => line["value"] = json!(10 + number),
            _ if letters.starts_with('[') => line["value"] = values,
            _ if !values[0].is_null() || f == "delete-if" => line["value"] = values[0].clone(),
            _ => {}
        }
        if spec == "ordered-map" && MAP.split(' ').any(|other| other == call)
            || spec != "ordered-map" && two_keys
        {
            line["key"] = argument(random, 'k');
        }
        if f.contains("expir") && random.chance(60) {
            line["until"] = json!(clock + random.below(9));
        }
        let known = History::read(&format!("{header}\n{line}"));
        let past = states
            .entry(known.ops[0].key.clone())
            .or_insert_with(|| vec![beginning(spec, &header["initial"])]);
        let held = if random.chance(if more > 0 { 95 } else { features.honest - 15 }) {
            past[past.len() - 1].clone()
        } else {
            random.one(&past[past.len().saturating_sub(4)..])
        };
        let possible = outcomes(&known, &held, &known.ops[0]);
        if possible.is_empty() {
            continue;
        }
        let (answer, after) = random.one(&possible);
        past.push(after);
        if f.starts_with("receive") && !answer.is_null() {
            received[client].extend(answer.as_array().cloned().unwrap_or_else(|| vec![answer.clone()]));
        }
        let is_void = ["set", "set-expiring", "send", "count-down", "count-up"].contains(&f)
            || (spec, f) == ("message-group", "delete");
        let may_be_silent =
            ["pop-front", "receive", "ack", "delete", "increment", "add", "get", "drain"].contains(&f);
        if features.unknown && random.chance(if more > 0 { 6 } else { 20 }) {
            line["outcome"] = pick(random, &json!(["info", "info", "fail"]));
            names[client] += 3;
        } else if !(is_void || features.unanswered && may_be_silent && random.chance(40)) {
            line["result"] = answer;
        }
        if features.levels && looks(spec, f) {
            line["level"] = pick(random, &json!(["sequential", "monotonic-reads", "eventual"]));
        }
        lines.extend(line.as_object().cloned());
    }
    times::finish(random, features, header.as_object().expect("a header"), lines)
}
