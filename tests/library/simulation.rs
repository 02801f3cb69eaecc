//! Histories of a simulated object that is linearizable, unless a result is falsified.

use tribunal::Outcome;
use tribunal::record::Call;
use tribunal::spec::SequentialSpec;

#[derive(Clone, Copy)]
pub(crate) struct Shape {
    pub(crate) clients: usize,
    /// The fraction of unknown outcomes.
    pub(crate) unknown: f64,
    /// One result is replaced by a random one.
    pub(crate) wrong: bool,
}

/// Each operation takes effect at a random moment of its interval, with the first of `results` that is legal. Times are coarse, so
/// some intervals touch.
pub(crate) fn simulate<S: SequentialSpec>(
    spec: &S,
    operations: Vec<S::Op>,
    results: &[S::Ret],
    shape: Shape,
    seed: u64,
) -> Vec<Call<S::Op, S::Ret>> {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut clients: Vec<(i64, u64)> = (0..shape.clients as u64).map(|process| (0, process)).collect();
    let mut calls = Vec::new();
    for op in operations {
        let client = clients.iter_mut().min().unwrap();
        let (start, process) = *client;
        let end = start + random.i64(1..12);
        let outcome = if random.f64() < shape.unknown { Outcome::Info } else { Outcome::Ok };

        *client = (
            end + random.i64(0..3),
            if outcome == Outcome::Ok { process } else { process + shape.clients as u64 },
        );
        calls.push((
            random.i64(100 * start + 1..100 * end),
            Call { process, op, ret: None, outcome, start, end },
        ));
    }
    calls.sort_by_key(|call| call.0);

    let mut state = spec.initial();
    for (_, call) in &mut calls {
        let after = |ret: &S::Ret| {
            let mut next = Vec::new();
            spec.step(&state, &call.op, Some(ret), &mut next);
            Some((ret.clone(), next.pop()?))
        };
        let (ret, after) = results.iter().find_map(after).expect("some result is legal");
        if call.outcome == Outcome::Ok || random.bool() {
            state = after;
        }
        call.ret = (call.outcome == Outcome::Ok).then_some(ret);
    }

    let mut calls: Vec<_> = calls.into_iter().map(|call| call.1).collect();
    if shape.wrong {
        let wrong = random.usize(..calls.len());
        calls[wrong].ret.iter_mut().for_each(|ret| *ret = results[random.usize(..results.len())].clone());
    }
    calls.sort_by_key(|call| call.start);
    calls
}
