//! The causal models.

use super::About;

pub(super) const CAUSAL: About = About {
    line: "every process sees a write after the writes that it depends on (causal memory)",
    definition: "Causal order is the transitive closure of program order and reads-from, and it must be acyclic. For each \
                 process, some order of all writes and its own reads must respect causal order and explain those reads. \
                 Processes may see concurrent writes in different orders.",
    source: "Ahamad et al., Causal Memory, 1995 (CM of Bouajjani et al., POPL 2017)",
    cost: "polynomial where every value is written once; NP-complete where values repeat",
    holds: "textbook/causal-figure.hist",
    breaks: "textbook/causal-violation.hist",
};

pub(super) const CONVERGENT: About = About {
    line: "reads respect causality, and all processes agree on the order of writes (causal+)",
    definition: "There is one total order of all writes that extends the causal order, such that each read reads from the \
                 last write to its key, in that order, in its causal past; or the initial value where its past has \
                 none.",
    source: "Bouajjani, Enea, Guerraoui & Hamza, On Verifying Causal Consistency, POPL 2017",
    cost: "near-linear in operations times processes where every value is written once; NP-complete where values repeat",
    holds: "lattice/convergent-but-no-view.hist",
    breaks: "textbook/causal-figure.hist",
};

pub(super) const WEAK: About = About {
    line: "a read never returns a value that was overwritten in its causal past (CC)",
    definition: "Each read reads from a write to its key such that no other write to the key is causally between the two; \
                 or the initial value where no write to the key is in its causal past.",
    source: "Bouajjani, Enea, Guerraoui & Hamza, On Verifying Causal Consistency, POPL 2017",
    cost: "near-linear in operations times processes where every value is written once; NP-complete where values repeat",
    holds: "textbook/causal-figure.hist",
    breaks: "textbook/causal-violation.hist",
};
