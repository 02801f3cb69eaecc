//! Events that are held back until the last one is read, because their words are interpreted together: see
//! [`usage`](crate::usage).

use super::mapper::Mapper;
use crate::edn::Lexer;
use crate::event::{Event, Name};
use crate::format::Format;
use crate::json::object;
use crate::mapping::Mapping;
use crate::scan::Stop;
use tribunal_history::history::Datum;

/// A member: its name, its value and its position.
type Said = (String, Datum, usize);

impl Mapper<'_> {
    /// Holds an event.
    pub(super) fn tell(&mut self, event: &Event<'_>) {
        let mapping = &self.source.options.mapping;
        let said = match self.source.format {
            Format::JepsenEdn | Format::Kv => in_edn(event.bytes, mapping).ok(),
            Format::JepsenJson => in_json(event.bytes, mapping),
            _ => None,
        };
        let said = said.unwrap_or_else(|| in_log(event));
        let text = String::from_utf8_lossy(event.bytes);
        if let Some(told) = &mut self.told {
            told.add_fields(event.place.line, event.offset, &text, said);
        }
    }
}

/// All members of a map in EDN.
fn in_edn(bytes: &[u8], mapping: &Mapping) -> Result<Vec<Said>, Stop> {
    let (mut said, mut lexer) = (Vec::new(), Lexer::new(bytes, true));
    lexer.at = 1;
    while lexer.form()? != b'}' {
        let name = lexer.datum(1)?;
        lexer.form()?;
        let at = lexer.at;
        let name: String = if let Datum::Text(name) = name { name.into() } else { name.to_string() };
        let value = lexer.field(&name, mapping)?;
        said.push((name, value, at));
    }
    Ok(said)
}

/// All members of an object.
fn in_json(bytes: &[u8], mapping: &Mapping) -> Option<Vec<Said>> {
    let cells = object::members(std::str::from_utf8(bytes).ok()?).ok()?;
    cells.into_iter().map(|cell| Some((cell.name.to_owned(), cell.datum(mapping).ok()?, cell.at))).collect()
}

/// The members on a log line: the fields, and perhaps an error after them.
fn in_log(event: &Event<'_>) -> Vec<Said> {
    let field = |&name: &Name| {
        let field = event.field(name)?;
        Some((name.name().to_owned(), event.tape().datum(event.bytes, field.node), field.at))
    };
    let mut said: Vec<Said> = Name::ALL.iter().filter_map(field).collect();
    let mut fields = event.bytes.split(|&byte| byte == b'\t').skip(4);
    if let Some(error) = fields.next() {
        let error = String::from_utf8_lossy(error);
        let error = error.trim().trim_start_matches(['[', ':']).split([' ', ']']).next().unwrap_or_default();
        said.push(("error".into(), Datum::text(error), 0));
    }
    said
}
