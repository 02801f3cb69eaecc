//! The driver's decisions: which histories are split, which are checked whole, and which are refused.

use super::events::EventsBy;
use super::plan::{KeySplit, Plan};
use super::sizes::Sizes;
use super::survey::Survey;
use super::{decode_all, encode};
use crate::settings::{Settings, one_model, usage_error};
use pyo3::prelude::*;
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tribunal_checker::model::Model;
use tribunal_formats::EventOrder;
use tribunal_formats::columns::outline::Outline;
use tribunal_formats::columns::strings::NullUsage;
use tribunal_pipeline::Requirements;
use tribunal_pipeline::split::{self, Obstacle};

/// About the bytes that a worker needs for Python and its libraries, and for each row of a history.
const IDLE_BYTES: u64 = 200_000_000;
const ROW_BYTES: u64 = 250;

/// The histories of a chunk.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Census {
    pub sizes: Sizes,
    /// Of those that `sizes` names.
    pub titles: FxHashMap<u64, String>,
    pub null_usage: NullUsage,
}

/// Its methods are called in the order in which they stand.
#[pyclass(module = "tribunal._native")]
pub(crate) struct Planner {
    model: Model,
    requirements: Requirements,
    wanted_order: Option<EventOrder>,
    measures_time: bool,
    /// The column by which a history may be split and counted, if the model checks each key by itself.
    #[pyo3(get)]
    key_column: Option<String>,
    /// What the options and the columns have against a split.
    obstacle: Option<Obstacle>,
    census: Census,
    part_rows: u64,
    /// The memory of a worker, in bytes.
    memory: u64,
    to_split: Vec<u64>,
    /// The slices of each split history.
    slices: FxHashMap<u64, std::ops::Range<usize>>,
    undecided: FxHashSet<u64>,
}

/// A plan for workers, with its numbers of parts and of slices.
type Shuffle = (String, usize, usize);

#[pymethods]
impl Planner {
    #[new]
    fn new(
        py: Python<'_>,
        names: Vec<String>,
        model: &str,
        settings: &Settings,
        part_rows: u64,
    ) -> PyResult<Self> {
        let model = one_model(py, model)?;
        let reader = settings.0.reader();
        let (requirements, has_bounds) =
            settings.0.requirements().map_err(|error| usage_error(py, &error))?;

        let options = settings.0.read_options();
        let outline = Outline::new(&Vec::from_iter(names.iter().map(String::as_str)), &options);
        Ok(Self {
            model,
            requirements,
            wanted_order: options.order,
            measures_time: split::measures_time(model, &reader),
            key_column: outline.key_column().filter(|_| split::is_local(model)).map(|at| names[at].clone()),
            obstacle: Obstacle::of_options(model, &reader, &outline, has_bounds),
            census: Census::default(),
            part_rows: part_rows.max(1),
            memory: 0,
            to_split: Vec::new(),
            slices: FxHashMap::default(),
            undecided: FxHashSet::default(),
        })
    }

    /// Takes the census of each chunk. Returns the histories that need a survey.
    fn choose(&mut self, py: Python<'_>, censuses: Vec<String>, memory: u64) -> PyResult<Vec<u64>> {
        self.memory = memory;
        for Census { sizes, titles, null_usage } in decode_all(&censuses)? {
            self.census.sizes.merge(sizes);
            self.census.titles.extend(titles);
            self.census.null_usage.merge(null_usage);
        }

        for (&history, _) in self.census.sizes.named.iter().filter(|(_, rows)| **rows > self.part_rows) {
            match &self.obstacle {
                Some(_) if self.fits(history) => {}
                Some(obstacle) if !obstacle.keeps_violations => {
                    return Err(self.refusal(py, history, &obstacle.reason));
                }
                _ => self.to_split.push(history),
            }
        }
        Ok(self.to_split.clone())
    }

    /// How the whole table uses null, for the workers.
    fn null_usage(&self) -> String {
        encode(&self.census.null_usage)
    }

    /// Takes the surveys of each chunk, in the order of the table.
    fn plan(&mut self, py: Python<'_>, surveys: Vec<String>, workers: u64) -> PyResult<Shuffle> {
        let mut chunks: Vec<FxHashMap<u64, Survey>> = decode_all(&surveys)?;
        let room = self.census.sizes.total().div_ceil(workers.max(1)).clamp(1, self.part_rows);
        let mut splits = FxHashMap::default();
        let mut parts = 0;
        let mut slices = 0;

        for &history in &self.to_split {
            let mut survey = Survey::default();
            let own = chunks.iter_mut().map(|chunk| chunk.remove(&history).unwrap_or_default());
            let carried = own.map(|chunk| survey.append(chunk)).collect();
            let events = match self.order_of_events(&survey) {
                Ok(Some(EventsBy::Sorting)) | Err(_) if self.fits(history) => continue,
                Ok(events) => events,
                Err(reason) => return Err(self.refusal(py, history, reason)),
            };

            let objects = survey.objects.pack(room, parts);
            parts = objects.end;
            let wanted_slices = survey.objects.total().div_ceil(room) as usize;
            let borders = survey.borders(events, wanted_slices);
            let first_slice = slices;
            slices += borders.len() + 1;
            self.slices.insert(history, first_slice..slices);
            splits.insert(history, KeySplit { objects, events, carried, first_slice, borders });
        }

        let mut whole = self.census.sizes.clone();
        whole.named.retain(|history, _| !splits.contains_key(history));
        let plan = Plan { whole: whole.pack(room, parts), splits, only: FxHashSet::default() };
        Ok((encode(&plan), plan.parts(), slices))
    }

    /// The result of a split history, from the facts of its parts and of all slices. `None` if it must be
    /// checked whole.
    fn merge(
        &mut self,
        py: Python<'_>,
        history: u64,
        parts: Vec<String>,
        slices: BTreeMap<usize, String>,
    ) -> PyResult<Option<String>> {
        let own = Vec::from_iter(slices.range(self.slices[&history].clone()).map(|(_, facts)| facts.clone()));
        let known = self.obstacle.as_ref();
        match split::merge(decode_all(&parts)?, &decode_all(&own)?, known, self.model, &self.requirements) {
            Ok(merged) if merged.has_exact_warnings || !self.fits(history) => {
                Ok(Some(encode(&merged.record)))
            }
            Err(reason) if !self.fits(history) => Err(self.refusal(py, history, &reason)),
            _ => {
                self.undecided.insert(history);
                Ok(None)
            }
        }
    }

    /// The plan for the histories that `merge` has left, if there are any.
    fn plan_again(&self) -> Option<Shuffle> {
        let mut sizes = Sizes::default();
        self.undecided.iter().for_each(|&history| sizes.add(history, self.rows(history)));
        let whole = sizes.pack(self.part_rows, 0);
        let plan = Plan { whole, splits: FxHashMap::default(), only: self.undecided.clone() };
        (!plan.only.is_empty()).then(|| (encode(&plan), plan.parts(), 0))
    }
}

impl Planner {
    fn order_of_events(&self, survey: &Survey) -> Result<Option<EventsBy>, &'static str> {
        let events = survey.events(self.wanted_order)?;
        if self.measures_time && events.is_some_and(|order| order != EventsBy::Time) {
            return Err("a length of time needs all its events, unless `order` is \"time\"");
        }
        Ok(events)
    }

    fn rows(&self, history: u64) -> u64 {
        self.census.sizes.named[&history]
    }

    fn bytes(&self, history: u64) -> u64 {
        IDLE_BYTES + self.rows(history) * ROW_BYTES
    }

    fn fits(&self, history: u64) -> bool {
        self.bytes(history) <= self.memory
    }

    fn refusal(&self, py: Python<'_>, history: u64, reason: &str) -> PyErr {
        let gigabytes = |bytes: u64| format!("{:.2} GB", bytes as f64 / 1e9);
        let message = format!(
            "{}: it cannot be split by key, because {reason}. As a whole it takes about {} of memory, and a \
             worker has {}. Use larger workers, or name the columns of independent histories in `by`",
            self.census.titles[&history],
            gigabytes(self.bytes(history)),
            gigabytes(self.memory),
        );
        usage_error(py, &message)
    }
}
