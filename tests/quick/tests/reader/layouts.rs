//! Runs in random layouts with their plain mappings, against the native files of the same runs.

mod offers;
mod recorder;

use crate::support::{folder, run_in};
use fastrand::Rng;
use recorder::{Entry, Recorder, toml};
use serde_json::{Value, json};
use tribunal_checker::history::{Function, History, Outcome};
use tribunal_formats::{Mapping, ReadAs, ReadOptions, inspect, read_bytes};

/// Calls with any results. All their times differ, and have five digits.
fn run(overlaps: bool, rng: &mut Rng) -> Vec<Value> {
    let length = if rng.u8(..16) == 0 { 300 } else { rng.i64(10..30) };
    let mut run = Vec::new();
    for at in 0..length {
        // The first few show every function, and both results of a cas.
        let function = *["write", "read", "cas", "cas"]
            .get(at as usize)
            .unwrap_or(&rng.choice(["write", "read", "cas"]).unwrap());
        let outcome = if at < 4 { "ok" } else { rng.choice(["ok", "ok", "ok", "fail", "info"]).unwrap() };
        let (process, start) = (if overlaps { rng.i64(..).rem_euclid(2) } else { at % 3 }, 10_000 + 20 * at);
        let mut record = json!({
        "process": process, "f": function, "key": format!("k{}", rng.u8(..2)), "outcome": outcome,
        "start": start, "end": start + rng.choice([5, 26, 47]).unwrap(),
        });

        let earlier = json!(1_000 + rng.i64(0..at.max(1)));
        if function != "read" {
            record["value"] = json!(1_000 + at);
        } else if outcome == "ok" {
            record["result"] = if at < 4 || rng.bool() { earlier.clone() } else { Value::Null };
        }
        if function == "cas" {
            record["old"] = earlier;
            if outcome == "ok" {
                record["ok"] = json!(at % 2 == 0);
            }
        }
        run.push(record);
    }
    run
}

struct Trial {
    seed: u64,
    recorder: Recorder,
    text: String,
    native: History,
}

fn trials(count: u64, is_usual: bool) -> impl Iterator<Item = Trial> {
    (0..count).map(move |seed| {
        let mut rng = Rng::with_seed(seed);
        let overlaps = rng.u8(..3) == 0;
        let run = run(overlaps, &mut rng);

        let lines = String::from_iter(run.iter().map(|record| format!("{record}\n")));
        let native = read(&lines, &format!("overlap = {overlaps}")).unwrap();
        let mut recorder = Recorder::new(&run, overlaps, is_usual, rng);
        Trial { seed, text: recorder.text(), recorder, native }
    })
}

fn options(mapping: &str) -> ReadOptions {
    ReadOptions::new().mapping(Mapping::from_toml(mapping, "mapping").expect(mapping))
}

fn read(text: &str, mapping: &str) -> Result<History, String> {
    let recordings = read_bytes(text.as_bytes(), "run", &options(mapping));
    recordings.and_then(|mut recordings| recordings.remove(0).history).map_err(|error| error.to_string())
}

impl Trial {
    /// All that a verdict can depend on.
    fn operations(&self, history: &History) -> Vec<String> {
        let (history, values) = (history.by_clock(), history.values());
        let describe = |op| {
            let client =
                self.recorder.has_clients.then(|| values.display(history.process_name(history.client(op))));
            let (function, outcome) = (history.function(op), history.outcome(op));
            let key = history.micro(op).key().map(|key| values.display(history.key_name(key)));
            let data = Vec::from_iter(history.micros(op).map(|step| values.get(step.value)));
            let is_refused =
                function == Function::Cas && outcome == Outcome::Ok && history.answer(op) == Some(false);
            format!(
                "{client:?} {function} {key:?} {data:?} {outcome:?} {is_refused} {}..{}",
                history.start(op),
                history.end(op)
            )
        };
        history.ops().map(describe).collect()
    }

    /// The first difference from the native file.
    fn compare(&self, mapping: &str) -> Result<History, String> {
        let history = read(&self.text, mapping)?;
        let (found, expected) = (self.operations(&history), self.operations(&self.native));
        match (0..found.len().max(expected.len())).find(|&at| found.get(at) != expected.get(at)) {
            Some(at) => Err(format!("{:?} instead of {:?}", found.get(at), expected.get(at))),
            None => Ok(history),
        }
    }

    fn assert_native(&self, mapping: &str) -> History {
        self.compare(mapping)
            .unwrap_or_else(|fault| panic!("seed {}: {fault}\n{mapping}\n{}", self.seed, self.text))
    }
}

#[test]
fn a_plain_mapping_gives_the_native_history_with_true_lines() {
    for trial in trials(tribunal_tiers::cases(60, 400), false) {
        let history = trial.assert_native(&toml(&trial.recorder.entries));
        assert_eq!(history.lacks_clients(), !trial.recorder.has_clients, "seed {}", trial.seed);

        let lines = Vec::from_iter(trial.text.lines());
        for op in history.ops() {
            let line = lines[history.line(op) as usize - 1];
            assert!(
                line.contains(&trial.native.start(op).to_string()),
                "seed {}: {op} on {line}",
                trial.seed
            );
        }
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn a_true_entry_never_breaks_what_was_inferred() {
    let mut inferred = 0;
    for trial in trials(tribunal_tiers::cases(12, 80), true) {
        // Leaves the entries that inference cannot replace.
        let (mut needed, mut spare) = (trial.recorder.entries.clone(), Vec::new());
        for at in (0..needed.len()).rev() {
            let entry = needed.remove(at);
            if trial.compare(&toml(&needed)).is_ok() { spare.push(entry) } else { needed.insert(at, entry) }
        }
        inferred += spare.len();

        spare.push(Entry::Rule("{ when = { heartbeat = true }, drop = true }".into()));
        spare.push(Entry::Line("ignore = [\"region\"]".into()));
        for entry in spare {
            trial.assert_native(&toml(&[&needed[..], &[entry]].concat()));
        }
    }
    assert!(inferred > 50, "only {inferred} entries were inferred");
}

#[test]
fn inspect_accounts_for_every_record_and_prints_a_mapping_that_works() {
    for trial in trials(tribunal_tiers::cases(20, 100), false) {
        let options = options(&toml(&trial.recorder.entries));
        let found = inspect(trial.text.as_bytes(), "run", &options).unwrap().remove(0);

        let records: u64 = found.shapes.iter().map(|shape| shape.records).sum();
        assert_eq!(records, trial.recorder.count() as u64, "seed {}", trial.seed);
        for shape in &found.shapes {
            let is_understood = shape.unused.is_empty() && !matches!(shape.read_as, ReadAs::Refused(_));
            assert!(is_understood, "seed {}: {:?} {:?}", trial.seed, shape.example, shape.unused);
        }
        trial.assert_native(&found.draft().unwrap());
    }
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: reads many files")]
fn without_a_mapping_inspect_shows_every_field_and_each_refusal_points_to_it() {
    for Trial { seed, recorder, text, .. } in trials(tribunal_tiers::cases(10, 40), false) {
        let folder = folder(&[("run", &text)]);
        let checked = run_in(folder.path(), &["check", "run", "-m", "sequential", "--format=jsonl"]);
        assert!(
            checked.code != 2 || checked.out.contains("tribunal inspect"),
            "seed {seed}: {}",
            checked.out
        );

        let shown = run_in(folder.path(), &["inspect", "run"]).out;
        assert!(shown.lines().count() < 150, "seed {seed}: {shown}");
        let has_names = !toml(&recorder.entries).contains("columns");
        for (path, number) in recorder.paths().into_iter().zip(1..) {
            let name = if has_names { path } else { format!("column{number}") };
            assert!(shown.contains(&format!("\n  {name} ")), "seed {seed}: no {name} in {shown}\n{text}");
        }

        let draft = run_in(folder.path(), &["inspect", "run", "--format=toml"]).out;
        assert!(
            draft.contains("[read]") && Mapping::from_toml(&draft, "draft").is_ok(),
            "seed {seed}: {draft}"
        );
    }
}
