//! Threads, memory, signals.

mod explanations;
#[cfg(unix)]
mod signals;

use crate::support::{VIOLATED, folder, run_in, said, slow, timeless};
use rayon::prelude::*;
use tribunal::{Function, Model, SpecKind};
use tribunal_tiers::by_tier;

#[test]
fn the_same_bytes_at_any_number_of_threads() {
    let folder = folder(&[]);
    for (i, spec) in
        ["register", "queue", "stack", "set", "counter", "mutex"].iter().enumerate().take(by_tier(2, 6))
    {
        for violation in ["thin-air", "stale-read", "duplicate-removal", "double-hold", ""] {
            let name = format!("{spec}-{violation}.jsonl");
            let seed = i.to_string();
            let mut args = vec!["generate", "--spec", spec, "-n", "24", "--seed", &seed, "-o", &name];
            if !violation.is_empty() {
                args.extend(["--violation", violation]);
            }
            if run_in(folder.path(), &args).code != 0 {
                // That violation does not exist for this type.
                let _ = std::fs::remove_file(folder.path().join(&name));
            }
        }
    }
    let report = |format: &str, threads: &str| {
        let models = "strict,linearizable,sequential";
        let ran =
            run_in(folder.path(), &["check", "-m", models, "--format", format, "--threads", threads, "."]);
        (ran.code, timeless(&ran.out))
    };
    for format in ["jsonl", "human"] {
        let one = report(format, "1");
        assert!(one.1.lines().count() > by_tier(10, 30), "{}", one.1);
        // Where a heading is broken into lines depends on how many digits its time has.
        let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        for threads in by_tier(&["8"][..], &["2", "8"]) {
            let other = report(format, threads);
            assert_eq!((other.0, words(&other.1)), (one.0, words(&one.1)), "{threads} threads");
        }
    }
}

#[test]
#[ignore = "slow: the parts of a command run beside each other only for a long history"]
fn a_long_history_gives_the_same_bytes_at_any_number_of_threads() {
    let folder = folder(&[]);
    let generate = "generate -n 20000 -k 20 -p 8 --violation stale-read -o long.jsonl";
    assert_eq!(run_in(folder.path(), &Vec::from_iter(generate.split(' '))).code, 0);

    for command in ["check --format jsonl", "profile --format jsonl", "shrink"] {
        let output = |threads: &str| {
            let args = Vec::from_iter(command.split(' ').chain(["long.jsonl", "--threads", threads]));
            let ran = run_in(folder.path(), &args);
            (ran.code, timeless(&ran.out))
        };
        let one = output("1");
        assert!(one.1.to_lowercase().contains("violated"), "{command}: {one:?}");
        assert_eq!(output("4"), one, "{command}");
    }
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow: the program waits for memory to be freed"]
fn too_little_memory_is_unknown() {
    let folder = folder(&[]);
    run_in(folder.path(), &["generate", "-n", "2000", "-o", "a.jsonl"]);
    let ran = run_in(folder.path(), &["check", "--memory", "1MiB", "--format", "jsonl", "a.jsonl"]);
    assert_eq!(ran.code, 3, "{}{}", ran.out, ran.err);
    assert!(ran.out.contains("\"reason\":\"memory\""), "{}", ran.out);
}

/// The input never ends, so only a limit can.
#[test]
#[ignore = "slow: waits for a timeout"]
fn reading_ends_at_the_timeout() {
    struct Endless(usize);

    impl std::io::Read for Endless {
        fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
            let line = b"{\"process\":0,\"f\":\"write\",\"value\":1}\n";
            let length = out.len().min(line.len() - self.0);
            out[..length].copy_from_slice(&line[self.0..self.0 + length]);
            self.0 = (self.0 + length) % line.len();
            Ok(length)
        }
    }

    let folder = folder(&[("result.json", "{\"kind\":\"logs\"}")]);
    let certificate = folder.path().join("result.json");
    for command in [
        &["check", "-"][..],
        &["profile", "-"],
        &["shrink", "-"],
        &["certify", "-", certificate.to_str().unwrap()],
    ] {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        let args = [&["tribunal"], command, &["--timeout", "1ms"]].concat();
        let code = tribunal_cli::Host::default().run(args, Endless(0), &mut out, &mut err);
        let text = String::from_utf8([out, err].concat()).unwrap();
        assert!(code == 3 && text.contains("not read to its end"), "{command:?}: {code}: {text}");
    }
}

/// Histories of every data type that take long: few values, many clients, unknown outcomes. Some types have no hard histories,
/// and some cannot have few values.
fn hard(folder: &std::path::Path, operations: &str) -> Vec<(&'static str, String)> {
    let types = SpecKind::ALL.iter().filter(|kind| kind.functions() != [Function::Call]);
    let generated = types.filter_map(|kind| {
        let (spec, name) = (kind.name(), format!("{}.jsonl", kind.name()));
        let size = ["-n", operations, "-p", "30", "-k", "3", "--info", "0.02", "-o", &name];
        let few = [&["generate", "--spec", spec, "--values", "3"], &size[..]].concat();
        let any = [&["generate", "--spec", spec], &size[..]].concat();
        let is_made = [few, any].iter().any(|args| run_in(folder, args).code == 0);
        is_made.then_some((spec, name))
    });
    generated.collect()
}

/// Runs the program under a limit. It must always end, and say why a verdict is unknown.
fn ends(folder: &std::path::Path, args: &[&str], reason: &str) {
    let ran = run_in(folder, args);
    let told = format!("{args:?}: {}{}", ran.out, ran.err);
    assert!((0..=4).contains(&ran.code) && !told.contains("a fault in tribunal"), "{told}");
    let is_unknown = told.contains("UNKNOWN") || told.contains("\"verdict\":\"unknown\"");
    assert!(!is_unknown || told.contains(reason), "{told}");
}

/// Every data type against the models of one order, each also with its progress saved.
#[test]
#[ignore = "slow: waits for a timeout"]
fn every_data_type_keeps_a_limit_of_time() {
    let folder = folder(&[]);
    let histories = hard(folder.path(), "20000");
    assert!(histories.len() > 15, "{histories:?}");
    histories.par_iter().for_each(|(spec, name)| {
        let checkpoint = format!("{spec}.checkpoint");
        for model in ["linearizable", "sequential"] {
            let check = ["check", "-m", model, "--timeout", "100ms", "--format", "jsonl", name];
            ends(folder.path(), &check, "\"reason\":\"timeout\"");
            let kept = [&check[..], &["--checkpoint", &checkpoint, "--every", "50ms"]].concat();
            ends(folder.path(), &kept, "\"reason\":\"timeout\"");
        }
    });
}

/// Every model, of registers and of transactions.
#[test]
#[ignore = "slow: waits for a timeout"]
fn every_model_keeps_a_limit_of_time() {
    let folder = folder(&[]);
    let histories = hard(folder.path(), "3000");
    let levels = Model::levels().map(|level| (level, "multi-register.jsonl"));
    let models = Model::NAMED.iter().chain(Model::RECOVERY).map(|&model| (model, "register.jsonl"));
    assert!(histories.iter().any(|(spec, _)| *spec == "multi-register"));
    let all: Vec<(Model, &str)> = models.chain(levels).collect();
    all.par_iter().for_each(|(model, name)| {
        let check = ["check", "-m", &model.to_string(), "--timeout", "50ms", "--format", "jsonl", name];
        ends(folder.path(), &check, "\"reason\":\"timeout\"");
    });
}

/// Every command that checks histories.
#[test]
#[ignore = "slow: waits for a timeout"]
fn every_command_keeps_a_limit_of_time() {
    let folder = folder(&[("slow.jsonl", &slow())]);
    let path = folder.path();
    hard(path, "3000");
    run_in(
        path,
        &["check", "--format", "jsonl", "--certificates", "inline", "-o", "results", "register.jsonl"],
    );
    ends(path, &["profile", "--total-timeout", "200ms", "register.jsonl"], "the time was up");
    ends(path, &["profile", "--timeout", "50ms", "--checkpoint", "c", "stack.jsonl"], "the time was up");
    ends(path, &["shrink", "--timeout", "100ms", "slow.jsonl"], "timeout");
    ends(path, &["certify", "--timeout", "100ms", "register.jsonl", "results"], "timeout");
    ends(
        path,
        &["quorum", "-n", "60", "-r", "31", "-w", "31", "--quorums", "5000000", "--timeout", "1s"],
        "",
    );
    let retried = ["check", "--total-timeout", "300ms", "--retry-unknown", "2", "slow.jsonl", "stack.jsonl"];
    ends(path, &retried, "the time was up");
    let events = |file: &str| {
        let edn = run_in(path, &["convert", "--format", "edn", file]);
        std::fs::write(path.join("events.edn"), edn.out).unwrap();
        ends(path, &["monitor", "--timeout", "100ms", "events.edn"], "the time was up");
    };
    ["stack.jsonl", "queue.jsonl", "register.jsonl"].into_iter().for_each(events);
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow: waits for a timeout"]
fn every_data_type_keeps_a_limit_of_memory() {
    let folder = folder(&[]);
    hard(folder.path(), "3000").par_iter().for_each(|(_, name)| {
        for model in ["linearizable", "sequential"] {
            let check =
                ["check", "-m", model, "--memory", "40MB", "--timeout", "2s", "--format", "jsonl", name];
            ends(folder.path(), &check, "\"reason\":\"");
        }
    });
}

/// A process that the system gives no more memory says so.
#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow: waits for a timeout"]
fn addresses_that_are_used_up_are_no_abort() {
    let folder = folder(&[]);
    hard(folder.path(), "30000");
    let script = "ulimit -v 400000; exec \"$0\" check -m sequential --timeout 5s --format jsonl queue.jsonl multi-register.jsonl";
    let output = std::process::Command::new("sh")
        .current_dir(folder.path())
        .args(["-c", script, env!("CARGO_BIN_EXE_tribunal")])
        .output()
        .unwrap();
    let told =
        String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code().is_some_and(|code| code <= 3), "{:?} {told}", output.status);
    assert_eq!(told.matches("\"verdict\"").count(), 2, "{told}");
}

#[test]
fn a_bound_does_not_pass_without_memory_to_measure_it() {
    let folder = folder(&[("stale", VIOLATED)]);

    for command in ["check -m sequential", "profile"] {
        let command = format!("{command} --at-most stale=9 stale --memory 1 --unknown warn");
        let ran = run_in(folder.path(), &Vec::from_iter(command.split(' ')));

        let said = said(&ran);
        assert!(ran.code == 2 && said.contains("cannot be measured"), "{command}: {said}");
    }
}
