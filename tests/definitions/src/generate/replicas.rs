//! Histories of replicas of sets, lists or counters. Each client has its own replica.

use super::Random;
use serde_json::{Value, json};

/// A simulated store.
#[derive(Clone, Copy, Debug)]
pub struct Replicas {
    /// `set`, `append-list` or `counter`.
    pub spec: &'static str,
    /// The number of updates and reads. An update with an answer counts as both.
    pub steps: usize,
    /// The number of clients.
    pub clients: i64,
    /// The number of keys.
    pub keys: i64,
    /// Replicas apply updates in the order in which they were made, and otherwise as they arrive.
    pub converges: bool,
    /// How often, in percent, a replica gets single updates or loses one. Otherwise it gets all that another replica has.
    pub faults: i64,
    /// How often, in percent, an update is a removal, or has an amount other than 1.
    pub removals: i64,
    /// How often, in percent, an update repeats an element, or has a negative amount.
    pub repeats: i64,
    /// How often, in percent, an update has an answer, and a read is a `contains`.
    pub answers: i64,
    /// How often, in percent, the outcome of an update is unknown.
    pub timeouts: i64,
}

#[derive(Clone, Copy)]
struct Update {
    function: &'static str,
    key: i64,
    value: i64,
}

impl Replicas {
    /// A faulty store with any mix of features.
    pub fn any(random: &mut Random, steps: usize) -> Self {
        Self {
            spec: random.one(&["set", "set", "append-list", "counter"]),
            steps,
            clients: 2 + random.below(2),
            keys: 1 + random.below(2),
            converges: random.chance(50),
            faults: random.one(&[5, 30, 90]),
            removals: random.one(&[0, 40, 50]),
            repeats: random.one(&[0, 0, 40]),
            answers: random.one(&[0, 0, 40]),
            timeouts: random.one(&[0, 20]),
        }
    }

    /// A history as lines of JSON.
    pub fn history(&self, random: &mut Random) -> String {
        let initial = if random.chance(20) { vec![7_000] } else { Vec::new() };
        let mut lines = vec![json!({ "tribunal": 1, "spec": self.spec, "initial": self.result(&initial) })];
        let mut updates: Vec<Update> = Vec::new();
        let mut logs: Vec<Vec<usize>> = vec![Vec::new(); self.clients as usize];
        let mut steps = 0;

        while steps < self.steps {
            let (client, key) = (random.below(self.clients) as usize, random.below(self.keys));
            self.deliver(random, &mut logs, client, updates.len());

            let held = self.held(
                &initial,
                logs[client].iter().map(|&at| updates[at]).filter(|update| update.key == key),
            );
            let of_key: Vec<Update> = updates.iter().copied().filter(|update| update.key == key).collect();
            let known: Vec<i64> = of_key.iter().map(|update| update.value).chain(initial.clone()).collect();
            let has_answer = self.spec != "append-list" && random.chance(self.answers);

            let mut line = if known.is_empty() || random.chance(40) {
                let (function, value) = self.update(random, &of_key, &known, updates.len() as i64);
                let mut line = json!({ "f": function, "value": value });
                let is_unknown = random.chance(self.timeouts);

                match function {
                    _ if is_unknown => line["outcome"] = json!("info"),
                    _ if !has_answer => {}
                    "inc" => line["result"] = json!(held.iter().sum::<i64>() + value),
                    _ => line["ok"] = json!(held.contains(&value) == (function == "remove")),
                }
                steps += usize::from(has_answer && !is_unknown);
                logs[client].extend((!is_unknown || random.chance(50)).then_some(updates.len()));
                updates.push(Update { function, key, value });
                line
            } else if has_answer && self.spec == "set" {
                let element = random.one(&known);
                json!({ "f": "contains", "value": element, "ok": held.contains(&element) })
            } else {
                json!({ "f": "read", "value": self.result(&held) })
            };

            (line["process"], line["key"]) = (json!(client), json!(format!("k{key}")));
            lines.push(line);
            steps += 1;
        }

        // Then a read may also have seen the future.
        if random.chance(self.faults / 3) {
            let moved = lines.remove(1 + random.below(lines.len() as i64 - 1) as usize);
            lines.push(moved);
        }
        lines.iter().map(|line| format!("{line}\n")).collect()
    }

    fn deliver(&self, random: &mut Random, logs: &mut [Vec<usize>], client: usize, updates: usize) {
        let is_faulty = updates > 0 && random.chance(self.faults);
        let arriving = match is_faulty {
            true => (0..2).map(|_| random.below(updates as i64) as usize).collect(),
            false => random.one(logs),
        };

        let (log, mut has) = (&mut logs[client], vec![false; updates]);
        log.iter().for_each(|&update| has[update] = true);
        log.extend(arriving.into_iter().filter(|&update| !std::mem::replace(&mut has[update], true)));

        if is_faulty && random.chance(25) {
            log.remove(random.below(log.len() as i64) as usize);
        }
        if self.converges {
            log.sort_unstable();
        }
    }

    /// The function and the value of the next update of a key.
    fn update(
        &self,
        random: &mut Random,
        earlier: &[Update],
        known: &[i64],
        fresh: i64,
    ) -> (&'static str, i64) {
        let (removes, repeats) = (random.chance(self.removals), random.chance(self.repeats));
        let old = if known.is_empty() { fresh } else { random.one(known) };
        let was_removed = earlier.iter().any(|update| (update.function, update.value) == ("remove", old));

        match self.spec {
            "counter" => ("inc", if repeats { -1 } else { 1 + i64::from(removes) }),
            "set" if removes && old != fresh && (repeats || !was_removed) => ("remove", old),
            spec => (if spec == "set" { "add" } else { "append" }, if repeats { old } else { fresh }),
        }
    }

    fn held(&self, initial: &[i64], updates: impl Iterator<Item = Update>) -> Vec<i64> {
        let mut held = initial.to_vec();
        for Update { function, value, .. } in updates {
            if self.spec == "set" {
                held.retain(|&element| element != value);
            }
            held.extend((function != "remove").then_some(value));
        }
        held
    }

    fn result(&self, held: &[i64]) -> Value {
        if self.spec == "counter" { json!(held.iter().sum::<i64>()) } else { json!(held) }
    }
}
