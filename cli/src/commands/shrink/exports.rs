//! `--export`: files beside the result.

use crate::console::file;
use crate::report::{Explanation, dot, svg, trace};
use std::io;
use std::path::{Path, PathBuf};
use tribunal_checker::history::History;

/// What to write, and where.
#[derive(Clone, Debug)]
pub(super) enum Export {
    /// The forced orders, for Graphviz.
    Dot(PathBuf),
    /// The picture of the violation.
    Svg(PathBuf),
    /// The history with the violation marked, for Perfetto.
    Trace(PathBuf),
}

impl Export {
    /// `dot=FILE`, `svg=FILE` or `trace=FILE`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            Some((_, "")) => Err("the name of the file is missing".into()),
            Some(("dot", file)) => Ok(Self::Dot(file.into())),
            Some(("svg", file)) => Ok(Self::Svg(file.into())),
            Some(("trace", file)) => Ok(Self::Trace(file.into())),
            _ => Err("expected `dot=FILE`, `svg=FILE` or `trace=FILE`".into()),
        }
    }

    /// The file.
    pub(super) fn path(&self) -> &Path {
        let (Self::Dot(path) | Self::Svg(path) | Self::Trace(path)) = self;
        path
    }
}

/// The exports of a run. They show the first violated history. A trace may also show a consistent one.
pub(super) struct Exports<'a> {
    exports: &'a [Export],
    /// A violation was written.
    violation: bool,
    /// Histories that came after it.
    passed: usize,
    /// Something was written.
    any: bool,
}

impl<'a> Exports<'a> {
    /// Nothing written yet.
    pub(super) fn new(exports: &'a [Export]) -> Self {
        Self { exports, violation: false, passed: 0, any: false }
    }

    /// Writes the requested files, unless they were written for an earlier history.
    pub(super) fn write(
        &mut self,
        history: &History,
        explanation: Option<&Explanation>,
        name: &str,
    ) -> io::Result<()> {
        if self.violation || self.any && explanation.is_none() {
            self.passed += usize::from(explanation.is_some());
            return Ok(());
        }
        self.violation = explanation.is_some();
        for export in self.exports {
            let (path, text) = match (export, explanation) {
                (Export::Dot(path), Some(explanation)) => (path, Some(dot(history, explanation, name))),
                (Export::Svg(path), Some(explanation)) => (path, Some(svg(history, explanation))),
                (Export::Dot(_) | Export::Svg(_), None) => continue,
                (Export::Trace(path), _) => (path, None),
            };
            self.any = true;
            file::write(path, |out| match text {
                Some(text) => out.write_all(text.as_bytes()),
                None => trace(history, explanation, name, out),
            })?;
        }
        Ok(())
    }

    /// A warning about exports that were not written.
    pub(super) fn warning(&self) -> Option<String> {
        let drawn = self.exports.iter().any(|export| !matches!(export, Export::Trace(_)));
        match self.passed {
            _ if self.exports.is_empty() => None,
            0 if drawn && !self.violation => {
                Some("no picture was written, because nothing is violated".into())
            }
            0 => None,
            1 => Some("one further violated history was not exported".into()),
            more => Some(format!("{more} further violated histories were not exported")),
        }
    }
}
