//! Other ways to check a history: `monitor`, built-in data types as definitions, and typed calls in Rust. Each must agree with
//! `check`.

use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::sync::Mutex;
use tribunal::spec::Registers;
use tribunal::testing::{Limits, check};
use tribunal::{Calls, Model};
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation};
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, SPECS, history, longer};
use tribunal_definitions::named::NAMED;
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

/// Runs the program, and gives its exit code and what it printed.
pub(crate) fn run(args: &[&str], input: &str) -> (i32, String) {
    let (mut output, mut errors) = (Vec::new(), Vec::new());
    let input = std::io::Cursor::new(input.as_bytes().to_vec());
    let args = ["tribunal"].iter().chain(args);
    let code = tribunal_cli::run(args, input, &mut output, &mut errors);
    (code, String::from_utf8([output, errors].concat()).expect("it prints text"))
}

/// Models of transactions share their findings about a history. Each is checked again and again on all cores.
#[test]
fn models_side_by_side_say_the_same_each_time() {
    let history = r#"{"tribunal":1,"versions":true}
{"process":0,"f":"txn","value":[["w","x",1]],"start":1,"end":2,"version":2}
{"process":1,"f":"txn","value":[["w","x",2]],"start":3,"end":4,"version":1}
{"process":2,"f":"txn","value":[["r","x",2]],"start":5,"end":6}
"#;
    let levels = "strict-serializable,serializable,snapshot-isolation,strong-snapshot-isolation,prefix-consistency,read-atomic,\
                  strong-session-serializable,strong-read-atomic,read-committed,transactional-causal,repeatable-read,\
                  strong-transactional-causal,parallel-snapshot-isolation,monotonic-atomic-view";
    let judge = |_| {
        let (_, said) = run(&["check", "--format", "jsonl", "-m", levels, "-"], history);
        let results = said.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        results.map(|result| format!("{} {}", result["model"], result["verdict"])).collect::<Vec<_>>()
    };
    let first = judge(0);
    assert_eq!(first.len(), 14);
    assert!(first[0].contains("violated"), "{first:?}");
    assert!((0..cases(5, 200)).into_par_iter().map(judge).all(|again| again == first));
}

/// Does something with each of many random histories.
fn each(seeds: u64, judge: &(dyn Fn(&str, &str) + Sync)) {
    (0..seeds).into_par_iter().for_each(|seed| {
        for (at, spec) in SPECS.iter().enumerate() {
            judge(spec, &history(&mut Random(seed << 8 | at as u64), spec));
        }
    });
}

/// The history as calls and answers, in the order in which they came.
fn events(text: &str) -> Vec<String> {
    let mut lines = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("it is JSON"));
    let header = lines.next().expect("a header").to_string();
    let mut events = Vec::new();
    for (place, line) in lines.enumerate() {
        let (start, end) = (line["start"].as_i64(), line["end"].as_i64());
        let Some(start) = start else {
            events.push(((line["time"].as_i64().unwrap_or(0), 1, place), line));
            continue;
        };
        let mut call = line.clone();
        for member in ["start", "end", "outcome", "ok", "result", "version", "fence"] {
            call.as_object_mut().expect("a line").remove(member);
        }
        let asks = !["read", "dequeue", "pop", "poll", "generate", "keys", "drain"]
            .contains(&line["f"].as_str().unwrap_or(""));
        if !asks {
            call["value"] = Value::Null;
        }
        let mut answer = line.clone();
        answer
            .as_object_mut()
            .expect("a line")
            .retain(|member, _| !["start", "end", "outcome"].contains(&&**member));
        call["type"] = json!("invoke");
        answer["type"] = line.get("outcome").cloned().unwrap_or(json!("ok"));
        events.push(((start, 1, place), call));
        if let Some(end) = end {
            // An operation that took no time still ends after its start.
            events.push(((end, if end == start { 1 } else { 0 }, place), answer));
        }
    }
    events.sort_by_key(|event| event.0);
    [header].into_iter().chain(events.into_iter().map(|event| event.1.to_string())).collect()
}

#[test]
fn monitor_says_what_check_says_at_every_event() {
    let differences = Differences::default();
    each(cases::<u64>(10, 200).div_ceil(10), &|spec, text| {
        let events = events(text);
        for model in ["linearizable", "sequential"] {
            for until in 2..=events.len() {
                let text = events[..until].join("\n") + "\n";
                let (whole, _) = run(&["check", "-q", "-m", model, "-"], &text);
                let (followed, said) = run(&["monitor", "-m", model, "-"], &text);
                // Input that needs the whole history is refused. A violated history stays violated, whatever comes later.
                if whole == 2
                    || followed == 2 && said.contains("checked as it comes") && !NAMED.contains(&spec)
                {
                    break;
                }
                if whole != followed {
                    let said: String = said.chars().take(100).filter(|letter| !letter.is_numeric()).collect();
                    differences
                        .add(format!("{spec}, monitor -m {model}: {followed}, not {whole}: {said}"), &text);
                    break;
                }
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn a_built_in_type_printed_as_a_definition_says_the_same() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut sources = BTreeMap::new();
    for spec in SPECS {
        let (code, source) = run(&["specs", "--source", spec], "");
        if code == 0 {
            let file = folder.path().join(format!("{spec}.rhai"));
            fs::write(&file, source).expect("it can be written");
            sources.insert(*spec, file.to_string_lossy().into_owned());
        }
    }
    assert!(sources.len() > 8);
    let differences = Differences::default();
    each(cases::<u64>(20, 200).div_ceil(4), &|spec, text| {
        let Some(file) = sources.get(spec) else { return };
        // A definition is about plain calls (docs/data-types.md#user-defined-types).
        let more = ["versions", "level", "mode", "until", "drain", "permits", "fence", "flush", "sync"];
        let has_locks = *spec == *"register" && text.contains("\"lock\"");
        if !NAMED.contains(&spec) && more.iter().any(|member| text.contains(&format!("\"{member}\"")))
            || *spec == *"counter" && text.contains("\"result\"")
            || has_locks
        {
            return;
        }
        let (built_in, _) = run(&["check", "-q", "-"], text);
        let (defined, said) = run(&["check", "--spec", file, "-"], text);
        // For a user-defined type, it is not known whether a result could have been wrong.
        if defined % 4 != built_in % 4 {
            let said: String = said.chars().take(100).filter(|letter| !letter.is_numeric()).collect();
            differences.add(format!("{spec} as a definition: {defined}, not {built_in}: {said}"), text);
        }
    });
    differences.tell(|_, text| text.to_owned());
}

/// A certificate that only claims a violation. The verifier must find out by itself whether that is true.
#[test]
fn the_verifier_confirms_exactly_the_violations_of_calls_by_name() {
    let claim = Certificate::Refutation(Refutation::Core {
        operations: vec![],
        pending: vec![],
        stuck: None,
        longest: vec![],
        exhausted: true,
    });
    let (differences, counts) = (Differences::default(), Mutex::new([0; 3]));
    (0..cases(10, 100)).into_par_iter().for_each(|seed| {
        for (at, spec) in NAMED.iter().enumerate() {
            let random = &mut Random(seed << 8 | at as u64);
            let is_long = seed % 4 == 0;
            let text = if is_long { longer(random, spec) } else { history(random, spec) };
            let Ok(read) =
                read_bytes(text.as_bytes(), "case", &ReadOptions::new()).unwrap().remove(0).history
            else {
                continue;
            };
            for name in ["linearizable", "strict", "strict-linearizable", "durable-linearizable"] {
                // A history that is too long for the definition is compared with the engine.
                let holds = match is_long {
                    true => Some(run(&["check", "-q", "-m", name, "-"], &text).0)
                        .filter(|&code| code != 2)
                        .map(|code| code != 1),
                    false => satisfies(&History::read(&text), name),
                };
                let (model, kind) = (Model::from_name(name).unwrap(), SpecKind::from_name(spec).unwrap());
                let (Some(holds), Ok(found)) =
                    (holds, verify(&read, model, kind, &claim, &VerifyOptions::default()))
                else {
                    continue;
                };
                match (found, holds) {
                    (Verification::Verified, false) => counts.lock().unwrap()[0] += 1,
                    (Verification::Refuted(_), true) => counts.lock().unwrap()[1] += 1,
                    (Verification::Unverified(why), _) if why.contains("by itself") => {
                        counts.lock().unwrap()[2] += u64::from(!holds);
                    }
                    (found, _) => differences.add(format!("{spec}, {name} is {holds}: {found:?}"), &text),
                }
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
    let [confirmed, refuted, missed] = counts.into_inner().unwrap();
    assert!(confirmed > 100 && refuted > 100 && 10 * missed < confirmed, "{confirmed} {refuted} {missed}");
}

#[test]
fn generated_calls_by_name_are_what_they_claim() {
    let differences = Differences::default();
    NAMED.par_iter().for_each(|spec| {
        let mut planted = 0;
        for seed in 0..cases(8, 20) {
            for model in ["linearizable", "sequential", "strict"]
                .into_iter()
                .filter(|&model| (*spec, model) != ("barrier", "strict"))
            {
                let (operations, more) = (
                    if *spec == "barrier" { 4 } else { 7 },
                    ["", "-k 2", "--info 0.2 --fail 0.1", "--values 2"],
                );
                let args = format!(
                    "generate --spec {spec} -m {model} -n {operations} -p 3 --seed {seed} {}",
                    more[seed as usize % 4]
                );
                for plant in ["", "--violation thin-air"] {
                    let (code, said) =
                        run(&format!("{args} {plant}").split_whitespace().collect::<Vec<_>>(), "");
                    if code == 2 && said.contains("no place") {
                        continue;
                    }
                    // The definition reads a call that waits as one line.
                    let lines =
                        said.lines().filter(|line| line.starts_with('{') && !line.contains("\"leave\""));
                    let text: String =
                        lines.map(|line| line.replace("\"arrive\"", "\"await\"") + "\n").collect();
                    planted += u64::from(!plant.is_empty());
                    // The definitions of these types know only texts as keys, and only a few tags.
                    let holds = match ["tagged-register", "map", "ordered-map", "hash", "ordered-set"]
                        .contains(spec)
                    {
                        true => Some(run(&["check", "-q", "-m", model, "-"], &text).0)
                            .filter(|&code| code != 2)
                            .map(|code| code != 1),
                        false => satisfies(&History::read(&text), model),
                    };
                    if code != 0 || holds != Some(plant.is_empty()) {
                        differences.add(format!("{spec} -m {model} {plant}"), &said);
                    }
                }
            }
        }
        assert!(planted > cases(8, 20), "{spec}: {planted}");
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn typed_calls_get_the_same_verdicts() {
    let folder = tempfile::tempdir().expect("a folder");
    let differences = Differences::default();
    let judged = Mutex::new(0);
    each(cases(200, 200), &|spec, text| {
        // A typed store starts empty, each of its reads has a result, and nothing expires.
        let is_read =
            |line: &str| line.contains("\"read\"") && !line.contains("\"value\"") && !line.contains("info");
        let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
        let differs = has(&["\"initial", "sparse", "\"until", "\"lock", "flush", "sync"]);
        if spec != "register" || differs || text.lines().any(is_read) {
            return;
        }
        let file = folder.path().join(format!("{:?}.jsonl", std::thread::current().id()));
        fs::write(&file, text).expect("it can be written");
        let Ok(calls) = Calls::<Registers<String, i64>>::open(&file) else { return };
        for name in ["linearizable", "sequential", "causal", "strict-linearizable", "durable-linearizable"] {
            let model = Model::from_name(name).expect("a model");
            let (code, _) = run(&["check", "-q", "-m", name, "-"], text);
            let typed = match check(&calls, &Registers::new(), model, &Limits::default()) {
                Ok(Decision::Consistent(_)) => 0,
                Ok(Decision::Violated(_)) => 1,
                Ok(Decision::Unknown(_)) => 3,
                Err(_) => 2,
            };
            *judged.lock().unwrap() += 1;
            if typed != code && (typed, code) != (0, 4) {
                differences.add(format!("typed calls, {name}: {typed}, not {code}"), text);
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
    assert!(judged.into_inner().unwrap() > 50);
}
