//! `check` and `profile` for a host, without a command line.

use super::given::Given;
use super::{TrialArgs, try_all};
use crate::report::{Color, ReportFormat, color};
use crate::{Console, Failure, Host, Settings, Terminal, caught, conclude};
use clap::Parser;
use std::io;
use std::path::PathBuf;
use tribunal_pipeline::read::Reader;
use tribunal_pipeline::{Question, Requirements};

impl Host {
    /// Checks files, folders, or the host's histories (`-`), and returns the exit code. Each history gets a line of JSON with
    /// its results and their text.
    #[expect(clippy::needless_pass_by_value, reason = "the bindings call it with this signature")]
    pub fn check(
        self,
        histories: Vec<PathBuf>,
        question: Question,
        settings: Settings,
        stdout: &mut dyn Terminal,
        stderr: &mut dyn Terminal,
    ) -> i32 {
        let mut console = Console::new(Some(self), io::empty(), stdout, stderr);
        let result = caught(|| {
            let args = HostArgs::new(settings).map_err(Failure::Usage)?;
            color(args.color);
            try_all(&histories, question, args.trial, &mut console)
        });
        conclude(result.unwrap_or_else(|fault| Err(Failure::Usage(fault))), &mut console)
    }
}

impl Settings {
    /// How histories are read.
    pub fn reader(&self) -> Reader {
        self.read.reader()
    }

    /// What each history must meet, and whether its anomalies have bounds too.
    ///
    /// # Errors
    /// The program's message about an invalid option.
    pub fn requirements(&self) -> Result<(Requirements, bool), String> {
        let trial = HostArgs::new(self.clone())?.trial;
        let requirements = Requirements {
            models: None,
            operations: trial.require_ops,
            is_strict: trial.read.strict,
            is_one_of_many: Some(trial.are_one_file),
            warnings: trial.warnings.policy(),
        };
        Ok((requirements, !trial.at_most.is_empty()))
    }
}

// A host may pass every option of `check`, the global ones included.
#[derive(Parser, Default)]
#[command(name = "tribunal", no_binary_name = true)]
struct HostArgs {
    #[command(flatten)]
    trial: TrialArgs,

    #[arg(long, default_value = "auto")]
    color: Color,

    /// Ignored, as by `Host::run`.
    #[arg(long = "config")]
    _config: Option<PathBuf>,
}

impl HostArgs {
    fn new(settings: Settings) -> Result<Self, String> {
        let Settings {
            read,
            limits,
            settle,
            require_ops,
            no_explain,
            certificates,
            are_one_file,
            given,
            batch,
        } = settings;
        let parsed = if batch.is_empty() { Ok(Self::default()) } else { Self::try_parse_from(batch) };
        let mut args = parsed.map_err(|error| error.to_string().trim_start_matches("error: ").to_owned())?;

        args.trial =
            TrialArgs { read, limits, settle, require_ops, are_one_file, given: Given(given), ..args.trial };
        let results = &mut args.trial.results;
        results.format = Some(ReportFormat::Whole);
        results.no_explain = no_explain;
        results.certificates = certificates.as_deref().map(Into::into);
        Ok(args)
    }
}
