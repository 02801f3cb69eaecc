//! Lists that were read, each element once.

use crate::history::{History, KeyId, Value};
use rustc_hash::FxHashMap;
use tribunal_transactions::history::Builder;

/// Lists that were read. Among prefixes of one long list, only the longest is examined element by element.
#[derive(Default)]
pub(super) struct Lists {
    /// For each key, the long list that its reads are prefixes of, and how much of it is known.
    of: FxHashMap<KeyId, (u32, usize)>,
    elements: Vec<Option<Value>>,
    bits: Vec<u64>,
    nameless: u32,
    /// The initial contents of the lists that are not empty.
    initial: FxHashMap<KeyId, Vec<Option<Value>>>,
}

impl Lists {
    /// Notes the initial contents of a list. The levels know only the appended elements, and these contents come before them.
    pub(super) fn begin(&mut self, history: &History, key: KeyId, initial: Value) {
        if history.values().is_list(initial) {
            let mut elements = Vec::new();
            history.values().elements(initial, &mut elements);
            self.initial.insert(key, elements);
        }
    }

    /// A read that found nothing.
    pub(super) fn read_nothing(&mut self, builder: &mut Builder, key: KeyId) {
        if self.initial.get(&key).is_some_and(|initial| !initial.is_empty()) {
            let stranger = self.stranger();
            builder.read_list(key.0, &[stranger]);
        } else {
            builder.read_list(key.0, &[]);
        }
    }

    /// An element that nobody appended.
    fn stranger(&mut self) -> u64 {
        self.nameless += 1;
        Value::nameless(self.nameless).bits()
    }

    pub(super) fn read(&mut self, history: &History, builder: &mut Builder, key: KeyId, list: Value) {
        let beginning = history.values().beginning(list);
        if let (Some((of, count)), Some(&(known, length))) = (beginning, self.of.get(&key))
            && of == known
            && count as usize <= length
        {
            let initial = self.initial.get(&key).map_or(0, Vec::len);
            if let Some(appended) = (count as usize).checked_sub(initial) {
                return builder.read_beginning(key.0, appended);
            }
        }
        history.values().elements(list, &mut self.elements);
        self.bits.clear();
        let initial = self.initial.get(&key).map_or(&[][..], Vec::as_slice);
        let appended = if self.elements.starts_with(initial) { initial.len() } else { usize::MAX };
        if appended == usize::MAX {
            // A read that lacks the initial contents has read something that nobody wrote.
            let stranger = self.stranger();
            self.bits.push(stranger);
        }
        for at in appended.min(self.elements.len())..self.elements.len() {
            // Nobody appended a value that the history does not know.
            let bits = self.elements[at].map(Value::bits);
            let bits = bits.unwrap_or_else(|| self.stranger());
            self.bits.push(bits);
        }
        let is_longest = builder.read_list(key.0, &self.bits);
        if let Some((of, count)) = beginning.filter(|_| is_longest && appended != usize::MAX) {
            self.of.insert(key, (of, count as usize));
        }
    }
}
