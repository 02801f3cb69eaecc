//! Byte strings as numbers. Each string is stored once, directly after the previous one.

use hashbrown::HashTable;
use rustc_hash::FxHasher;
use std::hash::Hasher;

/// Strings by number, in the order in which they came.
#[derive(Clone, Default, Debug)]
pub(crate) struct Texts {
    bytes: Vec<u8>,
    /// Where each ends.
    ends: Vec<usize>,
    numbers: HashTable<u32>,
}

fn hash(text: &[u8]) -> u64 {
    let mut hasher = FxHasher::default();
    hasher.write(text);
    hasher.finish()
}

fn at<'a>(bytes: &'a [u8], ends: &[usize], number: u32) -> &'a [u8] {
    let number = number as usize;
    let begin = number.checked_sub(1).map_or(0, |before| ends[before]);
    &bytes[begin..ends[number]]
}

/// Clients that have names are numbered from here.
const NAMED_CLIENTS: i64 = -(1 << 52);

impl Texts {
    /// The number of the client with this name.
    pub(crate) fn client(&mut self, name: &str) -> i64 {
        NAMED_CLIENTS + i64::from(self.number(name.as_bytes()))
    }

    /// What a sentence calls a client.
    pub(crate) fn client_name(&self, client: i64) -> String {
        let named = u32::try_from(client.saturating_sub(NAMED_CLIENTS)).ok();
        match named.filter(|&number| (number as usize) < self.len()) {
            Some(number) => String::from_utf8_lossy(self.get(number)).into_owned(),
            None => format!("P{client}"),
        }
    }

    /// The number of a string, which is new if it was not seen before.
    pub(crate) fn number(&mut self, text: &[u8]) -> u32 {
        let Self { bytes, ends, numbers } = self;
        let code = hash(text);
        if let Some(&number) = numbers.find(code, |&number| at(bytes, ends, number) == text) {
            return number;
        }
        let number =
            u32::try_from(ends.len()).expect("fewer than 2^32 texts: each comes from a recorded value");
        bytes.extend_from_slice(text);
        ends.push(bytes.len());
        numbers.insert_unique(code, number, |&number| hash(at(bytes, ends, number)));
        number
    }

    pub(crate) fn find(&self, text: &[u8]) -> Option<u32> {
        self.numbers.find(hash(text), |&number| self.get(number) == text).copied()
    }

    pub(crate) fn get(&self, number: u32) -> &[u8] {
        at(&self.bytes, &self.ends, number)
    }

    pub(crate) fn len(&self) -> usize {
        self.ends.len()
    }

    /// Renumbers the strings in sorted order. Returns the new number for each old one.
    pub(crate) fn sort(&mut self) -> Vec<u32> {
        let mut order: Vec<u32> = (0..).take(self.len()).collect();
        order.sort_unstable_by(|&a, &b| self.get(a).cmp(self.get(b)));
        let mut sorted = Self::default();
        let mut ranks = vec![0; order.len()];
        for &old in &order {
            ranks[old as usize] = sorted.number(self.get(old));
        }
        *self = sorted;
        ranks
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_texts_have_one_number_and_sorting_keeps_them() {
        let mut texts = Texts::default();
        let numbers: Vec<u32> =
            ["b", "", "a", "b", "ab"].iter().map(|text| texts.number(text.as_bytes())).collect();
        assert_eq!(numbers, [0, 1, 2, 0, 3]);
        assert_eq!(texts.sort(), [3, 0, 1, 2]);
        assert_eq!((0..4).map(|number| texts.get(number)).collect::<Vec<_>>(), [&b""[..], b"a", b"ab", b"b"]);
        assert_eq!((texts.find(b"ab"), texts.find(b"c")), (Some(2), None));
    }
}
