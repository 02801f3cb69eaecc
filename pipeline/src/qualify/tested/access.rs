//! The operations of every data type as reads and updates of objects.

use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use std::hash::BuildHasher;
use tribunal_checker::history::{
    Datum, Function, History, KeyId, MicroOp, OpId, OperationLevel, Outcome, ProcessId, Value,
};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{self, Decoder, Named, RecordedSpec, SequentialSpec, SpecKind};

/// One step of an operation.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access {
    pub(super) op: OpId,
    pub(super) process: ProcessId,
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) level: OperationLevel,
    pub(super) role: Role,
    pub(super) object: Object,
    /// What was written, or the result that names the updates which a read has seen. A sum names none, and is absent.
    pub(super) value: Value,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// It leads away from the initial state.
    Update,
    /// The same with an unknown outcome. It counts only through those who read it.
    UnknownUpdate,
    /// It leads back to the initial state, as a delete does.
    Reset,
    /// The initial state would not have given its result.
    Read,
    /// The same, but later reads need not see that update, because it has taken it out.
    Removal,
    /// A read of one element has shown an update of this collection.
    Sighting,
    InitialRead,
    Acquire,
    SharedAcquire,
    Release,
    Sync,
    Other,
    /// Later accesses of this process are missing.
    Gap,
}

impl Role {
    pub(super) fn is_update(self) -> bool {
        matches!(self, Self::Update | Self::UnknownUpdate)
    }

    pub(super) fn sees_update(self) -> bool {
        matches!(self, Self::Read | Self::Removal)
    }
}

/// A key or a lock, or one element of the collection under a key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Object {
    pub(super) id: u32,
    pub(super) element: Option<u64>,
}

/// Finds the accesses of operations. It decodes each initial value once.
pub(super) struct Classifier {
    model: Model,
    elements: FxHashMap<Value, FxHashSet<Value>>,
    named: FxHashMap<Value, Option<Named>>,
}

impl Classifier {
    pub(super) fn new(model: Model) -> Self {
        Self { model, elements: FxHashMap::default(), named: FxHashMap::default() }
    }

    /// Appends the accesses of an operation. A stream may not have shown its data type yet.
    pub(super) fn push(
        &mut self,
        history: &History,
        op: OpId,
        spec: Option<SpecKind>,
        all: &mut Vec<Access>,
    ) {
        if history.outcome(op) == Outcome::Fail || history.lease_of(op).is_some() {
            return;
        }

        let has_levels = self.model == Model::Linearizable;
        let blank = Access {
            op,
            process: history.process(op),
            start: history.start(op),
            end: history.end(op),
            level: if has_levels { history.held_to(op) } else { OperationLevel::Linearizable },
            role: Role::Other,
            object: Object { id: 0, element: None },
            value: Value::ABSENT,
        };
        let first = all.len();
        let mut steps = Steps { history, blank, is_ok: history.outcome(op) == Outcome::Ok, all };

        match history.function(op) {
            Function::Call => _ = self.named_call(&mut steps),
            Function::Cas if history.was_refused(op) => self.mismatch(&mut steps),
            function if function.is_sync() => steps.synchronise(),
            _ => history.micros(op).for_each(|micro| self.step(&mut steps, micro, spec)),
        }

        // Vector clocks may lead through it.
        if steps.is_ok && all.len() == first {
            all.push(blank);
        }
    }

    fn step(&mut self, steps: &mut Steps<'_>, micro: MicroOp, spec: Option<SpecKind>) {
        let (history, op, value) = (steps.history, steps.blank.op, micro.value);
        let Some(key) = micro.key().filter(|_| value.is_known()) else { return };

        let initial = history.initial(key);
        let whole = Object { id: key.0, element: None };
        let element = Object { id: key.0, element: Some(value.bits()) };

        match micro.function {
            Function::Read => {
                let is_register = matches!(spec, Some(SpecKind::Register | SpecKind::MultiRegister));
                let names_updates = is_register || history.values().is_list(value);
                let shown = if names_updates { value } else { Value::ABSENT };
                steps.read(whole, shown, !is_initial(history, key, value, spec));
            }
            Function::Write | Function::Put => {
                steps.update(whole, value, !is_initial(history, key, value, spec));
            }
            Function::Append => steps.update(whole, value, true),
            Function::Inc => {
                let amount = value.as_small_int().unwrap_or(1);
                if let Some(sum) = history.returned(op).as_small_int() {
                    let before = sum.saturating_sub(amount);
                    steps.read(whole, Value::ABSENT, before != initial.as_small_int().unwrap_or(0));
                }
                steps.update(whole, value, amount != 0);
            }
            // A listing says of each key whether it holds something.
            Function::Contains if history.function(op) != Function::Contains => {
                steps.read(whole, Value::ABSENT, (value == Value::TRUE) == (initial == Value::NULL));
            }
            Function::Add | Function::Remove | Function::Contains => {
                let was_there = self.initial_elements(history, initial).contains(&value);
                steps.on_element(micro, element, was_there);
            }
            Function::Enqueue | Function::Push | Function::Insert if !history.was_refused(op) => {
                steps.update(element, value, true);
            }
            Function::Dequeue | Function::Pop | Function::Poll => {
                if self.initial_elements(history, initial).contains(&value) {
                    // Each later removal must see that this element is gone.
                    steps.push(Role::Removal, whole, Value::ABSENT);
                    steps.update(whole, value, true);
                } else if value == Value::NULL {
                    steps.read(whole, Value::ABSENT, !self.initial_elements(history, initial).is_empty());
                } else {
                    steps.push(Role::Removal, element, value);
                }
            }
            _ => {}
        }
    }

    /// A cas that did not find the initial value has seen an update. Only the models with one order look at it.
    fn mismatch(&self, steps: &mut Steps<'_>) {
        let expected = steps.history.micro(steps.blank.op);
        if let Some(key) = expected.key().filter(|_| self.model.is_one_view()) {
            let whole = Object { id: key.0, element: None };
            steps.read(whole, Value::ABSENT, expected.value == steps.history.initial(key));
        }
    }

    /// A call of a type such as `map` is tried on the initial state.
    fn named_call(&mut self, steps: &mut Steps<'_>) -> Option<()> {
        let (history, op) = (steps.history, steps.blank.op);
        let (kind, key) = (SpecKind::named(history.declared_spec()?)?, history.micro(op).key()?);

        let spec = self.named.entry(history.initial(key));
        let spec =
            spec.or_insert_with(|| Named::of_kind(kind, history, spec::Object::Key(key)).ok()).as_ref()?;
        let (call, result) = Named::decode_as(kind, &mut Decoder::new(history), op).ok()?;
        let object =
            Object { id: key.0, element: spec.part_of(&call).map(|part| FxBuildHasher.hash_one(part)) };

        let initial = spec.initial();
        let (mut fits_initial, mut leaves_initial) = (false, false);
        spec.run(&initial, &call, result.as_ref(), &mut |_, _| fits_initial = true);
        spec.run(&initial, &call, None, &mut |_, next| leaves_initial |= next != initial);

        let [_, _, argument, returned] = history.call_values(op)?;
        let is_read_only = history.changed_nothing(op) || spec.observes(&call, result.as_ref());
        if result.is_some() && (is_read_only || !fits_initial) {
            if is_read_only || leaves_initial {
                steps.read(object, returned, !fits_initial);
            } else {
                steps.push(Role::Removal, object, returned);
            }
        }
        if !is_read_only {
            steps.update(object, argument, leaves_initial);
        }
        Some(())
    }

    fn initial_elements(&mut self, history: &History, initial: Value) -> &FxHashSet<Value> {
        self.elements.entry(initial).or_insert_with(|| {
            let mut elements = Vec::new();
            history.values().elements(initial, &mut elements);
            elements.into_iter().flatten().collect()
        })
    }
}

/// Whether a value is the initial state of a key. Except in a register, null also stands for zero or an empty collection.
fn is_initial(history: &History, key: KeyId, value: Value, spec: Option<SpecKind>) -> bool {
    let initial = history.initial(key);
    if value == initial || matches!(spec, Some(SpecKind::Register | SpecKind::LwwRegister)) {
        return value == initial;
    }

    match (history.values().get(value), history.values().get(initial)) {
        (Some(Datum::List(read)), Some(Datum::List(initial))) if spec == Some(SpecKind::Set) => {
            FxHashSet::from_iter(read) == FxHashSet::from_iter(initial)
        }
        (Some(read), Some(initial)) => is_empty(&read) && is_empty(&initial),
        _ => false,
    }
}

fn is_empty(state: &Datum) -> bool {
    match state {
        Datum::Null | Datum::Int(0) => true,
        Datum::Text(text) => text.is_empty(),
        Datum::List(items) => items.is_empty(),
        Datum::Map(entries) => entries.is_empty(),
        _ => false,
    }
}

/// Collects the accesses of one operation.
struct Steps<'a> {
    history: &'a History,
    blank: Access,
    is_ok: bool,
    all: &'a mut Vec<Access>,
}

impl Steps<'_> {
    fn push(&mut self, role: Role, object: Object, value: Value) {
        if self.is_ok || role == Role::UnknownUpdate {
            self.all.push(Access { role, object, value, ..self.blank });
        }
    }

    fn read(&mut self, object: Object, value: Value, sees_update: bool) {
        self.push(if sees_update { Role::Read } else { Role::InitialRead }, object, value);
        if sees_update && object.element.is_some() {
            self.push(Role::Sighting, Object { element: None, ..object }, value);
        }
    }

    /// An update of an element is also one of its collection.
    fn update(&mut self, object: Object, value: Value, leaves_initial: bool) {
        if !leaves_initial {
            return self.push(Role::Reset, object, value);
        }

        let role = if self.is_ok { Role::Update } else { Role::UnknownUpdate };
        self.push(role, object, value);
        if object.element.is_some() {
            self.push(role, Object { element: None, ..object }, value);
        }
    }

    /// An operation on one element of a set. `was_there` is about the initial state.
    fn on_element(&mut self, micro: MicroOp, element: Object, was_there: bool) {
        let adds = micro.function == Function::Add;
        let changes = micro.function != Function::Contains && !self.history.was_refused(self.blank.op);

        if let Some(status) = self.history.answer(self.blank.op) {
            let is_there = status != adds;
            if changes && is_there != was_there {
                self.push(Role::Removal, element, micro.value);
            } else {
                self.read(element, micro.value, is_there != was_there);
            }
        }
        if changes {
            self.update(element, micro.value, adds != was_there);
        }
    }

    fn synchronise(&mut self) {
        let (history, op) = (self.history, self.blank.op);
        let role = match history.function(op) {
            _ if history.was_refused(op) => Role::Other,
            Function::Acquire if history.shared(op) => Role::SharedAcquire,
            Function::Acquire => Role::Acquire,
            Function::Release => Role::Release,
            Function::Sync => Role::Sync,
            _ => Role::Other,
        };

        // All syncs share one variable, whatever their names.
        let lock = history.micro(op).lock().filter(|_| role != Role::Sync);
        self.push(role, Object { id: lock.map_or(u32::MAX, |lock| lock.0), element: None }, Value::ABSENT);
    }
}
