//! `--spec`: a data type by its name, or by a file that defines one.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command};
use std::ffi::OsStr;
use std::path::Path;
use tribunal_checker::spec::SpecKind;
pub(crate) use tribunal_pipeline::read::{DataType, Listed};
#[cfg(feature = "scripts")]
use tribunal_scripts::Script;

/// Files that define a data type and declare its calls.
#[derive(Clone)]
pub(crate) struct ListedParser;

impl TypedValueParser for ListedParser {
    type Value = Listed;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<Listed, clap::Error> {
        let path = Path::new(value);
        let refused = |why: &str| {
            clap::Error::raw(ErrorKind::ValueValidation, format!("{}: {why}\n", path.display()))
                .with_cmd(command)
        };
        let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        if path.extension().is_none_or(|extension| extension != EXTENSION) {
            return Err(refused("expected a file whose name ends in .rhai"));
        }
        if SpecKind::from_name(&name).is_some() {
            return Err(refused("a built-in data type has this name; give the file another one"));
        }
        let of = DataTypeParser.parse_ref(command, arg, value)?;
        match of.declared() {
            Some(_) => Ok(Listed { stem: name, path: path.display().to_string(), of }),
            None => Err(refused(
                "it declares no calls, so no history shows it; add `fn calls() { [#{ name: \"…\" }] }`, or use --spec",
            )),
        }
    }
}

/// Names of data types, and files that define one.
#[derive(Clone)]
pub(crate) struct DataTypeParser;

/// The file extension of definitions.
const EXTENSION: &str = "rhai";

impl DataTypeParser {
    fn names() -> PossibleValuesParser {
        PossibleValuesParser::new(
            SpecKind::ALL.iter().chain(SpecKind::NAMED).map(|spec| spec.name()).chain([
                "cas-register",
                "protocol",
                "log",
            ]),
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
                tribunal_formats::read_text(path).map_err(|error| refused(format!("{name}: {error}")))?;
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
