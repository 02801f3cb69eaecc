//! The clusters of a key, for keys where nothing is left to choose but the order.
//!
//! A *cluster* is a write and the reads of its value ([`Clusters`]). The cluster of the initial value has no write. A cluster's
//! write takes effect between its call and `first_return`, the least return in the cluster. A key has no clusters if its values
//! repeat, it has a cas, or operations of one process touch. Then the search must decide.

use super::may_write;
use crate::engine::monitors::{Clusters, NONE, Timeline};
use crate::history::{Function, History, OpId};
use crate::model::Model;
use crate::problem::parts::Parts;
use crate::spec::Decoder;

/// The clusters of a key that happened.
pub(super) struct Zones {
    pub line: Timeline,
    pub clusters: Clusters,
    pub zones: Vec<Zone>,
}

/// One cluster, in ranks of the timeline.
#[derive(Clone, Copy, Debug)]
pub(super) struct Zone {
    /// The cluster's number; 0 is the initial value's.
    pub cluster: u32,
    /// The call of the write; 0 for the initial value.
    pub call: u32,
    /// The least return in the cluster; 0 for the initial value, [`NONE`] if nothing returns.
    pub first_return: u32,
    /// The greatest call in the cluster.
    pub last_call: u32,
}

impl Zones {
    /// The clusters of a part; `None` if there is something to choose.
    pub(super) fn of(history: &History, parts: &Parts, ops: &[OpId]) -> Option<Self> {
        let plain = |op: &OpId| history.function(*op) != Function::Cas && !parts.after.contains_key(op);
        if !ops.iter().all(plain) || several_keys(history, ops) {
            return None;
        }
        let line = Timeline::new(history, Model::Linearizable, ops)?;
        let clusters = Clusters::new(&mut Decoder::new(history), &line)?;
        let happened =
            (0..clusters.clusters.len() as u32).filter(|&cluster| clusters.happened(cluster, &line));
        let zone = |cluster: u32| {
            let of = &clusters.clusters[cluster as usize];
            let (call, ret) = match cluster {
                0 => (0, 0),
                _ => (line.call[of.writer as usize], line.ret[of.writer as usize]),
            };
            Zone { cluster, call, first_return: ret.min(of.first_return), last_call: call.max(of.last_call) }
        };
        let zones = happened.map(zone).collect();
        Some(Self { line, clusters, zones })
    }

    /// The cluster that an item belongs to; [`NONE`] for a read whose result is not known, or a write that did not happen.
    pub(super) fn cluster_of(&self, item: u32) -> u32 {
        let of = self.clusters.of[item as usize];
        let known = (of as usize) < self.clusters.clusters.len();
        if known && self.clusters.happened(of, &self.line) { of } else { NONE }
    }

    /// Whether an item is the write of its cluster.
    pub(super) fn is_write(&self, history: &History, item: u32) -> bool {
        may_write(history, self.line.op[item as usize])
    }
}

fn several_keys(history: &History, ops: &[OpId]) -> bool {
    let key = |op: &OpId| history.micro(*op).key();
    ops.windows(2).any(|pair| key(&pair[0]) != key(&pair[1]))
}
