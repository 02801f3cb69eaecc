//! How a history was read, and the draft of a mapping that settles what is open.

mod paths;

use crate::assumption::{Assumption, AssumptionKind};
use crate::format::Format;
use crate::ledger::says_done;
use crate::mapping::{Hint, Mapping, Questions, Test, inline_key, last_part, toml_test, toml_value};
use crate::names::Member;
use crate::recording::Parsed;
use crate::recording::Recording;
use crate::survey::{Found, ReadAs, Shape, Term};
use crate::words::{is_no, says_done_by_name, says_found_by_name};
use tribunal_history::history::{Datum, History, OpId, Outcome};

/// A draft asks about at most this many functions, and as many fields.
const ASKED: usize = 20;

/// At most this many fields are examined for the paths of standard ones.
const FIELDS: usize = 256;

/// Begins the draft for records that look like the events of a protocol.
const OF_PROTOCOL: &str = "# It is read as the log of a protocol. If its records are the operations of \
    clients, name their function as `f`.\n\n";

/// How a history was read.
#[derive(Clone, Debug)]
pub struct Inspection {
    /// The history, or its error, as any other reading gives it.
    pub recording: Recording,
    /// The mapping that was given, with all that was inferred. `None` if the format has no named fields.
    pub mapping: Option<Mapping>,
    /// The fields of its records.
    pub fields: Vec<Term>,
    /// The functions of its operations.
    pub functions: Vec<Term>,
    /// The shapes of its records, by function.
    pub shapes: Vec<Shape>,
    missing: Vec<Member>,
    errors: Vec<(String, Test)>,
    /// The entries that its error offers.
    offers: Vec<Hint>,
    /// What its records gave, even if `recording` has the error that no format fits them.
    history: Option<History>,
    /// The reading that is drafted in its place: by the paths of its nested fields, or as no protocol.
    pub(crate) nested: Option<Box<Self>>,
}

impl Inspection {
    /// The inspection of a history whose format has no records.
    pub fn without_records(recording: Recording) -> Self {
        let (fields, functions, shapes, missing) = Default::default();
        Self {
            recording,
            mapping: None,
            fields,
            functions,
            shapes,
            missing,
            errors: Vec::new(),
            offers: Vec::new(),
            history: None,
            nested: None,
        }
    }

    pub(crate) fn new(parsed: Parsed, found: Option<Found>, given: &Mapping) -> Self {
        let (history, offers) = match &parsed.history {
            Ok(history) => (Some(history.clone()), Vec::new()),
            Err(error) => (None, error.advice.hints.clone()),
        };

        let recording = parsed.inspected();
        let Some(Found { mut mapping, fields, functions, shapes, missing, errors }) = found else {
            return Self::without_records(recording);
        };

        // Results were inferred from records that were only half understood. Inference gets another try with the user's answers.
        if recording.history.is_err() {
            mapping.rules.clone_from(&given.rules);
            mapping.is_complete = given.is_complete;

            // Inference may have given a field the role that caused the error.
            let offered = Vec::from_iter(offers.iter().flat_map(|hint| &hint.mapping.fields));
            mapping.fields.retain(|place| {
                given.fields.contains(place) || offered.iter().all(|other| other.paths != place.paths)
            });
        }

        let mapping = Some(mapping);
        let bare = Self::without_records(recording);
        Self { mapping, fields, functions, shapes, missing, errors, offers, history, ..bare }
    }

    /// The text of its mapping, with a comment for each open question. `for_times` finds the entries that
    /// give a history times.
    pub(crate) fn draft_with(&self, for_times: fn(&History) -> Vec<Hint>) -> Option<String> {
        if let Some(nested) = &self.nested {
            let preamble = if self.recording.format == Format::Protocol { OF_PROTOCOL } else { "" };
            return Some(format!("{preamble}{}", nested.draft_with(for_times)?));
        }

        // The draft has its own questions about single words.
        let mut offers = self.history.as_ref().map_or_else(|| self.offers.clone(), for_times);
        offers.retain(|hint| !hint.mapping.fields.is_empty() || hint.mapping.makes_events());

        let mut questions = Questions::default();
        offers.iter().for_each(|hint| questions.offer(hint));
        let offered = Vec::from_iter(offers.iter().map(|hint| &hint.mapping));
        let has_events = offered.iter().any(|entries| entries.makes_events());

        let unused = Vec::from_iter(self.fields.iter().filter(|field| field.is_unexplained()).take(ASKED));

        if !unused.is_empty() {
            let names = Vec::from_iter(unused.iter().map(|field| toml_value(&Datum::text(&field.name))));
            questions
                .settings
                .push("These fields are not used. Give each a meaning below, or ignore it:".into());
            questions.settings.push(format!("ignore = [{}]", names.join(", ")));
        }
        if self.missing.contains(&Member::Result) || self.has_absent_results() {
            questions.settings.push(
                "Did a read without a result find nothing (none), or was that not logged (unrecorded)?"
                    .into(),
            );
            questions.settings.push("absent = \"none\"".into());
        }

        if !unused.is_empty() || self.recording.history.is_err() {
            let nested = self.nested_fields();
            for &member in &self.missing {
                let is_time = matches!(member, Member::Start | Member::End);
                if is_time && has_events || offered.iter().any(|entries| entries.has_role(member.name())) {
                    continue;
                }
                let candidates =
                    nested.get(member.name()).map(|paths| format!(" Perhaps {}.", paths.join(" or ")));
                questions.fields.push(format!(
                    "{} = \"FIELD\"  # {}{}",
                    member.name(),
                    question(member),
                    candidates.unwrap_or_default()
                ));
            }
        }

        for function in self.functions.iter().filter(|function| function.is_unexplained()).take(ASKED) {
            if offered.iter().any(|entries| entries.functions.contains_key(&*function.name)) {
                continue;
            }
            questions.functions.push(format!(
                "{} = \"NAME\"  # Is it read, write, cas, or another of `tribunal specs`?",
                inline_key(&function.name)
            ));
        }

        for field in self.fields.iter().filter(|field| !field.words.is_empty()).take(ASKED) {
            if offered.iter().all(|entries| !entries.tests(&field.name)) {
                self.ask_about_words(field, &mut questions.rules);
            }
        }
        for (path, test) in &self.errors {
            questions.rules.extend([
                String::new(),
                format!("What does this value of {} mean? Unless the record has an outcome, that is unknown.", inline_key(path)),
                "[[read.rules]]".into(),
                format!("when = {{ {} = {} }}", inline_key(path), toml_test(test)),
                "outcome = \"info\"  # or \"fail\" for no effect, or \"ok\" with result = \"none\" or ok = false".into(),
            ]);
        }
        Some(self.mapping.as_ref()?.draft(&questions))
    }

    /// Whether its draft makes the history readable as it stands.
    pub fn is_read_by_draft(&self) -> bool {
        self.nested.as_deref().unwrap_or(self).recording.history.is_ok()
    }

    /// What its format is called. A text log is read like a table, but is none.
    pub fn format_name(&self) -> &'static str {
        let has_pattern = self.mapping.as_ref().is_some_and(|mapping| !mapping.patterns.is_empty());
        match self.recording.format {
            Format::Table if has_pattern => "text, by `pattern`",
            format => format.name(),
        }
    }

    fn has_absent_results(&self) -> bool {
        self.recording
            .history
            .iter()
            .flat_map(Assumption::all)
            .any(|assumption| assumption.kind == AssumptionKind::AbsentResult)
    }

    /// Drafts a rule for the words of a field that have no meaning.
    fn ask_about_words(&self, field: &Term, lines: &mut Vec<String>) {
        let is_type = field.is(Member::Type);
        let is_settled_flag = field.words.iter().all(|word| matches!(word, Datum::Bool(_)))
            && self.mapping.as_ref().is_some_and(|mapping| mapping.tests(&field.name));
        // Until the function is known, the words may be functions.
        let may_be_function =
            self.missing.contains(&Member::F) && !is_type && field.words.iter().all(is_text);
        if is_settled_flag || may_be_function || self.errors.iter().any(|(path, _)| *path == field.name) {
            return;
        }

        let is_open = |shape: &&Shape| {
            shape.unused.contains(&field.name) || is_type && matches!(shape.read_as, ReadAs::Refused(_))
        };
        let examples = self.shapes.iter().filter(is_open).flat_map(|shape| &shape.example);
        let is_unexplained = |word: &&Datum| {
            field.is_unexplained()
                || examples.clone().any(|(path, value)| *path == field.name && value == *word)
        };

        let open = Vec::from_iter(field.words.iter().filter(is_unexplained));
        let candidates = open.iter().filter(|word| is_type || self.may_be_failure(field, word));
        let Some(&rarest) = candidates.min_by_key(|word| self.records_with(field, word)) else { return };

        let words = Vec::from_iter(open.iter().copied().map(toml_value));
        let name = inline_key(&field.name);
        let effect = match last_part(&field.name) {
            _ if is_type => "type = \"ok\"  # or \"invoke\", \"fail\" or \"info\"",
            flag if says_found_by_name(flag) => {
                "result = \"none\"  # Add f = \"read\" above if updates have it too."
            }
            flag if says_done_by_name(flag) => "ok = false",
            _ => "outcome = \"info\"  # or outcome = \"fail\", ok = false, result = \"none\" or drop = true",
        };

        lines.extend([
            String::new(),
            format!(
                "{name} is {}. If that says how a call went, write a rule for each value:",
                words.join(" or ")
            ),
        ]);
        lines.extend([
            "[[read.rules]]".into(),
            format!("when = {{ {name} = {} }}", toml_value(rarest)),
            effect.into(),
        ]);
    }

    /// Whether nothing in the file shows that calls with this word succeeded.
    fn may_be_failure(&self, field: &Term, word: &Datum) -> bool {
        let name = last_part(&field.name);
        if says_found_by_name(name) || says_done_by_name(name) || Member::called(name) == Some(Member::Ok) {
            return is_no(word) && !self.shapes_with(field, word).any(has_read_a_value);
        }

        let is_success = *word != Datum::Bool(true) && says_done(Member::Outcome.name(), word);
        let is_everywhere = self.shapes_with(field, word).count() == self.shapes.len();
        !is_success && !is_everywhere && !self.shapes_with(field, word).any(has_read_a_value)
    }

    fn records_with(&self, field: &Term, word: &Datum) -> u64 {
        self.shapes_with(field, word).map(|shape| shape.records).sum()
    }

    fn shapes_with(&self, field: &Term, word: &Datum) -> impl Iterator<Item = &Shape> {
        let has_word = move |(path, value): &(String, Datum)| *path == field.name && value == word;
        self.shapes.iter().filter(move |shape| shape.example.iter().any(has_word))
    }
}

fn is_text(word: &Datum) -> bool {
    matches!(word, Datum::Text(_))
}

fn has_read_a_value(shape: &Shape) -> bool {
    let ReadAs::Operation(history) = &shape.read_as else { return false };
    let op = OpId(0);
    history.outcome(op) == Outcome::Ok
        && history.function(op).returns_value()
        && history
            .values()
            .get(history.micro(op).value)
            .is_some_and(|value| !crate::ledger::is_blank_error(&value))
}

fn question(member: Member) -> &'static str {
    match member {
        Member::Process => "Which field names the client? Linearizability needs none.",
        Member::F => "Which field names the function?",
        Member::Key => "Which field names the object, if there are several?",
        Member::Value => "Which field has what an update writes?",
        Member::Old => "Which field has what a cas expects?",
        Member::New => "Which field has what a cas writes, unless that is the value?",
        Member::Ok => "Which field says whether a cas swapped?",
        Member::Start => "Which field says when a call began? Only models with real time need that.",
        Member::End => "Which field says when it returned?",
        _ => "Which field has what a read returned?",
    }
}
