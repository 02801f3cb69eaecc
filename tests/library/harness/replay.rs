//! A failure saves its history and says how to check it again, and that works.

use super::messages::stale;
use super::{child, directory, snapshot};
use std::fs;
use tribunal::spec::Registers;
use tribunal::{Model, assert_consistent};

/// Fails: run by the tests below, in a process of its own.
#[test]
#[ignore = "helper: fails on purpose"]
fn fails() {
    println!("before the assertion");
    let run = || {
        println!("the system ran");
        stale()
    };
    assert_consistent!(run(), Registers::new(), Model::Linearizable);
}

/// By a model about registers.
#[test]
#[ignore = "helper: fails on purpose"]
fn fails_causally() {
    let run = || {
        println!("the system ran");
        super::models::comment_first()
    };
    assert_consistent!(run(), Registers::new(), Model::Causal);
}

#[test]
fn a_violation_of_a_weaker_model_is_saved_and_judged_again() {
    let directory = directory("causal");
    let ran = child("replay::fails_causally").env("TRIBUNAL_REPORT_DIR", &directory).output().unwrap();
    assert!(String::from_utf8_lossy(&ran.stdout).contains("the system ran") && !ran.status.success());
    let named = |end| {
        let mut files = fs::read_dir(&directory).unwrap().map(|entry| entry.unwrap().path());
        files.find(|path| path.extension().is_some_and(|extension| extension == end)).expect("a file")
    };
    let told = super::models::comment_first_message();
    assert!(fs::read_to_string(named("txt")).unwrap().starts_with(&told));
    let again = child("replay::fails_causally").env("TRIBUNAL_REPLAY", named("jsonl")).output().unwrap();
    let (out, err) = (String::from_utf8_lossy(&again.stdout), String::from_utf8_lossy(&again.stderr));
    assert!(!again.status.success() && !out.contains("the system ran") && err.contains(&told), "{out}{err}");
}

#[test]
#[ignore = "helper: fails on purpose"]
fn fails_in_async_code() {
    async fn run() -> tribunal::Calls<Registers<String, u32>> {
        stale()
    }
    let test = async { assert_consistent!(run().await, Registers::new(), Model::Linearizable) };
    let mut test = std::pin::pin!(test);
    _ = test.as_mut().poll(&mut std::task::Context::from_waker(std::task::Waker::noop()));
}

use std::future::Future as _;

#[test]
fn a_failure_is_saved_and_judged_again() {
    let directory = directory("replay");
    let ran = child("replay::fails").env("TRIBUNAL_REPORT_DIR", &directory).output().unwrap();
    let (out, message) = (String::from_utf8_lossy(&ran.stdout), String::from_utf8_lossy(&ran.stderr));
    assert!(out.contains("the system ran") && !ran.status.success(), "{out}");

    let mut saved: Vec<_> = fs::read_dir(&directory).unwrap().map(|entry| entry.unwrap().path()).collect();
    // The page depends on a feature.
    saved.retain(|path| path.extension().is_some_and(|extension| extension != "html"));
    saved.sort();
    let [history, report] = &saved[..] else { panic!("a history and a report: {saved:?}") };
    let history = history.display().to_string();
    let again = message
        .lines()
        .find_map(|line| line.trim().strip_prefix("reproduce: "))
        .expect("how to reproduce it");
    assert_eq!(
        again,
        format!("TRIBUNAL_REPLAY={history} cargo test -p tribunal -- --exact harness::replay::fails")
    );
    let report = fs::read_to_string(report).unwrap();
    assert!(message.contains(report.trim_end()), "the report is the message");
    let without_page: String =
        report.split_inclusive('\n').filter(|line| !line.starts_with("  page:")).collect();
    snapshot("report.txt", &without_page.replace(&history, "HISTORY"));

    let replayed = child("replay::fails").env("TRIBUNAL_REPLAY", &history).output().unwrap();
    let (out, second) =
        (String::from_utf8_lossy(&replayed.stdout), String::from_utf8_lossy(&replayed.stderr));
    assert!(out.contains("before the assertion") && !out.contains("the system ran"), "{out}");
    let explained = |message: &str| {
        let start = message.find("the history is not").expect("an explanation");
        let end = message.find("do not matter for this").expect("its end");
        message[start..end].to_owned()
    };
    assert_eq!(explained(&message), explained(&second), "the same violation");
    assert!(second.contains(&format!("checked:   {history}")), "{second}");

    // The history of another test is not taken for this one's.
    let other = child("replay::fails_in_async_code").env("TRIBUNAL_REPLAY", &history).output().unwrap();
    let said = String::from_utf8_lossy(&other.stderr);
    assert!(
        said.contains(
            "is of harness::replay::fails, not of harness::replay::fails_in_async_code: the system runs"
        ),
        "{said}"
    );

    let nowhere = child("replay::fails").env("TRIBUNAL_REPLAY", "/no/such/file").output().unwrap();
    assert!(!nowhere.status.success());
    assert!(String::from_utf8_lossy(&nowhere.stderr).contains("TRIBUNAL_REPLAY: /no/such/file: "));
}

#[test]
fn without_a_directory_the_history_is_saved_all_the_same() {
    let directory = directory("temporary");
    let ran = child("replay::fails").env("TMPDIR", &directory).env("TEMP", &directory).output().unwrap();
    let message = String::from_utf8_lossy(&ran.stderr);
    let line = message.lines().find_map(|line| line.trim().strip_prefix("history:")).expect("a path");
    let calls = tribunal::Calls::<Registers<String, u32>>::open(line.trim()).unwrap();
    assert_eq!(calls, stale());
    assert!(!message.contains("report:"));
    assert!(!message.contains("warning") && calls.warnings().is_empty());
}
