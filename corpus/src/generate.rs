//! Generated histories. By construction, each is valid or contains a real violation.
//!
//! The generator simulates closed-loop clients, each doing one operation after the other. They work on an object whose operations
//! take effect at one moment between call and return (any data type; strict, linearizable, sequential), or on replicas that
//! receive each other's writes late (registers; the weaker models). The simulation is recorded as it ran, so it is its own
//! witness. A [`Violation`] is planted afterwards by changing the recorded results of a few operations. A comment on each
//! planting function explains why no order can explain the result.
//!
//! The time of an event (a call or a return) is its place among all events, so that no two are the same.
//!
//! # Determinism
//! The same [`Generate`] gives the same history, on every machine and in every version. This crate has its own generator of
//! random numbers, all its arithmetic is on integers, and a test pins the output.
//!
//! # Examples
//! ```
//! use tribunal_checker::spec::SpecKind;
//! use tribunal_corpus::{Generate, Violation, generate};
//!
//! let valid = Generate { operations: 200, processes: 8, ..Generate::new(SpecKind::Queue) };
//! assert_eq!(generate(&valid)?.history.len(), 200);
//! let planted = generate(&Generate { violation: Some(Violation::SwappedRemovals), ..valid })?;
//! assert_eq!(planted.planted.len(), 2, "the two removals");
//! # Ok::<(), tribunal_corpus::GenerateError>(())
//! ```

mod clients;
mod crashes;
mod draft;
mod error;
mod fit;
mod object;
mod own;
mod plans;
mod plant;
mod random;
mod violation;

pub use error::GenerateError;
pub use own::generate_own;
pub use violation::Violation;

use object::Replicas;
use random::Random;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_checker::model::Model;
use tribunal_checker::spec::named::Definition;
use tribunal_checker::spec::{Scope, SpecKind};

/// What to generate; [`Generate::new`] gives the defaults.
///
/// Shares are between 0 and 1.
#[derive(Clone, PartialEq, Debug)]
pub struct Generate {
    /// The data type.
    pub spec: SpecKind,
    /// The model that the history satisfies by construction. It satisfies stronger models only by chance. The model is strict,
    /// linearizable or sequential, or for registers any other model. For a subset of the client-centric guarantees, the history
    /// satisfies all four.
    pub model: Model,
    /// How many operations.
    pub operations: usize,
    /// How many clients run at a time. A client whose operation has an unknown outcome continues as a new process.
    pub processes: usize,
    /// How many keys (or locks) the operations are spread over.
    pub keys: usize,
    /// The values that are written, inserted or added.
    pub values: Values,
    /// The share of its time that a client spends inside operations. At 1 it calls as soon as the last call has returned, so
    /// every operation overlaps about as many others as there are clients.
    pub busy: f64,
    /// The share of operations whose outcome is unknown (`info`); about half of them took effect. Under weak, release and entry
    /// consistency these are only reads and writes, and a client that holds a lock keeps its process.
    pub info: f64,
    /// The share of operations that failed, without effect.
    pub fail: f64,
    /// The share of operations that only read: `read`, `contains`.
    pub reads: f64,
    /// The share of `cas` among the operations of a register that do not only read.
    pub cas: f64,
    /// Whether a `cas` that did not find its expected value is recorded as an `ok` operation that reports the mismatch, and not
    /// as a failed operation.
    pub mismatches: bool,
    /// The share of `put` among the operations of an append-list that do not only read. At 0, clients move to a new key when a
    /// list has grown long.
    pub puts: f64,
    /// How many permits each semaphore has.
    pub permits: u32,
    /// Whether times are recorded. Without them, the history suits only models of program order.
    pub timed: bool,
    /// A violation of the model to plant.
    pub violation: Option<Violation>,
    /// Where to plant it: after this share of the operations, or as near as it can be.
    pub at: f64,
    /// Other seeds give other histories.
    pub seed: u64,
}

/// What values are written, inserted or added.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Values {
    /// Each value once.
    Unique,
    /// The integers from 1 to this, again and again. For a set, these are its elements.
    Few(u32),
}

/// A generated history.
#[derive(Clone, Debug)]
pub struct Generated {
    /// The history.
    pub history: History,
    /// The operations that the planted violation is made of, in the order that its documentation names them; empty
    /// without a violation.
    pub planted: Vec<OpId>,
}

impl Generate {
    /// A valid, linearizable, timed history of 1,000 operations of five busy clients on one key, half of them reads, every
    /// value unique, every outcome known.
    #[must_use]
    pub fn new(spec: SpecKind) -> Self {
        Self {
            spec,
            model: Model::Linearizable,
            operations: 1_000,
            processes: 5,
            keys: 1,
            values: Values::Unique,
            busy: 0.97,
            info: 0.0,
            fail: 0.0,
            reads: 0.5,
            cas: 0.0,
            mismatches: false,
            puts: 0.0,
            permits: 3,
            timed: true,
            violation: None,
            at: 0.9,
            seed: 1,
        }
    }

    /// Rejects options that cannot be generated.
    fn check(&self) -> Result<(), GenerateError> {
        let shares = [
            ("busy", self.busy),
            ("info", self.info),
            ("fail", self.fail),
            ("reads", self.reads),
            ("cas", self.cas),
            ("puts", self.puts),
            ("at", self.at),
        ];
        for (name, share) in shares {
            if !(0.0..=1.0).contains(&share) {
                return Err(GenerateError::NotAShare { name, share });
            }
        }
        if self.info + self.fail > 1.0 {
            return Err(GenerateError::NotAShare {
                name: "info and fail together",
                share: self.info + self.fail,
            });
        }
        let numbers = [
            ("processes", self.processes as u64, 1, 1 << 20),
            ("keys", self.keys as u64, 1, 1 << 20),
            ("operations", self.operations as u64, 0, 1 << 30),
            ("permits", self.permits.into(), 1, 1 << 20),
            ("values", if let Values::Few(few) = self.values { few.into() } else { 1 }, 1, 1 << 30),
        ];
        for (name, number, least, most) in numbers {
            if !(least..=most).contains(&number) {
                return Err(GenerateError::OutOfRange { name, number, least, most });
            }
        }
        self.check_model()?;
        self.violation.map_or(Ok(()), |violation| violation.fits(self))
    }

    /// Rejects models for which no history can be generated.
    fn check_model(&self) -> Result<(), GenerateError> {
        let (model, spec) = (self.model, self.spec);
        let waits = spec.definition().is_some_and(Definition::waits);
        if waits && !self.timed {
            return Err(GenerateError::Untimed { spec });
        }
        let satisfied = match model {
            // A client that waits for a lock gets it later than at its call.
            Model::Strict => spec.scope() != Scope::Lock && !waits,
            Model::Linearizable | Model::Sequential => true,
            model => spec == SpecKind::Register && Replicas::satisfy(model),
        };
        if !satisfied {
            return Err(GenerateError::NoGenerator { model, spec });
        }
        let certain = model == Model::Eventual;
        for (name, share, offered) in [("cas", self.cas, model.is_one_view()), ("info", self.info, !certain)]
        {
            if share > 0.0 && !offered {
                return Err(GenerateError::NotOffered { name, model });
            }
        }
        let copies = (self.processes as u64).pow(2) * self.keys as u64;
        if !model.is_one_view() && copies > 1 << 28 {
            let (name, least, most) = ("processes², times keys,", 1, 1 << 28);
            return Err(GenerateError::OutOfRange { name, number: copies, least, most });
        }
        Ok(())
    }
}

/// Generates a history.
///
/// # Errors
/// If the options contradict each other, no generator knows the model for the data type, or the simulated history has
/// no place where the violation can be planted.
///
/// # Complexity
/// O(n log p) for `n` operations of `p` clients, and about 90 bytes per operation while it works.
pub fn generate(options: &Generate) -> Result<Generated, GenerateError> {
    let mut random = Random::new(options.seed);
    if let Model::Isolation(level) = options.model {
        return transactions(options, level, &mut random);
    }
    options.check()?;
    let mut draft = clients::simulate(options, &mut random);
    if options.model == Model::Sequential {
        draft.skew(&mut random);
    }
    let planted = match options.violation {
        Some(violation) => plant::plant(violation, options, &mut draft)?,
        None => Vec::new(),
    };
    Ok(Generated { history: draft.finish(options)?, planted })
}

/// Generates a history of a system that crashes `crashes` times, and loses its latest changes each time. The history is
/// buffered-durable linearizable, and usually nothing stronger. If a violation is planted, nothing is lost, and no crash comes
/// between the operations of the violation. Locks lose nothing either.
///
/// # Errors
/// As [`generate`] for linearizable histories.
///
/// # Complexity
/// As [`generate`], plus a copy of the objects' state for each crash.
pub fn generate_losing(options: &Generate, crashes: u32) -> Result<Generated, GenerateError> {
    if options.violation.is_some() || options.model != Model::Linearizable {
        let Generated { history, planted } = generate(options)?;
        let times = crashes::between(&history, &planted, crashes);
        return Ok(Generated { history: history.crashed_at(&times), planted });
    }
    options.check()?;
    let (draft, times) = clients::simulate_losing(options, crashes, &mut Random::new(options.seed));
    Ok(Generated { history: draft.finish(options)?.crashed_at(&times), planted: Vec::new() })
}

/// Transactions on registers or on lists. A history that satisfies the strongest levels satisfies all levels.
fn transactions(options: &Generate, level: Level, random: &mut Random) -> Result<Generated, GenerateError> {
    // For transactions, this means that two of them replace the same version.
    let violation = options.violation.map(|violation| match violation {
        Violation::LostUpdate => Violation::ReplacedTwice,
        other => other,
    });
    let options = &Generate { violation, ..options.clone() };
    let (model, spec) = (options.model, options.spec);
    if !matches!(spec, SpecKind::MultiRegister | SpecKind::AppendList) {
        return Err(GenerateError::NoGenerator { model, spec });
    }
    let timed = level.strength() == Strength::RealTime;
    let stronger = if timed { Model::Linearizable } else { Model::Sequential };
    let anomaly = options.violation.and_then(Violation::anomaly);
    let strongest = level.isolation() == Isolation::Serializable && level.strength() != Strength::Free;
    match (options.violation, anomaly) {
        (Some(violation), Some(_)) if !violation.refutes(level) => {
            return Err(GenerateError::NotOf { violation, model, spec });
        }
        (Some(violation), None) if !strongest || spec != SpecKind::MultiRegister => {
            return Err(GenerateError::NotOf { violation, model, spec });
        }
        _ => {}
    }
    let base = Generate { model: stronger, spec: SpecKind::MultiRegister, ..options.clone() };
    Generate { violation: options.violation.filter(|_| anomaly.is_none()), ..base.clone() }.check()?;
    let mut draft = clients::simulate(options, random);
    if stronger == Model::Sequential {
        draft.skew(random);
    }
    let planted = match options.violation {
        Some(violation) => plant::plant(violation, &base, &mut draft)?,
        None => Vec::new(),
    };
    Ok(Generated { history: draft.finish(options)?, planted })
}

#[cfg(test)]
mod tests;
