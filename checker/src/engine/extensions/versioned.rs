//! Answers that carry versions. Stores that number their changes have their own crate, which checks them along these numbers. For
//! other types the versions settle the order before any search.

mod search;

use crate::engine::judgement::{CheckError, Judgement};
use crate::engine::scope::fits;
use crate::engine::versioned_registers::one_order::linearization;
use crate::engine::{VERSION_REPLAY, total_order};
use crate::evidence::{Refutation, Witness};
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop, ask_for_answer};
use crate::model::Model;
use crate::problem::transitions::counted::Numbering;
use crate::problem::versions;
use crate::spec::SpecKind;
use crate::verdict::{Decision, Unknown};
use search::Versioned;
use tribunal_history::remark::Remark;
use tribunal_versions::log::{Log, Survey, decide};
use tribunal_versions::stream::{self, Stream};
use tribunal_versions::{Doubt, Limits, Verdict as Found, judge as judge_store};

/// Checks a log by its offsets. They are the evidence if it is consistent.
pub(crate) fn judge_log(log: &Log, model: Model, meter: &Meter) -> Judgement {
    let limits = Limits { stop: &|| meter.check().is_err(), ..Limits::default() };
    let Survey { findings, unseen, unplaced, is_complete, .. } = decide(log, &limits);
    let verdict = match findings.first() {
        None if is_complete => Decision::Consistent(Witness::Logs),
        None => Decision::Unknown(Unknown {
            reason: meter.check().err().unwrap_or(Stop::Budget),
            progress:
                "sends without an offset can be matched with polled records in more ways than were tried"
                    .into(),
        }),
        Some(worst) => Decision::Violated(Refutation::Versions {
            operations: worst.operations.iter().map(|&op| OpId::from_index(op)).collect(),
            revision: worst.offset.unwrap_or(-1),
            text: findings.iter().map(|finding| finding.sentence(log)).collect::<Vec<_>>().join("; ").into(),
        }),
    };
    let vacuous = !log.has_fetched_offsets() && (0..log.len()).all(|op| log.operation(op).polled.is_empty());
    let unseen = if vacuous { 0 } else { unseen };
    let unpolled = (unseen > 0).then_some(Remark::Unpolled(unseen));
    let unplaced = (unplaced > 0).then(|| {
        format!("the order of polled records was not checked where they have a repeated value and no offset ({unplaced} of them): record their offsets")
    });
    let mut judgement = Judgement::new(model, SpecKind::Log, verdict, "offsets").with_remarks(unpolled);
    judgement.add_notes(unplaced);
    Judgement { vacuous, ..judgement }
}

/// Checks a stream with a tail.
pub(crate) fn judge_stream(stream: &Stream, history: &History, model: Model, meter: &Meter) -> Judgement {
    let limits = Limits { stop: &|| meter.check().is_err(), ..Limits::default() };
    let ids = |operations: Vec<usize>| operations.into_iter().map(OpId::from_index).collect();
    let verdict = match stream::judge(stream, &limits) {
        stream::StreamDecision::Consistent(order) => Decision::Consistent(Witness::View(ids(order))),
        stream::StreamDecision::Violated(violation) => Decision::Violated(Refutation::Versions {
            text: format!("{}{}", stream_name(history), violation.sentence(stream)).into(),
            revision: violation.place,
            operations: ids(violation.operations),
        }),
        stream::StreamDecision::Unknown => Decision::Unknown(Unknown {
            reason: meter.check().err().unwrap_or(Stop::Budget),
            progress: "appends of unknown outcome can be placed in more ways than were tried".into(),
        }),
    };
    let answered = |op| {
        !matches!(
            stream.operation(op).outcome,
            stream::StreamOutcome::Failed | stream::StreamOutcome::Unknown
        )
    };
    let vacuous = !(0..stream.len()).any(answered);
    Judgement { vacuous, ..Judgement::new(model, SpecKind::Log, verdict, "versions") }
}

/// `stream orders: `, if the stream has a name.
fn stream_name(history: &History) -> String {
    let key = history.ops().find_map(|op| history.micros(op).next()?.key());
    let name = key.map(|key| history.values().plain(history.key_name(key)).to_string());
    name.filter(|name| name != "stream").map_or_else(String::new, |name| format!("stream {name}: "))
}

/// Checks a history of a versioned store.
pub(crate) fn judge(
    store: &tribunal_versions::History,
    history: &History,
    model: Model,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let limits = Limits { stop: &|| meter.check().is_err(), ..Limits::default() };
    let ids = |operations: Vec<usize>| operations.into_iter().map(OpId::from_index).collect();
    let verdict = match judge_store(store, &limits) {
        Found::Consistent(order) => Decision::Consistent(Witness::View(ids(order))),
        Found::Violated(violation) => Decision::Violated(Refutation::Versions {
            text: violation.sentence(store).into(),
            revision: violation.revision,
            operations: ids(violation.operations),
        }),
        Found::Unknown(doubt @ (Doubt::Stopped | Doubt::Suppositions)) => Decision::Unknown(Unknown {
            reason: meter.check().err().unwrap_or(Stop::Budget),
            progress: doubt.to_string(),
        }),
        Found::Unknown(doubt) => return Err(CheckError::Versions(doubt)),
    };
    let vacuous = history.is_empty();
    Ok(Judgement { vacuous, ..Judgement::new(model, SpecKind::VersionedStore, verdict, "versions") })
}

/// Checks a history against linearizable, strict or sequential, if operations have versions, or if values that expire were
/// written again.
///
/// # Errors
/// If it does not fit the data type.
pub(crate) fn judge_counted(
    history: &History,
    model: Model,
    spec: SpecKind,
    meter: &Meter,
) -> Result<(Decision, &'static str), CheckError> {
    let is_counted = versions::count(history, model);
    let are_registers = is_counted && spec == SpecKind::Register;
    if are_registers {
        fits(history)?;
        let linearize = |&count| {
            let numbering = Numbering::of(history, count);
            linearization(history, numbering, meter.purpose().wants_witness)
        };
        let found =
            ask_for_answer(VERSION_REPLAY, || versions::counts(history, model).iter().find_map(linearize));
        if let Some(witness) = found {
            return Ok((Decision::Consistent(witness), search::METHOD));
        }
    }

    let settled = match versions::settled(history).filter(|_| is_counted) {
        Some(Err(refutation)) => return Ok((Decision::Violated(refutation), search::METHOD)),
        Some(Ok(settled)) => Some(settled),
        None => None,
    };
    if are_registers && let Some(refutation) = versions::two_values(history) {
        return Ok((Decision::Violated(refutation), search::METHOD));
    }
    Ok(match search::decide(history, settled.as_ref(), (model, spec), meter)? {
        Versioned::Told(verdict, method) => (verdict, method),
        Versioned::Unfit { stuck: Some(op), .. } if is_counted => {
            (Decision::Violated(versions::unfit(history, op)), search::METHOD)
        }
        Versioned::Unfit { operations, stuck, longest } => {
            let core = Refutation::Core { operations, pending: Vec::new(), stuck, longest, exhausted: true };
            (Decision::Violated(core), total_order::SEARCH)
        }
    })
}
