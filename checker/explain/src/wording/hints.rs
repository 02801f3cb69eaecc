//! Sentences beside a violation that help to find its cause.

use super::each;
use crate::explanation::Explanation;
use crate::notation::{LONGEST, Ruler, count, did, embed, value, who, words};
use crate::state::{Correction, State};
use crate::subject::{FEW, Subject};
use tribunal_checker::history::{Datum, Function, History, OpId};
use tribunal_checker::model::Model;
use tribunal_claims::{At, Claim, Hint, Likeness, Transfers, bank};

/// Characters that are shown on each side of the first difference of two values.
const AROUND: usize = 40;

/// The most operations that a crash is said to have cut off.
const CUT_OFF: usize = 2;

pub(super) fn add(subject: Subject<'_>, claims: &[Claim], mut told: Explanation) -> Explanation {
    let history = subject.history;
    let transfers: Vec<String> =
        each!(claims, Transfers).map(|transfers| of_transfers(history, &told, transfers)).collect();
    told.details.splice(0..0, transfers);

    let mut cut_off = 0;
    for hint in each!(claims, Hint) {
        let (sentence, is_in_summary) = match *hint {
            // Transactions abort all the time, so a wrong outcome is not the first thing to suspect.
            Hint::NearMiss { read, write, likeness } => {
                told.has_near_miss = true;
                (
                    near_miss(history, read, write, likeness),
                    likeness != Likeness::Failed || told.anomaly.is_none(),
                )
            }
            Hint::Differ { own, other } => (look_alike(history, [own, other]), false),
            Hint::Lease { hold, operation, left } => {
                let (holder, left) = (who(history, hold), Ruler::of(history).length(left));
                let call = format!("{}'s {}", who(history, operation), history.function(operation));
                (Some(format!("The lease of {holder} was to end {left} after {call} returned")), false)
            }
            Hint::Sum { ref sum, open: 0, .. } => {
                told.instead = sum.parse().ok().map(|sum| Correction::Expected(vec![State::Number(sum)]));
                (Some(format!("the right sum is {sum}")), true)
            }
            Hint::Sum { ref sum, open, .. } => {
                let open = count(open, "increment");
                (Some(format!("the sum is {sum} without {open} that may or may not have taken effect")), true)
            }
            Hint::CutOff { operation, crash } => {
                cut_off += 1;
                (of_crash(subject, operation, crash).filter(|_| cut_off <= CUT_OFF), cut_off == 1)
            }
        };

        match sentence {
            Some(sentence) if is_in_summary => told.summary = format!("{}; {sentence}", told.summary),
            sentence => told.details.extend(sentence),
        }
    }
    told
}

fn near_miss(history: &History, read: At, write: At, likeness: Likeness) -> Option<String> {
    let (found, put, writer) = (read.get(history)?, write.get(history)?, write.operation);
    let what = match history.function(writer) {
        Function::Txn => format!("{}'s transaction", who(history, writer)),
        _ => words(history, writer),
    };

    Some(match likeness {
        Likeness::Failed => {
            format!("{what} is recorded as failed; if it only timed out, record its outcome as `info`")
        }
        Likeness::OtherType => {
            let [written, read] =
                [put, found].map(|step| history.values().get(step.value).map_or("", |datum| kind(&datum)));
            let own = value(history, found.value, LONGEST);
            format!(
                "{what} wrote the same as {written}, and {own} was read as {read}: they are different values; record both alike"
            )
        }
        Likeness::OtherKey => format!(
            "{what} wrote it to another key, {}",
            value(history, history.key_name(put.key()?), LONGEST)
        ),
        Likeness::OtherLetters => format!("{what} wrote it in other letters or with other blanks"),
    })
}

/// The type of a value, in words.
fn kind(datum: &Datum) -> &'static str {
    match datum {
        Datum::Text(_) => "a text",
        Datum::Int(_) | Datum::Big(_) => "a number",
        Datum::Float(_) => "a number with a point",
        _ => "a value that is no text",
    }
}

/// Two values in full, around their first difference.
fn look_alike(history: &History, steps: [At; 2]) -> Option<String> {
    let text = |at: At| Some(history.values().get(at.get(history)?.value)?.to_string());
    let texts = [text(steps[0])?, text(steps[1])?];
    let skipped =
        texts[0].chars().zip(texts[1].chars()).take_while(|(a, b)| a == b).count().saturating_sub(AROUND);

    let [own, other] = texts.map(|text| {
        let part: String = text.chars().skip(skipped).take(2 * AROUND).collect();
        let [before, after] =
            [skipped > 0, !text.ends_with(&part)].map(|is_cut| if is_cut { ".." } else { "" });
        format!("{before}{}{after}", embed(&part, usize::MAX))
    });
    let [me, it] = steps.map(|at| who(history, at.operation));
    Some(format!("Two values only look alike here: {me} has {own}, and {it} has {other}"))
}

/// The latest time at which an operation that a crash ended may have taken effect.
fn of_crash(Subject { history, model, .. }: Subject<'_>, op: OpId, crash: i64) -> Option<String> {
    let until = match model {
        Model::StrictLinearizable => "that",
        Model::PersistentAtomic => "its process called again",
        Model::RecoverableLinearizable => "its process called the same object again",
        Model::TransientAtomic => "its process finished its next change",
        _ => return None,
    };
    let (what, crash) = (words(history, op), history.time(crash));
    Some(format!("{what} was cut off by the crash at {crash}: it took effect before {until}, or never"))
}

/// `The balances are those that T1 read, after 3 whole transfers and one in half: account a lacks the -5 of T2`.
fn of_transfers(history: &History, told: &Explanation, transfers: &Transfers) -> String {
    let label = |op: OpId| told.names.iter().find(|name| name.op == op).map(|name| name.label.clone());
    let start = match transfers.since {
        Some(since) => format!("those that {} read", label(since).unwrap_or_else(|| who(history, since))),
        None => "the initial ones".to_owned(),
    };
    let whole = match transfers.whole.len() {
        0 => String::new(),
        whole => format!("{} and ", count(whole, "whole transfer")),
    };

    let half = |(op, account): &(OpId, String)| {
        let amount =
            bank::transfer(history, *op).and_then(|legs| legs.get(account).copied()).unwrap_or_default();
        let account = embed(account, LONGEST);
        match label(*op) {
            Some(label) => format!("account {account} lacks the {amount:+} of {label}"),
            None => format!("{}, but account {account} lacks its {amount:+}", did(history, *op)),
        }
    };
    let halves: Vec<String> = transfers.halves.iter().take(FEW).map(half).collect();
    let partial = count(transfers.halves.len(), "partial transfer");
    format!("These balances follow from {start} by {whole}{partial}: {}", halves.join(", and "))
}
