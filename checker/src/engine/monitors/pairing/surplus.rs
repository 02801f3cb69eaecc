//! Violations that counts alone show: a removal passes over a value that is certainly inside.
//!
//! # Algorithm
//! At each moment, the *surplus* of a value is the number of its insertions that have returned, less that of its removals that were
//! called. Only lost removals can have taken these copies. A removal that found nothing needs a moment at which they can have taken
//! the surplus of all values. A poll of a priority queue needs that for all greater values.
//!
//! ```text
//! enqueue(1)  ├──┤
//! enqueue(1)        ├──┤
//! dequeue = 1             ├──┤
//! dequeue = nothing             ├──┤        one copy is still inside, whichever of them was taken
//! ```
//!
//! # Why it is correct
//! Lost removals take no more copies than were called of them. They also leave enough copies for the removals of each value that
//! return later: at no later moment have more of those returned than insertions were called, less the copies that were lost.
//!
//! # Complexity
//! O(n (v + k)) for n operations with at most k in flight, and v values.

use super::super::timeline::Timeline;
use super::Does;

/// Where there are more values, most of them go in once, and the procedure of the data type finds these violations.
const VALUES: usize = 128;

/// The first removal to return that has no moment to take effect. With priorities, the values must be numbered in ascending order.
pub(super) fn blocked(line: &Timeline, does: &[Does], has_priorities: bool) -> Option<u32> {
    let value = |item: u32| does[item as usize].value().map(|value| value as usize);
    let values = (0..line.len()).filter_map(value).max().filter(|&last| last < VALUES)? + 1;
    // For each event of a value, the most copies that can have been lost by then.
    let (mut can_lose, mut room) = (vec![0; line.end as usize], vec![0_i32; values]);
    let events: Vec<(u32, u32, bool)> = line.events().collect();
    let of_values =
        || events.iter().filter_map(|&(rank, item, returns)| Some((rank, item, returns, value(item)?)));
    for (rank, item, returns, value) in of_values() {
        let inserts = matches!(does[item as usize], Does::Insert(_));
        room[value] += i32::from(inserts && !returns) - i32::from(!inserts && returns);
        can_lose[rank as usize] = room[value];
    }
    for (rank, _, _, value) in of_values().rev() {
        room[value] = room[value].min(can_lose[rank as usize]);
        can_lose[rank as usize] = room[value];
    }
    // The removals in flight that have had no moment yet, each with the least value that would block it.
    let (mut surplus, mut lost, mut waiting) = (vec![0_i32; values], 0, Vec::new());
    for &(rank, item, returns) in &events {
        match (does[item as usize], returns) {
            (Does::Insert(value), true) => surplus[value as usize] += 1,
            (Does::Insert(_), false) => {}
            (_, true) if waiting.iter().any(|&(other, _)| other == item) => return Some(item),
            (_, true) => {}
            (Does::Lost | Does::Unrecorded, false) => lost += 1,
            (Does::FindNothing, false) => waiting.push((item, 0)),
            (Does::Remove(value), false) => {
                surplus[value as usize] -= 1;
                waiting.extend(has_priorities.then_some((item, value as usize + 1)));
            }
        }
        if let Some(value) = value(item) {
            room[value] = can_lose[rank as usize];
        }
        if !waiting.is_empty() {
            let mut needed = 0;
            let stays = (0..values).rev().find(|&value| {
                needed += surplus[value].max(0);
                needed > lost || surplus[value] > room[value].max(0)
            });
            waiting.retain(|&(_, least)| stays >= Some(least));
        }
    }
    None
}
