//! Translates the records of an extended or user-defined data type, whose calls are identified by name.
//!
//! Such a type is chosen if the history names it, or if no basic type has the history's functions. Each recorded function then stands
//! for the first call of the type that fits all its arguments and results: a `put` that returns old values is a `get-and-set`.
//!
//! The translation takes only the fields that it understands. All others stay in their records, and meet the guards of the basic types.
//!
//! | file | job |
//! | --- | --- |
//! | `types`, `sets`, `deletes` | the types that a history may be of |
//! | `operation`, `fields`, `errors` | the fields of an operation, and what its status means |
//! | `versions`, `guesses` | conditional writes, and their other interpretations |
//! | `results` | whether results are values, flags or batches |
//! | `calls`, `fit` | the call that each operation is, with its argument and its result |
//! | `entries` | what the entries of the user's mapping do to such calls |

mod calls;
mod deletes;
mod entries;
mod errors;
mod fields;
mod fit;
mod guesses;
mod operation;
mod results;
mod sets;
mod types;
mod versions;

pub(super) use deletes::have_results as deletes_have_results;
pub(super) use operation::reassign_odd_flags;
pub(super) use results::has_odd_results;
pub(crate) use types::nearer;
pub(super) use types::{Type, claim_members, near, own_types};

use super::entries::IdleEntry;
use super::inference::errors::infer_nested;
use super::inference::meanings::Meanings;
use super::inference::{answers, flags, functions};
use super::{Op, Record};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError};
use crate::header::Header;
use crate::mapping::Mapping;
use crate::recording::Source;
use fields::Vocabulary;
use operation::Operation;
use std::collections::BTreeSet;
use tribunal_history::advice::Phrase;
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Returns;

/// The functions of a history, in lower case and without separators.
type Words = BTreeSet<String>;

/// The error about an operation that fits no call. The caller adds the file.
fn wrong_call(line: u64, found: impl AsRef<str>, expected: impl Into<Phrase>) -> FormatError {
    FormatError::new("", line, 0, found.as_ref(), expected).kind(ErrorKind::Call)
}

/// The records of a history, what is known about them, and where the steps report.
pub(super) struct Translation<'a> {
    pub(super) rows: &'a mut [Record],
    pub(super) ops: Vec<Op>,
    pub(super) source: &'a Source<'a>,
    pub(super) header: Option<&'a Header>,
    /// The data type that the options or the header name.
    pub(super) spec: Option<&'a str>,
    /// The candidates among the user's types.
    pub(super) own: &'a [Type<'a>],
    pub(super) initial: &'a [Datum],
    pub(super) meanings: &'a mut Meanings,
    pub(super) notes: &'a mut Vec<String>,
    pub(super) idle: &'a mut Vec<IdleEntry>,
}

/// The types that have the functions of a history.
struct Candidates<'a> {
    /// The simplest is first.
    kinds: Vec<Type<'a>>,
    /// No basic type fits. Otherwise only versions can show that the history is of one of these.
    is_required: bool,
}

impl<'a> Translation<'a> {
    /// Gives the records their standard form and returns the name of their type, unless that is a basic one.
    ///
    /// # Errors
    /// If an operation fits no call of the type, or if the history fits two types.
    pub(super) fn run(mut self) -> Result<Option<String>, FormatError> {
        self.ops.retain(|op| self.rows[op.call].is_of_client());
        let words = self.function_words();
        let Some(mut candidates) = self.candidates(&words) else { return Ok(None) };

        versions::choose_field(self.rows);
        let mut vocabulary = Vocabulary::new(self.own.iter().map(|kind| kind.definition));
        let mut operations = self.collect(&words, &candidates.kinds, &mut vocabulary)?;
        let expects_version = self.narrow_by_versions(&mut candidates, &mut operations)?;
        let kinds = candidates.kinds;
        if kinds.is_empty() {
            return Ok(None);
        }
        if self.unwrap_results(&operations, &kinds, &words) {
            operations = self.collect(&words, &kinds, &mut vocabulary)?;
        }

        let mut doubts = results::classify(&mut operations, self.rows, &kinds, &words, self.initial)?;
        let kind = calls::assign(&mut operations, &kinds, &words)?;
        doubts.extend(results::doubts(&operations, self.rows, kind, self.header.is_some()));
        doubts.extend(self.doubts_about_versions(&operations, kind, expects_version));
        doubts.into_iter().for_each(|doubt| self.meanings.list(doubt));

        let is_set =
            !self.is_named() && self.own.is_empty() && sets::is_plain(kind, &operations, self.initial);
        if self.spec == Some(SpecKind::Set.name()) && !self.is_named() && !is_set {
            return Ok(None);
        }
        self.apply_entries(&mut operations, kind)?;
        self.doubt_flags();
        self.rewrite(&operations, kind, is_set, &mut vocabulary)?;

        let name = if is_set { SpecKind::Set.name() } else { kind.name };
        let entries = Mapping { spec: Some(name.into()), expects_version, ..Mapping::default() };
        self.meanings.list(Assumption::new(AssumptionKind::DataType, entries));
        Ok(Some(name.into()))
    }

    /// Whether the options or the header name such a type.
    fn is_named(&self) -> bool {
        self.spec.is_some_and(|spec| SpecKind::named(spec).is_some() || !self.own.is_empty())
    }

    /// The functions of the history. A type that is named takes the general aliases too.
    fn function_words(&mut self) -> Words {
        let words = types::words(self.ops.iter().map(|op| &self.rows[op.call]));
        let named = self.spec.and_then(SpecKind::named).and_then(Type::built_in);
        let Some(kind) = named.filter(|kind| !kind.has_all(&words)) else { return words };
        kind.replace_aliases(self.rows, &words);
        types::words(self.ops.iter().map(|op| &self.rows[op.call]))
    }

    /// `None` if the history is of a basic type.
    fn candidates(&self, words: &Words) -> Option<Candidates<'a>> {
        let named = self.spec.and_then(SpecKind::named);
        let built_in = match self.spec {
            _ if !self.own.is_empty() => {
                return Some(Candidates { kinds: self.own.to_vec(), is_required: true });
            }
            None => SpecKind::NAMED,
            // A header with a capacity means this unless the calls say more.
            Some("bounded-queue") if self.header.is_some() => &[SpecKind::Deque],
            Some("set") => &[SpecKind::OrderedSet],
            Some(_) => named.as_slice(),
        };
        // Only a map checks what deletes found. A deque has `put` and `remove` too.
        let needs_map = self.spec.is_none() && deletes::contradict(self.rows, &self.ops);
        let built_in = built_in.iter().filter(|&&kind| !needs_map || kind != SpecKind::Deque);
        let kinds = built_in.filter_map(|&kind| Type::built_in(kind));
        let kinds = Vec::from_iter(kinds.filter(|kind| named.is_some() || kind.knows(words)));

        let is_required =
            !kinds.is_empty() && (named.is_some() || needs_map || self.rules_out_basic_types(words));
        let may_have_conditions = || kinds.iter().any(Type::has_versions) && self.has_open_versions();
        if is_required || may_have_conditions() { Some(Candidates { kinds, is_required }) } else { None }
    }

    fn rules_out_basic_types(&self, words: &Words) -> bool {
        let has_steps = || self.ops.iter().any(|op| types::has_steps(&self.rows[op.call]));
        self.spec.is_none() && self.ops.iter().any(|&op| types::has_extended_result(self.rows, op))
            || !functions::have_a_type(words, self.spec) && !has_steps()
    }

    /// Whether records have versions that are not declared to be evidence, and so may be conditions.
    fn has_open_versions(&self) -> bool {
        let are_evidence =
            self.header.is_some_and(|header| header.versions) || self.meanings.mapping().versions.is_some();
        !are_evidence && versions::occur(self.rows)
    }

    /// Keeps the types with versions if writes have conditions, and otherwise the others. Returns whether the version of a write is
    /// the one that it expects.
    fn narrow_by_versions(
        &mut self,
        candidates: &mut Candidates<'_>,
        operations: &mut [Operation<'_>],
    ) -> Result<Option<bool>, FormatError> {
        let Candidates { kinds, is_required } = candidates;
        let mut expects_version = self.meanings.mapping().expects_version;
        if kinds.iter().any(Type::has_versions) {
            let is_sure = *is_required && kinds.iter().all(Type::has_versions);
            let has_header = self.header.is_some();
            match versions::settle(operations, is_sure, has_header, &mut expects_version, self.notes)? {
                Some(_) if !self.own.is_empty() => kinds.retain(Type::has_versions),
                Some(shown) => {
                    *kinds = vec![*kinds.iter().find(|kind| kind.name == shown.name()).unwrap_or(&kinds[0])];
                }
                None => kinds.retain(|kind| *is_required && !kind.has_versions()),
            }
        }
        Ok(expects_version)
    }

    fn collect<'w>(
        &self,
        words: &'w Words,
        kinds: &[Type<'_>],
        vocabulary: &mut Vocabulary,
    ) -> Result<Vec<Operation<'w>>, FormatError> {
        let mapping = self.meanings.mapping();
        let mut operations = operation::collect(self.rows, &self.ops, words, vocabulary, mapping)?;
        if mapping.zeros == Some(true) {
            let kind = kinds.iter().find(|kind| !kind.has_versions()).unwrap_or(&kinds[0]);
            entries::drop_zeros(&mut operations, *kind, words);
        }
        Ok(operations)
    }

    /// Takes apart the objects that a client's library puts around results, as for registers. Returns whether there are any.
    fn unwrap_results(&mut self, operations: &[Operation<'_>], kinds: &[Type<'_>], words: &Words) -> bool {
        let is_object =
            |op: &Operation<'_>| matches!(op.result.as_ref().or(op.value.as_ref()), Some(Datum::Map(_)));
        // A user's type may return any object, and the step for versions has taken theirs apart.
        let is_known = self.own.is_empty() && !kinds.iter().any(Type::has_versions);
        if !is_known
            || !operations.iter().any(is_object)
            || results::stored(operations, kinds, words, self.initial).has_objects()
        {
            return false;
        }

        let lists_entries = |word: &&String| {
            kinds.iter().flat_map(|kind| kind.calls(word, words)).any(|call| call.returns == Returns::Entries)
        };
        let listings = Vec::from_iter(words.iter().filter(lists_entries).map(String::as_str));
        let ops = Vec::from_iter(operations.iter().filter(|op| !listings.contains(&op.word)).map(|op| op.op));
        let has_header = self.header.is_some();
        if !has_header && !self.source.is_jepsen() {
            infer_nested(self.rows, &ops, self.meanings, self.source);
        }
        self.meanings.infer(self.rows, |rows, _| answers::of_objects(rows, &ops, has_header, self.initial));
        true
    }

    fn doubts_about_versions(
        &self,
        operations: &[Operation<'_>],
        kind: Type<'_>,
        expects_version: Option<bool>,
    ) -> Vec<Assumption> {
        let mut doubts = Vec::new();
        if self.meanings.mapping().expects_version.is_none() && expects_version == Some(true) {
            doubts.extend(guesses::of_expected(operations, self.rows));
        }
        if self.spec.is_none() && self.own.is_empty() && kind.has_versions() {
            doubts.extend(guesses::of_type(operations, self.rows, kind.name));
        }
        doubts
    }

    fn apply_entries(&mut self, operations: &mut [Operation<'_>], kind: Type<'_>) -> Result<(), FormatError> {
        results::fill_missing_cells(operations, self.rows);
        self.idle.extend(entries::apply_meanings(operations, kind, self.rows)?);
        if self.meanings.mapping().quoted_numbers == Some(true) {
            entries::unquote(operations);
        }
        Ok(())
    }

    /// The guards of the basic types that change no record, and only propose other interpretations.
    fn doubt_flags(&mut self) {
        self.meanings.infer(self.rows, |rows, _| answers::of_unclear_statuses(rows, &self.ops));
        if self.header.is_none() {
            self.meanings.infer(self.rows, |rows, _| flags::omitted(rows, &self.ops));
            self.meanings.infer(self.rows, |rows, _| flags::contradicted(rows));
        }
    }

    /// Writes the operations back into their records. With `is_set`, they get the functions of a plain set.
    fn rewrite(
        &mut self,
        operations: &[Operation<'_>],
        kind: Type<'_>,
        is_set: bool,
        vocabulary: &mut Vocabulary,
    ) -> Result<(), FormatError> {
        let mut renamed = BTreeSet::new();
        for operation in operations {
            let call = operation.call();
            let name = if is_set && call.name == "scan" { Function::Read.name() } else { call.name };
            operation.write(self.rows, name, fit::standard(kind.definition, operation)?, vocabulary);
            renamed.insert((operation.word, name));
        }

        let unclear = operations.iter().filter(|operation| operation.is_unclear).count();
        self.notes.extend(super::errors::note_unknown(unclear as u64));
        if kind.definition.is_own && !self.is_named() {
            self.notes.push(format!("its functions show that it is of {kind}"));
        }
        renamed.retain(|(word, name)| *word != functions::plain(name));
        if !renamed.is_empty() {
            let kind = if is_set { SpecKind::Set.with_article() } else { kind.to_string() };
            let renamed = Vec::from_iter(renamed.iter().map(|(word, name)| format!("{word} as {name}")));
            self.notes.push(format!("functions were read as those of {kind}: {}", renamed.join(", ")));
        }
        Ok(())
    }
}
