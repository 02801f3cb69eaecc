//! Replays Redis' commands on strings, and turns them into the updates and commits of a redo log.
//!
//! n appends to one key make n values with O(n²) bytes. Recovery is only compared with the last value of a key, and with its last
//! committed one. So the values share their bytes, and the long ones in between are written in short.

use super::spelling::{self, token};
use crate::history::protocol::draft::Expected;
use crate::history::protocol::row::{Field, Row};
use crate::json::Token;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

const COMMANDS: &str = "a command on strings, without an expiry: SET, MSET, DEL, APPEND, INCR, INCRBY, DECR, DECRBY, RENAME, FLUSHDB, FLUSHALL, SELECT, MULTI or EXEC";

/// A replaced value is shortened to this many bytes.
const SHOWN: usize = 64;

/// The first bytes of a buffer, as its index and their number. `None` if the key is absent.
type Value = Option<(usize, usize)>;

enum Change {
    Update { key: usize, old: Value, new: Value },
    Commit,
}

#[derive(Default)]
pub(super) struct Store {
    /// The spellings of all keys, and their numbers.
    names: Vec<String>,
    numbers: FxHashMap<String, usize>,
    /// The buffer of each key that is present, by database. A key holds the whole of its buffer.
    databases: BTreeMap<u32, BTreeMap<usize, usize>>,
    selected: u32,
    /// A buffer only grows.
    buffers: Vec<Vec<u8>>,
    /// Each with its line.
    changes: Vec<(Change, u64)>,
    /// The number of changes up to the last commit.
    committed: usize,
    is_in_multi: bool,
    /// The line of the current command.
    line: u64,
}

fn number<T: std::str::FromStr>(word: &[u8]) -> Option<T> {
    std::str::from_utf8(word).ok()?.parse().ok()
}

impl Store {
    pub(super) fn run(&mut self, words: &[&[u8]], line: u64) -> Expected {
        let [name, rest @ ..] = words else { return Ok(()) };
        self.line = line;
        // Only commands that changed something are logged, so their conditions held.
        let is_condition =
            |word: &&[u8]| matches!(&word.to_ascii_uppercase()[..], b"NX" | b"XX" | b"GET" | b"KEEPTTL");
        match (&name.to_ascii_uppercase()[..], rest) {
            (b"SELECT", [database]) => {
                self.selected = number(database).ok_or("the number of a database")?;
                return Ok(());
            }
            (b"MULTI", []) if self.is_in_multi => return Err("an EXEC before the next MULTI"),
            (name @ (b"MULTI" | b"EXEC"), []) => self.is_in_multi = name == b"MULTI",
            (b"SET" | b"SETNX" | b"GETSET", [key, value, more @ ..]) if more.iter().all(is_condition) => {
                self.set(key, value);
            }
            (b"MSET" | b"MSETNX", _) if rest.len().is_multiple_of(2) => {
                rest.chunks(2).for_each(|pair| self.set(pair[0], pair[1]));
            }
            (b"DEL" | b"UNLINK" | b"GETDEL", _) => rest.iter().for_each(|key| self.put(key, None)),
            (b"APPEND", [key, more]) => self.append(key, more),
            (b"INCR", [key]) => self.add(key, b"1", 1)?,
            (b"DECR", [key]) => self.add(key, b"1", -1)?,
            (b"INCRBY", [key, amount]) => self.add(key, amount, 1)?,
            (b"DECRBY", [key, amount]) => self.add(key, amount, -1)?,
            (b"RENAME" | b"RENAMENX", [from, to]) => {
                let buffer = self.buffer(from).ok_or("a key that an earlier command of this file has set")?;
                self.put(from, None);
                self.put(to, Some(buffer));
            }
            (b"FLUSHDB", [] | [_]) => self.flush(self.selected),
            (b"FLUSHALL", [] | [_]) => {
                Vec::from_iter(self.databases.keys().copied()).into_iter().for_each(|one| self.flush(one));
            }
            _ => return Err(COMMANDS),
        }
        if !self.is_in_multi {
            self.changes.push((Change::Commit, line));
            self.committed = self.changes.len();
        }
        Ok(())
    }

    /// Whether a command named the key of this spelling.
    pub(super) fn has(&self, name: &str) -> bool {
        self.numbers.contains_key(name)
    }

    fn buffer(&self, key: &[u8]) -> Option<usize> {
        let key = self.numbers.get(&spelling::key(self.selected, key))?;
        self.databases.get(&self.selected)?.get(key).copied()
    }

    fn whole(&self, buffer: Option<usize>) -> Value {
        buffer.map(|buffer| (buffer, self.buffers[buffer].len()))
    }

    fn put(&mut self, key: &[u8], buffer: Option<usize>) {
        let key = *self.numbers.entry(spelling::key(self.selected, key)).or_insert_with_key(|name| {
            self.names.push(name.clone());
            self.names.len() - 1
        });
        let keys = self.databases.entry(self.selected).or_default();
        let old = match buffer {
            Some(buffer) => keys.insert(key, buffer),
            None => keys.remove(&key),
        };
        self.changes.push((Change::Update { key, old: self.whole(old), new: self.whole(buffer) }, self.line));
    }

    fn set(&mut self, key: &[u8], value: &[u8]) {
        self.buffers.push(value.into());
        self.put(key, Some(self.buffers.len() - 1));
    }

    fn append(&mut self, key: &[u8], more: &[u8]) {
        let Some(buffer) = self.buffer(key) else { return self.set(key, more) };
        self.put(key, Some(buffer));
        self.buffers[buffer].extend_from_slice(more);
        if let Some((Change::Update { new, .. }, _)) = self.changes.last_mut() {
            *new = Some((buffer, self.buffers[buffer].len()));
        }
    }

    fn add(&mut self, key: &[u8], amount: &[u8], sign: i64) -> Expected {
        let held = self.buffer(key).map_or(&b"0"[..], |buffer| &self.buffers[buffer]);
        let sum = || {
            number::<i64>(held.get(..held.len().min(21))?)?
                .checked_add(number::<i64>(amount)?.checked_mul(sign)?)
        };
        let sum = sum().ok_or("a key that holds an integer, and a sum of 64 bits")?;
        self.set(key, sum.to_string().as_bytes());
        Ok(())
    }

    fn flush(&mut self, database: u32) {
        for (key, buffer) in self.databases.remove(&database).unwrap_or_default() {
            self.changes.push((Change::Update { key, old: self.whole(Some(buffer)), new: None }, self.line));
        }
    }

    /// Passes each row to `take`, with its line.
    pub(super) fn rows(&self, take: &mut dyn FnMut(&Row<'_>, u64)) {
        // For each key: its last update after the last commit, and its last one before.
        let mut last = vec![[usize::MAX; 2]; self.names.len()];
        for (number, (change, _)) in self.changes.iter().enumerate() {
            if let Change::Update { key, .. } = *change {
                last[key][usize::from(number < self.committed)] = number;
            }
        }

        let mut transaction = 1;
        for (number, (change, line)) in self.changes.iter().enumerate() {
            let by = (Field::Transaction, Token::Int(transaction));
            if let Change::Update { key, old, new } = *change {
                let (old, new) = (self.text(old, false), self.text(new, last[key].contains(&number)));
                let key = (Field::Key, Token::Text(&self.names[key]));
                let (old, new) = ((Field::Old, token(old.as_deref())), (Field::Value, token(new.as_deref())));
                take(&Row::of(&[(Field::F, Token::Text("update")), by, key, old, new]), *line);
            } else {
                take(&Row::of(&[(Field::F, Token::Text("commit")), by]), *line);
                transaction += 1;
            }
        }
    }

    fn text(&self, value: Value, is_compared: bool) -> Option<String> {
        let (buffer, length) = value?;
        let bytes = &self.buffers[buffer][..length];
        Some(match is_compared || length <= SHOWN {
            true => spelling::string(bytes),
            false => format!("{}… ({length} bytes)", spelling::string(&bytes[..SHOWN])),
        })
    }
}
