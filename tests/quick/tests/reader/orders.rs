//! One run with its lines in many orders, in every format that has times. Each file must get the verdicts of
//! the plain native one.

use crate::support::{folder, pipe_in, run_in};
use fastrand::Rng;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::path::Path;
use tribunal::{Check, Model};
use tribunal_checker::history::History;
use tribunal_formats::ReadOptions;
use tribunal_formats::columns::{self, Cell, Heading};

/// Times are milliseconds from the start of the run.
struct Call {
    client: usize,
    node: usize,
    key: usize,
    is_write: bool,
    value: i64,
    start: i64,
    /// `None` if it never returned.
    end: Option<i64>,
}

/// Clients that move between two nodes. With a bug, some reads return the value before the current one.
fn run(has_bug: bool, rng: &mut Rng) -> Vec<Call> {
    // Inference on a sample begins at about a hundred records.
    let length = if rng.u8(..8) == 0 { 60 } else { rng.usize(6..12) };
    let mut calls = Vec::new();
    for client in 0..3 {
        let mut now = rng.i64(0..300);
        for _ in 0..length {
            let start = now + rng.i64(150..700);
            now = start + rng.i64(2..400);
            let (node, key) = (rng.usize(..2), rng.usize(..2));
            calls.push(Call { client, node, key, is_write: rng.bool(), value: 0, start, end: Some(now) });
        }
    }

    // Each takes effect in its middle.
    calls.sort_by_key(|call| call.start + call.end.unwrap());
    let mut written = [Vec::new(), Vec::new()];
    for (value, call) in (1..).zip(&mut calls) {
        let values: &mut Vec<i64> = &mut written[call.key];
        call.is_write |= values.is_empty();
        if call.is_write {
            values.push(value);
        }
        let is_stale = has_bug && !call.is_write && values.len() > 1 && rng.u8(..3) == 0;
        call.value = values[values.len() - 1 - usize::from(is_stale)];
    }

    let last = calls.last_mut().unwrap();
    if last.is_write && rng.bool() {
        last.end = None;
    }
    calls
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Shape {
    Intervals,
    Events,
    Timestamps,
}

struct Line<'r> {
    call: &'r Call,
    time: i64,
    fields: Map<String, Value>,
}

type Spelling = fn(i64) -> Value;

const SPELLINGS: [Spelling; 4] = [
    |time| json!(time * 1_000_000),
    |time| json!(1_800_000_000_000 + time),
    |time| json!(format!("1800000{:03}.{:03}", time / 1_000, time % 1_000).parse::<f64>().unwrap()),
    |time| {
        let zone = time % 3;
        let (minutes, seconds) = (time / 60_000, time / 1_000 % 60);
        json!(format!("2027-02-03T0{}:{minutes:02}:{seconds:02}.{:03}+0{zone}:00", 4 + zone, time % 1_000))
    },
];

fn lines(calls: &[Call], shape: Shape, spell: Spelling) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    for call in calls {
        let function = if call.is_write { "write" } else { "read" };
        let common = json!({ "process": call.client, "f": function, "key": call.key, "value": call.value });
        let mut add = |time: i64, more: Value| {
            let mut fields = common.as_object().unwrap().clone();
            fields.extend(more.as_object().unwrap().clone());
            lines.push(Line { call, time, fields });
        };

        let start = spell(call.start);
        let outcome = if call.end.is_some() { "ok" } else { "info" };
        match shape {
            Shape::Intervals => {
                add(call.start, json!({ "start": start, "end": call.end.map(spell), "outcome": outcome }));
            }
            Shape::Timestamps => add(call.start, json!({ "timestamp": start, "outcome": outcome })),
            Shape::Events => {
                let argument = if call.is_write { json!(call.value) } else { Value::Null };
                add(call.start, json!({ "type": "invoke", "time": start, "value": argument }));
                call.end.into_iter().for_each(|end| add(end, json!({ "type": "ok", "time": spell(end) })));
            }
        }
    }
    lines
}

fn permute(lines: &mut [Line<'_>], rng: &mut Rng) {
    // At the same time, an invocation comes first, so that the lines claim no more than the times.
    lines.sort_by_key(|line| (line.time, line.time != line.call.start));
    match rng.u8(..7) {
        0 => lines.sort_by_key(|line| line.call.client),
        1 => lines.sort_by_key(|line| line.call.node),
        2 => lines.sort_by_key(|line| line.call.key),
        3 => lines.sort_by_key(|line| line.time != line.call.start),
        4 => lines.reverse(),
        5 => rng.shuffle(lines),
        _ => {}
    }
}

/// Gives the lines no index, or one that counts them all, or those of each client or node, or that follows
/// the times.
fn number(lines: &mut [Line<'_>], rng: &mut Rng) {
    let mut order = Vec::from_iter(0..lines.len());
    if rng.bool() {
        order.sort_by_key(|&at| (lines[at].time, lines[at].time != lines[at].call.start));
    }
    let groups: [fn(&Call) -> usize; 3] = [|_| 0, |call| call.client, |call| call.node];
    let Some(group) = groups.get(rng.usize(..4)) else { return };

    let (first, step) = (rng.i64(0..2), rng.i64(1..3));
    let mut counters = BTreeMap::new();
    for at in order {
        let next = counters.entry(group(lines[at].call)).or_insert(first);
        lines[at].fields.insert("index".into(), json!(*next));
        *next += step;
    }
}

type Syntax = fn(&[Line<'_>]) -> String;

const SYNTAXES: [Syntax; 4] = [json_lines, json_array, edn, csv];

fn json_lines(lines: &[Line<'_>]) -> String {
    lines.iter().map(|line| json!(line.fields).to_string() + "\n").collect()
}

fn json_array(lines: &[Line<'_>]) -> String {
    format!("[{}]", json_lines(lines).trim_end().replace('\n', ",\n"))
}

fn edn(lines: &[Line<'_>]) -> String {
    let field = |(name, value): (&String, &Value)| match value {
        Value::Null => format!(":{name} nil"),
        Value::String(word) if word.chars().all(char::is_alphabetic) => format!(":{name} :{word}"),
        value => format!(":{name} {value}"),
    };
    let map =
        |line: &Line<'_>| ["{", &Vec::from_iter(line.fields.iter().map(field)).join(", "), "}\n"].concat();
    lines.iter().map(map).collect()
}

fn cells(line: &Line<'_>) -> Vec<String> {
    let cell =
        |value: &Value| if value.is_null() { String::new() } else { value.to_string().replace('"', "") };
    line.fields.values().map(cell).collect()
}

fn csv(lines: &[Line<'_>]) -> String {
    let rows = [Vec::from_iter(lines[0].fields.keys().cloned())].into_iter().chain(lines.iter().map(cells));
    rows.map(|row| row.join(",") + "\n").collect()
}

fn frame(lines: &[Line<'_>]) -> History {
    let read = columns::read(&ReadOptions::new(), |pass| {
        let mut heading = Heading::new(lines[0].fields.keys().map(String::as_str));
        let mut table = pass.table("frame");
        for (number, row) in (1..).zip(lines.iter().map(cells)) {
            let row = row.iter().map(|text| if text.is_empty() { Cell::Missing } else { Cell::Text(text) });
            table.push(&mut heading, number, &Vec::from_iter(row));
        }
        Ok::<_, Infallible>((vec![table.finish(&heading)], ()))
    });
    let Ok((mut recordings, ())) = read;
    recordings.remove(0).history.unwrap()
}

/// Calls `test` with the permuted lines of each run and a model. It returns an exit code and a report.
fn for_each_run(count: u64, shapes: &[Shape], test: impl Fn(&[Line<'_>], Model, &mut Rng) -> (i32, String)) {
    let (mut exits, mut doubted) = ([0; 5], 0);
    for seed in 0..count {
        let mut rng = Rng::with_seed(seed);
        let calls = run(rng.bool(), &mut rng);
        let shape = *rng.choice(shapes).unwrap();
        let models = [Model::Sequential, Model::Causal, Model::Linearizable, Model::Linearizable];
        let model = models[rng.usize(..if shape == Shape::Timestamps { 2 } else { 4 })];

        let native = json_lines(&lines(&calls, Shape::Intervals, |time| json!(time)));
        let expected = Check::new(model).bytes(native).exit_code();
        exits[usize::from(expected)] += 1;

        let mut lines = lines(&calls, shape, rng.choice(SPELLINGS).unwrap());
        permute(&mut lines, &mut rng);
        number(&mut lines, &mut rng);
        let (exit, report) = test(&lines, model, &mut rng);

        // An index that repeats on whole operations may also be the id of a transaction, which is another
        // question.
        let is_about_role = exit == 2 && report.contains(r#"txn = "index""#);
        // Such an index may also order each client, if it happens not to repeat within one.
        let is_about_index = (exit, expected) == (4, 0)
            && shape == Shape::Timestamps
            && report.contains("violated if the index gives the order");
        doubted += u64::from(is_about_index);
        assert!(
            exit == i32::from(expected) || is_about_role || is_about_index,
            "seed {seed}: {model} should exit with {expected}\n{report}\n{}",
            json_lines(&lines)
        );
    }
    assert!(exits[0] > 0 && exits[1] > 0, "{exits:?}");
    assert!(doubted <= count / 100, "{doubted} correct runs are in doubt");
}

const SHAPES: [Shape; 3] = [Shape::Intervals, Shape::Events, Shape::Timestamps];

#[test]
fn the_order_of_lines_changes_no_verdict() {
    for_each_run(tribunal_tiers::cases(150, 3_000), &SHAPES, |lines, model, rng| {
        let report = Check::new(model).bytes(rng.choice(SYNTAXES).unwrap()(lines));
        (report.exit_code().into(), report.to_string())
    });
}

#[test]
fn nor_does_the_order_of_the_rows_of_a_frame() {
    for_each_run(tribunal_tiers::cases(40, 600), &SHAPES, |lines, model, _| {
        let report = Check::new(model).history(&frame(lines));
        (report.exit_code().into(), report.to_string())
    });
}

#[test]
fn nor_does_the_way_in_which_lines_are_cut_into_files() {
    for_each_run(tribunal_tiers::cases(30, 400), &SHAPES, |lines, model, rng| {
        let syntax = rng.choice(SYNTAXES).unwrap();
        let (first, second) = lines.split_at(rng.usize(1..lines.len()));
        let files = folder(&[("a", &syntax(first)), ("b", &syntax(second))]);
        let ran = run_in(files.path(), &["check", "--join", "-m", &model.to_string(), "a", "b"]);
        (ran.code, ran.out + &ran.err)
    });
}

#[test]
fn the_times_can_be_asked_for() {
    for_each_run(tribunal_tiers::cases(30, 400), &SHAPES[1..], |lines, model, rng| {
        let args = ["check", "--order", "time", "-m", &model.to_string(), "-"];
        let ran = pipe_in(Path::new("."), &args, &rng.choice(SYNTAXES).unwrap()(lines));
        assert!(!ran.out.contains("--order"), "{}", ran.out);
        (ran.code, ran.out + &ran.err)
    });
}

/// What a diagram of these lines says, in the terminal and on the page.
fn diagrams(lines: &str) -> [String; 2] {
    ["human", "html"].map(|format| {
        let ran = pipe_in(Path::new("."), &["check", "-", "--format", format], lines);
        assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
        ran.out.split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

#[test]
fn a_diagram_says_which_of_its_times_were_not_recorded() {
    let intervals = r#"{"process":0,"f":"write","value":3,"start":100,"end":200}
        {"process":1,"f":"read","value":null,"start":700,"end":800}"#;
    for diagram in diagrams(intervals) {
        assert!(!diagram.contains("widened") && !diagram.contains("made-up"), "{diagram}");
    }

    let durations = r#"{"process":0,"f":"write","value":3,"start_ms":100,"latency_ms":4}
        {"process":2,"f":"read","value":3,"start_ms":105,"latency_ms":4}
        {"process":3,"f":"read","value":3,"start_ms":105,"latency_ms":3}
        {"process":1,"f":"read","value":null,"start_ms":120,"latency_ms":4}"#;
    for diagram in diagrams(durations) {
        assert!(diagram.contains("calls are widened"), "{diagram}");
    }

    let events = r#"{"type":"invoke","process":0,"f":"write","value":3}
        {"type":"ok","process":0,"f":"write","value":3}
        {"type":"invoke","process":1,"f":"read"}
        {"type":"ok","process":1,"f":"read","value":null}"#;
    let [terminal, page] = diagrams(events);
    assert!(terminal.contains("event 0 1") && page.contains("count events"), "{terminal}\n{page}");

    let truncated = r#"{"type":"ok","process":0,"f":"write","value":3,"time":20}
        {"type":"invoke","process":0,"f":"write","value":4,"time":30}
        {"type":"ok","process":0,"f":"write","value":4,"time":40}
        {"type":"invoke","process":1,"f":"read","time":50}
        {"type":"ok","process":1,"f":"read","value":3,"time":60}"#;
    for diagram in diagrams(truncated) {
        assert!(diagram.contains("made-up start"), "{diagram}");
    }
}
