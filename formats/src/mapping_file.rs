//! Reads a mapping from TOML. Every error has the position of the entry that is wrong.

use crate::error::{ErrorKind, FormatError, shorten};
use crate::json;
use crate::mapping::{
    COMBINABLE, COMBINE, DURATION, DayOrder, ERROR, Effect, Mapping, Meaning, Pattern, Place, REQUEST, Rule,
    TXN, Test, Unconfirmed, Versions, is_built_in, is_function,
};
use crate::names::Member;
use std::collections::BTreeSet;
use toml::Spanned;
use toml::de::{DeTable, DeValue};
use tribunal_history::history::Datum;
use tribunal_history::history::units::UNITS;
use tribunal_history::spec::SpecKind;

type Item<'a> = Spanned<DeValue<'a>>;

/// The roles of fields that are not stored with an operation under their own name.
const ROLES: [&str; 6] = [DURATION, TXN, REQUEST, ERROR, "expected_version", "new_version"];

const KEYS: &str = "fields, functions, ignore, rules, each, columns, pattern, spec, guards, keyed, zeros, absent, truncated, overlap, abandoned, units, quoted_numbers, write_version, versions or infer";
const EFFECTS: &str = "outcome, ok, result, take, f, type, fields, each, spec or drop";

impl Mapping {
    /// Reads a mapping: a TOML document with a `[read]` table, or the entries of that table by themselves. `file` appears in errors.
    ///
    /// # Errors
    /// If the text is not TOML, or not a mapping. The error has the line and the column.
    pub fn from_toml(text: &str, file: &str) -> Result<Self, FormatError> {
        parse(text, file)
    }

    /// Makes sure that the names which no built-in data type has are known in another way.
    pub(crate) fn confirm(&self, is_known: impl Fn(&str) -> bool) -> Result<(), FormatError> {
        let Some(unknown) = self.unconfirmed.iter().find(|one| !is_known(&one.name)) else { return Ok(()) };
        let Unconfirmed { file, found, expected, remedies, .. } = unknown.clone();
        let error = FormatError::new(&file, 0, 0, "", expected).kind(ErrorKind::Mapping).remedied(remedies);
        Err(FormatError { found, ..error })
    }
}

/// A report puts the name of the history before the position of an error, so that of the mapping goes into its text.
fn unconfirmed(name: &str, error: FormatError) -> Unconfirmed {
    let remedies = error.remedies();
    let FormatError { file, line, column, found, expected, .. } = error;
    let found = format!("{found} in the mapping at {file}:{line}:{column}");
    Unconfirmed { name: name.into(), file, found, expected, remedies }
}

fn parse(text: &str, file: &str) -> Result<Mapping, FormatError> {
    let mut parser = Parser { text, file, mapping: Mapping::default() };
    let document = DeTable::parse(text).map_err(|error| {
        let at = error.span().map_or(0, |span| span.start);
        parser.error(at, "text that is not TOML", error.message().trim_end())
    })?;

    let document = document.get_ref();
    let read = document.iter().find(|(key, _)| key.get_ref() == "read");
    // Beside [read] there may be the tables of commands, but an entry of a mapping would be lost there.
    let is_entry = |key: &str| KEYS.split([',', ' ']).any(|entry| entry == key);
    if let Some((key, _)) = document.iter().find(|(key, _)| read.is_some() && is_entry(key.get_ref())) {
        let name = key.get_ref();
        return Err(parser.error(
            key.span().start,
            &format!("`{name}` beside [read]"),
            &format!("`read.{name}`"),
        ));
    }

    let table = read.map_or(Ok(document), |(_, item)| parser.table(item))?;
    for (key, item) in table {
        parser.entry(key.get_ref(), key.span().start, item)?;
    }
    // Not every format has a member of that name.
    if parser.mapping.versions.is_some() && parser.mapping.paths(Member::Version).is_empty() {
        parser.mapping.add_field(Member::Version.name(), Member::Version.name());
    }
    Ok(parser.mapping)
}

struct Parser<'a> {
    text: &'a str,
    file: &'a str,
    mapping: Mapping,
}

impl Parser<'_> {
    fn entry(&mut self, key: &str, at: usize, item: &Item<'_>) -> Result<(), FormatError> {
        match key {
            "fields" => {
                self.mapping.fields = self.places(item)?;
            }
            "functions" => {
                for (recorded, meant) in self.table(item)? {
                    let meant = self.function(meant)?;
                    self.mapping.functions.insert((&**recorded.get_ref()).into(), meant);
                }
            }
            "guards" => {
                for (key, lock) in self.table(item)? {
                    let lock = self.string(lock)?;
                    self.mapping.guards.insert(key.get_ref().to_string(), lock.into());
                }
            }
            "ignore" => self.mapping.ignore = self.paths(item)?,
            "rules" => {
                let rules = item.get_ref().as_array().ok_or_else(|| self.wrong(item, "a list of rules"))?;
                for rule in rules {
                    let rule = self.rule(rule)?;
                    self.mapping.rules.push(rule);
                }
            }
            "spec" => self.mapping.spec = Some(self.spec(item)?.into()),
            "each" => self.mapping.each = Some(self.path(item)?),
            "zeros" => self.mapping.zeros = Some(self.bool(item)?),
            "absent" => {
                self.mapping.absent_is_none = Some(self.word(item, &["none", "unrecorded"])? == "none");
            }
            "truncated" => self.mapping.truncated = Some(self.bool(item)?),
            "overlap" => self.mapping.overlap = self.bool(item)?,
            "abandoned" => self.mapping.abandoned = self.bool(item)?,
            "columns" => self.mapping.columns = self.columns(item)?,
            "pattern" => self.mapping.patterns = self.patterns(item)?,
            "units" => self.units(item)?,
            "keyed" => self.mapping.keyed = Some(self.bool(item)?),
            "quoted_numbers" => self.mapping.quoted_numbers = Some(self.bool(item)?),
            "write_version" => {
                self.mapping.expects_version = Some(self.word(item, &["expected", "new"])? == "expected");
            }
            "versions" => {
                self.mapping.versions = Some(match (item.get_ref().as_bool(), item.get_ref().as_str()) {
                    (Some(true), _) => Versions::Consecutive,
                    (_, Some("sparse")) => Versions::Sparse,
                    _ => return Err(self.wrong(item, "true, or \"sparse\" where numbers are left out")),
                });
            }
            "infer" => self.mapping.is_complete = !self.bool(item)?,
            _ => return Err(self.error(at, &format!("`{}`", shorten(key)), KEYS)),
        }

        if !self.mapping.columns.is_empty() && !self.mapping.patterns.is_empty() {
            return Err(self.error(at, "both `columns` and `pattern`", "one of them"));
        }
        Ok(())
    }

    /// One regular expression, or a list of them.
    fn patterns(&self, item: &Item<'_>) -> Result<Vec<Pattern>, FormatError> {
        match item.get_ref().as_array() {
            Some(items) if !items.is_empty() => items.iter().map(|item| self.pattern(item)).collect(),
            _ => Ok(vec![self.pattern(item)?]),
        }
    }

    fn pattern(&self, item: &Item<'_>) -> Result<Pattern, FormatError> {
        Pattern::new(self.string(item)?)
            .map_err(|fault| self.wrong(item, "a regular expression with named groups").help(fault))
    }

    fn columns(&self, item: &Item<'_>) -> Result<Vec<Box<str>>, FormatError> {
        let names = self.paths(item)?;
        if names.len() < 2 || BTreeSet::from_iter(&names).len() < names.len() {
            return Err(self.wrong(item, "a list with a different name for each column"));
        }
        Ok(names)
    }

    fn spec(&mut self, item: &Item<'_>) -> Result<Box<str>, FormatError> {
        let name = self.string(item)?;
        if SpecKind::from_name(name).is_none() {
            let error = self.wrong(item, "a data type that `tribunal specs` lists");
            self.mapping.unconfirmed.push(unconfirmed(name, error));
        }
        Ok(name.into())
    }

    fn places(&mut self, item: &Item<'_>) -> Result<Vec<Place>, FormatError> {
        let mut places = Mapping::default();
        for (role, paths) in self.table(item)? {
            if paths.get_ref().is_table() {
                places.fields.push(self.combined(role.get_ref(), paths)?);
                continue;
            }
            let paths = self.field(role.get_ref(), role.span().start, paths)?;
            paths.iter().for_each(|path| places.add_field(role.get_ref(), path));
        }
        Ok(places.fields)
    }

    /// A standard field that consists of several.
    fn combined(&self, role: &str, item: &Item<'_>) -> Result<Place, FormatError> {
        let Some(member) = Member::from_name(role).filter(|member| COMBINABLE.contains(member)) else {
            let combinable = COMBINABLE.map(Member::name).join(", ");
            return Err(self
                .wrong(item, "a path, or a list of paths")
                .help(format!("`{COMBINE}` is for {combinable}; a key or a lock combines a plain list")));
        };
        let paths = match only_entry(item) {
            Some((COMBINE, paths)) => self.paths(paths)?,
            _ => Vec::new(),
        };
        if paths.len() < 2 || BTreeSet::from_iter(&paths).len() < paths.len() {
            return Err(self.wrong(item, "two or more different paths, as in { combine = [\"a\", \"b\"] }"));
        }
        Ok(Place::combined(member, paths))
    }

    /// The paths of a standard field.
    fn field(&mut self, role: &str, at: usize, item: &Item<'_>) -> Result<Vec<Box<str>>, FormatError> {
        let is_standard =
            Member::from_name(role).is_some_and(Member::is_of_operation) || ROLES.contains(&role);
        if !is_standard && (Member::called(role).is_some() || !is_built_in(role)) {
            let standard = Member::ALL.iter().filter(|member| member.is_of_operation());
            let names: Vec<&str> = standard.map(|member| member.name()).chain(ROLES).collect();
            let expected =
                format!("a standard field ({}), or an argument of the data type", names.join(", "));
            let error = self.error(at, &format!("`{}`", shorten(role)), &expected);
            let error = error.help("the standard name comes first: process = \"client\"");
            self.mapping.unconfirmed.push(unconfirmed(role, error));
        }

        let paths = self.paths(item)?;
        if paths.is_empty() {
            return Err(self.wrong(item, "the name of a field"));
        }
        Ok(paths)
    }

    fn function(&mut self, item: &Item<'_>) -> Result<Box<str>, FormatError> {
        let name = self.string(item)?;
        if !is_function(name) {
            let error = self.wrong(item, "a function of a data type; see `tribunal specs`");
            let error = error.help("the recorded name comes first: LPUSH = \"enqueue\"");
            self.mapping.unconfirmed.push(unconfirmed(name, error));
        }
        Ok(name.into())
    }

    fn units(&mut self, item: &Item<'_>) -> Result<(), FormatError> {
        for (key, item) in self.table(item)? {
            match &**key.get_ref() {
                "start" => self.mapping.units.start = self.unit(item)?,
                "end" => self.mapping.units.end = self.unit(item)?,
                DURATION => self.mapping.units.duration = self.unit(item)?,
                "dates" => {
                    let name = self.word(item, &DayOrder::ALL.map(DayOrder::name))?;
                    self.mapping.units.dates = DayOrder::ALL.into_iter().find(|order| order.name() == name);
                }
                "midnight" => self.mapping.units.midnight = Some(self.bool(item)?),
                other => {
                    let found = format!("`{}`", shorten(other));
                    return Err(self.error(
                        key.span().start,
                        &found,
                        "start, end, duration, dates or midnight",
                    ));
                }
            }
        }
        Ok(())
    }

    fn unit(&self, item: &Item<'_>) -> Result<Option<i64>, FormatError> {
        let name = self.word(item, &UNITS.map(|unit| unit.0))?;
        Ok(UNITS.iter().find(|unit| unit.0 == name).map(|unit| unit.1))
    }

    fn rule(&mut self, rule: &Item<'_>) -> Result<Rule, FormatError> {
        let (mut when, mut then) = (Vec::new(), Effect::default());
        for (key, item) in self.table(rule)? {
            match &**key.get_ref() {
                "when" => self.conditions("", item, &mut when)?,
                "f" => then.f = Some(self.function(item)?),
                "type" => then.event = Some(self.word(item, &["invoke", "ok", "fail", "info"])?),
                "outcome" => then.outcome = Some(self.word(item, &["ok", "fail", "info"])?),
                "ok" => then.ok = Some(self.bool(item)?),
                "take" => self.take(item, &mut then)?,
                "fields" => then.fields = self.places(item)?,
                "each" => then.each = Some(self.path(item)?),
                "spec" => then.spec = Some(self.spec(item)?),
                "drop" => then.drop = self.bool(item)?,
                "result" => {
                    let name = self.word(item, &Meaning::ALL.map(Meaning::name))?;
                    then.result = Meaning::ALL.into_iter().find(|meaning| meaning.name() == name);
                }
                other => {
                    let found = format!("`{}`", shorten(other));
                    return Err(self.error(key.span().start, &found, &format!("when, {EFFECTS}")));
                }
            }
        }

        let at = rule.span().start;
        if when.is_empty() {
            return Err(self.error(at, "a rule without a condition", "one such as when = { status = 503 }"));
        }
        if then == Effect::default() {
            return Err(self.error(at, "a rule that says nothing", EFFECTS));
        }
        if then.fields.iter().any(|place| *place.role == *REQUEST) {
            let error = self.error(at, "`request` in a rule", "it in the `fields` of all records");
            self.mapping.unconfirmed.push(unconfirmed(REQUEST, error));
        }
        Ok(Rule { when, then })
    }

    /// A path, or the columns of rows with an optional path.
    fn take(&self, item: &Item<'_>, then: &mut Effect) -> Result<(), FormatError> {
        const ROWS: &str = "a path, or columns such as { key = \"id\", value = \"balance\" }";
        let Some(table) = item.get_ref().as_table() else {
            then.take = Some(self.string(item)?.into());
            return Ok(());
        };

        let (mut key, mut value) = (None, None);
        for (name, path) in table {
            let place = match &**name.get_ref() {
                "path" => &mut then.take,
                "key" => &mut key,
                "value" => &mut value,
                other => {
                    return Err(self.error(
                        name.span().start,
                        &format!("`{}`", shorten(other)),
                        "key, value or path",
                    ));
                }
            };
            *place = Some(self.path(path)?);
        }
        then.columns = Some(key.zip(value).ok_or_else(|| self.wrong(item, ROWS))?.into());
        Ok(())
    }

    /// The conditions in a table. A table that is no test holds conditions on the fields of an object.
    fn conditions(
        &self,
        parent: &str,
        item: &Item<'_>,
        when: &mut Vec<(Box<str>, Test)>,
    ) -> Result<(), FormatError> {
        for (name, item) in self.table(item)? {
            let path = format!("{parent}{}", name.get_ref());
            match self.test(item)? {
                Some(test) => when.push((path.into(), test)),
                None => self.conditions(&format!("{path}."), item, when)?,
            }
        }
        Ok(())
    }

    fn test(&self, item: &Item<'_>) -> Result<Option<Test>, FormatError> {
        Ok(Some(match (item.get_ref(), only_entry(item)) {
            (_, Some(("contains", part))) => Test::Contains(self.string(part)?.into()),
            (_, Some(("present", wanted))) => Test::Present(self.bool(wanted)?),
            (_, Some(("not", values))) => match self.test(values)? {
                Some(Test::OneOf(values)) => Test::NoneOf(values),
                _ => return Err(self.wrong(values, "a value, or a list of values")),
            },
            (_, Some(("json", _))) => Test::is(self.value(item)?),
            (DeValue::Table(table), _) if !table.is_empty() => return Ok(None),
            (DeValue::Array(items), _) if !items.is_empty() => {
                Test::OneOf(items.iter().map(|item| self.value(item)).collect::<Result<BTreeSet<_>, _>>()?)
            }
            _ => Test::is(self.value(item)?),
        }))
    }

    fn value(&self, item: &Item<'_>) -> Result<Datum, FormatError> {
        let value = match (item.get_ref(), only_entry(item)) {
            (DeValue::String(text), _) => Some(Datum::text(text)),
            (DeValue::Boolean(bool), _) => Some(Datum::Bool(*bool)),
            (DeValue::Integer(int), _) => i64::from_str_radix(int.as_str(), int.radix()).ok().map(Datum::Int),
            (DeValue::Float(float), _) => {
                float.as_str().parse().ok().filter(|float: &f64| float.is_finite()).map(Datum::Float)
            }
            (_, Some(("json", text))) => {
                let text = self.string(text)?;
                serde_json::from_str::<serde::de::IgnoredAny>(text).ok().and_then(|_| json::datum(text).ok())
            }
            _ => None,
        };
        value.ok_or_else(|| {
            self.wrong(item, "a string, a number, true, false, or any JSON as { json = \"null\" }")
        })
    }

    /// One path, or a list of them.
    fn paths(&self, item: &Item<'_>) -> Result<Vec<Box<str>>, FormatError> {
        match item.get_ref().as_array() {
            Some(items) => items.iter().map(|item| self.path(item)).collect(),
            None => Ok(vec![self.path(item)?]),
        }
    }

    fn path(&self, item: &Item<'_>) -> Result<Box<str>, FormatError> {
        let path = self.string(item)?;
        match path.contains("..") {
            true => Err(self.wrong(item, "a name, or a path such as \"request.body\"")),
            false => Ok(path.into()),
        }
    }

    fn table<'t, 'i>(&self, item: &'t Item<'i>) -> Result<&'t DeTable<'i>, FormatError> {
        item.get_ref().as_table().ok_or_else(|| self.wrong(item, "a table, such as { name = \"value\" }"))
    }

    fn string<'t>(&self, item: &'t Item<'_>) -> Result<&'t str, FormatError> {
        let text = item.get_ref().as_str().filter(|text| !text.is_empty());
        text.ok_or_else(|| self.wrong(item, "a string that is not empty"))
    }

    fn bool(&self, item: &Item<'_>) -> Result<bool, FormatError> {
        item.get_ref().as_bool().ok_or_else(|| self.wrong(item, "true or false"))
    }

    fn word(&self, item: &Item<'_>, words: &[&'static str]) -> Result<&'static str, FormatError> {
        let word = words.iter().find(|word| item.get_ref().as_str() == Some(word));
        word.copied().ok_or_else(|| self.wrong(item, &format!("one of \"{}\"", words.join("\", \""))))
    }

    fn wrong(&self, item: &Item<'_>, expected: &str) -> FormatError {
        let found = format!("`{}`", shorten(self.text.get(item.span()).unwrap_or_default()));
        self.error(item.span().start, &found, expected)
    }

    fn error(&self, at: usize, found: &str, expected: &str) -> FormatError {
        let before = &self.text.as_bytes()[..at.min(self.text.len())];
        let line = 1 + memchr::memchr_iter(b'\n', before).count();
        let column = 1 + before.len() - memchr::memrchr(b'\n', before).map_or(0, |end| end + 1);
        let error = FormatError::new(self.file, line as u64, column as u64, "", expected);
        FormatError { found: found.into(), ..error }.kind(ErrorKind::Mapping)
    }
}

/// The entry of a table that has exactly one.
fn only_entry<'t, 'i>(item: &'t Item<'i>) -> Option<(&'t str, &'t Item<'i>)> {
    let table = item.get_ref().as_table().filter(|table| table.len() == 1)?;
    table.iter().next().map(|(key, item)| (&**key.get_ref(), item))
}
