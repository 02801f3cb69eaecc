//! Values that repeat, such as whether a row matches a condition. The sources of reads are open, but the search must stay short.

use tribunal_transactions::engine::{IsolationDecision, Limits, Trial};
use tribunal_transactions::history::{Builder, History, NIL, TransactionOutcome};
use tribunal_transactions::level::Level;

const KEYS: u32 = 6;

/// What each key holds, and since when.
type Store = Vec<(u64, i64)>;

/// Transactions of a store with snapshots, in which the first writer of a key wins. Each reads three keys and writes one of two
/// values to one key.
fn snapshots(transactions: usize, sessions: u32, mut seed: u64) -> History {
    let mut random = |bound: u32| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (seed >> 33) as u32 % bound
    };
    let mut held = vec![(NIL, 0_i64); KEYS as usize];
    // When each session's transaction began, and what the store held then.
    let mut running: Vec<Option<(i64, Store)>> = vec![None; sessions as usize];
    let (mut builder, mut now, mut count) = (Builder::new(), 0, 0);
    while count < transactions {
        now += 1;
        let session = random(sessions);
        let Some((begun, snapshot)) = running[session as usize].take() else {
            running[session as usize] = Some((now, held.clone()));
            continue;
        };
        let (key, value): (u32, u64) = (random(KEYS), random(2).into());
        let is_first = held[key as usize].1 < begun;
        let outcome = if is_first { TransactionOutcome::Committed } else { TransactionOutcome::Aborted };
        builder.begin(session, outcome, Some((begun, now)));
        for _ in 0..3 {
            let key = random(KEYS);
            builder.read(key, snapshot[key as usize].0);
        }
        builder.write(key, value);
        if is_first {
            held[key as usize] = (value, now);
        }
        count += 1;
    }
    builder.finish().expect("it is a history")
}

#[test]
fn snapshots_of_few_values_are_soon_explained() {
    for seed in 0..20 {
        for sessions in [1, 4, 10] {
            let history = snapshots(400, sessions, seed);
            let trial = Trial::new(&history).expect("nothing is appended");
            let level = Level::from_name("snapshot-isolation").expect("a level");
            let work = Some(2_000 * history.len() as u64);
            let found = trial.judge(level, Limits { work, ..Limits::default() });
            assert!(
                matches!(found, IsolationDecision::Consistent(_)),
                "{sessions} sessions, seed {seed}: {found:?}"
            );
        }
    }
}
