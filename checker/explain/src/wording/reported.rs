//! Renders claims about what a system reports itself. The sentence of a store, a log, a stream or a protocol is made by its own
//! crate, from the violation that the claim stands for.

mod impossible;
mod log;
mod store;
mod stream;
mod timestamps;

use super::{Told, each, with_lane, with_row};
use crate::explanation::{Explanation, Lane, Name};
use crate::find::Claims;
use crate::notation::{LONGEST, LONGEST_VERSION, embed, object, version_text, who};
use crate::state::{Correction, State};
use crate::subject::{SHOWN, Subject};
use crate::text::clean;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Clash, Datum, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::protocols::figure::Figure;
use tribunal_claims::{Claim, Mark, Reported, Series, Timeline, VersionClash, VersionFault, contradiction};

pub(crate) fn render(subject: Subject<'_>, checked: &Claims<'_>) -> Explanation {
    let (history, claims) = (subject.history, checked.kept());
    let row = each!(claims, Reported)
        .find_map(|claim| if let Reported::Timeline(row) = claim { Some(row) } else { None });
    let mut breaches = each!(claims, Reported).filter(|claim| !matches!(claim, Reported::Timeline(_)));
    let breach = breaches.next();
    let base = Explanation {
        claims: claims.to_vec(),
        about: Some((subject.model, subject.spec)),
        dropped: checked.dropped(),
        ..Explanation::default()
    };
    if let Some(Reported::Impossible { operation, reason }) = breach {
        return impossible::render(history, *operation, reason, base);
    }

    let mut told = breach.and_then(|breach| tell(history, breach)).unwrap_or_else(|| verdict(subject).into());
    // One fault often shows as several anomalies. Their sentences would hide the one that the diagram shows.
    let others: Vec<&str> = breaches
        .filter_map(|other| if let Reported::Log(it) = other { Some(&*it.anomaly) } else { None })
        .collect();
    told.details.extend((!others.is_empty()).then(|| format!("Also found: {}", others.join(", "))));

    // The wrong operation comes first.
    let (mut operations, figure) = match (breach, history.protocol(), row) {
        (Some(Reported::Protocol { events, .. }), Some(log), _) => {
            (history.ops_of_events(events), Some(Figure::of(log, events)))
        }
        (.., Some(row)) => (row.shown.clone(), None),
        _ => {
            let wrong = claims.iter().filter_map(|claim| {
                if let Claim::Misfit { operation } = claim { Some(*operation) } else { None }
            });
            (wrong.chain(tribunal_claims::shown(claims)).collect(), None)
        }
    };
    let guilty = operations.first().copied().into_iter().collect();
    operations.truncate(SHOWN);
    operations.sort_by_rank();
    operations.dedup();

    let explanation = Explanation {
        summary: told.summary,
        details: told.details,
        instead: told.instead,
        names: operations.iter().filter_map(|&op| name(history, op)).collect(),
        operations,
        guilty,
        figure,
        ..base
    };
    match row {
        Some(row) => with_lane(history, explanation, lane(history, row)),
        None => with_row(subject, claims, explanation),
    }
}

/// The sentence where no claim says more than the verdict.
fn verdict(subject: Subject<'_>) -> String {
    match subject.model.on(subject.history) {
        Model::Protocol(promises) => format!("The history breaks {promises}"),
        _ if subject.history.is_picture() => "No order of the operations explains all results".into(),
        _ => "No order of the operations agrees with their versions".into(),
    }
}

fn tell(history: &History, breach: &Reported) -> Option<Told> {
    let (summary, instead) = match breach {
        Reported::Store(breach) => {
            let store = history.store()?;
            let found = breach.violation(store)?;
            (found.sentence(store), store::instead(store, &found))
        }
        Reported::Log(breach) => {
            let log = history.log()?;
            let found = breach.finding(log)?;
            (found.sentence(log), log::instead(log, &found, breach.passed.is_some()))
        }
        Reported::Stream(breach) => {
            let stream = history.stream()?;
            let found = breach.violation(stream)?;
            let name = stream_name(history).map_or_else(String::new, |name| format!("stream {name}: "));
            (name + &found.sentence(stream), stream::instead(stream, &found))
        }
        Reported::Contradiction { operations, position } => {
            (contradiction(history, operations, *position)?, None)
        }
        Reported::Versions(VersionClash { first: (a, _), second: (b, _), fault }) => {
            let version = history.version(*a)?;
            let (clash, instead) = match fault {
                VersionFault::Same => (Clash::SameVersion(*a, *b), "should have a version of its own".into()),
                VersionFault::RealTime => (
                    Clash::RealTime(*a, *b),
                    format!("should come after version {}", version_text(history, version)),
                ),
                VersionFault::Skipped { .. } => {
                    let next = version.saturating_add(1);
                    (Clash::Skipped(*a, *b, next), format!("skipped version {}", version_text(history, next)))
                }
            };
            (clash.sentence(history), Some(instead))
        }
        Reported::Timestamps(breach) => {
            timestamps::tell(history, breach).map(|told| (told.0, Some(told.1)))?
        }
        Reported::Protocol { events, why, .. } => (why.sentence(history.protocol()?, events), None),
        Reported::Impossible { .. } | Reported::Timeline(_) => return None,
    };
    Some(Told { instead: instead.map(Correction::Rule), ..clean(&summary).into_owned().into() })
}

fn stream_name(history: &History) -> Option<String> {
    let name = history.ops().find_map(|op| object(history, op))?;
    Some(name).filter(|name| !["", "stream"].contains(&name.trim_matches('"')))
}

/// The label of an operation of a store, a log or a stream, and what it did.
fn name(history: &History, op: OpId) -> Option<Name> {
    let (label, did) = match (history.store(), history.log(), history.stream()) {
        (Some(store), ..) => store::words(history, store, op.index()),
        (_, Some(log), _) => log::words(history, log, op.index())?,
        (.., stream) => stream::words(stream?, op.index()),
    };
    let outcome = match history.outcome(op) {
        Outcome::Ok => "",
        Outcome::Fail => " (failed)",
        Outcome::Info => " (no answer)",
    };
    Some(Name {
        op,
        label,
        long_label: None,
        sentence: format!("{} {did}{outcome}", who(history, op)),
        corrected: false,
    })
}

fn lane(history: &History, row: &Timeline) -> Lane {
    let stream = || stream_name(history).unwrap_or_else(|| "stream".into());
    let name = match &row.series {
        Series::Position if history.store().is_some() => "revision".into(),
        Series::Position => format!("tail of {}", stream()),
        Series::Version => "version, as shown".into(),
        Series::Key { key } => format!("{} holds", store::text(key.as_bytes())),
        Series::Token => format!("token of {}", stream()),
        Series::Partition { partition, .. } => format!("{} holds", embed(partition, LONGEST)),
        Series::Committed { partition, .. } => format!("offset in {}", embed(partition, LONGEST)),
    };

    let state = |mark: &Mark| match mark {
        Mark::Number(number) => State::Number((*number).into()),
        Mark::Version(version) => State::Words(embed(version, LONGEST_VERSION)),
        Mark::Value(Some(value)) => State::Words(store::text(value.as_bytes())),
        Mark::Value(None) => State::Value(Datum::Null),
        Mark::Unchanged => State::Words("unchanged".into()),
        Mark::Records(records) => State::Items {
            items: records
                .iter()
                .map(|record| record.as_deref().map_or_else(|| "…".into(), log::bare))
                .collect(),
            is_whole: records.iter().all(Option::is_some),
        },
    };
    Lane::of_states(name, row.states.iter().map(|(time, mark)| (*time, state(mark))).collect())
}
