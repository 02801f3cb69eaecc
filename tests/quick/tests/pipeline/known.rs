//! The `[[history]]` entries of `tribunal.toml`.

use super::formats::assert_formats_agree;
use crate::support::{CONSISTENT, Ran, VIOLATED, folder, objects, run_in, timeless};
use tempfile::TempDir;

const CONFIG: &str = r#"
[[history]]
name = "cache-*"
model = ["sequential", "causal"]
violates = "linearizable"
reason = "the cache lags"
allow = "untested"
"#;

fn project(config: &str) -> TempDir {
    folder(&[
        ("tribunal.toml", config),
        ("cache-stale", VIOLATED),
        ("cache-fixed", CONSISTENT),
        ("good", CONSISTENT),
        ("stale", VIOLATED),
    ])
}

fn run(project: &TempDir, command: &str) -> Ran {
    run_in(project.path(), &Vec::from_iter(command.split(' ')))
}

fn models(ran: &Ran) -> Vec<String> {
    objects(&ran.out).iter().map(|result| result["model"].as_str().unwrap().into()).collect()
}

#[test]
fn a_known_violation_is_listed_and_hides_no_other() {
    let project = project(CONFIG);
    assert_formats_agree(project.path(), &["check", "good", "cache-stale"], 0, "the cache lags");
    assert_eq!(run(&project, "profile --require linearizable cache-stale").code, 0);
    assert_eq!(run(&project, "--color never check cache-stale").code, 0);
    assert_eq!(run(&project, "check -m linearizable,strict cache-stale").code, 1);

    let ran = run(&project, "check -q cache-stale stale");
    assert_eq!(ran.code, 1);
    assert!(ran.out.contains("known violation of linearizable: the cache lags"), "{}", ran.out);
    assert!(ran.out.ends_with("1 violated, 1 violated as expected\nviolated: stale\n"), "{}", ran.out);
}

#[test]
fn one_that_no_longer_occurs_fails() {
    let project = project(CONFIG);
    assert_formats_agree(project.path(), &["check", "cache-stale", "cache-fixed"], 1, "no longer occurs");
    assert!(run(&project, "check -q cache-fixed").out.contains("no longer occurs (the cache lags)"));
}

#[test]
fn an_entry_overrides_the_table_and_the_command_line_overrides_both() {
    let project = project(&format!("[check]\nmodel = \"fifo\"\nformat = \"jsonl\"\n{CONFIG}"));
    assert_eq!(
        models(&run(&project, "check good ./cache-stale")),
        ["fifo", "sequential", "causal", "linearizable"]
    );
    assert_eq!(models(&run(&project, "check -m slow good cache-stale")), ["slow", "slow"]);
}

#[test]
fn shards_and_checkpoints_keep_the_meaning() {
    let project = project(CONFIG);

    for (histories, code) in [("good cache-stale good good", 0), ("cache-fixed good cache-stale", 1)] {
        let check = format!("check {histories} --format jsonl");
        let whole = timeless(&run(&project, &check).out);
        (1..=2).for_each(|shard| _ = run(&project, &format!("{check} --shard {shard}/2 -o {shard}-{code}")));

        let resumed = format!("{check} --checkpoint saved");
        for command in [&format!("merge 1-{code} 2-{code} --format jsonl"), &resumed, &resumed] {
            let ran = run(&project, command);
            assert_eq!((ran.code, &timeless(&ran.out)), (code, &whole), "{command}: {}", ran.err);
        }
    }

    std::fs::remove_file(project.path().join("tribunal.toml")).unwrap();
    assert_eq!(run(&project, "check cache-stale --format jsonl --checkpoint saved").code, 1);
}

#[test]
fn a_wrong_entry_is_an_error_with_its_place() {
    for (old, new, error) in [
        ("reason = \"the cache lags\"", "", "2:1: a known violation needs a `reason`"),
        ("name = \"cache-*\"", "", "2:1: this entry needs a `name`"),
        ("causal", "casual", "4:24: `casual` is no model"),
        ("violates", "fails", "5:1: `fails` is no key"),
        ("cache-*", "cache-[", "3:8: "),
        ("\"linearizable\"", "true", "5:12: expected a string"),
        ("[[history]]", "[history]", "2:1: write each entry as [[history]]"),
    ] {
        let ran = run(&project(&CONFIG.replace(old, new)), "check good");
        assert!(ran.code == 2 && ran.err.contains(&format!("tribunal.toml:{error}")), "{}", ran.err);
    }
}

#[test]
fn an_entry_applies_however_a_path_is_spelt_and_to_all_that_is_joined() {
    let project = folder(&[]);
    let night = project.path().join("logs/leader/night");
    std::fs::create_dir_all(&night).unwrap();
    for client in 0..5 {
        let write = format!(r#"{{"process":{client},"f":"write","value":{client},"start":0,"end":9}}"#);
        std::fs::write(night.join(format!("{client}.jsonl")), write).unwrap();
    }

    let applies = |pattern: &str, from: &str, arguments: &str| {
        let config =
            format!("[check]\nmodel = 'fifo'\n[[history]]\nname = '{pattern}'\nmodel = 'sequential'");
        std::fs::write(project.path().join("tribunal.toml"), config).unwrap();
        let up = "../".repeat(from.split_terminator('/').count());
        let command = format!("check --config {up}tribunal.toml --format jsonl {arguments}");
        let ran = run_in(&project.path().join(from), &Vec::from_iter(command.split(' ')));
        models(&ran) == ["sequential"]
    };

    let absolute = night.display().to_string();
    for (from, night) in [
        ("", "logs/leader/night"),
        ("", "./logs//leader/./night/"),
        ("", "logs/leader/night/../night/."),
        ("", &absolute),
        ("logs/leader", "night"),
        ("logs/leader/night", "."),
    ] {
        let files = Vec::from_iter((0..5).map(|client| format!("{night}/{client}.jsonl")));
        for pattern in ["leader/night/2.*", "./leader//night/2.jsonl", "logs/**/2.jsonl"] {
            assert!(applies(pattern, from, &files[2]), "{pattern}, {night}");
        }

        for joined in [night.to_owned(), files[1..3].join(" "), files.join(" ")] {
            let arguments = format!("--join {joined}");
            for pattern in ["leader/*", "leader/night/", "night/2.jsonl"] {
                assert!(applies(pattern, from, &arguments), "{pattern}, {arguments}");
            }
            assert!(!applies("follower/*", from, &arguments), "{arguments}");
        }
    }
}
