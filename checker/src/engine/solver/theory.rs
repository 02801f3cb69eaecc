//! Connects the SAT solver to the graphs: a true literal adds its edge, and a new path decides the literals of its two ends.

use super::closure::{Closure, Mark};
use crate::limits::{Charged, Meter, Stop};
use crate::problem::reads_from::NONE;
use batsat::{Callbacks, ClauseKind, Lit, Theory, TheoryArg, lbool};
use rustc_hash::FxHashMap;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// Approximate bytes for each variable, and for each clause beside its literals.
const VARIABLE: usize = 224;
const CLAUSE: usize = 32;

/// The work that counts as one step of an allowance.
const REPORTED_STEP: usize = 32;

/// A learnt clause of more literals is forgotten at the end of an epoch.
const SHORT: usize = 10;

/// What the SAT solver has used, and whether it must stop. The solver owns one handle, and the theory another.
#[derive(Clone, Default)]
pub(super) struct Usage(Rc<Used>);

#[derive(Default)]
struct Used {
    clause_bytes: Cell<usize>,
    /// The clauses that the next epoch begins with, each followed by [`NONE`].
    kept: RefCell<Vec<u32>>,
    work: Cell<usize>,
    stop: Cell<Option<Stop>>,
}

impl Usage {
    /// The clauses that were kept since the last call.
    pub(super) fn take_clauses(&self) -> Vec<u32> {
        self.0.kept.take()
    }
}

impl Callbacks for Usage {
    fn on_new_clause(&mut self, clause: &[Lit], kind: ClauseKind) {
        if matches!(kind, ClauseKind::Axiom) || clause.len() <= SHORT {
            self.0.kept.borrow_mut().extend(clause.iter().map(Lit::idx).chain([NONE]));
        }
        self.0.clause_bytes.update(|bytes| bytes + CLAUSE + size_of_val(clause));
        self.0.work.update(|work| work + 16 + 4 * clause.len());
    }

    fn on_delete_clause(&mut self, clause: &[Lit]) {
        self.0.clause_bytes.update(|bytes| bytes.saturating_sub(CLAUSE + size_of_val(clause)));
    }

    fn stop(&self) -> bool {
        self.0.stop.get().is_some()
    }
}

/// A path that decided a literal, and the number of edges that there were then.
#[derive(Clone, Copy, Default)]
struct Reason {
    from: u32,
    to: u32,
    edges: u32,
}

pub(super) struct Orders<'a> {
    pub(super) closure: Closure,
    /// For two vertices, the literal that says that the first is before the second, and the one that says the opposite.
    literals: FxHashMap<(u32, u32), [Option<Lit>; 2]>,
    /// By literal.
    edges: Vec<Option<(u32, u32)>>,
    /// By variable.
    reasons: Vec<Reason>,
    /// How many of the true literals have their edges.
    seen: usize,
    levels: Vec<(usize, Mark)>,
    connected: Vec<(u32, u32)>,
    causes: Vec<Lit>,
    pub(super) usage: Usage,
    meter: &'a Meter,
    memory: Charged<'a>,
    fixed_bytes: usize,
}

impl<'a> Orders<'a> {
    pub(super) fn new(graphs: usize, size: usize, meter: &'a Meter) -> Result<Self, Stop> {
        let (mut memory, fixed_bytes) = (Charged::new(meter), Closure::bytes_for(graphs, size));
        memory.now(fixed_bytes)?;
        Ok(Self {
            closure: Closure::new(graphs, size),
            literals: FxHashMap::default(),
            edges: Vec::new(),
            reasons: Vec::new(),
            seen: 0,
            levels: Vec::new(),
            connected: Vec::new(),
            causes: Vec::new(),
            usage: Usage::default(),
            meter,
            memory,
            fixed_bytes,
        })
    }

    pub(super) fn add_variable(&mut self) {
        self.edges.extend([None, None]);
        self.reasons.push(Reason::default());
        self.closure.work += 24;
    }

    pub(super) fn literal(&self, from: u32, to: u32) -> Option<Lit> {
        self.literals.get(&(from, to))?[0]
    }

    /// From now on the literal says that `from` is before `to`.
    pub(super) fn define(&mut self, literal: Lit, from: u32, to: u32) {
        self.edges[literal.idx() as usize] = Some((from, to));
        self.literals.entry((from, to)).or_default()[0] = Some(literal);
        self.literals.entry((to, from)).or_default()[1] = Some(literal);
        self.closure.watch(from, to);
        self.closure.watch(to, from);
    }

    pub(super) fn edge(&self, literal: Lit) -> Option<(u32, u32)> {
        self.edges[literal.idx() as usize]
    }

    pub(super) fn has_literals(&self) -> bool {
        !self.literals.is_empty()
    }

    /// Reports work and memory to the meter, if there is much to report.
    ///
    /// # Errors
    /// The limit that was reached, now or earlier.
    pub(super) fn account(&mut self, work: usize) -> Result<(), Stop> {
        let used = &self.usage.0;
        self.closure.work += work + used.work.take();
        if self.closure.work > 1 << 10 && used.stop.get().is_none() {
            let grown = self.closure.grown_bytes()
                + VARIABLE * self.reasons.len()
                + used.clause_bytes.get()
                + size_of_val(&used.kept.borrow()[..]);
            self.meter.report_steps(self.closure.work / REPORTED_STEP);
            let spent = self.meter.spend(std::mem::take(&mut self.closure.work));
            used.stop.set(spent.and(self.memory.now(self.fixed_bytes + grown)).err());
        }
        used.stop.get().map_or(Ok(()), Err)
    }

    /// Reports that a path contradicts a true literal.
    fn conflict(&mut self, from: u32, to: u32, literal: Lit, solver: &mut TheoryArg<'_>) {
        self.causes.clear();
        self.causes.push(literal);
        self.closure.path(from, to, u32::MAX, &mut self.causes);
        self.causes.iter_mut().for_each(|cause| *cause = !*cause);
        solver.raise_conflict(&self.causes, false);
    }
}

impl Theory for Orders<'_> {
    fn partial_check(&mut self, solver: &mut TheoryArg<'_>) {
        while let Some(&literal) = solver.model().get(self.seen) {
            if self.account(6).is_err() {
                return;
            }
            self.seen += 1;
            let Some((from, to)) = self.edges[literal.idx() as usize] else { continue };
            if self.closure.reaches(to, from) {
                return self.conflict(to, from, literal, solver);
            }

            self.connected.clear();
            self.closure.add(from, to, (!self.levels.is_empty()).then_some(literal), &mut self.connected);
            for at in 0..self.connected.len() {
                let (from, to) = self.connected[at];
                let [forward, backward] = self.literals[&(from, to)];
                for implied in forward.into_iter().chain(backward.map(|backward| !backward)) {
                    let value = solver.value(implied.var());
                    if value == lbool::UNDEF {
                        self.reasons[implied.var().idx() as usize] =
                            Reason { from, to, edges: self.closure.edge_count() };
                        solver.propagate(implied);
                    } else if value != lbool::new(implied.sign()) {
                        return self.conflict(from, to, !implied, solver);
                    }
                }
            }
        }
    }

    fn final_check(&mut self, solver: &mut TheoryArg<'_>) {
        self.partial_check(solver);
    }

    fn explain_propagation(&mut self, literal: Lit) -> &[Lit] {
        let Reason { from, to, edges } = self.reasons[literal.var().idx() as usize];
        self.causes.clear();
        self.closure.path(from, to, edges, &mut self.causes);
        &self.causes
    }

    fn create_level(&mut self) {
        self.levels.push((self.seen, self.closure.mark()));
    }

    fn pop_levels(&mut self, count: usize) {
        if let Some((seen, mark)) = self.levels.drain(self.levels.len() - count..).next() {
            self.seen = seen;
            self.closure.undo(mark);
        }
    }

    fn n_levels(&self) -> usize {
        self.levels.len()
    }
}
