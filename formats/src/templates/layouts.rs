//! Reads a line of JSON by comparing it with earlier lines.
//!
//! A program writes all its lines alike: names, quotes and blanks repeat byte by byte, and only the values differ. So the text between
//! the leaves of a line is kept, and the next line is compared with it, sixteen bytes at a time. Layouts that begin alike share the
//! nodes of a tree, so no value is read twice:
//!
//! ```text
//! {"process": ▪ ,"f": ▪ ,"value": ▪ ,"start": ▪ ,"end": ▪ }
//!                     │                       └ ,"outcome": ▪ }
//!                     └ ,"value":[ ▪ , ▪ ],"start": ▪ ,"end": ▪ }
//! ```

use super::fields::Fields;
use super::key::{Key, Leaf};
use crate::glance::Glance;
use crate::json::Scanner;
use crate::scan::Known;

/// Lines that would need more nodes are scanned.
const MOST: usize = 1 << 14;

/// The number of no node.
const NONE: u32 = u32::MAX;

/// The first node is the root.
#[derive(Default, Debug)]
pub(super) struct Layouts(Vec<Node>);

#[derive(Clone, Copy, Debug)]
struct Node {
    text: Known,
    then: Step,
    /// The node to go on with if the line fits this one, and the one to try if it does not.
    next: u32,
    other: u32,
}

/// What follows a known text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Step {
    MoreText,
    /// A value of the field with this number.
    Scalar(u8),
    Collection(u8),
    LineEnd,
}

impl Layouts {
    /// Reads the line at the start of `bytes` into a key, and returns its length with the line end.
    #[inline(always)]
    pub(super) fn read<'a>(&self, bytes: &'a [u8], fields: &Fields, key: &mut Key<'a>) -> Option<usize> {
        key.clear();
        let mut number = 0;
        let mut at = 0;

        loop {
            let node = self.0.get(number as usize)?;
            number = node.other;
            if !node.text.stands(bytes, at) {
                continue;
            }

            let mut glance = Glance { bytes, at: at + node.text.len() };
            match node.then {
                Step::MoreText => {}
                Step::Scalar(field) => {
                    let Some(token) = glance.json_scalar() else { continue };
                    key.add(field, fields.get(field), token);
                }
                Step::Collection(field) => {
                    let token = glance.json_collection();
                    let Some(token) = token.filter(|&token| fields.get(field).entered(token).is_none()) else {
                        continue;
                    };
                    key.add(field, fields.get(field), token);
                }
                Step::LineEnd => match bytes[glance.at..] {
                    [b'\n', ..] => return Some(glance.at + 1),
                    [b'\r', b'\n', ..] => return Some(glance.at + 2),
                    _ => continue,
                },
            }
            at = glance.at;
            number = node.next;
        }
    }

    /// Adds the layout of a valid line.
    pub(super) fn add(&mut self, line: &str, leaves: &[Leaf<'_>]) {
        let Some(path) = path(line, leaves).filter(|path| self.0.len() + path.len() <= MOST) else { return };

        let mut first = if self.0.is_empty() { NONE } else { 0 };
        let mut parent: Option<u32> = None;
        for node in path {
            let number = self.find(first, &node).unwrap_or_else(|| self.insert(parent, first, node));
            parent = Some(number);
            first = self.0[number as usize].next;
        }
    }

    /// Looks for a node among `first` and its alternatives.
    fn find(&self, first: u32, wanted: &Node) -> Option<u32> {
        let mut number = first;
        loop {
            let node = self.0.get(number as usize)?;
            if node.text == wanted.text && node.then == wanted.then {
                return Some(number);
            }
            number = node.other;
        }
    }

    /// Adds an alternative to `first`, and returns its number.
    fn insert(&mut self, parent: Option<u32>, first: u32, mut node: Node) -> u32 {
        let added = self.0.len() as u32;
        if first == NONE {
            if let Some(parent) = parent {
                self.0[parent as usize].next = added;
            }
            self.0.push(node);
            return added;
        }

        // The first bytes of a collection may look like the text of a layout that enters it. Only this node can tell.
        if matches!(node.then, Step::Collection(_)) {
            node.other = added;
            let displaced = std::mem::replace(&mut self.0[first as usize], node);
            self.0.push(displaced);
            return first;
        }

        let mut last = first as usize;
        while self.0[last].other != NONE {
            last = self.0[last].other as usize;
        }
        self.0[last].other = added;
        self.0.push(node);
        added
    }
}

/// The nodes that read a line.
fn path(line: &str, leaves: &[Leaf<'_>]) -> Option<Vec<Node>> {
    let mut path = Vec::new();
    let mut add = |text: &str, then: Step| {
        let node = |text| Node { text, then: Step::MoreText, next: NONE, other: NONE };
        path.extend(Known::pieces(text).map(node));
        path.last_mut().map(|last| last.then = then)
    };

    let mut from = 0;
    for leaf in leaves {
        let mut value = Scanner::new(line.get(leaf.at..)?);
        let is_collection = value.token().ok()?.is_collection();
        let step = if is_collection { Step::Collection(leaf.field) } else { Step::Scalar(leaf.field) };
        add(line.get(from..leaf.at)?, step)?;
        from = leaf.at + value.at();
    }
    add(&line[from..], Step::LineEnd)?;
    Some(path)
}
