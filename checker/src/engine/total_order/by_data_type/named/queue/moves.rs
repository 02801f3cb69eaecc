//! The calls of a deque, a work queue or a message group as moves of numbered values, and what they say about its size.

use super::super::call::Call;
use super::super::sweep::World;
use super::super::{NONE, Timeline};
use crate::history::Datum;
use crate::spec::named::value::{items, normal, number};
use crate::spec::{Named, SequentialSpec, SpecKind, places};
use rustc_hash::FxHashMap;
use std::ops::RangeInclusive;

const ANY: RangeInclusive<i64> = 0..=i64::MAX;

/// What a call does.
#[derive(Clone)]
pub(super) struct Move {
    /// It works at the back.
    pub at_back: bool,
    pub puts: Option<u32>,
    /// The values that it names, the one at its end first.
    pub values: Vec<u32>,
    /// The call shows that the values are at its end.
    pub shows: bool,
    /// The call removes the values.
    pub takes: bool,
    pub clears: bool,
    /// The sizes at which it is legal.
    sizes: RangeInclusive<i64>,
    /// How it changes the number of messages that were given back. While there are any, no new one is delivered.
    gives_back: i64,
}

/// All calls.
pub(super) struct Moves {
    pub moves: Vec<Move>,
    /// The number of initial values. They have the lowest numbers.
    pub initial: u32,
    /// For each value the call that puts it in and the one that takes it out, or [`NONE`].
    pub put_by: Vec<u32>,
    pub taken_by: Vec<u32>,
    /// Pairs of calls that come in this order. A call that is paired with itself cannot be placed.
    pub orders: Vec<(u32, u32)>,
    /// The effect of each call that returned is known. Otherwise only the pairs are certain.
    pub is_exact: bool,
}

impl Moves {
    /// `None` if a value is put in twice.
    pub(super) fn new(kind: SpecKind, spec: &Named, calls: &[Call], line: &Timeline) -> Option<Self> {
        let initial = spec.initial();
        let puts = |call: &Call| {
            matches!(call.name, "push-back" | "push-front" | "send")
                && call.result != Some(Datum::Bool(false))
        };
        let put =
            (0..).zip(calls).filter(|(_, call)| puts(call)).map(|(item, call)| (item, &call.op.argument));
        let (put_by, values): (Vec<u32>, Vec<&Datum>) =
            initial.iter().map(|(_, value)| (NONE, value)).chain(put).unzip();
        let numbers: FxHashMap<Datum, u32> = values.into_iter().map(normal).zip(0..).collect();
        (numbers.len() == put_by.len() && !numbers.contains_key(&Datum::Null)).then_some(())?;
        let id = |value: &Datum| numbers.get(&normal(value)).copied().unwrap_or(NONE);
        let capacity = places(&spec.given).map(|places| places.0);
        let moves: Vec<_> = calls.iter().map(|call| Move::new(call, kind, capacity, &id)).collect();
        let is_exact = moves.iter().zip(calls).all(|(of, call)| of.is_some() || call.is_lost);
        let moves = moves.into_iter().map(|of| of.unwrap_or(Move::IDLE)).collect();
        let mut all = Self {
            moves,
            initial: initial.len() as u32,
            taken_by: vec![NONE; put_by.len()],
            put_by,
            is_exact,
            orders: Vec::new(),
        };
        let mut uses: Vec<(u32, u32)> = (0..)
            .zip(&all.moves)
            .flat_map(|(item, of)| of.values.iter().map(move |&value| (value, item)))
            .collect();
        uses.sort_unstable();
        for uses in uses.chunk_by(|a, b| a.0 == b.0) {
            all.is_exact &=
                all.follow(uses[0].0, uses.iter().map(|one| one.1).collect(), kind, line).is_some();
        }
        Some(all)
    }

    /// Orders the calls that name one value; `None` if that order is open.
    fn follow(&mut self, value: u32, uses: Vec<u32>, kind: SpecKind, line: &Timeline) -> Option<()> {
        let is_named_twice = uses.windows(2).find(|two| two[0] == two[1]).map(|two| two[0]);
        let (mut seen, settled): (Vec<u32>, Vec<u32>) =
            uses.into_iter().partition(|&item| self.moves[item as usize].shows);
        seen.sort_by_key(|&item| line.ret[item as usize]);
        if value == NONE || is_named_twice.is_some() {
            let wrong = is_named_twice.or(seen.first().copied())?;
            self.orders.push((wrong, wrong));
            return Some(());
        }
        // An acknowledgement has an effect for certain only if it began after its delivery.
        let follows = |(at, &item): (usize, &u32)| {
            seen.get(at).is_some_and(|&seen| line.ret[seen as usize] < line.call[item as usize])
        };
        (settled.iter().enumerate().all(follows) && (kind == SpecKind::WorkQueue || settled.len() < 2))
            .then_some(())?;
        if kind == SpecKind::WorkQueue {
            for (at, again) in seen.split_off(1).into_iter().enumerate() {
                let requeue = settled.get(at).filter(|&&item| self.moves[item as usize].gives_back == 1);
                self.orders.push((requeue.copied().unwrap_or(again), again));
                self.moves[again as usize] = Move { gives_back: -1, ..Move::IDLE };
            }
        }
        let put = self.put_by[value as usize];
        let taken = seen.iter().chain(&settled).copied().find(|&item| self.moves[item as usize].takes);
        self.taken_by[value as usize] = taken.unwrap_or(NONE);
        for item in seen {
            self.orders.extend((put != NONE).then_some((put, item)));
            if let Some(taken) = taken.filter(|&taken| taken != item) {
                self.orders.push((item, if self.moves[item as usize].takes { item } else { taken }));
            }
        }
        Some(())
    }
}

impl Move {
    const IDLE: Self = Self {
        at_back: false,
        puts: None,
        values: Vec::new(),
        shows: false,
        takes: false,
        clears: false,
        sizes: ANY,
        gives_back: 0,
    };

    fn new(call: &Call, kind: SpecKind, capacity: Option<i64>, id: &dyn Fn(&Datum) -> u32) -> Option<Self> {
        let (argument, is_group) = (&call.op.argument, kind == SpecKind::MessageGroup);
        let idle = Self { at_back: call.name.ends_with("back") || call.name == "send", ..Self::IDLE };
        let exactly = |size: Option<i64>| size.map_or(ANY, |size| size..=size);
        let told = call.result.as_ref().and_then(number);
        let found = |values: &[Datum], is_all: bool| Self {
            values: values.iter().map(id).collect(),
            shows: true,
            takes: !is_group && !call.is_quiet,
            // A message group may deliver fewer messages than it has. The replay checks when that is allowed.
            sizes: exactly((is_all && !is_group).then_some(values.len() as i64)),
            ..idle.clone()
        };
        Some(match (call.name, &call.result) {
            ("push-back" | "push-front", Some(Datum::Bool(false))) => {
                Self { sizes: exactly(capacity), ..idle }
            }
            ("push-back" | "push-front" | "send", _) => {
                let (least, most) = exactly(told.map(|size| size.saturating_sub(1))).into_inner();
                Self {
                    puts: Some(id(argument)),
                    sizes: least..=capacity.map_or(most, |capacity| most.min(capacity - 1)),
                    ..idle
                }
            }
            ("clear", _) => Self { clears: true, sizes: exactly(told), ..idle },
            ("size", _) => Self { sizes: exactly(told), ..idle },
            ("is-empty", Some(Datum::Bool(is_empty))) => {
                Self { sizes: if *is_empty { 0..=0 } else { 1..=i64::MAX }, ..idle }
            }
            ("ack" | "requeue" | "nack" | "delete", None | Some(Datum::Bool(true))) => {
                let parts = Some(items(argument))
                    .filter(|_| call.name == "nack")
                    .unwrap_or(std::slice::from_ref(argument));
                let gives_back =
                    matches!(call.name, "requeue" | "nack") && parts.get(1) != Some(&Datum::Bool(false));
                Self {
                    values: vec![id(parts.first()?)],
                    takes: is_group,
                    gives_back: gives_back.into(),
                    ..idle
                }
            }
            ("drain" | "drain-back" | "to-list" | "receive-many", Some(Datum::List(values))) => {
                let limit = number(argument).unwrap_or(i64::MAX);
                (values.len() as i64 <= limit).then(|| found(values, (values.len() as i64) < limit))?
            }
            (_, Some(Datum::Null)) => found(&[], true),
            ("pop-front" | "pop-back" | "peek-front" | "peek-back" | "receive", Some(value)) => {
                found(std::slice::from_ref(value), false)
            }
            (_, None) if call.is_quiet => idle,
            _ => return None,
        })
    }
}

impl World for Moves {
    /// The size, and how many of those messages were given back.
    type State = (i64, i64);

    fn step(&self, &(size, back): &(i64, i64), item: u32, next: &mut dyn FnMut((i64, i64))) {
        let of = &self.moves[item as usize];
        let more = i64::from(of.puts.is_some()) - if of.takes { of.values.len() as i64 } else { 0 };
        if (of.sizes == ANY || of.sizes.contains(&size)) && !(of.takes && back > 0) {
            next((if of.clears { 0 } else { size + more + of.gives_back }, back + of.gives_back));
        }
    }

    fn is_quiet(&self, item: u32) -> bool {
        let of = &self.moves[item as usize];
        of.puts.is_none() && !of.takes && !of.clears && of.gives_back == 0
    }

    fn part(&self, item: u32) -> Option<u64> {
        let of = &self.moves[item as usize];
        (of.sizes == ANY && !of.clears && of.gives_back == 0).then_some(item.into())
    }
}
