//! A violation as data: the operations that matter, the forced orders between them with their reasons, and a paragraph made from
//! both. Rendering is elsewhere.
//!
//! The operations come from a smallest violated part of the history. A cycle of forced orders is explained by the read that
//! closes it. If the certificate is a set of operations, [`orders`] derives the forced orders among them, and often finds the
//! cycle.

mod answers;
mod bank;
mod cases;
mod container;
mod correction;
mod counter;
mod custom;
mod explanation;
mod isolation;
mod lane;
mod list;
mod lock;
mod near;
mod object;
mod one_step;
mod orders;
mod protocols;
mod recovery;
mod register;
mod set;
mod shown;
mod story;
mod tell;

pub use explanation::{Dependency, Explanation, Lane, Missed, Name, Walk, in_time, label, spans};
pub use explanation::{correction, said};

use crate::minimise::Smallest;
use crate::notation::{count, did};
use tell::Told;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Edge, Refutation, Why};
use tribunal_checker::engine::crashed;
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::SpecKind;

/// The most operations that a picture shows.
pub(crate) const SHOWN: usize = 16;

/// Why a part is violated, in its own ids.
#[derive(Debug)]
struct Reason {
    /// One sentence, without its full stop.
    sentence: String,
    /// The operations that it names, except the one that does not fit.
    with: Vec<OpId>,
}

impl Reason {
    /// A reason that needs no other operation.
    fn alone(sentence: String) -> Self {
        Self { sentence, with: Vec::new() }
    }
}

/// Explains a violation of a [settled](crate::minimise::settled) history by its smallest part. Without one, it uses the
/// certificate of the whole history.
pub fn explain(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    smallest: &Smallest,
) -> Explanation {
    if let Some(explanation) = protocols::tell(history, refutation, smallest) {
        return lane::add(history, model, spec, explanation);
    }
    let explanation = explained(history, model, spec, refutation, smallest);
    let explanation = near::add(history, spec, lane::add(history, model, spec, explanation));
    lock::add_leases(history, list::name_reads(history, spec, near::alike::add(history, explanation)))
}

fn explained(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    smallest: &Smallest,
) -> Explanation {
    if let Some(crashed) = crashed(history, model, spec) {
        let explanation = explained(&crashed.history, Model::Linearizable, spec, refutation, smallest);
        return recovery::add(history, model, &crashed.ended, explanation);
    }
    if let Refutation::Versions { operations, text, .. } = refutation {
        let guilty = operations.first().copied();
        let told =
            Told::sentence(text.to_string(), guilty.into_iter().collect(), operations.clone(), Vec::new());
        let told = made(told, nearest(operations, guilty), false, &|op| op);
        return story::versions::add(history, smallest.numbered.as_ref(), told);
    }
    if let Refutation::Transactions(refuted) = refutation {
        let torn = isolation::torn(history, refuted);
        let refuted = torn.as_ref().unwrap_or(refuted);
        let (told, names, cycle) = isolation::tell(history, model, refuted);
        let shown = nearest(&told.named, told.guilty.first().copied());
        let anomaly = Some(refuted.0.anomaly.to_string());
        let told = Explanation { names, anomaly, cycle, ..made(told, shown, false, &|op| op) };
        return story::transactions::add(history, &refuted.0, told);
    }
    if let Some(steps) = &smallest.steps {
        return story::tell(history, model, spec, steps, smallest.part.as_ref());
    }
    if let Some(part) = &smallest.part {
        return story::of_whole(history, model, spec, explain_shrunk(model, spec, part));
    }
    let told = Part { history, model, spec }.too_large(Some(refutation));
    let shown = nearest(&told.named, told.guilty.first().copied());
    made(told, shown, false, &|op| op)
}

/// Explains a part of a history that was shrunk, in the ids of the whole.
fn explain_shrunk(model: Model, spec: SpecKind, shrunk: &Shrunk) -> Explanation {
    // Transactions may be described as operations on one register.
    let spec = shrunk.judgement.as_ref().map_or(spec, |judgement| judgement.spec);
    let part = Part { history: &shrunk.history, model, spec };
    let refutation = shrunk.judgement.as_ref().and_then(|judgement| match &judgement.verdict {
        tribunal_checker::verdict::Verdict::Violated(refutation) => Some(refutation),
        _ => None,
    });
    let told = match refutation {
        _ if part.history.len() > SHOWN => part.too_large(refutation),
        Some(refutation) => part.tell(refutation),
        None => part.by_orders(None),
    };
    let shown: Vec<OpId> = match part.history.len() > SHOWN {
        true => nearest(&told.named, told.guilty.first().copied()),
        false => part.history.ops().collect(),
    };
    let complete = shrunk.minimal && shown.len() == part.history.len();
    made(told, shown, complete, &|op| shrunk.operations[op.index()])
}

/// An explanation in the ids of the whole history.
fn made(told: Told, shown: Vec<OpId>, complete: bool, whole: &dyn Fn(OpId) -> OpId) -> Explanation {
    let edge = |edge: Edge| {
        let why = match edge.why {
            Why::Derived { rule, because } => {
                Why::Derived { rule, because: because.into_iter().map(&whole).collect() }
            }
            why => why,
        };
        Edge { from: whole(edge.from), to: whole(edge.to), why }
    };
    Explanation {
        complete,
        operations: shown.into_iter().map(whole).collect(),
        guilty: told.guilty.into_iter().map(whole).collect(),
        orders: told.orders.into_iter().map(edge).collect(),
        details: told.details,
        circle: told.circle,
        summary: told.summary,
        instead: told.instead,
        missed: told.missed.map(|missed| Missed {
            read: whole(missed.read),
            write: whole(missed.write),
            ..missed
        }),
        ..Explanation::default()
    }
}

/// A violated part. It usually has few operations.
#[derive(Clone, Copy)]
struct Part<'a> {
    history: &'a History,
    model: Model,
    spec: SpecKind,
}

impl Part<'_> {
    fn tell(&self, refutation: &Refutation) -> Told {
        match refutation {
            // In one view a plain reason says more than the name of the step.
            Refutation::OneStep { read, .. } if self.reason(*read).is_some() => self.by_orders(Some(*read)),
            Refutation::OneStep { kind, read, with } => {
                let sentence = self.one_step(*kind, *read, with);
                let orders = orders::of_one_step(self.history, self.model, *kind, *read, with);
                let (missed, instead) = self.missed(*kind, *read, with).unzip();
                Told { missed, instead, ..Told::sentence(sentence, vec![*read], with.clone(), orders) }
            }
            Refutation::Cycle { edges, lemmas } => tell::cycle(self.history, edges, lemmas),
            Refutation::Core { stuck, longest, .. } => {
                let of_call = |stuck| Some((stuck, custom::reason(self.history, stuck, longest)?));
                match stuck.and_then(of_call) {
                    Some((stuck, reason)) => {
                        Told::sentence(reason.sentence, vec![stuck], reason.with, Vec::new())
                    }
                    // A write has no answer that could be wrong.
                    None => self.by_orders(stuck.filter(|&op| self.history.function(op) != Function::Write)),
                }
            }
            Refutation::Transactions(refuted) => isolation::tell(self.history, self.model, refuted).0,
            _ => self.by_orders(None),
        }
    }

    /// Explains with a simple reason why an operation does not fit, or with a cycle of forced orders, or with all forced orders.
    fn by_orders(&self, stuck: Option<OpId>) -> Told {
        if self.model == Model::BufferedDurableLinearizable {
            return recovery::nothing_left(self.history, stuck);
        }
        let forced = orders::derive(self.history, self.model, self.spec);
        // An order gets stuck at the operations that end last.
        let mut candidates: Vec<OpId> = self.history.ops().collect();
        candidates.sort_by_rank_of(|&op| std::cmp::Reverse((Some(op) == stuck, self.history.end(op), op)));
        let found = candidates.into_iter().find_map(|op| Some((op, self.reason(op)?)));
        let found = found.or_else(|| cases::split(self.history, self.model, self.spec));
        match found {
            Some((op, reason)) => {
                let mut orders = forced.with_source(self.history, op);
                // The sentence says what matters; many arrows beside it would hide that.
                if orders.len() > tell::NAMED {
                    orders.retain(|edge| [edge.from, edge.to].contains(&op));
                }
                Told::sentence(reason.sentence, vec![op], reason.with, orders)
            }
            None => match forced {
                orders::Forced::Circle { edges, lemmas } => tell::cycle(self.history, &edges, &lemmas),
                orders::Forced::Orders(orders) => tell::no_order(self.history, self.model, stuck, orders),
            },
        }
    }

    /// Explains a part that has more operations than a picture can show, without naming all of them.
    fn too_large(&self, refutation: Option<&Refutation>) -> Told {
        let stuck = match refutation {
            Some(Refutation::Core { stuck, .. }) => *stuck,
            Some(Refutation::OneStep { read, .. }) => Some(*read),
            _ => None,
        };
        if let Some(op) = stuck
            && let Some(reason) = self.reason(op)
        {
            return Told::sentence(reason.sentence, vec![op], reason.with, Vec::new());
        }
        match refutation {
            Some(one @ Refutation::OneStep { .. }) => return self.tell(one),
            Some(cycle @ Refutation::Cycle { edges, .. }) if edges.len() < SHOWN => return self.tell(cycle),
            Some(transactions @ Refutation::Transactions(_)) => return self.tell(transactions),
            _ => {}
        }
        let count = count(self.history.len(), "operation");
        let near = stuck.map(|stuck| around(self.history, stuck)).unwrap_or_default();
        match stuck {
            Some(stuck) => {
                let sentence =
                    format!("{}, which no order of the operations explains", did(self.history, stuck));
                Told::sentence(sentence, vec![stuck], near, Vec::new())
            }
            None => {
                let all = self.history.ops().collect();
                Told::sentence(tell::nothing_explains(self.model, &count), Vec::new(), all, Vec::new())
            }
        }
    }

    /// Why an operation does not fit, if there is a simple reason.
    fn reason(&self, stuck: OpId) -> Option<Reason> {
        let Self { history, model, spec } = *self;
        match history.function(stuck) {
            _ if !model.is_one_view() || history.outcome(stuck) != Outcome::Ok => None,
            // An overwritten value may come back.
            _ if model == Model::BufferedDurableLinearizable => None,
            Function::Read | Function::Cas if spec == SpecKind::Register => {
                register::reason(history, model, stuck)
            }
            Function::Dequeue | Function::Pop | Function::Poll => {
                container::reason(history, model, spec, stuck)
            }
            Function::Enqueue if history.answer(stuck) == Some(false) => {
                container::refused(history, model, stuck)
            }
            Function::Acquire | Function::Release => {
                answers::lock(history, model, spec, stuck).or_else(|| match spec {
                    _ if history.answer(stuck) == Some(false) => None,
                    SpecKind::Mutex | SpecKind::ReentrantMutex => lock::of_mutex(history, model, stuck),
                    SpecKind::Semaphore => lock::of_semaphore(history, model, stuck),
                    _ => None,
                })
            }
            Function::Generate => answers::identifier(history, (model, spec), stuck),
            Function::Echo => answers::echo(history, stuck),
            Function::Keys => answers::listing(history, model, stuck),
            Function::Inc if spec == SpecKind::Counter => answers::sum(history, model, stuck),
            Function::Txn => {
                register::torn(history, stuck).or_else(|| register::reason(history, model, stuck))
            }
            Function::Read if spec == SpecKind::Bank => bank::reason(history, stuck),
            Function::Read if spec == SpecKind::Counter => counter::reason(history, model, stuck),
            Function::Read if spec == SpecKind::AppendList => list::reason(history, model, stuck),
            Function::Read | Function::Add | Function::Remove | Function::Contains
                if spec == SpecKind::Set =>
            {
                set::reason(history, model, stuck)
            }
            _ => None,
        }
    }
}

/// At most [`SHOWN`] operations: `center` and the ones nearest to it in the input.
fn nearest(operations: &[OpId], center: Option<OpId>) -> Vec<OpId> {
    let mut sorted = operations.to_vec();
    sorted.extend(center);
    let Some(center) = center.or_else(|| sorted.get(sorted.len() / 2).copied()) else { return sorted };
    sorted.sort_by_rank_of(|op| (op.0.abs_diff(center.0), op.0));
    sorted.dedup();
    sorted.truncate(SHOWN);
    sorted.sort_by_rank();
    sorted
}

/// The operations on the same object that overlap `op` or are next to it.
fn around(history: &History, op: OpId) -> Vec<OpId> {
    let object = |op: OpId| history.micros(op).next().map(|micro| (micro.key(), micro.lock()));
    let same: Vec<OpId> = history
        .ops()
        .filter(|&other| history.outcome(other) != Outcome::Fail && object(other) == object(op))
        .collect();
    let (start, end) = (history.start(op), history.end(op));
    let distance = |other: &OpId| {
        let before = start.saturating_sub(history.end(*other)).max(0);
        let after = history.start(*other).saturating_sub(end).max(0);
        (before.max(after), other.0.abs_diff(op.0))
    };
    let mut sorted = same;
    sorted.sort_by_rank_of(distance);
    sorted.truncate(SHOWN - 1);
    sorted
}

#[cfg(test)]
mod tests;
