//! A map that starts empty.

use super::names::Names;
use super::{field, part};
use crate::{Datum, Function};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInCall, BuiltInCalls, BuiltInType, SequentialSpec, SpecKind};

/// A map whose operations return what the key held before, as those of [`BTreeMap`] do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Map<K, V>(PhantomData<fn() -> (K, V)>);

impl<K, V> Map<K, V> {
    /// An empty map.
    #[must_use]
    pub fn new() -> Self {
        Self(PhantomData)
    }
}

impl<K, V> Default for Map<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

/// An operation of [`Map`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", bound(deserialize = "K: Deserialize<'de>, V: Deserialize<'de>"))]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum MapOp<K, V> {
    /// Reads a key.
    #[serde(rename = "get")]
    Get {
        #[serde(deserialize_with = "field::read")]
        key: K,
    },
    /// Gives a key a value.
    #[serde(rename = "get-and-set")]
    Insert {
        #[serde(deserialize_with = "field::read")]
        key: K,
        #[serde(deserialize_with = "field::read")]
        value: V,
    },
    /// Removes a key.
    #[serde(rename = "get-and-delete")]
    Remove {
        #[serde(deserialize_with = "field::read")]
        key: K,
    },
}

impl<K, V> MapOp<K, V> {
    fn key(&self) -> &K {
        let (Self::Get { key } | Self::Insert { key, .. } | Self::Remove { key }) = self;
        key
    }
}

impl<K, V> SequentialSpec for Map<K, V>
where
    K: Clone + Ord + Hash + Debug + Send + Sync,
    V: Clone + Eq + Hash + Debug + Send + Sync,
{
    type State = BTreeMap<K, V>;
    type Op = MapOp<K, V>;
    type Ret = Option<V>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Map)
    }

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Option<V>>, next: &mut Vec<Self::State>) {
        if ret.is_some_and(|ret| ret.as_ref() != state.get(op.key())) {
            return;
        }

        let mut after = state.clone();
        match op {
            MapOp::Get { .. } => {}
            MapOp::Insert { key, value } => _ = after.insert(key.clone(), value.clone()),
            MapOp::Remove { key } => _ = after.remove(key),
        }
        next.push(after);
    }

    fn partition(&self, op: &Self::Op) -> Option<u64> {
        Some(part(op.key()))
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Option<V>>) -> bool {
        matches!((op, ret), (MapOp::Get { .. }, _) | (MapOp::Remove { .. }, Some(None)))
    }

    fn explain(&self, state: &Self::State, op: &Self::Op, _: Option<&Option<V>>) -> Option<String> {
        Some(format!("it would return {:?}", state.get(op.key())))
    }

    /// Each key is a register. A change that returns the old value is a compare-and-set that matched.
    fn built_in(&self, calls: &[(&Self::Op, Option<&Option<V>>)]) -> Option<BuiltInCalls> {
        let mut keys = Names::new();
        let mut values = Names::new();

        let calls = calls.iter().map(|&(op, ret)| {
            let old = ret.map(|old| values.of_option(old.as_ref()));
            let new = match op {
                MapOp::Get { .. } => None,
                MapOp::Insert { value, .. } => Some(values.of(value)),
                MapOp::Remove { .. } => Some(Datum::Null),
            };
            let call = match old {
                old if new.is_none() || new == old => BuiltInCall::new(Function::Read, old),
                Some(old) => BuiltInCall { old, answer: Some(true), ..BuiltInCall::new(Function::Cas, new) },
                None => BuiltInCall::new(Function::Write, new),
            };
            BuiltInCall { key: keys.of(op.key()), ..call }
        });
        Some((SpecKind::Register, calls.collect()))
    }
}
