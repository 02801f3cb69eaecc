//! From rows to the events of a log.

mod commit;

use super::cell::{elements, name, value, whole};
use super::row::{Field, Row, is_shared};
use crate::clock::{Timed, Typed, Unit};
use crate::error::{ErrorKind, FormatError, found};
use crate::json::Token;
use crate::names::Verb;
use crate::notes::Notes;
use crate::recording::{Parsed, Sink, Source};
use crate::unused::Unused;
use std::collections::BTreeSet;
use tribunal_base::sort::Sort;
use tribunal_history::history::History;
use tribunal_protocols::{Action, Event, Log, NONE, Promises};

/// On an error: what was expected.
pub(super) type Expected<T = ()> = Result<T, &'static str>;

const ACTIONS: &str = "an \"f\" such as send, receive, broadcast, deliver, lead, act, request, enter, exit, update, commit, vote, decide or checkpoint";
const VECTOR: &str =
    "a clock that is an integer, or a vector such as {\"p1\":2,\"p2\":1} with each process once";

/// The logs of an input, one after the other.
pub(super) struct Draft<'a, 's> {
    pub source: &'a Source<'a>,
    sink: Sink<'s>,
    open: Open,
    /// The caller wants no more logs.
    pub is_over: bool,
}

/// The log that is being read.
#[derive(Default)]
struct Open {
    name: String,
    log: Log,
    error: Option<FormatError>,
    notes: Notes,
    unused: Unused,
    unknown: BTreeSet<String>,
    unit: Unit,
    /// Whether messages have names. The first message decides.
    are_named: Option<bool>,
    entries: Vec<(u32, u32)>,
    pending: commit::Pending,
}

impl<'a, 's> Draft<'a, 's> {
    pub(super) fn new(source: &'a Source<'a>, sink: Sink<'s>) -> Self {
        Self { source, sink, open: Open::default(), is_over: false }
    }

    /// Adds a row, which is on this line and has this text.
    #[inline]
    pub(super) fn take(&mut self, row: &Row<'_>, line: u64, text: &[u8]) {
        if let Some(name) = name(row.get(Field::History)).filter(|_| !row.has(Field::F)) {
            self.begin(&name);
        } else if self.open.error.is_none()
            && let Err(expected) = self.open.take(row, u32::try_from(line).unwrap_or(0))
        {
            self.refuse(line, text, expected);
        }
    }

    pub(super) fn refuse(&mut self, line: u64, text: &[u8], expected: &str) {
        self.fail(
            FormatError::new(self.source.name, line, 0, &found(text), expected).kind(ErrorKind::Content),
        );
    }

    /// The first error of a log counts.
    pub(super) fn fail(&mut self, error: FormatError) {
        self.open.error.get_or_insert(error);
    }

    pub(super) fn note(&mut self, note: String) {
        self.open.notes.push(note);
    }

    /// Begins the next log.
    pub(super) fn begin(&mut self, name: &str) {
        if !self.open.name.is_empty() || !self.open.log.ids().is_empty() || self.open.error.is_some() {
            self.finish();
        }
        self.open.name = name.into();
    }

    /// Delivers the log.
    pub(super) fn finish(&mut self) {
        if let Err((line, expected)) = self.open.settle() {
            self.refuse(line.into(), b"commit or abort", expected);
        }
        let Open { name, log, mut error, mut notes, unused, unknown, unit, .. } =
            std::mem::take(&mut self.open);
        match unused.warnings(self.source) {
            Ok(warnings) => notes.extend(warnings),
            Err(strict) => error = error.or(Some(strict)),
        }
        if !unknown.is_empty() {
            notes.push(format!("taken for local events: {}", Vec::from_iter(unknown).join(", ")));
        }
        let history = error.map_or_else(|| Ok(History::of_protocol(log).written_as(unit.clock())), Err);
        let recording = Parsed { notes, ..self.source.recording(&name, history) };
        self.is_over = self.is_over || (self.sink)(recording).is_break();
    }
}

impl Open {
    fn process(&mut self, token: Token<'_>) -> u32 {
        name(token).map_or(NONE, |name| self.log.process(&name))
    }

    fn processes(&mut self, token: Token<'_>) -> Vec<u32> {
        elements(token).into_iter().map(|one| self.process(one)).filter(|&one| one != NONE).collect()
    }

    fn name(&mut self, token: Token<'_>) -> u32 {
        name(token).map_or(NONE, |name| self.log.name(&name))
    }

    fn value(&mut self, token: Token<'_>) -> u32 {
        value(token).map_or(NONE, |value| self.log.name(&value))
    }

    /// The items and values of an object.
    fn items(&mut self, token: Token<'_>) -> Expected<Vec<(u32, u32)>> {
        let expected = "items with their values, such as \"value\":{\"A\":2000}";
        let (mut members, mut items) = (token.object().ok_or(expected)?, Vec::new());
        while let Some((item, value)) = members.member().map_err(|_| expected)? {
            items.push((self.log.name(&item), self.value(value)));
        }
        Ok(items)
    }

    fn header(&mut self, row: &Row<'_>) -> Expected {
        if row.get(Field::Tribunal) != Token::Int(1) {
            return Err("a header of version 1");
        }
        for names in elements(row.get(Field::Promises)).into_iter().filter_map(name) {
            let more =
                Promises::from_name(&names).ok_or("promises that `tribunal models` lists, joined by +")?;
            self.log.claims = self.log.claims.iter().chain(more.iter()).collect();
        }
        let ring = self.processes(row.get(Field::Processes));
        self.log.ring.extend(ring);
        for token in [row.get(Field::Initial), row.get(Field::InitialOf)]
            .into_iter()
            .filter(|&one| one != Token::Absent)
        {
            let items =
                if token.object().is_some() { self.items(token)? } else { vec![(NONE, self.value(token))] };
            self.log.initial.extend(items);
        }
        Ok(())
    }

    fn take(&mut self, row: &Row<'_>, line: u32) -> Expected {
        row.strangers.iter().for_each(|name| self.unused.add(name, line.into()));
        self.roles(row);
        if row.has(Field::Tribunal) {
            return self.header(row);
        }
        let is_ok = |outcome| {
            outcome == Token::Bool(true)
                || matches!(outcome, Token::Text(text) if text.eq_ignore_ascii_case("ok"))
        };
        if row.has(Field::Outcome) && !is_ok(row.get(Field::Outcome)) {
            return Err("only events that did happen: leave out what failed");
        }
        if self.take_checkpoint(row, line)? {
            return Ok(());
        }
        for (field, name) in [(Field::Snapshot, "snapshot"), (Field::Channel, "channel")] {
            if row.has(field) {
                self.unused.add(name, line.into());
            }
        }
        if self.take_step(row, line)? {
            return Ok(());
        }

        let action = self.action(row)?;
        if matches!(action, Action::OnDisk | Action::Recovered) && !row.has(Field::Key) {
            return self.state(action, row.get(Field::Value), line);
        }
        let event = Event { line, ..self.event(action, row) };
        match action {
            Action::Local if event.process == NONE && row.get(Field::Event) == Token::Text("annotation") => {
                return Ok(());
            }
            _ if action.needs_process() && event.process == NONE => {
                return Err("a \"process\", or a \"txn\"");
            }
            _ if action.needs_subject() && event.subject == NONE => return Err("the \"key\" of an item"),
            Action::Update | Action::OnDisk | Action::Recovered if event.new == NONE => {
                return Err("the \"new\" value");
            }
            _ => self.log.push(event),
        }
        self.postpone(row);
        let list = match action {
            Action::Checkpoint => row.either(Field::Active, Field::Value),
            Action::Send => row.get(Field::To),
            _ => Token::Absent,
        };
        if list.array().is_some() {
            let list = self.processes(list);
            self.log.set_list(list);
        }
        self.clocks(row)?;
        self.numbers(action, row)?;
        if row.has(Field::Disk) { self.state(Action::OnDisk, row.get(Field::Disk), line) } else { Ok(()) }
    }

    fn action(&mut self, row: &Row<'_>) -> Expected<Action> {
        let has_clock = row.has(Field::Clock) || row.has(Field::Vector);
        match row.action().filter(|&action| !is_shared(action)) {
            Some(action @ (Action::Send | Action::Broadcast | Action::Receive | Action::Deliver)) => {
                let is_named = row.has(Field::Message) || row.has(Field::Value);
                match action {
                    _ if *self.are_named.get_or_insert(is_named) != is_named || !is_named && !has_clock => {
                        Err("the name of its \"message\" on every send and receive")
                    }
                    _ if !is_named => Ok(Action::Local),
                    Action::Broadcast if row.get(Field::To).array().is_some() => Ok(Action::Send),
                    _ => Ok(action),
                }
            }
            // One process that is done does not end the run.
            Some(Action::End) if row.has(Field::Process) || row.has(Field::Transaction) => Ok(Action::Local),
            Some(action) => Ok(action),
            None => {
                let word = name(row.get(Field::F));
                if row.has(Field::Value) && word.as_deref().and_then(Verb::called).is_some() {
                    return Err(
                        "an event of a protocol. Put reads and writes in a history of their own: their vector clocks count there",
                    );
                }
                // Without a clock it can only matter as a misspelt action.
                if !has_clock || row.has(Field::Message) || row.has(Field::Term) {
                    return Err(ACTIONS);
                }
                self.unknown
                    .extend(word.filter(|_| self.unknown.len() < 8).map(|word| found(word.as_bytes())));
                Ok(Action::Local)
            }
        }
    }

    fn event(&mut self, action: Action, row: &Row<'_>) -> Event {
        let (to, from) = (Field::To, Field::From);
        let (process, subject, peer) = match action {
            Action::Send if row.get(to).array().is_none() => {
                (row.either(Field::Process, from), row.either(Field::Message, Field::Value), row.get(to))
            }
            Action::Send | Action::Broadcast => {
                (row.either(Field::Process, from), row.either(Field::Message, Field::Value), Token::Absent)
            }
            Action::Receive | Action::Deliver => {
                (row.either(Field::Process, to), row.either(Field::Message, Field::Value), row.get(from))
            }
            Action::Local => {
                let text =
                    Some(row.either(Field::Event, Field::F)).filter(|&text| text != Token::Text("local"));
                (row.either(Field::Process, Field::Transaction), text.unwrap_or_default(), Token::Absent)
            }
            _ if action.needs_process() || action == Action::Crash => {
                (row.either(Field::Transaction, Field::Process), row.get(Field::Key), Token::Absent)
            }
            _ => (Token::Absent, row.get(Field::Key), Token::Absent),
        };
        let mut event = Event::new(action, self.process(process));
        (event.subject, event.peer) = (self.name(subject), self.process(peer));
        if matches!(action, Action::Update | Action::OnDisk | Action::Recovered) {
            (event.old, event.new) =
                (self.value(row.either(Field::Old, from)), self.value(row.either(Field::Value, to)));
        }
        event
    }

    /// An event for each item of an object.
    fn state(&mut self, action: Action, items: Token<'_>, line: u32) -> Expected {
        for (subject, new) in self.items(items)? {
            self.log.push(Event { subject, new, line, ..Event::new(action, NONE) });
        }
        Ok(())
    }

    #[inline]
    fn clocks(&mut self, row: &Row<'_>) -> Expected {
        self.clock(row.get(Field::Clock))?;
        self.clock(row.get(Field::Vector))
    }

    #[inline]
    fn clock(&mut self, token: Token<'_>) -> Expected {
        match whole(token) {
            Token::Absent | Token::Null => {}
            Token::Int(clock) => self.log.set_clock(clock),
            _ => return self.vector(token),
        }
        Ok(())
    }

    fn vector(&mut self, token: Token<'_>) -> Expected {
        let count = |token| {
            if let Token::Int(count) = token { u32::try_from(count).map_err(|_| VECTOR) } else { Err(VECTOR) }
        };
        self.entries.clear();
        if let Some(mut members) = token.object() {
            while let Some((process, entry)) = members.member().map_err(|_| VECTOR)? {
                self.entries.push((self.log.process(&process), count(entry)?));
            }
        } else {
            let counts: Vec<u32> = elements(token).into_iter().map(count).collect::<Expected<_>>()?;
            if counts.len() > self.log.ring.len() {
                return Err(
                    "a first line that names the entries of such a vector: {\"tribunal\":1,\"processes\":[\"p1\",\"p2\"]}",
                );
            }
            self.entries.extend(self.log.ring.iter().copied().zip(counts));
        }
        self.entries.sort_by_rank();
        if self.entries.windows(2).any(|two| two[0].0 == two[1].0) {
            return Err(VECTOR);
        }
        self.log.set_vector(&self.entries);
        Ok(())
    }

    /// Term and times. In a critical section a timestamp is that of the request, elsewhere it is the time.
    fn numbers(&mut self, action: Action, row: &Row<'_>) -> Expected {
        let (number, time) = match action {
            Action::Request if row.has(Field::Clock) => (Token::Absent, row.get(Field::Time)),
            Action::Request => (row.get(Field::Timestamp), row.get(Field::Time)),
            Action::Enter | Action::Exit => (Token::Absent, row.get(Field::Time)),
            Action::Lead => {
                (row.either(Field::Term, Field::Value), row.either(Field::Time, Field::Timestamp))
            }
            _ => (row.get(Field::Term), row.either(Field::Time, Field::Timestamp)),
        };
        match whole(number) {
            Token::Absent | Token::Null => {}
            Token::Int(number) => self.log.set_number(number),
            _ => return Err("an integer as the term, or as the timestamp of a request"),
        }
        if !matches!(time, Token::Absent | Token::Null) {
            let end = if row.has(Field::End) { row.get(Field::End) } else { time };
            // The end may be the first time with a fraction, which changes the unit of the start.
            self.time(end)?;
            let (start, end) = (self.time(time)?, self.time(end)?);
            if end < start {
                return Err("an end that is not before its start");
            }
            self.log.set_time(start, end);
        }
        Ok(())
    }

    fn time(&mut self, token: Token<'_>) -> Expected<i64> {
        let typed = match token {
            Token::Int(time) => Some(Typed::Whole(time)),
            Token::Text(text) | Token::Raw(text) => Typed::parse(text),
            _ => None,
        };
        match typed
            .and_then(|typed| self.unit.take(typed))
            .ok_or("a time like the others: a number or a date")?
        {
            Timed::At(time) => Ok(time),
            Timed::Rescaled { time, by } => {
                self.log.scale_times(by);
                Ok(time)
            }
        }
    }
}
