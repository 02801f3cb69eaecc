//! A cas whose results are old values, in a store that holds what looks like flags.

use super::simulated::{Syntax, events, seeds, take};
use serde_json::{Value, json};
use tribunal::{Check, Model};
use tribunal_formats::Mapping;

#[test]
fn old_values_that_look_like_flags_convict_no_store() {
    let domains =
        json!([[false, true], [null, true], [null, false, true], [0, 1], [0, 1, 2], [null, 1], ["OK", "no"]]);
    for (seed, mut rng) in seeds(200) {
        let domain = rng.choice(domains.as_array().unwrap()).unwrap().as_array().unwrap();
        let stored = Vec::from_iter(domain.iter().filter(|value| !value.is_null()));
        let (mut held, mut operations) = (Value::Null, Vec::new());

        for step in 0..rng.choice([3, 6, 14, 40]).unwrap() {
            let new = (*rng.choice(&stored).unwrap()).clone();
            let mut operation = if step == 0 && !domain.contains(&Value::Null) {
                held = new;
                json!({ "f": "write", "value": held })
            } else if rng.u8(..3) == 0 {
                json!({ "f": "read", "value": held })
            } else {
                let old = rng.choice(domain).unwrap();
                let cas = json!({ "f": "cas", "value": [old, new], "result": held });
                if *old == held {
                    held = new;
                }
                cas
            };
            (operation["process"], operation["start"], operation["end"]) =
                (json!(step % 3), json!(10 * step), json!(10 * step + 5));
            operations.push(operation);
        }

        let finds_values = operations.iter().any(|operation| !operation["result"].is_null());
        let mut records = if rng.bool() { events(&operations) } else { operations };
        // Null alone in `value` only leaves out the arguments.
        if finds_values && rng.bool() {
            for response in records.iter_mut().filter(|record| record["type"] == "ok" && record["f"] == "cas")
            {
                response["value"] = take(response, "result");
            }
        }
        // Some recorders leave out null. If no result is left, nothing shows what a cas returns.
        let omits_null = finds_values && rng.u8(..3) == 0;
        if omits_null {
            for record in records.iter_mut().filter(|record| record["f"] == "cas") {
                record.as_object_mut().unwrap().retain(|_, value| !value.is_null());
            }
        }
        let text = rng.choice(Syntax::ALL).unwrap().write(&records);

        let report = Check::new(Model::Linearizable).bytes(&text);
        assert_ne!(report.exit_code(), 1, "seed {seed}\n{report}{text}");
        if omits_null {
            continue;
        }

        let rule = Mapping::from_toml("rules = [{ when = { f = 'cas' }, result = 'previous' }]", "").unwrap();
        let report = Check::new(Model::Linearizable).mapping(rule).bytes(&text);
        assert!(matches!(report.exit_code(), 0 | 4), "seed {seed}\n{report}{text}");
    }
}
