//! The files of the file system by their inode numbers: their names, their descriptors, and their unsynced changes.
//!
//! The folder begins empty and changes only through here, so the names in memory are those on the disk. Only the files that were
//! used last have descriptors, because a store may open more files than this process may.

use crate::syncs::Syncs;
use crate::undo::Undo;
use fuser::FileType;
use rustix::fs::{FallocateFlags, RenameFlags};
use rustix::io::Errno;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::ffi::{OsStr, OsString};
use std::fs::{self, File, Metadata, OpenOptions, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{FileExt, PermissionsExt};
use std::path::{Path, PathBuf};

const ROOT: u64 = 1;

/// The most descriptors, beside those of files that have lost their names.
const DESCRIPTORS: usize = 64;

/// A name in the folder with this number.
pub(crate) type Name<'a> = (u64, &'a OsStr);

/// An entry of a folder.
pub(crate) type Listed = (u64, FileType, OsString);

#[derive(Debug)]
pub(crate) struct Tree {
    /// The folder beneath the mount. No path leads there any more.
    beneath: File,
    nodes: HashMap<u64, Node>,
    last_number: u64,
    /// Data was written since the owner last cleared this.
    pub(crate) is_written: bool,
    /// The same for a sync.
    pub(crate) is_synced: bool,
    pub(crate) syncs: Syncs,
    /// The files that have got a descriptor, the latest last.
    opened: VecDeque<u64>,
}

#[derive(Debug)]
struct Node {
    kind: FileType,
    /// Several for hard links; none for the root, and for an open file that was removed.
    names: Vec<(u64, OsString)>,
    children: BTreeMap<OsString, u64>,
    file: Option<File>,
    handles: usize,
    undo: Option<Undo>,
}

impl Node {
    fn new(kind: FileType) -> Self {
        Self { kind, names: Vec::new(), children: BTreeMap::new(), file: None, handles: 0, undo: None }
    }
}

impl Tree {
    pub(crate) fn new(folder: &Path) -> io::Result<Self> {
        if fs::read_dir(folder)?.next().is_some() {
            return Err(Errno::NOTEMPTY.into());
        }
        let nodes = HashMap::from([(ROOT, Node::new(FileType::Directory))]);
        Ok(Self {
            beneath: File::open(folder)?,
            nodes,
            last_number: ROOT,
            is_written: false,
            is_synced: false,
            syncs: Syncs::default(),
            opened: VecDeque::new(),
        })
    }

    /// After `ESTALE` the kernel looks the path up again, as it must if a rename has just replaced the file.
    fn node(&self, number: u64) -> io::Result<&Node> {
        self.nodes.get(&number).ok_or_else(|| Errno::STALE.into())
    }

    fn node_mut(&mut self, number: u64) -> io::Result<&mut Node> {
        self.nodes.get_mut(&number).ok_or_else(|| Errno::STALE.into())
    }

    /// Where a node is in the folder beneath.
    pub(crate) fn path(&self, number: u64) -> io::Result<PathBuf> {
        let node = self.node(number)?;
        match (node.names.first(), &node.file) {
            (Some((parent, name)), _) => self.path_of((*parent, name)),
            (None, Some(file)) => Ok(format!("/proc/self/fd/{}", file.as_raw_fd()).into()),
            (None, None) => Ok(format!("/proc/self/fd/{}/.", self.beneath.as_raw_fd()).into()),
        }
    }

    fn path_of(&self, (parent, name): Name<'_>) -> io::Result<PathBuf> {
        Ok(self.path(parent)?.join(name))
    }

    pub(crate) fn find(&self, (parent, name): Name<'_>) -> io::Result<u64> {
        self.node(parent)?.children.get(name).copied().ok_or_else(|| Errno::NOENT.into())
    }

    pub(crate) fn metadata(&self, number: u64) -> io::Result<Metadata> {
        match &self.node(number)?.file {
            Some(file) => file.metadata(),
            None => fs::symlink_metadata(self.path(number)?),
        }
    }

    pub(crate) fn list(&self, number: u64) -> io::Result<Vec<Listed>> {
        let folder = self.node(number)?;
        let parent = folder.names.first().map_or(ROOT, |name| name.0);
        let dots =
            [(number, "."), (parent, "..")].map(|(node, name)| (node, FileType::Directory, name.into()));

        let children =
            folder.children.iter().map(|(name, &node)| (node, self.nodes[&node].kind, name.clone()));
        Ok(dots.into_iter().chain(children).collect())
    }

    /// Adds what `make` creates at its path.
    pub(crate) fn add(
        &mut self,
        name: Name<'_>,
        make: impl FnOnce(&Path) -> io::Result<()>,
    ) -> io::Result<u64> {
        let path = self.path_of(name)?;
        make(&path)?;
        let kind = FileType::from_std(fs::symlink_metadata(&path)?.file_type()).ok_or(Errno::IO)?;

        self.last_number += 1;
        self.nodes.insert(self.last_number, Node::new(kind));
        self.attach(self.last_number, name)?;
        Ok(self.last_number)
    }

    pub(crate) fn link(&mut self, number: u64, name: Name<'_>) -> io::Result<()> {
        fs::hard_link(self.path(number)?, self.path_of(name)?)?;
        self.attach(number, name)
    }

    pub(crate) fn remove(&mut self, name: Name<'_>) -> io::Result<()> {
        self.hold_if_open(name)?;
        let is_folder = self.node(self.find(name)?)?.kind == FileType::Directory;
        let path = self.path_of(name)?;
        if is_folder { fs::remove_dir(path) } else { fs::remove_file(path) }?;

        let removed = self.detach(name)?;
        self.forget_if_unused(removed);
        Ok(())
    }

    pub(crate) fn rename(&mut self, from: Name<'_>, to: Name<'_>, flags: RenameFlags) -> io::Result<()> {
        if flags.contains(RenameFlags::WHITEOUT) {
            return Err(Errno::INVAL.into());
        }
        self.hold_if_open(to)?;
        let here = rustix::fs::CWD;
        rustix::fs::renameat_with(here, self.path_of(from)?, here, self.path_of(to)?, flags)?;
        // Between two links of one file, a rename does nothing.
        if self.find(to).ok() == Some(self.find(from)?) {
            return Ok(());
        }

        let (moved, replaced) = (self.detach(from)?, self.detach(to).ok());
        self.attach(moved, to)?;
        match replaced {
            Some(other) if flags.contains(RenameFlags::EXCHANGE) => self.attach(other, from)?,
            Some(other) => self.forget_if_unused(other),
            None => {}
        }
        Ok(())
    }

    fn attach(&mut self, number: u64, (parent, name): Name<'_>) -> io::Result<()> {
        self.node_mut(parent)?.children.insert(name.into(), number);
        self.node_mut(number)?.names.push((parent, name.into()));
        Ok(())
    }

    fn detach(&mut self, (parent, name): Name<'_>) -> io::Result<u64> {
        let number = self.node_mut(parent)?.children.remove(name).ok_or(Errno::NOENT)?;
        self.node_mut(number)?.names.retain(|other| other.0 != parent || other.1 != name);
        Ok(number)
    }

    fn forget_if_unused(&mut self, number: u64) {
        if self.nodes.get(&number).is_some_and(|node| node.names.is_empty() && node.handles == 0) {
            self.nodes.remove(&number);
        }
    }

    fn descriptor(&mut self, number: u64) -> io::Result<&File> {
        if self.node(number)?.file.is_none() {
            if self.opened.len() == DESCRIPTORS
                && let Some(oldest) = self.opened.pop_front().and_then(|oldest| self.nodes.get_mut(&oldest))
                && !oldest.names.is_empty()
            {
                oldest.file = None;
            }

            self.node_mut(number)?.file = Some(open_whatever_its_mode(&self.path(number)?)?);
            self.opened.push_back(number);
        }
        Ok(self.node(number)?.file.as_ref().ok_or(Errno::BADF)?)
    }

    /// Once its name is gone, only a descriptor leads to an open file.
    fn hold_if_open(&mut self, name: Name<'_>) -> io::Result<()> {
        match self.find(name) {
            Ok(number) if self.node(number)?.handles > 0 => self.descriptor(number).map(drop),
            _ => Ok(()),
        }
    }

    pub(crate) fn open(&mut self, number: u64) -> io::Result<()> {
        self.descriptor(number)?;
        self.node_mut(number)?.handles += 1;
        Ok(())
    }

    pub(crate) fn close(&mut self, number: u64) {
        let Ok(node) = self.node_mut(number) else { return };
        node.handles = node.handles.saturating_sub(1);
        if node.handles == 0 {
            node.file = None;
            self.forget_if_unused(number);
        }
    }

    /// Reads an open file. The result is short only at the end of the file.
    pub(crate) fn read(&mut self, number: u64, offset: u64, size: usize) -> io::Result<Vec<u8>> {
        let file = self.descriptor(number)?;
        let mut bytes = vec![0; file.metadata()?.len().saturating_sub(offset).min(size as u64) as usize];
        file.read_exact_at(&mut bytes, offset)?;
        Ok(bytes)
    }

    /// Changes a file, which need not be open, in a way that can be undone.
    fn change<T>(
        &mut self,
        number: u64,
        change: impl FnOnce(&File, &mut Undo) -> io::Result<T>,
    ) -> io::Result<T> {
        self.open(number)?;
        let result = self.node_mut(number).and_then(|Node { file, undo, .. }| {
            let file = file.as_ref().ok_or(Errno::BADF)?;
            let log = undo.take().map_or_else(|| Undo::new(file), Ok)?;
            change(file, undo.insert(log))
        });

        self.close(number);
        result
    }

    pub(crate) fn write(&mut self, number: u64, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        self.is_written = true;
        self.change(number, |file, undo| {
            undo.save(file, offset, bytes.len() as u64)?;
            file.write_at(bytes, offset)
        })
    }

    /// Writes bytes that are durable at once. Other changes of the file stay as they are.
    pub(crate) fn write_through(&mut self, number: u64, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        (self.is_written, self.is_synced) = (true, true);
        self.change(number, |file, undo| undo.write_through(file, offset, bytes))
    }

    pub(crate) fn set_length(&mut self, number: u64, length: u64) -> io::Result<()> {
        self.change(number, |file, undo| file.set_len(length).map(|()| undo.truncate(length)))
    }

    pub(crate) fn allocate(
        &mut self,
        number: u64,
        offset: u64,
        size: u64,
        mode: FallocateFlags,
    ) -> io::Result<()> {
        let zeroes = FallocateFlags::PUNCH_HOLE | FallocateFlags::ZERO_RANGE;
        if !(zeroes | FallocateFlags::KEEP_SIZE).contains(mode) {
            return Err(Errno::OPNOTSUPP.into());
        }

        self.change(number, |file, undo| {
            if mode.intersects(zeroes) {
                undo.save(file, offset, size)?;
            }
            Ok(rustix::fs::fallocate(file, mode, offset, size)?)
        })
    }

    /// The disk beneath is not synced: it does not lose power.
    pub(crate) fn sync(&mut self, number: u64) -> io::Result<()> {
        self.is_synced = true;
        self.node_mut(number).map(|node| node.undo = None)
    }

    pub(crate) fn sync_all(&mut self) {
        self.nodes.values_mut().for_each(|node| node.undo = None);
    }

    /// Returns each file to its last sync, and lists those that had changed.
    pub(crate) fn undo_all(&mut self) -> io::Result<Vec<u64>> {
        self.syncs = Syncs::Working;
        let changed: Vec<u64> =
            self.nodes.iter().filter(|(_, node)| node.undo.is_some()).map(|(&number, _)| number).collect();
        for &number in &changed {
            self.change(number, |file, undo| undo.apply(file))?;
        }

        self.sync_all();
        Ok(changed)
    }

    #[cfg(test)]
    pub(crate) fn saved_bytes(&self) -> usize {
        self.nodes.values().filter_map(|node| node.undo.as_ref()).map(Undo::saved_bytes).sum()
    }
}

/// Opens a file to read and write. The kernel has checked the caller's rights, and an undo needs both.
fn open_whatever_its_mode(path: &Path) -> io::Result<File> {
    let open = || OpenOptions::new().read(true).write(true).open(path);
    match open() {
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            let permissions = fs::metadata(path)?.permissions();
            fs::set_permissions(path, Permissions::from_mode(0o600))?;
            let file = open();
            fs::set_permissions(path, permissions).and(file)
        }
        result => result,
    }
}
