//! Cycles of dependencies: their headline, and a sentence for each edge.

use super::Scene;
use crate::culprit::LostAppend;
use crate::explanation;
use crate::notation::{count, found};
use crate::subject::LISTED_EDGES;
use crate::wording::Told;
use tribunal_checker::certificate::{self, Why, rules};
use tribunal_checker::history::{Function, OpId};
use tribunal_claims::{Access, Dependency, Edge, Evidence, VersionOrder};
use tribunal_transactions::history::Action;

/// A read, and a write that it missed.
#[derive(Clone, Copy)]
pub(super) struct Miss {
    pub(super) read: Access,
    pub(super) write: Access,
}

impl Miss {
    pub(super) fn of(edge: &Edge) -> Option<Self> {
        if let Dependency::Rw { read, write, .. } = edge.why { Some(Self { read, write }) } else { None }
    }
}

impl Scene<'_> {
    pub(super) fn of_cycle(&self, edges: &[Edge]) -> Told {
        let summary = match LostAppend::of(self.history, self.numbered, &self.anomaly.evidence) {
            Some(LostAppend { append, read }) => format!(
                "{} {} and committed, but the append was lost: {} read {}",
                self.name(append.operation),
                self.wrote(append),
                self.name(read.operation),
                self.read(read)
            ),
            None => self.headline(edges),
        };
        let instead = self.correction(edges).unwrap_or_else(|| "fits no order".into());
        Told { instead: Some(instead.into()), ..summary.into() }
    }

    /// What the blamed step should have done, if the other edges are right.
    fn correction(&self, edges: &[Edge]) -> Option<String> {
        let blamed = self.blamed?;
        let mut misses =
            edges.iter().filter_map(Miss::of).chain(edges.iter().filter_map(|edge| self.gap(edge)));
        if let Some(miss) = misses.find(|miss| miss.read.at() == blamed) {
            return Some(format!("{} {}", self.key(miss.read), self.newer(miss)));
        }
        if let Some(edge) = edges.iter().find(|edge| edge.to == blamed.operation) {
            return Some(format!("cannot come both before and after {}", self.name(edge.from)));
        }

        edges.iter().find_map(|edge| match *edge.why.order()? {
            VersionOrder::List(list) if list.at() == blamed => {
                let [first, second] = [edge.to, edge.from].map(|op| self.name(op));
                Some(format!("{} should have {first}'s append before {second}'s", self.key(list)))
            }
            _ => None,
        })
    }

    /// The list and the later append of a `ww` edge, if the list lacks that append. Then nobody saw the two in this order.
    fn gap(&self, edge: &Edge) -> Option<Miss> {
        let Dependency::Ww { later: write, order: VersionOrder::List(read), .. } = edge.why else {
            return None;
        };
        (!self.numbered.shows(read, write)).then_some(Miss { read, write })
    }

    pub(super) fn of_cases(&self, writes: [Access; 2], then: &[Evidence; 2]) -> Told {
        let ([one, other], key) = (writes.map(|write| self.name(write.operation)), self.key(writes[0]));
        let wrote = self.verb(&writes);

        // The second writer missed the first, or something that the first had seen.
        let is_conflict = |cycle: &[Edge]| {
            let is_assumed =
                |edge: &Edge| edge.why.name() == "ww" && edge.why.order() == Some(&VersionOrder::Assumed);
            let mut pairs = cycle.iter().zip(cycle.iter().cycle().skip(1));
            cycle.iter().filter_map(Miss::of).count() == 1
                && pairs.any(|(ww, next)| is_assumed(ww) && Miss::of(next).is_some())
        };

        let (summary, instead) = match then {
            [Evidence::Cycle(a), Evidence::Cycle(b)] if is_conflict(a) && is_conflict(b) => {
                let summary = format!(
                    "{one} and {other} both {wrote} {key} and committed, but neither saw the other: a write-write conflict"
                );
                (summary, format!("{one} or {other} should abort"))
            }
            [Evidence::Cycle(a), Evidence::Cycle(b)] if is_conflict(a) || is_conflict(b) => {
                let (first, second) = if is_conflict(a) { (one, other) } else { (other, one) };
                let summary = format!(
                    "{first} and {second} both {wrote} {key} and committed: a write-write conflict if {first} wrote first, because {second} did not see it, and another cycle if {second} did"
                );
                (summary, "fits neither case".to_owned())
            }
            [Evidence::Cycle(a), Evidence::Cycle(b)] if a.len() == 2 && b.len() == 2 => {
                let summary = format!(
                    "If {one} {wrote} {key} first, {}; if {other} did, {}",
                    self.headline(a),
                    self.headline(b)
                );
                (summary, "fits neither case".to_owned())
            }
            _ => {
                let cases = count(self.anomaly.evidence.cycles().len(), "case");
                (
                    format!(
                        "Whether {one} or {other} {wrote} {key} first, the transactions form a cycle: there are {cases}"
                    ),
                    "fits no case".to_owned(),
                )
            }
        };
        Told { instead: Some(instead.into()), ..summary.into() }
    }

    /// What a read should have found, if the other edges are right: `should be 3 or newer`.
    pub(super) fn newer(&self, Miss { write, .. }: Miss) -> String {
        let Some(change) = write.at().get(self.history) else { return String::new() };
        let value = found(self.history, change.value);
        match change.function {
            Function::Write if self.is_delete(write) => "should be deleted".to_owned(),
            Function::Write => format!("should be {value} or newer"),
            Function::Remove => format!("should not include {value}"),
            _ => format!("should include {value}"),
        }
    }

    fn headline(&self, edges: &[Edge]) -> String {
        if let Some(headline) = self.of_two(edges) {
            return headline;
        }
        let last = |access: Access| (self.history.start(access.operation), access);
        let misses: Vec<Miss> = edges.iter().filter_map(Miss::of).collect();

        if let Some(&Miss { read, write }) = misses.iter().max_by_key(|miss| last(miss.read)) {
            let ([reader, writer], wrote) =
                ([read, write].map(|step| self.name(step.operation)), self.wrote(write));
            let transactions = count(edges.len(), "transaction");
            return match misses.len() {
                1 => format!("{reader} read {}, but should have seen that {writer} {wrote}", self.read(read)),
                _ => format!(
                    "{reader} read {} and missed that {writer} {wrote}, which closes a cycle of {transactions}",
                    self.read(read)
                ),
            };
        }

        let reads = edges.iter().filter_map(|edge| {
            if let Dependency::Wr { read, .. } = edge.why { Some((read, edge)) } else { None }
        });
        match reads.max_by_key(|read| last(read.0)) {
            Some((_, edge)) => {
                format!("{}, which can only come after {}", self.clause(edge), self.name(edge.to))
            }
            None => {
                let edge = edges.iter().find(|edge| edge.why.order().is_some()).unwrap_or(&edges[0]);
                let [first, second] = [edge.from, edge.to].map(|op| self.name(op));
                format!("{}, but {second} must also come before {first}", self.clause(edge))
            }
        }
    }

    /// A cycle of two transactions: one must come before the other, but the other missed it.
    fn of_two(&self, edges: &[Edge]) -> Option<String> {
        let [one, other] = edges else { return None };
        let (first, second) = if Miss::of(one).is_some() { (other, one) } else { (one, other) };
        let Miss { read, write } = Miss::of(second)?;
        let (writer, reader, missed) = (self.name(second.to), self.name(second.from), self.wrote(write));

        Some(match first.why {
            Dependency::Wr { read: seen, .. }
                if self.action(write) == Some(Action::Append) && self.key(seen) == self.key(read) =>
            {
                format!(
                    "{reader} read both {} and {}, before and after {writer} {missed}",
                    self.read(read),
                    self.read(seen)
                )
            }
            // The write that it saw is the one that it missed, so what matters is the other read.
            Dependency::Wr { read: seen, write: same } if same.at() == write.at() => {
                let (new, old) = (self.saw(seen, same), self.read(read));
                match seen < read {
                    true => format!("{reader} {new}, but then read {old}, which is older"),
                    false => format!("{reader} read {old}, but then {new}"),
                }
            }
            Dependency::Wr { read: seen, write: other } => {
                format!("{reader} {}, but missed that {writer} also {missed}", self.saw(seen, other))
            }
            Dependency::RealTime | Dependency::Session => {
                format!("{reader} missed that {writer} {missed}, although {writer} had ended before it began")
            }
            Dependency::Rw { write: theirs, .. } => {
                let other = self.wrote(theirs);
                format!(
                    "{writer} missed that {reader} {other}, and {reader} missed that {writer} {missed}, but one of them must come first"
                )
            }
            Dependency::Ww { later, .. } if self.gap(first).is_some() => format!(
                "{reader} missed that {writer} {missed}, but both appended to {} and committed: a write-write conflict",
                self.key(later)
            ),
            Dependency::Ww { later, .. } => {
                format!(
                    "{reader} missed that {writer} {missed}, but {} {} after it, and both committed: a write-write conflict",
                    self.verb(&[later]),
                    self.key(later)
                )
            }
        })
    }

    pub(super) fn dependencies(&self, edges: &[Edge]) -> Vec<explanation::Dependency> {
        let dependency = |edge: &Edge| explanation::Dependency {
            from: self.name(edge.from),
            to: self.name(edge.to),
            kind: edge.why.name(),
            key: edge.why.write().map(|write| self.key(write)),
            reason: self.clause(edge),
        };

        if edges.len() > LISTED_EDGES {
            return self.stretches(edges, dependency);
        }

        let mut cycle: Vec<_> = edges.iter().map(dependency).collect();
        cycle.rotate_left(
            (0..edges.len())
                .min_by_key(|&at| (self.history.start(edges[at].from), edges[at].from))
                .unwrap_or(0),
        );
        cycle
    }

    /// The edges of a long cycle between its shown transactions, and one line for each stretch of the others.
    fn stretches(
        &self,
        edges: &[Edge],
        dependency: impl Fn(&Edge) -> explanation::Dependency,
    ) -> Vec<explanation::Dependency> {
        let is_shown = |edge: &Edge| self.shown.contains(&edge.from) && self.shown.contains(&edge.to);
        let after_gap =
            |&at: &usize| is_shown(&edges[at]) && !is_shown(&edges[(at + edges.len() - 1) % edges.len()]);
        let first = (0..edges.len()).find(after_gap).unwrap_or(0);
        let edges = [&edges[first..], &edges[..first]].concat();

        let line = |stretch: &[Edge]| {
            let [first, .., last] = stretch else { return dependency(&stretch[0]) };
            let (from, to) = (self.name(first.from), self.name(last.to));
            let reason = format!("{} lead from {from} to {to}", count(stretch.len(), "further edge"));
            explanation::Dependency { from, to, kind: "path", key: None, reason }
        };
        edges.chunk_by(|one, next| !is_shown(one) && !is_shown(next)).map(line).collect()
    }

    /// Why one transaction comes before another one.
    fn clause(&self, edge: &Edge) -> String {
        let (from, to) = (self.name(edge.from), self.name(edge.to));
        match edge.why {
            Dependency::Wr { read, write } => format!("{to} {}", self.saw(read, write)),
            Dependency::Session => format!("{from} came before {to} in its session"),
            Dependency::RealTime => format!("{from} had ended before {to} began"),
            Dependency::Rw { read, write, .. } => {
                format!("{from} read {} and missed that {to} {}", self.read(read), self.wrote(write))
            }
            Dependency::Ww { order: VersionOrder::List(list), .. } if self.gap(edge).is_some() => format!(
                "{} read {}, which has {from}'s append and lacks {to}'s",
                self.name(list.operation),
                self.read(list)
            ),
            Dependency::Ww { later, order: VersionOrder::List(list), .. } => {
                format!(
                    "{to} appended to {} after {from}: {} read {}",
                    self.key(later),
                    self.name(list.operation),
                    self.read(list)
                )
            }
            Dependency::Ww { earlier, later, ref order } => {
                let because = match order {
                    VersionOrder::Recorded => "the store recorded it",
                    VersionOrder::Assumed => "in this case",
                    _ => "it came later",
                };
                match self.action(later) {
                    Some(Action::Append) => {
                        format!("{to} appended to {} after {from} ({because})", self.key(later))
                    }
                    _ if self.is_delete(earlier) || self.is_delete(later) => {
                        format!("{to} {} after {from} {} ({because})", self.wrote(later), self.wrote(earlier))
                    }
                    _ => format!("{to} replaced what {from} wrote to {} ({because})", self.key(later)),
                }
            }
        }
    }

    /// What shows the orders of versions and the commits that the edges rest on, as far as they do not say it.
    pub(super) fn witnesses(&self) -> Vec<String> {
        let of_versions = |edge: &Edge| {
            let (earlier, later, order) = match &edge.why {
                Dependency::Rw { source: Some(source), write, order, .. } => (source, write, order),
                Dependency::Ww { earlier, later, order: order @ VersionOrder::Path(_) } => {
                    (earlier, later, order)
                }
                _ => return None,
            };
            let why = match order {
                VersionOrder::Path(path) if path.len() > LISTED_EDGES => {
                    format!("a path of {} leads from one to the other", count(path.len(), "edge"))
                }
                VersionOrder::Path(path) => {
                    path.iter().map(|edge| self.clause(edge)).collect::<Vec<_>>().join(", and ")
                }
                VersionOrder::Recorded => "the store recorded that order".to_owned(),
                _ => return None,
            };
            Some(format!(
                "{} {} {} after {}: {why}",
                self.name(later.operation),
                self.verb(&[*later]),
                self.key(*later),
                self.name(earlier.operation)
            ))
        };
        let of_commit = |&read: &Access| {
            let step = read
                .at()
                .get(self.history)
                .map(|step| crate::notation::micro_did_among(self.history, &self.order, step))?;
            Some(format!(
                "{} {step}, which shows the commit of a transaction that got no answer",
                self.name(read.operation)
            ))
        };

        let cycles = self.anomaly.evidence.cycles();
        let is_whole = cycles.iter().all(|cycle| cycle.len() <= LISTED_EDGES);
        let is_told = |op: OpId| is_whole || self.shown.contains(&op);
        let edges = cycles.iter().copied().flatten().filter(|edge| is_told(edge.from) && is_told(edge.to));
        let commits = self.anomaly.commits.iter().filter(|read| is_told(read.operation)).take(LISTED_EDGES);

        let mut sentences = Vec::new();
        for sentence in edges.filter_map(of_versions).chain(commits.filter_map(of_commit)) {
            if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
        sentences
    }

    /// The edges of a cycle as the diagram draws them. That of a missed write would lead back in time, so only the sentence has it.
    pub(super) fn arrows(&self, shown: &[OpId]) -> Vec<certificate::Edge> {
        let Evidence::Cycle(edges) = &self.anomaly.evidence else { return Vec::new() };
        let arrow = |edge: &Edge| {
            let why = match edge.why {
                Dependency::Session => Why::ProgramOrder,
                Dependency::RealTime => Why::RealTime,
                Dependency::Wr { .. } => Why::ReadsFrom,
                Dependency::Ww { .. } if self.gap(edge).is_some() => return None,
                Dependency::Ww { .. } => Why::Derived { rule: rules::OVERWRITTEN, because: Vec::new() },
                Dependency::Rw { .. } => return None,
            };
            (shown.contains(&edge.from) && shown.contains(&edge.to)).then_some(certificate::Edge {
                from: edge.from,
                to: edge.to,
                why,
            })
        };
        edges.iter().filter_map(arrow).collect()
    }
}
