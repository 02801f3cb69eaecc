//! A run touches only what is its own, heals and cleans up however it ends, and shows no password.

use crate::servers::{self, shell};
use crate::support::{Lab, is_running, output_of, port, program, wait_for};
use std::net::TcpListener;
use std::process::{Command, Stdio};

const FAULT: [&str; 4] = ["--fault-command", "touch broken", "--heal-command", "rm broken && touch healed"];

/// A server that writes the ids of its two processes to a file. The second one leaves the process group.
const SERVER: [&str; 2] = ["--start", "setsid sleep 600 & echo $$ $! >> ids; wait"];

#[track_caller]
fn assert_healed_and_ended(lab: &Lab) {
    assert!(lab.path().join("healed").exists() && !lab.path().join("broken").exists());
    let ids = std::fs::read_to_string(lab.path().join("ids")).unwrap();
    assert!(!ids.is_empty() && !ids.split_whitespace().any(is_running), "{ids}");
}

#[test]
#[ignore = "needs setsid"]
fn a_signal_heals_cleans_up_and_keeps_the_history() {
    for signal in ["TERM", "HUP", "INT"] {
        let lab = Lab::new();
        let words = "sqlite:test.db -m serializable --duration 1h --fault-interval 1s";
        let mut command = lab.command(words, &[&FAULT[..], &SERVER].concat());
        let run = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();

        wait_for("the fault", || lab.path().join("broken").exists());
        shell(&format!("kill -{signal} {}", run.id()));
        lab.ran(&output_of(run)).assert(3, "interrupted");

        assert_healed_and_ended(&lab);
        lab.check("-m strict-serializable").assert(4, "warning: [incomplete-run] the run was interrupted");
        lab.check("-m strict-serializable --allow incomplete-run").assert(0, "consistent");
    }
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "needs setsid"]
fn a_full_disk_ends_the_run_in_good_order() {
    let lab = Lab::new();
    let words = "sqlite:test.db --history /dev/full --duration 1h --fault-interval 10ms --rate 200";
    lab.run_with(words, &[&FAULT[..], &SERVER].concat()).assert(2, "cannot write the history");
    assert_healed_and_ended(&lab);
}

#[test]
#[ignore = "needs setsid"]
fn a_fault_command_that_fails_is_healed() {
    let lab = Lab::new();
    let commands = ["--fault-command", "touch broken; exit 7", FAULT[2], FAULT[3], SERVER[0], SERVER[1]];
    let words = "sqlite:test.db --duration 1h --fault-interval 100ms";
    lab.run_with(words, &commands).assert(2, "the fault command failed (exit status: 7)");
    assert_healed_and_ended(&lab);
}

#[test]
#[ignore = "needs setsid"]
fn a_fault_that_outlasts_the_duration_is_healed() {
    let lab = Lab::new();
    let commands = ["--fault-command", "touch broken; sleep 1", FAULT[2], FAULT[3], SERVER[0], SERVER[1]];
    lab.passes("sqlite:test.db -m serializable --clients 2 --rate 200 --duration 1s", &commands);
    assert_healed_and_ended(&lab);
}

#[test]
#[ignore = "needs setsid"]
fn kills_reach_every_process_of_a_server_and_faults_are_on_the_page() {
    let lab = Lab::new();
    let words = "sqlite:test.db -m serializable --fault kill,pause --format html -o page.html";
    let ran = lab
        .until(words, &[&FAULT[..], &SERVER].concat(), |ran| ran.text.matches("kept answering").count() > 1);
    // SQLite needs no server.
    ran.assert(4, "kept answering through the fault `kill`");
    ran.assert(4, "kept answering through the fault `pause`");
    assert_healed_and_ended(&lab);

    let page = std::fs::read_to_string(lab.path().join("page.html")).unwrap();
    assert!(page.contains("fault command"));
}

#[test]
#[ignore = "slow: waits for faults"]
fn an_ignored_signal_does_not_end_a_run() {
    let lab = Lab::new();
    let script = r#"trap '' HUP INT QUIT TERM; exec "$0" run sqlite:test.db -m sequential --workload register --clients 1 --rate 50 \
        --duration 1s --fault-command "kill -HUP $$; kill -INT $$; kill -QUIT $$; kill $$" --heal-command true"#;
    let output = Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_tribunal")])
        .current_dir(lab.path())
        .output();
    lab.ran(&output.unwrap()).assert(0, " fault");
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_server_that_cannot_be_used_is_an_error_and_the_old_history_stays() {
    let lab = Lab::new();
    let old = r#"{"tribunal":1,"spec":"set","run":{}}"#;
    std::fs::write(lab.path().join("old.jsonl"), old).unwrap();

    for scheme in ["postgres", "mysql", "redis", "etcd"] {
        let ran = lab.run(&format!("{scheme}://user:hunter2@127.0.0.1:{}/0 --history old.jsonl", port()));
        ran.assert(2, &format!("cannot connect to {scheme}://user@127.0.0.1"));
        assert!(!ran.text.contains("hunter2"));
    }
    assert_eq!(std::fs::read_to_string(lab.path().join("old.jsonl")).unwrap(), old);

    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    lab.run(&format!("postgres://{}/test", silent.local_addr().unwrap())).assert(2, "no response within");

    let ran = lab.run_with(&format!("redis://127.0.0.1:{}", port()), &["--start", "echo bad option; exit 1"]);
    ran.assert(2, "ended by itself (exit status: 1) bad option");
    lab.run("sqlite:test.db --fault kill").assert(2, "needs --start");
}

#[test]
fn no_output_takes_the_place_of_data() {
    let lab = Lab::new();
    lab.passes("sqlite:test.db -m serializable --keep operations=50", &[]);
    let folder = lab.path().display();
    shell(&format!(
        "cd {folder} && ln test.db hard.jsonl && ln -s new.db soft.jsonl && echo mine > notes.txt"
    ));
    std::fs::write(lab.path().join("app.json"), r#"{"name":"app"}"#).unwrap();
    std::fs::write(lab.path().join("mine.jsonl"), r#"{"tribunal":1,"spec":"set"}"#).unwrap();
    let files = || {
        ["test.db", "notes.txt", "app.json", "mine.jsonl"]
            .map(|name| std::fs::read(lab.path().join(name)).unwrap())
    };
    let before = files();

    for words in [
        "sqlite:test.db --history test.db",
        "sqlite:test.db --history hard.jsonl",
        "sqlite:test.db --history test.db-journal",
        "sqlite:test.db --history notes.txt",
        "sqlite:test.db -o ./test.db",
        "sqlite:test.db -o history.jsonl",
        "sqlite:new.db --history new.db",
        "sqlite:new.db --history soft.jsonl",
        "sqlite:new.db -o test.db",
        "sqlite:new.db --history app.json",
        "sqlite:new.db --history mine.jsonl",
        "sqlite:new.db -o notes.txt",
        "sqlite:new.db --report app.json",
        "--history new.db -- true --file=new.db",
    ] {
        lab.run(words).assert(2, "would be overwritten");
        assert!(files() == before && !lab.path().join("new.db").exists(), "{words}");
    }
}

#[test]
fn a_run_replaces_its_own_files() {
    let lab = Lab::new();
    for _ in 0..2 {
        let ran = lab.run("sqlite:test.db -m serializable operations=50 --history h -o out --report r.md");
        assert!(matches!(ran.code, 0 | 4), "{}", ran.text);
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_password_in_the_wrong_place_is_in_no_message_or_file() {
    let (lab, server) = (Lab::new(), format!("127.0.0.1:{}", port()));
    for words in [
        format!("mysql://app@{server}/shop;pwd=swordfish"),
        format!("postgres://{server}/shop?sslmode=disable?password=swordfish"),
        format!("postgres://{server}/shop?sslmode=swordfish --workload scenarios"),
        format!("etcd://{server} --read-url redis://{server}/swordfish"),
        format!("--op-timeout redis://:swordfish@{server}"),
        "sqlite:test.db?swordfish".into(),
        "sqlite:test.db;key=swordfish -m serializable operations=50 --format markdown".into(),
        "--start-timeout 1s --node db:5432:app:swordfish -- printenv TRIBUNAL_NODE".into(),
    ] {
        let ran = lab.run(&words);
        assert!(
            ![&ran.text, &ran.history].iter().any(|text| text.contains("swordfish")),
            "{words}: {}",
            ran.text
        );
    }
}

#[test]
fn no_option_that_takes_a_path_or_a_program_prints_a_password() {
    let lab = Lab::new();
    let help = lab.tribunal("run --help").text;
    let words = Vec::from_iter(help.split(' '));
    let takes_path = |pair: &&[&str]| ["<FILE>", "<FOLDER>", "<WHERE>"].contains(&pair[1]);
    let options = Vec::from_iter(words.windows(2).filter(takes_path).map(|pair| pair[0]).chain(["--"]));
    assert!(options.len() > 5, "{options:?}");

    let url = "postgres://app:swordfish@127.0.0.1/test";
    let programs = ["PGPASSWORD=swordfish ./adapter", "host=db password=swordfish", "app:swordfish@db"];
    for (option, value) in
        options.iter().map(|&option| (option, url)).chain(programs.map(|word| ("--", word)))
    {
        let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
        command.current_dir(lab.path()).args(["run", "--format", "jsonl"]);
        command.args((option != "--").then_some("sqlite:test.db")).args([option, value]);

        let ran = lab.ran(&command.output().unwrap());
        assert!(ran.code == 2 && !ran.text.contains("swordfish"), "{option} {value}: {}", ran.text);
    }
}

#[test]
fn a_server_is_not_started_on_the_port_of_another() {
    let lab = Lab::new();
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = other.local_addr().unwrap();

    for words in [format!("redis://{address}"), format!("--node {address} -- cat")] {
        let ran = lab.run(&format!("--start >started {words}"));
        ran.assert(2, &format!("{address} is in use"));
        assert!(!lab.path().join("started").exists());
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_password_is_neither_shown_nor_given_away_by_its_mask() {
    let lab = Lab::new();
    for password in ["connect", "redis", "127", "refused"] {
        let ran = lab.run(&format!("redis://{password}@127.0.0.1:{}", port()));
        ran.assert(2, "cannot connect to redis://127.0.0.1");
        assert!(!ran.text.contains('*') && !ran.text.contains('@'), "{}", ran.text);
    }

    for password in ["swordfish", "hunter2"] {
        let quote = format!("echo bad option {password}; exit 1");
        let server = lab.run_with(&format!("redis://:{password}@127.0.0.1:{}", port()), &["--start", &quote]);
        server.assert(2, "ended by itself");
        let adapter =
            lab.run(&format!("--start-timeout 1s --node app:{password}@db -- printenv TRIBUNAL_NODE"));
        adapter.assert(2, "");
        assert!(![server.text, adapter.text, adapter.history].concat().contains(password));
    }
}

#[test]
#[ignore = "needs redis-server, redis-cli"]
fn redis_keeps_the_keys_of_others_and_its_password() {
    let lab = Lab::new();
    let server =
        servers::redis(&lab, "--requirepass hunter2 --user reader on '>hunter3' '~*' +@read +@connection");
    let _running = server.start();
    let redis = |command: &str| shell(&format!("redis-cli -p {} -a hunter2 {command}", server.port));
    let url = |user: &str| server.url.replace("//", &format!("//{user}@"));
    redis("mset k0 theirs tribunal theirs");

    let ran = lab.passes(&format!("{} -m linearizable --seed 7", url(":hunter2")), &[]);
    assert!(!ran.text.contains("hunter") && !ran.history.contains("hunter"));
    assert_eq!(ran.lines()[0]["run"]["seed"], 7);
    assert_eq!((redis("dbsize"), redis("get k0")), ("2\n".into(), "theirs\n".into()));

    let ran = lab.passes(&format!("{} -m linearizable operations=50", url("hunter2")), &[]);
    assert!(!ran.text.contains("hunter") && !ran.history.contains("hunter"));

    lab.run(&url(":hunter4")).assert(2, "WRONGPASS");
    lab.run(&url("reader:hunter3")).assert(2, "permission");

    lab.passes(&format!("{} -m linearizable --keep", url(":hunter2")), &[]).assert(0, "kept");
    assert_ne!(redis("dbsize"), "2\n");
}

#[test]
#[ignore = "needs postgres, setpriv, psql"]
fn postgresql_keeps_the_tables_of_others_and_names_a_missing_right() {
    let lab = Lab::new();
    let (server, psql) = (servers::postgres(&lab), program("psql"));
    let _running = server.start();
    let psql = format!("{} -At {}", psql.display(), server.url);
    let sql = |statement: &str| shell(&format!("{psql} -c \"{statement}\""));
    wait_for("PostgreSQL", || shell(&format!("{psql} -c 'SELECT 1' || true")) == "1\n");
    sql(
        "CREATE TABLE tribunal (k int); REVOKE CREATE ON SCHEMA public FROM PUBLIC; CREATE USER guest PASSWORD 'hunter2'",
    );

    lab.passes(&format!("{} -m read-committed --fault cut faults=2", server.url), &[]);
    assert_eq!(sql("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"), "tribunal\n");

    for (password, message) in
        [("hunter2", "permission denied"), ("hunter3", "password authentication failed")]
    {
        let ran = lab.run(&server.url.replace("tester", &format!("guest:{password}")));
        ran.assert(2, message);
        assert!(!ran.text.contains("hunter"));
    }
}
