//! Reasons in words.

use super::{Chain, Loss, Reason};
use crate::log::{Action, Log, NONE};
use crate::words::listing;
use std::collections::BTreeSet;

impl Reason {
    /// What went wrong, without the last full stop. `events` are those of the violation.
    ///
    /// # Panics
    /// If there are no events, or the log lacks one that is named.
    #[must_use]
    pub fn sentence(&self, log: &Log, events: &[u32]) -> String {
        let event = events[0];
        let did = log.did(event);
        let knew = |process: u32| {
            format!("{did} and knew of event {} of {}", log.entry(event, process), log.called(process))
        };
        let has_crashed =
            |process: u32| log.with(Action::Crash).any(|crash| [process, NONE].contains(&log[crash].process));

        match *self {
            Self::Unsent => format!("{did}, which nobody sent"),
            Self::NotAddressed { send } => format!("{did}, which {} did not send to it", log.who(send)),
            Self::WrongSender { send } => {
                format!("{did} from {}, but {} sent it", log.called(log[event].peer), log.who(send))
            }
            Self::BeforeSend { send } => format!(
                "{did} before {} can have sent it. The events form a circle, so the log is wrong",
                log.who(send)
            ),
            Self::Twice { .. } => format!("{did} twice"),
            Self::Lost { process, elsewhere } => {
                let nobody = process.map_or("nobody".into(), |one| format!("{} never", log.called(one)));
                let got = if log.has(Action::Deliver) { "delivered" } else { "received" };
                let and = elsewhere.map_or(String::new(), |other| format!(", and {}", log.did(other)));
                format!("{did}{and}, but {nobody} {got} it")
            }
            Self::Overtook { send, first, is_late, chain } => {
                let before = if is_late { "before" } else { "without" };
                format!("{did} {before} {}, but {}", log.what(first), chain.words(log, first, send))
            }
            Self::OtherOrder { next, other } => {
                format!("{did} before {}, but {} before {}", log.what(next), log.did(other), log.what(event))
            }
            Self::LamportClock { latest, source, is_exact } => {
                let (found, least) = (log.clock_text(event), i128::from(latest) + 1);
                let more = if is_exact { "" } else { " or more" };
                match source.map(|source| log.did(source)) {
                    Some(before) => format!(
                        "{did} with clock {found}, but {before} before that with clock {latest}. It should be {least}{more}"
                    ),
                    None => format!("{did} with clock {found}, which should be {least}"),
                }
            }
            Self::VectorClock { process, count, is_still } => {
                let (clock, name) = (log.clock_text(event), log.called(process));
                let hint = ". If these clocks count only what is sent, ask for broadcast-clocks";
                let hint = if is_still { hint } else { "" };
                format!("{did} with clock {clock}, but the entry of {name} should be {count}{hint}")
            }
            Self::Miscounted { count } => {
                format!(
                    "{did} as its event {}, but that should be {count}",
                    log.entry(event, log[event].process)
                )
            }
            Self::KnowsUnlogged { process } => format!("{}, which is not in the log", knew(process)),
            Self::KnowsLater { other } => format!(
                "{}, which knew of this event already. Each claims to come after the other",
                knew(log[other].process)
            ),
            Self::KnowsPart { other, process } => format!(
                "{}, but not of event {} of {}, which came before that",
                knew(log[other].process),
                log.entry(other, process),
                log.called(process)
            ),
            Self::Forgot { before, process } => {
                let [from, to] = [before, event].map(|event| log.entry(event, process));
                format!("{did}, and its entry of {} went back from {from} to {to}", log.called(process))
            }

            Self::UpdateAfterCommit => {
                format!("{did} after its commit record. A crash between them leaves half a transaction")
            }
            Self::FlushedEarly => format!("{did} before the record of its last update did"),
            Self::AnsweredEarly => format!("{did} before a commit record of it reached the disk"),
            Self::UnloggedValue => format!("At the crash {did}, but no record on the disk has that value"),
            Self::UncommittedValue => format!(
                "At the crash {did}, but no committed transaction wrote that, and redo cannot take it back"
            ),
            Self::FlushedLoser { update, loss } => format!(
                "{did} with an update of {}, which {}. Redo cannot take that back",
                log.who(update),
                loss.words()
            ),
            Self::NeverFlushed => {
                format!("{did} and committed, but that never reached the disk. Undo cannot bring it back")
            }
            Self::Recovered { ref right, winner, loser } => {
                let why = match (loser, winner) {
                    (None, None) => "no committed transaction changed it".into(),
                    (None, Some(winner)) => format!("{} wrote that and committed", log.who(winner)),
                    (Some((loser, loss)), _) => {
                        format!("{} {}, so it had to be undone", log.who(loser), loss.words())
                    }
                };
                let (item, found) = (log.what(event), log.shown(log[event].new));
                format!(
                    "After recovery {item} is {found} and should be {}: {why}",
                    crate::words::shown(right)
                )
            }

            Self::TwoLeaders { first, term } => {
                format!("Term {term} has two leaders: {} and {}", log.who(first), log.who(event))
            }
            Self::SteppedDown { .. } => format!("{did} after it had stepped down"),
            Self::OldTerm { term, earlier, earlier_term } => {
                let acts = log[event].action == Action::Act;
                let (did, done) = if acts { ("acted as", "acted") } else { ("became", "become leader") };
                let (who, other) = (log.who(event), log.who(earlier));
                let other = if who == other { "it" } else { &other };
                format!("{who} {did} leader in term {term} after {other} had {done} in term {earlier_term}")
            }
            Self::Inside { other } => format!("{did} while {} was inside", log.who(other)),
            Self::OutOfOrder { timestamp, later, later_timestamp } => match log.who(later) {
                other if timestamp == later_timestamp => format!(
                    "{did} before {other}. Both asked with timestamp {timestamp}, and {other} comes first in a tie"
                ),
                other => format!(
                    "{did} with timestamp {timestamp} before {other}, which had asked with timestamp {later_timestamp}"
                ),
            },
            Self::OutOfTurn { last, process } => {
                format!("{did} after {}, but it was the turn of {}", log.who(last), log.called(process))
            }

            Self::Cycle { ref conflicts } => {
                let mut pairs =
                    conflicts.iter().map(|&(a, b)| format!("{} before {}", log.did(a), log.did(b)));
                format!("No transaction of this cycle can come first: {}", listing(&mut pairs))
            }
            Self::Dirty { write } => format!("{did}, which {} had written and not committed", log.who(write)),
            Self::DirtyCommit { read, write } => {
                let (did, writer) = (log.did(read), log.who(write));
                format!("{did} from {writer} and committed, although {writer} had not committed")
            }
            Self::NotOwnWrite { write } => {
                format!("{did} from {}. In a serial order it would read its own write", log.who(write))
            }
            Self::Intermediate { write } => {
                format!("{did} between two writes of {}, which no serial order allows", log.who(write))
            }
            Self::NoSerialOrder => {
                let transactions: BTreeSet<u32> = events.iter().map(|&step| log[step].process).collect();
                let names = listing(&mut transactions.into_iter().map(|one| log.called(one)));
                format!(
                    "In every serial order of {names}, some read gets another value or some item has another last writer"
                )
            }

            Self::OtherDecision { other: cause } | Self::Vetoed { no: cause } => {
                format!("{did}, but {}", log.did(cause))
            }
            Self::VoteChanged { earlier } => format!("{did} after it had {}", log.deed(earlier)),
            Self::NoVote { process } => {
                format!("{did}, but the participant {} never voted", log.called(process))
            }
            Self::NoPrecommit { process } if has_crashed(process) => {
                format!(
                    "{did}, but {} never precommitted, and did not crash after its vote",
                    log.called(process)
                )
            }
            Self::NoPrecommit { process } => {
                format!("{did}, but {} neither precommitted nor crashed", log.called(process))
            }
            Self::Premature { later } if log[later].action == Action::Crash => {
                format!("{did} before {}, when not all participants had precommitted", log.did(later))
            }
            Self::Premature { later } => format!("{did} before {}", log.did(later)),
            Self::Unheard { vote } => format!("{did} without having heard that {}", log.did(vote)),
            Self::NoCause if log.has(Action::Crash) => format!(
                "{did}, but nobody voted no or timed out before deciding, and no coordinator or participant was down between \
                 the start of the transaction and its first abort"
            ),
            Self::NoCause => {
                format!("{did}, but nobody voted no, and nobody crashed or timed out before deciding")
            }
            Self::Blocked { ref others, coordinator, crash } => {
                let names = listing(&mut others.iter().map(|&vote| log.who(vote)));
                let others = if others.is_empty() { names } else { format!(", nor had {names}") };
                let down = if crash.is_some() { ", which is down" } else { "" };
                let waits = coordinator
                    .map(|one| format!(". It waits for the coordinator {}{down}", log.called(one)));
                format!("{did} and had not decided by the end{others}{}", waits.unwrap_or_default())
            }

            Self::Orphan { send, receive } => format!(
                "Snapshot {} has an orphan: {} received {} before the cut, but {} sent it after the cut",
                log.what(event),
                log.who(receive),
                log.message(send),
                log.who(send)
            ),
            Self::InTransit { send, to, is_unrecorded } => format!(
                "{} before the cut of snapshot {}, and {} received it by then{}",
                log.did(send),
                log.what(event),
                to.map_or("nobody had".into(), |to| format!("{} had not", log.called(to))),
                if is_unrecorded { ", but its channel lacks it" } else { "" }
            ),
            Self::RecordedUnsent { message } => {
                format!("{did} with {} in transit, which nobody sent", log.shown(message))
            }
            Self::RecordedForeign { send } => {
                format!("{did} with {} in transit, which was for another process", log.what(send))
            }
            Self::RecordedEarly { send } => {
                format!(
                    "{did} with {} in transit, but {} sent it after the cut",
                    log.what(send),
                    log.who(send)
                )
            }
            Self::RecordedLate { receive } => {
                format!("{did} with {} in transit, but had received it", log.what(receive))
            }
            Self::Zigzag { ref cycle } => {
                let hop = |&(send, receive): &(u32, u32)| {
                    format!("{} from {} to {}", log.message(send), log.who(send), log.who(receive))
                };
                format!(
                    "{did} that no consistent cut has. It lies on a zigzag cycle: {}",
                    listing(&mut cycle.iter().map(hop))
                )
            }
        }
    }
}

impl Chain {
    fn words(self, log: &Log, first: u32, second: u32) -> String {
        match self {
            Self::Process => format!("{} first", log.did(first)),
            Self::Arrival(got) => {
                format!("{} had {} when it {}", log.who(second), log.deed(got), log.deed(second))
            }
            Self::Messages => format!(
                "{} first, and a chain of messages leads from there to {}",
                log.did(first),
                log.what(second)
            ),
        }
    }
}

impl Loss {
    fn words(self) -> &'static str {
        match self {
            Self::Open => "did not commit",
            Self::Aborted => "aborted",
            Self::Unforced => "has no commit record on the disk",
        }
    }
}
