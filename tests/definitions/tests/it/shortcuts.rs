//! The procedures that spare a long history a search, or a look at most of its keys, say what the definitions say.

use crate::doors::run;
use crate::procedures::judged;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Mutex;
use tribunal_definitions::anomalies::{Read, reads};
use tribunal_definitions::differences::Differences;
use tribunal_definitions::generate::{Locking, Random, Refusing, locked, mixed_keys, refusing};
use tribunal_definitions::record::History;
use tribunal_definitions::satisfies;
use tribunal_definitions::search::search;
use tribunal_tiers::cases;

fn verdict(holds: bool) -> &'static str {
    if holds { "consistent" } else { "violated" }
}

fn any_refusing(random: &mut Random, length: i64, lies: i64) -> Refusing {
    Refusing {
        length,
        clients: random.one(&[2, 3, 5, 12]),
        keys: random.one(&[1, 1, 2, 3]),
        timeouts: random.one(&[0, 5, 25]),
        lies,
        tick: random.one(&[1, 1, 10]),
    }
}

#[test]
fn refused_cas_calls_get_the_verdict_of_the_plain_search() {
    let (differences, direct) = (Differences::default(), Mutex::new(BTreeSet::new()));
    (0..cases(200, 3_000)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        let (length, lies) = (4 + random.below(30), random.one(&[10, 50]));
        let shape = any_refusing(random, length, lies);
        let text = refusing(random, shape);
        let Some(holds) = search(&History::read(&text), "linearizable", 1 << 12).is_consistent else {
            return;
        };

        let (said, asked) = judged(&text, "linearizable", &[]);
        if said != verdict(holds) {
            differences.add(format!("{said} by {asked:?}"), &text);
        }
        if asked.iter().eq(&["columns", "direct-register"]) && text.contains("false") {
            direct.lock().unwrap().insert(said);
        }
    });
    differences.tell(|_, text| text.to_owned());
    assert_eq!(direct.into_inner().unwrap().len(), 2, "both verdicts need no other procedure");
}

#[test]
fn refusals_among_timeouts_need_no_search() {
    (0..cases(2, 12)).into_par_iter().for_each(|seed| {
        let shape = Refusing { length: 3_000, clients: 12, keys: 1, timeouts: 5, lies: 0, tick: 1 };
        let text = refusing(&mut Random(seed << 8), shape);
        let (said, asked) = judged(&text, "linearizable", &[]);
        assert!(said == "consistent" && !asked.contains("sweep"), "seed {seed}: {said} by {asked:?}");
    });
}

#[test]
fn timed_out_acquires_and_releases_need_no_solver() {
    (0..cases(4, 24)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        let plain = Locking { leases: false, fences: false, crashes: false, ..Locking::any(random, 3_000) };
        let shape = Locking { processes: 3, timeouts: 50, unit: Some(1), repeats: false, ..plain };
        let (said, asked) = judged(&locked(random, shape), random.one(&["release", "entry"]), &["nothing"]);
        assert!(said == "consistent" && !asked.contains("search-of-views"), "{shape:?}: {said} by {asked:?}");
    });
}

#[test]
fn an_acquire_that_timed_out_keeps_a_fence_or_lapses_without_the_solver() {
    let keeps_a_fence = r#"{"tribunal":1,"spec":"register"}
{"process":0,"f":"acquire","lock":"Lx","mode":"shared","fence":1,"start":1,"end":2}
{"process":1,"f":"acquire","lock":"Lx","mode":"shared","outcome":"info","start":3}
{"process":0,"f":"release","lock":"Lx","start":4,"end":5}
{"process":2,"f":"acquire","lock":"Lx","mode":"shared","fence":1,"start":8,"end":9}
{"process":2,"f":"read","key":"x","value":null,"start":10,"end":11}
{"process":1,"f":"release","lock":"Lx","start":12,"end":13}
"#;
    let lapses = r#"{"tribunal":1,"spec":"register"}
{"process":0,"f":"write","key":"x","value":1,"start":1,"end":2}
{"process":0,"f":"acquire","lock":"Lx","until":5,"outcome":"info","start":3}
{"process":0,"f":"release","lock":"Lx","start":8,"end":9}
{"process":1,"f":"acquire","lock":"Lx","start":10,"end":11}
{"process":1,"f":"read","key":"x","value":null,"start":12,"end":13}
"#;
    for text in [keeps_a_fence, lapses] {
        for model in ["release", "entry"] {
            assert_eq!(satisfies(&History::read(text), model), Some(true));
            let (said, asked) = judged(text, model, &[]);
            assert!(said == "consistent" && !asked.contains("search-of-views"), "{model}: {asked:?}\n{text}");
        }
    }
}

/// Adds a client that is linearizable on keys of its own, so that the history is long enough for a pass over its columns.
fn among_quiet_keys(text: &str) -> String {
    let line = |at: i64| {
        let (f, value) = (if at % 2 == 0 { "write" } else { "read" }, 1_000 + at / 2);
        let (key, start) = (format!("quiet{}", value % 7), 2 * at);
        json!({ "process": -1, "f": f, "key": key, "value": value, "start": start, "end": start + 1 })
    };
    (0..4_200).fold(text.to_owned(), |text, at| text + &format!("{}\n", line(at)))
}

#[test]
fn suspect_keys_have_the_verdict_and_the_counts_of_the_whole() {
    let verdicts = Mutex::new(BTreeSet::new());
    (0..cases(6, 60)).into_par_iter().for_each(|seed| {
        let random = &mut Random(seed << 8);
        // The pass over the columns takes only unique values, and no cas. Every third history may have anything.
        let is_plain =
            |text: &String| ["cas", "\"value\":1}", "\"value\":2}"].iter().all(|part| !text.contains(part));
        let mut drawn = std::iter::repeat_with(|| mixed_keys(random, 8, 70));
        let short = drawn.find(|text| seed % 3 == 0 || is_plain(text)).unwrap();
        let (recorded, text) = (History::read(&short), among_quiet_keys(&short));
        let is_stale = |read: &&Read| read.kinds.contains(&"stale");
        let stale = reads(&recorded).iter().flatten().filter(is_stale).count();

        for model in ["linearizable", "k-atomic=2"] {
            let (_, output) = run(&["check", "-", "-m", model, "--format", "jsonl"], &text);
            let mut objects = output.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
            let result = objects.find(|object| object["verdict"].is_string()).expect(&output);

            let holds = satisfies(&recorded, model).expect("a definition");
            assert_eq!(result["verdict"], verdict(holds), "{model}\n{short}");
            let counted = result["anomalies"]["counts"]["stale"].as_u64();
            assert_eq!(counted.unwrap_or(stale as u64), stale as u64, "{model}\n{short}");
            verdicts.lock().unwrap().insert((holds, counted.is_some()));
        }
    });
    assert!(verdicts.into_inner().unwrap().is_superset(&[(true, false), (false, true)].into()));
}
