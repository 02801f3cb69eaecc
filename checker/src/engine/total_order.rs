//! Linearizable, strict and sequential: one legal total order of all operations, here called a view.
//!
//! A history is split into [`parts`](crate::problem::parts) where the model allows it, and the parts take [`turns`]. [`strategy`]
//! says which procedure decides a part, within which budget, and why in this order. [`refutation`] builds a small core from a
//! procedure's findings about a violation. This module combines the results of the parts.

pub(crate) mod answer;
pub(crate) mod chain_search;
pub(crate) mod interval_search;
pub(crate) mod known_reads_from;
pub(crate) mod part;
pub(crate) mod plain_search;
pub(crate) mod saving;
pub(crate) mod thin_air;

use super::judgement::CheckError;
use crate::engine::linearizable::compiled;
use crate::engine::linearizable::in_doubt;
use crate::engine::linearizable::levels;
use crate::engine::linearizable::strategy;
use crate::engine::linearizable::strategy::Decided;
use crate::engine::linearizable::turns;
use crate::engine::linearizable::turns::Judged;
use crate::evidence::{View, Witness};
use crate::history::{History, MicroOp, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::interval;
use crate::problem::parts::{merge, split};
use crate::spec::{Decoder, Scope, SpecKind, kept};
use crate::sync;
use crate::verdict::{Unknown, Verdict};
use answer::Answer;
use part::{Ask, Part};
use rustc_hash::FxHashMap;

pub(crate) use crate::engine::calls::typed::{TypedProblem, decide as decide_typed};
pub(crate) use crate::engine::extensions::versioned::search::{
    METHOD as VERSIONS, Versioned, decide as decide_versions,
};
pub(crate) use crate::engine::linearizable::in_doubt::guess;
pub(crate) use crate::engine::linearizable::levels::violates as violates_levels;
pub(crate) use crate::engine::linearizable::nearly::order as nearly;
pub(crate) use crate::engine::linearizable::strategy::{DIRECT, SEARCH};
pub(crate) use crate::engine::linearizable::turns::in_time;
pub(crate) use crate::engine::monitors::accepts;
pub(crate) use crate::engine::related::buffered::{decide as decide_buffered, violates as violates_buffered};
pub(crate) use crate::minimise::total_order::{Violation, refute};
pub(crate) use interval_search::context::Context;
pub(crate) use interval_search::lost_values::Tokens;
pub(crate) use interval_search::portfolio::{NO_EARLY_REFUTATION, Searched, exists, search};
pub(crate) use saving::{Reader, Writer};

/// Decides strict, linearizable or sequential. Also returns the name of the procedure that decided.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    history: &History,
    model: Model,
    kind: SpecKind,
    meter: &Meter,
) -> Result<(Verdict, &'static str), CheckError> {
    if history.has_latest() && model == Model::Linearizable {
        return in_doubt::decide(history, kind, meter);
    }
    decide_known(history, model, kind, meter)
}

/// Decides one of the three models, also if operations have levels or latest moments besides their times.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide_plain(
    history: &History,
    model: Model,
    kind: SpecKind,
    meter: &Meter,
) -> Result<(Verdict, &'static str), CheckError> {
    match crate::problem::levels::count(history, model) {
        true => levels::decide(history, kind, meter),
        false => decide(history, model, kind, meter),
    }
}

/// Whether a history violates linearizable; `None` if a few steps do not decide it.
pub(crate) fn violates_plainly(history: &History, kind: SpecKind, meter: &Meter) -> Option<bool> {
    match crate::problem::levels::count(history, Model::Linearizable) {
        true => levels::violates(history, kind, meter).0,
        false => violates(history, Model::Linearizable, kind, meter).0,
    }
}

/// Decides the model without special handling of operations that a crash ended.
pub(crate) fn decide_known(
    history: &History,
    model: Model,
    kind: SpecKind,
    meter: &Meter,
) -> Result<(Verdict, &'static str), CheckError> {
    let judged = match model {
        Model::Sequential => turns::by_process(history, kind, meter)?,
        _ => turns::by_time(history, (model, kind), meter, u64::MAX)?,
    };
    let method = method(&judged);
    // Indexed by the number of the part.
    let mut views: Vec<Option<Vec<OpId>>> = vec![None; judged.len()];
    let mut unknown = None;
    for (judged, _) in judged {
        match judged {
            Answer::Order((part, view)) => views[part] = Some(view),
            Answer::Conflict(refutation) => return Ok((Verdict::Violated(refutation), method)),
            Answer::Open(reason, progress) => {
                unknown.get_or_insert(Unknown { reason, progress });
            }
        }
    }
    if let Some(unknown) = unknown {
        return Ok((Verdict::Unknown(unknown), method));
    }
    let views: Vec<Vec<OpId>> = views.into_iter().flatten().collect();
    if model == Model::Sequential {
        return Ok((Verdict::Consistent(Witness::View(views.concat())), method));
    }
    Ok((Verdict::Consistent(witness(history, model, kind.scope(), views)), method))
}

/// The procedure that gave a verdict: the one of the violated part, or the procedures of all parts.
fn method(judged: &[(Judged, &'static str)]) -> &'static str {
    let by = |method| judged.iter().any(|(_, by)| *by == method);
    match (by(DIRECT), by(SEARCH)) {
        (true, true) => "monitor and search",
        (true, false) => DIRECT,
        _ => SEARCH,
    }
}

/// Whether a history is violated (`None` if a few steps do not decide it, or the history does not fit), and about how many steps
/// that took.
pub(crate) fn violates(
    history: &History,
    model: Model,
    kind: SpecKind,
    meter: &Meter,
) -> (Option<bool>, u64) {
    strategy::violates(history, kind, model, meter)
}

/// A witness, if a few steps find one. Meant for callers that can try something else otherwise.
pub(crate) fn find(history: &History, model: Model, kind: SpecKind, meter: &Meter) -> Option<Witness> {
    if history.has_latest() && model == Model::Linearizable {
        return in_doubt::find(history, kind, meter);
    }
    find_known(history, model, kind, meter)
}

/// Looks for a witness without special handling of operations that a crash ended.
pub(crate) fn find_known(history: &History, model: Model, kind: SpecKind, meter: &Meter) -> Option<Witness> {
    if model == Model::Sequential {
        let (mut view, after) = (Vec::new(), &FxHashMap::default());
        for ops in chain_search::problem::components(history, kind) {
            let part = Part { history, kind, model, ops: &ops, after, meter };
            let Ok(Answer::Order(part)) = strategy::interleave(&part, Ask::View) else { return None };
            view.extend(part);
        }
        return Some(Witness::View(view));
    }
    let parts = split(history, model, &|op| kept(history, kind, op));
    let view = |decoder: &mut Decoder<'_>, part: usize| {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
        match strategy::decide(&part, decoder, Ask::View) {
            Ok(Decided { answer: Answer::Order(view), .. }) => Ok(view),
            _ => Err(()),
        }
    };
    let views = sync::try_map_with(parts.len(), || Decoder::new(history), view).ok()?;
    Some(witness(history, model, kind.scope(), views))
}

/// One view, or one for each key where every part has one key of its own.
fn witness(history: &History, model: Model, scope: Scope, mut views: Vec<Vec<OpId>>) -> Witness {
    if views.len() <= 1 {
        return Witness::View(views.pop().unwrap_or_default());
    }
    let key = |op: OpId| {
        let mut keys = history.micros(op).map(MicroOp::key);
        let first = keys.next().flatten();
        first.filter(|_| keys.all(|key| key == first))
    };
    let of = |view: &Vec<OpId>| key(*view.first()?).filter(|&of| view.iter().all(|&op| key(op) == Some(of)));
    if scope == Scope::Key
        && let Ok(keys) = sync::try_map(views.len(), |at| of(&views[at]).ok_or(()))
    {
        let views = views.into_iter().zip(keys);
        let views = views.map(|(order, key)| View { process: None, key: Some(key), order });
        return Witness::Views(views.collect());
    }
    Witness::View(merge(&views, |op| interval(history, model, op).0))
}

/// Whether the complete search finds the history consistent, if a few steps decide it. The tests of other procedures compare with
/// this result.
///
/// # Panics
/// If the history does not fit the data type.
#[cfg(test)]
pub(crate) fn search_alone(history: &History, model: Model, kind: SpecKind) -> Option<bool> {
    let parts = split(history, model, &|op| kept(history, kind, op));
    let (mut decoder, meter, mut is_told) = (Decoder::new(history), Meter::unlimited(), true);
    for part in 0..parts.len() {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter: &meter };
        let compiled = compiled::Compiled::new(&part, &mut decoder).expect("fits");
        match compiled.exists(1 << 14, &meter) {
            Ok((Some(false), _)) => return Some(false),
            Ok((found, _)) => is_told &= found.is_some(),
            Err(stop) => panic!("nothing limits it: {stop:?}"),
        }
    }
    is_told.then_some(true)
}
