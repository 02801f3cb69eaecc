//! `tribunal convert`: histories in another format.

mod loss;

use super::{Failure, caught};
use crate::args::{OutputArgs, ReadArgs, format_parser};
use crate::console::ownership::Purpose;
use crate::console::{Console, Output};
use crate::inputs::{self, Input};
use crate::report::Exit;
use clap::Args;
use std::io::{self, Write};
use std::ops::ControlFlow;
use std::path::PathBuf;
use tribunal_checker::advice::Message;
use tribunal_checker::limits::Limits;
use tribunal_formats::{Format, Recording, WriteError, write};
use tribunal_pipeline::{Case, Pipeline, Question};

// The arguments of `convert`.
#[derive(Args, Debug)]
pub(crate) struct ConvertArgs {
    /// Files or folders of histories, or `-` for standard input
    #[arg(required = true, value_name = "HISTORY")]
    histories: Vec<PathBuf>,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    folders: inputs::FolderArgs,

    /// Format to write [default: jsonl]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORMAT", help_heading = "Output", value_parser = format_parser(Format::can_write))]
    format: Option<Format>,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `convert`. Histories that cannot be read, or that the format cannot hold, are named and left out.
pub(super) fn run(args: &ConvertArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    inputs::check(&args.histories)?;
    let in_place =
        args.output.output.as_ref().is_some_and(|output| inputs::is_named(output, &args.histories));
    if !in_place {
        inputs::spare_below(&args.histories, args.folders, &args.output)?;
    }
    let inputs: Vec<Input> =
        inputs::expand(&args.histories, args.folders.with(&args.read), &args.output).collect();
    let stdin = console.take_input();
    let progress = console.progress_below(&args.histories, args.folders, &args.output);
    let purpose = if in_place { Purpose::Conversion } else { Purpose::History };
    let mut output = Output::open_for(purpose, &args.output, console)?;
    // The progress line would appear between the lines of the history.
    let progress = (!output.terminal).then_some(progress);
    let several = inputs.iter().filter(|input| !matches!(input, Input::End(_))).count() > 1;
    let (mut complaints, mut any, mut failed) = (Vec::new(), false, None);
    let pipeline = Pipeline { reader: args.read.reader(), ..Pipeline::new(Question::Models(Vec::new())) };
    let options = pipeline.reader.options();
    let remarks = inputs::read(&inputs, stdin, &options, &mut |recording| {
        let recording = match recording {
            Ok(recording) => recording,
            Err(error) => {
                complaints.push(error.placed_message());
                return ControlFlow::Continue(());
            }
        };
        let name = recording.name.clone();
        let converted = caught(|| convert(recording, &pipeline, args, several, &mut output));
        match converted.unwrap_or_else(|fault| Err(Trouble::Input(format!("{name}: {fault}").into()))) {
            Ok(()) => any = true,
            Err(Trouble::Input(message)) => complaints.push(message),
            Err(Trouble::Format(error)) => complaints.push(format!("{name}: {error}").into()),
            Err(Trouble::Output(error)) => {
                failed = Some(error);
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    });
    drop(progress);
    failed.map_or(Ok(()), Err)?;
    let exit = if complaints.is_empty() { Exit::Good } else { Exit::BadInput };

    let in_place = in_place || output.replaces_piped();
    if in_place && exit == Exit::Good {
        output.finish_in_place(|old, new| loss::confirm_none(old, new, &options))?;
    } else if !in_place && (any || exit == Exit::Good) {
        output.finish()?;
    } else {
        drop(output);
        let path = args.output.output.as_ref();
        complaints.extend(path.map(|path| format!("{} was not written", path.display()).into()));
    }
    for remark in &remarks {
        console.warn(remark);
    }
    for complaint in complaints {
        console.complain(complaint);
    }
    Ok(exit)
}

/// Why a history was not written.
enum Trouble {
    /// It could not be read, or would lose evidence.
    Input(Message),
    /// The format has no form for it.
    Format(WriteError),
    /// The output takes no more.
    Output(io::Error),
}

impl From<WriteError> for Trouble {
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Io(error) => Self::Output(error),
            error => Self::Format(error),
        }
    }
}

/// Writes one history. With several inputs, each history is named after its input, because their own names may clash.
fn convert(
    recording: Recording,
    pipeline: &Pipeline,
    args: &ConvertArgs,
    several: bool,
    output: &mut Output<'_>,
) -> Result<(), Trouble> {
    let Recording { name, history, notes, .. } = recording;
    let history = pipeline.reader.adapt(history.map_err(|error| Trouble::Input(error.placed_message()))?);
    let format = args.output.history_format(args.format);
    let case = Case { name: &name, history: &history, notes: &notes, supervisor: &Limits::default() };
    if let Some(loss) = pipeline.loss_in(format, case) {
        return Err(Trouble::Input(loss.after(format!("{name}: "))));
    }

    let history = if several { history.with_name(&name) } else { history };
    if format == Format::Native {
        return Ok(write(&history, format, output)?);
    }
    // Write to memory first, so that a history which the format cannot hold leaves no partial output.
    let mut bytes = Vec::new();
    write(&history, format, &mut bytes)?;
    output.write_all(&bytes).map_err(Trouble::Output)
}
