//! Whether a pass could have failed.
//!
//! A read *tests* a model if the model obliges it to see some update of its object, so that the initial state would have been a
//! violation. If no read does, then a store that stores nothing passes too, whatever is wrong with the harness.
//!
//! | module | job |
//! | --- | --- |
//! | `access` | turns the operations of any data type into reads and updates |
//! | `obligations` | says which orders bind a read under each model |
//! | `latest`, `order`, `locks` | look for a read that these orders put after an update |
//! | `links` | says what is missing if there is none |
//!
//! # Complexity
//! An order among some operations also holds among all. So the search looks at a window that grows from a few operations, and the
//! first such read ends it. A full window keeps only its beginning, which bounds the memory. If that finds nothing in a
//! file, a second search takes all operations. O(n).

mod access;
mod latest;
mod links;
mod locks;
mod obligations;
mod order;

pub(crate) use obligations::Obligations;

use crate::overlap;
use access::{Access, Classifier, Role};
use latest::LatestUpdates;
use links::Links;
use order::Found;
use tribunal_checker::advice::{Message, Phrase};
use tribunal_checker::history::{Function, History, OpId, ProcessId};
use tribunal_checker::model::clocks::{self, HappenedBefore};
use tribunal_checker::spec::SpecKind;
use tribunal_report::{Note, WarningKind};

/// The accesses in the first window, and in a full one. Each window is [`GROWTH`] times as large as the one before.
const FIRST_WINDOW: usize = 1 << 7;
const FULL_WINDOW: usize = 1 << 17;
const GROWTH: usize = 4;

/// How far a search goes.
#[derive(Clone, Copy)]
struct Effort {
    first_window: usize,
    /// All sweeps of one window together visit at most this many accesses.
    visits: usize,
}

impl Effort {
    const SAMPLE: Self = Self { first_window: FIRST_WINDOW, visits: 1 << 21 };
    const WHOLE: Self = Self { first_window: usize::MAX, visits: 1 << 28 };
}

/// Whether the rule applies to a history of this type: registers, counters and collections, but no figure, whose author sees what it tests.
pub(crate) fn applies(history: &History, spec: SpecKind) -> bool {
    use SpecKind::{
        Bank, Barrier, Custom, Echo, GrowingIds, Ids, Latch, Mutex, ReentrantMutex, RwLock, Semaphore,
    };

    if crate::times::is_figure(history) {
        return false;
    }

    match spec {
        Mutex | ReentrantMutex | RwLock | Semaphore | Barrier | Latch | Ids | GrowingIds | Echo | Bank => {
            false
        }
        // Typed calls may have become the operations of a built-in type.
        Custom => !history.has(Function::Call) && history.key_count() > 0,
        _ => !history.is_picture() && !history.is_protocol() && !history.has(Function::Transfer),
    }
}

/// What a history lacks, if none of its reads has one of these obligations.
pub(crate) fn missing_link(history: &History, spec: SpecKind, obligations: Obligations) -> Option<String> {
    let mut search = Search::new(obligations, Effort::SAMPLE);
    if search.add_all(history, spec) {
        return None;
    }

    let with_lanes = overlap::across_lanes(history, obligations.model);
    let clocks = clocks::counted(with_lanes.as_ref().unwrap_or(history), obligations.model);
    let clocks = clocks.and_then(Result::ok);
    let mut found = search.find(history, clocks.as_ref());

    // The warning fails a job, so a sample is not enough for it.
    if found == Found::UntestedSample && search.links.missing(history, obligations).is_none() {
        search = Search::new(obligations, Effort::WHOLE);
        if search.add_all(history, spec) {
            return None;
        }
        found = search.find(history, clocks.as_ref());
    }
    search.describe(history, found)
}

/// The warning about a model or a bound that no read has tested.
pub(crate) fn warning(subject: impl Into<Phrase>, link: &str) -> Note {
    Note::warn(WarningKind::Untested, Message::new(subject.into() + " was not tested, because " + link))
}

/// The search for one read that tests a model.
pub(crate) struct Search {
    obligations: Obligations,
    effort: Effort,
    classifier: Classifier,
    latest: LatestUpdates,
    links: Links,
    window: Vec<Access>,
    /// The length at which the window is searched next.
    due: usize,
    /// Some accesses have left the window.
    is_partial: bool,
    /// The history may have dropped the operations of earlier accesses. No two of them have one start.
    is_of_stream: bool,
}

impl Search {
    fn new(obligations: Obligations, effort: Effort) -> Self {
        Self {
            obligations,
            effort,
            classifier: Classifier::new(obligations.model),
            latest: LatestUpdates::default(),
            links: Links::default(),
            window: Vec::new(),
            due: effort.first_window,
            is_partial: false,
            is_of_stream: false,
        }
    }

    pub(crate) fn of_stream(obligations: Obligations) -> Self {
        Self { is_of_stream: true, ..Self::new(obligations, Effort::SAMPLE) }
    }

    /// Takes the operations of a whole history, until the model is known to be tested. Returns whether it is.
    fn add_all(&mut self, history: &History, spec: SpecKind) -> bool {
        let is_synchronised = self.obligations.model.is_synchronised();
        let is_found = |op| self.add(history, op, Some(spec));
        if !is_synchronised {
            return history.ops().any(is_found);
        }

        // Pairing an acquire with its release needs all operations between them.
        let processes = (0..history.process_count()).map(ProcessId::from_index);
        processes.flat_map(|process| history.program_order(process)).copied().any(is_found)
    }

    /// Takes a complete operation. Returns whether the model is now known to be tested.
    pub(crate) fn add(&mut self, history: &History, op: OpId, spec: Option<SpecKind>) -> bool {
        let first = self.window.len();
        self.classifier.push(history, op, spec, &mut self.window);

        let accesses = &self.window[first..];
        if accesses.iter().any(|access| self.latest.add(history, access, self.obligations)) {
            return true;
        }
        self.links.add(history, op, accesses);

        if self.window.len() < self.due {
            return false;
        }
        if order::find(history, self, None) == Found::Tested {
            return true;
        }

        if self.due < FULL_WINDOW {
            self.due *= GROWTH;
        } else {
            self.make_room();
        }
        false
    }

    /// Keeps the earliest accesses, because a run that loads its keys first reads them much later.
    fn make_room(&mut self) {
        self.window.retain(|access| !matches!(access.role, Role::InitialRead | Role::Other));
        self.is_partial = true;

        if self.window.len() > FULL_WINDOW / GROWTH {
            self.window.truncate(FULL_WINDOW / GROWTH);
            self.window.extend(self.window.last().map(|&last| Access { role: Role::Gap, ..last }));
        }
    }

    /// After the last operation of a stream: what is missing, unless the model is tested.
    pub(crate) fn missing_link(&self, history: &History) -> Option<String> {
        self.describe(history, self.find(history, None))
    }

    fn find(&self, history: &History, clocks: Option<&HappenedBefore>) -> Found {
        match order::find(history, self, clocks) {
            Found::Untested if self.is_partial => Found::UntestedSample,
            found => found,
        }
    }

    fn describe(&self, history: &History, found: Found) -> Option<String> {
        if found == Found::Tested {
            return None;
        }
        Some(self.links.missing(history, self.obligations).unwrap_or_else(|| {
            let scope = if found == Found::Untested { "" } else { ", as far as a large sample shows" };
            format!("{}{scope}", self.obligations.missing_order())
        }))
    }
}

/// An entry of a table that grows on demand, because most searches end after a few keys and processes.
fn slot<T: Clone + Default>(table: &mut Vec<T>, index: usize) -> &mut T {
    if index >= table.len() {
        table.resize((index + 1).next_power_of_two(), T::default());
    }
    &mut table[index]
}
