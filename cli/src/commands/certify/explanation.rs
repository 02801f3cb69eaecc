//! Checks the claims of a stored explanation. Results of earlier releases have none.

use serde::Deserialize;
use serde_json::value::RawValue;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions};
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{Claim, Fault, Verifier, settled};
use tribunal_pipeline::clocked;

#[derive(Deserialize)]
struct Stored {
    #[serde(default)]
    claims: Vec<Box<RawValue>>,
    claims_about: Option<About>,
    #[serde(default)]
    wrong: Vec<OpId>,
}

#[derive(Deserialize)]
struct About {
    model: String,
    spec: String,
}

/// Stops at the first claim that is false, or too large to be checked.
///
/// # Errors
/// If the explanation is malformed.
pub(super) fn verify(
    history: &History,
    (model, spec): (Model, SpecKind),
    explanation: &RawValue,
    options: VerifyOptions,
) -> Result<Verification, String> {
    let stored: Stored = serde_json::from_str(explanation.get())
        .map_err(|error| format!("the explanation is malformed: {error}"))?;
    if stored.claims.is_empty() {
        return Ok(Verification::Verified);
    }
    let checked = model;
    let (model, spec) = match stored.claims_about {
        Some(About { model, spec }) => {
            Model::from_name(&model).zip(SpecKind::from_name(&spec)).ok_or_else(|| {
                format!("the claims are about `{model}` and `{spec}`, which are not both known here")
            })?
        }
        None => (model, spec),
    };

    let mut claims = Vec::new();
    for (number, claim) in (1..).zip(&stored.claims) {
        let which = format!("claim {number} of the explanation");
        let claim: Claim =
            serde_json::from_str(claim.get()).map_err(|error| format!("{which} is malformed: {error}"))?;
        claims.push((which, claim));
    }
    // Blame must agree with all proofs, also with those that follow it.
    claims.sort_by_key(|(_, claim)| matches!(claim, Claim::Misfit { .. }));

    // A core model that refutes an isolation level has seen the transactions of a bank, and not its transfers.
    let is_of_level = matches!(checked, Model::Isolation(_)) && !matches!(model, Model::Isolation(_));
    let view = if is_of_level && spec == SpecKind::MultiRegister { checked } else { model };
    let history = settled(clocked(history, view, options.settle), model);
    let mut verifier = Verifier::new(&history, model, spec, options).for_stored_claims();
    for (which, claim) in &claims {
        match verifier.accept(claim) {
            Ok(()) => {}
            Err(Fault::Refuted(why)) => return Ok(Verification::Refuted(format!("{which} is false: {why}"))),
            // Later claims may rest on this one.
            Err(Fault::Unverified(why)) => {
                return Ok(Verification::Unverified(format!("{which} was not checked: {why}")));
            }
        }
    }

    Ok(match claims.last() {
        Some((which, Claim::Misfit { operation })) if stored.wrong.iter().any(|op| op != operation) => {
            Verification::Refuted(format!("`wrong` is not the operation that {which} blames"))
        }
        _ => Verification::Verified,
    })
}
