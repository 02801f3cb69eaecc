//! Explains violations of typed calls. Only their spec knows what they mean, so operations and states are named by `Debug`.

mod encoded;
mod outline;
mod refuted;
mod scene;

pub use encoded::{justify_in_own_words, without_ranks};
pub use outline::{Outline, OutlinedCall, outline, saved_explanation};
pub use refuted::has_legal_order;

use self::scene::Scene;
use crate::explanation::{Explanation, Lane, Name};
use crate::notation::who;
use crate::self_check::assert_not_refuted;
use crate::state::{Correction, State};
use crate::text::{clean, width};
use std::fmt::Debug;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::engine::{
    Attempts, ByParts, Call, CallRecording, RecordedCall, Searched, VersionClash,
};
use tribunal_checker::history::{Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SequentialSpec;
use tribunal_claims::calls::{CallOrder, Recorded};

/// The longest text of an operation, a result or a state in a diagram, and in a sentence.
const SHORT: usize = 32;
const LONG: usize = 200;

/// A verified order of calls after which the wrong one does not fit, and the spec's reason.
struct Misfit<'a> {
    order: CallOrder<&'a dyn Debug>,
    why: Option<String>,
}

/// Explains why the steps of their spec allow no order of the calls. `history` has their processes and times.
///
/// # Complexity
/// Two steps of the spec for each call: one to find the states, and one to check them.
pub fn explain_calls(
    recording: &CallRecording<'_>,
    history: &History,
    model: Model,
    refutation: &Refutation,
) -> Explanation {
    let CallRecording { spec, calls, features, .. } = recording;
    match recording.searched(model) {
        Searched::Plain(checked) => explain_search(spec, model, (calls, history), &checked, refutation),
        Searched::CutOff(checked) => {
            explain_search(&Attempts(spec), model, (calls, history), &checked, refutation)
        }
        Searched::Clash(clash) => explain_clash(calls, history, &features.versions, &clash),
    }
}

/// `recorded` are the calls as the test saw them, and `checked` the same calls with the times that the search had.
fn explain_search<S: SequentialSpec>(
    spec: &S,
    model: Model,
    (recorded, history): (&[RecordedCall<'_>], &History),
    checked: &[Call<S::Op, S::Ret>],
    refutation: &Refutation,
) -> Explanation {
    let Refutation::Core { stuck: Some(wrong), longest, .. } = refutation else {
        return Explanation::of_operations("no order explains all results", Vec::new());
    };
    let wrong = wrong.index();
    let spec = &ByParts::of_calls(spec, checked);
    let Scene { order, neighbours } = scene::scene(spec, checked, wrong, longest);
    let has_order = order.is_some();
    let order = order.and_then(|order| verified(spec, model, checked, order));

    let misfit = order.as_ref().map(|order| Misfit {
        why: spec.explain(&order.last, &checked[wrong].op, checked[wrong].ret.as_ref()),
        order: CallOrder {
            steps: Vec::new(),
            changes: order.changes.iter().map(|(call, state)| (*call, state as &dyn Debug)).collect(),
            last: &order.last,
            misfit: wrong,
            has_earlier_changes: order.has_earlier_changes,
            is_whole: order.is_whole,
        },
    });
    let dropped = usize::from(has_order && order.is_none());
    Explanation { dropped, ..explain_misfit(recorded, history, wrong, neighbours, misfit.as_ref()) }
}

fn explain_misfit(
    recorded: &[RecordedCall<'_>],
    history: &History,
    wrong: usize,
    neighbours: Vec<usize>,
    misfit: Option<&Misfit<'_>>,
) -> Explanation {
    let changes = misfit.map_or(&[][..], |misfit| &misfit.order.changes);

    let mut shown: Vec<usize> =
        changes.iter().map(|change| change.0).chain(neighbours).chain([wrong]).collect();
    shown.sort_by_rank();
    shown.dedup();
    let summary = format!(
        "#{wrong} by {}, {}, fits in no order",
        who(history, OpId::from_index(wrong)),
        call_text(&recorded[wrong], SHORT)
    );
    let mut explanation = Explanation { summary, ..with_calls(recorded, history, &shown, Some(wrong)) };

    // A call takes effect after its start, and after the call before it in the order.
    let mut instant = i64::MIN;
    let left_by = |(call, state): &(usize, &dyn Debug)| {
        instant = instant.max(recorded[*call].start);
        (instant, State::Words(text(state, SHORT)))
    };
    explanation.lane = lane("state", recorded, &shown, changes.iter().map(left_by).collect());

    if let Some(Misfit { order: CallOrder { last: state, has_earlier_changes, is_whole, .. }, why }) = misfit
    {
        let why = why.as_ref().map(|why| clean(why).into_owned());
        explanation.instead = why.clone().filter(|why| width(why) <= 2 * SHORT).map(Correction::Rule);

        let order: Vec<String> = changes.iter().map(|change| format!("#{}", change.0)).collect();
        let before = match (order.join(", "), has_earlier_changes) {
            (order, _) if order.is_empty() => "Before any change".to_owned(),
            (order, false) if *is_whole => format!("After {order}"),
            (order, false) => format!("After {order} alone"),
            (order, true) => format!("After earlier changes and then {order}"),
        };
        let why = why.unwrap_or_else(|| "that result is not possible".into());
        explanation.details = vec![
            format!("{before}, the state is {}, where {why}", text(state, LONG)),
            "No other order explains all results".into(),
        ];
    }
    explanation
}

/// The claim, if it is true. Whether the order has every earlier change is left to the verifier.
fn verified<S: SequentialSpec>(
    spec: &S,
    model: Model,
    calls: &[Call<S::Op, S::Ret>],
    mut order: CallOrder<S::State>,
) -> Option<CallOrder<S::State>> {
    let recorded = recorded(calls.iter());

    let mut check = |is_whole: bool| {
        order.is_whole = is_whole;
        order.check(spec, &recorded, model.is_in_real_time())
    };
    let checked = check(true).or_else(|_| check(false));
    assert_not_refuted(&order, &checked);
    checked.is_ok().then_some(order)
}

/// Calls as the verifier takes them.
fn recorded<'a, S: SequentialSpec>(
    calls: impl Iterator<Item = &'a Call<S::Op, S::Ret>>,
) -> Vec<Recorded<'a, S>> {
    let recorded = calls.map(|&Call { process, ref op, ref ret, outcome, start, end }| Recorded {
        process,
        op,
        ret: ret.as_ref().filter(|_| outcome == Outcome::Ok),
        outcome,
        start,
        end,
    });
    recorded.collect()
}

/// Adds the text of each call to an explanation of the history that stands for them. If a call is more than the read that it stands
/// for, that text replaces the words for registers.
pub fn in_own_words(recording: &CallRecording<'_>, history: &History, mut told: Explanation) -> Explanation {
    if encoded::is_encoded(recording, history, &told.operations) {
        return encoded::decode(recording, history, told);
    }

    let CallRecording { spec, calls, .. } = recording;
    let is_misnamed =
        |op: &OpId| history.function(*op) == Function::Read && !spec.observes(&calls[op.index()].op, None);
    let Some(&wrong) = told.guilty.first().filter(|_| told.operations.iter().any(is_misnamed)) else {
        let marks = |&op: &OpId| Some((op, vec![("call".into(), call_text(calls.get(op.index())?, LONG))]));
        told.ids = told.operations.iter().filter_map(marks).collect();
        return told;
    };

    let shown: Vec<usize> = told.operations.iter().map(|op| op.index()).collect();
    let call = &calls[wrong.index()];
    Explanation {
        summary: format!("#{wrong} by {}, {}, does not fit", who(history, wrong), call_text(call, SHORT)),
        details: [vec![format!("In terms of registers, {}", told.summary)], told.details].concat(),
        names: with_calls(calls, history, &shown, None).names,
        ..told
    }
}

/// Explains two calls whose versions contradict each other. The lane has their versions, because no state is to blame.
fn explain_clash(
    calls: &[RecordedCall<'_>],
    history: &History,
    versions: &[Option<i64>],
    clash: &VersionClash,
) -> Explanation {
    let [first, second] = clash.calls;
    let version = |call: usize| versions.get(call).copied().flatten().unwrap_or_default();
    let rule = match (version(first), version(second)) {
        (a, b) if a == b && calls[first].end >= calls[second].start => {
            "should have a version of its own".into()
        }
        (a, b) if a >= b => format!("should come after version {a}"),
        (a, _) => format!("skipped a version after {a}"),
    };

    let mut held = clash.calls.map(|call| (calls[call].start, State::Number(version(call).into())));
    if held[1].0 < held[0].0 {
        held.reverse();
    }
    Explanation {
        summary: clean(&clash.text).into_owned(),
        instead: Some(Correction::Rule(rule)),
        lane: lane("version", calls, &clash.calls, held.into()),
        ..with_calls(calls, history, &clash.calls, Some(second))
    }
}

/// An explanation that shows these calls, and says nothing about them yet.
fn with_calls(
    calls: &[RecordedCall<'_>],
    history: &History,
    shown: &[usize],
    wrong: Option<usize>,
) -> Explanation {
    let operations = tribunal_base::sort::sorted(shown.iter().map(|&call| OpId::from_index(call)), |op| op);
    let name = |&op: &OpId| {
        let sentence = format!("#{op}, by {}: {}", who(history, op), call_text(&calls[op.index()], LONG));
        call_name(calls, op, sentence)
    };

    Explanation {
        names: operations.iter().map(name).collect(),
        guilty: wrong.map(OpId::from_index).into_iter().collect(),
        operations,
        ..Explanation::default()
    }
}

fn call_name(calls: &[RecordedCall<'_>], op: OpId, sentence: String) -> Name {
    let long_label = Some(call_text(&calls[op.index()], SHORT));
    Name { op, label: format!("#{op}"), long_label, sentence, corrected: false }
}

/// A lane that says nothing before its first state.
fn lane(
    name: &str,
    calls: &[RecordedCall<'_>],
    shown: &[usize],
    mut held: Vec<(i64, State)>,
) -> Option<Lane> {
    let begin = shown.iter().map(|&call| calls[call].start).min()?;
    if held.first()?.0 > begin {
        held.insert(0, (begin, State::Unknown));
    }
    Some(Lane::of_states(name.to_owned(), held))
}

/// A call and its result, each in at most `longest` characters: `Pop → Some(3)`.
pub fn call_text<Op: Debug, Ret: Debug>(call: &Call<Op, Ret>, longest: usize) -> String {
    let op = text(&call.op, longest);
    let ret = call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok);
    match ret.map(|ret| text(ret, longest)) {
        // If the result is `()`, the operation alone is enough.
        Some(ret) if ret == "()" => op,
        Some(ret) => format!("{op} → {ret}"),
        None => format!("{op} → ?"),
    }
}

/// A value as one line of at most `longest` characters.
fn text(value: &dyn Debug, longest: usize) -> String {
    let whole = format!("{value:?}");
    let mut text: String = whole.chars().take(longest).collect();
    if text.len() < whole.len() {
        text.pop();
        text.push('…');
    }
    clean(&text).into_owned()
}
