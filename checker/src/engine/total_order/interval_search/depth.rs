//! Search depth first, with a memo: quick where a history is consistent and one order is as good as another.
//!
//! # Problem and algorithm
//! As [`breadth`](super::breadth), but one configuration at a time: at a return whose operation is not placed, choose an
//! operation to place (the one that returns first is tried first), go on, and come back when a return cannot be served.
//! A memo of the configurations seen at each choice (compared exactly) keeps the search from trying one twice. The stack is
//! explicit; stepping back undoes the calls and returns passed.
//!
//! # Why it is correct
//! The choices are those of the breadth-first search, and each is tried at most once. The memo holds configurations whose
//! continuations have all failed or are in progress further up the stack. A continuation that came back to a configuration on the
//! stack would have placed nothing, but every step places something.
//!
//! # Complexity
//! O(n) steps without backtracking. At worst like breadth first, and the memo grows by one entry per choice.

use super::breadth::Progress;
use super::config::mix;
use super::context::{Context, Reached, Standpoint};
use super::in_flight::{InFlight, Role};
use super::mask::Mask;
use super::placement::Placement;
use super::trail::{Step, What};
use super::usage::{UNUSED, UsageTable};
use crate::engine::total_order::saving::{Reader, Writer};
use crate::limits::Stop;
use crate::problem::{NONE, Problem, number};
use hashbrown::HashTable;

/// A choice: the configuration at a return, and what is still to be tried.
struct Choice<M> {
    event: u32,
    state: u32,
    used: u32,
    placement: Placement<M>,
    /// Its untried candidates end at this length of the shared list; they begin where the next choice's end.
    from: usize,
}

/// See the module.
pub(crate) struct Depth<'a, M: Mask> {
    cx: Context<'a>,
    flight: InFlight<M>,
    usage: UsageTable,
    /// The event to come.
    event: usize,
    state: u32,
    used: u32,
    placement: Placement<M>,
    choices: Vec<Choice<M>>,
    /// Untried candidates of all choices on the stack, each choice's in reverse order.
    candidates: Vec<(What, u32)>,
    steps: Vec<Step>,
    memo: Memo<M>,
    /// The steps that are left in this turn.
    left: u64,
    charged: usize,
    furthest: Furthest,
}

/// The steps up to the furthest dead end. They share their prefix with the current steps, so a dead end costs no copy.
#[derive(Default)]
struct Furthest {
    event: u32,
    /// It begins with this many of the current steps.
    shared: usize,
    /// The rest, last first.
    rest: Vec<Step>,
}

impl<'a, M: Mask> Depth<'a, M> {
    /// A search from the start.
    pub(crate) fn new(cx: Context<'a>) -> Self {
        Self {
            cx,
            flight: InFlight::new(cx.problem, cx.problem.pools()),
            usage: UsageTable::new(),
            event: 0,
            state: cx.machine.initial(),
            used: UNUSED,
            placement: Placement::empty(cx.problem.width),
            choices: Vec::new(),
            candidates: Vec::new(),
            steps: Vec::new(),
            memo: Memo::default(),
            left: 0,
            charged: 0,
            furthest: Furthest::default(),
        }
    }

    /// Goes on until an answer is found or about `budget` more choices were made.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn run(&mut self, budget: u64) -> Result<Progress, Stop> {
        self.begin(budget);
        self.go_on()
    }

    /// Begins a turn of `budget` choices.
    pub(crate) fn begin(&mut self, budget: u64) {
        self.left = budget;
    }

    /// Whether the turn is over.
    pub(crate) fn is_turn_over(&self) -> bool {
        self.left == 0
    }

    /// Goes on with a turn, until it is over or it is time to rest.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn go_on(&mut self) -> Result<Progress, Stop> {
        while self.left > 0 {
            if self.left.is_multiple_of(128) {
                self.cx.report_expanded(128);
                self.cx.meter.check()?;
                self.account()?;
                if self.cx.is_to_rest() {
                    break;
                }
            }
            self.left -= 1;
            let choose = self.advance()?;
            if !choose {
                return Ok(Progress::Found(self.steps.clone()));
            }
            if self.memo.insert(self.event, self.state, self.used, &self.placement) {
                self.push_choice()?;
            }
            if !self.take_candidate()? {
                return Ok(self.stuck());
            }
        }
        Ok(Progress::Paused)
    }

    /// The furthest dead end so far, as if there were no way around it; the search cannot go on.
    pub(crate) fn stuck(&mut self) -> Progress {
        let Furthest { event, shared, rest } = std::mem::take(&mut self.furthest);
        let longest = self.steps[..shared].iter().copied().chain(rest.into_iter().rev()).collect();
        Progress::Stuck { item: self.cx.problem.event(event as usize).0, event, longest }
    }

    /// The furthest event at which there was a choice.
    pub(crate) fn reached(&self) -> u32 {
        self.furthest.event
    }

    /// Passes events up to the next return whose operation is not placed; false at the end of the history.
    fn advance(&mut self) -> Result<bool, Stop> {
        let problem = self.cx.problem;
        while self.event < problem.events.len() {
            if self.event.is_multiple_of(1024) {
                self.cx.meter.check()?;
            }
            let (item, is_return) = problem.event(self.event);
            let slot = problem.slot[item as usize];
            if is_return {
                if !self.placement.may_return.has(slot) {
                    return Ok(true);
                }
                self.placement.forget(slot);
                self.flight.ret(problem, item);
            } else {
                let role = self.role(item);
                self.flight.call(problem, item, role);
                self.cx.welcome(&self.flight, item, self.state, &mut self.placement)?;
            }
            self.event += 1;
        }
        Ok(false)
    }

    /// Here an operation that overwrites is placed, too. If this state let it pass unnoticed, we would have to choose at its
    /// return.
    fn role(&self, item: u32) -> Role {
        if self.cx.observes(item) { self.cx.role(item) } else { Role::Plain }
    }

    fn push_choice(&mut self) -> Result<(), Stop> {
        let event = number(self.event);
        let from = self.candidates.len();
        let Self { cx, flight, usage, candidates, .. } = self;
        let at = Standpoint { state: self.state, used: self.used, placement: &self.placement };
        cx.candidates(flight, usage, event, at, |what, state| {
            candidates.push((what, state));
            Ok(())
        })?;
        // Candidates are taken from the end: the earliest return first, and optional operations last.
        let Problem { deadline, wish, classes, .. } = cx.problem;
        let wished = |item: u32| match wish.get(item as usize) {
            Some(&wish) => wish,
            None => u64::from(deadline[item as usize]),
        };
        latest_first(&mut candidates[from..], &|what| match what {
            What::Item(item) => wished(item),
            What::Class(class) if !wish.is_empty() => {
                let next = usage.count(self.used, class) as usize;
                classes[class as usize].items.get(next).map_or(u64::MAX, |&item| wished(item))
            }
            What::Class(_) => u64::MAX,
        });
        if event > self.furthest.event || self.choices.is_empty() {
            self.furthest = Furthest { event, shared: self.steps.len(), rest: Vec::new() };
        }
        self.choices.push(Choice {
            event,
            state: self.state,
            used: self.used,
            placement: self.placement.clone(),
            from,
        });
        Ok(())
    }

    /// Takes the next untried candidate of the latest choice that has one; false if there is none anywhere.
    fn take_candidate(&mut self) -> Result<bool, Stop> {
        while let Some(choice) = self.choices.last() {
            if self.candidates.len() == choice.from {
                self.choices.pop();
                self.cut_steps(self.choices.len());
                continue;
            }
            let (event, state) = (choice.event, choice.state);
            (self.used, self.placement) = (choice.used, choice.placement.clone());
            self.go_back(event as usize);
            self.cut_steps(self.choices.len() - 1);
            let (what, after) = self.candidates.pop().unwrap_or((What::Class(NONE), state));
            self.state = after;
            let reached = Reached { state: after, used: &mut self.used, placement: &mut self.placement };
            self.cx.place(&self.flight, &self.usage, what, reached, |_| ())?;
            self.steps.push(Step { event, what, state: after });
            return Ok(true);
        }
        Ok(false)
    }

    /// Takes back steps, and keeps those of the furthest dead end.
    fn cut_steps(&mut self, length: usize) {
        let Self { steps, furthest, .. } = self;
        if furthest.shared > length {
            furthest.rest.extend(steps[length..furthest.shared].iter().rev());
            furthest.shared = length;
        }
        steps.truncate(length);
    }

    /// Undoes events until `event` is the one to come.
    fn go_back(&mut self, event: usize) {
        let problem = self.cx.problem;
        while self.event > event {
            self.event -= 1;
            let (item, is_return) = problem.event(self.event);
            if is_return {
                let role = self.role(item);
                self.flight.unret(problem, item, role);
            } else {
                self.flight.uncall(problem, item);
            }
        }
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        out.put(self.left);
        self.usage.save(out);
        let configuration =
            |out: &mut Writer, event: u32, state: u32, used: u32, placement: &Placement<M>| {
                [event, state, used].into_iter().for_each(|number| out.put(number));
                placement.save(out);
            };
        configuration(out, number(self.event), self.state, self.used, &self.placement);
        out.all(&self.memo.rows, |out, (event, state, used, placement)| {
            configuration(out, *event, *state, *used, placement);
        });
        out.all(&self.choices, |out, choice| {
            configuration(out, choice.event, choice.state, choice.used, &choice.placement);
            out.size(choice.from);
        });
        out.all(&self.candidates, |out, (what, state)| {
            what.save(out);
            out.put(*state);
        });
        out.all(&self.steps, |out, step| step.save(out));
        out.put(self.furthest.event);
        out.size(self.furthest.shared);
        out.all(&self.furthest.rest, |out, step| step.save(out));
    }

    /// Loads a saved search.
    pub(crate) fn load(cx: Context<'a>, from: &mut Reader<'_>) -> Option<Self> {
        let mut depth = Self::new(cx);
        (depth.left, depth.usage) = (from.get()?, UsageTable::load(from)?);
        let configuration = |from: &mut Reader<'_>| {
            let (event, state, used): (u32, u32, u32) = (from.get()?, from.state()?, from.get()?);
            Some((event, state, used, Placement::load(cx.problem.width, from)?))
        };
        let (event, state, used, placement) = configuration(from)?;
        (depth.event, depth.state, depth.used, depth.placement) = (event as usize, state, used, placement);
        for (event, state, used, placement) in from.all(configuration)? {
            depth.memo.insert(event as usize, state, used, &placement);
        }
        depth.choices = from.all(|from| {
            let (event, state, used, placement) = configuration(from)?;
            Some(Choice { event, state, used, placement, from: from.get()? })
        })?;
        depth.candidates = from.all(|from| Some((What::load(from)?, from.state()?)))?;
        depth.steps = from.all(Step::load)?;
        let (event, shared) = (from.get()?, from.get()?);
        depth.furthest = Furthest { event, shared, rest: from.all(Step::load)? };
        let role = |item| if cx.observes(item) { cx.role(item) } else { Role::Plain };
        depth.flight.go_to(cx.problem, depth.event, role)?;
        Some(depth)
    }

    fn account(&mut self) -> Result<(), Stop> {
        let now = self.memo.bytes()
            + self.choices.capacity() * size_of::<Choice<M>>()
            + self.candidates.capacity() * size_of::<(What, u32)>()
            + (self.steps.capacity() + self.furthest.rest.capacity()) * size_of::<Step>()
            + self.usage.bytes();
        self.cx.meter.recharge(&mut self.charged, now)
    }
}

impl<M: Mask> Drop for Depth<'_, M> {
    fn drop(&mut self) {
        self.cx.meter.refund(self.charged);
    }
}

/// Sorts candidates by `wish`, the greatest first. Compiled only once for all mask widths.
fn latest_first(candidates: &mut [(What, u32)], wish: &dyn Fn(What) -> u64) {
    candidates.sort_by_key(|&(what, _)| std::cmp::Reverse(wish(what)));
}

/// The configurations seen at each choice.
struct Memo<M> {
    rows: Vec<(u32, u32, u32, Placement<M>)>,
    table: HashTable<u32>,
}

impl<M> Default for Memo<M> {
    fn default() -> Self {
        Self { rows: Vec::new(), table: HashTable::new() }
    }
}

impl<M: Mask> Memo<M> {
    /// Returns false if the configuration was already there.
    fn insert(&mut self, event: usize, state: u32, used: u32, placement: &Placement<M>) -> bool {
        let hash_of = |row: &(u32, u32, u32, Placement<M>)| {
            let start = mix(u64::from(row.0) << 32 | u64::from(row.1), u64::from(row.2));
            let words = row.3.may_return.words().iter().chain(row.3.used_up.words());
            words.fold(start, |hash, &word| mix(hash, word))
        };
        let row = (number(event), state, used, placement.clone());
        let hash = hash_of(&row);
        let Self { rows, table } = self;
        if table.find(hash, |&other| rows[other as usize] == row).is_some() {
            return false;
        }
        rows.push(row);
        table.insert_unique(hash, number(rows.len() - 1), |&other| hash_of(&rows[other as usize]));
        true
    }

    fn bytes(&self) -> usize {
        let heap = self.rows.first().map_or(0, |row| row.3.heap());
        self.rows.capacity() * (size_of::<(u32, u32, u32, Placement<M>)>() + heap) + self.table.capacity() * 9
    }
}
