//! A number that identifies a history, also in another run or on another machine.

use super::{History, KeyId, LockId, NEVER, Value};
use std::fmt::{self, Write};
use std::hash::Hash;

/// Hashes words one by one. Each takes one multiplication, whose halves are swapped so that every bit affects every other. It is
/// not safe against deliberate collisions.
#[derive(Clone, Copy)]
pub struct Mixer(u128);

/// The prime of the 128-bit FNV-1a hash.
const PRIME: u128 = (1 << 88) + 0x13b;

impl Default for Mixer {
    fn default() -> Self {
        Self::new()
    }
}

impl Mixer {
    pub const fn new() -> Self {
        Self(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d)
    }

    #[inline]
    pub fn add(&mut self, word: u64) {
        self.0 = (self.0 ^ u128::from(word)).wrapping_mul(PRIME).rotate_left(61);
    }

    pub fn add_bytes(&mut self, bytes: &[u8]) {
        for word in bytes.chunks(8) {
            let mut eight = [0; 8];
            eight[..word.len()].copy_from_slice(word);
            self.add(u64::from_le_bytes(eight));
        }
        self.add(bytes.len() as u64);
    }

    pub fn sum(self) -> u128 {
        self.0
    }

    #[expect(clippy::cast_possible_truncation, reason = "one half")]
    fn half(self) -> u64 {
        (self.0 ^ self.0 >> 64) as u64
    }
}

impl Write for Mixer {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.add_bytes(text.as_bytes());
        Ok(())
    }
}

impl std::hash::Hasher for Mixer {
    fn write(&mut self, bytes: &[u8]) {
        self.add_bytes(bytes);
    }

    fn finish(&self) -> u64 {
        self.half()
    }
}

#[doc(hidden)]
impl History {
    /// A number that is the same for equal histories, however and wherever they were read, and almost never the same for
    /// different ones. It changes between versions of this crate.
    ///
    /// # Complexity
    /// Linear: about ten multiplications per operation.
    #[must_use]
    pub fn fingerprint(&self) -> u128 {
        // The numbers of value rows depend on the order of reading, so only their contents count.
        let row = |row| {
            let mut mixer = Mixer::new();
            mixer.add_bytes(self.names.values.row(row));
            mixer.half()
        };
        let rows: Vec<u64> = (0..self.names.values.len()).map(row).collect();
        let word = |value: Value| value.interned().map_or_else(|| value.bits(), |row| rows[row]);
        let mut mixer = Mixer::new();
        mixer.add_bytes(self.run.name.as_bytes());
        mixer.add_bytes(self.run.spec.as_deref().unwrap_or_default().as_bytes());
        mixer.add(word(self.header.initial));
        for op in self.ops() {
            let flags = u64::from(self.columns.flags[op.index()]) << 8 | self.function(op) as u64;
            mixer.add(flags);
            mixer.add(self.line(op));
            mixer.add(word(self.process_name(self.process(op))));
            if self.is_timed() {
                mixer.add(self.start(op).cast_unsigned());
                mixer.add(self.end(op).cast_unsigned());
            }
            for micro in self.micros(op) {
                let object = match (micro.key(), micro.lock()) {
                    (Some(key), _) => word(self.key_name(key)),
                    (None, lock) => lock.map_or(0, |lock: LockId| word(self.lock_name(lock))),
                };
                mixer.add(object ^ (micro.function as u64).rotate_left(40));
                mixer.add(word(micro.value));
            }
            mixer.add(
                self.replica(op).map_or(NEVER.cast_unsigned(), |replica| word(self.replica_name(replica))),
            );
        }
        self.add_what_is_rare(&mut mixer, &word);
        mixer.0
    }

    /// Adds the data that few histories have, or that takes few words.
    fn add_what_is_rare(&self, mixer: &mut Mixer, word: &dyn Fn(Value) -> u64) {
        for op in
            self.ops().filter(|_| !self.details.hint_of.is_empty() || !self.details.version_of.is_empty())
        {
            mixer.add(self.hint(op).map_or(u64::MAX, i64::cast_unsigned));
            mixer.add(self.version(op).map_or(u64::MAX, i64::cast_unsigned));
        }
        for op in
            self.ops().filter(|_| !self.details.returned_of.is_empty() || !self.details.until_of.is_empty())
        {
            mixer.add(word(self.returned(op)));
            mixer.add(self.until(op).map_or(u64::MAX, i64::cast_unsigned));
        }
        for op in self.ops().filter(|_| self.has_levels()) {
            mixer.add(self.level(op) as u64);
        }
        // These have no order, so they are summed: a sum does not depend on order.
        let initial = self.header.initial_of.iter().map(|(&key, &value)| {
            let mut mixer = Mixer::new();
            mixer.add(word(self.key_name(key)));
            mixer.add(word(value));
            mixer.half()
        });
        let guards = self.header.guards.iter().map(|(&key, &lock)| {
            let mut mixer = Mixer::new();
            mixer.add(word(self.key_name(key)));
            mixer.add(word(self.lock_name(lock)));
            mixer.half()
        });
        mixer.add(initial.fold(0, u64::wrapping_add));
        mixer.add(guards.fold(0, u64::wrapping_add));
        for key in (0..self.key_count()).map(KeyId::from_index) {
            self.version_order(key).iter().for_each(|order| (word(self.key_name(key)), order).hash(mixer));
        }
        if self.has_any_version() && !self.versions_skip() {
            mixer.add_bytes(b"consecutive");
        }
        self.run.version_ranks.iter().for_each(|ranks| ranks.hash(mixer));
        self.run.fence_ranks.iter().for_each(|ranks| ranks.hash(mixer));
        if let Some(stream) = &self.run.stream {
            write!(mixer, "{stream:?}").expect("it takes every text");
        }
        for stamp in &self.details.stamps.0 {
            (stamp.clock.map(word), stamp.start, stamp.commit).hash(mixer);
        }
        self.details.impossible.iter().for_each(|(op, reason)| (op.0, reason).hash(mixer));
        self.run.protocol.iter().for_each(|log| log.hash(mixer));
        for time in self.run.clock.iter().flat_map(|clock| clock.iter()) {
            mixer.add(time.cast_unsigned());
        }
        let (events, logs) = (&self.events, &self.logs);
        write!(mixer, "{events:?}{logs:?}{:?}{:?}", self.run.store, self.run.log)
            .expect("it takes every text");
    }
}

#[cfg(test)]
mod tests {
    use crate::history::{Datum, Function, History, HistoryBuilder, Micro, Operation};

    /// A write of a long text by a process, after others have been named or not.
    fn history(text: &str, process: i64, before: &[&str]) -> History {
        let mut builder = HistoryBuilder::new();
        for other in before {
            builder.datum(&Datum::text(other));
        }
        let (process, key, value) =
            (builder.process_int(process), builder.key_text("a long key"), builder.text(text));
        let write = [Micro::new(Function::Write, key, value)];
        let operation =
            Operation { start: Some(1), end: Some(2), ..Operation::new(process, Function::Write, &write) };
        builder.push(&operation).unwrap();
        builder.finish().unwrap()
    }

    #[test]
    fn what_was_recorded_counts_and_not_how_it_was_read() {
        let print = history("some long text", 1, &[]).fingerprint();
        assert_eq!(history("some long text", 1, &["another text", "and another"]).fingerprint(), print);
        assert_ne!(history("some long tent", 1, &[]).fingerprint(), print);
        assert_ne!(history("some long text", 2, &[]).fingerprint(), print);
    }
}
