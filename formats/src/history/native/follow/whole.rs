//! What a follower knows about its history as a whole: its lines, or after these are forgotten, signs that they would be needed.

use super::{Draft, Follower, Transcript};
use crate::absent::AbsentCount;
use crate::recording::Mode;
use crate::usage::{could_tell_more, has_odd_results, returns_words};
use std::sync::atomic::{AtomicBool, Ordering};

/// The state for one history.
#[derive(Default, Debug)]
pub(super) struct Whole {
    pub(super) transcript: Option<Transcript>,
    /// Lines are put in order and transcribed, but not interpreted.
    pub(super) skims: bool,
    /// A line looked like a whole operation or a replica's log.
    pub(super) met_operation: bool,
    /// The signs that the forgotten lines showed. The caller has found them harmless.
    had_odd_words: bool,
    had_odd_results: bool,
    had_odd_nulls: bool,
    /// Operations that the builder may have dropped since had odd results.
    dropped_odd_results: bool,
}

impl Whole {
    pub(super) fn of(transcript: Option<Transcript>) -> Self {
        Self { transcript, ..Self::default() }
    }
}

impl<'s> Follower<'s> {
    /// Keeps a transcript of each history. The flag is scratch space.
    #[must_use]
    pub fn transcribing(mut self, flag: &'s AtomicBool) -> Self {
        flag.store(false, Ordering::Relaxed);
        self.source.mode = Mode::First(flag);
        self.draft = Draft::followed(self.source, "");
        self.whole = Whole::of(Some(Transcript::default()));
        self.settle();
        self
    }

    /// All lines of this history whose turn has come, unless they were forgotten.
    #[must_use]
    pub fn transcript(&self) -> Option<&Transcript> {
        self.whole.transcript.as_ref()
    }

    /// Only transcribes the rest of this history.
    pub fn skim(&mut self) {
        self.whole.skims = true;
    }

    /// Whether the data type is one whose lines can only be read together.
    #[must_use]
    pub fn needs_all_lines(&self) -> bool {
        self.draft.is_custom()
    }

    /// Whether a line was refused because it is no event.
    #[must_use]
    pub fn met_operation(&self) -> bool {
        self.whole.met_operation
    }

    /// Describes a result or another field that was left out, but that later lines may give a meaning.
    pub fn open_field(&mut self) -> Option<String> {
        let name = self.draft.ledger().open_field()?.to_owned();
        (!self.stream().is_of_run()).then(|| format!("the field {name:?}"))
    }

    /// Drops the transcript of this history. What its lines had is no [novelty](Self::novelty) from now on.
    pub fn forget(&mut self) {
        self.whole.transcript = None;
        self.whole.had_odd_words = self.has_odd_words();
        self.whole.had_odd_results = self.has_odd_results();
        self.whole.had_odd_nulls = self.has_odd_nulls();
        self.draft.ledger().novelty = None;
        self.draft.ledger().followed_errors.settle_all();
    }

    /// Looks for a [novelty](Self::novelty) among the results so far, because the builder is about to drop them.
    pub fn review_results(&mut self) {
        let (header, builder) = self.draft.header_mut();
        self.whole.dropped_odd_results |=
            builder.lend(|history| has_odd_results(history) || returns_words(history, header.is_some()));
    }

    /// The reads of this history whose absent results may mean that nothing was there.
    pub fn absent_results(&self) -> Option<AbsentCount> {
        self.draft.absent_count()
    }

    /// Describes something that came after [`forget`](Self::forget), and whose meaning only all lines together could show.
    pub fn novelty(&mut self, is_violated: bool) -> Option<String> {
        // The runner knows the outcomes of its calls.
        let may_hide_results = !is_violated && !self.stream().is_of_run();
        let ledger = self.draft.ledger();
        let error = ledger.followed_errors.first_open().filter(|_| may_hide_results);
        if let Some((name, line)) = ledger.novelty.as_ref().or(error) {
            return Some(format!("the field {name:?} on line {line}"));
        }
        if let Some(name) = ledger.suspect_field().filter(|_| is_violated) {
            return Some(format!("the field {name:?}"));
        }

        let is_new = !self.whole.had_odd_words && self.has_odd_words()
            || !is_violated && !self.whole.had_odd_nulls && self.has_odd_nulls()
            || is_violated && !self.whole.had_odd_results && self.has_odd_results();
        (is_new && !self.stream().is_of_run()).then(|| "a result of a new form".into())
    }

    pub(super) fn transcribe(&mut self, bytes: &[u8], whole: bool, number: u64) {
        if let Some(transcript) = &mut self.whole.transcript {
            transcript.push(bytes, whole, number);
        }
    }

    /// Moves the last line, which names a history, to the transcript of that history.
    pub(super) fn transcribe_for_next(&mut self, bytes: &[u8], whole: bool, number: u64) {
        self.whole.transcript.iter_mut().for_each(Transcript::pop);
        if matches!(self.source.mode, Mode::First(_)) {
            self.next_transcript.insert(Transcript::default()).push(bytes, whole, number);
        }
    }

    pub(super) fn begin_transcript(&mut self) {
        self.whole = Whole::of(self.next_transcript.take());
        if let Mode::First(flag) = self.source.mode {
            flag.store(false, Ordering::Relaxed);
        }
    }

    fn has_odd_words(&self) -> bool {
        matches!(self.source.mode, Mode::First(flag) if flag.load(Ordering::Relaxed))
    }

    fn has_odd_nulls(&mut self) -> bool {
        let has_header = self.draft.header_mut().0.is_some();
        self.draft.ledger().has_odd_nulls(has_header)
    }

    fn has_odd_results(&mut self) -> bool {
        let (header, builder) = self.draft.header_mut();
        let history = self.source.finish(builder.clone());
        self.whole.dropped_odd_results
            || history.is_ok_and(|history| {
                could_tell_more(Ok(&history)) || returns_words(&history, header.is_some())
            })
    }
}
