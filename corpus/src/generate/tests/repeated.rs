//! Histories in which the values of one key repeat. The other keys give as much information as before.

use super::super::{Generate, Values, Violation, generate};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::history::{History, KeyId};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{Format, ReadOptions, read_bytes, write};

/// The same history, but one key gets only a few different values.
fn folded(history: &History, key: &str) -> History {
    let mut text = Vec::new();
    write(history, Format::Native, &mut text).expect("a native history");
    let value_of_key = format!("\"key\":\"{key}\",\"value\":");
    let fold = |line: &str| {
        let Some((start, rest)) = line.split_once(&value_of_key) else { return format!("{line}\n") };
        let end = rest.find([',', '}']).expect("more behind the value");
        let value = rest[..end].parse::<u64>().map_or("null".into(), |value| (value % 5).to_string());
        format!("{start}{value_of_key}{value}{}\n", &rest[end..])
    };
    let folded: String = std::str::from_utf8(&text).expect("text").lines().map(fold).collect();
    assert_ne!(folded.as_bytes(), text, "there is such a key");
    let mut read = read_bytes(folded.as_bytes(), "folded.jsonl", &ReadOptions::default()).expect("a history");
    read.remove(0).history.expect("a history")
}

#[test]
fn one_key_that_repeats_values_does_not_make_the_others_hard() {
    let models = [
        Model::Causal,
        Model::CausalConvergent,
        Model::CausalWeak,
        Model::Fifo,
        Model::Cache,
        Model::Slow,
        Model::Weak,
        Model::Release,
        Model::Entry,
    ];
    for model in models {
        for violation in [None, Some(Violation::StaleRead)] {
            let options = Generate {
                model,
                operations: 6_000,
                processes: 10,
                keys: 20,
                timed: false,
                violation,
                ..Generate::new(SpecKind::Register)
            };
            let generated = generate(&options).expect("a history");
            let history = &generated.history;
            let planted = generated.planted.first().and_then(|&op| history.micro(op).key());
            let name = |key: KeyId| history.values().display(history.key_name(key)).to_string();
            let other = ["x0", "x1"]
                .into_iter()
                .find(|other| planted.is_none_or(|planted| !name(planted).contains(other)));
            // A bound on memory, not on time: the search of all reads together would not fit.
            let limits = Limits { memory: Some(8 << 20), ..Limits::default() };
            let options = Options { limits, ..Options::default() };
            let history = folded(history, other.expect("one of the two"));
            let verdict = check(&history, model, &options).expect("registers").verdict;
            let right = match verdict {
                Decision::Consistent(_) => violation.is_none(),
                Decision::Violated(_) => violation.is_some(),
                Decision::Unknown(_) => false,
            };
            assert!(right, "{model}, {violation:?}: {verdict:?}");
        }
    }
}

#[test]
fn processor_is_decided_where_every_value_repeats() {
    for seed in 1..=tribunal_tiers::cases(1, 4) {
        let options = Generate {
            model: Model::Processor,
            operations: 400,
            processes: 10,
            keys: 3,
            values: Values::Few(5),
            info: 0.02,
            seed,
            ..Generate::new(SpecKind::Register)
        };
        let history = generate(&options).expect("a history").history;
        // A search over this many sources would need more memory than this.
        let limits = Limits { memory: Some(8 << 20), ..Limits::default() };
        let verdict = check(&history, Model::Processor, &Options { limits, ..Options::default() });
        let verdict = verdict.expect("registers").verdict;
        assert!(matches!(verdict, Decision::Consistent(_)), "seed {seed}: {verdict:?}");
    }
}
