//! Parses the items of a line, by the grammar in [`super::tokens`].

use super::item::{Item, Operation, Spelling, What};
use super::names::named;
use super::{Wrong, name, tokens};
use crate::json::{self, Scanner};
use tribunal_history::history::{Datum, Function};

/// A position in a line.
#[derive(Clone, Debug)]
pub(super) struct Cursor<'a> {
    text: &'a str,
    at: usize,
    /// Up to this byte columns and fields are counted.
    counted: usize,
    column: i64,
    field: i64,
    /// Inside a transaction, where values end at its brace, and may be lists.
    nested: bool,
    has_time_line: bool,
    /// Of the values of the current operation.
    spelling: Spelling,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self {
            text,
            at: 0,
            counted: 0,
            column: 0,
            field: 0,
            nested: false,
            has_time_line: tokens::has_time_line(text),
            spelling: Spelling::Bare,
        }
    }

    pub(super) fn at(&self) -> usize {
        self.at
    }

    pub(super) fn remaining(&self) -> &'a str {
        &self.text[self.at..]
    }

    pub(super) fn skip_to(&mut self, at: usize) {
        self.at = at;
    }

    pub(super) fn space(&mut self) {
        let rest = self.remaining();
        self.at += rest.len() - rest.trim_start().len();
    }

    /// Skips what stands between two operations.
    fn gap(&mut self) {
        self.at += tokens::gap(self.remaining(), self.has_time_line);
    }

    fn take(&mut self, text: &str) -> bool {
        let there = self.remaining().starts_with(text);
        self.at += if there { text.len() } else { 0 };
        there
    }

    pub(super) fn expect(&mut self, c: char, expected: &str) -> Result<(), Wrong> {
        self.space();
        if self.take(c.encode_utf8(&mut [0; 4])) { Ok(()) } else { Err(Wrong::new(self.at, expected)) }
    }

    /// The text before `stop`, or all the rest.
    pub(super) fn until(&mut self, stop: char) -> &'a str {
        let rest = self.remaining();
        let length = rest.find(stop).unwrap_or(rest.len());
        self.at += length;
        &rest[..length]
    }

    /// All the rest, trimmed. It must not be empty.
    pub(super) fn rest(&mut self, expected: &str) -> Result<String, Wrong> {
        self.space();
        match self.remaining().trim_end() {
            "" => Err(Wrong::new(self.at, expected)),
            rest => Ok(rest.into()),
        }
    }

    /// Entries with commas between them; `entry` reads one.
    pub(super) fn entries(
        &mut self,
        mut entry: impl FnMut(&mut Self) -> Result<(), Wrong>,
    ) -> Result<(), Wrong> {
        loop {
            self.space();
            entry(self)?;
            self.space();
            if self.remaining().is_empty() {
                return Ok(());
            }
            self.expect(',', "`,` or the end of the line")?;
        }
    }

    /// A JSON value: a text in quotes, or a list.
    pub(super) fn string(&mut self) -> Result<Datum, Wrong> {
        let mut scanner = Scanner::new(self.remaining());
        let wrong = |fault: json::Fault| Wrong::new(self.at + fault.at, fault.expected);
        scanner.token().map_err(wrong)?;
        let datum = json::datum(&self.remaining()[..scanner.at()]).map_err(wrong)?;
        self.at += scanner.at();
        Ok(datum)
    }

    /// Whether an item can end before this text.
    fn ends_item(&self, text: &str) -> bool {
        let (gap, next) = text.split_at(tokens::gap(text, self.has_time_line));
        next.is_empty()
            || gap.contains(char::is_whitespace)
            || !gap.is_empty() && (tokens::begins_item(next) || next.starts_with(['{', '}']))
    }

    /// A value, which ends with its item, or at `?`, `@` or one of `stops`; `None` if there is none.
    pub(super) fn value(&mut self, stops: &str) -> Result<Option<Datum>, Wrong> {
        let rest = self.remaining();
        if rest.starts_with('"') || self.nested && rest.starts_with(['[', '{']) {
            self.spelling = self.spelling.max(Spelling::Quoted);
            return self.string().map(Some);
        }

        let nested = self.nested;
        let ends =
            |c: char| c.is_whitespace() || matches!(c, '?' | '@') || nested && c == '}' || stops.contains(c);
        let (bare, after) = rest.split_at(tokens::bare_value(rest));
        let has_arrow = stops.contains('>') && ["->", "→"].iter().any(|arrow| after.starts_with(arrow));
        if after.starts_with(ends) || has_arrow || self.ends_item(after) {
            self.at += bare.len();
            return Ok((!bare.is_empty()).then(|| plain(bare)));
        }

        // A converted recording has intervals, and its values mean what they say.
        let (text, after) = rest.split_at(rest.find(ends).unwrap_or(rest.len()));
        if !after.starts_with("@[") || text.contains([',', ';', '=', '>']) {
            if let Some(start) = tokens::glued_operation(text) {
                return Err(Wrong::new(self.at + start, "a space before the operation"));
            }
            self.spelling = Spelling::Strange(self.at + bare.len());
        }
        self.at += text.len();
        Ok(Some(plain(text.strip_suffix([',', ';']).unwrap_or(text))))
    }

    /// The value after the parentheses: `R(x)1`, `R(x) 1`, `R(x) -> 1`.
    fn linked_value(&mut self, stops: &str) -> Result<Option<Datum>, Wrong> {
        let rest = self.remaining();
        let linked = rest.trim_start_matches(' ');
        let link = tokens::link(linked);
        let value = linked[link..].trim_start_matches(' ');
        let skipped = rest.len() - value.len();

        // After a space, `S` is the next operation.
        let is_next = tokens::begins_item(value) && skipped > link;
        let is_value = !is_next && (value.starts_with('"') || tokens::bare_value(value) > 0);
        let is_glued = link > 0 && skipped == link && !value.is_empty();
        if is_glued || is_value && (link > 0 || skipped == 1) {
            self.at += skipped;
        }
        self.value(stops)
    }

    /// The arrow before a second value.
    fn arrow(&mut self) -> bool {
        self.take(">") || !self.ends_item(self.remaining()) && (self.take("->") || self.take("→"))
    }

    /// Everything on the line from here on.
    pub(super) fn items(&mut self) -> Result<Vec<Item>, Wrong> {
        let mut items = Vec::new();
        loop {
            self.gap();
            if self.remaining().is_empty() || self.remaining().starts_with('#') {
                return Ok(items);
            }
            items.push(self.item()?);
        }
    }

    fn item(&mut self) -> Result<Item, Wrong> {
        let at = self.at;
        let passed = &self.text[self.counted..at];
        self.column += i64::try_from(passed.chars().count()).unwrap_or(i64::MAX);
        self.field += i64::try_from(passed.matches('\t').count()).unwrap_or(i64::MAX);
        self.counted = at;
        let (column, field) = (self.column, self.field);
        let what = self.what()?;
        let (mut unknown, mut aborted, mut interval) = (false, false, None);
        loop {
            if !unknown && self.take("?") {
                unknown = true;
            } else if matches!(what, What::Transaction(_)) && !aborted && self.take("!") {
                aborted = true;
            } else if interval.is_none() && self.take("@[") {
                interval = Some(self.interval()?);
            } else {
                break;
            }
        }
        if !self.ends_item(self.remaining()) && !tokens::begins_item(self.remaining()) {
            return Err(Wrong::new(self.at, "a space after the operation"));
        }
        if unknown && !matches!(what, What::Operation(_) | What::Transaction(_)) {
            return Err(Wrong::new(at, "no `?`, which belongs to operations"));
        }
        Ok(Item { what, at, column, field, unknown, aborted, interval })
    }

    /// `{W(x)a R(y)b}`
    fn transaction(&mut self) -> Result<What, Wrong> {
        let mut steps = Vec::new();
        self.nested = true;
        loop {
            self.gap();
            if self.take("}") {
                self.nested = false;
                return Ok(What::Transaction(steps));
            }
            let at = self.at;
            match self.what() {
                Ok(What::Operation(step))
                    if matches!(
                        step.function,
                        Function::Read | Function::Write | Function::Append | Function::Inc
                    ) =>
                {
                    steps.push(step);
                }
                _ => {
                    let expected =
                        "a step of the transaction, R(x)a, W(x)a, App(x)a or Inc(x)1, or its end, }";
                    return Err(Wrong::new(at, expected));
                }
            }
        }
    }

    fn what(&mut self) -> Result<What, Wrong> {
        if !self.nested && self.take("{") {
            return self.transaction();
        }
        let (start, rest) = (self.at, self.remaining());
        let word = tokens::head(rest);
        self.at += word.len();
        if !self.take("(") {
            return match word {
                "crash" => Ok(What::Crash),
                "S" => Ok(What::Operation(Operation::new(Function::Sync, false, Datum::text("S")))),
                "flush" => Ok(What::Operation(Operation::new(Function::Sync, false, Datum::Null))),
                _ => Err(unknown_operation(start)),
            };
        }
        if word == "WS" {
            let versions = self.until(')');
            self.expect(')', "`)` after the versions")?;
            let versions = versions.split([';', ',']).map(str::trim).filter(|version| !version.is_empty());
            return Ok(What::Applied(versions.map(Into::into).collect()));
        }

        let (word, process) = tokens::numbered(word);
        let (function, shared) = named(word.trim_end_matches('_')).ok_or_else(|| unknown_operation(start))?;
        self.spelling = Spelling::Bare;

        let operation = self.call(function, shared)?;
        let process = (!process.is_empty()).then_some(process);
        Ok(What::Operation(Operation { process, spelling: self.spelling, ..operation }))
    }

    /// Reads an operation from its opening parenthesis on.
    fn call(&mut self, function: Function, shared: bool) -> Result<Operation, Wrong> {
        let (start, rest) = (self.at, self.remaining());
        if rest.starts_with('"') {
            let operation = Operation::new(function, shared, self.string()?);
            if self.remaining().starts_with(',') && !function.is_sync() {
                return self.enclosed_values(operation);
            }
            self.expect(')', "`)` after the name")?;
            return self.arguments(operation);
        }

        let inside = &rest[..rest.find(['(', ')']).unwrap_or(rest.len())];
        self.at += inside.len();
        self.expect(')', "`)` after the name")?;

        // A key may have a comma or a colon in it, if its value follows or its result is unknown.
        let link = tokens::end_of_key(inside);
        let takes_value = !function.is_sync() && function != Function::Expire;
        let is_pending = function.returns_value() && self.remaining().starts_with('?');
        if let Some(link) = link.filter(|_| takes_value && !is_pending)
            && (tokens::begins_item(self.remaining()) && self.clone().value("").is_err()
                || self.clone().linked_value(">")?.is_none())
        {
            self.at = start + link;
            return self.enclosed_values(Operation::new(function, shared, name(inside[..link].trim())));
        }
        self.arguments(Operation::new(function, shared, name(inside.trim())))
    }

    /// Reads the values of `W(x,1)`, `W(x=1)` or `CAS(x,1,2)`, from the end of the key on.
    fn enclosed_values(&mut self, mut operation: Operation) -> Result<Operation, Wrong> {
        operation.value = Some(self.enclosed_value()?);
        if operation.function == Function::Cas {
            operation.new = Some(self.enclosed_value()?);
        }

        self.expect(')', "`)` after the value")?;
        self.result(operation)
    }

    fn enclosed_value(&mut self) -> Result<Datum, Wrong> {
        self.space();
        if !self.take(",") && !self.take(">") {
            self.at += tokens::link(self.remaining());
        }

        self.space();
        self.value(",>)")?.ok_or_else(|| Wrong::new(self.at, "a value, as in `W(x,1)`"))
    }

    /// Reads the part after the parentheses.
    fn arguments(&mut self, mut operation: Operation) -> Result<Operation, Wrong> {
        let function = operation.function;
        let answers = matches!(function, Function::Add | Function::Remove | Function::Contains);
        match function {
            Function::Sync | Function::Expire => return Ok(operation),
            Function::Acquire | Function::Release if tokens::begins_item(self.remaining()) => {}
            Function::Acquire | Function::Release => operation.returned = self.value(">")?,
            Function::Inc | Function::Echo => operation.value = self.value(">")?,
            Function::Cas => {
                let expected = "the old and the new value, `CAS(x)a>b`";
                operation.value = Some(self.linked_value(">")?.ok_or_else(|| Wrong::new(self.at, expected))?);
                if !self.arrow() {
                    return Err(Wrong::new(self.at, expected));
                }
                operation.new = Some(self.value(">")?.ok_or_else(|| Wrong::new(self.at, expected))?);
            }
            _ => operation.value = self.linked_value(if answers { ">" } else { "" })?,
        }
        self.result(operation)
    }

    /// Reads `>7` or `>true`, if the function has such a result.
    fn result(&mut self, mut operation: Operation) -> Result<Operation, Wrong> {
        if super::names::takes_result(operation.function) && self.arrow() {
            operation.returned = self.value("")?;
        }
        if super::names::takes_answer(operation.function) && self.arrow() {
            operation.answer = Some(match self.value("")? {
                Some(Datum::Bool(answer)) => answer,
                _ => return Err(Wrong::new(self.at, "the answer, `>true` or `>false`")),
            });
        }
        Ok(operation)
    }

    /// `3,9]`
    fn interval(&mut self) -> Result<(i64, Option<i64>), Wrong> {
        let start = self.time()?.ok_or_else(|| Wrong::new(self.at, "a start, `@[3,9]`"))?;
        self.expect(',', "`,` between start and end")?;
        let end = self.time()?;
        self.expect(']', "`]` after the interval")?;
        Ok((start, end))
    }

    fn time(&mut self) -> Result<Option<i64>, Wrong> {
        self.space();
        let rest = self.remaining();
        let digits = &rest[..rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len())];
        if digits.is_empty() {
            return if rest.starts_with(']') {
                Ok(None)
            } else {
                Err(Wrong::new(self.at, "a time of at least 0"))
            };
        }
        match digits.parse::<i64>() {
            Ok(time) if time < i64::MAX => {
                self.at += digits.len();
                Ok(Some(time))
            }
            _ => Err(Wrong::new(self.at, "a time of at most 2^63 - 2")),
        }
    }
}

fn unknown_operation(at: usize) -> Wrong {
    Wrong::new(at, "an operation such as W(x)1, R(x)1, Acq(L) or Rel(L)")
        .help("docs/recording.md lists the others under \"Textbook notation\"")
}

/// A value without quotes: numbers, true and false are typed, `NIL` is null, anything else is a text.
pub(super) fn plain(text: &str) -> Datum {
    match text {
        "NIL" => return Datum::Null,
        "true" => return Datum::Bool(true),
        "false" => return Datum::Bool(false),
        _ => {}
    }
    if text.starts_with(|c: char| c == '-' || c.is_ascii_digit()) {
        let mut scanner = Scanner::new(text);
        if scanner.token().is_ok()
            && scanner.at() == text.len()
            && let Ok(number) = json::datum(text)
        {
            return number;
        }
    }
    Datum::text(text)
}
