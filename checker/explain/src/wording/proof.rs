//! A proof by paths in words. Each sentence states what was recorded, or an order together with its reason.

mod conflict;
mod phrases;

use super::Told;
use crate::notation::{count, did, found, is_delete, who};
use crate::paths::{Conflict, Cycle, guarantees_between};
use crate::state::{Correction, State};
use crate::subject::Subject;
use phrases::{listed, name};
use tribunal_checker::certificate::{Assumption, Edge, Why};
use tribunal_checker::history::{Function, History, OpId};
use tribunal_checker::model::{Guarantees, Model};

/// The most cases, or further steps of one cycle, that are told.
const TOLD: usize = 5;

type Case<'a> = (Cycle<'a>, Conflict);

/// `wrong` is the operation that the report marks.
pub(super) fn tell(subject: Subject<'_>, cases: &[Case<'_>], wrong: Option<OpId>) -> Told {
    let history = subject.history;

    let mut told = match cases {
        [(cycle, conflict)] => Told {
            summary: conflict::headline(subject, conflict),
            details: at_most(conflict::support(*cycle, conflict).into_iter(), "further step"),
            instead: None,
        },
        _ => of_cases(subject, cases),
    };

    if let Model::Session(required) = subject.model {
        name_guarantees(history, required, cases, &mut told);
    }
    Told { instead: wrong.map(|wrong| correction(history, cases, wrong)), ..told }
}

/// The orders that a diagram draws. With several cases, they are the paths of the first one.
pub(super) fn arrows(cases: &[Case<'_>], with_steps: bool) -> Vec<Edge> {
    let Some((cycle, conflict)) = cases.first() else {
        return Vec::new();
    };

    // Nothing is handed over between holds that overlap.
    let steps =
        if with_steps && !matches!(conflict, Conflict::Overlap { .. }) { cycle.steps() } else { Vec::new() };
    cycle.orders().filter(|_| cases.len() == 1).cloned().chain(steps).collect()
}

fn of_cases(subject: Subject<'_>, cases: &[Case<'_>]) -> Told {
    let history = subject.history;
    let conditional = |(cycle, conflict): &Case<'_>| {
        let conditions = cycle.branch.given.iter().map(|&assumption| condition(history, assumption));
        format!("{}, then {}", listed(conditions), conflict::clause(subject, conflict))
    };

    let (summary, rest) = match (only_read(cases), cases) {
        (Some(read), _) => return of_sources(subject, read, cases),
        (None, [one, other]) => {
            (format!("Both cases fail. If {}. If {}", conditional(one), conditional(other)), &[][..])
        }
        (None, [one, rest @ ..]) => {
            (format!("All {} fail. If {}", count(cases.len(), "case"), conditional(one)), rest)
        }
        (None, []) => return Told::default(),
    };
    let details = at_most(rest.iter().map(|case| format!("If {}", conditional(case))), "further case");
    Told { summary, details, instead: None }
}

/// The read whose sources are the only cases, if each of them is too old or too new for it.
fn only_read(cases: &[Case<'_>]) -> Option<OpId> {
    let read = cases.first()?.1.blamed()?;
    let is_about_it = |(cycle, conflict): &Case<'_>| {
        matches!(cycle.branch.given[..], [Assumption::Source { read: own, .. }] if own == read)
            && matches!(conflict, Conflict::Stale { .. } | Conflict::Future { .. })
            && conflict.blamed() == Some(read)
    };
    cases.iter().all(is_about_it).then_some(read)
}

/// Whether the first case speaks for all.
fn is_about_one_read(cases: &[Case<'_>]) -> bool {
    cases.len() == 1 || only_read(cases).is_some()
}

/// A read of a repeated value, and why each write of that value is not its source.
fn of_sources(subject: Subject<'_>, read: OpId, cases: &[Case<'_>]) -> Told {
    let history = subject.history;
    let late = cases.iter().filter(|case| matches!(case.1, Conflict::Future { .. })).count();
    let each = format!("each of the {} of that result", count(cases.len(), "possible source"));

    let leading = &cases[0].1;
    let summary = match late {
        0 => format!("{}; {each} had been replaced", conflict::headline(subject, leading)),
        _ if late == cases.len() => format!("{}, but {each} comes after the read", did(history, read)),
        _ => format!(
            "{}; {each} had been replaced, or comes after the read",
            conflict::headline(subject, leading)
        ),
    };
    let reasons = cases.iter().map(|case| conflict::not_the_source(history, &case.1, leading));
    Told { summary, details: at_most(reasons, "further source"), instead: None }
}

fn condition(history: &History, assumption: Assumption) -> String {
    match assumption {
        Assumption::Source { read, write } => {
            let source = write.map_or_else(|| "the initial value".into(), |write| name(history, write));
            format!("{} saw {source}", name(history, read))
        }
        Assumption::Order { first, second } => {
            format!("{} came before {}", name(history, first), name(history, second))
        }
    }
}

/// The first sentences, and where to find the others.
fn at_most(sentences: impl ExactSizeIterator<Item = String>, what: &str) -> Vec<String> {
    let left_out = sentences.len().saturating_sub(TOLD);
    let rest = (left_out > 0).then(|| format!("The result in JSON has {}", count(left_out, what)));
    sentences.take(TOLD).chain(rest).collect()
}

/// Puts the guarantees by which the write had to reach the read in front of the headline, and names the others that the proof uses.
fn name_guarantees(history: &History, required: Guarantees, cases: &[Case<'_>], told: &mut Told) {
    let used = |steps: &[Edge]| {
        let own = steps.iter().filter(|step| step.why == Why::ProgramOrder);
        let mut used = Vec::new();
        for guarantee in
            own.flat_map(|step| guarantees_between(history.function(step.from), history.function(step.to)))
        {
            if required.contains(guarantee) && !used.contains(&guarantee) {
                used.push(guarantee);
            }
        }
        used
    };

    let mut others = used(&Vec::from_iter(cases.iter().flat_map(|case| case.0.steps())));
    let broken = match cases.first() {
        Some((_, Conflict::Stale { path, .. })) if is_about_one_read(cases) => used(path),
        _ => others.clone(),
    };
    if broken.is_empty() || Guarantees::EACH.contains(&required) {
        return;
    }

    others.retain(|guarantee| !broken.contains(guarantee));
    told.summary = format!("{}: {}", listed(broken), told.summary);

    // Then the first ones may hold when they are checked alone, and a profile shows that beside this headline.
    if !others.is_empty() {
        told.summary += &format!("; the order of the writes rests on {}", listed(others));
    }
}

/// What the marked operation should have done.
fn correction(history: &History, cases: &[Case<'_>], wrong: OpId) -> Correction {
    let leading = cases.first().map(|case| &case.1).filter(|conflict| conflict.blamed() == Some(wrong));

    match leading {
        _ if history.function(wrong) == Function::Cas => {
            if history.answer(wrong) == Some(false) { "should succeed" } else { "should fail" }.into()
        }
        Some(Conflict::Stale { missed, .. } | Conflict::Orders { missed, .. })
            if is_about_one_read(cases) =>
        {
            if is_delete(history, missed.write) {
                return "should see the delete".into();
            }
            Correction::AtLeast(State::value(history, phrases::written(history, missed.write)))
        }
        Some(&Conflict::Overlap { holder, .. }) => format!("held by {}", who(history, holder)).into(),
        _ if history.function(wrong) == Function::Acquire => "should wait".into(),
        _ => format!("should not see {} here", found(history, history.micro(wrong).value)).into(),
    }
}
