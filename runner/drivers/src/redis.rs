//! Redis and Valkey, without cluster mode. URLs work as in the `redis` crate, and `REDISCLI_AUTH` may hold the password.
//!
//! A transaction is `MULTI` and `EXEC`. An operation with a condition is a Lua script.

mod streams;

use crate::address::{only_parameters, with_password_of};
use crate::template::{self, as_operation, fill};
use crate::{Driver, Options};
use redis::{Cmd, Connection, RedisError, Value, cmd};
use tribunal_runner::{
    ACCOUNTS, About, Client, Error, Key, OPENING_BALANCE, Operation, Removal, Response, Step, Workload,
};
use url::Url;

const PASSWORD: &str = "REDISCLI_AUTH";

pub(crate) const DRIVER: Driver = Driver {
    name: "Redis",
    workloads: Workload::WITHOUT_WATCH,
    isolations: &[],
    sql: None,
    schemes: &["redis", "rediss", "valkey", "valkeys"],
    port: Some(6379),
    secret_variables: &[PASSWORD],
    complete,
    connect,
};

const CAS: &str =
    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";

const RELEASE: &str =
    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])";

const TRANSFER: &str = "if redis.call('EXISTS', KEYS[1]) == 0 then \
    for account = 0, 4 do redis.call('HSET', KEYS[1], account, 100) end end \
    local from = redis.call('HGET', KEYS[1], ARGV[1]) \
    if not from or not redis.call('HGET', KEYS[1], ARGV[2]) then return -1 end \
    if tonumber(from) < tonumber(ARGV[3]) then return 0 end \
    redis.call('HINCRBY', KEYS[1], ARGV[1], -ARGV[3]) redis.call('HINCRBY', KEYS[1], ARGV[2], ARGV[3]) return 1";

/// The keys that one command of the clean-up removes.
const REMOVALS: u32 = 1_000;

/// The words of a command. `{key}` stands for the key with its prefix.
type Template = &'static [&'static str];

const GET: (&str, Template) = ("read", &["GET", "{key}"]);
const DELETE: (&str, Template) = ("delete", &["DEL", "{key}"]);

/// The command of each function of a workload, or of each step of its transactions.
fn templates(workload: Workload) -> &'static [(&'static str, Template)] {
    match workload {
        Workload::Register => &[
            GET,
            ("write", &["SET", "{key}", "{value}"]),
            ("cas", &["EVAL", CAS, "1", "{key}", "{old}", "{value}"]),
            DELETE,
        ],
        Workload::ListAppend => {
            &[("r", &["LRANGE", "{key}", "0", "-1"]), ("append", &["RPUSH", "{key}", "{value}"])]
        }
        Workload::RwRegister => &[("r", &["GET", "{key}"]), ("w", &["SET", "{key}", "{value}"])],
        Workload::Bank => &[
            ("read", &["HMGET", "{key}", "0", "1", "2", "3", "4"]),
            ("transfer", &["EVAL", TRANSFER, "1", "{key}", "{from}", "{to}", "{amount}"]),
        ],
        Workload::Set => &[("add", &["SADD", "{key}", "{value}"]), ("read", &["SMEMBERS", "{key}"])],
        Workload::Counter => &[("inc", &["INCRBY", "{key}", "{value}"]), GET],
        Workload::Queue => &[("enqueue", &["RPUSH", "{key}", "{value}"]), ("dequeue", &["LPOP", "{key}"])],
        Workload::Lock => &[
            ("acquire", &["SETNX", "{key}", "{process}"]),
            ("release", &["EVAL", RELEASE, "1", "{key}", "{process}"]),
        ],
        // The version is the value, which is unique. A count would be reused after a crash that loses writes.
        Workload::ConditionalWrite => &[
            GET,
            ("create", &["SETNX", "{key}", "{value}"]),
            ("write-if", &["EVAL", CAS, "1", "{key}", "{expected}", "{value}"]),
            DELETE,
        ],
        // Reports show no commands of logs.
        Workload::Log | Workload::Watch => &[],
    }
}

struct Redis {
    connection: Connection,
    options: Options,
    /// The keys below this number have been removed.
    removed: u32,
}

fn complete(url: Url) -> Result<Url, String> {
    // This fragment turns off the verification of the server's certificate.
    let mut checked = url.clone();
    if matches!(url.scheme(), "rediss" | "valkeys") && url.fragment() == Some("insecure") {
        checked.set_fragment(None);
    }
    only_parameters(&checked, &["protocol"])?;
    Ok(with_password(url))
}

/// A single word before the `@` is the password, as for redis-cli, unless the environment has one.
fn with_password(url: Url) -> Url {
    let mut url = with_password_of(PASSWORD, url);
    if url.password().is_none() && !url.username().is_empty() {
        let password = url.username().to_owned();
        _ = url.set_password(Some(&password));
        _ = url.set_username("");
    }
    url
}

fn connect(url: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    crate::prepare_tls();
    let client = redis::Client::open(url.as_str()).map_err(|error| Error::Fatal(error.to_string()))?;
    let connection = client.get_connection().map_err(|error| classify(&error, options))?;
    let mut redis = Redis { connection, options: options.clone(), removed: 0 };

    // A server that is loading its data accepts connections, but no command with a key.
    redis.query(cmd("EXISTS").arg(redis.claim()))?;
    Ok(Box::new(redis))
}

fn classify(error: &RedisError, options: &Options) -> Error {
    let message = error.to_string();
    match error.code() {
        _ if error.is_io_error() => Error::Unknown(message),
        Some("NOAUTH" | "WRONGPASS" | "NOPERM") => Error::Fatal(message),
        _ if error.kind() == redis::ErrorKind::AuthenticationFailed => Error::Fatal(match error.detail() {
            // A server that does not know a command repeats its arguments.
            Some(detail) => format!("authentication failed: {}", options.secrets.screen(detail)),
            None => message,
        }),
        Some("MOVED" | "ASK" | "CROSSSLOT") => {
            Error::Fatal(format!("cluster mode is not supported: {message}"))
        }
        // The server rejects these before it runs anything.
        Some("LOADING" | "READONLY" | "MASTERDOWN") => Error::Refused(message),
        // The run gives each key one type.
        Some("WRONGTYPE") => Error::Impossible(message),
        _ => Error::Unknown(options.secrets.screen(&message)),
    }
}

impl Client for Redis {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        let reply = match *operation {
            Operation::Transaction(ref steps) => return self.transaction(steps).map(Response::Steps),
            Operation::Send(key, value) => return self.send(key, value),
            Operation::Poll { key, from } => return self.poll(key, from),
            _ => self.query(&self.command(operation.function(), operation)?)?,
        };

        Ok(match (operation, &reply) {
            (Operation::Read(_) | Operation::ReadCounter(_) | Operation::Dequeue(_), _) => {
                Response::Value(self.value(&reply)?)
            }
            (Operation::ReadTagged(_), _) => {
                Response::Tagged(self.value(&reply)?.map(|value| (value, value.into())))
            }
            (Operation::ReadSet(_), _) => Response::Values(self.values(&reply)?),
            // No transfer has opened it yet.
            (Operation::ReadBank(_), Value::Array(balances))
                if balances.iter().all(|held| *held == Value::Nil) =>
            {
                Response::Values(vec![OPENING_BALANCE; ACCOUNTS.into()])
            }
            (Operation::ReadBank(_), Value::Array(balances)) if balances.len() == usize::from(ACCOUNTS) => {
                let balance = |(balance, account)| {
                    self.value(balance)?
                        .ok_or_else(|| Error::Missing(format!("account {account} is missing")))
                };
                Response::Values(balances.iter().zip(0..ACCOUNTS).map(balance).collect::<Result<_, _>>()?)
            }

            (Operation::Transfer { .. }, Value::Int(0)) => {
                return Err(Error::Refused("insufficient funds".into()));
            }
            (Operation::Transfer { .. }, Value::Int(-1)) => {
                return Err(Error::Missing("an account is missing".into()));
            }
            (Operation::Increment(..), &Value::Int(sum)) => Response::Value(Some(sum)),
            (&Operation::WriteIf { value, .. }, Value::Int(1)) => Response::Written(Some(value.into())),
            (
                Operation::Cas { .. }
                | Operation::Acquire { .. }
                | Operation::Release { .. }
                | Operation::WriteIf { .. },
                &Value::Int(applied @ (0 | 1)),
            ) => Response::Applied(applied == 1),

            (Operation::Write(..), Value::Okay)
            | (
                Operation::Delete(_)
                | Operation::Transfer { .. }
                | Operation::Add(..)
                | Operation::Enqueue(..),
                Value::Int(_),
            ) => Response::Done,
            _ => return Err(unexpected(&reply)),
        })
    }

    fn set_up(&mut self) -> Result<About, Error> {
        if self.query(cmd("SETNX").arg(self.claim()).arg(1))? != Value::Int(1) {
            return Err(Error::Fatal(format!("the prefix {} is in use", self.options.namespace)));
        }

        // A user may lack the right to ask.
        let info: String = cmd("INFO").arg("server").query(&mut self.connection).unwrap_or_default();
        let field =
            |name: &str| info.lines().find_map(|line| Some(line.strip_prefix(name)?.trim().to_owned()));
        let valkey = field("valkey_version:");
        Ok(About {
            store: valkey.as_ref().map(|_| "Valkey".into()),
            version: valkey.or_else(|| field("redis_version:")),
            isolation: None,
            commands: template::for_header(self.commands(), &self.options),
        })
    }

    fn find_data(&mut self) -> Result<(), Error> {
        let is_there = self.query(cmd("EXISTS").arg(self.claim()))? == Value::Int(1);
        if is_there { Ok(()) } else { Err(Error::Missing(format!("{} is missing", self.claim()))) }
    }

    fn clean_up(&mut self, keys: u32) -> Result<Removal, Error> {
        let batch = self.removed..keys.min(self.removed + REMOVALS);
        let names: Vec<String> = batch.clone().map(|key| self.name(Key(key))).collect();
        self.query(cmd("DEL").arg(self.claim()).arg(names))?;

        self.removed = batch.end;
        Ok(if batch.end == keys { Removal::Done } else { Removal::Partial })
    }
}

impl Redis {
    fn name(&self, key: impl std::fmt::Display) -> String {
        format!("{}:{key}", self.options.namespace)
    }

    /// The key that marks the prefix as taken.
    fn claim(&self) -> String {
        self.name("run")
    }

    /// The commands as redis-cli takes them.
    fn commands(&self) -> template::Commands {
        let word = |&word: &&str| match word {
            "{key}" => self.name(word),
            script if script.contains(' ') => format!("\"{script}\""),
            _ => word.into(),
        };
        let line = |words: Template| vec![words.iter().map(word).collect::<Vec<_>>().join(" ")];

        let functions =
            templates(self.options.workload).iter().map(|&(function, words)| (function, line(words)));
        let has_transactions = matches!(self.options.workload, Workload::ListAppend | Workload::RwRegister);
        functions
            .chain(has_transactions.then(|| ("txn", ["MULTI", "{steps}", "EXEC"].map(String::from).into())))
            .collect()
    }

    fn command(&self, function: &str, operation: &Operation) -> Result<Cmd, Error> {
        let template = templates(self.options.workload).iter().find(|template| template.0 == function);
        let mut command = Cmd::new();
        for &word in template.ok_or_else(|| Error::unsupported(operation))?.1 {
            let filled = fill(word, operation, self.options.codec);
            command.arg(if word == "{key}" { self.name(filled) } else { filled });
        }
        Ok(command)
    }

    fn query(&mut self, command: &Cmd) -> Result<Value, Error> {
        command.query(&mut self.connection).map_err(|error| classify(&error, &self.options))
    }

    /// It reads each reply itself, because only all of them together tell whether the commands ran.
    fn transaction(&mut self, steps: &[Step]) -> Result<Vec<Response>, Error> {
        let mut request = cmd("MULTI").get_packed_command();
        for &step in steps {
            request.extend(self.command(step.function(), &as_operation(step))?.get_packed_command());
        }
        request.extend(cmd("EXEC").get_packed_command());

        self.connection.send_packed_command(&request).map_err(Error::unknown)?;
        let replies = (0..steps.len() + 2).map(|_| self.connection.recv_response().map_err(Error::unknown));
        let replies = replies.collect::<Result<Vec<Value>, Error>>()?;
        let first_error = replies.iter().find_map(|reply| self.error(reply));

        match (&replies[0], &replies[steps.len() + 1], first_error) {
            (_, _, Some(fatal @ Error::Fatal(_))) => Err(fatal),
            (Value::Okay, Value::Nil, _) => Err(Error::Refused("EXEC was aborted".into())),
            (Value::Okay, Value::ServerError(last), Some(first)) if last.code() == "EXECABORT" => {
                Err(Error::Refused(first.to_string()))
            }
            // Without its MULTI, each command has run by itself.
            (_, _, Some(error)) => Err(Error::Unknown(error.to_string())),
            (Value::Okay, Value::Array(results), None) if results.len() == steps.len() => {
                steps.iter().zip(results).map(|(&step, result)| self.result(step, result)).collect()
            }
            (_, other, None) => Err(unexpected(other)),
        }
    }

    fn result(&self, step: Step, reply: &Value) -> Result<Response, Error> {
        match (step, reply, self.error(reply)) {
            // Redis does not roll back, so the refusal of one command says nothing about the others.
            (_, _, Some(Error::Refused(message))) => Err(Error::Unknown(message)),
            (_, _, Some(error)) => Err(error),
            (Step::Read(_), ..) => self.value(reply).map(Response::Value),
            (Step::ReadList(_), ..) => self.values(reply).map(Response::Values),
            (Step::Write(..), Value::Okay, _) | (Step::Append(..), Value::Int(_), _) => Ok(Response::Done),
            _ => Err(unexpected(reply)),
        }
    }

    fn error(&self, reply: &Value) -> Option<Error> {
        let Value::ServerError(error) = reply else { return None };
        Some(classify(&error.clone().into(), &self.options))
    }

    fn value(&self, reply: &Value) -> Result<Option<i64>, Error> {
        match reply {
            Value::Nil => Ok(None),
            Value::BulkString(bytes) => self.options.codec.decode(&String::from_utf8_lossy(bytes)).map(Some),
            _ => Err(unexpected(reply)),
        }
    }

    fn values(&self, reply: &Value) -> Result<Vec<i64>, Error> {
        let (Value::Array(elements) | Value::Set(elements)) = reply else { return Err(unexpected(reply)) };
        elements.iter().map(|element| self.value(element)?.ok_or_else(|| unexpected(reply))).collect()
    }
}

fn unexpected(reply: &Value) -> Error {
    let shown: String = format!("{reply:?}").chars().take(100).collect();
    Error::Impossible(format!("the reply {shown} does not fit the command"))
}
