//! Evidence about transactions, in the ids of the recorded operations.

use super::bridge::Bridge;
use crate::history::{History, OpId};
use rustc_hash::FxHashMap;
use tribunal_transactions::certificate::{Names, ReadFrom, Violation, Witness};
use tribunal_transactions::level::Level;
use tribunal_transactions::verify::{Fault, violation, witness};

/// The commit order of transactions, and which of them each read returned. Numbers are operation ids.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Witnessed(pub Witness);

/// How transactions violate a level. Numbers of transactions are operation ids, those of keys are
/// [`KeyId`](crate::history::KeyId)s.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refuted(pub Box<Violation>);

impl Witnessed {
    pub(crate) fn new(ops: &[OpId], mut witness: Witness) -> Self {
        rename_witness(&mut witness, &|transaction| Some(ops[transaction as usize].0));
        Self(witness)
    }

    /// The transactions in commit order.
    #[must_use]
    pub fn commit_order(&self) -> Vec<OpId> {
        self.0.commit_order.iter().map(|&op| OpId(op)).collect()
    }
}

impl Refuted {
    pub(crate) fn new(ops: &[OpId], violation: &Violation) -> Self {
        let name = |transaction: u32| Some(ops[transaction as usize].0);
        Self(Box::new(rename(violation, &name).expect("every transaction is an operation")))
    }

    /// The operations that take part, ascending.
    #[must_use]
    pub fn operations(&self) -> Vec<OpId> {
        self.0.transactions().into_iter().map(OpId).collect()
    }

    /// The operations that take part, plus the ones that show the orders of versions, ascending.
    pub(crate) fn witnesses(&self) -> Vec<OpId> {
        self.0.witnesses().into_iter().map(OpId).collect()
    }

    /// The same refutation with other ids.
    pub(crate) fn renamed(&self, name: &dyn Fn(OpId) -> OpId) -> Self {
        let name = |op| Some(name(OpId(op)).0);
        Self(Box::new(rename(&self.0, &name).expect("every operation has a name")))
    }
}

/// Renames the transactions of a violation. `None` if one of them has no new name.
fn rename(violation: &Violation, transaction: &dyn Fn(u32) -> Option<u32>) -> Option<Violation> {
    violation.renamed(&Names { transaction, position: &|_, position| position, key: &|key| key })
}

/// Whether every name is known.
fn rename_witness(witness: &mut Witness, name: &dyn Fn(u32) -> Option<u32>) -> bool {
    let mut known = true;
    let mut rename = |id: &mut u32| match name(*id) {
        Some(name) => *id = name,
        None => known = false,
    };
    witness.commit_order.iter_mut().for_each(&mut rename);
    for ReadFrom { reader, source, .. } in &mut witness.reads_from {
        rename(reader);
        source.iter_mut().for_each(&mut rename);
    }
    known
}

/// Checks that a witness shows that the history satisfies the level. The error says what is wrong.
pub(crate) fn explains(history: &History, level: Level, witnessed: &Witnessed) -> Result<(), Fault> {
    let bridge = Bridge::new(history).map_err(|error| Fault::Refuted(error.to_string()))?;
    let places = places(&bridge);
    let mut own = witnessed.0.clone();
    if !rename_witness(&mut own, &|op| places.get(&op).copied()) {
        return Err(Fault::Refuted("it names an operation that is no transaction of the history".into()));
    }
    witness(&bridge.transactions, level, &own)
}

/// Checks that a violation refutes the level. The error says what is wrong.
pub(crate) fn refutes(history: &History, level: Level, refuted: &Refuted) -> Result<(), Fault> {
    let bridge = Bridge::new(history).map_err(|error| Fault::Refuted(error.to_string()))?;
    let places = places(&bridge);
    if !super::bridge::counts_fit(history, level) {
        return Err(Fault::Unverified("this level cannot check counts of rows".into()));
    }
    let Some(own) = rename(&refuted.0, &|op| places.get(&op).copied()) else {
        return Err(Fault::Refuted("it names an operation that is no transaction of the history".into()));
    };
    violation(&bridge.transactions, level, &own)
}

fn places(bridge: &Bridge) -> FxHashMap<u32, u32> {
    bridge.ops.iter().map(|op| op.0).zip(0..).collect()
}
