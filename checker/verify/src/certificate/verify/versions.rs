//! Evidence about a versioned store. An order is replayed on a plain store. A contradiction is enumerated if that is possible.

use super::Verification;
use crate::evidence::{Certificate, Refutation, Witness};
use crate::history::{Clash, Function, OpId, Outcome};
use tribunal_versions::log::{self, Log, Rejection};
use tribunal_versions::stream::{self as streams, Stream};
use tribunal_versions::{History, Limits, naive, refute, verify};

/// The most operations whose orders are enumerated.
const FEW: usize = 8;

pub(super) fn check(store: &History, certificate: &Certificate) -> Verification {
    check_by(
        certificate,
        store.len() <= FEW,
        &Checks {
            verify: &|order| verify(store, order),
            refute: &|operations, revision| refute(store, operations, revision),
            is_consistent: &|| naive::consistent(store),
        },
    )
}

pub(super) fn stream(stream: &Stream, certificate: &Certificate) -> Verification {
    check_by(
        certificate,
        stream.len() <= FEW,
        &Checks {
            verify: &|order| streams::verify(stream, order),
            refute: &|operations, place| {
                let by_replay = |why| {
                    if streams::has_no_order(stream) { Ok("no order is left".into()) } else { Err(why) }
                };
                streams::refute(stream, operations, place).or_else(by_replay)
            },
            is_consistent: &|| streams::consistent(stream),
        },
    )
}

/// Returns why operations and a revision contradict the certain facts, or an error if they do not.
type Refute<'c> = &'c dyn Fn(&[usize], i64) -> Result<String, String>;

/// The functions that check evidence about a store whose results show their order.
struct Checks<'c> {
    /// Whether an order explains everything.
    verify: &'c dyn Fn(&[usize]) -> Result<(), String>,
    /// Whether operations and a revision contradict what is certain.
    refute: Refute<'c>,
    /// Whether any order explains everything: exponential.
    is_consistent: &'c dyn Fn() -> bool,
}

fn check_by(certificate: &Certificate, few: bool, checks: &Checks<'_>) -> Verification {
    let indices = |operations: &[OpId]| operations.iter().map(|op| op.index()).collect::<Vec<usize>>();
    match certificate {
        Certificate::Witness(Witness::View(view)) => match (checks.verify)(&indices(view)) {
            Ok(()) => Verification::Verified,
            Err(why) => Verification::Refuted(why),
        },
        Certificate::Witness(Witness::Omitted) => {
            Verification::Unverified("the evidence was too large to be written down".into())
        }
        Certificate::Refutation(Refutation::Versions { operations, revision, .. }) => {
            match (checks.refute)(&indices(operations), *revision) {
                Ok(_) => Verification::Verified,
                Err(_) if few && (checks.is_consistent)() => {
                    Verification::Refuted("there is an order that explains the history".into())
                }
                Err(_) if few => Verification::Verified,
                Err(why) => Verification::Unverified(why),
            }
        }
        _ => Verification::Refuted("this is no evidence about versions".into()),
    }
}

/// Checks that the versions of operations agree with an order of them, if versions count the changes of each key, or all changes.
pub(super) fn agree(history: &crate::history::History, order: &[OpId]) -> Verification {
    let is_right = |together: bool| {
        let mut counted = std::collections::HashMap::new();
        order.iter().all(|&op| {
            let key = history.micros(op).next().map(|micro| (micro.key(), micro.lock()));
            let last = counted.entry(key.filter(|_| !together)).or_insert(None::<(i64, i64)>);
            // It is not always recorded whether an operation changed something. Then it may or may not have made a version.
            let is_told = history.outcome(op) == Outcome::Ok
                && match history.function(op) {
                    Function::Add | Function::Remove => history.answer(op).is_some(),
                    Function::Dequeue | Function::Pop | Function::Poll => history.micro(op).value.is_known(),
                    _ => true,
                };
            let made = i64::from(!history.changed_nothing(op));
            let least = last.map(|(least, most)| (least + if is_told { made } else { 0 }, most + made));
            let fits = match (least, history.version(op)) {
                (Some((least, most)), Some(version)) => {
                    version >= least && (version <= most || history.versions_skip())
                }
                _ => true,
            };
            *last = history.version(op).map(|version| (version, version)).or(least);
            fits
        })
    };
    match is_right(false) || is_right(true) {
        true => Verification::Verified,
        false => Verification::Refuted("the order does not agree with the versions".into()),
    }
}

/// Versions that contradict each other are a violation by themselves.
pub(super) fn clash(clash: Clash, certificate: &Certificate) -> Verification {
    let (Clash::SameVersion(a, b) | Clash::RealTime(a, b) | Clash::Skipped(a, b, _)) = clash;
    match certificate {
        Certificate::Refutation(Refutation::Versions { operations, .. })
            if operations.contains(&a) && operations.contains(&b) =>
        {
            Verification::Verified
        }
        _ => Verification::Refuted(format!("the versions of operations {a} and {b} contradict each other")),
    }
}

/// The offsets of a log are the evidence, and its rules are applied to them. Where several sends may have written a record, the
/// checker proposes one. Only the rules about committed offsets are left to the checker if the log is consistent.
pub(super) fn offsets(log: &Log, certificate: &Certificate) -> Verification {
    match certificate {
        Certificate::Witness(Witness::Logs) => {
            let survey = log::decide(log, &Limits::default());
            match log::verify(log, &survey) {
                _ if !survey.is_complete => {
                    Verification::Unverified("no senders were found for the polled records".into())
                }
                Ok(()) if survey.findings.is_empty() => Verification::Verified,
                Ok(()) => Verification::Refuted("the offsets say otherwise".into()),
                Err(why) => Verification::Refuted(why),
            }
        }
        Certificate::Refutation(Refutation::Versions { operations, .. }) => {
            let operations: Vec<usize> = operations.iter().map(|op| op.index()).collect();
            match log::confirm(log, &operations) {
                Ok(_) => Verification::Verified,
                Err(why @ Rejection::Undecided) => Verification::Unverified(why.to_string()),
                Err(why) => Verification::Refuted(why.to_string()),
            }
        }
        _ => Verification::Refuted("the offsets say otherwise".into()),
    }
}
