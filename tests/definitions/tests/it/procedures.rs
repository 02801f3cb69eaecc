//! No verdict depends on one procedure: if any procedure is turned off, the verdict stays the same or becomes unknown.

use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Mutex;
use tribunal::Model;
use tribunal_checker::engine::{Options, PROCEDURES, Request, check, procedure_named};
use tribunal_checker::limits::{Procedures, Purpose};
use tribunal_checker::verdict::Decision;
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Random, SPECS, history, longer, transactions};
use tribunal_definitions::named::NAMED;
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_formats::{ReadOptions, read_bytes};
use tribunal_tiers::cases;

const MODELS: &[&str] = &["linearizable", "sequential", "causal", "processor", "weak", "client-centric"];
const LEVELS: &[&str] = &["strong-serializable", "serializable", "snapshot-isolation", "read-atomic"];

/// Histories long enough for every procedure: the arguments of `generate`, and the model that they satisfy.
const LONG: &[(&str, &str)] = &[
    ("-n 200 -p 3", "linearizable"),
    ("-n 200 -p 3 --values 4", "linearizable"),
    ("-n 1200 -p 3 --values 3 --busy 0.3", "linearizable"),
    ("-n 100 -p 3 --values 3 --cas 0.3 --mismatches --info 0.05", "linearizable"),
    ("-n 100 -p 3 --spec queue", "linearizable"),
    ("-n 60 -p 3 --spec queue --values 5", "linearizable"),
    ("-n 60 -p 3 --spec stack --values 5", "linearizable"),
    ("-n 60 -p 3 --spec priority-queue", "linearizable"),
    ("-n 60 -p 3 --spec counter --info 0.05", "linearizable"),
    ("-n 60 -p 3 --spec set", "linearizable"),
    ("-n 16 -p 3 --spec bank", "linearizable"),
    ("-n 60 -p 3 --spec append-list", "linearizable"),
    ("-n 60 -p 3 --spec mutex", "linearizable"),
    ("-n 60 -p 3 --spec multi-register -k 3", "linearizable"),
    ("-n 60 -p 3 --spec multi-register -k 3 --values 3", "serializable"),
    ("-n 600 -p 12 --spec multi-register -k 3 --values 2", "strong-monotonic-atomic-view"),
    ("-n 60 -p 3 -k 2 --values 4", "sequential"),
    ("-n 60 -p 3 -k 2 --untimed -m sequential", "sequential"),
    ("-n 60 -p 3 -k 2 --untimed -m causal", "causal"),
    ("-n 40 -p 3 -k 2 --untimed -m causal --values 4", "causal"),
    ("-n 40 -p 3 -k 2 --untimed -m processor --values 4", "processor"),
    ("-n 60 -p 3 -k 2 --values 4 --violation stale-read", "causal"),
    ("coarse -n 60 -p 3 --spec queue", "linearizable"),
    ("-n 200 -p 10 --spec queue --untimed -m sequential", "sequential"),
    ("-n 60 -p 10 --spec append-list --untimed -m sequential", "sequential"),
    ("-n 100 -p 3 --values 4 --violation stale-read", "linearizable"),
    ("-n 60 -p 3 --spec hash", "linearizable"),
    ("-n 100 -p 3 --spec map --info 0.05", "linearizable"),
    ("-n 60 -p 3 --spec bag", "linearizable"),
    ("-n 60 -p 3 --spec ids", "linearizable"),
    ("-n 20 -p 3 -k 2 --untimed -m causal --values 3", "causal"),
    ("-n 80 -p 4 -k 2 --untimed -m processor --values 6", "processor"),
    ("-n 60 -p 4 -k 3 --untimed -m fifo --values 10", "fifo"),
    ("-n 600 -p 4 -k 8 --untimed -m fifo --values 30", "fifo"),
    ("-n 600 -p 3 -k 4 --untimed -m sequential", "sequential"),
    ("-n 100 -p 10 -k 3 --untimed -m fifo --values 8", "sequential"),
    ("-n 60 -p 3 -k 2 --values 4 --violation stale-read", "processor"),
    ("-n 40 -p 3 --spec set", "causal"),
    ("-n 40 -p 3", "eventual"),
];

/// The same, for each procedure that needs the source of each read, and so counts as saturation.
const KNOWN_SOURCES: &[(&str, &str)] = &[
    ("-n 20 -p 3 -k 2", "fifo"),
    ("-n 20 -p 3 -k 2", "causal-weak"),
    ("-n 150 -p 40 -k 20", "client-centric"),
    ("-n 20 -p 3 -k 2", "read-your-writes"),
    ("-n 20 -p 3 -k 2", "monotonic-reads+monotonic-writes"),
    ("-n 20 -p 3 -k 2 -m release", "release"),
    ("-n 20 -p 3 -k 2", "cache"),
    ("-n 20 -p 3 -k 2", "slow"),
    ("-n 20 -p 3 -k 2", "processor"),
];

/// The verdict, and the procedures that were used for it.
pub(crate) fn judged(text: &str, model: &str, without: &[&str]) -> (String, BTreeSet<&'static str>) {
    let read = read_bytes(text.as_bytes(), "case", &ReadOptions::new()).expect("it is JSON");
    let Ok(recorded) = &read[0].history else { return ("refused".into(), BTreeSet::new()) };
    let procedures = Procedures::without(without.iter().map(|&name| name.into()).collect());
    let model = Model::from_name(model).expect("a model");
    // Without its procedure, a hard history would be searched for ever.
    let mut options = Options::default();
    options.limits.memory = (!without.is_empty()).then_some(1 << 21);
    let verdict = match procedures.during(|| check(recorded, model, Request::new(&options, Purpose::ANSWER)))
    {
        Ok(judgement) => match judgement.verdict {
            Decision::Consistent(_) => "consistent",
            Decision::Violated(_) => "violated",
            Decision::Unknown(_) => "unknown",
        },
        Err(_) => "inapplicable",
    };
    (verdict.into(), procedures.asked().iter().map(|asked| asked.name).collect())
}

/// The same history, recorded by a clock that ticks so rarely that operations touch.
fn coarse(text: &str) -> String {
    let line = |line: &str| {
        let mut line: Value = serde_json::from_str(line).expect("it is JSON");
        for time in ["start", "end"] {
            if let Some(ticks) = line[time].as_i64() {
                line[time] = (ticks / 50).into();
            }
        }
        format!("{line}\n")
    };
    text.lines().map(line).collect()
}

fn optional() -> Vec<&'static str> {
    PROCEDURES.iter().filter(|procedure| procedure.optional).map(|procedure| procedure.name).collect()
}

#[test]
fn short_histories_get_the_verdict_of_the_definitions() {
    let (names, differences) = (optional(), Differences::default());
    (0..cases(10, 100)).into_par_iter().for_each(|seed| {
        let mut random = Random(seed << 8 | 0xff);
        for (at, spec) in SPECS.iter().chain(&["transactions"]).enumerate() {
            let mut draws = Random(seed << 8 | at as u64);
            let (text, models) = match *spec {
                "transactions" => (transactions(&mut draws), LEVELS),
                spec => (history(&mut draws, spec), MODELS),
            };
            let recorded = History::read(&text);
            for model in models {
                let Some(expected) = satisfies(&recorded, model) else { continue };
                let without = names[random.below(names.len() as i64) as usize];
                let (said, _) = judged(&text, model, &[without]);
                if said != if expected { "consistent" } else { "violated" } && said != "unknown" {
                    differences.add(format!("{spec} {model} without {without}: {said}"), &text);
                }
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
}

#[test]
#[ignore = "slow: both verdicts for each type take many histories"]
fn named_types_get_the_verdict_of_the_complete_search() {
    let (differences, verdicts) = (Differences::default(), Mutex::new(BTreeSet::new()));
    (0..cases(40, 40)).into_par_iter().for_each(|seed| {
        for spec in NAMED {
            let text = longer(&mut Random(seed << 8), spec);
            let (expected, _) =
                judged(&text, "linearizable", &["ties", "direct-calls", "factored-search", "recent-search"]);
            for without in [&[][..], &["direct-deque"], &["direct-calls"], &["factored-search"]] {
                let (said, asked) = judged(&text, "linearizable", without);
                if said != expected {
                    differences.add(format!("{spec} without {without:?}: {said}"), &text);
                }
                verdicts.lock().unwrap().extend((!asked.contains("search")).then_some((spec, said)));
            }
        }
    });
    differences.tell(|_, text| text.to_owned());
    let verdicts = verdicts.into_inner().unwrap();
    assert_eq!(
        verdicts.len(),
        2 * NAMED.len(),
        "each type gets both verdicts without a search: {verdicts:?}"
    );
}

/// Rounds of a barrier, in which a few calls come too early or too late, give up, are lost, or tell a wrong index.
fn rounds(random: &mut Random) -> String {
    let (parties, has_indexes, tick) = (2 + random.below(3), random.below(2) == 0, 1 + 7 * random.below(2));
    let mut text = format!("{}\n", json!({ "tribunal": 1, "spec": "barrier", "initial": parties }));
    let mut free = vec![0; 2 * parties as usize];
    for at in 0..5 * parties {
        let (moment, process) = (40 + 20 * (at / parties), (at % (2 * parties)) as usize);
        let moment = moment + if random.below(12) == 0 { random.below(40) - 20 } else { 0 };
        let start = free[process].max(moment - random.below(25));
        let end = start.max(moment + random.below(25));
        free[process] = end;
        let mut line = json!({ "process": process, "f": "await", "start": start / tick, "end": end / tick });
        match random.below(25) {
            0 => line["result"] = json!(false),
            1 | 2 => {
                line = json!({ "process": 100 + at, "f": "await", "start": start / tick, "outcome": "info" });
            }
            3 if has_indexes => line["result"] = json!(random.below(parties + 1)),
            _ if has_indexes => line["result"] = json!(at % parties),
            _ => {}
        }
        text += &format!("{line}\n");
    }
    text
}

#[test]
fn rounds_of_barriers_get_the_verdict_of_the_complete_search() {
    let (differences, verdicts) = (Differences::default(), Mutex::new(BTreeSet::new()));
    (0..cases(30, 300)).into_par_iter().for_each(|seed| {
        let text = rounds(&mut Random(seed << 8));
        let (expected, _) = judged(&text, "linearizable", &["ties", "direct-calls"]);
        let (said, _) = judged(&text, "linearizable", &[]);
        if said != expected && expected != "unknown" {
            differences.add(format!("{said}, not {expected}"), &text);
        }
        verdicts.lock().unwrap().insert(said);
    });
    differences.tell(|_, text| text.to_owned());
    assert!(verdicts.into_inner().unwrap().iter().eq(["consistent", "violated"]));
}

/// A sweep would keep each set of the parties that wait.
#[test]
fn a_barrier_of_many_parties_needs_no_search() {
    for (missing, verdict) in [(-1, "consistent"), (700, "violated")] {
        let line = |at: i64| {
            let (round, process) = (100 * (at / 200), at % 200);
            format!(
                "{}\n",
                json!({ "process": process, "f": "await", "start": round + process % 40, "end": round + 50 + process % 37 })
            )
        };
        let text = format!("{}\n", json!({ "tribunal": 1, "spec": "barrier", "initial": 200 }))
            + &(0..1_000).filter(|&at| at != missing).map(line).collect::<String>();
        let (said, asked) = judged(&text, "linearizable", &[]);
        assert!(said == verdict && !asked.contains("search"), "{said} by {asked:?}");
    }
}

/// Objects are first checked one by one, without the order of operations whose times touch.
#[test]
fn a_release_waits_for_the_call_of_its_process_that_it_touches() {
    let calls =
        [("upgradable-lock", "b", 3, 4), ("upgrade", "b", 7, 8), ("unlock", "b", 8, 9), ("lock", "a", 9, 10)];
    let line = |(f, key, start, end)| {
        format!("{}\n", json!({ "process": 0, "f": f, "key": key, "start": start, "end": end }))
    };
    let text = format!("{}\n{}", json!({ "tribunal": 1, "spec": "rw-lock" }), calls.map(line).concat());
    assert_eq!(judged(&text, "linearizable", &[]).0, "consistent");
}

/// A read that shows the tag 0 lets a later write expect it. The writes at the end make the search for an order give up, and the check
/// then begins again at one of the reads before them.
#[test]
fn a_read_beside_the_one_at_which_a_refutation_begins_still_shows_its_tag() {
    let call = |process: i64, (start, end): (i64, i64), f: &str, value: Value, result: Value| json!({ "process": process, "f": f, "value": value, "result": result, "start": start, "end": end });
    let write = |process, times, value: i64| call(process, times, "write", value.into(), true.into());
    let read = |process, times, result| call(process, times, "read", Value::Null, result);
    let mut lines = vec![json!({ "tribunal": 1, "spec": "tagged-register" })];
    lines.extend((0..80).map(|at| write(1, (2 * at, 2 * at + 1), at)));
    lines.extend([
        read(2, (160, 170), json!([79, "a"])),
        write(1, (161, 162), 80),
        read(1, (163, 164), json!([80, 0])),
        call(1, (171, 172), "write-if", json!([81, 0]), true.into()),
    ]);
    lines.extend((90..96).map(|at| write(1, (2 * at, 2 * at + 1), at)));
    lines.extend((200..210).map(|at| write(at, (at, at + 100), at)));
    lines.push(read(1, (400, 401), json!([200, "b"])));
    let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
    assert_eq!(judged(&text, "linearizable", &[]).0, "consistent");
}

/// A search keeps both orders of each two pushes that overlap, and tries each write of unknown outcome again and again.
#[test]
fn long_queues_and_lost_writes_need_no_search() {
    let queue = |at: i64| match (at - 300, at % 3) {
        (..0, _) => json!({ "f": "push-back", "value": at }),
        (since, 0) => json!({ "f": "push-back", "value": 300 + since / 3 }),
        (since, 1) => json!({ "f": "pop-front", "result": since / 3 }),
        _ => json!({ "f": "size", "result": 300 }),
    };
    let versions = |at: i64| match at % 3 {
        2 => json!({ "f": "read", "result": [at - 1 - at % 2, at / 3 + 1] }),
        _ => json!({ "f": "write-if", "value": [at, at / 3], "outcome": "info" }),
    };
    let cases: [(_, &dyn Fn(i64) -> Value, _); 2] =
        [("deque", &queue, 1_801), ("versioned-register", &versions, 1_802)];
    for (spec, call, wrong) in cases {
        for verdict in ["consistent", "violated"] {
            let mut random = Random(7);
            let line = |at: i64| {
                let mut line = call(if at == wrong && verdict == "violated" { at + 300 } else { at });
                line["process"] = json!(at % 8);
                line["start"] = json!(10 * at + random.below(30));
                line["end"] = json!(10 * at + 30 + random.below(30));
                format!("{line}\n")
            };
            let text = format!("{}\n", json!({ "tribunal": 1, "spec": spec }))
                + &(0..2_000).map(line).collect::<String>();
            let (said, asked) = judged(&text, "linearizable", &[]);
            assert!(said == verdict && !asked.contains("search"), "{spec}: {said} by {asked:?}");
        }
    }
}

fn generated((asked, model): &(&str, &'static str)) -> (String, &'static str) {
    let is_coarse = asked.starts_with("coarse ");
    let args = asked.trim_start_matches("coarse ").split(' ');
    let args = ["tribunal", "generate", "--seed", "5"].into_iter().chain(args);
    let (mut text, mut errors) = (Vec::new(), Vec::new());
    let code = tribunal_cli::run(args, std::io::empty(), &mut text, &mut errors);
    assert_eq!(code, 0, "{asked}: {}", String::from_utf8_lossy(&errors));
    let text = String::from_utf8(text).expect("it prints text");
    (if is_coarse { coarse(&text) } else { text }, *model)
}

#[test]
fn the_result_and_the_trace_name_the_same_procedure() {
    for (text, model) in KNOWN_SOURCES.iter().map(generated) {
        let history =
            read_bytes(text.as_bytes(), "case", &ReadOptions::new()).unwrap().remove(0).history.unwrap();
        let method = check(
            &history,
            Model::from_name(model).unwrap(),
            Request::new(&Options::default(), Purpose::ANSWER),
        )
        .unwrap()
        .method;

        assert!(judged(&text, model, &[]).1.contains(method), "{model}: {method}");
        assert_eq!(judged(&text, model, &["saturation"]).1, ["search-of-views"].into(), "{model}");
    }
}

#[test]
fn each_procedure_can_be_left_out() {
    let seen = Mutex::new(BTreeSet::new());
    let named = ["deque", "latch", "barrier"].map(|spec| (longer(&mut Random(1), spec), "linearizable"));
    // No set of these additions gives an odd sum, and only a search of all sets shows that.
    let line = |step: Value| format!("{}\n", json!({ "process": 0, "f": "txn", "value": [step] }));
    let sums = (line(json!(["inc", "x", 2])).repeat(14) + &line(json!(["r", "x", 15])), "serializable");
    let stale = [
        json!({ "tribunal": 1, "versions": true, "initial": 0 }),
        json!({ "process": 0, "f": "write", "value": 1, "version": 1, "start": 1, "end": 2 }),
        json!({ "process": 1, "f": "read", "value": 0, "version": 0, "start": 3, "end": 4 }),
    ];
    let versions = (stale.map(|line| format!("{line}\n")).concat(), "sequential");
    // The readers disagree about the order of two keys, a timeout made a version, and the cas has two sources.
    let open = [
        json!({ "tribunal": 1, "versions": "sparse", "initial": 0 }),
        json!({ "process": 0, "f": "write", "key": "x", "value": 1, "version": 1 }),
        json!({ "process": 0, "f": "read", "key": "y", "value": 0, "version": 0 }),
        json!({ "process": 1, "f": "write", "key": "y", "value": 1, "version": 1 }),
        json!({ "process": 1, "f": "read", "key": "x", "value": 0, "version": 0 }),
        json!({ "process": 2, "f": "write", "key": "x", "value": 1, "outcome": "info" }),
        json!({ "process": 3, "f": "write", "key": "x", "value": 2, "outcome": "info" }),
        json!({ "process": 4, "f": "cas", "key": "x", "value": [1, 3], "version": 3 }),
        json!({ "process": 4, "f": "read", "key": "x", "value": 2, "version": 4 }),
    ];
    let open = (open.map(|line| format!("{line}\n")).concat(), "processor");
    let applied = [
        json!({ "process": 0, "f": "write", "value": 1, "replica": "A" }),
        json!({ "replica": "A", "log": [0] }),
    ];
    let logs = (applied.map(|line| format!("{line}\n")).concat(), "client-centric");
    let access = |at: i64| json!({ "process": at / 300, "f": if at % 2 == 0 { "write" } else { "read" }, "value": at / 2 % 3 });
    let threads = ((0..600).map(|at| format!("{}\n", access(at))).collect(), "sequential");

    let spent = super::faults::timeouts_and_reads(2, 3).iter().map(|line| format!("{line}\n")).collect();

    let histories = LONG.par_iter().chain(KNOWN_SOURCES).map(generated);
    histories.chain(named).chain([sums, versions, open, logs, threads, (spent, "linearizable")]).for_each(
        |(text, model)| {
            let (verdict, asked) = judged(&text, model, &[]);
            assert!(["consistent", "violated"].contains(&verdict.as_str()), "{model} {verdict}\n{text}");
            for &name in
                asked.iter().filter(|name| procedure_named(name).is_none_or(|procedure| procedure.optional))
            {
                let (said, still) = judged(&text, model, &[name]);
                assert!(
                    said == verdict || said == "unknown",
                    "{model} without {name}: {said}, not {verdict}\n{text}"
                );
                assert!(!still.contains(name));
                seen.lock().unwrap().extend(still);
            }
            seen.lock().unwrap().extend(asked);
        },
    );
    let seen = seen.into_inner().unwrap();
    let all: BTreeSet<&str> = PROCEDURES.iter().map(|procedure| procedure.name).collect();
    assert!(seen.is_subset(&all), "not in the table: {:?}", seen.difference(&all));
    assert!(seen == all, "never asked: {:?}", all.difference(&seen).collect::<Vec<_>>());
}
