//! Failures that can be seen again: saved histories, reports, and tests that check a saved history.

use super::SavedSpec;
use super::calls::Calls;
use super::context::Context;
use super::finding::{Finding, Violation};
use super::saved::{Layout, Savable};
use super::trial::{Place, Trial};
use serde_json::Value;
use std::env;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use tribunal_checker::engine::Call;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};
use tribunal_explain::text::shell_word;

/// A saved history to check instead of running the system.
const REPLAY: &str = "TRIBUNAL_REPLAY";

/// Where reports go.
const REPORT_DIR: &str = "TRIBUNAL_REPORT_DIR";

/// The saved history that `TRIBUNAL_REPLAY` names, if it belongs to this test. `spec` only selects the type.
/// [`assert_consistent!`](crate::assert_consistent) asks for it before it runs the system.
///
/// # Panics
/// If the variable is set and the file cannot be read: a replay that silently runs the system instead would mislead.
#[must_use]
#[track_caller]
pub fn replay<S: SavedSpec>(spec: &S, place: &Place) -> Option<Calls<S>> {
    let _ = spec;
    match Calls::open(path_to_replay(place)?) {
        Ok(calls) => Some(calls),
        Err(error) => panic!("{REPLAY}: {error}"),
    }
}

fn path_to_replay(place: &Place) -> Option<PathBuf> {
    let path = PathBuf::from(env::var_os(REPLAY)?);
    let (own, other) = (test(place), saved_by(&path));
    if let Some(other) = other.filter(|other| *other != own) {
        eprintln!("{REPLAY}: {} is of {other}, not of {own}: the system runs", path.display());
        return None;
    }
    Some(path)
}

/// The name of the test that runs: libtest names its threads.
fn test(place: &Place) -> String {
    match std::thread::current().name() {
        Some(name) if name != "main" => name.to_owned(),
        _ => place.module.to_owned(),
    }
}

/// The test in a file's header.
fn saved_by(path: &Path) -> Option<String> {
    let mut line = String::new();
    BufReader::new(File::open(path).ok()?).read_line(&mut line).ok()?;
    let header: Value = serde_json::from_str(&line).ok()?;
    header.get("test")?.as_str().map(str::to_owned)
}

/// The saved evidence of a failure.
pub(super) struct Evidence<'a> {
    /// The directory, and whether a report goes there too.
    directory: (PathBuf, bool),
    place: &'a Place,
}

impl<'a> Evidence<'a> {
    pub(super) fn new(trial: &Trial, place: &'a Place) -> Self {
        Self { directory: directory(trial), place }
    }

    /// The whole message of a failure, once its evidence is saved.
    pub(super) fn message(&self, calls: &Savable<'_>, finding: &Finding) -> String {
        let violation = finding.violation.as_deref();
        let mut message = finding.failure.to_string();
        if !message.ends_with('\n') {
            message.push('\n');
        }
        calls.context.warnings.iter().for_each(|warning| _ = writeln!(message, "  warning: {warning}"));
        message.push('\n');
        if let Some(path) = env::var_os(REPLAY) {
            _ = writeln!(message, "  checked:   {} ({REPLAY})", Path::new(&path).display());
            return message;
        }
        match save(&self.directory.0, &test(self.place), calls, violation) {
            Ok(path) => {
                let shown = path.display().to_string();
                _ = writeln!(message, "  history:   {shown}");
                _ = writeln!(message, "  reproduce: {REPLAY}={} {}", shell_word(&shown), self.command());
                message.extend(
                    calls
                        .loss
                        .iter()
                        .map(|loss| format!("  warning: the replay will differ, because {loss}\n")),
                );
                message.extend(violation.map(|violation| save_page(violation, &test(self.place), &path)));
                if self.directory.1 {
                    let report = path.with_extension("txt");
                    match fs::write(&report, &message) {
                        Ok(()) => _ = writeln!(message, "  report:    {}", report.display()),
                        Err(error) => {
                            _ = writeln!(message, "  no report: {}: {error}", report.display());
                        }
                    }
                }
            }
            Err(error) => {
                let directory = self.directory.0.display();
                _ = writeln!(message, "  the history could not be saved in {directory}: {error}");
            }
        }
        message
    }

    fn command(&self) -> String {
        let package = self.place.package;
        match std::thread::current().name() {
            Some(name) if name != "main" => format!("cargo test -p {package} -- --exact {name}"),
            _ => format!("cargo test -p {package}"),
        }
    }
}

fn save(
    directory: &Path,
    test: &str,
    calls: &Savable<'_>,
    violation: Option<&Violation>,
) -> io::Result<PathBuf> {
    fs::create_dir_all(directory)?;
    let path = new_path(directory, test);
    calls.write(&mut io::BufWriter::new(File::create(&path)?), Some((test, violation)))?;
    Ok(path)
}

/// Where evidence goes, and whether the user chose that.
fn directory(trial: &Trial) -> (PathBuf, bool) {
    let reports = trial.report_dir.clone().or_else(|| env::var_os(REPORT_DIR).map(PathBuf::from));
    reports.map_or_else(|| (temporary_directory(), false), |reports| (reports, true))
}

/// Users of one machine share its temporary folder, so the usual place in it may belong to another user.
fn temporary_directory() -> PathBuf {
    let (usual, own_name) = (env::temp_dir().join("tribunal"), format!("tribunal-{}", std::process::id()));

    let probe = usual.join(&own_name);
    match fs::create_dir(&probe).and_then(|()| fs::remove_dir(&probe)) {
        Err(error) if error.kind() == std::io::ErrorKind::PermissionDenied => usual.with_file_name(own_name),
        _ => usual,
    }
}

/// A name for a history of a test that no other failure has.
fn new_path(directory: &Path, test: &str) -> PathBuf {
    static SAVED: AtomicU64 = AtomicU64::new(0);
    let name: String = test.chars().map(|c| if c.is_alphanumeric() || c == '_' { c } else { '-' }).collect();
    // Most file systems allow 255 bytes, and the numbers alone make it unique.
    let name = &name[..name.floor_char_boundary(200)];
    let number = SAVED.fetch_add(1, Ordering::Relaxed);
    directory.join(format!("{name}-{}-{number}.jsonl", std::process::id()))
}

/// Writes the page beside a history, if there is one. Returns the line of the message that says so.
fn save_page(violation: &Violation, test: &str, history: &Path) -> String {
    let Some(page) = violation.page(test) else { return String::new() };
    let path = history.with_extension("html");
    match path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&path, page)) {
        Ok(()) => format!("  page:      {}\n", path.display()),
        Err(error) => format!("  no page: {}: {error}\n", path.display()),
    }
}

/// Saves a run of the driver, and its page. The calls are given as JSON, sorted by their starts. Returns the lines of the message
/// that say where they are.
pub(crate) fn save_run(
    trial: &Trial,
    spec: &str,
    built_in: Option<BuiltInType>,
    calls: &[Call<Value, Value>],
    finding: &Finding,
) -> String {
    let test = test(&Place { package: "", module: "driver" });
    let violation = finding.violation.as_deref();
    let (directory, _) = directory(trial);

    let layout = Layout::new(built_in).without_ranks();
    match save(&directory, &test, &Savable::new(spec, layout, calls, &Context::default()), violation) {
        Ok(path) => {
            let page = violation.map(|violation| save_page(violation, &test, &path));
            format!("  history:   {}\n{}", path.display(), page.unwrap_or_default())
        }
        Err(error) => format!("  the history could not be saved in {}: {error}\n", directory.display()),
    }
}

impl<S: SequentialSpec> From<&Self> for Calls<S> {
    fn from(calls: &Self) -> Self {
        calls.clone()
    }
}
