//! Each kind of sentence, and what must be true of the recorded lines if a report says it. `*` stands for any text.

use serde_json::Value as Op;

/// All lines of a history, and one result.
pub(crate) struct Recording<'a> {
    header: &'a Op,
    ops: &'a [Op],
    result: &'a Op,
    /// The operations of the picture, by start.
    shown: Vec<&'a Op>,
    sentence: &'a str,
}

pub(crate) fn fits(pattern: &str, text: &str) -> bool {
    let Some((head, rest)) = pattern.split_once('*') else { return pattern == text };
    text.strip_prefix(head)
        .is_some_and(|text| (0..=text.len()).any(|at| text.get(at..).is_some_and(|text| fits(rest, text))))
}

/// Returns the kind, if the sentence has this form and the condition holds.
macro_rules! claims {
    ($of:expr; $($form:literal => $holds:expr,)*) => { $(if fits(&format!($form), $of) && $holds { return Some($form); })* };
}

mod corrections;
mod paths;

fn who(op: &Op) -> String {
    format!("P{}", op["process"])
}

fn text(value: &Op) -> String {
    match value.to_string() {
        _ if value.is_null() => "nothing".into(),
        long if long.len() > 24 => "*".into(),
        text => text.trim_matches('"').into(),
    }
}

fn is(op: &Op, functions: &str) -> bool {
    functions.split(' ').any(|f| op["f"] == f)
}

fn is_ok(op: &Op) -> bool {
    op["outcome"].is_null()
}

fn number(value: &Op) -> i64 {
    value.as_i64().unwrap_or(0)
}

fn times(count: usize) -> String {
    if count == 1 { "once".into() } else { format!("{count} times") }
}

/// The value that an operation put in.
fn put(op: &Op) -> Option<&Op> {
    let value = if is(op, "cas") { &op["value"][1] } else { &op["value"] };
    (is(op, "write cas enqueue push insert append add") && (op["ok"] != false || is(op, "add")))
        .then_some(value)
}

/// The value that it found.
fn got(op: &Op) -> &Op {
    if is(op, "cas") { &op["value"][0] } else { &op["value"] }
}

const TAKE: &str = "dequeue pop poll";

fn did(op: &Op) -> String {
    let (v, no) = (text(got(op)), op["ok"] == false);
    let [from, to] =
        ["from", "to"].map(|word| op["key"].as_str().map_or(String::new(), |key| format!(" {word} {key}")));
    let what = match op["f"].as_str().unwrap() {
        "read" => format!("read {v}{from}"),
        "write" => format!("wrote {v}{to}"),
        "contains" | "cas" if no => format!("did not find {v}"),
        "cas" => format!("replaced {v} by {}", op["value"][1]),
        "contains" => format!("found {v}"),
        "add" if no => format!("added {v}, which was there"),
        "add" | "inc" => format!("added {v}"),
        "remove" if no => format!("did not find {v} to remove"),
        "enqueue" if no => "found the queue full".into(),
        "enqueue" | "insert" => format!("put in {v}"),
        "generate" => format!("got {v}"),
        "transfer" => format!("moved {} *", op["value"]["amount"]),
        f @ ("acquire" | "release") => format!("{f}d {}", text(&op["lock"])),
        _ if is(op, TAKE) && !is_ok(op) => "tried to take a value".into(),
        _ if is(op, TAKE) && op["value"].is_null() => "found the * empty".into(),
        _ if is(op, TAKE) => format!("took {v}"),
        f => format!("{}ed {v}", f.trim_end_matches('e')),
    };
    format!("{} {what}{}", who(op), if is_ok(op) { "" } else { " (no answer)" })
}

impl<'a> Recording<'a> {
    pub(crate) fn new(lines: &'a [Op], result: &'a Op) -> Self {
        let ids = result["explanation"]["operations"].as_array().unwrap();
        let mut shown: Vec<&Op> = ids.iter().map(|id| &lines[1 + number(id) as usize]).collect();
        shown.sort_by_key(|op| number(&op["start"]));
        // Advice about the recording may follow.
        let summary = result["summary"].as_str().unwrap();
        let sentence = if summary.to_lowercase().starts_with("if ") {
            summary
        } else {
            summary.split("; ").next().unwrap()
        };
        Self { header: &lines[0], ops: &lines[1..], result, shown, sentence }
    }

    /// The kind of the sentence, if it is true.
    pub(crate) fn kind(&self) -> Option<&'static str> {
        let mut pairs = self.shown.iter().flat_map(|a| self.shown.iter().map(move |b| (*a, *b)));
        let kind = pairs.find_map(|(a, b)| match (is(a, "txn"), std::ptr::eq(a, b)) {
            (true, _) => self.of_transactions(a, b),
            (_, true) => self.of_one(a),
            _ => self.of_two(a, b).or_else(|| self.of_path(a, b).filter(|_| self.has_true_stories())),
        });
        kind.filter(|_| self.has_true_chain())
    }

    /// Each step of `a did this, then that; b did …` was recorded, and `then` is the order of that process.
    fn has_true_chain(&self) -> bool {
        let text = self.result["explanation"]["text"].as_str().unwrap();
        let Some((_, chain)) = text.split_once("together: ") else {
            return true;
        };
        chain.split(". ").next().unwrap().trim_end_matches('.').split("; ").all(|stretch| {
            let ((name, steps), mut ops) = (stretch.split_once(' ').unwrap(), self.ops.iter());
            steps.split(", then ").all(|step| ops.any(|op| fits(&did(op), &format!("{name} {step}"))))
        })
    }

    fn before(&self, a: &Op, b: &Op) -> bool {
        let counts = self.result["model"] != "sequential" || a["process"] == b["process"];
        counts && is_ok(a) && number(&a["end"]) < number(&b["start"])
    }

    /// How many operations on the object of `r` that did not fail satisfy a condition.
    fn count(&self, r: &Op, holds: impl Fn(&Op) -> bool) -> usize {
        self.ops.iter().filter(|op| op["key"] == r["key"] && op["outcome"] != "fail" && holds(op)).count()
    }

    /// Whether `value` was put in more often before `r` than it can have been taken.
    fn was_inside(&self, r: &Op, value: &Op) -> bool {
        let puts = self.count(r, |op| put(op) == Some(value));
        let taken_later = self.count(r, |op| is(op, TAKE) && got(op) == value && self.before(r, op));
        let may_take = |op: &Op| {
            is(op, TAKE) && !self.before(r, op) && (got(op) == value || !is_ok(op) && taken_later < puts)
        };
        self.count(r, |op| put(op) == Some(value) && !self.before(r, op)) > self.count(r, may_take)
    }

    fn of_one(&self, r: &Op) -> Option<&'static str> {
        let (me, v, did) = (who(r), text(got(r)), did(r));
        let saw = if is(r, "cas") { format!("{me}'s cas * found {v}") } else { did.clone() };
        let puts = self.count(r, |op| put(op) == Some(got(r)));
        let early = |value: &Op| self.count(r, |op| op != r && put(op) == Some(value) && !self.before(r, op));
        let takes = self.count(r, |op| op["f"] == r["f"] && is_ok(op) && got(op) == got(r));
        let sure = |f: &str| self.count(r, |op| is(op, f) && self.before(op, r));
        let maybe = |f: &str| self.count(r, |op| op != r && is(op, f) && !self.before(r, op));
        let own = |f: &str| {
            self.count(r, |op| is(op, f) && who(op) == me && number(&op["start"]) < number(&r["start"]))
        };
        let (least, most, once, permits, back) =
            (sure("inc"), maybe("inc"), times(puts), number(&self.header["initial"]) as usize, &r["result"]);
        let [sum, total] = [got(r), &self.header["initial"]]
            .map(|of| of.as_object().map_or(0, |of| of.values().map(number).sum()));
        let (seen, shown) = (number(got(r)) as usize, self.shown.len());
        let has_sum = self.result["summary"].as_str()?.contains(&format!("sum is {least}"));
        let alone = |op: &Op| {
            self.count(r, |other| other != op && !self.before(op, other) && !self.before(other, op)) == 0
        };
        claims! { self.sentence;
            "{saw}, a value that nobody wrote" => puts == 0,
            "In the end {saw}, a value that nobody wrote" => puts == 0,
            "In the end {saw}, although the key was written" => self.count(r, |op| put(op).is_some()) > 0,
            "{saw} before anybody began to write it: *" => puts > 0 && early(got(r)) == 0,
            "{did}, which is at least 2 writes behind" => sure("write") >= 2,
            "{did}, which nobody put in" => puts == 0,
            "{me} had taken {v} before * began" => puts > 0 && early(got(r)) == 0,
            "{v} was taken {takes} times, but it was put in only {once}" => takes > puts,
            "{me} read {seen} from the counter, but it was at least {least} by then: *" => seen < least,
            "{me} read {seen} from the counter, but it was at most {most} by then: *" => seen > most,
            "{did}, but the increments so far cannot add up to that" => seen > most && has_sum,
            "In the end {did}, but the increments do not add up to that" => !(least..=most).contains(&seen) && has_sum,
            "{me} found {v} in the set, but nobody had added it" => early(got(r)) == 0,
            "{did}, with an element that nobody had begun to add" => early(got(r)) == 0,
            "{did}, but nobody had appended 99999 by then" => early(&99_999.into()) == 0,
            "{did}, which it did not hold" => own("acquire") <= own("release"),
            "{did} while none of its {permits} permits was free" => sure("acquire") >= permits + maybe("release"),
            "{did} while no permit was taken" => sure("release") >= maybe("acquire"),
            "{me} was told that the queue had no place for {v}, *" => r["ok"] == false,
            "{me} sent {v}, and {back} came back" => back != got(r),
            "{me} read balances that add up to {sum}, but the accounts hold {total} together" => sum != total,
            "{did}, but by then *" => self.count(r, |op| !self.before(r, op) && !alone(op)) == 0,
            // These say no more than the operation and the verdict, which other tests compare with the definitions.
            "{did}, which is an overdraft in the order that comes closest" => is(r, "transfer") && is_ok(r),
            "{did}, but in the order that comes closest *" => is_ok(r),
            "{did}, which no order of the operations explains" => is_ok(r),
            "if * came first, * when {did}" => is_ok(r),
            "No order *these {shown} operations*" => shown > 1,
            "The clients of these {shown} operations do not agree on the order of the writes" => shown > 1,
        }
        None
    }

    fn of_two(&self, r: &Op, w: &Op) -> Option<&'static str> {
        let (me, other, v, fact, did) = (who(r), who(w), text(got(r)), did(w), did(r));
        let saw = if is(r, "cas") { format!("{me}'s cas * found {v}") } else { did.clone() };
        let (it, both) =
            if me == other { ("it", me.clone()) } else { (&*other, format!("{other} and {me} both")) };
        let (new, twice) = (text(put(w).unwrap_or(got(w))), if me == other { " twice" } else { "" });
        let is_source = |op: &Op| put(op) == Some(got(r));
        let puts = self.count(r, is_source);
        let (first, twins) = (self.before(w, r), w["f"] == r["f"] && got(w) == got(r) && is_ok(w));
        let differs = w["key"] == r["key"] && put(w).is_some_and(|new| new != got(r));
        let between = |op: &Op| op != r && op != w && !self.before(op, w) && !self.before(r, op);
        let undone = |f: &str| self.count(r, |op| is(op, f) && got(op) == got(r) && between(op)) > 0;
        // `w` changed the set, so it came after the only change in the other direction.
        let undoes = |f: &str| {
            w["ok"] == true
                && !is(w, "contains")
                && self.count(r, |op| is(op, f) && got(op) == got(r) && op["ok"] != false) == 1
        };
        let place =
            |value: &Op| got(r).as_array().and_then(|items| items.iter().position(|item| item == value));
        let holds = |a: &Op, b: &Op| {
            let own = |op: &Op, f| who(op) == who(a) && is(op, f);
            self.count(r, |op| own(op, "acquire") && (op == a || self.before(op, a)))
                > self.count(r, |op| own(op, "release") && !self.before(b, op))
        };
        let is_last = |a: &Op| {
            self.count(a, |op| {
                who(op) == who(a)
                    && op["f"] == a["f"]
                    && is_ok(op)
                    && (is(a, "read") || got(op) == got(a))
                    && self.before(a, op)
            }) == 0
        };
        let shows = |op: &Op, value: &Op| {
            put(op) == Some(value) || is_ok(op) && op["ok"] != false && got(op) == value
        };
        let is_newer = |value: &Op| {
            let leads = |old: &Op| {
                self.count(r, |new| shows(new, value) && (self.before(old, new) || old == new)) > 0
            };
            self.count(r, |old| old != r && shows(old, got(r)) && leads(old)) > 0
        };
        let (inside, greater) =
            (|| put(w).is_some_and(|value| self.was_inside(r, value)), number(got(w)) > number(got(r)));
        claims! { self.sentence;
            "{saw} after {it} had replaced it by {new}" => first && differs && is_newer(put(w)?),
            "{saw} after {it} had written {new}" => first && differs,
            "{saw} after {it} had read {new}, which is newer" => first && got(w) != got(r) && (got(r).is_null() || is_newer(got(w))),
            "{did} after {fact}, which is newer" => first && got(r).as_array().map_or(0, Vec::len) < got(w).as_array()?.len(),
            "{did}, but should have seen that {fact}" => differs,
            "{did}, but should have seen that {fact}, even with a delay of 3" => differs && number(&w["start"]) + 3 < number(&r["start"]),
            "{both} replaced {v}{twice}, but it was there only once" => twins && puts + usize::from(got(r).is_null()) == 1,
            "{both} took {v}{twice}, but it was put in only once" => twins && puts == 1,
            "{both} got {v}{twice}" => twins,
            "{did}, but {new}, which came before, is greater" => first && greater,
            "{did}, but {new} was in it" => first && inside(),
            "{did}, but *{new}, then *, one after the other" => first && put(w).is_some(),
            "{did}, but {new} (put in by {other}) had not been delivered" => first && self.count(r, |op| is(op, TAKE) && got(op) == got(w) && !self.before(r, op)) == 0,
            "{did}, but {new} was in front of it" => inside() && self.count(r, |op| is_source(op) && self.before(w, op)) == puts,
            "{did}, but {new} was on top of it" => first && inside() && self.count(r, |op| is_source(op) && self.before(op, w)) == puts,
            "{did}, but the greatest comes out first: {new} was in the queue" => first && inside() && greater,
            "{me} read * from the counter, but {other}'s read of {new} came before, and nothing was subtracted" => first && greater,
            "{me} found {v} in the set after {fact}" => first && (!undone("add") || undoes("add")),
            "{me} did not find {v} in the set after {fact}" => first && !undone("remove"),
            "{did}, without {new}, after {fact}" => first && place(got(w)).is_none(),
            "{did}, with * in front of {new}, but {fact} before *" => self.count(r, |op| self.before(w, op) && place(got(op)).is_some_and(|at| Some(at) < place(got(w)))) > 0,
            "{did}, and {fact}, but neither is a beginning of the other" => got(r).as_array()?.iter().zip(got(w).as_array()?).any(|(a, b)| a != b),
            "{did} while {other} held it" => first && holds(w, r),
            "{both} held *" => twins && holds(w, r) && holds(r, w),
            "The last reads do not agree: {fact}, but {did}" => is_last(r) && is_last(w),
            "{new} was lost: {fact}, but in the end {did}" => first && is_last(r) && !undone("remove"),
            "{new} came back: {fact}, but in the end {did}" => first && is_last(r) && !undone("add"),
        }
        None
    }

    fn of_transactions(&self, a: &Op, b: &Op) -> Option<&'static str> {
        let name = |op: &Op| format!("T{}", 1 + self.shown.iter().position(|other| *other == op).unwrap());
        let cells = |op: &Op, f: &str| -> Vec<String> {
            let steps = op["value"].as_array().unwrap().iter().filter(|step| step[0] == f);
            steps.map(|step| format!("{} = {}", text(&step[1]), text(&step[2]))).collect()
        };
        let key = |cell: &str| cell.split(' ').next().unwrap().to_owned();
        let has_other = |op: &Op, f: &str, cell: &String| {
            cells(op, f).iter().any(|own| key(own) == key(cell) && own != cell)
        };
        let (me, other, shown) = (name(a), name(b), self.shown.len());
        let missed =
            |reader: &Op, writer: &Op| cells(writer, "w").iter().any(|new| has_other(reader, "r", new));
        for key in cells(a, "w").iter().filter(|own| has_other(b, "w", own)).map(|own| key(own)) {
            claims! { self.sentence;
                "{me} and {other} both wrote {key} and committed, but neither saw the other: *" => missed(a, b) && missed(b, a),
                "{me} and {other} both wrote {key} and committed: a write-write conflict if {me} wrote first, *" => is_ok(b) && !cells(b, "r").is_empty(),
                // The cases have their own edges, which `certify` checks.
                "If {me} wrote {key} first, *; if {other} did, *" => shown > 1,
                "Whether {me} or {other} wrote {key} first, the transactions form a cycle: *" => shown > 1,
            }
        }
        for read in cells(a, "r") {
            let is_theirs = cells(b, "w").contains(&read);
            claims! { self.sentence;
                "{me} *, but then read {read}" => has_other(a, "w", &read) || has_other(a, "r", &read),
                "No commit order explains what these {shown} transactions read" => shown > 1,
                "No commit order explains what T1 read" => shown == 1,
                "{me} read {read} from {other}, which can only come after {me}" => is_theirs && self.result["explanation"]["orders"].as_array()?.len() > 1,
                "{me} read {read}, which it wrote only later" => cells(a, "w").contains(&read),
                "{me} read {read}, which nobody wrote" => self.ops.iter().all(|op| !cells(op, "w").contains(&read)),
                "{me} read {read} from {other}, which was aborted" => is_theirs && b["outcome"] == "fail",
                "{me} read {read}, which {other} replaced before it ended" => is_theirs && has_other(b, "w", &read),
                "{other} and {me} both read {read} and then wrote there: *" => cells(b, "r").contains(&read) && has_other(a, "w", &read) && has_other(b, "w", &read),
            }
            for new in cells(b, "w").iter().filter(|new| has_other(a, "r", new)) {
                claims! { self.sentence;
                    "{me} read {read} from {other}, but missed that {other} also wrote {new}" => is_theirs,
                    "{me} read {new} from {other}, but then read {read}, which is older" => cells(a, "r").contains(new) && key(&read) == key(new),
                    "{me} missed that {other} wrote {new}, although {other} had ended before it began" => self.before(b, a),
                    "{me} missed that {other} wrote {new}, and {other} missed that {me} wrote *" => cells(a, "w").iter().any(|own| has_other(b, "r", own)),
                    "{me} read {read}, but should have seen that {other} wrote {new}" => key(&read) == key(new),
                    "{me} read {read} and missed that {other} wrote {new}, which closes a cycle of *" => key(&read) == key(new),
                }
            }
        }
        None
    }
}
