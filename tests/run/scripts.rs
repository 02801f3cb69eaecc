//! `--replay` with scripts that people write.

use crate::scenarios::adapter_with;
use crate::sql_text::{Dialect, Noise};
use crate::support::{Lab, ROOT, Ran};
use tribunal_scenarios::{Script, Syntax};

pub(crate) const TABLE: &str =
    "CREATE TABLE t (k INTEGER PRIMARY KEY, v INTEGER);\nINSERT INTO t VALUES (1, 10), (2, 20);\n";

fn replay(lab: &Lab, script: impl AsRef<[u8]>, words: &str) -> Ran {
    std::fs::write(lab.path().join("s.sql"), script).unwrap();
    lab.run(&format!("sqlite:test.db --replay s.sql --scenarios 2 --op-timeout 1m {words}"))
}

#[test]
fn a_malformed_script_gets_an_error_with_its_line() {
    let lab = Lab::new();
    for (lines, error) in [
        ("/* A */ BEGIN\n/* B */ BEGIN;", "s.sql:3: this statement has no `;`"),
        ("/* A */ BEGIN;\n/* A BEGIN;", "s.sql:4: /* is not closed"),
        ("/* A */ BEGIN;\n\n/* A */ BEGIN;", "s.sql:5: A has had a transaction open since line 3"),
        ("/* A */ COMMIT;", "s.sql:3: A has no open transaction"),
        ("BEGIN; -- first", "s.sql:3: no statement has a session"),
        ("/* A */ SELECT * FROM t; -- expect: ten", "s.sql:3: `ten` is no result"),
        ("/* A */ SELECT * FROM t;\n-- expect: ok", "s.sql:4: `-- expect:` must follow"),
        ("/* A */ SELECT * FROM t;\n-- model: serialisible", "s.sql:4: `serialisible` is no model"),
        ("/* A */ SELECT * FROM t;\n/* A */ SELEKT 1;", "s.sql:4: the meaning of `SELEKT 1` is not known"),
        ("/* A */ SELECT * FROM t WHERE k = 1 OR k = 2;", "s.sql:3: the meaning of"),
        ("/* A */ SELECT * FROM t FOR UPDATE;", "s.sql:3: (code: 1) near"),
        ("/* A */ DELETE FROM t WHERE k = 1; UPDATE t SET v = 5;", "s.sql:3: it is not known which rows"),
        (
            "/* A */ UPDATE t SET v = 5;\n/* A */ UPDATE t SET v = v + 1;",
            "s.sql:4: it is not known which value",
        ),
    ] {
        replay(&lab, format!("{TABLE}{lines}"), "").assert(2, error);
    }
    replay(&lab, b"-- a\n-- \xff\xff\xff", "").assert(2, "s.sql: line 2 is not valid UTF-8");
}

#[test]
fn scripts_are_read_as_people_write_and_save_them() {
    let script = "drop table if exists Test;\ncreate table Test (\n  id int not null, -- the key\n  value int,\n  primary key (id)\n);\n\
                  insert into test (value, id) values (10, 1), (20, 2);\n\
                  /* two counters */\n/*T1*/ begin transaction; update test set value = value + 1 where id = 1;\n\
                  /* T2 */\nselect value\n  from test where id = 1; -- expect: (10)\n/* T1 */ commit;\n\
                  /* T2 */ UPDATE test SET value = value - 3; -- expect: 2 changed\n\
                  select * from test order by id; -- expect: (2, 17), (1, 8)";
    let windows = format!("\u{feff}{}", script.replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();

    let lab = Lab::new();
    for bytes in [script.as_bytes(), windows.as_bytes(), &utf16] {
        replay(&lab, bytes, "-m strict-serializable").assert(0, "strict-serializable: consistent");
    }
}

#[test]
fn any_sql_is_checked_by_its_expectations() {
    let lab = Lab::new();
    let script = |expected| {
        format!(
            "{TABLE}/* A */ SELECT group_concat(v, ';') FROM t; -- expect: {expected}\n/* A */ SELEKT; -- expect: error"
        )
    };
    replay(&lab, script("(10;20)"), "").assert(0, "all expectations were met");
    replay(&lab, script("(20)"), "").assert(1, "the script expects (20), but it gave (10;20)");
    replay(&lab, script("(10;20)"), "-m serializable").assert(2, "s.sql:3: the meaning of");
}

#[test]
fn an_expectation_is_met_by_its_own_values_alone() {
    let long = "x".repeat(300);
    let results = [
        ("'a b'".to_owned(), "(a b)".to_owned()),
        (format!("'{long}'"), format!("({long})")),
        (format!("'{long}y'"), format!("({long}y)")),
    ];
    let short = [
        ("'ab'", "( ab)"),
        ("' ab'", "(' ab')"),
        ("'ab '", "('ab ')"),
        ("'ab' || char(10)", r"(E'ab\n')"),
        ("NULL", "(NULL)"),
        ("'NULL'", "('NULL')"),
        ("''", "()"),
        ("1 UNION SELECT 2", "(2),(1)"),
        ("'2),(1'", "('2),(1')"),
        ("1", "(1)"),
        ("1 UNION ALL SELECT 1", "(1), (1)"),
    ];
    let results = [&results[..], &short.map(|(query, result)| (query.into(), result.into()))].concat();

    let mut script = String::new();
    for (query, _) in &results {
        for (_, expected) in &results {
            script += &format!("/* A */ SELECT {query}; -- expect: {expected}\n");
        }
    }
    let lab = Lab::new();
    replay(&lab, script, "--report r.md").assert(1, "");

    let report = lab.read("r.md");
    let lines: Vec<&str> = report.split("/* A */").skip(1).collect();
    assert_eq!(lines.len(), results.len().pow(2));
    for (pair, line) in lines.into_iter().enumerate() {
        assert_eq!(line.contains("-- but it gave"), pair / results.len() != pair % results.len(), "{line}");
    }
}

/// Replays a script once on an adapter that accepts everything, and returns the statements that this got.
fn sent(script: &str, dialect: &str) -> (Ran, Vec<String>) {
    let lab = adapter_with("does-nothing", dialect);
    std::fs::write(lab.path().join("s.sql"), script).unwrap();
    let ran = lab.run("--replay s.sql --scenarios 1 --op-timeout 1m");
    ran.assert(0, "all expectations were met");

    let requests = lab.read("requests.jsonl");
    let requests = requests.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    (ran, requests.map(|request| request["sql"].as_str().unwrap().into()).collect())
}

#[test]
#[ignore = "needs python3"]
fn statements_are_sent_byte_for_byte() {
    for (dialect, name) in
        [(Dialect::Postgres, "postgres"), (Dialect::MySql, "mysql"), (Dialect::Sqlite, "sqlite")]
    {
        let mut noise = Noise::new(dialect, 1);
        let mut script = String::new();
        let mut statements = Vec::new();
        while statements.len() < 200 {
            let (table, (literal, _)) = (noise.name("t"), noise.string());
            // This adapter cannot say what a backslash means. The tests with decoys ask real servers.
            if !literal.contains('\\') {
                let statement = noise.statement("UPDATE ? SET v = v || ? WHERE k > 1", &[&table, &literal]);
                script += &format!("{}/* A */ {statement}; -- expect: 0 changed\n", noise.gap());
                statements.push(statement);
            }
        }

        let (_, mut received) = sent(&script, name);
        received.retain(|sql| sql.starts_with("UPDATE"));
        assert_eq!(received, statements);
    }
}

#[test]
#[ignore = "needs python3"]
fn without_a_catalogue_a_table_is_dropped_only_if_its_name_means_the_same() {
    for (last, is_dropped) in
        [("", true), ("/* A */ USE other;", true), ("USE other;", false), ("/* A */ CALL p();", false)]
    {
        let script = format!("{TABLE}/* A */ SELECT 1; -- expect: ok\n{last}");
        let (ran, received) = sent(&script, "mysql");
        assert_eq!(received.iter().any(|sql| sql == "DROP TABLE IF EXISTS t"), is_dropped, "{last}");
        assert_eq!(ran.text.contains("the table t was not dropped"), !is_dropped, "{}", ran.text);
    }
}

#[test]
fn a_replay_removes_only_what_it_has_created() {
    let lab = Lab::new();
    replay(&lab, format!("{TABLE}/* A */ SELECT * FROM t;"), "-o s.sql").assert(2, "would be overwritten");

    let mine = "/* A */ CREATE TABLE IF NOT EXISTS t (mine TEXT); -- expect: ok";
    replay(&lab, mine, "").assert(0, "all expectations were met");
    replay(&lab, format!("{TABLE}/* A */ DELETE FROM t;"), "")
        .assert(2, "s.sql:1: (code: 1) table t already exists");

    let look = "CREATE TABLE IF NOT EXISTS t (k INT, v INT);\n/* A */ SELECT mine FROM t; -- expect: no rows";
    replay(&lab, look, "").assert(0, "0 of 2 replays failed");
}

#[test]
fn no_damage_to_a_script_makes_its_parser_panic() {
    let script = std::fs::read_to_string(format!("{ROOT}/examples/scenarios/anomalies/phantom.sql")).unwrap()
        + "/* C */ UPDATE tribunal_t SET k = 5, v = v - 1 WHERE v % 3 = 0 AND k IN (1, 2); -- expect: (1), (2)\n\
           INSERT INTO tribunal_t (k, v) VALUES (1, 2) ON CONFLICT (k) DO UPDATE SET v = excluded.v;";
    let insertions = [
        "'",
        "/*",
        "*/",
        "--",
        ";",
        "\n",
        "(",
        ")",
        ",",
        "é",
        "-",
        "$$",
        "$a$",
        "E'",
        "\\",
        "#",
        "[",
        "/*!",
        "\r",
        "; CREATE TRIGGER t BEGIN ",
        "99999999999999999999",
        "\0",
        " ON ",
    ];
    let mut random = fastrand::Rng::with_seed(1);

    let mut errors = 0;
    for _ in 0..500 {
        let mut pieces: Vec<String> = script.chars().map(String::from).collect();
        for _ in 0..random.usize(1..4) {
            let at = random.usize(..pieces.len() - 8);
            let replacement = random.choice(insertions).map(String::from).filter(|_| random.bool());
            pieces.splice(at..at + random.usize(..8), replacement);
        }

        let text = pieces.concat();
        let syntax =
            [Syntax::Postgres, Syntax::MySql { has_escapes: true }, Syntax::Sqlite][random.usize(..3)];
        if let Some(error) =
            Script::parse(&text, syntax).map_or_else(Some, |script| script.unknown_meaning().cloned())
        {
            assert!((1..=text.lines().count()).contains(&error.line), "{error}:\n{text}");
            errors += 1;
        }
    }
    assert!((100..500).contains(&errors), "{errors}");
}
