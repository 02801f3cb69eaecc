//! Which promises fit a log, and which procedure checks each.

use crate::links::Links;
use crate::log::{Action, Log, NONE};
use crate::messages::{self, Messages};
use crate::promise::{Promise, Promises, Topic};
use crate::verdict::{Checked, Halt, Options, ProtocolDecision, ProtocolJudgement, Unfit, Violation};
use crate::{checkpoints, commit, election, exclusion, schedule, wal};
use rustc_hash::FxHashSet;

/// Whether a log has the events that a promise is about.
///
/// # Errors
/// If the log lacks these events. The text says what is missing.
pub fn applies(log: &Log, promise: Promise) -> Result<(), Unfit> {
    let has_snapshots = || log.checkpoints().any(|event| log[event].subject != NONE);
    let (has, what) = match (promise, promise.topic()) {
        (_, Topic::Delivery) => (log.has_messages(), "messages with names"),
        (Promise::Vector, _) => (!log.vectors.is_empty(), "vector clocks"),
        (Promise::BroadcastVector, _) => {
            (!log.vectors.is_empty() && log.has_messages(), "messages with names and vector clocks")
        }
        (_, Topic::Clocks) => {
            (!log.clocks.is_empty() && log.has_messages(), "messages with names and Lamport clocks")
        }
        (_, Topic::Recovery) => (log.has(Action::Update), "updates of a write-ahead log"),
        (_, Topic::Election) => (log.has(Action::Lead) || log.has(Action::Act), "leaders"),
        (Promise::RequestOrder, _) => (log.has(Action::Request), "requests"),
        (_, Topic::Exclusion) => (log.has(Action::Enter), "processes that enter a critical section"),
        (_, Topic::Schedule) => (log.is_schedule(), "steps such as r1(A) w2(A) c2"),
        (_, Topic::Commit) => (log.has_commits(), "votes and decisions"),
        (Promise::TransitlessSnapshots, _) => {
            (has_snapshots() && log.has_messages(), "snapshots and messages with names")
        }
        (Promise::ConsistentSnapshots, _) if has_snapshots() => (true, ""),
        (_, Topic::Checkpoints) => (
            (log.has_messages() || !log.vectors.is_empty()) && log.checkpoints().next().is_some(),
            "checkpoints of processes with messages or vector clocks",
        ),
        (_, Topic::Timestamps) => (false, "transactions with a \"commit_ts\""),
    };
    if has {
        Ok(())
    } else {
        Err(Unfit(format!("{} is about {what}, and this history has none", promise.name())))
    }
}

/// The default promises of a log: its own claims, and the promises of every protocol with such events.
#[must_use]
pub fn usual(log: &Log) -> Promises {
    use Promise::{
        AtMostOnce, AtomicCommit, ConsistentSnapshots, Exclusion, Fencing, GrowingTerms, Lamport, OneLeader,
        Recovery, Vector, WriteAhead,
    };
    let is_usual = |promise: &Promise| match promise {
        Vector if log.claims.contains(Promise::BroadcastVector) => false,
        Fencing => log.has(Action::Act),
        _ => applies(log, *promise).is_ok(),
    };
    let all = [
        AtMostOnce,
        Lamport,
        Vector,
        WriteAhead,
        Recovery,
        OneLeader,
        GrowingTerms,
        Fencing,
        Exclusion,
        AtomicCommit,
        ConsistentSnapshots,
    ];
    all.into_iter().filter(is_usual).chain(log.claims.iter()).collect()
}

/// Checks whether a log keeps all of some promises. The [crate](crate) has an example.
///
/// # Errors
/// If a promise does not [apply](applies), or an event lacks what the promise is about.
///
/// # Complexity
/// O(n log n) for n events. Causal order, total order, vector clocks, snapshots and the votes in messages also grow with the number of processes. View
/// serializability is NP-complete.
pub fn check(log: &Log, promises: Promises, options: &Options<'_>) -> Result<ProtocolJudgement, Unfit> {
    promises.iter().try_for_each(|promise| applies(log, promise))?;
    let mut run =
        Run { log, promises, options, messages: None, links: None, order: Vec::new(), notes: Vec::new() };
    let mut vacuous = true;
    let checked = promises.iter().try_for_each(|promise| {
        vacuous &= !run.check(promise).map_err(|halt| (promise, halt))?;
        Ok(())
    });
    vacuous &= checked.is_ok();
    let (verdict, reason) = match checked {
        Ok(()) => (ProtocolDecision::Consistent(run.order), None),
        Err((promise, Halt::Broken(mut events, reason))) => {
            let mut seen = FxHashSet::from_iter([NONE]);
            events.retain(|&event| seen.insert(event));
            let text = reason.sentence(log, &events);
            (ProtocolDecision::Violated(Violation { promise, events, text }), Some(reason))
        }
        Err((_, Halt::Stopped)) => (ProtocolDecision::Unknown, None),
        Err((_, Halt::Unfit(unfit))) => return Err(unfit),
    };
    let mut seen = FxHashSet::default();
    run.notes.retain(|note| seen.insert(note.clone()));
    Ok(ProtocolJudgement { verdict, reason, vacuous, notes: run.notes })
}

/// State that the checks of several promises share.
struct Run<'a> {
    log: &'a Log,
    promises: Promises,
    options: &'a Options<'a>,
    messages: Option<Messages<'a>>,
    links: Option<Links<'a>>,
    order: Vec<u32>,
    notes: Vec<String>,
}

impl Run<'_> {
    /// Checks one promise. Returns whether any event could have broken it.
    fn check(&mut self, promise: Promise) -> Checked<bool> {
        let (log, notes) = (self.log, &mut self.notes);
        self.options.go_on()?;
        match promise.topic() {
            Topic::Delivery | Topic::Clocks => {
                let messages = match &mut self.messages {
                    Some(messages) => messages,
                    none => none.insert(Messages::of(log, self.promises.contains(Promise::Uniform))?),
                };
                messages::check(messages, promise, self.options, notes)
            }
            Topic::Recovery => wal::check(log, promise, notes),
            Topic::Election => election::check(log, promise, notes),
            Topic::Exclusion => exclusion::check(log, promise, notes),
            Topic::Schedule => {
                if let Some(order) = schedule::check(log, promise, self.options, notes)? {
                    self.order = order;
                }
                Ok(true)
            }
            topic @ (Topic::Commit | Topic::Checkpoints) => {
                let links = match &mut self.links {
                    Some(links) => links,
                    none => none.insert(Links::of(log, self.options)?),
                };
                let check = if topic == Topic::Commit { commit::check } else { checkpoints::check };
                check(links, promise, self.options, notes)
            }
            Topic::Timestamps => unreachable!("it applies to no log"),
        }
    }
}
