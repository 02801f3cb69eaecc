//! Fifo, the causal models and the session guarantees on sets, lists and counters.

use crate::record::{History, Op};
use serde_json::Value;

/// The four guarantees. Several of them are joined by `+`.
pub const GUARANTEES: [&str; 4] =
    ["monotonic-reads", "read-your-writes", "monotonic-writes", "writes-follow-reads"];

/// The other models.
pub const MODELS: [&str; 5] = ["fifo", "causal", "causal-weak", "causal-convergent", "client-centric"];

/// More updates and reads than this would take too long.
const MOST: usize = 10;

/// A set of steps, a bit each.
type Steps = u32;

/// An update or a read. An update that returns something is a read and then an update.
#[derive(Clone, Copy)]
struct Step<'a> {
    op: &'a Op,
    is_update: bool,
}

/// Whether a history satisfies a model. `None` for other models, for strings, and for longer histories.
#[must_use]
pub fn explains(history: &History, model: &str) -> Option<bool> {
    let is_known = MODELS.contains(&model) || model.split('+').all(|part| GUARANTEES.contains(&part));
    let is_plain = |op: &Op| match op.f.as_str() {
        "read" => !op.value.as_ref().is_some_and(Value::is_string),
        other => ["add", "remove", "contains", "append", "inc"].contains(&other),
    };

    let mut ops = Vec::from_iter(&history.ops);
    ops.sort_by_key(|op| (op.start, op.awaited_until()));
    let steps: Vec<Step<'_>> = ops.into_iter().flat_map(steps_of).collect();
    if !is_known || !history.ops.iter().all(is_plain) || history.initial.is_string() || steps.len() > MOST {
        return None;
    }

    let all = World { history, model, steps };
    Some(subsets(all.those(|step| !step.op.is_answered())).any(|lost| {
        let steps = members(all.those(|_| true) & !lost).map(|at| all.steps[at]).collect();
        World { history, model, steps }.holds()
    }))
}

fn steps_of(op: &Op) -> impl Iterator<Item = Step<'_>> {
    let has_result = match op.f.as_str() {
        "read" => op.value.is_some(),
        "inc" => op.result.is_some(),
        "append" => false,
        _ => op.ok.is_some(),
    };
    let read = (has_result && op.is_answered()).then_some(Step { op, is_update: false });
    let update = (op.f != "read" && op.f != "contains").then_some(Step { op, is_update: true });
    read.into_iter().chain(update)
}

fn members(set: Steps) -> impl Iterator<Item = usize> + Clone {
    (0..MOST).filter(move |at| set >> at & 1 == 1)
}

fn subsets(set: Steps) -> impl Iterator<Item = Steps> {
    (0..=set).filter(move |subset| subset & !set == 0)
}

/// Whether some order of the steps `left`, after those of `order`, respects `before` and is accepted at each step.
fn some_order(
    left: Steps,
    before: &[Steps],
    order: &mut Vec<usize>,
    accepts: &dyn Fn(&[usize]) -> bool,
) -> bool {
    left == 0
        || members(left).filter(|&next| before[next] & left == 0).any(|next| {
            order.push(next);
            let is_found = accepts(order) && some_order(left & !(1 << next), before, order, accepts);
            order.pop();
            is_found
        })
}

/// The steps that happened.
struct World<'a> {
    history: &'a History,
    model: &'a str,
    steps: Vec<Step<'a>>,
}

impl World<'_> {
    fn those(&self, is_one: impl Fn(&Step<'_>) -> bool) -> Steps {
        self.steps.iter().zip(0..).map(|(step, at)| Steps::from(is_one(step)) << at).sum()
    }

    fn holds(&self) -> bool {
        let (updates, reads) = (self.those(|step| step.is_update), self.those(|step| !step.is_update));
        let own = |at: usize| self.those(|step| step.op.process == self.steps[at].op.process);
        let answered = |at: usize| {
            self.those(|step| {
                step.op.is_answered() && self.history.machines.orders(step.op, self.steps[at].op)
            })
        };
        let earlier: Vec<Steps> =
            (0..self.steps.len()).map(|at| own(at) & answered(at) & ((1 << at) - 1)).collect();
        if self.model == "fifo" {
            return members(reads).all(|read| self.has_view(updates | own(read), &earlier));
        }

        let choices = |at: usize| -> Vec<Steps> {
            let others = updates & self.those(|step| !std::ptr::eq(step.op, self.steps[at].op));
            let of_key = self.those(|step| step.op.key == self.steps[at].op.key);
            let mut last = [0; MOST];
            last[at] = others;
            subsets(others).filter(|seen| self.has_view(seen & of_key | 1 << at, &last)).collect()
        };
        let choices: Vec<(usize, Vec<Steps>)> = members(reads).map(|read| (read, choices(read))).collect();

        some_choice(&choices, &mut [0; MOST], &|visible| match self.model {
            "causal" | "causal-weak" | "causal-convergent" => self.is_causal(reads, &earlier, visible),
            _ => self.keeps_guarantees(reads, &earlier, visible),
        })
    }

    fn is_causal(&self, reads: Steps, earlier: &[Steps], visible: &[Steps]) -> bool {
        let mut past: Vec<Steps> =
            earlier.iter().zip(visible).map(|(earlier, visible)| earlier | visible).collect();
        for middle in 0..past.len() {
            let before = past[middle];
            past.iter_mut().filter(|past| **past >> middle & 1 == 1).for_each(|past| *past |= before);
        }
        if members(reads).any(|read| past[read] >> read & 1 == 1 || past[read] & !reads != visible[read]) {
            return false;
        }

        match self.model {
            "causal-weak" => members(reads).all(|read| self.has_view(visible[read] | 1 << read, &past)),
            "causal" => {
                members(reads).all(|read| self.has_view(visible[read] | earlier[read] | 1 << read, &past))
            }
            _ => self.has_arbitration(reads, visible, &past),
        }
    }

    fn keeps_guarantees(&self, reads: Steps, earlier: &[Steps], visible: &[Steps]) -> bool {
        let [monotonic_reads, own_writes, monotonic_writes, follow_reads] =
            GUARANTEES.map(|name| self.model == "client-centric" || self.model.contains(name));

        let needs = |at: usize| {
            let (made, seen) =
                (earlier[at] & !reads, members(earlier[at]).fold(0, |seen, read| seen | visible[read]));
            let (of_made, of_seen) = if self.steps[at].is_update {
                (monotonic_writes, follow_reads)
            } else {
                (own_writes, monotonic_reads)
            };
            (if of_made { made } else { 0 }) | (if of_seen { seen } else { 0 })
        };
        let needs: Vec<Steps> = (0..earlier.len()).map(needs).collect();

        let is_closed =
            |read: usize| members(visible[read] | 1 << read).all(|at| needs[at] & !visible[read] == 0);

        // A process's updates of one element of a set keep their order. That makes none of them visible.
        let before = |at: usize| {
            let own = self.steps[at].op;
            let rivals =
                self.those(|step| step.is_update && step.op.key == own.key && step.op.value == own.value);
            needs[at] | if self.history.spec == "set" { earlier[at] & rivals } else { 0 }
        };
        members(reads).all(is_closed)
            && self.has_arbitration(reads, visible, &Vec::from_iter((0..earlier.len()).map(before)))
    }

    fn has_view(&self, steps: Steps, before: &[Steps]) -> bool {
        some_order(steps, before, &mut Vec::new(), &|order| {
            order
                .last()
                .is_some_and(|&last| self.steps[last].is_update || self.gives(order, Steps::MAX, last))
        })
    }

    fn has_arbitration(&self, reads: Steps, visible: &[Steps], before: &[Steps]) -> bool {
        let updates = self.those(|step| step.is_update);
        some_order(updates, before, &mut Vec::new(), &|order| {
            order.len() < members(updates).count()
                || members(reads).all(|read| self.gives(order, visible[read], read))
        })
    }

    /// Whether the visible updates of an order give the result of a read.
    fn gives(&self, order: &[usize], visible: Steps, read: usize) -> bool {
        let read = self.steps[read].op;
        let steps = order.iter().filter(|&&at| visible >> at & 1 == 1).map(|&at| self.steps[at]);
        let updates = steps.filter(|step| step.is_update && step.op.key == read.key).map(|step| step.op);
        let (initial, value) = (self.history.initial(&read.key), read.value.as_ref().unwrap_or(&Value::Null));

        if self.history.spec == "counter" {
            let amount = |op: &Op| op.value.as_ref().and_then(Value::as_i64).unwrap_or(1);
            let sum = initial.as_i64().unwrap_or(0) + updates.map(amount).sum::<i64>();
            return if read.f == "inc" {
                read.result == Some((sum + amount(read)).into())
            } else {
                value.as_i64().unwrap_or(0) == sum
            };
        }

        let mut held: Vec<&Value> = initial.as_array().into_iter().flatten().collect();
        for update in updates {
            held.retain(|&element| update.f == "append" || Some(element) != update.value.as_ref());
            held.extend(update.value.as_ref().filter(|_| update.f != "remove"));
        }

        let found: Vec<&Value> = value.as_array().into_iter().flatten().collect();
        match read.f.as_str() {
            "read" if self.history.spec == "set" => {
                found.len() == held.len() && held.iter().all(|element| found.contains(element))
            }
            "read" => found == held,
            function => read.ok == Some(held.contains(&value) != (function == "add")),
        }
    }
}

/// Whether some choice of a visible set for each read is accepted.
fn some_choice(
    choices: &[(usize, Vec<Steps>)],
    visible: &mut [Steps],
    accepts: &dyn Fn(&[Steps]) -> bool,
) -> bool {
    let Some(((read, sets), rest)) = choices.split_first() else { return accepts(visible) };
    sets.iter().any(|&set| {
        visible[*read] = set;
        some_choice(rest, visible, accepts)
    })
}
