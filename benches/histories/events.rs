//! Histories as lists of events, in the formats that are only read.

use std::io::Write;
use tribunal_checker::history::{Function, History, Outcome, Value};

/// An event: the operation, and whether it is the response.
type Event = (tribunal_checker::history::OpId, bool);

/// A register history in the form of Jepsen's etcd logs.
pub(crate) fn etcd_log(history: &History, out: &mut dyn Write) {
    each(history, |(op, response)| {
        let micro = history.micro(op);
        let function = if micro.function == Function::Read { ":read" } else { ":write" };
        let kind = if response { ":ok" } else { ":invoke" };
        let process = history.values().plain(history.process_name(history.process(op)));
        let value = value(history, micro.value, response || micro.function != Function::Read, "nil");
        writeln!(out, "INFO  jepsen.util - {process}\t{kind}\t{function}\t{value}").expect("room");
    });
}

/// A register history as Jepsen writes it in JSON.
pub(crate) fn jepsen_json(history: &History, out: &mut dyn Write) {
    let mut index = 0;
    each(history, |(op, response)| {
        let micro = history.micro(op);
        let function = if micro.function == Function::Read { "read" } else { "write" };
        let kind = if response { "ok" } else { "invoke" };
        let process = history.values().plain(history.process_name(history.process(op)));
        let value = value(history, micro.value, response || micro.function != Function::Read, "null");
        writeln!(
            out,
            "{{\"type\":\"{kind}\",\"f\":\"{function}\",\"value\":{value},\"process\":{process},\"time\":{index},\
             \"index\":{index}}}"
        )
        .expect("room");
        index += 1;
    });
}

/// A list history in the form of porcupine's key-value files: `get` returns the concatenated elements.
pub(crate) fn kv(history: &History, out: &mut dyn Write) {
    each(history, |(op, response)| {
        let micro = history.micro(op);
        let read = micro.function == Function::Read;
        let function = if read { ":get" } else { ":append" };
        let kind = if response { ":ok" } else { ":invoke" };
        let process = history.values().plain(history.process_name(history.process(op)));
        let key = history.values().plain(history.key_name(micro.key().expect("a key")));
        let text = history.values().display(micro.value);
        let text: String = text.chars().filter(|c| !matches!(c, '[' | ']' | ',')).collect();
        let value = if read && !response { "nil".into() } else { format!("\"{text}\"") };
        writeln!(out, "{{:process {process}, :type {kind}, :f {function}, :key \"{key}\", :value {value}}}")
            .expect("room");
    });
}

/// Transactions as Jepsen's list-append test writes them, with as many operations as the history has. There are 10 clients and 10
/// lists at a time, and a list ends at 32 elements.
pub(crate) fn list_append(history: &History, out: &mut dyn Write) {
    const CLIENTS: usize = 10;
    let mut random = 7_u64;
    let mut below = |bound: u64| {
        random = random.wrapping_mul(0x5851_f42d_4c95_7f2d).wrapping_add(0x1405_7b7e_f767_814f);
        (random >> 33) % bound
    };
    let mut lists: Vec<(u64, String, u64)> = (0..10).map(|key| (key, String::new(), 0)).collect();
    let (mut answers, mut next, mut index, mut count) = (vec![String::new(); CLIENTS], 10, 0_u64, 0);
    while count < history.len() {
        let (mut call, mut answer) = (Vec::new(), Vec::new());
        for _ in 0..=below(4) {
            let list = &mut lists[below(10) as usize];
            let (key, text, length) = (list.0, &mut list.1, &mut list.2);
            if below(2) == 0 {
                call.push(format!("[:r {key} nil]"));
                answer.push(format!("[:r {key} [{text}]]"));
            } else {
                *length += 1;
                *text += &format!("{}{length}", if *length == 1 { "" } else { " " });
                call.push(format!("[:append {key} {length}]"));
                answer.push(format!("[:append {key} {length}]"));
            }
            if *length == 32 {
                *list = (next, String::new(), 0);
                next += 1;
            }
            count += 1;
        }
        // A client calls again only after it has got its answer.
        let client = below(CLIENTS as u64) as usize;
        let steps = std::mem::replace(&mut answers[client], answer.join(" "));
        for (kind, steps) in
            [("ok", steps), ("invoke", call.join(" "))].iter().filter(|(_, steps)| !steps.is_empty())
        {
            let time = index * 1_234_567;
            writeln!(
                out,
                "{{:type :{kind}, :f :txn, :value [{steps}], :time {time}, :process {client}, :index {index}}}"
            )
            .expect("room");
            index += 1;
        }
    }
}

fn value(history: &History, value: Value, shown: bool, null: &str) -> String {
    if shown && value != Value::NULL { history.values().display(value) } else { null.into() }
}

/// Every event in the order of time.
fn each(history: &History, mut take: impl FnMut(Event)) {
    let mut events: Vec<(i64, Event)> = Vec::with_capacity(2 * history.len());
    for op in history.ops() {
        events.push((history.start(op), (op, false)));
        if history.outcome(op) == Outcome::Ok {
            events.push((history.end(op), (op, true)));
        }
    }
    events.sort_unstable();
    events.into_iter().for_each(|(_, event)| take(event));
}
