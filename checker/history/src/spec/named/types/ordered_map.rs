//! Ordered map: a map that is also counted, scanned and deleted by ranges, each at one moment. The state has the value of each key.

use super::prelude::*;
use crate::spec::named::Invocation;
use std::ops::Range;

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "a map that is also counted, scanned and deleted by ranges while others write",
    notes: "A range includes \"from\" and excludes \"to\"; a bound that is left out is open. Numbers come before texts, and texts are in the order of their bytes.",
    starts_with: STARTS_WITH,
    initial,
    picture,
    is_whole: true,
    covers: Some(covers),
    calls: &[
        super::map::CALLS,
        &[
            Call::new("scan", Looks, Returns::Entries, scan)
                .with(LIMITED)
                .on_all()
                .means("tells the keys of a range with their values; with a limit, the first ones")
                .also("range getrange rangescan rangequery list entries entryset items submap"),
            Call::new("keys", Looks, Returns::Set, scan)
                .with(LIMITED)
                .on_all()
                .means("the same without the values")
                .also("keyset listkeys list scan range"),
        ],
        RANGES,
    ],
    examples: &[
        Example::right(
            "a count sees one of two writes, and a range is deleted",
            r#"
{"process":1,"f":"put","key":"a","value":1,"start":0,"end":10}
{"process":2,"f":"put","key":"c","value":2,"start":0,"end":10}
{"process":3,"f":"count","result":1,"start":5,"end":15}
{"process":1,"f":"deleteRange","from":"a","to":"c","result":1,"start":20,"end":25}
{"process":3,"f":"scan","result":{"c":2},"start":30,"end":35}"#,
        ),
        Example::wrong(
            "a row moves during a count, which misses it in both places",
            r#"
{"process":1,"f":"put","key":9,"value":"row","start":0,"end":5}
{"process":2,"f":"count","result":0,"start":10,"end":40}
{"process":1,"f":"put","key":1,"value":"row","start":12,"end":15}
{"process":1,"f":"delete","key":9,"start":20,"end":25}"#,
        ),
    ],
    ..Definition::USUAL
};

/// The calls on ranges that a set has, too.
pub(super) const RANGES: &[Call] = &[
    Call::new("count", Looks, Returns::Number, count)
        .with(&[FROM, TO, PREFIX])
        .on_all()
        .means("tells how many are in a range, or in all")
        .also("size len length countrange dbsize scard"),
    IS_EMPTY,
    Call::new("delete-range", Tries, Returns::DoneOrNumber, |step| delete(step, places(step)))
        .with(&[FROM, TO, PREFIX])
        .on_all()
        .means("removes a range, or all; a number: how many")
        .also("clear clearrange rangedelete removerange deleteall truncate flushdb"),
];

pub(super) const STARTS_WITH: &str = "an object, or [[key, value], …]";
pub(super) const LIMITED: &[Parameter] = &[FROM, TO, Parameter::new("limit", "").count().optional(), PREFIX];
const FROM: Parameter = Parameter::new("from", "lo low lower startkey fromkey").optional();
const TO: Parameter = Parameter::new("to", "hi high upper endkey tokey").optional();
const PREFIX: Parameter =
    Parameter::new("prefix", "").must_be("a text", |text| matches!(text, Datum::Text(_))).optional();

pub(super) fn initial(given: &Datum) -> Option<Table> {
    (*given == Datum::Null || Returns::Entries.fits(given)).then(|| {
        let entries = Returns::Entries.sorted(given.clone());
        let entries = items(&entries).iter().map(items).filter(|entry| entry[1] != Datum::Null);
        entries.map(|entry| (entry[0].clone(), entry[1].clone())).collect()
    })
}

pub(super) fn picture(state: &Table) -> Vec<String> {
    state.iter().map(|(key, value)| format!("{}={}", plain(key), plain(value))).collect()
}

/// Whether a key is in the range of a call. A call without bounds has all keys.
pub(super) fn covers(call: &Call, op: &Invocation, key: &Datum) -> bool {
    let [from, to, prefix] = ["from", "to", "prefix"].map(|name| call.argument(name, &op.argument));
    key >= from.max(prefix) && ends_after(key, to, prefix)
}

/// Whether the upper end of a range is after a key.
fn ends_after(key: &Datum, to: &Datum, prefix: &Datum) -> bool {
    let is_not_behind = match (key, prefix) {
        (Datum::Text(text), Datum::Text(prefix)) if text.starts_with(&**prefix) => true,
        _ => *prefix == Datum::Null || key < prefix,
    };
    (*to == Datum::Null || key < to) && is_not_behind
}

/// The places of the keys that a call is about.
fn places(step: &Step<'_>) -> Range<usize> {
    let [from, to, prefix] = ["from", "to", "prefix"].map(|name| step.argument(name));
    if [from, to, prefix].iter().all(|bound| **bound == Datum::Null) {
        return 0..step.state.len().min(step.limit());
    }
    let start = step.state.rank(|key| key < from.max(prefix));
    let end = step.state.rank(|key| ends_after(key, to, prefix));
    start..end.clamp(start, start.saturating_add(step.limit()))
}

pub(super) fn count(step: &mut Step<'_>) {
    step.finds(&int(places(step).len()));
}

pub(super) fn delete(step: &mut Step<'_>, places: Range<usize>) {
    let answer = if step.result == Some(&Datum::Bool(true)) { Datum::Bool(true) } else { int(places.len()) };
    step.may(&answer, |state| state.cut(places));
}

pub(super) fn scan(step: &mut Step<'_>) {
    let (places, has_values) = (places(step), step.call.returns == Returns::Entries);
    let mut entries = step.state.range(places.clone());
    let Some(result) = step.result else {
        let entries = entries.map(|(key, value)| if has_values { pair(key, value) } else { key.clone() });
        return step.finds(&Datum::List(entries.collect()));
    };
    // The result is sorted. In an object, a numeric key is written as a string.
    let told = items(result);
    let find = |key: &Datum| {
        told.binary_search_by(|item| if has_values { &items(item)[0] } else { item }.cmp(key)).ok()
    };
    let is_told = |(key, value): (&Datum, &Datum)| {
        let at = find(key).or_else(|| find(&Datum::text(&number(key)?.to_string())));
        at.is_some_and(|at| !has_values || same(&items(&told[at])[1], value))
    };
    if told.len() == places.len() && entries.all(is_told) {
        step.finds(result);
    }
}

pub(super) const IS_EMPTY: Call =
    Call::new("is-empty", Looks, Returns::YesOrNo, |step| step.finds(&Datum::Bool(step.state.is_empty())))
        .means("tells whether nothing is in")
        .also("empty")
        .on_all();
