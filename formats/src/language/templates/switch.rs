//! Lets a test switch the cache off, and count how often it has helped. Outside tests, both compile to nothing.

#[cfg(test)]
use std::cell::Cell;

#[cfg(test)]
thread_local! {
    pub(super) static IS_OFF: Cell<bool> = const { Cell::new(false) };
    pub(super) static REUSED: Cell<usize> = const { Cell::new(0) };
}

/// Whether every record must take the general path.
#[inline]
pub(crate) fn is_off() -> bool {
    cfg_select! {
        test => IS_OFF.get(),
        _ => false,
    }
}

/// Notes that a record has got the treatment of another.
#[inline(always)]
pub(crate) fn count_reuse() {
    #[cfg(test)]
    REUSED.set(REUSED.get() + 1);
}

/// Starts that count again, because the input is read again.
pub(crate) fn forget_reuse() {
    #[cfg(test)]
    REUSED.set(0);
}
