//! Unknown results.
//!
//! A call that timed out may have answered anything, so a step must return every state that some answer leads to. The step runs
//! once for each way in which its comparisons can turn out: a comparison of the unknown result with a value is true in one run
//! and false in the next. Within one run the answers stay consistent: a result that equals 3 equals nothing else.
//!
//! ```text
//! if result == 1 { a } else if result == 2 { b } else { c }      runs: = 1 → a;  ≠ 1, = 2 → b;  ≠ 1, ≠ 2 → c
//! ```

use crate::data::{Unknown, datum};
use rhai::{Dynamic, Engine};
use std::cell::RefCell;
use std::cmp::Ordering;
use tribunal_history::history::Datum;

/// The maximum number of ways.
const WAYS: usize = 256;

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
        if self.is_not.contains(&value) {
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
    fn compares(&mut self, value: Dynamic, fits: fn(Ordering) -> bool) -> bool {
        match (&self.is, datum(value)) {
            (Some(is), Ok(value)) => fits(is.cmp(&value)),
            (_, value) => {
                self.bounds.extend(value);
                self.turn()
            }
        }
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

/// Adds comparisons with unknown results to the language.
pub(crate) fn register(engine: &mut Engine) {
    engine.register_type_with_name::<Unknown>("unknown result");
    engine.register_fn("is_known", |_: Unknown| false).register_fn("is_known", |_: Dynamic| true);
    let equals = |value: Dynamic| WAY.with_borrow_mut(|way| way.equals(value));
    engine
        .register_fn("==", move |_: Unknown, value: Dynamic| equals(value))
        .register_fn("==", move |value: Dynamic, _: Unknown| equals(value))
        .register_fn("!=", move |_: Unknown, value: Dynamic| !equals(value))
        .register_fn("!=", move |value: Dynamic, _: Unknown| !equals(value));
    type Fits = fn(Ordering) -> bool;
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
