//! The settings of products: one section each, in the product's own words.

use tribunal_quorum::dialect::{
    Acks, Cassandra, ConsistencyLevel, Dialect, Elasticsearch, Etcd, Kafka, Level, Mongodb, Riak,
    WriteConcern, Zookeeper,
};
use tribunal_quorum::{MAX_REPLICAS, Protocol, QuorumError, QuorumSystem, Replica};

use super::quorums::with_fail_p;
use super::{Fields, Subject, Value};

/// The sections that describe a product.
pub(super) const SECTIONS: &[&str] =
    &["cassandra", "scylla", "riak", "dynamo", "mongodb", "kafka", "zookeeper", "etcd", "elasticsearch"];

/// The product, where the configuration describes one instead of a quorum system.
pub(super) fn decode(top: &Fields<'_>) -> Result<Option<Subject>, QuorumError> {
    let mut present = SECTIONS.iter().filter(|section| top.get(section).is_some());
    let Some(section) = present.next() else { return Ok(None) };
    if let Some(other) =
        present.next().or(["quorum", "nodes", "n", "rules"].iter().find(|key| top.get(key).is_some()))
    {
        let mend = "describe one product, or a quorum system, a file";
        return Err(QuorumError::new(*other, format!("{section} is described already"), mend));
    }
    let Some(fields) = top.table(section)? else { return Ok(None) };
    Ok(Some(Subject::Product(match *section {
        "cassandra" | "scylla" => Dialect::Cassandra(cassandra(fields, *section == "scylla")?),
        "dynamo" => return dynamo(top, fields).map(Some),
        "riak" => Dialect::Riak(riak(fields)?),
        "mongodb" => Dialect::Mongodb(mongodb(fields)?),
        "kafka" => Dialect::Kafka(kafka(fields)?),
        "zookeeper" => Dialect::Zookeeper(zookeeper(fields)?),
        "etcd" => {
            let fields = fields.only(&["members", "zones"])?;
            Dialect::Etcd(Etcd { members: needed(&fields, "members")? })
        }
        _ => {
            let fields = fields.only(&["master_eligible", "minimum_master_nodes"])?;
            Dialect::Elasticsearch(Elasticsearch {
                master_eligible: needed(&fields, "master_eligible")?,
                minimum_master_nodes: needed(&fields, "minimum_master_nodes")?,
            })
        }
    })))
}

/// The `zones` of the members of `[etcd]` or the servers of `[zookeeper]`, in their order. It is empty if none are given.
///
/// `product` is what [`decode`](super::decode) made of the configuration, and has no place for them.
///
/// # Errors
///
/// When they are not one name for each replica.
pub fn product_zones(configuration: &Value, product: &Dialect) -> Result<Vec<String>, QuorumError> {
    let (section, replicas) = match product {
        Dialect::Etcd(etcd) => ("etcd", etcd.members),
        Dialect::Zookeeper(zookeeper) => ("zookeeper", zookeeper.groups.iter().flatten().count()),
        _ => return Ok(Vec::new()),
    };

    let Some(fields) = Fields::of("", configuration)?.table(section)? else { return Ok(Vec::new()) };
    let Some(zones) = fields.texts("zones")? else { return Ok(Vec::new()) };

    let problem = if zones.len() != replicas {
        format!("the list has length {}, not {replicas}", zones.len())
    } else if zones.iter().any(|zone| zone.trim().is_empty()) {
        "a zone has no name".to_owned()
    } else {
        return Ok(zones.into_iter().map(str::to_owned).collect());
    };
    let mend = "name the zone of each replica in turn, such as [\"east\", \"east\", \"west\"]";
    Err(QuorumError::new(fields.at("zones"), problem, mend))
}

fn needed(fields: &Fields<'_>, key: &str) -> Result<usize, QuorumError> {
    fields.require(key, fields.count(key)?, "a whole number")
}

fn cassandra(fields: Fields<'_>, scylla: bool) -> Result<Cassandra, QuorumError> {
    let fields = fields.only(&["replication", "write", "read"])?;
    let expected = "the factor of each data centre, such as { dc1 = 3, dc2 = 3 }";
    let table = fields.require("replication", fields.table("replication")?, expected)?;
    let replication = table
        .entries()
        .map(|(centre, _)| Ok((centre.to_owned(), needed(&table, centre)?)))
        .collect::<Result<_, QuorumError>>()?;
    let (write, _) = level(&fields, "write")?;
    let (read, has_serial_reads) = level(&fields, "read")?;
    Ok(Cassandra { scylla, replication, write, read, has_serial_reads })
}

/// `"QUORUM"` or `{ cl = "LOCAL_QUORUM", dc = "dc1" }`. Also returns whether it is a serial level.
fn level(fields: &Fields<'_>, key: &str) -> Result<(Level, bool), QuorumError> {
    let expected = "ANY, ONE, TWO, THREE, QUORUM, ALL, LOCAL_ONE, LOCAL_QUORUM or EACH_QUORUM";
    let (name, centre) = match fields.get(key) {
        Some(Value::Text(name)) => (name.as_str(), None),
        Some(Value::Table(_)) => {
            let Some(own) = fields.table(key)? else { return Err(fields.wrong(key, expected)) };
            let own = own.only(&["cl", "dc"])?;
            (own.require("cl", own.text("cl")?, expected)?, own.text("dc")?)
        }
        _ => {
            return Err(
                fields.wrong(key, &format!("{{ cl = \"…\", dc = \"…\" }}, the level being {expected}"))
            );
        }
    };
    let level = ConsistencyLevel::of_name(name).ok_or_else(|| {
        QuorumError::new(
            fields.at(key),
            format!("{name:?} is no consistency level"),
            format!("write {expected}"),
        )
    })?;

    let is_serial = name.to_ascii_uppercase().ends_with("SERIAL");
    // `validateForWrite` of `ConsistencyLevel.java`, `validate_for_write` of ScyllaDB's `db/consistency_level.cc`.
    if key == "write" && is_serial {
        let problem = format!("plain writes at {} are refused", name.to_ascii_uppercase());
        let mend = "write at QUORUM or LOCAL_QUORUM; the serial levels are for reads and for conditions";
        return Err(QuorumError::new(fields.at(key), problem, mend));
    }

    Ok((Level { level, centre: centre.map(str::to_owned) }, is_serial))
}

fn riak(fields: Fields<'_>) -> Result<Riak, QuorumError> {
    if fields.get("dw").is_some() {
        let problem = "it counts fallback nodes, so it cannot change the verdict";
        return Err(QuorumError::new(fields.at("dw"), problem, "leave it out; pw counts primaries"));
    }

    let fields = fields.only(&["n", "r", "w", "pr", "pw"])?;
    let n = fields.require("n", fields.whole("n")?, "n_val, the copies of each object")?;
    let count = |key, default| answers(&fields, key, n, default);
    Ok(Riak {
        n,
        r: count("r", n / 2 + 1)?,
        w: count("w", n / 2 + 1)?,
        pr: count("pr", 0)?,
        pw: count("pw", 0)?,
    })
}

/// How many of `n` nodes must answer: a number, or Riak's word for one.
fn answers(fields: &Fields<'_>, key: &str, n: u64, default: u64) -> Result<u64, QuorumError> {
    match fields.get(key) {
        Some(Value::Text(word)) => match word.as_str() {
            "one" => Ok(1),
            "quorum" => Ok(n / 2 + 1),
            "all" => Ok(n),
            _ => Err(fields.wrong(key, "a number, \"one\", \"quorum\" or \"all\"")),
        },
        _ => Ok(fields.whole(key)?.unwrap_or(default)),
    }
}

/// Dynamo as its paper has it (DeCandia and others, SOSP 2007, sections 4.5 and 4.6): `n`, `r` and `w` of sloppy quorums.
/// Unlike in Riak, primaries are not counted separately.
fn dynamo(top: &Fields<'_>, fields: Fields<'_>) -> Result<Subject, QuorumError> {
    if let Some(key) = ["pr", "pw"].into_iter().find(|key| fields.get(key).is_some()) {
        let mend = "leave it out, or describe [riak], which has it";
        return Err(QuorumError::new(fields.at(key), "Dynamo counts no primaries", mend));
    }
    let fields = fields.only(&["n", "r", "w"])?;
    let n = needed(&fields, "n")?;
    if n > MAX_REPLICAS {
        return Err(fields.wrong("n", &format!("at most {MAX_REPLICAS}")));
    }
    let count = |key| answers(&fields, key, n as u64, n as u64 / 2 + 1);
    let system = QuorumSystem::from_votes(Replica::numbered(n), &vec![1; n], count("r")?, count("w")?)?;
    let system = Box::new(with_fail_p(top, system)?);
    Ok(Subject::System { system, rules: Protocol::Sloppy.into() })
}

fn mongodb(fields: Fields<'_>) -> Result<Mongodb, QuorumError> {
    let fields = fields.only(&["members", "arbiters", "w"])?;
    let write_concern = match fields.get("w") {
        None => WriteConcern::Default,
        Some(Value::Text(word)) if word == "majority" => WriteConcern::Majority,
        Some(Value::Integer(_)) => WriteConcern::Members(needed(&fields, "w")?),
        Some(_) => return Err(fields.wrong("w", "\"majority\" or a number of members")),
    };
    Ok(Mongodb {
        members: needed(&fields, "members")?,
        arbiters: fields.count("arbiters")?.unwrap_or(0),
        write_concern,
    })
}

fn kafka(fields: Fields<'_>) -> Result<Kafka, QuorumError> {
    let fields =
        fields.only(&["replication_factor", "min_insync_replicas", "acks", "unclean_leader_election"])?;
    let acks = match fields.get("acks") {
        None | Some(Value::Integer(-1)) => Acks::All,
        Some(Value::Text(word)) if word == "all" || word == "-1" => Acks::All,
        Some(Value::Text(word)) if word == "0" => Acks::None,
        Some(Value::Text(word)) if word == "1" => Acks::Leader,
        Some(Value::Integer(0)) => Acks::None,
        Some(Value::Integer(1)) => Acks::Leader,
        Some(_) => return Err(fields.wrong("acks", "\"all\", 1 or 0")),
    };
    Ok(Kafka {
        replication_factor: needed(&fields, "replication_factor")?,
        min_insync_replicas: fields.count("min_insync_replicas")?.unwrap_or(1),
        acks,
        unclean_leader_election: fields.flag("unclean_leader_election")?.unwrap_or(false),
    })
}

/// `servers = 5`, or `groups` of names with optional `weights`.
fn zookeeper(fields: Fields<'_>) -> Result<Zookeeper, QuorumError> {
    let fields = fields.only(&["servers", "groups", "weights", "zones"])?;
    let names: Vec<Vec<String>> = match (fields.count("servers")?, fields.get("groups")) {
        (Some(n), None) => {
            if n == 0 || n > MAX_REPLICAS {
                return Err(fields.wrong("servers", "the number of servers, 1 or more"));
            }
            // `QuorumHierarchical.java`, `parse`: with weights, a server that is in no group stops ZooKeeper.
            if fields.get("weights").is_some() {
                let mend = "write groups = [[\"1\", \"2\", \"3\"]] instead of servers";
                return Err(QuorumError::new(
                    fields.at("weights"),
                    "ZooKeeper refuses weights without groups",
                    mend,
                ));
            }
            vec![(1..=n).map(|i| i.to_string()).collect()]
        }
        (None, Some(Value::List(groups))) => groups
            .iter()
            .map(|group| {
                let Value::List(names) = group else { return None };
                names.iter().map(server_id).collect()
            })
            .collect::<Option<_>>()
            .ok_or_else(|| {
                fields.wrong("groups", "a list of lists of ids, such as [[1, 2, 3], [4, 5, 6]]")
            })?,
        _ => return Err(fields.wrong("groups", "servers = 5, or groups = [[\"1\", \"2\", \"3\"], …]")),
    };
    let weights = fields.table("weights")?;
    if let Some(weights) = &weights
        && let Some((unknown, _)) =
            weights.entries().find(|(key, _)| !names.iter().flatten().any(|name| name == key))
    {
        let mend = "name a server of the groups";
        return Err(QuorumError::new(weights.at(unknown), "no such server", mend));
    }
    let weigh = |name: String| {
        let weight = match &weights {
            Some(weights) => weights.whole(&name)?.unwrap_or(1),
            None => 1,
        };
        Ok((name, weight))
    };
    let groups = names
        .into_iter()
        .map(|group| group.into_iter().map(weigh).collect::<Result<Vec<_>, QuorumError>>())
        .collect::<Result<_, _>>()?;
    Ok(Zookeeper { groups })
}

/// ZooKeeper's ids are numbers, and any name does as well.
fn server_id(id: &Value) -> Option<String> {
    match id {
        Value::Text(name) => Some(name.clone()),
        Value::Integer(number) => Some(number.to_string()),
        _ => None,
    }
}
