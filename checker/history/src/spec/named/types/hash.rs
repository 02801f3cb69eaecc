//! Hash: a key that has fields, as in Redis. The state has the value of each field.

use super::prelude::*;
use super::{map, ordered_map};

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "keys that have fields, as Redis' hashes",
    starts_with: ordered_map::STARTS_WITH,
    initial: |given| {
        Some(
            ordered_map::initial(given)?
                .iter()
                .map(|(field, value)| (normal(field), value.clone()))
                .collect(),
        )
    },
    picture: ordered_map::picture,
    part: |call, op| std::borrow::Cow::Owned(normal(call.argument("field", &op.argument))),
    covers: Some(|_, _, _| true),
    around,
    calls: &[&[
        Call::new("hget", Looks, Returns::Value, map::get)
            .with(&[FIELD])
            .means("tells the field's value")
            .also("get read"),
        Call::new("hexists", Looks, Returns::YesOrNo, map::contains)
            .with(&[FIELD])
            .means("tells whether it has one"),
        Call::new("hset", Changes, Returns::YesOrNo, set)
            .with(&[FIELD, Parameter::VALUE])
            .means("writes, and tells whether the field is new"),
        Call::new("set", Changes, Returns::Nothing, set)
            .with(&[FIELD, Parameter::VALUE])
            .means("writes")
            .also("put write"),
        Call::new("hsetnx", Tries, Returns::YesOrNo, map::set_if_absent)
            .with(&[FIELD, Parameter::VALUE])
            .means("writes where nothing is, and tells whether it did"),
        Call::new("hdel", Tries, Returns::YesOrNo, map::delete)
            .with(&[FIELD])
            .means("removes the field, and tells whether it was there")
            .also("delete"),
        Call::new("hincrby", Changes, Returns::Number, |step| map::add(step, 1))
            .with(&[FIELD, map::AMOUNT])
            .means("adds 1 or the value, and tells the sum")
            .also("hincr inc incr incrby increment"),
        Call::new("hgetall", Looks, Returns::Entries, ordered_map::scan)
            .means("tells all fields with their values"),
        Call::new("hkeys", Looks, Returns::Set, ordered_map::scan).means("tells all fields"),
        Call::new("hlen", Looks, Returns::Number, ordered_map::count).means("tells how many there are"),
        Call::new("del", Tries, Returns::YesOrNo, |step| {
            step.only_if(!step.state.is_empty(), |_| Table::default());
        })
        .means("removes all fields, and tells whether there were any")
        .also("delete unlink"),
    ]],
    examples: &[
        Example::right(
            "a field counts",
            r#"
{"process":1,"f":"HSET","key":"h","field":"n","value":5,"result":1,"start":0,"end":5}
{"process":1,"f":"HINCRBY","key":"h","field":"n","value":1,"result":6,"start":10,"end":15}
{"process":2,"f":"HGETALL","key":"h","result":{"n":"6"},"start":12,"end":19}"#,
        ),
        Example::wrong(
            "an increment is lost",
            r#"
{"process":1,"f":"HINCRBY","key":"h","field":"n","value":1,"result":1,"start":0,"end":10}
{"process":2,"f":"HINCRBY","key":"h","field":"n","value":1,"result":1,"start":5,"end":15}"#,
        ),
    ],
    ..Definition::USUAL
};

const FIELD: Parameter = Parameter::new("field", "")
    .must_be("a text or a number", |field| !matches!(field, Datum::Null | Datum::List(_) | Datum::Map(_)));

/// Redis returns the field 2 as "2", and clients pass that on. So both name one field.
fn around(step: &mut Step<'_>) {
    let field = step.argument("field");
    let Some(number) = number(field).filter(|_| matches!(field, Datum::Text(_))) else {
        return (step.call.step)(step);
    };
    let Step { state, given, known, call, op, result, ref mut found } = *step;
    let op = &mut op.clone();
    match &mut op.argument {
        Datum::List(arguments) => arguments[0] = Datum::Int(number),
        field => *field = Datum::Int(number),
    }
    (call.step)(&mut Step { state, given, known, call, op, result, found });
}

fn set(step: &mut Step<'_>) {
    let (field, value) = (step.argument("field"), step.argument("value"));
    step.may(&Datum::Bool(step.state.get(field).is_none()), |state| state.with(field.clone(), value.clone()));
}
