//! `tribunal profile`: every model's verdict.

use super::Failure;
use super::check::{TrialArgs, try_all};
use crate::args::model_parser;
use crate::console::Console;
use crate::report::Exit;
use clap::Args;
use std::path::PathBuf;
use tribunal_checker::model::Model;
use tribunal_pipeline::Question;

// The arguments of `profile`.
#[derive(Args, Debug)]
pub(crate) struct ProfileArgs {
    /// Files or folders of histories, or `-` for standard input
    #[arg(required = true, value_name = "HISTORY")]
    histories: Vec<PathBuf>,

    /// Exit with 1 if one of these models, separated by commas, is violated
    #[arg(long, value_name = "MODEL", value_delimiter = ',', value_parser = model_parser(), hide_possible_values = true)]
    require: Vec<Model>,

    #[command(flatten)]
    trial: TrialArgs,
}

/// Runs `profile`.
pub(super) fn run(args: ProfileArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    try_all(
        &args.histories,
        Question::Profile { required: args.require, has_instants: true },
        args.trial,
        console,
    )
}
