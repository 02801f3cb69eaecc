//! The simulation's recording, before it becomes a history: rows that a violation may still change.

use super::random::Random;
use super::{Generate, GenerateError};
use tribunal_checker::history::{
    Datum, Function, History, HistoryBuilder, KeyId, LockId, Micro, Operation, Outcome, ProcessId, Value,
};
use tribunal_checker::model::Model;
use tribunal_checker::spec::named::{Call, Definition, Simulated, record_answer, record_call, split_waits};
use tribunal_checker::spec::{Scope, SpecKind};

/// Represents `null` in rows. The other values are plain integers.
pub(super) const NIL: i64 = i64::MIN;
/// No value.
pub(super) const ABSENT: i64 = i64::MIN + 1;
/// The end of an operation that did not return.
pub(super) const NEVER: u32 = u32::MAX;

/// The number of priorities. A value's priority is its remainder modulo this number.
pub(super) const PRIORITIES: i64 = 4;

/// The capacity of a bounded queue.
pub(super) const PLACES: usize = 3;

/// The number of accounts.
pub(super) const ACCOUNTS: u32 = 4;

/// The initial balance of each account.
pub(super) const FIRST: i64 = 20;

/// An operation. Its position among the rows is its id in the history.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row {
    /// The argument or result. For a `cas`: the old value. For a list read: the list. For a `txn` or a bank: the first access.
    pub(super) a: i64,
    /// For a `cas`: the new value. For an `echo`: the answer. For a list read: its [`Range`]. Otherwise the number of accesses.
    pub(super) b: i64,
    pub(super) start: u32,
    pub(super) end: u32,
    pub(super) process: u32,
    /// Key or lock.
    pub(super) object: u32,
    pub(super) function: Function,
    pub(super) outcome: Outcome,
    pub(super) answer: Option<bool>,
}

impl Row {
    /// An operation that has not run yet.
    pub(super) fn new(function: Function, object: u32, a: i64) -> Self {
        Self {
            a,
            b: ABSENT,
            start: 0,
            end: NEVER,
            process: 0,
            object,
            function,
            outcome: Outcome::Ok,
            answer: None,
        }
    }

    /// Whether it is an operation of that function known to have happened.
    pub(super) fn is(&self, function: Function) -> bool {
        self.function == function && self.outcome == Outcome::Ok
    }

    /// The value that it may have written to its register.
    pub(super) fn written(&self) -> Option<i64> {
        match self.function {
            _ if self.outcome == Outcome::Fail => None,
            Function::Write => Some(self.a),
            Function::Cas if self.answer != Some(false) => Some(self.b),
            _ => None,
        }
    }
}

/// An access of a transaction.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access {
    pub(super) function: Function,
    pub(super) key: u32,
    pub(super) value: i64,
}

/// A piece of a list: what a read saw, as positions in the order in which things were appended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Range {
    pub(super) from: u32,
    pub(super) to: u32,
}

impl Range {
    pub(super) fn pack(self) -> i64 {
        i64::from(self.from) << 32 | i64::from(self.to)
    }

    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "packed from two halves")]
    pub(super) fn unpack(packed: i64) -> Self {
        Self { from: (packed >> 32) as u32, to: packed as u32 }
    }
}

/// The record of an operation of a type with named calls.
#[derive(Clone, Debug)]
pub(super) struct Called {
    pub(super) call: &'static Call,
    pub(super) key: Datum,
    pub(super) argument: Datum,
    pub(super) result: Option<Datum>,
}

/// A recording.
#[derive(Debug, Default)]
pub(super) struct Draft {
    /// In the order of their calls.
    pub(super) rows: Vec<Row>,
    /// For each list of an append-list history, the elements that were appended or put, in order: value, row.
    pub(super) lists: Vec<Vec<(i64, u32)>>,
    /// The accesses of transactions.
    pub(super) accesses: Vec<Access>,
    /// For types with named calls: the call of each row, and the initial value of the objects.
    pub(super) calls: Vec<Called>,
    pub(super) initial: Option<Datum>,
    /// Their definition, and an object before any call.
    pub(super) named: Option<(&'static Definition, Simulated)>,
    /// Some call has no answer.
    pub(super) is_stuck: bool,
}

impl Draft {
    /// The accesses of a transaction.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "positions in a table")]
    pub(super) fn accesses_of(&self, row: &Row) -> std::ops::Range<usize> {
        row.a as usize..(row.a + row.b) as usize
    }

    /// Shifts each process's clock by at most the time of about sixteen operations of every process.
    pub(super) fn skew(&mut self, random: &mut Random) {
        let processes = 1 + self.rows.iter().map(|row| row.process).max().unwrap_or(0);
        let most = 32 * u64::from(processes);
        let skew: Vec<u32> =
            (0..processes).map(|_| u32::try_from(random.below(most)).expect("a small number")).collect();
        for row in &mut self.rows {
            row.start += skew[row.process as usize];
            if row.end != NEVER {
                row.end += skew[row.process as usize];
            }
        }
    }

    /// Makes the history.
    pub(super) fn finish(self, options: &Generate) -> Result<History, GenerateError> {
        let (mut writer, definition) =
            (Writer::new(options, &self), self.named.as_ref().map(|named| named.0));
        for (at, row) in self.rows.iter().enumerate() {
            writer.push(row, definition.zip(self.calls.get(at)), options)?;
        }
        definition.map_or(Ok(()), |definition| split_waits(definition, &mut writer.builder))?;
        Ok(writer.builder.finish()?)
    }
}

struct Writer<'a> {
    draft: &'a Draft,
    spec: SpecKind,
    builder: HistoryBuilder,
    /// Whether objects have names. A single object has none.
    named: bool,
    processes: Vec<ProcessId>,
    micros: Vec<Micro>,
}

impl<'a> Writer<'a> {
    fn new(options: &Generate, draft: &'a Draft) -> Self {
        let mut builder = HistoryBuilder::new();
        let transactions = matches!(options.model, Model::Isolation(_));
        builder.set_spec(if transactions { SpecKind::MultiRegister } else { options.spec }.name());
        if options.spec == SpecKind::Semaphore {
            let permits = builder.int(options.permits.into());
            builder.set_initial(permits);
        }
        if options.spec == SpecKind::BoundedQueue {
            let places = builder.int(PLACES as i64);
            builder.set_initial(places);
        }
        if options.spec == SpecKind::Bank {
            let accounts = (0..ACCOUNTS).map(|account| (account.to_string().into(), Datum::Int(FIRST)));
            let accounts = builder.datum(&Datum::map(accounts.collect()));
            builder.set_initial(accounts);
        }
        if let Some(initial) = &draft.initial {
            let initial = builder.datum(initial);
            builder.set_initial(initial);
        }
        let named = options.keys > 1
            || options.spec.scope() != Scope::Key
            || draft.rows.iter().any(|row| row.object > 0 || row.function.is_sync());
        Self { draft, spec: options.spec, builder, named, processes: Vec::new(), micros: Vec::new() }
    }

    fn push(
        &mut self,
        row: &Row,
        called: Option<(&Definition, &Called)>,
        options: &Generate,
    ) -> Result<(), GenerateError> {
        let process = self.process(row.process);
        let mut micros = std::mem::take(&mut self.micros);
        micros.clear();
        let answer = match called {
            Some((definition, called)) => self.call(definition, called, row.outcome, &mut micros),
            None => {
                self.micros_of(row, &mut micros);
                row.answer
            }
        };
        let ended = row.outcome != Outcome::Info;
        let operation = Operation {
            outcome: row.outcome,
            answer,
            shared: called.is_some_and(|(_, called)| called.call.looks()),
            start: options.timed.then_some(row.start.into()),
            end: (options.timed && ended).then_some(row.end.into()),
            ..Operation::new(process, row.function, &micros)
        };
        let op = self.builder.push(&operation)?;
        if row.function == Function::Echo && row.b != ABSENT {
            let answer = self.value(row.b);
            self.builder.set_returned(op, answer);
        }
        self.micros = micros;
        Ok(())
    }

    /// The micro-operations of a named call, and its yes or no.
    fn call(
        &mut self,
        definition: &Definition,
        called: &Called,
        outcome: Outcome,
        micros: &mut Vec<Micro>,
    ) -> Option<bool> {
        let (key, argument) = (self.builder.datum(&called.key), self.builder.datum(&called.argument));
        micros.extend(
            record_call(definition, called.call, key, argument, &mut self.builder)
                .expect("its arguments were drawn to fit"),
        );
        let result = self.builder.datum(called.result.as_ref().filter(|_| outcome == Outcome::Ok)?);
        let answer;
        (micros[3].value, answer) =
            record_answer(called.call, result, &self.builder).expect("the data type gave the answer");
        answer
    }

    fn micros_of(&mut self, row: &Row, micros: &mut Vec<Micro>) {
        let function = row.function;
        match function {
            _ if function.is_sync() => micros.push(Micro::sync(function, self.lock(row.object))),
            Function::Txn => {
                for access in &self.draft.accesses[self.draft.accesses_of(row)] {
                    let unknown = row.outcome != Outcome::Ok && access.function == Function::Read;
                    let list = self.draft.lists.get(access.key as usize);
                    let value = match (access.function, list) {
                        (Function::Read, Some(list)) if !unknown => {
                            let length = usize::try_from(access.value).expect("a length");
                            self.builder.ints(list[..length].iter().map(|&(value, _)| value))
                        }
                        _ => self.value(if unknown { ABSENT } else { access.value }),
                    };
                    micros.push(Micro::new(access.function, self.key(access.key), value));
                }
            }
            Function::Cas => {
                let key = self.key(row.object);
                micros.push(Micro::new(Function::Read, key, self.value(row.a)));
                micros.push(Micro::new(Function::Write, key, self.value(row.b)));
            }
            _ => {
                let value = match (self.spec, function) {
                    (SpecKind::AppendList, Function::Read) if row.a != ABSENT => self.content(row),
                    (SpecKind::AppendList, Function::Put) => {
                        self.builder.datum(&Datum::List(vec![Datum::Int(row.a)]))
                    }
                    (SpecKind::Bank, _) => self.banked(row),
                    (SpecKind::MvRegister, Function::Read) if row.a != ABSENT => {
                        let held = Some(row.a).filter(|&held| held != NIL).map(Datum::Int);
                        self.builder.datum(&Datum::List(held.into_iter().collect()))
                    }
                    (SpecKind::PriorityBag, _) if row.a != NIL && row.a != ABSENT => {
                        let pair = [row.a % PRIORITIES, row.a].map(Datum::Int);
                        self.builder.datum(&Datum::List(pair.into()))
                    }
                    _ => self.value(row.a),
                };
                micros.push(Micro::new(function, self.key(row.object), value));
            }
        }
    }

    /// The amount that was transferred, or the balances that were read.
    fn banked(&mut self, row: &Row) -> Value {
        let accesses = &self.draft.accesses[self.draft.accesses_of(row)];
        let pairs: Vec<(Box<str>, Datum)> = match (row.function, accesses) {
            (Function::Transfer, [from, to]) => {
                let named = [("from", from.key.into()), ("to", to.key.into()), ("amount", from.value)];
                named.map(|(name, value)| (name.into(), Datum::Int(value))).into()
            }
            _ if row.outcome != Outcome::Ok => return Value::ABSENT,
            _ => {
                let held = |access: &Access| (access.key.to_string().into(), Datum::Int(access.value));
                accesses.iter().map(held).collect()
            }
        };
        self.builder.datum(&Datum::map(pairs))
    }

    fn content(&mut self, row: &Row) -> Value {
        let Range { from, to } = Range::unpack(row.b);
        let list = usize::try_from(row.a).expect("the position of a list");
        let items = &self.draft.lists[list][from as usize..to as usize];
        self.builder.datum(&Datum::List(items.iter().map(|&(value, _)| Datum::Int(value)).collect()))
    }

    fn process(&mut self, process: u32) -> ProcessId {
        // Processes begin in the order of their numbers, or nearly so.
        while self.processes.len() <= process as usize {
            let number = i64::try_from(self.processes.len()).expect("fewer processes than operations");
            self.processes.push(self.builder.process_int(number));
        }
        self.processes[process as usize]
    }

    fn key(&mut self, key: u32) -> KeyId {
        if self.named { self.builder.key_text(&format!("x{key}")) } else { self.builder.anonymous_key() }
    }

    fn lock(&mut self, lock: u32) -> LockId {
        // By convention the guard of key x is lock Lx.
        let name = self.builder.text(&format!("Lx{lock}"));
        self.builder.lock(name)
    }

    fn value(&mut self, value: i64) -> Value {
        match value {
            NIL => Value::NULL,
            ABSENT => Value::ABSENT,
            value => self.builder.int(value),
        }
    }
}
