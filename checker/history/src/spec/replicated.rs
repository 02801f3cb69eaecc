//! Sets, lists and counters as the weak models see them: updates, and reads whose results some of the updates give.
//!
//! An update that returns something is two events, a read and then an update. An update of unknown outcome has nothing after it in
//! program order. So no read needs to see it, and that is the same as if it had not happened.

mod decode;
mod strings;

use super::{SpecError, SpecKind};
use crate::history::{Function, History, OpId, mention};
use crate::model::{Guarantees, Model};
use rustc_hash::FxHashMap;
use std::ops::Range;
use thiserror::Error;
use tribunal_base::csr::Csr;

/// Whether a model checks a data type by its [`Events`].
pub fn applies(model: Model, spec: SpecKind) -> bool {
    model.is_replicated() && matches!(spec, SpecKind::Set | SpecKind::AppendList | SpecKind::Counter)
}

/// The steps of program order along which a model makes updates visible.
pub fn guarantees(model: Model) -> Guarantees {
    if let Model::Session(set) = model { set } else { Guarantees::ALL }
}

/// The history with each transaction as the operation of its only step, if the model checks it in that form.
pub fn as_operations(history: &History, model: Model) -> Option<History> {
    // The key of a scan or a count is a map, which stands for many keys.
    let is_on_one_key =
        |op: OpId| history.micro(op).key().is_some_and(|key| !history.values().is_map(history.key_name(key)));
    let is_single = |op: OpId| {
        history.function(op) != Function::Txn || history.micros(op).len() == 1 && is_on_one_key(op)
    };
    if !model.takes_single_steps()
        || !history.has(Function::Txn)
        || history.is_picture()
        || !history.ops().all(is_single)
    {
        return None;
    }

    let declared =
        history.declared_spec().filter(|&name| SpecKind::from_name(name) != Some(SpecKind::MultiRegister));
    let operations = history.without_transactions(declared);
    let spec = super::infer(&operations).ok()?;

    // On registers, causal-convergent is also the name of an isolation level, which gives the same verdict.
    let has_registers = spec == SpecKind::Register && model != Model::CausalConvergent;
    let converges = model == Model::Eventual && super::converges(spec);
    (has_registers || converges || applies(model, spec)).then_some(operations)
}

/// What an event does. Elements are numbered, and equal values in different keys are different elements.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// Adds or appends an element.
    Insert(u32),
    Remove(u32),
    Increment(i128),
    /// Appends the empty string.
    Nothing,
    /// Reads a whole set, or what follows the initial content of a list.
    Elements(Box<[u32]>),
    Contains(u32, bool),
    /// Reads a counter, less its initial value.
    Sum(i128),
    /// Reads something that neither an update nor the initial state has, or a list without its initial content.
    Unexplained,
}

/// An update or a read.
#[derive(Clone, Debug)]
pub struct Event {
    pub op: OpId,
    pub process: u32,
    pub key: u32,
    /// Its outcome is `ok`.
    pub is_certain: bool,
    pub action: Action,
}

impl Event {
    #[inline]
    pub fn is_update(&self) -> bool {
        matches!(self.action, Action::Insert(_) | Action::Remove(_) | Action::Increment(_) | Action::Nothing)
    }

    /// The element of an update, and whether it is there afterwards.
    #[inline]
    pub fn change(&self) -> Option<(u32, bool)> {
        match self.action {
            Action::Insert(element) => Some((element, true)),
            Action::Remove(element) => Some((element, false)),
            _ => None,
        }
    }

    /// The amount of an increment, and otherwise 0.
    #[inline]
    pub fn amount(&self) -> i128 {
        if let Action::Increment(amount) = self.action { amount } else { 0 }
    }

    /// The elements that a read found.
    #[inline]
    pub fn found(&self) -> &[u32] {
        match &self.action {
            Action::Elements(elements) => elements,
            Action::Contains(element, true) => std::slice::from_ref(element),
            _ => &[],
        }
    }

    /// The guarantee that orders this event before a later one of its process.
    pub fn guarantee(&self, later: &Self) -> Guarantees {
        match (self.is_update(), later.is_update()) {
            (false, false) => Guarantees::MONOTONIC_READS,
            (false, true) => Guarantees::WRITES_FOLLOW_READS,
            (true, false) => Guarantees::READ_YOUR_WRITES,
            (true, true) => Guarantees::MONOTONIC_WRITES,
        }
    }
}

/// Why a history has no events.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum Unfit {
    #[error(transparent)]
    Spec(#[from] SpecError),
    #[error("{}", self.message(None))]
    Replaced(OpId),
    #[error("{}", self.message(None))]
    Ambiguous(OpId),
}

impl Unfit {
    /// What it says. With its history, it names operations by their lines.
    pub fn message(&self, history: Option<&History>) -> String {
        match self {
            Self::Spec(error) => error.to_string(),
            Self::Replaced(op) => format!(
                "{} replaces the whole list; ask for linearizable or sequential",
                mention::operation(history, *op)
            ),
            Self::Ambiguous(op) => format!(
                "the string that {} read splits into appended strings in several ways; record a list",
                mention::operation(history, *op)
            ),
        }
    }
}

/// The events of a history, numbered in the order in which they probably happened. That order contains program order.
#[derive(Clone, Debug)]
pub struct Events {
    pub spec: SpecKind,
    pub all: Vec<Event>,
    /// The events of each process.
    pub of_process: Csr,
    /// The updates of each key.
    pub of_key: Csr,
    /// The updates of each element.
    pub of_element: Csr,
    /// The elements that each set has at first. They have the lowest numbers.
    pub initial: Csr,
    of_op: Csr,
}

impl std::ops::Index<u32> for Events {
    type Output = Event;

    #[inline]
    fn index(&self, event: u32) -> &Event {
        &self.all[event as usize]
    }
}

impl Events {
    /// Indexes events that have so many different `elements`.
    pub fn new(history: &History, spec: SpecKind, all: Vec<Event>, elements: usize, initial: Csr) -> Self {
        let index = |rows: usize, row: fn(&Event) -> Option<u32>| {
            Csr::new(rows, all.iter().zip(0..).filter_map(|(event, number)| Some((row(event)?, number))))
        };

        Self {
            spec,
            of_process: index(history.process_count(), |event| Some(event.process)),
            of_key: index(history.key_count(), |event| event.is_update().then_some(event.key)),
            of_element: index(elements, |event| Some(event.change()?.0)),
            of_op: index(history.len(), |event| Some(event.op.0)),
            initial,
            all,
        }
    }

    pub fn numbers(&self) -> Range<u32> {
        0..self.all.len() as u32
    }

    pub fn processes(&self) -> Range<u32> {
        0..self.of_process.rows() as u32
    }

    pub fn reads(&self) -> impl DoubleEndedIterator<Item = u32> + Clone {
        self.numbers().filter(|&event| !self[event].is_update())
    }

    pub fn reads_of(&self, process: u32) -> impl DoubleEndedIterator<Item = u32> + Clone {
        self.of_process.of(process).iter().copied().filter(|&event| !self[event].is_update())
    }

    /// The events of an operation. An operation that the history lacks has none.
    pub fn of_op(&self, op: OpId) -> &[u32] {
        if op.index() < self.of_op.rows() { self.of_op.of(op.0) } else { &[] }
    }

    pub fn read_of(&self, op: OpId) -> Option<u32> {
        self.of_op(op).first().copied().filter(|&event| !self[event].is_update())
    }

    pub fn update_of(&self, op: OpId) -> Option<u32> {
        self.of_op(op).last().copied().filter(|&event| self[event].is_update())
    }

    #[inline]
    pub fn is_initial(&self, element: u32) -> bool {
        (element as usize) < self.initial.items().len()
    }

    /// The updates on which the result of a read depends.
    pub fn relevant(&self, read: u32) -> &[u32] {
        match self[read].action {
            Action::Contains(element, _) => self.of_element.of(element),
            _ => self.of_key.of(self[read].key),
        }
    }

    /// Whether two events update one element of a set in program order. Every model applies them in that order.
    pub fn is_replaced_by(&self, earlier: u32, later: u32) -> bool {
        let changes = self[earlier].change().zip(self[later].change());
        self.spec == SpecKind::Set
            && changes.is_some_and(|(first, second)| first.0 == second.0)
            && self.is_guaranteed(Guarantees::ALL, earlier, later)
    }

    /// The pairs from which all [such orders](Self::is_replaced_by) follow, unless the guarantees have them already.
    pub fn replacements(&self, set: Guarantees) -> Vec<(u32, u32)> {
        if self.spec != SpecKind::Set || set.contains(Guarantees::MONOTONIC_WRITES) {
            return Vec::new();
        }

        // The updates come element by element.
        let (mut last, mut pairs) = (FxHashMap::default(), Vec::new());
        for &update in self.of_element.items() {
            let Event { process, is_certain, .. } = self[update];
            let earlier = last.get(&process).filter(|&&earlier| self.is_replaced_by(earlier, update));
            pairs.extend(earlier.map(|&earlier| (earlier, update)));
            if is_certain {
                last.insert(process, update);
            }
        }
        pairs
    }

    /// Whether one event is before another by a step of program order that the guarantees cover.
    pub fn is_guaranteed(&self, set: Guarantees, earlier: u32, later: u32) -> bool {
        let (first, second) = (&self[earlier], &self[later]);
        let is_ordered = earlier < later && first.process == second.process && first.is_certain;
        is_ordered && set.contains(first.guarantee(second))
    }
}
