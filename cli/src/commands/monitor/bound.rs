//! When the lines of a history are forgotten, and which verdicts hold without them.

use super::claim::{is_read_alike, only_history};
use crate::report::{CheckResult, CheckStatus, Note, VerdictKind, WarningKind, count};
use tribunal_checker::advice::Message;
use tribunal_checker::history::orders::Doubt;
use tribunal_checker::history::{Function, History};
use tribunal_checker::limits::Stop;
use tribunal_checker::model::Model;
use tribunal_formats::{AbsentCount, Assumption, AssumptionKind, Follower, Format, Reread};
use tribunal_pipeline::read::Reader;

/// This many bytes of each history are always kept.
pub(super) const KEPT: usize = 4 << 20;

/// This many are kept if an unused field may matter.
const KEPT_IN_DOUBT: usize = 64 << 20;

/// The unused fields that a verdict may depend on, as the lines showed when they were last reviewed.
#[derive(Default)]
pub(super) struct Bound {
    against_pass: Option<String>,
    against_violation: Option<String>,
    /// What `check` takes the lines for.
    format: Option<Format>,
}

impl Bound {
    /// The size of the lines at which they are reviewed next.
    pub(super) fn size(&self) -> usize {
        if self.against_violation.is_some() { KEPT_IN_DOUBT } else { KEPT }
    }

    /// Returns whether the online checker may go on, because it reads the lines as `check` does. Forgets them if it can.
    pub(super) fn review(
        &mut self,
        follower: &mut Follower<'_>,
        read: &Reread,
        reader: &Reader,
        model: Model,
    ) -> bool {
        // Only whole histories get these options, and they may matter to later lines alone.
        if reader.initial_of.is_some() || reader.is_excerpt {
            return false;
        }
        let Some(history) = only_history(read, reader) else { return false };
        if history.is_empty() || !is_read_alike(follower.stream().clone(), &history) {
            return false;
        }
        // Only a check of the whole history tries both readings of absent results.
        if Assumption::all(&history).iter().any(|assumption| assumption.kind == AssumptionKind::AbsentResult)
        {
            return false;
        }
        // Whether transfers are those of a bank is a question that any later balance may raise.
        if history.has(Function::Transfer) && !matches!(model, Model::Isolation(_)) {
            return false;
        }

        let format = read.recordings.iter().flatten().next().map(|recording| recording.format);
        *self = Self { format, ..Self::of(&history, model, follower.open_field()) };
        if follower.transcript().is_some_and(|transcript| transcript.size() > self.size()) {
            follower.forget();
        }
        true
    }

    fn of(history: &History, model: Model, open_field: Option<String>) -> Self {
        let against = |is_violation| {
            let matters = |assumption: &&Assumption| {
                assumption.others.iter().any(|other| other.concerns(is_violation, Some(model.on(history))))
            };
            Assumption::all(history).iter().find(matters).map(|assumption| assumption.subject.clone())
        };

        let against_pass = against(false).or(open_field);
        let against_violation = against_pass.clone().or_else(|| against(true));
        Self { against_pass, against_violation, format: None }
    }

    /// The answer that replaces a verdict, if only the forgotten lines could confirm it.
    pub(super) fn objection(&self, follower: &mut Follower<'_>, result: &CheckResult) -> Option<CheckStatus> {
        let (is_violated, known) = match result.status {
            CheckStatus::Consistent(_) => (false, &self.against_pass),
            CheckStatus::Violated(_) => (true, &self.against_violation),
            _ => return None,
        };
        let depends_on_order = match self.format.and_then(|format| follower.doubt_about_order(format)) {
            Some(Doubt::Open) => true,
            Some(Doubt::Slight) => !is_violated,
            Some(Doubt::Remote) | None => false,
        };
        let (doubt, remedy) = if depends_on_order {
            ("whether the lines or their times give the order".to_owned(), "pass --order position")
        } else {
            let what = known.clone().or_else(|| follower.novelty(is_violated))?;
            (format!("what {what} means"), "explain or ignore it in a mapping (--mapping)")
        };

        let progress = format!(
            "{} up to line {}, but that may depend on {doubt}, and the earlier lines are no longer kept; {remedy}, \
             or run check on the whole file",
            result.status.kind().word(),
            follower.line_number(),
        );
        Some(CheckStatus::Unknown { reason: Stop::Forgotten.reason(), progress })
    }
}

/// For a pass: the warning about absent results. `check` tries their other reading, which needs the forgotten lines.
///
/// # Errors
/// The answer that replaces the pass, where `check` would give an error if that reading were violated.
pub(super) fn absent_results(
    follower: &Follower<'_>,
    result: &CheckResult,
    reader: &Reader,
) -> Result<Option<Note>, CheckStatus> {
    let Some(absent) = follower.absent_results().filter(|_| result.status.kind() == VerdictKind::Consistent)
    else {
        return Ok(None);
    };

    let message = format!(
        "the verdict may depend on {} without a result, from line {} on: {} may be violated if that means that \
         nothing was there, and the earlier lines are no longer kept",
        count(absent.reads, "read"),
        absent.first_line,
        result.model,
    );
    let message = Message::new(message).with(AbsentCount::entries());
    if reader.is_strict || !absent.has_standard_names {
        return Err(CheckStatus::Unknown { reason: Stop::Forgotten.reason(), progress: message.to_string() });
    }
    Ok(Some(Note::warn(WarningKind::Assumption, message)))
}
