//! Vector clocks on reads and writes, tested against the definitions of the models with happened-before instead of program order.

use super::{config, read, verdict};
use proptest::prelude::*;
use serde_json::json;
use tribunal_checker::engine::{Options, ProfileVerdict};
use tribunal_checker::model::Model;
use tribunal_checker::testing::full_profile;
use tribunal_formats::{Format, write};

#[derive(Clone, Copy, Debug)]
struct Op {
    process: usize,
    writes: bool,
    key: u8,
    /// 0 is the initial value.
    value: u8,
    is_certain: bool,
    clock: [u32; 3],
}

type Relation = [[bool; 6]; 6];

fn any_order(order: &mut [usize], at: usize, before: &Relation, fits: &dyn Fn(&[usize]) -> bool) -> bool {
    at == order.len() && fits(order)
        || (at..order.len()).any(|other| {
            order.swap(at, other);
            let found = order[at..].iter().all(|&later| !before[later][order[at]])
                && any_order(order, at + 1, before, fits);
            order.swap(at, other);
            found
        })
}

/// Whether the model holds where each read has this source.
fn holds(ops: &[Op], sources: &[Option<usize>], model: &str) -> bool {
    let all = || 0..ops.len();
    let is_session = !model.contains("al");
    let happened = |a: usize, b: usize| {
        a != b && ops[a].is_certain && (0..3).all(|p| ops[a].clock[p] <= ops[b].clock[p])
    };
    let mut past: Relation = [[false; 6]; 6];
    for (a, b) in all().flat_map(|a| all().map(move |b| (a, b))) {
        let guarantee =
            [["mr", "wfr"], ["ryw", "mw"]][usize::from(ops[a].writes)][usize::from(ops[b].writes)];
        past[a][b] = sources[b] == Some(a) || happened(a, b) && (!is_session || model.contains(guarantee));
    }
    all().for_each(|k| all().for_each(|a| all().for_each(|b| past[a][b] |= past[a][k] && past[k][b])));
    let rival = |w: usize, r: usize| ops[w].writes && ops[w].key == ops[r].key;
    let last = |order: &[usize], r: usize, sees: &dyn Fn(usize) -> bool| {
        ops[r].writes || order.iter().copied().rfind(|&w| rival(w, r) && sees(w)) == sources[r]
    };
    let view = |mut of: Vec<usize>| {
        any_order(&mut of, 0, &past, &|order| {
            (0..order.len()).all(|at| last(&order[..at], order[at], &|_| true))
        })
    };
    all().all(|a| !past[a][a])
        && match model {
            "sequential" => view(all().collect()),
            "causal" => {
                (0..3).all(|p| view(all().filter(|&a| ops[a].writes || ops[a].process == p).collect()))
            }
            "causal-weak" => all().all(|r| {
                ops[r].writes
                    || !all()
                        .any(|w| rival(w, r) && past[w][r] && sources[r].is_none_or(|source| past[source][w]))
            }),
            _ => any_order(&mut all().filter(|&a| ops[a].writes).collect::<Vec<_>>(), 0, &past, &|order| {
                // Every guarantee keeps the order of two writes to one key.
                let is_swapped =
                    |at: usize| order[at..].iter().any(|&w| rival(w, order[at]) && happened(w, order[at]));
                !(0..order.len()).any(is_swapped) && all().all(|r| last(order, r, &|w| past[w][r]))
            }),
        }
}

/// A write of unknown outcome comes before nothing, so it does no harm to suppose that it happened.
fn by_definition(ops: &[Op], sources: &[Option<usize>], model: &str) -> bool {
    let with = |source| by_definition(ops, &[sources, &[source]].concat(), model);
    match ops.get(sources.len()) {
        None => holds(ops, sources, model),
        Some(op) if op.writes || op.value == 0 => with(None),
        Some(op) => (0..ops.len())
            .any(|w| ops[w].writes && (ops[w].key, ops[w].value) == (op.key, op.value) && with(Some(w))),
    }
}

fn histories() -> impl Strategy<Value = Vec<Op>> {
    prop::collection::vec((0..3_usize, 0..3_usize, 0..12_u8, 0..3_u8, 0..6_usize), 3..=6).prop_map(|plans| {
        let (mut clocks, mut ops) = ([[0; 3]; 3], Vec::<Op>::new());
        for (process, heard, kind, key, pick) in plans {
            clocks[process] =
                std::array::from_fn(|p| clocks[process][p].max(clocks[heard][p]) + u32::from(p == process));
            let known: Vec<u8> = ops
                .iter()
                .filter(|op| op.writes && op.key == key / 2)
                .map(|op| op.value)
                .chain([0])
                .collect();
            let value = if kind < 6 { 1 + pick as u8 % 3 } else { known[pick % known.len()] };
            ops.push(Op {
                process,
                writes: kind < 6,
                key: key / 2,
                value,
                is_certain: kind > 0,
                clock: clocks[process],
            });
        }
        ops.sort_by_key(|op| op.process);
        ops
    })
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn what_happened_before_counts(ops in histories()) {
        let line = |op: &Op| json!({"process":op.process,"f":if op.writes { "write" } else { "read" },"key":op.key,"value":op.value,
            "outcome":if op.is_certain { "ok" } else { "info" },"clock":{"0":op.clock[0],"1":op.clock[1],"2":op.clock[2]}});
        let text = ops.iter().fold("{\"tribunal\":1,\"initial\":0}\n".to_owned(), |text, op| format!("{text}{}\n", line(op)));
        let mut written = Vec::new();
        write(&read(&text).unwrap(), Format::Native, &mut written).unwrap();
        let all = full_profile(&read(std::str::from_utf8(&written).unwrap()).unwrap(), &[], &Options::default()).unwrap();
        for model in ["sequential", "causal", "causal-weak", "causal-convergent", "mr", "ryw", "mr+mw", "ryw+wfr", "ryw+mw", "mr+wfr", "mr+ryw+mw+wfr"] {
            let expected = by_definition(&ops, &[], model);
            prop_assert_eq!(verdict(&text, model), Ok(expected), "{}\n{}", model, text);
            let entry = all.entry(Model::from_name(model).unwrap());
            prop_assert!(entry.is_none_or(|entry| (entry.answer == ProfileVerdict::Holds) == expected), "{}\n{}", model, text);
        }
        prop_assert_eq!(verdict(&text, "linearizable"), verdict(&text, "sequential"));
    }
}

#[test]
fn only_vector_clocks_of_the_clients_count() {
    let text = |first: &str, second: &str| {
        format!(
            "{{\"process\":\"a\",\"f\":\"write\",\"value\":1,\"clock\":{first}}}\n{{\"process\":\"b\",\"f\":\"read\",\"value\":null,\"clock\":{second}}}\n"
        )
    };
    assert_eq!(verdict(&text(r#"{"a":1}"#, r#"{"a":1,"b":1}"#), "causal"), Ok(false));
    for (first, second) in
        [(r#"{"a":1}"#, r#"{"b":1}"#), ("1", "2"), (r#"{"replica":1}"#, r#"{"replica":2}"#)]
    {
        assert_eq!(verdict(&text(first, second), "causal"), Ok(true));
    }
}
