//! Finds the histories that the page of a long job will not list, so that nobody draws them or saves their drawings.
//!
//! Threads finish histories in any order. So a history is drawn unless enough better candidates are already known.

use crate::batch::Position;
use crate::report::{LISTED, PagePriority, Piece};
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// The best candidates for the page that are known.
#[derive(Default)]
pub(super) struct Shortlist(Mutex<BTreeSet<(PagePriority, Position)>>);

impl Shortlist {
    /// Adds a candidate, and returns whether the page may list it.
    pub(super) fn admits(&self, priority: PagePriority, position: Position) -> bool {
        if position == Position::LAST {
            return true;
        }
        let mut best = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        best.insert((priority, position));
        best.len() <= LISTED || best.pop_last() != Some((priority, position))
    }

    /// Whether the pieces that an earlier run saved will do. That run may have had other histories before this one.
    pub(super) fn accepts_saved(&self, pieces: &[Piece], position: Position) -> bool {
        pieces.iter().all(|piece| match piece {
            Piece::Further(_, piece) => self.accepts_saved(std::slice::from_ref(piece), position),
            Piece::Section(section) => {
                self.admits(section.priority(), position);
                true
            }
            &Piece::Unlisted(priority) => !self.admits(priority, position),
            _ => true,
        })
    }
}
