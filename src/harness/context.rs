//! What is recorded beside calls: names, versions, levels, crashes and annotations.

use serde_json::Value;
use std::collections::{BTreeMap, HashMap};
use std::ops::{Bound, RangeBounds};
use tribunal_base::sort::Sort;
use tribunal_checker::engine::CallFeatures;
use tribunal_checker::history::OperationLevel;
use tribunal_pipeline::RecorderFacts;

/// All that was recorded beside the calls. It does not depend on their types.
#[derive(Clone, Default, Debug)]
pub(crate) struct Context {
    pub(crate) features: CallFeatures,
    pub(crate) annotations: Vec<Annotation>,
    pub(crate) warnings: Vec<String>,
    pub(super) facts: RecorderFacts,
}

/// The start of a call, its version and its level.
pub(super) type Detail = (i64, Option<i64>, OperationLevel);

impl Context {
    /// Takes the details of calls that will be sorted by their starts.
    pub(super) fn set_details(&mut self, mut details: Vec<Detail>) {
        details.sort_by_rank_of(|&(start, ..)| start);
        self.set_versions(details.iter().map(|&(_, version, _)| version).collect());
        self.set_levels(details.iter().map(|&(.., level)| level).collect());
    }

    pub(super) fn set_versions(&mut self, versions: Vec<Option<i64>>) {
        let has_any = versions.iter().any(Option::is_some);
        self.features.versions = if has_any { versions } else { Vec::new() };
    }

    pub(super) fn set_levels(&mut self, levels: Vec<OperationLevel>) {
        let is_weak = levels.iter().any(|&level| level != OperationLevel::Linearizable);
        self.features.levels = if is_weak { levels } else { Vec::new() };
    }

    /// Orders the start and the end of each call, and then of each crash, among all such events. Each is given as its time, and
    /// a number that breaks ties.
    pub(super) fn set_places(&mut self, events: &[[(i64, usize); 2]]) {
        let events = events.as_flattened();
        let mut order = Vec::from_iter(0..events.len());
        order.sort_by_rank_of(|&event| events[event]);

        self.features.clock = order.iter().map(|&event| events[event].0).collect();
        self.features.places = vec![[0; 2]; events.len() / 2];
        for (place, event) in order.into_iter().enumerate() {
            self.features.places[event / 2][event % 2] = place;
        }
    }

    /// What the clock showed at the start and the end of a call, or of a crash after them, which has these `own` times.
    pub(super) fn times(&self, index: usize, own: [i64; 2]) -> [i64; 2] {
        self.features.places.get(index).map_or(own, |places| places.map(|place| self.features.clock[place]))
    }

    pub(super) fn version(&self, call: usize) -> Option<i64> {
        self.features.versions.get(call).copied().flatten()
    }

    pub(super) fn level(&self, call: usize) -> OperationLevel {
        self.features.levels.get(call).copied().unwrap_or_default()
    }

    /// A process as a file has it: its name, or else its number.
    pub(super) fn process(&self, process: u64) -> Value {
        self.features.names.get(&process).map_or_else(|| process.into(), |name| name.as_str().into())
    }

    /// The time and the process of each crash, as a file has them.
    pub(super) fn crashes(&self) -> Vec<(i64, Option<Value>)> {
        let CallFeatures { crashes, places, .. } = &self.features;
        let numbered = (places.len().saturating_sub(crashes.len())..).zip(crashes);
        numbered
            .map(|(index, crash)| {
                (self.times(index, [crash.time; 2])[0], crash.process.map(|own| self.process(own)))
            })
            .collect()
    }

    pub(super) fn is_like(&self, other: &Self) -> bool {
        (&self.features.versions, &self.features.levels) == (&other.features.versions, &other.features.levels)
            && self.annotations == other.annotations
            && self.crashes() == other.crashes()
    }
}

/// The numbers of the processes that have names.
#[derive(Clone, Default, Debug)]
pub(super) struct Names(HashMap<String, u64>);

impl Names {
    /// The number of a name. A new one gets it from `new`, which is told how many names there are.
    pub(super) fn number(&mut self, name: String, new: &dyn Fn(u64) -> u64) -> u64 {
        let count = self.0.len() as u64;
        *self.0.entry(name).or_insert_with(|| new(count))
    }

    pub(super) fn by_number(&self) -> BTreeMap<u64, String> {
        self.0.iter().map(|(name, &number)| (number, name.clone())).collect()
    }
}

/// A remark about a span of time: a partition, a crash, a change of leader.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Annotation {
    /// The remark.
    pub text: String,
    /// When it began, on the recorder's clock.
    pub start: i64,
    /// When it ended, or `None` if it did not end.
    pub end: Option<i64>,
}

impl Annotation {
    pub(super) fn new(text: &str, span: &impl RangeBounds<i64>) -> Self {
        let start = match span.start_bound() {
            Bound::Included(&start) => start,
            Bound::Excluded(&start) => start.saturating_add(1),
            Bound::Unbounded => 0,
        };
        let end = match span.end_bound() {
            Bound::Included(&end) => Some(end),
            Bound::Excluded(&end) => Some(end.saturating_sub(1).max(start)),
            Bound::Unbounded => None,
        };
        Self { text: text.into(), start, end }
    }

    /// Its line in a file, without the line break.
    pub(crate) fn line(&self) -> String {
        let Self { text, start, end } = self;
        let until = end.map_or(String::new(), |end| format!(",\"until\":{end}"));
        format!(
            "{{\"event\":\"annotation\",\"text\":{},\"time\":{start}{until}}}",
            Value::from(text.as_str())
        )
    }
}
