//! The two searches in turns, until one has the answer, both have reached a limit, or an early refutation proves right.
//!
//! With several threads, one turn of each search runs at the same time. The answer is the same as if the turns ran one after the
//! other. A race that is [saved](crate::engine::total_order::saving) rests in the middle of a turn, and later goes on as if it
//! had not stopped.

use super::{EarlyRefutation, Searched};
use crate::engine::total_order::interval_search::breadth::Progress;
use crate::engine::total_order::interval_search::context::Context;
use crate::engine::total_order::interval_search::depth::Depth;
use crate::engine::total_order::interval_search::mask::Mask;
use crate::engine::total_order::interval_search::refinement::Refinement;
use crate::engine::total_order::saving::{Reader, Writer};
use crate::engine::work;
use crate::history::OpId;
use crate::limits::Stop;
use crate::sync;
use std::sync::atomic::{AtomicBool, Ordering};

/// While the depth-first search makes progress, the other search gets an eighth of each turn. Otherwise the depth-first search
/// gets an eighth. So on one thread the useless search costs little.
const SHARE: u64 = 8;

/// See the module.
pub(super) struct Race<'a, M: Mask> {
    cx: Context<'a>,
    /// The depth-first search, until it has used up the memory.
    depth: Option<Depth<'a, M>>,
    breadth: Refinement<'a, M>,
    /// Whether the breadth-first search has used up the memory.
    exhausted: bool,
    /// How far the depth-first search had come before its last turn.
    reached: u32,
    /// How far it had come when an early refutation was last tried.
    asked: u32,
    /// The steps of a turn.
    budget: u64,
    phase: Phase,
    /// Whether the state of an earlier run has been looked up.
    is_recalled: bool,
}

/// The current phase of the race.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    /// The depth-first search alone: most consistent histories are decided here.
    Alone,
    /// Between two turns.
    Between,
    /// A turn of both.
    Together,
}

/// How a race ends.
pub(super) enum End {
    /// One search has the answer, or an early refutation was right.
    Told { progress: Progress, early: bool },
    /// An earlier run had the answer.
    Recalled(Searched),
}

type Turn = Result<Progress, Stop>;

impl<'a, M: Mask> Race<'a, M> {
    /// A race at its start.
    pub(super) fn new(cx: Context<'a>) -> Self {
        let budget = 2 * cx.problem.events.len() as u64 + work::steps(cx.pace.first_turn);
        let mut depth = Depth::new(cx);
        depth.begin(budget);
        Self {
            cx,
            depth: Some(depth),
            breadth: Refinement::new(cx),
            exhausted: false,
            reached: 0,
            asked: 0,
            budget,
            phase: Phase::Alone,
            is_recalled: false,
        }
    }

    /// How far the breadth-first search has come: events consumed, configurations made.
    pub(super) fn progress(&self) -> (usize, u64) {
        self.breadth.progress()
    }

    /// Runs to the end. No turn begins after a turn of `most` steps.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn run(&mut self, early: EarlyRefutation<'_>, most: u64) -> Result<End, Stop> {
        loop {
            let ended = match self.phase {
                Phase::Alone => self.after_depth(Depth::go_on),
                Phase::Together => {
                    let (deep, wide) = self.together();
                    self.after_depth(|_| deep).or_else(|| self.after_breadth(wide))
                }
                Phase::Between => {
                    if let Some(answer) = self.recall() {
                        return answer.map(End::Recalled);
                    }
                    if self.phase == Phase::Between {
                        if let Some(progress) = self.refuted(early)? {
                            return Ok(End::Told { progress, early: true });
                        }
                        if self.budget >= most {
                            leave(self.cx, None);
                            return Err(Stop::Budget);
                        }
                        self.begin();
                    }
                    continue;
                }
            };
            if let Some(end) = ended {
                return end.map(|progress| End::Told { progress, early: false });
            }
            if self.is_turn_over() {
                self.phase = Phase::Between;
            } else {
                self.rest()?;
            }
        }
    }

    /// Asks for an early refutation, if the depth-first search has got further.
    fn refuted(&mut self, early: EarlyRefutation<'_>) -> Result<Option<Progress>, Stop> {
        let budget = self.budget;
        let is_long = budget >= work::steps(self.cx.pace.early_refutation);
        let Some(depth) = self.depth.as_mut().filter(|_| is_long) else { return Ok(None) };
        let reached = depth.reached();
        if reached != self.asked {
            if early(reached, budget) {
                return Ok(Some(depth.stuck()));
            }
            // A refutation that a limit ended has no result.
            self.rest()?;
            self.asked = reached;
        }
        Ok(None)
    }

    /// Begins a turn of both.
    fn begin(&mut self) {
        let Self { depth, breadth, reached, budget, .. } = self;
        *budget *= 4;
        let before = std::mem::replace(reached, depth.as_ref().map_or(0, Depth::reached));
        let (deep, wide) =
            if *reached > before { (*budget, *budget / SHARE) } else { (*budget / SHARE, *budget) };
        depth.iter_mut().for_each(|depth| depth.begin(deep));
        breadth.begin(wide);
        self.phase = Phase::Together;
    }

    /// Runs the rest of a turn of the breadth-first search, and of the next turn of the depth-first search.
    fn together(&mut self) -> (Turn, Turn) {
        let Self { depth, breadth, exhausted, .. } = self;
        let answered = AtomicBool::new(false);
        let mut wide = || if *exhausted { Ok(Progress::Paused) } else { breadth.go_on(&answered) };
        let mut deep = || {
            let turn = depth.as_mut().map_or(Ok(Progress::Paused), Depth::go_on);
            answered.store(!matches!(turn, Ok(Progress::Paused)), Ordering::Relaxed);
            turn
        };
        if sync::threads() > 1 {
            return sync::join(deep, wide);
        }
        let deep = deep();
        let wide = if answered.load(Ordering::Relaxed) { Ok(Progress::Paused) } else { wide() };
        (deep, wide)
    }

    /// Whether both have made all their steps.
    fn is_turn_over(&self) -> bool {
        self.depth.as_ref().is_none_or(Depth::is_turn_over)
            && (self.phase == Phase::Alone || self.exhausted || self.breadth.is_turn_over())
    }

    /// Handles the result of a turn of the depth-first search; `None` means that the race goes on.
    fn after_depth(&mut self, turn: impl FnOnce(&mut Depth<'a, M>) -> Turn) -> Option<Turn> {
        match turn(self.depth.as_mut()?) {
            Ok(Progress::Paused) => None,
            // The other search may still fit, so free the tables.
            Err(Stop::Memory) if !self.exhausted => {
                self.depth = None;
                None
            }
            end => Some(end),
        }
    }

    /// Handles the result of a turn of the breadth-first search.
    fn after_breadth(&mut self, turn: Turn) -> Option<Turn> {
        match turn {
            Ok(Progress::Paused) => None,
            Err(Stop::Memory) if self.depth.is_some() => {
                self.exhausted = true;
                self.breadth.give_up();
                None
            }
            end => Some(end),
        }
    }

    /// Both searches rest: saves their state, and ends at a limit.
    ///
    /// # Errors
    /// The limit that was reached.
    fn rest(&mut self) -> Result<(), Stop> {
        let Some(saving) = self.cx.saving else { return Ok(()) };
        // The other search may still fit, so free the tables.
        if saving.stop() == Some(Stop::Memory) && !self.exhausted && self.depth.take().is_some() {
            return Ok(());
        }
        saving.rest(|out| self.save(out))
    }

    /// Once the search is a long one, loads the state of an earlier run and resumes from there. Returns the answer if there
    /// already is one.
    fn recall(&mut self) -> Option<Result<Searched, Stop>> {
        let saving = self.cx.saving.filter(|_| !self.is_recalled)?;
        if self.budget < saving.effort() {
            return None;
        }
        self.is_recalled = true;
        let state = saving.begin()?;
        let (is_answer, mut from) = saving.open(&state)?;
        if is_answer {
            return answer(&mut from);
        }
        *self = Self::load(self.cx, &mut from)?;
        None
    }

    fn save(&self, out: &mut Writer) {
        out.put(self.exhausted);
        [self.reached, self.asked].into_iter().for_each(|number| out.put(number));
        out.put(self.budget);
        out.put(self.phase as u8);
        out.put(self.depth.is_some());
        self.depth.iter().for_each(|depth| depth.save(out));
        self.breadth.save(out);
    }

    fn load(cx: Context<'a>, from: &mut Reader<'_>) -> Option<Self> {
        Some(Self {
            cx,
            exhausted: from.flag()?,
            reached: from.get()?,
            asked: from.get()?,
            budget: from.get()?,
            phase: [Phase::Alone, Phase::Between, Phase::Together].get(from.get::<usize>()?).copied()?,
            depth: if from.flag()? { Some(Depth::load(cx, from)?) } else { None },
            breadth: Refinement::load(cx, from)?,
            is_recalled: true,
        })
    }
}

/// The kinds of answers: the steps did not decide, a view exists, no view exists.
const OVER: u8 = 0;
const FOUND: u8 = 1;
const STUCK: u8 = 2;

/// Saves the answer of a long search for later runs; `None` means that the steps did not decide.
pub(super) fn leave(cx: Context<'_>, answer: Option<&Searched>) {
    let Some(saving) = cx.saving else { return };
    let ops = |out: &mut Writer, ops: &[OpId]| out.all(ops, |out, op| out.put(op.0));
    match answer {
        // Its proof is not saved, so it would have to be found again.
        Some(Searched::Stuck { early: true, .. }) => {}
        None => saving.save(true, |out| out.put(OVER)),
        Some(Searched::Found(view)) => saving.save(true, |out| {
            out.put(FOUND);
            ops(out, view);
        }),
        Some(Searched::Stuck { op, event, longest, .. }) => saving.save(true, |out| {
            [u32::from(STUCK), op.0, *event].into_iter().for_each(|number| out.put(number));
            ops(out, longest);
        }),
    }
}

/// Reads the answer that [`leave`] saved.
fn answer(from: &mut Reader<'_>) -> Option<Result<Searched, Stop>> {
    let ops = |from: &mut Reader<'_>| from.all(|from| from.get().map(OpId));
    match from.get()? {
        OVER => Some(Err(Stop::Budget)),
        FOUND => Some(Ok(Searched::Found(ops(from)?))),
        _ => {
            let (op, event) = (OpId(from.get()?), from.get()?);
            Some(Ok(Searched::Stuck { op, event, longest: ops(from)?, early: false }))
        }
    }
}
