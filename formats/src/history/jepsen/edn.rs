//! Events in EDN.

use super::dialect::{Dialect, Step};
use super::layout::{Layout, Named};
use super::plain::Plain;
use super::shapes::Shapes;
use super::steps::Access;
use crate::edn::Lexer;
use crate::event::Form;
use crate::scan::Stop;

/// Lists of events in EDN, tagged as records or not.
#[derive(Clone, Default)]
pub(super) struct Edn {
    layout: Layout,
    shapes: Shapes,
    /// The steps of the last plain event, if it was a transaction.
    steps: Vec<Access>,
}

impl Dialect for Edn {
    #[inline]
    fn step(&mut self, bytes: &[u8], whole: bool, _: bool, form: &mut Form) -> Result<Step, Stop> {
        let mut lexer = Lexer::new(bytes, whole);
        let Some(byte) = lexer.blank() else {
            return match lexer.at {
                0 if whole => Ok(Step::End),
                0 => Err(Stop::Incomplete),
                blanks => Ok(Step::Blank(blanks)),
            };
        };
        let start = lexer.at;
        match byte {
            b'[' | b'(' => Ok(Step::Open(start + 1)),
            b']' | b')' => Ok(Step::Close(start + 1)),
            b'{' => self.event_at(bytes, start, whole, form),
            // Something was left out.
            b'.' if lexer.ahead(1)? == b'.' => {
                Ok(Step::Blank(start + bytes[start..].iter().take_while(|&&byte| byte == b'.').count()))
            }
            b'#' if lexer.ahead(1)? == b'_' => lexer.discard(0).map(|()| Step::Blank(lexer.at)),
            // `#jepsen.history.Op{…}`: which record it is does not matter.
            b'#' => {
                lexer.tag()?;
                if lexer.form()? != b'{' {
                    return Err(Stop::Bad(lexer.at, "an event: a map"));
                }
                self.event_at(bytes, lexer.at, whole, form)
            }
            _ => Err(Stop::Bad(
                start,
                "an event: a map such as {:process 0, :type :invoke, :f :read, :value nil}",
            )),
        }
    }

    #[inline]
    fn plain(&mut self, bytes: &[u8]) -> Option<(usize, usize, Plain)> {
        let start = match bytes {
            [b'\n', b' ', b'{', ..] => 2,
            [b'\n', b'{', ..] => 1,
            [b'{', ..] => 0,
            _ => return None,
        };
        let bytes = &bytes[start..];
        // Hardly any transaction has the shape of another.
        let known =
            if self.steps.is_empty() && !self.layout.has_extras { self.shapes.read(bytes) } else { None };
        let (length, event) = match known {
            Some(read) => read,
            None => {
                self.steps.clear();
                let read = self.layout.plain(bytes, &mut self.steps)?;
                if self.steps.is_empty() && read.1.extras.is_empty() {
                    self.shapes.learn(bytes, &read.1, &self.layout);
                }
                read
            }
        };
        Some((start, start + length, event))
    }

    fn is_comma_optional(&self) -> bool {
        true
    }

    fn steps(&self) -> &[Access] {
        &self.steps
    }

    fn twin(&self) -> Option<Box<dyn Dialect + Send>> {
        Some(Box::new(self.clone()))
    }
}

impl Edn {
    /// Reads the map that begins there.
    #[inline]
    fn event_at(&mut self, bytes: &[u8], at: usize, whole: bool, form: &mut Form) -> Result<Step, Stop> {
        if let Some(length) = self.layout.read(&bytes[at..], form) {
            return Ok(Step::Event(at, at + length));
        }
        match event(&bytes[at..], whole, form, &mut self.layout) {
            Ok(length) => Ok(Step::Event(at, at + length)),
            Err(stop) => Err(stop.shift(at)),
        }
    }
}

/// Reads the map at the start of `bytes`, remembers its layout, and returns its length.
fn event(bytes: &[u8], whole: bool, form: &mut Form, layout: &mut Layout) -> Result<usize, Stop> {
    form.clear();
    layout.clear();
    let mut lexer = Lexer::new(bytes, whole);
    lexer.at = 1;
    loop {
        let before = lexer.at;
        let byte = lexer.form()?;
        let start = lexer.at;
        let name: &[u8] = match byte {
            b'}' => {
                match form.has_lent() {
                    false => layout.close(bytes, before, start + 1),
                    true => layout.clear(),
                }
                return Ok(start + 1);
            }
            b':' => {
                let (from, to) = lexer.keyword()?;
                &bytes[from..to]
            }
            _ => {
                lexer.pass(1)?;
                &bytes[start..lexer.at]
            }
        };
        if lexer.form()? == b'}' {
            return Err(Stop::Bad(lexer.at, "a value for the name before it"));
        }
        let field = if byte == b':' { form.named(name) } else { None };
        if let Some(name) = field {
            let (node, at) = (form.tape.next(), lexer.at);
            layout.push(bytes, before, at, Named::Known(name));
            lexer.flat(&mut form.tape, 1)?;
            if !form.set(name, node, at) {
                return Err(Stop::Bad(start, "each name once in an event"));
            }
        } else {
            let at = lexer.at;
            lexer.pass(1)?;
            let row = form.set_extra(name, start, at..lexer.at);
            layout.push(bytes, before, at, Named::Unknown(row, start - before));
        }
    }
}
