//! What a pass is worth, for a stream whose operations are not kept. It applies the rules for files event by event.

use super::ambiguous_reads::{AccessCounter, AmbiguousReads};
use super::coverage::{self, Lifetime};
use super::reads;
use super::substance::Substance;
use super::tested::{self, Obligations, Search};
use super::written_values::ValueCounter;
use crate::pairing::Unpaired;
use tribunal_checker::history::{HistoryBuilder, OpId, Outcome as Effect};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::{CheckResult, Note, Reads, WarningKind};

/// What the events so far have tested. Times are positions in the stream, from 1.
#[derive(Default)]
pub struct StreamCoverage {
    pub reads: Reads,
    succeeded: usize,
    substance: Substance,
    /// `None` once a read has tested the model, or if the rule does not cover the model.
    search: Option<Search>,
    values: ValueCounter,
    /// `None` under a model with real time.
    accesses: Option<AccessCounter>,
    now: i64,
    processes: Vec<Option<Lifetime>>,
    last_response: i64,
    has_overlap: bool,
    last_result: i64,
    /// The writes that began after that.
    unread_writes: usize,
}

impl StreamCoverage {
    pub fn invocation(&mut self, stream: &mut HistoryBuilder, op: OpId, model: Model) {
        if self.now == 0 {
            self.search = stream.lend(|history| Obligations::of(model, history)).map(Search::of_stream);
            if !model.needs_times() {
                self.accesses = Some(AccessCounter::default());
            }
        }
        self.now += 1;
        reads::add_event(&mut self.reads, stream, op, false);

        self.lifetime(stream, op).timeout = Some(self.now);
    }

    pub fn response(&mut self, stream: &mut HistoryBuilder, op: OpId, spec: Option<SpecKind>) {
        self.now += 1;
        let checked = self.reads.checked;
        reads::add_event(&mut self.reads, stream, op, true);
        self.substance.answered(stream, op);
        self.search.take_if(|search| stream.lend(|history| search.add(history, op, spec)));
        if self.values.counts.varied == 0 {
            stream.lend(|history| self.values.add(history, op));
        }
        if let Some(accesses) = self.accesses.as_mut().filter(|accesses| !accesses.is_full()) {
            stream.lend(|history| accesses.add(history, op));
        }

        if stream.outcome(op) == Effect::Info {
            return;
        }
        let start = self.lifetime(stream, op).timeout.take().unwrap_or(self.now);
        self.has_overlap |= start < self.last_response;
        self.last_response = self.now;

        if stream.outcome(op) == Effect::Fail {
            return;
        }
        self.succeeded += 1;
        if self.reads.checked > checked {
            (self.last_result, self.unread_writes) = (self.now, 0);
        } else if start > self.last_result
            && stream.micros(op).any(|step| step.function.is_change(stream.is_shared(op)))
        {
            self.unread_writes += 1;
        }
    }

    fn lifetime(&mut self, stream: &HistoryBuilder, op: OpId) -> &mut Lifetime {
        self.processes.resize(stream.process_count(), None);
        self.processes[stream.process_of(op).index()]
            .get_or_insert(Lifetime { beginning: self.now, timeout: None })
    }

    /// The note on a pass of session guarantees, whose advice needs the whole history.
    pub fn omissions(model: Model) -> Option<Note> {
        let kind = WarningKind::AllowedAnomalies;
        let text =
            format!("the earlier lines are no longer kept, so the warning {kind} could not be looked for");
        Some(Note::Info(text.into())).filter(|_| matches!(model, Model::Session(_)))
    }

    /// Adds to the pass of the whole stream what it did not test.
    pub fn qualify(&self, pass: &mut CheckResult, stream: &mut HistoryBuilder) {
        pass.succeeded = Some(self.succeeded);
        pass.vacuous = self.substance.is_lacking(pass.spec, pass.model);
        if pass.vacuous {
            return;
        }

        if pass.model.needs_times() && !self.has_overlap {
            pass.notes.push(Note::NoOverlap);
        }
        if coverage::are_many_unread(self.unread_writes, pass.size.operations) {
            pass.notes.push(Note::UnreadWrites(self.unread_writes));
        }
        pass.notes.extend(self.values.counts.warning());

        // Most reads can fail these guarantees only through the check of their pair.
        if let Some(unpaired) = Unpaired::of(pass.model) {
            let link = format!("a long stream is not checked for {}", unpaired.pair());
            pass.hardly_tested = true;
            pass.notes.push(tested::warning(pass.model.to_string(), &link));
        }

        stream.lend(|history| {
            pass.notes.extend(coverage::splits(history, pass.model, &|process| {
                *self.processes.get(process.index())?
            }));

            if let Some(accesses) = &self.accesses
                && AmbiguousReads::matter(history, pass.model)
            {
                pass.notes.extend(accesses.counts().warning(self.values.counts));
            }

            if let (Some(search), Some(spec)) = (&self.search, pass.spec)
                && tested::applies(history, spec)
                && let Some(link) = search.missing_link(history)
            {
                pass.hardly_tested = true;
                pass.notes.push(tested::warning(pass.model.to_string(), &link));
            }
        });
    }
}
