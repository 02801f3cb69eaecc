//! We have published no package, and our names may belong to others in a registry. So nothing tells a user to fetch one.

use super::workspace;
use regex_lite::Regex;
use std::fs;
use std::path::{Path, PathBuf};

/// An installer, a runner or a registry, and then one of our names without a path before it.
const FETCHES: &str = concat!(
    r#"\b(pip3? install|pipx \w+|uvx?|npx|npm (i|install|add|exec)|yarn \w+|pnpm \w+|cargo (add|install|binstall))"#,
    r#"( [\w\[\]=.-]+)*? ['"]?tribunal\b"#,
    r#"|(docs\.rs|crates\.io|pypi\.org|npmjs\.com)/(\w+/)?tribunal|\btribunal = ("\d|\{ version)"#,
);

/// The files that users or their tools read. Tests may name anything.
fn files(folder: &Path) -> Vec<PathBuf> {
    let is_left_out = |path: &PathBuf| {
        ["target", "node_modules", "dist", ".git", "tests", ".venv"].iter().any(|name| path.ends_with(name))
    };
    let paths =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).filter(|path| !is_left_out(path));
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

#[test]
fn nothing_fetches_our_names_from_a_registry() {
    let pattern = Regex::new(FETCHES).unwrap();
    let fetches = |line: &str| line.contains("tribunal") && !line.contains("--git") && pattern.is_match(line);
    for line in ["pip install pytest 'tribunal[parquet]'", "$ npx tribunal check", "tribunal = \"0.1\""] {
        assert!(fetches(line), "{line}");
    }

    let files = files(workspace());
    assert!(files.len() > 1_000, "the files were found");
    for file in files {
        let text = fs::read_to_string(&file).unwrap_or_default();
        assert_eq!(text.lines().find(|line| fetches(line)), None, "{}", file.display());
    }
}
