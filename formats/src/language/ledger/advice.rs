//! The messages about fields that were left over. Each ends with the entries of a mapping, one for each plausible meaning.

use crate::error::{ErrorKind, FormatError, shorten};
use crate::mapping::{Effect, Hint, Meaning, Rule, Test, Warning, last_part};
use crate::names::{self, Member, Verb};
use tribunal_history::advice::{Message, Phrase, Remedy, Setting, say};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::{Answer, answers};

/// What is unclear about a field.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Question {
    /// What an error means for the outcome.
    Error,
    /// What a result says.
    Result,
    /// What a condition does.
    Condition,
    /// When an effect ends.
    Expiry,
    /// Whether it is what an increment adds.
    Amount,
    /// Transactions name different levels.
    Levels,
    /// Nothing suggests a meaning.
    Unused,
}

impl Question {
    fn remedy(self) -> Option<Remedy> {
        if self == Self::Expiry { Some(Remedy::new("record the time of the end in \"until\"")) } else { None }
    }
}

/// The error about a field of a record with this function.
pub(crate) fn question(
    file: &str,
    line: u64,
    function: &str,
    path: &str,
    value: &Datum,
    about: Question,
) -> FormatError {
    let field = format!("{}:{}", Datum::text(&shorten(path)), shorten(&value.to_string()));
    let (what, expected) = match about {
        Question::Error => ("that counts as successful", say("either an error or a success")),
        Question::Result => ("whose result is unclear", say("what that result means")),
        Question::Condition => {
            ("that is read without this condition", say("a data type that has it").aside(Setting::SPEC))
        }
        Question::Expiry => ("that is read without this expiry", say("the time of its end in \"until\"")),
        Question::Amount => ("that is read without an amount", say("the amount in \"value\"")),
        Question::Levels => {
            ("after another level", say("one level, because a model holds for all transactions"))
        }
        Question::Unused => ("that does not use it", only_meaningful_fields()),
    };
    let found = format!("`{field}` on an operation `{}` {what}", shorten(function));
    let error = FormatError::new(file, line, 0, "", expected).kind(ErrorKind::Unexplained);
    FormatError { found, ..error }.remedied(about.remedy()).hints(hints(function, path, value, about))
}

/// The error about a column that is not used, under strict options.
pub(super) fn unused_column(file: &str, name: &str) -> FormatError {
    let found = format!("the field {}", Datum::text(name));
    let error = FormatError::new(file, 0, 0, &found, only_meaningful_fields());
    error.kind(ErrorKind::Unexplained).hints([ignoring([name])])
}

fn only_meaningful_fields() -> Phrase {
    say("only fields with a meaning").aside(Setting::STRICT)
}

/// The entries that say what a field means.
fn hints(function: &str, path: &str, value: &Datum, about: Question) -> Vec<Hint> {
    let verb = Verb::called(function);
    let may = |answer| verb.is_some_and(|verb| answers(verb.function()).contains(&answer));
    let rule = |case, test: Test, then: Effect| {
        let when = vec![("f".into(), Test::is(Datum::text(function))), (path.into(), test)];
        Hint::rule(case, Rule { when, then })
    };
    // A long message differs from line to line.
    let this = || if value.to_string().len() > 80 { Test::Present(true) } else { Test::is(value.clone()) };
    let outcome = |case, outcome| rule(case, this(), Effect { outcome: Some(outcome), ..Effect::default() });
    let result =
        |case, test, meaning| rule(case, test, Effect { result: Some(meaning), ..Effect::default() });

    let mut hints = Vec::new();
    if may(Answer::Value)
        && matches!(about, Question::Result | Question::Unused)
        && Member::called(path).is_none()
    {
        hints.push(Hint::field("it is the result", Member::Result.name(), path));
    }
    if matches!(about, Question::Condition | Question::Unused)
        && matches!(value, Datum::Text(word) if names::outcome(word).is_some())
    {
        hints.push(Hint::field("it is the status", Member::Outcome.name(), path));
    }
    if about == Question::Unused && *value == Datum::Bool(false) && may(Answer::Done) {
        let mut no = rule("it means no", this(), Effect { ok: Some(false), ..Effect::default() });
        no.mapping.rules[0].when.push((Member::Ok.name().into(), Test::is(Datum::Bool(true))));
        hints.push(no);
    }
    match about {
        Question::Error | Question::Result => {
            if may(Answer::Done) {
                hints.push(rule("it means no", this(), Effect { ok: Some(false), ..Effect::default() }));
            }
            if may(Answer::Value) {
                hints.push(result("nothing was there", this(), Meaning::None));
            }
            hints.extend([outcome("it had no effect", "fail"), outcome("that is unknown", "info")]);
            if about == Question::Result
                && matches!(Member::called(path), None | Some(Member::Outcome))
                && !may(Answer::Value)
                && matches!(value, Datum::Text(_) | Datum::Int(_))
            {
                hints.push(outcome("it succeeded", "ok"));
            }

            let may_be_result = matches!(Member::called(path), None | Some(Member::Result));
            if about == Question::Result && may_be_result && !matches!(value, Datum::Bool(_) | Datum::Map(_))
            {
                if may(Answer::Before) || may(Answer::Found) {
                    hints.push(result("it is the previous value", Test::Present(true), Meaning::Previous));
                }
                if may(Answer::Sum) || may(Answer::Fence) {
                    hints.push(result("it is the sum or fence", Test::Present(true), Meaning::Value));
                }
            }
        }
        Question::Condition if matches!(verb.map(Verb::function), Some(Function::Write | Function::Put)) => {
            if ["nx", "ifnonematch"].contains(&&*names::plain(last_part(path))) {
                let if_absent = Effect { f: Some("put-if-absent".into()), ..Effect::default() };
                hints.push(rule("it writes only a missing key", this(), if_absent));
            } else if !matches!(value, Datum::Bool(_)) {
                hints.push(Hint::field("it is the expected version", "expected_version", path));
            }
        }
        Question::Expiry if may(Answer::Before) && !path.contains('.') => {
            hints.push(Hint::spec("keys may expire at any time", "map"));
        }
        Question::Amount => hints.push(Hint::field("it is the amount", Member::Value.name(), path)),
        Question::Condition | Question::Expiry | Question::Levels | Question::Unused => {}
    }

    // Reads may need a field of this name. On a read itself, the rule would drop its other result too.
    let is_shared =
        matches!(Member::called(path), Some(Member::Result | Member::Value)) && !may(Answer::Value);
    hints.push(match is_shared {
        true => result("it does not matter", Test::Present(true), Meaning::Ignored),
        false => Hint::ignore("it does not matter", [path]),
    });
    hints
}

/// The entries for an unknown type of event, the likelier first. `is_busy` means that its process has a call in flight.
pub(crate) fn event_rules(kind: &Datum, is_busy: bool) -> Vec<Hint> {
    let hint = |case, event| {
        let when = vec![(Member::Type.name().into(), Test::is(kind.clone()))];
        Hint::rule(case, Rule { when, then: Effect { event: Some(event), ..Effect::default() } })
    };

    let response = hint("it is a response", "ok");
    if is_busy {
        vec![response, hint("it is a timeout", "info")]
    } else {
        vec![hint("it is an invocation", "invoke"), response]
    }
}

/// The entry that says that these fields do not matter.
pub(super) fn ignoring<'a>(names: impl IntoIterator<Item = &'a str>) -> Hint {
    Hint::ignore("these do not matter", names)
}

/// The entry that says that a field of these updates does not matter. Reads may need a field of its name.
pub(super) fn unimportant(path: &str, updates: &[Box<str>]) -> Hint {
    if updates.is_empty() || !matches!(Member::called(path), Some(Member::Result | Member::Value)) {
        return Hint::ignore("it does not matter", [path]);
    }
    let functions = Test::OneOf(updates.iter().map(|name| Datum::text(name)).collect());
    let when = vec![(Member::F.name().into(), functions), (path.into(), Test::Present(true))];
    let then = Effect { result: Some(Meaning::Ignored), ..Effect::default() };
    Hint::rule("it does not matter", Rule { when, then })
}

/// Why an unused field may explain a violation.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    /// It may say that effects expire. Otherwise it may say that operations had none.
    pub(super) is_expiry: bool,
    pub(super) warning: Warning,
    /// The function of the first suspect operation, and the path and the value of what it has.
    pub(super) function: Box<str>,
    pub(super) path: Box<str>,
    pub(super) value: Datum,
}

impl Suspicion {
    /// About the field `name`. The path leads to the value that is suspect.
    pub(super) fn new(function: &str, name: &str, (path, value): (&str, &Datum), about: Question) -> Self {
        let is_expiry = about == Question::Expiry;
        let what = if is_expiry { "effects may have expired" } else { "operations may have been refused" };
        let text = Message::new(format!("{what} according to the unused field {}", Datum::text(name)));
        let warning = Warning::new(text.with(about.remedy())).offering(hints(function, path, value, about));
        Self { is_expiry, warning, function: function.into(), path: path.into(), value: value.clone() }
    }
}
