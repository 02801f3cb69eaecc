//! The built-in data types as definitions, to begin one's own from.

use tribunal_checker::spec::SpecKind;

/// The definition of a built-in data type; `None` for those that are about several objects at once. That of a mutex knows
/// no shared mode.
#[must_use]
pub fn source(kind: SpecKind) -> Option<&'static str> {
    Some(match kind {
        SpecKind::Register => include_str!("builtin/register.rhai"),
        SpecKind::Counter => include_str!("builtin/counter.rhai"),
        SpecKind::AppendList => include_str!("builtin/append-list.rhai"),
        SpecKind::Set => include_str!("builtin/set.rhai"),
        SpecKind::Queue => include_str!("builtin/queue.rhai"),
        SpecKind::Stack => include_str!("builtin/stack.rhai"),
        SpecKind::Mutex => include_str!("builtin/mutex.rhai"),
        SpecKind::Semaphore => include_str!("builtin/semaphore.rhai"),
        SpecKind::PriorityQueue => include_str!("builtin/priority-queue.rhai"),
        SpecKind::Latch => include_str!("builtin/latch.rhai"),
        _ => return None,
    })
}
