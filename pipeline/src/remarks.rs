//! What follows the evidence: what a pass did not test, and the recording mistake that a violation looks like.

use crate::explain::{signs, unsupported};
use crate::qualify::ambiguous_reads::AmbiguousReads;
use crate::qualify::tested::{self, Obligations};
use crate::qualify::written_values::WrittenValues;
use crate::qualify::{coverage, early_reads, guards, races, reads, skipped};
use crate::{caught, clock_error, times};
use tribunal_base::threads::join_for;
use tribunal_checker::engine::{COLUMNS, VERSION_REPLAY};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::{CheckResult, CheckStatus, Mistake, Note, VerdictKind};

/// Adds the remarks to the results of one history. In a profile, the `required` models get them too.
///
/// `are_registers_encoded` means that registers only stand in for another data type.
pub(super) fn add(
    results: &mut [CheckResult],
    history: &History,
    required: &[Model],
    are_registers_encoded: bool,
) {
    let may_have_early_reads = |result: &CheckResult| allows_early_reads(result) && is_pass(result, required);
    let has_clock = !are_registers_encoded && times::are_measured(history) && !history.is_picture();
    let seeks_early_reads = has_clock && results.iter().any(may_have_early_reads);
    let early_reads = || if seeks_early_reads { early_reads::warning(history) } else { None };

    let ((), early_reads) = join_for(history.len(), || add_coverage(results, history, required), early_reads);
    for result in results.iter_mut().filter(|result| may_have_early_reads(result)) {
        result.notes.extend(early_reads.clone());
    }
    warn_of_few_values(results, history, required);
    mark_untested(results, history, required);
    point_to_logs(results, history);

    let has_failed = |result: &CheckResult| {
        result.status.kind() == VerdictKind::Unknown && !result.is_left_open && !result.status.is_bug()
    };
    for result in results.iter_mut().filter(|result| has_failed(result)) {
        result.notes.extend(what_would_help(history).map(Note::info));
    }

    // In a profile, the other violations follow from the weakest. It takes no mistake to violate `strict`.
    let is_telling = |result: &CheckResult| {
        let is_wanted = result.model != Model::Strict || required.contains(&Model::Strict);
        result.standing.is_none_or(|standing| standing.weakest && is_wanted)
    };
    for result in results.iter_mut().filter(|result| is_telling(result)) {
        let (Some(explanation), Some(spec)) = (&result.explanation, result.spec) else { continue };
        // An error here must not lose the verdict.
        let sign = caught(|| {
            let settling = match (&result.status, result.model) {
                (CheckStatus::Violated(refutation), Model::Eventual) => {
                    signs::settling::advice(history, spec, refutation)
                }
                _ => None,
            };
            settling
                .or_else(|| unsupported::note(history, result.model, spec, &explanation.operations))
                .map(Note::info)
                .or_else(|| signs::of_violation(history, result.model, spec, explanation))
        });
        let sign = sign.ok().flatten();
        if !matches!(sign, Some(Note::Mistake(Mistake::InitialValues, _))) {
            let unmatched = caught(|| signs::unmatched::advice(history, spec)).ok().flatten();
            result.notes.extend(unmatched.map(Note::info));
        }
        result.notes.extend(signs::renamed::advice(history, &explanation.operations).map(Note::info));
        let excuse = caught(|| clock_error::excuse(history, result)).ok().flatten();

        // The size of the error says more than the sign of one.
        let is_needed = |sign: &Note| excuse.is_none() || !matches!(sign, Note::Mistake(Mistake::Clocks, _));
        result.notes.extend(sign.filter(is_needed));
        result.notes.extend(excuse.map(Note::info));
    }
}

/// Says how many reads were checked, and warns of what a pass has not covered.
fn add_coverage(results: &mut [CheckResult], history: &History, required: &[Model]) {
    if !history.is_protocol() {
        let (reads, succeeded) = reads::of(history);
        for result in &mut *results {
            let mut reads = reads;
            reads.checked -= reads::ignored(history, result.model, result.spec);
            (result.reads, result.succeeded) = (Some(reads), Some(succeeded));
        }
    }

    // Warnings differ only in whether the model needs times.
    let mut warnings = [None, None];
    for result in results.iter_mut().filter(|result| is_pass(result, required)) {
        let needs_times = result.model.needs_times();
        let warnings = warnings[usize::from(needs_times)]
            .get_or_insert_with(|| coverage::warnings(history, needs_times));
        result.notes.extend_from_slice(warnings);
        result.notes.extend(coverage::split_clients(history, result.model));
        result.notes.extend(coverage::of_machines(history, result.model));
        result.notes.extend(result.spec.and_then(|spec| skipped::warning(history, result.model, spec)));
        // In a profile, a model of locks may be among the strongest without anybody asking for it.
        if result.standing.is_none() || required.contains(&result.model) {
            result.notes.extend(guards::unchecked_locks(history, result.model));
            result.notes.extend(races::warning(history, result.model, result.labelling));
        }
    }
}

/// Whether a pass may have let a read of a register see a write from its future.
fn allows_early_reads(result: &CheckResult) -> bool {
    // These procedures have shown that the history is linearizable.
    let is_in_time = result.model.needs_times() || matches!(result.method, Some(COLUMNS | VERSION_REPLAY));
    !is_in_time && result.spec == Some(SpecKind::Register)
}

/// Warns of the passes in which most reads could have seen several writes.
fn warn_of_few_values(results: &mut [CheckResult], history: &History, required: &[Model]) {
    // A profile that has passed in real time does not rest on the models that nobody has asked for.
    let holds_in_real_time = results
        .iter()
        .any(|result| result.model.is_in_real_time() && result.verdict() == (VerdictKind::Consistent, false));
    let mut warning = None;

    for result in results.iter_mut().filter(|result| is_pass(result, required)) {
        let is_relied_on = !holds_in_real_time || required.contains(&result.model);
        if is_relied_on && AmbiguousReads::matter(history, result.model) {
            let warning = warning
                .get_or_insert_with(|| AmbiguousReads::of(history).warning(WrittenValues::of(history)));
            result.notes.extend(warning.clone());
        }
    }
}

/// Marks the passes that no read has tested, and warns of those that the user has asked for.
///
/// Few runs test every model. So a profile warns of another one only if it has tested none of those that hold.
fn mark_untested(results: &mut [CheckResult], history: &History, required: &[Model]) {
    let holds = |result: &&mut CheckResult| result.verdict() == (VerdictKind::Consistent, false);
    let (mut is_any_tested, mut has_warned) = (false, false);
    let mut strongest = None;

    for result in results.iter_mut().filter(holds) {
        let Some(obligations) = Obligations::of(result.model, history) else { continue };
        let Some(spec) = result.spec.filter(|&spec| tested::applies(history, spec)) else { continue };
        let Some(link) = tested::missing_link(history, spec, obligations) else {
            is_any_tested = true;
            continue;
        };

        result.hardly_tested = true;
        let warning = tested::warning(result.model.to_string(), &link);
        if result.standing.is_none() || required.contains(&result.model) {
            result.notes.push(warning.clone());
            has_warned = true;
        }
        strongest.get_or_insert((result, warning));
    }

    let Some((strongest, warning)) = strongest.filter(|_| !is_any_tested) else { return };
    if !has_warned {
        strongest.notes.push(warning);
    }

    // The models outside the core rest on the same orders, and on real time.
    let is_time_untested = strongest.model.needs_times();
    for result in results.iter_mut().filter(holds) {
        result.hardly_tested |= is_time_untested || !result.model.needs_times();
    }
}

/// Says why a profile has a session guarantee violated, and a model that implies it but for the logs.
fn point_to_logs(results: &mut [CheckResult], history: &History) {
    if history.logs().is_empty() {
        return;
    }

    let stronger = [Model::Linearizable, Model::Sequential].into_iter().find(|&model| {
        results.iter().any(|result| result.model == model && result.status.kind() == VerdictKind::Consistent)
    });
    let Some(stronger) = stronger else { return };

    for result in results {
        if matches!(result.model, Model::Session(_)) && result.status.kind() == VerdictKind::Violated {
            result.notes.push(Note::info(format!(
                "client-centric and its guarantees are checked against the logs of the replicas; \
                 {stronger} holds because it looks only at what clients wrote and read"
            )));
        }
    }
}

/// What the spec of a user-defined type or its test could do for a verdict.
fn what_would_help(history: &History) -> Option<String> {
    let spec = history.custom_type()?;
    let mut help = Vec::new();

    if !spec.has_footprints() {
        if history.key_count() <= 1 {
            help.push("`partition`, if each call works on one independent part of the state");
        }
        help.push("`footprint`, if each call touches a few keys of the state");
    }
    if !history.ops().take(1_000).any(|op| history.is_custom_read(op)) {
        help.push("`reads`, if some calls change nothing");
    }
    help.push(if spec.has_footprints() { "fewer clients, or more keys" } else { "fewer clients" });
    Some(format!("these would make the check faster: {}", help.join("; ")))
}

/// Whether a result is a pass that a reader relies on. A vacuous one already says that nothing was tested.
fn is_pass(result: &CheckResult, required: &[Model]) -> bool {
    matches!(result.status, CheckStatus::Consistent(_))
        && !result.vacuous
        && result.standing.is_none_or(|standing| standing.strongest || required.contains(&result.model))
}
