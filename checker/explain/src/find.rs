//! Proposes claims about a violation. This may use the engine and any heuristic, because nothing here reaches a report unchecked.

mod blame;
mod count;
mod counterexample;
mod hints;
mod legal;
pub(crate) mod logs;
mod objects;
mod order;
mod orders;
mod path;
mod proof;
pub(crate) mod reasons;
mod recorded;
pub(crate) mod replicated;
pub(crate) mod reported;
pub(crate) mod row;
mod split;
pub(crate) mod transactions;
mod transfers;

use crate::minimise::Smallest;
use crate::one_step;
use crate::self_check::assert_not_refuted;
use crate::subject::Subject;
use crate::used_up;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::certificate::verify::VerifyOptions;
use tribunal_checker::engine::crashed;
use tribunal_checker::history::OpId;
use tribunal_checker::model::Model;
use tribunal_claims::{At, Claim, Hint, Step, Verifier};

/// The claims about one violation that the verifier has accepted. There is no other way to add one.
pub(crate) struct Claims<'a> {
    subject: Subject<'a>,
    verifier: Verifier<'a>,
    kept: Vec<Claim>,
    dropped: usize,
    is_excerpt: bool,
}

impl<'a> Claims<'a> {
    pub(crate) fn new(subject: Subject<'a>, options: VerifyOptions) -> Self {
        let verifier = Verifier::new(subject.history, subject.model, subject.spec, options);
        Self { subject, verifier, kept: Vec::new(), dropped: 0, is_excerpt: false }
    }

    pub(crate) fn verifier(&self) -> &Verifier<'a> {
        &self.verifier
    }

    pub(crate) fn kept(&self) -> &[Claim] {
        &self.kept
    }

    /// How many claims were false, or too large to be checked.
    pub(crate) fn dropped(&self) -> usize {
        self.dropped
    }

    /// Whether the engine finds the shown operations consistent, because the counterexample is too large to be shown.
    pub(crate) fn is_excerpt(&self) -> bool {
        self.is_excerpt
    }

    fn has_reason(&self) -> bool {
        self.kept.iter().any(|claim| matches!(claim, Claim::Reason(_)))
    }

    /// Adds a claim that was derived, and so must be true. Returns whether it was kept.
    pub(crate) fn assert(&mut self, claim: Claim) -> bool {
        let checked = self.verifier.accept(&claim);
        assert_not_refuted(&claim, &checked);

        match checked {
            Ok(()) => self.kept.push(claim),
            Err(_) => self.dropped += 1,
        }
        checked.is_ok()
    }

    /// Counts a claim for which no guess was true.
    fn give_up(&mut self) {
        self.dropped += 1;
    }

    /// Adds a claim that is one of several guesses, if it is true.
    fn attempt(&mut self, claim: Claim) -> bool {
        let is_true = self.verifier.accept(&claim).is_ok();
        self.kept.extend(is_true.then_some(claim));
        is_true
    }

    /// Puts steps into the report, and with them their operations.
    fn show(&mut self, steps: impl IntoIterator<Item = At>) {
        let history = self.subject.history;
        for step in steps.into_iter().filter_map(|at| Step::of(history, at)).map(Claim::Step) {
            if !self.kept.contains(&step) {
                self.assert(step);
            }
        }
    }

    /// The operations that the report shows, ascending.
    fn shown(&self) -> Vec<OpId> {
        tribunal_claims::shown(&self.kept)
    }
}

/// Finds the claims about a violation.
pub(crate) fn violation(
    subject: Subject<'_>,
    refutation: &Refutation,
    smallest: &Smallest,
    claims: &mut Claims<'_>,
) {
    let crashed = crashed(subject.history, subject.model, subject.spec);
    let own = match &crashed {
        Some(crashed) => Subject { history: &crashed.history, model: Model::Linearizable, ..subject },
        None => Subject { model: subject.model.on(subject.history), ..subject },
    };

    let count = used_up::rule(own.history, refutation);
    let is_whole_proof = count.is_some() || one_step::rule(refutation).is_some();
    let wrong = match (refutation, count) {
        (Refutation::Transactions(refuted), _) => transactions::first(own, refuted, claims),
        (_, Some(rule)) => count::add(own, rule, claims),
        _ if let Some(rule) = one_step::rule(refutation) => recorded::add(rule, claims),
        _ => objects::find(own, refutation, smallest, claims),
    };
    if !is_whole_proof && !matches!(refutation, Refutation::Transactions(_) | Refutation::Clocked { .. }) {
        counterexample::complete(own, smallest.part.as_ref(), claims);
    }

    let shown = claims.shown();
    if let Some(wrong) = wrong {
        hints::add(subject, wrong, &shown, claims);
    }
    for &(operation, crash) in
        crashed.iter().flat_map(|crashed| &crashed.ended).filter(|ended| shown.contains(&ended.0))
    {
        claims.assert(Claim::Hint(Hint::CutOff { operation, crash }));
    }
}
