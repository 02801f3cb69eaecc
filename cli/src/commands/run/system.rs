//! From the options of `run` to the system under test and the settings of its run.

use super::RunArgs;
use serde_json::json;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;
use tribunal_drivers::{Address, Driver, Isolation, Options};
use tribunal_runner::adapter::Adapter;
use tribunal_runner::faults::{Commands, Fault, Relay, Server};
use tribunal_runner::run::{Settings, System};
use tribunal_runner::{Secrets, Workload};

/// The default duration, and what each kind of fault adds to it.
const DURATION: Duration = Duration::from_secs(5);

/// Half as long again as the default timeout, so that most pauses give unknown outcomes.
const FAULT_INTERVAL: Duration = Duration::from_millis(1_500);

/// A run that has not begun.
pub(super) struct Plan {
    pub(super) settings: Settings,
    pub(super) system: System,
    /// The name of its table, or the prefix of its keys.
    pub(super) namespace: String,
}

impl Plan {
    pub(super) fn of(args: &RunArgs) -> Result<Self, String> {
        let addresses = args.urls.iter().chain(&args.read_url).map(|url| Address::parse(url));
        let addresses = addresses.collect::<Result<Vec<_>, _>>()?;
        let driver = driver(args, &addresses)?;
        let workload =
            args.workload.or(driver.map(|driver| driver.workloads[0])).unwrap_or(Workload::Register);
        driver.map_or(Ok(()), |driver| check_support(args, driver, workload))?;

        // Two runs with one seed must not share their keys.
        let namespace = format!("tribunal_{:010x}", random() >> 24);
        let settings = settings(args, workload, &addresses)?;
        let options =
            Options { namespace: namespace.clone(), isolation: args.isolation, init: args.init_sql.clone() };

        let mut system = System::default();
        if let [program, arguments @ ..] = &args.adapter[..] {
            let prefix = format!("{namespace}_");
            system.nodes.push(Arc::new(Adapter::new(
                program.clone(),
                arguments.to_vec(),
                prefix,
                args.op_timeout,
            )));
        }
        for (index, mut address) in addresses.into_iter().enumerate() {
            if settings.faults.iter().any(|fault| fault.needs_relay()) {
                let relay = relay(&address)?;
                address = address.through(relay.address());
                system.targets.relays.push(relay);
            }
            let nodes = if index < args.urls.len() { &mut system.nodes } else { &mut system.replicas };
            nodes.push(address.node(options.clone()));
        }

        for (index, command) in args.start.iter().enumerate() {
            let number = if args.start.len() > 1 { format!(" number {}", index + 1) } else { String::new() };
            system
                .targets
                .servers
                .push(Server::new(command.clone(), format!("the server of --start{number}")));
        }
        let commands = args.fault_command.clone().zip(args.heal_command.clone());
        system.targets.commands = commands.map(|(fault, heal)| Commands::new(fault, heal));
        Ok(Self { settings, system, namespace })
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
        ("--isolation", args.isolation.is_some()),
        ("--init-sql", !args.init_sql.is_empty()),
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
    if !driver.has_sql && !args.init_sql.is_empty() {
        return Err(format!("{store} takes no --init-sql"));
    }
    Ok(())
}

fn relay(address: &Address) -> Result<Relay, String> {
    let endpoint = address.endpoint();
    let (host, port) =
        endpoint.ok_or_else(|| format!("network faults need a URL with a host; {address} has none"))?;
    Relay::start(host, port).map_err(|error| format!("cannot start a relay: {error}"))
}

fn faults(args: &RunArgs) -> Result<Vec<Fault>, String> {
    if let Some(fault) = args.fault.iter().find(|fault| fault.needs_server() && args.start.is_empty()) {
        return Err(format!(
            "--fault {} needs --start, because only processes of the run get signals",
            fault.name()
        ));
    }
    if cfg!(not(unix)) && args.fault.iter().any(|fault| fault.needs_server()) {
        return Err("kill and pause need a Unix system; use --fault-command".into());
    }

    let named = Fault::NAMED.iter().copied().filter(|fault| args.fault.contains(fault));
    Ok(named.chain(args.fault_command.iter().map(|_| Fault::Command)).collect())
}

fn settings(args: &RunArgs, workload: Workload, addresses: &[Address]) -> Result<Settings, String> {
    let faults = faults(args)?;
    let kinds = faults.len() as u32;
    let duration = args.duration.unwrap_or(DURATION * (1 + kinds));
    // A fault and the time before it take at most three intervals, and each kind must get its turn.
    let fault_interval = args.fault_interval.unwrap_or(FAULT_INTERVAL.min(duration / (3 * kinds + 1)));
    // JavaScript reads numbers of up to 53 bits exactly.
    let seed = args.seed.unwrap_or_else(|| random() >> 32);

    let mut secrets = Secrets::default();
    addresses.iter().for_each(|address| address.add_secrets(&mut secrets));

    // Commands, statements and the arguments of an adapter may hold passwords, so the header only counts them.
    let (nodes, replicas) = addresses.split_at(args.urls.len());
    let names = |addresses: &[Address]| addresses.iter().map(Address::to_string).collect::<Vec<_>>();
    let mut header = json!({
        "version": env!("CARGO_PKG_VERSION"),
        "urls": names(nodes),
        "read_urls": names(replicas),
        "adapter": args.adapter.first().map(|program| program.to_string_lossy()),
        "workload": workload.name(),
        "isolation": args.isolation.map(Isolation::name),
        "clients": args.clients,
        "keys": args.keys,
        "rate": args.rate,
        "seed": seed,
        "duration": duration.as_secs_f64(),
        "op_timeout": args.op_timeout.as_secs_f64(),
        "faults": faults.iter().map(|fault| fault.name()).collect::<Vec<_>>(),
        "fault_interval": (kinds > 0).then_some(fault_interval.as_secs_f64()),
        "servers_started": args.start.len(),
        "init_statements": args.init_sql.len(),
    });
    if let Some(fields) = header.as_object_mut() {
        fields.retain(|_, value| !value.is_null() && *value != json!([]));
    }

    Ok(Settings {
        workload,
        clients: args.clients.into(),
        keys: args.keys.into(),
        duration,
        rate: args.rate,
        seed,
        timeout: args.op_timeout,
        faults,
        fault_interval,
        // The drivers are tested, so their wrong results are the store's, and the check explains them.
        warms_up: !args.adapter.is_empty() && !args.skip_warm_up,
        keeps_data: args.keep,
        header,
        secrets,
    })
}
