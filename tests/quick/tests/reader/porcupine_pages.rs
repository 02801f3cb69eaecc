//! The pages that porcupine draws of one run: from its operations, which share a clock, and from its events, which do not.

use crate::support::{folder, run_in};
use fastrand::Rng;
use serde_json::{Value, json};

const KEYS: usize = 3;
const CLIENTS: usize = 3;

struct Call {
    client: usize,
    key: usize,
    start: usize,
    end: usize,
    description: String,
}

/// Calls on a store that loses some writes. No two times are equal.
fn calls(random: &mut Rng) -> Vec<Call> {
    let mut calls: Vec<Call> = Vec::new();
    let mut open = [None; CLIENTS];
    let mut held: [String; KEYS] = Default::default();

    for time in 0..60 {
        let client = random.usize(..CLIENTS);
        let Some(at) = open[client].take() else {
            open[client] = Some(calls.len());
            let key = random.usize(..KEYS);
            calls.push(Call { client, key, start: time, end: time, description: String::new() });
            continue;
        };

        let call = &mut calls[at];
        let key = call.key;
        call.end = time;
        if random.bool() {
            call.description = format!("get('k{key}') -> '{}'", held[key]);
        } else {
            call.description = format!("put('k{key}', 'v{time}')");
            if random.u8(..8) > 0 {
                held[key] = format!("v{time}");
            }
        }
    }
    calls.retain(|call| call.end > call.start);
    calls
}

/// Before version 1.0.2, a page has only the recorded times.
fn page(calls: &[Call], is_of_events: bool, is_old: bool) -> String {
    let partition = |key: usize| {
        let own = Vec::from_iter(calls.iter().filter(|call| call.key == key));
        let times = Vec::from_iter(own.iter().flat_map(|call| [call.start, call.end]));
        let recorded =
            |time| if is_of_events { times.iter().filter(|&&other| other < time).count() } else { time };

        let element = |call: &&Call| {
            let mut element = json!({"ClientId": call.client, "Description": call.description});
            for (name, time) in [("Start", recorded(call.start)), ("End", recorded(call.end))] {
                if is_old {
                    element[name] = json!(time);
                } else {
                    element[name] = json!(100 * time);
                    element[format!("Original{name}")] = json!(time.to_string());
                }
            }
            element
        };
        json!({"History": Value::from_iter(own.iter().map(element))})
    };
    let data = json!({"Partitions": Value::from_iter((0..KEYS).map(partition))});
    format!("<title>Porcupine</title><script>{data}</script>")
}

#[test]
fn a_page_of_events_decides_only_what_needs_no_order_between_keys() {
    let mut violated = 0;
    for seed in 0..20 {
        let calls = calls(&mut Rng::with_seed(seed));
        let [events, operations] =
            [true, false].map(|is_of_events| page(&calls, is_of_events, seed % 2 == 0));
        let folder = folder(&[("events.html", &events), ("operations.html", &operations)]);
        let check = |model: &str, file: &str| run_in(folder.path(), &["check", "-m", model, file]);

        let code = check("linearizable", "operations.html").code;
        assert_eq!(check("linearizable", "events.html").code, code, "seed {seed}");
        violated += usize::from(code == 1);

        for model in ["sequential", "causal"] {
            assert_ne!(check(model, "operations.html").code, 2, "seed {seed}");
            let refused = check(model, "events.html");
            assert!(refused.code == 2 && refused.out.contains("needs the client"), "{}", refused.out);
        }
    }
    assert!((3..=17).contains(&violated), "{violated}");
}
