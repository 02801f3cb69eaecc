//! Real calls on a real mount, against a model that keeps two whole copies of each file.

use super::{Disk, locked};
use crate::undo::BLOCK;
use fastrand::Rng;
use rustix::fs::{CWD, FallocateFlags, OFlags, RenameFlags};
use rustix::mm::{MapFlags, MsyncFlags, ProtFlags};
use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

const NAMES: [&str; 5] = ["a", "b", "c", "sub/a", "sub/d"];

/// The disk comes first, so that it is dropped first.
fn mounted() -> (Disk, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    (Disk::mount(folder.path()).expect("this machine can mount FUSE"), folder)
}

#[derive(Default)]
struct Content {
    present: Vec<u8>,
    durable: Vec<u8>,
}

impl Content {
    fn write(&mut self, offset: usize, bytes: &[u8]) {
        self.present.resize(self.present.len().max(offset + bytes.len()), 0);
        self.present[offset..offset + bytes.len()].copy_from_slice(bytes);
    }

    fn write_through(&mut self, offset: usize, bytes: &[u8]) {
        self.write(offset, bytes);
        self.durable.resize(self.durable.len().max(offset + bytes.len()), 0);
        self.durable[offset..offset + bytes.len()].copy_from_slice(bytes);
    }

    fn set_length(&mut self, length: usize) {
        self.present.resize(length, 0);
        self.durable.truncate(length);
    }

    fn sync(&mut self) {
        self.durable = self.present.clone();
    }
}

/// Makes each call on the disk and on the model.
struct Pair<'a> {
    disk: &'a Disk,
    root: PathBuf,
    random: Rng,
    names: BTreeMap<&'static str, usize>,
    contents: Vec<Content>,
}

impl Pair<'_> {
    fn step(&mut self) -> io::Result<()> {
        let (name, other) = (self.name(), self.name());
        let (path, other_path) = (self.root.join(name), self.root.join(other));

        match (self.random.u8(..20), self.names.get(name).copied(), self.names.get(other).copied()) {
            (0, ..) => {
                self.disk.lose_power()?;
                self.contents.iter_mut().for_each(|content| content.present = content.durable.clone());
            }
            (1, Some(_), _) => {
                fs::remove_file(path)?;
                self.names.remove(name);
            }
            (2, Some(file), replaced) if replaced != Some(file) => {
                fs::rename(path, other_path)?;
                self.names.remove(name);
                self.names.insert(other, file);
            }
            (3, Some(file), None) => {
                fs::hard_link(path, other_path)?;
                self.names.insert(other, file);
            }
            (3, Some(file), Some(second)) => {
                rustix::fs::renameat_with(CWD, path, CWD, other_path, RenameFlags::EXCHANGE)?;
                self.names.extend([(name, second), (other, file)]);
            }
            _ => self.change(name, &path)?,
        }
        Ok(())
    }

    fn change(&mut self, name: &'static str, path: &Path) -> io::Result<()> {
        let number = *self.names.entry(name).or_insert_with(|| {
            self.contents.push(Content::default());
            self.contents.len() - 1
        });
        let (content, random) = (&mut self.contents[number], &mut self.random);
        let open = |flags: OFlags| {
            let flags = (flags | OFlags::CREATE).bits().cast_signed();
            OpenOptions::new().read(true).write(true).custom_flags(flags).open(path)
        };

        let length = content.present.len();
        let offset = random.usize(..length + 100).min(5 * BLOCK as usize);
        let size = if random.bool() { random.usize(1..20) } else { random.usize(1..2 * BLOCK as usize) };
        let bytes = vec![random.u8(1..); size];

        match random.u8(..12) {
            0 => open(OFlags::empty())?.sync_all().map(|()| content.sync())?,
            1 => open(OFlags::empty())?.sync_data().map(|()| content.sync())?,
            2 => open(OFlags::empty())?.set_len(offset as u64).map(|()| content.set_length(offset))?,
            3 if random.bool() => open(OFlags::TRUNC).map(|_| content.set_length(0))?,
            4 | 5 => open(OFlags::APPEND)?.write_all(&bytes).map(|()| content.write(length, &bytes))?,
            6 => {
                open(if random.bool() { OFlags::SYNC } else { OFlags::DSYNC })?
                    .write_all_at(&bytes, offset as u64)?;
                content.write_through(offset, &bytes);
            }
            7 => {
                rustix::fs::fallocate(
                    open(OFlags::empty())?,
                    FallocateFlags::empty(),
                    offset as u64,
                    size as u64,
                )?;
                content.write(offset + size, &[]);
            }
            8 | 9 if offset + size <= length => {
                let syncs = random.bool();
                write_mapped(open(OFlags::empty())?, offset, bytes.clone(), syncs)?;
                content.write(offset, &bytes);
                syncs.then(|| content.sync());
            }
            _ => {
                open(OFlags::empty())?.write_all_at(&bytes, offset as u64)?;
                content.write(offset, &bytes);
            }
        }
        Ok(())
    }

    fn name(&mut self) -> &'static str {
        NAMES[self.random.usize(..NAMES.len())]
    }

    fn expected(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        self.names
            .iter()
            .map(|(name, &file)| (self.root.join(name), self.contents[file].present.clone()))
            .collect()
    }
}

/// A child does it. `munmap` holds the lock of its address space while it waits for the file system, which may need that lock.
fn write_mapped(file: File, offset: usize, bytes: Vec<u8>, syncs: bool) -> io::Result<()> {
    let (length, access) = (offset + bytes.len(), ProtFlags::READ | ProtFlags::WRITE);
    // SAFETY: the mapping is new, lies within the file, and is used only here.
    let write = move || unsafe {
        let start = rustix::mm::mmap(std::ptr::null_mut(), length, access, MapFlags::SHARED, &file, 0)?;
        std::ptr::copy_nonoverlapping(bytes.as_ptr(), start.cast::<u8>().add(offset), bytes.len());
        if syncs {
            rustix::mm::msync(start, length, MsyncFlags::SYNC)?;
        }
        Ok(rustix::mm::munmap(start, length)?)
    };

    let mut child = Command::new("true");
    // SAFETY: `write` allocates nothing, and takes no lock.
    unsafe { child.pre_exec(write) };
    assert!(child.status()?.success());
    Ok(())
}

fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let read = |path: PathBuf| {
        if path.is_dir() { files(&path) } else { BTreeMap::from([(path.clone(), fs::read(path).unwrap())]) }
    };
    fs::read_dir(folder).unwrap().flat_map(|entry| read(entry.unwrap().path())).collect()
}

#[test]
#[ignore = "needs FUSE"]
fn generated_calls_and_power_losses_leave_what_the_model_has() {
    for seed in 0..tribunal_tiers::cases(2, 8) {
        let (disk, folder) = mounted();
        fs::create_dir(folder.path().join("sub")).unwrap();
        let (root, random) = (folder.path().into(), Rng::with_seed(seed));
        let mut pair = Pair { disk: &disk, root, random, names: BTreeMap::new(), contents: Vec::new() };

        for step in 0..200 {
            pair.step().unwrap_or_else(|error| panic!("seed {seed}, step {step}: {error}"));
            // Reading refreshes the kernel's caches, which could hide a stale one from the next call.
            if pair.random.u8(..4) == 0 {
                assert!(files(folder.path()) == pair.expected(), "seed {seed}, step {step}");
            }
        }

        let expected = pair.expected();
        drop(disk);
        assert!(files(folder.path()) == expected, "seed {seed}, beneath the mount");
    }
}

#[test]
#[ignore = "needs FUSE"]
fn memory_is_bounded_by_the_unsynced_overwrites() -> io::Result<()> {
    let (disk, folder) = mounted();
    let saved = || locked(&disk.tree).saved_bytes() as u64;
    let mut file = File::create(folder.path().join("log"))?;

    file.write_all(&vec![1; 1 << 20])?;
    file.sync_data()?;
    file.write_all(&vec![2; 1 << 20])?;
    assert_eq!(saved(), 0, "an append");

    (0..100).try_for_each(|_| file.write_all_at(&[3; 2], BLOCK - 1))?;
    assert_eq!(saved(), 2 * BLOCK);
    file.sync_data()?;
    assert_eq!(saved(), 0);
    Ok(())
}

#[test]
#[ignore = "needs FUSE"]
fn locks_links_modes_and_removed_files_work_as_elsewhere() -> io::Result<()> {
    use rustix::fs::{FlockOperation, flock};
    let (disk, folder) = mounted();
    let at = |name: &str| folder.path().join(name);

    fs::create_dir(at("old"))?;
    let file = OpenOptions::new().read(true).write(true).create_new(true).mode(0o400).open(at("old/file"))?;
    flock(&file, FlockOperation::LockExclusive)?;
    assert!(flock(File::open(at("old/file"))?, FlockOperation::NonBlockingLockShared).is_err());

    file.write_all_at(b"synced", 0)?;
    file.sync_all()?;
    let hole = FallocateFlags::PUNCH_HOLE | FallocateFlags::KEEP_SIZE;
    // The mount can punch a hole if the file system beneath it can.
    let has_holes = rustix::fs::fallocate(tempfile::tempfile()?, hole, 0, 3).is_ok();
    assert_eq!(rustix::fs::fallocate(&file, hole, 0, 3).is_ok(), has_holes);
    assert_eq!(fs::read(at("old/file"))?, if has_holes { b"\0\0\0ced" } else { b"synced" });
    fs::rename(at("old"), at("new"))?;
    std::os::unix::fs::symlink("new/file", at("link"))?;
    disk.lose_power()?;
    assert_eq!(fs::read(at("link"))?, b"synced");
    assert_eq!(at("link").metadata()?.permissions().mode() & 0o777, 0o400);
    assert_eq!(fs::remove_dir(at("new")).unwrap_err().kind(), io::ErrorKind::DirectoryNotEmpty);

    fs::remove_dir_all(at("new"))?;
    file.set_len(4)?;
    assert_eq!((file.metadata()?.nlink(), io::read_to_string(&file)?), (0, "sync".into()));
    Ok(())
}

#[test]
#[ignore = "needs FUSE"]
fn it_is_unmounted_while_a_file_is_open() -> io::Result<()> {
    let (disk, folder) = mounted();
    let device = |path: &Path| path.metadata().map(|found| found.dev());
    let outside = device(&std::env::temp_dir())?;
    let _open = File::create(folder.path().join("file"))?;
    assert_ne!(device(folder.path())?, outside);

    drop(disk);
    assert_eq!(device(folder.path())?, outside);
    Ok(())
}

#[test]
#[ignore = "needs FUSE"]
fn open_files_need_few_descriptors_and_outlive_their_names() -> io::Result<()> {
    let (_disk, folder) = mounted();
    let path = |number: u8| folder.path().join(number.to_string());
    let files = (0..200).map(|number| File::create(path(number))).collect::<io::Result<Vec<_>>>()?;

    let targets = fs::read_dir("/proc/self/fd")?.flatten().filter_map(|entry| entry.path().read_link().ok());
    assert!(targets.filter(|target| target.starts_with(folder.path())).count() < 300);

    fs::remove_file(path(0))?;
    fs::rename(path(2), path(1))?;
    files.iter().rev().try_for_each(|file| file.write_all_at(b"written", 0))?;
    assert_eq!(fs::read(path(1))?, b"written");
    Ok(())
}
