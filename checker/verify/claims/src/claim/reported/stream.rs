//! A violation of a stream with a tail, with tokens by their text.

use super::{ids, numbers};
use serde::{Deserialize, Serialize};
use tribunal_history::history::OpId;
use tribunal_versions::stream::{Action, Fault, Stream, Violation};

/// The fields are those of a [`Violation`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct StreamBreach {
    #[serde(flatten)]
    pub fault: StreamFault,
    pub place: i64,
    pub operations: Vec<OpId>,
}

/// The kinds of [`Fault`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "fault", rename_all = "kebab-case")]
pub enum StreamFault {
    Tail,
    Overlap,
    Inside,
    RealTime,
    Expected { tail: i64 },
    Fence { held: Option<String> },
    Record,
    Digest,
    Nobody { until: i64 },
}

impl StreamBreach {
    /// The claim of a violation, if there is one for its kind.
    pub fn of(stream: &Stream, violation: &Violation) -> Option<Self> {
        let fault = match violation.fault {
            Fault::Tail => StreamFault::Tail,
            Fault::Overlap => StreamFault::Overlap,
            Fault::Inside => StreamFault::Inside,
            Fault::RealTime => StreamFault::RealTime,
            Fault::Expected { tail } => StreamFault::Expected { tail },
            Fault::Fence { held } => StreamFault::Fence { held: held.map(|token| stream.token(token)) },
            Fault::Record => StreamFault::Record,
            Fault::Digest => StreamFault::Digest,
            Fault::Nobody { until } => StreamFault::Nobody { until },
        };
        Some(Self { fault, place: violation.place, operations: ids(&violation.operations) })
    }

    /// The violation that it claims, if the stream has all that it names.
    pub fn violation(&self, stream: &Stream) -> Option<Violation> {
        let operations = numbers(&self.operations, stream.len())?;
        let fault = match self.fault {
            StreamFault::Tail => Fault::Tail,
            StreamFault::Overlap => Fault::Overlap,
            StreamFault::Inside => Fault::Inside,
            StreamFault::RealTime => Fault::RealTime,
            StreamFault::Expected { tail } => Fault::Expected { tail },
            StreamFault::Fence { held: None } => Fault::Fence { held: None },
            StreamFault::Fence { held: Some(ref name) } => {
                let Action::Append(setter) = stream.operation(*operations.get(1)?).action else {
                    return None;
                };
                Fault::Fence { held: Some(setter.sets.filter(|&token| stream.token(token) == *name)?) }
            }
            StreamFault::Record => Fault::Record,
            StreamFault::Digest => Fault::Digest,
            StreamFault::Nobody { until } => Fault::Nobody { until },
        };
        Some(Violation { fault, place: self.place, operations })
    }
}
