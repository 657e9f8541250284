//! How the HTTP listener handles unread and oversized bodies.

use std::{
    io,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use axum::{
    Router,
    body::Body,
    extract::DefaultBodyLimit,
    http::{Request, StatusCode},
    routing::post,
};
use hubbub_api::extract::body::{ApiJson, BODY_BYTES_MAX};
use hubbub_base::net::{ConnectionLimit, HEAD_TIMEOUT, listen, serve};
use hyper_util::rt::{TokioExecutor, TokioIo};
use serde_json::Value;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use tokio_util::sync::CancellationToken;

const BODY: usize = 8 * 1024 * 1024;

fn routes() -> Router {
    Router::new()
        .route("/json", post(|_: ApiJson<Value>| async {}))
        .route("/unread", post(|| async { StatusCode::UNAUTHORIZED }))
        .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
}

async fn connect() -> (TcpStream, CancellationToken) {
    let address = SocketAddr::from(([127, 0, 0, 1], hubbub_tests::free_port()));
    let (listener, stopping) = (listen(address).expect("a free port"), CancellationToken::new());
    let limit = ConnectionLimit::new(4);
    tokio::spawn(serve(Arc::default(), listener, None, limit, HEAD_TIMEOUT, routes(), stopping.clone()));
    (TcpStream::connect(address).await.expect("it listens"), stopping)
}

fn head(path: &str, more: &str) -> String {
    format!("POST {path} HTTP/1.1\r\nHost: here\r\nContent-Type: application/json\r\n{more}\r\n\r\n")
}

/// Sends the whole request, reads to EOF, and returns the status.
async fn status_after(head: String, body: Vec<u8>) -> String {
    let (mut stream, _stopping) = connect().await;
    stream.write_all(head.as_bytes()).await.expect("the write succeeds");
    stream.write_all(&body).await.unwrap_or_else(|error| panic!("cut off while it sent: {error}"));
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.unwrap_or_else(|error| panic!("the answer was lost: {error}"));
    answer.split(' ').nth(1).unwrap_or_default().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_refused_during_upload_can_read_response() {
    let mut chunks = Vec::with_capacity(BODY + 4_096);
    for _ in 0..BODY / 65_536 {
        chunks.extend_from_slice(b"10000\r\n");
        chunks.resize(chunks.len() + 65_536, b' ');
        chunks.extend_from_slice(b"\r\n");
    }
    chunks.extend_from_slice(b"0\r\n\r\n");
    for (path, status) in [("/json", "413"), ("/unread", "401"), ("/nowhere", "404")] {
        let length = head(path, &format!("Content-Length: {BODY}"));
        assert_eq!(status_after(length, vec![b' '; BODY]).await, status, "{path}, with Content-Length");
        let chunked = head(path, "Transfer-Encoding: chunked");
        assert_eq!(status_after(chunked, chunks.clone()).await, status, "{path}, in chunks");
        // The client sends its body without waiting for `100 Continue`.
        let hasty = head(path, &format!("Expect: 100-continue\r\nContent-Length: {BODY}"));
        assert_eq!(status_after(hasty, vec![b' '; BODY]).await, status, "{path}, with Expect");
    }
}

/// Some clients treat a stream reset during upload as a failure, and never read the response.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn http2_refusal_does_not_reset_upload() {
    for (path, status) in [("/json", 413), ("/unread", 401), ("/nowhere", 404)] {
        let (stream, _stopping) = connect().await;
        let shaken = hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await;
        let (mut client, connection) = shaken.expect("it speaks HTTP/2");
        tokio::spawn(connection);
        let sent = Arc::new(AtomicUsize::new(0));
        let counted = sent.clone();
        let parts = (0..BODY / 65_536).map(move |_| {
            counted.fetch_add(65_536, Ordering::Relaxed);
            Ok::<_, io::Error>(vec![b' '; 65_536])
        });
        let request = Request::post(format!("http://here{path}")).header("content-type", "application/json");
        let request = request.body(Body::from_stream(futures_util::stream::iter(parts))).expect("a request");
        let answer = client.send_request(request).await.expect("an answer");
        assert_eq!(answer.status(), status, "{path}");
        let all = async {
            while sent.load(Ordering::Relaxed) < BODY {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        let all = tokio::time::timeout(Duration::from_secs(20), all).await;
        assert!(all.is_ok(), "{path}: cut off after {} bytes", sent.load(Ordering::Relaxed));
    }
}

#[tokio::test]
async fn oversized_expect_continue_gets_413() {
    let (mut stream, _stopping) = connect().await;
    let request = head("/json", &format!("Expect: 100-continue\r\nContent-Length: {BODY}"));
    stream.write_all(request.as_bytes()).await.expect("the write succeeds");
    let mut answer = vec![0; 1_024];
    let read = stream.read(&mut answer).await.expect("an answer");
    let answer = String::from_utf8_lossy(&answer[..read]).to_lowercase();
    assert!(answer.starts_with("http/1.1 413"), "{answer}");
    assert!(answer.contains("connection: close"), "the next request's start is unknown: {answer}");
}

#[tokio::test]
async fn short_unread_body_keeps_connection_open() {
    let (mut stream, _stopping) = connect().await;
    for turn in 0..3 {
        let request = head("/unread", "Content-Length: 2") + "{}";
        stream.write_all(request.as_bytes()).await.expect("the write succeeds");
        let mut answer = vec![0; 1_024];
        let read = stream.read(&mut answer).await.expect("an answer");
        assert!(answer[..read].starts_with(b"HTTP/1.1 401"), "turn {turn}");
    }
}
