//! Ways in which recorders write the same run.

use super::run::{Bug, Part, Record, Run};
use fastrand::Rng;
use serde_json::{Value, json};

type Disguise = fn(&mut Run, &mut Rng);

/// A run gets at most one of each group, in this order.
const GROUPS: &[&[Disguise]] = &[
    &[failed_read, error_as_result, unused_refusal, errors_without_outcomes],
    &[remark_like_a_key, split_key],
    &[remark_like_a_refusal, previous_values],
    &[omitted_flags, flags_beside_success, statuses],
    &[words_for_null, omitted_nulls, wrapped_results, quoted_numbers, errors_for_null],
    &[weak_level],
    &[other_functions],
    &[seconds_and_latency, mixed_units, cut_events, buffered_events],
    &[other_names],
];

pub(super) fn apply(mut run: Run, rng: &mut Rng) -> Run {
    // These go with no other.
    let alone = rng.u8(..20);
    if alone == 0 && run.bug != Some(Bug::WrongRefusal) {
        store_revisions(&mut run);
        return run;
    }
    if alone == 1 {
        two_lines(&mut run);
        return run;
    }
    if alone == 2 {
        after_another_run(&mut run, rng);
        return run;
    }
    if alone == 3 {
        unused_versions(&mut run);
        return run;
    }

    for group in GROUPS {
        if rng.u8(..3) == 0 {
            rng.choice(*group).unwrap()(&mut run, rng);
        }
    }
    run
}

/// The file begins with a correct run on another store.
fn after_another_run(run: &mut Run, rng: &mut Rng) {
    for record in &mut run.records {
        [record.fields["start"], record.fields["end"]] =
            record.take_interval().map(|time| json!(time + 900_000));
    }
    run.records.splice(..0, Run::new(None, rng).records);
}

fn failed_read(run: &mut Run, rng: &mut Rng) {
    run.of("read").for_each(|read| read.fields["success"] = json!(true));
    let read = run.push(Part::Noise, "read", 0, 0);
    (read["success"], read["value"]) =
        (json!(false), rng.choice([Value::Null, json!("None"), json!("NaN")]).unwrap());
}

fn error_as_result(run: &mut Run, rng: &mut Rng) {
    run.push(Part::Noise, "read", 0, 0)["value"] = json!(rng.choice(["Timeout", "locked", "unavailable"]));
}

fn unused_refusal(run: &mut Run, _: &mut Rng) {
    let before = run.push(Part::Noise, "read", 0, 0)["value"].clone();
    run.push(Part::Noise, "write", 0, 0)["went_through"] = json!(false);
    run.states[0] = before;
    run.push(Part::Noise, "read", 0, 0);
}

/// A message that no list has.
fn error_text(rng: &mut Rng) -> String {
    let mut text = String::from("zq");
    for _ in 0..rng.usize(..4) {
        text.push_str(rng.choice([" ", ": ", "_", " = "]).unwrap());
        text.extend((0..rng.usize(2..9)).map(|_| rng.alphanumeric()));
    }
    text
}

/// Of the writes with an error, some took effect.
fn errors_without_outcomes(run: &mut Run, rng: &mut Rng) {
    let error = format!("{} 10.0.0.", error_text(rng));
    for _ in 0..rng.usize(1..4) {
        let before = run.states[0].clone();
        run.push(Part::Noise, "write", 0, 0)["error"] = json!(format!("{error}{}", rng.u8(..)));
        if rng.bool() {
            run.states[0] = before;
        }
        run.push(Part::Noise, "read", 1, 0);
    }
}

fn errors_for_null(run: &mut Run, rng: &mut Rng) {
    let error = error_text(rng);
    let status = rng.choice([None, Some("error"), Some("failed")]).unwrap();
    for read in run.of("read").filter(|read| read.fields["value"].is_null()) {
        read.take("value");
        read.fields["error"] = json!(error);
        status.into_iter().for_each(|status| read.fields["status"] = json!(status));
    }
}

fn weak_level(run: &mut Run, rng: &mut Rng) {
    let level = rng.choice(["serializable", "session", "strong", "leader"]);
    run.of("read").for_each(|read| read.fields["consistency"] = json!(level));
}

fn remark_like_a_key(run: &mut Run, rng: &mut Rng) {
    let count = rng.usize(1..3);
    for name in rng.choose_multiple(["db", "database", "account", "channel", "keyspace", "collection"], count)
    {
        for record in &mut run.records {
            record.fields[name] = json!(if record.part == Part::LastRead { "replica" } else { "primary" });
        }
    }
}

fn split_key(run: &mut Run, rng: &mut Rng) {
    let name = rng.choice(["table", "db", "tenant"]).unwrap();

    // An unknown field that follows from the value could be a checksum. It is tried as a key only if clients visibly choose it.
    for _ in 0..4 {
        for (function, key) in [("write", 0), ("write", 1), ("read", 0)] {
            run.push(Part::Noise, function, key, key);
        }
    }

    for record in &mut run.records {
        record.rename("key", name);
        record.fields["key"] = json!("x");
    }
}

fn remark_like_a_refusal(run: &mut Run, rng: &mut Rng) {
    let (name, no) =
        rng.choice([("created", false), ("inserted", false), ("locked", false), ("conflict", true)]).unwrap();
    for write in run.of("write") {
        write.fields[name] = json!((write.part == Part::LastWrite) == no);
    }
}

fn previous_values(run: &mut Run, _: &mut Rng) {
    // Beside a result, an unused refusal is only a role, and the roles of two fields are not combined.
    for write in run
        .of("write")
        .filter(|write| write.fields["went_through"] != false && write.fields["error"].is_null())
    {
        let previous = if write.before.is_null() { Value::Null } else { json!({ "value": write.before }) };
        write.fields["result"] = json!({ "prev_kv": previous });
    }
}

fn omitted_flags(run: &mut Run, rng: &mut Rng) {
    let name = rng.choice(["ok", "swapped", "applied", "matched"]).unwrap();
    for cas in run.of("cas") {
        if cas.take("ok") == Some(json!(true)) {
            cas.fields[name] = json!(true);
        }
    }
}

/// The field `ok` is about the request.
fn flags_beside_success(run: &mut Run, rng: &mut Rng) {
    let (name, omits) = (rng.choice(["swapped", "matched"]).unwrap(), rng.bool());
    for cas in run.of("cas") {
        if cas.fields["ok"] == true || !omits {
            cas.rename("ok", name);
        }
        cas.fields["ok"] = json!(true);
    }
}

fn statuses(run: &mut Run, _: &mut Rng) {
    for record in &mut run.records {
        record.fields["status"] = json!(match record.take("ok") {
            Some(Value::Bool(false)) => 412,
            _ if record.part == Part::LastWrite => 303,
            _ => 200,
        });
    }
}

fn words_for_null(run: &mut Run, rng: &mut Rng) {
    let word = rng.choice(["nil", "missing", "NoSuchKey"]);
    run.of("read")
        .filter(|read| read.fields["value"].is_null())
        .for_each(|read| read.fields["value"] = json!(word));
}

fn omitted_nulls(run: &mut Run, _: &mut Rng) {
    run.of("read").filter(|read| read.fields["value"].is_null()).for_each(|read| _ = read.take("value"));
}

fn wrapped_results(run: &mut Run, _: &mut Rng) {
    for read in run.of("read") {
        read.fields["result"] = match read.take("value").unwrap() {
            Value::Null => json!({}),
            word @ Value::String(_) => word,
            value => json!({ "value": value }),
        };
    }
}

fn quoted_numbers(run: &mut Run, _: &mut Rng) {
    for read in run.of("read").filter(|read| read.fields["value"].is_number()) {
        read.fields["value"] = json!(read.fields["value"].to_string());
    }
}

fn other_functions(run: &mut Run, rng: &mut Rng) {
    let [write, read] = rng.choice([["upsert", "select"], ["PUT", "GET"]]).unwrap();
    run.of("write").for_each(|record| record.fields["f"] = json!(write));
    run.of("read").for_each(|record| record.fields["f"] = json!(read));
}

fn other_names(run: &mut Run, _: &mut Rng) {
    for record in &mut run.records {
        record.rename("process", "client");
        record.rename("f", "op");
    }
}

fn seconds_and_latency(run: &mut Run, _: &mut Rng) {
    for record in &mut run.records {
        let [start, end] = record.take_interval();
        (record.fields["start"], record.fields["latency_ms"]) = (json!(start / 1_000), json!(end - start));
    }
}

/// The last reader counts milliseconds since 1970, and the others microseconds.
fn mixed_units(run: &mut Run, rng: &mut Rng) {
    const NOW: i64 = 1_750_000_000_000;
    run.push(Part::Noise, "read", 1, 0)["outcome"] = json!("info");
    for record in &mut run.records {
        let unit = if record.fields["process"] == 2 { 1 } else { 1_000 };
        [record.fields["start"], record.fields["end"]] =
            record.take_interval().map(|time| json!((NOW + time) * unit));
    }
    run.records.last_mut().unwrap().fields["end"] = json!(rng.choice([0, -1]));
}

/// The log lacks its first lines, and begins with a response.
fn cut_events(run: &mut Run, rng: &mut Rng) {
    as_events(run, "time");
    let noise = run.records.iter().take_while(|event| event.part == Part::Noise).count() / 2;
    if noise > 0 {
        run.records.drain(..=2 * rng.usize(..noise));
    }
}

/// The client of the last write flushes its events late, in a recording that is long beside that delay.
fn buffered_events(run: &mut Run, rng: &mut Rng) {
    let name = rng.choice(["time", "time_ms"]).unwrap();
    as_events(run, name);
    for event in run.records.iter_mut().skip(2) {
        event.fields[name] = json!(event.fields[name].as_i64().unwrap() + 600_000);
    }

    let at = run.records.iter().position(|event| event.part == Part::LastWrite).unwrap();
    run.records[at..at + 4].rotate_left(2);
}

/// No standard field says which lines are invocations.
fn two_lines(run: &mut Run) {
    as_events(run, "time");
    for event in &mut run.records {
        event.fields["way"] = json!(if event.take("type").unwrap() == "ok" { "back" } else { "forth" });
    }
}

fn as_events(run: &mut Run, time: &str) {
    const OF_RESPONSES: [&str; 13] = [
        "error",
        "ok",
        "success",
        "status",
        "result",
        "swapped",
        "applied",
        "matched",
        "created",
        "inserted",
        "locked",
        "conflict",
        "went_through",
    ];
    for mut response in std::mem::take(&mut run.records) {
        let [start, end] = response.take_interval();
        let mut invocation: Record = response.clone();
        for name in OF_RESPONSES.into_iter().chain((response.function == "read").then_some("value")) {
            invocation.take(name);
        }

        (invocation.fields["type"], invocation.fields[time]) = (json!("invoke"), json!(start));
        (response.fields["type"], response.fields[time]) = (json!("ok"), json!(end));
        run.records.extend([invocation, response]);
    }
}

/// Each write expects a revision, and each response has that of the whole store. A value is its own revision.
fn store_revisions(run: &mut Run) {
    let revision = |value: &Value| json!(value.as_i64().unwrap_or(0));
    run.records.retain(|record| record.fields["ok"] != false);

    let mut latest = json!(0);
    for record in &mut run.records {
        record.rename("new", "value");
        record.take("old");
        if record.function != "read" {
            (record.fields["f"], record.fields["expected_version"]) =
                (json!("write"), revision(&record.before));
            latest = revision(&record.fields["value"]);
        }
        record.fields["version"] = latest.clone();
    }
}

/// Each response has the version of its value, which nothing declares. A value is its own version.
fn unused_versions(run: &mut Run) {
    for record in run.records.iter_mut().filter(|record| record.fields["ok"] != false) {
        let value = &record.fields[if record.function == "cas" { "new" } else { "value" }];
        record.fields["revision"] = json!(value.as_i64().unwrap_or(0));
    }
}
