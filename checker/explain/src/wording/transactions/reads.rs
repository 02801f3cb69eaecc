//! Anomalies that one or two reads show.

use super::Scene;
use crate::notation::{found, lists, micro_did};
use crate::state::Correction;
use crate::wording::Told;
use crate::wording::reasons::wrong_total;
use tribunal_checker::history::{KeyId, OpId, Value};
use tribunal_checker::isolation::is_count;
use tribunal_claims::{Access, At, MISSING_ROW, ReadFault};
use tribunal_transactions::history::Action;

impl Scene<'_> {
    pub(super) fn of_read(&self, read: Access, fault: ReadFault) -> Told {
        let (history, me, own) = (self.history, self.name(read.operation), self.read(read));
        let other = fault.other().map(|other| self.name(other.operation)).unwrap_or_default();
        let key = self.numbered.resolve(read).map(|(.., op)| KeyId(op.key));
        let is_whole_step = read.at().get(history).is_some_and(|step| step.key() == key);

        let (summary, instead): (String, Correction) = match fault {
            ReadFault::ThinAir if self.anomaly.name.as_deref() == Some(MISSING_ROW) => {
                let key = self.key(read);
                (
                    format!(
                        "{me} did not find {key}, although it was there at the start and nobody removed it"
                    ),
                    format!("should find {key}").into(),
                )
            }
            // A scan may have left the counter or the list out, so this does not say that it got one.
            ReadFault::ThinAir if !is_whole_step && !self.is_register(read) => (
                format!("The scan of {me} implies {own}, which no writes explain"),
                format!("should find something else in {}", self.key(read)).into(),
            ),
            ReadFault::ThinAir if !is_whole_step && self.is_repeated_element(read) => {
                let key = self.key(read);
                (format!("{me} got {key} twice"), format!("should get {key} at most once").into())
            }
            // It came with a scan or a whole set.
            ReadFault::ThinAir if !is_whole_step => {
                let key = self.key(read);
                (
                    format!("{me} got {key}, but nobody wrote anything there that this read could return"),
                    format!("should not get {key}").into(),
                )
            }
            ReadFault::ThinAir => (
                format!("{me} read {own}, which nobody wrote"),
                format!("nobody wrote {} there", self.found(read).unwrap_or_default()).into(),
            ),
            ReadFault::Internal { write } => (
                format!("{me} {}, but then read {own}", self.wrote(write)),
                "should agree with its own earlier step".into(),
            ),
            ReadFault::Future { write } if self.is_delete(write) => (
                format!("{me} read {own}, but {} only later", self.wrote(write)),
                "should not see its own later delete".into(),
            ),
            ReadFault::Future { .. } => (
                format!("{me} read {own}, which it wrote only later"),
                "should not see its own later write".into(),
            ),
            ReadFault::Duplicate => (
                format!("{me} read {own}, which has an element twice"),
                "should have each element once".into(),
            ),
            ReadFault::Aborted { write } if self.is_delete(write) => (
                format!("{me} {}, but {other} was aborted", self.saw(read, write)),
                format!("should not see the delete of {other}").into(),
            ),
            ReadFault::Aborted { .. } => (
                format!("{me} read {own} from {other}, which was aborted"),
                format!("should not see what {other} wrote").into(),
            ),
            ReadFault::Intermediate { write } => {
                let summary = match self.action(write) {
                    Some(Action::Append) => format!(
                        "{me} read {own}, which shows that {other} {}, but not its next append",
                        self.wrote(write)
                    ),
                    _ if self.is_delete(write) => {
                        format!("{me} {}, but {other} wrote it again before it ended", self.saw(read, write))
                    }
                    _ => format!("{me} read {own}, which {other} replaced before it ended"),
                };
                (summary, format!("missed the last write of {other}").into())
            }
            ReadFault::IncompatibleOrder { other: theirs } => {
                let steps = read.at().get(history).zip(theirs.at().get(history));
                let departure =
                    steps.and_then(|(own, theirs)| lists::departure(history, own, theirs, &other));
                let instead = departure.map_or_else(
                    || format!("should agree with {other}"),
                    |how| format!("{} {how}", self.key(read)),
                );
                (
                    format!(
                        "{me} read {own}, but {other} read {}: neither list is the beginning of the other",
                        self.read(theirs)
                    ),
                    instead.into(),
                )
            }
            ReadFault::NonRepeatable { other: first } => {
                let instead = if self.action(read) == Some(Action::ReadList) {
                    "should see the same appends again"
                } else {
                    "should read the same value again"
                };
                (format!("{me} read {}, but then read {own}", self.read(first)), instead.into())
            }
            ReadFault::LostUpdate { other: theirs } => {
                let summary = match (self.action(read), self.read(theirs)) {
                    (Some(Action::ReadList), theirs) if theirs == own => format!(
                        "{other} and {me} both read {own} and then appended to it: each missed the other"
                    ),
                    (Some(Action::ReadList), theirs) => format!(
                        "{other} read {theirs}, {me} read {own}, and both then appended to it: each missed the other"
                    ),
                    _ => format!(
                        "{other} and {me} both read {own} and then wrote there: one of the writes is lost"
                    ),
                };
                (summary, format!("should abort, or see the write of {other}").into())
            }
            ReadFault::WrongTotal { other: None, found, total } => {
                (wrong_total(&me, found, total), Correction::Total(total.into()))
            }
            ReadFault::WrongTotal { other: Some(other), found, total } => {
                let summary = format!(
                    "{me} read balances that add up to {found}, but those of {} add up to {total}",
                    self.name(other)
                );
                (summary, Correction::Total(total.into()))
            }
        };
        Told { instead: Some(instead), ..summary.into() }
    }

    /// Whether a read of a set shows an element more than once. Any other element is read as there, or as not there.
    fn is_repeated_element(&self, read: Access) -> bool {
        let is_of_set =
            read.at().get(self.history).is_some_and(|step| self.history.values().is_list(step.value));
        let is_plain = |bits: u64| bits == Value::TRUE.bits() || bits == Value::FALSE.bits();
        is_of_set
            && self.numbered.resolve(read).and_then(|(.., op)| op.value()).is_some_and(|bits| !is_plain(bits))
    }

    fn is_register(&self, read: Access) -> bool {
        let numbered = self.numbered;
        numbered
            .resolve(read)
            .is_some_and(|(.., op)| op.action != Action::ReadList && !numbered.history.is_counter(op.key))
    }

    pub(super) fn of_count(&self, count: At, with: &[OpId], is_alone: bool) -> Told {
        let (history, me) = (self.history, self.name(count.operation));
        let (did, number) = count
            .get(history)
            .map(|step| (micro_did(history, step), found(history, step.value)))
            .unwrap_or_default();

        let counts = |other: &&OpId| {
            history.micros(**other).any(|step| step.key().is_some_and(|key| is_count(history, key.0)))
        };
        let others: Vec<String> = with.iter().filter(counts).map(|&other| self.name(other)).collect();
        let summary = match is_alone {
            true => format!("{me} {did}, but no rows that it may have seen give that number"),
            false if others.is_empty() => format!("{me} {did}, but no order explains that"),
            false => format!(
                "{me} {did}, but no order explains that together with what {} counted",
                others.join(" and ")
            ),
        };
        Told { instead: Some(format!("cannot count {number} here").into()), ..summary.into() }
    }
}
