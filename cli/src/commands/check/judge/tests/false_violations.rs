//! Injects a false violation into the engine's results, and follows it through the commands and the formats.

use serde_json::{Value, json};
use std::path::Path;
use std::process::{Command, Output};
use tribunal_checker::certificate::Refutation;
use tribunal_checker::engine::Judgement;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;

/// What every report must say.
const BUG: &str = "bug in tribunal";

/// Makes a history whose name asks for it violate linearizability, with the evidence of a complete search.
pub(in crate::commands::check::judge) fn inject(name: &str, history: &History, judgement: &mut Judgement) {
    if name.contains("misjudged") && judgement.model == Model::Linearizable {
        judgement.verdict = Decision::Violated(Refutation::core(history.ops().collect(), true));
    }
}

/// A write of 1 during a read. It violates `strict`, from which a profile would conclude linearizability.
fn history(read: i64) -> String {
    let events = [(1, "invoke", "read", None), (0, "invoke", "write", Some(1))];
    let events = events.into_iter().chain([(0, "ok", "write", Some(1)), (1, "ok", "read", Some(read))]);
    let line =
        |(process, kind, f, value)| json!({ "process": process, "type": kind, "f": f, "value": value });
    events.map(|event| format!("{}\n", line(event))).collect()
}

fn file(folder: &Path, name: &str, text: &str) -> String {
    let path = folder.join(name);
    std::fs::write(&path, text).unwrap();
    path.display().to_string()
}

/// The exit code, and all that was printed.
fn run(arguments: &[&str]) -> (i32, String) {
    let (mut out, mut err) = (Vec::new(), Vec::new());
    let code = crate::run([&["tribunal"], arguments].concat(), std::io::empty(), &mut out, &mut err);
    let text = String::from_utf8([out, err].concat()).unwrap();
    (code, Vec::from_iter(text.split([' ', '\n']).filter(|word| !word.is_empty())).join(" "))
}

fn results(arguments: &[&str]) -> Vec<Value> {
    let (_, text) = run(&[arguments, &["--format", "json"]].concat());
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Runs the tests of `as_a_user` in a process of their own.
fn helpers(asserts_claims: bool) -> Output {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--ignored", "false_violations::as_a_user::"]).env_remove("TRIBUNAL_ASSERT_CLAIMS");
    if asserts_claims {
        command.env("TRIBUNAL_ASSERT_CLAIMS", "1");
    }
    command.output().unwrap()
}

#[test]
fn users_get_unknown_and_tests_panic() {
    let ran = helpers(false);
    let said = String::from_utf8_lossy(&ran.stdout);
    assert!(ran.status.success() && said.contains(" 6 passed"), "{said}");

    // Only debug builds have the assertion.
    let ran = helpers(true);
    let said = String::from_utf8_lossy(&ran.stdout);
    let has_panicked = said.contains("panicked") && said.contains("the verifier refutes");
    assert_eq!(has_panicked, cfg!(debug_assertions), "{said}");
}

mod as_a_user {
    use super::*;

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn every_format_and_command_names_the_bug() {
        let folder = tempfile::tempdir().unwrap();
        let path = &*file(folder.path(), "misjudged.jsonl", &history(1));

        let formats = ["human", "json", "jsonl", "junit", "github", "markdown", "csv", "html"];
        let checks = formats.map(|format| vec!["check", "--format", format]);
        let profiles = formats.map(|format| vec!["profile", "--require", "linearizable", "--format", format]);
        for command in checks.into_iter().chain(profiles).chain([vec!["monitor"], vec!["shrink"]]) {
            let (code, said) = run(&[&command[..], &[path]].concat());
            assert!(code == 3 && said.contains(BUG), "{command:?} exits with {code}: {said}");
        }

        let [result] = &results(&["check", path])[..] else { panic!("one result") };
        assert_eq!((&result["verdict"], &result["reason"]), (&json!("unknown"), &json!("bug")));
        assert!(result.get("certificate").is_none() && result.get("notes").is_none(), "{result}");
    }

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn only_no_explain_takes_the_word_of_the_engine() {
        let folder = tempfile::tempdir().unwrap();
        let path = &*file(folder.path(), "misjudged.jsonl", &history(1));
        assert_eq!(run(&["check", "--no-explain", path]).0, 1);
        assert_eq!(run(&["check", "--certificates", "none", path]).0, 3);
    }

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn a_true_violation_stands() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(run(&["check", &file(folder.path(), "misjudged.jsonl", &history(2))]).0, 1);
    }

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn a_history_that_is_only_named_is_verified() {
        let folder = tempfile::tempdir().unwrap();
        for number in 0..30 {
            file(folder.path(), &format!("{number:02}.jsonl"), &history(2));
        }
        file(folder.path(), "misjudged.jsonl", &history(1));

        let (_, said) = run(&["check", "--threads", "1", folder.path().to_str().unwrap()]);
        assert!(said.contains("30 violated") && said.contains("1 unknown") && said.contains(BUG), "{said}");
    }

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn no_other_model_follows_from_it() {
        let folder = tempfile::tempdir().unwrap();
        let path = &*file(folder.path(), "misjudged.jsonl", &history(1));

        let all = results(&["profile", path]);
        let open = all.iter().filter(|result| result["verdict"] != "consistent");
        let open = Vec::from_iter(open.map(|result| json!([result["model"], result["verdict"]])));
        assert_eq!(json!(open), json!([["strict", "violated"], ["linearizable", "unknown"]]));
    }

    #[test]
    #[ignore = "helper: runs without the assertions of tests"]
    fn a_checkpoint_does_not_keep_it() {
        let folder = tempfile::tempdir().unwrap();
        let path = &*file(folder.path(), "misjudged.jsonl", &history(1));
        let checkpoint = folder.path().join("checkpoint");
        for _ in 0..2 {
            assert_eq!(run(&["check", "--checkpoint", checkpoint.to_str().unwrap(), path]).0, 3);
        }
        assert!(!String::from_utf8_lossy(&std::fs::read(checkpoint).unwrap()).contains("misjudged"));
    }
}
