//! A file system that can lose power. It has no stable API.
//!
//! It is mounted on an empty folder, and passes every call through to the folder beneath (`calls`, `tree`). Before data that was
//! synced is overwritten, it keeps a copy (`undo`). A power loss puts these copies back, and cuts off what was appended. The idea is
//! that of LazyFS, which holds unsynced writes back instead.
//!
//! File systems differ in when names, modes and truncations reach the disk, so those are durable at once. Locks and mapped files
//! are the kernel's, which passes `msync`, `O_SYNC` and `O_DSYNC` on as writes and an `fsync`. It may keep `sync` and `syncfs`
//! to itself.

#![cfg(target_os = "linux")]

mod calls;
mod syncs;
#[cfg(test)]
mod tests;
mod tree;
mod undo;

use calls::Calls;
use fuser::{BackgroundSession, Config, INodeNo, MountOption, SessionACL};
use rustix::mount::{UnmountFlags, unmount};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use syncs::Syncs;
use tree::Tree;

/// A mounted file system. Dropping it unmounts it, and leaves its files in the folder.
#[derive(Debug)]
pub struct Disk {
    folder: PathBuf,
    tree: Arc<Mutex<Tree>>,
    session: BackgroundSession,
}

impl Disk {
    /// Mounts the file system on an empty folder.
    ///
    /// # Errors
    /// If the folder is not empty, or this process may not use FUSE.
    pub fn mount(folder: &Path) -> io::Result<Self> {
        let tree = Arc::new(Mutex::new(Tree::new(folder)?));

        let mut config = Config::default();
        config.mount_options = vec![MountOption::FSName("tribunal".into()), MountOption::DefaultPermissions];
        // Root may start a server as another user.
        if rustix::process::geteuid().is_root() {
            config.acl = SessionACL::All;
        }

        let session = fuser::spawn_mount(Calls::new(Arc::clone(&tree)), folder, &config)?;
        Ok(Self { folder: folder.into(), tree, session })
    }

    /// Makes all data durable.
    pub fn sync(&self) {
        let mut tree = locked(&self.tree);
        tree.sync_all();
        (tree.is_written, tree.is_synced) = (false, false);
    }

    /// Whether any data was written since the last [`sync`](Self::sync).
    #[must_use]
    pub fn is_written(&self) -> bool {
        locked(&self.tree).is_written
    }

    /// Whether the store has synced any data since then.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        locked(&self.tree).is_synced
    }

    /// Leaves syncs undone and unanswered from now on. Their callers cannot end before [`fail_syncs`](Self::fail_syncs).
    pub fn hold_syncs(&self) {
        locked(&self.tree).syncs = Syncs::Held(Vec::new());
    }

    /// Whether a sync is being held.
    #[must_use]
    pub fn holds_sync(&self) -> bool {
        matches!(&locked(&self.tree).syncs, Syncs::Held(held) if !held.is_empty())
    }

    /// Answers the held syncs with an error, and all others until the power is lost.
    pub fn fail_syncs(&self) {
        locked(&self.tree).syncs.fail();
    }

    /// Returns each file to its last sync. Whoever wrote them must have ended.
    ///
    /// # Errors
    /// If the folder beneath cannot be written.
    pub fn lose_power(&self) -> io::Result<()> {
        let changed = locked(&self.tree).undo_all()?;

        // The kernel may call the file system before it lets go of a page, so the lock must be free.
        let kernel = self.session.notifier();
        changed.into_iter().try_for_each(|node| kernel.inval_inode(INodeNo(node), 0, 0))
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // A plain unmount fails while a stray process has a file open. Without root, `fusermount` detaches it for the session.
        _ = unmount(&self.folder, UnmountFlags::DETACH | UnmountFlags::FORCE);
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
