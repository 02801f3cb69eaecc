//! Transactions that contradict the timestamps of their store.

use crate::notation::{LONGEST, embed, value};
use tribunal_checker::history::{Datum, History, OpId, Timestamp};
use tribunal_checker::protocols::Promise;
use tribunal_claims::{At, Misread, TimestampBreach, TimestampFault};

/// The number of characters of a value that a sentence shows.
const SHOWN: usize = 60;

/// The sentence, and what the transaction should have done.
pub(super) fn tell(history: &History, breach: &TimestampBreach) -> Option<(String, String)> {
    let (op, promise) = (breach.operation, Promise::from_name(&breach.promise)?);
    let (start, commit) = stamps(history, op)?;
    let by_start = matches!(promise, Promise::TimestampSnapshot | Promise::TrueTimestamps);
    let when = if by_start { start } else { commit };
    let other = |op: OpId| Some((place(history, op), stamps(history, op)?.1));

    let (what, instead) = match breach.fault {
        TimestampFault::Backwards => (
            format!("has commit_ts {commit}, which is less than its start_ts {start}"),
            "should commit after its start".into(),
        ),
        TimestampFault::Conflict { write } => {
            let (key, (with, at)) = (key(history, write)?, other(write.operation)?);
            let what = match by_start {
                true => format!(
                    "wrote {key} and ran from timestamp {start} to {commit}, but the one {with} committed {key} at {at}"
                ),
                false => format!("conflicts on {key} with the one {with}, and both have commit_ts {commit}"),
            };
            (what, "should abort".into())
        }
        TimestampFault::TooEarly { step, writer } => {
            let (did, (with, at)) = (read(history, At { operation: op, step }, None)?, other(writer)?);
            let what = format!("{did} at timestamp {when}, but the one {with} committed that only at {at}");
            (what, "should not see that write yet".into())
        }
        TimestampFault::Misread(Misread { step, ref row, ref right, writer }) => {
            let did = read(history, At { operation: op, step }, row.as_deref())?;
            let right =
                if row.is_some() && *right == Datum::Null { "no such row".into() } else { shown(right) };
            let by = writer.and_then(other).map(|(with, at)| format!(", as the one {with} left it at {at}"));
            (
                format!("{did} at timestamp {when}, but should find {right}{}", by.unwrap_or_default()),
                format!("should find {right}"),
            )
        }
        TimestampFault::RealTime { earlier } => {
            let (with, at) = other(earlier)?;
            let what = format!(
                "began after the one {with} had ended at timestamp {at}, but its own timestamp {when} puts it first"
            );
            (what, "should have a later timestamp".into())
        }
    };
    Some((format!("The transaction {} {what}", place(history, op)), instead))
}

/// Where only one was recorded, it stands for both.
fn stamps(history: &History, op: OpId) -> Option<(Timestamp, Timestamp)> {
    let stamp = history.stamp(op);
    stamp.start.or(stamp.commit).zip(stamp.commit.or(stamp.start))
}

fn place(history: &History, op: OpId) -> String {
    history.place(op).map_or_else(|| format!("number {op}"), |place| format!("on {place}"))
}

fn key(history: &History, at: At) -> Option<String> {
    Some(value(history, history.key_name(at.get(history)?.key()?), LONGEST))
}

/// What a step found, or found in one row of a scan.
fn read(history: &History, at: At, row: Option<&str>) -> Option<String> {
    let micro = at.get(history)?;
    let found = history.values().get(micro.value)?;
    let is_count = matches!(history.values().get(history.key_name(micro.key()?)), Some(Datum::Map(look)) if look.iter().any(|field| &*field.0 == "count"));

    Some(match (row, &found) {
        (Some(name), Datum::Map(rows)) => match rows.iter().find(|row| &*row.0 == name) {
            Some(row) => format!("found row {name:?} = {}", shown(&row.1)),
            None => format!("did not find row {name:?}"),
        },
        _ if is_count => format!("counted {}", shown(&found)),
        _ => format!("read {} = {}", key(history, at)?, shown(&found)),
    })
}

fn shown(datum: &Datum) -> String {
    let text = if *datum == Datum::Null { "nothing".into() } else { datum.to_string() };
    // Lists differ at their ends.
    let cut = text.char_indices().rev().nth(SHOWN).map(|(at, _)| format!("…{}", &text[at..]));
    embed(&cut.unwrap_or(text), usize::MAX)
}
