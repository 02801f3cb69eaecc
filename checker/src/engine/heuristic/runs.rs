//! One legal order of the logs of a few threads, without times. A real thread runs alone for a while, so the order has few switches.
//!
//! # Algorithm
//! This is a best-first search over prefixes of the order. A prefix is extended by a *run*: one thread continues until it is blocked.
//! It may have been interrupted earlier, so the run may also end before any of its last writes.
//!
//! ```text
//! P   W(x)1 W(y)2 ┊ R(x)3     P's own log shows that it was interrupted between its two accesses to x
//! Q   R(y)2 W(x)3
//! ```
//!
//! A prefix costs more with each switch, and less the likelier the [rests](outlook) of the logs are. A wrong run may fit by chance, and
//! then has countless variants. So similar prefixes form a *group*, and each visit makes a group dearer. Where the [search] stalls all
//! the same, it takes back its last runs, and starts again with another price for a switch.
//!
//! # Why it is correct
//! A run takes only the next operation of a thread, and only if that is legal. Scores and hashes merely select among such prefixes,
//! and the order is replayed. If the search finds none, nothing follows.
//!
//! # Complexity
//! Linear where the reads leave little choice. It gives up when its visits outgrow its progress.

mod logs;
mod outlook;
mod search;

use super::steps::scattered;
use crate::history::{History, OpId};
use crate::limits::{Charged, Meter, Stop};
use crate::problem::reads_from::Registers;
use logs::{Logs, Run};
use outlook::Outlook;
use search::Search;

/// With more threads than this, the search succeeds only if they rarely switch.
const FEW_THREADS: usize = 4;
const RARELY: f64 = 0.1;
const MOST_THREADS: usize = 64;

/// The visits without progress that end an attempt. This and the next three were fitted to recorded and simulated threads.
const PATIENCE: usize = 10_000;

/// About so many runs are then taken back. Both grow while the attempts fail at one place.
const BACK: usize = 20;

/// What the attempts add to the cost that a switch has by its rate, one after the other.
const SURCHARGES: [f64; 6] = [0.5, -0.5, 1.0, 0.0, 1.5, -1.0];

/// The visits of all attempts, for each operation of the longest prefix.
const VISITS_EACH: usize = 256;

/// Whether a history consists of the logs of a few threads, one after the other, and has no times.
pub(crate) fn applies(history: &History) -> bool {
    let changes = history
        .ops()
        .zip(history.ops().skip(1))
        .filter(|&(op, next)| history.process(op) != history.process(next));
    !history.is_timed()
        && history.process_count() <= MOST_THREADS
        && changes.count() < history.process_count()
}

/// A legal order of all nodes that extends program order, and in which no two holds of a lock overlap. No node may be a mismatched cas.
///
/// # Errors
/// The limit that was reached, or [`Stop::Budget`].
pub(crate) fn order(
    history: &History,
    registers: &Registers,
    meter: &Meter,
) -> Result<Option<Vec<OpId>>, Stop> {
    if registers.unanswered.any() || history.has_latest() {
        return Ok(None);
    }

    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Logs::BYTES)?;
    let logs = &Logs::new(history, registers);

    let outlook = &Outlook::new(logs);
    if logs.threads() > FEW_THREADS && outlook.switch_rate > RARELY {
        return Ok(None);
    }

    let Some(runs) = find_runs(logs, outlook, meter)? else { return Ok(None) };
    let mut state = logs.start.clone();
    let nodes: Vec<u32> = runs.into_iter().flat_map(|run| logs.repeat(&mut state, run)).collect();
    Ok(Some(registers.ops(&nodes)).filter(|order| order.len() == registers.len() && is_legal(history, order)))
}

fn find_runs(logs: &Logs, outlook: &Outlook, meter: &Meter) -> Result<Option<Vec<Run>>, Stop> {
    let mut runs = Vec::new();
    let (mut visits, mut furthest, mut failures) = (0, 0, 0);

    for (attempt, surcharge) in (0..).zip(SURCHARGES.into_iter().cycle()) {
        // Other hashes lead to other choices among equally good prefixes.
        let mut start = logs.start.clone();
        start.hash = scattered(attempt);
        let kept = runs.iter().map(|&run| logs.repeat(&mut start, run).len()).sum();
        meter.spend(kept)?;

        let mut search = Search::new(logs, outlook, surcharge - outlook.switch_rate.ln());
        runs.extend(search.run(start, PATIENCE + PATIENCE * failures / 4, meter)?);
        if search.missing == 0 {
            return Ok(Some(runs));
        }

        let placed = logs.len() - search.missing as usize;
        failures = if placed > furthest + 2 * BACK { 1 } else { failures + 1 };
        furthest = furthest.max(placed);
        visits += search.visits();
        if kept == 0 && search.is_exhausted() || visits > VISITS_EACH * furthest {
            break;
        }

        let back = BACK / 2 + scattered(attempt) as u16 as usize % (BACK + BACK * failures / 2);
        runs.truncate(runs.len().saturating_sub(back));
    }
    Ok(None)
}

/// Replays the recorded values.
fn is_legal(history: &History, order: &[OpId]) -> bool {
    let mut written = vec![None; history.key_count()];
    order.iter().all(|&op| {
        let Some(key) = history.micro(op).key() else { return true };
        let effect = history.effect(op);
        let held = written[key.index()].unwrap_or_else(|| history.initial(key));

        written[key.index()] = effect.left.or(Some(held));
        effect.found.is_none_or(|found| found == held)
    })
}
