//! Replays Redis' commands on strings, and turns them into the updates and commits of a redo log.
//!
//! n appends to one key make n values with O(n²) bytes. Recovery is only compared with the last value of a key, and with its last
//! committed one. So the values share their bytes, and the long ones in between are written in short.

use crate::history::protocol::draft::Expected;
use crate::history::protocol::row::{Field, Row};
use crate::json::Token;
use rustc_hash::FxHashMap;
use std::borrow::Cow;

const COMMANDS: &str = "a command on strings of database 0, without an expiry: SET, MSET, DEL, APPEND, INCR, INCRBY, DECR, DECRBY, MULTI or EXEC";

/// A replaced value is shortened to this many bytes.
const SHOWN: usize = 64;

/// The first bytes of a buffer, as its index and their number. `None` if the key is absent.
type Value = Option<(usize, usize)>;

enum Change {
    Update { key: usize, old: Value, new: Value },
    Commit,
}

struct Key {
    name: String,
    value: Value,
}

#[derive(Default)]
pub(super) struct Store {
    numbers: FxHashMap<String, usize>,
    keys: Vec<Key>,
    /// A buffer only grows.
    buffers: Vec<String>,
    /// Each with its line.
    changes: Vec<(Change, u64)>,
    /// The number of changes up to the last commit.
    committed: usize,
    is_in_multi: bool,
}

impl Store {
    pub(super) fn run(&mut self, words: &[String], line: u64) -> Expected {
        let [name, rest @ ..] = words else { return Ok(()) };
        // Only commands that changed something are logged, so their conditions held.
        let is_condition = |word: &String| ["NX", "XX", "GET", "KEEPTTL"].contains(&&*word.to_uppercase());
        match (&*name.to_uppercase(), rest) {
            ("SELECT", [database]) if database == "0" => return Ok(()),
            (name @ ("MULTI" | "EXEC"), []) => self.is_in_multi = name == "MULTI",
            ("SET" | "SETNX", [key, value, more @ ..]) if more.iter().all(is_condition) => {
                self.set(key, value, line);
            }
            ("MSET" | "MSETNX", _) if rest.len() % 2 == 0 => {
                rest.chunks(2).for_each(|pair| self.set(&pair[0], &pair[1], line));
            }
            ("DEL" | "UNLINK", _) => rest.iter().for_each(|key| self.update(key, None, line)),
            ("APPEND", [key, more]) => self.append(key, more, line),
            ("INCR", [key]) => self.add(key, "1", 1, line).ok_or(COMMANDS)?,
            ("DECR", [key]) => self.add(key, "1", -1, line).ok_or(COMMANDS)?,
            ("INCRBY", [key, amount]) => self.add(key, amount, 1, line).ok_or(COMMANDS)?,
            ("DECRBY", [key, amount]) => self.add(key, amount, -1, line).ok_or(COMMANDS)?,
            _ => return Err(COMMANDS),
        }
        if !self.is_in_multi {
            self.commit(line);
        }
        Ok(())
    }

    fn value(&self, key: &str) -> Value {
        self.keys[*self.numbers.get(key)?].value
    }

    fn update(&mut self, name: &str, new: Value, line: u64) {
        let key = *self.numbers.entry(name.into()).or_insert(self.keys.len());
        if key == self.keys.len() {
            self.keys.push(Key { name: name.into(), value: None });
        }
        let old = std::mem::replace(&mut self.keys[key].value, new);
        self.changes.push((Change::Update { key, old, new }, line));
    }

    fn set(&mut self, key: &str, value: &str, line: u64) {
        self.buffers.push(value.into());
        self.update(key, Some((self.buffers.len() - 1, value.len())), line);
    }

    fn append(&mut self, key: &str, more: &str, line: u64) {
        let Some((buffer, length)) = self.value(key) else { return self.set(key, more, line) };
        debug_assert_eq!(self.buffers[buffer].len(), length, "a key holds the whole of its buffer");
        self.buffers[buffer].push_str(more);
        self.update(key, Some((buffer, length + more.len())), line);
    }

    fn add(&mut self, key: &str, amount: &str, sign: i64, line: u64) -> Option<()> {
        let held = self.value(key).map_or("0", |(buffer, _)| &self.buffers[buffer]);
        let sum = held.parse::<i64>().ok()?.checked_add(amount.parse::<i64>().ok()?.checked_mul(sign)?)?;
        self.set(key, &sum.to_string(), line);
        Some(())
    }

    fn commit(&mut self, line: u64) {
        self.changes.push((Change::Commit, line));
        self.committed = self.changes.len();
    }

    /// Passes each row to `take`, with its line.
    pub(super) fn rows(&self, take: &mut dyn FnMut(&Row<'_>, u64)) {
        // For each key: its last update after the last commit, and its last one before.
        let mut last = vec![[usize::MAX; 2]; self.keys.len()];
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
                let key = (Field::Key, Token::Text(&self.keys[key].name));
                let (old, new) = ((Field::Old, token(old.as_deref())), (Field::Value, token(new.as_deref())));
                take(&Row::of(&[(Field::F, Token::Text("update")), by, key, old, new]), *line);
            } else {
                take(&Row::of(&[(Field::F, Token::Text("commit")), by]), *line);
                transaction += 1;
            }
        }
    }

    fn text(&self, value: Value, is_compared: bool) -> Option<Cow<'_, str>> {
        let (buffer, length) = value?;
        let text = &self.buffers[buffer][..length];
        if is_compared || length <= SHOWN {
            return Some(text.into());
        }
        let end = (0..=SHOWN).rfind(|&end| text.is_char_boundary(end)).unwrap_or(0);
        Some(format!("{}… ({length} bytes)", &text[..end]).into())
    }
}

/// Redis has only strings. A string that spells an integer is compared as an integer.
fn token(value: Option<&str>) -> Token<'_> {
    let integer = |text: &str| text.parse().ok().filter(|int: &i64| int.to_string() == text);
    value.map_or(Token::Null, |text| integer(text).map_or(Token::Text(text), Token::Int))
}
