//! What a definition says about itself: its calls and its examples.

use crate::data::datum;
use crate::script::{Program, Script, ScriptError, located};
use rhai::{Dynamic, Position, Scope};
use tribunal_checker::history::Datum;

/// What `calls()` and `examples()` of a definition give.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
#[non_exhaustive]
pub struct About {
    /// The name of each call, and what it does and answers.
    pub calls: Vec<(String, String)>,
    /// Of each example: what it shows, whether it is linearizable, and its lines.
    pub examples: Vec<(String, bool, String)>,
}

impl Script {
    /// Its calls and examples. A definition need not have either.
    ///
    /// # Errors
    /// If one of the two functions fails, or gives something of another form.
    ///
    /// # Examples
    /// ```
    /// let source = r#"fn initial() { 0 } fn step(state) { state } fn calls() { #{ tick: "does nothing" } }"#;
    /// assert_eq!(tribunal_scripts::Script::new("idle.rhai", source)?.about()?.calls[0].0, "tick");
    /// # Ok::<(), tribunal_scripts::ScriptError>(())
    /// ```
    pub fn about(&self) -> Result<About, ScriptError> {
        Ok(About {
            calls: self.told("calls", "#{ name: \"what it does\" }", calls)?,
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
        if tree.iter_functions().all(|found| found.name != function) {
            return Ok(Vec::new());
        }
        let given = engine.call_fn::<Dynamic>(&mut Scope::new(), tree, function, ());
        let given = given.map_err(|error| {
            located(name, Position::NONE, format!("`{function}`: {}", error.unwrap_inner()))
        })?;
        datum(given)
            .ok()
            .and_then(read)
            .ok_or_else(|| located(name, Position::NONE, format!("`{function}` must give {form}")))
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
