//! What a definition says about itself: its calls and its examples.

use crate::script::{Program, Script, ScriptError, given, located};
use rhai::Position;
use tribunal_history::history::Datum;

/// What `calls()` and `examples()` of a definition give.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct About {
    /// The name of each call, and what it does and answers.
    pub calls: Vec<(String, String)>,
    /// For each example: what it shows, whether it is linearizable, and its lines.
    pub examples: Vec<(String, bool, String)>,
}

impl Script {
    /// Its calls and examples. A definition need not have either.
    ///
    /// # Errors
    /// If one of the two functions fails, or returns a value of the wrong form.
    ///
    /// # Examples
    /// ```
    /// let source = r#"fn initial() { 0 } fn step(state) { state } fn calls() { #{ tick: "does nothing" } }"#;
    /// assert_eq!(tribunal_scripts::Script::new("idle.rhai", source)?.about()?.calls[0].0, "tick");
    /// # Ok::<(), tribunal_scripts::ScriptError>(())
    /// ```
    pub fn about(&self) -> Result<About, ScriptError> {
        Ok(About {
            calls: match self.declared() {
                Some(declared) => {
                    declared.calls().map(|call| (call.name.into(), call.meaning.into())).collect()
                }
                None => self.told("calls", "[#{ name: \"…\", means: \"what it does\" }]", calls)?,
            },
            examples: self.told("examples", "[#{ says: \"…\", right: true, history: `…` }]", examples)?,
        })
    }

    fn told<T>(
        &self,
        function: &str,
        form: &str,
        read: fn(Datum) -> Option<Vec<T>>,
    ) -> Result<Vec<T>, ScriptError> {
        let Program { engine, tree, name, .. } = &*self.program;
        let Some(given) = given(name, engine, tree, function)? else { return Ok(Vec::new()) };
        read(given).ok_or_else(|| located(name, Position::NONE, format!("`{function}` must give {form}")))
    }
}

fn calls(given: Datum) -> Option<Vec<(String, String)>> {
    let Datum::Map(calls) = given else { return None };
    let call = |(name, meaning): (Box<str>, Datum)| {
        if let Datum::Text(meaning) = meaning { Some((name.into(), meaning.into())) } else { None }
    };
    calls.into_iter().map(call).collect()
}

fn examples(given: Datum) -> Option<Vec<(String, bool, String)>> {
    let Datum::List(examples) = given else { return None };
    let example = |example: &Datum| {
        let Datum::Map(members) = example else { return None };
        let member = |name: &str| members.iter().find(|member| *member.0 == *name).map(|member| &member.1);
        match (member("says")?, member("right")?, member("history")?) {
            (Datum::Text(says), Datum::Bool(right), Datum::Text(history)) => {
                Some((says.to_string(), *right, history.to_string()))
            }
            _ => None,
        }
    };
    examples.iter().map(example).collect()
}
