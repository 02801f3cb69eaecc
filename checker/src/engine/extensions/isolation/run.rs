//! Runs transactions on registers, with their counts of rows, as a store would, to find a witness quickly.
//!
//! Algorithm: a depth-first search over the order of commits, which keeps real time. A read needs no choice: it happens as soon as
//! the store holds what it returned. States that were seen are not tried again. Without times, the order of the input stands in.
//!
//! Correctness: it is incomplete, and the caller verifies the witness.
//!
//! Complexity: at most [`STATES`] states for each transaction, and O(clients · rows) for each state.

use crate::isolation::{Bridge, Isolation, Level, ReadFrom, Rows, Strength, Witness, bits};
use crate::limits::ask_at;
use bitvec::{bitvec, vec::BitVec};
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use std::hash::{BuildHasher, Hash};
use std::ops::Range;
use tribunal_base::sort::Sort;
use tribunal_transactions::history::{Action, History, NEVER, TransactionOutcome};

const STATES: usize = 256;
/// The search gives up after this many states that get no further.
const PATIENCE: usize = 1 << 17;
/// Where real time does not count, a transaction that only reads may see a store that is older by this many average transactions.
const AGES: [i64; 3] = [0, 8, 128];
/// Without times, a transaction may come before this many others that precede it in the input.
const NEAR: i64 = 12;

/// Reads that happen at one moment: a count, with the number of its cells that are true, or a single read.
struct Look {
    positions: Range<u32>,
    wanted: Option<i64>,
}

/// A transaction that has begun, and how many of its looks are done.
#[derive(Clone, Copy, Hash)]
struct Open {
    transaction: u32,
    done: usize,
}

/// The part of a state that is copied; the rest is undone.
#[derive(Clone, Default)]
struct Frame {
    /// By their ends.
    open: Vec<Open>,
    /// The number of transactions that have begun, of those that have committed, and of writes.
    begun: usize,
    committed: usize,
    written: usize,
    hash: u64,
    /// The place in `open` of the next commit to try.
    next: usize,
}

struct Run<'a> {
    history: &'a History,
    /// The store: serializable, snapshot isolation, prefix consistency, or a new snapshot for each read.
    store: Isolation,
    keeps_sessions: bool,
    looks: Vec<Vec<Look>>,
    spans: Vec<(i64, i64)>,
    /// The other keys do not tell states apart.
    is_read: BitVec,
    by_start: Vec<u32>,
    /// For each key its value and its writer.
    cells: Vec<(u64, Option<u32>)>,
    undo: Vec<(u32, (u64, Option<u32>))>,
    order: Vec<u32>,
    /// The sources of each transaction's reads. They are kept only in the last pass.
    sources: Option<Vec<Vec<ReadFrom>>>,
}

/// A witness for a bridge that reads every cell. The error is the transaction that the longest order could not serve.
pub(super) fn find(bridge: &Bridge, rows: &Rows, level: Level) -> Result<Witness, Option<u32>> {
    let ages = if level.needs_times() { &AGES[..1] } else { &AGES[..] };
    let mut found = Err(None);
    for &age in ages {
        found = found.or_else(|_| search(Run::new(bridge, rows, level, age).ok_or(None)?));
    }
    found
}

fn search(mut run: Run<'_>) -> Result<Witness, Option<u32>> {
    let mut stack = vec![run.settled(Frame::default())];
    let (mut seen, mut stuck) = (FxHashSet::default(), (0, None));
    let mut progress = (0, 0);
    for step in 0..STATES * run.history.len() + (1 << 14) {
        ask_at(step);
        let Some(frame) = stack.last_mut() else { break };
        progress = progress.max((frame.committed, if frame.committed > progress.0 { step } else { 0 }));
        if step > progress.1 + PATIENCE {
            break;
        }
        run.back_to(frame);
        let Some(first) = frame.open.iter().find(|open| run.is_certain(open.transaction)) else {
            return Ok(run.again(&stack));
        };
        if frame.committed >= stuck.0 && !run.is_ready(frame, *first) {
            stuck = (frame.committed, Some(first.transaction));
        }
        let Some(at) = (frame.next..frame.open.len()).find(|&at| run.is_ready(frame, frame.open[at])) else {
            stack.pop();
            continue;
        };
        frame.next = at + 1;
        let next = run.committed(frame.clone(), at);
        let next = run.settled(next);
        if seen.insert(mix((next.hash, &next.open))) {
            stack.push(next);
        }
    }
    Err(stuck.1)
}

fn mix(of: impl Hash) -> u64 {
    // The hashes of cells are added up, so the low bits must depend on the high ones.
    let hash = FxBuildHasher.hash_one(of);
    FxBuildHasher.hash_one(hash ^ (hash >> 29))
}

impl<'a> Run<'a> {
    /// `None` if the history has lists or counters.
    fn new(bridge: &'a Bridge, rows: &Rows, level: Level, age: i64) -> Option<Self> {
        let history = &bridge.transactions;
        let counts: FxHashMap<_, _> = rows
            .counts
            .iter()
            .zip(&bridge.counts)
            .filter(|one| !one.0.open.is_empty())
            .map(|(count, &first)| ((count.op, first), count))
            .collect();
        let (mut looks, mut own) = (Vec::new(), FxHashSet::default());
        for transaction in history.transactions() {
            let (mut of_one, mut at, ops) = (Vec::new(), 0, history.ops(transaction));
            own.clear();
            while let Some(op) = ops.get(at as usize) {
                let count = counts.get(&(bridge.ops[transaction as usize], at));
                let positions = at..at + count.map_or(1, |count| count.open.len() as u32);
                at = positions.end;
                match op.action {
                    Action::Append | Action::Add | Action::ReadList => return None,
                    Action::Write => _ = own.insert(op.key),
                    _ if own.contains(&op.key)
                        || history.outcome(transaction) != TransactionOutcome::Committed => {}
                    _ => of_one.push(Look { positions, wanted: count.map(|count| count.wanted) }),
                }
            }
            looks.push(of_one);
        }
        let weaker = [Isolation::MonotonicAtomicView, Isolation::PrefixConsistency, Isolation::Snapshot];
        let store = weaker.into_iter().find(|&store| Level::new(store, Strength::RealTime).implies(level));
        let mut by_start: Vec<u32> = history
            .transactions()
            .filter(|&one| history.outcome(one) != TransactionOutcome::Aborted)
            .collect();
        let (keeps_sessions, mut is_read) =
            (level.strength() != Strength::Free, bitvec![0; history.keys() as usize]);
        let spans = spans(history, age, keeps_sessions);
        by_start.sort_by_rank_of(|&one| spans[one as usize].0);
        let reads = history.transactions().flat_map(|one| history.ops(one)).filter(|op| !op.writes());
        reads.for_each(|op| is_read.set(op.key as usize, true));
        let cells = (0..history.keys()).map(|key| (history.initial(key), None)).collect();
        let store = store.unwrap_or(Isolation::Serializable);
        Some(Self {
            history,
            store,
            keeps_sessions,
            looks,
            spans,
            is_read,
            by_start,
            cells,
            undo: Vec::new(),
            order: Vec::new(),
            sources: None,
        })
    }

    fn is_certain(&self, transaction: u32) -> bool {
        self.history.outcome(transaction) == TransactionOutcome::Committed
    }

    /// Whether an earlier transaction of its session is still open.
    fn waits(&self, frame: &Frame, one: u32) -> bool {
        let session = |one| self.history.session(one);
        let is_before = |other: u32| other < one && session(other) == session(one) && self.is_certain(other);
        self.keeps_sessions && frame.open.iter().any(|open| is_before(open.transaction))
    }

    fn is_ready(&self, frame: &Frame, open: Open) -> bool {
        open.done == self.looks[open.transaction as usize].len() && !self.waits(frame, open.transaction)
    }

    fn back_to(&mut self, frame: &Frame) {
        self.order.truncate(frame.committed);
        for (key, cell) in self.undo.drain(frame.written..).rev() {
            self.cells[key as usize] = cell;
        }
    }

    /// Lets transactions begin and read. Those that write nothing commit as soon as they can.
    fn settled(&mut self, mut frame: Frame) -> Frame {
        loop {
            while let Some(&transaction) = self.by_start.get(frame.begun) {
                let (start, end) = self.spans[transaction as usize];
                let end_of = |open: &Open| self.spans[open.transaction as usize].1;
                if frame.open.first().is_some_and(|first| end_of(first) < start) {
                    break;
                }
                frame.open.insert(
                    frame.open.partition_point(|open| end_of(open) <= end),
                    Open { transaction, done: 0 },
                );
                frame.begun += 1;
            }
            for at in 0..frame.open.len() {
                if !self.waits(&frame, frame.open[at].transaction) {
                    frame.open[at].done = self.read(frame.open[at]);
                }
            }
            let only_reads = |open: Open| !self.history.ops(open.transaction).iter().any(|op| op.writes());
            match frame.open.iter().position(|&open| self.is_ready(&frame, open) && only_reads(open)) {
                Some(at) => frame = self.committed(frame, at),
                None => return frame,
            }
        }
    }

    /// Does the looks that the store allows now. Returns how many are done then.
    fn read(&mut self, Open { transaction: reader, done }: Open) -> usize {
        let (ops, looks) = (self.history.ops(reader), &self.looks[reader as usize]);
        let cell = |position: u32| self.cells[ops[position as usize].key as usize];
        let fits = |look: &&Look| match look.wanted {
            Some(wanted) => {
                look.positions.clone().filter(|&at| cell(at).0 == bits(true)).count() as i64 == wanted
            }
            None => ops[look.positions.start as usize].value() == Some(cell(look.positions.start).0),
        };
        let now = done + looks[done..].iter().take_while(fits).count();
        if now == done || now < looks.len() && self.store != Isolation::MonotonicAtomicView {
            return done;
        }
        if let Some(sources) = self.sources.as_mut().map(|all| &mut all[reader as usize]) {
            sources.retain(|_| done > 0);
            let positions = looks[done..now].iter().flat_map(|look| look.positions.clone());
            sources.extend(positions.map(|position| ReadFrom { reader, position, source: cell(position).1 }));
        }
        now
    }

    fn committed(&mut self, mut frame: Frame, at: usize) -> Frame {
        let (history, writer) = (self.history, frame.open.remove(at).transaction);
        let writes = |one: u32| history.ops(one).iter().filter(|op| op.writes());
        frame.hash ^= mix(writer);
        for op in writes(writer) {
            let new = (op.value().unwrap_or_default(), Some(writer));
            let old = std::mem::replace(&mut self.cells[op.key as usize], new);
            if self.is_read[op.key as usize] {
                frame.hash ^= mix((op.key, old.0)) ^ mix((op.key, new.0));
            }
            self.undo.push((op.key, old));
        }
        for open in frame.open.iter_mut().filter(|open| open.done > 0) {
            let must_read_again = match self.store {
                Isolation::Serializable => true,
                Isolation::Snapshot => {
                    writes(open.transaction).any(|op| self.cells[op.key as usize].1 == Some(writer))
                }
                _ => false,
            };
            open.done *= usize::from(!must_read_again);
        }
        self.order.push(writer);
        Frame { committed: self.order.len(), written: self.undo.len(), next: 0, ..frame }
    }

    /// Runs the commits that were found once more, and keeps the sources of the reads.
    fn again(&mut self, stack: &[Frame]) -> Witness {
        self.back_to(&Frame::default());
        self.sources = Some(vec![Vec::new(); self.history.len()]);
        let mut frame = self.settled(Frame::default());
        for taken in &stack[..stack.len() - 1] {
            frame = self.committed(frame, taken.next - 1);
            frame = self.settled(frame);
        }
        Witness {
            commit_order: self.order.clone(),
            reads_from: self.sources.take().unwrap_or_default().concat(),
        }
    }
}

/// The start and the end of each transaction. Those that only read start earlier by `age` average lengths.
fn spans(history: &History, age: i64, keeps_sessions: bool) -> Vec<(i64, i64)> {
    let span = |one: u32| match (history.is_timed(), history.outcome(one)) {
        (true, _) => (history.start(one), history.end(one)),
        (_, TransactionOutcome::Committed) => (i64::from(one) - NEAR, one.into()),
        _ => (i64::from(one) - NEAR, NEVER),
    };
    let lengths = history
        .transactions()
        .map(span)
        .filter(|span| span.1 != NEVER)
        .map(|span| span.1.saturating_sub(span.0));
    let earlier =
        (1 + lengths.fold(0, i64::saturating_add) / history.len().max(1) as i64).saturating_mul(age);
    let mut latest = vec![i64::MIN; history.sessions() as usize];
    let widened = |one: u32| {
        let ((mut start, end), latest) = (span(one), &mut latest[history.session(one) as usize]);
        if !history.ops(one).iter().any(|op| op.writes()) {
            start = start.saturating_sub(earlier).max(if keeps_sessions { *latest } else { i64::MIN });
        }
        *latest = start.max(*latest);
        (start, end)
    };
    history.transactions().map(widened).collect()
}
