//! Passes the members of a line that its operation did not take to the [ledger](crate::ledger).

use super::super::operation::{outcome, verb};
use super::super::row::{Field, Found, Row, Scanned};
use super::Draft;
use crate::error::FormatError;
use crate::json::Token;
use crate::ledger::{Declaration, ErrorReport, Failure, Seen, Site, Stated, is_taken};
use crate::names::Verb;
use crate::usage;
use crate::words;
use tribunal_history::history::{Datum, Function, OpId, Outcome};
use tribunal_history::spec::{Answer, answers};

impl Draft<'_> {
    /// Accounts for all members of a line.
    #[inline]
    pub(super) fn account(&mut self, row: &Row<'_>, op: OpId, found: &Found) -> Result<(), FormatError> {
        let function = self.builder.function(op);
        let verb = match function {
            Function::Write | Function::Cas => verb(row).unwrap_or(Verb::Is(function)),
            _ => Verb::Is(function),
        };
        self.has_own_names = self.has_own_names
            || found.lent.iter().any(|&(field, name)| found.called.name(name) != field.name())
            || row.scanned.is_some_and(|scanned| scanned.event.form.has_lent());
        if op.index() == 0 || self.is_joined() {
            self.note_unit(row, op, found);
        }
        if op.index() == 0 {
            self.ledger.process_field = Some(row.name(Field::Process, found).into());
        }

        let event = self.last.filter(|_| row.has(Field::Type)).map(|(_, is_answer)| !is_answer);
        for field in
            crate::ledger::OPTIONAL.into_iter().filter(|&field| row.has(field)).chain(row.misplaced())
        {
            let seen = seen(row.get(field));
            let is_answer = field == Field::Result
                && event != Some(true)
                && seen == Seen::Bool
                && !row.has(Field::Ok)
                && answers(function).contains(&Answer::Done);
            let needs_integer = field == Field::Index || field == Field::Time && row.scanned.is_some();
            let is_no_clock = needs_integer && !matches!(seen, Seen::Int | Seen::Null);
            if is_no_clock && field == Field::Index && event.is_some() {
                let name = row.name(field, found);
                let declaration = Declaration::of(name, &self.source.options.mapping);
                if let Some(error) = declaration.and_then(|own| own.refusal(name, &row.datum(field), false)) {
                    return Err(error.at(row.file, row.line));
                }
            }
            if is_no_clock || !is_taken(verb, event, field, seen, |field| row.has(field)) && !is_answer {
                self.unused(row, op, field, found)?;
            }
            if self.header.is_none()
                && field != Field::Time
                && usage::may_be_altered(row.get(field), self.source.format)
            {
                self.source.ask_for_all_records();
            }
            self.ledger.has_results |= field == Field::Result && function.returns_value();
        }
        if row.get(Field::Ok) == Token::Bool(true) {
            self.count_yes(op);
        }

        // A record has noted its failure before it got its standard form.
        if found.recorded.is_empty()
            && event != Some(true)
            && (self.builder.outcome(op) != Outcome::Ok || self.builder.answer(op) == Some(false))
        {
            self.failed_line(row, op, found);
        }
        for &(name, value) in &row.left {
            self.left_over(
                row,
                op,
                found.called.name(name),
                &|| value.datum().unwrap_or(Datum::Null),
                found,
            )?;
        }
        let Some(Scanned { event, .. }) = row.scanned else { return Ok(()) };
        let format = self.source.format;
        event
            .unknown_fields()
            .try_for_each(|(name, at)| self.left_over(row, op, name, &|| event.value_at(at, format), found))
    }

    /// Counts the yes of an update, unless the history stores it, or a rule may have added it.
    pub(in crate::history::native) fn count_yes(&mut self, op: OpId) {
        let function = self.builder.function(op);
        if self.builder.answer(op).is_none()
            && self.builder.outcome(op) == Outcome::Ok
            && !function.returns_value()
            && !self.is_mapped()
        {
            *self.confirmed.entry(function).or_default() += 1;
        }
    }

    /// Notes the unit in the name of the first time. If another time names none, only the whole history shows its unit.
    fn note_unit(&mut self, row: &Row<'_>, op: OpId, found: &Found) {
        let unit = found.unit(if row.has(Field::Start) { Field::Start } else { Field::Time });
        if op.index() == 0 {
            self.time_unit = unit;
        }
        if unit != self.time_unit || row.has(Field::End) && unit != found.unit(Field::End) {
            self.source.ask_for_all_records();
        }
    }

    fn failed_line(&mut self, row: &Row<'_>, op: OpId, found: &Found) {
        let text = |field| row.get(field).text().ok().flatten();
        let function = text(Field::F).unwrap_or(self.builder.function(op).name().into());
        let word = text(Field::Outcome).unwrap_or_default();
        let is_standard = row.name(Field::Outcome, found) == Field::Outcome.name();

        let format = self.source.format;
        let left =
            row.left.iter().filter_map(|&(name, value)| Some((found.called.name(name), value.datum().ok()?)));
        let scanned = row.scanned.iter().flat_map(|Scanned { event, .. }| {
            event.unknown_fields().map(move |(name, at)| (name, event.value_at(at, format)))
        });
        self.failed(op, row.line, &function, (&word, is_standard), left.chain(scanned));
    }

    /// Accounts for the unused fields of an operation without success, or with a no. `word` is its outcome as
    /// it was recorded, and `is_standard` means that this field has the standard name.
    pub(in crate::history::native) fn failed<'n>(
        &mut self,
        op: OpId,
        line: u64,
        function: &str,
        (word, is_standard): (&str, bool),
        unused: impl Iterator<Item = (&'n str, Datum)>,
    ) {
        let outcome = self.builder.outcome(op);
        // Jepsen's tests classify their errors themselves.
        if outcome != Outcome::Ok && word.is_empty() && self.source.is_jepsen() || word == "impossible" {
            return;
        }
        let unused = Vec::from_iter(unused);
        let kept = self.followed.is_none().then_some(op);

        let has_failed = outcome == Outcome::Fail;
        if (outcome == Outcome::Ok || has_failed && Failure::is_vague(word, is_standard))
            && let Some(failure) =
                Failure::new(function, Failure::flag(has_failed), unused.iter().cloned(), true)
        {
            self.ledger.failure(failure, kept);
        }

        let is_exact = word.is_empty() || is_standard && word == outcome.name();
        let stated = if is_exact { Stated::InStandardWords } else { Stated::InOwnWords };
        let heeded = unused.into_iter().filter(|(name, _)| !self.source.options.mapping.ignores(name));
        if outcome != Outcome::Ok && (is_exact || !words::is_timeout(word)) {
            let status = (!is_exact).then(|| (Field::Outcome.name(), Datum::text(word)));
            if let Some(error) = ErrorReport::new(function, stated, status, heeded) {
                self.account_for_error(error, kept, line);
            }
        }
    }

    /// `op` is absent if the history is followed, or if the record gave no operation.
    pub(super) fn account_for_error(&mut self, error: ErrorReport, op: Option<OpId>, line: u64) {
        if self.followed.is_some() {
            self.ledger.followed_errors.add(&error, line);
        }
        self.ledger.error(error, op);
    }

    /// Accounts for one of tribunal's members that means nothing on this line.
    #[cold]
    pub(super) fn unused(
        &mut self,
        row: &Row<'_>,
        op: OpId,
        field: Field,
        found: &Found,
    ) -> Result<(), FormatError> {
        self.left_over(row, op, row.name(field, found), &|| row.datum(field), found)
    }

    /// Accounts for a field of a record that was just appended on a fast path.
    #[inline]
    pub(in crate::history::native) fn left_field(
        &mut self,
        record: Site<'_>,
        name: &str,
        value: &dyn Fn() -> Datum,
    ) {
        if !self.is_wrong()
            && let Err(error) = self.ledger.left_over(&self.source, &self.builder, record, name, value)
        {
            self.reject(error);
        }
    }

    /// Under strict options, refuses the columns of a table that have no meaning, even if their cells are all missing.
    pub(in crate::history::native) fn unused_columns<'n>(&mut self, names: impl Iterator<Item = &'n str>) {
        let mut names = names.filter(|_| self.source.options.is_strict);
        if let Err(error) = names.try_for_each(|name| self.ledger.column(&self.source, name, 0)) {
            self.reject(error);
        }
    }

    fn left_over(
        &mut self,
        row: &Row<'_>,
        op: OpId,
        name: &str,
        value: &dyn Fn() -> Datum,
        found: &Found,
    ) -> Result<(), FormatError> {
        let function = match row.get(Field::F) {
            _ if !found.recorded.is_empty() => &found.recorded,
            Token::Text(function) => function,
            _ => self.builder.function(op).name(),
        };
        let is_call = row.has(Field::Type) && self.last.is_some_and(|(_, is_answer)| !is_answer);
        // A put-if-absent without its yes or no has an unknown outcome in the history.
        let succeeded = match row.has(Field::Type) {
            true => !is_call && self.builder.outcome(op) == Outcome::Ok,
            false => outcome(row) == Ok(Outcome::Ok),
        };
        let record = Site {
            op,
            function,
            line: row.line,
            is_call,
            succeeded,
            has_until: row.has(Field::Until),
            has_value: seen(row.get(Field::Value)) != Seen::Null && (is_call || !row.has(Field::Type)),
            is_followed: self.followed.is_some(),
        };
        self.ledger.left_over(&self.source, &self.builder, record, name, value)
    }
}

fn seen(token: Token<'_>) -> Seen {
    match token {
        Token::Absent | Token::Null => Seen::Null,
        Token::Bool(_) => Seen::Bool,
        Token::Int(_) => Seen::Int,
        Token::Raw(raw) if raw.starts_with('[') => Seen::List,
        Token::Raw(raw) if raw.starts_with('{') && raw.contains("\"fence\"") => Seen::Int,
        _ => Seen::Other,
    }
}
