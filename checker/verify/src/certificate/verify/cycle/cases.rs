//! Proofs by cases: the assumptions must leave no possibility out, and each case must end in a cycle.
//!
//! The branches are the leaves of a tree, from left to right. The children of a node answer one question:
//!
//! - **Which write does a read take its value from?** Every witness gives a read that happened one source: a write of its value that
//!   did not fail, or the initial state. In fifo and slow a cas may have another source in each view, so it cannot be asked about.
//!   In the models with one view, a cas that answered "mismatch" is a read of any other value.
//! - **Which of two operations is first?** Every witness orders them if both happened, and if they are synchronisation operations in
//!   weak, release or entry, or writes to one key in a model whose views agree on those.

use super::sources::Sources;
use super::{Facts, require_registers};
use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::registers::{mismatched, read_of, write_of};
use crate::evidence::{Assumption, Branch};
use crate::history::{OpId, Value};
use crate::locks::LockRules;
use crate::model::Model;
use rustc_hash::FxHashSet;

/// Checks that the branches prove a violation.
pub(in crate::certificate::verify) fn check(case: &Case<'_>, branches: &[Branch]) -> Result<(), Fault> {
    let mut named: Vec<OpId> = branches.iter().flat_map(Branch::named).collect();
    named.sort_unstable();
    named.dedup();
    case.orders.known(&named)?;
    require_registers(case)?;

    let sources = Sources::new(case, &named);
    let locks = &LockRules::new(case.history);
    let mut subtrees = vec![(branches, 0)];
    while let Some((branches, depth)) = subtrees.pop() {
        let Some(first) = branches.first() else { return refuted("it has no case") };
        let given = &first.given[..depth];
        let facts = Facts { case, sources: sources.assuming(case.history, given), locks, given };

        if branches.len() == 1 && first.given.len() == depth {
            facts.cycle(&first.edges, &first.lemmas)?;
            continue;
        }
        if branches.iter().any(|branch| branch.given.len() == depth) {
            return refuted("one of its cases includes another");
        }

        let answers: FxHashSet<Assumption> = branches.iter().map(|branch| branch.given[depth]).collect();
        if answers != alternatives(&facts, first.given[depth])? {
            return refuted("its cases are not the possible ones");
        }
        let children = branches.chunk_by(|one, next| one.given[depth] == next.given[depth]);
        subtrees.extend(children.map(|child| (child, depth + 1)));
    }
    Ok(())
}

/// All answers to the question that an assumption answers.
fn alternatives(facts: &Facts<'_>, assumption: Assumption) -> Result<FxHashSet<Assumption>, Fault> {
    let Case { history, model, .. } = *facts.case;

    match assumption {
        Assumption::Source { read, .. } => {
            facts.all_happened(&[read])?;
            let differs_by_view = facts.writes(read) && matches!(model, Model::Fifo | Model::Slow);
            let is_mismatch = mismatched(history, read);
            let compared = || Some((history.micro(read).key()?, history.micro(read).value));
            let cell = if is_mismatch { compared() } else { read_of(history, read) };
            let Some((key, value)) = cell.filter(|cell| cell.1.is_known() && !differs_by_view) else {
                return refuted(format!("operation {read} has no single source"));
            };

            let fits = |found: Value| (found == value) != is_mismatch;
            let supplies =
                |&write: &OpId| write != read && write_of(history, write).is_some_and(|cell| fits(cell.1));
            let writes = facts.case.writes_to(key).filter(supplies).map(Some);
            let initial = fits(history.initial(key)).then_some(None);
            let may_see = facts.case.source_rule(read);
            Ok(writes
                .chain(initial)
                .filter(|&write| may_see(write))
                .map(|write| Assumption::Source { read, write })
                .collect())
        }
        Assumption::Order { first, second } => {
            facts.all_happened(&[first, second])?;
            let is_agreed = if model.is_synchronised() {
                facts.is_sync(first) && facts.is_sync(second)
            } else {
                let is_coherent = model.is_one_view() || matches!(model, Model::Cache | Model::Processor);
                is_coherent && facts.writes(first) && facts.writes(second) && facts.same_key(first, second)
            };
            if first == second || !is_agreed {
                return refuted(format!("{model} need not order operations {first} and {second}"));
            }

            Ok(FxHashSet::from_iter([assumption, Assumption::Order { first: second, second: first }]))
        }
    }
}
