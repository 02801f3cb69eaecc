//! Makes random scenarios that keep the user's rules.

use super::erased::Boxed;
use super::orders::{Finishes, can_finish};
use super::roles::Filter;
use super::scenario::{Phase, Scenario, Step};
use tribunal_base::sort::Sort;
use tribunal_checker::spec::SequentialSpec;

/// The operations before and after the parallel phase. With roles, each thread has some after it.
const BEFORE: usize = 2;
const AFTER: usize = 3;
const AFTER_EACH: usize = 2;

/// How often an operation is drawn for a place before the place stays empty.
const ROUNDS: u64 = 32;

/// Asks a workload for one operation for each of `threads`.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The seed of the scenario.
    pub(super) seed: u64,
    /// Operations that break a rule are drawn again, in a later round. The rounds of a scenario must fit together.
    pub(super) round: u64,
    pub(super) threads: &'a [u32],
    /// The first this many operations are to fill the object.
    pub(super) filling: usize,
}

impl Request<'_> {
    /// The seed of this round.
    pub(super) fn round_seed(&self) -> u64 {
        self.seed.wrapping_add(self.round << 32)
    }
}

/// An operation that may have simpler forms, as in proptest's `ValueTree`.
pub(super) trait Drawn<Op> {
    fn current(&self) -> Op;

    /// Returns whether the operation has become simpler.
    fn simplify(&mut self) -> bool {
        false
    }

    /// Undoes a part of the last simplification. Returns whether that was possible.
    fn complicate(&mut self) -> bool {
        false
    }
}

/// An operation without simpler forms.
pub(super) fn fixed<Op: Clone + 'static>(op: Op) -> Box<dyn Drawn<Op>> {
    struct Fixed<Op>(Op);

    impl<Op: Clone> Drawn<Op> for Fixed<Op> {
        fn current(&self) -> Op {
            self.0.clone()
        }
    }
    Box::new(Fixed(op))
}

/// Answers a request with some of these operations.
pub(super) fn choose(operations: &[Boxed], request: &Request<'_>) -> Vec<Box<dyn Drawn<Boxed>>> {
    let mut random = fastrand::Rng::with_seed(request.round_seed());
    request.threads.iter().map(|_| fixed(operations[random.usize(..operations.len())].clone())).collect()
}

pub(super) type Draw<'a> = dyn Fn(&Request<'_>) -> Vec<Box<dyn Drawn<Boxed>>> + 'a;

/// Where an operation may go once it is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Freedom {
    /// It was drawn for a thread. It may name that thread, or rely on its earlier calls.
    OwnThread,
    /// It was drawn without regard to its place, but the spec may forbid it in some states.
    AnyThread,
    /// Any thread may call it in any state.
    Unconstrained,
}

/// A scenario that can be shrunk. Its entries are in the order of the scenario's steps.
pub(super) struct Draft<Op>(pub(super) Vec<Entry<Op>>);

pub(super) struct Entry<Op> {
    pub(super) step: Step<Op>,
    pub(super) drawn: Box<dyn Drawn<Op>>,
}

impl<Op: Clone> Draft<Op> {
    pub(super) fn steps(&self) -> Vec<Step<Op>> {
        self.0.iter().map(|entry| entry.step.clone()).collect()
    }

    pub(super) fn scenario(&self) -> Scenario<Op> {
        Scenario::of(self.steps())
    }

    pub(super) fn sort(&mut self) {
        self.0.sort_by_rank_of(|entry| entry.step.rank());
    }

    /// Removes calls of the phases up to `last` that could wait for ever. A thread cannot be ended from outside, so each such call
    /// would leave one behind. Calls still wait for each other, and one that is not woken then stalls its run.
    pub(super) fn remove_endless_waits<S: SequentialSpec<Op = Op>>(
        &mut self,
        spec: &S,
        last: Phase,
    ) -> Finishes {
        loop {
            match can_finish(spec, &self.scenario()) {
                Finishes::NotAt(step) if self.0[step].step.phase <= last => self.0.remove(step),
                finishes => return finishes,
            };
        }
    }
}

/// What a scenario may contain.
pub(super) struct Rules<'a, Op> {
    /// What each thread owns, if there are roles.
    pub(super) owners: Option<Vec<Filter<Op>>>,
    pub(super) only: &'a [Filter<Op>],
    pub(super) once: &'a [Filter<Op>],
}

impl<Op> Rules<'_, Op> {
    pub(super) fn owns(&self, thread: u32, op: &Op) -> bool {
        let Some(owners) = &self.owners else { return true };
        thread.checked_sub(1).and_then(|index| owners.get(index as usize)).is_some_and(|owns| owns(op))
    }

    /// Whether a thread may do an operation in a scenario that has these others.
    pub(super) fn allows<'a>(
        &self,
        thread: u32,
        op: &Op,
        others: &(impl Iterator<Item = &'a Op> + Clone),
    ) -> bool
    where
        Op: 'a,
    {
        self.owns(thread, op)
            && self.only.iter().all(|only| only(op))
            && self.once.iter().all(|once| !once(op) || !others.clone().any(|other| once(other)))
    }
}

/// The size of a scenario.
#[derive(Clone, Copy)]
pub(super) struct Shape {
    /// Without roles, the threads of the parallel phase.
    pub(super) threads: usize,
    pub(super) operations: usize,
    pub(super) filling: usize,
}

pub(super) fn generate(draw: &Draw<'_>, rules: &Rules<'_, Boxed>, shape: Shape, seed: u64) -> Draft<Boxed> {
    let mut random = fastrand::Rng::with_seed(!seed);
    let filler = rules.owners.as_ref().filter(|_| shape.filling > 0).map_or(0, |owners| {
        let first = draw(&Request { seed, round: 0, threads: &[1], filling: 1 });
        let owner = owners.iter().position(|owns| first.iter().all(|drawn| owns(&drawn.current())));
        owner.map_or(1, |index| index as u32 + 1)
    });
    let mut places = vec![(Phase::Before, filler); shape.filling];
    places.extend(places_of(shape, rules.owners.as_ref().map(Vec::len), &mut random));
    let threads: Vec<u32> = places.iter().map(|&(_, thread)| thread).collect();

    // An operation that may run only once goes to the first place that draws it. That should be anywhere in the parallel phase.
    let mut empty: Vec<usize> = (0..places.len()).collect();
    random.shuffle(&mut empty);
    empty.sort_by_rank_of(|&place| places[place].0 != Phase::Parallel);

    let mut entries: Vec<Option<Entry<Boxed>>> = places.iter().map(|_| None).collect();
    for round in 0..ROUNDS {
        let request = Request { seed, round, threads: &threads, filling: shape.filling };
        let mut drawn: Vec<_> = draw(&request).into_iter().map(Some).collect();

        empty.retain(|&place| {
            let Some(drawn) = drawn.get_mut(place).and_then(Option::take) else { return false };
            let ((phase, thread), op) = (places[place], drawn.current());

            let is_allowed = rules.allows(thread, &op, &entries.iter().flatten().map(|entry| &entry.step.op));
            entries[place] = is_allowed.then_some(Entry { step: Step { phase, thread, op }, drawn });
            !is_allowed
        });
        if empty.is_empty() {
            break;
        }
    }

    let mut draft = Draft(entries.into_iter().flatten().collect());
    draft.sort();
    draft
}

/// The threads take turns in the parallel phase, as they roughly will when they run. Without roles, thread 0 does the rest.
fn places_of(shape: Shape, role_threads: Option<usize>, random: &mut fastrand::Rng) -> Vec<(Phase, u32)> {
    let threads: Vec<u32> = (1..).take(role_threads.unwrap_or(shape.threads)).collect();
    let (before, after) = match role_threads {
        None => (0, vec![0; AFTER]),
        Some(_) => {
            let mut order = threads.clone();
            random.shuffle(&mut order);
            let after = order.iter().flat_map(|&thread| [thread; AFTER_EACH]).collect();
            (threads[random.usize(..threads.len())], after)
        }
    };

    let parallel = threads.repeat(shape.operations).into_iter().map(|thread| (Phase::Parallel, thread));
    let after = after.into_iter().map(|thread| (Phase::After, thread));
    [(Phase::Before, before); BEFORE].into_iter().chain(parallel).chain(after).collect()
}

/// A number of operations to fill an object with, up to `most`. It is usually just below a size at which tables grow: a power of
/// two, or three quarters or seven eighths of one.
pub(super) fn filling(most: usize, random: &mut fastrand::Rng) -> usize {
    let power = 1_usize << random.u32(2..=most.max(4).ilog2());
    let limit = match random.u8(..6) {
        0 => random.usize(..=most),
        1 => power - power / 4,
        2 => power - power / 8,
        _ => power,
    };
    limit.saturating_sub(random.usize(..3)).min(most)
}
