//! Blocks, their zones, and the view that they make.

use super::clusters::{Clusters, NOWHERE};
use super::conflict::{Bounds, Conflict};
use crate::engine::monitors::timeline::{NONE, Timeline};

/// From the least return to the greatest call of a block.
#[derive(Clone, Copy, Debug)]
pub(super) struct Zone {
    pub(super) first_return: u32,
    pub(super) last_call: u32,
    /// The first cluster of the block.
    pub(super) root: u32,
}

impl Zone {
    fn is_forward(&self) -> bool {
        self.first_return < self.last_call
    }

    fn lower_end(&self) -> u32 {
        self.first_return.min(self.last_call)
    }
}

/// Blocks that leave each other room.
pub(super) struct Blocks {
    /// As [`chain`] returns it.
    next: Vec<u32>,
    /// By their lower ends.
    pub(super) zones: Vec<Zone>,
}

impl Blocks {
    /// # Errors
    /// Operations that conflict.
    pub(super) fn new(clusters: &Clusters, line: &Timeline) -> Result<Self, Conflict> {
        let next = chain(clusters, line)?;
        let zones = in_order(&zones(clusters, line, &next)?, line.end);
        fit(&zones)?;
        Ok(Self { next, zones })
    }

    /// The cluster of the `cas` that replaced a value.
    pub(super) fn after(&self, cluster: u32) -> Option<u32> {
        self.next.get(cluster as usize).copied().filter(|&next| next != NONE)
    }

    /// The clusters of a block, in order.
    pub(super) fn chain(&self, root: u32) -> impl Iterator<Item = u32> {
        std::iter::successors(Some(root), |&cluster| self.after(cluster))
    }
}

/// The view, as items; or operations that conflict.
pub(in crate::engine::monitors) fn view(clusters: &Clusters, line: &Timeline) -> Result<Vec<u32>, Conflict> {
    Ok(write_down(clusters, line, &Blocks::new(clusters, line)?))
}

/// The cluster that directly follows each cluster. Empty if no `cas` happened.
///
/// Rule 1: a read or `cas` of a value that nothing wrote, or two `cas` that read from one write.
fn chain(clusters: &Clusters, line: &Timeline) -> Result<Vec<u32>, Conflict> {
    let mut next = Vec::new();
    for item in 0..line.len() {
        let source = clusters.source(item);
        if source == NONE {
            continue;
        }
        if !clusters.is_writer(item) {
            if source == NOWHERE {
                return Err(Conflict::ThinAir(item));
            }
            continue;
        }
        let own = clusters.of[item as usize];
        if !clusters.happened(own, line) {
            continue;
        }
        if source == NOWHERE {
            return Err(if line.is_pending(item) {
                Conflict::Among(vec![item])
            } else {
                Conflict::ThinAir(item)
            });
        }
        if next.is_empty() {
            next = vec![NONE; clusters.clusters.len()];
        }
        let slot = &mut next[source as usize];
        if *slot != NONE {
            return Err(Conflict::Among(vec![clusters.clusters[*slot as usize].writer, item]));
        }
        *slot = own;
    }
    Ok(next)
}

/// The zones of all blocks. Checks rule 2, and rule 1 for a chain that forms a cycle.
fn zones(clusters: &Clusters, line: &Timeline, next: &[u32]) -> Result<Vec<Zone>, Conflict> {
    let mut zones = Vec::with_capacity(clusters.clusters.len());
    let (mut seen, mut happened) = (0, 0);
    for root in 0..clusters.clusters.len() as u32 {
        if !clusters.happened(root, line) {
            continue;
        }
        happened += 1;
        if clusters.clusters[root as usize].from != NONE {
            continue;
        }
        let mut zone = Zone { first_return: NONE, last_call: 0, root };
        let mut cluster = root;
        while cluster != NONE {
            seen += 1;
            extend(&mut zone, cluster, clusters, line)?;
            cluster = next.get(cluster as usize).copied().unwrap_or(NONE);
        }
        if root == 0 {
            if zone.last_call == 0 {
                continue;
            }
            zone.first_return = 0;
        }
        zones.push(zone);
    }
    if seen == happened { Ok(zones) } else { Err(cycle(clusters, line, next)) }
}

/// Adds a cluster to the zone of its block. Rule 2.
fn extend(zone: &mut Zone, index: u32, clusters: &Clusters, line: &Timeline) -> Result<(), Conflict> {
    let cluster = &clusters.clusters[index as usize];
    if index != 0 {
        let (call, ret) = (line.call[cluster.writer as usize], line.ret[cluster.writer as usize]);
        if ret < zone.last_call {
            return Err(Conflict::Order { returned: ret, called: zone.last_call });
        }
        zone.last_call = zone.last_call.max(call);
        zone.first_return = zone.first_return.min(ret);
    }
    if cluster.first_return < zone.last_call {
        return Err(Conflict::Order { returned: cluster.first_return, called: zone.last_call });
    }
    zone.first_return = zone.first_return.min(cluster.first_return);
    zone.last_call = zone.last_call.max(cluster.last_call);
    Ok(())
}

/// A chain of `cas` without a beginning. One exists if some cluster cannot be reached from a root.
fn cycle(clusters: &Clusters, line: &Timeline, next: &[u32]) -> Conflict {
    let mut rooted = vec![false; clusters.clusters.len()];
    for root in 0..clusters.clusters.len() as u32 {
        let mut cluster = root;
        if clusters.clusters[root as usize].from != NONE || !clusters.happened(root, line) {
            continue;
        }
        while cluster != NONE && !rooted[cluster as usize] {
            rooted[cluster as usize] = true;
            cluster = next[cluster as usize];
        }
    }
    let mut on_cycle = Vec::new();
    let is_loose = |&cluster: &u32| !rooted[cluster as usize] && clusters.happened(cluster, line);
    let first = (0..rooted.len() as u32).find(is_loose).unwrap_or(0);
    let mut cluster = first;
    loop {
        on_cycle.push(clusters.clusters[cluster as usize].writer);
        cluster = next[cluster as usize];
        if cluster == first || cluster == NONE {
            return Conflict::Among(on_cycle);
        }
    }
}

/// The zones in the order of their lower ends. Each lower end is the rank of an event that no other zone has.
fn in_order(zones: &[Zone], end: u32) -> Vec<Zone> {
    let mut at = vec![NONE; end as usize];
    for (number, zone) in (0..).zip(zones) {
        at[zone.lower_end() as usize] = number;
    }
    at.into_iter().filter(|&number| number != NONE).map(|number| zones[number as usize]).collect()
}

/// Whether the zones, sorted by their lower ends, leave each other room. Rules 3 and 4: a zone that begins inside a forward zone
/// must be backward and end after it. Both mean that `f` is after the forward zone.
fn fit(zones: &[Zone]) -> Result<(), Conflict> {
    let mut forward: Option<&Zone> = None;
    for zone in zones {
        if let Some(covering) = forward.filter(|covering| zone.first_return < covering.last_call) {
            return Err(overlap(covering, zone));
        }
        if zone.is_forward() {
            forward = Some(zone);
        }
    }
    Ok(())
}

fn overlap(a: &Zone, b: &Zone) -> Conflict {
    Conflict::Zones([a, b].map(|zone| Bounds { returned: zone.first_return, called: zone.last_call }))
}

/// The blocks in the order of their zones; each cluster's write, then its reads in the order of their calls.
pub(super) fn write_down(clusters: &Clusters, line: &Timeline, blocks: &Blocks) -> Vec<u32> {
    let mut place = vec![NONE; clusters.clusters.len()];
    let mut length = 0;
    for cluster in blocks.zones.iter().flat_map(|zone| blocks.chain(zone.root)) {
        place[cluster as usize] = length;
        length += clusters.clusters[cluster as usize].reads + u32::from(cluster != 0);
    }
    let mut view = vec![NONE; length as usize];
    // The place of a write is the first of its cluster; the reads, met in the order of their calls, follow it.
    for (index, cluster) in clusters.clusters.iter().enumerate().skip(1) {
        if place[index] != NONE {
            view[place[index] as usize] = cluster.writer;
            place[index] += 1;
        }
    }
    for item in 0..line.len() {
        let of = clusters.of[item as usize];
        if of >= NOWHERE || clusters.is_writer(item) {
            continue;
        }
        view[place[of as usize] as usize] = item;
        place[of as usize] += 1;
    }
    view
}
