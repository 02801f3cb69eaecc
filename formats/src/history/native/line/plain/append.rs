//! Appends a plain operation, and accounts for the rest of its record.

use super::{Named, Plain, Refusal, Rest, Step};
use crate::history::native::line::Draft;
use crate::json::Token;
use crate::ledger::Site;
use crate::templates::Shape;
use crate::usage::Record;
use tribunal_history::history::{Datum, Function, HistoryBuilder, Micro, OpId, Operation, Outcome, Value};
use tribunal_history::spec::named::{record_answer, record_call};

/// The micro-operations of a plain operation: one, or two for a cas.
pub(super) struct Micros {
    pub(super) all: [Micro; 2],
    pub(super) count: usize,
}

impl Draft<'_> {
    /// Returns `None`, and appends nothing, if the record must take the general path.
    #[inline(always)]
    pub(in crate::history::native::line) fn append_plain(
        &mut self,
        plain: &Plain,
        data: &[Token<'_>],
        line: u64,
    ) -> Option<OpId> {
        match plain.step {
            Step::Whole if self.takes_operations() => self.append_operation(plain, data, line),
            Step::Call | Step::Answer if self.takes_events() => self.append_event(plain, data, line),
            _ => None,
        }
    }

    #[inline(always)]
    fn append_operation(&mut self, plain: &Plain, data: &[Token<'_>], line: u64) -> Option<OpId> {
        let start = self.plain_time(plain.start, data)?;
        let end = self.plain_time(plain.end, data)?;
        if plain.id.is_some_and(|id| self.ids().contains(data[id])) {
            return None;
        }

        let name = self.intern_name(&plain.process, data)?;
        let process = self.builder().process(name);
        let operation = Operation {
            outcome: plain.outcome,
            answer: plain.answer,
            start,
            end,
            line,
            ..Operation::new(process, plain.function, &[])
        };
        let op = match plain.named {
            Some(named) => plain.append_named(named, &operation, data, self.builder())?,
            None => {
                let Micros { all, count } = self.plain_micros(plain, data)?;
                self.builder().push(&Operation { micros: &all[..count], ..operation }).ok()?
            }
        };

        if let Some(Token::Int(version)) = plain.version.map(|version| data[version]) {
            self.builder().set_version(op, version);
        }
        if let Some(id) = plain.id {
            self.ids().note(data[id], line);
        }
        Some(op)
    }

    #[inline(always)]
    pub(super) fn plain_micros(&mut self, plain: &Plain, data: &[Token<'_>]) -> Option<Micros> {
        let value = intern(plain.value.as_ref(), data, self.builder())?;
        let new = intern(plain.new.as_ref(), data, self.builder())?;
        let name = self.intern_name(&plain.key, data)?;
        let key = self.builder().key(name);

        Some(if plain.function == Function::Cas {
            Micros {
                all: [Micro::new(Function::Read, key, value), Micro::new(Function::Write, key, new)],
                count: 2,
            }
        } else {
            Micros { all: [Micro::new(plain.function, key, value); 2], count: 1 }
        })
    }

    /// The time at a place among the data, if there is such a place. `None` if it would change the unit of the history.
    #[inline(always)]
    pub(super) fn plain_time(&self, place: Option<usize>, data: &[Token<'_>]) -> Option<Option<i64>> {
        match place {
            Some(place) => self.usual_time(data[place]).map(Some),
            None => Some(None),
        }
    }

    /// Does for a record that was just appended what the general path does beside that.
    pub(in crate::history::native::line) fn account_for_plain(
        &mut self,
        plain: &Plain,
        model: &Record,
        data: &[Token<'_>],
        appended: Appended,
    ) {
        let Some(rest) = &plain.rest else { return };
        let Appended { op, line } = appended;
        let Rest { unused, has_own_names, has_result, has_null_result, says_yes, refusal, has_findings } =
            &**rest;

        self.note_own_names(*has_own_names);
        self.ledger().has_results |= has_result;
        self.ledger().has_null_results |= has_null_result;
        if *says_yes {
            self.count_yes(op);
        }

        if refusal.is_some() || !unused.is_empty() {
            let function = model.recorded().unwrap_or_default();
            if let Some(Refusal { word, has_standard_name }) = refusal {
                let values = unused.iter().filter_map(|(name, shape)| Some((&**name, shape.datum(data)?)));
                self.failed(op, line, function, (word, *has_standard_name), values);
            }

            let has_value =
                plain.new.is_some() || plain.value.as_ref().is_some_and(|value| *value != super::NULL);
            let site = Site {
                op,
                function,
                line,
                is_call: plain.step == Step::Call,
                succeeded: plain.outcome == Outcome::Ok,
                has_until: false,
                has_value: has_value && plain.step != Step::Answer && !has_result,
                is_followed: false,
            };
            for (name, shape) in unused {
                self.left_field(site, name, &|| shape.datum(data).unwrap_or(Datum::Null));
            }
        }

        if *has_findings {
            self.note_findings(model, Some(op), line);
        }
    }
}

/// An operation that a record has just begun, ended or appended.
#[derive(Clone, Copy)]
pub(in crate::history::native::line) struct Appended {
    pub op: OpId,
    pub line: u64,
}

impl Plain {
    /// `operation` has all but its call and its answer.
    fn append_named(
        &self,
        Named { definition, call }: Named,
        operation: &Operation<'_>,
        data: &[Token<'_>],
        builder: &mut HistoryBuilder,
    ) -> Option<OpId> {
        let key = self.key.intern(data, builder)?;
        let argument = intern(self.value.as_ref(), data, builder)?;
        let mut micros = record_call(definition, call, key, argument, builder).ok()?;

        let mut answer = None;
        if self.outcome == Outcome::Ok {
            let result = intern(self.result.as_ref(), data, builder)?;
            (micros[3].value, answer) = record_answer(call, result, builder).ok()?;
        }
        builder.push(&Operation { micros: &micros, answer, shared: call.looks(), ..*operation }).ok()
    }
}

/// The handle of a field, or [`Value::ABSENT`] if the record does not have it.
#[inline(always)]
pub(super) fn intern(
    shape: Option<&Shape>,
    data: &[Token<'_>],
    builder: &mut HistoryBuilder,
) -> Option<Value> {
    match shape {
        Some(shape) => shape.intern(data, builder),
        None => Some(Value::ABSENT),
    }
}
