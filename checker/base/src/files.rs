//! The files of a joined history.

/// The files of a joined history. Its lines are numbered through all of them.
#[derive(Default, Debug)]
pub struct Files {
    names: Vec<String>,
    /// Where the numbering jumps: a line of the history, its file, and its line there.
    runs: Vec<(u64, usize, u64)>,
}

impl Files {
    /// Begins the next file.
    pub fn begin(&mut self, name: &str) {
        self.names.push(name.into());
    }

    /// Says that the next line of the history is this line of the last file.
    pub fn push(&mut self, joined: u64, line: u64) {
        let file = self.names.len().saturating_sub(1);
        if self.runs.last().is_none_or(|&(first, of, at)| (of, at + (joined - first)) != (file, line)) {
            self.runs.push((joined, file, line));
        }
    }

    /// The names, in their order.
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// The file that a line of the history is in, and its line there.
    pub fn locate(&self, joined: u64) -> Option<(&str, u64)> {
        let &(first, file, line) = self.runs[..self.runs.partition_point(|run| run.0 <= joined)].last()?;
        Some((self.names.get(file)?, line.saturating_add(joined - first)))
    }

    /// The same as a sentence names it: `a.jsonl:7`.
    pub fn place(&self, joined: u64) -> String {
        match self.locate(joined) {
            Some((file, line)) => format!("{file}:{line}"),
            None => format!("line {joined}"),
        }
    }
}
