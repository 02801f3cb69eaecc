//! Each format and workload that the manual lists has a history that passes, and one that is violated.
//!
//! They are in `tests/quick/listed`, each as a [`Sample`].

use crate::support::{folder, run_in};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use tribunal_formats::{ReadOptions, read_bytes};

const CATALOG: &str = include_str!("../../../../docs/catalog.md");
const RECORDING: &str = include_str!("../../../../docs/recording.md");
const MAELSTROM: &str = include_str!("../../../../docs/advanced/maelstrom.md");

/// Only the Python package reads these. `python/tests/test_kinds.py` has valid and invalid histories in both.
const NEED_PYTHON: [&str; 2] = ["parquet", "arrow"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sample {
    /// Its names in the manual, if they are not its own.
    #[serde(default)]
    listed: Vec<String>,
    #[serde(default)]
    options: Vec<String>,
    /// A history that passes. `«good|bad»` marks where the violated one differs.
    input: String,
    /// The input is [words for bytes](bytes).
    #[serde(default)]
    binary: bool,
}

impl Sample {
    /// The input that passes, and the one that is violated.
    fn inputs(&self) -> [Vec<u8>; 2] {
        let (before, rest) = self.input.split_once('«').expect("a place where they differ");
        let (choices, after) = rest.split_once('»').expect("its end");
        let (good, bad) = choices.split_once('|').expect("two choices");
        let texts = [good, bad].map(|choice| [before, choice, after].concat());
        texts.map(|text| if self.binary { bytes(&text) } else { text.into_bytes() })
    }

    fn assert_verdicts(&self, name: &str, more: &[&str]) {
        let folder = folder(&[("records.toml", "functions = { unused = 'read' }")]);
        for (code, input) in (0..).zip(self.inputs()) {
            fs::write(folder.path().join("run"), input).unwrap();
            let options = self.options.iter().map(String::as_str).chain(more.iter().copied());
            let ran = run_in(folder.path(), &Vec::from_iter(["check", "run"].into_iter().chain(options)));
            assert_eq!(ran.code, code, "{name} {more:?}: {}{}", ran.out, ran.err);
        }
    }

    fn names<'s>(&'s self, own: &'s str) -> Vec<&'s str> {
        if self.listed.is_empty() { vec![own] } else { self.listed.iter().map(String::as_str).collect() }
    }
}

/// `>7` and `<7` are eight bytes, big-endian and little-endian. `#1` is one byte, and any other word is itself.
fn bytes(text: &str) -> Vec<u8> {
    let of_word = |word: &str| match word.split_at(1) {
        (">", number) => number.parse::<u64>().unwrap().to_be_bytes().to_vec(),
        ("<", number) => number.parse::<u64>().unwrap().to_le_bytes().to_vec(),
        ("#", number) => vec![number.parse().unwrap()],
        _ => word.into(),
    };
    text.split_whitespace().flat_map(of_word).collect()
}

fn samples(text: &str) -> BTreeMap<String, Sample> {
    toml::from_str(text).unwrap()
}

/// The names in the first column of the table whose header begins so.
fn listed<'m>(page: &'m str, header: &str) -> impl Iterator<Item = &'m str> {
    let rows =
        page[page.find(header).expect(header)..].lines().skip(2).take_while(|line| line.starts_with('|'));
    let names = rows.flat_map(|row| row.split('|').nth(1).unwrap().split(", "));
    names.filter(|name| !name.starts_with("as ")).map(|name| name.trim_matches([' ', '`']))
}

fn assert_all_are_there<'m>(samples: &'m BTreeMap<String, Sample>, listed: impl Iterator<Item = &'m str>) {
    let tested = samples.iter().flat_map(|(name, sample)| sample.names(name));
    assert_eq!(BTreeSet::from_iter(tested), BTreeSet::from_iter(listed));
}

#[test]
fn each_format_can_pass_and_fail() {
    let samples = samples(include_str!("../../listed/formats.toml"));
    let formats = listed(CATALOG, "| format | support |").chain(listed(RECORDING, "| format | content |"));
    assert_all_are_there(&samples, formats.filter(|format| !NEED_PYTHON.contains(format)));

    for (name, sample) in &samples {
        let format = sample.names(name)[0];
        let [input, _] = sample.inputs();
        let detected = read_bytes(&input, "run", &ReadOptions::new()).expect(name)[0].format;
        assert_eq!(detected.name(), format, "{name}");

        sample.assert_verdicts(name, &[]);
        sample.assert_verdicts(name, &["--input-format", format]);
    }
}

#[test]
fn each_workload_can_pass_and_fail() {
    let samples = samples(include_str!("../../listed/workloads.toml"));
    let workloads = listed(RECORDING, "| workload | read as |").chain(listed(MAELSTROM, "| `-w` |"));
    assert_all_are_there(&samples, workloads);

    for (name, sample) in &samples {
        sample.assert_verdicts(name, &[]);
        // With a mapping, events become records.
        sample.assert_verdicts(name, &["--mapping", "records.toml"]);
    }
}
