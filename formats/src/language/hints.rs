//! A [`Hint`] is tried before anybody sees it: some records are read with its entries, and the [`Complaint`] must be gone.

use crate::assumption::{Assumption, AssumptionKind, is_unused};
use crate::error::{Advice, Cause, ErrorKind, ReadError};
use crate::format::ReadOptions;
use crate::mapping::{Hint, Mapping, is_below, is_within};
use crate::names::Member;
use crate::recording::Parsed;
use tribunal_history::history::{History, HistoryError, Outcome};

/// At most this many fields are offered for one meaning.
const OFFERED: usize = 4;

/// What a hint is offered for.
#[derive(Clone, Copy)]
pub(crate) enum Complaint<'a> {
    Error(&'a ReadError),
    /// This history does not use the field.
    Unused {
        name: &'a str,
        history: &'a History,
    },
    /// Any other warning.
    Warning,
}

impl Complaint<'_> {
    /// Whether the reading with a hint is rid of it.
    pub(crate) fn is_settled(self, hint: &Hint, after: &Parsed) -> bool {
        let entries = &hint.mapping;
        let places = |member| !entries.paths(member).is_empty();

        match (self, &after.history) {
            // The hint must not lose the result that the error is about.
            (Self::Error(error), Ok(history)) => {
                !history.is_empty()
                    && (entries.ignore.is_empty() || !has_read_without_result(history, error.line))
            }
            // An input may have several faults, so another error is progress, unless the hint is its cause.
            (Self::Error(error), Err(next)) => {
                !(is_same(next, error)
                    || next.is(Cause::Entry)
// The response to that call has come after all.
|| entries.abandoned && next.kind != ErrorKind::Unexplained
                    || places(Member::Process) && is_overlap(next)
                    || places(Member::Result) && next.line <= error.line)
            }
            (Self::Unused { name, history: before }, Ok(history)) => {
                // A hint about a part of an object leaves its other parts unused.
                let is_partial = entries.all_paths().any(|path| is_below(path, name));
                is_partial
                    || !is_unused(history, name)
                    || has_suspect_field(before) && !has_suspect_field(history)
            }
            (Self::Warning, Ok(_)) => !after.warnings.iter().any(|warning| warning.hints.contains(hint)),
            (_, Err(_)) => false,
        }
    }
}

/// Leaves in an error only the hints that help. `read` reads the same input with more entries.
pub(crate) fn keep_helpful(error: &mut ReadError, read: &dyn Fn(&Mapping) -> Parsed) {
    let role = |hint: &Hint| hint.mapping.fields.first().map(|place| place.role.clone());
    for hint in std::mem::take(&mut error.advice.hints) {
        let rivals = error
            .advice
            .hints
            .iter()
            .filter(|offered| role(offered).is_some() && role(offered) == role(&hint));
        if rivals.count() < OFFERED && Complaint::Error(error).is_settled(&hint, &read(&hint.mapping)) {
            error.advice.hints.push(hint);
        }
    }
}

/// Adds the roles of an unused field to its error, because ignoring it could cause a false alarm. Strict
/// options stop at the first such field, so only a `lenient` reading has seen its values.
pub(crate) fn offer_roles(error: &mut ReadError, lenient: &Parsed) {
    let Some(ignoring) = error.advice.hints.pop() else { return };
    let paths = Vec::from_iter(ignoring.mapping.all_paths());
    let about_field = lenient.history.iter().flat_map(Assumption::all).filter(|assumption| {
        let mut names = assumption.taken.mapping.ignore.iter();
        assumption.kind == AssumptionKind::UnusedField
            && names.any(|name| paths.iter().any(|path| is_within(name, path)))
    });

    for role in about_field.flat_map(|assumption| &assumption.others) {
        if error.advice.hints.iter().all(|hint| hint.mapping != role.hint.mapping) {
            error.advice.hints.push(role.hint.clone());
        }
    }
    error.advice.hints.push(ignoring);
}

fn has_suspect_field(history: &History) -> bool {
    Assumption::all(history).iter().any(|assumption| assumption.kind == AssumptionKind::UnusedRefusal)
}

/// Adds the entries `overlap` and `abandoned` to an error about two calls of one client.
pub(crate) fn offer_overlap(error: &mut ReadError, options: &ReadOptions) {
    if !is_overlap(error) || options.mapping.overlap {
        return;
    }

    let mut hints = vec![Hint::new(
        "a client may have several calls in flight",
        Mapping { overlap: true, ..Mapping::default() },
    )];
    if matches!(&error.kind, ErrorKind::History(error) if matches!(**error, HistoryError::StillInFlight { .. }))
    {
        hints.insert(
            0,
            Hint::new(
                "the client gave up the earlier call",
                Mapping { abandoned: true, ..Mapping::default() },
            ),
        );
    }
    *error.advice = Advice { hints, ..Advice::default() };
}

/// Whether two readings stop for the same reason.
pub(crate) fn is_same(one: &ReadError, other: &ReadError) -> bool {
    one.line == other.line && one.found == other.found && one.expected == other.expected
}

fn has_read_without_result(history: &History, line: u64) -> bool {
    history.ops().filter(|&op| history.line(op) == line).any(|op| {
        history.outcome(op) == Outcome::Ok
            && history.function(op).returns_value()
            && !history.micro(op).value.is_known()
    })
}

fn is_overlap(error: &ReadError) -> bool {
    let ErrorKind::History(error) = &error.kind else { return false };
    matches!(**error, HistoryError::Overlap { .. } | HistoryError::StillInFlight { .. })
}
