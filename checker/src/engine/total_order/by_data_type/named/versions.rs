//! Finds the states in which a conditional write of unknown outcome can take effect.
//!
//! # Problem
//! Such a write stays possible for ever. Trying each write in each state takes quadratic time, and remembering which ones were
//! used takes exponential time.
//!
//! # Why it is correct
//! If versions count the writes, a write has an effect only at the version that it expects. If nothing is deleted, that version
//! never comes again, so there is no need to remember that the write was used.
//!
//! A tag stands for one value. If any answer shows which, a write that expects the tag has an effect only while the key holds that value.
//! If that value is written once, the key does not hold it again.
//!
//! # Complexity
//! O(n), and O(1) for a state.

use super::call::Call;
use crate::history::Datum;
use crate::spec::named::Table;
use crate::spec::named::value::{items, member, normal, number};
use crate::spec::{Named, SequentialSpec, SpecKind};
use rustc_hash::FxHashMap;

/// The calls of unknown outcome, in the order of their starts. Each has a flag for whether its use must be remembered.
#[derive(Default)]
pub(super) struct Lost {
    is_tagged: bool,
    anywhere: Vec<(u32, bool)>,
    /// By the version or the value that they need.
    needing: FxHashMap<Datum, Vec<(u32, bool)>>,
}

fn written(call: &Call) -> Option<&Datum> {
    match call.name {
        _ if call.is_quiet => None,
        "write" | "create" => Some(&call.op.argument),
        "write-if" | "update-if" => items(&call.op.argument).first().or(Some(&Datum::Null)),
        _ => None,
    }
}

fn expected(call: &Call) -> Option<&Datum> {
    match call.name {
        "write-if" | "update-if" => items(&call.op.argument).get(1).or(Some(&Datum::Null)),
        "delete-if" => Some(&call.op.argument),
        _ => None,
    }
}

/// The tag that an answer shows, and its value.
fn shown(call: &Call) -> Option<(&Datum, &Datum)> {
    match items(call.result.as_ref()?) {
        [value, tag] => Some((tag, value)),
        _ => member(call.result.as_ref()?, "version").zip(written(call)),
    }
}

/// The value of a tagged register.
fn held(state: &Table) -> Option<&Datum> {
    items(state.get(&Datum::Null)?).first()
}

impl Lost {
    pub(super) fn new(kind: SpecKind, spec: &Named, calls: impl Iterator<Item = Call>) -> Self {
        let mut lost = Self { is_tagged: kind == SpecKind::TaggedRegister, ..Self::default() };
        let (mut value_of, mut writes) = (FxHashMap::default(), FxHashMap::<Datum, u32>::default());
        let (mut deletes, mut unknown) = (false, Vec::new());
        if lost.is_tagged {
            writes.extend(held(&spec.initial()).map(|value| (normal(value), 1)));
        }
        for (item, call) in (0..).zip(calls) {
            deletes |= call.name.starts_with("delete") && !call.is_quiet;
            if lost.is_tagged {
                written(&call).into_iter().for_each(|value| *writes.entry(normal(value)).or_default() += 1);
                value_of.extend(shown(&call).map(|(tag, value)| (normal(tag), normal(value))));
            }
            unknown.extend(call.is_lost.then_some((item, call)));
        }
        // These fit other states, too.
        value_of.retain(|tag, _| {
            !matches!(tag, Datum::Null | Datum::Int(0)) && !matches!(tag, Datum::Text(any) if **any == *"*")
        });
        for (item, call) in unknown {
            let has_versions = lost.is_tagged || kind == SpecKind::VersionedRegister;
            let needs = expected(&call).filter(|_| has_versions).and_then(|expected| {
                match (lost.is_tagged, number(expected)) {
                    (true, _) => value_of
                        .get(&normal(expected))
                        .map(|value| (value.clone(), writes.get(value) > Some(&1))),
                    (false, Some(-1)) => None,
                    (false, version) => Some((Datum::Int(version.unwrap_or(0)), deletes)),
                }
            });
            match needs {
                Some((needs, may_recur)) => lost.needing.entry(needs).or_default().push((item, may_recur)),
                None => lost.anywhere.push((item, true)),
            }
        }
        lost
    }

    pub(super) fn is_empty(&self) -> bool {
        self.anywhere.is_empty() && self.needing.is_empty()
    }

    /// The calls that may have an effect in a state.
    pub(super) fn at(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        let needing = match self.is_tagged {
            _ if self.needing.is_empty() => None,
            true => held(state).and_then(|value| self.needing.get(&normal(value))),
            false => self.needing.get(state.at(0).map_or(&Datum::Int(0), |(version, _)| version)),
        };
        [&self.anywhere, needing.map_or(&[], Vec::as_slice)]
    }
}
