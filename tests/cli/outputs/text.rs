//! A user's string stays text: it controls no terminal, and is no workflow command for GitHub.

use crate::support::{CONSISTENT, Ran, VIOLATED, folder, objects, run_in};
use rayon::prelude::*;
use serde_json::{Value, json};

const HOSTILE: &[&str] = &["a\u{1b}[2J", "a\n::error::x", "a\r::error::x", "::error::x", "a##[error]x"];

#[track_caller]
fn assert_inert(ran: &Ran, case: &str) {
    let text = format!("{}{}", ran.out, ran.err);
    let is_ours =
        |line: &str| ["::error ", "::warning ", "::notice "].iter().any(|kind| line.starts_with(kind));
    let is_command = |line: &str| line.trim_start().starts_with("::") || line.contains("##[");

    let mut lines = text.split(['\n', '\r']);
    assert!(
        !text.contains('\u{1b}') && lines.all(|line| is_ours(line) || !is_command(line)),
        "{case}: {text}"
    );
}

/// Configurations in which each name is `name`, with every section that a report can have.
fn quorums(name: &str) -> Vec<Value> {
    let nodes = json!({name: {"votes": 3, "zone": name}, "b": {"zone": "z"}, "c": {"votes": 0, "zone": "z"}});
    let with_sizes = |r: u32, w: u32| json!({"nodes": nodes, "quorum": {"r": r, "w": w}});
    let level = |level: &str| json!({"cl": level, "dc": name});

    vec![
        with_sizes(1, 1),
        with_sizes(3, 3),
        json!({"nodes": [name, "b", "c"], "quorum": {"r": 2, "w": 2}, "down": [name]}),
        json!({"nodes": [name, "b"], "quorum": {"r": 1, "w": 1}, "down": ["d"]}),
        json!({"cassandra": {"replication": {name: 3, "b": 3}, "write": level("LOCAL_QUORUM"), "read": level("LOCAL_ONE")}}),
        json!({"zookeeper": {"groups": [[name, "b"], ["c"]], "weights": {name: 0}}}),
        json!({"etcd": {"members": 3, "zones": [name, name, "z"]}}),
    ]
}

#[test]
#[ignore = "slow: runs the program for each output"]
fn names_in_the_report_of_a_quorum() {
    HOSTILE.par_iter().flat_map(|name| quorums(name)).for_each(|config| {
        let folder = folder(&[("q.json", &config.to_string())]);

        for option in ["--quorums=3", "--all"] {
            let ran = run_in(folder.path(), &["quorum", "q.json", option]);
            assert!(ran.code < 2 || config["down"] == json!(["d"]), "{config}: {}", ran.err);
            assert_inert(&ran, &config.to_string());
        }
    });
}

#[test]
fn names_in_the_page_of_a_quorum() {
    for config in quorums("<img src=x>\u{1b}").iter().filter(|config| config["down"] != json!(["d"])) {
        let folder = folder(&[("q.json", &config.to_string())]);
        let page = run_in(folder.path(), &["quorum", "q.json", "--quorums=3", "--format=html"]).out;

        assert!(page.contains("&lt;img") && !page.contains("<img") && !page.contains('\u{1b}'), "{config}");
    }
}

#[test]
fn names_of_files_and_values_of_options() {
    HOSTILE.par_iter().for_each(|name| {
        let [empty, foreign, history] =
            ["csv", "json", "jsonl"].map(|extension| format!("{name}.{extension}"));
        let folder = folder(&[(&empty, ""), (&foreign, "{\"a\":1}"), (&history, CONSISTENT)]);
        std::fs::create_dir(folder.path().join(name)).unwrap();

        for words in [
            &["check", "--format", "github", "."][..],
            &["check", "--format", "github", "--timeout", name, "."],
            &["check", "--format", "github", "--mapping", &foreign, "."],
            &["check", "--format", "github", "-o", &foreign, &history],
            &["merge", "--format", "github", &foreign],
            &["certify", "--format", "github", ".", &foreign],
            &["profile", &history, &foreign],
            &["profile", "--format", "csv", &history, &foreign],
            &["inspect", &history],
            &["show", &history],
        ] {
            assert_inert(&run_in(folder.path(), words), &format!("{words:?}"));
        }
    });
}

#[test]
fn names_of_more_histories_than_github_annotates() {
    // A violation, an error, and a pass with a warning.
    let bodies = [VIOLATED, "{]\n", "{\"process\":0,\"f\":\"read\",\"value\":null,\"start\":0,\"end\":1}\n"];
    let (mut text, mut full_names) = (String::new(), Vec::new());
    for (number, name) in HOSTILE.iter().cycle().take(60).enumerate() {
        let name = format!("{name}\u{9b}{number}");
        text += &format!("{}\n{}", json!({"history": name}), bodies[number % 3]);
        full_names.push(json!(format!("h.jsonl#{name}")));
    }
    let folder = folder(&[("h.jsonl", &text)]);

    for format in ["human", "json", "jsonl", "junit", "github", "markdown", "csv", "html"] {
        let ran = run_in(folder.path(), &["check", "--format", format, "h.jsonl"]);
        assert_eq!(ran.code, 1, "{format}: {}", ran.err);
        assert!(!ran.out.contains(['\u{1b}', '\u{9b}']), "{format}: {}", ran.out);

        // The others are documents, which go to a file.
        if !["junit", "markdown", "html"].contains(&format) {
            assert_inert(&ran, format);
        }
        if format == "jsonl" {
            assert_eq!(
                Vec::from_iter(objects(&ran.out).iter().map(|result| result["history"].clone())),
                full_names
            );
        }
    }
}
