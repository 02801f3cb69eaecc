//! Writes a history as JSON Lines.

use crate::error::WriteError;
use crate::header::{OVERLAP, TICKS_PER_SECOND};
use crate::history::support::Support;
use std::fmt::Write as _;
use std::io::Write;
use tribunal_base::sort::Sort;
use tribunal_history::history::{
    Datum, Event, EventKind, Function, History, HistoryField, LogLine, MicroOp, NEVER, OpId, OperationLevel,
    Outcome, Value, mention,
};
use tribunal_history::spec::SpecKind;

pub(crate) fn support(field: HistoryField) -> Support {
    use HistoryField::*;
    match field {
        Name | Spec | RunSettings | CountsEvents | TimeNotation | TimeUnit | Lanes | NoClients | Excerpt
        | SparseVersions | Initial | InitialOf | Guards | VersionOrders | Replicas | LogicalTimes | Hints
        | Results | Deadlines | LeaseEnds | Levels | Versions | RankedVersions | RankedFences
        | Impossibilities | Deletes | Drains | Crashes | Annotations | ReplicaLogs | SessionOrder => {
            Support::Holds
        }
        CustomType | Sources | Retries | EventTimes | Resolution | MadeUp | Skew | SupposedVersions
        | Doubts | Original | Protocol | LineNumbers | SettledVersions | CutOff => Support::Drops,
        Store | Offsets | Stream => Support::Refuses,
    }
}

/// Writes a history: its name, a header, its operations, and events and logs at their original positions.
pub(crate) fn write(history: &History, out: &mut dyn Write) -> Result<(), WriteError> {
    // Lines are gathered into large writes; the text is reused.
    let mut text = String::new();
    if !history.name().is_empty() {
        _ = writeln!(text, "{{\"history\":{}}}", Datum::text(history.name()));
    }
    header(history, &mut text);
    let (mut events, mut logs) = (history.events(), history.logs());
    let (has_halves, mut line) = (has_halves(history), 0);
    for op in native_order(history) {
        if !has_halves || line == 0 || history.line(op) != line {
            beside(history, &mut events, &mut logs, op.0, &mut text);
        }
        line = if has_halves { history.line(op) } else { 0 };
        operation(history, op, &mut text)?;
        if text.len() > 1 << 16 {
            out.write_all(text.as_bytes())?;
            text.clear();
        }
    }
    beside(history, &mut events, &mut logs, u32::MAX, &mut text);
    out.write_all(text.as_bytes())?;
    Ok(())
}

/// The operations in the order in which [`write`](crate::write()) gives them a line in the native format.
///
/// That is the order of their ids, with one exception. The second half of a call that waits has a late id. It stays beside the first
/// half, because lines order calls whose times are equal.
///
/// # Complexity
/// O(n), or O(n log n) with calls that wait.
#[must_use]
pub fn native_order(history: &History) -> Vec<OpId> {
    let mut ops: Vec<OpId> = history.ops().collect();
    if has_halves(history) {
        ops.sort_by_rank_of(|&op| history.line(op));
    }
    ops
}

fn has_halves(history: &History) -> bool {
    history.ops().last().is_some_and(|last| {
        history.function(last) == Function::Call
            && history.values().plain(history.micro(last).value) == "leave"
    })
}

fn header(history: &History, text: &mut String) {
    text.push_str("{\"tribunal\":1");
    // A run's own recording has `spec` here. That tells the original, which no output may replace, from a copy.
    if let Some(run) = history.run_header().filter(|_| history.is_of_run()) {
        _ = write!(text, ",\"run\":{run}");
    }
    if let Some(spec) = history.declared_spec() {
        _ = write!(text, ",\"spec\":{}", Datum::text(spec));
    }
    if history.counts_events() || history.has_clock() {
        _ = write!(text, ",\"{TICKS_PER_SECOND}\":0");
    } else if let Some(ticks) =
        history.ticks_per_second().filter(|_| history.is_timed() && !history.is_of_run())
    {
        _ = write!(text, ",\"{TICKS_PER_SECOND}\":{ticks}");
    }
    // The name of a lane begins with that of its client. Vector clocks already say how the lanes are ordered.
    if !history.lanes().is_empty() && !history.has_vector_clocks() {
        _ = write!(text, ",\"{OVERLAP}\":true");
    }
    if history.is_excerpt() {
        text.push_str(",\"excerpt\":true");
    }
    if history.default_initial() != Value::NULL {
        member(history, text, "initial", history.default_initial());
    }
    let keys = || (0..history.key_count()).map(tribunal_history::history::KeyId::from_index);
    let own = keys().filter(|&key| history.initial(key) != history.default_initial());
    by_key(text, "initial_of", own.map(|key| (history.key_name(key), history.initial(key))), history);
    let guards =
        keys().filter_map(|key| Some((history.key_name(key), history.lock_name(history.guard(key)?))));
    by_key(text, "guards", guards, history);
    let orders = || keys().filter_map(|key| Some((key, history.version_order(key)?)));
    if orders().next().is_some() {
        let pair = |(key, order): (_, &[tribunal_history::history::OpId])| {
            let name = history.values().plain(history.key_name(key));
            let ids: Vec<String> = order.iter().map(|op| op.0.to_string()).collect();
            format!("{}:[{}]", Datum::text(&name), ids.join(","))
        };
        let orders: Vec<String> = orders().map(pair).collect();
        _ = write!(text, ",\"versions\":{{{}}}", orders.join(","));
    } else if history.ops().any(|op| history.version(op).is_some()) {
        text.push_str(if history.versions_skip() {
            ",\"versions\":\"sparse\""
        } else {
            ",\"versions\":true"
        });
    }
    text.push_str("}\n");
}

/// An object whose members' names are keys.
fn by_key(text: &mut String, name: &str, pairs: impl Iterator<Item = (Value, Value)>, history: &History) {
    let mut first = true;
    for (key, value) in pairs {
        text.push_str(if first { ",\"" } else { "," });
        if first {
            _ = write!(text, "{name}\":{{");
        }
        first = false;
        let key = Datum::text(&history.values().plain(key));
        _ = write!(text, "{key}:{}", history.values().display(value));
    }
    if !first {
        text.push('}');
    }
}

/// The events and logs that come before operation `before`.
fn beside(history: &History, events: &mut &[Event], logs: &mut &[LogLine], before: u32, text: &mut String) {
    while let Some((event, rest)) = events.split_first().filter(|(event, _)| event.position <= before) {
        *events = rest;
        self::event(history, event, text);
    }
    while let Some((log, rest)) = logs.split_first().filter(|(log, _)| log.position <= before) {
        *logs = rest;
        let ids: Vec<_> = log.writes.iter().map(ToString::to_string).collect();
        let replica = history.values().display(history.replica_name(log.replica));
        _ = write!(text, "{{\"replica\":{replica},\"log\":[{}]", ids.join(","));
        if log.writes.iter().any(|write| write.0 >= log.position) {
            text.push_str(",\"ahead\":true");
        }
        text.push_str("}\n");
    }
}

fn event(history: &History, event: &Event, text: &mut String) {
    let name = match &event.kind {
        // An annotation from a native history is written unchanged.
        EventKind::Annotation(line) if line.starts_with("{\"event\":\"annotation\"") => {
            text.push_str(line);
            text.push('\n');
            return;
        }
        EventKind::Annotation(_) => "annotation",
        _ => "crash",
    };
    _ = write!(text, "{{\"event\":\"{name}\"");
    match event.kind {
        EventKind::ProcessCrash(process) => member(history, text, "process", history.process_name(process)),
        EventKind::ReplicaCrash(replica) => member(history, text, "replica", history.replica_name(replica)),
        _ => {}
    }
    if let Some(time) = event.time {
        _ = write!(text, ",\"time\":{time}");
    }
    if let EventKind::Annotation(remark) = &event.kind {
        _ = write!(text, ",\"text\":{}", Datum::text(remark));
    }
    text.push_str("}\n");
}

/// Whether a call has an argument that may not be left out, even where it is null.
fn needs_argument(history: &History, op: OpId) -> bool {
    let definition = history.declared_spec().and_then(SpecKind::named).and_then(SpecKind::definition);
    let call = definition.and_then(|of| of.call(&history.values().plain(history.micro(op).value)));
    call.is_some_and(|call| call.parameters.iter().any(|parameter| !parameter.is_optional))
}

fn operation(history: &History, op: OpId, text: &mut String) -> Result<(), WriteError> {
    let function = history.function(op);
    text.push('{');
    // Made-up processes would count as clients once they were written.
    if !history.lacks_clients() {
        text.push_str("\"process\":");
        value(history, text, history.process_name(history.process(op)));
        text.push(',');
    }

    text.push_str("\"f\":");
    if function == Function::Call {
        value(history, text, history.micro(op).value);
        for (name, micro) in ["key", "value", "result"].into_iter().zip(history.micros(op).skip(1)) {
            let is_said = if name == "result" {
                history.outcome(op) == Outcome::Ok
            } else {
                micro.value != Value::NULL || name == "value" && needs_argument(history, op)
            };
            if is_said && micro.value.is_known() {
                member(history, text, name, micro.value);
            }
        }
        return rest(history, op, text);
    }
    _ = write!(text, "\"{}\"", function.name());
    match function {
        Function::Txn => transaction(history, op, text),
        Function::Cas => {
            key(history, op, text);
            let mut values = history.micros(op).map(|micro| micro.value);
            text.push_str(",\"value\":[");
            value(history, text, values.next().unwrap_or(Value::ABSENT));
            text.push(',');
            value(history, text, values.next().unwrap_or(Value::ABSENT));
            text.push(']');
        }
        Function::Keys => {
            if let Some(names) = listed(history, op) {
                _ = write!(text, ",\"value\":{names}");
            }
        }
        _ if function.is_sync() => {
            if let Some(lock) = history.micro(op).lock().map(|lock| history.lock_name(lock))
                && lock != Value::NULL
            {
                member(history, text, "lock", lock);
            }
            if history.shared(op) {
                text.push_str(",\"mode\":\"shared\"");
            }
            if let Some(permits) = history.permits(op) {
                _ = write!(text, ",\"permits\":{permits}");
            }
            if function == Function::Expire && history.micro(op).value.is_known() {
                member(history, text, "until", history.micro(op).value);
            }
        }
        _ => {
            key(history, op, text);
            let result = history.micro(op).value;
            if result.is_known() {
                member(history, text, "value", result);
            }
        }
    }
    rest(history, op, text)
}

/// The keys that a listing shows; `None` where that is not known.
pub(crate) fn listed(history: &History, op: OpId) -> Option<Datum> {
    let is_known = history.micros(op).any(|micro| micro.value.is_known());
    let there = history.micros(op).filter(|micro| micro.value == Value::TRUE).filter_map(MicroOp::key);
    let names = there.filter_map(|key| history.values().get(history.key_name(key)));
    is_known.then(|| Datum::List(names.collect()))
}

/// Times, outcome, answer, replica and hint.
fn rest(history: &History, op: OpId, text: &mut String) -> Result<(), WriteError> {
    if history.is_timed() {
        let (start, end) = (history.start(op), history.end(op));
        if start < 0 {
            let operation = mention::operation(Some(history), op);
            let why = format!("{operation} starts at {start}, before time 0");
            return Err(WriteError::Inexpressible { format: "jsonl", why });
        }
        _ = write!(text, ",\"start\":{start}");
        if end != NEVER {
            _ = write!(text, ",\"end\":{end}");
        }
    }
    if let Some(reason) = history.impossible(op) {
        _ = write!(text, ",\"outcome\":\"impossible\",\"reason\":{}", Datum::text(reason));
    } else if history.outcome(op) != Outcome::Ok {
        _ = write!(text, ",\"outcome\":\"{}\"", history.outcome(op).name());
    }
    if let Some(answer) = history.answer(op).filter(|_| history.function(op) != Function::Call) {
        _ = write!(text, ",\"ok\":{answer}");
    }
    if let Some(fence) = history.ranked_fence(op) {
        _ = write!(text, ",\"fence\":{fence}");
    } else if history.returned(op).is_known() {
        let name = if history.function(op) == Function::Acquire { "fence" } else { "result" };
        member(history, text, name, history.returned(op));
    }
    if let Some(until) = history.until(op) {
        _ = write!(text, ",\"until\":{until}");
    }
    if history.level(op) != OperationLevel::Linearizable {
        _ = write!(text, ",\"level\":\"{}\"", history.level(op));
    }
    if let Some(replica) = history.replica(op) {
        member(history, text, "replica", history.replica_name(replica));
    }
    let stamp = history.stamp(op);
    stamp.clock.into_iter().for_each(|clock| member(history, text, "clock", clock));
    for (name, timestamp) in [("start_ts", stamp.start), ("commit_ts", stamp.commit)] {
        text.extend(timestamp.map(|timestamp| format!(",\"{name}\":\"{timestamp}\"")));
    }
    if let Some(hint) = history.hint(op) {
        _ = write!(text, ",\"hint\":{hint}");
    }
    if let Some(version) = history.version(op) {
        _ = match history.version_ranks().and_then(|ranks| ranks.json(version)) {
            Some(recorded) => write!(text, ",\"version\":{recorded}"),
            None => write!(text, ",\"version\":{version}"),
        };
    }
    text.push_str("}\n");
    Ok(())
}

fn transaction(history: &History, op: OpId, text: &mut String) {
    text.push_str(",\"value\":[");
    for (i, micro) in history.micros(op).enumerate() {
        let function = match micro.function {
            Function::Read => "r",
            Function::Write => "w",
            other => other.name(),
        };
        let key = micro.key().map_or(Value::NULL, |key| history.key_name(key));
        _ = write!(text, "{}[\"{function}\",", if i == 0 { "" } else { "," });
        value(history, text, key);
        if micro.value.is_known() {
            text.push(',');
            value(history, text, micro.value);
        }
        text.push(']');
    }
    text.push(']');
}

fn key(history: &History, op: OpId, text: &mut String) {
    if let Some(key) = history.micro(op).key().map(|key| history.key_name(key))
        && key != Value::NULL
    {
        member(history, text, "key", key);
    }
}

fn member(history: &History, text: &mut String, name: &str, of: Value) {
    _ = write!(text, ",\"{name}\":");
    value(history, text, of);
}

fn value(history: &History, text: &mut String, value: Value) {
    match value.as_small_int() {
        Some(int) => _ = write!(text, "{int}"),
        None => text.push_str(&history.values().display(value)),
    }
}

#[cfg(test)]
mod tests {
    use crate::{ReadOptions, read_bytes};

    #[test]
    fn the_halves_of_a_call_stay_together() {
        let call = "{\"process\":0,\"f\":\"await\",\"start\":1,\"end\":1}\n";
        let text = format!("{{\"tribunal\":1,\"spec\":\"barrier\",\"initial\":2}}\n{call}{call}");
        let history = read_bytes(text.as_bytes(), "-", &ReadOptions::new()).unwrap().remove(0).history;
        let mut written = Vec::new();
        super::write(&history.unwrap(), &mut written).unwrap();
        let written = String::from_utf8(written).unwrap();
        let leaves: Vec<bool> = written.lines().skip(1).map(|line| line.contains("leave")).collect();
        assert_eq!(leaves, [false, true, false, true]);
    }
}
