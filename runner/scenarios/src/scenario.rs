//! A scenario: a schema, its rows, and the steps of two or three sessions in one order. How one is drawn, written and made smaller.

use crate::Settings;
use crate::form::{self, Form, Repertoire, SCAN, SCHEMAS};
use crate::script::Script;
use fastrand::Rng;
use std::fmt::Write as _;
use tribunal_drivers::sql::Dialect;

/// The keys are 1 to this.
const KEYS: u8 = 3;

const SESSIONS: [char; 3] = ['A', 'B', 'C'];

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Scenario {
    /// Its place in [`SCHEMAS`].
    pub(crate) schema: usize,
    /// The keys that exist at first.
    rows: Vec<u8>,
    steps: Vec<Step>,
    /// It runs when all transactions have ended.
    final_read: Option<&'static Form>,
    /// Its set-up first fills the table and empties it, as earlier scenarios do on a table that is reused.
    empties_table: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Step {
    session: usize,
    action: Action,
}

/// A transaction begins with its first form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Action {
    Form { form: &'static Form, key: u8, other: u8 },
    End(&'static str),
}

const COMMIT: Action = Action::End("COMMIT");

impl Scenario {
    /// The scenario of this number. Each has only a few forms, so that these meet often.
    pub(crate) fn draw(number: u64, settings: &Settings, repertoire: &Repertoire, dialect: &Dialect) -> Self {
        let random = &mut Rng::with_seed(Rng::with_seed(settings.seed).u64(..) ^ number);
        let random = &mut random.fork();
        let palette = Palette::draw(repertoire, settings.keys, random);

        let mut sessions: Vec<Vec<Action>> =
            (0..random.usize(2..=3)).map(|_| palette.session(random)).collect();
        let mut steps: Vec<Step> = Vec::new();
        while let Some(next) = pick((0..sessions.len()).filter(|&one| !sessions[one].is_empty()), random) {
            // Runs of one session let a whole transaction fall between two steps of another.
            let is_open = steps.last().filter(|last| matches!(last.action, Action::Form { .. }));
            let stays = is_open.filter(|_| settings.is_serial || random.u8(..3) == 0);
            let session = stays.map_or(next, |last| last.session);
            steps.push(Step { session, action: sessions[session].remove(0) });
        }

        let whole = repertoire.forms.iter().copied().filter(|form| form.reads_all());
        let mut scenario = Self {
            schema: pick(repertoire.schemas.iter().copied(), random).unwrap_or(0),
            rows: palette.rows,
            steps,
            final_read: Some(pick(whole, random).unwrap_or(SCAN)),
            empties_table: false,
        };

        // Without a constraint, two inserts of a key may rightly give two rows.
        let has_constraint =
            |&schema: &usize| ["PRIMARY", "UNIQUE"].iter().any(|word| SCHEMAS[schema].contains(word));
        if !has_constraint(&scenario.schema) && scenario.script("t", dialect).is_none() {
            scenario.schema =
                pick(repertoire.schemas.iter().copied().filter(has_constraint), random).unwrap_or(0);
        }
        scenario
    }

    /// One transaction of these forms on a table with one row.
    pub(crate) fn alone(schema: usize, form: Option<&'static Form>) -> Self {
        let actions = form.map(|form| Action::Form { form, key: 1, other: 2 }).into_iter().chain([COMMIT]);
        let steps = actions.map(|action| Step { session: 0, action }).collect();

        // A plain insert of a key that exists would rightly fail, in words that differ from store to store.
        let inserts =
            form.is_some_and(|form| form.name == "insert" || form.sql.starts_with("SAVEPOINT p; INSERT"));
        let rows = vec![if inserts { 2 } else { 1 }];
        Self { schema, rows, steps, final_read: Some(SCAN), empties_table: false }
    }

    /// The same on a table that has had rows before.
    pub(crate) fn on_emptied_table(&self) -> Self {
        Self { empties_table: true, ..self.clone() }
    }

    /// Its script, unless the results of that would have no clear meaning.
    pub(crate) fn script(&self, table: &str, dialect: &Dialect) -> Option<Script> {
        let text = self.text().replace("{t}", table).replace("{share}", dialect.for_share);
        Script::parse(&text, dialect.syntax).ok().filter(|script| script.unknown_meaning().is_none())
    }

    /// Sessions and values are numbered as they appear, so that shrinking leaves no gaps.
    fn text(&self) -> String {
        let mut text = format!("{};\n", SCHEMAS[self.schema]);
        if self.empties_table {
            text += "INSERT INTO {t} VALUES (1, 1, 11), (2, 2, 22), (3, 3, 33);\nDELETE FROM {t};\n";
        }
        let rows: Vec<String> = self.rows.iter().map(|key| format!("({key}, {key}, {})", key * 10)).collect();
        if !rows.is_empty() {
            _ = writeln!(text, "INSERT INTO {{t}} VALUES {};", rows.join(", "));
        }

        let mut sessions = Vec::new();
        let mut is_open = [false; SESSIONS.len()];
        let mut values = Values::default();
        for &Step { session, action } in &self.steps {
            let was_open = std::mem::replace(&mut is_open[session], matches!(action, Action::Form { .. }));
            let sql = match action {
                Action::Form { form, key, other } => values.fill(form, key, other),
                Action::End(sql) if was_open => sql.into(),
                Action::End(_) => continue,
            };

            if !sessions.contains(&session) {
                sessions.push(session);
            }
            let name = SESSIONS[sessions.iter().take_while(|&&earlier| earlier != session).count()];
            _ = writeln!(text, "/* {name} */ {}{sql};", if was_open { "" } else { "BEGIN; " });
        }

        text.extend(self.final_read.map(|form| format!("{};\n", form.sql)));
        text
    }

    /// The scenarios that are one change simpler, the largest changes first. No chain of them is endless.
    pub(crate) fn smaller(&self, repertoire: &Repertoire) -> Vec<Self> {
        let mut smaller = Vec::new();
        let mut add = |change: &dyn Fn(&mut Self)| {
            let mut changed = self.clone();
            change(&mut changed);
            smaller.extend((changed != *self).then_some(changed));
        };
        let forms = self.steps.iter().enumerate().filter_map(|(index, step)| match step.action {
            Action::Form { form, key, other } => Some((index, form, key, other)),
            Action::End(_) => None,
        });

        for session in 0..SESSIONS.len() {
            add(&|scenario| scenario.steps.retain(|step| step.session != session));
        }
        for (index, ..) in forms.clone().rev() {
            add(&|scenario| _ = scenario.steps.remove(index));
        }
        // A write may matter only because its row exists afterwards.
        for (index, _, key, _) in
            forms.clone().filter(|(_, form, key, _)| !form.reads() && !self.rows.contains(key))
        {
            add(&|scenario| {
                scenario.steps.remove(index);
                scenario.rows.push(key);
                scenario.rows.sort_unstable();
            });
        }
        add(&|scenario| scenario.final_read = None);
        add(&|scenario| scenario.final_read = scenario.final_read.and(Some(SCAN)));

        for (index, form, key, other) in forms {
            let simpler = repertoire.forms.iter().copied().take_while(|&simpler| simpler != form);
            for simpler in simpler.filter(|simpler| simpler.is_basic()) {
                // A write may matter only for what it reads, and a read of several rows for any one of them.
                let keys = if simpler.name == "read" && form.reads() { 1..=KEYS } else { key..=key };
                for key in keys {
                    add(&|scenario| {
                        scenario.steps[index].action = Action::Form { form: simpler, key, other }
                    });
                }
            }
        }
        for &schema in repertoire.schemas.iter().take(2).filter(|&&schema| schema < self.schema) {
            add(&|scenario| scenario.schema = schema);
        }
        // An earlier end spares others their wait, so that the script is easier to follow.
        for (index, pair) in self.steps.windows(2).enumerate() {
            if let [
                Step { action: Action::Form { .. }, session },
                Step { action: Action::End(_), session: other },
            ] = pair
                && session != other
            {
                add(&|scenario| scenario.steps.swap(index, index + 1));
            }
        }
        for &row in &self.rows {
            add(&|scenario| scenario.rows.retain(|&other| other != row));
        }
        smaller
    }
}

/// The forms and the keys of one scenario.
struct Palette {
    reads: Vec<&'static Form>,
    writes: Vec<&'static Form>,
    keys: u8,
    /// The keys that exist at first.
    rows: Vec<u8>,
}

impl Palette {
    fn draw(repertoire: &Repertoire, most_keys: usize, random: &mut Rng) -> Self {
        let mut some = |reads: bool, most: usize| -> Vec<&'static Form> {
            let forms = repertoire.forms.iter().copied().filter(|form| form.reads() == reads);
            // A rare form shows its bugs beside a plain one, so those count twice.
            let mut names = form::names(forms.clone());
            names.extend(form::names(forms.clone().filter(|form| form.is_basic())));

            let one = |_| {
                let name = pick(names.iter().copied(), random)?;
                pick(forms.clone().filter(|form| form.name == name), random)
            };
            (0..most).filter_map(one).collect()
        };

        let (reads, writes) = (some(true, 2), some(false, 3));
        let most_keys = u8::try_from(most_keys).map_or(KEYS, |most| most.clamp(1, KEYS));
        let keys = [1, 1, 2, 2, 3][random.usize(..5)].min(most_keys);

        // An insert of a key that exists ends its transaction, which then shows little.
        let inserts = writes.iter().any(|form| form.name == "insert");
        let rows = (1..=keys).filter(|_| random.u8(..5) < if inserts { 2 } else { 4 }).collect();
        Self { reads, writes, keys, rows }
    }

    /// One transaction, and sometimes a short second one.
    fn session(&self, random: &mut Rng) -> Vec<Action> {
        let mut actions = Vec::new();
        for &most in &[4, 2][..if random.u8(..6) == 0 { 2 } else { 1 }] {
            for _ in 0..random.usize(1..=most) {
                actions.push(self.action(random));
            }
            actions.push(if random.u8(..8) == 0 { Action::End("ROLLBACK") } else { COMMIT });
        }
        actions
    }

    fn action(&self, random: &mut Rng) -> Action {
        let reads = self.writes.is_empty() || !self.reads.is_empty() && random.bool();
        let forms = if reads { &self.reads } else { &self.writes };

        let key = random.u8(1..=self.keys);
        let other = pick((1..=KEYS).filter(|&other| other != key), random).unwrap_or(key);
        Action::Form { form: forms[random.usize(..forms.len())], key, other }
    }
}

/// How many values and amounts have been used. Each amount is twice the last, so no two sums are equal.
#[derive(Default)]
struct Values {
    values: u32,
    amounts: u32,
}

impl Values {
    fn fill(&mut self, form: &Form, key: u8, other: u8) -> String {
        let arguments = [
            ("{k}", u32::from(key)),
            ("{j}", other.into()),
            ("{low}", key.min(other).into()),
            ("{high}", key.max(other).into()),
            ("{old}", u32::from(key) * 10),
            ("{v}", 41 + self.values),
            ("{n}", 100 << self.amounts),
        ];
        self.values += u32::from(form.sql.contains("{v}"));
        self.amounts += u32::from(form.sql.contains("{n}"));

        let used = arguments.iter().filter(|(name, _)| form.sql.contains(name));
        used.fold(form.sql.to_owned(), |sql, (name, value)| sql.replace(name, &value.to_string()))
    }
}

/// It draws the same on every platform.
fn pick<T>(mut all: impl Iterator<Item = T> + Clone, random: &mut Rng) -> Option<T> {
    let count = all.clone().count() as u32;
    all.nth(random.u32(..count.max(1)) as usize)
}
