//! Reads that miss what their own session has written or read. O(n).

use super::Marks;
use super::accesses::{Accesses, Role};
use super::ranking::Ranking;
use tribunal_history::anomalies::AnomalyKind::{MonotonicReads, ReadYourWrites};

pub(super) fn mark(accesses: &Accesses<'_>, ranking: &Ranking, marks: &mut Marks) {
    // For each group, the highest stamp. Those of a later session are higher, so nothing needs to be cleared.
    let mut written = vec![0; ranking.group_count()];
    let mut seen = written.clone();

    accesses.for_each_by_session(|session, access| {
        let stamp = |rank: u32| u64::from(session.0 + 1) << 32 | u64::from(rank);
        let raise = |highest: &mut [u64], write: u32| {
            if let Some(rank) = ranking.rank(write) {
                let highest = &mut highest[ranking.group(rank)];
                *highest = stamp(rank).max(*highest);
            }
        };

        match accesses.role(access) {
            Role::Read => {
                if let Some(rank) = ranking.first_newer(access) {
                    marks.set_if(access, ReadYourWrites, written[ranking.group(rank)] >= stamp(rank));
                    let has_seen = seen[ranking.group(rank)] >= stamp(rank);
                    marks.set_if(access, MonotonicReads, has_seen && !ranking.is_scattered(access));
                }
                if let Some(source) = accesses.source(access) {
                    raise(&mut seen, source);
                }
            }
            Role::Write => raise(&mut written, access),
            Role::UnknownWrite | Role::Ignored => {}
        }
    });
}
