//! The meanings of names that are not a member's name.

use crate::names::units::{last_unit, words};
use crate::names::{Member, Verb};
use tribunal_history::history::Function;

/// The meaning of a name that is not a member's name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Word {
    /// A time, and how many nanoseconds its unit has, if the name says so.
    Clock(Member, Option<i64>),
    /// A duration.
    Lasts,
    /// Something that identifies an object.
    Object,
    /// Whether it was done, or with `false` whether it was refused.
    Done(bool),
    /// What a compare-and-set or a write found.
    Found,
}

/// Words that only say that a member is a time.
const CLOCKS: &[&str] = &[
    "t",
    "at",
    "ts",
    "time",
    "timestamp",
    "stamp",
    "tstamp",
    "datetime",
    "clock",
    "when",
    "wall",
    "monotonic",
    "mono",
    "date",
];

const STARTS: &[&str] = &[
    "start",
    "started",
    "begin",
    "began",
    "begun",
    "call",
    "called",
    "invoke",
    "invoked",
    "invocation",
    "issue",
    "issued",
    "send",
    "sent",
    "request",
    "requested",
    "req",
    "submit",
    "submitted",
    "from",
];

const ENDS: &[&str] = &[
    "end",
    "ended",
    "finish",
    "finished",
    "return",
    "returned",
    "ret",
    "complete",
    "completed",
    "completion",
    "done",
    "response",
    "responded",
    "resp",
    "reply",
    "replied",
    "receive",
    "received",
    "recv",
    "stop",
    "stopped",
    "ack",
    "acked",
    "to",
];

const LASTS: &[&str] = &["duration", "dur", "latency", "elapsed", "took", "rtt", "lasted"];

/// Names that no recorder means in another way. Those in the lists after them may also be remarks.
const SURE_OBJECTS: &[&str] = &["queue", "topic", "table", "bucket"];
const SURE_DONE: &[&str] = &["applied", "swapped", "acquired", "granted", "accepted"];
const SURE_REFUSED: &[&str] = &["refused", "rejected", "denied"];

const OBJECTS: &[&str] = &[
    "channel",
    "stack",
    "account",
    "collection",
    "database",
    "db",
    "keyspace",
    "queuename",
    "topicname",
    "tablename",
];

const DONE: &[&str] = &[
    "exchanged",
    "updated",
    "modified",
    "matched",
    "created",
    "inserted",
    "locked",
    "obtained",
    "deleted",
    "removed",
    "added",
    "released",
    "unlocked",
    "stored",
    "written",
];

const REFUSED: &[&str] = &["conflict", "full", "mismatch"];

const FOUND: &[&str] = &[
    "found",
    "current",
    "actual",
    "previous",
    "prev",
    "before",
    "existing",
    "witness",
    "currentvalue",
    "previousvalue",
    "prevvalue",
];

/// Whether a name that suggests a part of the key, a yes or a no could also be that of a remark.
pub(in crate::language) fn may_be_remark(name: &str) -> bool {
    let joined = words(name).concat();
    [OBJECTS, DONE, REFUSED].iter().any(|list| list.contains(&&*joined))
}

/// Whether a flag of this name says that an update was done, as `swapped` does.
pub(crate) fn says_done_by_name(name: &str) -> bool {
    word(name) == Some(Word::Done(true)) && !may_be_remark(name)
}

/// Whether a flag of this name says that something was there.
pub(crate) fn says_found_by_name(name: &str) -> bool {
    word(name) == Some(Word::Found)
}

/// Whether a name says that something was deleted or removed.
pub(crate) fn is_of_removal(name: &str) -> bool {
    let verb = name.strip_suffix(['d', 'D']).and_then(Verb::called);
    matches!(verb, Some(Verb::Delete | Verb::Is(Function::Remove)))
}

/// The meaning of a name that is not a member's name.
pub(crate) fn word(name: &str) -> Option<Word> {
    let words = words(name);
    let joined = words.concat();
    let is = |list: &[&str]| list.contains(&&*joined);
    if is(SURE_OBJECTS) || is(OBJECTS) {
        return Some(Word::Object);
    }
    if is(SURE_DONE) || is(DONE) {
        return Some(Word::Done(true));
    }
    if is(SURE_REFUSED) || is(REFUSED) {
        return Some(Word::Done(false));
    }
    if is(FOUND) {
        return Some(Word::Found);
    }
    let unit = last_unit(&words);
    let rest = &words[..words.len() - usize::from(unit.is_some())];
    let rest: Vec<&str> = rest.iter().map(String::as_str).collect();
    let said: Vec<&str> = rest.iter().copied().filter(|word| !CLOCKS.contains(word)).collect();
    match &said[..] {
        // A unit by itself, or a clock.
        [] if !words.is_empty() && (unit.is_some_and(|unit| unit < 1_000_000_000) || !rest.is_empty()) => {
            Some(Word::Clock(Member::Time, unit))
        }
        [one] if LASTS.contains(one) => Some(Word::Lasts),
        ["response", "time"] => Some(Word::Lasts),
        // `from` and `to` alone do not show that they are times.
        [one] if (unit.is_some() || rest.len() > 1) && STARTS.contains(one) => {
            Some(Word::Clock(Member::Start, unit))
        }
        [one] if (unit.is_some() || rest.len() > 1) && ENDS.contains(one) => {
            Some(Word::Clock(Member::End, unit))
        }
        _ => None,
    }
}

/// Whether a name that is not a member's name may get a meaning from the whole history.
#[cold]
pub(crate) fn is_word(name: &str) -> bool {
    word(name).is_some_and(|word| !matches!(word, Word::Lasts))
}

/// The start, end or time that a name such as `start_ns` or `sent_at` stands for, and the nanoseconds in its unit.
pub(crate) fn clock(name: &str) -> Option<(Member, Option<i64>)> {
    match word(name)? {
        Word::Clock(member, unit) if member != Member::Time || unit.is_some() => Some((member, unit)),
        _ => None,
    }
}

/// Whether a name says that a field is an instant, and not which end of an operation it is. A unit by itself
/// may be a duration.
pub(crate) fn is_timestamp(name: &str) -> bool {
    matches!(word(name), Some(Word::Clock(Member::Time, _)))
        && words(name).iter().any(|word| CLOCKS.contains(&&**word))
}

/// Whether a remark of this name may say what an operation works on. Those that name a machine do not: a read at another node
/// is what most real violations look like.
pub(crate) fn may_be_key(name: &str) -> bool {
    ["addr", "address", "stack"].iter().any(|remark| name.eq_ignore_ascii_case(remark))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_times_in_any_hand() {
        for (name, means) in [
            ("t", Some(Word::Clock(Member::Time, None))),
            ("t_ns", Some(Word::Clock(Member::Time, Some(1)))),
            ("timeMs", Some(Word::Clock(Member::Time, Some(1_000_000)))),
            ("ns", Some(Word::Clock(Member::Time, Some(1)))),
            ("startNs", Some(Word::Clock(Member::Start, Some(1)))),
            ("t_start", Some(Word::Clock(Member::Start, None))),
            ("call_ts", Some(Word::Clock(Member::Start, None))),
            ("invoked at (ms)", Some(Word::Clock(Member::Start, Some(1_000_000)))),
            ("completedAt", Some(Word::Clock(Member::End, None))),
            ("latency_ms", Some(Word::Lasts)),
            ("queue", Some(Word::Object)),
            ("applied", Some(Word::Done(true))),
            ("s", None),
            ("rack", None),
            ("from", None),
        ] {
            assert_eq!(word(name), means, "{name}");
        }
    }
}
