//! Registers that remember the last k values: k-atomicity as an ordinary search.
//!
//! A read returns any of the values that its key remembers; a cas finds the last one. The specification is
//! deterministic, so the searches that decide linearizability decide this: reads change nothing, wherever they are
//! legal.

use super::takes_part;
use crate::engine::total_order::{
    Context, NO_EARLY_REFUTATION, Searched, Tokens, Violation, exists, refute, search,
};
use crate::evidence::Refutation;
use crate::history::{History, KeyId, OpId, Value};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::interval;
use crate::problem::parts::{Parts, split};
use crate::problem::prefixes::prefixes;
use crate::problem::{Item, Problem};
use crate::spec::{
    Decoder, Interned, RecordedSpec, Register, RegisterOp, RegisterRet, SequentialSpec, SpecKind,
};
use hashbrown::HashMap;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// Registers by number.
struct Windows {
    /// Each register's initial value.
    initial: Vec<Value>,
    /// How many values are remembered; `None` = all.
    k: Option<u32>,
}

impl SequentialSpec for Windows {
    /// For each register its values, the last one first. If all values are remembered, the others are sorted, without duplicates.
    type State = Vec<Vec<Value>>;
    /// The register, and what is done to it.
    type Op = (u32, RegisterOp);
    type Ret = RegisterRet;

    fn initial(&self) -> Self::State {
        self.initial.iter().map(|&value| vec![value]).collect()
    }

    fn step(
        &self,
        state: &Self::State,
        (register, op): &Self::Op,
        ret: Option<&RegisterRet>,
        next: &mut Vec<Self::State>,
    ) {
        let values = &state[*register as usize];
        let (answer, written) = match *op {
            RegisterOp::Read => match ret {
                Some(RegisterRet::Value(value)) if !values.contains(value) => return,
                _ => (ret.copied(), None),
            },
            RegisterOp::Write(value) => (Some(RegisterRet::Written), Some(value)),
            RegisterOp::Cas(old, new) => {
                let found = values[0] == old;
                (Some(RegisterRet::Swapped(found)), found.then_some(new))
            }
        };
        if ret.is_some_and(|&ret| Some(ret) != answer) {
            return;
        }
        let mut state = state.clone();
        if let Some(value) = written {
            self.write(&mut state[*register as usize], value);
        }
        next.push(state);
    }

    fn observes(&self, (_, op): &Self::Op, ret: Option<&RegisterRet>) -> bool {
        matches!(op, RegisterOp::Read) || ret == Some(&RegisterRet::Swapped(false))
    }

    fn state_bytes(&self, state: &Self::State) -> usize {
        let values: usize =
            state.iter().map(|values| size_of::<Vec<Value>>() + size_of_val(&values[..])).sum();
        size_of::<Self::State>() + values
    }
}

impl Windows {
    fn write(&self, values: &mut Vec<Value>, value: Value) {
        match self.k {
            Some(k) => {
                values.insert(0, value);
                values.truncate(k as usize);
            }
            None => {
                let last = std::mem::replace(&mut values[0], value);
                if let Err(place) = values[1..].binary_search(&last) {
                    values.insert(place + 1, last);
                }
            }
        }
    }
}

/// A part as integers.
struct Compiled {
    problem: Problem,
    windows: Windows,
    actions: Vec<((u32, RegisterOp), Option<RegisterRet>)>,
    observer: Vec<bool>,
}

impl Compiled {
    fn new(history: &History, parts: &Parts, ops: &[OpId], k: Option<u32>) -> Self {
        let mut decoder = Decoder::new(history);
        let mut windows = Windows { initial: Vec::new(), k };
        let mut registers: FxHashMap<KeyId, u32> = FxHashMap::default();
        let (mut ids, mut actions) = (HashMap::with_hasher(FxBuildHasher), Vec::new());
        let touching: FxHashMap<OpId, u32> = if parts.after.is_empty() {
            FxHashMap::default()
        } else {
            ops.iter().copied().zip(0..).collect()
        };
        let mut items = Vec::with_capacity(ops.len());
        for &op in ops {
            let (what, ret) = Register::decode(&mut decoder, op).expect("every operation has been decoded");
            let key = history.micro(op).key().expect("a register has a key");
            let register = *registers.entry(key).or_insert_with(|| {
                windows.initial.push(history.initial(key));
                windows.initial.len() as u32 - 1
            });
            let action = *ids.entry(((register, what), ret)).or_insert_with_key(|&action| {
                actions.push(action);
                actions.len() as u32 - 1
            });
            let (start, end) = interval(history, Model::Linearizable, op);
            let after = parts.after.get(&op).and_then(|before| touching.get(before)).copied();
            items.push(Item { op, action, start, end, after });
        }
        let observer = actions.iter().map(|(op, ret)| windows.observes(op, ret.as_ref())).collect();
        Self { problem: Problem::new(&items), windows, actions, observer }
    }
}

/// A view of a part in which each read returns one of the last k values, or the reason why there is none.
///
/// # Errors
/// The limit that was reached, and how far the search had come.
pub(super) fn decide(
    history: &History,
    parts: &Parts,
    ops: &[OpId],
    k: Option<u32>,
    evidence: bool,
    meter: &Meter,
) -> Result<Result<Vec<OpId>, Refutation>, (Stop, String)> {
    let compiled = Compiled::new(history, parts, ops, k);
    let Compiled { problem, windows, actions, observer } = &compiled;
    let machine = Interned::new(windows, actions, meter).map_err(|stop| (stop, String::new()))?;
    // A value is not lost when it is overwritten, only k writes later.
    let lost = Tokens::default();
    match search(Context::new(problem, &machine, observer, &lost, meter), NO_EARLY_REFUTATION)? {
        Searched::Found(view) => Ok(Ok(view)),
        Searched::Stuck { op, event, longest, .. } if evidence => Ok(Err(refute(Violation {
            history,
            kind: SpecKind::Register,
            model: Model::KAtomic(None),
            ops,
            prefixes: prefixes(problem, event),
            stuck: Some(op),
            longest,
            violates: &|part, meter| is_violated(part, k, meter),
            meter,
        }))),
        Searched::Stuck { op, .. } => Ok(Err(Refutation::Core {
            operations: Vec::new(),
            pending: Vec::new(),
            stuck: Some(op),
            longest: Vec::new(),
            exhausted: true,
        })),
    }
}

/// Whether a history has no view (`None` if a small budget is not enough), and the steps that the check took.
fn is_violated(history: &History, k: Option<u32>, meter: &Meter) -> (Option<bool>, u64) {
    let parts = split(history, Model::Linearizable, &|op| takes_part(history, op));
    let mut steps = 0;
    for part in 0..parts.len() {
        let compiled = Compiled::new(history, &parts, parts.get(part), k);
        let Compiled { problem, windows, actions, observer } = &compiled;
        let Ok(machine) = Interned::new(windows, actions, meter) else { return (None, steps) };
        let budget = 4 * problem.events.len() as u64 + 20_000;
        let found = exists(Context::new(problem, &machine, observer, &Tokens::default(), meter), budget);
        steps += found.as_ref().map_or(budget, |found| found.1);
        match found {
            Ok((Some(true), _)) => {}
            Ok((Some(false), _)) => return (Some(true), steps),
            _ => return (None, steps),
        }
    }
    (Some(false), steps)
}
