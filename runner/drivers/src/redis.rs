//! Redis and Valkey, without cluster mode. URLs work as in the `redis` crate, and `REDISCLI_AUTH` may hold the password.
//!
//! A transaction is `MULTI` and `EXEC`. An operation with a condition is a Lua script.

use crate::address::with_password_of;
use crate::{Driver, Options};
use redis::{Cmd, Connection, FromRedisValue, RedisError, Value, cmd};
use tribunal_runner::{
    ACCOUNTS, Client, Error, Key, OPENING_BALANCE, Operation, Response, Step, Tag, Workload,
};
use url::Url;

const PASSWORD: &str = "REDISCLI_AUTH";

pub(crate) const DRIVER: Driver = Driver {
    name: "Redis",
    workloads: Workload::ALL,
    isolations: &[],
    has_sql: false,
    schemes: &["redis", "rediss", "valkey", "valkeys"],
    port: Some(6379),
    secret_variables: &[PASSWORD],
    complete: |url| Ok(with_password_of(PASSWORD, url)),
    connect,
};

const CAS: &str =
    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";

const RELEASE: &str =
    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])";

const TRANSFER: &str = "if tonumber(redis.call('HGET', KEYS[1], ARGV[1])) < tonumber(ARGV[3]) then return 0 end \
    redis.call('HINCRBY', KEYS[1], ARGV[1], -ARGV[3]) redis.call('HINCRBY', KEYS[1], ARGV[2], ARGV[3]) return 1";

/// The version is the value, which is unique. A count would be reused after a crash that loses writes.
const WRITE_IF: &str = "if (redis.call('GET', KEYS[1]) or '0') ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";

struct Redis {
    connection: Connection,
    prefix: String,
}

fn connect(url: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    crate::prepare_tls();
    let client = redis::Client::open(url.as_str()).map_err(|error| Error::Fatal(error.to_string()))?;
    let connection = client.get_connection().map_err(|error| classify(&error))?;
    let mut redis = Redis { connection, prefix: options.namespace.clone() };

    // A server that is loading its data accepts connections, but no command with a key.
    redis.query::<bool>(&redis.command("EXISTS", Key(0)))?;
    Ok(Box::new(redis))
}

fn classify(error: &RedisError) -> Error {
    let message = error.to_string();
    match error.code() {
        _ if error.kind() == redis::ErrorKind::AuthenticationFailed => Error::Fatal(message),
        Some("NOAUTH" | "WRONGPASS" | "NOPERM") => Error::Fatal(message),
        Some("MOVED" | "ASK" | "CROSSSLOT") => {
            Error::Fatal(format!("cluster mode is not supported: {message}"))
        }
        // The server rejects these before it runs anything.
        Some("LOADING" | "READONLY" | "MASTERDOWN") => Error::Refused(message),
        _ => Error::Unknown(message),
    }
}

impl Client for Redis {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        let done = |()| Response::Done;
        match *operation {
            Operation::Read(key) | Operation::ReadCounter(key) => {
                self.query(&self.command("GET", key)).map(Response::Value)
            }
            Operation::Write(key, value) => self.query(self.command("SET", key).arg(value)).map(done),
            Operation::Cas { key, old, new } => self.script(CAS, key, &[old, new]).map(Response::Applied),
            Operation::Transaction(ref steps) => self.transaction(steps).map(Response::Steps),

            Operation::OpenBank(key) => {
                let accounts: Vec<(u8, i64)> =
                    (0..ACCOUNTS).map(|account| (account, OPENING_BALANCE)).collect();
                self.query(self.command("HSET", key).arg(accounts)).map(done)
            }
            Operation::ReadBank(key) => {
                let accounts: Vec<i64> = (0..ACCOUNTS.into()).collect();
                self.query(self.command("HMGET", key).arg(accounts)).map(Response::Values)
            }
            Operation::Transfer { key, from, to, amount } => {
                let is_covered = self.script(TRANSFER, key, &[from.into(), to.into(), amount])?;
                if is_covered { Ok(Response::Done) } else { Err(Error::Refused("insufficient funds".into())) }
            }

            Operation::Add(key, element) => self.query(self.command("SADD", key).arg(element)).map(done),
            Operation::ReadSet(key) => self.query(&self.command("SMEMBERS", key)).map(Response::Values),
            Operation::Increment(key, amount) => {
                self.query(self.command("INCRBY", key).arg(amount)).map(Response::Value)
            }
            Operation::Enqueue(key, value) => self.query(self.command("RPUSH", key).arg(value)).map(done),
            Operation::Dequeue(key) => self.query(&self.command("LPOP", key)).map(Response::Value),

            Operation::Acquire { key, owner } => {
                self.query(self.command("SETNX", key).arg(owner)).map(Response::Applied)
            }
            Operation::Release { key, owner } => self.script(RELEASE, key, &[owner]).map(Response::Applied),
            Operation::ReadTagged(key) => {
                let value: Option<i64> = self.query(&self.command("GET", key))?;
                Ok(Response::Tagged(value.map(|value| (value, value.into()))))
            }
            Operation::WriteIf { key, value, ref expected } => {
                let is_written = self.script(
                    WRITE_IF,
                    key,
                    &[expected.as_ref().and_then(Tag::as_i64).unwrap_or(0), value],
                )?;
                Ok(if is_written { Response::Written(Some(value.into())) } else { Response::Applied(false) })
            }
        }
    }

    fn set_up(&mut self) -> Result<(), Error> {
        let is_free: bool = self.query(cmd("SETNX").arg(self.claim()).arg(1))?;
        if is_free { Ok(()) } else { Err(Error::Fatal(format!("the prefix {} is in use", self.prefix))) }
    }

    fn clean_up(&mut self, keys: u32) -> Result<(), Error> {
        let names: Vec<String> = (0..keys).map(|key| self.name(Key(key))).chain([self.claim()]).collect();
        names.chunks(1_000).try_for_each(|names| self.query(cmd("DEL").arg(names)))
    }
}

impl Redis {
    fn name(&self, key: Key) -> String {
        format!("{}:{key}", self.prefix)
    }

    /// The key that marks the prefix as taken.
    fn claim(&self) -> String {
        format!("{}:run", self.prefix)
    }

    fn command(&self, name: &str, key: Key) -> Cmd {
        let mut command = cmd(name);
        command.arg(self.name(key));
        command
    }

    fn query<T: FromRedisValue>(&mut self, command: &Cmd) -> Result<T, Error> {
        command.query(&mut self.connection).map_err(|error| classify(&error))
    }

    fn script(&mut self, script: &str, key: Key, arguments: &[i64]) -> Result<bool, Error> {
        self.query(cmd("EVAL").arg(script).arg(1).arg(self.name(key)).arg(arguments))
    }

    fn transaction(&mut self, steps: &[Step]) -> Result<Vec<Response>, Error> {
        let mut pipeline = redis::pipe();
        for &step in steps {
            let name = self.name(step.key());
            match step {
                Step::Read(_) => pipeline.cmd("GET").arg(name),
                Step::Write(_, value) => pipeline.cmd("SET").arg(name).arg(value),
                Step::ReadList(_) => pipeline.cmd("LRANGE").arg(name).arg(0).arg(-1),
                Step::Append(_, value) => pipeline.cmd("RPUSH").arg(name).arg(value),
            };
        }

        // Redis does not roll back, so the error of one command says nothing about the others.
        let replies: Vec<Value> = pipeline.atomic().query(&mut self.connection).map_err(Error::unknown)?;
        let response = |(step, reply): (&Step, Value)| match step {
            Step::Read(_) => redis::from_redis_value(reply).map(Response::Value),
            Step::ReadList(_) => redis::from_redis_value(reply).map(Response::Values),
            Step::Write(..) | Step::Append(..) => Ok(Response::Done),
        };
        steps.iter().zip(replies).map(response).collect::<Result<_, _>>().map_err(Error::unknown)
    }
}
