//! `merge` gives the report of an undivided run, word for word.

use super::histories::{TWISTS, generate, pick};
use crate::support::{folder, objects, run_in, timeless};
use fastrand::Rng;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use tribunal_tiers::cases;

/// A line near the end of `profile`. It names options that `merge` does not have.
const HINT: &str = "--all shows every model, and --explain draws a violation\n";

/// Options of `tribunal generate`, each with a violation that fits them. Those for `release` have locks.
const SIMULATIONS: [(&str, &str); 8] = [
    ("--model linearizable", "stale-read"),
    ("--model sequential --untimed", "thin-air"),
    ("--model causal --keys 2", "thin-air"),
    ("--model linearizable --info 0.2 --fail 0.3", "stale-read"),
    ("--model release --keys 2", "thin-air"),
    ("--model release --keys 2 --untimed", "thin-air"),
    ("--model serializable --keys 2", "write-skew"),
    ("--spec queue", "lost-insert"),
];

const QUESTIONS: [&str; 8] = [
    "check",
    "check -m linearizable,causal",
    "check -m release,fifo",
    "check -m serializable,k-atomic",
    "profile",
    "profile",
    "profile --require causal",
    "profile --require linearizable,entry",
];

const POLICIES: [&str; 8] = [
    "",
    "",
    "",
    "--strict",
    "--deny-warnings",
    "--require-ops 12",
    "--at-most stale=0",
    "--deny-warnings --allow untested,unread-writes",
];

const CONFIGS: [&str; 4] =
    ["", "", "", "[[history]]\nname = '*0.jsonl'\nviolates = 'linearizable'\nreason = 'a stale cache'\n"];

#[test]
fn a_merged_report_is_that_of_an_undivided_run() {
    let mut codes = BTreeSet::new();
    for seed in 0..cases(8, 50) {
        let mut random = Rng::with_seed(seed);
        let folder = folder(&[("tribunal.toml", pick(&mut random, CONFIGS))]);
        let folder = folder.path();

        // Now and then there are more violations than a terminal explains.
        let files = if seed % 50 == 49 { 25 } else { random.usize(1..5) };
        fs::create_dir(folder.join("runs")).unwrap();
        for number in 0..files {
            fs::write(folder.join(format!("runs/{number}.jsonl")), history(folder, &mut random)).unwrap();
        }

        // A time limit lifts the budgets of a profile, which a shard does not have either.
        let question = QUESTIONS[seed as usize % QUESTIONS.len()];
        let undivided = format!("{question} runs --timeout 1h {}", pick(&mut random, POLICIES));
        let shards = random.usize(1..4);
        let mut merge = String::from("merge");
        for shard in (1..=shards).rev() {
            run(folder, &format!("{undivided} --shard {shard}/{shards} -o {shard}.jsonl"));
            merge += &format!(" {shard}.jsonl");
        }

        for format in ["human", "human --quiet", "markdown", "github", "junit", "csv", "html"] {
            let (code, expected) = report(folder, &undivided, format);
            let (merged_code, merged) = report(folder, &merge, format);

            let context = format!("seed {seed}: {undivided} --format {format}");
            assert!(merged == expected, "{context}\n{expected}\nbut merged:\n{merged}");
            assert_eq!(merged_code, code, "{context}");
            codes.insert(code);
        }
    }
    assert!(codes.is_superset(&[0, 1, 2].into()), "the runs ended only with {codes:?}");
}

#[test]
fn a_table_has_the_models_of_locks_only_if_a_history_has_locks() {
    let folder = folder(&[("junk", "{]\n")]);
    let folder = folder.path();
    run(folder, "generate -n 12 -o plain.jsonl");
    run(folder, "generate -n 14 --model release --keys 2 -o locks.jsonl");

    for (files, has_locks) in [("plain.jsonl junk", false), ("plain.jsonl locks.jsonl", true)] {
        let (_, table) = run(folder, &format!("profile --quiet {files}"));
        assert_eq!(table.contains("fifo  release  entry"), has_locks, "{table}");
        assert!(table.contains("causal  fifo"), "{table}");
    }
}

#[test]
fn the_profile_of_an_earlier_release_may_have_had_locks() {
    let folder = folder(&[]);
    let folder = folder.path();
    run(folder, "generate -n 12 -o plain.jsonl");
    let (_, shard) = run(folder, "profile plain.jsonl --shard 1/1 --format jsonl");

    let mut earlier = String::new();
    for mut object in objects(&shard) {
        crate::schema::valid(&object);
        object.as_object_mut().unwrap().retain(|name, _| name != "relevance" && name != "options");
        earlier += &format!("{object}\n");
    }
    fs::write(folder.join("earlier"), earlier).unwrap();

    let (code, merged) = run(folder, "merge earlier");
    assert!(code == 0 && merged.starts_with("plain.jsonl: profile: linearizable holds"), "{merged}");
    assert!(merged.contains(" release ") && merged.contains(" entry "), "{merged}");
}

fn run(folder: &Path, command: &str) -> (i32, String) {
    let ran = run_in(folder, &Vec::from_iter(command.split_whitespace()));
    assert!(!ran.err.contains("Usage:"), "{command}: {}", ran.err);
    (ran.code, ran.out)
}

/// A simulated run, or a recording that gets a warning or an error.
fn history(folder: &Path, random: &mut Rng) -> String {
    if random.u8(..3) == 0 {
        return generate(pick(random, TWISTS), random);
    }

    let (options, violation) = pick(random, SIMULATIONS);
    let command = format!("generate {options} -n {} -p 3 --seed {}", random.usize(8..20), random.u32(..));
    if random.bool() {
        // A short history may have no place for the violation.
        if let (0, violated) = run(folder, &format!("{command} --violation {violation}")) {
            return violated;
        }
    }
    let (code, text) = run(folder, &command);
    assert_eq!(code, 0, "{command}");
    text
}

/// The exit code, and the report without its durations.
fn report(folder: &Path, command: &str, format: &str) -> (i32, String) {
    let (code, text) = run(folder, &format!("{command} --format {format}"));
    let text = match format {
        "junit" => without_times(&text),
        "html" => headings(&text),
        _ => timeless(&text.replace(HINT, "")),
    };
    (code, text)
}

fn without_times(junit: &str) -> String {
    let mut parts = junit.split(" time=\"");
    let first = parts.next().unwrap().to_owned();
    first + &String::from_iter(parts.map(|part| part.split_once('"').unwrap().1))
}

/// The title and the main heading of a page. Its pictures need the histories, which `merge` does not have.
fn headings(page: &str) -> String {
    let mut headings = String::new();
    for tag in ["title", "h1"] {
        let (_, rest) = page.split_once(&format!("<{tag}>")).unwrap();
        headings += rest.split_once(&format!("</{tag}>")).unwrap().0;
    }
    headings
}
