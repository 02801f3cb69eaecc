//! Whether, for one history, a verdict by one model is also a verdict by another.
//!
//! # Rule
//! It is if the second model's constraints are among those of the first, and both look at the same operations. The
//! [models](crate::model) define the first condition. The second depends on what was recorded, because not every model looks at
//! every feature. So each model has a [`Fingerprint`] of the history: which evidence it uses, and what it lets pass.

use crate::history::{Function, History, OpId, Outcome};
use crate::isolation::{has_looks, level_of};
use crate::model::{Condition, Model, clocks, implied, versions};
use crate::spec::as_registers;

/// Features of a recording, a bit each.
const LOGS: u16 = 1;
const VERSIONS: u16 = 1 << 1;
const INSTALLED: u16 = 1 << 2;
const LISTINGS: u16 = 1 << 3;
const LEVELS: u16 = 1 << 4;
const ODD_CAS: u16 = 1 << 5;
const CLOCKS: u16 = 1 << 6;
/// Versions name the sources of reads, and order the writes of a key.
const SOURCES: u16 = 1 << 7;
const WRITE_ORDER: u16 = 1 << 8;

/// How a model treats the features that a history has.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Fingerprint {
    /// Features that are checked instead of the operations' own order.
    instead: u16,
    /// Features that forbid orders that the model would allow.
    forbids: u16,
    /// Features that allow orders that the model would forbid.
    allows: u16,
}

/// The implications that hold for a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Lattice {
    conditions: Vec<Condition>,
    /// The features that the history has.
    features: u16,
    /// A crash may take back what was done.
    loses: bool,
    /// Some transactions look at all rows that match a condition.
    looks: bool,
    /// Vector clocks count for these models. Any set of session guarantees is like all of them.
    clocked: Vec<Model>,
    /// Versions name the sources of reads, or order the commits, for these models.
    versioned: Vec<Model>,
    /// The clocks only order the lanes of clients, and exact times do that too.
    times_order_lanes: bool,
}

impl Lattice {
    /// The implications for a history.
    #[must_use]
    pub fn of(history: &History) -> Self {
        let all =
            [Condition::Always, Condition::WithoutCas, Condition::WithoutLocks, Condition::UntimedSyncs];
        let conditions = all.into_iter().filter(|condition| condition.holds(history)).collect();
        // A cas that answered "mismatch", or nothing.
        let is_odd = |&op: &OpId| {
            history.function(op) == Function::Cas
                && (history.outcome(op) == Outcome::Info || history.answer(op) == Some(false))
        };
        let features = [
            (LOGS, !history.logs().is_empty()),
            (VERSIONS | INSTALLED, history.has_versions()),
            (SOURCES | WRITE_ORDER, history.has_any_version()),
            (LISTINGS, history.has(Function::Keys)),
            (LEVELS, history.has_levels()),
            (ODD_CAS, history.has(Function::Cas) && history.ops().any(|op| is_odd(&op))),
        ];

        // The models of registers see no tags, so they may order lanes where sequential cannot.
        let registers = history.allows_overlap().then(|| as_registers(history)).flatten();
        let orders_lanes = |model: Model| {
            clocks::order_lanes(registers.as_ref().filter(|_| !model.is_one_view()).unwrap_or(history), model)
        };
        let times_order_lanes = history.clock_error() == 0 && orders_lanes(Model::Causal);
        let is_clocked =
            |&model: &Model| clocks::may_count(history, model) == Some(true) || orders_lanes(model);

        Self {
            times_order_lanes,
            conditions,
            features: features.into_iter().filter(|feature| feature.1).fold(0, |all, (bit, _)| all | bit),
            loses: Model::BufferedDurableLinearizable.may_lose(history),
            looks: has_looks(history),
            versioned: Model::NAMED
                .iter()
                .copied()
                .filter(|&model| {
                    versions::name_sources(history, model)
                        || (model == Model::Sequential
                            && history.has_any_version()
                            && level_of(history, model).is_some())
                })
                .collect(),
            clocked: Model::NAMED.iter().copied().filter(is_clocked).collect(),
        }
    }

    /// How a model treats the history.
    pub(crate) fn fingerprint(&self, model: Model) -> Fingerprint {
        let in_time = model.is_in_real_time() && !(self.loses && model == Model::BufferedDurableLinearizable);
        let (instead, forbids, allows) = match model {
            Model::Session(_) => (LOGS, 0, 0),
            // Transactions' own order of versions; a cas is one that read what it expected, or nothing.
            Model::Isolation(_) => (0, INSTALLED | LISTINGS, ODD_CAS),
            _ if in_time => (0, VERSIONS | SOURCES | WRITE_ORDER, LEVELS),
            _ => (0, 0, 0),
        };
        let like =
            if let Model::Session(_) = model { Model::Session(crate::model::Guarantees::ALL) } else { model };
        let clocks = if self.clocked.contains(&like) { CLOCKS } else { 0 };
        let by_versions = match (self.versioned.contains(&like), versions::order_writes(model)) {
            (false, _) => 0,
            (true, false) => SOURCES,
            (true, true) => SOURCES | WRITE_ORDER,
        };
        let has = |feature: u16| feature & self.features;
        Fingerprint {
            instead: has(instead),
            forbids: has(forbids) | clocks | by_versions,
            allows: has(allows),
        }
    }

    /// Whether a model looks at the versions that the history has.
    pub(crate) fn takes_versions(&self, model: Model) -> bool {
        self.fingerprint(model).forbids & (VERSIONS | INSTALLED | SOURCES) != 0
    }

    /// Whether a model holds operations to the levels that the history has.
    pub(crate) fn takes_levels(&self, model: Model) -> bool {
        self.fingerprint(model).allows & LEVELS != 0
    }

    /// Whether the history, if it satisfies the one model, must satisfy the other; no model implies itself.
    #[must_use]
    pub fn implies(&self, stronger: Model, weaker: Model) -> bool {
        // Levels differ in phantoms only if some transaction looks for them.
        let stronger = match stronger {
            Model::Isolation(level) if !self.looks => Model::Isolation(level.of_items()),
            model => model,
        };
        let (of_stronger, of_weaker) = (self.fingerprint(stronger), self.fingerprint(weaker));
        let by_time = if self.times_order_lanes && stronger.needs_times() { CLOCKS } else { 0 };
        of_stronger.instead == of_weaker.instead
            && of_weaker.forbids & !(of_stronger.forbids | by_time) == 0
            && of_stronger.allows & !of_weaker.allows == 0
            && implied(stronger, |condition| self.conditions.contains(&condition)).contains(&weaker)
    }
}
