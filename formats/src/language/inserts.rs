//! A successful `put-if-absent` that does not say whether it wrote has an unknown outcome, so a lost one passes.
//!
//! A map knows that it has written unless a value was there. The models that take no map are checked as if
//! each had written.

use super::risk::Risk;
use crate::assumption::{Assumption, AssumptionKind};
use crate::mapping::{Effect, Hint, Mapping, Rule, Test, Warning};
use crate::names::{Member, Verb};
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::SpecKind;

/// `line` is that of the first such operation, and `mapping` has the recorded names of the function.
pub(crate) fn assumption(line: u64, mapping: &Mapping) -> Assumption {
    let standard = Verb::PutIfAbsent.name();
    let own = mapping.functions.iter().filter(|name| **name.1 == *standard).map(|name| &**name.0);
    let hint = |case, then| {
        let functions = own.clone().chain([standard]).map(Datum::text).collect();
        let when = vec![
            (Member::F.name().into(), Test::OneOf(functions)),
            (Member::Outcome.name().into(), Test::is(Datum::text(Outcome::Ok.name()))),
            (Member::Ok.name().into(), Test::Present(false)),
            (Member::Result.name().into(), Test::Present(false)),
        ];
        Hint::rule(case, Rule { when, then })
    };

    // In a map, a name such as `insert` is that of a plain write.
    let mut as_map = Hint::spec("it writes unless a value is there", SpecKind::Map.name());
    as_map.mapping.functions = own.clone().map(|name| (name.into(), standard.into())).collect();

    let unknown = Effect { outcome: Some(Outcome::Info.name()), ..Effect::default() };
    let subject = "a `put-if-absent` without a result";
    Assumption::about(AssumptionKind::OmittedFlag, subject, line, hint("its outcome is unknown", unknown))
        .or(as_map, Risk::HidesInOneView)
        .or(hint("each one wrote", Effect { ok: Some(true), ..Effect::default() }), Risk::HidesInOtherModels)
}

/// What takes the place of the assumption where the records are not kept.
pub(crate) fn warning(assumption: &Assumption) -> Warning {
    let text = format!("{} has an unknown outcome, so a lost one passes", assumption.subject);
    Warning::new(text).offering(assumption.others.iter().map(|other| other.hint.clone()))
}
