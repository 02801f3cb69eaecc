//! etcd 3.4 and later, through its JSON gateway. The gRPC crates need `protoc` to build, which `cargo install` cannot provide.
//!
//! `etcds://` uses TLS, with the variables of `etcdctl` for certificates. Every operation is one request.

use crate::address::{decoded, with_password_of};
use crate::{Driver, Isolation, Options, http};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use tribunal_runner::{Client, Error, Key, Operation, Response, Step, Workload};
use ureq::Agent;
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
    ],
    isolations: &[Isolation::Linearizable, Isolation::Serializable],
    has_sql: false,
    schemes: &["etcd", "etcds"],
    port: Some(PORT),
    secret_variables: &[PASSWORD],
    complete: |url| Ok(with_password_of(PASSWORD, url)),
    connect,
};

const PORT: u16 = 2379;

struct Etcd {
    agent: Agent,
    base: String,
    token: Option<String>,
    prefix: String,
    /// Reads are served by the member alone, and may be stale.
    is_serializable: bool,
}

fn connect(url: &Url, options: &Options) -> Result<Box<dyn Client>, Error> {
    let scheme = if url.scheme() == "etcds" { "https" } else { "http" };
    let mut etcd = Etcd {
        agent: http::agent(url, "ETCDCTL_CACERT", Some(["ETCDCTL_CERT", "ETCDCTL_KEY"]))?,
        base: format!(
            "{scheme}://{}:{}/v3",
            url.host_str().unwrap_or("localhost"),
            url.port().unwrap_or(PORT)
        ),
        token: None,
        prefix: format!("{}{}/", decoded(url.path()).trim_start_matches('/'), options.namespace),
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
                Ok(Response::Value(values(&self.call("kv/range", &self.get(key))?)?.pop()))
            }
            Operation::Write(key, value) => {
                self.call("kv/put", &self.put(key, value)).map(|_| Response::Done)
            }
            Operation::Cas { key, old, new } => self
                .conditional(self.holds(key, old), json!({"request_put": self.put(key, new)}))
                .map(applied),
            Operation::Transaction(ref steps) => self.transaction(steps).map(Response::Steps),

            Operation::Add(key, element) => {
                let put = json!({"key": encode(format!("{}{key}/{element}", self.prefix)), "value": encode(element)});
                self.call("kv/put", &put).map(|_| Response::Done)
            }
            Operation::ReadSet(key) => {
                let mut range = below(&format!("{}{key}/", self.prefix));
                range["serializable"] = self.is_serializable.into();
                values(&self.call("kv/range", &range)?).map(Response::Values)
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
                values(&range)?.pop().map(tagged).transpose().map(Response::Tagged)
            }
            Operation::WriteIf { key, value, ref expected } => {
                let unchanged =
                    self.has_revision(key, expected.as_ref().and_then(Value::as_i64).unwrap_or(0));
                let revision = self.conditional(unchanged, json!({"request_put": self.put(key, value)}))?;
                Ok(revision
                    .map_or(Response::Applied(false), |revision| Response::Written(Some(revision.into()))))
            }
            _ => Err(Error::unsupported(operation)),
        }
    }

    fn set_up(&mut self) -> Result<(), Error> {
        if !values(&self.call("kv/range", &below(&self.prefix))?)?.is_empty() {
            return Err(Error::Fatal(format!("the prefix {} is in use", self.prefix)));
        }
        // This finds a missing right to write, and changes nothing.
        self.clean_up(0)
    }

    fn clean_up(&mut self, _: u32) -> Result<(), Error> {
        self.call("kv/deleterange", &below(&self.prefix)).map(drop)
    }
}

impl Etcd {
    fn name(&self, key: Key) -> String {
        encode(format!("{}{key}", self.prefix))
    }

    fn get(&self, key: Key) -> Value {
        json!({"key": self.name(key), "serializable": self.is_serializable})
    }

    fn put(&self, key: Key, value: i64) -> Value {
        json!({"key": self.name(key), "value": encode(value)})
    }

    fn holds(&self, key: Key, value: i64) -> Value {
        json!({"key": self.name(key), "target": "VALUE", "result": "EQUAL", "value": encode(value)})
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
            None => Ok(Response::Value(values(&replies["responses"][index]["response_range"])?.pop())),
        };
        steps.iter().enumerate().map(response).collect()
    }

    fn call(&self, method: &str, body: &Value) -> Result<Value, Error> {
        let mut request = self.agent.post(format!("{}/{method}", self.base));
        if let Some(token) = &self.token {
            request = request.header("Authorization", token);
        }
        let response = http::read(request.send(body.to_string()))?;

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

fn encode(text: impl std::fmt::Display) -> String {
    BASE64_STANDARD.encode(text.to_string())
}

/// The values of a range response. The gateway leaves an empty list out.
fn values(range: &Value) -> Result<Vec<i64>, Error> {
    let value = |entry: &Value| {
        let bytes =
            BASE64_STANDARD.decode(entry["value"].as_str().unwrap_or_default()).map_err(Error::unknown)?;
        String::from_utf8_lossy(&bytes).parse().map_err(Error::unknown)
    };
    let range = range.as_object().ok_or_else(|| Error::unknown("the response has no range"))?;
    range.get("kvs").and_then(Value::as_array).into_iter().flatten().map(value).collect()
}

/// The gateway writes 64-bit integers as strings.
fn integer(value: &Value) -> Result<i64, Error> {
    value.as_str().unwrap_or_default().parse().map_err(Error::unknown)
}
