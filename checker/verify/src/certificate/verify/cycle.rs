//! Cycles of forced orders. Each edge is checked on its own, then the cycle as a whole.
//!
//! The rules, and what an order means in each model, are in [`rules`](crate::evidence::rules). Each family of models has a file
//! here that explains why its cycles are impossible.
//!
//! # Complexity
//! One pass over the history to find the possible writers of the values read, then linear in the certificate, up to logarithms.

pub(super) mod cases;
mod pasts;
mod scope;
mod sessions;
mod sources;
mod synchronised;
mod views;

use super::Case;
use super::fault::{Fault, refuted};
use super::registers::mismatched;
use crate::evidence::{Assumption, Edge, Why, rules};
use crate::history::{Function, OpId, Outcome};
use crate::locks::{LockRules, is_call};
use crate::model::Model;
use crate::spec::{SpecKind, kept};
use crate::versions::{is_older, of_read};
use sources::Sources;

/// Checks that the cycle proves a violation.
pub(super) fn check(case: &Case<'_>, edges: &[Edge], lemmas: &[Edge]) -> Result<(), Fault> {
    let named = named(edges.iter().chain(lemmas));
    case.orders.known(&named)?;
    require_registers(case)?;
    let locks = &LockRules::new(case.history);
    Facts { case, sources: Sources::new(case, &named), locks, given: &[] }.cycle(edges, lemmas)
}

fn require_registers(case: &Case<'_>) -> Result<(), Fault> {
    match case.spec {
        SpecKind::Register => Ok(()),
        spec => {
            Err(Fault::Unverified(format!("the rules of cycles are about registers, not about a {spec}")))
        }
    }
}

/// Whether an edge's reason holds, given lemmas whose own reasons hold.
#[cfg(test)]
pub(super) fn edge_holds(case: &Case<'_>, edge: &Edge, lemmas: &[Edge]) -> bool {
    let named = named(lemmas.iter().chain([edge]));
    let locks = &LockRules::new(case.history);
    let facts = Facts { case, sources: Sources::new(case, &named), locks, given: &[] };
    let justified = |result: Result<(), Fault>| match result {
        Err(Fault::Refuted(why)) => !why.contains("not shown to be"),
        other => other.is_ok(),
    };
    let all = [lemmas, std::slice::from_ref(edge)].concat();
    facts.all_happened(&named).is_ok()
        && justified(match case.model {
            Model::CausalWeak | Model::CausalConvergent => pasts::check(&facts, &[], &all),
            Model::Session(guarantees) => sessions::check(&facts, guarantees, &[], &all),
            Model::Weak | Model::Release | Model::Entry => synchronised::check(&facts, &[], &all),
            _ => views::check(&facts, &[], &all),
        })
}

/// Every operation that the edges name, each once.
fn named<'e>(edges: impl Iterator<Item = &'e Edge>) -> Vec<OpId> {
    let mut named: Vec<OpId> = edges.flat_map(Edge::named).collect();
    named.sort_unstable();
    named.dedup();
    named
}

/// What the history says about the operations that a cycle names.
struct Facts<'a> {
    case: &'a Case<'a>,
    sources: Sources,
    locks: &'a LockRules<'a>,
    /// What is assumed, in a proof by cases.
    given: &'a [Assumption],
}

impl Facts<'_> {
    fn cycle(&self, edges: &[Edge], lemmas: &[Edge]) -> Result<(), Fault> {
        let next = edges.iter().cycle().skip(1);
        if edges.is_empty() || edges.iter().zip(next).any(|(edge, next)| edge.to != next.from) {
            return refuted("its edges do not form a cycle");
        }
        // A path leaves a release that timed out only by the end of its hold, which shows that it happened.
        let mut named = named(edges.iter().chain(lemmas));
        named.retain(|&op| !self.is_timed_out_release(op));
        self.all_happened(&named)?;

        match self.case.model {
            Model::CausalWeak | Model::CausalConvergent => pasts::check(self, edges, lemmas),
            Model::Session(guarantees) => sessions::check(self, guarantees, edges, lemmas),
            Model::Weak | Model::Release | Model::Entry => synchronised::check(self, edges, lemmas),
            Model::Eventual => refuted("eventual orders nothing"),
            model if model.is_stale_view() || model.is_one_writer() => {
                refuted(format!("no rule derives orders in {model}"))
            }
            _ => views::check(self, edges, lemmas),
        }
    }

    fn assumes(&self, first: OpId, second: OpId, way: &[OpId]) -> bool {
        way.is_empty() && self.given.contains(&Assumption::Order { first, second })
    }

    fn program(&self, a: OpId, b: OpId) -> bool {
        self.case.orders.program(a, b)
    }

    /// Whether `a` is the only possible source of `b`.
    fn reads_from(&self, a: OpId, b: OpId) -> bool {
        self.sources.of(b) == Some(Some(a))
    }

    /// Whether the initial state is the only possible source of the read.
    fn reads_initial(&self, read: OpId) -> bool {
        self.sources.of(read) == Some(None)
    }

    fn reads(&self, op: OpId) -> bool {
        super::registers::read_of(self.case.history, op).is_some()
    }

    fn writes(&self, op: OpId) -> bool {
        super::registers::write_of(self.case.history, op).is_some()
    }

    fn is_sync(&self, op: OpId) -> bool {
        self.case.history.function(op).is_sync()
    }

    fn is_timed_out_release(&self, op: OpId) -> bool {
        let Case { history, model, .. } = *self.case;
        model.is_synchronised()
            && history.function(op) == Function::Release
            && history.outcome(op) == Outcome::Info
            && history.latest(op).is_none()
    }

    fn same_key(&self, a: OpId, b: OpId) -> bool {
        let key = |op| self.case.history.micro(op).key();
        key(a).is_some() && key(a) == key(b)
    }

    /// Checks that every named operation takes part in the model and is known to have happened.
    fn all_happened(&self, named: &[OpId]) -> Result<(), Fault> {
        let Case { history, model, .. } = *self.case;
        let takes_part = |op: OpId| match model.is_synchronised() && self.is_sync(op) {
            true => is_call(history, op),
            false => {
                kept(history, SpecKind::Register, op) && (model.is_one_view() || !mismatched(history, op))
            }
        };
        match named.iter().find(|&&op| !takes_part(op) || !self.sources.happened(history, op)) {
            Some(op) => refuted(format!("operation {op} takes no part, or may not have happened")),
            None => Ok(()),
        }
    }

    /// Checks that both ends of an overwriting are writes to one key. Returns the read at the end of the path, which reads from
    /// `to`.
    fn overwriting(&self, from: OpId, to: OpId, way: &[OpId]) -> Option<OpId> {
        let &read = way.last()?;
        let apart = from != to && from != read;
        (apart && self.writes(from) && self.same_key(from, to) && self.reads_from(to, read)).then_some(read)
    }

    /// Two writes to one key that their versions order.
    fn lower_version(&self, from: OpId, to: OpId, way: &[OpId]) -> bool {
        way.is_empty() && self.writes(from) && is_older(self.case.history, self.case.model, from, to)
    }

    /// A read, and a write that the rule says it cannot have seen.
    fn cannot_see(&self, rule: &str, from: OpId, to: OpId, way: &[OpId]) -> bool {
        let Case { history, model, .. } = *self.case;
        match rule {
            rules::READS_OLDER => {
                way.is_empty() && of_read(history, from).is_some() && is_older(history, model, from, to)
            }
            _ => self.initial(from, to, way),
        }
    }

    /// A read of the initial state, and a write to its key that is another operation.
    fn initial(&self, from: OpId, to: OpId, way: &[OpId]) -> bool {
        way.is_empty() && from != to && self.reads_initial(from) && self.writes(to) && self.same_key(from, to)
    }
}

/// The fault for an edge whose reason does not hold.
pub(super) fn unjustified<T>(edge: &Edge) -> Result<T, Fault> {
    let why = match &edge.why {
        Why::ProgramOrder => "program order",
        Why::RealTime => "real time",
        Why::ReadsFrom => "reads-from with one possible source",
        Why::Sync => "synchronisation",
        Why::Derived { rule, .. } => rule,
    };
    refuted(format!("operation {} is not shown to be before {} by {why}", edge.from, edge.to))
}

/// The links of a path from `from` through `way`.
fn links(from: OpId, way: &[OpId]) -> impl Iterator<Item = (OpId, OpId)> + Clone {
    std::iter::once(from).chain(way.iter().copied()).zip(way.iter().copied())
}
