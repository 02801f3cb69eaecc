//! MySQL's part of a [tunnel](crate::tunnel).
//!
//! TLS begins in the middle of the login, and both sides send a password differently once it has begun. So sqlx must see TLS
//! too. The relay passes on the server's greeting and the request for TLS, and then makes one handshake with each side. The one
//! with sqlx comes second, so that no password leaves before the server is verified.

use crate::sql::Connection;
use crate::sql::connection::Identity;
use crate::tunnel::{self, Connector};
use rustls::ServerConfig;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use sqlx::mysql::{MySqlConnectOptions, MySqlSslMode};
use std::io;
use std::path::Path;
use std::sync::{Arc, mpsc};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, copy_bidirectional};
use tokio::net::{TcpStream, UnixStream};
use tokio_rustls::TlsAcceptor;
use tribunal_runner::Error;

const SOCKET: &str = "mysql.sock";

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Stream for S {}

/// Calls `connect` with options that lead to the same server through a tunnel.
///
/// # Errors
/// [`Error::Fatal`] if the server cannot be trusted.
pub(super) fn open(
    options: MySqlConnectOptions,
    roots: &Path,
    identity: Option<&Identity>,
    connect: impl FnOnce(MySqlConnectOptions) -> Result<Box<dyn Connection>, Error>,
) -> Result<Box<dyn Connection>, Error> {
    let host = options.get_host().trim_matches(['[', ']']);
    let checks_name = matches!(options.get_ssl_mode(), MySqlSslMode::VerifyIdentity);
    let connector = Connector::new(host, roots, checks_name, identity)?;
    let acceptor = acceptor().map_err(Error::unknown)?;

    let runtime = tunnel::runtime()?;
    let mut server = runtime.block_on(connect_to_server(host, &options)).map_err(Error::unknown)?;

    // sqlx only sees its connection closed, so the reason takes another way.
    let (report, reported) = mpsc::channel();
    let folder = tunnel::listen(runtime, SOCKET, async move |mut client| {
        forward_packet(&mut server, &mut client).await?;
        forward_packet(&mut client, &mut server).await?;
        let mut server = match connector.connect(server).await {
            Ok(server) => server,
            Err(error) => return report.send(error).map_err(io::Error::other),
        };
        let mut client = acceptor.accept(client).await?;
        copy_bidirectional(&mut client, &mut server).await.map(drop)
    })?;

    let options = options.socket(folder.path().join(SOCKET)).ssl_mode(MySqlSslMode::Required);
    connect(options).map_err(|error| reported.try_recv().unwrap_or(error))
}

async fn connect_to_server(host: &str, options: &MySqlConnectOptions) -> io::Result<Box<dyn Stream>> {
    if let Some(socket) = options.get_socket() {
        return Ok(Box::new(UnixStream::connect(socket).await?));
    }
    let stream = TcpStream::connect((host, options.get_port())).await?;
    stream.set_nodelay(true)?;
    Ok(Box::new(stream))
}

/// A packet has three bytes of length and a sequence number before its payload.
async fn forward_packet(from: &mut impl Stream, to: &mut impl Stream) -> io::Result<()> {
    let header = from.read_u32_le().await?;
    let mut payload = vec![0; (header & 0x00ff_ffff) as usize];
    from.read_exact(&mut payload).await?;
    to.write_all(&[&header.to_le_bytes()[..], &payload].concat()).await
}

/// The relay's side of the handshake with sqlx. The private folder protects that connection, and sqlx accepts any certificate on it.
fn acceptor() -> Result<TlsAcceptor, rustls::Error> {
    let provider = crate::cryptography();
    let mut seed = [0; 32];
    provider.secure_random.fill(&mut seed)?;

    // RFC 8410, section 7.
    let key = sequence(&[&[INTEGER, 1, 0], ED25519, &[OCTET_STRING, 34, OCTET_STRING, 32], &seed]);
    let key = provider.key_provider.load_private_key(PrivatePkcs8KeyDer::from(key).into())?;
    let public_key = key.public_key().ok_or(rustls::InconsistentKeys::Unknown)?;
    let certified = CertifiedKey::new(vec![blank_certificate(&public_key)], Arc::clone(&key));

    let config = ServerConfig::builder_with_provider(Arc::new(provider))
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(certified)));
    Ok(TlsAcceptor::from(Arc::new(config)))
}

// The tags of DER.
const INTEGER: u8 = 0x02;
const BIT_STRING: u8 = 0x03;
const OCTET_STRING: u8 = 0x04;
const OBJECT_IDENTIFIER: u8 = 0x06;
const SEQUENCE: u8 = 0x30;
const FIRST_OPTIONAL_FIELD: u8 = 0xa0;

const ED25519: &[u8] = &[SEQUENCE, 5, OBJECT_IDENTIFIER, 3, 43, 101, 112];

/// A certificate (RFC 5280, section 4.1) whose issuer, validity, subject and signature are empty.
fn blank_certificate(public_key: &[u8]) -> CertificateDer<'static> {
    let version = [FIRST_OPTIONAL_FIELD, 3, INTEGER, 1, 2];
    let serial_number = [INTEGER, 1, 1];
    let empty = sequence(&[]);
    let content = sequence(&[&version, &serial_number, ED25519, &empty, &empty, &empty, public_key]);
    sequence(&[&content, ED25519, &[BIT_STRING, 1, 0]]).into()
}

fn sequence(fields: &[&[u8]]) -> Vec<u8> {
    let content = fields.concat();
    let length = i8::try_from(content.len()).expect("a length that DER writes in one byte");
    [&[SEQUENCE, length.cast_unsigned()][..], &content].concat()
}
