//! Why a log breaks a promise, as data. The checks find a [`Reason`], `definition` verifies it, and its sentence says no more than
//! its fields and the events that they name.

mod sentence;

use serde::{Deserialize, Serialize};

/// Why the first event of a violation breaks its promise. Numbers are those of events, unless the field is a process or a count.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "reason", rename_all = "kebab-case")]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Reason {
    /// Nobody sent the message.
    Unsent,
    /// The message was for other processes.
    NotAddressed { send: u32 },
    /// The arrival names another sender.
    WrongSender { send: u32 },
    /// The arrival happened before the send.
    BeforeSend { send: u32 },
    /// The message was delivered here before.
    Twice { first: u32 },
    /// The message never reached `process`, or nobody if there is none. It did in the event `elsewhere`.
    Lost { process: Option<u32>, elsewhere: Option<u32> },
    /// The message of `send` came before that of the earlier send `first`, which came late or never.
    Overtook { send: u32, first: u32, is_late: bool, chain: Chain },
    /// The process delivered another message in `next`, and a second process delivered that one first, in `other`.
    OtherOrder { next: u32, other: u32 },
    /// The clock must follow `latest`, the greatest in its past. `source` has that one, if it is no less than the event's own.
    LamportClock { latest: i64, source: Option<u32>, is_exact: bool },
    /// The entry of a process should have this count. If `is_still`, the event only failed to count itself.
    VectorClock { process: u32, count: u32, is_still: bool },
    /// It is the event with this count in its process, but its vector says otherwise.
    Miscounted { count: u32 },
    /// Its vector counts more events of a process than the log has.
    KnowsUnlogged { process: u32 },
    /// Its vector and that of `other` each count the other event.
    KnowsLater { other: u32 },
    /// Its vector counts `other`, but not all events of `process` that `other` knew.
    KnowsPart { other: u32, process: u32 },
    /// The entry of a process is less than it was in the event `before`.
    Forgot { before: u32, process: u32 },

    /// The update follows the commit record of its transaction.
    UpdateAfterCommit,
    /// The item reached the disk before the record of its last update.
    FlushedEarly,
    /// The client was answered before the commit record reached the disk.
    AnsweredEarly,
    /// No record on the disk has the value that the disk had.
    UnloggedValue,
    /// No committed transaction wrote the value that the disk had.
    UncommittedValue,
    /// The item reached the disk with the update of a loser.
    FlushedLoser { update: u32, loss: Loss },
    /// The committed update never reached the disk.
    NeverFlushed,
    /// Recovery should have left this value, as recorded. `winner` wrote it, and `loser` wrote the one that was left.
    Recovered { right: String, winner: Option<u32>, loser: Option<(u32, Loss)> },

    /// Another process was leader in the same term.
    TwoLeaders { first: u32, term: i64 },
    /// The process had stepped down.
    SteppedDown { step_down: u32 },
    /// An earlier event has a term that this one may not follow.
    OldTerm { term: i64, earlier: u32, earlier_term: i64 },
    /// The process of `other` had entered, and not left.
    Inside { other: u32 },
    /// The process of `later` entered after it, although its request comes first.
    OutOfOrder { timestamp: i64, later: u32, later_timestamp: i64 },
    /// After the entry `last` it was the turn of `process`.
    OutOfTurn { last: u32, process: u32 },

    /// Pairs of conflicting steps, whose transactions form a cycle.
    Cycle { conflicts: Vec<(u32, u32)> },
    /// The step uses an item whose last write was not committed.
    Dirty { write: u32 },
    /// The transaction committed, and the writer of what it read had not.
    DirtyCommit { read: u32, write: u32 },
    /// The read sees `write` of another transaction, although its own had written the item.
    NotOwnWrite { write: u32 },
    /// The read sees `write`, whose transaction writes the item again.
    Intermediate { write: u32 },
    /// No serial order of the transactions of the violation's events fits.
    NoSerialOrder,

    /// The decision `other` on the transaction differs.
    OtherDecision { other: u32 },
    /// The process had voted otherwise, or aborted without a vote.
    VoteChanged { earlier: u32 },
    /// A process voted no.
    Vetoed { no: u32 },
    /// A participant never voted.
    NoVote { process: u32 },
    /// A participant never precommitted, and has not crashed since its vote.
    NoPrecommit { process: u32 },
    /// Times or messages put it before the vote, the precommit or the crash that it needs.
    Premature { later: u32 },
    /// No chain of messages leads from this vote to the coordinator's step.
    Unheard { vote: u32 },
    /// Nobody voted no or timed out before deciding, and no crash falls into the transaction.
    NoCause,
    /// The voter never decides, like those of the `others`. Its coordinator, a process, is down since `crash`.
    Blocked { others: Vec<u32>, coordinator: Option<u32>, crash: Option<u32> },

    /// The snapshot of the checkpoint has the receive of a message, and not its send.
    Orphan { send: u32, receive: u32 },
    /// The snapshot has the send of a message, and not its receive by the process `to`.
    InTransit { send: u32, to: Option<u32>, is_unrecorded: bool },
    /// The checkpoint's channel has a message, by its name, that nobody sent.
    RecordedUnsent { message: u32 },
    /// Its channel has a message for other processes.
    RecordedForeign { send: u32 },
    /// Its channel has a message whose send is not in the snapshot.
    RecordedEarly { send: u32 },
    /// Its channel has a message that it had received.
    RecordedLate { receive: u32 },
    /// The sends and receives of a zigzag path from after the checkpoint to before it.
    Zigzag { cycle: Vec<(u32, u32)> },
}

/// How one send comes before another.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Chain {
    /// One process made both.
    Process,
    /// The second sender had got the first message in this event.
    Arrival(u32),
    /// Through other messages.
    Messages,
}

/// Why a transaction is a loser.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Loss {
    /// It neither committed nor aborted.
    Open,
    /// It aborted.
    Aborted,
    /// Its commit record did not reach the disk.
    Unforced,
}
