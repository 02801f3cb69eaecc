//! The descriptions of the isolation levels.

use crate::report::{Look, Role, short, who, wrap};
use tribunal_checker::history::History;
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_formats::{ReadOptions, read_bytes};

/// An isolation, for people; the example violates it, and nothing weaker.
struct About {
    line: &'static str,
    definition: &'static str,
    source: &'static str,
    example: &'static str,
}

const fn about(isolation: Isolation) -> About {
    match isolation {
        Isolation::ReadUncommitted => About {
            line: "committed transactions have one order; reads may return whatever anybody wrote",
            definition: "Own writes are read back, every other value was written by somebody, and the elements of each list \
                         that was read stand in the commit order.",
            source: "Adya, Weak Consistency, 1999: PL-1",
            example: "A r(x)7",
        },
        Isolation::ReadCommitted => About {
            line: "reads return committed, final versions",
            definition: "Every read returns the last version that a committed transaction left of the key, and nobody reads in a \
                         circle. What databases call READ COMMITTED is mostly monotonic-atomic-view.",
            source: "Adya, Weak Consistency, 1999: PL-2",
            example: "A w(x)1 w(x)2|B r(x)1",
        },
        Isolation::CursorStability => About {
            line: "read-committed, and what was read through a cursor is not overwritten before its reader writes it",
            definition: "Only reads that are marked as ones through a cursor are held to it; without any it does not apply. Lost \
                         updates as such are named whatever the level.",
            source: "Adya, Weak Consistency, 1999: PL-CS",
            example: "A w(x)1 w(x)2|B r(x)1",
        },
        Isolation::MonotonicAtomicView => About {
            line: "once part of a transaction was seen, later reads see all of it",
            definition: "Each read returns the last version among those of the transactions from which its own transaction has \
                         read so far.",
            source: "Bailis et al., Highly Available Transactions, 2014",
            example: "A w(x)1 w(y)1|B r(y)1 r(x)null",
        },
        Isolation::ReadAtomic => About {
            line: "all or nothing of each other transaction is seen",
            definition: "As monotonic-atomic-view, with one set of visible transactions for all reads: a transaction that is seen \
                         anywhere is seen everywhere, and reads repeat.",
            source: "Bailis et al., Scalable Atomic Visibility with RAMP Transactions, 2014",
            example: "A w(x)1 w(y)1|B r(x)null r(y)1",
        },
        Isolation::TransactionalCausal => About {
            line: "a transaction sees all that a visible transaction saw, and what its own session did before",
            definition: "As read-atomic, and what a visible transaction sees is visible.",
            source: "Akkoorath et al., Cure, 2016; Biswas & Enea, On the Complexity of Checking Transactional Consistency, 2019",
            example: "A w(x)1|B r(x)1 w(y)1|C r(y)1 r(x)null",
        },
        Isolation::ParallelSnapshot => About {
            line: "causal views without lost updates",
            definition: "What a visible transaction sees is visible, and so is every earlier writer of a key that the transaction \
                         writes.",
            source: "Sovran et al., Transactional storage for geo-replicated systems, 2011",
            example: "A r(x)null w(x)1|B r(x)null w(x)2",
        },
        Isolation::PrefixConsistency => About {
            line: "everybody sees a prefix of one commit order",
            definition: "Whatever precedes a visible transaction in the commit order is visible. Updates may be lost.",
            source: "Burckhardt et al., Global Sequence Protocol, 2015",
            example: "A w(x)1|B w(y)1|C r(x)1 r(y)null|D r(x)null r(y)1",
        },
        Isolation::Snapshot => About {
            line: "each transaction reads from a snapshot, and overwrites nothing that is newer than its snapshot",
            definition: "The visible transactions are a prefix of the commit order that holds every earlier writer of a key that the \
                         transaction writes.",
            source: "Berenson et al., A Critique of ANSI SQL Isolation Levels, 1995; Cerone & Gotsman, Analysing Snapshot Isolation, 2016",
            example: "A r(x)null w(x)1|B r(x)null w(x)2",
        },
        Isolation::GeneralizedSnapshot => About {
            line: "snapshot-isolation whose commits respect real time, while snapshots may be old",
            definition: "The commit order extends real time, and the visible transactions are as in snapshot-isolation. Needs times.",
            source: "Elnikety et al., Database Replication Using Generalized Snapshot Isolation, 2005",
            example: REAL_TIME,
        },
        Isolation::RepeatableRead => About {
            line: "serializable, except for rows that a predicate did not return (phantoms)",
            definition: "Without predicate reads it is the same as serializable.",
            source: "Adya, Weak Consistency, 1999: PL-2.99",
            example: SKEW,
        },
        _ => About {
            line: "one transaction after the other",
            definition: "Each read returns the last version before its transaction in the commit order.",
            source: "Papadimitriou, The Serializability of Concurrent Database Updates, 1979",
            example: SKEW,
        },
    }
}

const SKEW: &str = "A r(x)null w(y)1|B r(y)null w(x)1";
/// One after the other in a session, and in time; a list shows them the other way round.
const SESSION: &str = "A append(x)1|A append(x)2|B r(x)[2,1]";
const REAL_TIME: &str = "A append(x)1|B append(x)2|C r(x)[2,1]";

/// An example that violates a level. For a level with sessions or times, it violates nothing without them.
fn example(level: Level) -> &'static str {
    match level.strength() {
        Strength::Session if level.isolation() != Isolation::TransactionalCausal => SESSION,
        Strength::RealTime => REAL_TIME,
        _ => about(level.isolation()).example,
    }
}

/// The example as a history: one transaction after the other, in the order of the text.
fn history(example: &str) -> History {
    let mut text = String::new();
    for (at, line) in example.split('|').enumerate() {
        let (process, steps) = line.split_once(' ').expect("a process and its steps");
        let step = |step: &str| {
            let (function, rest) = step.split_once('(').expect("a function");
            let (key, value) = rest.split_once(')').expect("a key");
            format!("[\"{function}\",\"{key}\",{value}]")
        };
        let steps: Vec<String> = steps.split(' ').map(step).collect();
        let (start, end) = (10 * at, 10 * at + 5);
        text += &format!(
            "{{\"process\":\"{process}\",\"f\":\"txn\",\"value\":[{}],\"start\":{start},\"end\":{end}}}\n",
            steps.join(",")
        );
    }
    let mut found = read_bytes(text.as_bytes(), "example", &ReadOptions::new()).expect("a history");
    found.remove(0).history.expect("a history")
}

/// The levels, with one line for each isolation.
pub(super) fn list(look: &Look) -> String {
    let mut text = String::from(
        "\nIsolation levels (the prefix strong-session- adds session order, and strong- adds real time):\n\n",
    );
    let plain = |isolation| Level::new(isolation, Strength::Free);
    let isolations = Level::ALL.iter().map(|level| level.isolation());
    let mut named: Vec<Isolation> = Vec::new();
    isolations.for_each(|isolation| {
        if !named.contains(&isolation) {
            named.push(isolation);
        }
    });
    let width = named.iter().map(|&isolation| plain(isolation).name().len()).max().unwrap_or(0);
    for isolation in named {
        let name = look.paint(Role::Name, &format!("{:width$}", plain(isolation).name()));
        text.push_str(&format!("{name}  {}\n", about(isolation).line));
    }
    text.push('\n');
    let names: Vec<String> = Level::synonyms().map(|(short, level)| format!("{short} = {level}")).collect();
    for line in wrap(&format!("Short names: {}.", names.join(", ")), look.width.min(96)) {
        text.push_str(&line);
        text.push('\n');
    }
    text
}

/// One level.
pub(super) fn explain(level: Level, look: &Look) -> String {
    let about = about(level.isolation());
    let mut text = format!("{}: {}\n\n", look.paint(Role::Name, level.name()), about.line);
    let mut say = |heading: &str, body: &str| {
        for (at, line) in wrap(body, look.width.min(98) - 14).iter().enumerate() {
            let heading = if at == 0 { heading } else { "" };
            text.push_str(&format!("  {heading:12}{line}\n"));
        }
    };
    let strength = match level.strength() {
        Strength::Free => "It matters neither who ran a transaction nor when.",
        Strength::Session => {
            "The commit order keeps the order of each session, and from read-atomic up a transaction sees what its session did before."
        }
        Strength::RealTime => {
            "The commit order keeps sessions and real time, and from read-atomic up a transaction sees what had ended before it began."
        }
    };
    say("", &format!("{} {strength}", about.definition));
    say("times", if level.needs_times() { "needed" } else { "not needed" });
    let names = |levels: Vec<Level>| {
        let names: Vec<&str> = levels.iter().map(|level| level.name()).collect();
        if names.is_empty() { "none".to_owned() } else { names.join(", ") }
    };
    let above = Level::ALL.iter().copied().filter(|other| other.below().any(|below| below == level));
    say("implied by", &names(above.collect()));
    say("implies", &names(level.below().collect()));
    say("source", about.source);
    say("cost", "linear where versions are known, as of lists; else up to NP-complete");
    if level.isolation() != Isolation::CursorStability {
        let history = history(example(level));
        text.push_str("\n  breaks it, one after the other:\n");
        for op in history.ops() {
            text.push_str(&format!("    {}: {}\n", who(&history, op), short(&history, op, 24)));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use tribunal_checker::engine::{Options, check};
    use tribunal_checker::model::Model;
    use tribunal_checker::verdict::Decision;

    #[test]
    fn examples_violate_their_levels_and_nothing_weaker() {
        for &level in Level::ALL.iter().filter(|level| level.isolation() != Isolation::CursorStability) {
            let history = history(example(level));
            let holds = |level| {
                let judgement =
                    check(&history, Model::Isolation(level), &Options::default()).expect("it applies");
                matches!(judgement.verdict, Decision::Consistent(_))
            };
            assert!(!holds(level), "{level}");
            if level.strength() == Strength::Free {
                let weaker = level.below().filter(|below| below.isolation() != Isolation::CursorStability);
                // Repeatable read is serializable here, and a lost update breaks both snapshot levels.
                let same = [Isolation::Serializable, Isolation::Snapshot].contains(&level.isolation());
                assert!(same || weaker.into_iter().all(holds), "{level}");
            }
        }
    }
}
