//! The models of systems that crash and recover.

use super::About;

const COST: &str = "that of linearizable: a crash gives an operation that it cut off a latest moment";

pub(super) const STRICT: About = About {
    line: "an interrupted operation may take effect until the crash",
    definition: "The history is linearizable, and an operation that had not returned when a crash ended its process took \
                 effect before the crash or not at all: nothing that is begun afterwards can see it appear. A history \
                 says by crash lines whom a crash ended: every process, one, or what ran at one replica.",
    source: "Aguilera & Frølund, Strict linearizability and the power of aborting, HPL-2003-241",
    cost: COST,
    holds: "recovery/write-before-the-crash.hist",
    breaks: "recovery/write-after-the-crash.hist",
};

pub(super) const PERSISTENT: About = About {
    line: "an interrupted operation may take effect until its process's next operation",
    definition: "As strict-linearizable, but an operation that a crash cut off may take effect until its process comes back \
                 and calls anything: recovery may finish what was begun.",
    source: "Guerraoui & Levy, Robust emulations of shared memory in a crash-recovery model, ICDCS 2004",
    cost: COST,
    holds: "recovery/write-after-the-crash.hist",
    breaks: "recovery/write-after-the-next-call.hist",
};

pub(super) const RECOVERABLE: About = About {
    line: "an interrupted operation may take effect until its process next uses that object",
    definition: "As persistent-atomic, but only a call on the same object ends the time in which an operation that a crash cut \
                 off may take effect: each object recovers when it is needed.",
    source: "Berryhill, Golab & Tripunitara, Robust shared objects for non-volatile main memory, OPODIS 2015",
    cost: COST,
    holds: "recovery/write-after-a-call-elsewhere.hist",
    breaks: "recovery/write-after-the-next-call.hist",
};

pub(super) const TRANSIENT: About = About {
    line: "an interrupted operation may take effect until its process's next update returns",
    definition: "As persistent-atomic, but an operation that a crash cut off may take effect until its process has the answer \
                 to the next operation that changes anything: the two may overlap.",
    source: "Guerraoui & Levy, Robust emulations of shared memory in a crash-recovery model, ICDCS 2004",
    cost: COST,
    holds: "recovery/write-overlaps-the-next.hist",
    breaks: "recovery/write-after-a-write-elsewhere.hist",
};

pub(super) const DURABLE: About = About {
    line: "linearizable across crashes: nothing that was acknowledged is lost",
    definition: "The history is linearizable, crashes or not. An operation that a crash cut off may take effect at any later \
                 time, or never; one that had returned is there for good.",
    source: "Izraelevitz, Mendes & Scott, Linearizability of persistent memory objects under a full-system-crash failure \
             model, DISC 2016",
    cost: "that of linearizable",
    holds: "recovery/write-after-the-next-call.hist",
    breaks: "recovery/acknowledged-and-lost.hist",
};

pub(super) const BUFFERED: About = About {
    line: "durable-linearizable, but a crash may lose what was done last and not flushed",
    definition: "One order of all operations respects real time; at each crash the store falls back to a state that it had on \
                 the way since the crash before. So what is lost is the end of what was done, on all objects, with no \
                 hole in it. What came before a flush (or sync) that was complete before the crash is not lost. What was \
                 lost is gone; what was cut off may still take effect.",
    source: "Izraelevitz, Mendes & Scott, Linearizability of persistent memory objects under a full-system-crash failure \
             model, DISC 2016",
    cost: "a search for each object, and more where objects do not agree on what was lost",
    holds: "recovery/lost-suffix.hist",
    breaks: "recovery/hole.hist",
};
