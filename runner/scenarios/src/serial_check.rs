//! How a search for a serial order has ended, as a report says it.

use std::fmt;

/// The most serial runs for one violation: all orders of five transactions.
pub(crate) const RUNS: usize = 120;

/// Why serial runs have not explained a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SerialCheck {
    /// Every allowed order gives other results.
    NoOrder,
    /// An order gives the same results, but they are wrong.
    WrongAlone,
    /// An order gives the same results, but no history can be made of them.
    Unclear,
    /// The limit of runs was reached.
    TooMany,
    /// The search did not end, for this reason.
    Incomplete(&'static str),
}

impl fmt::Display for SerialCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoOrder => f.write_str(
                "on this store, no allowed serial order of the committed transactions gives these results",
            ),
            Self::WrongAlone => f.write_str("the store gives these wrong results without concurrency too"),
            Self::Unclear => f.write_str("the store gives these results without concurrency too"),
            Self::TooMany => {
                write!(f, "{RUNS} serial orders gave other results on this store; the rest were not run")
            }
            Self::Incomplete(reason) => write!(f, "not all serial orders were run, because {reason}"),
        }
    }
}
