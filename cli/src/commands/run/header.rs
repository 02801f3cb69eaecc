//! What the header of a run's history says about its options.
//!
//! Shell commands, the arguments of an adapter and strings in SQL may hold passwords that nobody has named as such. So they are left
//! out, and not searched for known ones.

use super::RunArgs;
use serde_json::{Value, json};
use tribunal_checker::history::MARKS_END;
use tribunal_drivers::{Address, Isolation, without_strings};
use tribunal_explain::text::shell_word;
use tribunal_runner::run::Settings;

/// What stands for something that is left out.
const HIDDEN: &str = "'...'";

/// The field `run`.
pub(super) fn of(args: &RunArgs, settings: &Settings, addresses: &[Address]) -> Value {
    let (nodes, replicas) = addresses.split_at(args.urls.len());
    let names = |addresses: &[Address]| addresses.iter().map(Address::to_string).collect::<Vec<_>>();
    let adapter = super::adapters::program_name(args);

    let mut header = json!({
        "version": env!("CARGO_PKG_VERSION"),
        "store": addresses.first().map(|address| address.driver().name),
        "urls": names(nodes),
        "read_urls": names(replicas),
        "adapter": adapter,
        "workload": args.workload_name(settings.workload),
        "dialect": args.dialect.map(|dialect| dialect.name),
        "forms": args.forms,
        "replay": args.replay.as_ref().map(|path| path.to_string_lossy()),
        "isolation": args.isolation.map(Isolation::name),
        "clients": args.clients,
        "keys": args.keys,
        "value_size": args.value_size,
        "rate": args.rate,
        "seed": settings.seed,
        "duration": settings.duration.as_secs_f64(),
        MARKS_END: if args.runs_scenarios() { None } else { Some(true) },
        "op_timeout": args.op_timeout.as_secs_f64(),
        "faults": settings.faults.iter().map(|fault| fault.name()).collect::<Vec<_>>(),
        "fault_interval": (!settings.faults.is_empty()).then_some(settings.fault_interval.as_secs_f64()),
        "servers_started": args.start.len(),
        "init_statements": args.init_sql.len(),
        "command": settings.secrets.hide(&command(args, settings, addresses)),
    });
    if let Some(fields) = header.as_object_mut() {
        fields.retain(|_, value| !value.is_null() && *value != json!([]));
    }
    header
}

/// The command line that repeats the run.
fn command(args: &RunArgs, settings: &Settings, addresses: &[Address]) -> String {
    let mut words = vec!["tribunal run".to_owned()];
    for (index, (address, typed)) in addresses.iter().zip(args.urls.iter().chain(&args.read_url)).enumerate()
    {
        let option = if index < args.urls.len() { "" } else { "--read-url " };
        let parameters = if typed.contains('?') { "?..." } else { "" };
        words.push(format!("{option}{}", shell_word(&format!("{address}{parameters}"))));
    }

    let seconds = |time: std::time::Duration| format!("{}s", time.as_secs_f64());
    let list = |names: Vec<String>| Some(names.join(",")).filter(|list| !list.is_empty());
    let options = [
        ("--workload", Some(args.workload_name(settings.workload).to_owned())),
        ("--forms", list(args.forms.clone())),
        ("--known", args.known.as_ref().map(|path| shell_word(&path.to_string_lossy()))),
        ("--replay", args.replay.as_ref().map(|path| shell_word(&path.to_string_lossy()))),
        ("--scenarios", args.scenarios.map(|count| count.to_string())),
        ("--isolation", args.isolation.map(|level| level.name().into())),
        ("-m", list(args.models.iter().map(ToString::to_string).collect())),
        ("--clients", Some(args.clients.to_string())),
        (
            "--duration",
            (args.scenarios.is_none() || args.duration.is_some()).then(|| seconds(settings.duration)),
        ),
        ("--keys", args.keys.map(|keys| keys.to_string())),
        ("--value-size", args.value_size.map(|size| size.to_string())),
        ("--rate", args.rate.map(|rate| rate.to_string())),
        ("--op-timeout", Some(seconds(args.op_timeout))),
        ("--start-timeout", args.start_timeout.map(seconds)),
        ("--settle", args.settle.map(seconds)),
        ("--adapter", args.adapter_mode.map(|mode| mode.name().into())),
        ("--dialect", args.dialect.map(|dialect| dialect.name.into())),
        ("--fault", list(args.fault.iter().map(|fault| fault.name().into()).collect())),
        ("--fault-interval", args.fault_interval.map(seconds)),
        ("--max-damaged", args.max_damaged.map(|servers| servers.to_string())),
        ("--seed", Some(settings.seed.to_string())),
    ];
    words.extend(options.into_iter().filter_map(|(option, value)| Some(format!("{option} {}", value?))));
    let flags = [
        ("--deletes", args.deletes),
        ("--many-banks", args.many_banks),
        ("--skip-warm-up", args.skip_warm_up),
        ("--overlap", args.overlap),
        ("--serial", args.serial),
    ];
    words.extend(flags.into_iter().filter(|flag| flag.1).map(|flag| flag.0.to_owned()));

    words.extend(args.init_sql.iter().map(|sql| format!("--init-sql {}", shell_word(&without_strings(sql)))));
    for node in &args.node {
        words.push(format!("--node {}", super::adapters::shown(node).map_or(HIDDEN.into(), shell_word)));
    }
    let commands = [
        ("--start", args.start.as_slice()),
        ("--setup", args.setup.as_slice()),
        ("--teardown", args.teardown.as_slice()),
        ("--fault-command", args.fault_command.as_slice()),
        ("--heal-command", args.heal_command.as_slice()),
    ];
    words.extend(
        commands.iter().flat_map(|(option, lines)| lines.iter().map(move |_| format!("{option} {HIDDEN}"))),
    );

    if let [_, arguments @ ..] = &args.adapter[..] {
        let program = super::adapters::program_name(args);
        words.push(format!("-- {}", program.as_deref().map_or(HIDDEN.into(), shell_word)));
        words.extend(arguments.first().map(|_| "...".to_owned()));
    }
    words.join(" ")
}
