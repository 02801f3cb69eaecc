//! The simple reasons in words.

use super::{Told, is_running};
use crate::notation::{
    LONGEST, container, count, did, embed, found, grouped, lists, object, process, value, who, words,
};
use crate::state::{Correction, State};
use crate::subject::Subject;
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, ProcessId, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{At, Because, Reason, Stay};

/// The most values inside a container that are named one by one.
const NAMED: usize = 3;

pub(super) fn tell(subject: Subject<'_>, reason: &Reason) -> Told {
    let wrong = Wrong {
        history: subject.history,
        spec: subject.spec,
        op: reason.operation,
        me: who(subject.history, reason.operation),
    };
    let (summary, instead) = wrong.tell(&reason.because);

    let overlaps = |op: &OpId| is_running(subject.history, *op, reason.operation);
    let by_starts = (subject.model == Model::Strict && reason.because.operations().iter().any(overlaps))
        .then(|| "Under strict, an operation takes effect at its start, even if it returns later".to_owned());
    let details = why_newer(subject.history, &reason.because).into_iter().chain(by_starts).collect();
    Told { summary, details, instead: Some(instead) }
}

/// What orders two writes that overlap.
fn why_newer(history: &History, because: &Because) -> Option<String> {
    let Because::Reverted { source, write, old, new, .. } = *because else { return None };
    let is_evident = old == new || (old, new) == (source, write);
    (!is_evident).then(|| {
        format!(
            "The order of the two values is known because {} before {}",
            did(history, old),
            did(history, new)
        )
    })
}

/// The sentence about a read that does not add up.
pub(super) fn wrong_total(reader: &str, found: i64, total: i64) -> String {
    format!("{reader} read balances that add up to {found}, but the accounts hold {total} together")
}

/// The operation whose result is impossible.
struct Wrong<'a> {
    history: &'a History,
    spec: SpecKind,
    op: OpId,
    /// Its process.
    me: String,
}

impl Wrong<'_> {
    /// The sentence, and what follows from it for the result.
    fn tell(&self, because: &Because) -> (String, Correction) {
        let Self { history, spec, op, ref me } = *self;
        let (own, from) = (self.value(op), self.beside("from"));
        let rule = |sentence: String, rule: &str| (sentence, Correction::from(rule));

        match *because {
            Because::Unwritten { .. } if self.takes() => {
                rule(format!("{me} took {own}{from}, which nobody put in"), &format!("nobody put in {own}"))
            }
            Because::Unwritten { step } => {
                let read = found(history, self.step(step).value);
                rule(
                    format!("{}, a value that nobody wrote", self.saw(step)),
                    &format!("nobody wrote {read} there"),
                )
            }
            Because::Early { source, .. } if self.takes() => rule(
                format!("{me} had taken {own}{from} before {} began", words(history, source)),
                "too early",
            ),
            Because::Early { step, source } => {
                let (saw, write) = (self.saw(step), words(history, source));
                rule(format!("{saw} before anybody began to write it: {write} came later"), "too early")
            }
            Because::TakenTooOften { ref others, times, .. } => self.taken_too_often(others, times),
            Because::Replaced { step, source, write, seen_by } => self.replaced(step, source, write, seen_by),
            Because::Reverted { step, source, write, seen, .. } => {
                self.replaced(step, Some(source), write, Some(seen).filter(|&seen| seen != write))
            }
            Because::Torn { earlier, step } => {
                let (first, then) = (self.step(earlier), self.step(step));
                let (verb, to) =
                    if first.function == Function::Read { ("read", "from") } else { ("wrote", "to") };
                let (key, [first, then]) =
                    (self.key(then), [first, then].map(|step| value(history, step.value, LONGEST)));
                let sentence = format!(
                    "{me}'s transaction is one step, but {verb} {first} {to} {key}, and then read {then} from it"
                );
                rule(sentence, "should agree with its own earlier step")
            }
            Because::TwoWinners { other, .. } => {
                let (other, own) = (did(history, other), did(history, op));
                rule(
                    format!("{other}, and {own}: both succeeded on one version, but only one can"),
                    "should fail",
                )
            }

            Because::TooLow { least, ref increments } => {
                let (read, before) = (self.read_counter(), self.tally(increments));
                let sentence =
                    format!("{read}, but it was at least {least} by then: {before} had come before");
                rule(sentence, &format!("should be at least {least}"))
            }
            Because::TooHigh { most, ref increments } => {
                let (read, before) = (self.read_counter(), self.tally(increments));
                let sentence =
                    format!("{read}, but it was at most {most} by then: {before} can have come before");
                rule(sentence, &format!("should be at most {most}"))
            }
            Because::Shrank { other } if history.function(op) == Function::Inc => {
                let (own, sum) = (self.increment(op), self.returned(op));
                rule(
                    format!("{own} left only {sum}, but {} had come before it", words(history, other)),
                    "should be greater",
                )
            }
            Because::Shrank { other } if spec == SpecKind::AppendList => {
                let (own, theirs) = (self.read_list(op, &[other]), self.read_list(other, &[op]));
                let rest = format!("should agree with the read of {}", who(history, other));
                rule(format!("{own} after {theirs}, which is newer"), &rest)
            }
            Because::Shrank { other } => {
                let (read, other) = (self.read_counter(), words(history, other));
                rule(
                    format!("{read}, but {other} came before, and nothing was subtracted"),
                    "should be greater",
                )
            }
            Because::SameSum { other } => {
                let sentence = format!(
                    "{} and {} both left {}",
                    self.increment(other),
                    self.increment(op),
                    self.returned(op)
                );
                rule(sentence, "should leave another sum")
            }

            Because::Membership { ref element, is_found, since, .. } => {
                self.membership(element, is_found, since)
            }

            Because::Lacks { append } => {
                let (saw, piece) = (self.read_list(op, &[]), self.value(append));
                rule(
                    format!("{saw}, without {piece}, after {}", did(history, append)),
                    &format!("should have {piece}"),
                )
            }
            Because::NotAppended { ref element, .. } => {
                let (saw, element) = (self.read_list(op, &[]), embed(&element.to_string(), LONGEST));
                rule(
                    format!("{saw}, but nobody had appended {element} by then"),
                    &format!("should not have {element}"),
                )
            }
            Because::Swapped { first, second } => {
                let (saw, [front, back]) =
                    (self.read_list(op, &[first, second]), [first, second].map(|op| self.value(op)));
                let sentence = format!(
                    "{saw}, with {front} in front of {back}, but {} before {}",
                    did(history, second),
                    did(history, first)
                );
                rule(sentence, &format!("should have {back} before {front}"))
            }
            Because::Diverges { other } => {
                let (own, theirs) = (self.read_list(op, &[other]), self.read_list(other, &[op]));
                let sentence = format!("{own}, and {theirs}, but neither is a beginning of the other");
                rule(sentence, &format!("should agree with the read of {}", who(history, other)))
            }

            Because::WrongTotal { found, total } => {
                (wrong_total(me, found, total), Correction::Total(total.into()))
            }
            Because::Overdraft { ref account, balance } => rule(
                format!("{me} read an overdraft: account {} held {balance}", embed(account, LONGEST)),
                "should not be below 0",
            ),

            Because::NotEmpty { ref stays } => {
                let what = self.object(container(history.function(op)));
                rule(
                    format!("{me} found {what} empty, but {}", self.inside(stays, "was in it")),
                    "should not be empty",
                )
            }
            Because::Undelivered { put } => {
                let (what, lost, sender) = (self.object("queue"), self.value(put), who(history, put));
                rule(
                    format!(
                        "{me} found {what} empty, but {lost} (put in by {sender}) had not been delivered"
                    ),
                    "should not be empty",
                )
            }
            Because::NotGreatest { ref stays } => {
                let inside = self.inside(stays, "was in the queue");
                rule(
                    format!("{me} took {own}, but the greatest comes out first: {inside}"),
                    "should be greater",
                )
            }
            Because::NotOnTop { above, .. } => {
                let above = self.value(above.put);
                rule(
                    format!("{me} took {own}, but {above} was on top of it"),
                    &format!("{above} should come out first"),
                )
            }
            Because::NotInFront { front, .. } => {
                let front = self.value(front);
                rule(
                    format!("{me} took {own}, but {front} was in front of it"),
                    &format!("{front} should come out first"),
                )
            }
            Because::NotFull { most, capacity } => {
                let places =
                    if capacity == 1 { "the place".into() } else { format!("its {capacity} places") };
                let queue = self.object("queue");
                let sentence = format!(
                    "{me} was told that {queue} had no place for {own}, but at most {most} of {places} can have been taken"
                );
                rule(sentence, "should succeed")
            }

            Because::NotHeld => {
                rule(format!("{me} released {}, which it did not hold", self.object("lock")), "should fail")
            }
            Because::Held { holder, is_later: true, .. } => {
                let name = history.values().get(history.process_name(history.process(holder)));
                let sentence =
                    format!("{me} acquired {} while {} held it", self.object("lock"), who(history, holder));
                (sentence, Correction::HeldBy(State::Holders(name.into_iter().collect())))
            }
            Because::Held { holder, .. } => {
                let holder = who(history, holder);
                rule(
                    format!("{holder} and {me} both held {}", self.object("lock")),
                    &format!("{holder} held it too"),
                )
            }
            Because::StillHeld { .. } => rule(
                format!("{me} was refused the release of {}, although it still held it", self.object("lock")),
                "should succeed",
            ),
            Because::NobodyHeld => rule(
                format!("{me} was refused {}, but nobody can have held it", self.object("lock")),
                "should succeed",
            ),
            Because::Fence { other } => {
                let (lock, [own, theirs]) = (self.object("lock"), [op, other].map(|op| self.returned(op)));
                let other = who(history, other);
                let sentence = format!(
                    "{me} acquired {lock} with fence {own}, but {other} had got fence {theirs} before: fences must grow"
                );
                rule(sentence, "should get a greater fence")
            }
            Because::NoPermit { permits, .. } => {
                let taken = if permits == 1 {
                    "its only permit was taken".into()
                } else {
                    format!("none of its {permits} permits was free")
                };
                rule(format!("{me} acquired {} while {taken}", self.object("semaphore")), "should wait")
            }
            Because::NoneTaken { .. } => rule(
                format!("{me} released {} while no permit was taken", self.object("semaphore")),
                "should fail",
            ),

            Because::SameId { other } if who(history, other) == *me => {
                rule(format!("{me} got {own} twice"), "should be a new one")
            }
            Because::SameId { other } => {
                rule(format!("{} and {me} both got {own}", who(history, other)), "should be a new one")
            }
            Because::SmallerId { other } => rule(
                format!("{me} got {own}, but {}, which came before, is greater", self.value(other)),
                "should be greater",
            ),
            Because::Listed { step } => {
                let (listing, key) = (words(history, op), self.key(self.step(step)));
                rule(
                    format!("{listing} shows {key}, where nobody had written anything"),
                    &format!("should not show {key}"),
                )
            }
            Because::Unlisted { step, write } => {
                let (listing, key, write) =
                    (words(history, op), self.key(self.step(step)), words(history, write));
                rule(
                    format!("{listing} lacks {key}, though {write} had come before, and nobody deleted it"),
                    &format!("should show {key}"),
                )
            }
            Because::Echo => {
                let sent = State::value(history, history.micro(op).value);
                (
                    format!("{me} sent {own}, and {} came back", self.returned(op)),
                    Correction::Allowed(vec![sent]),
                )
            }

            Because::Acknowledged { ack, .. } => {
                let (own, ack) = (did(history, op), did(history, ack));
                rule(
                    format!("{own}, but {ack} before that, so it must not be delivered again"),
                    "should not get it again",
                )
            }
            Because::NeverPut => {
                rule(format!("{}, but nobody had put that in", did(history, op)), "nobody put that in")
            }
            Because::Gone { other, .. } => {
                let sentence =
                    format!("{}, but that was put in once, and {}", did(history, op), did(history, other));
                rule(sentence, &format!("{} took it", who(history, other)))
            }
            Because::StillIn { put, own } => {
                let inside =
                    history.custom_call(put).map(|call| State::Value(call.argument)).unwrap_or_default();
                let (how, instead) = match own {
                    Some(_) => ("stood before it and was still in", format!("{inside} should come first")),
                    None => ("was still in", "should not be empty".into()),
                };
                rule(format!("{}, but {inside} {how}", did(history, op)), &instead)
            }
        }
    }

    fn takes(&self) -> bool {
        matches!(self.history.function(self.op), Function::Dequeue | Function::Pop | Function::Poll)
    }

    fn step(&self, step: usize) -> MicroOp {
        At { operation: self.op, step }.get(self.history).unwrap_or_else(|| self.history.micro(self.op))
    }

    fn key(&self, step: MicroOp) -> String {
        step.key().map_or_else(String::new, |key| value(self.history, self.history.key_name(key), LONGEST))
    }

    fn value(&self, op: OpId) -> String {
        value(self.history, self.history.micro(op).value, LONGEST)
    }

    fn returned(&self, op: OpId) -> String {
        crate::notation::returned(self.history, op, LONGEST)
    }

    /// The name of the object, or `the lock`.
    fn object(&self, noun: &str) -> String {
        object(self.history, self.op).unwrap_or_else(|| format!("the {noun}"))
    }

    /// ` from q`, if the object has a name.
    fn beside(&self, word: &str) -> String {
        object(self.history, self.op).map_or_else(String::new, |object| format!(" {word} {object}"))
    }

    /// `P1 read 2 from x`.
    fn saw(&self, step: usize) -> String {
        let (history, step) = (self.history, self.step(step));
        let read = found(history, step.value);
        match history.function(self.op) {
            Function::Cas => format!("{} found {read}", words(history, self.op)),
            _ if step.key().is_none_or(|key| history.key_name(key) == Value::NULL) => {
                format!("{} read {read}", self.me)
            }
            _ => format!("{} read {read} from {}", self.me, self.key(step)),
        }
    }

    fn replaced(
        &self,
        step: usize,
        source: Option<OpId>,
        write: OpId,
        seen_by: Option<OpId>,
    ) -> (String, Correction) {
        let (history, key) = (self.history, self.step(step).key());
        let last =
            history.micros(write).filter(|step| step.function == Function::Write && step.key() == key).last();
        let written = last.map_or(Value::ABSENT, |last| last.value);
        let (saw, new) = (self.saw(step), found(history, written));
        let subject = |op: OpId| {
            if history.process(op) == history.process(self.op) { "it".to_owned() } else { who(history, op) }
        };

        let sentence = match (seen_by, source) {
            (Some(read), _) if is_running(history, read, self.op) => {
                format!("{saw} after {} had begun a read that returned {new}, which is newer", subject(read))
            }
            (None, _) if is_running(history, write, self.op) => {
                format!("{saw} after {} had begun to write {new}", subject(write))
            }
            (Some(read), _) => format!("{saw} after {} had read {new}, which is newer", subject(read)),
            (None, None) => format!("{saw} after {} had written {new}", subject(write)),
            (None, Some(_)) => format!("{saw} after {} had replaced it by {new}", subject(write)),
        };
        let instead = match history.function(self.op) {
            Function::Read => Correction::AtLeast(State::value(history, written)),
            Function::Cas => "should fail".into(),
            _ => format!("{} should be {new} or newer", self.key(self.step(step))).into(),
        };
        (sentence, instead)
    }

    fn taken_too_often(&self, others: &[OpId], times: usize) -> (String, Correction) {
        let (history, me, own) = (self.history, &self.me, self.value(self.op));
        let (verb, participle, place, was) = match self.takes() {
            true => ("took", "taken", self.beside("from"), "put in"),
            false => ("replaced", "replaced", self.beside("in"), "there"),
        };
        let first = others.first().copied().unwrap_or(self.op);
        let other = who(history, first);

        let both = match others.len() {
            2.. => format!("{own} was {participle}{place} {} times", others.len() + 1),
            _ if other == *me => format!("{me} {verb} {own}{place} twice"),
            _ => format!("{other} and {me} both {verb} {own}{place}"),
        };
        let times = if times == 1 { "once".to_owned() } else { format!("{times} times") };
        let instead = match history.is_timed() && history.end(first) < history.start(self.op) {
            true => format!("{verb} {own} again"),
            false => format!("{other} also {verb} {own}"),
        };
        (format!("{both}, but it was {was} only {times}"), instead.into())
    }

    fn read_counter(&self) -> String {
        let read = self.history.micro(self.op).value;
        let read = if read == Value::NULL { "0".to_owned() } else { self.value(self.op) };
        format!("{} read {read} from {}", self.me, self.object("counter"))
    }

    fn increment(&self, op: OpId) -> String {
        format!("{}'s inc of {}", who(self.history, op), self.value(op))
    }

    /// `3 increments (2 by P1, 1 by P4)`.
    fn tally(&self, increments: &[OpId]) -> String {
        let mut shares: Vec<(ProcessId, usize)> = Vec::new();
        for process in increments.iter().map(|&op| self.history.process(op)) {
            match shares.iter_mut().find(|share| share.0 == process) {
                Some(share) => share.1 += 1,
                None => shares.push((process, 1)),
            }
        }

        let number = count(increments.len(), "increment");
        let share = |&(who, share): &(ProcessId, usize)| {
            format!("{} by {}", grouped(share), process(self.history, who))
        };
        match shares[..] {
            [] => "no increment".to_owned(),
            [(who, _)] => format!("{number} by {}", process(self.history, who)),
            [_, _, _, _, ..] => number,
            _ => format!("{number} ({})", shares.iter().map(share).collect::<Vec<_>>().join(", ")),
        }
    }

    fn membership(&self, element: &Datum, is_found: bool, since: Option<OpId>) -> (String, Correction) {
        let (me, element, set) = (&self.me, State::Value(element.clone()), self.object("set"));
        let why = match since {
            Some(since) => format!(" after {}", did(self.history, since)),
            None if is_found => ", but nobody had added it".to_owned(),
            None => ", but it was there from the beginning, and nobody had removed it".to_owned(),
        };
        match is_found {
            true => {
                (format!("{me} found {element} in {set}{why}"), format!("should not have {element}").into())
            }
            false => (
                format!("{me} did not find {element} in {set}{why}"),
                format!("should have {element}").into(),
            ),
        }
    }

    /// `P1 read [..,4,5] from x`: the list, where it differs from what the `others` did.
    fn read_list(&self, read: OpId, others: &[OpId]) -> String {
        let list = lists::telling(self.history, others, self.history.micro(read), LONGEST);
        format!("{} read {list}{}", who(self.history, read), self.beside("from"))
    }

    /// `3 was in it`, or `3, then 4 was in it, one after the other`.
    fn inside(&self, stays: &[Stay], was: &str) -> String {
        // Several copies of a value may make up its time inside.
        let mut names: Vec<String> = stays.iter().map(|stay| self.value(stay.put)).collect();
        names.dedup();
        if names.len() > NAMED {
            names.splice(NAMED.., ["others".to_owned()]);
        }
        let sequence = if names.len() > 1 { ", one after the other" } else { "" };
        format!("{} {was}{sequence}", names.join(", then "))
    }
}
