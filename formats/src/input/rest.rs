//! All of an input at once, for formats that are not read line by line.

use super::{CHUNK, Input};
use crate::error::FormatError;

impl Input<'_> {
    /// All bytes that are left.
    pub(crate) fn rest(&mut self) -> Result<Vec<u8>, FormatError> {
        let mut all = Vec::new();
        while !self.peek(CHUNK)?.is_empty() {
            all.extend_from_slice(self.bytes());
            self.consume(self.bytes().len());
        }
        Ok(all)
    }
}
