//! The cursor of the fast paths, which reads eight bytes at a time.

use crate::edn::{decimal, run};

/// A position in the bytes of an event. Every read needs eight bytes. The caller must check that a value ends where the read
/// stops.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Glance<'a> {
    pub(crate) bytes: &'a [u8],
    pub(crate) at: usize,
}

impl Glance<'_> {
    /// The next eight bytes, the first lowest.
    #[inline]
    pub(crate) fn word(&self) -> Option<u64> {
        self.bytes.get(self.at..)?.first_chunk().map(|&bytes| u64::from_le_bytes(bytes))
    }

    /// A number of many digits, as clocks have.
    #[inline(always)]
    pub(crate) fn clock(&mut self) -> Option<i64> {
        // Most have fewer than sixteen digits.
        let words = self.bytes.get(self.at..)?.first_chunk::<16>().map(|&bytes| u128::from_le_bytes(bytes));
        let Some(words) = words else { return self.long() };
        let (first, second) = (words as u64, (words >> 64) as u64);
        let length = run(first, b'0', b'9');
        if length == 0 || length > 1 && first & 0xff == u64::from(b'0') {
            return None;
        }
        let number = decimal(first, length);
        let more = if length < 8 { 0 } else { run(second, b'0', b'9') };
        if more == 0 {
            self.at += length;
            return Some(number);
        }
        if more == 8 {
            return self.long();
        }
        self.at += 8 + more;
        Some(number * TENS[more] + decimal(second, more))
    }

    /// Like `clock`, for any number of digits.
    #[cold]
    fn long(&mut self) -> Option<i64> {
        let (start, mut number) = (self.at, 0_i64);
        loop {
            let word = self.word()?;
            let length = run(word, b'0', b'9');
            if length > 0 {
                number = number.checked_mul(TENS[length])?.checked_add(decimal(word, length))?;
                self.at += length;
            }
            if length < 8 {
                let digits = self.at - start;
                let padded = digits > 1 && self.bytes[start] == b'0';
                return (digits > 0 && !padded).then_some(number);
            }
        }
    }
}

/// Powers of ten: the factor by which a number grows when that many digits follow.
const TENS: [i64; 9] = [1, 10, 100, 1000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000];
