//! Typed calls, as a recorder or a file gives them.

use super::context::{Annotation, Context};
use std::fmt;
use tribunal_base::sort::Sort;
use tribunal_checker::engine::{Call, CallCrash, CallRecording, with_recording};
use tribunal_checker::history::{OperationLevel, Outcome};
use tribunal_checker::spec::SequentialSpec;

/// The calls that the clients of a system made, with their results, sorted by start time. Those of a
/// [`Log`](crate::Log) stay in the order in which they were invoked.
///
/// # Examples
/// ```
/// use tribunal::record::Calls;
/// use tribunal::Recorder;
/// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
///
/// let recorder = Recorder::<Registers<String, u64>>::default();
/// let mut client = recorder.client();
/// client.invoke(RegistersOp::write("x", 1)).ok(RegistersRet::Written);
/// let calls: Calls<Registers<String, u64>> = recorder.finish();
/// assert_eq!(calls.len(), 1);
/// ```
pub struct Calls<S: SequentialSpec> {
    pub(super) calls: Vec<Call<S::Op, S::Ret>>,
    pub(crate) context: Context,
}

impl<S: SequentialSpec> Calls<S> {
    /// Calls that were recorded by other means; sorts them by start.
    #[must_use]
    pub fn new(calls: Vec<Call<S::Op, S::Ret>>) -> Self {
        Self::sorted(calls, Context::default())
    }

    pub(super) fn sorted(mut calls: Vec<Call<S::Op, S::Ret>>, context: Context) -> Self {
        calls.sort_by_rank_of(|call| call.start);
        Self { calls, context }
    }

    /// Sets the version that the system reported for each call, in the order of the calls. Calls without an entry have none.
    /// See [`ok_at`](crate::record::Pending::ok_at).
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Log, Model};
    ///
    /// let mut log = Log::<Registers<String, u32>>::new();
    /// let write = log.invoke("ann", RegistersOp::write("x", 1), 0);
    /// log.ok(write, RegistersRet::Written, 5);
    /// let read = log.invoke("bob", RegistersOp::read("x"), 5);
    /// log.ok(read, RegistersRet::read(None), 9);
    /// let calls = log.finish().with_versions(vec![Some(1), Some(0)]);
    /// let report = Check::new(Model::Linearizable).calls(&calls, &Registers::new());
    /// assert_eq!(report.exit_code(), 1, "the read began after the write had ended, in the same tick");
    /// ```
    #[must_use]
    pub fn with_versions(mut self, versions: Vec<Option<i64>>) -> Self {
        self.context.set_versions(versions);
        self
    }

    /// Gives `work` the calls and their spec without their types.
    pub(crate) fn erased<T>(&self, spec: &S, work: impl FnOnce(CallRecording<'_>) -> T) -> T {
        with_recording(spec, &self.calls, &self.context.features, work)
    }

    /// The name of a call's process, if it was a [session](crate::Recorder::session) or a client of a [`Log`](crate::Log).
    #[must_use]
    pub fn name(&self, process: u64) -> Option<&str> {
        self.context.features.names.get(&process).map(String::as_str)
    }

    /// The version of a call: its position in the order, as the system reports it.
    #[must_use]
    pub fn version(&self, call: usize) -> Option<i64> {
        self.context.version(call)
    }

    /// Sets the consistency level that each call requested, in the order of the calls. Calls without an entry are linearizable.
    /// See [`at`](crate::record::Pending::at).
    #[must_use]
    pub fn with_levels(mut self, levels: Vec<OperationLevel>) -> Self {
        self.context.set_levels(levels);
        self
    }

    /// The consistency level that a call requested.
    #[must_use]
    pub fn level(&self, call: usize) -> OperationLevel {
        self.context.level(call)
    }

    /// Sets the crashes of the system, for the models of systems that crash. A crash has only a time, so the order of a
    /// [`Log`](crate::Log) then breaks no ties.
    #[must_use]
    pub fn with_crashes(mut self, mut crashes: Vec<CallCrash>) -> Self {
        crashes.sort_by_rank_of(|crash| crash.time);
        if crashes != self.crashes() {
            self.context.features.places.clear();
            self.context.features.clock.clear();
        }
        self.context.features.crashes = crashes;
        self
    }

    /// The crashes, by time.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// let recorder = Recorder::<Registers<String, u32>>::default();
    /// let mut client = recorder.client();
    /// client.invoke(RegistersOp::write("x", 1)).unknown(); // the connection broke
    /// recorder.crash();
    /// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
    /// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(Some(1)));
    /// let calls = recorder.finish();
    /// let report = Check::new(Model::StrictLinearizable).calls(&calls, &Registers::new());
    /// assert_eq!(report.exit_code(), 1, "the write came to life after the crash");
    /// ```
    #[must_use]
    pub fn crashes(&self) -> &[CallCrash] {
        &self.context.features.crashes
    }

    /// The events around the calls, sorted by start time.
    #[must_use]
    pub fn annotations(&self) -> &[Annotation] {
        &self.context.annotations
    }

    /// Warnings for the reader of the verdict, such as a truncated last line that was ignored, or a file that could not be
    /// written.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        &self.context.warnings
    }

    /// The number of calls with each outcome: ok, failed, unknown.
    #[must_use]
    pub fn outcomes(&self) -> [usize; 3] {
        [Outcome::Ok, Outcome::Fail, Outcome::Info]
            .map(|outcome| self.calls.iter().filter(|call| call.outcome == outcome).count())
    }
}

impl<S: SequentialSpec> std::ops::Deref for Calls<S> {
    type Target = [Call<S::Op, S::Ret>];

    fn deref(&self) -> &Self::Target {
        &self.calls
    }
}

impl<S: SequentialSpec> Clone for Calls<S> {
    fn clone(&self) -> Self {
        Self { calls: self.calls.clone(), context: self.context.clone() }
    }
}

impl<S: SequentialSpec> PartialEq for Calls<S> {
    /// Compares everything that was recorded, except the time at which a call without an answer was given up.
    fn eq(&self, other: &Self) -> bool {
        let is_same = |(index, (a, b)): (usize, (&Call<_, _>, &Call<_, _>))| {
            let [a_start, a_end] = self.context.times(index, [a.start, a.end]);
            let [b_start, b_end] = other.context.times(index, [b.start, b.end]);

            self.context.process(a.process) == other.context.process(b.process)
                && (&a.op, &a.ret, a.outcome, a_start) == (&b.op, &b.ret, b.outcome, b_start)
                && (a.outcome == Outcome::Info || a_end == b_end)
        };
        self.calls.len() == other.calls.len()
            && self.calls.iter().zip(&other.calls).enumerate().all(is_same)
            && self.context.is_like(&other.context)
    }
}

impl<S: SequentialSpec> fmt::Debug for Calls<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Calls").field("calls", &self.calls).field("context", &self.context).finish()
    }
}
