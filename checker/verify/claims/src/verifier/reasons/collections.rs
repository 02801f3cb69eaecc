//! Reasons about the elements of sets and lists.

use super::Scene;
use tribunal_history::history::{Datum, Function, OpId};
use tribunal_history::spec::SpecKind;

impl Scene<'_> {
    /// Whether an element was in the set when an operation began to work, if its result says so.
    fn membership_before(&self, op: OpId, element: &Datum) -> Option<bool> {
        match (self.history.function(op), self.datum(op)?) {
            (Function::Read, Datum::List(items)) => Some(items.contains(element)),
            (Function::Read, Datum::Null) => Some(false),
            (_, own) if own != *element => None,
            (Function::Add, _) => self.history.answer(op).map(|is_new| !is_new),
            (Function::Remove | Function::Contains, _) => self.history.answer(op),
            _ => None,
        }
    }

    fn membership_after(&self, op: OpId, element: &Datum) -> Option<bool> {
        match self.history.function(op) {
            Function::Add | Function::Remove => {
                (self.datum(op)? == *element).then(|| self.is(op, Function::Add))
            }
            _ => self.membership_before(op, element),
        }
    }

    pub(super) fn is_wrong_member(
        &self,
        element: &Datum,
        is_found: bool,
        since: Option<OpId>,
    ) -> Option<bool> {
        let says_so = self.spec == SpecKind::Set && self.membership_before(self.op, element)? == is_found;
        let at_first = matches!(self.initial(), Some(Datum::List(items)) if items.contains(element));

        // Only these can make the result true.
        let function = if is_found { Function::Add } else { Function::Remove };
        let helpers: Vec<OpId> =
            self.with(function).filter(|&op| self.datum(op).as_ref() == Some(element)).collect();
        let Some(since) = since else {
            return Some(says_so && at_first != is_found && !helpers.iter().any(|&op| self.is_possible(op)));
        };

        let is_opposite = self.is_sure(since) && self.membership_after(since, element)? != is_found;
        let none_between = helpers.iter().all(|&op| !self.is_possible(op) || self.before(op, since));
        // If `since` undid the only change, that change came before it.
        let undid_the_only = at_first != is_found
            && self.membership_before(since, element) == Some(is_found)
            && helpers.iter().filter(|&&op| !self.was_refused(op)).count() == 1;
        Some(says_so && is_opposite && (none_between || undid_the_only))
    }

    /// Whether each of the operations adds or removes the element.
    pub(super) fn are_changes(&self, changes: &[OpId], element: &Datum) -> bool {
        changes.iter().all(|&op| {
            (self.is(op, Function::Add) || self.is(op, Function::Remove))
                && self.datum(op).as_ref() == Some(element)
        })
    }

    /// What a read found in a list or string that begins empty, and is only appended to.
    fn content(&self, read: OpId) -> Option<Datum> {
        let only_grows = self.spec == SpecKind::AppendList
            && self.initial() == Some(Datum::Null)
            && self.with(Function::Put).next().is_none();
        self.datum(read).filter(|_| only_grows && self.is(read, Function::Read) && self.happened(read))
    }

    fn appends_of<'a>(&'a self, element: &'a Datum) -> impl Iterator<Item = OpId> {
        self.with(Function::Append)
            .filter(move |&op| self.is_possible(op) && self.datum(op).as_ref() == Some(element))
    }

    pub(super) fn lacks(&self, append: OpId) -> Option<bool> {
        let is_missing = match (self.content(self.op)?, self.datum(append)?) {
            (Datum::List(items), piece) => !items.contains(&piece),
            (Datum::Text(text), Datum::Text(piece)) => !text.contains(&*piece),
            (Datum::Null, piece) => piece != Datum::text(""),
            _ => false,
        };
        Some(is_missing && self.is(append, Function::Append) && self.is_sure(append))
    }

    pub(super) fn has_unappended(&self, element: &Datum, later: &[OpId]) -> Option<bool> {
        let Datum::List(items) = self.content(self.op)? else { return None };
        let appends = self.with(Function::Append).filter(|&op| self.datum(op).as_ref() == Some(element));

        let are_later = appends.eq(later.iter().copied()) && !later.iter().any(|&op| self.is_possible(op));
        Some(items.contains(element) && are_later)
    }

    pub(super) fn has_swapped(&self, first: OpId, second: OpId) -> Option<bool> {
        let Datum::List(items) = self.content(self.op)? else { return None };
        let (one, other) = (self.datum(first)?, self.datum(second)?);

        let are_the_only = self.appends_of(&one).eq([first]) && self.appends_of(&other).eq([second]);
        let is_in_front =
            items.iter().position(|item| *item == one)? < items.iter().rposition(|item| *item == other)?;
        Some(are_the_only && is_in_front && self.before(second, first))
    }

    pub(super) fn is_shorter(&self, other: OpId) -> Option<bool> {
        let length = |read: OpId| match self.content(read)? {
            Datum::List(items) => Some(items.len()),
            Datum::Text(text) => Some(text.len()),
            content => (content == Datum::Null).then_some(0),
        };
        Some(self.is_sure(other) && length(self.op)? < length(other)?)
    }

    pub(super) fn diverges(&self, other: OpId) -> Option<bool> {
        Some(match (self.content(self.op)?, self.content(other)?) {
            (Datum::List(own), Datum::List(theirs)) => own.iter().zip(&theirs).any(|(a, b)| a != b),
            (Datum::Text(own), Datum::Text(theirs)) => own.bytes().zip(theirs.bytes()).any(|(a, b)| a != b),
            _ => false,
        })
    }
}
