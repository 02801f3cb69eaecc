//! Chooses which operations without a return a breadth-first search counts: only as many as it needs to decide the history.
//!
//! # Problem
//! Operations without a return may take effect at any later time, each once. If configurations record how many of each kind they
//! have used, their number multiplies with every kind, although there are nearly always enough such operations.
//!
//! # Algorithm
//! Abstraction refinement (Clarke et al., CAV 2000). At first an operation is not counted if the machine knows the state it leads
//! to ([`Machine::target`]): once called, it can be used any number of times. If that has no view, the history has none. If it
//! has a view, real operations are assigned to the steps, each as weak as possible ([`replay`](super::replay)). If there are too
//! few, the operations that lead to the same state are counted together, and if that is not enough, each kind is counted
//! separately. Then the search restarts.
//!
//! ```text
//! W(1)?  ├╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌      takes effect once, at any time, or never
//! R(1)      ├──┤
//! W(2)            ├──┤
//! R(1)                  ├──┤       would need W(1) again: there is one too few, so it is counted from now on
//! ```
//!
//! # Why it is correct
//! Counting less allows more, so a violation found this way is real. A view is only returned with real operations. Each restart
//! counts more than the one before, and if each kind is counted there are always enough operations.
//!
//! # Complexity
//! At most two restarts for each target state. After [`ROUNDS`] restarts, all kinds are counted more exactly at once.

use super::breadth::{Breadth, Progress};
use super::context::Context;
use super::mask::Mask;
use super::replay;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::limits::Stop;
use crate::problem::{NONE, Problem};
use crate::spec::Machine;
use rustc_hash::FxHashMap;
use std::sync::atomic::AtomicBool;

/// For this many rounds only the kinds that ran out are counted more exactly. After that, all kinds are.
const ROUNDS: u32 = 6;

/// How exactly the classes that lead to a state are counted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
enum Detail {
    #[default]
    Free,
    Together,
    Each,
}

impl Detail {
    fn finer(self) -> Self {
        if self == Self::Free { Self::Together } else { Self::Each }
    }
}

/// A [`Breadth`] that counts no more than it must.
pub(crate) struct Refinement<'a, M: Mask> {
    cx: Context<'a>,
    /// For each class the state that it leads to.
    target: Vec<Option<u32>>,
    details: FxHashMap<u32, Detail>,
    round: u32,
    breadth: Breadth<'a, M>,
    /// Configurations made in the rounds before.
    made: u64,
    /// The turn is over when this many configurations were made in total.
    end: u64,
}

impl<'a, M: Mask> Refinement<'a, M> {
    /// A search from the start.
    pub(crate) fn new(cx: Context<'a>) -> Self {
        let target = targets(cx.problem, cx.machine);
        let details = target.iter().flatten().map(|&state| (state, Detail::Free)).collect();
        let breadth = Breadth::new(cx, pools(&target, &details));
        Self { cx, target, details, round: 0, breadth, made: 0, end: 0 }
    }

    /// A turn of about `budget` configurations; see [`Breadth::run`].
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn run(&mut self, budget: u64, answered: &AtomicBool) -> Result<Progress, Stop> {
        self.begin(budget);
        self.go_on(answered)
    }

    /// Begins a turn.
    pub(crate) fn begin(&mut self, budget: u64) {
        self.end = self.progress().1.saturating_add(budget);
        self.breadth.begin();
    }

    /// Whether the turn is over.
    pub(crate) fn is_turn_over(&self) -> bool {
        self.breadth.is_turn_over()
    }

    /// Goes on with a turn, if it is not over.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn go_on(&mut self, answered: &AtomicBool) -> Result<Progress, Stop> {
        loop {
            if self.is_turn_over() {
                return Ok(Progress::Paused);
            }
            let progress = self.breadth.run(self.end.saturating_sub(self.made), answered)?;
            let Progress::Found(steps) = &progress else { return Ok(progress) };
            let short = replay::short::<M>(self.cx, steps)?;
            if short.is_empty() {
                return Ok(progress);
            }
            self.refine(&short);
        }
    }

    /// How far it has come: events consumed, configurations made.
    pub(crate) fn progress(&self) -> (usize, u64) {
        let (event, made) = self.breadth.progress();
        (event, self.made + made)
    }

    /// See [`Breadth::give_up`].
    pub(crate) fn give_up(&mut self) {
        self.breadth.give_up();
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        out.put(self.round);
        out.put(self.made);
        out.put(self.end);
        for state in self.target.iter().flatten() {
            out.put(self.details[state] as u8);
        }
        self.breadth.save(out);
    }

    /// Loads a saved search; see [`new`](Self::new).
    pub(crate) fn load(cx: Context<'a>, from: &mut Reader<'_>) -> Option<Self> {
        let (round, made, end) = (from.get()?, from.get()?, from.get()?);
        let target = targets(cx.problem, cx.machine);
        let mut details = FxHashMap::default();
        for &state in target.iter().flatten() {
            let detail = [Detail::Free, Detail::Together, Detail::Each].get(from.get::<usize>()?).copied()?;
            details.insert(state, detail);
        }
        let breadth = Breadth::load(cx, pools(&target, &details), from)?;
        Some(Self { cx, target, details, round, breadth, made, end })
    }

    /// Restarts, and counts the operations that lead to these states more exactly.
    fn refine(&mut self, short: &[u32]) {
        self.round += 1;
        for (state, detail) in &mut self.details {
            if self.round > ROUNDS || short.contains(state) {
                *detail = detail.finer();
            }
        }
        self.made += self.breadth.progress().1;
        self.breadth.give_up();
        self.breadth = Breadth::new(self.cx, pools(&self.target, &self.details));
    }
}

/// For each class the state that it leads to; `None` where it must be counted by itself.
fn targets(problem: &Problem, machine: &dyn Machine) -> Vec<Option<u32>> {
    let free = |class: &crate::problem::Class| machine.target(class.action).filter(|_| class.after == NONE);
    problem.classes.iter().map(free).collect()
}

/// For each class its pool: the first class that is counted with it.
fn pools(target: &[Option<u32>], details: &FxHashMap<u32, Detail>) -> Vec<u32> {
    let mut first: FxHashMap<u32, u32> = FxHashMap::default();
    let pool = |(class, target): (u32, &Option<u32>)| {
        let Some(state) = *target else { return class };
        match details[&state] {
            Detail::Free => NONE,
            Detail::Together => *first.entry(state).or_insert(class),
            Detail::Each => class,
        }
    };
    (0..).zip(target).map(pool).collect()
}
