//! The claims, as data. `docs/schema/result.schema.json` describes their JSON.

pub(crate) mod objects;
pub(crate) mod orders;
pub(crate) mod reason;
pub(crate) mod reported;
pub(crate) mod transactions;

use objects::{Counterexample, Hint, Legal, Order, Row, Split, Transfers};
use orders::{Arrow, Cases, Conditional, Forced, Rule};
use reason::Reason;
use reported::Reported;
use serde::{Deserialize, Serialize};
use transactions::{Anomaly, Count};
use tribunal_history::evidence::{Branch, Refutation};
use tribunal_history::history::{Datum, History, MicroOp, OpId, Outcome, Value};

/// A longer value is not repeated in a [`Step`].
const LONGEST: usize = 200;

/// A statement about a history that violates a model. A claim may rest on earlier claims of its list.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "claim", rename_all = "kebab-case")]
pub enum Claim {
    /// What a step of an operation read or wrote.
    Step(Step),
    /// These operations violate the model by themselves.
    Counterexample(Counterexample),
    /// This operation is to blame: with another result, or by waiting for its lock, it would repair the violation.
    Misfit { operation: OpId },
    /// Why a result is impossible in every order.
    Reason(Reason),
    /// A legal order up to a result that does not fit, with the states on the way.
    Order(Order),
    /// In each order of two operations, a later one finds the wrong value.
    Split(Split),
    /// Another result would have been legal.
    Legal(Legal),
    /// The model orders two operations.
    Precedes(Arrow),
    /// The model forces orders that form a cycle.
    Forced(Forced),
    /// The same in each of the cases that the history leaves open.
    Cases(Cases),
    /// One operation breaks a rule of the model.
    Rule(Rule),
    /// The recorded changes of a key.
    Row(Row),
    /// A fact that helps to find the cause.
    Hint(Hint),
    /// An anomaly of transactions, with its name and its evidence.
    Anomaly(Anomaly),
    /// The transfers that lead to a wrong total.
    Transfers(Transfers),
    /// Further anomalies, which share no read.
    Count(Count),
    /// What a system reports itself contradicts its model: revisions, offsets, tails, timestamps, or the events of a protocol.
    Reported(Reported),
}

impl Claim {
    /// The claim that these cycles prove a violation.
    pub fn of_branches(branches: &[Branch]) -> Self {
        let conditional = |Branch { given, edges, lemmas }: &Branch| {
            let [edges, lemmas] = [edges, lemmas].map(|edges| edges.iter().map(Arrow::from).collect());
            Conditional { given: given.clone(), cycle: Forced { edges, lemmas } }
        };

        match branches {
            [only] if only.given.is_empty() => Self::Forced(conditional(only).cycle),
            _ => Self::Cases(Cases { cases: branches.iter().map(conditional).collect() }),
        }
    }

    /// The cycles of a claim about forced orders, unless one of its rules is unknown.
    pub fn branches(&self) -> Option<Vec<Branch>> {
        match self {
            Self::Forced(cycle) => Some(vec![cycle.branch(&[])?]),
            Self::Cases(Cases { cases }) => cases.iter().map(|case| case.cycle.branch(&case.given)).collect(),
            _ => None,
        }
    }

    /// The same as a certificate.
    pub fn refutation(&self) -> Option<Refutation> {
        match self {
            Self::Forced(cycle) => {
                cycle.branch(&[]).map(|Branch { edges, lemmas, .. }| Refutation::Cycle { edges, lemmas })
            }
            _ => self.branches().map(Refutation::Cases),
        }
    }
}

/// A step of an operation, counted from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Debug)]
pub struct At {
    pub operation: OpId,
    pub step: usize,
}

impl At {
    /// The first step of an operation.
    pub fn first(operation: OpId) -> Self {
        Self { operation, step: 0 }
    }

    /// All steps of an operation.
    pub fn each(history: &History, operation: OpId) -> impl Iterator<Item = (Self, MicroOp)> + Clone {
        history.micros(operation).enumerate().map(move |(step, micro)| (Self { operation, step }, micro))
    }

    /// The step, if the history has it.
    pub fn get(self, history: &History) -> Option<MicroOp> {
        (self.operation.index() < history.len()).then(|| history.micros(self.operation).nth(self.step))?
    }
}

/// A step as it was recorded.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Step {
    #[serde(flatten)]
    pub at: At,
    pub function: String,
    /// The key or the lock; null for the only one.
    pub key: Datum,
    /// The value as JSON text. Absent if it is long, or was not recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// `ok`, `fail` or `info`.
    pub outcome: String,
}

impl Step {
    /// Looks a step up.
    pub fn of(history: &History, at: At) -> Option<Self> {
        let micro = at.get(history)?;
        let name = match (micro.key(), micro.lock()) {
            (Some(key), _) => history.key_name(key),
            (_, Some(lock)) => history.lock_name(lock),
            _ => Value::NULL,
        };
        let outcome = match history.outcome(at.operation) {
            Outcome::Ok => "ok",
            Outcome::Fail => "fail",
            Outcome::Info => "info",
        };
        let value = history.values().get(micro.value).map(|value| value.to_string());

        Some(Self {
            at,
            function: micro.function.name().to_owned(),
            key: history.values().get(name).unwrap_or(Datum::Null),
            value: value.filter(|text| text.len() <= LONGEST),
            outcome: outcome.to_owned(),
        })
    }
}

/// The operations that a report of these claims lists, ascending: those of their steps.
pub fn shown(claims: &[Claim]) -> Vec<OpId> {
    let of_step = |claim: &Claim| if let Claim::Step(step) = claim { Some(step.at.operation) } else { None };
    let mut shown: Vec<OpId> = claims.iter().filter_map(of_step).collect();
    shown.sort_unstable();
    shown.dedup();
    shown
}

/// The operations that a report of these claims lists, and those that their proofs name, ascending.
pub fn cited(claims: &[Claim]) -> Vec<OpId> {
    let mut cited = shown(claims);
    for claim in claims {
        match claim {
            Claim::Reason(reason) => cited.extend(reason.because.operations()),
            Claim::Rule(rule) => cited.extend(&rule.with),
            _ => cited.extend(claim.refutation().iter().flat_map(Refutation::named)),
        }
    }

    cited.sort_unstable();
    cited.dedup();
    cited
}
