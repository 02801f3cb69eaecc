//! Ordered set: a set with size, ranges and both ends, as Java's `NavigableSet`. The keys of the state are the elements.

use super::ordered_map::{LIMITED, RANGES, covers, scan};
use super::prelude::*;

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "a set with size, clear, ranges, and a least and a greatest element",
    notes: "Ranges are those of an ordered-map.",
    starts_with: "a list",
    initial: |given| {
        let elements = items(given).iter().map(|element| (element.clone(), Datum::Null));
        matches!(given, Datum::Null | Datum::List(_)).then(|| elements.collect())
    },
    picture: |state| state.iter().map(|(element, _)| plain(element)).collect(),
    part: |call, op| std::borrow::Cow::Borrowed(call.argument("value", &op.argument)),
    covers: Some(covers),
    calls: &[
        &[
            Call::new("add", Tries, Returns::YesOrNo, add)
                .with(VALUE)
                .means("puts it in, and tells whether it is new")
                .also("sadd insert"),
            Call::new("remove", Tries, Returns::YesOrNo, remove)
                .with(VALUE)
                .means("takes it out, and tells whether it was in")
                .also("srem delete erase"),
            Call::new("contains", Looks, Returns::YesOrNo, |step| step.finds(&Datum::Bool(element(step).1)))
                .with(VALUE)
                .means("tells whether it is in")
                .also("has sismember"),
            Call::new("first", Looks, Returns::Value, |step| end(step, 0))
                .means("tells the least element")
                .also("min peekmin"),
            Call::new("last", Looks, Returns::Value, last).means("tells the greatest").also("max peekmax"),
            Call::new("poll-first", Tries, Returns::Value, |step| end(step, 0))
                .means("takes the least")
                .also("popfirst popmin deletemin"),
            Call::new("poll-last", Tries, Returns::Value, last)
                .means("takes the greatest")
                .also("poplast popmax deletemax"),
            Call::new("scan", Looks, Returns::Set, scan)
                .with(LIMITED)
                .means("tells the elements of a range, or all")
                .also("read range subset members smembers"),
        ],
        RANGES,
    ],
    examples: &[
        Example::right(
            "a set in Redis",
            r#"
{"process":1,"f":"SADD","key":"s","value":"a","result":1,"start":0,"end":10}
{"process":2,"f":"SADD","key":"s","value":"a","result":0,"start":5,"end":15}
{"process":1,"f":"SCARD","key":"s","result":1,"start":20,"end":25}"#,
        ),
        Example::wrong(
            "the size is counted up after the element can be seen",
            r#"
{"process":1,"f":"add","value":7,"result":true,"start":0,"end":30}
{"process":2,"f":"contains","value":7,"result":true,"start":5,"end":10}
{"process":2,"f":"size","result":0,"start":15,"end":20}"#,
        ),
    ],
    ..Definition::USUAL
};

const VALUE: &[Parameter] = &[Parameter::VALUE];

/// The element of a call, and whether it is in the set.
fn element<'a>(step: &Step<'a>) -> (&'a Datum, bool) {
    let element = step.argument("value");
    (element, step.state.get(element).is_some())
}

fn add(step: &mut Step<'_>) {
    let (element, is_in) = element(step);
    step.only_if(!is_in, |state| state.with(element.clone(), Datum::Null));
}

fn remove(step: &mut Step<'_>) {
    let (element, is_in) = element(step);
    step.only_if(is_in, |state| state.without(element));
}

fn last(step: &mut Step<'_>) {
    end(step, step.state.len().saturating_sub(1));
}

fn end(step: &mut Step<'_>, place: usize) {
    let taken = usize::from(!step.call.looks());
    step.may(step.state.at(place).map_or(&Datum::Null, |(element, _)| element), |state| {
        state.cut(place..place + taken)
    });
}
