//! A folder of GoVector's logs. Each host writes a file of its own, and together they are one log.

use super::draft::Draft;
use super::shiviz;
use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::recording::{Sink, Source};
use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};

/// The first bytes of a file show whether it is worth reading.
const HEAD: usize = 4 << 10;

/// The text of a file, if it begins like a log.
fn text(path: &Path) -> Result<Option<String>, FormatError> {
    let name = path.to_string_lossy();
    let file = File::open(path).map_err(|error| FormatError::io(&name, 0, &error))?;
    let mut input = Input::new(file, &name)?;
    if !shiviz::begins(input.peek(HEAD)?.trim_ascii_start()) {
        return Ok(None);
    }
    Ok(Some(String::from_utf8_lossy(&input.rest()?).into_owned()))
}

/// The files of a folder that are one log of GoVector's: at least two, each with the events of one host, and no host in two of them.
#[must_use]
pub fn govector_files(folder: &Path) -> Vec<PathBuf> {
    let is_candidate = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let plain = name.trim_end_matches(".gz").trim_end_matches(".zst");
        !name.starts_with('.') && (plain.ends_with(".txt") || plain.ends_with(".log")) && path.is_file()
    };
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(is_candidate).collect();
    paths.sort();

    let with_host = |path: PathBuf| Some((shiviz::only_host(&text(&path).ok()??)?.to_owned(), path));
    let (hosts, paths): (BTreeSet<String>, Vec<PathBuf>) = paths.into_iter().filter_map(with_host).unzip();
    if paths.len() > 1 && hosts.len() == paths.len() { paths } else { Vec::new() }
}

/// Reads these files of a folder as one log for each execution.
///
/// # Errors
/// If one of them cannot be read.
pub(crate) fn read(
    folder: &Path,
    files: &[PathBuf],
    options: &ReadOptions,
    sink: Sink<'_>,
) -> Result<(), FormatError> {
    let texts: Vec<String> =
        files.iter().map(|path| text(path).map(Option::unwrap_or_default)).collect::<Result<_, _>>()?;
    let name = folder.to_string_lossy();
    let source = Source::new(&name, Format::ShiViz, options);
    let note =
        format!("the {} files of the hosts were read as one log; lines count within each file", files.len());
    let sink: Sink<'_> = &mut |mut recording| {
        recording.notes.push(note.clone());
        sink(recording)
    };

    let mut draft = Draft::new(&source, sink);
    shiviz::take_files(&texts.iter().map(String::as_str).collect::<Vec<_>>(), &mut draft);
    draft.finish();
    Ok(())
}
