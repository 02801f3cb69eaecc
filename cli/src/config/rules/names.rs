//! Which histories the `name` of an entry means. It does not matter how their paths are spelt.
//!
//! A path is compared as it was typed and as seen from the project, both without `.`, `..` and needless slashes. The folders above
//! the project count only if they were typed, so that `cache/**` does not match everything in `~/cache/project`. No file is
//! opened, because `merge` has only names.

use glob::{MatchOptions, Pattern, PatternError};
use std::path::{Component, Path, PathBuf, is_separator};

/// Where relative paths start.
#[derive(Clone, Debug)]
pub(super) struct Project {
    working_directory: PathBuf,
    /// The innermost folder that contains both the working directory and the configuration.
    root: PathBuf,
}

impl Project {
    pub(super) fn around(configuration: &Path) -> Self {
        let working_directory = std::env::current_dir().unwrap_or_default();
        let configuration = normalize(&working_directory.join(configuration));
        let root = working_directory.ancestors().find(|folder| configuration.starts_with(folder));
        Self { root: root.map(Path::to_owned).unwrap_or_default(), working_directory }
    }
}

pub(super) struct NamePattern {
    glob: Pattern,
    project: Project,
}

impl NamePattern {
    pub(super) fn new(source: &str, mut project: Project) -> Result<Self, PatternError> {
        let (path, part) = source.split_at(source.find('#').unwrap_or(source.len()));
        let path = normalize(Path::new(path));
        if path.is_absolute() {
            project.root.clear();
        }
        Ok(Self { glob: Pattern::new(&format!("{}{part}", path.display()))?, project })
    }

    /// Whether the pattern fits the end of `PATH#NAME` or of `PATH`.
    pub(super) fn matches(&self, name: &str) -> bool {
        // A file's name may have a `#` too.
        ends(name).any(|end| {
            let (path, part) = name.split_at(end);
            let absolute = normalize(&self.project.working_directory.join(path));
            let in_project = absolute.strip_prefix(&self.project.root).unwrap_or(&absolute);
            let typed = normalize(Path::new(path));
            [&typed, in_project].iter().any(|path| self.fits_end(&format!("{}{part}", path.display())))
        })
    }

    fn fits_end(&self, name: &str) -> bool {
        let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
        ends(name).any(|end| {
            let separators = name[..end].match_indices(|c| c == '#' || is_separator(c));
            let mut starts = separators.map(|(at, _)| at + 1).chain([0]);
            starts.any(|start| self.glob.matches_with(&name[start..end], options))
        })
    }
}

/// Where the path in a name may end.
fn ends(name: &str) -> impl Iterator<Item = usize> {
    name.match_indices('#').map(|(at, _)| at).chain([name.len()])
}

/// The shortest spelling of a path that has no links.
fn normalize(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if normal.file_name().is_some() => _ = normal.pop(),
            component => normal.push(component),
        }
    }
    normal
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fits(pattern: &str, name: &str) -> bool {
        let project = Project { working_directory: "/cache/shop/runs".into(), root: "/cache/shop".into() };
        NamePattern::new(pattern, project).unwrap().matches(name)
    }

    #[test]
    fn a_pattern_fits_whole_parts_at_the_end_of_a_name() {
        let name = "./runs/cache/é-1.jsonl#slow";
        for pattern in ["é-?.jsonl", "cache/*", "runs/**/*.jsonl", "*.jsonl#slow", "slow", "*"] {
            assert!(fits(pattern, name), "{pattern}");
        }
        for pattern in ["1.jsonl", "runs/*", "cache", "*.jsonl#fast", "low", "CACHE/*", ""] {
            assert!(!fits(pattern, name), "{pattern}");
        }
    }

    #[test]
    fn a_folder_counts_only_if_the_path_ends_in_it_and_it_is_typed_or_in_the_project() {
        assert!(fits("runs/*", "a.jsonl"));
        assert!(fits("shop/runs/*", "../../shop/runs/a.jsonl"));
        assert!(!fits("cache/**", "a.jsonl"));
        assert!(!fits("old/**", "old/../new/a.jsonl"));
    }
}
