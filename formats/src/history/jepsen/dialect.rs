//! What a scanner of events reports about its input, in any syntax.

use super::plain::Plain;
use super::steps::Access;
use crate::event::Form;
use crate::scan::Stop;

/// What a scanner found; `usize` is how far it has read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    /// Nothing but blanks.
    Blank(usize),
    /// The beginning of the list of events.
    Open(usize),
    /// Its end.
    Close(usize),
    /// An event, with the position where it begins.
    Event(usize, usize),
    /// The end of the input.
    End,
}

/// A syntax in which lists of events are written.
pub(super) trait Dialect {
    /// Reads the next piece of `bytes`. The values of an event go into `form`, whose positions count from the first byte of the
    /// event. `whole` means that no input follows `bytes`. `inside` means that the list is open.
    ///
    /// # Errors
    /// As [`Stop`] says.
    fn step(&mut self, bytes: &[u8], whole: bool, inside: bool, form: &mut Form) -> Result<Step, Stop>;

    /// The next event, if it is [plain](super::plain), with the positions where it begins and ends. It begins at the first byte,
    /// or after the end of a line.
    #[inline]
    fn plain(&mut self, _: &[u8]) -> Option<(usize, usize, Plain)> {
        None
    }

    /// Whether the events in a list need no commas between them.
    fn is_comma_optional(&self) -> bool {
        false
    }

    /// Its steps, if it is a transaction.
    fn steps(&self) -> &[Access] {
        &[]
    }

    /// Another scanner of the same input, for a thread that reads plain events ahead, where that is worth it.
    fn twin(&self) -> Option<Box<dyn Dialect + Send>> {
        None
    }
}
