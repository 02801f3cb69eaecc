//! An unused field that may hold the versions of operations. A pass is checked with them too.

use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::language::ordinals::{self, Ordinals, Ranking, with_token};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping, Versions};
use crate::names::Member;
use crate::roles::{Column, Context};
use crate::words::unused::own_name;
use crate::words::{is_expected_version, is_version};
use rustc_hash::FxHashSet;
use std::sync::Arc;
use tribunal_history::history::{Datum, Function, History, MicroOp, OpId, Outcome, Ranks};

/// The assumption that a column holds no versions, if its name and its values suggest that it does.
pub(super) fn unused(column: &Column, context: &Context<'_>) -> Option<Assumption> {
    let (history, name) = (context.history, own_name(&column.name));
    let is_named = is_version(name) && !is_expected_version(name)
        || context.mapping.paths(Member::Version).contains(&column.name);
    let takes_versions = !history.is_picture() && !history.has(Function::Call) && !context.has_statements;
    if !is_named || !takes_versions || history.has_any_version() || context.mapping.ignores(&column.name) {
        return None;
    }

    let Supposed { versions, ranks } = supposed(column, history)?;
    if !count_changes(history, &versions) {
        return None;
    }

    let mut mapping = Mapping { versions: Some(Versions::Sparse), ..Mapping::default() };
    if *column.name != *Member::Version.name() {
        mapping.add_field(Member::Version.name(), &column.name);
    }
    let taken = Hint::ignore("it does not matter", [&*column.name]);
    let line = history.line(versions[0].0);
    let assumption = Assumption::about(AssumptionKind::UnusedVersion, quoted(&column.name), line, taken);
    let hint = Hint::new("it holds the versions that the store reported", mapping);
    Some(assumption.or_by(Method::Versions(versions.into(), ranks), hint, Risk::MayHide))
}

/// The values of a column as the versions of a history.
struct Supposed {
    versions: Vec<(OpId, i64)>,
    /// Set if the versions are ranks.
    ranks: Option<Arc<Ranks>>,
}

/// `None` if the values do not have one order.
fn supposed(column: &Column, history: &History) -> Option<Supposed> {
    let cells = || column.values().filter(|&(op, value)| op.index() < history.len() && *value != Datum::Null);
    let is_real = |op, is_placeholder: bool| !is_placeholder || history.outcome(op) == Outcome::Ok;

    let integer = |(op, value): (OpId, &Datum)| Some((op, with_token(value, ordinals::integer)?));
    if let Some(mut versions) = cells().map(integer).collect::<Option<Vec<_>>>() {
        versions.retain(|&(op, version)| is_real(op, ordinals::is_placeholder(version)));
        return Some(Supposed { versions, ranks: None });
    }

    let mut values = Ordinals::default();
    for (op, value) in cells() {
        with_token(value, |value| values.push(op, history.line(op), value));
    }
    values.retain(is_real);
    let Ranking { of_operations: mut versions, ranks } = values.rank().ok()?;
    versions.sort_unstable();
    Some(Supposed { versions, ranks: Some(Arc::new(ranks)) })
}

/// Whether numbers vary as versions do. That of a schema or of a program is the same on most updates.
fn count_changes(history: &History, versions: &[(OpId, i64)]) -> bool {
    let updates = || versions.iter().filter(|&&(op, _)| !history.changed_nothing(op));
    let object = |op: OpId| history.micros(op).next().map(MicroOp::key);
    let made: FxHashSet<_> = updates().map(|&(op, version)| (object(op), version)).collect();
    versions.iter().any(|other| other.1 != versions[0].1)
        && (made.is_empty() || 2 * made.len() > updates().count())
}
