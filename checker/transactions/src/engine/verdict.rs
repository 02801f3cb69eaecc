//! The result of a check, and its limits.

use crate::certificate::{Names, Violation, Witness};
use crate::history::{Found, History};
use std::cell::Cell;
use std::fmt;

/// The result of a check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum IsolationDecision {
    /// The history satisfies the level.
    Consistent(Witness),
    /// The history violates the level.
    Violated(Box<Violation>),
    /// A limit was reached first.
    Unknown(Stop),
}

impl IsolationDecision {
    /// Translates the verdict on a history without misses to the positions of operations in the whole history.
    pub(super) fn of_whole(self, whole: &History, found: &Found) -> Self {
        let before = |t, position| found.before(whole, t, position);
        match self {
            Self::Consistent(mut witness) => {
                for read in &mut witness.reads_from {
                    read.position = before(read.reader, read.position);
                }
                Self::Consistent(witness)
            }
            Self::Violated(violation) => {
                let names = Names { transaction: &Some, position: &before, key: &|key| key };
                Self::Violated(violation.renamed(&names).map_or(violation, Box::new))
            }
            unknown => unknown,
        }
    }
}

/// Which limit ended a check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stop {
    /// The steps were used up.
    Work,
    /// The caller asked to stop.
    Interrupted,
    /// Too many transactions may have made the sums that counters returned. No longer returned: all are tried until a limit is
    /// reached.
    Sums,
    /// The initial values of counters were not recorded.
    Beginning,
}

impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Work => "the steps were used up",
            Self::Interrupted => "interrupted",
            Self::Beginning => {
                "what the counters held at first was not recorded, and their reads leave it open"
            }
            Self::Sums => "too many transactions may have made the sums that were read",
        })
    }
}

/// Storage for the progress of a search. Only this version of the crate understands the encoding.
pub trait Memory: Sync {
    /// The progress that the same search had saved when it was stopped.
    fn before(&self) -> Option<Vec<u32>>;
    /// Whether the caller is waiting for the progress to be saved.
    fn is_asked(&self) -> bool;
    /// Saves the progress.
    fn keep(&self, learnt: Vec<u32>);
    /// Whether the caller will ever ask for the progress. If not, the search does not record it.
    fn is_kept(&self) -> bool {
        true
    }
    /// Reports that the search uses this many more bytes. A result of false ends the search.
    fn hold(&self, bytes: usize) -> bool {
        let _ = bytes;
        true
    }
}

/// What a check may spend. The default is no limit.
#[derive(Clone, Copy, Default)]
pub struct Limits<'a> {
    /// The maximum number of steps. A step examines an edge, or a literal of a clause.
    pub work: Option<u64>,
    /// Returns whether the check should stop soon. It is called from time to time.
    pub stop: Option<&'a (dyn Fn() -> bool + Sync)>,
    /// Where a long search saves its progress, and reports how many bytes it uses.
    pub memory: Option<&'a dyn Memory>,
}

impl fmt::Debug for Limits<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Limits").field("work", &self.work).finish_non_exhaustive()
    }
}

/// A procedure that works while another one spends its [`Budget`].
pub(super) trait Turns {
    /// It may take this many more steps.
    fn earn(&self, steps: u64);
    /// Takes those steps. An error ends the other procedure: [`Stop::Work`] says that this one has the answer.
    fn catch_up(&self) -> Result<(), Stop>;
}

/// A step of a budget takes about as long as this many steps of the complete search.
pub(super) const STEP: u64 = 8;

/// About as many steps of the complete search as it takes to find the sources of a history and to check it once.
pub(super) fn one_pass(history: &History) -> u64 {
    64 * history.all_ops().len() as u64 + (1 << 12)
}

pub(super) struct Budget<'a> {
    pub limits: Limits<'a>,
    rival: &'a dyn Turns,
    pub spent: Cell<u64>,
    /// Whether to give up if the first assumption is not nearly right.
    pub brief: bool,
    /// Whether the memory limit is reached.
    is_full: Cell<bool>,
}

impl<'a> Budget<'a> {
    /// Nothing is spent yet.
    pub(super) fn new(limits: Limits<'a>, rival: &'a dyn Turns) -> Self {
        Self { limits, rival, spent: Cell::new(0), brief: false, is_full: Cell::new(false) }
    }

    /// A budget of its own for a part of the work. The rival stays the same.
    pub(super) fn part(&self, limits: Limits<'a>, brief: bool) -> Self {
        Self { brief, ..Self::new(limits, self.rival) }
    }

    pub(super) fn spend(&self, steps: u64) {
        self.spent.set(self.spent.get() + steps);
        self.share(STEP * steps);
    }

    /// Lets the rival take this many steps, for work that the limit does not count.
    pub(super) fn share(&self, steps: u64) {
        self.rival.earn(steps);
    }

    /// Reserves this many more bytes until the check ends.
    pub(super) fn hold(&self, bytes: usize) -> Result<(), Stop> {
        if self.limits.memory.is_some_and(|memory| !memory.hold(bytes)) {
            self.is_full.set(true);
        }
        self.check()
    }

    /// Whether more work was spent than allowed.
    pub(super) fn is_used_up(&self) -> bool {
        self.limits.work.is_some_and(|work| self.spent.get() > work)
    }

    pub(super) fn check(&self) -> Result<(), Stop> {
        if self.is_used_up() {
            return Err(Stop::Work);
        }
        if self.is_full.get() || self.limits.stop.is_some_and(|stop| stop()) {
            Err(Stop::Interrupted)
        } else {
            self.rival.catch_up()
        }
    }
}
