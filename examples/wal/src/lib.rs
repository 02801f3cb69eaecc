//! A small store with a write-ahead log: transactions write several keys, all or none of which survive a crash.
//!
//! ```text
//! begin → write x → write y → commit → on disk → answer          what recovery finds committed, it has whole
//! begin → commit → on disk → answer → write x → write y          the commit came too early: it may find half of it
//! ```
//!
//! Data that is not on disk yet is in the memory of the process. So `kill -9` loses it, just as a power cut loses the data in a
//! cache.

mod log;

pub use log::Log;

use log::Record;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

/// When the commit record of a transaction is written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Commit {
    /// After the writes that it commits. It is on disk before the answer is sent.
    Last,
    /// Before the writes. This is a bug that a test finds only with a crash at the right moment.
    First,
    /// After the writes, but on disk only with the next flush. Transactions that were answered since the last flush may be lost,
    /// the latest first.
    Later,
}

impl Commit {
    /// The variant with this name, as written in the program's argument.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        match name {
            "last" => Some(Self::Last),
            "first" => Some(Self::First),
            "later" => Some(Self::Later),
            _ => None,
        }
    }

    /// The program's argument.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Last => "last",
            Self::First => "first",
            Self::Later => "later",
        }
    }
}

/// Keys and values, and the log that outlives them.
#[derive(Debug)]
pub struct Store {
    values: BTreeMap<String, u64>,
    log: Log,
    next: u64,
    commit: Commit,
}

impl Store {
    /// Opens the store of a log by replaying the committed transactions in log order. A torn end is cut off.
    ///
    /// # Errors
    /// If the file cannot be read or written.
    pub fn open(path: &Path, commit: Commit) -> io::Result<Self> {
        let (log, records) = Log::open(path)?;
        let committed: BTreeSet<u64> = records
            .iter()
            .filter_map(|record| if let Record::Commit(id) = record { Some(*id) } else { None })
            .collect();
        let (mut values, mut next) = (BTreeMap::new(), 0);
        for record in records {
            match record {
                Record::Write(id, key, value) => {
                    next = next.max(id + 1);
                    if committed.contains(&id) {
                        values.insert(key, value);
                    }
                }
                Record::Commit(id) => next = next.max(id + 1),
            }
        }
        Ok(Self { values, log, next, commit })
    }

    /// Writes keys in one step.
    ///
    /// # Errors
    /// If the log cannot be written. It is then unknown whether the transaction will survive.
    pub fn write(&mut self, writes: &[(String, u64)]) -> io::Result<()> {
        let id = self.begin(writes)?;
        if self.commit != Commit::First {
            self.log.append(&Record::Commit(id));
        }
        if self.commit == Commit::Last {
            self.log.sync()?;
        }
        self.values.extend(writes.iter().cloned());
        Ok(())
    }

    /// Puts the writes into the log.
    fn begin(&mut self, writes: &[(String, u64)]) -> io::Result<u64> {
        let id = self.next;
        self.next += 1;
        if self.commit == Commit::First {
            self.log.append(&Record::Commit(id));
            self.log.sync()?;
        }
        for (key, value) in writes {
            self.log.append(&Record::Write(id, key.clone(), *value));
        }
        Ok(id)
    }

    /// Reads keys in one step.
    #[must_use]
    pub fn read(&self, keys: &[String]) -> Vec<Option<u64>> {
        keys.iter().map(|key| self.values.get(key).copied()).collect()
    }

    /// Makes all work so far durable.
    ///
    /// # Errors
    /// If the log cannot be written.
    pub fn flush(&mut self) -> io::Result<()> {
        self.log.sync()
    }

    /// Begins a transaction and writes only half of its last page, as a power cut would. Kill the process afterwards.
    ///
    /// # Errors
    /// If the log cannot be written.
    pub fn tear(&mut self, writes: &[(String, u64)]) -> io::Result<()> {
        self.begin(writes)?;
        self.log.sync_torn()
    }
}

/// The records of a log and the values that the store recovers from them, in the format that `tribunal check` reads.
///
/// # Errors
/// As [`Store::open`].
pub fn print(path: &Path) -> io::Result<String> {
    let (store, (_, records)) = (Store::open(path, Commit::Last)?, Log::open(path)?);
    let (mut text, mut recovered) = (String::from("promises redo-only\n"), BTreeSet::new());
    for record in records {
        text += &match record {
            Record::Commit(id) => format!("commit T{id}\n"),
            Record::Write(id, key, value) => {
                recovered.insert(format!(
                    " {key}={}",
                    store.values.get(&key).map_or("null".into(), u64::to_string)
                ));
                format!("update T{id} {key} {value}\n")
            }
        };
    }
    Ok(format!("{text}crash\nrecovered{}\n", String::from_iter(recovered)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn writes(value: u64) -> [(String, u64); 2] {
        [("x".into(), value), ("y".into(), value)]
    }

    /// The values that are read after a transaction, a torn transaction, and a restart.
    fn recovered(commit: Commit) -> Vec<Option<u64>> {
        let path =
            std::env::temp_dir().join(format!("tribunal-wal-{}-{}", commit.name(), std::process::id()));
        _ = std::fs::remove_file(&path);
        let mut store = Store::open(&path, commit).unwrap();
        store.write(&writes(1)).unwrap();
        store.flush().unwrap();
        store.tear(&writes(2)).unwrap();
        drop(store);
        let store = Store::open(&path, commit).unwrap();
        _ = std::fs::remove_file(&path);
        store.read(&["x".into(), "y".into()])
    }

    #[test]
    fn a_torn_transaction_is_there_whole_or_not_at_all() {
        assert_eq!(recovered(Commit::Last), [Some(1), Some(1)]);
        assert_eq!(recovered(Commit::Later), [Some(1), Some(1)]);
        assert_eq!(recovered(Commit::First), [Some(2), Some(1)], "the bug");
    }
}
