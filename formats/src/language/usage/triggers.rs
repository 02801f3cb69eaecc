//! Whether a history that was read line by line could reveal more if it were read as a whole.
//!
//! Every operation is looked at, so that the position of a record never changes its meaning.

use crate::error::ErrorKind;
use crate::usage::apply::{inside, key_name};
use crate::words::answers::as_result;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Function, History, OpId, Outcome, Value};
use tribunal_history::spec::infer;

/// Whether a history, or its error, could change if its words were interpreted together.
pub(crate) fn could_tell_more(history: Result<&History, &ErrorKind>) -> bool {
    match history {
        Err(kind) => {
            matches!(kind, ErrorKind::Content | ErrorKind::History(_) | ErrorKind::Unexplained)
        }
        Ok(history) => {
            let keys_expire = || {
                history.lock_count() > 0 && history.has(Function::Expire) && !history.has(Function::Acquire)
            };
            history.declared_spec().is_none() && (infer(history).is_err() || keys_expire())
                || history.has(Function::Enqueue) && history.has(Function::Poll)
                || has_odd_results(history)
                || is_of_elements(history)
                || returns_bits(history)
                || reads_no_account(history)
                || crate::usage::come_in_twos(history)
        }
    }
}

/// The results of the operations that return one value, without small integers and null.
fn results(history: &History) -> impl Iterator<Item = Value> {
    let is_plain = |value: &Value| value.as_small_int().is_some() | (*value == Value::NULL);
    // One pass over a column shows that most histories have no others.
    let has_others = history.singles().is_none_or(|singles| !singles.value.iter().all(is_plain));

    let ops = history.ops().take(if has_others { usize::MAX } else { 0 });
    let reads = ops.filter(|&op| history.function(op).returns_value());
    reads.filter_map(move |op| {
        let mut micros = history.micros(op);
        micros.next().filter(|micro| micros.len() == 0 && !is_plain(&micro.value)).map(|micro| micro.value)
    })
}

/// The arguments of the operations with these functions.
fn written<'h>(history: &'h History, functions: &'h [Function]) -> impl Iterator<Item = Value> {
    history.ops().filter(|&op| functions.contains(&history.function(op))).map(|op| history.micro(op).value)
}

/// Whether some successful updates of a function say yes, and others say nothing. `confirmed` counts the yeses that the history
/// does not store.
pub(crate) fn omits_flags(history: &History, confirmed: &FxHashMap<Function, usize>) -> bool {
    let successes = |function| {
        history
            .ops()
            .filter(move |&op| history.function(op) == function && history.outcome(op) == Outcome::Ok)
    };
    let has = |function, answer| successes(function).any(|op| history.answer(op) == answer);

    let of_cas = history.has(Function::Cas)
        && !has(Function::Cas, Some(false))
        && has(Function::Cas, Some(true))
        && has(Function::Cas, None);
    of_cas
        || confirmed
            .iter()
            .any(|(&function, &count)| !has(function, Some(false)) && count < successes(function).count())
}

/// Whether a read returned a word that inference knows, and that nobody stored.
pub(crate) fn returns_words(history: &History, has_header: bool) -> bool {
    use Function::{Enqueue, Insert, Push, Put, Write};
    let values = history.values();
    // Such a word is the part of a string before any colon or bracket. Most values have a digit there.
    let may_be_word = |text: &[u8]| {
        let head = text.split(|byte| matches!(byte, b':' | b'\n')).next().unwrap_or_default();
        let last = head.rsplit(|byte| matches!(byte, b'.' | b'/')).next().unwrap_or_default();
        last.len() > 1 && !last.iter().any(u8::is_ascii_digit) || head.contains(&b'(')
    };

    let mut words: FxHashSet<Value> =
        results(history).filter(|&value| values.with_text(value, may_be_word) == Some(true)).collect();
    if !words.is_empty() {
        written(history, &[Write, Put, Enqueue, Push, Insert]).for_each(|value| _ = words.remove(&value));
    }
    words.into_iter().any(|word| values.get(word).is_some_and(|word| as_result(&word, has_header).is_some()))
        || !has_header && crate::usage::named::has_odd_results(history)
}

/// Whether reads return something else than what was written: an object for nothing, a quoted number, the elements of a set, a value
/// with its version, balances in another shape.
pub(crate) fn has_odd_results(history: &History) -> bool {
    // Most histories have only small integers.
    if results(history).next().is_none() {
        return false;
    }

    let values = history.values();
    let object = Datum::map(vec![("type".into(), Datum::text("nil"))]);
    let nothing = values.find(&object);
    let is_number =
        |text: &[u8]| !text.is_empty() && text.iter().all(|&byte| byte.is_ascii_digit() || byte == b'-');
    let is_plain = |value: Value| !values.is_list(value) && !values.is_map(value);

    let (mut has_quoted_number, mut has_collection, mut has_other_than_balances) = (false, false, false);
    for value in results(history) {
        if nothing == Some(value) {
            return true;
        }
        has_quoted_number |= values.with_text(value, is_number) == Some(true);
        if !is_plain(value) {
            has_collection = true;
            has_other_than_balances |= !values.is_map_of_integers(value);
        }
    }

    has_quoted_number
        && written(history, &[Function::Write, Function::Put, Function::Inc])
            .find(|&value| value != Value::NULL)
            .is_some_and(|value| value.as_small_int().is_some())
        || has_collection && written(history, &[Function::Write]).next().is_some_and(is_plain)
        || has_collection
            && !history.has(Function::Transfer)
            && written(history, &[Function::Enqueue, Function::Push, Function::Insert])
                .next()
                .is_some_and(is_plain)
        || has_other_than_balances
            && (history.has(Function::Txn)
                || written(history, &[Function::Transfer]).any(|value| values.is_map(value)))
}

/// Whether the first read of a bank lacks an account of its first transfer.
fn reads_no_account(history: &History) -> bool {
    if !history.has(Function::Read) || !history.has(Function::Txn) && !history.has(Function::Transfer) {
        return false;
    }

    let values = history.values();
    let account = history.ops().find_map(|op| {
        let step = history.micros(op).next()?;
        match step.function {
            Function::Inc => values.get(history.key_name(step.key()?)),
            Function::Transfer => inside(&values.get(step.value)?, Some("from")).cloned(),
            _ => None,
        }
    });
    let read = results(history).find(|&value| values.is_map(value)).and_then(|read| values.get(read));
    account.zip(read).is_some_and(|(account, read)| inside(&read, Some(&key_name(&account))).is_none())
}

/// Whether increments or acquires returned 0, and perhaps 1. These may be no and yes, or sums and fences.
fn returns_bits(history: &History) -> bool {
    let returned = || history.ops().map(|op| history.returned(op)).filter(|value| value.is_known());
    (history.has(Function::Inc) || history.has(Function::Acquire))
        && returned().all(|value| matches!(value.as_small_int(), Some(0 | 1)))
        && returned().any(|value| value.as_small_int() == Some(0))
}

/// Whether elements are added and removed, and no call returned anything. It may then be a queue.
fn is_of_elements(history: &History) -> bool {
    let unanswered = |op: OpId| {
        matches!(history.function(op), Function::Add | Function::Remove) && history.answer(op).is_none()
    };
    history.declared_spec().is_none() && !history.is_empty() && history.ops().all(unanswered)
}
