//! Clients that each lag behind a linearizable store by their own delay. That keeps only sequential consistency.

use super::case::Temporary;
use serde_json::json;
use tribunal_checker::history::{History, OpId, Outcome};

/// The longest delay, in invocations and responses.
const LAG: i64 = 80;

/// A history of reads and writes of integers, in the order of the delayed invocations.
pub(crate) fn skewed(history: &History) -> Temporary {
    let mut random = fastrand::Rng::with_seed(1);
    let delays: Vec<i64> = (0..history.process_count()).map(|_| random.i64(0..=LAG)).collect();
    let delay = |op: OpId| delays[history.process(op).index()];

    let mut ops: Vec<OpId> = history.ops().collect();
    ops.sort_by_key(|&op| history.start(op) + delay(op));

    Temporary::new("jsonl", |out| {
        for op in ops {
            let step = history.micro(op);
            let ending = match history.outcome(op) {
                Outcome::Ok => format!(r#""end":{}"#, history.end(op) + delay(op)),
                _ => r#""outcome":"info""#.into(),
            };
            let written = writeln!(
                out,
                r#"{{"process":{},"f":"{}","key":{},"value":{},"start":{},{ending}}}"#,
                history.process(op).index(),
                step.function.name(),
                step.key().expect("a register").index(),
                json!(step.value.as_small_int()),
                history.start(op) + delay(op),
            );
            written.expect("room for a temporary file");
        }
    })
}
