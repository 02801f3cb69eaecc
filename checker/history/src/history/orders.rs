//! Chooses among the three ways in which a recording says what came first: position, index and time.
//!
//! Records are in time order if one recorder wrote them. Concatenated logs of several clients are not. Such a
//! list says that the second client began after the first had finished. A checker that believes this reports
//! false violations and misses real ones.
//!
//! Every reader measures its records as [`Orders`], and [`Orders::choose`] decides for all of them:
//!
//! - The *listed* order is that of the positions, or of an index that does more than count them.
//! - Where the times clearly contradict the positions, the times decide. An index stands if clocks that
//!   differ may be the cause. For one that counts lines, that takes repeated steps back which a constant
//!   offset for each client removes.
//! - Any other disagreement leaves the listed order, and names the other one as a [`Doubt`].
//!
//! **When do times contradict a list?** Recorded times can step back: a client reads the clock and writes the
//! event a moment later, after others have written theirs. But a recorder that writes calls before they are
//! made, and answers after they arrive, cannot produce this:
//!
//! ```text
//!   place   e at 540 … call of a … answer to a at 130
//! ```
//!
//! When `a` was called, `e` had been written, so time 540 had passed. The time of an answer is never earlier
//! than its call. So an answer that is older than an event before its call proves that the list is not in
//! time order. So does an operation that is older than an earlier one of its own client. Clocks of different
//! machines differ a little, so the gap must be more than 0.1 s, or a tenth of the recording.

mod offsets;

pub use offsets::Offsets;

use super::Clock;
use super::units::{self, SECOND};

/// What decides the order of the events of a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventOrder {
    /// Their position in the list.
    Position,
    /// The index that each has.
    Index,
    /// The time that each has.
    Time,
}

impl EventOrder {
    /// The same, for a recording with this first and last time. Times that show no unit are taken for
    /// nanoseconds.
    pub fn tolerated_between([first, last]: [i64; 2], clock: Clock, unit: Option<i64>) -> i64 {
        let stated = units::ticks_per_second(clock, unit, first);
        let second = stated.unwrap_or(SECOND / units::of_epoch(first, last).unwrap_or(1));
        last.saturating_sub(first).min(second) / 10
    }
}

/// What some records say about their order.
#[derive(Clone, Copy, Default, Debug)]
pub struct Orders {
    /// They come from several files, so their positions say nothing.
    pub is_joined: bool,
    pub index: Index,
    /// `None` unless they have times.
    pub times: Option<Disagreement>,
}

/// What the indices of some records add to their positions.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub enum Index {
    /// Some records have none, or two have the same.
    #[default]
    Absent,
    CountsLines,
    /// They give another order.
    Independent,
    /// They give another order, but may number something else, such as the entries of a store's log.
    Unconfirmed,
}

/// How times differ from the listed order. Lengths are in ticks.
#[derive(Clone, Copy, Default, Debug)]
pub struct Disagreement {
    /// The longest step back of the time.
    pub step: i64,
    /// The most by which a record is older than one that must have happened before it, if the list is right.
    pub lateness: i64,
    /// How far clocks may differ.
    pub tolerance: i64,
    /// The times order two operations that the list does not order so.
    pub adds_order: bool,
    /// The list orders two operations that the times do not order so.
    pub removes_order: bool,
    /// Each call stands next to its answer, although many calls overlap by their times.
    pub is_in_pairs: bool,
    /// If clients take turns in the list: the lateness that remains if each has a clock of its own.
    pub lateness_with_offsets: Option<i64>,
    /// The time steps far back from one client to the same other one more than once. A single step is the
    /// seam of two logs.
    pub repeats_step: bool,
}

/// How much an order that was not taken puts a result in question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Doubt {
    /// It may explain a violation, which stands.
    Remote,
    /// A pass depends on it too.
    Slight,
    /// Either order may be the right one.
    Open,
}

/// The order to take, and another one that may be right.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Choice {
    pub taken: EventOrder,
    pub other: Option<(EventOrder, Doubt)>,
}

impl Orders {
    /// Decides the order. One that is `wanted` is taken without a doubt, if the records have it.
    pub fn choose(&self, wanted: Option<EventOrder>) -> Choice {
        use EventOrder::{Position, Time};
        let sure = |taken| Choice { taken, other: None };
        let doubted = |taken, other, doubt| Choice { taken, other: Some((other, doubt)) };
        let listed = if self.index == Index::Independent { EventOrder::Index } else { Position };

        match wanted {
            Some(Time) if self.times.is_some() => return sure(Time),
            Some(EventOrder::Index) if matches!(self.index, Index::Independent | Index::Unconfirmed) => {
                return sure(EventOrder::Index);
            }
            Some(Time) if self.is_joined => return sure(listed),
            Some(_) => return sure(Position),
            None => {}
        }

        let times = self.times.unwrap_or_default();
        if self.is_joined && self.times.is_some() {
            let may_be_sequenced = listed != Position && times.may_come_from_offsets();
            return if may_be_sequenced { doubted(Time, listed, Doubt::Slight) } else { sure(Time) };
        }
        if times.is_clear() && self.yields_to(&times) {
            let doubt = if times.may_come_from_offsets() { Doubt::Slight } else { Doubt::Remote };
            return doubted(Time, listed, doubt);
        }

        match times.doubt() {
            Some(doubt) => doubted(listed, Time, doubt),
            None if self.index == Index::Unconfirmed => doubted(listed, EventOrder::Index, Doubt::Slight),
            None => sure(listed),
        }
    }

    /// Whether the listed order yields to times that contradict it.
    fn yields_to(&self, times: &Disagreement) -> bool {
        match self.index {
            Index::Absent | Index::Unconfirmed => true,
            // Clients with clocks of their own may have drawn their numbers from one counter.
            Index::CountsLines => !times.may_come_from_offsets(),
            Index::Independent => times.rules_out_offsets(),
        }
    }
}

impl Disagreement {
    /// Whether the times prove that the list is not in time order.
    fn is_clear(&self) -> bool {
        let is_unexplained = self.lateness_with_offsets.is_some_and(|rest| rest > 0);
        self.lateness > self.tolerance || self.is_in_pairs && is_unexplained
    }

    /// Whether the list may be right, and the clocks of its clients far apart.
    fn may_come_from_offsets(&self) -> bool {
        // If one recorder has waited for each answer, nothing but the offsets can make its times step back.
        let allowed = if self.is_in_pairs { 0 } else { self.tolerance / 10 };
        self.repeats_step && self.lateness_with_offsets.is_some_and(|rest| rest <= allowed)
    }

    /// Whether the list is wrong even if they are.
    fn rules_out_offsets(&self) -> bool {
        self.lateness_with_offsets.is_some_and(|rest| rest > self.tolerance)
    }

    fn doubt(&self) -> Option<Doubt> {
        if self.lateness > 0 || self.is_in_pairs {
            Some(Doubt::Open)
        } else if self.adds_order {
            Some(Doubt::Slight)
        } else if self.removes_order {
            Some(Doubt::Remote)
        } else {
            None
        }
    }
}
