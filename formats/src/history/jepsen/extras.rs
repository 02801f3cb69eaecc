//! Where the unknown fields of a plain event are.

use crate::edn::Lexer;
use crate::glance::Glance;
use crate::json::Token;
use tribunal_history::history::Datum;

/// An event with more takes the general path.
const MOST: usize = 5;

/// For each field: where its name begins, where its value begins, and where that ends.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(super) struct Extras {
    places: [[u8; 3]; MOST],
    count: u8,
}

impl Extras {
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Passes over the value of the field whose keyword begins at `name`. `None` if it is not plain.
    pub(super) fn pass(&mut self, name: usize, glance: &mut Glance<'_>) -> Option<()> {
        let (bytes, start) = (glance.bytes, glance.at);
        if glance.clock().is_none() || bytes.get(glance.at) == Some(&b'.') {
            let mut lexer = Lexer::new(bytes, false);
            lexer.at = start;
            (lexer.form().ok()? != b'}' && lexer.at == start).then_some(())?;
            lexer.pass(1).ok()?;
            glance.at = lexer.at;
        }

        let is_plain =
            bytes[name] == b':' && bytes[start..glance.at].iter().all(|byte| (b' '..=b'~').contains(byte));
        let end = u8::try_from(glance.at).ok().filter(|_| is_plain)?;
        *self.places.get_mut(usize::from(self.count))? = [name as u8, start as u8, end];
        self.count += 1;
        Some(())
    }

    /// The name of each field of this event, and a function that parses its value.
    pub(super) fn fields<'a>(&self, event: &'a [u8]) -> impl Iterator<Item = (&'a str, impl Fn() -> Datum)> {
        self.places[..usize::from(self.count)].iter().map(move |place| {
            let [name, start, end] = place.map(usize::from);
            let name = event[name + 1..start].split(|byte| b" ,".contains(byte)).next().unwrap_or_default();
            (std::str::from_utf8(name).unwrap_or_default(), move || datum(&event[start..end]))
        })
    }
}

fn datum(value: &[u8]) -> Datum {
    match Token::of_digits(value) {
        Some(Token::Int(int)) => Datum::Int(int),
        _ => Lexer::new(value, true).datum(1).unwrap_or(Datum::Null),
    }
}
