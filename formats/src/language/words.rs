//! The frozen word lists. Inference gives these words a meaning, and the ledger recognises them in the fields that are left.

pub(crate) mod answers;
pub(crate) mod fields;
pub(super) mod unused;
pub(super) mod versions;

pub(crate) use answers::{finds_nothing, is_done, is_error, is_no, is_timeout, is_unexplained_status};
pub(crate) use fields::{
    clock, is_of_removal, is_timestamp, is_word, may_be_key, says_done_by_name, says_found_by_name,
};
pub(crate) use versions::{is_expected_version, is_version};

/// The name of the mark that a read is final.
pub(crate) const FINAL: &str = "final?";

/// The name as the lists spell it.
pub(in crate::language) fn plain(name: &str) -> String {
    name.chars().filter(|c| !matches!(c, '_' | '-' | ' ' | ':' | '.')).flat_map(char::to_lowercase).collect()
}
