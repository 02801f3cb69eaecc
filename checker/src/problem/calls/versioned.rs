//! Versions of typed calls: the position of each call as the system reports it. As in recorded histories, they settle the order
//! before any search.

use super::by_parts::parts_of;
use super::{Call, Timing, timings};
use crate::history::versions::{Claim, Interval, Unplaced, settle};
use crate::history::{Clash, OpId, Outcome};
use crate::spec::SequentialSpec;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

/// Two calls whose versions contradict each other, or the times.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VersionClash {
    /// The calls, by their indices.
    pub calls: [usize; 2],
    /// One sentence, without its full stop.
    pub text: String,
}

/// Calls with the operations and results of a specification.
type CallsOf<S> = Vec<Call<<S as SequentialSpec>::Op, <S as SequentialSpec>::Ret>>;

/// The calls, rewritten by their versions: each call that returned takes effect at one instant, in the order of the versions. Any
/// order that explains the new calls also explains the original ones, and agrees with all versions. `None` if a call that
/// returned has no version, because then there is nothing to settle.
///
/// Each write makes one version of its part of the object ([`SequentialSpec::partition`]), or of all parts together. A read saw
/// everything up to its version. No version is skipped, unless a call of unknown outcome can have made it or `skips` says that
/// the system leaves numbers out. `is_read` marks further calls that only read.
///
/// # Errors
/// If two calls made the same version, versions go back in real time, or no call can have made a version.
///
/// # Complexity
/// O(n log n).
pub(super) fn settle_calls<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    versions: &[Option<i64>],
    skips: bool,
    names: &BTreeMap<u64, String>,
    is_read: &[bool],
) -> Option<Result<CallsOf<S>, VersionClash>> {
    let parts = parts_of(spec, calls);
    let object = |call: usize| parts[call];
    let observes = |call: usize| {
        let Call { op, ret, outcome, .. } = &calls[call];
        is_read.get(call) == Some(&true)
            || spec.observes(op, ret.as_ref().filter(|_| *outcome == Outcome::Ok))
    };

    Some(match settle_timings(&timings(calls), versions, skips, &object, &observes)? {
        Ok(timings) => {
            let mut settled = calls.to_vec();
            for (call, timing) in settled.iter_mut().zip(timings) {
                (call.start, call.end) = (timing.start, timing.end);
            }
            Ok(settled)
        }
        Err(clash) => {
            let who = |process| names.get(&process).cloned().unwrap_or_else(|| format!("P{process}"));
            let name = |call: usize| format!("{}'s {:?}", who(calls[call].process), calls[call].op);
            Err(describe(clash, versions, &name))
        }
    })
}

/// The new times of the calls. The functions say which part of the object a call works on, and whether it only reads.
fn settle_timings(
    calls: &[Timing],
    versions: &[Option<i64>],
    skips: bool,
    object: &dyn Fn(usize) -> u64,
    observes: &dyn Fn(usize) -> bool,
) -> Option<Result<Vec<Timing>, Clash>> {
    let (mut claims, mut unplaced) = (Vec::new(), Vec::new());
    for (index, call) in calls.iter().enumerate() {
        let (object, observes, op) = (object(index), observes(index), OpId::from_index(index));
        if call.outcome == Outcome::Ok {
            let version = versions.get(index).copied().flatten()?;
            claims.push(Claim { object, version, observes, start: call.start, op, end: call.end });
        } else {
            let writes = call.outcome == Outcome::Info && !observes;
            unplaced.push(Unplaced { object, writes, start: call.start, op });
        }
    }
    if claims.is_empty() {
        return None;
    }

    Some(settle(claims, &unplaced, skips).and_then(|intervals| {
        let mut settled = calls.to_vec();
        for Interval { op, start, end } in intervals {
            let call = &mut settled[op.index()];
            (call.start, call.end) = (start, if call.outcome == Outcome::Ok { end } else { start });
        }

        // Times of one process may touch; its calls are still one after the other.
        let order = super::program_order(calls).unwrap_or_default();
        let instant = |call: u32| settled[call as usize].start;
        let returned = |&&call: &&u32| calls[call as usize].outcome == Outcome::Ok;
        let order = order.iter().filter(returned).copied();
        // For each process and object its last call.
        let mut last: FxHashMap<(u64, u64), u32> = FxHashMap::default();
        for call in order {
            if let Some(before) = last.insert((calls[call as usize].process, object(call as usize)), call)
                && instant(before) > instant(call)
            {
                return Err(Clash::RealTime(OpId(before), OpId(call)));
            }
        }
        Ok(settled)
    }))
}

fn describe(clash: Clash, versions: &[Option<i64>], name: &dyn Fn(usize) -> String) -> VersionClash {
    let (Clash::SameVersion(a, b) | Clash::RealTime(a, b) | Clash::Skipped(a, b, _)) = clash;
    let calls = [a.index(), b.index()];
    let version = |call: usize| versions.get(call).copied().flatten().unwrap_or(0);
    let [a, b] = calls.map(|call| format!("{} (version {})", name(call), version(call)));

    let text = match clash {
        Clash::SameVersion(..) => format!("{a} and {b} both made that version"),
        Clash::RealTime(..) => {
            format!("{a} ended before {b} began, but the versions put them in the other order")
        }
        Clash::Skipped(_, _, skipped) => format!(
            "nobody can have made version {skipped}, between {a} and {b}: no operation of unknown outcome is left that \
             began in time"
        ),
    };
    VersionClash { calls, text }
}
