//! The numbers and the advice for products, over all small settings.

use super::human;
use serde_json::{Value, json};

fn report(product: &str, settings: &Value) -> Value {
    super::json(&["-"], &json!({product: settings}).to_string()).1
}

fn topics() -> Vec<Value> {
    let mut topics = Vec::new();
    for (factor, least) in (1..=3).flat_map(|factor| (1..=factor + 1).map(move |least| (factor, least))) {
        for acks in [json!(0), json!(1), json!("all")] {
            topics.extend([false, true].map(|unclean| {
                json!({
                    "replication_factor": factor,
                    "min_insync_replicas": least,
                    "acks": acks,
                    "unclean_leader_election": unclean,
                })
            }));
        }
    }
    topics
}

#[test]
fn kafka_needs_a_leader_and_refuses_only_writes_with_acks_all() {
    for topic in topics() {
        let [factor, least] =
            ["replication_factor", "min_insync_replicas"].map(|key| topic[key].as_u64().unwrap());
        let is_refused = |in_sync: u64| topic["acks"] == "all" && in_sync < least.min(factor);
        let survived = (1..factor).take_while(|lost| !is_refused(factor - lost)).count();

        let metrics = &report("kafka", &topic)["metrics"];
        assert_eq!(metrics["read_resilience"], factor - 1, "{topic}");
        assert_eq!(metrics["write_resilience"], survived, "{topic}");
    }
}

/// The settings after a fix such as `acks=all, min.insync.replicas=2`, `w: 2` or `read at ALL`.
fn fixed(settings: &Value, fix: &str) -> Value {
    let mut settings = settings.clone();

    for change in fix.split(", ") {
        let (name, value) = ["=", ": ", " at "].iter().find_map(|sign| change.split_once(sign)).unwrap();
        let name = name.trim_start_matches("discovery.zen.").trim_end_matches(".enable").replace('.', "_");
        settings[name] = match value.split_once('@') {
            Some((level, centre)) => json!({"cl": level, "dc": centre}),
            None => serde_json::from_str(value).unwrap_or_else(|_| json!(value)),
        };
    }
    settings
}

#[test]
fn every_fix_makes_its_check_hold() {
    let levels = ["ONE", "TWO", "QUORUM"];
    let mut cases = Vec::from_iter(topics().into_iter().map(|topic| ("kafka", topic)));
    for (a, b) in (0..3).flat_map(|a| (0..3).map(move |b| (a, b))) {
        cases.extend([
            ("riak", json!({"n": 3, "pr": a, "pw": b})),
            ("mongodb", json!({"members": 3, "arbiters": a, "w": b})),
            ("elasticsearch", json!({"master_eligible": a + 3, "minimum_master_nodes": b + 1})),
            ("cassandra", json!({"replication": {"x": 3, "y": 2}, "read": levels[a], "write": levels[b]})),
        ]);
    }

    for (product, settings) in cases {
        for (at, check) in report(product, &settings)["checks"].as_array().unwrap().iter().enumerate() {
            let fixes = check["fix"].as_array().unwrap();
            assert_eq!(check["exact"], fixes.is_empty(), "{settings}: {check}");

            for fix in fixes {
                let after = report(product, &fixed(&settings, fix.as_str().unwrap()));
                assert_eq!(after["checks"][at]["exact"], true, "{settings}: {fix}");
            }
        }
    }
}

#[test]
fn etcd_and_zookeeper_take_zones() {
    let sections =
        ["[etcd]\nmembers = 3", "[zookeeper]\nservers = 3", "[zookeeper]\ngroups = [['p'], ['q'], ['r']]"];

    for section in sections {
        for (zones, exit, words) in [
            ("['a', 'b', 'c']", 0, "survive any 1 zone"),
            ("['a', 'b', 'b']", 1, "no zone; blocked without b"),
            ("['a', 'b', 'B']", 0, "count as two zones"),
            ("['a', 'b']", 2, ".zones: the list has length 2, not 3"),
            ("['a', 'b', ' ']", 2, ".zones: a zone has no name"),
            ("3", 2, ".zones: found"),
        ] {
            let (code, text) =
                human(&["-", "--require=write_zones=1"], &format!("{section}\nzones = {zones}"));
            assert!(code == exit && text.contains(words), "{section}, {zones}: {code}: {text}");
        }
    }
}

#[test]
fn only_cassandra_promises_monotonic_quorum_reads() {
    for (product, read, is_promised) in
        [("cassandra", "QUORUM", true), ("cassandra", "ONE", false), ("scylla", "QUORUM", false)]
    {
        let result = report(product, &json!({"replication": {"x": 3}, "read": read, "write": "ALL"}));
        assert_eq!(result["statements"].to_string().contains("monotonic"), is_promised, "{result}");
    }
}
