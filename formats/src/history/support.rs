//! What a format can hold of a history.

/// What a writer does with a field of a history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Support {
    /// Reading the output gives it back, or all that follows from it.
    Holds,
    /// It is left out. A caller that needs the same verdicts asks [`dropped_fields`](crate::dropped_fields).
    Drops,
    /// The operations would mean something else without it.
    Refuses,
}
