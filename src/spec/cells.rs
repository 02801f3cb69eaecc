//! A specification whose state is a map of cells, with a footprint for each operation.

use std::collections::BTreeMap;
use std::fmt::{self, Debug};
use std::hash::Hash;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::OnceLock;
use tribunal_checker::limits::Stop;
use tribunal_checker::spec::{CellMachine, Footprints, SequentialSpec};

/// Like [`Plain`](super::Plain), for a state that is a map from `K` to `V`. Each operation says which cells it touches, and
/// footprints may overlap. Linearizability then costs about two steps for each operation, however many clients run,
/// as long as few concurrent operations touch the same cells.
///
/// An operation that reaches outside its footprint makes the check fail with [`CallError::Spec`](crate::record::CallError::Spec), which names
/// the operation and the cell. Calls whose footprints say that they cannot matter are run too, to check that claim.
///
/// # Examples
/// A file system with `rename`, which no partition by name could express:
/// ```
/// use tribunal::spec::{Cells, Footprint};
/// use tribunal::{Check, Model, Recorder};
///
/// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
/// enum Op {
///     Read(&'static str),
///     Rename(&'static str, &'static str),
/// }
///
/// let files = Cells::new(
///     [("a", 7)],
///     |op| match *op {
///         Op::Read(name) => Footprint::reads([name]),
///         Op::Rename(from, to) => Footprint::writes([from, to]),
///     },
///     |files, op| match *op {
///         Op::Read(name) => files.get(&name).copied(),
///         Op::Rename(from, to) => files.remove(&from).inspect(|&content| _ = files.insert(to, content)),
///     },
/// );
///
/// let recorder = Recorder::default();
/// let mut client = recorder.client();
/// client.invoke(Op::Rename("a", "b")).ok(Some(7));
/// client.invoke(Op::Read("a")).ok(Some(7));
/// let report = Check::new(Model::Linearizable).calls(&recorder.finish(), &files);
/// assert_eq!(report.exit_code(), 1);
/// ```
pub struct Cells<K, V, Op, Ret> {
    initial: BTreeMap<K, V>,
    footprint: Box<FootprintOf<K, Op>>,
    apply: Box<Apply<K, V, Op, Ret>>,
    fault: OnceLock<String>,
}

type FootprintOf<K, Op> = dyn Fn(&Op) -> Footprint<K> + Send + Sync;
type Apply<K, V, Op, Ret> = dyn Fn(&mut View<K, V>, &Op) -> Ret + Send + Sync;

/// The cells that an operation may read and write.
#[derive(Clone, Debug)]
pub struct Footprint<K>(Vec<(K, bool)>);

impl<K> Footprint<K> {
    /// Cells that are only read.
    pub fn reads(cells: impl IntoIterator<Item = K>) -> Self {
        Self(Vec::new()).and_reads(cells)
    }

    /// Cells that may be read and written.
    pub fn writes(cells: impl IntoIterator<Item = K>) -> Self {
        Self(cells.into_iter().map(|cell| (cell, true)).collect())
    }

    /// Adds cells that are only read.
    #[must_use]
    pub fn and_reads(mut self, cells: impl IntoIterator<Item = K>) -> Self {
        self.0.extend(cells.into_iter().map(|cell| (cell, false)));
        self
    }
}

/// The cells of one footprint, with the methods of a map.
#[derive(Debug)]
pub struct View<K, V> {
    slots: Vec<Slot<K, V>>,
    /// The first access that the footprint does not allow.
    trespass: OnceLock<String>,
}

#[derive(Debug)]
struct Slot<K, V> {
    cell: K,
    value: Option<V>,
    is_writable: bool,
}

impl<K: PartialEq + Debug, V> View<K, V> {
    /// The value of a cell, if it has one.
    pub fn get(&self, cell: &K) -> Option<&V> {
        self.slots[self.find(cell, false)?].value.as_ref()
    }

    /// Whether a cell has a value.
    pub fn contains_key(&self, cell: &K) -> bool {
        self.get(cell).is_some()
    }

    /// The value of a cell, to change it.
    pub fn get_mut(&mut self, cell: &K) -> Option<&mut V> {
        self.writable(cell)?.as_mut()
    }

    /// Gives a cell a value, and returns its old one.
    #[expect(clippy::needless_pass_by_value, reason = "it is called as the method of a map is")]
    pub fn insert(&mut self, cell: K, value: V) -> Option<V> {
        self.writable(&cell)?.replace(value)
    }

    /// Takes the value of a cell.
    pub fn remove(&mut self, cell: &K) -> Option<V> {
        self.writable(cell)?.take()
    }

    fn writable(&mut self, cell: &K) -> Option<&mut Option<V>> {
        self.find(cell, true).map(|slot| &mut self.slots[slot].value)
    }

    fn find(&self, cell: &K, writes: bool) -> Option<usize> {
        let slot = self.slots.iter().position(|slot| slot.cell == *cell);
        let trespass = match slot {
            Some(slot) if self.slots[slot].is_writable || !writes => return Some(slot),
            Some(_) => format!("writes the cell {cell:?}, which its footprint only reads"),
            None => format!(
                "{} the cell {cell:?}, which is not in its footprint",
                if writes { "writes" } else { "reads" }
            ),
        };
        _ = self.trespass.set(trespass);
        None
    }
}

impl<K: Ord, V> View<K, V> {
    fn store(self, state: &mut BTreeMap<K, V>) {
        for Slot { cell, value, .. } in self.slots {
            match value {
                Some(value) => state.insert(cell, value),
                None => state.remove(&cell),
            };
        }
    }
}

impl<K: Ord + Clone + Debug, V: Clone, Op: Debug, Ret> Cells<K, V, Op, Ret> {
    /// A specification with these initial cells; all others are empty. `apply` runs one operation on the cells of its `footprint`,
    /// and returns its result. Both must depend only on their arguments.
    pub fn new(
        initial: impl IntoIterator<Item = (K, V)>,
        footprint: impl Fn(&Op) -> Footprint<K> + Send + Sync + 'static,
        apply: impl Fn(&mut View<K, V>, &Op) -> Ret + Send + Sync + 'static,
    ) -> Self {
        Self {
            initial: initial.into_iter().collect(),
            footprint: Box::new(footprint),
            apply: Box::new(apply),
            fault: OnceLock::new(),
        }
    }

    fn view(&self, state: &BTreeMap<K, V>, op: &Op) -> View<K, V> {
        let mut slots: Vec<Slot<K, V>> = Vec::new();
        for (cell, is_writable) in (self.footprint)(op).0 {
            match slots.iter_mut().find(|slot| slot.cell == cell) {
                Some(slot) => slot.is_writable |= is_writable,
                None => slots.push(Slot { value: state.get(&cell).cloned(), cell, is_writable }),
            }
        }
        View { slots, trespass: OnceLock::new() }
    }

    /// The result of an operation, unless it leaves its footprint.
    fn run(&self, view: &mut View<K, V>, op: &Op) -> Option<Ret> {
        self.try_run(view, op).unwrap_or_else(|panic| resume_unwind(panic))
    }

    /// A cell outside the footprint looks empty, which may make the operation panic. The footprint is the cause then.
    fn try_run(&self, view: &mut View<K, V>, op: &Op) -> std::thread::Result<Option<Ret>> {
        let ret = catch_unwind(AssertUnwindSafe(|| (self.apply)(view, op)));
        let Some(trespass) = view.trespass.take() else { return ret.map(Some) };
        _ = self.fault.set(format!("the operation {op:?} {trespass}"));
        Ok(None)
    }

    /// Runs each operation once, in the order given. A search may never run one that it believes to touch other cells only.
    fn audit<'a>(&self, operations: impl Iterator<Item = &'a Op>)
    where
        Op: 'a,
    {
        let mut state = self.initial.clone();
        for op in operations {
            let mut view = self.view(&state, op);
            // After any other panic, this order is one that the spec need not allow.
            let Ok(Some(_)) = self.try_run(&mut view, op) else { return };
            view.store(&mut state);
        }
    }
}

impl<K, V, Op, Ret> SequentialSpec for Cells<K, V, Op, Ret>
where
    K: Clone + Ord + Hash + Debug + Send + Sync,
    V: Clone + Eq + Hash + Debug + Send + Sync,
    Op: Clone + Eq + Hash + Debug + Send + Sync,
    Ret: Clone + Eq + Hash + Debug + Send + Sync,
{
    type State = BTreeMap<K, V>;
    type Op = Op;
    type Ret = Ret;

    fn initial(&self) -> Self::State {
        self.initial.clone()
    }

    fn step(&self, state: &Self::State, op: &Op, ret: Option<&Ret>, next: &mut Vec<Self::State>) {
        let mut view = self.view(state, op);
        if self.run(&mut view, op).is_some_and(|result| ret.is_none_or(|ret| *ret == result)) {
            let mut after = state.clone();
            view.store(&mut after);
            next.push(after);
        }
    }

    fn observes(&self, op: &Op, _: Option<&Ret>) -> bool {
        (self.footprint)(op).0.iter().all(|(_, writes)| !writes)
    }

    /// If a read without a result writes after all, dropping it would hide a violation.
    fn is_trusted_read(&self, op: &Op, ret: Option<&Ret>) -> bool {
        ret.is_some() && self.observes(op, ret)
    }

    /// Each step checks its own footprint.
    fn has_exact_declarations(&self) -> bool {
        true
    }

    fn explain(&self, state: &Self::State, op: &Op, _: Option<&Ret>) -> Option<String> {
        self.run(&mut self.view(state, op), op).map(|result| format!("it would answer {result:?}"))
    }

    fn state_bytes(&self, state: &Self::State) -> usize {
        size_of::<Self::State>() + 2 * state.len() * size_of::<(K, V)>()
    }

    fn cell_machine<'a>(&'a self, actions: &'a [(Op, Option<Ret>)]) -> Option<Box<dyn CellMachine + 'a>> {
        self.audit(actions.iter().map(|(op, _)| op));

        let mut footprints = Footprints::default();
        actions.iter().for_each(|(op, _)| footprints.push((self.footprint)(op).0));

        let mut view = View { slots: Vec::new(), trespass: OnceLock::new() };
        Some(footprints.machine(
            |cell| self.initial.get(cell).cloned(),
            move |action, held, next| {
                let (op, ret) = &actions[action];
                view.slots.clear();
                view.slots.extend(held.iter().map(|(cell, value, is_writable)| Slot {
                    cell: cell.clone(),
                    value: value.clone(),
                    is_writable,
                }));

                let result = self.run(&mut view, op).ok_or(Stop::Interrupted)?;
                if ret.as_ref().is_some_and(|ret| *ret != result) {
                    return Ok(0);
                }
                next.extend(view.slots.drain(..).map(|slot| slot.value));
                Ok(1)
            },
        ))
    }

    fn focus(&self, state: &Self::State, op: &Op) -> Option<Self::State> {
        Some(
            self.view(state, op)
                .slots
                .into_iter()
                .filter_map(|slot| Some((slot.cell, slot.value?)))
                .collect(),
        )
    }

    fn fault(&self) -> Option<String> {
        self.fault.get().cloned()
    }
}

impl<K: Debug, V: Debug, Op, Ret> Debug for Cells<K, V, Op, Ret> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cells").field("initial", &self.initial).finish_non_exhaustive()
    }
}
