//! Checks that the blamed operation is not innocent.
//!
//! A proof that one result is impossible leaves no choice. Otherwise another result of the operation must repair the counterexample.
//! That it would be repaired without the operation is not enough: so it would without the write that a stale read missed.

use super::Verifier;
use super::facts::{Checked, Fault, require};
use super::parts::{RESULT, altered};
use crate::claim::objects::{Alteration, Counterexample};
use crate::claim::orders::{Forced, Ground};
use crate::claim::reported::Reported;
use crate::claim::{At, Claim};
use std::cell::OnceCell;
use tribunal_history::history::{Function, History, OpId, Outcome};
use tribunal_history::model::Model;
use tribunal_history::spec::named::Returns;
use tribunal_history::spec::{SpecKind, has_result};

/// What the accepted claims say about blame.
#[derive(Default, Debug)]
pub(super) struct Suspects {
    /// The operations that a proof shows to be wrong by themselves.
    proved: Vec<OpId>,
    /// Those at which an order ends, or whose results it corrects. A report blames only one.
    marked: Vec<OpId>,
    /// Those that a proof rests on.
    cited: Vec<OpId>,
    /// The proof is about revisions, offsets or timestamps, which even a write reports.
    is_reported: bool,
    /// Whether any one result repairs the counterexample.
    is_repairable: OnceCell<bool>,
}

impl Suspects {
    pub(super) fn note(&mut self, claim: &Claim) {
        match claim {
            Claim::Counterexample(_) => self.is_repairable = OnceCell::new(),
            Claim::Reason(reason) => self.proved = vec![reason.operation],
            Claim::Rule(rule) => self.proved = vec![rule.operation],
            Claim::Reported(Reported::Impossible { operation, .. }) => self.proved = vec![*operation],
            Claim::Reported(Reported::Versions(clash)) => self.proved = vec![clash.first.0, clash.second.0],
            Claim::Reported(_) => self.is_reported = true,
            Claim::Forced(forced) => self.cite(forced),
            Claim::Cases(proof) => proof.cases.iter().for_each(|case| self.cite(&case.cycle)),
            Claim::Legal(legal) => self.marked.push(legal.operation),
            Claim::Order(order) => {
                self.marked.push(order.misfit);
                self.cited.push(order.misfit);
            }
            _ => {}
        }
    }

    fn cite(&mut self, forced: &Forced) {
        for arrow in forced.edges.iter().chain(&forced.lemmas) {
            self.cited.extend([arrow.from, arrow.to]);
            if let Ground::Derived { because, .. } = &arrow.why {
                self.cited.extend(because);
            }
        }
    }
}

impl Verifier<'_> {
    /// Whether an accepted claim narrows down who is to blame. Without one, any operation with a result passes, because a stored
    /// result omits long proofs.
    pub fn has_proof(&self) -> bool {
        let Suspects { proved, cited, .. } = &self.suspects;
        self.counterexample.is_some() || self.anomaly.is_some() || !proved.is_empty() || !cited.is_empty()
    }

    pub(super) fn misfit(&self, op: OpId) -> Checked {
        let Suspects { proved, marked, cited, is_reported, .. } = &self.suspects;
        self.known([op])?;
        require(self.history.outcome(op) != Outcome::Fail, "a failed operation has no result")?;
        require(marked.iter().all(|&other| other == op), "other claims blame another operation")?;

        if !proved.is_empty() {
            return require(proved.contains(&op), "the proof is about another operation");
        }
        if let Some(anomaly) = &self.anomaly {
            return self.blamed_transaction(anomaly, op);
        }
        if *is_reported || self.history.is_picture() {
            return Ok(());
        }
        require(self.may_be_wrong(op), "the operation has no result that could be wrong")?;

        if let Some(part) = &self.counterexample {
            let counts = part.operations.contains(&op) && !part.pending.contains(&op);
            require(counts, "its result is not in the counterexample")?;
            if self.repairs(part, op)? || self.had_more_orders(&part.operations) {
                return Ok(());
            }

            // A counterexample that is not minimal may have two wrong results.
            require(!self.is_repairable(part), "no other result of it repairs the counterexample")?;
        }
        require(cited.is_empty() || cited.contains(&op), "the proof does not rest on the operation")
    }

    /// Whether an operation has a result that the model restricts.
    fn may_be_wrong(&self, op: OpId) -> bool {
        let history = &*self.history;
        let is_plain_lock = self.spec == SpecKind::Mutex
            && history.answer(op) != Some(false)
            && !history.returned(op).is_known();
        let has_own_result = history.answer(op) == Some(false) || history.returned(op).is_known();

        match history.function(op) {
            Function::Acquire if self.model.is_synchronised() && has_own_result => self.happened(op),
            Function::Release if self.model.is_synchronised() => self.happened(op) && history.was_refused(op),
            Function::Acquire if self.model.is_synchronised() || is_plain_lock => {
                self.happened(op) && self.may_overlap_a_hold(op)
            }
            Function::Acquire | Function::Release if self.spec == SpecKind::Register => false,
            // A transaction might have aborted.
            _ if matches!(self.model, Model::Isolation(_)) => self.happened(op),
            _ => has_result(history, self.spec, op),
        }
    }

    /// Whether the lock may have been held when an acquire got it.
    fn may_overlap_a_hold(&self, acquire: OpId) -> bool {
        let history = &*self.history;
        let keeps_time = self.model.is_synchronised() && history.is_timed();
        let before = |a: OpId, b: OpId| self.before(a, b) || keeps_time && history.end(a) < history.start(b);
        let is_granted = |op: OpId, function: Function| {
            history.function(op) == function
                && history.micro(op).lock() == history.micro(acquire).lock()
                && self.changes(op, history.micro(op))
        };

        // The last release of each process that came before it.
        let mut releases = vec![None; history.process_count()];
        for op in history.ops().filter(|&op| is_granted(op, Function::Release) && before(op, acquire)) {
            let last = &mut releases[history.client(op).index()];
            *last = last.filter(|&last| before(op, last)).or(Some(op));
        }

        let mut holds = history.ops().filter(|&op| op != acquire && is_granted(op, Function::Acquire));
        holds.any(|hold| {
            let process = history.client(hold);
            let is_over = releases[process.index()].is_some_and(|release| before(hold, release));
            let is_shared =
                history.shared(hold) && history.shared(acquire) && process != history.client(acquire);
            !is_over && !is_shared && !before(acquire, hold)
        })
    }

    fn is_repairable(&self, part: &Counterexample) -> bool {
        let repairs = |&op: &OpId| {
            !part.pending.contains(&op) && self.may_be_wrong(op) && self.repairs(part, op) == Ok(true)
        };
        *self.suspects.is_repairable.get_or_init(|| part.operations.iter().rev().any(repairs))
    }

    /// Whether the counterexample is consistent with some other result of an operation.
    fn repairs(&self, part: &Counterexample, op: OpId) -> Result<bool, Fault> {
        let history = &*self.history;
        let with_pending = |more: &[OpId]| history.subset(&part.operations, &[&part.pending, more].concat());

        // A call on a lock also makes writes visible. It is wrong only if the locks are, whatever was read.
        if self.model.is_synchronised() && history.function(op).is_sync() {
            let mut data = part.operations.clone();
            data.retain(|&other| !history.function(other).is_sync());
            if self.is_consistent(&with_pending(&data))? {
                return Ok(false);
            }
        }

        match self.with_other_result(part, op) {
            Some(other) => self.is_consistent(&other),
            None => Ok(part.needed.contains(&op) || self.is_consistent(&with_pending(&[op]))?),
        }
    }

    /// The counterexample in which an operation still runs, but has the opposite answer or an unknown result. `None` if its result
    /// cannot be told from its effect, or it has no effect.
    fn with_other_result(&self, part: &Counterexample, op: OpId) -> Option<History> {
        let history = &*self.history;
        let steps: Vec<usize> = match history.function(op) {
            Function::Add | Function::Remove | Function::Cas | Function::Enqueue => {
                let opposite = Alteration::Answers(history.answer(op) == Some(false));
                return altered(history, (&part.operations, &part.pending), op, &opposite);
            }
            Function::Txn | Function::Dequeue | Function::Pop | Function::Poll => {
                let reads = At::each(history, op).filter(|(_, step)| step.function.returns_value());
                reads.map(|(at, _)| at.step).collect()
            }
            Function::Call if self.returns_data(op) => vec![RESULT],
            _ => return None,
        };

        let own = OpId::from_index(part.operations.binary_search(&op).ok()?);
        let steps = steps.into_iter().map(|step| (own, step));
        Some(history.subset(&part.operations, &part.pending).without_results(steps))
    }

    /// Whether a call of an extended type changes its object, and returns more than its success.
    fn returns_data(&self, op: OpId) -> bool {
        use Returns::{Entries, List, Number, Set, Value, YesOrNo};

        let name = self.history.values().plain(self.history.micro(op).value);
        let call = self.spec.definition().and_then(|definition| definition.call(&name));
        !self.history.changed_nothing(op)
            && call
                .is_some_and(|call| matches!(call.returns, Entries | List | Number | Set | Value | YesOrNo))
    }
}
