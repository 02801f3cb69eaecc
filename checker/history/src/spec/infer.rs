//! Infers the data type of a history.

use super::{Concern, Scope, SpecError, SpecKind, concerns};
use crate::history::{Datum, Function, History, OpId, Value};

/// The data type of a history: the one its header names, else the one that its functions belong to.
///
/// Failed operations count too. Locks and syncs may appear in a history of any type of keys, so they decide only if there is
/// nothing else. Then the type is a mutex, or a semaphore if the initial value is a number of permits, because a register would
/// have nothing to check and would pass. If several types have all the functions, the plainer one is meant. So the type is a
/// register if the history has only reads, no operation at all, or reads, writes and cas.
///
/// # Errors
/// If the header names an unknown type, or the functions belong to no one type.
pub fn infer(history: &History) -> Result<SpecKind, SpecError> {
    if history.is_protocol() {
        return Ok(SpecKind::Protocol);
    }
    if history.store().is_some() {
        return Ok(SpecKind::VersionedStore);
    }
    if history.log().is_some() || history.stream().is_some() {
        return Ok(SpecKind::Log);
    }
    if history.custom_type().is_some() {
        return Ok(SpecKind::Custom);
    }
    if let Some(name) = history.declared_spec() {
        return SpecKind::from_name(name).ok_or_else(|| SpecError::UnknownSpec {
            name: name.into(),
            known: SpecKind::ALL
                .iter()
                .chain(SpecKind::NAMED)
                .map(|kind| kind.name())
                .collect::<Vec<_>>()
                .join(", "),
        });
    }
    let functions = functions(history);
    let on_keys = functions.iter().any(|function| !function.is_sync());
    if !on_keys && functions.iter().any(|&function| function != Function::Sync) {
        let permits = history.default_initial().as_small_int().is_some()
            || history.ops().any(|op| history.permits(op).is_some_and(|permits| permits != 1));
        return Ok(if permits { SpecKind::Semaphore } else { SpecKind::Mutex });
    }
    let kind = that_has(&functions).ok_or_else(|| ambiguous(&functions))?;
    match functions.as_slice() {
        [Function::Read] if reads_only_empty_lists(history) => Ok(SpecKind::Set),
        [Function::Read] if history.default_initial() == Value::NULL => {
            unwritten(history).map_or(Ok(kind), Err)
        }
        _ => Ok(kind),
    }
}

/// The data type that the functions on keys belong to, whatever the header names.
#[must_use]
pub fn of_data(history: &History) -> Option<SpecKind> {
    that_has(&functions(history))
}

/// The first data type of keys that has all these functions. Several types share functions with the register, and it comes before
/// them in the list.
fn that_has(functions: &[Function]) -> Option<SpecKind> {
    let fits = |kind: &SpecKind| {
        kind.scope() != Scope::Lock
            && functions.iter().all(|&function| concerns(*kind, function) != Concern::Unknown)
    };
    SpecKind::ALL.iter().copied().find(fits)
}

/// Functions that are often confused, each with its name in another data type.
const TAKEN_FOR: [(Function, Function); 7] = [
    (Function::Insert, Function::Write),
    (Function::Insert, Function::Add),
    (Function::Add, Function::Write),
    (Function::Add, Function::Inc),
    (Function::Push, Function::Append),
    (Function::Push, Function::Enqueue),
    (Function::Remove, Function::Write),
];

#[cold]
fn ambiguous(functions: &[Function]) -> SpecError {
    let names = functions.iter().map(|function| function.name()).collect::<Vec<_>>().join(", ");
    for (found, instead) in TAKEN_FOR {
        let renamed: Vec<_> = functions.iter().map(|&f| if f == found { instead } else { f }).collect();
        let (true, Some(spec), Some(of)) =
            (functions.contains(&found), that_has(&renamed), that_has(&[found]))
        else {
            continue;
        };
        return SpecError::Misnamed { functions: names, found, of, spec, instead };
    }
    SpecError::Ambiguous { functions: names }
}

/// A register holds no list that nobody wrote, but a set begins empty.
fn reads_only_empty_lists(history: &History) -> bool {
    let empty = history.values().find(&Datum::List(Vec::new()));
    let mut results = history.ops().map(|op| history.micro(op).value).filter(|value| value.is_known());

    empty.is_some()
        && history.default_initial() == Value::NULL
        && history.initial_values().len() == 0
        && results.all(|value| Some(value) == empty)
}

/// The first read that found a map.
fn unwritten(history: &History) -> Option<SpecError> {
    let found = |&op: &OpId| history.values().is_map(history.micro(op).value);
    history.ops().find(found).map(|op| SpecError::Unwritten { op, line: history.line(op) })
}

/// The functions that occur, each once, in the order of [`Function::ALL`].
fn functions(history: &History) -> Vec<Function> {
    let mut occurs = [false; 256];
    for op in history.ops() {
        occurs[history.function(op) as usize] = true;
    }
    Function::ALL.iter().copied().filter(|&function| occurs[function as usize]).collect()
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Script, int};
    use super::*;
    use crate::history::{Datum, Outcome};

    fn of(functions: &[Function]) -> Result<SpecKind, SpecError> {
        let mut script = Script::new();
        for &function in functions {
            script = match function {
                Function::Txn => script.txn(&[], Outcome::Ok),
                _ if function.is_sync() => script.sync(0, function, false),
                _ => script.outcome(function, None, Outcome::Fail),
            };
        }
        infer(&script.finish())
    }

    #[test]
    fn each_type_is_known_by_its_functions() {
        for &kind in SpecKind::ALL {
            // The first of the types that have its functions.
            let has_all = |other: &SpecKind| {
                let has = |function| other.functions().contains(function);
                other.scope() != Scope::Lock && kind.functions().iter().all(has)
            };
            let first = SpecKind::ALL.iter().copied().find(has_all);
            let expected = if kind.scope() == Scope::Lock { Some(SpecKind::Mutex) } else { first }.unwrap();
            assert_eq!(of(kind.functions()), Ok(expected));
            if kind.scope() != Scope::Lock {
                let with_locks = [kind.functions(), &[Function::Acquire, Function::Sync]].concat();
                assert_eq!(of(&with_locks), Ok(expected), "locks beside keys");
            }
        }
        assert_eq!(of(&[]), Ok(SpecKind::Register));
        assert_eq!(of(&[Function::Read]), Ok(SpecKind::Register));
        assert_eq!(of(&[Function::Sync]), Ok(SpecKind::Register));
        assert_eq!(of(&[Function::Release, Function::Sync]), Ok(SpecKind::Mutex));
        let permits = Script::new().initial(&int(3)).sync(0, Function::Acquire, false).finish();
        assert_eq!(infer(&permits), Ok(SpecKind::Semaphore));
    }

    #[test]
    fn functions_of_several_types_are_ambiguous() {
        let error = of(&[Function::Push, Function::Read, Function::Enqueue]).unwrap_err();
        assert_eq!(error, SpecError::Ambiguous { functions: "read, enqueue, push".into() });
    }

    #[test]
    fn what_was_meant_is_offered() {
        let error = of(&[Function::Insert, Function::Read]).unwrap_err().to_string();
        assert!(
            error.contains("`insert` is one of a priority-queue") && error.contains("as `write`"),
            "{error}"
        );
    }

    #[test]
    fn maps_that_nobody_writes_are_asked_about() {
        let map = Datum::map(vec![("a".into(), int(1))]);
        let reads = || Script::new().op(Function::Read, map.clone());
        assert!(matches!(infer(&reads().finish()), Err(SpecError::Unwritten { op: OpId(0), .. })));
        assert_eq!(infer(&reads().spec("register").finish()), Ok(SpecKind::Register));
        assert_eq!(infer(&reads().op(Function::Write, map.clone()).finish()), Ok(SpecKind::Register));
    }

    #[test]
    fn the_header_decides() {
        let script = || Script::new().op(Function::Read, int(1));
        assert_eq!(infer(&script().spec("cas-register").finish()), Ok(SpecKind::Register));
        assert_eq!(infer(&script().spec("counter").finish()), Ok(SpecKind::Counter));
        let error = infer(&script().spec("rregister").finish()).unwrap_err();
        assert!(
            error.to_string().contains("rregister") && error.to_string().contains("append-list"),
            "{error}"
        );
    }
}
