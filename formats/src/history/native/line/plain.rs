//! The last step of the fast path: appends an operation, a call or an answer whose data are scalars.
//!
//! All checks that depend only on the [template](super::template) are made once, in [`Plain::new`]. A record that could be wrong, or that
//! needs a closer look, takes the general path, which gives the same result for plain records.

mod append;
mod event;

pub(super) use append::Appended;

use super::super::row::Field;
use super::Draft;
use crate::format::NilRead;
use crate::json::Token;
use crate::names;
use crate::templates::Shape;
use crate::usage::Record;
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Definition};

const NULL: Shape = Shape::Fixed(Datum::Null);

/// What a record is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    /// An operation from its call to its answer.
    Whole,
    Call,
    Answer,
}

/// An operation, a call or an answer without its data.
#[derive(Debug)]
pub(super) struct Plain {
    pub(super) step: Step,
    function: Function,
    /// Set if the data type declares its calls.
    named: Option<Named>,
    pub(super) outcome: Outcome,
    answer: Option<bool>,
    process: Shape,
    key: Shape,
    /// The argument or the result, and the new value of a cas.
    value: Option<Shape>,
    new: Option<Shape>,
    /// The result of a named call.
    result: Option<Shape>,
    /// Places among the data. An event has its time in `start`.
    pub(super) start: Option<usize>,
    end: Option<usize>,
    pub(super) index: Option<usize>,
    version: Option<usize>,
    id: Option<usize>,
    /// `None` if nothing is left to do once it is appended.
    pub(super) rest: Option<Box<Rest>>,
}

#[derive(Clone, Copy, Debug)]
struct Named {
    definition: &'static Definition,
    call: &'static Call,
}

/// What the ledger needs to know about a record.
#[derive(Default, PartialEq, Debug)]
pub(super) struct Rest {
    pub(super) unused: Vec<(Box<str>, Shape)>,
    has_own_names: bool,
    /// It has the field for results: as a read, or with null as an update.
    has_result: bool,
    has_null_result: bool,
    /// It says yes, which the history does not store.
    says_yes: bool,
    /// Set if it failed or says no, and has not noted that itself.
    pub(super) refusal: Option<Refusal>,
    /// Its model has [findings](Record::has_findings).
    has_findings: bool,
}

/// How a record spells its outcome.
#[derive(PartialEq, Debug)]
pub(super) struct Refusal {
    word: Box<str>,
    has_standard_name: bool,
}

/// The fields of a model, which are taken out as they get their places in a [`Plain`].
struct Members<'a> {
    standard: Vec<(Field, &'a str, &'a Shape)>,
    /// The data of one record, which shows the sorts.
    data: &'a [Token<'a>],
}

impl Plain {
    /// `None` if the records of this model need the general path.
    pub(super) fn new(
        draft: &Draft<'_>,
        model: &Record,
        shapes: &[Shape],
        data: &[Token<'_>],
    ) -> Option<Self> {
        let mut members = Members { standard: Vec::new(), data };
        let mut rest = Rest { has_findings: model.has_findings(), ..Rest::default() };
        for ((member, name, ..), shape) in model.fields().zip(shapes) {
            match member {
                Some(member) => members.standard.push((member, name, shape)),
                None if draft.source.options.mapping.ignores(name) => {}
                None => rest.unused.push((name.into(), shape.clone())),
            }
        }
        rest.has_own_names = members.has_own_names(draft.has_records());

        let status = members.standard.iter().find(|member| member.0 == Field::Outcome).copied();
        let mut plain = Self::without_arguments(draft, &mut members, &mut rest)?;
        match plain.named {
            Some(named) => plain.take_named_arguments(named.call, &mut members)?,
            None if draft.is_custom() => return None,
            None => plain.take_arguments(draft, &mut members, &mut rest)?,
        }
        if !members.standard.is_empty()
            || model.is_left_out()
            || (plain.named.is_some() && !rest.unused.is_empty())
        {
            return None;
        }

        let says_no =
            (plain.outcome != Outcome::Ok && plain.step != Step::Call) || plain.answer == Some(false);
        if says_no && !draft.has_records() {
            let word = status.and_then(|(_, _, shape)| word(shape)).unwrap_or_default();
            let has_standard_name = status.is_none_or(|(_, name, _)| name == Field::Outcome.name());
            let is_exact = has_standard_name && (word.is_empty() || word == plain.outcome.name());
            let says_more = !is_exact || !rest.unused.is_empty();
            rest.refusal = says_more.then(|| Refusal { word: word.into(), has_standard_name });
        }
        plain.rest = (rest != Rest::default()).then(|| Box::new(rest));
        Some(plain)
    }

    fn without_arguments(draft: &Draft<'_>, members: &mut Members<'_>, rest: &mut Rest) -> Option<Self> {
        let name = word(members.take(Field::F)?)?;
        let named = match draft.definition() {
            Some(definition) if definition.is_own => return None,
            Some(definition) => Some(Named { definition, call: definition.call(name)? }),
            None => None,
        };
        let function = match named {
            Some(_) => Function::Call,
            None => SpecKind::meaning(draft.spec(), names::function(name)?),
        };

        let process = members.take(Field::Process)?;
        let is_name = match process {
            Shape::Client(parts) => parts.iter().all(|part| members.is_scalar(part)),
            _ => matches!(process.token(members.data)?, Token::Int(_) | Token::Text(_)),
        };
        if !is_name || word(process) == Some("nemesis") {
            return None;
        }
        let key = members.take(Field::Key).unwrap_or(&NULL);
        let key_parts = if let Shape::List(parts) = key { &parts[..] } else { std::slice::from_ref(key) };
        if !key_parts.iter().all(|part| members.is_scalar(part)) {
            return None;
        }
        if members.take(Field::Level).is_some_and(|level| word(level).and_then(names::level) != Some(None)) {
            return None;
        }

        let mut plain = Self {
            step: Step::Whole,
            function,
            named,
            outcome: Outcome::Ok,
            answer: None,
            process: process.clone(),
            key: key.clone(),
            value: None,
            new: None,
            result: None,
            start: None,
            end: None,
            index: None,
            version: None,
            id: members.take_data(Field::Id)?.filter(|_| !draft.source.options.is_joined),
            rest: None,
        };
        match members.take(Field::Type) {
            Some(event) => plain.take_event(word(event)?, members)?,
            None => plain.take_interval(draft, members, rest)?,
        }
        Some(plain)
    }

    fn take_event(&mut self, event: &str, members: &mut Members<'_>) -> Option<()> {
        (self.step, self.outcome) = match names::event_type(event)? {
            None => (Step::Call, Outcome::Info),
            Some(outcome) => (Step::Answer, outcome),
        };
        self.id = None;
        self.start = members.take_data(Field::Time)?;
        self.index = members.take_integer(Field::Index)?;
        self.named.is_none().then_some(())
    }

    fn take_interval(&mut self, draft: &Draft<'_>, members: &mut Members<'_>, rest: &mut Rest) -> Option<()> {
        self.start = members.take_data(Field::Start)?;
        self.end = members.take_data(Field::End)?;
        self.outcome = match members.take(Field::Outcome) {
            None | Some(Shape::Fixed(Datum::Null)) => Outcome::Ok,
            Some(outcome) => names::outcome(word(outcome)?)?,
        };
        if draft.has_versions() && self.named.is_none() {
            self.version = members.take_integer(Field::Version)?;
        }

        // The general path accounts for these before the unknown fields.
        let of_events =
            members.standard.extract_if(.., |member| matches!(member.0, Field::Time | Field::Index));
        rest.unused.splice(..0, of_events.map(|(_, name, shape)| (name.into(), shape.clone())));
        Some(())
    }

    fn take_named_arguments(&mut self, call: &Call, members: &mut Members<'_>) -> Option<()> {
        self.value = members.take(Field::Value).cloned();
        self.result = members.take(Field::Result).cloned();

        let Some(value) = &self.value else { return Some(()) };
        // Without a result, the value may be the answer.
        let may_be_result = self.result.is_none() && (call.parameters.is_empty() || call.looks());
        // Java's `replace(key, old, new)` has the name of a call that returns a value.
        let may_be_cas = call.name == "replace" && !members.is_scalar(value);
        (!may_be_result && !may_be_cas).then_some(())
    }

    fn take_arguments(
        &mut self,
        draft: &Draft<'_>,
        members: &mut Members<'_>,
        rest: &mut Rest,
    ) -> Option<()> {
        use Function::{Append, Cas, Enqueue, Inc, Insert, Push, Put, Write};

        self.value = members.take(Field::Value).cloned();
        if self.function == Cas {
            self.take_pair(members)?;
        }
        if self.step == Step::Whole {
            self.take_answer(members, rest)?;
        }
        if !self.value.iter().chain(&self.new).all(|value| members.is_scalar(value)) {
            return None;
        }

        let is_null = self.value == Some(NULL);
        let reads = self.function.returns_value();
        let has_arguments = match self.function {
            Cas => true,
            Inc => self.value.is_some() && !is_null && self.step != Step::Answer,
            Write | Append | Put | Enqueue | Push | Insert => self.value.is_some(),
            _ => reads,
        };
        let is_clear = match self.step {
            Step::Call => self.function == Cas || reads == (self.value.is_none() || is_null),
            Step::Answer if reads && self.outcome == Outcome::Ok && self.value.is_none() => false,
            Step::Answer | Step::Whole => {
                !(reads && is_null && draft.source.options.nil_read == Some(NilRead::Any))
            }
        };
        (has_arguments && is_clear).then_some(())
    }

    /// Finds the two arguments of a cas.
    fn take_pair(&mut self, members: &mut Members<'_>) -> Option<()> {
        let old = if self.step == Step::Whole { members.take(Field::Old).cloned() } else { None };
        let [old, new] = match (old, self.value.take()) {
            (Some(old), None) => [old, members.take(Field::New)?.clone()],
            (None, Some(Shape::List(pair))) => pair.try_into().ok()?,
            (None, Some(Shape::Fixed(Datum::List(pair)))) => {
                <[Datum; 2]>::try_from(pair).ok()?.map(Shape::Fixed)
            }
            _ => return None,
        };
        self.value = Some(old);
        self.new = Some(new);
        Some(())
    }

    /// Takes the result and the yes or no of a whole operation.
    fn take_answer(&mut self, members: &mut Members<'_>, rest: &mut Rest) -> Option<()> {
        use Function::{Cas, Dequeue, Enqueue, Pop, Push, Put, Read, Write};

        if let Some((name, result)) = members.take_with_name(Field::Result) {
            match (self.function, self.outcome, &self.value, result) {
                (Read | Dequeue | Pop, Outcome::Ok, None | Some(Shape::Fixed(Datum::Null)), _) => {
                    self.value = Some(result.clone());
                    rest.has_result = true;
                }
                (Write | Put | Enqueue | Push, Outcome::Ok, _, Shape::Fixed(Datum::Null)) => {
                    rest.has_null_result = true;
                }
                // The general path accounts for such a confirmation first.
                (Write | Put, Outcome::Ok, _, Shape::Fixed(Datum::Text(_) | Datum::Map(_))) => {
                    rest.unused.insert(0, (name.into(), result.clone()));
                }
                _ => return None,
            }
        }

        match (self.function, members.take(Field::Ok)) {
            (_, None) => {}
            (Cas, Some(&Shape::Fixed(Datum::Bool(answer)))) => self.answer = Some(answer),
            // The queue may be a bounded one.
            (Enqueue, _) => return None,
            (_, Some(Shape::Fixed(Datum::Bool(true)))) => rest.says_yes = true,
            _ => return None,
        }
        Some(())
    }
}

impl<'a> Members<'a> {
    fn take(&mut self, field: Field) -> Option<&'a Shape> {
        self.take_with_name(field).map(|(_, shape)| shape)
    }

    fn take_with_name(&mut self, field: Field) -> Option<(&'a str, &'a Shape)> {
        let at = self.standard.iter().position(|member| member.0 == field)?;
        let (_, name, shape) = self.standard.remove(at);
        Some((name, shape))
    }

    /// The place of a field among the data, unless it is missing or null. `None` if it is another word.
    fn take_data(&mut self, field: Field) -> Option<Option<usize>> {
        match self.take(field) {
            None => Some(None),
            Some(Shape::Fixed(Datum::Null)) if matches!(field, Field::Start | Field::End) => Some(None),
            Some(&Shape::Data(place)) => Some(Some(place)),
            Some(_) => None,
        }
    }

    /// Like [`take_data`](Self::take_data), for a field that must be an integer.
    fn take_integer(&mut self, field: Field) -> Option<Option<usize>> {
        let place = self.take_data(field)?;
        place.is_none_or(|place| matches!(self.data[place], Token::Int(_))).then_some(place)
    }

    fn is_scalar(&self, shape: &Shape) -> bool {
        shape.token(self.data).is_some_and(|token| !token.is_collection())
    }

    /// Whether the general path would find a field under another name than the standard one.
    fn has_own_names(&self, is_of_record: bool) -> bool {
        let counts =
            |field| !is_of_record || !matches!(field, Field::Process | Field::F | Field::Start | Field::End);
        self.standard.iter().any(|&(field, name, _)| name != field.name() && counts(field))
    }
}

fn word(shape: &Shape) -> Option<&str> {
    if let Shape::Fixed(Datum::Text(word)) = shape { Some(word) } else { None }
}
