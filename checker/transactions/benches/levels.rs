//! Measures each level: `cargo bench -p tribunal-transactions --bench levels -- [SHAPE] [OPERATIONS] [LEVEL] [untimed]`. With
//! `text` as the level, it writes the history for other checkers (`peers.sh` beside this file).
//!
//! The histories come from a store that runs one transaction after the other: 10 operations each, 100 sessions, 1,000 keys.
//! Shapes: `blind` (registers are written without a read), `updates` (each write reads its key first), `lists` (appends),
//! `snapshots` (registers of a store that is snapshot isolated, but not serializable), `causal` (a store that is only causal).

use std::io::Write as _;
use std::time::Instant;
use tribunal_tiers::Random;
use tribunal_transactions::engine::{IsolationDecision, Limits, Trial};
use tribunal_transactions::history::{Builder, History, NIL, TransactionOutcome};
use tribunal_transactions::level::Level;

const SESSIONS: usize = 100;
const KEYS: usize = 1000;
const LENGTH: usize = 10;

#[derive(Clone, Copy)]
enum Step {
    Read(usize, u64),
    Write(usize, u64),
    Append(usize, u64),
    /// A prefix of the list, with this length.
    ReadList(usize, usize),
}

struct Transaction {
    session: usize,
    times: (i64, i64),
    steps: Vec<Step>,
}

/// Builds the history in the order of the calls, as recorders do.
fn record(mut transactions: Vec<Transaction>, lists: &[Vec<u64>], timed: bool) -> History {
    transactions.sort_by_key(|transaction| transaction.times.0);
    let mut builder = Builder::new();
    for Transaction { session, times, steps } in &transactions {
        builder.begin(*session as u32, TransactionOutcome::Committed, timed.then_some(*times));
        for step in steps {
            match *step {
                Step::Read(key, value) => builder.read(key as u32, value),
                Step::Write(key, value) => builder.write(key as u32, value),
                Step::Append(key, value) => builder.append(key as u32, value),
                Step::ReadList(key, length) => _ = builder.read_list(key as u32, &lists[key][..length]),
            }
        }
    }
    builder.finish().expect("a well-formed history")
}

/// The transactions take place one after the other; sessions overlap.
fn run(shape: &str, operations: usize, timed: bool) -> History {
    let mut random = Random(7);
    let mut state = vec![NIL; KEYS];
    let mut lists: Vec<Vec<u64>> = vec![Vec::new(); KEYS];
    // Lists have a maximum length, as in test harnesses.
    let mut name: Vec<usize> = (0..KEYS).collect();
    let mut free = vec![0_i64; SESSIONS];
    let mut transactions = Vec::new();
    let mut value = 0;
    for at in 0..operations / LENGTH {
        let now = at as i64 * 10;
        let ready: Vec<usize> = (0..SESSIONS).filter(|&session| free[session] <= now).collect();
        let session = ready[random.index(ready.len())];
        let times = ((now - random.index(300) as i64).max(free[session]), now + random.index(300) as i64);
        free[session] = times.1 + 1;
        let mut steps = Vec::with_capacity(LENGTH);
        while steps.len() < LENGTH {
            let key = random.index(KEYS);
            let writes = random.index(2) == 0;
            value += 1;
            if shape == "lists" {
                let list = &mut lists[name[key]];
                if writes {
                    list.push(value);
                    steps.push(Step::Append(name[key], value));
                } else {
                    steps.push(Step::ReadList(name[key], list.len()));
                }
                if list.len() == 256 {
                    name[key] = lists.len();
                    lists.push(Vec::new());
                }
                continue;
            }
            if !writes || shape == "updates" {
                steps.push(Step::Read(key, state[key]));
            }
            if writes {
                state[key] = value;
                steps.push(Step::Write(key, value));
            }
        }
        transactions.push(Transaction { session, times, steps });
    }
    record(transactions, &lists, timed)
}

/// Each transaction reads a snapshot that may be 30 commits old, and writes keys that nobody has written since. With `causal`,
/// there is no check for such conflicts, and a session sees its own writes.
fn snapshots(operations: usize, causal: bool, timed: bool) -> History {
    let mut random = Random(7);
    // The versions of each key: time, writer and value.
    let mut versions: Vec<Vec<(usize, usize, u64)>> = vec![vec![(0, SESSIONS, NIL)]; KEYS];
    // For each session: the commit up to which it has seen everything, and its own last commit.
    let (mut seen, mut last) = (vec![0_usize; SESSIONS], vec![0_usize; SESSIONS]);
    let mut transactions = Vec::new();
    let mut value = 0;
    for at in 1..=operations / LENGTH {
        let snapshot = at.saturating_sub(1 + random.index(30));
        // A session that has seen a later state waits.
        let known = if causal { &seen } else { &last };
        let ready: Vec<usize> = (0..SESSIONS).filter(|&session| known[session] <= snapshot).collect();
        let session = ready[random.index(ready.len())];
        let times = (last[session].max(snapshot) as i64 * 10 + 1, at as i64 * 10);
        (seen[session], last[session]) = (snapshot, at);
        let mut steps = Vec::with_capacity(LENGTH);
        for _ in 0..LENGTH {
            let key = random.index(KEYS);
            let of = &mut versions[key];
            if random.index(2) == 0 && (causal || of[of.len() - 1].0 <= snapshot) {
                value += 1;
                of.push((at, session, value));
                steps.push(Step::Write(key, value));
            } else if of[of.len() - 1].0 != at {
                let sees =
                    |&&(when, by, _): &&(usize, usize, u64)| when <= snapshot || causal && by == session;
                steps.push(Step::Read(key, of.iter().rev().find(sees).map_or(NIL, |version| version.2)));
            }
        }
        transactions.push(Transaction { session, times, steps });
    }
    record(transactions, &[], timed)
}

/// Writes a history of registers in the format of Plume, PolySI and AWDIT. They need writes for the initial state.
fn write(history: &History) {
    let mut out = std::io::BufWriter::new(std::io::stdout().lock());
    let mut line = |operation: &str, key: u32, value: u64, session: u32, transaction: u32| {
        writeln!(out, "{operation}({key},{value},{session},{transaction})").expect("room for the text");
    };
    for key in 0..history.keys() {
        line("w", key, 0, 0, 0);
    }
    for transaction in history.transactions() {
        for op in history.ops(transaction) {
            let value = op.value().filter(|&value| value != NIL).unwrap_or(0);
            let operation = if op.writes() { "w" } else { "r" };
            line(operation, op.key, value, history.session(transaction) + 1, transaction + 1);
        }
    }
}

fn main() {
    let arguments: Vec<String> =
        std::env::args().skip(1).filter(|argument| !argument.starts_with("--")).collect();
    let shapes = arguments.first().map_or(vec!["updates", "lists", "blind"], |shape| vec![shape.as_str()]);
    let operations = arguments.get(1).and_then(|count| count.parse().ok()).unwrap_or(100_000);
    let levels: Vec<Level> = match arguments.get(2).filter(|name| !["all", "text"].contains(&name.as_str())) {
        Some(names) => names.split(',').map(|name| Level::from_name(name).expect("a level")).collect(),
        None => Level::ALL.to_vec(),
    };
    let timed = arguments.get(3).is_none_or(|times| times != "untimed");
    for shape in shapes {
        let history = match shape {
            "snapshots" | "causal" => snapshots(operations, shape == "causal", timed),
            _ => run(shape, operations, timed),
        };
        if arguments.get(2).is_some_and(|wanted| wanted == "text") {
            write(&history);
            continue;
        }
        let begin = Instant::now();
        let trial = Trial::new(&history).expect("distinct elements");
        println!("{shape}, {operations} operations: sources {:.3} s", begin.elapsed().as_secs_f64());
        for &level in &levels {
            let begin = Instant::now();
            let verdict = match trial.judge(level, Limits { work: Some(1 << 34), ..Limits::default() }) {
                IsolationDecision::Consistent(_) => "consistent".into(),
                IsolationDecision::Violated(violation) => format!("VIOLATED {}", violation.anomaly),
                IsolationDecision::Unknown(why) => format!("unknown: {why}"),
            };
            println!("  {level:<45} {:.3} s  {verdict}", begin.elapsed().as_secs_f64());
        }
    }
}
