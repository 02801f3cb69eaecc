//! What the searches know of a history: steps with their constraints, and how much work is left.

use crate::limits::{Charged, Meter};
use crate::sort;

/// A stale read is looked for at most this many steps before its start.
const LAG: usize = 200;

/// What a step may do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// It must happen, and it changes nothing.
    Observes,
    /// It must happen.
    Changes,
    /// It may happen or not. It is the predecessor of no step.
    Optional,
}

/// An operation or a transaction.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub role: Role,
    /// Its predecessor: the step that its process did before. That has a smaller number.
    pub after: Option<u32>,
    /// It comes after all steps that end before this time.
    pub start: i64,
    pub end: i64,
    /// When it probably happened.
    pub due: i64,
}

impl Step {
    /// A step that is due in the middle of its interval, or at its start if it has no end.
    pub(super) fn new(role: Role, after: Option<u32>, start: i64, end: i64) -> Self {
        Self { role, after, start, end, due: if end == i64::MAX { start } else { start.midpoint(end) } }
    }

    /// This step without times.
    pub(super) fn untimed(self, due: i64) -> Self {
        Self { start: i64::MIN, end: i64::MAX, due, ..self }
    }
}

/// The steps of a store that writes in real time and reads from replicas that lag.
pub(super) fn with_stale_reads(steps: &[Step]) -> Vec<Step> {
    let starts = sort::sorted(steps.iter().map(|step| step.start), |start| start);
    let earlier = |start| starts[starts.partition_point(|&other| other < start).saturating_sub(LAG)];
    let stale = |step: &Step| Step {
        start: if step.role == Role::Observes { earlier(step.start) } else { step.start },
        ..*step
    };
    steps.iter().map(stale).collect()
}

/// The steps without times, due in the order in which they were recorded. `None` if that is mostly one process after the other.
pub(super) fn by_lines(steps: &[Step], lines: &[u32]) -> Option<Vec<Step>> {
    let follows =
        |(step, line): &(&Step, &u32)| step.after.is_some_and(|before| lines[before as usize] + 1 == **line);
    let is_mixed = 4 * steps.iter().zip(lines).filter(follows).count() < 3 * steps.len();
    is_mixed.then(|| steps.iter().zip(lines).map(|(step, &line)| step.untimed(line.into())).collect())
}

/// The steps without times, due as if all processes began and ended together and worked evenly.
pub(super) fn by_shares(steps: &[Step]) -> Vec<Step> {
    // For each step the first of its process and its own place there, and for the first ones the length of the process.
    let (mut places, mut lengths) = (Vec::<(usize, i64)>::new(), vec![0; steps.len()]);
    for (own, step) in steps.iter().enumerate() {
        let (first, before) = step.after.map_or((own, 0), |before| places[before as usize]);
        places.push((first, before + 1));
        lengths[first] = before + 1;
    }
    steps
        .iter()
        .zip(places)
        .map(|(step, (first, place))| step.untimed((place << 30) / (lengths[first] + 1)))
        .collect()
}

/// Whether an order has all steps that must happen, none twice, and respects times and predecessors. O(n).
pub(super) fn is_allowed(steps: &[Step], order: &[u32]) -> bool {
    let (mut done, mut now) = (vec![false; steps.len()], i64::MIN);
    let fits = |&number: &u32| {
        let step = steps[number as usize];
        now = now.max(step.start);
        now <= step.end
            && step.after.is_none_or(|before| done[before as usize])
            && !std::mem::replace(&mut done[number as usize], true)
    };
    order.iter().all(fits) && steps.iter().zip(done).all(|(step, done)| done || step.role == Role::Optional)
}

/// A hash of a number. Sums of such hashes are hashes of sets.
pub(super) fn scattered(number: u32) -> u64 {
    let hash = (u64::from(number) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let hash = (hash ^ hash >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash ^ hash >> 32
}

/// The work that counts as one step of an allowance.
const REPORTED_STEP: u64 = 16;

/// A search goes on while it makes progress. A unit of work is about one look at a step.
pub(super) struct Effort<'a> {
    pub work: u64,
    reported: u64,
    /// The work that may be done without progress. The total limit is 16 times as much.
    patience: u64,
    /// The least distance from the goal so far, and the work at that moment.
    pub best: (usize, u64),
    /// Whether the result is still needed.
    pub is_needed: &'a dyn Fn() -> bool,
    charged: Charged<'a>,
    meter: &'a Meter,
}

impl<'a> Effort<'a> {
    pub(super) fn new(patience: u64, meter: &'a Meter) -> Self {
        Self {
            work: 0,
            reported: 0,
            patience,
            best: (usize::MAX, 0),
            is_needed: &|| true,
            charged: Charged::new(meter),
            meter,
        }
    }

    /// The effort of another search that gets only a share of the patience.
    pub(super) fn share(&self, share: u64) -> Self {
        Self { is_needed: self.is_needed, ..Self::new(self.patience / share, self.meter) }
    }

    /// `None` if a search must give up, given its distance from the goal and the bytes that it holds.
    pub(super) fn go_on(&mut self, distance: usize, bytes: usize) -> Option<()> {
        if distance < self.best.0 {
            self.best = (distance, self.work);
        }
        let unreported = self.work - std::mem::replace(&mut self.reported, self.work);
        self.meter.report_steps((unreported / REPORTED_STEP) as usize);
        self.meter.check().and_then(|()| self.charged.now(bytes)).ok()?;
        (self.work - self.best.1 <= self.patience && self.work / 16 <= self.patience && (self.is_needed)())
            .then_some(())
    }
}
