//! Streams of transactions: at their end `monitor` says what `check` does.

use super::*;
use tribunal_tiers::cases;

/// Numbers that look random, the same in every run.
struct Random(u64);

impl Random {
    fn below(&mut self, end: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % end
    }
}

/// A key, and the value that is written to it; none where it is read.
type Step = (u64, Option<u64>);

/// A stream of a store that reads an old state now and then; its keys hold lists, or registers.
fn stream(number: u64) -> String {
    let mut random = Random(number);
    let lists = random.below(2) == 0;
    let (keys, clients, calls) = (1 + random.below(3), 2 + random.below(3), 3 + random.below(6));
    let mut states = vec![vec![Vec::<u64>::new(); keys as usize]];
    let mut open: Vec<Option<Vec<Step>>> = vec![None; clients as usize];
    let (mut text, mut called) = (format!("{{\"history\":\"h{number}\"}}\n"), 0);
    while called < calls || open.iter().any(Option::is_some) {
        let client = random.below(clients);
        let (kind, steps, state) = match open[client as usize].take() {
            None if called == calls => continue,
            None => {
                called += 1;
                let steps: Vec<_> = (0..=random.below(3))
                    .map(|step| (random.below(keys), (random.below(2) > 0).then_some(10 * called + step)))
                    .collect();
                open[client as usize] = Some(steps.clone());
                ("invoke", steps, None)
            }
            Some(steps) => {
                let last = states.len() - 1;
                let seen = last - random.below(5).saturating_sub(3).min(last as u64) as usize;
                ("ok", steps, Some(states[seen].clone()))
            }
        };
        let mut own = state.clone().unwrap_or_default();
        let mut next = states[states.len() - 1].clone();
        let step = |&(key, written): &Step| match written {
            Some(value) => {
                for state in [&mut own, &mut next].into_iter().filter(|state| !state.is_empty()) {
                    state[key as usize].push(value);
                }
                format!("[\"{}\",{key},{value}]", if lists { "append" } else { "w" })
            }
            None => match own.get(key as usize) {
                Some(list) if lists => format!("[\"r\",{key},{list:?}]"),
                Some(list) if !list.is_empty() => format!("[\"r\",{key},{}]", list[list.len() - 1]),
                _ => format!("[\"r\",{key},null]"),
            },
        };
        let steps = steps.iter().map(step).collect::<Vec<_>>().join(",");
        if state.is_some() {
            states.push(next);
        }
        text += &format!("{{\"type\":\"{kind}\",\"process\":{client},\"f\":\"txn\",\"value\":[{steps}]}}\n");
    }
    text
}

#[test]
#[ignore = "slow: follows many lines"]
fn their_end_is_judged_as_a_check_does() {
    let count = cases(30_usize, 300);
    let text: String = (0..count as u64).map(stream).collect();
    for model in ["linearizable", "strict-serializable", "serializable", "read-committed"] {
        let told = |arguments: &[&str]| -> Vec<(String, String)> {
            let output = tribunal(&[arguments, &["-m", model, "--format", "jsonl", "-"]].concat())
                .write_stdin(text.clone())
                .output()
                .expect("the program runs");
            let out = String::from_utf8(output.stdout).expect("text");
            let word = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            objects(&out).iter().map(|told| (word(&told["history"]), word(&told["verdict"]))).collect()
        };
        let (checked, monitored) = (told(&["check"]), told(&["monitor", "--keep-going"]));
        assert_eq!(checked, monitored, "{model}");
        let violated = checked.iter().filter(|told| told.1 == "violated").count();
        assert!(
            checked.len() == count && (count.div_ceil(60)..count * 5 / 6).contains(&violated),
            "{model}: {violated} violated"
        );
    }
}
