//! Clauses about the orders in some graphs, and their solver. The variable of an order is created when a clause first uses it.

use super::theory::{Orders, Usage};
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::NONE;
use batsat::{Callbacks, ClauseKind, Lit, Solver, SolverInterface, SolverOpts, lbool};

/// The SAT solver keeps at least this many learnt clauses. It would go by the number of given ones, which are few at first.
const LEARNT: i32 = 4000;

/// The variables and clauses that a search has added to a formula.
#[derive(Default)]
pub(super) struct Journal {
    /// The two vertices that each orders, or [`NONE`].
    pub(super) variables: Vec<[u32; 2]>,
    /// The indices of literals, with [`NONE`] after each clause.
    pub(super) clauses: Vec<u32>,
}

pub(super) struct Formula<'a> {
    solver: Solver<Usage>,
    orders: Orders<'a>,
    /// A literal that is always true.
    pub(super) truth: Lit,
    /// By vertex: whether it is totally ordered with the other such vertices of its graph. Otherwise only paths order it.
    is_total: Vec<bool>,
    /// All vertices in their likely order.
    likely: Vec<u32>,
    /// By vertex: its position in a total order that extends the graphs of the last assignment.
    positions: Vec<u32>,
    /// The number of variables before the search began.
    given: u32,
    clause: Vec<Lit>,
}

impl<'a> Formula<'a> {
    /// Graphs without edges, each with `copies` vertices for each of the `likely` nodes.
    pub(super) fn new(graphs: usize, copies: usize, likely: &[u32], meter: &'a Meter) -> Result<Self, Stop> {
        let mut orders = Orders::new(graphs, copies * likely.len(), meter)?;
        let options = SolverOpts { min_learnts_lim: LEARNT, ..SolverOpts::default() };
        let mut solver = Solver::new(options, orders.usage.clone());
        let truth = Lit::new(solver.new_var_default(), true);
        orders.add_variable();
        solver.add_clause_reuse(&mut vec![truth]);

        let firsts = (0..graphs * copies).map(|copy| (copy * likely.len()) as u32);
        let likely: Vec<u32> = firsts.flat_map(|first| likely.iter().map(move |node| first + node)).collect();
        let mut positions = vec![0; likely.len()];
        orders.closure.linearize(&likely, &mut positions);
        Ok(Self {
            solver,
            orders,
            truth,
            is_total: vec![false; likely.len()],
            likely,
            positions,
            given: 0,
            clause: Vec::new(),
        })
    }

    pub(super) fn order_totally(&mut self, vertex: u32) {
        self.is_total[vertex as usize] = true;
    }

    #[inline]
    pub(super) fn is_total(&self, vertex: u32) -> bool {
        self.is_total[vertex as usize]
    }

    /// A new literal, and the value that is tried first.
    pub(super) fn choice(&mut self, first: bool) -> Lit {
        self.orders.add_variable();
        Lit::new(self.solver.new_var_default(), !first)
    }

    /// The literal that says that one vertex is before another.
    pub(super) fn before(&mut self, from: u32, to: u32) -> Lit {
        if from == to || self.orders.closure.reaches(to, from) {
            return !self.truth;
        }
        if self.orders.closure.reaches(from, to) {
            return self.truth;
        }
        if let Some(literal) = self.orders.literal(from, to) {
            return literal;
        }

        // A variable is tried as false first.
        if self.is_total(from) && self.is_total(to) && self.position(from) < self.position(to) {
            return !self.new_order(to, from);
        }
        self.new_order(from, to)
    }

    /// A new variable that says that one vertex is before another.
    fn new_order(&mut self, from: u32, to: u32) -> Lit {
        // A path that nothing forces never helps, so only total orders are decided.
        let is_total = self.is_total(from) && self.is_total(to);
        let literal = Lit::new(self.solver.new_var(lbool::UNDEF, is_total), true);
        self.orders.add_variable();

        self.orders.define(literal, from, to);
        if is_total {
            self.orders.define(!literal, to, from);
        }
        literal
    }

    /// Adds what another solver has learnt about the same formula, and begins the next journal.
    pub(super) fn resume(&mut self, journal: &Journal) {
        self.orders.usage.take_clauses();
        self.given = self.solver.num_vars();

        for &[from, to] in &journal.variables {
            _ = if from == NONE { self.choice(false) } else { self.new_order(from, to) };
        }
        for codes in journal.clauses.split(|&code| code == NONE).filter(|codes| !codes.is_empty()) {
            let clause: Vec<Lit> =
                codes.iter().map(|code| Lit::new(self.solver.var_of_int(code / 2), code % 2 == 0)).collect();
            self.add(&clause);
        }
    }

    pub(super) fn journal(&mut self) -> Journal {
        let variables = (self.given..self.solver.num_vars()).map(|number| {
            self.orders.edge(Lit::new(self.solver.var_of_int(number), true)).map_or([NONE; 2], Into::into)
        });
        Journal { variables: variables.collect(), clauses: self.orders.usage.take_clauses() }
    }

    /// Requires an edge if a condition holds.
    pub(super) fn edge_if(&mut self, condition: Lit, from: u32, to: u32) {
        let is_plain = condition == self.truth && !self.orders.has_literals();
        if is_plain && from != to && !self.orders.closure.reaches(to, from) {
            return self.orders.closure.add(from, to, None, &mut Vec::new());
        }

        let before = self.before(from, to);
        self.add(&[!condition, before]);
    }

    pub(super) fn edge(&mut self, from: u32, to: u32) {
        self.edge_if(self.truth, from, to);
    }

    pub(super) fn add(&mut self, clause: &[Lit]) {
        if !clause.contains(&self.truth) {
            self.orders.usage.on_new_clause(clause, ClauseKind::Axiom);
            clause.clone_into(&mut self.clause);
            self.solver.add_clause_reuse(&mut self.clause);
        }
    }

    /// # Errors
    /// The limit that was reached after this much more work.
    pub(super) fn account(&mut self, work: usize) -> Result<(), Stop> {
        self.orders.account(work)
    }

    /// Whether there is an assignment. It stays in place until it is [retracted](Self::retract), and no clause may be added before.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn solve(&mut self, assumptions: &[Lit]) -> Result<bool, Stop> {
        self.retract();
        let found = self.solver.solve_limited_preserving_trail_th(&mut self.orders, assumptions);
        self.account(0)?;
        if found == lbool::TRUE {
            self.orders.closure.linearize(&self.likely, &mut self.positions);
        }
        Ok(found == lbool::TRUE)
    }

    pub(super) fn retract(&mut self) {
        self.solver.pop_model(&mut self.orders);
    }

    /// Whether the last refutation used an assumption.
    pub(super) fn is_in_core(&self, assumption: Lit) -> bool {
        self.solver.unsat_core_contains_lit(!assumption)
    }

    #[inline]
    pub(super) fn holds(&self, literal: Lit) -> bool {
        self.solver.raw_value_lit(literal) == lbool::TRUE
    }

    #[inline]
    pub(super) fn position(&self, vertex: u32) -> u32 {
        self.positions[vertex as usize]
    }

    /// Whether there is a path. Without an assignment, that is one in every assignment.
    #[inline]
    pub(super) fn reaches(&self, from: u32, to: u32) -> bool {
        self.orders.closure.reaches(from, to)
    }

    /// Whether one vertex is before another in the assignment.
    #[inline]
    pub(super) fn is_before(&self, from: u32, to: u32) -> bool {
        self.position(from) < self.position(to)
            && (self.is_total(from) && self.is_total(to) || self.reaches(from, to))
    }
}
