//! The scripts of `--replay` and `--known`, and the models by which they are checked.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_checker::model::Model;
use tribunal_drivers::sql::Syntax;
use tribunal_formats::decode_text;
use tribunal_scenarios::{Known, Script, ScriptError};

/// The most bytes of a script.
const LARGEST: u64 = 1 << 20;

/// Reads a script. If no model is required, its own are.
pub(super) fn read(path: &Path, syntax: Syntax, required: &mut Vec<Model>) -> Result<Script, String> {
    let at = |line: usize, message: &str| format!("{}:{line}: {message}", path.display());
    let text = text(path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let script = Script::parse(&text, syntax).map_err(|error| at(error.line, &error.message))?;

    if let Some((line, names)) = script.model() {
        let model = |name: &str| name.trim().parse::<Model>().map_err(|error| at(line, &error.to_string()));
        let own = names.split(',').map(model).collect::<Result<_, _>>()?;
        if required.is_empty() {
            *required = own;
        }
    }

    if let Some(ScriptError { line, message }) = script.unknown_meaning() {
        if !script.has_expectations() || !required.is_empty() {
            return Err(at(
                *line,
                &format!("{message}. To run any SQL, give its results with `-- expect:`, and name no model"),
            ));
        }
        // An unmet expectation is an impossible result, and so violates any model.
        required.push(Model::Isolation(Level::new(Isolation::Serializable, Strength::Free)));
    }
    Ok(script)
}

/// Reads the scripts in a folder, and in the folders directly below it, as runs have saved them.
pub(super) fn known(folder: &Path, syntax: Syntax, required: &[Model]) -> Result<Vec<Known>, String> {
    let entries = |folder: &Path| -> Result<Vec<PathBuf>, String> {
        let paths =
            std::fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
        paths.map_err(|error| format!("cannot read the folder {}: {error}", folder.display()))
    };

    let mut paths = Vec::new();
    for path in entries(folder)? {
        paths.extend(if path.is_dir() { entries(&path)? } else { vec![path] });
    }
    paths.retain(|path| path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("sql")));
    paths.sort();

    let known = |path: &PathBuf| {
        let script = read(path, syntax, &mut Vec::new())?;
        Ok(Known {
            name: path.display().to_string(),
            script,
            models: required.iter().map(ToString::to_string).collect(),
        })
    };
    paths.iter().map(known).collect()
}

fn text(path: &Path) -> std::io::Result<String> {
    let mut bytes = Vec::new();
    if File::open(path)?.take(LARGEST + 1).read_to_end(&mut bytes)? as u64 > LARGEST {
        return Err(std::io::Error::other("a script has at most 1 MiB"));
    }
    decode_text(&bytes)
}
