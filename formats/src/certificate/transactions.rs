//! Evidence about isolation levels.
//!
//! `{"commit_order":[ids],"reads_from":[[reader,position,source],…]}` shows that a level holds; `null` is the initial version. A
//! violation names its `anomaly` and the weakest `level` that it refutes: a `read`, a `cycle` of orders (`wr`, `ww`, `rw`,
//! `session`, `real-time`), or a `core` of transactions.

use super::CertificateError;
use crate::value::parse_value;
use serde::Deserialize;
use serde_json::value::RawValue;
use tribunal_history::evidence::json::PLAIN;
use tribunal_history::evidence::{Certificate, Refutation, Witness};
use tribunal_history::history::{Datum, History};
use tribunal_history::isolation::{
    Anomaly, Because, KeyNumbers, Level, Proof, ReadFrom, Refuted, Step, Violation, Why, Witness as Order,
    Witnessed, has_key,
};

#[derive(Deserialize)]
struct RawWitness {
    commit_order: Vec<u32>,
    #[serde(default)]
    reads_from: Vec<(u32, u32, Option<u32>)>,
}

#[derive(Deserialize)]
struct RawRefutation<'a> {
    kind: String,
    anomaly: String,
    level: String,
    #[serde(borrow)]
    key: Option<&'a RawValue>,
    read: Option<u32>,
    #[serde(default)]
    position: u32,
    #[serde(default)]
    with: Vec<u32>,
    #[serde(borrow, default)]
    edges: Vec<RawStep<'a>>,
    #[serde(default)]
    operations: Vec<u32>,
    #[serde(default)]
    exhausted: bool,
}

#[derive(Deserialize)]
struct RawStep<'a> {
    from: u32,
    to: u32,
    why: String,
    #[serde(borrow)]
    key: Option<&'a RawValue>,
    #[serde(borrow)]
    because: Option<RawBecause<'a>>,
}

#[derive(Deserialize)]
struct RawBecause<'a> {
    rule: String,
    #[serde(default)]
    read: u32,
    #[serde(default)]
    position: u32,
    #[serde(borrow, default)]
    way: Vec<RawStep<'a>>,
}

/// Reads a certificate about transactions. Returns `None` if the text is not one.
pub(super) fn read(history: &History, json: &str) -> Option<Result<Certificate, CertificateError>> {
    let known = |op: u32| {
        let operations = history.len();
        if (op as usize) < operations {
            Ok(())
        } else {
            Err(CertificateError::NoOperation { op, operations })
        }
    };
    if json.contains("\"commit_order\"") {
        let raw: RawWitness = serde_json::from_str(json).ok()?;
        let reads = raw.reads_from.iter().flat_map(|&(reader, _, source)| [Some(reader), source]).flatten();
        if let Err(error) = raw.commit_order.iter().copied().chain(reads).try_for_each(known) {
            return Some(Err(error));
        }
        let from = |(reader, position, source)| ReadFrom { reader, position, source };
        let order = Order {
            commit_order: raw.commit_order,
            reads_from: raw.reads_from.into_iter().map(from).collect(),
        };
        return Some(Ok(Certificate::Witness(Witness::Transactions(Witnessed(order)))));
    }
    if !json.contains("\"anomaly\"") {
        return None;
    }
    let raw: RawRefutation<'_> = serde_json::from_str(json).ok()?;
    Some(refutation(history, &raw).and_then(|refuted| {
        refuted.operations().into_iter().try_for_each(|op| known(op.0))?;
        Ok(Certificate::Refutation(Refutation::Transactions(refuted)))
    }))
}

fn refutation(history: &History, raw: &RawRefutation<'_>) -> Result<Refuted, CertificateError> {
    let unknown = || CertificateError::Kind(format!("{} ({}, {})", raw.kind, raw.anomaly, raw.level));
    let anomaly =
        Anomaly::ALL.iter().copied().find(|anomaly| anomaly.name() == raw.anomaly).ok_or_else(unknown)?;
    let level = Level::from_name(&raw.level).ok_or_else(unknown)?;
    let missing = |field| CertificateError::Missing { kind: raw.kind.clone(), field };
    let proof = match raw.kind.as_str() {
        "read" => Proof::Read {
            reader: raw.read.ok_or_else(|| missing("read"))?,
            position: raw.position,
            with: raw.with.clone(),
        },
        "cycle" => Proof::Cycle(read_steps(history, &raw.edges)?),
        "core" => Proof::Core { transactions: raw.operations.clone(), exhausted: raw.exhausted },
        _ => return Err(unknown()),
    };
    let key = raw.key.map(|key| find(history, key)).transpose()?;
    Ok(Refuted(Box::new(Violation { anomaly, level, key, proof })))
}

fn read_steps(history: &History, raw: &[RawStep<'_>]) -> Result<Vec<Step>, CertificateError> {
    raw.iter()
        .map(|step| {
            let all = [Why::Reads, Why::Version, Why::Replaces, Why::Session, Why::RealTime];
            let why = all.into_iter().find(|why| why.name() == step.why);
            let because = match &step.because {
                None => None,
                Some(RawBecause { rule, read, position, way }) if rule == "overwritten" => {
                    Some(Because::Overwritten {
                        reader: *read,
                        position: *position,
                        way: read_steps(history, way)?,
                    })
                }
                Some(RawBecause { rule, way, .. }) if rule == "way" => {
                    Some(Because::Way(read_steps(history, way)?))
                }
                Some(RawBecause { rule, .. }) => {
                    let plain = PLAIN.iter().find(|(name, _)| name == rule);
                    Some(plain.ok_or_else(|| CertificateError::Reason(rule.clone()))?.1.clone())
                }
            };
            Ok(Step {
                from: step.from,
                to: step.to,
                why: why.ok_or_else(|| CertificateError::Reason(step.why.clone()))?,
                key: step.key.map(|key| find(history, key)).transpose()?,
                because,
            })
        })
        .collect()
}

/// A key by its number.
fn find(history: &History, raw: &RawValue) -> Result<u32, CertificateError> {
    let missing = || CertificateError::NoName { what: "key", name: raw.get().to_owned() };
    match parse_value(raw.get()) {
        Some(Datum::Int(number)) => {
            let number = u32::try_from(number).map_err(|_| missing())?;
            // Elements of sets and rows of tables are numbered after the history's keys. The verifier translates earlier numbers.
            let had_key = || KeyNumbers::of(history).iter().any(|keys| keys.today(number).is_some());
            if has_key(history, number) || had_key() { Ok(number) } else { Err(missing()) }
        }
        _ => Err(missing()),
    }
}
