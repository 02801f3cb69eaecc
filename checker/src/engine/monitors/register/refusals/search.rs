//! The depth-first search for reigns that follow each other until one need not end.

use super::reigns::{Overstay, Reign, Reigns};
use crate::engine::monitors::timeline::NONE;
use std::collections::VecDeque;

/// So many spares are looked at for one that no refusal expects.
const FEW_SPARES: usize = 16;

/// Whether a block or a spare may reign again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reuse {
    Never,
    Freely,
}

/// The reigns in their order.
///
/// # Errors
/// The furthest value that nothing could replace in time.
pub(super) fn succession(reigns: &Reigns<'_>, reuse: Reuse) -> Result<Vec<Reign>, Overstay> {
    let mut search = Search {
        reigns,
        reuse,
        tried: Vec::new(),
        latest_begin: vec![0; reigns.cluster_count()],
        is_used: vec![false; reigns.cluster_count()],
        spares: reigns.spares().collect(),
    };

    let (mut start, mut before) = (reigns.reign(0, 0, reigns.limit(0, 0))?, NONE);
    loop {
        let furthest = search.explore(start, before);
        let reign = search.tried[furthest as usize].reign;
        if reign.latest_end == NONE {
            let mut succession = Vec::from_iter(search.path(furthest).map(|tried| tried.reign));
            succession.reverse();
            return Ok(succession);
        }
        (start, before) = (search.spare_after(reign).ok_or_else(|| overstay(reigns, reign))?, furthest);
    }
}

/// Why nothing follows a reign: the block that must is impossible, or there is no block.
fn overstay(reigns: &Reigns<'_>, reign: Reign) -> Overstay {
    let end = reign.latest_end;
    let due = reigns.zones.get(reigns.first_zone_at(end)).filter(|zone| zone.first_return == end);
    let of_due = due.and_then(|zone| reigns.reign(zone.root, end, NONE).err());
    of_due.unwrap_or(Overstay { cluster: reign.last, deadline: end })
}

struct Tried {
    reign: Reign,
    /// The place of the previous reign among the tried ones, or [`NONE`].
    before: u32,
}

/// A reign on the path of the search, and how far its successors have been tried.
struct Frame {
    tried: u32,
    heir: usize,
    /// Zones from this place on can wait until the end of the reign. Those before `urgent` cannot.
    patient: usize,
    urgent: usize,
}

struct Search<'a> {
    reigns: &'a Reigns<'a>,
    reuse: Reuse,
    tried: Vec<Tried>,
    /// By the first cluster of a block.
    latest_begin: Vec<u32>,
    is_used: Vec<bool>,
    spares: VecDeque<u32>,
}

impl Search<'_> {
    /// Tries all that can follow a reign without a spare. Returns the reign that lasts longest, and marks those up to it as used.
    fn explore(&mut self, start: Reign, before: u32) -> u32 {
        let mut path = vec![self.enter(start, before)];
        let mut furthest = path[0].tried;

        while let Some(frame) = path.last_mut() {
            let (own, reign) = (frame.tried, self.tried[frame.tried as usize].reign);
            if reign.latest_end == NONE {
                return own;
            }
            if reign.latest_end > self.tried[furthest as usize].reign.latest_end {
                furthest = own;
            }

            if let Some(next) = self.successor(reign, frame) {
                path.push(self.enter(next, own));
            } else {
                self.is_used[reign.first as usize] = false;
                path.pop();
            }
        }

        let mut place = furthest;
        while place != before {
            let tried = &self.tried[place as usize];
            self.is_used[tried.reign.first as usize] = self.reuse == Reuse::Never;
            place = tried.before;
        }
        furthest
    }

    fn enter(&mut self, reign: Reign, before: u32) -> Frame {
        self.is_used[reign.first as usize] = self.reuse == Reuse::Never;
        self.tried.push(Tried { reign, before });
        let due = self.reigns.first_zone_at(reign.latest_end);
        Frame { tried: self.tried.len() as u32 - 1, heir: 0, patient: due, urgent: due }
    }

    /// The next reign to try after this one. Blocks that expire sooner come first, because the others may still serve later.
    fn successor(&mut self, reign: Reign, frame: &mut Frame) -> Option<Reign> {
        let (reigns, end) = (self.reigns, reign.latest_end);

        while let Some(&heir) = reigns.heirs.of(reign.last).get(frame.heir).filter(|_| end < reign.limit) {
            frame.heir += 1;
            if reigns.call(heir) < end
                && let Ok(next) = reigns.reign(heir, end, reign.limit)
            {
                return Some(next);
            }
        }

        while let Some(zone) = reigns.zones.get(frame.patient) {
            if reigns.call(zone.root) >= end {
                frame.patient = reigns.next_older[frame.patient] as usize;
                continue;
            }
            frame.patient += 1;
            if let found @ Some(_) = self.begin(zone.root, end) {
                return found;
            }
        }

        let earliest = reign.earliest_end.max(reign.begin + 1);
        while let Some(zone) =
            reigns.zones[..frame.urgent].last().filter(|zone| zone.first_return >= earliest)
        {
            frame.urgent -= 1;
            if let found @ Some(_) = self.begin(zone.root, zone.first_return) {
                return found;
            }
        }
        None
    }

    /// The reign of a block from this moment on, unless it has had a better one.
    fn begin(&mut self, root: u32, moment: u32) -> Option<Reign> {
        if self.is_used[root as usize] || moment <= self.latest_begin[root as usize] {
            return None;
        }
        self.latest_begin[root as usize] = moment;
        let reign = self.reigns.reign(root, moment, self.reigns.limit(root, moment)).ok()?;
        Some(reign).filter(|reign| reign.latest_end > moment)
    }

    fn spare_after(&mut self, reign: Reign) -> Option<Reign> {
        let (reigns, begin) = (self.reigns, reign.latest_end);
        let limit = reigns.limit(NONE, begin);
        let is_called = |&&spare: &&u32| reigns.call(spare) < begin;
        let oldest = *self.spares.front().filter(|spare| is_called(spare) && limit > begin)?;

        if self.reuse == Reuse::Freely {
            return Some(Reign {
                first: oldest,
                last: oldest,
                begin,
                earliest_end: begin,
                latest_end: limit,
                limit,
            });
        }
        let mut called = self.spares.iter().take(FEW_SPARES).take_while(is_called);
        let at = called.position(|&spare| reigns.deadline(spare, begin) >= limit).unwrap_or(0);
        reigns.reign(self.spares.remove(at)?, begin, limit).ok()
    }

    /// A reign and those before it, backwards.
    fn path(&self, last: u32) -> impl Iterator<Item = &Tried> {
        std::iter::successors(self.tried.get(last as usize), |tried| self.tried.get(tried.before as usize))
    }
}
