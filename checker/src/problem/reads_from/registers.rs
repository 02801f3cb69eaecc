//! The operations of a register history that count, as dense columns.
//!
//! Failed operations and `info` reads are dropped, because they show nothing. Weak models set a mismatched `cas` aside. An
//! `info` write stays only if something may have read from it. A write that was not read can be left out of any witness, because
//! no view, visible set or arbitration needs it.

use super::draft::{Draft, Kind, Row};
use super::sources;
use super::{Chains, NONE, Sources, UNKNOWN};
use crate::history::{History, OpId, ProcessId, Value};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::model::versions::order_writes;
use crate::problem::holds::Holds;
use crate::problem::versions::VersionIndex;
use bitvec::vec::BitVec;
use rustc_hash::{FxHashMap, FxHashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tribunal_base::sort::Sort;
use tribunal_base::threads;

/// The operations that count: rows are nodes, 17 bytes each.
#[derive(Clone, Debug)]
pub(crate) struct Registers {
    /// Program order.
    pub(crate) chains: Chains,
    /// The operation of each node.
    pub(crate) op: Vec<OpId>,
    /// What each node does.
    pub(crate) kind: Vec<Kind>,
    /// The key of each node, or the lock of a synchronisation operation.
    pub(crate) key: Vec<u32>,
    /// Whether the outcome of each node is `info`.
    pub(crate) unanswered: BitVec,
    /// What each node reads from.
    pub(crate) sources: Sources,
    /// The version of each write, if the model orders writes by their versions. Otherwise it is empty.
    pub(crate) versions: Vec<Option<i64>>,
    /// The number of keys of the history.
    pub(crate) keys: usize,
    /// Mismatched cas that were set aside.
    pub(crate) set_aside: usize,
    /// How many nodes are cas.
    pub(crate) cas: usize,
    /// How the holds of locks may end. A part shares them with the registers that it was taken from.
    pub(crate) holds: Arc<Holds>,
}

impl Registers {
    /// Extracts the operations that `keep` selects from a history, as a model sees them.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn of(
        history: &History,
        model: Model,
        keep: impl Fn(OpId) -> bool + Sync,
        meter: &Meter,
    ) -> Result<Self, Stop> {
        let (with_syncs, set_aside) = (model.is_synchronised(), AtomicUsize::new(0));
        let draft = threads::tabulate(history.len(), |at| {
            let op = Some(OpId::from_index(at)).filter(|&op| keep(op))?;
            let row = Row::of(history, op, with_syncs)?;
            if row.is_mismatch && !model.is_one_view() {
                set_aside.fetch_add(1, Ordering::Relaxed);
                return None;
            }
            Some(row)
        });
        let holds = || if with_syncs { Holds::new(history, &keep) } else { Holds::default() };
        // Recorded versions leave choices open, which the caller must make first.
        let index = if history.are_versions_supposed() {
            Some(VersionIndex::of_part(history, model, &keep))
        } else {
            None
        };
        let (registers, holds) =
            threads::join_for(history.len(), || Self::of_draft(history, draft, index.as_ref(), meter), holds);

        let mut registers = Self { set_aside: set_aside.into_inner(), holds: Arc::new(holds), ..registers? };
        if index.is_some() && order_writes(model) {
            let version =
                |node: usize| history.version(registers.op[node]).filter(|_| registers.kind[node].writes());
            registers.versions = threads::tabulate(registers.len(), version);
        }
        Ok(registers)
    }

    /// All operations on registers, where a mismatched cas may read any write to its key. The caller must compare the values. To list
    /// the other writes for each expected value would take quadratic memory.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn with_loose_mismatches(history: &History, meter: &Meter) -> Result<Self, Stop> {
        let draft = threads::tabulate(history.len(), |at| {
            let row = Row::of(history, OpId::from_index(at), false)?;
            Some(if row.is_mismatch { Row { value: Value::ABSENT, ..row } } else { row })
        });
        Self::of_draft(history, draft, None, meter)
    }

    fn of_draft(
        history: &History,
        mut draft: Vec<Option<Row>>,
        index: Option<&VersionIndex<'_>>,
        meter: &Meter,
    ) -> Result<Self, Stop> {
        let sources = sources::resolve(history, &mut draft, index);
        meter.check()?;

        let (op, chains, unanswered) = number(history, &draft);
        let columns = || {
            // One visit of each row, because the processes jump through the history.
            let row =
                |node: usize| draft[op[node].index()].map_or((Kind::Sync, 0), |row| (row.kind, row.key));
            threads::tabulate(op.len(), row).into_iter().unzip::<_, _, Vec<Kind>, Vec<u32>>()
        };
        let (sources, (kind, key)) = threads::join_for(op.len(), || sources.renumber(&op), columns);

        let cas = kind.iter().filter(|&&kind| kind == Kind::Cas).count();
        Ok(Self {
            chains,
            op,
            kind,
            key,
            unanswered,
            sources,
            versions: Vec::new(),
            keys: history.key_count(),
            set_aside: 0,
            cas,
            holds: Arc::default(),
        })
    }

    /// The number of nodes.
    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.op.len()
    }

    #[inline]
    pub(crate) fn kind(&self, node: u32) -> Kind {
        self.kind[node as usize]
    }

    #[inline]
    pub(crate) fn key(&self, node: u32) -> u32 {
        self.key[node as usize]
    }

    /// The write that a node reads from, [`NONE`](super::NONE) for one that does not read,
    /// [`INITIAL`](super::INITIAL), or [`UNKNOWN`](super::UNKNOWN).
    #[inline]
    pub(crate) fn source(&self, node: u32) -> u32 {
        self.sources.of(node)
    }

    #[inline]
    pub(crate) fn op(&self, node: u32) -> OpId {
        self.op[node as usize]
    }

    #[inline]
    pub(crate) fn is_unanswered(&self, node: u32) -> bool {
        self.unanswered[node as usize]
    }

    /// Whether a node happened only if an open read returned its value.
    pub(crate) fn is_optional(&self, node: u32) -> bool {
        self.is_unanswered(node) && self.sources.optional.binary_search(&node).is_ok()
    }

    /// The node directly before this one in program order, or [`NONE`].
    #[inline]
    pub(crate) fn previous(&self, node: u32) -> u32 {
        let mut previous = self.chains.previous(node);
        while previous != NONE && self.is_unanswered(previous) {
            previous = self.chains.previous(previous);
        }
        previous
    }

    /// For each node, the last node of its class before it in program order, or [`NONE`]. Classes are numbers below `classes`.
    pub(crate) fn program_order_within(
        &self,
        classes: usize,
        class_of: impl Fn(u32) -> Option<u32>,
    ) -> Vec<u32> {
        let chains = &self.chains;
        let branches = (0..chains.len()).filter(|&chain| chains.parent(chain) != NONE);
        let mut branches = branches.map(|chain| (chains.parent(chain), chains.range(chain).start)).peekable();

        let mut previous = vec![NONE; self.len()];
        let mut last = vec![NONE; classes];
        for chain in (0..chains.len()).filter(|&chain| chains.parent(chain) == NONE) {
            let own = chains.range(chain);
            let mut visit = |node: u32| {
                let Some(class) = class_of(node) else { return };
                let last = &mut last[class as usize];
                previous[node as usize] = if own.contains(last) { *last } else { NONE };
                if !self.is_unanswered(node) {
                    *last = node;
                }
            };

            for node in own.clone() {
                visit(node);
                while let Some((_, child)) = branches.next_if(|&(parent, _)| parent == node) {
                    visit(child);
                }
            }
        }
        previous
    }

    /// For each write, the last write to its key before it in program order, or [`NONE`].
    pub(crate) fn replaced_writes(&self) -> Vec<u32> {
        self.program_order_within(self.keys, |node| self.kind(node).writes().then(|| self.key(node)))
    }

    /// These nodes with their possible sources, and the sources of those, ascending.
    pub(crate) fn with_their_sources(&self, mut nodes: Vec<u32>) -> Vec<u32> {
        let (mut closed, mut classes) = (FxHashSet::default(), FxHashSet::default());
        while let Some(node) = nodes.pop() {
            if node < UNKNOWN && closed.insert(node) {
                match self.sources.class_of(node) {
                    Some(class) if classes.insert(class) => nodes.extend(self.sources.class(class)),
                    _ => nodes.push(self.source(node)),
                }
            }
        }

        nodes.extend(closed);
        nodes.sort_by_rank();
        nodes
    }

    /// The operations of nodes.
    pub(crate) fn ops(&self, nodes: &[u32]) -> Vec<OpId> {
        nodes.iter().map(|&node| self.op(node)).collect()
    }

    /// The nodes of some operations, ascending.
    pub(crate) fn nodes_of(&self, mut ops: Vec<OpId>) -> Vec<u32> {
        ops.sort_by_rank();
        self.nodes().filter(|&node| ops.binary_search(&self.op(node)).is_ok()).collect()
    }

    /// The nodes of many operations, in the order of these.
    pub(crate) fn nodes_in_order(&self, ops: &[OpId]) -> Vec<u32> {
        let node_of: FxHashMap<OpId, u32> = self.op.iter().copied().zip(0..).collect();
        ops.iter().filter_map(|op| node_of.get(op).copied()).collect()
    }

    /// Every node.
    #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
    pub(crate) fn nodes(&self) -> std::ops::Range<u32> {
        0..self.len() as u32
    }
}

/// The operation of each node, the chains, and which nodes are unanswered. An `info` write that is not the last of its process gets
/// a chain of its own at the end.
fn number(history: &History, draft: &Draft) -> (Vec<OpId>, Chains, BitVec) {
    // A byte for each row, because the processes jump through the history.
    let is_unanswered = threads::tabulate(draft.len(), |at| draft[at].map(|row| row.is_unanswered));
    let mut ops = Vec::with_capacity(draft.len());
    let (mut chains, mut alone, mut unanswered) = (Vec::new(), Vec::new(), Vec::new());

    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let (order, start) = (history.program_order(process), ops.len());
        let last = order.iter().rfind(|op| is_unanswered[op.index()].is_some());
        for op in order {
            match is_unanswered[op.index()] {
                None => continue,
                Some(false) => {}
                Some(true) if Some(op) == last || history.function(*op).is_sync() => {
                    unanswered.push(ops.len());
                }
                Some(true) => {
                    alone.push((*op, if ops.len() > start { ops.len() as u32 - 1 } else { NONE }));
                    continue;
                }
            }
            ops.push(*op);
        }
        chains.extend((ops.len() > start).then(|| ((ops.len() - start) as u32, process, NONE)));
    }

    for (op, parent) in alone {
        unanswered.push(ops.len());
        ops.push(op);
        chains.push((1, history.process(op), parent));
    }

    let mut bits = BitVec::repeat(false, ops.len());
    unanswered.into_iter().for_each(|node| bits.set(node, true));
    (ops, Chains::new(chains), bits)
}
