//! Schedules of database courses: `r1(A) w2(A) c2 w1(A) c1`.
//!
//! Transaction 1 reads A, and 2 writes it and commits. The steps are kept unchanged for the models of schedules. For the
//! isolation levels they also form transactions: a read returns the last written value, and versions are installed in the order
//! of the last writes. Where steps have values, an item starts with the value that a read finds and no earlier step can have written.

use crate::error::FormatError;
use crate::input::Input;
use crate::notes::Notes;
use crate::recording::{Parsed, Sink, Source};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;
use tribunal_history::history::{
    Function, History, HistoryBuilder, KeyId, MadeUpTimes, Micro, OpId, Operation, Outcome, Value,
};
use tribunal_protocols::{Action, Event, Log, NONE};

/// A step of a transaction in a schedule. An item may have a value, `r1[x=50]`.
#[derive(Clone, Copy)]
struct Step<'a> {
    transaction: u32,
    action: Action,
    item: &'a str,
    value: Option<&'a str>,
}

fn step(word: &str) -> Option<Step<'_>> {
    let (name, rest) = word.split_at_checked(1)?;
    let rest = rest.trim_start_matches('_');
    let (number, rest) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
    let inside = rest.strip_prefix(['(', '[']).and_then(|rest| rest.strip_suffix([')', ']']));
    let (action, inside) = match (name, inside) {
        ("r" | "R", Some(inside)) => (Action::Read, inside),
        ("w" | "W", Some(inside)) => (Action::Write, inside),
        ("c" | "C", _) if rest.is_empty() => (Action::Commit, ""),
        ("a" | "A", _) if rest.is_empty() => (Action::Abort, ""),
        _ => return None,
    };
    let (item, value) = inside.split_once('=').map_or((inside, None), |(item, value)| (item, Some(value)));
    Some(Step { transaction: number.parse().ok()?, action, item, value })
}

/// The steps of a line, without a comment and without a name such as `S1:` or `H =`.
fn words(line: &str) -> impl Iterator<Item = &str> {
    let line = if line.trim_start().starts_with('#') { "" } else { line };
    let named = line
        .split_once([':', '='])
        .filter(|(name, _)| name.starts_with(['S', 'H']) && !name.contains(['(', '[']));
    named
        .map_or(line, |named| named.1)
        .split([' ', ',', ';', '\t', '\r'])
        .flat_map(|word| word.split_inclusive([')', ']']))
}

/// Converts other spellings of steps to the usual one: `r₁(A)`, `w1(A,5)`, and `T1:R(A), T2:Commit`.
fn respelled(text: &str) -> String {
    let labelled = |word: &str| {
        let (number, action) = word.trim().strip_prefix('T')?.split_once(':')?;
        let (name, item) = action.trim().split_at(action.trim().find('(').unwrap_or(action.trim().len()));
        let name = name.to_lowercase();
        let is_step =
            ["r", "w", "c", "a", "read", "write", "commit", "abort"].contains(&&*name) && !item.contains(' ');
        is_step.then(|| format!("{}{number}{item}", &name[..1]))
    };
    // One label in a line is the textbook notation of a process.
    let has_labels = text.lines().any(|line| line.split([',', ';']).filter_map(labelled).count() > 1);
    let (mut usual, mut is_inside) = (String::with_capacity(text.len()), false);
    for (at, letter) in text.char_indices() {
        is_inside = matches!(letter, '(' | '[') || is_inside && !matches!(letter, ')' | ']' | '\n');
        usual.push(match letter {
            '₀'..='₉' => char::from_digit(u32::from(letter) - u32::from('₀'), 10).unwrap_or(letter),
            ',' if is_inside
                && text[at + 1..].starts_with(|next: char| next.is_ascii_digit() || next == '-') =>
            {
                '='
            }
            _ => letter,
        });
    }
    if !has_labels {
        return usual;
    }
    let line = |line: &str| {
        line.split([',', ';'])
            .map(|word| labelled(word).unwrap_or_else(|| word.into()) + " ")
            .collect::<String>()
            + "\n"
    };
    usual.lines().map(line).collect()
}

/// Whether a text is a schedule.
pub(crate) fn is_schedule(head: &[u8]) -> bool {
    let text = respelled(&String::from_utf8_lossy(&head[..head.len().min(1 << 10)]));
    text.lines().flat_map(words).take(2).filter_map(step).count() == 2
}

/// Reads the schedules of an input. A name in front of a line begins the next one.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let bytes = input.rest()?;
    let text = respelled(&String::from_utf8_lossy(&bytes));
    let lines: Vec<(&str, u32)> =
        text.lines().zip(1..).filter(|line| words(line.0).next().is_some()).collect();
    for lines in lines.chunk_by(|_, next| !next.0.starts_with(['S', 'H'])) {
        let read = |word, line: u32| {
            let wrong = || {
                FormatError::new(source.name, line.into(), 0, word, "a step such as r1(A), w2(B), c1 or a2")
            };
            step(word).map(|step| (step, line)).ok_or_else(wrong)
        };
        let steps: Result<Vec<_>, _> =
            lines.iter().flat_map(|&(text, line)| words(text).map(move |word| read(word, line))).collect();
        let has_values = steps.iter().flatten().any(|step| step.0.value.is_some());
        let mut notes = Notes::default();
        if has_values {
            notes.push("the values of a schedule count for isolation levels only");
        }
        let name = lines[0]
            .0
            .split([':', '='])
            .next()
            .filter(|name| name.starts_with(['S', 'H']))
            .unwrap_or_default();
        let recording = source.recording(name.trim(), steps.and_then(|steps| history(steps, source)));
        if sink(Parsed { notes, ..recording }).is_break() {
            break;
        }
    }
    Ok(())
}

#[derive(Clone, Default)]
struct Transaction {
    micros: Vec<Micro>,
    /// The line and the number of its first step, and the number of its last.
    first: Option<(u32, i64)>,
    last: i64,
    is_aborted: bool,
    is_over: bool,
}

/// Finds the values that only reads tell. Writes without a value get theirs, and the initial values of the items are returned.
fn infer_values<'a>(steps: &mut [(Step<'a>, u32)]) -> FxHashMap<&'a str, &'a str> {
    let writes = steps.iter().filter(|step| step.0.action == Action::Write);
    let mut known: FxHashSet<(&str, &str)> =
        writes.filter_map(|step| Some((step.0.item, step.0.value?))).collect();
    let (mut initial, mut last_write) = (FxHashMap::default(), FxHashMap::<&str, usize>::default());

    for at in 0..steps.len() {
        let Step { action, item, value, .. } = steps[at].0;
        if action == Action::Write {
            last_write.insert(item, at);
        }
        let Some(value) = value.filter(|_| action == Action::Read) else { continue };

        let is_new = known.insert((item, value));
        match last_write.get(item).map(|&write| &mut steps[write].0.value) {
            Some(_) if !is_new => {}
            Some(written @ None) => *written = Some(value),
            // After a write of another value, this is a read of an older version.
            _ => _ = initial.entry(item).or_insert(value),
        }
    }
    initial
}

fn value_of(builder: &mut HistoryBuilder, text: &str) -> Value {
    if let Ok(int) = text.parse() { builder.int(int) } else { builder.text(text) }
}

fn history(mut steps: Vec<(Step<'_>, u32)>, source: &Source<'_>) -> Result<History, FormatError> {
    let (mut builder, mut log) = (HistoryBuilder::new(), Log::default());
    let initial = infer_values(&mut steps);
    let mut numbers: Vec<u32> = steps.iter().map(|step| step.0.transaction).collect();
    numbers.sort_by_rank();
    numbers.dedup();
    numbers.iter().for_each(|number| _ = log.process(&format!("T{number}")));
    let mut all = vec![Transaction::default(); numbers.len()];
    let mut writes: BTreeMap<KeyId, Vec<(usize, Value)>> = BTreeMap::new();
    for (&(step, line), now) in steps.iter().zip(1..) {
        let (own, is_access) =
            (numbers.partition_point(|&number| number < step.transaction), step.action.needs_subject());
        if std::mem::replace(&mut all[own].is_over, !is_access) {
            let found = format!("a step of T{} behind its commit or abort", step.transaction);
            let expected = "a new number for a transaction that starts again";
            return Err(FormatError::new(source.name, line.into(), 0, &found, expected));
        }
        let subject = if is_access { log.name(step.item) } else { NONE };
        log.push(Event { subject, line, ..Event::new(step.action, own as u32) });
        all[own].first.get_or_insert((line, now));
        all[own].last = now;
        all[own].is_aborted |= step.action == Action::Abort;
        if !is_access {
            continue;
        }
        let key = builder.key_text(step.item);
        let value = step.value.map(|value| value_of(&mut builder, value));
        let first = initial.get(step.item).map(|value| value_of(&mut builder, value));
        first.into_iter().for_each(|first| builder.set_initial_of(key, first));
        let writes = writes.entry(key).or_default();
        while writes.pop_if(|write| all[write.0].is_aborted).is_some() {}
        all[own].micros.push(if step.action == Action::Read {
            Micro::new(
                Function::Read,
                key,
                value.or(writes.last().map(|write| write.1)).or(first).unwrap_or(Value::NULL),
            )
        } else {
            let value = value.unwrap_or_else(|| builder.int(now));
            writes.push((own, value));
            Micro::new(Function::Write, key, value)
        });
    }
    for (key, writes) in writes {
        let mut seen = FxHashSet::default();
        let last = writes.iter().rev().filter(|write| !all[write.0].is_aborted && seen.insert(write.0));
        let mut order: Vec<OpId> = last.map(|write| OpId::from_index(write.0)).collect();
        order.reverse();
        builder.set_version_order(key, order);
    }
    for (one, number) in all.iter().zip(0..) {
        let (line, start) = one.first.unwrap_or_default();
        let outcome = if one.is_aborted { Outcome::Fail } else { Outcome::Ok };
        let plain =
            Operation::new(builder.process_text(log.process_name(number)), Function::Txn, &one.micros);
        let operation =
            Operation { outcome, start: Some(start), end: Some(one.last), line: line.into(), ..plain };
        builder.push(&operation).map_err(|error| FormatError::history(source.name, line.into(), error))?;
    }
    builder.set_made_up_times(MadeUpTimes::Positions);
    source.finish(builder).map(|history| if log.is_schedule() { history.with_protocol(log) } else { history })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schedules_are_known() {
        for (text, is) in [
            ("r1(A) w2(A) c2 w1(A) c1", true),
            ("R1(A); W1(A); a1;", true),
            ("r₁(A) w₂(A)", true),
            ("w1(x,5) r2(x)", true),
            ("T1:R(A), T2:W(A), T2:Commit", true),
            ("T1: R(A)1, W(B)2\nT2: R(B)2", false),
            ("r1(A)", false),
            ("r1 w2", false),
            ("{\"process\":1}", false),
        ] {
            assert_eq!(is_schedule(text.as_bytes()), is, "{text}");
        }
    }
}
