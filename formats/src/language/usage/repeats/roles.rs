//! What each field of a record may hold, by its name or its path.
//!
//! For a nested field that no mapping names, the role is a guess. It changes no meaning, because a
//! [sample](crate::usage::sample) counts only if each piece of data has ended up in the role that was
//! guessed.

use crate::identifiers::is_name;
use crate::json::{Token, object};
use crate::mapping::{DURATION, ERROR, Mapping, Test, is_within, last_part};
use crate::names::Member;
use crate::words::answers::may_be_error;
use crate::words::fields::{Word, word};
use tribunal_history::history::Datum;

/// The number of a cell's own field, before those inside it.
pub(super) const OUTERMOST: usize = 0;

/// A cell with more fields holds a map of data. The others stay in the signature.
const FIELDS: usize = 64;

/// What a field may hold.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::language::usage) enum Role {
    /// A process, a key or another identifier.
    Name(Member),
    /// An argument or a result.
    Value(Member),
    /// An instant or a duration.
    Time,
    Unused,
    /// Each of its values may have a meaning.
    Word,
}

/// The field of a cell, and the fields that its objects have had so far.
#[derive(Debug)]
pub(super) struct FieldRoles(Vec<NestedField>);

#[derive(Debug)]
struct NestedField {
    path: Box<str>,
    /// Where its own name begins in the path.
    name_start: usize,
    role: Role,
    /// A number in it keeps its spelling.
    is_name: bool,
    /// The fields of its objects may be data.
    is_entered: bool,
    /// It holds results, or is inside a field that does.
    is_of_results: bool,
    inner: Vec<usize>,
}

impl FieldRoles {
    pub(super) fn new(name: &str, mapping: &Mapping) -> Self {
        let member = mapping.member_of(name);
        let is_of_results = member == Some(Member::Result);
        let role = Role::of(name, member, mapping);
        let is_entered = has_data_inside(name, member, mapping) && !name.contains('.');
        Self(vec![NestedField {
            path: name.into(),
            name_start: 0,
            role,
            is_name: is_name(name, mapping),
            is_entered,
            is_of_results,
            inner: Vec::new(),
        }])
    }

    #[inline]
    pub(super) fn name(&self) -> &str {
        self.path_of(OUTERMOST)
    }

    #[inline]
    pub(super) fn path_of(&self, field: usize) -> &str {
        &self.0[field].path
    }

    #[inline]
    pub(super) fn role(&self, field: usize) -> Role {
        self.0[field].role
    }

    #[inline]
    pub(super) fn is_name(&self, field: usize) -> bool {
        self.0[field].is_name
    }

    #[inline]
    pub(super) fn is_entered(&self, field: usize) -> bool {
        self.0[field].is_entered
    }

    /// The number of the field with this name in an object.
    #[inline]
    pub(super) fn find(&self, object: usize, name: &str) -> Option<usize> {
        let is_named = |&inner: &usize| {
            let NestedField { path, name_start, .. } = &self.0[inner];
            path.as_bytes()[*name_start..] == *name.as_bytes()
        };
        self.0[object].inner.iter().copied().find(is_named)
    }

    /// Adds the fields inside a value of the cell.
    pub(super) fn learn(&mut self, value: Token<'_>, mapping: &Mapping) {
        self.learn_inside(OUTERMOST, value, mapping);
    }

    /// The scanner limits the depth of a value.
    fn learn_inside(&mut self, object: usize, value: Token<'_>, mapping: &Mapping) {
        let Token::Raw(text) = value else { return };
        if !self.is_entered(object) {
            return;
        }
        for cell in object::members_so_far(text) {
            if let Some(inner) = self.find(object, cell.name).or_else(|| self.add(object, cell.name, mapping))
            {
                self.learn_inside(inner, cell.value, mapping);
            }
        }
    }

    /// `None` if there is no room, or a path could not name the field.
    fn add(&mut self, object: usize, name: &str, mapping: &Mapping) -> Option<usize> {
        if self.0.len() == FIELDS || name.contains(['.', '\\']) {
            return None;
        }

        let outer = &self.0[object];
        let path = format!("{}.{name}", outer.path);
        let placed = mapping.fields.iter().find(|place| place.paths.iter().any(|own| **own == *path));
        let member = placed.map_or_else(|| likely_member(name, outer.is_of_results), |place| place.member);

        // A rule may also reach it through the standard name of its cell.
        let standard = mapping.member_of(self.name()).map(|own| path.replacen(self.name(), own.name(), 1));
        let is_tested = standard.is_some_and(|standard| mapping.tests(&standard));
        let field = NestedField {
            name_start: path.len() - name.len(),
            role: if is_tested { Role::Word } else { Role::of(&path, member, mapping) },
            is_name: is_name(&path, mapping),
            is_entered: !is_tested && has_data_inside(&path, member, mapping),
            is_of_results: outer.is_of_results || member == Some(Member::Result),
            inner: Vec::new(),
            path: path.into(),
        };

        let number = self.0.len();
        self.0.push(field);
        self.0[object].inner.push(number);
        Some(number)
    }
}

/// The standard field that inference may make of a nested one.
fn likely_member(name: &str, is_in_result: bool) -> Option<Member> {
    match Member::called(name) {
        // The second is serde's `{"Ok":17}`.
        Some(Member::Value | Member::Ok) if is_in_result => Some(Member::Result),
        member => member,
    }
}

/// False if the whole value of a field counts, because it is an error or a rule compares it.
fn has_data_inside(path: &str, member: Option<Member>, mapping: &Mapping) -> bool {
    let is_about = |tested: &str| tested == path || Some(tested) == member.map(Member::name);
    let mut conditions = mapping.rules.iter().flat_map(|rule| &rule.when);
    let is_compared = conditions.any(|(tested, test)| is_about(tested) && !matches!(test, Test::Present(_)));
    !is_compared && !is_error(path, mapping)
}

fn is_error(path: &str, mapping: &Mapping) -> bool {
    let mut places = mapping.places().filter(|place| *place.role == *ERROR);
    may_be_error(last_part(path), &Datum::Int(0)) || places.any(|place| place.paths.contains(&path.into()))
}

impl Role {
    /// That of a field whose value is no object.
    fn of(path: &str, member: Option<Member>, mapping: &Mapping) -> Self {
        use Member::{
            End, Hint, Id, Index, Key, Lock, New, Old, Process, Replica, Result, Start, StartTs, Time, Value,
        };

        let is_duration = mapping.durations().any(|own| own == path);
        let standard = member.map(Member::name).or(is_duration.then_some(DURATION));
        let paths: Vec<&str> = mapping.all_paths().filter(|own| is_within(own, path)).collect();
        let is_used_whole = paths.is_empty() || paths == [path];

        if !is_used_whole || standard.into_iter().chain([path]).any(|name| mapping.tests(name)) {
            return Self::Word;
        }
        match (member, word(path)) {
            (Some(member @ (Process | Key | Lock | Id | Index | Replica | Hint)), _) => Self::Name(member),
            (Some(member @ (Value | Result | Old | New)), _) => Self::Value(member),
            (Some(Start | End | Time), _) | (None | Some(StartTs), Some(Word::Clock(..) | Word::Lasts)) => {
                Self::Time
            }
            (None, _) if is_duration => Self::Time,
            (None, None) if !is_error(path, mapping) => Self::Unused,
            _ => Self::Word,
        }
    }
}
