//! The roles of a field that only updates have: a condition, or a flag that deletes or refuses.

use super::column::{Column, Context, is_blank};
use super::derived::is_word;
use super::reading::Reading;
use super::settled::means_success;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Mapping, Place, Rule, Test, last_part};
use crate::names::{self, Member, Verb};
use crate::words::is_of_removal;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, OpId, Outcome, Value};
use tribunal_history::spec::SpecKind;

/// A condition is fresh if the key has had it within this many changes before the overlapping ones.
const RECENT: usize = 8;

/// A flag has at most this many values.
const FLAG_VALUES: usize = 3;

pub(super) fn readings(column: &Arc<Column>, others: &[Arc<Column>], context: &Context<'_>) -> Vec<Reading> {
    let mut readings = Vec::from_iter(unknown_outcome(column));
    if column.set().any(|cell| context.is_read(cell.0)) {
        return readings;
    }
    readings.extend(expected_value(column, context));
    readings.extend(others.iter().find_map(|versions| expected_version(column, versions, context)));
    readings.extend(flags(column, context));
    readings
}

/// A flag that is named like an unknown outcome. Under any other name that reading would explain too many violations.
fn unknown_outcome(column: &Arc<Column>) -> Option<Reading> {
    let yes = Datum::Bool(true);
    (names::outcome(&column.name) == Some(Outcome::Info) && column.set().all(|cell| *cell.1 == yes)).then(
        || {
            let then = Effect { outcome: Some(Outcome::Info.name()), ..Effect::default() };
            let rules = vec![Rule { when: vec![(column.name.clone(), Test::is(yes.clone()))], then }];
            let mapping = Mapping { rules, ..Mapping::default() };
            Reading::new(column, "it says that the outcome is unknown", Risk::MayAccuse, mapping)
        },
    )
}

fn is_write(op: OpId, context: &Context<'_>) -> bool {
    matches!(context.kind(op), Function::Write | Function::Put)
}

/// The value that an operation has left or found in its register.
pub(super) fn held(op: OpId, context: &Context<'_>) -> Option<Datum> {
    let has_value = is_write(op, context) || context.kind(op) == Function::Cas || context.is_read(op);
    if has_value { context.history.values().get(context.value(op)) } else { None }
}

/// A condition that is the value which the key must have.
fn expected_value(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let is_initial = |value: &Datum| {
        context.initial.contains(value)
            || history.values().find(value).is_some_and(|value| {
                value == history.default_initial()
                    || history.initial_values().any(|initial| initial.1 == value)
            })
    };
    let held = |op| held(op, context);

    // A zero is no condition, unless the keys may hold it.
    let is_value = |value: &Datum| {
        let handle = history.values().find(value);
        *value != Datum::Null
            && (is_initial(value) || history.ops().any(|op| Some(context.value(op)) == handle))
    };
    column.values().any(|cell| is_write(cell.0, context)).then_some(())?;
    let blanks: BTreeSet<&Datum> =
        column.cells.iter().map(|cell| &cell.1).filter(|value| is_blank(value)).collect();
    let blanks: BTreeSet<Datum> = blanks.into_iter().filter(|value| !is_value(value)).cloned().collect();
    let is_named = Member::called(last_part(&column.name)) == Some(Member::Old);
    let condition = |op| column.get(op).filter(|value| !blanks.contains(value));
    column.set().all(|cell| is_write(cell.0, context)).then_some(())?;
    column.values().any(|cell| condition(cell.0).is_some()).then_some(())?;
    if !is_named && (column.set().next().is_none() || !had_before(context, &condition, &held, &is_initial)) {
        return None;
    }

    let test = if blanks.is_empty() { Test::Present(true) } else { Test::NoneOf(blanks) };
    let then = Effect {
        f: Some(Function::Cas.name().into()),
        fields: vec![Place::new(Member::Old.name(), &column.name)],
        ..Effect::default()
    };
    of_writes(column, "it is the value that the write expects", Risk::Both, &test, &then)
}

/// A condition that is the version which the key must have, where another unused field has the versions.
fn expected_version(column: &Arc<Column>, versions: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let is_register =
        |op| matches!(history.function(op), Function::Write | Function::Put | Function::Read | Function::Cas);
    let condition = |op| column.get(op).filter(|value| !is_blank(value));
    if column.name == versions.name || column.set().next().is_none() || !history.ops().all(is_register) {
        return None;
    }

    // One version stands for one value. A row number does too, but it never repeats.
    let mut values = FxHashMap::default();
    let mut known = versions.set().filter(|cell| context.is_ok(cell.0));
    known
        .all(|(op, version)| {
            *values.entry((context.object(op), version)).or_insert(context.value(op)) == context.value(op)
        })
        .then_some(())?;
    let reads_back = versions.set().any(|cell| context.is_read(cell.0))
        && versions.set().any(|cell| !context.is_read(cell.0));
    if reads_back && values.len() == versions.set().filter(|cell| context.is_ok(cell.0)).count() {
        return None;
    }
    had_before(context, &condition, &|op| versions.get(op).cloned(), &|_| false).then_some(())?;

    let mut reading =
        Reading::of_field(column, "expected_version", "it is the version that the write expects", Risk::Both);
    reading.mapping.spec = Some(SpecKind::TaggedRegister.name().into());
    if !matches!(Member::called(&versions.name), Some(Member::Result | Member::Version)) {
        reading.mapping.add_field(Member::Version.name(), &versions.name);
    }
    reading.columns.push(Arc::clone(versions));
    Some(reading)
}

/// Whether the condition of each successful write is something that its key held before, and most are fresh.
fn had_before<'c>(
    context: &Context<'_>,
    condition: &dyn Fn(OpId) -> Option<&'c Datum>,
    held: &dyn Fn(OpId) -> Option<Datum>,
    is_initial: &dyn Fn(&Datum) -> bool,
) -> bool {
    let of_writes = |op| condition(op).filter(|_| is_write(op, context));
    let Freshness { fresh, stale, never } = Freshness::of(context, &of_writes, held, is_initial);
    never == 0 && fresh + stale > 0 && (stale <= 1 || stale <= fresh)
}

/// How many successful operations name something that their key held just before them, earlier, and never.
#[derive(Default)]
pub(super) struct Freshness {
    pub(super) fresh: usize,
    pub(super) stale: usize,
    pub(super) never: usize,
}

impl Freshness {
    pub(super) fn of<'c>(
        context: &Context<'_>,
        named: &dyn Fn(OpId) -> Option<&'c Datum>,
        held: &dyn Fn(OpId) -> Option<Datum>,
        is_initial: &dyn Fn(&Datum) -> bool,
    ) -> Self {
        let history = context.history;
        let mut by_key: FxHashMap<_, Vec<(OpId, Datum)>> = FxHashMap::default();
        for op in context.by_start().filter(|&op| history.outcome(op) != Outcome::Fail) {
            by_key.entry(context.object(op)).or_default().extend(held(op).map(|value| (op, value)));
        }

        let start = |op: OpId| if history.is_timed() { history.start(op) } else { i64::from(op.0) };
        let end = |op: OpId| if history.is_timed() { history.end(op) } else { i64::from(op.0) };
        let mut first = FxHashMap::default();
        for (key, held) in &by_key {
            held.iter().for_each(|(op, value)| _ = first.entry((key, value)).or_insert(*op));
        }

        let mut counts = Self::default();
        for op in history.ops().filter(|&op| context.is_ok(op)) {
            let (Some(expected), key) = (named(op), context.object(op)) else { continue };
            let held = by_key.get(&key).map_or(&[][..], Vec::as_slice);
            let before = held[..held.partition_point(|other| start(other.0) <= end(op))]
                .iter()
                .rev()
                .filter(|other| other.0 != op);
            let mut is_overwritten = false;
            let mut recent = before
                .take(RECENT)
                .take_while(|other| !std::mem::replace(&mut is_overwritten, end(other.0) < start(op)));

            if recent.any(|other| other.1 == *expected) || !is_overwritten && is_initial(expected) {
                counts.fresh += 1;
            } else if is_initial(expected)
                || first.get(&(&key, expected)).is_some_and(|&other| other != op && start(other) <= end(op))
            {
                counts.stale += 1;
            } else {
                counts.never += 1;
            }
        }
        counts
    }
}

/// The readings in which one value of a flag deletes, or refuses.
fn flags(column: &Arc<Column>, context: &Context<'_>) -> Vec<Reading> {
    let mut values = BTreeSet::new();
    for (_, value) in column.values() {
        values.insert(value);
        if values.len() > FLAG_VALUES || !matches!(value, Datum::Bool(_) | Datum::Int(0 | 1) | Datum::Text(_))
        {
            return Vec::new();
        }
    }

    let history = context.history;
    let updates = history.ops().filter(|&op| context.is_ok(op) && !context.is_read(op)).count();
    // A checksum or an id is new with each update.
    if values.len() >= updates.max(2)
        && values.iter().all(|value| matches!(value, Datum::Text(_)) && !is_word(value))
    {
        return Vec::new();
    }

    let is_yes = |value: &Datum| {
        *value == Datum::Bool(true) || *value == Datum::Int(1) && values.contains(&Datum::Int(0))
    };
    let mut readings = Vec::new();
    for &value in &values {
        let flagged = || {
            column.values().filter(move |cell| cell.1 == value && context.is_ok(cell.0)).map(|cell| cell.0)
        };
        let is_on_all = flagged().count() == updates && updates > 1;
        if flagged().next().is_none()
            || flagged().any(|op| context.is_read(op))
            || is_on_all
            || *value == Datum::Int(0)
        {
            continue;
        }

        let is_rare = is_yes(value) && 2 * flagged().count() <= updates;
        let is_unseen = is_rare && are_unseen(flagged(), context);
        let test = Test::is(value.clone());
        let is_success = means_success(context.mapping, &column.name, value);
        let may_delete = !is_success || is_of_removal(&column.name);
        if may_delete
            && flagged().all(|op| is_write(op, context))
            && flagged().any(|op| context.value(op) != Value::NULL)
        {
            let then = Effect { f: Some(Verb::Delete.name().into()), ..Effect::default() };
            let risk =
                Risk::of_role(is_unseen || !is_blank(value) && write_nothing_new(column, value, context));
            readings.extend(of_writes(column, "it deletes the key", risk, &test, &then));
        }
        if is_success {
            continue;
        }

        let then = Effect { outcome: Some(Outcome::Fail.name()), ..Effect::default() };
        let rules = vec![Rule { when: vec![(column.name.clone(), test)], then }];
        readings.push(Reading::new(
            column,
            "it says that the operation had no effect",
            Risk::of_role(is_unseen),
            Mapping { rules, ..Mapping::default() },
        ));
    }
    readings
}

/// Whether these updates store values, and at most one of those was read. More would show that the flag does not keep them from being
/// stored.
fn are_unseen(updates: impl Iterator<Item = OpId> + Clone, context: &Context<'_>) -> bool {
    use Function::{Enqueue, Insert, Push, Put, Write};
    let stored = |op| (context.object(op), context.value(op));
    let seen: FxHashSet<_> = context.history.ops().filter(|&op| context.is_read(op)).map(stored).collect();

    updates.clone().all(|op| matches!(context.kind(op), Write | Put | Enqueue | Push | Insert))
        && updates.filter(|&op| seen.contains(&stored(op))).count() <= 1
}

/// Whether each write with this flag has a blank value, or the one that its key already had, as a tombstone does.
fn write_nothing_new(column: &Column, flag: &Datum, context: &Context<'_>) -> bool {
    let mut last = FxHashMap::default();
    context.by_start().filter(|&op| is_write(op, context) && context.is_ok(op)).all(|op| {
        let value = context.value(op);
        let is_repeated = last.insert(context.object(op), value) == Some(value);
        column.get(op) != Some(flag)
            || is_repeated
            || context.history.values().get(value).is_some_and(|value| is_blank(&value))
    })
}

/// The reading that is one rule for the writes whose field passes a test.
fn of_writes(
    column: &Arc<Column>,
    meaning: &'static str,
    risk: Risk,
    test: &Test,
    then: &Effect,
) -> Option<Reading> {
    let functions = (&column.writes[..], &[Function::Write, Function::Put][..]);
    Reading::of_rule(column, (meaning, risk), functions, (test, then))
}
