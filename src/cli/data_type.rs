//! `--spec`: a data type by its name, or by a file that defines one.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command};
use std::ffi::OsStr;
use std::path::Path;
use tribunal_checker::history::History;
use tribunal_checker::spec::SpecKind;
#[cfg(feature = "scripts")]
use tribunal_scripts::Script;

/// What histories are judged as.
#[derive(Clone, Debug)]
pub(super) enum DataType {
    /// A type that tribunal knows.
    BuiltIn(SpecKind),
    /// One that a file defines.
    #[cfg(feature = "scripts")]
    Defined {
        script: Script,
        #[expect(dead_code, reason = "runs are told apart by what is printed of their options")]
        source: String,
    },
}

impl DataType {
    /// Its entry in the list of data types.
    pub(super) fn kind(&self) -> SpecKind {
        match self {
            Self::BuiltIn(kind) => *kind,
            #[cfg(feature = "scripts")]
            Self::Defined { .. } => SpecKind::Custom,
        }
    }

    /// The history with what its calls mean.
    pub(super) fn give(&self, history: History) -> History {
        match self {
            Self::BuiltIn(_) => history,
            #[cfg(feature = "scripts")]
            Self::Defined { script, .. } => history.with_type(script.for_history()),
        }
    }
}

/// Names of data types, and files that define one.
#[derive(Clone)]
pub(super) struct DataTypeParser;

/// What the names of definitions end in.
const EXTENSION: &str = "rhai";

impl DataTypeParser {
    fn names() -> PossibleValuesParser {
        PossibleValuesParser::new(
            SpecKind::ALL
                .iter()
                .chain(SpecKind::NAMED)
                .map(|spec| spec.name())
                .chain(["cas-register", "protocol"]),
        )
    }
}

impl TypedValueParser for DataTypeParser {
    type Value = DataType;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<DataType, clap::Error> {
        let path = Path::new(value);
        if path.extension().is_none_or(|extension| extension != EXTENSION) {
            let name = Self::names().parse_ref(command, arg, value)?;
            return Ok(DataType::BuiltIn(SpecKind::from_name(&name).expect("only names of specs pass")));
        }
        let refused =
            |why: String| clap::Error::raw(ErrorKind::ValueValidation, why + "\n").with_cmd(command);
        let name = path.display().to_string();
        #[cfg(feature = "scripts")]
        {
            let source =
                std::fs::read_to_string(path).map_err(|error| refused(format!("{name}: {error}")))?;
            let script = Script::new(&name, &source).map_err(|error| refused(error.to_string()))?;
            Ok(DataType::Defined { script, source })
        }
        #[cfg(not(feature = "scripts"))]
        Err(refused(format!(
            "{name}: this program was built without scripts; build it with the feature `scripts`"
        )))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let names: Vec<PossibleValue> = Self::names().possible_values()?.collect();
        Some(Box::new(names.into_iter()))
    }
}
