//! Reads a history of a part, and keeps what is needed after its check.

use super::events::EventsBy;
use super::plan::KeySplit;
use super::{decode, encode};
use crate::histories::{Histories, raised};
use crate::settings::{Settings, one_model};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use tribunal_arrow::grid::{Grid, GridHistory, GridRow};
use tribunal_checker::history::{Datum, History, NEVER, OpId};
use tribunal_checker::spec::SpecKind;
use tribunal_formats::columns::outline::{Outline, RowKind, digest};
use tribunal_formats::{EventOrder, Format, FormatError, ReadOptions, Recording};
use tribunal_pipeline::split::{self, Obstacle, PartFacts, Slicer, UniqueName};

/// A whole history, or some keys of one.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct PartHistory {
    #[pyo3(get)]
    id: u64,
    /// The number of one of its rows.
    #[pyo3(get)]
    row: Option<u64>,
    recording: Recording,
    share: Option<KeyShare>,
}

/// How some keys relate to their whole history.
struct KeyShare {
    split: KeySplit,
    names: Vec<(UniqueName, u64)>,
    /// If the times are the places of events: each place's instant in the whole history, and its row.
    places: Option<(Vec<i64>, Vec<u64>)>,
}

/// A row, and what may order it.
struct MarkedRow {
    at: GridRow,
    kind: RowKind,
    index: Option<i64>,
    time: Option<(i128, i64)>,
}

pub(super) fn whole(
    grid: &Grid<'_>,
    history: &GridHistory,
    options: &ReadOptions,
) -> Result<PartHistory, FormatError> {
    let mut recording = grid.read(&history.title, &history.rows, options)?;

    // The rows of an engine's frame may have lost their order. Events can then still be paired by their
    // indices or times.
    if recording.history.is_err() {
        let mut events = marked(grid, &history.rows, options)?;
        events.retain(|row| row.kind != RowKind::Remark);
        if events.iter().all(|row| row.index.is_some() || row.time.is_some())
            && !events.is_sorted_by_key(rank)
        {
            events.sort_by_key(rank);
            let sorted =
                grid.read(&history.title, &Vec::from_iter(events.iter().map(|row| row.at)), options)?;
            recording = if sorted.history.is_ok() { sorted } else { recording };
        }
    }
    Ok(PartHistory::new(grid, history, recording, None))
}

pub(super) fn some_keys(
    grid: &Grid<'_>,
    history: &GridHistory,
    split: KeySplit,
    options: &ReadOptions,
) -> Result<PartHistory, FormatError> {
    let mut share = KeyShare { split, names: Vec::new(), places: None };
    let recording = match share.split.events {
        Some(order) => share.read_events(grid, history, order, options)?,
        None => {
            let outline = Outline::new(grid.members(), options);
            grid.visit(&history.rows, &outline.columns(), |_, cells| {
                share.names.extend(outline.id(cells).map(|id| (UniqueName::OperationId, id)));
            })?;
            grid.read(&history.title, &history.rows, options)?
        }
    };
    Ok(PartHistory::new(grid, history, recording, Some(share)))
}

fn marked(grid: &Grid<'_>, rows: &[GridRow], options: &ReadOptions) -> Result<Vec<MarkedRow>, FormatError> {
    let outline = Outline::new(grid.members(), options);
    let mut marked = Vec::with_capacity(rows.len());
    grid.visit(rows, &outline.columns(), |at, cells| {
        let time = outline.time(cells).map(|time| (time.rank, time.ticks));
        marked.push(MarkedRow { at, kind: outline.kind(cells), index: outline.index(cells), time });
    })?;
    Ok(marked)
}

fn rank(row: &MarkedRow) -> impl Ord + use<> {
    (row.index, row.time)
}

impl KeyShare {
    /// Reads events in the order of the whole history, which these few need not show.
    fn read_events(
        &mut self,
        grid: &Grid<'_>,
        history: &GridHistory,
        order: EventsBy,
        options: &ReadOptions,
    ) -> Result<Recording, FormatError> {
        let mut events = marked(grid, &history.rows, options)?;
        if matches!(order, EventsBy::Index | EventsBy::Sorting) {
            let indices = events.iter().filter_map(|row| row.index);
            self.names.extend(indices.map(|index| (UniqueName::EventIndex, digest(&Datum::Int(index)))));
        }
        events.retain(|row| row.kind != RowKind::Remark);
        if order == EventsBy::Sorting {
            events.sort_by_key(rank);
        }

        let mut options = options.clone();
        options.order = match order {
            EventsBy::Position | EventsBy::Sorting => Some(EventOrder::Position),
            EventsBy::Time => Some(EventOrder::Time),
            EventsBy::Index => None,
        };
        let recording =
            grid.read(&history.title, &Vec::from_iter(events.iter().map(|row| row.at)), &options)?;

        if order == EventsBy::Index {
            events.sort_by_key(rank);
        }
        let place = |row: &MarkedRow| {
            let number = grid.number(row.at);
            let mark = row.index.or(row.time.map(|time| time.1)).filter(|_| order != EventsBy::Position);
            (mark.unwrap_or(number.cast_signed()), number)
        };
        self.places = (order != EventsBy::Time).then(|| events.iter().map(place).unzip());
        Ok(recording)
    }

    /// Whether the reader has seen the events that were planned for.
    fn explains(&self, history: &History) -> bool {
        let Some((_, rows)) = &self.places else { return !history.counts_events() && !history.has_clock() };
        let row = |place: i64| usize::try_from(place).ok().and_then(|place| rows.get(place));
        history.ops().all(|op| {
            let has_end = history.end(op) == NEVER || row(history.end(op)).is_some();
            has_end && row(history.start(op)) == Some(&history.line(op))
        })
    }
}

impl PartHistory {
    fn new(grid: &Grid<'_>, history: &GridHistory, recording: Recording, share: Option<KeyShare>) -> Self {
        let row = history.rows.first().map(|&row| grid.number(row));
        Self { id: history.id, row, recording, share }
    }
}

/// Makes something of the operations of each key that has any, if keys are histories of their own.
fn for_each_key<T>(history: &History, spec: &str, make: impl Fn(&[OpId]) -> T) -> Vec<T> {
    let Some(Ok(objects)) = SpecKind::from_name(spec).map(|spec| split::by_object(history, spec)) else {
        return Vec::new();
    };
    let each = (0..).take(objects.rows()).map(|object| objects.of(object));
    each.filter(|ops| !ops.is_empty()).map(make).collect()
}

/// The facts of a part, the number of its history's first slice, and what it has in each slice.
type SlicedPart = (String, usize, Vec<Vec<u8>>);

#[pymethods]
impl PartHistory {
    /// The input of a check.
    #[staticmethod]
    fn together(histories: Vec<Bound<'_, Self>>) -> Histories {
        Histories::of(histories.iter().map(|history| history.get().recording.clone()).collect())
    }

    /// For each key, the number of one of its rows and how many operations it has.
    fn keys(&self, spec: &str) -> Vec<(u64, usize)> {
        let Ok(history) = &self.recording.history else { return Vec::new() };
        for_each_key(history, spec, |ops| (history.line(ops[0]), ops.len()))
    }

    /// The history of each of those keys.
    fn by_key(&self, py: Python<'_>, spec: &str) -> PyResult<Histories> {
        let history = self.recording.history.as_ref().map_err(|error| raised(py, error))?;
        let recordings = py.detach(|| {
            for_each_key(history, spec, |ops| Recording {
                name: self.recording.name.clone(),
                format: Format::Table,
                history: Ok(history.stamped_subset(ops, &[]).with_spec(spec)),
                notes: Vec::new(),
            })
        });
        Ok(Histories::of(recordings))
    }

    /// What the driver and the slices need to know about some keys, given the result of their check.
    fn facts(&self, py: Python<'_>, result: &str, model: &str, settings: &Settings) -> PyResult<SlicedPart> {
        let share = self.share.as_ref().ok_or_else(|| PyValueError::new_err("the history is whole"))?;
        let record = decode(result)?;
        let model = one_model(py, model)?;
        let reader = settings.0.reader();

        Ok(py.detach(|| {
            let mut slicer =
                Slicer::new(&share.split.borders, share.places.as_ref().map(|places| &places.0[..]));
            share.names.iter().for_each(|&(kind, name)| slicer.claim(kind, name));

            let history = self.recording.history.as_ref().ok();
            let is_explained = history.is_none_or(|history| share.explains(history));
            let history = history.filter(|_| is_explained).map(|history| reader.adapt(history.clone()));
            let mut facts = PartFacts::new(record, history.as_ref(), model, &mut slicer);
            if !is_explained {
                facts.obstacle = Some(Obstacle::total("only all rows together explain its events"));
            }
            (encode(&facts), share.split.first_slice, slicer.finish().collect())
        }))
    }

    #[getter]
    fn is_whole(&self) -> bool {
        self.share.is_none()
    }
}
