//! The description of each promise: its rule, its source, and an example log.

use super::Promise;

/// A description of a promise for users.
#[derive(Clone, Copy, Debug)]
pub struct About {
    /// The rule in full.
    pub rule: &'static str,
    /// Where it comes from.
    pub source: &'static str,
    /// A log that keeps it.
    pub example: &'static str,
    /// Replacing the first text with the second makes the example break the promise.
    pub change: (&'static str, &'static str),
}

macro_rules! example {
    ($name:literal) => {
        include_str!(concat!("../../logs/", $name))
    };
}

const BROADCAST: (&str, &str) = ("Hadzilacos & Toueg 1994", example!("causal-broadcast.jsonl"));
const ACCOUNT: (&str, &str) = (BROADCAST.0, example!("replicated-account.jsonl"));
const LAMPORT: (&str, &str) = ("Lamport 1978", example!("three-clocks.jsonl"));
const VECTOR: (&str, &str) = ("Fidge 1988; Mattern 1988", example!("vector-clocks.jsonl"));
const TRANSFER: (&str, &str) = ("Gray & Reuter 1993", example!("transfer.wal"));
const DISK: (&str, &str) = ("Härder & Reuter 1983", example!("flushes.wal"));
const ELECTION: (&str, &str) = ("Ongaro & Ousterhout 2014", example!("election.jsonl"));
const SECTION: (&str, &str) = ("Ricart & Agrawala 1981", example!("critical-section.jsonl"));
const SCHEDULE: (&str, &str) = ("Bernstein, Hadzilacos & Goodman 1987", example!("schedule.txt"));
const SNAPSHOT: (&str, &str) = ("Berenson et al. 1995", example!("timestamps.jsonl"));
const SPANNER: (&str, &str) = ("Corbett et al. 2012", SNAPSHOT.1);
const COMMIT: (&str, &str) = (SCHEDULE.0, example!("commit.jsonl"));
const BLOCKING: (&str, &str) = (SCHEDULE.0, example!("blocking.jsonl"));
const CUT: (&str, &str) = ("Chandy & Lamport 1985", example!("snapshot.jsonl"));

impl Promise {
    /// Its rule, its source and an example.
    #[must_use]
    pub fn about(self) -> About {
        let ((source, example), change, rule) = match self {
            Self::AtMostOnce => (
                ACCOUNT,
                (
                    r#""west","f":"deliver","message":"interest""#,
                    r#""west","f":"deliver","message":"deposit""#,
                ),
                "Each message that arrives was sent to that process, and not as a consequence of its own arrival. A process delivers it at most once.",
            ),
            Self::Reliable => (
                ACCOUNT,
                (r#""west","f":"deliver","message":"interest""#, r#""west","f":"local""#),
                "At most once, and no message between processes that never crash is lost. If one of them delivers a broadcast, all of them do. A message counts as lost after an end event, or with --settle.",
            ),
            Self::Uniform => (
                ACCOUNT,
                (r#""west","f":"deliver","message":"interest""#, r#""east","f":"crash""#),
                "Reliable, and a broadcast that a process delivered before its crash must reach the others, too. Joined with an order, it holds crashed processes to that order.",
            ),
            Self::Fifo => (
                ACCOUNT,
                (r#""west","f":"broadcast""#, r#""east","f":"broadcast""#),
                "A process that never crashes delivers the messages of one sender in the order of sending, and leaves out no broadcast before a later message.",
            ),
            Self::Causal => (
                BROADCAST,
                (r#""receive","message":"answer""#, r#""deliver","message":"answer""#),
                "If the sending of a happened before the sending of b, a process that never crashes does not deliver b before a. If a is a broadcast, it does not deliver b without a.",
            ),
            Self::Total => (
                ACCOUNT,
                (r#""receive","message":"interest""#, r#""deliver","message":"interest""#),
                "If two processes that never crash both deliver two messages, they do so in the same order.",
            ),
            Self::Lamport => (
                LAMPORT,
                (r#""clock":61"#, r#""clock":56"#),
                "If a happened before b, in one process or by way of messages, the clock of a is less than the clock of b.",
            ),
            Self::ExactLamport => (
                (LAMPORT.0, example!("lamport-clocks.jsonl")),
                (r#""clock":5"#, r#""clock":6"#),
                "Clocks begin at 0. Each event sets the clock to one more than the larger of its own and that of the message that arrives.",
            ),
            Self::Vector => (
                VECTOR,
                (r#"{"p1":2,"p2":2,"p3":2}"#, r#"{"p2":2,"p3":2}"#),
                "Each event adds one to the own entry. An arrival also takes the larger of its own and the message's for every other entry. Where messages have no names, the vectors are checked against one another.",
            ),
            Self::BroadcastVector => (
                ("Birman, Schiper & Stephenson 1991", BROADCAST.1),
                (
                    r#""broadcast","message":"answer","clock":{"p0":1,"#,
                    r#""broadcast","message":"answer","clock":{"#,
                ),
                "Vector clocks as causal broadcast uses them: only sending adds one to the own entry, and only a delivery takes over the entries of a message.",
            ),
            Self::WriteAhead => (
                DISK,
                ("force\nflush A", "flush A\nforce"),
                "An item reaches the disk after the record of its last update. A client hears of a commit after the commit record is on the disk. That record follows all updates of its transaction.",
            ),
            Self::Recovery => (
                TRANSFER,
                ("B=3000", "B=2000"),
                "After a crash each item holds the last value of the transactions whose commit records were on the disk. If none of them changed it, it holds what it held at first.",
            ),
            Self::RedoOnly => (
                DISK,
                ("crash", "flush C\ncrash"),
                "No update of a transaction without a commit record on the disk has reached the disk, so recovery has nothing to undo.",
            ),
            Self::UndoOnly => (
                DISK,
                ("flush B", "flush A"),
                "Every update of a committed transaction has reached the disk before the crash, so recovery has nothing to redo.",
            ),
            Self::OneLeader => (
                ELECTION,
                (r#""term":3"#, r#""term":2"#),
                "No two processes lead or act in the same term of one group.",
            ),
            Self::GrowingTerms => (
                ELECTION,
                (r#""term":3"#, r#""term":1"#),
                "A process that becomes leader later, in real time, has a greater term.",
            ),
            Self::Fencing => (
                ELECTION,
                (r#""step-down""#, r#""act""#),
                "No process acts in a term after any process has acted in a greater one, or after it has stepped down.",
            ),
            Self::Exclusion => (
                SECTION,
                (r#""time":40"#, r#""time":55"#),
                "No process enters while another one is inside. An exit or a crash ends a stay.",
            ),
            Self::RequestOrder => (
                SECTION,
                (r#""timestamp":8"#, r#""timestamp":13"#),
                "Processes enter in the order of the timestamps of their requests. The order of the processes breaks a tie.",
            ),
            Self::RingOrder => (
                ("Le Lann 1977", SECTION.1),
                (r#""time":45"#, r#""time":35"#),
                "The token goes round, and passes no process that was waiting when the last one left. In a log without requests every process takes its turn.",
            ),
            Self::ConflictSerializable => (
                SCHEDULE,
                ("w1(A) c1 r2(A)", "r2(A) w1(A) c1"),
                "Two steps conflict if they are of different transactions, on one item, and one is a write. Some serial order of the transactions that did not abort keeps the order of all conflicts.",
            ),
            Self::ViewSerializable => (
                ("Papadimitriou 1979", "r1(A) w2(A) w1(A) w3(A)\n"),
                ("w3(A)", "r3(A)"),
                "In some serial order of the transactions that did not abort, each read sees the same write, and each item has the same last write. This is NP-complete.",
            ),
            Self::Recoverable => (
                SCHEDULE,
                ("c1 r2(A) w2(A) c2", "r2(A) w2(A) c2 c1"),
                "A transaction commits only after every transaction that it read from has committed.",
            ),
            Self::Cascadeless => (
                SCHEDULE,
                ("c1 r2(A)", "r2(A) c1"),
                "A transaction reads from another one only after that has committed.",
            ),
            Self::Strict => (
                SCHEDULE,
                ("c1 r2(A) w2(A)", "w2(A) c1"),
                "No transaction reads or writes an item that another one has written, until that has committed or aborted.",
            ),
            Self::TimestampSnapshot => (
                SNAPSHOT,
                (r#""start_ts":103"#, r#""start_ts":101"#),
                "A transaction reads what was committed up to its start_ts, and its own writes. No other writer of a key that it writes commits between its start_ts and its commit_ts.",
            ),
            Self::TimestampSerializable => (
                SPANNER,
                (r#"["r","x",2]"#, r#"["r","x",1]"#),
                "Run one by one in the order of commit_ts, the transactions read what they read. One without a commit_ts stands at its start_ts. Writers with the same commit_ts do not conflict.",
            ),
            Self::TrueTimestamps => (
                SPANNER,
                (r#""start_ts":106"#, r#""start_ts":104"#),
                "No commit_ts is less than its start_ts. A transaction that begins after another has ended, by the clock or in its session, has no timestamp below the place of that one.",
            ),
            Self::TimestampStrict => (
                SPANNER,
                (r#"["r","x",2]],"start_ts":106"#, r#"["r","x",1]],"start_ts":104"#),
                "Timestamped-serializable, and that order keeps real time and each session. Spanner calls this external consistency.",
            ),
            Self::AtomicCommit => (
                COMMIT,
                (
                    r#""bank","f":"decide","txn":"order-1","value":"commit""#,
                    r#""bank","f":"decide","txn":"order-1","value":"abort""#,
                ),
                "No two decisions on a transaction differ, and no vote changes. A commit needs a yes of every participant, and times and messages must not put it before one. A participant that aborts without a vote has voted no.",
            ),
            Self::JustifiedAbort => (
                BLOCKING,
                (r#""crash""#, r#""local""#),
                "A transaction aborts only if a process voted no or timed out before deciding, or if its coordinator or a participant crashed. A crash after the first abort does not count, nor does one whose recovery precedes the transaction.",
            ),
            Self::NonBlocking => (
                ("Skeen 1981", BLOCKING.1),
                (
                    r#""bank","f":"decide","txn":"order-1","value":"abort""#,
                    r#""bank","f":"timeout","txn":"order-1""#,
                ),
                "At an end event, every process that has voted and is not down has decided. Two-phase commit breaks this if its coordinator stays down.",
            ),
            Self::ThreePhase => (
                ("Skeen 1981", COMMIT.1),
                (r#""bank","f":"precommit""#, r#""shop","f":"precommit""#),
                "A precommit needs a yes of every participant. A commit needs a precommit of every participant that has not crashed since its vote. Times and messages must not put them in the other order.",
            ),
            Self::ConsistentSnapshots => (
                CUT,
                (r#""east","f":"checkpoint","snapshot":1"#, r#""east","f":"checkpoint""#),
                "No message is received before the checkpoints of a snapshot and sent after them. A process without a checkpoint is at its initial state. Recorded channels hold exactly the messages in transit.",
            ),
            Self::TransitlessSnapshots => (
                CUT,
                (r#""west","f":"checkpoint","snapshot":1"#, r#""west","f":"checkpoint""#),
                "Consistent, and every message that is sent before the checkpoints of a snapshot is received before them.",
            ),
            Self::UsefulCheckpoints => (
                ("Netzer & Xu 1995", example!("checkpoints.jsonl")),
                (r#""west","f":"checkpoint""#, r#""west","f":"local""#),
                "Each checkpoint is part of a consistent cut in which every other process is at a checkpoint, its initial state or its last state. That is, it lies on no zigzag cycle.",
            ),
        };
        About { rule, source, example, change }
    }
}
