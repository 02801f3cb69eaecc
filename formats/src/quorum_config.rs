//! Reads quorum configurations from TOML or JSON, for [`tribunal_quorum`] to check.
//!
//! Both notations have one schema and one decoder ([`Value`] holds either, in the order of the file). Fields that the
//! schema does not know are errors: a misspelt `write_resiliance` must not pass as a requirement that was met.
//!
//! # Examples
//!
//! ```
//! use tribunal_quorum::{Limits, Verdict, judge};
//! use tribunal_formats::quorum_config::{Notation, Subject, read};
//!
//! let config = read("n = 5\n[quorum]\nr = 2\nw = 4\n", Notation::Toml).unwrap();
//! let Subject::System { system, rules } = &config.subject else { unreachable!() };
//! assert_eq!(judge(system, rules, &Limits::default()).unwrap().verdict, Verdict::Safe);
//! ```

mod change;
mod demands;
mod fields;
mod nodes;
mod products;
mod quorums;
mod rules;
mod stale;
mod value;

use tribunal_quorum::dialect::Dialect;
use tribunal_quorum::{QuorumError, QuorumSystem, Requirements, Rules, Workload};

use fields::Fields;
pub use products::product_zones;
pub use stale::Staleness;
pub use value::{Notation, Value};

/// What a configuration describes.
#[derive(Clone, Debug)]
pub enum Subject {
    /// A quorum system and the rules to check it against.
    System {
        /// The replicas and their quorums.
        system: Box<QuorumSystem>,
        /// The protocol's rules.
        rules: Rules,
    },
    /// The settings of a product.
    Product(Dialect),
}

/// A configuration that was read.
#[derive(Clone, Debug)]
pub struct QuorumConfig {
    /// What is checked.
    pub subject: Subject,
    /// For a change: the configuration before it. Everything else is about the one after it.
    pub old: Option<Subject>,
    /// For a product: the zone of each replica, or none at all.
    pub zones: Vec<String>,
    /// For a change of a product: the zones before it.
    pub old_zones: Vec<String>,
    /// The workload, if a read fraction is given.
    pub workload: Option<Workload>,
    /// What must be met.
    pub require: Requirements,
    /// The names of replicas known to be down.
    pub down: Vec<String>,
    /// The failure probability of every replica that has none of its own.
    pub fail_p: Option<f64>,
    /// What is asked about staleness.
    pub staleness: Option<Staleness>,
}

/// Reads a configuration.
///
/// # Errors
///
/// When the text is not in the notation, a field is unknown or out of range, or the system makes no sense. The error names the
/// field and how to fix it.
pub fn read(text: &str, notation: Notation) -> Result<QuorumConfig, QuorumError> {
    decode(&Value::read(text, notation)?)
}

const SECTIONS: &[&str] =
    &["n", "nodes", "fail_p", "quorum", "rules", "workload", "require", "down", "staleness"];

/// Makes a configuration of a value that was read or put together.
///
/// # Errors
///
/// As [`read`].
pub fn decode(value: &Value) -> Result<QuorumConfig, QuorumError> {
    let value = value.clone().with_whole_numbers();
    let Some([old, new]) = change::split(&value)? else { return decode_one(&value) };

    let old = decode_one(&old).map_err(|error| error.of("old"))?;
    let new = decode_one(&new).map_err(|error| error.of("new"))?;
    Ok(QuorumConfig { old: Some(old.subject), old_zones: old.zones, ..new })
}

fn decode_one(value: &Value) -> Result<QuorumConfig, QuorumError> {
    let known: Vec<&str> = SECTIONS.iter().chain(products::SECTIONS).copied().collect();
    let top = Fields::of("", value)?.only(&known)?;
    let down: Vec<String> = top.texts("down")?.unwrap_or_default().into_iter().map(str::to_owned).collect();
    let (workload, fail_p) = (demands::workload(&top)?, top.probability("fail_p")?);

    let mut zones = Vec::new();
    let subject = match products::decode(&top)? {
        Some(subject) => subject,
        None => {
            let (system, rules) = quorums::decode(&top, nodes::decode(&top)?)?;
            Subject::System { system: Box::new(system), rules }
        }
    };
    let (require, staleness) = match &subject {
        Subject::Product(_) if top.get("staleness").is_some() => {
            let mend = "write n, r and w instead of a product";
            return Err(QuorumError::new("staleness", "it is known for equal votes only", mend));
        }
        Subject::Product(product) => {
            zones = product_zones(value, product)?;
            (demands::requirements(&top, None)?, None)
        }
        Subject::System { system, .. } => {
            system.set_of("down", &down)?;
            (demands::requirements(&top, Some(system))?, stale::decode(&top, system)?)
        }
    };
    Ok(QuorumConfig {
        subject,
        old: None,
        zones,
        old_zones: Vec::new(),
        workload,
        require,
        down,
        fail_p,
        staleness,
    })
}

#[cfg(test)]
mod tests;
