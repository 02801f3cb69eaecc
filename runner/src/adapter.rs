//! A client that is another program: one request a line on its standard input, one reply a line on its standard output.
//!
//! `program` runs the process and carries the lines. `in_order` and `shared` are the two ways to match replies to requests, and
//! `sql` sends statements instead of operations.

mod in_order;
mod program;
mod shared;
mod sql;

pub use sql::SqlSession;

use crate::process::Paused;
use crate::{Client, Codec, Environment, Error, Node, Operation, Response, Secrets, json, locked};
use program::{Deaths, Program};
use shared::Shared;
use std::ffi::OsString;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

/// How the clients are spread over processes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mode {
    /// Each client has a process of its own.
    Client,
    /// One process serves all clients of a node, as an embedded store needs.
    Shared,
    /// The same, but its requests are SQL statements. A driver makes them, and gets its connections from [`Adapter::session`].
    Sql,
}

impl Mode {
    /// All modes.
    pub const ALL: &[Self] = &[Self::Client, Self::Shared, Self::Sql];

    /// Its name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::Shared => "shared",
            Self::Sql => "sql",
        }
    }
}

/// How to start an adapter and talk to it.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The name of its node.
    pub name: String,
    /// The program.
    pub program: OsString,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// Its variables. Keys begin with the prefix.
    pub environment: Environment,
    /// How many processes there are.
    pub mode: Mode,
    /// How values are written.
    pub codec: Codec,
    /// How long a reply may take.
    pub timeout: Duration,
    /// How much longer the first reply may take.
    pub start_time: Duration,
    /// What its messages must not show.
    pub secrets: Secrets,
}

/// One node that is reached through a program.
#[derive(Debug)]
pub struct Adapter {
    settings: Arc<Settings>,
    deaths: Arc<Deaths>,
    state: Mutex<State>,
}

#[derive(Default, Debug)]
struct State {
    programs: Vec<Weak<Program>>,
    shared: Option<Arc<Shared>>,
    /// The number of SQL sessions so far.
    sessions: usize,
    pauses: Vec<Paused>,
    /// Why no process may be started now.
    outage: Option<&'static str>,
}

impl Adapter {
    /// An adapter that has not been started.
    #[must_use]
    pub fn new(settings: Settings) -> Self {
        Self { settings: Arc::new(settings), deaths: Arc::default(), state: Mutex::default() }
    }

    /// A new session of an adapter that takes SQL.
    ///
    /// # Errors
    /// If its process cannot be started.
    pub fn session(&self) -> Result<SqlSession, Error> {
        let mut state = self.available()?;
        state.sessions += 1;
        Ok(SqlSession::new(self.shared(&mut state)?, state.sessions))
    }

    /// Kills its processes. The next session starts a new one.
    pub fn restart(&self) {
        self.kill();
        self.heal();
    }

    /// A sentence about its first crash during a request.
    pub(crate) fn crash(&self) -> Option<String> {
        let status = self.deaths.during_request.get()?;
        Some(format!("{} crashed during a request ({status})", self.settings.name))
    }

    /// The state, unless no process may be started now.
    fn available(&self) -> Result<MutexGuard<'_, State>, Error> {
        let mut state = locked(&self.state);
        if let Some(outage) = state.outage {
            return Err(Error::unknown(outage));
        }
        state.programs.retain(|program| program.strong_count() > 0);

        Ok(state)
    }

    /// The process of all clients. It is started if there is none.
    fn shared(&self, state: &mut State) -> Result<Arc<Shared>, Error> {
        let shared = match state.shared.take() {
            Some(shared) if shared.is_open() => shared,
            ended => {
                // The old process may hold the store's lock.
                ended.iter().for_each(|ended| ended.program.end(program::END_TIME));
                let shared = Shared::start(&self.settings, &self.deaths)?;
                state.programs.push(Arc::downgrade(&shared.program));
                Arc::new(shared)
            }
        };
        state.shared = Some(Arc::clone(&shared));
        Ok(shared)
    }

    /// Kills all its processes, and starts none until it is healed.
    pub(crate) fn kill(&self) {
        // All stop first, so that none sees another one die.
        self.pause();
        let mut state = locked(&self.state);
        state.outage = Some("the adapter is down");
        state.programs.drain(..).filter_map(|program| program.upgrade()).for_each(|program| program.kill());
        state.shared = None;
        state.pauses.clear();
    }

    /// Stops all its processes until it is healed.
    pub(crate) fn pause(&self) {
        let mut state = locked(&self.state);
        state.outage = Some("the adapter is paused");
        // Replacing a pause would end it.
        if state.pauses.is_empty() {
            state.pauses = state.programs.iter().filter_map(|program| program.upgrade()?.pause()).collect();
        }
    }

    pub(crate) fn heal(&self) {
        let mut state = locked(&self.state);
        state.pauses.clear();
        state.outage = None;
    }
}

impl Node for Adapter {
    fn name(&self) -> String {
        self.settings.name.clone()
    }

    fn connect(&self, client: usize) -> Result<Box<dyn Client>, Error> {
        let mut state = self.available()?;
        if self.settings.mode == Mode::Client {
            let connection = in_order::Connection::start(&self.settings, &self.deaths, client)?;
            state.programs.push(Arc::downgrade(&connection.program));
            return Ok(Box::new(connection));
        }

        Ok(Box::new(shared::Connection::new(self.shared(&mut state)?, client)))
    }

    fn manages_data(&self) -> bool {
        false
    }

    fn start_time(&self) -> Duration {
        self.settings.start_time
    }

    fn close(&self) -> Vec<String> {
        let mut state = locked(&self.state);
        state.outage = Some("the run has ended");
        let shared = state.shared.take();
        drop(state);

        let stray_lines = shared.and_then(|shared| shared.close());
        self.kill();
        self.deaths.warnings(&self.settings.name).into_iter().chain(stray_lines).collect()
    }
}

impl Settings {
    fn request(&self, operation: &Operation) -> json::Fields {
        json::request(operation, self.environment.prefix.as_deref().unwrap_or_default(), self.codec)
    }

    /// What a reply says. The outer error is a message about a reply of the wrong shape.
    fn read(&self, operation: &Operation, reply: &Line) -> Result<Result<Response, Error>, String> {
        let fields = reply.fields.as_ref().ok_or_else(|| "one JSON object".to_owned());
        match fields.and_then(|fields| json::reply(operation, fields, self.codec)) {
            Ok(result) => Ok(result.map_err(|error| error.map(|message| self.secrets.screen(message)))),
            Err(expected) => Err(format!(
                "the adapter answered a {} with `{}`; expected {expected}",
                operation.function(),
                self.quote(reply)
            )),
        }
    }

    /// The beginning of a line. Secrets go first, because the cut could leave a part of one.
    fn quote(&self, line: &Line) -> String {
        self.secrets.screen(&line.text).chars().take(100).collect()
    }
}

/// A line that an adapter printed.
#[derive(Debug)]
struct Line {
    text: String,
    /// `None` if it is no JSON object.
    fields: Option<json::Fields>,
}

impl Line {
    /// Whether it was meant as a reply, and is not a line of a log.
    fn is_reply(&self) -> bool {
        let outcome = self.fields.as_ref().and_then(|fields| fields.get("outcome")?.as_str());
        matches!(outcome, Some("ok" | "fail" | "info" | "impossible"))
    }
}
