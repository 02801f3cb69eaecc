//! The reads-from relation. If each value is written once, it is unique.

use crate::engine::monitors::timeline::{NONE, Timeline};
use crate::engine::monitors::values::Numbering;
use crate::spec::{Decoder, Object, RecordedSpec, Register, RegisterOp, RegisterRet, object_of};
use rustc_hash::FxHashMap;

/// A write and its readers; cluster 0 has the initial value.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cluster {
    /// The write or `cas`; [`NONE`] for cluster 0.
    pub writer: u32,
    /// The cluster that a `cas` reads; [`NONE`] for a plain write, [`NOWHERE`] where nothing wrote its old value.
    pub from: u32,
    /// The least return and the greatest call of its reads.
    pub first_return: u32,
    pub last_call: u32,
    pub reads: u32,
}

impl Cluster {
    /// A cluster that has no reads yet.
    pub(crate) fn of(writer: u32) -> Self {
        Self { writer, from: NONE, first_return: NONE, last_call: 0, reads: 0 }
    }
}

/// Stands for a value that nothing wrote.
pub(crate) const NOWHERE: u32 = u32::MAX - 1;

#[derive(Debug)]
pub(crate) struct Clusters {
    pub clusters: Vec<Cluster>,
    /// The cluster of each item. A read has the cluster that it reads, and a write or `cas` has its own. A read of a value that
    /// nothing wrote has [`NOWHERE`], and a read whose value was not recorded has [`NONE`].
    pub of: Vec<u32>,
    /// The reads whose value was not recorded, and the refused `cas` calls that expect a value that nothing wrote.
    pub free: Vec<u32>,
    /// The other refused `cas` calls, each after the cluster that it expects. Their entries in `of` are [`NONE`].
    pub refusals: Vec<(u32, u32)>,
    /// Pending writes that must have happened, by cluster, each with an item that read its value.
    pub observed: FxHashMap<u32, u32>,
}

impl Clusters {
    /// Finds the clusters; `None` where values repeat, or where operations do not fit.
    pub(crate) fn new(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Self> {
        let history = decoder.history();
        let object = line.op.first().and_then(|&op| object_of(history, Register::KIND, op));
        let initial = Register::of_object(history, object.unwrap_or(Object::Whole)).ok()?.initial;
        let mut clusters = vec![Cluster::of(NONE)];
        let mut of = vec![NONE; line.op.len()];
        let mut values = vec![(initial, 0)];
        for (item, &op) in (0_u32..).zip(&line.op) {
            let (new, from) = match Register::decode(decoder, op).ok()? {
                (RegisterOp::Read, _) => continue,
                (RegisterOp::Write(new), _) => (new, NONE),
                (RegisterOp::Cas(old, _), Some(RegisterRet::Swapped(false))) if old.is_known() => continue,
                (RegisterOp::Cas(old, new), _) if old.is_known() => (new, NOWHERE),
                (RegisterOp::Cas(..), _) => return None,
            };
            if !new.is_known() {
                return None;
            }
            let cluster = clusters.len() as u32;
            of[item as usize] = cluster;
            values.push((new, cluster));
            clusters.push(Cluster { from, ..Cluster::of(item) });
        }
        let mut all =
            Self { clusters, of, free: Vec::new(), refusals: Vec::new(), observed: FxHashMap::default() };
        all.resolve(decoder, line, &Numbering::new(values)?)?;
        all.find_observed(line);
        Some(all)
    }

    /// Clusters whose reads-from relation is already known.
    pub(crate) fn of_known(clusters: Vec<Cluster>, of: Vec<u32>, free: Vec<u32>, line: &Timeline) -> Self {
        let mut all = Self { clusters, of, free, refusals: Vec::new(), observed: FxHashMap::default() };
        all.find_observed(line);
        all
    }

    /// Links every read and `cas` to the cluster that it reads.
    fn resolve(&mut self, decoder: &mut Decoder<'_>, line: &Timeline, numbering: &Numbering) -> Option<()> {
        for (item, &op) in (0_u32..).zip(&line.op) {
            match Register::decode(decoder, op).ok()? {
                (RegisterOp::Cas(old, _), Some(RegisterRet::Swapped(false))) => match numbering.get(old) {
                    NONE => self.free.push(item),
                    expected => self.refusals.push((expected, item)),
                },
                (RegisterOp::Cas(old, _), _) => {
                    let from = numbering.get(old);
                    let cluster = &mut self.clusters[self.of[item as usize] as usize];
                    cluster.from = if from == NONE { NOWHERE } else { from };
                }
                (RegisterOp::Read, Some(RegisterRet::Value(value))) => {
                    let cluster = numbering.get(value);
                    if cluster == NONE {
                        self.of[item as usize] = NOWHERE;
                        continue;
                    }
                    self.of[item as usize] = cluster;
                    let cluster = &mut self.clusters[cluster as usize];
                    cluster.first_return = cluster.first_return.min(line.ret[item as usize]);
                    cluster.last_call = line.call[item as usize];
                    cluster.reads += 1;
                }
                (RegisterOp::Read, _) => self.free.push(item),
                (RegisterOp::Write(_), _) => {}
            }
        }
        Some(())
    }

    /// Finds which pending writes must have happened: those whose value was read by an operation that happened.
    fn find_observed(&mut self, line: &Timeline) {
        for item in 0..line.len() {
            if line.is_pending(item) {
                continue;
            }
            // A `cas` that happened may be the last of a chain of pending ones.
            let (mut reader, mut source) = (item, self.source(item));
            while source < NOWHERE && source != 0 && line.is_pending(self.clusters[source as usize].writer) {
                if self.observed.contains_key(&source) {
                    break;
                }
                self.observed.insert(source, reader);
                (reader, source) =
                    (self.clusters[source as usize].writer, self.clusters[source as usize].from);
            }
        }
    }

    /// Whether the item wrote its cluster.
    pub(crate) fn is_writer(&self, item: u32) -> bool {
        let of = self.of[item as usize];
        of < NOWHERE && self.clusters[of as usize].writer == item
    }

    /// The cluster that the item reads, [`NOWHERE`], or [`NONE`] if it reads nothing.
    pub(crate) fn source(&self, item: u32) -> u32 {
        let of = self.of[item as usize];
        if self.is_writer(item) { self.clusters[of as usize].from } else { of }
    }

    /// Whether the cluster's write happened.
    #[inline]
    pub(crate) fn happened(&self, cluster: u32, line: &Timeline) -> bool {
        cluster == 0
            || !line.is_pending(self.clusters[cluster as usize].writer)
            || self.observed.contains_key(&cluster)
    }
}
