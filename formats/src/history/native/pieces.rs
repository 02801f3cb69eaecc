//! Parses one input on several threads.
//!
//! The input is cut into parts of whole lines. Threads parse each part into a separate piece of history (integers and handles, no
//! text), and merge the pieces in the order of the parts. Names and values are numbered in the order of their first appearance
//! within a piece, and again when it is merged. So the history is the same at any number of threads:
//!
//! ```text
//!   parts     0   1   2   3   4   5     cut by the reading thread, a few ahead
//!   threads   a   b   a   b   a
//!   history   ├─0─┼─1─┤   └ done early: whoever has done 2 takes 3 over as well
//! ```
//!
//! The thread that parsed a piece merges it if it can, because the piece is in its processor's cache. Parts of an uncompressed
//! file are not even read before they are parsed. No thread waits while a part is left, because a sleeping thread may wake up on
//! a processor that others use.
//!
//! A piece holds only operation lines. A part may have something else: a header, the beginning of the next history, an event, a
//! log, or a line that is wrong or conflicts with earlier lines. The reading thread, which knows all earlier lines, then reads
//! that part again line by line. So messages about such lines do not depend on threads either. After several such parts in a row,
//! the rest of the input is not parsed in pieces.
//!
//! Memory is needed for the history itself, and for the parts in flight (at most [`AHEAD`] per thread) and their pieces. The
//! memory of merged pieces is reused, because fresh memory costs as much as parsing a tenth of its content.

use super::line::{Draft, LineRules, Scratch};
use super::row::Field;
use super::{Reader, scan};
use crate::error::FormatError;
use crate::input::{Input, Part};
use crate::recording::{Mode, Sink, Source};
use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use tribunal_history::history::HistoryBuilder;

/// Bytes of a part of a stream: a thousand lines or two, nearly a millisecond of work. Those in flight fit the caches.
const READ: usize = 128 << 10;

/// The maximum bytes of a part of a file. The thread that parses it holds only a little at a time, and each name is numbered once
/// per part.
const UNREAD: usize = 1 << 20;

/// A part is this share of what is left of a file for each thread, unless it would be too small. So the parts shrink towards the end,
/// and all threads end together.
const SHARES: usize = 8;

/// Parts in flight for each thread. With fewer, a thread often waits for a slower one.
const AHEAD: usize = 4;

/// After this many parts in a row were read line by line, all further parts are too.
const PATIENCE: u32 = 32;

/// Reads all histories of the input.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let shares = SHARES * source.options.parsers();
    read_parts(input, source, sink, &|left| left.map_or(READ, |left| (left / shares).clamp(READ, UNREAD)))
}

/// About how many bytes the next part has, by the bytes that are left in a file.
type Size<'a> = &'a dyn Fn(Option<usize>) -> usize;

/// As [`read`], in parts of this size.
pub(super) fn read_parts(
    input: &mut Input<'_>,
    source: &Source<'_>,
    sink: Sink<'_>,
    size: Size<'_>,
) -> Result<(), FormatError> {
    let mut reader = Reader::new(source, sink);
    // An input that fits into one part is not worth a thread.
    let is_long = source.options.parsers() > 1
        && !matches!(source.mode, Mode::Together)
        && match input.left_in_file() {
            Some(left) => left > size(Some(left)),
            None => input.peek(size(None))?.len() == size(None),
        };
    if is_long {
        // The first line may be a header, which says how the pieces are to be read.
        let first = input.next_line()?.map_or(ControlFlow::Continue(()), |line| reader.line(&line));
        if first.is_break() || in_pieces(input, &mut reader, size)?.is_break() {
            return Ok(());
        }
    }
    if reader.lines(input)?.is_continue() {
        reader.finish();
    }
    Ok(())
}

/// The result of parsing a part.
struct Parsed<'s> {
    piece: Draft<'s>,
    lines: u64,
}

/// Parts in progress, by their number.
struct Queue<'s, 'r> {
    /// To be parsed.
    parts: VecDeque<(u64, Part<'r>)>,
    /// Parsed before it was their turn.
    early: BTreeMap<u64, (Part<'r>, Option<Parsed<'s>>)>,
    /// The next part to merge, and the number of its first line.
    next: u64,
    line: u64,
    /// A thread is merging parts.
    is_busy: bool,
    /// The next part, if it must be read line by line, and the number of such parts in a row, including it.
    odd: Option<Part<'r>>,
    misses: u32,
    /// The memory of merged pieces, for reuse.
    rooms: Vec<HistoryBuilder>,
    used: Vec<Part<'r>>,
    /// No more parts will come.
    is_over: bool,
    /// A thread has panicked.
    panic: Option<Box<dyn Any + Send>>,
}

/// What the threads share.
struct Work<'s, 'r> {
    source: &'s Source<'s>,
    queue: Mutex<Queue<'s, 'r>>,
    changed: Condvar,
    /// The history up to the next part to merge. Only one thread at a time needs it.
    history: Mutex<Draft<'s>>,
    /// What the header of that history says.
    rules: Mutex<LineRules>,
}

impl<'s, 'r> Work<'s, 'r> {
    fn queue(&self) -> MutexGuard<'_, Queue<'s, 'r>> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn history(&self) -> MutexGuard<'_, Draft<'s>> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn rules(&self) -> MutexGuard<'_, LineRules> {
        self.rules.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The work of the helper threads.
    fn help(&self) {
        let (mut scratch, mut room) = (Scratch::new(self.source), HistoryBuilder::new());
        let mut queue = self.queue();
        loop {
            if let Some((number, part)) = queue.parts.pop_front() {
                drop(queue);
                room = self.parse(number, part, room, &mut scratch);
                queue = self.queue();
            } else if queue.is_over {
                return;
            } else {
                queue = self.changed.wait(queue).unwrap_or_else(PoisonError::into_inner);
            }
        }
    }

    /// Parses a part and merges all pieces that are ready. Returns memory for the next part.
    fn parse(
        &self,
        number: u64,
        mut part: Part<'r>,
        room: HistoryBuilder,
        scratch: &mut Scratch,
    ) -> HistoryBuilder {
        // A panic is caught, because the reading thread could otherwise wait forever.
        let work = AssertUnwindSafe(|| {
            let piece = Draft::within(*self.source, "", room).with_rules(self.rules().clone());
            let parsed = part.read(self.source.name, 1, |input| parse(input, piece, self.source, scratch));
            let mut queue = self.queue();
            queue.early.insert(number, (part, parsed));
            self.settle(queue).rooms.pop().unwrap_or_default()
        });
        catch_unwind(work).unwrap_or_else(|panic| {
            self.queue().panic = Some(panic);
            self.changed.notify_all();
            HistoryBuilder::new()
        })
    }

    /// Merges all parsed parts that are next in order, unless another thread is doing so.
    fn settle<'q>(&'q self, mut queue: MutexGuard<'q, Queue<'s, 'r>>) -> MutexGuard<'q, Queue<'s, 'r>> {
        while !queue.is_busy && queue.odd.is_none() {
            let (next, line) = (queue.next, queue.line);
            let Some((part, parsed)) = queue.early.remove(&next) else { break };
            queue.is_busy = true;
            drop(queue);
            let taken = parsed
                .and_then(|Parsed { piece, lines }| Some((self.history().absorb(piece, line - 1)?, lines)));
            queue = self.queue();
            queue.is_busy = false;
            match taken {
                Some((room, lines)) => {
                    queue.next += 1;
                    queue.line += lines;
                    queue.misses = 0;
                    queue.rooms.push(room);
                    queue.used.push(part);
                }
                None => {
                    queue.odd = Some(part);
                    queue.misses += 1;
                }
            }
            self.changed.notify_all();
        }
        queue
    }
}

/// Continues reading with helper threads, until the input ends or they are no longer useful.
fn in_pieces<'s>(
    input: &mut Input<'_>,
    reader: &mut Reader<'s, '_>,
    size: Size<'_>,
) -> Result<ControlFlow<()>, FormatError> {
    let source = reader.source;
    let threads = source.options.parsers();
    let queue = Queue {
        parts: VecDeque::new(),
        early: BTreeMap::new(),
        next: 0,
        line: input.place().line,
        is_busy: false,
        odd: None,
        misses: 0,
        rooms: Vec::new(),
        used: Vec::new(),
        is_over: false,
        panic: None,
    };
    let history = std::mem::replace(&mut reader.draft, Draft::new(*source, ""));
    let rules = Mutex::new(history.line_rules());
    let work = Work {
        source,
        rules,
        queue: Mutex::new(queue),
        changed: Condvar::new(),
        history: Mutex::new(history),
    };
    let done = thread::scope(|scope| {
        // If a thread cannot be started, the work continues without it.
        let mut helpers = (1..threads).map(|_| {
            _ = thread::Builder::new().spawn_scoped(scope, || work.help());
        });
        let done = catch_unwind(AssertUnwindSafe(|| feed(input, reader, &work, &mut helpers, size)));
        let mut queue = work.queue();
        queue.parts.clear();
        queue.is_over = true;
        drop(queue);
        work.changed.notify_all();
        done.unwrap_or_else(|panic| resume_unwind(panic))
    });
    reader.draft = work.history.into_inner().unwrap_or_else(PoisonError::into_inner);
    done
}

/// Cuts parts, and parses some. Each of the first parts starts another helper.
fn feed<'s, 'r>(
    input: &mut Input<'r>,
    reader: &mut Reader<'s, '_>,
    work: &Work<'s, 'r>,
    helpers: &mut dyn Iterator<Item = ()>,
    size: Size<'_>,
) -> Result<ControlFlow<()>, FormatError> {
    let (mut cut, mut end) = (0, None);
    let (mut scratch, mut room) = (Scratch::new(work.source), HistoryBuilder::new());
    let ahead = (AHEAD * reader.source.options.parsers()) as u64;
    let mut queue = work.queue();
    loop {
        if let Some(panic) = queue.panic.take() {
            drop(queue);
            resume_unwind(panic);
        }
        if let Some(mut part) = queue.odd.take() {
            let line = queue.line;
            drop(queue);
            std::mem::swap(&mut reader.draft, &mut *work.history());
            let read = part.read(reader.source.name, line, |part| {
                reader.lines(part).map(|flow| (flow, part.place().line))
            });
            *work.rules() = reader.draft.line_rules();
            std::mem::swap(&mut reader.draft, &mut *work.history());
            let (flow, line) = read?;
            if flow.is_break() {
                return Ok(flow);
            }
            queue = work.queue();
            (queue.next, queue.line) = (queue.next + 1, line);
            queue = work.settle(queue);
        } else if end.is_none() && queue.misses < PATIENCE && cut < queue.next + ahead {
            queue.used.drain(..).for_each(|part| input.take_back(part));
            drop(queue);
            let part = input.part(size(input.left_in_file()));
            queue = work.queue();
            match part {
                Ok(Some(part)) => {
                    queue.parts.push_back((cut, part));
                    cut += 1;
                    drop(queue);
                    work.changed.notify_one();
                    helpers.next();
                    queue = work.queue();
                }
                Ok(None) => end = Some(Ok(ControlFlow::Continue(()))),
                // The input before the error is processed first.
                Err(error) => end = Some(Err(error)),
            }
        } else if let Some((number, part)) = queue.parts.pop_front() {
            drop(queue);
            room = work.parse(number, part, room, &mut scratch);
            queue = work.queue();
        } else if queue.next == cut {
            // Only now is the first line of the rest known.
            let line = queue.line;
            input.count(line - input.place().line);
            return end
                .unwrap_or(Ok(ControlFlow::Continue(())))
                .map_err(|error| FormatError { line, ..error });
        } else {
            queue = work.changed.wait(queue).unwrap_or_else(PoisonError::into_inner);
        }
    }
}

/// The piece for a part that has only valid operation lines.
fn parse<'s>(
    input: &mut Input<'_>,
    mut piece: Draft<'s>,
    source: &'s Source<'s>,
    scratch: &mut Scratch,
) -> Option<Parsed<'s>> {
    loop {
        piece.take_known_lines(input, scratch);
        if piece.is_wrong() || piece.has_events() {
            return None;
        }
        let Some(line) = input.next_line().ok()? else { break };
        let Some(row) = scan(&line, source, scratch).ok()? else { continue };
        let is_operation = row.has(Field::F) || piece.is_mapped() && row.misplaced().next().is_none();
        if !is_operation {
            return None;
        }
        piece.take_line(&row, scratch);
    }
    Some(Parsed { piece, lines: input.place().line - 1 })
}

#[cfg(test)]
mod tests;
