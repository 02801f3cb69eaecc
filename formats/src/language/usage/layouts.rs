//! Makes a [`Record`] of what a scanner has found, and decides which of tribunal's members its names stand for.

use super::Record;
use super::field::{Field, Name};
use crate::json::Fault;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::record::RawRecord;
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_history::history::Datum;

/// This many layouts are kept.
const RECENT: usize = 16;

/// The lists of names that recent lines had. Most histories have only a few.
#[derive(Default, Debug)]
pub(super) struct Layouts {
    recent: Vec<Vec<Field>>,
    others: FxHashMap<Arc<str>, Option<Member>>,
    /// Only tribunal's own names stand for members.
    pub(super) is_exact: bool,
}

impl Layouts {
    pub(super) fn record(&mut self, raw: &RawRecord<'_>, mapping: &Mapping) -> Result<Record, Fault> {
        let cells = raw.present();
        let mut fields = self.members(cells.clone().map(|cell| cell.name));
        for (field, cell) in fields.iter_mut().zip(cells) {
            field.at = cell.at;
            field.value = cell.datum(mapping)?;
        }
        Ok(Record::new(raw.line, raw.offset, raw.text, fields))
    }

    /// The members of these names, without values.
    pub(super) fn members<'a>(&mut self, names: impl Iterator<Item = &'a str> + Clone) -> Vec<Field> {
        let fits = |layout: &Vec<Field>| layout.iter().map(|said| &*said.name).eq(names.clone());
        let at = self.recent.iter().rposition(fits).unwrap_or_else(|| {
            let layout = self.layout(names);
            self.recent.drain(..usize::from(self.recent.len() == RECENT));
            self.recent.push(layout);
            self.recent.len() - 1
        });
        // A result is often added later.
        let mut members = Vec::with_capacity(self.recent[at].len() + 1);
        members.extend_from_slice(&self.recent[at]);
        members
    }

    fn layout<'a>(&mut self, names: impl Iterator<Item = &'a str>) -> Vec<Field> {
        let said = |name: &str| match Member::from_name(name) {
            Some(member) => Field::new(member, Datum::Null, 0),
            None => {
                let known = self.others.get_key_value(name).map(|(name, member)| (name.clone(), *member));
                let called = || Member::called(name).filter(|_| !self.is_exact);
                let (name, member) = known.unwrap_or_else(|| (name.into(), called()));
                self.others.insert(name.clone(), member);
                Field {
                    name: Name::Other(name),
                    member,
                    value: Datum::Null,
                    at: 0,
                    is_placed: false,
                    is_spare: false,
                    recorded: None,
                }
            }
        };
        let mut said: Vec<Field> = names.map(said).collect();
        // A member with tribunal's own name has priority over one with another name for it.
        for own in [true, false] {
            for at in 0..said.len() {
                let (member, name) = (said[at].member, &said[at].name);
                let rival = |other: &Field| other.member == member && (own || other.name != *name);
                if member.is_some() && matches!(name, Name::Ours(_)) == own && said[..at].iter().any(rival) {
                    let first = said.iter().position(|other| other.member == member).unwrap_or(at);
                    said[if own { first } else { at }].member = None;
                }
            }
        }
        said
    }
}
