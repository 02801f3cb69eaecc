//! Plain events that another thread has read ahead.
//!
//! Reading an event takes about as long as appending it. So the reading thread copies the input that it has not reached yet, a
//! piece at a time. The other thread looks for [plain events](super::plain) there, and reports the position and content of each:
//!
//! ```text
//!   …appended ┤├── a piece, read ahead ──┤├── being read ahead ──┤├── not looked at yet…
//!             └ the reading thread: does an event that was read ahead begin here?
//! ```
//!
//! An event that was read ahead equals the event that the reading thread would read at the same position. If nothing was read
//! ahead, the reading thread reads for itself. So no history and no error depends on the other thread, or on where a piece ends.

use super::dialect::{Dialect, Step};
use super::plain::Plain;
use super::steps::Access;
use crate::error::FormatError;
use crate::event::Form;
use crate::input::Input;
use memchr::memrchr;
use std::ops::Range;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;

/// This many pieces are in progress, so that the other thread always has a next one.
const PIECES: usize = 3;

/// Whole lines of the input, from the end of the line before, and the plain events in them.
#[derive(Default)]
struct Piece {
    /// The offset of the first byte in the input.
    offset: u64,
    bytes: Vec<u8>,
    events: Vec<Found>,
    /// The steps of all transactions, one after the other.
    steps: Vec<Access>,
}

/// A plain event of a piece.
struct Found {
    /// The position after the previous event.
    at: usize,
    /// Its start and end, counted from `at`.
    place: (usize, usize),
    event: Plain,
    /// Where its steps end.
    steps: usize,
}

/// What another thread reads ahead.
pub(super) struct Ahead {
    /// The approximate size of a piece in bytes.
    size: usize,
    unread: SyncSender<Piece>,
    read: Receiver<Piece>,
    under_way: usize,
    /// Up to here the input has been copied.
    copied: u64,
    /// Nothing more is copied.
    is_over: bool,
    /// The piece that the reading thread is in, and its next event.
    piece: Piece,
    next: usize,
    /// The steps of the event before that.
    steps: Range<usize>,
    /// Finished pieces, kept to reuse their memory.
    spare: Vec<Piece>,
}

impl Ahead {
    /// Reads ahead in pieces of `size` bytes; `None` if no thread can be started.
    pub(super) fn start(mut dialect: Box<dyn Dialect + Send>, size: usize) -> Option<Self> {
        let (unread, pieces) = sync_channel::<Piece>(PIECES);
        let (done, read) = sync_channel(PIECES);
        let work = move || {
            let mut form = Form::default();
            for mut piece in pieces {
                piece.read(&mut *dialect, &mut form);
                // The input may be over before its pieces are.
                if done.send(piece).is_err() {
                    break;
                }
            }
        };
        thread::Builder::new().name("ahead".into()).spawn(work).ok()?;
        Some(Self {
            size,
            unread,
            read,
            under_way: 0,
            copied: 0,
            is_over: false,
            piece: Piece::default(),
            next: 0,
            steps: 0..0,
            spare: Vec::new(),
        })
    }

    /// The next event in the input, if it was read ahead, with the positions where it begins and ends.
    ///
    /// # Errors
    /// If the input fails.
    #[inline]
    pub(super) fn next(
        &mut self,
        input: &mut Input<'_>,
    ) -> Result<Option<(usize, usize, Plain)>, FormatError> {
        let here = input.offset();
        loop {
            while let Some(found) = self.piece.events.get(self.next) {
                let at = self.piece.offset + found.at as u64;
                if at > here {
                    return Ok(None);
                }
                self.next += 1;
                self.steps = self.steps.end..found.steps;
                if at == here {
                    return Ok(Some((found.place.0, found.place.1, found.event)));
                }
            }
            let is_within = here < self.piece.offset + self.piece.bytes.len() as u64;
            if is_within || !self.turn(input)? {
                return Ok(None);
            }
        }
    }

    /// The steps of that event, if it is a transaction.
    pub(super) fn steps(&self) -> &[Access] {
        &self.piece.steps[self.steps.clone()]
    }

    /// Moves to the next piece and sends further pieces to be read ahead. Returns false if there is no next piece.
    fn turn(&mut self, input: &mut Input<'_>) -> Result<bool, FormatError> {
        self.copied = self.copied.max(input.offset());
        while self.under_way < PIECES && !self.is_over {
            let copied = (self.copied - input.offset()) as usize;
            let bytes = &input.peek(copied + self.size)?[copied..];
            let length = memrchr(b'\n', bytes).unwrap_or(0);
            let mut piece = self.spare.pop().unwrap_or_default();
            piece.offset = self.copied;
            piece.bytes.clear();
            piece.bytes.extend_from_slice(&bytes[..length]);
            self.copied += length as u64;
            self.is_over = length == 0 || self.unread.send(piece).is_err();
            self.under_way += usize::from(!self.is_over);
        }
        if self.under_way == 0 {
            return Ok(false);
        }
        self.under_way -= 1;
        // If the other thread has panicked, this thread reads the same bytes and panics where its caller can see it.
        let Ok(piece) = self.read.recv() else {
            (self.under_way, self.is_over) = (0, true);
            return Ok(false);
        };
        // If hardly any event is plain, all events would be read twice.
        self.is_over |= piece.events.is_empty();
        self.spare.push(std::mem::replace(&mut self.piece, piece));
        (self.next, self.steps) = (0, 0..0);
        Ok(true)
    }
}

impl Piece {
    /// Finds the plain events.
    fn read(&mut self, dialect: &mut dyn Dialect, form: &mut Form) {
        self.events.clear();
        self.steps.clear();
        let mut at = 0;
        while let rest @ [_, ..] = &self.bytes[at..] {
            if let Some((start, end, event)) = dialect.plain(rest) {
                self.steps.extend_from_slice(dialect.steps());
                self.events.push(Found { at, place: (start, end), event, steps: self.steps.len() });
                at += end;
                continue;
            }
            // This event may show the layout of the events after it.
            match dialect.step(rest, false, true, form) {
                Ok(
                    Step::Blank(length) | Step::Open(length) | Step::Close(length) | Step::Event(_, length),
                ) => at += length,
                Ok(Step::End) | Err(_) => break,
            }
        }
    }
}
