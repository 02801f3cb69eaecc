//! The [hints](Hint) of an error are tried before anybody sees them.
//!
//! Those of a warning or a verdict are tried on the history: see [`trial`](crate::trial).

use crate::error::{ErrorKind, FormatError};
use crate::format::ReadOptions;
use crate::mapping::{Hint, Mapping};
use crate::names::Member;
use tribunal_history::history::{History, HistoryError, Outcome};

/// At most this many fields are offered for one meaning.
const OFFERED: usize = 4;

/// Leaves in an error only the hints that help. `read` reads the same input with other options.
pub(crate) fn keep_helpful(
    error: &mut FormatError,
    options: &ReadOptions,
    read: &dyn Fn(&ReadOptions) -> Result<History, FormatError>,
) {
    let mut roles = Vec::new();
    let help = Hint::sift(error.help.as_deref().unwrap_or_default(), |Hint { mapping, .. }| {
        let role = mapping.fields.first().map(|place| &place.role);
        let rivals = roles.iter().filter(|&offered| Some(offered) == role).count();
        let options = options.following(mapping);

        let passes =
            rivals < OFFERED && options.confirm(mapping).is_ok() && helps(mapping, error, &read(&options));
        roles.extend(role.filter(|_| passes).cloned());
        passes
    });
    error.help = Some(help).filter(|help| !help.is_empty());
}

/// Adds the entry `overlap` to an error about two calls of one client.
pub(crate) fn offer_overlap(error: &mut FormatError, options: &ReadOptions) {
    if is_overlap(error) && !options.mapping.overlap {
        let mapping = Mapping { overlap: true, ..Mapping::default() };
        error.help = Some(Hint::offer("", [Hint::new("a client may have several calls in flight", mapping)]));
    }
}

/// Whether two readings stop for the same reason.
pub(crate) fn is_same(one: &FormatError, other: &FormatError) -> bool {
    one.line == other.line && one.found == other.found && one.expected == other.expected
}

/// Whether a hint has got the reading past an error, without losing the result that it is about.
fn helps(hint: &Mapping, error: &FormatError, read: &Result<History, FormatError>) -> bool {
    let places = |member| !hint.paths(member).is_empty();
    let drops_fields = !hint.ignore.is_empty();

    match read {
        Ok(history) => !(history.is_empty() || drops_fields && has_read_without_result(history, error.line)),
        // An input may have several faults, so another error is progress, unless the hint is its cause.
        Err(next) => {
            !(is_same(next, error)
                || next.expected.contains("because the mapping has")
                || places(Member::Process) && is_overlap(next)
                || places(Member::Result) && next.line <= error.line)
        }
    }
}

fn has_read_without_result(history: &History, line: u64) -> bool {
    history.ops().filter(|&op| history.line(op) == line).any(|op| {
        history.outcome(op) == Outcome::Ok
            && history.function(op).returns_value()
            && !history.micro(op).value.is_known()
    })
}

fn is_overlap(error: &FormatError) -> bool {
    let ErrorKind::History(error) = &error.kind else { return false };
    matches!(**error, HistoryError::Overlap { .. } | HistoryError::StillInFlight { .. })
}
