//! Zones whose names differ only in case, spaces or punctuation. A system seems to survive more with them.

use crate::Failure;
use crate::console::Console;
use crate::report::Exit;
use std::collections::{BTreeMap, HashMap};
use tribunal_formats::quorum_config::Value;
use tribunal_pipeline::quorum::{Request, evaluate};
use tribunal_report::quorum::QuorumResult;

/// Warns of such zones.
///
/// # Errors
/// If the configuration passes only while they count as several.
pub(super) fn compare_spellings(
    config: &Value,
    result: &QuorumResult,
    request: Request,
    console: &mut Console<'_>,
) -> Result<(), Failure> {
    let variants = variants(result);
    for (variant, first) in &variants {
        console.warn(&format!(
            "{first:?} and {variant:?} count as two zones; if they are one, spell them alike"
        ));
    }
    if variants.is_empty() || result.exit() != Exit::Good {
        return Ok(());
    }

    let mut merged = config.clone();
    respell(&mut merged, &variants, false);
    if evaluate(&merged, request, &|_, _| None).is_ok_and(|other| other.exit() == Exit::Good) {
        return Ok(());
    }
    let message =
        "the configuration does not pass if they are one; otherwise give them clearly different names";
    Err(Failure::Usage(message.into()))
}

/// Each further spelling of a zone, with the first.
fn variants(result: &QuorumResult) -> BTreeMap<&str, &str> {
    let (mut firsts, mut variants) = (HashMap::new(), BTreeMap::new());
    for zone in result.system.replicas().iter().filter_map(|replica| replica.zone.as_deref()) {
        let letters: String =
            zone.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect();
        let first = *firsts.entry(letters).or_insert(zone);
        if first != zone {
            variants.insert(zone, first);
        }
    }
    variants
}

fn respell(value: &mut Value, variants: &BTreeMap<&str, &str>, is_zone: bool) {
    match value {
        Value::Text(text) if is_zone => {
            if let Some(&first) = variants.get(text.as_str()) {
                first.clone_into(text);
            }
        }
        Value::List(items) => items.iter_mut().for_each(|item| respell(item, variants, is_zone)),
        Value::Table(fields) => {
            for (name, field) in fields {
                respell(field, variants, name == "zone" || name == "zones");
            }
        }
        _ => {}
    }
}
