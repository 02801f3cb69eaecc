//! From the options of `run` to the system under test and the settings of its run.

use super::args::{LONGEST, Task};
use super::{RunArgs, adapters, faults, header, network, sql};
use std::hash::{BuildHasher, RandomState};
use std::net::{TcpStream, ToSocketAddrs};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tribunal_checker::model::{Guarantees, Model};
use tribunal_drivers::sql::{Database, Dialect, Forms};
use tribunal_drivers::{Address, Driver, Options};
use tribunal_runner::faults::{Commands, Relay, Server};
use tribunal_runner::run::{Settings, System};
use tribunal_runner::{Codec, Environment, Folder, Network, Node, Secrets, Workload};

/// The default duration, and what each kind of fault adds to it.
const DURATION: Duration = Duration::from_secs(5);

/// Half as long again as the default timeout, so that most pauses give unknown outcomes.
const FAULT_INTERVAL: Duration = Duration::from_millis(1_500);

/// How long adapters and replicas may take to become ready, and how long with servers that the run starts.
const START_TIME: Duration = Duration::from_secs(20);
const SERVER_START_TIME: Duration = Duration::from_secs(60);

/// Twice what a replica of Redis waits before it synchronises.
const SETTLE: Duration = Duration::from_secs(10);

/// How much longer a statement of a scenario may take, because it may wait for a lock. The drivers' locks time out sooner.
const LOCK_TIME: Duration = Duration::from_secs(3);

/// How long a port may take to show that it is taken.
const KNOCK: Duration = Duration::from_secs(1);

/// A run that has not begun.
pub(super) struct Plan {
    pub(super) settings: Settings,
    /// The name of its table, or the prefix of its keys.
    pub(super) namespace: String,
    /// The forms of a workload under load.
    pub(super) forms: Forms,
    addresses: Vec<Address>,
}

impl Plan {
    /// Checks the options. It changes nothing.
    pub(super) fn of(args: &RunArgs) -> Result<Self, String> {
        args.paths().find_map(|path| crate::misplaced_url(&path.to_string_lossy())).map_or(Ok(()), Err)?;
        let addresses = args.urls.iter().chain(&args.read_url).map(|url| Address::parse(url));
        let addresses = addresses.collect::<Result<Vec<_>, _>>()?;
        let driver = driver(args, &addresses)?;
        // Scenarios set the system up as the default workload does.
        let workload = match (args.workload, driver) {
            (Some(Task::Load(workload)), _) => workload,
            (_, Some(driver)) => driver.workloads[0],
            (_, None) if args.dialect.is_some() => Workload::ListAppend,
            (_, None) => Workload::Register,
        };
        driver.map_or(Ok(()), |driver| check_support(args, driver, workload))?;
        sql::check(args, driver, workload)?;
        check_workload(args, workload)?;

        let mut settings = settings(args, workload, &addresses)?;
        network::check(args, &addresses)?;
        settings.header = header::of(args, &settings, &addresses);
        let forms =
            Forms::new(workload, &args.chosen_forms().filter(|_| !args.runs_scenarios()).unwrap_or_default());
        // Two runs with one seed must not share their keys.
        Ok(Self { settings, namespace: format!("tribunal_{:010x}", random() >> 24), forms, addresses })
    }

    /// The files that the system under test is known to use.
    pub(super) fn files(&self, args: &RunArgs) -> Vec<PathBuf> {
        self.addresses
            .iter()
            .filter_map(Address::file)
            .chain(adapters::files(args))
            .chain(args.replay.clone())
            .collect()
    }

    /// Creates the network, the folders and the relays. No process is started yet.
    pub(super) fn system(&self, args: &RunArgs) -> Result<System, String> {
        let network = network::create(args, &self.addresses)?;
        // In a new network every port is free.
        if network.is_none() {
            self.check_ports(args)?;
        }
        let place = |server| network.as_ref().map(|network| network.place(server));

        // Adapters and commands share the folder of the first server.
        let has_programs = !args.adapter.is_empty() || args.setup.is_some() || args.teardown.is_some();
        let folder = |number| Folder::create(&format!("{}_{number}", self.namespace), args.keep);
        let folders =
            (1..=args.start.len().max(has_programs.into())).map(folder).collect::<Result<Vec<_>, _>>();
        let mut folders =
            folders.map_err(|error| format!("cannot create a folder among the temporary files: {error}"))?;
        faults::mount(args, &mut folders)?;

        let environment = |index: usize| Environment {
            folder: folders.get(index).map(|folder| folder.path().into()),
            prefix: Some(if args.adapter.is_empty() {
                self.namespace.clone()
            } else {
                format!("{}_", self.namespace)
            }),
            isolation: args.isolation.map(|level| level.name().into()),
            node: args.node.get(index).cloned(),
            client: None,
            place: place(None),
        };

        let mut system = System {
            setup: args.setup.clone(),
            teardown: args.teardown.clone(),
            environment: environment(0),
            ..System::default()
        };
        system.targets.adapters = adapters::of(args, &self.settings, &environment(0));
        for adapter in system.targets.adapters.iter().map(Arc::clone) {
            system.nodes.push(match args.dialect {
                Some(dialect) => Arc::new(Database::behind(adapter, dialect, self.options(args))),
                None => adapter as Arc<dyn Node>,
            });
        }
        system.targets.network.clone_from(&network);
        self.add_drivers(args, &mut system)?;

        for (index, command) in args.start.iter().enumerate() {
            let number = if args.start.len() > 1 { format!(" number {}", index + 1) } else { String::new() };
            let name = format!("the server of --start{number}");
            let secrets = self.settings.secrets.clone();
            let environment = Environment { place: place(Some(index)), ..environment(index) };
            system.targets.servers.push(Server::new(command.clone(), name, environment, secrets));
        }
        let commands = args.fault_command.clone().zip(args.heal_command.clone());
        system.targets.commands = commands.map(|(fault, heal)| Commands::new(fault, heal, environment(0)));
        system.targets.max_damaged = faults::max_damaged(args);
        system.targets.folders = folders;
        Ok(system)
    }

    /// The store of scenarios.
    pub(super) fn database(&self, args: &RunArgs, system: &System) -> Result<Database, String> {
        let options = self.options(args);
        let database = match system.targets.adapters.first().zip(args.dialect) {
            Some((adapter, dialect)) => Some(Database::behind(Arc::clone(adapter), dialect, options)),
            None => self.addresses.first().and_then(|address| Database::at(address.clone(), options)),
        };
        database.ok_or_else(|| "the store takes no SQL".into())
    }

    /// The dialect of that store.
    pub(super) fn dialect(&self, args: &RunArgs) -> Result<&'static Dialect, String> {
        let of_driver = self.addresses.first().and_then(|address| address.driver().dialect());
        args.dialect.or(of_driver).ok_or_else(|| "the store takes no SQL".into())
    }

    fn options(&self, args: &RunArgs) -> Options {
        Options {
            namespace: self.namespace.clone(),
            isolation: args.isolation,
            init: args.init_sql.clone(),
            workload: self.settings.workload,
            forms: self.forms.clone(),
            codec: Codec { size: args.value_size },
            timeout: self.settings.timeout,
            secrets: self.settings.secrets.clone(),
            damages_files: args.fault.iter().any(|fault| fault.damages_files()),
        }
    }

    fn add_drivers(&self, args: &RunArgs, system: &mut System) -> Result<(), String> {
        for (index, mut address) in self.addresses.iter().cloned().enumerate() {
            // Drivers stay in the host's network, so a relay carries their connections into a private one.
            let network = system.targets.network.clone();
            if network.is_some() || self.settings.faults.iter().any(|fault| fault.needs_relay()) {
                let relay = relay(&address, network)?;
                address = address.through(relay.address());
                system.targets.relays.push(relay);
            }
            let nodes = if index < args.urls.len() { &mut system.nodes } else { &mut system.replicas };
            nodes.push(address.node(self.options(args)));
        }
        Ok(())
    }

    /// Each server of the run needs a port that is free. Otherwise the clients would test whoever has it.
    fn check_ports(&self, args: &RunArgs) -> Result<(), String> {
        if args.start.is_empty() {
            return Ok(());
        }
        let of_nodes = args.node.iter().filter_map(|node| adapters::endpoint(node));
        let mut endpoints: Vec<_> =
            self.addresses.iter().filter_map(Address::endpoint).chain(of_nodes).collect();
        endpoints.sort();
        endpoints.dedup();

        let is_taken = |endpoint: &&(String, u16)| {
            let mut addresses = endpoint.to_socket_addrs().into_iter().flatten();
            addresses.any(|address| TcpStream::connect_timeout(&address, KNOCK).is_ok())
        };
        let taken: Vec<_> = endpoints.iter().filter(is_taken).collect();
        match taken.first() {
            Some((host, port)) if endpoints.len() - taken.len() < args.start.len() => Err(format!(
                "{host}:{port} is in use before --start has run, so another server would be tested; end it, or choose another \
                 port. If it is a proxy for the server, give it a --start too"
            )),
            _ => Ok(()),
        }
    }
}

fn random() -> u64 {
    RandomState::new().hash_one(())
}

/// The driver of all URLs, or `None` for an adapter.
fn driver(args: &RunArgs, addresses: &[Address]) -> Result<Option<&'static Driver>, String> {
    let options_of_drivers = [
        ("URL", !args.urls.is_empty()),
        ("--read-url", !args.read_url.is_empty()),
        ("--init-sql", !args.init_sql.is_empty() && args.dialect.is_none()),
        ("cut, delay or partition", args.fault.iter().any(|fault| fault.needs_relay())),
    ];
    if !args.adapter.is_empty() {
        return match options_of_drivers.iter().find(|(_, is_given)| *is_given) {
            Some((option, _)) => {
                Err(format!("an adapter makes its own connections, so it takes no {option}"))
            }
            None => Ok(None),
        };
    }

    if !args.node.is_empty() || args.adapter_mode.is_some() {
        return Err(
            "--node and --adapter need an adapter program after `--`; a driver's nodes are its URLs".into()
        );
    }

    let first = addresses.first().filter(|_| !args.urls.is_empty());
    let first =
        first.ok_or("name a store, as in `tribunal run sqlite:test.db`, or an adapter program after `--`")?;
    match addresses.iter().find(|other| other.driver().name != first.driver().name) {
        Some(other) => Err(format!("{first} and {other} are not nodes of one system")),
        None => Ok(Some(first.driver())),
    }
}

fn check_support(args: &RunArgs, driver: &Driver, workload: Workload) -> Result<(), String> {
    let store = driver.name;
    if !driver.workloads.contains(&workload) {
        let names: Vec<&str> = driver.workloads.iter().map(|workload| workload.name()).collect();
        return Err(format!("{store} has no workload {}; it has {}", workload.name(), names.join(", ")));
    }
    if let Some(isolation) = args.isolation.filter(|isolation| !driver.isolations.contains(isolation)) {
        let names: Vec<&str> = driver.isolations.iter().map(|isolation| isolation.name()).collect();
        let known = if names.is_empty() { "none".into() } else { names.join(", ") };
        return Err(format!("{store} has no isolation level {}; it has {known}", isolation.name()));
    }
    if !driver.has_sql() && !args.init_sql.is_empty() {
        return Err(format!("{store} takes no --init-sql"));
    }
    Ok(())
}

fn check_workload(args: &RunArgs, workload: Workload) -> Result<(), String> {
    if args.many_banks && workload != Workload::Bank {
        return Err("--many-banks needs the workload bank".into());
    }
    if args.deletes && !workload.can_delete() {
        return Err("--deletes needs the workload register, conditional-write or watch".into());
    }
    if workload == Workload::Watch && !args.adapter.is_empty() {
        return Err("the workload watch needs a URL of etcd; adapters do not have it".into());
    }
    if workload == Workload::Log && args.dialect.is_some() {
        return Err("--adapter sql has no workload log".into());
    }
    if let Some(model) =
        args.models.iter().find(|&&model| workload.has_positions() && model != Model::Linearizable)
    {
        return Err(format!("the workload {} has only the model linearizable, not {model}", workload.name()));
    }
    if args.value_size.is_some() && !workload.has_opaque_values() {
        return Err(format!(
            "the workload {} computes with its values, so it takes no --value-size",
            workload.name()
        ));
    }
    Ok(())
}

fn relay(address: &Address, network: Option<Network>) -> Result<Relay, String> {
    let endpoint = address.endpoint();
    let (host, port) =
        endpoint.ok_or_else(|| format!("network faults need a URL with a host; {address} has none"))?;
    Relay::start(host, port, network).map_err(|error| format!("cannot start a relay: {error}"))
}

fn settings(args: &RunArgs, workload: Workload, addresses: &[Address]) -> Result<Settings, String> {
    let faults = faults::chosen(args)?;
    let kinds = faults.len() as u32;
    let duration =
        args.duration.unwrap_or(if args.scenarios.is_some() { LONGEST } else { DURATION * (1 + kinds) });
    // A fault and the time before it take at most three intervals, and each kind must get its turn.
    let fault_interval = args.fault_interval.unwrap_or(FAULT_INTERVAL.min(duration / (3 * kinds + 1)));
    // JavaScript reads numbers of up to 53 bits exactly.
    let seed = args.seed.unwrap_or_else(|| random() >> 32);

    let mut secrets = Secrets::default();
    addresses.iter().for_each(|address| address.add_secrets(&mut secrets));
    args.node.iter().for_each(|node| adapters::add_secrets(node, &mut secrets));

    let start_timeout = if args.start.is_empty() { START_TIME } else { SERVER_START_TIME };
    let must_converge = args.models.is_empty() || args.models.contains(&Model::Eventual);
    // Under these models a client need not even see its own writes.
    let allows_lag = |model: &Model| match model {
        Model::Session(set) => !set.contains(Guarantees::READ_YOUR_WRITES),
        _ => *model == Model::Eventual || model.is_stale_view(),
    };
    let may_lag = !args.models.is_empty() && args.models.iter().all(allows_lag);

    Ok(Settings {
        workload,
        clients: args.clients.into(),
        keys: args.keys.map(usize::from),
        deletes: args.deletes,
        has_many_banks: args.many_banks || args.adapter.is_empty() || args.dialect.is_some(),
        duration,
        rate: args.rate,
        seed,
        timeout: args.op_timeout + if args.runs_scenarios() { LOCK_TIME } else { Duration::ZERO },
        start_timeout: args.start_timeout.unwrap_or(start_timeout),
        may_be_starting: args.start_timeout.is_some(),
        settle: must_converge.then(|| args.settle.unwrap_or(SETTLE)),
        faults,
        overlaps: args.overlap,
        fault_interval,
        // The drivers and their SQL are tested, so their wrong results are the store's, and the check explains them.
        warms_up: !args.adapter.is_empty() && args.dialect.is_none() && !args.skip_warm_up && !may_lag,
        keeps_data: args.keep,
        header: serde_json::Value::Null,
        secrets,
    })
}
