//! A rule that one operation breaks, in words.

use super::Told;
use crate::notation::{count, did, found, value, who, words};
use crate::state::{Correction, State};
use crate::subject::Subject;
use crate::used_up;
use tribunal_checker::certificate::OneStep;
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::Rule;

pub(super) fn tell(subject: Subject<'_>, rule: &Rule) -> Told {
    let Some(kind) = rule.kind() else {
        return format!("{} does not fit", words(subject.history, rule.operation)).into();
    };
    if kind == OneStep::UsedUp {
        return used_up(subject.history, rule);
    }
    let instead = subject.by_rule(kind, rule.operation, &rule.with);
    Told { instead, ..subject.one_step(kind, rule.operation, &rule.with).into() }
}

/// The count of the changes to a value, and of its stores.
fn used_up(history: &History, rule: &Rule) -> Told {
    let read = rule.operation;
    let stores = used_up::stores(history, rule);
    let changes = (rule.with.len() - stores.len()).div_ceil(2);
    let timeouts = stores.iter().filter(|&&op| history.outcome(op) == Outcome::Info).count();

    let value = found(history, history.micro(read).value);
    let summary = format!(
        "{}, but the writes of that value were used up: {} to {value} need a write each, and only {} \
         can have made them",
        did(history, read),
        count(changes, "change"),
        count(stores.len(), "write"),
    );

    let mut details = vec![format!(
        "A change shows in two operations: one left or found another value, and a later one found {value}. \
         The last two changes are shown"
    )];
    if timeouts > 0 {
        let timeouts = count(timeouts, "write");
        details.push(format!(
            "The count includes {timeouts} without an answer. Such a write happens at most once"
        ));
    }
    Told { summary, details, instead: Some(format!("no write of {value} is left").into()) }
}

impl Subject<'_> {
    /// An operation returned what its key began with.
    fn is_initial(&self, read: OpId) -> bool {
        let micro = self.history.micro(read);
        micro.key().is_some_and(|key| self.history.initial(key) == micro.value)
    }

    /// The registers have replicas, which need not agree at once.
    fn has_replicas(&self) -> bool {
        matches!(self.spec, SpecKind::LwwRegister | SpecKind::MvRegister)
    }

    /// What the operation should have done by the rule.
    fn by_rule(&self, kind: OneStep, read: OpId, with: &[OpId]) -> Option<Correction> {
        let history = self.history;
        let write = match kind {
            OneStep::Diverged if !with.is_empty() => {
                return Some(format!("should agree with the read of {}", who(history, with[0])).into());
            }
            OneStep::ThinAir
                if matches!(self.spec, SpecKind::Register) && history.function(read) == Function::Read =>
            {
                return Some(
                    format!("nobody wrote {} there", found(history, history.micro(read).value)).into(),
                );
            }
            OneStep::ThinAir | OneStep::WrongSum if history.function(read) == Function::Read => {
                return Some(
                    format!("should not see {} here", found(history, history.micro(read).value)).into(),
                );
            }
            OneStep::Refused => return Some("should succeed".into()),
            OneStep::WrongVersion => return Some("its version has another value".into()),
            OneStep::StaleRead => *with.get(1)?,
            OneStep::StaleInitial | OneStep::Lost | OneStep::Returned | OneStep::Outdated => *with.first()?,
            _ => return None,
        };

        let new = State::value(history, history.micros(write).last()?.value);
        Some(match kind {
            OneStep::Returned => format!("should not have {new}").into(),
            OneStep::Lost if !self.has_replicas() => format!("should have {new}").into(),
            _ if with.len() > 1 && kind == OneStep::Outdated || history.function(write) == Function::Txn => {
                "should be newer".into()
            }
            _ => Correction::AtLeast(new),
        })
    }

    /// What a rule says of the operation that breaks it.
    fn one_step(&self, kind: OneStep, read: OpId, with: &[OpId]) -> String {
        let history = self.history;
        let (what, saw) = (words(history, read), did(history, read));
        let other =
            |i: usize| with.get(i).map_or_else(|| "another operation".to_owned(), |&op| words(history, op));
        let fact =
            |i: usize| with.get(i).map_or_else(|| "another operation ran".to_owned(), |&op| did(history, op));
        let element =
            || with.first().map_or_else(String::new, |&op| value(history, history.micro(op).value, 24));
        match kind {
            OneStep::ThinAir if matches!(self.spec, SpecKind::Register | SpecKind::MultiRegister) => {
                format!("{saw}, a value that nobody wrote")
            }
            OneStep::ThinAir if self.spec == SpecKind::Counter => {
                format!("{saw}, but the increments so far cannot add up to that")
            }
            OneStep::ThinAir if self.spec == SpecKind::Set && self.model == Model::Eventual => {
                format!("{saw}, with an element that nobody had begun to add")
            }
            OneStep::ThinAir if self.spec == SpecKind::AppendList && self.model == Model::Eventual => {
                format!("{saw}, which the appends that had begun cannot produce")
            }
            OneStep::Repeated if self.spec == SpecKind::AppendList && self.model == Model::Eventual => {
                format!("{saw}, which has an element more often than it had been appended")
            }
            OneStep::ThinAir if self.has_replicas() => {
                format!("{saw}, with a value that nobody had begun to write")
            }
            OneStep::ThinAir => format!("{saw}, which nobody put in"),
            OneStep::StaleInitial | OneStep::StaleRead => {
                let newer = fact(usize::from(kind == OneStep::StaleRead));
                match self.model {
                    Model::DeltaAtomic(Some(delta @ 1..)) => {
                        let delta = history.duration(i64::try_from(delta).unwrap_or(i64::MAX));
                        format!("{saw}, but should have seen that {newer}, even with a delay of {delta}")
                    }
                    _ => format!("{saw}, but should have seen that {newer}"),
                }
            }
            OneStep::FutureRead => format!("{saw} before anybody began to write it: {} came later", other(0)),
            OneStep::Outdated if with.len() == 1 => format!("{saw}, but should have seen that {}", fact(0)),
            OneStep::Outdated => format!("{saw}, which is at least {} behind", count(with.len(), "write")),
            OneStep::Diverged if with.is_empty() && self.is_initial(read) => {
                format!("In the end {saw}, although the key was written")
            }
            OneStep::Diverged if with.is_empty() => format!("In the end {saw}, a value that nobody wrote"),
            OneStep::Diverged => {
                // Only their replicas tell two last reads of one process apart.
                let at = |op: OpId| match history.replica(op) {
                    Some(replica) if history.process(read) == history.process(with[0]) => {
                        format!(" at {}", value(history, history.replica_name(replica), 24))
                    }
                    _ => String::new(),
                };
                format!("The last reads do not agree: {}{}, but {saw}{}", fact(0), at(with[0]), at(read))
            }
            OneStep::Lost if with.is_empty() => format!(
                "In the end {saw}, without an element that was there at first and that nobody removed"
            ),
            OneStep::Lost => format!("{} was lost: {}, but in the end {saw}", element(), fact(0)),
            OneStep::Returned => format!("{} came back: {}, but in the end {saw}", element(), fact(0)),
            OneStep::Repeated => format!("{saw}, which has {} twice", repeated(history, read)),
            OneStep::WrongVersion if with.is_empty() => {
                format!("{saw}, but no write of that value has so low a version")
            }
            OneStep::WrongVersion if history.recorded_version(with[0]) == history.recorded_version(read) => {
                format!("{saw}, but {}", fact(0))
            }
            OneStep::WrongVersion => {
                format!("{saw}, but {}, and no write of the value that it found comes between", fact(0))
            }
            OneStep::Refused
                if history.version(read).is_some()
                    && with.first().is_some_and(|&write| history.version(write) > history.version(read)) =>
            {
                format!("{saw}, but should have seen that {}", fact(0))
            }
            OneStep::Refused => {
                let seen = if with.is_empty() { String::new() } else { format!(": {}", fact(0)) };
                format!("{saw}, but could not have seen any other value{seen}")
            }
            OneStep::Torn => format!("{what} contradicts itself"),
            OneStep::WrongSum => format!("In the end {saw}, but the increments do not add up to that"),
            _ => format!("{what} breaks the rule {}", kind.name()),
        }
    }
}

/// The first element that a read has more than once.
fn repeated(history: &History, read: OpId) -> String {
    let Some(Datum::List(elements)) = history.values().get(history.micro(read).value) else {
        return "an element".into();
    };
    let mut seen = std::collections::BTreeSet::new();
    let element = elements.iter().find(|&element| !seen.insert(element));
    element.map_or_else(|| "an element".into(), |element| crate::text::embed(&element.to_string(), 24))
}
