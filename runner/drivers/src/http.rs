//! An HTTP client that sends each request once.

use crate::address::variable;
use tribunal_runner::Error;
use ureq::Agent;
use ureq::http::Response;
use ureq::tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem};
use url::Url;

/// The longest response: a set of the largest values.
const BODY_LIMIT: u64 = 2 << 30;

/// A client for one server. The variable `authority` may name a file with the certificates to trust, and `identity` the files of
/// the client's own certificate and key.
pub(crate) fn agent(server: &Url, authority: &str, identity: Option<[&str; 2]>) -> Result<Agent, Error> {
    crate::prepare_tls();
    let mut tls = TlsConfig::builder();
    if let Some(file) = file_in(authority)? {
        tls = tls.root_certs(RootCerts::new_with_certs(&certificates(&file)));
    }
    if let Some([certificate, key]) = identity
        && let Some((chain, key)) = file_in(certificate)?.zip(file_in(key)?)
    {
        let key = ureq::tls::PrivateKey::from_pem(&key).map_err(|error| Error::Fatal(error.to_string()))?;
        tls = tls.client_cert(Some(ureq::tls::ClientCert::new_with_certs(&certificates(&chain), key)));
    }

    let mut config =
        Agent::config_builder().http_status_as_error(false).max_redirects(0).tls_config(tls.build());
    if matches!(server.host_str(), Some("localhost" | "127.0.0.1" | "[::1]")) {
        config = config.proxy(None);
    }
    Ok(config.build().into())
}

/// The whole response. No error of the transport says that the request had no effect.
pub(crate) fn read(response: Result<Response<ureq::Body>, ureq::Error>) -> Result<Response<String>, Error> {
    let (head, mut body) = response.map_err(Error::unknown)?.into_parts();
    let bytes = body.with_config().limit(BODY_LIMIT).read_to_vec().map_err(Error::unknown)?;
    Ok(Response::from_parts(head, String::from_utf8_lossy(&bytes).into_owned()))
}

/// Checks the prefix in a URL. If it lay below that of another run, the end of that run would remove the data of this one.
pub(crate) fn check_prefix(prefix: &str) -> Result<(), String> {
    let run_of = |part: &str| {
        let name = part.rsplit_once("tribunal_")?.1;
        let is_of_run = name.len() == 10 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
        is_of_run.then(|| format!("tribunal_{name}"))
    };
    match prefix.split('/').find_map(run_of) {
        Some(part) => {
            Err(format!("the prefix lies within {part}, which belongs to another run; name one outside it"))
        }
        None => Ok(()),
    }
}

fn file_in(name: &str) -> Result<Option<Vec<u8>>, Error> {
    let read = |path| {
        std::fs::read(&path).map_err(|error| Error::Fatal(format!("cannot read {path} ({name}): {error}")))
    };
    variable(name).map(read).transpose()
}

fn certificates(file: &[u8]) -> Vec<Certificate<'static>> {
    let certificate =
        |item| if let Ok(PemItem::Certificate(certificate)) = item { Some(certificate) } else { None };
    parse_pem(file).filter_map(certificate).collect()
}
