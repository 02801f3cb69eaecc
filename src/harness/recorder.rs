//! The recorder. Each invocation and each answer costs one clock read and one atomic step.

mod during;
mod surroundings;

pub use during::During;

use super::SavedSpec;
use super::calls::Calls;
use super::chunk::{Answered, Invoked, Lane, Writer};
use super::clock::{Clock, Stamp, Strict};
use super::context::Annotation;
use super::saved::Layout;
use super::stream::{FileSink, Sink};
use serde_json::Value;
use std::fmt;
use std::io;
use std::ops::RangeBounds;
use std::path::Path;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use surroundings::Surroundings;
use tribunal_checker::history::{OperationLevel, Outcome};
use tribunal_checker::spec::SequentialSpec;

/// Records the calls of one test run. Clones record the same run.
///
/// Each client writes into its own memory. It takes no lock and allocates only a chunk of slots now and then (none with
/// [`client_with_capacity`](Self::client_with_capacity)).
///
/// # What to record
/// - Take an operation's start **before** the request leaves and its end **after** the answer has come, from one monotonic clock.
///   Different processes may share a clock tick. A recorder does this for you, with one clock read and one atomic step.
/// - A call without an answer (a timeout, a lost connection) is [`Outcome::Info`], and so is one that is dropped
///   (a panic, a cancelled future): it may or may not have taken effect. A [`session`](Self::session) keeps its order
///   after it, and a [`client`](Self::client) goes on as a new process. If the system crashed, say so ([`Recorder::crash`]): its clients
///   go on. A call that certainly took no effect is [`Outcome::Fail`].
/// - Write each value once where you can: that makes verdicts fast and violations plain.
///
/// # Examples
/// ```
/// use tribunal::Recorder;
/// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
/// use std::sync::Mutex;
/// use std::time::Instant;
///
/// let register = Mutex::new(None);
/// let recorder = Recorder::<Registers<String, u64>>::new(Instant::now());
/// std::thread::scope(|scope| {
///     for value in 1..=3 {
///         let (mut client, register) = (recorder.client(), &register);
///         scope.spawn(move || {
///             let call = client.invoke(RegistersOp::write("x", value));
///             *register.lock().unwrap() = Some(value);
///             call.ok(RegistersRet::Written);
///
///             let call = client.invoke(RegistersOp::read("x"));
///             let read = *register.lock().unwrap();
///             call.ok(RegistersRet::Read { value: read });
///         });
///     }
/// });
/// assert_eq!(recorder.finish().len(), 6);
/// ```
pub struct Recorder<S: SequentialSpec> {
    shared: Arc<Shared<S>>,
}

pub(super) struct Shared<S: SequentialSpec> {
    clock: Strict,
    processes: AtomicU64,
    lanes: Mutex<Vec<Arc<Lane<S>>>>,
    surroundings: Mutex<Surroundings>,
    /// The time of the last crash of the whole system.
    crashed: AtomicI64,
    sink: Option<Box<dyn Sink<S>>>,
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<S: SequentialSpec> Shared<S> {
    /// A time later than that of everything recorded so far.
    pub(super) fn now(&self) -> i64 {
        self.clock.next().time
    }

    fn new_process(&self) -> u64 {
        self.processes.fetch_add(1, Ordering::Relaxed)
    }

    fn crashed(&self, stamp: Stamp, process: Option<u64>, who: Option<&Value>) {
        if let Some(sink) = &self.sink {
            sink.crashed(stamp.time, who);
        }
        locked(&self.surroundings).crashes.push((stamp, process));
    }

    pub(super) fn lane(&self, index: usize) -> Option<Arc<Lane<S>>> {
        locked(&self.lanes).get(index).cloned()
    }
}

impl<S: SequentialSpec> Recorder<S> {
    /// A recorder with that clock, which keeps everything in memory.
    #[must_use]
    pub fn new(clock: impl Clock + 'static) -> Self {
        Self::with_sink(clock, None)
    }

    fn with_sink(clock: impl Clock + 'static, sink: Option<Box<dyn Sink<S>>>) -> Self {
        let shared = Shared {
            clock: Strict::new(clock),
            processes: AtomicU64::new(0),
            lanes: Mutex::default(),
            surroundings: Mutex::default(),
            crashed: AtomicI64::new(i64::MIN),
            sink,
        };
        Self { shared: Arc::new(shared) }
    }

    /// A client that keeps its name and its order across timeouts. Use it for the models without real time, which know only that
    /// order. The same name again continues the session, so its handles must not have calls in flight at the same time.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// let recorder = Recorder::<Registers<String, u64>>::default();
    /// let mut ann = recorder.session("ann");
    /// ann.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
    /// ann.invoke(RegistersOp::read("y")).unknown();
    /// ann.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
    ///
    /// let report = Check::new(Model::READ_YOUR_WRITES).calls(&recorder.finish(), &Registers::new());
    /// assert!(report.to_string().contains("ann read nothing from x"), "{report}");
    /// ```
    #[must_use]
    pub fn session(&self, name: impl fmt::Display) -> Client<S> {
        let name = name.to_string();
        let process =
            locked(&self.shared.surroundings).names.number(name.clone(), &|_| self.shared.new_process());
        self.handle(process, Some(name), 0)
    }

    /// A handle for one client: a thread, a task, a connection. After a call of unknown outcome it is a new process, which is right
    /// where a reconnect begins a new session.
    #[must_use]
    pub fn client(&self) -> Client<S> {
        self.client_with_capacity(0)
    }

    /// A client with room for this many calls. It allocates only when there are more.
    #[must_use]
    pub fn client_with_capacity(&self, calls: usize) -> Client<S> {
        self.handle(self.shared.new_process(), None, calls)
    }

    fn handle(&self, process: u64, name: Option<String>, calls: usize) -> Client<S> {
        let writer = Writer::new(calls);
        locked(&self.shared.lanes).push(Arc::clone(&writer.lane));
        Client { shared: Arc::clone(&self.shared), writer, process, name, given_up: None, text: Vec::new() }
    }

    /// The current time on the history's clock, for [`annotate`](Self::annotate).
    #[must_use]
    pub fn now(&self) -> i64 {
        self.shared.now()
    }

    /// Annotates a span of time, as in `annotate("partition n1|n2", from..to)`. The text appears in messages and files.
    pub fn annotate(&self, text: &str, span: impl RangeBounds<i64>) {
        let annotation = Annotation::new(text, &span);
        if let Some(sink) = &self.shared.sink {
            sink.annotated(&annotation);
        }
        locked(&self.shared.surroundings).annotations.push(annotation);
    }

    /// Records that the system crashed. Call this when it is dead and **before** it is started again. Calls that had not returned
    /// are of unknown outcome. The model decides how long they may still take effect: see
    /// [`StrictLinearizable`](crate::Model::StrictLinearizable) and the models after it. Clients may continue and keep their
    /// numbers. [`Calls::crashes`] has an example.
    pub fn crash(&self) {
        let stamp = self.shared.clock.next();
        self.shared.crashed(stamp, None, None);
        self.shared.crashed.store(stamp.time, Ordering::Release);
    }

    /// Annotates the time from now until the returned guard is dropped.
    pub fn during(&self, text: &str) -> During<S> {
        During { recorder: self.clone(), text: text.into(), start: self.now() }
    }

    /// Returns the history up to now. Calls without an answer so far are of unknown outcome, and a check warns of them.
    /// Clients may continue, but their later calls are not in this history.
    ///
    /// # Complexity
    /// O(n log n) for n calls; operations and results are cloned.
    #[must_use]
    pub fn finish(&self) -> Calls<S> {
        // A call that is not recorded yet takes effect after `cut`, so no call that returned before `cut` saw its effects.
        let cut = self.shared.now();
        let (mut calls, mut details) = (Vec::new(), Vec::new());
        for index in 0.. {
            let Some(lane) = self.shared.lane(index) else { break };
            lane.copy_before(cut, &mut calls, &mut details);
        }

        let is_system_clock = self.shared.clock.is_system_clock();
        let context = locked(&self.shared.surroundings).before(cut, details, is_system_clock);

        let mut calls = Calls::sorted(calls, context);
        if let Some(warning) = self.shared.sink.as_ref().and_then(|sink| sink.difference(&calls)) {
            calls.context.warnings.push(warning);
        }
        calls
    }

    pub(super) fn shared(&self) -> Arc<Shared<S>> {
        Arc::clone(&self.shared)
    }
}

impl<S: SavedSpec + 'static> Recorder<S> {
    /// A recorder that also writes each call and each answer to a file as it happens. The file is JSON Lines in the native
    /// format, with separate lines for calls and answers. If the process is killed, every answered call is in the file.
    ///
    /// A call costs two system calls. Where a write fails, recording goes on in memory, and the history has a warning.
    /// It also has one if the file will not read back equal: see [`Calls::save`]. In the file, equal times are [moved apart](Clock::now).
    ///
    /// # Errors
    /// If the file cannot be created. An existing file is replaced.
    pub fn streaming(clock: impl Clock + 'static, path: impl AsRef<Path>) -> io::Result<Self> {
        let sink =
            FileSink::create(path.as_ref(), std::any::type_name::<S>(), Layout::new(S::built_in_type()))?;
        Ok(Self::with_sink(clock, Some(Box::new(sink))))
    }
}

impl<S: SequentialSpec> Default for Recorder<S> {
    /// A recorder with the system's monotonic clock, in nanoseconds from now on.
    fn default() -> Self {
        Self::new(Instant::now())
    }
}

impl<S: SequentialSpec> Clone for Recorder<S> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared) }
    }
}

impl<S: SequentialSpec> fmt::Debug for Recorder<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clients = locked(&self.shared.lanes).len();
        f.debug_struct("Recorder").field("clients", &clients).finish_non_exhaustive()
    }
}

/// One client of the system: it makes one call at a time.
pub struct Client<S: SequentialSpec> {
    shared: Arc<Shared<S>>,
    writer: Writer<S>,
    process: u64,
    /// Only a session has one.
    name: Option<String>,
    /// After a call of unknown outcome: the process that made it, and the time. If a crash ended the call, the process comes
    /// back.
    given_up: Option<(u64, i64)>,
    /// The buffer for the current line, for recorders with a file.
    text: Vec<u8>,
}

impl<S: SequentialSpec> Client<S> {
    /// Notes that a call begins: do this **before** the request leaves.
    ///
    /// If a call is dropped before it is answered or given up, its outcome is unknown. This happens on a panic, with a cancelled
    /// future, or with a crashed host.
    pub fn invoke(&mut self, op: S::Op) -> Pending<'_, S> {
        if let Some((process, start)) = self.given_up.take()
            && self.shared.crashed.load(Ordering::Acquire) > start
        {
            self.process = process;
        }
        let call = Invoked { process: self.process, op, start: self.shared.clock.next() };
        if let Some(sink) = &self.shared.sink {
            sink.invoked(&self.who(), &mut self.text, &call.op, call.start.time);
        }
        self.writer.invoke(call);
        Pending { client: self, level: OperationLevel::Linearizable, answered: false }
    }

    /// Records a call that always returns: [`invoke`](Self::invoke), `run`, [`ok`](Pending::ok).
    pub fn record(&mut self, op: S::Op, run: impl FnOnce() -> S::Ret) -> S::Ret {
        let call = self.invoke(op);
        let ret = run();
        call.ok(ret.clone());
        ret
    }

    /// Like [`record`](Self::record), for a future. If it is dropped before it is done, the outcome is unknown.
    pub async fn record_async(&mut self, op: S::Op, run: impl IntoFuture<Output = S::Ret>) -> S::Ret {
        let call = self.invoke(op);
        let ret = run.await;
        call.ok(ret.clone());
        ret
    }

    /// Records that only this client crashed, between two calls. The locks that it holds may pass to others, which publishes
    /// none of its writes. It may come back, and keeps its number.
    pub fn crash(&mut self) {
        self.shared.crashed(self.shared.clock.next(), Some(self.process), Some(&self.who()));
    }

    /// The number of this client's process. It changes after a call of unknown outcome, which ends a process, and
    /// changes back with the next call if it was a [crash](Recorder::crash) that ended it. That of a session never changes.
    #[must_use]
    pub fn process(&self) -> u64 {
        self.process
    }

    /// Its process as a file has it.
    fn who(&self) -> Value {
        self.name.as_deref().map_or(self.process.into(), Value::from)
    }

    fn answer(&mut self, outcome: Outcome, ret: Option<S::Ret>, version: Option<i64>, level: OperationLevel) {
        let answer = Answered { outcome, ret, end: self.shared.clock.next(), version, level };
        let slot = self.writer.last();
        if let (Some(sink), Some(call)) = (&self.shared.sink, slot.invoked.get()) {
            sink.answered(&self.who(), &mut self.text, &call.op, &answer);
        }
        let start = slot.invoked.get().map_or(answer.end, |call| call.start).time;
        _ = slot.answered.set(answer);
        if outcome == Outcome::Info && self.name.is_none() {
            self.given_up = Some((self.process, start));
            self.process = self.shared.new_process();
        }
    }
}

impl<S: SequentialSpec> fmt::Debug for Client<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").field("process", &self.process).finish_non_exhaustive()
    }
}

/// A call that has begun.
#[must_use = "an operation that is dropped is recorded as of unknown outcome; say `ok`, `fail` or `unknown`"]
pub struct Pending<'c, S: SequentialSpec> {
    client: &'c mut Client<S>,
    level: OperationLevel,
    answered: bool,
}

impl<S: SequentialSpec> Pending<'_, S> {
    /// Records that the call requested a level weaker than linearizable, such as a read from a follower. `linearizable` then
    /// checks each call at its own level, if the specification says that the calls are on [registers](SequentialSpec::registers).
    ///
    /// # Examples
    /// ```
    /// use tribunal::checker::history::OperationLevel;
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// let recorder = Recorder::<Registers<String, u32>>::default();
    /// let (mut writer, mut reader) = (recorder.client(), recorder.client());
    /// writer.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
    /// writer.invoke(RegistersOp::write("x", 2)).ok(RegistersRet::Written);
    /// // The follower is behind the leader.
    /// let leader = writer.invoke(RegistersOp::read("x"));
    /// let follower = reader.invoke(RegistersOp::read("x")).at(OperationLevel::Eventual);
    /// follower.ok(RegistersRet::read(Some(1)));
    /// leader.ok(RegistersRet::read(Some(2)));
    /// Check::new(Model::Linearizable).calls(&recorder.finish(), &Registers::new()).assert_ok();
    /// ```
    pub fn at(mut self, level: OperationLevel) -> Self {
        self.level = level;
        self
    }

    /// Records that the call took effect with this result. Call this **after** the answer has come.
    pub fn ok(mut self, ret: S::Ret) {
        self.answer(Outcome::Ok, Some(ret), None);
    }

    /// Records that the call took effect with this result and version. The version is its position among the calls on its object,
    /// as the system reports it: a revision, an offset, a log index. If every call that returned has one, `linearizable` takes
    /// the order from the versions and does not search. Your own spec must [declare its reads](SequentialSpec::observes).
    /// See [`Check::sparse_versions`](crate::Check::sparse_versions).
    pub fn ok_at(mut self, ret: S::Ret, version: i64) {
        self.answer(Outcome::Ok, Some(ret), Some(version));
    }

    /// Records that the call certainly took no effect and never will: a refusal, not a timeout.
    pub fn fail(mut self) {
        self.answer(Outcome::Fail, None, None);
    }

    /// Records that the call may have taken effect, or still may: a timeout, a lost connection.
    pub fn unknown(mut self) {
        self.answer(Outcome::Info, None, None);
    }

    /// Records that only this call's process crashed, during the call. The effect of the call is unknown, and the process may
    /// come back. The client continues and keeps its number.
    pub fn crash(mut self) {
        let process = self.client.process;
        self.client.crash();
        self.answer(Outcome::Info, None, None);
        self.client.given_up = None;
        self.client.process = process;
    }

    fn answer(&mut self, outcome: Outcome, ret: Option<S::Ret>, version: Option<i64>) {
        self.answered = true;
        self.client.answer(outcome, ret, version, self.level);
    }
}

impl<S: SequentialSpec> Drop for Pending<'_, S> {
    fn drop(&mut self) {
        if !self.answered {
            self.answer(Outcome::Info, None, None);
        }
    }
}

impl<S: SequentialSpec> fmt::Debug for Pending<'_, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let op = self.client.writer.last().invoked.get().map(|call| &call.op);
        f.debug_struct("Pending").field("process", &self.client.process).field("op", &op).finish()
    }
}
