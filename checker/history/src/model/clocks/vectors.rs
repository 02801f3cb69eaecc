//! What happened before what, by the vector clocks of operations.

use crate::history::{Datum, Function, History, OpId, Outcome, ProcessId};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// The order that vector clocks give the operations of a history.
#[derive(Clone, Debug)]
pub struct HappenedBefore {
    /// All operations, each after those that happened before it.
    pub order: Vec<OpId>,
    sources: FxHashMap<OpId, Vec<OpId>>,
}

/// A count for some processes, sorted by process.
type Vector = Vec<(ProcessId, i64)>;

fn entry(vector: &Vector, process: ProcessId) -> i64 {
    vector.binary_search_by_key(&process, |entry| entry.0).map_or(0, |at| vector[at].1)
}

impl HappenedBefore {
    /// Reads the clocks of a history. Entries of processes without operations add nothing, and are left out.
    ///
    /// # Errors
    /// If they are not valid vector clocks of the clients. The text says where that shows.
    pub fn of(history: &History) -> Result<Self, String> {
        let processes = || (0..history.process_count()).map(ProcessId::from_index);
        let place = |op: OpId| history.place(op).unwrap_or_else(|| format!("operation {op}"));
        let names: FxHashMap<_, _> =
            processes().map(|one| (history.values().plain(history.process_name(one)), one)).collect();
        let vector = |op: OpId| {
            let Datum::Map(entries) = history.values().get(history.stamp(op).clock?)? else { return None };
            let count = |count: &Datum| if let Datum::Int(count @ 1..) = count { Some(*count) } else { None };
            let mut vector: Vector =
                entries.iter().filter_map(|(name, of)| Some((*names.get(&**name)?, count(of)?))).collect();
            vector.sort_by_rank();
            Some(vector)
        };
        let vectors: Vec<Vector> = history.ops().map(|op| vector(op).unwrap_or_default()).collect();
        let count = |op: OpId, process| entry(&vectors[op.index()], process);
        let knows = |later: OpId, earlier: OpId| {
            count(later, history.process(earlier)) >= count(earlier, history.process(earlier))
        };
        let covers = |later: OpId, earlier: OpId| match !knows(earlier, later)
            && vectors[earlier.index()].iter().all(|&(process, least)| count(later, process) >= least)
        {
            true => Ok(()),
            false => Err(format!(
                "the clock on {} is not above that on {}, which came before it",
                place(later),
                place(earlier)
            )),
        };
        // An operation that failed, or may still happen, comes before nothing.
        let is_source = |op: &OpId| history.stamp(*op).clock.is_some() && history.outcome(*op) == Outcome::Ok;
        let rows: Vec<Vec<OpId>> = processes()
            .map(|one| history.program_order(one).iter().copied().filter(is_source).collect())
            .collect();
        let (mut sources, mut order) = (FxHashMap::default(), Vec::with_capacity(history.len()));
        for own in processes() {
            let (mut last, mut sum) = (None, 0_i128);
            for &op in history.program_order(own) {
                if history.stamp(op).clock.is_some() && history.outcome(op) != Outcome::Fail {
                    if count(op, own) == 0 {
                        return Err(format!("the clock on {} has no entry for its own process", place(op)));
                    }
                    let latest = |&(process, known): &(ProcessId, i64)| {
                        let row = &rows[process.index()];
                        row[..row.partition_point(|&other| count(other, process) <= known)]
                            .last()
                            .copied()
                            .filter(|_| process != own)
                    };
                    let is_new = |&other: &OpId| last.is_none_or(|last| !knows(last, other));
                    let news: Vec<OpId> =
                        vectors[op.index()].iter().filter_map(latest).filter(is_new).collect();
                    news.iter().chain(&last).try_for_each(|&earlier| covers(op, earlier))?;
                    let is_direct =
                        |&one: &OpId| !news.iter().any(|&other| other != one && knows(other, one));
                    sources.extend(
                        (!news.is_empty()).then(|| (op, news.iter().copied().filter(is_direct).collect())),
                    );
                    (last, sum) =
                        (Some(op), vectors[op.index()].iter().map(|entry| i128::from(entry.1)).sum());
                }
                order.push((sum, order.len(), op));
            }
        }
        order.sort_unstable();
        Ok(Self { order: order.into_iter().map(|place| place.2).collect(), sources })
    }

    /// The operations of other processes that happened just before this one. Together with program order, they imply all the
    /// rest.
    #[must_use]
    pub fn sources(&self, op: OpId) -> &[OpId] {
        self.sources.get(&op).map_or(&[], Vec::as_slice)
    }

    /// For each write in turn, its pairs with the latest writes to its key that happened before it.
    pub(super) fn replacements(&self, history: &History) -> Vec<(OpId, OpId)> {
        // The past of an operation has, for some processes, the place in the order of the last operation that it knows.
        let mut pasts = vec![FxHashMap::<ProcessId, usize>::default(); history.len()];
        let mut last: Vec<Option<OpId>> = vec![None; history.process_count()];
        let mut writes: FxHashMap<_, Vec<usize>> = FxHashMap::default();
        let mut pairs = Vec::new();

        for (place, &op) in self.order.iter().enumerate() {
            let own = history.process(op);
            let mut past = FxHashMap::from_iter([(own, place)]);
            for earlier in self.sources(op).iter().copied().chain(last[own.index()].replace(op)) {
                for (&process, &known) in &pasts[earlier.index()] {
                    past.entry(process).and_modify(|most| *most = known.max(*most)).or_insert(known);
                }
            }

            if history.function(op) == Function::Write && history.outcome(op) != Outcome::Fail {
                let key = history.micro(op).key();
                let latest = past.iter().filter_map(|(&process, &known)| {
                    let places = writes.get(&(process, key))?;
                    places[..places.partition_point(|&write| write <= known)].last().copied()
                });
                let mut latest: Vec<usize> = latest.collect();
                latest.sort_unstable();

                while let Some(write) = latest.pop().map(|place| self.order[place]) {
                    pairs.push((write, op));
                    let known = &pasts[write.index()];
                    latest.retain(|other| known.get(&history.process(self.order[*other])) < Some(other));
                }
                if history.outcome(op) == Outcome::Ok {
                    writes.entry((own, key)).or_default().push(place);
                }
            }
            pasts[op.index()] = past;
        }
        pairs
    }
}
