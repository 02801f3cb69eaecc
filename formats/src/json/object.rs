//! Where a JSON object ends, and its fields.

use super::{Cell, Fault, Scanner};
use memchr::memchr2;
use std::ops::Range;

/// The members of an object.
pub(crate) fn members(text: &str) -> Result<Vec<Cell<'_>>, Fault> {
    let mut cells = Vec::with_capacity(12);
    scan(text, &mut cells).map(|_| cells)
}

/// The members of an object that may be cut off, as far as they are present.
pub(crate) fn members_so_far(text: &str) -> Vec<Cell<'_>> {
    let mut cells = Vec::new();
    _ = scan(text, &mut cells);
    cells
}

/// Appends the members of the object at the start of a text to `cells`. Returns where the object ends.
pub(crate) fn scan<'a>(text: &'a str, cells: &mut Vec<Cell<'a>>) -> Result<usize, Fault> {
    let mut scanner = Scanner::new(text);
    scanner.expect(b'{', "a JSON object")?;
    while !scanner.take(b'}') {
        let name = scanner.name()?;
        scanner.peek();
        let (at, value) = (scanner.at(), scanner.token_inline());
        cells.push(Cell { name, value: value.unwrap_or_default(), at });
        value?;
        if !scanner.take(b',') && scanner.peek() != Some(b'}') {
            return Err(Fault { at: scanner.at(), expected: "`,` or `}`", limit: false });
        }
    }
    Ok(scanner.at())
}

/// Where the items of the list at a path are in an object. Empty if there is no such list.
pub(crate) fn items(text: &str, path: &str) -> Vec<Range<usize>> {
    let mut start = 0;
    for name in path.split('.') {
        let Some(cell) = members_so_far(&text[start..]).into_iter().find(|cell| cell.name == name) else {
            return Vec::new();
        };
        start += cell.at;
    }

    let (mut scanner, mut items) = (Scanner::new(&text[start..]), Vec::new());
    while scanner.take(if items.is_empty() { b'[' } else { b',' }) {
        scanner.peek();
        let from = scanner.at();
        if scanner.token().is_err() {
            break;
        }
        items.push(start + from..start + scanner.at());
    }
    items
}

/// The length of the object at the start of `bytes`, if it is complete. Only brackets and strings are examined.
pub(crate) fn extent(bytes: &[u8]) -> Option<usize> {
    let (mut at, mut depth) = (0, 0_usize);
    loop {
        let &byte = bytes.get(at)?;
        at += 1;
        match byte {
            b'{' | b'[' => depth += 1,
            b'}' | b']' => {
                depth = depth.saturating_sub(1);
                if depth == 0 {
                    return Some(at);
                }
            }
            b'"' => loop {
                let rest = bytes.get(at..)?;
                at += memchr2(b'"', b'\\', rest)? + 1;
                if bytes[at - 1] == b'"' {
                    break;
                }
                at += 1;
            },
            _ => {}
        }
    }
}
