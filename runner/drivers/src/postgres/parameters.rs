//! The connection parameters of libpq, from a URL and the `PG*` variables.
//!
//! A parameter means what it means in libpq, or is refused. sqlx would ignore most of them, and so send a password
//! to a server that the user has ruled out.

use crate::address::decoded;
use std::collections::BTreeMap;
use url::{Host, Url};

/// What the driver does with a parameter.
#[derive(Clone, Copy)]
enum Support {
    Follows,
    /// It cannot change which server is reached, or what that server must prove.
    Ignores,
    /// The driver behaves as libpq does with these values, and refuses all others.
    Only(&'static [&'static str]),
}

use Support::{Follows, Ignores, Only};

/// Each parameter, with the variable that it defaults to.
#[rustfmt::skip]
const PARAMETERS: &[(&str, Option<&str>, Support)] = &[
    ("host",                      Some("PGHOST"),                  Follows),
    ("hostaddr",                  Some("PGHOSTADDR"),              Follows),
    ("port",                      Some("PGPORT"),                  Follows),
    ("dbname",                    Some("PGDATABASE"),              Follows),
    ("user",                      Some("PGUSER"),                  Follows),
    ("password",                  Some("PGPASSWORD"),              Follows),
    ("passfile",                  Some("PGPASSFILE"),              Follows),
    ("options",                   Some("PGOPTIONS"),               Follows),
    ("application_name",          Some("PGAPPNAME"),               Follows),
    ("fallback_application_name", None,                            Follows),
    ("sslmode",                   Some("PGSSLMODE"),               Follows),
    ("sslrootcert",               Some("PGSSLROOTCERT"),           Follows),
    ("sslcert",                   Some("PGSSLCERT"),               Follows),
    ("sslkey",                    Some("PGSSLKEY"),                Follows),
    ("sslcrl",                    Some("PGSSLCRL"),                Only(&[""])),
    ("sslcrldir",                 Some("PGSSLCRLDIR"),             Only(&[""])),
    ("sslcertmode",               Some("PGSSLCERTMODE"),           Only(&["allow"])),
    ("sslnegotiation",            Some("PGSSLNEGOTIATION"),        Only(&["postgres"])),
    ("sslsni",                    Some("PGSSLSNI"),                Only(&["1"])),
    ("ssl_min_protocol_version",  Some("PGSSLMINPROTOCOLVERSION"), Only(&["", "TLSv1", "TLSv1.1", "TLSv1.2"])),
    ("ssl_max_protocol_version",  Some("PGSSLMAXPROTOCOLVERSION"), Only(&["", "TLSv1.3"])),
    ("channel_binding",           Some("PGCHANNELBINDING"),        Only(&["disable", "prefer"])),
    ("require_auth",              Some("PGREQUIREAUTH"),           Only(&[""])),
    ("requirepeer",               Some("PGREQUIREPEER"),           Only(&[""])),
    ("gssencmode",                Some("PGGSSENCMODE"),            Only(&["disable", "prefer"])),
    ("service",                   Some("PGSERVICE"),               Only(&[])),
    ("target_session_attrs",      Some("PGTARGETSESSIONATTRS"),    Only(&["any", "prefer-standby"])),
    ("load_balance_hosts",        Some("PGLOADBALANCEHOSTS"),      Only(&["disable"])),
    ("min_protocol_version",      Some("PGMINPROTOCOLVERSION"),    Only(&["3.0"])),
    ("replication",               None,                            Only(&["", "0", "false", "off", "no"])),
    ("max_protocol_version",      None,                            Ignores),
    ("client_encoding",           None,                            Ignores),
    ("sslcompression",            None,                            Ignores),
    // These matter only for an encrypted key and for GSSAPI, with which no connection succeeds.
    ("sslpassword",               None,                            Ignores),
    ("krbsrvname",                None,                            Ignores),
    ("gsslib",                    None,                            Ignores),
    ("gssdelegation",             None,                            Ignores),
    // A run has timeouts of its own.
    ("connect_timeout",           None,                            Ignores),
    ("tcp_user_timeout",          None,                            Ignores),
    ("keepalives",                None,                            Ignores),
    ("keepalives_idle",           None,                            Ignores),
    ("keepalives_interval",       None,                            Ignores),
    ("keepalives_count",          None,                            Ignores),
    // This one is sqlx's. No statement is prepared.
    ("statement-cache-capacity",  None,                            Ignores),
];

/// The parameters that have a value. An empty one hides that of a variable, and then counts as none.
#[derive(Default, Debug)]
pub(super) struct Parameters(BTreeMap<&'static str, String>);

impl Parameters {
    /// # Errors
    /// If a parameter is unknown, or asks for something that the driver cannot do. The message has no part of the URL.
    pub(super) fn of(url: &Url) -> Result<Self, String> {
        let variable = |name: &str| Some(std::env::var_os(name)?.to_string_lossy().into_owned());
        let mut parameters = Self::of_url(url)?;

        // sqlx cannot be kept from sending both.
        if parameters.0.contains_key("options") && variable("PGOPTIONS").is_some_and(|all| !all.is_empty()) {
            return Err("the URL has `options`, so unset PGOPTIONS".into());
        }
        // Nor can it be kept from using this address, unless it gets another.
        if parameters.raw("hostaddr") == Some("") && variable("PGHOSTADDR").is_some_and(|ip| !ip.is_empty()) {
            return Err("the URL has an empty `hostaddr`, so unset PGHOSTADDR".into());
        }

        for &(name, variable_name, support) in PARAMETERS {
            let source = match (parameters.0.contains_key(name), variable_name) {
                (true, _) => format!("`{name}` in the URL"),
                (false, Some(variable_name)) => {
                    parameters.0.extend(variable(variable_name).map(|value| (name, value)));
                    variable_name.to_owned()
                }
                (false, None) => continue,
            };
            if let (Some(value), Only(values)) = (parameters.0.get(name), support)
                && !values.contains(&value.as_str())
            {
                return Err(unsupported(&source, values));
            }
        }

        if variable("PGREQUIRESSL").is_some_and(|value| value.starts_with('1')) {
            parameters.0.entry("sslmode").or_insert_with(|| "require".into());
        }
        parameters.check_server()?;
        Ok(parameters)
    }

    fn of_url(url: &Url) -> Result<Self, String> {
        // For libpq, what follows belongs to the last part.
        if url.fragment().is_some() {
            return Err("in a PostgreSQL URL, write # as %23".into());
        }

        let host = match url.host() {
            Some(Host::Ipv6(address)) => address.to_string(),
            _ => url.host_str().unwrap_or_default().to_owned(),
        };
        let parts = [
            ("host", host.as_str()),
            ("port", &url.port().map(|port| port.to_string()).unwrap_or_default()),
            ("user", url.username()),
            ("password", url.password().unwrap_or_default()),
            ("dbname", url.path().strip_prefix('/').unwrap_or_default()),
        ];
        let parts = parts.into_iter().filter(|(_, part)| !part.is_empty());
        let mut parameters = Self(parts.map(|(name, part)| (name, decoded(part))).collect());

        // Unlike in a form, `+` is no space.
        for (pair, number) in url.query().unwrap_or_default().split_terminator('&').zip(1..) {
            let known = match pair.split_once('=') {
                Some((name, value)) if !value.contains('=') => parameters.set(&decoded(name), decoded(value)),
                _ => return Err(format!("parameter {number} of the URL is not KEY=VALUE; write = as %3D")),
            };
            if !known {
                return Err(format!("parameter {number} of the URL is unknown or not supported"));
            }
        }

        // It would end a value early, and the server would take the rest for other settings.
        if parameters.0.values().any(|value| value.contains('\0')) {
            return Err("a PostgreSQL URL must not contain %00".into());
        }
        Ok(parameters)
    }

    /// Sets a parameter by any of its names. Returns whether it is known.
    fn set(&mut self, name: &str, value: String) -> bool {
        if let Some(setting) = name.strip_prefix("options[").and_then(|rest| rest.strip_suffix(']')) {
            *self.0.entry("options").or_default() += &format!(" -c {setting}={value}");
            return true;
        }

        let (name, value) = match name {
            "ssl" if value == "true" => ("sslmode", "require".into()),
            "requiressl" => ("sslmode", if value.starts_with('1') { "require" } else { "prefer" }.into()),
            // The spellings of sqlx, like `options[NAME]`.
            "ssl-mode" => ("sslmode", value),
            "ssl-root-cert" | "ssl-ca" => ("sslrootcert", value),
            "ssl-cert" => ("sslcert", value),
            "ssl-key" => ("sslkey", value),
            _ => (name, value),
        };
        let Some(&(name, ..)) = PARAMETERS.iter().find(|(known, ..)| *known == name) else { return false };
        self.0.insert(name, value);
        true
    }

    fn check_server(&self) -> Result<(), String> {
        if ["host", "hostaddr", "port"].iter().any(|name| self.get(name).is_some_and(|all| all.contains(',')))
        {
            return Err("a list of hosts is not supported; give each node a URL of its own".into());
        }
        if self.get("host").is_some_and(|host| host.starts_with('@')) {
            return Err("an abstract socket is not supported".into());
        }
        if self.get("hostaddr").is_some() && self.address().is_none() {
            return Err("`hostaddr` or PGHOSTADDR is not an IP address".into());
        }
        if self.get("port").is_some_and(|port| !matches!(port.parse::<u16>(), Ok(1..))) {
            return Err("`port` or PGPORT is not a port".into());
        }
        Ok(())
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.raw(name).filter(|value| !value.is_empty())
    }

    /// For the parameters of which libpq refuses an empty value.
    pub(super) fn raw(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    pub(super) fn port(&self) -> Option<u16> {
        self.get("port")?.parse().ok()
    }

    pub(super) fn address(&self) -> Option<std::net::IpAddr> {
        self.get("hostaddr")?.parse().ok()
    }

    /// The address or name to connect to, or the folder of a Unix socket.
    pub(super) fn server(&self) -> &str {
        self.get("hostaddr").or(self.get("host")).unwrap_or_else(|| default_host())
    }

    /// What the certificate and the password file call the server.
    pub(super) fn server_name(&self) -> &str {
        self.get("host").unwrap_or_else(|| self.server())
    }
}

/// libpq has this compiled in. Most Linux distributions choose the first folder.
pub(super) fn default_host() -> &'static str {
    const OF_DISTRIBUTIONS: &str = "/var/run/postgresql";
    if cfg!(windows) {
        "localhost"
    } else if std::path::Path::new(OF_DISTRIBUTIONS).is_dir() {
        OF_DISTRIBUTIONS
    } else {
        "/tmp"
    }
}

fn unsupported(source: &str, values: &[&str]) -> String {
    let values: Vec<&str> = values.iter().copied().filter(|value| !value.is_empty()).collect();
    if values.is_empty() {
        format!("{source} is not supported")
    } else {
        format!("{source} is supported only with these values: {}", values.join(", "))
    }
}
