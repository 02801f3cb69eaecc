//! Only the ordered set knows words such as `SADD` and `members`. But more models apply to a plain set, so a history is one if it can be.

use super::fit;
use super::operation::Operation;
use super::types::Type;
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::SpecKind;

/// Whether these are calls of an ordered set that mean the same for a plain one.
pub(super) fn is_plain(kind: Type<'_>, all: &[Operation<'_>], initial: &[Datum]) -> bool {
    if kind.name != SpecKind::OrderedSet.name() {
        return false;
    }

    let mut spellings = Spellings::default();
    initial.iter().for_each(|elements| spellings.note(elements));
    let are_plain = all.iter().all(|op| {
        let call = op.call();
        let Ok((argument, result)) = fit::arguments(kind.definition, call, op) else { return false };
        spellings.note(result.filter(|_| call.name == "scan").unwrap_or(&argument));

        let is_answered =
            result.is_some() || op.ok.is_some() || op.tells.is_some() || op.outcome != Outcome::Ok;
        match call.name {
            "scan" => argument == Datum::Null && is_answered,
            "contains" => is_answered,
            name => matches!(name, "add" | "remove"),
        }
    });
    are_plain && spellings.0.count_ones() <= 1
}

/// A bit for each way in which numbers are written. An ordered set takes 1 and "1" for one element, and a plain set does not.
#[derive(Default)]
struct Spellings(u8);

impl Spellings {
    fn note(&mut self, value: &Datum) {
        match value {
            Datum::Int(_) | Datum::Big(_) => self.0 |= 1,
            Datum::Float(_) => self.0 |= 2,
            Datum::Text(text) if text.parse::<f64>().is_ok() => self.0 |= 4,
            // The parsers limit the depth of a value.
            Datum::List(items) => items.iter().for_each(|item| self.note(item)),
            _ => {}
        }
    }
}
