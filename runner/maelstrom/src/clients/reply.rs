//! What a reply means. Its shape is held to Maelstrom's rules: exactly the documented fields, and `null` for an empty list.

use super::records::{Offsets, Polled};
use super::request::{Answer, Request};
use crate::{Workload, excerpt};
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use tribunal_runner::{Operation, Response, Step};

/// The error codes after which a request has certainly had no effect.
const DEFINITE: [i64; 9] = [1, 10, 11, 12, 14, KEY_DOES_NOT_EXIST, 21, PRECONDITION_FAILED, 30];
pub(super) const KEY_DOES_NOT_EXIST: i64 = 20;
pub(super) const PRECONDITION_FAILED: i64 = 22;

/// Why a request has no result.
#[derive(PartialEq, Debug)]
pub(super) enum Failure {
    /// No reply came, for this reason.
    Silence(&'static str),
    /// The node replied with an error: its code, and its text.
    Error(Option<i64>, String),
    /// The reply has the wrong shape, and this was expected.
    Shape(String),
    /// The reply is well-formed, but no correct node gives it. With what Maelstrom does, if it would not notice.
    Impossible(String, Option<&'static str>),
}

impl Failure {
    pub(super) fn is_definite(&self) -> bool {
        matches!(self, Self::Error(Some(code), _) if DEFINITE.contains(code))
    }
}

/// The fields of a message to a client.
pub(crate) struct Reply<'a>(BTreeMap<String, &'a RawValue>);

impl<'a> Reply<'a> {
    pub(crate) fn of(body: &'a str) -> Self {
        Self(serde_json::from_str(body).unwrap_or_default())
    }

    pub(crate) fn get<T: DeserializeOwned>(&self, field: &str) -> Option<T> {
        serde_json::from_str(self.0.get(field)?.get()).ok()
    }

    pub(super) fn answer(&self, request: &Request, workload: Workload) -> Result<Answer, Failure> {
        let kind = self.get::<String>("type").unwrap_or_default();
        if kind == "error" {
            return Err(Failure::Error(self.get("code"), self.get("text").unwrap_or_default()));
        }

        let expected = format!("{}_ok", request.kind(workload));
        if kind != expected {
            return Err(Failure::Shape(format!("its `type` must be `{expected}` or `error`")));
        }

        match request {
            Request::Echo(_) => Ok(Answer::Json(self.only("echo", "the text of the request")?.into())),
            Request::Generate => match self.only("id", "the new id")? {
                "null" => Err(Failure::Impossible("the id is null".into(), Some("takes null for an id"))),
                id => Ok(Answer::Json(id.into())),
            },
            Request::ReadSet => {
                let field = if workload == Workload::Broadcast { "messages" } else { "value" };
                let elements: Option<Vec<Value>> = self.typed(field, "a list")?;
                Ok(Answer::Plain(Response::Values(integers(&elements.unwrap_or_default())?)))
            }
            Request::ReadCounter => {
                Ok(Answer::Plain(Response::Value(Some(self.typed("value", "an integer")?))))
            }
            Request::Store(Operation::Read(_)) => {
                Ok(Answer::Plain(register(&self.typed("value", "the key's value")?)?))
            }
            Request::Store(Operation::Transaction(steps)) => {
                let done: Option<Vec<(String, Value, Value)>> =
                    self.typed("txn", "a list of [function, key, value]")?;
                transaction(steps, &done.unwrap_or_default()).map(Answer::Plain)
            }
            Request::Send(..) => {
                Ok(Answer::Plain(Response::Value(Some(self.typed("offset", "an integer")?))))
            }
            Request::Poll => {
                let polled: BTreeMap<String, Option<_>> =
                    self.typed("msgs", "an object with a list of [offset, message] for each key")?;
                let polled: Polled =
                    polled.into_iter().map(|(key, records)| (key, records.unwrap_or_default())).collect();
                Ok(Answer::Polled(polled))
            }
            Request::Assign(_) => {
                self.typed::<Offsets>("offsets", "an object with an integer for each key")?;
                Ok(Answer::Plain(Response::Done))
            }
            Request::Store(Operation::Cas { .. }) => {
                self.has_only(None).map(|()| Answer::Plain(Response::Applied(true)))
            }
            Request::Add(_) | Request::Increment(_) | Request::Store(_) | Request::Commit(_) => {
                self.has_only(None).map(|()| Answer::Plain(Response::Done))
            }
        }
    }

    /// What keeps it from being a bare acknowledgement.
    pub(crate) fn surplus(&self) -> Option<String> {
        if let Err(Failure::Shape(expected)) = self.has_only(None) { Some(expected) } else { None }
    }

    fn has_only(&self, field: Option<&str>) -> Result<(), Failure> {
        if self.0.contains_key("msg_id") && self.get::<i64>("msg_id").is_none() {
            return Err(Failure::Shape("its `msg_id` must be an integer, or left out".into()));
        }

        let is_extra = |name: &&String| {
            Some(name.as_str()) != field && !["type", "msg_id", "in_reply_to"].contains(&name.as_str())
        };
        let extra = self.0.keys().find(is_extra);
        extra.map_or(Ok(()), |name| {
            Err(Failure::Shape(format!("it must not have the field `{}`", excerpt(name))))
        })
    }

    /// The text of the one field that the reply has to have.
    fn only(&self, field: &str, what: &str) -> Result<&'a str, Failure> {
        let value = *self
            .0
            .get(field)
            .ok_or_else(|| Failure::Shape(format!("it must have the field `{field}`: {what}")))?;
        self.has_only(Some(field)).map(|()| value.get())
    }

    fn typed<T: DeserializeOwned>(&self, field: &str, what: &str) -> Result<T, Failure> {
        serde_json::from_str(self.only(field, what)?)
            .map_err(|_| Failure::Shape(format!("its `{field}` must be {what}")))
    }
}

fn integer(value: &Value) -> Result<i64, Failure> {
    let foreign =
        || format!("a read returned {}, but only integers were written", excerpt(&value.to_string()));
    value.as_i64().ok_or_else(|| Failure::Impossible(foreign(), None))
}

fn integers(values: &[Value]) -> Result<Vec<i64>, Failure> {
    values.iter().map(integer).collect()
}

fn register(value: &Value) -> Result<Response, Failure> {
    Ok(Response::Value(if value.is_null() { None } else { Some(integer(value)?) }))
}

fn transaction(steps: &[Step], done: &[(String, Value, Value)]) -> Result<Response, Failure> {
    let altered = |what: String| {
        Failure::Impossible(what, Some("does not compare the steps of a reply with the request"))
    };
    if steps.len() != done.len() {
        return Err(altered(format!("the request has {} steps, and the reply {}", steps.len(), done.len())));
    }

    let result = |(index, (step, (function, key, value))): (usize, (&Step, &(String, Value, Value)))| {
        if function != step.function()
            || *key != step.key().0
            || step.written().is_some_and(|written| *value != written)
        {
            return Err(altered(format!("step {} of the reply is not that of the request", index + 1)));
        }
        match (step, value) {
            (Step::Read(_), _) => register(value),
            (Step::ReadList(_), Value::Array(elements)) => integers(elements).map(Response::Values),
            (Step::ReadList(_), Value::Null) => Ok(Response::Values(Vec::new())),
            (Step::ReadList(_), _) => {
                Err(Failure::Shape("a read in its `txn` must return a list, or null".into()))
            }
            _ => Ok(Response::Done),
        }
    };
    steps.iter().zip(done).enumerate().map(result).collect::<Result<_, _>>().map(Response::Steps)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tribunal_runner::Key;

    /// The fields in the history, or the kind of failure.
    fn read(workload: Workload, request: &Request, body: &str) -> String {
        match Reply::of(body).answer(request, workload) {
            Ok(answer) => request.fields(Some(&answer)),
            Err(failure @ Failure::Error(..)) => if failure.is_definite() { "fail" } else { "info" }.into(),
            Err(Failure::Impossible(..)) => "impossible".into(),
            Err(Failure::Shape(_) | Failure::Silence(_)) => "shape".into(),
        }
    }

    #[test]
    fn a_reply_has_exactly_its_fields() {
        for (body, expected) in [
            (
                r#"{"type":"read_ok","messages":[2,1],"msg_id":3,"in_reply_to":1}"#,
                r#""f":"read","value":[2,1]"#,
            ),
            (r#"{"type":"read_ok","messages":null}"#, r#""f":"read","value":[]"#),
            (r#"{"type":"read_ok","messages":["1"]}"#, "impossible"),
            (r#"{"type":"read_ok","messages":{}}"#, "shape"),
            (r#"{"type":"read_ok","value":[]}"#, "shape"),
            (r#"{"type":"read_ok","messages":[],"node":"n1"}"#, "shape"),
            (r#"{"type":"read_ok","messages":[],"msg_id":null}"#, "shape"),
            (r#"{"type":"read","messages":[]}"#, "shape"),
            (r#"{"type":"error","code":11,"more":1}"#, "fail"),
            (r#"{"type":"error","code":13}"#, "info"),
            (r#"{"type":"error","code":1000}"#, "info"),
            (r#"{"type":"error"}"#, "info"),
        ] {
            assert_eq!(read(Workload::Broadcast, &Request::ReadSet, body), expected, "{body}");
        }
    }

    #[test]
    fn a_transaction_comes_back_with_its_own_steps() {
        let request =
            Request::Store(Operation::Transaction(vec![Step::ReadList(Key(1)), Step::Append(Key(1), 5)]));
        for (steps, expected) in [
            (r#"[["r",1,null],["append",1,5]]"#, r#""f":"txn","value":[["r","k1",[]],["append","k1",5]]"#),
            (r#"[["r",1,3],["append",1,5]]"#, "shape"),
            (r#"[["r",1],["append",1,5]]"#, "shape"),
            (r#"[["r",1,[]]]"#, "impossible"),
            (r#"[["r",2,[]],["append",1,5]]"#, "impossible"),
            (r#"[["r",1,[]],["append",1,6]]"#, "impossible"),
        ] {
            let body = format!(r#"{{"type":"txn_ok","txn":{steps}}}"#);
            assert_eq!(read(Workload::TxnListAppend, &request, &body), expected, "{body}");
        }
    }

    #[test]
    fn a_long_id_keeps_its_digits() {
        let body = r#"{"type":"generate_ok","id":340282366920938463463374607431768211455}"#;
        assert!(
            read(Workload::UniqueIds, &Request::Generate, body)
                .ends_with(":340282366920938463463374607431768211455")
        );
    }
}
