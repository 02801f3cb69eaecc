//! Repeats a search that found no serial order, or no order of snapshots and commits. For the other levels see [`orders`].
//!
//! Algorithm: compute all states that a store can reach, in the order of their progress, so that old ones can be forgotten. A state
//! holds who has committed, who has a snapshot that is still good, and the value of each key that will be read.
//!
//! Correctness: only the reads of the named transactions count. Of the others, only the writes remain that may have given these
//! reads their results. An order of the whole history is still an order after that, so if there is none now, there was none before.
//! The rules that drop states stand above their code.
//!
//! Complexity: O(n) for each state, within an [`Allowance`] and [`WORDS`].

mod orders;
mod script;

use crate::history::{Count, History, NEVER};
use crate::level::{Isolation, Level, Strength};
use rustc_hash::FxHashSet;
use script::{Change, Kind, Script, Wish};
use std::collections::BTreeMap;

/// What a search may spend.
#[derive(Clone, Copy)]
pub struct Allowance<'a> {
    /// A step looks at one operation.
    pub steps: u64,
    /// Is called from time to time.
    pub poll: &'a dyn Fn(),
}

impl Allowance<'_> {
    /// As many steps as the verifier ever takes.
    pub const FULL: Self = Self { steps: u64::MAX, poll: &|| () };
}

/// The most words that the states in memory may have together.
const WORDS: usize = 1 << 25;

/// How far a transaction has come.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Stage {
    Waits,
    HasSnapshot,
    Committed,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct State {
    stages: Vec<Stage>,
    /// `None`: a counter that may have begun with anything, or a value that nobody will read.
    values: Vec<Option<u64>>,
}

struct Search<'a> {
    script: &'a Script,
    level: Level,
    poll: &'a dyn Fn(),
}

/// Whether some order explains the reads of the `named` transactions. `None` if the search is too large.
pub(super) fn has_order(
    history: &History,
    level: Level,
    named: &dyn Fn(u32) -> bool,
    counts: &[Count],
    allowance: Allowance<'_>,
) -> Option<bool> {
    use Isolation::{GeneralizedSnapshot, PrefixConsistency, ReadUncommitted, Serializable, Snapshot};
    let level = Some(level.of_items()).filter(|level| level.isolation() != ReadUncommitted)?;
    let Some(script) = Script::new(history, named, counts) else { return Some(false) };
    match level.isolation() {
        Serializable | Snapshot | GeneralizedSnapshot | PrefixConsistency => {
            by_states(&script, level, allowance)
        }
        _ => orders::has_order(&script, level, allowance),
    }
}

fn by_states(script: &Script, level: Level, allowance: Allowance<'_>) -> Option<bool> {
    let search = Search { script, level, poll: allowance.poll };
    let first = State { stages: vec![Stage::Waits; script.parts.len()], values: script.initial.clone() };
    let size = first.stages.len() / 8 + 2 * first.values.len() + 12;
    let cost = 16 + first.values.len() + script.parts.iter().map(script::Part::size).sum::<usize>();

    let mut layers: BTreeMap<usize, FxHashSet<State>> = BTreeMap::new();
    let (mut steps, mut held) = (0_u64, 0);
    let (mut progress, mut current, mut layer) = (0, None, Vec::new());
    loop {
        // One at a time, because a state may have as many successors as transactions.
        let successors = current.iter().flat_map(|state| search.successors(state));
        for mut state in current.is_none().then(|| first.clone()).into_iter().chain(successors) {
            steps += cost as u64;
            let progress = progress + search.settle(&mut state);
            if search.is_finished(&state) {
                return Some(true);
            }
            if search.tidy(&mut state) {
                held += usize::from(layers.entry(progress).or_default().insert(state));
            }
            if steps > allowance.steps || held * size > WORDS {
                return None;
            }
        }

        if layer.is_empty() {
            let Some((least, states)) = layers.pop_first() else { return Some(false) };
            progress = least + 1;
            layer.extend(states);
        }
        current = Some(layer.pop()?);
        held -= 1;
    }
}

impl Search<'_> {
    fn is_finished(&self, state: &State) -> bool {
        self.left(state).all(|at| !self.script.parts[at].is_certain)
    }

    /// The transactions that have not committed.
    fn left<'s>(&self, state: &'s State) -> impl Iterator<Item = usize> + 's {
        (0..state.stages.len()).filter(|&at| state.stages[at] != Stage::Committed)
    }

    /// The first end among those who are left. Whoever begins later must wait.
    fn first_end(&self, state: &State) -> i64 {
        let ends = self.left(state).map(|at| self.script.parts[at].end);
        ends.min().filter(|_| self.level.needs_times()).unwrap_or(NEVER)
    }

    /// Whether session and real time let a transaction commit.
    fn has_turn(&self, state: &State, at: usize, first_end: i64) -> bool {
        let part = &self.script.parts[at];
        let previous = part.previous.filter(|_| self.level.strength() != Strength::Free);
        part.start <= first_end && previous.is_none_or(|previous| state.stages[previous] == Stage::Committed)
    }

    fn may_read(&self, state: &State, at: usize, first_end: i64) -> bool {
        self.level.isolation() == Isolation::GeneralizedSnapshot || self.has_turn(state, at, first_end)
    }

    fn finds_all(&self, state: &State, at: usize) -> bool {
        self.script.parts[at].wishes.iter().all(|wish| match *wish {
            Wish::Value { key, value, .. } => state.values[key] == Some(value),
            Wish::Count { ref keys, value, wanted } => {
                keys.iter().filter(|&&key| state.values[key] == Some(value)).count() as i64 == wanted
            }
        })
    }

    fn may_commit(&self, state: &State, at: usize, first_end: i64) -> bool {
        let part = &self.script.parts[at];
        let has_read = match self.level.isolation() {
            Isolation::Serializable => self.finds_all(state, at),
            _ => part.wishes.is_empty() || state.stages[at] == Stage::HasSnapshot,
        };
        let is_there = |other: usize| state.stages[other] == Stage::Committed;
        has_read && self.has_turn(state, at, first_end) && self.script.keeps_recorded(at, is_there)
    }

    /// Whether a transaction loses its snapshot when another one commits this change's key.
    fn guards(&self, at: usize, change: &Change) -> bool {
        let forbids_lost_updates =
            matches!(self.level.isolation(), Isolation::Snapshot | Isolation::GeneralizedSnapshot);
        change.is_read_back || forbids_lost_updates && !self.script.parts[at].wishes.is_empty()
    }

    /// Returns false, and leaves a useless state, if an append does not continue the longest list that was read.
    fn commit(&self, state: &mut State, at: usize) -> bool {
        state.stages[at] = Stage::Committed;
        for change in &self.script.parts[at].changes {
            let held = &mut state.values[change.key];
            if !self.script.apply(change, held) {
                return false;
            }
            for &other in &self.script.writers[change.key] {
                let is_guarded = |own: &Change| own.key == change.key && self.guards(other, own);
                if state.stages[other] == Stage::HasSnapshot
                    && self.script.parts[other].changes.iter().any(is_guarded)
                {
                    state.stages[other] = Stage::Waits;
                }
            }
        }
        true
    }

    /// The states after one more commit, or after a read has fixed the initial values of counters.
    fn successors<'s>(&'s self, state: &'s State) -> impl Iterator<Item = State> + 's {
        let first_end = self.first_end(state);
        self.left(state).filter_map(move |at| {
            let part = &self.script.parts[at];
            if self.may_commit(state, at, first_end) {
                // A transaction that may have aborted is only needed if somebody may read from it.
                let is_needed =
                    part.is_certain || part.changes.iter().any(|change| self.is_wanted(state, change));
                let mut next = is_needed.then(|| state.clone())?;
                return self.commit(&mut next, at).then_some(next);
            }
            let free = part.wishes.iter().filter_map(|wish| match *wish {
                Wish::Value { key, value, .. } if self.script.kinds[key] == Kind::Counter => {
                    state.values[key].is_none().then_some((key, value))
                }
                _ => None,
            });
            free.clone().next().filter(|_| self.may_read(state, at, first_end))?;
            let mut next = state.clone();
            free.for_each(|(key, value)| next.values[key] = Some(value));
            self.finds_all(&next, at).then_some(next)
        })
    }

    /// The reads of a key by those who are left: the reader, and the value unless it only counts.
    fn reads<'s>(&'s self, state: &'s State, key: usize) -> impl Iterator<Item = (usize, Option<u64>)> + 's {
        self.script.readers[key].iter().copied().filter(|&(at, _)| state.stages[at] != Stage::Committed)
    }

    fn is_wanted(&self, state: &State, change: &Change) -> bool {
        let is_register = self.script.kinds[change.key] == Kind::Register;
        self.reads(state, change.key)
            .any(|(_, value)| !is_register || value.is_none_or(|value| change.values.ends_with(&[value])))
    }

    /// Takes the steps that are never wrong, and returns how many commits these are. A snapshot that explains a transaction's reads
    /// does no harm. Nor does a commit that nobody else can notice.
    fn settle(&self, state: &mut State) -> usize {
        let mut commits = 0;
        loop {
            (self.poll)();
            let (before, first_end) = (commits, self.first_end(state));
            for (at, part) in self.script.parts.iter().enumerate() {
                if state.stages[at] == Stage::Committed {
                    continue;
                }
                let has_snapshots =
                    self.level.isolation() != Isolation::Serializable && !part.wishes.is_empty();
                if has_snapshots && self.may_read(state, at, first_end) && self.finds_all(state, at) {
                    state.stages[at] = Stage::HasSnapshot;
                }
                if self.may_commit(state, at, first_end) && self.is_unnoticed(state, at) {
                    let mut next = state.clone();
                    if self.commit(&mut next, at) {
                        (*state, commits) = (next, commits + 1);
                    }
                }
            }
            if commits == before {
                return commits;
            }
        }
    }

    fn is_unnoticed(&self, state: &State, at: usize) -> bool {
        let part = &self.script.parts[at];
        let is_noticed = |change: &Change| {
            let guards = |&other: &usize| {
                let is_guarded = |own: &Change| own.key == change.key && self.guards(other, own);
                other != at
                    && state.stages[other] != Stage::Committed
                    && self.script.parts[other].changes.iter().any(is_guarded)
            };
            self.reads(state, change.key).any(|(reader, _)| reader != at)
                || self.script.writers[change.key].iter().any(guards)
        };
        part.is_certain && part.recorded.is_empty() && !part.changes.iter().any(is_noticed)
    }

    /// Forgets the values that nobody will read. Returns false if somebody waits for a value that cannot come any more.
    fn tidy(&self, state: &mut State) -> bool {
        for (key, kind) in self.script.kinds.iter().enumerate() {
            let held = state.values[key];
            if !self.may_serve(state, key) {
                return false;
            }

            let is_read = |(_, value): (usize, Option<u64>)| {
                *kind != Kind::Register || value.is_none() || value == held
            };
            if !self.reads(state, key).any(is_read) {
                state.values[key] = None;
            }
        }
        true
    }

    /// Whether those who are left may still bring a key to each value that somebody waits for.
    fn may_serve(&self, state: &State, key: usize) -> bool {
        let held = state.values[key];
        let is_left = |&at: &usize| state.stages[at] != Stage::Committed;
        let waiting = self.reads(state, key).filter(|&(at, _)| state.stages[at] == Stage::Waits);
        let mut awaited = waiting.filter_map(|(_, value)| value).filter(|&value| Some(value) != held);
        match (&self.script.kinds[key], held) {
            (Kind::Register, _) => awaited.all(|value| self.script.sources(key, value).iter().any(is_left)),
            (Kind::List(_), _) => awaited.all(|length| held.is_some_and(|held| held < length)),
            (Kind::Counter, None) => true,
            (Kind::Counter, Some(held)) => {
                let left = self.script.amounts[key].iter().filter(|(at, _)| is_left(at));
                let (down, up) = left.fold((0, 0), |(down, up), &(_, by)| (down + by.min(0), up + by.max(0)));
                let distance = |sum: u64| i128::from(sum.wrapping_sub(held).cast_signed());
                up - down > i64::MAX.into() || awaited.all(|sum| (down..=up).contains(&distance(sum)))
            }
        }
    }
}
