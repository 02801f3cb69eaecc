//! A recorder for event loops and simulators, in which a request and its response are separate events.

use super::calls::Calls;
use super::context::{Context, Names};
use crate::OpId;
use std::fmt;
use tribunal_checker::engine::Call;
use tribunal_checker::history::Outcome;
use tribunal_checker::spec::SequentialSpec;

/// Identifies a call in a [`Log`] and in a [report](crate::report::Explanation::operations). Its `index()` is the position of the
/// call in [`Calls`].
pub type CallId = OpId;

/// Records the calls of an event loop or a simulator. It borrows nothing, and has no clock.
///
/// Times stay as you give them. Events with the same time count in the order in which you log them. A client keeps its name and
/// its order across timeouts, and has one call in flight at a time. If its clock steps back between two calls, it counts as standing
/// still, with a warning.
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
    /// The calls in the order of their events: each once for its start, and once more if it has a response.
    order: Vec<usize>,
    /// Whether each call still lacks an outcome.
    is_open: Vec<bool>,
    warning: Option<String>,
}

impl<S: SequentialSpec> Log<S> {
    /// An empty log.
    #[must_use]
    pub fn new() -> Self {
        Self { calls: Vec::new(), events: Events::default() }
    }

    /// Records that the client `who` sends a request. Without an outcome, the call counts as unknown, with a warning.
    pub fn invoke(&mut self, who: impl fmt::Display, op: S::Op, at: i64) -> CallId {
        let process = self.events.invoke(who.to_string());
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
        let timing = |call: usize| (self.calls[call].process, [self.calls[call].start, self.calls[call].end]);
        Calls { calls: self.calls.clone(), context: self.events.context(&timing) }
    }

    fn end(&mut self, id: CallId, outcome: Outcome, ret: Option<S::Ret>, at: i64) {
        let earlier = self.calls.get(id.index()).map(|call| call.outcome);
        if self.events.end(id, earlier, outcome, at) {
            let call = &mut self.calls[id.index()];
            (call.outcome, call.ret, call.end) = (outcome, ret, at);
        }
    }
}

impl Events {
    /// Returns the number of the process.
    fn invoke(&mut self, who: String) -> u64 {
        self.order.push(self.is_open.len());
        self.is_open.push(true);
        self.names.number(who, &|count| count)
    }

    /// Returns whether this is the outcome that stands.
    fn end(&mut self, call: CallId, earlier: Option<Outcome>, outcome: Outcome, at: i64) -> bool {
        let fault = match earlier {
            Some(_) if self.is_open[call.index()] => {
                self.is_open[call.index()] = false;
                self.order.extend((outcome != Outcome::Info).then_some(call.index()));
                return true;
            }
            // A timer and a response race in every event loop.
            Some(earlier) if earlier == Outcome::Info || outcome == Outcome::Info => return false,
            Some(_) => "had ended already",
            None => "is not in this log",
        };
        self.warning
            .get_or_insert_with(|| format!("the outcome at {at} was ignored, because call {call} {fault}"));
        false
    }

    /// `timing` gives the process, the start and the end of a call.
    fn context(&self, timing: &dyn Fn(usize) -> (u64, [i64; 2])) -> Context {
        let mut context = Context { warnings: Vec::from_iter(self.warning.clone()), ..Context::default() };
        context.features.names = self.names.by_number();
        context.facts.open_calls = self.is_open.iter().filter(|&&is_open| is_open).count();

        let mut stamps: Vec<[(i64, usize); 2]> = Vec::new();
        let mut latest = vec![i64::MIN; context.features.names.len()];
        let mut step_back = None;

        for (number, &call) in self.order.iter().enumerate() {
            let (process, [start, end]) = timing(call);
            let latest = &mut latest[process as usize];

            if let Some(stamp) = stamps.get_mut(call) {
                *latest = end.max(*latest);
                // The check refuses a call that ends before its own start.
                stamp[1] = (if end < start { end } else { end.max(stamp[0].0) }, number);
            } else {
                step_back = step_back.or((start < *latest).then_some((process, *latest, start)));
                *latest = start.max(*latest);
                stamps.push([(*latest, number); 2]);
            }
        }

        if let Some((process, from, to)) = step_back {
            let who = context.process(process);
            context.warnings.push(format!(
                "the clock of {who} steps back from {from} to {to}, and was taken to stand still"
            ));
        }
        context.set_places(&stamps);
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
