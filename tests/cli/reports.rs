//! Cycles, counts of what is wrong, and several reports of one run.

use crate::support::{VIOLATED, folder, run_in, tribunal};
use serde_json::{Value, json};
use std::path::Path;

/// Two readers see two independent writes in different orders.
const LONG_FORK: &str = r#"{"process":0,"f":"txn","value":[["w","x",1]],"start":0,"end":9}
{"process":1,"f":"txn","value":[["w","y",1]],"start":1,"end":9}
{"process":2,"f":"txn","value":[["r","x",1],["r","y",null]],"start":2,"end":9}
{"process":3,"f":"txn","value":[["r","x",null],["r","y",1]],"start":3,"end":9}
"#;

fn read(folder: &Path, name: &str) -> String {
    std::fs::read_to_string(folder.join(name)).unwrap()
}

#[test]
fn every_output_has_every_edge_of_a_cycle() {
    let folder = folder(&[("fork.jsonl", LONG_FORK)]);
    let here = folder.path();
    let terminal = run_in(
        here,
        &["check", "-m", "serializable", "fork.jsonl", "--report", "page.html", "--report", "issue.md"],
    )
    .out;
    run_in(
        here,
        &[
            "shrink",
            "-m",
            "serializable",
            "fork.jsonl",
            "--export",
            "svg=fork.svg",
            "--export",
            "dot=fork.dot",
        ],
    );

    let headline = terminal.split("\n\n").nth(1).unwrap();
    assert!(headline.split_once(':').unwrap().0.contains("long fork"), "{terminal}");
    for output in [
        terminal,
        read(here, "page.html"),
        read(here, "issue.md"),
        read(here, "fork.svg"),
        read(here, "fork.dot"),
    ] {
        for edge in ["wr x", "wr y", "rw x", "rw y", "T3 read x = 1 from T1", "T4 read y = 1 from T2"] {
            assert!(output.contains(edge), "no `{edge}`:\n{output}");
        }
    }
}

#[test]
fn a_profile_names_the_anomaly_of_its_weakest_violated_level() {
    let skew = r#"{"process":0,"f":"txn","value":[["r","x",null],["w","y",1]],"start":0,"end":9}
{"process":1,"f":"txn","value":[["r","y",null],["w","x",1]],"start":1,"end":9}
"#;
    let out = run_in(folder(&[("skew.jsonl", skew)]).path(), &["profile", "skew.jsonl"]).out;
    assert!(out.contains("weakest that are violated") && out.contains("write skew"), "{out}");
}

#[test]
fn failing_keys_are_counted() {
    let key = |(index, key): (usize, &str)| {
        let history = if key == "fine" {
            VIOLATED.replace(r#""value":1,"start":29"#, r#""value":2,"start":29"#)
        } else {
            VIOLATED.into()
        };
        history
            .replace("\"x\"", &format!("\"{key}\""))
            .replace("\"process\":", &format!("\"process\":{}", index + 1))
    };
    let history: String = ["a", "fine", "b", "c"].into_iter().enumerate().map(key).collect();
    let folder = folder(&[("keys.jsonl", &history)]);

    let out = run_in(folder.path(), &["check", "keys.jsonl"]).out;
    assert!(out.contains("3 of 4 keys fail") && out.matches("replaced it by").count() == 1, "{out}");
    let out = run_in(folder.path(), &["check", "keys.jsonl", "--all"]).out;
    assert!(["a", "b", "c"].iter().all(|key| out.contains(&format!("read 1 from {key} after"))), "{out}");
}

#[test]
fn a_key_that_the_clock_error_excuses_does_not_fail() {
    let writes = "process,f,key,value,start,end\na,write,x,1,0,10\nb,write,y,1,0,10\n";
    let folder = folder(&[("keys.csv", &format!("{writes}c,read,y,0,12,20\nd,read,x,0,1000,1010\n"))]);

    for (error, failing) in [("0", "2 of 2 keys fail"), ("5", "1 of 2 keys fails: x")] {
        let out = run_in(folder.path(), &["check", "keys.csv", "--initial", "0", "--clock-error", error]).out;
        assert!(out.contains(failing), "{out}");
    }
}

#[test]
fn anomalies_are_counted_by_type() {
    let transaction = |process: usize, steps: Value, outcome: &str| {
        format!(
            "{}\n",
            json!({"process": process, "f": "txn", "value": steps, "outcome": outcome, "start": 0, "end": 9})
        )
    };
    let mut history =
        transaction(0, json!([["w", "z", 1]]), "fail") + &transaction(1, json!([["r", "z", 1]]), "ok");
    for pair in 1..=2 {
        let [x, y] = [format!("x{pair}"), format!("y{pair}")];
        history += &transaction(2 * pair, json!([["r", x, null], ["w", y, 1]]), "ok");
        history += &transaction(2 * pair + 1, json!([["r", y, null], ["w", x, 1]]), "ok");
    }

    let out =
        run_in(folder(&[("h.jsonl", &history)]).path(), &["check", "-m", "serializable", "h.jsonl", "--all"])
            .out;
    let text = out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("3 separate anomalies: 1 G1a") && text.contains(", 2 G2-item"), "{out}");
    assert_eq!(out.matches("┌─▶").count(), 1, "{out}");
}

#[test]
fn one_run_writes_several_reports_and_still_prints() {
    let folder = folder(&[("h.jsonl", VIOLATED), ("summary", "earlier step\n")]);
    let here = folder.path();
    let ran =
        run_in(here, &["check", "h.jsonl", "--report", "a.xml", "--report", "a.json", "--report", "a.html"]);
    assert!(ran.code == 1 && ran.out.contains("VIOLATED"), "{}", ran.out);

    assert!(read(here, "a.xml").contains("<failure") && read(here, "a.html").starts_with("<!DOCTYPE"));
    assert_eq!(run_in(here, &["certify", "h.jsonl", "a.json"]).code, 0);
    run_in(here, &["check", "h.jsonl", "-o", "b.html"]);
    assert!(read(here, "b.html").starts_with("<!DOCTYPE"));

    assert_eq!(run_in(here, &["check", "h.jsonl", "--report", "h.jsonl"]).code, 2);
    assert_eq!(read(here, "h.jsonl"), VIOLATED);

    tribunal(&["check", "h.jsonl", "--format", "github"])
        .current_dir(here)
        .env("GITHUB_STEP_SUMMARY", "summary")
        .assert()
        .code(1);
    let summary = read(here, "summary");
    assert!(summary.starts_with("earlier step\n## Violated: `") && summary.contains("```text"), "{summary}");
}

#[test]
#[ignore = "slow: writes every format"]
fn no_report_prints_the_text_of_a_history_raw() {
    const HOSTILE: &str = "\u{1b}[31m<b x=\"&lt;\">```";
    let folder = folder(&[]);
    let here = folder.path();

    // Every string of every data type's examples gets a prefix, and every result in turn is falsified.
    fn marked(value: &Value) -> Value {
        match value {
            Value::String(text) => format!("{HOSTILE}{text}").into(),
            Value::Array(items) => items.iter().map(marked).collect(),
            other => other.clone(),
        }
    }
    let mut histories = String::new();
    let specs = run_in(here, &["specs"]).out;
    for spec in specs.lines().filter_map(|line| line.split_whitespace().next()) {
        let text = run_in(here, &["specs", spec]).out;
        let mut lines: Vec<Value> = text
            .lines()
            .filter_map(|line| serde_json::from_str(line.trim()).ok())
            .filter(|line: &Value| line["f"].is_string())
            .collect();
        if spec == "log" {
            lines = vec![
                json!({"process": 0, "f": "send", "key": "p", "value": "a", "offset": 0, "start": 0, "end": 5}),
                json!({"process": 1, "f": "poll", "value": {format!("{HOSTILE}p"): [[0, "b"]]}, "start": 10, "end": 15}),
            ];
        }
        lines.truncate(4);

        for left_out in 0..=lines.len() {
            histories += &format!(
                "{}\n{}\n",
                json!({"history": format!("{HOSTILE}{spec}{left_out}")}),
                json!({"tribunal": 1, "spec": spec})
            );
            for (_, line) in lines.iter().enumerate().filter(|(index, _)| *index != left_out) {
                let mut line = line.clone();
                line["process"] = format!("{HOSTILE}{}", line["process"]).into();
                for field in ["key", "lock", "value"]
                    .into_iter()
                    .filter(|&field| field != "value" || spec != "multi-register")
                {
                    line.get_mut(field).into_iter().for_each(|value| *value = marked(value));
                }
                histories += &format!("{line}\n");
            }
        }
    }
    std::fs::write(here.join("h.jsonl"), histories).unwrap();

    let ran = run_in(
        here,
        &["check", "h.jsonl", "--explain", "--report", "a.html", "--report", "a.xml", "--report", "a.md"],
    );
    assert!(ran.out.matches("VIOLATED").count() > 15, "{}", ran.out);
    for (name, output) in [("terminal", ran.out + &ran.err)]
        .into_iter()
        .chain(["a.html", "a.xml", "a.md"].map(|name| (name, read(here, name))))
    {
        let raw = output.lines().find(|line| {
            line.contains('\u{1b}')
                || [".html", ".xml"].iter().any(|end| name.ends_with(end)) && line.contains("<b x=")
        });
        assert_eq!(raw, None, "{name}");
    }
}

#[test]
fn help_is_short_and_has_a_command() {
    let folder = folder(&[]);
    let help = run_in(folder.path(), &["help", "check"]);
    assert!(
        help.code == 0 && help.out.contains("tribunal models") && !help.out.contains("cursor-stability"),
        "{}",
        help.out
    );
    assert!(run_in(folder.path(), &["check", "-h"]).out.lines().count() <= 40);
}
