//! The steps of transactions, and what test suites write in their place.

use super::{Fault, Words};
use crate::event::Name;
use crate::names;
use crate::scan::{Node, Token};
use std::collections::BTreeMap;
use tribunal_history::history::{Datum, Function, HistoryBuilder, KeyId, Micro, Value};

const STEPS: &str = "the steps of the txn, micro-operations such as [[\"r\",KEY,VALUE],[\"w\",KEY,VALUE]]";

/// What a step of a transaction does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StepKind {
    Is(Function),
    /// The key holds nothing from now on.
    Delete,
    /// Reads a table, or the rows that match a condition.
    Scan,
    /// Counts the rows that a scan would return.
    Count,
    /// Reads through a cursor.
    Cursor,
}

impl StepKind {
    pub(super) fn only_reads(self) -> bool {
        matches!(self, Self::Is(Function::Read) | Self::Scan | Self::Count | Self::Cursor)
    }
}

/// A step that changes its key. Its value is null if it has none.
struct Update {
    kind: StepKind,
    key: Datum,
    value: Datum,
}

pub(super) fn step_kind(name: &[u8]) -> Option<StepKind> {
    Some(match name {
        b"r" | b"read" => StepKind::Is(Function::Read),
        b"w" | b"write" | b"insert" => StepKind::Is(Function::Write),
        b"append" => StepKind::Is(Function::Append),
        b"inc" | b"add" => StepKind::Is(Function::Inc),
        b"d" | b"delete" => StepKind::Delete,
        b"rp" | b"scan" | b"index" => StepKind::Scan,
        b"count" => StepKind::Count,
        b"cursor" | b"fetch" => StepKind::Cursor,
        _ => return None,
    })
}

impl Words<'_> {
    /// The steps of a transaction.
    pub(super) fn steps(
        &self,
        value: Option<Node>,
        is_call: bool,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
    ) -> Result<(), Fault> {
        let (tape, bytes) = (self.event.tape(), self.event.bytes);
        let wrong = || Fault::new(Name::Value, STEPS);
        if value.is_some_and(|value| matches!(tape.token(value), Token::Other(_))) {
            return self.transfer(value, builder, micros);
        }
        let list = value.filter(|&value| matches!(tape.token(value), Token::List(..))).ok_or_else(wrong)?;
        for item in tape.items(list) {
            let mut parts = tape.items(item);
            let (Some(name), Some(key), value, None) =
                (parts.next(), parts.next(), parts.next(), parts.next())
            else {
                return Err(wrong());
            };
            let kind = tape.text(bytes, name).and_then(step_kind).ok_or_else(wrong)?;
            let (function, key) = match kind {
                StepKind::Is(function) => (function, self.inner_key(key, builder)),
                StepKind::Delete => (Function::Write, self.inner_key(key, builder)),
                StepKind::Scan => (Function::Read, self.look("scan", &tape.datum(bytes, key), builder)),
                StepKind::Count => (Function::Read, self.look("count", &tape.datum(bytes, key), builder)),
                StepKind::Cursor => (Function::Read, self.look("cursor", &tape.name(bytes, key), builder)),
            };
            let value = match value {
                None if kind == StepKind::Delete => Value::NULL,
                None if function == Function::Inc => builder.int(1),
                None if function != Function::Read => return Err(wrong()),
                Some(value) if function != Function::Read => self.intern(value, builder),
                Some(value) if !is_call => tape.intern_read(bytes, value, key, builder),
                _ => Value::ABSENT,
            };
            micros.push(Micro::new(function, key, value));
        }
        Ok(())
    }

    /// Whether a result omits or changes an update of its request, or the order of those on one key. A
    /// request may leave a value open, and a result may have more steps.
    pub(super) fn changes_write(&self, request: Node, result: Node) -> bool {
        let fits = |asked: &Update, done: &Update| {
            asked.kind == done.kind
                && asked.key == done.key
                && (asked.value == Datum::Null || asked.value == done.value)
        };
        let mut done = self.updates(result);
        if self.updates(request).all(|asked| done.any(|done| fits(&asked, &done))) {
            return false;
        }

        let mut by_key: BTreeMap<Datum, Vec<Update>> = BTreeMap::new();
        for update in self.updates(result) {
            by_key.entry(update.key.clone()).or_default().push(update);
        }
        let mut rest: BTreeMap<&Datum, _> = by_key.iter().map(|(key, done)| (key, done.iter())).collect();
        !self
            .updates(request)
            .all(|asked| rest.get_mut(&asked.key).is_some_and(|done| done.any(|done| fits(&asked, done))))
    }

    fn updates(&self, steps: Node) -> impl Iterator<Item = Update> {
        let (tape, bytes) = (self.event.tape(), self.event.bytes);
        tape.items(steps).filter_map(move |step| {
            let mut parts = tape.items(step);
            let kind = step_kind(tape.text(bytes, parts.next()?)?).filter(|kind| !kind.only_reads())?;
            let key = tape.name(bytes, parts.next()?);
            let value = parts.next().map_or(Datum::Null, |value| tape.datum(bytes, value));
            Some(Update { kind, key, value })
        })
    }

    /// The key that stands for the rows of a scan, or for a key that is read through a cursor. The isolation levels know these
    /// names.
    fn look(&self, how: &str, at: &Datum, builder: &mut HistoryBuilder) -> KeyId {
        let name = builder.datum(&Datum::map(vec![(how.into(), at.clone())]));
        builder.key(name)
    }

    /// A transfer between accounts: one loses the amount that the other gains.
    fn transfer(
        &self,
        value: Option<Node>,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
    ) -> Result<(), Fault> {
        let wrong = || Fault::new(Name::Value, "a transfer such as {\"from\":1,\"to\":2,\"amount\":5}");
        let value = value.map(|value| self.event.tape().datum(self.event.bytes, value));
        let Some(Datum::Map(pairs)) = value else { return Err(wrong()) };
        let member = |name: &str| names::field(&pairs, name);
        let (Some(from), Some(to), Some(Datum::Int(amount))) =
            (member("from"), member("to"), member("amount"))
        else {
            return Err(wrong());
        };
        for (account, amount) in [(from, amount.checked_neg().ok_or_else(wrong)?), (to, *amount)] {
            let name = builder.datum(account);
            let (key, amount) = (builder.key(name), builder.int(amount));
            micros.push(Micro::new(Function::Inc, key, amount));
        }
        Ok(())
    }

    /// An insert into one of two tables if neither has a row of the pair (Adya's G2): a read of both tables, and a write.
    pub(super) fn exclusive(
        &self,
        value: Node,
        is_call: bool,
        builder: &mut HistoryBuilder,
        micros: &mut Vec<Micro>,
    ) -> Result<(), Fault> {
        let (tape, bytes) = (self.event.tape(), self.event.bytes);
        let wrong = || Fault::new(Name::Value, "a pair such as [3,[null,4]]");
        let (pair, tables) = match self.parts.key {
            Some(pair) => (pair, value),
            None => tape.pair(value).map(|[pair, tables]| (pair, tables)).ok_or_else(wrong)?,
        };
        let pair = tape.name(bytes, pair);
        let rows = self.look("scan", &pair, builder);
        let none = if is_call { Value::ABSENT } else { builder.datum(&Datum::Map(Vec::new())) };
        micros.push(Micro::new(Function::Read, rows, none));
        for (table, id) in ["a", "b"].into_iter().zip(tape.pair(tables).ok_or_else(wrong)?) {
            if tape.token(id) != Token::Nil {
                let row = builder.datum(&Datum::List(vec![pair.clone(), Datum::text(table)]));
                let (row, id) = (builder.key(row), self.intern(id, builder));
                micros.push(Micro::new(Function::Write, row, id));
            }
        }
        Ok(())
    }

    /// A key inside a transaction; where the history is keyed, `[outer key]`.
    fn inner_key(&self, key: Node, builder: &mut HistoryBuilder) -> KeyId {
        let name = match self.parts.key {
            None => self.name(key, builder),
            Some(outer) => {
                let both = [outer, key].map(|node| self.event.tape().name(self.event.bytes, node));
                builder.datum(&Datum::List(both.into()))
            }
        };
        builder.key(name)
    }
}

#[cfg(test)]
mod tests {
    use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
    use tribunal_checker::engine::{CheckError, Options, check};
    use tribunal_checker::verdict::Decision;
    use tribunal_history::evidence::Certificate;
    use tribunal_history::model::Model;

    /// Whether the lines satisfy a level, by evidence that holds; `None` where the level does not apply.
    fn holds(lines: &str, level: &str) -> Option<bool> {
        let mut recordings = crate::read_bytes(lines.as_bytes(), "test", &crate::ReadOptions::new()).unwrap();
        let history = recordings.pop().unwrap().history.unwrap();
        let model = Model::from_name(level).unwrap();
        let judgement = match check(&history, model, &Options::default()) {
            Err(CheckError::NoCursors { .. }) => return None,
            judgement => judgement.unwrap(),
        };
        let (holds, certificate) = match judgement.verdict {
            Decision::Consistent(witness) => (true, Certificate::Witness(witness)),
            Decision::Violated(refutation) => (false, Certificate::Refutation(refutation)),
            Decision::Unknown(unknown) => panic!("{level}: {unknown:?}"),
        };
        let verified = verify(&history, model, judgement.spec, &certificate, &VerifyOptions::default());
        assert!(matches!(verified, Ok(Verification::Verified)), "{level}: {verified:?}\n{lines}");
        Some(holds)
    }

    #[test]
    fn conditions_cursors_and_versions_mean_something_to_levels() {
        let txn = |process: u32, steps: &str| {
            format!("{{\"process\":{process},\"f\":\"txn\",\"value\":[{steps}]}}\n")
        };
        let big = |found: &str| format!(r#"["rp",[">",5],{found}]"#);
        // Each transaction misses the other's write. One of them reads by a condition.
        let skew =
            txn(1, &format!(r#"{},["w","y",1]"#, big("{}"))) + &txn(2, r#"["r","y",null],["w","x",9]"#);
        // A row that did not match is not a phantom.
        let small =
            txn(1, &format!(r#"{},["w","y",1]"#, big("{}"))) + &txn(2, r#"["r","y",null],["w","x",3]"#);
        let missed = txn(1, r#"["insert","x",9]"#) + &txn(1, &big("{}"));
        let found = txn(1, r#"["w","x",9]"#) + &txn(1, &big(r#"{"x":9}"#));
        let changed = txn(1, r#"["w","x",9]"#) + &txn(1, r#"["w","x",2]"#) + &txn(1, &big("{}"));
        let table = txn(1, r#"["w",["a",1],9],["w",["b",1],9]"#)
            + &txn(1, r#"["rp",{"table":"a","where":[">",5]},{"1":9}]"#)
            + &txn(1, r#"["rp",{"table":"b","where":["key",["=",2]]},{}]"#);
        let updates = |read: &str| {
            (1..3).map(|t| txn(t, &format!(r#"["{read}","x",null],["w","x",{t}]"#))).collect::<String>()
        };
        let versions = |header: &str| {
            let write = |value: u32, version: u32| {
                txn(1, &format!(r#"["w","x",{value}]"#)).replace("]}", &format!("],\"version\":{version}}}"))
            };
            format!("{{\"tribunal\":1{header}}}\n{}{}", write(1, 7), write(2, 5))
        };
        for (lines, level, expected) in [
            (&skew, "serializable", Some(false)),
            (&skew, "repeatable-read", Some(true)),
            (&skew, "snapshot-isolation", Some(true)),
            (&small, "serializable", Some(true)),
            (&missed, "serializable", Some(true)),
            (&missed, "strong-session-read-atomic", Some(false)),
            (&found, "strong-session-serializable", Some(true)),
            (&changed, "strong-session-serializable", Some(true)),
            (&table, "strong-session-serializable", Some(true)),
            (&updates("cursor"), "cursor-stability", Some(false)),
            (&updates("cursor"), "read-committed", Some(true)),
            (&updates("r"), "cursor-stability", None),
            (&versions(""), "strong-session-read-committed", Some(true)),
            (&versions(",\"versions\":true"), "strong-session-read-committed", Some(false)),
            (&versions(",\"versions\":true"), "serializable", Some(true)),
        ] {
            assert_eq!(holds(lines, level), expected, "{level}\n{lines}");
        }
    }
}
