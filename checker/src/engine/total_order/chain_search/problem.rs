//! A component of a history: chains of operations to be interleaved.

use super::values::Values;
use crate::history::{History, OpId, Outcome, ProcessId};
use crate::problem::leases::{end_by_themselves, ended_by};
use crate::problem::transitions::Actions;
use crate::problem::{NONE, number};
use crate::spec::{Decoder, SpecError, SpecKind, kept};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_base::union_find::UnionFind;

/// An operation of a component.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Item {
    pub op: OpId,
    /// Function, argument and result: a number of the component.
    pub action: u32,
    /// Its chain and its place there; for an optional operation the chain and place it must not come before.
    pub chain: u32,
    pub index: u32,
}

/// Optional operations with the same action. Any available one will do.
#[derive(Clone, Debug)]
pub(crate) struct Optional {
    pub action: u32,
    /// The items, each available once its chain has come to its place.
    pub items: Vec<u32>,
}

/// The deadline of an optional operation. It is too late if an operation that began after its latest moment stands before it.
#[derive(Clone, Debug)]
pub(crate) struct Deadline {
    pub item: u32,
    pub class: u32,
    /// For each chain, how many operations may stand before it.
    pub places: Vec<u32>,
    /// The classes, of one item each, that may not stand before it.
    pub classes: Vec<u32>,
}

/// Chains, and the operations that may be put between their items.
#[derive(Debug)]
pub(crate) struct Component {
    pub items: Vec<Item>,
    /// Items in program order, one chain per process. An `info` operation that must have happened is a chain of its own.
    pub chains: Vec<Vec<u32>>,
    /// For a chain that is one `info` operation: (chain, place) it must not come before.
    pub after: Vec<Option<(u32, u32)>>,
    pub optional: Vec<Optional>,
    /// The deadlines of the optional operations that have one.
    pub deadlines: Vec<Deadline>,
    /// Which operations write and read which register value; `None` for other data types.
    pub values: Option<Values>,
}

/// The operations of each component: processes that share no object need not be interleaved.
pub(crate) fn components(history: &History, kind: SpecKind) -> Vec<Vec<OpId>> {
    let objects = history.key_count() + history.lock_count();
    let mut joined = UnionFind::new(number(objects + history.process_count()));
    let of_process = |process: ProcessId| number(objects) + process.0;
    let ops: Vec<OpId> = history.ops().filter(|&op| kept(history, kind, op)).collect();
    for &op in &ops {
        for micro in history.micros(op) {
            let key = micro.key().map(|key| key.0);
            let object = key.or(micro.lock().map(|lock| number(history.key_count()) + lock.0));
            joined.join(object.unwrap_or(0), of_process(history.process(op)));
        }
    }
    let mut component_of: FxHashMap<u32, usize> = FxHashMap::default();
    let mut components: Vec<Vec<OpId>> = Vec::new();
    for op in ops {
        let root = joined.root(of_process(history.process(op)));
        let component = *component_of.entry(root).or_insert_with(|| {
            components.push(Vec::new());
            components.len() - 1
        });
        components[component].push(op);
    }
    components
}

impl Component {
    /// Some operations, in the order of their ids, as chains.
    ///
    /// # Errors
    /// If an operation does not fit the data type.
    pub(crate) fn new(
        history: &History,
        kind: SpecKind,
        ops: &[OpId],
        actions: &mut dyn Actions,
    ) -> Result<Self, SpecError> {
        let mut decoder = Decoder::new(history);
        let mut values = Values::new(history, kind, ops);
        let mut component = Self::empty();
        let mut processes: Vec<ProcessId> = ops.iter().map(|&op| history.process(op)).collect();
        processes.sort_by_rank();
        processes.dedup();
        let mut open = Vec::new();
        for process in processes {
            let chain = number(component.chains.len());
            let mut items = Vec::new();
            for &op in history.program_order(process) {
                if ops.binary_search(&op).is_err() {
                    continue;
                }
                let (action, index) = (actions.number(&mut decoder, op)?, number(items.len()));
                let item = number(component.items.len());
                component.items.push(Item { op, action, chain, index });
                if history.outcome(op) == Outcome::Info {
                    open.push(item);
                } else {
                    items.push(item);
                }
            }
            component.chains.push(items);
            component.after.push(None);
        }
        if end_by_themselves(history) {
            component.put_ends_behind(history, &open);
        }
        let mut class_of: FxHashMap<u32, usize> = FxHashMap::default();
        for item in open {
            let Item { op, action, chain, index } = component.items[item as usize];
            if values.as_ref().is_some_and(|values| values.must_happen(op)) {
                component.after.push(Some((chain, index)));
                component.items[item as usize].chain = number(component.chains.len());
                component.items[item as usize].index = 0;
                component.chains.push(vec![item]);
                continue;
            }
            component.add_optional(&mut class_of, item, action);
        }
        if let Some(values) = &mut values {
            values.attach(component.items.iter().map(|item| item.op), history);
        }
        component.values = values;
        Ok(component)
    }

    /// Places each automatic end after the operation that it ends.
    fn put_ends_behind(&mut self, history: &History, open: &[u32]) {
        let item_of: FxHashMap<OpId, u32> = (0..).zip(&self.items).map(|(item, of)| (of.op, item)).collect();
        for &item in open {
            let ended = ended_by(history, self.items[item as usize].op).and_then(|op| item_of.get(&op));
            if let Some(&Item { chain, index, .. }) = ended.map(|&ended| &self.items[ended as usize]) {
                let end = &mut self.items[item as usize];
                (end.chain, end.index) = (chain, index + 1);
            }
        }
    }

    /// A component of operations whose values are unknown. Takes the operations of each chain with their actions, in program
    /// order, and the optional operations with the chain and the place that they must not come before.
    pub(crate) fn of_chains(chains: &[Vec<(OpId, u32)>], open: &[(OpId, u32, u32, u32)]) -> Self {
        let mut component = Self::empty();
        for (chain, ops) in chains.iter().enumerate() {
            let first = number(component.items.len());
            let places = ops.iter().zip(0..);
            component.items.extend(places.map(|(&(op, action), index)| Item {
                op,
                action,
                chain: number(chain),
                index,
            }));
            component.chains.push((first..number(component.items.len())).collect());
            component.after.push(None);
        }
        let mut class_of = FxHashMap::default();
        for &(op, action, chain, index) in open {
            let item = number(component.items.len());
            component.items.push(Item { op, action, chain, index });
            component.add_optional(&mut class_of, item, action);
        }
        component
    }

    /// Adds the values that the operations on registers write and read.
    pub(crate) fn with_values(mut self, history: &History, kind: SpecKind, ops: &[OpId]) -> Self {
        self.values = Values::new(history, kind, ops);
        if let Some(values) = &mut self.values {
            values.attach(self.items.iter().map(|item| item.op), history);
        }
        self
    }

    /// Adds deadlines for optional operations, given the earliest and the latest moment of each operation.
    pub(crate) fn with_deadlines(
        mut self,
        earliest: impl Fn(OpId) -> i64,
        latest: impl Fn(OpId) -> Option<i64>,
    ) -> Self {
        // Operations with the same action need not have the same moment.
        let items: Vec<u32> = self.optional.drain(..).flat_map(|class| class.items).collect();
        let alone = |&item: &u32| Optional { action: self.items[item as usize].action, items: vec![item] };
        self.optional = items.iter().map(alone).collect();
        let op = |item: u32| self.items[item as usize].op;
        for (class, &item) in (0..).zip(&items) {
            let Some(latest) = latest(op(item)) else { continue };
            let is_late = |&item: &u32| earliest(op(item)) > latest;
            let places = self.chains.iter();
            let places = places.map(|chain| number(chain.iter().position(&is_late).unwrap_or(chain.len())));
            let classes = (0..).zip(&items).filter(|(_, item)| is_late(item)).map(|(class, _)| class);
            let deadline = Deadline { item, class, places: places.collect(), classes: classes.collect() };
            self.deadlines.push(deadline);
        }
        self
    }

    fn empty() -> Self {
        Self {
            items: Vec::new(),
            chains: Vec::new(),
            after: Vec::new(),
            optional: Vec::new(),
            deadlines: Vec::new(),
            values: None,
        }
    }

    fn add_optional(&mut self, class_of: &mut FxHashMap<u32, usize>, item: u32, action: u32) {
        let class = *class_of.entry(action).or_insert_with(|| {
            self.optional.push(Optional { action, items: Vec::new() });
            self.optional.len() - 1
        });
        self.optional[class].items.push(item);
    }

    /// The item before which an operation of its chain stands, if it is not the first.
    pub(crate) fn next_in_chain(&self, item: u32) -> u32 {
        let Item { chain, index, .. } = self.items[item as usize];
        self.chains[chain as usize]
            .get(index as usize + 1)
            .copied()
            .filter(|_| !self.is_optional(item))
            .unwrap_or(NONE)
    }

    /// Whether the item need not happen.
    pub(crate) fn is_optional(&self, item: u32) -> bool {
        let Item { chain, index, .. } = self.items[item as usize];
        self.chains[chain as usize].get(index as usize) != Some(&item)
    }
}
