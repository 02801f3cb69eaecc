//! Sequential specifications: what a data type does when one operation follows another.
//!
//! A specification is a type that implements [`SequentialSpec`]: a state, a step. Types of your own need no more than
//! that. The data types that recorded files name implement [`RecordedSpec`] too, which reads their operations out of a
//! [`History`]; [`SpecKind`] lists them.
//!
//! A specification says what is legal, never how to search: the engine sees numbered states and numbered actions (an
//! action is a distinct triple of function, argument and result) through [`Machine`].

mod append_list;
mod built_in;
mod cells;
mod concern;
mod counter;
mod custom;
mod decode;
mod dispatch;
mod footprint;
mod infer;
mod kind;
pub mod lock_rules;
mod machine;
mod multi_register;
mod mutex;
pub mod named;
mod priority_queue;
mod queue;
mod register;
mod registers;
pub mod replicated;
mod semaphore;
mod set;
mod simplest;
mod stack;
mod table;

pub use append_list::{AppendList, AppendListOp, AppendListRet, Piece, Sequence, content_is_known};
pub use built_in::{BuiltInCall, BuiltInCalls, BuiltInType, Literal};
pub use cells::bounded_queue::places;
pub use cells::mv_register::shown as values_shown;
pub use cells::{Cells, CellsOp, CellsRet};
pub use concern::{
    Concern, concerns, converges, has_result, judged_as, kept, not_of_type, object_of, on_object_of,
};
pub use counter::{Counter, CounterOp, CounterRet};
pub use custom::{Custom, CustomOp, as_register, only as only_cells};
pub use decode::{Decoder, Element, Object, SpecError};
pub use dispatch::any::{AnyOp, AnySpec, AnyState};
pub use dispatch::{Contents, Snapshot, SpecVisitor};
pub use footprint::{CellMachine, Footprints, Held, Touch};
pub use infer::{infer, of_data};
pub use kind::SpecKind;
pub use machine::{Interned, Machine, NextStates, Token};
pub use multi_register::{Access, MultiRegister, MultiRegisterOp, MultiRegisterRet};
pub use mutex::{Hold, Mutex, MutexOp};
pub use named::Named;
pub use priority_queue::{Priority, PriorityQueue, PriorityQueueOp, PriorityQueueRet};
pub use queue::{Queue, QueueOp, QueueRet};
pub use register::{Register, RegisterOp, RegisterRet};
pub use registers::one_writer::{NotOneWriter, one_writer};
pub use registers::{LockDetails, RegisterCall, RegisterCalls, RegisterName, TransactionStep};
pub use semaphore::{Semaphore, SemaphoreOp};
pub use set::{Set, SetOp, SetRet};
pub use simplest::as_registers;
pub use stack::{Stack, StackOp, StackRet};
use table::functions;
pub use table::{Answer, Row, answers};

use crate::history::{Function, History, OpId};
use crate::limits::{Meter, Stop};
use std::fmt::Debug;
use std::hash::Hash;

/// The meaning of a data type: which results an operation may give in a state, and which states it may leave.
///
/// # Examples
/// A counter that may skip a number: a non-deterministic type.
/// ```
/// use tribunal_checker::spec::SequentialSpec;
///
/// struct Skipping;
///
/// impl SequentialSpec for Skipping {
///     type State = u64;
///     type Op = ();
///     type Ret = u64;
///
///     fn initial(&self) -> u64 {
///         0
///     }
///
///     fn step(&self, state: &u64, _: &(), ret: Option<&u64>, next: &mut Vec<u64>) {
///         for after in [state + 1, state + 2] {
///             if ret.is_none_or(|&ret| ret == after) {
///                 next.push(after);
///             }
///         }
///     }
/// }
/// ```
pub trait SequentialSpec: Send + Sync {
    /// What the object remembers.
    type State: Clone + Eq + Hash + Debug + Send + Sync;
    /// A function with its arguments.
    type Op: Clone + Eq + Hash + Debug + Send + Sync;
    /// A result.
    type Ret: Clone + Eq + Hash + Debug + Send + Sync;

    /// The state before every operation.
    fn initial(&self) -> Self::State;

    /// Appends to `next` every state that `op` may leave when it runs in `state` and answers `ret`. `None` means that the answer
    /// is unknown, so any answer is allowed. Appending nothing means that `op` cannot give this answer here.
    ///
    /// Must depend only on its arguments, because the engine caches the results.
    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>, next: &mut Vec<Self::State>);

    /// Whether `op` is a blocking call, such as `recv` or `lock`. It waits in the states in which it has no result: where
    /// [`step`](Self::step) appends nothing for `None`. Only the test driver uses this, to tell a call that must wait from a lost
    /// wake-up.
    fn can_wait(&self, op: &Self::Op) -> bool {
        let _ = op;
        false
    }

    /// The part that `op` works on, such as the key of a map. Parts are independent objects, each of which
    /// starts in the initial state, so the state may hold just one of them. `None` means the whole object: a
    /// history with such an operation is not split, and needs a state that holds all parts.
    fn partition(&self, op: &Self::Op) -> Option<u64> {
        let _ = op;
        None
    }

    /// Whether `op` with this result leaves every state as it is, wherever it is legal: a read. The engine places such
    /// operations as soon as they are legal. Returning `false` only costs time, unless calls have versions: there, every
    /// other call must create a version.
    fn observes(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        let _ = (op, ret);
        false
    }

    /// The system's own position for `op` in the order: a revision, an offset, a commit timestamp. Operations are first tried in
    /// the order of their hints. Hints never decide the verdict: if this order does not explain a history, it is searched like
    /// any other. Hints are used if every call that returned has one.
    fn order_hint(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<i64> {
        let _ = (op, ret);
        None
    }

    /// Why `op` cannot answer `ret` in `state`, for people: a clause such as `it holds 3`. Only messages use it.
    fn explain(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<String> {
        let _ = (state, op, ret);
        None
    }

    /// The calls as calls on registers, one for one and in their order, or `None` if the data type does not consist of registers.
    /// Causal, fifo, eventual and the other models of registers use this instead of [`step`](Self::step), so both must mean the
    /// same. A result is `None` if it is not known. See [`RegisterCalls`].
    fn registers(&self, calls: &[(&Self::Op, Option<&Self::Ret>)]) -> Option<RegisterCalls> {
        let _ = calls;
        None
    }

    /// Whether its partition, reads and registers are known to mean what its step does. Those of a user are checked against it.
    #[doc(hidden)]
    fn has_exact_declarations(&self) -> bool {
        false
    }

    /// What a result of `op` must look like, if `ret` is none in any state.
    #[doc(hidden)]
    fn expected_instead(&self, op: &Self::Op, ret: &Self::Ret) -> Option<&'static str> {
        let _ = (op, ret);
        None
    }

    /// Why `ret` may be a mistake of the harness, although it can be checked. The text continues "the
    /// response".
    #[doc(hidden)]
    fn doubt_about(&self, op: &Self::Op, ret: &Self::Ret) -> Option<&'static str> {
        let _ = (op, ret);
        None
    }

    /// About how many bytes a state takes, heap included: for the memory limit.
    fn state_bytes(&self, state: &Self::State) -> usize {
        let _ = state;
        size_of::<Self::State>()
    }

    /// Whether a search may treat `op` as a read, and so drop it unseen if it has no result. A spec that checks its user's claims in
    /// [`step`](Self::step) needs to see it.
    #[doc(hidden)]
    fn is_trusted_read(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> bool {
        self.observes(op, ret)
    }

    /// The actions as operations on cells, if each has a footprint. The machine must mean the same as [`step`](Self::step).
    #[doc(hidden)]
    fn cell_machine<'a>(
        &'a self,
        actions: &'a [(Self::Op, Option<Self::Ret>)],
    ) -> Option<Box<dyn CellMachine + 'a>> {
        let _ = actions;
        None
    }

    /// The calls as those of a built-in data type that means the same, one for one. A result is `None` if it is not known.
    #[doc(hidden)]
    fn built_in(&self, calls: &[(&Self::Op, Option<&Self::Ret>)]) -> Option<BuiltInCalls> {
        let _ = calls;
        None
    }

    /// Which of the library's own specs this is. A recorder knows only the type of its spec.
    #[must_use]
    #[doc(hidden)]
    fn built_in_type() -> Option<BuiltInType>
    where
        Self: Sized,
    {
        None
    }

    /// For a [`BuiltInType::RankedQueue`]: the rank of each call's value among all values.
    #[must_use]
    #[doc(hidden)]
    fn ranks(calls: &[(&Self::Op, Option<&Self::Ret>)]) -> Vec<Option<i64>>
    where
        Self: Sized,
    {
        let _ = calls;
        Vec::new()
    }

    /// The part of a state that is in the footprint of `op`, if it has one.
    #[doc(hidden)]
    fn focus(&self, state: &Self::State, op: &Self::Op) -> Option<Self::State> {
        let _ = (state, op);
        None
    }

    /// The first error in the specification itself, if a step has met one. Then no verdict is valid.
    #[doc(hidden)]
    fn fault(&self) -> Option<String> {
        None
    }
}

/// What counts as one [`Object`] of a data type in a history. A local model checks each object separately.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Scope {
    /// Each key is an object of its own.
    Key,
    /// Each lock is an object of its own.
    Lock,
    /// All keys together are one object.
    Whole,
}

/// A data type whose operations appear in recorded histories.
pub trait RecordedSpec: SequentialSpec + Sized + 'static {
    /// Its entry in the list of data types.
    const KIND: SpecKind;

    /// The functions that it knows. A history with another function does not fit.
    const FUNCTIONS: &'static [Function];

    /// What counts as one of its objects in a history.
    const SCOPE: Scope = Scope::Key;

    /// The specification of one object of a history: its initial state.
    ///
    /// # Errors
    /// If the history's initial value does not fit the type.
    fn of_object(history: &History, object: Object) -> Result<Self, SpecError>;

    /// Like `of_object`, for a type that implements several entries of the list.
    ///
    /// # Errors
    /// If the history's initial value does not fit the type.
    fn of_kind(kind: SpecKind, history: &History, object: Object) -> Result<Self, SpecError> {
        let _ = kind;
        Self::of_object(history, object)
    }

    /// The operation and its result (`None`: not recorded).
    ///
    /// # Errors
    /// If the recorded function or value does not fit the type.
    fn decode(decoder: &mut Decoder<'_>, op: OpId) -> Result<(Self::Op, Option<Self::Ret>), SpecError>;

    /// Like `decode`, for a type that implements several entries of the list.
    ///
    /// # Errors
    /// If the recorded function or value does not fit the type.
    fn decode_as(
        kind: SpecKind,
        decoder: &mut Decoder<'_>,
        op: OpId,
    ) -> Result<(Self::Op, Option<Self::Ret>), SpecError> {
        let _ = kind;
        Self::decode(decoder, op)
    }

    /// Like [`partition`](SequentialSpec::partition), but the result may also decide the part, like the value that an unordered
    /// queue delivered.
    fn part(&self, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<u64> {
        let _ = ret;
        self.partition(op)
    }

    /// Whether a quick test shows that no order of the operations `left`, with their results, is legal from `state` on. Returning
    /// `false` only makes an enumeration slower.
    fn is_lost<'a>(
        &self,
        state: &Self::State,
        left: &mut dyn Iterator<Item = (&'a Self::Op, Option<&'a Self::Ret>)>,
    ) -> bool {
        let _ = (state, left);
        false
    }

    /// The object as numbers, for a search: action `i` is `actions[i]`, an operation and its result.
    ///
    /// [`Interned`] works for any type. Types with large states have machines of their own.
    ///
    /// # Errors
    /// If the limits leave no room for the data that the machine precomputes.
    fn machine<'a>(
        &'a self,
        actions: &'a [(Self::Op, Option<Self::Ret>)],
        meter: &'a Meter,
    ) -> Result<Box<dyn Machine + 'a>, Stop> {
        Ok(Box::new(Interned::new(self, actions, meter)?))
    }
}

#[cfg(test)]
use tests::testing;
#[cfg(test)]
mod tests;
