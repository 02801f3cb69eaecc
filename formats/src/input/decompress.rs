//! Decompresses gzip and zstd, which are recognised by their first bytes. Anything else passes through.
//!
//! In both formats, a file that ends early is an error of its own kind, `UnexpectedEof`.

use flate2::bufread::MultiGzDecoder;
use ruzstd::decoding::BlockDecodingStrategy::UptoBlocks;
use ruzstd::decoding::FrameDecoder;
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use std::error::Error;
use std::io::{self, BufRead, BufReader, Cursor, ErrorKind, Read};

const GZIP: &[u8] = b"\x1f\x8b";
const ZSTD: &[u8] = b"\x28\xb5\x2f\xfd";

/// A frame that is to be ignored, which `pzstd` writes first.
fn is_skippable(head: &[u8]) -> bool {
    matches!(head, [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..])
}

/// The bytes of `reader`, decompressed if their first bytes show gzip or zstd.
///
/// # Errors
/// If the reader fails.
pub fn open<'r>(reader: impl Read + 'r) -> io::Result<Box<dyn Read + 'r>> {
    open_either(Box::new(reader)).map(|(reader, _)| reader)
}

/// Like `open`, and also returns whether the input was compressed. It takes a box, so that the decompressors are compiled once.
pub(super) fn open_either<'r>(mut reader: Box<dyn Read + 'r>) -> io::Result<(Box<dyn Read + 'r>, bool)> {
    let mut head = Vec::new();
    reader.by_ref().take(ZSTD.len() as u64).read_to_end(&mut head)?;
    // gzip has no method 0, but a binary file may begin with the number 35615.
    let (gzip, zstd) =
        (head.starts_with(GZIP) && head.get(2) != Some(&0), head.starts_with(ZSTD) || is_skippable(&head));
    let whole = Cursor::new(head).chain(reader);
    let reader: Box<dyn Read + 'r> = match (gzip, zstd) {
        (true, _) => Box::new(Gzip(MultiGzDecoder::new(BufReader::new(whole)))),
        (_, true) => Box::new(ZstdFrames { source: BufReader::new(whole), decoder: None }),
        _ => Box::new(whole),
    };
    Ok((reader, gzip || zstd))
}

/// The error of a decompressor, in words that name the cause.
fn complaint(error: impl Error + Send + Sync + 'static) -> io::Error {
    let mut cause: Option<&(dyn Error + 'static)> = Some(&error);
    let early = loop {
        let Some(error) = cause else { break false };
        if error.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == ErrorKind::UnexpectedEof) {
            break true;
        }
        cause = error.source();
    };
    if early {
        let text = "the compressed file ends early: it was cut off, or is still being written";
        return io::Error::new(ErrorKind::UnexpectedEof, text);
    }
    io::Error::new(ErrorKind::InvalidData, error)
}

/// A gzip stream.
struct Gzip<R>(MultiGzDecoder<R>);

impl<R: BufRead> Read for Gzip<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.0.read(out).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => complaint(error),
            _ => error,
        })
    }
}

/// All frames of a zstd stream, one after the other.
struct ZstdFrames<R> {
    source: BufReader<R>,
    /// The frame being read; none before the first and between two.
    decoder: Option<FrameDecoder>,
}

impl<R: Read> ZstdFrames<R> {
    /// Begins the next frame; false at the end of the stream.
    fn next_frame(&mut self) -> io::Result<bool> {
        while !self.source.fill_buf()?.is_empty() {
            let mut decoder = FrameDecoder::new();
            match decoder.init(&mut self.source) {
                Ok(()) => {
                    self.decoder = Some(decoder);
                    return Ok(true);
                }
                Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                    length,
                    ..
                })) => {
                    io::copy(&mut self.source.by_ref().take(length.into()), &mut io::sink())?;
                }
                Err(error) => return Err(complaint(error)),
            }
        }
        Ok(false)
    }
}

impl<R: Read> Read for ZstdFrames<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            let Some(decoder) = &mut self.decoder else {
                match self.next_frame()? {
                    true => continue,
                    false => return Ok(0),
                }
            };
            while decoder.can_collect() == 0 && !decoder.is_finished() {
                decoder.decode_blocks(&mut self.source, UptoBlocks(1)).map_err(complaint)?;
            }
            if decoder.can_collect() > 0 || out.is_empty() {
                return decoder.read(out);
            }
            let (stored, computed) = (decoder.get_checksum_from_data(), decoder.get_calculated_checksum());
            if stored.is_some() && stored != computed {
                return Err(io::Error::new(ErrorKind::InvalidData, "the zstd checksum does not match"));
            }
            self.decoder = None;
        }
    }
}
