//! What to record so that a history without a verdict becomes easy.

use crate::history::{Function, History, OpId, Outcome};
use crate::limits::Stop;
use crate::model::Model;
use crate::spec::SpecKind;
use crate::verdict::Verdict;
use rustc_hash::FxHashSet;

/// Only so many operations are looked at, because a limit has been reached already.
const SAMPLE: usize = 1 << 12;

/// Notes for a verdict that is unknown because the search was too long. Each names a cause that the history has, and its remedy.
pub(crate) fn advice(history: &History, model: Model, spec: SpecKind, verdict: &Verdict) -> Vec<String> {
    if history.is_picture()
        || !matches!(verdict, Verdict::Unknown(unknown) if unknown.reason != Stop::Interrupted)
    {
        return Vec::new();
    }
    let ops: Vec<OpId> =
        history.ops().take(SAMPLE).filter(|&op| history.outcome(op) != Outcome::Fail).collect();
    let (mut written, mut repeats, mut sums) = (FxHashSet::default(), false, false);
    for micro in ops.iter().flat_map(|&op| history.micros(op)).take(16 * SAMPLE) {
        match micro.function {
            Function::Write | Function::Enqueue | Function::Push | Function::Insert | Function::Append => {
                repeats |= !written.insert((micro.key(), micro.value));
            }
            Function::Transfer | Function::Inc => sums = true,
            _ => {}
        }
    }
    let is_open = |&op: &OpId| history.outcome(op) == Outcome::Info && !history.changed_nothing(op);
    let causes = [
        (
            repeats && spec != SpecKind::Custom,
            "values repeat: write each value once, so that each read names its write. Most such histories need no search",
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
            !history.is_timed() && matches!(model, Model::Sequential | Model::Isolation(_)),
            "there are no times: record \"start\" and \"end\". The model does not need them, but they show the search where to look",
        ),
    ];
    causes.into_iter().filter(|cause| cause.0).map(|cause| cause.1.into()).collect()
}
