//! Gives the verifier a violation that the steps of a spec have decided. No history can stand for such calls.

use super::recorded;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::engine::{Attempts, ByParts, Call, CallRecording, Searched};
use tribunal_checker::history::{OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SequentialSpec;
use tribunal_claims::calls::has_order;

/// The steps of the spec for any calls, and for each of them. They are far slower than those of a built-in type.
const STEPS: usize = 1 << 14;
const STEPS_EACH: usize = 16;

/// Whether the verifier finds a legal order of calls that the engine has found violated, within a budget of steps.
pub fn has_legal_order(recording: &CallRecording<'_>, model: Model, refutation: &Refutation) -> bool {
    let Refutation::Core { stuck, .. } = refutation else { return false };
    let stuck = stuck.map(OpId::index);

    match recording.searched(model) {
        Searched::Plain(calls) => search(&recording.spec, &calls, model, stuck),
        Searched::CutOff(calls) => search(&Attempts(&recording.spec), &calls, model, stuck),
        Searched::Clash(_) => false,
    }
}

fn search<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    stuck: Option<usize>,
) -> bool {
    let product = ByParts::of_calls(spec, calls);
    let steps = STEPS + STEPS_EACH * calls.len();
    if !product.is_split() {
        return has_order(spec, &recorded(calls.iter()), model, steps) == Some(true);
    }

    // The violation is usually one of a single part, which has far fewer orders than all parts together.
    if let Some(stuck) = stuck {
        let part = spec.partition(&calls[stuck].op);
        let own =
            calls.iter().filter(|call| call.outcome != Outcome::Fail && spec.partition(&call.op) == part);
        if has_order(spec, &recorded(own), model, steps) == Some(false) {
            return false;
        }
    }
    has_order(&product, &recorded(calls.iter()), model, steps) == Some(true)
}
