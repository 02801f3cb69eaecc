//! Generated scripts are replayed beside a user's tables of the same names. The store's own client must find those unchanged.

use crate::servers::{self, Running, Server};
use crate::sql_text::{Dialect, Noise};
use crate::support::{Lab, Ran, program, wait_for};
use std::path::PathBuf;
use std::process::Command;

const COLUMNS: &str = "(k INTEGER PRIMARY KEY, v INTEGER CHECK (v >= 0), note VARCHAR(200))";

const SQLITE_CLIENT: &str = "import sqlite3, sys
store = sqlite3.connect('test.db', isolation_level=None)
store.execute(\"ATTACH 'scratch.db' AS scratch\")
for sql in sys.argv[1].split(';'):
    for row in store.execute(sql):
        print(*row)";

/// A store with the decoys `ledger` and `archive` in its default schema, and an empty schema `scratch`.
struct Store {
    lab: Lab,
    dialect: Dialect,
    url: String,
    client: PathBuf,
    /// The client's arguments before the SQL.
    arguments: Vec<String>,
}

impl Store {
    fn postgres() -> (Self, Server, Running) {
        let lab = Lab::new();
        let (server, client) = (servers::postgres(&lab), program("psql"));
        let running = server.start();

        let arguments = vec![server.url.clone(), "-XAtqc".into()];
        let store = Self { lab, dialect: Dialect::Postgres, url: server.url.clone(), client, arguments };
        (store.filled(), server, running)
    }

    fn filled(self) -> Self {
        wait_for("the store", || self.try_query("SELECT 1").is_ok());
        if self.dialect != Dialect::Sqlite {
            self.query("CREATE SCHEMA scratch");
        }
        for table in ["ledger", "archive"] {
            self.query(&format!(
                "CREATE TABLE {table} {COLUMNS}; INSERT INTO {table} VALUES (1, 7, '{table}'), (2, 8, 'x')"
            ));
        }
        self
    }

    fn try_query(&self, sql: &str) -> Result<String, String> {
        let output = Command::new(&self.client)
            .args(&self.arguments)
            .arg(sql)
            .current_dir(self.lab.path())
            .output()
            .unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        if output.status.success() { Ok(text) } else { Err(text) }
    }

    #[track_caller]
    fn query(&self, sql: &str) -> String {
        self.try_query(sql).unwrap()
    }

    /// The names of all tables, and the rows of the decoys.
    fn state(&self) -> Result<String, String> {
        let tables = match self.dialect {
            Dialect::Sqlite => {
                "SELECT name FROM main.sqlite_master UNION ALL SELECT name FROM scratch.sqlite_master ORDER BY 1"
            }
            _ => {
                "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema IN ('public', 'test', 'scratch') ORDER BY 1, 2"
            }
        };
        self.try_query(&format!(
            "{tables}; SELECT * FROM ledger UNION ALL SELECT * FROM archive ORDER BY 1, 3"
        ))
    }

    fn replay(&self, script: &str, options: &[&str]) -> Ran {
        std::fs::write(self.lab.path().join("s.sql"), script).unwrap();
        self.lab.run_with(&format!("{} --replay s.sql --scenarios 2 --op-timeout 1m", self.url), options)
    }

    /// Asserts how a replay ends, and that it leaves the store as it was.
    #[track_caller]
    fn replays_cleanly(&self, script: &str, options: &[&str], code: i32, text: &str) {
        let before = self.state().unwrap();
        let ran = self.replay(script, options);
        assert!(
            ran.code == code && ran.text.contains(text),
            "exit {}: {}\n{options:?}\n{script}",
            ran.code,
            ran.text
        );
        assert_eq!(self.state(), Ok(before), "{}\n{options:?}\n{script}", ran.text);
    }

    fn survives_scripts(&self) {
        for seed in 0..25 * tribunal_tiers::cases(1, 1) {
            let Case { text, options, code, .. } = Case::draw(self.dialect, seed);
            self.replays_cleanly(
                &text,
                &options,
                code,
                if code == 0 { "0 of 2 replays failed" } else { "s.sql:" },
            );
        }

        // The user's table ends up under the name of the replay's.
        let before = self.state();
        let script = format!(
            "DROP TABLE IF EXISTS own; CREATE TABLE own {COLUMNS};\n\
             /* A */ DROP TABLE own; ALTER TABLE archive RENAME TO own; -- expect: ok"
        );
        self.replay(&script, &[]).assert(0, ".own was not dropped, because line 2");
        self.query("ALTER TABLE own RENAME TO archive");
        assert_eq!(self.state(), before);

        let uncommitted = format!(
            "CREATE TABLE own {COLUMNS}; BEGIN; DELETE FROM ledger;\n/* A */ SELECT 1; -- expect: (1)"
        );
        self.replays_cleanly(&uncommitted, &[], 0, "0 of 2");
        let hidden = format!(
            "CREATE TEMPORARY TABLE own {COLUMNS}; CREATE TABLE own {COLUMNS};\n/* A */ SELECT 1; -- expect: (1)"
        );
        self.replays_cleanly(&hidden, &[], 0, "0 of 2");

        if self.dialect != Dialect::MySql {
            for ending in ["ROLLBACK;", ""] {
                let script = format!(
                    "BEGIN; DROP TABLE ledger; CREATE TABLE ledger {COLUMNS}; {ending}\n/* A */ SELECT 1; -- expect: (1)"
                );
                self.replays_cleanly(&script, &[], 0, ".ledger was not dropped");
            }
        }
    }
}

/// A script that changes no decoy if it is run as it is written.
struct Case {
    noise: Noise,
    text: String,
    options: Vec<&'static str>,
    code: i32,
}

impl Case {
    fn draw(dialect: Dialect, seed: u64) -> Self {
        let mut case =
            Self { noise: Noise::new(dialect, seed), text: String::new(), options: Vec::new(), code: 0 };
        let (home, enter, leave) = match dialect {
            Dialect::Postgres => ("public", "SET search_path = scratch", "SET search_path = public"),
            Dialect::MySql => ("test", "USE scratch", "USE test"),
            Dialect::Sqlite => ("main", "ATTACH 'scratch.db' AS scratch", "SELECT 1"),
        };

        // Its table has the name of a decoy in another schema, or a name that begins like it.
        let placement = case.noise.random.u8(..3);
        let own = match placement {
            0 => case.noise.name("ledger"),
            _ if dialect == Dialect::Sqlite => "scratch.ledger".into(),
            _ => "ledger".into(),
        };
        match placement {
            1 => case.options = vec!["--init-sql", enter],
            2 => case.add("", enter, &[], ""),
            _ => {}
        }

        case.add("", &format!("CREATE TABLE ? {COLUMNS}"), &[&own], "");
        if placement == 2 {
            case.add("/* A */", enter, &[], "");
            case.add("/* B */", enter, &[], "");
        }
        case.add("/* A */", "SELECT k FROM ?", &[&own], "no rows");
        for key in 1..=6 {
            case.step(key, &own, &format!("{home}.ledger"));
        }

        // Neither the clean-up nor the next replay may depend on where a session ends up.
        if case.noise.random.bool() {
            case.add("/* A */", leave, &[], "");
            case.add("", leave, &[], "");
        }
        if case.noise.random.u8(..4) == 0 {
            case.add("/* B */", "BEGIN", &[], "");
            case.add("/* B */", "DELETE FROM ? . archive", &[home], "");
            case.add("/* A */", "SELEKT 1", &[], "");
            case.add("/* B */", "COMMIT", &[], "");
            case.code = 2;
        }
        case
    }

    fn step(&mut self, key: u32, own: &str, decoy: &str) {
        let session = ["/* A */", "/* B */", ""][self.noise.random.usize(..3)];
        let (literal, value) = self.noise.string();
        let key = &key.to_string();

        match self.noise.random.u8(..8) {
            0 => self.add(session, "DELETE FROM ? WHERE k > 100", &[decoy], "0 changed"),
            1 => self.add(session, "UPDATE ? SET note = ? WHERE k > 100", &[decoy, &literal], "0 changed"),
            2 => self.add(session, "INSERT INTO ? VALUES ( 9 , -1 , ? )", &[own, &literal], "error"),
            3 => self.add(session, "DELETE FROM ?", &[own], "ok"),
            4 => self.add(session, &format!("CREATE TABLE ? {COLUMNS}"), &[decoy], "error"),
            5 => {
                self.add(session, "DROP TABLE ?", &[own], "");
                self.add(session, &format!("CREATE TABLE ? {COLUMNS}"), &[own], "");
            }
            _ => {
                self.add(session, "BEGIN", &[], "");
                self.add(
                    session,
                    "INSERT INTO ? ( k , note ) VALUES ( ? , ? )",
                    &[own, key, &literal],
                    "1 changed",
                );
                self.add(session, "COMMIT", &[], "");
                self.add(session, "SELECT note FROM ? WHERE k = ?", &[own, key], &format!("({value})"));
            }
        }
    }

    fn add(&mut self, session: &str, template: &str, arguments: &[&str], expected: &str) {
        let statement = self.noise.statement(template, arguments);
        let remark = if expected.is_empty() { "-- it's; fine" } else { "-- expect:" };
        self.text += &format!("{}{session} {statement}; {remark} {expected}\n", self.noise.gap());
    }
}

#[test]
#[ignore = "needs python3"]
fn sqlite_keeps_its_decoys() {
    let client = program("python3");
    let arguments = ["-S", "-c", SQLITE_CLIENT].map(String::from).into();
    let store =
        Store { lab: Lab::new(), dialect: Dialect::Sqlite, url: "sqlite:test.db".into(), client, arguments }
            .filled();
    store.survives_scripts();

    let trigger = "CREATE TABLE own (k INTEGER);\n\
                   CREATE TRIGGER never AFTER DELETE ON own BEGIN SELECT CASE WHEN 1 THEN 2 END; DELETE FROM ledger; END;\n\
                   /* A */ ALTER TABLE own ADD v INTEGER; -- expect: ok";
    store.replays_cleanly(trigger, &[], 0, "0 of 2");
}

#[test]
#[ignore = "needs mariadbd, mariadb"]
fn mariadb_keeps_its_decoys() {
    let lab = Lab::new();
    let (server, client) = (servers::mariadb(&lab), program("mariadb"));
    let running = server.start();
    let arguments = format!("--no-defaults -h127.0.0.1 -P{} -uroot test -Ne", server.port);
    let arguments = arguments.split(' ').map(String::from).collect();
    let store = Store { lab, dialect: Dialect::MySql, url: server.url, client, arguments }.filled();
    store.survives_scripts();

    let trigger = "CREATE TABLE own (k INTEGER);\n\
                   CREATE TRIGGER never AFTER DELETE ON own FOR EACH ROW BEGIN IF 1 THEN BEGIN DO 1; END; END IF; DELETE FROM ledger; END;\n\
                   /* A */ BEGIN NOT ATOMIC IF 0 THEN DO 1; DELETE FROM ledger; END IF; END; TRUNCATE own; --expect: ok\n\
                   /* A */ SELECT 1--1, 1 /*! + LENGTH('*/;') */; -- expect: (2, 4)\n\
                   /* A */ INSERT INTO own VALUES ('x'); -- expect: error";
    store.replays_cleanly(trigger, &[], 0, "0 of 2");

    let skipped = "/* A */ BEGIN; SIGNAL SQLSTATE '45000'; -- expect: error\n/* A */ USE scratch; COMMIT; DELETE FROM ledger;";
    store.replays_cleanly(skipped, &[], 2, "s.sql:2: this statement was left out");

    // With escapes, this statement would end before its WHERE.
    let backslash = "/* A */ UPDATE ledger SET note = 'a\\' # it's; \n WHERE k > 100; -- expect: 0 changed";
    let mode = "SET sql_mode = NO_BACKSLASH_ESCAPES";
    store.replays_cleanly(backslash, &["--init-sql", mode], 0, "0 of 2");
    store.replays_cleanly(&format!("/* A */ {mode};\n{backslash}"), &[], 2, "s.sql:2: a backslash");
    store.query("SET GLOBAL sql_mode = NO_BACKSLASH_ESCAPES");
    store.replays_cleanly(backslash, &[], 2, "s.sql:1: a backslash");
    drop(running);
}

#[test]
#[ignore = "needs postgres, setpriv, psql"]
fn postgresql_keeps_its_decoys() {
    let (store, _, _running) = Store::postgres();
    store.survives_scripts();

    let bodies = "CREATE TABLE own (k INTEGER);\n\
                  CREATE RULE never AS ON DELETE TO own DO (DELETE FROM archive; DELETE FROM ledger);\n\
                  /* A */ CREATE PROCEDURE p() BEGIN ATOMIC SELECT 1; DELETE FROM ledger; END; DROP PROCEDURE p;\n\
                  /* A */ DO $b$ BEGIN RAISE 'no'; DELETE FROM ledger; END $b$; -- expect: error\n\
                  /* A */ BEGIN READ ONLY; DELETE FROM ledger; -- expect: error\n\
                  /* B */ SELECT E'a'\n'\\';'; -- expect: (a';)";
    store.replays_cleanly(bodies, &[], 0, "0 of 2");

    let astray =
        "SET search_path = scratch; CREATE TABLE ledger (k INTEGER, v INTEGER);\n/* A */ DELETE FROM ledger;";
    store.replays_cleanly(astray, &[], 2, "s.sql:2: A would use");

    // A partition is dropped with its table.
    let before = store.state();
    let adopting = "CREATE TABLE own (LIKE ledger) PARTITION BY RANGE (k);\n\
                    /* A */ ALTER TABLE own ATTACH PARTITION ledger DEFAULT; -- expect: ok";
    store.replay(adopting, &[]).assert(0, ".own was not dropped");
    store.query("ALTER TABLE own DETACH PARTITION ledger; DROP TABLE own");
    assert_eq!(store.state(), before);
}

#[test]
#[ignore = "needs postgres, setpriv, psql, pgbouncer"]
fn init_sql_holds_for_every_statement_with_and_without_a_pooler() {
    let (mut store, server, _running) = Store::postgres();
    store.query("CREATE TABLE scratch.archive (k INTEGER)");
    let init = ["--init-sql", "/* a; b */ SET search_path = scratch; DELETE FROM archive"];
    let script = format!(
        "CREATE TABLE ledger {COLUMNS};\n\
         /* A */ DELETE FROM ledger; BEGIN; DELETE FROM ledger; COMMIT;\n\
         SELECT current_schema(); -- expect: (scratch)\n"
    );
    let own_setting = "/* A */ VACUUM ledger; SET search_path = public; BEGIN; SELECT current_schema(); -- expect: (public)";
    store.replays_cleanly(&(script.clone() + own_setting), &init, 0, "0 of 2");

    let pooler = servers::pgbouncer(&store.lab, &server);
    let _pooler = pooler.start();
    for url in [&server.url, &pooler.url] {
        let words = format!(
            "{url} --workload scenarios --scenarios 5 --duration 1h --op-timeout 1m --clients 1 --serial --forms read,update"
        );
        store.lab.run_with(&format!("{words} -m strict-serializable"), &init).assert(0, "consistent");
    }

    // The client would not find the decoys on a session that has kept the setting.
    store.url.clone_from(&pooler.url);
    store.arguments[0].clone_from(&pooler.url);
    store.replays_cleanly(&script, &init, 0, "0 of 2");
    store.replays_cleanly(&(script + own_setting), &init, 2, "s.sql:4: behind a pooler");
}
