//! Logs with any mixture of habits, in every syntax, with odd values anywhere.

use super::habits::{HABITS, Log, remove, set};
use super::syntaxes::Syntax;
use super::{counted, findings};
use serde_json::Value;
use tribunal_tiers::{Random, cases};

const OPERATIONS: usize = 160;

/// `#` is a number that varies.
const ODD_VALUES: &str = r##"null true false 0 1 # -# #.0 #.5 #.50 9223372036854775807 18446744073709551616 "#" "#.5" "v#" "é#" "a\"#" 404 503 ""
    "nil" "gone" "done" "ok" "fail" "timeout" "timeout-#" "not_found:#" "nemesis" "inf" "k3#" "[#]" "heartbeat" "delete" "invoke"
    "2026-03-01T10:00:00Z" [] [#] [#,#] [#,[#,7]] [#,#,#] [["r","k1",#]] {} {"data":#} {"data":[#]} {"value":#,"error":"e#"}"##;

/// Fields that a record may have beside those of its log.
const OTHER_FIELDS: [&str; 12] = [
    "result",
    "ok",
    "outcome",
    "error",
    "msg",
    "id",
    "level",
    "old",
    "replica",
    "value.data",
    "value.note",
    "call.more",
];

/// Gives one field of many records an odd value, so that they have a template of their own, or takes it away.
fn spoil(log: &mut Log, random: &mut Random) -> String {
    let model = &log.records[random.index(log.records.len())];
    let own = model[random.index(model.len())].0.clone();
    let path = if random.index(3) == 0 { OTHER_FIELDS[random.index(OTHER_FIELDS.len())] } else { &own };
    let values = Vec::from_iter(ODD_VALUES.split_whitespace());
    let value = values.get(random.index(values.len() + 3));

    let first = random.index(log.records.len());
    let step = [3, 11, usize::MAX][random.index(3)];
    for (at, record) in log.records.iter_mut().enumerate().skip(first).step_by(step) {
        match value {
            Some(value) => set(
                record,
                path,
                serde_json::from_str::<Value>(&value.replace('#', &(1000 + at).to_string())).unwrap(),
            ),
            None => _ = remove(record, path),
        }
    }
    format!("{path} = {value:?} from record {first} on, in steps of {step}")
}

/// Gives writes a name that no mapping explains, so that the log is read as a sample.
fn call_for_inference(log: &mut Log) {
    let names = log.records.iter_mut().flatten().map(|(_, value)| value).filter(|value| *value == "write");
    names.for_each(|name| *name = "upsert".into());
}

/// Where the findings with the cache first differ from those without it.
fn difference(log: &Log, syntax: Syntax, mapping: &str) -> Option<String> {
    let [cached, general] = [false, true].map(|is_off| {
        let (found, _) = counted(is_off, || syntax.read(&log.records, mapping));
        found.map_or_else(|error| format!("{error:?}"), |found| findings(&found))
    });
    let at = cached.bytes().zip(general.bytes()).take_while(|(one, other)| one == other).count();
    let near = |text: &str| String::from_iter(text.chars().skip(at.saturating_sub(100)).take(250));
    (cached != general).then(|| format!("{}\n{}", near(&cached), near(&general)))
}

#[test]
fn any_log_reads_the_same_without_the_cache() {
    let mut differences = Vec::new();
    for seed in 0..cases(40, 240) {
        let mut random = Random::new(seed);
        let mut log = Log::new(OPERATIONS, &mut random);
        let rarity = 4 + random.index(12);
        let habits = Vec::from_iter(HABITS.iter().filter(|_| random.index(rarity) == 0));
        habits.iter().for_each(|habit| (habit.apply)(&mut log, &mut random));
        let spoilt = Vec::from_iter((0..random.index(3)).map(|_| spoil(&mut log, &mut random)));

        if random.index(3) == 0 {
            call_for_inference(&mut log);
        }

        let syntax = Syntax::ALL[random.index(Syntax::ALL.len())];
        let mapping = if random.index(6) == 0 { String::new() } else { log.mapping() };
        if let Some(difference) = difference(&log, syntax, &mapping) {
            let habits = Vec::from_iter(habits.iter().map(|habit| habit.name));
            differences.push(format!("seed {seed}: {syntax:?} {habits:?} {spoilt:?}\n{difference}"));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n\n"));
}

/// Other habits move the key to another field, or into one.
#[test]
fn a_rule_sees_the_key_wherever_it_was_recorded() {
    for (seed, moving) in (0..).zip(HABITS) {
        let mut random = Random::new(seed);
        let mut log = Log::new(OPERATIONS, &mut random);
        let habits = HABITS.iter().filter(|habit| ["dropped keys", moving.name].contains(&habit.name));
        habits.for_each(|habit| (habit.apply)(&mut log, &mut random));
        call_for_inference(&mut log);
        assert_eq!(difference(&log, Syntax::JsonLines, &log.mapping()), None, "{}", moving.name);
    }
}

/// Without this, the comparison above could hold because the cache is never used.
#[test]
fn most_records_of_each_habit_are_spared_the_general_path() {
    // A list of records is only for JSON. A frame has one data type, and an extended one holds all its rows.
    let is_spared = |habit: &str, syntax: &Syntax| match habit {
        "lists of records" => matches!(syntax, Syntax::JsonLines | Syntax::JsonArray),
        "parts" | "map" => *syntax != Syntax::Frame,
        _ => true,
    };

    let mut slow = Vec::new();
    for habit in HABITS {
        let mut random = Random::new(1);
        let mut log = Log::new(4 * OPERATIONS, &mut random);
        (habit.apply)(&mut log, &mut random);

        for syntax in Syntax::ALL.into_iter().filter(|syntax| is_spared(habit.name, syntax)) {
            let mapping = log.mapping() + "functions.GET = \"read\"";
            let (found, reused) = counted(false, || syntax.read(&log.records, &mapping));
            if let Err(error) = found.and_then(|mut found| found.remove(0).history) {
                slow.push(format!("{} in {syntax:?}: {error}", habit.name));
            } else if reused < log.records.len() / 2 {
                slow.push(format!("{} in {syntax:?}: {reused}", habit.name));
            }
        }
    }
    assert!(slow.is_empty(), "{slow:#?}");
}
