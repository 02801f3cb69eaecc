//! Locks as real products offer them: with failed attempts, fences, leases, several permits at a time, and holders that acquire
//! again.
//!
//! # Problem
//! Acquires and releases of a lock or semaphore. Some answered "no" or returned a fence, and holds may expire. Is there a view,
//! and which?
//!
//! # Algorithm
//! Plain locks have their own monitors ([`mutex`], [`semaphore`]). For other locks, failed attempts change nothing. So without
//! leases, the other operations must be valid for a plain lock, or the history is violated. Then one pass over calls and returns
//! looks for a view. An operation happens when it must: at its return. If that is not legal, the operations that were called and
//! have not happened yet go first, earliest return first, and so does a lease that has ended, but only if they help. A failed
//! attempt happens as soon as its failure is legal.
//!
//! ```text
//! P: acquire  ├──┤                  release  ├──────────┤
//! Q:               acquire = no  ├──────┤                     at once: P holds the lock
//! R:                                    acquire  ├──┤         makes P's release go first
//! ```
//!
//! # Why it is correct
//! Every operation in the pass is legal and happens between its call and its return, so a view that the pass finds is valid. If
//! it finds none, there is no answer, except in two cases: the plain lock is violated, or a fence is no greater than the fence of
//! an exclusive hold that had ended before.
//!
//! # Complexity
//! O(n log n + nk), where at most k operations are under way at a time.

mod semaphore;

use super::timeline::Timeline;
use super::{mutex, stuck};
use crate::engine::total_order::answer::Answer;
use crate::history::{Function, History, OpId, Value};
use crate::sort;
use crate::spec::{
    Cells, CellsOp, CellsRet, Decoder, Object, RecordedSpec, SequentialSpec, SpecKind, object_of,
};
use tribunal_base::sort::Sort;

/// Decides a lock or semaphore; `None` where the pass finds no view and nothing is certain.
pub(super) fn decide(decoder: &mut Decoder<'_>, kind: SpecKind, line: &Timeline) -> Option<Answer> {
    let history = decoder.history();
    let is_plain = |&op: &OpId| {
        !history.was_refused(op)
            && !history.returned(op).is_known()
            && history.micros(op).len() == 1
            && history.function(op) != Function::Expire
    };
    if kind != SpecKind::ReentrantMutex && line.op.iter().all(is_plain) {
        return plain(decoder, kind, line);
    }
    let leases = line.op.iter().any(|&op| history.function(op) == Function::Expire);
    let amounts = line.op.iter().any(|&op| history.permits(op).is_some_and(|permits| permits != 1));
    if kind != SpecKind::ReentrantMutex && !leases && !amounts {
        let taken = |&item: &u32| !history.was_refused(line.op[item as usize]);
        let items: Vec<u32> = (0..line.len()).filter(taken).collect();
        match plain(decoder, kind, &line.part(&items)) {
            Some(Answer::Order(_)) | None => {}
            violation => return violation,
        }
        // Several processes may hold permits at a time, so a semaphore's answers say nothing about their order.
        if kind != SpecKind::Semaphore
            && let Some((first, second)) = fence_back(decoder.history(), line, &items)
        {
            return Some(stuck(line, second, &[first, second]));
        }
    }
    let view = Pass::new(decoder, kind, line)?.run()?;
    Some(Answer::Order(line.ops(&view)))
}

fn plain(decoder: &mut Decoder<'_>, kind: SpecKind, line: &Timeline) -> Option<Answer> {
    match kind {
        SpecKind::Semaphore => semaphore::decide(decoder, line),
        _ => mutex::decide(decoder, line),
    }
}

/// Two exclusive acquires where the second began after the first had returned, and did not get a greater fence.
fn fence_back(history: &History, line: &Timeline, items: &[u32]) -> Option<(u32, u32)> {
    let fence = |item: u32| history.returned(line.op[item as usize]).as_small_int();
    let fenced = items.iter().copied().filter(|&item| !history.shared(line.op[item as usize]));
    let mut by_return: Vec<(u32, i64, u32)> =
        fenced.filter_map(|item| Some((line.ret[item as usize], fence(item)?, item))).collect();
    by_return.sort_by_rank();
    let mut by_call = by_return.clone();
    sort::by_key(&mut by_call, |(.., item)| item);
    let (mut returned, mut greatest): (_, Option<(i64, u32)>) = (by_return.into_iter().peekable(), None);
    for (_, own, item) in by_call {
        while let Some((_, other, before)) = returned.next_if(|other| other.0 < line.call[item as usize]) {
            greatest = greatest.max(Some((other, before)));
        }
        if let Some((_, before)) = greatest.filter(|&(other, _)| other >= own) {
            return Some((before, item));
        }
    }
    None
}

/// An operation as the data type sees it.
struct Deed {
    op: CellsOp,
    ret: Option<CellsRet>,
}

struct Pass<'a> {
    line: &'a Timeline,
    cells: Cells,
    deeds: Vec<Deed>,
    table: <Cells as SequentialSpec>::State,
    /// Called and not happened yet.
    open: Vec<u32>,
    happened: Vec<bool>,
    view: Vec<u32>,
}

impl<'a> Pass<'a> {
    fn new(decoder: &mut Decoder<'_>, kind: SpecKind, line: &'a Timeline) -> Option<Self> {
        let object = line.op.first().and_then(|&op| object_of(decoder.history(), kind, op));
        let cells = Cells::of_kind(kind, decoder.history(), object.unwrap_or(Object::Whole)).ok()?;
        let mut deeds = Vec::with_capacity(line.op.len());
        for &op in &line.op {
            let (op, ret) = Cells::decode_as(kind, decoder, op).ok()?;
            deeds.push(Deed { op, ret });
        }
        let (table, happened) = (cells.initial(), vec![false; deeds.len()]);
        Some(Self { line, cells, deeds, table, open: Vec::new(), happened, view: Vec::new() })
    }

    /// A view; `None` if the pass gets stuck.
    fn run(mut self) -> Option<Vec<u32>> {
        for (_, item, is_return) in self.line.events() {
            if !is_return {
                if !(self.is_refusal(item) && self.happens(item)) {
                    self.open.push(item);
                }
            } else if !self.happened[item as usize] && !self.happens(item) {
                self.make_way(item)?;
            }
        }
        Some(self.view)
    }

    fn is_refusal(&self, item: u32) -> bool {
        self.deeds[item as usize].ret.as_ref().is_some_and(|ret| ret.yes == Some(false))
    }

    /// The state after the operation if it happens now; `None` if it is not legal.
    fn after(&self, item: u32) -> Option<Box<[(Value, Value)]>> {
        let Deed { op, ret } = &self.deeds[item as usize];
        let mut next = Vec::new();
        self.cells.step(&self.table, op, ret.as_ref(), &mut next);
        next.into_iter().next()
    }

    /// Lets the operation happen, if it is legal, and then the attempts that were waiting to fail.
    fn happens(&mut self, item: u32) -> bool {
        let Some(after) = self.after(item) else { return false };
        let changes = after != self.table;
        self.take(item, after);
        if changes {
            let waiting: Vec<u32> =
                self.open.iter().copied().filter(|&other| self.is_refusal(other)).collect();
            for other in waiting {
                if let Some(after) = self.after(other) {
                    self.take(other, after);
                }
            }
        }
        true
    }

    fn take(&mut self, item: u32, after: Box<[(Value, Value)]>) {
        self.table = after;
        self.view.push(item);
        self.happened[item as usize] = true;
        self.open.retain(|&other| other != item);
    }

    /// Lets other operations happen until the returning operation is legal.
    fn make_way(&mut self, item: u32) -> Option<()> {
        loop {
            // An attempt fails when somebody takes the lock, an acquire succeeds when somebody gives it back.
            let wanted = match (self.is_refusal(item), self.deeds[item as usize].op.function) {
                (true, Function::Acquire) | (false, Function::Release) => [Function::Acquire; 2],
                _ => [Function::Release, Function::Expire],
            };
            let helps = |&&other: &&u32| {
                other != item
                    && !self.is_refusal(other)
                    && wanted.contains(&self.deeds[other as usize].op.function)
                    && self.after(other).is_some_and(|after| after != self.table)
            };
            let first = self.open.iter().filter(helps).min_by_key(|&&other| {
                let late = self.deeds[other as usize].op.function == Function::Expire;
                (late, self.line.ret[other as usize], other)
            });
            let first = first.copied()?;
            if !self.happens(first) {
                return None;
            }
            // It may have been an attempt that waited.
            if self.happened[item as usize] || self.happens(item) {
                return Some(());
            }
        }
    }
}
