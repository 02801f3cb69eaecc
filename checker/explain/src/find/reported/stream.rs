//! Streams: the row has the tail, or the fencing token where that is what went wrong.

use super::{Claims, Scene};
use tribunal_claims::{Claim, Reported, Series, StreamBreach};
use tribunal_versions::stream::{Action, Append, Fault, Stream, StreamOutcome, Violation};

pub(super) fn claim(stream: &Stream, found: &Violation, claims: &mut Claims<'_>) -> Scene {
    if let Some(breach) = StreamBreach::of(stream, found) {
        claims.assert(Claim::Reported(Reported::Stream(breach)));
    }

    let acknowledged = |op: usize| match (stream.operation(op).action, stream.operation(op).outcome) {
        (Action::Append(append), StreamOutcome::Done(tail)) => Some((append, tail)),
        _ => None,
    };
    let last = |fits: &dyn Fn(usize, Append<'_>, i64) -> bool| {
        let tail = |op: usize| {
            acknowledged(op).filter(|&(append, tail)| fits(op, append, tail)).map(|one| (one.1, op))
        };
        (0..stream.len()).filter_map(tail).max().map(|last| last.1)
    };

    let (before, series) = match (found.fault, &found.operations[..]) {
        // The append that set the token which the wrong one still uses.
        (Fault::Fence { held: Some(_) }, &[wrong, setter]) => {
            let (asked, since) =
                (acknowledged(wrong).map(|one| one.0.fence), acknowledged(setter).map(|one| one.1));
            (last(&|_, append, tail| Some(append.sets) == asked && Some(tail) < since), Series::Token)
        }
        // The append that left the tail where it was.
        (_, &[wrong]) => {
            (last(&|op, _, _| stream.operation(op).end < stream.operation(wrong).call), Series::Position)
        }
        _ => (None, Series::Position),
    };
    Scene { shown: found.operations.iter().copied().chain(before).collect(), series, counts_wrong: false }
}
