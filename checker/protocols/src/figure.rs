//! Pictures as data: space-time diagrams, and precedence graphs. Reports draw them.

use crate::log::{Action, Log, NONE};
use crate::messages::Messages;
use crate::schedule;
use std::collections::BTreeMap;
use tribunal_base::sort::Sort;

/// The most events that are shown of a violation, and of a whole log.
const NAMED: usize = 24;
const FIRST: usize = 120;
/// A log of at most this many events is shown in full with its violation.
const SHORT: usize = 14;
/// The most transactions in a graph that is still readable.
const NODES: usize = 12;

/// Some events of a log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Figure {
    /// The processes.
    pub lanes: Vec<String>,
    /// The events, each after those that happened before it.
    pub marks: Vec<Mark>,
    /// How many events of the log are not shown.
    pub left_out: usize,
    /// For a schedule: the precedence graph of the steps that are shown.
    pub conflicts: Vec<Conflict>,
}

/// An event in a figure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mark {
    /// The place of its process in [`Figure::lanes`].
    pub lane: usize,
    /// Its location in the input: `line 7`.
    pub place: String,
    /// What happened: `p1 sent m1`.
    pub sentence: String,
    /// Its logical clock, or nothing.
    pub clock: String,
    /// The marks from which a message leads here.
    pub from: Vec<usize>,
    /// It breaks the promise.
    pub is_wrong: bool,
    /// It is a part of the violation, or there is no violation.
    pub matters: bool,
}

/// An edge of a precedence graph.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Conflict {
    /// The lane of the transaction that came first.
    pub from: usize,
    /// The lane of the other one.
    pub to: usize,
    /// The items on which they conflict.
    pub items: Vec<String>,
    /// It is a part of the violation.
    pub is_wrong: bool,
}

impl Figure {
    /// The figure of a violation's events. If no events are given, it shows the beginning of the log.
    ///
    /// # Complexity
    /// O(n log n) for a log of n events.
    #[must_use]
    pub fn of(log: &Log, violation: &[u32]) -> Self {
        Self::with_numbers(log, violation).0
    }

    /// The figure, the event of each mark, and the process of each lane.
    pub(crate) fn with_numbers(log: &Log, violation: &[u32]) -> (Self, Vec<u32>, Vec<u32>) {
        let named = &violation[..violation.len().min(NAMED)];
        let is_shown = |event: &u32| named.is_empty() || log.events.len() <= SHORT || named.contains(event);
        let mut shown: Vec<u32> = order(log).into_iter().filter(is_shown).take(FIRST).collect();
        sort_by_time_around_crashes(log, &mut shown);
        let (ranks, mut processes) =
            (log.ranks(), shown.iter().map(|&event| log[event].process).collect::<Vec<_>>());
        processes.sort_by_rank_of(|&process| ranks.get(process as usize).copied().unwrap_or(NONE));
        processes.dedup();
        let lane =
            |event: u32| processes.iter().position(|&one| one == log[event].process).expect("it is shown");
        let mark = |&event: &u32| Mark {
            lane: lane(event),
            place: if log.is_schedule() { format!("step {}", event + 1) } else { log.place(event) },
            sentence: log.did(event),
            clock: log.clock_text(event),
            from: (0..shown.len()).filter(|&at| leads(log, &shown, shown[at], event)).collect(),
            is_wrong: named.first() == Some(&event),
            matters: named.is_empty() || named.contains(&event),
        };
        let figure = Self {
            lanes: processes.iter().map(|&process| log.called(process)).collect(),
            marks: shown.iter().map(mark).collect(),
            left_out: log.events.len() - shown.len(),
            conflicts: if processes.len() <= NODES {
                conflicts(log, &shown, named, &lane)
            } else {
                Vec::new()
            },
        };
        (figure, shown, processes)
    }
}

/// Orders all events by their messages, or else by their vectors, or else by their times.
fn order(log: &Log) -> Vec<u32> {
    if log.has_messages() {
        return Messages::of(log, false).map_or_else(|_| log.ids().collect(), |messages| messages.order);
    }
    let mut reached = BTreeMap::new();
    let key = |event: u32| {
        let sum = log.vector(event).map(|vector| vector.iter().map(|entry| i64::from(entry.1)).sum());
        // Wrong clocks must not change the order of a process.
        let reached = reached.entry(log[event].process).or_insert(i64::MIN);
        *reached = sum.unwrap_or(log.span(event).0).max(*reached);
        (*reached, event)
    };
    let mut keyed: Vec<(i64, u32)> = log.ids().map(key).collect();
    if !log.has(Action::Update) {
        keyed.sort_by_rank();
    }
    keyed.into_iter().map(|pair| pair.1).collect()
}

/// The line of a crash need not be its place. So the events are sorted by time, unless that would reverse a process or a message.
fn sort_by_time_around_crashes(log: &Log, shown: &mut [u32]) {
    let is_outage = |event: u32| matches!(log[event].action, Action::Crash | Action::Recover);
    let has_place = |event: u32| log.time(event).is_some() || log[event].action == Action::End;
    let has_outage = shown.iter().any(|&event| is_outage(event));
    if log.has(Action::Update) || !has_outage || !shown.iter().all(|&event| has_place(event)) {
        return;
    }

    let start = |event: u32| log.time(event).map_or(i64::MAX, |time| time.0);
    let must_precede = |a: u32, b: u32| {
        a < b && log[a].process == log[b].process && !is_outage(a) && !is_outage(b) || leads(log, shown, a, b)
    };
    if !shown.iter().any(|&a| shown.iter().any(|&b| start(a) > start(b) && must_precede(a, b))) {
        tribunal_base::sort::by_key(shown, start);
    }
}

/// Whether an arrow leads from one event to another. Without messages the vectors decide, and no other shown event may lie
/// between the two.
fn leads(log: &Log, shown: &[u32], from: u32, to: u32) -> bool {
    let knows = |later: u32, earlier: u32| {
        let process = log[earlier].process;
        later != earlier && (1..=log.entry(later, process)).contains(&log.entry(earlier, process))
    };
    log[from].process != log[to].process
        && match log.has_messages() {
            true => {
                log[from].action.sends() && log[to].action.receives() && log[from].subject == log[to].subject
            }
            false => {
                knows(to, from) && !shown.iter().any(|&between| knows(to, between) && knows(between, from))
            }
        }
}

fn conflicts(log: &Log, shown: &[u32], named: &[u32], lane: &dyn Fn(u32) -> usize) -> Vec<Conflict> {
    let steps: Vec<u32> = schedule::steps(log).into_iter().filter(|step| shown.contains(step)).collect();
    let mut edges = BTreeMap::new();
    for (at, &a) in steps.iter().enumerate() {
        for &b in steps[at..].iter().filter(|&&b| log[a].subject == log[b].subject && lane(a) != lane(b)) {
            if [a, b].iter().any(|&step| log[step].action == Action::Write) {
                let (from, to) = (lane(a), lane(b));
                let edge = edges.entry((from, to)).or_insert(Conflict {
                    from,
                    to,
                    items: Vec::new(),
                    is_wrong: false,
                });
                edge.is_wrong |= named.contains(&a) && named.contains(&b);
                if !edge.items.contains(&log.what(a)) {
                    edge.items.push(log.what(a));
                }
            }
        }
    }
    edges.into_values().collect()
}
