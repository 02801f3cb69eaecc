//! A process that the run started, together with all processes that it starts in turn. No other process gets a signal.

#[cfg(unix)]
mod tree;

use crate::Environment;
use std::io;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(5);

/// How long a command of the user's may take.
const COMMAND_TIME: Duration = Duration::from_secs(60);

/// Stopped processes. Dropping it lets them continue.
#[cfg(unix)]
pub(crate) type Paused = tree::Tree;
#[cfg(not(unix))]
pub(crate) type Paused = ();

/// Dropping it kills it.
#[derive(Debug)]
pub struct Process {
    child: Child,
    /// Once the process has been waited for, its id may belong to another.
    status: Option<ExitStatus>,
}

/// A command line for the system's shell.
pub(crate) fn shell(line: &str, environment: &Environment) -> Command {
    let mut command = Command::new(if cfg!(windows) { "cmd" } else { "sh" });

    // `cmd` does not understand escaped quotes. With `/S`, it removes the outer pair and keeps the rest.
    #[cfg(windows)]
    std::os::windows::process::CommandExt::raw_arg(&mut command, format!("/S /C \"{line}\""));
    #[cfg(not(windows))]
    command.args(["-c", line]);

    environment.apply(&mut command);
    command
}

/// Whether a signal ended a process. A shell that started it reports 128 more than the signal's number.
pub(crate) fn is_crash(status: ExitStatus) -> bool {
    status.code().is_none_or(|code| (129..160).contains(&code))
}

impl Process {
    /// Starts a process in a group of its own, so that Ctrl-C reaches only the runner.
    pub fn start(command: &mut Command) -> io::Result<Self> {
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(command, 0);
        Ok(Self { child: command.spawn()?, status: None })
    }

    /// Starts a command line of the user's. It prints to standard error, because standard output belongs to the results.
    pub(crate) fn of_user(line: &str, environment: &Environment) -> io::Result<Self> {
        Self::start(shell(line, environment).stdin(Stdio::null()).stdout(io::stderr()))
    }

    /// Runs a command line of the user's to its end. An error is the predicate of a sentence.
    pub(crate) fn execute(line: &str, environment: &Environment) -> Result<(), String> {
        let process = Self::of_user(line, environment);
        match process
            .map_err(|error| format!("cannot be started ({error})"))?
            .wait_leaving_others(COMMAND_TIME)
        {
            Some(status) if status.success() => Ok(()),
            Some(status) => Err(format!("failed ({status})")),
            None => Err(format!("did not end within {} s", COMMAND_TIME.as_secs())),
        }
    }

    /// Its pipes.
    pub fn child(&mut self) -> &mut Child {
        &mut self.child
    }

    /// Waits for the process itself. What it has started in the background goes on.
    pub(crate) fn wait_leaving_others(&mut self, limit: Duration) -> Option<ExitStatus> {
        let deadline = Instant::now() + limit;
        while self.status.is_none() {
            self.status = self.child.try_wait().ok().flatten();
            if self.status.is_some() || Instant::now() >= deadline {
                break;
            }
            sleep(POLL);
        }
        self.status
    }

    /// Waits for the process. If it ends, the rest of its group is killed.
    pub fn wait(&mut self, limit: Duration) -> Option<ExitStatus> {
        if self.status.is_none() && self.wait_leaving_others(limit).is_some() {
            #[cfg(unix)]
            tree::Tree::group(&self.child).kill();
        }
        self.status
    }

    /// Kills all processes at once, as a crash would.
    pub(crate) fn kill(&mut self) {
        if self.status.is_none() {
            #[cfg(unix)]
            tree::Tree::stop(&self.child).kill();
            _ = self.child.kill();
            self.status = self.child.wait().ok();
        }
    }

    /// Asks the processes to end, and kills those that are left after `limit`.
    pub(crate) fn terminate(&mut self, limit: Duration) {
        #[cfg(unix)]
        if self.status.is_none() {
            tree::Tree::stop(&self.child).terminate(limit);
        }
        #[cfg(not(unix))]
        let _ = limit;
        self.kill();
    }

    /// Stops the processes until the result is dropped.
    #[cfg(unix)]
    pub(crate) fn pause(&self) -> Option<Paused> {
        self.status.is_none().then(|| tree::Tree::stop(&self.child))
    }

    #[cfg(not(unix))]
    pub(crate) fn pause(&self) -> Option<Paused> {
        None
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}
