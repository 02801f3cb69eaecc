//! Shared memory with locks, for release and entry consistency.

use super::registers::Held;
use super::{RegisterCall, RegisterCalls, field, part, wants_code};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::Hash;
use std::marker::PhantomData;
use tribunal_checker::spec::{BuiltInType, LockDetails, SequentialSpec};

/// Registers and locks, for [`Model::Release`](crate::Model::Release) and
/// [`Model::Entry`](crate::Model::Entry). A key that holds nothing reads as `None`.
///
/// Keys and locks have the same type, but separate names. Under entry consistency,
/// [`Check::guards`](crate::Check::guards) names the lock of each key; by default, `Lx` guards `x`. Models
/// without locks check only the reads and writes.
///
/// # Examples
/// Bob takes the lock after Ann, and misses her write:
/// ```
/// use tribunal::spec::{Memory, MemoryOp, MemoryRet};
/// use tribunal::{Check, Model, Recorder};
///
/// let recorder = Recorder::<Memory<&str, u32>>::default();
/// let mut ann = recorder.session("ann");
/// for op in [MemoryOp::acquire("mutex"), MemoryOp::write("x", 1), MemoryOp::release("mutex")] {
///     ann.invoke(op).ok(MemoryRet::Done);
/// }
/// let mut bob = recorder.session("bob");
/// bob.invoke(MemoryOp::acquire("mutex")).ok(MemoryRet::Done);
/// bob.invoke(MemoryOp::read("x")).ok(MemoryRet::read(None));
///
/// let report = Check::new(Model::Release).calls(&recorder.finish(), &Memory::new());
/// assert!(report.to_string().contains("bob read nothing from x"), "{report}");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Memory<K, V>(PhantomData<fn() -> (K, V)>);

impl<K, V> Memory<K, V> {
    /// Memory that holds nothing at first, and whose locks are free.
    #[must_use]
    pub fn new() -> Self {
        Self(PhantomData)
    }
}

impl<K, V> Default for Memory<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

/// An operation of [`Memory`].
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "lowercase", bound(deserialize = "K: Deserialize<'de>, V: Deserialize<'de>"))]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum MemoryOp<K, V> {
    /// Reads a key.
    Read {
        #[serde(deserialize_with = "field::read")]
        key: K,
    },
    /// Writes a value to a key. `None` deletes it.
    Write {
        #[serde(deserialize_with = "field::read")]
        key: K,
        #[serde(deserialize_with = "field::read")]
        value: Option<V>,
    },
    /// Takes a lock, alone or shared with others. With [`until`](Self::until), the hold has a lease.
    Acquire {
        #[serde(deserialize_with = "field::read")]
        lock: K,
        #[serde(rename = "mode", default, with = "mode")]
        shared: bool,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<i64>,
    },
    /// Frees a lock that was taken in either way.
    Release {
        #[serde(deserialize_with = "field::read")]
        lock: K,
    },
}

impl<K, V> MemoryOp<K, V> {
    /// A read.
    pub fn read(key: impl Into<K>) -> Self {
        Self::Read { key: key.into() }
    }

    /// A write; of `None`, a delete.
    pub fn write(key: impl Into<K>, value: impl Into<Option<V>>) -> Self {
        Self::Write { key: key.into(), value: value.into() }
    }

    /// An exclusive acquire.
    pub fn acquire(lock: impl Into<K>) -> Self {
        Self::Acquire { lock: lock.into(), shared: false, until: None }
    }

    /// A shared acquire, as by a reader of a read-write lock.
    pub fn acquire_shared(lock: impl Into<K>) -> Self {
        Self::Acquire { lock: lock.into(), shared: true, until: None }
    }

    /// Gives an acquire a lease, which may end from this time on the [recorder's clock](crate::record::Clock).
    /// A hold that ends in this way publishes none of its writes.
    ///
    /// # Panics
    /// If the operation is no acquire.
    #[must_use]
    pub fn until(self, time: i64) -> Self {
        let Self::Acquire { lock, shared, .. } = self else { panic!("only an acquire can have a lease") };
        Self::Acquire { lock, shared, until: Some(time) }
    }

    /// A release.
    pub fn release(lock: impl Into<K>) -> Self {
        Self::Release { lock: lock.into() }
    }
}

/// A result of [`Memory`].
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged, bound(deserialize = "V: Deserialize<'de>"))]
pub enum MemoryRet<V> {
    /// The result of a read.
    Read {
        /// `None` if the key held nothing.
        #[serde(deserialize_with = "field::read")]
        value: Option<V>,
    },
    /// An acquire found the lock held, or a release found no hold. Record any other refusal as
    /// [failed](crate::record::Pending::fail).
    #[serde(with = "refusal")]
    Refused,
    /// An acquire got the lock with a fencing token.
    Fenced {
        /// It must exceed the earlier tokens of the lock.
        fence: i64,
    },
    /// The result of a write, and of an acquire or a release that succeeded.
    #[serde(with = "no_fields")]
    Done,
}

impl<V> MemoryRet<V> {
    /// The result of a read that saw this value.
    pub fn read(value: impl Into<Option<V>>) -> Self {
        Self::Read { value: value.into() }
    }
}

impl<K, V> SequentialSpec for Memory<K, V>
where
    K: Clone + Ord + Hash + Debug + Send + Sync,
    V: Clone + Eq + Hash + Debug + Send + Sync,
{
    type State = BTreeMap<K, V>;
    type Op = MemoryOp<K, V>;
    type Ret = MemoryRet<V>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Registers)
    }

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Self::State>) {
        let mut after = state.clone();
        let mut result = MemoryRet::Done;
        match op {
            MemoryOp::Read { key } => result = MemoryRet::read(state.get(key).cloned()),
            MemoryOp::Write { key, value: Some(value) } => _ = after.insert(key.clone(), value.clone()),
            MemoryOp::Write { key, value: None } => _ = after.remove(key),
            MemoryOp::Acquire { .. } | MemoryOp::Release { .. } => result = ret.cloned().unwrap_or(result),
        }
        next.extend(ret.is_none_or(|ret| *ret == result).then_some(after));
    }

    fn partition(&self, op: &Self::Op) -> Option<u64> {
        Some(match op {
            MemoryOp::Read { key } | MemoryOp::Write { key, .. } => part(key),
            MemoryOp::Acquire { lock, .. } | MemoryOp::Release { lock } => part(lock),
        })
    }

    fn observes(&self, op: &Self::Op, _: Option<&Self::Ret>) -> bool {
        !matches!(op, MemoryOp::Write { .. })
    }

    fn has_exact_declarations(&self) -> bool {
        true
    }

    fn expected_instead(&self, op: &Self::Op, ret: &Self::Ret) -> Option<&'static str> {
        use MemoryRet::{Done, Fenced, Read, Refused};

        match (op, ret) {
            (MemoryOp::Read { .. }, Read { .. })
            | (MemoryOp::Write { .. }, Done)
            | (MemoryOp::Acquire { .. }, Done | Refused | Fenced { .. })
            | (MemoryOp::Release { .. }, Done | Refused) => None,
            (MemoryOp::Read { .. }, _) => Some("`MemoryRet::Read`"),
            (MemoryOp::Write { .. }, _) => Some("`MemoryRet::Done`"),
            (MemoryOp::Acquire { .. }, _) => Some("`MemoryRet::Done`, `Refused` or `Fenced`"),
            (MemoryOp::Release { .. }, _) => Some("`MemoryRet::Done` or `Refused`"),
        }
    }

    fn registers(&self, calls: &[(&Self::Op, Option<&Self::Ret>)]) -> Option<RegisterCalls> {
        let lock_details = calls.iter().map(|&(op, ret)| lock_details(op, ret)).collect();
        let calls = calls.iter().map(|&(op, ret)| match (op, ret) {
            (MemoryOp::Read { key }, Some(MemoryRet::Read { value })) => {
                RegisterCall::Read { key, value: Some(Held(value)) }
            }
            (MemoryOp::Read { key }, _) => RegisterCall::Read { key, value: None },
            (MemoryOp::Write { key, value }, _) => RegisterCall::Write { key, value: Held(value) },
            (MemoryOp::Acquire { lock, shared, .. }, _) => {
                RegisterCall::Acquire { key: lock, shared: *shared }
            }
            (MemoryOp::Release { lock }, _) => RegisterCall::Release { key: lock },
        });
        Some(with_separate_locks(RegisterCalls { lock_details, ..RegisterCalls::new(Held(&None), calls) }))
    }
}

fn lock_details<K, V>(op: &MemoryOp<K, V>, ret: Option<&MemoryRet<V>>) -> LockDetails {
    let until = if let MemoryOp::Acquire { until, .. } = op { *until } else { None };
    let (answer, fence) = match ret {
        Some(MemoryRet::Refused) => (Some(false), None),
        Some(MemoryRet::Fenced { fence }) => (None, Some(*fence)),
        _ => (None, None),
    };
    LockDetails { answer, fence, until }
}

/// Gives the locks numbers of their own. Otherwise lock 0 would guard key 0, which it does not in a file.
fn with_separate_locks(mut registers: RegisterCalls) -> RegisterCalls {
    let names = registers.keys.len() as u32;
    registers.keys.extend_from_within(..);

    for call in &mut registers.calls {
        if let RegisterCall::Acquire { key, .. } | RegisterCall::Release { key } = call {
            *key += names;
        }
    }
    registers
}

impl<K: Debug, V: Debug> Debug for MemoryOp<K, V> {
    /// Short, for messages: `write "x" 1`, `acquire "mutex"`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, wants_code(f)) {
            (Self::Read { key }, true) => write!(f, "Read {{ key: {key:?} }}"),
            (Self::Write { key, value }, true) => write!(f, "Write {{ key: {key:?}, value: {value:?} }}"),
            (Self::Acquire { lock, shared, until }, true) => {
                write!(f, "Acquire {{ lock: {lock:?}, shared: {shared}, until: {until:?} }}")
            }
            (Self::Release { lock }, true) => write!(f, "Release {{ lock: {lock:?} }}"),
            (Self::Read { key }, false) => write!(f, "read {key:?}"),
            (Self::Write { key, value }, false) => write!(f, "write {key:?} {:?}", Held(value)),
            (Self::Acquire { lock, shared, until }, false) => {
                write!(f, "{} {lock:?}", if *shared { "acquire_shared" } else { "acquire" })?;
                until.map_or(Ok(()), |until| write!(f, " until {until}"))
            }
            (Self::Release { lock }, false) => write!(f, "release {lock:?}"),
        }
    }
}

impl<V: Debug> Debug for MemoryRet<V> {
    /// Short, for messages: what was read, what a lock said, or `()`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read { value } => Held(value).fmt(f),
            Self::Refused => f.write_str("refused"),
            Self::Fenced { fence } => write!(f, "fence {fence}"),
            Self::Done => f.write_str("()"),
        }
    }
}

/// The field `mode` of the native format.
mod mode {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[derive(PartialEq, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    enum Mode {
        Shared,
        Exclusive,
    }

    pub(super) fn serialize<S: Serializer>(is_shared: &bool, serializer: S) -> Result<S::Ok, S::Error> {
        if *is_shared { Mode::Shared } else { Mode::Exclusive }.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
        Ok(Mode::deserialize(deserializer)? == Mode::Shared)
    }
}

/// `"ok":false` of the native format.
mod refusal {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[derive(Serialize, Deserialize)]
    struct Answer {
        ok: bool,
    }

    pub(super) fn serialize<S: Serializer>(serializer: S) -> Result<S::Ok, S::Error> {
        Answer { ok: false }.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<(), D::Error> {
        if Answer::deserialize(deserializer)?.ok { Err(Error::custom("it is no refusal")) } else { Ok(()) }
    }
}

/// A result that adds nothing to its line. As null, it would read back as a read of nothing.
mod no_fields {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[derive(Serialize, Deserialize)]
    struct NoFields {}

    pub(super) fn serialize<S: Serializer>(serializer: S) -> Result<S::Ok, S::Error> {
        NoFields {}.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<(), D::Error> {
        NoFields::deserialize(deserializer).map(drop)
    }
}
