//! Redis' append-only file, against a replay on plain maps.

use super::{config, is_consistent};
use proptest::prelude::*;
use std::collections::BTreeMap;

type Bytes = Vec<u8>;

/// Strings that look like syntax, or like the spelling of one another.
fn string() -> impl Strategy<Value = Bytes> {
    let parts: &[&[u8]] = &[
        b"a",
        b"7",
        b":",
        b"=",
        b" ",
        b",",
        b"\"",
        b"\\",
        b"\\xff",
        b"\xff",
        b"\xc3",
        b"\xa9",
        b"\r\n",
        b"\r",
        b"\0",
        b"null",
        b"[1]",
        b"recovered ",
        b"\n\xef\xbb\xbf",
        b"#TS:1\r\n",
        &[b'x'; 70],
    ];
    prop::collection::vec(prop::sample::select(parts.to_vec()), 0..3).prop_map(|parts| parts.concat())
}

fn command(words: &[&[u8]]) -> Bytes {
    let bulk = |word: &&[u8]| [format!("${}\r\n", word.len()).as_bytes(), word, b"\r\n"].concat();
    [format!("*{}\r\n", words.len()).into_bytes(), words.iter().flat_map(bulk).collect()].concat()
}

fn quoted(bytes: &[u8]) -> String {
    format!("\"{}\"", bytes.escape_ascii())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn recovery_is_compared_with_the_committed_commands(
        keys in [string(), string(), string()],
        commands in prop::collection::vec((0..12_u8, 0..3_usize, string()), 1..14),
        torn in 0..9_usize,
        wrong in (0..2_u8, 0..3_usize),
    ) {
        let (mut file, mut database, mut is_in_multi) = (command(&[b"select", b"0"]), 0, false);
        let (mut held, mut committed) = (BTreeMap::<(u8, &Bytes), Bytes>::new(), BTreeMap::new());
        file.extend(command(&[b"DEL", b"nothing"]));
        for (kind, key, value) in &commands {
            let (key, other) = (&keys[*key], &keys[0]);
            file.extend(match kind {
                0 => {
                    database = 1 - database;
                    command(&[b"SELECT", &[b'0' + database]])
                }
                1 => {
                    is_in_multi = !is_in_multi;
                    command(&[if is_in_multi { b"MULTI" } else { b"EXEC" }])
                }
                2 => b"#TS:1700000000\r\n".to_vec(),
                3 => {
                    held.remove(&(database, key));
                    command(&[b"DEL", key])
                }
                4 => {
                    held.retain(|key, _| key.0 != database);
                    command(&[b"FLUSHDB"])
                }
                5 if held.contains_key(&(database, key)) => {
                    let moved = held.remove(&(database, key)).unwrap();
                    held.insert((database, other), moved);
                    command(&[b"RENAME", key, other])
                }
                5..9 => {
                    held.entry((database, key)).or_default().extend(value);
                    command(&[b"APPEND", key, value])
                }
                _ => {
                    held.insert((database, key), value.clone());
                    command(&[b"set", key, value])
                }
            });
            if !is_in_multi {
                committed.clone_from(&held);
            }
        }
        file.extend(&command(&[b"DEL", &keys[0]])[..torn]);

        let with_line = |state: &BTreeMap<(u8, &Bytes), Bytes>| {
            let item = |key: (u8, &Bytes)| {
                let value = state.get(&key).map_or("null".into(), |value| quoted(value));
                format!("[{}]{}={value}", key.0, quoted(key.1))
            };
            let items: Vec<String> = keys.iter().flat_map(|key| [item((0, key)), item((1, key))]).collect();
            [&file[..], format!("recovered {}\n", items.join(" ")).as_bytes()].concat()
        };
        prop_assert_eq!(is_consistent(&with_line(&committed)), Ok(true));
        prop_assert_eq!(is_consistent(&with_line(&held)), Ok(held == committed));
        committed.entry((wrong.0, &keys[wrong.1])).or_default().push(b'!');
        prop_assert_eq!(is_consistent(&with_line(&committed)), Ok(false));
    }
}

#[test]
fn the_last_line_needs_no_quotes_for_ordinary_keys() {
    let file =
        [command(&[b"MSET", b"cart:7", b"1.50", b"a=b", b"x==", b"n", b"3"]), command(&[b"INCR", b"n"])]
            .concat();
    for (line, expected) in [
        ("cart:7=1.50 a=b=x== n=4 gone=null", true),
        ("n=4,cart:7=1.50", true),
        ("n: 4, gone = null", true),
        (r#"{"cart:7":"1.50","n":4}"#, true),
        ("cart:7=1.5", false),
        ("a=b=x", false),
        ("[1]n=4", false),
    ] {
        assert_eq!(
            is_consistent(&[&file[..], b"recovered ", line.as_bytes()].concat()),
            Ok(expected),
            "{line}"
        );
    }
    assert!(is_consistent(&[&file[..], b"recovered n"].concat()).is_err());
}
