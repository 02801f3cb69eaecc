//! A test that cannot run must not pass.

use super::{crates, sources};
use std::fs;

#[test]
fn no_test_returns_before_its_end() {
    let mut found = Vec::new();
    let mut tests = 0;
    let folders = crates().into_values().flat_map(|one| ["src", "tests"].map(|name| one.folder.join(name)));
    for file in folders.flat_map(|folder| sources(&folder)) {
        let text = fs::read_to_string(&file).expect("a source");
        for test in text.split("#[test]\n").skip(1) {
            tests += 1;
            found.extend(early_return(test).map(|line| format!("{}: {line}", file.display())));
        }
    }
    assert!(tests > 1_000, "the tests were found");
    assert!(
        found.is_empty(),
        "it would count as passed; use #[ignore = \"needs ...\"]:\n{}",
        found.join("\n")
    );

    for body in ["let Some(x) = server() else { return };", "if is_missing() {\n        return;\n    }"] {
        assert!(early_return(&format!("fn test() {{\n    {body}\n}}")).is_some(), "{body}");
    }
}

#[test]
fn no_manifest_turns_off_tests_that_exist() {
    for (name, one) in crates() {
        let manifest = fs::read_to_string(one.folder.join("Cargo.toml")).expect("a manifest");
        let library = manifest.split("\n[").find(|table| table.starts_with("lib]")).unwrap_or_default();
        let is_off = |kind: &str| library.contains(&format!("\n{kind} = false"));

        for file in sources(&one.folder.join("src")) {
            let text = fs::read_to_string(&file).expect("a source");
            assert!(!(is_off("test") && text.contains("#[test]")), "{name} skips {}", file.display());
            assert!(
                !(is_off("doctest") && has_example(&text)),
                "{name} skips the examples of {}",
                file.display()
            );
        }
    }
    assert!(
        has_example("/// ```\n/// assert!(true);\n/// ```") && !has_example("//! ```text\n//! a\n//! ```")
    );
}

/// Whether a doc comment has a block that rustdoc takes for Rust.
fn has_example(source: &str) -> bool {
    let comments = source
        .lines()
        .map(str::trim)
        .filter_map(|line| line.strip_prefix("///").or(line.strip_prefix("//!")));
    let mut openings = comments.filter_map(|line| line.trim().strip_prefix("```")).step_by(2);
    openings.any(|language| ["", "rust", "no_run", "should_panic", "compile_fail"].contains(&language))
}

/// Finds a `return` that leaves the function at the start of a text. It relies on rustfmt's indentation.
fn early_return(function: &str) -> Option<&str> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_end = |line: &str| line.trim() == "}" && indent(line) == indent(function);

    // A property has arguments, and `return` ends only one of its cases.
    function
        .lines()
        .find(|line| line.contains("fn "))
        .filter(|line| line.contains("()") && !line.contains(" in "))?;

    // The lines that open the blocks around the current line, and that line.
    let mut nesting: Vec<&str> = Vec::new();
    for line in function.lines().take_while(|line| !is_end(line)).filter(|line| !line.is_empty()) {
        nesting.retain(|outer| indent(outer) < indent(line));
        nesting.push(line);

        let returns =
            line.trim().starts_with("return") || line.ends_with("};") && line.contains("else { return");
        let opens_function =
            |line: &&str| line.contains("| {") || line.contains("-> ") || line.contains("fn ");
        if returns
            && !nesting[1..].iter().any(|line| opens_function(line) || line.contains("UPDATE_SNAPSHOTS"))
        {
            return Some(line.trim());
        }
    }
    None
}
