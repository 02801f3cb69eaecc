//! The times and indices of a list of events, and how the list gets the order that is
//! [chosen](crate::history::orders) by them.

mod disagreement;

use super::HistoryBuilder;
use crate::history::orders::{Disagreement, EventOrder, Index, Orders};
use crate::history::{Event, History, HistoryError, MadeUpTimes, NEVER, OpId, ProcessId};
use disagreement::Span;
use tribunal_base::sort::Sort;

/// The information about order that events carry besides their position. Filled event by event.
#[derive(Clone, Default, Debug)]
pub(super) struct Marks {
    /// The number of events.
    count: usize,
    /// The time of each event. Empty as soon as one event has no time.
    pub(super) times: Vec<i64>,
    untimed: bool,
    /// The events without a time that came before all others, and are no calls or answers.
    leading: usize,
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
                    self.times.resize(self.leading, time);
                }
                self.times.push(time);
                self.back = self.back.max(self.latest.saturating_sub(time));
                self.latest = self.latest.max(time);
            }
            None if self.leading > self.count => {}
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
        self.is_full = !self.times.is_empty() && !self.unindexed;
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

    /// The same, unless the indices only count the lines. If each client counts by itself, they say nothing
    /// about the order between clients.
    fn independent_ranks(&self) -> Option<Vec<i64>> {
        if self.unindexed || !self.shuffled { None } else { self.ranks() }
    }

    fn times_by(&self, ranks: &[i64]) -> Vec<i64> {
        let mut times = vec![0; self.times.len()];
        for (&rank, &time) in ranks.iter().zip(&self.times) {
            times[place(rank)] = time;
        }
        times
    }
}

#[doc(hidden)]
impl HistoryBuilder {
    /// Records the order information of the next event of a list: its time, on a clock that all events share, and its index. Call
    /// this once for each instant that is passed to [`invoke`](Self::invoke), [`respond`](Self::respond) and
    /// [`push_event`](Self::push_event). These instants must count from 0.
    #[inline]
    pub fn mark_event(&mut self, time: Option<i64>, index: Option<i64>) {
        self.marks.push(time, index);
    }

    /// Like `mark_event`, for an event that is neither a call nor an answer. If its time is missing, it gets the time of the
    /// previous event, or else of the next.
    pub fn mark_beside(&mut self, time: Option<i64>, index: Option<i64>) {
        let time = time.or(self.marks.times.last().copied());
        if time.is_none() && self.marks.leading == self.marks.count {
            self.marks.leading += 1;
        }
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
        let events = events.chain(self.details.until_of.values_mut());
        self.busy.forget();
        self.columns.start.iter_mut().chain(&mut self.columns.end).chain(events).all(scale)
    }

    /// What the events say about their order.
    pub fn orders(&self) -> Orders {
        let marks = &self.marks;
        if marks.count == 0 || marks.is_renumbered || self.columns.start.len() != self.len() {
            return Orders::default();
        }

        let ranks = marks.independent_ranks();
        let index = match ranks {
            Some(_) => Index::Independent,
            None if marks.unindexed || marks.shuffled => Index::Absent,
            None => Index::CountsLines,
        };
        let times = match &ranks {
            _ if marks.times.is_empty() => None,
            Some(ranks) => Some(self.disagreement(&marks.times_by(ranks), |instant| ranks[place(instant)])),
            None if marks.back > 0 => Some(self.disagreement(&marks.times, |instant| instant)),
            None => {
                let has_ties = marks.times.windows(2).any(|two| two[0] == two[1]);
                Some(Disagreement { removes_order: has_ties, ..Disagreement::default() })
            }
        };
        Orders { is_joined: false, index, times }
    }

    /// `times` are in the listed order, and `rank` finds an event in it.
    fn disagreement(&self, times: &[i64], rank: impl Fn(i64) -> i64 + Copy) -> Disagreement {
        let columns = &self.columns;
        let span = move |op: usize| Span {
            process: columns.process[op],
            call: place(rank(columns.start[op])),
            answer: Some(columns.end[op]).filter(|&end| end != NEVER).map(|end| place(rank(end))),
        };
        let timeouts = self.marks.timeouts.iter().map(|&(call, end)| (place(rank(call)), place(rank(end))));

        let first = times.iter().copied().min().unwrap_or_default();
        let tolerance =
            EventOrder::tolerated_between([first, self.marks.latest], self.run.written, self.run.time_unit);
        disagreement::measure(times, (0..self.len()).map(span), timeouts, tolerance)
    }

    /// Puts the events in an order that was chosen among their [`orders`](Self::orders).
    pub fn put_in_order(&mut self, order: EventOrder) {
        match order {
            EventOrder::Position => {}
            EventOrder::Index => {
                let Some(ranks) = self.marks.independent_ranks() else { return };
                self.marks.times = self.marks.times_by(&ranks);
                self.renumber(&ranks);
            }
            EventOrder::Time => {
                let times = std::mem::take(&mut self.marks.times);
                self.marks.by_time = true;
                self.renumber(&times);
            }
        }
    }

    /// Takes the indices of the events for remarks.
    pub fn forget_indices(&mut self) {
        self.marks.unindexed = true;
    }

    /// The process of each operation, if the operations have no times.
    pub fn untimed_processes(&self) -> Option<&[ProcessId]> {
        if self.columns.start.is_empty() { Some(&self.columns.process) } else { None }
    }

    /// Says how many nanoseconds one unit of the written times has.
    pub fn set_time_unit(&mut self, nanoseconds: Option<i64>) {
        self.run.time_unit = nanoseconds;
    }

    /// Says that the times only count the events.
    pub fn set_counts_events(&mut self) {
        self.run.counts_events = true;
    }

    /// Says that calls were widened, because times are written with this resolution.
    pub fn set_widened_by(&mut self, ticks: Option<i64>) {
        self.run.widened_by = ticks;
    }

    /// Says that some of the times were not recorded.
    pub fn set_made_up_times(&mut self, times: MadeUpTimes) {
        self.run.made_up_times = Some(times);
    }

    /// The processes, starts and ends of the operations. No end may be moved before its start.
    pub fn intervals_mut(&mut self) -> (&[crate::history::ProcessId], &[i64], &mut [i64]) {
        self.busy.forget();
        (&self.columns.process, &self.columns.start, &mut self.columns.end)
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
        Err(HistoryError::EndBeforeStart { op, line: self.details.lines.get(op), start, end })
    }
}

fn place(instant: i64) -> usize {
    usize::try_from(instant).expect("events count from 0")
}

#[doc(hidden)]
impl History {
    /// Whether a list of events has a recorded clock in addition to its order.
    #[must_use]
    pub fn has_clock(&self) -> bool {
        self.run.clock.is_some()
    }

    /// Whether the recorded clock orders the operations and the crashes as the list of events does.
    pub fn is_ordered_by_clock(&self) -> bool {
        // The end of a lease has been compared with the events already.
        let Some(clock) = self.run.clock.as_deref().filter(|_| !self.has_deadlines()) else { return false };
        let crashes = self.crashes().filter_map(|(_, instant)| instant);
        let starts = self.columns.start.iter().copied().chain(crashes.clone());
        let ends = self.columns.end.iter().copied().chain(crashes).filter(|&end| end != NEVER);
        let mut events =
            Vec::from_iter(starts.map(|start| (start, false)).chain(ends.map(|end| (end, true))));
        events.sort_by_rank();

        // An end and a start at the same time would overlap.
        let is_in_order = |pair: &[(i64, bool)]| {
            let [first, second] = [pair[0].0, pair[1].0].map(|instant| clock[place(instant)]);
            first < second || first == second && (!pair[0].1 || pair[1].1)
        };
        events.last().is_none_or(|last| place(last.0) < clock.len()) && events.windows(2).all(is_in_order)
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
        let clock = history.run.clock.take().unwrap_or_default();
        let at = |instant: i64| if instant == NEVER { NEVER } else { clock[place(instant)] };
        // Different instants may have the same clock reading.
        history.apart = false;
        for process in (0..self.process_count()).map(ProcessId::from_index) {
            let mut now = i64::MIN;
            for op in self.program_order(process) {
                let (start, end) =
                    (&mut history.columns.start[op.index()], &mut history.columns.end[op.index()]);
                let recorded = (at(*start), at(*end));
                *start = recorded.0.max(now);
                *end = recorded.1.max(*start);
                if recorded != (*start, *end) {
                    history.run.made_up_times = Some(MadeUpTimes::StepsBack);
                }
                now = if *end == NEVER { *start } else { *end };
            }
        }
        for event in &mut history.events {
            event.time = event.time.map(at);
        }
        copy
    }

    /// The same history with the instants of another one, which was built from the same events in another
    /// order. `None` if that has other operations.
    pub fn ordered_like(&self, other: &Self) -> Option<Self> {
        if self.columns.process != other.columns.process {
            return None;
        }

        let mut copy = self.clone();
        let history = &mut *copy;
        history.columns.start.clone_from(&other.columns.start);
        for (end, &other) in history.columns.end.iter_mut().zip(&other.columns.end) {
            // Another reading may have made the outcome unknown.
            *end = if *end == NEVER { NEVER } else { other };
        }
        history.order.clone_from(&other.order);
        history.apart = false;
        history.run.clock.clone_from(&other.run.clock);
        history.events.clone_from(&other.events);
        Some(copy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl HistoryBuilder {
        /// Chooses the order as a reader does. Returns it if it is not that of the positions.
        fn order_events(&mut self, wanted: Option<EventOrder>) -> Option<EventOrder> {
            let order = self.orders().choose(wanted).taken;
            self.put_in_order(order);
            Some(order).filter(|&order| order != EventOrder::Position)
        }
    }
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
    fn an_index_that_counts_lines_yields_to_the_times() {
        let events =
            [(0, true, 50, Some(1)), (0, false, 90, Some(2)), (1, true, 4, Some(5)), (1, false, 6, Some(9))];
        assert_eq!(list(&events).order_events(None), Some(EventOrder::Time));
    }

    #[test]
    fn an_annotation_needs_no_time_even_before_all_events() {
        let mut builder = HistoryBuilder::new();
        builder.mark_beside(None, Some(0));
        builder.mark_beside(None, Some(1));
        builder.mark_event(Some(7), Some(2));
        assert_eq!(builder.marks.times, [7, 7, 7]);
    }

    #[test]
    fn an_index_with_an_order_of_its_own_comes_before_all_else() {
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
