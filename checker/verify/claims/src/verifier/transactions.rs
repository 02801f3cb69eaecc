//! Checks anomalies of transactions: each cited step, each edge, the level that they refute, and the name.

mod edges;
pub(super) mod names;
mod reads;

use super::Verifier;
use super::facts::{Checked, Fault, are_distinct, refuted, require};
use crate::claim::At;
use crate::claim::transactions::{Anomaly, Count, Evidence};
use crate::numbered::Transactions;
use edges::Observed;
use names::{forbids, name_by_definition, of_evidence};
use tribunal_history::history::{MicroOp, OpId};
use tribunal_history::isolation::{self, Level, Proof, Refuted, Violation, has_looks, meant_by};
use tribunal_transactions::verify::{Allowance, Fault as Unproved, has_order};

/// The steps of the search that confirms a violation without a small proof, and the further steps for each transaction.
const STEPS: u64 = 1 << 24;
const STEPS_EACH: u64 = 1 << 6;

/// Among at most this many transactions, a search of so many steps is repeated without the reads of the blamed one.
const SEARCHED_FOR_BLAME: usize = 10;
const STEPS_FOR_BLAME: u64 = 1 << 16;

impl From<Unproved> for Fault {
    fn from(fault: Unproved) -> Self {
        match fault {
            Unproved::Refuted(why) => Self::Refuted(why),
            Unproved::Unverified(why) => Self::Unverified(why),
        }
    }
}

impl Verifier<'_> {
    fn numbered(&self) -> Result<&Transactions, Fault> {
        self.transactions().ok_or_else(|| refuted("the history is not one of transactions"))
    }

    pub(super) fn anomaly(&self, claim: &Anomaly) -> Checked {
        let Anomaly { name, is_weakest, evidence, commits, .. } = claim;
        let numbered = self.numbered()?;
        let asked = meant_by(&self.history, self.model).ok_or_else(|| refuted("the model is no level"))?;
        let level = Level::from_name(&claim.level).ok_or_else(|| refuted("there is no such level"))?;
        let are_known = claim.operations().iter().all(|&op| numbered.number(op).is_some());
        require(are_known, "it names an operation that is no transaction")?;
        require(commits.is_empty() || !evidence.cycles().is_empty(), "only a cycle rests on commits")?;

        // Without scans, repeatable read and serializable are one level.
        let has_scans = has_looks(&self.history);
        let meant = |level: Level| if has_scans { level } else { level.of_items() };
        require(meant(asked).implies(level), "the model allows more than the level that is refuted")?;
        let mut below = level.below().filter(|&weaker| meant(weaker) != level && meant(weaker) == weaker);

        match evidence {
            Evidence::Read { read, fault } => {
                reads::check(&self.history, numbered, level, *read, *fault)?;
                require(forbids(numbered, level, claim), "the level allows that read")?;
            }
            Evidence::Cycle(_) | Evidence::Cases { .. } => {
                Observed::new(numbered, commits)?.evidence(evidence, &mut Vec::new())?;
                require(forbids(numbered, level, claim), "the level allows such a cycle")?;
            }
            Evidence::Count { count, with, is_alone } => self.wrong_count(level, *count, with, *is_alone)?,
            Evidence::Search(named) => {
                require(!has_an_order(numbered, level, named)?, "some commit order explains their reads")?;
            }
        }

        if *is_weakest {
            let is_refuted = |weaker: Level| match evidence {
                Evidence::Search(named) => has_an_order(numbered, weaker, named) != Ok(true),
                Evidence::Count { .. } => true,
                _ => forbids(numbered, weaker, claim),
            };
            require(!below.any(is_refuted), "it may break a weaker level too")?;
        }

        // Earlier releases had only the names of certificates, for which a missing row is a value that nobody wrote.
        let defined = [
            name_by_definition(&self.history, numbered, level, evidence),
            of_evidence(numbered, level, evidence).map(isolation::Anomaly::name),
        ];
        require(defined.contains(&name.as_deref()), "the evidence does not meet the definition of that name")
    }

    /// Checks that the evidence of an anomaly falls with a result of the transaction `op`.
    pub(super) fn blamed_transaction(&self, anomaly: &Anomaly, op: OpId) -> Checked {
        let numbered = self.numbered()?;
        let mut suspects: Vec<OpId> = match anomaly.evidence {
            Evidence::Read { read, .. } => vec![read.operation],
            _ => numbered.reads(anomaly).iter().map(|read| read.operation).collect(),
        };
        // Only the order that the store recorded for the writes can be wrong then.
        if suspects.is_empty() {
            suspects = anomaly.operations();
        }
        require(suspects.contains(&op) && self.happened(op), "the anomaly rests on no result of it")?;

        // A search does not say which reads it needs.
        if let (Evidence::Search(named), Some(level)) = (&anomaly.evidence, Level::from_name(&anomaly.level))
            && named.len() <= SEARCHED_FOR_BLAME
        {
            let repairs = |op: &OpId| {
                let others: Vec<u32> = named
                    .iter()
                    .filter(|&other| other != op)
                    .filter_map(|&other| numbered.number(other))
                    .collect();
                has_order(&numbered.history, level, &others, STEPS_FOR_BLAME)
            };
            let is_innocent =
                repairs(&op) == Some(false) && named.iter().any(|other| repairs(other) == Some(true));
            require(!is_innocent, "no other result of it repairs the anomaly")?;
        }
        Ok(())
    }

    fn wrong_count(&self, level: Level, count: At, with: &[OpId], is_alone: bool) -> Checked {
        let history = &*self.history;
        let key = count.get(history).and_then(MicroOp::key);
        let key = key
            .filter(|key| isolation::is_count(history, key.0))
            .ok_or_else(|| refuted("that is no count"))?;

        let with = with.iter().map(|op| op.0).collect();
        let violation = Violation {
            anomaly: isolation::Anomaly::WrongCount,
            level,
            key: is_alone.then_some(key.0),
            proof: Proof::Read { reader: count.operation.0, position: count.step as u32, with },
        };
        Ok(isolation::refutes(history, level, &Refuted(Box::new(violation)), Allowance::FULL)?)
    }

    pub(super) fn count(&self, Count { others }: &Count) -> Checked {
        let numbered = self.numbered()?;
        let first = self.anomaly.as_ref().ok_or_else(|| refuted("there is no first anomaly"))?;
        others.iter().try_for_each(|other| self.anomaly(other))?;

        let reads: Vec<Vec<At>> = others.iter().chain([first]).map(|one| numbered.reads(one)).collect();
        let are_separate =
            reads.iter().all(|reads| !reads.is_empty()) && are_distinct(reads.iter().flatten());
        require(are_separate, "two anomalies rest on the same read")
    }
}

/// Whether some commit order explains the reads of the named transactions.
fn has_an_order(numbered: &Transactions, level: Level, named: &[OpId]) -> Result<bool, Fault> {
    let named: Vec<u32> = named.iter().filter_map(|&op| numbered.number(op)).collect();
    let steps = STEPS + STEPS_EACH * numbered.history.len() as u64;
    has_order(&numbered.history, level, &named, steps)
        .ok_or_else(|| Fault::Unverified("the transactions have too many orders to be searched".into()))
}
