//! One cycle in words: its headline, and the reasons for the orders that the headline uses.

use super::phrases::{listed, name, story, written};
use crate::missed::Missed;
use crate::notation::{at_version, did, found, had_done, is_delete, object, predicate, who};
use crate::paths::{Conflict, Cycle, Precedence, is_inferred, is_overwritten};
use crate::subject::Subject;
use crate::wording::is_running;
use tribunal_checker::certificate::rules::{EXCLUSION, LOWER_VERSION, UNRELEASED};
use tribunal_checker::certificate::{Edge, Why};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Model;

/// The most processes of a path, or writes of a cycle, that a headline names.
const NAMED: usize = 5;

/// The conflict as a sentence.
pub(super) fn headline(subject: Subject<'_>, conflict: &Conflict) -> String {
    let (opening, rest) = in_words(subject, conflict);
    opening.to_owned() + &rest
}

/// The conflict as the end of a sentence.
pub(super) fn clause(subject: Subject<'_>, conflict: &Conflict) -> String {
    let (opening, rest) = in_words(subject, conflict);
    opening.to_lowercase() + &rest
}

/// Our own first word stands apart, because the name of a process must keep its case.
fn in_words(Subject { history, model, .. }: Subject<'_>, conflict: &Conflict) -> (&'static str, String) {
    match conflict {
        Conflict::Stale { missed, path, newer } => ("", stale(history, *missed, path, newer.is_empty())),
        Conflict::Future { read, path } => ("", future(history, *read, path)),
        &Conflict::Overlap { acquire, holder, is_released } => {
            ("", overlap(history, acquire, holder, is_released))
        }
        Conflict::Circle(steps) if let Some(sentence) = version_went_back(history, steps) => ("", sentence),
        Conflict::Circle(steps) => ("The", format!(" orders form a cycle: {}", story(history, steps))),
        Conflict::Orders { missed, orders } => {
            let is_one_view = matches!(model, Model::Fifo | Model::Slow | Model::Causal)
                && history.function(missed.read) == Function::Read;
            let view = if is_one_view {
                format!(" in the view of {}", who(history, missed.read))
            } else {
                String::new()
            };

            match &orders[..] {
                [one, other] => match seen_both_ways(history, one, other)
                    .or_else(|| went_back(history, *missed, [one, other]))
                    .or_else(|| both_replaced(history, one, other))
                {
                    Some(sentence) => ("", sentence),
                    None => (
                        "Two",
                        format!(" orders contradict each other{view}: {}", both_ways(history, one, other)),
                    ),
                },
                _ => ("The", format!(" reads put writes in a cycle{view}: {}", ring(history, orders))),
            }
        }
    }
}

/// Which write the read had to see, and by which path.
fn stale(history: &History, Missed { read, write }: Missed, path: &[Edge], is_initial: bool) -> String {
    let saw = did(history, read);

    match path {
        [only] if only.why == Why::ProgramOrder => format!("{saw} after it {}", had_done(history, write)),
        _ if is_seen_directly(history, path) && is_delete(history, write) => {
            format!("{saw} after it had seen {}", name(history, write))
        }
        _ if is_seen_directly(history, path) => {
            let newer = if is_initial { "" } else { "the newer " };
            format!(
                "{saw} after it had read {newer}{}{}",
                found(history, written(history, write)),
                at_version(history, write)
            )
        }
        _ => format!("{saw}, but {}", journey(history, Missed { read, write }, path)),
    }
}

/// Whether a path says that the reader itself had read the write before.
fn is_seen_directly(history: &History, path: &[Edge]) -> bool {
    let shows_values = path.iter().all(|step| history.answer(step.to) != Some(false));
    shows_values
        && matches!(path, [first, second] if first.why == Why::ReadsFrom && second.why == Why::ProgramOrder)
}

/// The way of a write to a read, with one clause for each process that it passes through.
fn journey(history: &History, Missed { read, write }: Missed, path: &[Edge]) -> String {
    let is_over = history.outcome(write) == Outcome::Ok && !is_running(history, write, read);
    let wrote = if is_over { had_done(history, write) } else { predicate(history, write) };
    let mut clauses = vec![format!("{} {wrote}", who(history, write))];

    for (at, step) in path.iter().enumerate() {
        let is_in_reader = path[at + 1..].iter().all(|later| later.why == Why::ProgramOrder);
        match (&step.why, clauses.last_mut()) {
            (Why::ProgramOrder, _) if at + 1 == path.len() => {}
            (Why::ProgramOrder, Some(clause)) => {
                *clause += if at == 0 { " before it " } else { " and then " };
                *clause += &predicate(history, step.to);
            }
            (Why::ReadsFrom, _) if is_in_reader && history.answer(step.to) != Some(false) => {
                clauses.push(format!(
                    "{} had already {}",
                    who(history, step.to),
                    predicate(history, step.to)
                ));
            }
            (Why::ReadsFrom, _) => clauses.push(did(history, step.to)),
            _ => clauses.push(format!("{} after that", did(history, step.to))),
        }
    }

    if clauses.len() > NAMED {
        let middle = 2..clauses.len() - 2;
        clauses.splice(middle.clone(), [format!("that was passed on {} more times", middle.len())]);
    }
    let last = clauses.pop().unwrap_or_default();
    if clauses.is_empty() { last } else { format!("{}, and {last}", clauses.join(", ")) }
}

fn future(history: &History, read: OpId, path: &[Edge]) -> String {
    match path {
        [only] if only.why == Why::ProgramOrder => {
            format!("{} before it {}", did(history, read), predicate(history, only.to))
        }
        _ => {
            format!("{}, but that write comes after the read ({})", did(history, read), story(history, path))
        }
    }
}

/// A process whose later write has the lower version, as after a rollback.
fn version_went_back(history: &History, cycle: &[Edge]) -> Option<String> {
    let [one, other] = cycle else { return None };
    let (own, back) = if one.why == Why::ProgramOrder { (one, other) } else { (other, one) };
    if own.why != Why::ProgramOrder || !matches!(back.why, Why::Derived { rule: LOWER_VERSION, .. }) {
        return None;
    }
    Some(format!(
        "{} after it {}, which is a later version",
        did(history, own.to),
        had_done(history, own.from)
    ))
}

fn overlap(history: &History, acquire: OpId, holder: OpId, is_released: bool) -> String {
    let (took, other) = (did(history, acquire), who(history, holder));

    if history.process(acquire) == history.process(holder) {
        format!("{took} while it already held it")
    } else if is_released {
        format!("{took} while {other} held it")
    } else {
        format!("{took}, but {other} had acquired it before and never released it")
    }
}

/// Two readers that each returned both values, in opposite orders.
fn seen_both_ways(history: &History, one: &Precedence, other: &Precedence) -> Option<String> {
    let reader = |order: &Precedence| {
        let inference = order
            .inference
            .as_ref()
            .filter(|edge| is_overwritten(edge) && is_seen_directly(history, &order.path))?;
        Some(who(history, Missed::of(inference)?.read))
    };
    let [a, b] = [one.first, one.second].map(|write| match is_delete(history, write) {
        true => "the delete".to_owned(),
        false => found(history, written(history, write)),
    });

    let (first, second) = (reader(one)?, reader(other)?);
    let second = if first == second { "it also" } else { &second };
    let place = object(history, one.first).map_or_else(String::new, |key| format!(" in {key}"));
    (a != b).then(|| format!("{first} saw {a} before {b}{place}, and {second} saw {b} before {a}"))
}

/// A client read a value that is older than one which it had written or read itself. The other order says why it is older.
fn went_back(history: &History, missed: Missed, mut orders: [&Precedence; 2]) -> Option<String> {
    orders.sort_by_key(|order| order.inference.as_ref().and_then(Missed::of) != Some(missed));
    let [own, other] = orders;
    own.inference.as_ref().filter(|edge| is_overwritten(edge) && Missed::of(edge) == Some(missed))?;

    let new = written(history, missed.write);
    let is_own = |path: &[Edge]| !path.is_empty() && path.iter().all(|step| step.why == Why::ProgramOrder);
    let finds_it = |op: OpId| {
        history.function(op) == Function::Read
            && (history.micro(op).key(), history.micro(op).value) == (history.micro(missed.write).key(), new)
    };

    let before = match &own.path[..] {
        path if is_own(path) && (path.len() == 1 || !finds_it(path[0].to)) => had_done(history, missed.write),
        path if !is_own(path) && !is_seen_directly(history, path) => return None,
        _ if is_delete(history, missed.write) => format!("had seen {}", name(history, missed.write)),
        _ => format!("had read {}", found(history, new)),
    };
    Some(format!(
        "{} after it {before}, which is newer ({})",
        did(history, missed.read),
        reason(history, other)
    ))
}

/// Two cas operations that found the value of the same write.
fn both_replaced(history: &History, one: &Precedence, other: &Precedence) -> Option<String> {
    let [a, b] = [one.first, other.first];
    let found = |op: OpId| (history.function(op) == Function::Cas).then(|| history.micro(op).value);

    (one.path.is_empty() && other.path.is_empty() && found(a)? == found(b)?).then(|| {
        format!(
            "{}, and {}, but only one of them can have found that value",
            did(history, a),
            did(history, b)
        )
    })
}

fn both_ways(history: &History, one: &Precedence, other: &Precedence) -> String {
    let [a, b] = [one.first, one.second].map(|write| name(history, write));
    format!(
        "{a} must come before {b} ({}), and also after it ({})",
        reason(history, one),
        reason(history, other)
    )
}

fn ring(history: &History, orders: &[Precedence]) -> String {
    let mut writes: Vec<String> = orders.iter().take(NAMED).map(|order| name(history, order.first)).collect();
    writes.extend((orders.len() > NAMED).then(|| format!("{} more", orders.len() - NAMED)));
    format!("each of {} must come before the next, and the last before the first", listed(writes))
}

/// What was recorded that puts one write before another.
fn reason(history: &History, order: &Precedence) -> String {
    if order.path.is_empty() { did(history, order.first) } else { evidence(history, &order.path) }
}

/// A path whose first write has just been named. If that was read, the story can begin with the read.
fn evidence(history: &History, path: &[Edge]) -> String {
    match path {
        [first, rest @ ..] if first.why == Why::ReadsFrom && !rest.is_empty() => story(history, rest),
        _ => story(history, path),
    }
}

/// A sentence for each order that the headline uses without its reason.
pub(super) fn support(cycle: Cycle<'_>, conflict: &Conflict) -> Vec<String> {
    let history = cycle.history;
    let (mut sentences, mut open) = (Vec::new(), Vec::<Edge>::new());

    match conflict {
        Conflict::Stale { newer, .. } => {
            sentences.extend(is_newer(history, newer));
            open.extend(newer.iter().cloned());
        }
        Conflict::Orders { orders, .. } => {
            for order in orders {
                let sentence = || precedes(history, order.first, order.second, &reason(history, order));
                sentences.extend((orders.len() != 2).then(sentence));
                open.extend(
                    order
                        .path
                        .iter()
                        .chain(order.inference.iter().filter(|edge| !is_overwritten(edge)))
                        .cloned(),
                );
            }
        }
        Conflict::Future { .. } | Conflict::Overlap { .. } | Conflict::Circle(_) => {}
    }

    let mut next = 0;
    while let Some(edge) = open.get(next).cloned() {
        if is_inferred(&edge) && !open[..next].contains(&edge) {
            let premise = cycle.premise(&edge);
            sentences.extend(match is_overwritten(&edge) {
                true => Some(precedes(history, edge.from, edge.to, &evidence(history, &premise))),
                false => is_newer(history, &premise),
            });
            open.extend(premise);
        }
        next += 1;
    }

    // The first order of holds in an overlap is the one that the headline contradicts.
    let holds = cycle.orders().filter_map(|edge| order_of_holds(history, edge));
    for sentence in holds.skip(usize::from(matches!(conflict, Conflict::Overlap { .. }))) {
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    sentences
}

fn precedes(history: &History, first: OpId, second: OpId, reason: &str) -> String {
    format!("{} must come before {}: {reason}", name(history, first), name(history, second))
}

/// Why the last write of a path is newer than the first.
fn is_newer(history: &History, path: &[Edge]) -> Option<String> {
    let (old, new) = (path.first()?.from, path.last()?.to);
    Some(match path {
        // It gets a sentence of its own.
        [only] if is_inferred(only) => return None,
        // The versions stand beside both writes.
        [Edge { why: Why::Derived { rule: LOWER_VERSION, .. }, .. }] => return None,
        [only] if only.why == Why::ProgramOrder => {
            format!("{} before it {}", did(history, old), predicate(history, new))
        }
        _ => format!(
            "{} is newer than {}: {}",
            name(history, new),
            name(history, old),
            evidence(history, path)
        ),
    })
}

fn order_of_holds(history: &History, edge: &Edge) -> Option<String> {
    let why = match edge.why {
        Why::Derived { rule: EXCLUSION, .. } => format!("{} had acquired it first", who(history, edge.from)),
        Why::Derived { rule: UNRELEASED, .. } => format!("{} never released it", who(history, edge.to)),
        _ => return None,
    };
    Some(format!("{} before {} acquired it, because {why}", did(history, edge.from), who(history, edge.to)))
}

/// Why a read of a repeated value cannot have the source of this case. The headline has told the `leading` case.
pub(super) fn not_the_source(history: &History, conflict: &Conflict, leading: &Conflict) -> String {
    match conflict {
        Conflict::Stale { missed, path, newer } => {
            let source =
                newer.first().map_or_else(|| "The initial value".into(), |step| name(history, step.from));
            let mut sentence = format!("{source} was replaced by {}", name(history, missed.write));

            if newer.len() > 1 {
                sentence += &format!(" ({})", evidence(history, newer));
            }
            if !matches!(leading, Conflict::Stale { missed: told, .. } if told == missed) {
                sentence += &format!(", which the read had to see ({})", evidence(history, path));
            }
            sentence
        }
        Conflict::Future { read, path } => {
            let source = name(history, path.last().map_or(*read, |step| step.to));
            let how = if path.len() > 1 { format!(" ({})", story(history, path)) } else { String::new() };
            format!("{source} comes after the read{how}")
        }
        Conflict::Overlap { .. } | Conflict::Orders { .. } | Conflict::Circle(_) => String::new(),
    }
}
