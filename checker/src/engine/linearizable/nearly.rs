//! One order of nearly all operations: the reads that break it are left out.
//!
//! If a history is not linearizable, usually a few reads are the cause. An order of all other operations helps to check whether
//! it satisfies a weaker model.
//!
//! Among the operations that show a violation, the read that ends last is left out. Then the object is checked again.

use super::{Budgets, refutation, table};
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Subject};
use crate::engine::work;
use crate::history::{History, OpId};
use crate::limits::{Meter, Purpose};
use crate::model::Model;
use crate::spec::{Decoder, SpecKind};
use crate::sync;

/// At most this many reads of an object are left out.
const MOST: usize = 16;

/// A legal order of all operations on registers except some reads, which respects time; `None` if a few steps find none.
pub(crate) fn order(history: &History, meter: &Meter, budgets: &Budgets) -> Option<Vec<OpId>> {
    let meter = &meter
        .with_work(meter.work_left())
        .for_purpose(Purpose { wants_small_evidence: true, ..meter.purpose() });
    let subject = Subject { history, kind: SpecKind::Register, model: Model::Linearizable, meter };
    let (parts, ask) = (subject.split(), Ask::Within(work::steps(budgets.quick)));
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let mut ops = parts.get(part).to_vec();
        for _ in 0..=MOST {
            let of = subject.part(&ops, &parts.after, &budgets.pace);
            let clue = match table::decide(&of, decoder, ask, budgets).map_err(|_| ())?.answer {
                Answer::Order(view) => return Ok(view),
                Answer::Conflict(clue) => clue,
                _ => return Err(()),
            };
            let named = refutation::refute(&of, budgets, decoder, clue).map_err(|_| ())?.named();
            let reads = named.into_iter().filter(|&op| history.effect(op).left.is_none());
            let last = reads.max_by_key(|&op| (history.end(op), op)).ok_or(())?;
            ops.retain(|&op| op != last);
        }
        Err(())
    };
    let views = sync::try_map_with(parts.len(), || Decoder::new(history), view).ok()?;
    Some(subject.merge(&views))
}
