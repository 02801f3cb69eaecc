//! Errors that point at the members of a row.

use super::{Field, Row, Scanned};
use crate::error::{Cause, ErrorKind, FormatError, found};
use crate::json::object::members_so_far;
use crate::json::{Fault, Scanner};
use crate::names;
use tribunal_history::advice::Phrase;

impl Row<'_> {
    /// The error of a member whose value is not what it should be.
    #[cold]
    pub(in crate::history::native) fn wrong(&self, field: Field, expected: impl Into<Phrase>) -> FormatError {
        if let Some(Scanned { event, .. }) = self.scanned {
            return event.error(self.file, event.field(field).map_or(0, |field| field.at), expected);
        }
        let at = self.locate(field);
        let column = at as u64 + 1;
        FormatError::new(
            self.file,
            self.line,
            column,
            &found(self.text.get(at..).unwrap_or("").as_bytes()),
            expected,
        )
        .kind(ErrorKind::Content)
    }

    /// The error for a missing member. It mentions a member whose name is nearly right.
    #[cold]
    pub(in crate::history::native) fn missing(
        &self,
        field: Field,
        expected: impl Into<Phrase>,
    ) -> FormatError {
        if self.scanned.is_some() {
            return self.wrong(field, expected);
        }
        let what = format!("no \"{}\"", field.name());
        let error = FormatError::new(self.file, self.line, 1, &what, expected)
            .kind(ErrorKind::Content)
            .cause(Cause::Lacks(field.name()));
        let mut scanner = Scanner::new(self.text);
        scanner.take(b'{');
        let names = std::iter::from_fn(|| {
            let name = scanner.name().ok()?;
            scanner.token().ok()?;
            scanner.take(b',');
            Some(name)
        });
        match names::nearly(field, names) {
            Some(help) => error.help(help),
            None => error,
        }
    }

    /// The error of a member that a second scan found to be wrong inside.
    #[cold]
    pub(in crate::history::native) fn fault(&self, field: Field, fault: Fault) -> FormatError {
        let at = self.locate(field);
        fault.error(self.file, self.line, at, self.text.get(at..).unwrap_or(""))
    }

    /// Where a member's value starts.
    fn locate(&self, field: Field) -> usize {
        if let Some(&(_, at)) = self.places.iter().find(|(placed, _)| *placed == field) {
            let member = || members_so_far(self.text).get(at).map_or(0, |cell| cell.at);
            return if self.counts_members { member() } else { at };
        }
        let find = |is: &dyn Fn(&str) -> bool| {
            let mut scanner = Scanner::new(self.text);
            scanner.take(b'{');
            while let Ok(name) = scanner.name() {
                scanner.peek();
                let at = scanner.at();
                if is(name) {
                    return Some(at);
                }
                if scanner.token().is_err() || !scanner.take(b',') {
                    break;
                }
            }
            None
        };
        find(&|name| name == field.name())
            .or_else(|| find(&|name| Field::called(name) == Some(field)))
            .unwrap_or(0)
    }
}
