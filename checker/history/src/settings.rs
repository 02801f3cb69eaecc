//! The options of messages whose arguments are values, models or data types.

use crate::advice::Setting;
use crate::history::Datum;
use crate::model::Model;
use crate::spec::SpecKind;
use tribunal_base::shell::single_quoted;

#[expect(missing_docs, reason = "each has the name of its option")]
impl Setting {
    pub fn initial(value: &Datum) -> Self {
        let (rust, python) = match value {
            Datum::Bool(true) => (Some("Datum::Bool(true)".into()), Some("True".into())),
            Datum::Bool(false) => (Some("Datum::Bool(false)".into()), Some("False".into())),
            Datum::Int(int) => (Some(format!("Datum::Int({int})")), Some(int.to_string())),
            Datum::Text(text) => (Some(format!("Datum::text({text:?})")), Some(value.to_string())),
            _ => (None, None),
        };
        Self::INITIAL.with(single_quoted(&value.to_string()), rust, python)
    }

    pub fn initial_of(values: &Datum) -> Self {
        let json = values.to_string();
        Self::INITIAL_OF.with(single_quoted(&json), None, Some(Datum::text(&json).to_string()))
    }

    pub fn model(model: Model) -> Self {
        let name = model.to_string();
        Self::MODEL.with_word(&name, format!("{name:?}.parse()?"))
    }

    pub fn spec(kind: SpecKind) -> Self {
        Self::SPEC.with_word(kind.name(), format!("SpecKind::{kind:?}"))
    }

    /// A built-in type, or one of the user's.
    pub fn spec_named(name: &str) -> Self {
        match SpecKind::from_name(name) {
            Some(kind) => Self::spec(kind),
            None => Self::SPEC.with(name.into(), None, Some(format!("{name:?}"))),
        }
    }
}
