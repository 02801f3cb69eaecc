//! An explanation as data: every form of report shows the same one.

mod untimed;

use crate::state::Correction;
use crate::state::State;
use crate::subject::SHOWN;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Edge, Why};
use tribunal_checker::history::{Clock, History, NEVER, OpId, ReplicaId};
use tribunal_checker::model::Model;
use tribunal_checker::protocols::figure::Figure;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{Claim, Counterexample};
use untimed::spans_along;

/// The explanation of a violation.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Explanation {
    /// One sentence, without its full stop.
    pub summary: String,
    /// The session guarantee whose name begins the summary, if the logs of replicas show the violation.
    pub guarantee: Option<String>,
    /// The name of the anomaly, for transactions: `G2-item (write skew)`.
    pub anomaly: Option<String>,
    /// Further sentences, without their full stops. Reports put the diagram between the summary and them.
    pub details: Vec<String>,
    /// The counterexample, or a part of a large one, in the order of the input.
    pub operations: Vec<OpId>,
    /// The operations that cannot be fitted in.
    pub guilty: Vec<OpId>,
    /// Forced orders among the operations: first the cycle, if there is one, then the orders that it depends on.
    pub orders: Vec<Edge>,
    /// For transactions: the dependencies that form a cycle, in its order.
    pub cycle: Vec<Dependency>,
    /// Or, where that depends on an order of writes that nothing shows: a cycle for each case.
    pub cases: Vec<Case>,
    /// The violation is explained as a cycle of forced orders.
    pub circle: bool,
    /// The operations violate the model by themselves.
    pub complete: bool,
    /// The text names a write that nearly explains the wrong result.
    pub has_near_miss: bool,
    /// What the object held.
    pub lane: Option<Lane>,
    /// If the logs of replicas show the violation: the bars of the diagram, from left to right.
    pub events: Vec<Event>,
    /// What the wrong operation should have found.
    pub instead: Option<Correction>,
    /// What some operations are called here.
    pub names: Vec<Name>,
    /// The steps up to the violation, if a single order leads to it.
    pub walk: Option<Walk>,
    /// The checked claims that all of this renders.
    pub claims: Vec<Claim>,
    /// The model and the data type that they are about. A violation of a stronger model may share the explanation.
    pub about: Option<(Model, SpecKind)>,
    /// How many further claims were left out, because they were false or too large to be checked.
    pub dropped: usize,
    /// For the log of a protocol: the picture of its events, shown instead of operations.
    pub figure: Option<Figure>,
    /// The names and values of the ids on the operations' lines.
    pub ids: BTreeMap<OpId, Vec<(String, String)>>,
}

/// An operation, or the arrival of a write at a replica.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Event {
    pub op: OpId,
    /// `None` for an operation whose replica was not recorded.
    pub replica: Option<ReplicaId>,
    /// The label of an arrival: `apply x1`.
    pub arrival: Option<String>,
}

/// An edge of a cycle of transactions: one must come before the other.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dependency {
    /// The name of the earlier transaction: `T1`.
    pub from: String,
    /// The name of the later one.
    pub to: String,
    /// `wr`, `ww`, `rw`, `session` or `real-time`; or `path`, for the edges that a long cycle leaves out.
    pub kind: &'static str,
    /// The key, if it is about one.
    pub key: Option<String>,
    /// One sentence, without its full stop.
    pub reason: String,
}

/// One of the cases that a refutation needs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Case {
    /// `If T1 wrote x before T2`.
    pub condition: String,
    pub cycle: Vec<Dependency>,
}

impl Dependency {
    /// `rw x`.
    pub fn label(&self) -> String {
        self.key.as_ref().map_or_else(|| self.kind.to_owned(), |key| format!("{} {key}", self.kind))
    }
}

/// The last steps before a violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Walk {
    /// What the state after each step is called: `x holds`.
    pub name: String,
    /// The number of earlier steps.
    pub earlier: usize,
    /// Each operation, with what the object held after it.
    pub steps: Vec<(OpId, State)>,
}

impl Explanation {
    /// Shows operations below a sentence, and blames none of them.
    pub fn of_operations(sentence: &str, operations: Vec<OpId>) -> Self {
        Self { summary: sentence.to_owned(), operations, ..Self::default() }
    }

    /// The verified claim that these operations violate the model, whatever the others did.
    pub fn counterexample(&self) -> Option<&Counterexample> {
        self.claims.iter().find_map(|claim| match claim {
            Claim::Counterexample(part) if part.is_closed => Some(part),
            _ => None,
        })
    }

    /// The time of day, the ids and the retries of an operation. Like its line, they help to find it in the log.
    pub fn marks(&self, history: &History, op: OpId) -> String {
        let is_written = history.is_timed() && !history.clock().is_integers();
        let time = is_written.then(|| history.time(history.start(op)));
        let time = time.map(|time| format!("at {}", time.rsplit(' ').next().unwrap_or_default()));
        let ids = self.ids.get(&op).into_iter().flatten();
        let ids = ids.map(|(name, id)| format!("{name} {}", crate::text::embed(id, 64)));
        let retries =
            history.retries(op).into_iter().map(|place| format!("retried on {}", crate::text::clean(&place)));
        time.into_iter().chain(ids).chain(retries).collect::<Vec<_>>().join(", ")
    }

    /// What an operation did, in a sentence.
    pub fn did(&self, history: &History, op: OpId) -> String {
        said(history, &self.names, op)
    }

    /// Whether an edge carries a write from one process to another. Where real time does not count, only such edges say why a read
    /// had to see a write.
    pub fn is_on_path(&self, edge: &Edge) -> bool {
        let is_by_path = |model: Model| !model.needs_times() && !matches!(model, Model::Isolation(_));
        matches!(edge.why, Why::ReadsFrom | Why::Sync)
            && self.about.is_some_and(|(model, _)| is_by_path(model))
    }

    /// Whether the diagram has the recorded times. It follows the path instead where a row of a figure has waited for a lock, because
    /// the operations of that row then share one column.
    pub fn is_drawn_in_time(&self, history: &History) -> bool {
        let places: BTreeSet<_> =
            self.operations.iter().map(|&op| (history.process(op), history.start(op))).collect();
        let has_waited = matches!(history.clock(), Clock::Columns) && places.len() < self.operations.len();
        history.is_timed() && self.events.is_empty() && !(self.circle && has_waited)
    }

    /// The start and end of each operation in the diagram.
    pub fn spans(&self, history: &History) -> BTreeMap<OpId, Span> {
        if self.events.is_empty() {
            return match self.is_drawn_in_time(history) {
                true => spans(history, &self.operations),
                false => spans_along(history, &self.operations, &self.orders),
            };
        }
        let operations = self.placed_events().filter(|(event, _)| event.arrival.is_none());
        operations.map(|(event, span)| (event.op, span)).collect()
    }

    /// Each event with its start and end in the diagram.
    pub fn placed_events(&self) -> impl Iterator<Item = (&Event, Span)> {
        self.events.iter().zip((0..).map(|place| (2 * place, Some(2 * place + 1))))
    }

    /// The operations as they stand in the diagram, from left to right.
    pub fn in_time(&self, history: &History) -> Vec<OpId> {
        left_to_right(&self.spans(history))
    }
}

impl Explanation {
    /// The sentences after the summary, with their full stops.
    pub fn more(&self) -> String {
        self.details.iter().map(|sentence| format!("{sentence}.")).collect::<Vec<_>>().join(" ")
    }

    /// The cycle of transactions, or that of each case with its condition.
    pub fn cycles(&self) -> impl Iterator<Item = (Option<&str>, &[Dependency])> {
        let only = (!self.cycle.is_empty()).then_some((None, &self.cycle[..]));
        only.into_iter().chain(self.cases.iter().map(|case| (Some(&*case.condition), &case.cycle[..])))
    }

    /// What stands beside the wrong operation.
    pub fn remark(&self) -> String {
        self.instead.as_ref().map_or_else(|| "does not fit".to_owned(), Correction::to_string)
    }

    /// The name of the anomaly, if it has one, and the summary.
    pub fn headline(&self) -> String {
        self.anomaly
            .as_ref()
            .map_or_else(|| self.summary.clone(), |anomaly| format!("{anomaly}: {}", self.summary))
    }

    /// All sentences as one paragraph.
    pub fn text(&self) -> String {
        let reasons =
            |cycle: &[Dependency]| cycle.iter().map(|edge| format!("{}. ", edge.reason)).collect::<String>();
        let cases: String =
            self.cases.iter().map(|case| format!("{}: {}", case.condition, reasons(&case.cycle))).collect();
        format!("{}. {}{cases}{}", self.headline(), reasons(&self.cycle), self.more()).trim_end().to_owned()
    }
}

/// An operation's label in words, among the `shown` ones. It names its object only if they have several.
pub fn label(history: &History, shown: &[OpId], names: &[Name], op: OpId, longest: usize) -> String {
    use crate::notation;
    match names.iter().find(|name| name.op == op) {
        Some(name) => name.long_label.as_ref().unwrap_or(&name.label).clone(),
        None => {
            let object = |op: OpId| history.micros(op).next().map(|micro| (micro.key(), micro.lock()));
            notation::label(history, op, longest, shown.iter().any(|&other| object(other) != object(op)))
        }
    }
}

/// What an operation is called in an explanation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Name {
    pub op: OpId,
    /// `T1`.
    pub label: String,
    /// The label where there is room for more: `T1: read 5, write 6`.
    pub long_label: Option<String>,
    /// What it did.
    pub(crate) sentence: String,
    /// The sentence already says what the operation should have found instead.
    pub(crate) corrected: bool,
}

/// What an operation did, in a sentence.
pub fn said(history: &History, names: &[Name], op: OpId) -> String {
    let name = names.iter().find(|name| name.op == op);
    name.map_or_else(|| crate::notation::did(history, op), |name| name.sentence.clone())
}

/// The text after the words for a wrong operation: what it should have found.
pub fn correction(instead: Option<&Correction>, names: &[Name], op: OpId) -> String {
    let is_said = names.iter().any(|name| name.op == op && name.corrected);
    instead.filter(|_| !is_said).map_or_else(String::new, |instead| format!(" ({instead})"))
}

/// What an object held over time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Lane {
    /// `x holds`, `door is held by`.
    pub name: String,
    /// Each state with the time from which it held. The first one dates from before everything that is shown.
    pub held: Vec<(i64, State)>,
    /// It lists what was written, instead of what the object held.
    pub lists_writes: bool,
}

impl Lane {
    pub(crate) fn of_states(name: String, held: Vec<(i64, State)>) -> Self {
        Self { name, held, lists_writes: false }
    }
}

/// The start of a bar, and its end if it has one.
type Span = (i64, Option<i64>);

/// The start and end of each operation in a picture. Without times, an operation comes after the earlier operations of its
/// process, and after the operations whose value it returned.
pub(crate) fn spans(history: &History, shown: &[OpId]) -> BTreeMap<OpId, Span> {
    if history.is_timed() {
        let span = |op| (history.start(op), Some(history.end(op)).filter(|&end| end != NEVER));
        return shown.iter().map(|&op| (op, span(op))).collect();
    }
    spans_along(history, shown, &[])
}

/// The operations as they stand in the picture, from left to right.
pub(crate) fn in_time(history: &History, shown: &[OpId]) -> Vec<OpId> {
    left_to_right(&spans(history, shown))
}

fn left_to_right(spans: &BTreeMap<OpId, Span>) -> Vec<OpId> {
    let mut sorted: Vec<OpId> = spans.keys().copied().collect();
    sorted.sort_by_rank_of(|op| spans[op]);
    sorted
}

/// At most [`SHOWN`] operations: `center` and the ones nearest to it in the input.
pub(crate) fn nearest(operations: &[OpId], center: Option<OpId>) -> Vec<OpId> {
    let mut sorted = operations.to_vec();
    sorted.extend(center);
    let Some(center) = center.or_else(|| sorted.get(sorted.len() / 2).copied()) else { return sorted };
    sorted.sort_by_rank_of(|op| (op.0.abs_diff(center.0), op.0));
    sorted.dedup();
    sorted.truncate(SHOWN);
    sorted.sort_by_rank();
    sorted
}
