//! The limits on reading: each history of an input may take `--timeout` to read, and the process may hold `--memory`.
//!
//! A reader is asked to stop whenever it takes more bytes. No format has to do more than that, because reading runs on a thread
//! that can be left behind. Time does not count while a history is being checked, or while a pipe is empty.

use crate::heads::{Heads, Recorded};
use crate::watchdog::{self, StopHandle, Watchdog};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};
use tribunal_checker::limits::Stop;
use tribunal_pipeline::read::LEAST_TIME;

/// How often a waiting thread looks at the limits.
const TICK: Duration = Duration::from_millis(20);

/// The stack size of a thread that reads.
const STACK: usize = 8 << 20;

/// The limits on reading one input. The default has none.
#[derive(Default, Debug)]
pub(crate) struct Timer {
    watchdog: Option<Arc<Watchdog>>,
    timeout: Option<Duration>,
    /// `None` between two histories.
    turn: Mutex<Option<Turn>>,
    /// The limit that the reader was told about.
    stopped: OnceLock<Stop>,
    abandoned: OnceLock<Stop>,
    /// Where the first bytes of pipes go. A command that writes histories needs them.
    pub(super) heads: OnceLock<Heads>,
}

/// The reading of one history.
#[derive(Debug)]
struct Turn {
    handle: Option<Arc<StopHandle>>,
    /// `None` without a timeout, and while the reader waits for input.
    end: Option<Instant>,
}

impl Timer {
    /// Starts the time of the first history.
    pub(crate) fn start(watchdog: &Arc<Watchdog>, timeout: Option<Duration>) -> Arc<Self> {
        let timeout = timeout.map(|timeout| timeout.max(LEAST_TIME));
        let timer = Self { watchdog: Some(Arc::clone(watchdog)), timeout, ..Self::default() };
        timer.begin_turn();
        Arc::new(timer)
    }

    fn turn(&self) -> MutexGuard<'_, Option<Turn>> {
        self.turn.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn begin_turn(&self) {
        let handle = self.watchdog.as_ref().map(|watchdog| watchdog.stop_handle());
        let end = self.timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        *self.turn() = Some(Turn { handle, end });
    }

    /// Returns an error once a limit is reached, and from then on.
    pub(crate) fn go_on(&self) -> io::Result<()> {
        if let Some(stop) = self.turn().as_ref().and_then(Turn::reached) {
            _ = self.stopped.set(stop);
        }
        self.stopped().map_or(Ok(()), |stop| Err(io::Error::other(stop.reason())))
    }

    /// The limit that has ended the reading.
    pub(crate) fn stopped(&self) -> Option<Stop> {
        self.stopped.get().or(self.abandoned.get()).copied()
    }

    /// The limit that the reader has passed by so much that nobody needs to wait for it.
    pub(crate) fn overdue(&self) -> Option<Stop> {
        self.turn().as_ref()?.overdue()
    }

    /// Hands on what was read, and then starts the time of the next history. Does nothing if the reader was left behind.
    pub(crate) fn deliver<T>(&self, deliver: impl FnOnce() -> T) -> Option<T> {
        let mut turn = self.turn();
        if self.abandoned.get().is_some() {
            return None;
        }
        *turn = None;
        drop(turn);

        let result = deliver();
        self.begin_turn();
        Some(result)
    }

    /// A reader of a pipe that obeys the limits.
    pub(crate) fn pipe<R: Read>(&self, reader: R) -> Pipe<'_, R> {
        Pipe { reader: self.heads.get_or_init(Heads::default).record(reader), timer: self }
    }

    /// Runs `read` on a thread of its own, and passes what it sends to `receive` on this thread.
    ///
    /// # Errors
    /// The limit at which the thread was left behind. It [delivers](Self::deliver) nothing more.
    pub(crate) fn run<M: Send + 'static, T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Fn(M)) -> T + Send + 'static,
        receive: &mut dyn FnMut(M),
    ) -> Result<T, Stop> {
        let (sender, receiver) = channel();
        let read = Arc::new(Mutex::new(Some(read)));
        let own = Arc::clone(&read);
        let work = move |sender: Sender<Message<M, T>>| {
            // Nobody listens to a thread that was left behind.
            let send = |message| _ = sender.send(Message::Item(message));
            let done = catch_unwind(AssertUnwindSafe(|| take(&own)(&send)));
            _ = sender.send(Message::End(done));
        };
        let thread = std::thread::Builder::new().name("reading".into()).stack_size(STACK);
        if thread.spawn(move || work(sender)).is_err() {
            // Where the system gives no threads, only the reader itself can stop.
            let receive = std::cell::RefCell::new(receive);
            return Ok(take(&read)(&|message| receive.borrow_mut()(message)));
        }

        loop {
            match receiver.recv_timeout(TICK) {
                Ok(Message::Item(message)) => receive(message),
                Ok(Message::End(done)) => return Ok(done.unwrap_or_else(|panic| resume_unwind(panic))),
                Err(RecvTimeoutError::Disconnected) => unreachable!("the end was sent"),
                Err(RecvTimeoutError::Timeout) => {
                    let turn = self.turn();
                    if let Some(stop) = turn.as_ref().and_then(Turn::overdue) {
                        return Err(*self.abandoned.get_or_init(|| stop));
                    }
                }
            }
        }
    }
}

enum Message<M, T> {
    Item(M),
    End(std::thread::Result<T>),
}

fn take<F>(work: &Mutex<Option<F>>) -> F {
    work.lock().unwrap_or_else(PoisonError::into_inner).take().expect("one thread does the work")
}

impl Turn {
    fn reached(&self) -> Option<Stop> {
        let is_late = || self.end.is_some_and(|end| Instant::now() >= end);
        self.handle.as_ref()?.stopped().or_else(|| is_late().then_some(Stop::Timeout))
    }

    fn overdue(&self) -> Option<Stop> {
        self.handle.as_ref()?.overdue().or(self.end.is_some_and(watchdog::is_past).then_some(Stop::Timeout))
    }
}

/// See [`Timer::pipe`].
pub(crate) struct Pipe<'a, R> {
    reader: Recorded<R>,
    timer: &'a Timer,
}

impl<R: Read> Read for Pipe<'_, R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.timer.go_on()?;
        let end = self.timer.turn().as_mut().and_then(|turn| turn.end.take());
        let left = end.map(|end| end.saturating_duration_since(Instant::now()));

        let read = self.reader.read(out);
        if let Some(turn) = self.timer.turn().as_mut() {
            turn.end = left.and_then(|left| Instant::now().checked_add(left));
        }
        read
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a reader that never looks at the limits, and lets it go on once it was left behind.
    fn left_behind(memory: u64, timeout: Option<Duration>) -> Stop {
        let timer = Timer::start(&Watchdog::start(Some(memory), Arc::default(), Duration::MAX), timeout);
        let ((resume, resumed), (tell, told), own) = (channel::<()>(), channel(), Arc::clone(&timer));
        let read = move |_: &dyn Fn(())| {
            _ = resumed.recv();
            tell.send(own.deliver(|| ())).unwrap();
        };
        let stop = timer.run(read, &mut |()| {}).unwrap_err();

        drop(resume);
        assert_eq!(told.recv(), Ok(None), "a late history is dropped");
        stop
    }

    #[test]
    #[ignore = "slow: waits for a timeout"]
    fn a_reader_that_does_not_stop_is_left_behind() {
        assert_eq!(left_behind(u64::MAX, Some(Duration::ZERO)), Stop::Timeout);
        #[cfg(target_os = "linux")]
        assert_eq!(left_behind(1, None), Stop::Memory);
    }

    #[test]
    fn waiting_for_input_and_checking_are_not_reading() {
        struct Empty<'a>(&'a Timer);

        impl Read for Empty<'_> {
            fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
                assert_eq!(self.0.turn().as_ref().map(|turn| turn.end), Some(None));
                Ok(0)
            }
        }

        let timer = Timer::start(
            &Watchdog::start(Some(u64::MAX), Arc::default(), Duration::MAX),
            Some(Duration::from_secs(3600)),
        );
        let is_running = || timer.turn().as_ref().is_some_and(|turn| turn.end.is_some());
        assert_eq!(timer.pipe(Empty(&timer)).read(&mut [0]).unwrap(), 0);
        assert!(is_running());
        assert_eq!(timer.deliver(is_running), Some(false));
        assert!(is_running());
    }
}
