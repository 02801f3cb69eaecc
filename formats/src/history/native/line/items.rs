//! The entry `each` of a mapping, where records are read one by one: each item of a list is a record, and inherits the other fields.

use super::{Draft, Scratch};
use crate::error::{ErrorKind, FormatError};
use crate::json::{Cell, Token, object};
use crate::mapping::is_below;
use crate::record::RawRecord;
use crate::recording::Mode;
use memchr::memchr_iter;

impl Draft<'_> {
    #[inline]
    pub(super) fn takes_items(&self) -> bool {
        self.source.options.mapping.each.is_some()
            && self.is_mapped()
            && matches!(self.source.mode, Mode::First(_))
    }

    /// Processes the items of a record, or the record itself if it has no such list.
    pub(super) fn take_items(&mut self, record: &RawRecord<'_>, scratch: &mut Scratch) {
        let path = self.source.options.mapping.each.as_deref().unwrap_or_default();
        let has_list = |cell: &&Cell<'_>| {
            cell.value != Token::Absent && (cell.name == path || is_below(path, cell.name))
        };
        let Some(list) = record.cells.iter().find(has_list) else { return self.take_one(record, scratch) };

        self.has_items = true;
        if self.take_objects(record, list, path, scratch).is_none() {
            // The second reading replaces this error.
            let error =
                FormatError::new(self.source.name, record.line, 0, "other items", "a list of objects");
            self.reject(error.kind(ErrorKind::Unexplained));
        }
    }

    /// `None` unless the cell is the list itself, stands in the text as JSON, and has only objects.
    fn take_objects(
        &mut self,
        record: &RawRecord<'_>,
        list: &Cell<'_>,
        path: &str,
        scratch: &mut Scratch,
    ) -> Option<()> {
        let items = match list.value {
            _ if list.name != path => return None,
            Token::Null | Token::Raw("[]") => return Some(()),
            Token::Raw(json) if record.text.get(list.at..)?.starts_with(json) => json.strip_prefix('[')?,
            _ => return None,
        };
        let end = list.at + 1 + items.len();

        let mut line = record.line;
        let mut counted = 0;
        let mut cells = Vec::new();
        let mut rest = items.trim_ascii_start();
        while rest != "]" {
            let start = end - rest.len();
            line += memchr_iter(b'\n', &record.text.as_bytes()[counted..start]).count() as u64;
            counted = start;

            cells.clear();
            let (text, behind) = rest.split_at(object::scan(rest, &mut cells).ok()?);
            rest = behind.trim_start_matches([',', ' ', '\t', '\r', '\n']);
            let own = cells.len();
            for cell in record.cells.iter().filter(|cell| cell.name != path) {
                if cells[..own].iter().all(|inner| inner.name != cell.name) {
                    cells.push(Cell { at: 0, ..*cell });
                }
            }
            self.take_one(&RawRecord::new(line, record.offset + start as u64, text, &cells), scratch);
        }
        Some(())
    }
}
