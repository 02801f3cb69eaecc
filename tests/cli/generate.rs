//! `generate`: its histories match its options.

use crate::support::{folder, objects, run_in};
use tribunal_tiers::by_tier;

#[test]
fn isolation_levels_have_transactions() {
    let folder = folder(&[]);
    for (level, violation, code) in [
        ("snapshot-isolation", None, 0),
        ("snapshot-isolation", Some("lost-update"), 1),
        ("serializable", Some("write-skew"), 1),
        ("read-committed", Some("intermediate-read"), 1),
    ] {
        let planted = violation.map(|violation| ["--violation", violation]);
        let mut args = vec!["generate", "-n", "200", "-k", "4", "-m", level, "-o", "a.jsonl"];
        args.extend(planted.iter().flatten());
        assert_eq!(run_in(folder.path(), &args).code, 0, "{args:?}");
        let ran = run_in(folder.path(), &["check", "--format", "jsonl", "-m", level, "a.jsonl"]);
        assert_eq!((ran.code, &objects(&ran.out)[0]["spec"]), (code, &"multi-register".into()), "{args:?}");
    }
    let ran = run_in(folder.path(), &["generate", "-m", "snapshot-isolation", "--violation", "write-skew"]);
    assert!(ran.code == 2 && ran.err.contains("violations of that level: ") && ran.err.contains("long-fork"));
    let ran = run_in(folder.path(), &["generate", "-m", "serializable", "--spec", "queue"]);
    assert!(ran.code == 2 && ran.err.contains("is about transactions"), "{}", ran.err);
}

/// When a few values are written again and again, it is unclear which write a read saw. A real-time order settles it, for each
/// level.
#[test]
#[ignore = "slow: searches for serial orders"]
fn transactions_whose_values_repeat_are_judged() {
    let folder = folder(&[]);
    let run = |args: &[&str]| run_in(folder.path(), args);
    let size = by_tier("100", "1000");
    let levels = ["linearizable", "sequential", "strict-serializable", "serializable", "snapshot-isolation"];
    for (values, keys, info) in [("5", "5", "0"), ("100", "100", "0"), ("100", "100", "0.02")] {
        let args =
            ["generate", "--spec", "multi-register", "-n", size, "-p", "8", "--seed", "3", "-o", "a.jsonl"];
        let more = ["--values", values, "-k", keys, "--info", info];
        assert_eq!(run(&[&args[..], &more].concat()).code, 0);
        for level in levels {
            let judged = run(&[
                "check",
                "--timeout",
                "5m",
                "-m",
                level,
                "--format",
                "jsonl",
                "-o",
                "r.jsonl",
                "a.jsonl",
            ]);
            assert_eq!(judged.code, 0, "{level}, {more:?}: {}", judged.out);
            let verified = run(&["certify", "a.jsonl", "r.jsonl"]);
            assert!(
                verified.code == 0 && verified.out.contains("verified"),
                "{level}, {more:?}: {}",
                verified.out
            );
        }
        assert_eq!(run(&[&args[..], &more, &["--violation", "stale-initial"]].concat()).code, 0);
        assert_eq!(
            run(&["check", "--timeout", "5m", "-m", "strict-serializable", "a.jsonl"]).code,
            1,
            "{more:?}"
        );
    }
}

#[test]
fn a_history_with_locks_passes_its_model() {
    let folder = folder(&[]);
    for model in ["weak", "release", "entry"] {
        run_in(folder.path(), &["generate", "-n", "400", "-k", "4", "-m", model, "-o", "a.jsonl"]);
        let ran = run_in(folder.path(), &["check", "-m", model, "a.jsonl"]);
        assert_eq!(ran.code, 0, "{}{}", ran.out, ran.err);
    }
}
