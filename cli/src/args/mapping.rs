//! `--mapping`: the file is read with the command line, so that an error in it comes before any history is opened.

use std::sync::Arc;
use tribunal_formats::Mapping;

pub(super) fn of_file(path: &str) -> Result<Arc<Mapping>, String> {
    let text = tribunal_formats::read_text(path).map_err(|error| format!("cannot read {path}: {error}"))?;
    Mapping::from_toml(&text, path).map(Arc::new).map_err(|error| error.to_string())
}

pub(super) fn of_text(text: &str) -> Result<Arc<Mapping>, String> {
    Mapping::from_toml(text, "mapping").map(Arc::new).map_err(|error| error.to_string())
}
