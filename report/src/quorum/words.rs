//! The phrases that the terminal and the page share.

use tribunal_quorum::caveats::{Figure, Side};
use tribunal_quorum::{
    Change, Check, Inequality, Requirement, Resilience, Stopped, Tolerance, Verdict, zones,
};

use super::QuorumResult;
use super::clients::ASSUMPTION;
use crate::Exit;
use crate::notation::count;

const WRITE_WRITE: &str = "write-write";
pub(crate) const STEPS: &str = "to make it safe, complete each step before the next:";

/// The first word of a report, which agrees with the exit code.
pub(crate) fn answer(result: &QuorumResult) -> String {
    match (result.exit(), result.judgement.verdict) {
        (Exit::Violated, Verdict::Safe | Verdict::Undecided) => "requirement missed".into(),
        (Exit::Unknown, _) => Verdict::Undecided.to_string(),
        (_, verdict) => verdict.to_string(),
    }
}

/// The lines below it: the requirement that overrules the verdict, or what would make the quorums safe.
pub(crate) fn advice(result: &QuorumResult) -> Vec<String> {
    let verdict = result.judgement.verdict;
    if answer(result) == verdict.to_string() {
        return proposal(result).into_iter().chain(result.safe_protocol.map(str::to_owned)).collect();
    }

    let standing = if result.exit() == Exit::Violated { Some(false) } else { None };
    let deciding = result.requirements.iter().filter(|requirement| requirement.met == standing);
    let names = Vec::from_iter(deciding.map(|requirement| &*requirement.name)).join(", ");
    let is = if standing.is_some() { "not met" } else { "not known" };
    vec![format!("the quorums are {verdict}, but what is required is {is}: {names}")]
}

/// For a change: the three verdicts behind the answer, and why steps are missing.
pub(crate) fn ages(result: &QuorumResult) -> Option<String> {
    let Change { old, new, mixed, steps, .. } = result.change.as_ref()?;
    let verdicts = format!("old: {old}; new: {new}; mixed: {mixed}");
    Some(match steps {
        Ok(_) => verdicts,
        Err(stopped) => format!("{verdicts}; the steps that make it safe are unknown, because {stopped}"),
    })
}

/// The steps that make a change safe, under [`STEPS`].
pub(crate) fn steps(result: &QuorumResult) -> &[String] {
    result.change.as_ref().and_then(|change| change.steps.as_deref().ok()).unwrap_or_default()
}

/// Whose failures the measures are about.
pub(crate) fn survivor(result: &QuorumResult) -> &'static str {
    if result.change.is_some() { "the new configuration" } else { "it" }
}

/// What the guarantees of clients rest on.
pub(crate) fn assumption(result: &QuorumResult) -> String {
    let has_disjoint_writes =
        result.judgement.checks.iter().any(|check| check.id == WRITE_WRITE && check.exact == Ok(false));
    if has_disjoint_writes {
        format!("only {ASSUMPTION}, never from a write quorum")
    } else {
        ASSUMPTION.into()
    }
}

/// The product, or the replicas and the sizes of their quorums.
pub(crate) fn subject(result: &QuorumResult) -> String {
    if result.change.is_some() {
        let of = result.product.as_ref().map_or("quorums", |product| product.name);
        return format!("a change of {of} in one step");
    }
    if let Some(product) = &result.product {
        return product.name.to_owned();
    }

    let system = &result.system;
    let replicas = count(system.replicas().len(), "replica");
    match system.voting() {
        Some(voting) if voting.votes().iter().all(|&vote| vote == 1) => {
            format!("{replicas}, N_R = {}, N_W = {}", voting.r(), voting.w())
        }
        Some(voting) => {
            format!("{replicas}, {} votes, N_R = {}, N_W = {}", voting.total(), voting.r(), voting.w())
        }
        None => replicas,
    }
}

/// The smallest read and write quorums, at least the current sizes, with which reads intersect writes and writes intersect each
/// other. Only a register is made safe by that.
fn proposal(result: &QuorumResult) -> Option<String> {
    let mut failed = result.judgement.checks.iter().filter(|check| check.exact == Ok(false));
    let is_about_sizes = failed.all(|check| ["read-write", WRITE_WRITE].contains(&&*check.id));
    if result.judgement.verdict != Verdict::Unsafe || !result.is_register() || !is_about_sizes {
        return None;
    }

    let voting = result.system.voting()?;
    let w = voting.w().max(voting.total() / 2 + 1);
    let r = voting.r().max(voting.total() - w + 1);
    Some(format!("to make it safe: r={r}, w={w}"))
}

/// The rule of a check, and what it came to. Only a rule that holds reads as a fact.
pub(crate) fn rule(check: &Check, dash: &str) -> String {
    let rule = &check.rule;
    match (check.exact, proof(check)) {
        (_, Some(inequality)) => format!("{rule} ({})", numbers(inequality)),
        (Ok(true), None) => format!("{rule} {dash} holds"),
        (Ok(false), None) => format!("broken; it requires that {rule}"),
        (Err(stopped), None) => format!("undecided ({stopped}); it requires that {rule}"),
    }
}

/// The lines below the [`rule`].
pub(crate) fn remarks(result: &QuorumResult, check: &Check) -> Vec<String> {
    let inequality = check.inequality.as_ref().filter(|_| proof(check).is_none()).map(|inequality| {
        format!("{} {}", numbers(inequality), if inequality.holds { "holds" } else { "does not hold" })
    });
    let fix = (!check.fix.is_empty()).then(|| format!("fix: {}", check.fix.join(", or ")));
    let trouble =
        if check.exact == Ok(false) { Some(format!("this allows {}", check.prevents)) } else { None };

    let parts = trouble.into_iter().chain(inequality).chain(fix);
    let mut remarks = Vec::from_iter(parts.reduce(|a, b| format!("{a}; {b}")));
    if check.id == WRITE_WRITE && check.exact != Ok(true) && result.is_register() {
        remarks.push("needed where a write takes its lock or its version from its write quorum".to_owned());
    }
    remarks.extend(check.note.iter().map(|note| format!("note: {note}")));
    remarks
}

fn proof(check: &Check) -> Option<&Inequality> {
    check.inequality.as_ref().filter(|inequality| inequality.holds && check.exact == Ok(true))
}

fn numbers(Inequality { formula, lhs, relation, rhs, .. }: &Inequality) -> String {
    format!("{formula}: {lhs} {relation} {rhs}")
}

pub(crate) fn requirement(requirement: &Requirement) -> String {
    let found = match (requirement.found, &requirement.reason) {
        (Some(found), _) if found < 0.0 => "blocked already".to_owned(),
        (Some(found), _) => format!("found {found}"),
        (None, Some(reason)) if requirement.met.is_none() => format!("not known: {reason}"),
        (None, Some(reason)) => reason.clone(),
        (None, None) => "not known".to_owned(),
    };
    format!("{} {}: {found}", requirement.name, requirement.wanted)
}

/// The replicas that the measures leave out.
pub(crate) fn down(result: &QuorumResult) -> Option<String> {
    (!result.down.is_empty()).then(|| format!("with {} down", result.system.names(&result.down).join(", ")))
}

/// The failures with which reads and writes stay available, and those that the data survives.
pub(crate) fn survival(result: &QuorumResult) -> Vec<(&'static str, Vec<String>)> {
    let mut rows = vec![
        ("reads", tolerated(result, Side::Read, &result.measures.reads)),
        ("writes", tolerated(result, Side::Write, &result.measures.writes)),
    ];
    match &result.durability {
        Some(Ok(durability)) => rows.push(("data", durability.lines(&result.system))),
        Some(Err(stopped)) => rows.push(("data", vec![format!("durability not known: {stopped}")])),
        None => {}
    }
    rows
}

fn tolerated(
    QuorumResult { system, caveats, .. }: &QuorumResult,
    side: Side,
    tolerance: &Tolerance,
) -> Vec<String> {
    if let Some(reason) = caveats.why_unknown(Figure::Quorums(side)) {
        return vec![format!("not known: {reason}")];
    }

    let mut lines = vec![survives(&tolerance.resilience, "replica", &|i| system.replicas()[i].name.clone())];
    if let Some(found) = &tolerance.zones
        && caveats.knows(Figure::Zones(side))
    {
        let zones = zones(system);
        lines.push(survives(found, "zone", &|i| zones[i].0.clone()));
    }

    lines.extend(tolerance.blocked.map(|blocked| {
        match (caveats.why_unknown(Figure::Availability(side)), blocked) {
            (Some(reason), _) => format!("availability not known: {reason}"),
            (None, Err(stopped)) => format!("availability not known: {stopped}"),
            (None, Ok(blocked)) => format!("available {}, blocked {blocked:.4e}", 1.0 - blocked),
        }
    }));
    lines
}

fn survives(found: &Result<Resilience, Stopped>, unit: &str, name: &dyn Fn(usize) -> String) -> String {
    match found {
        Err(stopped) => format!("resilience not known: {stopped}"),
        Ok(Resilience { survives: 0, blocking: None }) => "blocked already".to_owned(),
        Ok(Resilience { blocking: None, .. }) => format!("go on with every {unit} down"),
        Ok(Resilience { survives, blocking: Some(blocking) }) => {
            let names = Vec::from_iter(blocking.iter().map(name)).join(" ");
            match *survives {
                0 => format!("may stop if 1 {unit} fails; blocked without {names}"),
                lost => {
                    format!("stay available with any {} down; blocked without {names}", count(lost, unit))
                }
            }
        }
    }
}
