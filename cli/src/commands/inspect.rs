//! `tribunal inspect`: how histories are understood. Nothing is checked.

mod tables;

use super::Failure;
use crate::args::{OutputArgs, ReadArgs};
use crate::console::ownership::Purpose;
use crate::console::{Console, Output};
use crate::inputs;
use crate::inputs::Input;
use crate::report::{Exit, Note, count, plain};
use crate::text::clean;
use clap::{Args, ValueEnum};
use std::fmt::Write as _;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use tribunal_base::threads::join_for;
use tribunal_checker::history::{Clock, History, Outcome};
use tribunal_checker::spec::infer;
use tribunal_formats::{
    Alternative, Assumption, AssumptionKind, ErrorKind, FormatError, Inspection, ReadOptions, inspect_file,
    inspect_unknown,
};
use tribunal_pipeline::{Concurrency, coverage, signs};

// The arguments of `inspect`.
#[derive(Args, Debug)]
pub(crate) struct InspectArgs {
    /// A file of histories, a folder, or `-` for standard input
    #[arg(value_name = "HISTORY")]
    history: PathBuf,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    folders: inputs::FolderArgs,

    /// What to print [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORM", help_heading = "Output")]
    format: Option<Form>,

    #[command(flatten)]
    output: OutputArgs,
}

#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
enum Form {
    /// The format, data type, clock and outcomes, each field with its meaning, and how each shape of record is read
    Human,
    /// A mapping with all that was inferred, and a comment for each open question: for tribunal.toml or --mapping
    Toml,
}

/// Runs `inspect`. What is known of a history that cannot be read is printed too, because that is when it helps most.
pub(super) fn run(args: &InspectArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let paths = std::slice::from_ref(&args.history);
    inputs::check(paths)?;
    inputs::spare_below(paths, args.folders, &args.output)?;
    let (options, mut inspections, mut exit) = (args.read.reader().options(), Vec::new(), Exit::Good);
    for input in inputs::expand(paths, args.folders.with(&args.read), &args.output) {
        if let Err(error) = read(&input, &options, console, &mut inspections) {
            exit = console.complain(error.placed_message());
        }
    }
    if inspections.is_empty() && exit != Exit::Good {
        return Ok(exit);
    }

    let named = if args.output.has_extension("toml") { Form::Toml } else { Form::Human };
    let format = args.format.unwrap_or(named);
    let mut text = String::new();
    if format == Form::Toml {
        let Some(mapping) = mapping(&mut inspections, console) else {
            return Ok(console.complain("this format has no named fields, so no mapping applies to it"));
        };
        text = mapping;
    } else {
        inspections.iter().for_each(|inspection| describe(inspection, &args.read, &mut text));
        text = plain(&text);
    }

    let purpose = if format == Form::Toml { Purpose::Mapping } else { Purpose::Report };
    let mut output = Output::open_for(purpose, &args.output, console)?;
    output.print(&text)?;
    output.finish()?;
    let errors = inspections.iter().filter_map(|inspection| inspection.recording.history.as_ref().err());
    Ok(errors.fold(exit, |_, error| console.complain(error.placed_message())))
}

/// Adds the histories of one input to `found`.
fn read(
    input: &Input,
    options: &ReadOptions,
    console: &mut Console<'_>,
    found: &mut Vec<Inspection>,
) -> Result<(), FormatError> {
    let name = input.name();
    let of_bytes = |bytes: io::Result<Vec<u8>>| {
        let bytes = bytes.map_err(|error| FormatError::io(&name, 0, &error))?;
        match tribunal_formats::inspect(&bytes, &name, options) {
            // A folder may hold other files than histories.
            Err(error) if error.kind == ErrorKind::UnknownFormat && !matches!(input, Input::Listed(..)) => {
                Ok(vec![inspect_unknown(&bytes, options, &error).ok_or(error)?])
            }
            inspections => inspections,
        }
    };
    let of_file =
        |path: &Path| inspect_file(path, &name, options).map_or_else(|| of_bytes(std::fs::read(path)), Ok);
    match input {
        Input::Stdin => {
            let mut bytes = Vec::new();
            found.extend(of_bytes(console.take_stdin().read_to_end(&mut bytes).map(|_| bytes))?);
        }
        Input::File(path, _) => found.extend(of_file(path)?),
        Input::Listed(path, _, folder) => {
            let read = of_file(path).map(|mut own| {
                for inspection in &mut own {
                    folder.admit(path, &mut inspection.recording);
                }
                found.extend(own);
            });
            folder.settle(path, read)?;
        }
        Input::Report(path) => tribunal_formats::read_path(path, options, &mut |recording| {
            found.push(Inspection::without_records(recording));
            ControlFlow::Continue(())
        })?,
        Input::Joined(joined) => {
            let join = joined.collect(&mut Some(console.take_input()), options, &inputs::Timer::default())?;
            found.extend(join.inspect(&name)?);
        }
        Input::End(folder) => {
            folder.skipped_histories().iter().for_each(|remark| console.warn(remark));
            folder.fault().map_or(Ok(()), Err)?;
        }
    }
    Ok(())
}

/// The mapping of the first history, with its notes as comments. A mapping holds for a whole file.
fn mapping(inspections: &mut Vec<Inspection>, console: &mut Console<'_>) -> Option<String> {
    let first = inspections.first()?;
    if let Some(other) = inspections.iter().find(|other| other.mapping != first.mapping) {
        let (first, other) = (&first.recording.name, &other.recording.name);
        console.warn(&format!("this is the mapping of {first}; {other} is read by another"));
    }

    let mut text = format!("# How tribunal reads {}.\n", clean(&first.recording.name).replace('\n', " "));
    for note in &first.recording.notes {
        _ = writeln!(text, "# {}", clean(&note.to_string()).replace('\n', " "));
    }
    let assumptions = first.recording.history.iter().flat_map(Assumption::all);
    for guess in assumptions.filter(|assumption| !assumption.others.is_empty()) {
        let state = match guess.kind {
            AssumptionKind::Failure | AssumptionKind::Version => "Left to inference",
            // The draft asks about each kind.
            AssumptionKind::Error | AssumptionKind::TwoLines => continue,
            kind if kind == AssumptionKind::Level || guess.others.iter().any(Alternative::infers_again) => {
                "Check this, because the mapping settles it"
            }
            _ => continue,
        };
        let place = if guess.line > 0 { format!(" (line {})", guess.line) } else { String::new() };
        _ = writeln!(
            text,
            "# {state}: {}{place}. It assumes that {}.",
            guess.subject,
            clean(&guess.meaning().to_string()).replace('\n', " ")
        );
    }
    if let Err(error) = &first.recording.history {
        let state = if first.is_read_by_draft() { "without this mapping" } else { "yet" };
        _ = writeln!(text, "# Not readable {state}: {}", clean(&error.to_string()).replace('\n', " "));
    }
    _ = write!(text, "\n{}", first.draft()?);
    inspections.truncate(1);
    Some(text)
}

fn describe(inspection: &Inspection, read: &ReadArgs, text: &mut String) {
    let Inspection { recording, fields, functions, shapes, .. } = inspection;
    let history = recording.history.clone().ok().map(|history| read.reader().adapt(history));
    let mut facts = vec![("format", inspection.format_name().to_owned())];
    let (of_history, remarks) = history.as_ref().map_or_default(|history| {
        join_for(history.len(), || self::facts(history), || self::remarks(history))
    });
    facts.extend(of_history);

    _ = writeln!(text, "{}{}", if text.is_empty() { "" } else { "\n" }, clean(&recording.name));
    for (name, fact) in facts {
        _ = writeln!(text, "  {name:12}{}", clean(&fact));
    }
    tables::fields(fields, text);
    tables::functions(functions, text);
    tables::shapes(shapes, text);

    let remarks: Vec<Note> = recording
        .notes
        .iter()
        .map(Note::from)
        // These count only the lines before an error, and the tables have all.
        .filter(|note| history.is_some() || !matches!(note, Note::Unused(_)))
        .chain(remarks)
        .collect();
    if !remarks.is_empty() {
        text.push('\n');
    }
    for remark in remarks {
        let label = if remark.is_warning() { "" } else { "note: " };
        _ = writeln!(text, "  {label}{}", clean(&remark.labelled()));
    }
}

/// What looks like a mistake in the recording, and what a pass would not test, one line each.
fn remarks(history: &History) -> Vec<Note> {
    let mut remarks = signs::of_history(history, infer(history).ok());
    remarks.extend(coverage::warnings(history, true));
    remarks.extend(coverage::offer_of_times(history));
    remarks
}

fn facts(history: &History) -> Vec<(&'static str, String)> {
    let with = |outcome| history.ops().filter(|&op| history.outcome(op) == outcome).count();
    let outcomes =
        format!("{} ok, {} fail, {} info", with(Outcome::Ok), with(Outcome::Fail), with(Outcome::Info));
    let processes = match history.process_count() {
        1 => "1 process".into(),
        processes => format!("{processes} processes"),
    };
    let (operations, keys) = (count(history.len(), "operation"), count(history.key_count(), "key"));

    let mut facts = vec![
        (
            "data type",
            infer(history).map_or_else(|error| format!("none: {error}"), |spec| spec.name().into()),
        ),
        ("size", format!("{operations}, {processes}, {keys}")),
        ("outcomes", outcomes),
        ("clock", clock(history)),
    ];
    if history.is_timed() {
        facts.push((
            "overlap",
            format!("{} of {operations} overlap another", Concurrency::of_system(history).calls),
        ));
    }
    facts
}

fn clock(history: &History) -> String {
    let form = match history.clock() {
        _ if !history.is_timed() => return "none: only the order within each process is known".into(),
        _ if history.counts_events() => return "the order of events".into(),
        _ if history.has_clock() => "the order of events, which also have times",
        Clock::Integers | Clock::Fractions(_) => "numbers",
        Clock::Dates => "dates",
        _ => return "the columns of a figure".into(),
    };

    let unit = match (history.ticks_per_second(), history.likely_ticks_per_second()) {
        _ if history.clock() == Clock::Dates => String::new(),
        (Some(second), _) => format!(" in {}", history.unit_name(second)),
        (None, Some(second)) => format!(" without a unit (taken as {})", history.unit_name(second)),
        (None, None) => " without a unit (taken as ns where one is needed)".into(),
    };
    let first = history.ops().map(|op| history.start(op)).min().unwrap_or(0);
    format!("{form}{unit}, from {} for {}", history.time(first), history.duration(history.length()))
}
