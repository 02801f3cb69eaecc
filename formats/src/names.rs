//! The standard names: fields of operations and events, functions, outcomes, and what people call them.
//!
//! Every format uses this table, so that a name means the same in a line of JSON, an EDN map, a table and a log. The formats
//! themselves compare exactly with the names that tribunal writes. Any other name comes here, where capitals, spaces, `_` and `-`
//! are ignored: `ClientId`, `client_id` and `client id` are one name.

mod near;
pub(crate) mod units;
mod unknown;

pub(crate) use near::nearly;
pub(crate) use unknown::{Called, Means};

use rustc_hash::FxHashMap;
use std::sync::LazyLock;
use strsim::levenshtein;
use tribunal_base::sort::Sort;
use tribunal_history::advice::{Remedy, Setting, say};
use tribunal_history::history::{Datum, Function, OperationLevel, Outcome};
use tribunal_history::spec::SpecKind;

macro_rules! members {
    ($($(#[$doc:meta])* $member:ident = $name:literal $(| $synonym:literal)*),+ $(,)?) => {
        /// The members that mean something on some line.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub(crate) enum Member { $($(#[$doc])* $member),+ }

        impl Member {
            /// Every member.
            pub(crate) const ALL: &[Self] = &[$(Self::$member),+];

            /// The name that the formats write.
            pub(crate) const fn name(self) -> &'static str {
                match self { $(Self::$member => $name),+ }
            }

            /// The member of exactly that name.
            #[inline]
            pub(crate) fn from_name(name: &str) -> Option<Self> {
                match name { $($name => Some(Self::$member),)+ _ => None }
            }

            /// All its names, in lower case and without separators.
            fn names(self) -> &'static [&'static str] {
                match self { $(Self::$member => &[$name $(, $synonym)*]),+ }
            }

            /// The member that people call by this name.
            pub(crate) fn called(name: &str) -> Option<Self> {
                with_plain(name, |name| match name {
                    $($name $(| $synonym)* => Some(Self::$member),)+
                    _ => None,
                })
            }
        }
    };
}

// The members of operations and events come first, because the native format keeps slots for them (see `native::row`).
members! {
    /// Who did it.
    Process = "process" | "proc" | "processid" | "client" | "clientid" | "worker" | "workerid" | "thread" | "threadid"
        | "session" | "sessionid" | "goroutine" | "goroutineid",
    /// The function.
    F = "f" | "op" | "operation" | "function" | "func" | "fn" | "method" | "command" | "cmd" | "action" | "optype"
        | "operationtype",
    /// What it works on.
    Key = "key" | "k" | "object" | "register",
    /// Argument, or result.
    Value = "value" | "v" | "val" | "arg" | "args" | "argument" | "arguments" | "input",
    /// When it began.
    Start = "start" | "started" | "startedat" | "starttime" | "begin" | "began" | "call" | "calltime" | "called"
        | "invoke" | "invoked" | "invokedat" | "invoketime" | "invocation" | "invocationtime",
    /// When it returned.
    End = "end" | "ended" | "endedat" | "endtime" | "finish" | "finished" | "finishedat" | "finishtime" | "return"
        | "returntime" | "returned" | "returnedat" | "complete" | "completed" | "completedat" | "completetime"
        | "completiontime" | "stop" | "stoptime",
    /// Whether it took effect.
    Outcome = "outcome" | "status",
    /// Its yes or no.
    Ok = "ok" | "success" | "successful" | "succeeded",
    /// What an acquire, release or sync names.
    Lock = "lock" | "lockname" | "lockid" | "mutex",
    /// Shared or exclusive.
    Mode = "mode" | "lockmode",
    /// A revision or offset that may help the search.
    Hint = "hint",
    /// Its position among the operations on its object, as the system reports it.
    Version = "version",
    /// Where it ran.
    Replica = "replica" | "replicaid",
    /// Call or answer.
    Type = "type" | "eventtype" | "phase",
    /// What a call returned, beside its arguments.
    Result = "result" | "output" | "ret" | "retval" | "returnvalue" | "response",
    /// The clock of an event.
    Time = "time" | "timestamp" | "ts",
    /// The position of an event among all events.
    Index = "index" | "idx",
    /// The value that a cas expects, as a separate member.
    Old = "old" | "oldvalue" | "expected" | "expect" | "from" | "compare",
    /// The value that a cas writes, as a separate member.
    New = "new" | "newvalue" | "desired" | "to" | "swap",
    /// The unique id of an operation.
    Id = "id",
    /// A growing number with which a lock was granted.
    Fence = "fence" | "fencingtoken" | "fencetoken",
    /// How many permits of a semaphore.
    Permits = "permits",
    /// When its effect may expire: the end of a lease.
    Until = "until" | "expires" | "expiresat" | "expiry" | "leaseuntil" | "invisibleuntil",
    /// The consistency that it requested.
    Level = "level" | "consistency" | "consistencylevel" | "readconsistency" | "readlevel",
    Clock = "clock" | "vectorclock" | "vclock" | "vc",
    StartTs = "start_ts" | "startts" | "readts" | "snapshotts" | "readtimestamp",
    CommitTs = "commit_ts" | "committs" | "committimestamp",
    Event = "event",
    Text = "text",
    Log = "log",
    Ahead = "ahead",
    History = "history",
    Tribunal = "tribunal",
    Spec = "spec",
    Initial = "initial",
    InitialOf = "initial_of",
    Guards = "guards",
    /// The capacity of a queue.
    Capacity = "capacity",
    /// It is a part of a longer history.
    Excerpt = "excerpt",
    /// The versions of the operations are reported by the system itself.
    Versions = "versions",
}

impl Member {
    /// False for the members of headers, crashes and logs.
    pub(crate) fn is_of_operation(self) -> bool {
        self < Self::Event
    }

    /// True for the members that hold an argument or a result.
    pub(crate) fn holds_values(self) -> bool {
        matches!(self, Self::Value | Self::Result | Self::Old | Self::New)
    }

    /// True for the members that say who did something, or to what.
    pub(crate) fn holds_name(self) -> bool {
        matches!(self, Self::Process | Self::Key | Self::Lock | Self::Replica | Self::Id)
    }

    /// True for members that calls and answers have in lists of events.
    pub(crate) fn is_of_event(self) -> bool {
        use Member::{
            F, Fence, Index, Key, Level, Lock, Mode, New, Ok, Old, Permits, Process, Result, Time, Type,
            Until, Value,
        };
        matches!(
            self,
            Process
                | Type
                | F
                | Value
                | Time
                | Index
                | Key
                | Lock
                | Mode
                | Ok
                | Result
                | Old
                | New
                | Fence
                | Permits
                | Until
                | Level
                | Self::Clock
                | Self::StartTs
                | Self::CommitTs
        )
    }
}

/// True for members that are remarks. They are well known, and no verdict depends on them.
#[cold]
pub(crate) fn is_remark(name: &str) -> bool {
    matches!(
        &*plain(name),
        "error"
            | "err"
            | "exception"
            | "message"
            | "msg"
            | "info"
            | "note"
            | "comment"
            | "reason"
            | "node"
            | "host"
            | "hostname"
            | "addr"
            | "address"
            | "latency"
            | "duration"
            | "elapsed"
            | "logger"
            | "trace"
            | "traceid"
            | "requestid"
            | "spanid"
            | "stack"
            | "debug"
    )
}

/// Whether a remark is the id of a request.
pub(crate) fn is_request_id(name: &str) -> bool {
    plain(name) == "requestid"
}

/// A function as people name it: a function of a data type, or one that is translated to such a function.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Verb {
    /// The function itself.
    Is(Function),
    /// Takes an amount from a counter: an increment by a negative amount.
    Decrement,
    /// An increment that answers with the sum before it.
    FetchAdd,
    /// A cas from the initial value.
    PutIfAbsent,
    /// Takes everything out of a queue.
    Drain,
    /// Gives a key its initial value back.
    Delete,
}

/// The functions of all data types by the other names that their tables give.
static CALLED: LazyLock<FxHashMap<&'static str, Function>> = LazyLock::new(|| {
    let rows = SpecKind::ALL.iter().flat_map(|kind| kind.table());
    rows.flat_map(|row| row.also.iter().map(|&name| (name, row.function))).collect()
});

impl Verb {
    /// Whether a function of this name usually replaces a value, so that what looks like a queue may be a map.
    pub(crate) fn overwrites(name: &str) -> bool {
        matches!(Self::called(name), Some(Self::Is(Function::Put | Function::Write)))
    }

    /// The function that the operation has in a history.
    pub(crate) fn function(self) -> Function {
        match self {
            Self::Is(function) => function,
            Self::Decrement | Self::FetchAdd => Function::Inc,
            Self::PutIfAbsent => Function::Cas,
            Self::Drain => Function::Dequeue,
            Self::Delete => Function::Write,
        }
    }

    /// Its standard name.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Is(function) => function.name(),
            Self::Decrement => "decrement",
            Self::FetchAdd => "fetch-add",
            Self::PutIfAbsent => "put-if-absent",
            Self::Drain => "drain",
            Self::Delete => "delete",
        }
    }

    /// The function whose value has the shape of this one's.
    pub(crate) fn shape(self) -> Function {
        if self == Self::PutIfAbsent { Function::Write } else { self.function() }
    }

    /// The function that people call by this name.
    #[cold]
    pub(crate) fn called(name: &str) -> Option<Self> {
        if let Some(function) = Function::from_name(name) {
            return Some(Self::Is(function));
        }
        if let Some(&function) = CALLED.get(name) {
            return Some(Self::Is(function));
        }
        let name = plain(name);
        Some(match &*name {
            "decrement" | "decr" | "dec" | "decrementandget" => Self::Decrement,
            "fetchadd" | "fetchandadd" | "getandadd" | "getandincrement" => Self::FetchAdd,
            "putifabsent" | "setifabsent" | "insertifabsent" | "setnx" => Self::PutIfAbsent,
            "delete" | "del" => Self::Delete,
            "drain" => Self::Drain,
            // These make earlier operations durable, in a store that may lose them in a crash.
            "flush" | "fsync" | "fdatasync" | "persist" => Self::Is(Function::Sync),
            name => Self::Is(Function::from_name(name).or_else(|| CALLED.get(name).copied())?),
        })
    }
}

/// Whether the value of a function, by any of its names, is its result. For any other function the value is its argument.
///
/// # Examples
/// ```
/// use tribunal_formats::returns_value;
///
/// assert!(returns_value("get") && !returns_value("put"));
/// ```
#[must_use]
pub fn returns_value(function: &str) -> bool {
    let verb = Verb::called(function);
    verb.is_some_and(|verb| verb.function().returns_value() || verb == Verb::Is(Function::Txn))
}

/// The function of a data type under any of its names, unless it must be translated.
#[inline]
pub(crate) fn function(name: &str) -> Option<Function> {
    Function::from_name(name).or_else(|| match Verb::called(name)? {
        Verb::Is(function) => Some(function),
        _ => None,
    })
}

/// The event type that people call by this name: `None` for a call, otherwise the outcome of the answer.
#[cold]
pub(crate) fn event_type(name: &str) -> Option<Option<Outcome>> {
    match &*plain(name) {
        "invoke" | "invocation" | "call" => Some(None),
        "ok" | "return" => Some(Some(Outcome::Ok)),
        "fail" => Some(Some(Outcome::Fail)),
        "info" => Some(Some(Outcome::Info)),
        _ => None,
    }
}

/// For an unknown function name: what was expected, and how to fix it. It suggests the nearest names, and the data types that
/// have them.
#[cold]
pub(crate) fn unknown_function(name: &str) -> (String, Vec<Remedy>) {
    let expected = "a function such as read or write".to_owned();
    let wanted = plain(name);
    let near = |function: &&Function| {
        function.name().len() > 2
            && levenshtein(&wanted, function.name()) <= if wanted.len() < 5 { 1 } else { 2 }
    };
    let mut nearest: Vec<_> = Function::ALL.iter().filter(near).collect();
    nearest.sort_by_rank_of(|function| levenshtein(&wanted, function.name()));
    nearest.truncate(2);
    let types = |function: Function| {
        let has = |kind: &&SpecKind| kind.functions().contains(&function);
        let types = SpecKind::ALL.iter().filter(has).map(|kind| kind.name()).collect::<Vec<_>>();
        if types.is_empty() { "beside any data type".into() } else { types.join(", ") }
    };
    let has_it = |kind: &&SpecKind| {
        kind.definition().is_some_and(|of| {
            (of.dialect)(&wanted, &|_| false).is_some() || of.calls().any(|call| call.is_called(&wanted))
        })
    };
    let named: Vec<_> = SpecKind::NAMED.iter().filter(has_it).map(|kind| kind.name()).collect();
    let help = match &nearest[..] {
        _ if !named.is_empty() => vec![
            Remedy::new(say("name a data type that has it with ") + Setting::SPEC + ": " + named.join(", ")),
            Remedy::or(say("define one: ") + Setting::SPEC_DRAFT),
        ],
        [] => vec![
            Remedy::new(say("define it with ") + Setting::SPEC_DRAFT),
            Remedy::or("add its standard name to `functions` in a mapping"),
        ],
        near => {
            let near = near.iter().map(|&&function| format!("`{function}` ({})", types(function)));
            vec![Remedy::new(format!("the nearest is {}", near.collect::<Vec<_>>().join(", or ")))]
        }
    };
    (expected, help)
}

/// The consistency that people call by this name. An inner `None` means the severity of a log message, which is a remark.
#[cold]
pub(crate) fn level(name: &str) -> Option<Option<OperationLevel>> {
    Some(match &*plain(name) {
        "linearizable" | "strong" | "consistent" | "leader" | "lease" => Some(OperationLevel::Linearizable),
        "sequential" | "session" => Some(OperationLevel::Sequential),
        "monotonicreads" | "monotonicread" | "monotonic" => Some(OperationLevel::MonotonicReads),
        // etcd calls reads serializable that any member may answer.
        "eventual" | "stale" | "weak" | "follower" | "serializable" => Some(OperationLevel::Eventual),
        "trace" | "debug" | "info" | "notice" | "warn" | "warning" | "error" | "err" | "fatal"
        | "critical" => None,
        _ => return None,
    })
}

/// The outcome that people call by this name. An operation that timed out, or ended in an unspecific error, may have taken
/// effect.
#[cold]
pub(crate) fn outcome(name: &str) -> Option<Outcome> {
    Some(match &*plain(name) {
        "ok" | "success" | "succeeded" | "done" | "complete" | "completed" | "committed" => Outcome::Ok,
        "fail" | "failed" | "failure" | "rejected" | "aborted" => Outcome::Fail,
        "info" | "unknown" | "timeout" | "timedout" | "indeterminate" | "pending" | "crashed" | "error" => {
            Outcome::Info
        }
        _ => return None,
    })
}

/// True for the status of a read that found no such key. Such a read returned the initial value.
#[cold]
pub(crate) fn is_missing(status: &str) -> bool {
    matches!(
        &*plain(status),
        "notfound" | "keynotfound" | "nosuchkey" | "nokey" | "errnokey" | "errkeynotfound" | "missing"
    )
}

/// The name of a field without its namespace. In EDN, `#:bank{:from 1}` has the field `bank/from`.
pub(crate) fn local(name: &str) -> &str {
    name.split_once('/').map_or(name, |(_, local)| local)
}

/// The place of the field of an object that has this name, or else has it in some namespace.
pub(crate) fn position(fields: &[(Box<str>, Datum)], name: &str) -> Option<usize> {
    let exact = fields.iter().position(|(own, _)| **own == *name);
    exact.or_else(|| fields.iter().position(|(own, _)| local(own) == name))
}

/// The value of that field.
pub(crate) fn field<'f>(fields: &'f [(Box<str>, Datum)], name: &str) -> Option<&'f Datum> {
    position(fields, name).map(|at| &fields[at].1)
}

/// The name in lower case and without the characters that are ignored.
pub(crate) fn plain(name: &str) -> String {
    if name.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return name.to_ascii_lowercase();
    }
    name.chars().filter(|c| !matches!(c, '_' | '-' | ' ' | ':')).flat_map(char::to_lowercase).collect()
}

/// Looks at the [`plain`] name. Readers do that for each record, so usual names need no allocation.
fn with_plain<T>(name: &str, look: impl FnOnce(&str) -> T) -> T {
    let mut buffer = [0; 24];
    if let Some(lower) = buffer.get_mut(..name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
    {
        lower.iter_mut().zip(name.bytes()).for_each(|(own, byte)| *own = byte.to_ascii_lowercase());
        if let Ok(lower) = std::str::from_utf8(lower) {
            return look(lower);
        }
    }
    look(&plain(name))
}

#[cfg(test)]
mod tests;
