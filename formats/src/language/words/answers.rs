//! Words and numbers that stand for an answer.

use tribunal_history::history::Datum;

/// What a word or a number says instead of an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Tells {
    Done,
    /// There was nothing.
    Nothing,
    /// It was refused.
    No,
    /// The outcome is unknown.
    Lost,
}

/// What functions without a result return, as programs print it.
const VOID: &[&str] = &["nil", "null", "none", "undefined", "nothing", "empty"];
const NOTHING: &[&str] = &[
    "isempty",
    "queueempty",
    "queueisempty",
    "emptyqueue",
    "stackempty",
    "exhausted",
    "nosuchelement",
    "notfound",
    "nosuchkey",
    "nokey",
    "keynotfound",
    "errnokey",
    "errkeynotfound",
    "missing",
    "nomessage",
    "nomessages",
    "doesnotexist",
    "key",
    "indexoutofbounds",
    "emptystack",
    "index",
];

/// The exact spellings that count under a header too.
const USUAL_NOTHING: &[&str] = &[
    "nil",
    "null",
    "None",
    "none",
    "NULL",
    "Nil",
    "undefined",
    "nothing",
    "empty",
    "Empty",
    "EMPTY",
    "exhausted",
    "EmptyException",
    "NoSuchElementException",
    "java.util.NoSuchElementException",
    "queue.Empty",
    "Queue.Empty",
    "_queue.Empty",
    "IndexError",
    "KeyError",
    "not found",
    "notfound",
    "not_found",
    "NotFound",
    "NOT_FOUND",
    "key not found",
    "KeyNotFound",
    "ErrNoKey",
    "ErrKeyNotFound",
    "queue is empty",
    "Queue is empty",
    "queue empty",
    "QueueEmpty",
    "(nil)",
];
const NO: &[&str] = &[
    "no",
    "false",
    "full",
    "queuefull",
    "queueisfull",
    "isfull",
    "conflict",
    "exists",
    "alreadyexists",
    "duplicate",
    "duplicatekey",
    "mismatch",
    "preconditionfailed",
    "conditionalcheckfailed",
    "locked",
    "alreadylocked",
    "busy",
    "notheld",
    "notowner",
    "notacquired",
    "notlocked",
    "illegalmonitorstate",
    "badversion",
    "casfailed",
    "comparefailed",
    "wouldblock",
    "held",
    "denied",
];

/// The first this many words of [`LOST`] mean the same in any sentence.
const UNANSWERED: usize = 5;
const LOST: &[&str] = &[
    "timeout",
    "timedout",
    "deadlineexceeded",
    "connectionreset",
    "connectionlost",
    "unavailable",
    "unknown",
    "interrupted",
];

/// Parts of messages about a connection that broke. The request may have arrived.
const BROKEN: &[&str] =
    &["eof", "pipe", "socket", "network", "transport", "reset", "closed", "disconnect", "hangup", "cancel"];

/// Parts of messages about a server that was not reached, or could not serve anybody.
const UNREACHED: &[&str] =
    &["conn", "dial", "host", "unreach", "unavailable", "leader", "quorum", "overload", "shut"];

/// Parts of messages about a key that is not there.
const ABSENT: &[&str] = &["miss", "found", "exist", "absent", "empty", "nil", "such", "rows", "enoent"];

const ERRORS: &[&str] = &["error", "err", "exception", "reason", "cause", "errormessage", "error_message"];

/// Names of the code of an answer.
pub(in crate::language) const CODES: &[&str] = &["statuscode", "httpstatus", "code", "rc"];

/// What a text says, without the names that programming languages put around it: `java.util.NoSuchElementException`.
pub(crate) fn tells(text: &str) -> Option<Tells> {
    // Most strings are ids, and no word has a digit.
    if text.bytes().any(|byte| byte.is_ascii_digit()) && !text.contains([':', '(', '\n', '.', '/']) {
        return None;
    }

    let last = text.trim_start_matches('(').split([':', '(', '\n']).next().unwrap_or(text).trim();
    let last = last.rsplit(['.', '/']).next().unwrap_or(last);
    let plain: String = last.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect();
    let bare = plain.strip_suffix("exception").or_else(|| plain.strip_suffix("error")).unwrap_or(&plain);
    // A bare `key` is Python's KeyError only with its ending.
    let is_cut = bare.len() < plain.len();
    let is = |list: &[&str]| list.contains(&bare) && (is_cut || !matches!(bare, "key" | "index"));
    if is(VOID) || is(NOTHING) {
        Some(Tells::Nothing)
    } else if is(NO) {
        Some(Tells::No)
    } else if is(LOST) {
        Some(Tells::Lost)
    } else {
        matches!(bare, "ok" | "yes" | "true" | "success" | "done").then_some(Tells::Done)
    }
}

/// Whether a word for nothing may also say that a function has no result.
pub(in crate::language) fn may_be_void(word: &str) -> bool {
    let word = super::plain(word);
    VOID.iter().any(|void| word.contains(void))
}

/// What a word that nobody stored says as the result of a read. Inference and its trigger both ask this.
pub(in crate::language) fn as_result(word: &Datum, has_header: bool) -> Option<Tells> {
    let Datum::Text(word) = word else { return None };
    match tells(word)? {
        // tribunal may have written that value itself, so it is only questioned, as an error is.
        Tells::Nothing if has_header && !USUAL_NOTHING.contains(&&**word) => Some(Tells::Lost),
        Tells::No | Tells::Lost if has_header => None,
        Tells::Done => None,
        told => Some(told),
    }
}

/// What the status of an HTTP request says.
pub(crate) fn status(code: i64) -> Option<Tells> {
    Some(match code {
        200..=299 => Tells::Done,
        404 | 410 => Tells::Nothing,
        400..=499 if code != 408 && code != 499 => Tells::No,
        100..=599 => Tells::Lost,
        _ => return None,
    })
}

/// What an error says: by its text, or by the first text in its list that says something. Returns that text, too.
pub(in crate::language) fn error_tells(error: &Datum) -> Option<(&Datum, Tells)> {
    match error {
        Datum::Text(text) => Some((error, tells(text)?)),
        Datum::List(words) => {
            words.iter().filter(|word| matches!(word, Datum::Text(_))).find_map(error_tells)
        }
        _ => None,
    }
}

/// Whether an error says that nothing was there.
pub(crate) fn finds_nothing(error: &Datum) -> bool {
    matches!(error_tells(error), Some((_, Tells::Nothing)))
}

/// Whether a text says that an operation succeeded.
pub(crate) fn is_done(text: &str) -> bool {
    tells(text) == Some(Tells::Done)
}

/// Whether a value is no, as a word, a boolean or a bit.
pub(crate) fn is_no(value: &Datum) -> bool {
    yes_or_no(value) == Some(false)
}

/// Whether a field of this name says what went wrong.
pub(crate) fn is_error(name: &str) -> bool {
    ERRORS.iter().any(|error| name.eq_ignore_ascii_case(error))
}

/// Whether a field may say what went wrong: by the beginning of its name, as `errorType` does, by a part of its text, or as a code.
pub(crate) fn may_be_error(name: &str, value: &Datum) -> bool {
    let begins = |error: &&str| name.get(..error.len()).is_some_and(|own| own.eq_ignore_ascii_case(error));
    ERRORS.iter().any(begins)
        || match value {
            Datum::Text(text) => mentions_error(text),
            Datum::Int(code) => {
                status(*code).is_none_or(|told| told == Tells::Lost)
                    && CODES.contains(&&*crate::names::plain(name))
            }
            _ => false,
        }
}

/// Whether a part of a text says that something went wrong.
pub(crate) fn mentions_error(text: &str) -> bool {
    // Most strings are ids, and each of these words has an n or an o.
    if text.len() <= 6 || !text.bytes().any(|byte| matches!(byte, b'n' | b'o' | b'N' | b'O')) {
        return false;
    }

    let text = super::plain(text);
    LOST.iter().chain(&["error", "exception"]).any(|word| text.contains(word))
}

/// Whether an error or a status says that no response came.
pub(crate) fn is_timeout(text: &str) -> bool {
    // Within a sentence, the other words may be about the key: "unknown key".
    let plain = super::plain(text);
    tells(text) == Some(Tells::Lost) && !text.contains(':')
        || LOST[..UNANSWERED].iter().any(|word| plain.contains(word))
}

/// Whether an error says that the call may have happened, as `ErrMaybe` does.
pub(crate) fn is_maybe(text: &str) -> bool {
    matches!(&*super::plain(text), "maybe" | "errmaybe")
}

fn has_word(text: &str, beginnings: &[&str]) -> bool {
    let words = text.split(|c: char| !c.is_alphanumeric()).flat_map(crate::names::units::words);
    // The codes of POSIX, such as ECONNRESET, begin with an E.
    words.into_iter().any(|word| {
        let bare = word.strip_prefix('e').unwrap_or(&word);
        beginnings.iter().any(|beginning| word.starts_with(beginning) || bare.starts_with(beginning))
    })
}

/// Whether an error says that a connection broke, which leaves the outcome open as a timeout does.
pub(in crate::language) fn is_of_broken_connection(text: &str) -> bool {
    // That is how the web's `fetch` and POSIX say it. A store cancels or aborts a transaction for good.
    let is_aborted = ["operationwasaborted", "aborterror", "connaborted", "connectionaborted"];
    let plain = super::plain(text);
    (has_word(text, BROKEN) || is_aborted.iter().any(|words| plain.contains(words)))
        && !has_word(text, &["transaction", "txn"])
}

/// Whether an error is about the way to the store, and so says nothing about a key.
pub(in crate::language) fn is_of_network(text: &str) -> bool {
    // A client may put its prefix before a miss, but "no such host" is none.
    let may_be_miss = mentions_absence(text) && !has_word(text, &["host", "leader"]);
    (is_of_broken_connection(text) || has_word(text, UNREACHED)) && !may_be_miss
}

/// Whether an error has a word for a key that is not there.
pub(in crate::language) fn mentions_absence(text: &str) -> bool {
    has_word(text, ABSENT)
}

/// Whether a status is neither an outcome, nor an HTTP status, nor another known word.
pub(crate) fn is_unexplained_status(value: &Datum) -> bool {
    match value {
        Datum::Int(code) => status(*code).is_none(),
        Datum::Text(text) => {
            !text.is_empty()
                && crate::names::outcome(text).is_none()
                && text.parse().ok().and_then(status).or_else(|| tells(text)).is_none()
        }
        _ => false,
    }
}

/// The yes or no that a value is.
pub(crate) fn yes_or_no(value: &Datum) -> Option<bool> {
    match value {
        Datum::Bool(yes) => Some(*yes),
        Datum::Int(1) => Some(true),
        Datum::Int(0) => Some(false),
        Datum::Text(text) => match tells(text)? {
            Tells::Done => Some(true),
            Tells::No => Some(false),
            _ => None,
        },
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_for_nothing_and_for_no() {
        for (text, means) in [
            ("EmptyException", Some(Tells::Nothing)),
            ("java.util.NoSuchElementException: queue", Some(Tells::Nothing)),
            ("KeyError", Some(Tells::Nothing)),
            ("key", None),
            ("queue full", Some(Tells::No)),
            ("PreconditionFailed", Some(Tells::No)),
            ("timed out", Some(Tells::Lost)),
            ("ann", None),
        ] {
            assert_eq!(tells(text), means, "{text}");
        }
    }
}
