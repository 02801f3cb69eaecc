//! What the fields, functions and results of a recording mean, as data.
//!
//! Users write a mapping in TOML ([`parse`]), and inference adds to it what they left open ([`crate::usage`]). [`print`] writes
//! it out again. Nothing here reads a history: [`crate::usage`] applies a mapping to records.

mod hint;
mod pattern;
mod print;
mod skeleton;
mod units;

pub(crate) use hint::{Hint, Warning, see_inspect};
pub(crate) use pattern::Pattern;
pub(crate) use print::{Questions, inline_key, test as toml_test, value as toml_value};
pub(crate) use skeleton::Fit;
pub(crate) use units::{DayOrder, Units};

use crate::names::{self, Member, Verb};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::advice::{Phrase, Remedy};
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Definition;

/// Says which field of a record is what, which function is which, and what results mean.
///
/// Its text is the `[read]` table of `tribunal.toml`, and [`Display`](std::fmt::Display) writes that table.
///
/// # Examples
/// ```
/// use tribunal_formats::{Mapping, ReadOptions, read_bytes};
///
/// let mapping = Mapping::from_toml(
///     r#"
///     fields = { process = "who", f = "did", value = "request.body" }
///     functions = { STOW = "write" }
///     rules = [{ when = { code = [503] }, outcome = "info" }]
///     "#,
///     "mapping.toml",
/// )?;
/// let text = br#"{"who":0,"did":"STOW","request":{"body":7},"code":503}"#;
/// let recordings = read_bytes(text, "a.jsonl", &ReadOptions::new().mapping(mapping))?;
/// assert_eq!(recordings[0].history.as_ref().unwrap().len(), 1);
/// # Ok::<(), tribunal_formats::FormatError>(())
/// ```
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Mapping {
    /// Where each standard field, or argument of a data type, is in a record.
    pub(crate) fields: Vec<Place>,
    /// How its times are written.
    pub(crate) units: Units,
    /// The standard name of each recorded function.
    pub(crate) functions: BTreeMap<Box<str>, Box<str>>,
    /// Fields that mean nothing, by their paths.
    pub(crate) ignore: Vec<Box<str>>,
    /// All that match a record apply, in this order. Of two that set the same thing, the first wins.
    pub(crate) rules: Vec<Rule>,
    /// The data type.
    pub(crate) spec: Option<String>,
    /// Values are `[key value]` pairs.
    pub(crate) keyed: Option<bool>,
    /// Reads return numbers as strings.
    pub(crate) quoted_numbers: Option<bool>,
    /// `7.0` stays a float. Only the trial of another reading sets this.
    pub(crate) keeps_floats: bool,
    /// The version on a write is the one that it expects, not the one that it makes.
    pub(crate) expects_version: Option<bool>,
    /// The field `version` is evidence, as if the header said so.
    pub(crate) versions: Option<Versions>,
    /// The path of a list whose items are the records.
    pub(crate) each: Option<Box<str>>,
    /// The names of the columns of a table without a header.
    pub(crate) columns: Vec<Box<str>>,
    /// The first of them that matches a line of text makes a record of it.
    pub(crate) patterns: Vec<Pattern>,
    /// Records have all fields, with a zero in those that their function does not use.
    pub(crate) zeros: Option<bool>,
    /// A read without a result found nothing. With `false`, its result was not recorded.
    pub(crate) absent_is_none: Option<bool>,
    /// A response without an invocation began before the log. With `false`, only its invocation is missing.
    pub(crate) truncated: Option<bool>,
    /// A client may have several calls in flight.
    pub(crate) overlap: bool,
    /// A client may give up a call without a record of that, and make the next.
    pub(crate) abandoned: bool,
    /// The lock that guards each key, by their names.
    pub(crate) guards: BTreeMap<String, String>,
    /// Nothing is inferred.
    pub(crate) is_complete: bool,
    pub(crate) unconfirmed: Vec<Unconfirmed>,
}

/// A name that only a data type of the user's could have, with the parts of the error if none has it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Unconfirmed {
    pub(crate) name: Box<str>,
    pub(crate) file: Box<str>,
    pub(crate) found: String,
    pub(crate) expected: Phrase,
    pub(crate) remedies: Vec<Remedy>,
}

/// Where a standard field is.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Place {
    /// The standard name.
    pub(crate) role: Box<str>,
    /// The field of that name, if it is not [`DURATION`], [`TXN`], [`REQUEST`] or an argument of a data type.
    pub(crate) member: Option<Member>,
    /// A key or a lock consists of all of these that a record has. Any other field is the first that it has, unless it is combined.
    pub(crate) paths: Vec<Box<str>>,
    /// The field consists of the values at all paths, in their order. It is one of [`COMBINABLE`].
    pub(crate) is_combined: bool,
}

/// The role of the field that says how long an operation took.
pub(crate) const DURATION: &str = "duration";

/// The role of the field that says what went wrong.
pub(crate) const ERROR: &str = "error";

/// The role of the field that says which transaction a statement belongs to.
pub(crate) const TXN: &str = "txn";

/// The role of the id that the attempts of one request share.
pub(crate) const REQUEST: &str = "request";

/// The functions that begin and end a transaction of statements.
pub(crate) const MARKERS: [&str; 3] = ["begin", "commit", "abort"];

/// The key of the entry that makes one field of several: `version = { combine = ["wall", "logical"] }`.
pub(crate) const COMBINE: &str = "combine";

/// The fields that may have that entry.
pub(crate) const COMBINABLE: [Member; 3] = [Member::Process, Member::Version, Member::Fence];

impl Place {
    pub(crate) fn new(role: &str, path: &str) -> Self {
        Self {
            role: role.into(),
            member: Member::from_name(role),
            paths: vec![path.into()],
            is_combined: false,
        }
    }

    pub(crate) fn combined(member: Member, paths: Vec<Box<str>>) -> Self {
        Self { role: member.name().into(), member: Some(member), paths, is_combined: true }
    }
}

/// How a store numbers its changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Versions {
    /// Each write takes the next number.
    Consecutive,
    /// Numbers may be left out.
    Sparse,
}

/// What records with certain values mean.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Rule {
    /// Paths of fields, and what all of them must hold.
    pub(crate) when: Vec<(Box<str>, Test)>,
    pub(crate) then: Effect,
}

/// What a field must hold for a rule to apply.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Test {
    /// One of these values.
    OneOf(BTreeSet<Datum>),
    /// Any value but these.
    NoneOf(BTreeSet<Datum>),
    /// A value whose text has this in it.
    Contains(Box<str>),
    /// Any value, or with `false` none.
    Present(bool),
}

/// What a rule says about a record.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Effect {
    /// Its function.
    pub(crate) f: Option<Box<str>>,
    /// Its type of event.
    pub(crate) event: Option<&'static str>,
    /// Its outcome.
    pub(crate) outcome: Option<&'static str>,
    /// Its yes or no.
    pub(crate) ok: Option<bool>,
    /// What its result is.
    pub(crate) result: Option<Meaning>,
    /// Where in the recorded result the real one is.
    pub(crate) take: Option<Box<str>>,
    /// The result is a list of rows: the columns with the key and the value of each.
    pub(crate) columns: Option<[Box<str>; 2]>,
    /// Where its standard fields are.
    pub(crate) fields: Vec<Place>,
    /// The path of a list with one operation for each item.
    pub(crate) each: Option<Box<str>>,
    /// The data type of its object.
    pub(crate) spec: Option<Box<str>>,
    /// It is no operation.
    pub(crate) drop: bool,
}

impl Effect {
    /// Whether it says that the result is data, and no word.
    pub(crate) fn keeps_result(&self) -> bool {
        self.take.is_some()
            || self.columns.is_some()
            || matches!(self.result, Some(Meaning::Value | Meaning::Previous))
    }
}

/// What a result is.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Meaning {
    /// What the function returns by its definition: a value, a sum, a fence.
    Value,
    /// The value that was there before the operation.
    Previous,
    /// Nothing was there.
    None,
    /// It says nothing about the object.
    Ignored,
}

impl Meaning {
    pub(crate) const ALL: [Self; 4] = [Self::Value, Self::Previous, Self::None, Self::Ignored];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Value => "value",
            Self::Previous => "previous",
            Self::None => "none",
            Self::Ignored => "ignored",
        }
    }
}

impl Test {
    /// Exactly this value.
    pub(crate) fn is(value: Datum) -> Self {
        Self::OneOf(BTreeSet::from([value]))
    }

    /// Whether a field passes; `None` if the record does not have it.
    pub(crate) fn accepts(&self, value: Option<&Datum>) -> bool {
        match (self, value) {
            (Self::Present(wanted), value) => *wanted == value.is_some(),
            (_, None) => false,
            (Self::OneOf(values), Some(value)) => values.contains(value),
            (Self::NoneOf(values), Some(value)) => !values.contains(value),
            (Self::Contains(part), Some(Datum::Text(text))) => text.contains(&**part),
            (Self::Contains(part), Some(value)) => value.to_string().contains(&**part),
        }
    }
}

impl Mapping {
    pub(crate) fn of_rules(rules: impl IntoIterator<Item = Rule>) -> Self {
        Self { rules: Vec::from_iter(rules), ..Self::default() }
    }

    /// Whether a user could write it down. A recorded name may be empty, for example.
    pub(crate) fn is_writable(&self) -> bool {
        let places = self.fields.iter().flat_map(|place| &place.paths);
        places.chain(&self.ignore).chain(&self.each).all(|path| !path.is_empty() && !path.contains(".."))
    }

    /// This mapping after a user has added the entries of a hint to it.
    pub(crate) fn with(mut self, mut hint: Self) -> Self {
        // Inference adds a path by repeating the known ones, which would turn the parts of a field into alternatives.
        let splits = |place: &Place, own: &Place| {
            own.is_combined
                && !place.is_combined
                && own.role == place.role
                && place.paths.starts_with(&own.paths)
        };
        hint.fields.retain(|place| !self.fields.iter().any(|own| splits(place, own)));

        self.fields.retain(|place| !hint.has_role(&place.role));
        self.fields.extend(hint.fields);
        self.functions.extend(hint.functions);
        self.ignore.extend(hint.ignore);
        self.rules.extend(hint.rules);
        Self {
            spec: hint.spec.or(self.spec),
            each: hint.each.or(self.each),
            keyed: hint.keyed.or(self.keyed),
            expects_version: hint.expects_version.or(self.expects_version),
            versions: hint.versions.or(self.versions),
            quoted_numbers: hint.quoted_numbers.or(self.quoted_numbers),
            zeros: hint.zeros.or(self.zeros),
            truncated: hint.truncated.or(self.truncated),
            keeps_floats: self.keeps_floats || hint.keeps_floats,
            overlap: self.overlap || hint.overlap,
            abandoned: self.abandoned || hint.abandoned,
            units: hint.units.or(self.units),
            ..self
        }
    }

    /// Adds a place where a standard field may be, after those that it has.
    pub(crate) fn add_field(&mut self, role: &str, path: &str) {
        match self.fields.iter_mut().find(|place| *place.role == *role) {
            Some(place) if place.paths.iter().any(|known| **known == *path) => {}
            Some(place) => place.paths.push(path.into()),
            None => self.fields.push(Place::new(role, path)),
        }
    }

    /// Where the mapping says that a field is.
    pub(crate) fn paths(&self, member: Member) -> &[Box<str>] {
        self.fields.iter().find(|place| place.member == Some(member)).map_or(&[], |place| &place.paths)
    }

    /// The standard field that a field of this name is, or has inside it.
    pub(crate) fn member_of(&self, name: &str) -> Option<Member> {
        let has = |place: &&Place| place.paths.iter().any(|path| is_within(path, name));
        match self.fields.iter().find(has) {
            Some(place) => place.member,
            None if self.is_complete => Member::from_name(name),
            None => Member::from_name(name).or_else(|| Member::called(name)),
        }
    }

    /// Whether a field of this name means nothing.
    pub(crate) fn ignores(&self, name: &str) -> bool {
        self.ignore.iter().any(|path| **path == *name)
    }

    /// Whether a rule looks at a field of this name, or into it.
    pub(crate) fn tests(&self, name: &str) -> bool {
        self.rules.iter().flat_map(|rule| &rule.when).any(|(path, _)| is_within(path, name))
    }

    /// Whether its rules tell invocations from responses.
    pub(crate) fn makes_events(&self) -> bool {
        ["invoke", "ok"].iter().all(|&event| self.rules.iter().any(|rule| rule.then.event == Some(event)))
    }

    /// The paths by which rules choose a function.
    pub(crate) fn paths_of_functions(&self) -> impl Iterator<Item = &str> {
        self.rules
            .iter()
            .filter(|rule| rule.then.f.is_some())
            .flat_map(|rule| &rule.when)
            .map(|(path, _)| &**path)
    }

    /// The paths that its rules test, or give a role.
    pub(crate) fn paths_of_rules(&self) -> impl Iterator<Item = &str> {
        let tested = self.rules.iter().flat_map(|rule| &rule.when).map(|(path, _)| path);
        let placed = self.rules.iter().flat_map(|rule| &rule.then.fields).flat_map(|place| &place.paths);
        tested.chain(placed).map(|path| &**path)
    }

    /// Its `fields`, and those of its rules.
    pub(crate) fn places(&self) -> impl Iterator<Item = &Place> {
        self.fields.iter().chain(self.rules.iter().flat_map(|rule| &rule.then.fields))
    }

    /// All paths that it names.
    pub(crate) fn all_paths(&self) -> impl Iterator<Item = &str> {
        let tested = self.rules.iter().flat_map(|rule| &rule.when).map(|(path, _)| path);
        self.fields
            .iter()
            .flat_map(|place| &place.paths)
            .chain(&self.ignore)
            .chain(tested)
            .map(|path| &**path)
    }

    /// Whether it has a place for this role.
    pub(crate) fn has_role(&self, role: &str) -> bool {
        self.fields.iter().any(|place| *place.role == *role)
    }

    /// Whether only a reader that can start again can follow it.
    pub(crate) fn needs_all_records(&self) -> bool {
        self.relates_records() || self.splits_records() || self.has_parts()
    }

    /// Whether the meaning of a record depends on other records.
    pub(crate) fn relates_records(&self) -> bool {
        self.has_statements() || self.zeros == Some(true) || self.has_role(REQUEST)
    }

    /// Whether it makes several operations of one record.
    pub(crate) fn splits_records(&self) -> bool {
        self.each.is_some() || self.rules.iter().any(|rule| rule.then.each.is_some())
    }

    /// Whether it says that records are the statements of transactions.
    pub(crate) fn has_statements(&self) -> bool {
        let of_rules = self.rules.iter().filter_map(|rule| rule.then.f.as_ref());
        self.has_role(TXN) || self.functions.values().chain(of_rules).any(|name| MARKERS.contains(&&**name))
    }

    /// Whether it makes a client, a version or a fencing token of several fields.
    pub(crate) fn combines_fields(&self) -> bool {
        self.places().any(|place| place.is_combined)
    }

    /// The data types that its rules give to some records.
    pub(crate) fn specs(&self) -> BTreeSet<&str> {
        self.rules.iter().filter_map(|rule| rule.then.spec.as_deref()).collect()
    }

    /// Whether its rules give data types to some records. One input is then read as several histories.
    #[must_use]
    pub fn has_parts(&self) -> bool {
        self.rules.iter().any(|rule| rule.then.spec.is_some())
    }

    /// Whether it changes a record, and does more than silence warnings.
    pub(crate) fn rewrites(&self) -> bool {
        let hides =
            |path: &str| path.contains('.') || Member::from_name(path).or(Member::called(path)).is_some();
        !(self.fields.is_empty() && self.functions.is_empty() && self.rules.is_empty())
            || self.is_complete
            || self.converts_times()
            || self.each.is_some()
            || self.quoted_numbers.or(self.expects_version).or(self.zeros).is_some()
            || self.ignore.iter().any(|path| hides(path))
    }
}

/// Whether a path is this field, or leads into it.
pub(crate) fn is_within(path: &str, name: &str) -> bool {
    path.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether a path leads into this field, and is not the field itself.
pub(crate) fn is_below(path: &str, name: &str) -> bool {
    path != name && is_within(path, name)
}

/// The last part of a name, because data frames flatten objects into columns such as `options.nx`.
pub(crate) fn last_part(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or(path)
}

/// Whether a data type has a function or an argument of this name.
pub(crate) fn declares(definition: &Definition, name: &str) -> bool {
    let word = names::plain(name);
    let has_argument = |also: &str, own: &str| also.split_whitespace().chain([own]).any(|of| of == word);
    (definition.dialect)(&word, &|_| false).is_some()
        || definition.calls().any(|call| {
            call.name == name
                || call.is_called(&word)
                || call.parameters.iter().any(|parameter| has_argument(parameter.also, parameter.name))
        })
}

/// Whether a built-in data type has a function or an argument of this name.
pub(crate) fn is_built_in(name: &str) -> bool {
    SpecKind::NAMED.iter().filter_map(|kind| kind.definition()).any(|definition| declares(definition, name))
}

/// Whether a built-in data type has a function of this name.
pub(crate) fn is_function(name: &str) -> bool {
    Verb::called(name).is_some() || MARKERS.contains(&name) || is_built_in(name)
}
