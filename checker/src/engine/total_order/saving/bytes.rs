//! Numbers as bytes, seven bits in each: most numbers of a search are small.

use rustc_hash::FxHashMap;

/// Writes numbers.
#[derive(Default)]
pub(crate) struct Writer(Vec<u8>);

impl Writer {
    pub(crate) fn put(&mut self, number: impl Into<u64>) {
        let mut rest = number.into();
        while rest > 0x7f {
            self.0.push(rest.to_le_bytes()[0] | 0x80);
            rest >>= 7;
        }
        self.0.push(rest.to_le_bytes()[0]);
    }

    pub(crate) fn size(&mut self, size: usize) {
        self.put(size as u64);
    }

    /// Writes the number of items, and then each item.
    pub(crate) fn all<T>(&mut self, items: &[T], mut each: impl FnMut(&mut Self, &T)) {
        self.size(items.len());
        items.iter().for_each(|item| each(self, item));
    }

    pub(crate) fn into_bytes(self) -> Vec<u8> {
        self.0
    }
}

/// Reads the numbers back; `None` if the bytes do not match what was written.
pub(crate) struct Reader<'a> {
    bytes: &'a [u8],
    /// For each machine, a map from saved state numbers to current ones; `None` if they are the same.
    states: Vec<Option<FxHashMap<u32, u32>>>,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, states: Vec::new() }
    }

    pub(crate) fn get<T: TryFrom<u64>>(&mut self) -> Option<T> {
        let mut number = 0;
        for shift in (0..u64::BITS).step_by(7) {
            let (&byte, rest) = self.bytes.split_first()?;
            self.bytes = rest;
            number |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return number.try_into().ok();
            }
        }
        None
    }

    pub(crate) fn flag(&mut self) -> Option<bool> {
        self.get::<u64>().map(|flag| flag != 0)
    }

    /// Reads a state of the only machine, and returns its current number.
    pub(crate) fn state(&mut self) -> Option<u32> {
        self.state_of(0)
    }

    /// Reads a state of a machine, and returns its current number.
    pub(crate) fn state_of(&mut self, machine: usize) -> Option<u32> {
        let before: u32 = self.get()?;
        match self.states.get(machine)? {
            Some(states) => states.get(&before).copied(),
            None => Some(before),
        }
    }

    /// The numbers that the states of one more machine have now.
    pub(super) fn know(&mut self, states: Option<FxHashMap<u32, u32>>) {
        self.states.push(states);
    }

    /// Reads as many items as were written.
    pub(crate) fn all<T>(&mut self, mut each: impl FnMut(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let count: usize = self.get()?;
        // Each takes a byte at least.
        let mut items = Vec::with_capacity(count.min(self.bytes.len()));
        for _ in 0..count {
            items.push(each(self)?);
        }
        Some(items)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_come_back_and_torn_bytes_do_not() {
        let numbers = [0, 1, 127, 128, 300, u64::from(u32::MAX), u64::MAX];
        let mut out = Writer::default();
        out.all(&numbers, |out, &number| out.put(number));
        let bytes = out.into_bytes();
        assert_eq!(Reader::new(&bytes).all(Reader::get::<u64>).unwrap(), numbers);
        for length in 0..bytes.len() {
            assert!(Reader::new(&bytes[..length]).all(Reader::get::<u64>).is_none());
        }
        assert_eq!(Reader::new(&[0x80, 0x02]).get::<u8>(), None, "256 is no byte");
    }
}
