//! Small random histories in which many levels hold and many do not.

pub(crate) use tribunal_tiers::Random;
use tribunal_transactions::history::{Builder, History, NIL, TransactionOutcome};

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Register,
    List,
    Counter,
}

#[derive(Clone, Copy)]
enum Op {
    Read,
    Cursor,
    Write(u64),
}

/// A history of at most `most` transactions, which committed in a hidden order. Most reads follow that order, some return an
/// older value, and a few return anything.
pub(crate) fn history(random: &mut Random, most: usize) -> History {
    let (count, keys, sessions) = (2 + random.index(most - 1), 1 + random.index(3), 1 + random.index(3));
    let counts = random.chance(15);
    let kind = |random: &mut Random| match random.index(20) {
        0..=6 => Kind::List,
        7..=13 if counts => Kind::Counter,
        _ => Kind::Register,
    };
    let kinds: Vec<Kind> = (0..keys).map(|_| kind(random)).collect();
    let looks = random.chance(15);
    let (timed, repeated) = (random.chance(60), random.chance(35));
    let (cursors, honest) = (random.chance(20), 60 + random.below(40));
    let mut value = 0;
    let mut transactions = Vec::new();
    let mut closed = vec![false; sessions];
    for _ in 0..count {
        let open: Vec<usize> = (0..sessions).filter(|&session| !closed[session]).collect();
        let Some(&session) = open.get(random.index(open.len().max(1))) else { break };
        let outcome = match random.index(12) {
            0 => TransactionOutcome::Aborted,
            1 | 2 => TransactionOutcome::Unknown,
            _ => TransactionOutcome::Committed,
        };
        closed[session] |= outcome == TransactionOutcome::Unknown;
        let ops: Vec<(usize, Op)> = (0..1 + random.index(4))
            .map(|_| {
                let key = random.index(keys);
                value += 1;
                let written = match kinds[key] {
                    Kind::Counter => 1 + random.index(3) as u64,
                    Kind::Register if repeated => 1 + random.index(2) as u64,
                    _ => value,
                };
                let is_register = kinds[key] == Kind::Register;
                let read = if cursors && is_register && random.chance(50) { Op::Cursor } else { Op::Read };
                (key, if random.chance(50) { read } else { Op::Write(written) })
            })
            .collect();
        transactions.push((session, outcome, ops));
    }
    let mut hidden: Vec<usize> = (0..transactions.len()).collect();
    for at in 1..hidden.len() {
        // Not far from the order of the sessions.
        if random.chance(40) {
            hidden.swap(at, at - 1);
        }
    }
    let mut builder = Builder::new();
    // The initial values of some counters were not recorded.
    let beginnings: Vec<u64> =
        kinds.iter().map(|kind| if *kind == Kind::Counter && random.chance(50) { 7 } else { 0 }).collect();
    for (key, _) in (0..).zip(&beginnings).filter(|(_, beginning)| **beginning > 0) {
        builder.unrecorded(key);
    }
    let mut free = vec![0; sessions];
    for (at, (session, outcome, ops)) in transactions.iter().enumerate() {
        let place = hidden.iter().position(|&other| other == at).unwrap();
        let start = (place as i64 * 4 - random.index(8) as i64).max(free[*session]);
        let end = start.max(place as i64 * 4) + random.index(8) as i64;
        free[*session] = end + random.index(2) as i64;
        builder.begin(*session as u32, *outcome, timed.then_some((start, end)));
        for (now, &(key, op)) in ops.iter().enumerate() {
            // What others had written up to some moment.
            let until = if random.chance(honest) { place } else { random.index(hidden.len() + 1) };
            let before = hidden[..until].iter().filter(|&&other| other != at);
            let committed = before
                .filter(|&&other| transactions[other].1 != TransactionOutcome::Aborted || random.chance(5));
            let written = |ops: &[(usize, Op)]| -> Vec<u64> {
                let own = ops.iter().filter(|(of, _)| *of == key);
                own.filter_map(|&(_, op)| if let Op::Write(value) = op { Some(value) } else { None })
                    .collect()
            };
            let mut seen: Vec<u64> = committed.flat_map(|&other| written(&transactions[other].2)).collect();
            if random.chance(98) {
                seen.extend(written(&ops[..now]));
            }
            let key = key as u32;
            let fresh = !ops[..now].iter().any(|&(of, op)| of == key as usize && matches!(op, Op::Write(_)));
            match (op, kinds[key as usize]) {
                (Op::Write(value), Kind::List) => builder.append(key, value),
                (Op::Write(value), Kind::Counter) => builder.add(key, value as i64 - 1),
                (Op::Write(value), Kind::Register) => builder.write(key, value),
                (_, Kind::List) => {
                    if random.chance(3) {
                        seen.pop();
                    }
                    builder.read_list(key, &seen);
                }
                (_, Kind::Counter) => {
                    let sum: u64 = seen.iter().map(|value| value - 1).sum();
                    builder.read(key, beginnings[key as usize] + sum);
                }
                _ if looks && seen.is_empty() && fresh => builder.miss(key, NIL),
                (Op::Read, _) => builder.read(key, seen.last().copied().unwrap_or(NIL)),
                (Op::Cursor, _) => builder.read_by_cursor(key, seen.last().copied().unwrap_or(NIL)),
            }
        }
    }
    if random.chance(10) {
        let key = random.index(keys);
        let wrote = |at: &&usize| {
            transactions[**at].2.iter().any(|&(of, op)| of == key && matches!(op, Op::Write(_)))
        };
        let order: Vec<u32> = hidden.iter().filter(wrote).map(|&at| at as u32).collect();
        if kinds[key] != Kind::Counter {
            builder.versions(key as u32, &order);
        }
    }
    builder.finish().unwrap()
}
