//! Cores: parts of a history that violate a model by themselves.
//!
//! Problem: a part of a history may violate a model although the whole does not, because the operations that explain it were left
//! out. A core proves a violation only if the operations left out could not have repaired it.
//!
//! # Why it is sound
//! Suppose the whole history H is consistent. We show that a core C that passes [`check`] is consistent too. The `pending`
//! operations of C are `info` there. That only allows more, because they may take the place and the result that they had in H.
//!
//! **Registers, every model.** Take the witness of H (which `info` operations happened, views, reads-from, arbitration, visible
//! sets, sync order) and restrict it to C. Program order, real time, causal order and happens-before of C are contained in those
//! of H. In H, a read or cas of C reads from the initial state or from a write of its value to its key, and all these writes are
//! in C. So it reads from the same one in C, and no operation of C came between. A mismatched cas finds in C the value that it
//! found in H, because all writes to its key are in C. The restricted visible sets keep their rules. A hold of a lock in C is a
//! hold in H, and ends where it did, because all that may end it is in C.
//! So are the holds that its refusals, fences and releases may rely on. **eventual**: all operations on its keys are in C
//! and none is pending, so its final reads are those of H.
//!
//! **k-atomic, delta-atomic.** As below. Leaving out a write only brings other writes nearer to their readers.
//!
//! **One view, any data type.** Objects do not depend on each other, so look at one. Let K be the operations of C on it that are
//! not pending and may fail to fit. (An increment, an append and a put are legal everywhere and return nothing, so they may also
//! come after all of K.) Take the shortest prefix of a view of H that holds all of K, and keep the operations of C in it. An
//! operation left out of C can change the state only if it is in that prefix. It is not in it if all of K precedes it in the
//! model's order (program order, time). Otherwise it must not matter, for one of these reasons:
//!
//! - It only observes, or works on a part of the object that C does not touch.
//! - In a queue, stack or priority queue, it works on a value that C does not name (`left_out::containers` says when).
//! - The same in a deque or an ordered set (`left_out::ends`).
//! - In a type with footprints, every operation of C that shares a cell with it comes before it.
//! - In a string or list, no read of C shows it (`left_out::lists`).
//! - Of a lock, it belongs to a hold that is left out as a whole (`left_out::locks`).
//! - It is a write from which no read or cas of C reads: C needs another value, or the read comes before it in the model's order,
//!   or another operation of C on the key comes between the two and writes or finds another value, so that the value read was
//!   written after that operation. Also, no mismatched cas of C finds it: the cas comes before it, or a write of C comes between
//!   the two.
//!
//! So the operations in C are legal in this order, which is a view of C. An `info` cas of C that happened in H as a mismatch did
//! not happen in C.
//!
//! ```text
//! W(1)  ├──┤                   may be left out: W(2) stands between it and the read
//! W(2)         ├──┤            the core
//! R(1)                ├──┤     the core: by itself it reads what was never written
//! ```
//!
//! Then C is enumerated or [searched](search): if it is violated, so is H.

mod left_out;
mod one_key;
mod search;

use super::Case;
use super::fault::{Fault, refuted};
use super::orders::Orders;
use super::registers::{mismatched, read_of, write_of};
use crate::history::{Function, KeyId, MicroOp, OpId, Outcome, Value};
use crate::locks::{LockRules, is_call};
use crate::model::Model;
use crate::model::versions::name_sources;
use crate::naive::{NaiveOptions, NaiveVerdict, judge};
use crate::spec::{Object, SpecKind, kept, object_of};
use crate::versions::SourceRule;
use left_out::LeftOut;
use rustc_hash::FxHashSet;

/// The most pairs of an operation and a member that are compared for an exhausted core.
const PAIRS: u64 = 1 << 30;

/// Checks a certificate of a core. An `exhausted` one does not claim that its operations are enough, so the whole history is
/// searched if they are not.
pub(super) fn confirm(
    case: &Case<'_>,
    operations: &[OpId],
    pending: &[OpId],
    stuck: Option<OpId>,
    exhausted: bool,
) -> Result<(), Fault> {
    let length = case.history.len();
    let is_part = operations.len() < length || !pending.is_empty();
    let pairs = (operations.len() as u64).saturating_mul(length as u64);
    let is_worth_trying = is_part && pairs <= case.options.steps.unwrap_or(PAIRS);
    let why = if exhausted {
        if is_worth_trying && check(case, operations, pending).is_ok() {
            return Ok(());
        }
        "the search was complete, but no small part of the history shows the violation".into()
    } else if case.options.steps.is_some_and(|steps| pairs > steps) {
        "the core is too large to be compared with the other operations".into()
    } else {
        match check(case, operations, pending) {
            Err(Fault::Unverified(why)) => why,
            checked => return checked,
        }
    };

    // The search knows only values.
    if !search::takes(case.model) || name_sources(case.history, case.model) {
        return Err(Fault::Unverified(why));
    }
    search::check(case, stuck.or(operations.last().copied())).map_err(|fault| match fault {
        Fault::Unverified(how_far) => Fault::Unverified(format!("{why}; {how_far}")),
        fault => fault,
    })
}

/// Checks that the core proves a violation.
///
/// # Complexity
/// O(nm) for m operations of the core, and the enumeration.
fn check(case: &Case<'_>, operations: &[OpId], pending: &[OpId]) -> Result<(), Fault> {
    match by_itself(case, operations, pending) {
        Err(Fault::Refuted(why)) if case.spec == SpecKind::MultiRegister => {
            one_key::check(case, operations, pending).or(refuted(why))
        }
        checked => checked,
    }
}

fn by_itself(case: &Case<'_>, operations: &[OpId], pending: &[OpId]) -> Result<(), Fault> {
    let most = NaiveOptions::default().operations;
    if operations.len() > most && !search::takes(case.model) {
        return Err(Fault::Unverified(format!(
            "a core of {} operations is too large to be enumerated (at most {most})",
            operations.len()
        )));
    }

    let core = Core::new(case, operations, pending)?;
    if let Some(rule) = SourceRule::new(case.history, case.model).filter(|_| case.spec == SpecKind::Register)
    {
        return core.check_with_versions(&rule, operations);
    }
    let Err(open) = core.is_closed() else { return is_violated(case, operations, pending) };

    // A core need not list the removals of unknown result if it is violated whatever they took.
    let lost = left_out::lost_removals(case, &core.members);
    if lost.is_empty() {
        return Err(open);
    }
    let operations = [operations, &lost].concat();
    let completed = lost.iter().filter(|&&op| case.history.outcome(op) == Outcome::Ok);
    let pending: Vec<OpId> = pending.iter().chain(completed).copied().collect();
    match Core::new(case, &operations, &pending)?
        .is_closed()
        .and_then(|()| is_violated(case, &operations, &pending))
    {
        Err(Fault::Refuted(_)) => Err(open),
        checked => checked,
    }
}

/// Checks that some operations have no order.
pub(super) fn is_violated(case: &Case<'_>, operations: &[OpId], pending: &[OpId]) -> Result<(), Fault> {
    let history = case.history.subset(operations, pending);
    let consistent = || refuted(format!("the core by itself is consistent with {}", case.model));
    let options = NaiveOptions {
        spec: Some(case.spec),
        settle: case.options.settle,
        limits: case.options.limits.clone(),
        ..NaiveOptions::default()
    };

    if operations.len() > options.operations && search::takes(case.model) {
        let core = Case { history: &history, orders: Orders::new(&history), ..*case };
        return match search::check(&core, None) {
            Err(Fault::Refuted(_)) => consistent(),
            // The search numbers the operations of the core anew, so its reason would name the wrong ones.
            Err(Fault::Unverified(_)) => {
                Err(Fault::Unverified(format!("a core of {} operations was not decided", operations.len())))
            }
            checked => checked,
        };
    }
    match judge(&history, case.model, &options)? {
        NaiveVerdict::Violated => Ok(()),
        NaiveVerdict::Consistent(_) => consistent(),
    }
}

struct Core<'a> {
    case: &'a Case<'a>,
    members: FxHashSet<OpId>,
    pending: &'a [OpId],
    /// The members that are not pending.
    certain: Vec<OpId>,
    /// The values that its reads and cas need to have been written.
    needs: FxHashSet<(KeyId, Value)>,
    /// The keys of its mismatched cas.
    exact: FxHashSet<KeyId>,
}

impl<'a> Core<'a> {
    fn new(case: &'a Case<'a>, operations: &[OpId], pending: &'a [OpId]) -> Result<Self, Fault> {
        let members: FxHashSet<OpId> = operations.iter().copied().collect();
        if let Some(stranger) = pending.iter().find(|op| !members.contains(op)) {
            return refuted(format!("operation {stranger} is pending but not in the core"));
        }
        let history = case.history;
        let certain = |op: &OpId| history.outcome(*op) == Outcome::Ok && !pending.contains(op);
        let mut core = Self {
            case,
            certain: operations.iter().copied().filter(certain).collect(),
            members,
            pending,
            needs: FxHashSet::default(),
            exact: FxHashSet::default(),
        };
        for &op in operations {
            // A pending read shows nothing. A pending cas still reads, if it happened.
            if certain(&op) || history.function(op) == Function::Cas {
                core.needs.extend(read_of(history, op));
                core.needs.extend(reads_of_transaction(case, op));
            }
            if mismatched(history, op) {
                core.exact.extend(history.micro(op).key());
            }
            if certain(&op) && history.function(op) == Function::Keys {
                core.exact.extend(history.micros(op).filter_map(MicroOp::key));
            }
        }
        Ok(core)
    }

    /// Checks a core whose sources outside are replaced by [stand-ins](super::named_sources).
    fn check_with_versions(&self, rule: &SourceRule<'_>, operations: &[OpId]) -> Result<(), Fault> {
        let Case { history, model, spec, options, .. } = *self.case;
        if let Some(op) = self.needs_of_locks().into_iter().filter(|op| !self.members.contains(op)).min() {
            return refuted(format!("the core leaves out operation {op}, which could explain the rest"));
        }
        let stand_ins = super::named_sources::stand_ins(self.case, rule, operations)?;
        let most = NaiveOptions::default().operations + stand_ins.len();
        let options =
            NaiveOptions { spec: Some(spec), limits: options.limits.clone(), operations: most, settle: 0 };
        match judge(&history.subset_with_stand_ins(operations, self.pending, &stand_ins), model, &options)? {
            NaiveVerdict::Violated => Ok(()),
            NaiveVerdict::Consistent(_) => refuted(format!("the core by itself is consistent with {model}")),
        }
    }

    /// Checks that no operation left out could have repaired the core.
    fn is_closed(&self) -> Result<(), Fault> {
        let history = self.case.history;
        let is_outside = |op: &OpId| !self.members.contains(op) && history.outcome(*op) != Outcome::Fail;
        let outside = history.ops().filter(is_outside);
        let mending = match self.case.model {
            model if model.is_one_view() || model.is_stale_view() => {
                self.mending_in_one_view(self.on_its_objects().into_iter().filter(is_outside))?
            }
            // An overlapping write frees a read of a safe register. Leaving that write out may cause the violation.
            model if model.is_one_writer() => return refuted(format!("a violation of {model} is one step")),
            Model::Eventual if !self.pending.is_empty() => {
                return refuted(
                    "without its result a read may leave an earlier one as the last: nothing may be pending",
                );
            }
            Model::Eventual => {
                outside.into_iter().find(|&op| kept(history, self.case.spec, op) && self.shares_key(op))
            }
            _ => {
                let of_locks = self.needs_of_locks();
                outside
                    .into_iter()
                    .find(|&op| self.explains(op) || self.disturbs(op) || of_locks.contains(&op))
            }
        };
        match mending {
            Some(op) => refuted(format!("the core leaves out operation {op}, which could explain the rest")),
            None => Ok(()),
        }
    }

    /// The operations on the objects of its certain members, and maybe others.
    fn on_its_objects(&self) -> Vec<OpId> {
        let Case { history, spec, .. } = *self.case;
        let has_name =
            |&op: &OpId| matches!(object_of(history, spec, op), Some(Object::Key(_) | Object::Lock(_)));
        if self.certain.iter().all(has_name) {
            history.ops_beside(&self.certain)
        } else {
            history.ops().collect()
        }
    }

    /// An operation that changes an object of the core in a way that matters, and that is not after all certain operations of the
    /// core on that object.
    fn mending_in_one_view(&self, outside: impl Iterator<Item = OpId>) -> Result<Option<OpId>, Fault> {
        let Case { history, spec, .. } = *self.case;
        let object = |op| object_of(history, spec, op);
        let early = |&op: &OpId| {
            let after = |&member: &OpId| {
                object(member) != object(op) || self.is_blind(member) || self.case.one_view_order(member, op)
            };
            !self.certain.iter().all(after)
        };
        let early = outside.filter(early);
        if self.case.model == Model::BufferedDurableLinearizable {
            return self.mending_after_a_loss(early);
        }
        if matches!(spec, SpecKind::Register | SpecKind::MultiRegister) {
            return Ok(early.into_iter().find(|&op| self.mends_a_read(op) || self.disturbs(op)));
        }
        let (case, members, pending) = (self.case, &self.members, self.pending);
        LeftOut { case, members, pending, candidates: early.collect() }.first_that_matters()
    }

    /// If a crash may roll the store back, a value overwritten long ago may return. So for registers, every write counts that a
    /// read may have seen. For other types, every operation counts that may have changed an object of the core.
    fn mending_after_a_loss(&self, mut early: impl Iterator<Item = OpId>) -> Result<Option<OpId>, Fault> {
        if matches!(self.case.spec, SpecKind::Register | SpecKind::MultiRegister) {
            let found = |(key, _): (KeyId, Value)| self.exact.contains(&key);
            return Ok(early.find(|&op| self.explains(op) || self.writes(op).any(found)));
        }
        let (case, members, pending) = (self.case, &self.members, self.pending);
        Ok(LeftOut { case, members, pending, candidates: early.collect() }.changing()?.first().copied())
    }

    /// Whether the operation is legal everywhere and has no result, so that earlier operations cannot affect whether it fits.
    fn is_blind(&self, op: OpId) -> bool {
        let function = self.case.history.function(op);
        function == Function::Append
            || function == Function::Inc && !self.case.history.returned(op).is_known()
            || self.case.spec == SpecKind::AppendList && self.case.history.function(op) == Function::Put
    }

    /// Whether the operation writes a value that a read or cas of the core reads.
    fn explains(&self, op: OpId) -> bool {
        self.writes(op).any(|write| self.needs.contains(&write))
    }

    /// Whether the operation writes a value that a read or cas of the core reads, and may be its source. It is not the source if
    /// the order of one view puts it after the read, or puts an operation that overrules it between the two.
    fn mends_a_read(&self, op: OpId) -> bool {
        if !self.case.model.is_one_view() || self.case.spec != SpecKind::Register {
            return self.explains(op);
        }
        let before = |a, b| self.case.one_view_order(a, b);
        let Some((key, value)) = write_of(self.case.history, op) else { return false };
        let overrules = |&&member: &&OpId| {
            write_of(self.case.history, member).is_some_and(|write| write.0 == key)
                || read_of(self.case.history, member).is_some_and(|read| read.0 == key && read.1 != value)
        };
        self.members.iter().filter(|&&member| read_of(self.case.history, member) == Some((key, value))).any(
            |&reader| {
                let mut overruling = self.certain.iter().filter(overrules);
                !before(reader, op) && !overruling.any(|&member| before(op, member) && before(member, reader))
            },
        )
    }

    /// Whether the operation writes to the key of a mismatched cas of the core, and that cas may have found its value.
    fn disturbs(&self, op: OpId) -> bool {
        let Case { history, model, spec, .. } = *self.case;
        if !model.is_one_view() || spec != SpecKind::Register {
            return self.writes(op).any(|(key, _)| self.exact.contains(&key));
        }
        let Some((key, _)) = write_of(history, op).filter(|write| self.exact.contains(&write.0)) else {
            return false;
        };
        let before = |a, b| self.case.one_view_order(a, b);
        let writes = |&&member: &&OpId| write_of(history, member).is_some_and(|write| write.0 == key);
        let looks =
            |&&member: &&OpId| mismatched(history, member) && history.micro(member).key() == Some(key);
        self.members.iter().filter(looks).any(|&cas| {
            let mut writing = self.certain.iter().filter(writes);
            !before(cas, op) && !writing.any(|&member| before(op, member) && before(member, cas))
        })
    }

    fn writes(&self, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
        let history = self.case.history;
        let txn = history.function(op) == Function::Txn;
        let parts = history.micros(op).filter(move |micro| txn && micro.function == Function::Write);
        let parts = parts.filter_map(|micro| micro.key().map(|key| (key, micro.value)));
        write_of(history, op).into_iter().chain(parts)
    }

    /// What the calls on locks need, if the model has any.
    fn needs_of_locks(&self) -> FxHashSet<OpId> {
        let history = self.case.history;
        let calls: Vec<OpId> = self.members.iter().copied().filter(|&op| is_call(history, op)).collect();
        if calls.is_empty() || !self.case.model.is_synchronised() {
            return FxHashSet::default();
        }

        let rules = LockRules::new(history);
        calls.iter().flat_map(|&call| rules.needs(call, self.certain.contains(&call), &calls)).collect()
    }

    /// Whether the operation is on a key of the core.
    fn shares_key(&self, op: OpId) -> bool {
        let keys = |op| self.case.history.micros(op).filter_map(MicroOp::key);
        keys(op).any(|key| self.members.iter().any(|&member| keys(member).any(|other| other == key)))
    }
}

/// The keys and values that a transaction reads.
fn reads_of_transaction(case: &Case<'_>, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
    let txn = case.history.function(op) == Function::Txn;
    let reads = case.history.micros(op).filter(move |micro| txn && micro.function == Function::Read);
    reads.filter(|micro| micro.value.is_known()).filter_map(|micro| micro.key().map(|key| (key, micro.value)))
}
