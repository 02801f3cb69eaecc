//! Counts, scans through an index, and range deletes while others write: against all serial orders.

use crate::{config, verdict};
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
        match verdict(&text, "serializable") {
            Ok(holds) => prop_assert_eq!(holds, has_order(&first, &all), "{}", text),
            Err(error) => prop_assert!(error.contains("read a row before you change it"), "{}", error),
        }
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
        assert!(verdict(&text, "read-committed").unwrap_err().contains("cannot check these counts"));
    }
}
