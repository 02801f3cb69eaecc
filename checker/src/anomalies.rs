//! Counts the reads of registers that returned an old value. `docs/anomalies.md` has the definitions.
//!
//! Each kind asks the same of a read: is a write that is newer than its source in some set? "Newer" is a union of a few orders, and
//! each is a `ranking` in which the newer writes are a range. So the kinds are found ranking by ranking:
//!
//! | module | finds | by |
//! | --- | --- | --- |
//! | `stale` | stale reads | the earliest end in the range |
//! | `own` | read-your-writes, monotonic-reads | the highest rank that the session has written or read |
//! | `learned` | monotonic-writes, writes-follow-reads, the rest of causal | sweeps over windows of the causal `graph` |
//!
//! The writes that are newer than one of unknown outcome may be several ranges. Then monotonic-reads needs the sweeps too.

mod accesses;
mod graph;
mod learned;
mod own;
mod ranking;
mod sources;
mod stale;
mod summary;

pub use sources::{early_reads, prepare, unexplained_reads};

use crate::engine::{Options, SuspectKeys};
use crate::history::History;
use crate::limits::{Meter, Stop, within};
use crate::model::Model;
use crate::problem::plan::Plan;
use crate::spec::{SpecKind, as_registers};
use AnomalyKind::{Causal, MonotonicReads, MonotonicWrites, ReadYourWrites, Stale, WritesFollowReads};
use accesses::Accesses;
use graph::Graph;
use ranking::Ranking;
use tribunal_base::threads::{in_pool, join_for};
use tribunal_history::anomalies::{Anomalies, AnomalyKind};

/// An upper estimate of all tables, in bytes for each operation.
const BYTES: usize = 160;

/// The further bytes for each read of a write of unknown outcome.
const BYTES_OF_SIGHTING: usize = 200;

/// The steps of a brief count: this many for each operation, and some more.
const BRIEF: (u64, u64) = (64, 1 << 24);

/// What to count.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// Other kinds are left out of the result.
    pub kinds: &'a [AnomalyKind],
    /// The result has the data for charts.
    pub is_detailed: bool,
    /// Nobody has asked for the counts, so they get a linear budget.
    pub is_brief: bool,
}

impl Request<'_> {
    /// All that a profile shows.
    pub const FULL: Self = Self { kinds: &AnomalyKind::ALL, is_detailed: true, is_brief: false };
}

/// The anomalies of a history, and the limit that has prevented their count, if one has. `None` unless it has reads of registers.
pub fn count(
    history: &History,
    request: Request<'_>,
    options: &Options,
) -> Option<(Anomalies, Option<Stop>)> {
    let plain = as_registers(history);
    let spec = options.spec.filter(|_| plain.is_none());
    let (Plan::Direct(task) | Plan::Clocked(task) | Plan::Supposed(task), _) =
        Plan::new(plain.as_ref().unwrap_or(history), Model::Fifo, spec).ok()?;
    if task.spec != SpecKind::Register {
        return None;
    }

    let budget = if request.is_brief { BRIEF.0 * history.len() as u64 + BRIEF.1 } else { u64::MAX };
    let meter = Meter::start(&options.limits).with_work(budget);
    let mut anomalies = Anomalies::default();
    let work = || fill(&mut anomalies, history, &task.history, request, &meter);
    let done = within(&options.limits, || in_pool(options.limits.threads, work));

    let stop = done.unwrap_or_else(Err).err();
    (anomalies.reads > 0 || stop.is_some()).then_some((anomalies, stop))
}

/// `registers` is the history as plain registers, operation for operation.
fn fill(
    anomalies: &mut Anomalies,
    history: &History,
    registers: &History,
    request: Request<'_>,
    meter: &Meter,
) -> Result<(), Stop> {
    meter.check()?;
    meter.charge(BYTES.saturating_mul(history.len()))?;
    let accesses = Accesses::of(registers, anomalies);
    meter.charge(BYTES_OF_SIGHTING.saturating_mul(accesses.sightings.len()))?;

    let mut kinds = Vec::new();
    for &kind in request.kinds {
        match obstacle(history, anomalies, kind) {
            Some(reason) => _ = anomalies.unmeasured.insert(kind, reason.into()),
            None => kinds.push(kind),
        }
    }

    if !kinds.is_empty() {
        // A linearizable key has no stale read, and a linearizable history has no anomaly at all.
        let marks = match SuspectKeys::known(registers) {
            Some(keys) if keys.is_empty() => Marks::none(&accesses),
            Some(keys) if kinds == [Stale] => mark(&accesses.on_keys(&keys), &kinds, meter)?,
            _ => mark(&accesses, &kinds, meter)?,
        };
        summary::add(anomalies, history, &accesses, &marks, Request { kinds: &kinds, ..request });
    }
    Ok(())
}

/// Why a kind cannot be measured.
fn obstacle(history: &History, anomalies: &Anomalies, kind: AnomalyKind) -> Option<&'static str> {
    if history.first_impossible().is_some() {
        Some("a response is impossible")
    } else if anomalies.counted == 0 {
        Some("no read has a value that names one write")
    } else if kind == Stale && !history.is_timed() {
        Some("the history has no times")
    } else if kind != Stale && history.lacks_clients() {
        Some("the history has no clients")
    } else {
        // Lanes would hide what a client has done in its other lanes.
        let needs_sessions = kind != Stale || history.clock_error() > 0;
        (needs_sessions && !history.lanes().is_empty()).then_some("a client has several calls in flight")
    }
}

/// What is wrong with each access.
struct Marks {
    /// In the order of [`AnomalyKind::ALL`].
    kinds: Vec<[bool; AnomalyKind::ALL.len()]>,
    /// For a stale read: the end of the earliest write that it missed.
    missed_since: Vec<i64>,
}

impl Marks {
    fn none(accesses: &Accesses<'_>) -> Self {
        Self { kinds: vec![Default::default(); accesses.len()], missed_since: vec![0; accesses.len()] }
    }

    #[inline]
    fn set_if(&mut self, read: u32, kind: AnomalyKind, is_anomaly: bool) {
        if is_anomaly {
            let kinds = &mut self.kinds[read as usize];
            kinds[kind as usize] = true;
            kinds[Causal as usize] |= kind != Stale;
        }
    }

    #[inline]
    fn has_any(&self, read: u32) -> bool {
        self.has(read, Stale) || self.has(read, Causal)
    }

    #[inline]
    fn has(&self, read: u32, kind: AnomalyKind) -> bool {
        self.kinds[read as usize][kind as usize]
    }
}

/// Marks all anomalies of these kinds, and maybe some of others.
fn mark(accesses: &Accesses<'_>, kinds: &[AnomalyKind], meter: &Meter) -> Result<Marks, Stop> {
    let wants = |some: &[AnomalyKind]| some.iter().any(|kind| kinds.contains(kind));
    let mut marks = Marks::none(accesses);

    let mark_directly = |ranking: Ranking| {
        meter.check()?;
        if wants(&[Stale]) {
            stale::mark(accesses, &ranking, &mut marks);
        }
        if wants(&[ReadYourWrites, MonotonicReads, Causal]) {
            own::mark(accesses, &ranking, &mut marks);
        }
        Ok(ranking)
    };

    // The graph takes about as long as all that can be done without it.
    let wants_learned = wants(&[MonotonicWrites, WritesFollowReads, Causal]);
    let (rankings, mut graph) = join_for(
        accesses.len(),
        || Ranking::all(accesses).map(mark_directly).collect::<Result<Vec<_>, Stop>>(),
        || wants_learned.then(|| Graph::of(accesses)),
    );

    for ranking in rankings? {
        if wants_learned || !ranking.scattered.is_empty() && wants(&[MonotonicReads]) {
            let graph = graph.get_or_insert_with(|| Graph::of(accesses));
            let learned = learned::Learned::new(accesses, graph, &ranking);
            if wants_learned {
                learned.mark(&mut marks, meter)?;
            }
            learned.mark_scattered(&mut marks, meter)?;
        }
    }
    Ok(marks)
}
