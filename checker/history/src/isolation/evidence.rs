//! Evidence about transactions, in the ids of the recorded operations.

use super::bridge::{Bridge, NotTransactions, Rows, counts_fit, has_counts};
use super::counted::{self, unfit};
use crate::history::{History, OpId};
use rustc_hash::FxHashMap;
use tribunal_transactions::anomaly::Anomaly;
use tribunal_transactions::certificate::{Names, ReadFrom, Violation, Witness};
use tribunal_transactions::level::{Isolation, Level};
use tribunal_transactions::verify::{Allowance, Fault, polled, witness};

/// The commit order of transactions, and which of them each read returned. Numbers are operation ids.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Witnessed(pub Witness);

/// How transactions violate a level. Numbers of transactions are operation ids, those of keys are
/// [`KeyId`](crate::history::KeyId)s.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refuted(pub Box<Violation>);

impl Witnessed {
    pub fn new(ops: &[OpId], mut witness: Witness) -> Self {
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
    pub fn new(ops: &[OpId], violation: &Violation) -> Self {
        let name = |transaction: u32| Some(ops[transaction as usize].0);
        Self(Box::new(rename(violation, &name).expect("every transaction is an operation")))
    }

    /// The operations that take part, ascending.
    #[must_use]
    pub fn operations(&self) -> Vec<OpId> {
        self.0.transactions().into_iter().map(OpId).collect()
    }

    /// The operations that take part, plus the ones that show the orders of versions, ascending.
    pub fn witnesses(&self) -> Vec<OpId> {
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
pub fn explains(history: &History, level: Level, witnessed: &Witnessed) -> Result<(), Fault> {
    let own = |bridge: &Bridge| {
        let (places, mut own) = (places(bridge), witnessed.0.clone());
        rename_witness(&mut own, &|op| places.get(&op).copied()).then_some(own).ok_or_else(stranger)
    };
    let by_counters = |level| {
        let bridge = Bridge::new(history).map_err(unfit)?;
        witness(&bridge.transactions, level, &own(&bridge)?)
    };
    if !has_counts(history) {
        return by_counters(level);
    }
    let strong = [Isolation::Snapshot, Isolation::Serializable].map(|one| Level::new(one, level.strength()));
    let mut fitting =
        [level].into_iter().chain(strong).filter(|&one| one.implies(level) && counts_fit(history, one));
    if fitting.any(|level| by_counters(level).is_ok()) {
        return Ok(());
    }
    let rows = Rows::at(history, level).map_err(unfit)?;
    let bridge = Bridge::choosing(history, &rows, &rows.choice(None)).map_err(unfit)?;
    counted::explains(history, &rows, level, &own(&bridge)?)
}

/// Checks that a violation refutes the level. The error says what is wrong.
pub fn refutes(
    history: &History,
    level: Level,
    refuted: &Refuted,
    allowance: Allowance<'_>,
) -> Result<(), Fault> {
    let by = |bridge: Result<Bridge, NotTransactions>, level| {
        let bridge = bridge.map_err(unfit)?;
        let places = places(&bridge);
        polled(
            &bridge.transactions,
            level,
            &rename(&refuted.0, &|op| places.get(&op).copied()).ok_or_else(stranger)?,
            allowance,
        )
    };
    if !has_counts(history) {
        return by(Bridge::new(history), level);
    }
    if refuted.0.anomaly == Anomaly::WrongCount {
        let named = refuted.operations();
        let searched = counted::no_order(history, level, &named, allowance);
        if !matches!(searched, Err(Fault::Unverified(_))) {
            return searched;
        }
        return match counted::has_choice(history, level, &|op| named.contains(&op)).map_err(unfit)? {
            Some(false) => Ok(()),
            Some(true) => Err(Fault::Refuted("some rows explain the counts that it names".into())),
            None => Err(Fault::Unverified("the rows and transactions are too many to be enumerated".into())),
        };
    }
    let rows = Rows::at(history, level).map_err(unfit)?;
    let without_counts = by(Bridge::choosing(history, &rows, &rows.choice(None)), level);
    match Bridge::new(history) {
        Ok(bridge) if without_counts.is_err() && counts_fit(history, level) => by(Ok(bridge), level),
        _ => without_counts,
    }
}

fn stranger() -> Fault {
    Fault::Refuted("it names an operation that is no transaction of the history".into())
}

fn places(bridge: &Bridge) -> FxHashMap<u32, u32> {
    bridge.ops.iter().map(|op| op.0).zip(0..).collect()
}
