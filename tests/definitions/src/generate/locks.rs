//! Clients of a lock service and of a release-consistent memory, with every feature of a `mutex`.

use super::Random;
use serde_json::{Value, json};

const KEYS: [&str; 2] = ["x", "y"];

/// The features of a run.
#[derive(Clone, Copy, Debug)]
pub struct Locking {
    /// How many operations it has.
    pub length: i64,
    /// How many processes make them.
    pub processes: usize,
    /// One or two keys, each with its lock.
    pub keys: usize,
    /// How many results in a thousand are made up. With none, the run is release and entry consistent.
    pub lies: i64,
    /// How many reads in a thousand return any earlier value.
    pub stale: i64,
    /// How many calls on locks in a thousand time out.
    pub timeouts: i64,
    /// The ticks in a unit of its clock, or `None` without times.
    pub unit: Option<i64>,
    /// A lock that is held is refused. Otherwise the client waits.
    pub refusals: bool,
    /// A call that succeeds says so.
    pub answers: bool,
    /// Holds have leases.
    pub leases: bool,
    /// Acquires return fences.
    pub fences: bool,
    /// Some holds are shared.
    pub shared: bool,
    /// Processes crash.
    pub crashes: bool,
    /// Values are written more than once.
    pub repeats: bool,
}

impl Locking {
    /// Any mix of features, without a lie or a stale read.
    #[must_use]
    pub fn any(random: &mut Random, length: i64) -> Self {
        let unit = random.one(&[None, Some(1), Some(1), Some(1), Some(8)]);
        Self {
            length,
            processes: random.one(&[2, 2, 3]),
            keys: random.one(&[1, 1, 2]),
            lies: 0,
            stale: 0,
            timeouts: random.one(&[0, 0, 100, 300]),
            unit,
            refusals: random.chance(50),
            answers: random.chance(40),
            leases: random.chance(50) && unit.is_some(),
            fences: random.chance(40),
            shared: random.chance(30),
            crashes: random.chance(30),
            repeats: random.chance(25),
        }
    }
}

/// For each key, the number of the last write that is known. The initial value has 0.
type View = [i64; 2];

#[derive(Clone, Copy)]
struct Hold {
    process: usize,
    is_shared: bool,
    /// The service may end it from this time.
    until: Option<i64>,
}

#[derive(Default)]
struct Lock {
    holds: Vec<Hold>,
    /// The processes whose last hold it has ended.
    late: Vec<usize>,
    fence: i64,
    view: View,
}

#[derive(Clone, Copy, Default)]
struct Client {
    /// The lock that it believes it holds.
    lock: Option<usize>,
    has_accessed: bool,
    view: View,
    /// The end of its last operation.
    free: i64,
}

/// A call on its way to a lock.
#[derive(Clone, Copy)]
enum Request {
    Acquire(Hold),
    Release(usize, View),
}

struct Service<'a> {
    random: &'a mut Random,
    shape: Locking,
    clock: i64,
    locks: [Lock; 2],
    clients: Vec<Client>,
    delayed: Vec<(usize, Request)>,
    writes: View,
}

/// The lines of a run.
#[must_use]
pub fn locked(random: &mut Random, shape: Locking) -> String {
    let mut service = Service {
        random,
        shape,
        clock: 1,
        locks: Default::default(),
        clients: vec![Client::default(); shape.processes],
        delayed: Vec::new(),
        writes: View::default(),
    };
    let mut lines = Vec::new();
    while (lines.len() as i64) < shape.length {
        lines.extend(service.step());
    }

    for line in &mut lines {
        for name in ["start", "end", "until", "time"] {
            match (line[name].as_i64(), shape.unit) {
                (Some(time), Some(unit)) => line[name] = json!(time / unit),
                _ => _ = line.as_object_mut().expect("a line").remove(name),
            }
        }
    }
    let header = json!({ "tribunal": 1, "spec": "register" });
    [header].iter().chain(&lines).map(|line| format!("{line}\n")).collect()
}

impl Lock {
    /// Whether the request is granted.
    fn serve(&mut self, request: Request) -> bool {
        match request {
            Request::Acquire(new) => {
                let admits = |old: &Hold| old.process != new.process && old.is_shared && new.is_shared;
                let is_free = self.holds.iter().all(admits);
                if is_free {
                    // Readers that hold the lock together have one fence.
                    self.fence += i64::from(self.holds.is_empty());
                    self.holds.push(new);
                    self.late.retain(|&process| process != new.process);
                }
                is_free
            }
            Request::Release(process, view) => {
                let is_held = self.holds.iter().any(|hold| hold.process == process);
                if is_held {
                    self.holds.retain(|hold| hold.process != process);
                    merge(&mut self.view, view);
                }
                is_held
            }
        }
    }
}

impl Service<'_> {
    /// The next line, unless the process that was drawn has to wait.
    fn step(&mut self) -> Option<Value> {
        self.clock += 1 + self.random.below(3);
        self.work_in_background();

        let process = self.random.below(self.shape.processes as i64) as usize;
        let client = self.clients[process];
        let start = (self.clock - self.random.below(5)).max(client.free + 1);
        self.clock = self.clock.max(start);
        if self.shape.crashes && client.lock.is_some() && self.random.chance(20) {
            return Some(self.crash(process));
        }

        let key = client.lock.unwrap_or_else(|| self.random.below(self.shape.keys as i64) as usize);
        let mut line = match client.lock {
            _ if self.is_one_of(self.shape.lies) => self.any_call(process, key)?,
            Some(_) if !client.has_accessed && self.random.chance(75) => self.access(process, key),
            Some(_) => self.release(process, key),
            None if self.random.chance(5) => self.access(process, key),
            None if self.shape.timeouts > 0 && self.random.chance(15) => self.release(process, key),
            None => self.acquire(process, key)?,
        };

        let end = self.clock + self.random.below(5);
        self.clients[process].free = end;
        line["process"] = json!(process);
        line["start"] = json!(start);
        if line["outcome"] != "info" {
            line["end"] = json!(end);
        }
        Some(line)
    }

    /// Leases end, and delayed calls arrive.
    fn work_in_background(&mut self) {
        for lock in &mut self.locks {
            let has_run_out = |hold: &Hold| hold.until.is_some_and(|until| until <= self.clock);
            if let Some(at) = lock.holds.iter().position(has_run_out).filter(|_| self.random.chance(50)) {
                lock.late.push(lock.holds.remove(at).process);
            }
        }
        if !self.delayed.is_empty() && self.random.chance(30) {
            let (key, request) = self.delayed.remove(0);
            self.locks[key].serve(request);
        }
    }

    fn crash(&mut self, process: usize) -> Value {
        let is_of_all = self.random.chance(25);
        let last_end = self.clients.iter().map(|client| client.free).max().unwrap_or(0);
        self.clock = self.clock.max(last_end + 1);

        let is_hit = |other: usize| is_of_all || other == process;
        for hold in self.locks.iter_mut().flat_map(|lock| &mut lock.holds).filter(|hold| is_hit(hold.process))
        {
            // Without times, only a hold that its process knows of is certainly open at the crash.
            if self.shape.unit.is_some() || self.shape.timeouts == 0 {
                hold.until = Some(self.clock);
            }
        }
        for (_, client) in self.clients.iter_mut().enumerate().filter(|(other, _)| is_hit(*other)) {
            (client.lock, client.free) = (None, self.clock);
        }

        let mut line = json!({ "event": "crash", "time": self.clock });
        if !is_of_all {
            line["process"] = json!(process);
        }
        line
    }

    fn access(&mut self, process: usize, key: usize) -> Value {
        let is_stale = self.is_one_of(self.shape.stale);
        let client = &mut self.clients[process];
        client.has_accessed = true;

        let is_write = self.writes[key] == 0 || self.random.chance(35);
        if is_write {
            self.writes[key] += 1;
            client.view[key] = self.writes[key];
        }
        let back = if is_stale && !is_write { 1 + self.random.below(2) } else { 0 };
        let value = match client.view[key] - back {
            ..=0 => Value::Null,
            number if self.shape.repeats => json!(1 + number % 2),
            number => json!(number),
        };
        json!({ "f": if is_write { "write" } else { "read" }, "key": KEYS[key], "value": value })
    }

    fn acquire(&mut self, process: usize, key: usize) -> Option<Value> {
        let is_shared = self.shape.shared && self.random.chance(50);
        let has_lease = self.shape.leases && self.random.chance(80);
        let until = Some(self.clock + 1 + self.random.below(16)).filter(|_| has_lease);
        let request = Request::Acquire(Hold { process, is_shared, until });

        let mut line = call("acquire", key);
        if is_shared {
            line["mode"] = json!("shared");
        }
        if let Some(until) = until {
            line["until"] = json!(until);
        }
        if self.is_one_of(self.shape.timeouts) {
            return Some(self.time_out(key, request, line));
        }

        let is_granted = self.locks[key].serve(request) != self.is_one_of(self.shape.lies);
        if !is_granted {
            line["ok"] = json!(false);
            return Some(line).filter(|_| self.shape.refusals);
        }
        if self.shape.answers {
            line["ok"] = json!(true);
        }
        if self.shape.fences {
            line["fence"] = json!(self.locks[key].fence - i64::from(self.is_one_of(self.shape.lies)));
        }
        let client = &mut self.clients[process];
        (client.lock, client.has_accessed) = (Some(key), false);
        merge(&mut client.view, self.locks[key].view);
        Some(line)
    }

    fn release(&mut self, process: usize, key: usize) -> Value {
        let mut line = call("release", key);
        let request = Request::Release(process, self.clients[process].view);
        self.clients[process].lock = None;
        if self.is_one_of(self.shape.timeouts) {
            return self.time_out(key, request, line);
        }

        let is_granted = self.locks[key].serve(request) != self.is_one_of(self.shape.lies);
        // Only some services tell a client that its lease has ended.
        if self.shape.answers || !is_granted && !self.locks[key].late.contains(&process) {
            line["ok"] = json!(is_granted);
        }
        line
    }

    /// A call that takes no notice of what its process holds.
    fn any_call(&mut self, process: usize, key: usize) -> Option<Value> {
        match self.random.below(5) {
            0 | 1 => self.acquire(process, key),
            2 => Some(self.release(process, key)),
            3 => Some(call("release", key)),
            _ => Some(json!({ "f": "sync" })),
        }
    }

    /// The request arrives now, later or never.
    fn time_out(&mut self, key: usize, request: Request, mut line: Value) -> Value {
        match self.random.below(4) {
            0 => {}
            1 => self.delayed.push((key, request)),
            _ => _ = self.locks[key].serve(request),
        }
        line["outcome"] = json!("info");
        line
    }

    fn is_one_of(&mut self, per_thousand: i64) -> bool {
        self.random.below(1000) < per_thousand
    }
}

fn call(f: &str, key: usize) -> Value {
    json!({ "f": f, "lock": format!("L{}", KEYS[key]) })
}

fn merge(view: &mut View, other: View) {
    for (own, other) in view.iter_mut().zip(other) {
        *own = other.max(*own);
    }
}
