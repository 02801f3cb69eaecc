//! Busy runs, disguised by the resolution of each column of times. The exact times are the oracle.

use super::{read, seeds};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal::formats::{Mapping, ReadOptions};
use tribunal::report::WarningKind;
use tribunal::{Check, Model};

const UNITS: [(&str, i64); 4] = [("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", 1_000_000_000)];

/// The client, start and end of each call in nanoseconds, in the order of their ends.
fn exact_calls(rng: &mut Rng) -> Vec<[i64; 3]> {
    let latency = rng.choice([3_000, 700_000, 4_000_000, 2_000_000_000]).unwrap();
    let mut calls = Vec::new();
    for client in 0..3 {
        // All clients begin with the same call, so the run does not look paced by its clock.
        let mut start = 5_000_000_007;
        let mut end = start + 1;
        for _ in 0..rng.choice([5, 40]).unwrap() {
            calls.push([client, start, end]);
            start = end + rng.i64(1..latency);
            end = start + rng.i64(1..latency);
        }
    }
    calls.sort_by_key(|call| call[2]);
    calls
}

struct TimeColumn {
    role: &'static str,
    name: String,
    unit: i64,
    resolution: i64,
    is_rounded: bool,
}

impl TimeColumn {
    fn any(role: &'static str, (suffix, unit): (&str, i64), rng: &mut Rng) -> Self {
        let resolution = (unit / rng.choice([1, 1, 100, 1_000]).unwrap()).max(1);
        Self {
            role,
            name: format!("{role}_{suffix}"),
            unit,
            resolution,
            is_rounded: role == "duration" && rng.bool(),
        }
    }

    fn field(&self, [_, start, end]: [i64; 3]) -> String {
        let exact = match self.role {
            "start" => start,
            "end" => end,
            _ => end - start,
        };
        let time = exact + i64::from(self.is_rounded) * self.resolution / 2;
        let whole = format!("{:?}:{}", self.name, time / self.unit);
        match (self.unit / self.resolution).ilog10() as usize {
            0 => whole,
            digits => format!("{whole}.{:0digits$}", time % self.unit / self.resolution),
        }
    }
}

#[test]
fn no_resolution_invents_an_order_or_loses_a_clear_one() {
    for (seed, mut rng) in seeds() {
        let calls = exact_calls(&mut rng);
        let roles = rng.choice([["start", "duration"], ["end", "duration"], ["start", "end"]]).unwrap();
        let unit = rng.usize(..4);
        let other = (unit + rng.usize(usize::from(roles[1] == "end")..4)) % 4;
        let first = TimeColumn::any(roles[0], UNITS[unit], &mut rng);
        let second = TimeColumn::any(roles[1], UNITS[other], &mut rng);

        let text = String::from_iter(calls.iter().map(|&call| {
            let times = [first.field(call), second.field(call)].join(",");
            format!("{{\"process\":{},\"f\":\"read\",\"value\":null,{times}}}\n", call[0])
        }));
        let fields =
            format!("fields = {{ {} = '{}', {} = '{}' }}", roles[0], first.name, roles[1], second.name);
        let mapping = if roles[0] == "end" || rng.bool() { &*fields } else { "" };
        let options = ReadOptions::new().mapping(Mapping::from_toml(mapping, "").unwrap());
        let history = read(&text, &options).history.unwrap_or_else(|error| panic!("seed {seed}: {error}"));

        assert_eq!(history.len(), calls.len());
        let clear = 2 * (first.resolution + second.resolution);
        for (a, [client, _, end]) in history.ops().zip(&calls) {
            for (b, [other, start, _]) in history.ops().zip(&calls) {
                let is_right = if client == other {
                    (history.program_rank(a) < history.program_rank(b)) == (end < start)
                } else if history.end(a) < history.start(b) {
                    end < start
                } else {
                    start - end <= clear
                };
                assert!(is_right, "seed {seed}: {a:?} and {b:?} by {mapping}\n{text}");
            }
        }
    }
}

/// One client writes, and another then reads the value of `lag` rounds before. A round takes 100 ticks.
fn rounds(lag: i64, resolution: i64, value: fn(i64) -> Value) -> String {
    let mut text = String::new();
    for round in 0..30 {
        let seen = if round < lag { Value::Null } else { value(round - lag) };
        for (f, value, start) in [("write", value(round), 100 * round), ("read", seen, 100 * round + 50)] {
            let [start, end] = [start, start + 10].map(|time| time / resolution);
            text +=
                &format!("{}\n", json!({"process": f, "f": f, "value": value, "start": start, "end": end}));
        }
    }
    text
}

fn exit_denying(denied: WarningKind, text: &str) -> u8 {
    let others = WarningKind::ALL.iter().filter(|&&kind| kind != denied);
    let check =
        others.fold(Check::new(Model::Linearizable).deny_warnings(), |check, &kind| check.allow(kind));
    check.bytes(text).exit_code()
}

#[test]
fn a_clock_that_hides_stale_reads_is_coarse() {
    for (lag, resolution, exit) in [(0, 1, 0), (0, 20, 0), (1, 20, 1), (1, 100, 4), (1, 1_000, 4)] {
        let text = rounds(lag, resolution, Value::from);
        assert_eq!(exit_denying(WarningKind::CoarseClock, &text), exit, "{lag} {resolution}");
    }

    let widened = "client,op,value,start_us,took_ms\na,write,1,150,0\nb,read,null,730,0\n";
    assert_eq!(exit_denying(WarningKind::CoarseClock, widened), 4);
}

#[test]
fn writes_of_one_value_test_nothing() {
    assert_eq!(exit_denying(WarningKind::Untested, &rounds(0, 1, |_| json!("<redacted>"))), 4);
    assert_eq!(exit_denying(WarningKind::Untested, &rounds(0, 1, |round| json!(round % 2))), 0);
}
