//! A part's operations as numbers: objects, and for each object its distinct (operation, result) pairs.

pub(crate) mod counted;
pub(crate) mod optional;
mod product;

use super::number;
use crate::history::{History, OpId};
use crate::limits::{self, Meter, Stop};
use crate::spec::{
    CellMachine, Decoder, Machine, Object, RecordedSpec, SequentialSpec, SpecError, SpecKind, SpecVisitor,
    object_of,
};
use hashbrown::HashMap;
use product::Product;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// An operation and its result.
type Action<S> = (<S as SequentialSpec>::Op, Option<<S as SequentialSpec>::Ret>);

/// One object: its specification and its actions.
struct OneObject<S: RecordedSpec> {
    spec: S,
    actions: Vec<Action<S>>,
    ids: HashMap<Action<S>, u32, FxBuildHasher>,
    /// The part's number of each action.
    part: Vec<u32>,
}

/// The actions of a part of any data type. The searches know nothing else about the type, so they are compiled once.
pub(crate) trait Actions {
    /// The number of an operation's action.
    ///
    /// # Errors
    /// If it does not fit the data type.
    fn number(&mut self, decoder: &mut Decoder<'_>, op: OpId) -> Result<u32, SpecError>;

    /// For each action its object and its number there.
    fn by_object(&self) -> &[(u32, u32)];

    /// For each action whether it never changes the state.
    fn observers(&self) -> &[bool];

    /// The machine of each object.
    ///
    /// # Errors
    /// The limit that was reached.
    fn machines<'a>(&'a self, meter: &'a Meter) -> Result<Vec<Box<dyn Machine + 'a>>, Stop>;

    /// The part as operations on cells, if it is one object and each action has a footprint.
    fn cell_machine(&self) -> Option<Box<dyn CellMachine + '_>> {
        None
    }

    /// One machine for the part.
    ///
    /// # Errors
    /// The limit that was reached.
    fn machine<'a>(&'a self, meter: &'a Meter) -> Result<Box<dyn Machine + 'a>, Stop> {
        let mut machines = self.machines(meter)?;
        match machines.len() {
            1 => Ok(machines.remove(0)),
            _ => Ok(Box::new(Product::new(machines, self.by_object(), meter)?)),
        }
    }
}

/// No actions yet.
pub(crate) fn actions(kind: SpecKind) -> Box<dyn Actions> {
    struct New(SpecKind);
    impl SpecVisitor for New {
        type Output = Box<dyn Actions>;

        fn visit<S: RecordedSpec>(self) -> Self::Output {
            let (objects, actions, observer) = (Vec::new(), Vec::new(), Vec::new());
            Box::new(Objects::<S> { kind: self.0, objects, index: FxHashMap::default(), actions, observer })
        }
    }
    kind.visit(New(kind))
}

/// The objects of a part, and all actions.
struct Objects<S: RecordedSpec> {
    kind: SpecKind,
    objects: Vec<OneObject<S>>,
    index: FxHashMap<Object, u32>,
    actions: Vec<(u32, u32)>,
    observer: Vec<bool>,
}

impl<S: RecordedSpec> Actions for Objects<S> {
    fn number(&mut self, decoder: &mut Decoder<'_>, op: OpId) -> Result<u32, SpecError> {
        limits::ask_at(op.index());
        let action = S::decode_as(self.kind, decoder, op)?;
        let object = self.object(decoder.history(), op)?;
        let OneObject { actions, ids, .. } = &mut self.objects[object as usize];
        let within = *ids.entry(action).or_insert_with_key(|action| {
            actions.push(action.clone());
            number(actions.len() - 1)
        });
        if let Some(&known) = self.objects[object as usize].part.get(within as usize) {
            return Ok(known);
        }
        let id = number(self.actions.len());
        self.objects[object as usize].part.push(id);
        let (op, ret) = &self.objects[object as usize].actions[within as usize];
        self.observer.push(self.objects[object as usize].spec.observes(op, ret.as_ref()));
        self.actions.push((object, within));
        Ok(id)
    }

    fn by_object(&self) -> &[(u32, u32)] {
        &self.actions
    }

    fn observers(&self) -> &[bool] {
        &self.observer
    }

    fn machines<'a>(&'a self, meter: &'a Meter) -> Result<Vec<Box<dyn Machine + 'a>>, Stop> {
        self.objects.iter().map(|object| object.spec.machine(&object.actions, meter)).collect()
    }

    fn cell_machine(&self) -> Option<Box<dyn CellMachine + '_>> {
        let [object] = &self.objects[..] else { return None };
        object.spec.cell_machine(&object.actions)
    }
}

impl<S: RecordedSpec> Objects<S> {
    fn object(&mut self, history: &History, op: OpId) -> Result<u32, SpecError> {
        let object = object_of(history, self.kind, op).unwrap_or(Object::Whole);
        if let Some(&index) = self.index.get(&object) {
            return Ok(index);
        }
        let spec = S::of_kind(self.kind, history, object)?;
        self.objects.push(OneObject { spec, actions: Vec::new(), ids: HashMap::default(), part: Vec::new() });
        self.index.insert(object, number(self.objects.len() - 1));
        Ok(number(self.objects.len() - 1))
    }
}
