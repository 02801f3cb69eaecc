//! Generated histories, whose printed witnesses must meet the definitions of their models.

use crate::support::{objects, tribunal};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_tiers::by_tier;

/// A history and its report. An operation is known by its line.
struct Pass {
    operations: BTreeMap<usize, Value>,
    /// The items of each printed list, by its title.
    lists: BTreeMap<String, Vec<(usize, String)>>,
}

fn passes(model: &str, options: &str) -> impl Iterator<Item = Pass> {
    let run = |command: String, input: &str| {
        let mut program = tribunal(&Vec::from_iter(command.split_whitespace()));
        String::from_utf8(program.env("COLUMNS", "200").write_stdin(input).output().unwrap().stdout).unwrap()
    };

    (0..by_tier(4, 60)).map(move |seed| {
        let history = run(format!("generate -m {model} -n 24 -p 3 -k 2 --seed {seed} {options}"), "");
        let report = run(
            format!("check --explain -m {model} --allow unchecked-locks --allow skewed-clocks -"),
            &history,
        );
        println!("{history}{report}");

        let lists = report.split("\n\n").filter_map(|block| block.trim().split_once(":\n    "));
        let lists = lists.map(|(title, items)| (title.to_owned(), items.lines().filter_map(item).collect()));
        Pass { operations: (1..).zip(objects(&history)).skip(1).collect(), lists: lists.collect() }
    })
}

/// `2. line 7  P1 wrote 3 to x`.
fn item(text: &str) -> Option<(usize, String)> {
    let (line, sentence) = text.split_once("line ")?.1.split_once(' ')?;
    Some((line.parse().ok()?, sentence.trim().to_owned()))
}

impl Pass {
    fn order(&self, title: &str) -> Vec<usize> {
        self.lists.get(title).into_iter().flatten().map(|item| item.0).collect()
    }

    /// The operations of a function that certainly happened.
    fn all(&self, function: &str) -> Vec<usize> {
        let certain = self.operations.iter().filter(|(_, op)| op["f"] == function && op["outcome"].is_null());
        certain.map(|(&line, _)| line).collect()
    }

    fn same(&self, field: &str, a: usize, b: usize) -> bool {
        self.operations[&a][field] == self.operations[&b][field]
    }

    fn program_order(&self, a: usize, b: usize) -> bool {
        self.same("process", a, b) && a < b
    }

    fn real_time(&self, a: usize, b: usize) -> bool {
        self.operations[&a]["end"]
            .as_i64()
            .is_some_and(|end| Some(end) < self.operations[&b]["start"].as_i64())
    }

    /// Program order or reads-from, where values are unique.
    fn causes(&self, a: usize, b: usize) -> bool {
        let supplies =
            self.operations[&a]["f"] == "write" && self.same("key", a, b) && self.same("value", a, b);
        self.program_order(a, b) || a != b && supplies
    }

    /// The operations from which steps lead to this one.
    fn past(&self, op: usize, step: &dyn Fn(usize, usize) -> bool) -> BTreeSet<usize> {
        let (mut past, mut stack) = (BTreeSet::new(), vec![op]);
        while let Some(next) = stack.pop() {
            stack.extend(self.operations.keys().copied().filter(|&a| step(a, next) && past.insert(a)));
        }
        past
    }

    fn assert_keeps(&self, order: &[usize], step: &dyn Fn(usize, usize) -> bool) {
        for (place, &op) in order.iter().enumerate() {
            let past = self.past(op, step);
            assert!(
                order[place + 1..].iter().all(|later| *later != op && !past.contains(later)),
                "line {op}"
            );
        }
    }

    /// Runs a printed order on registers. It must have all writes and these reads.
    fn replay(&self, title: &str, reads: &[usize]) {
        let order = self.order(title);
        assert!(self.all("write").iter().chain(reads).all(|op| order.contains(op)), "{title}");

        let mut registers = BTreeMap::new();
        for (line, sentence) in &self.lists[title] {
            let op = &self.operations[line];
            let (process, key, value) = (&op["process"], op["key"].as_str().unwrap(), &op["value"]);

            let expected = if op["f"] == "write" {
                registers.insert(key, value);
                format!("P{process} wrote {value} to {key}")
            } else {
                assert_eq!(registers.get(key).copied().unwrap_or(&Value::Null), value, "line {line}");
                format!("P{process} read {value} from {key}").replace("null", "nothing")
            };
            assert!(sentence.starts_with(&expected), "{sentence}");
        }
    }

    /// Each read names a write of its value, and no write in its past comes later in the printed order of the writes.
    fn assert_reads_are_fresh(&self, step: &dyn Fn(usize, usize) -> bool) {
        let titles = self.lists.keys().filter(|title| title.starts_with("The order of the writes"));
        let orders: Vec<Vec<usize>> = titles.map(|title| self.order(title)).collect();
        orders.iter().for_each(|order| self.assert_keeps(order, step));

        let writes = orders.concat();
        let place = |write: usize| writes.iter().position(|&other| other == write);
        assert_eq!(self.order("What each read saw").len(), self.all("read").len());

        for &(read, ref sentence) in self.lists.get("What each read saw").into_iter().flatten() {
            let past = self.past(read, step);
            let mut seen = self
                .all("write")
                .into_iter()
                .filter(|write| past.contains(write) && self.same("key", *write, read));

            if let Some((_, source)) = sentence.split_once("write on line ") {
                let source = source.parse().unwrap();
                assert!(self.same("key", source, read) && self.same("value", source, read), "{sentence}");
                assert!(seen.all(|write| write == source || place(write) < place(source)), "{sentence}");
            } else {
                assert!(self.operations[&read]["value"].is_null() && seen.next().is_none(), "{sentence}");
            }
        }
    }
}

#[test]
fn the_order_is_legal() {
    for model in ["linearizable", "sequential"] {
        for pass in passes(model, "--values 3 --info 0.1 --fail 0.1") {
            pass.replay("The order", &pass.all("read"));

            let step = |a, b| pass.program_order(a, b) || model == "linearizable" && pass.real_time(a, b);
            pass.assert_keeps(&pass.order("The order"), &step);
        }
    }
}

#[test]
fn each_reader_has_a_legal_view() {
    for model in ["causal", "fifo"] {
        for pass in passes(model, "") {
            let mut readers: BTreeMap<String, Vec<usize>> = BTreeMap::new();
            for read in pass.all("read") {
                readers
                    .entry(format!("The view of P{}", pass.operations[&read]["process"]))
                    .or_default()
                    .push(read);
            }

            let step = |a, b| if model == "causal" { pass.causes(a, b) } else { pass.program_order(a, b) };
            for (title, reads) in readers {
                pass.replay(&title, &reads);
                pass.assert_keeps(&pass.order(&title), &step);
            }
        }
    }
}

#[test]
fn the_order_of_the_holds_explains_the_reads() {
    let mut handed_over = 0;

    for pass in passes("release", "") {
        let titles = pass.lists.keys().filter(|title| title.starts_with("The order of the holds"));
        let locks: Vec<Vec<usize>> = titles.map(|title| pass.order(title)).collect();
        assert!(pass.all("acquire").iter().all(|op| locks.concat().contains(op)));

        // Each hold hands over to the next one with its release.
        let releases = pass.all("release");
        let end = |hold: usize| {
            let mut later = releases.iter().copied().filter(|&op| op == hold || pass.program_order(hold, op));
            later.find(|&op| pass.same("lock", hold, op)).unwrap()
        };
        let handovers: Vec<_> =
            locks.iter().flat_map(|holds| holds.windows(2)).map(|two| (end(two[0]), two[1])).collect();

        assert!(handovers.iter().all(|&(release, acquire)| !pass.real_time(acquire, release)));
        pass.assert_reads_are_fresh(&|a, b| pass.program_order(a, b) || handovers.contains(&(a, b)));
        handed_over += handovers.len();
    }
    assert!(handed_over > 0);
}

#[test]
fn the_order_of_the_writes_explains_the_reads_of_sessions() {
    // Under all four guarantees, a read sees its causal past.
    for pass in passes("client-centric", "") {
        pass.assert_reads_are_fresh(&|a, b| pass.causes(a, b));
    }
}
