//! The least and the greatest sum that a read of a counter may have, and the increments that it therefore saw or missed.

use crate::engine::finding::Finding;
use crate::evidence::OneStep;
use crate::model::Guarantees;
use crate::problem::replicated::ops;
use crate::sort;
use crate::spec::SpecKind;
use crate::spec::replicated::{Action, Events};
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;

/// Of the increments that a sum needs, only the latest so many are named. The earlier ones mostly follow from them.
const NAMED: usize = 32;

/// The sum of the negative and that of the positive amounts of some increments.
#[derive(Clone, Copy, Default)]
struct Spread {
    down: i128,
    up: i128,
}

impl Spread {
    /// Counts an amount once more, or with -1 once less.
    fn count(&mut self, amount: i128, times: i128) {
        *if amount < 0 { &mut self.down } else { &mut self.up } += times * amount;
    }

    fn allows(self, sum: i128) -> bool {
        (self.down..=self.up).contains(&sum)
    }
}

/// Sums along program order. They are empty for other data types.
#[derive(Default)]
pub(super) struct Sums {
    /// By key.
    totals: Vec<Spread>,
    /// By event: the sum of the increments of its process and key that are visible wherever the event is.
    through: Vec<i128>,
    /// By increment: the sum of those that are invisible wherever it is.
    onward: Vec<i128>,
    /// The increments of each key by descending `onward`.
    by_onward: Csr,
}

impl Sums {
    pub(super) fn new(events: &Events, set: Guarantees) -> Self {
        if events.spec != SpecKind::Counter {
            return Self::default();
        }
        let mut totals = vec![Spread::default(); events.of_key.rows()];
        let (mut through, mut onward) = (Vec::new(), vec![0; events.all.len()]);
        let mut running: FxHashMap<(u32, u32), i128> = FxHashMap::default();

        for event in &events.all {
            let earlier = running.entry((event.process, event.key)).or_default();
            let guarantee =
                if event.is_update() { Guarantees::MONOTONIC_WRITES } else { Guarantees::READ_YOUR_WRITES };
            through.push(event.amount() + if set.contains(guarantee) { *earlier } else { 0 });

            *earlier += if event.is_certain { event.amount() } else { 0 };
            totals[event.key as usize].count(event.amount(), 1);
        }

        running.clear();
        for (event, onward) in events.all.iter().zip(&mut onward).rev() {
            let later = running.entry((event.process, event.key)).or_default();
            *later += event.amount();
            *onward = if event.is_certain && set.contains(Guarantees::MONOTONIC_WRITES) {
                *later
            } else {
                event.amount()
            };
        }

        let mut by_onward = events.of_key.clone();
        for key in 0..by_onward.rows() as u32 {
            sort::by(by_onward.of_mut(key), |&a, &b| onward[b as usize].cmp(&onward[a as usize]));
        }
        Self { totals, through, onward, by_onward }
    }

    pub(super) fn only_grows(&self, key: u32) -> bool {
        self.totals[key as usize].down == 0
    }

    pub(super) fn through(&self, event: u32) -> i128 {
        self.through[event as usize]
    }

    /// Increments without which the others do not reach the sum of a read.
    pub(super) fn needed(&self, events: &Events, read: u32, sum: i128) -> impl Iterator<Item = u32> {
        let key = events[read].key;
        let increments = if self.only_grows(key) { self.by_onward.of(key) } else { &[] };

        let spare = self.totals[key as usize].up - sum;
        let needed =
            &increments[..increments.partition_point(|&update| self.onward[update as usize] > spare)];
        needed.iter().rev().take(NAMED).copied().filter(move |&update| events[update].op != events[read].op)
    }

    /// The first read whose sum is out of bounds, by itself or after the previous read of its process.
    pub(super) fn out_of_bounds(&self, events: &Events, set: Guarantees) -> Option<Finding> {
        if events.spec != SpecKind::Counter {
            return None;
        }
        let sees_own = set.contains(Guarantees::READ_YOUR_WRITES);
        let misses_later = set.contains(Guarantees::WRITES_FOLLOW_READS);

        // By process and key: the increments that its next read may see or miss, and its last read with the sum.
        let mut sessions = FxHashMap::default();
        for event in &events.all {
            let total = self.totals[event.key as usize];
            let (free, _) = sessions.entry((event.process, event.key)).or_insert((total, None));
            free.count(event.amount(), -i128::from(misses_later));
        }

        events.numbers().zip(&events.all).find_map(|(number, event)| {
            let (free, last) = sessions.get_mut(&(event.process, event.key))?;
            let Action::Sum(sum) = event.action else {
                free.count(
                    event.amount(),
                    i128::from(misses_later) - i128::from(sees_own && event.is_certain),
                );
                return None;
            };

            let follows = |&(earlier, then): &(u32, i128)| match sees_own && misses_later {
                true => free.allows(sum - then - (self.through(number) - self.through(earlier))),
                false => self.totals[event.key as usize].allows(sum - then),
            };
            let earlier = last.replace((number, sum)).filter(|_| set.contains(Guarantees::MONOTONIC_READS));
            let with = match free.allows(sum - self.through(number)) {
                true => Some(earlier.filter(|earlier| !follows(earlier))?.0),
                false => None,
            };
            Some(Finding::one_step(OneStep::WrongSum, event.op, ops(events, with)).by("saturation"))
        })
    }
}
