//! How long a block may hold the register, and which blocks can take over.
//!
//! Moment `t` lies directly before the event of rank `t`. So an item can take effect at the moments `call + 1..=ret`.

use super::super::clusters::{Clusters, NOWHERE};
use super::super::order::{Blocks, Zone};
use crate::engine::monitors::timeline::{NONE, Timeline};
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The time in which a block holds the register.
#[derive(Clone, Copy)]
pub(super) struct Reign {
    /// The cluster that it begins with, and the last one that follows from that.
    pub(super) first: u32,
    pub(super) last: u32,
    pub(super) begin: u32,
    /// The first and the last moment at which it may end. The last is [`NONE`] if it need not end.
    pub(super) earliest_end: u32,
    pub(super) latest_end: u32,
    /// The first return of another block that cannot be hidden at its beginning.
    pub(super) limit: u32,
}

/// The value of a cluster cannot be replaced by this moment, although it must.
#[derive(Clone, Copy)]
pub(super) struct Overstay {
    pub(super) cluster: u32,
    pub(super) deadline: u32,
}

pub(super) struct Reigns<'a> {
    clusters: &'a Clusters,
    line: &'a Timeline,
    blocks: &'a Blocks,
    /// The zones of all blocks but the initial one, by their first returns.
    pub(super) zones: Vec<Zone>,
    /// For each of these zones, the next one whose first write was called earlier.
    pub(super) next_older: Vec<u32>,
    /// By cluster: the last moment for its write.
    latest: Vec<u32>,
    /// By cluster: the call of each refusal that expects it, ascending, with the first return of that one and the later ones.
    refusals: Csr<(u32, u32)>,
    /// By cluster: those of the pending `cas` calls that expect it and that nobody read.
    pub(super) heirs: Csr,
}

impl<'a> Reigns<'a> {
    pub(super) fn new(clusters: &'a Clusters, line: &'a Timeline, blocks: &'a Blocks) -> Self {
        let count = clusters.clusters.len();
        let mut zones = Vec::from_iter(blocks.zones.iter().copied().filter(|zone| zone.root != 0));
        zones.sort_by_rank_of(|zone| zone.first_return);

        let from = |cluster: u32| clusters.clusters[cluster as usize].from;
        let heirs =
            (0..count as u32).filter(|&cluster| from(cluster) < NOWHERE && !clusters.happened(cluster, line));
        let mut reigns = Self {
            clusters,
            line,
            blocks,
            zones,
            next_older: Vec::new(),
            latest: latest_writes(clusters, line, blocks),
            refusals: refusals_by_cluster(clusters, line),
            heirs: Csr::new(count, heirs.map(|heir| (from(heir), heir))),
        };
        reigns.link_older_zones();
        reigns
    }

    fn link_older_zones(&mut self) {
        let mut next_older = vec![NONE; self.zones.len()];
        for at in (0..self.zones.len()).rev() {
            let (call, mut next) = (self.call(self.zones[at].root), at + 1);
            while self.zones.get(next).is_some_and(|zone| self.call(zone.root) > call) {
                next = next_older[next] as usize;
            }
            next_older[at] = next as u32;
        }
        self.next_older = next_older;
    }

    pub(super) fn cluster_count(&self) -> usize {
        self.clusters.clusters.len()
    }

    /// The call of a cluster's write.
    pub(super) fn call(&self, cluster: u32) -> u32 {
        self.line.call.get(self.clusters.clusters[cluster as usize].writer as usize).copied().unwrap_or(0)
    }

    /// The pending writes that nobody read, in the order of their calls.
    pub(super) fn spares(&self) -> impl Iterator<Item = u32> {
        let is_spare = |&cluster: &u32| {
            self.clusters.clusters[cluster as usize].from == NONE
                && !self.clusters.happened(cluster, self.line)
        };
        (0..self.cluster_count() as u32).filter(is_spare)
    }

    /// The place of the first zone that has no return before a moment.
    pub(super) fn first_zone_at(&self, moment: u32) -> usize {
        self.zones.partition_point(|zone| zone.first_return < moment)
    }

    /// The moment by which a value must be replaced if it is written at `begin`, or [`NONE`].
    pub(super) fn deadline(&self, cluster: u32, begin: u32) -> u32 {
        let refusals = self.refusals.of(cluster);
        refusals.get(refusals.partition_point(|&(call, _)| call < begin)).map_or(NONE, |&(_, ret)| ret)
    }

    /// The first return of the blocks other than that of `root` that cannot be hidden at `begin`, or [`NONE`].
    pub(super) fn limit(&self, root: u32, begin: u32) -> u32 {
        let mut later = self.zones[self.first_zone_at(begin)..].iter();
        later.find(|zone| zone.last_call >= begin && zone.root != root).map_or(NONE, |zone| zone.first_return)
    }

    /// The reign that begins with the write of a cluster.
    pub(super) fn reign(&self, first: u32, begin: u32, limit: u32) -> Result<Reign, Overstay> {
        self.follow(first, begin, limit, |_, _| {})
    }

    /// The same, and tells the last moment at which each of its clusters can be written.
    fn follow(
        &self,
        first: u32,
        begin: u32,
        limit: u32,
        mut write: impl FnMut(u32, u32),
    ) -> Result<Reign, Overstay> {
        let (mut cluster, mut moment, mut last_call) = (first, begin, self.call(first));
        loop {
            write(cluster, moment);
            let (deadline, next) = (self.deadline(cluster, moment).min(limit), self.blocks.after(cluster));
            last_call = last_call.max(self.clusters.clusters[cluster as usize].last_call);
            last_call = next.map_or(last_call, |next| last_call.max(self.call(next)));
            if deadline <= last_call {
                return Err(Overstay { cluster, deadline });
            }

            let Some(next) = next else {
                return Ok(Reign {
                    first,
                    last: cluster,
                    begin,
                    earliest_end: last_call + 1,
                    latest_end: deadline,
                    limit,
                });
            };
            (cluster, moment) = (next, deadline.min(self.latest[next as usize]));
        }
    }

    /// Each cluster that happens with the moment of its write, in order, if these reigns follow each other.
    pub(super) fn with_hidden_blocks(&self, succession: &[Reign]) -> Vec<(u32, u32)> {
        let mut has_reigned = vec![false; self.cluster_count()];
        succession.iter().for_each(|reign| has_reigned[reign.first as usize] = true);
        let mut hidden = Vec::from_iter(self.zones.iter().filter(|zone| !has_reigned[zone.root as usize]));
        hidden.sort_by_rank_of(|zone| zone.last_call);

        let (mut hidden, mut writes) = (hidden.into_iter().peekable(), Vec::new());
        for reign in succession {
            let begins_block = self.clusters.clusters[reign.first as usize].from == NONE;
            while let Some(zone) = hidden.next_if(|zone| begins_block && zone.last_call < reign.begin) {
                writes.extend(self.blocks.chain(zone.root).map(|cluster| (cluster, reign.begin)));
            }
            _ = self.follow(reign.first, reign.begin, reign.limit, |cluster, moment| {
                writes.push((cluster, moment));
            });
        }

        // A reign may have ended before the last moments for its `cas` calls.
        let mut next = NONE;
        for (_, moment) in writes.iter_mut().rev() {
            next = next.min(*moment);
            *moment = next;
        }
        writes
    }
}

/// For each cluster, the first return in it and in the rest of its block.
fn latest_writes(clusters: &Clusters, line: &Timeline, blocks: &Blocks) -> Vec<u32> {
    let (mut latest, mut chain) = (vec![NONE; clusters.clusters.len()], Vec::new());
    for zone in &blocks.zones {
        chain.extend(blocks.chain(zone.root).skip(1));
        let mut first_return = NONE;
        while let Some(cluster) = chain.pop() {
            let own = &clusters.clusters[cluster as usize];
            first_return = first_return.min(own.first_return).min(line.ret[own.writer as usize]);
            latest[cluster as usize] = first_return;
        }
    }
    latest
}

fn refusals_by_cluster(clusters: &Clusters, line: &Timeline) -> Csr<(u32, u32)> {
    let interval = |item: u32| (line.call[item as usize], line.ret[item as usize]);
    let refusals = clusters.refusals.iter().map(|&(expected, item)| (expected, interval(item)));
    let mut refusals = Csr::new(clusters.clusters.len(), refusals);

    for cluster in 0..refusals.rows() as u32 {
        let mut first_return = NONE;
        for (_, ret) in refusals.of_mut(cluster).iter_mut().rev() {
            first_return = first_return.min(*ret);
            *ret = first_return;
        }
    }
    refusals
}
