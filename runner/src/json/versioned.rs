//! An operation of the workload `watch` as a line of its history, in the format of etcd's robustness reports.

use crate::{Edit, Entry, Error, Event, Key, Operation, Response};
use std::fmt::{self, Display, Formatter};

/// Prints an operation or a watch, without braces.
pub(crate) struct Versioned<'a> {
    pub(crate) process: i64,
    pub(crate) operation: &'a Operation,
    pub(crate) result: &'a Result<Response, Error>,
    /// The error as it may be shown, as a JSON string.
    pub(crate) reason: &'a str,
    pub(crate) start: i64,
    pub(crate) end: i64,
}

impl Display for Versioned<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { process, operation, result, reason, start, end } = *self;
        let is_impossible = matches!(result, Err(Error::Impossible(_)));
        // Only transactions have no key, and this workload has none.
        let key = operation.key().unwrap_or(Key(0));
        write!(f, r#""ClientId":{process},"Call":{start},"#)?;

        match (operation, result) {
            (_, Ok(Response::Watched { from, messages })) => {
                let messages = List(messages, |f, events: &Vec<Event>| {
                    write!(f, r#"{{"Events":{},"Time":{end}}}"#, List(events, event))
                });
                return write!(f, r#"{},"Responses":{messages},"Return":{end}"#, Request(key, *from));
            }
            // Only an operation can be impossible, so such a watch is recorded as a read of its directory.
            (&Operation::Watch { from, .. }, _) if !is_impossible => Request(key, from).fmt(f)?,
            (Operation::Change(_, edits), _) => {
                let steps = List(edits, |f, edit: &Edit| step(f, key, edit));
                write!(f, r#""Input":{{"Type":"txn","Txn":{{"OperationsOnSuccess":{steps}}}}}"#)?;
            }
            _ => {
                write!(f, r#""Input":{{"Type":"range","Range":{{"Start":"{key}/","End":"{key}0"}}}}"#)?;
            }
        }

        match result {
            Ok(Response::Changed { revision, deleted }) => {
                let results = List(deleted, |f, &deleted: &bool| {
                    f.write_str(if deleted { r#"{"Deleted":1}"# } else { "{}" })
                });
                write!(
                    f,
                    r#","Output":{{"Txn":{{"Results":{results}}},"Revision":{revision}}},"Return":{end}"#
                )
            }
            Ok(Response::Listed { revision, entries }) => {
                let (list, count) = (List(entries, entry), entries.len());
                write!(f, r#","Output":{{"Range":{{"KVs":{list},"Count":{count}}}"#)?;
                write!(f, r#","Revision":{revision}}},"Return":{end}"#)
            }
            Err(_) if is_impossible => write!(f, r#","impossible":{reason}"#),
            // An empty error would stand for success.
            _ if matches!(reason, "" | r#""""#) => {
                f.write_str(r#","Output":{"Error":"no reason was given"}"#)
            }
            _ => write!(f, r#","Output":{{"Error":{reason}}}"#),
        }
    }
}

/// Prints the request of a watch.
struct Request(Key, i64);

impl Display for Request {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, r#""Request":{{"Key":"{}/","WithPrefix":true,"Revision":{}}}"#, self.0, self.1)
    }
}

fn step(f: &mut Formatter<'_>, key: Key, Edit { name, value }: &Edit) -> fmt::Result {
    match value {
        Some(value) => {
            write!(
                f,
                r#"{{"Type":"put-operation","Put":{{"Key":"{key}/{name}","Value":{{"Value":"{value}"}}}}}}"#
            )
        }
        None => write!(f, r#"{{"Type":"delete-operation","Delete":{{"Key":"{key}/{name}"}}}}"#),
    }
}

fn entry(f: &mut Formatter<'_>, Entry { path, value, revision, version }: &Entry) -> fmt::Result {
    let path = serde_json::Value::from(&**path);
    write!(
        f,
        r#"{{"Key":{path},"Value":{{"Value":"{value}"}},"ModRevision":{revision},"Version":{version}}}"#
    )
}

fn event(
    f: &mut Formatter<'_>,
    Event { path, value, revision, is_creation, previous }: &Event,
) -> fmt::Result {
    write!(f, r#"{{"Key":{},"Revision":{revision},"#, serde_json::Value::from(&**path))?;
    match value {
        Some(value) => write!(f, r#""Type":"put-operation","Value":{{"Value":"{value}"}}"#)?,
        None => f.write_str(r#""Type":"delete-operation""#)?,
    }

    if *is_creation {
        f.write_str(r#","IsCreate":true"#)?;
    }
    if let Some(previous) = previous {
        f.write_str(r#","PrevValue":"#)?;
        entry(f, previous)?;
    }
    f.write_str("}")
}

/// Prints an array, each element by a function.
struct List<'a, T, F: Fn(&mut Formatter<'_>, &T) -> fmt::Result>(&'a [T], F);

impl<T, F: Fn(&mut Formatter<'_>, &T) -> fmt::Result> Display for List<'_, T, F> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("[")?;
        for (index, element) in self.0.iter().enumerate() {
            f.write_str(if index == 0 { "" } else { "," })?;
            self.1(f, element)?;
        }
        f.write_str("]")
    }
}
