//! What else judges a history: `monitor`, built-in data types as definitions, and typed calls in Rust. Each must say what `check` says.

use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::sync::Mutex;
use tribunal::checker::verdict::Verdict;
use tribunal::spec::Registers;
use tribunal::{Calls, Limits, Model, check};
use tribunal_definitions::differences::{Differences, cases};
use tribunal_definitions::generate::{Random, SPECS, history};

/// Runs the program, and gives its exit code and what it printed.
fn run(args: &[&str], input: &str) -> (i32, String) {
    let (mut output, mut errors) = (Vec::new(), Vec::new());
    let input = std::io::Cursor::new(input.as_bytes().to_vec());
    let args = ["tribunal"].iter().chain(args);
    let code = tribunal::cli::run(args, input, &mut output, &mut errors);
    (code, String::from_utf8([output, errors].concat()).expect("it prints text"))
}

/// Models of transactions that share what they find out about a history, each asked again and again on all cores.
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
    assert!((0..cases(200)).into_par_iter().map(judge).all(|again| again == first));
}

/// Does something with each of many random histories.
fn each(shares: u64, judge: &(dyn Fn(&str, &str) + Sync)) {
    (0..cases(200).div_ceil(shares)).into_par_iter().for_each(|seed| {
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
            // One that took no time ends behind its start.
            events.push(((end, if end == start { 1 } else { 0 }, place), answer));
        }
    }
    events.sort_by_key(|event| event.0);
    [header].into_iter().chain(events.into_iter().map(|event| event.1.to_string())).collect()
}

#[test]
fn monitor_says_what_check_says_at_every_event() {
    let differences = Differences::default();
    each(10, &|spec, text| {
        let events = events(text);
        for model in ["linearizable", "sequential"] {
            for until in 2..=events.len() {
                let text = events[..until].join("\n") + "\n";
                let (whole, _) = run(&["check", "-q", "-m", model, "-"], &text);
                let (followed, said) = run(&["monitor", "-m", model, "-"], &text);
                // What only the whole history tells is refused; and what is violated stays so, whatever comes then.
                if whole == 2 || followed == 2 && said.contains("checked as it comes") {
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
    each(4, &|spec, text| {
        let Some(file) = sources.get(spec) else { return };
        // A definition is about plain calls (docs/own-types.md).
        let more = ["versions", "level", "mode", "until", "drain", "permits", "fence", "flush", "sync"];
        let has_locks = *spec == *"register" && text.contains("\"lock\"");
        if more.iter().any(|member| text.contains(&format!("\"{member}\"")))
            || *spec == *"counter" && text.contains("\"result\"")
            || has_locks
        {
            return;
        }
        let (built_in, _) = run(&["check", "-q", "-"], text);
        let (defined, said) = run(&["check", "--spec", file, "-"], text);
        // Whether a result could have been wrong is not known of an own type.
        if defined % 4 != built_in % 4 {
            let said: String = said.chars().take(100).filter(|letter| !letter.is_numeric()).collect();
            differences.add(format!("{spec} as a definition: {defined}, not {built_in}: {said}"), text);
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
fn typed_calls_get_the_same_verdicts() {
    let folder = tempfile::tempdir().expect("a folder");
    let differences = Differences::default();
    let judged = Mutex::new(0);
    each(1, &|spec, text| {
        // A typed store holds nothing at first, each of its reads has a result, and nothing ends by itself.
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
                Ok(Verdict::Consistent(_)) => 0,
                Ok(Verdict::Violated(_)) => 1,
                Ok(Verdict::Unknown(_)) => 3,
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
