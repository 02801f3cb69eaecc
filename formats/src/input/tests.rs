//! Lines, positions, limits and compression.

use super::*;
use std::io::Write;

/// Hands out its bytes one by one, so that a chunk ends after every byte.
struct Drip<'a>(&'a [u8]);

impl Read for Drip<'_> {
    fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
        self.0.read(&mut out[..1])
    }
}

fn lines(reader: impl Read) -> Vec<(u64, u64, Vec<u8>, LineEnd)> {
    let mut input = Input::new(reader, "t").unwrap();
    let mut lines = Vec::new();
    while let Some(line) = input.next_line().unwrap() {
        lines.push((line.number, line.offset, line.bytes.to_vec(), line.end));
    }
    lines
}

#[test]
fn lines_have_numbers_and_offsets() {
    let text = b"\xef\xbb\xbfone\r\n\ntwo";
    let expected = vec![
        (1, 3, b"one".to_vec(), LineEnd::Newline),
        (2, 8, b"".to_vec(), LineEnd::Newline),
        (3, 9, b"two".to_vec(), LineEnd::Input),
    ];
    assert_eq!(lines(&text[..]), expected);
    assert_eq!(lines(Drip(text)), expected);
    assert_eq!(lines(&b""[..]), []);
}

fn read_to_end(reader: impl Read) -> Result<(), crate::FormatError> {
    let mut input = Input::new(reader, "t")?;
    while input.next_line()?.is_some() {}
    Ok(())
}

#[test]
fn compression_is_undone() {
    let text = "line\n".repeat(100_000);
    let mut gz = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gz.write_all(text.as_bytes()).unwrap();
    let gz = gz.finish().unwrap();
    let level = ruzstd::encoding::CompressionLevel::Fastest;
    let zstd = ruzstd::encoding::compress_to_vec(text.as_bytes(), level);
    for packed in [&gz, &zstd] {
        assert_eq!(lines(&packed[..]).len(), 100_000);
        assert_eq!(lines(&[&packed[..], &packed[..]].concat()[..]).len(), 200_000, "members are joined");
        let error = read_to_end(&packed[..packed.len() / 2]).expect_err("half a file is no file");
        assert_eq!(error.kind, ErrorKind::Io(IoKind::UnexpectedEof));
        assert!(error.to_string().contains("ends early"), "{error}");
    }
}

#[test]
fn lone_carriage_returns_end_lines() {
    let text = "one\ntwo\n".repeat(99_999);
    assert_eq!(lines(text.replace('\n', "\r").as_bytes()), lines(text.as_bytes()));
    assert_eq!(lines(&b"a\rb\nc"[..])[0].2, b"a\rb");
}

/// `text` in UTF-16, little-endian, with its mark.
fn utf16(text: &str) -> Vec<u8> {
    "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
}

#[test]
fn marks_of_files_that_were_joined_are_blanks() {
    let file = "\u{feff}{\"a\":\"\u{feff}é\"}\n";
    let joined = [file, file].concat();
    let [first, second] = &lines(joined.as_bytes())[..] else { panic!("two lines") };
    assert_eq!(first.2, file[3..].trim_end().as_bytes());
    assert_eq!(second.2, [b"   ", &first.2[..]].concat());
    assert_eq!(lines(Drip(joined.as_bytes())), lines(joined.as_bytes()));
    assert_eq!(lines(&b"a\n\xef\xbb"[..])[1].2, b"\xef\xbb");
}

#[test]
fn utf16_is_read_as_what_it_says() {
    // Long enough for several chunks, and characters of all lengths across their ends.
    let text = format!("{{\"a\":1}}\r\n{}\nend", "aé€🦀".repeat(9_999));
    let expected = lines(text.as_bytes());
    let little = utf16(&text);
    let big: Vec<u8> = little.chunks(2).flat_map(|unit| [unit[1], unit[0]]).collect();
    for bytes in [&little[..], &big] {
        assert_eq!(lines(bytes), expected);
        assert_eq!(lines(Drip(bytes)), expected);
    }
    let mut gz = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gz.write_all(&little).unwrap();
    assert_eq!(lines(&gz.finish().unwrap()[..]), expected);
    assert_eq!(lines(&b"\xff\xfe"[..]), []);
    for bytes in [&little[..], &big, text.as_bytes(), b"\xef\xbb\xbf{}"] {
        let (mut stream, mut told) = (TextStream::new(), Vec::new());
        bytes.chunks(3).for_each(|piece| stream.push(piece, &mut told).unwrap());
        stream.finish(&mut told).unwrap();
        assert_eq!(told, if bytes.len() == 5 { b"{}" } else { text.as_bytes() });
    }
    for (broken, says) in [(&b"\xff\xfea\0b"[..], "half a character"), (b"\xff\xfea\0\0\xd8b\0", "surrogate")]
    {
        let error = read_to_end(broken).expect_err("no text");
        assert!(error.to_string().contains(says), "{error}");
    }
}

#[test]
fn forms_are_located() {
    let mut input = Input::new(Drip(b"ab\ncd\nef"), "t").unwrap();
    assert_eq!(input.peek(4).unwrap(), b"ab\nc");
    let at = |line, column| Position { line, column };
    assert_eq!(input.locate(1), at(1, 2));
    assert_eq!(input.locate(4), at(2, 2));
    input.consume(4);
    assert_eq!((input.offset(), input.locate(0)), (4, at(2, 2)));
    assert_eq!(input.next_line().unwrap().unwrap().bytes, b"d");
    assert_eq!(input.locate(0), at(3, 1));
}

#[test]
fn a_line_that_is_too_long_is_ignored() {
    let long = std::io::repeat(b'x').take(LIMIT as u64 + 5 * CHUNK as u64);
    let text = b"a\n".chain(long).chain(&b"\nz\n"[..]);
    let mut input = Input::new(text, "t").unwrap();
    assert_eq!(input.next_line().unwrap().unwrap().bytes, b"a");
    let line = input.next_line().unwrap().unwrap();
    assert_eq!((line.number, line.end, line.bytes[0]), (2, LineEnd::TooLong, b'x'));
    assert_eq!(line.text("t").unwrap_err().kind, ErrorKind::Limit);
    let line = input.next_line().unwrap().unwrap();
    assert_eq!((line.number, line.bytes), (3, &b"z"[..]));
    assert!(input.next_line().unwrap().is_none());
}
