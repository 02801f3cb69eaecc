//! Every command, option and listed value of a release is still accepted. It may be hidden, or an alias.

use crate::deltas::Release;
use crate::{releases, tribunal};
use rayon::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The values of each option of a command. A switch has none.
type Options<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// Command lines that have each option with each of its values. The options and values of a line are parsed before its `--help`
/// ends the program, but whether they fit together is not asked. So one line tries a value of every option.
fn command_lines<'a>(command: &'a str, options: &Options<'a>) -> Vec<Vec<&'a str>> {
    let mut lines = Vec::new();

    // The short and the long name of an option cannot stand in one line.
    for is_long in [true, false] {
        let options = || options.iter().filter(|(name, _)| name.starts_with("--") == is_long);
        let rounds = options().map(|(_, values)| values.len()).max().unwrap_or(0).max(1);
        for round in 0..rounds {
            let mut line = Vec::from_iter(command.split(' '));
            for (name, values) in options() {
                match values.iter().nth(round) {
                    Some(value) => line.extend([name, value]),
                    None if round == 0 => line.push(name),
                    None => {}
                }
            }
            line.push("--help");
            lines.push(line);
        }
    }
    lines
}

#[test]
#[ignore = "slow: starts the program for each option of each release"]
fn released_options_are_accepted() {
    let read = |release: &Release| fs::read_to_string(release.file("flags.txt").unwrap()).unwrap();
    let text: String = releases().iter().map(read).collect();

    let mut commands: BTreeMap<&str, Options<'_>> = BTreeMap::new();
    for line in text.lines() {
        let (command, option) = line.split_at(line.find(" -").unwrap_or(line.len()));
        let mut words = option.split_whitespace();
        let options = commands.entry(command).or_default();
        if let Some(name) = words.next() {
            options.entry(name).or_default().extend(words);
        }
    }

    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/inputs/project");
    let lines: Vec<_> =
        commands.iter().flat_map(|(command, options)| command_lines(command, options)).collect();
    let refused: BTreeSet<String> = lines
        .par_iter()
        .map(|line| (line[0], tribunal(&folder, line)))
        .filter(|(_, ran)| !ran.status.success())
        .map(|(command, ran)| format!("{command}: {}", String::from_utf8_lossy(&ran.stderr)))
        .collect();
    assert!(lines.len() > 100 && refused.is_empty(), "{}", Vec::from_iter(refused).join("\n"));

    let wrong = tribunal(&folder, &["check", "--model", "no-such-model", "--help"]);
    assert!(!wrong.status.success(), "`--help` does not hide a refusal");
}
