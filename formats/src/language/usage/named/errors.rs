//! What the errors and codes of systems say.

use crate::names;
use crate::usage::inference::functions::plain;
use crate::words::answers::{Tells, is_maybe, status, tells};
use tribunal_history::history::{Datum, Outcome};

/// Errors that say that a version did not fit.
const BAD_VERSION: &[&str] =
    &["errversion", "badversion", "wrongversion", "versionmismatch", "versionconflict"];

/// Other refusals that may appear anywhere in the text of an error.
const REFUSED: &[&str] = &[
    "conditionalcheckfailed",
    "preconditionfailed",
    "nodeexists",
    "nodealreadyexists",
    "queuefull",
    "dequefull",
];

/// ZooKeeper's return codes: a wrong version, a node that exists, and one that does not.
const CODES: [(i64, Tells); 3] = [(-103, Tells::No), (-110, Tells::No), (-101, Tells::Nothing)];

fn bare(text: &str) -> String {
    let text = plain(text.rsplit(['.', '$']).next().unwrap_or(text));
    text.trim_end_matches("exception").trim_end_matches("error").into()
}

/// Whether one to three neighbouring words of a text are one of these.
fn mentions(text: &str, phrases: &[&str]) -> bool {
    let words: Vec<String> =
        text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(bare).collect();
    (1..=3).flat_map(|count| words.windows(count)).any(|some| phrases.contains(&&*some.concat()))
}

/// What a word in the place of an answer says.
pub(super) fn word(value: &Datum) -> Option<Tells> {
    match value {
        Datum::Text(text) => tells(text).or_else(|| match &*bare(text) {
            word if word == "nodeexists" || BAD_VERSION.contains(&word) => Some(Tells::No),
            "nonode" => Some(Tells::Nothing),
            word if word == "connectionloss" || is_maybe(word) => Some(Tells::Lost),
            _ => None,
        }),
        _ => None,
    }
}

/// What an error says: a code, a word, or a sentence around such a word.
pub(super) fn error(value: &Datum, code: Option<i64>) -> Option<Tells> {
    let by_code =
        code.and_then(|code| status(code).or_else(|| Some(CODES.iter().find(|one| one.0 == code)?.1)));
    by_code.or_else(|| word(value)).or_else(|| match value {
        Datum::Text(text) if mentions(text, BAD_VERSION) || mentions(text, REFUSED) => Some(Tells::No),
        // Cassandra's "no node was available" says nothing about a key.
        Datum::Text(text) if text.contains("= NoNode ") || mentions(text, &["nodedoesnot"]) => {
            Some(Tells::Nothing)
        }
        _ => None,
    })
}

/// Whether an answer says that a version did not fit.
pub(super) fn blames_version(value: &Datum) -> bool {
    matches!(value, Datum::Text(text) if text.len() > 8 && BAD_VERSION.contains(&&*bare(text)))
}

/// Whether an error, which may be a sentence, says that a version did not fit.
pub(super) fn error_blames_version(value: &Datum) -> bool {
    *value == Datum::Int(CODES[0].0)
        || matches!(value, Datum::Text(text) if text.len() > 8 && mentions(text, BAD_VERSION))
}

/// What the status, the error or the code of a response says.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    /// The call had no effect, and learnt nothing about its object.
    Failed,
    Tells(Tells),
    WrongVersion,
    Unexplained,
}

impl Status {
    pub(super) fn of(value: &Datum) -> Self {
        let (code, outcome) = match value {
            // Jepsen's errors are lists that begin with a keyword.
            Datum::List(words) if let Some(first @ (Datum::Text(_) | Datum::Int(_))) = words.first() => {
                return Self::of(first);
            }
            Datum::Text(text) => (text.parse().ok(), names::outcome(text)),
            Datum::Int(code) => (Some(*code), None),
            _ => (None, None),
        };
        match (outcome, error(value, code)) {
            (Some(Outcome::Ok), _) => Self::Tells(Tells::Done),
            (Some(Outcome::Fail), _) => Self::Failed,
            // Too many requests, or no right to ask.
            (_, Some(Tells::No)) if code.is_some_and(|code| code > 0 && code != 409 && code != 412) => {
                Self::Failed
            }
            (_, Some(Tells::No)) if error_blames_version(value) => Self::WrongVersion,
            (_, Some(tells)) => Self::Tells(tells),
            (Some(Outcome::Info), None) => Self::Tells(Tells::Lost),
            (None, None) => Self::Unexplained,
        }
    }
}
