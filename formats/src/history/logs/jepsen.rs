//! Histories of logs, as Jepsen's workload for Kafka writes them.
//!
//! ```text
//! {:process 0, :type :ok, :f :send, :value [[:send 5 [272 140]]]}                      140 stands at offset 272 of partition 5
//! {:process 1, :type :ok, :f :poll, :value [[:poll {5 [[272 140] [273 142]]}]]}
//! {:process 1, :type :ok, :f :assign, :value [5 6]}
//! ```
//! The completion says what an operation did. A call that was never completed may have taken effect.

use crate::edn::Lexer;
use crate::error::{ErrorKind, FormatError};
use crate::input::Input;
use crate::jepsen::fault;
use crate::scan::Stop;
use std::collections::BTreeMap;
use std::sync::Arc;
use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, HistoryError, Micro, Operation as Drawn, Outcome as Known,
};
use tribunal_versions::log::{Builder, Group, Operation, Outcome, Partition, Position, Record};

/// A completion, or a call that waits for one.
pub(super) struct Event {
    pub(super) process: i64,
    pub(super) value: Datum,
    pub(super) f: Box<str>,
    pub(super) rebalanced: Datum,
    /// The consumer group that it joins.
    pub(super) group: Datum,
    /// The client seeks to the beginning of all its partitions.
    pub(super) seeks: bool,
    pub(super) line: u64,
}

#[derive(Default)]
pub(super) struct Reader {
    log: Builder,
    picture: HistoryBuilder,
    /// Calls without an answer, with the time at which they were made.
    calls: BTreeMap<i64, (i64, Event)>,
    /// The group that each client named last.
    groups: BTreeMap<i64, Group>,
    /// The number of events so far: the clock.
    now: i64,
}

impl Reader {
    /// Whether it read nothing.
    pub(super) fn is_empty(&self) -> bool {
        self.picture.is_empty() && self.calls.is_empty()
    }

    /// Reads EDN.
    ///
    /// # Errors
    /// If it is malformed.
    pub(super) fn events(&mut self, input: &mut Input<'_>, file: &str) -> Result<(), FormatError> {
        loop {
            let whole = input.peek(64 << 10)?.len() < 64 << 10;
            let mut lexer = Lexer::new(input.bytes(), whole);
            let stop = match lexer.blank() {
                None if whole => return Ok(()),
                None => {
                    let length = lexer.at;
                    input.consume(length);
                    continue;
                }
                // The list around the events.
                Some(b'[' | b']' | b'(' | b')') => {
                    let length = lexer.at + 1;
                    input.consume(length);
                    continue;
                }
                Some(_) => {
                    let at = lexer.at;
                    match lexer.datum(0) {
                        Ok(event) => {
                            let length = lexer.at;
                            let line = input.locate(at).line;
                            self.event(&event, line).map_err(|expected| {
                                let found = crate::error::found(&input.bytes()[at..]);
                                FormatError::new(file, line, 0, &found, expected).kind(ErrorKind::Content)
                            })?;
                            input.consume(length);
                            continue;
                        }
                        Err(stop) => stop,
                    }
                }
            };
            if stop != Stop::Incomplete || !input.more()? {
                let at = stop.at().min(input.bytes().len());
                return Err(fault(file, input.locate(at), &input.bytes()[at..], stop));
            }
        }
    }

    /// Adds a call or its completion. The clock counts these events.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn event(&mut self, event: &Datum, line: u64) -> Result<(), String> {
        self.now += 1;
        let get = |name: &str| member(event, name);
        // The nemesis has a name, clients have numbers.
        let Datum::Int(process) = *get("process") else { return Ok(()) };
        let (Datum::Text(kind), Datum::Text(f)) = (get("type"), get("f")) else {
            return Err("an event with a :type and an :f".into());
        };
        let event = Event {
            process,
            value: get("value").clone(),
            f: f.clone(),
            rebalanced: get("rebalance-log").clone(),
            group: get("group").clone(),
            seeks: *get("seek-to-beginning?") == Datum::Bool(true),
            line,
        };
        let outcome = match &**kind {
            "invoke" => {
                self.calls.insert(process, (self.now, event));
                return Ok(());
            }
            "ok" => Outcome::Ok,
            "fail" => Outcome::Fail,
            "info" => Outcome::Info,
            other => return Err(format!("a :type such as :ok, not :{other}")),
        };
        let call = self.calls.remove(&process);
        let start = call.as_ref().map_or(self.now, |call| call.0);
        let seeks = event.seeks || call.is_some_and(|(_, call)| call.seeks);
        self.operation(&Event { seeks, ..event }, outcome, start, self.now)
    }

    /// Adds an operation with its outcome.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn operation(
        &mut self,
        event: &Event,
        outcome: Outcome,
        start: i64,
        end: i64,
    ) -> Result<(), String> {
        let (mut sent, mut polled, mut partitions) = (Vec::new(), Vec::new(), Vec::new());
        let mut position = Position::Kept;
        if event.group != Datum::Null {
            self.groups.insert(event.process, self.log.group(&name(&event.group)));
        }
        match &*event.f {
            f @ ("commit" | "committed") => self.offsets(event.process, f, &event.value)?,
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
            "assign" => {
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
                        let [offset, value] = list(record) else {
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
    fn draw(&mut self, event: &Event, outcome: Outcome, start: i64, end: i64) -> Result<(), HistoryError> {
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
            Outcome::Ok => Known::Ok,
            Outcome::Fail => Known::Fail,
            Outcome::Info => Known::Info,
        };
        let process = self.picture.process_int(event.process);
        let drawn = Drawn {
            outcome: known,
            start: Some(start),
            end: Some(end),
            line: event.line,
            ..Drawn::new(process, function, &micros)
        };
        self.picture.push(&drawn).map(drop)
    }

    /// The history.
    ///
    /// # Errors
    /// If the operations do not form a history.
    pub(super) fn finish(mut self) -> Result<History, HistoryError> {
        for (_, (start, event)) in std::mem::take(&mut self.calls) {
            // Its value was read before, or belongs to a call. Only its steps can be malformed, and then they give no
            // information.
            let _ = self.operation(&event, Outcome::Info, start, start);
        }
        Ok(self.picture.finish()?.with_log(Arc::new(self.log.finish())))
    }
}

/// A member of a map; null if it has none of that name.
pub(super) fn member<'a>(of: &'a Datum, name: &str) -> &'a Datum {
    let Datum::Map(pairs) = of else { return &Datum::Null };
    pairs.iter().find(|pair| *pair.0 == *name).map_or(&Datum::Null, |pair| &pair.1)
}

pub(super) fn list(datum: &Datum) -> &[Datum] {
    if let Datum::List(items) = datum { items } else { &[] }
}

/// A partition's name, as a key of a map.
pub(super) fn name(partition: &Datum) -> String {
    if let Datum::Text(text) = partition { text.to_string() } else { partition.to_string() }
}
