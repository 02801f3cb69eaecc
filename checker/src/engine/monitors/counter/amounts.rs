//! Counters that count by any amounts.
//!
//! # Problem
//! As for [counters that count by one](super), but it matters which increments a read has seen.
//!
//! # Algorithm
//! One pass over calls and returns keeps all possible configurations. A configuration says which increments in flight have
//! happened, which reads in flight were served, and the total that increments of unknown outcome have added. An increment happens
//! at its return, or when a read needs it. A read is served as soon as the counter holds its number. So before an operation
//! returns, any reads in flight may be served first, each by some of the increments.
//!
//! ```text
//! inc(5)      ├──────────────┤       happens at its return, if nobody needs it before
//! inc(2)         ├───────┤
//! read = 2          ├──┤             needs the second one, and not the first
//! ```
//!
//! Take two configurations that served the same reads. If one has used fewer increments and has added less from increments of
//! unknown outcome, it can do all that the other can, provided that it can add the difference.
//!
//! There are two passes. In the first, increments of unknown outcome can add the sum of any selection of them, so each
//! configuration has one number for them. If that pass finds a view and needed them, the second pass tracks them individually. It
//! builds each added sum from the greatest amounts that are left.
//!
//! # Why it is correct
//! **Soundness** of a refusal, which only the first pass gives. In any view, move each increment to just before the next read
//! that comes after it and needs it, or to its own return. This is allowed because increments commute and are legal everywhere.
//! So the pass has a configuration for every view. It allows more, because it does not track which increment added what.
//!
//! **Completeness.** In the second pass every operation happened within its interval, and each increment happened once, so the
//! result is a view. The pass may miss a view, and then it gives no answer.
//!
//! # Complexity
//! O(n 2^k) at worst for k operations in flight; a few configurations at a time where numbers tell much.

mod unknown;

use super::super::timeline::{NONE, Timeline};
use crate::bits::{has, members, with, without};
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::interval_search::trail::{START, Trail};
use crate::history::OpId;
use crate::limits::{Charged, Meter, Stop};
use unknown::Unknown;

/// What an item does to the counter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Does {
    Add(i128),
    /// The number that it saw, minus the initial value of the counter.
    See(i128),
    /// It may have seen anything.
    Free,
}

/// The steps allowed for each operation, in addition to [`SOME`].
const EACH: u64 = 1 << 14;
const SOME: u64 = 1 << 20;
const SLOTS: usize = 64;
/// All selections are tried for up to this many increments in flight.
const SELECT: usize = 16;

/// Decides a counter; `None` if that takes too many steps.
pub(super) fn decide(line: &Timeline, does: &[Does], meter: &Meter) -> Option<Answer> {
    let adds = |item: u32| match does[item as usize] {
        Does::Add(amount) if line.is_pending(item) => Some(amount),
        _ => None,
    };
    if (0..line.len()).filter_map(adds).any(|amount| amount < 0) {
        return None;
    }
    for is_exact in [false, true] {
        let mut pass = Pass::new(line, does, is_exact);
        match pass.run(meter).ok()? {
            Some(_) if is_exact => return None,
            Some(stuck) => return Some(super::super::stuck(line, stuck, &[stuck])),
            None => {}
        }
        if let Some(view) = pass.view() {
            return Some(Answer::Order(view));
        }
    }
    None
}

/// One possible state of the pass.
#[derive(Clone, Copy, Debug)]
struct Config {
    /// The slots of increments in flight that have happened.
    happened: u64,
    /// The slots of reads in flight that were served.
    served: u64,
    /// The sum that increments of unknown outcome added, and which of them happened.
    added: i128,
    used: u32,
    reached: u32,
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Item(u32),
    /// An increment of unknown outcome, named by its [amount](Unknown::amounts).
    Unknown(u32),
    /// Some increments of unknown outcome, without saying which.
    Some,
}

struct Pass<'a> {
    line: &'a Timeline,
    does: &'a [Does],
    /// The items in flight, by slot; [`NONE`]: free.
    flight: Vec<u32>,
    slot: Vec<u8>,
    /// The sum of the increments that have returned.
    counted: i128,
    unknown: Unknown,
    trail: Trail<Step>,
    now: Vec<Config>,
    /// How many steps are left.
    left: u64,
}

impl<'a> Pass<'a> {
    fn new(line: &'a Timeline, does: &'a [Does], is_exact: bool) -> Self {
        Self {
            line,
            does,
            flight: Vec::new(),
            slot: vec![0; does.len()],
            counted: 0,
            unknown: Unknown::new(is_exact),
            trail: Trail::default(),
            now: vec![Config { happened: 0, served: 0, added: 0, used: 0, reached: START }],
            left: EACH.saturating_mul(does.len() as u64).saturating_add(SOME),
        }
    }

    /// Runs the pass. Returns the first item that cannot return, if there is one.
    fn run(&mut self, meter: &Meter) -> Result<Option<u32>, Stop> {
        let mut charged = Charged::new(meter);
        let mut unreported = self.left;
        for (rank, item, is_return) in self.line.events() {
            if rank.is_multiple_of(64) {
                meter.spend((std::mem::replace(&mut unreported, self.left) - self.left) as usize)?;
                charged.now(self.trail.bytes() + self.now.capacity() * size_of::<Config>())?;
            }
            match self.does[item as usize] {
                Does::Free => {}
                Does::Add(amount) if self.line.is_pending(item) => self.unknown.call(amount, item),
                _ if !is_return => self.call(item)?,
                _ => {
                    self.ret(item)?;
                    if self.now.is_empty() {
                        return Ok(Some(item));
                    }
                }
            }
            if self.trail.is_overgrown() {
                self.trail.collect(self.now.iter_mut().map(|config| &mut config.reached));
            }
        }
        Ok(None)
    }

    fn call(&mut self, item: u32) -> Result<(), Stop> {
        let free = self.flight.iter().position(|&other| other == NONE).unwrap_or(self.flight.len());
        if free == SLOTS {
            return Err(Stop::Budget);
        }
        self.flight.resize(self.flight.len().max(free + 1), NONE);
        self.flight[free] = item;
        self.slot[item as usize] = free as u8;
        if let Does::See(_) = self.does[item as usize] {
            let mut now = std::mem::take(&mut self.now);
            now.iter_mut().for_each(|config| self.serve(config));
            self.now = now;
        }
        Ok(())
    }

    /// Lets an operation return in every configuration that can.
    fn ret(&mut self, item: u32) -> Result<(), Stop> {
        let slot = usize::from(self.slot[item as usize]);
        let (mut todo, mut met, mut done) = (std::mem::take(&mut self.now), Vec::new(), Vec::new());
        met.extend_from_slice(&todo);
        let mut found = Vec::new();
        while let Some(config) = todo.pop() {
            if has(config.happened | config.served, slot) {
                self.put(&mut done, config);
                continue;
            }
            if !met.iter().any(|other| other.reached == config.reached) {
                // A better one took its place.
                continue;
            }
            if let Does::Add(_) = self.does[item as usize] {
                let mut config = config;
                self.happen(&mut config, with(0, slot));
                self.put(&mut done, config);
            }
            for read in 0..self.flight.len() {
                found.clear();
                self.serve_next(config, read, &mut found)?;
                for &next in &found {
                    if self.put(&mut met, next) {
                        todo.push(next);
                    }
                }
            }
        }
        self.flight[usize::from(self.slot[item as usize])] = NONE;
        if let Does::Add(amount) = self.does[item as usize] {
            self.counted += amount;
        }
        let mut now = Vec::with_capacity(done.len());
        for mut config in done {
            config.happened = without(config.happened, slot);
            config.served = without(config.served, slot);
            self.put(&mut now, config);
        }
        self.now = now;
        Ok(())
    }

    /// Serves a read in flight, once for each selection of increments that gives its number.
    fn serve_next(&mut self, config: Config, read: usize, found: &mut Vec<Config>) -> Result<(), Stop> {
        let item = self.flight[read];
        if item == NONE || has(config.served, read) {
            return Ok(());
        }
        let Does::See(number) = self.does[item as usize] else { return Ok(()) };
        let lacking = number.saturating_sub(self.holds(&config));
        let open = (0..self.flight.len()).filter(|&slot| !has(config.happened, slot));
        let open: Vec<(usize, i128)> =
            open.filter_map(|slot| Some((slot, self.amount(self.flight[slot])?))).collect();
        if open.len() > SELECT {
            return Err(Stop::Budget);
        }
        // All selections, one increment more or less at a time.
        let (mut selected, mut sum) = (0_u64, 0);
        for number in 0..1_u64 << open.len() {
            if number > 0 {
                let (slot, amount) = open[number.trailing_zeros() as usize];
                let is_in = has(selected, slot);
                selected = if is_in { without(selected, slot) } else { with(selected, slot) };
                sum += if is_in { -amount } else { amount };
            }
            let more = lacking.saturating_sub(sum);
            let Some(used) = self.unknown.add(&config, more) else { continue };
            let mut next = Config { added: config.added + more, used, ..config };
            if more > 0 {
                let Self { unknown, trail, .. } = self;
                unknown.between(config.used, used, |step| next.reached = trail.push(next.reached, step));
            }
            self.happen(&mut next, selected);
            found.push(next);
        }
        self.left = self.left.checked_sub(1 << open.len()).ok_or(Stop::Budget)?;
        Ok(())
    }

    /// The amount of an item in flight, if it is an increment.
    fn amount(&self, item: u32) -> Option<i128> {
        match self.does.get(item as usize) {
            Some(&Does::Add(amount)) => Some(amount),
            _ => None,
        }
    }

    fn holds(&self, config: &Config) -> i128 {
        let amount = |slot: usize| self.amount(self.flight[slot]).unwrap_or(0);
        self.counted + config.added + members(config.happened).map(amount).sum::<i128>()
    }

    /// Lets increments happen, and serves the reads that see the result.
    fn happen(&mut self, config: &mut Config, slots: u64) {
        for slot in members(slots) {
            config.reached = self.trail.push(config.reached, Step::Item(self.flight[slot]));
        }
        config.happened |= slots;
        self.serve(config);
    }

    /// Serves the reads in flight that saw the current value of the counter.
    fn serve(&mut self, config: &mut Config) {
        let holds = self.holds(config);
        for slot in 0..self.flight.len() {
            let item = self.flight[slot];
            let sees = item != NONE && self.does[item as usize] == Does::See(holds);
            if sees && !has(config.served, slot) {
                config.served = with(config.served, slot);
                config.reached = self.trail.push(config.reached, Step::Item(item));
            }
        }
    }

    /// Adds a configuration unless there is a better one, and drops the worse ones. Returns whether it was added.
    fn put(&mut self, configs: &mut Vec<Config>, config: Config) -> bool {
        if configs.iter().any(|other| self.covers(other, &config)) {
            return false;
        }
        configs.retain(|other| !self.covers(&config, other));
        configs.push(config);
        true
    }

    /// Whether one configuration can do all that the other can.
    fn covers(&mut self, one: &Config, other: &Config) -> bool {
        one.happened & !other.happened == 0
            && other.served & !one.served == 0
            && self.unknown.add(one, other.added - one.added).is_some()
    }

    /// The view of a final configuration, if it records which increments happened.
    fn view(&self) -> Option<Vec<OpId>> {
        let steps = self.trail.steps(self.now.first()?.reached);
        let (mut view, mut next) = (Vec::with_capacity(steps.len()), vec![0; self.unknown.amounts.len()]);
        for step in steps {
            view.push(match step {
                Step::Item(item) => item,
                Step::Unknown(amount) => {
                    next[amount as usize] += 1;
                    self.unknown.amounts[amount as usize].1[next[amount as usize] - 1]
                }
                Step::Some => return None,
            });
        }
        let free = (0..self.line.len()).filter(|&item| self.does[item as usize] == Does::Free);
        Some(self.line.ops(&self.line.with_free(view, &free.collect::<Vec<_>>())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::monitors::timeline::Timeline;
    use crate::evidence::{Certificate, Witness};
    use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome};
    use crate::model::Model;
    use crate::naive::{NaiveOptions, judge};
    use crate::spec::{Decoder, SpecKind};
    use proptest::prelude::*;
    use tribunal_tiers::cases;
    use tribunal_verify::certificate::verify::{Verification, VerifyOptions, verify};

    /// The amount (0: a read), when it takes effect, its interval around that, whether it returned, and by how much a read is
    /// wrong.
    type Raw = (i64, i64, (i64, i64), u8, i64);

    fn raw() -> impl Strategy<Value = Raw> {
        let amount = prop_oneof![3 => Just(0), 4 => 1..5_i64, 1 => -2..0_i64];
        (amount, 0..30_i64, (0..90_i64, 0..90_i64), 0..8_u8, prop_oneof![20 => Just(0), 1 => -2..3_i64])
    }

    fn recorded(mut raws: Vec<Raw>) -> History {
        raws.sort_by_key(|raw| raw.1);
        let (mut builder, mut sum) = (HistoryBuilder::new(), 0);
        for (process, (amount, moment, (before, behind), returned, error)) in (0..).zip(raws) {
            let is_lost = returned < 2 && amount != 0;
            let function = if amount == 0 { Function::Read } else { Function::Inc };
            sum += if returned == 1 { 0 } else { amount };
            let value = builder.int(if amount == 0 { sum + error } else { amount });
            let (key, process) = (builder.key_text("x"), builder.process_int(process));
            let micros = [Micro::new(function, key, value)];
            let operation = Operation {
                outcome: if is_lost { Outcome::Info } else { Outcome::Ok },
                start: Some(10 * moment - before),
                end: (!is_lost).then_some(10 * moment + behind),
                ..Operation::new(process, function, &micros)
            };
            builder.push(&operation).expect("well formed");
        }
        builder.finish().expect("well formed")
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(cases(120, 600)))]

        #[test]
        fn amounts_agree_with_the_definition(raws in prop::collection::vec(raw(), 0..10)) {
            let (kind, model, history) = (SpecKind::Counter, Model::Linearizable, recorded(raws));
            let ops: Vec<OpId> = history.ops().collect();
            let line = Timeline::new(&history, model, &ops).expect("few");
            let does = super::super::does(&mut Decoder::new(&history), &line).expect("it fits");
            let options = NaiveOptions { spec: Some(kind), ..NaiveOptions::default() };
            let is_consistent = judge(&history, model, &options).expect("it fits").is_consistent();
            match decide(&line, &does, &Meter::unlimited()) {
                Some(Answer::Order(view)) => {
                    let certificate = Certificate::Witness(Witness::View(view));
                    let verified = verify(&history, model, kind, &certificate, &VerifyOptions::default());
                    prop_assert_eq!(verified, Ok(Verification::Verified), "{:?}", history);
                }
                Some(_) => prop_assert!(!is_consistent, "{history:?}"),
                // A sum that the pass cannot build, or an amount that was perhaps subtracted.
                None => prop_assert!(ops.iter().any(|&op| history.outcome(op) == Outcome::Info)),
            }
        }
    }
}
