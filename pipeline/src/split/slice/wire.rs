//! What a part sends to a slice, as bytes. They live for one job, and are no stored format.
//!
//! A shuffle copies its data many times, so numbers take only the bytes that they need: about eight for a
//! call.

use tribunal_checker::history::Outcome;

/// A kind of name that a history has only once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum UniqueName {
    Object,
    OperationId,
    EventIndex,
}

/// An operation without its values.
#[derive(Clone, Copy, Debug)]
pub(in crate::split) struct SlicedCall {
    pub start: i64,
    /// The start, if the outcome is unknown.
    pub end: i64,
    pub line: u64,
    pub process: u64,
    /// Its number in its part. Once it is read, no other part has that number.
    pub object: u64,
    pub outcome: Outcome,
    /// The name of its process is a number.
    pub is_numbered: bool,
    pub has_result: bool,
    pub is_write: bool,
    /// It began in an earlier slice.
    pub is_continued: bool,
}

/// An entry begins with a byte of flags. That of a name has the name's kind above this flag.
const NAME: u8 = 1;
const FAILED: u8 = 1 << 1;
const UNKNOWN: u8 = 1 << 2;
const NUMBERED: u8 = 1 << 3;
const RESULT: u8 = 1 << 4;
const WRITE: u8 = 1 << 5;
const CONTINUED: u8 = 1 << 6;

/// Marks the bytes of a number but its last.
const MORE: u8 = 0x80;

#[derive(Clone, Default)]
pub(in crate::split) struct SliceWriter {
    bytes: Vec<u8>,
    /// Of the previous call. The next one is written as the difference.
    start: i64,
    line: u64,
}

impl SliceWriter {
    pub(in crate::split) fn name(&mut self, kind: UniqueName, digest: u64) {
        self.bytes.push((kind as u8) << 1 | NAME);
        self.number(digest);
    }

    pub(in crate::split) fn call(&mut self, call: SlicedCall) {
        let flag = |flag: u8, is_set: bool| if is_set { flag } else { 0 };
        self.bytes.push(
            flag(FAILED, call.outcome == Outcome::Fail)
                | flag(UNKNOWN, call.outcome == Outcome::Info)
                | flag(NUMBERED, call.is_numbered)
                | flag(RESULT, call.has_result)
                | flag(WRITE, call.is_write)
                | flag(CONTINUED, call.is_continued),
        );
        self.number(call.start.wrapping_sub(self.start).cast_unsigned());
        self.number(call.line.wrapping_sub(self.line));
        self.number(call.end.wrapping_sub(call.start).cast_unsigned());
        self.number(call.process);
        self.number(call.object);
        self.start = call.start;
        self.line = call.line;
    }

    fn number(&mut self, mut number: u64) {
        while number >= MORE.into() {
            self.bytes.push(number as u8 | MORE);
            number >>= 7;
        }
        self.bytes.push(number as u8);
    }

    pub(in crate::split) fn finish(self) -> Vec<u8> {
        self.bytes
    }
}

/// Appends what the [`SliceWriter`] of a part has written. `None` if the bytes are something else.
pub(super) fn read(
    part: u32,
    bytes: &[u8],
    calls: &mut Vec<SlicedCall>,
    names: &mut Vec<(u64, UniqueName)>,
) -> Option<()> {
    let bytes = &mut bytes.iter().copied();
    let mut start: i64 = 0;
    let mut line: u64 = 0;

    while let Some(flags) = bytes.next() {
        if flags & NAME != 0 {
            let kinds = [UniqueName::Object, UniqueName::OperationId, UniqueName::EventIndex];
            names.push((number(bytes)?, *kinds.get(usize::from(flags >> 1))?));
            continue;
        }

        start = start.wrapping_add_unsigned(number(bytes)?);
        line = line.wrapping_add(number(bytes)?);
        calls.push(SlicedCall {
            start,
            line,
            end: start.wrapping_add_unsigned(number(bytes)?),
            process: number(bytes)?,
            object: u64::from(part) << 32 | number(bytes)?,
            outcome: match flags & (FAILED | UNKNOWN) {
                FAILED => Outcome::Fail,
                UNKNOWN => Outcome::Info,
                _ => Outcome::Ok,
            },
            is_numbered: flags & NUMBERED != 0,
            has_result: flags & RESULT != 0,
            is_write: flags & WRITE != 0,
            is_continued: flags & CONTINUED != 0,
        });
    }
    Some(())
}

fn number(bytes: &mut impl Iterator<Item = u8>) -> Option<u64> {
    let mut number = 0;
    for shift in (0..u64::BITS).step_by(7) {
        let byte = bytes.next()?;
        number |= u64::from(byte & !MORE) << shift;
        if byte < MORE {
            return Some(number);
        }
    }
    None
}
