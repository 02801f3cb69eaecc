//! Repeats, deletes and cas after operations were dropped, compared with checks of the whole history.

use super::call;
use fastrand::Rng;
use serde_json::json;
use std::collections::BTreeSet;
use tribunal_checker::engine::stream::{Online, StreamStatus};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Followed, Follower, ReadOptions};
use tribunal_tiers::cases;

const MODELS: [&str; 10] = [
    "causal",
    "causal-weak",
    "causal-convergent",
    "fifo",
    "client-centric",
    "read-your-writes",
    "monotonic-reads",
    "monotonic-reads+monotonic-writes",
    "read-your-writes+writes-follow-reads",
    "linearizable",
];

const PROCESSES: usize = 3;

struct Op {
    process: usize,
    f: &'static str,
    key: usize,
    /// What it reads or writes, and what a cas expects.
    value: Option<usize>,
    expected: Option<usize>,
    outcome: &'static str,
    is_mismatch: bool,
}

impl Op {
    fn may_write(&self) -> bool {
        self.f != "read" && self.outcome != "fail" && !self.is_mismatch
    }

    fn lines(&self) -> [String; 2] {
        let mut fields = json!({ "process": self.process, "f": self.f, "key": self.key });
        let mut more = json!({ "type": self.outcome });
        match self.f {
            "read" => more["value"] = json!(self.value),
            "write" => fields["value"] = json!(self.value),
            "cas" => fields["value"] = json!([self.expected, self.value]),
            _ => {}
        }
        if self.is_mismatch {
            more["ok"] = json!(false);
        }
        call(&fields, &more)
    }
}

/// A store that sometimes returns an old, a future or an unwritten value.
fn operations(rng: &mut Rng) -> Vec<Op> {
    let (has_cas, wrong, repeats) = (rng.bool(), rng.u8(4..20), rng.u8(3..20));
    let mut stored = [vec![None], vec![None], vec![None]];

    let operation = |step: usize| {
        let key = rng.usize(..stored.len());
        let values = &mut stored[key];
        let (last, old) = (values[values.len() - 1], values[rng.usize(..values.len())]);

        let (f, value) = match rng.bool() {
            true if rng.u8(..wrong) > 0 => ("read", last),
            true => ("read", if rng.u8(..6) > 0 { old } else { Some(step + 2 - rng.usize(..3)) }),
            false => {
                let value = if rng.u8(..repeats) == 0 { old } else { Some(step) };
                let plain = if value.is_some() { "write" } else { "delete" };
                (if has_cas && step > 10 && rng.u8(..4) == 0 { "cas" } else { plain }, value)
            }
        };
        let outcome = if f != "read" && rng.u8(..5) == 0 { ["info", "fail"][rng.usize(..2)] } else { "ok" };
        let is_mismatch = f == "cas" && outcome == "ok" && rng.bool();
        let expected = if is_mismatch { Some(999) } else { last };

        let op = Op { process: rng.usize(..PROCESSES), f, key, value, expected, outcome, is_mismatch };
        values.extend((op.may_write() || f != "read" && rng.u8(..8) == 0).then_some(value));
        op
    };
    (0..45).map(operation).collect()
}

/// Each operation stays in flight until the next one of its process.
fn events(ops: &[Op]) -> Vec<String> {
    let (mut lines, mut flights) = (Vec::new(), [const { None }; PROCESSES]);
    for op in ops {
        let [invocation, response] = op.lines();
        lines.extend(flights[op.process].replace(response));
        lines.push(invocation);
    }
    lines.extend(flights.into_iter().flatten());
    lines
}

fn is_violated(ops: &[Op], model: Model) -> bool {
    let options = ReadOptions::new();
    let mut follower = Follower::new("-", &options, None);
    for line in events(ops) {
        follower.line(line.trim_end().as_bytes(), true).unwrap();
    }

    let history = follower.stream().clone().finish().unwrap();
    matches!(check(&history, model, &Options::default()).unwrap().verdict, Decision::Violated(_))
}

fn monitor(ops: &[Op], model: Model, rows: usize) -> StreamStatus {
    let options = ReadOptions::new();
    let mut follower = Follower::new("-", &options, None);
    let mut online = Online::new(model, &Options::default()).unwrap().with_rows(rows);

    for line in events(ops) {
        match follower.line(line.trim_end().as_bytes(), true).unwrap() {
            Followed::Call(op) => online.call(follower.stream(), op).unwrap(),
            Followed::Answer(op) => online.answer(follower.stream(), op).unwrap(),
            other => panic!("{other:?}"),
        };
    }
    online.finish(follower.stream()).unwrap()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn repeats_and_cas_get_the_verdict_of_the_whole_history() {
    let mut excluded = BTreeSet::new();
    for (seed, name) in (0..cases::<u64>(70, 700)).zip(MODELS.iter().cycle()) {
        let rng = &mut Rng::with_seed(seed);
        let (ops, model) = (operations(rng), name.parse().unwrap());

        let (is_right, fault) = match monitor(&ops, model, rng.usize(5..24)) {
            StreamStatus::Fine => (!is_violated(&ops, model), "a false pass"),
            StreamStatus::Violated(_) => (is_violated(&ops, model), "a false alarm"),
            StreamStatus::Unknown(_) => (false, "no verdict"),
        };
        assert!(is_right, "seed {seed}, {name}: {fault}\n{}", events(&ops).concat());
        excluded.insert(fault);
    }
    assert_eq!(excluded.len(), 2, "the streams must get each verdict");
}
