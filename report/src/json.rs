//! Results for programs: one JSON object for each history and model. `docs/schema/result.schema.json` describes them.

mod claims;
#[cfg(feature = "verdict")]
pub(crate) mod whole;

use super::record::Carried;
use super::record::{Record, Shown};
use super::{CheckResult, CheckStatus, Explanation};
use serde::Serialize;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use tribunal_history::evidence::json as certificate;
use tribunal_history::evidence::{Edge, Why, Witness};
use tribunal_history::history::{History, OpId};
use tribunal_history::spec::as_registers;

#[derive(Serialize)]
struct Object<'a> {
    #[serde(flatten)]
    record: Record,
    #[serde(skip_serializing_if = "Option::is_none")]
    explanation: Option<ExplanationObject<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    certificate: Option<Box<RawValue>>,
}

/// Operations by id.
#[derive(Serialize)]
pub(crate) struct ExplanationObject<'a> {
    operations: Vec<u32>,
    orders: Vec<OrderObject>,
    text: String,
    /// The operations that do not fit, and what they should have done.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    wrong: Vec<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    instead: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<StateObject<'a>>,
    /// The ids in the recording, by operation.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    ids: BTreeMap<u32, BTreeMap<String, String>>,
    #[serde(flatten)]
    shown: Option<Shown>,
    #[serde(flatten)]
    claims: claims::Claims,
}

/// The lane of the picture.
#[derive(Serialize)]
struct StateObject<'a> {
    name: &'a str,
    held: Vec<(i64, String)>,
}

#[derive(Serialize)]
struct OrderObject {
    from: u32,
    to: u32,
    why: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<&'static str>,
    because: Vec<u32>,
}

impl<'a> ExplanationObject<'a> {
    /// An explanation as it stands in a result.
    pub(crate) fn new(explanation: &'a Explanation) -> Self {
        let ids = |ops: &[OpId]| ops.iter().map(|op| op.0).collect();
        let order = |edge: &Edge| {
            let (rule, because) = match &edge.why {
                Why::Derived { rule, because } => (Some(*rule), ids(because)),
                _ => (None, Vec::new()),
            };
            OrderObject { from: edge.from.0, to: edge.to.0, why: why(&edge.why), rule, because }
        };
        Self {
            operations: ids(&explanation.operations),
            orders: explanation.orders.iter().map(order).collect(),
            text: explanation.text(),
            wrong: ids(&explanation.guilty),
            instead: explanation.instead.as_ref().map(ToString::to_string),
            state: explanation.lane.as_ref().map(|lane| StateObject {
                name: &lane.name,
                held: lane.held.iter().map(|(time, state)| (*time, state.to_string())).collect(),
            }),
            ids: explanation
                .operations
                .iter()
                .filter_map(|op| Some((op.0, explanation.ids.get(op)?.iter().cloned().collect())))
                .collect(),
            shown: None,
            claims: claims::Claims::default(),
        }
    }
}

/// The name of a reason, as in certificates.
fn why(why: &Why) -> &'static str {
    match why {
        Why::ProgramOrder => "program-order",
        Why::RealTime => "real-time",
        Why::ReadsFrom => "reads-from",
        Why::Sync => "sync",
        _ => "derived",
    }
}

/// One result, without a line end.
pub(crate) fn object(
    record: Record,
    result: &CheckResult,
    history: Option<&History>,
    certificates: Carried,
) -> String {
    let object = Object {
        record: Record { advice: record.laid_out_messages(), ..record },
        explanation: result.explanation.as_ref().map(|told| ExplanationObject {
            shown: super::case::shown(result, history),
            claims: claims::Claims::of(result, told, certificates),
            ..ExplanationObject::new(told)
        }),
        certificate: history.and_then(|history| evidence(result, history, certificates)),
    };
    serde_json::to_string(&object).expect("strings and numbers are JSON")
}

/// The same JSON, with escapes for what a terminal or GitHub's log would act on although JSON allows it. All that can occur only
/// in strings.
pub(crate) fn inert(json: String) -> String {
    let acts = |c: char| matches!(c, '\u{7f}'..='\u{9f}' | '\u{2028}'..='\u{202e}');
    if !json.contains("##[") && !json.contains(acts) {
        return json;
    }
    let json = json.replace("##[", "##\\u005b");

    let mut escaped = String::with_capacity(json.len() + 1);
    let mut copied = 0;
    for (at, found) in json.match_indices(acts) {
        escaped += &json[copied..at];
        escaped.extend(found.encode_utf16().map(|unit| format!("\\u{unit:04x}")));
        copied = at + found.len();
    }
    escaped + &json[copied..]
}

/// Bytes of a certificate that is small.
const SMALL: usize = 4_096;

fn evidence(result: &CheckResult, history: &History, certificates: Carried) -> Option<Box<RawValue>> {
    if result.standing.is_some_and(|standing| !standing.evident) {
        return None;
    }
    let json = match (&result.status, certificates) {
        (_, Carried::None) => return None,
        (CheckStatus::Violated(refutation), Carried::Small) => {
            Some(certificate::write_refutation(refutation)).filter(|json| json.len() <= SMALL)?
        }
        (CheckStatus::Violated(refutation), Carried::All) => certificate::write_refutation(refutation),
        // It names the processes of an encoding, which only plain registers have.
        (CheckStatus::Consistent(witness @ Witness::Clocked { .. }), Carried::All) => {
            certificate::write_witness(as_registers(history).as_ref().unwrap_or(history), witness)
        }
        (CheckStatus::Consistent(witness), Carried::All) => certificate::write_witness(history, witness),
        _ => return None,
    };
    Some(RawValue::from_string(json).expect("certificates are JSON"))
}
