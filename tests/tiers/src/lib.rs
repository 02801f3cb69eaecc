//! How much a generating test tries: a sample under `cargo test`, and its full count under `tests/all`. Also its random numbers, and
//! how a test starts a program that it sends signals to.

mod random;

pub use random::Random;

use std::env;
use std::process::Command;
use std::str::FromStr;

/// Whether `tests/all` runs this test.
#[must_use]
pub fn is_full() -> bool {
    env::var_os("TRIBUNAL_FULL").is_some()
}

/// Returns `sample` under `cargo test`, and `full` under `tests/all`.
pub fn by_tier<T>(sample: T, full: T) -> T {
    if is_full() { full } else { sample }
}

/// The number of cases to generate. It is chosen as in [`by_tier`], unless `TRIBUNAL_CASES` sets it.
///
/// # Panics
///
/// If that variable is not a number.
pub fn cases<T: FromStr>(sample: T, full: T) -> T {
    match env::var("TRIBUNAL_CASES") {
        Ok(text) => text.parse().unwrap_or_else(|_| panic!("TRIBUNAL_CASES is {text:?}: write a number")),
        Err(_) => by_tier(sample, full),
    }
}

/// Gives this thread, and those that it starts, a working directory of their own. Returns false if the system cannot do that.
#[must_use]
pub fn detach_working_directory() -> bool {
    cfg_select! {
        // SAFETY: the call changes no memory, and no file descriptor.
        target_os = "linux" => unsafe { libc::unshare(libc::CLONE_FS) == 0 },
        _ => false,
    }
}

/// Lets a child get the signals that a test sends. It would ignore SIGINT if the tests run as a background job of a script.
pub fn heed_signals(command: &mut Command) -> &mut Command {
    #[cfg(unix)]
    {
        let reset = || {
            for signal in [libc::SIGINT, libc::SIGTERM, libc::SIGHUP] {
                // SAFETY: the default action needs no handler.
                unsafe { libc::signal(signal, libc::SIG_DFL) };
            }
            Ok(())
        };
        // SAFETY: `signal` may be called between `fork` and `exec`.
        unsafe { std::os::unix::process::CommandExt::pre_exec(command, reset) };
    }
    command
}
