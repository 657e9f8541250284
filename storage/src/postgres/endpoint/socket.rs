//! Opens the socket to a server, with the options that its URL asks for.

use std::{io, time::Duration};

use socket2::{SockRef, TcpKeepalive};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpStream, UnixStream},
};

use super::parameters::Parameters;

/// A connection to a server, encrypted or not.
pub(super) trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> Stream for S {}

/// An error that no retry mends. `sentence` names what to change.
pub(super) fn refusal(sentence: impl Into<String>) -> sqlx::Error {
    let sentence: String = sentence.into();
    sqlx::Error::Configuration(sentence.into())
}

pub(super) async fn tcp(host: &str, port: u16, parameters: &Parameters) -> Result<TcpStream, sqlx::Error> {
    let stream = TcpStream::connect((host, port)).await?;
    stream.set_nodelay(true)?;
    let socket = SockRef::from(&stream);
    if !parameters.is("keepalives", "0") {
        let set = |name: &str, with: fn(TcpKeepalive, u32) -> TcpKeepalive| {
            let keepalive = parameters.number(name).into_iter().fold(TcpKeepalive::new(), with);
            socket.set_tcp_keepalive(&keepalive).map_err(|error| rejected(name, &error))
        };
        set("keepalives_idle", |keepalive, seconds| keepalive.with_time(Duration::from_secs(seconds.into())))?;
        set("keepalives_interval", |keepalive, seconds| {
            keepalive.with_interval(Duration::from_secs(seconds.into()))
        })?;
        set("keepalives_count", TcpKeepalive::with_retries)?;
    }
    #[cfg(target_os = "linux")]
    socket
        .set_tcp_user_timeout(parameters.number("tcp_user_timeout").map(|ms| Duration::from_millis(ms.into())))?;
    Ok(stream)
}

fn rejected(name: &str, error: &io::Error) -> sqlx::Error {
    refusal(format!("this system rejects the value of `{name}`: lower or remove it ({error})"))
}

pub(super) async fn unix(folder: &str, port: u16, parameters: &Parameters) -> Result<UnixStream, sqlx::Error> {
    // libpq writes an @ for Linux's abstract namespace.
    let folder = folder.strip_prefix('@').map_or_else(|| folder.to_owned(), |name| format!("\0{name}"));
    let stream = UnixStream::connect(format!("{folder}/.s.PGSQL.{port}")).await?;
    if let Some(user) = parameters.get("requirepeer") {
        let id = stream.peer_cred()?.uid().to_string();
        let users = tokio::fs::read_to_string("/etc/passwd").await.unwrap_or_default();
        if !users.lines().any(|line| line.split(':').step_by(2).take(2).eq([user, id.as_str()])) {
            return Err(refusal(format!(
                "the server runs as the user {id}, who is not `requirepeer` in /etc/passwd: correct or remove it"
            )));
        }
    }
    Ok(stream)
}
