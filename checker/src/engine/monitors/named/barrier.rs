//! Barriers: puts the calls that wait into rounds.
//!
//! # Algorithm
//! A round can end at any moment at which all its parties are waiting, and they can all arrive and leave at that moment. So when
//! a call returns that has no round yet, a round ends. For each index it takes the waiting call that returns first. Where none
//! waits, it takes a call of unknown outcome.
//!
//! # Why it is correct
//! In any legal order, the round of that call can end at its return, because no other call without a round returns earlier. If
//! the round has a call that returns later than another one with its index, the two can change places. A call of unknown outcome
//! fits every index and never returns, so it is best kept for later.
//!
//! # Complexity
//! O(n log k) for at most k calls at a time, with any number of parties.

use super::sweep::Swept;
use super::{NONE, Timeline};
use crate::engine::total_order::part::keeps_order;
use crate::history::{History, OpId, Value};
use crate::limits;
use rustc_hash::FxHashMap;
use std::collections::BTreeSet;
use tribunal_base::sort::Sort;

/// Instead of an index: the call does not tell it.
const ANY: i64 = -1;

/// A call with both halves.
struct Wait {
    arrive: u32,
    leave: u32,
    index: i64,
}

/// The calls of a barrier, each kind in the order of their starts.
#[derive(Default)]
struct Waits {
    returned: Vec<Wait>,
    /// The arrivals of unknown outcome.
    lost: Vec<u32>,
    /// The halves of the calls that gave up.
    idle: Vec<u32>,
}

impl Waits {
    /// `None` unless each arrival has its leave at the same times, and each process makes one call at a time.
    fn new(history: &History, line: &Timeline, after: &FxHashMap<OpId, OpId>) -> Option<Self> {
        let [arrive, leave] = ["arrive", "leave"].map(Value::short_text);
        // For each process: its last operation, and the place of that call while it lacks its leave.
        let mut last = FxHashMap::<_, (u32, Option<usize>)>::default();
        let mut all = Self::default();
        for (item, &op) in (0_u32..).zip(&line.op) {
            limits::ask_at(item as usize);
            let ([name, _, _, result], ret) = (history.call_values(op)?, line.ret[item as usize]);
            let index = result.as_small_int().map(|index| if index < 0 { i64::MAX } else { index });
            let index = index.or((result == Value::TRUE).then_some(ANY));
            let before = last.get(&history.process(op)).copied();
            if Some(name) != arrive && Some(name) != leave {
                return None;
            } else if ret != NONE && result == Value::FALSE {
                all.idle.push(item);
            } else if Some(name) == arrive {
                let is_free = |(earlier, open): (u32, Option<usize>)| {
                    let (ret, is_tied) =
                        (line.ret[earlier as usize], after.get(&op) == Some(&line.op[earlier as usize]));
                    open.is_none() && (ret < line.call[item as usize] || is_tied && ret != NONE)
                };
                before.is_none_or(is_free).then_some(())?;
                last.insert(history.process(op), (item, (ret != NONE).then_some(all.returned.len())));
                match ret {
                    NONE => all.lost.push(item),
                    _ => all.returned.push(Wait { arrive: item, leave: NONE, index: index? }),
                }
            } else if ret != NONE {
                let (first, open) = before?;
                let times = |op| (history.start(op), history.end(op));
                (index.is_some() && times(line.op[first as usize]) == times(op)).then_some(())?;
                all.returned[open?].leave = item;
                last.insert(history.process(op), (item, None));
            }
        }
        all.returned.iter().all(|wait| wait.leave != NONE).then_some(all)
    }
}

/// Checks a barrier. [`Swept::Open`] if some calls tell their index and others do not, or if the rounds put an operation before
/// the one that it must come `after`.
pub(super) fn decide(
    history: &History,
    line: &Timeline,
    after: &FxHashMap<OpId, OpId>,
    parties: usize,
) -> Swept {
    let Some(Waits { returned, lost, idle }) = Waits::new(history, line, after) else { return Swept::Open };
    let has_indexes = returned.first().is_some_and(|wait| wait.index != ANY);
    if returned.iter().any(|wait| (wait.index != ANY) != has_indexes) {
        return Swept::Open;
    }
    let ret = |wait: &Wait| line.ret[wait.arrive as usize];
    let mut returns: Vec<(u32, u32)> = (0..).zip(&returned).map(|(at, wait)| (ret(wait), at)).collect();
    returns.sort_by_rank();
    let (mut order, mut is_placed) = (Vec::with_capacity(line.op.len()), vec![false; returned.len()]);
    let (mut waiting, mut round) = (BTreeSet::<(i64, u32, usize)>::new(), Vec::new());
    let (mut called, mut lost, mut idle) = (0, lost.into_iter().peekable(), idle.into_iter().peekable());
    for (now, due) in returns.into_iter().map(|(now, due)| (now, due as usize)) {
        if is_placed[due] {
            continue;
        }
        let is_called = |item: &u32| line.call[*item as usize] < now;
        while let Some(wait) = returned.get(called).filter(|wait| is_called(&wait.arrive)) {
            waiting.insert((wait.index, ret(wait), called));
            called += 1;
        }
        let mut from = ANY;
        round.clear();
        while let Some(&first) =
            waiting.range((from, 0, 0)..(parties as i64, 0, 0)).next().filter(|_| round.len() < parties)
        {
            waiting.remove(&first);
            is_placed[first.2] = true;
            round.push(&returned[first.2]);
            from = first.0 + i64::from(has_indexes);
        }
        order.extend(std::iter::from_fn(|| idle.next_if(is_called)));
        let full = order.len().saturating_add(parties);
        order.extend(round.iter().map(|wait| wait.arrive));
        order.extend(std::iter::from_fn(|| lost.next_if(is_called)).take(parties - round.len()));
        if order.len() < full || !is_placed[due] {
            let Wait { arrive, leave, .. } = returned[due];
            return Swept::Stuck(if is_placed[due] { leave } else { arrive }, vec![arrive, leave]);
        }
        order.extend(round.iter().map(|wait| wait.leave));
    }
    order.extend(idle);
    if keeps_order(&line.ops(&order), after) { Swept::Order(order) } else { Swept::Open }
}
