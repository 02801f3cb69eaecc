//! The roles of a field that reads and updates have alike: part of the key, the id of a transaction, a time.

use super::column::{Column, Context, time};
use super::derived::{follows_from_value, travels_with_value};
use super::reading::Reading;
use crate::clock::is_never;
use crate::language::risk::Risk;
use crate::mapping::{DURATION, Mapping, TXN};
use crate::names::Member;
use crate::words::fields::{Word, word};
use rustc_hash::{FxHashMap, FxHashSet};
use std::cell::LazyCell;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, ProcessId, Value};

/// A field follows from the client if this many operations repeat the value of an earlier one of their client.
const REPEATS: usize = 4;

/// Transactions have at most this many statements on average. Where each client has only one, they are shorter.
const STATEMENTS: usize = 16;
const STATEMENTS_OF_AN_EXAMPLE: usize = 6;

pub(super) fn readings(column: &Arc<Column>, others: &[Arc<Column>], context: &Context<'_>) -> Vec<Reading> {
    [key(column, context), transaction(column, context)]
        .into_iter()
        .flatten()
        .chain(clock(column, others, context))
        .collect()
}

fn key(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let is_constant =
        column.cells.len() == history.len() && column.cells.windows(2).all(|two| two[0].1 == two[1].1);
    let may_leak =
        LazyCell::new(|| may_name_objects(column, context) && changes_with_updates(column, context));
    if history.has(Function::Txn) || is_constant || is_soon_refuted(column, context) && !*may_leak {
        return None;
    }

    let is_lock = history.key_count() == 0;
    let looks = |op| context.is_read(op) || matches!(history.function(op), Function::Release | Function::Cas);
    let covers =
        history.ops().filter(|&op| context.is_ok(op) && column.get(op).is_none()).count() * 2 < history.len();
    if !covers
        || column.follows_from(history, 0, |op| context.object(op))
        || column.follows_from(history, REPEATS, |op| history.process(op))
        || column.follows_from(history, 1, |op| context.function(op))
    {
        return None;
    }

    let updated: FxHashSet<&Datum> =
        column.values().filter(|cell| !looks(cell.0)).map(|cell| cell.1).collect();
    let has_updates = !updated.is_empty() && !is_lock && !history.has(Function::Call);
    let mut seen = FxHashSet::default();
    let is_shared = match has_updates {
        true => column.values().any(|(op, value)| looks(op) && updated.contains(value)),
        false => column.values().any(|cell| !seen.insert(cell.1)),
    };
    if !is_shared {
        return None;
    }
    let risk = match reads_stay_apart(column, context) {
        Some(fits_closely) => Risk::of_role(fits_closely),
        None if *may_leak => Risk::MayHide,
        None => return None,
    };

    let member = if is_lock { Member::Lock } else { Member::Key };
    let is_named = history.ops().any(|op| context.object(op).is_some_and(|name| name != Value::NULL));
    (!follows_from_value(column, context, is_named))
        .then(|| of_key(column, context, (member, is_named), risk))
}

/// Whether a field has a few values that reads and updates of one key share, as a tenant has. If reads return what was written under
/// another value, it is either no part of the key or the sign of a leak, and no check can tell which.
pub(crate) fn may_name_objects(column: &Column, context: &Context<'_>) -> bool {
    const FIRST: usize = 1 << 12;

    let cells = || column.values().take(FIRST);
    let of = |reads: bool| -> FxHashSet<&Datum> {
        cells().filter(|cell| context.is_read(cell.0) == reads).map(|cell| cell.1).collect()
    };
    let (read, updated) = (of(true), of(false));
    let mut first = FxHashMap::default();

    cells().all(|cell| matches!(cell.1, Datum::Text(_) | Datum::Int(_)))
        && crate::names::units::time_unit(&column.name).is_none()
        && read.union(&updated).count()
            <= (cells().count() / 2).max(2 + usize::from(!read.is_disjoint(&updated)))
        && (!read.is_disjoint(&updated) || cells().all(|cell| time(cell.1).is_none()))
        && cells().any(|(op, value)| *first.entry(context.object(op)).or_insert(value) != value)
        && !column.follows_from(context.history, REPEATS, |op| context.function(op))
}

/// Whether values of the field take turns, and change far more often from one update of a key to the next than from an update to
/// a read of it. A node or a phase changes on both alike, so the few reads may have seen the data of another tenant.
fn changes_with_updates(column: &Column, context: &Context<'_>) -> bool {
    let mut by_key = FxHashMap::default();
    // Without times, a read may stand before the update that it saw.
    let updates = context.history.ops().filter(|&op| context.stores(op));
    let mut by_value = FxHashMap::from_iter(updates.map(|op| (context.cell(op), column.get(op))));
    let mut of_updates = Vec::new();
    let mut of_reads = Vec::new();
    for op in context.by_start() {
        let own = column.get(op);
        if context.stores(op) {
            of_updates.extend(by_key.insert(context.object(op), own).map(|last| last != own));
            by_value.insert(context.cell(op), own);
        } else if is_read_of_value(op, context) {
            of_reads.extend(by_value.get(&context.cell(op)).map(|&written| written != own));
        }
    }
    let rate = |all: &[bool]| all.iter().filter(|&&differs| differs).count() as f64 / all.len().max(1) as f64;
    rate(&of_updates) >= (3.0 * rate(&of_reads)).max(0.25) && !is_epoch(column, context)
}

/// Whether a field never returns to an earlier value. A term or a phase is the same for all clients at a time.
fn is_epoch(column: &Column, context: &Context<'_>) -> bool {
    let mut values: Vec<&Datum> = context.by_start().filter_map(|op| column.get(op)).collect();
    values.dedup();
    values.iter().collect::<FxHashSet<_>>().len() == values.len()
}

/// Whether one of the first reads shows that reads do not [stay apart](reads_stay_apart). For most fields, that spares the tables.
fn is_soon_refuted(column: &Column, context: &Context<'_>) -> bool {
    const FIRST: usize = 1 << 12;

    let mut fields = FxHashMap::default();
    let stray = context.history.ops().take(FIRST).find(|&op| {
        if context.stores(op) {
            fields.insert(context.cell(op), column.get(op));
        }
        is_read_of_value(op, context)
            && fields.get(&context.cell(op)).is_some_and(|&field| field != column.get(op))
    });

    stray.is_some_and(|read| {
        let (cell, field) = (context.cell(read), column.get(read));
        !context
            .history
            .ops()
            .any(|op| column.get(op) == field && context.stores(op) && context.cell(op) == cell)
    })
}

fn is_read_of_value(op: OpId, context: &Context<'_>) -> bool {
    use Function::{Dequeue, Poll, Pop, Read};
    matches!(context.kind(op), Read | Dequeue | Pop | Poll) && context.value(op) != Value::NULL
}

/// The reading in which a column is the key or the lock, or a part of it if operations are `is_named` by one already.
pub(super) fn of_key(
    column: &Arc<Column>,
    context: &Context<'_>,
    (member, is_named): (Member, bool),
    risk: Risk,
) -> Reading {
    // The standard name stands for the field that has this meaning so far.
    let with = |own: &[Box<str>]| {
        let mut mapping = Mapping::default();
        mapping.add_field(member.name(), &column.name);
        own.iter().for_each(|path| mapping.add_field(member.name(), path));
        if is_named && own.is_empty() {
            mapping.add_field(member.name(), member.name());
        }
        mapping
    };
    let meaning = match (member == Member::Lock, is_named) {
        (false, true) => "it is part of the key",
        (false, false) => "it is the key",
        (true, _) => "it names the lock",
    };
    Reading {
        standard: Some(with(&[])),
        ..Reading::new(column, meaning, risk, with(context.mapping.paths(member)))
    }
}

/// Where several fields may each be a part of the key, adds the reading in which all of them are.
pub(crate) fn join_keys<'r>(readings: impl Iterator<Item = &'r Reading>) -> Option<Reading> {
    let is_key =
        |reading: &&Reading| !reading.mapping.paths(Member::Key).is_empty() && reading.part.is_none();
    let keys: Vec<&Reading> = readings.filter(is_key).collect();
    let [first, _, ..] = keys[..] else { return None };

    let all = |mapping: &dyn Fn(&Reading) -> Option<&Mapping>| {
        let mut all = Mapping::default();
        let own = mapping(first).into_iter().flat_map(|mapping| mapping.paths(Member::Key));
        for path in keys.iter().map(|key| &key.columns[0].name).chain(own) {
            all.add_field(Member::Key.name(), path);
        }
        all
    };
    Some(Reading {
        meaning: "it and other fields are parts of the key".into(),
        risk: Risk::MayAccuse,
        mapping: all(&|key| Some(&key.mapping)),
        standard: Some(all(&|key| key.standard.as_ref())),
        columns: keys.iter().map(|key| Arc::clone(&key.columns[0])).collect(),
        part: None,
        replaces_results: false,
        names_deletes: false,
    })
}

/// `None` if a read returns a value that was written only under other values of the field. Otherwise whether nearly all reads have
/// the field's value of the last write of their result. Where few values are written again and again, only that means something.
fn reads_stay_apart(column: &Column, context: &Context<'_>) -> Option<bool> {
    let history = context.history;
    let stores = |op| context.stores(op);
    let stored = |op| context.cell(op);
    let all: FxHashSet<_> = history.ops().filter(|&op| stores(op)).map(stored).collect();
    let own: FxHashSet<_> =
        history.ops().filter(|&op| stores(op)).map(|op| (stored(op), column.get(op))).collect();

    let (mut last, mut matches, mut misses) = (FxHashMap::default(), 0, 0);
    for op in context.by_start() {
        if stores(op) {
            last.insert(stored(op), column.get(op));
        } else if is_read_of_value(op, context) && all.contains(&stored(op)) {
            own.contains(&(stored(op), column.get(op))).then_some(())?;
            if last.get(&stored(op)).is_none_or(|&value| value == column.get(op)) {
                matches += 1;
            } else {
                misses += 1;
            }
        }
    }
    Some(matches + misses > 0 && misses <= 1 && (matches == 0 || matches >= 4 * misses))
}

/// The reading in which the recorded process is only a program or a thread of a pool. With times, overlapping
/// calls would show that.
pub(crate) fn client(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    let history = context.history;
    let is_time = matches!(word(&column.name), Some(Word::Clock(..) | Word::Lasts));
    if history.is_timed() || history.is_picture() || is_time || column.values().count() < history.len() {
        return None;
    }

    // With a client for each operation, no order would be left to violate.
    let mut names = FxHashSet::default();
    for (_, name) in column.values() {
        names.insert(name);
        (matches!(name, Datum::Int(_) | Datum::Text(_)) && 2 * names.len() <= history.len()).then_some(())?;
    }

    let is_derived = column.follows_from(history, 0, |op| context.object(op))
        || column.follows_from(history, 0, |op| context.function(op))
        || column.follows_from(history, 0, |op| history.process(op));
    (!is_derived)
        .then(|| Reading::of_field(column, Member::Process.name(), "it names the client", Risk::Explains))
}

/// Whether a field may name the clients that a history lacks: all operations have one of a few names in it,
/// and those with one name do not overlap.
pub(crate) fn may_name_clients(column: &Column, context: &Context<'_>) -> bool {
    let history = context.history;
    let mut ends = FxHashMap::default();
    let is_next = |op: OpId| match column.get(op) {
        Some(name @ (Datum::Int(_) | Datum::Text(_))) => {
            let end = if context.is_ok(op) { history.end(op) } else { history.start(op) };
            ends.insert(name, end).is_none_or(|last| last <= history.start(op))
        }
        _ => false,
    };
    history.is_timed()
        && context.by_start().all(is_next)
        && (2..history.len()).contains(&ends.len())
        && !column.follows_from(history, REPEATS, |op| context.function(op))
}

fn transaction(column: &Arc<Column>, context: &Context<'_>) -> Option<Reading> {
    use Function::{Append, Cas, Inc, Put, Read, Write};
    let history = context.history;
    let is_id = |cell: (OpId, &Datum)| matches!(cell.1, Datum::Int(_) | Datum::Big(_) | Datum::Text(_));
    if !column.values().all(is_id)
        || !history.ops().all(|op| matches!(history.function(op), Read | Write | Put | Append | Inc | Cas))
    {
        return None;
    }

    let groups = || {
        let processes = (0..history.process_count()).map(ProcessId::from_index);
        let runs = processes.flat_map(|process| {
            history.program_order(process).chunk_by(|&a, &b| column.get(a) == column.get(b))
        });
        runs.filter_map(|run| Some((column.get(run[0])?, run)))
    };
    // A field that follows from the value groups only operations with one value.
    groups()
        .any(|(_, run)| {
            run.iter().any(|&op| {
                context.cell(op) != context.cell(run[0]) || history.function(op) == Inc && op != run[0]
            })
        })
        .then_some(())?;
    let mut seen = FxHashSet::default();
    groups().all(|(id, run)| seen.insert((id, history.process(run[0])))).then_some(())?;

    let statements = column.values().count();
    let is_shared = seen.iter().map(|group| group.0).collect::<FxHashSet<_>>().len() < seen.len();
    let is_of_client = seen.iter().map(|group| group.1).collect::<FxHashSet<_>>().len() == seen.len();
    let longest = if is_of_client { STATEMENTS_OF_AN_EXAMPLE } else { STATEMENTS };
    if statements > longest * seen.len()
        || travels_with_value(column, context)
        || column.follows_from(history, REPEATS, |op| context.object(op))
        || column.follows_from(history, REPEATS, |op| context.function(op))
    {
        return None;
    }

    let risk = match () {
        () if is_shared && is_epoch(column, context) => Risk::IsolationOnly,
        () if is_shared || is_of_client => Risk::AccusesOrHidesIsolation,
        () => Risk::Both,
    };
    Some(Reading::of_field(column, TXN, "it is the id of a transaction", risk))
}

fn clock(column: &Arc<Column>, others: &[Arc<Column>], context: &Context<'_>) -> Vec<Reading> {
    let history = context.history;
    // A transaction of statements has a list of their times.
    let at = |column: &Column, op| match column.get(op)? {
        Datum::List(times) if history.function(op) == Function::Txn => time(times.first()?),
        value => time(value),
    };
    let is_duration = |column: &Column| matches!(word(&column.name), Some(Word::Lasts));
    let grows = |column: &Column| {
        let in_order = |process| {
            history
                .program_order(ProcessId::from_index(process))
                .iter()
                .filter_map(|&op| at(column, op))
                .is_sorted()
        };
        !is_duration(column)
            && history.ops().all(|op| !context.is_ok(op) || at(column, op).is_some())
            && (0..history.process_count()).all(in_order)
    };
    if history.is_timed() || column.values().next().is_none() || !grows(column) {
        return Vec::new();
    }

    // Of two such fields, the one that is never later is the start.
    let is_before = |start: &Column, end: &Column| {
        let is_interval = |op| at(start, op).is_some_and(|start| at(end, op).is_none_or(|end| start <= end));
        let follows = |two: &[OpId]| !context.is_ok(two[0]) || at(end, two[0]) <= at(start, two[1]);
        start.name != end.name
            && grows(start)
            && grows(end)
            && history.ops().all(is_interval)
            && (0..history.process_count())
                .all(|process| history.program_order(ProcessId::from_index(process)).windows(2).all(follows))
    };
    let beside = |member: Member, meaning, role: &str, other: &Arc<Column>| {
        let mut reading = Reading::of_field(column, member.name(), meaning, Risk::LosesTimes);
        reading.mapping.add_field(role, &other.name);
        reading.columns.push(Arc::clone(other));
        reading
    };

    if let Some(end) = others.iter().find(|end| is_before(column, end)) {
        vec![beside(Member::Start, "it is the start", Member::End.name(), end)]
    } else if others.iter().any(|start| is_before(start, column)) {
        Vec::new()
    } else if let Some(duration) = others.iter().find(|other| is_duration(other)) {
        vec![
            beside(Member::Start, "it is the start", DURATION, duration),
            beside(Member::End, "it is the end", DURATION, duration),
        ]
    } else if let Some(end) = others.iter().find(|end| are_close(column, end, history)) {
        vec![overlapping(beside(Member::Start, "it is the start", Member::End.name(), end), context)]
    } else if let Some(start) = others.iter().find(|start| are_close(start, column, history)) {
        vec![overlapping(beside(Member::End, "it is the end", Member::Start.name(), start), context)]
    } else if are_invocations(context) {
        Vec::new()
    } else {
        vec![Reading::of_field(
            column,
            Member::Time.name(),
            "it is the instant of each operation",
            Risk::LosesTimes,
        )]
    }
}

/// Whether two fields give each successful operation an interval that is short beside the whole recording.
/// Neither is then an instant, although the intervals of a client overlap.
fn are_close(start: &Column, end: &Column, history: &History) -> bool {
    let succeeded = history.ops().filter(|&op| history.outcome(op) == Outcome::Ok);
    // A retried request may have the end of an attempt that never returned.
    let returned = succeeded.filter(|&op| !end.get(op).is_some_and(is_never));
    let intervals = returned.map(|op| Some((time(start.get(op)?)?, time(end.get(op)?)?)));
    let Some(intervals) = intervals.collect::<Option<Vec<_>>>() else { return false };

    let starts = intervals.iter().map(|(start, _)| start.0);
    let Some((first, last)) = starts.clone().min().zip(starts.max()) else { return false };
    let longest = first.abs_diff(last).div_ceil(2);
    intervals.iter().all(|(start, end)| start <= end && start.0.abs_diff(end.0) <= longest)
        && intervals.iter().any(|(start, end)| start < end)
}

/// Whether there are reads, and none has a result. The time of such a line is before its operation.
fn are_invocations(context: &Context<'_>) -> bool {
    let mut reads = context.history.ops().filter(|&op| context.is_ok(op) && context.is_read(op)).peekable();
    reads.peek().is_some() && reads.all(|op| context.lacks_result(op))
}

/// The same reading, for clients with several calls in flight.
fn overlapping(mut reading: Reading, context: &Context<'_>) -> Reading {
    reading.mapping.overlap = !context.mapping.overlap;
    reading
}
