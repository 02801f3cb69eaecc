//! What a statement does to a table of keys and values, as far as its text says.
//!
//! The first column of the table is the key, and the last one the value. Columns between them are copies of the key.

mod parser;

pub(crate) use parser::parse;

/// The table of a script.
#[derive(Clone, Debug)]
pub(crate) struct Table {
    /// In lower case, as are the columns.
    pub(crate) name: String,
    pub(crate) columns: Vec<String>,
    /// A constraint keeps two rows from having one key.
    pub(crate) is_unique: bool,
    /// A constraint may keep two rows from having one value.
    pub(crate) has_unique_values: bool,
    /// A `CHECK` or a foreign key may reject a row.
    pub(crate) has_conditions: bool,
}

impl Table {
    /// Adds a unique constraint: on the key alone, or on columns among which is the value.
    pub(crate) fn make_unique(&mut self, column: Column) {
        match column {
            Column::Key => self.is_unique = true,
            Column::Value => self.has_unique_values = true,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Statement {
    /// It `is_bare` if it says nothing but that.
    Begin {
        is_bare: bool,
    },
    Commit,
    Rollback,
    Savepoint(String),
    RollbackTo(String),
    Release(String),
    /// It neither reads nor changes a row, and does not end a transaction.
    Setting,
    /// The same, but some stores commit before it.
    Maintenance,
    CreateTable(Table),
    CreateIndex {
        unique: Option<Column>,
    },
    Select {
        columns: Vec<Column>,
        filter: Filter,
    },
    Count(Filter),
    Aggregate {
        function: Aggregate,
        column: Column,
        filter: Filter,
    },
    /// The rows are keys with their values.
    Insert {
        rows: Vec<(i64, i64)>,
        conflict: Conflict,
    },
    Change(Change),
    /// Its meaning is not known.
    Other,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Column {
    Key,
    Value,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Aggregate {
    Sum,
    Min,
    Max,
}

/// What an `INSERT` does if its key exists.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Conflict {
    Fail,
    Ignore,
    Overwrite,
}

/// An `UPDATE`, a `DELETE` or an `INSERT ... SELECT`: something happens for each row that matches.
#[derive(Clone, Debug)]
pub(crate) struct Change {
    pub(crate) filter: Filter,
    /// The row's key no longer exists afterwards.
    pub(crate) removes: bool,
    /// The value goes to this new key, and not to the row's own.
    pub(crate) destination: Option<i64>,
    pub(crate) value: Option<Expression>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Expression {
    Constant(i64),
    /// The row's value plus this.
    Plus(i64),
}

/// A `WHERE` clause. A row must pass all tests.
#[derive(Clone, Default, Debug)]
pub(crate) struct Filter {
    pub(crate) key: Vec<Test>,
    pub(crate) value: Vec<Test>,
}

#[derive(Clone, Debug)]
pub(crate) enum Test {
    /// The operator is one of `=`, `!=`, `<`, `<=`, `>` and `>=`.
    Compare(&'static str, i64),
    In(Vec<i64>),
    /// A positive modulus, and the remainder.
    Modulo(i64, i64),
}

impl Statement {
    /// The keys that it may create.
    pub(crate) fn created_keys(&self) -> Vec<i64> {
        match self {
            Self::Insert { rows, .. } => rows.iter().map(|row| row.0).collect(),
            Self::Change(change) => change.destination.into_iter().collect(),
            _ => Vec::new(),
        }
    }

    /// Whether it may create, change or remove the row of this key.
    pub(crate) fn may_write(&self, key: i64) -> bool {
        self.created_keys().contains(&key)
            || matches!(self, Self::Change(change) if change.filter.admits_key(key))
    }

    pub(crate) fn ends_transaction(&self) -> bool {
        matches!(self, Self::Commit | Self::Rollback)
    }
}

impl Filter {
    pub(crate) fn admits_key(&self, key: i64) -> bool {
        self.key.iter().all(|test| test.admits(key))
    }

    pub(crate) fn admits_value(&self, value: i64) -> bool {
        self.value.iter().all(|test| test.admits(value))
    }

    /// The only key that it admits, if it names one.
    pub(crate) fn point(&self) -> Option<i64> {
        let named = |test: &Test| if let Test::Compare("=", key) = *test { Some(key) } else { None };
        self.key.iter().find_map(named).filter(|&key| self.admits_key(key))
    }
}

impl Test {
    fn admits(&self, number: i64) -> bool {
        match self {
            Self::Compare("=", other) => number == *other,
            Self::Compare("<", other) => number < *other,
            Self::Compare("<=", other) => number <= *other,
            Self::Compare(">", other) => number > *other,
            Self::Compare(">=", other) => number >= *other,
            Self::Compare(_, other) => number != *other,
            Self::In(others) => others.contains(&number),
            Self::Modulo(modulus, remainder) => number % modulus == *remainder,
        }
    }
}

impl Aggregate {
    /// Its result for these numbers; `None` is `NULL`.
    pub(crate) fn of(self, numbers: impl Iterator<Item = i64>) -> Option<i64> {
        match self {
            Self::Sum => numbers.reduce(i64::saturating_add),
            Self::Min => numbers.min(),
            Self::Max => numbers.max(),
        }
    }
}
