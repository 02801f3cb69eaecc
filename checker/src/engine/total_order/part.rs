//! A part of a history, what can be asked about it, and what is said.

use super::by_data_type::Decision;
use crate::evidence::Refutation;
use crate::history::{History, Mixer, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::prefixes::Prefix;
use crate::spec::SpecKind;
use rustc_hash::FxHashMap;

/// Operations that can be judged by themselves, with all that any procedure needs to know of them.
#[derive(Clone, Copy)]
pub(super) struct Part<'a> {
    pub history: &'a History,
    pub kind: SpecKind,
    pub model: Model,
    pub ops: &'a [OpId],
    /// What program order puts directly before an operation although their intervals touch.
    pub after: &'a FxHashMap<OpId, OpId>,
    pub meter: &'a Meter,
}

impl Part<'_> {
    /// Whether an operation may have taken effect until an instant, or not at all: the complete search alone knows such.
    pub(super) fn is_in_doubt(&self) -> bool {
        self.history.has_latest() && self.ops.iter().any(|&op| self.history.is_doubtful(op))
    }

    /// A number that a search of this part has in every run, and as good as never another one: `procedure` and `more` say which
    /// search.
    pub(super) fn name(&self, procedure: &str, more: &[i64]) -> u128 {
        let mut mixer = Mixer::new();
        let whole = self.history.fingerprint();
        mixer.add_bytes(&whole.to_le_bytes());
        mixer.add_bytes(format!("{procedure} {:?} {:?}", self.kind, self.model).as_bytes());
        for &op in self.ops {
            mixer.add(op.0.into());
            // What a crash ended is no part of what was recorded.
            if let Some(latest) = self.history.latest(op) {
                mixer.add(latest.cast_unsigned());
                mixer.add(self.history.is_doubtful(op).into());
            }
        }
        more.iter().for_each(|word| mixer.add(word.cast_unsigned()));
        mixer.sum()
    }
}

/// What is asked about a part.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Ask {
    /// The answer with what shows it, whatever that takes within the limits.
    Verdict,
    /// The same, if each search needs no more than about so many steps.
    Within(u64),
    /// Whether there is a view, if few steps tell: the order is empty.
    Existence,
    /// A view, if few steps find one.
    View,
}

impl Ask {
    /// Whether it is told what shows the answer.
    pub(super) fn wants_evidence(self) -> bool {
        matches!(self, Self::Verdict | Self::Within(_))
    }
}

/// What a procedure knows of a violation when it ends. [`refute`](super::refutation::refute) makes evidence of it.
pub(super) enum Clue {
    /// Evidence.
    Shown(Refutation),
    /// What a direct procedure says against it.
    Decided(Decision),
    /// A search got stuck.
    Stuck {
        /// The operation that could not be placed.
        op: Option<OpId>,
        /// What was called up to there, and up to later moments.
        prefixes: Vec<Prefix>,
        /// The longest order that it found.
        longest: Vec<OpId>,
    },
    /// A window of a longer part shows it.
    Window {
        ops: Vec<OpId>,
        /// It begins with the write that the window before ended with.
        has_head: bool,
        clue: Box<Clue>,
    },
}
