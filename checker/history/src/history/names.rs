//! Names of processes, keys, locks and replicas, numbered in the order in which they first appear.

use super::Value;
use rustc_hash::FxHashMap;

/// Names of processes, keys, locks or replicas: a dense id for each value.
///
/// Inputs name the same few processes and keys again and again, mostly by a small number or not at all. These names have a table
/// of their own. The others are in a hash table.
#[derive(Clone, Default, Debug)]
pub(super) struct Names {
    names: Vec<Value>,
    /// One more than the id of the name with this [`slot`]; 0 for none.
    small: Vec<u32>,
    ids: FxHashMap<Value, u32>,
}

/// The place of a number, or of `null`, in the table of small names.
#[inline]
fn slot(name: Value) -> Option<usize> {
    match name.as_small_int() {
        Some(int) => usize::try_from(int).ok()?.checked_add(1),
        None => (name == Value::NULL).then_some(0),
    }
}

/// Numbers below this are small, and below [`SPARSE`] times the number of names that came before.
const SMALL: usize = 1 << 12;
const SPARSE: usize = 4;

impl Names {
    #[inline]
    pub(super) fn intern(&mut self, name: Value) -> u32 {
        self.find(name).unwrap_or_else(|| self.add(name))
    }

    #[inline]
    pub(super) fn find(&self, name: Value) -> Option<u32> {
        let small = slot(name).and_then(|slot| self.small.get(slot)?.checked_sub(1));
        small.or_else(|| if self.ids.is_empty() { None } else { self.ids.get(&name).copied() })
    }

    /// Gives a new name its id.
    fn add(&mut self, name: Value) -> u32 {
        let id = u32::try_from(self.names.len()).expect("fewer names than values");
        self.names.push(name);
        match slot(name).filter(|&slot| slot <= SMALL.max(SPARSE * self.names.len())) {
            Some(slot) => {
                self.small.resize(self.small.len().max(slot + 1), 0);
                self.small[slot] = id + 1;
            }
            None => {
                self.ids.insert(name, id);
            }
        }
        id
    }

    /// Forgets all names, but keeps the capacity.
    pub(super) fn clear(&mut self) {
        let Self { names, small, ids } = self;
        names.clear();
        small.clear();
        ids.clear();
    }

    pub(super) fn get(&self, id: usize) -> Value {
        self.names[id]
    }

    pub(super) fn len(&self) -> usize {
        self.names.len()
    }

    /// Takes over the names of `other`, each converted by `rename`. Returns the new id for each id of `other`.
    pub(super) fn absorb(&mut self, other: &Self, rename: impl Fn(Value) -> Value) -> Vec<u32> {
        other.names.iter().map(|&name| self.intern(rename(name))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_name_has_one_id(numbers in prop::collection::vec(prop_oneof![-2..9_i64, 4090..4100_i64, 16_380..16_390_i64, 1_i64 << 40..1 << 61], 0..40), many: bool) {
            let mut names = Names::default();
            // With many names more numbers are small than before.
            let before = if many { 5_000 } else { 0 };
            let sparse = Value::small_int(16_385).unwrap();
            let first = names.intern(sparse);
            for number in 0..before {
                names.intern(Value::small_int(number).unwrap());
            }
            prop_assert_eq!(names.find(sparse), Some(first));
            for number in numbers {
                let name = Value::small_int(number).unwrap();
                let known = names.find(name);
                let id = names.intern(name);
                prop_assert_eq!(names.get(id as usize), name);
                prop_assert_eq!(names.find(name), Some(id));
                prop_assert!(known.map_or(id as usize + 1 == names.len(), |known| known == id));
            }
        }
    }
}
