//! A run has one verdict, however its times were written down.

mod recorder;

use super::{run, said};
use crate::support::{Ran, folder, objects, run_in};
use fastrand::Rng;
use recorder::{Recorder, STALE_BY, Second, Stated};
use serde_json::json;
use tempfile::TempDir;
use tribunal::Check;
use tribunal_checker::model::Model;
use tribunal_formats::Mapping;
use tribunal_tiers::cases;

/// A run in one file, or in one for each client, with its mapping.
struct Written {
    folder: TempDir,
    files: Vec<String>,
    recorder: Recorder,
    /// All of it, for a failed assertion.
    text: String,
}

impl Written {
    fn new(seed: u64, is_faulty: bool) -> Self {
        let random = &mut Rng::with_seed(seed);
        let (calls, recorder) = (recorder::run(random, is_faulty), Recorder::any(random));
        let (folder, count) = (folder(&[("given.toml", &recorder.mapping())]), [1, 3][random.usize(..2)]);

        let (mut files, mut text) = (Vec::new(), format!("seed {seed}: {}\n", recorder.mapping()));
        for at in 0..count {
            let own = if at == 0 { recorder } else { recorder.colleague(random) };
            let content = own.file(calls.iter().filter(|call| call.client % count == at));
            files.push(format!("{at}.{}", if own.is_table { "csv" } else { "jsonl" }));
            std::fs::create_dir_all(folder.path().join("run")).unwrap();
            std::fs::write(folder.path().join("run").join(&files[at]), &content).unwrap();
            text += &content;
        }
        Self { folder, files, recorder, text }
    }

    fn run(&self, mapping: &str, args: &[&str]) -> Ran {
        let file = format!("run/{}", self.files[0]);
        let input = if self.files.len() > 1 { vec!["--join", "run"] } else { vec![&*file] };
        run_in(self.folder.path(), &[&args[..1], &["--mapping", mapping], &input, &args[1..]].concat())
    }

    #[track_caller]
    fn exits(&self, code: i32, mapping: &str, args: &[&str]) -> Ran {
        let ran = self.run(mapping, args);
        assert_eq!(ran.code, code, "{args:?} by {mapping}: {}\n{}", said(&ran), self.text);
        ran
    }

    fn by_library(&self, model: &str) -> i32 {
        let mapping = Mapping::from_toml(&self.recorder.mapping(), "given.toml").unwrap();
        let check = Check::new(Model::from_name(model).unwrap()).mapping(mapping);
        let paths = Vec::from_iter(self.files.iter().map(|file| self.folder.path().join("run").join(file)));
        let report = if let [path] = &paths[..] { check.file(path) } else { check.join(paths) };
        report.exit_code().into()
    }
}

/// The entries for `units` that an error offers.
fn offered(ran: &Ran) -> Vec<String> {
    let entry = |rest: &str| Some(format!("units = {{{}}}", rest.split_once('}')?.0));
    said(ran).split("units = {").skip(1).filter_map(entry).collect()
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_run_has_its_verdict_in_every_spelling_and_at_every_entry_point() {
    for seed in 0..cases(20, 200) {
        let (written, code) = (Written::new(seed / 2, seed % 2 == 1), i32::from(seed % 2 == 1));
        let Recorder { stated, second, is_table, .. } = written.recorder;

        // Only a duration whose unit stands nowhere may leave a question.
        let first = written.run("given.toml", &["check", "--strict"]);
        if first.code == 2 && (stated, second) == (Stated::Nowhere, Second::Duration) {
            let follow = |entry: &String| {
                std::fs::write(written.folder.path().join("chosen.toml"), entry).unwrap();
                written.run("chosen.toml", &["check"]).code
            };
            assert!(
                offered(&first).iter().any(|entry| follow(entry) == code),
                "{}\n{}",
                said(&first),
                written.text
            );
            continue;
        }
        assert_eq!(first.code, code, "{}\n{}", said(&first), written.text);
        assert_eq!(written.by_library("linearizable"), code, "{}", written.text);

        written.exits(0, "given.toml", &["inspect", "--format=toml", "-o", "printed.toml"]);
        written.exits(code, "printed.toml", &["check", "--strict"]);
        written.exits(0, "given.toml", &["convert", "-o", "converted.jsonl"]);
        assert_eq!(
            run_in(written.folder.path(), &["check", "converted.jsonl"]).code,
            code,
            "{}",
            written.text
        );

        if second == Second::Event && !is_table && written.files.len() == 1 {
            written.exits(code, "given.toml", &["monitor"]);
            written.exits(code, "printed.toml", &["monitor"]);
        }
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_length_of_time_means_the_same_in_every_spelling() {
    for seed in 0..cases(4, 30) {
        let written = Written::new(seed, true);
        if written.recorder.stated == Stated::Nowhere {
            continue;
        }

        let measured = written.exits(0, "given.toml", &["check", "-m", "delta-atomic", "--format=jsonl"]);
        let result = &objects(&measured.out)[0];
        let [delta, second] =
            ["delta", "ticks_per_second"].map(|name| i128::from(result[name].as_i64().unwrap()));
        assert_eq!(
            (delta * 1_000_000 / second, &result["delta_text"]),
            (STALE_BY.into(), &"3 ms".into()),
            "{}",
            written.text
        );

        for (length, code) in [("2.999ms", 1), ("3ms", 0)] {
            let (model, result) = (format!("delta-atomic={length}"), format!("{code}.jsonl"));
            written.exits(code, "given.toml", &["check", "-m", &model, "--format=jsonl", "-o", &result]);
            written.exits(0, "given.toml", &["certify", &result]);
            written.exits(code, "given.toml", &["profile", "--require", &model]);
            written.exits(code, "given.toml", &["shrink", "-m", &model]);
            written.exits(code, "given.toml", &["check", "--clock-error", length]);
            assert_eq!(written.by_library(&model), code, "{}", written.text);
        }
    }
}

/// A read misses a write that ended 4 units before it, and a much later one sees it.
fn late(unit: &str, fraction: &str) -> String {
    let rows = [("a,write,1", 1), ("a,write,2", 3), ("b,read,1", 8), ("c,read,2", 30)];
    let rows = rows.map(|(call, at)| format!("{call},{at}{fraction},{}{fraction}\n", at + 1));
    format!("client,op,value,start{unit},end{unit}\n{}", rows.concat())
}

#[test]
fn a_bare_number_is_in_the_recorded_unit() {
    for history in [late("", ""), late("", ".25"), late("_ms", ""), late("_us", ".5")] {
        for (number, code) in [("3", 1), ("5", 0)] {
            let model = format!("delta-atomic={number}");
            let ran = run(&history, "", &["check", "-m", &model]);
            assert!(ran.code == code && ran.out.contains(&format!("{model}:")), "{history}{}", ran.out);
            assert_eq!(
                run(&history, "", &["check", "-m", "eventual", "--settle", number]).code,
                code,
                "{history}"
            );
        }
    }
    for (settle, code) in [("3ms", 1), ("5ms", 0)] {
        assert_eq!(run(&late("_ms", ""), "", &["check", "-m", "eventual", "--settle", settle]).code, code);
    }
}

#[test]
fn no_bound_comes_to_pass_everything() {
    for (nanoseconds, code) in [("3000000000", 1), ("5000000000", 0)] {
        let model = format!("delta-atomic={nanoseconds}");
        for args in [&["check", "-m", &model][..], &["check", "-m", "eventual", "--settle", nanoseconds]] {
            let ran = run(&late("", ".25"), "", args);
            assert!(ran.code == code && said(&ran).contains("longer than the recording"), "{}", ran.out);
        }
    }
    assert_eq!(run(&late("", ""), "", &["check", "-m", "delta-atomic=3ms"]).code, 2);
}

#[test]
fn of_two_readings_the_error_names_both() {
    for (names, write, read) in [
        ("start,end", "02/05/2025 10:00,02/05/2025 10:01", "05/02/2025 10:00,05/02/2025 10:01"),
        ("start,end", "21:00,21:01", "05:00,05:01"),
        ("start,took", "1746057600.25,7.5", "1746057600.5,6.5"),
    ] {
        let history = format!("client,op,value,{names}\na,write,1,{write}\nb,read,null,{read}\n");
        let ran = run(&history, "", &["check"]);
        let follow =
            |entry: &String| run(&history, &format!("[read]\n{entry}"), &["check", "--allow=untested"]).code;
        let codes = Vec::from_iter(offered(&ran).iter().map(follow));
        assert!(ran.code == 2 && codes.contains(&0) && codes.contains(&1), "{codes:?}: {}", said(&ran));
    }
}

#[test]
fn a_unit_in_one_name_does_not_speak_for_the_other_column() {
    for (names, mapped, lost, write, read) in [
        ("start_ms,end", "", "900,", "1000,1005000", "2000,2005000"),
        ("alpha_ms,end", "start = 'alpha_ms'", "900,", "1000,1005000", "2000,2005000"),
        ("alpha_ms,end_us", "start = 'alpha_ms'", "900,", "1000,1005000", "2000,2005000"),
        ("alpha,end_us", "start = 'alpha'", "900,", "1000,1005000", "2000,2005000"),
        ("start,omega_us", "end = 'omega_us'", "900,", "1000,1005000", "2000,2005000"),
        ("start,took_ms", "", "19.000,", "20.000,6", "21.000,6"),
    ] {
        let history = format!(
            "client,op,value,outcome,{names}\nc,write,2,info,{lost}\na,write,1,ok,{write}\nb,read,null,ok,{read}\n"
        );
        let check =
            |entry: &str| run(&history, &format!("[read]\nfields = {{ {mapped} }}\n{entry}"), &["check"]);

        let ran = check("");
        assert!(
            ran.code == 1 || offered(&ran).iter().any(|entry| check(entry).code == 1),
            "{names}: {}",
            said(&ran)
        );
    }
}

#[test]
fn zeros_after_the_point_neither_convict_nor_acquit() {
    for seed in 0..cases(12, 60) {
        // The read overlaps the write if the starts are in milliseconds, and is stale if they are in seconds.
        let random = &mut Rng::with_seed(seed);
        let (write, gap, zeros) = (random.u32(1..5_000), random.u32(1..9), "0".repeat(random.usize(2..7)));
        let (read, took) = (write + gap, gap + random.u32(1..200));
        let history = format!(
            "client,op,value,start,took_ms\na,write,1,{write}.{zeros},{took}\nb,read,null,{read}.{zeros},{took}\n"
        );

        let check = |entry: &str| run(&history, &format!("[read]\n{entry}"), &["check", "--allow=untested"]);

        let ran = check("");
        let codes = Vec::from_iter(offered(&ran).iter().map(|entry| check(entry).code));
        assert_eq!((ran.code, codes), (2, vec![0, 1]), "{history}{}", said(&ran));
    }
}

#[test]
fn times_that_fit_no_reading_are_refused() {
    let two_days = Vec::from_iter((0..48).map(|hour| format!("{}:00", hour % 24)));
    for times in [
        vec!["13/05/2025 10:00", "05/14/2025 10:00"],
        vec!["2025-05-13 10:00", "10:05"],
        vec!["2025-05-13 10:00", "17"],
        two_days.iter().map(String::as_str).collect(),
    ] {
        let rows = Vec::from_iter(times.iter().map(|time| format!("a,read,null,{time},{time}\n")));
        let ran = run(&format!("client,op,value,start,end\n{}", rows.concat()), "", &["check"]);
        assert!(ran.code == 2 && said(&ran).contains("date"), "{}", said(&ran));
    }
}

#[test]
fn a_log_compares_no_times_of_different_units() {
    // The poll is right only if it lasts until the send has begun.
    let log = |name: &str, [first, second]: [u32; 2]| {
        let poll = json!({"client": 0, "op": "poll", "value": {"p": [[0, 7]]}, "start_ms": 10, name: first});
        let send = json!({"client": 1, "op": "send", "key": "p", "value": 7, "offset": 0, "start_ms": 20, name: second});
        format!("{poll}\n{send}\n")
    };
    let check = ["check", "--spec", "log"];

    assert_eq!(run(&log("end_us", [15_000, 25_000]), "", &check).code, 2);
    for (role, name, times, code) in [
        ("end", "end_us", [15_000, 25_000], 1),
        ("end", "end_us", [22_000, 25_000], 0),
        ("duration", "took_us", [5_000, 5_000], 1),
        ("duration", "took_us", [12_000, 5_000], 0),
    ] {
        let mapping = format!("[read]\nfields = {{ start = 'start_ms', {role} = '{name}' }}");
        let ran = run(&log(name, times), &mapping, &check);
        assert_eq!(ran.code, code, "{name}: {}", said(&ran));
    }
}
