//! `tribunal certify`: checks certificates and the claims of explanations again, with code that shares nothing with the engine.

mod claim;
mod explanation;

use super::{Failure, caught};
use crate::args::{LimitArgs, Narrowed, OutputArgs, ReadArgs, model_parser};
use crate::console::{Console, Output};
use crate::host::{Host, Stdin};
use crate::inputs::{self, Input};
use crate::report::{Exit, Joiner, Look, ProfileView, Renderer, ReportFormat, Totals, Verification, Worth};
use crate::units;
use crate::watchdog::{self, Watchdog};
use claim::{Claim, ClaimIndex, claims};
use clap::Args;
use clap::builder::EnumValueParser;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification as Checked, VerifyOptions, verify};
use tribunal_checker::history::History;
use tribunal_checker::history::units::Length;
use tribunal_checker::model::Model;
use tribunal_checker::spec::{SpecKind, infer};
use tribunal_formats::{Recording, certificate};
use tribunal_pipeline::{as_checked, clocked};

// The arguments of `certify`.
#[derive(Args, Debug)]
pub(crate) struct CertifyArgs {
    /// The history: a file, `FILE#NAME` for one history of several, a folder, `-` for standard input. For the result of a joined history: its
    /// folder, or any of its files
    #[arg(value_name = "HISTORY")]
    history: String,

    /// The results of `check --format json` or `jsonl`, one line of them, or a bare certificate; `-` for standard input
    #[arg(value_name = "CERTIFICATE")]
    certificate: String,

    /// The model of a bare certificate [default: linearizable]; for results, the model to certify [default: all]
    #[arg(short, long, value_name = "MODEL", value_parser = model_parser(), hide_possible_values = true)]
    model: Option<Model>,

    /// For eventual consistency, the settle time that the history was checked with [default: the result's]
    #[arg(long, value_name = "TIME", value_parser = units::settle)]
    settle: Option<Length>,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    folders: inputs::FolderArgs,

    #[command(flatten)]
    limits: LimitArgs,

    /// The format of the results [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(
        long, value_name = "FORM", help_heading = "Output",
        value_parser = Narrowed { parser: EnumValueParser::new(), takes: shows_certificates }
    )]
    format: Option<ReportFormat>,

    /// Leave out verified certificates (human format only)
    #[arg(short, long, help_heading = "Output")]
    quiet: bool,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `certify`. The worst finding decides the exit code: refuted, bad input, unverified, verified.
pub(super) fn run(args: &CertifyArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let format = args.output.report_format(args.format);
    if !shows_certificates(format) {
        return Err(Failure::Usage("CSV has no columns for certificates: use --format jsonl".into()));
    }
    let has_histories = console.host.as_ref().is_some_and(Host::has_histories);
    if args.history == "-" && args.certificate == "-" && !has_histories {
        return Err(Failure::Usage("`-` (standard input) can be read only once".into()));
    }
    inputs::spare_below(
        &[split(&args.history).0.into(), args.certificate.as_str().into()],
        args.folders,
        &args.output,
    )?;
    let claims = claims(&console.read_text(args.certificate.as_ref())?)
        .map_err(|message| Failure::Usage(format!("{}: {message}", args.certificate)))?;
    let stdin = console.take_input();
    let watchdog = console.watch_over(args.limits.memory, watchdog::SOON);
    let progress = console.progress_below(&[split(&args.history).0.into()], args.folders, &args.output);
    let mut output = Output::open(&args.output, console)?;
    let look = Look::detect(output.terminal);
    let mut session =
        Session { args, index: ClaimIndex::new(&claims), claims: &claims, watchdog, found: false };
    let renderer = Renderer {
        format,
        look,
        unknown_passes: false,
        quiet: args.quiet,
        walks: false,
        profiles: ProfileView::Brief,
    };
    let (mut joiner, mut worths, mut failed) = (Joiner::new(renderer), Vec::new(), None);
    let remarks = session.read(stdin, &mut |verification| {
        worths.push(verification.worth);
        match progress.aside(|| output.print(&joiner.piece(verification.render(&renderer)))) {
            Ok(()) => ControlFlow::Continue(()),
            Err(error) => {
                failed = Some(error);
                ControlFlow::Break(())
            }
        }
    });
    drop(progress);
    failed.map_or(Ok(()), Err)?;
    joiner.add_job_warnings(&remarks);
    output.print(&joiner.end(&Totals::default()))?;
    output.finish()?;
    remarks.iter().for_each(|remark| console.warn(remark));
    Ok(exit(&worths))
}

fn shows_certificates(format: ReportFormat) -> bool {
    format != ReportFormat::Csv
}

fn exit(worths: &[Worth]) -> Exit {
    let any = |worth| worths.contains(&worth);
    match () {
        () if any(Worth::Refuted) => Exit::Violated,
        () if any(Worth::Error) || worths.is_empty() => Exit::BadInput,
        () if any(Worth::Unverified) => Exit::Unknown,
        () => Exit::Good,
    }
}

/// The history, read once, and the claims about it.
struct Session<'a> {
    args: &'a CertifyArgs,
    claims: &'a [Claim],
    index: ClaimIndex<'a>,
    watchdog: Arc<Watchdog>,
    /// The requested history was found.
    found: bool,
}

type Emit<'e> = &'e mut dyn FnMut(Verification) -> ControlFlow<()>;

impl Session<'_> {
    /// Reads the input and emits the result of each claim about its histories. Returns remarks about folders.
    fn read(&mut self, stdin: Stdin, emit: Emit<'_>) -> Vec<String> {
        let mut options = self.args.read.reader().options();
        if self.claims.iter().any(|claim| claim.machines.overlap) {
            options = options.with_overlap();
        }
        let (path, name) = split(&self.args.history);
        let (path, name) = (path.to_owned(), name.map(str::to_owned));
        let wanted = |recording: &Recording| {
            name.as_ref().is_none_or(|name| recording.name.strip_prefix(&path) == Some(&format!("#{name}")))
        };
        let inputs = self.inputs(Path::new(&path));
        let error = |error| Verification::error(&self.args.history, self.args.model, error);
        let limits = (&Arc::clone(&self.watchdog), self.args.limits.timeout);
        let (remarks, unread) =
            inputs::read_within(&inputs, stdin, &options, limits, &mut |recording| match recording {
                Ok(recording) if wanted(&recording) => {
                    self.found = true;
                    self.recording(recording, emit)
                }
                Ok(_) => ControlFlow::Continue(()),
                Err(fault) => {
                    self.found = true;
                    emit(error(fault.to_string()))
                }
            });
        for (name, stop) in unread {
            self.found = true;
            let why = format!("{stop}; the history was not read to its end");
            _ = emit(Verification {
                worth: Worth::Unverified,
                ..Verification::error(&name, self.args.model, why)
            });
        }
        if !self.found {
            let _ = emit(error(format!("there is no history of that name in {path}")));
        }
        remarks
    }

    /// What a path stands for. Files are joined as the results say: those that they list, or else those of a folder that was moved.
    fn inputs(&self, path: &Path) -> Vec<Input> {
        let lists =
            || self.claims.iter().map(|claim| &claim.machines.joined).filter(|files| !files.is_empty());
        let whole = path.canonicalize().unwrap_or_else(|_| path.into());
        let is_given =
            |file: &String| Path::new(file).canonicalize().is_ok_and(|file| file.starts_with(&whole));
        let listed = lists().find(|files| files.iter().any(is_given));
        let paths: Vec<PathBuf> =
            listed.map_or_else(|| vec![path.into()], |files| files.iter().map(Into::into).collect());

        let mut folders = self.args.folders.with(&self.args.read);
        folders.join |= listed.is_some() || lists().count() == self.claims.len();
        inputs::expand(&paths, folders, &self.args.output).collect()
    }

    fn recording(&self, recording: Recording, emit: Emit<'_>) -> ControlFlow<()> {
        let Recording { name, history, .. } = recording;
        let model = self.args.model;
        let history = match history {
            Ok(history) => self.args.read.reader().adapt(history),
            Err(error) => return emit(Verification::error(&name, model, error.to_string())),
        };
        let mut claims = self.index.about(&name, &history, model);
        claims.retain(|claim| claim.claims_something());
        // A single claim about a history that had another path when the claim was made.
        let claims = match (claims.as_slice(), self.claims) {
            ([], [claim]) if claim.is_of(model) => vec![claim],
            _ => claims,
        };
        if claims.is_empty() {
            let what = format!("{} has no result for it", self.args.certificate);
            return emit(Verification::error(&name, model, what));
        }
        let checked = |claim: &Claim| {
            let checked = caught(|| self.verify_as_claimed(&name, &history, claim));
            checked.unwrap_or_else(|fault| Verification::error(&name, claim.model, fault))
        };
        claims.into_iter().try_for_each(|claim| emit(checked(claim)))
    }

    /// The meaning of a history's words depends on its data type, and a release may find another type than the one that wrote the
    /// result. Then the file is read once more, as with `--spec`.
    fn verify_as_claimed(&self, name: &str, history: &History, claim: &Claim) -> Verification {
        let first = self.verify(name, history, claim);
        let may_differ =
            matches!(first.worth, Worth::Refuted | Worth::Error) && self.args.read.reader().spec().is_none();
        let other = claim.spec.filter(|&spec| may_differ && infer(history).ok() != Some(spec));

        let again =
            other.and_then(|spec| self.read_as(name, spec)).map(|history| self.verify(name, &history, claim));
        again.filter(|again| again.worth == Worth::Verified).unwrap_or(first)
    }

    /// The history of this name as one of this data type, if it is in a file.
    fn read_as(&self, name: &str, spec: SpecKind) -> Option<History> {
        let path = Some(Path::new(split(name).0)).filter(|path| path.is_file())?;
        let mut options = self.args.read.reader().options();
        options.spec = Some(spec.name().to_owned());

        let mut found = None;
        let mut keep = |recording: Recording| {
            if recording.name != name {
                return ControlFlow::Continue(());
            }
            found = recording.history.ok();
            ControlFlow::Break(())
        };
        tribunal_formats::read_path(path, &options, &mut keep).ok()?;
        found.map(|history| self.args.read.reader().adapt(history))
    }

    fn verify(&self, name: &str, history: &History, claim: &Claim) -> Verification {
        let model = claim.model.or(self.args.model).unwrap_or(Model::Linearizable);
        let history = &as_checked(history, claim.spec);
        let recorded = claim.machines.clock_error.filter(|_| self.args.read.reader().clock_error.is_none());
        let history =
            &recorded.map_or_else(|| history.clone(), |error| history.clone().with_clock_error(error));

        // A result without a `bound` has the ticks in the name of its model.
        let is_in_ticks =
            claim.model.is_some() && claim.bound.is_none() && matches!(model, Model::DeltaAtomic(_));
        let in_ticks = if is_in_ticks { model } else { model.in_ticks(history) };

        let (spec, checked) = match self.spec(history, claim) {
            Ok(spec) => (Some(spec), self.check_with_explanation(history, in_ticks, spec, claim)),
            Err(error) => (None, Err(error)),
        };
        let (worth, reason) = match checked {
            Ok(Checked::Verified) => (Worth::Verified, None),
            Ok(Checked::Refuted(why)) => (Worth::Refuted, Some(why)),
            Ok(Checked::Unverified(why)) => (Worth::Unverified, Some(why)),
            Err(error) => (Worth::Error, Some(error)),
        };
        let verdict = claim.verdict.clone();
        Verification { history: name.to_owned(), model: Some(model), spec, verdict, worth, reason }
    }

    fn settle(&self, history: &History, claim: &Claim) -> i64 {
        match (self.args.settle, claim.settle) {
            // A release may have taken the same option as ticks.
            (Some(given), Some(ticks)) if units::as_number(given) == ticks.into() => ticks,
            (Some(given), _) => tribunal_pipeline::settle_ticks(given, history),
            (None, ticks) => ticks.unwrap_or(0),
        }
    }

    fn spec(&self, history: &History, claim: &Claim) -> Result<SpecKind, String> {
        match self.args.read.reader().spec().or(claim.spec) {
            Some(spec) => Ok(spec),
            None => infer(history).map_err(|error| error.to_string()),
        }
    }

    /// A false claim refutes a result, also one without a certificate.
    fn check_with_explanation(
        &self,
        history: &History,
        model: Model,
        spec: SpecKind,
        claim: &Claim,
    ) -> Result<Checked, String> {
        let verdict = self.check(history, model, spec, claim)?;
        let Some(stored) = claim.explanation.as_deref().filter(|_| !matches!(verdict, Checked::Refuted(_)))
        else {
            return Ok(verdict);
        };

        let handle = self.watchdog.stop_handle();
        let limits = self.watchdog.limits(self.args.limits.timeout, &handle);
        let options = VerifyOptions { settle: self.settle(history, claim), limits, steps: None };
        Ok(match (explanation::verify(history, (model, spec), stored, options)?, verdict) {
            (Checked::Verified, verdict) | (Checked::Unverified(_), verdict @ Checked::Unverified(_)) => {
                verdict
            }
            (claims, _) => claims,
        })
    }

    fn check(
        &self,
        history: &History,
        model: Model,
        spec: SpecKind,
        claim: &Claim,
    ) -> Result<Checked, String> {
        let Some(json) = &claim.certificate else {
            return Ok(Checked::Unverified(match claim.verdict.as_deref() {
                Some("consistent" | "violated") => {
                    "the result carries no certificate: of long histories they are written \
                    on demand, with check --certificates inline (or a folder)"
                        .into()
                }
                _ => "there is no verdict to certify".into(),
            }));
        };
        let certificate = certificate::read(history, json.get()).map_err(|error| error.to_string())?;
        let proves = match certificate {
            Certificate::Witness(_) => "consistent",
            Certificate::Refutation(_) => "violated",
        };
        if let Some(verdict) = claim.verdict.as_ref().filter(|verdict| *verdict != proves) {
            let why = format!("the verdict is {verdict}, but the certificate is one of {proves}");
            return Ok(Checked::Refuted(why));
        }
        let handle = self.watchdog.stop_handle();
        let limits = self.watchdog.limits(self.args.limits.timeout, &handle);
        let settle = self.settle(history, claim);
        let options = VerifyOptions { settle, limits, steps: None };
        verify(&clocked(history, model, settle), model, spec, &certificate, &options)
            .map_err(|error| error.to_string())
    }
}

/// Splits a path from the history name after `#`. A file whose own name has a `#` is not split.
fn split(history: &str) -> (&str, Option<&str>) {
    if Path::new(history).exists() {
        return (history, None);
    }
    match history.split_once('#') {
        Some((path, name)) => (path, Some(name)),
        None => (history, None),
    }
}
