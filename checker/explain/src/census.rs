//! Counts the anomalies of transactions.
//!
//! The results of the reads that an anomaly rests on are forgotten, which only allows more, and the caller checks the rest again.
//! So no two anomalies share a read, and one wrong read is one anomaly. Each is verified in the whole history.

use crate::explanation::Explanation;
use crate::find::Claims;
use crate::find::transactions::{self, Effort};
use crate::subject::Subject;
use crate::wording;
use std::collections::BTreeSet;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::certificate::verify::VerifyOptions;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::isolation::{Prepared, Refuted, meant_by};
use tribunal_checker::limits::Meter;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{Anomaly, At, Claim, Count, Transactions};

/// The most violations among neighbours that are examined.
const NEARBY: usize = 24;

/// The anomalies that were found so far.
pub struct Census<'a> {
    subject: Subject<'a>,
    options: VerifyOptions,
    claims: Claims<'a>,
    /// The first is the one that the report shows.
    found: Vec<Anomaly>,
    forgotten: BTreeSet<At>,
}

impl<'a> Census<'a> {
    /// Begins with the anomaly of an explanation, if it has one that rests on reads.
    pub fn new(
        history: &'a History,
        model: Model,
        spec: SpecKind,
        first: &Explanation,
        options: VerifyOptions,
    ) -> Option<Self> {
        let subject = Subject { history, model: model.on(history), spec };
        let first = first
            .claims
            .iter()
            .find_map(|claim| if let Claim::Anomaly(first) = claim { Some(first) } else { None })?;

        let claims = Claims::new(subject, options.clone());
        let mut census = Self { subject, options, claims, found: Vec::new(), forgotten: BTreeSet::new() };
        census.count(first.clone()).then_some(census)
    }

    /// The history without the results that the anomalies rest on.
    pub fn rest(&self) -> History {
        let history = self.subject.history;

        // Only a read has its result in its step. Any other operation with an answer may or may not have happened.
        let is_read = |at: &&At| {
            at.get(history).is_some_and(|step| step.function.returns_value())
                && history.answer(at.operation).is_none()
        };
        let pending: Vec<OpId> =
            self.forgotten.iter().filter(|at| !is_read(at)).map(|at| at.operation).collect();
        let reads = self.forgotten.iter().filter(is_read).map(|at| (at.operation, at.step));
        let rest = if pending.is_empty() {
            history.clone()
        } else {
            history.subset(&history.ops().collect::<Vec<_>>(), &pending)
        };
        rest.without_results(reads)
    }

    /// Counts the anomaly of a refutation of the [rest](Self::rest). Returns whether it has a separate one. Only if it
    /// `is_thorough` does it verify one that takes a long search.
    pub fn add(&mut self, rest: &History, refutation: &Refutation, is_thorough: bool) -> bool {
        let (Refutation::Transactions(refuted), Some(numbered)) = (refutation, Transactions::of(rest)) else {
            return false;
        };
        let subject = Subject { history: rest, ..self.subject };
        let effort = if is_thorough { Effort::Full } else { Effort::ShortSearch };
        transactions::anomaly(subject, &numbered, refuted, self.claims.verifier(), effort)
            .is_some_and(|anomaly| self.count(anomaly))
    }

    /// Counts the anomalies of single reads and of neighbouring transactions, at about the cost of one check. Returns whether it
    /// left some of them out.
    pub fn add_nearby(&mut self, meter: &Meter) -> bool {
        let Subject { history, model, .. } = self.subject;
        let (Ok(prepared), Some(level)) = (Prepared::of(history), meant_by(history, model)) else {
            return false;
        };
        let (trial, stop) = (prepared.trial(), || meter.check().is_err());
        let mut violations = trial.nearby_violations(level, &stop);

        for violation in violations.by_ref().take(NEARBY) {
            let refuted = Refuted::new(&prepared.bridge.ops, &violation);
            let verifier = self.claims.verifier();
            let found = verifier.transactions().and_then(|numbered| {
                transactions::anomaly(self.subject, numbered, &refuted, verifier, Effort::Nothing)
            });
            if let Some(anomaly) = found {
                self.count(anomaly);
            }
        }
        violations.next().is_some()
    }

    fn count(&mut self, anomaly: Anomaly) -> bool {
        let reads = self
            .claims
            .verifier()
            .transactions()
            .map(|numbered| numbered.reads(&anomaly))
            .unwrap_or_default();
        let is_separate = !reads.is_empty() && reads.iter().all(|read| !self.forgotten.contains(read));
        if is_separate {
            self.forgotten.extend(reads);
            self.found.push(anomaly);
        }
        is_separate
    }

    /// Adds the claim about the further anomalies to the explanation of the first. Returns the name of each kind with its number.
    pub fn finish(&mut self, explanation: &mut Explanation) -> Vec<(String, usize)> {
        let count = Claim::Count(Count { others: self.found[1..].to_vec() });
        if self.found.len() < 2
            || !self.claims.assert(Claim::Anomaly(self.found[0].clone()))
            || !self.claims.assert(count.clone())
        {
            explanation.dropped += self.claims.dropped();
            self.found.truncate(1);
            return Vec::new();
        }

        explanation.claims.push(count);
        let number = |kind: &Anomaly| self.found.iter().filter(|other| other.name == kind.name).count();
        self.kinds()
            .map(|kind| (kind.name.clone().unwrap_or_else(|| "without a name".into()), number(kind)))
            .collect()
    }

    /// The first anomaly of each kind.
    fn kinds(&self) -> impl Iterator<Item = &Anomaly> {
        let mut seen = BTreeSet::new();
        self.found.iter().filter(move |anomaly| seen.insert(&anomaly.name))
    }

    /// An example of each kind but the first.
    pub fn examples(&self) -> Vec<Explanation> {
        let explained = |anomaly: &Anomaly| {
            let mut claims = Claims::new(self.subject, self.options.clone());
            transactions::add(self.subject, anomaly, &mut claims);
            wording::render(self.subject, &claims)
        };
        self.kinds().skip(1).map(explained).collect()
    }
}
