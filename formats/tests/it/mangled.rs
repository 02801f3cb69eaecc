//! Whatever the bytes are, reading ends with histories or with errors, never with a panic; and errors point into the
//! input.

use proptest::prelude::*;
use std::io::Write;
use tribunal_formats::{Format, ReadOptions, read_bytes};

mod property;

use property::{follows, holds};

macro_rules! seeds {
    ($($name:literal),+ $(,)?) => { &[$(include_bytes!(concat!("../seeds/", $name))),+] };
}

/// A small history in each format, with most of what the format knows. Fuzzing begins with them, too.
const SEEDS: &[&[u8]] = seeds![
    "operations.jsonl",
    "plain.jsonl",
    "events.jsonl",
    "spread.json",
    "figure.hist",
    "events.edn",
    "operations.edn",
    "kafka.edn",
    "log.jsonl",
    "events.json",
    "etcd.log",
    "store.txt",
    "jepsen.log",
    "table.csv",
    "drawn.txt",
    "porcupine.json",
    "etcd-report.json",
    "awdit.txt",
    "plume.txt",
    "dbcop.bincode",
    "schedule.txt",
    "picture.html",
    "words.jsonl",
    "protocol.jsonl",
    "words.wal",
    "shiviz.log",
    "raft.log",
    "redis.aof",
    "violin.log",
    "polylin.log",
    "chronos.json",
];

#[test]
fn seeds_are_histories_of_every_format() {
    let mut formats = Vec::new();
    for seed in SEEDS {
        let recordings = read_bytes(seed, "seed", &ReadOptions::new()).unwrap();
        formats.extend(recordings.iter().map(|recording| recording.format));
        for recording in recordings {
            assert!(
                recording.history.is_ok_and(|history| !history.is_empty()),
                "{}",
                String::from_utf8_lossy(seed)
            );
        }
    }
    // The columnar formats need a reader that this crate does not have. Cobra's logs are several files.
    formats.extend([Format::Parquet, Format::Arrow, Format::Cobra]);
    assert!(Format::ALL.iter().all(|format| formats.contains(format)), "{formats:?}");
}

#[derive(Clone, Debug)]
enum Harm {
    Truncate(prop::sample::Index),
    Flip(prop::sample::Index, u8),
    Insert(prop::sample::Index, Vec<u8>),
    Repeat(prop::sample::Index, prop::sample::Index),
    Remove(prop::sample::Index),
}

fn harm() -> impl Strategy<Value = Harm> {
    let index = any::<prop::sample::Index>;
    let syntax = prop::sample::select(b"{}[]()\":,\\;#@?>\n\t 0-.eNx\xff\xc3".to_vec());
    prop_oneof![
        index().prop_map(Harm::Truncate),
        (index(), prop_oneof![any::<u8>(), syntax.clone()]).prop_map(|(at, byte)| Harm::Flip(at, byte)),
        (index(), prop::collection::vec(syntax, 1..4)).prop_map(|(at, bytes)| Harm::Insert(at, bytes)),
        (index(), index()).prop_map(|(from, to)| Harm::Repeat(from, to)),
        index().prop_map(Harm::Remove),
    ]
}

/// In UTF-16, even one damaged byte changes the text after it.
fn wide(text: &str) -> Vec<u8> {
    "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
}

fn packed(text: &[u8], zstd: bool) -> Vec<u8> {
    if zstd {
        let level = ruzstd::encoding::CompressionLevel::Fastest;
        return ruzstd::encoding::compress_to_vec(text, level);
    }
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(text).unwrap();
    gzip.finish().unwrap()
}

fn mangle_bytes(mut bytes: Vec<u8>, harms: &[Harm]) -> Vec<u8> {
    for harm in harms {
        let length = bytes.len().max(1);
        match harm {
            Harm::Truncate(at) => bytes.truncate(at.index(length)),
            Harm::Flip(at, byte) => {
                if let Some(old) = bytes.get_mut(at.index(length)) {
                    *old = *byte;
                }
            }
            Harm::Insert(at, new) => {
                let at = at.index(length).min(bytes.len());
                bytes.splice(at..at, new.iter().copied());
            }
            Harm::Repeat(from, to) => {
                let (from, to) = (from.index(length).min(bytes.len()), to.index(length).min(bytes.len()));
                let again = bytes[from.min(to)..from.max(to)].to_vec();
                bytes.extend(again);
            }
            Harm::Remove(at) => {
                if !bytes.is_empty() {
                    bytes.remove(at.index(bytes.len()));
                }
            }
        }
    }
    bytes
}

proptest! {
    #[test]
    fn mangled_histories_are_read_or_refused(
        seed in prop::sample::select(SEEDS),
        harms in prop::collection::vec(harm(), 0..5),
        format in prop::option::of(prop::sample::select(Format::ALL)),
    ) {
        let bytes = mangle_bytes(seed.into(), &harms);
        holds(&bytes, format);
        follows(&bytes);
    }

    #[test]
    fn mangled_wrappings_are_undone_or_refused(
        seed in prop::sample::select(SEEDS),
        zstd: bool,
        repeat in 1..200_usize,
        harms in prop::collection::vec(harm(), 0..4),
    ) {
        holds(&mangle_bytes(packed(&seed.repeat(repeat), zstd), &harms), None);
        holds(&mangle_bytes(wide(&String::from_utf8_lossy(seed)), &harms), None);
    }

    #[test]
    fn junk_is_refused(bytes in prop::collection::vec(any::<u8>(), 0..200), format in prop::sample::select(Format::ALL)) {
        holds(&bytes, None);
        holds(&bytes, Some(format));
        holds(&[b"\x1f\x8b\x08\x00", &bytes[..]].concat(), None);
        holds(&[b"\x28\xb5\x2f\xfd", &bytes[..]].concat(), None);
    }
}
