//! From the options of `run` to its adapters, one for each `--node`.

use super::RunArgs;
use std::net::Ipv6Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tribunal_runner::adapter::{self, Adapter, Mode};
use tribunal_runner::run::Settings;
use tribunal_runner::{Codec, Environment, Secrets};

/// The adapters; none if the store has a driver.
pub(super) fn of(args: &RunArgs, settings: &Settings, environment: &Environment) -> Vec<Arc<Adapter>> {
    let [program, arguments @ ..] = &args.adapter[..] else { return Vec::new() };
    let adapter = |name, node| {
        Arc::new(Adapter::new(adapter::Settings {
            name,
            program: program.clone(),
            arguments: arguments.to_vec(),
            environment: Environment { node, ..environment.clone() },
            mode: args.adapter_mode.unwrap_or(Mode::Client),
            codec: Codec { size: args.value_size },
            timeout: settings.timeout,
            start_time: settings.start_timeout,
            secrets: settings.secrets.clone(),
        }))
    };

    if args.node.is_empty() {
        // The arguments may hold a password.
        return vec![adapter(
            program_name(args).map_or("the adapter".into(), |name| format!("the adapter `{name}`")),
            None,
        )];
    }
    let named = |(node, number): (&String, usize)| {
        adapter(shown(node).map_or_else(|| format!("node {number}"), String::from), Some(node.clone()))
    };
    args.node.iter().zip(1..).map(named).collect()
}

/// The adapter's program, if it is only a name or a file. A connection string or a whole command in its place may hold a password.
pub(super) fn program_name(args: &RunArgs) -> Option<String> {
    let program = args.adapter.first()?;
    let name = program.to_string_lossy();
    (Path::new(program).is_file() || shown(&name).is_some()).then(|| name.into_owned())
}

/// A node that is only a name, an address or a path. Any other, such as a connection string, may hold a password.
pub(super) fn shown(node: &str) -> Option<&str> {
    let is_plain = |part: &str| part.chars().all(|c| c.is_alphanumeric() || "._-/".contains(c));
    let is_host = |host: &str| is_plain(host) || host.trim_matches(['[', ']']).parse::<Ipv6Addr>().is_ok();
    let has_port =
        |(host, port): (&str, &str)| is_host(host) && (port.is_empty() || port.parse::<u16>().is_ok());

    let (schemes, rest) = node.split_once("://").unwrap_or(("", node));
    let (server, path) = rest.split_once('/').unwrap_or((rest, ""));
    let is_server = is_host(server) || server.rsplit_once(':').is_some_and(has_port);
    (!node.is_empty() && schemes.split(':').all(is_plain) && is_server && is_plain(path)).then_some(node)
}

/// Adds a node that is not shown, and its password if it is a URL or a list of `name=value`.
pub(super) fn add_secrets(node: &str, secrets: &mut Secrets) {
    if shown(node).is_none() {
        secrets.add_unparsed(node, "");
    }
    if let Some((login, _)) = node.split_once("://").map_or(node, |url| url.1).rsplit_once('@') {
        secrets.add(login.split_once(':').map_or(login, |login| login.1), "");
    }
    for (name, value) in node.split([' ', ';', '&', '?', ',']).filter_map(|pair| pair.split_once('=')) {
        if ["pass", "pwd", "secret", "token"].iter().any(|word| name.to_lowercase().contains(word)) {
            secrets.add(value, "");
        }
    }
}

/// The host and the port of a node that has the form `HOST:PORT`, or is a URL with a port.
pub(super) fn endpoint(node: &str) -> Option<(String, u16)> {
    let authority = node.split_once("://").map_or(node, |url| url.1).split(['/', '?']).next()?;
    let (host, port) = authority.rsplit('@').next()?.rsplit_once(':')?;
    Some((host.trim_matches(['[', ']']).into(), port.parse().ok()?))
}

/// Whatever in the adapter's command line may be a file.
pub(super) fn files(args: &RunArgs) -> Vec<PathBuf> {
    let words =
        args.adapter.iter().map(|word| word.to_string_lossy()).chain(args.node.iter().map(Into::into));
    let with_value = |word: std::borrow::Cow<'_, str>| {
        [word.rsplit(['=', ':']).next().unwrap_or_default().into(), PathBuf::from(&*word)]
    };
    words.flat_map(with_value).filter(|path: &PathBuf| !path.as_os_str().is_empty()).collect()
}
