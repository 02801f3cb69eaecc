//! The fields of one record, whatever its syntax, and what each function takes of them.

use crate::clock::{Timed, Typed, Unit};
use crate::error::FormatError;
use crate::language::error_texts::Gist;
use crate::ledger::{self, ErrorReport, Ledger, Stated};
use crate::mapping::Mapping;
use crate::names::{self, Member, plain};
use crate::recording::{Parsed, Source};
use tribunal_history::history::{Datum, History, HistoryBuilder, HistoryError, OpId, Outcome as Known};
use tribunal_versions::log::LogOutcome;

/// On an error: what was expected.
pub(super) type Expected<T = ()> = Result<T, String>;

/// Up to here, floats are exact integers.
const EXACT: f64 = (1_u64 << 53) as f64;

/// The standard fields that logs have.
const MEMBERS: [Member; 14] = {
    use Member::{End, F, Fence, Index, Key, Ok, Outcome, Process, Result, Spec, Start, Time, Type, Value};
    [Process, F, Key, Value, Start, End, Type, Outcome, Ok, Result, Time, Index, Fence, Spec]
};

/// The fields that only logs and streams have.
pub(super) const FIELDS: [&str; 9] = [
    "offset",
    "group",
    "rebalanced",
    "tail",
    "match",
    "from",
    "set_fence",
    "rebalance-log",
    "seek-to-beginning?",
];

/// A field that is not null.
struct Field {
    /// Its standard name, if it has one.
    role: &'static str,
    /// Its recorded name, if that is another.
    name: Option<Box<str>>,
    value: Datum,
}

/// A record. The reader takes fields out of it, and the ledger gets the rest.
pub(super) struct Record {
    pub(super) line: u64,
    fields: Vec<Field>,
    /// An error is all that it says about its outcome.
    has_only_error: bool,
}

/// Who did an operation, when, and how it went.
pub(super) struct Frame {
    /// An integer or a string.
    pub(super) process: Datum,
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) outcome: LogOutcome,
}

/// The standard name of a field, or an empty string.
pub(super) fn role(name: &str, mapping: &Mapping) -> &'static str {
    let standard = |member: Member| MEMBERS.contains(&member).then(|| member.name());
    let exact = Member::from_name(name).and_then(standard).or(FIELDS.into_iter().find(|&own| own == name));
    let inferred = || {
        let word = plain(name);
        FIELDS
            .into_iter()
            .find(|own| plain(own) == word)
            .or_else(|| standard(Member::called(name).or_else(|| Some(crate::words::clock(name)?.0))?))
    };
    exact.or_else(|| if mapping.is_complete { None } else { inferred() }).unwrap_or_default()
}

/// The standard name of a field that a mapping has placed.
pub(super) fn mapped_role(member: Option<Member>, name: &str, mapping: &Mapping) -> &'static str {
    match member.filter(|member| MEMBERS.contains(member)) {
        Some(member) => member.name(),
        None => Some(role(name, mapping)).filter(|role| FIELDS.contains(role)).unwrap_or_default(),
    }
}

/// Gives integers their type back: a data frame writes `7.0` for 7 in a column with gaps. The scanners limit the depth.
pub(super) fn restore_integers(value: &mut Datum) {
    match value {
        Datum::Float(float) if float.fract() == 0.0 && float.abs() <= EXACT => {
            *value = Datum::Int(*float as i64);
        }
        Datum::List(items) => items.iter_mut().for_each(restore_integers),
        Datum::Map(fields) => fields.iter_mut().for_each(|field| restore_integers(&mut field.1)),
        _ => {}
    }
}

/// A time in the unit of its history. `None` if it would change the unit of the earlier ones.
pub(super) fn in_unit(typed: Typed, unit: &mut Unit) -> Option<i64> {
    let mut next = *unit;
    let Timed::At(time) = next.take(typed)? else { return None };
    *unit = next;
    Some(time)
}

pub(super) fn list(datum: &Datum) -> &[Datum] {
    if let Datum::List(items) = datum { items } else { &[] }
}

/// A partition's name, as a key of a map.
pub(super) fn name(partition: &Datum) -> String {
    if let Datum::Text(text) = partition { text.to_string() } else { partition.to_string() }
}

impl Record {
    pub(super) fn new(line: u64) -> Self {
        Self { line, fields: Vec::with_capacity(8), has_only_error: false }
    }

    /// Adds a field. Of two with one role, the one with the standard name is taken, or else the first.
    pub(super) fn add(&mut self, role: &'static str, name: &str, value: Datum) {
        match value {
            Datum::Null => {}
            value if name == role => self.fields.insert(0, Field { role, name: None, value }),
            value => self.fields.push(Field { role, name: Some(name.into()), value }),
        }
    }

    /// The value of a field; null if it has none.
    pub(super) fn get(&self, role: &str) -> &Datum {
        self.fields.iter().find(|field| field.role == role).map_or(&Datum::Null, |field| &field.value)
    }

    pub(super) fn has(&self, role: &str) -> bool {
        *self.get(role) != Datum::Null
    }

    /// Takes a field out.
    pub(super) fn take(&mut self, role: &str) -> Datum {
        let at = self.fields.iter().position(|field| field.role == role);
        at.map_or(Datum::Null, |at| self.fields.remove(at).value)
    }

    /// Takes what a function returned.
    pub(super) fn result(&mut self) -> Datum {
        self.take(if self.has("value") { "value" } else { "result" })
    }

    pub(super) fn integer(&mut self, role: &str) -> Expected<Option<i64>> {
        match self.take(role) {
            Datum::Int(int) => Ok(Some(int)),
            Datum::Null => Ok(None),
            _ => Err(format!("an integer as {role:?}")),
        }
    }

    /// Takes the client.
    pub(super) fn process(&mut self) -> Expected<Datum> {
        match self.take("process") {
            name @ (Datum::Int(_) | Datum::Text(_)) => Ok(name),
            _ => Err("a \"process\": an integer or a string".into()),
        }
    }

    /// Takes a time, in the unit of its history.
    pub(super) fn time(&mut self, role: &str, unit: &mut Unit) -> Expected<Option<i64>> {
        let time = match self.take(role) {
            Datum::Null => return Ok(None),
            Datum::Int(time @ (..0 | i64::MAX)) if matches!(unit, Unit::Unknown | Unit::Written) => {
                Some(time)
            }
            value => Typed::of(&value).and_then(|typed| in_unit(typed, unit)),
        };
        time.map(Some).ok_or_else(|| {
            format!(
                "a time as {role:?}, written like those of the first records, or as `units` in a mapping says"
            )
        })
    }

    /// The fields that were not taken, by their recorded names.
    pub(super) fn rest(&self) -> impl Iterator<Item = (&str, &Datum)> {
        self.fields.iter().map(|field| (field.name.as_deref().unwrap_or(field.role), &field.value))
    }

    /// The fields that were not taken, as an object.
    pub(super) fn to_datum(&self) -> Datum {
        Datum::map(self.rest().map(|(name, value)| (name.into(), value.clone())).collect())
    }

    /// Takes out a field that has no role, if it is a string.
    pub(super) fn take_text(&mut self, name: &str) -> Option<String> {
        let is_wanted =
            |field: &Field| field.name.as_deref() == Some(name) && matches!(field.value, Datum::Text(_));
        let at = self.fields.iter().position(is_wanted)?;
        Some(self::name(&self.fields.remove(at).value))
    }

    /// Takes the reason, if the outcome is `impossible`. The operation may then have taken effect.
    pub(super) fn take_impossible(&mut self) -> Option<String> {
        if !matches!(self.get("outcome"), Datum::Text(outcome) if &**outcome == "impossible") {
            return None;
        }
        self.take("outcome");
        self.add("outcome", "outcome", Datum::text("info"));

        let reason = self.take_text("reason").or_else(|| self.take_text("error"));
        Some(reason.unwrap_or_else(|| "no reason was recorded".into()))
    }

    /// Whether it is the first line of a history.
    pub(super) fn is_header(&self) -> bool {
        !self.has("f") && self.rest().any(|field| field.0 == Member::Tribunal.name())
    }

    /// Its function, in lower case.
    pub(super) fn function(&self) -> Option<String> {
        if let Datum::Text(f) = self.get("f") { Some(f.to_ascii_lowercase()) } else { None }
    }

    pub(super) fn is_invocation(&self) -> bool {
        matches!(self.get("type"), Datum::Text(kind) if &**kind == "invoke" || names::event_type(kind) == Some(None))
    }

    /// Takes the outcome, if its `type`, `outcome` or `ok` has one. A word for a failure has priority over one for success.
    pub(super) fn outcome(&mut self) -> Expected<Option<LogOutcome>> {
        let named = |value: &Datum| match value {
            Datum::Text(word) if &**word == "ok" => Some(Known::Ok),
            Datum::Text(word) => names::outcome(word).or_else(|| names::event_type(word)?),
            _ => None,
        };
        let kind = self.take("type");
        let mut outcome = named(&kind);
        if outcome.is_none() && kind != Datum::Null {
            return Err(format!("a type that is ok, fail or info, not {}", name(&kind)));
        }

        let yes_or_no = match self.get("ok") {
            Datum::Bool(ok) => Some(if *ok { Known::Ok } else { Known::Fail }),
            _ => None,
        };
        for (role, said) in [("outcome", named(self.get("outcome"))), ("ok", yes_or_no)] {
            // No, beside an error, may be a timeout.
            let is_unclear = role == "ok" && said == Some(Known::Fail) && self.has_error();
            if said.is_some() && !is_unclear && (outcome == said || matches!(outcome, None | Some(Known::Ok)))
            {
                outcome = said;
                self.take(role);
            }
        }
        Ok(outcome.map(|outcome| match outcome {
            Known::Ok => LogOutcome::Ok,
            Known::Fail => LogOutcome::Fail,
            Known::Info => LogOutcome::Info,
        }))
    }

    fn has_error(&self) -> bool {
        self.rest().any(|(name, value)| crate::words::is_error(name) && !ledger::is_blank_error(value))
    }

    /// Whether it has an error, and nothing else that could be an answer to `function`.
    fn lacks_answer(&self, function: &str) -> bool {
        // These may mean by an error that nothing was there, and no check could try that reading.
        let may_find_nothing = !matches!(function, "send" | "append" | "poll" | "txn" | "commit");
        let leaves_open = |(name, value): (&str, &Datum)| {
            // An update may have a `reason`, and clients list the errors of attempts that they repeated.
            let is_remark = ledger::is_ignored(name) || matches!(value, Datum::List(_));
            let is_error = crate::words::is_error(name) && !ledger::is_blank_error(value) && !is_remark;
            is_error && (!may_find_nothing || Gist::of(value, function, None).is_timeout())
        };
        let has_result = matches!(function, "poll" | "committed" | "read") && self.has("value");

        self.rest().any(leaves_open)
            && !has_result
            && !["outcome", "ok", "result", "offset", "tail"].iter().any(|role| self.has(role))
    }

    /// Takes the client, the outcome and the times of a whole operation. One that is not `ok` may lack an end, and then ends at its
    /// start.
    pub(super) fn frame(&mut self, function: &str, unit: &mut Unit) -> Expected<Frame> {
        // The time of a response is the end of its operation.
        let end = if self.has("type") && !self.has("end") && self.has("time") { "time" } else { "end" };
        let stated = self.outcome()?;
        self.has_only_error = stated.is_none() && self.lacks_answer(function);
        let has_ended = self.has(end) && !self.has_only_error;
        let outcome = stated.unwrap_or(if has_ended { LogOutcome::Ok } else { LogOutcome::Info });

        let start = self.time("start", unit)?.ok_or("a \"start\"")?;
        let end = match (self.time(end, unit)?, outcome) {
            (Some(end), _) if end < start => return Err("an \"end\" that is not before its \"start\"".into()),
            (Some(end), _) => end,
            (None, LogOutcome::Ok) => return Err("an \"end\", or the type info".into()),
            (None, _) => start,
        };
        Ok(Frame { process: self.process()?, start, end, outcome })
    }
}

/// The fields of one history that were left over.
#[derive(Default)]
pub(super) struct Account {
    ledger: Ledger,
    /// The first field that cannot be left over.
    error: Option<FormatError>,
}

impl Account {
    /// Decides about the rest of a record, whose operation is the last one of `picture`.
    pub(super) fn add(
        &mut self,
        source: &Source<'_>,
        picture: &mut HistoryBuilder,
        (record, function): (&Record, &str),
        is_call: bool,
    ) {
        let op = OpId::from_index(picture.len() - 1);
        let succeeded = !is_call && picture.outcome(op) == Known::Ok;
        let of = ledger::Site {
            op,
            function,
            line: record.line,
            is_call,
            succeeded,
            has_until: false,
            has_value: true,
            is_followed: false,
        };
        if record.has_only_error {
            let unused = record.rest().map(|(name, value)| (name, value.clone()));
            if let Some(report) = ErrorReport::new(function, Stated::Not, None, unused) {
                self.ledger.error(report, Some(op));
            }
        }
        for (name, value) in record.rest() {
            if self.error.is_none() {
                self.error = self.ledger.left_over(source, picture, of, name, &|| value.clone()).err();
            }
        }
    }

    /// The recording of a history, with the warnings or the error about its fields.
    pub(super) fn close(
        self,
        source: &Source<'_>,
        name: &str,
        history: Result<History, HistoryError>,
    ) -> Parsed {
        let history = history.map_err(|error| FormatError::history(source.name, error.line(), error));
        let parsed = source.recording(name, self.error.map_or(history, Err));
        self.ledger.conclude(parsed, source, &source.options.mapping)
    }
}
