//! A simulated register violates the guarantees that the report denies, and no others.

use super::register::{Calls, Quorums, Register, Set, Versions};
use assert_cmd::Command;
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeSet;
use tribunal::testing::Limits;
use tribunal::{Model, SpecKind};
use tribunal_checker::verdict::Decision;
use tribunal_tiers::cases;

/// A configuration as the program gets it, and as the simulation does.
struct System {
    arguments: String,
    quorums: Quorums,
}

fn voting(votes: &[u32], r: u32, w: u32) -> System {
    let sum = |set: Set| (0..votes.len()).map(|i| votes[i] * (set >> i & 1)).sum::<u32>();
    let list = Vec::from_iter(votes.iter().map(u32::to_string)).join(",");

    System {
        arguments: format!("--votes {list} -r {r} -w {w}"),
        quorums: Quorums::new(votes.len(), |set| sum(set) >= r, |set| sum(set) >= w),
    }
}

fn random_voting(random: &mut fastrand::Rng) -> System {
    let mut votes = Vec::from_iter((0..random.usize(2..=5)).map(|_| random.u32(0..=3)));
    votes[0] += 1;

    let total = votes.iter().sum();
    voting(&votes, random.u32(1..=total), random.u32(1..=total))
}

/// Sums of products, of which some may contain others.
fn random_expressions(random: &mut fastrand::Rng) -> System {
    const N: usize = 4;
    let [reads, writes] =
        [(); 2].map(|()| Vec::from_iter((0..random.usize(1..=3)).map(|_| random.u32(1..1 << N))));

    let product = |set: &Set| {
        Vec::from_iter((0..N).filter(|i| set & 1 << i != 0).map(|i| format!("n{}", i + 1))).join("*")
    };
    let sum = |sets: &[Set]| Vec::from_iter(sets.iter().map(product)).join("+");

    System {
        arguments: format!("-n {N} --reads {} --writes {}", sum(&reads), sum(&writes)),
        quorums: Quorums::new(N, |set| has_one(set, &reads), |set| has_one(set, &writes)),
    }
}

fn has_one(set: Set, lines: &[Set]) -> bool {
    lines.iter().any(|line| line & !set == 0)
}

fn meets_all(set: Set, lines: &[Set]) -> bool {
    lines.iter().all(|line| line & set != 0)
}

fn grids((height, width): (usize, usize)) -> [System; 3] {
    let rows = Vec::from_iter((0..height).map(|row| ((1 << width) - 1) << (row * width)));
    let columns: Vec<Set> =
        (0..width).map(|column| (0..height).map(|row| 1 << (row * width + column)).sum()).collect();

    let system = |shape: &str, reads: &dyn Fn(Set) -> bool, writes: &dyn Fn(Set) -> bool| System {
        arguments: format!("--shape {shape}:{height}x{width}"),
        quorums: Quorums::new(height * width, reads, writes),
    };
    let cross = |set| has_one(set, &rows) && has_one(set, &columns);
    let cover = |set| meets_all(set, &columns);

    [
        system("grid", &|set| has_one(set, &rows), &|set| meets_all(set, &rows)),
        system("maekawa-grid", &cross, &cross),
        system("cheung-grid", &cover, &|set| cover(set) && has_one(set, &columns)),
    ]
}

fn program(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tribunal"));
    command.args(arguments.split(' '));
    command
}

fn violates(register: &Register<'_>, calls: &Calls, model: Model) -> bool {
    match tribunal::testing::check(&register.history(calls), &SpecKind::Register, model, &Limits::default())
        .unwrap()
    {
        Decision::Consistent(_) => false,
        Decision::Violated(_) => true,
        other => panic!("{other:?}"),
    }
}

/// Compares each guarantee in the report of a system with the runs of some programs.
fn compare<'a>(system: &'a System, programs: &[&str], runs: impl Fn(&Register<'a>) -> BTreeSet<Calls>) {
    let System { arguments, quorums } = system;
    let output = program(&format!("quorum --format json {arguments}")).output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));

    let guarantees = report["guarantees"].as_array().unwrap();
    assert_eq!(guarantees.len(), 4, "{arguments}");
    for guarantee in guarantees.iter().filter(|guarantee| guarantee["holds"] == false) {
        assert_possible(quorums, report["replicas"].as_array().unwrap(), guarantee);
        assert_violated(guarantee);
    }

    for versions in [Versions::Clock, Versions::ReadQuorum] {
        for write_back in [false, true] {
            let mut unbroken =
                Vec::from_iter(guarantees.iter().filter(|own| own["write_back"] == write_back));

            for program in programs {
                let register = Register::new(quorums, versions, write_back, program);
                let runs = if unbroken.is_empty() { break } else { runs(&register) };

                unbroken.retain(|guarantee| {
                    let model = guarantee["model"].as_str().unwrap().parse().unwrap();
                    let run = runs.iter().find(|calls| violates(&register, calls, model));

                    assert!(
                        run.is_none() || guarantee["holds"] == false,
                        "{guarantee}: {register:?}: {run:?}"
                    );
                    run.is_none()
                });
            }

            for guarantee in unbroken {
                assert_eq!(
                    guarantee["holds"], true,
                    "{arguments}, {versions:?}: no run violates {guarantee}"
                );
            }
        }
    }
}

/// The replicas of a counterexample are quorums, and they would give its results.
fn assert_possible(quorums: &Quorums, replicas: &[Value], guarantee: &Value) {
    let set = |names: &Value| -> Set {
        let names = names.as_array().into_iter().flatten();
        names.map(|name| 1 << replicas.iter().position(|replica| replica == name).unwrap()).sum()
    };

    let (write, reads) = guarantee["counterexample"].as_array().unwrap().split_first().unwrap();
    assert!(quorums.has_write_quorum(set(&write["replicas"])), "{guarantee}");
    let mut stored = set(&write["replicas"]) & !set(&write["reached_late"]);

    for read in reads {
        let is_write_running = write["end"].as_u64() > read["end"].as_u64();
        assert!(is_write_running || quorums.has_write_quorum(stored), "{guarantee}");
        assert!(quorums.reads.contains(&set(&read["replicas"])), "{guarantee}");

        let is_fresh = set(&read["replicas"]) & stored != 0;
        assert_eq!(read["value"] == write["value"], is_fresh, "{guarantee}");

        let written_back = set(&read["written_back_to"]);
        assert_eq!(guarantee["write_back"], quorums.has_write_quorum(written_back), "{guarantee}");
        if is_fresh {
            stored |= written_back;
        }
    }
}

/// `check` agrees with a counterexample. The guide also says that it violates causal consistency.
fn assert_violated(guarantee: &Value) {
    let lines = Vec::from_iter(guarantee["counterexample"].as_array().unwrap().iter().map(Value::to_string));

    for model in [guarantee["model"].as_str().unwrap(), "causal"] {
        program(&format!("check -m {model} -")).write_stdin(lines.join("\n")).assert().code(1);
    }
}

#[test]
#[ignore = "slow: checks many configurations"]
fn all_orders_of_messages_among_up_to_three_replicas() {
    let programs =
        &["WR", "W RR", "W R R", "W WR", "RWR W", "WW RR", "WR WR"][..cases(4_usize, 7).clamp(2, 7)];
    let sizes = (1..=3).flat_map(|n| (1..=n).flat_map(move |r| (1..=n).map(move |w| (n, r, w))));

    sizes.par_bridge().for_each(|(n, r, w)| {
        compare(&voting(&vec![1; n as usize], r, w), programs, Register::all_runs);
    });
}

#[test]
#[ignore = "slow: simulates many orders of messages"]
fn random_orders_of_messages_with_weights_expressions_and_grids() {
    let mut random = fastrand::Rng::with_seed(1);
    let mut systems = Vec::from_iter([(1, 3), (3, 1), (2, 3), (3, 3)].into_iter().flat_map(grids));

    // Quorums that meet against the inequality, and a single read quorum that a write can miss.
    systems.extend([voting(&[2, 2, 2], 3, 3), voting(&[3, 1, 1], 3, 2)]);
    for _ in 0..cases(3, 20) {
        systems.extend([random_voting(&mut random), random_expressions(&mut random)]);
    }

    systems.par_iter().for_each(|system| {
        compare(system, &["WRWRWRWR", "W RRRRRRR", "RWR WR RRW"], |register| {
            let mut random = fastrand::Rng::with_seed(2);
            (0..100).map(|_| register.random_run(&mut random)).collect()
        });
    });
}

/// A version from a majority is newer than every completed write. A read of all replicas may already have returned a newer one.
#[test]
fn versions_from_a_write_quorum_need_a_majority_and_write_back() {
    for (w, write_back, is_linearizable) in [(2, true, true), (1, true, false), (2, false, false)] {
        let quorums = voting(&[1, 1, 1], 3, w).quorums;
        let register = Register::new(&quorums, Versions::WriteQuorum, write_back, "RWR W");

        let is_violated =
            register.all_runs().iter().any(|calls| violates(&register, calls, Model::Linearizable));
        assert_eq!(is_violated, !is_linearizable, "{register:?}");
    }
}
