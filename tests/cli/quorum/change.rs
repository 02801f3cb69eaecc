//! A change of configuration, as users write it and read its report. The crate `tribunal-quorum` compares its verdicts with an enumeration.

use serde_json::json;

use super::{human, json};

const CASSANDRA: &str =
    "[cassandra]\nread = 'QUORUM'\nwrite = 'QUORUM'\nold.replication.dc1 = 3\nnew.replication.dc1 = 5";

#[test]
fn more_replicas_are_unsafe_until_they_are_repaired() {
    let (code, result) = json(&["-"], CASSANDRA);
    assert_eq!((code, &result["verdict"]), (1, &json!("unsafe")));
    let steps = [
        "on all clients, read at ALL",
        "alter the keyspace, and wait until all nodes agree on it",
        "run a full repair on every node",
        "on all clients, read at QUORUM",
    ];
    assert_eq!(result["change"], json!({"old": "safe", "new": "safe", "mixed": "unsafe", "steps": steps}));

    for format in ["human", "html"] {
        let (_, text) = human(&["-", "--format", format], CASSANDRA);
        for part in
            steps.iter().chain(&["old: safe; new: safe; mixed: unsafe", "old write", "no replica in common"])
        {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
    assert_eq!(human(&["-"], &CASSANDRA.replace('5', "4")).0, 0);
}

#[test]
fn checks_name_removed_replicas_and_requirements_are_about_the_new_ones() {
    let change = "[quorum]\nr = 'majority'\nw = 'majority'\nold.nodes = ['x', 'y', 'a']\nnew.nodes = ['a', 'b', 'c', 'd', 'e']\n\
                  [require]\nresilience = 2";
    let (code, result) = json(&["-"], change);
    assert_eq!(code, 1);
    assert_eq!(result["replicas"], json!(["a", "b", "c", "d", "e", "x", "y"]));
    assert_eq!(result["requirements"][0]["met"], true);

    let check = result["checks"]
        .as_array()
        .unwrap()
        .iter()
        .find(|check| check["id"] == "old-write-new-read")
        .unwrap();
    let old_write = check["witness"]["old_write"].as_array().unwrap();
    assert!(
        old_write.len() == 2
            && old_write.iter().all(|name| ["x", "y", "a"].contains(&name.as_str().unwrap()))
    );
}

#[test]
fn clients_must_name_their_data_centre_before_another_is_added() {
    let change = "[cassandra]\nold = { replication.east = 3, read = 'QUORUM', write = 'QUORUM' }\n\
                  new.replication = { east = 3, west = 2 }\n\
                  new.read = { cl = 'LOCAL_QUORUM', dc = 'east' }\nnew.write = { cl = 'LOCAL_QUORUM', dc = 'east' }";
    let (code, result) = json(&["-"], change);
    let steps = [
        "on all clients, read at LOCAL_QUORUM@east, and write at LOCAL_QUORUM@east",
        "alter the keyspace, and wait until all nodes agree on it",
    ];
    assert_eq!((code, &result["change"]["steps"]), (1, &json!(steps)));

    // With one data centre, a local level need not name it.
    assert_eq!(human(&["-"], &change.replace("'QUORUM'", "'LOCAL_QUORUM'")).0, 0);
}

#[test]
fn a_replica_in_another_zone_is_another_replica() {
    for change in [
        "[etcd]\nmembers = 3\nold.zones = ['x', 'y', 'z']\nnew.zones = ['x', 'y', 'ZONE']",
        "[zookeeper]\nservers = 3\nold.zones = ['x', 'y', 'z']\nnew.zones = ['x', 'y', 'ZONE']",
        "[quorum]\nr = 2\nw = 2\nold.nodes = { a = {}, b = {}, c.zone = 'z' }\n\
         new.nodes = { a = {}, b = {}, c.zone = 'ZONE' }",
    ] {
        assert_eq!(human(&["-"], &change.replace("ZONE", "z")).0, 0, "{change}");
        let (code, text) = human(&["-"], &change.replace("ZONE", "w"));
        assert!(code == 1 && text.contains("@z"), "{text}");
    }
}

#[test]
fn a_change_that_cannot_be_checked_is_refused() {
    let sizes = "quorum = { old = { n = 3, r = 2, w = 2 }, new = { n = 5, r = 3, w = 3 } }";
    for (flags, text, cause) in [
        (&["-r", "3"][..], sizes, "quorum.old.r: quorum.r is given for both"),
        (&["--byzantine", "1"], sizes, "only for strict quorums"),
        (&[], "quorum = { n = 3, r = 2, old.w = 2 }", "quorum.new: found nothing"),
        (&[], "quorum = { n = 3, r = 2, old.w = 4, new.w = 2 }", "w (old)"),
        (&[], "etcd = { old.members = 3, new.member = 5 }", "etcd.member (new): no such field"),
        (&[], "etcd = { old.members = 0, new.members = 5 }", "etcd.members (old)"),
        (&[], "dynamo = { old.n = 3, new.n = 5 }", "only for strict quorums"),
        (&[], &CASSANDRA.replacen("dc1", "replication_factor", 1), "name them in both"),
    ] {
        let (code, said) = human(&[&["-"], flags].concat(), text);
        assert!(code == 2 && said.contains(cause), "{text}: {said}");
    }
}
