//! Members with other names: times in any unit, members that identify objects, and the yes or no of an answer.

mod words;

use super::Told;
use crate::clock::Typed;
use crate::names::{Member, Verb};
use rustc_hash::FxHashSet;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::{Datum, Function};
use words::{Word, word};

/// Whether a name that is not a member's name may get a meaning from the whole history.
#[cold]
pub(crate) fn is_word(name: &str) -> bool {
    word(name).is_some_and(|word| !matches!(word, Word::Lasts(_)))
}

/// Gives members tribunal's names. Those named in `arguments` are arguments of the user's data type, and stay as they are.
pub(super) fn settle(rows: &mut [Told], arguments: &[&str], notes: &mut Vec<String>) {
    // Without a commit, `start_ts` is a word for a time. So is a `clock` that is not a vector.
    let has_commits = rows.iter().any(|row| row.get(Member::CommitTs).is_some());
    for said in rows.iter_mut().flat_map(|row| &mut row.said) {
        let is_vector = matches!(said.value, Datum::Map(_));
        said.member.take_if(|member| {
            *member == Member::StartTs && !has_commits || *member == Member::Clock && !is_vector
        });
    }
    let strange = rows.iter().filter(|row| row.is_operation()).flat_map(|row| &row.said);
    let strange: FxHashSet<&str> =
        strange.filter(|said| said.member.is_none()).map(|said| &*said.name).collect();
    let strange: BTreeSet<Box<str>> = strange.into_iter().map(Box::from).collect();
    let (mut objects, mut lasts) = (Vec::new(), None);
    for name in strange.into_iter().filter(|name| !arguments.contains(&&*super::functions::plain(name))) {
        match word(&name) {
            Some(Word::Clock(member, _)) => clock(rows, &name, member),
            Some(Word::Lasts(unit)) => lasts = lasts.or(Some((name, unit))),
            Some(Word::Object) => objects.push(name),
            Some(Word::Done(yes)) => done(rows, &name, yes),
            Some(Word::Found) => found(rows, &name),
            None => {}
        }
    }
    tell_objects_apart(rows, &objects, notes);
    if let Some((name, unit)) = lasts {
        end(rows, &name, unit, notes);
    }
    from_zero(rows, notes);
}

/// Uses a column as the times of events, or of operations.
fn clock(rows: &mut [Told], name: &str, member: Member) {
    let operations = || rows.iter().filter(|row| row.is_operation());
    let events = operations().any(|row| row.get(Member::Type).is_some());
    let fits = events == (member == Member::Time);
    if !fits || operations().any(|row| row.get(member).is_some()) {
        return;
    }
    let is_time = |value: &Datum| match value {
        Datum::Int(_) | Datum::Float(_) => true,
        Datum::Text(text) => Typed::parse(text).is_some(),
        _ => false,
    };
    let values = operations().flat_map(|row| &row.said).filter(|said| *said.name == *name);
    if !values.clone().all(|said| is_time(&said.value)) {
        return;
    }
    for row in rows.iter_mut().filter(|row| row.is_operation()) {
        if let Some(said) = row.said.iter_mut().find(|said| *said.name == *name) {
            said.member = Some(member);
            row.is_text = false;
        }
    }
}

/// Uses a column as the yes or no of functions that have one.
fn done(rows: &mut [Told], name: &str, yes: bool) {
    for row in rows.iter_mut().filter(|row| row.get(Member::Ok).is_none()) {
        let Some(said) = row.said.iter_mut().find(|said| *said.name == *name) else { continue };
        if let Some(answer) = super::answers::yes_or_no(&said.value) {
            (said.member, said.value) = (Some(Member::Ok), Datum::Bool(answer == yes));
            row.is_text = false;
        }
    }
}

/// Uses a column as the value that modifying calls found. `found` itself may only say whether there was a value.
fn found(rows: &mut [Told], name: &str) {
    for row in rows.iter_mut().filter(|row| row.get(Member::Result).is_none()) {
        let Some(at) = row.said.iter().position(|said| *said.name == *name) else { continue };
        if let Datum::Bool(there) = row.said[at].value {
            if !there {
                row.set(Member::Value, Datum::Null);
            }
            continue;
        }
        row.said[at].member = Some(Member::Result);
        row.is_text = false;
    }
}

/// The value of the member with this original name.
fn value(row: &Told, name: &str) -> Option<Datum> {
    row.said.iter().find(|said| *said.name == *name).map(|said| said.value.clone())
}

/// Makes the members that identify an object a part of its key.
fn tell_objects_apart(rows: &mut [Told], names: &[Box<str>], notes: &mut Vec<String>) {
    let varies = |name: &&str| {
        let mut functions: BTreeMap<Option<Datum>, BTreeSet<Option<&str>>> = BTreeMap::new();
        for row in rows.iter().filter(|row| row.is_operation()) {
            functions.entry(value(row, name)).or_default().insert(row.function());
        }
        // A member that depends on the function identifies functions, not objects.
        functions.len() > 1 && functions.values().any(|functions| functions.len() > 1)
    };
    let names: Vec<&str> = names.iter().map(|name| &**name).filter(varies).collect();
    if names.is_empty() {
        return;
    }
    for row in rows.iter_mut().filter(|row| row.is_operation()) {
        let mut parts: Vec<Datum> = names.iter().filter_map(|name| value(row, name)).collect();
        let is_lock = row.function().and_then(Verb::called).is_some_and(|verb| {
            matches!(verb.function(), Function::Acquire | Function::Release | Function::Sync)
        });
        let member = if is_lock { Member::Lock } else { Member::Key };
        parts.extend(row.get(member).cloned());
        let Some(key) = (if parts.len() > 1 { Some(Datum::List(parts)) } else { parts.pop() }) else {
            continue;
        };
        row.said.retain(|said| names.iter().all(|name| **name != *said.name));
        row.set(member, key);
    }
    let names: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    notes.push(format!("{} tells objects apart", names.join(" with ")));
}

/// Finds the end of operations that say when they began and how long they took.
fn end(rows: &mut [Told], name: &str, unit: Option<i64>, notes: &mut Vec<String>) {
    let operations = || rows.iter().filter(|row| row.get(Member::F).is_some());
    if operations().any(|row| row.get(Member::End).is_some() || row.get(Member::Type).is_some()) {
        return;
    }
    let started = |row: &Told| row.said.iter().find(|said| said.member == Some(Member::Start)).cloned();
    let Some(first) = operations().find_map(started) else { return };
    let own = match word(&first.name) {
        Some(Word::Clock(_, unit)) => unit,
        _ => None,
    };
    let number = |value: &Datum| match value {
        Datum::Int(number) => Some(Typed::Whole(*number)),
        other => Typed::parse(other.to_string().trim_matches('"')),
    };
    let lasts = unit.unwrap_or(own.unwrap_or(1));
    // In nanoseconds, as dates are.
    let nanos = |typed: Typed, unit: i64| match typed {
        Typed::Date(time) => Some(time),
        Typed::Whole(whole) => whole.checked_mul(unit),
        Typed::Fraction(whole, part) => whole
            .checked_mul(unit)?
            .checked_add(i64::try_from(i128::from(part) * i128::from(unit) / 1_000_000_000).ok()?),
    };
    for row in rows.iter_mut().filter(|row| row.get(Member::F).is_some()) {
        let Some(start) = row.get(Member::Start).and_then(number) else { continue };
        let Some(took) =
            row.said.iter().find(|said| *said.name == *name).and_then(|said| number(&said.value))
        else {
            continue;
        };
        let unit = own.unwrap_or(if matches!(start, Typed::Fraction(..)) { 1_000_000_000 } else { lasts });
        if let (Some(start), Some(took)) = (nanos(start, unit), nanos(took, lasts)) {
            row.set(Member::Start, Datum::Int(start));
            row.set(Member::End, Datum::Int(start.saturating_add(took)));
            row.said.retain(|said| *said.name != *name);
        }
    }
    notes.push(format!("operations ended \"{name}\" after their start; times are in nanoseconds"));
}

/// Clocks may start anywhere. Java's `nanoTime` may be negative.
fn from_zero(rows: &mut [Told], notes: &mut Vec<String>) {
    const TIMES: [Member; 3] = [Member::Start, Member::End, Member::Time];
    let times = rows.iter().flat_map(|row| TIMES.iter().filter_map(|&member| row.get(member)));
    let least = times.filter_map(|time| if let Datum::Int(time) = time { Some(*time) } else { None }).min();
    let Some(least) = least.filter(|&least| least < 0) else { return };
    for row in rows {
        for member in TIMES {
            if let Some(&Datum::Int(time)) = row.get(member) {
                row.set(member, Datum::Int(time.saturating_sub(least)));
            }
        }
    }
    notes.push(format!("times count from {least}, the earliest"));
}
