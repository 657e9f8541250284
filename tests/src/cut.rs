//! A TCP relay whose connections can be cut at any point, even within a frame.

use std::net::{Ipv4Addr, SocketAddr};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _, copy},
    net::{TcpListener, TcpStream},
    sync::watch,
};

use crate::free_port;

/// A connection is cut only after it has received this much. Otherwise clients on a busy machine could be cut faster
/// than they resume, and make no progress.
const PROGRESS_BYTES_MIN: usize = 4 * 1024;

/// A relay in front of a node.
#[derive(Debug)]
pub struct Line {
    port: u16,
    cuts: watch::Sender<u64>,
}

impl Line {
    /// Begins to relay to the node at `port`.
    ///
    /// # Panics
    /// When no port is free.
    pub async fn to(port: u16) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, free_port())).await.expect("a free port");
        let own = listener.local_addr().expect("a bound port").port();
        let (cuts, cut) = watch::channel(0);
        // It ends with the runtime of the test.
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let mut cut = cut.clone();
                cut.mark_unchanged();
                tokio::spawn(async move {
                    let node = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
                    if let Ok(node) = TcpStream::connect(node).await {
                        relay(client, node, cut).await;
                    }
                });
            }
        });
        Self { port: own, cuts }
    }

    /// The URL for clients.
    #[must_use]
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// Closes all connections except new ones.
    pub fn cut(&self) {
        self.cuts.send_modify(|cuts| *cuts += 1);
    }
}

async fn relay(mut client: TcpStream, mut node: TcpStream, mut cut: watch::Receiver<u64>) {
    let ((mut from_client, mut to_client), (mut from_node, mut to_node)) = (client.split(), node.split());
    let mut sent = 0;
    let mut bytes = [0; 4 * 1024];
    let upstream = copy(&mut from_client, &mut to_node);
    tokio::pin!(upstream);
    loop {
        tokio::select! {
            _ = &mut upstream => return,
            read = from_node.read(&mut bytes) => match read {
                Ok(read) if read > 0 && to_client.write_all(&bytes[..read]).await.is_ok() => sent += read,
                _ => return,
            },
            changed = cut.changed() => if changed.is_err() || sent >= PROGRESS_BYTES_MIN { return },
        }
    }
}
