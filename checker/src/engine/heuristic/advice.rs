//! What to record so that a history without a verdict becomes easy.

use crate::history::{Function, History, OpId, Outcome};
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::versions;
use crate::spec::SpecKind;
use crate::verdict::Decision;
use rustc_hash::FxHashSet;

/// Only this many operations are examined, because a limit has been reached already.
const SAMPLE: usize = 1 << 12;
/// This many operations in flight are worth a note.
const CROWD: usize = 16;

/// Notes for a verdict that is unknown because the search was too long. Each names a cause that the history has, and its remedy.
pub(crate) fn advice(history: &History, model: Model, spec: SpecKind, verdict: &Decision) -> Vec<String> {
    if history.is_picture()
        || !matches!(verdict, Decision::Unknown(unknown) if unknown.reason != Stop::Interrupted)
    {
        return Vec::new();
    }
    let ops: Vec<OpId> =
        history.ops().take(SAMPLE).filter(|&op| history.outcome(op) != Outcome::Fail).collect();
    let (mut written, mut repeats, mut sums) = (FxHashSet::default(), false, false);
    let (mut removes, mut overwrites) = (false, false);
    let mut has_removals = false;
    for &op in &ops {
        let mut read = FxHashSet::default();
        for micro in history.micros(op).take(16) {
            match micro.function {
                Function::Write
                | Function::Enqueue
                | Function::Push
                | Function::Insert
                | Function::Append => {
                    repeats |= !written.insert((micro.key(), micro.value));
                    overwrites |= micro.function == Function::Write && !read.contains(&micro.key());
                }
                Function::Add if spec == SpecKind::Set => {
                    repeats |= !written.insert((micro.key(), micro.value));
                }
                Function::Remove if model.is_replicated() => has_removals = true,
                Function::Transfer | Function::Inc => sums = true,
                Function::Dequeue | Function::Pop | Function::Poll => {
                    removes |= history.outcome(op) == Outcome::Info;
                }
                Function::Read => drop(read.insert(micro.key())),
                _ => {}
            }
        }
    }
    let is_open = |&op: &OpId| history.outcome(op) == Outcome::Info && !history.changed_nothing(op);
    let answered = || ops.iter().filter(|&&op| history.is_timed() && history.outcome(op) == Outcome::Ok);
    let ends: FxHashSet<_> = answered().map(|&op| (history.process(op), history.end(op))).collect();
    let touching = answered().filter(|&&op| ends.contains(&(history.process(op), history.start(op)))).count();
    let in_flight = ops.get(ops.len() / 2).map_or(0, |&middle| {
        let now = history.start(middle);
        answered().filter(|&&op| history.start(op) <= now && now <= history.end(op)).count()
    });
    let is_versioned = versions::are_judged(history, model) || versions::name_sources(history, model, spec);
    let causes = [
        (
            repeats && is_versioned,
            "values repeat, and the versions do not name the write of each read: record one for every successful operation, or write each value once",
        ),
        (
            repeats && spec != SpecKind::Custom && !is_versioned,
            "values repeat: write each value once, so that each read names its write. Most such histories need no search",
        ),
        (
            has_removals,
            "a read does not tell whether an absent element was removed or not yet seen: add unique elements, and remove each at most once",
        ),
        (
            sums,
            "sums do not tell which operations they are made of: append a unique id to a list for each change, and read the lists",
        ),
        (
            (repeats || sums) && ops.iter().any(is_open),
            "a change of unknown outcome may take effect at any later time: record \"fail\" where it certainly did not happen",
        ),
        (
            removes,
            "a removal of unknown outcome may have taken any value: give it a longer timeout, or drain the object at the end",
        ),
        (
            overwrites && matches!(model, Model::Isolation(_)),
            "a write does not tell which value it replaces: read each key before the write, or append to lists",
        ),
        (
            4 * touching > ops.len() && model.needs_times(),
            "the clock is coarse, so many operations start when the last one of their process ends: record finer times",
        ),
        (
            in_flight > CROWD && (repeats || sums),
            "many operations overlap, and each one can double the work: use more keys, or fewer clients",
        ),
        (
            !history.is_timed() && matches!(model, Model::Sequential | Model::Isolation(_)),
            "there are no times: record \"start\" and \"end\". The model does not need them, but they show the search where to look",
        ),
    ];
    causes.into_iter().filter(|cause| cause.0).map(|cause| cause.1.into()).collect()
}
