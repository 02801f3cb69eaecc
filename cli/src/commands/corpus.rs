//! `tribunal corpus`: the litmus histories, with their expected and actual verdicts.

use super::Failure;
use crate::args::{OutputArgs, model_parser};
use crate::console::{Console, Output};
use crate::report::{Exit, Look, Role};
use clap::builder::PossibleValuesParser;
use clap::{Args, ValueEnum};
use serde::Serialize;
use std::fmt::Write as _;
use std::io::Write as _;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_corpus::litmus::{Litmus, families, litmus};

// The arguments of `corpus`.
#[derive(Args, Debug)]
pub(crate) struct CorpusArgs {
    /// Only these families, separated by commas
    #[arg(
        long = "family", value_name = "FAMILY", value_delimiter = ',',
        value_parser = PossibleValuesParser::new(families())
    )]
    families: Vec<String>,

    /// Only these models, separated by commas [default: every model that has an expected verdict]
    #[arg(short, long = "model", value_name = "MODEL", value_delimiter = ',', value_parser = model_parser(), hide_possible_values = true)]
    models: Vec<Model>,

    /// The format of the results [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORM", help_heading = "Output")]
    format: Option<CorpusFormat>,

    #[command(flatten)]
    output: OutputArgs,
}

#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
enum CorpusFormat {
    /// One line for each history
    Human,
    /// One JSON object for each history and model
    Jsonl,
}

/// The expected and the actual verdict for a history and a model.
#[derive(Serialize)]
struct Row<'a> {
    history: &'a str,
    family: &'a str,
    title: &'a str,
    model: String,
    expected: &'a str,
    verdict: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    tribunal: u8,
}

impl Row<'_> {
    fn as_expected(&self) -> bool {
        self.expected == self.verdict
    }
}

/// Runs `corpus`.
pub(super) fn run(args: &CorpusArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let named = if args.output.has_extension("jsonl") { CorpusFormat::Jsonl } else { CorpusFormat::Human };
    let format = args.format.unwrap_or(named);
    let mut output = Output::open(&args.output, console)?;
    let look = Look::detect(output.terminal);
    let (mut histories, mut verdicts, mut wrong, mut family) = (0, 0, 0, "");
    for litmus in litmus() {
        let litmus = litmus.map_err(|error| Failure::Usage(error.to_string()))?;
        let rows = args.rows(&litmus);
        if rows.is_empty() {
            continue;
        }
        histories += 1;
        verdicts += rows.len();
        wrong += rows.iter().filter(|row| !row.as_expected()).count();
        match format {
            CorpusFormat::Jsonl => {
                for row in &rows {
                    serde_json::to_writer(&mut output, row).map_err(std::io::Error::from)?;
                    writeln!(output)?;
                }
            }
            CorpusFormat::Human => {
                if family != litmus.family {
                    family = litmus.family;
                    writeln!(output, "{}", look.paint(Role::Name, family))?;
                }
                writeln!(output, "{}", line(&litmus, &rows, look))?;
            }
        }
    }
    if format == CorpusFormat::Human {
        let found = if wrong == 0 { "all as expected".into() } else { format!("{wrong} not as expected") };
        let role = if wrong == 0 { Role::Good } else { Role::Bad };
        writeln!(output, "{histories} histories, {verdicts} verdicts: {}", look.paint(role, &found))?;
    }
    output.finish()?;
    Ok(if wrong > 0 { Exit::Violated } else { Exit::Good })
}

impl CorpusArgs {
    /// The rows of a history, in the order of its expectations.
    fn rows<'a>(&self, litmus: &'a Litmus) -> Vec<Row<'a>> {
        let wanted = |model: Model| self.models.is_empty() || self.models.contains(&model);
        if !self.families.is_empty() && !self.families.iter().any(|family| family == litmus.family) {
            return Vec::new();
        }
        let expectations = litmus.expectations.iter().filter(|&&(model, _)| wanted(model));
        expectations.map(|&(model, holds)| row(litmus, model, holds)).collect()
    }
}

fn row(litmus: &Litmus, model: Model, holds: bool) -> Row<'_> {
    let (verdict, error) = match check(&litmus.history, model, &Options::default()) {
        Ok(judgement) => match judgement.verdict {
            Decision::Consistent(_) => ("consistent", None),
            Decision::Violated(_) => ("violated", None),
            Decision::Unknown(unknown) => ("unknown", Some(unknown.progress)),
        },
        Err(error) => ("error", Some(error.to_string())),
    };
    Row {
        history: &litmus.path,
        family: litmus.family,
        title: litmus.title,
        model: model.to_string(),
        expected: if holds { "consistent" } else { "violated" },
        verdict,
        error,
        tribunal: 1,
    }
}

/// `name  strict no, sequential yes`. An unexpected verdict is marked.
fn line(litmus: &Litmus, rows: &[Row<'_>], look: Look) -> String {
    let word = |verdict: &str| match verdict {
        "consistent" => "yes",
        "violated" => "no",
        _ => "?",
    };
    let mut line = format!("  {:32}", litmus.name);
    for (at, row) in rows.iter().enumerate() {
        line.push_str(if at == 0 { " " } else { ", " });
        let _ = write!(line, "{} {}", row.model, word(row.verdict));
        if !row.as_expected() {
            let _ = write!(line, " ({})", look.paint(Role::Bad, &format!("expected {}", word(row.expected))));
        }
        if let Some(error) = &row.error {
            let _ = write!(line, " ({error})");
        }
    }
    line
}
