//! Suggests a settle time when eventual consistency is violated only by reads that came soon after the last update.
//!
//! A long enough time excuses any store, because no read is final then. So each excused read needs another one of its key that is at
//! least twice as late, and the history must be consistent with the suggested time.

use crate::clocked::clocked;
use std::borrow::Cow;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::{Function, History, OpId, Outcome, Value};
use tribunal_checker::limits::Purpose;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::replicated::as_operations;
use tribunal_checker::verdict::Decision;

/// The most times that are tried, and the most operations that all tries have together.
const TRIES: usize = 32;
const EFFORT: usize = 500_000;

/// A sentence with the option that makes the history eventually consistent, if the store was converging.
pub(crate) fn advice(history: &History, spec: SpecKind, refutation: &Refutation) -> Option<Message> {
    let tries = Some(TRIES.min(EFFORT / history.len().max(1))).filter(|&tries| tries > 0)?;
    let history = clocked(history, Model::Eventual, 1);
    let history = as_operations(&history, Model::Eventual).map_or(history, Cow::Owned);
    let mut refutation = refutation.clone();
    let mut settle = 0;
    let mut limit = i64::MAX;

    for _ in 0..tries {
        let (early, last) = delays(&history, &refutation)?;
        limit = limit.min(last);
        settle = early.checked_mul(2).filter(|&longer| settle < longer && longer < limit)?;

        let options = Options { spec: Some(spec), settle, ..Options::default() };
        match check(&history, Model::Eventual, Request::new(&options, Purpose::ANSWER.briefly()))
            .ok()?
            .verdict
        {
            Decision::Consistent(_) => {
                let option = Setting::SETTLE.with_length(&history.duration(settle).replace(' ', ""), settle);
                let opening = say("the store may still have been converging: with ");
                return Some(Message::new(
                    opening + option + ", only later reads are final, and eventual holds",
                ));
            }
            Decision::Violated(next) => refutation = next,
            Decision::Unknown(_) => return None,
        }
    }
    None
}

/// How long after the last update the first read of a refutation began, and the last read that could confirm it.
fn delays(history: &History, refutation: &Refutation) -> Option<(i64, i64)> {
    use OneStep::{Diverged, Lost, Returned, WrongSum};

    let Refutation::OneStep { kind: Diverged | Lost | Returned | WrongSum, read, with } = refutation else {
        return None;
    };
    let reads = with.iter().chain([read]).copied().filter(|&op| is_read(history, op));
    let early = reads.min_by_key(|&op| history.start(op))?;
    let key = |op: OpId| history.micros(op).next()?.key();
    let on_key = || history.ops().filter(|&op| key(op) == key(early) && history.outcome(op) == Outcome::Ok);

    // Each element of a set settles by itself.
    let element = with.iter().chain([read]).find_map(|&op| element_of(history, op));
    let concerns = |&op: &OpId| element_of(history, op).zip(element).is_none_or(|(own, other)| own == other);
    let updates = on_key().filter(concerns).filter(|&op| !is_read(history, op));
    let updated = updates.map(|op| history.end(op)).filter(|&end| end < history.start(early)).max()?;

    let confirms = |&op: &OpId| is_read(history, op) && history.micro(op).value.is_known();
    let last = on_key().filter(concerns).filter(confirms).map(|op| history.start(op)).max()?;
    history.start(early).checked_sub(updated).zip(last.checked_sub(updated))
}

fn is_read(history: &History, op: OpId) -> bool {
    matches!(history.function(op), Function::Read | Function::Contains)
}

fn element_of(history: &History, op: OpId) -> Option<Value> {
    matches!(history.function(op), Function::Add | Function::Remove | Function::Contains)
        .then(|| history.micro(op).value)
}
