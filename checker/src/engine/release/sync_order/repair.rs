//! Finds an order of the synchronisation operations that explains the reads, by repairing one that nearly does.
//!
//! Problem: finding such an order may be NP-hard. But recorded histories nearly give it: the order of the input is wrong only
//! between concurrent operations.
//!
//! Algorithm: build an order, and find the [conflicts](super::attempt) between its happens-before and the reads. A conflict is an
//! impossible conjunction of *links*. A link says that a giving operation comes before a taking one. One link of each conflict
//! must go, which is a [clause](crate::engine::reads_from::saturation::clauses). The closer its two operations are in the input, the less it costs to turn
//! a link. The chosen turns become *wishes* when the next order is built. A link also goes if its release follows a hold that has
//! lapsed, so an acquire that timed out is first wished to have begun one.
//!
//! Correct: an order without conflicts is valid by the definition, however it was found. If program order and real time fix every
//! link of a conflict, no order explains the reads, which is a violation. Not complete: it gives up when many orders in a row
//! have no fewer conflicts than the best.
//!
//! Complexity: for each order that is tried, O(n log n) time and one [attempt].

use super::Saturation;
use super::attempt::attempt;
use super::build::{self, Deadlock, Wishes};
use super::constraints::whole_holds;
use super::forced::{Edge, graph};
use super::syncs::last_below;
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::arbiter::Conflict;
use crate::engine::reads_from::saturation::clauses::{Clauses, Literal};
use crate::engine::scope::Scope;
use crate::history::Function;
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::reads_from::{COMMON, NONE, clocks_of_keys};
use crate::spec::lock_rules::LockReply;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// How many orders are tried in a row without fewer conflicts than the best.
const PATIENCE: usize = 12;

/// How far news of one operation is followed on its way to another, in synchronisation operations for each chain.
const REACH: usize = 32;

/// An order of the synchronisation operations, and its conflicts.
pub(super) type Tried = (Vec<u32>, Vec<Conflict>);

/// A giving synchronisation operation that comes before a taking one.
type Link = (u32, u32);

impl Saturation<'_> {
    /// Builds an order of the synchronisation operations and repairs it, respecting the forced edges.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn repair(&self, mut tried: Option<Tried>, edges: &[Edge]) -> Result<Option<Finding>, Stop> {
        let Self { scope, registers, syncs, moments, likely, meter, .. } = *self;
        let mut clauses = Clauses::default();
        let forced = graph(scope, registers, syncs, edges);
        let vertices = if scope.history.is_timed() { 2 * syncs.nodes.len() } else { syncs.nodes.len() };
        let (mut best, mut since) = (usize::MAX, 0);
        let mut lapses = FxHashSet::default();
        let mut confirmations = 0..PATIENCE;
        while since < PATIENCE {
            let (order, conflicts) = if let Some(tried) = tried.take() {
                tried
            } else {
                let literal = |wish| self.literal(wish, self.against(wish));
                let orders = &clauses.settle(vertices, &forced, syncs.nodes, literal, meter)?;
                let wishes = Wishes { orders, lapses: &lapses };
                let order = match build::order(scope, syncs, moments, edges, &wishes, meter)? {
                    Ok(order) => order,
                    Err(Deadlock(suspects)) if orders.is_empty() && !syncs.calls.is_plain => {
                        return self.confirm_briefly(&suspects);
                    }
                    Err(_) => return Ok(None),
                };
                match attempt(scope, syncs.calls, likely, &order, meter)? {
                    Ok(finding) => return Ok(Some(finding)),
                    Err(conflicts) => (order, conflicts),
                }
            };
            let order: Vec<usize> =
                syncs.calls.effective(&order).iter().map(|&sync| syncs.calls.rank(sync)).collect();
            let mut place = vec![NONE; syncs.nodes.len()];
            for (at, &rank) in (0..).zip(&order) {
                place[rank] = at;
            }
            since += 1;
            if conflicts.len() < best {
                (best, since) = (conflicts.len(), 0);
            }
            let tried_lapses = lapses.clone();
            for pairs in conflicts {
                meter.check()?;
                let found: Vec<_> = pairs.iter().map(|&(a, b)| self.links(&order, &place, a, b)).collect();
                let links: Vec<Link> = found.iter().flatten().flatten().copied().collect();
                let mut lapsing = links.iter().filter_map(|&(give, _)| self.acquire_behind(give, &place));
                if let Some(acquire) = lapsing.find(|acquire| !tried_lapses.contains(acquire)) {
                    lapses.insert(acquire);
                } else if !clauses.add(self.clause(&links)) && found.iter().all(Option::is_some) {
                    let suspects = self.nodes(&pairs, &links);
                    if syncs.calls.is_plain {
                        return Ok(Some(Finding::suspects(registers.ops(&suspects))));
                    }
                    if confirmations.next().is_some()
                        && let found @ Some(_) = self.confirm_briefly(&suspects)?
                    {
                        return Ok(found);
                    }
                }
            }
        }
        Ok(None)
    }

    /// An acquire that timed out, after whose lapse the next effective release from `give` on would hand over nothing.
    fn acquire_behind(&self, give: u32, place: &[u32]) -> Option<u32> {
        let calls = self.syncs.calls;
        let (earlier, later) = calls.nodes.split_at(calls.rank(give));
        let is_own = |&node: &u32| calls.of(node).user == calls.of(give).user;

        let mut next = later.iter().copied().take(REACH).filter(is_own);
        let release = next
            .find(|&node| calls.of(node).function == Function::Release && place[calls.rank(node)] != NONE)?;
        let before = earlier.iter().chain(&later[..calls.rank(release) - earlier.len()]).rev().copied();
        let mut since_grant =
            before.take(REACH * REACH).filter(is_own).take_while(|&node| !calls.of(node).is_grant());
        since_grant.find(|&node| calls.of(node).reply == LockReply::Unknown && calls.lapse(node).is_some())
    }

    /// A conflict of processes with themselves. It is cheap to find, and no order of the synchronisation operations repairs it.
    pub(super) fn alone(&self) -> Result<Option<Finding>, Stop> {
        let Self { scope, registers, syncs, likely, meter, .. } = *self;
        let conflicts = attempt(Scope { evidence: false, ..scope }, syncs.calls, likely, &[], meter)?.err();
        let nodes = conflicts.iter().flatten().map(|pairs| self.nodes(pairs, &[]));
        Ok(nodes.min_by_key(Vec::len).map(|nodes| Finding::suspects(registers.ops(&nodes))))
    }

    /// The links by which one operation on a key happens before another; none within a process. `None` if there are too many to
    /// list, because then no single link matters.
    fn links(&self, order: &[usize], place: &[u32], a: u32, b: u32) -> Option<Vec<Link>> {
        let Self { scope, registers, syncs, .. } = *self;
        let chains = &registers.chains;
        if chains.ordered(a, b) || registers.source(b) == a {
            return Some(Vec::new());
        }

        // A write of unknown outcome knows what its process knew when it was called.
        let lock = clock_of_key(self, b);
        let b = Some(chains.parent(chains.of(b))).filter(|&parent| parent != NONE).unwrap_or(b);
        let (from, to) = (chains.of(a), chains.of(b));
        if scope.model == Model::Release {
            return self.relayed(order, place, a, b);
        }
        // It is enough to use the first giving operation after `a` and the last taking operation before `b`.
        let give = syncs
            .gives
            .of(lock)
            .find(|gives| gives.0 == from)
            .and_then(|(_, gives)| gives.get(gives.partition_point(|&give| give < a)).copied());
        let take = if lock == COMMON {
            syncs.gives.of(lock).find(|gives| gives.0 == to).and_then(|(_, syncs)| last_below(syncs, b + 1))
        } else {
            syncs.takes(lock).find(|of| of.0 == to).and_then(|(_, takes)| last_below(takes, b + 1))
        };
        give.zip(take).map(|link| vec![link])
    }

    /// The links by which news of `a` first reached `b`, from lock to lock.
    fn relayed(&self, order: &[usize], place: &[u32], a: u32, b: u32) -> Option<Vec<Link>> {
        let Self { registers, syncs, .. } = *self;
        let chains = &registers.chains;
        let (from, to) = (chains.of(a), chains.of(b));
        let start = syncs.nodes.partition_point(|&sync| sync < a);
        // For each chain, the link by which it knows. For each place, the operation that first brought the news there.
        let mut knows: FxHashMap<usize, Link> = FxHashMap::default();
        let mut told: FxHashMap<u32, u32> = FxHashMap::default();
        let reach = REACH * chains.len().max(REACH);
        let first = place[start..].iter().find(|&&place| place != NONE)?;
        for &rank in order[*first as usize..].iter().take(reach) {
            let Some(role) = syncs.roles[rank] else { continue };
            let sync = syncs.nodes[rank];
            let chain = chains.of(sync);
            if role.takes
                && chain != from
                && !knows.contains_key(&chain)
                && let Some(&give) = told.get(&role.place)
            {
                knows.insert(chain, (give, sync));
                if chain == to {
                    break;
                }
            }
            if role.gives && (chain == from && sync > a || knows.contains_key(&chain)) {
                told.entry(role.place).or_insert(sync);
            }
        }
        let (mut links, mut chain) = (Vec::new(), to);
        while chain != from {
            let link = *knows.get(&chain)?;
            links.push(link);
            chain = chains.of(link.0);
        }
        Some(links)
    }

    /// The nodes that take part in a conflict, with both ends of each hold.
    fn nodes(&self, pairs: &[(u32, u32)], links: &[Link]) -> Vec<u32> {
        let syncs = self.syncs;
        let mut nodes: Vec<u32> = pairs.iter().chain(links).flat_map(|&(a, b)| [a, b]).collect();
        nodes.extend(
            links.iter().flat_map(|&(a, b)| [a, b]).filter_map(|sync| syncs.partner(syncs.rank(sync))),
        );
        nodes.sort_by_rank();
        nodes.dedup();
        nodes
    }
}

fn clock_of_key(case: &Saturation<'_>, node: u32) -> u32 {
    clocks_of_keys(case.scope.history, case.scope.model)
        .get(case.registers.key(node) as usize)
        .copied()
        .unwrap_or(NONE)
}

impl Saturation<'_> {
    /// The clause that one of these links must go. Links that real time fixes are left out.
    fn clause(&self, links: &[Link]) -> Vec<Literal> {
        let Self { scope, registers, syncs, .. } = *self;
        let history = scope.history;
        let literal = |&(give, take): &Link| {
            let instead = whole_holds(registers, syncs, take, give);
            let (from, to) = (registers.op(instead.0), registers.op(instead.1));
            let possible = !history.is_timed() || history.end(to) >= history.start(from);
            possible.then(|| self.literal((give, take), instead))
        };
        links.iter().filter_map(literal).collect()
    }

    fn literal(&self, holds: Link, instead: Link) -> Literal {
        let at = |sync: u32| self.moments.of(sync);
        Literal { cost: at(holds.1).saturating_sub(at(holds.0)).max(1), holds, instead }
    }

    /// The opposite of a wish. It orders whole holds if the wish is about holds.
    fn against(&self, (from, to): Link) -> Link {
        let syncs = self.syncs;
        let partner = |sync: u32| syncs.partner(syncs.rank(sync));
        let same_lock = self.registers.key(from) == self.registers.key(to);
        match (partner(from), partner(to), syncs.holds(syncs.rank(from)), syncs.holds(syncs.rank(to))) {
            (Some(acquire), Some(release), None, Some(_)) if same_lock => (release, acquire),
            _ => (to, from),
        }
    }
}
