//! Histories of a data type that its user defines.

use super::object::named::Named;
use super::random::Random;
use super::{Generate, GenerateError, Generated, clients, plant};
use std::sync::Arc;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{CustomType, Datum};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::named::{Definition, Simulated};
use tribunal_checker::verdict::Decision;

/// Like [`generate`](super::generate), for a user's type whose calls are `declared`. `options.spec` is ignored.
///
/// # Errors
/// As `generate`. Also if the type needs an initial value that is no number, or has a state in which no call has an answer.
///
/// # Complexity
/// Some dozen steps of the definition for each operation. A planted violation is checked.
pub fn generate_own(
    options: &Generate,
    declared: &'static Definition,
    of: Arc<dyn CustomType>,
) -> Result<Generated, GenerateError> {
    let mut options = Generate { spec: SpecKind::Custom, ..options.clone() };
    options.check()?;
    if declared.waits() && (!options.timed || options.model == Model::Strict) {
        return Err(GenerateError::Own(
            "one of its calls waits, so its histories need times, and are not strict",
        ));
    }
    // Several objects need keys that tell them apart.
    let part = |call, key| Simulated::part(&*of, call, &Datum::text(key));
    if !declared.is_whole && declared.calls().any(|call| part(call, "x0") == part(call, "x1")) {
        options.keys = 1;
    }
    let objects = Named::begun_by(&options, declared, &|given| Simulated::own(declared, &*of, given));
    let objects =
        objects.ok_or(GenerateError::Own("`initial` fails, both without a value and with a number"))?;
    let mut random = Random::new(options.seed);
    let mut draft = clients::simulate_on(Box::new(objects), &options, 0, &mut random).0;
    if draft.is_stuck {
        return Err(GenerateError::Own(
            "in some state, `step` accepts no call that was tried; arguments are small numbers, and answers are what `step` compares `result` with",
        ));
    }
    if options.model == Model::Sequential {
        draft.skew(&mut random);
    }
    let planted =
        options.violation.map(|violation| plant::plant(violation, &options, &mut draft)).transpose()?;
    let history = draft.finish(&options)?.with_type(of);
    // The definition may accept the planted answer.
    if let Some(violation) = options.violation
        && !check(&history, options.model, &Options::default())
            .is_ok_and(|found| matches!(found.verdict, Decision::Violated(_)))
    {
        return Err(GenerateError::NoPlace { violation });
    }
    Ok(Generated { history, planted: planted.unwrap_or_default() })
}
