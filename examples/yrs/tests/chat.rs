//! A chat in four replicas of Yrs, which sync at random.

use tribunal::record::Calls;
use tribunal::spec::{Step, Transaction, Transactions};
use tribunal::{Check, Model, Recorder};
use yrs::updates::decoder::Decode;
use yrs::{Array, ArrayRef, Doc, ReadTxn, Transact, Update};

const REPLICAS: usize = 4;
const STEPS: u32 = 200;

/// Lists by name. Each operation is a transaction of one step.
type Lists = Transactions<&'static str, u32>;

struct Replica {
    document: Doc,
    chat: ArrayRef,
}

impl Replica {
    fn new(id: u64) -> Self {
        let document = Doc::with_client_id(id);
        Self { chat: document.get_or_insert_array("chat"), document }
    }

    fn append(&self, message: u32) {
        self.chat.push_back(&mut self.document.transact_mut(), message);
    }

    fn read(&self) -> Vec<u32> {
        self.chat.iter(&self.document.transact()).map(|message| message.cast().unwrap()).collect()
    }

    /// Gets all updates that another replica has.
    fn pull(&self, other: &Self) {
        let known = self.document.transact().state_vector();
        let news = other.document.transact().encode_state_as_update_v1(&known);
        self.document.transact_mut().apply_update(Update::decode_v1(&news).unwrap()).unwrap();
    }
}

/// Records one client for each replica. If they `roam`, some of their reads go to another replica.
fn record(seed: u64, roam: bool) -> Calls<Lists> {
    let mut random = fastrand::Rng::with_seed(seed);
    let recorder = Recorder::<Lists>::default();
    let replicas: Vec<Replica> = (1..).take(REPLICAS).map(Replica::new).collect();
    let mut clients: Vec<_> = replicas.iter().map(|_| recorder.client()).collect();

    // Each message is unique, so that a read names the appends that it saw.
    for message in 0..STEPS {
        let client = random.usize(..REPLICAS);
        let (home, other) = (&replicas[client], &replicas[random.usize(..REPLICAS)]);

        match random.u8(..3) {
            0 => home.pull(other),
            1 => {
                let call = clients[client].invoke(Transaction::new([Step::append("chat", message)]));
                home.append(message);
                call.ok(Transaction::done([Step::append("chat", message)]));
            }
            _ => {
                let replica = if roam && random.bool() { other } else { home };
                let call = clients[client].invoke(Transaction::new([Step::read("chat")]));
                call.ok(Transaction::done([Step::saw_list("chat", replica.read())]));
            }
        }
    }
    recorder.finish()
}

/// The report, if the history violates the model.
fn check(calls: &Calls<Lists>, model: &str) -> Result<(), String> {
    let model: Model = model.parse().unwrap();
    let on_one_line = |report: String| report.split_whitespace().collect::<Vec<_>>().join(" ");
    let report = Check::new(model).calls(calls, &Lists::new());
    if report.exit_code() == 0 { Ok(()) } else { Err(on_one_line(report.to_string())) }
}

#[test]
fn clients_that_stay_with_their_replica_are_causally_consistent() {
    for seed in 0..20 {
        assert_eq!(check(&record(seed, false), "causal-convergent"), Ok(()));
        assert_eq!(check(&record(seed, false), "client-centric"), Ok(()));
    }
}

#[test]
fn a_merge_puts_messages_before_those_that_were_read() {
    let report = check(&record(0, false), "causal").unwrap_err();
    assert!(report.contains("does satisfy causal-convergent"), "{report}");
}

#[test]
fn a_client_that_moves_to_a_replica_that_is_behind_loses_messages() {
    let report = check(&record(0, true), "monotonic-reads").unwrap_err();
    assert!(report.contains("P2 saw 86 in chat, but no longer saw it in a later read"), "{report}");
}
