//! A pass says whether it could have failed, and a warning can fail a job.

mod banks;
mod bounds;
mod evidence;
mod few_values;
mod harnesses;
mod jobs;
mod mutation;
mod spoilt;
mod store;

use crate::support::{Ran, objects, run_in};
use std::collections::BTreeSet;
use tempfile::TempDir;

/// Runs a command line whose arguments have no spaces.
fn run(folder: &TempDir, command: &str) -> Ran {
    run_in(folder.path(), &Vec::from_iter(command.split_whitespace()))
}

/// The names of all warnings in the output of `--format jsonl`.
fn warnings(ran: &Ran) -> BTreeSet<String> {
    let results = objects(&ran.out);
    let all = results.iter().filter_map(|result| result["warnings"].as_array()).flatten();
    all.map(|warning| warning["name"].as_str().unwrap().to_owned()).collect()
}
