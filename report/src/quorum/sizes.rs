//! The answer to a configuration that leaves out a size: the least sizes that are safe.

use super::durability::{ANY_WRITE, Copies};
use crate::Exit;
use crate::look::{Look, Role};
use crate::notation::count;
use serde::Serialize;
use serde_json::{Value, json};
use tribunal_quorum::{QuorumSystem, Stopped, Verdict};

/// The headings of the table.
pub(crate) const COLUMNS: [&str; 5] = ["r", "w", "reads survive", "writes survive", "data survives"];

/// What those mean.
pub(crate) const CAPTION: &str = "Reads and writes stay available with that many replicas down. An \
    acknowledged write survives the loss of that many disks. Larger quorums are safe too. Give both -r and -w \
    to see what clients get.";

/// The least safe sizes of the quorums that were left out.
pub struct SafeSizes {
    /// It has the replicas, and `all` for each size that was left out.
    pub system: QuorumSystem,
    pub votes: u64,
    pub given_r: Option<u64>,
    pub given_w: Option<u64>,
    /// With a given size there is at most one.
    pub pairs: Vec<SafePair>,
    /// Whether these are all minimal pairs.
    pub is_complete: bool,
    pub stopped: Option<Stopped>,
    /// If the given `w` is safe with no `r`: the least one that is.
    pub least_w: Option<u64>,
    /// If so: the least `r` with which the given `w` is safe under one leader.
    pub r_with_leader: Option<u64>,
    /// Where a write of the given `w` is. That does not depend on `r`, nor on whether it is safe.
    pub copies: Option<Copies>,
}

/// A safe pair, and what it survives.
#[derive(Serialize)]
pub struct SafePair {
    pub r: u64,
    pub w: u64,
    pub read_resilience: usize,
    pub write_resilience: usize,
    /// The fewest replicas with data that hold an acknowledged write.
    pub write_copies: usize,
    /// The fewest zones that hold one, if any are given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_copy_zones: Option<usize>,
}

impl SafePair {
    pub(crate) fn cells(&self) -> [String; 5] {
        let disks = self.write_copies.saturating_sub(1);
        let data = match self.write_copy_zones {
            Some(zones) => format!("{disks} lost, or {}", count(zones.saturating_sub(1), "zone")),
            None => format!("{disks} lost"),
        };
        [
            self.r.to_string(),
            self.w.to_string(),
            format!("{} down", self.read_resilience),
            format!("{} down", self.write_resilience),
            data,
        ]
    }
}

impl SafeSizes {
    pub(crate) fn verdict(&self) -> Verdict {
        match (self.stopped, self.pairs.is_empty()) {
            (Some(_), _) => Verdict::Undecided,
            (None, true) => Verdict::Unsafe,
            (None, false) => Verdict::Safe,
        }
    }

    pub fn exit(&self) -> Exit {
        match self.verdict() {
            Verdict::Safe => Exit::Good,
            Verdict::Unsafe => Exit::Violated,
            Verdict::Undecided => Exit::Unknown,
        }
    }

    /// What follows the verdict in the first line.
    pub(crate) fn subject(&self) -> String {
        let replicas = self.system.replicas().len();
        let mut subject = count(replicas, "replica");
        if u64::try_from(replicas) != Ok(self.votes) {
            subject += &format!(", {} votes", self.votes);
        }
        subject.extend(self.given_r.map(|r| format!(", N_R = {r}")));
        subject.extend(self.given_w.map(|w| format!(", N_W = {w}")));

        let condition = match (self.pairs.first(), self.given_r, self.given_w) {
            _ if self.stopped.is_some() => return subject,
            (Some(pair), Some(_), _) => format!("if N_W is at least {}", pair.w),
            (Some(pair), _, Some(_)) => format!("if N_R is at least {}", pair.r),
            (Some(_), None, None) => format!("with {}", count(self.pairs.len(), "minimal pair")),
            (None, None, Some(_)) => "with any N_R".to_owned(),
            (None, ..) => "with any sizes".to_owned(),
        };
        format!("{subject}, {condition}")
    }

    /// Why the table is empty or cut short, and what to do.
    pub(crate) fn remarks(&self) -> Vec<String> {
        let mut remarks =
            Vec::from_iter(self.stopped.map(|stopped| format!("the search ended early: {stopped}")));
        if self.stopped.is_none() && !self.is_complete {
            remarks.push("there are more minimal pairs, with smaller read quorums".into());
        }
        if self.verdict() == Verdict::Unsafe {
            remarks.push(match self.r_with_leader {
                Some(_) => "two write quorums can miss each other".into(),
                None => "too few replicas of a write quorum hold data".into(),
            });
        }

        remarks.extend(self.least_w.map(|w| format!("to make it safe: w={w}")));
        remarks.extend(self.r_with_leader.map(|r| format!("{} and r={r}", super::ONE_LEADER)));

        // Otherwise the table has it.
        if self.pairs.is_empty() {
            remarks.extend(self.copies.iter().flat_map(|copies| copies.lines(ANY_WRITE, &self.system)));
        }
        remarks
    }

    /// The text for a terminal.
    pub fn human(&self, look: &Look) -> String {
        let verdict = look.paint(crate::human::opening::role(self.exit()), &self.verdict().to_string());
        let mut text = format!("{verdict}: {}\n", self.subject());
        text.extend(
            self.remarks().iter().map(|remark| crate::human::paragraph(remark, "", look, Role::Plain)),
        );
        if self.pairs.is_empty() {
            return text;
        }

        let rows = std::iter::once(COLUMNS.map(str::to_owned)).chain(self.pairs.iter().map(SafePair::cells));
        let rows = Vec::from_iter(rows);
        let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
        let widths: [usize; COLUMNS.len()] = std::array::from_fn(width);

        text.push('\n');
        for row in &rows {
            text.extend(row.iter().zip(widths).map(|(cell, width)| format!("  {cell:>width$}")));
            text.push('\n');
        }
        text + "\n" + &crate::human::paragraph(CAPTION, "", look, Role::Faint)
    }

    pub fn json(&self) -> Value {
        let mut object = json!({
            "tribunal": 1,
            "verdict": self.verdict().to_string(),
            "safe_pairs": self.pairs,
            "all": self.is_complete,
            "statements": self.remarks(),
        });
        if let (Some(copies), Some(fields)) = (&self.copies, object.as_object_mut()) {
            super::json::copies(fields, "write", Some(copies));
        }
        object
    }
}
