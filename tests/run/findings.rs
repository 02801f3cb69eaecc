//! What scenarios make of a failure: crashes and hangs, scripts that reproduce, one report for each cause, and known bugs.

use crate::scenarios::{saved, scenarios, sqlite_with};
use crate::support::{Lab, Ran};
use std::path::Path;

fn hunt(lab: &Lab, count: usize, words: &str) -> Ran {
    lab.run(&format!("{} -m strict-serializable {words}", scenarios(count)))
}

fn replay(lab: &Lab, script: &Path) -> Ran {
    lab.run_with("--scenarios 1", &["--replay", script.to_str().unwrap()])
}

#[test]
#[ignore = "needs python3"]
fn a_crash_gets_a_shrunk_script() {
    let lab = sqlite_with("crashes");
    let ran = hunt(&lab, 4, "--forms read,delete");
    ran.assert(1, "the store crashed or closed the connection in `DELETE FROM tribunal_t");
    ran.assert(1, "did not get a valid response");

    let script = saved(&lab)[0].with_file_name("1.sql");
    let text = std::fs::read_to_string(&script).unwrap();
    assert!(text.contains("10 of 10") && text.matches("/* ").count() == 4, "{text}");
    replay(&lab, &script).assert(1, "the store crashed");
    assert_ne!(replay(&sqlite_with("none"), &script).code, 1);
}

#[test]
#[ignore = "needs python3"]
fn a_statement_that_hangs_alone_is_a_finding() {
    let lab = sqlite_with("hangs");
    let script = "CREATE TABLE t (k INT PRIMARY KEY, v INT);\n/* A */ SELECT SUM(v) FROM t;";
    std::fs::write(lab.path().join("s.sql"), script).unwrap();
    replay(&lab, Path::new("s.sql")).assert(1, "the store hung in `SELECT SUM(v) FROM t`");
}

#[test]
#[ignore = "needs python3"]
fn a_statement_without_a_result_neither_meets_nor_misses_an_expectation() {
    let lab = sqlite_with("hangs");
    let slow = "/* A */ SELECT SUM(v) FROM (SELECT 1 AS v);";
    for (script, code) in [
        (format!("{slow} -- expect: (1)"), 4),
        (format!("{slow} -- expect: error"), 4),
        (format!("/* A */ BEGIN;\n{slow}\n/* A */ SELECT 2; -- expect: (2)"), 4),
        (format!("/* A */ SELECT 2; -- expect: (3)\n{slow}"), 1),
    ] {
        std::fs::write(lab.path().join("s.sql"), &script).unwrap();
        let ran = replay(&lab, Path::new("s.sql"));
        assert_eq!(ran.code, code, "{script}: {}", ran.text);
    }
}

#[test]
#[ignore = "needs python3"]
fn only_a_lack_of_syntax_skips_a_form() {
    hunt(&sqlite_with("cannot-delete"), 5, "--forms read,update,delete")
        .assert(4, "fail although they run alone: delete (the page is pinned)");

    let ran = hunt(&sqlite_with("own-words"), 5, "--forms read,insert,savepoint");
    assert!(ran.code == 0 && !ran.text.contains("skipped"), "{}", ran.text);
}

#[test]
#[ignore = "needs python3"]
fn a_script_prepares_the_used_table_that_it_needs() {
    let lab = sqlite_with("counts-dead-rows");
    hunt(&lab, 8, "--forms aggregate").assert(1, "DELETE FROM tribunal_t;");
    saved(&lab).iter().for_each(|script| replay(&lab, script).assert(1, "1 of 1 replay failed"));
}

#[test]
#[ignore = "needs python3"]
fn a_lost_commit_and_its_store_are_named() {
    let lab = sqlite_with("commit-loses-delete");
    let script = "create table t (k int primary key, v int);\ninsert into t values (1, 10);\n\
begin; delete from t where k = 1; -- T1\nbegin; -- T2, idle\ncommit; -- T1. It is lost\nrollback; -- T2\nselect * from t; -- either";
    std::fs::write(lab.path().join("s.sql"), script.to_uppercase()).unwrap();

    let ran = lab.run("--replay s.sql --scenarios 1 --op-timeout 1m -m strict-serializable --report r.json");
    ran.assert(1, "lost commit: ");
    ran.assert(1, "the store behind `python3` (dialect sqlite)");
    let history = saved(&lab)[0].with_extension("jsonl");
    lab.tribunal(&format!("certify {} r.json", history.display())).assert(0, "verified");
}

#[test]
#[ignore = "needs python3"]
fn one_bug_is_one_report_and_excuses_no_other() {
    let lab = sqlite_with("savepoint-keeps-writes");
    let ran = hunt(&lab, 12, "--forms read,savepoint");
    assert!(ran.text.matches("VIOLATED").count() == 1 && ran.text.contains("likewise 2.sql"), "{}", ran.text);

    let known = format!("--seed 2 --known {}", saved(&lab)[0].parent().unwrap().display());
    let again = sqlite_with("savepoint-keeps-writes");
    hunt(&again, 6, &format!("--forms read,savepoint {known} --report r.xml")).assert(0, "known violation");
    assert!(!again.read("r.xml").contains("<failure"));

    let both = sqlite_with("savepoint-and-count");
    let ran = hunt(&both, 8, &format!("--forms aggregate,savepoint {known}"));
    ran.assert(1, "COUNT(*)");
    assert!(!ran.text.contains("excuses nothing"), "{}", ran.text);
    hunt(&sqlite_with("none"), 6, &format!("--forms read,savepoint {known}")).assert(0, "excuses nothing");
}
