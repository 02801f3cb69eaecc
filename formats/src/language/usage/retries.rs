//! Joins the attempts of one request: the updates of a client that share the id which `request` names.
//!
//! The operation runs from the first start to the first successful end. It is `ok` if an attempt is, `fail` if all are, and otherwise
//! `info`. Outcomes are known only in the standard form, so this is the last step.

use super::record::Attempt;
use super::{Op, Record, apply, keys, overlap, pairs};
use crate::clock::Typed;
use crate::error::{Cause, ErrorKind, FormatError, shorten};
use crate::mapping::{Mapping, Place, Warning};
use crate::names::{Member, Verb};
use crate::recording::Source;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;
use tribunal_history::advice::{Message, at_line, say};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::named::{Call, Definition};

/// What has become of the requests that were sent again.
#[derive(Default, Debug)]
pub(crate) struct Retries {
    /// For the line of each: those of its later attempts.
    pub(crate) lines: BTreeMap<u64, Vec<u64>>,
    pub(super) count: u64,
    /// Some client made another call between two attempts, so it has several in flight.
    pub(crate) overlap: bool,
    /// The line of such a request in a history without times, where only an unknown outcome leaves its place open.
    unplaced: Option<u64>,
    /// The lines of two attempts that seem to be of one client under two names.
    renamed: Option<[u64; 2]>,
}

impl Retries {
    pub(super) fn warnings(&self) -> impl Iterator<Item = Warning> {
        let unplaced = self.unplaced.map(unplaced_request);
        unplaced.into_iter().chain(self.renamed.map(renamed_client)).map(Warning::new)
    }
}

fn unplaced_request(line: u64) -> Message {
    let why = " counts as unanswered, because its client made other calls before the retry";
    Message::new(say("the request of ") + at_line(line) + why)
        .help("record \"start\" and \"end\" to check that it took effect")
}

fn renamed_client([first, second]: [u64; 2]) -> Message {
    let repeats = at_line(second) + " repeats the request of " + at_line(first);
    Message::new(repeats + " as another process, and was not joined with it")
        .help("let a client keep its name after a timeout")
}

/// Takes the id out of a record, unless one of the `other` entries needs that field too.
pub(super) fn take_id(row: &mut Record, place: &Place, other: &Mapping) {
    let mut id = None;
    if let Some(path) = place.paths.iter().find(|path| apply::has(row, path)) {
        let is_shared = other.places().any(|place| place.paths.contains(path));
        id = if is_shared { apply::take(&mut row.clone(), path) } else { apply::take(row, path) };
    }

    let id = id.map(|(id, _)| id).filter(|id| *id != Datum::Null && *id != Datum::text(""));
    row.attempt = Some(Box::new(Attempt { id, ..Attempt::default() }));
}

pub(super) fn note_client(row: &mut Record) {
    if let Some(mut attempt) = row.attempt.take() {
        attempt.client = row.get(Member::Process).cloned();
        row.attempt = Some(attempt);
    }
}

/// Notes what the updates ask for. `definition` is the data type, if its calls go by name.
pub(super) fn note_arguments(rows: &mut [Record], definition: Option<&Definition>) {
    for row in rows {
        let Some(mut attempt) = row.attempt.take() else { continue };
        attempt.arguments = attempt.arguments.or_else(|| arguments(row, definition));
        row.attempt = Some(attempt);
    }
}

/// `None` for a read.
fn arguments(row: &Record, definition: Option<&Definition>) -> Option<Vec<Option<Datum>>> {
    let function = row.verb().map(Verb::function).filter(|_| definition.is_none());
    let call = definition.zip(row.function()).and_then(|(definition, name)| definition.call(name));
    if call.is_some_and(Call::looks)
        || matches!(function, Some(Function::Read | Function::Contains | Function::Keys | Function::Echo))
    {
        return None;
    }

    let value = match row.some(Member::Value) {
        Some(Datum::List(steps)) if keys::has_steps(row) => {
            let updates: Vec<Datum> = steps.iter().filter(|step| !is_read(step)).cloned().collect();
            Some(Datum::List(Some(updates).filter(|updates| !updates.is_empty())?))
        }
        _ if function.is_some_and(Function::returns_value) => None,
        value => value.cloned(),
    };
    let others = [Member::Key, Member::Lock, Member::Old, Member::New, Member::Mode, Member::Permits];
    Some(
        [row.recorded().map(Datum::text), value]
            .into_iter()
            .chain(others.map(|member| row.some(member).cloned()))
            .collect(),
    )
}

fn is_read(step: &Datum) -> bool {
    matches!(apply::inside(step, Some("0")), Some(Datum::Text(name)) if crate::meaning::is_reading_step(name))
}

/// An operation, before it is joined with others.
#[derive(Clone, Copy)]
struct Try {
    op: Op,
    outcome: Outcome,
    /// How many calls its client began before it.
    turn: usize,
}

/// # Errors
/// If the attempts of a request differ in what they ask for, or in a successful result.
pub(super) fn join(rows: &mut Vec<Record>, source: &Source<'_>) -> Result<Retries, FormatError> {
    let requests = requests(rows);
    let mut retries = Retries { renamed: renamed(rows, &requests), ..Retries::default() };
    let (mut ops, mut is_dropped) = (Vec::new(), vec![false; rows.len()]);

    for attempts in requests {
        if let [only] = attempts[..] {
            ops.push(only.op);
            continue;
        }
        confirm_same(rows, &attempts, source.name)?;

        let line = rows[attempts[0].op.call].line;
        let later = attempts.iter().map(|attempt| rows[attempt.op.call].line).filter(|&later| later != line);
        retries.lines.insert(line, later.collect());
        retries.count += 1;

        let op = merge(rows, &attempts, &mut retries);
        for at in attempts.iter().flat_map(|attempt| attempt.op.answer.into_iter().chain([attempt.op.call])) {
            is_dropped[at] = at != op.call && Some(at) != op.answer;
        }
        ops.push(op);
    }

    // The builder finds the lanes of whole operations by itself.
    if retries.overlap || source.options.mapping.overlap {
        ops.retain(|op| op.answer != Some(op.call));
        for row in rows.iter_mut().filter(|row| row.event().is_some() && row.function().is_some()) {
            if let Some(client) = client(row).cloned() {
                row.set(Member::Process, client);
            }
        }
        overlap::assign_lanes(rows, &ops, source.options.mapping.abandoned);
    }

    let mut is_dropped = is_dropped.into_iter();
    rows.retain(|_| is_dropped.next() == Some(false));
    Ok(retries)
}

/// All operations by their requests, each in the order of their starts.
fn requests(rows: &[Record]) -> Vec<Vec<Try>> {
    let mut ops = pairs(rows);
    ops.sort_by_cached_key(|op| time(&rows[op.call], Member::Start));

    let mut requests: Vec<Vec<Try>> = Vec::new();
    let (mut by_id, mut turns) = (FxHashMap::default(), FxHashMap::default());
    for op in ops {
        let call = &rows[op.call];
        let update = call.attempt.as_ref().filter(|attempt| attempt.arguments.is_some());
        let at = match update.zip(id(rows, op)) {
            Some((update, id)) => *by_id.entry((client(call), id, update.item)).or_insert(requests.len()),
            None => requests.len(),
        };
        if at == requests.len() {
            requests.push(Vec::new());
        }

        let outcome = op.answer.and_then(|at| rows[at].outcome()).unwrap_or(Outcome::Info);
        let turn = turns.entry((client(call), update.map_or(0, |update| update.item))).or_insert(0);
        requests[at].push(Try { op, outcome, turn: *turn });
        *turn += 1;
    }
    requests
}

/// Many recorders go on as a new process after a timeout. Its first call then repeats the last one of the old process.
fn renamed(rows: &[Record], requests: &[Vec<Try>]) -> Option<[u64; 2]> {
    let last: FxHashMap<_, _> =
        requests.iter().map(|attempts| (client(&rows[attempts[0].op.call]), attempts[0].turn)).collect();

    let mut unanswered = FxHashMap::default();
    for attempts in requests {
        let (Try { op, outcome, turn }, call) = (attempts[0], &rows[attempts[0].op.call]);
        let Some(request) =
            id(rows, op).zip(call.attempt.as_ref().and_then(|attempt| attempt.arguments.as_ref()))
        else {
            continue;
        };

        if turn == 0
            && let Some(&earlier) = unanswered.get(&request)
        {
            return Some([earlier, call.line]);
        }
        if outcome == Outcome::Info && attempts.len() == 1 && last[&client(call)] == turn {
            unanswered.insert(request, call.line);
        }
    }
    None
}

fn confirm_same(rows: &[Record], attempts: &[Try], file: &str) -> Result<(), FormatError> {
    let error = |first: &Try, other: &Try, what: &str| {
        let id = id(rows, first.op).map(|id| shorten(&id.to_string())).unwrap_or_default();
        let why = format!(", because both are attempts of the request {id}");
        let expected = say("that of ") + at_line(rows[first.op.call].line) + why;
        let error = FormatError::new(file, rows[other.op.call].line, 0, &format!("another {what}"), expected);
        error.kind(ErrorKind::Unexplained).cause(Cause::Entry)
    };

    let arguments = |attempt: &Try| rows[attempt.op.call].attempt.as_ref().map(|attempt| &attempt.arguments);
    if let Some(other) = attempts.iter().find(|other| arguments(other) != arguments(&attempts[0])) {
        return Err(error(&attempts[0], other, "function, key or argument")
            .help("each request of a client needs an id of its own"));
    }

    let mut successes = attempts.iter().filter(|attempt| attempt.outcome == Outcome::Ok);
    if let Some(first) = successes.next()
        && let Some(other) = successes.find(|other| result(rows, other.op) != result(rows, first.op))
    {
        return Err(error(first, other, "result").help("the store may have applied the request twice"));
    }
    Ok(())
}

/// All that a successful operation has returned. A previous value is a part of its call by now.
fn result(rows: &[Record], op: Op) -> [Option<&Datum>; 7] {
    let (call, response) = (&rows[op.call], &rows[op.answer.unwrap_or(op.call)]);
    [
        call.get(Member::F),
        call.some(Member::Value),
        response.some(Member::Value).or(call.some(Member::Value)),
        response.some(Member::Ok).filter(|ok| **ok != Datum::Bool(true)),
        response.some(Member::Result),
        response.some(Member::Fence),
        response.state_after(),
    ]
}

/// Makes one operation of several attempts, and returns the records that it keeps.
fn merge(rows: &mut [Record], attempts: &[Try], retries: &mut Retries) -> Op {
    let successes = attempts.iter().enumerate().filter(|(_, attempt)| attempt.outcome == Outcome::Ok);
    let end = |op: Op| op.answer.map(|at| (time(&rows[at], Member::End), at));
    let first = attempts[0];
    let Some((before, &success)) = successes.min_by_key(|(_, attempt)| end(attempt.op)) else {
        if attempts.iter().any(|attempt| attempt.outcome == Outcome::Info) {
            make_unknown(rows, first);
        }
        return first.op;
    };

    let begun = rows[first.op.call].clone();
    if success.turn - first.turn > before && client(&begun).is_some() {
        if begun.event().is_none() && begun.some(Member::Start).is_none() {
            retries.unplaced.get_or_insert(begun.line);
            make_unknown(rows, first);
            return first.op;
        }
        retries.overlap = true;
    }

    // The successful call takes the place of the first one, because its result may have changed its function.
    rows.swap(first.op.call, success.op.call);
    let call = &mut rows[first.op.call];
    call.line = begun.line;
    call.offset = begun.offset;
    call.place = begun.place;
    for member in [Member::Start, Member::Time, Member::Index] {
        begun.get(member).into_iter().for_each(|time| call.set(member, time.clone()));
    }

    let is_whole = success.op.answer == Some(success.op.call);
    Op { call: first.op.call, answer: if is_whole { Some(first.op.call) } else { success.op.answer } }
}

fn make_unknown(rows: &mut [Record], attempt: Try) {
    if let Some(at) = attempt.op.answer.filter(|_| attempt.outcome == Outcome::Fail) {
        rows[at].leave_out(Member::Ok);
        rows[at].set_outcome(Outcome::Info.name());
    }
}

/// The id of an operation. An impossible response is a violation by itself, so it is never joined.
fn id(rows: &[Record], op: Op) -> Option<&Datum> {
    let mut events = [op.call].into_iter().chain(op.answer);
    events.find_map(|at| rows[at].request()).filter(|_| !rows[op.call].is_impossible())
}

fn client(row: &Record) -> Option<&Datum> {
    row.attempt.as_ref()?.client.as_ref()
}

fn time(row: &Record, member: Member) -> Option<(i64, u32)> {
    Typed::of(row.get(member)?).map(Typed::rank)
}
