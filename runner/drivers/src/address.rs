//! The URL of a store. A URL may hold a password, so no message repeats what the user typed.

mod unshown;

use crate::{DRIVERS, Driver, Options};
use percent_encoding::percent_decode_str;
use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use tribunal_runner::{Client, Error, Node, Secrets};
use unshown::{Unshown, is_plain, names_secret};
use url::{Host, Url};

/// Where one node is. It prints without its password, its parameters, and any part that is not a plain name.
#[derive(Clone)]
pub struct Address {
    driver: &'static Driver,
    url: Url,
    shown: String,
    unshown: Unshown,
}

impl Address {
    /// Reads a URL.
    ///
    /// # Errors
    /// If it is malformed, or this build has no driver for it.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (scheme, rest) = text.split_once(':').unwrap_or_default();
        let driver = DRIVERS.iter().find(|driver| driver.schemes.contains(&&*scheme.to_ascii_lowercase()));
        let driver = driver.ok_or_else(|| {
            let schemes: Vec<&str> = DRIVERS.iter().map(|driver| driver.schemes[0]).collect();
            let known = if schemes.is_empty() { "none".into() } else { schemes.join(", ") };
            format!("the URL names no known store (this build has: {known}); for any other, put an adapter program after `--`")
        })?;

        if driver.port.is_none() {
            return Self::of_file(driver, rest.strip_prefix("//").unwrap_or(rest));
        }

        // With a `/`, `?` or `#` in a password, the rest of the password would be taken for a path.
        const ADVICE: &str = "in a password, write / as %2F, ? as %3F, # as %23 and @ as %40";
        let url = Url::parse(text).map_err(|error| format!("the URL is malformed ({error}); {ADVICE}"))?;
        if is_misread(text, &url) {
            return Err(format!(
                "the URL is not of the form {}://USER:PASSWORD@HOST:PORT/NAME?KEY=VALUE&KEY=VALUE; {ADVICE}",
                driver.schemes[0]
            ));
        }

        let mut unshown = Unshown::default();
        let shown = shown(driver, &url, &mut unshown);
        let url = (driver.complete)(url)?;
        Ok(Self { driver, url, shown, unshown })
    }

    fn of_file(driver: &'static Driver, path: &str) -> Result<Self, String> {
        let scheme = driver.schemes[0];
        if path.is_empty() || path.starts_with(":memory:") {
            return Err(format!("the clients need a file to share, as in {scheme}:test.db"));
        }

        let (path, parameters) = path.split_once('?').map_or((path, None), |(path, rest)| (path, Some(rest)));
        let mut unshown = Unshown::default();
        let name = unshown.unless(is_file_name(path), path);

        let absolute = std::path::absolute(path).map_err(|error| format!("cannot find {name}: {error}"))?;
        let mut url = Url::from_file_path(absolute).map_err(|()| format!("{name} is no path"))?;
        url.set_query(parameters);
        unshown.add_parameters(&url);
        Ok(Self { driver, url, shown: format!("{scheme}:{name}"), unshown })
    }

    /// Its driver.
    #[must_use]
    pub fn driver(&self) -> &'static Driver {
        self.driver
    }

    pub(crate) fn url(&self) -> &Url {
        &self.url
    }

    /// Its file, if it is no server.
    #[must_use]
    pub fn file(&self) -> Option<PathBuf> {
        self.driver.port.is_none().then(|| self.url.to_file_path().ok())?
    }

    /// The host and the port, if it is reached by TCP.
    #[must_use]
    pub fn endpoint(&self) -> Option<(String, u16)> {
        // These parameters take the place of the URL's own host.
        if self.url.query_pairs().any(|(name, _)| ["host", "hostaddr", "port", "socket"].contains(&&*name)) {
            return None;
        }
        let host = match self.url.host()? {
            Host::Ipv6(address) => address.to_string(),
            other => decoded(&other.to_string()),
        };
        let port = self.url.port_or_known_default().or(self.driver.port)?;
        (!host.starts_with('/')).then_some((host, port))
    }

    /// The same node, reached through a relay.
    #[must_use]
    pub fn through(mut self, relay: SocketAddr) -> Self {
        // A URL with an endpoint can take both.
        _ = self.url.set_ip_host(relay.ip());
        _ = self.url.set_port(Some(relay.port()));
        self
    }

    /// Adds the passwords in the URL and in the environment.
    pub fn add_secrets(&self, secrets: &mut Secrets) {
        self.unshown.add_to(secrets, &self.shown);

        let mut add = |secret: &str| secrets.add(secret, &self.shown);
        if let Some(password) = self.url.password() {
            add(password);
            add(&decoded(password));
        }
        for (name, value) in self.url.query_pairs() {
            if names_secret(&name) {
                add(&value);
            }
        }
        self.driver.secret_variables.iter().filter_map(|name| variable(name)).for_each(|value| add(&value));
    }

    /// The node that clients connect to.
    #[must_use]
    pub fn node(self, options: Options) -> Arc<dyn Node> {
        Arc::new(Store { address: self, options })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}

impl fmt::Debug for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}

struct Store {
    address: Address,
    options: Options,
}

impl Node for Store {
    fn name(&self) -> String {
        self.address.to_string()
    }

    fn connect(&self, _: usize) -> Result<Box<dyn Client>, Error> {
        let Address { driver, url, unshown, .. } = &self.address;
        (driver.connect)(url, &self.options).map_err(|error| error.map(|message| unshown.screen(message)))
    }
}

/// Whether the parser has certainly split a URL in another way than the user meant.
fn is_misread(text: &str, url: &Url) -> bool {
    // The parser drops line breaks and tabs, and so joins what they separate.
    let has_break = text.trim().contains(char::is_control);
    // A name server would be sent the parameters.
    let has_parameters_in_host = url.host_str().is_some_and(|host| host.contains(['&', ';', '=']));

    has_break
        || has_parameters_in_host
        || url.cannot_be_a_base()
        || url[url::Position::BeforePath..].contains('@')
}

/// What messages show of a server's URL. The rest goes to `unshown`.
fn shown(driver: &Driver, url: &Url, unshown: &mut Unshown) -> String {
    let is_redis = driver.schemes[0] == "redis";

    // For redis-cli, a single word before the `@` is the password.
    let user = match url.username() {
        user if user.is_empty() || is_redis && url.password().is_none() => String::new(),
        user => format!("{}@", unshown.unless(is_name(user), user)),
    };

    let host = url.host_str().unwrap_or_default();
    let host = unshown.unless(matches!(url.host(), Some(Host::Ipv6(_))) || is_plain(host), host);
    let port = url.port().map(|port| format!(":{port}")).unwrap_or_default();

    let is_as_expected = |path: &str| match path.trim_end_matches('/') {
        number if is_redis => number.bytes().all(|byte| byte.is_ascii_digit()),
        database if driver.has_sql() => is_name(database),
        prefix => is_plain(prefix),
    };
    let path =
        url.path().strip_prefix('/').map(|path| format!("/{}", unshown.unless(is_as_expected(path), path)));

    unshown.add_parameters(url);
    format!("{}://{user}{host}{port}{}", url.scheme(), path.unwrap_or_default())
}

fn is_name(part: &str) -> bool {
    is_plain(part) && !decoded(part).contains('/')
}

/// Whether a path is plain, apart from the signs that folders often have, and a drive.
fn is_file_name(path: &str) -> bool {
    let below_drive = if path.get(1..2) == Some(":") && cfg!(windows) { &path[2..] } else { path };
    let (folder, file) = below_drive.rsplit_once(std::path::is_separator).unwrap_or(("", below_drive));
    is_plain(file) && folder.split([' ', '~', '\\']).all(is_plain)
}

/// A part of a URL as the user meant it.
pub(crate) fn decoded(part: &str) -> String {
    percent_decode_str(part).decode_utf8_lossy().into_owned()
}

/// An environment variable that is set and not empty.
pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Refuses a fragment, and any parameter but the `known` ones. A library would ignore them, also if they ask for TLS.
#[cfg(any(feature = "mysql", feature = "redis", feature = "etcd"))]
pub(crate) fn only_parameters(url: &Url, known: &[&str]) -> Result<(), String> {
    let scheme = url.scheme();
    if url.fragment().is_some() {
        return Err(format!("in a URL of {scheme}, write # as %23"));
    }
    if url.query_pairs().all(|(name, _)| known.contains(&&*name)) {
        return Ok(());
    }

    let but = if known.is_empty() { String::new() } else { format!(" but `{}`", known.join("`, `")) };
    Err(format!("a URL of {scheme} has no parameters{but}"))
}

/// Gives a URL without a password the one in this variable.
#[cfg(any(feature = "mysql", feature = "redis", feature = "etcd"))]
pub(crate) fn with_password_of(name: &str, mut url: Url) -> Url {
    if let Some(password) = variable(name).filter(|_| url.password().is_none()) {
        let encoded = percent_encoding::utf8_percent_encode(&password, percent_encoding::NON_ALPHANUMERIC);
        _ = url.set_password(Some(&encoded.to_string()));
    }
    url
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::strategy::ValueTree;

    const SECRET: &str = "Xqzjkwvy";

    /// How a server or a library may quote the parts of a URL, apart from the passwords that it knows as such.
    fn echoes(url: &Url) -> Vec<String> {
        let parts = [
            url.username(),
            url.host_str().unwrap_or_default(),
            url.path(),
            url.fragment().unwrap_or_default(),
        ];
        let mut parts: Vec<String> =
            parts.into_iter().flat_map(|part| [part.into(), decoded(part)]).collect();
        for (name, value) in url.query_pairs() {
            parts.extend((!names_secret(&name)).then(|| value.into()));
            parts.push(name.into());
        }

        let cut = |part: &str| part.chars().take(part.len().saturating_sub(2)).collect();
        parts.iter().flat_map(|part| [format!("no {part:?}"), part.to_uppercase(), cut(part)]).collect()
    }

    #[test]
    fn no_password_is_shown_or_echoed_wherever_it_is() {
        let signs = r#"([ -,:-@\[-^`{-~\t\n]|%3A|%26|%20){1,2}"#;
        let cases = (0..6_usize, 0..6_usize, signs, "(password=|pwd=|key:)?", "[&;=#\" ]?");

        let mut runner = proptest::test_runner::TestRunner::deterministic();
        for _ in 0..5_000 {
            let (driver, place, signs, label, after) = cases.new_tree(&mut runner).unwrap().current();
            let scheme = DRIVERS.get(driver).map_or("unknown", |driver| driver.schemes[0]);
            let (user, at, port) = if scheme == "s3" { ("", "", "") } else { ("app", "@", ":1") };

            let host = format!("{at}host");
            let [first, second] = match scheme {
                "postgres" => ["?dbname=a", "&sslrootcert=/host/b"],
                "mysql" => ["?charset=a", "&socket=/host/b"],
                "redis" => ["?protocol=2", "&protocol=3"],
                "etcd" => ["/a", "/b"],
                _ => ["?region=a", "&endpoint=http://host/b"],
            };
            let mut parts = vec![user, &host, port, "/0", first, second];
            let misplaced = format!("{signs}{label}{SECRET}{after}");
            parts.insert(place + 1, &misplaced);
            let text = format!("{scheme}://{}", parts.concat());
            // Here it is a well-formed host, or a part of one.
            let host = Url::parse(&text).ok().and_then(|url| url.host_str().map(String::from));
            if host.is_some_and(|host| is_plain(&host) && host.contains(SECRET)) {
                continue;
            }

            let said = Address::parse(&text).map_or_else(
                |error| vec![error],
                |address| {
                    let screened = echoes(&address.url).into_iter().map(|echo| address.unshown.screen(&echo));
                    screened.chain([address.to_string()]).collect()
                },
            );
            assert!(!said.concat().to_lowercase().contains(&SECRET[1..5]), "{text}: {said:?}");
        }
    }

    proptest! {
        #[test]
        fn no_password_is_shown_however_it_is_written(
            driver in 0..6_usize,
            before in "[0-9/?#@:%&= \\[\\]]{0,3}",
            after in "[0-9/?#@:%&= \\[\\]]{0,3}",
            form in 0..3,
        ) {
            let servers: Vec<&Driver> = DRIVERS.iter().filter(|driver| driver.port.is_some()).collect();
            let scheme = servers.get(driver).map_or("unknown", |driver| driver.schemes[0]);
            let text = if form == 0 {
                format!("{scheme}://host/name?password={before}hunter{after}")
            } else if form == 1 && scheme == "redis" {
                format!("{scheme}://{}hunter{}@host/0", before.replace(':', ""), after.replace(':', ""))
            } else {
                format!("{scheme}://user:{before}hunter{after}@host/name")
            };

            let shown = Address::parse(&text).map_or_else(|error| error, |address| address.to_string());
            prop_assert!(!shown.contains("hunter"), "{shown}");
        }
    }
}
