//! The kernel's calls, translated for the [`Tree`]. A file needs no handle, because all who open it share one descriptor.

use crate::locked;
use crate::syncs::Waiting;
use crate::tree::{Listed, Name, Tree};
use fuser::{
    FileAttr, FileHandle, FileType, Filesystem, FopenFlags, Generation, INodeNo, InitFlags, KernelConfig,
    LockOwner, Mode, OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate, ReplyData, ReplyDirectory,
    ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite, Request, SecurityContext, SetAttr, TimeOrNow,
    WriteFlags,
};
use rustix::fs::{AtFlags, CWD, FallocateFlags, OFlags, Timespec, Timestamps};
use rustix::io::Errno;
use std::collections::{HashMap, HashSet};
use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{MetadataExt, PermissionsExt, lchown, symlink};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, UNIX_EPOCH};

/// How long the kernel may cache. It sees every change but a power loss, and is told of that.
const TTL: Duration = Duration::from_secs(3600);

pub(crate) struct Calls {
    tree: Arc<Mutex<Tree>>,
    /// What each open folder held when its listing began, so that removals do not shift the rest.
    listings: Mutex<HashMap<u64, Vec<Listed>>>,
    last_listing: AtomicU64,
    /// The threads that are in a synchronous write, with its file. The kernel ends that with an `fsync` for only the written bytes.
    writing_through: Mutex<HashSet<(u32, u64)>>,
}

impl Calls {
    pub(crate) fn new(tree: Arc<Mutex<Tree>>) -> Self {
        Self {
            tree,
            listings: Mutex::default(),
            last_listing: AtomicU64::new(0),
            writing_through: Mutex::default(),
        }
    }

    fn tree(&self) -> MutexGuard<'_, Tree> {
        locked(&self.tree)
    }

    /// Creates something that belongs to the caller. The mode is set afterwards, because this process has a umask of its own.
    fn add(
        &self,
        owner: Owner,
        name: Name<'_>,
        mode: Option<Mode>,
        make: impl FnOnce(&Path) -> io::Result<()>,
    ) -> io::Result<FileAttr> {
        let mut tree = self.tree();
        let node = tree.add(name, make)?;

        let path = tree.path(node)?;
        if rustix::process::geteuid().is_root() {
            lchown(&path, Some(owner.uid), Some(owner.gid))?;
        }
        mode.map_or(Ok(()), |mode| set_mode(&path, mode))?;
        attributes(&tree, node)
    }

    fn add_file(&self, owner: Owner, name: Name<'_>, kind: FileType, mode: Mode) -> io::Result<FileAttr> {
        let kind = match kind {
            FileType::RegularFile => rustix::fs::FileType::RegularFile,
            FileType::NamedPipe => rustix::fs::FileType::Fifo,
            FileType::Socket => rustix::fs::FileType::Socket,
            _ => return Err(Errno::PERM.into()),
        };
        let make = |path: &Path| Ok(rustix::fs::mknodat(CWD, path, kind, rustix::fs::Mode::RUSR, 0)?);
        self.add(owner, name, Some(mode), make)
    }
}

impl Filesystem for Calls {
    fn init(&mut self, _: &Request, config: &mut KernelConfig) -> io::Result<()> {
        // With this, the parts of a large direct write may arrive out of order.
        config.remove_capabilities(InitFlags::FUSE_ASYNC_DIO);
        Ok(())
    }

    fn lookup(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let tree = self.tree();
        entry(reply, tree.find((parent.0, name)).and_then(|node| attributes(&tree, node)));
    }

    fn getattr(&self, _: &Request, node: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        match attributes(&self.tree(), node.0) {
            Ok(attributes) => reply.attr(&TTL, &attributes),
            Err(error) => reply.error(error.into()),
        }
    }

    fn setattr(
        &self,
        _: &Request,
        node: INodeNo,
        changes: SetAttr,
        _: Option<FileHandle>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let SetAttr { mode, uid: user, gid: group, size: length, atime: accessed, mtime: modified, .. } =
            changes;
        let mut tree = self.tree();
        let result = tree.path(node.0).and_then(|path| {
            // The path of a removed file is a link to it.
            let is_link = tree.metadata(node.0)?.is_symlink();
            let flags = if is_link { AtFlags::SYMLINK_NOFOLLOW } else { AtFlags::empty() };

            length.map_or(Ok(()), |length| tree.set_length(node.0, length))?;
            if user.is_some() || group.is_some() {
                let (user, group) =
                    (user.map(rustix::fs::Uid::from_raw), group.map(rustix::fs::Gid::from_raw));
                rustix::fs::chownat(CWD, &path, user, group, flags)?;
            }
            mode.filter(|_| !is_link).map_or(Ok(()), |mode| set_mode(&path, mode))?;
            if accessed.is_some() || modified.is_some() {
                let times =
                    Timestamps { last_access: timespec(accessed), last_modification: timespec(modified) };
                rustix::fs::utimensat(CWD, &path, &times, flags)?;
            }
            attributes(&tree, node.0)
        });

        match result {
            Ok(attributes) => reply.attr(&TTL, &attributes),
            Err(error) => reply.error(error.into()),
        }
    }

    fn readlink(&self, _: &Request, node: INodeNo, reply: ReplyData) {
        match self.tree().path(node.0).and_then(fs::read_link) {
            Ok(target) => reply.data(target.as_os_str().as_bytes()),
            Err(error) => reply.error(error.into()),
        }
    }

    fn mknod(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        kind: FileType,
        mode: Mode,
        _: Mode,
        _: u32,
        owner: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        entry(reply, self.add_file(owner, (parent.0, name), kind, mode));
    }

    fn mkdir(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        _: Mode,
        owner: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        entry(reply, self.add(owner, (parent.0, name), Some(mode), |path| fs::create_dir(path)));
    }

    fn symlink(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        target: &Path,
        owner: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        entry(reply, self.add(owner, (parent.0, name), None, |path| symlink(target, path)));
    }

    fn link(&self, _: &Request, node: INodeNo, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let mut tree = self.tree();
        entry(reply, tree.link(node.0, (parent.0, name)).and_then(|()| attributes(&tree, node.0)));
    }

    fn unlink(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        done(reply, self.tree().remove((parent.0, name)));
    }

    fn rmdir(&self, _: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        done(reply, self.tree().remove((parent.0, name)));
    }

    fn rename(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        new_parent: INodeNo,
        new_name: &OsStr,
        flags: RenameFlags,
        _: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        let flags = rustix::fs::RenameFlags::from_bits_retain(flags.bits());
        done(reply, self.tree().rename((parent.0, name), (new_parent.0, new_name), flags));
    }

    fn create(
        &self,
        _: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        _: Mode,
        _: OpenFlags,
        _: bool,
        owner: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let created = self.add_file(owner, (parent.0, name), FileType::RegularFile, mode);
        match created.and_then(|file| self.tree().open(file.ino.0).map(|()| file)) {
            Ok(file) => {
                reply.created(&TTL, &file, Generation(0), FileHandle(0), FopenFlags::FOPEN_KEEP_CACHE);
            }
            Err(error) => reply.error(error.into()),
        }
    }

    fn open(&self, _: &Request, node: INodeNo, _: OpenFlags, _: bool, reply: ReplyOpen) {
        match self.tree().open(node.0) {
            Ok(()) => reply.opened(FileHandle(0), FopenFlags::FOPEN_KEEP_CACHE),
            Err(error) => reply.error(error.into()),
        }
    }

    fn release(
        &self,
        _: &Request,
        node: INodeNo,
        _: FileHandle,
        _: OpenFlags,
        _: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        self.tree().close(node.0);
        reply.ok();
    }

    fn read(
        &self,
        _: &Request,
        node: INodeNo,
        _: FileHandle,
        offset: u64,
        size: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        match self.tree().read(node.0, offset, size as usize) {
            Ok(bytes) => reply.data(&bytes),
            Err(error) => reply.error(error.into()),
        }
    }

    fn write(
        &self,
        request: &Request,
        node: INodeNo,
        _: FileHandle,
        offset: u64,
        bytes: &[u8],
        _: WriteFlags,
        flags: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let mut tree = self.tree();
        let flags = OFlags::from_bits_retain(flags.0.cast_unsigned());
        let written = if !flags.intersects(OFlags::SYNC) {
            tree.write(node.0, offset, bytes)
        } else if tree.syncs.are_working() {
            tree.write_through(node.0, offset, bytes).inspect(|_| {
                // With `O_DIRECT`, not every kernel sends that `fsync`. A thread of another namespace has no id.
                if !flags.contains(OFlags::DIRECT) && request.pid() != 0 {
                    locked(&self.writing_through).insert((request.pid(), node.0));
                }
            })
        } else {
            return tree.syncs.withhold(Waiting::Write(reply));
        };

        match written {
            Ok(size) => reply.written(size as u32),
            Err(error) => reply.error(error.into()),
        }
    }

    fn fallocate(
        &self,
        _: &Request,
        node: INodeNo,
        _: FileHandle,
        offset: u64,
        size: u64,
        mode: fuser::FallocateFlags,
        reply: ReplyEmpty,
    ) {
        let mode = FallocateFlags::from_bits_retain(mode.bits().cast_unsigned());
        done(reply, self.tree().allocate(node.0, offset, size, mode));
    }

    fn flush(&self, _: &Request, _: INodeNo, _: FileHandle, _: LockOwner, reply: ReplyEmpty) {
        // Closing a file syncs nothing. After this answer the kernel asks no more.
        reply.error(fuser::Errno::ENOSYS);
    }

    fn fsync(&self, request: &Request, node: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        let mut tree = self.tree();
        if locked(&self.writing_through).remove(&(request.pid(), node.0)) {
            reply.ok();
        } else if tree.syncs.are_working() {
            done(reply, tree.sync(node.0));
        } else {
            tree.syncs.withhold(Waiting::Sync(reply));
        }
    }

    fn fsyncdir(&self, _: &Request, _: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        reply.ok();
    }

    fn syncfs(&self, _: &Request, _: INodeNo, reply: ReplyEmpty) {
        let mut tree = self.tree();
        if !tree.syncs.are_working() {
            return tree.syncs.withhold(Waiting::Sync(reply));
        }

        tree.is_synced = true;
        tree.sync_all();
        reply.ok();
    }

    fn opendir(&self, _: &Request, _: INodeNo, _: OpenFlags, reply: ReplyOpen) {
        reply.opened(FileHandle(self.last_listing.fetch_add(1, Ordering::Relaxed)), FopenFlags::empty());
    }

    fn readdir(
        &self,
        _: &Request,
        node: INodeNo,
        handle: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        let mut listings = locked(&self.listings);
        let listing = listings.entry(handle.0).or_default();
        if offset == 0 || listing.is_empty() {
            // A folder that was removed is empty.
            *listing = self.tree().list(node.0).unwrap_or_default();
        }

        for ((node, kind, name), next) in listing.iter().zip(1..).skip(offset as usize) {
            let is_full = reply.add(INodeNo(*node), next, *kind, name);
            if is_full {
                break;
            }
        }
        reply.ok();
    }

    fn releasedir(&self, _: &Request, _: INodeNo, handle: FileHandle, _: OpenFlags, reply: ReplyEmpty) {
        locked(&self.listings).remove(&handle.0);
        reply.ok();
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        match self.tree().path(INodeNo::ROOT.0).and_then(|path| Ok(rustix::fs::statvfs(path)?)) {
            Ok(disk) => reply.statfs(
                disk.f_blocks,
                disk.f_bfree,
                disk.f_bavail,
                disk.f_files,
                disk.f_ffree,
                disk.f_bsize as u32,
                disk.f_namemax as u32,
                disk.f_frsize as u32,
            ),
            Err(error) => reply.error(error.into()),
        }
    }
}

fn done(reply: ReplyEmpty, result: io::Result<()>) {
    match result {
        Ok(()) => reply.ok(),
        Err(error) => reply.error(error.into()),
    }
}

fn entry(reply: ReplyEntry, result: io::Result<FileAttr>) {
    match result {
        // No number is used twice.
        Ok(attributes) => reply.entry(&TTL, &attributes, Generation(0)),
        Err(error) => reply.error(error.into()),
    }
}

fn set_mode(path: &Path, mode: Mode) -> io::Result<()> {
    fs::set_permissions(path, Permissions::from_mode(mode.bits().into()))
}

fn attributes(tree: &Tree, node: u64) -> io::Result<FileAttr> {
    let found = tree.metadata(node)?;
    let changed = Duration::new(found.ctime().try_into().unwrap_or(0), found.ctime_nsec() as u32);

    Ok(FileAttr {
        ino: INodeNo(node),
        size: found.len(),
        blocks: found.blocks(),
        atime: found.accessed()?,
        mtime: found.modified()?,
        ctime: UNIX_EPOCH + changed,
        crtime: UNIX_EPOCH,
        kind: FileType::from_std(found.file_type()).ok_or(Errno::IO)?,
        perm: (found.mode() & 0o7777) as u16,
        nlink: found.nlink() as u32,
        uid: found.uid(),
        gid: found.gid(),
        rdev: 0,
        blksize: found.blksize() as u32,
        flags: 0,
    })
}

fn timespec(time: Option<TimeOrNow>) -> Timespec {
    match time {
        None => Timespec { tv_sec: 0, tv_nsec: rustix::fs::UTIME_OMIT },
        Some(TimeOrNow::Now) => Timespec { tv_sec: 0, tv_nsec: rustix::fs::UTIME_NOW },
        Some(TimeOrNow::SpecificTime(time)) => {
            time.duration_since(UNIX_EPOCH).ok().and_then(|since| since.try_into().ok()).unwrap_or_default()
        }
    }
}
