//! The stable interface: the library's dependencies, and the oldest compiler that builds it.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// All that a harness builds with `default-features = false`.
const TREE: &[&str] = &[
    // Ours.
    "tribunal",
    "tribunal-base",
    "tribunal-checker",
    "tribunal-claims",
    "tribunal-explain",
    "tribunal-history",
    "tribunal-pipeline",
    "tribunal-protocols",
    "tribunal-report",
    "tribunal-runner",
    "tribunal-transactions",
    "tribunal-verify",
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
    // The scenarios of the driver, and its async operations.
    "fastrand",
    "pollster",
    // Saved histories.
    "itoa",
    "memchr",
    "serde",
    "serde_core",
    "serde_json",
    "zmij",
    // Times that were recorded as dates.
    "jiff-core",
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
/// `incompatible_msrv`.)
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
