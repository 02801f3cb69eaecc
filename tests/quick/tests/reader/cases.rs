//! The reader's cases as data. Each file in `tests/quick/cases` is a test, and each of its tables is a [`Case`].
//!
//! A case is checked as a file, as standard input and, if `Check` has its options, through the library.

use crate::support::{folder, pipe_in, run_in};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use tribunal::report::Note;
use tribunal::{Check, Model, SpecKind};
use tribunal_formats::Mapping;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/cases");

macro_rules! files {
    ($($name:ident,)*) => {
        const FILES: &[&str] = &[$(stringify!($name)),*];

        $(#[test] fn $name() { assert_file(stringify!($name)) })*
    };
}

files! {
    a_cas_and_a_removal_are_reads,
    a_clock_decides_no_verdict_by_accident,
    a_conversion_applies_everywhere_or_nowhere,
    a_cut_log_has_one_initial_value_for_each_key,
    a_declared_field_is_used_or_refused,
    a_delete_that_finds_nothing_is_a_read,
    a_large_number_is_counted_or_refused,
    a_lock_belongs_to_its_client_in_a_list_of_events,
    a_log_without_clients_has_only_its_times,
    a_map_keeps_the_namespaces_of_its_keys,
    a_name_is_never_rounded,
    a_pass_that_could_not_fail_is_no_pass,
    a_refused_addition_to_a_counter_has_failed,
    a_result_has_one_meaning_in_a_history,
    a_result_with_two_meanings_is_questioned,
    a_retry_that_must_apply_once_is_one_operation,
    a_rule_tests_the_recorded_field,
    a_start_is_recorded_or_unknown,
    a_vector_clock_may_be_a_list,
    a_violation_that_rests_on_an_unused_field_says_so,
    absent_results_of_other_data_types_are_questioned,
    an_addition_to_a_counter_keeps_its_sum,
    an_excerpt_makes_no_result_absent,
    an_unused_refusal_is_tried_on_a_pass,
    an_unused_result_is_tried_on_a_pass,
    notes_of_the_reader_have_their_kind,
    orders_that_disagree_are_an_assumption,
    the_header_names_the_type_of_mapped_lines_too,
    the_old_value_that_an_append_returns_is_checked,
    transactions_need_no_function,
    what_was_left_out_is_tried_or_doubted,
    workloads_are_read_by_their_specification,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Case {
    input: String,
    /// Options of `check`, each as `--name` or `--name=value`.
    #[serde(default)]
    options: Vec<String>,
    /// The entries of `[read]` in `tribunal.toml`.
    #[serde(default)]
    mapping: String,
    exit: i32,
    /// A kind of note that the result must have: a variant of `Note`, such as `Unused`, or of `Mistake`, such as `Mistake::Retry`.
    note: Option<String>,
    /// A kind of note that it must not have.
    no_note: Option<String>,
}

impl Case {
    fn assert_command(&self, name: &str) {
        let folder = folder(&[("run", &self.input), ("tribunal.toml", &format!("[read]\n{}", self.mapping))]);
        let options: Vec<&str> = self.options.iter().map(String::as_str).collect();

        let file = run_in(folder.path(), &[&["check", "run"], &options[..]].concat());
        let pipe = pipe_in(folder.path(), &[&["check", "-"], &options[..]].concat(), &self.input);

        for ran in [file, pipe] {
            // A misspelt option exits with 2 as well, but prints no report.
            assert!(!ran.out.is_empty(), "{name}: {}", ran.err);
            assert_eq!(ran.code, self.exit, "{name}: {}{}", ran.out, ran.err);
        }
    }

    fn assert_library(&self, name: &str) {
        let Some(check) = self.check() else {
            assert!(
                self.note.is_none() && self.no_note.is_none(),
                "{name}: only `Check` has kinds of notes, and it lacks an option"
            );
            return;
        };

        let report = check.bytes(&self.input);
        assert_eq!(i32::from(report.exit_code()), self.exit, "{name}: {report}");

        let kinds: Vec<String> = report.results().flat_map(|result| result.notes()).map(kind).collect();
        if let Some(note) = &self.note {
            assert!(kinds.contains(note), "{name}: no {note} in {kinds:?}: {report}");
        }
        if let Some(note) = &self.no_note {
            assert!(!kinds.contains(note), "{name}: unexpected {note}: {report}");
        }
    }

    /// The same check in the library, unless an option has no counterpart here.
    fn check(&self) -> Option<Check> {
        let model = self.options.iter().find_map(|option| option.strip_prefix("--model="));
        let model = model.map_or(Model::Linearizable, |name| name.parse().expect("a model"));
        let mut check =
            Check::new(model).mapping(Mapping::from_toml(&self.mapping, "mapping").expect("a mapping"));

        for option in &self.options {
            check = match option.split_once('=').unwrap_or((option, "")) {
                ("--model", _) => check,
                ("--spec", name) => check.spec(SpecKind::from_name(name).expect("a data type")),
                ("--strict", _) => check.strict(),
                ("--deny-warnings", _) => check.deny_warnings(),
                ("--allow", name) => check.allow(name.parse().expect("a warning")),
                _ => return None,
            };
        }
        Some(check)
    }
}

/// The name of a note's variant, which only its `Debug` form shows.
fn kind(note: Note<'_>) -> String {
    let debug = format!("{note:?}").replace("Mistake(", "Mistake::");
    debug.chars().take_while(|&c| c.is_ascii_alphanumeric() || c == ':').collect()
}

fn assert_file(file: &str) {
    let path = format!("{FOLDER}/{file}.toml");
    let text = fs::read_to_string(&path).expect(&path);
    let cases: BTreeMap<String, Case> =
        toml::from_str(&text).unwrap_or_else(|error| panic!("{path}: {error}"));
    assert!(!cases.is_empty(), "{path} has no case");

    for (name, case) in &cases {
        // A misspelt kind would be absent from every result.
        let is_known = case.no_note.is_none() || cases.values().any(|other| other.note == case.no_note);
        assert!(is_known, "{name}: another case of this file must have its `no-note` as `note`");

        case.assert_command(name);
        case.assert_library(name);
    }
}

#[test]
fn every_file_is_a_test() {
    let entries = fs::read_dir(FOLDER).unwrap();
    let found: BTreeSet<String> =
        entries.map(|entry| entry.unwrap().file_name().display().to_string()).collect();

    assert_eq!(found, FILES.iter().map(|name| format!("{name}.toml")).collect());
}
