//! What the fields are that have no standard meaning: arguments, keys and codes.

use super::super::Field;
use crate::names::Member;
use crate::usage::inference::functions::plain;
use crate::words::answers::CODES;
use crate::words::versions;
use rustc_hash::FxHashMap;
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Definition};

/// Which argument of a call a field of this name is.
pub(super) fn place(call: &Call, name: &str) -> Option<usize> {
    call.parameters.iter().position(|of| {
        of.name == name
            || of.also.len() >= name.len() && of.also.split_ascii_whitespace().any(|also| also == name)
    })
}

/// Options that no call has. They change what a call means, so they are errors and not remarks.
const OPTIONS: &[&str] =
    &["reverse", "descending", "inclusive", "nx", "xx", "keepttl", "ifnonematch", "priority", "multiple"];

/// All names of the arguments of a type.
pub(super) fn arguments(definition: &Definition) -> impl Iterator<Item = &'static str> + use<> {
    definition
        .calls()
        .flat_map(|call| call.parameters)
        .flat_map(|of| of.also.split_whitespace().chain([of.name]))
}

/// Fields that name the key in some systems.
const KEYS: &[&str] = &["path", "znode", "messagegroupid"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A version, or an argument of some call.
    Argument(&'static str),
    Key,
    Code,
}

/// The types that a history may be of, and the roles of the names that were looked up in them.
pub(super) struct Vocabulary {
    pub(super) types: Vec<&'static Definition>,
    roles: FxHashMap<Box<str>, Option<Role>>,
}

impl Vocabulary {
    /// That of these types of the user's, or else of all built-in ones.
    pub(super) fn new(own: impl Iterator<Item = &'static Definition>) -> Self {
        let mut types = Vec::from_iter(own);
        if types.is_empty() {
            types.extend(SpecKind::NAMED.iter().filter_map(|kind| kind.definition()));
        }
        Self { types, roles: FxHashMap::default() }
    }

    pub(super) fn role(&mut self, field: &Field) -> Option<Role> {
        if !may_be_argument(field) {
            return None;
        }
        let name = field.member.filter(|_| field.is_placed).map_or(&*field.name, |member| member.name());
        if !self.roles.contains_key(name) {
            self.roles.insert(name.into(), self.look_up(&plain(name)));
        }
        self.roles[name].filter(|&role| role != Role::Code || matches!(field.value, Datum::Int(_)))
    }

    fn look_up(&self, word: &str) -> Option<Role> {
        let names = self.types.iter().flat_map(|definition| arguments(definition));
        match names.chain(versions::names()).chain(OPTIONS.iter().copied()).find(|name| *name == word) {
            Some(name) => Some(Role::Argument(name)),
            None if KEYS.contains(&word) => Some(Role::Key),
            None => CODES.contains(&word).then_some(Role::Code),
        }
    }
}

pub(super) fn may_be_argument(field: &Field) -> bool {
    matches!(field.member, None | Some(Member::Old | Member::New | Member::Mode | Member::Version))
        && !field.is_spare
}
