//! PostgreSQL's part of a [tunnel](crate::tunnel). TLS begins before the protocol, so sqlx needs to know nothing of it.

use super::parameters::Parameters;
use super::tls::Mode;
use crate::sql::connection::Identity;
use crate::tunnel::{self, Connector};
use std::path::Path;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt, copy_bidirectional};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;
use tribunal_runner::Error;

/// The message that asks the server to begin TLS: its length, and its code.
const SSL_REQUEST: [u32; 2] = [8, 80_877_103];

/// Connects to the server, and returns the folder of a socket that takes one connection to it.
///
/// # Errors
/// [`Error::Fatal`] if the server has no TLS, or cannot be trusted.
pub(super) fn open(
    parameters: &Parameters,
    port: u16,
    mode: Mode,
    roots: &Path,
    identity: Option<&Identity>,
) -> Result<TempDir, Error> {
    let connector = Connector::new(parameters.server_name(), roots, mode == Mode::VerifyFull, identity)?;
    let runtime = tunnel::runtime()?;
    let mut server = runtime.block_on(handshake(parameters, port, connector))?;

    tunnel::listen(runtime, &format!(".s.PGSQL.{port}"), async move |mut client| {
        copy_bidirectional(&mut client, &mut server).await.map(drop)
    })
}

async fn handshake(
    parameters: &Parameters,
    port: u16,
    connector: Connector,
) -> Result<TlsStream<TcpStream>, Error> {
    let mut stream = TcpStream::connect((parameters.server(), port)).await.map_err(Error::unknown)?;
    stream.set_nodelay(true).map_err(Error::unknown)?;
    stream.write_all(SSL_REQUEST.map(u32::to_be_bytes).as_flattened()).await.map_err(Error::unknown)?;
    match stream.read_u8().await.map_err(Error::unknown)? {
        b'S' => connector.connect(stream).await,
        b'N' => Err(Error::Fatal("the server does not support TLS".into())),
        _ => Err(Error::unknown("the server did not answer the request for TLS")),
    }
}
