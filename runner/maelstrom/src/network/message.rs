//! Addresses, and the lines that nodes write: `{"src":"n0","dest":"c1","body":{...}}`.

use crate::excerpt;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt;

/// The most nodes in a test. Each has three threads here.
const NODES: usize = 256;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Address {
    Node(usize),
    Service(Service),
    Client(i64),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Service {
    LinKv,
    SeqKv,
    LwwKv,
    LinTso,
}

impl Service {
    pub(crate) const ALL: [Self; 4] = [Self::LinKv, Self::SeqKv, Self::LwwKv, Self::LinTso];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::LinKv => "lin-kv",
            Self::SeqKv => "seq-kv",
            Self::LwwKv => "lww-kv",
            Self::LinTso => "lin-tso",
        }
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|service| service.name() == name)
    }
}

#[derive(Debug)]
pub(crate) struct Message {
    pub(crate) src: Address,
    pub(crate) dest: Address,
    /// A JSON object, as it was written.
    pub(crate) body: String,
    pub(crate) sent: i64,
}

/// The kinds of mistakes. Of each, the first case is explained and the others are counted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Slip {
    /// A transaction read 0 for a missing key.
    Zero,
    StrayOutput,
    Envelope,
    UnknownAddress,
    ServiceRequest,
    Unmatched,
    Shape,
}

/// Checks that nodes can have these names, which are also those of their logs.
///
/// # Errors
/// Says which cannot be used.
pub fn check_names(nodes: &[String]) -> Result<(), String> {
    if !(1..=NODES).contains(&nodes.len()) {
        return Err(format!("a test has 1 to {NODES} nodes"));
    }
    for (index, name) in nodes.iter().enumerate() {
        let why = if name.is_empty() || !name.chars().all(|c| c.is_alphanumeric() || "._-".contains(c)) {
            "a name has only letters, digits, `.`, `_` and `-`"
        } else if client(name).is_some() || Service::named(name).is_some() {
            "a client or a service has this name"
        } else if nodes[..index].contains(name) {
            "another node has this name"
        } else {
            continue;
        };
        return Err(format!("a node cannot be called `{name}`: {why}"));
    }
    Ok(())
}

pub(super) fn client(name: &str) -> Option<i64> {
    let digits = name.strip_prefix('c')?;
    let is_plain = digits == "0" || digits.starts_with(|first| ('1'..='9').contains(&first));
    digits.parse().ok().filter(|_| is_plain)
}

/// The names of all addresses. None needs escaping in JSON.
pub(crate) struct Names {
    pub(crate) nodes: Vec<String>,
    places: HashMap<String, usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Envelope<'a> {
    #[serde(borrow)]
    src: Cow<'a, str>,
    #[serde(borrow)]
    dest: Cow<'a, str>,
    #[serde(borrow)]
    body: &'a RawValue,
    /// A node may pass on a message that it got.
    #[serde(default, rename = "id")]
    _id: Option<i64>,
}

impl Names {
    pub(crate) fn new(nodes: &[String]) -> Self {
        Self { nodes: nodes.to_vec(), places: nodes.iter().cloned().zip(0..).collect() }
    }

    pub(crate) fn of(&self, address: Address) -> impl fmt::Display {
        struct Name<'a>(&'a Names, Address);
        impl fmt::Display for Name<'_> {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self.1 {
                    Address::Node(node) => f.write_str(&self.0.nodes[node]),
                    Address::Service(service) => f.write_str(service.name()),
                    Address::Client(number) => write!(f, "c{number}"),
                }
            }
        }
        Name(self, address)
    }

    fn find(&self, name: &str) -> Option<Address> {
        let node = self.places.get(name).map(|&node| Address::Node(node));
        node.or_else(|| client(name).map(Address::Client))
            .or_else(|| Service::named(name).map(Address::Service))
    }

    /// Reads a line of a node. An error is the predicate of a sentence about that node. The source is taken at its word, because
    /// nodes forward their clients' requests under the client's name.
    pub(crate) fn parse(&self, line: &[u8], sent: i64) -> Result<Message, (Slip, String)> {
        let shown = || excerpt(String::from_utf8_lossy(line).trim_end());
        let stray = || {
            let advice =
                "it is for messages alone, one JSON object a line, so print all else to standard error";
            (Slip::StrayOutput, format!("wrote `{}` to standard output; {advice}", shown()))
        };
        let malformed = |why: &str| {
            let advice = r#"a message is {"src":NAME,"dest":NAME,"body":{...}}"#;
            (Slip::Envelope, format!("wrote {}, which is no message ({why}); {advice}", shown()))
        };

        if !line.trim_ascii_start().starts_with(b"{") {
            return Err(stray());
        }
        let envelope: Envelope<'_> = serde_json::from_slice(line).map_err(|error| {
            if error.is_data() { malformed(&excerpt(without_place(&error.to_string()))) } else { stray() }
        })?;
        if !envelope.body.get().starts_with('{') {
            return Err(malformed("its body is no object"));
        }

        let find =
            |field, name: &str| self.find(name).ok_or_else(|| self.unknown(field, name, envelope.body.get()));
        let (src, dest) = (find("src", &envelope.src)?, find("dest", &envelope.dest)?);
        Ok(Message { src, dest, body: envelope.body.get().to_owned(), sent })
    }

    /// The mistake of a message with an address that nobody has.
    pub(crate) fn unknown(&self, field: &str, name: &str, body: &str) -> (Slip, String) {
        let nodes = match &self.nodes[..] {
            [first, _, .., last] => format!("{first} to {last}"),
            few => few.join(", "),
        };
        let services = Service::ALL.map(Service::name).join(", ");
        let role = if field == "src" { "from the unknown source" } else { "to the unknown destination" };
        let known = format!(
            "`{field}` must be a node ({nodes}), a service ({services}) or a client that has sent a request"
        );
        (Slip::UnknownAddress, format!("sent {} {role} `{}`; {known}", excerpt(body), excerpt(name)))
    }
}

/// An error of the JSON parser without its line and column.
pub(crate) fn without_place(error: &str) -> &str {
    error.rsplit_once(" at line ").map_or(error, |parts| parts.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &[u8]) -> Result<Message, Slip> {
        Names::new(&["n0".into(), "n1".into()]).parse(line, 0).map_err(|error| error.0)
    }

    #[test]
    fn a_body_is_passed_on_as_it_was_written() {
        let body = r#"{"z": 1.50, "a": [18446744073709551617, "\u00e9"]}"#;
        let line = format!(" {{\"id\":7, \"body\":{body}, \"dest\":\"\\u006e1\", \"src\":\"c12\"}}\r\n");
        let message = parse(line.as_bytes()).unwrap();
        assert_eq!(
            (message.src, message.dest, &*message.body),
            (Address::Client(12), Address::Node(1), body)
        );
    }

    #[test]
    fn each_bad_line_has_its_kind() {
        for (line, slip) in [
            ("", Slip::StrayOutput),
            ("got a request", Slip::StrayOutput),
            ("{'src': 'n0'}", Slip::StrayOutput),
            (r#"["n0","n1",{}]"#, Slip::StrayOutput),
            (r#"{"src":"n0","dest":"n1","body":{}}{"src":"n0"}"#, Slip::StrayOutput),
            (r#"{"dest":"n1","body":{}}"#, Slip::Envelope),
            (r#"{"src":"n0","dest":"n1","body":3}"#, Slip::Envelope),
            (r#"{"src":"n0","dest":"n1","body":{},"type":"x"}"#, Slip::Envelope),
            (r#"{"src":"n0","dest":"n2","body":{}}"#, Slip::UnknownAddress),
            (r#"{"src":"","dest":"n1","body":{}}"#, Slip::UnknownAddress),
            (r#"{"src":"n0","dest":"c-1","body":{}}"#, Slip::UnknownAddress),
        ] {
            assert_eq!(parse(line.as_bytes()).err(), Some(slip), "{line}");
        }
    }

    #[test]
    fn whatever_a_damaged_line_gives_can_be_delivered() {
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..5_000 {
            let mut line = r#"{"src":"n0","dest":"lin-kv","body":{"type":"é","key":[1,{"a":null}]}}"#
                .as_bytes()
                .to_vec();
            for _ in 0..random.usize(1..4) {
                let at = random.usize(..line.len());
                line[at] = if random.bool() { random.u8(..) } else { line[random.usize(..line.len())] };
            }
            if let Ok(message) = parse(&line) {
                assert!(serde_json::from_str::<serde_json::Value>(&message.body).unwrap().is_object());
            }
        }
    }

    #[test]
    fn a_name_is_no_path_and_nobody_else_has_it() {
        assert_eq!(check_names(&["a".into(), "cat".into(), "db-1.local".into()]), Ok(()));
        for name in ["", "../x", "a\"b", "c3", "seq-kv", "a"] {
            assert!(check_names(&["a".into(), name.into()]).is_err(), "{name}");
        }
    }
}
