//! The entries of a mapping that an error offers are tried before anybody sees them.

use crate::error::{ErrorKind, FormatError};
use crate::format::ReadOptions;
use crate::mapping::{Mapping, PASTE};
use crate::names::Member;
use tribunal_history::history::HistoryError;

/// Leaves in an error only the entries that parse and get the reading past it. `read` returns the error under other options.
pub(crate) fn keep_helpful(
    error: &mut FormatError,
    options: &ReadOptions,
    read: &dyn Fn(&ReadOptions) -> Option<FormatError>,
) {
    let opening = format!("{PASTE}, if ");
    let Some((advice, cases)) = error.help.as_ref().and_then(|help| help.split_once(&opening)) else {
        return;
    };

    let helps = |case: &&str| {
        let Some(hint) = entry(case) else { return false };
        let names_process = !hint.paths(Member::Process).is_empty();
        let options =
            ReadOptions { survey: None, ..options.clone() }.mapping(options.mapping.clone().with(hint));

        read(&options).is_none_or(|next| !(is_no_better(&next, error) || names_process && is_overlap(&next)))
    };
    let cases: Vec<&str> = cases.split("; if ").filter(helps).collect();

    let help = match cases.is_empty() {
        true => advice.trim_end_matches("or ").trim_end_matches([' ', ';', ',']).to_owned(),
        false => format!("{advice}{opening}{}", cases.join("; if ")),
    };
    error.help = Some(help).filter(|help| !help.is_empty());
}

/// Adds the entry `overlap` to an error about two calls of one client.
pub(crate) fn offer_overlap(error: &mut FormatError, options: &ReadOptions) {
    if is_overlap(error) && !options.mapping.overlap {
        error.help = Some(format!("{PASTE}, if a client may have several calls in flight: overlap = true"));
    }
}

/// The entry after the condition of a case.
fn entry(case: &str) -> Option<Mapping> {
    case.match_indices(": ").find_map(|(at, colon)| Mapping::from_toml(&case[at + colon.len()..], "").ok())
}

/// Whether the reading stops for the same reason, or refuses the entry itself.
fn is_no_better(next: &FormatError, error: &FormatError) -> bool {
    let is_same = next.line == error.line && next.found == error.found && next.expected == error.expected;
    is_same || next.expected.contains("because the mapping has")
}

fn is_overlap(error: &FormatError) -> bool {
    let ErrorKind::History(error) = &error.kind else { return false };
    matches!(**error, HistoryError::Overlap { .. } | HistoryError::StillInFlight { .. })
}
