//! Traces, as a real collector receives them.

use hubbub_protocol::op::Mode;
use hubbub_tests::{
    authority::Authority,
    collector::{Collected, Collector},
    free_port,
    postgres::Server,
};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    net::TcpListener,
};
use tokio_rustls::TlsAcceptor;

use crate::{
    erasure::call,
    formation::{Place, eventually, founder, say, start_all},
};

const WORDS: &str = "zqprivate";
const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";

fn named<'a>(trace: &'a [Collected], name: &str) -> &'a Collected {
    trace.iter().find(|one| one.span.name == name).expect("it was waited for")
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_trace_spans_nodes_and_contains_no_secrets() {
    let (folder, server, port) = (TempDir::new().expect("a temporary folder"), Server::start(), free_port());
    let place = |_| {
        let place = Place::new(folder.path(), server.url()).with("OTEL_BSP_SCHEDULE_DELAY", "100");
        place.with("OTEL_EXPORTER_OTLP_ENDPOINT", &format!("http://127.0.0.1:{port}"))
    };
    let nodes = start_all(&[0, 1].map(place)).await;
    let (ada, room) = founder(&nodes[0]).await;
    say(&nodes[0], &ada, room, "the collector is away").await;
    eventually("a warning", async || nodes[0].log().contains("spans are dropped").then_some(())).await;

    let collector = Collector::start(port).await;
    let mut clients = Vec::new();
    for node in &nodes {
        let (client, updates) = node.signs_in("ada").await.connects().await;
        client.subscribe(room, None, Mode::Live).await.expect("allowed for a member");
        client.send(room, WORDS, None).await.expect("allowed for a member");
        clients.push((client, updates));
    }
    let trace = collector.trace_with(&["send", "forward", "room", "commit", "fan_out"]).await;
    for (child, parent) in [("forward", "send"), ("room", "forward"), ("commit", "room"), ("fan_out", "room")] {
        assert_eq!(named(&trace, child).span.parent_span_id, named(&trace, parent).span.span_id, "{child}");
    }
    assert_ne!(named(&trace, "send").instance, named(&trace, "commit").instance);

    let get = async |path: &str| {
        let request =
            reqwest::Client::new().get(format!("{}{path}", nodes[0].url())).bearer_auth(&ada.signed.access_token);
        request.header("traceparent", format!("00-{TRACE}-00f067aa0ba902b7-01")).send().await.expect("an answer")
    };
    assert_eq!(get(&format!("/v1/search?q={WORDS}")).await.headers()["x-trace-id"], TRACE);
    assert_eq!(collector.trace_with(&["GET /v1/search", "search"]).await[0].trace_id(), TRACE);
    let refused: Value = get(&format!("/v1/invites/{WORDS}")).await.json().await.expect("JSON");
    assert_eq!(refused["error"]["trace_id"], TRACE, "{refused}");

    call(&ada, &format!("PATCH /v1/rooms/{room}"), json!({"retention_days": 30})).await;
    collector.trace_with(&["apply_retention", "store.read"]).await;
    let all = format!("{:?}", collector.spans());
    for secret in [WORDS, &ada.signed.access_token, "127.0.0.1", "\"ada\""] {
        assert!(!all.contains(secret), "a span holds {secret}");
    }
    assert_eq!(nodes[0].log().matches("spans are dropped").count(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn log_has_trace_id_of_unsampled_request() {
    let folder = TempDir::new().expect("a temporary folder");
    let variables = [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://127.0.0.1:{}", free_port())),
        ("OTEL_TRACES_SAMPLER", "always_off".to_owned()),
        ("HUBBUB__LOG__FILTER", "info,hubbub_api=debug".to_owned()),
    ];
    let mut node = hubbub_tests::Node::launched(&folder.path().join("data"), free_port(), &variables);
    node.ready().await;
    let refused: Value =
        reqwest::get(format!("{}/v1/users/@me", node.url())).await.expect("an answer").json().await.expect("JSON");
    let id = refused["error"]["trace_id"].as_str().expect("an id");
    node.log_with(&[&format!("trace_id={id}")]).await;
    assert_eq!(node.stop(), Some(0));
}

/// Reads one request, gives its head to `seen`, and answers with `status`.
pub(crate) async fn refuse(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    status: &str,
    seen: impl FnOnce(String),
) {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        let Ok(byte) = stream.read_u8().await else { return };
        head.push(char::from(byte));
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse::<usize>().ok());
    seen(head);
    // The client may have gone.
    drop(stream.read_exact(&mut vec![0; length.unwrap_or(0)]).await);
    drop(
        stream
            .write_all(format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n").as_bytes())
            .await,
    );
    drop(stream.shutdown().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn collector_with_private_authority_is_reached_and_its_refusal_logged() {
    let (authority, listener) = (Authority::new(), TcpListener::bind("127.0.0.1:0").await.expect("a port"));
    authority.sign(1);
    let variables = [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("https://{}", listener.local_addr().expect("an address"))),
        ("OTEL_EXPORTER_OTLP_CERTIFICATE", authority.file("ca.pem").display().to_string()),
        ("OTEL_BSP_SCHEDULE_DELAY", "100".to_owned()),
    ];
    let tls = TlsAcceptor::from(authority.server());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            if let Ok(stream) = tls.accept(stream).await {
                refuse(stream, "401 Unauthorized", drop).await;
            }
        }
    });
    let node = hubbub_tests::Node::launched(&authority.file("data"), free_port(), &variables);
    node.ready().await;
    node.person("ada").await;
    let log = node.log_with(&["spans are dropped"]).await;
    assert!(log.contains("answers 401") && log.contains("OTEL_EXPORTER_OTLP_HEADERS"), "{log}");
}
