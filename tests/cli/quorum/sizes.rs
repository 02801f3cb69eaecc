//! Questions that leave out a size, and durability, against an enumeration of all sets of replicas.

use super::{human, json};
use serde_json::Value;
use tribunal_tiers::{Random, cases};

/// The sets of replicas with at least `need` votes, as bits.
fn quorums(votes: &[usize], need: usize) -> Vec<usize> {
    let sum =
        |set: usize| (0..votes.len()).filter(|bit| set >> bit & 1 == 1).map(|bit| votes[bit]).sum::<usize>();
    (0..1 << votes.len()).filter(|&set| sum(set) >= need).collect()
}

fn is_safe(votes: &[usize], r: usize, w: usize, has_leader: bool) -> bool {
    let writes = quorums(votes, w);
    let meets_writes =
        |need| quorums(votes, need).iter().all(|set| writes.iter().all(|write| set & write != 0));
    r > 0 && w > 0 && meets_writes(r) && (has_leader || meets_writes(w))
}

/// The fewest replicas that are in every quorum's way, less one.
fn resilience(votes: &[usize], need: usize) -> usize {
    let all = quorums(votes, need);
    let blocking = (0..1_usize << votes.len()).filter(|set| all.iter().all(|quorum| quorum & set != 0));
    blocking.map(size).min().unwrap() - 1
}

fn size(set: usize) -> usize {
    set.count_ones() as usize
}

fn row(votes: &[usize], r: usize, w: usize) -> Value {
    serde_json::json!({
        "r": r,
        "w": w,
        "read_resilience": resilience(votes, r),
        "write_resilience": resilience(votes, w),
        "write_copies": quorums(votes, w).into_iter().map(size).min(),
    })
}

#[test]
fn the_least_safe_sizes_are_those_of_an_enumeration() {
    for seed in 0..cases(12, 80) {
        let mut random = Random::new(seed);
        let heaviest = 1 + 3 * random.index(2);
        let votes = Vec::from_iter((0..=random.index(6)).map(|_| 1 + random.index(heaviest)));
        let total: usize = votes.iter().sum();
        let has_leader = random.index(3) == 0;
        let is_safe = |r, w| is_safe(&votes, r, w, has_leader);

        let list = Vec::from_iter(votes.iter().map(usize::to_string)).join(",");
        let protocol = if has_leader { "flexible-paxos" } else { "register" };
        let ask = |sizes: &[&str], expected: Vec<Value>| {
            let (code, answer) = json(&[&["--votes", &list, "--protocol", protocol], sizes].concat(), "");
            let wanted = (i32::from(expected.is_empty()), &Value::from(expected));
            assert_eq!((code, &answer["safe_pairs"]), wanted, "{votes:?} {protocol} {sizes:?}");
        };

        let pairs = (1..=total).flat_map(|w| (1..=total).map(move |r| (r, w)));
        let minimal = pairs.filter(|&(r, w)| is_safe(r, w) && !is_safe(r - 1, w) && !is_safe(r, w - 1));
        ask(&[], minimal.map(|(r, w)| row(&votes, r, w)).collect());

        let given = 1 + random.index(total);
        let least_r = (1..=total).find(|&r| is_safe(r, given)).map(|r| row(&votes, r, given));
        let least_w = (1..=total).find(|&w| is_safe(given, w)).map(|w| row(&votes, given, w));
        ask(&["-w", &given.to_string()], Vec::from_iter(least_r));
        ask(&["-r", &given.to_string()], Vec::from_iter(least_w));
    }
}

#[test]
fn majority_and_all_are_sizes() {
    let numbers = json(&["--votes", "3,1,1,1", "-r", "4", "-w", "6"], "");
    assert_eq!(json(&["--votes", "3,1,1,1", "-r", "majority", "-w", "ALL"], ""), numbers);
    assert_eq!(json(&["-"], "[quorum]\nvotes = [3, 1, 1, 1]\nr = 'majority'\nw = 'all'"), numbers);

    let (code, text) = human(&["-n", "3", "-r", "most"], "");
    assert!(code == 2 && text.contains("`majority` or `all`"), "{text}");
}

#[test]
fn a_question_about_one_pair_needs_both_sizes() {
    for option in ["--require=resilience=1", "--down=n1", "--fail-p=0.1", "--protocol=byzantine-masking"] {
        let (code, text) = human(&["-n", "5", "-w", "3", option], "");
        assert!(code == 2 && text.contains("quorum.r"), "{option}: {text}");
    }
}

#[test]
fn a_field_that_needs_both_sizes_is_named_with_both_flags() {
    for sizes in [&[][..], &["-r", "2"], &["-w", "majority"]] {
        for (option, field) in [("--fail-p=0.1", "fail_p"), ("--down=n1", "down"), ("--stale=1", "staleness")]
        {
            let (code, text) = human(&[&["-n", "5", option], sizes].concat(), "");
            assert!(code == 2 && text.contains(field) && text.contains("-r and -w"), "{text}");
        }
    }
}

#[test]
fn a_broken_rule_is_not_stated_as_a_fact() {
    for protocol in ["register", "raft", "flexible-paxos", "byzantine-masking", "sloppy"] {
        let words = ["-n", "6", "-r", "2", "-w", "3", "--protocol", protocol];
        let text = Vec::from_iter(human(&words, "").1.split_whitespace()).join(" ");
        let (_, result) = json(&words, "");

        let checks = result["checks"].as_array().unwrap();
        assert!(checks.iter().any(|check| check["exact"] == false), "{protocol}");
        for check in checks {
            let fact = format!("{}: {}", check["id"].as_str().unwrap(), check["rule"].as_str().unwrap());
            assert_eq!(check["exact"], text.contains(&fact), "{text}");
        }
    }
}

#[test]
fn one_leader_is_no_remedy_for_elections_that_miss_each_other() {
    let (code, text) = human(&["-n", "7", "-r", "3", "-w", "5", "--protocol", "raft"], "");
    assert!(code == 1 && text.contains("share a term") && !text.contains("if one leader"), "{text}");
}

#[test]
fn the_protocol_that_a_report_names_makes_it_safe() {
    let named = regex_lite::Regex::new("--protocol ([a-z-]+)").unwrap();
    for (words, expected) in [
        ("-n 5 -r 4 -w 2", Some("flexible-paxos")),
        ("-n 5 -r 3 -w 2", None),
        ("-n 4 -r 3 -w 3 --protocol byzantine-masking", Some("byzantine-dissemination")),
        ("-n 3 -r 2 -w 2 --protocol byzantine-masking", None),
    ] {
        let words = Vec::from_iter(words.split(' '));
        let (code, text) = human(&words, "");
        let protocol = named.captures(&text).map(|found| found.get(1).unwrap().as_str());
        assert_eq!((code, protocol), (1, expected), "{text}");

        if let Some(protocol) = protocol {
            assert_eq!(human(&[&words[..6], &["--protocol", protocol]].concat(), "").0, 0);
        }
    }
}

#[test]
fn durability_counts_only_disks_with_data() {
    let (_, text) = human(&["-n", "9", "-r", "7", "-w", "3"], "");
    assert!(
        text.contains("available with any 6 replicas down") && text.contains("survives 2 lost disks"),
        "{text}"
    );

    let witness = "[nodes]\na = {}\nb = {}\nc = { data = false }\n[quorum]\nr = 2\nw = 2\n";
    assert!(human(&["-"], witness).1.contains("may be lost with 1 disk"));
    assert!(human(&["-", "--down", "c"], witness).1.contains("survives 1 lost disk"));
}

#[test]
fn a_missed_requirement_is_the_headline() {
    let (code, text) = human(&["-n", "3", "-r", "2", "-w", "2", "--require", "write_resilience=2"], "");
    assert!(code == 1 && text.starts_with("requirement missed: "), "{text}");
}

#[test]
fn zookeeper_takes_numbers_as_ids() {
    let groups =
        |groups: &str| json(&["-"], &format!("[zookeeper]\ngroups = {groups}\nweights = {{ 2 = 3 }}"));
    assert_eq!(groups("[[1, 2, 3], [4], [5]]"), groups("[['1', '2', '3'], ['4'], ['5']]"));
}
