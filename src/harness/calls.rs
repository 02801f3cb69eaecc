//! Typed calls, as a recorder or a file gives them.

use crate::checker::history::OperationLevel;
use crate::{Call, CallCrash, Outcome, SequentialSpec};
use std::fmt;
use std::ops::{Bound, RangeBounds};
use tribunal_base::sort::Sort;

/// A call and its version: its position in the order, as the system reports it.
pub(super) type Versioned<S> = (Call<<S as SequentialSpec>::Op, <S as SequentialSpec>::Ret>, Option<i64>);

/// The calls that the clients of a system made, with their results, sorted by start time.
///
/// # Examples
/// ```
/// use tribunal::{Calls, Recorder};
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
    /// The version of each call. Empty if the system reports none.
    pub(super) versions: Vec<Option<i64>>,
    /// The consistency level that each call requested. Empty if all requested linearizable.
    pub(super) levels: Vec<OperationLevel>,
    pub(super) annotations: Vec<Annotation>,
    pub(super) crashes: Vec<CallCrash>,
    pub(super) warnings: Vec<String>,
}

/// A remark about a span of time: a partition, a crash, a change of leader.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Annotation {
    /// The remark.
    pub text: String,
    /// When it began, on the recorder's clock.
    pub start: i64,
    /// When it ended, or `None` if it did not end.
    pub end: Option<i64>,
}

impl Annotation {
    pub(super) fn new(text: &str, span: &impl RangeBounds<i64>) -> Self {
        let start = match span.start_bound() {
            Bound::Included(&start) => start,
            Bound::Excluded(&start) => start.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let end = match span.end_bound() {
            Bound::Included(&end) => Some(end),
            Bound::Excluded(&end) => Some(end.saturating_sub(1).max(start)),
            Bound::Unbounded => None,
        };
        Self { text: text.into(), start, end }
    }
}

impl<S: SequentialSpec> Calls<S> {
    /// Calls that were recorded by other means; sorts them by start.
    #[must_use]
    pub fn new(calls: Vec<Call<S::Op, S::Ret>>) -> Self {
        Self::versioned(calls.into_iter().map(|call| (call, None)).collect())
    }

    /// Calls that were recorded by other means, with the versions that the system reported. See [`ok_at`](crate::Pending::ok_at).
    #[must_use]
    pub fn versioned(mut calls: Vec<Versioned<S>>) -> Self {
        calls.sort_by_rank_of(|(call, _)| call.start);
        let (calls, mut versions): (Vec<_>, Vec<_>) = calls.into_iter().unzip();
        if versions.iter().all(Option::is_none) {
            versions = Vec::new();
        }
        let (annotations, crashes, warnings) = (Vec::new(), Vec::new(), Vec::new());
        Self { calls, versions, levels: Vec::new(), annotations, crashes, warnings }
    }

    /// The version of a call: its position in the order, as the system reports it.
    #[must_use]
    pub fn version(&self, call: usize) -> Option<i64> {
        self.versions.get(call).copied().flatten()
    }

    /// Sets the consistency level that each call requested, in the order of the calls. Calls without an entry are linearizable.
    /// See [`at`](crate::Pending::at).
    #[must_use]
    pub fn with_levels(self, levels: Vec<OperationLevel>) -> Self {
        let is_weak = levels.iter().any(|&level| level != OperationLevel::Linearizable);
        Self { levels: if is_weak { levels } else { Vec::new() }, ..self }
    }

    /// The consistency level that a call requested.
    #[must_use]
    pub fn level(&self, call: usize) -> OperationLevel {
        self.levels.get(call).copied().unwrap_or_default()
    }

    /// Sets the crashes of the system, for the models of systems that crash.
    #[must_use]
    pub fn with_crashes(self, mut crashes: Vec<CallCrash>) -> Self {
        crashes.sort_by_rank_of(|crash| crash.time);
        Self { crashes, ..self }
    }

    /// The crashes, by time.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
    /// use tribunal::{Limits, Model, Recorder, Verdict, check};
    ///
    /// let recorder = Recorder::<Registers<String, u32>>::default();
    /// let mut client = recorder.client();
    /// client.invoke(RegistersOp::write("x", 1)).unknown(); // the connection broke
    /// recorder.crash();
    /// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(None));
    /// client.invoke(RegistersOp::read("x")).ok(RegistersRet::read(Some(1)));
    /// let (calls, limits) = (recorder.finish(), Limits::default());
    /// let verdict = check(&calls, &Registers::new(), Model::StrictLinearizable, &limits)?;
    /// assert!(matches!(verdict, Verdict::Violated(_)), "the write came to life after the crash");
    /// # Ok::<(), tribunal::CallError>(())
    /// ```
    #[must_use]
    pub fn crashes(&self) -> &[CallCrash] {
        &self.crashes
    }

    /// The events around the calls, sorted by start time.
    #[must_use]
    pub fn annotations(&self) -> &[Annotation] {
        &self.annotations
    }

    /// Warnings for the reader of the verdict, such as a truncated last line that was ignored, or a file that could not be
    /// written.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        &self.warnings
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
        Self {
            calls: self.calls.clone(),
            versions: self.versions.clone(),
            levels: self.levels.clone(),
            annotations: self.annotations.clone(),
            crashes: self.crashes.clone(),
            warnings: self.warnings.clone(),
        }
    }
}

impl<S: SequentialSpec> PartialEq for Calls<S> {
    /// Compares everything that was recorded, except the time at which a call without an answer was given up.
    fn eq(&self, other: &Self) -> bool {
        let is_same = |(a, b): (&Call<_, _>, &Call<_, _>)| {
            a == b || a.outcome == Outcome::Info && *a == Call { end: a.end, ..b.clone() }
        };
        self.calls.len() == other.calls.len()
            && self.calls.iter().zip(&other.calls).all(is_same)
            && (&self.versions, &self.levels) == (&other.versions, &other.levels)
            && (&self.annotations, &self.crashes) == (&other.annotations, &other.crashes)
    }
}

impl<S: SequentialSpec> fmt::Debug for Calls<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Calls")
            .field("calls", &self.calls)
            .field("versions", &self.versions)
            .field("levels", &self.levels)
            .field("crashes", &self.crashes)
            .field("annotations", &self.annotations)
            .field("warnings", &self.warnings)
            .finish()
    }
}
