//! Registers whose clock is so coarse that each process has many operations in a tick.

use super::one;
use super::random::Random;
use crate::history::{Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::limits::Procedures;
use crate::model::Model;
use crate::spec::SpecKind;

/// Three processes on two keys with three values. A few writes time out, and a few reads are wrong.
fn run(random: &mut Random) -> History {
    let (mut builder, mut held) = (HistoryBuilder::new(), [Value::NULL; 2]);
    let tick = 10 + random.below(20) as i64;

    for moment in 0..24 {
        let (key, any) = (random.below(2) as usize, builder.int(random.below(3) as i64));
        let function = if random.chance(50) { Function::Write } else { Function::Read };
        let is_lost = function == Function::Write && random.chance(10);
        let value = if function == Function::Write || random.chance(20) { any } else { held[key] };
        if function == Function::Write {
            held[key] = value;
        }

        let process = builder.process_int(if is_lost { 3 + moment } else { random.below(3) as i64 });
        let micros = [Micro::new(function, builder.key_text(["x", "y"][key]), value)];
        let operation = Operation {
            outcome: if is_lost { Outcome::Info } else { Outcome::Ok },
            start: Some(moment / tick),
            end: (!is_lost).then_some(moment / tick),
            ..Operation::new(process, function, &micros)
        };
        builder.push(&operation).unwrap();
    }
    builder.finish().unwrap()
}

#[test]
fn the_search_by_process_agrees_with_the_search_in_real_time() {
    let mut has_verdict = [false; 2];
    for seed in 0..tribunal_tiers::cases(30, 300) {
        let history = run(&mut Random::new(seed));
        let procedures = Procedures::without(vec!["ties".into(), "reads-from-in-time".into()]);
        let (_, is_violated) =
            procedures.during(|| one(SpecKind::Register, seed, &history, Model::Linearizable)).unwrap();

        has_verdict[usize::from(is_violated)] |=
            procedures.asked().iter().any(|asked| asked.name == "search-by-process" && asked.answers > 0);
    }
    assert_eq!(has_verdict, [true; 2]);
}
