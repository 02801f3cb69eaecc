//! Finds registers among the data types that users define.
//!
//! Many user-defined types are a register under other names: some calls find a state, and some set one, whatever was there
//! before. Such histories need no search over an unknown type. They are checked as histories of registers, with all the
//! procedures for these.
//!
//! All states that the calls can reach are visited, as long as they are few. Every call must then be one of these:
//!
//! ```text
//!              legal in       leaves                     as a register
//!              s              s                          read of s
//!              all            t                          write of t
//!              s              t                          cas from s to t
//!              all but s      what was there             cas from s that found another value
//!              all            what was there             tells nothing
//!              all            t from s, else the same    cas from s to t, if its outcome is unknown
//! ```
//!
//! Both histories then have the same legal orders, operation by operation, so a verdict on one is a verdict on the other.
//!
//! # Complexity
//! O(n) for n operations, and at most [`STEPS`] steps of the definition.

use super::{Custom, CustomOp};
use crate::history::{
    Datum, Function, History, HistoryField, KeyId, Micro, Operation, OperationLevel, Outcome, Value,
};
use crate::limits;
use crate::spec::{Decoder, Object, RecordedSpec, SequentialSpec};
use rustc_hash::FxHashMap;

/// The number of steps that any history may spend on this test.
const STEPS: usize = 64;

/// What a call does to a register; states by number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Role {
    Read(u32),
    Write(u32),
    Cas(u32, u32),
    Mismatch(u32),
    /// A cas that may have found its value, or not.
    Attempt(u32, u32),
    Nothing,
}

type Action = (CustomOp, Option<Value>);

/// The history as a history of registers, operation for operation. `None` if its type is not a register, or has many states.
pub fn as_register(history: &History) -> Option<&History> {
    history.defined()?.known_as.get_or_find(|| find(history))
}

fn find(history: &History) -> Option<History> {
    let of = history.custom_type()?.afresh();
    if history.initial_values().len() > 0 || history.has_latest() || history.crashes().next().is_some() {
        return None;
    }
    // An error in a state that no order of the history reaches is not a fault.
    let spec = Custom::of_object(history, Object::Whole).ok()?.with(of.clone());
    let mut decoder = Decoder::new(history);
    let mut numbers: FxHashMap<Action, usize> = FxHashMap::default();
    let (mut actions, mut action_of) = (Vec::new(), Vec::with_capacity(history.len()));
    let steps = STEPS + history.len();
    for op in history.ops() {
        if history.outcome(op) == Outcome::Fail {
            action_of.push(None);
            continue;
        }
        let action = Custom::decode(&mut decoder, op).ok()?;
        action_of.push(Some(*numbers.entry(action).or_insert_with(|| {
            actions.push(action);
            actions.len() - 1
        })));
        if actions.len() > steps {
            return None;
        }
    }
    let table = table(&spec, &actions, steps)?;
    if of.fault().is_some() {
        return None;
    }
    let roles: Vec<Role> = table.iter().map(|row| role(row)).collect::<Option<_>>()?;
    rewritten(history, &|op| action_of[op].map_or(Role::Nothing, |action| roles[action]))
}

/// The state after each action in each state; `None` if there are too many, or an action may leave several.
fn table(spec: &Custom, actions: &[Action], steps: usize) -> Option<Vec<Vec<Option<u32>>>> {
    let (mut states, mut numbers) = (vec![spec.initial()], FxHashMap::<Datum, u32>::default());
    numbers.insert(spec.initial(), 0);
    let mut table = vec![Vec::new(); actions.len()];
    let (mut at, mut next) = (0, Vec::new());
    while at < states.len() {
        for ((op, ret), row) in actions.iter().zip(&mut table) {
            // Every action will be tried in every known state.
            if states.len() * actions.len() > steps {
                return None;
            }
            limits::ask();
            next.clear();
            spec.step(&states[at], op, ret.as_ref(), &mut next);
            let after = match (next.pop(), next.is_empty()) {
                (None, _) => None,
                (Some(after), true) => Some(*numbers.entry(after).or_insert_with_key(|after| {
                    states.push(after.clone());
                    u32::try_from(states.len() - 1).unwrap_or(u32::MAX)
                })),
                (Some(_), false) => return None,
            };
            row.push(after);
        }
        at += 1;
        // Most types that are not registers show that in their first states.
        if at.is_power_of_two() && !table.iter().all(|row| may_have_a_role(row)) {
            return None;
        }
    }
    Some(table)
}

/// Whether an action may still be a register action, given the states seen so far. An action that was legal in none of them may
/// be legal in another.
fn may_have_a_role(row: &[Option<u32>]) -> bool {
    row.iter().all(Option::is_none) || role(row).is_some()
}

/// What an action does, seen in all states.
fn role(row: &[Option<u32>]) -> Option<Role> {
    let states = || (0_u32..).zip(row.iter().copied());
    let legal = row.iter().flatten().count();
    let moves: Vec<(u32, u32)> =
        states().filter_map(|(from, to)| Some((from, to?))).filter(|(from, to)| from != to).collect();
    let (first, rest) = (moves.first().copied(), legal < row.len());
    Some(match (legal, first) {
        (1, None) if rest => Role::Read(states().find(|(_, to)| to.is_some())?.0),
        (1, Some((from, to))) if rest => Role::Cas(from, to),
        (_, None) if !rest => Role::Nothing,
        (_, None) if legal + 1 == row.len() => Role::Mismatch(states().find(|(_, to)| to.is_none())?.0),
        (_, Some((_, to))) if !rest && row.iter().all(|after| *after == Some(to)) => Role::Write(to),
        (_, Some((from, to))) if !rest && moves.len() == 1 => Role::Attempt(from, to),
        _ => return None,
    })
}

fn is_kept(field: HistoryField) -> bool {
    use HistoryField::*;
    match field {
        Name | RunSettings | Sources | Retries | EventTimes | CountsEvents | TimeNotation | TimeUnit
        | Resolution | MadeUp | Skew | Lanes | NoClients | Excerpt | SparseVersions | SupposedVersions
        | RankedVersions | Doubts | Original | Store | Offsets | Stream | Protocol | LineNumbers
        | Replicas | LogicalTimes | Hints | Levels | Versions | SettledVersions | Impossibilities
        | CutOff | Crashes | Annotations | ReplicaLogs | SessionOrder => true,
        // The steps of the type have turned these into states and roles.
        Spec | CustomType | Initial | InitialOf | Results | RankedFences | Deadlines | LeaseEnds
        | Deletes | Drains => false,
        // Calls take no locks, and write no recorded versions.
        Guards | VersionOrders => false,
    }
}

/// The same operations on registers that hold numbers of states.
fn rewritten(history: &History, role: &dyn Fn(usize) -> Role) -> Option<History> {
    let mut derived = history.derive(is_kept);
    let state = |number: u32| Value::small_int(number.into());
    derived.builder.set_initial(state(0)?);
    for op in history.ops() {
        let key = history.micro(op).key().map_or(0, |key| key.0);
        let key: KeyId = derived.builder.key(state(key)?);
        let micro = |function, value| Micro::new(function, key, value);
        let cas =
            |from, to| Some(vec![micro(Function::Read, state(from)?), micro(Function::Write, state(to)?)]);
        let outcome = history.outcome(op);
        let (function, micros, answer) = match role(op.index()) {
            Role::Read(at) => (Function::Read, vec![micro(Function::Read, state(at)?)], None),
            Role::Nothing => (Function::Read, vec![micro(Function::Read, Value::ABSENT)], None),
            Role::Write(to) => (Function::Write, vec![micro(Function::Write, state(to)?)], None),
            Role::Cas(from, to) => (Function::Cas, cas(from, to)?, Some(true)),
            Role::Mismatch(from) => (Function::Cas, cas(from, from)?, Some(false)),
            Role::Attempt(from, to) if outcome != Outcome::Ok => (Function::Cas, cas(from, to)?, None),
            Role::Attempt(..) => return None,
        };
        // Only the definition can say what it has read.
        if history.level(op) == OperationLevel::MonotonicReads {
            return None;
        }
        let operation = derived.operation(op, &micros);
        derived.push(op, &Operation { function, answer, shared: false, ..operation }).ok()?;
    }
    derived.finish().ok()
}
