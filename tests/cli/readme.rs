//! What the README and the manual show is what the program prints and draws.

mod links;
mod pasted;

use crate::support::{folder, run_in, said};
use std::path::Path;

/// A user who pastes it into a project gets a passing test. Here it runs as part of `tests/library/harness.rs`.
#[test]
fn the_test_of_the_guide_runs_as_it_stands() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let guide = std::fs::read_to_string(root.join("docs/guide/rust.md")).unwrap();
    let test = std::fs::read_to_string(root.join("tests/library/harness/first.rs")).unwrap();
    assert!(
        guide.contains(&format!("```rust\n{test}```\n")),
        "the guide has another test than tests/library/harness/first.rs"
    );
}

/// The README's history, in a folder.
pub(crate) fn forum() -> tempfile::TempDir {
    let readme = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("README.md")).unwrap();
    let history = readme.split("```").find_map(|block| block.strip_prefix("json forum.jsonl\n")).unwrap();
    folder(&[("forum.jsonl", history)])
}

#[test]
fn the_first_command_opens_with_its_violation_and_prints_no_warning() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let readme = std::fs::read_to_string(root.join("README.md")).unwrap();
    let command = readme.lines().find(|line| line.starts_with("$ ")).unwrap();
    let arguments = command.strip_prefix("$ cargo verdict ").unwrap().split('#').next().unwrap();

    let ran = run_in(root, &Vec::from_iter(["check"].into_iter().chain(arguments.split_whitespace())));

    assert!(ran.out.lines().next().unwrap().contains(": VIOLATED"), "{}", ran.out);
    assert!(ran.code == 1 && !said(&ran).contains("warning"), "{}", said(&ran));
}

#[test]
fn an_exported_diagram_stands_alone() {
    let folder = forum();
    let ran = run_in(folder.path(), &["shrink", "-m", "causal", "forum.jsonl", "--export", "svg=forum.svg"]);
    assert_eq!(ran.code, 1, "{}", ran.err);

    let drawn = std::fs::read_to_string(folder.path().join("forum.svg")).unwrap();
    assert!(drawn.starts_with("<svg ") && drawn.len() < 40_000, "{drawn}");
    assert!(drawn.contains(">read post = nothing<"), "{drawn}");
    assert!(!drawn.contains("<script") && !drawn.contains("href"), "it fetches and runs nothing");
}

/// The options of the other commands are in the generated reference.
#[test]
fn the_documentation_has_every_option_of_run() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let page = |name: &str| std::fs::read_to_string(root.join("docs").join(name)).unwrap();
    let pages = page("advanced/running.md") + &page("options.md");

    let help = run_in(root, &["run", "--help"]).out;
    let entries = help.lines().filter(|line| line.starts_with("  -") || line.starts_with("      --"));
    let options = entries.filter_map(|line| line.split_whitespace().find(|word| word.starts_with("--")));

    for option in options {
        assert!(pages.contains(option), "`tribunal run {option}` is not in the documentation");
    }
}
