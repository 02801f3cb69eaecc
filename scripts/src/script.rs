//! A definition, read once and shared by all histories.

use crate::engine::engine;
use rhai::{AST, Engine, EvalAltResult, ParseErrorType, Position};
use std::fmt;
use std::sync::Arc;
use thiserror::Error;

/// A definition that cannot be read.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("{}{message}", place(name, *line, *column))]
#[non_exhaustive]
pub struct ScriptError {
    /// The file's name.
    pub name: String,
    /// 1-based, or 0 for the whole.
    pub line: usize,
    /// 1-based, or 0 for the whole line.
    pub column: usize,
    /// What is wrong, and how to mend it.
    pub message: String,
}

/// A data type as its user defines it.
///
/// | function | |
/// | --- | --- |
/// | `initial()` | the state at first. It may ask for `given`: the history's initial value, or `()` |
/// | `step(state, f, value, result)` | the state after a call; nothing where it cannot have had that result; `any_of([…])` where it may leave several |
/// | `reads(f, value)` | optional: whether the call never changes anything |
/// | `partition(f, key, value)` | optional: the part of the object that the call works on, `()` = all of it; without it each key is an object of its own |
/// | `explain(state, f, value, result)` | optional: why the call cannot have had that result, as a text |
/// | `picture(state)` | optional: the state as reports show it, as a text |
/// | `calls()`, `examples()` | optional: see [`about`](Self::about) |
///
/// Arguments are given by their names: each function may leave some out, and ask for `key` and `process`, too. A step may take 50,000
/// operations of the language, and values of 4,000 elements or a mebibyte of text.
///
/// # Examples
/// ```
/// use tribunal_scripts::Script;
///
/// let counter = Script::new("counter.rhai", "
///     fn initial() { 0 }
///     fn step(state, f, value, result) {
///         if f == \"inc\" { state + value } else if result == state { state }
///     }
/// ")?;
/// let error = Script::new("broken.rhai", "fn initial() { 0 }").unwrap_err();
/// assert!(error.to_string().contains("step(state, f, value, result)"));
/// # Ok::<(), tribunal_scripts::ScriptError>(())
/// ```
#[derive(Clone)]
pub struct Script {
    pub(crate) program: Arc<Program>,
}

impl fmt::Debug for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Script").field(&self.program.name).finish()
    }
}

/// What a definition is run from.
pub(crate) struct Program {
    pub(crate) name: String,
    pub(crate) engine: Engine,
    pub(crate) tree: AST,
    pub(crate) source: Box<str>,
    pub(crate) initial: Vec<Argument>,
    pub(crate) step: Vec<Argument>,
    pub(crate) reads: Option<Vec<Argument>>,
    pub(crate) partition: Option<Vec<Argument>>,
    pub(crate) explain: Option<Vec<Argument>>,
    pub(crate) picture: Option<Vec<Argument>>,
}

impl Program {
    /// Whether one of the functions that see calls asks for this. `partition` sees the key as it was recorded in any case.
    pub(crate) fn asks(&self, argument: Argument) -> bool {
        let partition = self.partition.as_ref().filter(|_| argument != Argument::Key);
        let others = [self.reads.as_ref(), self.explain.as_ref(), partition];
        std::iter::once(&self.step).chain(others.into_iter().flatten()).any(|asked| asked.contains(&argument))
    }
}

/// What a function may ask for, by the name of its argument.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Argument {
    Given,
    State,
    Process,
    F,
    Key,
    Value,
    Result,
}

impl Argument {
    const CALL: &[(&str, Self)] =
        &[("process", Self::Process), ("f", Self::F), ("key", Self::Key), ("value", Self::Value)];
    const STEP: &[(&str, Self)] = &[
        ("state", Self::State),
        ("process", Self::Process),
        ("f", Self::F),
        ("key", Self::Key),
        ("value", Self::Value),
        ("result", Self::Result),
    ];
}

impl Script {
    /// Reads a definition; `name` is what errors call it by.
    ///
    /// # Errors
    /// If it is none.
    pub fn new(name: &str, source: &str) -> Result<Self, ScriptError> {
        let engine = engine();
        let tree = engine.compile(source).map_err(|error| {
            let EvalAltResult::ErrorParsing(kind, at) = *Box::<EvalAltResult>::from(error) else {
                return whole(name, "it cannot be read".into());
            };
            let help = match &kind {
                ParseErrorType::Reserved(word)
                    if ["print", "debug", "eval", "import"].contains(&word.as_str()) =>
                {
                    "; a definition does nothing but compute"
                }
                _ => "",
            };
            located(name, at, format!("{kind}{help}"))
        })?;
        let arguments = |function: &str, known| arguments(name, &tree, function, known);
        let needed = |function: &str, form: &str, known| {
            let missing = || whole(name, format!("`{function}` is missing: write `fn {form} {{ … }}`"));
            arguments(function, known)?.ok_or_else(missing)
        };
        let program = Program {
            initial: needed("initial", "initial()", &[("given", Argument::Given)])?,
            step: needed("step", "step(state, f, value, result)", Argument::STEP)?,
            reads: arguments("reads", Argument::CALL)?,
            partition: arguments("partition", Argument::CALL)?,
            explain: arguments("explain", Argument::STEP)?,
            picture: arguments("picture", &[("state", Argument::State)])?,
            name: name.into(),
            engine,
            tree,
            source: source.into(),
        };
        Ok(Self { program: Arc::new(program) })
    }
}

/// What a function asks for; `None` if it is not there.
fn arguments(
    name: &str,
    tree: &AST,
    function: &str,
    known: &[(&str, Argument)],
) -> Result<Option<Vec<Argument>>, ScriptError> {
    let Some(found) = tree.iter_functions().find(|found| found.name == function) else { return Ok(None) };
    let argument = |asked: &&str| {
        known.iter().find(|(name, _)| name == asked).map(|(_, argument)| *argument).ok_or_else(|| {
            let names = known.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
            whole(
                name,
                format!(
                    "`{function}` asks for `{asked}`: arguments are given by their names, which are {names}"
                ),
            )
        })
    };
    found.params.iter().map(argument).collect::<Result<_, _>>().map(Some)
}

fn whole(name: &str, message: String) -> ScriptError {
    ScriptError { name: name.into(), line: 0, column: 0, message }
}

pub(crate) fn located(name: &str, at: Position, message: String) -> ScriptError {
    let (line, column) = (at.line().unwrap_or(0), at.position().unwrap_or(0));
    ScriptError { name: name.into(), line, column, message }
}

fn place(name: &str, line: usize, column: usize) -> String {
    let numbers = [line, column].into_iter().take_while(|&number| number > 0);
    numbers.fold(name.to_owned(), |place, number| format!("{place}:{number}")) + ": "
}
