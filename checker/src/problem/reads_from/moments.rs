//! When each operation probably took effect.
//!
//! Procedures begin with the order of these moments, and repair it. The fewer operations are out of place, the less there is to
//! repair. The moments never affect a verdict.

mod counted;

use super::{Kind, NONE, Registers, Stuck, UNKNOWN, walk};
use crate::history::{Function, History, OpId, Outcome};
use tribunal_base::threads;

/// So few operations are quick to repair from any order.
const FEW: usize = 64;

/// A moment for each node. Moments grow along a process. That of a synchronisation operation lies within its recorded times.
#[derive(Debug)]
pub(crate) struct Moments(Vec<i64>);

impl Moments {
    /// The recorded moments, unless the recording is a concatenation of logs. Then they follow from the written values, or from
    /// who read from whom.
    pub(crate) fn new(history: &History, registers: &Registers) -> Self {
        let mut moments = Self(recorded(history, registers));

        let are_binding = history.is_timed() && registers.kind.contains(&Kind::Sync);
        if registers.len() > FEW && !are_binding && moments.are_misleading(registers) {
            if let Some(by_values) = counted::moments(history, registers) {
                moments = Self(by_values);
            } else if let Some(depths) = causal_depths(registers).map(Self)
                && (!registers.sources.open.is_empty()
                    || depths.distances(registers) < moments.distances(registers))
            {
                return depths;
            }
        }

        moments.delay_unanswered_writes(registers);
        moments
    }

    /// The places of the nodes in an order that extends program order.
    pub(crate) fn of_order(order: &[u32]) -> Self {
        let mut moments = vec![0; order.len()];
        for (place, &node) in (0..).zip(order) {
            moments[node as usize] = place;
        }
        Self(moments)
    }

    #[inline]
    pub(crate) fn of(&self, node: u32) -> i64 {
        self.0[node as usize]
    }

    pub(crate) fn as_slice(&self) -> &[i64] {
        &self.0
    }

    /// All nodes by their moments.
    pub(crate) fn order(&self) -> Vec<u32> {
        threads::order_of(&self.0)
    }

    /// Whether reads return the future about as much as the past. A sample is enough to tell.
    fn are_misleading(&self, registers: &Registers) -> bool {
        let (mut ahead, mut behind) = (0, 0);
        for node in registers.nodes().step_by((registers.len() / 1024) | 1) {
            let source = registers.source(node);
            if source < UNKNOWN {
                let side = if self.of(source) > self.of(node) { &mut ahead } else { &mut behind };
                *side += u128::from(self.of(source).abs_diff(self.of(node)));
            }
        }

        4 * ahead > behind || !registers.sources.open.is_empty() && !self.interleave(registers)
    }

    /// How far a sample of the reads is from its sources. Short sessions have too few causes to tell when they began.
    fn distances(&self, registers: &Registers) -> usize {
        let sample = registers.nodes().step_by((registers.len() / 4096) | 1);
        let sorted = crate::sort::sorted(sample.clone().map(|node| self.of(node)), |moment| moment);
        let distance = |read: u32| {
            let (own, other) = (self.of(read), self.of(registers.source(read)));
            sorted.partition_point(|&moment| moment <= own.max(other))
                - sorted.partition_point(|&moment| moment < own.min(other))
        };
        sample.filter(|&node| registers.source(node) < UNKNOWN).map(distance).sum()
    }

    /// Whether any two processes were recorded side by side.
    fn interleave(&self, registers: &Registers) -> bool {
        let chains = &registers.chains;
        let ranges = (0..chains.len()).map(|chain| chains.range(chain)).filter(|range| range.len() > 1);
        let spans =
            crate::sort::sorted(ranges.map(|range| (range.start, range.end - 1)), |span| self.of(span.0));
        spans.windows(2).any(|pair| self.of(pair[1].0) < self.of(pair[0].1))
    }

    /// A write that timed out may take effect much later. It is put just before its first reader.
    fn delay_unanswered_writes(&mut self, registers: &Registers) {
        if registers.unanswered.not_any() {
            return;
        }

        // It may have been called while its predecessor was running.
        for node in registers.unanswered.iter_ones() {
            let previous = self.0.get(registers.previous(node as u32) as usize);
            self.0[node] = self.0[node].max(previous.copied().unwrap_or(i64::MIN));
        }

        let mut first_reads = rustc_hash::FxHashMap::default();
        for node in registers.nodes() {
            let source = registers.source(node);
            if source < UNKNOWN && registers.is_unanswered(source) {
                let first = first_reads.entry(source).or_insert(i64::MAX);
                *first = self.of(node).min(*first);
            }
        }

        for (write, read) in first_reads {
            self.0[write as usize] = self.of(write).max(read.saturating_sub(1));
        }
    }
}

/// The recorded moment of each node. Without times, an operation lasts until the next one of its process, in the order of the input.
fn recorded(history: &History, registers: &Registers) -> Vec<i64> {
    if !history.is_timed() {
        let mut moments = threads::tabulate(registers.len(), |node| {
            let is_last = registers.chains.range(registers.chains.of(node as u32)).end as usize == node + 1;
            let (op, next) = (registers.op[node], registers.op[node + usize::from(!is_last)]);
            within(history, op, op.0.into(), next.0.into())
        });
        if registers.len() > FEW {
            end_holds_early(history, registers, &mut moments);
        }
        return moments;
    }

    // An end that includes the clock error may lie after the next operations of its process.
    let error = if history.is_widened() { history.clock_error() } else { 0 };
    let moment = |op: OpId| {
        within(history, op, history.start(op), history.end(op).saturating_sub(error).max(history.start(op)))
    };
    if 2 * registers.len() < history.len() {
        return threads::tabulate(registers.len(), |node| moment(registers.op[node]));
    }

    // The nodes jump through the history, which is cheaper in one column than in four.
    let by_op = threads::tabulate(history.len(), |op| moment(OpId::from_index(op)));
    threads::tabulate(registers.len(), |node| by_op[registers.op[node].index()])
}

/// Without times, a release may be logged after the next holder has begun. The last access under the lock cannot, so the hold ends there.
fn end_holds_early(history: &History, registers: &Registers, moments: &mut [i64]) {
    for node in registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync) {
        let previous = registers.chains.previous(node);
        if previous == NONE || history.function(registers.op(node)) != Function::Release {
            continue;
        }

        if registers.kind(previous) != Kind::Sync {
            moments[previous as usize] = registers.op(previous).0.into();
        }
        moments[node as usize] = moments[previous as usize];
    }
}

/// A release takes effect at its start. An acquire may have waited long, so it takes effect at its end. Other operations lie in between.
fn within(history: &History, op: OpId, start: i64, end: i64) -> i64 {
    match history.function(op) {
        _ if history.outcome(op) == Outcome::Info => start,
        Function::Release => start,
        Function::Acquire => end,
        _ => start.midpoint(end),
    }
}

/// Moments from program order and reads-from alone, unless these have a cycle. An operation on which another process depends is
/// as late as it can be, because a new process does not show when it began. The others are as early as they can be.
fn causal_depths(registers: &Registers) -> Option<Vec<i64>> {
    let causes = |node: u32| {
        [registers.chains.previous(node), registers.source(node)].into_iter().filter(|&cause| cause < UNKNOWN)
    };
    let earliest = |depths: &[i64], node: u32| causes(node).map(|cause| depths[cause as usize] + 1).max();

    let mut order = Vec::with_capacity(registers.len());
    let mut depths = vec![0; registers.len()];
    let visit = |node: u32| -> Result<(), Stuck> {
        depths[node as usize] = earliest(&depths, node).unwrap_or(0);
        order.push(node);
        Ok(())
    };
    walk(&registers.chains, |node, visited| causes(node).find(|&cause| !visited.contains(cause)), visit)
        .ok()?;

    let mut is_needed = vec![false; registers.len()];
    for &node in order.iter().rev() {
        let previous = if is_needed[node as usize] { registers.chains.previous(node) } else { NONE };
        for cause in causes(node) {
            let is_foreign = registers.chains.of(cause) != registers.chains.of(node);
            let latest = depths[node as usize] - 1;
            let cause = cause as usize;
            if is_needed[cause] {
                depths[cause] = depths[cause].min(latest);
            } else if is_foreign || cause == previous as usize {
                is_needed[cause] = true;
                depths[cause] = latest;
            }
        }
    }

    for &node in &order {
        depths[node as usize] = depths[node as usize].max(earliest(&depths, node).unwrap_or(0));
    }
    Some(depths)
}
