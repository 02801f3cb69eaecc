//! The options that saved results depend on. A run resumes only a checkpoint with the same ones.
//!
//! The patterns here name every field, so a new option does not compile until it is added or ignored.

use super::Run;
use crate::args::ReadArgs;
use crate::commands::check::{Certificates, ResultArgs, TrialArgs};
use crate::data_type::{DataType, Listed};
use crate::report::Renderer;
use clap::ValueEnum;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use tribunal_checker::history::units::Length;
use tribunal_formats::Format;
use tribunal_pipeline::{Bound, Question, Rule, WarningPolicy};

/// The name and value of each option that is set. The options of a report follow its `format`, and those of a rule its `rule`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(transparent)]
pub(super) struct Identity {
    options: Vec<(String, String)>,
}

impl Identity {
    pub(super) fn of(&Run { question, args, renderers, rules }: &Run<'_>) -> Self {
        let mut identity = Self::default();
        identity.add_question(question);
        identity.add_arguments(args);
        renderers.iter().for_each(|renderer| identity.add_report(renderer));
        rules.iter().for_each(|rule| identity.add_rule(rule));
        identity
    }

    fn add_question(&mut self, question: &Question) {
        match question {
            Question::Models(models) => self.add("model", models),
            Question::Profile { required, has_instants } => {
                self.add_switch("profile", true);
                self.add("require", required);
                self.add_switch("instants", *has_instants);
            }
        }
    }

    fn add_arguments(&mut self, args: &TrialArgs) {
        let TrialArgs {
            require_ops,
            warnings,
            at_most,
            settle,
            read,
            results,
            // These repeat other options, or count through the renderers.
            given: _,
            unknown: _,
            // These select histories, and each history has its own fingerprint.
            shard: _,
            folders: _,
            // These can only make a verdict unknown, and such a verdict is not saved.
            limits: _,
            total_timeout: _,
            retry_unknown: _,
            procedures: _,
            // These are about the file itself.
            checkpoint: _,
            every: _,
            // Only `tribunal run` has any, and it has no checkpoint.
            run_problems: _,
            is_of_run: _,
            // The names of the histories tell that too.
            are_one_file: _,
        } = args;

        if *settle != Length::default() {
            self.add("settle", [length(*settle)]);
        }
        if *require_ops > 0 {
            self.add("require-ops", [require_ops]);
        }
        self.add("at-most", at_most.iter().map(Bound::as_written));

        let WarningPolicy { denies, allowed } = warnings.policy();
        self.add_switch("deny-warnings", denies);
        self.add("allow", allowed);

        self.add_reading(read);
        self.add_results(results);
    }

    fn add_reading(&mut self, args: &ReadArgs) {
        let ReadArgs {
            spec,
            types,
            initial,
            initial_of,
            guards,
            clock_error,
            excerpt,
            nil_read,
            keyed,
            order,
            input_format,
            mapping,
            mapping_text,
            strict,
        } = args;

        self.add("spec", spec.iter().flat_map(data_type));
        for Listed { stem, path, of } in types {
            self.add("types", [stem, path]);
            self.add("types", data_type(of));
        }

        self.add("initial", initial);
        self.add("initial-of", initial_of);
        for (key, lock) in guards.iter().flatten() {
            self.add("guards", [key, lock]);
        }
        self.add("clock-error", clock_error.map(length));
        self.add_switch("excerpt", *excerpt);

        self.add("nil-read", nil_read.as_ref().map(choice));
        self.add("keyed", keyed.as_ref().map(choice));
        self.add("order", order.as_ref().map(choice));
        self.add("input-format", input_format.map(Format::name));
        self.add("mapping", mapping.iter().chain(mapping_text));
        self.add_switch("strict", *strict);
    }

    fn add_results(&mut self, args: &ResultArgs) {
        // The others count through the renderers.
        let ResultArgs {
            all,
            no_explain,
            certificates,
            format: _,
            report: _,
            quiet: _,
            explain: _,
            output: _,
        } = args;

        self.add_switch("all", *all);
        self.add_switch("no-explain", *no_explain);
        match certificates {
            None => {}
            Some(Certificates::None) => self.add("certificates", ["none"]),
            Some(Certificates::Inline) => self.add("certificates", ["inline"]),
            Some(Certificates::Folder(folder)) => self.add("certificate-folder", [folder.display()]),
        }
    }

    fn add_report(&mut self, renderer: &Renderer) {
        // A run may resume on another terminal. The view of profiles follows from `--all`.
        let Renderer { format, unknown_passes, quiet, walks, look: _, profiles: _ } = *renderer;

        self.add("format", [choice(&format)]);
        self.add_switch("unknown-passes", unknown_passes);
        self.add_switch("quiet", quiet);
        self.add_switch("explain", walks);
    }

    fn add_rule(&mut self, rule: &Rule) {
        let Rule {
            pattern,
            matches: _,
            models,
            violates,
            adds_violated,
            reason,
            at_most,
            tolerates_unknown,
            denies_warnings,
            allowed,
        } = rule;

        self.add("rule", [pattern]);
        self.add("rule-model", models);
        self.add("rule-violates", violates);
        self.add_switch("rule-adds-violated", *adds_violated);
        self.add("rule-reason", [reason]);
        self.add("rule-at-most", at_most.iter().map(Bound::as_written));
        self.add_switch("rule-tolerates-unknown", *tolerates_unknown);
        self.add("rule-deny-warnings", denies_warnings);
        self.add("rule-allow", allowed);
    }

    fn add(&mut self, name: &str, values: impl IntoIterator<Item: Display>) {
        self.options.extend(values.into_iter().map(|value| (name.to_owned(), value.to_string())));
    }

    fn add_switch(&mut self, name: &str, is_set: bool) {
        if is_set {
            self.add(name, [true]);
        }
    }
}

/// The name of a value on the command line.
fn choice(value: &impl ValueEnum) -> String {
    value.to_possible_value().expect("no variant is skipped").get_name().to_owned()
}

fn length(length: Length) -> String {
    match length {
        Length::Written(billionths) => format!("{billionths} billionths"),
        Length::Duration(duration) => format!("{} ns", duration.as_nanos()),
        Length::Ticks(ticks) => format!("{ticks} ticks"),
    }
}

fn data_type(of: &DataType) -> Vec<String> {
    match of {
        DataType::BuiltIn(kind) => vec![kind.name().into()],
        #[cfg(feature = "scripts")]
        DataType::Defined { script, source } => {
            vec![
                script.name().into(),
                tribunal_scripts::Script::EVALUATOR_REVISION.to_string(),
                source.clone(),
            ]
        }
    }
}
