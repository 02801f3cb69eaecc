//! How libpq would protect a connection.
//!
//! If there is a file of root certificates, libpq verifies the server against that file alone, in every mode that
//! uses TLS.

use super::files;
use super::parameters::Parameters;
use crate::sql::connection::Identity;
use std::path::PathBuf;

/// The values of `sslmode`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Mode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

/// Who must have signed the server's certificate.
#[derive(Debug)]
pub(super) enum Roots {
    Anybody,
    System,
    File(PathBuf),
}

impl Mode {
    /// # Errors
    /// If libpq refuses the mode.
    pub(super) fn of(parameters: &Parameters) -> Result<Self, String> {
        let mode = match parameters.raw("sslmode") {
            None if has_system_roots(parameters) => Self::VerifyFull,
            Some("disable") => Self::Disable,
            Some("allow") => Self::Allow,
            None | Some("prefer") => Self::Prefer,
            Some("require") => Self::Require,
            Some("verify-ca") => Self::VerifyCa,
            Some("verify-full") => Self::VerifyFull,
            Some(_) => {
                let modes = "disable, allow, prefer, require, verify-ca, verify-full";
                return Err(format!("`sslmode` or PGSSLMODE is none of {modes}"));
            }
        };

        // Anybody can get a certificate from a public authority, so only its name proves something.
        if has_system_roots(parameters) && mode != Self::VerifyFull {
            return Err("`sslrootcert=system` needs `sslmode=verify-full`".into());
        }
        if has_system_roots(parameters) && parameters.get("hostaddr").is_some() {
            return Err("`sslrootcert=system` is not supported together with `hostaddr`".into());
        }
        if parameters.server().starts_with('/') {
            return Ok(Self::Disable);
        }
        if mode == Self::VerifyFull && parameters.get("host").is_none() {
            return Err("`sslmode=verify-full` needs a host name".into());
        }
        Ok(mode)
    }
}

fn has_system_roots(parameters: &Parameters) -> bool {
    parameters.get("sslrootcert") == Some("system")
}

impl Roots {
    /// # Errors
    /// If the mode needs a file that is missing, or libpq would also read a list of revoked certificates.
    pub(super) fn of(parameters: &Parameters, mode: Mode) -> Result<Self, String> {
        let roots = match files::existing(parameters, "sslrootcert", "root.crt") {
            _ if has_system_roots(parameters) => Self::System,
            Some(path) => Self::File(path),
            None if matches!(mode, Mode::VerifyCa | Mode::VerifyFull) => {
                return Err(
                    "the file of root certificates does not exist; name it with `sslrootcert`, or write \
                            `sslrootcert=system` to trust those of this machine"
                        .into(),
                );
            }
            None => return Ok(Self::Anybody),
        };

        match files::existing(parameters, "sslcrl", "root.crl") {
            Some(path) => Err(format!("lists of revoked certificates are not supported: {}", path.display())),
            None => Ok(roots),
        }
    }
}

/// # Errors
/// If there is a certificate, but its key is missing or others can read it.
pub(super) fn identity(parameters: &Parameters) -> Result<Option<Identity>, String> {
    let Some(certificate) = files::existing(parameters, "sslcert", "postgresql.crt") else {
        return Ok(None);
    };
    match files::existing(parameters, "sslkey", "postgresql.key") {
        Some(key) if files::is_private(&key, true) => Ok(Some(Identity { certificate, key })),
        Some(_) => Err("others have access to the key of the client certificate; use `chmod 600`".into()),
        None => Err("the key of the client certificate does not exist; name it with `sslkey`".into()),
    }
}
