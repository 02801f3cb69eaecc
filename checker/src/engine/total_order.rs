//! What linearizable and sequential share: the searches for one legal total order of operations, here called a view.
//!
//! A model splits its [`Subject`] into [parts](part), and each procedure gives an [answer] for a part. Nothing here chooses a
//! procedure: the tables of [`linearizable`](super::linearizable) and [`sequential`](super::sequential) do.

pub(crate) mod answer;
pub(crate) mod chain_search;
pub(crate) mod interval_search;
pub(crate) mod known_reads_from;
pub(crate) mod part;
pub(crate) mod plain_search;
pub(crate) mod saving;
pub(crate) mod thin_air;

use super::work::STEP;

pub(crate) use crate::minimise::total_order::{Violation, refute};
pub(crate) use interval_search::context::Context;
pub(crate) use interval_search::lost_values::Tokens;
pub(crate) use interval_search::portfolio::{NO_EARLY_REFUTATION, Searched, exists, search};
pub(crate) use part::Subject;

/// How reports name the log-linear procedures.
pub(crate) const DIRECT: &str = "monitor";
/// How they name the other ones.
pub(crate) const SEARCH: &str = "search";

/// When the complete searches change turns, rest, and use threads. It is part of each model's budgets.
pub(crate) struct Pace {
    /// The work of the first turn of the depth-first search, beside two steps for each event.
    pub first_turn: u64,
    /// An early refutation is tried once turns have this much work, because then it costs less.
    pub early_refutation: u64,
    /// A search of less work is not saved. The search by process also rests after each such amount.
    pub rest: u64,
    /// Threads share the expansion of this many configurations.
    pub shared_batch: usize,
    /// Threads share a pass over this many configurations.
    pub shared_frontier: usize,
}

impl Pace {
    pub(crate) const DEFAULT: Self = Self {
        first_turn: STEP << 8,
        early_refutation: STEP << 14,
        rest: STEP << 12,
        shared_batch: 1 << 6,
        shared_frontier: 1 << 11,
    };
}
