//! Maps, whose keys become the names of a JSON object.

use super::{Atom, Lexer};
use crate::scan::{DEPTH, Stop, utf8};
use tribunal_history::history::Datum;

struct Entry {
    name: Box<str>,
    /// What the key begins with, if it is a keyword, a string or a character.
    mark: Option<char>,
    value: Datum,
}

impl<'a> Lexer<'a> {
    /// The namespace that a tag gives to the map after it, as in `#:user{:id 1}`.
    pub(super) fn namespace(&mut self, tag: &'a [u8]) -> Result<Option<&'a str>, Stop> {
        let Some(namespace) = tag.strip_prefix(b":") else { return Ok(None) };
        let start = self.at - namespace.len();
        if self.form()? == b'{' { utf8(namespace, start).map(Some) } else { Ok(None) }
    }

    /// Reads the map that opens here.
    pub(super) fn map(&mut self, namespace: Option<&str>, depth: usize) -> Result<Datum, Stop> {
        let open = self.at;
        if depth == DEPTH {
            return Err(Stop::Deep(open));
        }
        self.at += 1;

        let mut entries = Vec::new();
        while self.form()? != b'}' {
            let mark = Some(char::from(self.ahead(0)?)).filter(|first| matches!(first, ':' | '"' | '\\'));
            let name = self.key(namespace, depth + 1)?;
            if self.form()? == b'}' {
                return Err(Stop::Bad(open, "a map of pairs (a name has no value in this one)"));
            }
            entries.push(Entry { name, mark, value: self.datum(depth + 1)? });
        }
        self.at += 1;

        mark_namesakes(&mut entries);
        Ok(Datum::map(entries.into_iter().map(|entry| (entry.name, entry.value)).collect()))
    }

    /// Reads a key. The namespace of its map applies only to keywords and symbols.
    fn key(&mut self, namespace: Option<&str>, depth: usize) -> Result<Box<str>, Stop> {
        let mut again = self.clone();
        let name = match self.datum(depth)? {
            Datum::Text(name) => name,
            other => return Ok(other.to_string().into()),
        };
        let Some(namespace) = namespace else { return Ok(name) };
        if !matches!(again.atom(), Ok(Atom::Name(..))) {
            return Ok(name);
        }

        Ok(match name.split_once('/') {
            Some(("_", plain)) => plain.into(),
            // The symbol `/` has no namespace.
            Some(("", _)) | None => format!("{namespace}/{name}").into(),
            Some(_) => name,
        })
    }
}

/// Keeps keys such as `:a` and `"a"` apart where one map has both. Otherwise one entry would be lost.
fn mark_namesakes(entries: &mut [Entry]) {
    entries.sort_by(|one, other| one.name.cmp(&other.name));
    for namesakes in entries.chunk_by_mut(|one, next| one.name == next.name) {
        if namesakes.iter().all(|entry| entry.mark == namesakes[0].mark) {
            continue;
        }
        for entry in namesakes {
            entry.name = entry.mark.into_iter().chain(entry.name.chars()).collect::<String>().into();
        }
    }
}
