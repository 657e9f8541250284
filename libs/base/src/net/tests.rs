//! How long a connection is kept while it is idle.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};

use super::*;
use crate::config::NodeConfig;

async fn round_trip(stream: &mut DuplexStream) -> usize {
    // The write may fail if the connection is closed.
    let _ = stream.write_all(b"GET /nowhere HTTP/1.1\r\nHost: here\r\n\r\n").await;
    stream.read(&mut [0; 1_024]).await.unwrap_or(0)
}

/// A connection that is served with the default idle timeout.
fn served(limit: &Arc<ConnectionLimit>) -> DuplexStream {
    let (client, stream) = tokio::io::duplex(4_096);
    let serving = Client {
        remote: SocketAddr::from(([127, 0, 0, 1], 1)).into(),
        proxies: Arc::default(),
        limit: limit.clone(),
        permit: limit.take().expect("a free one"),
        idle_timeout: NodeConfig::default().edge.idle_timeout,
        routes: Router::new(),
        stopping: CancellationToken::new(),
    };
    tokio::spawn(serving.serve_http(stream));
    client
}

async fn pass(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

/// Google's balancer keeps a connection for 600 s, and may send a request on it just before that.
#[tokio::test(start_paused = true)]
async fn idle_timeout_exceeds_that_of_common_proxies() {
    let limit = ConnectionLimit::new(10);
    let mut client = served(&limit);
    assert!(round_trip(&mut client).await > 0);
    for _ in 0..3 {
        pass(601).await;
        assert!(round_trip(&mut client).await > 0, "it was ended");
    }
    pass(621).await;
    assert_eq!((round_trip(&mut client).await, limit.in_use()), (0, 0), "it is kept for ever");
}

#[tokio::test(start_paused = true)]
async fn incomplete_first_request_times_out_sooner() {
    let limit = ConnectionLimit::new(10);
    for sent in ["", "PRI * HT", "GET / HTTP/1.1\r\nHo"] {
        let mut client = served(&limit);
        client.write_all(sent.as_bytes()).await.expect("the socket is listening");
        pass(76).await;
        assert_eq!(limit.in_use(), 0, "{sent:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn idle_connections_close_when_listener_is_nearly_full() {
    let limit = ConnectionLimit::new(20);
    let (mut idle, mut stalled, mut busy) = (served(&limit), served(&limit), served(&limit));
    assert!(
        round_trip(&mut idle).await > 0 && round_trip(&mut stalled).await > 0 && round_trip(&mut busy).await > 0
    );
    stalled.write_all(b"GET / HTTP/1.1\r\nHo").await.expect("the socket is listening");
    pass(200).await;
    assert!(round_trip(&mut busy).await > 0);
    let _others: Vec<_> = std::iter::from_fn(|| limit.take()).collect();
    pass(6).await;
    assert_eq!(limit.in_use(), 18, "two places are free again");
    assert!(round_trip(&mut busy).await > 0);
}
