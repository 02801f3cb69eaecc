//! How text for people may look: colours, characters, width.

mod terminal;

pub(crate) use crate::text::width as plain_width;
#[cfg(feature = "verdict")]
use anstyle::{AnsiColor, Style};
pub use terminal::{Color, color, colors_wanted};

/// How text for people may look.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Look {
    pub color: bool,
    /// Box-drawing characters may be used.
    pub unicode: bool,
    /// Columns.
    pub width: usize,
}

/// What a piece of text is, for its colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    Plain,
    Good,
    Bad,
    Doubt,
    /// The operation that the verdict is about.
    Guilty,
    /// A name: a file, a process.
    Name,
    /// Of less interest.
    Faint,
}

impl Look {
    /// `text` in the colour of its role.
    #[cfg(feature = "verdict")]
    pub fn paint(&self, role: Role, text: &str) -> String {
        let style = self.style(role);
        if style == Style::new() { text.to_owned() } else { format!("{style}{text}{style:#}") }
    }

    /// Messages of tests have no colours.
    #[cfg(not(feature = "verdict"))]
    #[expect(clippy::unused_self, reason = "the signature of the one above")]
    pub(crate) fn paint(&self, _: Role, text: &str) -> String {
        text.to_owned()
    }

    #[cfg(feature = "verdict")]
    fn style(&self, role: Role) -> Style {
        if !self.color {
            return Style::new();
        }
        match role {
            Role::Plain => Style::new(),
            Role::Good => AnsiColor::Green.on_default(),
            Role::Bad => AnsiColor::Red.on_default().bold(),
            Role::Doubt => AnsiColor::Yellow.on_default(),
            Role::Guilty => AnsiColor::BrightRed.on_default().bold(),
            Role::Name => Style::new().bold(),
            Role::Faint => Style::new().dimmed(),
        }
    }

    /// A text with our own signs and strokes in ASCII, where others may not be used.
    pub(crate) fn spell(&self, text: &str) -> String {
        if self.unicode || text.is_ascii() {
            return text.to_owned();
        }
        let (strokes, ascii) = ("─━│├┤┣┫╌╎╳┼╰╯╭╮▲▼▸▶◀●✗╔═╗", "-=|||||.:X+++++^v>><o![=]");
        let spell =
            |c: char| strokes.chars().zip(ascii.chars()).find(|pair| pair.0 == c).map_or(c, |pair| pair.1);
        text.chars().map(spell).collect::<String>().replace('→', "->").replace('…', "...").replace('×', "x")
    }

    /// One of two texts: the first where box-drawing characters may be used.
    pub(crate) fn pick<T>(&self, unicode: T, ascii: T) -> T {
        if self.unicode { unicode } else { ascii }
    }
}

/// Breaks a text into lines of at most `width` columns, at spaces. The quoted argument of an option stays whole.
pub fn wrap(text: &str, width: usize) -> Vec<String> {
    if text.len() <= width && !text.starts_with(' ') {
        return vec![text.to_owned()];
    }

    let (mut lines, mut used) = (vec![String::new()], 0);
    for word in words(text) {
        let (line, wide) = (lines.last_mut().expect("never empty"), plain_width(word));
        if !line.is_empty() && used + 1 + wide > width {
            lines.push(word.to_owned());
            used = wide;
        } else {
            if !line.is_empty() {
                line.push(' ');
                used += 1;
            }
            line.push_str(word);
            used += wide;
        }
    }
    lines
}

/// Splits a text at its spaces, except for those in the quotes of `--option 'a b'`. A line break there would be pasted too.
fn words(text: &str) -> Vec<&str> {
    let mut words: Vec<&str> = Vec::new();
    let mut rest = text;
    loop {
        let is_argument =
            words.last().is_some_and(|word| word.trim_start_matches(['`', '(']).starts_with("--"));
        let quoted = if is_argument { quoted_length(rest) } else { 0 };
        let Some(space) = rest[quoted..].find(' ').map(|space| quoted + space) else {
            words.push(rest);
            return words;
        };
        words.push(&rest[..space]);
        rest = &rest[space + 1..];
    }
}

/// The length of the word in single quotes that a text begins with, or 0. It may have a quote as `'\''`.
fn quoted_length(text: &str) -> usize {
    let mut length = 0;
    while let Some(inside) = text[length..].strip_prefix('\'')
        && let Some(end) = inside.find('\'')
    {
        length += end + 2;
        if text[length..].starts_with("\\'") {
            length += 2;
        }
    }
    length
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_text_has_no_colour_codes() {
        let look = Look { color: false, unicode: true, width: 80 };
        assert_eq!(look.paint(Role::Bad, "no"), "no");
        let look = Look { color: true, ..look };
        assert!(look.paint(Role::Bad, "no").starts_with("\u{1b}["));
    }

    #[test]
    fn lines_break_at_spaces() {
        assert_eq!(wrap("one two three", 8), ["one two", "three"]);
        assert_eq!(wrap("incomprehensible", 8), ["incomprehensible"]);
        assert_eq!(
            wrap(r"try --to 'a b'\''s c' or 'd e'", 6),
            ["try", "--to", r"'a b'\''s c'", "or 'd", "e'"]
        );
    }
}
