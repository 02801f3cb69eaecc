//! Busy runs, disguised by the resolution of each column of times. The exact times are the oracle.

use super::{read, seeds};
use fastrand::Rng;
use serde_json::{Value, json};
use tribunal::report::WarningKind;
use tribunal::{Check, History, Model};
use tribunal_formats::{Mapping, ReadOptions};

const SECOND: i64 = 1_000_000_000;
const UNITS: [(&str, i64); 4] = [("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", SECOND)];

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

        let clear = 2 * (first.resolution + second.resolution);
        assert_order(&history, &calls, clear, &format!("seed {seed}, by {mapping}\n{text}"));
    }
}

/// The history has no order that the exact calls lack, and that of all calls which are `clear` ticks apart.
fn assert_order(history: &History, calls: &[[i64; 3]], clear: i64, context: &str) {
    assert_eq!(history.len(), calls.len());
    for (a, [client, _, end]) in history.ops().zip(calls) {
        for (b, [other, start, _]) in history.ops().zip(calls) {
            let is_right = if client == other {
                (history.program_rank(a) < history.program_rank(b)) == (end < start)
            } else if history.end(a) < history.start(b) {
                end < start
            } else {
                start - end <= clear
            };
            assert!(is_right, "{a:?} and {b:?} with {context}");
        }
    }
}

#[test]
fn a_start_and_an_end_of_one_notation_may_differ_in_resolution() {
    let notations: [fn(i64, usize) -> String; 3] = [
        |time, _| time.to_string(),
        |time, digits| format!("{}.{}", time / SECOND, fraction(time, digits)),
        |time, digits| {
            let seconds = time / SECOND;
            format!("\"2026-01-01T10:{:02}:{:02}.{}Z\"", seconds / 60, seconds % 60, fraction(time, digits))
        },
    ];
    for (seed, mut rng) in seeds() {
        let calls = exact_calls(&mut rng);
        let notation = rng.choice(notations).unwrap();
        let digits = rng.choice([[9, 6], [6, 3], [9, 3], [3, 6], [3, 9]]).unwrap();
        let ticks = digits.map(|digits| 10_i64.pow(9 - digits as u32));
        let coarse = ticks[0].max(ticks[1]);
        // Few calls, or calls within one tick, do not show a resolution.
        if calls.len() < 100 || calls[calls.len() - 1][2] - calls[0][1] < 10 * coarse {
            continue;
        }

        let text = String::from_iter(calls.iter().map(|&[client, start, end]| {
            let start = notation(start - start % ticks[0], digits[0]);
            let end = notation(end - end % ticks[1], digits[1]);
            format!(
                "{{\"process\":{client},\"f\":\"read\",\"value\":null,\"start\":{start},\"end\":{end}}}\n"
            )
        }));
        let history = read(&text, &ReadOptions::new()).history;
        let history = history.unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        assert_order(&history, &calls, 4 * coarse, &format!("seed {seed}\n{text}"));
    }
}

/// The first decimal places of a time in seconds.
fn fraction(time: i64, digits: usize) -> String {
    format!("{:09}", time % SECOND)[..digits].into()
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

/// A call of a client of its own.
#[derive(Clone, Copy)]
struct TickedCall {
    is_write: bool,
    key: u8,
    start: u64,
    end: u64,
}

#[test]
fn a_clock_is_coarse_exactly_if_a_third_of_the_reads_are_tied() {
    let mut coarse = 0;
    for seed in 0..60 {
        let mut rng = Rng::with_seed(seed);
        let mut calls = Vec::new();
        let mut text = String::new();
        for process in 0..rng.usize(30..120) {
            let start = rng.u64(..5 + seed);
            let call =
                TickedCall { is_write: rng.bool(), key: rng.u8(..3), start, end: start + rng.u64(..3) };
            let f = if call.is_write { "write" } else { "read" };
            let line = json!({"process": process, "f": f, "key": call.key, "value": process, "start": start, "end": call.end});
            text += &format!("{line}\n");
            calls.push(call);
        }

        let reads_with = |fits: fn(u64, u64) -> bool| {
            let has_write = |read: &&TickedCall| {
                calls
                    .iter()
                    .any(|write| write.is_write && write.key == read.key && fits(write.end, read.start))
            };
            calls.iter().filter(|call| !call.is_write).filter(has_write).count()
        };
        let tied = reads_with(|end, start| end == start);
        let reads = reads_with(|end, start| end <= start);
        let is_coarse = tied >= 6 && 3 * tied >= reads;
        coarse += usize::from(is_coarse);

        let said = crate::support::pipe_in(std::path::Path::new("."), &["inspect", "-"], &text).out;
        assert_eq!(said.contains("[coarse-clock]"), is_coarse, "{said}");
        assert_eq!(said.contains(&format!("whether {tied} of {reads} reads")), is_coarse, "{said}");
    }
    assert!((10..50).contains(&coarse), "{coarse}");
}
