//! Finds the operations on some keys or locks, in one pass over a single column. An explanation needs those many times.

use super::{History, KeyId, OpId};

#[doc(hidden)]
impl History {
    /// The operations that share a key or a lock with one of these, ascending. There may be others among them, because keys and locks
    /// have the same numbers.
    pub fn ops_beside(&self, ops: &[OpId]) -> Vec<OpId> {
        self.ops_on_numbers(ops.iter().flat_map(|&op| self.micros(op)).map(|micro| micro.object))
    }

    /// The same for some keys.
    pub fn ops_on_keys(&self, keys: impl IntoIterator<Item = KeyId>) -> Vec<OpId> {
        self.ops_on_numbers(keys.into_iter().map(|key| key.0))
    }

    fn ops_on_numbers(&self, numbers: impl Iterator<Item = u32>) -> Vec<OpId> {
        let mut is_wanted = Vec::new();
        for number in numbers.map(|number| number as usize) {
            is_wanted.resize(is_wanted.len().max(number + 1), false);
            is_wanted[number] = true;
        }
        is_wanted.resize(is_wanted.len().max(self.key_count()), false);
        let is_wanted = |number: u32| is_wanted.get(number as usize) == Some(&true);

        if self.columns.first.is_empty() {
            let numbered = self.ops().zip(&self.columns.micro_object);
            numbered.filter(|&(_, &number)| is_wanted(number)).map(|(op, _)| op).collect()
        } else {
            self.ops().filter(|&op| self.micros(op).any(|micro| is_wanted(micro.object))).collect()
        }
    }
}
