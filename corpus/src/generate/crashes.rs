//! The times at which the whole system crashes.

use tribunal_checker::history::{History, NEVER, OpId};

/// `crashes` moments at equal distances. None is between the first call and the last return of the operations in `apart`.
pub(super) fn between(history: &History, apart: &[OpId], crashes: u32) -> Vec<i64> {
    let begin = history.ops().map(|op| history.start(op)).min().unwrap_or(0);
    let end = history.ops().map(|op| history.start(op)).max().unwrap_or(0);
    let first = apart.iter().map(|&op| history.start(op)).min().unwrap_or(i64::MAX);
    let last = apart.iter().map(|&op| history.end(op)).filter(|&end| end != NEVER).max().unwrap_or(first);
    let moment = |crash: u32| {
        let time = begin + (end - begin) / i64::from(crashes + 1) * i64::from(crash);
        // A crash at the very instant of a return could also come before that return.
        if first <= time && time <= last { last + 1 } else { time }
    };
    (1..=crashes).map(moment).collect()
}
