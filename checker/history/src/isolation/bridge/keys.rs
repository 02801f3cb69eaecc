//! How the levels see the keys of a history, and the extra keys that the history does not name: elements of sets and rows of
//! tables.
//!
//! | recorded | as the levels see it |
//! | --- | --- |
//! | `read`, `write`, `cas` | a register |
//! | `append`, and reads that return lists | a list |
//! | `inc` | a counter |
//! | `add`, `remove`, `contains`; writes of single values where reads return lists | each element a register: there or not |
//! | a read of a key that returns a map and is never written | all keys |
//! | a key that is only read | see [`unchanged`](super::unchanged) |
//! | a read of `{"scan": …}` or `{"cursor": …}` | see [`looks`](super::looks) |
//!
//! Extra keys are numbered after the keys of the history, in the order in which the history mentions them.

use super::kinds::{Inferred, Kind, kinds};
use super::looks::{Condition, Look, counted, cursors, looked_at};
use super::unchanged::Types;
use crate::history::{Datum, Function, History, KeyId, Value};
use rustc_hash::{FxHashMap, FxHashSet};
use std::rc::Rc;
use tribunal_base::sort::Sort;
use tribunal_transactions::history::Builder;

/// Stands for elements that only readers know.
pub(super) const STRANGER: Value = Value::nameless(0);

/// A key of a table, by the name that it has there.
#[derive(Clone, Debug)]
pub(super) struct Row {
    pub name: Box<str>,
    pub key: u32,
    pub state: State,
}

/// Whether a row is returned by a look.
#[derive(Clone, Copy, Debug)]
pub(super) enum State {
    /// If it is there.
    There,
    /// If this register says so.
    Now(u32),
    Never,
}

pub(super) struct Keys<'a> {
    history: &'a History,
    kinds: Vec<Kind>,
    /// For each set its elements.
    sets: FxHashMap<KeyId, Vec<u32>>,
    element_of: FxHashMap<(KeyId, Value), u32>,
    /// For each table its rows.
    tables: FxHashMap<KeyId, Rc<[Row]>>,
    /// The names of the extra keys.
    names: Vec<String>,
    /// For each name that reads a key through a cursor: the key itself.
    cursors: FxHashMap<KeyId, KeyId>,
    /// For each key, the looks whose conditions it sometimes matches, and the registers that say when.
    watched: FxHashMap<KeyId, Vec<(Rc<Look>, u32)>>,
    /// Something that no condition can be about.
    pub(super) unfit: Option<KeyId>,
    /// Whether a table was read directly, like the accounts of a bank. Then its initial contents were not recorded.
    unrecorded: bool,
    /// For each key whether it is written or appended to.
    written: Vec<bool>,
    /// For each key whether its own initial value is a map.
    starts_with_map: Vec<bool>,
    types: Types,
    /// The initial values by the names of their keys, if they were given as one map.
    by_name: FxHashMap<Box<str>, Value>,
    /// The initial values of the rows that are no keys of the history, where a table is read directly.
    idle_rows: FxHashMap<u32, Value>,
    /// The accounts of a bank that no transfer touches. They are counters all the same, so one that a read omits is empty.
    idle_accounts: FxHashSet<u32>,
    /// See [`earlier`](Self::earlier).
    pub(super) is_earlier: bool,
}

impl<'a> Keys<'a> {
    pub(super) fn new(history: &'a History) -> Self {
        let cursors = cursors(history);
        let Inferred { mut kinds, written, starts_with_map, types } = kinds(history, &cursors);
        let is_by_itself =
            |key: u32| kinds[key as usize] == Kind::Table && looked_at(history, KeyId(key)).is_none();
        let unrecorded = (0..history.key_count() as u32).any(is_by_itself);
        let mut tables = Vec::new();
        for key in (0..history.key_count() as u32).map(KeyId) {
            let look = looked_at(history, key);
            if look.is_some() || kinds[key.index()] == Kind::Table {
                kinds[key.index()] = Kind::Table;
                tables.push((key, Rc::new(look.unwrap_or(Look::ALL))));
            }
        }
        let mut keys = Self {
            history,
            kinds,
            sets: FxHashMap::default(),
            element_of: FxHashMap::default(),
            tables: FxHashMap::default(),
            names: Vec::new(),
            cursors,
            watched: FxHashMap::default(),
            unfit: None,
            unrecorded,
            written,
            starts_with_map,
            types,
            by_name: FxHashMap::default(),
            idle_rows: FxHashMap::default(),
            idle_accounts: FxHashSet::default(),
            is_earlier: false,
        };
        keys.by_name = keys.found(history.default_initial());
        if keys.kinds.contains(&Kind::Set) {
            keys.find_elements();
        }
        if !tables.is_empty() {
            keys.find_rows(&tables);
        }
        keys
    }

    /// The keys with the rows of each table in their order in release bc20dca. `None` if there is no table.
    pub(super) fn earlier(mut self) -> Option<Self> {
        self.tables.values_mut().for_each(|rows| Rc::make_mut(rows).sort_by_rank_of(|row| row.key));
        (!self.tables.is_empty()).then_some(Self {
            is_earlier: true,
            idle_accounts: FxHashSet::default(),
            ..self
        })
    }

    /// The kind of a key. Extra keys are registers, unless they are accounts.
    #[inline]
    pub(super) fn kind(&self, key: KeyId) -> Kind {
        if !self.idle_accounts.is_empty() && self.idle_accounts.contains(&key.0) {
            return Kind::Counter;
        }
        self.kinds.get(key.index()).copied().unwrap_or(Kind::Register)
    }

    fn extra(&mut self, name: String) -> u32 {
        self.names.push(name);
        (self.history.key_count() + self.names.len() - 1) as u32
    }

    fn find_elements(&mut self) {
        let history = self.history;
        let mut read = Vec::new();
        for micro in history.ops().flat_map(|op| history.micros(op)) {
            let Some(key) = micro.key().filter(|&key| self.kind(key) == Kind::Set) else { continue };
            if micro.function == Function::Read {
                history.values().elements(micro.value, &mut read);
            } else {
                read.clear();
                read.push(Some(micro.value));
            }
            for value in &read {
                self.add_element(key, value.unwrap_or(STRANGER));
            }
        }
        for (key, value) in self.initial_sets() {
            self.add_element(key, value);
        }
    }

    fn add_element(&mut self, key: KeyId, value: Value) {
        if self.element_of.contains_key(&(key, value)) {
            return;
        }
        let values = self.history.values();
        let name = match self.history.key_name(key) {
            _ if value == STRANGER => "an element that nobody added".into(),
            Value::NULL => values.display(value),
            set => format!("{} in {}", values.display(value), values.plain(set)),
        };
        let element = self.extra(name);
        self.element_of.insert((key, value), element);
        self.sets.entry(key).or_default().push(element);
    }

    /// The initial elements of sets.
    fn initial_sets(&self) -> Vec<(KeyId, Value)> {
        let history = self.history;
        let own: FxHashMap<KeyId, Value> = history.initial_values().collect();
        let sets = (0..history.key_count() as u32).map(KeyId).filter(|&key| self.kind(key) == Kind::Set);
        let mut found = Vec::new();
        let mut elements = Vec::new();
        for key in sets {
            let initial = own.get(&key).copied().unwrap_or(history.default_initial());
            history.values().elements(initial, &mut elements);
            found.extend(elements.iter().flatten().map(|&value| (key, value)));
        }
        found
    }

    fn find_rows(&mut self, tables: &[(KeyId, Rc<Look>)]) {
        let history = self.history;
        // One pass for all tables: the distinct values that each key is given, or that each table returns.
        let mut values: Vec<Vec<Value>> = vec![Vec::new(); history.key_count()];
        let mut distinct = FxHashSet::default();
        for micro in history.ops().flat_map(|op| history.micros(op)) {
            if let Some(key) = micro.key()
                && (micro.function == Function::Write || self.kind(key) == Kind::Table)
                && distinct.insert((key, micro.value))
            {
                values[key.index()].push(micro.value);
            }
        }

        for (table, look) in tables {
            let mut rows = Vec::new();
            let mut known = FxHashMap::default();
            let keys = (0..history.key_count() as u32).map(KeyId);
            for key in keys {
                let is_row = !matches!(self.kind(key), Kind::Table | Kind::Set);
                if !is_row || counted(history, key).is_some() || self.cursors.contains_key(&key) {
                    continue;
                }
                let key_name = history.values().get(history.key_name(key));
                let Some(name) = key_name.as_ref().and_then(|key| look.row(key)) else { continue };
                known.insert(name.clone(), ());
                rows.push(Row { name, key: key.0, state: self.watch(look, key, &values[key.index()]) });
            }
            // Elements that readers found but no writer named.
            for &value in &values[table.index()] {
                if let Some(Datum::Map(found)) = history.values().get(value) {
                    for (name, _) in found {
                        if known.insert(name.clone(), ()).is_none() {
                            let key = self.extra(name.to_string());
                            rows.push(Row { name, key, state: State::There });
                        }
                    }
                }
            }
            if looked_at(history, *table).is_none() {
                self.add_idle_rows(*table, &mut rows, &values[table.index()]);
            }
            rows.sort_by(|a, b| a.name.cmp(&b.name));
            self.tables.insert(*table, rows.into());
        }
    }

    /// Adds the rows that only the header names, and notes how the rows start that no step changes. `reads` has what the table
    /// returned.
    fn add_idle_rows(&mut self, table: KeyId, rows: &mut Vec<Row>, reads: &[Value]) {
        let history = self.history;
        let is_bank = self.types.counters || !self.written.contains(&true);
        let is_amount = |value: Value| super::number(history, value).is_some();
        let initial = self.found(history.initial(table));

        let named = FxHashSet::from_iter(rows.iter().map(|row| row.name.clone()));
        let is_empty = |value: Value| value == Value::NULL || is_bank && value.as_small_int() == Some(0);
        let mut unnamed =
            Vec::from_iter(initial.iter().filter(|row| !named.contains(row.0) && !is_empty(*row.1)));
        unnamed.sort_by_key(|row| row.0);
        for (name, _) in unnamed {
            rows.push(Row { name: name.clone(), key: self.extra(name.to_string()), state: State::There });
        }

        let is_idle = |row: &&Row| {
            self.kind(KeyId(row.key)) == Kind::Register && self.written.get(row.key as usize) != Some(&true)
        };
        let idle = Vec::from_iter(rows.iter().filter(is_idle));
        let found =
            reads.iter().take_while(|_| is_bank && !idle.is_empty()).flat_map(|&read| self.found(read));
        let no_amounts = FxHashSet::from_iter(found.filter(|row| !is_amount(row.1)).map(|row| row.0));
        for row in idle {
            if self.has(row.key) && history.values().is_map(history.initial(table)) {
                self.idle_rows.insert(row.key, initial.get(&row.name).copied().unwrap_or(Value::NULL));
            }
            if is_bank && !no_amounts.contains(&row.name) && is_amount(self.initial_of_row(row.key)) {
                self.idle_accounts.insert(row.key);
            }
        }
    }

    fn initial_of_row(&self, key: u32) -> Value {
        match self.idle_rows.get(&key) {
            Some(&initial) => initial,
            None if self.has(key) => self.history.default_initial(),
            None => self.initial(KeyId(key)),
        }
    }

    /// How a row that a look did not return is known not to match, given the values that are written to it.
    fn watch(&mut self, look: &Rc<Look>, key: KeyId, written: &[Value]) -> State {
        let history = self.history;
        if look.condition == Condition::All {
            return State::There;
        }
        if self.kind(key) != Kind::Register {
            self.unfit.get_or_insert(key);
        }
        let mut values = written.iter().copied().chain(std::iter::once_with(|| self.initial(key)));
        if !values.any(|value| self.is_match(look, key, value)) {
            return State::Never;
        }
        let name = format!("{} where {}", history.values().plain(history.key_name(key)), look.condition);
        let state = self.extra(name);
        self.watched.entry(key).or_default().push((Rc::clone(look), state));
        State::Now(state)
    }

    pub(super) fn is_match(&self, look: &Look, key: KeyId, value: Value) -> bool {
        let values = self.history.values();
        let key = values.get(self.history.key_name(key)).unwrap_or(Datum::Null);
        values.get(value).is_some_and(|value| look.matches(&key, &value))
    }

    /// The registers that say whether a key matches some look, each with whether it matches when the key holds `value`.
    pub(super) fn states(&self, key: KeyId, value: Value) -> impl Iterator<Item = (u32, bool)> + '_ {
        let watched = if self.watched.is_empty() { None } else { self.watched.get(&key) };
        let watched = watched.map_or(&[][..], Vec::as_slice).iter();
        watched.map(move |(look, state)| (*state, self.is_match(look, key, value)))
    }

    /// The key that is meant by a name, and whether it is read through a cursor.
    #[inline]
    pub(super) fn meant(&self, key: KeyId) -> (KeyId, bool) {
        match self.cursors.is_empty() {
            true => (key, false),
            false => self.cursors.get(&key).map_or((key, false), |&key| (key, true)),
        }
    }

    /// The initial value of a register.
    pub(super) fn initial(&self, key: KeyId) -> Value {
        let (initial, default) = (self.history.initial(key), self.history.default_initial());
        let by_name = || self.by_name.get(&*self.history.values().plain(self.history.key_name(key))).copied();
        let is_of_many = initial == default && self.history.values().is_map(default) && !self.holds_map(key);
        if is_of_many { by_name().unwrap_or(Value::NULL) } else { initial }
    }

    fn holds_map(&self, key: KeyId) -> bool {
        self.kind(key) == Kind::Register && self.starts_with_map.get(key.index()) == Some(&true)
    }

    /// The value of a step. A read of a key that nobody changes may return its initial value in another spelling.
    #[inline]
    pub(super) fn canonical(&self, key: KeyId, value: Value) -> Value {
        if self.written[key.index()]
            || self.unrecorded
            || !matches!(self.kind(key), Kind::Register | Kind::List)
        {
            return value;
        }

        let initial = self.initial(key);
        if value != initial && self.types.is_initial(self.history, initial, value) { initial } else { value }
    }

    /// Gives the builder the initial values of the keys.
    pub(super) fn begin(&self, builder: &mut Builder) {
        let history = self.history;
        let default = history.default_initial();
        let by_name = &self.by_name;
        builder.initial(if by_name.is_empty() { default.bits() } else { Value::NULL.bits() });
        for (name, &value) in by_name {
            for key in (0..history.key_count() as u32).map(KeyId) {
                if *history.values().plain(history.key_name(key)) == **name {
                    self.set_initial(builder, key, value);
                }
            }
        }
        for key in (0..self.kinds.len() as u32).map(KeyId).filter(|&key| self.kind(key) == Kind::Counter) {
            self.set_initial(builder, key, default);
        }
        for key in (0..self.kinds.len() as u32).map(KeyId).filter(|&key| self.holds_map(key)) {
            self.set_initial(builder, key, history.initial(key));
        }
        for (key, value) in history.initial_values() {
            self.set_initial(builder, key, value);
        }
        for &key in self.idle_rows.keys().chain(&self.idle_accounts) {
            self.set_initial(builder, KeyId(key), self.initial_of_row(key));
        }
        for &element in self.element_of.values() {
            builder.initial_of(element, Value::FALSE.bits());
        }
        for of in self.initial_sets() {
            builder.initial_of(self.element_of[&of], Value::TRUE.bits());
        }
        for (&key, watched) in &self.watched {
            for (look, state) in watched {
                let matches = self.is_match(look, key, self.initial(key));
                builder.initial_of(*state, if matches { Value::TRUE } else { Value::FALSE }.bits());
            }
        }
        if self.unrecorded && default == Value::NULL && history.initial_values().next().is_none() {
            let is_written = |row: &&Row| self.written.get(row.key as usize).is_some_and(|&written| written);
            for row in self.tables.values().flat_map(|rows| &**rows).filter(|row| !is_written(row)) {
                builder.unrecorded(row.key);
            }
        }
    }

    fn set_initial(&self, builder: &mut Builder, key: KeyId, value: Value) {
        match self.kind(key) {
            Kind::Counter => {
                if let Some(number) = super::number(self.history, value) {
                    builder.initial_of(key.0, number.cast_unsigned());
                }
            }
            // See `Lists`.
            Kind::List => {}
            _ => builder.initial_of(key.0, value.bits()),
        }
    }

    /// The key of an element of a set.
    pub(super) fn element(&self, set: KeyId, value: Value) -> u32 {
        self.element_of[&(set, value)]
    }

    /// All elements that a set ever had.
    pub(super) fn elements(&self, set: KeyId) -> &[u32] {
        self.sets.get(&set).map_or(&[], Vec::as_slice)
    }

    /// The rows of a table.
    pub(super) fn rows(&self, table: KeyId) -> Rc<[Row]> {
        self.tables.get(&table).cloned().unwrap_or_else(|| Rc::new([]))
    }

    /// The entries of a map.
    pub(super) fn found(&self, map: Value) -> FxHashMap<Box<str>, Value> {
        if !self.history.values().is_map(map) {
            return FxHashMap::default();
        }
        let Some(Datum::Map(found)) = self.history.values().get(map) else { return FxHashMap::default() };
        let mut strangers = 0;
        let entry = |(name, datum): (Box<str>, Datum)| {
            // Nobody wrote a value that the history does not know. Equal unknown values count as one value.
            let value = self.history.values().find(&datum).unwrap_or_else(|| {
                strangers += 1;
                Value::nameless(u32::MAX - strangers)
            });
            (name, value)
        };
        found.into_iter().map(entry).collect()
    }

    /// The number of keys, with the extra ones.
    pub(super) fn len(&self) -> u32 {
        (self.history.key_count() + self.names.len()) as u32
    }

    /// Whether there is an extra key of that number.
    pub(super) fn has(&self, key: u32) -> bool {
        (key as usize).checked_sub(self.history.key_count()).is_some_and(|at| at < self.names.len())
    }

    /// The name of an extra key.
    pub(super) fn name(&self, key: u32) -> String {
        let extra = (key as usize).checked_sub(self.history.key_count()).and_then(|at| self.names.get(at));
        extra.cloned().unwrap_or_else(|| format!("key {key}"))
    }
}
