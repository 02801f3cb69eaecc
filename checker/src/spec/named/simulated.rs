//! An object that a generator can call: the definition tells what each call may answer.

use super::{Call, Definition, Invocation, Named, Table};
use crate::history::{Datum, NEVER};

/// An object of a built-in type in one state. A clone is cheap.
///
/// # Examples
/// ```
/// use tribunal_checker::history::Datum;
/// use tribunal_checker::spec::SpecKind;
/// use tribunal_checker::spec::named::Simulated;
///
/// let latch = SpecKind::Latch.definition().unwrap();
/// let object = Simulated::new(latch, Datum::Int(2)).unwrap();
/// let outcomes = object.call(latch.call("count").unwrap(), 0, &Datum::Null, &Datum::Null, None);
/// assert_eq!(outcomes[0].0, Datum::Int(2));
/// ```
#[derive(Clone, Debug)]
pub struct Simulated {
    spec: Named,
    state: Table,
}

impl Simulated {
    /// An object with this initial value; `None` if the type has no such value, or is not built in.
    #[must_use]
    pub fn new(definition: &'static Definition, given: Datum) -> Option<Self> {
        let state = (definition.initial)(&given).filter(|_| !definition.is_own)?;
        Some(Self {
            spec: Named { definition, given, known: Default::default(), initial: state.clone() },
            state,
        })
    }

    /// Each answer that the call may give, with the object that it leaves. With `result`, only the answers that fit it.
    #[must_use]
    pub fn call(
        &self,
        call: &Call,
        process: i64,
        key: &Datum,
        argument: &Datum,
        result: Option<&Datum>,
    ) -> Vec<(Datum, Self)> {
        let definition = self.spec.definition;
        let Some(row) = definition.calls().position(|other| other.name == call.name) else {
            return Vec::new();
        };
        let op = Invocation {
            row,
            process: Datum::Int(process),
            key: if definition.is_whole { key.clone() } else { Datum::Null },
            argument: argument.clone(),
            until: None,
            end: NEVER,
        };
        let mut outcomes = Vec::new();
        self.spec.run(&self.state, &op, result, &mut |answer, state| {
            outcomes.push((answer.clone(), Self { spec: self.spec.clone(), state }));
        });
        outcomes
    }

    /// Whether it is in the same state as another one.
    #[must_use]
    pub fn is_like(&self, other: &Self) -> bool {
        self.state == other.state
    }

    /// How many things its state holds.
    #[must_use]
    pub fn size(&self) -> usize {
        self.state.len()
    }
}
