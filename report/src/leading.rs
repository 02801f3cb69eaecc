//! The models that a profile leads with, and the sentence that says which of them hold.

use crate::Anomalies;
use crate::mark::Mark;
use crate::notation::count;
use crate::record::{Record, VerdictKind};
use crate::relevance::{CORE, Relevance};
use tribunal_history::history::History;
use tribunal_history::model::{Model, implied};

/// More models than this are counted instead of named.
const NAMED: usize = 3;

/// The models that a profile shows by default, with their marks.
pub(crate) struct LeadingModels(Vec<(Model, Mark)>);

impl LeadingModels {
    pub(crate) fn of(records: &[Record]) -> Self {
        let leading = Vec::from_iter(records.iter().filter(|record| is_leading(record)).filter_map(entry));
        if !leading.is_empty() {
            return Self(leading);
        }
        Self(records.iter().filter_map(entry).filter(|entry| entry.1 != Mark::Inapplicable).collect())
    }

    pub(crate) fn contains(&self, model: Model) -> bool {
        self.0.iter().any(|entry| entry.0 == model)
    }

    pub(crate) fn marks(&self) -> &[(Model, Mark)] {
        &self.0
    }

    /// Those that hold, and that no other one of them implies.
    pub(crate) fn strongest(&self) -> Vec<Model> {
        let holding = self.marked(&[Mark::Holds, Mark::HardlyTested]);
        let is_implied = |model| holding.iter().any(|&other| is_stronger(other, model));
        holding.iter().copied().filter(|&model| !is_implied(model)).collect()
    }

    /// Those that are violated, and that imply no other one of them.
    pub(crate) fn weakest(&self) -> Vec<Model> {
        let violated = self.marked(&[Mark::Violated]);
        let follows = |model| violated.iter().any(|&other| is_stronger(model, other));
        violated.iter().copied().filter(|&model| !follows(model)).collect()
    }

    /// `fifo holds; causal and client-centric do not`.
    pub(crate) fn gist(&self) -> String {
        let strongest = self.strongest();
        let weakest = self.weakest();
        let hold = if strongest.len() == 1 { "holds" } else { "hold" };
        let do_not = if weakest.len() == 1 { "does not" } else { "do not" };
        let is_violated_core =
            |(model, mark): &(Model, Mark)| CORE.contains(model) && *mark == Mark::Violated;

        match (strongest.is_empty(), weakest.is_empty()) {
            (false, true) => format!("{} {hold}", names(&strongest)),
            (false, false) => format!("{} {hold}; {} {do_not}", names(&strongest), names(&weakest)),
            (true, false) if self.0.iter().all(is_violated_core) => "no core model holds".into(),
            (true, false) => format!("{} {do_not} hold", names(&weakest)),
            (true, true) => "no main model was tested and decided".into(),
        }
    }

    pub(crate) fn marked(&self, marks: &[Mark]) -> Vec<Model> {
        self.0.iter().filter(|entry| marks.contains(&entry.1)).map(|entry| entry.0).collect()
    }
}

fn entry(record: &Record) -> Option<(Model, Mark)> {
    Some((record.model.parse().ok()?, Mark::of(record)))
}

/// Whether headlines and tables show a result: it is required, or its model is a main one and applies.
pub(crate) fn is_leading(record: &Record) -> bool {
    !record.is_optional
        || record.relevance() == Relevance::Main && record.verdict != VerdictKind::Inapplicable
}

pub fn has_locks(history: &History) -> bool {
    history.ops().any(|op| history.function(op).is_sync())
}

/// Whether there are anomalies of a kind that has the name of this model, or of one of its guarantees.
pub(crate) fn is_counted<'a>(model: Model, counts: impl Iterator<Item = &'a Anomalies>) -> bool {
    let is_its_own = |named: Model| match (model, named) {
        (Model::Session(all), Model::Session(one)) => all.contains(one),
        _ => model == named,
    };
    let found = counts.flat_map(|all| &all.counts).filter(|(_, count)| **count > 0);
    found.filter_map(|(kind, _)| kind.name().parse().ok()).any(is_its_own)
}

/// This only chooses which verdicts to name, so the conditions of an implication do not matter.
fn is_stronger(model: Model, other: Model) -> bool {
    model != other
        && match (model, other) {
            (Model::Isolation(level), Model::Isolation(other)) => level.implies(other),
            _ => implied(model, |_| true).contains(&other),
        }
}

/// `a`, `a and b`, `a, b and c`, or `4 models`.
fn names(models: &[Model]) -> String {
    match models {
        _ if models.len() > NAMED => count(models.len(), "model"),
        [others @ .., last] if !others.is_empty() => {
            format!("{} and {last}", Vec::from_iter(others.iter().map(Model::to_string)).join(", "))
        }
        _ => models.iter().map(Model::to_string).collect(),
    }
}
