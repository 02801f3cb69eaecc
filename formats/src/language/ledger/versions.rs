//! An unused field that may hold the versions of operations. A pass is checked with them too.

use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping, Versions};
use crate::names::Member;
use crate::roles::{Column, Context};
use crate::words::unused::own_name;
use crate::words::{is_expected_version, is_version};
use rustc_hash::FxHashSet;
use tribunal_history::history::{Datum, Function, History, MicroOp, OpId};

/// The assumption that a column holds no versions, if its name and its numbers suggest that it does.
pub(super) fn unused(column: &Column, context: &Context<'_>) -> Option<Assumption> {
    let (history, name) = (context.history, own_name(&column.name));
    let is_named = is_version(name) && !is_expected_version(name)
        || context.mapping.paths(Member::Version).contains(&column.name);
    let takes_versions = !history.is_picture() && !history.has(Function::Call) && !context.has_statements;
    if !is_named || !takes_versions || history.has_any_version() || context.mapping.ignores(&column.name) {
        return None;
    }

    let number = |(op, value): (OpId, &Datum)| {
        if let Datum::Int(version) = *value { Some((op, version)) } else { None }
    };
    let mut versions: Vec<(OpId, i64)> =
        column.values().filter(|cell| *cell.1 != Datum::Null).map(number).collect::<Option<_>>()?;
    versions.retain(|&(op, _)| op.index() < history.len());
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
    Some(assumption.or_by(Method::Versions(versions.into()), hint, Risk::MayHide))
}

/// Whether numbers vary as versions do. That of a schema or of a program is the same on most updates.
fn count_changes(history: &History, versions: &[(OpId, i64)]) -> bool {
    let updates = || versions.iter().filter(|&&(op, _)| !history.changed_nothing(op));
    let object = |op: OpId| history.micros(op).next().map(MicroOp::key);
    let made: FxHashSet<_> = updates().map(|&(op, version)| (object(op), version)).collect();
    versions.iter().any(|other| other.1 != versions[0].1)
        && (made.is_empty() || 2 * made.len() > updates().count())
}
