//! Barrier: Java's `CyclicBarrier`, Python's `threading.Barrier`, `pthread_barrier_wait`.
//!
//! A call that waits for others does not happen at a single moment. As in the dual data structures of Scherer and Scott, it has
//! two: it arrives, and it leaves. Under `ROUND`, the state has the number of the round, how many wait in it, and their indexes.
//! For each process that has not left, it has the round in which the process arrived, or a list of such rounds.

use super::prelude::*;

pub(in crate::spec) static DEFINITION: Definition = Definition {
    description: "releases its callers when a given number of them wait, in rounds",
    notes: "Each await counts as two operations, arrive and leave. A caller that waits for ever is no violation.",
    starts_with: "the number of parties",
    initial: |given| matches!(given, Datum::Int(1..)).then(Table::default),
    picture,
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

const ROUND: &Datum = &Datum::Null;

/// The number of this round, how many wait in it, and their indexes in ascending order.
fn round(state: &Table) -> (i64, i64, &[Datum]) {
    match state.get(ROUND).map(items) {
        Some([Datum::Int(round), Datum::Int(waiting), indexes @ ..]) => (*round, *waiting, indexes),
        _ => (0, 0, &[]),
    }
}

/// The rounds in which a process has arrived without leaving, oldest first.
fn arrivals<'a>(state: &'a Table, who: &Datum) -> &'a [Datum] {
    match state.get(who) {
        Some(Datum::List(rounds)) => rounds,
        one => one.map_or(&[], std::slice::from_ref),
    }
}

fn with_arrivals(state: &Table, who: &Datum, rounds: &[Datum]) -> Table {
    match rounds {
        [] => state.without(who),
        [one] => state.with(who.clone(), one.clone()),
        _ => state.with(who.clone(), Datum::List(rounds.to_vec())),
    }
}

fn picture(state: &Table) -> Vec<String> {
    let now = Datum::Int(round(state).0);
    let show = |waits: bool, name: &'static str| {
        let is_so =
            |who: &&Datum| *who != ROUND && arrivals(state, who).iter().any(|round| (*round == now) == waits);
        state
            .iter()
            .map(|(who, _)| who)
            .filter(is_so)
            .map(|who| format!("{}({name})", client(who)))
            .collect::<Vec<_>>()
    };
    [show(true, "waits"), show(false, "may-leave")].concat()
}

fn arrive(step: &mut Step<'_>) {
    let (parties, answer) = (number(step.given).unwrap_or(1), step.result.unwrap_or(&Datum::Bool(true)));
    let ((now, waiting, indexes), who) = (round(step.state), &step.op.process);
    let place = match answer {
        Datum::Bool(false) => return step.finds(answer),
        Datum::Int(index) => match indexes.binary_search(answer) {
            Err(place) if (0..parties).contains(index) => Some(place),
            _ => return,
        },
        _ => None,
    };
    let mut next = Vec::with_capacity(3 + indexes.len());
    if waiting + 1 == parties {
        next.extend([now + 1, 0].map(Datum::Int));
    } else {
        next.extend([now, waiting + 1].map(Datum::Int));
        next.extend_from_slice(indexes);
        place.into_iter().for_each(|place| next.insert(2 + place, answer.clone()));
    }
    step.may(answer, |state| {
        let arrived = match arrivals(state, who) {
            [] => with_arrivals(state, who, &[Datum::Int(now)]),
            earlier => with_arrivals(state, who, &[earlier, &[Datum::Int(now)]].concat()),
        };
        arrived.with(Datum::Null, Datum::List(next))
    });
}

fn leave(step: &mut Step<'_>) {
    let (who, answer) = (&step.op.process, step.result.unwrap_or(&Datum::Bool(true)));
    if *answer == Datum::Bool(false) {
        step.finds(answer);
    } else if let [oldest, rest @ ..] = arrivals(step.state, who)
        && *oldest != Datum::Int(round(step.state).0)
    {
        step.may(answer, |state| with_arrivals(state, who, rest));
    }
}
