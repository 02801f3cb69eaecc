//! Gives a history the order that its records speak for, and keeps the other one as an assumption.

use super::{Draft, Style};
use crate::assumption::Method;
use crate::clock::Typed;
use crate::error::FormatError;
use crate::mapping::Warning;
use crate::names::Member;
use crate::order::events::SortedBy;
use crate::order::{self, TimeScale, operations, ties};
use crate::recording::Mode;
use crate::words;
use tribunal_history::advice::Setting;
use tribunal_history::history::orders::{Choice, Doubt, Index, Orders};
use tribunal_history::history::{Clock, Datum, EventOrder as By, History, HistoryBuilder, OpId};

impl Draft<'_> {
    /// Notes that the events have been sorted before they came here.
    pub(in crate::history::native) fn note_sorted(&mut self, by: SortedBy) {
        self.notes.push(by.note());
        self.sorted_by = Some(by);
    }

    /// Makes the history of a list of events.
    pub(super) fn build_events(&mut self, mut builder: HistoryBuilder) -> Result<History, FormatError> {
        let options = self.source.options;
        if matches!(self.sorted_by, Some(SortedBy::Reversal | SortedBy::Time)) {
            builder.forget_indices();
        }
        let orders = Orders { is_joined: options.is_joined, ..builder.orders() };
        let implied = if self.sorted_by == Some(SortedBy::Time) { Some(By::Time) } else { None };
        let choice = orders.choose(options.wanted_order().or(implied));

        // The times replace the positions, so only a copy can show the listed order later. Concatenated logs
        // are not worth one.
        let is_listed_in_question = match choice.other {
            Some((_, Doubt::Remote)) => orders.index != Index::Absent,
            other => other.is_some(),
        };
        let listed = match choice.other {
            Some((other, _)) if choice.taken == By::Time && is_listed_in_question => {
                let mut copy = builder.clone();
                copy.put_in_order(other);
                self.complete(copy).ok().map(|history| (other, history))
            }
            _ => None,
        };

        builder.put_in_order(choice.taken);
        let (history, choice, method) = match (self.complete(builder), listed) {
            (Err(_), Some((taken, listed))) if orders.index != Index::Absent => {
                // A clock was set back during the run, or the events are paired wrongly.
                self.leave_order_open();
                (listed, Choice { taken, other: Some((By::Time, Doubt::Open)) }, Some(Method::ByClock))
            }
            (history, Some((_, listed))) => (history?, choice, Some(Method::Like(listed))),
            (history, None) if choice.taken == By::Time => (history?, choice, None),
            (history, None) => (history?, choice, Some(Method::ByClock)),
        };

        if !self.is_usual_for_jepsen(&orders, &history) {
            self.ledger.assumptions.extend(method.and_then(|method| order::assumption(choice, |_| method)));
        }
        Ok(self.noted(history, choice.taken))
    }

    fn is_usual_for_jepsen(&self, orders: &Orders, history: &History) -> bool {
        let is_of_jepsen = self.source.is_jepsen() && history.clock() == Clock::Integers;
        let scale = || TimeScale {
            length: history.length(),
            is_since_epoch: history.epoch_unit().is_some(),
            has_long_operations: history.has_long_operations(),
        };
        is_of_jepsen && orders.times.is_some_and(|times| order::is_usual_for_jepsen(&times, scale))
    }

    /// Says which order was taken, unless that goes without saying. Nothing orders the positions in different
    /// files.
    fn noted(&mut self, history: History, taken: By) -> History {
        let options = self.source.options;
        match options.wanted_order() {
            Some(By::Position) => {}
            _ if options.is_joined && taken == By::Position => {
                self.notes.push("some events have no \"time\", so nothing orders those of different files");
                return history.without_times();
            }
            _ if options.is_joined || self.sorted_by == Some(SortedBy::Time) => {}
            Some(By::Time) if taken != By::Time => {
                self.notes.push("some events have no time: they are in the order in which they stand");
            }
            Some(_) => {}
            None => self.notes.extend(order::note("events", taken)),
        }
        history
    }

    /// Whether operations without an interval have timestamps or indices that step back within a client.
    pub(super) fn has_stamps_out_of_order(&self) -> bool {
        let Some(processes) = self.builder.untimed_processes() else { return false };
        let stamp = |(op, value): &(OpId, Datum)| Some((processes.get(op.index())?, Typed::of(value)?));

        self.source.options.wanted_order() != Some(By::Position)
            && self.ledger.cells(is_stamp).any(|cells| operations::steps_back(cells.iter().filter_map(stamp)))
    }

    /// Asks for a second reading, also where no words would need one.
    pub(super) fn leave_order_open(&mut self) {
        self.source.ask_for_all_records();
        self.is_order_open = matches!(self.source.mode, Mode::First(_));
    }

    /// Only the records can be sorted. The warning stays if they are not read.
    pub(super) fn ask_for_sorted_records(&mut self) {
        if !matches!(self.source.mode, Mode::Together) && self.has_stamps_out_of_order() {
            self.leave_order_open();
            self.warnings.push(order::unsorted());
        }
    }

    /// Questions the order of whole operations with the same times, and says if `--order` had nothing to
    /// decide.
    pub(super) fn review_operations(&mut self, history: &History) {
        let ties = if history.is_timed() && !history.is_apart() {
            ties::assumption(history, |op| (history.start(op), history.end(op)))
        } else if !history.is_timed() && self.sorted_by == Some(SortedBy::Time) {
            let cells = self.ledger.cells(words::is_timestamp).find(|cells| cells.len() == history.len());
            cells.and_then(|cells| {
                ties::assumption(history, |op| Typed::of(&cells[op.index()].1).map(Typed::rank))
            })
        } else {
            None
        };

        let has_stamps = !history.is_timed() && self.ledger.cells(is_stamp).next().is_some();
        if self.source.options.wanted_order().is_none() {
            self.ledger.assumptions.extend(ties);
        } else if ties.is_none() && !has_stamps && self.style == Some(Style::Operations) {
            self.warnings.push(Warning::remark(
                Setting::ORDER + " applies to events; these operations are ordered by their times",
            ));
        }
    }
}

fn is_stamp(name: &str) -> bool {
    words::is_timestamp(name) || Member::called(name) == Some(Member::Index)
}
