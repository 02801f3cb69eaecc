//! The details of an operation, other than its call and its answer.

use super::super::operation::verb;
use super::super::row::{Field, Found, Row};
use super::{Draft, Scratch};
use crate::error::FormatError;
use crate::json::Token;
use crate::{ledger, names, stamps, usage, words};
use tribunal_history::history::{Datum, Function, OpId, OperationLevel, Outcome};

impl Draft<'_> {
    /// Replica, hint and unknown members.
    #[inline]
    pub(super) fn details(&mut self, row: &Row<'_>, op: OpId, scratch: &Scratch) -> Result<(), FormatError> {
        if row.has(Field::Until) {
            self.lease(row, op)?;
        }
        if row.has(Field::Level) {
            self.level(row, op, &scratch.found)?;
        }
        for field in stamps::MEMBERS.into_iter().filter(|&field| row.has(field)) {
            let is_set = self.followed.is_none() && stamps::set(&mut self.builder, op, field, row.get(field));
            if !is_set {
                self.unused(row, op, field, &scratch.found)?;
            }
            // It may be a word for a time.
            if !is_set
                || field == Field::StartTs
                    && !row.has(Field::Start)
                    && !row.has(Field::Type)
                    && !row.has(Field::CommitTs)
                    && op.0 == 0
            {
                self.source.ask_for_all_records();
            }
        }
        if row.has(Field::Replica) {
            let replica = row.value(Field::Replica, &mut self.builder)?;
            let replica = self.builder.replica(replica);
            self.builder.set_replica(op, replica);
        }
        if let Some(hint) = row.int(Field::Hint)? {
            self.builder.set_hint(op, hint);
        }
        self.version(row, op, &scratch.found)?;
        if self.builder.function(op) == Function::Acquire {
            self.fence(row, op, &scratch.found)?;
        }
        if row.has(Field::Version) && self.may_be_conditional(op)
            || self.builder.function(op) == Function::Call && self.may_say_more(row, &scratch.found)
        {
            self.source.ask_for_all_records();
        }
        self.account(row, op, &scratch.found)?;
        let says_more = row.has(Field::Result) || matches!(row.get(Field::Value), Token::Bool(_));
        if says_more && self.is_unusual(row, op) || self.finds_null(row, op, &scratch.found) {
            self.source.ask_for_all_records();
        }
        Ok(())
    }

    /// Whether the version of an operation may be the version that it expects.
    fn may_be_conditional(&self, op: OpId) -> bool {
        matches!(self.builder.function(op), Function::Write | Function::Put)
            && self.source.options.spec.is_none()
            && !self.has_versions()
            && self.header.as_ref().is_none_or(|header| header.spec.is_none())
    }

    /// Whether a call that the data type declares may have an argument or an answer in another place than tribunal's.
    fn may_say_more(&self, row: &Row<'_>, found: &Found) -> bool {
        let Some(definition) = self.definition() else { return false };
        // Its arguments may have the names of members that mean something else here.
        if definition.is_own {
            return true;
        }
        let is_open = |&(name, _): &(u32, Token<'_>)| {
            let name = found.called.name(name);
            !ledger::is_ignored(name) && !self.source.options.mapping.ignores(name) || words::is_error(name)
        };
        let may_be_result = || {
            let call = row.string(Field::F).ok().flatten().and_then(|name| definition.call(&name));
            call.is_some_and(|call| call.looks() && !call.parameters.is_empty())
        };
        // Java's `replace(key, old, new)` has the name of a call that returns a value.
        let may_be_cas = || {
            let is_pair = matches!(row.get(Field::Value), Token::Raw(raw) if raw.starts_with('['));
            is_pair
                && matches!(row.get(Field::Result), Token::Bool(_))
                && row.get(Field::F) == Token::Text("replace")
        };
        row.left.iter().any(is_open)
            || may_be_cas()
            || row.has(Field::Value)
                && !row.has(Field::Result)
                && !row.has(Field::Type)
                && !row.has(Field::Outcome)
                && may_be_result()
    }

    /// Whether a function has a result that its history must explain.
    #[cold]
    fn is_unusual(&self, row: &Row<'_>, op: OpId) -> bool {
        let function = self.builder.function(op);
        if !row.has(Field::Result) {
            // "ok" says whether a lock was taken.
            return function.is_sync();
        }
        match (function, row.get(Field::Result)) {
            // It may have found nothing.
            (Function::Cas, Token::Null) => !row.has(Field::Ok) && self.builder.outcome(op) == Outcome::Ok,
            (_, Token::Null) | (Function::Inc | Function::Echo | Function::Txn | Function::Call, _) => false,
            (Function::Acquire, Token::Int(_)) => false,
            (function, _) => !function.returns_value(),
        }
    }

    /// Whether an update has returned null, and its name says that this is what it found.
    #[inline]
    fn finds_null(&self, row: &Row<'_>, op: OpId, found: &Found) -> bool {
        let is_response = row.has(Field::Type) && self.last.is_some_and(|(_, is_answer)| is_answer);
        let field = if is_response && !row.has(Field::Result) { Field::Value } else { Field::Result };
        if row.get(field) != Token::Null || self.builder.function(op).returns_value() {
            return false;
        }

        let Ok(verb) = verb(row) else { return false };
        let name = if found.recorded.is_empty() { verb.name() } else { &found.recorded };
        usage::is_null_a_result(name, verb)
    }

    /// The consistency that an operation requested.
    #[cold]
    fn level(&mut self, row: &Row<'_>, op: OpId, found: &Found) -> Result<(), FormatError> {
        let text = row.get(Field::Level).text().ok().flatten();
        match text.and_then(|text| names::level(&text)) {
            Some(Some(level)) if level != OperationLevel::Linearizable && self.followed.is_some() => {
                let error = row.wrong(
                    Field::Level,
                    "only linearizable operations in a history that is checked as it comes",
                );
                return Err(error.help(
                    "`tribunal check` takes operations of different levels when the history is whole",
                ));
            }
            Some(Some(level)) => {
                self.builder.set_level(op, level);
                let name = row.name(Field::Level, found);
                if level != OperationLevel::Linearizable && name != Field::Level.name() {
                    self.ledger.lowered_by.get_or_insert_with(|| name.into());
                }
                if self.builder.function(op) == Function::Txn {
                    let level = row.get(Field::Level).datum().unwrap_or(Datum::Null);
                    self.ledger.level(row.name(Field::Level, found), &level, row.line);
                }
            }
            Some(None) => {}
            None => self.unused(row, op, Field::Level, found)?,
        }
        Ok(())
    }

    /// When the effect of an operation may expire.
    #[cold]
    fn lease(&mut self, row: &Row<'_>, op: OpId) -> Result<(), FormatError> {
        let Some(until) = self.time(row, Field::Until)? else { return Ok(()) };
        if self.followed.is_some() {
            let error = row.wrong(Field::Until, "no lease in a history that is checked as it comes");
            return Err(error.help("`tribunal check` takes it when it is whole"));
        }
        match self.builder.function(op) {
            Function::Acquire | Function::Dequeue | Function::Write => self.builder.set_until(op, until),
            Function::Call if self.definition().is_some() => self.builder.set_until(op, until),
            Function::Expire => {
                let until = self.builder.int(until);
                self.builder.set_value(op, until);
            }
            function => {
                let expected = format!("no \"until\" with {function}");
                return Err(row.wrong(Field::Until, expected).help(
                    "a lock that is acquired, a value that is written, or one that a queue delivers may have an end",
                ));
            }
        }
        Ok(())
    }
}
