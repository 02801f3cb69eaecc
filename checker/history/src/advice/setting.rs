//! The options that messages name, and how each audience spells them.

use super::Audience;
use Spelling::{Missing, Name, OfBatches, Words};
use tribunal_base::shell::shell_word;

/// An option, perhaps with its argument.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setting {
    flag: &'static str,
    library: Spelling,
    python: Spelling,
    argument: Option<Box<SettingArgument>>,
}

/// What stands for a flag where there is no command line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Spelling {
    /// A method of `Check`, or a keyword of `tribunal.check`.
    Name(&'static str),
    /// A keyword that `tribunal.check` lacks, and `tribunal.check_all` takes.
    OfBatches(&'static str),
    Words(&'static str),
    Missing,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct SettingArgument {
    shell: String,
    /// An expression in each language, if there is a short one.
    rust: Option<String>,
    python: Option<String>,
}

const DRAFT: &str = "`tribunal specs --for HISTORY > my-type.rhai`";

#[expect(missing_docs, reason = "each has the name of its flag")]
impl Setting {
    pub const AT_MOST: Self = Self::new("--at-most", Name("at_most"), Name("at_most"));
    pub const CLOCK_ERROR: Self = Self::new("--clock-error", Name("clock_error"), Name("clock_error"));
    pub const EXCERPT: Self = Self::new("--excerpt", Missing, OfBatches("excerpt"));
    pub const GUARDS: Self = Self::new("--guards", Name("guards"), OfBatches("guards"));
    pub const INITIAL: Self = Self::new("--initial", Name("initial"), Name("initial"));
    pub const INITIAL_OF: Self = Self::new("--initial-of", Words("starting with"), OfBatches("initial_of"));
    pub const INPUT_FORMAT: Self = Self::new("--input-format", Name("format"), Name("format"));
    pub const JOIN: Self = Self::new("--join", Name("join"), Name("join"));
    pub const MODEL: Self = Self::new("-m", Name("new"), Name("model"));
    pub const NIL_READ_ANY: Self = Self::new("--nil-read any", Words("`nil-read`"), Name("nil_read"));
    pub const ORDER: Self = Self::new("--order", Missing, Name("order"));
    pub const REQUIRE_OPS: Self = Self::new("--require-ops", Name("require_ops"), OfBatches("require_ops"));
    pub const SETTLE: Self = Self::new("--settle", Name("settle"), Name("settle"));
    pub const SPEC: Self = Self::new("--spec", Name("spec"), Name("spec"));
    pub const STRICT: Self = Self::new("--strict", Name("strict"), Name("strict"));

    /// Where the entries of a mapping go.
    pub const MAPPING: Self = Self::new(
        "[read] in tribunal.toml or --mapping FILE",
        Name("mapping"),
        Words("the file or the dict of `mapping`"),
    );
    /// The command that drafts a user-defined type. The Python package has the program, too.
    pub const SPEC_DRAFT: Self = Self::new(DRAFT, Missing, Words(DRAFT));
    pub const SPEC_FILE: Self = Self::new("--spec FILE.rhai", Missing, Words("`spec=\"FILE.rhai\"`"));

    const fn new(flag: &'static str, library: Spelling, python: Spelling) -> Self {
        Self { flag, library, python, argument: None }
    }

    /// An option or a command that only the program has.
    pub const fn of_program(flag: &'static str) -> Self {
        Self::new(flag, Missing, Missing)
    }

    /// `variant` is the warning's name in Rust.
    pub fn allow(name: &str, variant: &str) -> Self {
        Self::new("--allow", Name("allow"), Name("allow")).with_word(name, format!("WarningKind::{variant}"))
    }

    pub fn at_most(bound: &str) -> Self {
        Self::AT_MOST.with(bound.into(), Some(format!("{bound:?}")), Some(format!("{bound:?}")))
    }

    /// `word` is how the command line spells these pairs of keys and locks.
    pub fn guards(word: &str, held: &[(String, String)]) -> Self {
        Self::GUARDS.with_word(word, format!("{held:?}"))
    }

    pub fn keyed(is_keyed: bool) -> Self {
        let (word, python) = if is_keyed { ("yes", "True") } else { ("no", "False") };
        Self::new("--keyed", Missing, Name("keyed")).with(word.into(), None, Some(python.into()))
    }

    pub fn order(order: &str) -> Self {
        Self::ORDER.with(order.into(), None, Some(format!("{order:?}")))
    }

    pub fn require(model: &str) -> Self {
        let option = Self::new("--require", Words("requiring"), Name("require"));
        option.with(model.into(), None, Some(format!("{model:?}")))
    }

    /// The option with a word that stands for its argument in the program.
    #[must_use]
    pub fn with_placeholder(self, word: &str) -> Self {
        self.with(word.into(), Some("…".into()), Some("…".into()))
    }

    /// The option with a length of time. The library takes it in `ticks` of the history's clock.
    #[must_use]
    pub fn with_length(self, written: &str, ticks: i64) -> Self {
        self.with_word(written, ticks.to_string())
    }

    pub(crate) fn with_word(self, word: &str, rust: String) -> Self {
        self.with(shell_word(word), Some(rust), Some(format!("{word:?}")))
    }

    pub(crate) fn with(self, shell: String, rust: Option<String>, python: Option<String>) -> Self {
        Self { argument: Some(Box::new(SettingArgument { shell, rust, python })), ..self }
    }
}

impl Setting {
    /// Whether the audience has this option.
    pub(super) fn suits(&self, audience: Audience) -> bool {
        match audience {
            Audience::Program => true,
            Audience::Library => self.library != Missing,
            Audience::Python => self.python != Missing,
        }
    }

    /// Its text for an audience. One that lacks it gets the flag, which only a cause can name then.
    pub(super) fn text(&self, audience: Audience) -> String {
        match (audience, self.library, self.python) {
            (Audience::Library, Name(method), _) => self.call(method),
            (Audience::Python, _, Name(keyword)) => self.keyword(keyword),
            (Audience::Python, _, OfBatches(keyword)) => format!("{} of `check_all`", self.keyword(keyword)),
            (Audience::Library, Words(words), _) | (Audience::Python, _, Words(words)) => self.after(words),
            _ => self.after(self.flag),
        }
    }

    /// The argument as a shell reads it, after these words.
    fn after(&self, words: &str) -> String {
        match &self.argument {
            Some(argument) => format!("{words} {}", argument.shell),
            None => words.into(),
        }
    }

    fn call(&self, method: &str) -> String {
        match self.argument.as_deref() {
            Some(SettingArgument { rust: Some(rust), .. }) => format!("`Check::{method}({rust})`"),
            Some(_) => self.after(&format!("`Check::{method}` with")),
            None => format!("`Check::{method}`"),
        }
    }

    fn keyword(&self, keyword: &str) -> String {
        match self.argument.as_deref() {
            Some(SettingArgument { python: Some(python), .. }) => format!("`{keyword}={python}`"),
            Some(_) => self.after(&format!("`{keyword}` with")),
            None => format!("`{keyword}`"),
        }
    }
}
