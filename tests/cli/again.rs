//! Runs that are stopped and continued: limits of the whole run, retried histories, checkpoints.

use crate::support::{CONSISTENT, VIOLATED, folder, objects, run_in, slow, timeless, tribunal};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use tribunal_tiers::cases;

/// Some easy histories, and one that no test waits for.
fn mixed() -> tempfile::TempDir {
    let many: String = (0..20).map(|i| format!("{{\"history\":\"h{i}\"}}\n{CONSISTENT}")).collect();
    folder(&[
        ("a-hard.jsonl", &slow()),
        ("b.jsonl", CONSISTENT),
        ("many.jsonl", &many),
        ("z.jsonl", VIOLATED),
    ])
}

/// The histories that have results, in their order.
fn told(out: &str) -> Vec<String> {
    objects(out).iter().map(|result| result["history"].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_hard_history_is_judged_last_and_none_is_lost() {
    let folder = mixed();
    let files = ["a-hard.jsonl", "b.jsonl", "many.jsonl", "z.jsonl"];
    // Each first attempt is long enough for an easy history on a busy machine.
    for limits in [
        &["--timeout", "200ms", "--retry-unknown", "2"][..],
        &["--total-timeout", "2s"],
        &["--total-timeout", "2s", "--timeout", "200ms", "--retry-unknown", "1", "--memory", "256MiB"],
    ] {
        let ran = run_in(folder.path(), &[&["check", "--format", "jsonl"], limits, &files].concat());
        let histories = told(&ran.out);
        assert_eq!((ran.code, histories.len()), (1, 23), "{limits:?}: {}", ran.out);
        assert_eq!(histories[22], "a-hard.jsonl", "{limits:?}: {}", ran.out);
    }
    // On one thread, the reported times add up to the time of the run, except for reading.
    let begin = Instant::now();
    let ran = run_in(
        folder.path(),
        &[&["check", "--format", "jsonl", "--threads", "1", "--total-timeout", "4s"][..], &files].concat(),
    );
    let took = begin.elapsed().as_secs_f64() * 1e3;
    let times: f64 = objects(&ran.out).iter().map(|result| result["elapsed_ms"].as_f64().unwrap()).sum();
    assert!(times <= took && times > 0.6 * took, "{times} ms of {took}");
    // Once the time is up, unread input is reported too.
    let ran = run_in(
        folder.path(),
        &[&["check", "--format", "jsonl", "--total-timeout", "1ms"][..], &files].concat(),
    );
    let histories = told(&ran.out);
    assert!(files.iter().all(|file| histories.iter().any(|name| name.starts_with(file))), "{}", ran.out);
}

/// A history that a shard checks again still keeps its position.
#[test]
#[ignore = "slow: waits for a timeout"]
fn shards_with_hard_histories_are_the_whole_run() {
    let folder = mixed();
    let files = ["a-hard.jsonl", "b.jsonl", "many.jsonl", "z.jsonl"];
    let parts = ["1/2", "2/2"].map(|shard| {
        let name = format!("{}.results", &shard[..1]);
        let limits = ["--timeout", "20ms", "--retry-unknown", "1", "--shard", shard, "-o", &name];
        run_in(folder.path(), &[&["check", "--format", "jsonl"], &limits[..], &files].concat());
        name
    });
    let ran = run_in(folder.path(), &["merge", "--format", "jsonl", &parts[0], &parts[1]]);
    let order = told(&ran.out);
    assert_eq!(order.len(), 23, "{}{}", ran.out, ran.err);
    assert!(order[0] == "a-hard.jsonl" && order[22] == "z.jsonl", "{order:?}");
}

/// Histories that take a while together.
fn batch(folder: &Path) {
    for seed in 0..12 {
        let (name, seed) = (format!("h{seed:02}.jsonl"), seed.to_string());
        let args = ["generate", "-n", "1000", "--seed", &seed, "-o", &name];
        assert_eq!(run_in(folder, &args).code, 0);
    }
}

/// Killed at any moment, with `kill -9`, and started again: the same bytes as a run that nobody disturbed.
#[test]
#[ignore = "slow: waits for the moments at which it kills"]
fn a_run_that_was_killed_goes_on_from_its_checkpoint() {
    let folder = folder(&[("bad.jsonl", VIOLATED)]);
    batch(folder.path());
    let args = ["check", "-m", "linearizable,causal", "--threads", "2"];
    for format in ["jsonl", "html"] {
        let whole = run_in(folder.path(), &[&args[..], &["--format", format, "."]].concat());
        assert_eq!(whole.code, 1, "{}", whole.err);
        let checkpoint = format!("{format}.checkpoint");
        let mut again = args.to_vec();
        again.extend(["--format", format, "--checkpoint", &checkpoint, "--every", "1ms", "."]);
        // The number of kills: as many as requested, or few enough for daily runs.
        let kills = cases(1_u64, 3).min(1000);
        for kill in 0..kills {
            let mut run = Command::new(env!("CARGO_BIN_EXE_tribunal"));
            let run = run.args(&again).current_dir(folder.path()).stdout(Stdio::null()).stderr(Stdio::null());
            let mut run = run.spawn().unwrap();
            std::thread::sleep(Duration::from_micros(20_000 + kill * 7_919 % 150_000));
            run.kill().unwrap();
            run.wait().unwrap();
        }
        let resumed = run_in(folder.path(), &again);
        assert_eq!(resumed.code, 1, "{}", resumed.err);
        if format == "jsonl" {
            assert_eq!(timeless(&resumed.out), timeless(&whole.out));
            // All results are saved now, and they are reported unchanged.
            assert_eq!(run_in(folder.path(), &again).out, resumed.out);
        }
        std::fs::remove_file(folder.path().join(&checkpoint)).unwrap();
    }
}

/// A queue that does not start empty, with repeated values and an impossible last value. The search is long for so few
/// operations.
fn hard(operations: i64) -> String {
    let mut text = String::from("{\"tribunal\":1,\"spec\":\"queue\",\"initial\":[99]}\n");
    let mut push = |process: String, f: &str, value: i64, start: i64, end: i64| {
        text.push_str(&format!(
            "{{\"process\":\"{process}\",\"f\":\"{f}\",\"value\":{value},\"start\":{start},\"end\":{end}}}\n"
        ));
    };
    push("d0".into(), "dequeue", 99, 901, 902);
    for i in 0..operations {
        push(format!("e{i}"), "enqueue", i % 4, i, 900);
        let value = if i + 1 < operations { (i * 7 + i / 4) % 4 } else { 3 };
        push(format!("d{i}"), "dequeue", value, 1000 + 4 * i, 1040 + 4 * i);
    }
    text
}

/// The arguments that check it.
fn searching(more: &[&'static str]) -> Vec<&'static str> {
    [&["check", "--format", "jsonl", "--threads", "2"][..], more, &["hard.jsonl"]].concat()
}

/// One long search, stopped at random moments by `kill -9` or a gentler signal. It continues from its saved state and prints the
/// same bytes.
#[test]
#[ignore = "slow: waits for the moments at which it kills"]
fn a_search_that_was_killed_goes_on_from_what_it_knew() {
    // The number of moments: as many as requested, or few enough for daily runs, which also use a shorter search.
    let kills = cases(2_u32, 2).min(1000);
    let folder = folder(&[("hard.jsonl", &hard(if kills > 2 { 9 } else { 8 }))]);
    let begin = Instant::now();
    let whole = run_in(folder.path(), &searching(&[]));
    let took = begin.elapsed();
    assert_eq!(whole.code, 1, "{}{}", whole.out, whole.err);
    let args = searching(&["--checkpoint", "c", "--every", "1ms"]);
    let (mut random, mut resumed) = (0x2545_f491_4f6c_dd1d_u64, 0);
    for kill in 0..kills {
        // Up to three times before it may end.
        for _ in 0..=kill % 3 {
            let run = Command::new(env!("CARGO_BIN_EXE_tribunal"))
                .args(&args)
                .current_dir(folder.path())
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .spawn();
            let mut run = run.unwrap();
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            std::thread::sleep(took.mul_f64((random >> 40) as f64 / f64::from(1 << 24)));
            if kill % 2 == 0 {
                run.kill().unwrap();
            } else {
                #[cfg(unix)]
                crate::support::send_signal(&run, rustix::process::Signal::TERM);
            }
            run.wait().unwrap();
        }
        // A checkpoint with only finished results is smaller.
        let size = std::fs::metadata(folder.path().join("c")).map_or(0, |file| file.len());
        resumed += u32::from(size > 4_000);
        let ran = run_in(folder.path(), &args);
        assert_eq!(timeless(&ran.out), timeless(&whole.out), "kill {kill}: {}", ran.err);
        assert_eq!((ran.code, ran.err.as_str()), (1, ""), "kill {kill}");
        std::fs::remove_file(folder.path().join("c")).unwrap();
    }
    println!("{resumed} of {kills} went on from a search, which took {took:?}");
    // With few kills, all may have come too early or too late.
    assert!(kills < 20 || resumed > kills / 4, "{resumed} of {kills} went on from a search");
}

#[test]
fn a_checkpoint_of_an_earlier_evaluator_of_specs_is_checked_again() {
    let spec = "fn initial() { 0 } fn step(value, result) { let f = value; if result == switch f { 1..5 => true, _ => false } { 0 } }";
    let history = r#"{"process":0,"f":"is-small","value":30,"result":false,"start":0,"end":1}
{"process":0,"f":"is-small","value":3,"result":false,"start":2,"end":3}"#;
    let folder = folder(&[("small.rhai", spec), ("h.jsonl", history)]);

    // Release b1e34d2d wrote it for this command, with the verdict `consistent`.
    std::fs::write(folder.path().join("c"), include_bytes!("../data/wrong-verdict.checkpoint")).unwrap();
    let ran = run_in(
        folder.path(),
        &["check", "h.jsonl", "--spec", "small.rhai", "--format", "jsonl", "--checkpoint", "c"],
    );
    assert!(ran.code == 1 && ran.err.contains("its verdicts were checked again"), "{}", ran.err);
}

#[test]
fn a_checkpoint_of_another_run_is_refused_by_name() {
    let folder = folder(&[("a.jsonl", CONSISTENT), ("b.jsonl", VIOLATED)]);
    let check = |args: &[&str]| {
        run_in(folder.path(), &[&["check", "--format", "jsonl", "--checkpoint", "c"], args].concat())
    };
    let first = check(&["a.jsonl"]);
    assert_eq!((first.code, first.err.as_str()), (0, ""));
    assert_eq!(check(&["a.jsonl"]).out, first.out, "also the time is told as it was");
    let other = check(&["-m", "sequential", "--allow", "untested", "a.jsonl"]);
    assert!(
        other.code == 0 && other.err.contains("c is the checkpoint of a run with other options"),
        "{}",
        other.err
    );
    // A different history with the same name is checked.
    std::fs::write(folder.path().join("a.jsonl"), VIOLATED).unwrap();
    let other = check(&["-m", "sequential", "--allow", "untested", "a.jsonl"]);
    assert!(other.err.contains("c is of another history by the name of a.jsonl"), "{}", other.err);
    assert_eq!(check(&["a.jsonl"]).code, 1);
    // A file that is not a checkpoint is kept.
    let ran = run_in(folder.path(), &["check", "--checkpoint", "b.jsonl", "a.jsonl"]);
    assert!(ran.code == 2 && ran.err.contains("b.jsonl is no checkpoint"), "{}", ran.err);
    assert_eq!(std::fs::read_to_string(folder.path().join("b.jsonl")).unwrap(), VIOLATED);
    let ran = tribunal(&["check", "--every", "5s", "a.jsonl"]).current_dir(folder.path()).output().unwrap();
    assert_eq!(ran.status.code(), Some(2), "there is nothing to write");
}

/// The options with which commit 80a027e4 wrote `all-options.checkpoint`.
const ALL_OPTIONS: &str = "--model=causal,read-your-writes,k-atomic=2,delta-atomic=5ms,serializable --settle=5 --require-ops=1 \
    --at-most=stale=1%,causal=2,staleness-p99=5ms --spec=register --initial=[1.5,null] --initial-of={\"y\":\"a\"} --guards=x=L \
    --clock-error=1ns --excerpt --nil-read=any --keyed=no --order=time --input-format=jsonl --mapping=mapping.toml --strict \
    --format=jsonl --report=report.xml --unknown=warn --quiet --explain --all --certificates=inline --config=rules.toml";

const RULES: &str = r#"[[history]]
name = "other-*"
violates = ["linearizable"]
reason = "a cache"
at-most = ["monotonic-reads=3"]
"#;

#[test]
#[ignore = "slow: resumes a check for each option"]
fn each_option_that_results_depend_on_tells_runs_apart() {
    let folder =
        folder(&[("a.jsonl", CONSISTENT), ("mapping.toml", "ignore = [\"rack\"]"), ("rules.toml", RULES)]);
    let file = folder.path().join("c");
    let resumes = |stored: &[u8], options: &[&str]| {
        std::fs::write(&file, stored).unwrap();
        let ran = run_in(folder.path(), &[&["check", "a.jsonl", "--checkpoint=c"], options].concat());
        assert!(!ran.err.contains("error:"), "{}", ran.err);
        !ran.err.contains("everything was checked again")
    };
    let all: Vec<&str> = ALL_OPTIONS.split(' ').collect();

    for earlier in
        [&include_bytes!("../data/all-options.checkpoint")[..], include_bytes!("../data/identity.checkpoint")]
    {
        assert!(resumes(earlier, &all));
    }

    // That run has replaced the file.
    let current = &std::fs::read(&file).unwrap();
    assert!(resumes(current, &[&all[..], &["--threads=1", "--timeout=1h"]].concat()));
    for at in 0..all.len() {
        assert!(!resumes(current, &[&all[..at], &all[at + 1..]].concat()), "without {}", all[at]);
    }
    for later in ["--deny-warnings", "--allow=excerpt"] {
        assert!(!resumes(current, &[&all[..], &[later]].concat()), "with {later}");
    }

    let with_unit = ALL_OPTIONS.replace("--settle=5", "--settle=5ns");
    assert!(!resumes(current, &Vec::from_iter(with_unit.split(' '))));
}
