//! Lets `switch` and `type_of` take every branch for an [unknown] result.
//!
//! Rhai does not let a type overload these two. So steps without a result run on a copy of the spec in which each of them goes
//! through a function of ours. That function sees the value, so nothing depends on how the spec names it or passes it around.
//!
//! ```text
//! switch x { … }  →  switch subject__(0, x) { … }          type_of(x)  →  type_of__(x)
//! ```

mod switches;

use crate::data::{Unknown, datum, dynamic};
use crate::engine::DEPTH;
use crate::tokens::{is_blank, tokens};
use crate::unknown::{self, Interval};
use rhai::{AST, Dynamic, Engine, INT, NativeCallContext, ParseError, Position};
use std::ops::{Range, RangeInclusive};
use switches::{Switch, switches};
use tribunal_history::history::Datum;

/// A spec with probes.
pub(crate) struct Probed {
    pub(crate) tree: AST,
    /// Probes add no lines, but they move the columns of these.
    changed_lines: Vec<usize>,
}

impl Probed {
    /// Compiles a spec with probes, and adds their functions to the engine.
    pub(crate) fn new(engine: &mut Engine, source: &str) -> Result<Self, ParseError> {
        let switches = switches(source);
        let labels: Vec<Labels> = switches.iter().map(|switch| Labels::of(engine, source, switch)).collect();
        engine.register_fn("type_of__", type_of);
        engine.register_fn("subject__", move |switch: INT, subject: Dynamic| {
            labels.get(switch as usize).and_then(|labels| labels.stand_in(&subject)).unwrap_or(subject)
        });

        let probed = with_probes(source, &switches);
        let lines = (1..).zip(source.lines().zip(probed.lines()));
        let changed_lines = lines.filter(|(_, (old, new))| old != new).map(|(line, _)| line).collect();

        // The spec is within the limit, and its probes must not push it over.
        engine.set_max_expr_depths(2 * DEPTH, 2 * DEPTH);
        Ok(Self { tree: engine.compile(probed)?, changed_lines })
    }

    /// As much of a position as also holds in the spec as it was written.
    pub(crate) fn original_position(&self, position: Position) -> Position {
        match position.line() {
            Some(line) if self.changed_lines.contains(&line) => Position::new(line as u16, 0),
            _ => position,
        }
    }
}

fn with_probes(source: &str, switches: &[Switch]) -> String {
    let mut insertions = Vec::new();
    for (number, Switch { subject, .. }) in switches.iter().enumerate() {
        insertions.push((subject.start, format!(" subject__({number},")));
        insertions.push((subject.end, ")".into()));
    }

    let code: Vec<_> = tokens(source).into_iter().filter(|(_, token)| !is_blank(token)).collect();
    for pair in code.windows(2) {
        if let [(start, name @ "type_of"), (_, "(")] = *pair {
            insertions.push((start + name.len(), "__".into()));
        }
    }

    insertions.sort();
    let mut probed = source.to_owned();
    for (at, text) in insertions.iter().rev() {
        probed.insert_str(*at, text);
    }
    probed
}

#[expect(clippy::needless_pass_by_value, reason = "Rhai passes arguments by value")]
fn type_of(context: NativeCallContext<'_>, value: Dynamic) -> String {
    let name = if value.is::<Unknown>() {
        unknown::type_name()
    } else {
        context.engine().map_type_name(value.type_name())
    };
    name.into()
}

/// The labels of one `switch`.
#[derive(Default)]
struct Labels {
    values: Vec<Datum>,
    intervals: Vec<Interval>,
}

impl Labels {
    fn of(engine: &Engine, source: &str, switch: &Switch) -> Self {
        // Labels are literals, so what has no value is no label. A value too many only costs a run.
        let evaluate = |label: &Range<usize>| {
            engine.eval_expression::<Dynamic>(&format!("({})", &source[label.clone()])).ok()
        };

        let mut labels = Self::default();
        for label in switch.labels.iter().filter_map(evaluate) {
            match interval(&label) {
                Some(interval) => labels.intervals.push(interval),
                None => labels.values.extend(datum(label)),
            }
        }
        labels
    }

    /// The value to look up in place of the subject, if that is an unknown result which this run takes to be in a range.
    fn stand_in(&self, subject: &Dynamic) -> Option<Dynamic> {
        self.values
            .iter()
            .filter_map(|label| result_for(subject, label))
            .cloned()
            .for_each(unknown::split_off);

        if !subject.is::<Unknown>() {
            return None;
        }
        unknown::number_in(&self.intervals).as_ref().map(dynamic)
    }
}

fn interval(label: &Dynamic) -> Option<Interval> {
    if let Some(Range { start, end }) = label.clone().try_cast::<Range<INT>>() {
        return Some(Interval { start, end, is_inclusive: false });
    }

    let (start, end) = label.clone().try_cast::<RangeInclusive<INT>>()?.into_inner();
    Some(Interval { start, end, is_inclusive: true })
}

/// The part of a label that stands where the subject has an unknown result.
fn result_for<'a>(subject: &Dynamic, label: &'a Datum) -> Option<&'a Datum> {
    match label {
        _ if subject.is::<Unknown>() => Some(label),
        Datum::List(items) => {
            subject.as_array_ref().ok()?.iter().zip(items).find_map(|(part, item)| result_for(part, item))
        }
        Datum::Map(fields) => {
            let subject = subject.as_map_ref().ok()?;
            fields.iter().find_map(|(name, field)| result_for(subject.get(&**name)?, field))
        }
        _ => None,
    }
}
