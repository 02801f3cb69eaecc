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
use super::inputs::{self, Folder, Input};
use super::watchdog::{StopHandle, Watchdog};
pub(super) use crew::threads;
use crew::{Crew, Job};
use ending::Ending;
use reorder::{Next, ReorderBuffer};
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Stop, watched};
use tribunal_formats::{FormatError, ReadOptions, Recording, read_counted, read_path};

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

/// How often the caller is told that it waits.
const TICK: Duration = Duration::from_millis(20);

/// How long after a signal a reader that is stuck (on a terminal, in a pipe) is waited for.
const GRACE: Duration = Duration::from_millis(500);

/// One history of the input, or why there is none.
#[derive(Debug)]
pub(super) struct ReadHistory {
    /// `PATH` or `PATH#NAME`.
    pub(super) name: String,
    /// The history and the notes of its reader.
    pub(super) content: Result<(History, Vec<String>), Fault>,
    /// The file that it stands in, if that can be read again.
    pub(super) file: Option<PathBuf>,
    /// The state that its checker shares with other threads.
    pub(super) desk: Arc<Desk>,
}

impl ReadHistory {
    /// An entry for a history that should be there but is missing.
    fn without(error: FormatError) -> Self {
        let (name, content) = (error.file.to_string(), Err(Fault::Error(error)));
        Self { name, content, file: None, desk: Arc::default() }
    }
}

/// Why an input gives no history.
#[derive(Debug)]
pub(super) enum Fault {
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
pub(super) struct Reading {
    /// Files, folders, `-`.
    pub(super) histories: Arc<[PathBuf]>,
    /// Where results go: no input.
    pub(super) output: OutputArgs,
    pub(super) stdin: Stdin,
    pub(super) options: ReadOptions,
    pub(super) threads: usize,
    pub(super) watchdog: Arc<Watchdog>,
    /// Gets the folders that were read.
    pub(super) folders: Folders,
}

/// Folders, in the order of the input.
pub(super) type Folders = Arc<Mutex<Vec<Arc<Folder>>>>;

/// What is done with each history, on any thread.
pub(super) type Work<T> = Arc<dyn Fn(ReadHistory) -> T + Send + Sync>;

/// Reads all inputs and passes `work`'s results to `emit`, in order, in batches of all that are ready. Calls `idle` many times a
/// second while it waits.
///
/// # Errors
/// If `emit` fails: then nothing more is read. If the thread that reads cannot be started.
pub(super) fn in_order<T: Send + 'static>(
    reading: Reading,
    work: &Work<T>,
    emit: &mut dyn FnMut(Vec<T>) -> io::Result<()>,
    idle: &mut dyn FnMut(),
) -> io::Result<()> {
    let watchdog = Arc::clone(&reading.watchdog);
    let (histories, output) = (Arc::clone(&reading.histories), reading.output.clone());
    let buffer = ReorderBuffer::new(2 * reading.threads * SMALL_FILES);
    let Ok(crew) = Crew::new(reading.threads, buffer, work, reading.options.clone().threads(1), &watchdog)
    else {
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
                    let unread = inputs::expand(&histories, &output).skip(read);
                    let unread = unread.filter(|input| !matches!(input, Input::End(_))).map(|input| {
                        let stop = over.unwrap_or(Stop::Interrupted);
                        work(ReadHistory {
                            name: input.name(),
                            content: Err(Fault::Stopped(stop)),
                            file: None,
                            desk: Arc::default(),
                        })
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
    for input in inputs::expand(&reading.histories, &reading.output) {
        let mut tell = |history| {
            result = emit(vec![work(history)]);
            if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        };
        let flow = match &input {
            Input::End(folder) => {
                reading.folders.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::clone(folder));
                folder.fault().map_or(ControlFlow::Continue(()), |error| tell(ReadHistory::without(error)))
            }
            _ => read(&input, &mut stdin, &reading.options, &reading.watchdog, &mut tell),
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
    let mut inputs = inputs::expand(&reading.histories, &reading.output).peekable();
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
            read(&input, &mut stdin, &reading.options, &reading.watchdog, &mut |history| {
                let operations = history.content.as_ref().map_or(0, |(history, _)| history.len());
                let held = budget.take(operations);
                hand_on(crew, SMALL_FILES, |place| Job::history(place, history, held))
            })
        };
        if flow.is_break() {
            return;
        }
        buffer.end_input();
    }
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
pub(super) fn read_again(
    file: &Path,
    options: &ReadOptions,
    watchdog: &Watchdog,
    sink: &mut dyn FnMut(ReadHistory) -> ControlFlow<()>,
) -> ControlFlow<()> {
    read(&Input::File(file.to_owned(), None), &mut None, options, watchdog, sink)
}

/// Reads one input; breaks once no more is wanted.
fn read(
    input: &Input,
    stdin: &mut Option<Stdin>,
    options: &ReadOptions,
    watchdog: &Watchdog,
    sink: &mut dyn FnMut(ReadHistory) -> ControlFlow<()>,
) -> ControlFlow<()> {
    let (name, file) = (input.name(), input.file());
    let handle = watchdog.stop_handle();
    let fault = |error: FormatError| match handle.stopped() {
        Some(stop) => Fault::Stopped(stop),
        None => Fault::Error(error),
    };
    if let Some(stop) = handle.stopped() {
        if let Input::Listed(.., folder) = input {
            folder.has_history();
        }
        return sink(ReadHistory { name, content: Err(Fault::Stopped(stop)), file, desk: Arc::default() });
    }
    let mut flow = ControlFlow::Continue(());
    let mut pass_on = |Recording { name, history, mut notes, .. }: Recording| {
        if let Input::Listed(path, _, folder) = input {
            folder.has_history();
            notes.extend(folder.note(path));
        }
        watchdog.meter().history_found();
        let content = history.map(|history| (history, notes)).map_err(fault);
        flow = sink(ReadHistory { name, content, file: file.clone(), desk: Arc::default() });
        flow
    };
    let count = watchdog.meter().bytes(input.length());
    let read_file =
        |path: &Path, pass_on: &mut dyn FnMut(Recording) -> ControlFlow<()>| match File::open(path) {
            Ok(file) => read_counted(&file, &name, options, &|| handle.go_on(), &count, pass_on),
            Err(error) => Err(FormatError::io(&name, 0, &error)),
        };
    let result = caught(|| match input {
        Input::Stdin => match stdin.take() {
            Some(stdin) => stdin.read(|reader| Watched { reader, handle: &handle }, options, &mut pass_on),
            None => Ok(()),
        },
        Input::File(path, _) => read_file(path, &mut pass_on),
        Input::Listed(path, _, folder) => folder.settle(path, read_file(path, &mut pass_on)),
        Input::Report(path) => read_path(path, options, &mut pass_on),
        Input::End(_) => Ok(()),
    });
    watchdog.meter().input_ends();
    let fault = match result {
        Ok(Ok(())) => return flow,
        Ok(Err(error)) => fault(error),
        Err(panic) => {
            if let Input::Listed(.., folder) = input {
                folder.has_history();
            }
            Fault::Panic(panic)
        }
    };
    if flow.is_break() {
        return flow;
    }
    sink(ReadHistory { name, content: Err(fault), file, desk: Arc::default() })
}

/// A reader that fails once its handle says so.
struct Watched<'a, R> {
    reader: R,
    handle: &'a StopHandle,
}

impl<R: Read> Read for Watched<'_, R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.handle.go_on()?;
        self.reader.read(out)
    }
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
