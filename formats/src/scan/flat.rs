//! Puts JSON values on a tape.

use super::{Kind, Tape, Token};
use crate::json::{Fault, Token as Json, datum};

/// Appends a value to the tape. The tape refers to `text` for the parts that were scanned there.
#[inline]
pub(crate) fn flat(token: Json<'_>, text: &str, tape: &mut Tape) -> Result<(), Fault> {
    match token {
        Json::Absent | Json::Null => tape.push(Token::Nil),
        Json::Bool(bool) => tape.push(Token::Bool(bool)),
        Json::Int(int) => tape.push(Token::Int(int)),
        Json::Text(part) => {
            let start = part.as_ptr().addr().wrapping_sub(text.as_ptr().addr());
            match start.checked_add(part.len()).is_some_and(|end| end <= text.len()) {
                true => tape.push_text(start, start + part.len()),
                false => tape.push_other(tribunal_history::history::Datum::text(part)),
            }
        }
        Json::Raw(raw) => {
            let Some(mut elements) = token.array() else {
                tape.push_spelled(datum(raw)?, raw);
                return Ok(());
            };
            let node = tape.next();
            tape.push(Token::List(Kind::List, node));
            if !push_integers(raw, tape) {
                while let Some(element) = elements.element()? {
                    flat(element, text, tape)?;
                }
            }
            tape.close(node);
        }
    }
    Ok(())
}

/// Appends the items of a list if all are integers without a sign, as those of most long lists are.
fn push_integers(list: &str, tape: &mut Tape) -> bool {
    let first = tape.next();
    let items = list.as_bytes().get(1..list.len() - 1).unwrap_or_default();
    for item in items.split(|&byte| byte == b',') {
        let Some(Json::Int(int)) = Json::of_digits(item.trim_ascii_start()) else {
            tape.truncate(first);
            return false;
        };
        tape.push(Token::Int(int));
    }
    true
}
