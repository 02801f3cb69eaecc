//! What each data type does, one operation after the other.

use crate::named;
use crate::record::{History, Op};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The state of the objects, by key. A missing key has its initial value.
pub type State = BTreeMap<String, Value>;

/// The possible states after an operation that runs in this state and answers as recorded. Empty if that is impossible.
#[must_use]
pub fn steps(history: &History, state: &State, number: usize) -> Vec<State> {
    let op = &history.ops[number];
    let held = |key: &str| held(history, state, key);
    let with = |key: &str, value: Value| {
        let mut after = state.clone();
        after.insert(key.to_owned(), value);
        after
    };
    match op.f.as_str() {
        "sync" | "flush" => vec![state.clone()],
        "call" => named::step(history, &held(&op.key), op).into_iter().map(|to| with(&op.key, to)).collect(),
        // Locks beside other data are ignored.
        "acquire" | "release" if !is_about_locks(history) => vec![state.clone()],
        "keys" => {
            let mut full: Vec<String> =
                keys(history).into_iter().filter(|key| !held(key)["is"].is_null()).collect();
            full.sort();
            let listed = op.value.as_ref().filter(|_| op.is_answered()).map(|list| {
                let mut listed: Vec<String> =
                    list.as_array().expect("keys").iter().map(Value::to_string).collect();
                listed.sort();
                listed
            });
            if listed.is_none_or(|listed| listed == full) { vec![state.clone()] } else { Vec::new() }
        }
        "txn" => {
            let mut after = state.clone();
            for step in op.value.as_ref().and_then(Value::as_array).into_iter().flatten() {
                let key = step[1].to_string();
                let now = after.get(&key).cloned().unwrap_or_else(|| beginning(history, &key));
                if step[0] == "w" {
                    after.insert(key, json!({ "is": step[2], "by": number }));
                } else if op.is_answered() && now["is"] != step[2] {
                    return Vec::new();
                }
            }
            vec![after]
        }
        _ => step(history, &held(&op.key), number).into_iter().map(|after| with(&op.key, after)).collect(),
    }
}

/// Whether the locks are the objects to check.
#[must_use]
pub fn is_about_locks(history: &History) -> bool {
    ["mutex", "reentrant-mutex", "semaphore"].contains(&history.spec.as_str())
}

/// What an object holds.
#[must_use]
pub fn held(history: &History, state: &State, key: &str) -> Value {
    state.get(key).cloned().unwrap_or_else(|| beginning(history, key))
}

/// Whether the state of some object has changed.
#[must_use]
pub fn is_changed(history: &History, before: &State, after: &State) -> bool {
    before.keys().chain(after.keys()).any(|key| held(history, before, key) != held(history, after, key))
}

/// The keys that the history names.
fn keys(history: &History) -> Vec<String> {
    let mut keys: Vec<String> = history.initial_of.iter().map(|(key, _)| key.clone()).collect();
    for op in &history.ops {
        match op.f.as_str() {
            "keys" => {
                let listed = op.value.as_ref().and_then(Value::as_array).into_iter().flatten();
                keys.extend(listed.map(Value::to_string));
            }
            "txn" => {
                let steps = op.value.as_ref().and_then(Value::as_array).into_iter().flatten();
                keys.extend(steps.map(|step| step[1].to_string()));
            }
            "sync" | "flush" | "crash" | "acquire" | "release" => {}
            _ => keys.push(op.key.clone()),
        }
    }
    keys.sort();
    keys.dedup();
    keys
}

/// What an object holds at first.
fn beginning(history: &History, key: &str) -> Value {
    let given = history.initial(key);
    let list = || given.as_array().cloned().unwrap_or_default();
    match history.spec.as_str() {
        "register" | "multi-register" => json!({ "is": given, "by": null }),
        "counter" => json!(given.as_i64().unwrap_or(0)),
        "semaphore" => json!({ "free": given.as_i64().unwrap_or(1), "all": given.as_i64().unwrap_or(1) }),
        "mutex" | "reentrant-mutex" => json!({ "by": {}, "fence": null, "late": [] }),
        "at-least-once" => json!({ "new": list(), "old": [] }),
        "bounded-queue" => given["values"].as_array().map_or(json!([]), |values| json!(values)),
        "bank" => {
            if given.is_null() {
                json!({})
            } else {
                given
            }
        }
        spec if named::NAMED.contains(&spec) => named::beginning(spec, &given),
        _ => json!(list()),
    }
}

/// The possible states of an operation's own object after it.
fn step(history: &History, held: &Value, number: usize) -> Vec<Value> {
    let op = &history.ops[number];
    let argument = || op.value.clone().unwrap_or(Value::Null);
    // The answer, if it is known.
    let answer = op.value.clone().filter(|_| op.is_answered());
    let said = op.ok.filter(|_| op.is_answered());
    if op.f == "end" {
        return vec![ended(history, held, op.value.as_ref().and_then(Value::as_u64).expect("what ends"))];
    }
    match history.spec.as_str() {
        "register" | "multi-register" => register(op, held, number),
        "counter" => {
            let sum = held.as_i64().unwrap_or(0);
            match op.f.as_str() {
                "read" => unless(answer.is_some_and(|read| read != json!(sum)), held.clone()),
                _ => {
                    let amount = op.value.as_ref().and_then(Value::as_i64).unwrap_or(1);
                    let left = json!(sum + if op.f == "decrement" { -amount } else { amount });
                    let told = op.result.as_ref().filter(|_| op.is_answered());
                    unless(told.is_some_and(|told| *told != left), left)
                }
            }
        }
        "append-list" => match op.f.as_str() {
            "append" => vec![with(held, argument())],
            "put" => vec![argument()],
            _ => {
                let read = answer.map(|read| if read.is_null() { json!([]) } else { read });
                unless(read.is_some_and(|read| read != *held), held.clone())
            }
        },
        "set" => {
            let element = argument();
            let is_in = list(held).contains(&element);
            match op.f.as_str() {
                "read" => unless(answer.is_some_and(|read| sorted(&read) != sorted(held)), held.clone()),
                "contains" => unless(said.is_some_and(|said| said != is_in), held.clone()),
                "add" if is_in => unless(said == Some(true), held.clone()),
                "add" => unless(said == Some(false), sorted(&with(held, element))),
                _ if is_in => unless(said == Some(false), without(held, &element)),
                _ => unless(said == Some(true), held.clone()),
            }
        }
        // An enqueue is refused only if the queue is full.
        "bounded-queue" if op.f == "enqueue" => {
            let given = history.initial(&op.key);
            let places = given["capacity"].as_i64().or(given.as_i64()).expect("a number of places");
            let is_full = list(held).len() as i64 >= places;
            match said {
                Some(false) => unless(!is_full, held.clone()),
                _ if is_full => unless(op.is_answered(), held.clone()),
                _ => vec![with(held, argument())],
            }
        }
        "queue" | "bounded-queue" | "stack" | "priority-queue" | "bag" | "priority-bag" | "at-least-once" => {
            container(&history.spec, op, held)
        }
        "mutex" | "reentrant-mutex" => lock(&history.spec, op, held, number),
        "semaphore" => {
            let (free, all) = (held["free"].as_i64().unwrap_or(0), held["all"].clone());
            let left = if op.f == "acquire" { free - op.permits } else { free + op.permits };
            let fits = left >= 0 && Some(left) <= all.as_i64();
            match (said, fits) {
                (Some(false), _) => unless(fits, held.clone()),
                (_, true) => vec![json!({ "free": left, "all": all })],
                (_, false) => Vec::new(),
            }
        }
        "ids" | "growing-ids" => match answer {
            Some(id) => {
                let grows = list(held).iter().all(|old| old.as_i64() < id.as_i64());
                let is_new = if history.spec == "ids" { !list(held).contains(&id) } else { grows };
                unless(!is_new, with(held, id))
            }
            None => vec![held.clone()],
        },
        "bank" => bank(op, held, answer),
        "echo" => unless(op.is_answered() && op.result.is_some() && op.result != op.value, held.clone()),
        other => panic!("no definition of {other}"),
    }
}

/// The state after the effect of an operation has expired.
fn ended(history: &History, held: &Value, by: u64) -> Value {
    match history.spec.as_str() {
        "register" | "multi-register" if held["by"] == json!(by) => json!({ "is": null, "by": null }),
        "register" | "multi-register" => held.clone(),
        "mutex" | "reentrant-mutex" => {
            let mut after = held.clone();
            let holders = held["by"].as_object().into_iter().flatten();
            if let Some((process, _)) = holders.clone().find(|(_, hold)| hold["lease"] == json!(by)) {
                after["by"].as_object_mut().expect("holders").remove(process);
                after["late"] = sorted(&with(&held["late"], json!(process)));
            }
            after
        }
        // The delivered value returns to the queue, in front of all others.
        _ => {
            let again = history.ops[by as usize].value.clone().into_iter();
            let values = again.filter(|value| !value.is_null()).chain(list(held)).collect();
            if history.spec == "queue" { Value::Array(values) } else { sorted(&Value::Array(values)) }
        }
    }
}

/// A register holds a value and the operation that wrote it, because an expiry removes only that operation's value.
fn register(op: &Op, held: &Value, number: usize) -> Vec<Value> {
    let (now, argument) = (&held["is"], op.value.clone().unwrap_or(Value::Null));
    let write = |value: Value| json!({ "is": value, "by": number });
    let said = op.ok.filter(|_| op.is_answered());
    match op.f.as_str() {
        "read" => {
            let read = op.value.as_ref().filter(|_| op.is_answered());
            unless(read.is_some_and(|read| read != now), held.clone())
        }
        "write" | "put" => vec![write(argument)],
        "delete" => vec![write(Value::Null)],
        "put-if-absent" if now.is_null() => unless(said == Some(false), write(argument)),
        "put-if-absent" => unless(said == Some(true), held.clone()),
        // A cas without an answer has matched. A cas of unknown outcome may not have matched.
        "cas" if *now == argument[0] => unless(said == Some(false), write(argument[1].clone())),
        "cas" => unless(said != Some(false) && op.is_answered(), held.clone()),
        other => panic!("a register has no {other}"),
    }
}

/// A container, which returns the values that were put in.
fn container(spec: &str, op: &Op, held: &Value) -> Vec<Value> {
    let values = if spec == "at-least-once" { list(&held["new"]) } else { list(held) };
    let rebuilt = |values: Vec<Value>| match spec {
        "at-least-once" => json!({ "new": values, "old": held["old"] }),
        "queue" | "bounded-queue" | "stack" => Value::Array(values),
        _ => sorted(&Value::Array(values)),
    };
    if ["enqueue", "push", "insert"].contains(&op.f.as_str()) {
        return vec![rebuilt([values, vec![op.value.clone().unwrap_or(Value::Null)]].concat())];
    }
    let greatest = values.iter().map(priority).max();
    let is_next = |at: usize| match spec {
        "queue" | "bounded-queue" => at == 0,
        "stack" => at + 1 == values.len(),
        "priority-queue" | "priority-bag" => Some(priority(&values[at])) == greatest,
        _ => true,
    };
    if op.f == "ack" {
        return vec![held.clone()];
    }
    let answer = op.value.as_ref().filter(|_| op.is_answered());
    let mut after = Vec::new();
    for at in (0..values.len()).filter(|&at| is_next(at) && answer.is_none_or(|answer| *answer == values[at]))
    {
        let mut left = values.clone();
        let taken = left.remove(at);
        if spec == "at-least-once" {
            // One delivery is enough for a value, however often it went in.
            left.retain(|value| *value != taken);
        }
        after.push(match spec {
            "at-least-once" if list(&held["old"]).contains(&taken) => {
                json!({ "new": left, "old": held["old"] })
            }
            "at-least-once" => json!({ "new": left, "old": sorted(&with(&held["old"], taken)) }),
            _ => rebuilt(left),
        });
    }
    // A delivered value may come again. A value that was inserted again waits to be delivered.
    let is_old = |value: &Value| !values.contains(value) && answer.is_none_or(|answer| answer == value);
    let again = spec == "at-least-once" && list(&held["old"]).iter().any(is_old);
    let found_nothing = values.is_empty() && answer.is_none_or(Value::is_null);
    if again || found_nothing {
        after.push(held.clone());
    }
    after
}

/// A number, or the first of a pair.
fn priority(value: &Value) -> i64 {
    value.as_i64().or(value[0].as_i64()).unwrap_or(i64::MIN)
}

/// A lock knows its holders: how often each holds it, whether shared, with which lease, and whether it got a fence. `late` lists
/// the processes whose leases have ended.
pub(crate) fn lock(spec: &str, op: &Op, held: &Value, number: usize) -> Vec<Value> {
    let (me, own) = (&op.process, &held["by"][&op.process]);
    let others = held["by"].as_object().into_iter().flatten().filter(|(process, _)| *process != me);
    let others: Vec<&Value> = others.map(|(_, hold)| hold).collect();
    let said = op.ok.filter(|_| op.is_answered());
    let mut after = held.clone();
    if op.f == "release" {
        let times = own["times"].as_i64().unwrap_or(0);
        after["by"][me]["times"] = json!(times - 1);
        if times == 1 {
            after["by"].as_object_mut().expect("holders").remove(me);
        }
        // A process whose lease has ended may not know that yet, and gets the answer "no".
        let is_late = times == 0 && list(&held["late"]).contains(&json!(me));
        return match (said, times) {
            (Some(false), _) => unless(times > 0, held.clone()),
            (_, 0) => unless(!is_late && op.is_answered(), held.clone()),
            _ => vec![after],
        };
    }
    let is_free = match own.is_null() {
        true => others.iter().all(|hold| op.shared && hold["shared"] == true),
        false => spec == "reentrant-mutex" && (op.shared || own["shared"] == false),
    };
    if !is_free || said == Some(false) {
        return unless(is_free || op.is_answered() && said != Some(false), held.clone());
    }
    let fence = op.fence.filter(|_| op.is_answered());
    // The fence grows with each hold. Processes that hold the lock at the same time may have the same fence.
    let grows = match (fence, held["fence"].as_i64()) {
        (Some(fence), Some(last)) if own["fenced"] == true => fence == last,
        (Some(fence), Some(last)) if own.is_null() && !others.is_empty() => fence >= last,
        (Some(fence), Some(last)) => fence > last,
        _ => true,
    };
    after["by"][me] = json!({
        "times": own["times"].as_i64().unwrap_or(0) + 1,
        "shared": if own.is_null() { json!(op.shared) } else { own["shared"].clone() },
        "fenced": fence.is_some() || own["fenced"] == true,
        "lease": op.until.map(|_| number),
    });
    after["fence"] = fence.map_or(held["fence"].clone(), Value::from);
    after["late"] = Value::Array(list(&held["late"]).into_iter().filter(|late| late != me).collect());
    unless(!grows, after)
}

/// Accounts, whose balances are never negative. An account that a read leaves out holds 0.
fn bank(op: &Op, held: &Value, answer: Option<Value>) -> Vec<Value> {
    let balance = |accounts: &Value, name: &str| accounts[name].as_i64().unwrap_or(0);
    if op.f == "read" {
        let names = |accounts: &Value| {
            accounts.as_object().into_iter().flatten().map(|(name, _)| name.clone()).collect::<Vec<_>>()
        };
        let right = answer.is_none_or(|read| {
            let all = [names(held), names(&read)].concat();
            all.iter().all(|name| balance(held, name) == balance(&read, name))
        });
        return unless(!right, held.clone());
    }
    let transfer = op.value.as_ref().expect("a transfer says what it moves");
    let (from, to) =
        (transfer["from"].as_str().expect("an account"), transfer["to"].as_str().expect("an account"));
    let amount = transfer["amount"].as_i64().expect("an amount");
    let mut after = held.clone();
    after[from] = json!(balance(held, from) - amount);
    after[to] = json!(balance(&after, to) + amount);
    unless(balance(&after, from) < 0, after)
}

/// The state `after`, or no state if `wrong` is true.
fn unless(wrong: bool, after: Value) -> Vec<Value> {
    if wrong { Vec::new() } else { vec![after] }
}

fn list(value: &Value) -> Vec<Value> {
    value.as_array().cloned().unwrap_or_default()
}

fn with(list: &Value, value: Value) -> Value {
    Value::Array([self::list(list), vec![value]].concat())
}

fn without(list: &Value, value: &Value) -> Value {
    let mut left = self::list(list);
    left.remove(left.iter().position(|other| other == value).expect("it is there"));
    Value::Array(left)
}

fn sorted(list: &Value) -> Value {
    let mut list = self::list(list);
    list.sort_by_key(Value::to_string);
    Value::Array(list)
}
