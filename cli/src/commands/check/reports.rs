//! Further reports of a run, beside its output: `--report`, and the job summary of GitHub.

use crate::console::file;
use crate::report::{Joiner, Look, Piece, Renderer, ReportFormat, Totals};
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::PathBuf;

/// One further report, while its pieces come.
pub(super) struct Further {
    pub(super) renderer: Renderer,
    path: PathBuf,
    /// The file has the text of other steps, which must stay.
    is_shared: bool,
    joiner: Joiner,
    text: String,
}

/// Reads the value of `--report`.
pub(super) fn parse(text: &str) -> Result<(PathBuf, ReportFormat), String> {
    let path = PathBuf::from(text);
    let format = ReportFormat::of_path(&path)
        .ok_or("its extension must name a format: .html, .md, .xml, .json, .jsonl or .txt")?;
    Ok((path, format))
}

impl Further {
    /// The reports that go with an output.
    pub(super) fn all(reports: &[(PathBuf, ReportFormat)], output: Renderer) -> Vec<Self> {
        let new = |path: PathBuf, format, is_shared| {
            let renderer = Renderer { format, look: Look::detect(false), ..output };
            Self { renderer, path, is_shared, joiner: Joiner::new(renderer), text: String::new() }
        };

        let summary = std::env::var_os("GITHUB_STEP_SUMMARY")
            .filter(|path| output.format == ReportFormat::Github && !path.is_empty());
        let asked = reports.iter().map(|(path, format)| new(path.clone(), *format, false));
        asked.chain(summary.map(|path| new(path.into(), ReportFormat::Markdown, true))).collect()
    }

    pub(super) fn add(&mut self, piece: Piece) {
        self.text += &self.joiner.piece(piece);
    }

    pub(super) fn write(&mut self, totals: &Totals) -> io::Result<()> {
        self.text += &self.joiner.end(totals);
        if !self.is_shared {
            return file::write(&self.path, |out| out.write_all(self.text.as_bytes()));
        }

        let file = OpenOptions::new().append(true).create(true).open(&self.path);
        file.and_then(|mut file| writeln!(file, "{}", self.text))
            .map_err(|error| file::unwritable(&self.path, &error))
    }
}
