//! Operations on streams, each stream a history.

use super::record::{Account, Expected, Frame, Record, list, name};
use super::s2::{Event, Finish, Moment, Start};
use crate::clock::Unit;
use crate::recording::{Parsed, Source};
use std::collections::BTreeMap;
use std::sync::Arc;
use tribunal_history::history::{
    Datum, Function, HistoryBuilder, HistoryError, MadeUpTimes, Micro, Operation as Drawn, Outcome as Known,
};
use tribunal_versions::log::LogOutcome as Became;
use tribunal_versions::stream::{Action, Append, Builder, Operation, StreamOutcome};

/// A stream that is being read.
#[derive(Default)]
struct Reader {
    stream: Builder,
    /// The numbers of records. Records with equal values have the same number.
    records: BTreeMap<String, u64>,
    picture: HistoryBuilder,
    account: Account,
}

impl Reader {
    fn push(
        &mut self,
        operation: &Operation<'_>,
        client: &Datum,
        key: &str,
        line: u64,
    ) -> Result<(), HistoryError> {
        self.stream.push(operation);
        let writes = matches!(operation.action, Action::Append(_));
        let value = match operation.outcome {
            StreamOutcome::Done(tail) => self.picture.int(tail),
            _ => tribunal_history::history::Value::ABSENT,
        };
        let function = if writes { Function::Write } else { Function::Read };
        let key = self.picture.key_text(key);
        let outcome = match operation.outcome {
            StreamOutcome::Done(_) | StreamOutcome::Answered => Known::Ok,
            StreamOutcome::Failed => Known::Fail,
            StreamOutcome::Unknown => Known::Info,
        };
        let client = self.picture.datum(client);
        let process = self.picture.process(client);
        let micros = [Micro::new(function, key, value)];
        let (start, end) = (Some(operation.call), Some(operation.end));
        self.picture
            .push(&Drawn { outcome, start, end, line, ..Drawn::new(process, function, &micros) })
            .map(drop)
    }
}

/// Operations that have begun, by client and number, with their start time and line.
type Begun<'a> = BTreeMap<(i64, i64), (Call, i64, u64)>;

/// A request, kept until its answer comes.
enum Call {
    Append { records: Vec<u64>, expects: Option<i64>, fence: Option<String>, sets: Option<String> },
    Read,
    Tail,
}

/// All streams of an input, by name.
#[derive(Default)]
pub(super) struct Streams {
    readers: BTreeMap<String, Reader>,
    begun: Begun<'static>,
    /// The number of events so far: their clock.
    now: i64,
    pub(super) unit: Unit,
}

impl Streams {
    pub(super) fn len(&self) -> usize {
        self.readers.len().max(usize::from(!self.begun.is_empty()))
    }

    /// Adds an operation.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn operation(&mut self, mut record: Record, f: &str, source: &Source<'_>) -> Expected {
        let Frame { process, start: call, end, outcome: became } = record.frame(f, &mut self.unit)?;
        let key = match record.take("key") {
            Datum::Null => String::new(),
            key => name(&key),
        };
        let reader = self.readers.entry(key.clone()).or_default();
        reader.picture.set_clock(self.unit.clock());
        let client =
            if let Datum::Int(number) = process { number } else { reader.stream.client(&name(&process)) };
        let tail = record.integer("tail")?;
        let value = match f {
            "append" => record.take("value"),
            "read" => record.result(),
            _ => Datum::Null,
        };
        if f == "read" && became == Became::Ok && !matches!(value, Datum::List(_) | Datum::Null) {
            return Err("a \"value\" with the records that were read: [\"a\",\"b\"]".into());
        }

        let known = &mut reader.records;
        let mut number = |record: &Datum| {
            let next = known.len() as u64;
            *known.entry(record.to_string()).or_insert(next)
        };
        let records: Vec<u64> = list(&value).iter().map(&mut number).collect();
        let mut token = |role: &str| match record.take(role) {
            Datum::Null => None,
            text => Some(reader.stream.token(name(&text))),
        };
        let action = match f {
            "append" => {
                let (fence, sets) = (token("fence"), token("set_fence"));
                if records.is_empty() {
                    return Err("a \"value\" with the records that are appended: [\"a\",\"b\"]".into());
                }
                Action::Append(Append { records: &records, expects: record.integer("match")?, fence, sets })
            }
            "read" => Action::Read(record.integer("from")?.unwrap_or(0), &records),
            _ => Action::Tail,
        };
        let outcome = match (became, tail, f) {
            (Became::Fail, ..) => StreamOutcome::Failed,
            (Became::Info, ..) => StreamOutcome::Unknown,
            (Became::Ok, Some(tail), _) => StreamOutcome::Done(tail),
            (Became::Ok, None, "read") => StreamOutcome::Answered,
            (Became::Ok, None, _) => return Err(format!("the \"tail\" after the {f}")),
        };
        reader
            .push(&Operation { client, call, end, action, outcome }, &process, &key, record.line)
            .map_err(|error| error.to_string())?;
        reader.account.add(source, &mut reader.picture, (&record, f), false);
        Ok(())
    }

    /// An S2 event.
    ///
    /// # Errors
    /// What was expected.
    pub(super) fn event(&mut self, event: Event<'_>, line: u64) -> Result<(), String> {
        self.now += 1;
        let one = (event.client_id, event.op_id);
        match event.event {
            Moment::Start(start) => {
                let call = match start {
                    Start::Append(append) => Call::Append {
                        records: append.record_hashes,
                        expects: append.match_seq_num,
                        fence: append.fencing_token.map(Into::into),
                        sets: append.set_fencing_token.map(Into::into),
                    },
                    Start::Read => Call::Read,
                    Start::CheckTail => Call::Tail,
                };
                match self.begun.insert(one, (call, self.now, line)) {
                    Some(_) => {
                        Err(format!("another number than {}: that operation has begun already", one.1))
                    }
                    None => Ok(()),
                }
            }
            Moment::Finish(finish) => {
                let (call, start, line) = self
                    .begun
                    .remove(&one)
                    .ok_or_else(|| format!("a Start of operation {} before this", one.1))?;
                self.answer(one.0, &call, (start, self.now), Some(finish), line)
            }
        }
    }

    fn answer(
        &mut self,
        client: i64,
        call: &Call,
        (start, end): (i64, i64),
        finish: Option<Finish>,
        line: u64,
    ) -> Result<(), String> {
        let reader = self.readers.entry(String::new()).or_default();
        reader.picture.set_made_up_times(MadeUpTimes::Positions);
        let action = match call {
            Call::Append { records, expects, fence, sets } => {
                let mut token = |text: &Option<String>| text.as_ref().map(|text| reader.stream.token(text));
                let (fence, sets) = (token(fence), token(sets));
                Action::Append(Append { records, expects: *expects, fence, sets })
            }
            Call::Read | Call::Tail => match finish {
                Some(Finish::ReadSuccess { stream_hash, .. }) => Action::Digest(stream_hash),
                _ => Action::Tail,
            },
        };
        let outcome = match (call, finish) {
            (Call::Append { .. }, Some(Finish::AppendSuccess { tail }))
            | (Call::Read, Some(Finish::ReadSuccess { tail, .. }))
            | (Call::Tail, Some(Finish::CheckTailSuccess { tail })) => StreamOutcome::Done(tail),
            (Call::Append { .. }, Some(Finish::AppendDefiniteFailure))
            | (Call::Read, Some(Finish::ReadFailure) | None)
            | (Call::Tail, Some(Finish::CheckTailFailure) | None) => StreamOutcome::Failed,
            (Call::Append { .. }, Some(Finish::AppendIndefiniteFailure) | None) => StreamOutcome::Unknown,
            _ => return Err("a Finish that fits the operation's Start".into()),
        };
        let operation = Operation { client, call: start, end, action, outcome };
        reader.push(&operation, &Datum::Int(client), "stream", line).map_err(|error| error.to_string())
    }

    /// The histories. Each has the name of its stream, unless it is alone in its input.
    pub(super) fn finish(mut self, source: &Source<'_>, is_alone: bool) -> impl Iterator<Item = Parsed> {
        for ((client, _), (call, start, line)) in std::mem::take(&mut self.begun) {
            // An operation that never ended may have happened. Nothing else can be wrong with it.
            _ = self.answer(client, &call, (start, start), None, line);
        }
        self.readers.into_iter().map(move |(name, Reader { stream, picture, account, .. })| {
            let history = picture.finish().map(|history| history.with_stream(Arc::new(stream.finish())));
            account.close(source, if is_alone { "" } else { &name }, history)
        })
    }
}
