//! Transactions on registers and counters as steps.
//!
//! In a serial order a transaction is one step. If a level allows snapshots, it may be two: it takes its snapshot and reads, and
//! later it commits and writes. Snapshot isolation also forbids other transactions to write one of its keys between the two. So
//! each key has a second cell, its *guard*. Each writer of the key stores its own number there at its first step, and must still
//! find it at its second step.
//!
//! # References
//! Biswas, Enea: On the Complexity of Checking Transactional Consistency, OOPSLA 2019 (splits transactions to reduce both levels to serializability).

use super::attempts::{Task, find_for_any, search_sums};
use super::cells::{Access, Cells};
use super::meaning::Meaning;
use super::steps::{Effort, Role, Step};
use super::subsets::{self, Found};
use crate::limits::Meter;
use crate::problem::number;
use rustc_hash::FxHashSet;
use tribunal_transactions::history::{Action, History, TransactionOutcome};
use tribunal_transactions::level::{Isolation, Level};

/// An order of the transactions that explains all reads and satisfies the level. A transaction that is in it twice takes its snapshot at the first
/// place, and commits at the second one.
pub(crate) fn order_of_transactions(
    history: &History,
    level: Level,
    patience: u64,
    meter: &Meter,
) -> Option<Vec<u32>> {
    let mut tasks = vec![task(history, Isolation::Serializable)?];
    let has_sums = matches!(&tasks[0].meaning, Meaning::Cells(cells) if cells.has_sums());
    if let Task { steps, meaning: Meaning::Cells(cells), .. } = &mut tasks[0] {
        guess_first_balances(history, steps, cells, meter);
    }
    let weakest = [Isolation::PrefixConsistency, Isolation::Snapshot]
        .into_iter()
        .find(|&isolation| !has_sums && Level::new(isolation, level.strength()).implies(level));
    let split = weakest.and_then(|isolation| task(history, isolation));
    tasks.extend(split.filter(|split| split.steps.len() > tasks[0].steps.len()));
    let (task, order) = find_for_any(&tasks, level.strength(), patience, meter)?;
    Some(order.into_iter().map(|step| tasks[task].lines[step as usize]).collect())
}

/// A serial order in real time of transactions on counters, or what is known about each group of counters.
pub(in crate::engine) fn order_of_groups(history: &History, meter: &Meter) -> Option<Found> {
    let Task { steps, lines, meaning: Meaning::Cells(cells) } = task(history, Isolation::Serializable)?
    else {
        return None;
    };
    let named = |steps: Vec<u32>| steps.into_iter().map(|step| lines[step as usize]).collect();
    Some(match subsets::search(&steps, &cells, meter)? {
        Found::Order(order) => Found::Order(named(order)),
        Found::Groups { orders, open } => Found::Groups {
            orders: orders.into_iter().map(named).collect(),
            open: open.into_iter().map(named).collect(),
        },
    })
}

/// The steps for serializable, snapshot isolation or prefix consistency. `None` if there are lists, or values that are not known.
fn task(history: &History, isolation: Isolation) -> Option<Task> {
    let keys = history.keys();
    let initial = (0..keys).map(|key| (!history.is_free(key)).then(|| history.initial(key)));
    let guards = (0..keys).filter(|_| isolation == Isolation::Snapshot).map(|_| Some(u64::MAX));
    let mut cells = Cells { initial: initial.chain(guards).collect(), ..Cells::default() };
    let (mut steps, mut lines, mut last) = (Vec::new(), Vec::new(), vec![None; history.sessions() as usize]);
    let (mut written, mut commit) = (FxHashSet::default(), Vec::new());
    for transaction in history.transactions() {
        let ops = history.ops(transaction);
        let role = match (history.outcome(transaction), ops.iter().any(|op| op.writes())) {
            (TransactionOutcome::Committed, true) => Role::Changes,
            (TransactionOutcome::Committed, false) => Role::Observes,
            (TransactionOutcome::Unknown, true) => Role::Optional,
            _ => continue,
        };
        let last = &mut last[history.session(transaction) as usize];
        let mut step = Step::new(role, *last, history.start(transaction), history.end(transaction));
        let mut has_snapshot = false;
        written.clear();
        for op in ops.iter().filter(|op| op.writes() || role != Role::Optional) {
            let access = match op.action {
                Action::Read | Action::ReadByCursor | Action::Miss => Access::Read,
                Action::Write => Access::Write,
                Action::Add => Access::Add,
                Action::Append | Action::ReadList => return None,
            };
            let access = (op.key, access(op.value()?));
            if isolation == Isolation::Serializable || !op.writes() && !written.contains(&op.key) {
                has_snapshot = isolation != Isolation::Serializable;
                cells.accesses.push(access);
                continue;
            }
            commit.push(access);
            if written.insert(op.key) && isolation == Isolation::Snapshot {
                cells.accesses.push((keys + op.key, Access::Write(transaction.into())));
                commit.push((keys + op.key, Access::Read(transaction.into())));
            }
        }
        if has_snapshot && !commit.is_empty() {
            cells.ends.push(cells.accesses.len());
            // Others see nothing of a snapshot but the guards, so it may be as stale as a read.
            steps.push(Step { role: Role::Observes, due: step.start.midpoint(step.due), ..step });
            step.after = Some(number(lines.len()));
            lines.push(transaction);
        }
        cells.accesses.append(&mut commit);
        cells.ends.push(cells.accesses.len());
        steps.push(step);
        if role != Role::Optional {
            *last = Some(number(lines.len()));
        }
        lines.push(transaction);
    }
    Some(Task { steps, lines, meaning: Meaning::Cells(cells) })
}

/// Counters whose first values were not recorded may have held anything, so any transfers may lie before the first read. That is
/// too many choices. Tests mostly divide the total evenly, or give it all to one account. A guess is kept if a short search makes
/// good progress with it.
fn guess_first_balances(history: &History, steps: &[Step], cells: &mut Cells, meter: &Meter) {
    const UNDER_WAY: usize = 100;
    let free = history.free();
    let Some(&richest) = free.iter().max_by_key(|&&key| history.initial(key).cast_signed()) else { return };
    let total = free.iter().fold(0_u64, |total, &key| total.wrapping_add(history.initial(key)));
    for share in [total / free.len() as u64, 0] {
        for &key in &free {
            let rest = if key == richest { total - share * free.len() as u64 } else { 0 };
            cells.initial[key as usize] = Some(share + rest);
        }
        let effort = &mut Effort::new(1 << 21, meter);
        let is_found = search_sums(steps, cells, effort).is_some();
        if is_found || effort.best.0 < steps.len().saturating_sub(UNDER_WAY) {
            return;
        }
    }
    for key in free {
        cells.initial[key as usize] = None;
    }
}
