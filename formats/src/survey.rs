//! Where a reading leaves what it has found out about fields and functions, for [`inspect`](crate::inspect).

use crate::mapping::Mapping;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// A name in a recording, and what it means.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Term {
    /// The name as it was recorded.
    pub name: String,
    /// Its standard name, or a few words about it.
    pub meaning: String,
    /// How many records have it.
    pub records: u64,
    /// The line of the first of them.
    pub line: u64,
    /// Its value there, for a field; that record, for a function.
    pub example: String,
}

/// What a reading found out about one history.
#[derive(Clone, Debug)]
pub(crate) struct Found {
    pub(crate) mapping: Mapping,
    pub(crate) fields: Vec<Term>,
    pub(crate) functions: Vec<Term>,
}

/// Collects what a reading finds out, by the names of the histories.
#[derive(Default, Debug)]
pub(crate) struct Survey {
    /// All histories are read as records, and only the names of fields and functions are inferred. The histories stay empty.
    pub(crate) is_of_names: bool,
    found: Mutex<BTreeMap<String, Found>>,
}

impl Survey {
    pub(crate) fn of_names() -> Self {
        Self { is_of_names: true, ..Self::default() }
    }

    pub(crate) fn add(&self, history: String, found: Found) {
        self.found.lock().unwrap_or_else(PoisonError::into_inner).insert(history, found);
    }

    pub(crate) fn take(&self, history: &str) -> Option<Found> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner).remove(history)
    }
}

impl Term {
    /// The meaning of a function that no data type has.
    #[doc(hidden)]
    pub const UNKNOWN: &str = "NOT KNOWN";
}
