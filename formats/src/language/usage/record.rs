//! A record of any format: its fields with their values and positions.

use super::field::Field;
use crate::ledger::{ErrorReport, Failure};
use crate::mapping::Meaning;
use crate::names::{self, Member, Verb, event_type};
use tribunal_history::history::{Datum, Function, Outcome};

/// A line, and what it says.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) line: u64,
    pub(crate) offset: u64,
    /// The text that contains the members.
    pub(crate) text: Box<str>,
    pub(super) fields: Vec<Field>,
    /// How many records it stands for. In a [sample](super::sample), a model stands for its repeats too.
    pub(super) weight: u64,
    /// In a sample: its place among the models.
    pub(super) place: u32,
    /// Its function as it was recorded, if that was renamed.
    pub(super) called: Option<Datum>,
    /// It is a response that names no function, and has got that of its invocation.
    pub(super) inherits_function: bool,
    /// What a rule said that its result is.
    pub(super) meaning: Option<Meaning>,
    /// A rule has said that it failed, or may have.
    pub(super) is_decided: bool,
    /// It is a read whose value was in the field for results.
    pub(crate) had_result: bool,
    /// What rules said about the record as a whole. Few records have that.
    pub(super) fate: Option<Box<Fate>>,
    /// Set if the mapping joins retries.
    pub(super) attempt: Option<Box<Attempt>>,
    /// In a survey: its place among the scanned records, and whether an assumption is about it.
    pub(super) number: Option<u32>,
    pub(super) is_assumed: bool,
}

/// Which request a record belongs to.
#[derive(Clone, Default, Debug)]
pub(super) struct Attempt {
    pub(super) id: Option<Datum>,
    /// Its process, before that became a lane.
    pub(super) client: Option<Datum>,
    /// Its place in a batch.
    pub(super) item: usize,
    /// What an update asked for, before its result made a cas or a read of it.
    pub(super) arguments: Option<Vec<Option<Datum>>>,
}

/// What becomes of a record.
#[derive(Clone, Default, PartialEq, Debug)]
pub(super) struct Fate {
    pub(super) is_dropped: bool,
    /// For a record that is read by itself: it belongs to the history of another data type, or has one time for its start and its end.
    pub(super) is_of_other_part: bool,
    pub(super) is_instant: bool,
    /// The path of a list with one operation for each item.
    pub(super) each: Option<Box<str>>,
    /// The data type of its object.
    pub(super) spec: Option<Box<str>>,
    /// What its result says that an append left in its key.
    pub(super) state_after: Option<Datum>,
    pub(super) failure: Option<Failure>,
    pub(super) error: Option<ErrorReport>,
}

impl Record {
    pub(super) fn new(line: u64, offset: u64, text: &str, fields: Vec<Field>) -> Self {
        Self {
            line,
            offset,
            text: text.into(),
            fields,
            weight: 1,
            place: 0,
            called: None,
            inherits_function: false,
            meaning: None,
            is_decided: false,
            had_result: false,
            fate: None,
            attempt: None,
            number: None,
            is_assumed: false,
        }
    }

    /// The id of the request that it is an attempt of.
    pub(super) fn request(&self) -> Option<&Datum> {
        self.attempt.as_ref()?.id.as_ref()
    }

    /// Whether a rule says that it is no operation.
    pub(crate) fn is_dropped(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.is_dropped)
    }

    /// Whether it is dropped, or belongs to the history of another data type.
    pub(crate) fn is_left_out(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.is_dropped || fate.is_of_other_part)
    }

    /// Whether a rule names its data type.
    pub(crate) fn has_spec(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.spec.is_some())
    }

    /// Whether a rule has said that it has a list with one operation for each item.
    pub(crate) fn is_of_batch(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.each.is_some())
    }

    pub(crate) fn is_instant(&self) -> bool {
        self.fate.as_ref().is_some_and(|fate| fate.is_instant)
    }

    /// What its result says that an append left in its key.
    pub(crate) fn state_after(&self) -> Option<&Datum> {
        self.fate.as_ref()?.state_after.as_ref()
    }

    /// How it says that it did not succeed, if that has several meanings.
    pub(crate) fn failure(&self) -> Option<&Failure> {
        self.fate.as_ref()?.failure.as_ref()
    }

    /// What it says went wrong, unless a rule of the user's has explained that.
    pub(crate) fn error(&self) -> Option<&ErrorReport> {
        self.fate.as_ref()?.error.as_ref()
    }

    /// Whether an update that found nothing, or a read without success, has become a read of null.
    pub(crate) fn is_implied_null(&self) -> bool {
        let is_failed_read = self.failure().is_some()
            && self.outcome() == Some(Outcome::Ok)
            && self.verb().is_some_and(|verb| verb.function().returns_value());
        (is_failed_read || self.meaning == Some(Meaning::Previous))
            && self.get(Member::Value) == Some(&Datum::Null)
    }

    /// Whether it stores a value, and has no answer.
    pub(crate) fn is_plain_update(&self) -> bool {
        use Function::{Enqueue, Push, Put, Write};
        matches!(self.verb(), Some(Verb::Is(Write | Put | Enqueue | Push)))
    }

    /// Whether it is a read whose result a rule ignores.
    pub(crate) fn is_ignored_read(&self) -> bool {
        self.meaning == Some(Meaning::Ignored)
            && self.verb().is_none_or(|verb| verb.function().returns_value())
    }

    /// The fields that have no meaning yet.
    pub(super) fn open_fields(&self) -> impl Iterator<Item = &Field> + Clone {
        self.fields.iter().filter(|field| field.member.is_none() && !field.is_placed)
    }

    /// The value of the field with this name.
    pub(super) fn named(&self, name: &str) -> Option<&Datum> {
        self.fields.iter().find(|field| *field.name == *name).map(|field| &field.value)
    }

    /// The field that stands for a member.
    pub(super) fn field(&self, member: Member) -> Option<&Field> {
        self.fields.iter().find(|field| field.member == Some(member))
    }

    /// The value of a member.
    pub(super) fn get(&self, member: Member) -> Option<&Datum> {
        self.field(member).map(|field| &field.value)
    }

    /// The value of a member, unless it is null.
    pub(super) fn some(&self, member: Member) -> Option<&Datum> {
        self.get(member).filter(|value| **value != Datum::Null)
    }

    /// Changes the value of a member.
    pub(super) fn set(&mut self, member: Member, value: Datum) {
        match self.fields.iter_mut().find(|field| field.member == Some(member)) {
            Some(field) => field.value = value,
            None => {
                let at = self.fields.first().map_or(0, |field| field.at);
                self.fields.push(Field::new(member, value, at));
            }
        }
    }

    /// Takes a member out, because its meaning has gone into the others.
    pub(super) fn leave_out(&mut self, member: Member) {
        self.fields.retain(|field| field.member != Some(member));
    }

    /// Lets a field no longer stand for its member. It is then left over.
    pub(super) fn release(&mut self, member: Member) {
        self.fields.iter_mut().for_each(|field| _ = field.member.take_if(|own| *own == member));
    }

    /// Like [`release`](Self::release), with the value that was recorded.
    pub(super) fn release_as_recorded(&mut self, member: Member) {
        if let Some(recorded) = self.field(member).and_then(|field| field.recorded.clone()) {
            self.set(member, *recorded);
        }
        self.release(member);
    }

    /// Whether it is a call, an answer, or an operation.
    pub(super) fn is_operation(&self) -> bool {
        self.get(Member::F).is_some() || self.get(Member::Type).is_some()
    }

    pub(super) fn is_of_client(&self) -> bool {
        !matches!(self.get(Member::Process), Some(Datum::Text(name)) if **name == *"nemesis")
    }

    /// For a call or an answer: `None` for a call, otherwise the outcome.
    pub(crate) fn event(&self) -> Option<Option<Outcome>> {
        match self.get(Member::Type)? {
            Datum::Text(name) => match &**name {
                "invoke" => Some(None),
                "ok" => Some(Some(Outcome::Ok)),
                name => event_type(name),
            },
            _ => None,
        }
    }

    /// Its outcome, as far as standard words say it; `None` for an invocation.
    pub(super) fn outcome(&self) -> Option<Outcome> {
        let named =
            if let Some(Datum::Text(word)) = self.get(Member::Outcome) { names::outcome(word) } else { None };
        match self.event() {
            None if self.is_impossible() => Some(Outcome::Info),
            None | Some(Some(Outcome::Ok)) => named.or(Some(Outcome::Ok)),
            Some(outcome) => outcome,
        }
    }

    /// Whether it is a whole operation with the outcome `impossible`, which only a rule of the user's may change.
    pub(super) fn is_impossible(&self) -> bool {
        matches!(self.get(Member::Outcome), Some(Datum::Text(word)) if &**word == "impossible")
            && self.get(Member::Type).is_none()
    }

    pub(super) fn set_outcome(&mut self, outcome: &str) {
        let member = if self.get(Member::Type).is_some() { Member::Type } else { Member::Outcome };
        self.leave_out(Member::Outcome);
        self.set(member, Datum::text(outcome));
    }

    /// What its function is called.
    pub(crate) fn function(&self) -> Option<&str> {
        if let Some(Datum::Text(name)) = self.get(Member::F) { Some(name) } else { None }
    }

    pub(crate) fn verb(&self) -> Option<Verb> {
        Verb::called(self.function()?)
    }

    /// What its function was called in the recording.
    pub(crate) fn recorded(&self) -> Option<&str> {
        if let Some(Datum::Text(name)) = &self.called { Some(name) } else { self.function() }
    }

    /// Gives its function another name.
    pub(super) fn rename(&mut self, function: &str) {
        if self.called.is_none() {
            self.called = self.get(Member::F).cloned();
        }
        self.set(Member::F, Datum::text(function));
    }

    /// Gives a response the function of its invocation.
    pub(super) fn inherit(&mut self, function: &str) {
        self.inherits_function |= self.get(Member::F).is_none();
        self.rename(function);
    }

    pub(crate) fn process(&self) -> Option<&Datum> {
        self.get(Member::Process)
    }

    /// Lets the field at a place stand for a member, or for none.
    pub(crate) fn give_meaning(&mut self, place: usize, member: Option<Member>) {
        self.fields[place].member = member;
    }

    /// Whether a rule says that its result is what was there before.
    pub(crate) fn has_previous(&self) -> bool {
        self.meaning == Some(Meaning::Previous)
    }

    /// Whether the history must know more about it than its fields.
    pub(crate) fn has_findings(&self) -> bool {
        self.fate.is_some() || self.had_result || self.is_ignored_read() || self.is_implied_null()
    }

    /// Whether it differs from another record at most in its fields.
    pub(crate) fn has_findings_of(&self, other: &Self) -> bool {
        self.fate == other.fate && self.had_result == other.had_result && self.has_rules_of(other)
    }

    /// Whether rules have said the same about its function, its outcome and its result as about those of another record.
    pub(crate) fn has_rules_of(&self, other: &Self) -> bool {
        self.meaning == other.meaning && self.is_decided == other.is_decided && self.called == other.called
    }

    /// How a float was written in the field that begins at a position.
    pub(crate) fn spelling(&self, value: &Datum, at: usize) -> Option<&str> {
        let &Datum::Float(float) = value else { return None };
        let mut numbers = self.text.get(at..)?.split(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c));
        numbers.find(|number| number.contains('.') && number.parse() == Ok(float))
    }

    /// Its fields: the member that each stands for, its recorded name, its value and its position.
    pub(crate) fn fields(&self) -> impl Iterator<Item = (Option<Member>, &str, &Datum, usize)> + Clone {
        self.fields.iter().map(|field| (field.member, &*field.name, &field.value, field.at))
    }
}
