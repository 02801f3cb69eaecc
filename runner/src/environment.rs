//! What the programs of a run are told, and the folders that they get.

use crate::Place;
use crate::disk::Disk;
use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The variables `TRIBUNAL_…` of one program.
#[derive(Clone, Default, Debug)]
pub struct Environment {
    /// `TRIBUNAL_DIR`: a [`Folder`].
    pub folder: Option<PathBuf>,
    /// `TRIBUNAL_PREFIX`: how the run's keys begin.
    pub prefix: Option<String>,
    /// `TRIBUNAL_ISOLATION`: the level that was asked for.
    pub isolation: Option<String>,
    /// `TRIBUNAL_NODE`: the node that it talks to.
    pub node: Option<String>,
    /// `TRIBUNAL_CLIENT`: the number of its client.
    pub client: Option<usize>,
    /// Where it runs in a private network. That gives `TRIBUNAL_PEERS`, and to a server `TRIBUNAL_ADDRESS`.
    pub place: Option<Place>,
}

impl Environment {
    /// Sets the variables, and removes those that do not apply, so that none is inherited from another run.
    pub(crate) fn apply(&self, command: &mut Command) {
        self.place.iter().for_each(|place| place.enter(command));

        let address = self.place.as_ref().and_then(Place::address);
        let peers = self.place.as_ref().map(Place::peers);
        let client = self.client.map(|client| client.to_string());
        let variables = [
            ("TRIBUNAL_DIR", self.folder.as_deref().map(Path::as_os_str)),
            ("TRIBUNAL_PREFIX", self.prefix.as_deref().map(OsStr::new)),
            ("TRIBUNAL_ISOLATION", self.isolation.as_deref().map(OsStr::new)),
            ("TRIBUNAL_NODE", self.node.as_deref().map(OsStr::new)),
            ("TRIBUNAL_CLIENT", client.as_deref().map(OsStr::new)),
            ("TRIBUNAL_ADDRESS", address.as_deref().map(OsStr::new)),
            ("TRIBUNAL_PEERS", peers.as_deref().map(OsStr::new)),
        ];

        for (name, value) in variables {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
    }
}

/// A new folder for the data of one server, or of the adapters. Dropping it removes it.
#[derive(Debug)]
pub struct Folder {
    path: PathBuf,
    is_kept: bool,
    pub(crate) disk: Option<Disk>,
}

impl Folder {
    /// Creates a folder of this name among the temporary files. If it `is_kept`, it stays unless it is empty.
    ///
    /// # Errors
    /// If it exists, because it would not be the run's own, or cannot be created.
    pub fn create(name: &str, is_kept: bool) -> io::Result<Self> {
        let path = std::path::absolute(std::env::temp_dir().join(name))?;
        let builder = &mut std::fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);

        builder.create(&path)?;
        Ok(Self { path, is_kept, disk: None })
    }

    /// Puts it on a file system that can lose power. It must still be empty.
    ///
    /// # Errors
    /// If this build or this machine has no FUSE, or the user may not use it.
    pub fn mount(&mut self) -> io::Result<()> {
        self.disk = Some(Disk::mount(&self.path)?);
        Ok(())
    }

    pub(crate) fn keep(&mut self) {
        self.is_kept = true;
    }

    /// Its absolute path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        self.disk = None;
        _ = if self.is_kept { std::fs::remove_dir(&self.path) } else { std::fs::remove_dir_all(&self.path) };
    }
}
