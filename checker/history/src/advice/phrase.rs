//! Words with options and lines among them.

use super::{Audience, Setting};
use std::fmt;
use std::ops::Add;
use tribunal_base::files::Files;

/// Words with options and lines among them. `+` appends either. It displays in the terms of the program.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Phrase(Vec<PhrasePart>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum PhrasePart {
    Words(String),
    Setting(Setting),
    /// A line of the input. Those of a joined history are numbered through all its files.
    Line(u64),
    /// A parenthesis, which an audience without its options does not get.
    Aside(Phrase),
}

/// The phrase that begins with these words.
pub fn say(words: impl Into<String>) -> Phrase {
    Phrase(vec![PhrasePart::Words(words.into())])
}

/// The phrase that names a line of the input.
pub fn at_line(line: u64) -> Phrase {
    Phrase(vec![PhrasePart::Line(line)])
}

impl Phrase {
    /// Appends a parenthesis.
    #[must_use]
    pub fn aside(mut self, aside: impl Into<Self>) -> Self {
        self.0.push(PhrasePart::Aside(aside.into()));
        self
    }

    /// Its text for an audience.
    pub fn text(&self, audience: Audience) -> String {
        let mut text = String::new();
        for part in &self.0 {
            match part {
                PhrasePart::Words(words) => text += words,
                PhrasePart::Line(line) => text += &format!("line {line}"),
                PhrasePart::Setting(setting) => text += &setting.text(audience),
                PhrasePart::Aside(aside) if aside.suits(audience) => {
                    text.extend([" (", &aside.text(audience), ")"]);
                }
                PhrasePart::Aside(_) => {}
            }
        }
        text
    }

    /// Whether the audience has every option that it names outside parentheses.
    pub fn suits(&self, audience: Audience) -> bool {
        self.0.iter().all(|part| match part {
            PhrasePart::Setting(setting) => setting.suits(audience),
            PhrasePart::Words(_) | PhrasePart::Line(_) | PhrasePart::Aside(_) => true,
        })
    }

    pub(super) fn is_plain(&self) -> bool {
        self.0.iter().all(|part| matches!(part, PhrasePart::Words(_)))
    }

    /// The same with each line of a joined history named by its file and its line there.
    #[must_use]
    pub fn in_files(&self, files: &Files) -> Self {
        let parts = self.0.iter().map(|part| match part {
            PhrasePart::Line(line) => PhrasePart::Words(files.place(*line)),
            PhrasePart::Aside(aside) => PhrasePart::Aside(aside.in_files(files)),
            PhrasePart::Words(_) | PhrasePart::Setting(_) => part.clone(),
        });
        Self(parts.collect())
    }
}

impl<T: Into<Self>> Add<T> for Phrase {
    type Output = Self;

    fn add(mut self, rest: T) -> Self {
        self.0.extend(rest.into().0);
        self
    }
}

impl<T: Into<Phrase>> Add<T> for Setting {
    type Output = Phrase;

    fn add(self, rest: T) -> Phrase {
        Phrase::from(self) + rest
    }
}

impl From<Setting> for Phrase {
    fn from(setting: Setting) -> Self {
        Self(vec![PhrasePart::Setting(setting)])
    }
}

impl From<String> for Phrase {
    fn from(words: String) -> Self {
        say(words)
    }
}

impl From<&String> for Phrase {
    fn from(words: &String) -> Self {
        say(words)
    }
}

impl From<&str> for Phrase {
    fn from(words: &str) -> Self {
        say(words)
    }
}

impl fmt::Display for Phrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Audience::Program))
    }
}
