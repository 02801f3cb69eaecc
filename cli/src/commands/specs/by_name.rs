//! `tribunal specs NAME` for data types whose calls go by name: built-in ones, and definitions in Rhai. Their examples are run.

use crate::commands::Failure;
use crate::console::Console;
use crate::data_type::DataType;
use crate::report::Exit;
use crate::text::clip;
use std::io::Write;
use tribunal_checker::engine::{Options, check};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::named::{Definition, Returns};
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ReadOptions, read_bytes};

/// The most characters of a user's line.
const LONGEST: usize = 400;

/// Describes a built-in type.
pub(super) fn built_in(
    kind: SpecKind,
    definition: &Definition,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    writeln!(console.stdout, "{kind}: {}\n", definition.description)?;
    calls(definition, console)?;
    writeln!(console.stdout, "\nInitial value: {}.", definition.starts_with)?;
    definition.notes.lines().try_for_each(|line| writeln!(console.stdout, "{line}"))?;
    let examples =
        definition.examples.iter().map(|example| (example.says, example.is_right, example.history));
    run_examples(&DataType::BuiltIn(kind), &examples.collect::<Vec<_>>(), console)
}

/// Prints each call with its arguments, its answer and its other names.
fn calls(definition: &Definition, console: &mut Console<'_>) -> Result<(), Failure> {
    for call in definition.calls() {
        let parameters = call
            .parameters
            .iter()
            .map(|one| format!("{}{}", one.name, if one.is_optional { "?" } else { "" }));
        write!(console.stdout, "  {}({})", call.name, parameters.collect::<Vec<_>>().join(", "))?;
        if call.returns != Returns::Nothing {
            write!(console.stdout, " → {}", call.returns.description())?;
        }
        writeln!(console.stdout, "\n      {}", clip(call.meaning, LONGEST))?;
        if !call.also.is_empty() {
            writeln!(console.stdout, "      also: {}", call.also)?;
        }
    }
    Ok(())
}

/// Describes a definition.
#[cfg(feature = "scripts")]
pub(super) fn defined(
    of: &DataType,
    script: &tribunal_scripts::Script,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let about = script.about().map_err(|error| Failure::Usage(error.to_string()))?;
    script.declared().map_or(Ok(()), |declared| calls(declared, console))?;
    for (name, meaning) in about.calls.iter().filter(|_| script.declared().is_none()) {
        writeln!(console.stdout, "  {}\n      {}", clip(name, LONGEST), clip(meaning, LONGEST))?;
    }
    if about.examples.is_empty() {
        writeln!(
            console.stdout,
            "The definition has no examples. Add `fn examples() {{ [#{{ says: \"…\", right: true, history: `…` }}] }}`."
        )?;
    }
    let examples = about.examples.iter().map(|(says, is_right, history)| (&**says, *is_right, &**history));
    run_examples(of, &examples.collect::<Vec<_>>(), console)
}

/// Prints the examples, and marks each one that does not get the verdict it claims.
fn run_examples(
    of: &DataType,
    examples: &[(&str, bool, &str)],
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let mut exit = Exit::Good;
    for &(says, is_right, history) in examples {
        writeln!(
            console.stdout,
            "\n{}: {}\n",
            if is_right { "Right" } else { "Wrong" },
            clip(says, LONGEST)
        )?;
        history
            .trim()
            .lines()
            .try_for_each(|line| writeln!(console.stdout, "    {}", clip(line.trim(), LONGEST)))?;
        let found = match is_linearizable(of, history) {
            Ok(found) if found == is_right => continue,
            Ok(true) => "it is linearizable".into(),
            Ok(false) => "it is not linearizable".into(),
            Err(why) => why,
        };
        writeln!(console.stdout, "\n  This example fails: {}", clip(&found, LONGEST))?;
        exit = Exit::Violated;
    }
    Ok(exit)
}

fn is_linearizable(of: &DataType, text: &str) -> Result<bool, String> {
    let mut options = ReadOptions::new();
    of.ask_for(&mut options);
    let mut read = read_bytes(text.as_bytes(), "example", &options).map_err(|error| error.to_string())?;
    let recording = read.pop().filter(|_| read.is_empty()).ok_or("it is not one history")?;
    let history = of.give(recording.history.map_err(|error| error.to_string())?);
    match check(&history, Model::Linearizable, &Options::default())
        .map_err(|error| error.to_string())?
        .verdict
    {
        Decision::Consistent(_) => Ok(true),
        Decision::Violated(_) => Ok(false),
        Decision::Unknown(unknown) => Err(unknown.reason.to_string()),
    }
}
