//! The errors of a followed history that may be results. A stream cannot try that reading of them.

use super::errors::ErrorReport;
use crate::language::error_texts::Gist;
use crate::names::{Verb, returns_value};
use crate::words::answers::is_of_network;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::Function;

/// At most this many kinds of errors are remembered in each of the two tables.
const KINDS: usize = 1 << 10;

#[derive(Clone, Default, Debug)]
pub(crate) struct FollowedErrors {
    /// Those that an unconditional update has got too, or that the kept lines have shown to be no results.
    harmless: BTreeSet<Gist>,
    /// The others, each with its field and its first line.
    open: BTreeMap<Gist, (Box<str>, u64)>,
    /// The first one for which there was no room.
    overflow: Option<(Box<str>, u64)>,
}

impl FollowedErrors {
    pub(crate) fn add(&mut self, report: &ErrorReport, line: u64) {
        let gists = Vec::from_iter(report.gists());
        if gists.iter().any(|(_, gist)| gist.is_timeout()) {
            return;
        }
        let function = report.function();
        let may_have_result = returns_value(function)
            || matches!(Verb::called(function), Some(Verb::Delete | Verb::Is(Function::Cas)));

        for (field, gist) in gists {
            if gist.says(is_of_network) || self.harmless.contains(&gist) {
                continue;
            }
            if !may_have_result {
                self.settle(gist);
            } else if self.open.len() < KINDS {
                self.open.entry(gist).or_insert_with(|| (field.into(), line));
            } else {
                self.overflow.get_or_insert_with(|| (field.into(), line));
            }
        }
    }

    /// Takes all errors so far for harmless.
    pub(crate) fn settle_all(&mut self) {
        self.overflow = None;
        std::mem::take(&mut self.open).into_keys().for_each(|gist| self.settle(gist));
    }

    fn settle(&mut self, gist: Gist) {
        self.open.remove(&gist);
        if self.harmless.len() < KINDS {
            self.harmless.insert(gist);
        }
    }

    /// The field and the line of the first error that may be a result.
    pub(crate) fn first_open(&self) -> Option<&(Box<str>, u64)> {
        self.open.values().chain(&self.overflow).min_by_key(|(_, line)| line)
    }
}
