//! The disks and zones that an acknowledged write survives, against an enumeration of all sets of replicas.

use super::{human, json};
use std::collections::BTreeSet;
use tribunal_tiers::{Random, cases};

struct Node {
    votes: usize,
    zone: usize,
    has_data: bool,
    is_down: bool,
}

/// The fewest disks and the fewest zones that hold a write, or `None` if no write is acknowledged. Only an
/// earlier write can have been acknowledged by a node that is down.
fn fewest(nodes: &[Node], w: usize, is_earlier: bool) -> Option<[usize; 2]> {
    let mut disks = BTreeSet::new();
    let mut zones = BTreeSet::new();
    for set in 0..1_usize << nodes.len() {
        let members = (0..nodes.len()).filter(|bit| set >> bit & 1 == 1).map(|bit| &nodes[bit]);
        let acknowledging = Vec::from_iter(members.filter(|node| is_earlier || !node.is_down));
        if acknowledging.iter().map(|node| node.votes).sum::<usize>() >= w {
            let holders = acknowledging.iter().filter(|node| node.has_data && !node.is_down);
            disks.insert(holders.clone().count());
            zones.insert(BTreeSet::from_iter(holders.map(|node| node.zone)).len());
        }
    }
    Some([*disks.first()?, *zones.first()?])
}

fn configuration(nodes: &[Node]) -> String {
    let mut text = String::from("[nodes]\n");
    for (name, Node { votes, zone, has_data, .. }) in nodes.iter().enumerate() {
        text += &format!("n{name} = {{ votes = {votes}, zone = 'z{zone}', data = {has_data} }}\n");
    }
    text
}

fn copies(object: &serde_json::Value, writes: &str) -> Option<[usize; 2]> {
    let disks = object[format!("{writes}_copies")].as_u64()?;
    let zones = object[format!("{writes}_copy_zones")].as_u64()?;
    Some([disks as usize, zones as usize])
}

/// Whether a report says what these copies survive.
fn states(text: &str, [disks, zones]: [usize; 2]) -> bool {
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    [(disks, "disk"), (zones, "zone")].into_iter().all(|(count, unit)| match count {
        0 => text.contains("may be on no "),
        1 => text.contains(&format!("may be lost with 1 {unit}")),
        _ => text.contains(&format!("survives {} lost {unit}", count - 1)),
    })
}

#[test]
fn the_copies_of_a_write_are_those_of_an_enumeration() {
    for seed in 0..cases(40, 300) {
        let mut random = Random::new(seed);
        let heaviest = 1 + 2 * random.index(2);
        let mut nodes = Vec::from_iter((0..2 + random.index(6)).map(|at| Node {
            votes: 1 + random.index(heaviest),
            zone: random.index(4),
            has_data: at == 0 || random.index(5) > 0,
            is_down: false,
        }));
        let w = 1 + random.index(nodes.iter().map(|node| node.votes).sum());
        let config = configuration(&nodes);
        let size = w.to_string();

        // With `w` alone, whether or not it is safe.
        let mut words = vec!["-", "-w", &size];
        let expected = fewest(&nodes, w, false);
        let (code, answer) = json(&words, &config);
        assert_eq!(copies(&answer, "write"), expected, "{w} of {config}");
        if code == 0 {
            assert_eq!(copies(&answer["safe_pairs"][0], "write"), expected, "{w} of {config}");
        } else {
            assert!(states(&human(&words, &config).1, expected.unwrap()), "{w} of {config}");
        }

        // With both sizes, and some nodes down.
        let names = Vec::from_iter((0..nodes.len()).map(|at| format!("n{at}")));
        words.extend(["-r", "all"]);
        for (node, name) in nodes.iter_mut().zip(&names) {
            node.is_down = random.index(4) == 0;
            if node.is_down {
                words.extend(["--down", name]);
            }
        }
        let new = fewest(&nodes, w, false);
        let earlier = if words.contains(&"--down") { fewest(&nodes, w, true) } else { None };

        let metrics = &json(&words, &config).1["metrics"];
        assert_eq!(copies(metrics, "write"), new, "{words:?} {config}");
        assert_eq!(copies(metrics, "earlier_write"), earlier, "{words:?} {config}");
        let (_, text) = human(&words, &config);
        assert!(new.into_iter().chain(earlier).all(|copies| states(&text, copies)), "{text}");
    }
}

#[test]
fn zookeeper_names_the_setting_that_a_lost_disk_needs() {
    let (_, text) = human(&["-"], "[zookeeper]\nservers = 3");
    assert!(text.contains("survives 1 lost disk") && text.contains("db.autocreate=false"), "{text}");
}

#[test]
fn data_copies_count_in_every_quorum_that_acknowledges_a_write() {
    let change = "rules = { old = ['a'], new = ['a', 'b'], change = 'single-server', data_copies = COPIES }";
    for (configuration, least) in [
        ("n = 4\nquorum = { r = 2, w = 3 }\nrules.data_copies = COPIES", 3),
        (
            "nodes = { a = {}, b = {}, c = { data = false } }\nquorum = { r = 2, w = 2 }\nrules.data_copies = COPIES",
            1,
        ),
        ("n = 5\nquorum = { r = 5, w = 4, fast = 3 }\nrules.data_copies = COPIES", 3),
        (change, 1),
    ] {
        let check = |copies: u32| human(&["-"], &configuration.replace("COPIES", &copies.to_string()));
        assert_eq!(check(least).0, 0, "{configuration}");

        let (code, text) = check(least + 1);
        assert!(code == 1 && text.contains(&format!("as few as {least} ")), "{text}");
        assert!(!text.contains("no replica stores"), "{text}");
    }
}
