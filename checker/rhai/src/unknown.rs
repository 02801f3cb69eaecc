//! Unknown results.
//!
//! A call that timed out may have answered anything, so a step must return every state that some answer leads to. The step runs
//! once for each way in which its comparisons can turn out: a comparison of the unknown result with a value is true in one run
//! and false in the next. Within one run the answers stay consistent: a result that equals 3 equals nothing else.
//!
//! ```text
//! if result == 1 { a } else if result == 2 { b } else { c }      runs: = 1 → a;  ≠ 1, = 2 → b;  ≠ 1, ≠ 2 → c
//! ```
//!
//! [Probes](crate::probes) bring `switch` and `type_of` here too. A range or a type is one more comparison. The value of a label
//! becomes a *case*: the step runs again with it as a known result, and the current run stands for all other results.

mod facts;

use crate::data::{Unknown, datum};
use facts::{Fact, Facts, Fits, TYPES};
use rhai::{Dynamic, Engine};
use std::cell::RefCell;
use std::cmp::Ordering;
use std::ops::RangeInclusive;
use tribunal_history::history::Datum;

/// The maximum number of ways.
const WAYS: usize = 1_024;

/// The most integers of a range that are tried one by one, if its arm computes with the result.
const ENUMERATED: u64 = 1_024;

/// The type of an unknown result, and its text.
const NAME: &str = "unknown result";

/// How the comparisons of a run turn out, and what that implies about the result.
#[derive(Default, Debug)]
struct Way {
    turns: Vec<bool>,
    /// How many of them this run has taken.
    taken: usize,
    is: Option<Datum>,
    is_not: Vec<Datum>,
    /// The values that it was found to be less or greater than.
    bounds: Vec<Datum>,
    facts: Facts,
    /// What `type_of` has answered.
    type_name: Option<&'static str>,
    /// The narrowest range of a `switch` that it is in.
    range: Option<RangeInclusive<i64>>,
    /// Results that need a run of their own.
    cases: Vec<Datum>,
    /// It was converted to a string, which no real result would give.
    was_printed: bool,
}

thread_local! {
    static WAY: RefCell<Way> = RefCell::default();
}

impl Way {
    fn turn(&mut self) -> bool {
        if self.taken == self.turns.len() {
            self.turns.push(true);
        }
        self.taken += 1;
        self.turns[self.taken - 1]
    }

    fn equals(&mut self, value: Dynamic) -> bool {
        let Ok(value) = datum(value) else { return false };
        if let Some(is) = &self.is {
            return *is == value;
        }
        if self.is_not.contains(&value) || !self.facts.allow(&value) {
            return false;
        }
        let equals = self.turn();
        if equals {
            self.is = Some(value);
        } else {
            self.is_not.push(value);
        }
        equals
    }

    /// Whether the comparison of the result with the value is true.
    fn compares(&mut self, value: Dynamic, fits: Fits) -> bool {
        match (&self.is, datum(value)) {
            (_, Ok(Datum::Int(bound))) => {
                self.bounds.push(Datum::Int(bound));
                self.decide(Fact::Compares(fits, bound))
            }
            (Some(is), Ok(value)) => fits(is.cmp(&value)),
            (_, value) => {
                self.bounds.extend(value);
                self.turn()
            }
        }
    }

    /// Results that fit this run so far. If any makes `next` true, or false, then one of these does.
    fn examples(&self, next: Option<Fact>) -> Vec<Datum> {
        match &self.is {
            Some(is) if self.is_not.contains(is) => Vec::new(),
            Some(is) => vec![is.clone()],
            None => self.facts.examples(next, &self.is_not),
        }
    }

    /// Whether a fact is true. That takes a turn only if the run has left it open.
    fn decide(&mut self, fact: Fact) -> bool {
        let examples = self.examples(Some(fact));
        let can_be = |truth| examples.iter().any(|example| fact.holds_for(example) == truth);

        let is_true = can_be(true) && (!can_be(false) || self.turn());
        self.facts.add(fact, is_true);
        is_true
    }

    fn is_in(&mut self, Interval { start, end, is_inclusive }: Interval) -> bool {
        let is_below = if is_inclusive { Ordering::is_le } else { Ordering::is_lt };
        let is_in = self.compares(start.into(), Ordering::is_ge) && self.compares(end.into(), is_below);

        if is_in {
            self.range = self.range.take().into_iter().chain(std::iter::once(start..=end)).min_by_key(width);
        }
        is_in
    }

    /// Each type in turn, and last of all none.
    fn type_name(&mut self) -> &'static str {
        if let Some(name) = self.type_name {
            return name;
        }

        let examples = self.examples(None);
        let can_be =
            |&name: &&'static str| examples.iter().any(|example| Fact::HasType(name).holds_for(example));
        let name = TYPES.into_iter().filter(can_be).find(|_| self.is.is_some() || self.turn());

        if let Some(name) = name {
            self.facts.add(Fact::HasType(name), true);
        }
        self.type_name.insert(name.unwrap_or(NAME))
    }

    fn split_off(&mut self, case: Datum) {
        self.is_not.push(case.clone());
        self.cases.push(case);
    }

    fn print(&mut self) -> &'static str {
        match self.is.clone() {
            Some(is) => self.split_off(is),
            None => self.was_printed = true,
        }
        NAME
    }

    /// Prepares the next run. Returns false if there is none.
    fn next(&mut self) -> bool {
        while self.turns.last() == Some(&false) {
            self.turns.pop();
        }
        if let Some(last) = self.turns.last_mut() {
            *last = false;
        }
        let turns = std::mem::take(&mut self.turns);
        let goes_on = !turns.is_empty();
        *self = Self { turns, ..Self::default() };
        goes_on
    }
}

/// Calls `run` once for every way in which comparisons with an unknown result can turn out.
///
/// # Errors
/// The first error, or that there are too many ways.
pub(crate) fn in_every_way<T>(mut run: impl FnMut() -> Result<T, String>) -> Result<Vec<T>, String> {
    WAY.take();
    let mut found = Vec::new();
    loop {
        found.push(run()?);
        if !WAY.with_borrow_mut(Way::next) {
            return Ok(found);
        }
        if found.len() == WAYS {
            return Err("it asks too much of a result that is not known: ask `is_known(result)` first".into());
        }
    }
}

/// Values that the result may have in this run: the one that it equals, or else numbers near those that it was compared with.
pub(crate) fn assumed() -> Vec<Datum> {
    let near = |value: &Datum| match *value {
        Datum::Int(number) => [1, 0, -1].map(|step| Datum::Int(number.saturating_add(step))).to_vec(),
        _ => Vec::new(),
    };
    WAY.with_borrow(|way| match &way.is {
        Some(is) => vec![is.clone()],
        None => way.bounds.iter().chain(&way.is_not).flat_map(near).collect(),
    })
}

/// Leaves this result to a run of its own.
pub(crate) fn split_off(case: Datum) {
    WAY.with_borrow_mut(|way| way.split_off(case));
}

/// The results that this run has left to runs of their own.
pub(crate) fn take_cases() -> Vec<Datum> {
    WAY.with_borrow_mut(|way| std::mem::take(&mut way.cases))
}

/// A range in the label of a `switch`.
#[derive(Clone, Copy)]
pub(crate) struct Interval {
    pub(crate) start: i64,
    pub(crate) end: i64,
    pub(crate) is_inclusive: bool,
}

/// Decides which intervals the result is in. If there are any, returns a number that is in the same ones.
pub(crate) fn number_in(intervals: &[Interval]) -> Option<Datum> {
    WAY.with_borrow_mut(|way| {
        let matches = intervals.iter().filter(|&&interval| way.is_in(interval)).count();
        way.examples(None).into_iter().next().filter(|_| matches > 0)
    })
}

/// The type of the result in this run.
pub(crate) fn type_name() -> &'static str {
    WAY.with_borrow_mut(Way::type_name)
}

/// Of the states that a run of the spec `name` has returned, those that a real result leads to. `may_be` accepts the results that the
/// call is declared to have.
///
/// # Errors
/// If the run needed the value of the result, and no other runs can replace it.
pub(crate) fn conclude(
    name: &str,
    states: Result<Vec<Datum>, String>,
    may_be: &dyn Fn(&Datum) -> bool,
) -> Result<Vec<Datum>, String> {
    WAY.with_borrow_mut(|way| {
        let has_type = way.type_name.is_some_and(|name| name != NAME);
        let is_narrowed = has_type || way.range.is_some();
        if !way.examples(None).iter().any(|example| !is_narrowed || may_be(example)) {
            return Ok(Vec::new());
        }

        let error = match states {
            Ok(states) if !way.was_printed => return Ok(states),
            Ok(_) => {
                format!("{name}: `step` converts an unknown result to a string: ask `is_known(result)` first")
            }
            Err(error) => error,
        };
        match way.range.clone() {
            Some(range) if width(&range) < ENUMERATED => way.cases.extend(range.map(Datum::Int)),
            // The spec tests the type in place of `is_known`, so the run in which no type fits says what it wants.
            None if has_type => way.cases.extend(way.is.clone()),
            _ => return Err(error),
        }
        Ok(Vec::new())
    })
}

fn width(range: &RangeInclusive<i64>) -> u64 {
    range.end().abs_diff(*range.start())
}

/// Adds comparisons with unknown results to the language.
pub(crate) fn register(engine: &mut Engine) {
    engine.register_type_with_name::<Unknown>(NAME);
    for name in ["to_string", "to_debug"] {
        engine.register_fn(name, |_: &mut Unknown| WAY.with_borrow_mut(Way::print));
    }

    engine.register_fn("is_known", |_: Unknown| false).register_fn("is_known", |_: Dynamic| true);
    let equals = |value: Dynamic| WAY.with_borrow_mut(|way| way.equals(value));
    engine
        .register_fn("==", move |_: Unknown, value: Dynamic| equals(value))
        .register_fn("==", move |value: Dynamic, _: Unknown| equals(value))
        .register_fn("!=", move |_: Unknown, value: Dynamic| !equals(value))
        .register_fn("!=", move |value: Dynamic, _: Unknown| !equals(value));
    let orders: [(&str, &str, Fits); 4] = [
        ("<", ">", Ordering::is_lt),
        (">", "<", Ordering::is_gt),
        ("<=", ">=", Ordering::is_le),
        (">=", "<=", Ordering::is_ge),
    ];
    for (name, mirrored, fits) in orders {
        let compares = move |value: Dynamic| WAY.with_borrow_mut(|way| way.compares(value, fits));
        engine
            .register_fn(name, move |_: Unknown, value: Dynamic| compares(value))
            .register_fn(mirrored, move |value: Dynamic, _: Unknown| compares(value));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_is_gone_once() {
        let equals = |value: i64| WAY.with_borrow_mut(|way| way.equals(value.into()));
        let ways = in_every_way(|| {
            Ok(if equals(1) {
                'a'
            } else if equals(2) && !equals(1) {
                'b'
            } else {
                'c'
            })
        });
        assert_eq!(ways.unwrap(), ['a', 'b', 'c']);
        assert_eq!(in_every_way(|| Ok(())).unwrap().len(), 1);
        let endless = in_every_way(|| Ok((0..20).filter(|_| WAY.with_borrow_mut(Way::turn)).count()));
        assert!(endless.is_err());
    }
}
