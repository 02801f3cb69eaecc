//! Locks and threads under a scheduler that explores interleavings; see the [module above](super).
//!
//! A lock made during an exploration belongs to the scheduler: each time it is taken or released, any of the threads may
//! continue. The threads of an exploration are coroutines of one system thread. So the switch is a variable of that thread, and
//! tests that run in parallel are not affected.

use std::cell::Cell;
use std::ops::{Deref, DerefMut};
use std::sync::PoisonError;

/// How many threads share work in an exploration.
pub(crate) const THREADS: usize = 2;

thread_local! {
    static ON: Cell<bool> = const { Cell::new(false) };
}

/// True while this thread explores.
pub(crate) fn is_on() -> bool {
    ON.get()
}

/// Runs a scenario in `iterations` interleavings, chosen at random from the seed.
pub(crate) fn explore(seed: u64, iterations: usize, scenario: impl Fn() + Send + Sync + 'static) {
    let on = move || {
        ON.set(true);
        scenario();
        ON.set(false);
    };
    let mut config = shuttle::Config::new();
    // A search without optimisation has large frames.
    config.stack_size = 1 << 20;
    shuttle::Runner::new(shuttle::scheduler::RandomScheduler::new_from_seed(seed, iterations), config)
        .run(on);
}

pub(super) fn join<A: Send, B: Send>(a: impl FnOnce() -> A + Send, b: impl FnOnce() -> B + Send) -> (A, B) {
    // The end of an outer scope would wake a thread that waits for an inner one. So this thread does nothing else.
    shuttle::thread::scope(|scope| {
        let (a, b) = (scope.spawn(a), scope.spawn(b));
        (a.join().expect("it did not panic"), b.join().expect("it did not panic"))
    })
}

pub(super) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Send + Sync) -> Vec<R> {
    let work = &work;
    shuttle::thread::scope(|scope| {
        let parts = items.chunks(items.len().div_ceil(THREADS).max(1));
        let parts: Vec<_> =
            parts.map(|part| scope.spawn(move || part.iter().map(work).collect::<Vec<_>>())).collect();
        parts.into_iter().flat_map(|part| part.join().expect("it did not panic")).collect()
    })
}

pub(super) fn each<T: Send>(items: &mut [T], work: impl Fn(usize, &mut T) + Send + Sync) {
    let (work, size) = (&work, items.len().div_ceil(THREADS).max(1));
    shuttle::thread::scope(|scope| {
        for (part, items) in items.chunks_mut(size).enumerate() {
            scope.spawn(move || {
                for (index, item) in items.iter_mut().enumerate() {
                    work(part * size + index, item);
                }
            });
        }
    });
}

macro_rules! lock {
    ($(#[$doc:meta])* $name:ident { $($(#[$how_doc:meta])* $how:ident -> $guard:ident = $std:ident),+ }) => {
        $(#[$doc])*
        #[derive(Debug)]
        pub(crate) enum $name<T> {
            Plain(std::sync::$name<T>),
            Explored(shuttle::sync::$name<T>),
        }

        impl<T> $name<T> {
            /// An unlocked value.
            pub(crate) fn new(value: T) -> Self {
                match is_on() {
                    true => Self::Explored(shuttle::sync::$name::new(value)),
                    false => Self::Plain(std::sync::$name::new(value)),
                }
            }

            $(
                $(#[$how_doc])*
                pub(crate) fn $how(&self) -> $guard<'_, T> {
                    match self {
                        Self::Plain(lock) => $guard::Plain(lock.$how().unwrap_or_else(PoisonError::into_inner)),
                        Self::Explored(lock) => {
                            $guard::Explored(lock.$how().unwrap_or_else(PoisonError::into_inner))
                        }
                    }
                }
            )+
        }

        $(
            /// A hold of the lock.
            pub(crate) enum $guard<'a, T> {
                Plain(std::sync::$std<'a, T>),
                Explored(shuttle::sync::$std<'a, T>),
            }

            impl<T> Deref for $guard<'_, T> {
                type Target = T;

                fn deref(&self) -> &T {
                    match self {
                        Self::Plain(guard) => guard,
                        Self::Explored(guard) => guard,
                    }
                }
            }
        )+
    };
}

macro_rules! write {
    ($guard:ident) => {
        impl<T> DerefMut for $guard<'_, T> {
            fn deref_mut(&mut self) -> &mut T {
                match self {
                    Self::Plain(guard) => guard,
                    Self::Explored(guard) => guard,
                }
            }
        }
    };
}

lock! {
    /// A mutual-exclusion lock.
    Mutex {
        /// Locks the value.
        lock -> Guard = MutexGuard
    }
}
lock! {
    /// A lock for one writer or many readers.
    RwLock {
        /// Locks the value for reading.
        read -> ReadGuard = RwLockReadGuard,
        /// Locks the value for writing.
        write -> WriteGuard = RwLockWriteGuard
    }
}
write!(Guard);
write!(WriteGuard);

impl<T: Default> Default for Mutex<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}
