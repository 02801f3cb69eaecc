//! The order of the events in a list, and notes about it for the user. One rule applies to all formats.

use super::risk::Risk;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::clock::{Timed, Typed, Unit};
use crate::format::{EventOrder, ReadOptions};
use crate::mapping::Hint;
use tribunal_base::sort::Sort;
use tribunal_history::history::units::SECOND;
use tribunal_history::history::{EventOrder as By, History, HistoryBuilder, ProcessId};

/// A note about answers that say more than any data type checks.
pub(crate) fn fences(answers: u64) -> Option<String> {
    let note = format!("{answers} answers to an acquire have a value that is no fence: it was not checked");
    (answers > 0).then_some(note)
}

/// Chooses the data type of a history with a drain, if none was named.
pub(crate) fn drains(builder: &mut HistoryBuilder, options: &ReadOptions) -> Option<String> {
    if !builder.has_drains() || builder.spec().is_some() || options.spec.is_some() {
        return None;
    }
    builder.set_spec("bag");
    Some(
        "a queue that is drained is taken for one without order, a bag (--spec queue: first in, first out)"
            .into(),
    )
}

/// Puts the events into the requested order, or the order that they record. Returns a note if that is not their order in the
/// list.
pub(crate) fn settle(builder: &mut HistoryBuilder, wanted: Option<EventOrder>) -> Option<String> {
    let asked = wanted.map(|wanted| match wanted {
        EventOrder::Position => By::Position,
        EventOrder::Time => By::Time,
    });
    let found = builder.order_events(asked);
    let note = match (asked, found) {
        (Some(By::Time), None) => "some events have no time: they are in the order in which they stand",
        (Some(_), _) | (_, None) => return None,
        (None, Some(By::Index)) => {
            "events are in the order of their index, not in that of the file (--order position: as they stand)"
        }
        (None, Some(_)) => {
            "events are in the order of their time, which contradicts that of the file (--order position: as they stand)"
        }
    };
    Some(note.into())
}

/// For events that have kept their positions, although one is this many ticks late: the assumption that ticks are nanoseconds.
pub(crate) fn assumed_unit(history: &History, lateness: i64) -> Option<Assumption> {
    const DAY: i64 = 86_400 * SECOND;
    if lateness == 0
        || history.ticks_per_second().or(history.epoch_unit()).is_some()
        || history.ticks_per_unit() > 1
    {
        return None;
    }

    let length = history.length();
    let contradicts = |&unit: &i64| {
        length <= DAY / unit && lateness > By::tolerated_between([0, length], history.clock(), Some(unit))
    };
    let unit = [1_000, 1_000_000].into_iter().find(contradicts)?;
    let assumption = Assumption::about(
        AssumptionKind::TimeUnit,
        "the time of an event that is out of order",
        0,
        Hint::unit(1),
    );
    Some(assumption.or_by(Method::ByClock, Hint::unit(unit), Risk::Both))
}

/// Orders the events of several files by their times, or else by their indices. Returns false if they have neither.
pub(crate) fn across_files(builder: &mut HistoryBuilder, notes: &mut Vec<String>) -> bool {
    let is_ordered = [By::Time, By::Index].into_iter().any(|by| builder.order_events(Some(by)).is_some());
    if !is_ordered {
        notes.push("some events have no \"time\", so nothing orders those of different files".into());
    }
    is_ordered
}

/// Events that are held back until the last one is read. The first was an answer, so they are listed newest first, as log viewers
/// export them, or in no order at all.
#[derive(Debug)]
pub(crate) struct Backwards<T>(Vec<(Place, T)>);

/// The index of an event, and its time: whole units, and billionths.
type Place = (Option<i64>, Option<(i64, u32)>);

impl<T> Backwards<T> {
    /// Begins with the first event.
    pub(crate) fn new(place: Place, event: T) -> Self {
        Self(vec![(place, event)])
    }

    /// Holds one more event back.
    pub(crate) fn push(&mut self, place: Place, event: T) {
        self.0.push((place, event));
    }

    /// The events in the order of their index or their time, with a note that says so. If some have neither, the order is
    /// unchanged.
    pub(crate) fn sorted(mut self) -> (Vec<T>, Option<String>) {
        let all = |has: fn(&Place) -> bool| self.0.iter().all(|(place, _)| has(place));
        let by = if all(|(index, _)| index.is_some()) {
            // Of two events at the same instant, the one further down is older.
            self.0.reverse();
            self.0.sort_by_rank_of(|((index, _), _)| *index);
            "index"
        } else if all(|(_, time)| time.is_some()) {
            self.0.reverse();
            self.0.sort_by_rank_of(|((_, time), _)| *time);
            "time"
        } else {
            return (self.0.into_iter().map(|(_, event)| event).collect(), None);
        };
        let note = format!("the list begins with an answer: its events were put in the order of their {by}");
        (self.0.into_iter().map(|(_, event)| event).collect(), Some(note))
    }
}

/// Detects whether the times of events contradict the order in which they come, by the rule of [`HistoryBuilder::order_events`]:
/// an answer is older than an event before its call. It is used for events that are checked as they come.
#[derive(Clone, Default, Debug)]
pub(crate) struct Clock {
    /// An event has no time, or has an index, which has priority.
    off: bool,
    unit: Unit,
    /// The earliest and the latest time so far.
    span: Option<(i64, i64)>,
    /// The latest time before the last call of each process.
    before: Vec<Option<i64>>,
    /// The greatest amount by which an answer was too old, and its line.
    worst: Option<(i64, u64)>,
}

impl Clock {
    /// Adds an event: its time and, for a client event, the process and whether it is a call.
    pub(crate) fn event(&mut self, time: Option<Typed>, client: Option<(ProcessId, bool)>, line: u64) {
        if self.off {
            return;
        }
        let Some(typed) = time else { return };
        let time = match self.unit.take(typed) {
            Some(Timed::At(time)) => time,
            Some(Timed::Rescaled { time, by }) => {
                self.rescale(by);
                time
            }
            // Only all times together could show whether it is in order.
            None if matches!(typed, Typed::Local(_)) => {
                self.worst = Some((i64::MAX, line));
                return;
            }
            None => return,
        };
        let latest = self.span.map(|(_, latest)| latest);
        if let Some((process, is_call)) = client {
            let place = process.index();
            if is_call {
                self.before.resize(self.before.len().max(place + 1), None);
                self.before[place] = latest;
            } else if let Some(before) = self.before.get(place).copied().flatten() {
                let late = before.saturating_sub(time);
                self.worst = self.worst.filter(|&(worst, _)| worst >= late).or(Some((late, line)));
            }
        }
        let (first, last) = self.span.unwrap_or((time, time));
        self.span = Some((first.min(time), last.max(time)));
    }

    /// Stops checking, because something else orders the events.
    pub(crate) fn switch_off(&mut self) {
        self.off = true;
    }

    /// Whether later events may contradict the order.
    pub(crate) fn is_on(&self) -> bool {
        !self.off && self.span.is_some()
    }

    /// The line that contradicts the order, if one does. `unit` is the one that the recording states.
    pub(crate) fn contradicts(&self, unit: Option<i64>) -> Option<u64> {
        let ((first, last), (late, line)) = (self.span?, self.worst?);
        (!self.off && late > By::tolerated_between([first, last], self.unit.clock(), unit)).then_some(line)
    }

    #[cold]
    fn rescale(&mut self, by: i64) {
        let scale = |time: &mut i64| *time = time.saturating_mul(by);
        self.before.iter_mut().flatten().for_each(scale);
        if let Some((first, last)) = &mut self.span {
            scale(first);
            scale(last);
        }
        if let Some((late, _)) = &mut self.worst {
            scale(late);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_contradicts_a_stream_as_it_does_a_list() {
        let mut clock = Clock::default();
        let mut event = |process, is_call, time, line| {
            let client = Some((ProcessId::from_index(process), is_call));
            clock.event(Typed::parse(time), client, line);
            clock.contradicts(None)
        };
        // A recorder that steps back: the second call was stamped before the first answer, and written after it.
        for (line, (process, is_call, time)) in
            (1..).zip([(0, true, "10"), (0, false, "20"), (1, true, "15"), (1, false, "30")])
        {
            assert_eq!(event(process, is_call, time, line), None);
        }
        // Another client's log after the first one's.
        assert_eq!(event(2, true, "12.5", 5), None);
        assert_eq!(event(2, false, "13", 6), Some(6));
        clock.switch_off();
        assert_eq!(clock.contradicts(None), None, "not every event has a time");
    }
}
