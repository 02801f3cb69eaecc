//! Jobs with folders, `tribunal.toml` and shards. `merge` passes no more than an undivided check does.

use super::{run, warnings};
use crate::schema::valid;
use crate::support::{CONSISTENT, folder, objects, said};
use std::fs;
use tempfile::TempDir;
use tribunal_tiers::cases;

const UNTESTED: &str = r#"{"process":0,"f":"write","value":1,"outcome":"fail","start":0,"end":1}
{"process":1,"f":"read","value":null,"start":2,"end":3}
"#;

/// A tested history whose operations do not overlap.
fn serial() -> String {
    let line = |step: usize| {
        let (f, value, start) = (["write", "read"][step % 2], step / 2, 10 * step);
        format!(r#"{{"process":0,"f":"{f}","value":{value},"start":{start},"end":{}}}"#, start + 5) + "\n"
    };
    (0..8).map(line).collect()
}

/// One file with these histories.
fn many(histories: &[&str]) -> String {
    let named =
        |(number, text): (usize, &&str)| format!("{{\"history\":\"h{number}\"}}\n{}\n", text.trim_end());
    histories.iter().enumerate().map(named).collect()
}

/// A folder `runs` with sound histories and these files.
fn project(config: &str, files: &[(&str, &str)]) -> TempDir {
    let project = folder(&[("tribunal.toml", config)]);
    let runs = project.path().join("runs");
    fs::create_dir(&runs).unwrap();

    (0..6).for_each(|number| fs::write(runs.join(format!("{number}.jsonl")), CONSISTENT).unwrap());
    files.iter().for_each(|(name, text)| fs::write(runs.join(name), text).unwrap());
    project
}

/// Writes the results of two shards to the files `1` and `2`, and returns them.
fn shards(project: &TempDir, commands: [&str; 2]) -> [String; 2] {
    [1, 2].map(|shard| {
        let ran = run(project, &format!("{} runs --shard {shard}/2 --format jsonl", commands[shard - 1]));
        objects(&ran.out).iter().for_each(valid);
        fs::write(project.path().join(shard.to_string()), &ran.out).unwrap();
        ran.out
    })
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: runs many jobs")]
fn a_policy_means_the_same_undivided_in_shards_and_from_a_checkpoint() {
    let deny = "[check]\ndeny-warnings = true\n[profile]\ndeny-warnings = true\n";
    let entry = |name: &str, key: &str| format!("[[history]]\nname = '{name}'\n{key}\n");
    let (untested, sound) = (("odd.jsonl", UNTESTED), ("odd.jsonl", CONSISTENT));
    let (notes, log) = (("notes.txt", "no history"), ("odd.txt", "12:00 ann: get x gave 7"));
    let vacuous = ("odd.jsonl", CONSISTENT.lines().next().unwrap());
    let serial = serial();
    let advised = ("odd.jsonl", serial.as_str());
    let (all_idle, one_tested) =
        (many(&[UNTESTED, vacuous.1, UNTESTED]), many(&[UNTESTED, CONSISTENT, vacuous.1]));
    let (all_idle, one_tested) = (("odd.jsonl", all_idle.as_str()), ("odd.jsonl", one_tested.as_str()));

    for (config, options, file, code) in [
        (String::new(), "", sound, 0),
        (String::new(), "", untested, 4),
        (String::new(), "--allow untested", untested, 0),
        (entry("odd*", "allow = 'untested'"), "", untested, 0),
        (entry("1*", "allow = 'untested'"), "", untested, 4),
        (entry("odd*", "deny-warnings = false"), "", untested, 4),
        (String::new(), "", ("run#1.jsonl", UNTESTED), 4),
        (String::new(), "", vacuous, 4),
        (String::new(), "--allow vacuous", vacuous, 0),
        (deny.into(), "--allow vacuous", vacuous, 0),
        (String::new(), "", all_idle, 4),
        (String::new(), "", one_tested, 0),
        (deny.into(), "", one_tested, 4),
        (String::new(), "", advised, 0),
        (deny.into(), "", sound, 0),
        (deny.into(), "", advised, 4),
        (deny.to_owned() + &entry("odd*", "deny-warnings = false"), "", advised, 0),
        (entry("odd*", "deny-warnings = false"), "--deny-warnings", advised, 4),
        (entry("odd*", "deny-warnings = true"), "", advised, 4),
        (entry("1*", "deny-warnings = true"), "", advised, 0),
        (deny.into(), "", notes, 0),
        (String::new(), "", log, 4),
        (String::new(), "--allow skipped-files", log, 0),
        (entry("gone*", "unknown = 'warn'"), "", sound, 0),
        (entry("gone*", "at-most = 'stale=0'"), "", sound, 4),
        (entry("gone*", "at-most = 'stale=0'"), "--allow unmatched-entry", sound, 0),
    ] {
        for command in ["check", "profile"].iter().take(cases(1, 2)).map(|name| format!("{name} {options}")) {
            let project = project(&config, &[file]);
            shards(&project, [&command; 2]);

            let undivided = format!("{command} runs --checkpoint saved");
            for command in [&undivided, &undivided, "merge 1 2"] {
                let ran = run(&project, &format!("{command} --format jsonl"));
                let is_explained = objects(&ran.out).iter().any(|result| result.get("problems").is_some());
                assert_eq!(
                    (ran.code, is_explained),
                    (code, code > 0),
                    "{command} ({options})\n{config}{}",
                    ran.err
                );
                objects(&ran.out).iter().for_each(valid);
            }

            fs::remove_file(project.path().join("tribunal.toml")).unwrap();
            assert_eq!(run(&project, "merge 1 2").code, code, "{command}\n{config}");
        }
    }
}

#[test]
fn a_checkpoint_does_not_hide_a_warning() {
    let project = project("", &[("odd.jsonl", &serial())]);
    assert_eq!(run(&project, "check runs --checkpoint saved").code, 0);
    assert_eq!(run(&project, "check runs --checkpoint saved --deny-warnings").code, 4);

    // The operations stay the same.
    let left_open = format!("{CONSISTENT}{{\"event\":\"annotation\",\"open_calls\":1}}\n");
    let refused = CONSISTENT.replace(r#""value":2,"start":14"#, r#""value":2,"applied":false,"start":14"#);
    for text in [left_open, refused] {
        fs::write(project.path().join("runs/odd.jsonl"), CONSISTENT).unwrap();
        assert_eq!(run(&project, "check runs --checkpoint saved").code, 0);
        fs::write(project.path().join("runs/odd.jsonl"), &text).unwrap();
        assert_ne!(run(&project, "check runs --checkpoint saved").code, 0, "{text}");
    }
}

#[test]
fn only_a_subfolder_with_a_history_is_skipped() {
    for (file, text, code) in [
        ("notes.md", "Read this first.", 0),
        ("server.log", "listening\nelected\n", 0),
        ("settings.json", r#"{"nodes":3}"#, 0),
        ("run.jsonl", CONSISTENT, 4),
        ("run.out", CONSISTENT, 4),
        ("run.csv", "a,b\n1,2\n", 4),
        ("clients.log", "12:00 ann: get x gave 7\n", 4),
    ] {
        for subfolder in ["runs/one", "runs/one/two/three"] {
            let project = project("", &[]);
            fs::create_dir_all(project.path().join(subfolder)).unwrap();
            fs::write(project.path().join(subfolder).join(file), text).unwrap();

            let ran = run(&project, "check runs --report page.html");
            let page = fs::read_to_string(project.path().join("page.html")).unwrap();
            let is_named = [&ran.err, &page].map(|text| text.contains("skipped-files"));
            assert_eq!((ran.code, is_named), (code, [code == 4; 2]), "{subfolder}/{file}: {}", ran.err);
        }
    }
}

#[test]
fn a_history_that_stops_before_the_end_of_its_run_is_no_pass() {
    let end = r#"{"event":"annotation","end_of_run":true}"#;
    for (settings, last_line, code) in [
        (r#""duration":20,"marks_end":true"#, "", 4),
        (r#""duration":20,"marks_end":true"#, end, 0),
        (r#""duration":20"#, "", 4),
        (r#""duration":20,"clients":8,"rate":0.5"#, "", 0),
        (r#""duration":0.5"#, "", 0),
    ] {
        let header = format!(r#"{{"tribunal":1,"run":{{"workload":"register","op_timeout":1,{settings}}}}}"#);
        let folder = folder(&[("run", &format!("{header}\n{CONSISTENT}{last_line}\n"))]);
        assert_eq!(run(&folder, "check run").code, code, "{settings}");
        assert_eq!(run(&folder, "check run --allow incomplete-run").code, 0, "{settings}");
    }
}

/// The lines of an atomic register's clients in the order of their ends, as the runner writes them. With `bug`, one read is wrong.
fn lines_of_a_run(random: &mut fastrand::Rng, bug: Option<usize>) -> Vec<String> {
    let mut calls = Vec::new();
    for process in 0..4 {
        let mut end = 0;
        for _ in 0..25 {
            let start = end + random.u32(1..5);
            let effect = start + random.u32(1..10);
            end = effect + random.u32(1..40);
            calls.push((effect, process, start, end));
        }
    }
    calls.sort_unstable();

    let (mut stored, mut lines) = (0, Vec::new());
    for (index, (_, process, start, end)) in calls.into_iter().enumerate() {
        let is_write = bug != Some(index) && (index == 0 || random.bool());
        stored += i32::from(is_write);
        let (f, value) =
            (if is_write { "write" } else { "read" }, if bug == Some(index) { -1 } else { stored });
        lines.push((
            end,
            format!(r#"{{"process":{process},"f":"{f}","value":{value},"start":{start},"end":{end}}}"#),
        ));
    }
    lines.sort();
    lines.into_iter().map(|(_, line)| line + "\n").collect()
}

#[test]
fn a_killed_run_is_violated_only_by_calls_that_ended_before_the_missing_ones_began() {
    let header =
        r#"{"tribunal":1,"run":{"workload":"register","clients":4,"op_timeout":1,"marks_end":true}}"#;
    let random = &mut fastrand::Rng::with_seed(1);
    let mut unknown = 0;

    for round in 0..60 {
        let bug = if round % 2 == 1 { Some(5) } else { None };
        let lines = lines_of_a_run(random, bug)[..random.usize(40..80)].concat();
        let folder = folder(&[("run", &format!("{header}\n{lines}"))]);
        let model = ["linearizable", "sequential", "causal", "fifo", "client-centric"][round % 5];
        let ran = run(&folder, &format!("check run -m {model} --format jsonl"));

        if bug.is_some() {
            assert!(ran.code == 1 && ran.out.contains("-1"), "{lines}{}", ran.out);
        } else {
            assert!(matches!(ran.code, 3 | 4), "{lines}{}", ran.out);
            unknown += usize::from(ran.out.contains(r#""reason":"killed""#));
        }
    }
    assert!(unknown > 0, "no call saw a missing one");
}

#[test]
fn the_counterexample_of_a_finished_run_is_not_taken_for_a_killed_run() {
    let header = r#"{"tribunal":1,"run":{"workload":"register","clients":4,"op_timeout":1,"duration":20,"marks_end":true}}"#;
    let lines = lines_of_a_run(&mut fastrand::Rng::with_seed(1), Some(99)).concat();
    let folder =
        folder(&[("run", &format!("{header}\n{lines}{{\"event\":\"annotation\",\"end_of_run\":true}}\n"))]);

    assert_eq!(run(&folder, "shrink run --format jsonl -o part.jsonl").code, 1);
    assert!(fs::read_to_string(folder.path().join("part.jsonl")).unwrap().contains("op_timeout"));
    assert_eq!(run(&folder, "check part.jsonl").code, 1);
}

#[test]
fn an_entry_need_not_match_a_single_file() {
    let project = project("[[history]]\nname = 'gone*'\nat-most = 'stale=0'\n", &[]);
    assert!(run(&project, "check runs").err.contains("[unmatched-entry]"));
    assert_eq!(run(&project, "check runs/1.jsonl").err, "");
}

#[test]
fn an_unknown_name_gets_the_nearest_one() {
    for (config, options) in [
        ("", "--allow no_overlaps"),
        ("[check]\nallow = ['no_overlaps']", ""),
        ("[[history]]\nname = '*'\nallow = 'no_overlaps'", ""),
    ] {
        let ran = run(&project(config, &[]), &format!("check runs {options}"));
        assert!(ran.code == 2 && said(&ran).contains("did you mean `no-overlap`?"), "{}", ran.err);
    }
}

#[test]
fn killed_shards_never_pass() {
    let project = project("", &[]);
    let [first, second] = shards(&project, ["check"; 2]);
    let beginnings = |text: &str| {
        let ends = text.match_indices('\n').map(|(at, _)| at + 1);
        Vec::from_iter(ends.chain([0, text.len() / 2]).map(|end| text[..end].to_owned()))
    };

    for one in beginnings(&first) {
        for two in beginnings(&second) {
            let left = folder(&[("1", &one), ("2", &two), ("both", &(one.clone() + &two))]);
            let code = if one == first && two == second { 0 } else { 2 };
            assert_eq!(
                ["merge 1 2", "merge both", "merge 1"].map(|merge| run(&left, merge).code),
                [code, code, 2],
                "{one}{two}"
            );
        }
    }
}

#[test]
fn an_empty_file_is_no_run() {
    let folder = folder(&[("run", CONSISTENT), ("empty", "")]);
    run(&folder, "check run -o results.jsonl");
    assert_eq!(run(&folder, "merge results.jsonl empty").code, 2);
}

#[test]
fn shards_must_share_their_models_and_bounds() {
    let project = project("", &[]);
    for (commands, code) in [
        (["check", "check -m causal"], 2),
        (["check", "check --at-most stale=0"], 2),
        (["profile --at-most stale=1", "profile --at-most stale=0"], 2),
        (["check -m causal,fifo --allow untested", "check -m fifo,causal --allow untested --threads 1"], 0),
    ] {
        shards(&project, commands);
        assert_eq!(run(&project, "merge 1 2").code, code, "{commands:?}");
    }
}

#[test]
fn successes_are_held_to_the_minimum_of_operations() {
    let timeout = r#"{"process":2,"f":"write","key":"x","value":3,"outcome":"info","start":5}"#;
    let folder = folder(&[("run", &format!("{CONSISTENT}{timeout}\n"))]);
    run(&folder, "check run -o lax.jsonl");
    run(&folder, "check run --require-ops 4 -o exacting.jsonl");

    for command in ["check run", "merge lax.jsonl", "merge exacting.jsonl"] {
        for (minimum, warns) in [(3, false), (4, true)] {
            let ran = run(&folder, &format!("{command} --require-ops {minimum} --format jsonl"));
            assert_eq!((ran.code, warnings(&ran).contains("few-successes")), (0, warns), "{command}");
            assert_eq!(ran.out.contains("hardly_tested"), warns, "{command}");
        }
    }
}

#[test]
fn warnings_of_other_releases_are_denied_too() {
    let stored = |more: &str| {
        format!(
            r#"{{"history":"a","model":"causal","verdict":"consistent","operations":9,"processes":2,"keys":1,"elapsed_ms":1,"tribunal":1,"notes":["warning: odd"]{more}}}"#
        )
    };
    let folder = folder(&[
        ("earlier", &stored("")),
        ("later", &stored(r#","warnings":[{"name":"novel","message":"odd"}]"#)),
    ]);

    for file in ["earlier", "later"] {
        let codes = ["", "--deny-warnings", "--deny-warnings --allow unnamed"]
            .map(|options| run(&folder, &format!("merge {file} {options}")).code);
        assert_eq!(codes, [0, 4, 0], "{file}");
    }
}

#[test]
fn a_long_list_without_its_initial_elements_is_violated_in_every_read() {
    let appends = Vec::from_iter((1..=7).map(|element| format!(r#"["append","k",{element}]"#))).join(",");
    let read = "{\"process\":0,\"f\":\"txn\",\"value\":[[\"r\",\"k\",[1,2,3,4,5,6,7]]]}\n";
    let text = format!(
        "{{\"tribunal\":1,\"initial\":[99]}}\n{{\"process\":0,\"f\":\"txn\",\"value\":[{appends}]}}\n{read}{read}"
    );
    assert_eq!(run(&folder(&[("h", &text)]), "check h -m serializable").code, 1);
}
