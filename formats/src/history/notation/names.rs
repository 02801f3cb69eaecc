//! What the operations are called.

use tribunal_history::history::Function;

/// The names of operations: function, name, shared mode.
pub(super) const NAMES: &[(Function, &str, bool)] = &[
    (Function::Read, "R", false),
    (Function::Write, "W", false),
    (Function::Cas, "CAS", false),
    (Function::Inc, "Inc", false),
    (Function::Append, "App", false),
    (Function::Put, "Put", false),
    (Function::Add, "Add", false),
    (Function::Remove, "Rem", false),
    (Function::Contains, "Has", false),
    (Function::Enqueue, "Enq", false),
    (Function::Dequeue, "Deq", false),
    (Function::Push, "Push", false),
    (Function::Pop, "Pop", false),
    (Function::Insert, "Ins", false),
    (Function::Poll, "Poll", false),
    (Function::Acquire, "Acq", false),
    (Function::Acquire, "AcqS", true),
    (Function::Release, "Rel", false),
    (Function::Release, "RelS", true),
    (Function::Sync, "Sync", false),
    (Function::Sync, "Flush", false),
    (Function::Expire, "Exp", false),
    (Function::Generate, "Gen", false),
    (Function::Ack, "Ack", false),
    (Function::Transfer, "Move", false),
    (Function::Echo, "Echo", false),
];

/// Whether a function may be followed by `>7`.
pub(super) fn takes_result(function: Function) -> bool {
    matches!(function, Function::Inc | Function::Echo)
}

/// Whether a function may be followed by `>true` or `>false`.
pub(super) fn takes_answer(function: Function) -> bool {
    use Function::{Acquire, Add, Cas, Contains, Release, Remove};
    matches!(function, Add | Remove | Contains | Acquire | Release | Cas)
}

/// The function and the shared mode of a name, in any case. A function also goes by its full name.
pub(super) fn named(word: &str) -> Option<(Function, bool)> {
    const LOCKING: &[(Function, &str, bool)] = &[
        (Function::Acquire, "L", false),
        (Function::Acquire, "Lock", false),
        (Function::Release, "U", false),
        (Function::Release, "Unlock", false),
    ];

    let mut names = NAMES.iter().chain(LOCKING);
    let found = names.find(|(function, name, _)| {
        name.eq_ignore_ascii_case(word) || function.name().eq_ignore_ascii_case(word)
    });
    found.map(|&(function, _, shared)| (function, shared))
}
