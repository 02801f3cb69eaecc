//! The violations of a history, as data and in words.

use crate::describe::{operation, place, text, value};
use crate::history::{Answer, Entry, History, Key, Outcome, Range, Request, Revision};

/// How an answer differs from what the store held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mismatch {
    /// An entry does not exist, or differs.
    Entry {
        /// The entry in the answer.
        told: Entry,
        /// The entry in the store.
        held: Option<Entry>,
    },
    /// An entry is missing.
    LeftOut {
        /// The first missing entry.
        held: Option<Entry>,
    },
    /// The entries are not in order, or not in the range.
    Order {
        /// The first wrong key.
        key: Key,
    },
    /// The number of keys is wrong.
    Count {
        /// The range that was counted.
        range: Range,
        /// The number in the answer.
        told: i64,
        /// The number in the store.
        held: i64,
    },
    /// A condition had the wrong result.
    Condition {
        /// The key of the condition.
        key: Key,
        /// The revision that changed the key last, or 0 if the key did not exist.
        modified: Revision,
        /// Whether the conditions held.
        holds: bool,
    },
    /// A delete reports a wrong number.
    Deleted {
        /// The key of the delete.
        key: Key,
        /// The number in the answer.
        told: i64,
    },
    /// The answer has more parts than the request, or fewer.
    Shape,
}

impl Mismatch {
    /// The key that it is about.
    #[must_use]
    pub fn key(&self) -> Option<Key> {
        match self {
            Self::Entry { told, .. } => Some(told.key),
            Self::LeftOut { held } => held.map(|held| held.key),
            Self::Order { key } | Self::Condition { key, .. } | Self::Deleted { key, .. } => Some(*key),
            Self::Count { .. } | Self::Shape => None,
        }
    }
}

/// The promise to a watcher that was broken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Broken {
    /// Events come in the order of revisions.
    Order,
    /// Each event comes once.
    Once,
    /// The events of one revision come together.
    Together,
    /// Only requested events come.
    Filter,
    /// A progress notification means that all events before it were delivered.
    Progress,
    /// No event is left out.
    Missing,
    /// The first change makes revision 2.
    Nothing,
    /// Two watchers receive the same events for the same revision.
    Agreement,
}

/// The kind of violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fault {
    /// An answer without a revision, or with one that no store has.
    NoRevision,
    /// An answer reports a revision that is too high for the number of changes.
    Ahead {
        /// The greatest revision that can have been reached.
        reachable: Revision,
    },
    /// An answer lists a revision that did not exist yet.
    Newer {
        /// The revision that was asked for.
        asked: Revision,
    },
    /// Two operations made the same revision.
    TwoMakers,
    /// A revision existed, but no operation can have made it.
    NoMaker,
    /// An operation ended before another one began, but is ordered after it.
    RealTime,
    /// An answer is not what the store held.
    Answer(Mismatch),
    /// An operation changed something, but its revision belongs to another operation.
    Changes,
    /// An operation made a revision, but cannot have changed anything.
    NoChange,
    /// A watcher saw another change than the one that was made.
    Event,
    /// A watcher received a revision before the start of an operation that made it, or that answered an earlier revision.
    EarlyEvent,
    /// A watcher did not get what it was promised.
    Watch(Broken),
    /// An answer about compaction that no order of the compactions allows.
    Compaction,
    /// An operation was stored, but fits nowhere in the order.
    Stored,
}

/// A violation, with its kind and its location.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The kind of violation.
    pub fault: Fault,
    /// The revision at which it shows.
    pub revision: Revision,
    /// The key that it is about.
    pub key: Option<Key>,
    /// The numbers of the operations that contradict each other, starting with the one that fits nowhere.
    pub operations: Vec<usize>,
    /// The watch that contradicts them.
    pub watch: Option<usize>,
    /// The search also tried other operations of unknown outcome, without success.
    pub supposed: bool,
}

impl Violation {
    /// A violation without operations.
    pub(crate) fn new(fault: Fault, revision: Revision, key: Option<Key>) -> Self {
        Self { fault, revision, key, operations: Vec::new(), watch: None, supposed: false }
    }

    /// Names the operations of the violation.
    pub(crate) fn of(mut self, operations: impl IntoIterator<Item = u32>) -> Self {
        self.operations = operations.into_iter().map(|op| op as usize).collect();
        self.operations.dedup();
        self
    }

    /// Names the watch of the violation.
    pub(crate) fn by(mut self, watch: u32) -> Self {
        self.watch = Some(watch as usize);
        self
    }

    /// The event that the watch received for the key at the revision.
    fn told(&self, history: &History) -> Option<String> {
        let key = self.key?;
        let events = history.watch(self.watch?).events;
        let event = events.iter().find(|event| (event.revision, event.key) == (self.revision, key))?;
        let name = text(history.key(key));
        let now = match event.value {
            Some(now) if event.created => format!("{name} = {}, a new key,", value(history, now)),
            Some(now) => format!("{name} = {}", value(history, now)),
            None => format!("a delete of {name}"),
        };
        let before = event.previous.map_or_else(String::new, |before| {
            format!(" (before: {} of revision {})", value(history, before.value), before.modified)
        });
        Some(now + &before)
    }

    /// One sentence, without its full stop, that names the operation, the revision and the key.
    #[must_use]
    pub fn sentence(&self, history: &History) -> String {
        let revision = self.revision;
        let one = |place: usize| {
            self.operations
                .get(place)
                .map_or_else(|| "an operation".into(), |&number| operation(history, number))
        };
        let key = self.key.map_or_else(|| "a key".into(), |key| text(history.key(key)));
        let watcher = self.watch.map_or_else(
            || "a watcher".into(),
            |number| {
                format!(
                    "P{}'s watch of {}",
                    history.watch(number).client,
                    place(history, history.watch(number).range)
                )
            },
        );
        match &self.fault {
            Fault::NoRevision => format!("{} was answered without a revision", one(0)),
            Fault::Ahead { reachable } => {
                let named = self.operations.first().map(|&op| history.operation(op));
                let seen = match named.map(|named| (named.request, named.outcome)) {
                    None => format!("{watcher} was told of revision {revision}"),
                    Some((Request::Compact(_), Outcome::Answered(_, Answer::Done))) => {
                        format!("{} succeeded", one(0))
                    }
                    Some(_) => format!("{} answered revision {revision}", one(0)),
                };
                format!("{seen}, but all writes together reach {reachable}")
            }
            Fault::Newer { asked } => {
                format!("{} was answered at revision {revision}, when there was no revision {asked}", one(0))
            }
            Fault::TwoMakers => format!("{} and {} both made revision {revision}", one(0), one(1)),
            Fault::NoMaker => {
                let changed =
                    if self.key.is_some() { format!(", which changed {key}") } else { String::new() };
                let told = if self.operations.is_empty() {
                    String::new()
                } else {
                    format!("; {} answered it, but changed nothing", one(0))
                };
                format!("nobody can have made revision {revision}{changed}{told}")
            }
            Fault::RealTime => format!(
                "{} answered revision {revision} and ended before {} began, but the revisions put them in the other order",
                one(0),
                one(1)
            ),
            Fault::Answer(mismatch) => {
                let made = self.operations.get(1).map_or_else(String::new, |_| format!(", after {}", one(1)));
                let (who, what) = (one(0), differs(history, mismatch, revision));
                // A read of one key has named it already.
                let is_named = who.ends_with(&format!("'s read of {key}"));
                let what = if is_named {
                    what.replacen(&format!("returned {key} = "), "returned ", 1)
                } else {
                    what
                };
                format!("{who} {what}{made}")
            }
            Fault::Changes => {
                format!(
                    "{} changes {key}, but revision {revision}, which it answered, was made by {}",
                    one(0),
                    one(1)
                )
            }
            Fault::NoChange => {
                format!("{} made revision {revision}, but it cannot have changed anything", one(0))
            }
            Fault::Event => match self.told(history) {
                Some(told) => {
                    format!(
                        "{watcher} was told of {told} at revision {revision}, but that revision was {}",
                        one(0)
                    )
                }
                None => {
                    format!("{watcher} was not told of {key} at revision {revision}, which {} made", one(0))
                }
            },
            Fault::EarlyEvent => {
                format!(
                    "{watcher} was told of revision {revision} or a later one before {} began, but the revisions put that operation first",
                    one(0)
                )
            }
            Fault::Watch(Broken::Progress) if self.key.is_none() => {
                format!(
                    "{watcher} was notified of progress up to revision {revision}, after it had been told of a later one"
                )
            }
            Fault::Watch(broken) => {
                let what = match broken {
                    Broken::Order => "went back in the order of revisions",
                    Broken::Once => "came twice",
                    Broken::Together => "came in another message than the rest of its revision",
                    Broken::Filter => "was not asked for",
                    Broken::Progress => {
                        "came after a notification that everything up to it had been delivered"
                    }
                    Broken::Missing => "was left out",
                    Broken::Nothing => "is of a revision that no change makes",
                    Broken::Agreement => "differs from what another watcher was told",
                };
                format!("{watcher}: the event of revision {revision} on {key} {what}")
            }
            Fault::Compaction => match self.operations.len() {
                0 | 1 => format!("{} fits no order of the compactions", one(0)),
                _ => format!("{} cannot follow {}", one(0), one(1)),
            },
            Fault::Stored => format!("{} was stored, but fits nowhere", one(0)),
        }
    }
}

/// The clause that follows the operation. It names revisions and versions of entries only where the values do not differ.
fn differs(history: &History, mismatch: &Mismatch, revision: Revision) -> String {
    let (name, but) = (|key: Key| text(history.key(key)), format!("but at revision {revision}"));
    match *mismatch {
        Mismatch::Entry { told, held } => {
            let (key, got) = (name(told.key), value(history, told.value));
            match held {
                None => format!("returned {key} = {got}, {but} the store did not have {key}"),
                Some(held) if held.value != told.value => {
                    format!("returned {key} = {got}, {but} the store held {}", value(history, held.value))
                }
                Some(held) if held.modified != told.modified => format!(
                    "returned {key} = {got} as last changed at revision {}, {but} its last change was revision {}",
                    told.modified, held.modified
                ),
                Some(held) => {
                    format!(
                        "returned {key} = {got} with version {}, {but} its version was {}",
                        told.version, held.version
                    )
                }
            }
        }
        Mismatch::LeftOut { held: Some(entry) } => {
            format!("left {} out, {but} the store held {}", name(entry.key), value(history, entry.value))
        }
        Mismatch::LeftOut { held: None } => format!("left a key out at revision {revision}"),
        Mismatch::Order { key } => format!("has {} out of its order or range", name(key)),
        Mismatch::Count { range, told, held } => {
            format!("counts {told} in {}, {but} there were {held}", place(history, range))
        }
        Mismatch::Condition { key, modified, holds } => {
            let came = if holds { "failed" } else { "succeeded" };
            match modified {
                0 => format!("{came}, {but} the store did not have {}", name(key)),
                _ => format!("{came}, {but} the last change of {} was revision {modified}", name(key)),
            }
        }
        Mismatch::Deleted { key, told: 0 } => format!("deleted nothing, {but} the store had {}", name(key)),
        Mismatch::Deleted { key, told } => {
            format!("says that it deleted {told} keys by the name {}", name(key))
        }
        Mismatch::Shape => "has an answer of another shape than its request".into(),
    }
}
