//! Reads the subset of SQL whose meaning is known. A statement must fit to its last word, or else it is [`Statement::Other`].

use super::{Aggregate, Change, Column, Conflict, Expression, Filter, Statement, Table, Test};

/// The meaning of a statement about this table. It is in lower case, and has no comments.
pub(crate) fn parse(sql: &str, table: Option<&Table>) -> Statement {
    let tokens = tokens(sql);
    let mut parser = Parser { rest: &tokens, table };
    parser.statement().filter(|_| parser.rest.is_empty()).unwrap_or(Statement::Other)
}

/// Names, numbers and signs. Quotes around names are dropped.
fn tokens(mut sql: &str) -> Vec<&str> {
    let is_of_name = |c: char| c.is_alphanumeric() || c == '_' || c == '.';
    let mut tokens = Vec::new();
    loop {
        sql = sql.trim_start_matches(|c: char| c.is_whitespace() || c == '"' || c == '`');
        let Some(first) = sql.chars().next() else { return tokens };

        let length = match sql.as_bytes() {
            _ if is_of_name(first) => sql.find(|c| !is_of_name(c)).unwrap_or(sql.len()),
            [b'<' | b'>' | b'!', b'=', ..] | [b'<', b'>', ..] => 2,
            _ => first.len_utf8(),
        };
        let (token, rest) = sql.split_at(length);
        tokens.push(token);
        sql = rest;
    }
}

/// What a unique constraint with these tokens is about.
fn constrained(table: &Table, tokens: &[&str]) -> Column {
    let has_value = table.columns.last().is_some_and(|value| tokens.contains(&value.as_str()));
    if has_value { Column::Value } else { Column::Key }
}

struct Parser<'a> {
    rest: &'a [&'a str],
    table: Option<&'a Table>,
}

impl<'a> Parser<'a> {
    fn statement(&mut self) -> Option<Statement> {
        match self.next()? {
            // `BEGIN NOT ATOMIC` is a block of statements.
            "begin" if !self.eat(&["not", "atomic"]) => Some(self.begin()),
            "start" => self.expect(&["transaction"]).map(|()| self.begin()),
            "commit" | "end" => Some(self.ending(Statement::Commit)),
            "rollback" | "abort" => self.rollback(),
            "savepoint" => Some(Statement::Savepoint(self.next()?.into())),
            "release" => Some(Statement::Release(self.savepoint()?)),
            "set" if !self.rest.iter().any(|word| word.ends_with("autocommit")) => {
                Some(self.skip_rest(Statement::Setting))
            }
            "pragma" | "show" => Some(self.skip_rest(Statement::Setting)),
            "analyze" | "vacuum" | "checkpoint" | "drop" => Some(self.skip_rest(Statement::Maintenance)),
            "create" => self.create(),
            "select" => self.select(),
            "insert" => self.insert(Conflict::Fail),
            "replace" => self.insert(Conflict::Overwrite),
            "update" => self.update(),
            "delete" => {
                self.expect(&["from"])?;
                self.table()?;
                Some(Statement::Change(Change {
                    filter: self.filter()?,
                    removes: true,
                    destination: None,
                    value: None,
                }))
            }
            _ => None,
        }
    }

    fn begin(&mut self) -> Statement {
        let is_bare = matches!(self.rest, [] | ["transaction" | "work"]);
        self.skip_rest(Statement::Begin { is_bare })
    }

    fn ending(&mut self, statement: Statement) -> Statement {
        _ = self.eat(&["transaction"]) || self.eat(&["work"]);
        statement
    }

    fn rollback(&mut self) -> Option<Statement> {
        let whole = self.ending(Statement::Rollback);
        if self.eat(&["to"]) { self.savepoint().map(Statement::RollbackTo) } else { Some(whole) }
    }

    fn savepoint(&mut self) -> Option<String> {
        self.eat(&["savepoint"]);
        self.next().map(String::from)
    }

    fn create(&mut self) -> Option<Statement> {
        let is_unique = self.eat(&["unique"]);
        if self.eat(&["index"]) {
            let unique = self.table.filter(|_| is_unique).map(|table| constrained(table, self.rest));
            return Some(self.skip_rest(Statement::CreateIndex { unique }));
        }

        self.expect(&["table"])?;
        let name = self.next()?.into();
        self.expect(&["("])?;
        let definitions = self.definitions()?;

        let constraints = ["primary", "unique", "key", "index", "constraint", "check", "foreign"];
        let names = definitions.iter().filter_map(|definition| definition.first()).enumerate();
        let names = names.filter(|(place, word)| *place == 0 || !constraints.contains(word));
        let columns = names.map(|(_, &word)| word.into()).collect();

        let mut table =
            Table { name, columns, is_unique: false, has_unique_values: false, has_conditions: false };
        for definition in definitions {
            if definition.contains(&"primary") || definition.contains(&"unique") {
                table.make_unique(constrained(&table, definition));
            }
            table.has_conditions |= definition.contains(&"check") || definition.contains(&"references");
        }
        (table.columns.len() > 1).then(|| self.skip_rest(Statement::CreateTable(table)))
    }

    /// The columns and constraints of a table, each as its tokens.
    fn definitions(&mut self) -> Option<Vec<&'a [&'a str]>> {
        let mut definitions = Vec::new();
        let mut start = self.rest;
        let mut depth = 1;
        while depth > 0 {
            let token = self.next()?;
            depth += i32::from(token == "(") - i32::from(token == ")");
            if depth == 0 || depth == 1 && token == "," {
                definitions.push(&start[..start.len() - self.rest.len() - 1]);
                start = self.rest;
            }
        }
        Some(definitions)
    }

    fn select(&mut self) -> Option<Statement> {
        if self.eat(&["count", "(", "*", ")"]) {
            return self.source().map(Statement::Count);
        }
        for (name, function) in [("sum", Aggregate::Sum), ("min", Aggregate::Min), ("max", Aggregate::Max)] {
            if self.eat(&[name, "("]) {
                let column = self.column()?;
                self.expect(&[")"])?;
                return Some(Statement::Aggregate { function, column, filter: self.source()? });
            }
        }

        let columns = if self.eat(&["*"]) {
            (0..self.table?.columns.len()).map(|place| self.kind(place)).collect()
        } else {
            self.list(Self::column)?
        };
        let filter = self.source()?;
        // Each row must tell its key.
        (columns.contains(&Column::Key) || filter.point().is_some())
            .then_some(Statement::Select { columns, filter })
    }

    /// All of a `SELECT` after its columns. Its order and its locks do not change which rows are right.
    fn source(&mut self) -> Option<Filter> {
        self.expect(&["from"])?;
        self.table()?;
        let filter = self.filter()?;

        if self.eat(&["order", "by"]) {
            self.list(|parser| parser.column().map(|_| parser.eat(&["asc"]) || parser.eat(&["desc"])))?;
        }
        let locks: [&[&str]; 5] = [
            &["for", "update"],
            &["for", "share"],
            &["for", "no", "key", "update"],
            &["for", "key", "share"],
            &["lock", "in", "share", "mode"],
        ];
        if locks.iter().any(|lock| self.eat(lock)) {
            self.eat(&["nowait"]);
        }
        Some(filter)
    }

    fn insert(&mut self, mut conflict: Conflict) -> Option<Statement> {
        if self.eat(&["ignore"]) || self.eat(&["or", "ignore"]) {
            conflict = Conflict::Ignore;
        } else if self.eat(&["or", "replace"]) {
            conflict = Conflict::Overwrite;
        }
        self.expect(&["into"])?;
        self.table()?;

        let all: Vec<usize> = (0..self.table?.columns.len()).collect();
        let places = if self.rest.first() == Some(&"(") { self.tuple(Self::place)? } else { all.clone() };
        if places.len() != all.len() || !all.iter().all(|place| places.contains(place)) {
            return None;
        }

        if conflict == Conflict::Fail && self.eat(&["select"]) {
            let expressions = self.list(Self::expression)?;
            let (destination, value) = self.row(&places, &expressions)?;
            let filter = self.source()?;
            return Some(Statement::Change(Change {
                filter,
                removes: false,
                destination: Some(destination?),
                value,
            }));
        }

        self.expect(&["values"])?;
        let rows = self.list(|parser| {
            let expressions = parser.tuple(Self::expression)?;
            match parser.row(&places, &expressions)? {
                (Some(key), Some(Expression::Constant(value))) => Some((key, value)),
                _ => None,
            }
        })?;
        if self.eat(&["on"]) {
            conflict = self.on_conflict(&rows)?;
        }
        Some(Statement::Insert { rows, conflict })
    }

    fn on_conflict(&mut self, rows: &[(i64, i64)]) -> Option<Conflict> {
        if !self.eat(&["duplicate", "key", "update"]) {
            self.expect(&["conflict"])?;
            if self.rest.first() == Some(&"(") && self.tuple(Self::column)?.contains(&Column::Value) {
                return None;
            }
            if self.eat(&["do", "nothing"]) {
                return Some(Conflict::Ignore);
            }
            self.expect(&["do", "update", "set"])?;
        }

        // The row must get the value that it would have been inserted with.
        let column = self.table?.columns.last()?;
        self.expect(&[column, "="])?;
        let is_same = self.eat(&[&format!("excluded.{column}")])
            || self.eat(&["values", "(", column, ")"])
            || self.number().is_some_and(|value| rows.iter().all(|row| row.1 == value));
        is_same.then_some(Conflict::Overwrite)
    }

    fn update(&mut self) -> Option<Statement> {
        self.table()?;
        self.expect(&["set"])?;
        let assignments = self.list(|parser| {
            let place = parser.place()?;
            parser.expect(&["="])?;
            Some((place, parser.expression()?))
        })?;

        let (places, expressions): (Vec<usize>, Vec<Expression>) = assignments.into_iter().unzip();
        let (destination, value) = self.row(&places, &expressions)?;
        let value = Some(value.unwrap_or(Expression::Plus(0)));
        Some(Statement::Change(Change {
            filter: self.filter()?,
            removes: destination.is_some(),
            destination,
            value,
        }))
    }

    /// The key and the value that these columns get. Either all copies of the key get one number, or none is named.
    fn row(&self, places: &[usize], expressions: &[Expression]) -> Option<(Option<i64>, Option<Expression>)> {
        let given = |place| {
            places.iter().rposition(|&named| named == place).and_then(|at| expressions.get(at).copied())
        };
        let last = self.table?.columns.len() - 1;
        if places.len() != expressions.len() || (1..last).any(|place| given(place) != given(0)) {
            return None;
        }

        match given(0) {
            Some(Expression::Constant(key)) => Some((Some(key), given(last))),
            Some(Expression::Plus(_)) => None,
            None => Some((None, given(last))),
        }
    }

    fn expression(&mut self) -> Option<Expression> {
        if let Some(number) = self.number() {
            return Some(Expression::Constant(number));
        }
        if self.column()? != Column::Value {
            return None;
        }
        let has_amount = self.eat(&["+"]) || self.rest.first() == Some(&"-");
        Some(Expression::Plus(if has_amount { self.number()? } else { 0 }))
    }

    fn filter(&mut self) -> Option<Filter> {
        let mut filter = Filter::default();
        let mut word = "where";
        while self.eat(&[word]) {
            let tests = if self.column()? == Column::Key { &mut filter.key } else { &mut filter.value };
            match self.next()? {
                "between" => {
                    tests.push(Test::Compare(">=", self.number()?));
                    self.expect(&["and"])?;
                    tests.push(Test::Compare("<=", self.number()?));
                }
                "in" => tests.push(Test::In(self.tuple(Self::number)?)),
                "%" => {
                    let modulus = self.number().filter(|&modulus| modulus > 0)?;
                    self.expect(&["="])?;
                    tests.push(Test::Modulo(modulus, self.number()?));
                }
                "<>" => tests.push(Test::Compare("!=", self.number()?)),
                sign => {
                    let sign = ["=", "!=", "<", "<=", ">", ">="].into_iter().find(|known| *known == sign)?;
                    tests.push(Test::Compare(sign, self.number()?));
                }
            }
            word = "and";
        }
        Some(filter)
    }

    fn table(&mut self) -> Option<()> {
        self.expect(&[&self.table?.name])
    }

    /// The place of a column in the table.
    fn place(&mut self) -> Option<usize> {
        let Table { name: table, columns, .. } = self.table?;
        let name = self.next()?;
        let name = name.strip_prefix(table).and_then(|rest| rest.strip_prefix('.')).unwrap_or(name);
        columns.iter().position(|column| column == name)
    }

    fn column(&mut self) -> Option<Column> {
        self.place().map(|place| self.kind(place))
    }

    fn kind(&self, place: usize) -> Column {
        if self.table.is_some_and(|table| place + 1 == table.columns.len()) {
            Column::Value
        } else {
            Column::Key
        }
    }

    /// It takes nothing unless there is one.
    fn number(&mut self) -> Option<i64> {
        let (sign, digits, rest) = match self.rest {
            ["-", digits, rest @ ..] => (-1, digits, rest),
            [digits, rest @ ..] => (1, digits, rest),
            [] => return None,
        };
        let number: i64 = digits.parse().ok()?;
        self.rest = rest;
        Some(sign * number)
    }

    fn list<T>(&mut self, item: impl Fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(&[","]) {
            items.push(item(self)?);
        }
        Some(items)
    }

    fn tuple<T>(&mut self, item: impl Fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        self.expect(&["("])?;
        let items = self.list(item)?;
        self.expect(&[")"]).map(|()| items)
    }

    fn next(&mut self) -> Option<&'a str> {
        let (first, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(first)
    }

    /// Takes these tokens if they come next.
    fn eat(&mut self, tokens: &[&str]) -> bool {
        let fits = self.rest.get(..tokens.len()).is_some_and(|next| next == tokens);
        if fits {
            self.rest = &self.rest[tokens.len()..];
        }
        fits
    }

    fn expect(&mut self, tokens: &[&str]) -> Option<()> {
        self.eat(tokens).then_some(())
    }

    fn skip_rest(&mut self, statement: Statement) -> Statement {
        self.rest = &[];
        statement
    }
}
