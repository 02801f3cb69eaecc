//! etcd 3.4 and later, through its JSON gateway. The gRPC crates need `protoc` to build, which `cargo install` cannot provide.
//!
//! `etcds://` uses TLS, with the variables of `etcdctl` for certificates. Every operation is one request.

mod watch;

use crate::address::{decoded, only_parameters, with_password_of};
use crate::template::{self, Commands};
use crate::{Driver, Isolation, Options, http};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::fmt::Display;
use tribunal_runner::{About, Client, Codec, Error, Key, Operation, Removal, Response, Step, Workload};
use ureq::typestate::WithBody;
use ureq::{Agent, RequestBuilder};
use url::Url;

const PASSWORD: &str = "ETCDCTL_PASSWORD";

pub(crate) const DRIVER: Driver = Driver {
    name: "etcd",
    workloads: &[
        Workload::Register,
        Workload::RwRegister,
        Workload::Set,
        Workload::Lock,
        Workload::ConditionalWrite,
        Workload::Watch,
    ],
    isolations: &[Isolation::Linearizable, Isolation::Serializable],
    sql: None,
    schemes: &["etcd", "etcds"],
    port: Some(PORT),
    secret_variables: &[PASSWORD],
    complete,
    connect,
};

const PORT: u16 = 2379;

/// The key that marks the prefix as taken.
const CLAIM: &str = "run";

struct Etcd {
    agent: Agent,
    base: String,
    token: Option<String>,
    prefix: String,
    /// Reads are served by the member alone, and may be stale.
    is_serializable: bool,
    /// How far the revisions of the workload `watch` are behind those of etcd, once that is known.
    shift: Option<i64>,
    options: Options,
}

fn complete(url: Url) -> Result<Url, String> {
    only_parameters(&url, &[])?;
    http::check_prefix(&decoded(url.path()))?;
    Ok(with_password_of(PASSWORD, url))
}

fn connect(url: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    let scheme = if url.scheme() == "etcds" { "https" } else { "http" };
    // Without the `/`, the run's keys would lie beside the prefix `app/` and within `app`, which may be somebody else's.
    let path = decoded(url.path().strip_prefix('/').unwrap_or_default());
    let separator = if path.is_empty() || path.ends_with('/') { "" } else { "/" };

    let mut etcd = Etcd {
        agent: http::agent(url, "ETCDCTL_CACERT", Some(["ETCDCTL_CERT", "ETCDCTL_KEY"]))?,
        base: format!(
            "{scheme}://{}:{}/v3",
            url.host_str().unwrap_or("localhost"),
            url.port().unwrap_or(PORT)
        ),
        token: None,
        shift: None,
        prefix: format!("{path}{separator}{}/", options.namespace),
        options: options.clone(),
        is_serializable: options.isolation == Some(Isolation::Serializable),
    };

    if !url.username().is_empty() {
        let login =
            json!({"name": decoded(url.username()), "password": decoded(url.password().unwrap_or_default())});
        etcd.token = etcd.call("auth/authenticate", &login)?["token"].as_str().map(String::from);
    }
    etcd.call("kv/range", &etcd.get(Key(0)))?;
    Ok(Box::new(etcd))
}

impl Client for Etcd {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        let applied = |revision: Option<i64>| Response::Applied(revision.is_some());
        match *operation {
            Operation::Read(key) => {
                Ok(Response::Value(self.values(&self.call("kv/range", &self.get(key))?)?.pop()))
            }
            Operation::Write(key, value) => {
                self.call("kv/put", &self.put(key, value)).map(|_| Response::Done)
            }
            Operation::Delete(key) => {
                self.call("kv/deleterange", &json!({"key": self.name(key)})).map(|_| Response::Done)
            }
            Operation::Cas { key, old, new } => self
                .conditional(self.holds(key, old), json!({"request_put": self.put(key, new)}))
                .map(applied),
            Operation::Transaction(ref steps) => self.transaction(steps).map(Response::Steps),

            Operation::Add(key, element) => {
                let put = self.put(format!("{key}/{element}"), element);
                self.call("kv/put", &put).map(|_| Response::Done)
            }
            Operation::ReadSet(key) => {
                let mut range = below(&format!("{}{key}/", self.prefix));
                range["serializable"] = self.is_serializable.into();
                self.values(&self.call("kv/range", &range)?).map(Response::Values)
            }

            Operation::Acquire { key, owner } => self
                .conditional(self.has_revision(key, 0), json!({"request_put": self.put(key, owner)}))
                .map(applied),
            Operation::Release { key, owner } => {
                let delete = json!({"request_delete_range": {"key": self.name(key)}});
                self.conditional(self.holds(key, owner), delete).map(applied)
            }
            Operation::ReadTagged(key) => {
                let range = self.call("kv/range", &self.get(key))?;
                let tagged = |value| Ok((value, integer(&range["kvs"][0]["mod_revision"])?.into()));
                self.values(&range)?.pop().map(tagged).transpose().map(Response::Tagged)
            }
            Operation::WriteIf { key, value, ref expected } => {
                let unchanged =
                    self.has_revision(key, expected.as_ref().and_then(Value::as_i64).unwrap_or(0));
                let revision = self.conditional(unchanged, json!({"request_put": self.put(key, value)}))?;
                Ok(revision
                    .map_or(Response::Applied(false), |revision| Response::Written(Some(revision.into()))))
            }

            Operation::Change(key, ref edits) => self.change(key, edits),
            Operation::List(key) => self.list(key),
            Operation::Watch { key, from, until } => self.watch(key, from, until),
            _ => Err(Error::unsupported(operation)),
        }
    }

    fn set_up(&mut self) -> Result<About, Error> {
        if !entries(&self.call("kv/range", &below(&self.prefix))?)?.is_empty() {
            return Err(Error::Fatal(format!("the prefix {} is in use", self.prefix)));
        }
        self.call("kv/put", &self.put(CLAIM, 0))?;

        let status = self.call("maintenance/status", &json!({})).unwrap_or_default();
        let level = if self.is_serializable { Isolation::Serializable } else { Isolation::Linearizable };
        Ok(About {
            store: None,
            version: status["version"].as_str().map(String::from),
            isolation: Some(level.name().into()),
            commands: template::for_header(self.commands(), &self.options),
        })
    }

    fn find_data(&mut self) -> Result<(), Error> {
        let range = self.call("kv/range", &self.get(CLAIM))?;
        entries(&range)?
            .first()
            .map(drop)
            .ok_or_else(|| Error::Missing(format!("{}{CLAIM} is missing", self.prefix)))
    }

    fn clean_up(&mut self, _: u32) -> Result<Removal, Error> {
        self.call("kv/deleterange", &below(&self.prefix)).map(|_| Removal::Done)
    }
}

impl Etcd {
    /// The requests in the words of `etcdctl`.
    fn commands(&self) -> Commands {
        let key = format!("{}{{key}}", template::literal(&self.prefix));
        let get = format!("get {}{key}", if self.is_serializable { "--consistency=s " } else { "" });
        let (put, delete) = (format!("put {key} {{value}}"), format!("del {key}"));
        let when = |target, expected, request: &str| {
            format!(r#"txn: if {target}("{key}") = "{expected}" then {request}"#)
        };

        let commands = match self.options.workload {
            Workload::RwRegister => {
                return vec![
                    ("txn", vec!["txn:".into(), "{steps}".into()]),
                    ("r", vec![get]),
                    ("w", vec![put]),
                ];
            }
            // Reports show no commands of a versioned store.
            Workload::Watch => Vec::new(),
            Workload::Set => {
                vec![("add", format!("put {key}/{{number}} {{value}}")), ("read", format!("{get}/ --prefix"))]
            }
            Workload::Lock => vec![
                ("acquire", when("mod", "0", &format!("put {key} {{process}}"))),
                ("release", when("value", "{process}", &delete)),
            ],
            Workload::ConditionalWrite => vec![
                ("create", when("mod", "0", &put)),
                ("write-if", when("mod", "{version}", &put)),
                ("read", get),
                ("delete", delete),
            ],
            _ => {
                vec![("cas", when("value", "{old}", &put)), ("read", get), ("write", put), ("delete", delete)]
            }
        };
        commands.into_iter().map(|(function, command)| (function, vec![command])).collect()
    }

    fn values(&self, range: &Value) -> Result<Vec<i64>, Error> {
        entries(range)?.iter().map(|entry| decode(entry, self.options.codec)).collect()
    }

    fn name(&self, key: impl Display) -> String {
        encode(format!("{}{key}", self.prefix))
    }

    fn get(&self, key: impl Display) -> Value {
        json!({"key": self.name(key), "serializable": self.is_serializable})
    }

    fn put(&self, key: impl Display, value: i64) -> Value {
        json!({"key": self.name(key), "value": encode(self.options.codec.encode(value))})
    }

    fn holds(&self, key: Key, value: i64) -> Value {
        json!({"key": self.name(key), "target": "VALUE", "result": "EQUAL", "value": encode(self.options.codec.encode(value))})
    }

    /// The revision of a missing key is 0.
    fn has_revision(&self, key: Key, revision: i64) -> Value {
        json!({"key": self.name(key), "target": "MOD", "result": "EQUAL", "mod_revision": revision.to_string()})
    }

    /// Makes a request if a comparison holds, and returns the new revision if it did.
    fn conditional(&self, comparison: Value, request: Value) -> Result<Option<i64>, Error> {
        let transaction: Value =
            [("compare", vec![comparison]), ("success", vec![request])].into_iter().collect();
        let response = self.call("kv/txn", &transaction)?;
        (response["succeeded"] == true).then(|| integer(&response["header"]["revision"])).transpose()
    }

    fn transaction(&self, steps: &[Step]) -> Result<Vec<Response>, Error> {
        let request = |step: &Step| match step.written() {
            Some(value) => json!({"request_put": self.put(step.key(), value)}),
            None => json!({"request_range": self.get(step.key())}),
        };
        let replies =
            self.call("kv/txn", &json!({"success": steps.iter().map(request).collect::<Value>()}))?;

        let response = |(index, step): (usize, &Step)| match step.written() {
            Some(_) => Ok(Response::Done),
            None => Ok(Response::Value(self.values(&replies["responses"][index]["response_range"])?.pop())),
        };
        steps.iter().enumerate().map(response).collect()
    }

    fn post(&self, method: &str) -> RequestBuilder<WithBody> {
        let request = self.agent.post(format!("{}/{method}", self.base));
        match &self.token {
            Some(token) => request.header("Authorization", token),
            None => request,
        }
    }

    fn call(&self, method: &str, body: &Value) -> Result<Value, Error> {
        let response = http::read(self.post(method).send(body.to_string()))?;

        let body: Value = serde_json::from_str(response.body()).unwrap_or_default();
        if response.status() == 200 && body["header"].is_object() {
            return Ok(body);
        }
        let message = body["message"]
            .as_str()
            .map_or_else(|| format!("HTTP {}, not from etcd", response.status()), String::from);
        // The codes INVALID_ARGUMENT, which a wrong password gives, and PERMISSION_DENIED.
        Err(if body["code"] == 3 || body["code"] == 7 {
            Error::Fatal(message)
        } else {
            Error::Unknown(message)
        })
    }
}

/// The range of all keys below a prefix that ends with `/`. The next character is `0`.
fn below(prefix: &str) -> Value {
    json!({"key": encode(prefix), "range_end": encode(format!("{}0", &prefix[..prefix.len() - 1]))})
}

fn encode(text: impl Display) -> String {
    BASE64_STANDARD.encode(text.to_string())
}

/// The entries of a range response. The gateway leaves an empty list out.
fn entries(range: &Value) -> Result<&[Value], Error> {
    let range = range.as_object().ok_or_else(|| Error::unknown("the response has no range"))?;
    // No limit is asked for, so only a proxy cuts a range short.
    if range.get("more") == Some(&Value::Bool(true)) {
        return Err(Error::unknown("the response has only a part of the range"));
    }
    Ok(range.get("kvs").and_then(Value::as_array).map_or(&[], Vec::as_slice))
}

fn decode(entry: &Value, codec: Codec) -> Result<i64, Error> {
    let bytes =
        BASE64_STANDARD.decode(entry["value"].as_str().unwrap_or_default()).map_err(Error::unknown)?;
    codec.decode(&String::from_utf8_lossy(&bytes))
}

/// The gateway writes 64-bit integers as strings.
fn integer(value: &Value) -> Result<i64, Error> {
    value.as_str().unwrap_or_default().parse().map_err(Error::unknown)
}
