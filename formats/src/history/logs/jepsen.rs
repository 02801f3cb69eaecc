//! Histories of logs, as Jepsen's workload for Kafka writes them.
//!
//! ```text
//! {:process 0, :type :ok, :f :send, :value [[:send 5 [272 140]]]}                      140 stands at offset 272 of partition 5
//! {:process 1, :type :ok, :f :poll, :value [[:poll {5 [[272 140] [273 142]]}]]}
//! {:process 1, :type :ok, :f :assign, :value [5 6]}
//! ```
//! The completion says what an operation did. A call that was never completed may have taken effect.

mod plain;

use super::record::{Account, Expected, Frame, Record as Fields, list, name};
use super::{FUNCTIONS, OF_LOGS, OF_STREAMS, wants_times};
use crate::clock::{JEPSEN_NONE, Typed, Unit};
use crate::error::{ErrorKind, FormatError, found};
use crate::of_run;
use crate::order::{self, Clock};
use crate::recording::{OrderNeeds, Parsed, Source};
use std::collections::BTreeMap;
use std::sync::Arc;
use tribunal_history::advice::{Message, at_line, say};
use tribunal_history::history::{
    Datum, EventOrder, Function, HistoryBuilder, HistoryError, MadeUpTimes, Micro, Operation as Drawn,
    Outcome as Known, Value,
};
use tribunal_versions::log::{Builder, Group, LogOutcome, Operation, Partition, Position, Record};

/// The functions of Jepsen's workload that end a client or only inspect the system.
const IDLE: [&str; 2] = ["crash", "debug-topic-partitions"];

/// A completion, or a call that waits for one.
struct Event {
    process: i64,
    /// Its name in the picture.
    drawn: Value,
    value: Datum,
    f: Box<str>,
    rebalanced: Datum,
    /// The consumer group that it joins.
    group: Datum,
    /// The client seeks to the beginning of all its partitions.
    seeks: bool,
    /// The fields that were not taken.
    rest: Fields,
}

impl Event {
    /// Takes what a function uses of a record, and gives its value the shape that it has in Jepsen's events.
    fn new(mut record: Fields, f: String, (process, drawn): (i64, Value)) -> Expected<Self> {
        let step = |parts: Vec<Datum>| Datum::List(vec![Datum::List(parts)]);
        let mut value =
            if matches!(&*f, "poll" | "committed") { record.result() } else { record.take("value") };
        match &*f {
            "send" if record.has("key") => {
                let offset = record.integer("offset")?.map_or(Datum::Null, Datum::Int);
                value = step(vec![Datum::text("send"), record.take("key"), Datum::List(vec![offset, value])]);
            }
            "poll" if matches!(value, Datum::Map(_) | Datum::Null) => {
                value = step(vec![Datum::text("poll"), value]);
            }
            "send" | "poll" | "txn" => lower_steps(&mut value),
            _ => {}
        }

        let rebalanced = record.take(if record.has("rebalanced") { "rebalanced" } else { "rebalance-log" });
        let seeks = record.take("seek-to-beginning?") == Datum::Bool(true) || f == "seek";
        Ok(Self {
            process,
            drawn,
            value,
            f: f.into(),
            rebalanced,
            group: record.take("group"),
            seeks,
            rest: record,
        })
    }
}

/// Writes the functions of steps in lower case.
fn lower_steps(steps: &mut Datum) {
    let Datum::List(steps) = steps else { return };
    for step in steps {
        if let Datum::List(parts) = step
            && let Some(Datum::Text(f)) = parts.first_mut()
        {
            f.make_ascii_lowercase();
        }
    }
}

#[derive(Default)]
pub(super) struct Reader {
    log: Builder,
    pub(super) picture: HistoryBuilder,
    /// Calls without an answer, with the time at which they were made.
    calls: BTreeMap<i64, (i64, Event)>,
    /// The time of each client's last completion.
    completed: BTreeMap<i64, i64>,
    /// The group that each client named last.
    groups: BTreeMap<i64, Group>,
    /// The number of events so far: the clock.
    now: i64,
    /// Whether the times of events replace that clock, once the first has come.
    is_by_time: Option<bool>,
    /// Otherwise it compares the times with the positions.
    clock: Clock,
    pub(super) unit: Unit,
    scratch: plain::Scratch,
    account: Account,
    /// The first function of an event that logs do not have, and its line.
    unknown: Option<(Box<str>, u64)>,
    /// Some event has a function of logs.
    has_known: bool,
}

impl Reader {
    /// Whether it read nothing.
    pub(super) fn is_empty(&self) -> bool {
        self.picture.is_empty() && self.calls.is_empty()
    }

    /// Whether a record is an action of the nemesis, which only advances the clock. The nemesis has a name, clients have numbers.
    pub(super) fn passes_over(&mut self, record: &Fields) -> bool {
        let is_of_client = || record.function().is_some_and(|f| super::is_word(&f));
        let is_other = match record.get("process") {
            Datum::Int(_) => false,
            process => {
                *process == Datum::text("nemesis")
                    || record.has("type") && !record.has("start") && !is_of_client()
            }
        };
        self.now += i64::from(is_other);
        is_other
    }

    /// Adds a call or its completion. The clock counts these events.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn event(&mut self, mut record: Fields, f: String, source: &Source<'_>) -> Expected {
        self.now += 1;
        let client @ (process, _) = self.client(&record.process()?);
        let is_call = record.is_invocation();
        if !record.has("type") {
            return Err("a \"start\", or the \"type\" of an event".into());
        }
        let outcome = if is_call { None } else { record.outcome()? };
        let is_by_time = source.options.is_joined || wants_times(source) && record.has("time");
        if *self.is_by_time.get_or_insert(is_by_time) {
            self.now = record.time("time", &mut self.unit)?.ok_or("a \"time\", which orders the events")?;
        } else {
            self.watch(&record, client.1, is_call);
        }
        for role in ["type", "time", "index"] {
            record.take(role);
        }

        if OF_LOGS.contains(&&*f) {
            self.has_known = true;
        } else if !IDLE.contains(&&*f) && !OF_STREAMS.contains(&&*f) {
            self.unknown.get_or_insert_with(|| (f.as_str().into(), record.line));
        }
        let mut event = Event::new(record, f, client)?;
        let Some(outcome) = outcome else {
            if let Some((start, call)) = self.calls.insert(process, (self.now, event)) {
                self.unanswered(start, &call, source);
            }
            return Ok(());
        };

        let call = self.calls.remove(&process);
        // Without an invocation, it may have begun as soon as its client was free.
        let free_since = self.completed.insert(process, self.now).unwrap_or(0).min(self.now);
        let start = call.as_ref().map_or(free_since, |call| call.0);
        if let Some((_, call)) = &call {
            event.seeks |= call.seeks;
            if event.group == Datum::Null {
                event.group = call.group.clone();
            }
        }
        self.operation(&event, outcome, start, self.now)?;
        if let Some((_, call)) = &call {
            self.account.add(source, &mut self.picture, (&call.rest, &call.f), true);
        }
        self.account.add(source, &mut self.picture, (&event.rest, &event.f), false);
        Ok(())
    }

    fn watch(&mut self, record: &Fields, name: Value, is_call: bool) {
        match Typed::of(record.get("time")) {
            None | Some(Typed::Whole(JEPSEN_NONE)) => self.clock.switch_off(),
            time => self.clock.event(time, Some((self.picture.process(name), is_call)), record.line),
        }
    }

    /// The number of a client in the log, and its name in the picture.
    fn client(&mut self, process: &Datum) -> (i64, Value) {
        let number = if let Datum::Int(number) = process { *number } else { self.log.client(&name(process)) };
        (number, self.picture.datum(process))
    }

    /// Adds a call that got no completion, and so may have taken effect.
    fn unanswered(&mut self, start: i64, call: &Event, source: &Source<'_>) {
        // Only its steps can be malformed, and then they give no information.
        if self.operation(call, LogOutcome::Info, start, start).is_ok() {
            self.account.add(source, &mut self.picture, (&call.rest, &call.f), true);
        }
    }

    /// Adds an operation that has its start and its end in one record.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn whole(&mut self, mut record: Fields, f: String, source: &Source<'_>) -> Expected {
        let impossible = record.take_impossible();
        let node = self.picture.is_of_run().then(|| record.take_text("replica")).flatten();
        let Frame { process, start, end, outcome } = record.frame(&f, &mut self.unit)?;
        let event = Event::new(record, f, self.client(&process))?;
        self.has_known = true;
        self.operation(&event, outcome, start, end)?;
        of_run::describe_last(&mut self.picture, node.as_deref(), impossible.as_deref());
        self.account.add(source, &mut self.picture, (&event.rest, &event.f), false);
        Ok(())
    }

    fn operation(&mut self, event: &Event, outcome: LogOutcome, start: i64, end: i64) -> Expected {
        let (mut sent, mut polled, mut partitions) = (Vec::new(), Vec::new(), Vec::new());
        let mut position = Position::Kept;
        if event.group != Datum::Null {
            self.groups.insert(event.process, self.log.group(&name(&event.group)));
        }
        match &*event.f {
            f @ ("commit" | "committed") => self.offsets(event.process, f, &event.value)?,
            f @ ("send" | "poll" | "txn" | "assign" | "seek")
                if outcome == LogOutcome::Ok && !matches!(event.value, Datum::List(_) | Datum::Null) =>
            {
                return Err(match f {
                    "send" => "the \"key\" of the partition".into(),
                    "poll" => "offsets and records by partition, such as {\"orders\":[[0,\"a\"]]}".into(),
                    _ => format!("a list as the \"value\" of {f}"),
                });
            }
            "send" | "poll" | "txn" => {
                for step in list(&event.value) {
                    match list(step) {
                        [Datum::Text(f), rest @ ..] if matches!(&**f, "commit" | "committed") => {
                            self.offsets(event.process, f, rest.first().unwrap_or(&Datum::Null))?;
                        }
                        _ => self.step(step, &mut sent, &mut polled)?,
                    }
                }
                for rebalance in list(&event.rebalanced) {
                    partitions.extend(self.partitions(member(rebalance, "keys")));
                }
                if !partitions.is_empty() {
                    position = Position::Rebalanced(&partitions);
                }
            }
            "assign" | "seek" => {
                partitions = self.partitions(&event.value);
                position =
                    if event.seeks { Position::Sought(&partitions) } else { Position::Assigned(&partitions) };
            }
            "subscribe" => {
                position = match &event.group {
                    Datum::Null => Position::Subscribed,
                    group => Position::Joined(self.log.group(&name(group))),
                }
            }
            // Operations that end a client or only inspect the system.
            _ => {}
        }
        let process = event.process;
        self.log.push(&Operation { process, outcome, start, end, sent: &sent, polled: &polled, position });
        self.draw(event, outcome, start, end).map_err(|error| error.to_string())
    }

    /// The offsets that a client commits for its group, or receives.
    fn offsets(&mut self, process: i64, f: &str, offsets: &Datum) -> Result<(), String> {
        let expected = || Err("the next offset for each partition, such as {\"orders\":2}".into());
        let pairs = match offsets {
            Datum::Map(pairs) => pairs,
            Datum::Null => return Ok(()),
            _ => return expected(),
        };
        let group = *self
            .groups
            .get(&process)
            .ok_or("a \"group\" here, or on an earlier subscribe of this client")?;
        for (partition, offset) in pairs {
            let partition = self.log.partition(partition);
            match (f, offset) {
                ("commit", &Datum::Int(next)) => self.log.commit(group, partition, next),
                // Clients report a negative offset if there is none.
                (_, &Datum::Int(next)) => self.log.committed(group, partition, (next >= 0).then_some(next)),
                ("committed", Datum::Null) => self.log.committed(group, partition, None),
                _ => return expected(),
            }
        }
        Ok(())
    }

    fn step(&mut self, step: &Datum, sent: &mut Vec<Record>, polled: &mut Vec<Record>) -> Result<(), String> {
        match list(step) {
            [Datum::Text(f), partition, value] if &**f == "send" => {
                let (offset, value) = match list(value) {
                    [Datum::Int(offset), value] => (Some(*offset), value),
                    [Datum::Null, value] => (None, value),
                    _ => (None, value),
                };
                let partition = self.log.partition(&name(partition));
                sent.push(Record { partition, offset, value: self.log.value(&value.to_string()) });
            }
            [Datum::Text(f)] if &**f == "poll" => {}
            [Datum::Text(f), Datum::Map(of)] if &**f == "poll" => {
                for (partition, records) in of {
                    let partition = self.log.partition(partition);
                    for record in list(records) {
                        let [offset @ (Datum::Int(_) | Datum::Null), value] = list(record) else {
                            return Err("records such as [272 140]: an offset and what stands there".into());
                        };
                        let offset = if let Datum::Int(offset) = offset { Some(*offset) } else { None };
                        polled.push(Record { partition, offset, value: self.log.value(&value.to_string()) });
                    }
                }
            }
            [Datum::Text(f), Datum::Null] if &**f == "poll" => {}
            _ => return Err("steps such as [:send 5 [272 140]] and [:poll {5 [[272 140]]}]".into()),
        }
        Ok(())
    }

    fn partitions(&mut self, names: &Datum) -> Vec<Partition> {
        list(names).iter().map(|partition| self.log.partition(&name(partition))).collect()
    }

    /// Adds the operation as an operation on registers, for pictures and lists.
    fn draw(&mut self, event: &Event, outcome: LogOutcome, start: i64, end: i64) -> Result<(), HistoryError> {
        let mut micros = Vec::new();
        let alone = matches!(event.value, Datum::Map(_))
            .then(|| Datum::List(vec![Datum::Text(event.f.clone()), event.value.clone()]));
        for step in list(&event.value).iter().chain(&alone) {
            match list(step) {
                [Datum::Text(f), Datum::Map(of)] if f.starts_with("commit") => {
                    let function = if &**f == "commit" { Function::Write } else { Function::Read };
                    for (partition, offset) in of {
                        let key = self.picture.key_text(&format!("offset of {partition}"));
                        micros.push(Micro::new(function, key, self.picture.datum(offset)));
                    }
                }
                [_, Datum::Map(of)] => {
                    for (partition, records) in of {
                        let key = self.picture.key_text(partition);
                        let last = list(records).last().and_then(|record| list(record).last());
                        let value = self.picture.datum(last.unwrap_or(&Datum::Null));
                        micros.push(Micro::new(Function::Read, key, value));
                    }
                }
                [_, partition, value] => {
                    let key = self.picture.key_text(&name(partition));
                    let value = self.picture.datum(list(value).last().unwrap_or(value));
                    micros.push(Micro::new(Function::Write, key, value));
                }
                _ => {}
            }
        }
        let function = if let [one] = &micros[..] { one.function } else { Function::Txn };
        let known = match outcome {
            LogOutcome::Ok => Known::Ok,
            LogOutcome::Fail => Known::Fail,
            LogOutcome::Info => Known::Info,
        };

        let drawn = Drawn {
            outcome: known,
            start: Some(start),
            end: Some(end),
            line: event.rest.line,
            ..Drawn::new(self.picture.process(event.drawn), function, &micros)
        };
        self.picture.push(&drawn).map(drop)
    }

    /// The history. Events with an unknown function are left out with a warning, unless nothing else is there.
    pub(super) fn finish(mut self, source: &Source<'_>) -> Parsed {
        for (_, (start, call)) in std::mem::take(&mut self.calls) {
            self.unanswered(start, &call, source);
        }
        self.picture.set_clock(self.unit.clock());
        if self.is_by_time == Some(false) {
            self.picture.set_made_up_times(MadeUpTimes::Positions);
        }
        let history = self.picture.finish().map(|history| history.with_log(Arc::new(self.log.finish())));
        let mut recording = self.account.close(source, "", history);
        if source.options.wanted_order().is_none() && self.clock.contradicts(None).is_some() {
            recording.needs = Some(OrderNeeds::Times);
            recording.warnings.push(order::unsorted());
        } else if source.options.tried_order.is_some() {
            recording.notes.extend(order::note("events", EventOrder::Time));
        }

        let Some((f, line)) = self.unknown else { return recording };
        let f = found(f.as_bytes());
        let advice = "`functions` in the [read] table gives a function its standard name";
        if source.options.is_strict || !self.has_known {
            let error = FormatError::new(source.name, line, 0, &f, FUNCTIONS).kind(ErrorKind::Content);
            recording.history = Err(error.help(advice));
        } else {
            let unused = say(format!("the check does not use functions such as {f}")).aside(at_line(line));
            recording.warn(Message::new(unused).help(advice));
        }
        recording
    }
}

/// A member of a map; null if it has none of that name.
fn member<'a>(of: &'a Datum, name: &str) -> &'a Datum {
    let Datum::Map(pairs) = of else { return &Datum::Null };
    pairs.iter().find(|pair| *pair.0 == *name).map_or(&Datum::Null, |pair| &pair.1)
}
