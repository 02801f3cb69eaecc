//! The log is a sequence of records. Each has its length and a checksum, so that a torn end can be detected.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

/// An entry of the log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Record {
    /// A transaction writes a key.
    Write(u64, String, u64),
    /// A transaction is complete.
    Commit(u64),
}

/// A file, and the bytes that are not written to it yet.
#[derive(Debug)]
pub struct Log {
    file: File,
    /// Lost with the process.
    buffer: Vec<u8>,
}

impl Log {
    /// Opens a log, and cuts off a torn end.
    pub(crate) fn open(path: &Path) -> io::Result<(Self, Vec<Record>)> {
        let mut file = File::options().read(true).write(true).create(true).truncate(false).open(path)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let (mut records, mut rest) = (Vec::new(), &bytes[..]);
        while let Some((record, length)) = Record::read(rest) {
            records.push(record);
            rest = &rest[length..];
        }
        let whole = (bytes.len() - rest.len()) as u64;
        file.set_len(whole)?;
        file.seek(SeekFrom::Start(whole))?;
        Ok((Self { file, buffer: Vec::new() }, records))
    }

    pub(crate) fn append(&mut self, record: &Record) {
        record.write(&mut self.buffer);
    }

    pub(crate) fn sync(&mut self) -> io::Result<()> {
        self.file.write_all(&self.buffer)?;
        self.buffer.clear();
        self.file.sync_data()
    }

    /// Writes only the first half of the pending data to the disk, and one byte of the next record.
    pub(crate) fn sync_torn(&mut self) -> io::Result<()> {
        self.buffer.truncate(self.buffer.len() / 2 + 1);
        self.sync()
    }
}

impl Record {
    fn write(&self, out: &mut Vec<u8>) {
        let mut body = Vec::new();
        match self {
            Self::Write(id, key, value) => {
                body.push(b'w');
                body.extend(id.to_le_bytes());
                body.extend(value.to_le_bytes());
                body.extend(key.as_bytes());
            }
            Self::Commit(id) => {
                body.push(b'c');
                body.extend(id.to_le_bytes());
            }
        }
        out.extend((body.len() as u64).to_le_bytes());
        out.extend(checksum(&body).to_le_bytes());
        out.extend(body);
    }

    /// The first record and its length, or `None` if the record is incomplete.
    fn read(bytes: &[u8]) -> Option<(Self, usize)> {
        let number = |at: usize| Some(u64::from_le_bytes(*bytes.get(at..)?.first_chunk()?));
        let end = usize::try_from(number(0)?).ok()?.checked_add(16)?;
        let body = bytes.get(16..end)?;
        if checksum(body) != number(8)? {
            return None;
        }
        let record = match body.first()? {
            b'w' => Self::Write(number(17)?, String::from_utf8(body.get(17..)?.to_vec()).ok()?, number(25)?),
            b'c' => Self::Commit(number(17)?),
            _ => return None,
        };
        Some((record, end))
    }
}

/// FNV-1a, which is good enough to distinguish half a record from a whole one.
fn checksum(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash, &byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}
