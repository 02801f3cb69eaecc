//! What `--version` prints. The executable passes its commit in, so that this crate need not be compiled for each one.

use std::sync::OnceLock;

const NUMBER: &str = env!("CARGO_PKG_VERSION");

static WITH_COMMIT: OnceLock<String> = OnceLock::new();

/// Names the commit that the program was built from, if it is known.
pub fn set_commit(commit: Option<&str>) {
    if let Some(commit) = commit {
        _ = WITH_COMMIT.set(format!("{NUMBER} ({commit})"));
    }
}

pub(crate) fn text() -> &'static str {
    WITH_COMMIT.get().map_or(NUMBER, String::as_str)
}
