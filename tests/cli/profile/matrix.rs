//! The matrix of several histories, in each format, against their results in JSON.

use super::FILES;
use crate::support::{NO_TIME, VIOLATED, csv_rows, folder, holds, objects, run_in, slow, tribunal};
use regex_lite::Regex;
use serde_json::Value;
use tribunal_tiers::by_tier;

const CORE: [&str; 7] =
    ["linearizable", "sequential", "causal", "fifo", "release", "entry", "client-centric"];
const KINDS: [&str; 6] =
    ["stale", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads", "causal"];

/// A verdict in CSV, and as a sign.
fn spelled(result: &Value) -> (&str, &str) {
    match result["verdict"].as_str().unwrap() {
        _ if result["vacuous"] == true => ("vacuous", "○"),
        _ if result["hardly_tested"] == true => ("consistent", "△"),
        "consistent" => ("consistent", "✓"),
        "violated" => ("violated", "✗"),
        "inapplicable" => ("", "·"),
        other => (other, "!"),
    }
}

/// Compares the cells that people see with the results of their history.
fn assert_cells(cells: &[String], results: &[Value], anomalies: &Value) {
    for (model, cell) in CORE.iter().zip(cells) {
        let result = results.iter().find(|result| result["model"] == *model).unwrap();
        assert_eq!(cell, spelled(result).1, "{result}");
    }
    for (kind, cell) in KINDS.iter().zip(&cells[CORE.len() + 1..]) {
        let shown = cell.trim_end_matches(" %").parse::<f64>().ok();
        let rate =
            anomalies["counts"][kind].as_f64().map(|n| 100.0 * n / anomalies["counted"].as_f64().unwrap());
        let is_close = shown.zip(rate).is_some_and(|(shown, rate)| (shown - rate).abs() < 0.051);
        assert!(is_close || rate.is_none() && cell == "n/a", "{kind}: {cell}, {anomalies}");
    }
}

#[test]
#[ignore = "slow: makes many profiles"]
fn every_format_has_the_verdicts_and_counts_of_json() {
    let folder = folder(FILES);
    let run = |words: &str| run_in(folder.path(), &Vec::from_iter(words.split_whitespace())).out;
    let shapes = ["-m causal", "-m fifo --untimed", "--violation stale-read", "-m sequential --values 5"];
    for (seed, shape) in shapes.iter().cycle().take(by_tier(4, 16)).enumerate() {
        run(&format!("generate -n 30 -p 3 -k 2 --seed {seed} {shape} -o seed-{seed}.jsonl"));
        assert!(folder.path().join(format!("seed-{seed}.jsonl")).exists(), "{shape}");
    }

    let [json, csv, terminal, markdown, page] = ["jsonl", "csv", "human", "markdown", "html"]
        .map(|format| run(&format!("profile -q . --format {format}")));
    let (results, rows) = (objects(&json), csv_rows(&csv));
    let histories = Vec::from_iter(results.chunk_by(|a, b| a["history"] == b["history"]));
    assert_eq!(rows.len(), histories.len());

    for (results, row) in histories.into_iter().zip(rows) {
        let anomalies = results.iter().find_map(|result| result.get("anomalies")).unwrap_or(&Value::Null);
        let number = |column: &str| row[&column.replace('-', "_")].parse::<f64>().ok();
        for result in results {
            assert_eq!(row[result["model"].as_str().unwrap()], spelled(result).0, "{result}");
        }
        for kind in KINDS {
            assert_eq!(number(&format!("anomalies_{kind}")), anomalies["counts"][kind].as_f64(), "{row:?}");
        }
        for name in ["p50", "p99", "max"] {
            assert_eq!(
                number(&format!("staleness_{name}")),
                anomalies["staleness"][name].as_f64(),
                "{row:?}"
            );
        }

        let name = row["history"].trim_start_matches(['.', '/', '\\']);
        for (report, line, cell) in [
            (&terminal, format!(r"\W{name}(  .*)"), r"(\S+(?: \S+)*)"),
            (&markdown, format!(r"\W{name}` \|(.*)"), r" ([^|]*) \|"),
            (&page, format!(">{name}(?:</a>)?</th>(.*?)</tr>"), ">([^<]*)</td>"),
        ] {
            assert_cells(&captures(cell, &captures(&line, report).concat()), results, anomalies);
        }
    }
}

#[test]
fn what_is_missing_or_in_other_units_is_said() {
    let in_unit =
        |unit| VIOLATED.replace("start", &format!("start_{unit}")).replace("end", &format!("end_{unit}"));
    let (milliseconds, microseconds) = (in_unit("ms"), in_unit("us"));
    let repeats = "P1: W(x)1@[0,1] W(x)2@[2,3] W(x)1@[4,5]\nP2: R(x)2@[9,10] R(x)1@[11,12]\n";
    let more = [("ms.jsonl", &*milliseconds), ("us.jsonl", &microseconds), ("repeats.hist", repeats)];
    let folder = folder(&[&FILES[2..8], &more].concat());
    let report = |format| {
        run_in(
            folder.path(),
            &["profile", "-q", "--require", "sc", "--allow=untested", "--format", format, "."],
        )
        .out
    };

    holds("matrix.txt", &["human", "csv", "markdown"].map(report).join("\n"));

    let page = report("html");
    let axes = captures(r">Staleness \((.*?)\)<", page.split("<article").next().unwrap());
    assert_eq!(axes, ["ms, log scale", "unit of the recorded times"]);
}

#[test]
fn a_page_shows_no_lengths_of_time_for_a_figure() {
    let figure = "P1: W(x)1 W(x)2\nP2:             R(x)1\n";
    let folder = folder(&[("figure.hist", figure), ("run.jsonl", VIOLATED)]);

    for (name, is_measured) in [("figure.hist", false), ("run.jsonl", true)] {
        let page = run_in(folder.path(), &["profile", "--format", "html", name]).out;
        for label in [">Staleness (", ">max<", ">Time since the first operation"] {
            assert_eq!(page.contains(label), is_measured, "{name}: {label}");
        }
    }
}

#[test]
fn an_unknown_verdict_fails_unless_it_may_pass() {
    let folder = folder(&[("a", &slow()), ("b", &slow())]);
    let failing = "UNKNOWN (profiles of 2 histories, 2 of which did not pass)\n";
    for (meaning, code, title) in [("fail", 3, failing), ("warn", 0, "profiles of 2 histories\n")] {
        let ran =
            run_in(folder.path(), &["profile", "-q", "--timeout", NO_TIME, "--unknown", meaning, "a", "b"]);

        assert!(ran.code == code && ran.out.starts_with(title), "{}", ran.out);
        assert!(ran.out.contains("? unknown") && ran.out.contains("a: unknown: "), "{}", ran.out);
    }
}

#[test]
fn shards_and_checkpoints_give_the_same_table() {
    let folder = folder(FILES);
    let run = |words: &str| run_in(folder.path(), &Vec::from_iter(words.split(' '))).out;
    let profile = |options: &str| run(&format!("profile bad.jsonl good.jsonl untimed.jsonl {options}"));
    let table = profile("--format csv");

    for shard in 1..=2 {
        profile(&format!("--shard {shard}/2 -o {shard}.jsonl"));
        assert_eq!(profile("--format csv --checkpoint saved"), table);
    }
    assert_eq!(run("merge --format csv 1.jsonl 2.jsonl"), table);
    assert_eq!(run("merge -q 1.jsonl 2.jsonl"), profile("-q"));
}

#[test]
#[cfg(unix)]
fn a_name_stays_text() {
    let names = ["=1+1", " +A1", "-A1", "@SUM(A1)", "007", "1e5", "a,\"=b", "a;=b", "a\n=b", "<img src=x>&"];
    let folder = folder(&names.map(|name| (name, VIOLATED)));
    let report =
        |format| run_in(folder.path(), &[&["profile", "--format", format, "--"][..], &names].concat()).out;

    let cells = Vec::from_iter(csv_rows(&report("csv")).into_iter().map(|row| row["history"].clone()));
    assert_eq!(cells[..6], ["'=1+1", "' +A1", "'-A1", "'@SUM(A1)", "'007", "'1e5"]);
    assert_eq!(cells[6..], ["a,\"=b", "a;=b", "a\\n=b", "<img src=x>&"]);

    let page = report("html");
    assert!(!page.contains("<img") && page.contains(">&lt;img src=x&gt;&amp; (n = 1)</text>"));
}

/// The first group of each match.
fn captures(pattern: &str, text: &str) -> Vec<String> {
    Regex::new(pattern).unwrap().captures_iter(text).map(|found| found[1].to_owned()).collect()
}

#[test]
#[ignore = "slow: makes many profiles"]
fn no_width_leaves_a_column_in_a_table_of_its_own() {
    let folder = folder(&[("a-lagging-replica.jsonl", VIOLATED), ("b.jsonl", VIOLATED)]);

    for columns in (64..=104).step_by(4) {
        let mut command = tribunal(&["profile", "-q", "."]);
        command.current_dir(folder.path()).env("COLUMNS", columns.to_string());
        let out = String::from_utf8(command.output().unwrap().stdout).unwrap();

        let headings = Vec::from_iter(out.lines().filter(|line| line.starts_with("  history  ")));
        assert!(headings.len() >= 2, "{out}");
        assert!(
            headings.iter().all(|line| line.len() <= columns && line.split_whitespace().count() > 2),
            "{out}"
        );
    }
}
