//! The versions and the fencing tokens of operations. Each is used, or is an error that names its line.
//!
//! An integer goes into the history at once. Any other value waits among the [ordinals](crate::language::ordinals) until all are
//! known, and then all values of its field become ranks.

use super::super::row::{Field, Found, Row};
use super::Draft;
use crate::error::{ErrorKind, FormatError, shorten};
use crate::json::Token;
use crate::language::count;
use crate::language::ordinals::{self, FORMS, Ordinals, Ranking, Recorded, Unranked, with_token};
use crate::mapping::{Hint, Mapping, Versions};
use crate::recording::Source;
use std::cmp::Reverse;
use tribunal_history::advice::{Message, Phrase, Setting, at_line, say};
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_history::spec::named::Returns;

/// At most this many orders are offered for the fields of an object.
const MOST_ORDERS: usize = 3;

/// What the lines of a history leave for its end.
#[derive(Default, Debug)]
pub(super) struct Pending {
    versions: Ordinals,
    fences: Ordinals,
    /// How many lines have a version although versions are off.
    unclaimed: u64,
}

impl Pending {
    /// Appends that of a piece which follows so many operations and lines.
    pub(super) fn absorb(&mut self, piece: Self, operations: usize, lines: u64) {
        self.versions.absorb(piece.versions, operations, lines);
        self.fences.absorb(piece.fences, operations, lines);
        self.unclaimed += piece.unclaimed;
    }
}

impl Draft<'_> {
    /// Whether the header or the user's mapping says that versions are evidence. Older histories could have any field of this name.
    pub(in crate::history::native) fn has_versions(&self) -> bool {
        self.source.options.mapping.versions.is_some()
            || self.header.as_ref().is_some_and(|header| header.versions)
    }

    /// Whether the user has turned versions on. The recorder of Rust tests always does, because it writes its header before any call.
    pub(super) fn promises_versions(&self) -> bool {
        self.source.options.mapping.versions.is_some()
            || self.header.as_ref().is_some_and(|header| header.versions && !header.is_of_rust_test)
    }

    /// Takes the version of a line, if it has one.
    #[inline]
    pub(super) fn version(&mut self, row: &Row<'_>, op: OpId, found: &Found) -> Result<(), FormatError> {
        if self.followed.is_some() && self.has_versions() {
            return Err(needs_whole_history(row, Field::Version, "no versions"));
        }
        let version = row.get(Field::Version);
        if matches!(version, Token::Absent | Token::Null) || self.followed.is_some() {
            return Ok(());
        }
        if !self.has_versions() {
            self.pending.unclaimed += 1;
            self.ledger.unclaimed_version(op, row.datum(Field::Version));
            return Ok(());
        }
        if let Token::Int(version) = version {
            self.builder.set_version(op, version);
            return Ok(());
        }
        self.other_version(row, op, row.name(Field::Version, found))
    }

    /// Takes a version that is no plain integer from the field at `path`.
    fn other_version(&mut self, row: &Row<'_>, op: OpId, path: &str) -> Result<(), FormatError> {
        let version = with_all_digits(row, path);
        if let Some(version) = ordinals::integer(version) {
            self.builder.set_version(op, version);
            return Ok(());
        }

        self.builder.remove_version(op);
        // Without success, anything may be a placeholder. An invocation is decided at the end, when its outcome is known.
        if self.pending.versions.push(op, row.line, version) || self.builder.outcome(op) != Outcome::Ok {
            return Ok(());
        }
        let versions = (!self.are_versions_sparse()).then_some(Versions::Sparse);
        let version = row.datum(Field::Version);
        let hints = orders_of(&version, Field::Version, path);
        let hints = hints.into_iter().map(|hint| Hint::new(hint.case, Mapping { versions, ..hint.mapping }));
        Err(without_order(row, Field::Version, &version).hints(hints))
    }

    /// Takes the fencing token that an acquire has returned, unless the engine can use it as it is.
    pub(super) fn fence(&mut self, row: &Row<'_>, op: OpId, found: &Found) -> Result<(), FormatError> {
        let returned = self.builder.returned(op);
        if returned.as_small_int().is_some() {
            return Ok(());
        }
        let Some(fence) = self.builder.values().get(returned) else { return Ok(()) };
        self.builder.set_returned(op, Value::ABSENT);
        if !self.is_granted(op) {
            return Ok(());
        }

        if let Some(small) = with_token(&fence, ordinals::integer).and_then(Value::small_int) {
            self.builder.set_returned(op, small);
            return Ok(());
        }

        let field = [Field::Fence, Field::Result].into_iter().find(|&field| row.has(field));
        let field = field.unwrap_or(Field::Value);
        if self.followed.is_some() {
            return Err(needs_whole_history(row, field, "only integers as fencing tokens"));
        }
        if with_token(&fence, |fence| self.pending.fences.push(op, row.line, fence)) {
            return Ok(());
        }
        let inner = if field == Field::Fence { "" } else { ".fence" };
        let path = format!("{}{inner}", row.name(field, found));
        Err(without_order(row, Field::Fence, &fence).hints(orders_of(&fence, Field::Fence, &path)))
    }

    fn is_granted(&self, acquire: OpId) -> bool {
        self.builder.outcome(acquire) == Outcome::Ok && self.builder.answer(acquire) != Some(false)
    }

    fn are_versions_sparse(&self) -> bool {
        self.builder.versions_skip() || self.source.options.mapping.versions == Some(Versions::Sparse)
    }

    /// After the last line, gives the operations their final versions and fencing tokens.
    pub(super) fn rank_versions_and_fences(&mut self) -> Result<(), FormatError> {
        let Pending { versions, fences, unclaimed } = std::mem::take(&mut self.pending);
        self.notes.extend(note_on_unclaimed(unclaimed));
        if self.are_versions_sparse() {
            self.builder.let_versions_skip();
        }
        self.rank_versions(versions)?;
        self.rank_fences(fences)
    }

    fn rank_versions(&mut self, mut versions: Ordinals) -> Result<(), FormatError> {
        // An operation without success got no version from the store. It may have one that its client chose.
        let builder = &self.builder;
        let is_real = |op, is_placeholder: bool| !is_placeholder || builder.outcome(op) == Outcome::Ok;
        versions.retain(|op, is_placeholder| builder.version(op).is_none() && is_real(op, is_placeholder));
        let placeholders =
            builder.versions().filter(|&(op, version)| !is_real(op, ordinals::is_placeholder(version)));
        for (op, _) in Vec::from_iter(placeholders) {
            self.builder.remove_version(op);
        }
        if versions.is_empty() {
            return Ok(());
        }

        for (op, version) in self.builder.versions() {
            versions.push(op, self.builder.line(op), Token::Int(version));
        }
        let Ranking { of_operations, ranks } = self.rank(&mut versions, Field::Version)?;
        if !self.builder.versions_skip()
            && let Some(version) = versions.first_non_integer()
        {
            let sparse = Mapping { versions: Some(Versions::Sparse), ..Mapping::default() };
            return Err(self
                .wrong_value(&version, "an integer, because only integers can be consecutive versions")
                .help("if they only grow, write \"versions\":\"sparse\" in the header")
                .hints([Hint::new("they only grow", sparse)]));
        }

        for (op, rank) in of_operations {
            self.builder.set_version(op, rank);
        }
        self.builder.set_version_ranks(ranks);
        Ok(())
    }

    fn rank_fences(&mut self, mut fences: Ordinals) -> Result<(), FormatError> {
        if fences.is_empty() {
            return Ok(());
        }
        for op in (0..self.builder.len()).map(OpId::from_index) {
            if self.builder.function(op) == Function::Acquire
                && let Some(fence) = self.builder.returned(op).as_small_int()
            {
                self.builder.set_returned(op, Value::ABSENT);
                if self.is_granted(op) {
                    fences.push(op, self.builder.line(op), Token::Int(fence));
                }
            }
        }

        let Ranking { of_operations, ranks } = self.rank(&mut fences, Field::Fence)?;
        for (op, rank) in of_operations {
            let rank = self.builder.int(rank);
            self.builder.set_returned(op, rank);
        }
        self.builder.set_fence_ranks(ranks);
        Ok(())
    }

    fn rank(&self, values: &mut Ordinals, field: Field) -> Result<Ranking, FormatError> {
        values.rank().map_err(|unranked| match unranked {
            Unranked::NoOrder(value) => self.wrong_value(&value, with_order(field)),
            Unranked::OtherForm { value, earlier } => {
                let expected = format!("a {} in the form of `{}` on ", field.name(), shorten(&earlier.json));
                self.wrong_value(&value, say(expected) + at_line(earlier.line))
                    .help("values of different forms have no order")
            }
        })
    }

    fn wrong_value(&self, value: &Recorded, expected: impl Into<Phrase>) -> FormatError {
        let found = format!("`{}`", shorten(&value.json));
        let error = FormatError::new(self.source.name, value.line, 0, "", expected);
        FormatError { found, ..error }.kind(ErrorKind::Content)
    }
}

/// Makes sure that a history for which versions were turned on has some. Otherwise a misspelt field would turn them off.
pub(super) fn confirm_recorded(history: &History, source: &Source<'_>) -> Result<(), FormatError> {
    // Such a data type has taken the versions as arguments and results.
    let has_own_versions = (source.options.definition(history.declared_spec()))
        .is_some_and(|definition| definition.calls().any(|call| call.returns == Returns::Versioned));
    // The versions may be in another part of the input.
    if history.has_any_version() || has_own_versions || source.options.part.is_some() {
        return Ok(());
    }
    // Many stores have no version for a key that was never written.
    let needs_version = |&op: &OpId| {
        let finds_nothing = history.function(op) == Function::Read && history.micro(op).value == Value::NULL;
        history.outcome(op) == Outcome::Ok && !finds_nothing
    };
    let Some(first) = history.ops().find(needs_version) else { return Ok(()) };

    let path =
        source.options.mapping.paths(Field::Version).first().map_or(Field::Version.name(), |path| path);
    let expected = format!("one in {}, because versions are turned on", Datum::text(path));
    Err(FormatError::new(
        source.name,
        history.line(first),
        0,
        "no version here or on any other line",
        expected,
    )
    .kind(ErrorKind::Content)
    .help("name their field in a mapping, as in fields = { version = \"revision\" }, or turn versions off"))
}

/// The version of a row. A record has made floats of its fractions, so they are read again from its text, if that is JSON.
fn with_all_digits<'a>(row: &Row<'a>, path: &str) -> Token<'a> {
    let version = row.get(Field::Version);
    if row.is_json() || !matches!(version, Token::Raw(raw) if raw.contains(['.', 'e'])) {
        return version;
    }
    let inner = |outer: Token<'a>, name: &str| {
        let mut fields = outer.object()?;
        std::iter::from_fn(|| fields.member().ok()?).find(|field| field.0 == name).map(|field| field.1)
    };
    let recorded = path.split('.').try_fold(Token::Raw(row.text.trim_ascii()), inner);
    recorded.filter(|recorded| recorded.datum().ok() == version.datum().ok()).unwrap_or(version)
}

/// The entries that give an order to the object at a path, one for each field that may count most. Only the user knows which.
fn orders_of(value: &Datum, field: Field, path: &str) -> Vec<Hint> {
    let Datum::Map(fields) = value else { return Vec::new() };
    // A clock is greater than its counter, and a name usually breaks the ties.
    let mut fields = Vec::from_iter(fields);
    fields.sort_by_key(|(_, value)| Reverse(with_token(value, ordinals::integer)));

    let led_by = |first: usize| {
        let mut names = Vec::from_iter(fields.iter().map(|(name, _)| &**name));
        names[..=first].rotate_right(1);
        let case = format!("it is ordered by {}", names.join(", then "));
        match names[..] {
            [only] => Hint::field(case, field.name(), &format!("{path}.{only}")),
            _ => Hint::combining(
                case,
                field,
                names.iter().map(|name| format!("{path}.{name}").into()).collect(),
            ),
        }
    };
    (0..fields.len().min(MOST_ORDERS)).map(led_by).collect()
}

/// It shows the whole value, which a mapping may have made of several.
fn without_order(row: &Row<'_>, field: Field, value: &Datum) -> FormatError {
    let found = format!("`{}`", shorten(&value.to_string()));
    let error = FormatError { found, ..row.wrong(field, with_order(field)) };
    match value {
        Datum::List(parts) if parts.contains(&Datum::Null) => error.help("record each part, also if it is 0"),
        _ => error,
    }
}

fn with_order(field: Field) -> String {
    format!("a {} with an order: {FORMS}", field.name())
}

#[cold]
fn needs_whole_history(row: &Row<'_>, field: Field, expected: &str) -> FormatError {
    row.wrong(field, format!("{expected} in a history that is checked as it comes"))
        .help("`tribunal check` takes them when the history is whole")
}

fn note_on_unclaimed(lines: u64) -> Option<Message> {
    let verb = match lines {
        0 => return None,
        1 => "has",
        _ => "have",
    };
    let note = Message::new(format!(
        "{} {verb} a `version`, which is evidence only with \"versions\":true in the header, or \
         versions = true in a mapping",
        count(lines, "line")
    ));
    let versioned = Setting::spec_named("versioned-register");
    Some(note.help(say("if writes name the version that they expect, use ") + versioned))
}
