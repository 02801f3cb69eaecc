//! A plain sequential implementation, or a closure, as a specification.

use super::{RegisterCall, RegisterCalls, part};
use std::fmt;
use std::fmt::Debug;
use std::hash::Hash;
use tribunal_checker::spec::SequentialSpec;

/// A specification made of closures, over states of type `T`.
///
/// # Examples
/// The service must behave like a map:
/// ```
/// use tribunal::{Check, Model, Recorder};
/// use tribunal::spec::Plain;
/// use std::collections::BTreeMap;
///
/// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
/// enum Op {
///     Get(&'static str),
///     Put(&'static str, u32),
/// }
///
/// // What it answers: what the key held before.
/// type Map = Plain<BTreeMap<&'static str, u32>, Op, Option<u32>>;
///
/// let like_a_map = Map::new(BTreeMap::new(), |map, op| match op {
///     Op::Get(key) => map.get(key).copied(),
///     Op::Put(key, value) => map.insert(key, *value),
/// })
/// .partition_by(|op| match op {
///     Op::Get(key) | Op::Put(key, _) => *key,
/// })
/// .reads(|op| matches!(op, Op::Get(_)));
///
/// let recorder = Recorder::<Map>::default();
/// let mut client = recorder.client();
/// client.invoke(Op::Put("x", 1)).ok(None);
/// client.invoke(Op::Get("x")).ok(Some(2));
/// let report = Check::new(Model::Linearizable).calls(&recorder.finish(), &like_a_map);
/// assert_eq!(report.exit_code(), 1);
/// ```
pub struct Plain<T, Op, Ret> {
    initial: T,
    step: Box<Step<T, Op, Ret>>,
    partition: Option<Box<Of<Op, u64>>>,
    reads: Option<Box<Of<Op, bool>>>,
    waits: Option<Box<Waits<T, Op>>>,
    hint: Option<Box<Hint<Op, Ret>>>,
    explain: Option<Box<Explain<T, Op, Ret>>>,
    registers: Option<Box<OnRegisters<Op, Ret>>>,
}

/// What a state, an operation and a result must be. It is implemented for every such type.
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be the state, an operation or a result of a spec",
    note = "add `#[derive(Clone, PartialEq, Eq, Hash, Debug)]`",
    note = "a `HashMap` or a `HashSet` has no hash: wrap it in `tribunal::spec::Unordered`, or use a `BTreeMap`"
)]
pub trait SpecValue: Clone + Eq + Hash + Debug + Send + Sync {}

#[diagnostic::do_not_recommend]
impl<T: Clone + Eq + Hash + Debug + Send + Sync> SpecValue for T {}

type Of<Op, T> = dyn Fn(&Op) -> T + Send + Sync;
type Step<T, Op, Ret> = dyn Fn(&T, &Op, Option<&Ret>, &mut Vec<T>) + Send + Sync;
type Waits<T, Op> = dyn Fn(&T, &Op) -> bool + Send + Sync;
type Hint<Op, Ret> = dyn Fn(&Op, Option<&Ret>) -> Option<i64> + Send + Sync;
type OnRegisters<Op, Ret> = dyn Fn(&[(&Op, Option<&Ret>)]) -> Option<RegisterCalls> + Send + Sync;
type Explain<T, Op, Ret> = dyn Fn(&T, &Op, Option<&Ret>) -> Option<String> + Send + Sync;

impl<T: Clone + 'static, Op: 'static, Ret: PartialEq + Debug + 'static> Plain<T, Op, Ret> {
    /// A specification that behaves like an implementation. `apply` runs one operation and returns its result. It must depend
    /// only on its arguments.
    ///
    /// The state is anything that can be cloned, compared and hashed; for a `HashMap` see [`Unordered`](super::Unordered).
    #[must_use]
    pub fn new(initial: T, apply: impl Fn(&mut T, &Op) -> Ret + Clone + Send + Sync + 'static) -> Self {
        let answer = apply.clone();
        let step = move |state: &T, op: &Op, ret: Option<&Ret>, next: &mut Vec<T>| {
            let mut after = state.clone();
            let answer = apply(&mut after, op);
            if ret.is_none_or(|ret| *ret == answer) {
                next.push(after);
            }
        };
        Self::nondeterministic(initial, step).explain_by(move |state, op, _| {
            Some(format!("it would answer {:?}", answer(&mut state.clone(), op)))
        })
    }
}

impl<T, Op, Ret> Plain<T, Op, Ret> {
    /// A specification by its step, as in [`SequentialSpec::step`]: it pushes every state that the operation may leave
    /// behind when it gives this result.
    #[must_use]
    pub fn nondeterministic(
        initial: T,
        step: impl Fn(&T, &Op, Option<&Ret>, &mut Vec<T>) + Send + Sync + 'static,
    ) -> Self {
        let step = Box::new(step);
        Self {
            initial,
            step,
            partition: None,
            reads: None,
            waits: None,
            hint: None,
            explain: None,
            registers: None,
        }
    }

    /// Declares independent objects, each of which starts in the initial state. `key` returns the one that an
    /// operation works on, such as a map key. `None` is a key like any other, so a type with an operation on
    /// all parts, such as `len`, has no partition.
    ///
    /// The state may hold all parts, or just one. If parts affect each other in a shared state, the report
    /// has the warning [`SpecDeclaration`](crate::report::WarningKind::SpecDeclaration).
    /// [Allow](crate::Check::allow) it if your state holds one part.
    #[must_use]
    pub fn partition_by<K: Hash>(mut self, key: impl Fn(&Op) -> K + Send + Sync + 'static) -> Self {
        self.partition = Some(Box::new(move |op| part(&key(op))));
        self
    }

    /// Which operations leave every state as it is. Calls with [versions](crate::record::Pending::ok_at) need this, because
    /// each other operation must create a version.
    #[must_use]
    pub fn reads(mut self, reads: impl Fn(&Op) -> bool + Send + Sync + 'static) -> Self {
        self.reads = Some(Box::new(reads));
        self
    }

    /// Declares when a blocking call cannot return. The implementation is not asked in these states. See
    /// [`SequentialSpec::can_wait`].
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::Plain;
    ///
    /// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    /// enum Op {
    ///     CountDown,
    ///     Wait,
    /// }
    ///
    /// let latch = Plain::new(2_u32, |count, op: &Op| *count = count.saturating_sub(u32::from(*op == Op::CountDown)))
    ///     .waits_while(|count, op| *op == Op::Wait && *count > 0);
    /// # let _ = latch;
    /// ```
    #[must_use]
    pub fn waits_while(mut self, waits: impl Fn(&T, &Op) -> bool + Send + Sync + 'static) -> Self {
        self.waits = Some(Box::new(waits));
        self
    }

    fn must_wait(&self, state: &T, op: &Op) -> bool {
        self.waits.as_ref().is_some_and(|waits| waits(state, op))
    }

    /// Declares which register each operation reads or writes, so that register models (causal, fifo, eventual, …) can check it
    /// too. Every register holds `initial` at first. If one operation gives `None`, the calls do not count as calls on registers.
    ///
    /// # Examples
    /// ```
    /// use tribunal::spec::{Plain, RegisterCall};
    /// use tribunal::{Check, Model, Recorder};
    ///
    /// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
    /// enum Op {
    ///     Load,
    ///     Store(u32),
    /// }
    ///
    /// type Cell = Plain<u32, Op, u32>;
    /// let cell = Cell::new(0, |held, op| match op {
    ///     Op::Load => *held,
    ///     // What a store answers: what it replaced.
    ///     Op::Store(value) => std::mem::replace(held, *value),
    /// })
    /// .registers(0, |op, ret| {
    ///     Some(match op {
    ///         Op::Load => RegisterCall::Read { key: "cell", value: ret.copied() },
    ///         Op::Store(value) => RegisterCall::Write { key: "cell", value: *value },
    ///     })
    /// });
    ///
    /// let recorder = Recorder::<Cell>::default();
    /// let (mut writer, mut reader) = (recorder.client(), recorder.client());
    /// writer.invoke(Op::Store(1)).ok(0);
    /// writer.invoke(Op::Load).ok(1);
    /// reader.invoke(Op::Load).ok(0);
    /// let calls = recorder.finish();
    /// assert_eq!(Check::new(Model::Linearizable).calls(&calls, &cell).exit_code(), 1);
    /// assert_eq!(Check::new(Model::Causal).calls(&calls, &cell).exit_code(), 0);
    /// ```
    #[must_use]
    pub fn registers<K: Eq + Hash + Debug, V: Clone + Eq + Hash + Debug + Send + Sync + 'static>(
        mut self,
        initial: V,
        call: impl Fn(&Op, Option<&Ret>) -> Option<RegisterCall<K, V>> + Send + Sync + 'static,
    ) -> Self {
        self.registers = Some(Box::new(move |calls| {
            let calls: Option<Vec<_>> = calls.iter().map(|(op, ret)| call(op, *ret)).collect();
            Some(RegisterCalls::new(initial.clone(), calls?))
        }));
        self
    }

    /// Sets the position that the system reports for an operation in the order. See [`SequentialSpec::order_hint`].
    #[must_use]
    pub fn order_by(
        mut self,
        hint: impl Fn(&Op, Option<&Ret>) -> Option<i64> + Send + Sync + 'static,
    ) -> Self {
        self.hint = Some(Box::new(hint));
        self
    }

    /// Why an operation cannot give a result in a state; see [`SequentialSpec::explain`].
    #[must_use]
    pub fn explain_by(
        mut self,
        explain: impl Fn(&T, &Op, Option<&Ret>) -> Option<String> + Send + Sync + 'static,
    ) -> Self {
        self.explain = Some(Box::new(explain));
        self
    }
}

impl<T, Op, Ret> SequentialSpec for Plain<T, Op, Ret>
where
    T: SpecValue,
    Op: SpecValue,
    Ret: SpecValue,
{
    type State = T;
    type Op = Op;
    type Ret = Ret;

    fn initial(&self) -> T {
        self.initial.clone()
    }

    fn step(&self, state: &T, op: &Op, ret: Option<&Ret>, next: &mut Vec<T>) {
        if !self.must_wait(state, op) {
            (self.step)(state, op, ret, next);
        }
    }

    fn can_wait(&self, _: &Op) -> bool {
        self.waits.is_some()
    }

    fn partition(&self, op: &Op) -> Option<u64> {
        self.partition.as_ref().map(|partition| partition(op))
    }

    fn observes(&self, op: &Op, _: Option<&Ret>) -> bool {
        self.reads.as_ref().is_some_and(|reads| reads(op))
    }

    fn order_hint(&self, op: &Op, ret: Option<&Ret>) -> Option<i64> {
        self.hint.as_ref().and_then(|hint| hint(op, ret))
    }

    fn explain(&self, state: &T, op: &Op, ret: Option<&Ret>) -> Option<String> {
        if self.must_wait(state, op) {
            return Some(super::would_return(None::<Ret>));
        }
        self.explain.as_ref().and_then(|explain| explain(state, op, ret))
    }

    fn registers(&self, calls: &[(&Op, Option<&Ret>)]) -> Option<RegisterCalls> {
        self.registers.as_ref().and_then(|registers| registers(calls))
    }
}

impl<T: Debug, Op, Ret> Debug for Plain<T, Op, Ret> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Plain").field("initial", &self.initial).finish_non_exhaustive()
    }
}
