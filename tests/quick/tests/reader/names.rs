//! Names that are equal as numbers give the verdict of any other names.

use super::simulated::{Syntax, disturb, events, registers, seeds, take};
use fastrand::Rng;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use tribunal::{Check, Model};
use tribunal_formats::Mapping;

/// The last are only for keys, because the client `4.0` is 4.
const NUMERALS: [[&str; 3]; 4] = [
    ["1.1", "1.10", "1.100"],
    ["2e3", "2000.0", "2.0e3"],
    ["0.30000000000000001", "0.3", "0.30000000000000002"],
    ["4", "4.0", "4.00"],
];

/// Puts the key of each operation into one of its places. Returns the mapping that this needs.
fn move_keys(operations: &mut [Value], place: u8) -> &'static str {
    for operation in operations {
        let key = take(operation, "key");
        match place {
            0 => operation["key"] = key,
            1 => operation["section"] = key,
            2 => operation["table"] = key,
            3 => operation["at"] = json!({ "section": key }),
            _ => {
                let function = if operation["f"] == "read" { "r" } else { "w" };
                (operation["f"], operation["value"]) =
                    (json!("txn"), json!([[function, key, operation["value"]]]));
            }
        }
    }
    match place {
        1 => "fields = { key = 'section' }",
        3 => "fields = { key = 'at.section' }",
        _ => "",
    }
}

/// Writes numerals in the place of the names that begin with a prefix.
fn renamed(text: &str, prefix: &str, numerals: [&str; 3]) -> String {
    let mut text = text.to_owned();
    for (number, numeral) in numerals.iter().enumerate() {
        for quotes in ["\"\"", "\"", ""] {
            text = text.replace(&format!("{quotes}{prefix}{number}{quotes}"), numeral);
        }
    }
    text
}

fn numerals(choices: &[[&'static str; 3]], rng: &mut Rng) -> [&'static str; 3] {
    let mut numerals = *rng.choice(choices).unwrap();
    rng.shuffle(&mut numerals[..2]);
    numerals
}

#[test]
fn keys_and_clients_are_never_rounded() {
    let mut exits = BTreeSet::new();
    for (seed, mut rng) in seeds(120) {
        let count = rng.choice([12, 12, 150]).unwrap();
        let mut operations = registers(&mut rng, count, 100);
        if rng.bool() {
            disturb(&mut operations, &mut rng);
        }
        // Other names of functions need all records.
        let (place, has_own_words) = (rng.u8(..5), rng.bool());
        let mapping = Mapping::from_toml(move_keys(&mut operations, place), "").unwrap();
        let (has_events, syntax) = (rng.bool(), rng.choice(Syntax::ALL).unwrap());
        // Jepsen's events refuse a client that is a fraction, so theirs stay integers.
        let is_jepsen = has_events && matches!(syntax, Syntax::Edn | Syntax::Array);
        for operation in &mut operations {
            if !is_jepsen {
                operation["process"] = json!(format!("c{}", operation["process"]));
            }
            if has_own_words && operation["f"] == "write" {
                operation["f"] = json!("upsert");
            }
        }

        let text = syntax.write(&if has_events { events(&operations) } else { operations });
        let check = Check::new(Model::Linearizable).mapping(mapping);
        let expected = check.bytes(&text).exit_code();
        exits.insert(expected);

        let text = renamed(&text, "k", numerals(&NUMERALS, &mut rng));
        let text = renamed(&text, "c", numerals(&NUMERALS[..3], &mut rng));
        let report = check.bytes(&text);
        assert_eq!(report.exit_code(), expected, "seed {seed}\n{report}{text}");
    }
    // A few of the short runs are inconclusive.
    exits.remove(&4);
    assert_eq!(exits, [0, 1].into());
}
