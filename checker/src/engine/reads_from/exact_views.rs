//! Registers whose values repeat, where a client may lag without bound: chooses the sources of the reads while it keeps each view exactly.
//!
//! # Algorithm
//! Reads get their sources in the [order of their ends](course). A source that is new to the [view](views) of the reader always fits,
//! unless all clients share one order of the writes. One that is in the view fits if the other writes to its key can move before it. A
//! read takes the source that brings the fewest new writes, because a client that knows little has the most choices left.
//!
//! If no source fits, some earlier reads stand in the way of a likely one. One of them is fined for its choice, and the pass goes back
//! to it. If that does not help for long, the pass begins again further back, with other prices.
//!
//! # Why it is correct
//! The model's procedure for known sources checks the result. If the pass gives up, there is no verdict.
//!
//! # Complexity
//! One step for each operation that enters a view or moves in it, and the same again after each step back.

mod course;
mod ledger;
mod offers;
mod views;

use super::table::{Found, Question};
use crate::engine::leads;
use crate::limits::{Charged, Meter, Stop};
use crate::problem::reads_from::{INITIAL, Parts};
use course::Course;
use ledger::Mark;
use offers::{Offers, Prices};
use views::Views;

/// A fine exceeds the lead of the fined source by this much.
const FINE: i64 = 4;

/// The dead ends without progress before the pass begins again.
const PATIENCE: u32 = 60;

/// It begins again about so many operations back, and twice as far after every second time.
const STRIDE: u32 = 1 << 10;

/// It gives up after so many new beginnings within a stride.
const RESTARTS: u32 = 24;

/// The steps between two looks at the meter.
const LOOK: usize = 1 << 12;

/// A witness, if the pass finds sources for all reads. There must be no cas.
///
/// # Errors
/// The limit that was reached, or [`Stop::Budget`].
pub(crate) fn decide(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, meter } = asked;
    let course = &Course::new(scope.history, registers);
    let Some(views) = Views::new(course, scope.model) else { return Ok(None) };

    let mut pass = Pass::new(course, views);
    let is_complete = pass.run(meter);
    if is_complete != Ok(true) {
        leads::stuck_at(scope.history, scope.model, registers.op(course.step(pass.furthest).node));
        drop(pass);
        if matches!(is_complete, Ok(_) | Err(Stop::Budget)) {
            leads::check_prefixes(scope.history, scope.model);
        }
        return is_complete.map(|_| None);
    }

    let sources = course.by_node(|read| pass.views.source(read));
    drop(pass);
    let mut is_read = vec![false; registers.len()];
    sources.iter().filter(|&&source| source < INITIAL).for_each(|&source| is_read[source as usize] = true);
    let nodes = Vec::from_iter(
        registers.nodes().filter(|&node| is_read[node as usize] || !registers.is_optional(node)),
    );

    let registers = &Parts::new(registers, &sources).assuming(&nodes, |node| Some(sources[node as usize]));
    Ok(Question { registers, ..asked }.saturate(table.rows)?.filter(|found| found.evidence.is_ok()))
}

/// What is remembered about a read when the pass goes back.
#[derive(Clone, Default)]
struct Choice {
    /// The state of the views before it.
    mark: Mark,
    /// Its source in the last pass.
    source: Option<u32>,
    /// How much more the next best source cost, if there was one.
    lead: Option<i64>,
    fines: Vec<(u32, i64)>,
    times_blamed: u32,
    /// It chooses again, even if its source still fits.
    is_suspect: bool,
    /// It was blamed without having another source, so it passes the blame on.
    is_cornered: bool,
}

struct Pass<'a> {
    course: &'a Course,
    views: Views<'a>,
    /// By place.
    choices: Vec<Choice>,
    prices: Prices,
    random: fastrand::Rng,
    furthest: u32,
    /// The dead ends since the pass last got further or began again.
    dead_ends: u32,
    /// How often it has begun again near one place, and that place.
    restarts: u32,
    hurdle: u32,
}

impl<'a> Pass<'a> {
    fn new(course: &'a Course, views: Views<'a>) -> Self {
        Self {
            course,
            views,
            choices: vec![Choice::default(); course.len() as usize],
            prices: Prices::default(),
            random: fastrand::Rng::with_seed(1),
            furthest: 0,
            dead_ends: 0,
            restarts: 0,
            hurdle: 0,
        }
    }

    /// Whether every read gets a source.
    fn run(&mut self, meter: &Meter) -> Result<bool, Stop> {
        let (mut memory, mut place) = (Charged::new(meter), 0);
        while place < self.course.len() {
            if self.views.work > LOOK {
                meter.spend(std::mem::take(&mut self.views.work))?;
                memory.now(self.views.bytes() + size_of_val(&self.choices[..]))?;
            }
            if place > self.furthest {
                (self.furthest, self.dead_ends) = (place, 0);
            }
            if place > self.hurdle + STRIDE {
                self.prices.age = 0;
            }

            self.choices[place as usize].mark = self.views.mark();
            if !self.course.step(place).is_read() {
                self.views.write(place);
                place += 1;
            } else if self.choose(place) {
                place += 1;
            } else if let Some(back) = self.step_back(place) {
                self.views.undo(self.choices[back as usize].mark);
                place = back;
            } else {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Gives a read a source, if one fits.
    fn choose(&mut self, read: u32) -> bool {
        let choice = &mut self.choices[read as usize];
        if !std::mem::take(&mut choice.is_suspect)
            && choice.source.is_some_and(|source| self.views.try_take(read, source))
        {
            return true;
        }

        let Offers { best, lead } = offers::collect(&mut self.views, read, choice, self.prices);
        choice.lead = lead;
        if std::mem::take(&mut choice.is_cornered) && best == choice.source {
            return false;
        }
        choice.source = best.or(choice.source);
        best.is_some_and(|source| self.views.try_take(read, source))
    }

    /// The place from which the pass goes on after a dead end, unless it gives up.
    fn step_back(&mut self, read: u32) -> Option<u32> {
        let likely = self.likely_source(read)?;
        let suspects = if self.views.take(read, likely) { Vec::new() } else { self.views.suspects(read) };
        let mut back = self.scapegoat(read, &suspects).unwrap_or(read);
        if back != read {
            self.fine(back);
        }

        self.dead_ends += 1;
        if self.dead_ends > PATIENCE << (self.restarts / 4) {
            back = self.restart(read)?;
        }
        self.choices[read as usize].is_suspect = true;
        self.choices[back as usize].is_suspect = true;
        Some(back)
    }

    /// One of the last few writes of a read's value, and if possible not the source that it had.
    fn likely_source(&mut self, read: u32) -> Option<u32> {
        let writers = self.course.writers_before(read);
        if writers.is_empty() {
            return Some(INITIAL).filter(|_| self.course.may_be_initial(read));
        }

        let skipped = std::iter::repeat_with(|| self.random.u32(..4)).take_while(|&draw| draw == 0).count();
        let from_last = |count: usize| writers[writers.len() - 1 - count % writers.len()];
        let is_tried = self.choices[read as usize].source == Some(from_last(skipped));
        Some(from_last(skipped + usize::from(is_tried)))
    }

    /// The suspect that is cheapest to change: a recent one whose choice was close, and that has rarely been blamed.
    fn scapegoat(&mut self, read: u32, suspects: &[u32]) -> Option<u32> {
        let Self { course, choices, random, .. } = self;
        let has_choice = |&&suspect: &&u32| {
            suspect != read
                && course.writers_before(suspect).len() + usize::from(course.may_be_initial(suspect)) > 1
        };
        let cost = |&suspect: &u32| {
            let choice = &choices[suspect as usize];
            let lead = choice.lead.map_or(200, |lead| lead.min(200)).unsigned_abs() + 8;
            let (distance, chance) = (u64::from(read - suspect) + 300, u64::from(random.u32(256..1280)));
            (lead * distance * chance).saturating_mul(u64::from(choice.times_blamed) + 1)
        };
        suspects.iter().filter(has_choice).copied().min_by_key(cost)
    }

    /// Makes the source of a read just dear enough that it takes another.
    fn fine(&mut self, read: u32) {
        let (choice, source) = (&mut self.choices[read as usize], self.views.source(read));
        choice.times_blamed += 1;
        choice.is_cornered = choice.lead.is_none();

        let Some(amount) = choice.lead.map(|lead| lead + FINE) else { return };
        match choice.fines.iter_mut().find(|fine| fine.0 == source) {
            Some(fine) => fine.1 += amount,
            None => choice.fines.push((source, amount)),
        }
    }

    /// Forgets the latest choices and changes the prices. Returns where the pass begins again.
    fn restart(&mut self, read: u32) -> Option<u32> {
        self.restarts = if self.furthest > self.hurdle + STRIDE { 1 } else { self.restarts + 1 };
        if self.restarts > RESTARTS {
            return None;
        }
        (self.hurdle, self.dead_ends) = (self.furthest, 0);
        self.prices = Prices { age: [0, 2, 8][self.restarts as usize % 3], moves: 8 * self.random.i64(0..3) };

        let distance = self.random.u32(STRIDE / 2..3 * STRIDE / 2) << (self.restarts / 2).min(8);
        let back = read.min(self.furthest.saturating_sub(distance));
        for choice in &mut self.choices[back as usize..=self.furthest as usize] {
            *choice = Choice { mark: choice.mark, ..Choice::default() };
        }
        Some(back)
    }
}
