//! Small random histories. Concurrent clients call a correct store, some answers get lost, and watchers observe it.

use std::collections::BTreeMap;
pub(crate) use tribunal_tiers::Random;
use tribunal_versions::{
    Answer, Builder, Condition, Done, End, Entry, Event, History, Key, NEVER, Operation, Outcome, Query,
    Range, Request, Response, Step, Value, Watch,
};

#[derive(Clone, Debug)]
pub(crate) enum Ask {
    Range(Query, i64),
    Txn(Vec<Condition>, Vec<Step>, Vec<Step>),
    Grant(i64),
    Revoke(i64),
    Compact(i64),
    Defragment,
}

#[derive(Clone, Debug)]
pub(crate) enum Reply {
    Unknown,
    Stored(Option<i64>),
    Range(i64, Vec<Entry>, i64),
    Txn(i64, bool, Vec<Done>, Vec<Entry>),
    Done(Option<i64>),
    Compacted,
    Future,
}

#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) call: i64,
    pub(crate) end: i64,
    pub(crate) ask: Ask,
    pub(crate) reply: Reply,
}

#[derive(Clone, Debug)]
pub(crate) struct Watched {
    pub(crate) range: Range,
    pub(crate) from: i64,
    pub(crate) messages: Vec<(Response, Vec<Event>)>,
}

/// A history that can still be changed.
#[derive(Clone, Debug)]
pub(crate) struct Draft {
    pub(crate) asked: Vec<Asked>,
    pub(crate) watched: Vec<Watched>,
}

pub(crate) const KEYS: [&str; 4] = ["a", "ab", "b", "c"];

/// The keys and values of every history here. They are always in this order, so their numbers are known.
pub(crate) fn names(builder: &mut Builder) -> (Vec<Key>, Vec<Value>) {
    let keys = KEYS.iter().map(|key| builder.key(key)).collect();
    (keys, ["", "1", "2"].iter().map(|value| builder.value(value)).collect())
}

impl Draft {
    pub(crate) fn build(&self) -> History {
        let mut builder = Builder::new();
        names(&mut builder);
        for asked in &self.asked {
            let request = match &asked.ask {
                Ask::Range(query, revision) => Request::Range(*query, *revision),
                Ask::Txn(conditions, then, otherwise) => Request::Txn { conditions, then, otherwise },
                Ask::Grant(lease) => Request::Grant(*lease),
                Ask::Revoke(lease) => Request::Revoke(*lease),
                Ask::Compact(revision) => Request::Compact(*revision),
                Ask::Defragment => Request::Defragment,
            };
            let outcome = match &asked.reply {
                Reply::Unknown => Outcome::Unknown,
                Reply::Stored(revision) => Outcome::Stored(*revision),
                Reply::Range(revision, entries, count) => {
                    Outcome::Answered(Some(*revision), Answer::Range(entries, *count))
                }
                Reply::Txn(revision, failed, results, entries) => {
                    Outcome::Answered(Some(*revision), Answer::Txn(*failed, results, entries))
                }
                Reply::Done(revision) => Outcome::Answered(*revision, Answer::Done),
                Reply::Compacted => Outcome::Answered(None, Answer::Compacted),
                Reply::Future => Outcome::Answered(None, Answer::Future),
            };
            let operation = Operation { client: 0, call: asked.call, end: asked.end, request, outcome };
            builder.push(&operation).expect("drafts are well-formed");
        }
        for watched in &self.watched {
            let responses: Vec<Response> = watched
                .messages
                .iter()
                .map(|(response, events)| Response { events: events.len() as u32, ..*response })
                .collect();
            let events: Vec<Event> =
                watched.messages.iter().flat_map(|(_, events)| events.iter().copied()).collect();
            let watch = Watch {
                client: 0,
                range: watched.range,
                from: watched.from,
                responses: &responses,
                events: &events,
            };
            builder.watch(&watch).expect("drafts are well-formed");
        }
        builder.finish()
    }
}

/// The store of the simulation.
#[derive(Default)]
struct Store {
    revision: i64,
    compacted: i64,
    cells: BTreeMap<Key, (Entry, i64)>,
    past: Vec<BTreeMap<Key, (Entry, i64)>>,
    leases: Vec<i64>,
    events: Vec<Event>,
}

impl Store {
    fn new() -> Self {
        Self { revision: 1, compacted: -1, past: vec![BTreeMap::new()], ..Self::default() }
    }

    fn list(cells: &BTreeMap<Key, (Entry, i64)>, query: Query) -> (Vec<Entry>, i64) {
        let all: Vec<Entry> =
            cells.values().map(|cell| cell.0).filter(|entry| query.range.has(entry.key)).collect();
        let limit = if query.limit > 0 { query.limit as usize } else { all.len() };
        (all.iter().copied().take(limit).collect(), all.len() as i64)
    }

    fn write(&mut self, key: Key, cell: Option<(Entry, i64)>) {
        let before = match cell {
            Some(cell) => self.cells.insert(key, cell),
            None => self.cells.remove(&key),
        };
        self.events.push(Event {
            key,
            value: cell.map(|cell| cell.0.value),
            revision: self.revision + 1,
            created: cell.is_some() && before.is_none(),
            previous: before.map(|before| before.0),
        });
    }

    fn run(&mut self, ask: &Ask) -> Reply {
        let before = self.events.len();
        let mut reply = match ask {
            Ask::Range(query, 0) => {
                let (entries, count) = Self::list(&self.cells, *query);
                Reply::Range(0, entries, count)
            }
            Ask::Range(_, asked) if *asked > self.revision => Reply::Future,
            Ask::Range(_, asked) if *asked < self.compacted && *asked != self.revision => Reply::Compacted,
            Ask::Range(query, asked) => {
                let (entries, count) = Self::list(&self.past[*asked as usize - 1], *query);
                Reply::Range(0, entries, count)
            }
            Ask::Txn(conditions, then, otherwise) => {
                let entry = |key: &Key| self.cells.get(key).map(|cell| cell.0);
                let holds = |condition: &Condition| match condition {
                    Condition::Modified(key, at) => entry(key).map_or(0, |entry| entry.modified) == *at,
                    Condition::Version(key, version) => {
                        entry(key).map_or(0, |entry| entry.version) == *version
                    }
                };
                let failed = !conditions.iter().all(holds);
                let (mut results, mut entries) = (Vec::new(), Vec::new());
                for step in if failed { otherwise } else { then } {
                    results.push(match *step {
                        Step::Range(query) => {
                            let (own, count) = Self::list(&self.cells, query);
                            entries.extend(&own);
                            Done { listed: own.len() as u32, count, deleted: 0 }
                        }
                        Step::Put { key, value, lease } => {
                            if lease == 0 || self.leases.contains(&lease) {
                                let version = self.cells.get(&key).map_or(0, |cell| cell.0.version) + 1;
                                let entry = Entry { key, value, modified: self.revision + 1, version };
                                self.write(key, Some((entry, lease)));
                            }
                            Done::default()
                        }
                        Step::Delete(key) => {
                            let there = self.cells.contains_key(&key);
                            if there {
                                self.write(key, None);
                            }
                            Done { deleted: i64::from(there), ..Done::default() }
                        }
                    });
                }
                Reply::Txn(0, failed, results, entries)
            }
            Ask::Grant(lease) => {
                self.leases.push(*lease);
                Reply::Done(Some(0))
            }
            Ask::Revoke(lease) => {
                self.leases.retain(|other| other != lease);
                let keys: Vec<Key> =
                    self.cells.iter().filter(|(_, cell)| cell.1 == *lease).map(|(&key, _)| key).collect();
                keys.into_iter().for_each(|key| self.write(key, None));
                Reply::Done(Some(0))
            }
            Ask::Compact(asked) if *asked <= self.compacted => Reply::Compacted,
            Ask::Compact(asked) if *asked > self.revision => Reply::Future,
            Ask::Compact(asked) => {
                self.compacted = *asked;
                Reply::Done(None)
            }
            Ask::Defragment => Reply::Done(None),
        };
        if self.events.len() > before {
            self.revision += 1;
            self.past.push(self.cells.clone());
        }
        if let Reply::Range(revision, ..) | Reply::Txn(revision, ..) | Reply::Done(Some(revision)) =
            &mut reply
        {
            *revision = self.revision;
        }
        reply
    }
}

fn query(random: &mut Random, keys: &[Key]) -> Query {
    let start = random.index(keys.len());
    let end = match random.index(4) {
        0 => End::Single,
        1 => End::Open,
        _ => End::Before(keys[(start + 1 + random.index(2)).min(keys.len() - 1)]),
    };
    Query {
        range: Range { start: keys[start], end },
        limit: random.index(6).saturating_sub(3) as i64,
        keys_only: false,
    }
}

fn steps(random: &mut Random, keys: &[Key], values: &[Value], leases: &[i64]) -> Vec<Step> {
    // A transaction writes a key at most once.
    let mut free = keys.to_vec();
    (0..[1, 1, 1, 2, 2, 0][random.index(6)])
        .map(|_| match random.index(8) {
            0 => Step::Range(query(random, keys)),
            1 | 2 => Step::Delete(free.remove(random.index(free.len()))),
            _ => {
                let lease = if random.chance(40) { leases[random.index(leases.len())] } else { 0 };
                Step::Put {
                    key: free.remove(random.index(free.len())),
                    value: values[random.index(3)],
                    lease,
                }
            }
        })
        .collect()
}

/// A history that a working store explains.
pub(crate) fn draft(random: &mut Random, operations: usize) -> Draft {
    let (keys, values) = names(&mut Builder::new());
    let mut store = Store::new();
    let mut draft = Draft { asked: Vec::new(), watched: Vec::new() };
    // Lease 9 was never granted. Granted leases can be used from some time on.
    let (mut leases, mut revoked, mut known) = (vec![0, 9], Vec::new(), 0);
    let mut made: Vec<i64> = vec![0, 0];
    let untidy = random.chance(30);
    for place in 0..operations as i64 {
        let point = 10 * place;
        let ask = match random.index(if untidy { 12 } else { 8 }) {
            0 | 1 => Ask::Range(query(random, &keys), 0),
            2..=5 => {
                let usable = if point > known { &leases[..] } else { &leases[..2] };
                let condition = match random.index(5) {
                    0 => vec![Condition::Modified(keys[random.index(4)], random.index(4) as i64)],
                    1 => vec![Condition::Version(keys[random.index(4)], 1 + random.index(2) as i64)],
                    _ => Vec::new(),
                };
                let otherwise =
                    if condition.is_empty() { Vec::new() } else { steps(random, &keys, &values, usable) };
                Ask::Txn(condition, steps(random, &keys, &values, usable), otherwise)
            }
            6 => Ask::Range(query(random, &keys), 1 + random.index(5) as i64),
            7 | 8 if leases.len() < 4 => Ask::Grant(leases.len() as i64),
            9 if leases.len() > 2 && point > known && !revoked.contains(&leases[leases.len() - 1]) => {
                revoked.push(leases[leases.len() - 1]);
                Ask::Revoke(leases[leases.len() - 1])
            }
            10 => Ask::Compact(random.index(6) as i64),
            _ => Ask::Defragment,
        };
        let (call, end) = (point - random.index(25) as i64, point + 1 + random.index(25) as i64);
        let never = random.chance(10) && !matches!(ask, Ask::Grant(_));
        let mut reply = if never { Reply::Unknown } else { store.run(&ask) };
        made.resize(store.revision as usize + 1, point);
        let call = match ask {
            Ask::Grant(lease) => {
                leases.push(lease);
                known = end + 25;
                call
            }
            _ => call,
        };
        if !matches!(ask, Ask::Grant(_)) {
            match random.index(12) {
                0 | 1 => reply = Reply::Unknown,
                2 if !never => reply = Reply::Stored(None),
                3 if !never && !matches!(reply, Reply::Compacted | Reply::Future | Reply::Done(None)) => {
                    reply = Reply::Stored(Some(store.revision));
                }
                _ => {}
            }
        }
        let end = if matches!(reply, Reply::Stored(_)) && random.chance(50) { NEVER } else { end };
        draft.asked.push(Asked { call, end, ask, reply });
    }
    for _ in 0..random.index(3) {
        draft.watched.push(watch(random, &store, &keys, &made));
    }
    draft
}

/// The only lease that [`leased_draft`] grants, in its first operation.
const GRANTED: i64 = 2;

/// A request on two keys, so that most reads meet a key that was put with a lease.
fn leased_ask(random: &mut Random, keys: &[Key], values: &[Value]) -> Ask {
    let first = random.index(2);
    let key = keys[first];
    let other = keys[1 - first];
    let lease = [GRANTED, GRANTED, GRANTED + 1][random.index(3)];
    let leased = Step::Put { key, value: values[random.index(3)], lease };
    let plain = Step::Put { key: other, value: values[random.index(3)], lease: 0 };
    let all = Query { range: Range { start: keys[0], end: End::Open }, limit: 0, keys_only: false };
    let txn = |steps: &[Step]| Ask::Txn(Vec::new(), steps.to_vec(), Vec::new());

    match random.index(12) {
        0..=2 => txn(&[leased, plain]),
        3 | 4 => txn(&[leased]),
        5 => txn(&[Step::Delete(key), Step::Range(all)]),
        6 => {
            let conditions = [key, other].map(|key| Condition::Version(key, 1));
            Ask::Txn(conditions.to_vec(), Vec::new(), Vec::new())
        }
        7 => Ask::Compact(1 + random.index(5) as i64),
        8 => Ask::Range(all, 0),
        _ => Ask::Range(Query { range: Range { start: key, end: End::Single }, ..all }, 0),
    }
}

/// A correct history that is full of what [`draft`] seldom combines: writes that may change nothing, reads of
/// their keys, and compactions of revisions that nobody made.
pub(crate) fn leased_draft(random: &mut Random, operations: usize) -> Draft {
    let (keys, values) = names(&mut Builder::new());
    let mut store = Store::new();
    let mut asked = Vec::new();
    let mut made = Vec::new();

    for place in 0..operations as i64 {
        let call = 10 * place;
        let ask = if place == 0 { Ask::Grant(GRANTED) } else { leased_ask(random, &keys, &values) };
        let reply = store.run(&ask);
        let is_lost = place > 0 && random.chance(10);
        made.resize(store.revision as usize + 1, call);
        asked.push(Asked { call, end: call + 5, ask, reply: if is_lost { Reply::Unknown } else { reply } });
    }
    let watched = Vec::from_iter(random.chance(60).then(|| watch(random, &store, &keys[..2], &made)));
    Draft { asked, watched }
}

fn watch(random: &mut Random, store: &Store, keys: &[Key], made: &[i64]) -> Watched {
    let range = query(random, keys).range;
    let from = random.index(4) as i64;
    let last = store.revision - random.index(2) as i64;
    let mut messages: Vec<(Response, Vec<Event>)> = Vec::new();
    let mut time = 0;
    for revision in from.max(2)..=last {
        let events: Vec<Event> = store
            .events
            .iter()
            .filter(|event| event.revision == revision && range.has(event.key))
            .copied()
            .collect();
        time = (made[revision as usize] + random.index(20) as i64).max(time);
        let response = Response { events: 0, progress: false, revision, time };
        if !events.is_empty() {
            match messages.last_mut() {
                Some((last, own)) if random.chance(30) && !last.progress => {
                    own.extend(events);
                    last.time = time;
                }
                _ => messages.push((response, events)),
            }
        }
        if random.chance(20) {
            messages.push((Response { progress: true, ..response }, Vec::new()));
        }
    }
    if random.chance(50) {
        messages.iter_mut().flat_map(|message| &mut message.1).for_each(|event| event.previous = None);
    }
    Watched { range, from, messages }
}
