//! Tries all orders of the operations on one object whose spec has footprints, in real time.
//!
//! # Algorithm
//! As in [`sweep`](super::sweep), but the ways are kept in independent *groups*: each cell and each open operation belongs to at
//! most one, and any choice of one way from each group is possible. When an operation returns, only the open operations that share
//! cells with it, directly or through others, are tried before it.
//!
//! # Why it is sound
//! A spec sees only the cells of an operation's footprint, so operations without common cells commute. An open operation that is
//! not connected to the returning one can thus wait. Program order between touching intervals is ignored, which only allows more.
//! A way is dropped only if another has the same cells and has used a subset of its operations of unknown outcome, or if it has
//! passed over a read that was legal.
//!
//! # Complexity
//! Linear in the operations, and exponential in those that are connected at one time. The budget counts steps.

use super::sweep::events;
use super::{Found, OfObject};
use crate::certificate::verify::Case;
use crate::certificate::verify::fault::Fault;
use crate::history::{Datum, OpId, Outcome};
use crate::limits;
use crate::spec::{AnyOp, AnySpec, AnyState, Decoder};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeMap, BTreeSet};

/// The ways that one return may lead through.
const WAYS: usize = 1 << 16;

type Cell = Box<str>;

struct Op {
    op: AnyOp,
    cells: Vec<Cell>,
    is_certain: bool,
    only_reads: bool,
}

/// What some cells hold, and which open operations have taken effect.
#[derive(Clone, PartialEq, Eq, Hash, Default)]
struct Way {
    cells: BTreeMap<Cell, Datum>,
    done: BTreeSet<usize>,
}

#[derive(Default)]
struct Group {
    cells: BTreeSet<Cell>,
    ops: BTreeSet<usize>,
    ways: Vec<Way>,
}

struct Sweep<'a> {
    spec: &'a AnySpec,
    ops: Vec<Op>,
    /// What all ways agree on.
    common: Way,
    groups: Vec<Group>,
    open: FxHashMap<Cell, Vec<usize>>,
}

/// Searches an order. Returns `None` if some operation has no footprint.
pub(super) fn search(
    case: &Case<'_>,
    (object, ids): &OfObject,
    steps: &mut u64,
) -> Result<Option<Found>, Fault> {
    let history = case.history;
    let Some(footprints) = ids.iter().map(|&id| history.footprint(id)).collect::<Option<Vec<_>>>() else {
        return Ok(None);
    };
    let spec = case.spec.object(history, *object)?;
    let AnyState::Custom(Datum::Map(initial)) = spec.initial() else { return Ok(None) };

    let mut decoder = Decoder::new(history);
    let mut ops = Vec::with_capacity(ids.len());
    for (&id, cells) in ids.iter().zip(footprints) {
        let op = case.spec.operation(&mut decoder, id)?;
        ops.push(Op {
            cells,
            is_certain: history.outcome(id) == Outcome::Ok,
            only_reads: spec.observes(&op),
            op,
        });
    }

    let common = Way { cells: initial.into_iter().collect(), done: BTreeSet::new() };
    let mut sweep = Sweep { spec: &spec, ops, common, groups: Vec::new(), open: FxHashMap::default() };
    for (returns, at) in events(case, ids) {
        let op = &sweep.ops[at];
        if !returns && (op.is_certain || !op.only_reads) {
            op.cells.iter().for_each(|cell| sweep.open.entry(cell.clone()).or_default().push(at));
        } else if returns && op.is_certain {
            match sweep.pass_return(at, steps) {
                Some(true) => {}
                Some(false) => return Ok(Some(Found::NoOrder)),
                None => return Ok(Some(too_many(ids[at]))),
            }
        }
    }
    Ok(Some(Found::Order))
}

fn too_many(op: OpId) -> Found {
    Found::TooMany(format!(
        "the history has an order until operation {op} returns; there too many orders were open"
    ))
}

impl Sweep<'_> {
    /// Whether a way is left after the return; `None` if there are too many.
    fn pass_return(&mut self, at: usize, steps: &mut u64) -> Option<bool> {
        limits::ask();
        let connected = self.connected(at);
        let mut group = self.join(&connected)?;

        let mut seen: FxHashSet<Way> = group.ways.iter().cloned().collect();
        let mut waiting = std::mem::take(&mut group.ways);
        while let Some(mut way) = waiting.pop() {
            *steps = steps.checked_sub(connected.len() as u64).filter(|_| seen.len() <= WAYS)?;
            if way.done.remove(&at) {
                group.ways.push(way);
                continue;
            }

            let (reads, changes): (Vec<usize>, Vec<usize>) =
                connected.iter().partition(|&&other| self.ops[other].only_reads);
            let next = match reads.into_iter().find_map(|read| self.after(&way, read).pop()) {
                Some(read) => vec![read],
                None => changes.into_iter().flat_map(|change| self.after(&way, change)).collect(),
            };
            waiting.extend(next.into_iter().filter(|next| seen.insert(next.clone())));
        }

        for cell in &self.ops[at].cells {
            self.open.get_mut(cell).into_iter().for_each(|open| open.retain(|&other| other != at));
        }
        group.ops.remove(&at);
        self.drop_wasteful(&mut group.ways, steps)?;
        let has_ways = !group.ways.is_empty();
        self.put_back(group);
        Some(has_ways)
    }

    /// The open operations that are connected to one through cells, of which one of the two may change.
    fn connected(&self, first: usize) -> BTreeSet<usize> {
        let mut connected = BTreeSet::from([first]);
        let mut waiting = vec![first];
        while let Some(at) = waiting.pop().filter(|at| !self.common.done.contains(at)) {
            for &other in self.ops[at].cells.iter().filter_map(|cell| self.open.get(cell)).flatten() {
                let commutes = self.ops[at].only_reads && self.ops[other].only_reads;
                if !commutes && !self.common.done.contains(&other) && connected.insert(other) {
                    waiting.push(other);
                }
            }
        }
        connected
    }

    /// Takes all that is known about some operations and their cells, as one group.
    fn join(&mut self, ops: &BTreeSet<usize>) -> Option<Group> {
        let cells: BTreeSet<Cell> = ops.iter().flat_map(|&at| self.ops[at].cells.iter().cloned()).collect();
        let way = Way {
            cells: cells.iter().filter_map(|cell| self.common.cells.remove_entry(cell)).collect(),
            done: ops.iter().copied().filter(|at| self.common.done.remove(at)).collect(),
        };

        let meets = |other: &mut Group| !other.cells.is_disjoint(&cells) || !other.ops.is_disjoint(ops);
        let others: Vec<Group> = self.groups.extract_if(.., meets).collect();
        let mut joined = Group { cells, ops: ops.clone(), ways: vec![way] };
        for other in others {
            if joined.ways.len() * other.ways.len() > WAYS {
                return None;
            }
            let both = |(own, theirs): (&Way, &Way)| {
                let mut both = own.clone();
                both.cells.extend(theirs.cells.clone());
                both.done.extend(&theirs.done);
                both
            };
            joined.ways = joined
                .ways
                .iter()
                .flat_map(|own| other.ways.iter().map(move |theirs| (own, theirs)))
                .map(both)
                .collect();
            joined.cells.extend(other.cells);
            joined.ops.extend(other.ops);
        }
        Some(joined)
    }

    /// The ways after one more operation.
    fn after(&self, way: &Way, at: usize) -> Vec<Way> {
        let Op { op, cells, is_certain, .. } = &self.ops[at];
        let mut states = Vec::new();
        if !way.done.contains(&at) {
            let seen = cells.iter().filter_map(|cell| Some((cell.clone(), way.cells.get(cell)?.clone())));
            self.spec.step(&AnyState::Custom(Datum::map(seen.collect())), op, &mut states);
        }

        let longer = |state| {
            let AnyState::Custom(Datum::Map(written)) = state else { return None };
            let mut longer = way.clone();
            longer.cells.retain(|cell, _| !cells.contains(cell));
            longer.cells.extend(written);
            longer.done.insert(at);
            (*is_certain || longer.cells != way.cells).then_some(longer)
        };
        states.into_iter().filter_map(longer).collect()
    }

    /// Keeps one of equal ways, and none that has used more operations of unknown outcome than another for the same.
    fn drop_wasteful(&self, ways: &mut Vec<Way>, steps: &mut u64) -> Option<()> {
        *steps = steps.checked_sub((ways.len() * ways.len() / 16) as u64)?;
        ways.sort_by_key(|way| way.done.len());

        let mut kept: Vec<Way> = Vec::new();
        for way in ways.drain(..) {
            let is_better = |other: &Way| {
                other.done.is_subset(&way.done)
                    && way.done.difference(&other.done).all(|&at| !self.ops[at].is_certain)
                    && other.cells == way.cells
            };
            if !kept.iter().any(is_better) {
                kept.push(way);
            }
        }
        *ways = kept;
        Some(())
    }

    /// Moves what all ways of a group agree on to `common`, and keeps the rest as a group.
    fn put_back(&mut self, Group { mut cells, mut ops, mut ways }: Group) {
        let Some(first) = ways.first().cloned() else { return };
        cells.retain(|cell| ways.iter().any(|way| way.cells.get(cell) != first.cells.get(cell)));
        ops.retain(|at| ways.iter().any(|way| way.done.contains(at) != first.done.contains(at)));

        self.common.cells.extend(first.cells.into_iter().filter(|(cell, _)| !cells.contains(cell)));
        self.common.done.extend(first.done.difference(&ops));
        for way in &mut ways {
            way.cells.retain(|cell, _| cells.contains(cell));
            way.done.retain(|at| ops.contains(at));
        }
        if ways.len() > 1 {
            self.groups.push(Group { cells, ops, ways });
        }
    }
}
