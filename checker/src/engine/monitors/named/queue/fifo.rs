//! A good first guess of the order of values, where they go in at the back and come out at the front.
//!
//! Each push waits until it returns. The pushes in flight whose values must come out earlier go before it. Without sizes, that
//! order of values is right if any is. With sizes it is only a hint, and the repair corrects it.

use super::super::{NONE, Timeline};
use super::moves::Moves;
use crate::bits::Slots;
use tribunal_base::sort::Sort;

/// A sweep cannot have more calls in flight than this.
const MOST: usize = Slots::BITS as usize;

/// For each call, the one that it should follow, or [`NONE`]. Empty if both ends are used alike.
pub(super) fn hints(all: &Moves, line: &Timeline, items: &[u32]) -> Vec<u32> {
    if all.moves.iter().any(|of| if of.puts == NONE { of.shows && of.at_back } else { !of.at_back }) {
        return Vec::new();
    }
    // For each value, the time by which it has reached the front, and the time until which it is there.
    let mut front = vec![(NONE, 0); all.put_by.len()];
    for &item in items {
        let (of, item) = (&all.moves[item as usize], item as usize);
        for &value in all.values(of).iter().filter(|_| of.shows || of.takes) {
            let (by, until) = &mut front[value as usize];
            (*by, *until) = (line.ret[item].min(*by), line.call[item].max(*until));
        }
    }
    let value_of = |item: u32| all.moves[item as usize].puts as usize;
    let until = |value: usize| if all.taken_by[value] == NONE { NONE } else { front[value].1 };
    let pushes: Vec<u32> =
        items.iter().copied().filter(|&item| all.moves[item as usize].puts != NONE).collect();
    let mut returns = pushes.clone();
    returns.sort_by_rank_of(|&item| line.ret[item as usize]);
    let (mut order, mut flying) = (Vec::from_iter(0..all.initial as usize), Vec::new());
    let mut pushes = pushes.into_iter().peekable();
    for due in returns {
        flying.extend(std::iter::from_fn(|| {
            pushes.next_if(|&item| line.call[item as usize] < line.ret[due as usize])
        }));
        if flying.len() > MOST {
            return Vec::new();
        }
        let Some(at) = flying.iter().position(|&item| item == due) else { continue };
        let (own, first) = (value_of(flying.remove(at)), order.len());
        order.extend(flying.extract_if(.., |item| front[value_of(*item)].0 < until(own)).map(value_of));
        order[first..].sort_by_rank_of(|&value| front[value].0);
        order.push(own);
    }
    let (mut hints, mut previous) = (vec![NONE; all.moves.len()], vec![NONE; all.put_by.len()]);
    for two in order.windows(2) {
        previous[two[1]] = all.taken_by[two[0]];
        if let Some(hint) = hints.get_mut(all.put_by[two[1]] as usize) {
            *hint = all.put_by[two[0]];
        }
    }
    for (hint, of) in hints.iter_mut().zip(&all.moves).filter(|(_, of)| of.shows) {
        *hint = all.values(of).first().map_or(NONE, |&value| previous[value as usize]);
    }
    hints
}
