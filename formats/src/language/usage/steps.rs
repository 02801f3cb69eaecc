//! The order of the steps that give records their standard form.

mod given;

use super::meanings::Meanings;
use super::repeats::Repeats;
use super::retries::{self, Retries};
use super::sample::{self, Sample};
use super::{
    Op, Record, answers, appends, balances, calls, clients, declared, entries, errors, failures, flags,
    functions, keys, members, named, order, pairs, reshape, responses, results, start, statements, swaps,
    times, values, vectors, workloads, zeros,
};
use crate::assumption::{Assumption, AssumptionKind};
use crate::clock::{Typed, Unit};
use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::Format;
use crate::header::Header;
use crate::language::count;
use crate::mapping::{Hint, REQUEST, TXN, Warning};
use crate::names::{self, Member, Verb};
use crate::order::events::SortedBy;
use crate::recording::Source;
use tribunal_history::advice::{Message, Remedy, Setting, say};

use std::sync::Arc;
use tribunal_history::history::{Datum, Function, MadeUpTimes};
use tribunal_history::spec::SpecKind;

/// The records of a history, and what was found out about them.
pub(crate) struct Interpretation {
    pub(crate) rows: Vec<Record>,
    pub(crate) notes: Vec<String>,
    /// The notes that name an option or a line.
    pub(crate) advice: Vec<Message>,
    pub(crate) warnings: Vec<Warning>,
    /// The initial values of keys, if the history is part of a longer one.
    pub(crate) initial_of: Vec<(Datum, Datum)>,
    /// The initial values that the test itself installed, by the names of their keys.
    pub(crate) installed: Vec<(Box<str>, Datum)>,
    /// The name of its data type, if the calls of that type are identified by name.
    pub(crate) kind: Option<String>,
    /// If such a type has most of the history's functions, the first function that it lacks.
    pub(crate) near: Option<FormatError>,
    /// The user's mapping, and what was inferred so far.
    pub(crate) meanings: Meanings,
    /// How its times were written, if they were converted.
    pub(crate) converted: Option<times::Converted>,

    /// Its transactions were made of statements.
    pub(crate) has_statements: bool,
    pub(crate) retries: Retries,
    /// Its processes are made up.
    pub(crate) lacks_clients: bool,
    pub(crate) sorted_by: Option<SortedBy>,
    /// Which of its times were not recorded.
    pub(crate) made_up_times: Option<MadeUpTimes>,
    /// The records that the mapping drops.
    pub(super) dropped: Vec<Record>,
    /// The user's entries that concern some records, and cannot act on them.
    idle: Vec<entries::IdleEntry>,
    /// The values that keys begin with, as far as the header and the options say.
    initial: Vec<Datum>,

    /// If the rows are a [`sample`]: the other records, and their converted times.
    repeats: Arc<Repeats>,
    intervals: Vec<times::Interval>,
    /// The rows are a sample, and no step so far has needed the data of the other records.
    is_sample: bool,
}

impl Interpretation {
    pub(super) fn new(
        rows: Vec<Record>,
        repeats: Arc<Repeats>,
        source: &Source<'_>,
        header: Option<&Header>,
        initial: Vec<Datum>,
    ) -> Self {
        let (notes, initial_of, installed) = Default::default();
        Self {
            rows,
            notes,
            advice: Vec::new(),
            initial_of,
            installed,
            kind: None,
            near: None,
            warnings: Vec::new(),
            meanings: Meanings::new(
                source.options,
                header.is_some_and(|header| header.is_of_run || header.is_typed),
            ),
            converted: None,
            has_statements: false,
            retries: Retries::default(),
            lacks_clients: false,
            sorted_by: None,
            made_up_times: None,
            dropped: Vec::new(),
            idle: Vec::new(),
            initial,
            is_sample: repeats.count() > 0,
            repeats,
            intervals: Vec::new(),
        }
    }

    /// After all steps: how the repeats follow from the rows, if they do.
    pub(super) fn sample(&mut self) -> Option<Sample> {
        let is_plain = self.kind.is_none()
            && !self.has_statements;
        (self.is_sample && is_plain).then_some(())?;
        Sample::new(
            Arc::clone(&self.repeats),
            std::mem::take(&mut self.intervals),
            &self.rows,
            self.meanings.mapping(),
        )
    }

    /// Leaves out the repeats of the models that a step has left out.
    fn follow_rows(&mut self) {
        self.is_sample &= self.rows.is_sorted_by(|one, next| one.place < next.place);
        if !self.is_sample {
            self.repeats = Arc::default();
        } else if self.rows.len() < self.repeats.models.len() {
            let mut kept = vec![false; self.repeats.models.len()];
            for (place, row) in (0..).zip(&mut self.rows) {
                kept[std::mem::replace(&mut row.place, place) as usize] = true;
            }
            let mut left = Arc::make_mut(&mut self.repeats).retain(&kept).into_iter();
            self.intervals.retain(|_| left.next() == Some(true));
        }
    }

    pub(super) fn standardize(
        &mut self,
        source: &Source<'_>,
        header: Option<&Header>,
    ) -> Result<(), FormatError> {
        self.initial.extend(entries::words_that_are_values(&source.options.mapping));
        self.take_steps(source, header)?;

        self.idle.extend(entries::idle_settings(&self.rows, source, self.kind.as_deref()));
        for entry in &self.idle {
            self.warnings.push(entry.refuse(source)?);
        }
        Ok(())
    }

    fn take_steps(&mut self, source: &Source<'_>, header: Option<&Header>) -> Result<(), FormatError> {
        let spec = source.options.spec.as_deref().or_else(|| header?.spec.as_deref());
        let of_call = |error| FormatError { file: source.name.into(), ..error };

        self.apply_given(source, header)?;
        self.follow_rows();
        let own = named::own_types(&self.rows, source.options, spec);
        let arguments = named::claim_members(&mut self.rows, &own).map_err(of_call)?;
        declared::enforce(&mut self.rows, source)?;
        self.infer_fields(&arguments, source);
        self.rows.iter_mut().for_each(results::endless);

        // Porcupine has its own convention, and a user's data type may look at the process.
        let is_plain = own.is_empty() && !source.options.takes_any_call();
        let is_named = source.options.mapping.places().any(|place| place.member == Some(Member::Process));
        if is_plain && !is_named && source.format != Format::Porcupine {
            self.lacks_clients = clients::make_up(&mut self.rows);
            self.is_sample &= !self.lacks_clients;
        }

        let records =
            times::Records { rows: &mut self.rows, repeats: &self.repeats, intervals: &mut self.intervals };
        self.converted = times::convert(records, &mut self.meanings, source.name, &mut self.notes)?;
        self.find_operations(source, header);

        let ops = pairs(&self.rows);
        if self.meanings.mapping().zeros == Some(true) {
            zeros::drop_from_responses(&mut self.rows, &ops);
        }
        calls::share_functions(&mut self.rows, &ops);
        let writes_say_ok = self.meanings.mapping().zeros.is_none() && failures::writes_say_ok(&self.rows);
        for row in &mut self.rows {
            failures::mark(row, source, writes_say_ok);
            errors::mark(row, source);
        }
        self.is_sample = self.is_sample && sample::fits_type(&self.rows, &ops, spec);
        if is_plain && self.of_statements(source, header.is_some(), spec)? {
            if source.options.joins_retries() {
                return Err(reshape::misfit(
                    source.name,
                    0,
                    "statements",
                    REQUEST,
                    "each transaction on one record",
                ));
            }
            return Ok(());
        }

        let ops = pairs(&self.rows);
        // Only a map checks what deletes found, and strict options let no result go unchecked.
        let needs_map =
            source.options.is_strict && own.is_empty() && named::deletes_have_results(&self.rows, &ops);
        let spec = spec.or(needs_map.then(|| SpecKind::Map.name()));
        if !source.options.takes_any_call() && (spec.is_some() || !self.meanings.mapping().is_complete) {
            let Self { rows, meanings, notes, initial, idle, .. } = self;
            let translation = named::Translation {
                rows,
                ops,
                source,
                header,
                spec,
                own: &own,
                initial,
                meanings,
                notes,
                idle,
            };
            self.kind = translation.run().map_err(of_call)?;
        }
        if self.kind.is_none() && !source.options.takes_any_call() {
            self.near = spec.is_none().then(|| named::near(&self.rows, source.options)).flatten();
            self.of_plain_type(source, header, spec)?;
        }

        if let Some(row) = self.rows.iter().find(|row| results::has_two_outcomes(row)) {
            let error = FormatError::new(source.name, row.line, 0, "two outcomes that differ", "one");
            return Err(error
                .kind(ErrorKind::Content)
                .help("leave the wrong one out, or ignore it in the mapping"));
        }
        results::outcomes(&mut self.rows);
        if source.is_jepsen() {
            self.of_jepsen(spec);
        }
        if source.options.joins_retries() {
            self.join_retries(source)?;
        }
        if self.lacks_clients {
            self.confirm_clients(source);
        }
        Ok(())
    }

    /// Joins the attempts of each request.
    fn join_retries(&mut self, source: &Source<'_>) -> Result<(), FormatError> {
        retries::note_arguments(&mut self.rows, source.options.definition(self.kind.as_deref()));
        self.retries = retries::join(&mut self.rows, source)?;
        // Any event may then need another lane.
        self.is_sample &= !(self.retries.overlap && self.rows.iter().any(|row| row.event().is_some()));
        self.follow_rows();

        if self.retries.count > 0 {
            self.notes
                .push(format!("joined the attempts of {}", count(self.retries.count, "retried request")));
        }
        self.warnings.extend(self.retries.warnings());
        Ok(())
    }

    /// Takes made-up processes back if the data type has turned out to need the real ones. The reader then asks for them.
    fn confirm_clients(&mut self, source: &Source<'_>) {
        let definition = source.options.definition(self.kind.as_deref());
        if definition.is_some_and(|definition| definition.asks_process)
            || self.rows.iter().any(clients::is_on_lock)
        {
            self.rows.iter_mut().for_each(|row| row.leave_out(Member::Process));
        } else {
            let note = Message::new("no field names the client, so each operation has a process of its own");
            self.advice.push(note.help(say("if each file is one client, pass ") + Setting::JOIN));
        }
    }

    fn infer_fields(&mut self, arguments: &[&str], source: &Source<'_>) {
        let Self { rows, meanings, .. } = self;
        vectors::name_entries(rows, &mut self.warnings);
        members::release_stamps(rows);

        // A survey shows the names that a first reading takes by itself.
        meanings.list(members::synonyms(rows, meanings.mapping()));
        if meanings.infers() || source.infers_early() {
            let instants = times::fields::instants(rows, meanings.mapping(), arguments, meanings.infers());
            meanings.assume(rows, instants);
        }

        meanings.infer(rows, |rows, known| {
            times::fields::durations(rows, known, arguments, source.options.is_joined)
        });
        meanings.infer(rows, |rows, known| members::key_parts(rows, known, arguments));
        meanings.infer(rows, |rows, _| [flags::in_words(rows)]);
        meanings.infer(rows, |rows, _| flags::infer(rows, arguments));
        meanings.infer(rows, |rows, _| [answers::of_blocking_pops(rows)]);
        if arguments.is_empty() {
            meanings.infer(rows, |rows, _| values::remark_as_key(rows));
        }
    }

    /// Gives each record a client, and puts the records in order.
    fn find_operations(&mut self, source: &Source<'_>, header: Option<&Header>) {
        if source.format == Format::Porcupine {
            clients::of_operations(&mut self.rows, &mut self.notes);
        }
        if source.is_jepsen() {
            clients::of_events(&mut self.rows);
            order::forget_missing_times(&mut self.rows);
        }
        self.is_sample &= !members::from_zero(&mut self.rows, &mut self.notes);

        let arranged = order::arrange(&mut self.rows, source.options, header);
        self.is_sample &= arranged.by.is_none() && arranged.assumption.is_none();
        self.sorted_by = arranged.by;
        self.advice.extend(arranged.note);
        self.warnings.extend(arranged.warning);
        arranged.assumption.into_iter().for_each(|assumption| self.meanings.list(assumption));
    }

    /// Makes transactions of rows of statements. Returns whether the records are transactions now, and need no further steps.
    fn of_statements(
        &mut self,
        source: &Source<'_>,
        has_header: bool,
        spec: Option<&str>,
    ) -> Result<bool, FormatError> {
        self.meanings.infer(&mut self.rows, |rows, _| [statements::markers(rows)]);
        let has_markers = self.rows.iter().any(|row| statements::marker_of(row).is_some());
        let has_ids = self.rows.iter().any(|row| statements::id(row).is_some());
        if !has_markers && !has_ids || self.rows.iter().any(keys::has_steps) {
            return Ok(false);
        }

        if !has_ids {
            self.meanings.infer(&mut self.rows, |rows, _| statements::id_field(rows, &pairs(rows)));
        }
        let ops = pairs(&self.rows);
        let transactions = statements::Transactions::of(&self.rows, &ops);
        if !transactions.are_telling() {
            statements::forget_ids(&mut self.rows);
            return Ok(false);
        }

        // In a transaction, an insert writes like any other statement.
        let ops: Vec<Op> =
            ops.into_iter().filter(|op| statements::marker_of(&self.rows[op.call]).is_none()).collect();
        let mut inferred = functions::infer(&self.rows, &ops, spec, self.meanings.infers()).taken.mapping;
        inferred
            .functions
            .values_mut()
            .filter(|to| ***to == *Verb::PutIfAbsent.name())
            .for_each(|to| *to = "write".into());
        let is_step = |row: &Record| {
            let name = row.function().map(|name| inferred.functions.get(name).map_or(name, |to| to));
            name.and_then(Verb::called).and_then(statements::step_name).is_some()
        };
        if !ops.iter().all(|op| is_step(&self.rows[op.call])) {
            let is_known = |op: &Op| self.rows[op.call].function().is_some_and(functions::is_known);
            if (has_markers || self.meanings.mapping().has_role(TXN)) && ops.iter().all(is_known) {
                self.notes.push(
                    "each operation has the outcome of its transaction; their atomicity is not checked"
                        .into(),
                );
                transactions.share_outcomes(&mut self.rows, source.name)?;
            } else if let Some(op) = ops.iter().find(|op| has_markers && !is_known(op)) {
                let row = &self.rows[op.call];
                let name = row.function().unwrap_or_default();
                let (expected, mut remedies) = names::unknown_function(name);
                let error = FormatError::new(source.name, row.line, 0, &format!("`{name}`"), expected);
                remedies.push(Remedy::new("the statements around a transaction are begin, commit and abort"));
                return Err(error
                    .kind(ErrorKind::Unexplained)
                    .remedied(remedies)
                    .cause(Cause::UnknownFunction));
            }
            return Ok(false);
        }

        self.meanings.assume(&mut self.rows, Assumption::new(AssumptionKind::FunctionName, inferred));
        calls::complete(&mut self.rows, &ops, true);
        self.settle_results(source, &ops, has_header, spec)?;
        results::outcomes(&mut self.rows);
        self.notes.push(transactions.note(&self.rows));
        self.made_up_times = statements::merge(&transactions, &mut self.rows, source.name)?;
        self.has_statements = true;
        Ok(true)
    }

    /// The steps for a data type whose functions are those of [`Function`].
    fn of_plain_type(
        &mut self,
        source: &Source<'_>,
        header: Option<&Header>,
        spec: Option<&str>,
    ) -> Result<(), FormatError> {
        if self.meanings.mapping().keyed.is_none() && !self.meanings.mapping().is_complete {
            if let Some(keyed) = keys::infer(&self.rows, source)? {
                self.meanings.list(keyed);
                self.rows.iter_mut().try_for_each(|row| keys::split(row, source.name))?;
            } else if source.is_jepsen() {
                keys::doubt(&self.rows).into_iter().for_each(|doubt| self.meanings.list(doubt));
            }
        }
        let accounts = balances::accounts(&self.rows);
        if !accounts.is_empty() {
            self.meanings.infer(&mut self.rows, |rows, _| [balances::infer(rows, &accounts)]);
        }
        self.installed = workloads::initial_rows(&mut self.rows);
        let begun_with = workloads::settle(&mut self.rows);
        responses::without_starts(&mut self.rows, source.is_jepsen(), &mut self.notes);
        let orphans = start::orphans(&self.rows);
        start::confirm(&self.rows, &orphans, source.name)?;
        if self.meanings.mapping().truncated.is_none()
            && let Some(truncated) = start::assumption(&self.rows, &orphans)
        {
            self.meanings.list(truncated);
        }
        let is_truncated = self.meanings.mapping().truncated == Some(true) && !orphans.is_empty();
        start::add_invocations(&mut self.rows, &orphans, is_truncated);
        if !orphans.is_empty() {
            self.made_up_times = Some(MadeUpTimes::Invocations);
        }

        let ops = pairs(&self.rows);
        calls::complete(&mut self.rows, &ops, false);

        self.infer_functions(source, &ops, header, spec)?;
        calls::complete(&mut self.rows, &ops, true);
        if spec.is_none() {
            self.meanings.infer(&mut self.rows, |rows, _| functions::may_be_of_map(rows, &ops));
        }
        if header.is_none() && !source.is_jepsen() {
            errors::infer_nested(&mut self.rows, &ops, &mut self.meanings, source);
        }
        self.is_sample = self.is_sample && sample::fits_operations(&self.rows, &ops, self.meanings.infers());
        self.settle_results(source, &ops, header.is_some(), spec)?;
        if !accounts.is_empty() {
            balances::confirm(&self.rows, &accounts, source.name)?;
        }

        if is_truncated {
            self.initial_of =
                start::held(&mut self.rows, &ops, orphans.len(), &mut self.notes, &mut self.advice);
        }
        self.initial_of.extend(begun_with);
        Ok(())
    }

    fn settle_results(
        &mut self,
        source: &Source<'_>,
        ops: &[Op],
        has_header: bool,
        spec: Option<&str>,
    ) -> Result<(), FormatError> {
        if self.meanings.mapping().zeros.is_none() {
            self.meanings.infer(&mut self.rows, |rows, _| zeros::infer(rows, source.format, &self.initial));
        }
        if self.meanings.mapping().zeros == Some(true) {
            self.is_sample &= zeros::drop(&mut self.rows, ops);
        }

        let omits_empty = source.format == Format::Porcupine;
        self.meanings.infer(&mut self.rows, |rows, _| appends::infer(rows, ops, omits_empty));
        appends::take_results(&mut self.rows, ops, omits_empty, &mut self.notes);

        entries::for_plain_type(&mut self.rows, ops, source.name, &mut self.idle)?;
        self.infer_results(source, ops, has_header)?;
        results::move_old_values(&mut self.rows, ops, &self.initial);
        if self.meanings.mapping().quoted_numbers == Some(true) {
            results::unquote(&mut self.rows);
        }
        swaps::of_found(&self.rows, ops, source)?.into_iter().for_each(|doubt| self.meanings.list(doubt));
        retries::note_arguments(&mut self.rows, None);
        results::settle(&mut self.rows, ops, spec, &mut self.notes);
        Ok(())
    }

    fn infer_functions(
        &mut self,
        source: &Source<'_>,
        ops: &[Op],
        header: Option<&Header>,
        spec: Option<&str>,
    ) -> Result<(), FormatError> {
        // A history with a header and only tribunal's names means exactly what these names say.
        let is_ours = |row: &Record| row.function().is_none_or(|name| Function::from_name(name).is_some());
        // Our `remove` takes an element. That of a map has only its key.
        let removes_key = |op: &Op| {
            let call = &self.rows[op.call];
            call.verb() == Some(Verb::Is(Function::Remove)) && call.some(Member::Value).is_none()
        };
        let is_exact = header.is_some() && self.rows.iter().all(is_ours) && !ops.iter().any(removes_key);
        let in_company = self.meanings.infers() && !is_exact;
        let inferred = functions::infer(&self.rows, ops, spec, in_company);
        if spec.is_none_or(|spec| spec == SpecKind::Set.name()) {
            self.meanings.infer(&mut self.rows, |rows, _| workloads::elements(rows));
        }

        let unmapped =
            self.rows.iter().filter(|row| !is_ours(row)).find_map(|row| {
                Some((row, inferred.taken.mapping.functions.get_key_value(row.function()?)?))
            });
        if let Some((row, (name, meant))) = unmapped.filter(|_| self.meanings.mapping().is_complete) {
            let expected = "a standard function, because the mapping has infer = false";
            let error = FormatError::new(source.name, row.line, 0, &format!("`{name}`"), expected);
            return Err(error
                .kind(ErrorKind::Unexplained)
                .hints([Hint::function(name, meant)])
                .cause(Cause::Entry));
        }
        self.meanings.assume(&mut self.rows, inferred);
        Ok(())
    }

    fn infer_results(
        &mut self,
        source: &Source<'_>,
        ops: &[Op],
        has_header: bool,
    ) -> Result<(), FormatError> {
        let Self { rows, meanings, initial, notes, is_sample, .. } = self;

        // In Jepsen's and Maelstrom's workloads of independent keys, `:fail` is all that counts.
        let trusts_failures = meanings.mapping().keyed == Some(true);
        meanings.infer(rows, |rows, _| answers::of_unclear_statuses(rows, ops));
        meanings.infer(rows, |rows, _| answers::of_refusing_words(rows, ops));
        meanings.infer(rows, |rows, _| answers::of_outcomes(rows, ops, trusts_failures));
        meanings.infer(rows, answers::of_refusing_errors);
        notes.extend(errors::note_unknown(errors::make_unknown(rows, meanings.mapping())));
        meanings.infer(rows, |rows, _| swaps::beside_success(rows, ops));

        meanings.infer(rows, |rows, _| answers::of_nested_previous(rows, ops));
        meanings.infer(rows, |rows, _| answers::of_objects(rows, ops, has_header, initial));
        *is_sample = *is_sample && sample::fits_results(rows);
        meanings.try_infer(rows, |rows| answers::of_results(rows, ops, source, (has_header, initial)))?;
        if !has_header {
            meanings.infer(rows, |rows, _| flags::omitted(rows, ops));
            meanings.infer(rows, |rows, _| flags::contradicted(rows));
        }
        meanings.try_infer(rows, |rows| {
            answers::of_creates(rows, ops, source.name, initial.is_empty()).map(Some)
        })?;
        if meanings.infers() && !has_header {
            answers::refuse_batches(rows, ops, source.name)?;
        }

        // Those workloads also specify that a read returns what was written.
        if meanings.mapping().quoted_numbers.is_none() && !(trusts_failures && source.is_jepsen()) {
            meanings.infer(rows, |rows, _| answers::quoted_numbers(rows, ops, has_header, initial));
        }
        Ok(())
    }

    /// What Jepsen's formats specify beyond the others.
    fn of_jepsen(&mut self, spec: Option<&str>) {
        if self.kind.is_none() && spec != Some(SpecKind::Custom.name()) {
            clients::set_aside_others(&mut self.rows);
        }

        let mut times = self.rows.iter().filter_map(|row| row.some(Member::Time));
        let mut unit = Unit::default();
        let has_clock = times.all(|time| Typed::of(time).and_then(|time| unit.take(time)).is_some());
        for row in self.rows.iter_mut().filter(|row| row.get(Member::Type).is_some()) {
            if self.lacks_clients || self.meanings.mapping().overlap {
                // It has paired the events.
                row.leave_out(Member::Id);
            }

            // Tests add any fields to their events, also with the names that whole operations use.
            for field in row.fields.iter_mut().filter(|field| !field.is_placed) {
                let is_name = matches!(field.value, Datum::Int(_) | Datum::Text(_));
                field.member.take_if(|member| *member == Member::Process && !is_name);
                let needs_integer =
                    field.member == Some(Member::Index) || field.member == Some(Member::Time) && !has_clock;
                field.member.take_if(|member| {
                    !member.is_of_event() || needs_integer && !matches!(field.value, Datum::Int(_))
                });
            }
            if self.kind.is_some() {
                continue;
            }
            // Jepsen's bank uses transactions. Accounts are keys, and other operations may write them too.
            if row.function() == Some("transfer") && spec != Some(SpecKind::Bank.name()) {
                row.rename(Function::Txn.name());
            }
            if row.event() == Some(None)
                && row.verb().map(Verb::function).is_some_and(Function::returns_value)
                && !keys::has_steps(row)
            {
                row.leave_out(Member::Value);
            }
        }
    }
}
