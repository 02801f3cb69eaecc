//! What a reader passes over is named, and never changes a verdict.

use super::is_consistent;
use tribunal_formats::{Mapping, ReadOptions, Recording, read_bytes};

fn read(text: &str, mapping: &str, is_strict: bool) -> Vec<Recording> {
    let options =
        ReadOptions::new().mapping(Mapping::from_toml(mapping, "mapping").unwrap()).strict(is_strict);
    read_bytes(text.as_bytes(), "run", &options).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[test]
fn unused_fields_are_notes_or_errors_until_they_are_ignored() {
    let texts = [
        "{\"process\":\"a\",\"f\":\"lead\",\"term\":2,\"@\":true}\n",
        "process,f,term,@\na,lead,2,7\n",
        r#"[{"tid":1,"sid":1,"sts":{"p":1,"l":0},"cts":{"p":2,"l":0},"ops":[{"t":"w","k":7,"v":3}],"@":true}]"#,
        r#"[{"tid":1,"sid":1,"sts":{"p":1,"l":0},"cts":{"p":2,"l":0},"ops":[{"t":"w","k":7,"v":3,"@":1}]}]"#,
    ];
    for (text, name) in
        texts.iter().flat_map(|text| ["rack", "index"].map(|name| (text.replace('@', name), name)))
    {
        let entry = format!("ignore = [\"{name}\"]");
        let notes = &read(&text, "", false)[0].notes;
        assert!(
            notes[0].to_string().starts_with("the check does not use")
                && notes[0].to_string().ends_with(&entry),
            "{notes:?}"
        );

        let error = read(&text, "", true).remove(0).history.unwrap_err();
        assert!(error.line > 0 && error.to_string().ends_with(&entry), "{error}");

        let ignored = &read(&text, &entry, true)[0];
        assert!(ignored.history.is_ok() && ignored.notes.is_empty(), "{ignored:?}");
    }
}

#[test]
fn a_sum_of_clocks_is_no_event() {
    let size = |last: &str| {
        let recording =
            read(&format!("process,f,message,clock\na,send,m,3\nb,receive,m,4\n{last}\n"), "", false)
                .remove(0);
        (recording.history.unwrap().protocol().unwrap().ids().len(), recording.notes.len())
    };
    assert_eq!([size("Summe,,,7"), size("mean,,,3.5"), size("b,,,7")], [(2, 1), (2, 1), (3, 0)]);
}

#[test]
fn a_title_changes_nothing() {
    let log = |after: u8| {
        format!("begin T1\nupdate T1 A 3 2\ncommit T1\nforce\nanswer T1\ncrash\nrecovered A={after}\n")
    };
    for title in ["Night run, 3 May\n", "Exercise 4: recovery\n\n", "Sheet 2\n=======\n"] {
        for (text, expected) in [(log(2), true), (log(3), false)] {
            assert_eq!(is_consistent(format!("{title}{text}").as_bytes()), Ok(expected), "{title}");
        }
        let schedule = read(&format!("{title}r1(A) w2(A) c2 c1\n"), "", false).remove(0);
        assert!(
            schedule.history.unwrap().len() == 2 && schedule.notes[0].to_string().contains("title"),
            "{title}"
        );
    }
    assert!(is_consistent(format!("bgin T2\n{}", log(2)).as_bytes()).is_err());
}

#[test]
fn executions_are_never_merged() {
    let runs = [
        "a {\"a\":1}\nasks\nb {\"a\":1,\"b\":1}\nhears\n",
        "asks\na {\"a\":1}\nhears\nb {\"a\":1,\"b\":1}\n",
    ];
    for (run, title) in
        runs.iter().flat_map(|run| ["=== Execution #1 ===", "\n==== again ===="].map(|title| (run, title)))
    {
        for text in [format!("{title}\n{run}{title}\n{run}"), format!("{run}{title}\n{run}")] {
            let size = |recording: Recording| recording.history.unwrap().protocol().unwrap().ids().len();
            assert_eq!(Vec::from_iter(read(&text, "", false).into_iter().map(size)), [2, 2], "{text}");
        }
    }

    let expression = "(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\n";
    let error = is_consistent(format!("{expression}{0}=== 2 ===\n{0}", runs[0]).as_bytes()).unwrap_err();
    assert!(error.contains("separates the executions"), "{error}");

    // Titles of hosts and of events separate nothing.
    let hosts =
        "=== a ===\na {\"a\":1}\n=== up ===\na {\"a\":2}\nasks\n=== b ===\nb {\"a\":2,\"b\":1}\nhears\n";
    assert_eq!((read(hosts, "", false).len(), is_consistent(hosts.as_bytes())), (1, Ok(true)));
}

#[test]
fn events_of_jepsen_are_read_after_any_prefix() {
    for prefix in [
        "09:00:01 INFO [w 0] jepsen.util: [ 17 ] ",
        "control | ",
        "INFO  jepsen.util - <t3> ",
        "[main] jepsen.print: @5 ",
    ] {
        for (value, expected) in [("nil", true), ("5", false)] {
            let text = format!(
                "{prefix}0\t:invoke\t:read\tnil\n{prefix}0\t:ok\t:read\t{value}\n{{:process 0, :type :ok, :f :read}}\n"
            );
            assert_eq!(is_consistent(text.as_bytes()), Ok(expected), "{text}");
        }
    }
    for line in ["p1 :invoke :read nil", "INFO jepsen.util: {:process 1, :type :invoke, :f :read}"] {
        let error = is_consistent(format!("0 :invoke :read nil\n{line}\n").as_bytes()).unwrap_err();
        assert!(error.starts_with("test:2:"), "{error}");
    }
}

#[test]
fn a_word_does_not_mask_broken_syntax() {
    let text = "{:process 0, :type :invoke, :f :first-look, :value nil}\n{:process 0, :type :ok, :f :first-look, :value 1}\n)\n";
    let error = is_consistent(text.as_bytes()).unwrap_err();
    assert!(error.starts_with("test:3:"), "{error}");
}
