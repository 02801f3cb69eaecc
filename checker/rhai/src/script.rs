//! A definition, read once and shared by all histories.

use crate::data::datum;
use crate::engine::engine;
use crate::probes::Probed;
use rhai::{AST, Dynamic, Engine, EvalAltResult, ParseErrorType, Position, Scope};
use std::fmt;
use std::sync::Arc;
use thiserror::Error;
use tribunal_history::history::Datum;
use tribunal_history::spec::named::Definition;

/// A definition that cannot be read.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("{}{message}", place(name, *line, *column))]
pub struct ScriptError {
    /// The file's name.
    pub name: String,
    /// 1-based, or 0 for the whole file.
    pub line: usize,
    /// 1-based, or 0 for the whole line.
    pub column: usize,
    /// What is wrong, and how to fix it.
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
/// | `footprint(f, key, value)` | optional: the keys of the state, an object map, that the call may touch, `()` = all; `step` sees only these |
/// | `explain(state, f, value, result)` | optional: why the call cannot have had that result, as a text |
/// | `picture(state)` | optional: the state as reports show it, as a text |
/// | `calls()` | optional: a list that [declares](Self::declared) each call, with its other names, its arguments and its kind of answer |
/// | `examples()` | optional: see [`about`](Self::about) |
///
/// Arguments are passed by name. Each function may leave some out, and may also ask for `key` and `process`. A step may take
/// 50,000 operations of the language, and values of 4,000 elements or a mebibyte of text.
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

impl Script {
    /// Raise this when a spec may get other verdicts than before. The results and searches in checkpoints are then checked again.
    pub const EVALUATOR_REVISION: u32 = 2;

    /// The name that its errors have.
    pub fn name(&self) -> &str {
        &self.program.name
    }
}

impl fmt::Debug for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Script").field(&self.program.name).field(&Self::EVALUATOR_REVISION).finish()
    }
}

/// Everything that is needed to run a definition.
pub(crate) struct Program {
    pub(crate) name: String,
    pub(crate) engine: Engine,
    pub(crate) tree: AST,
    /// What `step` runs for an unknown result.
    pub(crate) probed: Probed,
    pub(crate) source: Box<str>,
    pub(crate) declared: Option<&'static Definition>,
    pub(crate) initial: Vec<Argument>,
    pub(crate) step: Vec<Argument>,
    pub(crate) reads: Option<Vec<Argument>>,
    pub(crate) partition: Option<Vec<Argument>>,
    pub(crate) footprint: Option<Vec<Argument>>,
    pub(crate) explain: Option<Vec<Argument>>,
    pub(crate) picture: Option<Vec<Argument>>,
}

impl Program {
    /// Whether a function that sees calls asks for this argument. `partition` always sees the key as it was recorded.
    pub(crate) fn asks(&self, argument: Argument) -> bool {
        let partition = self.partition.as_ref().filter(|_| argument != Argument::Key);
        let others = [self.reads.as_ref(), self.footprint.as_ref(), self.explain.as_ref(), partition];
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
    /// An argument that the definition declares.
    Declared(&'static str),
    /// The `until` of a call. It has another name because `until` is a keyword of Rhai.
    Deadline,
    End,
}

impl Argument {
    const STATE: (&str, Self) = ("state", Self::State);
    const RESULT: (&str, Self) = ("result", Self::Result);
    const TIMES: [(&str, Self); 2] = [("deadline", Self::Deadline), ("end", Self::End)];

    /// The arguments that describe a call.
    fn of_call(declared: Option<&Definition>) -> Vec<(&'static str, Self)> {
        let value = if declared.is_some() { Self::Declared("value") } else { Self::Value };
        let mut all = vec![("process", Self::Process), ("f", Self::F), ("key", Self::Key), ("value", value)];
        for parameter in declared.into_iter().flat_map(Definition::calls).flat_map(|call| call.parameters) {
            let one = (parameter.name, Self::Declared(parameter.name));
            all.extend((!all.contains(&one)).then_some(one));
        }
        all
    }
}

impl Script {
    /// Reads a definition. Error messages refer to it by `name`.
    ///
    /// # Errors
    /// If the source is not a valid definition.
    pub fn new(name: &str, source: &str) -> Result<Self, ScriptError> {
        let mut engine = engine();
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
        let declared = declared(name, &engine, &tree)?;
        let call = Argument::of_call(declared);
        let answered = [&[Argument::STATE][..], &call, &[Argument::RESULT]].concat();
        let timed = [&answered[..], if declared.is_some() { &Argument::TIMES } else { &[] }].concat();
        let mut names = timed.iter().enumerate();
        if let Some((_, (word, _))) =
            names.find(|(at, one)| timed[..*at].iter().any(|other| other.0 == one.0))
        {
            return Err(whole(
                name,
                format!(
                    "`calls`: an argument cannot be named {word}, because that means something else in `step`"
                ),
            ));
        }
        let arguments = |function: &str, known| arguments(name, &tree, function, known);
        let needed = |function: &str, form: &str, known| {
            let missing = || whole(name, format!("`{function}` is missing: write `fn {form} {{ … }}`"));
            arguments(function, known)?.ok_or_else(missing)
        };
        let program = Program {
            initial: needed("initial", "initial()", &[("given", Argument::Given)])?,
            step: needed("step", "step(state, f, value, result)", &timed)?,
            reads: arguments("reads", &call)?,
            partition: arguments("partition", &call)?,
            footprint: arguments("footprint", &call)?,
            explain: arguments("explain", &answered)?,
            picture: arguments("picture", &[Argument::STATE])?,
            probed: Probed::new(&mut engine, source)
                .map_err(|error| located(name, error.1, error.0.to_string()))?,
            declared,
            name: name.into(),
            engine,
            tree,
            source: source.into(),
        };
        Ok(Self { program: Arc::new(program) })
    }

    /// How its calls are read, if `calls()` returns a list that declares them. Readers need it among the types in their options.
    ///
    /// `step` may then ask for each declared argument by its name, for `deadline` (the call's `until`), and for `end`.
    ///
    /// # Examples
    /// ```
    /// let script = tribunal_scripts::Script::new("seats.rhai", r#"
    ///     fn calls() { [#{ name: "buy", also: "book", takes: ["seat"], answers: "done" }] }
    ///     fn initial() { [] }
    ///     fn step(state, seat, result) { if result == !(seat in state) { state + [seat] } }
    /// "#)?;
    /// assert!(script.declared().unwrap().call("buy").unwrap().is_called("book"));
    /// # Ok::<(), tribunal_scripts::ScriptError>(())
    /// ```
    #[must_use]
    pub fn declared(&self) -> Option<&'static Definition> {
        self.program.declared
    }
}

/// The result of a function without arguments: `None` if the function does not exist, and null if it returns no JSON value.
pub(crate) fn given(
    name: &str,
    engine: &Engine,
    tree: &AST,
    function: &str,
) -> Result<Option<Datum>, ScriptError> {
    if !tree.iter_functions().any(|found| found.name == function && found.params.is_empty()) {
        return Ok(None);
    }
    let given = engine.call_fn::<Dynamic>(&mut Scope::new(), tree, function, ());
    let given = given.map_err(|error| whole(name, format!("`{function}`: {}", error.unwrap_inner())))?;
    Ok(Some(datum(given).unwrap_or(Datum::Null)))
}

/// The calls that a definition declares, if `calls()` returns a list that contains objects.
fn declared(name: &str, engine: &Engine, tree: &AST) -> Result<Option<&'static Definition>, ScriptError> {
    let is_list = |calls: &Datum| matches!(calls, Datum::List(all) if all.iter().any(|one| matches!(one, Datum::Map(_))));
    let calls = given(name, engine, tree, "calls")?.filter(is_list);
    calls
        .map(|calls| Definition::declared(name, &calls).map_err(|why| whole(name, format!("`calls`: {why}"))))
        .transpose()
}

/// The arguments that a function asks for, or `None` if the function does not exist.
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
