//! `tribunal show`: a history as it was recorded. Nothing is checked, so its data type may be one that only a Rust test knows.

mod saved;

use super::Failure;
use crate::args::{OutputArgs, ReadArgs};
use crate::console::{Console, Output};
use crate::inputs;
use crate::report::{Exit, Explanation, Look, count, page, picture, plain};
use crate::text::clean;
use clap::Args;
use std::ops::ControlFlow;
use std::path::PathBuf;
use tribunal_checker::history::History;
use tribunal_formats::read_path;

/// Without a violation, the terminal shows this many operations.
const FIRST: usize = 12;

// The arguments of `show`.
#[derive(Args, Debug)]
#[command(after_help = "With -o FILE.html, the output is a page with the timeline of all clients.")]
pub(crate) struct ShowArgs {
    /// A file; of several histories, the first is shown
    #[arg(value_name = "HISTORY")]
    history: PathBuf,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    output: OutputArgs,
}

/// A history, and the violation that its test saved with it: the model and the explanation.
struct Shown {
    history: History,
    violation: Option<(String, Explanation)>,
}

/// Runs `show`.
pub(super) fn run(args: &ShowArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    inputs::spare(std::slice::from_ref(&args.history), &args.output)?;
    let Shown { history, violation } = match read(args) {
        Ok(shown) => shown,
        Err(message) => return Ok(console.complain(&message)),
    };

    let name = args.history.display().to_string();
    let violation = violation.as_ref().map(|(model, explanation)| (model.as_str(), explanation));

    let mut output = Output::open(&args.output, console)?;
    if args.output.has_extension("html") {
        output.print(&page(&name, &history, violation))?;
    } else {
        output.print(&plain(&text(&name, &history, violation, &Look::detect(output.terminal))))?;
    }
    output.finish()?;
    Ok(Exit::Good)
}

fn read(args: &ShowArgs) -> Result<Shown, String> {
    if let Some(saved) = saved::read(&args.history) {
        return saved;
    }

    let mut first = None;
    let read = read_path(&args.history, &args.read.reader().options(), &mut |recording| {
        first = Some(recording.history);
        ControlFlow::Break(())
    });
    read.map_err(|error| error.to_string())?;
    let history = first.ok_or_else(|| format!("{}: there is no history", args.history.display()))?;
    Ok(Shown {
        history: args.read.reader().adapt(history.map_err(|error| error.to_string())?),
        violation: None,
    })
}

fn text(name: &str, history: &History, violation: Option<(&str, &Explanation)>, look: &Look) -> String {
    let heading = format!("{}: {}", clean(name), count(history.len(), "operation"));
    match violation {
        Some((model, explanation)) => {
            format!(
                "{heading}; its test found them not {}\n{}",
                clean(model),
                picture(history, explanation, look)
            )
        }
        None if history.is_empty() => heading + "\n",
        None => {
            let operations = history.ops().take(FIRST).collect();
            let first = Explanation::of_operations("The history begins with these operations", operations);
            format!("{heading}, not checked\n{}", picture(history, &first, look))
        }
    }
}
