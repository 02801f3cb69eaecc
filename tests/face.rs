//! The stable interface: the library's exports, its dependencies, and the oldest compiler that builds it.
//!
//! `UPDATE_SNAPSHOTS=1 cargo test --test face` rewrites the list. Read the difference, because it affects harnesses.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// All that a harness builds with `default-features = false`.
const TREE: &[&str] = &[
    // Ours.
    "tribunal",
    "tribunal-checker",
    "tribunal-protocols",
    "tribunal-transactions",
    // A SAT solver tries the undecided orders between transactions.
    "batsat",
    "bit-vec",
    "tribunal-versions",
    // The tables and the threads of a search.
    "allocator-api2",
    "bitvec",
    "crossbeam-deque",
    "crossbeam-epoch",
    "crossbeam-utils",
    "either",
    "equivalent",
    "foldhash",
    "funty",
    "hashbrown",
    "radium",
    "rayon",
    "rayon-core",
    "rustc-hash",
    "tap",
    "wyz",
    // Saved histories.
    "itoa",
    "memchr",
    "serde",
    "serde_core",
    "serde_json",
    "zmij",
    // Texts of many scripts in pictures.
    "unicode-segmentation",
    "unicode-width",
    // Derives.
    "proc-macro2",
    "quote",
    "serde_derive",
    "syn",
    "thiserror",
    "thiserror-impl",
    "unicode-ident",
];

#[test]
fn a_harness_builds_little() {
    let out = Command::new(env!("CARGO"))
        .current_dir(root())
        .args(["tree", "--offline", "--locked", "-p", "tribunal", "--no-default-features"])
        .args(["-e", "normal", "--prefix", "none", "--format", "{p}"])
        .output()
        .expect("cargo");
    assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
    let text = String::from_utf8_lossy(&out.stdout);
    let found: BTreeSet<&str> = text.lines().filter_map(|line| line.split(' ').next()).collect();
    let pinned: BTreeSet<&str> = TREE.iter().copied().collect();
    assert_eq!(found, pinned, "a dependency more is a harness's, too");
}

/// The components of the program and their licences. Anyone who distributes a binary has to list them.
#[test]
fn the_page_of_licences_is_whole() {
    // This downloads the crates that only other systems need, if they are missing.
    let out = Command::new(env!("CARGO"))
        .current_dir(root())
        .args(["tree", "--locked", "-p", "tribunal", "--target", "all"])
        .args(["-e", "normal", "--prefix", "none", "--format", "| [{p}]({r}) | {l} |"])
        .output()
        .expect("cargo");
    assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
    let text = String::from_utf8_lossy(&out.stdout);
    // Our own crates have their folder after the version, and a crate that was named before has a star.
    let others = text.lines().filter(|line| !line.contains(" (/")).map(|line| {
        let line = line.trim_end_matches(" (*)").replace(" (proc-macro)", "");
        let (name, rest) = line.split_once(" v").expect("a version");
        format!("{name}{}", &rest[rest.find(']').expect("a link")..])
    });
    let table: BTreeSet<String> = others.collect();
    assert!(table.len() > 30, "{text}");
    let page = root().join("docs/third-party.md");
    let kept = fs::read_to_string(&page).unwrap();
    let head = kept.split_inclusive("| --- | --- |\n").next().expect("a table");
    let whole = head.to_owned() + &table.into_iter().collect::<Vec<_>>().join("\n") + "\n";
    if std::env::var_os("UPDATE_SNAPSHOTS").is_some() {
        fs::write(&page, &whole).unwrap();
        return;
    }
    assert_eq!(kept, whole, "docs/third-party.md is of other dependencies");
}

#[test]
fn the_oldest_compiler_is_named_where_a_harness_looks() {
    let version = oldest();
    let face = fs::read_to_string(root().join("src/lib.rs")).unwrap();
    assert!(face.contains(&format!("Rust {version}")), "src/lib.rs names Rust {version}");
}

/// The version in the manifest.
fn oldest() -> String {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    manifest.split("rust-version = \"").nth(1).and_then(|rest| rest.split('"').next()).unwrap().to_owned()
}

/// Nothing that is built asks for a later compiler than the manifest does. (That our own code does not is for clippy's
/// `incompatible_msrv`, and the test below.)
#[test]
fn no_dependency_needs_a_later_compiler() {
    let compiler = Command::new("rustc").arg("-vV").output().expect("rustc").stdout;
    let compiler = String::from_utf8(compiler).expect("text");
    let host = compiler.lines().find_map(|line| line.strip_prefix("host: ")).expect("a host");
    let out = Command::new(env!("CARGO"))
        .current_dir(root())
        .args(["metadata", "--offline", "--locked", "--format-version", "1", "--all-features"])
        .args(["--filter-platform", host])
        .output()
        .expect("cargo");
    assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
    let metadata: serde_json::Value = serde_json::from_slice(&out.stdout).expect("JSON");
    let number = |version: &str| -> Vec<u32> {
        version.split('.').filter_map(|part| part.parse().ok()).chain([0, 0, 0]).take(3).collect()
    };
    let packages = metadata["packages"].as_array().expect("packages");
    let later: Vec<String> = packages
        .iter()
        .filter_map(|package| Some((package["name"].as_str()?, package["rust_version"].as_str()?)))
        .filter(|(_, version)| number(version) > number(&oldest()))
        .map(|(name, version)| format!("{name} needs {version}"))
        .collect();
    assert!(packages.len() > 50 && later.is_empty(), "{later:?}");
}

/// `rustup toolchain install` of the version in the manifest makes this worth running.
#[test]
#[ignore = "needs the oldest compiler, and builds with it"]
fn the_oldest_compiler_builds_it() {
    let toolchain = format!("+{}", oldest());
    let target = Path::new(env!("CARGO_TARGET_TMPDIR")).join("oldest");
    for features in ["--no-default-features", "--all-features"] {
        let out = Command::new("cargo")
            .current_dir(root())
            .env_remove("RUSTUP_TOOLCHAIN")
            .env("CARGO_TARGET_DIR", &target)
            .args([&toolchain, "check", "--offline", "--locked", "-p", "tribunal", features])
            .output()
            .expect("cargo");
        assert!(out.status.success(), "{features}: {}", String::from_utf8_lossy(&out.stderr));
    }
}

/// The sources of what the crate exports for harnesses: the facade, and what it passes on from the checker.
const SOURCES: &[&str] = &[
    "src/lib.rs",
    "src/check.rs",
    "src/harness.rs",
    "src/harness",
    "src/spec.rs",
    "src/spec",
    "checker/src/spec.rs",
    "checker/src/spec/registers.rs",
    "checker/src/engine/calls.rs",
    "checker/src/engine/calls/registers.rs",
    "checker/src/limits.rs",
    "checker/src/verdict.rs",
];

#[test]
fn the_public_items_are_these() {
    let mut listing = String::new();
    for source in SOURCES {
        for file in files(&root().join(source)) {
            let text = fs::read_to_string(&file).unwrap();
            let name = file.strip_prefix(root()).unwrap().to_string_lossy().replace('\\', "/");
            let items = public(&text);
            if !items.is_empty() {
                _ = writeln!(listing, "# {name}");
                items.iter().for_each(|item| _ = writeln!(listing, "{item}"));
            }
        }
    }
    let path = root().join("tests/snapshots/public-api.txt");
    if std::env::var_os("UPDATE_SNAPSHOTS").is_some() {
        fs::write(&path, &listing).unwrap();
    }
    let known = fs::read_to_string(&path).unwrap_or_default();
    let (before, now): (BTreeSet<_>, BTreeSet<_>) = (known.lines().collect(), listing.lines().collect());
    let gone: Vec<_> = before.difference(&now).collect();
    let new: Vec<_> = now.difference(&before).collect();
    assert!(known == listing, "the public items have changed\ngone: {gone:#?}\nnew: {new:#?}");
}

fn files(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    let mut found: Vec<PathBuf> =
        fs::read_dir(path).unwrap().flat_map(|entry| files(&entry.unwrap().path())).collect();
    found.retain(|file| !file.ends_with("tests.rs"));
    found.sort();
    found
}

/// The public items of a formatted source, a line each: modules, types with their variants and fields, functions,
/// traits with their items, implementations of traits.
fn public(text: &str) -> Vec<String> {
    let code = text.split("#[cfg(test)]").next().unwrap_or(text);
    let mut items: Vec<String> = Vec::new();
    let mut lines = code.lines();
    // Inside a public enum or trait, whose members are public without saying so: the indent of its end.
    let mut open: Option<String> = None;
    while let Some(line) = lines.next() {
        let item = line.trim_start();
        let indent = &line[..line.len() - item.len()];
        if item.starts_with("//") || item.is_empty() {
            continue;
        }
        if open.as_ref().is_some_and(|end| line == end) {
            open = None;
            continue;
        }
        let member = open.as_ref().is_some_and(|end| indent.len() == end.len() + 3);
        let exported = item.starts_with("pub ")
            || item.starts_with("impl")
            || item.starts_with("#[non_exhaustive]")
            || item.starts_with("#[must_use =")
            || item.starts_with("macro_rules!")
            || (indent.is_empty() && item.starts_with("($"))
            || (member && !item.starts_with(['}', '#']));
        if !exported {
            continue;
        }
        let mut whole = item.to_owned();
        while !ends(&whole) {
            let Some(next) = lines.next() else { break };
            whole = format!("{whole} {}", next.trim());
        }
        let body = whole.ends_with('{');
        let shown = whole.trim_end_matches(['{', ',', ';']).trim_end();
        items.push(format!("{indent}{shown}"));
        if body && (item.starts_with("pub enum") || item.starts_with("pub trait")) {
            open = Some(format!("{indent}}}"));
        }
    }
    items
}

/// True if a declaration is complete, or its body begins.
fn ends(item: &str) -> bool {
    let depth = |open: char, close: char| item.matches(open).count() == item.matches(close).count();
    let uses = item.starts_with("pub use");
    item.starts_with('#')
        || item.ends_with(';')
        || (!uses && item.ends_with('{'))
        || (!uses && item.ends_with([',', '}']) && depth('(', ')') && depth('{', '}'))
}

#[test]
fn the_list_sees_what_matters() {
    let text = "/// A.\n#[non_exhaustive]\npub enum A {\n    /// B.\n    B,\n    C {\n        d: u8,\n    },\n}\n\npub(crate) fn hidden() {}\n\nimpl A {\n    pub fn long(\n        self,\n    ) -> u8 {\n        0\n    }\n}\n";
    assert_eq!(
        public(text),
        ["#[non_exhaustive]", "pub enum A", "    B", "    C", "impl A", "    pub fn long( self, ) -> u8"]
    );
}
