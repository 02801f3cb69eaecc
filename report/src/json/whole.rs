//! Everything needed by a program that embeds this one and shows results in its own form: one line with a JSON object for each
//! history.
//!
//! ```text
//! {"text": what people are told,
//!  "results": [{"result": the result object, "picture": SVG, "part": JSON Lines, "error": its message}, …]}
//! ```
//! A violation has a picture. It also has its part, if the part violates the model by itself, so a caller can check it again
//! without the history. The form is not a stable interface and may change with the program.

use super::object;
use crate::record::{Carried, Record};
use crate::{CheckResult, CheckStatus};
use serde::Serialize;
use serde_json::value::RawValue;
use tribunal_formats::{Format, write};
use tribunal_history::advice::Audience;
use tribunal_history::history::History;
use tribunal_history::spec::infer;

#[derive(Serialize)]
struct Line {
    text: String,
    results: Vec<Member>,
}

#[derive(Serialize)]
struct Member {
    result: Box<RawValue>,
    #[cfg(feature = "check")]
    picture: Option<String>,
    part: Option<String>,
    /// In the terms of Python, like the text. The result has those of the program.
    error: Option<String>,
}

/// The line of one history, without a line end. `text` is the report for people.
pub(crate) fn line(
    text: String,
    records: Vec<Record>,
    results: &[CheckResult],
    history: Option<&History>,
    certificates: Carried,
) -> String {
    let members = records.into_iter().zip(results);
    let results = members.map(|(record, result)| member(record, result, history, certificates)).collect();
    let line = Line { text, results };
    serde_json::to_string(&line).expect("strings and results are JSON")
}

fn member(record: Record, result: &CheckResult, history: Option<&History>, certificates: Carried) -> Member {
    let json = RawValue::from_string(object(record, result, history, certificates));
    let explanation =
        result.explanation.as_ref().filter(|_| matches!(result.status, CheckStatus::Violated(_)));
    let shown = history.zip(explanation);
    let part = shown.filter(|(_, explanation)| explanation.complete).and_then(|(history, explanation)| {
        let mut lines = Vec::new();
        let part = history.stamped_subset(&explanation.operations, &[]);
        // The whole history may show the data type while the part does not.
        let spec = result.spec.filter(|&spec| infer(&part) != Ok(spec));
        let part = spec.map_or(part.clone(), |spec| part.with_spec(spec.name()));
        write(&part, Format::Native, &mut lines).ok()?;
        String::from_utf8(lines).ok()
    });
    let error = match &result.status {
        CheckStatus::Error { message, .. } => Some(message.addressed_to(Audience::Python).to_string()),
        _ => None,
    };
    Member {
        error,
        result: json.expect("a result is JSON"),
        #[cfg(feature = "check")]
        picture: shown.map(|(history, explanation)| crate::svg(history, explanation)),
        part,
    }
}
