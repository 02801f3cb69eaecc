//! The kinds of warnings. Their names are released: users write them after `--allow`.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

macro_rules! kinds {
    ($($kind:ident = $name:literal, $meaning:literal, $remedy:literal;)+) => {
        /// The kind of a warning. It displays and parses as its name. Later releases may add kinds.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[non_exhaustive]
        pub enum WarningKind {
            $(#[doc = concat!("`", $name, "`. ", $meaning)] $kind,)+
        }

        impl WarningKind {
            #[doc(hidden)]
            pub const ALL: &[Self] = &[$(Self::$kind),+];

            /// The name in reports, and for `--allow`.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)+ }
            }

            /// Its meaning and its remedy, for the manual.
            #[doc(hidden)]
            pub fn description(self) -> [&'static str; 2] {
                match self { $(Self::$kind => [$meaning, $remedy],)+ }
            }
        }
    };
}

kinds! {
    Untested = "untested",
        "No read had to see an update, or all writes of a key have one value, so a store that loses writes would pass.",
        "Restore the link that the warning names, or write unique values.";
    FewSuccesses = "few-successes",
        "Fewer than a tenth of the operations succeeded, or fewer than `--require-ops`.",
        "Check that the store was up, and give it time between faults.";
    FewValues = "few-values",
        "The model ignores real time, and most reads returned a value that several writes of their key have.",
        "Write unique values.";
    Vacuous = "vacuous",
        "The history is empty, or none of its results could have been wrong.",
        "Record reads with their results.";
    UnreadWrites = "unread-writes",
        "Many writes began after the last read.",
        "End the run with a read of everything.";
    NoOverlap = "no-overlap",
        "No two operations overlap.",
        "Run several clients at once.";
    SplitClients = "split-clients",
        "Clients seem to take a new name after a timeout.",
        "Record each client under one name.";
    PartialOrder = "partial-order",
        "Calls in flight, or the clock error, left a part of a client's own order untested.",
        "Give each client one call at a time, or leave out `--clock-error`.";
    OpenCalls = "open-calls",
        "Nobody had ended some calls when the history was taken, so their results were not checked.",
        "End every call and wait for all clients, or record the timeouts.";
    SharedClient = "shared-client",
        "A recorder's client had two calls in flight, so a result or a part of its order was not checked.",
        "Give each thread its own client.";
    UncheckedLocks = "unchecked-locks",
        "A model of locks had no lock to check, or a key that is always used under a lock has no guard.",
        "Record the acquires and releases, or name the key's guard.";
    WrongLock = "wrong-lock",
        "A key is used under another lock than its guard, where entry consistency allows any stale value. The pass is \
         inconclusive, also without `--deny-warnings`.",
        "Take the key's guard in the client, or correct the guards.";
    DataRace = "data-race",
        "No synchronisation orders two operations on a key, one of them a write, so the model allows stale reads of it.",
        "Use the key only under its lock, or allow the warning if the race is intended.";
    SpecDeclaration = "spec-declaration",
        "The step of a Rust spec contradicts its partition or reads, or has not confirmed a pass of its registers.",
        "Correct or remove the declaration that the warning names. Allow it if the spec's state \
         holds one part.";
    IncompleteRun = "incomplete-run",
        "The run that recorded the history did not reach its end.",
        "Record it again.";
    CoarseClock = "coarse-clock",
        "The clock orders no two operations, or leaves a third of the reads unordered with the last update.",
        "Record the times with a finer clock.";
    LongClockError = "long-clock-error",
        "The clock error is longer than the recording.",
        "Check its unit, or record for longer.";
    AssumedTimeUnit = "assumed-time-unit",
        "A duration was converted with an assumed unit of the times.",
        "Set `units` in a mapping.";
    SkewedClocks = "skewed-clocks",
        "Reads end before their writes begin, so a bound rests on wrong times.",
        "Take all times from one clock, or set `--clock-error`.";
    LowerBound = "lower-bound",
        "A bound is kept, but the model of its kind is violated or undecided.",
        "Record times or versions, or check that model too.";
    UncountedReads = "uncounted-reads",
        "Some reads could not be counted for a bound.",
        "Write each value only once.";
    AllowedAnomalies = "allowed-anomalies",
        "Session guarantees hold only by ordering writes against real time.",
        "Look at the read that the warning names.";
    UnusedInput = "unused-input",
        "A part of the input or an option was not used, or its meaning is unclear.",
        "Explain or ignore the field in a mapping.";
    Assumption = "assumption",
        "The reader assumed a meaning, and another one gives a violation or could not be checked.",
        "Add the entry that is right to your mapping.";
    AbsentResults = "absent-results",
        "Reads have no result, and would violate the model if that meant null.",
        "Record null, or say in a mapping what an absent result means.";
    Excerpt = "excerpt",
        "Some results depend on operations outside the excerpt.",
        "Check the whole history.";
    UnmetExpectation = "unmet-expectation",
        "An `expect:` line predicts another verdict.",
        "Correct the line or the figure.";
    SkippedFiles = "skipped-files",
        "A folder has subfolders, empty files or other files that were not checked.",
        "Add `--recursive`, or move them away.";
    UnmatchedEntry = "unmatched-entry",
        "A `[[history]]` entry matches nothing in the folders that were checked.",
        "Correct its `name`, or remove it.";
    Unnamed = "unnamed",
        "`merge` has found a warning of another release, whose name it does not know.",
        "Run all jobs with one release.";
}

impl WarningKind {
    /// Whether it makes a pass inconclusive unless it is allowed.
    #[doc(hidden)]
    #[must_use]
    pub fn fails_by_default(self) -> bool {
        self == Self::WrongLock
    }

    /// Whether it may leave a pass as worthless as a vacuous one. `--quiet` hides neither.
    pub(crate) fn is_grave(self) -> bool {
        matches!(self, Self::Untested | Self::FewSuccesses | Self::SkewedClocks | Self::LowerBound)
    }
}

impl fmt::Display for WarningKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for WarningKind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        if let Some(&kind) = Self::ALL.iter().find(|kind| kind.name() == name) {
            return Ok(kind);
        }

        let names = Vec::from_iter(Self::ALL.iter().map(|kind| kind.name()));
        // In the library the kinds are typed, so its users need not compile one more crate for this.
        #[cfg(feature = "verdict")]
        if let Some(nearest) = nearest(name, &names) {
            return Err(format!("no warning is named `{name}`; did you mean `{nearest}`?"));
        }
        Err(format!("no warning is named `{name}`; the names are {}", names.join(", ")))
    }
}

#[cfg(feature = "verdict")]
fn nearest(typed: &str, names: &[&'static str]) -> Option<&'static str> {
    let similarity = |name: &str| strsim::jaro_winkler(&typed.to_lowercase(), name);
    let similar = names.iter().copied().filter(|name| similarity(name) > 0.75);
    similar.max_by(|a, b| similarity(a).total_cmp(&similarity(b)))
}

impl Serialize for WarningKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

/// A name from a later release becomes [`Unnamed`](Self::Unnamed).
impl<'de> Deserialize<'de> for WarningKind {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(String::deserialize(deserializer)?.parse().unwrap_or(Self::Unnamed))
    }
}

/// A warning as a result stores it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Warning {
    pub name: WarningKind,
    pub message: String,
    /// The user has accepted its kind for this history.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allowed: bool,
}

impl Warning {
    pub fn new(name: WarningKind, message: impl Into<String>) -> Self {
        Self { name, message: message.into(), allowed: false }
    }
}

// The name comes first, because many messages end with an entry that users copy into a mapping.
impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}] {}", self.name, self.message)
    }
}
