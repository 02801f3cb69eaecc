//! The engine's procedures by name, for users who want to know how an answer was found, or what it costs without one of them.
//!
//! The table of each model says when they run.

/// A procedure that answers some questions, and leaves the others to later procedures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Procedure {
    /// Its name.
    pub name: &'static str,
    /// What it decides.
    pub decides: &'static str,
    /// The conditions under which it has an answer. Otherwise it passes.
    pub needs: &'static str,
    /// Whether it can be left out. A complete search runs last, so no other procedure can replace it.
    pub optional: bool,
}

const fn procedure(name: &'static str, decides: &'static str, needs: &'static str) -> Procedure {
    Procedure { name, decides, needs, optional: true }
}

const fn search(name: &'static str, decides: &'static str) -> Procedure {
    Procedure { name, decides, needs: "time: hard histories take exponentially long", optional: false }
}

const fn scan(name: &'static str, decides: &'static str) -> Procedure {
    Procedure { name, decides, needs: "nothing", optional: false }
}

/// The procedure whose pass shows that a history is linearizable, whichever model was asked for.
pub const COLUMNS: &str = "columns";

/// The procedure that shows registers with versions to be linearizable.
pub const VERSION_REPLAY: &str = "version-replay";

const SOURCES: &str = "known sources of all reads";

/// All procedures, in the order in which a check may reach them.
pub const PROCEDURES: &[Procedure] = &[
    procedure(
        COLUMNS,
        "linearizable registers and the models that follow, without a view",
        "small numbers, each written once, and no compare-and-set",
    ),
    procedure("thin-air", "that a value was read which nobody wrote", "such a value"),
    procedure(
        "ties",
        "one order, where a clock is so coarse that operations touch",
        "registers, or a data type that is decided directly",
    ),
    procedure("direct-register", "registers, by zones", "each value written once"),
    procedure("direct-counter", "counters, in one pass", "known results of what is read"),
    procedure(
        "direct-set",
        "sets, element by element or by the sizes of their reads",
        "no reads of the whole set, or one add of each element and nothing else",
    ),
    procedure(
        "direct-lock",
        "mutexes and semaphores, in one pass",
        "few attempts that failed, and few leases that ended",
    ),
    procedure("direct-bag", "bags and at-least-once deliveries, value by value", "each value put in once"),
    procedure("direct-ids", "generated ids", "nothing"),
    procedure("direct-barrier", "barriers, round by round", "all calls tell their index, or none does"),
    procedure(
        "direct-deque",
        "deques, work queues and message groups, by repairing an order",
        "each value put in once, and known results of what takes",
    ),
    procedure("direct-calls", "types whose calls go by name, in one pass", "few states at a time"),
    procedure("direct-queue", "queues, from the front to the back", "each value put in once"),
    procedure("direct-stack", "stacks, from the bottom up", "each value put in once"),
    procedure(
        "direct-list",
        "lists that grow, as registers of their contents",
        "pieces that differ, or no puts",
    ),
    procedure(
        "direct-priority-queue",
        "priority queues, from the greatest value down",
        "each value put in once",
    ),
    procedure(
        "pairing",
        "queues, stacks, priority queues and bags whose values repeat, or whose removals lost their results",
        "few clients at a time in stacks and in violated histories",
    ),
    procedure(
        "sweep",
        "registers whose values repeat, in one pass that keeps the best few choices",
        "fewer than 128 operations in flight",
    ),
    procedure(
        "windows",
        "long registers, cut where it is known what they hold",
        "moments at which only one value is possible",
    ),
    procedure(
        "used-up",
        "that a register changed to a value more often than the value was stored",
        "such a value, and writes of unknown outcome",
    ),
    procedure(
        "easier-history",
        "that registers violate a core model, because a part of the history does",
        "a violation without the refused cas calls or repeated values, or of one key, client or stretch",
    ),
    procedure(
        "reads-from-in-time",
        "transactions on several keys, by who read from whom",
        "values that nearly never repeat",
    ),
    procedure(
        "subset-search",
        "banks, one by one, by trying the subsets of their transfers",
        "few transfers in each bank, or several banks",
    ),
    procedure(
        "factored-search",
        "specs with footprints, maps and transactions, by a product of small sets of configurations",
        "few concurrent operations on the same cells",
    ),
    procedure(
        "recent-search",
        "extended and user-defined types, if operations of unknown outcome took effect soon or never",
        "a consistent history",
    ),
    procedure(
        "lost-values",
        "nothing by itself: the search keeps values that are still to be read",
        "registers and containers",
    ),
    procedure(
        "local-search",
        "registers, transactions, sets, lists, queues and stacks, by moving operations until their order is legal",
        "a consistent history",
    ),
    procedure(
        "beam-search",
        "accounts and lists, by extending the best few beginnings of an order",
        "a consistent history",
    ),
    search("search", "one order in real time"),
    procedure("schedule", "sequential consistency, by repairing the recorded order", "registers"),
    procedure(
        "thread-runs",
        "sequential and weaker models of registers, by an order that rarely switches threads",
        "a sequential history of a few logs without times, one after the other",
    ),
    procedure(
        VERSION_REPLAY,
        "linearizability and all weaker models, by replaying the versions",
        "registers with versions and times",
    ),
    procedure(
        "version-order",
        "sequential consistency and all weaker models, in the order of the versions",
        "versions, and times",
    ),
    procedure(
        "version-graph",
        "sequential, cache and processor consistency, by the orders that versions force",
        "registers with versions",
    ),
    procedure(
        "latest-version",
        "the weaker models, if each cas found the latest version of its value",
        "registers with versions",
    ),
    procedure(
        "supposed-versions",
        "the weaker models, by guessing which timeout made which version",
        "registers with versions",
    ),
    procedure("linearization", "sequential consistency, of what is linearizable", "times"),
    procedure(
        "weaker-model",
        "that registers are not sequentially consistent, because they are not causal",
        "a violation among reads with known sources",
    ),
    procedure(
        "reads-from",
        "sequential consistency, by who read from whom",
        "registers whose values nearly never repeat",
    ),
    procedure(
        "solver",
        "sequential consistency, by clause learning",
        "registers, and some hundred operations",
    ),
    procedure(
        "solver-windows",
        "weaker models where values repeat or are sums, window by window",
        "a consistent history",
    ),
    procedure(
        "forced-orders",
        "that queues, stacks, sets and lists are not sequentially consistent, by a cycle",
        "a violation among values that are put in once",
    ),
    procedure(
        "plain-search",
        "one order, by the textbook search, once all other procedures have had a short turn",
        "at most 131,072 steps",
    ),
    search("search-by-process", "one order that keeps that of each process"),
    procedure(
        "stronger-model",
        "weaker models, of what satisfies a stronger one",
        "a stronger model that is quick to check",
    ),
    procedure(
        "nearly-linearizable",
        "processor consistency, where a few reads were stale",
        "a linearizable rest",
    ),
    scan("logs", "session guarantees, by the logs of the replicas"),
    scan("scan", "eventual, regular and safe, in one pass"),
    procedure(
        "saturation",
        "weaker models of sets, lists and counters, by the orders that are forced; leaving it out also leaves out the next ten",
        SOURCES,
    ),
    procedure("timeline", "causal and fifo, by reordering a window for each process", SOURCES),
    procedure("session-graph", "one session guarantee, and some pairs", SOURCES),
    procedure(
        "arbitration",
        "causal-weak, causal-convergent and client-centric, by ordering the writes",
        SOURCES,
    ),
    procedure("vector-clocks", "the same, for short histories or very stale reads", SOURCES),
    procedure("all-guarantees", "some session guarantees, of what has all four", SOURCES),
    procedure("monotonic-graph", "monotonic reads together with other session guarantees", SOURCES),
    procedure("sync-order", "release, entry and weak, by repairing an order of the lock operations", SOURCES),
    procedure("cache-orders", "cache consistency, key by key", SOURCES),
    procedure("slow-views", "slow consistency, for each process and key", SOURCES),
    procedure("processor-views", "processor consistency, by repairing the orders of the writes", SOURCES),
    procedure(
        "write-orders",
        "processor consistency, by orders of the writes",
        "a first order that is nearly right",
    ),
    procedure(
        "known-reads",
        "that a weaker model is violated, although values repeat",
        "a violation among reads with known sources",
    ),
    procedure(
        "assumed-sources",
        "weaker models of registers whose values repeat, by assumed sources",
        "a recorded order that is nearly right",
    ),
    procedure(
        "exact-views",
        "causal, fifo and client-centric registers whose values repeat, by keeping the view of each client",
        "a consistent history, in which no read saw a later write",
    ),
    search("search-of-views", "weaker models, by clause learning"),
    procedure(
        "serial-order",
        "isolation levels, by committing one transaction after the other",
        "few states of the store",
    ),
    procedure(
        "transactions-in-time",
        "transactions whose values repeat or whose blind writes overlap, in real time first",
        "times",
    ),
    search("search-of-transactions", "isolation levels"),
];

/// Procedures that releases had. `--without` still accepts their names.
pub const RETIRED: &[Procedure] = &[retired("deadlines"), retired("greedy")];

const fn retired(name: &'static str) -> Procedure {
    procedure(name, "nothing: it was removed", "nothing")
}

/// The procedure with this name.
#[must_use]
pub fn procedure_named(name: &str) -> Option<&'static Procedure> {
    PROCEDURES.iter().chain(RETIRED).find(|procedure| procedure.name == name)
}
