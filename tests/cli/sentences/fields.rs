//! Each field of each claim is forged. The verifier must refuse the forgery, unless `truth` shows that it is true as well.

mod truth;

use super::violations::VIOLATIONS;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::certificate::verify::VerifyOptions;
use tribunal_claims::{Claim, Verifier};

/// A place in a claim.
pub(super) struct Field<'a> {
    pub(super) pointer: String,
    /// The kind of claim and the pointer, without positions in lists.
    name: String,
    pub(super) value: &'a Value,
}

pub(super) fn fields(claim: &Value) -> Vec<Field<'_>> {
    let name = claim["claim"].as_str().unwrap().to_owned();
    let mut open = vec![Field { pointer: String::new(), name, value: claim }];
    let mut found = Vec::new();

    while let Some(field) = open.pop() {
        let Field { pointer, name, value } = &field;
        for (at, value) in value.as_array().into_iter().flatten().enumerate() {
            open.push(Field { pointer: format!("{pointer}/{at}"), name: format!("{name}/*"), value });
        }
        for (key, value) in value.as_object().into_iter().flatten() {
            open.push(Field { pointer: format!("{pointer}/{key}"), name: format!("{name}/{key}"), value });
        }
        found.push(field);
    }
    found
}

/// Values near the right one.
fn neighbours(value: &Value, operation: usize) -> Vec<Value> {
    match value {
        Value::Null => vec![json!(operation)],
        Value::Bool(flag) => vec![json!(!flag)],
        Value::Number(number) => {
            let number = number.as_i64().unwrap_or(0);
            vec![
                json!(number.saturating_sub(1)),
                json!(number.saturating_add(1)),
                json!(operation),
                Value::Null,
            ]
        }
        Value::String(text) => vec![json!(format!("{text}1")), Value::Null],
        Value::Array(items) => vec![
            items.iter().skip(1).cloned().collect(),
            items.iter().rev().cloned().collect(),
            items.iter().cloned().chain([json!(operation)]).collect(),
        ],
        Value::Object(_) => vec![Value::Null],
    }
}

#[test]
#[ignore = "slow: forges each field of each claim"]
fn a_forged_field_is_refused_or_true() {
    // What other claims have in a field is the most plausible forgery.
    let all: Vec<Value> = VIOLATIONS.iter().flat_map(|one| &one.claims).map(|claim| json!(claim)).collect();
    let mut seen: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for field in all.iter().flat_map(fields) {
        seen.entry(field.name).or_default().push(field.value);
    }

    let mut random = fastrand::Rng::with_seed(1);
    let mut refused = BTreeSet::new();
    let mut accepted = BTreeMap::new();
    for violation in &*VIOLATIONS {
        let mut verifier =
            Verifier::new(&violation.history, violation.model, violation.spec, VerifyOptions::default());
        let mut claims = violation.claims.clone();
        claims.sort_by_key(|claim| matches!(claim, Claim::Misfit { .. }));

        for claim in &claims {
            let right = json!(claim);
            for field in fields(&right).into_iter().skip(1) {
                let borrowed = (*random.choice(&seen[&field.name]).unwrap()).clone();
                for value in neighbours(field.value, random.usize(..violation.history.len()))
                    .into_iter()
                    .chain([borrowed])
                {
                    let mut text = right.clone();
                    *text.pointer_mut(&field.pointer).unwrap() = value;
                    let forged = serde_json::from_value::<Claim>(text).ok();
                    let Some(forged) = forged.filter(|forged| forged != claim) else { continue };

                    if verifier.check(&forged).is_err() {
                        refused.insert(field.name.clone());
                    } else if truth::of(violation, claim, &forged) != Some(true) {
                        let example = format!(
                            "{}: {}\n{right}\n{}\n{}",
                            field.name,
                            violation.model,
                            json!(forged),
                            violation.text
                        );
                        accepted.entry(field.name.clone()).or_insert(example);
                    }
                }
            }
            assert_eq!(verifier.accept(claim), Ok(()), "{right}\n{}", violation.text);
        }
    }

    assert!(accepted.is_empty(), "accepted:\n{}", Vec::from_iter(accepted.into_values()).join("\n"));
    assert!(refused.len() > 150, "{} fields: {refused:?}", refused.len());
}
