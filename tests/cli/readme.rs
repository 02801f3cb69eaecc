//! What the README shows is what the program prints and draws, and the documentation has every option.
//! `UPDATE_SNAPSHOTS=1 cargo test --test cli readme` pastes and draws it anew.

mod pasted;

use crate::support::{run_in, timeless};
use std::path::Path;

const COMMAND: &str = "```console\n$ cargo verdict examples/histories\n";

#[test]
fn the_session_is_a_true_one() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let readme = std::fs::read_to_string(root.join("README.md")).unwrap();
    let (before, rest) = readme.split_once(COMMAND).expect("the README has the session");
    let end = rest.find("```").expect("the session ends");
    let ran = run_in(root, &["check", "examples/histories"]);
    assert_eq!(ran.code, 1, "{}", ran.err);
    if std::env::var_os("UPDATE_SNAPSHOTS").is_some() {
        let text = format!("{before}{COMMAND}{}{}", ran.out, &rest[end..]);
        std::fs::write(root.join("README.md"), text).unwrap();
        return;
    }
    assert_eq!(timeless(&rest[..end]), timeless(&ran.out));
}

/// A user who pastes it into a project gets a passing test. Here it runs as part of `tests/library/harness.rs`.
#[test]
fn its_test_runs_as_it_stands() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let readme = std::fs::read_to_string(root.join("README.md")).unwrap();
    let test = std::fs::read_to_string(root.join("tests/library/harness/first.rs")).unwrap();
    assert!(
        readme.contains(&format!("```rust\n{test}```\n")),
        "the README has another test than tests/library/harness/first.rs"
    );
}

#[test]
fn the_picture_is_the_programs() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let page = std::fs::read_to_string(root.join("docs/guide/traces.md")).unwrap();
    assert!(page.contains("(../images/stale-cache.svg)"), "a page shows it");
    let folder = tempfile::tempdir().unwrap();
    let drawn = folder.path().join("picture.svg");
    let export = format!("svg={}", drawn.display());
    let ran = run_in(root, &["shrink", "examples/histories/stale-cache.jsonl", "--export", &export]);
    assert_eq!(ran.code, 1, "{}", ran.err);
    let drawn = std::fs::read_to_string(drawn).unwrap();
    let kept = root.join("docs/images/stale-cache.svg");
    if std::env::var_os("UPDATE_SNAPSHOTS").is_some() {
        std::fs::write(&kept, &drawn).unwrap();
    }
    assert!(
        drawn == std::fs::read_to_string(kept).unwrap(),
        "docs/images/stale-cache.svg is of another version"
    );
    assert!(drawn.starts_with("<svg ") && drawn.contains(">read 40<") && drawn.len() < 40_000, "{drawn}");
    assert!(!drawn.contains("<script") && !drawn.contains("href"), "it fetches and runs nothing");
}

#[test]
fn the_documentation_has_every_option() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let page = |name: &str| std::fs::read_to_string(root.join("docs").join(name)).unwrap();
    let (interface, quorum) = (page("command-line.md"), page("quorum.md"));
    let help = run_in(root, &["--help"]).out;
    let (_, commands) = help.split_once("Commands:\n").expect("a list of commands");
    let commands = commands.lines().take_while(|line| !line.is_empty());
    let commands = commands.filter(|line| line.starts_with("  ") && !line.starts_with("   "));
    let mut options = 0;
    for command in commands.filter_map(|line| line.split_whitespace().next()).filter(|name| *name != "help") {
        assert!(
            interface.contains(&format!("`{command}")),
            "docs/command-line.md says nothing of `{command}`"
        );
        let help = run_in(root, &[command, "--help"]).out;
        for word in help.lines().filter_map(|line| line.trim_start().strip_prefix('-')) {
            let long = word.split_whitespace().find_map(|word| {
                let name = word.strip_prefix("--").or_else(|| word.strip_prefix('-'))?;
                (name.len() > 1).then(|| format!("--{}", name.trim_end_matches(',')))
            });
            let Some(long) = long.filter(|long| long != "--help") else { continue };
            let documented = interface.contains(&long)
                || command == "quorum" && quorum.contains(&long)
                || command == "monitor" && page("monitor.md").contains(&long)
                || command == "run" && page("running.md").contains(&long);
            assert!(documented, "`tribunal {command} {long}` is not in the documentation");
            options += 1;
        }
    }
    assert!(options > 60, "{options} options were found");
}
