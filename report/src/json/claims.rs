//! The claims of an explanation in a result.

use super::SMALL;
use crate::record::Carried;
use crate::{CheckResult, Explanation};
use serde::Serialize;
use serde_json::value::RawValue;
use tribunal_explain::Claim;

#[derive(Default, Serialize)]
pub(super) struct Claims {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    claims: Vec<Box<RawValue>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    claims_about: Option<About>,
    /// Those that the verifier did not accept.
    #[serde(skip_serializing_if = "is_zero")]
    claims_dropped: usize,
    /// Those that were checked, but are as long as a certificate that is left out.
    #[serde(skip_serializing_if = "is_zero")]
    claims_omitted: usize,
}

/// The check that the claims belong to, if it is not that of the result.
#[derive(Serialize)]
struct About {
    model: String,
    spec: &'static str,
}

fn is_zero(number: &usize) -> bool {
    *number == 0
}

impl Claims {
    pub(super) fn of(result: &CheckResult, explanation: &Explanation, carried: Carried) -> Self {
        let mut claims = Vec::new();
        let mut has_anomaly = false;

        for claim in &explanation.claims {
            let json = serde_json::value::to_raw_value(claim).expect("claims are JSON");
            let is_carried = carried == Carried::All || json.get().len() <= SMALL;
            has_anomaly |= is_carried && matches!(claim, Claim::Anomaly(_));

            // A count rests on the first anomaly.
            if is_carried && (has_anomaly || !matches!(claim, Claim::Count(_))) {
                claims.push(json);
            }
        }

        let about = explanation
            .about
            .filter(|&(model, spec)| (model, Some(spec)) != (result.checked_model(), result.spec));
        Self {
            claims_about: about.map(|(model, spec)| About { model: model.to_string(), spec: spec.name() }),
            claims_dropped: explanation.dropped,
            claims_omitted: explanation.claims.len() - claims.len(),
            claims,
        }
    }
}
