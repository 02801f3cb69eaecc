//! The order of events: by position, by the index that they carry, or by the recorded clock.
//!
//! A list of events is in time order if one recorder wrote it. Concatenated logs of several clients are not. Such a list says
//! that the second client began after the first had finished. A checker that believes this reports false violations and misses
//! real ones. So:
//!
//! - Where every event has an index, that is the order.
//! - Otherwise the position is the order, unless the clock contradicts it.
//!
//! **When does a clock contradict the list?** Recorded times can step back: a client reads the clock and writes the event a
//! moment later, after others have written theirs. But a recorder that writes calls before they are made, and answers after they
//! arrive, cannot produce this:
//!
//! ```text
//!   place   e at 540 … call of a … answer to a at 130
//! ```
//!
//! When `a` was called, `e` had been written, so time 540 had passed. The time of an answer is never earlier than its call. So an
//! answer that is older than an event before its call proves that the list is not in time order. Clocks of different machines
//! differ a little, so the gap must be more than 0.1 s, or a tenth of the recording.

use super::HistoryBuilder;
use crate::history::units::{self, SECOND};
use crate::history::{Clock, Event, History, HistoryError, NEVER, OpId, ProcessId};
use tribunal_base::sort::Sort;

/// What decides the order of the events of a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum EventOrder {
    /// Their position in the list.
    Position,
    /// The index that each has.
    Index,
    /// The time that each has.
    Time,
}

impl EventOrder {
    /// How far a clock may step back, in a recording of this length, without contradicting the order of its events.
    #[must_use]
    pub fn tolerated(span: i64) -> i64 {
        Self::tolerated_between([0, span], Clock::Integers, None)
    }

    /// The same, for a recording with this first and last time. Times that show no unit are taken for nanoseconds.
    #[doc(hidden)]
    pub fn tolerated_between([first, last]: [i64; 2], clock: Clock, unit: Option<i64>) -> i64 {
        let stated = units::ticks_per_second(clock, unit, first);
        let second = stated.unwrap_or(SECOND / units::of_epoch(first, last).unwrap_or(1));
        last.saturating_sub(first).min(second) / 10
    }
}

/// The information about order that events carry besides their position. Filled event by event.
#[derive(Clone, Default, Debug)]
pub(super) struct Marks {
    /// The number of events.
    count: usize,
    /// The time of each event. Empty as soon as one event has no time.
    pub(super) times: Vec<i64>,
    untimed: bool,
    latest: i64,
    /// The longest step back of the time.
    back: i64,
    /// The places of both events of each timeout since the time first stepped back. The operation keeps no end.
    timeouts: Vec<(i64, i64)>,
    /// Index minus place, where that changes: (place, index).
    indices: Vec<(usize, i64)>,
    unindexed: bool,
    /// An index is less than the one before it.
    shuffled: bool,
    last_index: i64,
    /// There are events, and each had a time and an index.
    is_full: bool,
    /// The instants of the events are their times.
    pub(super) by_time: bool,
    /// The instants are no longer the positions.
    is_renumbered: bool,
}

impl Marks {
    /// The history is a list of events.
    pub(super) fn is_list(&self) -> bool {
        self.count > 0
    }

    #[inline]
    fn push(&mut self, time: Option<i64>, index: Option<i64>) {
        match (time, index) {
            (Some(time), Some(index))
                if self.is_full && time >= self.latest && index == self.last_index.wrapping_add(1) =>
            {
                self.times.push(time);
                (self.latest, self.last_index) = (time, index);
            }
            _ => self.push_any(time, index),
        }
        self.count += 1;
    }

    pub(super) fn note_timeout(&mut self, call: i64, answer: i64) {
        if self.back > 0 {
            self.timeouts.push((call, answer));
        }
    }

    /// Handles an event that is not simply the next one.
    fn push_any(&mut self, time: Option<i64>, index: Option<i64>) {
        match time {
            Some(time) if !self.untimed => {
                if self.times.is_empty() {
                    self.latest = time;
                }
                self.times.push(time);
                self.back = self.back.max(self.latest.saturating_sub(time));
                self.latest = self.latest.max(time);
            }
            _ => {
                self.untimed = true;
                self.times = Vec::new();
            }
        }
        match index {
            Some(index) if !self.unindexed => {
                if self.count > 0 {
                    self.shuffled |= index <= self.last_index;
                }
                if self.count == 0 || index != self.last_index.wrapping_add(1) {
                    self.indices.push((self.count, index));
                }
                self.last_index = index;
            }
            _ => {
                self.unindexed = true;
                self.indices = Vec::new();
            }
        }
        self.is_full = !self.untimed && !self.unindexed;
    }

    /// The place of each event in the order of their indices; `None` if two are the same.
    fn ranks(&self) -> Option<Vec<i64>> {
        let mut runs = self.indices.iter().peekable();
        let mut order: Vec<(i64, usize)> = Vec::with_capacity(self.count);
        while let Some(&(place, index)) = runs.next() {
            let end = runs.peek().map_or(self.count, |&&(next, _)| next);
            order.extend((place..end).zip(0..).map(|(place, step)| (index.wrapping_add(step), place)));
        }
        order.sort_by_rank();
        if order.windows(2).any(|pair| pair[0].0 == pair[1].0) {
            return None;
        }
        let mut ranks = vec![0; self.count];
        for (rank, (_, place)) in (0_i64..).zip(order) {
            ranks[place] = rank;
        }
        Some(ranks)
    }
}

impl HistoryBuilder {
    /// Records the order information of the next event of a list: its time, on a clock that all events share, and its index. Call
    /// this once for each instant that is passed to [`invoke`](Self::invoke), [`respond`](Self::respond) and
    /// [`push_event`](Self::push_event). These instants must count from 0.
    #[inline]
    pub fn mark_event(&mut self, time: Option<i64>, index: Option<i64>) {
        self.marks.push(time, index);
    }

    /// Like `mark_event`, for an event that is neither a call nor an answer. If its time is missing, it gets the time of the
    /// previous event.
    pub fn mark_beside(&mut self, time: Option<i64>, index: Option<i64>) {
        let time = time.or(self.marks.times.last().copied());
        self.marks.push(time, index);
    }

    /// Multiplies all times that were recorded so far; false if one would be out of range.
    ///
    /// # Complexity
    /// O(n).
    pub fn scale_times(&mut self, by: i64) -> bool {
        if by == 1 {
            return true;
        }
        let scale = |time: &mut i64| match time.checked_mul(by) {
            _ if *time == NEVER => true,
            Some(scaled) => {
                *time = scaled;
                true
            }
            None => false,
        };
        if self.marks.count > 0 {
            self.marks.latest = self.marks.latest.saturating_mul(by);
            self.marks.back = self.marks.back.saturating_mul(by);
            return self.marks.times.iter_mut().all(scale);
        }
        let events = self.events.iter_mut().filter_map(|event| event.time.as_mut());
        let events = events.chain(self.until_of.values_mut());
        self.busy.forget();
        self.columns.start.iter_mut().chain(&mut self.columns.end).chain(events).all(scale)
    }

    /// Puts the events in the order that they record, or in the wanted order. Returns that order if it is not the order of the
    /// list. This applies only to lists whose events were all [marked](Self::mark_event). Other lists stay as they are.
    ///
    /// # Complexity
    /// O(1) where the clock never steps back and indices ascend; else O(n log n).
    pub fn order_events(&mut self, wanted: Option<EventOrder>) -> Option<EventOrder> {
        if self.marks.count == 0 || self.columns.start.len() != self.len() {
            return None;
        }
        // If each client counts by itself, the indices say nothing about the order between clients.
        let ranks = (!self.marks.unindexed && self.marks.shuffled).then(|| self.marks.ranks());
        let indexed = !self.marks.unindexed && ranks != Some(None);
        let timed = !self.marks.untimed;
        let order = match wanted {
            None if indexed => EventOrder::Index,
            None if timed && self.marks.back > 0 && self.clock_contradicts() => EventOrder::Time,
            None => EventOrder::Position,
            Some(EventOrder::Index) if !indexed => EventOrder::Position,
            Some(EventOrder::Time) if !timed => EventOrder::Position,
            Some(order) => order,
        };
        match order {
            EventOrder::Position => return None,
            EventOrder::Index => {
                let ranks = ranks.flatten()?;
                if timed {
                    let mut times = vec![0; ranks.len()];
                    for (&rank, &time) in ranks.iter().zip(&self.marks.times) {
                        times[place(rank)] = time;
                    }
                    self.marks.times = times;
                }
                self.renumber(&ranks);
            }
            EventOrder::Time => {
                let times = std::mem::take(&mut self.marks.times);
                self.marks.by_time = true;
                self.renumber(&times);
            }
        }
        Some(order)
    }

    /// Says how many nanoseconds one unit of the written times has.
    #[doc(hidden)]
    pub fn set_time_unit(&mut self, nanoseconds: Option<i64>) {
        self.machines.time_unit = nanoseconds;
    }

    /// Says that calls were widened, because times are written with this resolution.
    #[doc(hidden)]
    pub fn set_widened_by(&mut self, ticks: Option<i64>) {
        self.machines.widened_by = ticks;
    }

    /// The processes, starts and ends of the operations. No end may be moved before its start.
    #[doc(hidden)]
    pub fn intervals_mut(&mut self) -> (&[crate::history::ProcessId], &[i64], &mut [i64]) {
        self.busy.forget();
        (&self.columns.process, &self.columns.start, &mut self.columns.end)
    }

    /// Whether an answer is older than an event before its call, by more than clocks can differ.
    fn clock_contradicts(&self) -> bool {
        let first = self.marks.times.iter().copied().min().unwrap_or_default();
        self.lateness()
            > EventOrder::tolerated_between([first, self.marks.latest], self.written, self.machines.time_unit)
    }

    /// The most ticks by which an answer is older than an event before its call, while the positions are the order.
    #[doc(hidden)]
    pub fn lateness(&self) -> i64 {
        let (times, columns) = (&self.marks.times, &self.columns);
        if self.marks.back == 0 || self.marks.untimed || self.marks.is_renumbered {
            return 0;
        }

        let mut latest = Vec::with_capacity(times.len());
        let mut so_far = i64::MIN;
        for &time in times {
            latest.push(so_far);
            so_far = so_far.max(time);
        }

        let answered = columns.start.iter().zip(&columns.end).filter(|&(_, &end)| end != NEVER);
        answered
            .chain(self.marks.timeouts.iter().map(|(start, end)| (start, end)))
            .map(|(&start, &end)| latest[place(start)].saturating_sub(times[place(end)]))
            .fold(0, i64::max)
    }

    /// Whether every event has an index.
    #[doc(hidden)]
    pub fn has_indices(&self) -> bool {
        !self.marks.unindexed
    }

    /// Gives the event at each place another instant.
    fn renumber(&mut self, instants: &[i64]) {
        let moved = |instant: &mut i64| {
            if *instant != NEVER {
                *instant = instants[place(*instant)];
            }
        };
        self.busy.forget();
        self.marks.is_renumbered = true;
        self.columns.start.iter_mut().for_each(moved);
        self.columns.end.iter_mut().for_each(moved);
        self.events.iter_mut().filter_map(|Event { time, .. }| time.as_mut()).for_each(moved);
    }

    /// Refuses an order of events that puts a response before its invocation.
    pub(super) fn check_renumbered(&self) -> Result<(), HistoryError> {
        if !self.marks.is_renumbered {
            return Ok(());
        }

        let mut spans = self.columns.start.iter().zip(&self.columns.end).enumerate();
        let Some((index, (&start, &end))) = spans.find(|(_, (start, end))| end < start) else {
            return Ok(());
        };
        let op = OpId::from_index(index);
        Err(HistoryError::EndBeforeStart { op, line: self.lines.get(op), start, end })
    }
}

fn place(instant: i64) -> usize {
    usize::try_from(instant).expect("events count from 0")
}

impl History {
    /// Whether a list of events has a recorded clock in addition to its order.
    #[must_use]
    pub fn has_clock(&self) -> bool {
        !self.clock.is_empty()
    }

    /// The same history with the times of the recorded clock instead of the positions of events. Anything that is measured in
    /// time uses this. A process's operations keep their order: a small step back of the clock between them is ignored.
    ///
    /// # Complexity
    /// O(n).
    #[must_use]
    pub fn by_clock(&self) -> Self {
        let mut copy = self.clone();
        if !self.has_clock() {
            return copy;
        }
        let history = &mut *copy;
        let clock = std::mem::take(&mut history.clock);
        let at = |instant: i64| if instant == NEVER { NEVER } else { clock[place(instant)] };
        // Different instants may have the same clock reading.
        history.apart = false;
        for process in (0..self.process_count()).map(ProcessId::from_index) {
            let mut now = i64::MIN;
            for op in self.program_order(process) {
                let (start, end) =
                    (&mut history.columns.start[op.index()], &mut history.columns.end[op.index()]);
                *start = at(*start).max(now);
                *end = at(*end).max(*start);
                now = if *end == NEVER { *start } else { *end };
            }
        }
        for event in &mut history.events {
            event.time = event.time.map(at);
        }
        copy
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Function, HistoryBuilder, Micro, OpId, Operation, Outcome, Response};

    /// A list of events, each given as (process, is it a call, time, index).
    fn list(events: &[(i64, bool, i64, Option<i64>)]) -> HistoryBuilder {
        let mut builder = HistoryBuilder::new();
        let key = builder.anonymous_key();
        for (position, &(process, is_call, time, index)) in (0_i64..).zip(events) {
            builder.mark_event(Some(time), index);
            let (process, value) = (builder.process_int(process), builder.int(position));
            let micros = [Micro::new(Function::Write, key, value)];
            if is_call {
                let call =
                    Operation { start: Some(position), ..Operation::new(process, Function::Write, &micros) };
                builder.invoke(&call).unwrap();
            } else {
                let (outcome, time) = (Outcome::Ok, position);
                let answer =
                    Response { process, function: None, outcome, answer: None, values: &[], time, line: 0 };
                builder.respond(&answer).unwrap();
            }
        }
        builder
    }

    fn spans(builder: HistoryBuilder) -> Vec<(i64, i64)> {
        let history = builder.finish().unwrap();
        history.ops().map(|op: OpId| (history.start(op), history.end(op))).collect()
    }

    #[test]
    fn logs_one_behind_the_other_go_by_time() {
        let mut logs =
            list(&[(0, true, 50, None), (0, false, 90, None), (1, true, 40, None), (1, false, 60, None)]);
        assert_eq!(logs.order_events(None), Some(EventOrder::Time));
        assert_eq!(spans(logs), [(50, 90), (40, 60)]);
    }

    #[test]
    fn a_recorder_that_steps_back_is_believed() {
        // The second call was stamped before the first answer, and written after it; its own answer came later.
        let events = [(0, true, 10, None), (0, false, 20, None), (1, true, 15, None), (1, false, 30, None)];
        let mut list = list(&events);
        assert_eq!(list.clone().order_events(None), None);
        assert_eq!(list.order_events(Some(EventOrder::Time)), Some(EventOrder::Time));
        assert_eq!(spans(list), [(10, 20), (15, 30)]);
    }

    #[test]
    fn clients_that_count_by_themselves_go_by_time() {
        let events = [
            (0, true, 50, Some(0)),
            (0, false, 90, Some(1)),
            (1, true, 40, Some(0)),
            (1, false, 60, Some(1)),
        ];
        assert_eq!(list(&events).order_events(None), Some(EventOrder::Time));
    }

    #[test]
    fn no_order_puts_a_response_before_its_invocation() {
        for order in [EventOrder::Index, EventOrder::Time] {
            let mut list = list(&[(0, true, 9, Some(5)), (0, false, 2, Some(1))]);
            assert_eq!(list.order_events(Some(order)), Some(order));
            assert!(matches!(list.finish(), Err(HistoryError::EndBeforeStart { .. })));
        }
    }

    #[test]
    fn an_index_comes_before_all_else() {
        let events =
            [(0, true, 5, Some(7)), (0, false, 6, Some(8)), (1, true, 1, Some(2)), (1, false, 2, Some(3))];
        let mut list = list(&events);
        assert_eq!(list.clone().order_events(Some(EventOrder::Position)), None);
        assert_eq!(list.order_events(None), Some(EventOrder::Index));
        let history = list.finish().unwrap();
        assert_eq!((history.start(OpId(0)), history.end(OpId(1))), (2, 1));
        let clocked = history.by_clock();
        assert_eq!((clocked.start(OpId(0)), clocked.end(OpId(1)), clocked.has_clock()), (5, 2, false));
    }
}
