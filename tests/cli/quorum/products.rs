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
#[ignore = "slow: checks many configurations"]
fn every_fix_is_safe_and_adds_no_warning() {
    let levels = ["ONE", "TWO", "QUORUM"];
    let mut cases = Vec::from_iter(topics().into_iter().map(|topic| ("kafka", topic)));
    for (a, b) in (0..3).flat_map(|a| (0..3).map(move |b| (a, b))) {
        cases.extend([
            ("riak", json!({"n": 3, "pr": a, "pw": b})),
            ("mongodb", json!({"members": 3, "arbiters": a, "w": b})),
            ("elasticsearch", json!({"master_eligible": a + 3, "minimum_master_nodes": b + 1})),
            ("cassandra", json!({"replication": {"x": 3, "y": 2}, "read": levels[a], "write": levels[b]})),
        ]);

        for replication in [json!({"x": 3, "y": 0}), json!({"a": 1, "b": 1, "c": 1, "d": 1, "e": 1})] {
            cases.push((
                "cassandra",
                json!({"replication": replication, "read": levels[a], "write": levels[b]}),
            ));
        }
    }

    for (product, settings) in cases {
        let before = report(product, &settings);
        let warnings = before["warnings"].as_array().unwrap();

        for check in before["checks"].as_array().unwrap() {
            let fixes = check["fix"].as_array().unwrap();
            assert_eq!(check["exact"], fixes.is_empty(), "{settings}: {check}");

            for fix in fixes {
                let after = report(product, &fixed(&settings, fix.as_str().unwrap()));
                assert_eq!(after["verdict"], "safe", "{settings}: {fix}");
                assert!(
                    after["warnings"].as_array().unwrap().iter().all(|own| warnings.contains(own)),
                    "{settings}: {fix}"
                );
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
            ("['a', 'b', 'c']", 0, "available with any 1 zone down"),
            ("['a', 'b', 'b']", 1, "1 zone fails; blocked without b"),
            ("['a', 'b', 'B']", 2, "does not pass if they are one"),
            ("['a', 'b']", 2, ".zones: the list has length 2, not 3"),
            ("['a', 'b', ' ']", 2, ".zones: a zone has no name"),
            ("3", 2, ".zones: found"),
        ] {
            let (code, text) =
                human(&["-", "--require=write_zones=1"], &format!("{section}\nzones = {zones}"));
            assert!(code == exit && text.contains(words), "{section}, {zones}: {code}: {text}");
        }

        let (code, text) = human(&["-"], &format!("{section}\nzones = ['a', 'b', 'B']"));
        assert!(code == 0 && text.contains("count as two zones"), "{section}: {code}: {text}");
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

fn keyspace(replication: &Value, write: &str, read: &str) -> Value {
    json!({"replication": replication, "write": write, "read": read})
}

#[test]
fn a_fix_for_a_default_factor_is_safe_in_several_data_centres() {
    for (write, read) in [("ONE", "ONE"), ("LOCAL_QUORUM", "ONE"), ("ONE", "TWO"), ("QUORUM", "LOCAL_ONE")] {
        let result = report("cassandra", &keyspace(&json!({"replication_factor": 3}), write, read));
        let expanded = keyspace(&json!({"x": 3, "y": 3}), write, read);

        for fix in result["checks"][0]["fix"].as_array().unwrap() {
            assert_eq!(
                report("cassandra", &fixed(&expanded, fix.as_str().unwrap()))["verdict"],
                "safe",
                "{fix}"
            );
        }
    }
}

/// Sections, each with whether it determines the fault tolerance of reads and of writes.
fn sections() -> Vec<(&'static str, Value, [bool; 2])> {
    let emptied = json!({"x": 3, "y": 0});
    vec![
        ("etcd", json!({"members": 3}), [true, true]),
        ("zookeeper", json!({"servers": 3}), [true, true]),
        ("mongodb", json!({"members": 5, "arbiters": 2, "w": 4}), [true, true]),
        ("kafka", json!({"replication_factor": 4, "acks": "0"}), [true, true]),
        ("elasticsearch", json!({"master_eligible": 3, "minimum_master_nodes": 2}), [false, false]),
        ("dynamo", json!({"n": 3}), [false, false]),
        ("riak", json!({"n": 3, "pw": 2}), [false, true]),
        ("riak", json!({"n": 3, "pr": 2, "pw": 2}), [true, true]),
        ("cassandra", keyspace(&emptied, "EACH_QUORUM", "QUORUM"), [true, false]),
        ("scylla", keyspace(&emptied, "EACH_QUORUM", "QUORUM"), [true, true]),
        ("scylla", keyspace(&emptied, "ANY", "ALL"), [true, false]),
    ]
}

#[test]
fn a_figure_that_a_section_cannot_know_is_neither_shown_nor_met() {
    // The quorum system behind each section meets all of these.
    let require =
        "--require=resilience=0,read_availability=0.1,write_availability=0.1,max_load=0.99,min_capacity=1.01";

    for (product, settings, [reads, writes]) in sections() {
        let config = json!({product: settings, "fail_p": 0.1}).to_string();
        let (code, result) = super::json(&["-", require, "--quorums=1"], &config);
        let is_known =
            |name: &str| reads && name.starts_with("read_") || writes && name.starts_with("write_");
        assert_ne!(code, 0, "{config}");

        for requirement in result["requirements"].as_array().unwrap() {
            let met = is_known(requirement["name"].as_str().unwrap()).then_some(true);
            assert_eq!(requirement["met"].as_bool(), met, "{config}: {requirement}");
            assert_eq!(requirement["found"].is_null(), met.is_none(), "{config}: {requirement}");
        }
        for (name, value) in result["metrics"].as_object().unwrap() {
            if name.starts_with("read_") || name.starts_with("write_") {
                assert_eq!(value.is_null(), !is_known(name), "{config}: {name}");
            }
        }
        assert_eq!(result["metrics"]["load"].get("peak_capacity"), Some(&Value::Null), "{config}");
        assert_eq!(result["read_quorums"]["minimal"].is_array(), reads, "{config}");

        for format in ["--format=human", "--format=html"] {
            let (_, text) = human(&["-", require, "--all", format], &config);
            assert_eq!(
                text.matches("available 0.").count(),
                usize::from(reads) + usize::from(writes),
                "{text}"
            );
            assert!(text.contains("load not known") && !text.contains("replicas contacted"), "{text}");
        }
    }
}

#[test]
fn an_unknown_load_has_the_fields_of_a_known_one() {
    let require = "--require=max_load=0.9";
    let (_, known) = super::json(&["-n3", "-r2", "-w2", require], "");

    for (product, settings, _) in sections() {
        let (_, unknown) = super::json(&["-", require], &json!({product: settings}).to_string());

        for part in ["load", "strategy"] {
            for field in known["metrics"][part].as_object().unwrap().keys() {
                assert!(unknown["metrics"][part].get(field).is_some(), "{product}: {part}.{field}");
            }
        }
    }
}

#[test]
fn every_format_has_the_assumptions_and_warnings() {
    for (product, settings, _) in sections().into_iter().filter(|&(product, ..)| product != "dynamo") {
        let result = report(product, &settings);
        let [assumptions, warnings] =
            ["assumptions", "warnings"].map(|field| result[field].as_array().unwrap());
        assert!(!assumptions.is_empty(), "{product}");

        for format in ["--format=human", "--format=html"] {
            let (_, text) = human(&["-", format], &json!({product: settings}).to_string());
            let text = Vec::from_iter(text.split_whitespace()).join(" ").replace("&quot;", "\"");

            for caveat in assumptions.iter().chain(warnings) {
                assert!(text.contains(caveat.as_str().unwrap()), "{caveat}: {text}");
            }
        }
    }
}

#[test]
fn every_product_meets_a_load_of_one() {
    for (product, settings, _) in sections().into_iter().filter(|&(product, ..)| product != "dynamo") {
        let config = json!({product: settings}).to_string();
        let (_, result) = super::json(&["-", "--require=max_load=1,min_capacity=1"], &config);
        assert_eq!([0, 1].map(|at| result["requirements"][at]["met"].as_bool()), [Some(true); 2], "{config}");
    }
}

#[test]
fn writes_of_elasticsearch_survive_no_more_than_its_masters() {
    let config = "[elasticsearch]\nmaster_eligible = 3\nminimum_master_nodes = 2";
    assert_eq!(human(&["-", "--require=write_resilience=1"], config).0, 3);
    assert_eq!(human(&["-", "--require=write_resilience=2"], config).0, 1);
}

#[test]
fn sloppy_quorums_have_no_bound_on_staleness() {
    let (_, result) = super::json(&["-", "--stale=1"], "[dynamo]\nn = 3");
    assert_eq!(result["staleness"].get("k_stale"), Some(&Value::Null));
}

#[test]
fn a_serial_level_keeps_its_name() {
    for level in ["SERIAL", "LOCAL_SERIAL"] {
        let statements =
            report("cassandra", &keyspace(&json!({"x": 3}), "ALL", level))["statements"].to_string();
        assert!(
            statements.contains(&format!("Reads at {level} ")) && !statements.contains("QUORUM"),
            "{statements}"
        );
    }
}
