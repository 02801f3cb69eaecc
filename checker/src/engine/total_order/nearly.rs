//! One order of nearly everything: without the reads that spoil it.
//!
//! Where a history is not linearizable, mostly a few reads are to blame. Who asks whether it satisfies a weaker model is
//! helped by an order of all the rest.
//!
//! Of what shows a violation, the read that ends last is left out; then the object is judged again.

use super::answer::Answer;
use super::part::{Ask, Part};
use super::refutation;
use super::strategy::{self, FEW};
use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::interval;
use crate::problem::parts::{merge, split};
use crate::spec::{Decoder, SpecKind, kept};
use crate::sync;

/// So many reads of an object are left out.
const MOST: usize = 16;

/// A legal order, true to time, of all operations on registers but some reads; `None` if few steps find none.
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
