//! Lines that are not operations: headers, crashes, annotations, logs of replicas.

use super::super::parts::process;
use super::super::row::{Field, Found, Row};
use super::{Draft, Style};
use crate::error::FormatError;
use crate::header::{Header, OVERLAP, TICKS_PER_SECOND};
use crate::json::Token;
use tribunal_history::history::{Datum, EventKind, OpId, Value, units};
use tribunal_history::spec::SpecKind;

impl Draft<'_> {
    /// A crash, or an annotation.
    pub(super) fn beside(&mut self, row: &Row<'_>, found: &Found) -> Result<(), FormatError> {
        let kind = match row.get(Field::Event) {
            Token::Text("crash") => self.crash(row)?,
            // An annotation with only a text becomes that text. Any other is kept as written.
            Token::Text("annotation") => EventKind::Annotation(match row.string(Field::Text) {
                Ok(Some(text)) if row.is_plain_annotation() => text.into(),
                Ok(None) if !row.is_json() && !row.left.is_empty() => with_names(row, found).into(),
                _ => row.text.trim_ascii().into(),
            }),
            _ => return Err(row.wrong(Field::Event, "\"crash\" or \"annotation\"")),
        };
        let time = match self.style {
            Some(Style::Events) => {
                self.mark(row, true)?;
                Some(self.position - 1)
            }
            _ => self.time(row, Field::Time)?,
        };
        self.builder.push_event(kind, time);
        Ok(())
    }

    /// What crashes: every process, the named process, or everything that ran at a replica.
    fn crash(&mut self, row: &Row<'_>) -> Result<EventKind, FormatError> {
        if row.has(Field::Process) {
            return process(row, &mut self.builder).map(EventKind::ProcessCrash);
        }
        let named = if row.has(Field::Replica) { row.get(Field::Replica) } else { node(row) };
        if matches!(named, Token::Absent | Token::Null) {
            return Ok(EventKind::Crash);
        }
        let name = named.value(&mut self.builder).map_err(|fault| row.fault(Field::Event, fault))?;
        Ok(EventKind::ReplicaCrash(self.builder.replica(name)))
    }

    /// What a replica has applied.
    pub(super) fn log(&mut self, row: &Row<'_>) -> Result<(), FormatError> {
        if !row.has(Field::Replica) {
            return Err(row.missing(Field::Replica, "the replica whose log it is"));
        }
        let replica = row.value(Field::Replica, &mut self.builder)?;
        let replica = self.builder.replica(replica);
        let wrong = || row.wrong(Field::Log, "the ids of writes, [0,3]");
        let mut elements = row.get(Field::Log).array().ok_or_else(wrong)?;
        let mut writes = Vec::new();
        while let Some(token) = elements.element().map_err(|fault| row.fault(Field::Log, fault))? {
            let Token::Int(id) = token else { return Err(wrong()) };
            writes.push(OpId(u32::try_from(id).map_err(|_| wrong())?));
        }
        if row.bool(Field::Ahead)? == Some(true) {
            self.builder.push_log_ahead(replica, writes, row.line);
        } else {
            self.builder.push_log(replica, writes, row.line);
        }
        Ok(())
    }

    /// Reads a header, which describes the whole history.
    pub(super) fn header(&mut self, row: &Row<'_>, found: &Found) -> Result<(), FormatError> {
        if self.header.is_some() || !self.builder.is_empty() {
            let expected = "the header once, before the operations";
            return Err(row
                .wrong(Field::Tribunal, expected)
                .help("begin another history with {\"history\":NAME}"));
        }
        if !matches!(row.get(Field::Tribunal), Token::Int(1) | Token::Text("1") | Token::Raw("1.0")) {
            return Err(row.wrong(Field::Tribunal, "version 1 of the format, the only one there is"));
        }
        let mut header =
            Header { spec: row.string(Field::Spec)?.map(Into::into), is_recorded: true, ..Header::default() };
        if row.has(Field::Initial) {
            header.initial = Some(row.value(Field::Initial, &mut self.builder)?);
        }
        if let Some(capacity) = row.int(Field::Capacity)? {
            self.bound(&mut header, capacity).map_err(|expected| row.wrong(Field::Capacity, expected))?;
        }
        header.initial_of = self.by_key(row, Field::InitialOf)?;
        header.guards = self.by_key(row, Field::Guards)?;
        header.is_excerpt = row.bool(Field::Excerpt)? == Some(true);
        header.versions = match row.get(Field::Versions) {
            Token::Text("sparse") => {
                self.builder.let_versions_skip();
                true
            }
            Token::Text(_) => {
                return Err(row.wrong(Field::Versions, "true, or \"sparse\" where numbers are left out"));
            }
            Token::Raw(raw) if raw.starts_with('{') => {
                header.orders = self.orders(row)?;
                false
            }
            _ => row.bool(Field::Versions)? == Some(true),
        };
        let left = row.left.iter().map(|&(name, _)| found.called.name(name));
        header.is_of_rust_test = left.clone().any(|name| name == "rust");
        header.is_typed = header.is_of_rust_test && left.clone().any(|name| name == "typed");
        let is_undefined = header.is_typed && header.spec.as_deref() == Some(SpecKind::Custom.name());
        let field =
            |wanted: &str| row.left.iter().find(|field| found.called.name(field.0) == wanted)?.1.datum().ok();
        if let Some(run) = field("run") {
            self.builder.set_run(run);
        }
        let wrong = |value: Datum, expected: &str| {
            FormatError::new(self.source.name, row.line, 0, &value.to_string(), expected.to_owned())
        };
        match field(TICKS_PER_SECOND) {
            None | Some(Datum::Null) => {}
            Some(Datum::Int(0)) => self.builder.set_counts_events(),
            Some(Datum::Int(ticks)) if let Some(ticks) = units::of_ticks(ticks) => header.ticks = Some(ticks),
            Some(other) => return Err(wrong(other, "a power of ten or 0 for `ticks_per_second`")),
        }
        match field(OVERLAP) {
            None | Some(Datum::Null | Datum::Bool(false)) => {}
            Some(overlap) if self.followed.is_some() => {
                return Err(
                    wrong(overlap, "no `overlap` in a stream").help("it needs the whole history: run check")
                );
            }
            Some(Datum::Bool(true)) => header.has_overlap = true,
            Some(other) => return Err(wrong(other, "true or false for `overlap`")),
        }
        header.is_of_run = self.builder.is_of_run();
        self.header = Some(header);
        if is_undefined && self.source.options.spec.is_none() && !self.source.options.takes_any_call() {
            return Err(row.wrong(Field::Spec, "a data type that the program has"));
        }

        // These say how the history was recorded.
        let known = ["run", "rust", "typed", "test", "violation", "levels", TICKS_PER_SECOND, OVERLAP];
        left.filter(|name| !known.contains(name))
            .try_for_each(|name| self.ledger.column(&self.source, name, 1))
    }

    /// Gives a queue this capacity, which is stored as its initial value.
    ///
    /// # Errors
    /// What else the header should say.
    fn bound(&mut self, header: &mut Header, capacity: i64) -> Result<(), &'static str> {
        let kind = header.spec.as_deref().unwrap_or(SpecKind::Queue.name());
        if ![SpecKind::Queue, SpecKind::BoundedQueue, SpecKind::Deque]
            .iter()
            .any(|known| known.name() == kind)
        {
            return Err("no capacity with this data type: a queue has one");
        }
        if kind != SpecKind::Deque.name() {
            header.spec = Some(SpecKind::BoundedQueue.name().into());
        }
        let first = header.initial.and_then(|value| self.builder.values().get(value));
        header.initial = Some(match first {
            None | Some(Datum::Null) => self.builder.int(capacity),
            Some(values) => {
                let members = vec![("capacity".into(), Datum::Int(capacity)), ("values".into(), values)];
                self.builder.datum(&Datum::map(members))
            }
        });
        Ok(())
    }

    /// For each key the operations that made its versions, in the order in which the store installed them.
    fn orders(&self, row: &Row<'_>) -> Result<Vec<(String, Vec<OpId>)>, FormatError> {
        let wrong = || {
            row.wrong(Field::Versions, "for each key the ids of the operations that wrote it, {\"x\":[0,3]}")
        };
        let mut orders = Vec::new();
        let mut members = row.get(Field::Versions).object().ok_or_else(wrong)?;
        while let Some((key, token)) = members.member().map_err(|fault| row.fault(Field::Versions, fault))? {
            let mut ids = token.array().ok_or_else(wrong)?;
            let mut order = Vec::new();
            while let Some(token) = ids.element().map_err(|fault| row.fault(Field::Versions, fault))? {
                let Token::Int(id) = token else { return Err(wrong()) };
                order.push(OpId(u32::try_from(id).map_err(|_| wrong())?));
            }
            orders.push((key.into_owned(), order));
        }
        Ok(orders)
    }

    /// An object whose members' names are keys.
    fn by_key(&mut self, row: &Row<'_>, field: Field) -> Result<Vec<(String, Value)>, FormatError> {
        let mut pairs = Vec::new();
        if !row.has(field) {
            return Ok(pairs);
        }
        let mut members =
            row.get(field).object().ok_or_else(|| row.wrong(field, "an object with a member a key"))?;
        let fault = |fault| row.fault(field, fault);
        while let Some((key, token)) = members.member().map_err(fault)? {
            pairs.push((key.into_owned(), token.value(&mut self.builder).map_err(fault)?));
        }
        Ok(pairs)
    }
}

/// The node that a crash names. On an operation, such a member is only a remark.
fn node<'a>(row: &Row<'a>) -> Token<'a> {
    let mut members = Token::Raw(row.text.trim_ascii()).object();
    while let Some((name, token)) = members.as_mut().and_then(|members| members.member().ok().flatten()) {
        if matches!(&*name, "node" | "host" | "server") {
            return token;
        }
    }
    Token::Absent
}

/// The annotation of a table's row in JSON, because its cells mean nothing without the names of their
/// columns.
fn with_names(row: &Row<'_>, found: &Found) -> String {
    let mut object = String::from(r#"{"event":"annotation""#);
    for &(name, cell) in &row.left {
        if let Ok(value) = cell.datum()
            && value != Datum::Null
        {
            object += &format!(",{}:{value}", Datum::text(found.called.name(name)));
        }
    }
    object + "}"
}
