//! Checks claims about what a system reports itself. Each statement of a sentence or a remark has its condition in these files.

mod timestamps;

pub use timestamps::misread;

use super::Verifier;
use super::facts::{Checked, Fault, refuted, require};
use crate::claim::reported::series::Timeline;
use crate::claim::reported::{RecordedVersion, Reported, VersionClash, VersionFault, numbers};
use tribunal_history::history::{Clash, History, OpId, Outcome};
use tribunal_history::model::Model;
use tribunal_protocols::reason::Reason;
use tribunal_protocols::{Options, Promise, Promises, definition};
use tribunal_versions::claims::{of_log, of_store, of_stream};
use tribunal_versions::log::{FirstAnomaly, Log, Position, confirm};
use tribunal_versions::stream::{has_no_order, refute as refute_stream};

/// What is certain about a store, a log or a stream, and contradicts the operations or the position. It is in the words of the
/// verifier of certificates.
pub fn contradiction(history: &History, operations: &[OpId], position: i64) -> Option<String> {
    let named = numbers(operations, history.len())?;
    match (history.store(), history.log(), history.stream()) {
        (Some(store), ..) => tribunal_versions::refute(store, &named, position).ok(),
        (_, Some(log), _) => confirm(log, &named).ok().map(str::to_owned),
        (.., Some(stream)) => refute_stream(stream, &named, position)
            .ok()
            .or_else(|| has_no_order(stream).then(|| "no order of the appends explains all results".into())),
        _ => None,
    }
}

impl Verifier<'_> {
    pub(super) fn reported(&self, claim: &Reported) -> Checked {
        let history = self.recorded;
        let missing = || refuted("it names something that the history lacks");

        let holds = match claim {
            Reported::Store(breach) => {
                let store = history.store().ok_or_else(missing)?;
                of_store(store, &breach.violation(store).ok_or_else(missing)?)
            }
            Reported::Log(breach) => {
                let log = history.log().ok_or_else(missing)?;
                let finding = breach.finding(log).ok_or_else(missing)?;
                self.known(breach.passed.into_iter().flatten())?;
                of_log(log, &finding)
                    .map(|holds| holds && breach.passed.is_none_or(|polls| pass(log, &finding, polls)))
            }
            Reported::Stream(breach) => {
                let stream = history.stream().ok_or_else(missing)?;
                of_stream(stream, &breach.violation(stream).ok_or_else(missing)?)
            }
            Reported::Contradiction { operations, position } => {
                self.known(operations.iter().copied())?;
                contradiction(history, operations, *position).map(|_| true)
            }
            Reported::Versions(clash) => {
                self.known([clash.first.0, clash.second.0])?;
                Some(self.model == Model::Linearizable && are_clashing(history, clash))
            }
            Reported::Timestamps(breach) => {
                let promise = self.promise(&breach.promise)?.0;
                return self.timestamps(promise, breach);
            }
            Reported::Protocol { promise, events, why } => return self.protocol(promise, events, why),
            Reported::Impossible { operation, reason } => {
                Some(history.impossible(*operation) == Some(reason))
            }
            Reported::Timeline(row) => {
                self.known(row.shown.iter().copied().chain(row.without))?;
                Some(Timeline::of(history, row.series.clone(), row.shown.clone(), row.without) == *row)
            }
        };
        let holds = holds.ok_or_else(|| Fault::Unverified("the reported numbers leave that open".into()))?;
        require(holds, "the reported numbers say otherwise")
    }

    /// The promise of that name, and all that the model makes.
    fn promise(&self, name: &str) -> Result<(Promise, Promises), Fault> {
        match (Promise::from_name(name), self.model) {
            (Some(promise), Model::Protocol(all)) if all.contains(promise) => Ok((promise, all)),
            _ => Err(refuted("the model makes no such promise")),
        }
    }

    fn protocol(&self, promise: &str, events: &[u32], reason: &Reason) -> Checked {
        let log = self.recorded.protocol().ok_or_else(|| refuted("the history is no log of a protocol"))?;
        let options = Options { settle: self.options.settle, ..Options::default() };

        match definition::explains(log, self.promise(promise)?, events, reason, &options) {
            Some(holds) => require(holds, "the events do not break the promise for that reason"),
            None => Err(Fault::Unverified("too many serial orders would have to be tried".into())),
        }
    }
}

/// Whether two polls of one consumer, which did not seek in between, got records before and after the record of a finding.
fn pass(log: &Log, finding: &FirstAnomaly, polls: [OpId; 2]) -> bool {
    let [earlier, later] = polls.map(OpId::index);
    let offsets = |op: usize| {
        let polled = log.operation(op).polled.iter().filter(|record| record.partition == finding.partition);
        polled.filter_map(|record| record.offset)
    };
    let process = log.operation(later).process;
    let mut between = (earlier + 1..=later).map(|op| log.operation(op)).filter(|one| one.process == process);

    earlier <= later
        && log.operation(earlier).process == process
        && between.all(|one| matches!(one.position, Position::Kept))
        && offsets(earlier).any(|offset| Some(offset) < finding.offset)
        && offsets(later).any(|offset| Some(offset) > finding.offset)
}

fn are_clashing(history: &History, clash: &VersionClash) -> bool {
    let VersionClash { first: (a, _), second: (b, _), ref fault } = *clash;
    let confirmed = |(op, claimed): &(OpId, RecordedVersion)| {
        let version = history.version(*op).filter(|_| history.outcome(*op) == Outcome::Ok)?;
        (RecordedVersion::of(history, version) == *claimed).then_some(version)
    };
    let Some((of_a, of_b)) = confirmed(&clash.first).zip(confirmed(&clash.second)) else { return false };
    let object = |op| history.micros(op).next().map(|micro| (micro.key(), micro.lock()));
    // Whether the versions of two objects are comparable, and what fills a gap, depends on the whole history.
    let is_found = |clash| history.settled().and_then(Result::err) == Some(clash);

    a != b
        && match fault {
            VersionFault::Same => {
                of_a == of_b
                    && !history.changed_nothing(a)
                    && !history.changed_nothing(b)
                    && (object(a) == object(b) || is_found(Clash::SameVersion(a, b)))
            }
            VersionFault::RealTime => {
                history.end(a) < history.start(b)
                    && (of_a, history.changed_nothing(a)) > (of_b, history.changed_nothing(b))
                    && (object(a) == object(b) || is_found(Clash::RealTime(a, b)))
            }
            VersionFault::Skipped { version } => {
                let next = of_a.saturating_add(1);
                *version == RecordedVersion::of(history, next) && is_found(Clash::Skipped(a, b, next))
            }
        }
}
