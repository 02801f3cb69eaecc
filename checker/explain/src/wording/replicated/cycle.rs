//! A cycle of updates and reads as a sentence.

use super::phrases::{Phrases, listed};
use crate::find::replicated::{is_order, rule};
use crate::wording::Told;
use tribunal_checker::certificate::{Branch, Edge, Why, rules};
use tribunal_checker::history::{Function, OpId};
use tribunal_checker::spec::SpecKind;

/// A longer path loses its middle, and further derivations are not told.
const CLAUSES: usize = 6;

pub(super) fn tell(phrases: &Phrases<'_>, cycle: &Branch) -> Told {
    // The edge of the blamed read comes last.
    let mut edges = cycle.edges.clone();
    let rank = |edge: &Edge| {
        let reader = edge.way().last().and_then(|&op| phrases.events.read_of(op)).filter(|_| is_order(edge));
        (
            rule(edge) == Some(rules::MISSED),
            reader,
            phrases.events.read_of(edge.to).filter(|_| is_sight(edge)),
        )
    };
    let last = (0..edges.len()).max_by_key(|&at| rank(&edges[at])).unwrap_or(0);
    edges.rotate_left(last + 1);
    let (path, last) = (&edges[..edges.len() - 1], &edges[edges.len() - 1]);

    let (summary, instead) = match rule(last) {
        Some(rules::MISSED) => (missed(phrases, path, last), Some(correction(phrases, last.to))),
        Some(rules::LIST_ORDER) => {
            let instead =
                format!("should have {} before {}", phrases.argument(last.to), phrases.argument(last.from));
            (format!("{}, but {}", clause(phrases, last), clauses(phrases, path)), Some(instead))
        }
        Some(rules::OVERWRITTEN) => (
            format!("{}, although {}", undid(phrases, last), clauses(phrases, path)),
            Some(correction(phrases, last.from)),
        ),
        Some(_) => {
            let summary = format!(
                "{}, although its {} came later: {}",
                undid(phrases, last),
                noun(phrases, last.from),
                clauses(phrases, path)
            );
            (summary, last.way().first().map(|&undone| correction(phrases, undone)))
        }
        None => {
            (format!("{} before that had happened: {}", clause(phrases, last), clauses(phrases, path)), None)
        }
    };

    let mut details: Vec<String> = Vec::new();
    for detail in edges
        .iter()
        .chain(cycle.lemmas.iter().rev())
        .filter_map(|edge| derivation(phrases, edge, &cycle.lemmas))
    {
        if details.len() < CLAUSES && !details.contains(&detail) {
            details.push(detail);
        }
    }
    Told { summary, details, instead: instead.map(Into::into) }
}

/// Whether an edge leads from an update to a read that saw it.
fn is_sight(edge: &Edge) -> bool {
    edge.why == Why::ReadsFrom || rule(edge) == Some(rules::UNDONE)
}

/// The steps by which an undone update reached the read.
pub(super) fn steps(edge: &Edge) -> impl Iterator<Item = (OpId, OpId)> {
    let way = (rule(edge) == Some(rules::OVERWRITTEN))
        .then_some(edge.from)
        .into_iter()
        .chain(edge.way().iter().copied());
    way.clone().zip(way.skip(1))
}

/// What a read should be like that has the effect of an update.
fn correction(phrases: &Phrases<'_>, update: OpId) -> String {
    match phrases.subject.history.function(update) {
        Function::Inc => "should be greater".into(),
        Function::Remove => format!("should not find {}", phrases.argument(update)),
        _ => format!("should find {}", phrases.argument(update)),
    }
}

/// A read missed the update at the start of a path to it.
fn missed(phrases: &Phrases<'_>, path: &[Edge], &Edge { from: read, to: update, .. }: &Edge) -> String {
    let (reader, lacked) = (phrases.who(read), phrases.effect(update));
    if read == update {
        return format!("{reader} saw {lacked} before that had happened: {}", clauses(phrases, path));
    }

    let events = phrases.events;
    let finds = |op: OpId| {
        Some(events[events.read_of(read)?].found().contains(&events[events.update_of(op)?].change()?.0))
    };
    if rule(&path[0]) == Some(rules::LIST_ORDER) && finds(path[0].to) == Some(true) {
        let (missing, found) = (phrases.argument(update), phrases.argument(path[0].to));
        return format!(
            "{reader} saw {found} without {lacked}, although another read by {reader} has {missing} before {found}"
        );
    }

    let own_steps = path.iter().rev().take_while(|edge| edge.why == Why::ProgramOrder).count();
    let Some((sight, before)) = path[..path.len() - own_steps].split_last() else {
        return format!(
            "{reader} {}, but did not see that when it later {}",
            phrases.did(update),
            phrases.did(read)
        );
    };
    if !is_sight(sight) {
        return format!(
            "{reader} did not see {lacked} when it {}, although {}",
            phrases.did(read),
            clauses(phrases, path)
        );
    }

    let (writer, wrote) = (phrases.who(sight.from), phrases.did(sight.from));
    let contrast = format!("{reader} saw {} but not {lacked}", phrases.effect(sight.from));
    match before {
        [] if sight.to == read => {
            format!("{reader} {}, which is impossible both with and without {lacked}", phrases.did(read))
        }
        [] => format!("{reader} saw {lacked}, but no longer saw it in a later read"),
        [seen, Edge { why: Why::ProgramOrder, .. }] if is_sight(seen) => {
            format!("{contrast}, which {writer} had seen before it {wrote}")
        }
        _ => format!("{contrast}, although {}", clauses(phrases, before)),
    }
}

/// A path. What a process saw and then did is one clause.
fn clauses(phrases: &Phrases<'_>, path: &[Edge]) -> String {
    let tell = |edges: &[Edge]| match edges {
        [sight, then] => format!("{} before it {}", clause(phrases, sight), phrases.did(then.to)),
        [sight] if is_sight(sight) => format!("{} when it {}", clause(phrases, sight), phrases.did(sight.to)),
        _ => clause(phrases, &edges[0]),
    };
    let mut clauses: Vec<String> =
        path.chunk_by(|a, b| is_sight(a) && b.why == Why::ProgramOrder).map(tell).collect();

    if clauses.len() > CLAUSES + 1 {
        let middle = CLAUSES / 2..clauses.len() - CLAUSES / 2;
        clauses.splice(middle.clone(), [format!("{} more such steps follow", middle.len())]);
    }
    listed(&clauses)
}

fn clause(phrases: &Phrases<'_>, edge: &Edge) -> String {
    let reader = phrases.who(edge.way().last().copied().unwrap_or(edge.to));
    match rule(edge) {
        _ if is_sight(edge) => format!("{reader} saw {}", phrases.effect(edge.from)),
        Some(rules::LIST_ORDER) => {
            format!("{reader} saw {} before {}", phrases.argument(edge.from), phrases.effect(edge.to))
        }
        Some(_) => format!(
            "{reader} applied the {} of {} before its {}",
            noun(phrases, edge.from),
            phrases.argument(edge.from),
            noun(phrases, edge.to)
        ),
        None => format!("{reader} {} before it {}", phrases.did(edge.from), phrases.did(edge.to)),
    }
}

fn noun(phrases: &Phrases<'_>, update: OpId) -> &'static str {
    if phrases.subject.history.function(update) == Function::Remove { "removal" } else { "addition" }
}

/// A read did not find an element as an update in its past had left it.
fn undid(phrases: &Phrases<'_>, edge: &Edge) -> String {
    let undone = steps(edge).next().map_or(edge.from, |step| step.0);
    let reader = phrases.who(edge.way().last().copied().unwrap_or(edge.to));
    let found =
        if phrases.subject.history.function(undone) == Function::Remove { "found" } else { "did not find" };
    format!(
        "{reader} {found} {}{} after its {} had reached {reader}",
        phrases.argument(undone),
        phrases.place("in", undone),
        noun(phrases, undone)
    )
}

/// Why an edge holds, unless the recorded values show that.
fn derivation(phrases: &Phrases<'_>, edge: &Edge, lemmas: &[Edge]) -> Option<String> {
    let did = |op: OpId| format!("{} {}", phrases.who(op), phrases.did(op));
    if phrases.subject.spec == SpecKind::Counter {
        return match rule(edge) {
            _ if is_sight(edge) => {
                Some(format!("{}, and that is too much without {}", did(edge.to), phrases.effect(edge.from)))
            }
            Some(_) if edge.from != edge.to => {
                Some(format!("{}, and that is too little with {}", did(edge.from), phrases.effect(edge.to)))
            }
            _ => None,
        };
    }

    let (events, history) = (phrases.events, phrases.subject.history);
    let step = |(from, to): (OpId, OpId)| {
        let is_own = history.process(from) == history.process(to) && events.of_op(from) < events.of_op(to);
        let lemma = lemmas.iter().find(|lemma| (lemma.from, lemma.to) == (from, to)).cloned();
        lemma.unwrap_or(Edge { from, to, why: if is_own { Why::ProgramOrder } else { Why::ReadsFrom } })
    };
    let way = || clauses(phrases, &Vec::from_iter(steps(edge).map(step)));

    match rule(edge)? {
        rules::UNDONE => Some(format!(
            "{}, so {} must have seen {}",
            way(),
            phrases.who(edge.to),
            phrases.effect(edge.from)
        )),
        rules::OVERWRITTEN => {
            let (what, reader) = (noun(phrases, edge.from), phrases.who(*edge.way().last()?));
            Some(format!(
                "The {what} of {} had reached {reader}, because {}",
                phrases.argument(edge.from),
                way()
            ))
        }
        _ => None,
    }
}
