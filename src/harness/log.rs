//! A recorder for event loops and simulators, in which a request and its response are separate events.

use super::calls::Calls;
use super::context::{Context, Names};
use crate::{Call, OpId, Outcome, SequentialSpec};
use std::fmt;

/// Identifies a call in a [`Log`] and in a [report](crate::report::Explanation::operations). Its `index()` is the position of the
/// call in [`Calls`].
pub type CallId = OpId;

/// Records the calls of an event loop or a simulator. It borrows nothing, and has no clock.
///
/// Times stay as you give them. Events with the same time count in the order in which you log them. A client keeps its name and
/// its order across timeouts, and has one call in flight at a time.
///
/// The first outcome of a call stands. So a response that arrives after [`unknown`](Self::unknown) is ignored, and so is a late
/// timeout. A second response, or an id that the log has not given out, makes a warning in the report.
///
/// # Examples
/// ```
/// use tribunal::spec::{Registers, RegistersOp, RegistersRet};
/// use tribunal::{Check, Log, Model};
///
/// let mut log = Log::<Registers<String, u64>>::new();
/// let write = log.invoke("ann", RegistersOp::write("x", 1), 7);
/// log.ok(write, RegistersRet::Written, 7);
/// let read = log.invoke("bob", RegistersOp::read("x"), 7);
/// log.ok(read, RegistersRet::read(None), 7);
///
/// let report = Check::new(Model::Linearizable).calls(&log.finish(), &Registers::new());
/// let explanation = report.results().find_map(|result| result.explanation()).unwrap();
/// assert_eq!(explanation.operations(), [write, read]);
/// ```
pub struct Log<S: SequentialSpec> {
    calls: Vec<Call<S::Op, S::Ret>>,
    events: Events,
}

/// The part of a log that does not depend on its spec.
#[derive(Clone, Default)]
struct Events {
    names: Names,
    /// The time and the number of each call's start and end. A call of unknown outcome has its start twice.
    stamps: Vec<[(i64, usize); 2]>,
    outcomes: Vec<Option<Outcome>>,
    count: usize,
    warning: Option<String>,
}

impl<S: SequentialSpec> Log<S> {
    /// An empty log.
    #[must_use]
    pub fn new() -> Self {
        Self { calls: Vec::new(), events: Events::default() }
    }

    /// Records that the client `who` sends a request. Without an outcome, the call counts as unknown.
    pub fn invoke(&mut self, who: impl fmt::Display, op: S::Op, at: i64) -> CallId {
        let process = self.events.invoke(who.to_string(), at);
        self.calls.push(Call { process, op, ret: None, outcome: Outcome::Info, start: at, end: at });
        CallId::from_index(self.calls.len() - 1)
    }

    /// Records that the call took effect with this result.
    pub fn ok(&mut self, call: CallId, ret: S::Ret, at: i64) {
        self.end(call, Outcome::Ok, Some(ret), at);
    }

    /// Records that the call certainly took no effect and never will: a refusal, not a timeout.
    pub fn fail(&mut self, call: CallId, at: i64) {
        self.end(call, Outcome::Fail, None, at);
    }

    /// Records that the client gave up. The call may have taken effect, or still may.
    pub fn unknown(&mut self, call: CallId, at: i64) {
        self.end(call, Outcome::Info, None, at);
    }

    /// The calls so far, in the order in which they were invoked.
    #[must_use]
    pub fn finish(&self) -> Calls<S> {
        Calls { calls: self.calls.clone(), context: self.events.context() }
    }

    fn end(&mut self, id: CallId, outcome: Outcome, ret: Option<S::Ret>, at: i64) {
        if self.events.end(id, outcome, at) {
            let call = &mut self.calls[id.index()];
            (call.outcome, call.ret, call.end) = (outcome, ret, at);
        }
    }
}

impl Events {
    /// Returns the number of the process.
    fn invoke(&mut self, who: String, at: i64) -> u64 {
        self.count += 1;
        self.stamps.push([(at, self.count); 2]);
        self.outcomes.push(None);
        self.names.number(who, &|count| count)
    }

    /// Returns whether this is the outcome that stands.
    fn end(&mut self, call: CallId, outcome: Outcome, at: i64) -> bool {
        let fault = match self.outcomes.get_mut(call.index()) {
            Some(open @ None) => {
                *open = Some(outcome);
                self.count += 1;
                if outcome != Outcome::Info {
                    self.stamps[call.index()][1] = (at, self.count);
                }
                return true;
            }
            // A timer and a response race in every event loop.
            Some(Some(first)) if *first == Outcome::Info || outcome == Outcome::Info => return false,
            Some(Some(_)) => "had ended already",
            None => "is not in this log",
        };
        self.warning
            .get_or_insert_with(|| format!("the outcome at {at} was ignored, because call {call} {fault}"));
        false
    }

    fn context(&self) -> Context {
        let mut context = Context { warnings: Vec::from_iter(self.warning.clone()), ..Context::default() };
        context.features.names = self.names.by_number();
        context.set_places(&self.stamps);
        context
    }
}

impl<S: SequentialSpec> Default for Log<S> {
    fn default() -> Self {
        Self::new()
    }
}

impl<S: SequentialSpec> Clone for Log<S> {
    fn clone(&self) -> Self {
        Self { calls: self.calls.clone(), events: self.events.clone() }
    }
}

impl<S: SequentialSpec> fmt::Debug for Log<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Log").field("calls", &self.calls.len()).finish_non_exhaustive()
    }
}
