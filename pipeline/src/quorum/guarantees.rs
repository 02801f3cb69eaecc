//! What the clients of a replicated register get. The quorum crate chooses the replicas; this makes histories of them, and has the
//! engine confirm each violation.

use crate::pipeline::{Pipeline, Question};
use serde_json::{Value, json};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_quorum::{Check, QuorumSystem, ReplicaSet, StaleRead, stale_reads};
use tribunal_report::VerdictKind;
use tribunal_report::quorum::clients::{Clients, Counterexample, Guarantee, GuaranteeStatus};

const GUARANTEES: [Guarantee; 4] = [
    Guarantee { model: Model::READ_YOUR_WRITES, write_back: false },
    Guarantee { model: Model::MONOTONIC_READS, write_back: false },
    Guarantee { model: Model::Linearizable, write_back: false },
    Guarantee { model: Model::Linearizable, write_back: true },
];

const WITNESSES: &str = "it depends on what a read does if only witnesses know of the newest write";
const UNCONFIRMED: &str = "a fault in tribunal itself, please report it: a counterexample was not confirmed";

/// The guarantees of a system. `read_write` says whether its read quorums meet its write quorums.
pub(super) fn of(system: &QuorumSystem, read_write: &Check, limits: &tribunal_quorum::Limits) -> Clients {
    if system.replicas().iter().any(|replica| !replica.data) {
        return unknown(WITNESSES);
    }

    let examples = match stale_reads(system, read_write.witness.as_ref(), limits) {
        Ok(examples) => examples,
        Err(stopped) => return unknown(&stopped.to_string()),
    };
    let Some(counterexamples) = examples.iter().map(|example| confirmed(system, example)).collect() else {
        return unknown(UNCONFIRMED);
    };

    let status = |guarantee: Guarantee| {
        let shortest = examples.iter().find(|example| violates(example, guarantee));
        match (shortest, read_write.exact) {
            (Some(example), _) => GuaranteeStatus::Fails(operations(system, example, guarantee.write_back)),
            (None, Err(stopped)) if guarantee.model != Model::MONOTONIC_READS => {
                GuaranteeStatus::Unknown(stopped.to_string())
            }
            (None, _) => GuaranteeStatus::Holds,
        }
    };
    Clients { guarantees: GUARANTEES.map(|guarantee| (guarantee, status(guarantee))).into(), counterexamples }
}

fn unknown(reason: &str) -> Clients {
    let guarantees = GUARANTEES.map(|guarantee| (guarantee, GuaranteeStatus::Unknown(reason.to_owned())));
    Clients { guarantees: guarantees.into(), counterexamples: Vec::new() }
}

fn violates(example: &StaleRead, guarantee: Guarantee) -> bool {
    if guarantee.write_back || guarantee.model == Model::READ_YOUR_WRITES {
        example.is_after_write()
    } else {
        guarantee.model == Model::Linearizable || example.earlier_read.is_some()
    }
}

/// The history of an example in the native format: the write, and then the reads.
fn operations(system: &QuorumSystem, example: &StaleRead, write_back: bool) -> Vec<Value> {
    let operation = |process: &str, f: &str, value: Option<u8>, [start, end]: [u8; 2], at: &ReplicaSet| {
        json!({
            "process": process,
            "f": f,
            "key": "x",
            "value": value,
            "start": start,
            "end": end,
            "replicas": system.names(at),
        })
    };

    // A client that reads after its own write also shows that read-your-writes fails.
    let (write, reader, mut time) = if example.is_after_write() {
        (operation("client", "write", Some(1), [1, 2], &example.stored), "client", 3)
    } else {
        let quorum = example.stored.iter().chain(example.late.iter()).collect();
        let mut write = operation("writer", "write", Some(1), [1, 6], &quorum);
        write["reached_late"] = json!(system.names(&example.late));
        (write, "reader", 2)
    };

    let mut operations = vec![write];
    let earlier = example.earlier_read.iter().map(|quorum| (Some(1), quorum));
    for (value, quorum) in earlier.chain([(None, &example.read)]) {
        let mut read = operation(reader, "read", value, [time, time + 1], quorum);
        if write_back {
            read["written_back_to"] = json!(system.names(&example.stored));
        }

        operations.push(read);
        time += 2;
    }
    operations
}

/// Checks an example as `tribunal check` would. `None` if it satisfies a model that it should violate.
fn confirmed(system: &QuorumSystem, example: &StaleRead) -> Option<Counterexample> {
    let violated = Vec::from_iter(GUARANTEES.into_iter().filter(|&guarantee| violates(example, guarantee)));
    let models = Vec::from_iter(violated.iter().map(|guarantee| guarantee.model));
    let lines = Vec::from_iter(operations(system, example, false).iter().map(Value::to_string));

    let pipeline = Pipeline::new(Question::of_models(&models));
    let report = pipeline.bytes(lines.join("\n").as_bytes(), "quorum.jsonl", &Limits::default()).pop()?;
    if report.results.iter().any(|result| result.status.kind() != VerdictKind::Violated) {
        return None;
    }

    // Some models are violated by a part of the history, and the picture must show all of it.
    let explanations = report.results.into_iter().filter_map(|result| result.explanation);
    let explanation = explanations.max_by_key(|explanation| explanation.operations.len())?;
    Some(Counterexample::new(system, example, violated, report.history?, explanation))
}
