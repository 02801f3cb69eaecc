//! The claims about a violation that the logs of replicas show.
//!
//! The engine's refutation says only that a write was missing. The guarantee that broke is the one under which, taken alone, the
//! verifier accepts that claim.

use super::{Claims, hints};
use crate::minimise::Smallest;
use crate::replicas::Logs;
use crate::subject::Subject;
use tribunal_checker::certificate::{Edge, OneStep, Refutation, Why};
use tribunal_checker::history::{History, OpId, Outcome, ReplicaId};
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::shrink::Shrunk;
use tribunal_claims::{Arrow, At, Claim, Counterexample, Rule, Verifier};

/// A checked claim about the logs.
#[derive(Clone, Copy)]
pub(crate) struct Breach {
    pub(crate) operation: OpId,
    /// The replica whose log shows it.
    pub(crate) replica: ReplicaId,
    /// `None` if the operation is a read that contradicts the log of its own replica. No guarantee allows that.
    pub(crate) missing: Option<Missing>,
}

/// A write that the replica had to apply before the operation.
#[derive(Clone, Copy)]
pub(crate) struct Missing {
    /// A single guarantee.
    pub(crate) guarantee: Guarantees,
    pub(crate) write: OpId,
    /// The client's earlier read of it. Without one, the client wrote it.
    pub(crate) read: Option<OpId>,
}

impl Breach {
    /// Whether the replica served a read too early, as opposed to applying a write too early.
    pub(crate) fn is_of_read(&self) -> bool {
        self.missing.is_none_or(|missing| protects_reads(missing.guarantee))
    }

    /// The reads that take part, each with the write that its replica's log gives it.
    pub(crate) fn reads(&self, logs: &Logs<'_>) -> Vec<(OpId, OpId)> {
        let earlier = self.missing.and_then(|missing| missing.read);
        let reads = earlier.into_iter().chain(self.is_of_read().then_some(self.operation));
        reads.filter_map(|read| Some((read, logs.source(read)?))).collect()
    }

    fn rule(&self) -> Rule {
        let with = self.missing.iter().flat_map(|missing| [Some(missing.write), missing.read]).flatten();
        Rule { rule: OneStep::MissingWrite.name().into(), operation: self.operation, with: with.collect() }
    }
}

/// Adds the claims, if the refutation is one by logs.
pub(crate) fn find(
    subject: Subject<'_>,
    refutation: &Refutation,
    smallest: &Smallest,
    claims: &mut Claims<'_>,
) -> Option<Breach> {
    if subject.history.logs().is_empty() {
        return None;
    }
    let logs = Logs::new(subject.history);

    let of_part = smallest.part.as_ref().and_then(Shrunk::refutation);
    let mut guesses = of_part.iter().chain([refutation]).flat_map(|one| guesses(subject, &logs, one));
    let breach = guesses.find(|breach| is_verified(subject, breach, claims))?;
    if !claims.assert(Claim::Rule(breach.rule())) {
        return None;
    }

    let reads = breach.reads(&logs);
    let shown =
        breach.rule().with.into_iter().chain(reads.iter().map(|read| read.1)).chain([breach.operation]);
    claims.show(shown.flat_map(|op| At::each(subject.history, op).map(|step| step.0)));

    let part = Counterexample {
        operations: claims.shown(),
        pending: Vec::new(),
        needed: Vec::new(),
        is_closed: true,
    };
    claims.attempt(Claim::Counterexample(part));
    claims.attempt(Claim::Misfit { operation: breach.operation });

    for edge in path(&breach, &reads) {
        claims.attempt(Claim::Precedes(Arrow::from(&edge)));
    }
    hints::add(subject, breach.operation, &claims.shown(), claims);
    Some(breach)
}

/// What a refutation may mean. A wrong result comes first, because the verifier accepts that under every guarantee.
fn guesses(
    Subject { history, model, .. }: Subject<'_>,
    logs: &Logs<'_>,
    refutation: &Refutation,
) -> Vec<Breach> {
    let (Model::Session(set), Refutation::OneStep { kind: OneStep::MissingWrite, read, with }) =
        (model, refutation)
    else {
        return Vec::new();
    };
    let operation = *read;
    let wrong_result = history.replica(operation).map(|replica| Breach { operation, replica, missing: None });

    let of_guarantee = |guarantee: Guarantees| {
        let write = *with.first()?;
        let read = match guarantee {
            Guarantees::MONOTONIC_READS | Guarantees::WRITES_FOLLOW_READS => {
                Some(first_read(history, logs, operation, write)?)
            }
            _ => None,
        };
        let replica = match protects_reads(guarantee) {
            true => history.replica(operation)?,
            false => logs.out_of_order(write, operation)?,
        };
        Some(Breach { operation, replica, missing: Some(Missing { guarantee, write, read }) })
    };

    // Those about the client's own writes need one operation fewer.
    let simplest_first = [
        Guarantees::READ_YOUR_WRITES,
        Guarantees::MONOTONIC_WRITES,
        Guarantees::MONOTONIC_READS,
        Guarantees::WRITES_FOLLOW_READS,
    ];
    let asked = simplest_first.into_iter().filter(|&guarantee| set.contains(guarantee));
    wrong_result.into_iter().chain(asked.filter_map(of_guarantee)).collect()
}

fn protects_reads(guarantee: Guarantees) -> bool {
    matches!(guarantee, Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES)
}

/// The first operation with which the process of `operation` read a write.
fn first_read(history: &History, logs: &Logs<'_>, operation: OpId, write: OpId) -> Option<OpId> {
    let reads_it = |&op: &OpId| {
        history.outcome(op) == Outcome::Ok
            && history.effect(op).found == history.effect(write).left
            && history.micro(op).key() == history.micro(write).key()
            && logs.source(op) == Some(write)
    };
    history.program_order(history.process(operation)).iter().copied().find(reads_it)
}

fn is_verified(subject: Subject<'_>, breach: &Breach, claims: &Claims<'_>) -> bool {
    let model = breach.missing.map_or(subject.model, |missing| Model::Session(missing.guarantee));
    let verifier = Verifier::new(subject.history, model, subject.spec, claims.verifier.options().clone());
    verifier.check(&Claim::Rule(breach.rule())).is_ok()
}

/// The edges from each write to its read, and from the client's earlier operation to the wrong one.
fn path(breach: &Breach, reads: &[(OpId, OpId)]) -> Vec<Edge> {
    let reads = reads.iter().map(|&(read, write)| Edge { from: write, to: read, why: Why::ReadsFrom });
    let earlier = breach.missing.map(|missing| missing.read.unwrap_or(missing.write));
    reads.chain(earlier.map(|from| Edge { from, to: breach.operation, why: Why::ProgramOrder })).collect()
}
