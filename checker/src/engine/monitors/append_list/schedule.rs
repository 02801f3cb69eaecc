//! Which of several equal appends was seen where, if nothing replaces the content.
//!
//! # Algorithm
//! The longest read gives the piece at each place. The places are filled in order, each as late as possible: at the first return of
//! a read that saw it, or of an append that has no place yet. Of the appends of its piece that were called by then, the place gets
//! the one that returns first.
//!
//! # Why it is correct
//! Take a view that agrees with these choices up to a place, and let each append happen as late as it can. The place is then filled
//! at that same moment. If the view has another append there, the two can change places: the other one was called by then, and
//! returns no earlier. So if these choices have no view, no others have one.
//!
//! # Complexity
//! O(n log n).

use super::{Changes, Class, Seen};
use crate::engine::monitors::timeline::{NONE, Timeline};
use crate::sort;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The cluster at each place. `pieces` has the class of each place, and each class has enough appends.
pub(super) fn earliest_deadline_first(
    line: &Timeline,
    changes: &Changes,
    (classes, pieces): (&[Class], &[u32]),
    reads: &[(u32, Seen)],
) -> Option<Vec<u32>> {
    let item = |cluster: u32| changes.clusters[cluster as usize].writer as usize;
    let mut seen_by = vec![NONE; pieces.len() + 1];
    for &(read, seen) in reads {
        if let Some((_, at)) = seen {
            seen_by[at] = seen_by[at].min(line.ret[read as usize]);
        }
    }
    (0..pieces.len()).rev().for_each(|at| seen_by[at] = seen_by[at].min(seen_by[at + 1]));
    let by_return = sort::sorted(1..changes.clusters.len() as u32, |append| line.ret[item(append)]);
    let (mut by_return, mut is_placed) =
        (by_return.into_iter().peekable(), vec![false; changes.clusters.len()]);
    // For each class the appends that are not called yet, and those that wait.
    let mut open: Vec<_> =
        classes.iter().map(|class| (class.appends.iter().peekable(), BinaryHeap::new())).collect();
    let fill = |(&class, seen_by): (&u32, u32)| {
        while by_return.next_if(|&append| is_placed[append as usize]).is_some() {}
        let moment = seen_by.min(line.ret[item(*by_return.peek()?)]);
        let (later, waiting) = &mut open[class as usize];
        while let Some(&append) = later.next_if(|&&append| line.call[item(append)] < moment) {
            waiting.push(Reverse((line.ret[item(append)], append)));
        }
        // If none was called in time, any other one shows the conflict.
        let append = waiting.pop().map(|Reverse((_, append))| append).or_else(|| later.next().copied())?;
        is_placed[append as usize] = true;
        Some(append)
    };
    pieces.iter().zip(seen_by).map(fill).collect()
}
