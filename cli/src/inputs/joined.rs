//! Files and folders that `--join` makes one history. Each file that may be a history must be readable, or nothing is checked.

use super::{Folder, Input, Timer};
use crate::host::Stdin;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tribunal_checker::advice::Notice;
use tribunal_formats::{FormatError, Join, ReadOptions, Recording};
use tribunal_pipeline::Rule;

#[derive(Debug)]
pub(crate) struct Joined {
    pub(super) name: String,
    pub(super) inputs: Vec<Input>,
    folders: Vec<Arc<Folder>>,
}

impl Joined {
    /// The one input that stands for all that these paths name.
    pub(super) fn input(paths: &[PathBuf], all: Vec<Input>) -> Input {
        let (mut inputs, mut folders) = (Vec::new(), Vec::new());
        for input in all {
            if let Input::Listed(.., folder) = &input {
                folder.has_history();
            }
            match input {
                Input::End(folder) => folders.push(folder),
                input => inputs.push(input),
            }
        }

        if let ([report @ Input::Report(_)], [_]) = (&inputs[..], paths) {
            return report.clone();
        }
        let name = Join::name(&Vec::from_iter(paths.iter().map(|path| path.to_string_lossy().into_owned())));
        Input::Joined(Arc::new(Self { name, inputs, folders }))
    }

    /// The paths of its files, and of their folders.
    fn members(&self) -> BTreeSet<String> {
        let mut members = BTreeSet::from_iter(self.folders.iter().map(|folder| folder.name()));
        for file in self.inputs.iter().map(Input::name) {
            members.extend(Path::new(&file).parent().map(|folder| folder.display().to_string()));
            members.insert(file);
        }
        members
    }

    /// Lets each rule apply to the joined history if it applies to one of its files or folders.
    pub(crate) fn extend_rules(&self, rules: &mut [Rule]) {
        let members = Arc::new(self.members());
        for rule in rules {
            let matches = Arc::clone(&rule.matches);
            let members = Arc::clone(&members);
            let joined = self.name.clone();
            rule.matches = Arc::new(move |name| {
                // Joined files may hold several histories, which are called `#NAME` in each of them.
                let part =
                    name.strip_prefix(&joined).filter(|part| part.starts_with('#')).unwrap_or_default();
                matches(name) || members.iter().any(|member| matches(&format!("{member}{part}")))
            });
        }
    }

    /// The records of all files.
    pub(crate) fn collect(
        &self,
        stdin: &mut Option<Stdin>,
        options: &ReadOptions,
        timer: &Timer,
    ) -> Result<Join, FormatError> {
        self.folders.iter().find_map(|folder| folder.fault()).map_or(Ok(()), Err)?;

        let mut open = |at: usize| -> io::Result<Box<dyn Read>> {
            match &self.inputs[at] {
                Input::File(path, Some(_)) | Input::Listed(path, Some(_), _) => {
                    Ok(Box::new(File::open(path)?))
                }
                Input::File(path, _) | Input::Listed(path, ..) => Ok(Box::new(timer.pipe(File::open(path)?))),
                input => match stdin.take_if(|stdin| input.has_stdin() && stdin.histories.is_empty()) {
                    Some(stdin) => Ok(Box::new(timer.pipe(stdin.bytes))),
                    None => {
                        Err(io::Error::other("only files can be joined, and this is a history of its own"))
                    }
                },
            }
        };
        Join::of(&Vec::from_iter(self.inputs.iter().map(Input::name)), &mut open, options, &|| timer.go_on())
    }

    /// Passes the history to `sink`, or the error of one of its files.
    pub(super) fn read(
        &self,
        stdin: &mut Option<Stdin>,
        options: &ReadOptions,
        timer: &Timer,
        sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
    ) -> Result<(), FormatError> {
        let mut pass_on = |mut recording: Recording| {
            let skipped = self.folders.iter().flat_map(|folder| folder.skipped_histories());
            recording.notes.extend(skipped.map(|remark| Notice::Warning(remark.into())));
            sink(recording)
        };

        match self.collect(stdin, options, timer) {
            Ok(join) => join.read(&self.name, &|| timer.go_on(), &mut pass_on)?,
            Err(error) if timer.stopped().is_some() => return Err(error),
            Err(error) => _ = pass_on(Join::failed(error)),
        }
        Ok(())
    }
}
