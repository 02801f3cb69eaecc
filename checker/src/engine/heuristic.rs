//! Incomplete procedures for hard histories: few values, many clients, unknown outcomes. Each may have no answer; a complete search comes then.
//!
//! | procedure | finds | of |
//! | --- | --- | --- |
//! | [`sweep()`] | an order in real time, or where to look for a violation | one register |
//! | [`local`] search | an order | [`registers`], transactions on them, sets; queues and stacks ([`containers`]) |
//! | [`beam`] search | an order | accounts ([`cells`]), [`lists`] |
//! | [`forced`] orders | that there is no sequential order | queues, stacks, sets, lists |
//!
//! An order is replayed before it is believed, so no verdict rests on a score, a hash or a random number. Work is counted, and random numbers are
//! the same in every run, so the results are too.

mod advice;
mod beam;
mod cells;
mod containers;
mod forced;
mod lists;
mod local;
mod meaning;
mod registers;
mod steps;
mod sweep;
#[cfg(test)]
mod tests;
mod widening;

pub(super) use advice::advice;
pub(super) use sweep::sweep;

use crate::history::{History, OpId, Outcome};
use crate::limits::{Meter, ask_for_answer};
use crate::model::Model;
use crate::problem::leases::end_by_themselves;
use crate::problem::transitions::actions;
use crate::problem::{interval, number};
use crate::sort;
use crate::spec::{Decoder, SpecKind};
use beam::World;
use cells::{Access, Cells};
use containers::Containers;
use local::{Conflicts, Layout};
use meaning::Meaning;
use registers::Registers;
use rustc_hash::FxHashMap;
use steps::{Effort, Role, Step};
use tribunal_transactions::history as transactions;
use tribunal_transactions::level::Strength;

/// A local search that ends with so few conflicts begins again with other random numbers, so many times in all.
const NEARLY: usize = 4;
const ATTEMPTS: u64 = 4;

/// Operations that can be judged by themselves.
#[derive(Clone, Copy)]
pub(super) struct Operations<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub ops: &'a [OpId],
    pub meter: &'a Meter,
}

impl Operations<'_> {
    /// A legal order in real time. `after` orders operations whose times touch. The search gives up after `patience` work without progress.
    pub(super) fn order_in_time(
        self,
        model: Model,
        after: &FxHashMap<OpId, OpId>,
        patience: u64,
    ) -> Option<Vec<OpId>> {
        let mut ops = self.ops.to_vec();
        let key = |&op: &OpId| (self.history.start(op), self.history.end(op), op);
        sort::by(&mut ops, |a, b| key(a).cmp(&key(b)));
        let meaning = self.meaning(&ops)?;
        let mut steps = Vec::with_capacity(ops.len());
        for (at, op) in ops.iter().enumerate() {
            let before =
                after.get(op).map(|before| ops[..at].binary_search_by_key(&key(before), key).map(number));
            steps.push(self.step(*op, model, before.transpose().ok()?));
        }
        self.replayed(&ops, &find(&steps, &meaning, patience, self.meter).ok()?)
    }

    /// A legal order that keeps that of each process.
    pub(super) fn order_by_process(self, patience: u64) -> Option<Vec<OpId>> {
        let (ops, steps) = self.by_process();
        let (meaning, lines) = (self.meaning(&ops)?, ops.iter().map(|op| op.0).collect::<Vec<_>>());
        let order = find_by_process(&steps, &lines, &meaning, Strength::Session, patience, self.meter)?;
        self.replayed(&ops, &order)
    }

    /// Whether forced orders show that there is no such order, and the work that it took. See [`forced::refute`].
    pub(super) fn is_refuted(self, derives: bool, patience: u64) -> (bool, u64) {
        let ((ops, steps), mut effort) = (self.by_process(), Effort::new(patience, self.meter));
        let refuted =
            self.meaning(&ops).and_then(|meaning| forced::refute(&steps, &meaning, derives, &mut effort));
        (refuted.is_some(), effort.work)
    }

    fn meaning(self, ops: &[OpId]) -> Option<Meaning> {
        let is_plain =
            !end_by_themselves(self.history) && !ops.iter().any(|&op| self.history.is_doubtful(op));
        is_plain.then(|| Meaning::of(self.history, self.kind, ops))?
    }

    fn step(self, op: OpId, model: Model, after: Option<u32>) -> Step {
        let role = match self.history.outcome(op) {
            Outcome::Info => Role::Optional,
            _ if self.history.changed_nothing(op) => Role::Observes,
            _ => Role::Changes,
        };
        let (start, end) = interval(self.history, model, op);
        Step::new(role, after, start, end.unwrap_or(i64::MAX))
    }

    /// The operations, one process after the other, and their steps.
    fn by_process(self) -> (Vec<OpId>, Vec<Step>) {
        let own = sort::sorted(self.ops.iter().copied(), |op| op.0);
        let mut processes = sort::sorted(own.iter().map(|&op| self.history.process(op)), |process| process.0);
        processes.dedup();
        let (mut ops, mut steps) = (Vec::new(), Vec::new());
        for process in processes {
            let mut after = None;
            for &op in self.history.program_order(process).iter().filter(|op| own.binary_search(op).is_ok()) {
                let step = self.step(op, Model::Linearizable, after);
                if step.role != Role::Optional {
                    after = Some(number(ops.len()));
                }
                ops.push(op);
                steps.push(step);
            }
        }
        (ops, steps)
    }

    /// The operations in an order, if the data type itself finds it legal.
    fn replayed(self, ops: &[OpId], order: &[u32]) -> Option<Vec<OpId>> {
        let order: Vec<OpId> = order.iter().map(|&step| ops[step as usize]).collect();
        let (mut actions, mut decoder) = (actions(self.kind), Decoder::new(self.history));
        let numbers: Vec<u32> =
            order.iter().map(|&op| actions.number(&mut decoder, op).ok()).collect::<Option<_>>()?;
        let machines = actions.machines(self.meter).ok()?;
        let mut states: Vec<u32> = machines.iter().map(|machine| machine.initial()).collect();
        for action in numbers {
            let (object, within) = actions.by_object()[action as usize];
            let state = &mut states[object as usize];
            *state = *machines[object as usize].step(*state, within).ok()?.as_slice().first()?;
        }
        Some(order)
    }
}

/// A serial order of transactions on registers and counters that explains all reads, and keeps what the strength asks for.
pub(super) fn serial_order(
    history: &transactions::History,
    strength: Strength,
    meter: &Meter,
) -> Option<Vec<u32>> {
    use transactions::{Action, Outcome};
    let initial =
        (0..history.keys()).map(|key| (!history.is_free(key)).then(|| history.initial(key))).collect();
    let mut cells = Cells { initial, ..Cells::default() };
    let (mut steps, mut lines, mut last) = (Vec::new(), Vec::new(), vec![None; history.sessions() as usize]);
    for transaction in history.transactions() {
        let ops = history.ops(transaction);
        let role = match (history.outcome(transaction), ops.iter().any(|op| op.writes())) {
            (Outcome::Committed, true) => Role::Changes,
            (Outcome::Committed, false) => Role::Observes,
            (Outcome::Unknown, true) => Role::Optional,
            _ => continue,
        };
        for op in ops.iter().filter(|op| op.writes() || role != Role::Optional) {
            let access = match op.action {
                Action::Read | Action::ReadByCursor | Action::Miss => Access::Read,
                Action::Write => Access::Write,
                Action::Add => Access::Add,
                Action::Append | Action::ReadList => return None,
            };
            cells.accesses.push((op.key, access(op.value()?)));
        }
        cells.ends.push(cells.accesses.len());
        let last = &mut last[history.session(transaction) as usize];
        steps.push(Step::new(role, *last, history.start(transaction), history.end(transaction)));
        if role != Role::Optional {
            *last = Some(number(lines.len()));
        }
        lines.push(transaction);
    }
    let order = ask_for_answer(if cells.has_sums() { "beam-search" } else { "local-search" }, || {
        guess_first_balances(history, &steps, &mut cells, meter);
        let meaning = Meaning::Cells(cells);
        match strength {
            Strength::RealTime => find(&steps, &meaning, u64::MAX, meter).ok(),
            _ => find_by_process(&steps, &lines, &meaning, strength, u64::MAX, meter),
        }
    });
    Some(order?.into_iter().map(|step| lines[step as usize]).collect())
}

/// Counters whose first values were not recorded may have held anything, so any transfers may lie before the first read. That is too many
/// choices. Tests mostly share the total out evenly, or give it all to one account. A guess is kept if a short search gets well under way with it.
fn guess_first_balances(history: &transactions::History, steps: &[Step], cells: &mut Cells, meter: &Meter) {
    const UNDER_WAY: usize = 100;
    let free = history.free();
    let Some(&richest) = free.iter().max_by_key(|&&key| history.initial(key).cast_signed()) else { return };
    let total = free.iter().fold(0_u64, |total, &key| total.wrapping_add(history.initial(key)));
    for share in [total / free.len() as u64, 0] {
        for &key in &free {
            let rest = if key == richest { total - share * free.len() as u64 } else { 0 };
            cells.initial[key as usize] = Some(share + rest);
        }
        let effort = &mut Effort::new(1 << 19, meter);
        let is_found = beam::search(steps, cells, effort).is_some();
        if is_found || effort.best.0 < steps.len().saturating_sub(UNDER_WAY) {
            return;
        }
    }
    for key in free {
        cells.initial[key as usize] = None;
    }
}

/// An order that need not respect time. A search needs a guess of when steps happened, so each guess is tried briefly, and the best two at length.
fn find_by_process(
    steps: &[Step],
    lines: &[u32],
    meaning: &Meaning,
    strength: Strength,
    patience: u64,
    meter: &Meter,
) -> Option<Vec<u32>> {
    let is_timed = steps.iter().any(|step| step.end != i64::MAX);
    let guess = |which: u8| match which {
        0 => is_timed.then(|| steps.to_vec()),
        1 => is_timed.then(|| steps::with_stale_reads(steps, strength != Strength::Free)),
        2 => steps::by_lines(steps, lines),
        _ => Some(steps::by_shares(steps)),
    };
    let most = patience.min(most_patience(steps.len(), meaning));
    let mut tried = Vec::new();
    for (which, steps) in (0..4).filter_map(|which| Some((which, guess(which)?))) {
        match find(&steps, meaning, most / 32, meter) {
            Ok(order) => return Some(order),
            Err(distance) => tried.push((distance, which)),
        }
    }
    tried.sort_unstable();
    tried.iter().take(2).find_map(|&(_, which)| find(&guess(which)?, meaning, most, meter).ok())
}

/// How long a search may go on without progress. A violated history pays this before a complete search is asked, so short ones get little.
fn most_patience(steps: usize, meaning: &Meaning) -> u64 {
    let steps = steps as u64;
    match meaning {
        // No complete search gets far with many sums.
        Meaning::Cells(cells) if cells.has_sums() => steps.saturating_pow(3).clamp(1 << 14, 1 << 30),
        _ => (16 * steps * steps).clamp(1 << 14, 1 << 24) + 256 * steps,
    }
}

/// An order that respects the times and predecessors of the steps. The error is how near the search came to one.
fn find(steps: &[Step], meaning: &Meaning, patience: u64, meter: &Meter) -> Result<Vec<u32>, usize> {
    let patience = patience.min(most_patience(steps.len(), meaning));
    let mut nearest = usize::MAX;
    let world: Option<&dyn World> = match meaning {
        Meaning::Lists(lists) => Some(lists),
        Meaning::Cells(cells) if cells.has_sums() => Some(cells),
        _ => None,
    };
    for attempt in 0..ATTEMPTS {
        let effort = &mut Effort::new(patience / 2, meter);
        let order = match world {
            Some(world) => beam::search(steps, world, effort),
            None => search_locally(steps, meaning, patience + attempt, effort),
        };
        let is_legal = |order: &Vec<u32>| !matches!(meaning, Meaning::Cells(cells) if !cells.replays(order));
        if let Some(order) = order.filter(|order| steps::is_allowed(steps, order) && is_legal(order)) {
            return Ok(order);
        }
        nearest = nearest.min(effort.best.0);
        if world.is_some() || nearest > NEARLY {
            break;
        }
    }
    Err(nearest)
}

fn search_locally(steps: &[Step], meaning: &Meaning, seed: u64, effort: &mut Effort<'_>) -> Option<Vec<u32>> {
    let mut layout = Layout::new(steps, seed)?;
    let conflicts: &mut dyn Conflicts = match meaning {
        Meaning::Cells(cells) => &mut Registers::new(cells, &mut layout)?,
        Meaning::Containers { does, is_stack } => &mut Containers::new(does, *is_stack, &mut layout, effort)?,
        Meaning::Lists(_) => return None,
    };
    layout.search(conflicts, effort)
}
