//! Runs the program in this process.

pub(crate) use crate::fixtures::*;

use std::env;
use std::io::Cursor;
use std::path::Path;
use std::sync::{Mutex, Once, PoisonError};
use tribunal_tiers::detach_working_directory;

/// Where a process has only one working directory, the commands that use it take turns. Other code must use absolute paths.
static WORKING_DIRECTORY: Mutex<()> = Mutex::new(());

/// Runs the program in `folder`.
pub(crate) fn run_in(folder: &Path, args: &[&str]) -> Ran {
    pipe_in(folder, args, "")
}

/// Runs the program in `folder`, with `input` on its standard input.
pub(crate) fn pipe_in(folder: &Path, args: &[&str], input: &str) -> Ran {
    let _turn = if detach_working_directory() {
        None
    } else {
        Some(WORKING_DIRECTORY.lock().unwrap_or_else(PoisonError::into_inner))
    };
    reset_environment();

    let (mut out, mut err) = (Vec::new(), Vec::new());
    let args = ["tribunal"].iter().chain(args);

    env::set_current_dir(folder).expect("the folder exists");
    let code = tribunal_cli::run(args, Cursor::new(input.to_owned()), &mut out, &mut err);
    env::set_current_dir(env!("CARGO_MANIFEST_DIR")).expect("the package exists");

    Ran { code, out: String::from_utf8(out).expect("text"), err: String::from_utf8(err).expect("text") }
}

/// Makes reports independent of the caller's terminal and locale.
fn reset_environment() {
    static RESET: Once = Once::new();

    // SAFETY: this executable reads the environment only through `std::env`, which takes a lock.
    RESET.call_once(|| unsafe {
        env::remove_var("COLUMNS");
        env::set_var("LC_ALL", "C.UTF-8");
    });
}
