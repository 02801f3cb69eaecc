//! The formats of research tools for transactions: sessions of reads and writes of numbers, without times.
//!
//! Each reader fills a [`Sheet`]. A register holds 0 at first. Some tools write this as a separate transaction, which is read
//! here as the initial state and not as a transaction.

mod awdit;
mod cobra;
mod dbcop;
mod dbcop_json;
mod dbcop_text;
mod plume;

pub(crate) use awdit::{is_awdit, read as read_awdit};
pub(crate) use cobra::{is_folder as is_cobra_folder, read as read_cobra, read_folder as read_cobra_folder};
pub(crate) use dbcop::read as read_dbcop;
pub(crate) use dbcop_json::is_dbcop as is_dbcop_json;
pub(crate) use dbcop_text::is_dbcop as is_dbcop_text;
pub(crate) use plume::{is_plume, read as read_plume};

use crate::error::FormatError;
use crate::recording::{Sink, Source};
use std::collections::{BTreeMap, HashSet};
use tribunal_history::history::{Function, HistoryBuilder, KeyId, Micro, Operation, Outcome, Value};

/// A read or a write.
#[derive(Clone, Copy, Debug)]
struct Access {
    writes: bool,
    key: i64,
    /// `None` means the initial value.
    value: Option<i64>,
}

#[derive(Debug)]
struct Transaction {
    session: i64,
    outcome: Outcome,
    line: u64,
    /// The end of its accesses.
    until: usize,
}

/// Transactions in the order of their sessions.
#[derive(Debug, Default)]
struct Sheet {
    transactions: Vec<Transaction>,
    accesses: Vec<Access>,
    /// The names of keys, if they are not called by their numbers.
    names: Vec<String>,
}

impl Sheet {
    fn access(&mut self, writes: bool, key: i64, value: impl Into<Option<i64>>) {
        self.accesses.push(Access { writes, key, value: value.into() });
    }

    /// The number of a key by its name.
    fn named(&mut self, name: &str) -> i64 {
        let place = self.names.iter().position(|known| known == name).unwrap_or_else(|| {
            self.names.push(name.into());
            self.names.len() - 1
        });
        i64::try_from(place).unwrap_or(i64::MAX)
    }

    fn key(&self, key: i64, builder: &mut HistoryBuilder) -> KeyId {
        let name = usize::try_from(key).ok().and_then(|key| self.names.get(key));
        let name = match name {
            Some(name) => builder.text(name),
            None => builder.int(key),
        };
        builder.key(name)
    }

    /// Ends a transaction, which gets the accesses since the last one. A transaction without accesses is left out.
    fn end(&mut self, session: i64, outcome: Outcome, line: u64) {
        let until = self.accesses.len();
        if until > self.transactions.last().map_or(0, |last| last.until) {
            self.transactions.push(Transaction { session, outcome, line, until });
        }
    }

    fn of(&self, at: usize) -> &[Access] {
        let from = at.checked_sub(1).map_or(0, |before| self.transactions[before].until);
        &self.accesses[from..self.transactions[at].until]
    }

    /// The transaction that writes 0 to every key, is alone in its session or its first one, and does nothing else.
    fn initial(&self) -> Option<usize> {
        let keys: HashSet<i64> = self.accesses.iter().map(|access| access.key).collect();
        let all = |at: &usize| {
            let own = self.of(*at);
            own.len() == keys.len() && own.iter().all(|access| access.writes && access.value == Some(0))
        };
        let alone = |at: &usize| {
            let session = self.transactions[*at].session;
            !self.transactions[..*at].iter().any(|other| other.session == session)
        };
        (0..self.transactions.len()).filter(all).find(alone)
    }

    /// Delivers the history.
    fn finish(self, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
        let initial = self.initial();
        let mut builder = HistoryBuilder::new();
        let zero = builder.int(0);
        // If a transaction writes 0 and there is no initial state, reads of 0 read from that transaction.
        let mut written: BTreeMap<i64, bool> = BTreeMap::new();
        for (at, _) in self.transactions.iter().enumerate().filter(|&(at, _)| Some(at) != initial) {
            for access in self.of(at) {
                *written.entry(access.key).or_default() |= access.writes && access.value == Some(0);
            }
        }
        if initial.is_some() {
            builder.set_initial(zero);
        } else if self.accesses.iter().all(|access| access.value.is_some()) {
            for (&key, _) in written.iter().filter(|(_, written)| !**written) {
                let key = self.key(key, &mut builder);
                builder.set_initial_of(key, zero);
            }
        }
        let mut micros = Vec::new();
        for (at, transaction) in self.transactions.iter().enumerate().filter(|&(at, _)| Some(at) != initial) {
            micros.clear();
            for &Access { writes, key, value } in self.of(at) {
                let (key, value) =
                    (self.key(key, &mut builder), value.map_or(Value::NULL, |value| builder.int(value)));
                let function = if writes { Function::Write } else { Function::Read };
                micros.push(Micro::new(function, key, value));
            }
            let process = builder.process_int(transaction.session);
            let operation = Operation::new(process, Function::Txn, &micros);
            let operation = Operation { outcome: transaction.outcome, line: transaction.line, ..operation };
            builder
                .push(&operation)
                .map_err(|error| FormatError::history(source.name, transaction.line, error))?;
        }
        _ = sink(source.recording("", source.finish(builder)));
        Ok(())
    }
}

/// The numbers of a line between blanks, commas and brackets; `None` if the line has anything else.
fn numbers<const N: usize>(text: &str) -> Option<[i64; N]> {
    let mut parts = text.split([' ', ',', '\t']).filter(|part| !part.is_empty());
    let mut found = [0; N];
    for number in &mut found {
        *number = parts.next()?.parse().ok()?;
    }
    parts.next().is_none().then_some(found)
}

#[cfg(test)]
mod tests;
