//! A short text that is expected to come again, compared at once.

/// The longest text that is kept.
const WIDTH: usize = size_of::<u128>();

/// A text of at most [`WIDTH`] bytes.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct Known {
    bytes: u128,
    /// The bits that count.
    mask: u128,
    length: usize,
}

impl Known {
    /// `None` if there is no text, or it is too long.
    pub(crate) fn new(text: &[u8]) -> Option<Self> {
        if text.is_empty() || text.len() > WIDTH {
            return None;
        }
        let mut bytes = [0; WIDTH];
        bytes[..text.len()].copy_from_slice(text);
        let mask = u128::MAX >> (8 * (WIDTH - text.len()));
        Some(Self { bytes: u128::from_le_bytes(bytes), mask, length: text.len() })
    }

    /// A text of any length.
    pub(crate) fn pieces(text: &str) -> impl Iterator<Item = Self> {
        text.as_bytes().chunks(WIDTH).filter_map(Self::new)
    }

    /// The number of bytes. It is 0 for the default, which stands everywhere.
    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.length
    }

    /// The first byte.
    pub(crate) fn first(&self) -> u8 {
        self.bytes.to_le_bytes()[0]
    }

    /// Whether the text is at `at`, and at least [`WIDTH`] bytes are available there.
    #[inline]
    pub(crate) fn stands(&self, bytes: &[u8], at: usize) -> bool {
        let there = bytes.get(at..).and_then(<[u8]>::first_chunk);
        there.is_some_and(|&there| (u128::from_le_bytes(there) ^ self.bytes) & self.mask == 0)
    }
}
