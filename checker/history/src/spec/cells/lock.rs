//! Mutex: a lock that one process holds, or several in shared mode.
//!
//! # Semantics
//! An exclusive hold (from an `acquire` to the same process's `release`) excludes every other hold, shared holds exclude exclusive
//! ones. The lock starts free and is not re-entrant: a process that holds it, in either mode, cannot acquire it again
//! ([`reentrant_lock`](super::reentrant_lock) is). A release is legal only by a process that holds the lock, and ends that process's
//! one hold, whatever mode the release was recorded with. It matters who holds a lock, as in a lock service with sessions: a harness that
//! continues under a new process number after a crash must release under the number that acquired.
//!
//! **Fences.** An acquire may return a fence, which is an integer. It must be greater than the fences of all earlier holds.
//! Otherwise a resource that compares fences would let a former holder write. Processes that hold a lock together may have the
//! same fence.
//!
//! **Attempts.** An acquire that was answered "no" (`"ok":false`) found the lock unavailable to it for at least one moment. A
//! release that was answered "no" found that its process did not hold the lock. Record an attempt that gave up for another reason
//! as `"outcome":"fail"`.
//!
//! **Leases.** An acquire with `until` holds the lock until that time. After that, the hold may end by itself at any time. So the
//! history gets one more operation after all others: an `expire` of unknown outcome. Acquiring again, where that is possible,
//! renews the lease. A release answers "no" once the hold has ended, whether that was recorded or not.
//!
//! # Unknown results
//! An acquire or release of unknown outcome may have happened, or not.
//!
//! The decisions are made in [`lock_rules`](super::super::lock_rules). This file keeps the state.

use super::super::lock_rules::{LockEffect, LockMode, LockReply, LockSituation};
use super::super::{Decoder, Row, SpecKind, functions};
use super::{CellsOp, CellsRet, Decoded, Rules, Table, get, int, with};
use crate::history::{Function, OpId, Outcome, ProcessId, Value};

/// Its functions.
pub(in crate::spec) const ROWS: &[Row] = &[
    Row::new(
        Function::Acquire,
        "\"lock\": its name; \"mode\": \"shared\"; \"until\": when the lease ends",
        "\"fence\": a number that grows; \"ok\": false: others held it",
        "takes the lock",
    )
    .also(&["lock", "trylock", "tryacquire"]),
    Row::new(Function::Release, "\"lock\": its name", "\"ok\": false: it was not held", "gives it back")
        .also(&["unlock"]),
    Row::new(Function::Expire, "\"until\": the lease's end", "", "ends a hold by itself; made of \"until\""),
];
pub(in crate::spec) const FUNCTIONS: &[Function] = &functions::<{ ROWS.len() }>(ROWS);

/// A history.
pub(in crate::spec) const EXAMPLE: &str = r#"{"process":1,"f":"acquire","lock":"door","fence":3,"start":10,"end":15}
{"process":2,"f":"acquire","lock":"door","ok":false,"start":16,"end":18}
{"process":1,"f":"release","lock":"door","start":20,"end":30}
{"process":2,"f":"acquire","lock":"door","fence":4,"start":25,"end":35}
"#;

pub(super) const RULES: Rules = Rules {
    kind: SpecKind::Mutex,
    initial: |_, value| (value == Value::NULL).then(Table::default),
    starts_with: "null: free (a number of permits is a semaphore's)",
    decode,
    step: |_, table, op, ret, next| step(false, table, op, ret, next),
    part: |_, _| None,
    observes,
    order: None,
};

/// The cell of the last fence. The cells of holders are their numbers.
const FENCE: Value = Value::NULL;

/// The content of a lease's cell after the lease has ended.
const LATE: Value = Value::NULL;

/// The cell of a holder's lease.
fn lease(holder: ProcessId) -> Value {
    Value::nameless(holder.0)
}

fn cell(holder: ProcessId) -> Value {
    int(holder.0.into())
}

/// What a holder's cell says.
#[derive(Clone, Copy)]
struct Hold {
    /// How often it was acquired and not released.
    times: i64,
    /// The last fence is its own.
    fenced: bool,
    shared: bool,
}

impl Hold {
    fn of(value: Value) -> Self {
        let bits = value.as_small_int().unwrap_or(0);
        Self { times: bits >> 2, fenced: bits & 2 != 0, shared: bits & 1 != 0 }
    }

    fn value(self) -> Value {
        int(self.times << 2 | i64::from(self.fenced) << 1 | i64::from(self.shared))
    }
}

pub(super) fn decode(decoder: &Decoder<'_>, op: OpId) -> Decoded {
    let history = decoder.history();
    let fence = history.returned(op);
    if history.permits(op).is_some_and(|permits| permits != 1) {
        let permits = history.micros(op).last().map_or(Value::ABSENT, |micro| micro.value);
        return Err(decoder.bad_value(op, permits, "no number of permits: a lock is taken as a whole"));
    }
    let certain = history.outcome(op) == Outcome::Ok;
    if fence.is_known() && fence.as_small_int().is_none() {
        return Err(decoder.bad_value(op, fence, "a fence that is an integer"));
    }
    let ret = certain.then(|| CellsRet { yes: history.answer(op), ..CellsRet::of(fence) });
    let process = if history.function(op) == Function::Expire { ProcessId(0) } else { history.client(op) };
    // The mode in which a release was recorded does not matter.
    let shared = history.shared(op) && history.function(op) == Function::Acquire;
    let function = history.function(op);
    let until = match function {
        Function::Expire => history.micro(op).value,
        _ => history.until(op).map_or(Value::ABSENT, int),
    };
    Ok((CellsOp { process, shared, until, ..CellsOp::new(function, Value::ABSENT) }, ret))
}

pub(super) fn observes(_: &CellsOp, ret: Option<&CellsRet>) -> bool {
    ret.is_some_and(|ret| ret.yes == Some(false))
}

pub(super) fn step(
    reentrant: bool,
    table: &Table,
    op: &CellsOp,
    ret: Option<&CellsRet>,
    next: &mut Vec<Table>,
) {
    if op.function == Function::Expire {
        return expired(table, op.until, next);
    }

    let found = situation(reentrant, table, op.process);
    let reply = ret.map_or(LockReply::Unknown, |ret| LockReply::of_answer(ret.yes));
    let fence = ret.map_or(Value::ABSENT, |ret| ret.value);
    let is_acquire = op.function == Function::Acquire;
    let effect = if is_acquire {
        found.acquire(LockMode::new(op.shared), fence.as_small_int(), reply)
    } else {
        found.release(reply)
    };

    match effect {
        Ok(LockEffect::Changes) if is_acquire => next.push(acquired(table, op, fence)),
        Ok(LockEffect::Changes) => next.push(released(table, op.process)),
        Ok(LockEffect::Nothing) => next.push(table.clone()),
        Err(_) => {}
    }
}

fn situation(is_reentrant: bool, table: &Table, process: ProcessId) -> LockSituation {
    let me = cell(process);
    let own = get(table, me).map(Hold::of);
    // Several holders all share the lock, so one of them stands for all.
    let other = table.iter().find(|cell| cell.0.as_small_int().is_some() && cell.0 != me);
    LockSituation {
        is_reentrant,
        own: own.map(|hold| LockMode::new(hold.shared)),
        owns_fence: own.is_some_and(|hold| hold.fenced),
        has_lapsed: get(table, lease(process)) == Some(LATE),
        others: other.map(|cell| LockMode::new(Hold::of(cell.1).shared)),
        last_fence: get(table, FENCE).and_then(Value::as_small_int),
    }
}

fn acquired(table: &Table, op: &CellsOp, fence: Value) -> Table {
    let me = cell(op.process);
    let own = get(table, me).map(Hold::of);
    let hold = Hold {
        times: own.map_or(0, |hold| hold.times) + 1,
        fenced: fence.is_known() || own.is_some_and(|hold| hold.fenced),
        shared: own.map_or(op.shared, |hold| hold.shared),
    };
    let mut after = with(table, me, Some(hold.value()));
    if fence.is_known() {
        after = with(&after, FENCE, Some(fence));
    }
    // When a lease is renewed, the most recent one decides when it ends.
    with(&after, lease(op.process), Some(op.until).filter(|until| until.is_known()))
}

fn released(table: &Table, process: ProcessId) -> Table {
    match get(table, cell(process)).map(Hold::of) {
        Some(hold) if hold.times > 1 => {
            with(table, cell(process), Some(Hold { times: hold.times - 1, ..hold }.value()))
        }
        _ => without(table, process),
    }
}

fn without(table: &Table, process: ProcessId) -> Table {
    with(&with(table, cell(process), None), lease(process), None)
}

/// Ends one of the holds whose lease ends at `until`. Nothing happens if all of them ended before.
fn expired(table: &Table, until: Value, next: &mut Vec<Table>) {
    let holders = table.iter().filter_map(|cell| {
        let holder = ProcessId(u32::try_from(cell.0.as_small_int()?).ok()?);
        (get(table, lease(holder)) == Some(until)).then_some(holder)
    });
    next.extend(holders.map(|holder| with(&without(table, holder), lease(holder), Some(LATE))));
    if next.is_empty() {
        next.push(table.clone());
    }
}
