//! The counts of anomalies follow their definitions where reads return writes of unknown outcome.

use crate::support::{objects, pipe_in};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal_definitions::anomalies::{KINDS, reads};
use tribunal_definitions::record::{History, Machines};
use tribunal_tiers::cases;

/// Half of the writes time out, and a read returns any nearby write, perhaps a later one.
fn recording(rng: &mut Rng, length: usize, is_timed: bool) -> String {
    let (keys, least_pause, ahead) = (rng.u8(1..3), rng.i64(0..2), 6 * rng.usize(..2));
    let (has_cas, has_versions) = (rng.bool(), rng.u8(..3) == 0);
    let plan = Vec::from_iter((0..length).map(|_| (rng.u8(..keys), rng.bool())));
    let mut free = vec![0; rng.usize(2..6)];

    let mut header = json!({ "tribunal": 1, "spec": "register" });
    let mut lines = Vec::new();
    for (step, &(key, is_write)) in plan.iter().enumerate() {
        let nearby = step.saturating_sub(length / 3)..length.min(step + ahead);
        let found = rng.choice(Vec::from_iter(nearby.filter(|&at| plan[at] == (key, true))));
        let (f, value) = match is_write {
            true if has_cas && rng.bool() => ("cas", json!([found, step])),
            true => ("write", json!(step)),
            false => ("read", json!(found)),
        };

        let process = rng.usize(..free.len());
        let mut line = json!({ "process": process, "f": f, "key": key, "value": value });
        if is_timed {
            let start = free[process] + least_pause + rng.i64(0..3);
            free[process] = start + rng.i64(1..6);
            (line["start"], line["end"]) = (json!(start), json!(free[process]));
        }
        if is_write && rng.bool() {
            line["outcome"] = json!("info");
        } else if is_write && has_versions && rng.bool() {
            (header["versions"], line["version"]) = (json!("sparse"), json!(step + rng.usize(1..9)));
        }
        lines.push(line);
    }
    [header].iter().chain(&lines).map(|line| line.to_string() + "\n").collect()
}

fn measure(text: &str, kinds: &[&str], clock_error: i64) -> Value {
    let options = format!("--clock-error {clock_error} --at-most {}=0", kinds.join("=0,"));
    let command = format!("check - -m slow --format jsonl --no-explain --threads 1 {options}");
    let ran = pipe_in(&std::env::temp_dir(), &Vec::from_iter(command.split(' ')), text);
    objects(&ran.out)[0]["anomalies"].take()
}

#[test]
fn a_write_of_unknown_outcome_is_older_than_what_follows_its_reads() {
    for seed in 0..cases::<u64>(80, 600) {
        let rng = &mut Rng::with_seed(seed);
        let is_timed = seed % 4 > 0;
        let clock_error = if is_timed { [0, 3, 20][rng.usize(..3)] } else { 0 };
        let text = recording(rng, if seed % 40 == 0 { 300 } else { 40 }, is_timed);

        let history = History { machines: Machines { clock_error, least_gap: None }, ..History::read(&text) };
        let expected = Vec::from_iter(reads(&history).into_iter().flatten());

        let all = &KINDS[usize::from(!is_timed)..];
        for kinds in [all, &[all[rng.usize(..all.len())]]] {
            let found = measure(&text, kinds, clock_error);
            for kind in kinds {
                let count = expected.iter().filter(|read| read.kinds.contains(kind)).count();
                assert_eq!(found["counts"][kind], count, "seed {seed}: {kind} of {kinds:?}\n{text}");
            }

            let most =
                expected.iter().filter_map(|read| read.staleness).max().filter(|_| kinds.contains(&"stale"));
            assert_eq!(found["staleness"]["max"].as_f64(), most.map(|time| time as f64), "seed {seed}");
        }
    }
}
