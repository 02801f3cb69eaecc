//! A [`Hint`] is tried before anybody sees it: some records are read with its entries, and the [`Complaint`] must be gone.

use crate::assumption::{Assumption, AssumptionKind, is_unused};
use crate::error::{Advice, Cause, ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::language::{count, quoted};
use crate::mapping::{Hint, Mapping, is_below, is_within};
use crate::names::Member;
use crate::recording::Parsed;
use crate::usage::come_in_twos;
use std::collections::BTreeSet;
use tribunal_history::advice::{Remedy, at_line, say};
use tribunal_history::history::{Datum, Function, History, HistoryError, Outcome};

/// At most this many fields are offered for one meaning.
const OFFERED: usize = 4;

/// What a hint is offered for.
#[derive(Clone, Copy)]
pub(crate) enum Complaint<'a> {
    Error(&'a FormatError),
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
            // If the field does tell two lines apart, the invocations become reads without results.
            (Self::Error(error), after) if error.is(Cause::UnknownType) && !entries.ignore.is_empty() => {
                after.as_ref().is_ok_and(have_reads_results)
            }
            // The hint must not lose the result that the error is about.
            (Self::Error(error), Ok(history)) => {
                !history.is_empty()
                    && (entries.ignore.is_empty() || !has_read_without_result(history, error.line))
                    && !((places(Member::Value) || places(Member::Result)) && mixes_objects(history))
            }
            // An input may have several faults, so another error is progress, unless the hint is its cause.
            (Self::Error(error), Err(next)) => {
                !(is_same(next, error)
                    || next.is(Cause::Entry)
                    // The response to that call has come after all.
                    || entries.abandoned && next.kind != ErrorKind::Unexplained
                    || is_overlap(error) && (places(Member::Start) || places(Member::End))
                    || places(Member::Process) && entries.rules.is_empty() && is_overlap(next)
                    || !entries.functions.is_empty() && is_wrong_response(next)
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
pub(crate) fn keep_helpful(error: &mut FormatError, read: &dyn Fn(&Mapping) -> Parsed) {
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

    // Lines that are whole operations are neither invocations nor responses.
    let hints = &mut error.advice.hints;
    if error.advice.cause == Some(Cause::UnknownType)
        && hints.iter().any(|hint| hint.mapping.rules.is_empty())
    {
        hints.retain(|hint| hint.mapping.rules.is_empty());
    }
}

/// Offers the entries for calls on two lines. `after` is the reading with them.
pub(crate) fn offer_two_lines(error: &mut FormatError, hint: Hint, after: &Parsed) {
    if Complaint::Error(error).is_settled(&hint, after) {
        // Any other remedy would take each line for an operation.
        *error.advice = Advice { hints: vec![hint], ..Advice::default() };
    } else if after.history.as_ref().is_err_and(|next| next.is(Cause::UnknownFunction)) {
        // Only the user knows what the functions mean, and needs both entries.
        error.advice.hints.insert(0, hint);
    } else {
        return;
    }

    if error.kind == ErrorKind::Content {
        error.kind = ErrorKind::Unexplained;
    }
}

/// Replaces the advice of an error that comes from several runs in one file. No entry can separate them.
pub(crate) fn advise_to_split(error: &mut FormatError, restarts: &[u64], format: Format) {
    let [first, later @ ..] = restarts else { return };
    let more = match later.len() as u64 {
        0 => String::new(),
        more => format!(", and {} after that", count(more, "more time")),
    };
    let remedy = match format {
        Format::Native => "split the file, or begin each run with a line {\"history\":\"NAME\"}",
        _ => "split it into one file for each run",
    };

    let text = say("the times start again at ")
        + at_line(*first)
        + format!("{more}, so this looks like several runs: {remedy}");
    *error.advice =
        Advice { remedies: vec![Remedy::new(text)], cause: Some(Cause::SeveralRuns), hints: Vec::new() };
}

/// Adds the roles of an unused field to its error, because ignoring it could cause a false alarm. Strict
/// options stop at the first such field, so only a `lenient` reading has seen its values.
pub(crate) fn offer_roles(error: &mut FormatError, lenient: &Parsed) {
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

/// Adds the entries that may settle an error about two calls of one client.
pub(crate) fn offer_overlap(error: &mut FormatError, options: &ReadOptions) {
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
    } else {
        // Beside a duration, the one timestamp may be the other end of each call.
        for (mapped, meant) in [(Member::Start, Member::End), (Member::End, Member::Start)] {
            if let ([path], []) = (options.mapping.paths(mapped), options.mapping.paths(meant)) {
                let case = format!("{} is the {} instead", quoted(path), meant.name());
                hints.insert(0, Hint::field(case, meant.name(), path));
            }
        }
    }
    *error.advice = Advice { hints, ..Advice::default() };
}

/// Whether two readings stop for the same reason.
pub(crate) fn is_same(one: &FormatError, other: &FormatError) -> bool {
    one.line == other.line && one.found == other.found && one.expected == other.expected
}

fn has_read_without_result(history: &History, line: u64) -> bool {
    history.ops().filter(|&op| history.line(op) == line).any(|op| {
        history.outcome(op) == Outcome::Ok
            && history.function(op).returns_value()
            && !history.micro(op).value.is_known()
    })
}

/// Whether more than two thirds of its successful reads have a result.
fn have_reads_results(history: &History) -> bool {
    let succeeded = history.ops().filter(|&op| history.outcome(op) == Outcome::Ok);
    let reads = Vec::from_iter(succeeded.filter(|&op| history.function(op).returns_value()));
    let with_result = reads.iter().filter(|&&op| history.micro(op).value.is_known()).count();
    3 * with_result > 2 * reads.len() && !come_in_twos(history)
}

/// Whether either all writes or all reads have objects, and the others none. A value is then taken from the
/// wrong depth of its record, and no read could find it.
fn mixes_objects(history: &History) -> bool {
    let [written, read] = [&[Function::Write, Function::Put][..], &[Function::Read]].map(|functions| {
        let ops = history.ops().filter(|&op| functions.contains(&history.function(op)));
        let values = ops.filter_map(|op| history.values().get(history.micro(op).value));
        let data = values.filter(|value| *value != Datum::Null);
        BTreeSet::from_iter(data.map(|value| matches!(value, Datum::Map(_))))
    });
    !written.is_empty() && !read.is_empty() && written.is_disjoint(&read)
}

fn is_wrong_response(error: &FormatError) -> bool {
    matches!(&error.kind, ErrorKind::History(error) if matches!(**error, HistoryError::WrongResponse { .. }))
}

pub(crate) fn is_overlap(error: &FormatError) -> bool {
    let ErrorKind::History(error) = &error.kind else { return false };
    matches!(**error, HistoryError::Overlap { .. } | HistoryError::StillInFlight { .. })
}
