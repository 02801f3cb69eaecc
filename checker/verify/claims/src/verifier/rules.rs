//! Checks the other operations that a rule or an arrow names. A certificate is valid without them where the rule is about all operations,
//! but a report quotes them.

use super::Verifier;
use super::facts::{Checked, are_distinct, require};
use crate::claim::orders::{Arrow, Ground, Rule};
use std::collections::BTreeSet;
use tribunal_history::evidence::OneStep;
use tribunal_history::history::{Datum, Function, OpId, Outcome};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::replicated::Events;

impl Verifier<'_> {
    /// For a rule that the operation is known to break.
    pub(super) fn rule_names(&self, rule: &Rule) -> Checked {
        use OneStep::{Diverged, Lost, Outdated, Repeated, Returned, ThinAir, Torn, WrongSum};

        require(are_distinct(&rule.with), "it names an operation twice")?;

        let read = rule.operation;
        let holds = match (rule.kind(), &rule.with[..]) {
            (Some(ThinAir | Torn | Repeated | WrongSum), with) => Some(with.is_empty()),
            (Some(Outdated), with) => Some(!with.is_empty()),
            (Some(Lost), &[append]) if self.spec == SpecKind::AppendList => self.lacks_append(read, append),
            (Some(Diverged), &[other]) if self.spec == SpecKind::AppendList => self.lists_differ(read, other),
            (Some(Lost), []) => self.lacks_initial(read),
            (Some(Lost), &[change]) => self.is_ignored(change, read, true),
            (Some(Returned), &[change]) => self.is_ignored(change, read, false),
            (Some(Diverged), _) if self.spec == SpecKind::Register => Some(true),
            (Some(Diverged), &[other]) => self.disagree(read, other),
            (kind, _) => Some(!matches!(kind, Some(Lost | Returned | Diverged))),
        };
        require(holds == Some(true), "the rule is not broken with these operations")
    }

    /// For an arrow between two operations that were recorded in that order.
    pub(super) fn arrow_names(&self, arrow: &Arrow) -> Checked {
        let has_failed = [arrow.from, arrow.to].iter().any(|&op| self.history.outcome(op) == Outcome::Fail);
        require(!has_failed, "a failed operation is in no order")?;

        // A take changes its container and has the value, but nobody reads from it.
        let is_take = self.history.function(arrow.from).returns_value();
        require(arrow.why != Ground::ReadsFrom || !is_take, "the operation supplies no value")
    }

    fn datum(&self, op: OpId) -> Option<Datum> {
        self.history.values().get(self.history.micros(op).next()?.value)
    }

    /// The operations on the key of `op` that certainly happened.
    fn beside(&self, op: OpId) -> impl Iterator<Item = OpId> {
        let key = |op: OpId| self.history.micros(op).next()?.key();
        self.history.ops().filter(move |&other| key(other) == key(op) && self.happened(other))
    }

    /// The elements that an observation found.
    fn found(&self, op: OpId) -> Option<BTreeSet<Datum>> {
        Some(match (self.history.function(op), self.datum(op)?) {
            (Function::Contains, element) => {
                self.history.answer(op)?.then_some(element).into_iter().collect()
            }
            (Function::Read, Datum::List(items)) if self.spec != SpecKind::LwwRegister => {
                items.into_iter().collect()
            }
            (Function::Read, Datum::Null) if self.spec != SpecKind::LwwRegister => BTreeSet::new(),
            (Function::Read, value) => BTreeSet::from([value]),
            _ => return None,
        })
    }

    /// Whether an operation would have found an element if it had been there.
    fn looks_for(&self, op: OpId, element: &Datum) -> bool {
        match self.history.function(op) {
            Function::Contains => self.datum(op).as_ref() == Some(element),
            function => function == Function::Read,
        }
    }

    /// Whether a final read has the element of a successful append less often than there are such appends.
    fn lacks_append(&self, read: OpId, append: OpId) -> Option<bool> {
        let events = Events::of(&self.history, self.spec).ok()?;
        let (read, append) = (&events[events.read_of(read)?], &events[events.update_of(append)?]);
        let (element, _) = append.change()?;

        let appended =
            events.of_element.of(element).iter().filter(|&&other| events[other].is_certain).count();
        let found = read.found().iter().filter(|&&other| other == element).count();
        Some(append.is_certain && append.key == read.key && found < appended)
    }

    /// Whether the `other` operation is a final read of the same list, with another result.
    fn lists_differ(&self, read: OpId, other: OpId) -> Option<bool> {
        let list = self.datum(other)?;
        let is_read =
            self.history.function(other) == Function::Read && self.beside(read).any(|op| op == other);
        Some(is_read && self.is_final(other, &list) && self.datum(read)? != list)
    }

    fn lacks_initial(&self, read: OpId) -> Option<bool> {
        let history = &*self.history;
        let Datum::List(initial) = history.values().get(history.initial(history.micro(read).key()?))? else {
            return None;
        };

        let removes = self.beside(read).filter(|&op| history.function(op) == Function::Remove);
        let mut excused = self.found(read)?;
        excused.extend(removes.filter_map(|op| self.datum(op)));
        Some(initial.iter().any(|element| self.looks_for(read, element) && !excused.contains(element)))
    }

    /// Whether a read does not reflect an earlier change, which `adds` its value or removes it, and which nothing undid.
    fn is_ignored(&self, change: OpId, read: OpId, adds: bool) -> Option<bool> {
        let history = &*self.history;
        let (element, found) = (self.datum(change)?, self.found(read)?);
        let (function, opposite) = match (self.spec, adds) {
            (SpecKind::Set, true) => (Function::Add, Function::Remove),
            (SpecKind::Set, false) => (Function::Remove, Function::Add),
            _ => (Function::Write, Function::Write),
        };

        let explains = |value: Datum| {
            if opposite == Function::Write { found.contains(&value) } else { value == element }
        };
        let may_undo = |op: OpId| {
            history.function(op) == opposite
                && history.start(change) <= history.end(op)
                && self.datum(op).is_some_and(explains)
        };
        let is_earlier =
            self.beside(read).any(|op| op == change) && history.end(change) < history.start(read);
        let is_missed = self.looks_for(read, &element) && found.contains(&element) != adds;
        Some(
            history.function(change) == function
                && is_earlier
                && is_missed
                && !self.beside(read).any(may_undo),
        )
    }

    /// Whether an observation of an element is the last of its process at its replica, and began after all changes had settled.
    fn is_final(&self, read: OpId, element: &Datum) -> bool {
        let history = &*self.history;
        self.beside(read).all(|op| match history.function(op) {
            Function::Read | Function::Contains => {
                let is_repetition =
                    self.in_program_order(read, op) && history.replica(op) == history.replica(read);
                !is_repetition || !self.looks_for(op, element)
            }
            _ => {
                history.end(op).saturating_add(self.options.settle) < history.start(read)
                    || self.spec == SpecKind::Set && self.datum(op).as_ref() != Some(element)
            }
        })
    }

    /// Whether the `other` observation is a final one of an element on which the two differ.
    fn disagree(&self, read: OpId, other: OpId) -> Option<bool> {
        let differing = &self.found(read)? ^ &self.found(other)?;
        let mut compared =
            differing.iter().filter(|one| self.looks_for(read, one) && self.looks_for(other, one));
        Some(self.beside(read).any(|op| op == other) && compared.any(|element| self.is_final(other, element)))
    }
}
