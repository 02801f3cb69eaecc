//! A run blames no correct store, and passes no broken run.

use crate::adapters::adapter;
use crate::support::Lab;

/// A mapping for other histories. With any rule, a history takes another path through the reader.
const MAPPING: &str = r#"rules = [{ when = { f = "store" }, f = "write" }]"#;

#[test]
#[ignore = "needs python3"]
fn a_pass_states_its_coverage_as_the_history_has_it() {
    let lab = adapter("none");
    let ran = lab.passes("-m linearizable --node a --node b --keys 1", &[]);
    for words in ["ok by client:", "by function: cas", "write-write", "read-write"] {
        ran.assert(0, words);
    }

    // Only the first client warms up, and the final reads are not counted.
    let stated = ran.text.split_once("ok by node: a ").unwrap().1.split(' ').nth(2).unwrap();
    let stated: usize = stated.replace(',', "").parse().unwrap();
    let lines = ran.lines();
    let at_b: Vec<_> =
        lines.iter().filter(|line| line["replica"] == "b" && line["outcome"].is_null()).collect();
    let before_final_reads = at_b.iter().rposition(|line| line["f"] != "read").map_or(0, |last| last + 1);
    assert!((before_final_reads..=at_b.len()).contains(&stated), "{}", ran.text);
    let mut operations = lines.iter().filter(|line| line["f"].is_string());
    assert!(operations.all(|line| line["replica"] == "a" || line["replica"] == "b"));
}

#[test]
#[ignore = "needs python3"]
fn a_client_or_a_node_that_completes_nothing_is_no_pass() {
    let lab = adapter("one-client");
    lab.run("-m linearizable").assert(4, "2 of 3 clients completed nothing");

    let lab = adapter("none");
    lab.run("-m linearizable --node up --node down").assert(4, "down completed nothing");

    Lab::new().run("sqlite:a.db sqlite:b.db").assert(2, "all URLs must lead to one store");
}

#[test]
fn a_run_that_is_no_pass_says_why_in_its_reports_and_its_history() {
    const REPORTS: [&str; 4] = ["r.xml", "r.md", "r.html", "r.json"];
    let mut lab = Lab::new();
    REPORTS.iter().for_each(|report| lab.share(&["--report", report]));
    std::fs::write(lab.path().join("text.db"), "This is no database, however long it is.".repeat(9)).unwrap();

    let broken = "--fault-command false --heal-command true";
    for (words, code, reason, has_history) in [
        ("sqlite:a.db --clients 1 -m serializable", 4, "no completed operation overlapped", true),
        ("sqlite:a.db --clients 1", 4, "no completed operation overlapped", true),
        (&format!("sqlite:a.db -m serializable {broken}"), 2, "the run broke off", true),
        (
            "sqlite:a.db --workload scenarios --scenarios 9 -m serializable --require-ops 999",
            4,
            "asks for 999",
            false,
        ),
        ("sqlite:text.db", 2, "not a database", false),
    ] {
        lab.run(words).assert(code, reason);
        assert!(lab.read("r.xml").contains("<error "), "{words}");
        for report in REPORTS {
            assert!(lab.read(report).contains(reason), "{words}: {report}");
        }

        if has_history {
            lab.check("-m serializable").assert(code, reason);
            lab.tribunal("convert history.jsonl --format jsonl -o copy.jsonl").assert(0, "");
            lab.tribunal("check -m serializable copy.jsonl").assert(code, reason);
        }
    }

    lab.run("sqlite:a.db --workload register --clients 1 -m sequential").assert(0, "consistent");
    assert!(!lab.read("r.xml").contains("<error "));
}

#[test]
#[ignore = "needs python3"]
fn the_clock_starts_when_all_are_ready() {
    let lab = adapter("starts-slowly");
    lab.passes("-m linearizable --duration 300ms", &[]);

    let lab = adapter("waits");
    let server = ["--start", "rm -f ready; sleep 1; touch ready; exec sleep 600"];
    let ran = lab.passes("-m linearizable --duration 300ms --op-timeout 1m", &server);
    assert_eq!(ran.count("info"), 0);

    std::fs::remove_file(lab.path().join("ready")).unwrap();
    lab.run("--start-timeout 1s").assert(2, "not ready within --start-timeout");
}

#[test]
#[ignore = "needs python3"]
fn the_words_of_an_error_do_not_change_its_outcome() {
    let lab = adapter("misleads");
    std::fs::write(lab.path().join("mapping.toml"), MAPPING).unwrap();
    for workload in ["conditional-write", "queue", "lock"] {
        let ran = lab.passes(&format!("-m linearizable --workload {workload}"), &[]);
        let (fail, info) = (ran.count("fail"), ran.count("info"));
        assert!(fail > 0);

        for options in ["", "--mapping mapping.toml"] {
            lab.check(options).assert(0, "consistent");
            let inspected = lab.tribunal(&format!("inspect history.jsonl {options}"));
            inspected.assert(0, &format!("{fail} fail, {info} info"));
        }
    }
}

#[test]
#[ignore = "needs python3"]
fn a_first_version_may_be_0() {
    let lab = adapter("counts-from-0");
    lab.passes_each(&["conditional-write"], "");
}

#[test]
#[ignore = "needs python3"]
fn eventual_waits_for_a_store_that_lags_but_not_for_ever() {
    let lab = adapter("lags");
    for workload in ["register", "set", "counter"] {
        lab.passes(&format!("-m eventual --workload {workload} --settle 1m"), &[]);
        lab.check("-m eventual").assert(0, "consistent");
    }

    let lab = adapter("never-catches-up");
    let ran = lab.finds("-m eventual --workload set --settle 200ms", &[], "VIOLATED");
    ran.assert(1, "the final reads still disagreed");
}

#[test]
#[ignore = "needs python3"]
fn what_was_recorded_before_an_error_is_checked() {
    let words = "-m linearizable --workload set --duration 1h --op-timeout 1m";
    for (fault, code, verdict) in [("ends", 2, "itself is not violated"), ("loses-and-ends", 1, "VIOLATED")] {
        let lab = adapter(fault);
        let ran = lab.run(words);
        ran.assert(code, verdict);
        ran.assert(code, "the run broke off: the adapter answered");
    }
}

#[test]
#[ignore = "needs python3"]
fn the_death_of_an_adapter_by_a_signal_is_reported() {
    let lab = adapter("aborts");
    let ran = lab.until("-m linearizable operations=100", &[], |ran| ran.text.contains("crashed"));
    assert!(ran.text.contains("`python3` crashed") && ran.text.contains("SIGABRT"), "{}", ran.text);
    ran.assert(1, "crashed during a request");
}

#[test]
#[ignore = "needs python3"]
fn an_overdraft_fails_each_model_that_prevents_it() {
    for (model, code) in [("linearizable", 1), ("serializable", 1), ("read-committed", 0)] {
        adapter("overdraws").run(&format!("--workload bank -m {model}")).assert(code, "");
    }
}

#[test]
#[ignore = "slow: runs for three seconds"]
fn a_store_that_is_full_for_most_of_the_run_is_no_pass() {
    let words = "sqlite:test.db --workload set --value-size 8KiB --duration 3s --rate 200 -m linearizable";
    Lab::new().run_with(words, &["--init-sql", "PRAGMA max_page_count = 110"]).assert(4, "no `add` ");
}

#[test]
#[ignore = "needs python3"]
fn corrupt_or_vanished_data_is_a_violation() {
    for (fault, words, reason) in [
        ("impossible", "", "the checksum is wrong"),
        ("damages", "-m eventual --value-size 100", "came back damaged"),
        ("drops-an-account", "-m read-committed --workload bank", "account 3 is missing"),
    ] {
        let lab = adapter(fault);
        lab.run(&format!("--duration 1h --op-timeout 1m {words}")).assert(1, reason);
        lab.check("").assert(1, reason);
    }
}

#[test]
fn an_impossible_response_stays_a_violation_of_every_model() {
    let lab = Lab::new();
    let history = r#"{"process":0,"f":"write","key":"x","value":1,"start":0,"end":9}
{"process":1,"f":"read","key":"y","start":10,"end":12,"outcome":"impossible","reason":"timeout in page 7"}
{"process":0,"f":"read","key":"x","value":1,"start":14,"end":19}
"#;
    std::fs::write(lab.path().join("history.jsonl"), history).unwrap();
    std::fs::write(lab.path().join("info.jsonl"), history.replace("impossible", "info")).unwrap();

    for model in ["linearizable", "causal", "eventual", "safe", "read-uncommitted", "durable-linearizable"] {
        lab.check(&format!("-m {model}")).assert(1, "timeout in page 7");
    }
    lab.tribunal("convert history.jsonl -o converted.jsonl").assert(0, "");
    lab.tribunal("shrink history.jsonl -o shrunk.jsonl").assert(1, "1 of 3 operations");
    for file in ["converted.jsonl", "shrunk.jsonl"] {
        lab.tribunal(&format!("check {file}")).assert(1, "timeout in page 7");
    }
    lab.tribunal("convert history.jsonl --format hist").assert(2, "`impossible`; write jsonl instead");

    lab.check("--format jsonl -o result.jsonl").assert(1, "");
    lab.tribunal("certify history.jsonl result.jsonl").assert(0, "verified");
    lab.tribunal("check info.jsonl").assert(0, "consistent");
    assert_ne!(lab.tribunal("certify info.jsonl result.jsonl").code, 0);

    // A mapping changes nothing, unless it gives the word another meaning.
    std::fs::write(lab.path().join("mapping.toml"), MAPPING).unwrap();
    lab.check("--mapping mapping.toml").assert(1, "timeout in page 7");
    let rule = r#"read.rules = [{ when = { outcome = "impossible" }, outcome = "fail" }]"#;
    std::fs::write(lab.path().join("tribunal.toml"), rule).unwrap();
    lab.tribunal("check history.jsonl").assert(0, "consistent");
}
