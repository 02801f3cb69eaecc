//! The simplest data type that has the functions of a history. Tags that no operation tests leave a register a register.

use super::SpecKind;
use crate::history::{Datum, Function, History, OpId, Outcome};

/// The same operations on plain registers, with the same ids. `None` unless they are unconditional reads, writes and deletes of a
/// richer type.
///
/// Every order that explains the history explains these too, so their violation is one of the history.
pub fn as_registers(history: &History) -> Option<History> {
    let spec = SpecKind::from_name(history.declared_spec()?)?;
    let has_tags = matches!(spec, SpecKind::TaggedRegister | SpecKind::VersionedRegister);
    let mut initial = history.initial_values().map(|own| own.1).chain([history.default_initial()]);
    // Such an initial value may have a tag in it.
    let is_plain = initial.all(|value| !history.values().is_list(value) && !history.values().is_map(value));
    ((has_tags || spec == SpecKind::Map) && is_plain && !spec.definition()?.is_whole).then_some(())?;

    let accesses = history.ops().map(|op| access(history, op, has_tags)).collect::<Option<_>>()?;
    Some(history.with_accesses(accesses))
}

fn access(history: &History, op: OpId, has_tags: bool) -> Option<(Function, Option<Datum>)> {
    let values = history.values();
    let [name, _, argument, result] = history.call_values(op).filter(|_| history.until(op).is_none())?;
    let result = values.get(result).filter(|_| history.outcome(op) == Outcome::Ok);

    Some(match (&*values.plain(name), result) {
        ("read", Some(Datum::List(tagged))) if has_tags => (Function::Read, tagged.into_iter().next()),
        ("read" | "get", result) => (Function::Read, result),
        ("delete", Some(Datum::Bool(false))) => (Function::Read, Some(Datum::Null)),
        (_, Some(Datum::Bool(false))) => return None,
        // A map checks that there was a value, which a register cannot.
        ("delete", Some(_)) if !has_tags => return None,
        ("write" | "set", _) => (Function::Write, values.get(argument)),
        ("delete", _) => (Function::Write, Some(Datum::Null)),
        _ => return None,
    })
}
