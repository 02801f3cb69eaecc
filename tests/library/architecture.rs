//! Holds the invariants of ARCHITECTURE.md that the compiler does not, by reading the manifests and the sources.

mod graph;
mod licences;
mod modules;
mod registries;
mod skips;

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

    for name in [
        "tribunal-history",
        "tribunal-verify",
        "tribunal-claims",
        "tribunal-formats",
        "tribunal-scripts",
        "tribunal-drivers",
        "tribunal-maelstrom",
        "tribunal-scenarios",
    ] {
        assert!(!reaches(&crates, name, "tribunal-checker"), "{name}");
    }
    assert!(crates["tribunal-definitions"].needs.is_empty(), "the oracle reads the recorded lines by itself");
}

/// Otherwise the GitHub Action would take an outdated program from its cache.
#[test]
fn the_action_hashes_every_crate_of_the_program() {
    let action = fs::read_to_string(workspace().join("action.yml")).expect("the action");
    let (_, arguments) = action.split_once("hash=$(find ").expect("the step that hashes");
    let hashed: Vec<&str> = arguments.split(' ').take_while(|word| !word.starts_with('-')).collect();

    let crates = crates();
    for (name, part) in crates.iter().filter(|(name, _)| reaches(&crates, "tribunal", name)) {
        assert!(hashed.iter().any(|folder| part.folder.starts_with(workspace().join(folder))), "{name}");
    }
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
        "checker/verify/claims/src",
        "checker/transactions/src/verify",
        "checker/versions/src/refute",
        "checker/versions/src/claims",
        "checker/versions/src/log/refute",
        "checker/protocols/src/definition",
    ];
    let algorithms = [
        "::engine",
        "crate::judge",
        "super::judge",
        "log::judge",
        "::csr",
        "::fenwick",
        "::graph",
        "::interner",
        "::sort::",
        "::union_find",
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
fn the_engines_wait_for_threads_in_one_module() {
    let crates = ["", "transactions/", "versions/", "protocols/", "history/", "verify/", "explain/"];
    for folder in crates.map(|name| format!("checker/{name}src")) {
        assert_never_names(
            &[&folder],
            &["rayon"],
            "use checker/base/src/threads.rs, which keeps checks apart",
        );
    }
}

#[test]
fn entry_points_get_their_verdicts_from_the_pipeline() {
    let crates = crates();
    assert!(
        ["tribunal", "tribunal-cli"].iter().all(|name| crates[*name].needs.contains("tribunal-pipeline"))
    );
    assert_never_names(
        &["pipeline/src"],
        &["clap", "print!", "println!", "process::exit"],
        "leave that to cli/",
    );

    assert_never_names(&["src/harness", "python/src"], &["smallest("], "the pipeline explains");

    let own_answers = ["check_calls", "check_recording", "judge_recording", "explain::make"];
    assert_never_names(&["src/harness", "src/driver"], &own_answers, "go through src/harness/entry.rs");

    let commands =
        ["check", "profile", "shrink", "merge", "run"].map(|name| format!("cli/src/commands/{name}"));
    let own_checks = ["engine::check", "engine::profile", "explain::make", "try_get_matches_from"];
    assert_never_names(&commands.each_ref().map(String::as_str), &own_checks, "use the pipeline");
}

/// The library and Python have no command line, so their users could not type such a flag.
#[test]
fn messages_name_options_as_settings() {
    let below_the_program = ["checker/src", "checker/explain/src", "formats/src", "pipeline/src", "src"];
    let flags = [
        "allow",
        "at-most",
        "clock-error",
        "excerpt",
        "guards",
        "initial",
        "input-format",
        "join",
        "keyed",
        "mapping",
        "nil-read",
        "order",
        "require",
        "settle",
        "spec",
        "strict",
        "timeout",
    ];
    let flags = flags.map(|name| format!("--{name}"));
    assert_never_names(&below_the_program, &flags.each_ref().map(String::as_str), "use advice::Setting");
}

#[test]
fn reports_check_nothing() {
    let crates = crates();
    let needs = &crates["tribunal-report"].needs;
    assert!(!needs.contains("tribunal-checker") && !needs.contains("tribunal-verify"), "{needs:?}");

    assert_never_names(&["report/src"], &["make::", "::make"], "put it into the explanation");
}

#[test]
fn sentences_are_made_from_claims_alone() {
    let unchecked = ["Refutation", "Refuted", "Smallest", "Shrunk", "steps::", "engine::"];
    assert_never_names(
        &["checker/explain/src/wording", "checker/explain/src/wording.rs"],
        &unchecked,
        "make it a claim",
    );
}

#[test]
fn no_clock_decides_what_an_explanation_says() {
    let parts = ["checker/explain/src", "checker/src/minimise", "checker/src/shrink", "checker/src/steps"];
    assert_never_names(&parts, &["std::time", "Instant::", "Duration::"], "count steps");
}

#[test]
fn debug_and_release_builds_run_the_same_checks() {
    // It also needs a variable that only this workspace sets.
    let exception = workspace().join("checker/explain/src/self_check.rs");

    for file in
        crates().values().flat_map(|one| sources(&one.folder.join("src"))).filter(|file| !is_test(file))
    {
        let text = fs::read_to_string(&file).expect("a source");
        let uses = without_tests(&text).matches("debug_assertions").count();
        assert!(uses <= usize::from(file == exception), "{} depends on the build profile", file.display());
    }

    let next_to_users = ["src", "formats/src", "checker/rhai/src", "checker/src/problem/calls"];
    assert_never_names(&next_to_users, &["debug_assert"], "check input and specs in every build");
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
fn the_engine_is_the_same_in_tests_and_on_every_thread() {
    let parts =
        ["checker/src/engine", "checker/src/problem", "checker/src/minimise", "checker/transactions/src"];
    assert_never_names(
        &parts,
        &["cfg!(test)", "cfg!(not(test))", "thread_local!"],
        "pass budgets or a purpose",
    );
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
#[ignore = "slow: parses all sources"]
fn the_modules_of_a_folder_have_no_cycle() {
    let others = ["formats/arrow", "python"].map(|folder| workspace().join(folder));
    let folders = crates().into_values().map(|one| one.folder).chain(others).map(|folder| folder.join("src"));

    let mut found = Vec::new();
    let mut read = 0;
    for src in folders.chain([workspace().join("benches/histories")]) {
        for root in ["lib.rs", "main.rs"].into_iter().filter(|root| src.join(root).exists()) {
            let modules = modules::read(&|module| {
                let file = if module.is_empty() { root.to_owned() } else { module.join("/") + ".rs" };
                fs::read_to_string(src.join(&file)).unwrap_or_else(|error| panic!("{file}: {error}"))
            });
            read += modules.len();

            for (edge, causes) in graph::edges_in_cycles(&modules) {
                found.push(format!("{}: {edge}", src.display()));
                found.extend(causes.iter().take(5).map(|cause| format!("    {cause}")));
            }
        }
    }
    assert!(read > 400, "the sources were found");
    assert!(found.is_empty(), "these dependencies form cycles:\n{}", found.join("\n"));
}

/// Whether a file has only tests. Tests may use any module for comparison.
fn is_test(file: &Path) -> bool {
    let below_src = file.iter().rev().take_while(|part| *part != "src");
    below_src.map(Path::new).any(|part| part.file_stem().is_some_and(|stem| stem == "tests"))
}

fn without_tests(text: &str) -> &str {
    text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default()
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
