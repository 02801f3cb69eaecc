//! The command that repeats a check, for the reports that are passed on to others.

use crate::case::Case;
use crate::github::file;
use crate::text::shell_word;

/// A command, and the sentence that introduces it.
pub(crate) struct RepeatCommand {
    pub(crate) introduction: &'static str,
    pub(crate) line: String,
}

impl RepeatCommand {
    /// The check of these results of one history.
    pub(crate) fn check(cases: &[&Case]) -> Option<Self> {
        Some(Self::of(cases.first()?, &["check", "-m", &models(cases.iter().copied())]))
    }

    /// The profile that gave these results.
    #[cfg(feature = "check")]
    pub(crate) fn profile(cases: &[Case]) -> Option<Self> {
        let required = models(cases.iter().filter(|case| case.stake == crate::case_status::Stake::Required));
        let command = ["profile", "--require", &required];
        Some(Self::of(cases.first()?, if required.is_empty() { &command[..1] } else { &command }))
    }

    fn of(case: &Case, command: &[&str]) -> Self {
        let mut paths: Vec<&str> = case.joined.iter().map(String::as_str).collect();
        let join = (!paths.is_empty()).then_some("--join");
        if paths.is_empty() {
            paths.push(file(&case.history).unwrap_or("-"));
        }
        let end_of_options = paths.iter().any(|&path| path.starts_with('-') && path != "-").then_some("--");

        let options = case.options.iter().flatten().map(String::as_str).chain(join).chain(end_of_options);
        let words = ["tribunal"].iter().chain(command).copied().chain(options).chain(paths);
        let introduction = match case.options {
            Some(_) => "To check it again:",
            None => "To check it again, add the first check's options for reading to:",
        };
        Self { introduction, line: Vec::from_iter(words.map(shell_word)).join(" ") }
    }
}

fn models<'a>(cases: impl Iterator<Item = &'a Case>) -> String {
    Vec::from_iter(cases.map(|case| &*case.model)).join(",")
}
