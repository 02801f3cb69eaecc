//! Holds the invariants of ARCHITECTURE.md that the compiler does not, by reading the manifests and the sources.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn workspace() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// A crate of the workspace.
struct Crate {
    folder: PathBuf,
    /// The crates of the workspace that it can name, with any features and outside its tests.
    needs: BTreeSet<String>,
}

fn crates() -> BTreeMap<String, Crate> {
    let arguments = ["metadata", "--offline", "--no-deps", "--format-version", "1"];
    let output =
        Command::new(env!("CARGO")).current_dir(workspace()).args(arguments).output().expect("cargo");
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("JSON");

    let text = |value: &Value| value.as_str().expect("a string").to_owned();
    let read = |package: &Value| {
        let all = package["dependencies"].as_array().expect("dependencies").iter();
        let ours = all.filter(|other| other["kind"].is_null() && other["path"].is_string());
        let folder = Path::new(&text(&package["manifest_path"])).with_file_name("");
        (text(&package["name"]), Crate { folder, needs: ours.map(|other| text(&other["name"])).collect() })
    };
    metadata["packages"].as_array().expect("packages").iter().map(read).collect()
}

/// Whether a crate depends on another, through any others.
fn reaches(crates: &BTreeMap<String, Crate>, from: &str, to: &str) -> bool {
    crates[from].needs.iter().any(|next| next == to || reaches(crates, next, to))
}

#[test]
fn what_tests_or_feeds_the_engine_does_not_depend_on_it() {
    let crates = crates();
    assert!(reaches(&crates, "tribunal", "tribunal-base"), "the manifests were read");

    for name in
        ["tribunal-history", "tribunal-verify", "tribunal-formats", "tribunal-scripts", "tribunal-drivers"]
    {
        assert!(!reaches(&crates, name, "tribunal-checker"), "{name}");
    }
    assert!(crates["tribunal-definitions"].needs.is_empty(), "the oracle reads the recorded lines by itself");
}

/// Fails if the code in these folders or files contains one of the words. Comments and tests do not count.
fn assert_never_names(parts: &[&str], words: &[&str], advice: &str) {
    let mut found = Vec::new();
    for part in parts {
        let part = workspace().join(part);
        let files: Vec<PathBuf> =
            sources(&part).into_iter().chain(sources(&part.with_extension("rs"))).collect();
        assert!(!files.is_empty(), "{}", part.display());

        for file in files.iter().filter(|file| !is_test(file)) {
            let text = fs::read_to_string(file).expect("a source");
            let lines = without_tests(&text).lines().filter(|line| !line.trim_start().starts_with("//"));
            let named = lines.filter(|line| words.iter().any(|word| line.contains(word)));
            found.extend(named.map(|line| format!("{}: {}", file.display(), line.trim())));
        }
    }
    assert!(found.is_empty(), "{advice}:\n{}", found.join("\n"));
}

#[test]
fn the_verifiers_share_no_algorithm_with_the_engines() {
    let verifiers = [
        "checker/verify/src",
        "checker/transactions/src/verify",
        "checker/versions/src/refute",
        "checker/versions/src/log/refute",
        "checker/protocols/src/definition",
    ];
    let algorithms = [
        "::engine",
        "crate::judge",
        "super::judge",
        "log::judge",
        "::csr",
        "::graph",
        "::interner",
        "::sort::",
        "sort_by_rank",
    ];
    assert_never_names(&verifiers, &algorithms, "a verifier has its own");
}

#[test]
fn the_stages_of_the_engine_depend_one_way() {
    let later = ["crate::engine", "crate::shrink", "crate::steps"];
    assert_never_names(&["checker/src/problem", "checker/src/minimise"], &later, "pass the check in");
    assert_never_names(&["checker/src"], &["crate::naive", "crate::certificate"], "they test the engine");
}

#[test]
fn reports_check_nothing() {
    let crates = crates();
    let needs = &crates["tribunal-report"].needs;
    assert!(!needs.contains("tribunal-checker") && !needs.contains("tribunal-verify"), "{needs:?}");

    assert_never_names(&["report/src"], &["make::", "::make"], "put it into the explanation");
}

#[test]
fn no_clock_decides_what_an_explanation_says() {
    let parts = ["checker/explain/src", "checker/src/minimise", "checker/src/shrink", "checker/src/steps"];
    assert_never_names(&parts, &["std::time", "Instant::", "Duration::"], "count steps");
}

#[test]
fn a_match_on_every_variant_is_held_to_that() {
    for file in crates().values().flat_map(|one| sources(&one.folder.join("src"))) {
        let text = fs::read_to_string(&file).expect("a source");
        let has_last_arm = text.contains("_ => tribunal_base::unlisted_variant()");
        assert!(
            !has_last_arm || text.contains("#[deny(clippy::wildcard_enum_match_arm)]"),
            "{}",
            file.display()
        );
    }
}

/// What a recording may contain besides operations and their times. `problem` turns it into windows and orders, and the checking
/// code uses only those.
const FEATURES: &[&str] = &[
    "OperationLevel",
    "held_to(",
    "has_levels(",
    "lease_of(",
    "has_leases(",
    "history.until(",
    "has_versions(",
    "versions_skip(",
    ".version(",
    ".crashes(",
    "is_hit(",
    "has_vector_clocks(",
    "may_lose(",
    "history.store(",
    "history.log(",
    "history.stream(",
    "history.protocol(",
    "crash.time",
];

#[test]
fn one_stage_reads_the_features_of_a_recording() {
    let parts = ["checker/src/engine", "checker/src/minimise", "checker/src/shrink"];
    assert_never_names(&parts, FEATURES, "ask checker/src/problem/ for it");
}

#[test]
fn one_module_shifts_the_bits_of_sets() {
    let root = workspace().join("checker/src/engine");
    let mut found = Vec::new();
    for file in sources(&root).into_iter().filter(|file| !is_test(file)) {
        let text = fs::read_to_string(&file).expect("a source");
        // These are the ways to add, remove, test and list a member by hand.
        let shifts = |line: &&str| {
            ["|= 1 <<", "^= 1 <<", "| 1 <<", "!(1 <<", "&= set - 1"].iter().any(|way| line.contains(way))
                || line.contains(" >> ") && line.contains(" & 1 ") && !line.contains(" >> 1")
        };
        let lines = without_tests(&text).lines().filter(shifts);
        found.extend(lines.map(|line| format!("{}: {}", file.display(), line.trim())));
    }
    assert!(found.is_empty(), "use bitvec or checker/base/src/bits.rs:\n{}", found.join("\n"));
}

#[test]
fn no_module_needs_another_in_a_circle() {
    let others = ["formats/arrow", "python"].map(|folder| workspace().join(folder));
    let mut found = Vec::new();
    let mut read = 0;
    for folder in crates().into_values().map(|one| one.folder).chain(others) {
        let root = folder.join("src");
        // By folder and module, the neighbouring modules that its files name.
        let mut uses: BTreeMap<PathBuf, BTreeMap<String, BTreeSet<String>>> = BTreeMap::new();
        for file in sources(&root) {
            let name = file.strip_prefix(&root).expect("below src").with_extension("");
            let here: Vec<String> = name.iter().map(|part| part.to_string_lossy().into_owned()).collect();
            if is_test(&file) {
                continue;
            }
            let text = fs::read_to_string(&file).expect("a source");
            for path in paths_named(&text, &here) {
                let shared = here.iter().zip(&path).take_while(|(a, b)| a == b).count();
                if let (Some(from), Some(to)) = (here.get(shared), path.get(shared)) {
                    let folder = uses.entry(root.join(here[..shared].join("/"))).or_default();
                    folder.entry(from.clone()).or_default().insert(to.clone());
                }
            }
        }
        read += uses.len();
        for (folder, mut modules) in uses {
            // A module that needs none of the remaining modules is not in a cycle.
            loop {
                let left: BTreeSet<String> = modules.keys().cloned().collect();
                modules.retain(|_, needs| !needs.is_disjoint(&left));
                if modules.len() == left.len() {
                    break;
                }
            }
            if !modules.is_empty() {
                let folder = folder.strip_prefix(workspace()).expect("in the workspace");
                let folder = folder.to_string_lossy().replace('\\', "/").trim_end_matches('/').to_owned();
                found.push(format!("{folder}: {modules:?}"));
            }
        }
    }
    assert!(read > 50, "the sources were found");
    assert!(found.is_empty(), "folders with modules in a circle:\n{}", found.join("\n"));
}

/// Whether a file has only tests. Tests may use any module for comparison.
fn is_test(file: &Path) -> bool {
    let below_src = file.iter().rev().take_while(|part| *part != "src");
    below_src.map(Path::new).any(|part| part.file_stem().is_some_and(|stem| stem == "tests"))
}

fn without_tests(text: &str) -> &str {
    text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default()
}

/// Every path that the code of a module names from the crate's root or from a module above, as a path from the root. Unit tests
/// are skipped.
fn paths_named(text: &str, here: &[String]) -> Vec<Vec<String>> {
    let lines = without_tests(text).lines().filter(|line| !line.trim_start().starts_with("//"));
    let code: String = lines.collect::<Vec<_>>().join("\n");
    let mut found = Vec::new();
    let begins =
        |at: usize| !code[..at].ends_with([':', '_']) && !code[..at].ends_with(char::is_alphanumeric);
    for (at, first) in code.match_indices("crate::").chain(code.match_indices("super::")) {
        if begins(at) {
            let base = if first == "crate::" { &[] } else { &here[..here.len() - 1] };
            expand(&code[at + first.len()..], base.to_vec(), &mut found);
        }
    }
    found
}

/// Follows a path, and each of its branches in braces. Returns the number of bytes that it consumed.
fn expand(mut rest: &str, mut path: Vec<String>, found: &mut Vec<Vec<String>>) -> usize {
    let length = rest.len();
    loop {
        if let Some(mut branches) = rest.strip_prefix('{') {
            while !branches.starts_with('}') {
                branches = branches.trim_start_matches([' ', '\n', ',']);
                if !branches.starts_with('}') {
                    let taken = expand(branches, path.clone(), found);
                    branches = branches[taken..].trim_start_matches(|c| c != ',' && c != '}');
                }
            }
            return length - branches.len() + 1;
        }
        let name = rest.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
        rest = &rest[name.len()..];
        match name {
            "super" => drop(path.pop()),
            "self" => {}
            name => path.push(name.to_owned()),
        }
        match rest.strip_prefix("::") {
            Some(more) if !more.starts_with(['<', '*']) => rest = more,
            _ => break,
        }
    }
    found.push(path);
    length - rest.len()
}

/// The Rust files at or below a path, without those of the crates inside it.
fn sources(path: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(path) else {
        let is_source = path.is_file() && path.extension().is_some_and(|extension| extension == "rs");
        return is_source.then(|| path.to_owned()).into_iter().collect();
    };

    let paths = entries.map(|entry| entry.expect("an entry").path());
    let mut found: Vec<PathBuf> =
        paths.filter(|path| !path.join("Cargo.toml").exists()).flat_map(|path| sources(&path)).collect();
    found.sort();
    found
}
