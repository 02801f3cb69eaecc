//! A log means the same in the forms in which programs and people save it, and beside other histories.

use super::is_consistent;
use tribunal_formats::{Format, ReadOptions, read_bytes};

/// A message that arrives once, or twice, on a line between the others.
fn messages(is_right: bool) -> String {
    let second = if is_right { 2 } else { 1 };
    format!("process,f,message,to\n0,send,1,1\n0,send,2,1\n1,receive,1,\n1,receive,{second},\n")
}

#[test]
fn a_table_of_events_may_be_saved_in_many_ways() {
    let variants: &[fn(&str) -> String] = &[
        |text| text.into(),
        |text| text.replace(',', ";"),
        |text| text.replace(',', "\t").replace('\n', "\r\n"),
        |text| format!("\u{feff}{}", text.to_uppercase()),
        |text| format!("Nightly run; region north,,,\n,,,\n{text},,,\nTotal,,,\n"),
        |text| format!("sep=;\n{}", text.replace(',', ";")),
        |text| text.replace(",1\n", ",1.0\n").replace("receive,1,", "receive,1.00E+00,NULL"),
        |text| {
            text.lines()
                .map(|line| format!("| {} |\n", line.replace(',', " | ")))
                .collect::<String>()
                .replacen('\n', "\n|--|--|--|--|\n", 1)
        },
        |text| {
            text.lines()
                .zip(0..)
                .map(|(line, at)| {
                    format!("{},{line}\n", if at == 0 { String::new() } else { at.to_string() })
                })
                .collect()
        },
    ];
    for (variant, is_right) in variants.iter().flat_map(|variant| [(variant, true), (variant, false)]) {
        let text = variant(&messages(is_right));
        assert_eq!(is_consistent(text.as_bytes()), Ok(is_right), "{text}");
    }
}

#[test]
fn prefixes_of_containers_and_loggers_hide_nothing() {
    let events =
        [("n1", 4, "leader", 7), ("n1", 6, "follower", 8), ("n2", 1, "leader", 5), ("n2", 2, "follower", 6)];
    for pattern in [
        "@-1  | raft2024/05/06 08:00:0# INFO: ",
        "\u{1b}[36m@ |\u{1b}[0m 2024-05-06T08:00:0#.000000000Z raft: ",
        "May  6 08:00:00 @ etcd[12]: raft2024/05/06 08:00:0# INFO: ",
        "[raft] [2024/05/06 08:00:0#] ",
    ] {
        for (last, expected) in [(5, true), (9, false)] {
            let line = |&(host, second, role, term): &(&str, i32, &str, i32)| {
                let prefix = pattern.replace('@', host).replace('#', &second.to_string());
                let term = if term == 5 { last } else { term };
                format!("{prefix}{} became {role} at term {term}\n", host.replace('n', "e"))
            };
            let text: String = events.iter().map(line).collect();
            assert_eq!(is_consistent(text.as_bytes()), Ok(expected), "{text}");
        }
    }

    let lead = |host: &str, term: u8| {
        format!("{host}-1  | {{\"process\":\"{host}\",\"f\":\"lead\",\"term\":{term}}}\n")
    };
    for (term, expected) in [(2, true), (1, false)] {
        let text =
            format!("Attaching to a-1, b-1\n{}{}a-1 exited with code 0\n", lead("a", 1), lead("b", term));
        assert_eq!(is_consistent(text.as_bytes()), Ok(expected), "{text}");
    }
}

#[test]
fn each_history_of_a_file_is_read_as_it_is_alone() {
    let write = |at: usize| {
        format!("{{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":{},\"end\":{}}}\n", 2 * at, 2 * at + 1)
    };
    let log = |line: &str| format!("{{\"tribunal\":1,\"spec\":\"log\"}}\n{line}\n");
    let kinds = [
        write(0),
        (0..2_000).map(write).collect(),
        log(r#"{"process":1,"f":"append","value":["a"],"tail":1,"start":1,"end":4}"#),
        log(r#"{"process":1,"f":"send","key":"k","value":"a","offset":0,"start":1,"end":4}"#),
        log("{\"process\":1,\"f\":\"seal\",\"start\":1,\"end\":4}\n{\"f\":3}"),
        "{\"process\":\"a\",\"f\":\"lead\",\"term\":1}\n".into(),
    ];
    let summary = |text: &str, above: usize| -> Vec<(String, Format, Result<usize, u64>)> {
        let recordings = read_bytes(text.as_bytes(), "f", &ReadOptions::new()).unwrap().into_iter();
        let line = |error: tribunal_formats::FormatError| error.line + above as u64;
        recordings
            .map(|one| (one.name, one.format, one.history.map(|history| history.len()).map_err(line)))
            .collect()
    };
    for choice in 0..kinds.len().pow(3) {
        let (mut text, mut expected) = (String::new(), Vec::new());
        for place in 0..3 {
            let own = &kinds[choice / kinds.len().pow(place) % kinds.len()];
            text += &format!("{{\"history\": \"h{place}\"}}\n");
            let (_, format, size) = summary(own, text.lines().count()).remove(0);
            expected.push((format!("f#h{place}"), format, size));
            text += own;
        }
        assert_eq!(summary(&text, 0), expected, "{choice}");
    }
}
