//! Clients call the store, which is killed with half a page on disk and started again. Then their history is checked.

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tribunal::checker::history::EventKind;
use tribunal::{Check, Function, History, HistoryBuilder, Micro, Model, Operation, Outcome, SpecKind, Value};
use tribunal_example_wal::Commit;

const CLIENTS: i64 = 4;
const ROUNDS: i64 = 12;
const KEYS: [&str; 2] = ["x", "y"];

/// The process of the store; dropping it kills it.
struct Server {
    process: Child,
    printed: BufReader<ChildStdout>,
    port: u16,
}

impl Server {
    fn start(log: &PathBuf, commit: Commit) -> io::Result<Self> {
        let mut process = Command::new(env!("CARGO_BIN_EXE_wal-store"))
            .arg(log)
            .arg(commit.name())
            .stdout(Stdio::piped())
            .spawn()?;
        let mut printed = BufReader::new(process.stdout.take().expect("it is piped"));
        let mut port = String::new();
        printed.read_line(&mut port)?;
        let port = port.trim().parse().map_err(io::Error::other)?;
        Ok(Self { process, printed, port })
    }

    fn connect(&self) -> io::Result<BufReader<TcpStream>> {
        let stream = TcpStream::connect(("127.0.0.1", self.port))?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(Duration::from_secs(20)))?;
        Ok(BufReader::new(stream))
    }
}

impl Drop for Server {
    /// `kill -9`.
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

/// What a client did.
#[derive(Clone, Debug)]
enum Call {
    /// Both keys get a value in one step.
    Write(i64),
    /// What both keys held.
    Read(Vec<Option<i64>>),
    Flush,
}

/// Process, call, start and end. The end is `None` if there was no answer.
type Row = (i64, Call, i64, Option<i64>);

/// A recording: its clock counts calls and answers.
#[derive(Default)]
struct Recording {
    clock: AtomicI64,
    rows: Mutex<Vec<Row>>,
}

impl Recording {
    fn now(&self) -> i64 {
        self.clock.fetch_add(1, Ordering::SeqCst)
    }

    /// Sends a line and records the outcome. Returns false if no answer came.
    fn call(&self, process: i64, connection: &mut BufReader<TcpStream>, call: Call) -> bool {
        let line = match &call {
            Call::Write(value) => format!("write x={value} y={value}\n"),
            Call::Read(_) => "read x y\n".into(),
            Call::Flush => "flush\n".into(),
        };
        self.send(process, connection, &line, call)
    }

    fn send(&self, process: i64, connection: &mut BufReader<TcpStream>, line: &str, call: Call) -> bool {
        let start = self.now();
        let mut answer = String::new();
        let sent = connection.get_mut().write_all(line.as_bytes());
        let came = sent.and_then(|()| connection.read_line(&mut answer)).is_ok_and(|length| length > 0);
        let end = came.then(|| self.now());
        let call = match call {
            Call::Read(_) => Call::Read(answer.split_whitespace().map(|word| word.parse().ok()).collect()),
            call => call,
        };
        self.rows.lock().unwrap_or_else(PoisonError::into_inner).push((process, call, start, end));
        came
    }

    fn history(self, crash: i64) -> History {
        let mut builder = HistoryBuilder::new();
        builder.push_event(EventKind::Crash, Some(crash));
        for (process, call, start, end) in self.rows.into_inner().unwrap_or_else(PoisonError::into_inner) {
            let process = builder.process_int(process);
            let keys = KEYS.map(|key| builder.key_text(key));
            let (function, micros) = match call {
                Call::Write(value) => {
                    let value = builder.int(value);
                    (Function::Txn, keys.map(|key| Micro::new(Function::Write, key, value)).to_vec())
                }
                Call::Read(values) => {
                    let mut values =
                        values.into_iter().map(|value| value.map_or(Value::NULL, |value| builder.int(value)));
                    let read = |key| Micro::new(Function::Read, key, values.next().unwrap_or(Value::ABSENT));
                    (Function::Txn, keys.map(read).to_vec())
                }
                Call::Flush => {
                    let lock = builder.lock(Value::NULL);
                    (Function::Sync, vec![Micro::sync(Function::Sync, lock)])
                }
            };
            let outcome = if end.is_some() { Outcome::Ok } else { Outcome::Info };
            let operation =
                Operation { outcome, start: Some(start), end, ..Operation::new(process, function, &micros) };
            builder.push(&operation).expect("an operation");
        }
        builder.finish().expect("a history")
    }
}

/// Clients write and read, and one flushes. Then the store dies with half a page on disk, restarts, and is read and written
/// again.
fn run(commit: Commit) -> History {
    let log = log_of(commit);
    _ = std::fs::remove_file(&log);
    let mut server = Server::start(&log, commit).expect("a store");
    let recording = Recording::default();
    let work = |server: &Server, first: i64| {
        std::thread::scope(|scope| {
            for process in 0..CLIENTS {
                let (recording, mut connection) = (&recording, server.connect().expect("a connection"));
                scope.spawn(move || {
                    for round in first..first + ROUNDS {
                        recording.call(process, &mut connection, Call::Read(Vec::new()));
                        recording.call(process, &mut connection, Call::Write(round * CLIENTS + process + 1));
                    }
                });
            }
        });
    };
    work(&server, 0);
    let mut connection = server.connect().expect("a connection");
    assert!(recording.call(0, &mut connection, Call::Flush));
    work(&server, ROUNDS);
    // The transaction that the crash cuts off; its client waits until the store is dead.
    std::thread::scope(|scope| {
        let recording = &recording;
        scope.spawn(move || {
            let value = 1_000_000;
            let answered = recording.send(
                1,
                &mut connection,
                &format!("tear x={value} y={value}\n"),
                Call::Write(value),
            );
            assert!(!answered, "nobody answers any more");
        });
        let mut torn = String::new();
        server.printed.read_line(&mut torn).expect("a line");
        assert_eq!(torn, "torn\n");
        drop(server);
    });
    let crash = recording.now();
    let server = Server::start(&log, commit).expect("a store that recovers");
    work(&server, 2 * ROUNDS);
    recording.history(crash)
}

fn log_of(commit: Commit) -> PathBuf {
    PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("{}.log", commit.name()))
}

/// The violation in the log that a run left, if there is one.
fn violation(commit: Commit) -> Option<String> {
    let printed = Command::new(env!("CARGO_BIN_EXE_wal-store")).arg(log_of(commit)).arg("print").output();
    tribunal_example_protocols::violation(&printed.expect("it runs").stdout, "write-ahead+correct-recovery")
}

fn holds(history: &History, model: Model) -> bool {
    let check = Check::new(model).spec(SpecKind::MultiRegister).timeout(Duration::from_secs(120));
    let report = check.no_explain().history(history);
    assert!(matches!(report.exit_code(), 0 | 1), "{report}");
    report.exit_code() == 0
}

#[test]
fn what_was_committed_is_there_whole_and_nothing_else_is() {
    let history = run(Commit::Last);
    assert_eq!(violation(Commit::Last), None);
    for &model in Model::RECOVERY {
        assert!(holds(&history, model), "{model}");
    }
}

#[test]
fn a_commit_record_that_is_written_too_early_leaves_half_a_transaction() {
    let history = run(Commit::First);
    assert!(violation(Commit::First).is_some_and(|text| text.contains("after its commit record")));
    for &model in Model::RECOVERY {
        assert!(!holds(&history, model), "{model}");
    }
}

#[test]
fn a_store_that_answers_before_it_writes_loses_the_last_answers_and_no_others() {
    let history = run(Commit::Later);
    assert!(!holds(&history, Model::DurableLinearizable));
    assert!(holds(&history, Model::BufferedDurableLinearizable));
}
