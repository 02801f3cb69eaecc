//! The steps of a violated history, up to the operation that no order explains.
//!
//! # Problem
//! A person understands a violation by what the object held: first this, then that, and then a client found something else.
//!
//! # Algorithm
//! The misfit is the operation of the smallest violated part that returned last. Take all other operations on its object up to
//! its return. Either they have an order, or an earlier operation does not fit, and then that one is reported. The data type
//! gives the state after each step of the order, and what the misfit should have found.
//!
//! # Why it is correct
//! No operation on the object up to that time is left out, so the steps are true of the whole history. The possible results are
//! reported only if each of them was tried.
//!
//! # Complexity
//! A few checks of the object's operations.

mod course;
mod named;
mod order;
mod possible;

pub use course::{Held, course};

use crate::engine::{Options, Request, check};
use crate::evidence::{Refutation, Witness};
use crate::history::{History, OpId, Outcome, Value};
use crate::limits::{Meter, Purpose};
use crate::model::Model;
use crate::spec::{
    AnyState, Contents, Decoder, Object, Snapshot, SpecKind, has_result, kept, object_of, on_object_of,
};
use crate::verdict::Decision;
use order::{moments, replay, telling};
use possible::Answers;
use tribunal_base::sort::Sort;

/// No steps are reported if the object has more operations than this.
const MOST: usize = 100_000;
/// For a container with more operations than this, only the values of the violated part are used.
const LONG: usize = 2_000;
/// The most attempts to find the misfit, because an earlier operation may also fit nowhere.
const ROUNDS: usize = 4;

/// The steps up to a violation. Ids are those of the whole history.
#[derive(Debug)]
pub struct Steps {
    /// The operations on the object that explain one another, in the order in which they took effect.
    pub order: Vec<OpId>,
    /// For each operation, an instant at which it can have taken effect. Empty in a history without times.
    pub moments: Vec<i64>,
    /// The operation that does not fit.
    pub misfit: OpId,
    /// The misfit certainly comes after this many of the others.
    pub behind: usize,
    /// All results that the misfit could have returned, if they are known.
    pub possible: Option<Vec<String>>,
    /// The operations that made the misfit's result right and then wrong again, and the last change before it, in order.
    pub telling: Vec<OpId>,
    /// The misfit's result fits no state from this step on. If that is later than `behind`, it competes with the step before.
    pub unfit: usize,
    /// For a named call: the results that it may return from that step on. Empty if it must wait.
    pub answers: Vec<String>,
    /// The operations that were checked, ascending: those of the order, the misfit, and those that took no effect.
    pub operations: Vec<OpId>,
    /// The operations among them whose results were left open.
    pub pending: Vec<OpId>,
    allowed: Vec<Snapshot>,
    kind: SpecKind,
    history: History,
    states: Vec<AnyState>,
}

impl Steps {
    /// What the object held after this many steps.
    #[must_use]
    pub fn holds(&self, after: usize) -> Contents {
        self.states[after].contents(self.kind, &self.history)
    }

    /// Like [`holds`](Self::holds), typed.
    #[must_use]
    pub fn snapshot(&self, after: usize) -> Snapshot {
        self.states[after].snapshot(self.kind, &self.history)
    }

    /// Like [`possible`](Self::possible), typed. Empty if they are not known.
    #[must_use]
    pub fn allowed(&self) -> &[Snapshot] {
        &self.allowed
    }

    /// Whether a step changed what the object held.
    #[must_use]
    pub fn changes(&self, step: usize) -> bool {
        self.states[step] != self.states[step + 1]
    }
}

/// The steps up to the violation in `part`, a set of operations that violate the model by themselves. Returns `None` for models
/// that need more than one order, and if it is too much work. The timeout is for all checks together.
///
/// # Examples
/// ```
/// use tribunal_checker::engine::Options;
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, OpId, Operation};
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::SpecKind;
/// use tribunal_checker::steps::steps;
///
/// let mut builder = HistoryBuilder::new();
/// let (x, process) = (builder.key_text("x"), builder.process_text("P1"));
/// for (function, value, time) in [(Function::Write, 1, 0), (Function::Write, 2, 10), (Function::Read, 1, 20)] {
///     let micros = [Micro::new(function, x, builder.int(value))];
///     let times = (Some(time), Some(time + 5));
///     builder.push(&Operation { start: times.0, end: times.1, ..Operation::new(process, function, &micros) })?;
/// }
/// let history = builder.finish()?;
/// let all: Vec<OpId> = history.ops().collect();
/// let steps = steps(&history, Model::Linearizable, SpecKind::Register, &all, &Options::default()).unwrap();
/// assert_eq!((steps.misfit, steps.holds(2).to_string()), (OpId(2), "2".into()));
/// assert_eq!(steps.possible, Some(vec!["2".into()]));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[must_use]
pub fn steps(
    history: &History,
    model: Model,
    spec: SpecKind,
    part: &[OpId],
    options: &Options,
) -> Option<Steps> {
    if !matches!(model, Model::Strict | Model::Linearizable | Model::Sequential) || history.is_picture() {
        return None;
    }
    up_to_misfit(history, model, spec, part, &sharing_the_time(options, spec))
}

/// The options of the next check.
type Next<'a> = &'a dyn Fn() -> Options;

/// Options for many checks, which have one timeout together.
fn sharing_the_time(options: &Options, spec: SpecKind) -> impl Fn() -> Options {
    let meter = Meter::start(&options.limits);
    move || Options { spec: Some(spec), limits: meter.rest_of(&options.limits), ..options.clone() }
}

fn up_to_misfit(
    history: &History,
    model: Model,
    spec: SpecKind,
    part: &[OpId],
    options: Next<'_>,
) -> Option<Steps> {
    let mut misfit = first_wrong(history, part, model, spec, options)?;
    let mut before = None;
    for _ in 0..ROUNDS {
        let mut scene = Scene::new(history, model, spec, misfit, part)?;
        if before.replace(misfit) == Some(misfit) && model == Model::Linearizable {
            // The misfit's result is wrong, but overlapping operations depend on its effect. So their results are left open.
            let overlaps = |op: &OpId| *op != misfit && history.end(*op) >= history.start(misfit);
            scene.pending = scene.ops.iter().copied().filter(overlaps).collect();
        }
        let others = scene.without_misfit();
        let purpose = Purpose { wants_small_evidence: model == Model::Sequential, ..Purpose::FULL.briefly() };
        match check(&others, model, Request::new(&options(), purpose)).ok()?.verdict {
            Decision::Consistent(witness) => return scene.steps(model, options, order_of(witness)?),
            Decision::Violated(refutation) => {
                // Find the first of many violations. The part that a refutation names does not show it, but the prefixes do.
                let others = match model {
                    Model::Sequential => earlier(&refutation).iter().map(|op| scene.other(*op)).collect(),
                    _ => scene.ops,
                };
                misfit = first_wrong(history, &others, model, spec, options)?;
            }
            Decision::Unknown(_) => return None,
        }
    }
    None
}

/// The operations that a refutation is about.
fn earlier(refutation: &Refutation) -> Vec<OpId> {
    match refutation {
        Refutation::Core { operations, .. } => operations.clone(),
        other => other.named(),
    }
}

fn order_of(witness: Witness) -> Option<Vec<OpId>> {
    match witness {
        Witness::View(order) => Some(order),
        Witness::Views(views) if views.len() < 2 => {
            Some(views.into_iter().flat_map(|view| view.order).collect())
        }
        _ => None,
    }
}

/// The operation whose return first makes the part violated.
fn first_wrong(
    history: &History,
    part: &[OpId],
    model: Model,
    spec: SpecKind,
    options: Next<'_>,
) -> Option<OpId> {
    let mut answered: Vec<OpId> = part.iter().copied().filter(|&op| has_result(history, spec, op)).collect();
    if !history.is_timed() || model == Model::Sequential {
        return answered.into_iter().max();
    }
    let end = |op: OpId| if model == Model::Strict { history.start(op) } else { history.end(op) };
    answered.sort_by_rank_of(|&op| (end(op), op));
    // If a prefix is violated, every longer prefix is violated too.
    let (mut right, mut wrong) = (0, answered.len().checked_sub(1)?);
    while right < wrong {
        let middle = usize::midpoint(right, wrong);
        let until = end(answered[middle]);
        let begun: Vec<OpId> = part.iter().copied().filter(|&op| history.start(op) <= until).collect();

        // Results of one instant count one by one, or else the first would be blamed for all.
        let tied = answered[middle + 1..].iter().copied().take_while(|&op| end(op) == until);
        let open: Vec<OpId> = begun.iter().copied().filter(|&op| end(op) > until).chain(tied).collect();
        match check(
            &history.subset(&begun, &open),
            model,
            Request::new(&options(), Purpose::VERDICT.briefly()),
        )
        .ok()?
        .verdict
        {
            Decision::Violated(_) => wrong = middle,
            Decision::Consistent(_) => right = middle + 1,
            Decision::Unknown(_) => return None,
        }
    }
    // For a blocking call, the second half is the one that should not have happened.
    let call = |op: OpId| (history.process(op), history.start(op), history.end(op));
    let is_barrier = spec == SpecKind::Barrier;
    let half = answered.iter().rfind(|&&op| is_barrier && call(op) == call(answered[wrong]));
    Some(half.copied().unwrap_or(answered[wrong]))
}

/// The operations on one object up to the return of the misfit.
struct Scene<'a> {
    whole: &'a History,
    spec: SpecKind,
    object: Object,
    misfit: OpId,
    /// Ascending, with the misfit.
    ops: Vec<OpId>,
    /// The operations that had not returned by then.
    pending: Vec<OpId>,
}

impl<'a> Scene<'a> {
    fn new(whole: &'a History, model: Model, spec: SpecKind, misfit: OpId, part: &[OpId]) -> Option<Self> {
        let object = object_of(whole, spec, misfit)?;
        let of_object = |op: &OpId| kept(whole, spec, *op) && object_of(whole, spec, *op) == Some(object);
        let mut scene = Self { whole, spec, object, misfit, ops: Vec::new(), pending: Vec::new() };
        if model == Model::Sequential {
            // In this model, times do not say what had happened by then.
            scene.ops = part.iter().copied().filter(of_object).collect();
            scene.ops.sort_by_rank();
            return Some(scene);
        }
        let end = |op: OpId| if model == Model::Strict { whole.start(op) } else { whole.end(op) };
        let until = end(misfit);
        let ops = on_object_of(whole, spec, misfit).into_iter().filter(|&op| whole.start(op) <= until);
        scene.ops = ops.take(if is_container(spec) { usize::MAX } else { MOST + 1 }).collect();
        scene.project(part);
        if scene.ops.len() > MOST {
            return None;
        }
        let is_open = |op: &OpId| whole.outcome(*op) == Outcome::Ok && end(*op) > until;
        scene.pending = scene.ops.iter().copied().filter(is_open).collect();
        Some(scene)
    }

    /// If there are many operations, keeps only those on the values of `part`. Other values in a container do not matter.
    fn project(&mut self, part: &[OpId]) {
        if !is_container(self.spec) || self.ops.len() <= LONG {
            return;
        }
        let values =
            |op: OpId| self.whole.micros(op).map(|micro| micro.value).filter(|value| value.is_known());
        let told: Vec<Value> = part.iter().flat_map(|&op| values(op)).collect();
        let is_told = |op: &OpId| values(*op).any(|value| told.contains(&value)) || part.contains(op);
        self.ops = self.ops.iter().copied().filter(is_told).collect();
    }

    fn without_misfit(&self) -> History {
        let others: Vec<OpId> = self.ops.iter().copied().filter(|&op| op != self.misfit).collect();
        self.whole.subset(&others, &self.pending)
    }

    /// The operation that has this id in the history without the misfit.
    fn other(&self, op: OpId) -> OpId {
        let place = self.ops.partition_point(|&op| op < self.misfit);
        self.ops[op.index() + usize::from(op.index() >= place)]
    }

    /// The steps of an order of the others.
    fn steps(self, model: Model, options: Next<'_>, order: Vec<OpId>) -> Option<Steps> {
        let history = self.whole.subset(&self.ops, &self.pending);
        let own = |op: OpId| self.ops.binary_search(&op).map(OpId::from_index).ok();
        let misfit = own(self.misfit)?;
        if !matches!(
            check(&history, model, Request::new(&options(), Purpose::VERDICT.briefly())).ok()?.verdict,
            Decision::Violated(_)
        ) {
            return None;
        }
        let order: Vec<OpId> = order.into_iter().map(|op| self.other(op)).collect();
        let object = if matches!(self.object, Object::Whole) {
            Object::Whole
        } else {
            object_of(&history, self.spec, misfit)?
        };
        let machine = self.spec.object(&history, object).ok()?;
        let mut decoder = Decoder::new(&history);
        let mut actions = Vec::with_capacity(order.len());
        for &op in &order {
            actions.push(self.spec.operation(&mut decoder, own(op)?).ok()?);
        }
        let wrong = self.spec.operation(&mut decoder, misfit).ok()?;
        let mut states = replay(&machine, &actions, &wrong)?;
        named::focus(&machine, &wrong, &mut states);
        let whole = self.whole;
        let precedes = |op: &OpId| match model {
            Model::Sequential => whole.process(*op) == whole.process(self.misfit) && *op < self.misfit,
            Model::Strict => whole.start(*op) < whole.start(self.misfit),
            _ => whole.end(*op) < whole.start(self.misfit),
        };
        let behind = order.iter().rposition(precedes).map_or(0, |last| last + 1);
        let fits = |state: &AnyState| {
            let mut next = Vec::new();
            machine.step(state, &wrong, &mut next);
            !next.is_empty()
        };
        let telling = telling(&order, &states, behind, &fits);
        let judge = |instead: &History| {
            Some(matches!(
                check(instead, model, Request::new(&options(), Purpose::VERDICT.briefly())).ok()?.verdict,
                Decision::Consistent(_)
            ))
        };
        let is_exact = self
            .pending
            .iter()
            .all(|&op| model != Model::Linearizable || whole.end(op) > whole.end(self.misfit));
        let possible =
            Answers { history: &history, misfit, model, spec: self.spec, states: &states[behind..] }
                .possible(&judge);
        let (allowed, possible): (Vec<_>, Vec<_>) =
            possible.filter(|_| is_exact).into_iter().flatten().unzip();
        let possible = (!possible.is_empty()).then_some(possible);
        let moments = if whole.is_timed() && model != Model::Sequential {
            moments(whole, &order, whole.end(self.misfit))
        } else {
            Vec::new()
        };
        let unfit = (behind..states.len()).rfind(|&at| fits(&states[at])).map_or(behind, |at| at + 1);
        let answers = named::answers(&machine, &wrong, &states[unfit..]);
        let (kind, misfit) = (self.spec, self.misfit);
        Some(Steps {
            order,
            moments,
            misfit,
            behind,
            possible,
            telling,
            unfit,
            answers,
            operations: self.ops,
            pending: self.pending,
            allowed,
            kind,
            history,
            states,
        })
    }
}

fn is_container(spec: SpecKind) -> bool {
    matches!(
        spec,
        SpecKind::Queue | SpecKind::Stack | SpecKind::PriorityQueue | SpecKind::Set | SpecKind::Bag
    )
}

#[cfg(test)]
mod tests;
