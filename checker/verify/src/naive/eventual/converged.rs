//! **eventual** for sets and counters: checks every observation against the changes, one rule after the other.
//!
//! A process's last observation of an element (a read of the whole set, or whether it contains the element), or of a sum, at a replica is
//! final if it began when all changes of it that certainly happened had ended, plus the settle time. An observation whose result was not
//! recorded may have shown anything.
//!
//! **Sets.** No element is seen twice in a list, or before an add of it began. A final observation shows an element that nothing
//! removes, if it was there initially or was certainly added. It also shows an element that was added after all its removals had
//! ended. It does not show an element that was found and removed after all its additions had ended. Otherwise, all final
//! observations of an element agree, if no change of it has an unknown outcome.
//!
//! **Counters.** No read is below the initial number plus all negative increments begun by then, or above the initial number plus
//! all positive ones begun by then. A final read is the sum of the initial number, all certain increments, and some of the
//! increments of unknown outcome.
//!
//! **Registers** with copies on replicas have a file of their own: [`written`]. So do [`lists`].
//!
//! Each rule is written just as it reads. Nothing is enumerated, so the verifier uses this for histories of any length.

use super::{Observed, lists, written};
use crate::evidence::OneStep;
use crate::history::{Datum, Function, History, KeyId, OpId, Outcome, ProcessId, ReplicaId};
use crate::spec::replicated::{Events, Unfit};
use crate::spec::{
    Counter, CounterOp, CounterRet, Decoder, Object, RecordedSpec, Set, SpecError, SpecKind, kept,
};
use std::collections::{BTreeMap, BTreeSet};

/// Checks a history against the rules.
pub(crate) fn observe(history: &History, spec: SpecKind, settle: i64) -> Result<Observed, Unfit> {
    if spec == SpecKind::AppendList {
        return Ok(lists::observe(history, &Events::of(history, spec)?, settle));
    }

    let mut observed = Observed::default();
    let mut decoder = Decoder::new(history);
    for key in (0..history.key_count()).map(KeyId::from_index) {
        let on_key = |op: &OpId| kept(history, spec, *op) && history.micro(*op).key() == Some(key);
        let ops: Vec<OpId> = history.ops().filter(on_key).collect();
        if ops.is_empty() {
            continue;
        }
        match spec {
            SpecKind::Counter => {
                counter(history, key, &ops, settle, &mut decoder, &mut observed)?;
                continue;
            }
            SpecKind::LwwRegister | SpecKind::MvRegister => {
                written::broken(history, spec, key, settle, &mut observed);
                continue;
            }
            _ => {}
        }
        for &op in &ops {
            Set::decode(&mut decoder, op)?;
        }
        Set::of_object(history, Object::Key(key))?;
        set(history, key, &ops, settle, &mut observed);
    }
    Ok(observed)
}

/// All the elements that a read of a set shows.
fn shown(history: &History, op: OpId) -> Option<Vec<Datum>> {
    match history.values().get(history.micro(op).value) {
        _ if history.function(op) != Function::Read || history.outcome(op) != Outcome::Ok => None,
        Some(Datum::List(items)) => Some(items),
        Some(Datum::Null) => Some(Vec::new()),
        _ => None,
    }
}

fn set(history: &History, key: KeyId, ops: &[OpId], settle: i64, observed: &mut Observed) {
    let value = |op: OpId| history.values().get(history.micro(op).value).unwrap_or(Datum::Null);
    let initial = match history.values().get(history.initial(key)) {
        Some(Datum::List(items)) => items,
        _ => Vec::new(),
    };
    let mut changes: BTreeMap<Datum, Vec<OpId>> =
        initial.iter().map(|item| (item.clone(), Vec::new())).collect();
    for &op in ops {
        if matches!(history.function(op), Function::Add | Function::Remove) {
            changes.entry(value(op)).or_default().push(op);
        }
    }
    let adds = |element: &Datum| {
        let of = changes.get(element).into_iter().flatten().copied();
        of.filter(|&op| history.function(op) == Function::Add)
    };
    let may_show = |element: &Datum, op: OpId| {
        initial.contains(element) || adds(element).any(|add| history.start(add) <= history.end(op))
    };
    for &op in ops {
        if let Some(items) = shown(history, op) {
            let distinct: BTreeSet<&Datum> = items.iter().collect();
            if distinct.len() < items.len() {
                observed.broken.push((OneStep::Repeated, op));
            }
            if items.iter().any(|item| !may_show(item, op)) {
                observed.broken.push((OneStep::ThinAir, op));
            }
        }
        let found = history.function(op) == Function::Contains && history.answer(op) == Some(true);
        if found && history.outcome(op) == Outcome::Ok && !may_show(&value(op), op) {
            observed.broken.push((OneStep::ThinAir, op));
        }
    }
    let last = last_looks(history, ops);
    for (element, changes) in &changes {
        let certain: Vec<OpId> =
            changes.iter().copied().filter(|&op| history.outcome(op) == Outcome::Ok).collect();
        let is_doubtful =
            |function| changes.iter().any(|&op| history.function(op) == function && !certain.contains(&op));
        let of = |function| certain.iter().copied().filter(move |&op| history.function(op) == function);
        let behind_all =
            |op: OpId, function| of(function).all(|other| history.end(other) < history.start(op));
        let doubtful = [Function::Add, Function::Remove].map(is_doubtful);
        let must_show = !doubtful[1]
            && (of(Function::Add).any(|add| behind_all(add, Function::Remove))
                || initial.contains(element) && of(Function::Remove).next().is_none());
        let must_lack = !doubtful[0]
            && of(Function::Remove)
                .any(|remove| history.answer(remove) == Some(true) && behind_all(remove, Function::Add));
        let mut agreed = None;
        for looks in last.values() {
            let Some((op, Some(shows))) = looks.at(history, element) else { continue };
            let settled = |&change: &OpId| {
                i128::from(history.end(change)) + i128::from(settle) < i128::from(history.start(op))
            };
            if !certain.iter().all(settled) {
                continue;
            }
            let wrong = match (must_show, must_lack) {
                (true, _) => (!shows).then_some(OneStep::Lost),
                (_, true) => shows.then_some(OneStep::Returned),
                _ if doubtful[0] || doubtful[1] => continue,
                _ => (*agreed.get_or_insert(shows) != shows).then_some(OneStep::Diverged),
            };
            observed.finals.insert(op);
            observed.broken.extend(wrong.map(|wrong| (wrong, op)));
        }
    }
}

/// The last observations of a set by one process at one replica.
#[derive(Default)]
struct Looks {
    /// The last read of the whole, with what it showed.
    whole: Option<(OpId, Option<BTreeSet<Datum>>)>,
    /// Queries for single elements after that read.
    single: BTreeMap<Datum, OpId>,
}

impl Looks {
    /// The last observation of an element. The answer is `None` if it was not recorded.
    fn at(&self, history: &History, element: &Datum) -> Option<(OpId, Option<bool>)> {
        if let Some(&op) = self.single.get(element) {
            return Some((op, history.answer(op)));
        }
        let (op, items) = self.whole.as_ref()?;
        Some((*op, items.as_ref().map(|items| items.contains(element))))
    }
}

fn last_looks(history: &History, ops: &[OpId]) -> BTreeMap<(ProcessId, Option<ReplicaId>), Looks> {
    let looks = |op: &&OpId| {
        matches!(history.function(**op), Function::Read | Function::Contains)
            && history.outcome(**op) == Outcome::Ok
    };
    let mut all: BTreeMap<_, Looks> = BTreeMap::new();
    let mut order: Vec<OpId> = ops.iter().filter(looks).copied().collect();
    // Each process's operations in program order. The order between processes does not matter.
    order.sort_by_key(|&op| (history.start(op), history.end(op), op));
    for op in order {
        let of_process = all.entry((history.process(op), history.replica(op))).or_default();
        if history.function(op) == Function::Read {
            let items = shown(history, op).map(|items| items.into_iter().collect());
            *of_process = Looks { whole: Some((op, items)), single: BTreeMap::new() };
        } else {
            let element = history.values().get(history.micro(op).value).unwrap_or(Datum::Null);
            of_process.single.insert(element, op);
        }
    }
    all
}

fn counter(
    history: &History,
    key: KeyId,
    ops: &[OpId],
    settle: i64,
    decoder: &mut Decoder<'_>,
    observed: &mut Observed,
) -> Result<(), SpecError> {
    let initial = Counter::of_object(history, Object::Key(key))?.initial;
    let (mut increments, mut reads) = (Vec::new(), Vec::new());
    for &op in ops {
        match Counter::decode(decoder, op)? {
            (CounterOp::Inc(amount), _) => increments.push((op, amount)),
            (CounterOp::Read, ret) => reads.push((op, ret)),
        }
    }
    increments.sort_by_key(|&(op, _)| history.start(op));
    // The smallest and the greatest sum for each prefix of the increments.
    let mut ranges = vec![(initial, initial)];
    for &(_, amount) in &increments {
        let &(least, most) = ranges.last().expect("the initial one");
        ranges.push((least + amount.min(0), most + amount.max(0)));
    }
    let certain = |&&(op, _): &&(OpId, i128)| history.outcome(op) == Outcome::Ok;
    let sum: i128 = initial + increments.iter().filter(certain).map(|&(_, amount)| amount).sum::<i128>();
    let mut doubtful = BTreeSet::from([0]);
    for &(_, amount) in increments.iter().filter(|increment| !certain(increment)) {
        doubtful.extend(doubtful.iter().map(|other| other + amount).collect::<Vec<i128>>());
    }
    let ended = increments.iter().filter(certain).map(|&(op, _)| history.end(op)).max();
    let observer = |read: OpId| (history.process(read), history.replica(read));
    let mut last = BTreeMap::new();
    for &(read, _) in &reads {
        let latest = last.entry(observer(read)).or_insert(read);
        let place = |op: OpId| (history.start(op), history.end(op), op);
        if place(*latest) < place(read) {
            *latest = read;
        }
    }
    for &(read, ret) in &reads {
        let Some(CounterRet::Value(seen)) = ret else { continue };
        let begun = increments.partition_point(|&(op, _)| history.start(op) <= history.end(read));
        if !(ranges[begun].0..=ranges[begun].1).contains(&seen) {
            observed.broken.push((OneStep::ThinAir, read));
        }
        let is_last = last.get(&observer(read)) == Some(&read);
        let settled = ended
            .is_none_or(|ended| i128::from(ended) + i128::from(settle) < i128::from(history.start(read)));
        if is_last && settled {
            observed.finals.insert(read);
            if !doubtful.contains(&(seen - sum)) {
                observed.broken.push((OneStep::WrongSum, read));
            }
        }
    }
    Ok(())
}
