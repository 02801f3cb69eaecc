//! Depth-first search with propagation, in parallel.
//!
//! A problem keeps its state in a [`Trailed`]. Its rules make the state as definite as they can (*propagation*). Then the problem
//! names a question and all possible answers, which exclude one another. They are tried one after the other. Complete: a
//! question's answers exhaust the possibilities. Terminates: every answer makes the state more definite. The stack is explicit.
//! No state is visited twice, so failed states need not be remembered.
//!
//! When the time is up, propagation ends in a false contradiction. So the clock is checked before a contradiction is accepted.
//!
//! A search that takes long restarts, and shares out the answers to its first questions among the threads. The first answer with
//! a solution wins, not the fastest, so the solution is the same for any number of threads. A search that must be resumable in
//! another run keeps a [journal](super::journal).

use super::journal::{Journal, Page, Place};
use super::part::Part;
use super::trailed::Trailed;
use crate::history::Mixer;
use crate::limits::{Meter, Stop};
use crate::sync;
use std::sync::atomic::{AtomicUsize, Ordering};

/// An answer to a question of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Choice {
    /// The reader takes this candidate.
    Source { reader: usize, candidate: usize },
    /// The reader of this view takes this candidate.
    SourceIn { order: usize, reader: usize, candidate: usize },
    /// In this order, one node comes before another.
    Before { order: usize, from: usize, to: usize },
}

/// A problem to search.
pub(super) trait Problem: Clone + Send + Sync {
    /// The operations that it is about.
    fn part(&self) -> &Part<'_>;

    /// Describes what is asked about these operations, as far as the state does not show it.
    fn describe(&self, name: &mut Mixer);

    /// Applies every rule once; false if what follows is a contradiction.
    fn conclude(&mut self, store: &mut Trailed) -> bool;

    /// Draws conclusions until there are no more; false if they contradict one another.
    fn propagate(&mut self, store: &mut Trailed) -> bool {
        loop {
            let before = store.changes;
            if !self.conclude(store) {
                return false;
            }
            if store.changes == before {
                return true;
            }
        }
    }

    /// All answers to a question that is open, the most promising first; none if the state is a solution.
    fn question(&mut self, store: &Trailed) -> Vec<Choice> {
        self.sources(store)
    }

    /// Takes an answer; false if that is impossible.
    fn take(&mut self, store: &mut Trailed, answer: Choice) -> bool {
        self.choose(store, answer)
    }

    /// The possible sources of the reader with the fewest candidates. Empty if all sources are known.
    fn sources(&self, store: &Trailed) -> Vec<Choice> {
        let Some((reader, candidates)) = self.part().open_reader(store) else { return Vec::new() };
        candidates.into_iter().map(|candidate| Choice::Source { reader, candidate }).collect()
    }

    /// Takes an answer about what a reader reads; false if it is about something else.
    fn choose(&self, store: &mut Trailed, answer: Choice) -> bool {
        match answer {
            Choice::Source { reader, candidate } => {
                self.part().readers[reader].choose(store, candidate);
                true
            }
            Choice::SourceIn { .. } | Choice::Before { .. } => false,
        }
    }
}

/// How many questions a search asks before it is shared out.
const ALONE: usize = if cfg!(test) { 2 } else { 200 };

/// Questions in a row whose answers are shared out.
const DEPTH: usize = 3;

/// Whether the problem has a solution; if so it is left in the store.
///
/// # Errors
/// The limit that was reached.
pub(super) fn search<P: Problem>(problem: &mut P, store: &mut Trailed, meter: &Meter) -> Result<bool, Stop> {
    let start = store.mark();
    let together = sync::threads() > 1 || meter.saved().is_some();
    if let Some(solved) = alone(problem, store, if together { ALONE } else { usize::MAX }, None, meter)? {
        return Ok(solved);
    }
    store.undo(start);
    let journal = meter.saved().map(|searches| Journal::open(searches, name(problem, store)));
    let found = share(problem, store, DEPTH, None, (meter, journal.as_ref()))?;
    if let (None, Some(journal)) = (&found, &journal) {
        journal.keep();
    }
    Ok(found.map(|(solved, at)| (*problem, *store) = (solved, at)).is_some())
}

/// An id for the search of this problem: the same in every run, and almost certainly different for any other search.
fn name<P: Problem>(problem: &P, store: &Trailed) -> u128 {
    let mut name = Mixer::new();
    problem.describe(&mut name);
    problem.part().describe(&mut name);
    store.describe(&mut name);
    name.sum()
}

/// One of the answers that are tried at the same time.
struct Turn<'a> {
    /// The first answer that has a solution, as far as is known.
    first: &'a AtomicUsize,
    own: usize,
    /// The answer to the question before.
    of: Option<&'a Turn<'a>>,
}

impl Turn<'_> {
    /// Whether an answer before it has a solution already.
    fn is_moot(&self) -> bool {
        self.first.load(Ordering::Relaxed) < self.own || self.of.is_some_and(Turn::is_moot)
    }

    /// The answers up to this one.
    fn place(&self) -> Place {
        let mut place = self.of.map_or_else(Place::new, Turn::place);
        place.push(number(self.own));
        place
    }
}

/// An answer's index among the answers to a question. Each answer is about a few nodes.
fn number(answer: usize) -> u32 {
    u32::try_from(answer).unwrap_or(u32::MAX)
}

/// Finds the first solution, trying the answers to some questions in parallel.
fn share<P: Problem>(
    problem: &mut P,
    store: &mut Trailed,
    depth: usize,
    turn: Option<&Turn<'_>>,
    (meter, journal): (&Meter, Option<&Journal<'_>>),
) -> Result<Option<(P, Trailed)>, Stop> {
    meter.check()?;
    let place = || turn.map_or_else(Place::new, Turn::place);
    if journal.is_some_and(|journal| journal.is_refuted(&place())) {
        return Ok(None);
    }
    let found = if depth == 0 {
        let begun = journal.map(|journal| journal.begin(place()));
        let solved = alone(problem, store, usize::MAX, turn.zip(Some(begun)), meter)? == Some(true);
        solved.then(|| (problem.clone(), store.clone()))
    } else if problem.propagate(store) {
        let answers = problem.question(store);
        if answers.is_empty() {
            return Ok(Some((problem.clone(), store.clone())));
        }
        let (first, bytes) = (AtomicUsize::new(usize::MAX), store.bytes());
        let (problem, store) = (&*problem, &*store);
        let attempt = |own: usize| {
            let turn = Turn { first: &first, own, of: turn };
            if turn.is_moot() {
                return Ok(None);
            }
            meter.charge(bytes)?;
            let (mut problem, mut store) = (problem.clone(), store.clone());
            let found = match problem.take(&mut store, answers[own]) {
                true => share(&mut problem, &mut store, depth - 1, Some(&turn), (meter, journal)),
                false => meter.check().map(|()| None),
            };
            meter.refund(bytes);
            if matches!(found, Ok(Some(_))) {
                first.fetch_min(own, Ordering::Relaxed);
            }
            found
        };
        // A solution or an error ends the search for all later answers.
        let tried = sync::find_first(answers.len(), |own| attempt(own).transpose());
        tried.transpose()?
    } else {
        None
    };
    if found.is_none() {
        // The reason may be a limit, or a solution that another thread has found.
        meter.check()?;
        if let Some(journal) = journal.filter(|_| !turn.is_some_and(Turn::is_moot)) {
            journal.refute(&place());
        }
    }
    Ok(found)
}

/// A question whose answers are tried.
struct Asked {
    /// Where the store was when it came up.
    mark: usize,
    answers: Vec<Choice>,
    /// The answer that is tried.
    at: usize,
}

/// A search's link to the others: whether an earlier answer has made it unnecessary, where it resumes, and where it saves its
/// progress.
type Shared<'a> = (&'a Turn<'a>, Option<(Place, Page<'a>)>);

/// Searches on this thread. `None` if that needs more questions, or another answer has made the search unnecessary.
fn alone<P: Problem>(
    problem: &mut P,
    store: &mut Trailed,
    mut questions: usize,
    shared: Option<Shared<'_>>,
    meter: &Meter,
) -> Result<Option<bool>, Stop> {
    let (turn, begun) = shared.map_or((None, None), |(turn, begun)| (Some(turn), begun));
    let (before, page) = begun.unzip();
    let mut before = before.unwrap_or_default().into_iter();
    let mut charged = store.bytes();
    meter.charge(charged)?;
    let mut open: Vec<Asked> = Vec::new();
    let mut fine = true;
    let place = |open: &[Asked]| open.iter().map(|asked| number(asked.at)).collect();
    let outcome = 'search: loop {
        if let Err(stop) = meter.check() {
            break Err(stop);
        }
        if turn.is_some_and(Turn::is_moot) {
            break Ok(None);
        }
        if let Some(page) = page.as_ref().filter(|page| page.is_asked()) {
            page.write(place(&open));
        }
        if fine && problem.propagate(store) {
            let answers = problem.question(store);
            if answers.is_empty() {
                break Ok(Some(true));
            }
            if questions == 0 {
                break Ok(None);
            }
            questions -= 1;
            let at = before.next().map_or(0, |at| (at as usize).min(answers.len() - 1));
            open.push(Asked { mark: store.mark(), answers, at });
            if let Err(stop) = meter.recharge(&mut charged, store.bytes()) {
                break Err(stop);
            }
        } else {
            // A limit may be the reason.
            if let Err(stop) = meter.check() {
                break Err(stop);
            }
            // The saved place led here, or it belonged to another search.
            before = Place::new().into_iter();
            loop {
                let Some(asked) = open.last_mut() else { break 'search Ok(Some(false)) };
                asked.at += 1;
                if asked.at < asked.answers.len() {
                    break;
                }
                open.pop();
            }
        }
        if let Some(asked) = open.last() {
            store.undo(asked.mark);
            fine = problem.take(store, asked.answers[asked.at]);
        }
    };
    if let Some(page) = page.filter(|_| matches!(outcome, Err(_) | Ok(Some(true)))) {
        page.write(place(&open));
    }
    meter.refund(charged);
    outcome
}
