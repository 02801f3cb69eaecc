//! A definition at work on one history.

use crate::data::{AnyOf, Unknown, datum, dynamic};
use crate::endless;
use crate::footprint::{keys, merged, trespass};
use crate::script::{Argument, Program, Script, located};
use crate::unknown::{self, assumed, in_every_way};
use rhai::{Dynamic, EvalAltResult, ImmutableString, Scope};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, OnceLock};
use tribunal_history::history::{CallTimes, CustomCall, CustomFault, CustomType, Datum, NEVER};
use tribunal_history::spec::named::{Call, Returns};
use tribunal_history::spec::only_cells;

/// The definition, and its first error.
pub(crate) struct Instance {
    program: Arc<Program>,
    fault: OnceLock<CustomFault>,
}

impl fmt::Debug for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Instance").field("of", &self.program.name).field("fault", &self.fault).finish()
    }
}

/// The arguments that a function may ask for.
#[derive(Clone, Copy, Default)]
struct Asked<'a> {
    given: Option<&'a Datum>,
    state: Option<&'a Datum>,
    call: Option<&'a CustomCall>,
    times: Option<CallTimes>,
    /// `None`: not known.
    result: Option<&'a Datum>,
}

impl Asked<'_> {
    /// `declared` is what the definition declares about the call.
    fn argument(&self, argument: Argument, declared: Option<&Call>) -> Dynamic {
        let call = |member: fn(&CustomCall) -> &Datum| self.call.map(member);
        let datum = match argument {
            Argument::Given => self.given,
            Argument::State => self.state,
            Argument::Process => call(|call| &call.process),
            Argument::F => call(|call| &call.function),
            Argument::Key => call(|call| &call.key),
            Argument::Value => call(|call| &call.argument),
            Argument::Declared(name) => {
                declared.zip(self.call).map(|(of, call)| of.argument(name, &call.argument))
            }
            Argument::Deadline => {
                return self.times.and_then(|times| times.until).map_or(Dynamic::UNIT, Dynamic::from_int);
            }
            Argument::End => return Dynamic::from_int(self.times.map_or(NEVER, |times| times.end)),
            Argument::Result => {
                return match (self.result, declared) {
                    (None, _) => Dynamic::from(Unknown),
                    (Some(result), Some(of)) => dynamic(&of.returns.sorted(result.clone())),
                    (Some(result), None) => dynamic(result),
                };
            }
        };
        datum.map_or(Dynamic::UNIT, dynamic)
    }
}

impl Script {
    /// The data type for one history. An error there does not affect other histories.
    #[must_use]
    pub fn for_history(&self) -> Arc<dyn CustomType> {
        Arc::new(Instance::new(Arc::clone(&self.program)))
    }
}

impl Instance {
    pub(crate) fn new(program: Arc<Program>) -> Self {
        Self { program, fault: OnceLock::new() }
    }

    /// What the definition declares about a call.
    fn declared(&self, call: &CustomCall) -> Option<&'static Call> {
        let Datum::Text(name) = &call.function else { return None };
        self.program.declared?.call(name)
    }

    /// Calls a function of the definition.
    ///
    /// # Errors
    /// If it fails: where, and why.
    fn ask(&self, function: &str, arguments: &[Argument], asked: &Asked<'_>) -> Result<Dynamic, String> {
        let Program { engine, tree, probed, name, source, .. } = &*self.program;
        let is_probed = function == "step" && asked.result.is_none();
        let tree = if is_probed { &probed.tree } else { tree };

        let declared = asked.call.and_then(|call| self.declared(call));
        let arguments =
            || arguments.iter().map(|&argument| asked.argument(argument, declared)).collect::<Vec<_>>();
        // The top-level statements run too, because constants exist only then.
        let answer = engine.call_fn::<Dynamic>(&mut Scope::new(), tree, function, arguments());
        answer.map(Dynamic::flatten).map_err(|error| {
            let inner = error.unwrap_inner();
            let endless = matches!(inner, EvalAltResult::ErrorTooManyOperations(_))
                .then(|| endless::place(source, function, arguments()));
            let place = endless.flatten().unwrap_or(inner.position());
            let place = if is_probed { probed.original_position(place) } else { place };
            located(name, place, self.message(function, inner)).to_string()
        })
    }

    /// The message of an error, and how to fix it.
    fn message(&self, function: &str, error: &EvalAltResult) -> String {
        let Program { engine, tree, .. } = &*self.program;
        let is_constant =
            |name: &str| tree.iter_literal_variables(true, false).any(|(constant, ..)| constant == name);
        match error {
            EvalAltResult::ErrorVariableNotFound(name, _) if is_constant(name) => {
                format!("in a function the constant is `global::{name}`")
            }
            EvalAltResult::ErrorTooManyOperations(_) => format!(
                "`{function}` does not come to an end: it was stopped after {} operations",
                engine.max_operations()
            ),
            EvalAltResult::ErrorFunctionNotFound(signature, _) if signature.contains("unknown result") => {
                format!(
                    "`{signature}`: the result is not known here; compare it, or ask `is_known(result)` first"
                )
            }
            other => {
                // The position is printed at the start of the message.
                let text = other.to_string();
                text.rsplit_once(" (line ").map_or(text.clone(), |(text, _)| text.to_owned())
            }
        }
    }

    #[cold]
    fn fail(&self, text: String, call: Option<&CustomCall>, result: Option<&Datum>) {
        let call = call.map(|call| (call.clone(), result.cloned()));
        _ = self.fault.set(CustomFault { text, call });
    }

    /// The states after a call, each once.
    fn after(&self, asked: &Asked<'_>, state: &Datum) -> Result<Vec<Datum>, String> {
        let states = match asked.result {
            Some(_) => self.run_step(asked, state)?,
            None => self.after_any_result(asked, state)?,
        };

        let mut distinct = Vec::new();
        for state in states {
            if !distinct.contains(&state) {
                distinct.push(state);
            }
        }
        Ok(distinct)
    }

    /// The states that some result of a call leads to.
    fn after_any_result(&self, asked: &Asked<'_>, state: &Datum) -> Result<Vec<Datum>, String> {
        let returns = asked.call.and_then(|call| self.declared(call)).map(|call| call.returns);
        let may_be = |result: &Datum| {
            returns.is_none_or(|returns| returns != Returns::Nothing && returns.fits(result))
        };

        let mut cases = BTreeSet::new();
        let runs = in_every_way(|| {
            let states = unknown::conclude(&self.program.name, self.run_step(asked, state), &may_be);
            cases.extend(unknown::take_cases());
            states
        })?;

        // A spec may throw for a result that the call cannot have had.
        let known = |case| self.run_step(&Asked { result: Some(case), ..*asked }, state).unwrap_or_default();
        Ok(runs.into_iter().chain(cases.iter().filter(|case| may_be(case)).map(known)).flatten().collect())
    }

    /// The states that one run of `step` returns.
    fn run_step(&self, asked: &Asked<'_>, state: &Datum) -> Result<Vec<Datum>, String> {
        let name = &self.program.name;
        let after = |after: Dynamic| match datum(after) {
            Ok(after) if is_answer(state, &after) => Err(format!(
                "{name}: `step` gives {after} where the state is {state}: it gives the state after the call, or nothing where the result cannot be"
            )),
            after => after.map_err(|why| format!("{name}: `step`: {why}")),
        };

        let states = match self.ask("step", &self.program.step, asked)?.try_cast_result::<AnyOf>() {
            Ok(AnyOf(states)) => states,
            Err(answer) if answer.is_unit() => Vec::new(),
            Err(answer) => vec![answer],
        };
        states.into_iter().map(after).collect()
    }
}

/// Whether `before` was a state, but `after` looks like a yes or no instead of a state.
fn is_answer(before: &Datum, after: &Datum) -> bool {
    matches!(after, Datum::Bool(_)) && !matches!(before, Datum::Bool(_))
}

impl CustomType for Instance {
    fn initial(&self, given: &Datum) -> Datum {
        let asked = Asked { given: Some(given), ..Asked::default() };
        let name = &self.program.name;
        let state = self.ask("initial", &self.program.initial, &asked).and_then(|state| match datum(state) {
            Ok(Datum::Null) => Err(format!(
                "{name}: `initial` gives nothing, which is what `step` gives where a result cannot be: hold it in a list, `[()]`"
            )),
            Ok(state) if self.has_footprints() && !matches!(state, Datum::Map(_)) => {
                Err(format!("{name}: `initial` gives {state}; with `footprint`, the state must be an object map such as `#{{}}`"))
            }
            state => state.map_err(|why| format!("{name}: `initial`: {why}")),
        });
        state.unwrap_or_else(|text| {
            self.fail(text, None, None);
            Datum::Null
        })
    }

    fn step(&self, state: &Datum, call: &CustomCall, result: Option<&Datum>, next: &mut Vec<Datum>) {
        self.timed_step(state, call, CallTimes::NONE, result, next);
    }

    fn timed_step(
        &self,
        state: &Datum,
        call: &CustomCall,
        times: CallTimes,
        result: Option<&Datum>,
        next: &mut Vec<Datum>,
    ) {
        if self.fault.get().is_some() {
            return;
        }
        if let (Some(cells), Datum::Map(all)) = (self.footprint(call), state) {
            let mut parts = Vec::new();
            self.step_within(
                (&cells, !self.observes(call)),
                &only_cells(state, &cells),
                (call, times),
                result,
                &mut parts,
            );
            next.extend(parts.into_iter().map(|part| merged(all, &cells, part)));
            return;
        }

        let asked = Asked { state: Some(state), call: Some(call), result, times: Some(times), given: None };
        match self.after(&asked, state) {
            Ok(states)
                if self.has_footprints() && states.iter().any(|state| !matches!(state, Datum::Map(_))) =>
            {
                self.fail(
                    format!("{}: with `footprint`, `step` must give an object map", self.program.name),
                    Some(call),
                    result,
                );
            }
            Ok(states)
                if self.program.reads.is_none()
                    && self.observes(call)
                    && states.iter().any(|after| after != state) =>
            {
                let text = format!(
                    "{}: `step` changes the state in a call that only looks; if a look may settle what the state had left open, add `fn reads() {{ false }}`",
                    self.program.name
                );
                self.fail(text, Some(call), result);
            }
            Ok(states) => next.extend(states),
            Err(text) => self.fail(text, Some(call), result),
        }
    }

    fn has_footprints(&self) -> bool {
        self.program.footprint.is_some()
    }

    fn footprint(&self, call: &CustomCall) -> Option<Vec<Box<str>>> {
        let name = &self.program.name;
        let answer = self.ask(
            "footprint",
            self.program.footprint.as_ref()?,
            &Asked { call: Some(call), ..Asked::default() },
        );
        let keys = answer.and_then(|answer| {
            datum(answer).and_then(keys).map_err(|why| format!("{name}: `footprint`: {why}"))
        });
        keys.unwrap_or_else(|text| {
            self.fail(text, Some(call), None);
            None
        })
    }

    fn step_within(
        &self,
        (cells, writes): (&[Box<str>], bool),
        state: &Datum,
        (call, times): (&CustomCall, CallTimes),
        result: Option<&Datum>,
        next: &mut Vec<Datum>,
    ) {
        let asked = Asked { state: Some(state), call: Some(call), result, times: Some(times), given: None };
        let states = self.after(&asked, state).and_then(|states| {
            let trespass = states.iter().find_map(|after| trespass(cells, writes, state, after));
            trespass.map_or(Ok(states), |what| Err(format!("{}: `step` {what}", self.program.name)))
        });
        match states {
            Ok(states) => next.extend(states),
            Err(text) => self.fail(text, Some(call), result),
        }
    }

    /// The values that `step` compares an unknown result with.
    fn answers(&self, state: &Datum, call: &CustomCall) -> Vec<Datum> {
        let asked =
            Asked { state: Some(state), call: Some(call), times: Some(CallTimes::NONE), ..Asked::default() };
        let answer = || {
            self.ask("step", &self.program.step, &asked)
                .ok()
                .filter(|after| !after.is_unit())
                .map(|_| assumed())
                .unwrap_or_default()
        };
        in_every_way(|| Ok([answer(), unknown::take_cases()].concat())).unwrap_or_default().concat()
    }

    fn observes(&self, call: &CustomCall) -> bool {
        let Some(reads) = &self.program.reads else { return self.declared(call).is_some_and(Call::looks) };
        let answer = self.ask("reads", reads, &Asked { call: Some(call), ..Asked::default() });
        match answer.map(|answer| answer.as_bool()) {
            Ok(Ok(answer)) => return answer,
            Ok(Err(kind)) => {
                self.fail(
                    format!("{}: `reads` gives {kind}, not true or false", self.program.name),
                    Some(call),
                    None,
                );
            }
            Err(text) => self.fail(text, Some(call), None),
        }
        false
    }

    fn partition(&self, call: &CustomCall) -> Option<Datum> {
        let Some(partition) = &self.program.partition else {
            let is_whole =
                self.has_footprints() || self.program.declared.is_some_and(|declared| declared.is_whole);
            return (!is_whole).then(|| call.key.clone());
        };
        let asked = Asked { call: Some(call), ..Asked::default() };
        let part = self
            .ask("partition", partition, &asked)
            .and_then(|part| datum(part).map_err(|why| format!("{}: `partition`: {why}", self.program.name)));
        match part {
            Ok(part) => (part != Datum::Null).then_some(part),
            Err(text) => {
                self.fail(text, Some(call), None);
                None
            }
        }
    }

    fn explain(&self, state: &Datum, call: &CustomCall, result: Option<&Datum>) -> Option<String> {
        let explain = self.program.explain.as_ref()?;
        let asked = Asked { state: Some(state), call: Some(call), result, ..Asked::default() };
        // The verdict does not depend on the explanation.
        let answer = self.ask("explain", explain, &asked).ok()?;
        answer.try_cast::<ImmutableString>().map(|text| text.to_string())
    }

    fn picture(&self, state: &Datum) -> Option<String> {
        let asked = Asked { state: Some(state), ..Asked::default() };
        let answer = self.ask("picture", self.program.picture.as_ref()?, &asked).ok()?;
        answer.try_cast::<ImmutableString>().map(|text| text.to_string())
    }

    fn fault(&self) -> Option<&CustomFault> {
        self.fault.get()
    }

    fn asks_process(&self) -> bool {
        self.program.asks(Argument::Process)
    }

    fn asks_key(&self) -> bool {
        self.program.asks(Argument::Key)
    }

    fn afresh(&self) -> Arc<dyn CustomType> {
        Arc::new(Self::new(Arc::clone(&self.program)))
    }
}
