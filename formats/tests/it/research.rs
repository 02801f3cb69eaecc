//! The formats of research checkers, on random runs of correct objects: each is read as its twin in tribunal's own format is.

use proptest::prelude::*;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Format, ReadOptions, Recording, read_bytes};

fn config() -> ProptestConfig {
    let cases = tribunal_tiers::cases(20, 100);
    let rng_seed = proptest::test_runner::RngSeed::Fixed(1);
    ProptestConfig { failure_persistence: None, rng_seed, ..ProptestConfig::with_cases(cases) }
}

fn recording(bytes: &[u8]) -> Recording {
    read_bytes(bytes, "trace", &ReadOptions::new()).unwrap().remove(0)
}

fn read(text: &str, format: Format) -> History {
    let recording = recording(text.as_bytes());
    assert_eq!(recording.format, format, "{text}");
    recording.history.unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn holds(history: &History, model: &str) -> bool {
    let verdict = check(history, Model::from_name(model).unwrap(), &Options::default()).unwrap().verdict;
    assert!(!matches!(verdict, Decision::Unknown(_)));
    matches!(verdict, Decision::Consistent(_))
}

/// An operation on a queue or a stack. All times differ.
#[derive(Debug)]
struct Operation {
    adds: bool,
    value: Option<usize>,
    start: usize,
    end: usize,
}

/// Whether it is a stack, and a run in which one result may be wrong.
fn run() -> impl Strategy<Value = (bool, Vec<Operation>)> {
    let steps = prop::collection::vec((any::<bool>(), 0..3_usize, 0..3_usize), 1..12);
    (any::<bool>(), steps, 0..12_usize, prop::option::of(0..12_usize)).prop_map(
        |(is_stack, steps, wrong, instead)| {
            let mut held = VecDeque::new();
            let operation = |(at, (adds, early, late)): (usize, (bool, usize, usize))| {
                let value = match (adds, is_stack) {
                    (true, _) => Some(at).inspect(|&at| held.push_back(at)),
                    (false, true) => held.pop_back(),
                    (false, false) => held.pop_front(),
                };
                let value = if at == wrong && !adds { instead } else { value };
                Operation {
                    adds,
                    value,
                    start: 100 * (at + 2 - early) + at,
                    end: 100 * (at + 2 + late) + 50 + at,
                }
            };
            (is_stack, steps.into_iter().enumerate().map(operation).collect())
        },
    )
}

/// The run in tribunal's own format, with the operations that end after `until` still pending.
fn twin(is_stack: bool, operations: &[Operation], until: usize) -> History {
    let line = |(process, one): (usize, &Operation)| {
        let f = [["dequeue", "enqueue"], ["pop", "push"]][usize::from(is_stack)][usize::from(one.adds)];
        let mut line = json!({"process": process, "f": f, "start": one.start, "outcome": "info"});
        if one.end <= until {
            (line["end"], line["outcome"]) = (json!(one.end), json!("ok"));
        }
        if one.adds || one.end <= until {
            line["value"] = json!(one.value);
        }
        format!("{line}\n")
    };
    let header = json!({"tribunal": 1, "spec": if is_stack { "stack" } else { "queue" }});
    let lines: String =
        operations.iter().enumerate().filter(|(_, one)| one.start <= until).map(line).collect();
    read(&format!("{header}\n{lines}"), Format::Native)
}

/// A word more on any line, or a line that is no record, is an error of that line.
fn nothing_is_dropped(text: &str, choice: usize) {
    let mut lines: Vec<String> = text.lines().map(Into::into).collect();
    if lines.len() > 2 {
        let at = 2 + choice % (lines.len() - 2);
        lines[at] = if choice.is_multiple_of(3) { "crash".into() } else { format!("{} 5 6", lines[at]) };
        let error = recording(lines.join("\n").as_bytes()).history.unwrap_err();
        assert_eq!(error.line, at as u64 + 1, "{error}");
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn violin_is_read_as_its_twin((is_stack, operations) in run(), until in 300..1_800_usize, style in 0..3_usize, choice in 0..99_usize) {
        let mut events = BTreeMap::new();
        for (id, one) in operations.iter().enumerate() {
            let method = [["remove", "add"], ["pop", "push"], ["deq", "enq"]][style][usize::from(one.adds)];
            let value = one.value.map_or("empty".into(), |value| ["", "v", ""][style].to_owned() + &value.to_string());
            let (argument, result) = match (one.adds, style) {
                (true, 2) => (format!(" {value}"), String::new()),
                (true, _) | (false, 2) => (format!("({value})"), String::new()),
                (false, _) => (String::new(), format!(" {value}")),
            };
            events.insert(one.start, format!("[{id}] call {method}{argument}\n"));
            events.insert(one.end, format!("  [{id}] return{result}\n"));
        }
        let lines: String = events.range(..=until).map(|event| &**event.1).collect();
        let text = format!("# @object atomic-{}\n{lines}", if is_stack { "stack" } else { "queue" });

        let (history, twin) = (read(&text, Format::Violin), twin(is_stack, &operations, until));
        prop_assert_eq!((history.len(), holds(&history, "linearizable")), (twin.len(), holds(&twin, "linearizable")));
        nothing_is_dropped(&text, choice);
    }

    #[test]
    fn polylin_is_read_as_its_twin((is_stack, operations) in run(), choice in 0..99_usize) {
        let line = |one: &Operation| {
            let method = [["deq", "enq"], ["pop", "push"]][usize::from(is_stack)][usize::from(one.adds)];
            format!("{method} {} {} {}\n", one.value.map_or(-1, |value| value as i64), one.start, one.end)
        };
        let text = format!("# {}\n{}", if is_stack { "stack" } else { "queue" }, operations.iter().rev().map(line).collect::<String>());
        let expected = holds(&twin(is_stack, &operations, usize::MAX), "linearizable");

        prop_assert_eq!(holds(&read(&text, Format::PolyLin), "linearizable"), expected);
        // A peek before everything else changes the data type, and not the verdict.
        prop_assert_eq!(holds(&read(&format!("{text}peek -1 0 1\n"), Format::PolyLin), "linearizable"), expected);
        nothing_is_dropped(&text, choice);
    }

    /// Each transaction reads a key and then changes it, alone. A logical time of 10 comes after one of 9.
    #[test]
    fn chronos_orders_by_both_parts_of_its_timestamps(
        keys in prop::collection::vec(0..3_i64, 1..14),
        has_lists in any::<bool>(),
        is_pretty in any::<bool>(),
        wrong in prop::option::of(any::<prop::sample::Index>()),
    ) {
        let mut held: BTreeMap<i64, Vec<usize>> = BTreeMap::new();
        let stamp = |tick: usize| json!({"p": (1 + tick / 12).to_string(), "l": tick % 12});
        let transaction = |(at, key): (usize, &i64)| {
            let values = held.entry(*key).or_default();
            let mut seen = values.clone();
            seen.extend(wrong.filter(|wrong| wrong.index(keys.len()) == at).map(|_| 99));
            values.push(at + 1);
            let seen = if has_lists && !seen.is_empty() { json!(seen) } else { json!(seen.last()) };
            let steps = json!([{"t": "R", "k": key, "v": seen}, {"t": if has_lists { "a" } else { "write" }, "k": key, "v": at + 1}]);
            json!({"tid": at, "sid": format!("s{}", at % 2), "sts": stamp(2 * at), "cts": stamp(2 * at + 1), "ops": steps})
        };
        let mut all: Value = keys.iter().enumerate().map(transaction).collect();
        let text = if is_pretty { format!("{all:#}") } else { all.to_string() };

        let history = read(&text, Format::Chronos);
        prop_assert_eq!((history.len(), holds(&history, "timestamped-snapshot-isolation")), (keys.len(), wrong.is_none()));
        prop_assert!(recording(text.trim_end_matches(']').as_bytes()).history.is_err());
        all[keys.len() - 1]["ops"][1]["aborted"] = json!(true);
        prop_assert!(recording(all.to_string().as_bytes()).notes.iter().any(|note| note.to_string().contains("aborted")));
    }
}

#[test]
fn polylin_has_sets_priority_queues_and_deques() {
    for (text, right, wrong) in [
        (
            "# set\ninsert 3 1 1 2\ninsert 3 0 3 4\nremove 3 1 5 6\ncontains 3 0 7 8\n",
            "contains 3 0",
            "contains 3 1",
        ),
        ("# pqueue\ninsert 3 1 2\ninsert 8 3 4\npoll 8 5 6\n", "poll 8", "poll 3"),
        ("# pqueue\ninsert 3 1 2\ninsert 8 3 4\npeek 8 5 6\npoll 8 7 8\n", "peek 8", "peek 3"),
        ("# queue\nenq 3 1 2\nenq 8 2 2\ndeq 3 2 4\n", "deq 3", "deq 8"),
        ("# stack\npush 3 1 2\npush 8 3 4\npeek 8 5 6\n", "peek 8", "peek 3"),
        ("# queue\nenq 3 1 2\nenq 8 3 4\npeek 3 5 6\n", "peek 3", "peek -1"),
        (
            "# deque\npush_back 3 1 2\npush_front 8 3 4\npeek_back 3 5 6\npop_front 8 7 8\n",
            "pop_front",
            "pop_back",
        ),
    ] {
        assert!(holds(&read(text, Format::PolyLin), "linearizable"), "{text}");
        assert!(!holds(&read(&text.replace(right, wrong), Format::PolyLin), "linearizable"), "{text}");
    }
}

/// The first eight bytes are any number, and may look like blanks, a byte order mark, gzip or JSON.
#[test]
fn the_id_of_a_binary_history_is_never_taken_for_text() {
    let seed = include_bytes!("../seeds/dbcop.bincode");
    let length = recording(seed).history.unwrap().len();
    for id in
        (0..=255).chain([0xfeff, 0xfffe, 0x8b1f, 0x000a_2e2e, 0x00bf_bbef, 0xbfbb_ef0a, 0x0061_0061_u64])
    {
        let recording = recording(&[&id.to_le_bytes(), &seed[8..]].concat());
        assert_eq!((recording.format, recording.history.unwrap().len()), (Format::Dbcop, length), "{id}");
    }
}
