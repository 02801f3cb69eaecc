//! A TLS connection to a server that is verified against one file of root certificates.
//!
//! sqlx cannot do that. It always trusts the system's roots too, and takes no connection that somebody else has made.
//! So a driver does the handshake, and relays between the server and a Unix socket in a private folder, to which sqlx
//! connects. This module has what does not depend on the store's protocol.

use crate::sql::connection::Identity;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{UnixListener, UnixStream};
use tokio::runtime::Runtime;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tribunal_runner::Error;

/// The client's side of a TLS handshake.
pub(crate) struct Connector {
    tls: TlsConnector,
    name: ServerName<'static>,
}

impl Connector {
    /// # Errors
    /// [`Error::Fatal`] if the files or the host name cannot be used.
    pub(crate) fn new(
        host: &str,
        roots: &Path,
        checks_name: bool,
        identity: Option<&Identity>,
    ) -> Result<Self, Error> {
        let config = config(roots, checks_name, identity)
            .map_err(|error| Error::Fatal(format!("the files for TLS cannot be used: {error}")))?;
        let name = ServerName::try_from(host.to_owned())
            .map_err(|_| Error::Fatal("no certificate can have this host name".into()))?;
        Ok(Self { tls: TlsConnector::from(Arc::new(config)), name })
    }

    /// # Errors
    /// [`Error::Fatal`] if the server cannot be trusted.
    pub(crate) async fn connect<S: AsyncRead + AsyncWrite + Unpin>(
        self,
        server: S,
    ) -> Result<TlsStream<S>, Error> {
        self.tls.connect(self.name, server).await.map_err(|error| match error.kind() {
            io::ErrorKind::InvalidData => Error::Fatal(format!("the TLS handshake failed: {error}")),
            _ => Error::unknown(error),
        })
    }
}

/// The runtime of one tunnel.
pub(crate) fn runtime() -> Result<Runtime, Error> {
    tokio::runtime::Builder::new_current_thread().enable_io().build().map_err(Error::unknown)
}

/// Returns a private folder with a socket of this name. A new thread passes its first connection to `relay`.
pub(crate) fn listen(
    runtime: Runtime,
    name: &str,
    relay: impl AsyncFnOnce(UnixStream) -> io::Result<()> + Send + 'static,
) -> Result<TempDir, Error> {
    let private = PermissionsExt::from_mode(0o700);
    let folder = tempfile::Builder::new().permissions(private).tempdir().map_err(Error::unknown)?;
    let socket = folder.path().join(name);
    let listener = runtime.block_on(async { UnixListener::bind(socket) }).map_err(Error::unknown)?;

    // When either side fails, the other one sees its connection closed.
    let serve = move || {
        let (client, _) = runtime.block_on(listener.accept())?;
        drop(listener);
        runtime.block_on(relay(client))
    };
    std::thread::Builder::new().spawn(serve).map_err(Error::unknown)?;
    Ok(folder)
}

fn config(
    roots: &Path,
    checks_name: bool,
    identity: Option<&Identity>,
) -> Result<ClientConfig, Box<dyn std::error::Error>> {
    let certificates = |path| CertificateDer::pem_file_iter(path)?.collect::<Result<Vec<_>, _>>();
    let provider = crate::cryptography();

    let (own, intermediates) = certificates(roots)?.into_iter().partition(is_self_issued);
    let mut verifier = Verifier {
        roots: RootCertStore::empty(),
        own,
        intermediates,
        checks_name,
        algorithms: provider.signature_verification_algorithms,
    };
    verifier.roots.add_parsable_certificates(verifier.own.iter().cloned());

    let builder = ClientConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier));
    Ok(match identity {
        Some(Identity { certificate, key }) => {
            builder.with_client_auth_cert(certificates(certificate)?, PrivateKeyDer::from_pem_file(key)?)?
        }
        None => builder.with_no_client_auth(),
    })
}

/// For libpq and MySQL's client, only such a certificate ends a chain.
/// Those that webpki can parse only as roots are of version 1.
fn is_self_issued(certificate: &CertificateDer<'_>) -> bool {
    webpki::EndEntityCert::try_from(certificate).ok().is_none_or(|parsed| parsed.subject() == parsed.issuer())
}

#[derive(Debug)]
struct Verifier {
    roots: RootCertStore,
    /// The certificates of the roots, and the others of their file.
    own: Vec<CertificateDer<'static>>,
    intermediates: Vec<CertificateDer<'static>>,
    checks_name: bool,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let parsed = ParsedCertificate::try_from(certificate)?;
        let chain = [intermediates, &self.intermediates].concat();

        match verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.roots,
            &chain,
            now,
            self.algorithms.all,
        ) {
            // A server often has a self-signed certificate, which is its own root. Its dates have been checked by now.
            Err(error) if is_of_authority(&error) && self.own.contains(certificate) => {}
            verified => verified?,
        }
        if self.checks_name {
            verify_server_name(&parsed, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Whether a server's certificate was refused for being that of an authority.
fn is_of_authority(error: &rustls::Error) -> bool {
    let rustls::Error::InvalidCertificate(CertificateError::Other(other)) = error else { return false };
    matches!(other.0.downcast_ref(), Some(webpki::Error::CaUsedAsEndEntity))
}
