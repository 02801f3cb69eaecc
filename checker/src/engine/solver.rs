//! The complete solver for registers: sequential consistency and all weaker models, by clause learning.
//!
//! # Problem
//! If values repeat, a read has several possible sources. Without times, locks may have been held in many orders. Both make the
//! models NP-hard.
//!
//! # Algorithm
//! A model is [encoded](encoding) as a few acyclic graphs over the operations: views, the causal order, an arbitration. Variables
//! say which source a read has, and that one operation is before another in a graph. The SAT solver does not see transitivity: a
//! [theory] keeps the [closure] of each graph, and explains a consequence by a path. Nor does it see the rules of the model at
//! first. Each assignment is [replayed](replay), and the instances of the rules that it breaks become clauses.
//!
//! ```text
//! assignment   W(x)1  W(x)2  R(x)1     clause: the read has another source, or W(x)2 is before W(x)1, or it is after the read
//! ```
//!
//! Long histories are first solved [window by window](windows).
//!
//! # Why it is correct
//! Every clause follows from the model's definition, so an unsatisfiable formula is a violation. An assignment is accepted only if
//! its replay breaks no rule. There are finitely many instances, and each is added once.
//!
//! # Complexity
//! Exponential at worst, and n² bits for each graph.

mod closure;
mod encoding;
mod epochs;
mod formula;
mod lock_index;
mod locks;
mod replay;
pub(super) mod replicated;
mod theory;
pub(super) mod windows;
mod witness;

use super::finding::Finding;
use super::scope::Scope;
use crate::evidence::Witness;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Kind, Moments, NONE, Registers, UNKNOWN};
use crate::sort;
use encoding::{Encoding, Problem};

/// The graphs of more operations than this would not fit.
pub(super) const MOST_NODES: usize = 1 << 15;

/// Up to this many operations, one formula for all of them is as quick as a window.
pub(super) const FEW_NODES: usize = 1 << 9;

/// The work for finding the operations that a violation needs, beside as much as its verdict took.
pub(super) const SHRINKING: u64 = 1 << 19;

/// Decides any registers.
///
/// # Errors
/// The limit that was reached. A unit of work takes about as long as a word of a closure or a propagated literal.
pub(crate) fn decide(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    if registers.len() > MOST_NODES {
        return Err(Stop::Memory);
    }

    let moments = Moments::new(scope.history, registers);
    let candidates = |read: u32| registers.kind(read).reads().then(|| candidates(registers, &moments, read));
    let problem = Problem { scope, registers, likely: &moments.order(), candidates: &candidates };

    let mut witness = Witness::Views(Vec::new());
    for viewers in problem.independent_viewers() {
        let own = &meter.with_work(meter.work_left());
        let solved = epochs::solve(problem, &viewers, own);
        meter.spend(own.worked() as usize)?;

        match (solved?, &mut witness) {
            (Some(Witness::Views(more)), Witness::Views(views)) => views.extend(more),
            (Some(found), _) => witness = found,
            (None, _) => {
                let mut nodes = registers.nodes().collect();
                if scope.evidence && meter.purpose().wants_small_evidence {
                    // Whatever ends this, the nodes so far are violated.
                    _ = shrink(problem, &viewers, &mut nodes, &meter.with_work(own.worked() + SHRINKING));
                }
                return Ok(Finding::suspects(registers.ops(&nodes)));
            }
        }
    }
    Ok(Finding::holds(witness))
}

/// The possible sources of a read: the most recent first, and those from the future last.
fn candidates(registers: &Registers, moments: &Moments, read: u32) -> Vec<u32> {
    let Some(class) = registers.sources.class_of(read) else {
        return Vec::from_iter(Some(registers.source(read)).filter(|&source| source != NONE));
    };

    let writers = registers.sources.class(class).iter().copied().filter(|&writer| writer != read);
    sort::sorted(writers, |writer| {
        let (then, now) = (if writer < UNKNOWN { moments.of(writer) } else { i64::MIN }, moments.of(read));
        (u32::from(then > now), then.abs_diff(now))
    })
}

/// Removes operations that a violation does not need. That each one happened is an assumption, and the solver names the assumptions
/// that it used.
fn shrink(problem: Problem<'_>, viewers: &[usize], nodes: &mut Vec<u32>, meter: &Meter) -> Result<(), Stop> {
    let registers = problem.registers;
    let mut encoding = Encoding::new(problem, viewers, true, meter)?;

    // A write of unknown outcome happened only as long as something that read it remains.
    let is_assumed = |node: &u32| registers.kind(*node) != Kind::Sync && !registers.is_unanswered(*node);

    let mut assumed: Vec<u32> = problem.likely.iter().copied().filter(is_assumed).collect();
    let reads: Vec<u32> =
        assumed.iter().copied().filter(|&node| registers.kind(node).reads()).rev().collect();
    for dropped in std::iter::once(NONE).chain(reads) {
        let rest: Vec<u32> = assumed.iter().copied().filter(|&node| node != dropped).collect();
        if (dropped == NONE || rest.len() < assumed.len()) && !encoding.solve(&rest)? {
            assumed.retain(|&node| encoding.is_in_core(node));
            nodes.retain(|&node| registers.kind(node) == Kind::Sync || encoding.is_in_core(node));
            *nodes = registers.with_their_sources(std::mem::take(nodes));
        }
    }
    Ok(())
}
