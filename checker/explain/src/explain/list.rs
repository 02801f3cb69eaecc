//! Why the content that was read from an append-list does not fit.
//!
//! The simple reasons, if the whole content was never replaced: the read lacks an appended element; it has an element that nobody
//! appended; it has two elements in the wrong order; it does not extend what another read had seen.

use super::object::{Object, happened};
use super::{Explanation, Name, Reason};
use crate::notation::{LONGEST, did, embed, lists, object, value, who};
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// Why `read`, a read of a string or a list, does not fit.
pub(super) fn reason(history: &History, model: Model, read: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, read);
    if ops.with(Function::Put).next().is_some() || !matches!(ops.initial(), Some(Datum::Null)) {
        return None;
    }
    let content = history.values().get(ops.value(read))?;
    let from = object(history, read).map_or(String::new(), |object| format!(" from {object}"));
    let saw_among = |reader: OpId, shown: &[OpId]| {
        format!(
            "{} read {}{from}",
            who(history, reader),
            lists::telling(history, shown, history.micro(reader), LONGEST)
        )
    };
    let saw = saw_among(read, &[]);
    let datum = |op: OpId| history.values().get(ops.value(op));
    let has = |op: OpId| datum(op).is_some_and(|piece| holds(&content, &piece));
    if let Some(&missing) = ops.certain(Function::Append).iter().find(|&&op| !has(op)) {
        let piece = value(history, ops.value(missing), 24);
        let sentence = format!("{saw}, without {piece}, after {}", did(history, missing));
        return Some(Reason { sentence, with: vec![missing] });
    }
    if let Datum::List(items) = &content {
        let appends = ops.possible(Function::Append);
        let of = |item: &Datum| {
            appends.iter().copied().filter(|&op| datum(op).as_ref() == Some(item)).collect::<Vec<_>>()
        };
        let sources: Vec<Vec<OpId>> = items.iter().map(of).collect();
        if let Some(at) = sources.iter().position(Vec::is_empty) {
            let sentence =
                format!("{saw}, but nobody had appended {} by then", embed(&items[at].to_string(), 24));
            let later = ops.with(Function::Append).filter(|&op| datum(op).as_ref() == Some(&items[at]));
            return Some(Reason { sentence, with: later.collect() });
        }
        let single = |i: usize| sources[i].first().copied().filter(|_| sources[i].len() == 1);
        for (i, j) in (0..items.len()).flat_map(|i| (i + 1..items.len()).map(move |j| (i, j))) {
            if let (Some(first), Some(second)) = (single(i), single(j))
                && first != second
                && ops.before(second, first)
            {
                let sentence = format!(
                    "{}, with {} in front of {}, but {} before {}",
                    saw_among(read, &[first, second]),
                    embed(&items[i].to_string(), 24),
                    embed(&items[j].to_string(), 24),
                    did(history, second),
                    did(history, first)
                );
                return Some(Reason { sentence, with: vec![first, second] });
            }
        }
    }
    let apart = |&op: &OpId| {
        happened(history, op)
            && datum(op).is_some_and(|other| !goes_on(&content, &other) && !goes_on(&other, &content))
    };
    let other = ops.with(Function::Read).find(apart)?;
    let sentence = format!(
        "{}, and {}, but neither is a beginning of the other",
        saw_among(read, &[other]),
        saw_among(other, &[read])
    );
    Some(Reason { sentence, with: vec![other] })
}

/// Makes the line and the label of each read of a long list show the place that matters.
pub(super) fn name_reads(history: &History, spec: SpecKind, mut told: Explanation) -> Explanation {
    if spec != SpecKind::AppendList || !told.names.is_empty() {
        return told;
    }

    let is_read =
        |op: &&OpId| history.function(**op) == Function::Read && history.outcome(**op) == Outcome::Ok;
    for &op in told.operations.iter().filter(is_read) {
        let list = lists::telling(history, &told.operations, history.micro(op), LONGEST);
        if list != value(history, history.micro(op).value, LONGEST) {
            let from = object(history, op).map_or(String::new(), |object| format!(" from {object}"));
            let sentence = format!("{} read {list}{from}", who(history, op));
            let label = format!("read {list}");
            told.names.push(Name { op, long_label: Some(label.clone()), label, sentence, corrected: false });
        }
    }
    told
}

/// Whether content may hold what was appended.
fn holds(content: &Datum, piece: &Datum) -> bool {
    match (content, piece) {
        (Datum::List(items), piece) => items.contains(piece),
        (Datum::Text(content), Datum::Text(piece)) => content.contains(&**piece),
        (Datum::Null, Datum::Text(piece)) => piece.is_empty(),
        (Datum::Null, _) => false,
        // The content is not of this type, so nothing is concluded.
        _ => true,
    }
}

/// Whether content begins with what was there earlier.
fn goes_on(content: &Datum, earlier: &Datum) -> bool {
    match (content, earlier) {
        (_, Datum::Null) => true,
        (Datum::List(items), Datum::List(earlier)) => items.starts_with(earlier),
        (Datum::Text(content), Datum::Text(earlier)) => content.starts_with(&**earlier),
        (Datum::Null, Datum::Text(earlier)) => earlier.is_empty(),
        (Datum::Null, Datum::List(earlier)) => earlier.is_empty(),
        _ => false,
    }
}
