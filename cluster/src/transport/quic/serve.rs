//! Serves a link over its QUIC connection: a writer for each stream we send on, a reader for each that the peer opens.
//!
//! All run in one task, so that closing the link ends them together, before `Down` is reported.

use std::{collections::BTreeSet, sync::Arc};

use bytes::{Bytes, BytesMut};
use futures_util::{
    StreamExt as _,
    future::{join_all, try_join3},
    stream::FuturesUnordered,
};
use parking_lot::Mutex;
use quinn::{Connection, ReadExactError, RecvStream};

use super::super::{
    Traffic,
    dispatch::{Dispatcher, Violation},
    frame,
    limits::FRAME_BYTES_MAX,
    link::{Link, Wire},
    links::{Links, Registration},
    queue::QueueReader,
    stream_id::{Purpose, StreamId},
};
use super::fault::{CLOSE_OVER, CLOSE_VIOLATION};

/// Maximum bytes that one read takes from a stream.
const READ_BYTES: usize = 64 * 1024;

impl Wire for Connection {
    fn transmit(&self, datagram: Bytes) {
        // Too large for the path, or a full buffer: a datagram may be lost.
        drop(self.send_datagram(datagram));
    }

    fn traffic(&self) -> Traffic {
        let stats = self.stats();
        Traffic {
            rtt: Some(stats.path.rtt),
            sent_bytes: stats.udp_tx.bytes,
            received_bytes: stats.udp_rx.bytes,
            lost_packets: stats.path.lost_packets,
        }
    }
}

/// Serves `link` on `connection` until either is closed.
pub(super) async fn serve(links: &Links, connection: &Connection, link: &Arc<Link>, registration: Registration) {
    let dispatcher = Dispatcher::new(link.clone(), links.inbox.clone());
    let work = async {
        let writes = link.take_readers().into_iter().map(|(id, queue)| write(connection, id, queue));
        let writes = async {
            join_all(writes).await;
            Ok(())
        };
        let reads = read_all(connection, link.purpose, &dispatcher);
        let ended = tokio::select! {
            ended = try_join3(writes, reads, read_datagrams(connection, &dispatcher)) => ended.map(drop),
            // Writers with empty queues do not notice a closed connection.
            _ = connection.closed() => Ok(()),
        };
        if let Err(violation) = ended {
            tracing::warn!(node.id = %link.peer, "closed the link to node {}: {violation}", link.peer);
            connection.close(CLOSE_VIOLATION.into(), violation.to_string().as_bytes());
        }
    };
    registration.serve(work).await;
    connection.close(CLOSE_OVER.into(), b"the link is over");
}

/// Writes what is queued for the stream `id`, until the connection closes.
async fn write(connection: &Connection, id: StreamId, mut queue: QueueReader) {
    let Ok(mut stream) = connection.open_uni().await else { return };
    // Fails only on a finished stream, and this one is new.
    drop(stream.set_priority(id.priority()));
    if stream.write_all(&id.preamble()).await.is_err() {
        return;
    }
    while let Some(batch) = queue.next_batch().await {
        if stream.write_chunk(batch.freeze()).await.is_err() {
            return;
        }
    }
}

/// Reads every stream that the peer opens.
async fn read_all(connection: &Connection, purpose: Purpose, dispatcher: &Dispatcher) -> Result<(), Violation> {
    let opened = Mutex::default();
    let mut reading = FuturesUnordered::new();
    loop {
        tokio::select! {
            stream = connection.accept_uni() => match stream {
                Ok(stream) => reading.push(read(stream, purpose, &opened, dispatcher)),
                Err(_) => return Ok(()),
            },
            Some(ended) = reading.next() => ended?,
        }
    }
}

/// Reads one stream, frame by frame, until the connection closes.
async fn read(
    mut stream: RecvStream,
    purpose: Purpose,
    opened: &Mutex<BTreeSet<StreamId>>,
    dispatcher: &Dispatcher,
) -> Result<(), Violation> {
    let mut preamble = [0; 2];
    match stream.read_exact(&mut preamble).await {
        Ok(()) => {}
        Err(ReadExactError::FinishedEarly(_)) => return Err(Violation::Stream),
        Err(ReadExactError::ReadError(_)) => return Ok(()),
    }
    let id = StreamId::of(purpose, preamble).filter(|id| opened.lock().insert(*id));
    let id = id.ok_or(Violation::Stream)?;
    let mut bytes = BytesMut::new();
    while let Ok(Some(chunk)) = stream.read_chunk(READ_BYTES, true).await {
        bytes.extend_from_slice(&chunk.bytes);
        debug_assert!(bytes.len() <= FRAME_BYTES_MAX + 4 + READ_BYTES, "whole frames are taken as they come");
        while let Some(frame) = frame::take(&mut bytes)? {
            dispatcher.dispatch(id, frame).await?;
        }
    }
    Ok(())
}

/// Reads the peer's datagrams until the connection closes.
async fn read_datagrams(connection: &Connection, dispatcher: &Dispatcher) -> Result<(), Violation> {
    while let Ok(datagram) = connection.read_datagram().await {
        dispatcher.dispatch_datagram(&datagram)?;
    }
    Ok(())
}
