//! The progress of a search: what another run needs to resume it.
//!
//! The answers to a question are tried in order, and no state is visited twice. So the current answers, one for each open
//! question, describe the whole progress: all earlier answers have no solution.
//!
//! ```text
//!   first question    ✗ ✗ ● ·      its third answer is being tried,
//!   the next one          ✗ ● ·    and of the question that comes up then the second
//! ```
//!
//! If the answers to the first questions are shared out, each search below them has its own place. An outdated place is still
//! valid. So each thread saves its place when it gets to it, and no thread waits for another.

use crate::engine::total_order::{Reader, Writer};
use crate::limits::{Running, SavedSearches};
use crate::sync::Mutex;
use std::collections::BTreeMap;

/// The current answers to a sequence of questions, each of which arose from the answer to the one before.
pub(super) type Place = Vec<u32>;

/// See the module.
pub(super) struct Journal<'a> {
    searches: &'a SavedSearches,
    name: u128,
    /// For the answers that were shared out, the place of the search below them; `None` = it has found nothing.
    places: Mutex<BTreeMap<Place, Option<Place>>>,
}

impl<'a> Journal<'a> {
    /// Opens the journal of the search with that name, with the progress of earlier runs.
    pub(super) fn open(searches: &'a SavedSearches, name: u128) -> Self {
        let before = Running::begin(searches, name).before(searches);
        let places = before.and_then(|state| read(&state)).unwrap_or_default();
        Self { searches, name, places: Mutex::new(places) }
    }

    /// Whether it is known that there is no solution below these answers.
    pub(super) fn is_refuted(&self, behind: &[u32]) -> bool {
        matches!(self.places.lock().get(behind), Some(None))
    }

    /// Records that there is no solution below these answers, nor below any that extend them.
    pub(super) fn refute(&self, behind: &[u32]) {
        let mut places = self.places.lock();
        places.retain(|place, _| !place.starts_with(behind));
        places.insert(behind.to_vec(), None);
    }

    /// Begins a search below these answers. Returns where it resumes, and the page for its further progress.
    pub(super) fn begin(&self, behind: Place) -> (Place, Page<'_>) {
        let place = self.places.lock().get(&behind).cloned().flatten().unwrap_or_default();
        (place, Page { journal: self, behind, running: Running::begin(self.searches, self.name) })
    }

    /// Saves everything for another run.
    pub(super) fn keep(&self) {
        Running::begin(self.searches, self.name).save(self.searches, || self.bytes());
    }

    fn bytes(&self) -> Vec<u8> {
        let (places, mut out) = (self.places.lock(), Writer::default());
        out.size(places.len());
        for (behind, place) in &*places {
            out.all(behind, |out, &answer| out.put(answer));
            out.put(place.is_none());
            out.all(place.as_deref().unwrap_or_default(), |out, &answer| out.put(answer));
        }
        out.into_bytes()
    }
}

/// The saved progress of one search below answers that were shared out.
pub(super) struct Page<'a> {
    journal: &'a Journal<'a>,
    behind: Place,
    running: Running,
}

impl Page<'_> {
    /// Whether the search is asked to save its place.
    #[inline]
    pub(super) fn is_asked(&self) -> bool {
        self.running.is_asked(self.journal.searches)
    }

    /// Records the place of the search.
    pub(super) fn write(&self, place: Place) {
        self.journal.places.lock().insert(self.behind.clone(), Some(place));
        self.running.save(self.journal.searches, || self.journal.bytes());
    }
}

fn read(state: &[u8]) -> Option<BTreeMap<Place, Option<Place>>> {
    let mut from = Reader::new(state);
    let answers = |from: &mut Reader<'_>| from.all(Reader::get::<u32>);
    let place = |from: &mut Reader<'_>| {
        let (behind, is_refuted) = (answers(from)?, from.flag()?);
        Some((behind, Some(answers(from)?).filter(|_| !is_refuted)))
    };
    from.all(place).map(BTreeMap::from_iter)
}
