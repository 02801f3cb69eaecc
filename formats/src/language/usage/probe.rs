//! Finds out where the general path puts the data of a record.
//!
//! A probe is a copy of the record in which each piece of data is a marker of the same sort. Wherever a marker stands in its standard
//! form, the data of every record with that template would stand.

use super::Record;
use super::apply::inside_mut;
use crate::names::Member;
use crate::templates::{Leaf, Shape, Sort};
use tribunal_history::history::Datum;

/// Markers count from here. One that is also a word of the record only keeps its template out of the cache.
const FIRST_MARKER: i64 = 7_301_946_528_000_100;

pub(crate) struct Probe {
    pub(crate) record: Record,
    /// One for each piece of data.
    markers: Vec<Datum>,
}

impl Probe {
    /// `record` is as it was scanned.
    pub(crate) fn new(record: &Record, leaves: &[Leaf<'_>]) -> Option<Self> {
        Self::with_ending(record, leaves, "")
    }

    /// A probe whose strings could be the text of an error.
    pub(crate) fn with_errors(record: &Record, leaves: &[Leaf<'_>]) -> Option<Self> {
        Self::with_ending(record, leaves, " is an error")
    }

    fn with_ending(record: &Record, leaves: &[Leaf<'_>], ending: &str) -> Option<Self> {
        let mut probe = Self { record: record.clone(), markers: Vec::new() };
        for leaf in leaves {
            let Some(class) = leaf.class else { continue };
            let place = probe.markers.len();
            let marker = match class.same_as {
                Some(same) => probe.markers[usize::from(same)].clone(),
                None => marker(class.sort, place, &(leaf.parts.concat() + ending)),
            };

            let field = probe.record.fields.get_mut(leaf.cell)?;
            let inner_path = leaf.path.get(field.name.len() + 1..).filter(|_| leaf.is_nested);
            *inside_mut(&mut field.value, inner_path)? = marker.clone();
            probe.markers.push(marker);
        }
        Some(probe)
    }

    /// The shape of a field of its record.
    pub(crate) fn shape(&self, member: Option<Member>, value: &Datum) -> Shape {
        if let (Some(Member::Process), Datum::Text(name)) = (member, value)
            && name.contains('/')
            && !self.markers.contains(value)
        {
            let part = |part: &str| {
                self.shape(None, &crate::json::datum(part).unwrap_or_else(|_| Datum::text(part)))
            };
            return Shape::Client(name.split('/').map(part).collect());
        }

        Shape::of(value, &|_, part| {
            let is_unquoted = |marker: &Datum| matches!((marker, part), (Datum::Text(text), Datum::Int(int)) if text.parse() == Ok(*int));
            let as_it_was = self.markers.iter().position(|marker| marker == part).map(Shape::Data);
            as_it_was.or_else(|| self.markers.iter().position(is_unquoted).map(Shape::Unquoted))
        })
    }
}

/// A string has `content` in it, and beside that only a character for private use, which no rule looks for.
fn marker(sort: Sort, place: usize, content: &str) -> Datum {
    let number = FIRST_MARKER + place as i64;
    let text = || String::from_iter(('\u{e000}'..).nth(place)) + content;
    match sort {
        Sort::Integer | Sort::Status => Datum::Int(number),
        // A float has too few digits for the whole number.
        Sort::Fraction | Sort::WholeFloat => Datum::Float((number % 1_000_000_000) as f64 + 0.5),
        Sort::Text | Sort::Escaped | Sort::QuotedFraction | Sort::Date => Datum::text(&text()),
        Sort::QuotedInteger => Datum::text(&number.to_string()),
        Sort::FlatList => Datum::List(vec![Datum::Int(number)]),
        Sort::NestedList => Datum::List(vec![Datum::List(vec![Datum::text("r"), Datum::Int(number)])]),
        Sort::Object => Datum::map(vec![("~".into(), Datum::Int(number))]),
    }
}
