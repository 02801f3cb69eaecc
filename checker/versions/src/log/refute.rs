//! Verifies verdicts on logs. It applies each rule literally to what was recorded, and shares no rule and no search with the checker.

mod choices;
mod commits;
mod cycles;
mod plain;

use super::{Log, LogOutcome, Record, Survey};
pub(super) use commits::of_offsets;
use plain::{Breach, Plain};

/// Why the evidence for an anomaly was not confirmed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Rejection {
    /// The named operations show no anomaly.
    Wrong,
    /// It depends on which send wrote which record, and not all choices were ruled out.
    Undecided,
}

impl std::fmt::Display for Rejection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Wrong => "the named operations show none of the anomalies",
            Self::Undecided => {
                "not all ways to match polled records with sends without an offset were ruled out"
            }
        })
    }
}

/// The log with all that is certain filled in, and the rules that it breaks.
fn certain(log: &Log) -> (Plain<'_>, Vec<Breach>) {
    let mut plain = Plain::of(log);
    for number in super::commits::seen(log) {
        plain.steps[number].outcome = LogOutcome::Ok;
    }
    let mut breaches = choices::assume_only_senders(&mut plain);
    breaches.extend(plain.breaches());
    (plain, breaches)
}

/// Why the named operations show an anomaly. If the anomaly depends on which send wrote which record, all choices are tried.
///
/// # Errors
/// If they show none, or there are too many choices.
pub fn confirm(log: &Log, named: &[usize]) -> Result<&'static str, Rejection> {
    let (Some(&first), Some(&last)) = (named.first(), named.last()) else { return Err(Rejection::Wrong) };
    if named.iter().any(|&number| number >= log.len()) {
        return Err(Rejection::Wrong);
    }
    if let Some(why) = of_offsets(log, first, last) {
        return Ok(why);
    }

    let (plain, breaches) = certain(log);
    if !breaches.is_empty() {
        let is_named = |breach: &&Breach| breach.1.iter().any(|number| named.contains(number));
        return breaches.iter().find(is_named).map(|breach| breach.0).ok_or(Rejection::Wrong);
    }

    let mut open = choices::unsent(&plain).into_iter().flat_map(|(records, _)| records);
    if !open.any(|record| plain.pollers[&record].contains(&first)) {
        return Err(Rejection::Wrong);
    }
    match choices::any_is_right(&plain) {
        Some(false) => Ok("each way to match polled records with sends has an anomaly"),
        // The search does not apply the rules about committed offsets.
        Some(true) if log.offsets.is_empty() => Err(Rejection::Wrong),
        _ => Err(Rejection::Undecided),
    }
}

/// Like [`confirm`], in words.
///
/// # Errors
/// If the named operations are not confirmed to show an anomaly.
pub fn refute(log: &Log, named: &[usize]) -> Result<String, String> {
    confirm(log, named).map(Into::into).map_err(|rejection| rejection.to_string())
}

/// Checks that a log breaks no rule about sends and polls, with the senders that a survey of it chose.
///
/// # Errors
/// A rule that is broken, in words.
///
/// # Complexity
/// O(n log n) for n records that were sent and polled.
pub fn verify(log: &Log, survey: &Survey) -> Result<(), String> {
    let (mut plain, mut breaches) = certain(log);
    if !survey.senders.is_empty() {
        let of_operation =
            |number| (0..log.operation(number).sent.len()).map(move |position| (number, position));
        let sends: Vec<_> = (0..log.len()).flat_map(of_operation).collect();
        for &(number, offset) in &survey.senders {
            let &(operation, position) = sends.get(number).ok_or("the survey is of another log")?;
            let (step, sent) = (&plain.steps[operation], plain.steps[operation].sent[position]);
            if step.outcome == LogOutcome::Fail || sent.offset.is_some_and(|own| own != offset) {
                return Err(format!("operation {operation} cannot have written offset {offset}"));
            }
            plain.assume((operation, position), Record { offset: Some(offset), ..sent });
        }
        breaches.extend(plain.breaches());
    }

    match breaches.first() {
        Some(breach) => Err(breach.0.into()),
        None if choices::unsent(&plain).is_empty() => Ok(()),
        None => Err("a polled record has no sender".into()),
    }
}
