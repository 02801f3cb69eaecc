//! Calls of a user-defined data type as calls on registers. The models that apply only to registers check these.

pub(super) mod one_writer;

use super::Literal;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::hash_map::Entry;
use std::fmt::{self, Debug};
use std::hash::Hash;

/// One call as a call on a register.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RegisterCall<K, V> {
    /// Reads a key.
    Read {
        /// The key.
        key: K,
        /// What it has seen; `None` = not known.
        value: Option<V>,
    },
    /// Writes to a key.
    Write {
        /// The key.
        key: K,
        /// What it holds from now on.
        value: V,
    },
    /// Compares what a key holds, and sets it.
    Cas {
        /// The key.
        key: K,
        /// What it must hold.
        old: V,
        /// What it holds then.
        new: V,
        /// Whether it held `old`; `None` = not known.
        ok: Option<bool>,
    },
    /// Takes the lock that guards a key.
    Acquire {
        /// The key that the lock guards.
        key: K,
        /// Others may hold it in shared mode, too.
        shared: bool,
    },
    /// Gives the lock that guards a key back.
    Release {
        /// The key that the lock guards.
        key: K,
    },
    /// Synchronises everything.
    Sync,
}

/// One step of a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum TransactionStep<K, V> {
    /// Reads a register.
    Read {
        /// The key.
        key: K,
        /// What it held, if anything; `None` = not known.
        value: Option<Option<V>>,
    },
    /// Reads a list.
    ReadList {
        /// The key.
        key: K,
        /// Its elements.
        elements: Vec<V>,
    },
    /// Writes a register.
    Write {
        /// The key.
        key: K,
        /// What it holds from now on.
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

/// Calls as calls on registers, keys and values numbered: what [`SequentialSpec::registers`] gives.
///
/// Equal keys and values have equal numbers, by `Eq`; their `Debug` forms are names for messages alone.
///
/// # Examples
/// Cells that hold 0 at first:
/// ```
/// use tribunal_checker::engine::{Call, check_calls};
/// use tribunal_checker::history::Outcome;
/// use tribunal_checker::limits::Limits;
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::{RegisterCall, RegisterCalls, SequentialSpec};
/// use tribunal_checker::verdict::Decision;
///
/// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
/// enum Op {
///     Load,
///     Store(u64),
/// }
///
/// struct Cell;
///
/// impl SequentialSpec for Cell {
///     type State = u64;
///     type Op = Op;
///     type Ret = u64;
///
///     fn initial(&self) -> u64 {
///         0
///     }
///
///     fn step(&self, state: &u64, op: &Op, ret: Option<&u64>, next: &mut Vec<u64>) {
///         match op {
///             Op::Load if ret.is_some_and(|ret| ret != state) => {}
///             Op::Load => next.push(*state),
///             Op::Store(value) => next.push(*value),
///         }
///     }
///
///     fn registers(&self, calls: &[(&Op, Option<&u64>)]) -> Option<RegisterCalls> {
///         Some(RegisterCalls::new(0, calls.iter().map(|(op, ret)| match op {
///             Op::Load => RegisterCall::Read { key: "cell", value: ret.copied() },
///             Op::Store(value) => RegisterCall::Write { key: "cell", value: *value },
///         })))
///     }
/// }
///
/// let call = |process, op, ret, start| Call {
///     process,
///     op,
///     ret: Some(ret),
///     outcome: Outcome::Ok,
///     start,
///     end: start + 1,
/// };
/// let calls = [call(1, Op::Store(7), 0, 0), call(2, Op::Load, 0, 10), call(2, Op::Load, 7, 20)];
/// let verdict = |model| check_calls(&Cell, &calls, model, &Limits::default());
/// assert!(matches!(verdict(Model::Linearizable)?, Decision::Violated(_)), "the first load is stale");
/// assert!(matches!(verdict(Model::Causal)?, Decision::Consistent(_)), "but nothing had told it of the store");
/// # Ok::<(), tribunal_checker::engine::CallError>(())
/// ```
///
/// [`SequentialSpec::registers`]: super::SequentialSpec::registers
#[derive(Clone, Debug)]
pub struct RegisterCalls {
    /// Each call; the value 0 is the initial one.
    pub calls: Vec<RegisterCall<u32, u32>>,
    pub keys: Vec<RegisterName>,
    pub values: Vec<RegisterName>,
    /// The kind of each value's `Debug` form.
    pub value_kinds: Vec<Option<Literal>>,
    /// Each call, if the calls are transactions. Then `calls` is empty. A missing value is 0.
    pub transactions: Vec<Vec<TransactionStep<u32, u32>>>,
    /// For each call, unless it is empty.
    pub lock_details: Vec<LockDetails>,
}

/// What an acquire or a release has beside its lock.
#[derive(Clone, Copy, Default, Debug)]
pub struct LockDetails {
    pub answer: Option<bool>,
    pub fence: Option<i64>,
    pub until: Option<i64>,
}

/// The name of a key or a value in messages. No two keys have the same name, and no two values do.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum RegisterName {
    Int(i64),
    Text(String),
}

impl RegisterCalls {
    /// Numbers the keys and the values of calls. Every key holds `initial` at first.
    ///
    /// # Complexity
    /// A hash for each key and value, and a `Debug` form for each that differs from the others.
    pub fn new<K: Eq + Hash + Debug, V: Eq + Hash + Debug>(
        initial: V,
        calls: impl IntoIterator<Item = RegisterCall<K, V>>,
    ) -> Self {
        let (mut keys, mut values) = (Numbers::new(), Numbers::new());
        values.number(initial);
        let calls = calls.into_iter().map(|call| match call {
            RegisterCall::Read { key, value } => {
                RegisterCall::Read { key: keys.number(key), value: value.map(|value| values.number(value)) }
            }
            RegisterCall::Write { key, value } => {
                RegisterCall::Write { key: keys.number(key), value: values.number(value) }
            }
            RegisterCall::Cas { key, old, new, ok } => {
                let (old, new) = (values.number(old), values.number(new));
                RegisterCall::Cas { key: keys.number(key), old, new, ok }
            }
            RegisterCall::Acquire { key, shared } => RegisterCall::Acquire { key: keys.number(key), shared },
            RegisterCall::Release { key } => RegisterCall::Release { key: keys.number(key) },
            RegisterCall::Sync => RegisterCall::Sync,
        });
        let calls = calls.collect();
        let (values, value_kinds) = values.names();
        Self {
            calls,
            keys: keys.names().0,
            values,
            value_kinds,
            transactions: Vec::new(),
            lock_details: Vec::new(),
        }
    }

    /// Numbers the keys and the values of transactions. Registers hold nothing at first, and lists are empty.
    ///
    /// # Complexity
    /// As [`new`](Self::new).
    pub fn transactions<K: Eq + Hash + Debug, V: Eq + Hash + Debug, S>(
        calls: impl IntoIterator<Item = S>,
    ) -> Self
    where
        S: IntoIterator<Item = TransactionStep<K, V>>,
    {
        let (mut keys, mut values) = (Numbers::new(), Numbers::new());
        values.number(None);
        let mut step = |step| match step {
            TransactionStep::Read { key, value } => {
                let value = value.map(|value| Some(values.number(value)));
                TransactionStep::Read { key: keys.number(key), value }
            }
            TransactionStep::ReadList { key, elements } => {
                let elements = elements.into_iter().map(|element| values.number(Some(element))).collect();
                TransactionStep::ReadList { key: keys.number(key), elements }
            }
            TransactionStep::Write { key, value } => {
                TransactionStep::Write { key: keys.number(key), value: values.number(Some(value)) }
            }
            TransactionStep::Append { key, element } => {
                TransactionStep::Append { key: keys.number(key), element: values.number(Some(element)) }
            }
        };
        let transactions = calls.into_iter().map(|call| call.into_iter().map(&mut step).collect()).collect();
        let (values, value_kinds) = values.names();
        Self {
            calls: Vec::new(),
            keys: keys.names().0,
            values,
            value_kinds,
            transactions,
            lock_details: Vec::new(),
        }
    }

    /// How many calls there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.calls.len().max(self.transactions.len())
    }

    /// True if there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// Things by number, in the order of their first appearance.
struct Numbers<T>(FxHashMap<T, u32>);

impl<T: Eq + Hash + Debug> Numbers<T> {
    fn new() -> Self {
        Self(FxHashMap::default())
    }

    fn number(&mut self, thing: T) -> u32 {
        // A history has less than 2^31 calls, and a call names at most two of a kind.
        let next = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        match self.0.entry(thing) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(new) => *new.insert(next),
        }
    }

    fn names(self) -> (Vec<RegisterName>, Vec<Option<Literal>>) {
        let mut things: Vec<&dyn Debug> = vec![&(); self.0.len()];
        for (thing, &number) in &self.0 {
            things[number as usize] = thing;
        }
        distinct_names(&things)
    }
}

fn distinct_names(things: &[&dyn Debug]) -> (Vec<RegisterName>, Vec<Option<Literal>>) {
    let mut taken = FxHashSet::default();
    let mut names = Vec::with_capacity(things.len());
    let mut kinds = Vec::with_capacity(things.len());
    for (number, thing) in things.iter().enumerate() {
        let debug = format!("{thing:?}");
        kinds.push(Literal::of(without_some(&debug)));

        let mut name = RegisterName::of(&debug);
        while !taken.insert(name.clone()) {
            name = RegisterName::Text(format!("{name}#{number}"));
        }
        names.push(name);
    }
    (names, kinds)
}

fn without_some(debug: &str) -> &str {
    debug.strip_prefix("Some(").and_then(|rest| rest.strip_suffix(')')).unwrap_or(debug)
}

impl RegisterName {
    /// A `Debug` form without what only Rust needs: `Some(…)` and quotes.
    #[must_use]
    pub fn of(debug: &str) -> Self {
        let text = without_some(debug);
        let quoted = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        let quoted = quoted.filter(|text| !text.contains(['\\', '"']));
        match text.parse::<i64>() {
            Ok(int) if int.to_string() == text => Self::Int(int),
            _ => Self::Text(quoted.unwrap_or(text).to_owned()),
        }
    }
}

impl fmt::Display for RegisterName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Int(int) => write!(f, "{int}"),
            Self::Text(text) => f.write_str(text),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Prints the same for all.
    #[derive(PartialEq, Eq, Hash)]
    struct Secret(u8);

    impl Debug for Secret {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("***")
        }
    }

    #[test]
    fn what_differs_has_another_number_whatever_it_prints() {
        let write = |key, value| RegisterCall::Write { key, value: Secret(value) };
        let calls = RegisterCalls::new(Secret(0), [write("x", 1), write("y", 2), write("x", 0)]);
        let number = |key, value| RegisterCall::Write { key, value };
        assert_eq!(calls.calls, [number(0, 1), number(1, 2), number(0, 0)]);
        let names = |names: &[RegisterName]| names.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(names(&calls.values), ["***", "***#1", "***#2"]);
        assert_eq!(names(&calls.keys), ["x", "y"]);
        assert_eq!(calls.len(), 3);
    }

    #[test]
    fn names_are_what_people_write() {
        let name = |value: &dyn Debug| RegisterName::of(&format!("{value:?}"));
        assert_eq!(name(&Some(7)), RegisterName::Int(7));
        assert_eq!(name(&Some("seven")), RegisterName::Text("seven".into()));
        assert_eq!(name(&"7"), RegisterName::Text("7".into()));
        assert_eq!(name(&(1, "a")), RegisterName::Text("(1, \"a\")".into()));
        assert_eq!(name(&"a\"b"), RegisterName::Text(r#""a\"b""#.into()));
        assert_eq!(name(&None::<u8>), RegisterName::Text("None".into()));
    }
}
