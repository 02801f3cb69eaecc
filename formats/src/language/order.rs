//! The order of records, and what the user is told about it. [`Orders::choose`] decides it for all formats.

pub(crate) mod events;
pub(crate) mod operations;
pub(crate) mod ties;

use super::risk::Risk;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::clock::{DAY, Timed, Typed, Unit};
use crate::format::ReadOptions;
use crate::mapping::{Hint, Warning};
use tribunal_history::advice::{Message, Phrase, Setting, say};
use tribunal_history::history::orders::{Choice, Disagreement, Doubt, Index, Offsets, Orders};
use tribunal_history::history::{Clock as Written, EventOrder as By, HistoryBuilder, ProcessId, units};
use tribunal_history::spec::SpecKind;

/// What an assumption about the order is about.
const LINES: &str = "the order of the lines";

/// A note about answers that say more than any data type checks.
pub(crate) fn fences(answers: u64) -> Option<String> {
    let note = format!("{answers} answers to an acquire have a value that is no fence: it was not checked");
    (answers > 0).then_some(note)
}

/// Chooses the data type of a history with a drain, if none was named. Jepsen's tests that drain a queue do
/// not check its order.
pub(crate) fn drains(builder: &mut HistoryBuilder, options: &ReadOptions) -> Option<(Phrase, Assumption)> {
    if !builder.has_drains() || builder.spec().is_some() || options.spec.is_some() {
        return None;
    }
    builder.set_spec("bag");
    let note = say("a queue that is drained is taken for one without order, a bag");
    let note = note.aside(Setting::spec(SpecKind::Queue) + ": first in, first out");

    let taken = Hint::spec("the queue has no order", SpecKind::Bag.name());
    let other = Hint::spec("the queue is first in, first out", SpecKind::Queue.name());
    let method = Method::DataType { spec: SpecKind::Queue, functions: &[], is_reversed: false };
    Some((
        note,
        Assumption::about(AssumptionKind::FunctionName, "a drain", 0, taken).or_by(
            method,
            other,
            Risk::MayHide,
        ),
    ))
}

/// The note about some records whose order is not that of their lines.
pub(crate) fn note(records: &str, taken: By) -> Option<Phrase> {
    let by = match taken {
        By::Index => "their index, not in that of the file",
        By::Time => "their time, which contradicts that of the file",
        _ => return None,
    };
    let note = say(format!("{records} are in the order of {by}"));
    Some(note.aside(Setting::order("position") + ": as they stand"))
}

/// The warning about records that should be sorted, where the reader cannot do that.
pub(crate) fn unsorted() -> Warning {
    let text = Message::new("times or indices contradict the order of the lines, which was used");
    Warning::new(text.help("sort the lines").or(say("use ") + Setting::order("position")))
}

/// The assumption that a choice is right, if it leaves a doubt. `method` makes the history of the other
/// order.
pub(crate) fn assumption(choice: Choice, method: impl FnOnce(By) -> Method) -> Option<Assumption> {
    let (other, doubt) = choice.other?;
    let risks: &[Risk] = match doubt {
        Doubt::Remote => &[Risk::Explains],
        Doubt::Slight => &[Risk::MayHide, Risk::Explains],
        Doubt::Open => &[Risk::Both],
    };

    let method = method(other);
    let assumption = Assumption::about(AssumptionKind::Order, LINES, 0, hint(choice.taken));
    Some(
        risks
            .iter()
            .fold(assumption, |assumption, &risk| assumption.or_by(method.clone(), hint(other), risk)),
    )
}

fn hint(order: By) -> Hint {
    match order {
        By::Time => Hint::option("the times give the order", Setting::order("time")),
        By::Index => Hint::option(
            "the index gives the order",
            say("sort the lines by it, and use ") + Setting::order("position"),
        ),
        _ => Hint::option("the lines give the order", Setting::order("position")),
    }
}

/// What integer times show about their unit.
pub(crate) struct TimeScale {
    pub(crate) length: i64,
    pub(crate) is_since_epoch: bool,
    pub(crate) has_long_operations: bool,
}

/// Jepsen's threads read the clock a moment before they append an event, and its lists are right all the same.
pub(crate) fn is_usual_for_jepsen(times: &Disagreement, scale: impl FnOnce() -> TimeScale) -> bool {
    /// In nanoseconds.
    const MILLISECOND: i64 = 1_000_000;

    if times.is_in_pairs || times.step > times.tolerance {
        return false;
    }
    if times.lateness == 0 {
        return true;
    }

    // Jepsen counts nanoseconds from the start of a test. Other recorders write the same format with other clocks.
    let TimeScale { length, is_since_epoch, has_long_operations } = scale();
    let may_be_milliseconds = length <= DAY / MILLISECOND && !has_long_operations;
    let is_long_in_milliseconds =
        times.lateness > By::tolerated_between([0, length], Written::Integers, Some(MILLISECOND));
    !is_since_epoch && !(may_be_milliseconds && is_long_in_milliseconds)
}

/// Measures how the times of events disagree with the order in which they come, where a reader keeps no list
/// of them.
#[derive(Clone, Default, Debug)]
pub(crate) struct Clock {
    /// An event has no time, or the options name the order.
    off: bool,
    unit: Unit,
    /// The earliest and the latest time so far.
    span: Option<(i64, i64)>,
    /// The latest time before the last call of each process.
    before: Vec<Option<i64>>,
    /// The greatest amount by which an answer was too old, and its line.
    worst: Option<(i64, u64)>,
    /// The longest step back of the time.
    step: i64,
    /// The latest time of a call.
    latest_call: Option<i64>,
    /// An answer was older than a call before it.
    adds_order: bool,
    /// Set if the events have an index, which stands if the clocks of the clients only differ.
    offsets: Option<Offsets>,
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
            None if matches!(typed, Typed::Local(_)) && self.offsets.is_none() => {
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
                self.latest_call = self.latest_call.max(Some(time));
            } else {
                self.adds_order |= Some(time) < self.latest_call;
            }
            if !is_call && let Some(before) = self.before.get(place).copied().flatten() {
                let late = before.saturating_sub(time);
                self.worst = self.worst.filter(|&(worst, _)| worst >= late).or(Some((late, line)));
            }
            // Most streams never step back, and need not pay for this.
            if let Some(offsets) = &mut self.offsets
                && self.worst.is_some_and(|(late, _)| late > 0)
            {
                offsets.add(process, time);
            }
        }
        let (first, last) = self.span.unwrap_or((time, time));
        self.step = self.step.max(last.saturating_sub(time));
        self.span = Some((first.min(time), last.max(time)));
    }

    /// Notes that the events have an index.
    pub(crate) fn note_index(&mut self) {
        self.offsets.get_or_insert_default();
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
        let (_, line) = self.worst?;
        (self.orders(unit).choose(None).taken == By::Time).then_some(line)
    }

    /// How much the order of the times puts a result in question, if the order of the list stands.
    pub(crate) fn doubt(&self, unit: Option<i64>, is_of_jepsen: bool) -> Option<Doubt> {
        let (orders, (first, last)) = (self.orders(unit), self.span?);
        let scale = || TimeScale {
            length: last.saturating_sub(first),
            is_since_epoch: units::of_epoch(first, last).is_some(),
            has_long_operations: false,
        };
        if is_of_jepsen
            && self.unit.clock() == Written::Integers
            && is_usual_for_jepsen(&orders.times?, scale)
        {
            return None;
        }
        match orders.choose(None).other {
            Some((By::Time, doubt)) => Some(doubt),
            _ => None,
        }
    }

    fn orders(&self, unit: Option<i64>) -> Orders {
        let Some((first, last)) = self.span.filter(|_| !self.off) else { return Orders::default() };
        let mut times = Disagreement {
            step: self.step,
            lateness: self.worst.map_or(0, |(late, _)| late),
            tolerance: By::tolerated_between([first, last], self.unit.clock(), unit),
            adds_order: self.adds_order,
            ..Disagreement::default()
        };
        let mut index = Index::Absent;
        if let Some(offsets) = &self.offsets {
            offsets.explain(&mut times);
            index = Index::CountsLines;
        }
        Orders { is_joined: false, index, times: Some(times) }
    }

    #[cold]
    fn rescale(&mut self, by: i64) {
        let scale = |time: &mut i64| *time = time.saturating_mul(by);
        self.before.iter_mut().flatten().chain(&mut self.latest_call).for_each(scale);
        if let Some((first, last)) = &mut self.span {
            scale(first);
            scale(last);
        }
        scale(&mut self.step);
        if let Some((late, _)) = &mut self.worst {
            scale(late);
        }
        // The same steps come again in the new unit.
        if let Some(offsets) = &mut self.offsets {
            *offsets = Offsets::default();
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
