//! The factored search agrees with a textbook search that knows nothing of footprints, and its evidence is confirmed.

use crate::simulation::{Shape, simulate};
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashSet};
use std::process::Command;
use tribunal::record::{Call, CallError, Seen};
use tribunal::spec::{Cells, Footprint, SequentialSpec, View};
use tribunal::testing::{Limits, check};
use tribunal::{Model, Outcome, Recorder};
use tribunal_checker::certificate::Witness;
use tribunal_checker::verdict::Decision;
use tribunal_tiers::{by_tier, cases};

/// A function, two names and a value.
type Op = (&'static str, u8, u8, i64);
type FootprintOf = fn(&Op) -> Footprint<u8>;
type Spec = Cells<u8, i64, Op, i64>;

/// Three data types: a file system, a bank, and registers that are copied, swapped and written without a result.
const TYPES: [&[&str]; 3] =
    [&["make", "move", "stat"], &["deposit", "transfer", "sum"], &["write", "copy", "swap", "stat"]];

const SCRIPT: &str = r#"
fn initial() { #{} }
fn reads(f) { f == "stat" || f == "sum" }
fn footprint(f, value) { if f in ["make", "stat", "deposit", "write"] { [value[0]] } else { [value[0], value[1]] } }
fn step(state, f, value, result) {
    let a = `${value[0]}`;
    let b = `${value[1]}`;
    let x = state[a] ?? 0;
    let y = state[b] ?? 0;
    let answer = 0;
    switch f {
        "stat" => answer = x,
        "sum" => answer = (x + y) % 10,
        "make" => if x == 0 { state[a] = value[2]; answer = 1; },
        "move" => if x != 0 { state.remove(a); state[b] = x; answer = 1; },
        "deposit" => state[a] = x + value[2],
        "transfer" => if x >= value[2] { state[a] = x - value[2]; state[b] = y + value[2]; answer = 1; },
        "write" => state[a] = value[2],
        "copy" => state[b] = x,
        _ => { state[a] = y; state[b] = x; }
    }
    if result == answer { state }
}
"#;

fn footprint(&(f, a, b, _): &Op) -> Footprint<u8> {
    match f {
        "stat" => Footprint::reads([a]),
        "sum" => Footprint::reads([a, b]),
        "make" | "deposit" | "write" => Footprint::writes([a]),
        "copy" => Footprint::writes([b]).and_reads([a]),
        _ => Footprint::writes([a, b]),
    }
}

fn apply(cells: &mut View<u8, i64>, &(f, a, b, value): &Op) -> i64 {
    let x = cells.get(&a).copied().unwrap_or(0);
    let other = |cells: &View<u8, i64>| cells.get(&b).copied().unwrap_or(0);
    match f {
        "stat" => return x,
        "sum" => return (x + other(cells)) % 10,
        "make" if x == 0 => _ = cells.insert(a, value),
        "move" if x != 0 => _ = (cells.remove(&a), cells.insert(b, x)),
        "transfer" if x >= value => _ = (cells.insert(a, x - value), cells.insert(b, other(cells) + value)),
        "make" | "move" | "transfer" => return 0,
        "deposit" => _ = cells.insert(a, x + value),
        "write" => _ = cells.insert(a, value),
        "copy" => _ = cells.insert(b, x),
        _ => _ = (cells.insert(a, other(cells)), cells.insert(b, x)),
    }
    ["make", "move", "transfer"].contains(&f).into()
}

fn history(
    functions: &[&'static str],
    length: usize,
    names: u8,
    shape: Shape,
    seed: u64,
) -> Vec<Call<Op, i64>> {
    let mut random = fastrand::Rng::with_seed(seed);
    let operation = |_| {
        let a = random.u8(..names);
        (functions[random.usize(..functions.len())], a, (a + random.u8(1..names)) % names, random.i64(1..10))
    };
    let operations = (0..length).map(operation).collect();
    simulate(&Spec::new([], footprint, apply), operations, &(0..10).collect::<Vec<_>>(), shape, seed)
}

fn precedes(first: &Call<Op, i64>, second: &Call<Op, i64>) -> bool {
    first.outcome == Outcome::Ok
        && (first.end < second.start || first.process == second.process && first.start < second.start)
}

fn after(spec: &Spec, state: &BTreeMap<u8, i64>, call: &Call<Op, i64>) -> Option<BTreeMap<u8, i64>> {
    let mut next = Vec::new();
    spec.step(state, &call.op, call.ret.as_ref(), &mut next);
    next.pop()
}

/// Wing and Gong's search on whole states, for at most 128 calls.
fn oracle(spec: &Spec, calls: &[Call<Op, i64>]) -> bool {
    let set = |wanted: &dyn Fn(&Call<Op, i64>) -> bool| {
        (0..calls.len()).filter(|&at| wanted(&calls[at])).map(|at| 1 << at).sum::<u128>()
    };
    let required = set(&|call| call.outcome == Outcome::Ok);
    let earlier: Vec<u128> = calls.iter().map(|call| set(&|other| precedes(other, call))).collect();

    let mut seen = HashSet::new();
    let mut waiting = vec![(0_u128, spec.initial())];
    while let Some((done, state)) = waiting.pop() {
        if done & required == required {
            return true;
        }
        let ready = (0..calls.len()).filter(|&at| done >> at & 1 == 0 && earlier[at] & !done == 0);
        let next = ready.filter_map(|at| Some((done | 1 << at, after(spec, &state, &calls[at])?)));
        waiting.extend(next.filter(|next| seen.insert(next.clone())));
    }
    false
}

/// The engine's verdict. Its order is replayed.
fn holds(spec: &Spec, calls: &[Call<Op, i64>]) -> bool {
    match check(calls, spec, Model::Linearizable, &Limits::default()).unwrap() {
        Decision::Consistent(Witness::View(order)) => {
            let order: Vec<&Call<Op, i64>> = order.iter().map(|op| &calls[op.index()]).collect();
            let completed = |calls: &mut dyn Iterator<Item = &Call<Op, i64>>| {
                calls.filter(|call| call.outcome == Outcome::Ok).count()
            };
            assert_eq!(completed(&mut order.iter().copied()), completed(&mut calls.iter()));
            assert!(
                (0..order.len())
                    .all(|at| order[at..].iter().take(200).all(|later| !precedes(later, order[at])))
            );
            assert!(order.iter().try_fold(spec.initial(), |state, call| after(spec, &state, call)).is_some());
            true
        }
        Decision::Violated(_) => false,
        other => panic!("{other:?}"),
    }
}

fn medium_histories(count: u64) -> impl Iterator<Item = Vec<Call<Op, i64>>> {
    (0..count).map(|seed| {
        let mut random = fastrand::Rng::with_seed(!seed);
        let shape = Shape {
            clients: random.usize(2..6),
            unknown: [0.0, 0.03][random.usize(..2)],
            wrong: random.u8(..3) > 0,
        };
        history(TYPES[seed as usize % 3], random.usize(5..70), random.u8(2..9), shape, seed)
    })
}

#[test]
fn verdicts_in_rust_are_those_of_the_oracle() {
    let spec = Spec::new([], footprint, apply);
    let mut verdicts = [0, 0];
    for calls in medium_histories(cases(40, 200)) {
        let expected = oracle(&spec, &calls);
        assert_eq!(holds(&spec, &calls), expected, "{calls:?}");
        verdicts[usize::from(expected)] += 1;
    }
    assert!(verdicts.iter().all(|&count| count > by_tier(6, 30)), "{verdicts:?}");
}

#[test]
fn many_clients_are_no_obstacle() {
    let spec = Spec::new([], footprint, apply);
    let mut calls = history(TYPES[0], 5_000, 120, Shape { clients: 20, unknown: 0.005, wrong: false }, 1);
    assert!(holds(&spec, &calls));

    calls.iter_mut().skip(3_000).find(|call| call.ret.is_some()).unwrap().ret = Some(77);
    assert!(!holds(&spec, &calls));
}

#[test]
fn an_operation_that_leaves_its_footprint_is_an_error() {
    let calls =
        [Call { process: 0, op: ("copy", 1, 2, 0), ret: Some(0), outcome: Outcome::Ok, start: 0, end: 1 }];
    let footprints: [(FootprintOf, &str); 2] = [
        (|op| Footprint::writes([op.2]), "reads the cell 1"),
        (|op| Footprint::reads([op.1, op.2]), "writes the cell 2"),
    ];

    for model in [Model::Linearizable, Model::Sequential] {
        for (footprint, expected) in footprints {
            let error =
                check(&calls[..], &Spec::new([], footprint, apply), model, &Limits::default()).unwrap_err();
            assert!(
                matches!(&error, CallError::Spec { message } if message.contains(expected) && message.contains("copy")),
                "{error}"
            );
        }
    }
}

#[test]
fn a_read_without_a_result_does_not_explain_a_missing_version() {
    let recorder = Recorder::default();
    let (mut writer, mut reader) = (recorder.client(), recorder.client());
    writer.invoke(("write", 1, 2, 5)).ok_at(0, 1);
    drop(reader.invoke(("stat", 1, 2, 0)));
    writer.invoke(("write", 1, 2, 6)).ok_at(0, 3);

    let verdict =
        check(&recorder.finish(), &Spec::new([], footprint, apply), Model::Linearizable, &Limits::default());
    assert!(matches!(verdict, Ok(Decision::Violated(_))), "{verdict:?}");
}

/// With a footprint that is wrong for one function, a check gives the verdict of the right spec, or an error that names the function.
#[test]
fn a_wrong_footprint_never_changes_a_verdict() {
    let right = Spec::new([], footprint, apply);
    let wrong: [FootprintOf; 4] = [
        |op| Footprint::reads([op.1, op.2]),
        |op| Footprint::writes([op.1]),
        |op| Footprint::writes([op.2]),
        |_| Footprint::reads([]),
    ];

    let mut errors = 0;
    for seed in 0..1_200 {
        let mut random = fastrand::Rng::with_seed(seed);
        let functions = TYPES[random.usize(..3)];
        let shape = Shape { clients: 3, unknown: 0.2, wrong: random.bool() };
        let mut calls = history(functions, random.usize(2..7), 3, shape, seed);

        // The calls of the broken function have no results, so a search has the least reason to run them.
        let (broken, wrong) = (functions[random.usize(..functions.len())], wrong[random.usize(..4)]);
        calls.iter_mut().filter(|call| call.op.0 == broken).for_each(|call| call.ret = None);
        let spec = Spec::new([], move |op| if op.0 == broken { wrong(op) } else { footprint(op) }, apply);

        match check(&calls[..], &spec, Model::Linearizable, &Limits::default()) {
            Ok(verdict) => {
                assert_eq!(
                    matches!(verdict, Decision::Consistent(_)),
                    oracle(&right, &calls),
                    "{seed}: {calls:?}"
                );
            }
            Err(error) => {
                assert!(
                    error.to_string().contains(broken) && error.to_string().contains("the cell"),
                    "{error}"
                );
                errors += 1;
            }
        }
    }
    assert!(errors > 300, "{errors}");
}

/// Debug builds run reads without a result, which must not double the orders to try.
#[test]
fn many_reads_that_timed_out_are_no_obstacle() {
    let spec = || Spec::new([], footprint, apply);
    let recorder = Recorder::<Spec>::default();
    let watch = recorder.watch(spec());

    for name in 0..40 {
        drop(recorder.client().invoke(("sum", 0, name, 0)));
    }
    let mut client = recorder.client();
    client.invoke(("write", 0, 0, 7)).ok(0);
    client.invoke(("stat", 0, 0, 0)).ok(8);
    drop(client);

    let calls = recorder.finish();
    assert!(matches!(watch.stop(), Seen::Violated { .. }));
    for model in [Model::Linearizable, Model::Sequential] {
        let verdict = check(&calls[..], &spec(), model, &Limits::default());
        assert!(matches!(verdict, Ok(Decision::Violated(_))), "{verdict:?}");
    }
}

#[test]
fn a_panic_about_a_cell_outside_the_footprint_names_the_cell() {
    let spec = Spec::new([(2, 5)], |op| Footprint::reads([op.1]), |cells, op| *cells.get(&op.2).unwrap());
    let calls =
        [Call { process: 0, op: ("stat", 1, 2, 0), ret: Some(5), outcome: Outcome::Ok, start: 0, end: 1 }];

    let error = check(&calls[..], &spec, Model::Linearizable, &Limits::default()).unwrap_err();
    assert!(error.to_string().contains("reads the cell 2"), "{error}");
}

/// Runs the program on histories with a spec, and returns its exit code and output.
fn program(folder: &std::path::Path, arguments: &str) -> (i32, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_tribunal"))
        .current_dir(folder)
        .args(arguments.split(' '))
        .output()
        .unwrap();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn lines(name: usize, calls: &[Call<Op, i64>]) -> String {
    let line = |call: &Call<Op, i64>| {
        let (f, a, b, value) = call.op;
        let mut line = json!({"process": call.process, "f": f, "value": [a, b, value], "start": call.start});
        match call.ret {
            Some(result) => (line["result"], line["end"]) = (result.into(), call.end.into()),
            None => line["outcome"] = "info".into(),
        }
        format!("{line}\n")
    };
    format!("{{\"history\":\"{name}\"}}\n{}", calls.iter().map(line).collect::<String>())
}

#[test]
fn verdicts_in_rhai_are_those_of_the_oracle_and_are_confirmed() {
    let spec = Spec::new([], footprint, apply);
    let mut histories: Vec<_> =
        medium_histories(cases(3, 45)).map(|calls| (oracle(&spec, &calls), calls)).collect();
    let (length, clients) = by_tier((50, 4), (1_500, 20));
    let mut long = history(TYPES[0], length, 100, Shape { clients, unknown: 0.0, wrong: false }, 2);
    long[length * 4 / 5].ret = Some(77);
    histories.push((false, long));

    let folder = tempfile::tempdir().unwrap();
    let text: String = histories.iter().enumerate().map(|(name, (_, calls))| lines(name, calls)).collect();
    std::fs::write(folder.path().join("all.jsonl"), text).unwrap();
    std::fs::write(folder.path().join("cells.rhai"), SCRIPT).unwrap();

    let check = "check all.jsonl --spec cells.rhai --format jsonl --certificates inline -o results.jsonl";
    assert_eq!(program(folder.path(), check).0, 1);
    let results = std::fs::read_to_string(folder.path().join("results.jsonl")).unwrap();
    let verdicts: Vec<Value> =
        results.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()["verdict"].clone()).collect();
    let expected: Vec<&str> =
        histories.iter().map(|(holds, _)| if *holds { "consistent" } else { "violated" }).collect();
    assert_eq!(verdicts, expected);

    let (code, text) = program(folder.path(), "certify all.jsonl results.jsonl --spec cells.rhai");
    assert_eq!(code, 0, "{text}");
}

#[test]
fn a_script_that_leaves_its_footprint_is_an_error() {
    let folder = tempfile::tempdir().unwrap();
    let calls =
        [Call { process: 0, op: ("copy", 1, 2, 0), ret: Some(0), outcome: Outcome::Ok, start: 0, end: 1 }];
    std::fs::write(folder.path().join("one.jsonl"), lines(0, &calls)).unwrap();

    for (right, wrong, expected) in [
        ("[value[0], value[1]] }", "[value[0]] }", "writes the key \"2\""),
        ("f == \"sum\"", "f == \"copy\"", "in a call that only reads"),
        ("{ #{} }", "{ [] }", "must be an object map"),
        ("[value[0], value[1]] }", "[value] }", "is no key"),
    ] {
        std::fs::write(folder.path().join("cells.rhai"), SCRIPT.replace(right, wrong)).unwrap();
        let (code, text) = program(folder.path(), "check one.jsonl --spec cells.rhai");
        assert!(code == 2 && text.contains(expected), "{text}");
    }
}
