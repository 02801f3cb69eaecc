//! The statements of the workloads, as [templates](crate::template).
//!
//! A run has one table. A row is a key, or an element of a set or an account of a bank under that key. A list is a string of
//! values, each after a comma. The version of a value is its own number, because a count would be reused after a delete.

use super::forms::{self, Form};
use super::{Dialect, Transactions};
use crate::template::Commands;
use crate::{Options, without_strings};
use tribunal_runner::{ACCOUNTS, OPENING_BALANCE, Step, Workload};

pub(super) struct Statements {
    pub(super) create_table: String,
    pub(super) create_index: Option<String>,
    pub(super) drop_table: String,
    pub(super) find_table: String,
    pub(super) cas: String,
    pub(super) delete: String,
    pub(super) open_bank: String,
    pub(super) add: String,
    pub(super) read_set: String,
    pub(super) increment: String,
    pub(super) read_queue: String,
    pub(super) take: String,
    pub(super) acquire: String,
    pub(super) release: String,
    pub(super) read_tagged: String,
    pub(super) create: String,
    pub(super) write_if: String,
    /// The forms of each kind of step. There is at least one.
    reads: Vec<Form>,
    writes: Vec<Form>,
    list_reads: Vec<Form>,
    appends: Vec<Form>,
    table: String,
}

impl Statements {
    pub(super) fn new(dialect: &Dialect, options: &Options) -> Self {
        let Dialect { upsert, insert_if_absent: [insert, if_absent], for_update, .. } = dialect;
        let table = &options.namespace;
        let (value, old, value_type, list_type) = match options.codec.size {
            Some(_) => ("'{value}'", "'{old}'", dialect.long_text, dialect.long_text),
            None => ("{value}", "{old}", "BIGINT", "VARCHAR(2000)"),
        };
        let row = "WHERE k = {id} AND n = 0";
        let longer = (dialect.concatenate)(&format!("{table}.list"), "',{value}'");
        let accounts: Vec<String> =
            (0..ACCOUNTS).map(|account| format!("({{id}}, {account}, {OPENING_BALANCE})")).collect();

        let has_index = options.forms.need_index();
        let indexed = if has_index { "s BIGINT, " } else { "" };

        Self {
            create_table: format!(
                "CREATE TABLE {table} (k BIGINT NOT NULL, n BIGINT DEFAULT 0 NOT NULL, v {value_type}, version BIGINT, \
                 list {list_type}, taken BIGINT DEFAULT 0 NOT NULL, {indexed}PRIMARY KEY (k, n))"
            ),
            create_index: has_index.then(|| format!("CREATE INDEX {table}_s ON {table} (s)")),
            drop_table: format!("DROP TABLE IF EXISTS {table}"),
            find_table: format!("SELECT k FROM {table} WHERE k = -1"),

            cas: format!("UPDATE {table} SET v = {value} {row} AND v = {old}"),
            delete: format!("DELETE FROM {table} {row}"),

            open_bank: format!("{insert} INTO {table} (k, n, v) VALUES {}{if_absent}", accounts.join(", ")),
            add: format!("INSERT INTO {table} (k, n, v) VALUES ({{id}}, {{number}}, {value})"),
            read_set: format!("SELECT v FROM {table} WHERE k = {{id}}"),
            increment: format!(
                "INSERT INTO {table} (k, v) VALUES ({{id}}, {value}) {upsert} v = {table}.v + {value}"
            ),
            read_queue: format!("SELECT list, taken FROM {table} {row}{for_update}"),
            take: format!("UPDATE {table} SET taken = taken + 1 {row}"),

            acquire: format!("{insert} INTO {table} (k, v) VALUES ({{id}}, {{process}}){if_absent}"),
            release: format!("DELETE FROM {table} {row} AND v = {{process}}"),
            read_tagged: format!("SELECT v, version FROM {table} {row}"),
            create: format!(
                "{insert} INTO {table} (k, v, version) VALUES ({{id}}, {value}, {{number}}){if_absent}"
            ),
            write_if: format!(
                "UPDATE {table} SET v = {value}, version = {{number}} {row} AND version = {{version}}"
            ),
            reads: forms::reads(dialect, options, "v"),
            writes: forms::writes(dialect, options, "v", [value, value]),
            list_reads: forms::reads(dialect, options, "list"),
            appends: forms::writes(dialect, options, "list", ["',{value}'", &longer]),
            table: table.clone(),
        }
    }

    pub(super) fn forms_of(&self, step: Step) -> &[Form] {
        match step {
            Step::Read(_) => &self.reads,
            Step::Write(..) => &self.writes,
            Step::ReadList(_) => &self.list_reads,
            Step::Append(..) => &self.appends,
        }
    }

    pub(super) fn balance(&self, account: impl std::fmt::Display) -> String {
        format!("SELECT v FROM {} WHERE k = {{id}} AND n = {account}", self.table)
    }

    pub(super) fn set_balance(
        &self,
        account: impl std::fmt::Display,
        balance: impl std::fmt::Display,
    ) -> String {
        format!("UPDATE {} SET v = {balance} WHERE k = {{id}} AND n = {account}", self.table)
    }

    /// The statements of each function of a workload.
    pub(super) fn of_workload(&self, workload: Workload, transactions: &Transactions) -> Commands {
        let begin: Vec<String> = transactions.begin.iter().map(|sql| without_strings(sql)).collect();
        let several = |body: Vec<String>| [&begin[..], &body, &["COMMIT".into()]].concat();
        let step = |statement: &String| vec![statement.clone()];
        let one =
            |statement| if transactions.are_explicit { several(step(statement)) } else { step(statement) };
        let txn = ("txn", several(vec!["{steps}".into()]));
        let [read, write, append] =
            [&self.reads, &self.writes, &self.appends].map(|forms| &forms[0].statements[0].template);

        match workload {
            Workload::Register => vec![
                ("read", one(read)),
                ("write", one(write)),
                ("cas", one(&self.cas)),
                ("delete", one(&self.delete)),
            ],
            Workload::ListAppend => {
                vec![txn, ("r", forms::shown(&self.list_reads)), ("append", forms::shown(&self.appends))]
            }
            Workload::RwRegister => {
                vec![txn, ("r", forms::shown(&self.reads)), ("w", forms::shown(&self.writes))]
            }
            Workload::Bank => {
                let transfer = vec![
                    self.balance("{from}"),
                    self.balance("{to}"),
                    "-- if a row is missing:".into(),
                    self.open_bank.clone(),
                    "-- in ascending order of n:".into(),
                    self.set_balance("{from}", "<the first result - {amount}>"),
                    self.set_balance("{to}", "<the second result + {amount}>"),
                ];
                let mut read: Vec<String> = (0..ACCOUNTS).map(|account| self.balance(account)).collect();
                read.push(format!("-- a missing row stands for {OPENING_BALANCE}"));
                vec![("read", several(read)), ("transfer", several(transfer))]
            }
            Workload::Set => vec![("add", one(&self.add)), ("read", one(&self.read_set))],
            Workload::Counter => {
                vec![("inc", several(vec![self.increment.clone(), read.clone()])), ("read", one(read))]
            }
            Workload::Queue => {
                let dequeue =
                    vec![self.read_queue.clone(), "-- if a value is left:".into(), self.take.clone()];
                vec![("enqueue", one(append)), ("dequeue", several(dequeue))]
            }
            Workload::Lock => vec![("acquire", one(&self.acquire)), ("release", one(&self.release))],
            Workload::Log | Workload::Watch => Vec::new(),
            Workload::ConditionalWrite => vec![
                ("read", one(&self.read_tagged)),
                ("create", one(&self.create)),
                ("write-if", one(&self.write_if)),
                ("delete", one(&self.delete)),
            ],
        }
    }
}
