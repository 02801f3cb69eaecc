//! The store keeps the session guarantees across timeouts, unless its clients lose their tokens.

use tribunal::record::Outcome;
use tribunal::report::Verdict;
use tribunal::{Check, Model, Report};
use tribunal_example_simulation::{CLIENTS, Reconnect, Run, Store, simulate};

const SEEDS: u64 = 30;

fn check(run: &Run, model: Model) -> Report {
    Check::new(model).calls(&run.calls, &Store::new())
}

fn is_violated(report: &Report) -> bool {
    report.results().any(|result| result.verdict() == Verdict::Violated)
}

#[test]
fn tokens_give_all_session_guarantees() {
    for seed in 0..SEEDS {
        let run = simulate(seed, Reconnect::KeepsToken);

        assert!(run.calls.iter().any(|call| call.outcome == Outcome::Info), "seed {seed} has no timeout");
        check(&run, Model::CLIENT_CENTRIC).assert_ok();
    }
}

#[test]
fn a_lost_token_is_caught_in_most_runs() {
    for model in [Model::READ_YOUR_WRITES, Model::MONOTONIC_READS, Model::CLIENT_CENTRIC] {
        let runs = (0..SEEDS).map(|seed| simulate(seed, Reconnect::LosesToken));
        let caught = runs.filter(|run| is_violated(&check(run, model))).count() as u64;

        assert!(caught > SEEDS / 2, "{model}: caught in {caught} of {SEEDS} runs");
    }
}

#[test]
fn the_report_leads_back_to_the_requests() {
    let run = simulate(0, Reconnect::LosesToken);
    let report = check(&run, Model::READ_YOUR_WRITES);
    let explanation = report.results().find_map(|result| result.explanation()).expect("a violation");

    for id in explanation.operations() {
        let call = &run.calls[id.index()];
        let request = run.requests[id];
        assert_eq!(run.calls.name(call.process), Some(CLIENTS[request.client]));
        assert_eq!(call.start, request.time);
    }

    let id = explanation.wrong()[0];
    let stale = run.requests[&id];
    assert_eq!(stale.value, None, "a read is wrong: {report}");
    assert!(explanation.summary().contains(CLIENTS[stale.client]), "{report}");

    // The trace has the cause: this client had sent a newer token before.
    let mut earlier = run.requests.range(..id).map(|(_, request)| request);
    assert!(earlier.any(|request| request.client == stale.client && request.token > stale.token), "{report}");
}

#[test]
fn a_seed_repeats_its_run() {
    assert_eq!(simulate(1, Reconnect::KeepsToken).calls, simulate(1, Reconnect::KeepsToken).calls);
}
