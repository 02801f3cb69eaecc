//! Where certificates go: into results, or to files of their own.

use super::Judge;
use crate::commands::check::Certificates;
use crate::commands::check::judged::CertificateFile;
use crate::report::{Carried, CheckResult, CheckStatus, Renderer, ReportFormat};
use tribunal_checker::history::{History, Mixer};
use tribunal_pipeline::{Detail, INLINE, Question, carried_by_default};

/// The most bytes of a file name on common file systems.
const LONGEST_NAME: usize = 255;

/// The most operations of a history whose witness goes anywhere.
pub(super) fn witnesses_up_to(renderers: &[Renderer], certificates: Option<&Certificates>) -> Option<usize> {
    let is_for_programs = renderers.iter().any(|renderer| renderer.format != ReportFormat::Human);
    match certificates {
        None => is_for_programs.then_some(INLINE),
        Some(Certificates::Inline) => is_for_programs.then_some(usize::MAX),
        Some(Certificates::Folder(_)) => Some(usize::MAX),
        Some(Certificates::None) => None,
    }
}

impl Judge {
    /// Whether no refutation is verified, explained, written or reused. Without a renderer the caller takes the results as they are.
    pub(super) fn shows_only_verdicts(&self) -> bool {
        let pipeline = &self.pipeline;
        pipeline.trusts_engine
            && pipeline.detail == Detail::Verdicts
            && pipeline.witnesses_up_to.is_none()
            && matches!(pipeline.question, Question::Models(_))
            && !self.renderers.is_empty()
    }

    /// Which results carry their certificates.
    pub(super) fn carried(&self, operations: usize) -> Carried {
        match &self.certificates {
            None => carried_by_default(operations),
            Some(Certificates::Inline) => Carried::All,
            Some(Certificates::None | Certificates::Folder(_)) => Carried::None,
        }
    }

    pub(super) fn files(&self, results: &[CheckResult], history: Option<&History>) -> Vec<CertificateFile> {
        let (Some(Certificates::Folder(folder)), Some(history)) = (&self.certificates, history) else {
            return Vec::new();
        };
        let evident = results.iter().filter(|result| {
            matches!(result.status, CheckStatus::Consistent(_) | CheckStatus::Violated(_))
                && result.standing.is_none_or(|standing| standing.evident)
        });
        evident
            .map(|result| {
                let name = file_name(&result.history, &format!(".{}.json", result.model));
                let content = Renderer::object(result, Some(history)) + "\n";
                CertificateFile { path: folder.join(name), content }
            })
            .collect()
    }
}

/// A history's name as a file name. Each character other than a letter, a digit, `.`, `-` or `_` is written as `%` and its bytes
/// in hexadecimal, so that different histories have different files. A name that is too long is cut, and gets `~` and the hash
/// of the whole. No other name has a `~`.
pub(super) fn file_name(history: &str, suffix: &str) -> String {
    use std::fmt::Write as _;
    let mut name = String::new();
    for byte in history.bytes() {
        if byte.is_ascii_alphanumeric() || b".-_".contains(&byte) {
            name.push(char::from(byte));
        } else {
            write!(name, "%{byte:02x}").expect("strings take all text");
        }
    }
    name += suffix;
    if name.len() <= LONGEST_NAME {
        return name;
    }

    let mut hash = Mixer::new();
    hash.add_bytes(name.as_bytes());
    let ending = format!("~{:032x}{suffix}", hash.sum());
    name.truncate(LONGEST_NAME.saturating_sub(ending.len()));
    name + &ending
}
