//! The input to certify: results, or a bare certificate.

use crate::report::Machines;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::collections::{BTreeSet, HashMap};
use std::ffi::OsStr;
use std::path::Path;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// A result that claims something about a history.
#[derive(Debug)]
pub(super) struct Claim {
    /// The history's name when it was checked; a bare certificate has none.
    history: Option<String>,
    pub(super) model: Option<Model>,
    pub(super) spec: Option<SpecKind>,
    /// `consistent`, `violated` or what else the result says.
    pub(super) verdict: Option<String>,
    /// eventual: the settle time.
    pub(super) settle: Option<i64>,
    /// delta-atomic: the bound in ticks, if the name of the model has it in another unit.
    pub(super) bound: Option<u64>,
    pub(super) machines: Machines,
    pub(super) certificate: Option<Box<RawValue>>,
    pub(super) explanation: Option<Box<RawValue>>,
}

#[derive(Deserialize)]
struct Raw {
    history: Option<String>,
    model: Option<String>,
    spec: Option<String>,
    verdict: Option<String>,
    settle: Option<i64>,
    bound: Option<u64>,
    #[serde(default)]
    machines: Machines,
    certificate: Option<Box<RawValue>>,
    explanation: Option<Box<RawValue>>,
}

impl Claim {
    /// Whether it is about the history of that name, and of the model that was asked for.
    fn is_about(&self, name: &str, model: Option<Model>) -> bool {
        self.is_of(model) && self.history.as_ref().is_none_or(|history| history == name)
    }

    /// Whether it is about the same joined files, whose history has another name if they were given in another way.
    fn is_about_joined(&self, name: &str, history: &History, model: Option<Model>) -> bool {
        fn bare(files: &[String]) -> impl Iterator<Item = Option<&OsStr>> {
            files.iter().map(|file| Path::new(file).file_name())
        }

        self.is_of(model)
            && self.history.as_deref().and_then(part) == part(name)
            && history.files().is_some_and(|files| bare(files.names()).eq(bare(&self.machines.joined)))
    }

    /// Whether it says anything that could be certified: a model that does not apply has no verdict.
    pub(super) fn claims_something(&self) -> bool {
        self.verdict.as_deref() != Some("inapplicable")
    }

    /// Whether it is of the model that was asked for.
    pub(super) fn is_of(&self, model: Option<Model>) -> bool {
        model.is_none() || self.model.is_none() || self.model == model
    }
}

/// The name of a history inside its file.
fn part(name: &str) -> Option<&str> {
    name.rsplit_once('#').map(|(_, part)| part)
}

/// Finds the claims about a history without looking at all others.
pub(super) struct ClaimIndex<'a> {
    claims: &'a [Claim],
    /// The numbers of the claims. Those without a name fit any history.
    by_name: HashMap<Option<&'a str>, Vec<usize>>,
    /// Those of the claims about joined files, by the [`part`] of their names.
    by_part: HashMap<Option<&'a str>, Vec<usize>>,
}

impl<'a> ClaimIndex<'a> {
    pub(super) fn new(claims: &'a [Claim]) -> Self {
        let mut index = Self { claims, by_name: HashMap::new(), by_part: HashMap::new() };
        for (number, claim) in claims.iter().enumerate() {
            let name = claim.history.as_deref();
            index.by_name.entry(name).or_default().push(number);
            if !claim.machines.joined.is_empty() {
                index.by_part.entry(name.and_then(part)).or_default().push(number);
            }
        }
        index
    }

    /// The claims about a history and the model that was asked for, in their order.
    pub(super) fn about(&self, name: &str, history: &History, model: Option<Model>) -> Vec<&'a Claim> {
        let joined = history.files().and_then(|_| self.by_part.get(&part(name)));
        let lists = [self.by_name.get(&Some(name)), self.by_name.get(&None), joined];
        let numbers = BTreeSet::from_iter(lists.into_iter().flatten().flatten().copied());

        let claims = numbers.into_iter().map(|number| &self.claims[number]);
        claims
            .filter(|claim| claim.is_about(name, model) || claim.is_about_joined(name, history, model))
            .collect()
    }
}

/// The claims in a text: one JSON object, an array of them, or one on each line.
pub(super) fn claims(text: &str) -> Result<Vec<Claim>, String> {
    if let Ok(objects) = serde_json::from_str::<Vec<Box<RawValue>>>(text) {
        return objects.into_iter().map(|object| claim(object).map_err(|error| error.to_string())).collect();
    }
    if let Ok(object) = serde_json::from_str::<Box<RawValue>>(text) {
        return claim(object).map(|claim| vec![claim]).map_err(|error| error.to_string());
    }
    let mut claims = Vec::new();
    for (i, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()) {
        let place = |error: Box<dyn std::error::Error>| format!("line {}: {error}", i + 1);
        let object = serde_json::from_str(line).map_err(|error: serde_json::Error| place(error.into()))?;
        claims.push(claim(object).map_err(place)?);
    }
    if claims.is_empty() { Err("there is no certificate in it".into()) } else { Ok(claims) }
}

fn claim(object: Box<RawValue>) -> Result<Claim, Box<dyn std::error::Error>> {
    let raw: Raw = serde_json::from_str(object.get())
        .map_err(|error| format!("expected a result, or a certificate: {error}"))?;
    if raw.verdict.is_none() {
        return Ok(Claim {
            history: None,
            model: None,
            spec: None,
            verdict: None,
            settle: None,
            bound: None,
            machines: Machines::default(),
            certificate: Some(object),
            explanation: None,
        });
    }
    let model = raw
        .model
        .map(|name| Model::from_name(&name).ok_or_else(|| format!("`{name}` is no model known here")));
    let spec = raw
        .spec
        .map(|name| SpecKind::from_name(&name).ok_or_else(|| format!("`{name}` is no data type known here")));
    Ok(Claim {
        history: raw.history,
        model: model.transpose()?,
        spec: spec.transpose()?,
        verdict: raw.verdict,
        settle: raw.settle,
        bound: raw.bound,
        machines: raw.machines,
        certificate: raw.certificate,
        explanation: raw.explanation,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const RESULT: &str =
        r#"{"history":"a","model":"sequential","spec":"queue","verdict":"violated","certificate":{"x":1}}"#;

    #[test]
    fn results_come_alone_in_arrays_and_in_lines() {
        for text in [RESULT.to_owned(), format!("[{RESULT},\n {RESULT}]"), format!("{RESULT}\n\n{RESULT}\n")]
        {
            let claims = claims(&text).unwrap();
            assert!(claims.iter().all(|claim| claim.is_about("a", Some(Model::Sequential))), "{text}");
            assert!(!claims[0].is_about("b", None));
            assert!(!claims[0].is_of(Some(Model::Strict)));
            assert_eq!(claims[0].spec, Some(SpecKind::Queue));
            assert_eq!(claims[0].certificate.as_ref().map(|json| json.get()), Some("{\"x\":1}"));
        }
    }

    #[test]
    fn a_bare_certificate_fits_any_history() {
        let claims = claims("{\"view\":[1,\n0]}").unwrap();
        assert!(claims[0].is_about("anything", Some(Model::Strict)));
    }

    #[test]
    fn what_is_no_claim_is_refused() {
        for text in ["", "\n", "17", "[1]", "{", "{}\n{", r#"{"verdict":"violated","model":"magic"}"#] {
            assert!(claims(text).is_err(), "{text}");
        }
    }
}
