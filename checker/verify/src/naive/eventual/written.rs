//! **eventual** for registers with copies on replicas: the last writer wins (`lww-register`), or concurrent writes are all kept
//! (`mv-register`).
//!
//! No read shows a value before a write of it began. Each write takes effect at one moment of its interval. In the end, everybody
//! has heard of all writes that certainly happened, and perhaps of some whose outcome is unknown. Then a reader finds the last of
//! them, or all those that no other write had heard of. A write may have heard of any write that took effect before it.
//!
//! [`holds`] tries every order of the moments, and everything that a write may have heard of. [`broken`] checks the consequences
//! for single reads, and the verifier uses it for histories of any length.

use super::Observed;
use crate::bits::has;
use crate::evidence::OneStep;
use crate::history::{Function, History, KeyId, NEVER, OpId, Outcome, Value};
use crate::spec::{SpecKind, kept, values_shown};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum number of writes to a key that are enumerated.
const MOST: usize = 4;

/// The operations on one register.
struct Register<'a> {
    history: &'a History,
    spec: SpecKind,
    initial: Value,
    writes: Vec<OpId>,
    reads: Vec<(OpId, BTreeSet<Value>)>,
    finals: Vec<(OpId, BTreeSet<Value>)>,
}

impl<'a> Register<'a> {
    fn new(history: &'a History, spec: SpecKind, key: KeyId, settle: i64) -> Self {
        let on_key = |op: &OpId| kept(history, spec, *op) && history.micro(*op).key() == Some(key);
        let (writes, looks): (Vec<OpId>, Vec<OpId>) =
            history.ops().filter(on_key).partition(|&op| history.function(op) == Function::Write);
        let shown = |op: OpId| {
            let value = history.micro(op).value;
            match spec {
                _ if !value.is_known() => None,
                SpecKind::LwwRegister => Some(BTreeSet::from([value])),
                _ => Some(values_shown(history, value)?.into_iter().collect()),
            }
        };
        let mut last = BTreeMap::new();
        for &op in &looks {
            let place = |op: OpId| (history.start(op), history.end(op), op);
            let latest = last.entry((history.process(op), history.replica(op))).or_insert(op);
            if place(*latest) < place(op) {
                *latest = op;
            }
        }
        let is_final = |&op: &OpId| {
            let ended = |&write: &OpId| {
                history.outcome(write) != Outcome::Ok
                    || i128::from(history.end(write)) + i128::from(settle) < i128::from(history.start(op))
            };
            writes.iter().all(ended)
        };
        let answered = |op: OpId| Some((op, shown(op)?));
        let finals = last.into_values().filter(is_final).filter_map(answered).collect();
        let reads = looks.into_iter().filter_map(answered).collect();
        Self { history, spec, initial: history.initial(key), writes, reads, finals }
    }

    fn is_certain(&self, write: OpId) -> bool {
        self.history.outcome(write) == Outcome::Ok
    }

    fn value(&self, write: OpId) -> Value {
        self.history.micro(write).value
    }

    /// Whether a write had begun for every value that a read shows.
    fn is_possible(&self, (read, shown): &(OpId, BTreeSet<Value>)) -> bool {
        let begun = |value: &Value| {
            let begins = |&write: &OpId| {
                self.value(write) == *value && self.history.start(write) <= self.history.end(*read)
            };
            self.spec == SpecKind::LwwRegister && *value == self.initial || self.writes.iter().any(begins)
        };
        shown.iter().all(begun)
    }

    /// Whether the final reads follow from some order of the writes that begins with `order`. `heard` is what each write had
    /// heard of, as positions in the order.
    fn explains(&self, order: &mut Vec<OpId>, heard: &mut Vec<u64>) -> bool {
        let left: Vec<OpId> = self.writes.iter().copied().filter(|write| !order.contains(write)).collect();
        if left.is_empty() {
            return self.finals.iter().all(|read| self.shows(order, heard, read));
        }
        for &next in &left {
            let ends_before = |&other: &OpId| self.history.end(other) < self.history.start(next);
            if left.iter().any(ends_before) {
                continue;
            }
            let sets = if self.spec == SpecKind::LwwRegister { 1 } else { 1 << order.len() };
            order.push(next);
            for set in 0..sets {
                heard.push(set);
                let found = self.explains(order, heard);
                heard.pop();
                if found {
                    return true;
                }
            }
            order.pop();
        }
        false
    }

    /// Whether a final read may show what it does.
    fn shows(&self, order: &[OpId], heard: &[u64], (read, shown): &(OpId, BTreeSet<Value>)) -> bool {
        let may_be_seen = |write: OpId| self.history.start(write) <= self.history.end(*read);
        (0..1_u64 << order.len()).any(|seen| {
            let sees = |place: usize| has(seen, place);
            let fits = |place: usize| {
                self.is_certain(order[place]) && sees(place)
                    || !self.is_certain(order[place]) && (!sees(place) || may_be_seen(order[place]))
            };
            if !(0..order.len()).all(fits) {
                return false;
            }
            let seen = || (0..order.len()).filter(|&place| sees(place));
            let found: BTreeSet<Value> = match self.spec {
                SpecKind::LwwRegister => {
                    [seen().next_back().map_or(self.initial, |place| self.value(order[place]))].into()
                }
                _ => {
                    let replaced = |place: usize| seen().any(|other| has(heard[other], place));
                    seen().filter(|&place| !replaced(place)).map(|place| self.value(order[place])).collect()
                }
            };
            found == *shown
        })
    }
}

/// Whether the definition holds, trying every possibility. If a key has too many writes for that, the error is their number.
pub(in crate::naive) fn holds(history: &History, spec: SpecKind, settle: i64) -> Result<bool, usize> {
    let mut holds = true;
    for key in (0..history.key_count()).map(KeyId::from_index) {
        let register = Register::new(history, spec, key, settle);
        if register.writes.len() > MOST {
            return Err(register.writes.len());
        }
        holds &= register.reads.iter().all(|read| register.is_possible(read))
            && register.explains(&mut Vec::new(), &mut Vec::new());
    }
    Ok(holds)
}

/// The most writes to a key that are enumerated.
pub(in crate::naive) const fn most() -> usize {
    MOST
}

/// Collects the final reads of a key, and the rules that single reads break.
pub(super) fn broken(history: &History, spec: SpecKind, key: KeyId, settle: i64, observed: &mut Observed) {
    let register = Register::new(history, spec, key, settle);
    let wrong = register.reads.iter().filter(|read| !register.is_possible(read));
    observed.broken.extend(wrong.map(|(read, _)| (OneStep::ThinAir, *read)));
    let is_doubtful = |&&write: &&OpId| !register.is_certain(write);
    let mut agreed = None;
    for (read, shown) in &register.finals {
        observed.finals.insert(*read);
        let writes = |&&write: &&OpId| shown.contains(&register.value(write));
        let may_be_late = |write: OpId| is_doubtful(&&write) && history.start(write) <= history.end(*read);
        let is_ahead = register.writes.iter().filter(writes).any(|&write| may_be_late(write));
        let ended = register.writes.iter().filter(writes).filter(|write| !is_doubtful(write));
        let ended = ended.map(|&write| history.end(write)).max();
        let ended = if is_ahead { Some(NEVER) } else { ended };
        let lost = |&write: &OpId| {
            register.is_certain(write)
                && !shown.contains(&register.value(write))
                && ended.is_none_or(|ended| ended < history.start(write))
        };
        if register.writes.iter().any(lost) {
            observed.broken.push((OneStep::Lost, *read));
        }
        let may_differ = match spec {
            SpecKind::LwwRegister => is_ahead,
            _ => register.writes.iter().any(|write| is_doubtful(&write)),
        };
        if !may_differ && agreed.get_or_insert(shown) != &shown {
            observed.broken.push((OneStep::Diverged, *read));
        }
    }
}
