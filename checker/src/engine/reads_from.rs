//! Models of registers that are not one view of everything: from a question to a verdict.

pub(crate) mod assume;
pub(crate) mod by_key;
pub(crate) mod decide;
mod nearly;
pub(crate) mod saturation;
pub(crate) mod stronger;
pub(crate) mod table;

use super::judgement::{CheckError, Judgement, Options};
use super::scope::{Scope, fits};
use crate::engine::release::lock_notes;
use crate::history::History;
use crate::limits::{Meter, SavedSearches};
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::{Unknown, Verdict};
use decide::decide;
use std::sync::Arc;

/// Checks a history of registers against a model that is not one view of everything.
///
/// # Errors
/// If an operation does not fit.
pub(crate) fn judge(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    saved: Option<&Arc<SavedSearches>>,
    witness: bool,
) -> Result<Judgement, CheckError> {
    fits(history)?;
    let meter = Meter::start(&options.limits).saving(saved);
    let scope = Scope { settle: options.settle, witness, ..Scope::new(history, model) };
    let notes = || if model.is_synchronised() { lock_notes::notes(history, model) } else { Vec::new() };
    let (decided, notes) = tribunal_base::threads::join_for(history.len(), || decide(scope, &meter), notes);
    Ok(match decided {
        Ok(finding) => {
            let labelling = finding.labelling;
            let verdict = match finding.evidence {
                Ok(witness) => Verdict::Consistent(witness),
                Err(refutation) => Verdict::Violated(refutation),
            };
            let notes = notes.into_iter().chain(finding.notes).collect();
            let judgement = Judgement::new(model, spec, verdict, finding.method);
            Judgement { vacuous: finding.vacuous, labelling, notes, ..judgement }
        }
        Err(reason) => {
            let progress = format!("{} operations, {} bytes of tables", history.len(), meter.spent());
            let verdict = Verdict::Unknown(Unknown { reason, progress });
            Judgement { notes, ..Judgement::new(model, spec, verdict, "search") }
        }
    })
}
