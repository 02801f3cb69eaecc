//! What the name of an unused field suggests. These words give no field a meaning. They only say which other
//! reading is plausible enough to be tried on a pass.

use super::answers::{CODES, Tells, is_timeout, tells};
use super::fields::says_done_by_name;
use crate::names::units::words;
use crate::names::{self, Member};
use tribunal_history::history::Outcome;

/// Words that a name may have beside the one that counts, as `was_committed` and `list_length` do.
const FILLERS: &[&str] = &[
    "is",
    "was",
    "did",
    "has",
    "got",
    "num",
    "number",
    "of",
    "txn",
    "tx",
    "transaction",
    "op",
    "write",
    "list",
    "queue",
    "log",
    "new",
    "after",
    "back",
    "flag",
    "http",
    "row",
    "rows",
    "key",
    "keys",
    "exit",
    "final",
];

/// The beginnings of words that say that an update was done, and that it was not.
const DONE: &[&str] = &["commit", "ack", "succe", "ok", "confirm", "done", "complete", "persisted", "saved"];
const UNDONE: &[&str] = &[
    "abort",
    "roll",
    "reject",
    "refus",
    "denied",
    "declin",
    "fail",
    "conflict",
    "err",
    "cancel",
    "drop",
    "discard",
    "nack",
    "throttl",
    "revert",
    "uncommit",
    "notcommit",
    "notappl",
];

const STATUSES: &[&str] = &["status", "state", "outcome", "verdict", "decision", "errno", "sqlstate"];
const OLD: &[&str] = &[
    "prev",
    "previous",
    "old",
    "before",
    "prior",
    "former",
    "was",
    "existing",
    "replaced",
    "overwritten",
    "displaced",
    "deleted",
    "removed",
];
const CONTENTS: &[&str] =
    &["value", "values", "val", "v", "kv", "kvs", "item", "items", "entry", "doc", "row", "data", "image"];
const COUNTS: &[&str] = &[
    "n", "count", "affected", "deleted", "removed", "changes", "changed", "matched", "rowcount", "existed",
    "found", "present", "hit", "rows",
];
const LENGTHS: &[&str] = &["length", "len", "llen", "size", "depth", "count", "position", "pos"];
const SUMS: &[&str] = &["sum", "total", "count", "counter", "balance", "value", "val", "new", "after"];
const FENCES: &[&str] = &["token", "fence", "fencing", "epoch", "generation"];

/// The parts of a path that are no indices of lists.
fn parts(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    path.split('.').filter(|part| part.parse::<usize>().is_err()).map(names::local)
}

/// The last name in a path.
pub(crate) fn own_name(path: &str) -> &str {
    parts(path).next_back().unwrap_or(path)
}

/// Whether the last name in a path has a word that counts, and otherwise only fillers.
fn is_named(path: &str, counts: impl Fn(&str) -> bool) -> bool {
    let words = words(own_name(path).trim_end_matches('?'));
    words.iter().any(|word| counts(word))
        && words.iter().all(|word| counts(word) || FILLERS.contains(&&**word))
}

fn begins_with(list: &[&str], word: &str) -> bool {
    list.iter().any(|beginning| word.starts_with(beginning))
}

/// For a flag that is named like the fate of an update: its value if the update was not done.
pub(crate) fn refusing_flag(path: &str) -> Option<bool> {
    if is_named(path, |word| begins_with(UNDONE, word)) {
        Some(true)
    } else if is_named(path, |word| begins_with(DONE, word) || says_done_by_name(word)) {
        Some(false)
    } else {
        None
    }
}

/// Whether a string says that an update was not done, whatever its field is called.
pub(crate) fn is_refusal(text: &str) -> bool {
    let is_word = names::outcome(text) == Some(Outcome::Fail)
        || tells(text) == Some(Tells::No) && !["no", "false"].contains(&&*names::plain(text));
    is_word || begins_with(UNDONE, &names::plain(text)) && !is_timeout(text)
}

pub(crate) fn names_status(path: &str) -> bool {
    is_named(path, |word| STATUSES.contains(&word) || CODES.contains(&word))
}

/// Whether a name is like `prev`, `old_value` or `prev_kvs`.
pub(crate) fn names_old_content(name: &str) -> bool {
    let words = words(name);
    Member::called(name) == Some(Member::Old)
        || words.iter().any(|word| OLD.contains(&&**word))
            && words.iter().all(|word| OLD.contains(&&**word) || CONTENTS.contains(&&**word))
}

/// Whether a path is like `old_value` or `prev_kvs.0.value`.
pub(crate) fn names_old_value(path: &str) -> bool {
    let own = own_name(path);
    names_old_content(own) || CONTENTS.contains(&&*names::plain(own)) && parts(path).any(names_old_content)
}

pub(crate) fn names_count(path: &str) -> bool {
    is_named(path, |word| COUNTS.contains(&word))
}

pub(crate) fn names_length(path: &str) -> bool {
    is_named(path, |word| LENGTHS.contains(&word))
}

pub(crate) fn names_sum(path: &str) -> bool {
    is_named(path, |word| SUMS.contains(&word))
}

pub(crate) fn names_fence(path: &str) -> bool {
    is_named(path, |word| FENCES.contains(&word))
}
