//! The other readings of a history whose writes were taken for conditional ones.

use super::super::Record;
use super::operation::Operation;
use super::versions::{is_refused, reads};
use crate::assumption::Assumption;
use crate::assumption::AssumptionKind::Version;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::words::{is_expected_version, is_version};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::SpecKind;

/// The version of a write, which was taken for the expected one, may be the new one or that of the whole store. `None` if the records
/// rule that out: a write has both or is refused for its version, or a key has two values at one version.
pub(super) fn of_expected(all: &[Operation<'_>], rows: &[Record]) -> Option<Assumption> {
    let writes = || all.iter().filter_map(|op| Some((op, expected(op)?)));
    let mut states = all.iter().filter(|op| is_done(op)).filter_map(|op| {
        let value = op.result.as_ref().filter(|_| reads(op)).or(op.value.as_ref())?;
        Some(((&op.key, expected(op).or(op.version.as_ref())?), value))
    });
    let (mut held, mut made) = (FxHashMap::default(), FxHashSet::default());
    let is_open = writes().all(|(op, version)| {
        let is_repeated = is_done(op) && op.value.is_some() && !made.insert((&op.key, version));
        op.version.is_none() && !op.blames_version && !is_repeated
    }) && states.all(|(state, value)| *held.entry(state).or_insert(value) == value);

    let hint =
        |case, expects| Hint::new(case, Mapping { expects_version: Some(expects), ..Mapping::default() });

    let line = writes().next().filter(|_| is_open)?.0.line;
    Some(
        Assumption::about(Version, "the version of a write", line, hint("it is the expected one", true))
            .or(hint("it is the new one", false), Risk::Both)
            .or(ignoring("it is that of the whole store", rows, is_version), Risk::MayAccuse),
    )
}

/// The data type, which the versions have suggested.
pub(super) fn of_type(all: &[Operation<'_>], rows: &[Record], kind: &str) -> Option<Assumption> {
    let conditional = || all.iter().filter(|op| expected(op).is_some());
    let line = conditional().next().or(all.first())?.line;

    let has_pair = |op: &Operation<'_>| {
        op.word == "cas" && matches!(&op.value, Some(Datum::List(two)) if two.len() == 2)
    };
    if conditional().any(has_pair) {
        let other = ignoring("it is the old and the new value", rows, is_version);
        return Some(
            Assumption::about(Version, "the pair of a cas", line, Hint::spec("it is the new value", kind))
                .or(other, Risk::Both),
        );
    }

    if reads_show_other_keys(all) {
        let mut other = ignoring("it is that of the whole store", rows, |name| {
            is_version(name) && !is_expected_version(name)
        });
        other.mapping.spec = Some(SpecKind::TaggedRegister.name().into());
        return Some(
            Assumption::about(
                Version,
                "the version of a read",
                line,
                Hint::spec("it is that of its key", kind),
            )
            .or(other, Risk::MayAccuse),
        );
    }

    (kind == SpecKind::VersionedRegister.name() && may_skip(all)).then(|| {
        let other = Hint::spec("it may skip numbers", SpecKind::TaggedRegister.name());
        Assumption::about(Version, "a version", line, Hint::spec("it counts the writes of its key", kind))
            .or(other, Risk::MayAccuse)
    })
}

/// Whether no two writes made the same version, and a read has that of a write to another key.
fn reads_show_other_keys(all: &[Operation<'_>]) -> bool {
    let versions = || all.iter().filter(|op| is_done(op)).filter_map(|op| Some((op, op.version.as_ref()?)));
    let mut keys = FxHashMap::default();

    versions().all(|(op, version)| reads(op) || keys.insert(version, &op.key).is_none())
        && versions().any(|(op, version)| keys.get(version).is_some_and(|&key| *key != op.key))
}

/// Whether several keys seem to share one counter. If no response has a version, whether a write expects more than its key could count.
fn may_skip(all: &[Operation<'_>]) -> bool {
    fn shown<'h>(op: &'h Operation<'_>) -> Option<&'h Datum> {
        match &op.result {
            _ if op.version.is_some() => op.version.as_ref(),
            Some(Datum::List(two)) if two.len() == 2 => two.last(),
            Some(version @ Datum::Int(_)) if op.value.is_some() => Some(version),
            _ => None,
        }
    }

    let shown = all.iter().filter_map(|op| Some((&op.key, shown(op)?)));
    let pairs: FxHashSet<_> = shown.filter(|pair| *pair.1 != Datum::Int(0)).collect();
    let (keys, versions): (FxHashSet<_>, FxHashSet<_>) = pairs.iter().copied().unzip();
    if !pairs.is_empty() {
        return keys.len() > 1 && versions.len() == pairs.len();
    }

    let mut writes: FxHashMap<_, i64> = FxHashMap::default();
    for op in all {
        *writes.entry(&op.key).or_default() += i64::from(!reads(op));
    }
    all.iter().any(|op| matches!(expected(op), Some(&Datum::Int(version)) if version >= writes[&op.key]))
}

fn expected<'h>(op: &'h Operation<'_>) -> Option<&'h Datum> {
    op.arguments.iter().find(|member| member.0 == "expected").map(|member| &member.1)
}

fn is_done(op: &Operation<'_>) -> bool {
    op.outcome == Outcome::Ok && op.tells.is_none() && !is_refused(op)
}

fn ignoring(case: &str, rows: &[Record], is_one: fn(&str) -> bool) -> Hint {
    let open = rows.iter().flat_map(|row| &row.fields).filter(|field| super::fields::may_be_argument(field));
    let names: FxHashSet<&str> = open.map(|field| &*field.name).collect();
    Hint::ignore(case, names.into_iter().filter(|name| is_one(name)).collect::<BTreeSet<_>>())
}
