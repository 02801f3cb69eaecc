//! Finds the commit that the program is built from.
//!
//! A build script would make Cargo compile the whole package again after each commit, with its library and tests. A macro
//! affects only the crate that calls it.

use proc_macro::TokenStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};
use syn as _;

/// Expands to an `Option<&str>`: the first digits of the commit, if the calling package is the root of a clone or an export.
#[proc_macro]
pub fn commit(_: TokenStream) -> TokenStream {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());

    // Cargo compiles a crate again when a file that it includes changes or disappears.
    let includes: String =
        watched(&root).iter().map(|file| format!("const _: &[u8] = include_bytes!({file:?});")).collect();
    format!("{{ {includes} {:?} }}", find(&root)).parse().expect("a block")
}

/// `.ci/download` compares as many.
const DIGITS: usize = 8;

fn find(root: &Path) -> Option<String> {
    // `git archive` replaces the placeholder in this file.
    let exported = fs::read_to_string(root.join(".commit")).ok().filter(|text| !text.starts_with('$'));
    let commit = exported.or_else(|| git(root, &["rev-parse", "--verify", "HEAD"]))?;
    commit.get(..DIGITS).map(str::to_owned)
}

/// The files of which one changes when `HEAD` moves. A packed branch has no file, so then only the log changes.
fn watched(root: &Path) -> Vec<String> {
    let branch = git(root, &["symbolic-ref", "HEAD"]);
    let names = ["HEAD", "logs/HEAD", "reftable/tables.list"].into_iter().chain(branch.as_deref());
    let paths = names.filter_map(|name| git(root, &["rev-parse", "--git-path", name]));
    paths.filter(|path| Path::new(path).is_file()).collect()
}

/// The output of a command that succeeds. With `--git-dir`, git does not look for a repository around the sources.
fn git(root: &Path, arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").arg("--git-dir").arg(root.join(".git")).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim_end().to_owned())
}

#[cfg(test)]
mod tests;
