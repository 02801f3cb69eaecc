//! A change: the tables `old` and `new` of a section have the fields that differ, and everything else is shared.

use tribunal_quorum::QuorumError;

use super::{Fields, Value, products};

const AGES: [&str; 2] = ["old", "new"];

/// These ask about the new configuration, and may name replicas that the old one lacks.
const OF_THE_NEW: [&str; 4] = ["down", "require", "workload", "staleness"];

/// The old and the new configuration, if this one describes a change.
pub(super) fn split(configuration: &Value) -> Result<Option<[Value; 2]>, QuorumError> {
    let describes_change = |name: &&str| {
        configuration.get(name).is_some_and(|section| AGES.iter().any(|age| section.get(age).is_some()))
    };
    let Some(name) = ["quorum"].iter().chain(products::SECTIONS).copied().find(describes_change) else {
        return Ok(None);
    };

    let top = Fields::of("", configuration)?;
    let section = top.require(name, top.table(name)?, "a table")?;
    let [mut old, new] =
        [whole(configuration, name, &section, "old")?, whole(configuration, name, &section, "new")?];
    for field in OF_THE_NEW {
        old.set(&[field], Value::Null);
    }
    Ok(Some([old, new]))
}

/// The configuration with the fields of one age in the place of `old` and `new`.
fn whole(configuration: &Value, name: &str, section: &Fields<'_>, age: &str) -> Result<Value, QuorumError> {
    let expected = "the fields before (old) and after the change (new), each as a table";
    let own = section.require(age, section.table(age)?, expected)?;

    let shared = section.entries().filter(|(field, _)| !AGES.contains(field));
    let mut whole = configuration.clone();
    whole
        .set(&[name], Value::Table(shared.map(|(field, value)| (field.to_owned(), value.clone())).collect()));

    for (field, value) in own.entries().filter(|(_, value)| **value != Value::Null) {
        // A configuration names its members outside the section.
        let path: &[&str] = if (name, field) == ("quorum", "nodes") { &["nodes"] } else { &[name, field] };
        if path.iter().try_fold(&whole, |table, field| table.get(field)).is_some() {
            let problem = format!("{} is given for both configurations already", path.join("."));
            return Err(QuorumError::new(own.at(field), problem, "keep it there, or in old and in new"));
        }
        whole.set(path, value.clone());
    }
    Ok(whole)
}
