//! Certificates that number operations and reads as release bc20dca did.
//!
//! Problem: a certificate names operations and keys by number, and reads by their position in a transaction. It does not say which release
//! wrote it. These numbers have changed for drains, for scans, for the G2 workload, and where a reader adds reads without a result. So a certificate that
//! does not verify as it stands is translated.
//!
//! # Why it is sound
//! A translation is only a guess at a certificate. The verifier checks it against today's history by today's rules, so it cannot
//! prove a wrong verdict.

mod drains;

use super::{Certificate, Refutation, View, Witness};
use crate::history::{Function, History, OpId, Outcome};
use crate::isolation::{KeyNumbers, Positions};

/// What a certificate may mean in today's numbers. Nothing, if those of this history have not changed.
pub(super) fn translations(history: &History, certificate: &Certificate) -> Vec<Certificate> {
    match certificate {
        Certificate::Witness(Witness::Transactions(witnessed)) => {
            let guesses = Positions::new(history).map(|positions| positions.witnessed(witnessed));
            guesses.into_iter().flatten().map(Witness::Transactions).map(Certificate::Witness).collect()
        }
        Certificate::Refutation(Refutation::Transactions(refuted)) => {
            let mut guesses =
                Vec::from_iter(KeyNumbers::of(history).iter().filter_map(|keys| keys.refuted(refuted)));
            if let Some(positions) = Positions::new(history) {
                let moved = guesses.iter().chain([refuted]).filter_map(|guess| positions.refuted(guess));
                guesses.extend(Vec::from_iter(moved));
            }
            guesses.into_iter().map(Refutation::Transactions).map(Certificate::Refutation).collect()
        }
        Certificate::Witness(witness) if history.drains().is_empty() => {
            with_added_reads(history, witness).into_iter().map(Certificate::Witness).collect()
        }
        _ => drains::translations(history, certificate),
    }
}

/// In Maelstrom's histories, a client whose last read is not final reads once more, with an unknown result. These reads follow all
/// other operations, in number and in time.
fn with_added_reads(history: &History, witness: &Witness) -> Option<Witness> {
    let is_added = |&op: &OpId| {
        history.function(op) == Function::Read
            && history.outcome(op) == Outcome::Ok
            && !history.micro(op).value.is_known()
    };
    let count = (0..history.len()).rev().map(OpId::from_index).take_while(is_added).count();
    let added = || history.ops().skip(history.len() - count);

    match witness {
        _ if count == 0 => None,
        Witness::View(order) => Some(Witness::View(order.iter().copied().chain(added()).collect())),
        Witness::Views(views) => {
            let extended = |view: &View| {
                let own =
                    added().filter(|&op| view.key.is_none_or(|key| history.micro(op).key() == Some(key)));
                View { order: view.order.iter().copied().chain(own).collect(), ..view.clone() }
            };
            Some(Witness::Views(views.iter().map(extended).collect()))
        }
        _ => None,
    }
}
