//! The table of warnings. It decides for every command and every entry point which ones make a pass
//! inconclusive. Their names are released: users write them after `--allow`.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

macro_rules! kinds {
    (
        doubts { $($doubt:ident = $name:literal, $meaning:literal, $remedy:literal;)+ }
        advice { $($advice:ident = $its_name:literal, $its_meaning:literal, $its_remedy:literal;)+ }
    ) => {
        /// The kind of a warning. It displays and parses as its name. Later releases may add kinds.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[non_exhaustive]
        pub enum WarningKind {
            $(#[doc = concat!("`", $name, "`, a doubt. ", $meaning)] $doubt,)+
            $(#[doc = concat!("`", $its_name, "`, advice. ", $its_meaning)] $advice,)+
        }

        impl WarningKind {
            pub const ALL: &[Self] = &[$(Self::$doubt,)+ $(Self::$advice,)+];

            /// The name in reports, and for `--allow`.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self {
                    $(Self::$doubt => $name,)+
                    $(Self::$advice => $its_name,)+
                }
            }

            /// Whether it makes a pass inconclusive unless it is allowed. The other kinds are advice on the
            /// quality of a test.
            #[must_use]
            pub fn is_doubt(self) -> bool {
                matches!(self, $(Self::$doubt)|+)
            }

            /// Its meaning and its remedy, for the manual.
            pub fn description(self) -> [&'static str; 2] {
                match self {
                    $(Self::$doubt => [$meaning, $remedy],)+
                    $(Self::$advice => [$its_meaning, $its_remedy],)+
                }
            }
        }
    };
}

kinds! {
    doubts {
        Assumption = "assumption",
            "The reader assumed a meaning, such as that of a field, an absent result or the unit of the \
             times. Another plausible one gives a violation, or could not be checked.",
            "Add the entry that is right to your mapping.";
        SpecDeclaration = "spec-declaration",
            "The step of a Rust spec contradicts its partition or reads, or has not confirmed a pass of its \
             registers.",
            "Correct or remove the declaration that the warning names. Allow it if the spec's state holds \
             one part.";
        UnusedInput = "unused-input",
            "A part of the input that may be a result or an operation was not checked, or an option had no \
             effect.",
            "Explain or ignore it in a mapping.";
        SkippedFiles = "skipped-files",
            "A folder has subfolders or files that may hold histories, and were not checked.",
            "Add `--recursive`, or move them away.";
        OpenCalls = "open-calls",
            "Nobody had ended some calls when the history was taken, so their results were not checked.",
            "End every call and wait for all clients, or record the timeouts.";
        SharedClient = "shared-client",
            "A recorder's client had two calls in flight, so a result or a part of its order was not \
             checked.",
            "Give each thread its own client.";
        IncompleteRun = "incomplete-run",
            "The run that recorded the history did not reach its end.",
            "Record it again.";
        UnmetExpectation = "unmet-expectation",
            "An `expect:` line predicts another verdict.",
            "Correct the line or the figure.";
        UnmatchedEntry = "unmatched-entry",
            "A `[[history]]` entry that adds a requirement matches nothing in the folders that were checked.",
            "Correct its `name`, or remove it.";
        LowerBound = "lower-bound",
            "A bound is kept, but the model of its kind is violated or undecided.",
            "Record times or versions, or check that model too.";
        SkewedClocks = "skewed-clocks",
            "Reads end before their writes begin, so the times are wrong or the values are from an \
             earlier run.",
            "Take all times from one clock, or set `--clock-error`.";
        Untested = "untested",
            "No read had to see an update, all writes of a key have one value, or the clock error is longer \
             than the recording. A store that loses writes would pass.",
            "Restore the link that the warning names, or write unique values.";
        Vacuous = "vacuous",
            "The history is empty, or none of its results could have been wrong.",
            "Record reads with their results.";
        UncheckedLocks = "unchecked-locks",
            "A model of locks had no lock to check, or a key without a guard is stale under the lock that it \
             is always used with. Or another model has passed over locks that break the rules of a mutex.",
            "Record the acquires and releases, name the key's guard, or check the locks with `--spec mutex`.";
        WrongLock = "wrong-lock",
            "A key is used under another lock than its guard, where entry consistency allows any stale \
             value.",
            "Take the key's guard in the client, or correct the guards.";
    }
    advice {
        FewSuccesses = "few-successes",
            "Fewer than a tenth of the operations succeeded, or fewer than `--require-ops`.",
            "Check that the store was up, and give it time between faults.";
        FewValues = "few-values",
            "The model ignores real time, and most reads returned a value that several writes of their key \
             have.",
            "Write unique values, or record versions.";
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
        CoarseClock = "coarse-clock",
            "The clock orders no two operations, or leaves a third of the reads unordered with the last \
             update.",
            "Record the times with a finer clock.";
        DataRace = "data-race",
            "No synchronisation orders two operations on a key, one of them a write, so the model allows \
             stale reads of it.",
            "Use the key only under its lock, or allow the warning if the race is intended.";
        AllowedAnomalies = "allowed-anomalies",
            "Session guarantees hold only by ordering writes against real time.",
            "Look at the read that the warning names, or record versions.";
        UncountedReads = "uncounted-reads",
            "Some reads could not be counted for a bound.",
            "Write each value only once.";
        Excerpt = "excerpt",
            "Some results depend on operations outside the excerpt.",
            "Check the whole history.";
        Unnamed = "unnamed",
            "`merge` has found a warning of another release, whose name it does not know. It fails \
             if that release has denied it.",
            "Run all jobs with one release.";
    }
}

/// The names that stored results and `tribunal.toml` files may have, with the kinds that took them in.
const MERGED: [(&str, WarningKind); 3] = [
    ("absent-results", WarningKind::Assumption),
    ("assumed-time-unit", WarningKind::Assumption),
    ("long-clock-error", WarningKind::Untested),
];

impl WarningKind {
    /// Whether it says that no result could have failed. Another history of the same file makes up for that.
    #[must_use]
    pub fn is_lack_of_test(self) -> bool {
        matches!(self, Self::Untested | Self::Vacuous)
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
        if let Some(&(_, kind)) = MERGED.iter().find(|(former, _)| *former == name) {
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
