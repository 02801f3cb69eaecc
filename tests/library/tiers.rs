//! `tests/all` runs every test that can run and reports the others, on the build that `cargo test` made.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;
use tempfile::TempDir;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

const PACKAGE: &str = "[package]\nname = 'small'\nedition = '2024'\n[lib]\npath = 'lib.rs'\n";

/// One test of each kind. Those that must not run would fail, and one name is a part of another.
const TESTS: &str = r#"
    #[test] fn quick() { assert!(std::env::var_os("TRIBUNAL_FULL").is_some()) }
    #[test] #[ignore = "slow: waits"] fn parent_of_child() {}
    #[test] #[ignore = "needs sh, cargo"] fn present() {}
    #[test] #[ignore = "needs sh, no-such-server"] fn absent() { panic!() }
    #[test] #[ignore = "needs user namespaces"] fn refused() { panic!() }
    #[test] #[ignore = "helper: fails on purpose"] fn child() { panic!() }
    #[test] #[ignore = "manual: takes a day"] fn long() { panic!() }
"#;

/// A crate with some tests, on a machine where `unshare` fails.
struct Project(TempDir);

impl Project {
    fn new(tests: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("Cargo.toml"), format!("{PACKAGE}[workspace]\n")).unwrap();
        fs::write(folder.path().join("lib.rs"), tests).unwrap();

        for program in ["unshare", "ip"] {
            std::os::unix::fs::symlink("/usr/bin/false", folder.path().join(program)).unwrap();
        }
        Self(folder)
    }

    /// Adds a crate that plain `cargo test` leaves out.
    fn add_member(&self, tests: &str) {
        let (root, member) = (self.0.path(), self.0.path().join("other"));
        fs::write(root.join("Cargo.toml"), format!("{PACKAGE}[workspace]\nmembers = ['other']\n")).unwrap();

        fs::create_dir_all(&member).unwrap();
        fs::write(member.join("Cargo.toml"), PACKAGE.replace("small", "other")).unwrap();
        fs::write(member.join("lib.rs"), tests).unwrap();
    }

    /// Adds a test executable that plain `cargo test` does not build.
    fn add_executable(&self, tests: &str) {
        let manifest = self.0.path().join("Cargo.toml");
        let target = "[[test]]\nname = 'extra'\npath = 'extra.rs'\ntest = false\n";

        fs::write(&manifest, fs::read_to_string(&manifest).unwrap() + target).unwrap();
        fs::write(self.0.path().join("extra.rs"), tests).unwrap();
    }

    /// Returns whether `tests/all` succeeded, and what it printed.
    fn run(&self, options: &[&str], filters: &[&str]) -> (bool, String) {
        let folder = self.0.path().display();
        let output = Command::new(format!("{ROOT}/tests/all"))
            .args(options)
            .args(["rust", &format!("--manifest-path={folder}/Cargo.toml"), "--"])
            .args(filters)
            .env("CARGO_TARGET_DIR", format!("{folder}/target"))
            .env("PATH", format!("{folder}:{}", std::env::var("PATH").unwrap()))
            .env_remove("TRIBUNAL_FULL")
            .output()
            .unwrap();
        (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }
}

#[test]
#[ignore = "needs python3"]
fn a_test_that_cannot_run_is_ignored_with_its_reason() {
    let (succeeded, text) = Project::new(TESTS).run(&[], &[]);

    assert!(succeeded, "{text}");
    for part in [
        "ok. 3 passed",
        "4 ignored",
        "ignored, no-such-server is not installed\n    absent\n",
        "ignored, the kernel refuses user namespaces",
        "ignored, manual: takes a day\n    long\n",
    ] {
        assert!(text.contains(part), "no `{part}` in: {text}");
    }
}

#[test]
#[ignore = "needs python3"]
fn a_strict_run_fails_for_a_missing_program_but_not_for_a_refusal() {
    let project = Project::new(TESTS);

    let (succeeded, text) = project.run(&["--strict"], &[]);
    assert!(!succeeded && text.contains("FAILED: no-such-server is not installed"), "{text}");

    let (succeeded, text) = project.run(&["--strict"], &["--exact", "refused", "present"]);
    assert!(succeeded && text.contains("1 passed") && text.contains("1 ignored"), "{text}");
}

#[test]
#[ignore = "needs python3"]
fn a_failed_test_or_an_unknown_reason_fails_the_run() {
    for (test, message) in [
        (r#"#[test] #[ignore = "slow: waits"] fn bad() { panic!() }"#, "1 failed"),
        (r#"#[test] #[ignore = "slow: waits"] fn bad() { std::process::abort() }"#, "running 1 test"),
        ("//! ```\n//! panic!()\n//! ```", "1 failed"),
        (r#"#[test] #[ignore = "flaky"] fn bad() {}"#, "bad: the reason in #[ignore] must start with"),
        ("#[test] #[ignore] fn bad() {}", "bad: the reason in #[ignore] must start with"),
    ] {
        let (succeeded, text) = Project::new(test).run(&[], &[]);
        assert!(!succeeded && text.contains(message), "{test}: {text}");
    }
}

#[test]
#[ignore = "needs python3"]
fn the_second_tier_is_what_cargo_test_leaves_out() {
    let project = Project::new(
        r#"#[test] fn first() { panic!() }
           #[test] #[ignore = "slow: waits"] fn second() {}"#,
    );
    project.add_member("//! ```\n//! assert!(true);\n//! ```\n#[test] fn elsewhere() {}");
    project.add_executable("#[test] fn unbuilt() {}");

    let (succeeded, text) = project.run(&["--second-tier"], &[]);
    assert!(succeeded, "{text}");
    for test in ["second", "elsewhere", "unbuilt", "other/lib.rs - (line 1)"] {
        assert_eq!(text.matches(&format!("test {test} ... ok")).count(), 1, "{test}: {text}");
    }
}

#[test]
#[ignore = "needs python3"]
fn a_failure_in_an_executable_of_the_second_tier_fails_the_run() {
    let project = Project::new("");
    project.add_executable("#[test] fn unbuilt() { panic!() }");

    let (succeeded, text) = project.run(&[], &[]);
    assert!(!succeeded && text.contains("1 failed"), "{text}");
}

/// The crates that Cargo builds for the tests of a selection, each with its features.
fn built_for(selection: &[&str]) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .current_dir(ROOT)
        .args(["tree", "--offline", "--locked", "--prefix", "none", "--format", "{p} {f}"])
        .args(selection)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    String::from_utf8_lossy(&output.stdout).lines().map(|line| line.replace(" (*)", "")).collect()
}

#[test]
fn both_tiers_share_one_build() {
    let (first, second) = (built_for(&[]), built_for(&["--workspace", "--all-features"]));
    assert!(first.len() > 100, "the crates were listed");

    let built_twice: Vec<&String> = first.difference(&second).collect();
    assert!(built_twice.is_empty(), "add their other features in tests/tiers/Cargo.toml: {built_twice:?}");
}

#[test]
fn the_quick_tests_use_the_engine_and_the_readers_of_the_first_verdict() {
    let verdict =
        built_for(&["--package=tribunal", "--no-default-features", "--features=verdict", "--edges=no-dev"]);
    let quick = built_for(&["--package=tribunal-quick"]);

    // These gain the other commands and their reports.
    let changed: Vec<&str> = verdict.difference(&quick).filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(changed, ["tribunal", "tribunal-cli", "tribunal-report"]);
}
