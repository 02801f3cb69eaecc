//! Barrier: Java's `CyclicBarrier`, Python's `threading.Barrier`, `pthread_barrier_wait`.
//!
//! A call that waits for others has no one moment. As in the dual data structures of Scherer and Scott it has two: it arrives, and it
//! leaves. The state counts `[WAITS, process]` and `[FREE, process]`, and has `[INDEX, n]` for each index given out in this round.

use super::prelude::*;

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "lets callers go on when so many of them wait, round after round",
    notes: "Each await counts as two operations, arrive and leave. A caller that waits for ever is no violation.",
    starts_with: "the number of parties",
    initial: |given| matches!(given, Datum::Int(1..)).then(Table::default),
    picture: |state| {
        let show = |(cell, _)| match items(cell) {
            [what, who] if what == WAITS => Some(format!("{}:waits", client(who))),
            [what, who] if what == FREE => Some(format!("{}:may-leave", client(who))),
            _ => None,
        };
        state.iter().filter_map(show).collect()
    },
    explain: |wrong| {
        Some(
            if wrong.answers.is_empty() {
                "too few parties had arrived"
            } else {
                "its round had no such index left"
            }
            .into(),
        )
    },
    asks_process: true,
    calls: &[&[
        Call::new("await", Waits, Returns::DoneOrNumber, |_| {})
            .means(
                "waits for the others; a number is its own index in the round, from 0 on; false: it gave up",
            )
            .also("wait barrier barrierwait arriveandwait signalandwait"),
        Call::new("arrive", Changes, Returns::DoneOrNumber, arrive).means("the first half of await"),
        Call::new("leave", Changes, Returns::DoneOrNumber, leave).means("the second half: its round is full"),
    ]],
    examples: &[
        Example::right(
            "two rounds of two parties",
            r#"
{"tribunal":1,"initial":2}
{"process":1,"f":"await","result":1,"start":0,"end":12}
{"process":2,"f":"await","result":0,"start":10,"end":20}
{"process":1,"f":"await","result":1,"start":14,"end":32}
{"process":2,"f":"await","result":0,"start":30,"end":35}"#,
        ),
        Example::wrong(
            "a fast thread passes twice in one round",
            r#"
{"tribunal":1,"initial":2}
{"process":1,"f":"await","start":0,"end":12}
{"process":2,"f":"await","start":10,"end":20}
{"process":1,"f":"await","start":14,"end":16}
{"process":2,"f":"await","start":30,"end":35}"#,
        ),
    ],
    ..Definition::USUAL
};

const WAITS: &Datum = &Datum::Int(0);
const INDEX: &Datum = &Datum::Int(1);
const FREE: &Datum = &Datum::Int(2);

fn arrive(step: &mut Step<'_>) {
    let (parties, answer) = (number(step.given).unwrap_or(1), step.result.unwrap_or(&Datum::Bool(true)));
    let mut after = step.state.add(&pair(WAITS, &step.op.process), 1);
    match answer {
        Datum::Bool(false) => return step.finds(answer),
        Datum::Int(index) if !(0..parties).contains(index) || after.count(&pair(INDEX, answer)) > 0 => return,
        Datum::Int(_) => after = after.add(&pair(INDEX, answer), 1),
        _ => {}
    }
    let below = |what: &Datum| 0..after.rank(|cell| items(cell)[0] < *what);
    let waiting =
        || after.range(below(INDEX)).map(|(cell, count)| (&items(cell)[1], number(count).unwrap_or(0)));
    if waiting().map(|(_, count)| count).sum::<i64>() == parties {
        after =
            waiting().fold(after.cut(below(FREE)), |next, (who, count)| next.add(&pair(FREE, who), count));
    }
    step.may(answer, |_| after);
}

fn leave(step: &mut Step<'_>) {
    let (free, answer) = (pair(FREE, &step.op.process), step.result.unwrap_or(&Datum::Bool(true)));
    if *answer == Datum::Bool(false) {
        step.finds(answer);
    } else if step.state.count(&free) > 0 {
        step.may(answer, |state| state.add(&free, -1));
    }
}
