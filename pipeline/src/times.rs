//! Whether the times of a history are measurements.

use tribunal_checker::history::{History, MadeUpTimes};

/// Whether a clock gave the times. Those of a textbook figure, and positions in a list of events, only order
/// the operations. Their differences mean nothing, and there is no clock to give advice on.
pub(crate) fn are_measured(history: &History) -> bool {
    if is_figure(history) {
        return false;
    }

    history.is_timed() && history.made_up_times() != Some(MadeUpTimes::Positions)
}

/// Whether a history is a figure in the notation of textbooks.
pub(crate) fn is_figure(history: &History) -> bool {
    #[cfg(feature = "formats")]
    return tribunal_formats::notation::is_figure(history);
    #[cfg(not(feature = "formats"))]
    {
        _ = history;
        false
    }
}
