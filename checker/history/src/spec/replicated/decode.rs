//! Turns the operations of a history into events.

use super::strings::Pieces;
use super::{Action, Event, Events, Unfit};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, ProcessId, Value};
use crate::spec::append_list::is_string;
use crate::spec::{
    AppendList, AppendListOp, AppendListRet, Counter, CounterOp, CounterRet, Decoder, Element, Object, Piece,
    RecordedSpec, Sequence, Set, SetOp, SetRet, SpecKind, kept,
};
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;
use tribunal_base::{limits, sort, threads};

/// So many reads are one task for a thread.
const BATCH: usize = 1 << 10;

/// No counter reaches this sum, and adding the amounts of a history to it does not overflow.
const BEYOND: i128 = 1 << 126;

impl Events {
    /// The events of a history of sets, lists or counters.
    ///
    /// # Errors
    /// If an operation does not fit the data type, or a list is not made of appended elements.
    pub fn of(history: &History, spec: SpecKind) -> Result<Self, Unfit> {
        let (mut objects, initial) = Objects::new(history, spec)?;
        let mut decoder = Decoder::new(history);
        let mut all = Vec::with_capacity(history.len());

        for op in likely_order(history, spec) {
            limits::ask_at(all.len());
            let key = history.micros(op).next().and_then(MicroOp::key).map_or(0, |key| key.0);
            let (process, is_certain) = (history.process(op).0, history.outcome(op) == Outcome::Ok);

            let (read, update) = objects.actions(&mut decoder, op, key)?;
            let actions = read.filter(|_| is_certain).into_iter().chain(update);
            all.extend(actions.map(|action| Event { op, process, key, is_certain, action }));
        }

        // Whole reads come last, because only now all elements have their numbers.
        let reads: Vec<usize> = (0..all.len()).filter(|&at| all[at].action == Action::Unexplained).collect();
        let batches: Vec<&[usize]> = reads.chunks(BATCH).collect();
        let strings = decoder.strings();
        let results = threads::try_map(batches.len(), |batch| -> Result<Vec<Action>, Unfit> {
            let (mut decoder, mut values) = (Decoder::knowing(history, strings), Vec::new());
            batches[batch].iter().map(|&at| objects.whole_read(&mut decoder, &all[at], &mut values)).collect()
        })?;
        for (&at, action) in reads.iter().zip(results.into_iter().flatten()) {
            all[at].action = action;
        }

        Ok(Self::new(history, spec, all, objects.elements as usize, initial))
    }
}

/// The operations that count. An update stands in the middle of its interval, and a read at its end.
fn likely_order(history: &History, spec: SpecKind) -> Vec<OpId> {
    let mut moments = Vec::with_capacity(history.len());
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let mut moment = i64::MIN;

        for &op in history.program_order(process).iter().filter(|&&op| kept(history, spec, op)) {
            moment = moment.max(match history.function(op) {
                _ if !history.is_timed() => op.0.into(),
                _ if history.outcome(op) == Outcome::Info => history.start(op),
                Function::Read | Function::Contains => history.end(op),
                _ => history.start(op).midpoint(history.end(op)),
            });
            moments.push((moment, op));
        }
    }

    sort::by_key(&mut moments, |(moment, _)| moment);
    moments.into_iter().map(|(_, op)| op).collect()
}

/// What is known about one key.
#[derive(Default)]
struct Known {
    numbers: FxHashMap<Element, u32>,
    pieces: Pieces,
    initial_list: Sequence,
    initial_sum: i128,
}

struct Objects {
    spec: SpecKind,
    keys: Vec<Known>,
    /// How many elements have a number.
    elements: u32,
}

impl Objects {
    /// The objects in their initial states, and the initial elements of each set.
    fn new(history: &History, spec: SpecKind) -> Result<(Self, Csr), Unfit> {
        let mut objects = Self { spec, keys: Vec::new(), elements: 0 };
        let mut initial = Vec::new();
        objects.keys.resize_with(history.key_count(), Known::default);

        for key in 0..history.key_count() as u32 {
            let (object, known) = (Object::Key(KeyId(key)), &mut objects.keys[key as usize]);
            match spec {
                SpecKind::Counter => known.initial_sum = Counter::of_object(history, object)?.initial,
                SpecKind::AppendList => known.initial_list = AppendList::of_object(history, object)?.initial,
                _ => {
                    let elements = Set::of_object(history, object)?.initial;
                    initial.extend(elements.into_iter().map(|element| (key, objects.number(key, element))));
                }
            }
        }
        Ok((objects, Csr::outgoing(history.key_count(), &initial)))
    }

    fn number(&mut self, key: u32, element: Element) -> u32 {
        *self.keys[key as usize].numbers.entry(element).or_insert_with(|| {
            self.elements += 1;
            self.elements - 1
        })
    }

    /// The read and the update of an operation. A whole read is [`Action::Unexplained`] so far.
    fn actions(
        &mut self,
        decoder: &mut Decoder<'_>,
        op: OpId,
        key: u32,
    ) -> Result<(Option<Action>, Option<Action>), Unfit> {
        if self.spec == SpecKind::Counter {
            let (function, result) = Counter::decode(decoder, op)?;
            let amount = if let CounterOp::Inc(amount) = function { Some(amount) } else { None };
            let sum = if let Some(CounterRet::Value(sum)) = result { Some(sum) } else { None };

            let known = self.keys[key as usize].initial_sum + amount.unwrap_or(0);
            let read = sum.map(|sum| Action::Sum(sum.clamp(-BEYOND, BEYOND) - known));
            return Ok((read, amount.map(Action::Increment)));
        }
        if decoder.history().function(op) == Function::Read {
            return Ok((decoder.result(op).map(|_| Action::Unexplained), None));
        }
        if self.spec == SpecKind::AppendList {
            return Ok((None, Some(self.append(decoder, op, key)?)));
        }

        let (function, result) = Set::decode(decoder, op)?;
        let element = self.number(key, Element::Value(decoder.argument(op)?));
        let answer = result.map(|result| result == SetRet::Answer(true));
        let (was_there, update) = match function {
            SetOp::Add(_) => (answer.map(|was_new| !was_new), Some(Action::Insert(element))),
            SetOp::Remove(_) => (answer, Some(Action::Remove(element))),
            _ => (answer, None),
        };
        Ok((was_there.map(|was_there| Action::Contains(element, was_there)), update))
    }

    fn append(&mut self, decoder: &mut Decoder<'_>, op: OpId, key: u32) -> Result<Action, Unfit> {
        let (AppendListOp::Append(piece), _) = AppendList::decode(decoder, op)? else {
            return Err(Unfit::Replaced(op));
        };

        let element = self.number(key, Element::Value(decoder.argument(op)?));
        match piece {
            Piece::Text(text) if text.is_empty() => return Ok(Action::Nothing),
            Piece::Text(text) => self.keys[key as usize].pieces.insert(text, element),
            Piece::Element(_) => {}
        }
        Ok(Action::Insert(element))
    }

    /// What a read of a whole set or list found. `values` is a buffer.
    fn whole_read(
        &self,
        decoder: &mut Decoder<'_>,
        &Event { op, key, .. }: &Event,
        values: &mut Vec<Option<Value>>,
    ) -> Result<Action, Unfit> {
        let (history, known) = (decoder.history(), &self.keys[key as usize]);
        let value = history.micro(op).value;

        if self.spec == SpecKind::AppendList && is_string(decoder, op) {
            let (_, Some(AppendListRet::Content(content))) = AppendList::decode(decoder, op)? else {
                return Ok(Action::Unexplained);
            };
            let [text, initial] =
                [&content, &known.initial_list].map(|of| of.as_text().map_or("", |text| &**text));
            let Some(appended) = text.strip_prefix(initial) else { return Ok(Action::Unexplained) };
            return known.pieces.split(appended).ok_or(Unfit::Ambiguous(op));
        }

        Ok(if history.values().elements(value, values) && !values.contains(&None) {
            known.read(values.len(), values.iter().flatten().copied().map(Element::Value))
        } else {
            known.read(values.len(), decoder.elements(op, value)?.into_iter())
        })
    }
}

impl Known {
    /// The read of `count` elements.
    fn read(&self, count: usize, mut found: impl Iterator<Item = Element>) -> Action {
        limits::ask_for(count);
        if !self.initial_list.elements().iter().all(|initial| found.next().as_ref() == Some(initial)) {
            return Action::Unexplained;
        }

        let mut numbers = Vec::with_capacity(count);
        for element in found {
            let Some(&number) = self.numbers.get(&element) else { return Action::Unexplained };
            numbers.push(number);
        }
        Action::Elements(numbers.into())
    }
}
