//! Why nothing was generated.

use super::Violation;
use tribunal_checker::history::HistoryError;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// Why nothing was generated.
#[derive(Clone, PartialEq, Debug)]
pub enum GenerateError {
    /// A share that is not between 0 and 1.
    NotAShare {
        /// The name of the option.
        name: &'static str,
        /// Its value.
        share: f64,
    },
    /// A number that is too small or too large.
    OutOfRange {
        /// The name of the option.
        name: &'static str,
        /// Its value.
        number: u64,
        /// The minimum.
        least: u64,
        /// The maximum.
        most: u64,
    },
    /// No generator makes histories of the type that satisfy the model and nothing more.
    NoGenerator {
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// Histories of the model are not generated with such operations.
    NotOffered {
        /// The name of the option.
        name: &'static str,
        /// The model.
        model: Model,
    },
    /// The violation does not apply to this data type and model.
    NotOf {
        /// The violation.
        violation: Violation,
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// The violation needs values that do not repeat.
    NeedsUnique {
        /// The violation.
        violation: Violation,
    },
    /// The violation needs recorded times.
    NeedsTimes {
        /// The violation.
        violation: Violation,
    },
    /// Calls of the data type wait for each other, which only times can show.
    Untimed {
        /// The data type.
        spec: SpecKind,
    },
    /// The history has no place for the violation.
    NoPlace {
        /// The violation.
        violation: Violation,
    },
    /// Why a user's data type has no generated histories.
    Own(&'static str),
    /// The history is too long.
    History(HistoryError),
}

impl std::fmt::Display for GenerateError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::NotAShare { name, share } => write!(f, "{name} is {share}, but a share is between 0 and 1"),
            Self::Own(why) => write!(f, "no history of this data type can be generated: {why}"),
            Self::OutOfRange { name, number, least, most } => {
                write!(f, "{name} is {number}, expected {least} to {most}")
            }
            Self::NoGenerator { model: model @ Model::Isolation(_), spec } => {
                write!(f, "{model} is about transactions (multi-register, append-list), not about a {spec}")
            }
            Self::NoGenerator { model, spec } => {
                write!(
                    f,
                    "no generator makes {model} histories of a {spec}; weaker models need a register, and nobody generates stale reads"
                )
            }
            Self::NotOffered { name, model } => {
                write!(f, "{model} histories are generated without {name} operations; set their share to 0")
            }
            Self::NotOf { violation, model, spec } => {
                let (known, of) = match *model {
                    Model::Isolation(level) => {
                        (Violation::ALL.iter().copied().filter(|one| one.refutes(level)).collect(), "level")
                    }
                    _ => (Violation::of(*spec), "type"),
                };
                let others = known.iter().filter(|one| *one != violation);
                let (known, spec) =
                    (others.map(|one| one.name()).collect::<Vec<_>>().join(", "), spec.with_article());
                write!(
                    f,
                    "{violation} does not violate {model} of {spec} (other violations of that {of}: {known})"
                )
            }
            Self::NeedsUnique { violation } => {
                write!(f, "{violation} is a violation only where values are unique")
            }
            Self::NeedsTimes { violation } => {
                write!(f, "{violation} is a violation only where times are recorded")
            }
            Self::Untimed { spec } => {
                write!(f, "{} needs times, because its calls wait for each other", spec.with_article())
            }
            Self::NoPlace { violation } => write!(
                f,
                "the history has no place for {violation}; try more operations, fewer clients or another seed"
            ),
            Self::History(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for GenerateError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        if let Self::History(error) = self { Some(error) } else { None }
    }
}

impl From<HistoryError> for GenerateError {
    fn from(error: HistoryError) -> Self {
        Self::History(error)
    }
}
