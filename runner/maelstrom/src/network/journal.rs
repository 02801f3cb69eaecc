//! The file of all messages, and the few of them that a diagram shows.
//!
//! A line has the times of sending and of delivery (or `lost`), the source, the destination and the beginning of the body, between tabs.

use super::message::{Message, Names, Service};
use crate::store::{self, LOG_LIMIT, Log};
use crate::{Store, head};
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};

/// The bytes of a body that are kept.
const BODY: usize = 200;

/// About how many messages a diagram has.
const SHOWN: usize = 24;

pub(super) struct Journal {
    pub(super) log: Log<BufWriter<File>>,
    line: Vec<u8>,
}

impl Journal {
    pub(super) fn create(store: &Store) -> Result<Self, String> {
        let mut log =
            Log::new(BufWriter::with_capacity(64 << 10, store::create(&store.journal())?), LOG_LIMIT);
        log.append(b"sent\tdelivered\tsrc\tdest\tbody\n");
        Ok(Self { log, line: Vec::new() })
    }

    pub(super) fn add(&mut self, message: &Message, delivered: Option<i64>, names: &Names) {
        let Message { src, dest, body, sent } = message;
        let (src, dest) = (names.of(*src), names.of(*dest));

        self.line.clear();
        _ = match delivered {
            Some(time) => write!(self.line, "{sent}\t{time}\t{src}\t{dest}\t"),
            None => write!(self.line, "{sent}\tlost\t{src}\t{dest}\t"),
        };
        // In JSON these can only be white space.
        self.line.extend(head(body, BODY).bytes().map(|byte| if byte < b' ' { b' ' } else { byte }));
        self.line.extend_from_slice(if body.len() > BODY { b"...\n" } else { b"\n" });
        self.log.append(&self.line);
    }
}

/// A message of the journal.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Entry {
    /// When it was sent.
    pub sent: i64,
    /// When it was delivered, unless a partition dropped it.
    pub delivered: Option<i64>,
    /// Its source.
    pub src: String,
    /// Its destination.
    pub dest: String,
    /// The beginning of its body.
    pub body: String,
}

/// A time at one node, such as that of an operation.
#[derive(Clone, Debug)]
pub struct Focus {
    /// The name of the node.
    pub node: String,
    /// The name of the operation's client, if it is one.
    pub client: Option<String>,
    /// When it begins.
    pub start: i64,
    /// When it ends.
    pub end: i64,
}

impl Focus {
    /// Whether a message is a request or a reply of the operation.
    #[must_use]
    pub fn owns(&self, entry: &Entry) -> bool {
        self.client.as_ref().is_some_and(|client| [&entry.src, &entry.dest].contains(&client))
            && (self.start..=self.end).contains(&entry.sent)
    }

    /// How far a message is from this time, if it concerns the node. Around an operation, only services and the nodes in question count.
    fn distance(&self, entry: &Entry, is_among_involved: bool) -> Option<i64> {
        if self.owns(entry) {
            return Some(-1);
        }
        let time = if entry.src == self.node { entry.sent } else { entry.delivered.unwrap_or(entry.sent) };
        let counts =
            [&entry.src, &entry.dest].contains(&&self.node) && (is_among_involved || self.client.is_none());
        counts.then(|| (self.start - time).max(time - self.end).max(0))
    }
}

/// The requests and replies of each focus, and the messages of its node that are nearest in time; in the order of sending.
///
/// # Errors
/// If the journal cannot be read.
pub fn around(store: &Store, foci: &[Focus]) -> io::Result<Vec<Entry>> {
    let each = (SHOWN / foci.len().max(1)).max(4);
    let mut nearest: Vec<Vec<(i64, Entry)>> = vec![Vec::new(); foci.len()];

    let mut nearest_loss: Option<(i64, Entry)> = None;

    let is_involved =
        |name: &String| Service::named(name).is_some() || foci.iter().any(|focus| focus.node == *name);

    for line in BufReader::new(File::open(store.journal())?).lines() {
        let Some(entry) = parse(&line?) else { continue };
        let is_among_involved = [&entry.src, &entry.dest].into_iter().all(is_involved);

        for (focus, nearest) in foci.iter().zip(&mut nearest) {
            if let Some(distance) = focus.distance(&entry, true).filter(|_| entry.delivered.is_none())
                && nearest_loss.as_ref().is_none_or(|loss| distance < loss.0)
            {
                nearest_loss = Some((distance, entry.clone()));
            }

            let Some(distance) = focus.distance(&entry, is_among_involved) else { continue };
            let place = nearest.partition_point(|other| other.0 <= distance);
            if place < each {
                nearest.insert(place, (distance, entry.clone()));
                nearest.truncate(each);
            }
        }
    }

    let mut entries: Vec<Entry> = nearest.into_iter().flatten().map(|near| near.1).collect();
    // Nodes that are no neighbours lose their messages on the way to a third one, which is then involved too.
    if entries.iter().all(|entry| entry.delivered.is_some()) {
        entries.extend(nearest_loss.map(|loss| loss.1));
    }

    entries.sort();
    entries.dedup();
    Ok(entries)
}

fn parse(line: &str) -> Option<Entry> {
    let mut fields = line.splitn(5, '\t');
    Some(Entry {
        sent: fields.next()?.parse().ok()?,
        delivered: fields.next()?.parse().ok(),
        src: fields.next()?.into(),
        dest: fields.next()?.into(),
        body: fields.next()?.into(),
    })
}
