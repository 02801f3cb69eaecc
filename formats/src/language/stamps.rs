//! Logical times beside an operation: `clock`, `start_ts` and `commit_ts`.

use crate::clock::{Custom, Local, Typed};
use crate::json::Token;
use crate::names::Member;
use tribunal_history::history::{HistoryBuilder, OpId, Timestamp};

/// The members that hold them.
pub(crate) const MEMBERS: [Member; 3] = [Member::Clock, Member::StartTs, Member::CommitTs];

/// Records one of them. Returns false if the value is not a vector, or not a timestamp.
pub(crate) fn set(builder: &mut HistoryBuilder, op: OpId, member: Member, token: Token<'_>) -> bool {
    if member == Member::Clock {
        let vector = token.object().and_then(|_| token.value(builder).ok());
        return vector.inspect(|_| builder.stamp_mut(op).clock = vector).is_some();
    }
    // Stores say 0 where nothing was committed.
    if token == Token::Null || token == Token::Int(0) && member == Member::CommitTs {
        return true;
    }
    let timestamp = timestamp(token);
    let stamp = builder.stamp_mut(op);
    *(if member == Member::StartTs { &mut stamp.start } else { &mut stamp.commit }) = timestamp;
    timestamp.is_some()
}

pub(crate) fn timestamp(token: Token<'_>) -> Option<Timestamp> {
    let whole = |number: i64| u64::try_from(number).ok().map(Timestamp::from);
    match token {
        Token::Int(number) => whole(number),
        // JSON's numbers do not keep that many digits, so a fraction must be in quotes.
        Token::Raw(number) if number.contains('.') => None,
        Token::Text(text) | Token::Raw(text) => {
            Timestamp::parse(text).or_else(|| match Typed::parse(text)? {
                Typed::Date(nanoseconds) => whole(nanoseconds),
                Typed::Local(local @ Local { custom: Custom::Order(_), .. }) => whole(local.time),
                _ => None,
            })
        }
        _ => None,
    }
}
