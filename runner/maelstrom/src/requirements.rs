//! What a test must show besides a consistent history. No consistency model asks that anything happens, or how fast; these do.

use crate::{Ending, Mistake, Summary, Workload};

/// The limits that the user has set on the figures.
#[derive(Clone, Copy, Default, Debug)]
pub struct Gates {
    /// The least fraction of operations that succeed.
    pub availability: Option<f64>,
    /// The most messages between servers for each operation.
    pub messages_per_operation: Option<f64>,
    /// The highest median of the stable latencies, in milliseconds.
    pub median_latency: Option<f64>,
    /// The highest stable latency.
    pub latency: Option<f64>,
}

/// Whether a requirement holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequirementStatus {
    /// It does.
    Met,
    /// It does not, so the test is invalid.
    Missed,
    /// The test has not shown enough to say.
    Unknown,
}

/// One requirement, and what the test showed.
#[derive(Clone, Debug)]
pub struct Requirement {
    /// Its name in results.
    pub name: &'static str,
    /// Whether it holds.
    pub status: RequirementStatus,
    /// Why, in one sentence without its full stop.
    pub text: String,
    /// The operations that show a miss, the wrong one last.
    pub calls: Vec<usize>,
}

impl Requirement {
    fn new(name: &'static str, status: RequirementStatus, text: String) -> Self {
        Self { name, status, text, calls: Vec::new() }
    }

    fn missed(name: &'static str, text: String, calls: &[usize]) -> Self {
        Self { calls: calls.to_vec(), ..Self::new(name, RequirementStatus::Missed, text) }
    }
}

impl Summary {
    /// The gates, and those requirements of the workload that are not met. A test that ended early is only held to the protocol.
    #[must_use]
    pub fn requirements(&self, workload: Workload, gates: Gates) -> Vec<Requirement> {
        let missed = |mistake: &Mistake| {
            let text = format!(
                "{}{}. Maelstrom would read nothing more from this node",
                mistake.text,
                more(mistake.times as usize)
            );
            Requirement::missed("protocol", text, &[])
        };
        let grave = self.mistakes.iter().filter(|mistake| mistake.is_grave);
        let mut all: Vec<Requirement> = grave.map(missed).collect();

        if self.is_complete() {
            all.extend(self.of_workload(workload));
            all.extend(self.of_gates(gates));
        }
        all
    }

    fn first_unsuccessful(&self, function: Option<&str>) -> Option<usize> {
        self.calls
            .iter()
            .position(|call| call.ending != Ending::Ok && function.is_none_or(|name| name == call.function))
    }

    fn of_workload(&self, workload: Workload) -> Vec<Requirement> {
        let mut unmet = Vec::new();
        for (function, (ok, invoked)) in self.functions() {
            let first = self.first_unsuccessful(Some(function));
            if ok == 0 {
                let text = match function {
                    "assign" => format!(
                        "no `list_committed_offsets` succeeded, of {invoked}; Maelstrom does not require that"
                    ),
                    _ => format!("no `{function}` succeeded, of {invoked}"),
                };
                unmet.push(Requirement::missed("progress", text, first.as_slice()));
            } else if ok < invoked && workload == Workload::Echo {
                let text = format!("{} of {invoked} requests got no echo", invoked - ok);
                unmet.push(Requirement::missed("every-echo", text, first.as_slice()));
            }
        }

        if let Some((send, record)) = self.unpolled.first() {
            let text =
                format!("no poll returned {record}, which was acknowledged{}", more(self.unpolled.len()));
            unmet.push(Requirement::missed("every-send-polled", text, &[*send]));
        }
        if let Some(&poll) = self.uncommitted.first() {
            let text = format!(
                "a message was polled, but no `commit_offsets` after such a poll succeeded{}",
                more(self.uncommitted.len())
            );
            unmet.push(Requirement::missed("every-send-committed", text, &[poll]));
        }
        if let Some((element, calls)) = self.lost.first() {
            let [earlier, last] = calls.map(|call| self.calls[call].client);
            let text = format!(
                "the last read, by P{last}, lacks {element}, which P{earlier} had added or read before{}",
                more(self.lost.len())
            );
            unmet.push(Requirement::missed("no-element-lost", text, calls));
        } else if workload.is_set() && self.stable_latencies.is_empty() {
            unmet.push(Requirement::new(
                "no-element-lost",
                RequirementStatus::Unknown,
                "no element was added and then read".into(),
            ));
        }
        if !self.write_cycle.is_empty() {
            let name =
                |&call: &usize| format!("P{} from {}", self.calls[call].client, self.calls[call].start);
            let names: Vec<String> = self.write_cycle.iter().map(name).collect();
            let text = format!(
                "G0: in a cycle, each of these transactions read and overwrote a write of the next: {}",
                names.join(", ")
            );
            unmet.push(Requirement::missed("no-write-cycle", text, &self.write_cycle));
        }
        if let Some(&read) = self.failed_final_reads.first() {
            let text = format!(
                "P{}'s final read has no result{}, so lost updates may not show; Maelstrom lets that pass",
                self.calls[read].client,
                more(self.failed_final_reads.len())
            );
            unmet.push(Requirement {
                calls: vec![read],
                ..Requirement::new("final-reads", RequirementStatus::Unknown, text)
            });
        }
        unmet
    }

    fn of_gates(&self, gates: Gates) -> impl Iterator<Item = Requirement> {
        let availability = gates.availability.map(|least| {
            let (ok, invoked) = (self.count(Ending::Ok), self.calls.len());
            let asked = if least == 1.0 { "all".into() } else { format!("a fraction of {least}") };
            let text = format!("{ok} of {invoked} operations succeeded, and {asked} must");
            if self.availability() >= least {
                Requirement::new("availability", RequirementStatus::Met, text)
            } else {
                Requirement::missed("availability", text, self.first_unsuccessful(None).as_slice())
            }
        });

        let latency = |quantile| self.stable_latency(quantile).map(|millis| millis as f64);
        let limits = [
            ("msgs-per-op", gates.messages_per_operation, self.per_operation(self.traffic.servers), ""),
            ("median-stable-latency", gates.median_latency, latency(0.5), " ms"),
            ("stable-latency", gates.latency, latency(1.0), " ms"),
        ];
        let limits = limits.into_iter().filter_map(|(name, most, found, unit)| {
            let most = most?;
            let Some(found) = found else {
                return Some(Requirement::new(
                    name,
                    RequirementStatus::Unknown,
                    "there was nothing to measure".into(),
                ));
            };
            let status = if found <= most { RequirementStatus::Met } else { RequirementStatus::Missed };
            let found = (found * 100.0).ceil() / 100.0;
            Some(Requirement::new(name, status, format!("{found}{unit}, and the limit is {most}{unit}")))
        });
        availability.into_iter().chain(limits)
    }
}

/// What follows the first of this many cases.
fn more(cases: usize) -> String {
    if cases > 1 { format!(" (the first of {cases})") } else { String::new() }
}
