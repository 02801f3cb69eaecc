//! Certificates from JSON.

use super::CertificateError;
use crate::value::parse_value;
use serde::Deserialize;
use serde_json::value::RawValue;
use tribunal_history::evidence::{
    Assumption, Branch, Certificate, Edge, OneStep, ReadsFrom, Recovery, Refutation, Staleness, UpdateOrder,
    View, Visibility, Why, Witness, rules,
};
use tribunal_history::history::{History, OpId, Value};
use tribunal_history::model::{Model, clocks};
use tribunal_protocols::{Promise, Violation};

/// All fields of all kinds.
#[derive(Deserialize)]
struct Raw<'a> {
    view: Option<Vec<u32>>,
    crashes: Option<Vec<(usize, usize)>>,
    #[serde(borrow)]
    views: Option<Vec<RawView<'a>>>,
    timeline: Option<Vec<u32>>,
    #[serde(borrow)]
    windows: Option<Vec<RawView<'a>>>,
    k: Option<u32>,
    delta: Option<u64>,
    reads_from: Option<Vec<(u32, Option<u32>)>>,
    #[serde(borrow)]
    arbitration: Option<&'a RawValue>,
    sync_order: Option<Vec<u32>>,
    final_reads: Option<Vec<u32>>,
    visibility: Option<String>,
    seen: Option<Vec<(OpId, OpId)>>,
    update_orders: Option<Vec<UpdateOrder>>,
    logs: Option<bool>,
    omitted: Option<bool>,
    kind: Option<String>,
    #[serde(borrow)]
    edges: Option<Vec<RawEdge<'a>>>,
    #[serde(borrow, default)]
    lemmas: Vec<RawEdge<'a>>,
    #[serde(borrow)]
    cases: Option<Vec<RawBranch<'a>>>,
    read: Option<u32>,
    #[serde(default)]
    with: Vec<u32>,
    operations: Option<Vec<u32>>,
    #[serde(default)]
    pending: Vec<u32>,
    stuck: Option<u32>,
    #[serde(default)]
    longest: Vec<u32>,
    #[serde(default)]
    exhausted: bool,
    #[serde(default)]
    revision: i64,
    #[serde(default)]
    text: String,
    promise: Option<String>,
    events: Option<Vec<u32>>,
    clocked: Option<String>,
    #[serde(borrow)]
    encoded: Option<&'a RawValue>,
}

#[derive(Deserialize)]
struct RawView<'a> {
    #[serde(borrow)]
    process: Option<&'a RawValue>,
    #[serde(borrow, default, deserialize_with = "present")]
    key: Option<&'a RawValue>,
    order: Vec<u32>,
}

#[derive(Deserialize)]
struct RawBranch<'a> {
    given: Vec<Assumption>,
    #[serde(borrow)]
    edges: Vec<RawEdge<'a>>,
    #[serde(borrow, default)]
    lemmas: Vec<RawEdge<'a>>,
}

#[derive(Deserialize)]
struct RawEdge<'a> {
    from: u32,
    to: u32,
    why: String,
    #[serde(borrow, default)]
    because: Vec<&'a RawValue>,
}

/// A field that is present, even if it is `null`, which is the name of the anonymous key.
fn present<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<&'de RawValue>, D::Error> {
    Deserialize::deserialize(deserializer).map(Some)
}

/// Reads a certificate for `history`.
///
/// # Errors
/// If the text is not a JSON object of a known shape, or names something that the history does not have.
pub fn read(history: &History, json: &str) -> Result<Certificate, CertificateError> {
    if let Some(found) = super::transactions::read(history, json) {
        return found;
    }
    let raw: Raw<'_> = serde_json::from_str(json)?;
    if let Some((model, inner)) = raw.clocked.as_deref().and_then(Model::from_name).zip(raw.encoded) {
        let (encoded, _) = clocks::encode(history, model).ok_or(CertificateError::Shape)?;
        return Ok(match read(&encoded, inner.get())? {
            Certificate::Witness(witness) => {
                Certificate::Witness(Witness::Clocked { model, encoded: Box::new(witness) })
            }
            Certificate::Refutation(refutation) => {
                Certificate::Refutation(refutation.clocked(history, model))
            }
        });
    }
    let reader = Reader { history };
    match &raw.kind {
        Some(kind) => reader.refutation(kind, &raw).map(Certificate::Refutation),
        None => reader.witness(raw).map(Certificate::Witness),
    }
}

struct Reader<'a> {
    history: &'a History,
}

impl Reader<'_> {
    fn witness(&self, raw: Raw<'_>) -> Result<Witness, CertificateError> {
        if let (Some(model), Some(seen), Some(orders)) = (raw.visibility, raw.seen, raw.update_orders) {
            let model = Model::from_name(&model).ok_or(CertificateError::Shape)?;
            return Ok(Witness::Visibility(Visibility { model, seen, orders }));
        }
        let reads_from = raw.reads_from.map(|pairs| self.reads_from(pairs)).transpose()?;
        let views = raw.views.map(|views| self.views(&views)).transpose()?;
        if let (Some(order), Some(windows), Some(reads_from)) = (&raw.timeline, &raw.windows, &reads_from) {
            let (order, views) = (self.ops(order)?, self.views(windows)?);
            return Ok(Witness::Windows { order, views, reads_from: reads_from.clone() });
        }
        let bound = raw.k.map(Staleness::Versions).or(raw.delta.map(Staleness::Time));
        if let (Some(bound), Some(views)) = (bound, &views) {
            return Ok(Witness::Stale { views: views.clone(), bound });
        }
        if let (Some(view), Some(crashes)) = (&raw.view, &raw.crashes) {
            let crashes = crashes.iter().map(|&(after, back_to)| Recovery { after, back_to });
            return Ok(Witness::Recovered { view: self.ops(view)?, crashes: crashes.collect() });
        }
        Ok(match (raw.view, views, raw.sync_order, reads_from, raw.arbitration, raw.final_reads) {
            (Some(order), ..) => Witness::View(self.ops(&order)?),
            (_, Some(views), _, Some(reads_from), ..) => Witness::Causal { views, reads_from },
            (_, Some(views), ..) => Witness::Views(views),
            (.., Some(sync_order), Some(reads_from), Some(arbitration), _) => {
                let lists: Vec<Vec<u32>> = serde_json::from_str(arbitration.get())?;
                let arbitration = lists.iter().map(|ids| self.ops(ids)).collect::<Result<_, _>>()?;
                Witness::Synchronised { sync_order: self.ops(&sync_order)?, reads_from, arbitration }
            }
            (_, _, None, Some(reads_from), Some(arbitration), _) => {
                let arbitration: Vec<u32> = serde_json::from_str(arbitration.get())?;
                Witness::Arbitrated { reads_from, arbitration: self.ops(&arbitration)? }
            }
            (_, _, None, Some(reads_from), ..) => Witness::ReadsFrom(reads_from),
            (.., Some(reads)) => Witness::FinalReads(self.ops(&reads)?),
            _ if raw.logs == Some(true) => Witness::Logs,
            _ if raw.omitted == Some(true) => Witness::Omitted,
            _ => return Err(CertificateError::Shape),
        })
    }

    fn refutation(&self, kind: &str, raw: &Raw<'_>) -> Result<Refutation, CertificateError> {
        let missing = |field| CertificateError::Missing { kind: kind.to_owned(), field };
        match kind {
            "cycle" => {
                let edges = self.edges(raw.edges.as_ref().ok_or_else(|| missing("edges"))?)?;
                Ok(Refutation::Cycle { edges, lemmas: self.edges(&raw.lemmas)? })
            }
            "cases" => {
                let branches = raw.cases.as_ref().ok_or_else(|| missing("cases"))?;
                branches.iter().map(|raw| self.branch(raw)).collect::<Result<_, _>>().map(Refutation::Cases)
            }
            "core" => Ok(Refutation::Core {
                operations: self.ops(raw.operations.as_ref().ok_or_else(|| missing("operations"))?)?,
                pending: self.ops(&raw.pending)?,
                stuck: raw.stuck.map(|stuck| self.op(stuck)).transpose()?,
                longest: self.ops(&raw.longest)?,
                exhausted: raw.exhausted,
            }),
            "promise" => {
                let promise =
                    raw.promise.as_deref().and_then(Promise::from_name).ok_or_else(|| missing("promise"))?;
                let events = raw.events.clone().ok_or_else(|| missing("events"))?;
                let operations = self.history.ops_of_events(&events);
                Ok(Refutation::Promise {
                    violation: Violation { promise, events, text: raw.text.clone() },
                    operations,
                })
            }
            "versions" => Ok(Refutation::Versions {
                operations: self.ops(raw.operations.as_ref().ok_or_else(|| missing("operations"))?)?,
                revision: raw.revision,
                text: raw.text.as_str().into(),
            }),
            name => {
                let rule = OneStep::ALL.iter().copied().find(|step| step.name() == name);
                let step = rule.ok_or_else(|| CertificateError::Kind(kind.to_owned()))?;
                let read = self.op(raw.read.ok_or_else(|| missing("read"))?)?;
                Ok(Refutation::OneStep { kind: step, read, with: self.ops(&raw.with)? })
            }
        }
    }

    fn branch(&self, raw: &RawBranch<'_>) -> Result<Branch, CertificateError> {
        for op in raw.given.iter().flat_map(|assumption| assumption.named()) {
            self.op(op.0)?;
        }
        Ok(Branch {
            given: raw.given.clone(),
            edges: self.edges(&raw.edges)?,
            lemmas: self.edges(&raw.lemmas)?,
        })
    }

    fn edges(&self, raw: &[RawEdge<'_>]) -> Result<Vec<Edge>, CertificateError> {
        raw.iter().map(|edge| self.edge(edge)).collect()
    }

    fn edge(&self, raw: &RawEdge<'_>) -> Result<Edge, CertificateError> {
        let why = match raw.why.as_str() {
            "program-order" => Why::ProgramOrder,
            "real-time" => Why::RealTime,
            "reads-from" => Why::ReadsFrom,
            "sync" => Why::Sync,
            "derived" => {
                let (rule, ops) =
                    raw.because.split_first().ok_or_else(|| CertificateError::Reason(raw.why.clone()))?;
                let name: String = serde_json::from_str(rule.get())?;
                let rule = rules::ALL.iter().copied().find(|&rule| rule == name);
                let rule = rule.ok_or(CertificateError::Rule(name))?;
                let because = ops
                    .iter()
                    .map(|op| self.op(serde_json::from_str(op.get())?))
                    .collect::<Result<_, _>>()?;
                Why::Derived { rule, because }
            }
            _ => return Err(CertificateError::Reason(raw.why.clone())),
        };
        Ok(Edge { from: self.op(raw.from)?, to: self.op(raw.to)?, why })
    }

    fn views(&self, raw: &[RawView<'_>]) -> Result<Vec<View>, CertificateError> {
        raw.iter()
            .map(|view| {
                let process = view.process.map(|name| {
                    self.name(name).and_then(|name| self.history.find_process(name)).ok_or_else(|| {
                        CertificateError::NoName { what: "process", name: name.get().to_owned() }
                    })
                });
                let key = view.key.map(|name| {
                    self.name(name)
                        .and_then(|name| self.history.find_key(name))
                        .ok_or_else(|| CertificateError::NoName { what: "key", name: name.get().to_owned() })
                });
                Ok(View {
                    process: process.transpose()?,
                    key: key.transpose()?,
                    order: self.ops(&view.order)?,
                })
            })
            .collect()
    }

    fn name(&self, raw: &RawValue) -> Option<Value> {
        self.history.values().find(&parse_value(raw.get())?)
    }

    fn reads_from(&self, pairs: Vec<(u32, Option<u32>)>) -> Result<ReadsFrom, CertificateError> {
        pairs
            .into_iter()
            .map(|(read, write)| Ok((self.op(read)?, write.map(|write| self.op(write)).transpose()?)))
            .collect()
    }

    fn ops(&self, ids: &[u32]) -> Result<Vec<OpId>, CertificateError> {
        ids.iter().map(|&id| self.op(id)).collect()
    }

    fn op(&self, id: u32) -> Result<OpId, CertificateError> {
        let operations = self.history.len();
        if (id as usize) < operations {
            Ok(OpId(id))
        } else {
            Err(CertificateError::NoOperation { op: id, operations })
        }
    }
}
