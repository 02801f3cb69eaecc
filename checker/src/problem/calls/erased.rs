//! A user's spec behind one trait object. All that checks or explains calls is then compiled once, and not for each spec.

use crate::spec::{BuiltInCalls, BuiltInType, CellMachine, RegisterCalls, SequentialSpec};
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::ptr;
use std::sync::{Arc, OnceLock};

/// Leads from erased operations and results back to those of a spec.
pub trait Lens<S: SequentialSpec, V>: Sync {
    /// The operation that a value stands for.
    fn op<'a>(&'a self, op: &'a V) -> &'a S::Op;

    /// The result that a value stands for.
    fn ret<'a>(&'a self, ret: &'a V) -> &'a S::Ret;
}

type Actions<Op, Ret> = Vec<(Op, Option<Ret>)>;

/// The only part that is compiled for each spec.
pub struct Adapter<'a, S: SequentialSpec, V> {
    spec: &'a S,
    lens: &'a dyn Lens<S, V>,
    /// A cell machine borrows its actions. These are the first that were asked for, and their typed forms.
    actions: OnceLock<Actions<V, V>>,
    typed_actions: OnceLock<Actions<S::Op, S::Ret>>,
}

/// A spec whose operations and results are values of type `V`.
pub struct Erased<'a, V>(&'a (dyn DynSpec<V> + 'a));

/// A state of an [`Erased`] spec.
#[derive(Clone)]
pub struct State<'a> {
    value: Arc<dyn DynState + 'a>,
    /// The address of the adapter that made it. That adapter is borrowed, so its address identifies the type of the value. `Any`
    /// would not do, because a user's state need not be `'static`.
    owner: usize,
}

trait DynState: Debug + Send + Sync {
    fn hash_into(&self, hasher: &mut dyn Hasher);

    /// # Safety
    /// `other` must have the type of `self`.
    unsafe fn equals(&self, other: &dyn DynState) -> bool;
}

impl<T: Eq + Hash + Debug + Send + Sync> DynState for T {
    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }

    unsafe fn equals(&self, other: &dyn DynState) -> bool {
        // SAFETY: the caller promises the type.
        self == unsafe { &*ptr::from_ref(other).cast::<T>() }
    }
}

impl PartialEq for State<'_> {
    fn eq(&self, other: &Self) -> bool {
        // SAFETY: all states of one owner have the same type.
        self.owner == other.owner && unsafe { DynState::equals(&*self.value, &*other.value) }
    }
}

impl Eq for State<'_> {}

impl Hash for State<'_> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        DynState::hash_into(&*self.value, hasher);
    }
}

impl Debug for State<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value.fmt(f)
    }
}

impl<'a, S: SequentialSpec, V: Clone + Eq + Send + Sync> Adapter<'a, S, V> {
    /// Adapts a spec to the values of a lens.
    pub fn new(spec: &'a S, lens: &'a dyn Lens<S, V>) -> Self {
        Self { spec, lens, actions: OnceLock::new(), typed_actions: OnceLock::new() }
    }

    /// The spec without its types.
    pub fn erased(&self) -> Erased<'_, V> {
        Erased(self)
    }

    fn erase(&self, state: S::State) -> State<'_> {
        State { value: Arc::new(state), owner: ptr::from_ref(self).addr() }
    }

    fn state<'s>(&self, state: &'s State<'_>) -> &'s S::State {
        assert!(state.owner == ptr::from_ref(self).addr(), "the state belongs to another spec");
        // SAFETY: only `erase` makes states with this owner, and it makes them of this type.
        unsafe { &*Arc::as_ptr(&state.value).cast::<S::State>() }
    }

    fn ret<'s>(&'s self, ret: Option<&'s V>) -> Option<&'s S::Ret> {
        Some(self.lens.ret(ret?))
    }

    fn calls<'s>(&'s self, calls: &[(&'s V, Option<&'s V>)]) -> Actions<&'s S::Op, &'s S::Ret> {
        let mut typed = Vec::with_capacity(calls.len());
        for &(op, ret) in calls {
            typed.push((self.lens.op(op), self.ret(ret)));
        }
        typed
    }
}

/// The methods of an [`Erased`] spec.
trait DynSpec<V>: Sync {
    fn initial(&self) -> State<'_>;
    fn step<'a>(&'a self, state: &State<'_>, op: &V, ret: Option<&V>, next: &mut Vec<State<'a>>);
    fn can_wait(&self, op: &V) -> bool;
    fn partition(&self, op: &V) -> Option<u64>;
    fn observes(&self, op: &V, ret: Option<&V>) -> bool;
    fn order_hint(&self, op: &V, ret: Option<&V>) -> Option<i64>;
    fn explain(&self, state: &State<'_>, op: &V, ret: Option<&V>) -> Option<String>;
    fn registers(&self, calls: &[(&V, Option<&V>)]) -> Option<RegisterCalls>;
    fn has_exact_declarations(&self) -> bool;
    fn expected_instead(&self, op: &V, ret: &V) -> Option<&'static str>;
    fn doubt_about(&self, op: &V, ret: &V) -> Option<&'static str>;
    fn state_bytes(&self, state: &State<'_>) -> usize;
    fn is_trusted_read(&self, op: &V, ret: Option<&V>) -> bool;
    fn cell_machine(&self, actions: &[(V, Option<V>)]) -> Option<Box<dyn CellMachine + '_>>;
    fn built_in(&self, calls: &[(&V, Option<&V>)]) -> Option<BuiltInCalls>;
    fn focus(&self, state: &State<'_>, op: &V) -> Option<State<'_>>;
    fn fault(&self) -> Option<String>;

    fn is_refused_in(&self, states: &[State<'_>], op: &V, ret: Option<&V>) -> bool;
}

// Loops stand in for iterator adapters here, because they compile much faster.
impl<S: SequentialSpec, V: Clone + Eq + Send + Sync> DynSpec<V> for Adapter<'_, S, V> {
    fn initial(&self) -> State<'_> {
        self.erase(self.spec.initial())
    }

    fn step<'a>(&'a self, state: &State<'_>, op: &V, ret: Option<&V>, next: &mut Vec<State<'a>>) {
        let mut after = Vec::new();
        self.spec.step(self.state(state), self.lens.op(op), self.ret(ret), &mut after);
        for state in after {
            next.push(self.erase(state));
        }
    }

    fn can_wait(&self, op: &V) -> bool {
        self.spec.can_wait(self.lens.op(op))
    }

    fn partition(&self, op: &V) -> Option<u64> {
        self.spec.partition(self.lens.op(op))
    }

    fn observes(&self, op: &V, ret: Option<&V>) -> bool {
        self.spec.observes(self.lens.op(op), self.ret(ret))
    }

    fn order_hint(&self, op: &V, ret: Option<&V>) -> Option<i64> {
        self.spec.order_hint(self.lens.op(op), self.ret(ret))
    }

    fn explain(&self, state: &State<'_>, op: &V, ret: Option<&V>) -> Option<String> {
        self.spec.explain(self.state(state), self.lens.op(op), self.ret(ret))
    }

    fn registers(&self, calls: &[(&V, Option<&V>)]) -> Option<RegisterCalls> {
        self.spec.registers(&self.calls(calls))
    }

    fn has_exact_declarations(&self) -> bool {
        self.spec.has_exact_declarations()
    }

    fn expected_instead(&self, op: &V, ret: &V) -> Option<&'static str> {
        self.spec.expected_instead(self.lens.op(op), self.lens.ret(ret))
    }

    fn doubt_about(&self, op: &V, ret: &V) -> Option<&'static str> {
        self.spec.doubt_about(self.lens.op(op), self.lens.ret(ret))
    }

    fn state_bytes(&self, state: &State<'_>) -> usize {
        self.spec.state_bytes(self.state(state)) + size_of::<State<'_>>()
    }

    fn is_trusted_read(&self, op: &V, ret: Option<&V>) -> bool {
        self.spec.is_trusted_read(self.lens.op(op), self.ret(ret))
    }

    fn cell_machine(&self, actions: &[(V, Option<V>)]) -> Option<Box<dyn CellMachine + '_>> {
        if self.spec.cell_machine(&[]).is_none() || !is_first(&self.actions, actions) {
            return None;
        }

        self.spec.cell_machine(self.typed_actions.get_or_init(|| {
            let mut typed = Vec::with_capacity(actions.len());
            for (op, ret) in actions {
                typed.push((self.lens.op(op).clone(), self.ret(ret.as_ref()).cloned()));
            }
            typed
        }))
    }

    fn built_in(&self, calls: &[(&V, Option<&V>)]) -> Option<BuiltInCalls> {
        self.spec.built_in(&self.calls(calls))
    }

    fn focus(&self, state: &State<'_>, op: &V) -> Option<State<'_>> {
        Some(self.erase(self.spec.focus(self.state(state), self.lens.op(op))?))
    }

    fn fault(&self) -> Option<String> {
        self.spec.fault()
    }

    fn is_refused_in(&self, states: &[State<'_>], op: &V, ret: Option<&V>) -> bool {
        let (op, ret) = (self.lens.op(op), self.ret(ret));
        let mut after = Vec::new();
        states.iter().any(|state| {
            after.clear();
            self.spec.step(self.state(state), op, ret, &mut after);
            after.is_empty()
        })
    }
}

impl<V> Erased<'_, V> {
    /// Whether a result is impossible in one of the states. This is much cheaper than their steps, which erase each new state.
    pub fn is_refused_in(&self, states: &[State<'_>], op: &V, ret: Option<&V>) -> bool {
        self.0.is_refused_in(states, op, ret)
    }
}

fn is_first<T: Clone + Eq>(first: &OnceLock<Vec<T>>, items: &[T]) -> bool {
    first.get_or_init(|| items.to_vec()) == items
}

#[deny(clippy::missing_trait_methods)]
impl<'a, V: Clone + Eq + Hash + Debug + Send + Sync> SequentialSpec for Erased<'a, V> {
    type State = State<'a>;
    type Op = V;
    type Ret = V;

    /// The type no longer says it, so [`CallRecording`](super::CallRecording) keeps it.
    fn built_in_type() -> Option<BuiltInType> {
        None
    }

    /// Only saved files need them, and those are written from the typed calls.
    fn ranks(_: &[(&Self::Op, Option<&Self::Ret>)]) -> Vec<Option<i64>> {
        Vec::new()
    }

    fn initial(&self) -> State<'a> {
        self.0.initial()
    }

    fn step(&self, state: &State<'a>, op: &V, ret: Option<&V>, next: &mut Vec<State<'a>>) {
        self.0.step(state, op, ret, next);
    }

    fn can_wait(&self, op: &V) -> bool {
        self.0.can_wait(op)
    }

    fn partition(&self, op: &V) -> Option<u64> {
        self.0.partition(op)
    }

    fn observes(&self, op: &V, ret: Option<&V>) -> bool {
        self.0.observes(op, ret)
    }

    fn order_hint(&self, op: &V, ret: Option<&V>) -> Option<i64> {
        self.0.order_hint(op, ret)
    }

    fn explain(&self, state: &State<'a>, op: &V, ret: Option<&V>) -> Option<String> {
        self.0.explain(state, op, ret)
    }

    fn registers(&self, calls: &[(&V, Option<&V>)]) -> Option<RegisterCalls> {
        self.0.registers(calls)
    }

    fn has_exact_declarations(&self) -> bool {
        self.0.has_exact_declarations()
    }

    fn expected_instead(&self, op: &V, ret: &V) -> Option<&'static str> {
        self.0.expected_instead(op, ret)
    }

    fn doubt_about(&self, op: &V, ret: &V) -> Option<&'static str> {
        self.0.doubt_about(op, ret)
    }

    fn state_bytes(&self, state: &State<'a>) -> usize {
        self.0.state_bytes(state)
    }

    fn is_trusted_read(&self, op: &V, ret: Option<&V>) -> bool {
        self.0.is_trusted_read(op, ret)
    }

    fn cell_machine<'s>(&'s self, actions: &'s [(V, Option<V>)]) -> Option<Box<dyn CellMachine + 's>> {
        self.0.cell_machine(actions)
    }

    fn built_in(&self, calls: &[(&V, Option<&V>)]) -> Option<BuiltInCalls> {
        self.0.built_in(calls)
    }

    fn focus(&self, state: &State<'a>, op: &V) -> Option<State<'a>> {
        self.0.focus(state, op)
    }

    fn fault(&self) -> Option<String> {
        self.0.fault()
    }
}
