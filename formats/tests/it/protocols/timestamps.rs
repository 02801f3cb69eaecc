//! Transactions of a multi-version store that reports its timestamps and sometimes makes mistakes.

use super::{config, verdict};
use proptest::prelude::*;
use serde_json::{Map, Value, json};

/// A transaction: its steps, how many commits its snapshot lags, and what goes wrong.
type Plan = (Vec<(u8, u8)>, usize, u8);

fn run(plans: &[Plan], has_scans: bool, errs: bool) -> String {
    let (mut states, mut text, mut fresh) = (vec![Map::new()], String::new(), 0);
    for (at, (steps, lag, fault)) in plans.iter().enumerate() {
        let seen = if errs { at.saturating_sub(*lag) } else { at };
        let (mut own, mut next, mut done) = (states[seen].clone(), states[at].clone(), Vec::new());
        for &(kind, key) in steps {
            fresh += 1;
            let name = if has_scans { ["x", "y", "z"] } else { ["x", "list", "sum"] }[key as usize];
            let odd: Map<_, _> = own
                .clone()
                .into_iter()
                .filter(|row| row.1.as_i64().is_some_and(|value| value % 2 == 1))
                .collect();
            done.push(match (kind, name) {
                (0 | 1, "list") => json!(["append", name, fresh]),
                (0 | 1, "sum") => json!(["inc", name, fresh]),
                (0 | 1, _) => json!(["w", name, fresh]),
                (2, _) if has_scans => json!(["rp", ["mod", 2, 1], odd]),
                (3, _) if has_scans => json!(["count", ["mod", 2, 1], odd.len()]),
                _ => json!(["r", name, own.get(name)]),
            });
            for held in [&mut own, &mut next]
                .into_iter()
                .filter(|_| kind < 2)
                .map(|state| state.entry(name).or_insert(Value::Null))
            {
                *held = match name {
                    "list" => held.as_array().into_iter().flatten().cloned().chain([json!(fresh)]).collect(),
                    "sum" => json!(held.as_i64().unwrap_or(0) + fresh),
                    _ => json!(fresh),
                };
            }
        }
        let mut line = json!({"process":at % 2,"f":"txn","value":done,"start":2 * at,"end":2 * at + 3,"start_ts":2 * seen + 10,"commit_ts":2 * at + 12});
        match fault {
            0 | 1 if at > 0 => {
                (line["outcome"], line["process"], line["commit_ts"]) =
                    (json!("info"), json!(at + 9), Value::Null);
            }
            2 => line["outcome"] = json!("fail"),
            3 if errs => line["commit_ts"] = json!(2 * at + 10),
            4 if errs => line["start_ts"] = json!(2 * seen + 8),
            5 if errs => line["commit_ts"] = json!(format!("{}.5", 2 * at + 14)),
            _ => {}
        }
        states.push(if *fault == 2 || *fault == 1 && at > 0 { states[at].clone() } else { next });
        text += &format!("{line}\n");
    }
    text
}

proptest! {
    #![proptest_config(config())]

    /// The verifier agrees, a correct store passes, and the search for the level also finds what the timestamps prove.
    #[test]
    fn timestamps_prove_levels(
        plans in prop::collection::vec((prop::collection::vec((0..5_u8, 0..3_u8), 1..4), 0..2_usize, 0..14_u8), 1..6),
        has_scans: bool,
        errs in prop::bool::weighted(0.8),
    ) {
        let text = run(&plans, has_scans, errs);
        prop_assert!(verdict(&text, "true-timestamps").unwrap() || errs, "{}", text);
        for level in ["snapshot-isolation", "serializable", "strict-serializable"] {
            let holds = verdict(&text, &format!("timestamped-{level}")).unwrap();
            prop_assert!(holds || errs, "{}\n{}", level, text);
            if holds && !text.contains("info") && !text.contains("count") {
                prop_assert_eq!(verdict(&text, level), Ok(true), "{}\n{}", level, text);
            }
        }
    }
}

#[test]
fn timestamps_are_read_from_events_tables_and_dates() {
    let edn = "{:type :ok, :process 0, :f :txn, :value [[:w 1 1]], :start-ts 1, :commit-ts 5}\n{:type :ok, :process 1, :f :txn, :value [[:r 1 1]], :start-ts 7, :commit-ts 0}\n";
    let table = "process,f,key,value,startTs,commitTs\n0,write,x,1,2026-01-01T00:00:01Z,2026-01-01T00:00:05Z\n1,read,x,1,2026-01-01T00:00:07Z,\n";
    for text in [edn, table] {
        assert_eq!(verdict(text, "timestamped-snapshot-isolation"), Ok(true), "{text}");
        assert_eq!(verdict(&text.replace('7', "4"), "timestamped-snapshot-isolation"), Ok(false), "{text}");
    }
}

#[test]
fn without_a_commit_they_are_times() {
    let text = "process,f,value,start_ts,end_ts\n0,write,1,1,2\n1,read,null,3,4\n";
    assert_eq!(verdict(text, "linearizable"), Ok(false));
    assert_eq!(verdict(&text.replace(",3,", ",1,"), "linearizable"), Ok(true));
}
