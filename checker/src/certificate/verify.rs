//! Checks certificates with [code that shares nothing with the engine](tribunal_verify::certificate::verify).
//!
//! Releases up to 68887dfc let a witness of session guarantees swap two writes of one process to one key. Such a pass may still be
//! true, and only a search can tell. So the engine proposes new evidence, which counts only if the verifier accepts it.

use crate::engine::{Options, check};
use crate::evidence::Certificate;
use crate::history::History;
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::Decision;
use tribunal_verify::certificate::verify::{SWAPS_OWN_WRITES, Unchecked, verify_as_given};

pub use tribunal_verify::certificate::verify::{
    Verification, VerifyError, VerifyOptions, after_crashes, sum_bounds,
};

/// Checks a certificate of a history and a model. `spec` is the data type that the history was checked as.
///
/// # Errors
/// If the history itself cannot be checked against the model: times that the model needs are missing, or operations do not fit.
///
/// # Examples
/// ```
/// use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
/// use tribunal_checker::certificate::{Certificate, Witness};
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, OpId, Operation};
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::SpecKind;
///
/// let mut builder = HistoryBuilder::new();
/// let (process, key, one) = (builder.process_int(0), builder.key_text("x"), builder.int(1));
/// builder.push(&Operation::new(process, Function::Write, &[Micro::new(Function::Write, key, one)]))?;
/// builder.push(&Operation::new(process, Function::Read, &[Micro::new(Function::Read, key, one)]))?;
/// let history = builder.finish()?;
/// let certificate = |view: [u32; 2]| Certificate::Witness(Witness::View(view.map(OpId).to_vec()));
/// let verify = |certificate| {
///     verify(&history, Model::Sequential, SpecKind::Register, &certificate, &VerifyOptions::default())
/// };
/// assert_eq!(verify(certificate([0, 1]))?, Verification::Verified);
/// assert!(matches!(verify(certificate([1, 0]))?, Verification::Refuted(_)));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn verify(
    history: &History,
    model: Model,
    spec: SpecKind,
    certificate: &Certificate,
    options: &VerifyOptions,
) -> Result<Verification, VerifyError> {
    let meter = Meter::start(&options.limits);
    let given = verify_as_given(history, model, spec, certificate, options);
    let is_outdated = given == Err(Unchecked::SwapsOwnWrites);
    let given = given.or_else(Unchecked::into_verification)?;
    if !is_outdated {
        return Ok(given);
    }

    let (settle, rest) = (options.settle, || meter.rest_of(&options.limits));
    let judgement = check(history, model, &Options { spec: Some(spec), settle, limits: rest() });
    let (proposed, conclusion) = match judgement.map(|judgement| judgement.verdict) {
        Ok(Decision::Consistent(witness)) => (Certificate::Witness(witness), Verification::Verified),
        Ok(Decision::Violated(refutation)) => {
            let why = format!("{SWAPS_OWN_WRITES}, and the history violates {model}");
            (Certificate::Refutation(refutation), Verification::Refuted(why))
        }
        _ => return Ok(given),
    };

    let renewed = verify_as_given(
        history,
        model,
        spec,
        &proposed,
        &VerifyOptions { limits: rest(), ..options.clone() },
    )
    .or_else(Unchecked::into_verification)?;
    Ok(if renewed == Verification::Verified { conclusion } else { given })
}
