//! The list of built-in data types, and their names. It depends on none of them, so each can name itself.

use crate::history::Function;
use std::fmt;

/// One line per data type: its variant, its name, its description, the file that has its table, and the type that implements it.
/// A type whose calls go by name needs only its variant, its name and its file.
/// The list goes to the macro `$then`: once here, and once in [`dispatch`](super::dispatch).
macro_rules! kinds {
    ($then:ident) => { $then! {
            Register = "register": "a value with read, write and compare-and-set", register, Register, Key;
            Counter = "counter": "a number that is read, incremented and decremented", counter, Counter, Key;
            AppendList = "append-list": "a string or a list, which is read whole, appended to, or replaced", append_list, AppendList, Key;
            Set = "set": "an unordered set with add, remove, contains, and reads of all elements", set, Set, Key;
            Queue = "queue": "a first-in, first-out queue", queue, Queue, Key;
            Stack = "stack": "a last-in, first-out stack", stack, Stack, Key;
            PriorityQueue = "priority-queue": "a queue that returns its greatest value first", priority_queue, PriorityQueue, Key;
            Mutex = "mutex": "a lock that one process holds, or several in shared mode", lock, Cells, Lock;
            Semaphore = "semaphore": "a number of permits, acquired and released", permits, Cells, Lock;
            MultiRegister = "multi-register": "registers by key, read and written together by transactions", multi_register, MultiRegister, Whole;
            ReentrantMutex = "reentrant-mutex": "a lock that its holder may take again", reentrant_lock, Cells, Lock;
            Bag = "bag": "a queue that promises no order: each value comes out once", bag, Cells, Key;
            AtLeastOnce = "at-least-once": "a queue that promises no order and may deliver a value again", at_least_once, Cells, Key;
            PriorityBag = "priority-bag": "a priority queue that returns values of equal priority in any order", priority_bag, Cells, Key;
            Ids = "ids": "identifiers, none of which is given out twice", ids, Cells, Key;
            GrowingIds = "growing-ids": "identifiers, each of which is greater than those before it", growing_ids, Cells, Key;
            Bank = "bank": "accounts, between which amounts are transferred", bank, Cells, Key;
            Echo = "echo": "a service that returns its argument", echo, Cells, Key;
            LwwRegister = "lww-register": "a replicated register in which the last writer wins", lww_register, Register, Key;
            MvRegister = "mv-register": "a replicated register that keeps all concurrent writes", mv_register, Cells, Key;
            BoundedQueue = "bounded-queue": "a fixed-capacity queue that rejects only when full", bounded_queue, Cells, Key;
            @by_name
            VersionedRegister = "versioned-register", versioned_register;
            TaggedRegister = "tagged-register", tagged_register;
            Deque = "deque", deque;
            WorkQueue = "work-queue", work_queue;
            MessageGroup = "message-group", message_group;
            Map = "map", map;
            OrderedMap = "ordered-map", ordered_map;
            Hash = "hash", hash;
            OrderedSet = "ordered-set", ordered_set;
            RwLock = "rw-lock", rw_lock;
            Barrier = "barrier", barrier;
            Latch = "latch", latch;
            Heap = "heap", heap;
    } };
}
pub(super) use kinds;

macro_rules! names {
    ($($kind:ident = $name:literal: $description:literal, $file:ident, $type:ident, $scope:ident;)+ @by_name $($named:ident = $word:literal, $module:ident;)+) => {
        /// A built-in data type, by name.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[non_exhaustive]
        pub enum SpecKind {
            $(#[doc = concat!("`", $name, "`: ", $description, ".")] $kind,)+
            /// `versioned-store`: keys in order, written in transactions; each answer has the store's revision. Not among
            /// [`ALL`](Self::ALL), because it has a format and a checker of its own, and the transactions only stand for its
            /// answers.
            VersionedStore,
            /// `log`: partitions of records with offsets, sent and polled. Not among [`ALL`](Self::ALL), for the same reason.
            Log,
            /// A type that the user of a history defines. Not among [`ALL`](Self::ALL): it means nothing without its definition.
            Custom,
            /// `protocol`: events inside a system, see [`protocols`](tribunal_protocols). Not among [`ALL`](Self::ALL): it has no calls.
            Protocol,
            $(#[doc = concat!("`", $word, "`: see its [`definition`](Self::definition).")] $named,)+
        }

        impl SpecKind {
            /// Every built-in data type that is recorded as functions of keys and values.
            pub const ALL: &[Self] = &[$(Self::$kind),+];

            /// Every built-in data type whose calls go [by name](super::named).
            pub const NAMED: &[Self] = &[$(Self::$named),+];

            /// The one of them that has this name.
            #[must_use]
            pub fn named(name: &str) -> Option<Self> {
                match name { $($word => Some(Self::$named),)+ _ => None }
            }

            /// Its name on command lines and in headers.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)+ $(Self::$named => $word,)+ Self::VersionedStore => VERSIONED.0, Self::Log => LOG.0, Self::Protocol => PROTOCOL.0, Self::Custom => CUSTOM.0 }
            }

            /// Its name with an article, for sentences: "a queue", "an echo", "ids".
            #[must_use]
            pub fn with_article(self) -> String {
                let name = self.name();
                match self {
                    Self::Ids | Self::GrowingIds => name.into(),
                    _ if self == Self::RwLock || name.starts_with(['a', 'e', 'i', 'o']) => format!("an {name}"),
                    _ => format!("a {name}"),
                }
            }
        }
    };
}

kinds!(names);

/// The name of a store like etcd's, and what it is.
pub(super) const VERSIONED: (&str, &str) =
    ("versioned-store", "keys in order, whose answers carry the store's revision: etcd");

/// The name of a log like Kafka's, and what it is.
pub(super) const LOG: (&str, &str) =
    ("log", "partitions of records with offsets, which are sent and polled: Kafka");

pub(super) const PROTOCOL: (&str, &str) =
    ("protocol", "events inside a system: messages, clocks, a write-ahead log, elections");

/// The name of a type that is none of the built-in ones, and what it is.
pub(super) const CUSTOM: (&str, &str) = ("custom", "what its definition says");

impl SpecKind {
    /// The type of that name; `cas-register` is a synonym of `register`.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        if name == "cas-register" {
            return Some(Self::Register);
        }
        Self::ALL
            .iter()
            .chain(Self::NAMED)
            .copied()
            .chain([Self::VersionedStore, Self::Log, Self::Custom, Self::Protocol])
            .find(|kind| kind.name() == name)
    }

    /// What a function stands for in the data type of this name. `put` and `add` are functions of some types, and aliases in others.
    #[inline]
    pub fn meaning(name: Option<&str>, function: Function) -> Function {
        let other = match function {
            Function::Put => Function::Write,
            Function::Add => Function::Inc,
            _ => return function,
        };
        let functions = name.and_then(Self::from_name).map_or(&[][..], Self::functions);
        if functions.contains(&other) && !functions.contains(&function) { other } else { function }
    }
}

impl fmt::Display for SpecKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{HistoryBuilder, Micro, OpId, Operation};
    use std::collections::BTreeMap;

    /// The meaning of a name must not depend on the table in which it is found.
    #[test]
    fn a_name_stands_for_one_function() {
        let mut meaning = BTreeMap::new();
        for row in SpecKind::ALL.iter().flat_map(|kind| kind.table()) {
            assert!(!row.meaning.is_empty());
            for name in row.also {
                assert!(name.bytes().all(|byte| byte.is_ascii_lowercase()), "{name}");
                let other = meaning.insert(name, row.function);
                assert!(
                    other.is_none_or(|other| other == row.function),
                    "{name} is {other:?} and {}",
                    row.function
                );
            }
        }
    }

    #[test]
    fn the_builder_knows_each_type_in_which_a_put_is_a_write() {
        for name in SpecKind::ALL.iter().map(|kind| kind.name()).chain(["cas-register"]) {
            let mut builder = HistoryBuilder::new();
            builder.set_spec(name);
            let (process, key, one) = (builder.process_int(0), builder.key_text("x"), builder.int(1));
            builder
                .push(&Operation::new(process, Function::Put, &[Micro::new(Function::Put, key, one)]))
                .unwrap();

            builder.settle_puts();
            let settled = builder.finish().unwrap().function(OpId(0));
            assert_eq!(settled, SpecKind::meaning(Some(name), Function::Put), "{name}");
        }
    }

    #[test]
    fn names_lead_back_to_their_types() {
        for &kind in SpecKind::ALL {
            assert_eq!(SpecKind::from_name(kind.name()), Some(kind));
            assert!(!kind.functions().is_empty() && !kind.description().contains('\n'));
        }
        assert_eq!(SpecKind::from_name("cas-register"), Some(SpecKind::Register));
        assert_eq!(SpecKind::from_name("Register"), None);
    }
}
