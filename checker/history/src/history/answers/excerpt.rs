//! Excerpts of longer histories. A value that no operation here wrote was there before, or came from calls that are not shown.

use crate::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

#[doc(hidden)]
impl History {
    /// The same history as an excerpt of a longer one. A read of a value that no operation here wrote may have returned anything.
    /// A list or a set loses such elements, and the others are checked. Transfers that are not shown cannot change a total, so reads that disagree on it are kept.
    ///
    /// # Complexity
    /// O(n) for n micro-operations, and the elements of the lists that were read.
    #[must_use]
    pub fn as_excerpt(mut self) -> Self {
        let takes = |function| {
            matches!(function, Function::Read | Function::Dequeue | Function::Pop | Function::Poll)
        };
        let put = |micro: MicroOp| Some((micro.key()?, micro.value)).filter(|_| !takes(micro.function));
        let puts: FxHashSet<(KeyId, Value)> =
            self.ops().flat_map(|op| self.micros(op)).filter_map(put).collect();
        let is_known = |key: KeyId, value: Value| {
            let is_there = |value: Value| puts.contains(&(key, value));
            value == Value::NULL
                || value == self.initial(key)
                || is_there(value)
                || match self.values().get(value) {
                    Some(Datum::List(items)) => {
                        items.iter().all(|item| self.values().find(item).is_some_and(is_there))
                    }
                    // The rows of a scan were written under their own keys.
                    Some(Datum::Map(rows)) if self.values().is_map(self.key_name(key)) => {
                        rows.iter().all(|(name, row)| {
                            let key = self
                                .values()
                                .find(&Datum::Text(name.clone()))
                                .and_then(|name| self.find_key(name));
                            key.zip(self.values().find(row)).is_some_and(|put| puts.contains(&put))
                        })
                    }
                    _ => false,
                }
        };
        let is_strange = |micro: &MicroOp| {
            takes(micro.function)
                && micro.value.is_known()
                && micro.key().is_some_and(|key| !is_known(key, micro.value))
        };
        let grown = self.keys_of_elements();
        let known_elements = |micro: MicroOp| {
            let key = micro.key().filter(|key| micro.function == Function::Read && grown.contains(key))?;
            let Datum::List(mut items) = self.values().get(micro.value)? else { return None };
            let initial: FxHashSet<Datum> = match self.values().get(self.initial(key)) {
                Some(Datum::List(initial)) => initial.into_iter().collect(),
                _ => FxHashSet::default(),
            };
            items.retain(|item| {
                initial.contains(item)
                    || self.values().find(item).is_some_and(|item| puts.contains(&(key, item)))
            });
            Some(Datum::List(items))
        };
        let mut strange = Vec::new();
        let kept = self.reads_of_other_totals();
        for op in self.ops().filter(|op| !kept.contains(op)) {
            let first = self.columns.first_micro(op);
            let found = self.micros(op).enumerate().filter(|(_, micro)| is_strange(micro));
            strange.extend(found.map(|(place, micro)| (first + place, known_elements(micro))));
        }
        *self.run.excused.get_or_insert_default() += strange.len();
        if !strange.is_empty() {
            let history = &mut *self;
            for (place, rest) in strange {
                history.columns.micro_value[place] =
                    rest.map_or(Value::ABSENT, |rest| history.names.values.datum(&rest));
            }
        }
        self
    }

    /// The keys that get their elements one by one, and are never replaced as a whole.
    fn keys_of_elements(&self) -> FxHashSet<KeyId> {
        let keys_with = |functions: [Function; 2]| -> FxHashSet<KeyId> {
            let micros = self.ops().flat_map(|op| self.micros(op));
            micros.filter(|micro| functions.contains(&micro.function)).filter_map(MicroOp::key).collect()
        };
        &keys_with([Function::Append, Function::Add]) - &keys_with([Function::Write, Function::Put])
    }

    /// Whether it is a part of a longer history.
    #[must_use]
    pub fn is_excerpt(&self) -> bool {
        self.run.excused.is_some()
    }

    /// How many results [`as_excerpt`](Self::as_excerpt) left unchecked, as a whole or in part.
    #[must_use]
    pub fn excused_results(&self) -> usize {
        self.run.excused.unwrap_or(0)
    }

    /// If the history only passes amounts between accounts: two reads of all accounts whose totals differ, or one whose total is not the
    /// initial one. Otherwise none.
    fn reads_of_other_totals(&self) -> Vec<OpId> {
        let moves_amounts = self.has(Function::Transfer) || self.has(Function::Txn);
        if !moves_amounts || !self.ops().all(|op| self.keeps_total(op)) {
            return Vec::new();
        }

        let mut accounts = vec![false; self.key_count()];
        let changes =
            self.ops().flat_map(|op| self.micros(op)).filter(|micro| micro.function == Function::Inc);
        changes.filter_map(MicroOp::key).for_each(|key| accounts[key.index()] = true);
        let accounts: Vec<KeyId> =
            (0..accounts.len()).filter(|&key| accounts[key]).map(KeyId::from_index).collect();

        let mut first_reads = FxHashMap::default();
        for op in self.ops().filter(|&op| self.outcome(op) == Outcome::Ok) {
            let Some(Balances { names, total, initial }) = self.balances(op, &accounts) else { continue };
            if initial.is_some_and(|initial| initial != total) {
                return vec![op];
            }
            let (first, first_total) = *first_reads.entry(names).or_insert((op, total));
            if first_total != total {
                return vec![first, op];
            }
        }
        Vec::new()
    }

    fn keeps_total(&self, op: OpId) -> bool {
        let change = |micro: MicroOp| match micro.function {
            Function::Read | Function::Transfer => Some(0),
            Function::Inc => self.amount(micro.value),
            _ => None,
        };
        self.micros(op).map(change).sum::<Option<i128>>() == Some(0)
    }

    /// What an operation read of a bank: as one object, or key by key if these include all `accounts` that change.
    fn balances(&self, op: OpId, accounts: &[KeyId]) -> Option<Balances> {
        let reads = || self.micros(op).map(|micro| micro.key().filter(|_| micro.function == Function::Read));
        let mut keys: Vec<KeyId> = reads().collect::<Option<_>>()?;

        if let [key] = keys[..]
            && let Some(Datum::Map(rows)) = self.names.values.get(self.micro(op).value)
            && !self.names.values.is_map(self.key_name(key))
        {
            let initial = match self.names.values.get(self.initial(key)) {
                Some(Datum::Map(initial)) if initial.len() == rows.len() => total(&initial),
                _ => None,
            };
            let names = rows
                .iter()
                .map(|row| Datum::Text(row.0.clone()))
                .chain(self.names.values.get(self.key_name(key)));
            return Some(Balances { names: names.collect(), total: total(&rows)?, initial });
        }

        keys.sort_by_rank();
        let is_each_once = keys.windows(2).all(|two| two[0] != two[1]);
        if accounts.is_empty() || !is_each_once || accounts.iter().any(|key| keys.binary_search(key).is_err())
        {
            return None;
        }
        Some(Balances {
            names: keys.iter().filter_map(|&key| self.names.values.get(self.key_name(key))).collect(),
            total: self.micros(op).map(|micro| self.amount(micro.value)).sum::<Option<i128>>()?,
            initial: keys.iter().map(|&key| self.amount(self.initial(key))).sum(),
        })
    }

    fn amount(&self, value: Value) -> Option<i128> {
        amount(&self.names.values.get(value)?)
    }
}

/// The accounts that one operation read.
struct Balances {
    names: Vec<Datum>,
    total: i128,
    /// Their initial total, if it is given.
    initial: Option<i128>,
}

fn amount(value: &Datum) -> Option<i128> {
    if let Datum::Int(amount) = value { Some(i128::from(*amount)) } else { None }
}

fn total(rows: &[(Box<str>, Datum)]) -> Option<i128> {
    rows.iter().map(|row| amount(&row.1)).sum()
}
