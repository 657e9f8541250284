//! Makes a server on loopback reachable for the nodes, and fails in its place.

use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use anyhow::Result;
use hubbub_tests::free_port;
use parking_lot::Mutex;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
};

use crate::wait::{sleep_ms, until};

const ERROR: &[u8] = b"HTTP/1.1 500 Internal Server Error\r\ncontent-length: 0\r\nconnection: close\r\n\r\n";
/// More than the headers of a response.
const BODY_FROM_BYTES: usize = 1_500;

/// What happens to the server's responses. It has carried out the requests in any case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Failure {
    Withheld,
    Disconnected,
    Status500,
    Truncated,
}

pub(crate) struct Proxy {
    pub(crate) address: SocketAddr,
    failure: Mutex<Option<Failure>>,
    failed: AtomicU64,
}

impl Proxy {
    pub(crate) async fn start(at: Ipv4Addr, server: SocketAddr) -> Result<Arc<Self>> {
        let listener = TcpListener::bind((at, free_port())).await?;
        let proxy = Arc::new(Self { address: listener.local_addr()?, failure: Mutex::default(), failed: 0.into() });
        let serving = proxy.clone();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(serving.clone().relay(client, server));
            }
        });
        Ok(proxy)
    }

    /// Fails until `held` is over and a response has been affected.
    pub(crate) async fn fail(&self, failure: Failure, held: impl Future<Output = ()>) -> Result<String> {
        self.failed.store(0, Ordering::Relaxed);
        *self.failure.lock() = Some(failure);
        held.await;
        let affected = until(60, "no response was affected", || self.failed.load(Ordering::Relaxed) > 0).await;
        *self.failure.lock() = None;
        affected.map(|()| format!("{:?} responses affected", self.failed))
    }

    async fn relay(self: Arc<Self>, mut client: TcpStream, server: SocketAddr) -> io::Result<()> {
        let mut server = TcpStream::connect(server).await?;
        client.set_nodelay(true)?;
        server.set_nodelay(true)?;
        let ((mut requests, mut to_client), (mut responses, mut to_server)) = (client.split(), server.split());
        let responding = async {
            let mut buffer = vec![0; 16 * 1024];
            while let length @ 1.. = responses.read(&mut buffer).await? {
                let failure = self
                    .failure
                    .lock()
                    .filter(|failure| *failure != Failure::Truncated || length > BODY_FROM_BYTES);
                self.failed.fetch_add(failure.is_some().into(), Ordering::Relaxed);
                match failure {
                    Some(Failure::Disconnected) => break,
                    Some(Failure::Status500) => return to_client.write_all(ERROR).await,
                    Some(Failure::Truncated) => return to_client.write_all(&buffer[..BODY_FROM_BYTES]).await,
                    Some(Failure::Withheld) | None => {}
                }
                while *self.failure.lock() == Some(Failure::Withheld) {
                    sleep_ms(50).await;
                }
                to_client.write_all(&buffer[..length]).await?;
            }
            Ok(())
        };
        tokio::select! {
            done = tokio::io::copy(&mut requests, &mut to_server) => done.map(drop),
            done = responding => done,
        }
    }
}
