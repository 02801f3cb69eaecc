//! Every output replaces its own earlier version, and no file of the user's.

use crate::support::{CONSISTENT, UNTIMED, VIOLATED, folder, run_in};
use std::fs::{read, read_dir, remove_file, write};
use std::path::Path;
use tribunal_tiers::by_tier;

/// Files that look somewhat like ours.
const FOREIGN: &[&str] = &[
    "{\"name\":\"app\",\"dependencies\":{\"tribunal\":1}}\n",
    "{\"history\":\"long\",\"verdict\":\"guilty\"}\n",
    "## Notes on tribunal\n\n- History: none\n",
    "<!DOCTYPE html><html lang=\"en\"><head><title>tribunal</title>",
    "<?xml version=\"1.0\"?>\n<testsuites name=\"app\"/>\n",
    "<svg xmlns=\"http://www.w3.org/2000/svg\"/>\n",
    "main.c:3:5: error: expected ';'\n",
    "TODO: Fix(this) and that\n",
    "[check]\nmodel = \"causal\"\n",
    "{:type :invoke, :f :read, :value nil, :process 0, :time 1, :index 0}\n",
    "history,operations,reads,my notes\na,3,1,slow\n",
    "SQLite format 3\0",
    CONSISTENT,
];

/// Command lines, each with a file that it writes.
fn writers() -> Vec<(String, &'static str)> {
    let mut commands = [
        "check --color always bad",
        "check missing",
        "check missing good",
        "check --format jsonl --shard 1/9 good",
        "check -m sequential writes",
        "shrink bad",
        "show good",
        "inspect good",
        "inspect --format toml good",
        "convert --format hist untimed",
        "corpus --family textbook -m sequential",
        "corpus --family textbook -m sequential --format jsonl",
        "quorum -n 3 -r 1 -w 1",
        "quorum -n 3 -r 3 -w 1",
        "quorum -n 3 -r 2 -w 2 --require resilience=2",
        "quorum -n 3",
        "quorum -n 3 --format json",
        "quorum -n 4 -w 2",
        "check -m sequential writes writes",
        "profile --require linearizable bad good",
        "quorum -n 3 -r 1 -w 1 --format html",
        "quorum -n 3 -r 2 -w 2 --format json",
    ]
    .map(String::from)
    .to_vec();

    let reports = ["check good", "check bad", "check junk", "check untimed", "check good bad", "profile bad"];
    let more = ["profile good bad junk", "certify good results", "certify bad results", "merge results"];
    for command in reports.into_iter().chain(more) {
        let formats = ["human", "json", "jsonl", "junit", "github", "markdown", "html", "csv"];
        let formats = formats.iter().filter(|&&format| format != "csv" || !command.starts_with("certify"));
        commands.extend(formats.map(|format| format!("{command} --format {format}")));
    }
    for command in ["convert good", "convert good bad", "shrink bad", "generate -n 9 --seed 1 --spec queue"] {
        commands.extend(["jsonl", "edn", "hist"].map(|format| format!("{command} --format {format}")));
    }

    let others = [
        ("show good -o page.html", "page.html"),
        ("check bad --report report.json", "report.json"),
        ("profile bad -o table.csv", "table.csv"),
        ("check bad --certificates .", "bad.linearizable.json"),
        ("check bad --checkpoint out", "out"),
        ("shrink bad --export dot=out", "out"),
        ("shrink bad --export svg=out", "out"),
        ("shrink bad --export trace=out", "out"),
        ("man --folder .", "tribunal.1"),
    ];
    let outputs = commands.into_iter().map(|command| (command + " -o out", "out"));
    outputs.chain(others.map(|(command, file)| (command.into(), file))).collect()
}

/// Whether a command refuses to write a file. It must then have left the file as it was.
fn refuses(folder: &Path, command: &str, file: &str) -> bool {
    let before = read(folder.join(file)).unwrap();
    let ran = run_in(folder, &command.split(' ').collect::<Vec<_>>());

    let refuses = ran.err.contains("name another file");
    assert!(!refuses || ran.code == 2 && read(folder.join(file)).unwrap() == before, "{command}");
    refuses
}

#[test]
#[ignore = "slow: runs the program for each output"]
fn every_output_replaces_its_own_file_and_no_other() {
    let writes = UNTIMED.lines().next().unwrap();
    let folder = folder(&[
        ("good", CONSISTENT),
        ("bad", VIOLATED),
        ("untimed", UNTIMED),
        ("writes", writes),
        ("junk", "{]\n"),
    ]);
    let folder = folder.path();
    run_in(folder, &["check", "--format", "jsonl", "-o", "results", "good"]);

    // The stride has no factor in common with the numbers of formats, so the sample varies them.
    for ((command, file), foreign) in writers().into_iter().step_by(by_tier(5, 1)).zip(FOREIGN.iter().cycle())
    {
        write(folder.join(file), foreign).unwrap();
        assert!(refuses(folder, &command, file), "{command} replaced {foreign}");

        write(folder.join(file), "").unwrap();
        assert!(!refuses(folder, &command, file), "{command}");

        let own = String::from_utf8_lossy(&read(folder.join(file)).unwrap()).into_owned();
        assert!(!own.is_empty() && !refuses(folder, &command, file), "{command} refused {own}");
        assert!(!own.contains("-- written by") || own.contains(": error: "), "{command} signed {own}");
        remove_file(folder.join(file)).unwrap();
    }
}

/// Files of a user that quote the line `LINE` of a report.
const QUOTATIONS: &[&str] = &[
    "{\"process\":0,\"f\":\"write\",\"key\":\"a.txt\",\"outcome\":\"info\",\"error\":JSON}\n",
    "{\"history\":\"a\",\"note\":JSON}\n{\"process\":0,\"f\":\"read\"}\n",
    "{:type :info, :f :write, :process 0, :error JSON}\n",
    "# LINE\nP1: W(x)1\n",
    "12:00 LINE\n12:01 deployed\n",
    "LINE\nAsk Ann about this.\n",
];

#[test]
fn a_file_that_quotes_a_report_is_not_replaced() {
    let folder = folder(&[("good", CONSISTENT), ("bad", VIOLATED), ("junk.log", "{]\n")]);
    let folder = folder.path();
    let commands = [
        "check good",
        "check bad",
        "check junk.log",
        "profile good",
        "profile good bad",
        "profile good --format csv",
        "check good --format jsonl",
        "check bad --format github",
    ];
    let first_line = |command: &str| {
        let out = run_in(folder, &command.split(' ').collect::<Vec<_>>()).out;
        out.lines().next().unwrap().to_owned()
    };

    let quoted = commands.map(first_line).into_iter().flat_map(|line| {
        let json = serde_json::to_string(&line).unwrap();
        QUOTATIONS.iter().map(move |text| text.replace("JSON", &json).replace("LINE", &line))
    });
    for text in quoted.step_by(by_tier(5, 1)).chain(["app: error: cannot connect\n".into()]) {
        write(folder.join("mine"), &text).unwrap();
        assert!(refuses(folder, "check good -o mine", "mine"), "{text}");
    }
}

#[test]
fn a_mapping_that_a_user_has_extended_is_not_replaced() {
    let folder = folder(&[("good", CONSISTENT)]);
    let printed = run_in(folder.path(), &["inspect", "--format", "toml", "good"]).out;

    for addition in ["[check]\nmodel = \"causal\"\n", "# Ann knows why.\n"] {
        write(folder.path().join("tribunal.toml"), printed.clone() + addition).unwrap();
        assert!(refuses(folder.path(), "inspect --format toml good -o tribunal.toml", "tribunal.toml"));
    }
}

#[test]
fn a_draft_with_questions_is_replaced() {
    let folder = folder(&[("odd", r#"{"process":0,"f":"write","value":1,"rack":"left"}"#)]);
    for _ in 0..2 {
        assert_eq!(run_in(folder.path(), &["inspect", "--format=toml", "odd", "-o", "draft"]).code, 0);
    }
}

#[test]
fn a_report_replaces_no_history_or_mapping() {
    let folder = folder(&[("good", CONSISTENT)]);
    run_in(folder.path(), &["convert", "good", "-o", "history"]);
    run_in(folder.path(), &["inspect", "--format", "toml", "good", "-o", "mapping"]);

    for file in ["history", "mapping"] {
        assert!(refuses(folder.path(), &format!("check good -o {file}"), file));
    }
}

#[test]
#[ignore = "slow: runs the program for each output"]
fn the_results_of_every_release_are_replaced() {
    let folder = folder(&[("good", CONSISTENT)]);
    let stored = crate::archives::unpack(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/stored"));
    for release in read_dir(stored.path()).unwrap() {
        let release = release.unwrap().path();
        for name in ["array.json", "results.jsonl", "profile.jsonl", "shard-1.jsonl"] {
            write(folder.path().join("out"), read(release.join(name)).unwrap()).unwrap();
            assert!(!refuses(folder.path(), "check good -o out", "out"), "{name} in {}", release.display());
        }
    }
}
