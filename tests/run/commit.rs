//! Two-phase commit across two databases of PostgreSQL, recorded as a protocol log.

use crate::servers;
use crate::support::{Lab, program, wait_for};
use serde_json::json;
use std::process::Command;

const DATABASES: [&str; 2] = ["east", "west"];

#[test]
#[ignore = "needs postgres, setpriv, psql"]
fn prepared_transactions_are_atomic_until_an_operator_rolls_one_back() {
    let lab = Lab::new();
    let (mut server, psql) = (servers::postgres(&lab), program("psql"));
    server.command += " -c max_prepared_transactions=4";
    let _running = server.start();

    let sql = |database: &str, text: &str| {
        let address = format!("host=127.0.0.1 port={} user=tester dbname={database}", server.port);
        let output = Command::new(&psql).args(["-XAtq", "-d", &address, "-c", text]).output().unwrap();
        output.status.success().then(|| String::from_utf8(output.stdout).unwrap())
    };
    wait_for("PostgreSQL", || sql("postgres", "SELECT 1").is_some());
    for database in DATABASES {
        sql("postgres", &format!("CREATE DATABASE {database}")).unwrap();
        // The constraint is checked by PREPARE TRANSACTION, which thus can vote no.
        sql(database, "CREATE TABLE seats (seat int UNIQUE DEFERRABLE INITIALLY DEFERRED, txn int)").unwrap();
    }

    // The decisions of a database are read from its table.
    let book = |txn: u32, seats: [u32; 2], rolls_back: Option<&str>| {
        let event = |process: &str, f: &str, value: &str| {
            json!({"process": process, "f": f, "txn": txn, "value": value, "coordinator": "app"}).to_string()
                + "\n"
        };
        let decision = |commits: bool| if commits { "commit" } else { "abort" };
        let prepare = |at: usize| {
            let insert = format!("INSERT INTO seats VALUES ({}, {txn})", seats[at]);
            sql(DATABASES[at], &format!("BEGIN; {insert}; PREPARE TRANSACTION '{at}-{txn}'")).is_some()
        };
        let votes = [0, 1].map(prepare);
        let mut log = event("app", "decide", decision(votes == [true; 2]));

        for (at, database) in DATABASES.into_iter().enumerate() {
            let verb = if votes == [true; 2] && rolls_back != Some(database) { "COMMIT" } else { "ROLLBACK" };
            assert_eq!(sql(database, &format!("{verb} PREPARED '{at}-{txn}'")).is_some(), votes[at]);

            let rows = sql(database, &format!("SELECT count(*) FROM seats WHERE txn = {txn}")).unwrap();
            log += &event(database, "vote", if votes[at] { "yes" } else { "no" });
            log += &event(database, "decide", decision(rows.trim() == "1"));
        }
        log
    };
    let check = |log: &str| {
        let path = lab.path().join("commit.jsonl");
        std::fs::write(&path, log).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
        let output =
            command.args(["check", "-m", "atomic-commit+justified-abort"]).arg(path).output().unwrap();
        (output.status.code(), String::from_utf8(output.stdout).unwrap())
    };

    let log = book(1, [7, 7], None) + &book(2, [8, 7], None) + &book(3, [8, 8], None);
    assert_eq!(log.matches("\"no\"").count(), 1, "{log}");
    assert_eq!(check(&log).0, Some(0), "{log}");

    let (code, said) = check(&(log + &book(4, [9, 9], Some("west"))));
    assert!(code == Some(1) && said.contains("west decided to abort T4, but app"), "{said}");
}
