//! Turns the answers that clients and watchers received into a history that can be checked.

use crate::client::{Ask, Entry, Message, Told};
use tribunal::versions::{
    Answer, Builder, Condition, Done, End, Entry as Held, Event, History, NEVER, Operation, Outcome, Query,
    Range, Request, Response, Step, Watch,
};

/// A request with its times. Without an answer its outcome is unknown.
#[derive(Clone, Debug)]
pub struct Called {
    /// The client that sent the request.
    pub client: i64,
    /// When the request was sent.
    pub call: i64,
    /// When the answer arrived.
    pub end: i64,
    /// The request.
    pub ask: Ask,
    /// The answer.
    pub told: Option<Told>,
}

/// The messages that a watcher received, starting at a revision.
#[derive(Clone, Debug)]
pub struct Seen {
    /// The client that watched.
    pub client: i64,
    /// The prefix of the watched keys.
    pub prefix: String,
    /// The first revision to watch.
    pub from: i64,
    /// The messages, and when they came.
    pub messages: Vec<(i64, Message)>,
}

fn held(builder: &mut Builder, entry: &Entry) -> Held {
    let (key, value) = (builder.key(&entry.key), builder.value(&entry.value));
    Held { key, value, modified: entry.modified, version: entry.version }
}

/// The history of all calls and watches.
#[must_use]
pub fn history(calls: &[Called], watches: &[Seen]) -> History {
    let mut builder = Builder::new();
    for Called { client, call, end, ask, told } in calls {
        let (conditions, step, range);
        let request = match ask {
            Ask::Put(key, value, modified) => {
                let key = builder.key(key);
                conditions = [Condition::Modified(key, *modified)];
                step = [Step::Put { key, value: builder.value(value), lease: 0 }];
                Request::Txn { conditions: &conditions, then: &step, otherwise: &[] }
            }
            Ask::Delete(key) => {
                step = [Step::Delete(builder.key(key))];
                Request::Txn { conditions: &[], then: &step, otherwise: &[] }
            }
            Ask::Get(key) => {
                range = Range { start: builder.key(key), end: End::Single };
                Request::Range(Query { range, limit: 0, keys_only: false }, 0)
            }
            Ask::List(prefix) => {
                range = builder.prefix(prefix);
                Request::Range(Query { range, limit: 0, keys_only: false }, 0)
            }
        };
        let entries: Vec<Held> =
            told.iter().flat_map(|told| &told.entries).map(|entry| held(&mut builder, entry)).collect();
        let done = [Done { deleted: told.as_ref().map_or(0, |told| told.deleted), ..Done::default() }];
        let outcome = match told {
            None => Outcome::Unknown,
            Some(told) => {
                let answer = match ask {
                    Ask::Put(..) if !told.succeeded => Answer::Txn(true, &[], &[]),
                    Ask::Put(..) | Ask::Delete(_) => Answer::Txn(false, &done, &[]),
                    Ask::Get(_) | Ask::List(_) => Answer::Range(&entries, entries.len() as i64),
                };
                Outcome::Answered(Some(told.revision), answer)
            }
        };
        let end = if told.is_some() { *end } else { NEVER };
        let operation = Operation { client: *client, call: *call, end, request, outcome };
        builder.push(&operation).expect("calls have answers of their kind");
    }
    for seen in watches {
        let (mut responses, mut events) = (Vec::new(), Vec::new());
        for (time, message) in &seen.messages {
            for (entry, deleted, previous) in message {
                let Held { key, value, modified, version } = held(&mut builder, entry);
                let previous = previous.as_ref().map(|previous| held(&mut builder, previous));
                let value = (!deleted).then_some(value);
                events.push(Event {
                    key,
                    value,
                    revision: modified,
                    created: !deleted && version == 1,
                    previous,
                });
            }
            let count = u32::try_from(message.len()).expect("a message of few events");
            responses.push(Response { events: count, progress: false, revision: 0, time: *time });
        }
        let range = builder.prefix(&seen.prefix);
        let watch =
            Watch { client: seen.client, range, from: seen.from, responses: &responses, events: &events };
        builder.watch(&watch).expect("each message has its events");
    }
    builder.finish()
}
