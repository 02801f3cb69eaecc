//! The members of a line.

use crate::names::Member;
use std::ops::Deref;
use std::sync::Arc;
use tribunal_history::history::Datum;

/// A member of a line.
#[derive(Clone, Debug)]
pub(super) struct Field {
    pub(super) name: Name,
    /// The member that the name stands for. If two names stand for one member, the first is used.
    pub(super) member: Option<Member>,
    pub(super) value: Datum,
    pub(super) at: usize,
    /// Its meaning is settled, so nothing is inferred from its name.
    pub(super) is_placed: bool,
    /// Another field has the meaning that its name suggests.
    pub(super) is_spare: bool,
    /// What the field had, if a rule has put another yes or no in its place.
    pub(super) recorded: Option<Box<Datum>>,
}

impl Field {
    /// A field without a meaning.
    pub(super) fn named(name: &str, value: Datum, at: usize) -> Self {
        Self { name: Name::Other(name.into()), member: None, ..Self::new(Member::Value, value, at) }
    }

    /// A member under tribunal's name.
    pub(super) fn new(member: Member, value: Datum, at: usize) -> Self {
        Self {
            name: Name::Ours(member),
            member: Some(member),
            value,
            at,
            is_placed: false,
            is_spare: false,
            recorded: None,
        }
    }
}

/// The name of a member. A copy allocates nothing.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Name {
    Ours(Member),
    Other(Arc<str>),
}

impl Deref for Name {
    type Target = str;

    fn deref(&self) -> &str {
        match self {
            Self::Ours(member) => member.name(),
            Self::Other(name) => name,
        }
    }
}
