//! slow where reads-from is known and there is no cas.
//!
//! Problem: for each process p and key x, a view of all writes to x and p's reads of x that respects program order among
//! the operations on x.
//!
//! Algorithm: visit p's operations on x in order. Keep the latest write that the view has reached (`now`) and, for each chain,
//! how many of its writes to x are in the view already. A read of `now` is fine. A read of a write that is not in the view yet
//! adds that chain's writes up to it. A read of a write that is in the view, but is not `now`, goes back, which is a violation.
//! So is a read of the initial value once any write is in the view.
//!
//! ```text
//! Q   W(x)1 ── W(x)2
//! P   R(x)2 ── R(x)1          R(x)2 takes both writes into the view, so R(x)1 goes back
//! ```
//!
//! Correct: all writes to x that are in when p reads w must be before w. If w was in before and the view stands at w' ≠ w,
//! then w is before w' (it was in when p read or wrote w') and w' before w: a cycle. Otherwise the view just
//! described is legal; the writes that are never in come last.
//!
//! Complexity: linear, except for sorting each process's operations by key.

use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::reads_from::saturation::explain::{self, InView};
use crate::engine::scope::Scope;
use crate::evidence::{Edge, Refutation, View, Why, Witness};
use crate::history::KeyId;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Chains, INITIAL, Kind, NONE, Registers, Runs};
use crate::sort;
use tribunal_base::sort::Sort;

/// slow. Every source must be known, and no node a cas.
pub(crate) fn slow(
    scope: Scope<'_>,
    registers: &Registers,
    runs: &Runs,
    meter: &Meter,
) -> Result<Finding, Stop> {
    let chains = &registers.chains;
    let mut entries = 0;
    let mut views = scope.evidence.then(Vec::new);
    let mut scan = Scan::new(chains);
    for chain in 0..chains.len() {
        meter.check()?;
        let own = sort::sorted(chains.range(chain), |node| registers.key(node));
        for part in own.chunk_by(|&a, &b| registers.key(a) == registers.key(b)) {
            if part.iter().all(|&node| registers.kind(node) != Kind::Read) {
                continue;
            }
            let key = registers.key(part[0]);
            let order = match scan.view(registers, runs, part) {
                Ok(order) => order,
                Err(back) => return Ok(refute(registers, back)),
            };
            entries += runs.writes(key).len() + part.len();
            views = views.filter(|_| entries <= MOST_ENTRIES);
            if let Some(views) = &mut views {
                let process = Some(chains.process(chain));
                let order = registers.ops(&scan.order(registers, runs, key, &order));
                views.push(View { process, key: Some(KeyId(key)), order });
            }
        }
    }
    Ok(Finding::holds(views.map_or(Witness::Omitted, Witness::Views)))
}

/// A read that goes back.
#[derive(Clone, Copy)]
enum Back {
    /// It reads the initial value after `write` is in the view. `by` shows that: it is the write itself or an earlier own read.
    Initial { read: u32, write: u32, by: u32 },
    /// It reads a write of its own that comes later.
    Future { read: u32 },
    /// It reads a write that `by` brought into the view before the view reached `now` (by that write or by a read of it).
    Older { read: u32, by: u32, now: InView },
}

/// A step of a view: an own operation, after the writes of a chain that it takes in.
struct Step {
    own: u32,
    takes: Option<(usize, u32)>,
}

/// How much of each chain is in the view, for one process and key at a time.
struct Scan<'a> {
    chains: &'a Chains,
    /// By chain: the end of the part in the view, and the own operation that added it. Valid if the stamp is the current one.
    inside: Vec<(u32, u32, u32)>,
    stamp: u32,
}

impl<'a> Scan<'a> {
    fn new(chains: &'a Chains) -> Self {
        Self { chains, inside: vec![(0, NONE, 0); chains.len()], stamp: 0 }
    }

    /// The view's steps.
    fn view(&mut self, registers: &Registers, runs: &Runs, part: &[u32]) -> Result<Vec<Step>, Back> {
        self.stamp += 1;
        let own = self.chains.of(part[0]);
        let mut now = InView { write: INITIAL, by: NONE };
        let mut any: Option<(u32, u32)> = None;
        let mut steps = Vec::new();
        for &node in part {
            let mut takes = None;
            if registers.kind(node).writes() {
                now = InView { write: node, by: node };
                self.inside[own] = (node + 1, node, self.stamp);
                any = any.or(Some((node, node)));
            } else {
                let source = registers.source(node);
                if let (INITIAL, Some((write, by))) = (source, any) {
                    return Err(Back::Initial { read: node, write, by });
                }
                if source != now.write && source != INITIAL {
                    takes = Some(self.take(registers, runs, node, now)?);
                    any = any.or(Some((source, node)));
                }
                now = InView { write: source, by: node };
            }
            steps.push(Step { own: node, takes });
        }
        Ok(steps)
    }

    fn take(
        &mut self,
        registers: &Registers,
        runs: &Runs,
        read: u32,
        now: InView,
    ) -> Result<(usize, u32), Back> {
        let source = registers.source(read);
        let chain = self.chains.of(source);
        if self.chains.ordered(read, source) {
            return Err(Back::Future { read });
        }
        let (end, by, stamp) = self.inside[chain];
        if stamp == self.stamp && source < end {
            return Err(Back::Older { read, by, now });
        }
        self.inside[chain] = (source + 1, read, self.stamp);
        // What is before a chain of one `info` write: the earlier writes of its process to the key.
        let parent = self.chains.parent(chain);
        if parent != NONE {
            let home = self.chains.of(parent);
            let mut parents = runs.of_key(registers.key(read)).filter(|&run| runs.chain(run) == home);
            if let Some(run) = parents.next() {
                let writes = runs.of_run(run);
                if let Some(last) = writes.partition_point(|&write| write <= parent).checked_sub(1) {
                    self.bring(home, writes[last], read);
                }
            }
        }
        Ok((chain, source + 1))
    }

    fn bring(&mut self, chain: usize, write: u32, read: u32) {
        let (end, _, stamp) = self.inside[chain];
        if stamp != self.stamp || end <= write {
            self.inside[chain] = (write + 1, read, self.stamp);
        }
    }

    /// The view in full.
    fn order(&self, registers: &Registers, runs: &Runs, key: u32, steps: &[Step]) -> Vec<u32> {
        let all: Vec<usize> = runs.of_key(key).collect();
        // A prefix of each chain's writes to the key is placed.
        let mut placed = vec![0; all.len()];
        let mut order = Vec::new();
        let mut place_run = |order: &mut Vec<u32>, chain: usize, end: u32| {
            let Ok(run) = all.binary_search_by_key(&chain, |&run| runs.chain(run)) else { return };
            let before = order.len();
            order.extend(runs.of_run(all[run])[placed[run]..].iter().take_while(|&&write| write < end));
            placed[run] += order.len() - before;
        };
        let mut place_to = |order: &mut Vec<u32>, chain: usize, end: u32, own: usize| {
            let parent = self.chains.parent(chain);
            let home = (parent != NONE).then(|| self.chains.of(parent)).filter(|&home| home != own);
            let mut both = [Some((chain, end)), home.map(|home| (home, parent + 1))];
            both.sort_by_rank();
            both.into_iter().flatten().for_each(|(chain, end)| place_run(order, chain, end));
        };
        let own = steps.first().map_or(0, |step| self.chains.of(step.own));
        for step in steps {
            if let Some((chain, end)) = step.takes {
                place_to(&mut order, chain, end, own);
            }
            if registers.kind(step.own).writes() {
                place_to(&mut order, own, step.own + 1, own);
            } else {
                order.push(step.own);
            }
        }
        for &run in &all {
            place_to(&mut order, runs.chain(run), u32::MAX, own);
        }
        order
    }
}

fn refute(registers: &Registers, back: Back) -> Finding {
    let op = |node: u32| registers.op(node);
    match back {
        Back::Initial { read, write, by } if write == by => explain::stale_initial(registers, read, write),
        Back::Initial { read, write, by } => explain::reads_initial(registers, &[write, by, read]),
        Back::Future { read } => {
            let source = registers.source(read);
            let edges = vec![
                Edge { from: op(read), to: op(source), why: Why::ProgramOrder },
                Edge { from: op(source), to: op(read), why: Why::ReadsFrom },
            ];
            Finding::broken(Refutation::Cycle { edges, lemmas: Vec::new() })
        }
        Back::Older { read, by, now } => {
            let source = InView { write: registers.source(read), by };
            explain::going_back(registers, source, now, read)
        }
    }
}
