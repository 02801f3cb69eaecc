//! A set that starts empty.

use super::names::Names;
use super::{field, part};
use crate::Function;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInCall, BuiltInCalls, BuiltInType, SequentialSpec, SpecKind};

/// A set whose operations return what those of [`BTreeSet`] do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Set<T>(PhantomData<fn() -> T>);

impl<T> Set<T> {
    /// An empty set.
    #[must_use]
    pub fn new() -> Self {
        Self(PhantomData)
    }
}

impl<T> Default for Set<T> {
    fn default() -> Self {
        Self::new()
    }
}

/// An operation of [`Set`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "lowercase", bound(deserialize = "T: Deserialize<'de>"))]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum SetOp<T> {
    /// Adds an element, and returns whether it was new.
    Add {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
    /// Removes an element, and returns whether it was there.
    Remove {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
    /// Returns whether an element is there.
    Contains {
        #[serde(deserialize_with = "field::read")]
        value: T,
    },
}

impl<T> SetOp<T> {
    fn parts(&self) -> (Function, &T) {
        match self {
            Self::Add { value } => (Function::Add, value),
            Self::Remove { value } => (Function::Remove, value),
            Self::Contains { value } => (Function::Contains, value),
        }
    }
}

impl<T: Clone + Ord + Hash + Debug + Send + Sync> SequentialSpec for Set<T> {
    type State = BTreeSet<T>;
    type Op = SetOp<T>;
    type Ret = bool;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Set)
    }

    fn initial(&self) -> BTreeSet<T> {
        BTreeSet::new()
    }

    fn step(&self, state: &BTreeSet<T>, op: &SetOp<T>, ret: Option<&bool>, next: &mut Vec<BTreeSet<T>>) {
        let mut after = state.clone();
        let result = match op {
            SetOp::Add { value } => after.insert(value.clone()),
            SetOp::Remove { value } => after.remove(value),
            SetOp::Contains { value } => after.contains(value),
        };
        next.extend(ret.is_none_or(|&ret| ret == result).then_some(after));
    }

    fn partition(&self, op: &SetOp<T>) -> Option<u64> {
        Some(part(op.parts().1))
    }

    fn observes(&self, op: &SetOp<T>, ret: Option<&bool>) -> bool {
        matches!(op, SetOp::Contains { .. }) || ret == Some(&false)
    }

    fn explain(&self, _: &BTreeSet<T>, _: &SetOp<T>, ret: Option<&bool>) -> Option<String> {
        ret.map(|ret| format!("it would return {}", !ret))
    }

    fn built_in(&self, calls: &[(&SetOp<T>, Option<&bool>)]) -> Option<BuiltInCalls> {
        let mut names = Names::new();
        let calls = calls.iter().map(|&(op, ret)| {
            let (function, value) = op.parts();
            BuiltInCall { answer: ret.copied(), ..BuiltInCall::new(function, Some(names.of(value))) }
        });
        Some((SpecKind::Set, calls.collect()))
    }
}
