//! Histories in which the complete searches are lost. The generator knows the verdict, and the verifier checks the evidence.

use rayon::prelude::*;
use serde_json::{Value, json};
use tribunal::Model;
use tribunal_checker::certificate::Certificate;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::History;
use tribunal_checker::limits::Procedures;
use tribunal_checker::verdict::Decision;
use tribunal_definitions::generate::Random;
use tribunal_formats::{ReadOptions, read_bytes};

pub(super) fn generated(options: &str) -> Vec<Value> {
    let (mut text, mut errors) = (Vec::new(), Vec::new());
    let args = ["tribunal", "generate"].into_iter().chain(options.split(' '));
    let code = tribunal_cli::run(args, std::io::empty(), &mut text, &mut errors);
    assert_eq!(code, 0, "{options}: {}", String::from_utf8_lossy(&errors));
    serde_json::Deserializer::from_slice(&text).into_iter().map(Result::unwrap).collect()
}

pub(super) fn history(lines: &[Value]) -> History {
    read(&lines.iter().map(Value::to_string).collect::<Vec<_>>().join("\n"))
}

fn read(text: &str) -> History {
    read_bytes(text.as_bytes(), "case", &ReadOptions::new()).unwrap().remove(0).history.unwrap()
}

/// Whether a model holds. The procedure must have an answer, and the evidence must be verified.
pub(super) fn holds(name: &str, history: &History, model: &str, procedure: &str) -> bool {
    let model = Model::from_name(model).unwrap();
    let (mut options, procedures) = (Options::default(), Procedures::without(Vec::new()));
    options.limits.memory = Some(1 << 25);
    let judgement = procedures.during(|| check(history, model, &options)).unwrap();
    let certificate = match judgement.verdict {
        Decision::Consistent(witness) => Certificate::Witness(witness),
        Decision::Violated(refutation) => Certificate::Refutation(refutation),
        Decision::Unknown(unknown) => panic!("{name}, {model}: {unknown:?}"),
    };
    let verified = verify(history, model, judgement.spec, &certificate, &VerifyOptions::default());
    assert_eq!(verified, Ok(Verification::Verified), "{name}, {model}");
    assert!(
        procedures.asked().iter().any(|asked| asked.name == procedure && asked.answers > 0),
        "{name}, {model}"
    );
    matches!(certificate, Certificate::Witness(_))
}

#[test]
#[ignore = "slow: checks hard histories"]
fn few_values_and_many_clients() {
    let cases = [
        ("-n 3000 -p 40 --values 5 --cas 0.3 --mismatches --info 0.1", "linearizable", "sweep"),
        ("-n 70000 -p 20 --values 5 --cas 0.1 --info 0.02", "linearizable", "sweep"),
        ("-n 70000 -p 15 --values 5 --violation stale-read", "linearizable", "sweep"),
        ("-n 300 -p 15 -k 4 --values 5 --cas 0.2 --untimed", "sequential", "local-search"),
        ("-n 300 -p 15 --spec queue --values 5 --info 0.02 --untimed", "sequential", "local-search"),
        ("-n 300 -p 10 --spec stack --untimed", "sequential", "local-search"),
        ("-n 300 -p 10 --spec set --untimed", "sequential", "local-search"),
        ("-n 300 -p 10 --spec append-list --untimed", "sequential", "beam-search"),
        ("-n 500 -p 23 --spec append-list --values 5 --info 0.05 --untimed", "sequential", "local-search"),
        ("-n 300 -p 15 --spec priority-queue --untimed", "sequential", "local-search"),
        ("-n 5000 -p 10 --spec priority-queue --values 5", "linearizable", "pairing"),
        ("-n 3000 -p 40 --spec queue --values 5 --info 0.05", "linearizable", "pairing"),
        ("-n 3000 -p 30 --spec priority-queue --values 5 --info 0.02", "linearizable", "pairing"),
        ("-n 10000 -p 10 --spec bag --values 10 --info 0.02", "linearizable", "pairing"),
        ("-n 3000 -p 10 --spec bag --values 200 --info 0.02", "linearizable", "pairing"),
        ("-n 3000 -p 4 --spec stack --values 20 --info 0.1 --seed 2", "linearizable", "pairing"),
        ("-n 5000 -p 10 --spec stack --info 0.02 --seed 3", "linearizable", "direct-stack"),
        ("-n 2000 -p 30 --spec append-list --values 5 --info 0.02", "linearizable", "direct-list"),
        ("-n 300 -p 30 --spec stack --values 5 --info 0.02", "linearizable", "local-search"),
        (
            "-n 300 -p 10 --spec queue -m sequential --violation swapped-removals",
            "sequential",
            "forced-orders",
        ),
        (
            "-n 300 -p 15 -k 5 --values 4 --info 0.05 -m strict-serializable",
            "strict-serializable",
            "local-search",
        ),
        ("-n 300 -p 15 -k 5 --values 4 --info 0.05 -m serializable", "snapshot-isolation", "local-search"),
    ];
    cases.par_iter().for_each(|(options, model, procedure)| {
        let mut lines = generated(options);
        if options.contains("--untimed") {
            // The order of the lines would give the solution away.
            lines.sort_by_key(|line| line["process"].as_i64());
        }
        assert_eq!(
            holds(options, &history(&lines), model, procedure),
            !options.contains("--violation"),
            "{options}"
        );
    });
}

/// As in tests of etcd. A rare pattern that the sweep misses is in every long history, and no other procedure gets through those.
#[test]
fn a_sweep_finds_the_order_beside_compare_and_set_and_unknown_outcomes() {
    let kinds = [
        "--values 30 --cas 0.7 --mismatches",
        "--values 1000 --cas 0.3 --mismatches",
        "--values 1000 --cas 0.7",
    ];
    (0..3 * tribunal_tiers::cases::<usize>(1, 12)).into_par_iter().for_each(|case| {
        let options = format!("-n 5000 -p 5 --info 0.05 {} --seed {}", kinds[case % 3], 1 + case / 3);
        assert!(holds(&options, &history(&generated(&options)), "linearizable", "sweep"));
    });
}

#[test]
fn a_bank_with_unknown_outcomes_at_several_levels() {
    // As Jepsen records it, so the first balances are not known. EDN needs no commas.
    let mut events = Vec::new();
    for line in &generated("-n 600 -p 12 --spec bank --info 0.05")[1..] {
        let (function, start) = (line["f"].as_str().unwrap(), line["start"].as_i64().unwrap());
        let colon = if function == "transfer" { ":" } else { "" };
        let value = line["value"].as_object().map_or("nil".into(), |map| {
            let pairs: Vec<String> = map.iter().map(|(key, value)| format!("{colon}{key} {value}")).collect();
            format!("{{{}}}", pairs.join(" "))
        });
        let call = (start, "invoke", if function == "read" { "nil" } else { &value });
        let answer =
            (line["end"].as_i64().unwrap_or(start), line["outcome"].as_str().unwrap_or("ok"), &*value);
        for (time, kind, value) in [call, answer] {
            events.push((
                time,
                format!(
                    "{{:type :{kind} :f :{function} :value {value} :process {} :time {time}}}\n",
                    line["process"]
                ),
            ));
        }
    }
    events.sort_by_key(|event| event.0);
    let bank = read(&events.into_iter().map(|event| event.1).collect::<String>());
    ["strict-serializable", "snapshot-isolation", "read-committed"]
        .par_iter()
        .for_each(|level| assert!(holds("bank", &bank, level, "beam-search")));
}

/// Operations of 200 clients. Each takes effect at its own instant, somewhere in an interval that overlaps hundreds of others.
fn crowd(length: i64, mut operation: impl FnMut(i64, &mut Random) -> Value) -> Vec<Value> {
    let mut random = Random(1);
    let mut line = |instant: i64| {
        let mut line = operation(instant, &mut random);
        line["process"] = json!(instant % 200);
        line["start"] = json!(1000 + instant - random.below(100));
        line["end"] = json!(1001 + instant + random.below(99));
        line
    };
    (0..length).map(&mut line).collect()
}

#[test]
#[ignore = "slow: checks hard histories"]
fn many_small_banks_are_decided_one_by_one() {
    for loses in [false, true] {
        let mut balances = [100; 3];
        let mut lines = crowd(2000, |instant, random| {
            let (bank, from, amount) = (instant / 20, random.below(3) as usize, 1 + random.below(9));
            if instant % 20 == 0 {
                balances = [100; 3];
            }
            let account = |account: usize| format!("{bank}/{}", account % 3);
            if instant % 2 == 1 {
                let reads: Vec<Value> = (0..3).map(|own| json!(["r", account(own), balances[own]])).collect();
                return json!({"f": "txn", "value": reads});
            }
            (balances[from], balances[(from + 1) % 3]) =
                (balances[from] - amount, balances[(from + 1) % 3] + amount);
            json!({"f": "txn", "value": [["inc", account(from), -amount], ["inc", account(from + 1), amount]]})
        });

        // Long after its transfers, one bank has its opening balances again.
        let opening = json!([["r", "7/0", 100], ["r", "7/1", 100], ["r", "7/2", 100]]);
        lines.extend(
            loses.then(|| json!({"process": 0, "f": "txn", "value": opening, "start": 9000, "end": 9001})),
        );
        lines.insert(0, json!({"tribunal": 1, "initial": 100}));

        for level in ["strict-serializable", "strong-snapshot-isolation"] {
            assert_eq!(holds("banks", &history(&lines), level, "subset-search"), !loses);
        }
    }
}

#[test]
fn a_counter_whose_increments_all_lost_their_answers_needs_no_search() {
    let amounts = (0..40).map(|client| 50_000 + 3 * client);
    let sum: i64 = amounts.clone().step_by(2).sum();
    let increment =
        |amount| json!({"process": amount, "f": "inc", "value": amount, "start": 0, "outcome": "info"});

    let mut lines: Vec<Value> = amounts.map(increment).collect();
    lines.push(json!({"process": 0, "f": "read", "value": sum, "start": 5, "end": 6}));
    assert!(holds("outage", &history(&lines), "linearizable", "direct-counter"));
}

#[test]
fn a_long_deque_whose_lost_pops_took_values_needs_no_search() {
    let (mut random, mut held) = (Random(1), std::collections::VecDeque::new());
    let line = |instant: i64| {
        let (start, end) = (10 * instant - random.below(25), 10 * instant + 1 + random.below(25));
        let mut line = json!({"process": instant, "start": 100 + start});
        if instant < 100 || random.chance(50) {
            held.push_back(instant);
            (line["f"], line["value"], line["result"]) =
                (json!("push-back"), json!(instant), json!(held.len()));
        } else if instant % 97 == 0 {
            held.pop_front();
            (line["f"], line["outcome"]) = (json!("pop-front"), json!("info"));
            return line;
        } else {
            (line["f"], line["result"]) = (json!("pop-front"), json!(held.pop_front()));
        }
        line["end"] = json!(100 + end);
        line
    };
    let mut lines: Vec<Value> = (0..1500).map(line).collect();
    lines.insert(0, json!({"tribunal": 1, "spec": "deque"}));

    assert!(lines.iter().filter(|line| line["outcome"] == "info").count() > 2);
    assert!(holds("deque", &history(&lines), "linearizable", "direct-deque"));
}

#[test]
fn blind_writes_of_a_crowd_are_ordered_in_real_time() {
    let mut values = std::collections::HashMap::new();
    let lines = crowd(2000, |instant, random| {
        let step = |step: i64| {
            let key = instant / 40 * 2 + random.below(2);
            if random.chance(50) {
                return json!(["r", key, values.get(&key)]);
            }
            values.insert(key, 4 * instant + step);
            json!(["w", key, 4 * instant + step])
        };
        json!({"f": "txn", "value": (0..3).map(step).collect::<Vec<_>>()})
    });

    for level in ["strict-serializable", "snapshot-isolation"] {
        assert!(holds("crowd", &history(&lines), level, "search-of-transactions"));
    }
}

#[test]
fn versions_give_the_order_of_a_store_whose_reads_lag() {
    // For each instant, the value and the version of each key.
    let (mut past, mut seen) = (vec![[(0, 0); 3]], [0; 200]);
    let mut lines = crowd(3000, |instant, random| {
        let (key, value, seen) =
            (random.below(3) as usize, random.below(40), &mut seen[instant as usize % 200]);
        if random.chance(50) {
            *seen += random.below((past.len() - *seen) as i64) as usize;
            let (value, version) = past[*seen][key];
            return json!({"f": "read", "key": key, "value": value, "version": version});
        }

        let mut state = past[past.len() - 1];
        state[key] = (value, state[key].1 + 1);
        *seen = past.len();
        past.push(state);
        json!({"f": "write", "key": key, "value": value, "version": state[key].1})
    });

    // The last write of some clients has no answer.
    for line in lines.iter_mut().skip(2800).step_by(7).filter(|line| line["f"] == "write") {
        *line = json!({"process": line["process"], "f": "write", "key": line["key"], "value": line["value"], "start": line["start"], "outcome": "info"});
    }
    lines.insert(0, json!({"tribunal": 1, "initial": 0, "versions": true}));
    assert!(holds("replicas", &history(&lines), "sequential", "version-graph"));
}

/// The threads try several guesses side by side.
#[test]
fn the_order_that_is_found_does_not_depend_on_the_threads() {
    let history = history(&generated("-n 300 -p 15 -k 4 --values 5 --cas 0.2 -m sequential"));
    let verdicts = [1, 4].map(|threads| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let procedures = Procedures::without(vec!["linearization".into()]);
        let verdict =
            pool.install(|| procedures.during(|| check(&history, Model::Sequential, &Options::default())));
        assert!(procedures.asked().iter().any(|asked| asked.name == "local-search" && asked.answers > 0));
        verdict.unwrap().verdict
    });
    assert_eq!(verdicts[0], verdicts[1]);
}

/// Two removals or appends exchange their values, which often makes a violation.
#[test]
#[ignore = "slow: checks hard histories"]
fn repeated_values_get_the_verdict_of_the_complete_search() {
    // The options, the function, the procedure that is left out, and the one that is tested.
    let kinds = [
        ("priority-queue -n 300 -p 8", "poll", "direct-priority-queue", "pairing"),
        ("priority-queue -n 200 -p 5 --info 0.02", "poll", "direct-priority-queue", "pairing"),
        ("bag -n 200 -p 5 --info 0.02", "dequeue", "direct-bag", "pairing"),
        ("queue -n 160 -p 4 --info 0.02", "dequeue", "direct-queue", "pairing"),
        ("stack -n 160 -p 3 --info 0.03", "pop", "direct-stack", "pairing"),
        ("append-list -n 200 -p 4 --info 0.02", "append", "direct-list", "direct-list"),
    ];
    for (options, function, direct, tested) in kinds {
        let verdict = |seed: usize| {
            let mut lines = generated(&format!("--spec {options} --values 3 --seed {seed}"));
            let has_value = |at: &usize| lines[*at]["f"] == function && lines[*at].get("value").is_some();
            let places: Vec<usize> = (0..lines.len()).filter(has_value).collect();
            let (a, b) = (places[seed % 50], places[seed % 50 + 1 + seed % 9]);
            (lines[a]["value"], lines[b]["value"]) = (lines[b]["value"].clone(), lines[a]["value"].clone());
            let (history, mut limited) = (history(&lines), Options::default());
            limited.limits.memory = Some(1 << 24);
            let [with, without] = [vec![], vec![direct.into(), "ties".into()]].map(Procedures::without);
            let [found, expected] = [&with, &without].map(|procedures| {
                procedures.during(|| check(&history, Model::Linearizable, &limited)).unwrap()
            });
            let holds = match (found.verdict, expected.verdict) {
                (Decision::Consistent(witness), Decision::Consistent(_) | Decision::Unknown(_)) => {
                    let certificate = Certificate::Witness(witness);
                    let verified =
                        verify(&history, found.model, found.spec, &certificate, &VerifyOptions::default());
                    assert_eq!(verified, Ok(Verification::Verified), "{options} {seed}");
                    true
                }
                (Decision::Violated(_), Decision::Violated(_)) => false,
                (_, Decision::Unknown(_)) => return None,
                differing => panic!("{options} {seed}: {differing:?}"),
            };
            Some((holds, with.asked().iter().any(|asked| asked.name == tested && asked.answers > 0)))
        };
        let seeds = 0..tribunal_tiers::cases(40, 40);
        let verdicts: Vec<_> = seeds.into_par_iter().filter_map(verdict).collect();
        assert!(
            verdicts.contains(&(true, true)) && verdicts.iter().any(|one| !one.0),
            "{options}: {verdicts:?}"
        );
    }
}

/// Many values are inside, but each of them is also taken around that time.
#[test]
#[ignore = "slow: checks hard histories"]
fn a_wrong_empty_answer_is_found_by_counting_and_explained() {
    ["queue", "stack", "priority-queue", "bag"].par_iter().for_each(|spec| {
        let mut lines = generated(&format!("-n 3000 -p 40 --values 5 --spec {spec}"));
        let is_put = |line: &Value| ["enqueue", "push", "insert"].iter().any(|put| line["f"] == *put);
        let mut inside = 0;
        let depths = (1..lines.len()).map(|at| {
            inside += if is_put(&lines[at]) { 1 } else { -i32::from(!lines[at]["value"].is_null()) };
            (!is_put(&lines[at]), inside, at)
        });
        let (_, _, deepest) = depths.max().unwrap();
        lines[deepest]["value"] = Value::Null;
        let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let (mut report, args) = (Vec::new(), ["tribunal", "check", "--memory", "256MB", "-"]);
        let code = tribunal_cli::run(args, std::io::Cursor::new(text), &mut report, &mut Vec::new());
        let report = String::from_utf8(report).unwrap();
        assert!(
            code == 1 && report.contains("empty, but") && report.contains("was in it"),
            "{spec}: {report}"
        );
    });
}

#[test]
fn an_unknown_result_says_what_to_record() {
    let notes = |generate: &str, memory| {
        let mut options = Options::default();
        options.limits.memory = memory;
        let notes = check(&history(&generated(generate)), Model::Sequential, &options).unwrap().notes;
        Vec::from_iter(notes.iter().map(ToString::to_string)).join("\n")
    };
    let repeated = notes("-n 100 --spec queue --values 3", Some(1));
    assert!(repeated.contains("values repeat") && !repeated.contains("no times"), "{repeated}");
    let untimed = notes("-n 100 --spec queue --untimed", Some(1));
    assert!(!untimed.contains("values repeat") && untimed.contains("no times"), "{untimed}");
    assert_eq!(notes("-n 100 --spec queue --values 3", None), "");
    let lost = notes("-n 200 -p 30 --spec queue --values 3 --info 0.1", Some(1));
    for cause in ["a removal of unknown outcome", "many operations overlap"] {
        assert!(lost.contains(cause) && !repeated.contains(cause), "{cause}: {lost}");
    }
    assert!(notes("-n 100 --spec set --values 3 --untimed", Some(1)).contains("values repeat"));
}

/// Long histories of each named type in which two late answers are exchanged. They are too long to be enumerated, so the complete search
/// gives the expected verdict, and the verifier checks each order.
#[test]
#[ignore = "slow: checks hard histories"]
fn long_histories_of_named_types_agree_with_the_complete_search() {
    let named = tribunal_definitions::named::NAMED;
    let cases: Vec<_> = named
        .iter()
        .flat_map(|spec| (0..tribunal_tiers::cases(4, 4)).map(move |seed| (spec, seed)))
        .collect();
    let verdict = |&(spec, seed): &(&&str, u64)| {
        let options = format!("-n 400 -p 4 --spec {spec} --seed {seed}");
        let mut lines = generated(&options);
        let is_late = |&at: &usize| at > 300 + seed as usize % 50 && !lines[at]["result"].is_null();
        let late: Vec<usize> = (0..lines.len()).filter(is_late).collect();
        let differs =
            |a: usize, b: usize| lines[a]["f"] == lines[b]["f"] && lines[a]["result"] != lines[b]["result"];
        let pair = late.iter().find_map(|&a| Some((a, *late.iter().find(|&&b| differs(a, b))?)));
        if let Some((a, b)) = pair.filter(|_| seed % 4 > 0) {
            (lines[a]["result"], lines[b]["result"]) =
                (lines[b]["result"].clone(), lines[a]["result"].clone());
        }
        let (history, mut limited) = (history(&lines), Options::default());
        limited.limits.memory = Some(1 << 25);
        let search = Procedures::without(vec!["ties".into(), "direct-calls".into()]);
        let expected = search.during(|| check(&history, Model::Linearizable, &limited)).unwrap().verdict;
        let found = check(&history, Model::Linearizable, &limited).unwrap();
        match (found.verdict, expected) {
            (Decision::Consistent(witness), Decision::Consistent(_) | Decision::Unknown(_)) => {
                let certificate = Certificate::Witness(witness);
                let verified =
                    verify(&history, found.model, found.spec, &certificate, &VerifyOptions::default());
                assert_eq!(verified, Ok(Verification::Verified), "{options}");
                Some(true)
            }
            (Decision::Violated(_), Decision::Violated(_)) => Some(false),
            (_, Decision::Unknown(_)) => None,
            differing => panic!("{options}: {differing:?}"),
        }
    };
    let verdicts: Vec<bool> = cases.par_iter().filter_map(verdict).collect();
    for wanted in [true, false] {
        assert!(verdicts.iter().filter(|&&verdict| verdict == wanted).count() >= named.len(), "{verdicts:?}");
    }
}
