//! The file system that can lose power, or in a build without it a type that has no values.

#[cfg(all(target_os = "linux", feature = "fuse"))]
pub(crate) use tribunal_disk::Disk;

#[cfg(not(all(target_os = "linux", feature = "fuse")))]
#[derive(Debug)]
pub(crate) enum Disk {}

#[cfg(not(all(target_os = "linux", feature = "fuse")))]
impl Disk {
    pub(crate) fn mount(_: &std::path::Path) -> std::io::Result<Self> {
        Err(std::io::Error::other("this build has no FUSE"))
    }

    pub(crate) fn sync(&self) {
        match *self {}
    }

    pub(crate) fn is_written(&self) -> bool {
        match *self {}
    }

    pub(crate) fn is_synced(&self) -> bool {
        match *self {}
    }

    pub(crate) fn hold_syncs(&self) {
        match *self {}
    }

    pub(crate) fn holds_sync(&self) -> bool {
        match *self {}
    }

    pub(crate) fn fail_syncs(&self) {
        match *self {}
    }

    pub(crate) fn lose_power(&self) -> std::io::Result<()> {
        match *self {}
    }
}
