//! Heap: a priority queue with peek, in which values may repeat. The state counts the copies of each value.

use super::prelude::*;

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "a priority queue with peek, in which values may repeat",
    starts_with: "a list",
    initial: |given| {
        let add = |state: Table, value| state.add(&normal(value), 1);
        matches!(given, Datum::Null | Datum::List(_)).then(|| items(given).iter().fold(Table::default(), add))
    },
    picture: |state| {
        state.iter().flat_map(|(value, _)| (0..state.count(value)).map(|_| plain(value))).collect()
    },
    calls: &[&[
        Call::new("insert", Changes, Returns::Nothing, insert).with(&[Parameter::VALUE]).means("puts it in"),
        Call::new("poll-greatest", Tries, Returns::Value, poll)
            .means("takes one copy of the greatest value; null: it was empty"),
        Call::new("peek-greatest", Looks, Returns::Value, |step| step.finds(greatest(step.state)))
            .means("tells the greatest value"),
    ]],
    examples: &[
        Example::right(
            "one of two copies is left",
            r#"
{"process":1,"f":"insert","value":5,"start":0,"end":10}
{"process":2,"f":"insert","value":5,"start":5,"end":15}
{"process":1,"f":"poll-greatest","result":5,"start":20,"end":25}
{"process":2,"f":"peek-greatest","result":5,"start":30,"end":35}"#,
        ),
        Example::wrong(
            "the peek misses a greater value",
            r#"
{"process":1,"f":"insert","value":5,"start":0,"end":10}
{"process":2,"f":"insert","value":8,"start":5,"end":15}
{"process":1,"f":"peek-greatest","result":5,"start":20,"end":25}"#,
        ),
    ],
    ..Definition::USUAL
};

fn greatest(state: &Table) -> &Datum {
    state.at(state.len().saturating_sub(1)).map_or(&Datum::Null, |(value, _)| value)
}

fn insert(step: &mut Step<'_>) {
    let value = normal(step.argument("value"));
    step.may(&Datum::Null, |state| state.add(&value, 1));
}

fn poll(step: &mut Step<'_>) {
    let value = greatest(step.state);
    step.may(value, |state| if state.is_empty() { state.clone() } else { state.add(value, -1) });
}
