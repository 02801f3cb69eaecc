//! Cycles among updates and reads. Their [rules] say what each edge means.
//!
//! An edge names operations, and an update that returns something is two events. So a way is followed through all events that it
//! may mean.

use super::results::Results;
use crate::certificate::verify::cycle::unjustified;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::evidence::{Edge, Why, rules};
use crate::history::OpId;
use crate::model::Model;

/// A derived edge between events.
#[derive(Clone, Copy)]
struct Fact {
    ends: (u32, u32),
    /// The read in whose order of updates it holds. `None` if it makes an update visible for all.
    owner: Option<u32>,
}

pub(super) fn check(
    results: Results<'_>,
    model: Model,
    edges: &[Edge],
    lemmas: &[Edge],
) -> Result<(), Fault> {
    let next = edges.iter().cycle().skip(1);
    if edges.is_empty() || edges.iter().zip(next).any(|(edge, next)| edge.to != next.from) {
        return refuted("its edges do not form a cycle");
    }

    // The view of a causal past need not have a missed update, unless a way without such a step leads from it to a read.
    let misses = |edges: &[Edge]| {
        edges.iter().filter(|edge| matches!(edge.why, Why::Derived { rule: rules::MISSED, .. })).count()
    };
    if misses(edges) > 1 || misses(lemmas) > 0 {
        return refuted("it rests on more than one missed update");
    }

    let mut proof = Proof { results, model, lemmas: Vec::new() };
    for lemma in lemmas {
        let Some(fact) = proof.fact(lemma) else { return unjustified(lemma) };
        proof.lemmas.push(fact);
    }

    // Program order is checked on the way round.
    let mut facts = Vec::new();
    for edge in edges {
        match proof.fact(edge) {
            None if edge.why != Why::ProgramOrder => return unjustified(edge),
            fact => facts.push(fact),
        }
    }

    let events = results.events;
    let only_orders = misses(edges) == 0;
    let is_own_step = |from, to| {
        events.is_guaranteed(results.set, from, to) || only_orders && events.is_replaced_by(from, to)
    };
    let returns = |&start: &u32| {
        let follow = |here: Vec<u32>, (edge, fact): (&Edge, &Option<Fact>)| {
            let leads = |from, to| fact.map_or(is_own_step(from, to), |fact| fact.ends == (from, to));
            proof.step(&here, edge.to, &leads)
        };
        edges.iter().zip(&facts).fold(vec![start], follow).contains(&start)
    };
    if !events.of_op(edges[0].from).iter().any(returns) {
        return refuted(format!("a step of it is not one of program order that counts in {model}"));
    }

    let owners: Vec<u32> = facts.iter().flatten().filter_map(|fact| fact.owner).collect();
    let is_one_order = owners.windows(2).all(|pair| match model {
        Model::Fifo | Model::Causal => events[pair[0]].process == events[pair[1]].process,
        Model::CausalWeak => only_orders && pair[0] == pair[1],
        _ => only_orders,
    });
    if is_one_order {
        Ok(())
    } else {
        refuted(format!("in {model}, its edges need not hold in the same order"))
    }
}

struct Proof<'a> {
    results: Results<'a>,
    model: Model,
    lemmas: Vec<Fact>,
}

impl Proof<'_> {
    /// The events of an operation that one of the events `here` leads to.
    fn step(&self, here: &[u32], op: OpId, leads: &dyn Fn(u32, u32) -> bool) -> Vec<u32> {
        let Results { events, set } = self.results;
        let mut reached: Vec<u32> = Vec::new();
        for &to in events.of_op(op) {
            if here.iter().any(|&from| leads(from, to))
                || reached.iter().any(|&read| events.is_guaranteed(set, read, to))
            {
                reached.push(to);
            }
        }
        reached
    }

    /// Whether a way makes an update visible to a read: for all, or `in_view` of that read's process.
    fn reaches(&self, update: u32, way: &[OpId], read: u32, in_view: bool) -> bool {
        let Results { events, set } = self.results;
        let has_view = in_view && matches!(self.model, Model::Fifo | Model::Causal);
        let counts = |fact: &Fact| {
            fact.owner.is_none_or(|owner| has_view && events[owner].process == events[read].process)
        };

        let leads = |from: u32, to: u32| {
            let mut facts = self.lemmas.iter().copied().chain(self.seen(from, to));
            events.is_guaranteed(set, from, to) || facts.any(|fact| fact.ends == (from, to) && counts(&fact))
        };
        way.iter().fold(vec![update], |here, &op| self.step(&here, op, &leads)).contains(&read)
    }

    fn seen(&self, update: u32, read: u32) -> Option<Fact> {
        let owner = (self.model == Model::Fifo).then_some(read);
        self.results.needs(read, update).then_some(Fact { ends: (update, read), owner })
    }

    /// The fact of an edge other than program order, if its reason holds.
    fn fact(&self, edge: &Edge) -> Option<Fact> {
        let (results, events) = (self.results, self.results.events);
        let (update, read) = (|op| events.update_of(op), |op| events.read_of(op));
        let (rule, because) = match &edge.why {
            Why::ReadsFrom => return self.seen(update(edge.from)?, read(edge.to)?),
            Why::Derived { rule, because } => (*rule, &because[..]),
            _ => return None,
        };

        let (ends, owner, holds) = match (rule, because) {
            (rules::MISSED, []) => {
                let (read, missed) = (read(edge.from)?, update(edge.to)?);
                ((read, missed), Some(read), results.misses(read, missed))
            }
            (rules::LIST_ORDER, &[list]) => {
                let (first, second, read) = (update(edge.from)?, update(edge.to)?, read(list)?);
                ((first, second), Some(read), results.orders(read, first, second))
            }
            (rules::OVERWRITTEN, &[.., last]) => {
                let (undone, remedy, read) = (update(edge.from)?, update(edge.to)?, read(last)?);
                let holds =
                    results.remedies(read, undone)? == [remedy] && self.reaches(undone, because, read, true);
                ((undone, remedy), Some(read), holds)
            }
            (rules::UNDONE, [first, way @ ..]) => {
                let (undone, remedy, read) = (update(*first)?, update(edge.from)?, read(edge.to)?);
                let is_for_all = self.model != Model::Fifo && self.reaches(undone, way, read, false);
                let holds =
                    results.remedies(read, undone)? == [remedy] && self.reaches(undone, way, read, true);
                ((remedy, read), (!is_for_all).then_some(read), holds)
            }
            _ => return None,
        };
        holds.then_some(Fact { ends, owner })
    }
}
