//! Checks one order after another against the causal past of each transaction.
//!
//! Problem: each order must put all versions of a key that a reader saw before the version that it got. Going through all pasts
//! takes much longer than making an order.
//!
//! Algorithm: check the first order against all pasts, and remember the contradictions. The next order respects them, and differs
//! in only a few places. So only two versions of a key that changed places can be wrong now:
//!
//! ```text
//! last order  … a … b …      this order  … b … a …      wrong if somebody who saw a was returned b
//! ```
//!
//! Correctness: two versions that did not change places were checked with the last order, and all its contradictions are known.
//! If they are too many to store, the next order is checked against all pasts again.
//!
//! Complexity: O(n · sessions) the first time, then O(n log n).

use super::{Chain, Order, Quick};
use crate::engine::clocks::Clocks;
use crate::history::TransactionOutcome;
use tribunal_base::threads;

/// What is known of the last order.
pub(super) struct Causal {
    clocks: Clocks,
    /// The places of the transactions, if all contradictions of that order are known.
    last: Option<Vec<u32>>,
}

/// A version of a key that came before another version, and now comes after it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Swapped {
    key: u32,
    /// The writer of the version that now comes first.
    before: u32,
    behind: u32,
}

impl Causal {
    /// Pasts do not depend on the order, as long as each version is installed before it is read.
    pub(super) fn new(quick: &Quick<'_>) -> Self {
        Self { clocks: Clocks::of_reads(quick.scene, &quick.order), last: None }
    }

    /// The contradictions of an order that fixes all earlier contradictions. Returns `None` if no order can fix them.
    pub(super) fn wrong(&mut self, quick: &Quick<'_>) -> Option<Vec<Order>> {
        let swapped = self.last.as_deref().and_then(|last| self.swapped(quick, last));
        let (found, is_all) = match swapped {
            Some(found) => (found, true),
            None => self.whole(quick)?,
        };
        self.last = is_all.then(|| quick.place.clone());
        Some(found)
    }

    /// Contradictions among the versions that changed places. Returns `None` if that takes many steps, for example if one version
    /// has moved past all others.
    fn swapped(&self, quick: &Quick<'_>, last: &[u32]) -> Option<Vec<Order>> {
        let (history, sources) = (quick.scene.history, quick.scene.sources);
        // The writers of each key, each with the latest old place among the writers up to it.
        let mut lines: Vec<Vec<(u32, u32)>> = vec![Vec::new(); history.keys() as usize];
        let (mut swapped, mut left) = (Vec::new(), 8 * history.all_ops().len());
        for &behind in &quick.order {
            let place = last[behind as usize];
            for &key in quick.written.of(behind) {
                let line = &mut lines[key as usize];
                for &(before, _) in line.iter().rev().take_while(|(_, latest)| *latest > place) {
                    left = left.checked_sub(1)?;
                    if last[before as usize] > place {
                        swapped.push(Swapped { key, before, behind });
                    }
                }
                let latest = line.last().map_or(place, |(_, latest)| place.max(*latest));
                line.push((behind, latest));
            }
        }
        swapped.sort_unstable();
        let mut found = Vec::new();
        for of_key in swapped.chunk_by(|one, other| one.key == other.key) {
            for read in &sources.reads[sources.reads_of(of_key[0].key)] {
                let returned = sources.writer(read.source);
                let from = of_key.partition_point(|swapped| swapped.before < returned);
                if history.outcome(read.transaction) != TransactionOutcome::Committed {
                    continue;
                }
                for swapped in of_key[from..].iter().take_while(|swapped| swapped.before == returned) {
                    left = left.checked_sub(1)?;
                    if self.clocks.sees(read.transaction, swapped.behind) {
                        found.push((swapped.behind, returned));
                    }
                }
            }
        }
        Some(found)
    }

    /// The contradictions, at least one for each wrong read, and whether the list is complete. Sessions are processed in
    /// parallel.
    fn whole(&self, quick: &Quick<'_>) -> Option<(Vec<Order>, bool)> {
        let (clocks, history) = (&self.clocks, quick.scene.history);
        let room = || (vec![0; history.keys() as usize], vec![0; clocks.width()]);
        let chains: Vec<Chain> =
            (0..clocks.width() as u32).map(|chain| quick.chain(clocks.of(chain))).collect();
        let found = threads::map_with(history.sessions() as usize, room, |(latest, seen), session| {
            latest.fill(0);
            seen.fill(0);
            let mut found = Vec::new();
            let mut left = 8 * history.all_ops().len() / history.sessions() as usize;
            for &transaction in clocks.of(session as u32) {
                if history.outcome(transaction) != TransactionOutcome::Committed {
                    continue;
                }
                for (chain, (&now, seen)) in
                    chains.iter().zip(clocks.before(transaction).iter().zip(&mut *seen))
                {
                    if *seen < now {
                        let [from, to] = [*seen, now].map(|at| chain.first[at as usize] as usize);
                        for &(key, place) in &chain.written[from..to] {
                            let latest: &mut u32 = &mut latest[key as usize];
                            *latest = place.max(*latest);
                        }
                        *seen = now;
                    }
                }
                for (key, returned) in quick.reads(transaction) {
                    let count = found.len();
                    quick.hold(latest[key as usize], returned, &mut found)?;
                    if found.len() > count {
                        left = self.others(quick, (transaction, key, returned), left, &mut found);
                    }
                }
            }
            Some((found, left > 0))
        });
        let found: Vec<(Vec<Order>, bool)> = found.into_iter().collect::<Option<_>>()?;
        let is_all = found.iter().all(|(_, is_all)| *is_all);
        Some((found.into_iter().flat_map(|(found, _)| found).collect(), is_all))
    }

    /// Finds all versions of a key that a reader saw, and that come after the version that it got. Takes at most the remaining
    /// steps, and returns how many are left.
    fn others(
        &self,
        quick: &Quick<'_>,
        (reader, key, returned): (u32, u32, u32),
        left: usize,
        found: &mut Vec<Order>,
    ) -> usize {
        let sources = quick.scene.sources;
        let versions = sources.versions_of(key).skip(1);
        let left = left.saturating_sub(versions.len());
        if left > 0 {
            let writers = versions.map(|version| sources.writer(version));
            let behind = writers.filter(|&writer| quick.place(writer) > quick.place(returned));
            let seen = behind.filter(|&writer| self.clocks.sees(reader, writer));
            found.extend(seen.map(|writer| (writer, returned)));
        }
        left
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Trial;
    use crate::engine::witness::quick::{ROUNDS, written};
    use crate::history::{Builder, History, NIL, TransactionOutcome};
    use crate::level::Level;

    /// A history of a store in which some writes arrive late. Most are legal in some order, but few in the order of their ends.
    fn history(seed: u64) -> History {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut below = |bound: u64| random.u64(..bound);
        let (mut builder, mut state) = (Builder::new(), [NIL; 4]);
        let mut free = [0_i64; 9];
        for value in 1..60 {
            let session = below(9) as usize;
            let (start, end) = (free[session], free[session].max(10 * value) + below(200) as i64);
            free[session] = end + 1;
            builder.begin(session as u32, TransactionOutcome::Committed, Some((start, end)));
            for _ in 0..2 {
                let key = below(4) as usize;
                builder.read(key as u32, state[key]);
            }
            let key = below(4) as usize;
            builder.write(key as u32, value as u64);
            state[key] = value as u64;
        }
        builder.finish().unwrap()
    }

    #[test]
    fn what_changed_places_tells_all_that_is_wrong() {
        let (mut later, mut ended) = (0, 0);
        for seed in 0..300 {
            let history = history(seed);
            let trial = Trial::new(&history).unwrap();
            let scene = trial.scene(Level::from_name("transactional-causal").unwrap());
            let written = written(scene);
            let (mut known, mut causal) = (Vec::new(), None);
            for round in 0..ROUNDS {
                let Some(quick) = Quick::new(scene, &written, &known) else { break };
                let causal = causal.get_or_insert_with(|| Causal::new(&quick));
                let Some(mut found) = causal.wrong(&quick) else { break };
                let mut expected = Vec::new();
                let sources = scene.sources;
                let reads = (0..history.keys())
                    .flat_map(|key| sources.reads_of(key).map(move |at| (key, sources.reads[at])));
                for (key, read) in reads {
                    let returned = sources.writer(read.source);
                    let writers = sources.versions_of(key).skip(1).map(|version| sources.writer(version));
                    let seen = writers.filter(|&writer| causal.clocks.sees(read.transaction, writer));
                    let behind = seen.filter(|&writer| quick.place(writer) > quick.place(returned));
                    expected.extend(behind.map(|writer| (writer, returned)));
                }
                for orders in [&mut found, &mut expected] {
                    orders.sort_unstable();
                    orders.dedup();
                }
                assert_eq!(found, expected, "round {round} of {seed}");
                if found.is_empty() {
                    ended += 1;
                    break;
                }
                later += usize::from(round > 0);
                known.extend(found);
            }
        }
        assert!(later > 10 && ended > 100, "{later} {ended}");
    }

    #[test]
    fn a_version_that_moved_past_all_others_is_left_to_the_whole() {
        let (count, mut builder) = (400_u32, Builder::new());
        for value in 0..count {
            builder.begin(value % 2, TransactionOutcome::Committed, None);
            builder.write(0, u64::from(value));
        }
        let history = builder.finish().unwrap();
        let trial = Trial::new(&history).unwrap();
        let scene = trial.scene(Level::from_name("transactional-causal").unwrap());
        let written = written(scene);
        let quick = Quick::new(scene, &written, &[]).unwrap();
        let causal = Causal::new(&quick);
        assert_eq!(causal.swapped(&quick, &quick.place), Some(Vec::new()));
        let mut last = quick.place.clone();
        last[quick.order[0] as usize] = count + 1;
        assert_eq!(causal.swapped(&quick, &last), None);
    }
}
