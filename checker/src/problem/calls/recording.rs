//! Typed calls without their types, and all that was recorded beside them.

use super::erased::{Adapter, Erased, Lens};
use super::{Call, CallCrash, CallError, parts_of, program_order_of_sessions, timings};
use crate::history::{
    EventKind, Function, History, HistoryBuilder, OpId, Operation, OperationLevel, Outcome, ProcessId,
};
use crate::spec::{BuiltInType, SequentialSpec};
use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};

/// What was recorded beside typed calls. A list is empty if there is nothing of its kind.
#[derive(Clone, Default, Debug)]
pub struct CallFeatures {
    /// The crashes, by time.
    pub crashes: Vec<CallCrash>,
    /// The level that each call asked for.
    pub levels: Vec<OperationLevel>,
    /// The version of each call.
    pub versions: Vec<Option<i64>>,
    /// The names of the processes that have one.
    pub names: BTreeMap<u64, String>,
    /// The places of each call's start and end among all events, followed by two for each crash. They order events with equal times.
    pub places: Vec<[usize; 2]>,
    /// The time at each place. It never decreases.
    pub clock: Vec<i64>,
    /// The times are known to be nanoseconds.
    pub is_in_nanoseconds: bool,
}

/// The operation or the result of a call, by its index.
#[derive(Clone, Copy)]
pub struct Term<'a> {
    calls: &'a dyn Terms,
    call: u32,
    is_result: bool,
}

trait Terms: Sync {
    fn get(&self, call: usize, is_result: bool) -> &dyn Debug;
    fn are_equal(&self, calls: [usize; 2], is_result: bool) -> bool;
    fn hash_into(&self, call: usize, is_result: bool, hasher: &mut dyn Hasher);
}

impl<Op: Eq + Hash + Debug + Sync, Ret: Eq + Hash + Debug + Sync> Terms for &[Call<Op, Ret>] {
    fn get(&self, call: usize, is_result: bool) -> &dyn Debug {
        match &self[call].ret {
            Some(ret) if is_result => ret,
            _ => &self[call].op,
        }
    }

    fn are_equal(&self, [a, b]: [usize; 2], is_result: bool) -> bool {
        if is_result { self[a].ret == self[b].ret } else { self[a].op == self[b].op }
    }

    fn hash_into(&self, call: usize, is_result: bool, mut hasher: &mut dyn Hasher) {
        if is_result { self[call].ret.hash(&mut hasher) } else { self[call].op.hash(&mut hasher) }
    }
}

impl<S: SequentialSpec> Lens<S, Term<'_>> for &[Call<S::Op, S::Ret>] {
    fn op(&self, op: &Term<'_>) -> &S::Op {
        &self[op.call as usize].op
    }

    fn ret(&self, ret: &Term<'_>) -> &S::Ret {
        self[ret.call as usize].ret.as_ref().expect("only a known result has a term")
    }
}

impl PartialEq for Term<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.is_result == other.is_result
            && self.calls.are_equal([self.call as usize, other.call as usize], self.is_result)
    }
}

impl Eq for Term<'_> {}

impl Hash for Term<'_> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.calls.hash_into(self.call as usize, self.is_result, hasher);
    }
}

impl Debug for Term<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.calls.get(self.call as usize, self.is_result).fmt(f)
    }
}

/// A call of a [`CallRecording`].
pub type RecordedCall<'a> = Call<Term<'a>, Term<'a>>;

/// Calls and their spec. The id of an operation is always the index of its call.
pub struct CallRecording<'a> {
    /// What the calls mean.
    pub spec: Erased<'a, Term<'a>>,
    /// Only `ok` calls have results. If the events have places, those stand in for their times.
    pub calls: Vec<RecordedCall<'a>>,
    /// What was recorded beside them.
    pub features: &'a CallFeatures,
    /// Versions may skip numbers.
    pub has_sparse_versions: bool,
    /// The time and the line of each annotation.
    pub annotations: Vec<(i64, String)>,
    /// Which of the library's own specs they have.
    pub built_in_type: Option<BuiltInType>,
    /// The crashes, on the scale of `calls`.
    pub(super) crashes: Vec<CallCrash>,
}

/// Gives `work` the calls without their types.
pub fn with_recording<S: SequentialSpec, T>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    features: &CallFeatures,
    work: impl FnOnce(CallRecording<'_>) -> T,
) -> T {
    let mut erased = Vec::with_capacity(calls.len());
    for &Call { process, ref ret, outcome, start, end, .. } in calls {
        let op = Term { calls: &calls, call: erased.len() as u32, is_result: false };
        let ret = (ret.is_some() && outcome == Outcome::Ok).then_some(Term { is_result: true, ..op });
        erased.push(Call { process, op, ret, outcome, start, end });
    }

    let adapter = Adapter::new(spec, &calls);
    work(CallRecording {
        built_in_type: S::built_in_type(),
        ..CallRecording::new(adapter.erased(), erased, features)
    })
}

impl<'a> CallRecording<'a> {
    fn new(spec: Erased<'a, Term<'a>>, mut calls: Vec<RecordedCall<'a>>, features: &'a CallFeatures) -> Self {
        for (call, &[start, end]) in calls.iter_mut().zip(&features.places) {
            (call.start, call.end) = (start as i64, end as i64);
        }

        let mut crashes = features.crashes.clone();
        for (crash, &[place, _]) in crashes.iter_mut().zip(features.places.iter().skip(calls.len())) {
            crash.time = place as i64;
        }
        Self {
            spec,
            calls,
            features,
            has_sparse_versions: false,
            annotations: Vec::new(),
            built_in_type: None,
            crashes,
        }
    }

    /// The recorded time of a call's start or end.
    pub fn time(&self, instant: i64) -> i64 {
        self.features.clock.get(instant as usize).copied().unwrap_or(instant)
    }

    /// Finds malformed calls.
    ///
    /// # Errors
    /// If there are too many, one ends before it starts, two of one process overlap, or a response does not fit its request.
    pub fn validate(&self) -> Result<(), CallError> {
        if self.calls.len() >= 1 << 31 {
            return Err(CallError::TooLong { calls: self.calls.len() });
        }

        for (call, Call { op, ret, .. }) in self.calls.iter().enumerate() {
            if let Some(expected) = ret.as_ref().and_then(|ret| self.spec.expected_instead(op, ret)) {
                return Err(self.wrong_response(call, expected));
            }
        }

        match program_order_of_sessions(&timings(&self.calls), &self.features.names) {
            Err(CallError::EndBeforeStart { call, start, end }) => {
                Err(CallError::EndBeforeStart { call, start: self.time(start), end: self.time(end) })
            }
            order => order.map(drop),
        }
    }

    pub(super) fn wrong_response(&self, call: usize, expected: &str) -> CallError {
        CallError::Response { call, message: format!("found {}, expected {expected}", self.describe(call)) }
    }

    /// A call with its client and its result, for messages.
    pub fn describe(&self, call: usize) -> String {
        let Call { process, op, ret, .. } = &self.calls[call];
        let who = self.features.names.get(process).cloned().unwrap_or_else(|| format!("P{process}"));
        let result = ret.map(|ret| format!(" → {ret:?}")).unwrap_or_default();
        format!("{who}'s {op:?}{result}")
    }

    /// The part of the object that each call works on. There is one part if some call works on all of it.
    pub fn parts(&self) -> Vec<u64> {
        parts_of(&self.spec, &self.calls)
    }

    /// The operation of each call, with its result if that is known.
    pub(crate) fn with_results(&self) -> Vec<(&Term<'a>, Option<&Term<'a>>)> {
        self.calls.iter().map(|call| (&call.op, call.ret.as_ref())).collect()
    }

    /// A call with its process, outcome and times, but without a meaning.
    pub fn operation(&self, builder: &mut HistoryBuilder, call: usize) -> Operation<'static> {
        let Call { process, outcome, start, end, .. } = self.calls[call];
        Operation {
            outcome,
            start: Some(start),
            end: (outcome != Outcome::Info).then_some(end.max(start)),
            ..Operation::new(self.process(builder, process), Function::Call, &[])
        }
    }

    fn process(&self, builder: &mut HistoryBuilder, process: u64) -> ProcessId {
        match (self.features.names.get(&process), i64::try_from(process)) {
            (Some(name), _) => builder.process_text(name),
            (None, Ok(number)) => builder.process_int(number),
            (None, Err(_)) => builder.process_text(&format!("P{process}")),
        }
    }

    /// The history of a builder that has an operation for each call, with the features.
    ///
    /// # Errors
    /// If the calls are not valid.
    pub fn finish(&self, mut builder: HistoryBuilder) -> Result<History, CallError> {
        // The calls and the crashes of this recording have their names and places already.
        let CallFeatures { levels, versions, clock, is_in_nanoseconds, crashes: _, names: _, places: _ } =
            self.features;
        builder.set_time_unit(is_in_nanoseconds.then_some(1));
        clock.iter().for_each(|&time| builder.mark_event(Some(time), None));

        for (time, line) in &self.annotations {
            let instant = match clock.split_last() {
                Some((_, earlier)) => earlier.partition_point(|earlier| earlier < time) as i64,
                None => *time,
            };
            builder.push_event(EventKind::Annotation(line.as_str().into()), Some(instant));
        }
        for crash in &self.crashes {
            let process = crash.process.map(|process| self.process(&mut builder, process));
            builder.push_event(process.map_or(EventKind::Crash, EventKind::ProcessCrash), Some(crash.time));
        }

        let ops = || (0..self.calls.len()).map(OpId::from_index);
        let versions = ops().zip(versions).filter_map(|(op, &version)| Some((op, version?)));
        let history = builder.finish()?.with_levels(ops().zip(levels.iter().copied()));
        Ok(history.with_versions(versions, self.has_sparse_versions))
    }
}
