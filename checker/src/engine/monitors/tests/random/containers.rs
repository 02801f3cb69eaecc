//! Queues, stacks and the like.

use super::{Random, Step, maybe_info, moments};
use crate::history::{Function, Outcome};
use crate::spec::SpecKind;

/// Insertions of mostly distinct values in a random order, and removals of most of them in another.
pub(super) fn container(random: &mut Random, length: u64, insert: Function, remove: Function) -> Vec<Step> {
    let inserts: Vec<bool> = (0..length).map(|_| random.chance(55)).collect();
    let mut values: Vec<i64> = (1..=inserts.iter().filter(|insert| **insert).count() as i64).collect();
    if insert == Function::Insert || random.chance(50) {
        random.shuffle(&mut values);
    }
    fold(&mut values, random);
    let mut taken = values.clone();
    match random.below(3) {
        0 => random.shuffle(&mut taken),
        1 => taken.sort_unstable(),
        _ => taken.reverse(),
    }
    let mut values = values.into_iter();
    let mut step = |inserts: bool| {
        if inserts {
            return maybe_info(Step::new(insert, values.next()), random);
        }
        let taken = if random.chance(15) { None } else { taken.pop() };
        let mut step = Step::new(remove, Some(taken.unwrap_or(i64::MIN)));
        match random.below(100) {
            0 => step.values[0] = None,
            1 => step.outcome = Outcome::Info,
            2 => step.values[0] = Some(99),
            _ => {}
        }
        step
    };
    inserts.into_iter().map(&mut step).collect()
}

/// Now and then, few or many values are equal.
fn fold(values: &mut [i64], random: &mut Random) {
    if random.chance(30) {
        let different = 1 + random.below(values.len() as u64) as i64;
        values.iter_mut().for_each(|value| *value = 1 + *value % different);
    }
}

/// The answers of a container whose operations take effect at random moments of their intervals. Two of the answers may then be
/// exchanged.
pub(super) fn recorded(random: &mut Random, kind: SpecKind, intervals: &[(i64, i64)]) -> Vec<Step> {
    let (insert, remove) = match kind {
        SpecKind::Queue | SpecKind::Bag | SpecKind::AtLeastOnce => (Function::Enqueue, Function::Dequeue),
        SpecKind::Stack => (Function::Push, Function::Pop),
        _ => (Function::Insert, Function::Poll),
    };
    let mut values: Vec<i64> = (1..=intervals.len() as i64).collect();
    random.shuffle(&mut values);
    fold(&mut values, random);
    let mut steps: Vec<Step> = intervals.iter().map(|_| Step::new(remove, Some(i64::MIN))).collect();
    let mut content: Vec<i64> = Vec::new();
    for index in moments(random, intervals) {
        if random.chance(52) {
            let value = values.pop().unwrap_or(0);
            steps[index] = Step::new(insert, Some(value));
            if random.chance(10) {
                steps[index].outcome = Outcome::Info;
                if random.chance(50) {
                    continue;
                }
            }
            content.push(value);
            if kind == SpecKind::PriorityQueue {
                content.sort_unstable();
            }
        } else if random.chance(12) {
            // The answer was lost; it may have taken something.
            steps[index] = Step { outcome: Outcome::Info, ..Step::new(remove, None) };
            if !content.is_empty() && random.chance(50) {
                let _ = if kind == SpecKind::Queue { Some(content.remove(0)) } else { content.pop() };
            }
        } else if !content.is_empty() {
            let taken = if kind == SpecKind::Queue { content.remove(0) } else { content.pop().unwrap_or(0) };
            steps[index].values[0] = Some(taken);
        }
    }
    let removals: Vec<usize> = (0..steps.len()).filter(|&step| steps[step].function == remove).collect();
    if removals.len() > 1 && random.chance(50) {
        let [a, b] = [0, 0].map(|_: u8| removals[random.below(removals.len() as u64) as usize]);
        let (of_a, of_b) = (steps[a].values, steps[b].values);
        (steps[a].values, steps[b].values) = (of_b, of_a);
    }
    steps
}
