//! Which procedures of the engine are asked, and what they did.

use clap::Args;
use clap::builder::PossibleValue;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use std::sync::Arc;
use tribunal_checker::engine::{CheckError, Judgement, PROCEDURES, RETIRED, procedure_named};
use tribunal_checker::limits::{Asked, Procedures};

// Options for people who want to know how an answer came about.
#[derive(Args, Clone, Default, Debug)]
#[command(next_help_heading = "Procedures")]
pub(crate) struct ProcedureArgs {
    /// Show which decision procedures ran, which one decided, and how long each took
    #[arg(long, conflicts_with = "checkpoint", hide_short_help = true)]
    trace: bool,

    /// Disable these procedures; a verdict can only change to unknown
    #[arg(
        long, value_name = "NAME", value_delimiter = ',', value_parser = names(), hide_possible_values = true, hide_short_help = true
    )]
    without: Vec<String>,
}

fn names() -> impl TypedValueParser<Value = String> {
    let optional = PROCEDURES.iter().filter(|procedure| procedure.optional);
    let current = optional.map(|procedure| PossibleValue::new(procedure.name).help(procedure.decides));
    let retired = RETIRED.iter().map(|procedure| PossibleValue::new(procedure.name).hide(true));

    PossibleValuesParser::new(current.chain(retired))
}

impl ProcedureArgs {
    /// The procedures of one check, if an option or the display of progress needs them.
    pub(super) fn begin(&self, is_shown: bool) -> Option<Arc<Procedures>> {
        (is_shown || self.trace || !self.without.is_empty())
            .then(|| Procedures::without(self.without.clone()))
    }

    /// Checks a history with the selected procedures. With `--trace`, the notes say what each one did.
    pub(super) fn during(
        &self,
        procedures: Option<&Arc<Procedures>>,
        judged: impl FnOnce() -> Result<Judgement, CheckError>,
    ) -> Result<Judgement, CheckError> {
        let Some(procedures) = procedures else { return judged() };
        let mut judgement = procedures.during(judged)?;
        if self.trace {
            let model = judgement.model;
            judgement
                .notes
                .extend(procedures.asked().iter().map(|asked| format!("{model}: {}", told(asked)).into()));
            let passed = procedures.passed().into_iter();
            judgement.notes.extend(
                passed.map(|(name, why)| format!("{model}: {name}: not asked, because {why}").into()),
            );
        }
        Ok(judgement)
    }
}

/// A line about a procedure that was asked.
fn told(asked: &Asked) -> String {
    let Asked { name, times, answers, time, .. } = asked;
    let needs = procedure_named(name).map_or("", |procedure| procedure.needs);
    if time.is_zero() {
        return format!("{name}: used by {times} searches");
    }
    let time = format!("{:.2} ms", time.as_secs_f64() * 1e3);
    match (answers, times) {
        (0, 1) => format!("{name}: no answer, {time}; it needs {needs}"),
        (0, _) => format!("{name}: no answer to {times} questions, {time}; it needs {needs}"),
        (1, 1) => format!("{name}: has the answer, {time}"),
        _ => format!("{name}: answers {answers} of {times} questions, {time}"),
    }
}
