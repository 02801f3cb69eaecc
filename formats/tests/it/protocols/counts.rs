//! Counts, scans through an index, and range deletes while others write: against all serial orders.

use super::{Decision, Model, Options, check, config, read, verdict};
use proptest::prelude::*;
use serde_json::{Map, Value, json};

type Table = Map<String, Value>;

fn big(table: &Table) -> Table {
    table.clone().into_iter().filter(|row| row.1.as_i64() > Some(1)).collect()
}

/// Runs a step, and returns what it should have recorded.
fn run(table: &mut Table, step: &Value) -> Value {
    let key = step[1].as_str().unwrap_or_default();
    match step[0].as_str() {
        Some("w") => {
            table.insert(key.into(), step[2].clone());
            step[2].clone()
        }
        Some("r") => json!(table.get(key)),
        Some("count") => json!(big(table).len()),
        _ => json!(big(table)),
    }
}

fn has_order(table: &Table, left: &[(bool, Vec<Value>)]) -> bool {
    left.iter().all(|one| !one.0)
        || (0..left.len()).any(|at| {
            let (mut table, (is_certain, steps)) = (table.clone(), &left[at]);
            steps.iter().all(|step| run(&mut table, step) == step[2] || !is_certain)
                && has_order(&table, &[&left[..at], &left[at + 1..]].concat())
        })
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn counts_and_scans_see_a_serial_order(plans in prop::collection::vec((prop::collection::vec((0..7_u8, 0..4_usize, 1..5_i64), 1..3), 0..8_u8), 2..6)) {
        let first = Table::from_iter([("a".into(), json!(9))]);
        let (mut table, mut all, mut text) = (first.clone(), Vec::new(), "{\"tribunal\":1,\"initial_of\":{\"a\":9}}\n".to_owned());
        for (process, (plan, fault)) in plans.into_iter().enumerate() {
            let (mut own, mut steps) = (if fault < 3 { first.clone() } else { table.clone() }, Vec::new());
            for (kind, key, value) in plan {
                let (key, index) = (["a", "b", "c", "d"][key], json!(["index", [">", 1], 0]));
                let more = match kind {
                    0 => vec![json!(["w", key, value])],
                    1 | 2 => vec![json!(["r", key, 0]), json!(["w", key, value])],
                    3 => [index].into_iter().chain(big(&own).keys().map(|key| json!(["w", key, null]))).collect(),
                    _ => vec![json!(["count", [">", 1], 0])],
                };
                for mut step in more {
                    step[2] = run(&mut own, &step);
                    run(&mut table, &step);
                    steps.push(step);
                }
            }
            text += &format!("{}\n", json!({"process":process,"f":"txn","value":steps,"outcome":if fault == 7 { "info" } else { "ok" }}));
            all.push((fault != 7, steps));
        }
        prop_assert_eq!(verdict(&text, "serializable"), Ok(has_order(&first, &all)), "{}", text);
    }
}

#[test]
fn an_index_agrees_with_its_table_and_a_count_with_the_inserts() {
    let text = |step: &str| {
        [r#"["w","a",1],["w","b",1]"#, r#"["w","a",2]"#, step]
            .map(|steps| format!("{{\"process\":0,\"f\":\"txn\",\"value\":[{steps}]}}\n"))
            .concat()
    };
    for (rows, holds) in
        [(r#"{"b":1}"#, true), (r#"{"a":1,"b":1}"#, false), (r#"{"a":2,"b":1}"#, false), ("{}", false)]
    {
        assert_eq!(
            verdict(&text(&format!(r#"["index",["=",1],{rows}]"#)), "strong-session-snapshot-isolation"),
            Ok(holds),
            "{rows}"
        );
    }
    for (count, holds) in [(0, true), (1, false), (2, true)] {
        let text = text(&format!(r#"["count",["=",1],{count}]"#)).replace(r#""a",2"#, r#""c",2"#);
        assert_eq!(verdict(&text, "snapshot-isolation"), Ok(holds), "{count}");
        assert_eq!(verdict(&text, "read-committed"), Ok(true), "each row is read by itself");
    }
}

/// A transaction: its members, and its steps.
type Transaction = (Value, Vec<Value>);

fn lines(all: &[Transaction]) -> String {
    let line = |(members, steps): &Transaction| {
        let mut line = members.clone();
        line["value"] = json!(steps);
        format!("{line}\n")
    };
    "{\"tribunal\":1,\"initial_of\":{\"a\":9}}\n".to_owned() + &all.iter().map(line).collect::<String>()
}

/// Whether the level holds for some scans in the place of the counts.
fn has_scans(all: &[Transaction], level: &str) -> bool {
    let steps = || all.iter().enumerate().flat_map(|(at, one)| (0..).zip(&one.1).map(move |step| (at, step)));
    let Some((at, (place, count))) = steps().find(|(_, step)| step.1[0] == "count") else {
        let (history, model) = (read(&lines(all)).unwrap(), Model::from_name(level).unwrap());
        return matches!(
            check(&history, model, &Options::default()).unwrap().verdict,
            Decision::Consistent(_)
        );
    };
    let mut scans = vec![Table::new()];
    for key in ["a", "b", "c"] {
        let written = steps().map(|one| one.1.1).filter(|step| step[0] == "w" && step[1] == key);
        let values = written.map(|step| step[2].clone()).chain((key == "a").then(|| json!(9)));
        let without = scans.clone();
        for value in values.filter(|value| value.as_i64() > Some(1)) {
            scans.extend(
                without
                    .iter()
                    .cloned()
                    .map(|scan| scan.into_iter().chain([(key.into(), value.clone())]).collect()),
            );
        }
    }
    scans.retain(|scan| scan.len() == count[2]);
    scans.into_iter().any(|scan| {
        let mut all = all.to_vec();
        all[at].1[place] = json!(["rp", [">", 1], scan]);
        has_scans(&all, level)
    })
}

const LEVELS: &str = "read-uncommitted read-committed strong-read-committed monotonic-atomic-view read-atomic strong-session-read-atomic \
    strong-read-atomic transactional-causal parallel-snapshot-isolation prefix-consistency snapshot-isolation \
    strong-session-snapshot-isolation strong-snapshot-isolation repeatable-read serializable strict-serializable";

proptest! {
    #![proptest_config(config())]

    #[test]
    fn a_count_is_a_scan_whose_rows_were_not_recorded(
        plans in prop::collection::vec((prop::collection::vec((0..8_u8, 0..3_usize), 1..4), 0..12_usize, 0..3_u8, 1..25_i64), 2..6),
        level in prop::sample::select(LEVELS.split_whitespace().collect::<Vec<_>>()),
    ) {
        let (mut tables, mut all) = (vec![Table::from_iter([("a".into(), json!(9))])], Vec::new());
        let (mut fresh, mut counts, mut free) = (10, 0, [0; 3]);
        for (at, (plan, fault, process, length)) in plans.into_iter().enumerate() {
            let (mut table, mut steps) = (tables[at].clone(), Vec::new());
            let mut own = tables[if fault < 4 { at.saturating_sub(fault) } else { at }].clone();
            for (kind, key) in plan {
                let key = ["a", "b", "c"][key];
                fresh += 1;
                let mut step = match kind {
                    0..3 if counts < 2 && fault < 10 => json!(["count", [">", 1], 0]),
                    3 => json!(["r", key, 0]),
                    4 => json!(["w", key, -fresh]),
                    _ => json!(["w", key, fresh]),
                };
                step[2] = run(&mut own, &step);
                run(&mut table, &step);
                if step[0] == "count" {
                    counts += 1;
                    step[2] = json!((step[2].as_u64().unwrap() + u64::from(fault == 4)).saturating_sub(u64::from(fault == 5)));
                }
                steps.push(step);
            }
            let start = free[usize::from(process)].max(10 * at as i64);
            free[usize::from(process)] = start + length + 1;
            let (process, outcome) = match fault {
                10 => (10 + at, "info"),
                11 => (process.into(), "fail"),
                _ => (process.into(), "ok"),
            };
            all.push((json!({"process":process,"f":"txn","outcome":outcome,"start":start,"end":start + length}), steps));
            tables.push(table);
        }
        prop_assume!(all.iter().any(|one| one.0["outcome"] == "ok"));
        prop_assert_eq!(verdict(&lines(&all), level), Ok(has_scans(&all, level)), "{}\n{}", level, lines(&all));
    }
}

/// Overlapping transactions overwrite and delete 20 rows unread. `wrong` is added to one late count.
fn long_history(wrong: i64) -> String {
    let (mut table, mut text, mut random) = (Table::new(), String::new(), 1_u64);
    for at in 0..600_i64 {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let (key, value) = (format!("k{}", (random >> 40) % 20), json!((random >> 60 > 6).then_some(at + 2)));
        let count = big(&table).len() as i64 + if at == 500 { wrong } else { 0 };
        table.insert(key.clone(), value.clone());
        let (steps, start) =
            (json!([["count", [">", 1], count], ["w", key, value]]), 10 * at - (random >> 59) as i64);
        text += &format!(
            "{}\n",
            json!({"process":at % 8,"f":"txn","value":steps,"start":start + 40,"end":10 * at + 60})
        );
    }
    text
}

#[test]
#[ignore = "slow: checks long histories"]
fn a_long_history_of_blind_writes_gets_a_verdict() {
    for level in ["read-committed", "snapshot-isolation", "strict-serializable"] {
        assert_eq!(verdict(&long_history(0), level), Ok(true), "{level}");
    }
    for level in ["strong-snapshot-isolation", "strict-serializable"] {
        assert_eq!(verdict(&long_history(6), level), Ok(false), "{level}");
    }
}

#[test]
fn rows_that_only_the_header_names_are_counted_and_scanned() {
    for (header, rows, all) in [
        (r#""initial":{"a":1,"b":2}"#, "null", r#"{"a":1,"b":2}"#),
        (r#""initial_of":{"[\"t\",1]":4,"[\"t\",2]":5}"#, "\"t\"", r#"{"1":4,"2":5}"#),
    ] {
        for (how, found, holds) in
            [("count", "2", true), ("count", "1", false), ("rp", all, true), ("rp", "{}", false)]
        {
            let text = format!(
                "{{\"tribunal\":1,{header}}}\n{{\"process\":0,\"f\":\"txn\",\"value\":[[\"{how}\",{rows},{found}]]}}"
            );
            for level in ["read-committed", "serializable"] {
                assert_eq!(verdict(&text, level), Ok(holds), "{level}: {text}");
            }
        }
    }
}

#[test]
fn versions_order_the_writes_that_a_count_sees() {
    let writes = r#"{"tribunal":1,"versions":true}
{"process":0,"f":"txn","value":[["w","a",1]],"version":1,"start":0,"end":5}
{"process":1,"f":"txn","value":[["d","a"]],"version":2,"start":0,"end":5}"#;
    for (step, holds) in [
        (r#""count",null,0"#, true),
        (r#""count",null,1"#, false),
        (r#""rp",null,{}"#, true),
        (r#""rp",null,{"a":1}"#, false),
    ] {
        let text =
            format!("{writes}\n{{\"process\":2,\"f\":\"txn\",\"value\":[[{step}]],\"start\":10,\"end\":15}}");
        for model in ["linearizable", "durable-linearizable", "strict-serializable"] {
            assert_eq!(verdict(&text, model), Ok(holds), "{model}: {step}");
        }
    }
}
