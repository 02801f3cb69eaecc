//! fifo and causal (CM) where reads-from is known and there is no cas: every process's view, in parallel.
//!
//! ```text
//! q   W(x)1 ── W(x)2
//! p   R(x)2 ── R(x)1     both writes have the level of the first read, W(x)1 by way of W(x)2. The second read
//!                        says that W(x)2 → W(x)1: a cycle
//! ```

use super::levels::{Broken, Levels};
use super::linear_extension::linear_extension;
use super::trace::trace;
use super::vector_clocks::{causal_cycle, reads_from};
use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::scope::Scope;
use crate::evidence::{View, Witness};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Before, Halt, Kind, Moments, Pasts, Registers, Runs};
use crate::sync;

const METHOD: &str = "saturation";

/// A step of a [window](super::timeline) takes about as long as this many counters of a vector.
const COUNTERS: usize = 4;

/// Decides the scope's model, which is fifo or causal. For each operation, vectors take a counter for each chain, and windows take
/// a step for each process that is alive. The cheaper of the two is used.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    if registers.chains.len() > 2 * COUNTERS {
        let moments = Moments::new(scope.history, registers);
        if registers.chains.len() > COUNTERS * moments.live_chains(registers) {
            return super::timeline::decide(scope, registers, &moments, meter);
        }
    }

    let by_vectors = if scope.model == Model::Causal { causal } else { fifo };
    by_vectors(scope, registers, &Runs::new(registers), meter)
}

/// fifo. Every source must be known, and no node a cas.
fn fifo(scope: Scope<'_>, registers: &Registers, runs: &Runs, meter: &Meter) -> Result<Finding, Stop> {
    let before = Before::Program(&registers.chains);
    match each_view(registers, runs, before, meter)? {
        Some((chain, broken)) => refute(scope, registers, runs, before, chain, &broken, meter),
        None => {
            let views = witness(scope, registers, runs, before, meter)?;
            Ok(Finding::holds(views.map_or(Witness::Omitted, Witness::Views), METHOD))
        }
    }
}

/// causal (CM). Every source must be known, and no node a cas.
fn causal(scope: Scope<'_>, registers: &Registers, runs: &Runs, meter: &Meter) -> Result<Finding, Stop> {
    let pasts = match Pasts::new(registers, meter) {
        Ok(pasts) => pasts,
        Err(Halt::Stop(stop)) => return Err(stop),
        Err(Halt::Stuck) => return causal_cycle(registers, meter),
    };
    let before = Before::Causal(&registers.chains, &pasts);
    let finding = match each_view(registers, runs, before, meter)? {
        Some((chain, broken)) => refute(scope, registers, runs, before, chain, &broken, meter)?,
        None => {
            let views = witness(scope, registers, runs, before, meter)?;
            Finding::holds(
                views.map_or(Witness::Omitted, |views| Witness::Causal {
                    views,
                    reads_from: reads_from(registers),
                }),
                METHOD,
            )
        }
    };
    pasts.refund(meter);
    Ok(finding)
}

/// For each process without a view, the nodes from which that follows. The model is fifo, or causal if `causes` is set. Then the
/// causal order must have no cycle.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn conflicts(registers: &Registers, causes: bool, meter: &Meter) -> Result<Vec<Vec<u32>>, Stop> {
    let pasts = match causes.then(|| Pasts::new(registers, meter)).transpose() {
        Ok(pasts) => pasts,
        Err(Halt::Stop(stop)) => return Err(stop),
        Err(Halt::Stuck) => return Ok(Vec::new()),
    };
    let chains = &registers.chains;
    let before = pasts.as_ref().map_or(Before::Program(chains), |pasts| Before::Causal(chains, pasts));
    let runs = Runs::new(registers);
    let readers = readers(registers);
    let found =
        sync::try_map(readers.len(), |reader| trace(registers, &runs, before, readers[reader], meter));
    if let Some(pasts) = pasts {
        pasts.refund(meter);
    }
    found.map(|nodes| nodes.into_iter().filter(|nodes| !nodes.is_empty()).collect())
}

/// The chains with reads.
fn readers(registers: &Registers) -> Vec<usize> {
    let chains = &registers.chains;
    let reads = |&chain: &usize| chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
    (0..chains.len()).filter(reads).collect()
}

/// The first chain that has no view, and why.
fn each_view(
    registers: &Registers,
    runs: &Runs,
    before: Before<'_>,
    meter: &Meter,
) -> Result<Option<(usize, Broken)>, Stop> {
    let readers = readers(registers);
    let judge = |reader: usize| -> Option<Result<(usize, Broken), Stop>> {
        let chain = readers[reader];
        let outcome = Levels::new(registers, runs, before, chain, meter).and_then(|mut levels| {
            let broken = levels.saturate(meter)?;
            levels.refund(meter);
            Ok(broken)
        });
        outcome.map(|broken| broken.map(|broken| (chain, broken))).transpose()
    };
    sync::find_first(readers.len(), judge).transpose()
}

/// The views, unless they are too long.
fn witness(
    scope: Scope<'_>,
    registers: &Registers,
    runs: &Runs,
    before: Before<'_>,
    meter: &Meter,
) -> Result<Option<Vec<View>>, Stop> {
    let readers = readers(registers);
    let writes = registers.nodes().filter(|&node| registers.kind(node).writes()).count();
    if !scope.wants_witness() || writes.saturating_mul(readers.len()) > MOST_ENTRIES {
        return Ok(None);
    }
    let view = |reader: usize| {
        let chain = readers[reader];
        let mut levels = Levels::new(registers, runs, before, chain, meter)?;
        levels.saturate(meter)?;
        let order = registers.ops(&linear_extension(registers, &mut levels));
        levels.refund(meter);
        Ok(View { process: Some(registers.chains.process(chain)), key: None, order })
    };
    sync::try_map(readers.len(), view).map(Some)
}

/// The evidence that a process has no view: as few operations as possible from which that follows.
fn refute(
    scope: Scope<'_>,
    registers: &Registers,
    runs: &Runs,
    before: Before<'_>,
    chain: usize,
    broken: &Broken,
    meter: &Meter,
) -> Result<Finding, Stop> {
    if let &Broken::Initial { read, write } = broken
        && before.holds(write, read)
    {
        return Ok(super::vector_clocks::stale_initial(registers, read, write));
    }
    if !scope.evidence {
        return Ok(Finding::suspects(Vec::new(), METHOD));
    }
    let nodes = trace(registers, runs, before, chain, meter)?;
    Ok(Finding::suspects(registers.ops(&nodes), METHOD))
}
