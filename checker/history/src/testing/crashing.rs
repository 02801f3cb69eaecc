//! Random small histories of systems that crash. Each is recorded from a run in which crashes cut operations off and sometimes
//! lose the last ones. Afterwards, an answer may be swapped for another.
//!
//! ```text
//! P0  ├── write 1 ──╳        ├── read 1 ──┤        cut off: it took effect before the crash, after it, or never
//! P1       ├── read 1 ┤ ╳  ├── flush ──┤
//! ```

use super::random::Random;
use crate::history::{Datum, EventKind, Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::spec::SpecKind;

/// The objects that the run works on.
type State = [Vec<i64>; 2];

/// An operation of the run.
struct Step {
    process: i64,
    start: i64,
    end: i64,
    outcome: Outcome,
    /// When it takes effect, if it does.
    moment: Option<i64>,
    did: Did,
}

/// What an operation did, as it is recorded.
struct Did {
    function: Function,
    /// What was done, to which object, and the argument or result.
    micros: Vec<(Function, usize, Option<Datum>)>,
    answer: Option<bool>,
}

impl Did {
    fn one(function: Function, key: usize, value: Option<Datum>) -> Self {
        Self { function, micros: vec![(function, key, value)], answer: None }
    }
}

/// A crash: its time, its target, and whether the last operations are lost.
struct Crash {
    time: i64,
    whom: u64,
    loses: bool,
}

impl Crash {
    fn hits(&self, process: i64) -> bool {
        match self.whom {
            0..3 => true,
            3 => process == 0,
            // Processes 1 and 3 run at replica 1.
            _ => process % 2 == 1,
        }
    }
}

/// A random history of a data type, with this many operations and up to three crashes. The same seed gives the same history.
///
/// # Panics
/// If the type is none of those that are recorded as functions of keys and values.
#[must_use]
pub fn crashing(kind: SpecKind, operations: u64, seed: u64) -> History {
    let mut random = Random::new(seed);
    let mut crashes: Vec<Crash> = (0..random.below(4))
        .map(|_| Crash {
            time: 2 + random.below(3 * operations) as i64,
            whom: random.below(5),
            loses: random.chance(25),
        })
        .collect();
    crashes.sort_by_key(|crash| crash.time);
    let mut steps = intervals(operations, &crashes, &mut random);
    run(kind, &mut steps, &crashes, &mut random);
    if random.chance(25) {
        exchange(&mut steps, &mut random);
    }
    record(kind, &steps, &crashes)
}

/// Who calls when, and when that takes effect.
fn intervals(operations: u64, crashes: &[Crash], random: &mut Random) -> Vec<Step> {
    let mut clocks = [0_i64; 4];
    let mut steps: Vec<Step> = (0..operations)
        .map(|_| {
            let process = random.below(4) as i64;
            let clock = &mut clocks[process as usize];
            let start = *clock + random.below(4) as i64;
            let end = start + random.below(6) as i64;
            let crash =
                crashes.iter().find(|crash| start < crash.time && crash.time < end && crash.hits(process));
            // Now and then an answer comes in spite of the crash, or none comes without one.
            let is_answered = random.chance(if crash.is_some() { 10 } else { 92 });
            *clock = match crash {
                Some(crash) if !is_answered => crash.time,
                _ => end,
            };
            let longest = if is_answered {
                end - start + 1
            } else {
                [crash.map_or(end, |crash| crash.time) - start, 12][random.below(2) as usize]
            };
            let moment = start + random.below(longest.max(1) as u64) as i64;
            let outcome = if is_answered { Outcome::Ok } else { Outcome::Info };
            let moment = (is_answered || random.chance(65)).then_some(moment);
            Step { process, start, end, outcome, moment, did: Did::one(Function::Sync, 0, None) }
        })
        .collect();
    steps.sort_by_key(|step| (step.start, step.end));
    steps
}

/// Lets everything happen at its moment, and writes down the answers.
fn run(kind: SpecKind, steps: &mut [Step], crashes: &[Crash], random: &mut Random) {
    let mut order: Vec<usize> = (0..steps.len()).collect();
    order.sort_by_key(|&step| steps[step].moment.unwrap_or(i64::MAX));
    let (mut now, mut next) = (State::default(), 0);
    // The states that a crash may go back to.
    let mut since = vec![now.clone()];
    let mut crashes = crashes.iter().peekable();
    for step in order {
        let step = &mut steps[step];
        while let Some(crash) = crashes.next_if(|crash| step.moment.is_none_or(|moment| crash.time <= moment))
        {
            if crash.loses {
                now = since.swap_remove(random.below(since.len() as u64) as usize);
            }
            since = vec![now.clone()];
        }
        let mut after = now.clone();
        step.did = if random.chance(12) {
            Did::one(Function::Sync, 0, None)
        } else {
            next += 1;
            act(kind, step.process, &mut after, next, random)
        };
        if step.moment.is_none() {
            continue;
        }
        now = after;
        // An answered flush usually keeps its promise.
        if step.did.function == Function::Sync && step.outcome == Outcome::Ok && random.chance(85) {
            since.clear();
        }
        since.push(now.clone());
    }
}

/// Something that a process may do now; `fresh` is a value that nobody used.
fn act(kind: SpecKind, process: i64, now: &mut State, fresh: i64, random: &mut Random) -> Did {
    let key = usize::from(random.chance(25));
    let value = if random.chance(80) { fresh } else { 1 + random.below(2) as i64 };
    let choice = random.below(100);
    let object = &mut now[key];
    let int = |value: Option<&i64>| Some(value.map_or(Datum::Null, |&value| Datum::Int(value)));
    let list = |values: &[i64]| Some(Datum::List(values.iter().map(|&value| Datum::Int(value)).collect()));
    match kind {
        SpecKind::Register | SpecKind::MultiRegister => match choice {
            0..45 => Did::one(Function::Read, key, int(object.last())),
            45..75 => {
                *object = vec![value];
                Did::one(Function::Write, key, int(Some(&value)))
            }
            _ if kind == SpecKind::Register => {
                let old = (Function::Read, key, int(object.last()));
                *object = vec![value];
                let micros = vec![old, (Function::Write, key, int(Some(&value)))];
                Did { function: Function::Cas, micros, answer: None }
            }
            _ => {
                let reads = choice.is_multiple_of(2);
                let first = if reads { now[0].last().copied() } else { Some(value) };
                let function = if reads { Function::Read } else { Function::Write };
                if !reads {
                    now[0] = vec![value];
                }
                now[1] = vec![value];
                let micros =
                    vec![(function, 0, int(first.as_ref())), (Function::Write, 1, int(Some(&value)))];
                Did { function: Function::Txn, micros, answer: None }
            }
        },
        SpecKind::Counter if choice < 50 => {
            let amount = 1 + random.below(3) as i64;
            *object = vec![object.last().unwrap_or(&0) + amount];
            Did::one(Function::Inc, key, int(Some(&amount)))
        }
        SpecKind::Counter => Did::one(Function::Read, key, int(Some(object.last().unwrap_or(&0)))),
        SpecKind::AppendList if choice < 50 => {
            object.push(value);
            Did::one(Function::Append, key, int(Some(&value)))
        }
        SpecKind::AppendList => Did::one(Function::Read, key, list(object)),
        SpecKind::Set => {
            let element = 1 + random.below(2) as i64;
            let held = object.iter().position(|&other| other == element);
            let (function, answer) = match (choice, held) {
                (0..40, _) => (Function::Add, held.is_none()),
                (40..70, _) => (Function::Remove, held.is_some()),
                _ => (Function::Contains, held.is_some()),
            };
            match (function, held) {
                (Function::Add, None) => object.push(element),
                (Function::Remove, Some(place)) => drop(object.remove(place)),
                _ => {}
            }
            Did { answer: Some(answer), ..Did::one(function, key, int(Some(&element))) }
        }
        SpecKind::Queue | SpecKind::Stack | SpecKind::PriorityQueue => {
            let (insert, remove) = match kind {
                SpecKind::Queue => (Function::Enqueue, Function::Dequeue),
                SpecKind::Stack => (Function::Push, Function::Pop),
                _ => (Function::Insert, Function::Poll),
            };
            if choice < 55 {
                object.push(value);
                return Did::one(insert, key, int(Some(&value)));
            }
            if kind == SpecKind::PriorityQueue {
                object.sort_unstable();
            }
            let taken = if kind == SpecKind::Queue && !object.is_empty() {
                Some(object.remove(0))
            } else {
                object.pop()
            };
            Did::one(remove, key, int(taken.as_ref()))
        }
        SpecKind::Mutex | SpecKind::Semaphore => {
            let permits = if kind == SpecKind::Mutex { 1 } else { 2 };
            let held = now[0].iter().position(|&holder| holder == process);
            let function = match held {
                Some(place) => {
                    now[0].remove(place);
                    Function::Release
                }
                None if now[0].len() < permits => {
                    now[0].push(process);
                    Function::Acquire
                }
                None => Function::Sync,
            };
            Did::one(function, 0, None)
        }
        kind => panic!("no random runs of a {kind}"),
    }
}

/// Two operations with the same function swap their results. An acquire has none, so it becomes a release.
fn exchange(steps: &mut [Step], random: &mut Random) {
    let one = random.below(steps.len() as u64) as usize;
    if steps[one].did.function == Function::Acquire {
        steps[one].did = Did::one(Function::Release, 0, None);
        return;
    }

    let same = |&other: &usize| other != one && steps[other].did.function == steps[one].did.function;
    if let Some(other) = (0..steps.len()).find(same) {
        let (first, last) = steps.split_at_mut(one.max(other));
        std::mem::swap(&mut first[one.min(other)].did, &mut last[0].did);
    }
}

fn record(kind: SpecKind, steps: &[Step], crashes: &[Crash]) -> History {
    let mut builder = HistoryBuilder::new();
    builder.set_spec(kind.name());
    if kind == SpecKind::Semaphore {
        let permits = builder.int(2);
        builder.set_initial(permits);
    }
    for crash in crashes {
        let event = match crash.whom {
            0..3 => EventKind::Crash,
            3 => EventKind::ProcessCrash(builder.process_int(0)),
            _ => {
                let name = builder.int(1);
                EventKind::ReplicaCrash(builder.replica(name))
            }
        };
        builder.push_event(event, Some(crash.time));
    }
    for step in steps {
        let process = builder.process_int(step.process);
        let micro = |(function, key, value): &(Function, usize, Option<Datum>)| {
            if function.is_sync() {
                let lock = builder.text("L");
                return Micro::sync(*function, builder.lock(lock));
            }
            let key = builder.key_text(["x", "y"][*key]);
            let value = value.as_ref().map_or(Value::ABSENT, |value| builder.datum(value));
            Micro::new(*function, key, value)
        };
        let micros: Vec<Micro> = step.did.micros.iter().map(micro).collect();
        let is_answered = step.outcome == Outcome::Ok;
        let operation = Operation {
            outcome: step.outcome,
            answer: step.did.answer.filter(|_| is_answered),
            start: Some(step.start),
            end: is_answered.then_some(step.end),
            ..Operation::new(process, step.did.function, &micros)
        };
        let op = builder.push(&operation).expect("well formed");
        let name = builder.int(step.process % 2);
        let replica = builder.replica(name);
        builder.set_replica(op, replica);
    }
    builder.finish().expect("the clocks keep each process's operations apart")
}
