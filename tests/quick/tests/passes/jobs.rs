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
    let (untested, other) = (("odd.jsonl", UNTESTED), ("notes.txt", "no history"));
    let (sound, vacuous) = (("odd.jsonl", CONSISTENT), ("odd.jsonl", CONSISTENT.lines().next().unwrap()));

    for (config, options, file, code) in [
        (String::new(), "--strict", untested, 0),
        (deny.into(), "", sound, 0),
        (deny.into(), "", untested, 4),
        (deny.into(), "--allow untested", untested, 0),
        (deny.to_owned() + &entry("odd*", "allow = 'untested'"), "", untested, 0),
        (deny.to_owned() + &entry("1*", "allow = 'untested'"), "", untested, 4),
        (deny.to_owned() + &entry("odd*", "deny-warnings = false"), "", untested, 0),
        (entry("odd*", "deny-warnings = false"), "--deny-warnings", untested, 4),
        (entry("odd*", "deny-warnings = true"), "", untested, 4),
        (entry("1*", "deny-warnings = true"), "", untested, 0),
        (deny.into(), "", vacuous, 4),
        (deny.into(), "--allow vacuous", vacuous, 0),
        (deny.into(), "", other, 4),
        (deny.into(), "--allow skipped-files", other, 0),
        (entry("gone*", "at-most = 'stale=0'"), "", sound, 0),
        (entry("gone*", "at-most = 'stale=0'"), "--deny-warnings", sound, 4),
        (entry("gone*", "at-most = 'stale=0'"), "--deny-warnings --allow unmatched-entry", sound, 0),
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
fn a_checkpoint_does_not_hide_a_denied_warning() {
    let project = project("", &[("odd.jsonl", UNTESTED)]);
    assert_eq!(run(&project, "check runs --checkpoint saved").code, 0);
    assert_eq!(run(&project, "check runs --checkpoint saved --deny-warnings").code, 4);

    // The operations stay the same.
    for (text, code) in
        [(CONSISTENT.to_owned(), 0), (CONSISTENT.replacen('}', r#","flavour":"mint"}"#, 1), 4)]
    {
        fs::write(project.path().join("runs/odd.jsonl"), text).unwrap();
        assert_eq!(run(&project, "check runs --checkpoint saved --deny-warnings").code, code);
    }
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
        (["check -m causal,fifo", "check -m fifo,causal --threads 1"], 0),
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
