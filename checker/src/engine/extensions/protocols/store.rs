//! What each key held after any number of transactions, in the order of their commit timestamps.

use crate::history::{Datum, Function, History, KeyId, Value};
use crate::isolation::{Committed, Look, Stamped};
use crate::limits::ask;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeMap;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// One change of a key: the place of its transaction, its value, and the sum of all values so far.
#[derive(Clone, Copy)]
struct Version {
    at: usize,
    value: Value,
    sum: i128,
}

/// The rows of a scan or a count.
struct Table {
    rows: BTreeMap<Box<str>, KeyId>,
    /// The number of matching rows after a given number of transactions, except rows that a transaction of unknown outcome wrote.
    counts: Vec<(usize, i64)>,
    open: Vec<KeyId>,
}

/// A wrong read: the writer of the expected value, what the read did, and what it should have found.
type Misread = (Option<Committed>, String, String);

pub(super) struct Store<'a> {
    pub all: &'a Stamped<'a>,
    versions: Vec<Vec<Version>>,
    unknown: FxHashMap<KeyId, FxHashSet<Value>>,
    tables: FxHashMap<KeyId, Table>,
}

/// The number of characters of a value that a message shows.
const SHOWN: usize = 60;

fn shown(datum: &Datum) -> String {
    let text = if *datum == Datum::Null { "nothing".into() } else { datum.to_string() };
    // Lists differ at their ends.
    text.char_indices().rev().nth(SHOWN).map_or_else(|| text.clone(), |(at, _)| format!("…{}", &text[at..]))
}

impl<'a> Store<'a> {
    pub(super) fn of(all: &'a Stamped<'a>) -> Self {
        let mut versions: Vec<Vec<Version>> = vec![Vec::new(); all.kinds.len()];
        for (at, one) in all.committed.iter().enumerate() {
            for (key, micro) in all.steps(one.op).filter(|step| step.1.function != Function::Read) {
                let sum = versions[key.index()].last().map_or(0, |last| last.sum)
                    + amount(all.history, micro.value).unwrap_or(0);
                versions[key.index()].push(Version { at, value: micro.value, sum });
            }
        }
        let mut store = Self { all, versions, unknown: FxHashMap::default(), tables: FxHashMap::default() };
        all.unknown.iter().for_each(|&(key, value)| _ = store.unknown.entry(key).or_default().insert(value));
        store.tables = all.looks.iter().map(|(&key, (look, _))| (key, store.table(look))).collect();
        store
    }

    fn table(&self, look: &Look) -> Table {
        ask();
        let history = self.all.history;
        let mut table = Table { rows: BTreeMap::new(), counts: vec![(0, 0)], open: Vec::new() };
        for key in
            (0..history.key_count()).map(KeyId::from_index).filter(|key| !self.all.looks.contains_key(key))
        {
            let Some(name) = look.row(&self.datum(history.key_name(key))) else { continue };
            table.rows.insert(name, key);
            if self.unknown.contains_key(&key) {
                table.open.push(key);
                continue;
            }
            let (changes, mut before) =
                (self.versions[key.index()].iter().map(|one| (one.at + 1, one.value)), 0);
            for (seen, value) in [(0, history.initial(key))].into_iter().chain(changes) {
                let change = self.matches(look, key, value) - before;
                table.counts.extend((change != 0).then_some((seen, change)));
                before += change;
            }
        }
        table.counts.sort_by_rank();
        (1..table.counts.len()).for_each(|at| table.counts[at].1 += table.counts[at - 1].1);
        table
    }

    fn datum(&self, value: Value) -> Datum {
        self.all.history.values().get(value).unwrap_or(Datum::Null)
    }

    pub(super) fn name(&self, key: KeyId) -> String {
        shown(&self.datum(self.all.history.key_name(key))).trim_matches('"').into()
    }

    /// 1 if a key with this value is among the rows of a look, else 0.
    fn matches(&self, look: &Look, key: KeyId, value: Value) -> i64 {
        let name = self.datum(self.all.history.key_name(key));
        i64::from(look.matches(&name, &self.datum(value)) && look.row(&name).is_some())
    }

    fn seen(&self, key: KeyId, seen: usize) -> &[Version] {
        let versions = &self.versions[key.index()];
        &versions[..versions.partition_point(|version| version.at < seen)]
    }

    /// Another transaction among these that changed the key, or a row of it.
    pub(super) fn rival(&self, key: KeyId, among: Range<usize>, own: usize) -> Option<(KeyId, Committed)> {
        let rows = self.tables.get(&key).into_iter().flat_map(|table| table.rows.values());
        rows.chain([&key]).find_map(|&key| {
            let last = self.seen(key, among.end).iter().rfind(|version| version.at != own)?;
            among.contains(&last.at).then(|| (key, self.all.committed[last.at]))
        })
    }

    /// The value of a register for a transaction that sees `seen` other transactions, after its own writes.
    fn held(&self, key: KeyId, seen: usize, own: &[(KeyId, Value)]) -> Value {
        let own = own.iter().rfind(|write| write.0 == key).map(|write| write.1);
        own.or_else(|| Some(self.seen(key, seen).last()?.value))
            .unwrap_or_else(|| self.all.history.initial(key))
    }

    /// That value, and those of unknown outcome that it may hold instead.
    fn possible(&self, key: KeyId, seen: usize, own: &[(KeyId, Value)]) -> impl Iterator<Item = Value> {
        let unknown = self.unknown.get(&key).filter(|_| own.iter().all(|write| write.0 != key));
        [self.held(key, seen, own)].into_iter().chain(unknown.into_iter().flatten().copied())
    }

    fn writer(&self, key: KeyId, seen: usize, own: &[(KeyId, Value)]) -> Option<Committed> {
        let last = self.seen(key, seen).last().filter(|_| own.iter().all(|write| write.0 != key));
        last.map(|version| self.all.committed[version.at])
    }

    /// Whether a read may find this.
    pub(super) fn read(
        &self,
        key: KeyId,
        found: Value,
        seen: usize,
        own: &[(KeyId, Value)],
    ) -> Result<(), Misread> {
        if self.tables.contains_key(&key) {
            return self.rows(key, self.datum(found), seen, own);
        }
        let (history, unknown) = (self.all.history, self.unknown.get(&key));
        let mine = || own.iter().filter(|write| write.0 == key).map(|write| write.1);
        let right = match self.all.kinds[key.index()] {
            Function::Inc => {
                let sum = self.seen(key, seen).last().map_or(0, |last| last.sum)
                    + mine()
                        .chain([history.initial(key)])
                        .filter_map(|value| amount(history, value))
                        .sum::<i128>();
                if unknown.is_some() || amount(history, found) == Some(sum) {
                    return Ok(());
                }
                Datum::integer(&sum.to_string())
            }
            Function::Append => {
                let (mut right, mut read) = (Vec::new(), Vec::new());
                history.values().elements(history.initial(key), &mut right);
                right
                    .extend(self.seen(key, seen).iter().map(|version| version.value).chain(mine()).map(Some));
                let is_sure = |value: &&Option<Value>| {
                    !unknown.zip(**value).is_some_and(|(all, value)| all.contains(&value))
                };
                if (history.values().elements(found, &mut read) || found == Value::NULL)
                    && read.iter().filter(is_sure).eq(right.iter().filter(is_sure))
                {
                    return Ok(());
                }
                Datum::List(right.into_iter().flatten().map(|value| self.datum(value)).collect())
            }
            _ if self.possible(key, seen, own).any(|value| value == found) => return Ok(()),
            // A list that nobody has appended to.
            Function::Read
                if history.initial(key) == Value::NULL && self.datum(found) == Datum::List(Vec::new()) =>
            {
                return Ok(());
            }
            _ => self.datum(self.held(key, seen, own)),
        };
        Err((
            self.writer(key, seen, own),
            format!("read {} = {}", self.name(key), shown(&self.datum(found))),
            shown(&right),
        ))
    }

    /// A count is looked up. A scan is right if each of its rows is right and it has the right number of rows.
    fn rows(&self, key: KeyId, found: Datum, seen: usize, own: &[(KeyId, Value)]) -> Result<(), Misread> {
        let (table, (look, is_count)) = (&self.tables[&key], &self.all.looks[&key]);
        let mine: FxHashSet<KeyId> =
            own.iter().map(|write| write.0).filter(|key| !self.unknown.contains_key(key)).collect();
        let change = |row| {
            self.matches(look, row, self.held(row, seen, own))
                - self.matches(look, row, self.held(row, seen, &[]))
        };
        let sure = table.counts[table.counts.partition_point(|count| count.0 <= seen) - 1].1
            + mine.into_iter().map(change).sum::<i64>();
        let may_be = |row, matches| {
            self.possible(row, seen, own).any(|value| self.matches(look, row, value) == matches)
        };
        let open = |matches| table.open.iter().filter(|&&row| may_be(row, matches)).count() as i64;
        let (least, most) = (sure + table.open.len() as i64 - open(0), sure + open(1));
        let rows = match found {
            Datum::Null => return Ok(()),
            Datum::Int(count) if *is_count && (least..=most).contains(&count) => return Ok(()),
            Datum::Map(rows) if !is_count => rows,
            found => {
                let right = if least == most { least.to_string() } else { format!("{least} to {most}") };
                return Err((None, format!("counted {}", shown(&found)), right));
            }
        };
        let wrong = |name: &str, did: String| {
            let row = table.rows.get(name).copied();
            let held = row
                .map(|row| (row, self.held(row, seen, own)))
                .filter(|&(row, value)| self.matches(look, row, value) == 1);
            let right = held.map_or("no such row".into(), |held| shown(&self.datum(held.1)));
            Err((row.and_then(|row| self.writer(row, seen, own)), did, right))
        };
        for (name, value) in &rows {
            let fits = |&row: &KeyId| {
                self.possible(row, seen, own)
                    .any(|held| self.datum(held) == *value && self.matches(look, row, held) == 1)
            };
            if !table.rows.get(name).is_some_and(fits) {
                return wrong(name, format!("found row {name:?} = {}", shown(value)));
            }
        }
        let is_missed = |name: &str, row: KeyId| {
            rows.binary_search_by(|found| str::cmp(&found.0, name)).is_err() && !may_be(row, 0)
        };
        let missed = if rows.len() as i64 == most {
            None
        } else {
            table.rows.iter().find(|(name, row)| is_missed(name, **row))
        };
        missed.map_or(Ok(()), |(name, _)| wrong(name, format!("did not find row {name:?}")))
    }
}

/// A value as an integer. A missing one is 0.
fn amount(history: &History, value: Value) -> Option<i128> {
    if let Some(small) = value.as_small_int() {
        return Some(small.into());
    }
    match history.values().get(value)? {
        Datum::Null => Some(0),
        Datum::Int(amount) => Some(amount.into()),
        Datum::Big(digits) => digits.parse().ok().filter(|amount: &i128| amount.unsigned_abs() < 1 << 100),
        _ => None,
    }
}
