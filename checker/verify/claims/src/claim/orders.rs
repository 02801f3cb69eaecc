//! Claims about the orders that a model forces. They have the meaning of a certificate's cycles and one-step violations, and are
//! true of the whole history or of a closed counterexample.

use serde::{Deserialize, Serialize};
use tribunal_history::evidence::{Assumption, Branch, Edge, OneStep, Why, rules};
use tribunal_history::history::OpId;

/// One operation comes before another.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Arrow {
    pub from: OpId,
    pub to: OpId,
    pub why: Ground,
}

/// Why it does.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Ground {
    ProgramOrder,
    RealTime,
    ReadsFrom,
    /// Through a lock, or by vector clocks.
    Sync,
    Derived {
        rule: String,
        because: Vec<OpId>,
    },
}

impl From<&Edge> for Arrow {
    fn from(edge: &Edge) -> Self {
        let why = match &edge.why {
            Why::ProgramOrder => Ground::ProgramOrder,
            Why::RealTime => Ground::RealTime,
            Why::ReadsFrom => Ground::ReadsFrom,
            Why::Derived { rule, because } => {
                Ground::Derived { rule: (*rule).to_owned(), because: because.clone() }
            }
            _ => Ground::Sync,
        };
        Self { from: edge.from, to: edge.to, why }
    }
}

impl Arrow {
    /// The same as an edge of a certificate, unless its rule is unknown.
    pub fn edge(&self) -> Option<Edge> {
        let why = match &self.why {
            Ground::ProgramOrder => Why::ProgramOrder,
            Ground::RealTime => Why::RealTime,
            Ground::ReadsFrom => Why::ReadsFrom,
            Ground::Sync => Why::Sync,
            Ground::Derived { rule, because } => Why::Derived {
                rule: rules::ALL.iter().find(|known| *known == rule)?,
                because: because.clone(),
            },
        };
        Some(Edge { from: self.from, to: self.to, why })
    }
}

/// A cycle of forced orders, and the orders that it is derived from.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Forced {
    pub edges: Vec<Arrow>,
    pub lemmas: Vec<Arrow>,
}

impl Forced {
    pub(super) fn branch(&self, given: &[Assumption]) -> Option<Branch> {
        let convert = |arrows: &[Arrow]| -> Option<Vec<Edge>> { arrows.iter().map(Arrow::edge).collect() };
        Some(Branch { given: given.to_vec(), edges: convert(&self.edges)?, lemmas: convert(&self.lemmas)? })
    }
}

/// A cycle for each source that a repeated value may have, or for each order of two operations.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Cases {
    pub cases: Vec<Conditional>,
}

/// A cycle that is forced under some assumptions.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Conditional {
    pub given: Vec<Assumption>,
    #[serde(flatten)]
    pub cycle: Forced,
}

/// A rule that one operation breaks, together with some others.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Rule {
    /// As in a certificate: `stale-read`.
    pub rule: String,
    pub operation: OpId,
    pub with: Vec<OpId>,
}

impl Rule {
    /// The rule, if there is one of that name.
    pub fn kind(&self) -> Option<OneStep> {
        OneStep::ALL.iter().copied().find(|kind| kind.name() == self.rule)
    }
}
