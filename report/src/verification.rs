//! The results of verifying certificates.

use super::ReportFormat;
use super::case::{Case, Status};
use super::case_status::CaseStatus;
use super::html::Section;
use super::look::{Look, Role};
use super::piece::{Piece, Renderer};
use crate::text::clean;
use serde::Serialize;
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;

/// The status of a certificate after verification.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Worth {
    /// It proves its verdict.
    Verified,
    /// It says something untrue.
    Refuted,
    /// It cannot be checked.
    Unverified,
    /// It, or the history, cannot be read.
    Error,
}

/// The result for one certificate.
#[derive(Debug)]
pub struct Verification {
    pub history: String,
    pub model: Option<Model>,
    pub spec: Option<SpecKind>,
    /// The verdict that the certificate is for, if a result named it.
    pub verdict: Option<String>,
    pub worth: Worth,
    /// Why it is not verified.
    pub reason: Option<String>,
}

#[derive(Serialize)]
struct Object<'a> {
    history: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    spec: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    verdict: Option<&'a str>,
    verification: Worth,
    tribunal: u8,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'a str>,
}

impl Verification {
    /// Nothing could be certified.
    pub fn error(history: &str, model: Option<Model>, reason: String) -> Self {
        let history = history.to_owned();
        Self { history, model, spec: None, verdict: None, worth: Worth::Error, reason: Some(reason) }
    }

    /// In an output format.
    pub fn render(&self, renderer: &Renderer) -> Piece {
        match renderer.format {
            ReportFormat::Human if renderer.quiet && self.worth == Worth::Verified => {
                Piece::Text(String::new())
            }
            ReportFormat::Human => Piece::Text(self.human(&renderer.look)),
            ReportFormat::Json | ReportFormat::Jsonl | ReportFormat::Whole => Piece::Text(self.json()),
            ReportFormat::Junit | ReportFormat::Github | ReportFormat::Markdown => {
                Piece::Case(Box::new(self.case()))
            }
            ReportFormat::Csv => unreachable!("`certify` refuses this format"),
            ReportFormat::Html => Piece::Section(Box::new(Section::of_cases(vec![self.case()]))),
        }
    }

    /// The case of a certificate.
    fn case(&self) -> Case {
        let (status, verdict) = match self.worth {
            Worth::Verified => (Status::Passed, CaseStatus::Other("verified".into())),
            Worth::Refuted => (Status::Failed, CaseStatus::Other("refuted".into())),
            Worth::Unverified => (Status::Errored, CaseStatus::Other("unverified".into())),
            Worth::Error => (Status::Errored, CaseStatus::Error),
        };
        let model = self.model.map_or_else(String::new, |model| model.to_string());
        Case::new(&self.history, &model, status, verdict, self.reason.as_deref().unwrap_or_default())
    }

    fn human(&self, look: &Look) -> String {
        let (role, worth) = match self.worth {
            Worth::Verified => (Role::Good, "verified"),
            Worth::Refuted => (Role::Bad, "REFUTED"),
            Worth::Unverified => (Role::Doubt, "UNVERIFIED"),
            Worth::Error => (Role::Bad, "error"),
        };
        let mut parts = vec![look.paint(Role::Name, &clean(&self.history))];
        parts.extend(self.model.map(|model| model.to_string()));
        parts.extend(self.verdict.clone());
        parts.push(look.paint(role, worth));
        parts.extend(self.reason.as_deref().map(|reason| clean(reason).into_owned()));
        parts.join(": ") + "\n"
    }

    fn json(&self) -> String {
        let object = Object {
            history: &self.history,
            model: self.model.map(|model| model.to_string()),
            spec: self.spec.map(SpecKind::name),
            verdict: self.verdict.as_deref(),
            verification: self.worth,
            tribunal: 1,
            reason: self.reason.as_deref(),
        };
        serde_json::to_string(&object).expect("strings and numbers are JSON")
    }
}
