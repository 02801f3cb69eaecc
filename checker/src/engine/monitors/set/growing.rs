//! Sets that only grow, and are read as a whole.
//!
//! # Problem
//! Each element is added at most once, none is removed, and reads return all elements. Is there a view, and which?
//!
//! # Algorithm
//! Sort the reads by size. Each must contain the one before it. The adds of the elements that are new in a read come directly before
//! the reads of that size. Adds that nobody has seen come last, or not at all if their outcome is unknown.
//!
//! ```text
//! add 2, add 5  <  read {2,5}, read {2,5}  <  add 1  <  read {1,2,5}  <  add 9
//! ```
//!
//! # Why it is correct
//! Every view has these layers in this order, and every order of a layer is legal. With each layer in the order of its calls, the
//! result respects real time unless an operation returned before one of an earlier layer was called. No view can repair that.
//!
//! # Complexity
//! O(n log n), and the size of the reads.

use super::super::stuck;
use super::super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::spec::{Decoder, Element, RecordedSpec, Set, SetOp, SetRet};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// Decides a set that starts with these sorted elements; `None` if it does more than grow and get read.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline, initial: &[Element]) -> Option<Answer> {
    let mut unseen: FxHashMap<Element, u32> = FxHashMap::default();
    let (mut reads, mut free) = (Vec::new(), Vec::new());
    for (item, &op) in (0_u32..).zip(&line.op) {
        match Set::decode(decoder, op).ok()? {
            (SetOp::Add(element), None | Some(SetRet::Answer(true))) => {
                if initial.binary_search(&element).is_ok() || unseen.insert(element, item).is_some() {
                    return None;
                }
            }
            (SetOp::Read, Some(SetRet::Elements(elements))) if !line.is_pending(item) => {
                reads.push((item, elements));
            }
            (SetOp::Read, None) => free.push(item),
            _ => return None,
        }
    }

    let mut by_size: Vec<(u32, u32)> = reads.iter().map(|read| read.1.len() as u32).zip(0..).collect();
    by_size.sort_by_rank();

    // Each item of the view, with the read that shows its layer.
    let mut view: Vec<(u32, u32)> = Vec::with_capacity(line.op.len());
    let (mut held, mut shown_by) = (initial, NONE);
    for (_, read) in by_size {
        let (read, ref elements) = reads[read as usize];
        if **elements != *held {
            if held.iter().any(|element| elements.binary_search(element).is_err()) {
                return Some(conflict(line, [shown_by, read]));
            }

            let layer = view.len();
            let is_new = |element: &&Element| held.binary_search(element).is_err();
            view.extend(elements.iter().filter(is_new).map_while(|new| Some((unseen.remove(new)?, read))));
            // Otherwise nobody has added an element, or it is there twice.
            if held.len() + view.len() - layer != elements.len() {
                return Some(conflict(line, [read]));
            }
            view[layer..].sort_by_rank();
            (held, shown_by) = (elements, read);
        }
        view.push((read, read));
    }

    let last_layer = view.len();
    view.extend(unseen.into_values().filter(|&add| !line.is_pending(add)).map(|add| (add, NONE)));
    view[last_layer..].sort_by_rank();

    // Items are numbered in the order of their calls.
    let mut called_last = (0, NONE);
    for &(item, shown_by) in &view {
        if line.precedes(item, called_last.0) {
            return Some(conflict(line, [item, called_last.0, called_last.1]));
        }
        if item >= called_last.0 {
            called_last = (item, shown_by);
        }
    }
    let view = view.into_iter().map(|(item, _)| item).collect();
    Some(Answer::Order(line.ops(&line.with_free(view, &free))))
}

/// The violation that these items show, of which at least one has returned. Some may be [`NONE`].
fn conflict<const N: usize>(line: &Timeline, items: [u32; N]) -> Answer {
    let items: Vec<u32> = items.into_iter().filter(|&item| item != NONE).collect();
    let returned = items.iter().copied().filter(|&item| !line.is_pending(item));
    stuck(line, returned.max_by_key(|&item| line.ret[item as usize]).unwrap_or(items[0]), &items)
}
