//! `-o`: a file is replaced only when the new one is complete. So no input is lost, and a failed run leaves the old file.

#[cfg(unix)]
mod inputs;
mod ownership;
#[cfg(unix)]
mod text;

use crate::support::{CONSISTENT, VIOLATED, folder, run_in};
use std::fs::{read_dir, read_to_string, write};

/// Commands that end well, and the same ones with something wrong.
const RUNS: &[(&str, &str)] = &[
    ("check good.jsonl", "check - -"),
    ("check --format html good.jsonl", "check --certificates bad.jsonl good.jsonl"),
    ("profile good.jsonl", "profile --shard 9/2 good.jsonl"),
    ("certify good.jsonl results", "certify good.jsonl missing"),
    ("convert good.jsonl", "convert junk.jsonl"),
    ("convert --format edn good.jsonl", "convert --format edn untimed.hist"),
    ("shrink bad.jsonl", "shrink --export dot=missing/graph bad.jsonl"),
    ("generate -n 3", "generate --spec queue --violation stale-read"),
    ("corpus --family textbook -m sequential", "corpus --family nobody"),
    ("monitor events.jsonl", "monitor missing.jsonl"),
    ("merge results", "merge junk.jsonl"),
    ("quorum -n 3 -r 2 -w 2", "quorum -n 3 -r 9"),
];

const EVENTS: &str = r#"{"type":"invoke","process":0,"f":"write","value":1}
{"type":"ok","process":0,"f":"write"}
{"type":"invoke","process":0,"f":"read"}
{"type":"ok","process":0,"f":"read","value":1}
"#;

#[test]
fn the_extension_of_an_output_chooses_its_format() {
    let folder = folder(&[("good.jsonl", CONSISTENT), ("bad.jsonl", VIOLATED), ("events.jsonl", EVENTS)]);
    let run = |words: &str| run_in(folder.path(), &Vec::from_iter(words.split(' ')));
    run("check --format jsonl -o results good.jsonl");

    let cases = [
        ("convert good.jsonl", "edn", "edn"),
        ("convert good.jsonl", "HIST", "hist"),
        ("generate -n 3", "edn", "edn"),
        ("shrink bad.jsonl", "edn", "edn"),
        ("shrink bad.jsonl", "jsonl", "jsonl"),
        ("inspect good.jsonl", "toml", "toml"),
        ("corpus --family textbook -m sequential", "jsonl", "jsonl"),
        ("certify good.jsonl results", "xml", "junit"),
        ("merge results", "json", "json"),
        ("monitor events.jsonl", "md", "markdown"),
    ];
    for (number, (command, extension, format)) in cases.into_iter().enumerate() {
        let file = format!("{number}.{extension}");
        run(&format!("{command} -o {file}"));

        // What follows may have a duration.
        let beginning = |text: &str| String::from_iter(text.chars().take(30));
        let written = beginning(&read_to_string(folder.path().join(file)).unwrap());
        assert_eq!(written, beginning(&run(&format!("{command} --format {format}")).out), "{command}");
    }

    run("convert good.jsonl --format jsonl -o given.edn");
    assert!(read_to_string(folder.path().join("given.edn")).unwrap().starts_with("{\"tribunal\""));
}

#[test]
fn each_history_has_a_certificate_however_long_its_name() {
    let names = (220..250).map(|length| "n".repeat(length));
    let names = names.chain(["a", "b"].map(|end| "分".repeat(100) + end));
    let histories = Vec::from_iter(names.map(|name| format!("{{\"history\":\"{name}\"}}\n{CONSISTENT}")));
    let folder = folder(&[("h", &histories.concat())]);

    let words = "check -m linearizable,causal --allow untested --certificates proofs h";
    let ran = run_in(folder.path(), &Vec::from_iter(words.split(' ')));
    assert_eq!(ran.code, 0, "{}", ran.err);
    assert_eq!(read_dir(folder.path().join("proofs")).unwrap().count(), 2 * histories.len());
    let longest_whole = format!("proofs/h%23{}.causal.json", "n".repeat(239));
    assert_eq!(run_in(folder.path(), &["certify", "h", &longest_whole]).code, 0);
}

#[test]
fn every_command_replaces_a_file_once_it_is_whole() {
    let folder = folder(&[
        ("good.jsonl", CONSISTENT),
        ("bad.jsonl", VIOLATED),
        ("junk.jsonl", "{]\n"),
        ("untimed.hist", "untimed\nP1: W(x)1\n"),
        ("events.jsonl", EVENTS),
    ]);
    let path = |name: &str| folder.path().join(name);
    assert_eq!(run_in(folder.path(), &["check", "--format", "jsonl", "-o", "results", "good.jsonl"]).code, 0);
    let old = "old.jsonl: strict: consistent (1 operation)\n";
    for (good, bad) in RUNS {
        write(path("out"), old).unwrap();
        let run = |args: &str| {
            let args: Vec<&str> = args.split(' ').chain(["-o", "out"]).collect();
            run_in(folder.path(), &args)
        };
        let ran = run(bad);
        assert_eq!((ran.code, ran.out.as_str()), (2, ""), "{bad}: {}", ran.err);
        assert_eq!(read_to_string(path("out")).unwrap(), old, "{bad}");
        let ran = run(good);
        assert!(ran.code < 2 && ran.out.is_empty(), "{good}: {}{}", ran.code, ran.err);
        let written = read_to_string(path("out")).unwrap();
        assert!(written.len() > 3 && !written.starts_with("old"), "{good}: {written}");
    }
    let left = read_dir(folder.path())
        .unwrap()
        .filter(|entry| entry.as_ref().unwrap().file_name().to_string_lossy().starts_with('.'));
    assert_eq!(left.count(), 0, "drafts are gone");
}

#[test]
fn a_history_is_converted_in_its_place_or_not_at_all() {
    let folder = folder(&[("h.jsonl", VIOLATED), ("mixed.jsonl", "")]);
    let path = |name: &str| folder.path().join(name);
    let ran = run_in(folder.path(), &["convert", "--format", "edn", "-o", "h.jsonl", "h.jsonl"]);
    assert_eq!(ran.code, 0, "{}", ran.err);
    assert_eq!(
        run_in(folder.path(), &["check", "--initial", "null", "h.jsonl"]).code,
        1,
        "it is the same history"
    );
    let mixed =
        format!("{{\"history\":\"a\"}}\n{CONSISTENT}{{\"history\":\"b\"}}\n{{\"process\":0,\"f\":\"no\"}}\n");
    write(path("mixed.jsonl"), &mixed).unwrap();
    let ran = run_in(folder.path(), &["convert", "-o", "mixed.jsonl", "mixed.jsonl"]);
    assert!(ran.code == 2 && ran.err.contains("mixed.jsonl was not written"), "{}", ran.err);
    assert_eq!(read_to_string(path("mixed.jsonl")).unwrap(), mixed, "one of them could not be read");
    assert_eq!(run_in(folder.path(), &["convert", "-o", "new.jsonl", "mixed.jsonl"]).code, 2);
    assert!(read_to_string(path("new.jsonl")).unwrap().contains("\"a\""), "elsewhere the others are");
}

#[test]
fn results_do_not_take_the_place_of_histories() {
    let folder = folder(&[("h.jsonl", VIOLATED)]);
    for args in [
        "check h.jsonl -o h.jsonl",
        "check . -o h.jsonl",
        "profile h.jsonl -o ./h.jsonl",
        "shrink h.jsonl -o h.jsonl",
        "shrink h.jsonl --export svg=h.jsonl",
        "certify h.jsonl h.jsonl -o h.jsonl",
        "monitor h.jsonl -o h.jsonl",
    ] {
        let ran = run_in(folder.path(), &args.split(' ').collect::<Vec<_>>());
        assert!(ran.code == 2 && ran.err.contains("is an input"), "{args}: {}{}", ran.out, ran.err);
        assert_eq!(read_to_string(folder.path().join("h.jsonl")).unwrap(), VIOLATED, "{args}");
    }
    // Results in the folder of the histories are not read as a history by the next run.
    for _ in 0..2 {
        let ran = run_in(folder.path(), &["check", "--format", "junit", "-o", "report.xml", "."]);
        assert_eq!(ran.code, 1, "{}", ran.err);
        let report = read_to_string(folder.path().join("report.xml")).unwrap();
        assert!(report.contains("tests=\"1\"") && report.contains("failures=\"1\""), "{report}");
    }
}

/// A target that is not a file is written to directly.
#[test]
#[cfg(unix)]
fn streams_and_pipes_are_outputs_too() {
    let folder = folder(&[("h.jsonl", VIOLATED)]);
    let straight = run_in(folder.path(), &["convert", "h.jsonl"]).out;
    for output in ["-", "/dev/stdout", "/dev/fd/1"] {
        assert_eq!(run_in(folder.path(), &["convert", "h.jsonl", "-o", output]).out, straight, "{output}");
    }
    assert_eq!(run_in(folder.path(), &["convert", "h.jsonl", "-o", "/dev/null"]).code, 0);
    let script = format!(
        "mkfifo pipe; cat pipe > copy & {program} convert h.jsonl -o pipe; wait; (echo first; {program} convert h.jsonl -o /dev/fd/3) 3>&1 > all",
        program = env!("CARGO_BIN_EXE_tribunal")
    );
    let ran =
        std::process::Command::new("sh").current_dir(folder.path()).args(["-c", &script]).output().unwrap();
    assert_eq!(String::from_utf8(ran.stdout).unwrap(), straight, "{}", String::from_utf8_lossy(&ran.stderr));
    assert_eq!(read_to_string(folder.path().join("copy")).unwrap(), straight);
}
