//! From a violation to its explanation, in three stages: `find` proposes claims, the verifier keeps the true ones, and `wording`
//! renders those. Only `wording` makes text, and it sees nothing but the history and the claims that were kept.

use crate::explanation::Explanation;
use crate::minimise::Smallest;
use crate::subject::Subject;
use crate::{find, wording};
use tribunal_checker::certificate::Refutation;
use tribunal_checker::certificate::verify::VerifyOptions;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::replicated::{self, Events};

/// Explains a violation of a [settled](tribunal_claims::settled) history by its smallest part. Without one, it uses the
/// certificate of the whole history.
///
/// # Panics
/// With debug assertions, if a claim is false. Without them, that claim is left out.
pub fn explain(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    smallest: &Smallest,
) -> Explanation {
    let operations = replicated::as_operations(history, model);
    let history = operations.as_ref().unwrap_or(history);
    let subject = Subject { history, model, spec };
    let mut claims = find::Claims::new(
        subject,
        VerifyOptions { settle: smallest.settle, limits: smallest.limits.clone(), steps: None },
    );
    if find::reported::find(subject, refutation, smallest, &mut claims) {
        return wording::reported::render(subject, &claims);
    }
    if replicated::applies(model, spec)
        && let Ok(events) = &Events::of(history, spec)
    {
        find::replicated::find(events, refutation, smallest, &mut claims);
        let neighbours = find::replicated::neighbours(subject, refutation, smallest);
        return wording::replicated::render(subject, events, &claims, &neighbours);
    }
    if let Some(breach) = find::logs::find(subject, refutation, smallest, &mut claims) {
        return wording::logs::render(subject, &breach, &claims);
    }

    find::violation(subject, refutation, smallest, &mut claims);
    wording::render(subject, &claims)
}

#[cfg(test)]
mod tests;
