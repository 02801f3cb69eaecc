//! What a run has assumed about the type and the size of an unknown result.
//!
//! Facts only tell types apart, and numbers by integer bounds. So if any value satisfies them, then one of a few does: a value of
//! each type, or a number at or next to a bound or an excluded integer.

use std::cmp::Ordering;
use tribunal_history::history::Datum;

/// The types of results, as `type_of` names them.
pub(super) const TYPES: [&str; 7] = ["()", "bool", "i64", "f64", "string", "array", "map"];

pub(super) type Fits = fn(Ordering) -> bool;

#[derive(Clone, Copy, Debug)]
pub(super) enum Fact {
    /// The result is a number that compares like this with a bound.
    Compares(Fits, i64),
    HasType(&'static str),
}

impl Fact {
    pub(super) fn holds_for(self, result: &Datum) -> bool {
        match (self, result) {
            (Self::Compares(fits, bound), Datum::Int(int)) => fits(int.cmp(&bound)),
            (Self::Compares(fits, bound), Datum::Float(float)) => {
                float.partial_cmp(&(bound as f64)).is_some_and(fits)
            }
            (Self::Compares(..), _) => false,
            (Self::HasType(name), _) => name == type_of(result),
        }
    }

    fn bound(self) -> Option<i64> {
        if let Self::Compares(_, bound) = self { Some(bound) } else { None }
    }
}

/// Facts, each with whether it is true.
#[derive(Default, Debug)]
pub(super) struct Facts(Vec<(Fact, bool)>);

impl Facts {
    pub(super) fn add(&mut self, fact: Fact, is_true: bool) {
        self.0.push((fact, is_true));
    }

    pub(super) fn allow(&self, result: &Datum) -> bool {
        self.0.iter().rev().all(|&(fact, is_true)| fact.holds_for(result) == is_true)
    }

    /// A result of each class that these facts and the next can tell apart, unless all of the class is ruled out.
    pub(super) fn examples(&self, next: Option<Fact>, excluded: &[Datum]) -> Vec<Datum> {
        let bounds = self.0.iter().map(|&(fact, _)| fact).chain(next).filter_map(Fact::bound);
        let holes =
            excluded.iter().filter_map(|value| if let Datum::Int(int) = value { Some(*int) } else { None });
        let points: Vec<i64> = bounds.chain(holes).chain([0]).collect();

        let integers =
            points.iter().flat_map(|point| [0, 1, -1].map(|step| Datum::Int(point.saturating_add(step))));
        let single = integers.chain([Datum::Null, Datum::Bool(true), Datum::Bool(false)]);

        // Each of these stands for more values than a run can exclude.
        let fractions =
            points.iter().flat_map(|&point| [0.375, -0.375].map(|step| Datum::Float(point as f64 + step)));
        let endless = fractions.chain([Datum::text(""), Datum::List(Vec::new()), Datum::Map(Vec::new())]);

        single
            .filter(|value| !excluded.contains(value))
            .chain(endless)
            .filter(|value| self.allow(value))
            .collect()
    }
}

fn type_of(value: &Datum) -> &'static str {
    match value {
        Datum::Null => "()",
        Datum::Bool(_) => "bool",
        Datum::Int(_) => "i64",
        Datum::Float(_) => "f64",
        Datum::Big(_) | Datum::Text(_) => "string",
        Datum::List(_) => "array",
        Datum::Map(_) => "map",
    }
}
