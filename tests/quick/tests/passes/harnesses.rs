//! Sound and broken harnesses, on every data type and at every entry point.

use super::store::{CONTAINERS, REPLICATED, Workload, events, is_read};
use super::{run, warnings};
use crate::support::{folder, objects, said};
use fastrand::Rng;
use serde_json::{Value, json};
use std::fmt::Write;
use tribunal::report::WarningKind;
use tribunal::spec::{Registers, RegistersOp, RegistersRet};
use tribunal::{Check, Log, Model};

#[derive(Clone, Copy, PartialEq, Debug)]
enum Harness {
    Sound,
    Refused,
    Unanswered,
    QuotedKeys,
    ProcessPerRequest,
    WritersNeverRead,
    StoreDied,
    OneAtATime,
    NoFinalRead,
    RenamedAfterTimeout,
}

use Harness::*;

/// Each with a model that it passes, the warning that it deserves, and a part of its message.
const BROKEN: [(Harness, &str, &str, &str); 9] = [
    (Refused, "linearizable", "untested", "no update succeeded"),
    (Unanswered, "fifo", "untested", "no update succeeded"),
    (QuotedKeys, "linearizable", "untested", "no written key is read"),
    (ProcessPerRequest, "causal", "untested", "no process has two operations"),
    (WritersNeverRead, "read-your-writes", "untested", "no process reads a key after updating it"),
    (StoreDied, "linearizable", "few-successes", "operations succeeded"),
    (OneAtATime, "linearizable", "no-overlap", "no two operations overlap"),
    (NoFinalRead, "linearizable", "unread-writes", "nothing was read after"),
    (RenamedAfterTimeout, "causal", "split-clients", "may have split a client"),
];

impl Harness {
    /// The events of a run.
    fn record(self, spec: &'static str) -> String {
        let sound = Workload::sound(spec, 90);
        let workload = match self {
            Refused => Workload { refused: 1.0, ..sound },
            Unanswered => Workload { unknown: 1.0, ..sound },
            RenamedAfterTimeout => Workload { unknown: 0.05, ..sound },
            OneAtATime => Workload { latency: 0, ..sound },
            _ => sound,
        };

        let mut ops = workload.run(&mut Rng::with_seed(3));
        let mut number = 0;
        for (at, op) in ops.iter_mut().enumerate() {
            match self {
                QuotedKeys if is_read(op) => {
                    *op = workload.as_initial(op);
                    op["key"] = json!(op["key"].to_string());
                }
                ProcessPerRequest => op["process"] = json!(at),
                WritersNeverRead if is_read(op) => {
                    op["process"] = json!(op["process"].as_str().unwrap().to_uppercase());
                }
                StoreDied if at >= 12 => op["outcome"] = json!("fail"),
                NoFinalRead if at >= 60 && is_read(op) => op["outcome"] = json!("fail"),
                RenamedAfterTimeout if op["process"] == "c0" => {
                    op["process"] = json!(number);
                    number += usize::from(op["outcome"] == "info");
                }
                _ => {}
            }
        }
        workload.text(&events(&ops))
    }
}

#[test]
fn a_sound_run_has_no_warning() {
    let weak = "sequential,causal,fifo,client-centric,read-your-writes,monotonic-reads";

    for (specs, models) in [(&REPLICATED[..], weak), (&CONTAINERS, "sequential")] {
        for spec in specs {
            let folder = folder(&[("run", &Sound.record(spec))]);
            for command in [&format!("check -m linearizable,{models}"), "monitor", "profile"] {
                let ran = run(&folder, &format!("{command} --deny-warnings run"));
                assert_eq!(ran.code, 0, "{spec}, {command}: {}", said(&ran));
            }
        }
    }
}

#[test]
fn every_data_type_names_the_missing_link() {
    for (harness, model, _, link) in &BROKEN[..5] {
        let model: Model = model.parse().unwrap();
        for spec in REPLICATED.iter().chain(CONTAINERS.iter().filter(|_| model.is_one_view())) {
            let report = Check::new(model).bytes(harness.record(spec));
            let mut notes = report.results().flat_map(|result| result.notes());
            assert!(notes.any(|note| note.to_string().contains(link)), "{harness:?}, {spec}: {report}");
        }
    }
}

#[test]
fn every_entry_point_warns_denies_and_allows() {
    for (harness, model, name, message) in BROKEN {
        let by_default = if name == "untested" { 4 } else { 0 };
        let text = harness.record("register");
        let folder = folder(&[("run", &text)]);
        run(&folder, &format!("check -m {model} run -o results.jsonl"));

        let commands = ["check --strict -m", "profile --require", "monitor -m"]
            .map(|command| format!("{command} {model} run"));
        for command in commands.iter().map(String::as_str).chain(["merge results.jsonl"]) {
            let ran = run(&folder, command);
            let is_named = said(&ran).contains(message) && ran.out.contains(&format!("[{name}]"));
            assert!(ran.code == by_default && is_named, "{harness:?}, {command}: {}", ran.out);

            let denied = run(&folder, &format!("{command} --deny-warnings --allow excerpt --format jsonl"));
            assert!(denied.code == 4 && warnings(&denied).contains(name), "{harness:?}, {command}");

            let all = Vec::from_iter(warnings(&denied)).join(",");
            assert_eq!(
                run(&folder, &format!("{command} --deny-warnings --allow {all}")).code,
                0,
                "{command}"
            );
        }

        let check = Check::new(model.parse().unwrap());
        let codes = [check.bytes(&text).exit_code(), check.deny_warnings().bytes(&text).exit_code()];
        assert_eq!(codes.map(i32::from), [by_default, 4]);
    }
}

/// The same lines, of which `monitor` keeps only the first few.
fn padded(text: &str) -> String {
    text.replacen("}\n", &format!("{}}}\n", " ".repeat(1 << 18)), 17)
}

#[test]
fn a_long_stream_warns_of_the_pair_that_it_cannot_check() {
    let text = Sound.record("register");
    let folder = folder(&[("short", &text), ("long", &padded(&text))]);
    let codes =
        ["short", "long"].map(|name| run(&folder, &format!("monitor -m writes-follow-reads {name}")).code);
    assert_eq!(codes, [0, 4]);
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: follows long streams")]
fn a_stream_whose_lines_are_forgotten_gets_the_warnings_of_its_file() {
    let sound = ["linearizable", "causal"].map(|model| (Sound, model));

    for (harness, model) in BROKEN.map(|(harness, model, ..)| (harness, model)).into_iter().chain(sound) {
        let text = harness.record("register");
        let folder = folder(&[("file", &text), ("stream", &padded(&text))]);

        let [file, stream] = ["check file", "monitor stream"].map(|command| {
            objects(&run(&folder, &format!("{command} -m {model} --format jsonl")).out).remove(0)
        });
        assert!(stream["verdict"] == "consistent" && stream.get("certificate").is_none(), "{stream}");
        assert_eq!(stream["warnings"], file["warnings"], "{harness:?}");
    }
}

#[test]
fn typed_calls_are_tested_too() {
    for (reader, code) in [("ann", 0), ("bob", 4)] {
        let mut log = Log::<Registers<String, u64>>::new();
        let write = log.invoke("ann", RegistersOp::write("x", 1), 0);
        log.ok(write, RegistersRet::Written, 1);
        let read = log.invoke(reader, RegistersOp::read("x"), 2);
        log.ok(read, RegistersRet::read(Some(1)), 3);
        let calls = log.finish();

        for model in [Model::Sequential, Model::Causal] {
            let check = Check::new(model);
            assert_eq!(check.calls(&calls, &Registers::new()).exit_code(), code, "{model}");
            check.allow(WarningKind::Untested).calls(&calls, &Registers::new()).assert_ok();
        }
    }
}

#[test]
#[ignore = "slow: it fills a whole window"]
fn a_test_is_found_across_a_long_history() {
    const KEYS: usize = 140_000;
    let mut load = String::from("process,f,key,value\n1,write,x,1\n2,read,x,1\n");
    (0..KEYS).for_each(|key| writeln!(load, "1,write,{key},1").unwrap());

    // The last reads are of keys that a sample of the load leaves out.
    let late = format!("2,read,{},1\n2,read,{},1", KEYS - 1, KEYS - 2);
    let unrelated = format!("2,read,{},1\n3,read,{},1", KEYS - 1, KEYS - 2);
    for (end, code) in [("2,read,x,1", 0), ("3,read,x,1", 4), (&late, 0), (&unrelated, 4)] {
        let report = Check::new(Model::Fifo).bytes(format!("{load}{end}\n"));
        assert_eq!(report.exit_code(), code, "{report}");
        assert!(!report.to_string().contains("sample"), "{report}");
    }
}

#[test]
fn a_profile_marks_the_models_that_it_has_not_tested() {
    let folder =
        folder(&[("apart", &ProcessPerRequest.record("register")), ("refused", &Refused.record("register"))]);

    let results = objects(&run(&folder, "profile apart --format jsonl").out);
    let of = |model: &str| {
        results.iter().find(|result| result["model"] == model).unwrap()["hardly_tested"].clone()
    };
    assert_eq!([of("linearizable"), of("causal")], [Value::Null, json!(true)]);

    let matrix = said(&run(&folder, "profile -q apart refused"));
    assert!(matrix.contains("apart ✓ △ △ △") && matrix.contains("refused △ △ △ △"), "{matrix}");
    assert_eq!(
        ["apart", "refused"].map(|name| run(&folder, &format!("profile --deny-warnings {name}")).code),
        [0, 4]
    );
}

#[test]
fn every_format_names_the_warning() {
    let folder = folder(&[("broken", &Refused.record("register")), ("sound", &Sound.record("register"))]);

    for format in ["human", "human -q", "json", "junit", "github", "markdown", "html", "csv"] {
        for inputs in ["broken", "broken sound", "broken sound --deny-warnings"] {
            let ran = run(&folder, &format!("check {inputs} --format {format}"));
            assert!(ran.out.contains("untested"), "{format}, {inputs}: {}", ran.out);
        }
    }
}
