//! Puts and reads of one key of a store.

use super::{System, Told, first, headlines, hold, number, random, who};
use serde_json::{Value, json};

fn store(seed: u64) -> Vec<Value> {
    let (mut random, mut ops, mut entries) = (random(seed), Vec::new(), Vec::new());
    for step in 0..8 {
        let (input, mut output) = if step == 0 || random(2) == 0 {
            let value = json!({"Value": format!("v{}", entries.len() + 2)});
            entries.push(json!({"Key": "k", "Value": value, "ModRevision": entries.len() + 2, "Version": entries.len() + 1}));
            let put = json!({"Type": "put-operation", "Put": {"Key": "k", "Value": value}});
            (json!({"Type": "txn", "Txn": {"OperationsOnSuccess": [put]}}), json!({"Txn": {"Results": [{}]}}))
        } else {
            (
                json!({"Type": "range", "Range": {"Start": "k"}}),
                json!({"Range": {"KVs": [entries.last()], "Count": 1}}),
            )
        };
        output["Revision"] = json!(entries.len() + 1);
        ops.push(json!({"ClientId": random(3), "Input": input, "Output": output, "Call": 10 * step + 1, "Return": 10 * step + 5}));
    }
    let (output, old) = (&mut ops[1 + random(7)]["Output"], entries[random(entries.len())].clone());
    match (output["Range"].is_object(), random(5)) {
        (true, 0) => output["Range"] = json!({"Count": 0}),
        (true, 1) => output["Range"]["KVs"][0]["Version"] = json!(99),
        (true, 2 | 3) => output["Range"]["KVs"][0] = old,
        _ => output["Revision"] = json!(2 + random(entries.len() + 2)),
    }
    ops
}

fn correction(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let r = told.wrong;
    let puts = || ops.iter().filter(|op| put(op).is_some());
    let is_true = |&(time, held): &(i64, &str)| match told.name {
        "k holds" => puts().any(|op| put(op).unwrap() == held && number(&op["Call"]) <= time),
        _ => {
            ops.iter()
                .filter(|op| *op != r && number(&op["Return"]) <= time)
                .map(revision)
                .max()
                .unwrap_or(1)
                .to_string()
                == held
        }
    };
    let (word, n) = told.number();
    let (last, got) = (puts().find(|op| revision(op) == revision(r)), &r["Output"]["Range"]["KVs"][0]);
    let held = last.and_then(put).unwrap_or_default();
    let claims = [
        ("k should be _", &*held, got["Value"]["Value"] != held),
        ("k should have version _", word, n == revision(r) - 1 && n != number(&got["Version"])),
        ("should have k", "", last.is_some() && got.is_null()),
        ("should count 1", "", last.is_some() && got.is_null()),
        (
            "should have a revision of its own",
            "",
            puts().filter(|op| revision(op) == revision(r)).count() > 1,
        ),
        ("the revision should be _ or less", word, n == puts().count() as i64 + 1 && revision(r) > n),
        ("nobody made revision _", word, puts().all(|op| revision(op) != n)),
        (
            "should come after revision _",
            word,
            revision(r) <= n
                && ops.iter().any(|op| revision(op) == n && number(&op["Return"]) < number(&r["Call"])),
        ),
    ];
    first(told, &claims).filter(|_| !told.lane.is_empty() && told.lane.iter().all(is_true))
}

pub(super) fn revision(op: &Value) -> i64 {
    number(&op["Output"]["Revision"])
}

pub(super) fn put(op: &Value) -> Option<String> {
    op["Input"]["Txn"]["OperationsOnSuccess"][0]["Put"]["Value"]["Value"].as_str().map(String::from)
}

/// `P1's put of k = "v2"`.
pub(super) fn name(op: &Value) -> String {
    put(op).map_or_else(
        || format!("{}'s read of k", who(op)),
        |value| format!("{}'s put of k = \"{value}\"", who(op)),
    )
}

pub(super) fn line(op: &Value) -> String {
    let got = op["Output"]["Range"]["KVs"][0]["Value"]["Value"].as_str().unwrap_or("nothing");
    let did = put(op).map_or_else(|| format!("read k = {got}"), |value| format!("wrote k = {value}"));
    format!("{did}; revision {}", revision(op))
}

fn headline(ops: &[Value], told: &Told<'_>) -> Option<&'static str> {
    let (r, me, at) = (told.wrong, name(told.wrong), revision(told.wrong));
    let (puts, got) = (|| ops.iter().filter(|op| put(op).is_some()), &r["Output"]["Range"]["KVs"][0]);
    let (reach, value, version, real) =
        (puts().count() as i64 + 1, &got["Value"]["Value"], number(&got["Version"]), at - 1);
    let is_made = |of: i64| puts().any(|op| revision(op) == of);
    headlines! { told; "{me} answered revision {at}, but all writes together reach {reach}" => at > reach, }
    ops.iter().find_map(|w| {
        let (other, theirs, held) = (name(w), revision(w), put(w).unwrap_or_default());
        let is_maker = put(w).is_some() && theirs == at && w != r;
        let (is_earlier, gap) = (number(&w["Return"]) < number(&r["Call"]), (2..=at).find(|&of| !is_made(of)).unwrap_or(0));
        headlines! { told;
            "{me} and {other} both made revision {at}" => is_maker && put(r).is_some(),
            "nobody can have made revision {gap}*" => gap > 0,
            "{other} answered revision {theirs} and ended before {me} began, but the revisions put them in the other order" =>
                is_earlier && at - i64::from(put(r).is_some()) < theirs,
            "{me} returned {value}, but at revision {at} the store held \"{held}\", after {other}" => is_maker && *value != held,
            "{me} returned {value} with version {version}, but at revision {at} its version was {real}, after {other}" => is_maker && version != real,
            "{me} left k out, but at revision {at} the store held \"{held}\", after {other}" => is_maker && got.is_null(),
            "{me} counts 0 in k, but at revision {at} there were 1*" => is_maker && got.is_null(),
        }
        None
    })
}

#[test]
fn a_store_is_told_truly() {
    hold(&System { format: ("etcd-report", ""), history: store, line, headline, correction }, [5, 5]);
}
