//! Reads histories on one thread, works on them on a pool of threads, hands the results on in the order of the input.
//!
//! Memory is bounded. Reading waits while twice as many histories as threads are being checked or are queued, or while the
//! histories being checked hold [`OPERATIONS`] together. Small files count for less, and the pool's threads read them directly,
//! because handing a small history on would take as long as reading it.
//!
//! Where the system gives no threads, as in WebAssembly, the calling thread does everything: [`in_turn`].

mod crew;
mod ending;
mod reorder;

use super::args::OutputArgs;
use super::caught;
use super::desk::Desk;
use super::host::Stdin;
use super::inputs::{self, Folder, FolderArgs, Input, Timer};
use super::progress::Meter;
use super::watchdog::Watchdog;
pub(crate) use crew::threads;
use crew::{Crew, Job};
use ending::Ending;
use reorder::{Next, ReorderBuffer};
use std::io;
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tribunal_checker::advice::Notice;
use tribunal_checker::history::History;
use tribunal_checker::limits::{Stop, watched};
use tribunal_formats::{FormatError, ReadOptions, Recording};

/// Reading waits while the histories being checked have more operations than this.
const OPERATIONS: usize = 8 << 20;

/// A file of at most this many bytes is read by the thread that checks its histories.
const SMALL: u64 = 1 << 18;

/// A file of at most this many bytes is also read that way, if other files are waiting. Reading several files at a time is faster
/// than reading each one on several threads.
const MEDIUM: u64 = 8 << 20;

/// The stack size of a checking thread. A user's data type may recurse.
const STACK: usize = 8 << 20;

/// This many small files weigh as much as one other history.
const SMALL_FILES: usize = 32;

/// A history of at most this many operations weighs as much as a small file. Waking the reader for each would cost more than its
/// check.
const SHORT: usize = 1 << 10;

/// How often the caller is told that it waits.
const TICK: Duration = Duration::from_millis(20);

/// How long after a signal a reader that is stuck (on a terminal, in a pipe) is waited for.
const GRACE: Duration = Duration::from_millis(500);

/// One history of the input, or why there is none.
#[derive(Debug)]
pub(crate) struct ReadHistory {
    /// `PATH` or `PATH#NAME`.
    pub(crate) name: String,
    /// The history and the notes of its reader.
    pub(crate) content: Result<(History, Vec<Notice>), Fault>,
    /// The file that it stands in, if that can be read again.
    pub(crate) file: Option<PathBuf>,
    /// The state that its checker shares with other threads.
    pub(crate) desk: Arc<Desk>,
    pub(crate) position: Position,
}

/// Where the results of a history stand in the report: the place of its job, and its number in that job.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Position(usize, usize);

impl Position {
    /// For a history that is checked again after all others, or not at all.
    pub(crate) const LAST: Self = Self(usize::MAX, 0);
}

impl ReadHistory {
    /// An entry that has no position yet.
    fn new(name: String, content: Result<(History, Vec<Notice>), Fault>, file: Option<PathBuf>) -> Self {
        Self { name, content, file, desk: Arc::default(), position: Position::LAST }
    }

    /// An entry for a history that should be there but is missing.
    fn without(error: FormatError) -> Self {
        Self::new(error.file.to_string(), Err(Fault::Error(error)), None)
    }

    /// An entry for an input that was not read to its end.
    fn unread(input: &Input, fault: Fault) -> Self {
        input.give_up();
        Self::new(input.name(), Err(fault), input.file())
    }
}

/// Why an input gives no history.
#[derive(Debug)]
pub(crate) enum Fault {
    /// It cannot be read.
    Error(FormatError),
    /// Reading it panicked.
    Panic(String),
    /// Reading was ended.
    Stopped(Stop),
    /// The checking thread did not stop at this limit.
    LeftBehind(Stop),
}

/// What to read, and how.
pub(crate) struct Reading {
    /// Files, folders, `-`.
    pub(crate) histories: Arc<[PathBuf]>,
    pub(crate) listing: FolderArgs,
    /// Where results go: no input.
    pub(crate) output: OutputArgs,
    pub(crate) stdin: Stdin,
    pub(crate) options: ReadOptions,
    pub(crate) threads: usize,
    /// The time for reading one history.
    pub(crate) timeout: Option<Duration>,
    pub(crate) watchdog: Arc<Watchdog>,
    /// Gets the folders that were read.
    pub(crate) folders: Folders,
}

/// Folders, in the order of the input.
pub(crate) type Folders = Arc<Mutex<Vec<Arc<Folder>>>>;

/// What is done with each history, on any thread.
pub(crate) type Work<T> = Arc<dyn Fn(ReadHistory) -> T + Send + Sync>;

/// Reads all inputs and passes `work`'s results to `emit`, in order, in batches of all that are ready. Calls `idle` many times a
/// second while it waits.
///
/// # Errors
/// If `emit` fails: then nothing more is read. If the thread that reads cannot be started.
pub(crate) fn in_order<T: Send + 'static>(
    reading: Reading,
    work: &Work<T>,
    emit: &mut dyn FnMut(Vec<T>) -> io::Result<()>,
    idle: &mut dyn FnMut(),
) -> io::Result<()> {
    let watchdog = Arc::clone(&reading.watchdog);
    let (histories, listing, output) =
        (Arc::clone(&reading.histories), reading.listing, reading.output.clone());
    let buffer = ReorderBuffer::new(2 * reading.threads * SMALL_FILES);
    let Ok(crew) = Crew::new(&reading, buffer, work) else {
        return in_turn(reading, work, emit);
    };
    let buffer = Arc::clone(&crew.buffer);
    let (at_work, reader_work) = (Arc::clone(&crew), Arc::clone(work));
    std::thread::Builder::new().name("reader".into()).spawn(move || {
        watched();
        let read = catch_unwind(AssertUnwindSafe(|| produce(reading, &at_work, &reader_work)));
        at_work.buffer.end(read.is_ok());
    })?;
    let mut since_signal = None;
    let mut report = || loop {
        match buffer.next(TICK) {
            Next::Results(results) => emit(results)?,
            Next::End(true) => return Ok(()),
            Next::End(false) => return Err(io::Error::other("the thread that reads died")),
            Next::Nothing(read) => {
                idle();
                crew.look_after();
                let over = watchdog.over();
                let since = over.map(|_| *since_signal.get_or_insert_with(Instant::now));
                if let Some(read) = read
                    && since.is_some_and(|since| since.elapsed() > GRACE)
                {
                    // The reader is stuck: it is left behind.
                    let unread = inputs::expand(&histories, listing, &output).skip(read);
                    let unread = unread.filter(|input| !matches!(input, Input::End(_))).map(|input| {
                        let stop = over.unwrap_or(Stop::Interrupted);
                        work(ReadHistory::new(input.name(), Err(Fault::Stopped(stop)), None))
                    });
                    return emit(unread.collect());
                }
            }
        }
    };
    let result = report();
    buffer.abandon();
    result
}

/// Does the work of `in_order` on the calling thread alone, one history after the other.
fn in_turn<T>(
    reading: Reading,
    work: &Work<T>,
    emit: &mut dyn FnMut(Vec<T>) -> io::Result<()>,
) -> io::Result<()> {
    let mut stdin = Some(reading.stdin);
    let mut result = Ok(());
    let mut place = 0;
    for input in inputs::expand(&reading.histories, reading.listing, &reading.output) {
        let mut tell = |history| {
            result = emit(vec![work(ReadHistory { position: Position(place, 0), ..history })]);
            place += 1;
            if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        };
        let flow = match &input {
            Input::End(folder) => {
                reading.folders.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::clone(folder));
                folder.fault().map_or(ControlFlow::Continue(()), |error| tell(ReadHistory::without(error)))
            }
            _ => {
                let timer = Timer::start(&reading.watchdog, reading.timeout);
                read(&input, &mut stdin, &reading.options, (&timer, reading.watchdog.meter()), &mut tell)
            }
        };
        if flow.is_break() {
            break;
        }
    }
    result
}

/// The reader's thread.
fn produce<T: Send + 'static>(reading: Reading, crew: &Arc<Crew<T>>, work: &Work<T>) {
    let buffer = &crew.buffer;
    let budget = Arc::new(Budget::default());
    let mut stdin = Some(reading.stdin);
    let mut ending = None;
    let mut inputs = inputs::expand(&reading.histories, reading.listing, &reading.output).peekable();
    while let Some(input) = inputs.next() {
        if let Input::Listed(.., folder) | Input::End(folder) = &input {
            ending.get_or_insert_with(|| Arc::new(Ending::new(folder, buffer, work)));
        }
        let flow = if let Input::End(folder) = &input {
            reading.folders.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::clone(folder));
            match (ending.take(), buffer.take(1)) {
                (Some(ending), Some(place)) => ending.stands_at(place),
                _ => ControlFlow::Break(()),
            }
        } else if has_at_most(SMALL, &input)
            || has_at_most(MEDIUM, &input) && inputs.peek().is_some_and(|next| has_at_most(u64::MAX, next))
        {
            let ending = ending.clone();
            hand_on(crew, 1, |place| Job::file(place, input, Vec::new(), ending))
        } else {
            let stdin = stdin.take_if(|_| input.has_stdin());
            read_apart(&input, stdin, reading.options.clone(), crew, &budget)
        };
        if flow.is_break() {
            return;
        }
        buffer.end_input();
    }
}

/// Reads an input on a thread that can be left behind, and gives its histories to the crew.
fn read_apart<T: Send + 'static>(
    input: &Input,
    mut stdin: Option<Stdin>,
    options: ReadOptions,
    crew: &Arc<Crew<T>>,
    budget: &Arc<Budget>,
) -> ControlFlow<()> {
    let (own_crew, budget) = (Arc::clone(crew), Arc::clone(budget));
    let take = move |history: ReadHistory| {
        let length = history.content.as_ref().map_or(0, |(history, _)| history.len());
        // The buffer has room for so few short histories that they need no budget.
        let held = (length > SHORT).then(|| budget.take(length));
        let weight = if length <= SHORT { 1 } else { SMALL_FILES };
        hand_on(&own_crew, weight, |place| Job::history(place, history, held))
    };

    let timer = crew.timer();
    let (own, own_timer, watchdog, mut sink) =
        (input.clone(), Arc::clone(&timer), Arc::clone(&crew.watchdog), take.clone());
    let work = move |_: &dyn Fn(())| {
        watched();
        read(&own, &mut stdin, &options, (&own_timer, watchdog.meter()), &mut sink)
    };
    timer
        .run(work, &mut |()| {})
        .unwrap_or_else(|stop| take(ReadHistory::unread(input, Fault::Stopped(stop))))
}

/// Gives the crew a job, and its results their place in the order; breaks once no more is wanted.
fn hand_on<T: Send + 'static>(
    crew: &Arc<Crew<T>>,
    weight: usize,
    job: impl FnOnce(usize) -> Job<T>,
) -> ControlFlow<()> {
    let Some(place) = crew.buffer.take(weight) else { return ControlFlow::Break(()) };
    crew.take_on(job(place));
    ControlFlow::Continue(())
}

/// Whether an input is a file of at most this many bytes.
fn has_at_most(bytes: u64, input: &Input) -> bool {
    matches!(input, Input::File(_, Some(length)) | Input::Listed(_, Some(length), _) if *length <= bytes)
}

/// Reads a file that was read before.
pub(crate) fn read_again(
    file: &Path,
    options: &ReadOptions,
    watch: (&Timer, &Meter),
    sink: &mut dyn FnMut(ReadHistory) -> ControlFlow<()>,
) -> ControlFlow<()> {
    read(&Input::File(file.to_owned(), None), &mut None, options, watch, sink)
}

/// Reads one input; breaks once no more is wanted.
fn read(
    input: &Input,
    stdin: &mut Option<Stdin>,
    options: &ReadOptions,
    (timer, meter): (&Timer, &Meter),
    sink: &mut dyn FnMut(ReadHistory) -> ControlFlow<()>,
) -> ControlFlow<()> {
    let mut deliver = |history| timer.deliver(|| sink(history)).unwrap_or(ControlFlow::Break(()));
    let fault = |error: FormatError| timer.stopped().map_or(Fault::Error(error), Fault::Stopped);
    if let (Err(_), Some(stop)) = (timer.go_on(), timer.stopped()) {
        return deliver(ReadHistory::unread(input, Fault::Stopped(stop)));
    }

    let mut flow = ControlFlow::Continue(());
    let mut pass_on = |Recording { name, history, notes, .. }: Recording| {
        meter.history_found();
        let content = history.map(|history| (history, notes)).map_err(fault);
        flow = deliver(ReadHistory::new(name, content, input.file()));
        flow
    };
    let fault = match caught(|| input.read(stdin, options, (timer, meter), &mut pass_on)) {
        Ok(Ok(())) => return flow,
        Ok(Err(error)) => fault(error),
        Err(panic) => Fault::Panic(panic),
    };
    flow?;
    deliver(ReadHistory::unread(input, fault))
}

/// The number of operations in the histories being checked.
#[derive(Default)]
struct Budget {
    held: Mutex<usize>,
    room: Condvar,
}

impl Budget {
    /// Waits for room. A history that is larger than the whole budget gets it when nothing else is being checked.
    fn take(self: &Arc<Self>, operations: usize) -> Held {
        let held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let full = |held: &mut usize| *held > 0 && *held + operations > OPERATIONS;
        *self.room.wait_while(held, full).unwrap_or_else(PoisonError::into_inner) += operations;
        Held { of: Arc::clone(self), operations }
    }
}

/// The room that a history takes. It is given back on drop.
struct Held {
    of: Arc<Budget>,
    operations: usize,
}

impl Drop for Held {
    fn drop(&mut self) {
        *self.of.held.lock().unwrap_or_else(PoisonError::into_inner) -= self.operations;
        self.of.room.notify_all();
    }
}
