//! The meaning of recordings in any format: one rule for functions and the shapes of their values, one rule for times, and one
//! for the order of events.

pub(crate) mod absent;
pub(crate) mod assumption;
pub(crate) mod clock;
pub(crate) mod combined_clients;
pub(crate) mod error_texts;
pub(crate) mod hints;
pub(crate) mod identifiers;
pub(crate) mod inserts;
pub(crate) mod keyed;
pub(crate) mod ledger;
pub(crate) mod meaning;
pub(crate) mod numerals;
pub(crate) mod order;
pub(crate) mod ordinals;
pub(crate) mod risk;
pub(crate) mod roles;
pub(crate) mod stamps;
pub(crate) mod templates;
pub(crate) mod usage;
pub(crate) mod words;

/// A number with its noun.
pub(crate) fn count(number: u64, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A recorded name as messages show it.
fn quoted(name: &str) -> String {
    tribunal_history::history::Datum::text(&crate::error::shorten(name)).to_string()
}
