//! Finds the states in which a conditional write of unknown outcome can take effect, and the values that tags stand for.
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
//! An answer that shows a tag with its value holds in every order. So the states need not remember such a tag, and they stay small.
//!
//! # Complexity
//! O(n), and O(1) for a state.

use super::call::Call;
use super::{NONE, Timeline};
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
    /// Also returns the tags whose values are known.
    pub(super) fn new(
        kind: SpecKind,
        spec: &Named,
        line: &Timeline,
        calls: impl Iterator<Item = (u32, Call)>,
    ) -> (Self, FxHashMap<Datum, Datum>) {
        let mut lost = Self { is_tagged: kind == SpecKind::TaggedRegister, ..Self::default() };
        let (mut value_of, mut writes) = (FxHashMap::default(), FxHashMap::<Datum, u32>::default());
        let (mut deletes, mut unknown) = (false, Vec::new());
        let counts_writes = lost.is_tagged && line.ret.contains(&NONE);
        // The first return of a call that names a tag before any call shows its value.
        let mut named = FxHashMap::<Datum, u32>::default();
        let mut late = Vec::new();
        value_of.reserve(if lost.is_tagged { line.op.len() / 3 } else { 0 });
        if counts_writes {
            writes.extend(held(&spec.initial()).map(|value| (normal(value), 1)));
        }
        for (item, call) in calls {
            let ret = line.ret[item as usize];
            deletes |= call.name.starts_with("delete") && !call.is_quiet;
            if counts_writes {
                written(&call).into_iter().for_each(|value| *writes.entry(normal(value)).or_default() += 1);
            }
            if lost.is_tagged {
                let found = call.result.as_ref().and_then(|result| member(result, "found"));
                if let Some(tag) = expected(&call).filter(|_| !call.is_quiet).or(found).map(normal)
                    && !value_of.contains_key(&tag)
                {
                    named.entry(tag).and_modify(|first| *first = ret.min(*first)).or_insert(ret);
                }
                if let Some((tag, value)) = shown(&call).map(|(tag, value)| (normal(tag), value)) {
                    if named.remove(&tag).is_some_and(|first| first < line.call[item as usize]) {
                        late.push(tag.clone());
                    }
                    value_of.entry(tag).or_insert_with(|| normal(value));
                }
            }
            unknown.extend((ret == NONE).then_some((item, call)));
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
        // If such a value is wrong, the report should blame the call that shows it, and not the earlier one.
        late.iter().for_each(|tag| _ = value_of.remove(tag));
        (lost, value_of)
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
