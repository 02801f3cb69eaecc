//! The checker, the enumeration and the verifier agree on random streams, both correct and broken. Violations are proved from
//! certain facts.

use super::{
    Action, Append, Builder, Operation, Stream, StreamDecision, StreamOutcome, Token, consistent, fold,
    judge, refute, verify,
};
use crate::Limits;
use tribunal_tiers::Random;

/// Records, and the tail, the token and the new token that an append names.
type Asked = (Vec<u64>, Option<i64>, Option<Token>, Option<Token>);

#[derive(Clone, Debug)]
struct Draft {
    call: i64,
    end: i64,
    /// `None` if the operation is not an append.
    append: Option<Asked>,
    /// The start place and the records that a read received, or a digest.
    read: Option<(i64, Vec<u64>)>,
    digest: Option<u64>,
    outcome: StreamOutcome,
}

fn build(drafts: &[Draft]) -> Stream {
    let mut builder = Builder::new();
    for token in ["a", "b"] {
        builder.token(token);
    }
    for (client, draft) in (0..).zip(drafts) {
        let action = match (&draft.append, &draft.read, draft.digest) {
            (Some((records, expects, fence, sets)), ..) => {
                Action::Append(Append { records, expects: *expects, fence: *fence, sets: *sets })
            }
            (_, Some((from, records)), _) => Action::Read(*from, records),
            (.., Some(digest)) => Action::Digest(digest),
            _ => Action::Tail,
        };
        let Draft { call, end, outcome, .. } = *draft;
        builder.push(&Operation { client, call, end, action, outcome });
    }
    builder.finish()
}

/// What clients of a working stream do and see.
fn draft(random: &mut Random) -> Vec<Draft> {
    let (mut records, mut digest, mut token): (Vec<u64>, u64, Option<Token>) = (Vec::new(), 0, None);
    let maybe = |random: &mut Random| [None, Some(Token(0)), Some(Token(1))][random.below(3) as usize];
    (0..1 + random.below(6) as i64)
        .map(|place| {
            let point = 10 * place;
            let (call, end) = (point - random.below(25) as i64, point + 1 + random.below(25) as i64);
            let tail = records.len() as i64;
            let none = Draft {
                call,
                end,
                append: None,
                read: None,
                digest: None,
                outcome: StreamOutcome::Done(tail),
            };
            match random.below(8) {
                0 => none,
                1 => Draft { digest: Some(digest), ..none },
                2 => {
                    let from = random.below(3).min(records.len() as u64) as usize;
                    let whole = random.below(2) == 0;
                    let to = if whole { records.len() } else { from + (records.len() - from) / 2 };
                    let outcome = if whole { StreamOutcome::Done(tail) } else { StreamOutcome::Answered };
                    Draft { read: Some((from as i64, records[from..to].to_vec())), outcome, ..none }
                }
                _ => {
                    let own: Vec<u64> = (0..=random.below(2)).map(|_| random.below(3)).collect();
                    let expects = [None, None, Some(tail), Some(tail + 1)][random.below(4) as usize];
                    let fence = if random.below(3) == 0 { maybe(random) } else { None };
                    let sets = if random.below(4) == 0 { maybe(random) } else { None };
                    let (lost, happens) = (random.below(3) == 0, random.below(3) > 0);
                    let fits =
                        expects.is_none_or(|expects| expects == tail) && (fence.is_none() || fence == token);
                    let append = Some((own.clone(), expects, fence, sets));
                    if !fits || lost && !happens {
                        let outcome = if lost { StreamOutcome::Unknown } else { StreamOutcome::Failed };
                        return Draft { append, outcome, ..none };
                    }
                    for record in own {
                        records.push(record);
                        digest = fold(digest, record);
                    }
                    token = sets.or(token);
                    let outcome =
                        if lost { StreamOutcome::Unknown } else { StreamOutcome::Done(records.len() as i64) };
                    Draft { append, outcome, ..none }
                }
            }
        })
        .collect()
}

fn plant(random: &mut Random, drafts: &mut Vec<Draft>) {
    let place = random.below(drafts.len() as u64) as usize;
    let one = &mut drafts[place];
    match random.below(6) {
        0 => {
            let by = random.below(80) as i64 - 40;
            (one.call, one.end) = (one.call + by, one.end + by);
        }
        1 => {
            if let StreamOutcome::Done(tail) = &mut one.outcome {
                *tail += if random.below(2) == 0 { 1 } else { -1 };
            }
        }
        2 => drop(drafts.remove(place)),
        3 => {
            if let Some((_, expects, fence, _)) = &mut one.append {
                (*expects, *fence) =
                    (expects.map(|expects| expects + 1), fence.map(|Token(token)| Token(1 - token)));
            }
        }
        4 => one.digest = one.digest.map(|digest| digest ^ 1),
        _ => {
            if let Some(record) = one.read.as_mut().and_then(|(_, records)| records.first_mut()) {
                *record += 1;
            }
        }
    }
}

#[test]
fn judge_enumeration_and_verifier_agree() {
    let cases = tribunal_tiers::cases(600, 3000);
    let (mut violated, mut proved) = (0, 0);
    for seed in 1..=cases {
        let random = &mut Random(seed);
        let mut drafts = draft(random);
        let whole = random.below(5) < 2;
        if !whole {
            plant(random, &mut drafts);
        }
        let stream = build(&drafts);
        let holds = consistent(&stream);
        assert_eq!(super::has_no_order(&stream), !holds, "seed {seed}: {drafts:?}");
        assert!(holds || !whole, "seed {seed}: a working stream did this: {drafts:?}");
        match judge(&stream, &Limits::default()) {
            StreamDecision::Consistent(order) => {
                assert_eq!(verify(&stream, &order), Ok(()), "seed {seed}: {order:?} {drafts:?}");
                assert!(holds, "seed {seed}: {order:?} {drafts:?}");
                // The certain facts contradict nothing here, whichever operations are named.
                let all: Vec<usize> = (0..stream.len()).collect();
                for place in 0..4 {
                    assert!(
                        refute(&stream, &all, place).is_err(),
                        "seed {seed}: {:?} {drafts:?}",
                        refute(&stream, &all, place)
                    );
                }
            }
            StreamDecision::Violated(violation) => {
                assert!(!holds, "seed {seed}: {} {drafts:?}", violation.sentence(&stream));
                violated += 1;
                proved += u64::from(refute(&stream, &violation.operations, violation.place).is_ok());
            }
            StreamDecision::Unknown => panic!("seed {seed}: {drafts:?}"),
        }
    }
    assert!(violated > cases / 20, "{violated} of {cases} streams are violated");
    // The other violations show only when every way to fill a gap fails, so no certain fact contradicts them. `certify`
    // tries all these ways.
    assert!(proved > violated * 2 / 3, "{proved} of {violated} violations are proved");
}

#[test]
fn a_read_that_stops_inside_an_append_comes_after_its_start() {
    let mut builder = Builder::new();
    let append = Action::Append(Append { records: &[7, 8], ..Append::default() });
    builder.push(&Operation {
        client: 1,
        call: 0,
        end: 1,
        action: Action::Read(0, &[7]),
        outcome: StreamOutcome::Answered,
    });
    builder.push(&Operation { client: 2, call: 2, end: 3, action: append, outcome: StreamOutcome::Done(2) });
    let stream = builder.finish();

    let StreamDecision::Violated(violation) = judge(&stream, &Limits::default()) else {
        panic!("it read the future")
    };
    assert!(refute(&stream, &violation.operations, violation.place).is_ok());
}

#[test]
fn digests_are_those_of_others() {
    // The values that the C library of XXH3 gives for the hashes of "one", "two" and "three".
    let records = [0x911f_aba7_321f_e1a0, 0x6c05_60bd_cb29_998b, 0xc11d_f15e_b3a3_e385];
    let digests: Vec<u64> = records
        .iter()
        .scan(0, |digest, &record| {
            *digest = fold(*digest, record);
            Some(*digest)
        })
        .collect();
    assert_eq!(digests, [0x3794_a314_cde4_3e5f, 0xcdd4_d977_2207_36d9, 0xe760_fc17_1051_c587]);
}
