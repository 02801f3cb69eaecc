//! Which procedure decides an isolation level, within which budget, and why in this order: a table, and the loop that asks its rows.

use super::{banks, run};
use crate::engine::heuristic;
use crate::engine::linearizable;
use crate::engine::total_order::Subject;
use crate::engine::total_order::answer::Answer;
use crate::history::{Function, History, OpId};
use crate::isolation::{Bridge, Isolation, Level, Rows, Strength, Witness, has_lists, has_transactions};
use crate::limits::{Meter, applies, is_left_out, search_by};
use crate::model::Model;
use crate::spec::SpecKind;
use tribunal_transactions::engine::{IsolationDecision, Limits, Memory, Stop, Trial};
use tribunal_transactions::verify;

/// The steps that the rows of the table get, and the sizes at which their order changes.
pub(super) struct Budgets {
    /// The short turn of the complete search gets these steps, and some more for each operation.
    pub short_turn: u64,
    pub short_turn_each: u64,
    /// The steps without progress after which the first turn of an incomplete search ends: about a tenth of a second.
    pub patience: u64,
    /// The steps that the search for a serial order gets after that: a few tenths of a second.
    pub serial_order: u64,
    /// Its steps in a long bank: as many as a plain search makes in some tens of milliseconds.
    pub serial_order_if_long: u64,
    /// The steps for finding the parts of sums, if no timeout is given.
    pub guesses: u64,
    /// The complete search tells more about so few transactions.
    pub short: usize,
    /// With sums and more transactions than this, the beam search needs all its patience. So the search for a serial order comes first.
    pub long: usize,
}

pub(super) const BUDGETS: Budgets = Budgets {
    short_turn: 1 << 16,
    short_turn_each: 64,
    patience: 1 << 22,
    serial_order: 1 << 26,
    serial_order_if_long: 1 << 22,
    guesses: 1 << 30,
    short: 1 << 7,
    long: 1 << 10,
};

/// So many transactions run at once, on average, before the order of their blind writes may be hard to find.
const CROWD: i128 = 24;

/// The complete search. It has two rows, and cannot be left out.
const SEARCH: &str = "search-of-transactions";

/// Transactions, and the level that they must satisfy.
pub(super) struct Question<'a> {
    pub history: &'a History,
    pub bridge: &'a Bridge,
    pub trial: &'a Trial<'a>,
    pub level: Level,
    /// The steps of the last search, if they are bounded.
    pub last_turn: Option<u64>,
    pub budgets: &'a Budgets,
    /// Where the last search keeps what it learns.
    pub memory: &'a dyn Memory,
    pub meter: &'a Meter,
}

/// A procedure, and when it is asked.
struct Row {
    /// Its name in [`PROCEDURES`](crate::engine::PROCEDURES).
    name: &'static str,
    premises: &'static [Premise],
    /// [`Stop::Work`] says that the procedure gave up. Each function has its own budget.
    decide: fn(&Question<'_>) -> IsolationDecision,
}

#[rustfmt::skip]
const TABLE: &[Row] = &[
    // Every other procedure takes all banks for one, and so multiplies their choices.
    Row { name: "subset-search",        premises: &[SUMS, MANY],                         decide: bank_by_bank },
    // The complete search has no procedure that follows time, and does not count all its work.
    Row { name: "transactions-in-time", premises: &[NO_SUMS, NO_LISTS, TIMED, CROWDED],  decide: if_tangled },
    // A short turn decides most histories, and finds most violations.
    Row { name: SEARCH,                 premises: &[OPEN],                               decide: short_turn },
    Row { name: "subset-search",        premises: &[SUMS, NOT_MANY],                     decide: bank_by_bank },
    // A store that takes a snapshot for each statement has no serial order, but real time still leaves few choices.
    Row { name: "transactions-in-time", premises: &[NO_SUMS, REPEATED, WEAK, GAVE_UP],   decide: by_statements },
    // Most hard histories are consistent, and an incomplete search finds their order much sooner.
    Row { name: "local-search",         premises: &[NO_SUMS, REPEATED],                  decide: guess_briefly },
    Row { name: "beam-search",          premises: &[SUMS, FEW],                          decide: guess_briefly },
    // What is easy for a plain search must not wait until they give up. The rows of the complete search share their steps with it.
    Row { name: "serial-order",         premises: &[OPEN, GAVE_UP],                      decide: serial_order },
    Row { name: "local-search",         premises: &[NO_SUMS, REPEATED],                  decide: guess_at_length },
    Row { name: "beam-search",          premises: &[SUMS],                               decide: guess_at_length },
    // Real time leaves few choices, and its order satisfies every level.
    Row { name: "transactions-in-time", premises: &[REPEATED, TIMED, NO_LISTS, GAVE_UP], decide: in_time },
    Row { name: SEARCH,                 premises: &[GAVE_UP],                            decide: last_turn },
];

/// A premise sees the question, and why there is no answer so far.
type Premise = crate::limits::Premise<fn(&Question<'_>, Stop) -> bool>;

const OPEN: Premise = Premise {
    holds: |asked, _| asked.trial.is_ambiguous() || asked.has_sums(),
    otherwise: "each read names its write",
};
const REPEATED: Premise =
    Premise { holds: |asked, _| asked.trial.is_ambiguous(), otherwise: "each read names its write" };
const SUMS: Premise = Premise { holds: |asked, _| asked.has_sums(), otherwise: "there are no counters" };
const NO_SUMS: Premise = Premise { holds: |asked, _| !asked.has_sums(), otherwise: "there are counters" };
const FEW: Premise =
    Premise { holds: |asked, _| !asked.is_long_bank(), otherwise: "there are many transactions" };
const MANY: Premise = Premise {
    holds: |asked, _| asked.history.len() > asked.budgets.short,
    otherwise: "there are few transactions",
};
const NOT_MANY: Premise =
    Premise { holds: |asked, stop| !(MANY.holds)(asked, stop), otherwise: "there are many transactions" };
const CROWDED: Premise =
    Premise { holds: |asked, _| asked.is_crowded(), otherwise: "few transactions overlap" };
const TIMED: Premise =
    Premise { holds: |asked, _| asked.history.is_timed(), otherwise: "there are no times" };
const NO_LISTS: Premise =
    Premise { holds: |asked, _| !has_lists(asked.history), otherwise: "there are lists" };
const WEAK: Premise = Premise {
    holds: |asked, _| Level::new(Isolation::MonotonicAtomicView, Strength::RealTime).implies(asked.level),
    otherwise: "the level needs one snapshot for a whole transaction",
};
const GAVE_UP: Premise =
    Premise { holds: |_, stop| stop == Stop::Work, otherwise: "more steps would not help" };

/// Asks one row after the other, until one has an answer.
pub(super) fn decide(asked: &Question<'_>) -> IsolationDecision {
    let (mut stop, has_answer) =
        (Stop::Work, |found: &IsolationDecision| !matches!(found, IsolationDecision::Unknown(_)));
    for row in TABLE.iter().filter(|row| row.name == SEARCH || !is_left_out(row.name)) {
        if applies(row.name, row.premises, |holds| holds(asked, stop)) {
            match search_by(row.name, has_answer, || (row.decide)(asked)) {
                IsolationDecision::Unknown(Stop::Work) => {}
                IsolationDecision::Unknown(other) => stop = other,
                answer => return answer,
            }
        }
    }
    IsolationDecision::Unknown(stop)
}

impl Question<'_> {
    fn has_sums(&self) -> bool {
        self.bridge.transactions.has_counters()
    }

    fn is_long_bank(&self) -> bool {
        self.has_sums() && self.history.len() > self.budgets.long
    }

    fn is_crowded(&self) -> bool {
        let transactions = &self.bridge.transactions;
        let ended = transactions.transactions().filter(|&one| transactions.end(one) != i64::MAX);

        let (mut first, mut last, mut busy) = (i64::MAX, i64::MIN, 0);
        for (start, end) in ended.map(|one| (transactions.start(one), transactions.end(one))) {
            (first, last) = (first.min(start), last.max(end));
            busy += i128::from(end) - i128::from(start);
        }
        first < last && busy >= CROWD * (i128::from(last) - i128::from(first))
    }

    fn search(&self, work: Option<u64>, memory: Option<&dyn Memory>) -> IsolationDecision {
        let meter = self.meter;
        self.trial.judge(self.level, Limits { work, stop: Some(&|| meter.check().is_err()), memory })
    }
}

fn short_turn(asked: &Question<'_>) -> IsolationDecision {
    let Budgets { short_turn, short_turn_each, .. } = *asked.budgets;
    asked.search(Some(short_turn + short_turn_each * asked.history.len() as u64), None)
}

fn bank_by_bank(asked: &Question<'_>) -> IsolationDecision {
    let Question { bridge, trial, level, meter, .. } = *asked;
    banks::decide(&bridge.transactions, trial, level, asked.budgets.patience, meter)
        .unwrap_or(IsolationDecision::Unknown(Stop::Work))
}

fn if_tangled(asked: &Question<'_>) -> IsolationDecision {
    let stop = || asked.meter.check().is_err();
    let limits = Limits { stop: Some(&stop), ..Limits::default() };
    if asked.trial.is_tangled(asked.level, limits) {
        in_time(asked)
    } else {
        IsolationDecision::Unknown(Stop::Work)
    }
}

fn by_statements(asked: &Question<'_>) -> IsolationDecision {
    let found = run::find(asked.bridge, &Rows::default(), asked.level).ok();
    let is_right = |found: &Witness| verify::witness(&asked.bridge.transactions, asked.level, found).is_ok();
    found.filter(is_right).map_or(IsolationDecision::Unknown(Stop::Work), IsolationDecision::Consistent)
}

fn serial_order(asked: &Question<'_>) -> IsolationDecision {
    let stop = || asked.meter.check().is_err();
    let steps =
        if asked.is_long_bank() { asked.budgets.serial_order_if_long } else { asked.budgets.serial_order };
    asked.trial.search(asked.level, Limits { work: Some(steps), stop: Some(&stop), memory: None })
}

fn last_turn(asked: &Question<'_>) -> IsolationDecision {
    asked.search(asked.last_turn, Some(asked.memory))
}

fn guess_briefly(asked: &Question<'_>) -> IsolationDecision {
    guess(asked, asked.budgets.patience)
}

fn guess_at_length(asked: &Question<'_>) -> IsolationDecision {
    guess(asked, u64::MAX)
}

fn guess(asked: &Question<'_>, patience: u64) -> IsolationDecision {
    let order =
        heuristic::order_of_transactions(&asked.bridge.transactions, asked.level, patience, asked.meter);
    let witness = order.and_then(|order| asked.trial.witness_of(asked.level, order));
    witness.map_or(IsolationDecision::Unknown(Stop::Work), IsolationDecision::Consistent)
}

/// A short search in real time. If it finds an order, the trial keeps it, and the last row makes a witness of it at once.
fn in_time(asked: &Question<'_>) -> IsolationDecision {
    let Question { history, bridge, trial, level, meter, .. } = *asked;
    let kind = if has_transactions(history) { SpecKind::MultiRegister } else { SpecKind::Register };
    let number = |op: OpId| bridge.ops.binary_search(&op).ok().map(|at| at as u32);
    let numbers = |ops: Vec<OpId>| ops.into_iter().filter_map(number).collect();
    let strict = Level::new(Isolation::Serializable, Strength::RealTime);
    // The answers of these functions count for one view alone.
    let is_same = || ![Function::Cas, Function::Keys].iter().any(|&function| history.has(function));
    let subject = Subject { history, kind, model: Model::Linearizable, meter };
    let attempt = || match linearizable::attempt(subject, &linearizable::BUDGETS)? {
        Answer::Order(view) => Some(Ok(numbers(view))),
        Answer::Conflict(refutation) => Some(Err(numbers(refutation.named()))),
        Answer::Open(..) => None,
    };
    match trial.suppose(attempt) {
        Some(misfits) if level.implies(strict) && is_same() => {
            IsolationDecision::Violated(trial.violated_by(strict, misfits))
        }
        _ => IsolationDecision::Unknown(Stop::Work),
    }
}
