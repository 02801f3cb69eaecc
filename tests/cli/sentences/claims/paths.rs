//! Sentences about the path from a write to a read, and about orders that contradict each other.

use super::{Op, Recording, did, fits, got, is, is_ok, number, put, text, who};

/// `read 1 from x`.
fn predicate(op: &Op) -> String {
    did(op).replacen(&format!("{} ", who(op)), "", 1)
}

fn in_program_order(a: &Op, b: &Op) -> bool {
    who(a) == who(b) && is_ok(a) && number(&a["start"]) < number(&b["start"])
}

fn supplies(write: &Op, read: &Op) -> bool {
    is(read, "read") && write["key"] == read["key"] && put(write) == Some(got(read))
}

impl Recording<'_> {
    /// The kind of the headline, if it is true of the read `r` and the write `w`.
    pub(super) fn of_path(&self, r: &Op, w: &Op) -> Option<&'static str> {
        let sentence = match self.sentence.split_once(": ") {
            Some((_guarantees, rest))
                if self.result["model"] == "client-centric"
                    && self.sentence.starts_with(char::is_lowercase) =>
            {
                rest
            }
            _ => self.sentence,
        };
        let (me, other, v, new) = (who(r), who(w), text(got(r)), text(put(w)?));
        let (did, wrote, written) = (did(r), predicate(w), predicate(w).replace("wrote", "written"));

        let differs = is(r, "read") && w["key"] == r["key"] && !supplies(w, r);
        let has_read = || self.ops.iter().any(|op| supplies(w, op) && in_program_order(op, r));
        let is_contradicted = || {
            let saw_both = |first: &Op| {
                sentence.contains(&if who(first) == me {
                    "it also saw".into()
                } else {
                    format!("and {} saw", who(first))
                }) && self.ops.iter().any(|second| supplies(w, second) && in_program_order(first, second))
            };
            self.count(r, |op| is(op, "read") && got(op) == got(r) && saw_both(op)) > 0
        };

        let is_running = !is_ok(w) || (number(&w["start"])..number(&w["end"])).contains(&number(&r["start"]));
        let sources = self.count(r, |op| supplies(op, r));
        let cases = self.result["explanation"]["claims"][0]["cases"].as_array().map_or(0, Vec::len);
        claims! { sentence;
            "{did} after it had {written}" => differs && in_program_order(w, r),
            "{did} after it had read {new}" => differs && got(r).is_null() && has_read(),
            "{did} after it had read the newer {new}" => differs && has_read(),
            "{did}, but {other} had {written}*, and {me} had already read *" => differs && self.reaches(w, r) && !is_running,
            "{did}, but {other} {wrote}*, and {me} had already read *" => differs && self.reaches(w, r),
            "{did} before it {wrote}" => supplies(w, r) && in_program_order(r, w),
            "{did}, but that write comes after the read (*" => supplies(w, r) && self.reaches(r, w),
            "{did}, but each of the {sources} possible sources of that result comes after the read" => self.count(r, |op| supplies(op, r) && self.reaches(r, op)) == sources,
            "{me} saw {new} before {v}*, and * saw {v} before {new}" => differs && has_read() && is_contradicted(),
            // Their reasons are stories, which are compared below.
            "{did} after it had {written}, which is newer (*" => differs && in_program_order(w, r),
            "{did} after it had read {new}, which is newer (*" => differs && has_read(),
            "Two orders contradict each other*: {other}'s *write of {new}* must come before *" => is(w, "write"),
            "The reads put writes in a cycle*: each of {other}'s *write of {new}*" => is(w, "write"),
            "Both cases fail. If *" => cases == 2,
            "All {cases} cases fail. If *" => cases > 2,
        }
        None
    }

    /// Whether program order and reads lead from one operation to another.
    fn reaches(&self, from: &Op, to: &Op) -> bool {
        let mut reached = vec![from];
        while let Some(next) = self.ops.iter().find(|op| {
            !reached.contains(op)
                && reached.iter().any(|known| in_program_order(known, op) || supplies(known, op))
        }) {
            reached.push(next);
        }
        reached.contains(&to)
    }

    /// Each `P1 wrote 1, then read 2` in the text was recorded, in that order.
    pub(super) fn has_true_stories(&self) -> bool {
        let text = self.result["explanation"]["text"].as_str().unwrap().replace(" (no answer)", "");
        let text = text.replace(", which must have been before", ";");
        let stretches =
            text.split(['.', ';', ':', '(', ')']).filter_map(|stretch| stretch.trim().split_once(' '));

        stretches
            .filter(|(name, steps)| {
                name.starts_with('P') && steps.contains(", then ") && !steps.contains(" but ")
            })
            .all(|(name, steps)| {
                let mut own = self.ops.iter().filter(|op| who(op) == name);
                steps
                    .split(", then ")
                    .all(|step| own.any(|op| predicate(op).replace(" (no answer)", "") == step))
            })
    }
}
