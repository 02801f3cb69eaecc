//! What the rows of a large history show before they are split.

use super::events::{Carried, EventSurvey, EventsBy};
use super::sizes::Sizes;
use serde::{Deserialize, Serialize};
use tribunal_arrow::grid::{Grid, GridRow};
use tribunal_formats::columns::outline::{Outline, RowKind};
use tribunal_formats::{EventOrder, FormatError, ReadOptions};

/// The number of sampled rows for each slice of time.
const SAMPLES: u64 = 64;

/// Consecutive rows of one history.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Survey {
    pub objects: Sizes,
    operations: u64,
    has_special_rows: bool,
    events: EventSurvey,
    /// Evenly spread samples of whatever may become the time of the history.
    starts: Vec<i64>,
    positions: Vec<i64>,
    indices: Vec<i64>,
    times: Vec<i64>,
}

impl Survey {
    pub(super) fn new(
        grid: &Grid<'_>,
        rows: &[GridRow],
        options: &ReadOptions,
        part_rows: u64,
    ) -> Result<Self, FormatError> {
        let outline = Outline::new(grid.members(), options);
        let mut survey = Self::default();
        grid.visit(rows, &outline.columns(), |_, cells| {
            let mut object = outline.object(cells);
            let index = || outline.index(cells);
            let time = || outline.time(cells).map(|time| time.rank);
            match outline.kind(cells) {
                RowKind::Operation => survey.operations += 1,
                RowKind::Special => survey.has_special_rows = true,
                RowKind::Remark => survey.events.remark(index(), time()),
                RowKind::Invocation => {
                    survey.events.invocation(outline.process(cells), object, index(), time());
                }
                RowKind::Response => {
                    object =
                        survey.events.response(outline.process(cells), index(), time()).unwrap_or(object);
                }
            }
            survey.objects.add(object, 1);
        })?;
        survey.objects.trim();

        let sample = Vec::from_iter(rows.iter().copied().step_by(part_rows.div_ceil(SAMPLES) as usize));
        if survey.events.count > 0 {
            grid.visit(&sample, &outline.columns(), |row, cells| {
                survey.positions.push(grid.number(row).cast_signed());
                survey.indices.extend(outline.index(cells));
                survey.times.extend(outline.time(cells).map(|time| time.ticks));
            })?;
        } else if let Ok(history) = grid.read("", &sample, options)?.history {
            survey.starts.extend(history.ops().map(|op| history.start(op)));
        }
        Ok(survey)
    }

    /// Appends the next chunk to all earlier ones. Returns the invocations that it answers.
    pub(super) fn append(&mut self, later: Self) -> Carried {
        self.objects.merge(later.objects);
        self.operations += later.operations;
        self.has_special_rows |= later.has_special_rows;
        self.starts.extend(later.starts);
        self.positions.extend(later.positions);
        self.indices.extend(later.indices);
        self.times.extend(later.times);
        self.events.append(later.events)
    }

    /// What orders the events, if the rows are events.
    ///
    /// # Errors
    /// Why the rows cannot be dealt out by key.
    pub(super) fn events(&self, wanted: Option<EventOrder>) -> Result<Option<EventsBy>, &'static str> {
        if self.has_special_rows {
            Err("it has a header, open calls, a shared client, or events that only all rows together explain")
        } else if self.events.count == 0 {
            Ok(None)
        } else if self.operations > 0 {
            Err("it has crashes or other rows among its events")
        } else {
            self.events.order(wanted).map(Some)
        }
    }

    /// The times that cut the history into at most so many slices of about equal size.
    pub(super) fn borders(self, events: Option<EventsBy>, slices: usize) -> Vec<i64> {
        let mut sample = match events {
            None => self.starts,
            Some(EventsBy::Position) => self.positions,
            Some(EventsBy::Index | EventsBy::Sorting) if !self.indices.is_empty() => self.indices,
            Some(_) => self.times,
        };
        sample.sort_unstable();

        let step = sample.len().div_ceil(slices.max(1)).max(1);
        let mut borders = Vec::from_iter(sample.into_iter().step_by(step).skip(1));
        borders.dedup();
        borders
    }
}
