//! Violations of isolation levels: who saw what, and who missed what. Transactions are called T1, T2, … in the order of their starts.

mod names;
mod torn;

pub(super) use torn::torn;

use super::tell::Told;
use super::{Dependency, Missed, Name, bank};
use crate::notation::{self, clip, count, lists, micro_did};
use crate::state::Correction;
use std::collections::BTreeSet;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Edge, Why, rules};
use tribunal_checker::history::{Function, History, KeyId, MicroOp, OpId};
use tribunal_checker::isolation::{
    Anomaly, Because, Proof, Refuted, Step, Violation, Why as Reason, is_count, name_of,
};
use tribunal_checker::model::Model;

/// A violation of a model in words, what its transactions are called, and their cycle.
pub(super) fn tell(history: &History, model: Model, refuted: &Refuted) -> (Told, Vec<Name>, Vec<Dependency>) {
    let violation = &*refuted.0;
    let misses = misses(violation);
    let mut named = refuted.operations();
    named.extend(misses.iter().map(|miss| OpId(miss.from)));
    named.sort_by_rank();
    named.dedup();
    let mut order = named.clone();
    order.sort_by_rank_of(|&op| (history.start(op), op));
    let told = Scene { history, violation, order: &order, misses: &misses };
    let summary = told.summary();
    let mut details = Vec::new();
    let (mut orders, mut guilty, mut instead) = (Vec::new(), Vec::new(), None);
    let mut missed = None;
    let mut cycle = Vec::new();
    match &violation.proof {
        Proof::Read { reader, with, .. } => {
            guilty.push(OpId(*reader));
            instead = told.instead_of_read(*reader, with);
            if let (Anomaly::LostUpdate | Anomaly::IntermediateRead, Some(&writer)) =
                (violation.anomaly, with.first())
            {
                let key = violation.key.map(KeyId).filter(|key| key.index() < history.key_count());
                // The read of a lost update is right in itself, so no lane says what it should have seen.
                missed = (violation.anomaly != Anomaly::LostUpdate).then_some(Missed {
                    read: OpId(*reader),
                    write: OpId(writer),
                    key,
                });
                instead = Some(Correction::Rule(match violation.anomaly {
                    Anomaly::LostUpdate => format!("should abort, or see the write of {}", told.name(writer)),
                    _ => format!("missed the last write of {}", told.name(writer)),
                }));
            }
        }
        Proof::Cycle(steps) => {
            cycle = steps.iter().map(|step| told.dependency(step)).collect();
            let first =
                (0..steps.len()).min_by_key(|&at| (history.start(OpId(steps[at].from)), steps[at].from));
            cycle.rotate_left(first.unwrap_or(0));

            // The arrow of a missed write would lead back in time, so only the sentence reports it.
            orders = steps.iter().filter(|step| step.why != Reason::Replaces).map(edge).collect();
            if let Some(step) = told.last_miss() {
                guilty.push(OpId(step.from));
                let (key, should) = told.newer(step);
                instead = Some(key.map_or_else(|| should.clone(), |key| format!("{key} {should}")).into());
                let key = step.key.map(KeyId).filter(|key| key.index() < history.key_count());
                missed = Some(Missed { read: OpId(step.from), write: OpId(step.to), key });
            }
        }
        Proof::Core { .. } => {}
    }
    let level = violation.level;
    // Without predicates, repeatable read is refuted as serializable, which is not weaker.
    let is_weaker = !matches!(model, Model::Isolation(asked) if level.implies(asked));
    if is_weaker && violation.anomaly != Anomaly::WrongCount {
        details.push(format!("The weakest level that this breaks is {level}"));
    }
    let circle = matches!(violation.proof, Proof::Cycle(_));
    let names = order.iter().map(|&op| told.named(op)).collect();
    (Told { summary, details, named, guilty, orders, circle, instead, missed }, names, cycle)
}

/// The reads that close a cycle: each from the reader to the writer that it missed. The reader need not be in the cycle.
fn misses(violation: &Violation) -> Vec<Step> {
    let Proof::Cycle(steps) = &violation.proof else { return Vec::new() };
    let miss = |step: &Step| {
        let mut miss = step.clone();
        match (step.why, &step.because) {
            (Reason::Replaces, _) => {}
            (Reason::Version, Some(Because::Overwritten { reader, .. })) => {
                (miss.from, miss.to) = (*reader, step.from);
            }
            _ => return None,
        }
        Some(miss)
    };
    steps.iter().filter_map(miss).collect()
}

struct Scene<'a> {
    misses: &'a [Step],
    history: &'a History,
    violation: &'a Violation,
    /// The transactions, by their starts.
    order: &'a [OpId],
}

impl Scene<'_> {
    fn name(&self, op: u32) -> String {
        let begun = |op: OpId| (self.history.start(op), op);
        let place = self.order.binary_search_by_key(&begun(OpId(op)), |&other| begun(other)).ok();
        place.map_or_else(|| format!("transaction {op}"), |place| format!("T{}", place + 1))
    }

    fn key(&self, of: u32) -> String {
        clip(&name_of(self.history, of), 24)
    }

    /// What a transaction read from a key first, or wrote to it last: `x = 3`.
    fn cell(&self, op: u32, key: Option<u32>, writes: bool) -> String {
        self.cell_where(op, key, writes, &|_| true)
    }

    /// The value that a transaction read from a key: from `writer` if `is_from_it`, or else not from it. A key may be read
    /// several times.
    fn read(&self, op: u32, key: Option<u32>, writer: u32, is_from_it: bool) -> String {
        self.cell_where(op, key, false, &|read| self.shows(OpId(writer), read) == is_from_it)
    }

    fn writes(&self, op: OpId, read: &MicroOp) -> bool {
        self.history.micros(op).any(|micro| {
            micro.function != Function::Read && (micro.key(), micro.value) == (read.key(), read.value)
        })
    }

    fn cell_where(
        &self,
        op: u32,
        key: Option<u32>,
        writes: bool,
        prefers: &dyn Fn(&MicroOp) -> bool,
    ) -> String {
        let Some(key) = key else { return "something".into() };
        let is_one =
            |micro: &MicroOp| micro.key() == Some(KeyId(key)) && (micro.function == Function::Read) != writes;
        let mut micros = self.history.micros(OpId(op)).filter(is_one);
        let found =
            if writes { micros.last() } else { micros.clone().find(prefers).or_else(|| micros.next()) };
        let found = found.map(|micro| lists::telling_or_nothing(self.history, self.order, micro));
        found.map_or_else(|| self.key(key), |found| format!("{} = {found}", self.key(key)))
    }

    /// The last transaction to begin among those that missed a write. If the others are right, it is wrong.
    fn last_miss(&self) -> Option<&Step> {
        // A reader that is in the cycle itself explains it best.
        self.misses
            .iter()
            .max_by_key(|step| (step.why == Reason::Replaces, self.history.start(OpId(step.from)), step.from))
    }

    /// The last change that the later transaction of a step made to its key.
    fn change(&self, step: &Step) -> Option<MicroOp> {
        let changes =
            |micro: &MicroOp| micro.key().map(|key| key.0) == step.key && micro.function != Function::Read;
        self.history.micros(OpId(step.to)).filter(changes).last()
    }

    /// That change in words: `wrote x = 3`, `appended 3 to x`.
    fn wrote(&self, step: &Step) -> String {
        self.change(step).map_or_else(
            || format!("wrote {}", self.cell(step.to, step.key, true)),
            |micro| micro_did(self.history, micro),
        )
    }

    /// For a transaction that missed a write, the key if it is known, and what it should have read there: `x`, `should be 3 or newer`.
    fn newer(&self, missed: &Step) -> (Option<String>, String) {
        let Some((key, change)) = missed.key.zip(self.change(missed)) else {
            return (None, format!("should have seen {}", self.cell(missed.to, missed.key, true)));
        };
        let value = crate::notation::found(self.history, change.value);
        let should = match change.function {
            Function::Write => format!("should be {value} or newer"),
            _ => format!("should include {value}"),
        };
        (Some(self.key(key)), should)
    }

    /// What a read of all accounts found together, and what they hold: by the initial values, or by another read.
    fn totals(&self, reader: u32, with: &[u32]) -> Option<(i128, i128)> {
        let history = self.history;
        let total = |op: u32| {
            let reads = history.micros(OpId(op)).filter(|step| step.function == Function::Read);
            let amount = |read: MicroOp| {
                notation::total(history, read.value).or(read.value.as_small_int().map(i128::from))
            };
            let mut keys = BTreeSet::new();
            reads.filter(|read| keys.insert(read.key())).map(amount).sum::<Option<i128>>()
        };
        let initial = || {
            let keys: BTreeSet<KeyId> = history.micros(OpId(reader)).filter_map(MicroOp::key).collect();
            let each = keys.iter().map(|&key| history.initial(key).as_small_int().map(i128::from));
            each.sum::<Option<i128>>().or_else(|| notation::total(history, history.default_initial()))
        };

        let (found, right) = (total(reader)?, with.first().map_or_else(initial, |&other| total(other))?);
        (self.violation.anomaly == Anomaly::WrongTotal && found != right).then_some((found, right))
    }

    /// What is wrong with a read of a list or a bank.
    fn instead_of_read(&self, reader: u32, with: &[u32]) -> Option<Correction> {
        if let Some((_, total)) = self.totals(reader, with) {
            return Some(Correction::Total(total));
        }

        let other = *with.first().filter(|_| self.violation.anomaly == Anomaly::IncompatibleOrder)?;
        let key = self.violation.key?;
        let steps = |op| self.history.micros(OpId(op)).filter(move |step| step.key() == Some(KeyId(key)));
        let mut pairs = steps(reader).flat_map(|own| steps(other).map(move |theirs| (own, theirs)));
        let departure =
            pairs.find_map(|(own, theirs)| lists::departure(self.history, own, theirs, &self.name(other)))?;
        Some(format!("{} {departure}", self.key(key)).into())
    }

    fn summary(&self) -> String {
        match (&self.violation.proof, self.violation.anomaly) {
            (Proof::Read { reader, with, .. }, anomaly) => self.of_read(*reader, with, anomaly),
            (Proof::Cycle(steps), _) => {
                let missed = |step: &Step| {
                    let (me, read) = (self.name(step.from), self.read(step.from, step.key, step.to, false));
                    format!(
                        "{me} read {read}, but should have seen that {} {}",
                        self.name(step.to),
                        self.wrote(step)
                    )
                };
                let too_early = || {
                    let read = steps
                        .iter()
                        .filter(|step| step.why == Reason::Reads)
                        .max_by_key(|step| (self.history.start(OpId(step.to)), step.to))?;
                    Some(format!("{}, which can only come after {}", self.clause(read), self.name(read.to)))
                };
                self.of_two(steps)
                    .or_else(|| self.last_miss().map(missed))
                    .or_else(too_early)
                    .unwrap_or_else(|| self.plain())
            }
            _ if self.order.len() == 1 => "No commit order explains what T1 read".into(),
            _ => {
                format!("No commit order explains what these {} read", count(self.order.len(), "transaction"))
            }
        }
    }

    /// The anomaly in its own words.
    fn plain(&self) -> String {
        let mut letters = self.violation.anomaly.words().chars();
        letters.next().map(|letter| letter.to_ascii_uppercase()).into_iter().chain(letters).collect()
    }

    fn of_read(&self, reader: u32, with: &[u32], anomaly: Anomaly) -> String {
        let (me, key) = (self.name(reader), self.violation.key);
        match (self.totals(reader, with), with) {
            (Some((found, total)), []) => return bank::wrong_total(&me, found, total),
            (Some((found, total)), [other, ..]) => {
                return format!(
                    "{me} read balances that add up to {found}, but those of {} add up to {total}",
                    self.name(*other)
                );
            }
            (None, _) => {}
        }

        let history = self.history;
        let is_wrong = |read: &MicroOp| match (anomaly, with) {
            (Anomaly::ThinAir, _) => {
                read.key().is_some_and(|key| history.initial(key) != read.value)
                    && !history.ops().any(|op| self.writes(op, read))
            }
            (Anomaly::AbortedRead, [writer, ..]) => self.writes(OpId(*writer), read),
            (Anomaly::IntermediateRead, [writer, ..]) => {
                let own = history
                    .micros(OpId(*writer))
                    .filter(|micro| micro.key() == read.key() && micro.function != Function::Read);
                self.writes(OpId(*writer), read) && own.last().is_some_and(|last| last.value != read.value)
            }
            (Anomaly::FutureRead, _) => self.writes(OpId(reader), read),
            _ => true,
        };
        let found = self.cell_where(reader, key, false, &is_wrong);
        match (anomaly, with) {
            (Anomaly::WrongCount, _) => {
                let Proof::Read { position, .. } = self.violation.proof else { return self.plain() };
                let count = history.micros(OpId(reader)).nth(position as usize);
                let did = count.map_or_else(|| "counted".into(), |count| micro_did(history, count));
                let counts = |other: &&u32| {
                    history
                        .micros(OpId(**other))
                        .any(|step| step.key().is_some_and(|key| is_count(history, key.0)))
                };
                let others: Vec<String> = with.iter().filter(counts).map(|&other| self.name(other)).collect();
                match key {
                    Some(_) => format!("{me} {did}, but no rows that it may have seen give that number"),
                    None => format!(
                        "{me} {did}, but no order explains that together with what {} counted",
                        others.join(" and ")
                    ),
                }
            }
            // It came with a scan or a whole set.
            (Anomaly::ThinAir, _)
                if !history.micros(OpId(reader)).any(|micro| micro.key().map(|key| key.0) == key) =>
            {
                format!("{me} got {found}, but nobody wrote anything there that this read could return")
            }
            (Anomaly::ThinAir, _) => format!("{me} read {found}, which nobody wrote"),
            (Anomaly::AbortedRead, [writer, ..]) => {
                format!("{me} read {found} from {}, which was aborted", self.name(*writer))
            }
            (Anomaly::IntermediateRead, [writer, ..]) => {
                format!("{me} read {found}, which {} replaced before it ended", self.name(*writer))
            }
            (Anomaly::FutureRead, _) => format!("{me} read {found}, which it wrote only later"),
            (Anomaly::IncompatibleOrder, [other, ..]) => {
                let (name, theirs) = (self.name(*other), self.cell(*other, key, false));
                format!(
                    "{me} read {found}, but {name} read {theirs}: neither list is the beginning of the other"
                )
            }
            (Anomaly::LostUpdate, [other, ..]) => format!(
                "{} and {me} both read {found} and then wrote there: one of the writes is lost",
                self.name(*other)
            ),
            (Anomaly::Internal | Anomaly::NonRepeatableRead, _)
                if self.contradiction(reader, anomaly).is_some() =>
            {
                format!("{me} {}", self.contradiction(reader, anomaly).unwrap_or_default())
            }
            _ => format!("{}: {me}", self.plain()),
        }
    }

    /// A read of a transaction that contradicts its previous step on that key.
    fn contradiction(&self, op: u32, anomaly: Anomaly) -> Option<String> {
        let on_key = self
            .history
            .micros(OpId(op))
            .filter(|micro| micro.key().map(|key| key.0) == self.violation.key && micro.value.is_known());
        let first = if anomaly == Anomaly::Internal { Function::Write } else { Function::Read };
        let differ = |(a, b): &(MicroOp, MicroOp)| {
            [first, Function::Read].contains(&a.function)
                && b.function == Function::Read
                && a.value != b.value
        };
        let (a, b) = on_key.clone().zip(on_key.skip(1)).find(differ)?;
        Some(format!("{}, but then {}", micro_did(self.history, a), micro_did(self.history, b)))
    }

    /// Explains a cycle of two transactions: one must come before the other, but the other missed it.
    fn of_two(&self, steps: &[Step]) -> Option<String> {
        let [one, other] = steps else { return None };
        let (first, second) = if one.why == Reason::Replaces { (other, one) } else { (one, other) };
        if second.why != Reason::Replaces {
            return None;
        }
        let (writer, reader) = (self.name(second.to), self.name(second.from));
        let missed = self.wrote(second);
        let is_list = self.change(second).is_some_and(|change| change.function == Function::Append);
        Some(match first.why {
            Reason::Reads if is_list && first.key == second.key => {
                let [with, without] = [true, false].map(|is| self.read(first.to, first.key, first.from, is));
                format!("{reader} read both {without} and {with}, before and after {writer} {missed}")
            }
            Reason::Reads => {
                let seen = self.read(first.to, first.key, first.from, true);
                format!("{reader} read {seen} from {writer}, but missed that {writer} also {missed}")
            }
            Reason::RealTime | Reason::Session => {
                format!("{reader} missed that {writer} {missed}, although {writer} had ended before it began")
            }
            Reason::Replaces => {
                let other = self.wrote(first);
                format!(
                    "{writer} missed that {reader} {other}, and {reader} missed that {writer} {missed}, but one of them must come first"
                )
            }
            Reason::Version => return None,
        })
    }

    fn dependency(&self, step: &Step) -> Dependency {
        let kind = match step.why {
            Reason::Reads => "wr",
            Reason::Version => "ww",
            Reason::Replaces => "rw",
            Reason::Session => "session",
            Reason::RealTime => "real-time",
        };
        let key = step.key.map(|key| self.key(key));
        Dependency {
            from: self.name(step.from),
            to: self.name(step.to),
            kind,
            key,
            reason: self.clause(step),
        }
    }

    /// Why one transaction comes before another one.
    fn clause(&self, step: &Step) -> String {
        let (from, to) = (self.name(step.from), self.name(step.to));
        let on = step.key.map_or_else(String::new, |of| self.key(of));
        match step.why {
            Reason::Reads => {
                format!("{to} read {} from {from}", self.read(step.to, step.key, step.from, true))
            }
            Reason::Session => format!("{from} came before {to} in its session"),
            Reason::RealTime => format!("{from} had ended before {to} began"),
            Reason::Replaces => {
                let (old, new) = (self.read(step.from, step.key, step.to, false), self.wrote(step));
                format!("{from} read {old} and missed that {to} {new}")
            }
            Reason::Version => {
                let because = match &step.because {
                    Some(Because::List) => " (the lists that were read show it)".into(),
                    Some(Because::Update) => " (it read that before it wrote)".into(),
                    Some(Because::Recorded) => " (the store recorded it)".into(),
                    Some(Because::Overwritten { reader, .. }) => {
                        let (me, read) = (self.name(*reader), self.read(*reader, step.key, step.to, true));
                        return format!("{me} comes after {from}, but read {read} from {to}");
                    }
                    Some(Because::Way(_)) => " (it came later)".into(),
                    _ => String::new(),
                };
                format!("{to} replaced what {from} wrote to {on}{because}")
            }
        }
    }
}

/// An order as the picture draws it.
fn edge(step: &Step) -> Edge {
    let why = match step.why {
        Reason::Session => Why::ProgramOrder,
        Reason::RealTime => Why::RealTime,
        Reason::Reads => Why::ReadsFrom,
        Reason::Version => Why::Derived { rule: rules::OVERWRITTEN, because: Vec::new() },
        Reason::Replaces => Why::Derived { rule: rules::FROM_READ, because: Vec::new() },
    };
    Edge { from: OpId(step.from), to: OpId(step.to), why }
}
