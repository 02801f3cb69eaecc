//! Checks whether the read and write quorums of a replicated store intersect.
//!
//! [`check`] takes the number of replicas and the two quorum sizes. For weighted votes, grids or the rules of Paxos, build a
//! [`QuorumSystem`] and [`judge`] it:
//! ```
//! use tribunal::quorum::{Limits, Protocol, QuorumSystem, Replica, Verdict, judge};
//!
//! let system = QuorumSystem::from_votes(Replica::numbered(3), &[2, 2, 2], 3, 3)?;
//! let judgement = judge(&system, &Protocol::Register.into(), &Limits::default())?;
//! assert_eq!(judgement.verdict, Verdict::Safe);
//! # Ok::<(), tribunal::quorum::QuorumError>(())
//! ```

pub use tribunal_quorum::{
    Builder, Check, Formula, Judgement, Limits, Measures, Protocol, QuorumError, QuorumSystem, Replica,
    ReplicaSet, Rules, Verdict, Workload, judge, measure,
};

use serde::{Serialize, Serializer};
use std::fmt;
use std::time::Duration;
use tribunal_formats::quorum_config::Value;
use tribunal_pipeline::quorum::{Request, evaluate};
use tribunal_report::Look;
use tribunal_report::quorum::{QuorumResult, human, json};

/// The program's defaults for JSON.
const REQUEST: Request = Request { timeout: Duration::from_secs(30), quorums: 0, shows_load: true };

/// Checks `n` replicas, of which a read contacts `r` and a write `w`, as `tribunal quorum -n N -r R -w W` does.
///
/// # Errors
/// If a number is 0, `r` or `w` exceeds `n`, or `n` exceeds 1,024. An unsafe configuration is not an error.
///
/// # Examples
/// ```
/// let report = tribunal::quorum::check(5, 2, 3)?;
/// assert!(!report.is_safe());
/// assert_eq!(report.judgement().checks[0].fix, ["r=3", "w=4"]);
/// println!("{report}");
/// # Ok::<(), tribunal::quorum::QuorumError>(())
/// ```
pub fn check(n: u64, r: u64, w: u64) -> Result<QuorumReport, QuorumError> {
    // The decoder has the program's defaults and error messages.
    let mut config = Value::table();
    config.set(&["n"], Value::Integer(n.into()));
    config.set(&["quorum", "r"], Value::Integer(r.into()));
    config.set(&["quorum", "w"], Value::Integer(w.into()));

    evaluate(&config, REQUEST, &|_, _| None).map(QuorumReport)
}

/// The result of [`check`]. It displays as the output of `tribunal quorum`, and serialises as that of `--format json`.
#[must_use = "the configuration may be unsafe: look at `is_safe`"]
pub struct QuorumReport(QuorumResult);

impl QuorumReport {
    /// Whether every write quorum was shown to intersect every read quorum and every other write quorum.
    ///
    /// That does not make plain reads linearizable. The report says what clients get.
    #[must_use]
    pub fn is_safe(&self) -> bool {
        self.judgement().verdict == Verdict::Safe
    }

    /// The verdict, and each rule with its counterexample and fixes.
    pub fn judgement(&self) -> &Judgement {
        &self.0.judgement
    }
}

impl fmt::Display for QuorumReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human::render(&self.0, false, &Look::detect(false)))
    }
}

impl fmt::Debug for QuorumReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("QuorumReport").field("judgement", self.judgement()).finish_non_exhaustive()
    }
}

impl Serialize for QuorumReport {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        json::object(&self.0).serialize(serializer)
    }
}
