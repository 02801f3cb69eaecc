//! **eventual** for sets, lists and counters: the rules are about single observations, so they are applied again, by the definition.

use super::finals::must_be_listed;
use super::{Verification, VerifyError};
use crate::evidence::{Certificate, Refutation, Witness};
use crate::history::{History, OpId};
use crate::naive::eventual::converged::observe;
use crate::spec::SpecKind;
use crate::spec::replicated::Unfit;

/// Checks that the listed observations are the final ones and all are right, or that the named operation breaks the rule.
pub(super) fn check(
    history: &History,
    spec: SpecKind,
    settle: i64,
    certificate: &Certificate,
) -> Result<Verification, VerifyError> {
    let observed = match observe(history, spec, settle) {
        Ok(observed) => observed,
        Err(Unfit::Spec(error)) => return Err(error.into()),
        Err(other) => return Ok(Verification::Unverified(other.to_string())),
    };
    let refuted = |why: String| Ok(Verification::Refuted(why));
    match certificate {
        Certificate::Witness(Witness::FinalReads(listed)) => {
            if let Some((rule, op)) = observed.broken.first() {
                return refuted(format!("operation {op} breaks the rule {}", rule.name()));
            }
            let finals: Vec<OpId> = observed.finals.into_iter().collect();
            let mut listed = listed.clone();
            listed.sort_unstable();
            let are_final = listed.iter().all(|read| finals.binary_search(read).is_ok());
            if !are_final || (must_be_listed(history) && listed != finals) {
                return refuted(format!("the final reads are {finals:?}"));
            }
            Ok(Verification::Verified)
        }
        Certificate::Refutation(Refutation::OneStep { kind, read, .. }) => {
            if observed.broken.contains(&(*kind, *read)) {
                return Ok(Verification::Verified);
            }
            refuted(format!("operation {read} keeps the rule {}", kind.name()))
        }
        _ => refuted("eventual is shown by the final reads, or by one that breaks a rule".into()),
    }
}
