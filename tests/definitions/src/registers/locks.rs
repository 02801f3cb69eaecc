//! The models in which locks and barriers determine what is visible: weak, release and entry.

mod orders;

use super::{Run, Set, closed, permutations};
use crate::record::{History, Machines, NEVER};

/// An operation that happened: an access, or a synchronisation that took effect.
struct Thing<'a> {
    process: &'a str,
    place: (i64, i64, usize),
    is_answered: bool,
    key: &'a str,
    /// `acquire`, `release`, `sync`; nothing for accesses.
    f: &'a str,
}

/// One order of all synchronisations.
struct Order<'a> {
    things: &'a [Thing<'a>],
    syncs: &'a [usize],
    machines: Machines,
}

/// Whether some order of the synchronisations explains the reads.
pub(super) fn explain(history: &History, run: &Run, model: &str) -> bool {
    orders::possible(history).iter().any(|order| {
        let accesses = run.accesses.iter().map(|access| Thing {
            process: &access.process,
            place: access.place,
            is_answered: access.place.1 != NEVER,
            key: &access.key,
            f: "",
        });
        let syncs = order.iter().map(|&number| {
            let op = &history.ops[number];
            Thing {
                process: &op.process,
                place: (op.start, op.awaited_until(), number),
                is_answered: op.is_answered(),
                key: &op.key,
                f: &op.f,
            }
        });
        let things: Vec<Thing<'_>> = accesses.chain(syncs).collect();
        let syncs: Vec<usize> = (run.accesses.len()..things.len()).collect();
        let order = Order { things: &things, syncs: &syncs, machines: history.machines };
        order.explains(run, &order.happens_before(history, model))
    })
}

impl Order<'_> {
    fn program(&self, a: usize, b: usize) -> bool {
        let (a, b) = (&self.things[a], &self.things[b]);
        let place = |thing: &Thing<'_>| match thing.place {
            (start, NEVER, line) => (start, start, line),
            place => place,
        };
        a.is_answered
            && a.process == b.process
            && place(a) < place(b)
            && self.machines.has_waited(a.place.1, b.place.0)
    }

    fn is(&self, thing: usize, f: &str) -> bool {
        self.things[thing].f == f
    }

    /// Whether both synchronise, the first before the second.
    fn has(&self, a: usize, b: usize) -> bool {
        let place = |thing: usize| self.syncs.iter().position(|&other| other == thing);
        place(a).zip(place(b)).is_some_and(|(a, b)| a < b)
    }

    /// For each operation, the set of operations that happen before it.
    fn happens_before(&self, history: &History, model: &str) -> Vec<Set> {
        let directly = |a: usize, b: usize| match model {
            "weak" => (!self.is(a, "") || !self.is(b, "")) && self.program(a, b) || self.has(a, b),
            "release" => {
                let opens = self.is(a, "acquire") || self.is(a, "sync");
                let closes = self.is(b, "release") || self.is(b, "sync");
                let lock = self.is(a, "release")
                    && self.is(b, "acquire")
                    && self.things[a].key == self.things[b].key;
                (opens || closes) && self.program(a, b)
                    || (lock || self.is(a, "sync") && self.is(b, "sync")) && self.has(a, b)
            }
            _ => self.is(a, "") && self.is(b, "") && self.is_handed_on(history, a, b),
        };
        let before =
            |b: usize| (0..self.things.len()).filter(|&a| directly(a, b)).fold(0, |set, a| set | 1 << a);
        closed(&(0..self.things.len()).map(before).collect::<Vec<_>>())
    }

    /// Whether the lock that guards a key was released after one access, and acquired before the other one.
    fn is_handed_on(&self, history: &History, a: usize, b: usize) -> bool {
        let key = self.things[a].key;
        let named = history.guards.iter().find(|(of, _)| of == key).map(|(_, lock)| lock.clone());
        let guard = named.unwrap_or_else(|| format!("\"L{}\"", key.trim_matches('"')));
        let of_guard = |f| {
            self.syncs
                .iter()
                .filter(move |&&sync| self.is(sync, f))
                .filter(|&&sync| self.things[sync].key == guard)
        };
        self.things[b].key == key
            && of_guard("release").filter(|&&release| self.program(a, release)).any(|&release| {
                of_guard("acquire").any(|&acquire| self.has(release, acquire) && self.program(acquire, b))
            })
    }

    /// Whether there are sources of all reads, and an order of the writes to each key, such that no read skips a write that it must have
    /// seen.
    fn explains(&self, run: &Run, happens_before: &[Set]) -> bool {
        if (0..self.things.len()).any(|thing| happens_before[thing] >> thing & 1 == 1) {
            return false;
        }
        let before = |a: usize, b: usize| happens_before[b] >> a & 1 == 1 || self.program(a, b);
        run.sources(&|run, from| {
            let on = |op: usize, key: &str| run.accesses[op].key == key;
            let writes = |key: &str| -> Vec<usize> {
                run.all().filter(|&op| on(op, key) && run.accesses[op].write.is_some()).collect()
            };
            run.keys().iter().all(|key| {
                let reads = || run.all().filter(|&op| on(op, key) && run.accesses[op].read.is_some());
                permutations(&writes(key)).iter().any(|order| {
                    let place = |write: usize| order.iter().position(|&other| other == write);
                    let keeps = |a: usize, b: usize| {
                        !(before(a, b) || from[b] == Some(a) || run.older[b] >> a & 1 == 1)
                            || place(a) < place(b)
                    };
                    let skips = |read: usize, write: usize| {
                        write != read && before(write, read) && place(write) > from[read].and_then(place)
                    };
                    order.iter().all(|&a| order.iter().all(|&b| keeps(a, b)))
                        && reads().all(|read| {
                            from[read].is_none_or(|from| !before(read, from))
                                && !order.iter().any(|&write| skips(read, write))
                        })
                })
            })
        })
    }
}
