//! Checks claims against the recorded history, by look-ups, replays and the verifier of certificates.

mod blame;
mod facts;
mod forced;
mod hints;
mod order;
mod parts;
mod reasons;
mod reported;
mod rules;
mod split;
mod transactions;
mod transfers;

pub use hints::sum_before;
pub use parts::{afresh, altered, prefix};
pub use reported::{contradiction, misread};
pub use transactions::names::{MISSING_ROW, forbids, name_by_definition};

use crate::claim::objects::Counterexample;
use crate::claim::transactions::Anomaly;
use crate::claim::{Claim, Step};
use crate::numbered::Transactions;
pub use facts::Fault;
pub(crate) use facts::{Checked, require};
use std::borrow::Cow;
use std::cell::OnceCell;
use tribunal_history::history::{History, OpId};
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::replicated::{applies as is_replicated, as_operations};
use tribunal_verify::certificate::verify::{VerifyOptions, after_crashes};

/// The history that explanations are about. Where versions fix the order, it has that order. Where the model takes
/// transactions of one step for operations, it has those.
pub fn settled(history: Cow<'_, History>, model: Model) -> Cow<'_, History> {
    if model == Model::Linearizable
        && let Some(Ok(settled)) = history.settled()
    {
        return Cow::Owned(settled);
    }
    as_operations(&history, model).map_or(history, Cow::Owned)
}

/// Checks the claims about one violation, in their order.
#[derive(Debug)]
pub struct Verifier<'a> {
    /// Operations that a crash cut off have their deadlines here, and the model is then linearizability.
    history: Cow<'a, History>,
    model: Model,
    recorded: &'a History,
    spec: SpecKind,
    options: VerifyOptions,
    /// The claims may come from an earlier release.
    is_stored: bool,
    transactions: OnceCell<Option<Transactions>>,
    /// The claims that later ones may rest on.
    counterexample: Option<Counterexample>,
    anomaly: Option<Anomaly>,
    suspects: blame::Suspects,
}

impl<'a> Verifier<'a> {
    /// For a [settled] history that was checked as `spec`.
    pub fn new(recorded: &'a History, model: Model, spec: SpecKind, options: VerifyOptions) -> Self {
        let model = model.on(recorded);
        let has_deadlines = model.is_recovery() && model != Model::BufferedDurableLinearizable;
        let (history, model) = match has_deadlines.then(|| after_crashes(recorded, model, spec)).flatten() {
            Some(history) => (Cow::Owned(history), Model::Linearizable),
            None => (Cow::Borrowed(recorded), model),
        };

        let transactions = OnceCell::new();
        Self {
            history,
            model,
            recorded,
            spec,
            options,
            is_stored: false,
            transactions,
            counterexample: None,
            anomaly: None,
            suspects: Default::default(),
        }
    }

    /// For the claims of a stored result, which does not say which release made them.
    #[must_use]
    pub fn for_stored_claims(self) -> Self {
        Self { is_stored: true, ..self }
    }

    /// The history as the isolation levels see it.
    pub fn transactions(&self) -> Option<&Transactions> {
        self.transactions.get_or_init(|| Transactions::of(&self.history)).as_ref()
    }

    /// The options of its searches.
    pub fn options(&self) -> &VerifyOptions {
        &self.options
    }

    /// Checks a claim. If it is true, later claims may rest on it.
    ///
    /// # Errors
    /// If the claim is false, or too large to be checked.
    pub fn accept(&mut self, claim: &Claim) -> Result<(), Fault> {
        self.check(claim)?;
        self.suspects.note(claim);
        match claim {
            Claim::Counterexample(counterexample) => self.counterexample = Some(counterexample.clone()),
            Claim::Anomaly(anomaly) => self.anomaly = Some(anomaly.clone()),
            _ => {}
        }
        Ok(())
    }

    /// Checks a claim.
    ///
    /// # Errors
    /// If it is false, or too large to be checked.
    pub fn check(&self, claim: &Claim) -> Result<(), Fault> {
        match claim {
            Claim::Step(step) => {
                require(Step::of(self.recorded, step.at).as_ref() == Some(step), "no such step was recorded")
            }
            Claim::Counterexample(counterexample) => self.counterexample(counterexample),
            Claim::Misfit { operation } => self.misfit(*operation),
            Claim::Reason(reason) => self.reason(reason),
            Claim::Order(order) => self.order(order),
            Claim::Split(split) => self.split(split),
            Claim::Legal(legal) => self.legal(legal),
            Claim::Precedes(arrow) => self.precedes(arrow).and_then(|()| self.arrow_names(arrow)),
            Claim::Forced(_) | Claim::Cases(_) => self.forced(claim),
            Claim::Rule(rule) if is_replicated(self.model, self.spec) => self.rule(rule),
            Claim::Rule(rule) => self.rule(rule).and_then(|()| self.rule_names(rule)),
            Claim::Row(row) => self.row(row),
            Claim::Hint(hint) => self.hint(hint),
            Claim::Anomaly(anomaly) => self.anomaly(anomaly),
            Claim::Transfers(transfers) => self.transfers(transfers),
            Claim::Reported(reported) => self.reported(reported),
            Claim::Count(count) => self.count(count),
        }
    }

    /// Checks that the history has these operations.
    fn known(&self, ops: impl IntoIterator<Item = OpId>) -> Checked {
        let is_known = ops.into_iter().all(|op| op.index() < self.history.len());
        require(is_known, "it names an operation that the history lacks")
    }
}
