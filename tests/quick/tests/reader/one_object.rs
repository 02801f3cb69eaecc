//! The formats of FPTLin and PolyLin, against a search through all orders in which an end precedes an equal start.

use super::simulated::seeds;
use fastrand::Rng;
use std::collections::BTreeSet;
use tribunal::{Check, Model};

/// Each data type of FPTLin, with its methods.
const TYPES: [(&str, &[&str]); 6] = [
    ("queue", &["ENQ", "ENQ", "DEQ", "PEEK"]),
    ("stack", &["PUSH", "PUSH", "POP", "PEEK"]),
    ("priorityqueue", &["INSERT", "INSERT", "POLL", "PEEK"]),
    ("set", &["INSERT", "REMOVE", "CONTAINS"]),
    ("rmw", &["READ_MODIFY_WRITE"]),
    ("semaphore", &["INCR", "DECR"]),
];

#[derive(Clone)]
struct Operation {
    method: &'static str,
    argument: i64,
    /// The numbers after the method.
    values: Vec<i64>,
    start: i64,
    end: i64,
}

/// Performs a call, and returns the numbers that it is recorded with.
fn perform(kind: &str, method: &str, argument: i64, held: &mut Vec<i64>) -> Vec<i64> {
    let place = held.iter().position(|&value| value == argument);
    match (kind, method) {
        ("rmw", _) => vec![std::mem::replace(held, vec![argument]).pop().unwrap_or(0), argument],
        ("set", "CONTAINS") => vec![argument, place.is_some().into()],
        ("set", "REMOVE") => vec![argument, place.map(|place| held.remove(place)).is_some().into()],
        ("set", _) => {
            held.extend(place.is_none().then_some(argument));
            vec![argument, place.is_none().into()]
        }
        (_, "DECR") => vec![held.pop().is_some().into()],
        (_, "INCR" | "ENQ" | "PUSH" | "INSERT") => {
            held.push(argument);
            vec![if method == "INCR" { 1 } else { argument }]
        }
        _ if held.is_empty() => vec![-1],
        _ => {
            if kind == "priorityqueue" {
                held.sort_unstable();
            }
            let next = if kind == "queue" { 0 } else { held.len() - 1 };
            vec![if method == "PEEK" { held[next] } else { held.remove(next) }]
        }
    }
}

fn is_linearizable(kind: &str, rest: &[Operation], held: &[i64]) -> bool {
    let may_be_next = |at: usize| {
        let Operation { method, argument, values, start, .. } = &rest[at];
        let mut held = held.to_vec();
        rest.iter().all(|other| other.end > *start)
            && perform(kind, method, *argument, &mut held) == *values
            && is_linearizable(kind, &[&rest[..at], &rest[at + 1..]].concat(), &held)
    };
    rest.is_empty() || (0..rest.len()).any(may_be_next)
}

/// Calls that take effect one after the other, with times that often touch and may contradict that.
fn operations(kind: &str, methods: &[&'static str], rng: &mut Rng) -> Vec<Operation> {
    let (mut held, values) = (Vec::new(), rng.choice([2, 50]).unwrap());
    let operation = |step: i64| {
        let (method, argument) = (*rng.choice(methods).unwrap(), rng.i64(1..=values));
        let start = step + rng.i64(0..4);
        Operation {
            method,
            argument,
            values: perform(kind, method, argument, &mut held),
            start,
            end: start + rng.i64(1..3),
        }
    };
    (0..7).map(operation).collect()
}

#[test]
fn histories_have_the_verdicts_of_their_tools() {
    let mut reached = BTreeSet::new();
    for (seed, mut rng) in seeds(300) {
        let (kind, methods) = rng.choice(TYPES).unwrap();
        let operations = operations(kind, methods, &mut rng);
        let holds = is_linearizable(kind, &operations, &[]);
        reached.insert((kind, holds));

        let (mut fptlin, mut polylin) =
            (format!("# {kind}\n"), format!("# {}\n", kind.replace("priority", "p")));
        for (process, Operation { method, values, start, end, .. }) in operations.iter().enumerate() {
            let values = Vec::from_iter(values.iter().map(i64::to_string)).join(" ");
            fptlin += &format!("{process} {start} {end} {method} {values}\n");
            polylin += &format!("{} {values} {start} {end}\n", method.to_lowercase());
        }

        let has_same_meaning = methods.contains(&"PEEK");
        for text in [Some(fptlin), has_same_meaning.then_some(polylin)].into_iter().flatten() {
            let report = Check::new(Model::Linearizable).bytes(&text);
            let codes: &[u8] = if holds { &[0, 4] } else { &[1] };
            assert!(codes.contains(&report.exit_code()), "seed {seed}\n{report}{text}");
        }
    }
    assert_eq!(reached.len(), 2 * TYPES.len(), "{reached:?}");
}
