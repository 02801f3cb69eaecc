use crate::{Format, ReadOptions, read_bytes};
use tribunal_checker::engine::{Options, check};
use tribunal_checker::verdict::Decision;
use tribunal_history::history::{Function, History, MicroOp, Outcome};
use tribunal_history::model::Model;

fn read(bytes: &[u8], format: Format) -> History {
    let mut found = read_bytes(bytes, "-", &ReadOptions::new()).unwrap();
    assert_eq!((found.len(), found[0].format), (1, format));
    found.remove(0).history.unwrap()
}

fn holds(history: &History, level: &str) -> bool {
    let judgement = check(history, Model::from_name(level).unwrap(), &Options::default()).unwrap();
    matches!(judgement.verdict, Decision::Consistent(_))
}

/// What a transaction does: writes or reads, a key, a value.
type Step = (bool, i64, i64);

/// dbcop's bytes: each session a list of transactions.
fn dbcop(sessions: &[&[&[Step]]]) -> Vec<u8> {
    let mut bytes: Vec<u8> = [1_u64, 2, 3, 4, 5].iter().flat_map(|number| number.to_le_bytes()).collect();
    let number = |bytes: &mut Vec<u8>, number: usize| bytes.extend((number as u64).to_le_bytes());
    for text in ["a store", "1", "2"] {
        number(&mut bytes, text.len());
        bytes.extend(text.as_bytes());
    }
    number(&mut bytes, sessions.len());
    for session in sessions {
        number(&mut bytes, session.len());
        for transaction in *session {
            number(&mut bytes, transaction.len());
            for &(writes, key, value) in *transaction {
                bytes.push(writes.into());
                bytes.extend(key.to_le_bytes());
                bytes.extend(value.to_le_bytes());
                bytes.push(1);
            }
            bytes.push(1);
        }
    }
    bytes
}

#[test]
fn three_formats_say_the_same() {
    // A session reads past its own write; the initial state is written down in two of them.
    let awdit = b"w 7 0\n=====\nw 7 1\n-----\nr 7 0\n";
    let plume = b"w(7,0,0,0)\nw(7,1,1,1)\nr(7,0,1,2)\n";
    let dbcop = dbcop(&[&[&[(true, 7, 1)], &[(false, 7, 0)]]]);
    for (bytes, format) in [(&awdit[..], Format::Awdit), (plume, Format::Plume), (&dbcop, Format::Dbcop)] {
        let history = read(bytes, format);
        assert_eq!(history.len(), 2, "{format}");
        assert!(history.ops().all(|op| history.function(op) == Function::Txn), "{format}");
        assert!(holds(&history, "serializable"), "{format}");
        assert!(!holds(&history, "strong-session-read-atomic"), "{format}");
    }
}

#[test]
fn aborted_writes_are_kept() {
    let history = read(b"w(1,5,0,-1)\nr(1,5,1,2)\n", Format::Plume);
    assert_eq!(history.ops().filter(|&op| history.outcome(op) == Outcome::Fail).count(), 1);
    assert!(!holds(&history, "read-committed") && holds(&history, "read-uncommitted"));
}

#[test]
fn what_is_wrong_is_named() {
    let error = read_bytes(b"r 1 2\nq 3\n", "a.txt", &ReadOptions::new()).unwrap_err().to_string();
    assert!(error.contains("a.txt") && error.contains("-----"), "{error}");
    let mut cut = dbcop(&[&[&[(true, 7, 1)]]]);
    cut.truncate(cut.len() - 3);
    let error = read_bytes(&cut, "b.bincode", &ReadOptions::new()).unwrap_err().to_string();
    assert!(error.contains("cut off"), "{error}");
}

#[test]
fn keys_have_the_same_numbers_each_time() {
    // Nobody writes 0 to any of them, so each has an initial value of its own.
    let steps: Vec<Step> = (0..40).map(|key| (true, key, 1)).collect();
    let bytes = dbcop(&[&[&steps[..]]]);
    let first = read(&bytes, Format::Dbcop);
    let names = |history: &History| {
        history
            .ops()
            .flat_map(|op| history.micros(op).collect::<Vec<_>>())
            .map(MicroOp::key)
            .collect::<Vec<_>>()
    };
    for _ in 0..3 {
        assert_eq!(names(&read(&bytes, Format::Dbcop)), names(&first));
    }
}
