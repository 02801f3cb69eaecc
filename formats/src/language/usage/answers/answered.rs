//! What the answers of all calls of one name have in common.

use super::reply::{Reply, reply};
use crate::names::{Member, Verb};
use crate::usage::functions::gives_back;
use crate::usage::{Op, Told};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::{Datum, Function};
use tribunal_checker::spec::{Answer, answers};

/// All answers of the functions of one name.
#[derive(Default, Debug)]
pub(super) struct Answered {
    /// Some are values that were written before, and not the call's own value.
    pub(super) known: bool,
    /// Some are values that were never written.
    pub(super) strange: bool,
    /// Some are neither 0 nor 1.
    various: bool,
    /// Some of its calls write a value that is neither 0 nor 1.
    puts_various: bool,
    gives_back: bool,
}

impl Answered {
    /// If every call answers 1, whatever it wrote, the 1 is a row count. It is not a value, even if some call wrote a 1. The
    /// exception is a function that returns the previous value.
    fn settle(&mut self) {
        self.known &= self.gives_back || self.various || !self.puts_various;
    }
}

/// Whether a value may be a yes or a no.
fn is_bit(value: &Datum) -> bool {
    matches!(value, Datum::Bool(_) | Datum::Int(0 | 1))
}

/// The answers by the names of the functions.
pub(super) fn answered(rows: &[Told], ops: &[Op], known: &BTreeSet<Datum>) -> BTreeMap<String, Answered> {
    let mut by_name: BTreeMap<String, Answered> = BTreeMap::new();
    for op in ops {
        let (Some(name), Some(Reply::Value(value))) = (rows[op.call].function(), reply(rows, *op, known))
        else {
            continue;
        };
        let all = by_name.entry(name.to_owned()).or_default();
        let own = rows[op.call].get(Member::Value) == Some(&value);
        // What a cas found is a value, too.
        let is_found =
            Verb::called(name).is_some_and(|verb| !answers(verb.function()).contains(&Answer::Before));
        all.gives_back |= rows[op.call].gives_back || gives_back(name) || is_found;
        all.various |= !is_bit(&value);
        all.puts_various |= [Member::Value, Member::Old, Member::New]
            .iter()
            .any(|&member| rows[op.call].some(member).is_some_and(|value| !is_bit(value)));
        match value {
            Datum::Bool(_) => {}
            _ if known.contains(&value) => all.known |= !own,
            _ => all.strange = true,
        }
    }
    by_name.values_mut().for_each(Answered::settle);
    by_name
}

/// All values that were written anywhere.
pub(super) fn put_there(rows: &[Told], ops: &[Op]) -> BTreeSet<Datum> {
    let mut known = BTreeSet::new();
    for op in ops {
        let row = &rows[op.call];
        let Some(verb) = row.function().and_then(Verb::called) else { continue };
        let function = verb.function();
        if function.returns_value() || function.is_sync() || function == Function::Inc {
            continue;
        }
        for member in [Member::Value, Member::Old, Member::New] {
            match row.some(member) {
                Some(Datum::List(two)) if function == Function::Cas && verb != Verb::PutIfAbsent => {
                    known.extend(two.iter().cloned());
                }
                Some(value) => {
                    known.insert(value.clone());
                }
                None => {}
            }
        }
    }
    known
}
