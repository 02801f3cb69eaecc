//! Claims about a system that reports its own order: in revisions, offsets, tails, versions or timestamps, or in the events of a
//! protocol. The fast check is repeated for its violation as data, and nothing is searched.

mod log;
mod store;
mod stream;

use super::{Claims, row};
use crate::minimise::{Numbered, Smallest};
use crate::subject::{SHOWN, Subject};
use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_checker::engine::{TimestampFault as Kind, timestamp_fault};
use tribunal_checker::history::{Clash, History, OpId};
use tribunal_checker::isolation::Stamped;
use tribunal_checker::model::Model;
use tribunal_checker::protocols::{Log, Options, Promise, ProtocolDecision, check};
use tribunal_claims::{
    At, Claim, RecordedVersion, Reported, Series, Timeline, TimestampBreach, TimestampFault, VersionClash,
    VersionFault, misread,
};

/// What a diagram shows.
struct Scene {
    /// The wrong operation comes first.
    shown: Vec<usize>,
    series: Series,
    /// The result of the wrong operation is part of the row.
    counts_wrong: bool,
}

/// Finds the claims if the refutation is of such a system. Returns whether it is.
pub(crate) fn find(
    subject: Subject<'_>,
    refutation: &Refutation,
    smallest: &Smallest,
    claims: &mut Claims<'_>,
) -> bool {
    let history = subject.history;
    match (refutation, history.protocol()) {
        (&Refutation::OneStep { kind: OneStep::Impossible, read: operation, .. }, _) => {
            let reason = history.impossible(operation).unwrap_or_default().to_owned();
            claims.show([At::first(operation)]);
            claims.assert(Claim::Reported(Reported::Impossible { operation, reason }));
        }
        (Refutation::Promise { .. }, Some(log)) => protocol(subject, log, smallest, claims),
        (Refutation::Promise { violation, operations }, None) => {
            timestamps(history, violation.promise, operations, claims);
            plain(subject, operations, claims);
        }
        (Refutation::Versions { operations, revision, .. }, _) => {
            let scene = numbered(history, smallest.numbered.as_ref(), claims);
            if claims.kept().is_empty() && history.is_picture() {
                claims.assert(Claim::Reported(Reported::Contradiction {
                    operations: operations.clone(),
                    position: *revision,
                }));
            }
            match scene {
                Some(scene) => draw(history, scene, claims),
                None => plain(subject, operations, claims),
            }
        }
        _ => return false,
    }
    true
}

fn protocol(subject: Subject<'_>, log: &Log, smallest: &Smallest, claims: &mut Claims<'_>) {
    let Model::Protocol(promises) = subject.model.on(subject.history) else { return };
    let meter = tribunal_checker::limits::Meter::start(&smallest.limits);
    let options = Options { settle: smallest.settle, stop: &|| meter.check().is_err() };

    match check(log, promises, &options).map(|report| (report.verdict, report.reason)) {
        Ok((ProtocolDecision::Violated(found), Some(why))) => {
            let promise = found.promise.name().to_owned();
            claims.assert(Claim::Reported(Reported::Protocol { promise, events: found.events, why }));
        }
        _ => claims.give_up(),
    }
}

/// Claims the violation of a store, a log, a stream, or of the versions of operations.
fn numbered(history: &History, found: Option<&Numbered>, claims: &mut Claims<'_>) -> Option<Scene> {
    Some(match found {
        Some(Numbered::Store(found)) => store::claim(history, history.store()?, found, claims),
        Some(Numbered::Log(findings)) => log::claim(history, history.log()?, findings, claims)?,
        Some(Numbered::Stream(found)) => stream::claim(history.stream()?, found, claims),
        None => {
            let recorded = |version| RecordedVersion::of(history, version);
            let (first, second, fault) = match history.settled()?.err()? {
                Clash::SameVersion(first, second) => (first, second, VersionFault::Same),
                Clash::RealTime(first, second) => (first, second, VersionFault::RealTime),
                Clash::Skipped(first, second, version) => {
                    (first, second, VersionFault::Skipped { version: recorded(version) })
                }
            };
            let clash = VersionClash {
                first: (first, recorded(history.version(first)?)),
                second: (second, recorded(history.version(second)?)),
                fault,
            };
            claims.assert(Claim::Reported(Reported::Versions(clash)));
            Scene { shown: vec![second.index(), first.index()], series: Series::Version, counts_wrong: true }
        }
    })
}

fn draw(history: &History, scene: Scene, claims: &mut Claims<'_>) {
    let mut shown: Vec<OpId> = Vec::new();
    for op in scene.shown.into_iter().map(OpId::from_index) {
        if shown.len() < SHOWN && !shown.contains(&op) {
            shown.push(op);
        }
    }

    claims.show(shown.iter().copied().map(At::first));
    let without = shown.first().copied().filter(|_| !scene.counts_wrong);
    claims.assert(Claim::Reported(Reported::Timeline(Timeline::of(history, scene.series, shown, without))));
}

/// Shows some operations, the first of which is wrong, with the changes of its key.
fn plain(subject: Subject<'_>, operations: &[OpId], claims: &mut Claims<'_>) {
    claims.show(operations.iter().copied().take(SHOWN).map(At::first));
    if let Some(&operation) = operations.first()
        && claims.attempt(Claim::Misfit { operation })
        && !subject.history.is_picture()
    {
        row::add(subject, operation, None, &claims.shown(), claims);
    }
}

/// The check names the kind of fault and the transactions. The step is found by trying each.
fn timestamps(history: &History, promise: Promise, operations: &[OpId], claims: &mut Claims<'_>) {
    let (Ok(all), Some(&operation)) = (Stamped::of(history, promise.into()), operations.first()) else {
        return;
    };
    let other = operations.get(1).copied().unwrap_or(operation);
    let misreads = At::each(history, operation).filter_map(|(at, _)| misread(&all, promise, at));

    let faults: Vec<TimestampFault> = match timestamp_fault(history, promise.into()) {
        Some(Kind::Backwards) => vec![TimestampFault::Backwards],
        Some(Kind::Conflict) => {
            At::each(history, other).map(|(write, _)| TimestampFault::Conflict { write }).collect()
        }
        Some(Kind::AgainstRealTime) => vec![TimestampFault::RealTime { earlier: other }],
        _ => misreads
            .take(1)
            .flat_map(|read| {
                [TimestampFault::TooEarly { step: read.step, writer: other }, TimestampFault::Misread(read)]
            })
            .collect(),
    };

    let claim = |fault| {
        Claim::Reported(Reported::Timestamps(TimestampBreach {
            promise: promise.name().to_owned(),
            operation,
            fault,
        }))
    };
    if !faults.into_iter().any(|fault| claims.attempt(claim(fault))) {
        claims.give_up();
    }
}

/// When the effect of an operation is drawn.
fn moment(history: &History, op: usize) -> i64 {
    tribunal_claims::moment(history, OpId::from_index(op))
}
