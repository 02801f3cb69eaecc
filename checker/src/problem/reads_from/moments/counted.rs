//! Moments from the written values. Most tests take these from a counter or a clock, so they tell when a short session ran.

use crate::history::{Function, History};
use crate::problem::number;
use crate::problem::reads_from::{NONE, Registers};

/// The moments between two neighbouring values.
const GRAIN: i64 = 1 << 8;

/// One write in so many may have a smaller value than its process had just seen.
const EXCEPTIONS: usize = 64;

/// A moment for each node, if the written numbers grow along program order and reads-from.
pub(super) fn moments(history: &History, registers: &Registers) -> Option<Vec<i64>> {
    let written = |node: u32| history.effect(registers.op(node)).left?.as_small_int();
    let values = crate::sort::sorted(registers.nodes().filter_map(written), |value| value);
    let moment_of = |value: i64| GRAIN * i64::from(number(values.partition_point(|&other| other < value)));
    let stamps: Vec<Option<i64>> = registers.nodes().map(|node| written(node).map(moment_of)).collect();

    let mut moments = vec![0; registers.len()];
    let (mut rises, mut falls) = (0, 0);
    for node in registers.nodes() {
        let previous = moments.get(registers.chains.previous(node) as usize).copied();
        let seen = previous.max(stamps.get(registers.source(node) as usize).copied().flatten());

        let stamp = stamps[node as usize];
        if let Some((stamp, seen)) = stamp.zip(seen) {
            *if stamp > seen { &mut rises } else { &mut falls } += 1;
        }
        moments[node as usize] = stamp.max(seen).unwrap_or(0);
    }
    if rises <= (falls + 1) * EXCEPTIONS {
        return None;
    }

    spread(history, registers, &stamps, &mut moments);
    Some(moments)
}

/// Moves the other operations from their earliest moments towards the next write of their process.
fn spread(history: &History, registers: &Registers, stamps: &[Option<i64>], moments: &mut [i64]) {
    for own in (0..registers.chains.len()).map(|chain| registers.chains.range(chain)) {
        let mut last_write = NONE;
        for write in own.clone().filter(|&node| stamps[node as usize].is_some()) {
            let first = if last_write == NONE { own.start } else { last_write };
            let until = moments[write as usize];
            let from = moments.get(last_write as usize).copied().unwrap_or(until);

            let stride = (until - from) / i64::from(write - first).max(1);
            for (steps, moment) in (0..).zip(&mut moments[first as usize..write as usize]) {
                *moment = (from + steps * stride).max(*moment);
            }
            last_write = write;
        }

        // A lock is held only briefly.
        for node in own.start as usize + 1..own.end as usize {
            if history.function(registers.op[node - 1]) == Function::Acquire {
                moments[node - 1] = moments[node];
            }
            if history.function(registers.op[node]) == Function::Release {
                moments[node] = moments[node - 1];
            }
        }
    }
}
