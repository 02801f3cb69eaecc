//! The stores and the timestamp oracle that nodes may use. Each is as weak as Maelstrom's documents allow.
//!
//! | service | a request runs on |
//! | --- | --- |
//! | `lin-kv` | the newest state |
//! | `seq-kv` | a random state from its caller's last one on, if it changes nothing there; otherwise the newest |
//! | `lww-kv` | a random replica. Replicas gossip, and the higher timestamp of their skewed clocks wins |

use super::edn;
use super::message::{Address, Service, without_place};
use fastrand::Rng;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::rc::Rc;

/// The number of states that `seq-kv` keeps.
const STATES: u64 = 32;

const REPLICAS: usize = 5;

/// The most exchanges between replicas before a request.
const GOSSIP: u64 = 16;

/// A missing field counts as `null`.
#[derive(Deserialize)]
struct Request {
    #[serde(rename = "type")]
    kind: String,
    msg_id: Option<Box<RawValue>>,
    key: Option<Box<RawValue>>,
    value: Option<Box<RawValue>>,
    from: Option<Box<RawValue>>,
    to: Option<Box<RawValue>>,
    create_if_not_exists: Option<bool>,
}

fn text(field: Option<&RawValue>) -> &str {
    field.map_or("null", RawValue::get)
}

impl Request {
    /// The fields of the reply if the key holds `current`, and the value that is written.
    fn apply(&self, current: Option<&str>) -> (String, Option<Rc<str>>) {
        let error =
            |code: u8, text: &str| (format!(r#""type":"error","code":{code},"text":{}"#, json!(text)), None);
        let write =
            |value: Option<&RawValue>| (format!(r#""type":"{}_ok""#, self.kind), Some(text(value).into()));
        let from = text(self.from.as_deref());

        match (&*self.kind, current) {
            ("read", Some(value)) => (format!(r#""type":"read_ok","value":{value}"#), None),
            ("write", _) => write(self.value.as_deref()),
            ("cas", Some(value)) if is_same(value, from) => write(self.to.as_deref()),
            ("cas", Some(value)) => {
                // Programs take the value from this text.
                error(22, &format!("current value {} is not {}", edn::of(value), edn::of(from)))
            }
            ("cas", None) if self.create_if_not_exists == Some(true) => write(self.to.as_deref()),
            // Programs look for these words.
            _ => error(20, "key does not exist"),
        }
    }
}

/// One spelling for all equal JSON values. An integer keeps its digits, however many.
fn canonical(text: &str) -> String {
    let is_integer = text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-');
    match serde_json::from_str::<Value>(text) {
        Ok(mut value) if !is_integer => {
            value.sort_all_objects();
            value.to_string()
        }
        _ => text.to_owned(),
    }
}

fn is_same(one: &str, other: &str) -> bool {
    one == other || canonical(one) == canonical(other)
}

/// A value with its timestamp. In `lww-kv` a key has one for each replica; otherwise they are its last values, the newest last.
#[derive(Clone, Default)]
struct Version {
    time: u64,
    value: Option<Rc<str>>,
}

pub(super) struct Services {
    keys: HashMap<(Service, String), Vec<Version>>,
    /// About how much memory the keys take.
    pub(super) bytes: usize,
    /// The number of the newest state of `seq-kv`, and of the last one that each caller saw.
    newest: u64,
    seen: HashMap<Address, u64>,
    /// The number of requests to `lww-kv`.
    clock: u64,
    timestamps: u64,
    random: Rng,
}

impl Services {
    pub(super) fn new(random: Rng) -> Self {
        Self {
            keys: HashMap::new(),
            bytes: 0,
            newest: 0,
            seen: HashMap::new(),
            clock: 0,
            timestamps: 0,
            random,
        }
    }

    /// The body of the reply, or why there is none.
    pub(super) fn handle(&mut self, service: Service, caller: Address, body: &str) -> Result<String, String> {
        let request: Request =
            serde_json::from_str(body).map_err(|error| without_place(&error.to_string()).to_owned())?;

        let fields = match (service, &*request.kind) {
            (Service::LinTso, "ts") => {
                self.timestamps += 1;
                format!(r#""type":"ts_ok","ts":{}"#, self.timestamps - 1)
            }
            (Service::LinTso, _) => return Err("it only takes the type `ts`".into()),
            (_, "read" | "write" | "cas") => self.access(service, caller, &request),
            _ => return Err("it only takes the types `read`, `write` and `cas`".into()),
        };
        Ok(format!(r#"{{{fields},"in_reply_to":{}}}"#, text(request.msg_id.as_deref())))
    }

    fn access(&mut self, service: Service, caller: Address, request: &Request) -> String {
        let key = (service, canonical(text(request.key.as_deref())));
        let size = |versions: &[Version]| -> usize {
            versions
                .iter()
                .filter_map(|version| Some(128 + key.1.len() + version.value.as_ref()?.len()))
                .sum()
        };
        let mut versions = self.keys.remove(&key).unwrap_or_default();
        self.bytes -= size(&versions);

        let reply = match service {
            Service::SeqKv => self.sequential(&mut versions, caller, request),
            Service::LwwKv => self.eventual(&mut versions, request),
            _ => {
                let (reply, written) = request.apply(value_at(&versions, 0));
                if written.is_some() {
                    versions = vec![Version { time: 0, value: written }];
                }
                reply
            }
        };

        let bytes = size(&versions);
        if bytes > 0 {
            self.bytes += bytes;
            self.keys.insert(key, versions);
        }
        reply
    }

    fn sequential(&mut self, versions: &mut Vec<Version>, caller: Address, request: &Request) -> String {
        let oldest = self.newest.saturating_sub(STATES - 1);
        let seen = self.seen.entry(caller).or_default();
        *seen = self.random.u64(oldest.max(*seen)..=self.newest);

        let past = value_at(versions, *seen);
        let (reply, written) = request.apply(past);
        if written.is_none_or(|written| past.is_some_and(|past| is_same(past, &written))) {
            return reply;
        }

        let (reply, written) = request.apply(value_at(versions, self.newest));
        self.newest += 1;
        *seen = self.newest;
        if written.is_some() {
            versions.push(Version { time: self.newest, value: written });
            let forgotten = versions.iter().rposition(|version| version.time <= oldest);
            versions.drain(..forgotten.unwrap_or(0));
        }
        reply
    }

    fn eventual(&mut self, replicas: &mut Vec<Version>, request: &Request) -> String {
        replicas.resize(REPLICAS, Version::default());
        self.clock += 1;

        // A key is gossiped when it is used: the older its last write, the more.
        let last_write = replicas.iter().map(|version| version.time / REPLICAS as u64).max().unwrap_or(0);
        for _ in 0..self.clock.saturating_sub(last_write).clamp(1, GOSSIP) {
            let (from, to) = (self.random.usize(..REPLICAS), self.random.usize(..REPLICAS));
            if replicas[from].time > replicas[to].time {
                replicas[to] = replicas[from].clone();
            }
        }

        let replica = self.random.usize(..REPLICAS);
        let (reply, written) = request.apply(replicas[replica].value.as_deref());
        if written.is_some() {
            // A replica's clock is ahead by its number, which also breaks ties.
            let (skew, count) = (replica as u64, REPLICAS as u64);
            let tick = (self.clock + skew).max(replicas[replica].time / count + 1);
            replicas[replica] = Version { time: tick * count + skew, value: written };
        }
        reply
    }
}

fn value_at(versions: &[Version], time: u64) -> Option<&str> {
    versions.iter().rfind(|version| version.time <= time)?.value.as_deref()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ask(services: &mut Services, service: Service, node: usize, body: &str) -> Value {
        serde_json::from_str(&services.handle(service, Address::Node(node), body).unwrap()).unwrap()
    }

    fn write(services: &mut Services, service: Service, node: usize, key: &str, value: u64) {
        let body = json!({"type": "write", "key": key, "value": value}).to_string();
        assert_eq!(ask(services, service, node, &body)["type"], "write_ok");
    }

    /// A missing key reads as 0.
    fn read(services: &mut Services, service: Service, node: usize, key: &str) -> u64 {
        ask(services, service, node, &json!({"type": "read", "key": key}).to_string())["value"]
            .as_u64()
            .unwrap_or(0)
    }

    #[test]
    fn keys_and_values_are_compared_by_structure() {
        let services = &mut Services::new(Rng::with_seed(1));
        for (request, field, expected) in [
            (r#"{"type":"read","key":{"a":1,"b":2},"msg_id":4}"#, "in_reply_to", json!(4)),
            (r#"{"type":"cas","key":{"a":1,"b":2},"from":1,"to":2}"#, "code", json!(20)),
            (
                r#"{"type":"cas","key":{"a":1,"b":2},"to":[1, "x"],"create_if_not_exists":true}"#,
                "type",
                json!("cas_ok"),
            ),
            (
                r#"{"type":"cas","key":{"b":2, "a":1},"from":[1],"to":3,"create_if_not_exists":true}"#,
                "code",
                json!(22),
            ),
            (r#"{"type":"cas","key":{"b":2, "a":1},"from":[1,"\u0078"],"to":null}"#, "type", json!("cas_ok")),
            (r#"{"type":"read","key":{"a":1,"b":2}}"#, "type", json!("read_ok")),
            (r#"{"type":"write","key":100000000000000000001,"value":1}"#, "type", json!("write_ok")),
            (r#"{"type":"read","key":100000000000000000002}"#, "code", json!(20)),
            (r#"{"type":"read","key":"100000000000000000001"}"#, "code", json!(20)),
        ] {
            assert_eq!(ask(services, Service::LinKv, 0, request)[field], expected, "{request}");
        }

        assert_eq!(
            [0, 1].map(|node| ask(services, Service::LinTso, node, r#"{"type":"ts"}"#)["ts"].clone()),
            [0, 1]
        );
        assert!(services.handle(Service::LinKv, Address::Node(0), r#"{"type":"ts"}"#).is_err());
    }

    #[test]
    fn seq_kv_is_stale_but_never_goes_back() {
        let services = &mut Services::new(Rng::with_seed(2));
        let (mut last, mut stale) = (0, 0);
        for value in 1..500 {
            // The writer sets x before y, so nobody may see y ahead of x.
            write(services, Service::SeqKv, 0, "x", value);
            write(services, Service::SeqKv, 0, "y", value);
            assert_eq!(read(services, Service::SeqKv, 0, "x"), value);

            if value % 40 < 10 {
                let y = read(services, Service::SeqKv, 1, "y");
                let x = read(services, Service::SeqKv, 1, "x");
                assert!(
                    last <= y + 1 && y <= x && last <= x && value <= y + STATES / 2,
                    "{last} {y} {x} {value}"
                );
                (last, stale) = (x, stale + usize::from(x < value));
            }
        }
        assert!(stale > 10 && services.bytes < 10_000, "{stale} {}", services.bytes);

        // Both ways to catch up work: to write something new, and to read again.
        write(services, Service::SeqKv, 2, "own", 1);
        assert_eq!(read(services, Service::SeqKv, 2, "y"), 499);
        assert!((0..50).any(|_| read(services, Service::SeqKv, 3, "y") == 499));
    }

    #[test]
    fn lww_kv_misses_own_writes_and_converges() {
        let services = &mut Services::new(Rng::with_seed(3));
        let mut missed = 0;
        for value in 1..50 {
            write(services, Service::LwwKv, 0, "x", value);
            missed += usize::from(read(services, Service::LwwKv, 0, "x") != value);
        }

        let reads: Vec<u64> = (0..100).map(|_| read(services, Service::LwwKv, 0, "x")).collect();
        assert!(
            missed > 10 && reads[50] > 45 && reads[50..].iter().all(|&value| value == reads[50]),
            "{reads:?}"
        );
    }
}
