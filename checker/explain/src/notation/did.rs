//! Operations as sentences in the past: `P5 wrote 40 to x`.

use super::{LONGEST, call, container, embed, lease, listed, lists, object, value, who};
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome, Value};

/// What a process did, and the result that it got.
pub(crate) fn did(history: &History, op: OpId) -> String {
    format!("{} {}", who(history, op), predicate(history, op))
}

/// The sentence of [`did`] without its subject.
pub(crate) fn predicate(history: &History, op: OpId) -> String {
    with_outcome(history, op, told(history, op, "wrote"))
}

/// The [`predicate`] of a write in the past perfect: `had written 4 to b`, `had deleted x`.
pub(crate) fn had_done(history: &History, write: OpId) -> String {
    with_outcome(history, write, format!("had {}", told(history, write, "written")))
}

fn with_outcome(history: &History, op: OpId, mut what: String) -> String {
    what += &super::at_version(history, op);
    what.extend(lease(history, op).map(|lease| format!(", with a lease of {lease}")));
    match history.outcome(op) {
        Outcome::Info if history.function(op) != Function::Expire => format!("{what} (no answer)"),
        Outcome::Fail => format!("{what} (failed)"),
        _ => what,
    }
}

/// `wrote` is the form of "write" that the tense needs. The other verbs of updates are regular.
fn told(history: &History, op: OpId, wrote: &str) -> String {
    if let Some(call) = call(history, op, LONGEST) {
        return format!("called {call}");
    }
    let values: Vec<String> = history.micros(op).map(|micro| value(history, micro.value, LONGEST)).collect();
    let first = values.first().map_or("", String::as_str);
    let object = object(history, op);
    let beside = |word: &str| object.as_ref().map_or(String::new(), |object| format!(" {word} {object}"));
    let (function, answer) = (history.function(op), history.answer(op));
    let returned = super::returned(history, op, LONGEST);
    let is_nothing = history.micros(op).next().is_some_and(|micro| micro.value == Value::NULL);
    let of = |name: &str| object.clone().unwrap_or_else(|| format!("the {name}"));
    match function {
        Function::Read if first.is_empty() => format!("read{}", beside("from")),
        Function::Read if is_nothing => format!("read nothing{}", beside("from")),
        // All accounts of a bank, or all keys: any of them may be the wrong one.
        Function::Read if history.values().is_map(history.micro(op).value) => {
            format!("read {}{}", value(history, history.micro(op).value, 3 * LONGEST), beside("from"))
        }
        Function::Read => format!("read {first}{}", beside("from")),
        Function::Write if is_nothing => format!("deleted {}", of("value")),
        Function::Write => format!("{wrote} {first}{}", beside("to")),
        Function::Cas => {
            let new = values.get(1).map_or("", String::as_str);
            match answer {
                Some(false) => format!("did not find {first}{}", beside("in")),
                _ => format!("replaced {first} by {new}{}", beside("in")),
            }
        }
        Function::Keys => format!("listed the keys {}", listed(history, op, LONGEST)),
        Function::Txn => {
            let steps: Vec<String> = history.micros(op).map(|micro| micro_did(history, micro)).collect();
            if steps.is_empty() { "did nothing".into() } else { steps.join(", ") }
        }
        Function::Inc if returned.is_empty() => format!("added {first}{}", beside("to")),
        Function::Inc => format!("added {first}{}, which left {returned}", beside("to")),
        Function::Append => format!("appended {first}{}", beside("to")),
        Function::Put => format!("put {first}{}", beside("into")),
        Function::Add if answer == Some(false) => format!("added {first}, which was there{}", beside("in")),
        Function::Add => format!("added {first}{}", beside("to")),
        Function::Remove if answer == Some(false) => {
            format!("did not find {first} to remove{}", beside("in"))
        }
        Function::Remove => format!("removed {first}{}", beside("from")),
        Function::Contains if answer == Some(false) => format!("did not find {first}{}", beside("in")),
        Function::Contains => format!("found {first}{}", beside("in")),
        Function::Enqueue if answer == Some(false) => format!("found {} full", of("queue")),
        Function::Enqueue | Function::Insert => format!("put in {first}"),
        Function::Push => format!("pushed {first}"),
        Function::Dequeue | Function::Pop | Function::Poll if is_nothing => {
            format!("found {} empty", of(container(function)))
        }
        Function::Dequeue | Function::Pop | Function::Poll if first.is_empty() => {
            "tried to take a value".into()
        }
        Function::Dequeue | Function::Pop | Function::Poll => format!("took {first}"),
        Function::Acquire if answer == Some(false) => format!("did not get {}", of("lock")),
        Function::Acquire if !returned.is_empty() => format!("acquired {} with fence {returned}", of("lock")),
        Function::Acquire => format!("acquired {}", of("lock")),
        Function::Release if answer == Some(false) => format!("could not release {}", of("lock")),
        Function::Release => format!("released {}", of("lock")),
        Function::Expire => format!("lost {}, because its lease ended", of("lock")),
        Function::Generate => format!("got {first}"),
        Function::Sync => format!("synchronised{}", beside("on")),
        Function::Ack => format!("acknowledged {first}"),
        Function::Echo => format!("sent {first} and got {returned}"),
        Function::Transfer => moved(history, op, "moved").unwrap_or_else(|| format!("moved {first}")),
        other => format!("{other} {first}"),
    }
}

/// What was moved between two accounts.
pub(super) fn moved(history: &History, op: OpId, verb: &str) -> Option<String> {
    let Datum::Map(pairs) = history.values().get(history.micro(op).value)? else { return None };
    let of = |name: &str| {
        pairs
            .iter()
            .find(|pair| &*pair.0 == name)
            .map(|(_, datum)| embed(datum.to_string().trim_matches('"'), LONGEST))
    };
    Some(format!("{verb} {} from {} to {}", of("amount")?, of("from")?, of("to")?))
}

/// A step of a transaction.
pub(crate) fn micro_did(history: &History, micro: MicroOp) -> String {
    micro_did_among(history, &[], micro)
}

/// A step of one of the `shown` transactions.
pub(crate) fn micro_did_among(history: &History, shown: &[OpId], micro: MicroOp) -> String {
    let key = micro.key().map_or(Value::NULL, |key| history.key_name(key));
    if let Some(Datum::Map(look)) = history.values().get(key)
        && let [(how, rows)] = &look[..]
        && ["scan", "count"].contains(&&**how)
    {
        let rows = if matches!(rows, Datum::Null | Datum::Bool(true)) {
            "all rows".into()
        } else {
            format!("the rows {}", embed(&rows.to_string(), LONGEST))
        };
        let did = if &**how == "scan" { "scanned" } else { "counted" };
        return format!("{did} {rows} and found {}", value(history, micro.value, LONGEST));
    }
    // All accounts of a bank: any of them may be the wrong one.
    if key == Value::NULL && micro.function == Function::Read && history.values().is_map(micro.value) {
        return format!("read {}", value(history, micro.value, 3 * LONGEST));
    }
    let key = if key == Value::NULL { "the object".into() } else { value(history, key, LONGEST) };
    let of = lists::telling_or_nothing(history, shown, micro);
    match micro.function {
        Function::Read if history.values().get(micro.value).is_none() => format!("read {key}"),
        Function::Read => format!("read {key} = {of}"),
        Function::Write if micro.value == Value::NULL => format!("deleted {key}"),
        Function::Write => format!("wrote {key} = {of}"),
        Function::Append => format!("appended {of} to {key}"),
        Function::Inc => format!("added {of} to {key}"),
        other => format!("{other} {of} to {key}"),
    }
}
