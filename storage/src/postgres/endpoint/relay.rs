//! Gives the driver a connection that we have opened.
//!
//! The driver takes no stream, only an address. So it connects to a Unix socket that accepts one connection, from this
//! process, and a task copies between the two until either side ends.

use std::io;

use sqlx::{Connection as _, PgConnection, postgres::PgConnectOptions};
use tokio::{
    io::{AsyncWriteExt as _, copy, split},
    net::{UnixListener, UnixStream},
};
use uuid::Uuid;

use super::{
    login::{Channel, log_in},
    parameters::Parameters,
    socket::Stream,
};

/// Signs in over `server`. Also returns the process id that the other end announced.
pub(super) async fn connect(
    mut server: Box<dyn Stream>,
    channel: &Channel,
    options: &PgConnectOptions,
    parameters: &Parameters,
) -> Result<(PgConnection, Option<i32>), sqlx::Error> {
    // An abstract socket needs no writable disk.
    let folder = if cfg!(target_os = "linux") { None } else { Some(tempfile::tempdir()?) };
    let place = match &folder {
        Some(folder) => folder.path().display().to_string(),
        None => format!("\0hubbub-{}", Uuid::new_v4().simple()),
    };
    let listener = UnixListener::bind(format!("{place}/.s.PGSQL.{}", options.get_port()))?;
    let options = options.clone().socket(place);
    let ours = async move {
        let mut driver = accept_own(listener).await?;
        let process = log_in(&mut driver, &mut *server, channel, parameters).await?;
        tokio::spawn(relay(driver, server));
        Ok::<_, sqlx::Error>(process)
    };
    tokio::try_join!(Box::pin(PgConnection::connect_with(&options)), Box::pin(ours))
}

async fn accept_own(listener: UnixListener) -> io::Result<UnixStream> {
    loop {
        let (stream, _) = listener.accept().await?;
        if stream.peer_cred()?.pid() == Some(std::process::id().cast_signed()) {
            return Ok(stream);
        }
    }
}

async fn relay(mut driver: UnixStream, server: Box<dyn Stream>) {
    let (mut from_driver, mut to_driver) = driver.split();
    let (mut from_server, mut to_server) = split(server);
    let requests = async {
        copy(&mut from_driver, &mut to_server).await?;
        to_server.shutdown().await
    };
    // The driver sees any error as the end of its connection. The server's last words come first.
    tokio::select! {
        biased;
        _ = copy(&mut from_server, &mut to_driver) => {}
        _ = requests => {}
    }
}
