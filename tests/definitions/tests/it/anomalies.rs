//! The counts of anomalies follow their definitions.

use crate::doors::run;
use rayon::prelude::*;
use serde_json::{Value, json};
use tribunal_definitions::anomalies::{KINDS, Read, reads};
use tribunal_definitions::generate::Random;
use tribunal_definitions::record::{History, Machines};
use tribunal_tiers::cases;

const LONG: usize = 600;

/// Clients whose reads return the value of any nearby write. Each feature has its own frequency in each history.
fn operations(random: &mut Random, length: usize) -> Vec<Value> {
    let [reconnects, failures, deletes, cas, damage, future] =
        [20, 40, 4, 25, 5, 3].map(|percent| random.one(&[0, percent]));
    let (keys, versions, lag) =
        (random.one(&[1, 2, 5, 20]), random.one(&[0, 0, 60, 100]), random.one(&[2, 6, 400]));
    // Only long lags on one key fill several sweeps, and make a sweep by rank the cheaper one.
    let (keys, lag) = if length == LONG { (1, length) } else { (keys, lag) };
    let least_pause = random.below(2);
    let mut clients = Vec::from_iter((0..random.one(&[2, 4, 9])).map(|name| (0, name)));

    let mut lines = Vec::new();
    for step in 0..length as i64 {
        let (free, name) = clients.iter_mut().min().unwrap();
        let start = *free + least_pause + random.below(3);
        *free = start + 1 + random.below(9);
        *name += 10 * i64::from(random.chance(reconnects));

        let mut line =
            json!({ "process": name, "f": "read", "key": random.below(keys), "start": start, "end": free });
        if random.chance(deletes) {
            line["f"] = json!("delete");
        } else if random.chance(85 - 80 * step / length as i64) {
            line["f"] = json!(if random.chance(cas) { "cas" } else { "write" });
            line["value"] = json!(if random.chance(damage) { 0 } else { step });
        }
        if random.chance(failures) {
            line["outcome"] = json!(random.one(&["info", "info", "fail"]));
        } else if line["f"] == "cas" && random.chance(20) {
            line["ok"] = json!(false);
        } else if line["f"] != "read" && random.chance(versions) {
            line["version"] = json!(1 + step + random.below(12));
        }
        lines.push(line);
    }

    let plan = lines.clone();
    for (step, line) in lines.iter_mut().enumerate() {
        let known = if random.chance(future) { length.min(step + 30) } else { step };
        let writes =
            plan[..known].iter().rev().filter(|other| other["key"] == line["key"] && other["f"] != "read");
        let values = writes.map(|write| &write["value"]).chain([&Value::Null]).take(lag);
        let found = random.one(&Vec::from_iter(values));

        if line["f"] == "cas" {
            line["value"] = json!([found, line["value"]]);
        } else if line["f"] == "read" && !random.chance(damage) {
            line["value"] = found.clone();
        }
    }
    lines
}

/// A history, and its clock error.
fn recording(random: &mut Random, length: usize) -> (String, i64) {
    let mut lines = operations(random, length);
    let is_timed = random.chance(75);
    for line in lines.iter_mut().filter(|_| !is_timed) {
        line.as_object_mut().unwrap().retain(|name, _| name != "start" && name != "end");
    }
    if random.chance(30) {
        lines.sort_by_key(|line| line["process"].as_i64());
    }

    let mut header = json!({ "tribunal": 1, "spec": "register" });
    if lines.iter().any(|line| line["version"].is_i64()) {
        header["versions"] = json!("sparse");
    }
    if random.chance(20) {
        header["initial"] = json!(-1);
    }
    let text = [header].iter().chain(&lines).map(|line| line.to_string() + "\n").collect();
    (text, if is_timed { random.one(&[0, 0, 3, 20]) } else { 0 })
}

/// Compares the counts of some kinds in the output of a command.
fn compare(history: &History, reads: &[Option<Read>], kinds: &[&str], output: &str, context: &str) {
    let mut results = output.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let Some(found) = results.find_map(|result| result.get("anomalies").cloned()) else {
        return assert!(reads.is_empty(), "{output}\n{context}");
    };

    let counted = Vec::from_iter(reads.iter().flatten());
    assert_eq!(json!([found["reads"], found["counted"]]), json!([reads.len(), counted.len()]), "{context}");

    let start = |line: i64| history.ops.iter().find(|op| op.line == line).unwrap().start;
    for &kind in kinds {
        let lines = counted.iter().filter(|read| read.kinds.contains(&kind)).map(|read| read.line);
        let is_measured = !counted.is_empty() && (history.is_timed || kind != "stale");
        assert_eq!(
            found["counts"][kind],
            json!(is_measured.then(|| lines.clone().count())),
            "{kind}: {context}"
        );
        assert_eq!(found["unmeasured"][kind].is_null(), is_measured, "{kind}: {context}");

        let first = lines.min_by_key(|&line| start(line)).map(|line| line - 1);
        assert_eq!(found["first"][kind], json!(first), "first {kind}: {context}");
    }

    let mut times =
        Vec::from_iter(counted.iter().filter_map(|read| read.staleness).filter(|_| kinds.contains(&"stale")));
    times.sort_unstable();
    for (name, percent) in [("p50", 50), ("p99", 99), ("max", 100)] {
        let expected = (1..).zip(&times).find(|(rank, _)| 100 * rank >= percent * times.len());
        assert_eq!(
            found["staleness"][name].as_f64(),
            expected.map(|(_, &time)| time as f64),
            "{name}: {context}"
        );
    }
}

#[test]
fn counts_follow_their_definitions() {
    (0..cases::<u64>(120, 1_000)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        let length = if seed % 60 == 1 { LONG } else { random.one(&[8, 30, 80]) };
        let (text, clock_error) = recording(random, length);
        let history = History { machines: Machines { clock_error, least_gap: None }, ..History::read(&text) };
        let expected = reads(&history);

        let try_command = |command: &str, kinds: &[&str]| {
            let command =
                format!("{command} - --format jsonl --no-explain --threads 1 --clock-error {clock_error}");
            let (_, output) = run(&Vec::from_iter(command.split(' ')), &text);
            compare(&history, &expected, kinds, &output, &format!("seed {seed}, {command}\n{text}"));
        };

        // This model has no kinds of its own.
        for kinds in [&KINDS[..], &[random.one(&KINDS)]] {
            try_command(&format!("check -m slow --at-most {}=0", kinds.join("=0,")), kinds);
        }
        if length < 10 {
            try_command("profile", &KINDS);
        }
    });
}
