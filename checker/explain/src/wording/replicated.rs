//! A violation of a weak model on sets, lists or counters, in words.

mod cycle;
mod phrases;
mod result;

use super::{Told, each};
use crate::explanation::Explanation;
use crate::find::Claims;
use crate::find::replicated::{is_order, rule};
use crate::notation::{object, who};
use crate::subject::Subject;
use phrases::{Phrases, listed};
use std::collections::BTreeSet;
use tribunal_checker::certificate::{Branch, Edge, Why, rules};
use tribunal_checker::history::OpId;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::spec::replicated::Events;
use tribunal_claims::Claim;

/// `neighbours` are models that hold.
pub(crate) fn render(
    subject: Subject<'_>,
    events: &Events,
    checked: &Claims<'_>,
    neighbours: &[Model],
) -> Explanation {
    let claims = checked.kept();
    let operations = tribunal_claims::shown(claims);
    let wrong = claims
        .iter()
        .find_map(|claim| if let Claim::Misfit { operation } = claim { Some(*operation) } else { None });
    let cycle = claims.iter().find_map(|claim| claim.branches()?.pop());
    let complete = each!(claims, Counterexample).next().is_some();

    let mut phrases = Phrases::new(subject, events, &operations);
    let told = match &cycle {
        Some(cycle) => Some(cycle::tell(&phrases, cycle)),
        None => each!(claims, Rule).next().and_then(|rule| result::tell(&mut phrases, rule)),
    };
    let Told { mut summary, mut details, instead } =
        told.unwrap_or_else(|| by_search(&phrases, wrong, complete).into());
    details.extend(super::excerpt(checked));

    for sentence in cycle.iter().filter_map(|cycle| across_keys(subject, cycle)).chain(holding(neighbours)) {
        summary = format!("{summary}. {sentence}");
    }
    let mut orders = cycle.as_ref().map_or_else(Vec::new, |cycle| arrows(subject, events, cycle));
    orders.retain(|edge| operations.contains(&edge.from) && operations.contains(&edge.to));

    Explanation {
        summary,
        details,
        instead: wrong.map(|_| instead.unwrap_or_else(|| "does not fit the others".into())),
        guilty: Vec::from_iter(wrong),
        orders,
        circle: cycle.is_some(),
        complete,
        names: operations.iter().filter_map(|&op| phrases.name(op)).collect(),
        operations,
        claims: claims.to_vec(),
        about: Some((subject.model, subject.spec)),
        dropped: checked.dropped(),
        ..Explanation::default()
    }
}

/// For a violation that only a search through the choices shows.
fn by_search(phrases: &Phrases<'_>, wrong: Option<OpId>, is_complete: bool) -> String {
    let Subject { history, model, spec } = phrases.subject;
    let updates = if spec == SpecKind::Counter { "increments" } else { "updates" };
    let Some(wrong) = wrong.filter(|_| is_complete) else {
        return format!(
            "Whichever {updates} each read saw, their results violate {model}; these operations take part"
        );
    };

    let did = |op: OpId| format!("{} {}", who(history, op), phrases.did(op));
    let others =
        phrases.shown.iter().copied().filter(|&op| op != wrong && phrases.events.read_of(op).is_some());
    let others: Vec<String> = others.map(did).collect();
    let given = if others.is_empty() { String::new() } else { format!(", given that {}", listed(&others)) };
    format!("{}, but no {updates} that {model} lets it see have that result{given}", did(wrong))
}

/// Many stores order the updates of each key by themselves, so it matters if one key does not show the cycle.
fn across_keys(Subject { history, model, .. }: Subject<'_>, cycle: &Branch) -> Option<String> {
    let orders = cycle.edges.iter().filter(|edge| is_order(edge));
    let keys = Vec::from_iter(orders.filter_map(|edge| object(history, edge.from)).collect::<BTreeSet<_>>());

    (keys.len() > 1 && matches!(model, Model::CausalConvergent | Model::Session(_))).then(|| {
        format!("This cycle needs the orders of the keys {} together: {model} asks for one order of the updates of all keys", listed(&keys))
    })
}

fn holding(models: &[Model]) -> Option<String> {
    let all = listed(&Vec::from_iter(models.iter().map(Model::to_string)));
    Some(match models.first()? {
        Model::CausalConvergent => "The history does satisfy causal-convergent, which lets a merge put an update before one that was already read".into(),
        Model::Causal => format!("The history does satisfy {all}, which let processes apply concurrent updates in different orders"),
        _ => format!("The history does satisfy {all}"),
    })
}

/// The edges from updates to the reads that saw them. The row of a process shows its own order.
fn arrows(Subject { history, .. }: Subject<'_>, events: &Events, cycle: &Branch) -> Vec<Edge> {
    let mut arrows = Vec::new();
    for edge in &cycle.edges {
        let ends = match (rule(edge), edge.way()) {
            (None | Some(rules::UNDONE), _) => vec![(edge.from, edge.to)],
            (Some(rules::OVERWRITTEN), _) => cycle::steps(edge).collect(),
            (Some(rules::LIST_ORDER), &[read]) => vec![(edge.from, read), (edge.to, read)],
            _ => Vec::new(),
        };

        let is_derived = |ends: &(OpId, OpId)| {
            cycle.lemmas.iter().any(|lemma| is_order(lemma) && (lemma.from, lemma.to) == *ends)
        };
        for (from, to) in ends.into_iter().filter(|ends| !is_derived(ends)) {
            let is_own =
                history.process(from) == history.process(to) && events.of_op(from) < events.of_op(to);
            let arrow = Edge { from, to, why: Why::ReadsFrom };
            if !is_own && !arrows.contains(&arrow) {
                arrows.push(arrow);
            }
        }
    }
    arrows
}
