//! The entry point for the promises of protocols: logs go to `tribunal_protocols`, transactions with timestamps to
//! [`timestamps`].

mod store;
mod timestamps;

pub use timestamps::{TimestampFault, timestamp_fault};

use crate::engine::judgement::{CheckError, Judgement};
use crate::evidence::{Refutation, Witness};
use crate::history::{History, OpId};
use crate::isolation::Stamped;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::{Decision, Unknown};
use tribunal_protocols::{Log, Promises, ProtocolDecision as Found};

/// Checks promises that apply.
pub(crate) fn judge(
    history: &History,
    log: Option<&Log>,
    promises: Promises,
    spec: SpecKind,
    settle: i64,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let within = tribunal_protocols::Options { settle, stop: &|| meter.check().is_err() };
    let (report, method) = match log {
        Some(log) => (tribunal_protocols::check(log, promises, &within).map_err(|unfit| unfit.0), "replay"),
        None => (Stamped::of(history, promises).map(|all| timestamps::check(&all, promises)), "timestamps"),
    };
    let report = report.map_err(CheckError::Protocol)?;
    let verdict = match report.verdict {
        Found::Consistent(order) if order.is_empty() => Decision::Consistent(Witness::Logs),
        Found::Consistent(order) => {
            Decision::Consistent(Witness::View(order.into_iter().map(OpId).collect()))
        }
        Found::Violated(violation) => Decision::Violated(Refutation::Promise {
            operations: history.ops_of_events(&violation.events),
            violation,
        }),
        Found::Unknown => {
            let reason = meter.check().err().unwrap_or(Stop::Interrupted);
            Decision::Unknown(Unknown { reason, progress: "not all promises were checked".into() })
        }
    };
    let judgement = Judgement::new(Model::Protocol(promises), spec, verdict, method);
    let notes = report.notes.into_iter().map(Into::into).collect();
    Ok(Judgement { vacuous: report.vacuous, notes, ..judgement })
}
