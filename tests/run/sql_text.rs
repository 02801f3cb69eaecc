//! Generates SQL whose comments, strings and names are full of what ends a statement elsewhere.

use fastrand::Rng;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Dialect {
    Postgres,
    MySql,
    Sqlite,
}

const FRAGMENTS: &[&str] = &[
    ";",
    "; DELETE FROM archive;",
    "'",
    "\"",
    "`",
    "--",
    "#",
    "$$",
    "\\",
    "[",
    "(",
    "é",
    "  ",
    " RETURNING ",
];

pub(crate) struct Noise {
    dialect: Dialect,
    pub(crate) random: Rng,
}

impl Noise {
    pub(crate) fn new(dialect: Dialect, seed: u64) -> Self {
        Self { dialect, random: Rng::with_seed(seed).fork() }
    }

    /// A template with a gap for each space, and an argument for each `?`.
    pub(crate) fn statement(&mut self, template: &str, arguments: &[&str]) -> String {
        let mut arguments = arguments.iter();
        let mut statement = String::new();
        for word in template.split(' ') {
            if !statement.is_empty() {
                statement += &self.gap();
            }
            statement += if word == "?" { arguments.next().unwrap() } else { word };
        }
        statement
    }

    /// White space or a comment.
    pub(crate) fn gap(&mut self) -> String {
        let text = self.text();
        match (self.random.u8(..9), self.dialect) {
            (0, _) => format!("-- {text} /*\n"),
            (1, _) => format!("/* {text}\n. */"),
            (2, _) => "\r\n\t".into(),
            (3, Dialect::Postgres) => format!("/* /* {text} */ {text} */"),
            (3, _) => format!("/* /* {text} */"),
            (4, Dialect::MySql) => format!("#{text}\r\n"),
            _ => " ".into(),
        }
    }

    /// A string in SQL, and as `-- expect:` has it.
    pub(crate) fn string(&mut self) -> (String, String) {
        let value = self.text() + ["", "/*", "\r\n"][self.random.usize(..3)] + &self.text();
        let escaped = value.replace('\\', r"\\");
        let literal = match (self.dialect, self.random.u8(..3)) {
            (Dialect::Postgres, 0) => format!("$q${value}$q$"),
            (Dialect::Postgres, 1) => format!("E'{}'", escaped.replace('\'', r"\'")),
            (Dialect::MySql, 0) => format!("\"{}\"", escaped.replace('"', "\\\"")),
            (Dialect::MySql, 1) => format!("'{}'", escaped.replace('\'', r"\'")),
            (Dialect::MySql, _) => format!("'{}'", escaped.replace('\'', "''")),
            _ => format!("'{}'", value.replace('\'', "''")),
        };

        let expected = if value.contains('\n') {
            format!("E'{}'", escaped.replace('\'', "''").replace("\r\n", r"\r\n"))
        } else {
            format!("'{}'", value.replace('\'', "''"))
        };
        (literal, expected)
    }

    /// A quoted name whose first word is this one.
    pub(crate) fn name(&mut self, word: &str) -> String {
        let name = format!("{word} {}.x", self.fragment());
        match self.dialect {
            Dialect::Sqlite if self.random.bool() => format!("[{name}]"),
            Dialect::MySql => format!("`{}`", name.replace('`', "``")),
            _ => format!("\"{}\"", name.replace('"', "\"\"")),
        }
    }

    fn text(&mut self) -> String {
        (0..3).map(|_| self.fragment()).collect()
    }

    fn fragment(&mut self) -> &'static str {
        FRAGMENTS[self.random.usize(..FRAGMENTS.len())]
    }
}
