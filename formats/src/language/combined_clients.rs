//! A client that several fields name together, under a mapping that lists them as alternatives.
//!
//! Only the first of them then names the client, so the calls of different clients seem to be those of one.

use super::hints::is_overlap;
use super::quoted;
use crate::error::{ErrorKind, FormatError};
use crate::mapping::{Hint, Mapping};
use crate::names::Member;
use crate::recording::Parsed;

/// Blames the mapping for an error about two calls of one client, if combining its paths removes that error. `read` reads the same
/// input with more entries.
pub(crate) fn offer(error: &mut FormatError, mapping: &Mapping, read: &dyn Fn(&Mapping) -> Parsed) {
    let Some(place) = mapping.fields.iter().find(|place| place.member == Some(Member::Process)) else {
        return;
    };
    if !is_overlap(error) || place.is_combined || place.paths.len() < 2 {
        return;
    }
    let hint = Hint::combining("they name the client together", Member::Process, place.paths.clone());
    if read(&hint.mapping).history.is_err_and(|next| is_overlap(&next) || next.line <= error.line) {
        return;
    }

    let paths = Vec::from_iter(place.paths.iter().map(|path| quoted(path))).join(", ");
    let expected =
        format!("one call at a time; of {paths}, only the first that a record has names its client");
    *error = FormatError::new(&error.file, error.line, 0, "overlapping calls of one client", expected)
        .kind(ErrorKind::Unexplained)
        .hints([hint]);
}
