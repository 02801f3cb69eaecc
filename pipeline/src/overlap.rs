//! Clients with several calls in flight: what each model makes of their lanes.

use tribunal_checker::history::History;
use tribunal_checker::model::{Model, clocks};

/// The history that shows a model the order of a client's calls in different lanes, unless times do that, or nothing can.
pub(crate) fn across_lanes(history: &History, model: Model) -> Option<History> {
    match model {
        Model::Eventual => history.with_last_reads_of_clients(),
        _ if clocks::order_lanes(history, model) => history.with_order_of_clients(),
        _ => None,
    }
}

/// Whether a model asks less of the lanes than it would of their clients. Then a violation is real, but a pass needs a warning.
pub(crate) fn is_lenient(history: &History, model: Model) -> bool {
    !history.lanes().is_empty()
        && match model {
            // Each lane gets a view of its own.
            Model::Causal => true,
            // What a crash cut off has time until the next call of its lane.
            Model::PersistentAtomic | Model::RecoverableLinearizable if has_crashes(history) => true,
            _ if model.needs_times() => {
                history.clock_error() > 0 || model.is_in_real_time() && history.has_levels()
            }
            _ => !clocks::order_lanes(history, model),
        }
}

/// Why a model cannot take the lanes of a history.
pub(crate) fn refusal(history: &History, model: Model) -> Option<String> {
    let why = if model.is_synchronised() && history.has_holds_across_lanes() {
        "a client's calls on a lock do not show which acquire each release ends"
    } else if model == Model::TransientAtomic && has_crashes(history) && !history.lanes().is_empty() {
        "a client has no single next call after a crash"
    } else {
        return None;
    };
    Some(format!("overlap does not apply to {model} here, because {why}"))
}

fn has_crashes(history: &History) -> bool {
    history.crashes().next().is_some()
}
