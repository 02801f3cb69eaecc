//! What a violation is made of, as the page shows it: operations, and arrows between them with their reasons.

use super::super::explain::{Explanation, Lane, Name};
use super::super::notation::words;
use crate::scene::Scene;
use tribunal_base::sort::Sort;
use tribunal_explain::{Correction, Dependency};
use tribunal_history::evidence::{Edge, Why, rules};
use tribunal_history::history::{Function, History, OpId, Outcome as Effect};

/// A violation of one model.
pub(super) struct Cause {
    /// The headline, without its full stop, and the rest of the paragraph.
    pub(super) sentence: String,
    pub(super) more: String,
    /// Times and ids, as in the log.
    pub(super) marks: std::collections::BTreeMap<OpId, String>,
    /// In the order of the input.
    pub(super) operations: Vec<OpId>,
    /// The operations that do not fit.
    pub(super) guilty: Vec<OpId>,
    /// The operations from left to right.
    pub(super) in_time: Vec<OpId>,
    pub(super) scene: Scene,
    pub(super) arrows: Vec<Arrow>,
    pub(super) cycle: Vec<Dependency>,
    pub(super) cases: Vec<tribunal_explain::Case>,
    /// The operations shown are a violation by themselves.
    pub(super) complete: bool,
    /// What the object held.
    pub(super) lane: Option<Lane>,
    /// What the wrong one should have found.
    pub(super) instead: Option<Correction>,
    /// What operations are called, and did.
    pub(super) names: Vec<Name>,
}

/// One bar of the scene before another.
pub(super) struct Arrow {
    pub(super) ends: (usize, usize),
    /// A word or two.
    pub(super) label: String,
    /// A sentence. Empty for an arrow that is only a reading aid.
    pub(super) sentence: String,
}

impl Arrow {
    fn aid(ends: (usize, usize)) -> Self {
        Self { ends, label: String::new(), sentence: String::new() }
    }

    /// Whether the arrow is part of the proof, not only a reading aid.
    pub(super) fn forced(&self) -> bool {
        !self.sentence.is_empty()
    }
}

/// What a violation is made of.
pub(super) fn cause(told: &Explanation, history: &History) -> Cause {
    let Explanation { operations, guilty, cycle, cases, complete, lane, instead, names, .. } = told.clone();
    let (sentence, more) = (told.headline(), crate::nemesis::more(history, told));
    let marks = operations.iter().map(|&op| (op, told.marks(history, op))).collect();

    let scene = Scene::of(history, told);
    let (in_time, arrows) = (told.in_time(history), arrows(told, history, &scene));
    Cause {
        sentence,
        more,
        marks,
        operations,
        guilty,
        in_time,
        scene,
        arrows,
        cycle,
        cases,
        complete,
        lane,
        instead,
        names,
    }
}

fn arrows(told: &Explanation, history: &History, scene: &Scene) -> Vec<Arrow> {
    let has_lane = told.lane.is_some();
    let mut arrows: Vec<Arrow> = scene.deliveries().map(Arrow::aid).collect();

    for step in &scene.moves {
        let [from, to] = [step.from, step.to].map(|bar| told.did(history, scene.bars[bar].op));
        let sentence = format!("First {from}, and then {to}.");
        arrows.push(Arrow { ends: (step.from, step.to), label: step.label.clone(), sentence });
    }

    // Apart from a path, the lane of states explains it better than arrows. Recorded facts come before conclusions.
    let is_drawn = |edge: &&Edge| !has_lane || told.is_on_path(edge) || told.circle && edge.why == Why::Sync;
    let mut orders: Vec<&Edge> = told.orders.iter().filter(is_drawn).collect();
    orders.sort_by_rank_of(|edge| matches!(edge.why, Why::Derived { .. }));

    for edge in &orders {
        // Where the wrong read got its value is not why it had to see another.
        let is_aid = has_lane && edge.why == Why::ReadsFrom && told.guilty.contains(&edge.to)
            || !told.events.is_empty();
        let ends = scene.ends(edge.from, edge.to);
        arrows.extend(ends.map(|ends| if is_aid { Arrow::aid(ends) } else { arrow(history, edge, ends) }));
    }

    // With a lane, arrows only show how a client came to know of a write.
    for (from, to) in reads_from(history, &told.operations) {
        let is_linked = orders.iter().any(|edge| (edge.from, edge.to) == (from, to));
        if !is_linked && (!has_lane || told.circle && !told.guilty.contains(&to)) {
            arrows.extend(scene.ends(from, to).map(Arrow::aid));
        }
    }
    arrows
}

fn arrow(history: &History, edge: &Edge, ends: (usize, usize)) -> Arrow {
    let (from, to) = (words(history, edge.from), words(history, edge.to));
    let said = |ops: &[OpId]| ops.iter().map(|&op| words(history, op)).collect::<Vec<_>>().join(", then ");
    let (label, why) = match &edge.why {
        Why::ProgramOrder => ("program order", "one process did both, in this order".to_owned()),
        Why::RealTime => ("real time", "the first had ended when the second began".to_owned()),
        Why::ReadsFrom => ("read by", "the second returned what the first wrote".to_owned()),
        Why::Sync => ("synchronised", "synchronisation puts them in this order".to_owned()),
        Why::Derived { rule, because } => derived(rule, because, &from, &to, &said),
    };
    Arrow {
        ends,
        label: label.to_owned(),
        sentence: format!("{from} would have to come before {to}: {why}."),
    }
}

fn derived(
    rule: &str,
    because: &[OpId],
    from: &str,
    to: &str,
    said: &dyn Fn(&[OpId]) -> String,
) -> (&'static str, String) {
    match (rule, because) {
        (rules::OVERWRITTEN, [.., read]) => {
            let read = said(&[*read]);
            ("overwritten", format!("{read} comes after {from}, but returned the value of {to}"))
        }
        (rules::READS_INITIAL, _) => (
            "read initial value",
            "the first returned the initial value, so no write to its key precedes it".into(),
        ),
        (rules::FROM_READ, [source, ..]) => {
            let source = said(&[*source]);
            (
                "read before",
                format!(
                    "the first returned what {source} left, and the second comes after that and would have replaced it"
                ),
            )
        }
        (rules::TRANSITIVE, way) => ("by way of others", format!("by way of {}", said(way))),
        (rules::EXCLUSION, _) => {
            ("excludes", "a hold that comes first has ended before the next begins".into())
        }
        (rules::UNRELEASED, _) => {
            ("never released", "a hold that never ends comes after all that it excludes".into())
        }
        (rules::GUARDED, locks) => {
            ("guarded", format!("through the lock that guards the key: {}", said(locks)))
        }
        _ => ("derived", "by a rule of the model".into()),
    }
}

/// Pairs of a write and an operation that returned its value, if no other shown operation wrote that value.
fn reads_from(history: &History, operations: &[OpId]) -> Vec<(OpId, OpId)> {
    let written = |op: OpId| match history.function(op) {
        Function::Cas if history.answer(op) == Some(false) => None,
        Function::Cas => history.micros(op).nth(1),
        Function::Write | Function::Enqueue | Function::Push | Function::Insert => history.micros(op).next(),
        _ => None,
    };
    let returned = |op: OpId| match history.function(op) {
        Function::Cas if history.answer(op) == Some(false) => None,
        Function::Read | Function::Cas | Function::Dequeue | Function::Pop | Function::Poll => {
            history.micros(op).next().filter(|micro| micro.value.is_known())
        }
        _ => None,
    };
    let mut pairs = Vec::new();
    for &to in operations.iter().filter(|&&op| history.outcome(op) == Effect::Ok) {
        let Some(seen) = returned(to) else { continue };
        let mut sources = operations.iter().copied().filter(|&from| {
            let same = |micro: tribunal_history::history::MicroOp| {
                micro.key() == seen.key() && micro.value == seen.value
            };
            from != to && written(from).is_some_and(same)
        });
        if let (Some(from), None) = (sources.next(), sources.next()) {
            pairs.push((from, to));
        }
    }
    pairs
}
