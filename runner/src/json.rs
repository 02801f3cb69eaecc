//! Operations and responses in the standard format: as lines of a history, and as the requests and replies of adapters.

use crate::{ACCOUNTS, Error, OPENING_BALANCE, Operation, Response, Step, Tag};
use serde_json::{Map, Value, json};

/// The fields of one line.
pub type Fields = Map<String, Value>;

/// The balances of a new bank.
#[must_use]
pub fn opening_balances() -> Value {
    balances(&[OPENING_BALANCE; ACCOUNTS as usize])
}

fn balances(balances: &[i64]) -> Value {
    balances.iter().enumerate().map(|(account, &balance)| (account.to_string(), balance)).collect()
}

/// The request that an adapter gets. Its keys begin with `prefix`.
#[must_use]
pub fn request(operation: &Operation, prefix: &str) -> Fields {
    let mut fields = invocation(operation, prefix);

    match operation {
        Operation::Acquire { owner, .. } | Operation::Release { owner, .. } => {
            fields.insert("process".into(), json!(owner));
        }
        // Steps of equal length are easier to take apart.
        Operation::Transaction(steps) => {
            let steps = steps.iter().map(|&one| step(one, prefix, Some(Value::Null)));
            fields.insert("value".into(), steps.collect());
        }
        _ => {}
    }
    fields
}

/// The function, key, argument and result of an operation in a history.
#[must_use]
pub fn recorded(operation: &Operation, response: Option<&Response>) -> Fields {
    let mut fields = invocation(operation, "");
    if matches!(operation, Operation::ReadBank(_) | Operation::Transfer { .. }) {
        fields.remove("key");
    }

    if let Some((name, value)) = response.and_then(|response| result(operation, response)) {
        fields.insert(name.into(), value);
    }
    fields
}

fn invocation(operation: &Operation, prefix: &str) -> Fields {
    let argument = match operation {
        Operation::Write(_, value)
        | Operation::Add(_, value)
        | Operation::Increment(_, value)
        | Operation::Enqueue(_, value)
        | Operation::WriteIf { value, expected: None, .. } => Some(json!(value)),
        Operation::WriteIf { value, expected: Some(tag), .. } => Some(json!([value, tag])),
        Operation::Cas { old, new, .. } => Some(json!([old, new])),
        Operation::Transaction(steps) => Some(steps.iter().map(|&one| step(one, prefix, None)).collect()),
        Operation::OpenBank(_) => Some(opening_balances()),
        Operation::Transfer { from, to, amount, .. } => {
            Some(json!({"from": from.to_string(), "to": to.to_string(), "amount": amount}))
        }
        _ => None,
    };

    let mut fields = Fields::new();
    fields.insert("f".into(), operation.function().into());
    fields.extend(operation.key().map(|key| ("key".into(), format!("{prefix}{key}").into())));
    fields.extend(argument.map(|argument| ("value".into(), argument)));
    fields
}

fn step(step: Step, prefix: &str, read: Option<Value>) -> Value {
    let function = match step {
        Step::Read(_) | Step::ReadList(_) => "r",
        Step::Write(..) => "w",
        Step::Append(..) => "append",
    };
    let value = step.written().map(Value::from).or(read);
    [function.into(), format!("{prefix}{}", step.key()).into()].into_iter().chain(value).collect()
}

/// The field that holds a result, and its value.
fn result(operation: &Operation, response: &Response) -> Option<(&'static str, Value)> {
    Some(match (operation, response) {
        (_, Response::Done) => return None,
        (Operation::Increment(..), Response::Value(sum)) => ("result", json!(sum)),
        (Operation::ReadCounter(_), Response::Value(sum)) => ("value", json!(sum.unwrap_or(0))),
        (Operation::ReadBank(_), Response::Values(values)) => ("value", balances(values)),
        (Operation::WriteIf { .. }, Response::Applied(applied)) => ("result", json!(applied)),
        (Operation::Transaction(steps), Response::Steps(responses)) => {
            let read = |response| result(operation, response).map(|(_, value)| value);
            (
                "value",
                steps.iter().zip(responses).map(|(&one, response)| step(one, "", read(response))).collect(),
            )
        }
        (_, Response::Steps(_)) => return None,
        (_, Response::Value(value)) => ("value", json!(value)),
        (_, Response::Values(values)) => ("value", json!(values)),
        (_, Response::Applied(applied)) => ("ok", json!(applied)),
        (_, Response::Tagged(found)) => ("result", json!(found)),
        (_, Response::Written(None)) => ("result", json!(true)),
        (_, Response::Written(Some(tag))) => ("result", json!({"version": tag})),
    })
}

/// Reads an adapter's reply to an operation.
///
/// # Errors
/// The outer error says what was expected instead of this line. The inner one is the outcome `fail` or `info`.
pub fn reply(operation: &Operation, line: &str) -> Result<Result<Response, Error>, String> {
    let fields: Fields = serde_json::from_str(line).map_err(|_| "one JSON object")?;
    let reason = || match fields.get("error") {
        Some(Value::String(text)) => text.clone(),
        Some(other) => other.to_string(),
        None => "the adapter gave no `error`".into(),
    };

    match fields.get("outcome").and_then(Value::as_str) {
        Some("ok") => response(operation, &fields).map(Ok),
        Some("fail") => Ok(Err(Error::Refused(reason()))),
        Some("info") => Ok(Err(Error::Unknown(reason()))),
        _ => Err(r#""outcome" with "ok", "fail" or "info""#.into()),
    }
}

fn response(operation: &Operation, fields: &Fields) -> Result<Response, String> {
    let value = || fields.get("value").or_else(|| fields.get("result")).ok_or(r#"the result in "value""#);
    let applied = match fields.get("ok") {
        None | Some(Value::Null) => None,
        Some(ok) => Some(ok.as_bool().ok_or(r#"true or false in "ok""#)?),
    };
    let tag = fields.get("version").filter(|tag| !tag.is_null()).map(tag).transpose()?;

    Ok(match operation {
        Operation::Cas { .. } | Operation::Acquire { .. } | Operation::Release { .. } => {
            Response::Applied(applied.unwrap_or(true))
        }
        Operation::WriteIf { .. } if applied == Some(false) => Response::Applied(false),
        Operation::WriteIf { .. } => Response::Written(tag),

        Operation::Read(_) | Operation::Dequeue(_) => Response::Value(optional(value()?)?),
        Operation::ReadCounter(_) => Response::Value(optional(value()?)?.or(Some(0))),
        Operation::ReadSet(_) => Response::Values(list(value()?)?),
        Operation::ReadBank(_) => Response::Values(accounts(value()?)?),
        Operation::ReadTagged(_) => Response::Tagged(match optional(value()?)? {
            Some(value) => Some((value, tag.ok_or(r#"the value's tag in "version""#)?)),
            None => None,
        }),

        _ if applied == Some(false) => {
            return Err(r#""outcome":"fail" for an operation that had no effect"#.into());
        }
        Operation::Transaction(steps) if steps.iter().all(|step| step.written().is_some()) => {
            Response::Steps(vec![Response::Done; steps.len()])
        }
        Operation::Transaction(steps) => Response::Steps(transaction(steps, value()?)?),
        Operation::Increment(..) => match fields.get("result").map(optional).transpose()?.flatten() {
            Some(sum) => Response::Value(Some(sum)),
            None => Response::Done,
        },
        Operation::Write(..)
        | Operation::OpenBank(_)
        | Operation::Transfer { .. }
        | Operation::Add(..)
        | Operation::Enqueue(..) => Response::Done,
    })
}

fn transaction(steps: &[Step], value: &Value) -> Result<Vec<Response>, String> {
    let expected = "the steps of the request in their order, with the values that were read";
    let replies = value.as_array().filter(|replies| replies.len() == steps.len()).ok_or(expected)?;

    let response = |(step, reply): (&Step, &Value)| {
        let has_key = reply[1].as_str().is_some_and(|key| key.ends_with(&step.key().to_string()));
        let read = reply.get(2).filter(|_| has_key).ok_or(expected)?;
        match step {
            Step::Read(_) => optional(read).map(Response::Value),
            Step::ReadList(_) => list(read).map(Response::Values),
            Step::Write(..) | Step::Append(..) => Ok(Response::Done),
        }
    };
    steps.iter().zip(replies).map(response).collect()
}

fn accounts(value: &Value) -> Result<Vec<i64>, String> {
    let balance = |account: u8| {
        let balance = value.get(account.to_string());
        integer(balance.ok_or_else(|| format!("an object with the balance of account \"{account}\""))?)
    };
    (0..ACCOUNTS).map(balance).collect()
}

fn list(value: &Value) -> Result<Vec<i64>, String> {
    match value {
        Value::Null => Ok(Vec::new()),
        Value::Array(elements) => elements.iter().map(integer).collect(),
        _ => Err("a list of integers".into()),
    }
}

fn optional(value: &Value) -> Result<Option<i64>, String> {
    if value.is_null() { Ok(None) } else { integer(value).map(Some) }
}

fn integer(value: &Value) -> Result<i64, String> {
    value.as_i64().ok_or_else(|| match value {
        Value::String(_) => "an integer as it was written, not a string".into(),
        _ => "an integer as it was written".into(),
    })
}

/// In a history, the tags 0 and `*` have meanings of their own.
fn tag(tag: &Value) -> Result<Tag, String> {
    let is_valid = (tag.is_string() || tag.is_i64()) && tag != 0 && tag != "0" && tag != "*";
    if is_valid { Ok(tag.clone()) } else { Err(r#"a string or an integer other than 0 in "version""#.into()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Generator, Key, Session, Workload};
    use proptest::prelude::*;

    #[test]
    fn requests_and_replies_are_those_of_the_manual() {
        let cas = Operation::Cas { key: Key(3), old: 1, new: 2 };
        assert_eq!(Value::from(request(&cas, "t-")), json!({"f": "cas", "key": "t-k3", "value": [1, 2]}));
        assert_eq!(reply(&cas, r#"{"outcome":"ok","ok":false}"#), Ok(Ok(Response::Applied(false))));
        assert_eq!(
            reply(&cas, r#"{"outcome":"fail","error":"busy"}"#),
            Ok(Err(Error::Refused("busy".into())))
        );

        let read = Operation::Read(Key(3));
        assert_eq!(reply(&read, r#"{"outcome":"ok","value":3}"#), Ok(Ok(Response::Value(Some(3)))));
        for wrong in [r#"{"outcome":"ok"}"#, r#"{"outcome":"ok","value":"3"}"#, r#"{"value":3}"#, "3", ""] {
            assert!(reply(&read, wrong).is_err(), "{wrong}");
        }
    }

    fn any_json() -> impl Strategy<Value = Value> {
        let text = prop::sample::select(&["ok", "fail", "r", "k0", "k1", ""][..]).prop_map(Value::from);
        let leaf = prop_oneof![
            Just(Value::Null),
            any::<bool>().prop_map(Value::from),
            (-2..9).prop_map(Value::from),
            text
        ];
        leaf.prop_recursive(2, 16, 4, |inner| prop::collection::vec(inner, 0..5).prop_map(Value::from))
    }

    proptest! {
        #[test]
        fn a_reply_that_is_accepted_has_the_result_that_its_operation_needs(
            workload in prop::sample::select(Workload::ALL),
            seed: u64,
            fields in prop::collection::vec((prop::sample::select(&["value", "result", "ok", "version"][..]), any_json()), 0..4),
        ) {
            let operation = Generator::new(workload, 2, seed).next(&mut Session::new(0));
            let line: Value = fields.into_iter().chain([("outcome", json!("ok"))]).collect();

            if let Ok(Ok(response)) = reply(&operation, &line.to_string()) {
                let has_result = recorded(&operation, Some(&response)) != recorded(&operation, None);
                prop_assert!(has_result || !operation.is_read_only());
            }
        }
    }
}
