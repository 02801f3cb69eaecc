//! Makes one record of the statements of each transaction.

use super::super::field::Field;
use super::super::zeros::is_zero;
use super::super::{Op, Record};
use super::{Transaction, Transactions, forget_ids, marker, outcome};
use crate::error::{Cause, ErrorKind, FormatError};
use crate::ledger::{Question, is_blank_error, may_matter, question, says_done};
use crate::mapping::TXN;
use crate::names::{Member, Verb};
use rustc_hash::FxHashMap;
use tribunal_history::history::{Datum, Function, MadeUpTimes, Outcome};

/// The step that a statement with this function is.
pub(in crate::language::usage) fn step_name(verb: Verb) -> Option<&'static str> {
    Some(match verb {
        Verb::Is(Function::Read) => "r",
        Verb::Is(Function::Write | Function::Put | Function::Insert | Function::Cas) | Verb::PutIfAbsent => {
            "w"
        }
        Verb::Delete => "d",
        Verb::Is(Function::Append) => "append",
        Verb::Is(Function::Inc) | Verb::Decrement => "inc",
        _ => return None,
    })
}

/// Replaces the statements by their transactions. Says if their times are only positions.
///
/// # Errors
/// If a statement lacks its key or its value, or leaves open whether it is part of what was committed.
pub(in crate::language::usage) fn merge(
    transactions: &Transactions,
    rows: &mut Vec<Record>,
    file: &str,
) -> Result<Option<MadeUpTimes>, FormatError> {
    let mut events = rows.iter().filter(|row| row.is_operation());
    let has_times = events.all(|row| row.get(Member::Type).is_none() || row.some(Member::Time).is_some());
    let merger = Merger { rows, file, has_times };
    let record = |transaction| merger.record(transaction, transactions.outcome(transaction, rows));
    let mut merged = transactions.all.iter().map(record).collect::<Result<Vec<_>, _>>()?;
    forget_ids(&mut merged);

    // Without times, the order of the records is that of each client, and timestamps may have changed it.
    let is_timed = merged.iter().any(|row| row.get(Member::Start).is_some());
    let places = rows.iter().enumerate().map(|(at, row)| (row.line, at));
    let places: FxHashMap<u64, usize> = if is_timed { FxHashMap::default() } else { places.collect() };

    // Crashes and annotations keep their places.
    rows.retain(|row| !row.is_operation());
    rows.append(&mut merged);
    rows.sort_by_key(|row| (places.get(&row.line), row.line));
    Ok(if has_times { None } else { Some(MadeUpTimes::Positions) })
}

struct Merger<'a> {
    rows: &'a [Record],
    file: &'a str,
    /// All events have a time. Otherwise their positions are their times.
    has_times: bool,
}

impl Merger<'_> {
    fn record(&self, transaction: &Transaction, became: Outcome) -> Result<Record, FormatError> {
        let (mut steps, mut sources) = (Vec::new(), Vec::new());
        for &op in &transaction.statements {
            self.steps(op, became, &mut steps)?;
            sources.resize(steps.len(), op);
        }
        if let Some(end) = transaction.end.filter(|_| became == Outcome::Ok) {
            self.has_no_result(end)?;
        }

        let (first, last) = (transaction.ops().next(), transaction.ops().next_back());
        let (first, last) = first.zip(last).expect("a transaction has a statement");
        let Record { line, offset, text, .. } = &self.rows[first.call];
        let mut record = Record::new(*line, *offset, text, Vec::new());
        record.number = self.rows[first.call].number;
        self.other_fields(transaction, &sources, &mut record);
        record.fields.iter_mut().for_each(|said| said.at = 0);
        if let Some(failure) = transaction.end.and_then(|end| self.rows[end.answer?].failure()) {
            record.fate.get_or_insert_default().failure = Some(failure.clone());
        }
        if let Some(error) = transaction.end.and_then(|end| self.rows[end.answer?].error()) {
            record.fate.get_or_insert_default().error = Some(error.clone());
        }

        let start = self.time(first.call, Member::Start);
        let end = last.answer.and_then(|at| self.time(at, Member::End));
        let fields = [
            (Member::F, Some(Datum::text(Function::Txn.name()))),
            (Member::Value, Some(Datum::List(steps))),
            (Member::Outcome, Some(Datum::text(became.name()))),
            (Member::Start, start),
            (Member::End, end),
        ];
        record
            .fields
            .extend(fields.into_iter().filter_map(|(member, value)| Some(Field::new(member, value?, 0))));
        Ok(record)
    }

    fn time(&self, at: usize, member: Member) -> Option<Datum> {
        let row = &self.rows[at];
        match row.get(Member::Type) {
            None => row.some(member).cloned(),
            Some(_) if self.has_times => row.get(Member::Time).cloned(),
            Some(_) => i64::try_from(at).ok().map(Datum::Int),
        }
    }

    /// Adds the steps of one statement of a transaction with the outcome `became`.
    fn steps(&self, op: Op, became: Outcome, steps: &mut Vec<Datum>) -> Result<(), FormatError> {
        let (call, answer) = (&self.rows[op.call], op.answer.map(|at| &self.rows[at]));
        let Some((verb, name)) = call.verb().and_then(|verb| Some((verb, step_name(verb)?))) else {
            return Ok(());
        };
        let key = call.get(Member::Key).cloned().unwrap_or(Datum::Null);
        let mut step = |name: &str, value: Option<&Datum>| {
            steps.push(Datum::List(
                [Datum::text(name), key.clone()].into_iter().chain(value.cloned()).collect(),
            ));
        };
        let wrong = |found: &str, expected: &str| {
            FormatError::new(self.file, call.line, 0, found, expected).kind(ErrorKind::Unexplained)
        };

        match (name, outcome(self.rows, op)) {
            ("r", Outcome::Ok) => step(name, answer.and_then(|answer| answer.get(Member::Value))),
            ("r", _) => step(name, None),
            // The writes of a failed transaction stay, so that a read of one is explained.
            (_, Outcome::Fail) if became != Outcome::Fail => {}
            (_, Outcome::Info) if became == Outcome::Ok => {
                return Err(wrong(
                    "an unknown outcome in a committed transaction",
                    "\"ok\" or \"fail\" for this statement",
                ));
            }
            ("d", _) => step(name, None),
            _ => match (verb, call.get(Member::Value), call.get(Member::Old)) {
                (Verb::Is(Function::Cas), new, Some(old)) if call.get(Member::New).or(new).is_some() => {
                    step("r", Some(old));
                    step(name, call.get(Member::New).or(new));
                }
                (Verb::Is(Function::Cas), Some(Datum::List(two)), None) if two.len() == 2 => {
                    step("r", two.first());
                    step(name, two.last());
                }
                (Verb::Is(Function::Cas), ..) => {
                    return Err(wrong("no \"value\"", "the old and the new value of the cas")
                        .cause(Cause::Lacks("value")));
                }
                (Verb::Is(Function::Inc), amount, _) => {
                    step(name, amount.filter(|amount| **amount != Datum::Null));
                }
                (Verb::Decrement, None | Some(Datum::Null), _) => step(name, Some(&Datum::Int(-1))),
                (Verb::Decrement, Some(Datum::Int(amount)), _) => {
                    step(name, Some(&Datum::Int(amount.saturating_neg())));
                }
                (Verb::Decrement, ..) | (_, None, _) => {
                    return Err(
                        wrong("no \"value\"", "what the statement wrote").cause(Cause::Lacks("value"))
                    );
                }
                (_, value, _) => step(name, value),
            },
        }
        if name == "r" || became != Outcome::Ok { Ok(()) } else { self.has_no_result(op) }
    }

    /// A step has no place for a result, so that may only say that the statement succeeded.
    fn has_no_result(&self, op: Op) -> Result<(), FormatError> {
        let Some(row) = op.answer.map(|at| &self.rows[at]).filter(|_| outcome(self.rows, op) == Outcome::Ok)
        else {
            return Ok(());
        };
        let is_idle = |said: &&Field| match &said.value {
            Datum::Int(1) => true,
            Datum::Text(tag) if marker(tag).is_some() => marker(tag) == row.function(),
            value => says_done(&said.name, value),
        };
        let odd_ok = row.field(Member::Ok).filter(|said| !is_idle(said));
        odd_ok.or(row.field(Member::Result).filter(|said| !is_idle(said))).map_or(Ok(()), |said| {
            Err(question(
                self.file,
                row.line,
                row.recorded().unwrap_or_default(),
                &said.name,
                &said.value,
                Question::Result,
            ))
        })
    }

    /// Gives the record the fields that the steps have not taken. An unused field in which they differ has a list, with a value for
    /// each step. `sources` are the statements of the steps.
    fn other_fields(&self, transaction: &Transaction, sources: &[Op], record: &mut Record) {
        use Member::{End, F, Index, Key, New, Ok, Old, Result, Start, Time, Type, Value};
        let mut values: Vec<Vec<&Datum>> = Vec::new();
        let lines =
            transaction.ops().flat_map(|op| [Some(op.call), op.answer.filter(|&at| at != op.call)]).flatten();
        for row in lines.map(|at| &self.rows[at]) {
            for said in &row.fields {
                let is_taken = match said.member {
                    Some(F | Key | Value | Result | Ok | Member::Outcome | Start | End | Type) => true,
                    Some(Old | New) => row.verb() == Some(Verb::Is(Function::Cas)),
                    Some(Time | Index) => row.get(Type).is_some(),
                    _ => said.value == Datum::Null,
                };
                if is_taken {
                    continue;
                }
                match record.fields.iter().position(|known| known.name == said.name) {
                    Some(at) => values[at].push(&said.value),
                    None => {
                        record.fields.push(said.clone());
                        values.push(vec![&said.value]);
                    }
                }
                // An error about the field offers rules, and these apply to the statement.
                if said.member.is_none()
                    && record.called.is_none()
                    && is_telling(said, &said.value)
                    && may_matter(&said.name)
                {
                    record.called = row.recorded().map(Datum::text);
                }
            }
        }

        for (said, values) in record.fields.iter_mut().zip(values) {
            let is_left = said.member.is_none_or(|member| matches!(member, Old | New | Time | Index))
                && *said.name != *TXN;
            if !is_left {
                continue;
            }
            if may_matter(&said.name) {
                said.value =
                    (*values.iter().find(|value| is_telling(said, value)).unwrap_or(&values[0])).clone();
                continue;
            }

            let of_statement = |op: &Op| {
                let mut lines = op.answer.into_iter().chain([op.call]);
                lines.find_map(|at| self.rows[at].named(&said.name)).cloned().unwrap_or(Datum::Null)
            };
            let own: Vec<Datum> = sources.iter().map(of_statement).collect();
            if own.iter().any(|value| *value != Datum::Null && !is_zero(value)) {
                let is_one = own.iter().all(|value| *value == own[0]) && !matches!(own[0], Datum::List(_));
                said.value = if is_one { own[0].clone() } else { Datum::List(own) };
            }
        }
    }
}

fn is_telling(said: &Field, value: &Datum) -> bool {
    *said.name != *TXN && !is_blank_error(value) && !says_done(&said.name, value)
}
