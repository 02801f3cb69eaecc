//! Pairs invocations with responses across chunks, and finds what orders the events of a whole history.
//!
//! A part cannot do either: a response may omit its key, and a clock may contradict the rows only between
//! keys.

use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};
use tribunal_formats::EventOrder;

/// What orders the events of a history.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum EventsBy {
    Position,
    Index,
    Time,
    /// The rows have lost their order, as in an engine's shuffle. They are sorted by index or time.
    Sorting,
}

/// By process: the object of an invocation that has its response in a later chunk.
pub(super) type Carried = FxHashMap<u64, u64>;

/// The values of a column that may order events.
#[derive(Default, Serialize, Deserialize)]
struct Marks {
    count: u64,
    least: Option<i128>,
    greatest: Option<i128>,
    steps_back: bool,
    repeats: bool,
}

impl Marks {
    fn add(&mut self, mark: Option<i128>) {
        self.append(&Self { count: 1, least: mark, greatest: mark, ..Self::default() });
    }

    fn append(&mut self, later: &Self) {
        let Some(least) = later.least else { return };
        self.count += later.count;
        self.steps_back |= later.steps_back || later.least < self.greatest;
        self.repeats |= later.repeats || later.least == self.greatest;
        self.least = Some(self.least.map_or(least, |own| own.min(least)));
        self.greatest = self.greatest.max(later.greatest);
    }

    fn span(&self) -> i128 {
        self.greatest.unwrap_or(0) - self.least.unwrap_or(0)
    }

    fn may_be_distinct(&self) -> bool {
        !self.repeats && i128::from(self.count) <= self.span() + 1
    }
}

#[derive(Clone, Copy, Serialize, Deserialize)]
struct OpenCall {
    object: u64,
    /// The latest time of the events before it.
    after: Option<i128>,
}

/// The events of consecutive rows.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct EventSurvey {
    /// Invocations and responses.
    pub count: u64,
    remarks: u64,
    unindexed_remarks: u64,
    untimed_remarks: u64,
    indices: Marks,
    times: Marks,
    /// The most by which a response is older than an event before its invocation.
    lateness: i128,
    /// The earliest time of a response whose invocation is among these rows.
    earliest_response: Option<i128>,
    /// By process. These two are about its first event, and the third about its last.
    first_invocations: FxHashSet<u64>,
    first_responses: FxHashMap<u64, Option<i128>>,
    open: FxHashMap<u64, OpenCall>,
    /// Invocations and responses of some process do not alternate.
    is_unpaired: bool,
}

impl EventSurvey {
    pub(super) fn invocation(&mut self, process: u64, object: u64, index: Option<i64>, time: Option<i128>) {
        if !self.first_responses.contains_key(&process) {
            self.first_invocations.insert(process);
        }
        let call = OpenCall { object, after: self.times.greatest };
        self.is_unpaired |= self.open.insert(process, call).is_some();
        self.count += 1;
        self.mark(index, time);
    }

    /// Returns the object of its invocation, if that is among these rows.
    pub(super) fn response(&mut self, process: u64, index: Option<i64>, time: Option<i128>) -> Option<u64> {
        let call = self.open.remove(&process);
        if let Some(call) = call {
            self.note_lateness(call.after, time);
            self.earliest_response = self.earliest_response.into_iter().chain(time).min();
        } else {
            self.is_unpaired |= self.first_invocations.contains(&process)
                || self.first_responses.insert(process, time).is_some();
        }
        self.count += 1;
        self.mark(index, time);
        call.map(|call| call.object)
    }

    pub(super) fn remark(&mut self, index: Option<i64>, time: Option<i128>) {
        self.remarks += 1;
        self.unindexed_remarks += u64::from(index.is_none());
        self.untimed_remarks += u64::from(time.is_none());
        self.mark(index, time);
    }

    fn mark(&mut self, index: Option<i64>, time: Option<i128>) {
        self.indices.add(index.map(i128::from));
        self.times.add(time);
    }

    fn note_lateness(&mut self, before_invocation: Option<i128>, response: Option<i128>) {
        if let (Some(before), Some(response)) = (before_invocation, response) {
            self.lateness = self.lateness.max(before - response);
        }
    }

    /// Appends the next chunk to all earlier ones. Returns the invocations that it answers.
    pub(super) fn append(&mut self, later: Self) -> Carried {
        let mut carried = Carried::default();
        for (process, time) in later.first_responses {
            let Some(call) = self.open.remove(&process) else {
                self.is_unpaired = true;
                continue;
            };
            self.note_lateness(call.after, time);
            carried.insert(process, call.object);
        }
        self.is_unpaired |= later.is_unpaired
            || later.first_invocations.iter().any(|process| self.open.contains_key(process));

        let latest = self.times.greatest;
        for (process, call) in later.open {
            self.open.insert(process, OpenCall { after: call.after.max(latest), ..call });
        }
        self.note_lateness(latest, later.earliest_response);
        self.lateness = self.lateness.max(later.lateness);

        self.count += later.count;
        self.remarks += later.remarks;
        self.unindexed_remarks += later.unindexed_remarks;
        self.untimed_remarks += later.untimed_remarks;
        self.indices.append(&later.indices);
        self.times.append(&later.times);
        carried
    }

    /// The order that the reader gives to all these events, where that is certain. `wanted` is the user's
    /// option.
    pub(super) fn order(&self, wanted: Option<EventOrder>) -> Result<EventsBy, &'static str> {
        const UNCLEAR: &str = "only all its events together show their order (`order` can name it)";
        let rows = self.count + self.remarks;
        let is_indexed =
            self.indices.count + self.unindexed_remarks == rows && self.indices.may_be_distinct();
        let is_timed = self.times.count + self.untimed_remarks == rows;

        if self.is_unpaired {
            let is_scrambled =
                if is_indexed { self.indices.steps_back } else { is_timed && self.times.steps_back };
            return is_scrambled
                .then_some(EventsBy::Sorting)
                .ok_or("its invocations and responses do not pair up");
        }

        // The reader tolerates at most a tenth of the recording. How much less depends on the unit.
        let by_clock = match wanted {
            Some(EventOrder::Position) => Ok(EventsBy::Position),
            _ if !is_timed => Ok(EventsBy::Position),
            None if self.lateness == 0 => Ok(EventsBy::Position),
            None if self.lateness * 10 <= self.times.span() => Err(UNCLEAR),
            _ if self.untimed_remarks > 0 => Err("some of its annotations have no time"),
            _ => Ok(EventsBy::Time),
        };
        // An index that only counts the rows says no more than their position.
        if wanted.is_some() || !is_indexed || !self.indices.steps_back {
            return by_clock;
        }

        // Whether a remark without an index counts depends on where it stands.
        if self.unindexed_remarks == 0 { Ok(EventsBy::Index) } else { Err(UNCLEAR) }
    }
}
