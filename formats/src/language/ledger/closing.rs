//! What becomes of the unused fields once the history is whole.
//!
//! | the field | outcome |
//! | --- | --- |
//! | may [hide](super::hidden) a result or a refusal | an [`Assumption`] if that can be tried, and otherwise a warning |
//! | is always zero or null, or the same in all records | nothing |
//! | fits a [role](crate::roles) | an [`Assumption`], and a note with the mapping of each role |
//! | follows from used fields, or is in all records | nothing, unless a role fits it closely; a note if it could be a part of the key |
//! | anything else | a note |

use super::advice::{Question, Suspicion};
use super::fields::Class;
use super::hidden::Hidden;
use super::retries::repeated_id;
use super::{Entry, Ledger, SHOWN};
use crate::assumption::{Alternative, Assumption, AssumptionKind, Assumptions, Example, Method, Spelling};
use crate::language::risk::Risk;
use crate::language::{count, quoted};

use crate::mapping::{Effect, Hint, Mapping, Meaning, Test, Warning};
use crate::names::Member;
use crate::recording::{Mode, Parsed, Source};
use crate::roles::{self, Column, Context, Idleness, Reading};
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, OpId, OperationLevel};

/// What the values of the unused fields suggest.
#[derive(Default)]
struct Proposals {
    roles: Vec<Assumption>,
    refusals: Vec<Assumption>,
    /// The readings that need no role.
    hidden: Vec<Assumption>,
    /// What makes a pass inconclusive, and what does not.
    warnings: Vec<Warning>,
    remarks: Vec<Warning>,
    /// The entries for the fields that may name the clients.
    clients: Vec<Hint>,
    /// The quoted names that could be a part of the key, and that no warning has.
    key_parts: Vec<String>,
}

impl Ledger {
    /// Attaches the assumptions to a history that was read by `mapping`, and adds their notes and the warnings that are left.
    pub(crate) fn conclude(mut self, mut parsed: Parsed, source: &Source<'_>, mapping: &Mapping) -> Parsed {
        let notes = self.assumptions.iter().filter_map(|assumption| assumption.note.as_ref());
        parsed.notes.splice(..0, notes.map(Into::into));
        parsed.warnings.extend(self.assumptions.iter().filter_map(|assumption| assumption.warning.clone()));
        let Ok(history) = &parsed.history else {
            parsed.warnings.extend(self.warnings());
            return parsed;
        };

        crate::numerals::trust_bytes(&mut self.assumptions, history);
        let mut attached = Assumptions {
            list: std::mem::take(&mut self.assumptions),
            functions: mapping.functions.clone(),
            may_have_runs: self.lacks_header && !source.options.mapping.is_complete,
            ..Assumptions::default()
        };
        attached.functions.retain(|name, _| !source.options.mapping.functions.contains_key(name));
        attached.spelling = self.may_misuse_words.then(|| Spelling {
            refusals: self.failures.refusals(history, &source.options.mapping, self.writes_say_ok),
            has_standard_names: self.has_standard_names,
            result: if self.has_results || self.has_moved_results { Member::Result } else { Member::Value },
        });
        attached.list.extend(super::errors::assumptions(&self.errors, history, self.implied_nulls, source));
        attached.list.extend(std::mem::take(&mut self.failures).assumptions(history));
        if let Some(name) = &self.lowered_by
            && source.options.mapping.places().all(|place| place.member != Some(Member::Level))
        {
            attached.list.extend(lowered_level(name, history));
        }
        for entry in self.entries.iter_mut().filter(|entry| entry.lines > 0) {
            attached.unused.push(entry.column.name.clone());
            // Elsewhere, an operation is not the record that had the field.
            if !self.has_statements && !history.is_picture() {
                attached
                    .examples
                    .extend(entry.example.clone().filter(|example| example.op.index() < history.len()));
            }
        }

        let mut context = Context::new(history, mapping, &source.options.initial);
        context.has_statements = self.has_statements;
        context.guesses_client = self.guesses_client(mapping, &source.options.mapping);
        let Proposals { roles, refusals, hidden, warnings, remarks, clients, key_parts } =
            self.propose(&context);
        attached
            .list
            .extend(with_joined_keys(roles).into_iter().chain(with_joined_refusals(refusals)).chain(hidden));
        attached.clients = clients.into_iter().take(SHOWN).collect();
        if mapping.truncated == Some(true) && matches!(source.mode, Mode::Together) {
            infer_keys_again(&mut attached.list);
        }

        parsed.warnings.extend(warnings.into_iter().take(SHOWN).chain(remarks.into_iter().take(SHOWN)));
        parsed.warnings.extend(self.warnings());
        if !key_parts.is_empty() {
            let names = key_parts[..key_parts.len().min(SHOWN)].join(" or ");
            parsed.notes.push(format!("{names} could be a part of the key, and was not used"));
        }

        let has_doubts_of_violation = attached.spelling.is_some() || attached.may_have_runs;
        if !attached.list.is_empty() || !attached.unused.is_empty() || has_doubts_of_violation {
            parsed.history = parsed.history.map(|history| history.with_doubts(Arc::new(attached)));
        }
        parsed
    }

    /// Whether the process is in a field that the user has not named, and whose name does not say "client".
    fn guesses_client(&self, inferred: &Mapping, given: &Mapping) -> bool {
        let mut names = inferred.paths(Member::Process).iter().chain(&self.process_field);
        given.paths(Member::Process).is_empty()
            && names.any(|name| **name != *Member::Process.name() && !name.to_lowercase().contains("client"))
    }

    fn propose(&mut self, context: &Context<'_>) -> Proposals {
        let mut proposals = Proposals::default();
        for entry in self.entries.iter_mut().filter(|entry| entry.is_request_id) {
            entry.column.close();
            proposals.hidden.extend(repeated_id(&entry.column, context));
            entry.column.cells.clear();
        }

        let (mut columns, owners) = self.take_columns();
        proposals.hidden.extend(columns.iter().filter_map(|column| repeated_id(column, context)));
        if !self.versions.cells.is_empty() {
            let mut versions = std::mem::take(&mut self.versions);
            versions.name = context
                .mapping
                .paths(Member::Version)
                .first()
                .map_or(Member::Version.name(), |path| path)
                .into();
            versions.close();
            proposals.hidden.extend(Hidden::as_data(&versions, context));
            columns.push(Arc::new(versions));
        }
        proposals.hidden.extend(columns.iter().filter_map(|column| super::versions::unused(column, context)));

        for (at, entry) in self.entries.iter_mut().enumerate() {
            let own =
                owners.partition_point(|&owner| owner < at)..owners.partition_point(|&owner| owner <= at);
            entry.propose(&columns[own], &columns, context, &mut proposals);
        }
        proposals
    }

    /// The values of the fields, each followed by those of the fields inside it, and the entry that each column belongs to.
    fn take_columns(&mut self) -> (Vec<Arc<Column>>, Vec<usize>) {
        let mut all = Vec::new();
        for (at, entry) in self
            .entries
            .iter_mut()
            .enumerate()
            .take(super::KEPT)
            .filter(|(_, entry)| !entry.column.cells.is_empty())
        {
            let name = Column::new(&entry.column.name);
            let mut column = std::mem::replace(&mut entry.column, name);
            column.close();
            let inner = column.inner();
            all.extend([column].into_iter().chain(inner).map(|column| (Arc::new(column), at)));
        }
        all.into_iter().unzip()
    }
}

impl Entry {
    /// `own` are its column and those of the fields inside it. Its lines are cleared unless it needs the general note.
    fn propose(
        &mut self,
        own: &[Arc<Column>],
        all: &[Arc<Column>],
        context: &Context<'_>,
        proposals: &mut Proposals,
    ) {
        let Some(whole) = own.first() else {
            return proposals.refusals.extend(self.refusal(context.history));
        };
        let is_success = |value: &Datum| {
            *value == Datum::Null || roles::means_success(context.mapping, &whole.name, value)
        };
        if whole.cells.iter().all(|(_, value)| is_success(value)) {
            self.suspicion = None;
        }
        proposals.hidden.extend(self.unknown_level(whole, context));
        self.suspect_opposite(own, context);
        proposals.refusals.extend(self.refusal(context.history));

        let idleness = self.idleness(whole, context);
        if idleness == Idleness::Constant || idleness == Idleness::Common && whole.is_on_reads(context) {
            // Only a violation makes it worth a message.
            self.suspicion = None;
        }

        let is_suspect = self.suspicion().is_some();
        let has_roles = self.class != Class::Error && (idleness != Idleness::Constant || self.is_old());
        let mut needs_remark = is_suspect || idleness == Idleness::Telling;
        let mut is_tried = false;
        for column in own.iter().filter(|_| has_roles) {
            let mut unused = unused_field(column, roles::readings(column, all, context), context.history);
            is_tried |= unused.others.iter().any(|role| role.risk.questions_pass());
            let deserves_remark =
                unused.others.iter().any(|role| role.risk == Risk::Both || idleness == Idleness::Telling);

            if !is_suspect && deserves_remark {
                let hints = unused.others.iter().map(|role| &role.hint).chain([&unused.taken]).cloned();
                let text =
                    format!("the check does not use {} (on {})", unused.subject, count(self.lines, "line"));
                proposals.remarks.push(Warning::remark(text).offering(hints));
                unused.warning = proposals.remarks.last().cloned();
                needs_remark = false;
            } else if !is_suspect && idleness == Idleness::Common && roles::may_name_objects(column, context)
            {
                proposals.key_parts.push(unused.subject.clone());
            }

            if !unused.others.is_empty() {
                proposals.roles.push(unused);
            }
            if let Some(client) = roles::client(column, context) {
                if context.guesses_client {
                    proposals.roles.push(rival_client(column, client.clone(), context.history));
                }
                proposals.roles.push(unused_field(column, vec![client], context.history));
            }
        }
        if context.history.lacks_clients() {
            let names = own.iter().filter(|column| roles::may_name_clients(column, context));
            let hint = |name: &str| {
                Hint::field(format!("{} names the client", quoted(name)), Member::Process.name(), name)
            };
            proposals.clients.extend(names.map(|column| hint(&column.name)));
        }

        let hidden = Hidden::by(whole, is_tried, context);
        self.is_examined = true;
        needs_remark &= is_suspect || !hidden.is_checked && hidden.warning.is_none();
        proposals.hidden.extend(hidden.assumptions);
        proposals.warnings.extend(hidden.warning);
        if !needs_remark {
            self.lines = 0;
        }
    }

    /// Suspects the other value of a flag, if the history contradicts that its no is a refusal.
    fn suspect_opposite(&mut self, own: &[Arc<Column>], context: &Context<'_>) {
        let Some(first) = self.suspicion().filter(|suspicion| !suspicion.is_expiry) else { return };
        let Some(flag) = own.iter().find(|column| column.name == first.path) else { return };
        let Some((value, suspects)) = roles::opposite(flag, &first.value, context) else { return };

        let name = &self.column.name;
        self.suspicion = Some(Suspicion::new(&first.function, name, (&flag.name, value), Question::Result));
        let op = suspects[0];
        self.example = own[0].cell(op).map(|value| Example { op, name: name.clone(), value: value.clone() });
        self.suspects = suspects;
    }

    /// The assumption that a suspect field is neither a refusal nor an expiry.
    fn refusal(&self, history: &History) -> Option<Assumption> {
        let (suspicion, &first) = self.suspicion().zip(self.suspects.first())?;
        let taken = Hint::ignore("it does not matter", [&*self.column.name]);
        let mut assumption = Assumption::about(
            AssumptionKind::UnusedRefusal,
            quoted(&self.column.name),
            history.line(first),
            taken,
        );
        assumption.warning = Some(suspicion.warning.as_remark());

        // Its warning has the entries.
        let method =
            if suspicion.is_expiry { Method::Expiry } else { Method::Refused(self.suspects.clone()) };
        Some(assumption.or_by(method, Hint::new("it matters", Mapping::default()), Risk::MayAccuse))
    }

    /// The assumption that reads are linearizable whose declared level is unknown. Updates have the severity of a log line too,
    /// so only a mapping makes a level of a field that they have.
    fn unknown_level(&self, column: &Column, context: &Context<'_>) -> Option<Assumption> {
        let declaration = self.declaration.filter(|declaration| declaration.member == Member::Level)?;
        let is_read = |op: OpId| context.is_read(op) && context.history.function(op) != Function::Txn;
        if !declaration.is_mapped && !column.values().all(|(op, _)| is_read(op)) {
            return None;
        }

        let reads = column.values().filter(|&(op, _)| is_read(op));
        let ops = Vec::from_iter(reads.clone().map(|(op, _)| op));
        let levels = Test::OneOf(reads.map(|(_, level)| level.clone()).collect());
        let ignored = Effect { result: Some(Meaning::Ignored), ..Effect::default() };
        let other =
            Hint::rule("such reads may return old values", column.rule(&column.reads, levels, ignored));

        let taken = Hint::ignore("such reads are linearizable", [&*column.name]);
        let line = context.history.line(*ops.first()?);
        let assumption = Assumption::about(AssumptionKind::Level, quoted(&column.name), line, taken);
        Some(assumption.or_by(Method::Refused(ops), other, Risk::MayAccuse))
    }

    /// The name of a result, a version or a level says that it matters, unless it never changes.
    fn idleness(&self, column: &Column, context: &Context<'_>) -> Idleness {
        match column.idleness(context) {
            Idleness::Common if !matches!(self.class, Class::Other | Class::Amount) => Idleness::Telling,
            idleness => idleness,
        }
    }

    /// Whether it has a name of the value that a cas expects, so that even a zero may be a condition.
    fn is_old(&self) -> bool {
        Member::called(&self.column.name) == Some(Member::Old)
    }
}

/// The assumption that a field holds some operations to less than the model that is checked.
fn lowered_level(name: &str, history: &History) -> Option<Assumption> {
    let first = history.ops().find(|&op| history.held_to(op) != OperationLevel::Linearizable)?;
    let taken = Hint::field("these operations may return old values", Member::Level.name(), name);
    let assumption = Assumption::about(AssumptionKind::Level, quoted(name), history.line(first), taken);
    Some(assumption.or_by(Method::NoLevels, Hint::ignore("it does not matter", [name]), Risk::MayHide))
}

fn unused_field(column: &Column, roles: Vec<Reading>, history: &History) -> Assumption {
    let line = column.cells.first().map_or(0, |&(op, _)| history.line(op));
    let taken = Hint::ignore("it does not matter", [&*column.name]);
    roles
        .into_iter()
        .fold(Assumption::about(AssumptionKind::UnusedField, quoted(&column.name), line, taken), with_role)
}

/// The doubt about a pass. Most wrong groupings of calls violate a model, so it gives a warning and no error.
fn rival_client(column: &Column, client: Reading, history: &History) -> Assumption {
    let mut rival = unused_field(column, vec![Reading { risk: Risk::MayHide, ..client }], history);
    rival.kind = AssumptionKind::FieldName;
    rival
}

fn with_role(unused: Assumption, role: Reading) -> Assumption {
    let risk = role.risk;
    let (hint, method) = role.tried();
    unused.or_by(method, hint, risk)
}

/// Several fields may be parts of the key at once.
fn with_joined_keys(mut fields: Vec<Assumption>) -> Vec<Assumption> {
    let methods = fields.iter().flat_map(|field| &field.others).map(|other| &other.method);
    let roles =
        methods.filter_map(|method| if let Method::Role(role) = method { Some(&**role) } else { None });
    if let Some(joined) = roles::join_keys(roles)
        && let Some(first) =
            fields.iter_mut().find(|field| field.taken.mapping.ignores(&joined.columns[0].name))
    {
        *first = with_role(first.clone(), joined);
    }
    fields
}

/// Several fields may be refusals at once.
fn with_joined_refusals(mut fields: Vec<Assumption>) -> Vec<Assumption> {
    let [first, _, ..] = &fields[..] else { return fields };
    let mut all = Vec::new();
    for other in fields.iter().flat_map(|field| &field.others) {
        if let Method::Refused(ops) = &other.method {
            all.extend(ops);
        }
    }

    let mut joined = first.clone();
    joined.others[0].method = Method::Refused(all);
    fields.truncate(SHOWN);
    fields.push(joined);
    fields
}

/// The initial values of a truncated log follow from its keys, so another key needs the records.
fn infer_keys_again(assumptions: &mut [Assumption]) {
    for other in assumptions.iter_mut().flat_map(|assumption| &mut assumption.others) {
        if matches!(other.method, Method::Role(_)) && !other.hint.mapping.paths(Member::Key).is_empty() {
            other.method = Method::Records(Arc::default());
        }
    }
    assumptions.sort_by_key(|assumption| !assumption.others.iter().any(Alternative::infers_again));
}
