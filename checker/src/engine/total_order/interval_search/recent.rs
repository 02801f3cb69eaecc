//! A depth-first search in which an operation of unknown outcome takes effect soon after its call, or never.
//!
//! The complete search must offer every such operation at every later choice, so each dead end costs a factor for each of them.
//! Real ones seldom take effect late. An order that is found here is legal; failing to find one proves nothing. The search gives
//! up once it stalls, so a violated history pays for one pass up to its violation.

use super::breadth::Progress;
use super::context::Context;
use super::depth::Depth;
use super::mask::Mask;
use super::replay;
use super::trail::fits;
use crate::history::OpId;
use crate::limits::Stop;

/// The search gives up after this many choices that lead no further.
const STALLED: u64 = 1 << 16;

/// A view, if one is found within about `budget` choices.
///
/// # Errors
/// The limit that was reached.
pub(super) fn find<M: Mask>(cx: Context<'_>, budget: u64) -> Result<Option<Vec<OpId>>, Stop> {
    let problem = cx.problem;
    if problem.classes.is_empty() || !fits(problem) {
        return Ok(None);
    }

    let called: Vec<usize> = (0..problem.events.len()).filter(|&event| !problem.event(event).1).collect();
    let is_offered = |class: u32, event: u32| {
        let items = &problem.classes[class as usize].items;
        let begun = items.partition_point(|&item| called[item as usize] <= event as usize);
        items[..begun].last().is_some_and(|&item| called[item as usize] + problem.soon() >= event as usize)
    };

    let mut depth = Depth::<M>::new(Context { is_offered: Some(&is_offered), ..cx });
    for _ in 0..budget.div_ceil(STALLED) {
        let reached = depth.reached();
        match depth.run(STALLED.min(budget))? {
            Progress::Found(steps) => return replay::view::<M>(cx, &steps, usize::MAX).map(Some),
            Progress::Paused if depth.reached() as usize > reached as usize + problem.soon() => {}
            Progress::Paused | Progress::Stuck { .. } => break,
        }
    }
    Ok(None)
}
