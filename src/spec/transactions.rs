//! Transactions on registers and lists, for testing databases.

use super::{RegisterCalls, TransactionStep, field};
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// A store with transactions: each reads and writes registers, and appends to lists. A key is a register or a list, never both;
/// at first registers read as `None`, and lists are empty.
///
/// Its histories can be checked against every isolation level, from read uncommitted to strict serializable, also under the older
/// names linearizable, sequential and causal-convergent. The program `tribunal` can check their files too. Append distinct
/// elements to a list, because otherwise it is unclear which one was read. Write each value of a register once where you can.
///
/// # Examples
/// Two clients each read what the other one is about to write:
/// ```
/// use tribunal::spec::{Step, Transaction, Transactions};
/// use tribunal::{Check, Model, Recorder};
///
/// let recorder = Recorder::<Transactions<&str, u32>>::default();
/// let (mut one, mut two) = (recorder.client(), recorder.client());
/// let first = one.invoke(Transaction::new([Step::read("x"), Step::write("y", 1)]));
/// let second = two.invoke(Transaction::new([Step::read("y"), Step::write("x", 2)]));
/// // What the store returned: the same steps with what their reads saw.
/// first.ok(Transaction::done([Step::saw("x", None), Step::write("y", 1)]));
/// second.ok(Transaction::done([Step::saw("y", None), Step::write("x", 2)]));
///
/// let calls = recorder.finish();
/// let exit_code = |level| Check::new(level).calls(&calls, &Transactions::new()).exit_code();
/// assert_eq!(exit_code(Model::SNAPSHOT_ISOLATION), 0);
/// assert_eq!(exit_code(Model::SERIALIZABLE), 1, "write skew");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Transactions<K, V> {
    types: PhantomData<fn() -> (K, V)>,
}

impl<K, V> Transactions<K, V> {
    /// A store that holds nothing at first.
    #[must_use]
    pub fn new() -> Self {
        Self { types: PhantomData }
    }
}

impl<K, V> Default for Transactions<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

/// What a read saw.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged, bound(deserialize = "V: Deserialize<'de>"))]
pub enum Seen<V> {
    /// The elements of a list.
    List(#[serde(deserialize_with = "field::read")] Vec<V>),
    /// What a register held, if anything.
    Value(#[serde(deserialize_with = "field::read")] Option<V>),
}

/// One step of a transaction.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Step<K, V> {
    /// Reads a key.
    Read {
        /// The key.
        key: K,
        /// What was seen; `None` before the store has answered.
        seen: Option<Seen<V>>,
    },
    /// Writes a register.
    Write {
        /// The key.
        key: K,
        /// The new value.
        value: V,
    },
    /// Appends to a list.
    Append {
        /// The key.
        key: K,
        /// The element.
        element: V,
    },
}

impl<K, V> Step<K, V> {
    /// A read that has not been answered.
    pub fn read(key: impl Into<K>) -> Self {
        Self::Read { key: key.into(), seen: None }
    }

    /// A read of a register that saw this; `None`: it held nothing.
    pub fn saw(key: impl Into<K>, value: impl Into<Option<V>>) -> Self {
        Self::Read { key: key.into(), seen: Some(Seen::Value(value.into())) }
    }

    /// A read of a list that saw these elements.
    pub fn saw_list(key: impl Into<K>, elements: impl Into<Vec<V>>) -> Self {
        Self::Read { key: key.into(), seen: Some(Seen::List(elements.into())) }
    }

    /// A write to a register.
    pub fn write(key: impl Into<K>, value: V) -> Self {
        Self::Write { key: key.into(), value }
    }

    /// An append to a list.
    pub fn append(key: impl Into<K>, element: V) -> Self {
        Self::Append { key: key.into(), element }
    }

    /// The key that it is about.
    pub fn key(&self) -> &K {
        match self {
            Self::Read { key, .. } | Self::Write { key, .. } | Self::Append { key, .. } => key,
        }
    }
}

/// A transaction: its steps, in their order.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "f", rename = "txn", bound(deserialize = "K: DeserializeOwned, V: DeserializeOwned"))]
pub struct Transaction<K, V> {
    /// The steps.
    #[serde(rename = "value", deserialize_with = "requested")]
    pub steps: Vec<Step<K, V>>,
}

/// The reads of a request are saved with null, which there does not mean that they saw nothing.
fn requested<'de, D: Deserializer<'de>, K: DeserializeOwned, V: DeserializeOwned>(
    deserializer: D,
) -> Result<Vec<Step<K, V>>, D::Error> {
    let mut steps = Vec::<Step<K, V>>::deserialize(deserializer)?;
    for step in &mut steps {
        if let Step::Read { seen: seen @ Some(Seen::Value(None)), .. } = step {
            *seen = None;
        }
    }
    Ok(steps)
}

/// The result of a transaction: its steps, with the values that the reads saw.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound(deserialize = "K: DeserializeOwned, V: DeserializeOwned"))]
pub struct TransactionDone<K, V> {
    /// The steps.
    #[serde(rename = "result")]
    pub steps: Vec<Step<K, V>>,
}

impl<K, V> Transaction<K, V> {
    /// The request to the store.
    pub fn new(steps: impl Into<Vec<Step<K, V>>>) -> Self {
        Self { steps: steps.into() }
    }

    /// The response of the store. It repeats the steps of the request, and may add others, such as a write
    /// that depends on a read. Leaving out a requested write is an error.
    pub fn done(steps: impl Into<Vec<Step<K, V>>>) -> TransactionDone<K, V> {
        TransactionDone { steps: steps.into() }
    }
}

/// What a key holds.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Held<V> {
    /// A register's value.
    Value(V),
    /// A list's elements.
    List(Vec<V>),
}

impl<K, V> SequentialSpec for Transactions<K, V>
where
    K: Clone + Ord + Hash + Debug + Send + Sync,
    V: Clone + Eq + Hash + Debug + Send + Sync,
{
    type State = BTreeMap<K, Held<V>>;
    type Op = Transaction<K, V>;
    type Ret = TransactionDone<K, V>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Transactions)
    }

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Self::State>) {
        let steps = ret.map_or(&op.steps, |ret| &ret.steps);
        if !has_writes(&op.steps, steps) {
            return;
        }
        let mut state = state.clone();
        for step in steps {
            match step {
                Step::Read { seen: None, .. } => {}
                Step::Read { key, seen: Some(seen) } => {
                    let right = match (state.get(key), seen) {
                        (None, Seen::Value(None)) => true,
                        (None, Seen::List(list)) => list.is_empty(),
                        (Some(Held::Value(held)), Seen::Value(seen)) => seen.as_ref() == Some(held),
                        (Some(Held::List(held)), Seen::List(seen)) => held == seen,
                        _ => false,
                    };
                    if !right {
                        return;
                    }
                }
                Step::Write { key, value } => {
                    state.insert(key.clone(), Held::Value(value.clone()));
                }
                Step::Append { key, element } => {
                    let held = state.entry(key.clone()).or_insert_with(|| Held::List(Vec::new()));
                    match held {
                        Held::List(list) => list.push(element.clone()),
                        Held::Value(_) => return,
                    }
                }
            }
        }
        next.push(state);
    }

    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        ret.map_or(&op.steps, |ret| &ret.steps).iter().all(|step| matches!(step, Step::Read { .. }))
    }

    fn has_exact_declarations(&self) -> bool {
        true
    }

    fn expected_instead(&self, op: &Self::Op, ret: &Self::Ret) -> Option<&'static str> {
        (!has_writes(&op.steps, &ret.steps)).then_some("all steps of the request, including its writes")
    }

    fn doubt_about(&self, op: &Self::Op, ret: &Self::Ret) -> Option<&'static str> {
        (!repeats(&op.steps, &ret.steps))
            .then_some("does not have all steps of its request in their order; only the response was checked")
    }

    fn registers(&self, calls: &[(&Self::Op, Option<&Self::Ret>)]) -> Option<RegisterCalls> {
        let calls = calls.iter().map(|(op, ret)| {
            let steps = ret.map_or(&op.steps, |ret| &ret.steps);
            steps.iter().map(|step| match step {
                Step::Read { key, seen: Some(Seen::List(list)) } => {
                    TransactionStep::ReadList { key, elements: list.iter().collect() }
                }
                Step::Read { key, seen } => {
                    let value = seen.as_ref().map(|seen| match seen {
                        Seen::Value(value) => value.as_ref(),
                        Seen::List(_) => None,
                    });
                    TransactionStep::Read { key, value }
                }
                Step::Write { key, value } => TransactionStep::Write { key, value },
                Step::Append { key, element } => TransactionStep::Append { key, element },
            })
        });
        Some(RegisterCalls::transactions(calls))
    }
}

/// Whether a response has the steps of its request in their order, perhaps among others.
fn repeats<K: Eq, V: Eq>(request: &[Step<K, V>], response: &[Step<K, V>]) -> bool {
    let mut rest = response.iter();
    request.iter().all(|asked| {
        rest.any(|done| match (asked, done) {
            (Step::Read { key, .. }, Step::Read { key: of, .. }) => key == of,
            (asked, done) => asked == done,
        })
    })
}

/// Whether a response has each write and append of its request, in any order.
fn has_writes<K: Eq, V: Eq>(request: &[Step<K, V>], response: &[Step<K, V>]) -> bool {
    let count = |steps: &[Step<K, V>], write| steps.iter().filter(|&step| step == write).count();
    let mut writes = request.iter().filter(|step| !matches!(step, Step::Read { .. }));
    repeats(request, response) || writes.all(|write| count(response, write) >= count(request, write))
}

impl<K: Serialize, V: Serialize> Serialize for Step<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Read { key, seen } => ("r", key, seen).serialize(serializer),
            Self::Write { key, value } => ("w", key, value).serialize(serializer),
            Self::Append { key, element } => ("append", key, element).serialize(serializer),
        }
    }
}

impl<'de, K: DeserializeOwned, V: DeserializeOwned> Deserialize<'de> for Step<K, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (f, key, value) = <(String, K, serde_json::Value)>::deserialize(deserializer)?;
        fn read<V: DeserializeOwned, E: serde::de::Error>(value: serde_json::Value) -> Result<V, E> {
            serde_json::from_value(value).map_err(E::custom)
        }
        match f.as_str() {
            "r" if value.is_null() => Ok(Self::Read { key, seen: Some(Seen::Value(None)) }),
            "r" => Ok(Self::Read { key, seen: Some(read(value)?) }),
            "w" => Ok(Self::Write { key, value: read(value)? }),
            "append" => Ok(Self::Append { key, element: read(value)? }),
            other => Err(D::Error::custom(format!("\"{other}\" is no step: r, w or append"))),
        }
    }
}

impl<K: Debug, V: Debug> Debug for Step<K, V> {
    /// Short, for messages: `r "x" 1`, `w "x" 2`, `append "y" 3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read { key, seen: None } => write!(f, "r {key:?}"),
            Self::Read { key, seen: Some(seen) } => write!(f, "r {key:?} {seen:?}"),
            Self::Write { key, value } => write!(f, "w {key:?} {value:?}"),
            Self::Append { key, element } => write!(f, "append {key:?} {element:?}"),
        }
    }
}

impl<V: Debug> Debug for Seen<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::List(list) => list.fmt(f),
            Self::Value(Some(value)) => value.fmt(f),
            Self::Value(None) => f.write_str("nothing"),
        }
    }
}

impl<K: Debug, V: Debug> Debug for Transaction<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(&self.steps).finish()
    }
}

impl<K: Debug, V: Debug> Debug for TransactionDone<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(&self.steps).finish()
    }
}
