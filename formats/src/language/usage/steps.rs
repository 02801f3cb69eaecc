//! The order of the steps that give records their standard form.

use super::repeats::Repeats;
use super::sample::{self, Sample};
use super::{
    Op, Record, answers, appends, apply, balances, calls, clients, failures, frames, functions, keys,
    members, missing, named, overlap, pairs, reshape, results, start, statements, times, values, vectors,
    workloads, zeros,
};
use crate::error::{ErrorKind, FormatError};
use crate::format::Format;
use crate::header::Header;
use crate::mapping::{Hint, Mapping, Place, Rule, TXN};
use crate::names::{self, Member, Verb};
use crate::recording::Source;
use crate::roles::Guess;
use rustc_hash::FxHashSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;

/// The records of a history, and what was found out about them.
pub(crate) struct Interpretation {
    pub(crate) rows: Vec<Record>,
    pub(crate) notes: Vec<String>,
    /// The initial values of keys, if the history is part of a longer one.
    pub(crate) initial_of: Vec<(Datum, Datum)>,
    /// The initial values that the test itself installed, by the names of their keys.
    pub(crate) installed: Vec<(Box<str>, Datum)>,
    /// The name of its data type, if the calls of that type are identified by name.
    pub(crate) kind: Option<String>,
    /// If such a type has most of the history's functions, the first function that it lacks.
    pub(crate) near: Option<named::Wrong>,
    /// The user's mapping, and what was inferred so far.
    pub(crate) mapping: Mapping,
    /// How its times were written, if they were converted.
    pub(crate) converted: Option<times::Converted>,
    /// What inference has chosen among several readings.
    pub(crate) guesses: Vec<Guess>,
    /// Its transactions were made of statements.
    pub(crate) has_statements: bool,
    /// The records that the mapping drops.
    pub(super) dropped: Vec<Record>,
    /// The values that keys begin with, as far as the header and the options say.
    initial: Vec<Datum>,
    /// Words that are not standard get a meaning from the whole history.
    infers: bool,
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
        initial: Vec<Datum>,
    ) -> Self {
        let options = source.options;
        let mapping = Mapping { keyed: options.keyed, ..options.mapping.clone() };
        let infers = !mapping.is_complete && !options.surveys_names() && !options.takes_any_call();
        let (notes, initial_of, installed) = Default::default();
        Self {
            rows,
            notes,
            initial_of,
            installed,
            kind: None,
            near: None,
            guesses: Vec::new(),
            mapping,
            converted: None,
            has_statements: false,
            dropped: Vec::new(),
            initial,
            infers,
            is_sample: repeats.count() > 0,
            repeats,
            intervals: Vec::new(),
        }
    }

    /// After all steps: how the repeats follow from the rows, if they do.
    pub(super) fn sample(&mut self) -> Option<Sample> {
        let is_plain = self.kind.is_none()
            && !self.has_statements
            && self.mapping.zeros != Some(true)
            && self.mapping.keyed != Some(true);
        (self.is_sample && is_plain).then_some(())?;
        Sample::new(Arc::clone(&self.repeats), std::mem::take(&mut self.intervals), &self.rows, &self.mapping)
    }

    pub(super) fn standardize(
        &mut self,
        source: &Source<'_>,
        header: Option<&Header>,
    ) -> Result<(), FormatError> {
        let spec = source.options.spec.as_deref().or_else(|| header?.spec.as_deref());
        let of_call = |(line, found, expected): named::Wrong| {
            let (expected, hints) = Hint::offered(&expected).unwrap_or((&expected, Vec::new()));
            let error = FormatError::new(source.name, line, 0, &found, expected).kind(ErrorKind::Call);
            if hints.is_empty() { error } else { error.help(Hint::offer("", hints)) }
        };

        if header.is_some_and(|header| header.is_of_run) {
            (self.infers, self.mapping.is_complete) = (false, true);
        }
        self.apply_given(source)?;
        let own = named::own_types(&self.rows, source.options, spec);
        let arguments = named::claim_members(&mut self.rows, &own).map_err(of_call)?;
        self.infer_fields(&arguments, source);
        let records =
            times::Records { rows: &mut self.rows, repeats: &self.repeats, intervals: &mut self.intervals };
        self.converted = times::convert(records, &mut self.mapping, source.name, &mut self.notes)?;
        self.find_operations(source);

        let ops = pairs(&self.rows);
        calls::share_functions(&mut self.rows, &ops);
        self.rows.iter_mut().for_each(|row| failures::mark(row, source));
        self.is_sample = self.is_sample && sample::fits_type(&self.rows, &ops, spec);
        let is_plain = own.is_empty() && !source.options.takes_any_call();
        if is_plain && self.of_statements(source, header.is_some(), spec)? {
            return Ok(());
        }

        let ops = pairs(&self.rows);
        // Only a map checks what deletes found, and strict options let no result go unchecked.
        let needs_map =
            source.options.is_strict && own.is_empty() && named::deletes_have_results(&self.rows, &ops);
        let spec = spec.or(needs_map.then(|| SpecKind::Map.name()));
        if !source.options.takes_any_call() && (spec.is_some() || !self.mapping.is_complete) {
            let Self { rows, mapping, notes, initial, guesses, .. } = self;
            self.kind = named::settle(rows, &ops, &own, spec, (header, initial), mapping, (notes, guesses))
                .map_err(of_call)?;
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
        Ok(())
    }

    /// Applies the user's mapping.
    fn apply_given(&mut self, source: &Source<'_>) -> Result<(), FormatError> {
        let given = &source.options.mapping;
        let txn = given.fields.iter().find(|place| *place.role == *TXN && !self.rows.is_empty());
        if let Some(place) = txn
            .filter(|place| !self.rows.iter().any(|row| place.paths.iter().any(|path| apply::has(row, path))))
        {
            let entry = format!("txn = {}", Datum::text(&place.paths[0]));
            return Err(reshape::misfit(
                source.name,
                0,
                "no record with that field",
                &entry,
                "the id of a transaction",
            ));
        }
        self.notes.extend(apply::unmatched(&self.rows, given));
        for row in &mut self.rows {
            apply::fields(row, given);
            apply::function(row, given);
            if row.get(Member::F).is_none() && keys::has_steps(row) {
                row.rename(Function::Txn.name());
            }
        }
        if self.infers {
            values::release_labels(&mut self.rows);
            let inferred = missing::infer(&self.rows, &mut self.notes);
            self.adopt(inferred);
            self.rows.iter_mut().for_each(|row| apply::function(row, given));

            let is_open = given.rules.is_empty() && source.options.types.is_empty();
            let arguments = is_open.then(|| values::arguments_in_value(&self.rows, &mut self.notes));
            self.adopt(arguments.flatten().unwrap_or_default());
            let status =
                is_open.then(|| values::status_in_result(&self.rows, &self.initial, &mut self.notes));
            self.adopt(status.flatten().unwrap_or_default());
        }
        frames::restore(&mut self.rows, source.format, &mut self.notes);
        clients::set_aside(&mut self.rows);
        if given.overlap {
            overlap::assign_lanes(&mut self.rows, source.name)?;
        }

        if !given.rules.is_empty() {
            let ops = pairs(&self.rows);
            calls::share_functions(&mut self.rows, &ops);
        }
        if self.mapping.keyed == Some(true) {
            self.split_keys(source)?;
        }
        self.rows.iter_mut().for_each(|row| apply::rules(row, given));

        self.dropped = reshape::dropped(&mut self.rows);
        if !self.dropped.is_empty() {
            let plural = if self.dropped.len() == 1 { "" } else { "s" };
            self.notes.push(format!("the mapping drops {} record{plural}", self.dropped.len()));
        }
        if let Some(part) = &source.options.part {
            reshape::keep_part(&mut self.rows, part.spec.as_deref());
        }
        if self.rows.iter_mut().map(reshape::instant).filter(|&is_one| is_one).count() > 0 {
            self.notes.push(reshape::INSTANTS.into());
        }
        reshape::batches(&mut self.rows, source.name, &mut self.notes)
    }

    /// Applies a part of a mapping that was inferred, and adds it to the whole.
    fn adopt(&mut self, inferred: Mapping) {
        if inferred == Mapping::default() {
            return;
        }
        for row in &mut self.rows {
            apply::fields(row, &inferred);
            apply::function(row, &inferred);
            apply::rules(row, &inferred);
        }
        for place in inferred.fields {
            self.mapping.fields.retain(|known| known.role != place.role);
            self.mapping.fields.push(place);
        }
        self.mapping.functions.extend(inferred.functions);
        self.mapping.rules.extend(inferred.rules);
    }

    fn adopt_rules(&mut self, rules: Vec<Rule>) {
        self.adopt(Mapping { rules, ..Mapping::default() });
    }

    fn infer_fields(&mut self, arguments: &[&str], source: &Source<'_>) {
        vectors::name_entries(&mut self.rows, &mut self.notes);
        members::release_stamps(&mut self.rows);
        for place in members::synonyms(&self.rows).fields {
            place.paths.iter().for_each(|path| self.mapping.add_field(&place.role, path));
        }
        if self.infers || source.infers_early() {
            self.adopt(times::fields::instants(&self.rows, &self.mapping, arguments, self.infers));
        }
        if self.infers {
            self.adopt(times::fields::durations(
                &self.rows,
                &self.mapping,
                arguments,
                source.options.is_joined,
            ));
            let inferred = members::infer(&self.rows, &self.mapping, arguments, &mut self.notes);
            self.adopt(inferred);
            self.adopt_rules(answers::of_blocking_pops(&self.rows));

            let key = arguments.is_empty().then(|| values::remark_as_key(&self.rows, &mut self.notes));
            self.adopt(key.flatten().unwrap_or_default());
        }
    }

    /// Gives each record a client, and puts the records in order.
    fn find_operations(&mut self, source: &Source<'_>) {
        if source.format == Format::Porcupine {
            clients::of_operations(&mut self.rows, &mut self.notes);
        }
        if source.is_jepsen() {
            clients::of_events(&mut self.rows);
        }
        self.is_sample &= !members::from_zero(&mut self.rows, &mut self.notes);
        start::newest_last(&mut self.rows, &mut self.notes);
    }

    fn split_keys(&mut self, source: &Source<'_>) -> Result<(), FormatError> {
        self.rows.iter_mut().try_for_each(|row| keys::split(row, source.name))
    }

    /// Makes transactions of rows of statements. Returns whether the records are transactions now, and need no further steps.
    fn of_statements(
        &mut self,
        source: &Source<'_>,
        has_header: bool,
        spec: Option<&str>,
    ) -> Result<bool, FormatError> {
        if self.infers {
            let names = self.rows.iter().filter(|row| row.called.is_none()).filter_map(Record::function);
            let names: FxHashSet<&str> = names.collect();
            let markers = names
                .into_iter()
                .filter_map(|name| Some((name, statements::marker(name).filter(|&to| to != name)?)));
            let functions = markers.map(|(name, to)| (name.into(), to.into())).collect();
            self.adopt(Mapping { functions, ..Mapping::default() });
        }
        let has_markers = self.rows.iter().any(|row| statements::marker_of(row).is_some());
        let has_ids = self.rows.iter().any(|row| statements::id(row).is_some());
        if !has_markers && !has_ids || self.rows.iter().any(keys::has_steps) {
            return Ok(false);
        }

        if let Some(name) =
            (self.infers && !has_ids).then(|| statements::id_field(&self.rows, &pairs(&self.rows))).flatten()
        {
            self.adopt(Mapping { fields: vec![Place::new(TXN, &name)], ..Mapping::default() });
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
        let mut inferred = functions::infer(&self.rows, &ops, spec, self.infers, &mut Vec::new());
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
            if (has_markers || self.mapping.has_role(TXN)) && ops.iter().all(is_known) {
                self.notes.push(
                    "each operation has the outcome of its transaction; their atomicity is not checked"
                        .into(),
                );
                transactions.share_outcomes(&mut self.rows, source.name)?;
            } else if let Some(op) = ops.iter().find(|op| has_markers && !is_known(op)) {
                let row = &self.rows[op.call];
                let name = row.function().unwrap_or_default();
                let (expected, help) = names::unknown_function(name);
                let error = FormatError::new(source.name, row.line, 0, &format!("`{name}`"), expected);
                let help = format!("{help}; the statements around a transaction are begin, commit and abort");
                return Err(error.kind(ErrorKind::Unexplained).help(help));
            }
            return Ok(false);
        }

        self.adopt(inferred);
        calls::complete(&mut self.rows, &ops);
        self.settle_results(source, &ops, has_header, spec)?;
        results::outcomes(&mut self.rows);
        self.notes.push(transactions.note(&self.rows));
        statements::merge(&transactions, &mut self.rows, source.name)?;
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
        if self.mapping.keyed.is_none()
            && !self.mapping.is_complete
            && keys::infer(&self.rows, source, &mut self.notes)?
        {
            self.mapping.keyed = Some(true);
            self.split_keys(source)?;
        }
        let accounts = balances::accounts(&self.rows);
        if self.infers && !accounts.is_empty() {
            self.adopt_rules(balances::infer(&self.rows, &accounts));
        }
        self.installed = workloads::initial_rows(&mut self.rows);
        let begun_with = workloads::settle(&mut self.rows);
        start::without_invocations(&mut self.rows, &mut self.notes);
        let is_part = start::complete(&mut self.rows, &mut self.notes);
        let ops = pairs(&self.rows);
        calls::complete(&mut self.rows, &ops);

        self.infer_functions(source, &ops, header, spec)?;
        self.is_sample = self.is_sample && sample::fits_operations(&self.rows, &ops, self.infers);
        self.settle_results(source, &ops, header.is_some(), spec)?;
        if !accounts.is_empty() {
            balances::confirm(&self.rows, &accounts, source.name)?;
        }

        if is_part {
            self.begin_in_the_middle(&ops);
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
        if self.infers
            && self.mapping.zeros.is_none()
            && zeros::are_structs(&self.rows, source.format, &self.initial)
        {
            self.mapping.zeros = Some(true);
            self.notes.push("a zero in a field that its function does not use counts as absent, unless [read] has zeros = false".into());
        }
        if self.mapping.zeros == Some(true) {
            zeros::drop(&mut self.rows, ops);
        }

        let omits_empty = source.format == Format::Porcupine;
        if self.infers {
            self.adopt_rules(Vec::from_iter(appends::infer(&self.rows, ops, omits_empty)));
        }
        appends::take_results(&mut self.rows, ops, omits_empty, &mut self.notes);

        if self.infers {
            self.infer_results(source, ops, has_header)?;
        }
        if self.mapping.quoted_numbers == Some(true) {
            results::unquote(&mut self.rows);
        }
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
        let in_company = self.infers && !(header.is_some() && self.rows.iter().all(is_ours));
        let mut inferred = functions::infer(&self.rows, ops, spec, in_company, &mut self.notes);
        if self.infers
            && spec.is_none_or(|spec| spec == SpecKind::Set.name())
            && workloads::has_elements(&self.rows)
        {
            inferred.functions.insert("write".into(), "add".into());
            self.notes.push("reads return all that was written: written values are elements of a set".into());
        }

        let unmapped = self
            .rows
            .iter()
            .filter(|row| !is_ours(row))
            .find_map(|row| Some((row, inferred.functions.get_key_value(row.function()?)?)));
        if let Some((row, (name, meant))) = unmapped.filter(|_| self.mapping.is_complete) {
            let expected = "a standard function, because the mapping has infer = false";
            let error = FormatError::new(source.name, row.line, 0, &format!("`{name}`"), expected);
            let help = Hint::offer("", [Hint::function(name, meant)]);
            return Err(error.kind(ErrorKind::Unexplained).help(help));
        }
        self.adopt(inferred);
        Ok(())
    }

    fn infer_results(
        &mut self,
        source: &Source<'_>,
        ops: &[Op],
        has_header: bool,
    ) -> Result<(), FormatError> {
        // In Jepsen's and Maelstrom's workloads of independent keys, `:fail` is all that counts.
        let trusts_failures = self.mapping.keyed == Some(true);
        let rules = answers::of_outcomes(&self.rows, ops, trusts_failures, &mut self.notes);
        self.adopt_rules(rules);
        self.adopt_rules(answers::of_objects(&self.rows, ops));
        let rules =
            answers::of_results(&self.rows, ops, source, (has_header, &self.initial), &mut self.notes)?;
        self.adopt_rules(rules);
        let rules =
            answers::of_creates(&self.rows, ops, source.name, self.initial.is_empty(), &mut self.notes)?;
        self.adopt_rules(rules);
        if !has_header {
            answers::refuse_batches(&self.rows, ops, source.name)?;
        }

        // Those workloads also specify that a read returns what was written.
        let may_quote = self.mapping.quoted_numbers.is_none() && !(trusts_failures && source.is_jepsen());
        if may_quote && answers::quotes_numbers(&self.rows, ops) {
            self.mapping.quoted_numbers = Some(true);
            self.notes.push(
                "numbers were written and texts of them were read: these count as the same, unless [read] has quoted_numbers = false".into(),
            );
        }
        Ok(())
    }

    /// Finds the values from before the first line.
    fn begin_in_the_middle(&mut self, ops: &[Op]) {
        self.initial_of = start::held(&mut self.rows, ops);
        let held = self.initial_of.iter().take(4).map(|(key, value)| match key {
            Datum::Null => value.to_string(),
            key => format!("{key}: {value}"),
        });
        let held = held.collect::<Vec<_>>().join(", ");
        if !held.is_empty() {
            self.notes.push(format!(
                "the history begins in the middle: what was read first was there before ({held})"
            ));
        }
    }

    /// What Jepsen's formats specify beyond the others.
    fn of_jepsen(&mut self, spec: Option<&str>) {
        if self.kind.is_none() && spec != Some(SpecKind::Custom.name()) {
            clients::set_aside_others(&mut self.rows);
        }
        for row in self.rows.iter_mut().filter(|row| row.get(Member::Type).is_some()) {
            // Tests add any fields to their events, also with the names that whole operations use.
            for field in row.fields.iter_mut().filter(|field| !field.is_placed) {
                let is_name = matches!(field.value, Datum::Int(_) | Datum::Text(_));
                field.member.take_if(|member| *member == Member::Process && !is_name);
                let is_clock = matches!(field.member, Some(Member::Time | Member::Index));
                field.member.take_if(|member| {
                    !member.is_of_event() || is_clock && !matches!(field.value, Datum::Int(_))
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
