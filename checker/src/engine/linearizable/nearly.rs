//! One order of nearly all operations: the reads that break it are left out.
//!
//! If a history is not linearizable, usually a few reads are the cause. An order of all other operations helps to check whether
//! it satisfies a weaker model.
//!
//! Among the operations that show a violation, the read that ends last is left out. Then the object is checked again.

use super::refutation;
use super::strategy::{self, FEW};
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::interval;
use crate::problem::parts::{merge, split};
use crate::spec::{Decoder, SpecKind, kept};
use crate::sync;

/// At most this many reads of an object are left out.
const MOST: usize = 16;

/// A legal order of all operations on registers except some reads, which respects time; `None` if a few steps find none.
pub(crate) fn order(history: &History, meter: &Meter) -> Option<Vec<OpId>> {
    let (model, kind) = (Model::Linearizable, SpecKind::Register);
    let parts = split(history, model, &|op| kept(history, kind, op));
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let mut ops = parts.get(part).to_vec();
        for _ in 0..=MOST {
            let of = Part { history, kind, model, ops: &ops, after: &parts.after, meter };
            let clue = match strategy::decide(&of, decoder, Ask::Within(FEW)).map_err(|_| ())?.answer {
                Answer::Order(view) => return Ok(view),
                Answer::Conflict(clue) => clue,
                _ => return Err(()),
            };
            let named = refutation::refute(&of, decoder, clue).map_err(|_| ())?.named();
            let reads = named.into_iter().filter(|&op| history.effect(op).left.is_none());
            let last = reads.max_by_key(|&op| (history.end(op), op)).ok_or(())?;
            ops.retain(|&op| op != last);
        }
        Err(())
    };
    let views = sync::try_map_with(parts.len(), || Decoder::new(history), view).ok()?;
    Some(merge(&views, |op| interval(history, model, op).0))
}
